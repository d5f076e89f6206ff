//! Resources of remote nodes. Members do not trust these nodes, so each has only the resources that a location gives to
//! it. A constraint bans all others, and prevents their probes.
//!
//! A rule gives a resource only by attributes of the cluster file, because a node can set others itself.

use crate::constraint::{Location, LocationPreference, LocationRule, LocationSubject, RuleScore};
use crate::id::NodeId;
use crate::node::Node;
use crate::written::{Combine, Comparison, Condition, Configuration, Resource, Rule, ValueSource};
use crate::{Addition, LocationId};
use crate::{Config, Score};
use regex_lite::Regex;
use std::collections::{BTreeMap, BTreeSet};

/// Option of a remote node that gets all resources.
pub(crate) const ALL_RESOURCES: &str = "all-resources";

/// Attribute of the nodes without that option.
pub(crate) const RESTRICTED: &str = "#restricted";

/// Returns the bans, and whether any resource is given to a node.
pub(crate) fn ban_others(written: &Configuration, nodes: &BTreeMap<NodeId, Node>) -> (Vec<Location>, bool) {
    let restricted = Vec::from_iter(nodes.values().filter(|it| it.is_restricted()));
    if restricted.is_empty() {
        return (Vec::new(), false);
    }
    let known = BTreeSet::from_iter(nodes.values().flat_map(|it| it.attributes.keys()).map(String::as_str));
    let mut tops: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for top in &written.resources {
        let names = top.with_contents().into_iter().flat_map(|it| it.template.iter().chain([&it.id]));
        names.for_each(|name| tops.entry(name).or_default().push(&top.id));
    }
    let named = |name: &String| {
        Vec::from_iter(written.expand_tag(name).iter().filter_map(|it| tops.get(it.as_str())).flatten().copied())
    };
    let mut given: BTreeMap<&str, BTreeSet<&NodeId>> = BTreeMap::new();
    for location in &written.constraints.locations {
        let selects = |node: &&&Node| match &location.preference {
            LocationPreference::Node(on) => on.node.eq_ignore_ascii_case(node.name.as_str()) && !on.score.is_never(),
            LocationPreference::Rule(LocationRule { score: RuleScore::Score(it), .. }) if *it < Score::ZERO => false,
            LocationPreference::Rule(it) => rule_selects(&it.rule, node, &known) == Some(true),
        };
        let selected = Vec::from_iter(restricted.iter().filter(selects).map(|it| &it.name));
        let subjects = match &location.subject {
            _ if selected.is_empty() => continue,
            LocationSubject::Resource(name) => named(name),
            LocationSubject::Sets(sets) => sets.iter().flat_map(|set| &set.members).flat_map(named).collect(),
            LocationSubject::Pattern { expression, negated } => {
                let Ok(regex) = Regex::new(expression) else { continue };
                written.resources.iter().map(|it| it.id.as_str()).filter(|it| regex.is_match(it) != *negated).collect()
            }
        };
        subjects.into_iter().for_each(|top| given.entry(top).or_default().extend(&selected));
    }
    let ban = |top: &Resource| {
        let own = Vec::from_iter(given.get(top.id.as_str()).into_iter().flatten());
        let rule =
            format!("defined {RESTRICTED}{}", String::from_iter(own.iter().map(|it| format!(" and #uname ne '{it}'"))));
        (own.len() < restricted.len())
            .then(|| Location::ban_without_probes(LocationId::Added(Addition::NotGiven), &top.id, &rule))
    };
    (written.resources.iter().filter_map(ban).collect(), !given.is_empty())
}

/// Returns the bans that `removed` primitives had `before`, for the resources that have them `now`. Without them, each
/// remote node would get their probes.
pub(crate) fn bans_of_removed(before: &Configuration, now: &Configuration, removed: &BTreeSet<&str>) -> Vec<Location> {
    let mut bans: BTreeMap<&str, &Location> = BTreeMap::new();
    for ban in before.constraints.locations.iter().filter(|it| it.id == Addition::NotGiven) {
        let LocationSubject::Resource(top) = &ban.subject else { continue };
        bans.insert(top, ban);
    }
    let of_top = before.resources.iter().filter_map(|top| Some((top, *bans.get(top.id.as_str())?)));
    let of_part = of_top.flat_map(|(top, ban)| top.primitives().into_iter().map(move |it| (it.id.as_str(), ban)));
    let of_removed = BTreeMap::from_iter(of_part.filter(|(name, _)| removed.contains(name)));
    let keep = |top: &Resource| {
        let ban = top.primitives().into_iter().find_map(|it| of_removed.get(it.id.as_str()).copied())?;
        Some(Location { subject: LocationSubject::Resource(top.id.clone()), ..ban.clone() })
    };
    now.resources.iter().filter_map(keep).collect()
}

/// Returns whether a rule selects a node by the cluster file; `None` if only other conditions decide. Some node has
/// each of the `known` attributes in the file.
fn rule_selects(rule: &Rule, node: &Node, known: &BTreeSet<&str>) -> Option<bool> {
    let holds = |condition: &Condition| match condition {
        Condition::Rule(inner) => rule_selects(inner, node, known),
        Condition::Attribute { attribute, comparison, value, source: ValueSource::Literal, .. } => {
            let own = match attribute.as_str() {
                "#uname" | "#id" => node.name.as_str(),
                "#kind" if node.guest_of.is_some() => "container",
                "#kind" => "remote",
                name if !known.contains(name) => return None,
                name if !node.attributes.contains_key(name) => return Some(false),
                name => &node.attributes[name],
            };
            let value = value.as_deref().unwrap_or_default();
            let order = || own.parse::<f64>().ok()?.partial_cmp(&value.parse().ok()?);
            match comparison {
                Comparison::Equal => Some(own.eq_ignore_ascii_case(value)),
                Comparison::NotEqual => Some(!own.eq_ignore_ascii_case(value)),
                Comparison::Less => order().map(|it| it.is_lt()),
                Comparison::LessOrEqual => order().map(|it| it.is_le()),
                Comparison::Greater => order().map(|it| it.is_gt()),
                Comparison::GreaterOrEqual => order().map(|it| it.is_ge()),
                Comparison::Defined | Comparison::NotDefined | Comparison::Unknown => {
                    Some(*comparison == Comparison::Defined)
                }
            }
        }
        _ => None,
    };
    let results = rule.conditions.iter().filter_map(holds);
    if rule.combine == Combine::And { results.min() } else { results.max() }
}

impl Location {
    /// Returns `true` if this is the ban of a resource that was not given to this node.
    #[must_use]
    pub fn withholds(&self, node: &Node) -> bool {
        let names_node =
            |it: &Condition| matches!(it, Condition::Attribute { value: Some(it), .. } if it == node.name.as_str());
        node.is_restricted()
            && self.id == Addition::NotGiven
            && self.rule().is_some_and(|it| !it.conditions.iter().any(names_node))
    }
}

impl Config {
    /// Returns the names of the resources, groups, clones and jobs that were not given to a node.
    #[must_use]
    pub fn withheld_from(&self, node: &NodeId) -> BTreeSet<&str> {
        let Some(node) = self.nodes.get(node).filter(|it| it.is_restricted()) else { return BTreeSet::new() };
        let bans = self.written.constraints.locations.iter().filter(|it| it.withholds(node));
        let tops =
            bans.filter_map(|it| if let LocationSubject::Resource(top) = &it.subject { Some(top) } else { None });
        let tops = BTreeSet::from_iter(tops);
        let parts = self.written.resources.iter().filter(|it| tops.contains(&it.id)).flat_map(Resource::with_contents);
        let mut names = BTreeSet::from_iter(parts.map(|it| it.id.as_str()));
        let jobs = self.jobs.values().filter(|it| names.contains(it.with.as_str()));
        names.extend(Vec::from_iter(jobs.map(|it| it.name.as_str())));
        names
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_resource_is_given_by_name_or_by_attributes_of_the_file() {
        let head = "cluster.name = 't'\nnodes.a.addresses = ['a']\nresources.web.run = 'x'\n\
                    nodes.near = { addresses = ['n'], role = 'remote', attributes.zone = 'dmz' }\n\
                    nodes.far = { addresses = ['f'], role = 'remote' }\n[[location]]\n";
        for (location, given) in [
            ("resource = 'web'\nnode = 'a'\nscore = 5", ""),
            ("resource = 'web'\nnode = 'far'\nscore = 0", "far"),
            ("resource = 'web'\nnode = 'far'\nscore = 'never'", ""),
            ("pattern = '^w'\nrule = '#kind eq remote'\nscore = 1", "far near"),
            ("resource = 'web'\nrule = 'zone eq dmz and pingd gt 0'\nscore = 1", "near"),
            ("resource = 'web'\nrule = 'zone eq dmz'\nscore = -1", ""),
            ("resource = 'web'\nrule = 'pingd gt 0 or date gt 2001-01-01'\nscore = 1", ""),
            ("resource = 'web'\nrule = 'zone ne dmz'\nscore = 1", ""),
        ] {
            let config = crate::parse(&format!("{head}{location}")).config.expect(location);
            let remote = config.nodes.keys().filter(|it| config.is_remote(it) && config.withheld_from(it).is_empty());
            assert_eq!(Vec::from_iter(remote.map(|it| it.as_str())).join(" "), given, "{location}");
        }
    }
}
