//! Restarts, reloads and monitor changes after a change of the configuration.
//!
//! If the agent can apply a changed parameter to the running resource, the resource is reloaded, otherwise restarted. A
//! changed recurring monitor is scheduled again. Only operations since the last start count.

use super::{Plan, recurring};
use crate::facts::Facts;
use crate::facts::digest::{self, ParameterChange};
use crate::facts::history::outcome::code;
use crate::facts::history::sequence;
use crate::graph::{ActionKey, RelationPoint, Task, Terms};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::situation::OperationHistory;
use config::OperationName;

/// Compares the definition of a primitive with its recorded operations. Stores the required restarts and reloads in the
/// plan, where [`super::role`] finds them.
pub(crate) fn plan(plan: &mut Plan<'_, '_>, resource: ResourceIx) {
    let facts = plan.facts;
    if facts[resource].removed {
        return;
    }
    for (node, history) in &facts[resource].history {
        // Nodes in maintenance mode are included, so that their monitors are cancelled.
        let reached = facts[*node].is_usable() || (facts[*node].maintenance && facts[*node].online);
        if !facts[resource].on.contains(node) || !reached {
            continue;
        }
        if facts[resource].has_other_agent(history) {
            plan.restart.insert(resource);
            if !is_in_maintenance(facts, resource, *node) {
                continue;
            }
        }
        if history.restart.is_some() {
            plan.restart.insert(resource);
        }
        let mut changed = false;
        // The saved record of the last failure does not show which monitors are active.
        for operation in sequence::since_start(history).iter().filter(|it| !it.is_last_failure) {
            if operation.interval_ms > 0 {
                changed |= compare_recurring(plan, resource, *node, operation);
            } else if shows_definition(operation) {
                changed |= compare_single(plan, resource, *node, operation);
            }
        }
        let failures = facts.failures.get(resource, *node).map_or(0, |failures| failures.recorded);
        if changed && failures > 0 && plan.is_managed(resource) {
            let clear = plan.add_action(resource, Task::ClearFailures, *node, true);
            plan.graph[clear].because.push(Reason::DefinitionChanged);
        }
    }
}

/// Returns what a primitive that runs on `node` needs, because its definition has changed or a restart was requested.
#[must_use]
pub fn required_change(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> ParameterChange {
    let histories = facts[resource].history.iter().filter(|(on, _)| *on == node).map(|(_, history)| *history);
    if histories.clone().any(|it| it.restart.is_some() || facts[resource].has_other_agent(it)) {
        return ParameterChange::Restart;
    }
    let operations = histories.flat_map(sequence::since_start).filter(|it| !it.is_last_failure && shows_definition(it));
    operations.map(|it| digest::compare(facts, resource, node, it)).max().unwrap_or(ParameterChange::Same)
}

/// Returns `true` if an operation has recorded the parameters of the running service.
fn shows_definition(operation: &OperationHistory) -> bool {
    match operation.name {
        // A probe counts only if it found the resource running.
        OperationName::Monitor => {
            operation.interval_ms == 0 && matches!(operation.exit_code, code::OK | code::PROMOTED)
        }
        name => name.brings_up() || matches!(name, OperationName::Promote | OperationName::Demote),
    }
}

/// Returns `true` if the resource, its node or the whole cluster is in maintenance mode.
fn is_in_maintenance(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
    facts[resource].meta.maintenance || facts.options.maintenance_mode || facts[node].maintenance
}

/// Compares a recurring operation with the configuration. Returns `true` if it was changed, or removed and must end.
fn compare_recurring(
    plan: &mut Plan<'_, '_>,
    resource: ResourceIx,
    node: NodeIx,
    operation: &OperationHistory,
) -> bool {
    let facts = plan.facts;
    let here = &facts[resource];
    let interval_ms = operation.interval_ms;
    let configured = || {
        let mut enabled = here.operations.iter().filter(|it| it.is_enabled());
        enabled.any(|it| it.name == operation.name.as_str() && it.interval_ms() == interval_ms)
    };
    if is_in_maintenance(facts, resource, node) {
        recurring::cancel_monitor(plan, resource, node, interval_ms, Reason::Maintenance);
        false
    } else if !configured() {
        // When the resource stops, its monitors end without a cancellation.
        if plan.assignment.node(resource).is_some() {
            let cancel = recurring::cancel_monitor(plan, resource, node, interval_ms, Reason::NotConfigured);
            plan.graph.relate(
                RelationPoint::Task(resource, Task::Stop),
                RelationPoint::Action(cancel),
                Terms::ORDERED | Terms::UNLESS_MIGRATING,
            );
        }
        true
    } else if digest::compare(facts, resource, node, operation).is_changed() {
        let monitor = plan.add_recurring_action(resource, Task::Monitor, node, interval_ms, false);
        plan.graph[monitor].reschedule = true;
        plan.graph[monitor].because.push(Reason::ParametersChanged);
        true
    } else {
        false
    }
}

/// Compares an operation that ran once (start, successful probe, change of role, end of a migration) with the
/// configuration. Returns `true` if its definition changed.
fn compare_single(plan: &mut Plan<'_, '_>, resource: ResourceIx, node: NodeIx, operation: &OperationHistory) -> bool {
    let difference = digest::compare(plan.facts, resource, node, operation);
    match difference {
        ParameterChange::Same | ParameterChange::Unknown => {}
        ParameterChange::Reload => {
            plan.reload.insert(resource, node);
        }
        ParameterChange::Restart => {
            plan.restart.insert(resource);
        }
    }
    difference.is_changed()
}

/// Adds the reload of a resource that stays on its node and does not restart.
pub(crate) fn plan_reload(plan: &mut Plan<'_, '_>, resource: ResourceIx) {
    let here = &plan.facts[resource];
    let Some(&node) = plan.reload.get(&resource) else { return };
    let stays = plan.assignment.node(resource) == Some(node) && here.on.len() == 1 && plan.is_managed(resource);
    if !stays || here.failed || here.start_pending || plan.restart.contains(&resource) {
        return;
    }
    let down =
        plan.graph.find(ActionKey::on_node(resource, Task::Stop, node)).is_some_and(|stop| plan.graph[stop].needed);
    if down {
        return;
    }
    let reload = plan.add_action(resource, Task::Reload, node, true);
    plan.graph[reload].because.push(Reason::ParametersChanged);
    for task in [Task::Stop, Task::Demote] {
        let terms = Terms::ORDERED | Terms::THEN_CANCELS_FIRST;
        plan.graph.relate(RelationPoint::Action(reload), RelationPoint::Task(resource, task), terms);
    }
}
