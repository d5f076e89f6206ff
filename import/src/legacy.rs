//! Converts names that Pacemaker has changed over the years to the current ones.

use scheduler::situation::AttributeSet;

/// Old and current names of cluster options and meta attributes.
const RENAMED_OPTIONS: &[(&str, &str)] = &[
    ("stonith-enabled", "fencing-enabled"),
    ("stonith-action", "fencing-action"),
    ("stonith-timeout", "fencing-timeout"),
    ("stonith-max-attempts", "fencing-max-attempts"),
    ("stonith-watchdog-timeout", "fencing-watchdog-timeout"),
    ("stonith-reaction", "fencing-reaction"),
    ("fence-reaction", "fencing-reaction"),
    ("stop-orphan-resources", "stop-removed-resources"),
    ("stop-orphan-actions", "cancel-removed-actions"),
    ("master-max", "promoted-max"),
    ("master-node-max", "promoted-node-max"),
];

/// Returns the current name of a role.
pub(crate) fn current_role(word: &str) -> String {
    if word.eq_ignore_ascii_case("master") {
        "Promoted".to_string()
    } else if word.eq_ignore_ascii_case("slave") {
        "Unpromoted".to_string()
    } else {
        word.to_string()
    }
}

/// Returns the name that situations use for a class of agents.
pub(crate) fn current_class(word: &str) -> String {
    if word == "stonith" { "fencing".to_string() } else { word.to_string() }
}

/// Returns the current name of a cluster option or meta attribute.
#[must_use]
pub fn current_option(name: &str) -> &str {
    RENAMED_OPTIONS.iter().find(|(old, _)| *old == name).map_or(name, |(_, current)| current)
}

/// Returns the current name for an option's value.
#[must_use]
pub fn current_value(name: &str, value: &str) -> String {
    match name {
        "target-role" | "role" => current_role(value),
        "no-quorum-policy" if value.eq_ignore_ascii_case("suicide") => "fence".to_string(),
        _ => value.to_string(),
    }
}

/// Renames old option names in the sets of one owner. Values under old names move to new sets at the end, because
/// current names take precedence.
pub(crate) fn rename_options(sets: &mut Vec<AttributeSet>) {
    let mut behind = Vec::new();
    for set in &mut *sets {
        let mut old = Vec::new();
        for value in std::mem::take(&mut set.values) {
            match RENAMED_OPTIONS.iter().find(|(old, _)| *old == value.name) {
                None => set.values.push(value),
                Some((_, current)) => {
                    old.push(scheduler::situation::Value { name: (*current).to_string(), value: value.value })
                }
            }
        }
        if !old.is_empty() {
            behind.push((
                set.score,
                AttributeSet { score: config::Score::NEVER, values: old, id: set.id.clone(), rule: set.rule.clone() },
            ));
        }
    }
    behind.sort_by_key(|(score, _)| std::cmp::Reverse(score.value()));
    sets.extend(behind.into_iter().map(|(_, set)| set));
}
