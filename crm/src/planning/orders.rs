//! Converts a schedule to the graph that the transition engine runs. Each action is complete, so that nodes can run it
//! without reading the configuration.
//!
//! Actions that must wait (see [`super::hold`]) are left out with all that depend on them. No actions are added, so the
//! rest of a safe plan is safe.

use super::Situation;
use super::call::CallBuilder;
use super::hold::{self, HeldActions};
use super::removed;
use super::takeover::Takeovers;
use crate::cib::{Cib, NodeState};
use crate::schedule::{Action, ActionId, ActionKind, Graph};
use config::{NodeId, OperationName, ResourceId};
use membership::Incarnation;
use resource_agents::Operation;
use scheduler::facts::Facts;
use scheduler::graph::Carrier;
use scheduler::reason::Reason;
use scheduler::schedule::{self as answer, ScheduledAction, ScheduledOperation};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Returns the graph, and the actions that must wait.
pub(super) fn build_graph(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    schedule: &answer::Schedule,
) -> (Graph, HeldActions) {
    let calls = CallBuilder::new(situation, facts, schedule);
    let kinds: Vec<Result<ActionKind, String>> =
        schedule.actions.iter().map(|action| convert_action(situation, facts, &calls, action)).collect();
    let mut schedule = Cow::Borrowed(schedule);
    for (stop, sent) in find_return_migrations(&kinds) {
        add_order(&mut schedule, stop, sent);
    }
    if !situation.cib.durable.removed.is_empty() {
        removed::delay_first_probes(situation.cib, &kinds, &mut schedule.to_mut().actions);
    }
    super::guest::add_orders(situation.cib, &mut schedule);
    let takeovers = Takeovers::find(situation.cib, facts, &kinds);
    takeovers.add_orders(&kinds, &mut schedule);
    let held = hold::find_held_actions(situation, facts, &schedule, &kinds, &takeovers);
    let mut places: Vec<Option<u32>> = Vec::with_capacity(kinds.len());
    let mut count = 0;
    for (at, kind) in kinds.iter().enumerate() {
        let kept = kind.is_ok() && !held.actions.contains(&at);
        places.push(kept.then_some(count));
        count += u32::from(kept);
    }
    let mut actions = Vec::new();
    for ((kind, action), place) in kinds.into_iter().zip(&schedule.actions).zip(&places) {
        let (Ok(kind), Some(place)) = (kind, place) else { continue };
        let after = action.after.iter().filter_map(|id| *places.get(usize::try_from(*id).ok()?)?);
        let after = after.map(ActionId).collect();
        let (id, enough) = (ActionId(*place), action.enough);
        actions.push(Action { id, cause: action_reason(situation.cib, &calls, action), kind, after, enough });
    }
    let graph = Graph { actions };
    // A graph that contains only marks counts as empty.
    (if graph.is_empty() { Graph::default() } else { graph }, held)
}

/// Finds live migrations back to a node where a stop from an earlier migration is still due. Returns the indices of
/// each stop and its migration. The stop must run first, or it could stop the service after its arrival.
fn find_return_migrations(kinds: &[Result<ActionKind, String>]) -> Vec<(usize, usize)> {
    let operation = |at: usize| match &kinds[at] {
        Ok(ActionKind::Perform { operation, .. }) => Some(operation),
        _ => None,
    };
    let all = || (0..kinds.len()).filter_map(|at| Some((at, operation(at)?)));
    let returns = all().filter(|(_, sent)| sent.name == OperationName::MigrateTo).filter_map(|(at, sent)| {
        let target = sent.meta.get("migrate_target")?;
        let there = |stop: &Operation| stop.resource == sent.resource && stop.node.as_str() == target;
        let (stop, _) = all().find(|(_, stop)| stop.name == OperationName::Stop && there(stop))?;
        Some((stop, at))
    });
    returns.collect()
}

/// Lets the action at `then` wait for that at `first`, unless this would close a cycle.
pub(super) fn add_order(schedule: &mut Cow<'_, answer::Schedule>, first: usize, then: usize) {
    if !comes_after(&schedule.actions, first, then) {
        let first = schedule.actions[first].id;
        schedule.to_mut().actions[then].after.push(first);
    }
}

/// Returns `true` if one action waits for another, directly or indirectly.
fn comes_after(actions: &[ScheduledAction], later: usize, first: usize) -> bool {
    let (mut seen, mut next) = (BTreeSet::from([later]), vec![later]);
    while let Some(at) = next.pop() {
        let before = actions[at].after.iter().filter_map(|id| usize::try_from(*id).ok());
        next.extend(before.filter(|at| *at < actions.len() && seen.insert(*at)));
    }
    seen.contains(&first)
}

/// Converts a scheduled action for the transition engine, or explains why it cannot run.
fn convert_action(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    calls: &CallBuilder<'_, '_>,
    action: &ScheduledAction,
) -> Result<ActionKind, String> {
    if action.carrier == Carrier::Nobody {
        return Ok(mark_kind(action));
    }
    let node = || {
        let name = action.node.as_deref().unwrap_or_default();
        NodeId::new(name).map_err(|_| format!("{} has no node", action.operation))
    };
    let resource = || calls.recorded_resource(action).ok_or_else(|| format!("{} has no resource", action.operation));
    let perform = |name: OperationName| {
        let node = node()?;
        let (operation, fingerprint) = calls.build_operation(action, name, &node, resource()?)?;
        Ok(ActionKind::Perform { node, operation, fingerprint })
    };
    match &action.operation {
        // A leaving node shuts itself down.
        ScheduledOperation::Mark(_) | ScheduledOperation::Shutdown => Ok(mark_kind(action)),
        ScheduledOperation::Unfence => {
            let node = node()?;
            let life = situation
                .cib
                .online_incarnation(&node)
                .ok_or_else(|| format!("cannot unfence {node}: it is offline"))?;
            Ok(ActionKind::Unfence { node, incarnation: life })
        }
        ScheduledOperation::Fence(_) => fence_kind(situation, facts, node()?),
        ScheduledOperation::ClearFailures => Ok(ActionKind::ClearFailures { node: node()?, resource: resource()? }),
        ScheduledOperation::Forget | ScheduledOperation::DropHistory => {
            Ok(ActionKind::Forget { node: node()?, resource: resource()? })
        }
        ScheduledOperation::CancelMonitor => {
            let interval = Duration::from_millis(action.interval_ms);
            Ok(ActionKind::CancelMonitor { node: node()?, resource: resource()?, interval })
        }
        ScheduledOperation::Notify(..) => perform(OperationName::Notify),
        ScheduledOperation::Agent(name) => perform(*name),
    }
}

/// Returns the reason for an action. For failures it contains the agent's message instead of an exit code.
fn action_reason(cib: &Cib, calls: &CallBuilder<'_, '_>, action: &ScheduledAction) -> Arc<Reason> {
    // The scheduler sees removed resources as disabled ones.
    if matches!(*action.cause, Reason::TargetRole(_))
        && calls.recorded_resource(action).is_some_and(|resource| cib.is_stopping(&resource))
    {
        return Arc::new(Reason::NotConfigured);
    }
    let said = |resource: &str, operation: OperationName, node: &str, exit_code: i32| {
        let (node, resource) = (NodeId::new(node).ok()?, calls.recorded_name(resource)?);
        let report = &cib.history(&node, &resource)?.last_failure.as_ref()?.report;
        let same = report.name == operation && report.outcome.code() == exit_code;
        let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        same.then(|| format!("{}{reason}", report.outcome))
    };
    action.cause.with_agent_message(&said).map_or_else(|| action.cause.clone(), Arc::new)
}

fn mark_kind(action: &ScheduledAction) -> ActionKind {
    let operation = action.operation.pacemaker_name();
    let parts = [action.resource.as_deref(), Some(&*operation), action.node.as_deref()];
    ActionKind::Mark { what: parts.into_iter().flatten().collect::<Vec<_>>().join(" ") }
}

fn fence_kind(situation: &Situation<'_>, facts: &Facts<'_>, node: NodeId) -> Result<ActionKind, String> {
    let incarnation: Option<Incarnation> = match situation.cib.status.nodes.get(&node).map(|status| status.state) {
        Some(NodeState::Online { incarnation } | NodeState::Lost { incarnation }) => Some(incarnation),
        Some(NodeState::Unseen) | None => None,
        Some(NodeState::Offline) => return Err(format!("{node} is already off")),
    };
    let failed = facts.fencing_causes(node.as_str()).into_iter().filter_map(configured_name).collect();
    Ok(ActionKind::Fence { node, incarnation, failed })
}

/// Returns the configured name of a resource from its name in a schedule; `None` if that is not a valid name.
pub(super) fn configured_name(name: &str) -> Option<ResourceId> {
    let base = name.split_once(':').map_or(name, |(base, _)| base);
    ResourceId::new(base).ok()
}
