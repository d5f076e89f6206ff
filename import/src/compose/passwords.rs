//! Replaces the passwords in the variables of services by secrets, also where other settings repeat them.

use super::Project;
use config::{SecretSource, is_secret, secrets_in_line};
use std::collections::BTreeMap;

impl Project<'_> {
    /// Returns the reference to a new secret of the project, and tells the operator to store it.
    pub(super) fn add_secret(&mut self, name: &str, origin: String) -> String {
        let wanted =
            format!("{}-{}", self.name, name.to_lowercase().replace(|it: char| !it.is_ascii_alphanumeric(), "-"));
        let mut names = [wanted.clone()].into_iter().chain((2..).map(|number| format!("{wanted}-{number}")));
        let name = names.find(|it| !self.secrets.contains_key(it)).expect("the numbers do not end");
        self.secrets.insert(name.clone(), origin);
        format!("${{secret:{name}}}")
    }

    /// Gives each password in the value of a variable a secret. Equal passwords get the same one.
    pub(super) fn find_passwords(&mut self, service: &str, name: &str, value: &str) {
        let is_whole = is_password(name, value);
        for password in if is_whole { vec![value] } else { secrets_in_line(value) } {
            if !password.is_empty() && !self.passwords.contains_key(password) {
                let origin = format!("the {} of {name} in {service}", if is_whole { "value" } else { "password" });
                let reference = self.add_secret(name, origin);
                self.passwords.insert(password.to_owned(), reference);
            }
        }
        if ["USER", "NAME", "DB", "DATABASE", "HOST"].iter().any(|it| name.ends_with(it)) && !is_whole {
            self.names.insert(value.to_owned());
        }
    }

    /// Returns the value of a variable with references instead of its passwords.
    pub(super) fn hide_in_variable(&self, name: &str, value: &str) -> String {
        self.passwords
            .get(value)
            .filter(|_| is_password(name, value))
            .cloned()
            .unwrap_or_else(|| self.hide(&[value]).concat())
    }

    /// Returns words with references instead of the known passwords. A password such as `postgres` can also be the name
    /// of a user or program, so it is replaced only where a password is expected.
    pub(super) fn hide(&self, words: &[impl AsRef<str>]) -> Vec<String> {
        let line = Vec::from_iter(words.iter().map(AsRef::as_ref)).join(" ");
        let expected =
            Vec::from_iter(secrets_in_line(&line).iter().map(|it| (it.as_ptr().addr() - line.as_ptr().addr(), *it)));
        let counts = |at: usize, it: &str| {
            let is_word = it.len() < 4 || it.len() < 10 && it.chars().all(|it| it.is_ascii_lowercase());
            expected.contains(&(at, it))
                || line[..at].trim_end_matches([' ', '=', '"', '\'']).ends_with("pass") && !line[..at].ends_with("pass")
                || !is_word && !self.names.contains(it)
        };
        let mut at = 0;
        let hide_word = |word: &str| {
            let (mut hidden, end) = (String::new(), at + word.len());
            while let Some(next) = line[at..end].chars().next() {
                // Of two passwords that begin here, the longer one is the later one.
                let found = self.passwords.iter().rfind(|(it, _)| line[at..end].starts_with(*it) && counts(at, it));
                hidden += found.map_or(&line[at..at + next.len_utf8()], |it| it.1);
                at += found.map_or(next.len_utf8(), |it| it.0.len());
            }
            at += 1;
            hidden
        };
        words.iter().map(AsRef::as_ref).map(hide_word).collect()
    }
}

fn is_password(name: &str, value: &str) -> bool {
    let is_setting = value.len() < 4 || value.parse::<u32>().is_ok() || value.to_lowercase().parse::<bool>().is_ok();
    (is_secret(name) || ["PASS", "PWD"].iter().any(|it| name.ends_with(it))) && !is_setting && !value.starts_with('/')
}

/// Replaces the references in a line for a shell by variables. Adds those to `env` that it lacks.
pub(super) fn read_from_variables(line: &str, env: &mut BTreeMap<String, String>) -> String {
    let (mut result, mut done) = (String::new(), 0);
    for (range, _) in SecretSource::find_all(line) {
        result += &line[done.min(range.start)..range.start];
        let reference = &line[range.clone()];
        let is_plain = |it: char| it.is_ascii_alphanumeric() || it == '_';
        let known = env.iter().find(|(name, it)| *it == reference && name.chars().all(is_plain)).map(|it| it.0.clone());
        let name = known.unwrap_or(reference.replace([':', '-'], "_").replace(|it| !is_plain(it), "").to_uppercase());
        env.insert(name.clone(), reference.to_owned());
        // The quote that is open is the one with which the line can end.
        let quote = ["", "\"", "'"].into_iter().find(|it| shlex::split(&format!("{result}{it}")).is_some());
        result += &match quote.unwrap_or_default() {
            "\"" => format!("${{{name}}}"),
            quote => format!("{quote}\"${name}\"{quote}"),
        };
        done = range.end;
    }
    result + &line[done..]
}
