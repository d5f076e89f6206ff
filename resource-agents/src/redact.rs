//! Masks secrets in texts before they are shown or logged.

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD};
use config::{SecretSource, is_secret, secrets_in_line};
use std::collections::{BTreeMap, BTreeSet};

/// Replacement for a secret.
const MASK: &str = "***";

/// Minimum length of a secret in bytes. To mask shorter values would only garble the text.
const MIN_LENGTH: usize = 3;

/// Minimum length of a base64 fragment. Shorter ones may be part of any word.
const MIN_BASE64_LENGTH: usize = 6;

/// Masks secret parameters, and passwords in parameters that are URLs or command lines, also if quoted or encoded.
#[must_use]
pub fn redact(text: &str, params: &BTreeMap<String, String>) -> String {
    let values = params.iter().filter(|(name, _)| is_secret(name)).map(|(_, value)| value.as_str());
    let secrets = values.chain(params.values().flat_map(|value| secrets_in_line(value)));
    redact_values(text, secrets.filter(|value| !SecretSource::is_reference(value)))
}

/// Masks these secrets in `text`, also if a program has quoted or encoded them.
#[must_use]
pub fn redact_values<'a>(text: &str, secrets: impl IntoIterator<Item = &'a str>) -> String {
    Mask::new(secrets).apply(text)
}

/// Forms of secrets, prepared for masking many texts. There is no `Debug`.
pub struct Mask(Option<AhoCorasick>);

impl Mask {
    /// Prepares the forms in which programs may print these secrets.
    pub fn new<'a>(secrets: impl IntoIterator<Item = &'a str>) -> Mask {
        // The journal splits lines and removes the blanks around them. A shell also joins the words with one blank.
        let parts = secrets.into_iter().flat_map(|it| it.lines().map(str::trim).chain([it]));
        // The journal takes `<3>` at the start of a line for a priority.
        let parts = parts
            .flat_map(|it| [it, if matches!(it.as_bytes(), [b'<', b'0'..=b'7', b'>', ..]) { &it[3..] } else { it }]);
        let parts = parts.flat_map(|it| [it.to_owned(), Vec::from_iter(it.split_whitespace()).join(" ")]);
        let parts: BTreeSet<String> = parts.filter(|value| value.len() >= MIN_LENGTH).collect();
        let forms = BTreeSet::from_iter(parts.iter().flat_map(|it| secret_forms(it)));
        let build = || AhoCorasick::builder().kind(Some(AhoCorasickKind::ContiguousNFA)).build(&forms);
        Mask((!forms.is_empty()).then(|| build().expect("the secrets are far below the limits of the automaton")))
    }

    /// Returns `true` if a text has one of the secrets.
    #[must_use]
    pub fn is_in(&self, text: &str) -> bool {
        self.0.as_ref().is_some_and(|it| it.is_match(text))
    }

    /// Returns the text without the secrets. Those that overlap get one mask.
    #[must_use]
    pub fn apply(&self, text: &str) -> String {
        let mut places =
            Vec::from_iter(self.0.iter().flat_map(|it| it.find_overlapping_iter(text)).map(|it| it.range()));
        places.sort_by_key(|it| it.start);
        let (mut masked, mut end) = (String::new(), 0);
        for place in places {
            if place.start >= end {
                masked.extend([&text[end..place.start], MASK]);
            }
            end = end.max(place.end);
        }
        masked + &text[end..]
    }
}

/// Returns the forms in which a program may print a secret: unchanged, quoted for a shell, Python, JSON or XML, encoded
/// in a URL, or in base64 (`Authorization: Basic`).
fn secret_forms(secret: &str) -> Vec<String> {
    let backslashed = secret.replace('\\', "\\\\");
    let in_url = |blank: &str| {
        let encoded = secret.bytes().map(|byte| match byte {
            b' ' => blank.to_owned(),
            b'-' | b'.' | b'_' | b'~' | b'0'..=b'9' | b'A'..=b'Z' | b'a'..=b'z' => char::from(byte).to_string(),
            _ => format!("%{byte:02X}"),
        });
        encoded.collect::<String>()
    };
    let in_xml = secret.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let mut forms = vec![
        secret.to_owned(),
        backslashed.replace('"', "\\\""),
        backslashed.replace('\'', "\\'"),
        secret.replace('\'', "'\"'\"'"),
        in_xml.replace('"', "&quot;"),
        in_xml,
        backslashed,
        in_url("%20"),
        in_url("+"),
    ];
    forms.extend((0..3).flat_map(|before| base64_fragments(secret, before)));
    forms
}

/// Returns the part of a base64 text that depends only on the secret, if `before` bytes precede it in a group of three.
fn base64_fragments(secret: &str, before: usize) -> Vec<String> {
    let bytes = [&[0; 2][..before], secret.as_bytes()].concat();
    let decided = (before * 8).div_ceil(6)..bytes.len() * 8 / 6;
    let encoded = [STANDARD_NO_PAD.encode(&bytes), URL_SAFE_NO_PAD.encode(&bytes)];
    let pieces = encoded.iter().filter_map(|text| text.get(decided.clone()));
    pieces.filter(|piece| piece.len() >= MIN_BASE64_LENGTH).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn params(list: &[(&str, &str)]) -> BTreeMap<String, String> {
        list.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn secrets_leave_the_text() {
        let params = params(&[("password", "hunter2"), ("passwd", "hunter2x"), ("ip", "10.0.0.1"), ("token", "a")]);
        assert_eq!(redact("login hunter2x / hunter2 at 10.0.0.1", &params), "login *** / *** at 10.0.0.1");
    }

    #[test]
    fn lines_of_a_secret_are_masked_however_they_are_joined() {
        let shown = redact_values(r"one  two\nthree, one two three, one two", ["one  two\nthree"]);
        assert_eq!(shown, r"***\n***, ***, ***");
    }

    #[test]
    fn a_plain_value_stays_readable() {
        let env = params(&[("DB", "postgres://app:hunter2@db/x"), ("A", "secret")]);
        assert_eq!(
            redact("postgres://app:hunter2@db/x, hunter2, secret, A", &env),
            "postgres://app:***@db/x, ***, secret, A"
        );
    }

    #[test]
    fn secrets_leave_the_text_however_a_program_wrote_them() {
        let params = params(&[("password", "it's \"7\" & <\\>")]);
        for text in [
            r#"'it'"'"'s "7" & <\>'"#,
            r#"{"password": "it's \"7\" & <\\>"}"#,
            r#"['it\'s "7" & <\\>']"#,
            "<password>it's &quot;7&quot; &amp; &lt;\\&gt;</password>",
            "GET /login?pw=it%27s%20%227%22%20%26%20%3C%5C%3E",
            "GET /login?pw=it%27s+%227%22+%26+%3C%5C%3E",
        ] {
            let shown = redact(text, &params);
            assert!(shown.contains(MASK) && !shown.contains('7'), "{text}: {shown}");
        }
    }

    #[test]
    fn a_password_leaves_an_authorization_header_and_a_url() {
        let params = params(&[("password", "correct-horse"), ("proxy", "http://me:battery@proxy:3128/")]);
        for user in ["a", "ab", "abc", "root"] {
            let header = STANDARD_NO_PAD.encode(format!("{user}:correct-horse"));
            let shown = redact(&format!("Authorization: Basic {header}"), &params);
            let rest = shown.rsplit(' ').next().unwrap().replace(MASK, "");
            assert!(shown.contains(MASK) && rest.len() <= 10, "{user}: {shown}");
        }
        assert_eq!(
            redact("cannot reach http://me:battery@proxy:3128/", &params),
            "cannot reach http://me:***@proxy:3128/"
        );
    }
}
