//! Roll-out of changes: the instances of a clone restart one after the other.
//!
//! A transition restarts as many instances as `max-unavailable` allows, and the next one continues when they run. If
//! the new definition does not work, the other instances keep running with the old one.

use super::Plan;
use crate::constraint::{Order, OrderSymmetry};
use crate::facts::Facts;
use crate::graph::Task;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::situation::OrderKind;
use std::collections::BTreeSet;

/// Returns the primitives that must restart, but in a later transition.
#[must_use]
pub(crate) fn delayed_restarts(plan: &Plan<'_, '_>) -> BTreeSet<ResourceIx> {
    let mut delayed = BTreeSet::new();
    if plan.restart.is_empty() {
        return delayed;
    }
    for clone in plan.facts.all_resources().filter(|&resource| plan.facts[resource].is_clone()) {
        let Some(most) = plan.facts[clone].meta.max_unavailable else { continue };
        if plan.constraints.orders.iter().any(|order| restarts_others(plan, order, clone)) {
            continue;
        }
        let instances = &plan.facts[clone].children;
        let (available, away): (Vec<ResourceIx>, Vec<ResourceIx>) =
            instances.iter().filter(|&&it| is_placed(plan, it)).partition(|&&it| is_available(plan, it));
        // A failure on a node is no obstacle if the clone has enough instances without that node.
        let missing = usize::try_from(plan.facts[clone].meta.clone_max).unwrap_or(0).saturating_sub(available.len());
        let restarts = |it: &ResourceIx| plan.facts.primitives(*it).iter().any(|part| plan.restart.contains(part));
        let mut restarting: Vec<ResourceIx> = available.into_iter().filter(restarts).collect();
        restarting.sort_by_key(|&instance| rank(plan, instance));
        let down = match plan.facts[clone].meta.globally_unique {
            true => instances.iter().filter(|&&it| is_numbered_down(plan, it)).count(),
            false => nodes_without_instance(plan, clone, &away).min(missing),
        };
        let later = restarting.into_iter().skip(most.saturating_sub(down));
        delayed.extend(later.flat_map(|instance| plan.facts.primitives(instance)));
    }
    delayed
}

/// Returns `true` if another resource must restart whenever an instance of the clone does. All instances then restart
/// at once, so that it restarts only once.
fn restarts_others(plan: &Plan<'_, '_>, order: &Order, clone: ResourceIx) -> bool {
    let facts = plan.facts;
    let runs = |&part: &ResourceIx| facts[part].role.is_running();
    order.first == clone
        && order.first_task == Task::Start
        && order.kind == OrderKind::Mandatory
        && order.symmetry == OrderSymmetry::Symmetric
        && order.enough.is_none()
        && !(facts[order.then].is_clone() && facts[order.then].meta.interleave)
        && facts.primitives(order.then).iter().any(runs)
}

/// Returns the number of nodes on which an instance of the clone does not run but should: it starts or stops there, or
/// it failed, perhaps because of the new definition.
fn nodes_without_instance(plan: &Plan<'_, '_>, clone: ResourceIx, away: &[ResourceIx]) -> usize {
    let parts = plan.facts.primitives(clone);
    let runs = |node: &NodeIx| parts.iter().any(|&part| plan.facts[part].on.contains(node) && !plan.facts[part].failed);
    let failed = |node: &NodeIx| {
        let mut failures = parts.iter().filter_map(|&part| plan.facts.failures.get(part, *node));
        failures.any(|failures| failures.count > 0 && failures.clear.is_none())
    };
    let failed = plan.facts.all_nodes().filter(|node| plan.facts[*node].is_usable() && failed(node) && !runs(node));
    let away = away.iter().flat_map(|&instance| plan.facts.primitives(instance));
    let away = away.filter(|&part| !plan.facts.rolls_on || !plan.facts[part].on.is_empty());
    let awaited = away.filter_map(|part| plan.assignment.node(part));
    awaited.chain(failed).collect::<BTreeSet<NodeIx>>().len()
}

/// Returns `true` if an instance of a globally unique clone does not run but should: it starts or stops, or it failed.
/// Another instance on the same node does not replace it.
fn is_numbered_down(plan: &Plan<'_, '_>, instance: ResourceIx) -> bool {
    let (facts, parts) = (plan.facts, plan.facts.primitives(instance));
    let is_counted =
        |part: ResourceIx, node| facts.failures.get(part, node).is_some_and(|it| it.count > 0 && it.clear.is_none());
    let has_failed =
        |&part: &ResourceIx| facts.all_nodes().any(|node| facts[node].is_usable() && is_counted(part, node));
    let is_awaited = is_placed(plan, instance) && (!facts.rolls_on || parts.iter().any(|&it| !facts[it].on.is_empty()));
    !is_available(plan, instance) && (is_awaited || parts.iter().any(has_failed))
}

/// Warns of instances that keep their old definition because another one failed.
#[must_use]
pub(crate) fn stopped_warning(facts: &Facts<'_>, delayed: &BTreeSet<ResourceIx>) -> Option<String> {
    let name = &facts[*delayed.first()?].base;
    let nodes: BTreeSet<&str> =
        delayed.iter().flat_map(|&it| &facts[it].on).map(|&node| facts[node].name.as_str()).collect();
    let nodes: Vec<&str> = nodes.into_iter().collect();
    Some(format!(
        "{name} keeps its old definition on {}, because another instance failed; correct the cluster file, or run: \
         paceline resource cleanup {name}",
        nodes.join(", ")
    ))
}

/// Returns `true` if a node was found for the instance.
fn is_placed(plan: &Plan<'_, '_>, instance: ResourceIx) -> bool {
    plan.facts.primitives(instance).iter().any(|&part| plan.assignment.node(part).is_some())
}

/// Returns `true` if the instance runs, and would continue to do so without the change.
fn is_available(plan: &Plan<'_, '_>, instance: ResourceIx) -> bool {
    plan.facts.primitives(instance).iter().all(|&part| {
        let it = &plan.facts[part];
        let stays = it.on.len() == 1 && plan.assignment.node(part) == it.on.first().copied();
        stays && plan.is_managed(part) && !it.failed && !it.start_pending && it.blocked.is_none()
    })
}

/// Orders the instances of a clone: promoted ones restart last, because their service interrupts others.
fn rank(plan: &Plan<'_, '_>, instance: ResourceIx) -> (bool, Option<NodeIx>) {
    let parts = plan.facts.primitives(instance);
    let promoted = parts.iter().any(|&part| plan.role_now(part) == Role::Promoted);
    (promoted, parts.first().and_then(|&part| plan.facts[part].on.first().copied()))
}
