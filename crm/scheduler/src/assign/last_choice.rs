//! Ranks of the nodes that are a [last choice](crate::situation::LastChoices). A resource gets such a node, in the
//! order of their ranks, only if it or another resource would otherwise lose an instance or a promotion.
//!
//! A score cannot express this, because a negative one forbids the node. Nor can the comparison of two nodes: it does
//! not know which dependents will find no place later.

use super::assign;
use crate::constraint::dependency::{dependencies, needs, reachable};
use crate::constraint::{Constraints, Location, resolve};
use crate::facts::Facts;
use crate::index::{NodeIx, ResourceIx};
use config::{Addition, Discovery, LocationId, Role, Score};
use std::collections::{BTreeMap, BTreeSet};

/// Top-level resource and a role. `None` stands for any role.
type Place = (ResourceIx, Option<Role>);

/// Node that a resource avoids.
struct Avoided {
    reason: Addition,
    resource: ResourceIx,
    place: Place,
    node: NodeIx,
    rank: u64,
}

/// Returns the resolved constraints, with a ban for each last choice that the resources can do without.
#[must_use]
pub(crate) fn resolve_with_ranks(facts: &Facts<'_>) -> Constraints {
    let mut constraints = resolve(facts);
    if facts.situation.last_choices.is_empty() {
        return constraints;
    }
    let (best, written) = (count_instances(facts, &constraints), constraints.locations.len());
    let (mut avoided, needs) = (find_avoided(facts, &best), needs(facts, &constraints));
    let related = [dependencies(facts, &constraints), needs.clone()].concat();
    while !avoided.is_empty() {
        constraints.locations.extend(avoided.iter().map(Avoided::to_ban));
        let counts = count_instances(facts, &constraints);
        let lost = BTreeSet::from_iter(best.keys().filter(|place| counts.get(*place) < best.get(*place)));
        if lost.is_empty() {
            break;
        }
        constraints.locations.truncate(written);
        // A resource first uses its own last choices, then those of what it needs, of related resources, and of all.
        let reach = |all| BTreeSet::from_iter(lost.iter().flat_map(|(top, _)| reachable(*top, all, |_| true)));
        let (needed, related) = (reach(&needs), reach(&related));
        let distance = |it: &Place| (!lost.contains(it), !needed.contains(&it.0), !related.contains(&it.0));
        let nearest = avoided.iter().map(|it| distance(&it.place)).min();
        avoided.sort_by_key(|it| std::cmp::Reverse(it.rank));
        let lowest = BTreeMap::from_iter(avoided.iter().map(|it| (it.place, it.rank)));
        avoided.retain(|it| Some(distance(&it.place)) != nearest || it.rank > lowest[&it.place]);
    }
    constraints
}

impl Avoided {
    fn to_ban(&self) -> Location {
        let (id, nodes) = (LocationId::Added(self.reason), vec![(self.node, Score::NEVER)]);
        Location { id, resource: self.resource, role: self.place.1, nodes, discovery: Discovery::Always }
    }
}

fn find_avoided(facts: &Facts<'_>, places: &BTreeMap<Place, usize>) -> Vec<Avoided> {
    let choices = &facts.situation.last_choices;
    let is_on = |(top, role): Place, node: NodeIx| {
        let mut copies = facts.primitives(top).into_iter().flat_map(|part| &facts[part].roles_on);
        copies.any(|(on, has)| *on == node && role.is_none_or(|role| role == *has))
    };
    let mut avoided = Vec::new();
    for &place in places.keys() {
        let nodes = choices.unstable_nodes.iter().filter_map(|name| facts.node_named(name));
        let avoid = |node| Avoided { reason: Addition::UnstableNode, resource: place.0, place, node, rank: 0 };
        avoided.extend(nodes.filter(|node| !is_on(place, *node)).map(avoid));
    }
    avoided.extend(choices.failures.iter().filter_map(|failure| {
        let part = facts.all_resources().find(|&part| facts[part].base == failure.resource)?;
        let place = (facts.top_level(part), failure.is_of_promotion.then_some(Role::Promoted));
        let is_shared = failure.is_of_promotion || facts[place.0].is_clone() && !facts[part].unique;
        let (resource, node) = (if is_shared { place.0 } else { part }, facts.node_named(&failure.node)?);
        let reason = if failure.lacks_link { Addition::NoLink } else { Addition::Failing };
        Some(Avoided { reason, resource, place, node, rank: failure.rank })
    }));
    for (resource, node) in &choices.chosen {
        let chosen = facts.resource_named(resource).map(|part| facts.top_level(part)).zip(facts.node_named(node));
        avoided.retain(|it| Some((it.place.0, it.node)) != chosen || it.reason == Addition::NoLink);
    }
    avoided
}

/// Counts the primitives that get a node, and those that get the promoted role.
fn count_instances(facts: &Facts<'_>, constraints: &Constraints) -> BTreeMap<Place, usize> {
    let (assignment, mut counts) = (assign(facts, constraints), BTreeMap::new());
    for part in facts.all_resources().filter(|&part| assignment.node(part).is_some()) {
        let promoted = (assignment.role(part) == Role::Promoted).then_some(Some(Role::Promoted));
        for role in promoted.into_iter().chain([None]) {
            *counts.entry((facts.top_level(part), role)).or_default() += 1;
        }
    }
    counts
}
