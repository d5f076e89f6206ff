//! Finds passwords: by the names of parameters, in URLs, command lines and HTTP headers. No output shows them, not even
//! to an admin. `private.rs` decides what other readers do not get.

use std::ops::Range;

/// Parts of the names of secret parameters.
const SECRET_WORDS: [&str; 20] = [
    "auth_key",
    "authorization",
    "bearer",
    "cookie",
    "dbpass",
    "encryption_key",
    "pwd",
    "passw",
    "passphrase",
    "secret",
    "token",
    "credential",
    "community",
    "apikey",
    "api_key",
    "access_key",
    "account_key",
    "private_key",
    "sas_key",
    "hexadecimal_kg",
];

/// Bytes that no text contains. They mark the bytes of secrets.
pub(crate) const TEXT_MARK: u8 = 0xff;
pub(crate) const NUMBER_MARK: u8 = 0xfe;

/// Endings of names of parameters that refer to the location of a secret and are not secret themselves.
const LOCATION_SUFFIXES: [&str; 4] = ["script", "file", "path", "dir"];

/// Returns `true` if a parameter with this name (`password`, `snmp_priv_passwd`, `api-token`, ...) must be hidden.
#[must_use]
pub fn is_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase().replace('-', "_");
    let is_pass = ["pass", "pw", "dsn"]
        .iter()
        .any(|end| name.strip_suffix(end).is_some_and(|it| it.is_empty() || it.ends_with('_')));
    !LOCATION_SUFFIXES.iter().any(|end| name.ends_with(end))
        && (is_pass || SECRET_WORDS.iter().any(|word| name.contains(word)))
}

/// Returns `true` if a parameter certainly has a password in clear. [`is_secret`] hides more, to be safe.
pub(crate) fn is_password(name: &str, value: &str) -> bool {
    let name = name.to_ascii_lowercase().replace('-', "_");
    let ends = ["password", "passwd", "passphrase", "pass", "pw", "secret", "token", "cookie", "community", "key"];
    let is_named = is_secret(&name) && ends.iter().any(|end| name.ends_with(end));
    let found = if is_named { Some(value) } else { value.find("://").and_then(|at| url_password(&value[at..])) };
    let is_switch = |it: &str| ["yes", "no", "true", "false", "0", "1"].contains(&&*it.to_ascii_lowercase());
    !value.contains("${") && found.is_some_and(|it| it.contains(|c| c != '*') && !is_switch(it))
}

/// Programs with a short option for a password, as the start of their names and the option.
const PASSWORD_OPTIONS: [(&str, &str); 5] =
    [("mysql", "-p"), ("mariadb", "-p"), ("sshpass", "-p"), ("ipmitool", "-P"), ("redis-cli", "-a")];

/// Options whose value is `NAME:PASSWORD`.
const LOGIN_OPTIONS: [&str; 4] = ["-u", "-U", "--user", "--creds"];

/// Returns the secrets in a value, which may be a URL, a command line or part of one: in `//NAME:PASSWORD@`, and after
/// `password=`, `--token`, `-u NAME:`, `"password":` and `Authorization: Bearer`.
#[must_use]
pub fn secrets_in_line(line: &str) -> Vec<&str> {
    // In the text of a file, a backslash may precede a quote.
    let words = line.split(|c: char| c.is_whitespace() || matches!(c, '"' | '\'' | ';'));
    let words: Vec<&str> = words.map(|word| word.trim_end_matches('\\')).filter(|word| !word.is_empty()).collect();
    let mut secrets: Vec<&str> = line.match_indices("://").filter_map(|(at, _)| url_password(&line[at..])).collect();
    for (at, word) in words.iter().enumerate() {
        let secret = secret_after(&words[..at], word).or_else(|| secret_within(word));
        let secret = secret.filter(|secret| !secret.is_empty() && !secret.starts_with(['$', '-']));
        secrets.extend(secret.map(|secret| whole_quote(line, secret)));
    }
    secrets
}

/// Returns the part of a word that is secret because of the words before it.
fn secret_after<'w>(before: &[&str], word: &'w str) -> Option<&'w str> {
    let is_scheme = |word: &str| ["bearer", "basic"].iter().any(|scheme| word.eq_ignore_ascii_case(scheme));
    let is_header = |word: &str| word.strip_suffix(':').is_some_and(is_secret);
    let is_run =
        |program: &str| before.iter().any(|it| it.rsplit('/').next().is_some_and(|it| it.starts_with(program)));
    if let Some((_, option)) = PASSWORD_OPTIONS.iter().find(|(program, _)| is_run(program)) {
        // For MySQL, the word after `-p` is the name of a database.
        let is_next = before.last() == Some(option) && !is_run("mysql") && !is_run("mariadb");
        if let Some(secret) = word.strip_prefix(option).or(is_next.then_some(word)) {
            return Some(secret);
        }
    }
    let is_value = match before {
        [.., name, ":" | "Token" | "token"] if is_secret(name) => true,
        [.., last] if is_header(last) => !is_scheme(word) && !word.eq_ignore_ascii_case("token"),
        [.., last] if LOGIN_OPTIONS.contains(last) => return word.split_once(':').map(|(_, secret)| secret),
        // In `NAME="VALUE"`, the quote separates the value from the name.
        [.., last] if last.contains('=') => secret_within(last) == Some(""),
        [.., last] => {
            is_scheme(last) && !is_scheme(word) || last.starts_with('-') && is_secret(last) && !word.contains('=')
        }
        [] => false,
    };
    is_value.then_some(word)
}

/// Returns the secret in a word such as `--env=PASSWORD=x`, `https://db?user=a&password=x` or `X-Api-Key:x`.
fn secret_within(word: &str) -> Option<&str> {
    let mut start = 0;
    for (at, _) in word.match_indices(['=', '?', '&']) {
        let (name, value) = (&word[start..at], &word[at + 1..]);
        if word[at..].starts_with('=') && is_secret(name) {
            return Some(if word.contains("://") { value.split('&').next().unwrap_or(value) } else { value });
        } else if LOGIN_OPTIONS.contains(&name) {
            return value.split_once(':').map(|(_, secret)| secret);
        }
        start = at + 1;
    }
    let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '_'));
    let header =
        word.split_once(':').filter(|(name, value)| is_name(name) && is_secret(name) && !value.starts_with("//"));
    header.map(|(_, value)| value)
}

/// Returns `word` with the rest of the quoted text that it begins. If it begins none, returns `word`.
fn whole_quote<'l>(line: &'l str, word: &'l str) -> &'l str {
    let (before, rest) = line.split_at(range_of(line, word).start);
    let quote = before.chars().last().filter(|c| matches!(c, '"' | '\''));
    quote.and_then(|quote| rest.split_once(quote)).map_or(word, |(quoted, _)| quoted.trim_end_matches('\\'))
}

/// Returns the password in `://user:password@host`.
fn url_password(url: &str) -> Option<&str> {
    let rest = url.strip_prefix("://")?;
    let authority = rest.split(|c: char| c.is_whitespace() || matches!(c, '/' | '?' | '"' | '\'')).next()?;
    let (_, password) = authority.rsplit_once('@')?.0.split_once(':')?;
    Some(password)
}

/// Returns a value with `***` instead of the secrets that [`secrets_in_line`] finds.
#[must_use]
pub fn mask_line(text: &str) -> String {
    let mut marked = text.as_bytes().to_vec();
    // All are found in the original text: a replacement within another secret would reveal the rest of that one.
    for secret in secrets_in_line(text).into_iter().filter(|secret| secret.contains(|c| c != '*')) {
        let places = text.match_indices(secret).map(|(at, _)| at).chain([range_of(text, secret).start]);
        places.for_each(|at| marked[at..at + secret.len()].fill(TEXT_MARK));
    }
    replace_marks(&marked)
}

/// Replaces each run of marks by a mask that does not show its length.
pub(crate) fn replace_marks(marked: &[u8]) -> String {
    let runs = marked.chunk_by(|one, next| one == next).flat_map(|run| match run[0] {
        TEXT_MARK => b"***",
        // A masked number becomes a string, so that the file stays valid.
        NUMBER_MARK => b"\"***\"".as_slice(),
        _ => run,
    });
    String::from_utf8_lossy(&Vec::from_iter(runs.copied())).into_owned()
}

/// Returns the part of a URL after the host. In the address of a webhook, it is as secret as a password.
#[must_use]
pub fn url_secret(url: &str) -> Option<&str> {
    let path = url.split_once("://")?.1.split_once(['/', '?'])?.1;
    Some(path).filter(|path| !path.is_empty())
}

/// Returns the byte range of `part` in `text`.
pub(crate) fn range_of(text: &str, part: &str) -> Range<usize> {
    let start = part.as_ptr().addr() - text.as_ptr().addr();
    start..start + part.len()
}

#[cfg(test)]
mod tests {
    use super::{is_secret, mask_line, secrets_in_line};
    use crate::{is_masked, mask_own_file, mask_secrets};

    #[test]
    fn secrets_are_found_in_command_lines() {
        for (line, secrets) in [
            ("sleep 1000 --password=hunter2", &["hunter2"][..]),
            ("curl -fs -u admin:hunter2 http://localhost/", &["hunter2"]),
            ("tool --api-token abc --retries 3; PGPASSWORD='x y' psql", &["abc", "x y"]),
            ("mysql --password -u root", &[]),
            ("app --password=$PASSWORD --password-file /etc/x", &[]),
            ("postgres://app:hunter2@db/x", &["hunter2"]),
            ("curl -H 'Authorization: Bearer abc==' -H 'X-Api-Key: key1' http://a/", &["abc==", "key1"]),
            ("Bearer hunter2", &["hunter2"]),
            ("jdbc:postgresql://db/x?user=a&password=pw&ssl=1", &["pw"]),
            ("podman run --env=PASSWORD=pw1 --creds=me:pw2 --user=me:pw3", &["pw1", "pw2", "pw3"]),
            ("curl -H 'Authorization: Token pw1' -H X-Api-Key:pw2 -d '{\"password\":\"pw3\"}'", &["pw1", "pw2", "pw3"]),
            ("mysql -uroot -ppw1 shop", &["pw1"]),
            ("/usr/bin/mysql -p shop", &[]),
            ("redis-cli -a pw1 -p 6379", &["pw1"]),
            ("${credential:board} token://host", &[]),
        ] {
            assert_eq!(secrets_in_line(line), secrets, "{line}");
        }
    }

    #[test]
    fn a_file_is_shown_without_secrets_and_their_lengths() {
        for (text, shown) in [
            (
                "params = { ip = \"a\", password = \"h\\\"ü2\", x = 1 }",
                "params = { ip = \"a\", password = \"***\", x = 1 }",
            ),
            ("params.password = 'it'\nip = \"b\"", "params.password = '***'\nip = \"b\""),
            ("\"api-key\"=1234\nip = 5", "\"api-key\"=\"***\"\nip = 5"),
            (r#"run = "PGPASSWORD=\"pw\" psql""#, r#"run = "PGPASSWORD=\"***\" psql""#),
            ("password = '${command:curl -u me:pw x}'", "password = '${command:curl -u me:*** x}'"),
            ("recipients = ['https://chat.example?key=a']", "recipients = ['https://chat.example?***']"),
            ("[cluster]\ntoken = \"soon\"", "[cluster]\ntoken = \"soon\""),
            ("passwd = \"not closed\nip = \"b\"", "passwd = \"***\nip = \"b\""),
            ("token = \"\"\"a\nb=\"c\"\"\"\"\nip = 1", "token = \"\"\"***\n***\"\"\"\"\nip = 1"),
            ("ü = 1\npassword_script = \"/bin/x\"", "ü = 1\npassword_script = \"/bin/x\""),
            ("password = \"${file:/etc/bmc}\"", "password = \"${file:/etc/bmc}\""),
            ("password =", "password ="),
            (
                "[alerts.a]\nenv = { A = \"x}=\", 'b' = 'yz', N = 5 }\nrun = \"b\"",
                "[alerts.a]\nenv = { A = \"***\", 'b' = '***', N = \"***\" }\nrun = \"b\"",
            ),
            ("[resources]\nenv.env.A = \"xy\"\nenv.run = 'z'", "[resources]\nenv.env.A = \"***\"\nenv.run = 'z'"),
            ("[resources.a.env]\nA = 'x'\n[nodes.a]\nb = 'c'", "[resources.a.env]\nA = '***'\n[nodes.a]\nb = 'c'"),
            (
                "[broken\n[resources.a.env]\nA = 'x'\n[b]\nc = 'd'",
                "[broken\n[resources.a.env]\nA = '***'\n[b]\nc = 'd'",
            ),
            ("url = \"http://me:pw@proxy/\"", "url = \"http://me:***@proxy/\""),
            ("run = 'curl -u me:pw -H \"Cookie: ab\" x'", "run = 'curl -u me:*** -H \"Cookie: ***\" x'"),
            (
                "recipients = [\"https://me:pw@chat.example/hooks/a1\", \"ada\"]\non = []",
                "recipients = [\"https://me:***@chat.example/***\", \"ada\"]\non = []",
            ),
        ] {
            assert_eq!(mask_secrets(text), shown);
            assert_eq!(mask_own_file(text).len(), text.len());
            assert_eq!((is_masked(text), is_masked(shown)), (false, text != shown), "{text}");
        }
    }

    #[test]
    fn a_chosen_secret_reveals_no_part_of_another_one() {
        assert_eq!(mask_line("GET /?token=2 db://app:hunter2x@db"), "GET /?token=*** db://app:***@db");
    }

    #[test]
    fn a_password_in_a_comment_is_masked() {
        assert_eq!(mask_secrets("# password = \"old\"\nip = 1"), "# password = \"***\"\nip = 1");
    }

    #[test]
    fn names_of_secrets_are_known() {
        for name in [
            "password",
            "passwd",
            "OCF_RESKEY_admin_password",
            "snmp_priv_passwd",
            "snmp-priv-passwd",
            "community",
            "secret_key",
            "api-key",
            "private-key",
            "ipmi_pass",
            "hexadecimal-kg",
            "Authorization",
            "DB_DSN",
        ] {
            assert!(is_secret(name), "{name}");
        }
        for name in ["ip", "username", "passwd_script", "password-script", "identity_file", "plug", "bypass", "passive"]
        {
            assert!(!is_secret(name), "{name}");
        }
    }
}
