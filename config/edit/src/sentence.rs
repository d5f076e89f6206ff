//! Describes constraints in sentences.

use crate::table::{plain_text, rows, text_list};
use toml_edit::TableLike;

/// Options of a constraint, read as text.
struct ConstraintOptions<'r>(&'r dyn TableLike);

impl ConstraintOptions<'_> {
    fn get(&self, option: &str) -> Option<String> {
        self.0.get(option).map(plain_text)
    }

    /// Returns a resource with its role, if it has one: `db (promoted)`.
    fn with_role(&self, option: &str, role: &str) -> Option<String> {
        let role = self.get(role).map(|role| format!(" ({role})")).unwrap_or_default();
        self.get(option).map(|name| name + &role)
    }

    /// Returns the members of all sets in the constraint, as text.
    fn set_members(&self) -> String {
        let sets = rows(self.0.get("sets")).into_iter().map(|set| text_list(set.get("members")).join(", "));
        sets.collect::<Vec<_>>().join("; ")
    }
}

/// Returns a sentence that describes a constraint. Options that the sentence does not contain are added in brackets.
pub(crate) fn describe_constraint(list: &str, row: &dyn TableLike) -> String {
    let options = ConstraintOptions(row);
    let (text, used): (String, &[&str]) = match list {
        "location" => (describe_location(&options), &["resource", "pattern", "node", "rule", "score", "role", "sets"]),
        "colocation" => (
            describe_colocation(&options),
            &["dependent", "primary", "score", "dependent-role", "primary-role", "sets"],
        ),
        "order" => (describe_order(&options), &["first", "then", "first-action", "then-action", "sets"]),
        _ => (describe_ticket(&options), &["ticket", "resource", "role", "sets"]),
    };
    let others = row.iter().filter(|(option, _)| !used.contains(option));
    let others: Vec<String> = others.map(|(option, item)| format!("{option} {}", plain_text(item))).collect();
    if others.is_empty() { text } else { format!("{text} ({})", others.join(", ")) }
}

fn describe_location(options: &ConstraintOptions<'_>) -> String {
    let named = options.with_role("resource", "role").or_else(|| options.with_role("pattern", "role"));
    let what = named.unwrap_or_else(|| options.set_members());
    let place = match (options.get("node"), options.get("rule")) {
        (Some(node), _) => node,
        (None, Some(rule)) => format!("nodes where {rule}"),
        (None, None) => "no node".to_owned(),
    };
    match options.get("score").as_deref() {
        Some("never") => format!("{what} never runs on {place}"),
        Some(score) if score.starts_with('-') => format!("{what} avoids {place}: {score}"),
        Some(score) => format!("{what} prefers {place}: {score}"),
        None => format!("{what} on {place}"),
    }
}

fn describe_colocation(options: &ConstraintOptions<'_>) -> String {
    let ends = options.with_role("dependent", "dependent-role").zip(options.with_role("primary", "primary-role"));
    let Some((dependent, primary)) = ends else { return format!("run together: {}", options.set_members()) };
    match options.get("score").as_deref() {
        Some("never") => format!("{dependent} never runs with {primary}"),
        None | Some("mandatory") => format!("{dependent} runs with {primary}"),
        Some(score) if score.starts_with('-') => format!("{dependent} prefers not to run with {primary}: {score}"),
        Some(score) => format!("{dependent} prefers to run with {primary}: {score}"),
    }
}

fn describe_order(options: &ConstraintOptions<'_>) -> String {
    let Some((first, then)) = options.get("first").zip(options.get("then")) else {
        return format!("in this order: {}", options.set_members());
    };
    let first_action = options.get("first-action").unwrap_or_else(|| "start".to_owned());
    let then_action = options.get("then-action").unwrap_or_else(|| first_action.clone());
    format!("{first_action} {first}, then {then_action} {then}")
}

fn describe_ticket(options: &ConstraintOptions<'_>) -> String {
    let what = options.with_role("resource", "role").unwrap_or_else(|| options.set_members());
    format!("{what} requires ticket {}", options.get("ticket").unwrap_or_default())
}
