//! Values that meta attributes may have at any time, whatever the results of their rules.
//!
//! Sets are read in the order of the scheduler: those of the resource, those of its parents, the
//! defaults. A set with a rule may or may not apply. The first set with the option and without a rule ends the search.

use super::{AttributeSet, Configuration, Resource};
use crate::{LocationSubject, MetaAttributes};
use regex_lite::Regex;
use smallvec::SmallVec;

/// Id of the set of cluster options that takes precedence over all others, whatever their scores.
pub const BOOTSTRAP_SET: &str = "cib-bootstrap-options";

/// Returns the sets in order of precedence.
pub fn strongest_first<'s, T: 's>(
    sets: impl IntoIterator<Item = &'s AttributeSet<T>>,
) -> impl Iterator<Item = &'s AttributeSet<T>> {
    let mut ordered: SmallVec<[(usize, &AttributeSet<T>); 4]> = sets.into_iter().enumerate().collect();
    if ordered.len() > 1 {
        ordered
            .sort_by_key(|(at, set)| (set.id != BOOTSTRAP_SET, std::cmp::Reverse(set.score), std::cmp::Reverse(*at)));
    }
    ordered.into_iter().map(|(_, set)| set)
}

/// Returns every value that an option may have for the last resource in `around`, which is the path from the top-level
/// resource to it. `None` stands for the default.
#[must_use]
pub fn possible_values<T>(
    configuration: &Configuration,
    around: &[&Resource],
    configured: impl Fn(&MetaAttributes) -> Option<T>,
) -> Vec<Option<T>> {
    let mut found = Vec::new();
    let levels = around.iter().rev().map(|written| &written.meta);
    for level in levels.chain(std::iter::once(&configuration.resource_defaults)) {
        for set in strongest_first(level) {
            let Some(value) = configured(&set.values) else { continue };
            found.push(Some(value));
            if set.rule.is_none() {
                return found;
            }
        }
    }
    found.push(None);
    found
}

/// Returns `true` if a location constraint certainly applies to the last resource in `around`: it names the resource or
/// one of its parents, or its pattern matches the top-level resource. Templates and tags are not considered.
#[must_use]
pub fn certainly_applies(subject: &LocationSubject, around: &[&Resource]) -> bool {
    let named = |name: &String| around.iter().any(|part| part.id == *name);
    match subject {
        LocationSubject::Resource(name) => named(name),
        LocationSubject::Sets(sets) => sets.iter().flat_map(|set| &set.members).any(named),
        LocationSubject::Pattern { expression, negated } => {
            let fits = |regex: Regex| around.first().is_some_and(|top| regex.is_match(&top.id) != *negated);
            Regex::new(expression).is_ok_and(fits)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::possible_values;
    use crate::written::{AttributeSet, Combine, Configuration, Resource, Rule};
    use crate::{MetaAttributes, Score};

    fn set(score: i64, priority: i64, in_doubt: bool) -> AttributeSet<MetaAttributes> {
        let values = MetaAttributes { priority: Some(Score::new(priority)), ..MetaAttributes::default() };
        let rule = in_doubt.then(|| Rule { id: String::new(), combine: Combine::And, conditions: Vec::new() });
        AttributeSet { id: String::new(), score: Score::new(score), rule, values }
    }

    fn resource(meta: Vec<AttributeSet<MetaAttributes>>) -> Resource {
        Resource { meta, ..Resource::default() }
    }

    #[test]
    fn the_first_set_without_a_rule_ends_the_doubt() {
        const OF_GROUP: i64 = 1;
        const WEAKER: i64 = 3;
        const PERHAPS: i64 = 4;
        const BY_DEFAULT: i64 = 5;
        let mut configuration = Configuration::default();
        let group = resource(vec![set(0, OF_GROUP, false)]);
        let mut member = resource(vec![set(1, WEAKER, false), set(2, PERHAPS, true)]);
        let seen = |configuration: &Configuration, around: &[&Resource]| {
            let priorities = possible_values(configuration, around, |meta| meta.priority);
            priorities.into_iter().map(|it| it.map_or(0, |it| i64::from(it.value()))).collect::<Vec<_>>()
        };
        assert_eq!(seen(&configuration, &[&group, &member]), [PERHAPS, WEAKER]);
        member.meta.remove(0);
        assert_eq!(seen(&configuration, &[&group, &member]), [PERHAPS, OF_GROUP]);
        configuration.resource_defaults.push(set(0, BY_DEFAULT, true));
        assert_eq!(seen(&configuration, &[]), [BY_DEFAULT, 0]);
        assert_eq!(possible_values(&configuration, &[], |meta| meta.maintenance), [None]);
    }
}
