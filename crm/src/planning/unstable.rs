//! A node that was lost repeatedly, or whose fence devices were wrong, is the last choice for services and promotions.
//! A score cannot express this, because a negative one forbids the node. So the node gets bans, and those that would
//! cost an instance are dropped.

use super::dependency::{dependencies, reachable};
use cib::Cib;
use config::{Location, Role, Score};
use scheduler::constraint::resolve;
use scheduler::facts::{Facts, read};
use scheduler::index::ResourceIx;
use scheduler::reason::UNSTABLE_CONSTRAINT;
use scheduler::situation::Situation;
use std::collections::{BTreeMap, BTreeSet};

/// Top-level resource and a role. `None` stands for any role.
type Place = (ResourceIx, Option<Role>);

/// Bans resources and promoted roles from the unstable nodes that do not have them, as far as other nodes can.
pub(super) fn avoid_unstable_nodes(input: &mut Situation, cib: &Cib) {
    let unstable = cib.fencing().unstable_nodes().map(|(node, ..)| node).chain(cib.fencing().distrusted_nodes());
    let unstable = BTreeSet::from_iter(unstable.filter(|node| cib.online_incarnation(node).is_some()));
    if unstable.is_empty() {
        return;
    }
    let facts = read(input);
    let best = count_instances(&facts);
    let is_on = |(top, role): Place, node: &str| {
        let mut copies = facts.primitives(top).into_iter().flat_map(|it| &facts[it].roles_on);
        copies.any(|(on, has)| facts[*on].name == node && role.is_none_or(|role| role == *has))
    };
    let mut bans = Vec::from_iter(best.keys().flat_map(|place| unstable.iter().map(|node| (*place, *node))));
    // An operator who moves a resource there has made the choice.
    let moves = cib.durable.overrides.moves.iter();
    let moves =
        Vec::from_iter(moves.filter_map(|(id, to)| Some((facts.top_level(facts.resource_named(id.as_str())?), to))));
    bans.retain(|(place, node)| !is_on(*place, node.as_str()) && !moves.contains(&(place.0, node)));
    // With the roles swapped, a search finds what a resource depends on.
    let mut needs = dependencies(&facts, &resolve(&facts));
    needs.iter_mut().for_each(|it| std::mem::swap(&mut it.primary, &mut it.dependent));
    loop {
        let mut banned = input.clone();
        banned.configuration_mut().constraints.locations.extend(bans.iter().map(|&((top, role), node)| {
            Location::on_node(UNSTABLE_CONSTRAINT, facts[top].id.clone(), role, node, Score::NEVER)
        }));
        let (counts, before) = (count_instances(&read(&banned)), bans.len());
        let lost = BTreeSet::from_iter(best.keys().filter(|it| counts.get(*it) < best.get(*it)));
        if lost.is_empty() {
            *input = banned;
            return;
        }
        // The own bans of a resource go first, then those of the resources that it needs, and then all.
        bans.retain(|(place, _)| !lost.contains(place));
        if bans.len() == before {
            let needed = BTreeSet::from_iter(lost.iter().flat_map(|(top, _)| reachable(*top, &needs, |_| true)));
            bans.retain(|((top, _), _)| !needed.contains(top));
        }
        if bans.len() == before {
            return;
        }
    }
}

/// Counts the primitives that get a node, and those that get the promoted role.
fn count_instances(facts: &Facts<'_>) -> BTreeMap<Place, usize> {
    let (assignment, mut counts) = (scheduler::assign::assign(facts, &resolve(facts)), BTreeMap::new());
    for part in facts.all_resources().filter(|&it| assignment.node(it).is_some()) {
        let promoted = (assignment.role(part) == Role::Promoted).then_some(Some(Role::Promoted));
        for role in promoted.into_iter().chain([None]) {
            *counts.entry((facts.top_level(part), role)).or_default() += 1;
        }
    }
    counts
}
