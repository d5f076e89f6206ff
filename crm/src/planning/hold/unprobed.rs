//! Resources that were not probed yet. The scheduler assumes that they are stopped, but an operator may have started
//! them. So no related service stops or moves until the probes have replied.

use super::takeover::operations;
use crate::planning::Situation;
use crate::schedule::{ActionKind, configured_name};
use config::{OperationName, ResourceId};
use scheduler::constraint::dependency::dependencies;
use scheduler::cut::{add_consequences, healthy_on};
use scheduler::facts::Facts;
use scheduler::reason::Reason;
use scheduler::schedule::ScheduledAction;
use std::collections::BTreeSet;

/// Adds the actions that wait for first probes to `held`. Returns the resources of these probes.
pub(in crate::planning) fn hold_for_first_probes(
    Situation { cib, quorum, .. }: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    kinds: &[Result<ActionKind, String>],
    held: &mut BTreeSet<usize>,
) -> BTreeSet<ResourceId> {
    let planned = || operations(kinds).filter(|(at, _)| !held.contains(at));
    let stops = planned()
        .filter(|(_, it)| matches!(it.name, OperationName::Stop | OperationName::Demote | OperationName::MigrateTo));
    let stops = stops.filter_map(|(at, _)| Some((at, facts.resource_named(actions[at].resource.as_deref()?)?)));
    let stops: Vec<_> = stops.filter(|(_, it)| healthy_on(facts, *it).is_some()).collect();
    if stops.is_empty() || !quorum.quorate || actions.iter().any(|it| matches!(*it.cause, Reason::Ticket { .. })) {
        return BTreeSet::new();
    }
    let online = cib.status.nodes.online();
    let histories = online.flat_map(|(_, node)| &node.resources);
    let is_probe = |key: cib::OperationKey| key.name == OperationName::Monitor && key.interval.is_none();
    let pending = histories.clone().filter(|(_, it)| it.pending.values().any(|it| is_probe(it.key))).map(|(id, _)| id);
    let probes = planned().filter(|(_, it)| it.is_probe());
    let mut names: BTreeSet<&str> =
        pending.chain(probes.map(|(_, it)| &it.resource)).map(ResourceId::base_name).collect();
    for (id, history) in histories {
        if history.ran_when_last_known() || history.records.iter().any(|it| !is_probe(it.key())) {
            names.remove(id.base_name());
        }
    }
    if names.is_empty() {
        return BTreeSet::new();
    }
    // Related resources get the same number.
    let mut family: Vec<usize> = facts.all_resources().map(|it| facts.top_level(it).at()).collect();
    for it in dependencies(facts, &scheduler::constraint::resolve(facts)) {
        let (kept, merged) = (family[it.primary.at()], family[it.dependent.at()]);
        family.iter_mut().filter(|it| **it == merged).for_each(|it| *it = kept);
    }
    // A recovery does not wait.
    let failed =
        facts.all_resources().filter(|&it| facts[it].failed || facts[it].on.iter().any(|&node| facts[node].unclean));
    let failed: BTreeSet<usize> = failed.map(|it| family[it.at()]).collect();
    let stopping: BTreeSet<usize> =
        stops.iter().map(|(_, it)| family[it.at()]).filter(|it| !failed.contains(it)).collect();
    let family_of = |name: &&str| facts.resource_named(name).map(|it| family[it.at()]);
    names.retain(|name| family_of(name).is_some_and(|it| stopping.contains(&it)));
    let families: BTreeSet<usize> = names.iter().filter_map(family_of).collect();
    let mut waiting = held.clone();
    waiting.extend(stops.iter().filter(|(_, it)| families.contains(&family[it.at()])).map(|(at, _)| *at));
    add_consequences(facts, actions, &mut waiting);
    // A probe can itself wait for a stop or a start. If all do, no result would end the wait.
    let mut probes = planned().filter(|(_, it)| it.is_probe() && names.contains(it.resource.base_name())).peekable();
    if probes.peek().is_some() && probes.all(|(at, _)| waiting.contains(&at)) {
        return BTreeSet::new();
    }
    drop(probes);
    *held = waiting;
    names.into_iter().filter_map(configured_name).collect()
}
