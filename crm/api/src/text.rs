//! Lists, counts and durations in messages.

use std::fmt::Display;
use std::time::Duration;

/// Maximum number of names that a text lists.
const MAX_NAMES: usize = 4;

/// Maximum length of the names in a headline, in bytes.
const MAX_NAMES_LENGTH: usize = 60;

/// Joins items with commas: "alpha, beta, gamma".
pub fn join_names<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

/// Formats a count with its noun: "1 action", "7 actions".
pub fn format_count(number: usize, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}

/// Joins names for a sentence: "web, pg and vip", or "a, b, c and 12 more".
pub fn join_some<T: Display>(names: impl IntoIterator<Item = T>) -> String {
    let mut names = Vec::from_iter(names.into_iter().map(|it| it.to_string()));
    if names.len() > MAX_NAMES {
        let more = names.split_off(MAX_NAMES - 1).len();
        names.push(format!("{more} more"));
    }
    match names.split_last() {
        Some((last, first @ [_, ..])) => format!("{} and {last}", first.join(", ")),
        _ => names.concat(),
    }
}

/// Names services in a headline, or counts them if their names would hide the rest of it.
pub fn list_services<T: Display>(names: &[T]) -> String {
    Some(join_some(names))
        .filter(|it| it.len() <= MAX_NAMES_LENGTH || names.len() == 1)
        .unwrap_or_else(|| format_count(names.len(), "service"))
}

/// Formats a duration: "320 ms", "1.4 s", "75 s".
#[must_use]
pub fn format_span(span: Duration) -> String {
    match span.as_millis() {
        ms @ ..1000 => format!("{ms} ms"),
        ms @ ..10_000 => format!("{}.{} s", ms / 1000, ms % 1000 / 100),
        ms => format!("{} s", ms / 1000),
    }
}

/// Like [`format_span`], with larger units for a long duration: "2 min 4 s", "5 h 10 min", "3 days".
#[must_use]
pub fn format_long_span(span: Duration) -> String {
    match span.as_secs() {
        ..60 => format_span(span),
        s @ ..3600 => format!("{} min {} s", s / 60, s % 60),
        s @ ..172_800 => format!("{} h {} min", s / 3600, s % 3600 / 60),
        s => format!("{} days", s / 86_400),
    }
}

/// Capitalizes the first letter of a text.
#[must_use]
pub fn capitalize(text: &str) -> String {
    let mut characters = text.chars();
    match characters.next() {
        Some(first) => first.to_uppercase().collect::<String>() + characters.as_str(),
        None => String::new(),
    }
}

/// Returns a text that does not begin with a name as a sentence. A command at its end gets no full stop.
#[must_use]
pub fn sentence(text: &str) -> String {
    let is_complete = text.is_empty() || text.ends_with('.') || text.contains(": paceline");
    capitalize(text) + if is_complete { "" } else { "." }
}
