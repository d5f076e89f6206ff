//! Checks that nodes have the attributes over which clones are spread, and spell their values alike.

use super::Check;
use crate::nearest::nearest_name;
use crate::position::ConfigPart;
use crate::written::{NodeKind, certainly_applies};
use crate::{Location, LocationPreference, NodeId};
use std::collections::BTreeSet;

/// Length from which a word with one other letter counts as mistyped.
const MIN_WORD: usize = 4;

impl Check<'_, '_, '_> {
    /// Reports each node that may run an instance of a clone, and lacks its `spread` attribute.
    pub(super) fn check_spread(&mut self) {
        let written = &self.config.written;
        let all = written
            .resources
            .iter()
            .flat_map(|it| written.spread_attributes(it).into_iter().map(move |name| (it, name)));
        for (clone, attribute) in all {
            self.check_site_names(&attribute);
            let around: Vec<_> = [clone].into_iter().chain(clone.parts()).collect();
            for node in written.nodes.iter().filter(|it| it.kind == NodeKind::Member) {
                let names = || node.attributes.iter().flat_map(|set| &set.values).map(|it| it.name.as_str());
                let bans = |it: &Location| {
                    matches!(&it.preference, LocationPreference::Node(on) if on.node == node.name && on.score.is_never())
                        && it.role.is_none()
                        && certainly_applies(&it.subject, &around)
                };
                if names().any(|it| it == attribute) || written.constraints.locations.iter().any(bans) {
                    continue;
                }
                let (name, clone) = (&node.name, &clone.id);
                let hint = match nearest_name(&attribute, names()) {
                    Some(meant) => format!("did you mean `{meant}`?"),
                    None => format!("write attributes = {{ {attribute} = \"...\" }} in [nodes.{name}]"),
                };
                let span = NodeId::new(name).ok().and_then(|it| self.spots.find_position(&ConfigPart::Node(it)));
                let message =
                    format!("node `{name}` has no attribute `{attribute}`, which `spread` of `{clone}` needs");
                self.report.error(span.unwrap_or(0..0), message, Some(hint));
            }
        }
    }

    /// Reports values of an attribute that seem to be two spellings of one site.
    fn check_site_names(&mut self, attribute: &str) {
        let mut seen = BTreeSet::new();
        for node in self.config.written.nodes.iter().filter(|it| it.kind == NodeKind::Member) {
            let values = node.attributes.iter().flat_map(|set| &set.values).filter(|it| it.name == attribute);
            for site in values.filter_map(|it| it.value.as_deref()).filter(|it| it.len() <= crate::MAX_NAME) {
                if seen.insert(site)
                    && let Some(other) = seen.iter().find(|it| **it != site && is_misspelling(it, site))
                {
                    let span =
                        NodeId::new(&node.name).ok().and_then(|it| self.spots.find_position(&ConfigPart::Node(it)));
                    let message =
                        format!("`spread` would regard `{other}` and `{site}` as different values of `{attribute}`");
                    let hint = "spell them alike, or choose names that differ more".to_owned();
                    self.report.reject_new(span.unwrap_or(0..0), message, Some(hint));
                }
            }
        }
    }
}

/// Returns `true` if two names differ only in case and punctuation, or by one slip inside a word. Names such as `rack1`
/// and `rack2`, `apne1` and `apse1`, `awing` and `bwing`, or `racka` and `rackb` differ on purpose.
fn is_misspelling(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(str::to_lowercase);
    let plain = |text: &str| text.replace(|it: char| !it.is_alphanumeric(), "");
    let numbers = |text: &str| Vec::from_iter(text.split(|it: char| !it.is_numeric()).flat_map(str::parse::<u64>));
    let is_slip = |(word, other): (&str, &str)| {
        word.len().max(other.len()) >= MIN_WORD
            && [word, other].iter().all(|it| it.bytes().all(|it| it.is_ascii_alphabetic()))
            && word.get(..1) == other.get(..1)
            && word.strip_suffix(|_| true) != other.strip_suffix(|_| true)
    };
    let [words, others] = [&one, &other].map(|it| it.split(|it: char| !it.is_alphanumeric()));
    plain(&one) == plain(&other) && numbers(&one) == numbers(&other)
        || strsim::osa_distance(&one, &other) == 1 && words.zip(others).find(|it| it.0 != it.1).is_some_and(is_slip)
}

#[cfg(test)]
mod tests {
    use super::is_misspelling;

    #[test]
    fn slips_are_told_from_names_that_differ_on_purpose() {
        for (one, other) in
            [("east", "East"), ("east", "esat"), ("east", "eas"), ("north-1", "nprth-1"), ("dc-1", "dc1 ")]
        {
            assert!(is_misspelling(one, other), "{one} {other}");
        }
        let distinct = "east west, rack1 rack2, rack1 rack11, racka rackb, hall-a-1 hall-b-1, eu-1a eu-1b, 1-12 11-2, ams fra, \
            apne1-az1 apse1-az1, awing bwing, 北京 南京";
        for (one, other) in distinct.split(", ").filter_map(|it| it.split_once(' ')) {
            assert!(!is_misspelling(one, other), "{one} {other}");
        }
    }
}
