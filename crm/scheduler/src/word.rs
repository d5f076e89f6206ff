//! Helpers for names, and parsers for the values of options.

pub use config::pacemaker_value::{parse_boolean, parse_interval, parse_interval_ms, parse_score, split_integer};

use regex_lite::Regex;

/// Returns a name without its instance number.
#[must_use]
pub fn without_instance_number(name: &str) -> &str {
    match name.rsplit_once(':') {
        Some((base, number)) if number.bytes().all(|byte| byte.is_ascii_digit()) => base,
        _ => name,
    }
}

/// Maximum number of known names to list if none is similar to the unknown one.
const MAX_LISTED: usize = 8;

/// Returns a message for an unknown name, with the most similar known name or else a list of known names.
#[must_use]
pub(crate) fn unknown_name_message<'a>(what: &str, name: &str, known: impl IntoIterator<Item = &'a str>) -> String {
    let mut names: Vec<&str> = Vec::new();
    for known in known {
        if !names.contains(&known) {
            names.push(known);
        }
    }
    let rest = match (config::nearest_name(name, names.iter().copied()), names.len()) {
        (Some(near), _) => format!("; did you mean {near}?"),
        (None, 0) => String::new(),
        (None, ..=MAX_LISTED) => format!("; there are: {}", names.join(", ")),
        (None, all) => format!("; there are: {} and {} more", names[..MAX_LISTED].join(", "), all - MAX_LISTED),
    };
    format!("there is no {what} {name}{rest}")
}

/// Returns `true` if a name matches a regular expression. Invalid expressions match nothing.
#[must_use]
pub fn matches(expression: &str, name: &str) -> bool {
    Regex::new(expression).is_ok_and(|regex| regex.is_match(name))
}
