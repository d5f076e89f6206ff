//! Merges attribute sets into one table. Sets with a higher score come first; of two with the same score, the later
//! one. Sets whose rule does not apply are skipped. The first value of a name counts.

use super::table::Table;
use crate::rule::{self, RuleContext};
use crate::situation::AttributeSet;
use config::Options;
use config::written::strongest_first;
use std::borrow::{Borrow, Cow};
use std::collections::BTreeMap;

/// Values by name, mostly borrowed from the configuration.
pub type Texts<'a> = Table<Cow<'a, str>>;

/// Value that removes an option from a stronger set. A weaker set can set the option again.
const UNSET: &str = "#default";

/// Adds the typed options of `sets` to `into`. Options that are already set keep their values.
pub(crate) fn add_options<'s, T: Options + 's>(
    into: &mut T,
    sets: impl IntoIterator<Item = &'s AttributeSet<T>>,
    context: &RuleContext<'_>,
) {
    let holds = |set: &&AttributeSet<T>| set.rule.as_ref().is_none_or(|rule| rule::holds(rule, context));
    strongest_first(sets).filter(holds).for_each(|set| into.fill(&set.values));
}

/// Adds the values of `sets` to `into`. Names that already exist keep their values.
pub(crate) fn fill_table<'s, T: Ord + Borrow<str> + From<&'s str>>(
    into: &mut Table<T>,
    sets: impl IntoIterator<Item = &'s AttributeSet>,
    context: &RuleContext<'_>,
) {
    let mut sets = sets.into_iter();
    match (sets.next(), sets.next()) {
        (None, _) => {}
        (Some(only), None) => fill_from_set(into, only, context),
        (first, second) => {
            let all = first.into_iter().chain(second).chain(sets);
            strongest_first(all).for_each(|set| fill_from_set(into, set, context));
        }
    }
}

fn fill_from_set<'s, T: Ord + Borrow<str> + From<&'s str>>(
    into: &mut Table<T>,
    set: &'s AttributeSet,
    context: &RuleContext<'_>,
) {
    if set.rule.as_ref().is_some_and(|rule| !rule::holds(rule, context)) {
        return;
    }
    for value in &set.values {
        match &value.value {
            Some(text) if text.eq_ignore_ascii_case(UNSET) => drop(into.remove(value.name.as_str())),
            Some(text) => into.insert_if_absent(&value.name, || (value.name.as_str().into(), text.as_str().into())),
            None => {}
        }
    }
}

/// Returns the values of `sets`, merged by precedence.
pub(crate) fn merged_values<'s, T: Ord + Borrow<str> + From<&'s str>>(
    sets: impl IntoIterator<Item = &'s AttributeSet>,
    context: &RuleContext<'_>,
) -> Table<T> {
    let mut into = Table::new();
    fill_table(&mut into, sets, context);
    into
}

/// Returns the next time at which a rule of one of the sets may change its result.
pub(crate) fn next_change_ms<'s, T: 's>(
    sets: impl IntoIterator<Item = &'s AttributeSet<T>>,
    now_ms: i64,
) -> Option<i64> {
    sets.into_iter().filter_map(|set| rule::next_change_ms(set.rule.as_ref()?, now_ms)).min()
}

/// Converts capacities or requirements to integers. Values that are not integers count as 0.
pub(crate) fn to_integers(values: Table<&str>) -> BTreeMap<String, i64> {
    let number = |text: &str| crate::word::split_integer(text).map_or(0, |(number, _)| number);
    values
        .into_iter()
        .map(|(name, text)| {
            let value = number(text);
            (name.to_owned(), value)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::situation::Value;
    use config::Score;

    fn set(id: &str, score: i64, value: &str) -> AttributeSet {
        let values = vec![Value { name: "a".into(), value: Some(value.into()) }];
        AttributeSet { id: id.into(), score: Score::new(score), rule: None, values }
    }

    #[test]
    fn the_highest_score_counts_and_the_later_of_two_equals() {
        let read = |sets: &[AttributeSet]| {
            merged_values::<String>(sets, &RuleContext::default()).remove("a").expect("it has one")
        };
        assert_eq!(read(&[set("x", 0, "first"), set("y", 5, "second")]), "second");
        assert_eq!(read(&[set("x", 5, "first"), set("y", 0, "second")]), "first");
        assert_eq!(read(&[set("x", 0, "first"), set("y", 0, "second")]), "second");
        assert_eq!(read(&[set(config::written::BOOTSTRAP_SET, 0, "first"), set("y", 9, "second")]), "first");
    }

    #[test]
    fn a_default_takes_back_what_stronger_sets_say() {
        let read = |sets: &[AttributeSet]| merged_values::<String>(sets, &RuleContext::default()).remove("a");
        assert_eq!(read(&[set("x", 5, "first"), set("y", 0, "#default")]), None);
        assert_eq!(read(&[set("x", 5, "#default"), set("y", 0, "second")]), Some("second".to_string()));
    }
}
