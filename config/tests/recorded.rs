//! The meaning of a cluster file is a part of the protocol: each member parses the text itself. A release that read it
//! otherwise would have another CIB than its peers, and could restart services after an upgrade.

use serde_json::Value;

/// Removes all values that are not set, so that a new option changes nothing.
fn remove_unset(value: &mut Value) {
    let is_set = |value: &Value| !["null", "false", "[]", "{}", "\"\""].contains(&value.to_string().as_str());
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_unset),
        Value::Object(fields) => {
            fields.values_mut().for_each(remove_unset);
            fields.retain(|_, value| is_set(value));
        }
        _ => {}
    }
}

/// Returns one line for each resource, constraint or other entry.
fn to_lines(path: &str, value: &Value) -> String {
    match value {
        Value::Object(fields) if path.matches('.').count() < 2 || path.ends_with("constraints") => {
            fields.iter().map(|(name, value)| to_lines(&format!("{path}.{name}"), value)).collect()
        }
        Value::Array(items) if items[0].is_object() => items.iter().map(|item| format!("{path} {item}\n")).collect(),
        value => format!("{path} {value}\n"),
    }
}

/// If this fails, change the parser, or add a migration. `CONTRIBUTING.md` describes how.
#[test]
fn each_short_form_and_default_keeps_its_meaning() {
    let parsed = config::parse(include_str!("recorded/short-forms.toml"));
    let config = parsed.config.unwrap_or_else(|| panic!("{:#?}", parsed.problems));
    let mut meaning = serde_json::to_value(config).expect("a configuration can be JSON");
    remove_unset(&mut meaning);
    let (found, recorded) = (to_lines("", &meaning), include_str!("recorded/short-forms.txt"));
    found.lines().zip(recorded.lines()).for_each(|(found, recorded)| assert_eq!(found, recorded));
    assert_eq!(found.lines().count(), recorded.lines().count());
}
