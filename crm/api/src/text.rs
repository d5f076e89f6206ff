//! Lists and counts in messages.

use std::fmt::Display;

/// Joins items with commas: "alpha, beta, gamma".
pub fn join_names<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

/// Formats a count with its noun: "1 action", "7 actions".
pub fn format_count(number: usize, noun: &str) -> String {
    if number == 1 { format!("1 {noun}") } else { format!("{number} {noun}s") }
}
