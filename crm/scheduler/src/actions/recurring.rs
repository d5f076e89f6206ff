//! Recurring monitors: which ones should be active on which node.
//!
//! Each monitor belongs to a role. Monitors of the target role of a primitive run on its target node. Monitors of the
//! role Stopped run on all other nodes, to detect instances that were started outside the cluster. An active monitor
//! stays, unless the resource is started again or reloaded.

use super::Plan;
use crate::facts::Facts;
use crate::facts::history::sequence;
use crate::graph::{ActionKey, RelationPoint, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::schedule::ExpectedResult;
use crate::situation::{OperationHistory, OperationStatus, ResourceHistory};
use config::OperationName;

/// Adds the recurring monitors of a primitive.
pub(crate) fn plan(plan: &mut Plan<'_, '_>, resource: ResourceIx) {
    let facts = plan.facts;
    let here = &facts[resource];
    let stuck = here.blocked.is_some() || plan.assignment.frozen[resource.at()].is_some();
    // A monitor on the source would fail, and none may run on the target.
    let is_sent_away = here.partial_migration.is_some_and(|(_, target)| facts[target].maintenance);
    if stuck || is_sent_away || here.meta.maintenance || facts.options.maintenance_mode {
        return;
    }
    let to = plan.assignment.node(resource).filter(|&node| !facts[node].maintenance);
    let next = plan.next_role(resource);
    if let Some(node) = to
        && (next.is_running() || !plan.is_managed(resource))
    {
        // A resource that is only demoted needs a start, too: an ordering constraint may turn it into a restart.
        plan.add_action(resource, Task::Start, node, false);
    }
    for operation in &here.operations {
        let interval_ms = operation.interval_ms();
        let wanted = operation.is_enabled() && operation.is_recurring_monitor();
        if !wanted || is_ambiguous(plan, resource, interval_ms) {
            continue;
        }
        if operation.options.role == Some(Role::Stopped) {
            if facts.clone_of(resource).is_none_or(|top| facts[top].meta.globally_unique) {
                monitor_stopped(plan, resource, interval_ms);
            }
        } else if let Some(node) = to
            && (next.is_running() || !plan.is_managed(resource))
        {
            monitor_running(plan, resource, node, interval_ms, operation.options.role);
        }
    }
}

/// Returns `true` if several monitors have this interval. Their results are indistinguishable, so none of them is used.
fn is_ambiguous(plan: &Plan<'_, '_>, resource: ResourceIx, interval_ms: u64) -> bool {
    let operations = &plan.facts[resource].operations;
    operations.iter().filter(|it| it.name == "monitor" && it.interval_ms() == interval_ms).nth(1).is_some()
}

/// Returns the recurring operations that are recorded as active on a node, since the last start or stop.
#[must_use]
pub(crate) fn active_operations<'f>(
    facts: &'f Facts<'_>,
    resource: ResourceIx,
    node: NodeIx,
) -> Vec<&'f OperationHistory> {
    let histories = facts[resource].history.iter().filter(|(on, _)| *on == node);
    histories.flat_map(|(_, history)| active_in_history(history)).collect()
}

/// Returns the active recurring operations of one history.
fn active_in_history(history: &ResourceHistory) -> Vec<&OperationHistory> {
    let (start, stop) = sequence::last_start_and_stop(history);
    let since = match (start, stop) {
        (start, Some(stop)) if start < Some(stop) => stop + 1,
        (start, _) => start.unwrap_or(0),
    };
    let skipped = [OperationStatus::Cancelled, OperationStatus::Pending];
    // The saved record of the last failure does not show which monitors are active.
    let recent = history.operations.iter().skip(since).filter(|operation| !operation.is_last_failure);
    recent.filter(|operation| operation.interval_ms > 0 && !skipped.contains(&operation.status)).collect()
}

/// Returns `true` if a monitor with this interval is recorded as active on a node.
fn is_active(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx, interval_ms: u64) -> bool {
    let expired = &plan.facts[resource].expired_monitors;
    let forgotten = |operation: &OperationHistory| expired.contains(&(interval_ms, node, operation.call));
    let active = active_operations(plan.facts, resource, node);
    let mut recorded = active
        .iter()
        .filter(|operation| operation.name == OperationName::Monitor && operation.interval_ms == interval_ms);
    recorded.any(|operation| !forgotten(operation))
}

/// Adds a monitor on the target node if it belongs to the target role, and cancels it otherwise.
fn monitor_running(plan: &mut Plan<'_, '_>, resource: ResourceIx, node: NodeIx, interval_ms: u64, role: Option<Role>) {
    let next = plan.next_role(resource);
    let is = plan.role_now(resource);
    let right = match role {
        None => next != Role::Promoted,
        Some(role) => role == next,
    };
    let is_active = is_active(plan, resource, node, interval_ms);
    if !right {
        // A changed definition does not restart monitors of another role.
        if let Some(monitor) =
            plan.graph.find(ActionKey { interval_ms, ..ActionKey::on_node(resource, Task::Monitor, node) })
        {
            plan.graph[monitor].hidden = true;
        }
        // If the resource restarts, its stop already ends the monitor.
        let start = plan.graph.find(ActionKey::on_node(resource, Task::Start, node));
        if is_active && !start.is_some_and(|start| plan.graph[start].needed) {
            let after = match is {
                Role::Promoted => Some(Task::Demote),
                _ if next == Role::Promoted => Some(Task::Promote),
                _ if !next.is_running() => Some(Task::Stop),
                _ => None,
            };
            let cancel = cancel_monitor(plan, resource, node, interval_ms, Reason::OtherRole);
            if let Some(after) = after {
                let terms = Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE;
                plan.graph.relate(RelationPoint::Action(cancel), RelationPoint::Task(resource, after), terms);
            }
        }
        return;
    }
    let changed = plan
        .graph
        .find(ActionKey { interval_ms, ..ActionKey::on_node(resource, Task::Monitor, node) })
        .is_some_and(|known| plan.graph[known].reschedule);
    let monitor = plan.add_recurring_action(resource, Task::Monitor, node, interval_ms, !is_active || changed);
    plan.graph[monitor].expected = if next == Role::Promoted { ExpectedResult::Promoted } else { ExpectedResult::Ok };
    plan.graph[monitor].because.push(Reason::Watched);
    let terms = Terms::mandatory();
    if plan.is_managed(resource) {
        plan.graph.relate(RelationPoint::Task(resource, Task::Start), RelationPoint::Action(monitor), terms);
    } else if let Some(start) = plan.graph.find(ActionKey::on_node(resource, Task::Start, node)) {
        // Unmanaged resources are monitored where they run, without waiting for the predecessors of a start.
        plan.graph[monitor].possible &= plan.graph[start].possible;
    }
    plan.graph.relate(RelationPoint::Task(resource, Task::Reload), RelationPoint::Action(monitor), terms);
    // A promotion or demotion does not repeat the monitor. If the monitor ended with it, a later transition adds it.
    let terms = Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE;
    if next == Role::Promoted {
        plan.graph.relate(RelationPoint::Task(resource, Task::Promote), RelationPoint::Action(monitor), terms);
    } else if is == Role::Promoted {
        plan.graph.relate(RelationPoint::Task(resource, Task::Demote), RelationPoint::Action(monitor), terms);
    }
}

/// Adds a monitor of the role Stopped on every node except the target node.
fn monitor_stopped(plan: &mut Plan<'_, '_>, resource: ResourceIx, interval_ms: u64) {
    let facts = plan.facts;
    let to = plan.assignment.node(resource).filter(|_| plan.next_role(resource).is_running());
    for node in facts.all_nodes() {
        let is_active = is_active(plan, resource, node, interval_ms);
        if to == Some(node) {
            if is_active {
                let cancel = cancel_monitor(plan, resource, node, interval_ms, Reason::OtherRole);
                let terms = Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE;
                plan.graph.relate(RelationPoint::Action(cancel), RelationPoint::Task(resource, Task::Start), terms);
            }
            continue;
        }
        let monitor = plan.add_recurring_action(resource, Task::Monitor, node, interval_ms, !is_active);
        plan.graph[monitor].expected = ExpectedResult::NotRunning;
        plan.graph[monitor].because.push(Reason::WatchedStopped);
        let probe = plan.graph.find(ActionKey::on_node(resource, Task::Monitor, node));
        if let Some(probe) = probe.filter(|_| plan.is_managed(resource)) {
            plan.graph.relate_actions(probe, monitor, Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE);
        }
        if let Some(stop) = plan.graph.find(ActionKey::on_node(resource, Task::Stop, node)) {
            plan.graph.relate_actions(stop, monitor, Terms::mandatory());
        }
    }
}

/// Adds the cancellation of a recurring monitor.
pub(crate) fn cancel_monitor(
    plan: &mut Plan<'_, '_>,
    resource: ResourceIx,
    node: NodeIx,
    interval_ms: u64,
    because: Reason,
) -> ActionIx {
    let cancel = plan.add_recurring_action(resource, Task::Cancel, node, interval_ms, true);
    plan.graph[cancel].because.push(because);
    cancel
}
