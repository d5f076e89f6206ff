//! Nodes that are the last choice: for all services and promotions if they were lost repeatedly or their fence devices
//! were wrong, and for one service if it keeps failing there. A score cannot express this, because a negative one
//! forbids the node. So the node gets bans, and those that would cost an instance are dropped.

use super::dependency::{dependencies, reachable};
use cib::Cib;
use config::{Location, NodeId, Role, Score};
use scheduler::constraint::resolve;
use scheduler::facts::{Facts, read};
use scheduler::index::ResourceIx;
use scheduler::reason::{FAILING_CONSTRAINT, UNSTABLE_CONSTRAINT};
use scheduler::situation::Situation;
use std::collections::{BTreeMap, BTreeSet};

/// Top-level resource and a role. `None` stands for any role.
type Place = (ResourceIx, Option<Role>);

/// Ban of a resource from a node.
struct Ban<'c> {
    constraint: &'static str,
    resource: ResourceIx,
    place: Place,
    node: &'c NodeId,
    /// Order in which the bans of a place are dropped, lowest first.
    rank: u64,
}

/// Bans resources and promoted roles from the nodes that are their last choice, as far as other nodes can take them.
pub(super) fn avoid_nodes(input: &mut Situation, cib: &Cib) {
    let unstable = cib.fencing().unstable_nodes().map(|(node, ..)| node).chain(cib.fencing().distrusted_nodes());
    let unstable = BTreeSet::from_iter(unstable.filter(|node| cib.online_incarnation(node).is_some()));
    let all = cib.status.nodes.online().flat_map(|(node, it)| it.resources.eventful().map(move |it| (node, it)));
    let failing = Vec::from_iter(all.filter_map(|(node, (id, it))| Some((node, id, it, cib.avoided_role(id, it)?))));
    if unstable.is_empty() && failing.is_empty() {
        return;
    }
    let facts = read(input);
    let best = count_instances(&facts);
    let is_on = |(top, role): Place, node: &str| {
        let mut copies = facts.primitives(top).into_iter().flat_map(|it| &facts[it].roles_on);
        copies.any(|(on, has)| facts[*on].name == node && role.is_none_or(|role| role == *has))
    };
    let ban =
        |(place, node): (Place, _)| Ban { constraint: UNSTABLE_CONSTRAINT, resource: place.0, place, node, rank: 0 };
    let mut bans = Vec::from_iter(best.keys().flat_map(|place| unstable.iter().map(|node| (*place, *node))).map(ban));
    bans.retain(|it| !is_on(it.place, it.node.as_str()));
    // If a service fails everywhere, it moves only to a node that is due, first to the one with the oldest attempt.
    bans.extend(failing.iter().filter_map(|&(node, id, history, role)| {
        let all = || failing.iter().filter(|it| it.1 == id).map(|it| it.2);
        let (last, rounds) = (all().max_by_key(|it| it.last_call())?, all().map(|it| it.setbacks.count).min()?);
        let next_ms = last.setbacks.last_wall_ms.saturating_add(config::to_millis(last.retry_delay()));
        let rank = if history.setbacks.is_return_due(rounds, next_ms) { history.last_call() } else { u64::MAX };
        let part = facts.all_resources().find(|&it| facts[it].base == id.as_str())?;
        let place = (facts.top_level(part), Some(role).filter(|it| *it == Role::Promoted));
        let is_shared = place.1.is_some() || facts[place.0].is_clone() && !facts[part].unique;
        let resource = if is_shared { place.0 } else { part };
        Some(Ban { constraint: FAILING_CONSTRAINT, resource, place, node, rank })
    }));
    // An operator who moves a resource there has made the choice.
    let moves = cib.durable.overrides.moves.iter();
    let moves =
        Vec::from_iter(moves.filter_map(|(id, to)| Some((facts.top_level(facts.resource_named(id.as_str())?), to))));
    bans.retain(|it| !moves.contains(&(it.place.0, it.node)));
    // With the roles swapped, a search finds what a resource depends on.
    let (mut needs, mut related) = (dependencies(&facts, &resolve(&facts)), dependencies(&facts, &resolve(&facts)));
    needs.iter_mut().for_each(|it| std::mem::swap(&mut it.primary, &mut it.dependent));
    related.extend(needs.iter().cloned());
    while !bans.is_empty() {
        let mut banned = input.clone();
        banned.configuration_mut().constraints.locations.extend(bans.iter().map(|it| {
            Location::on_node(it.constraint, facts[it.resource].id.clone(), it.place.1, it.node, Score::NEVER)
        }));
        let counts = count_instances(&read(&banned));
        let lost = BTreeSet::from_iter(best.keys().filter(|it| counts.get(*it) < best.get(*it)));
        if lost.is_empty() {
            *input = banned;
            return;
        }
        // The own bans of a resource go first, then those of the resources that it needs, of related ones, and of all.
        let reach = |all| BTreeSet::from_iter(lost.iter().flat_map(|(top, _)| reachable(*top, all, |_| true)));
        let (needed, related) = (reach(&needs), reach(&related));
        let distance = |it: &Place| (!lost.contains(it), !needed.contains(&it.0), !related.contains(&it.0));
        let nearest = bans.iter().map(|it| distance(&it.place)).min();
        bans.sort_by_key(|it| std::cmp::Reverse(it.rank));
        let lowest = BTreeMap::from_iter(bans.iter().map(|it| (it.place, it.rank)));
        bans.retain(|it| Some(distance(&it.place)) != nearest || it.rank > lowest[&it.place]);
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
