//! Converts a schedule to the graph that the transition engine runs. Each action is complete, so that nodes can run it
//! without reading the configuration.
//!
//! Orders that only a running cluster needs are added before the audit, and [`slow_instances`] removes some. After it,
//! actions are only left out: those that must wait (see [`super::hold`]), with all that depend on them.
//! The last step adds probes, which cannot violate a rule.

use super::call::CallBuilder;
use super::hold::edge::add_order;
use super::hold::slow_instances;
use super::hold::takeover::{Takeovers, operations};
use super::{Situation, hold};
use crate::schedule::{Action, ActionId, ActionKind, Graph, Waits, configured_name, performed};
use cib::{Cib, History, NodeState};
use config::{NodeId, OperationName};
use membership::Incarnation;
use resource_agents::{Operation, Outcome};
use scheduler::audit::Violation;
use scheduler::cut::{SafeSchedule, remove_violations};
use scheduler::facts::Facts;
use scheduler::graph::Carrier;
use scheduler::reason::Reason;
use scheduler::schedule::{self as answer, ScheduledAction, ScheduledOperation};
use std::sync::Arc;
use std::time::Duration;

/// Schedule that has passed the audit, and its graph.
pub(super) struct AuditedPlan {
    pub(super) schedule: answer::Schedule,
    pub(super) graph: Graph,
    pub(super) waits: Waits,
    /// Violations for which actions were removed.
    pub(super) refused: Vec<Violation>,
}

/// Completes the orders of a schedule, audits it, and converts it.
pub(super) fn build_graph(situation: &Situation<'_>, facts: &Facts<'_>, mut schedule: answer::Schedule) -> AuditedPlan {
    let passed = slow_instances::find_passed(situation, facts, &schedule.actions);
    let convert = |schedule: &answer::Schedule| {
        let mut calls = CallBuilder::new(situation, facts, schedule);
        calls.notices.leave_out(facts, &passed);
        let convert = |it| (convert_action(situation, facts, &calls, it), action_reason(situation.cib, &calls, it));
        schedule.actions.iter().map(convert).unzip::<_, _, Vec<_>, Vec<_>>()
    };
    let (kinds, causes) = convert(&schedule);
    let actions = &mut schedule.actions;
    for (stop, sent) in find_return_migrations(&kinds) {
        add_order(actions, &[stop], sent);
    }
    let takeovers = Takeovers::find(situation.cib, facts, &kinds, actions);
    hold::guest_stop::add_orders(situation.cib, actions);
    takeovers.add_orders(&kinds, actions);
    slow_instances::remove_orders(facts, &passed, actions);

    let SafeSchedule { mut schedule, refused } = remove_violations(facts.situation, facts, schedule);
    let (kinds, causes) = if refused.is_empty() { (kinds, causes) } else { convert(&schedule) };
    let takeovers =
        if refused.is_empty() { takeovers } else { Takeovers::find(situation.cib, facts, &kinds, &schedule.actions) };
    schedule.warnings.extend(takeovers.warnings(&kinds));
    let (held, waits) = hold::find_held_actions(situation, facts, &schedule.actions, &kinds, &takeovers, &passed);
    let mut places: Vec<Option<u32>> = Vec::with_capacity(kinds.len());
    let mut count = 0;
    for kept in (0..kinds.len()).map(|at| !held.contains(&at)) {
        places.push(kept.then_some(count));
        count += u32::from(kept);
    }
    let mut actions = Vec::new();
    for (((kind, cause), action), place) in kinds.into_iter().zip(causes).zip(&schedule.actions).zip(&places) {
        let (Ok(kind), Some(place)) = (kind, place) else { continue };
        let after = action.after.iter().filter_map(|id| *places.get(usize::try_from(*id).ok()?)?);
        let after = after.map(ActionId).collect();
        let (id, enough) = (ActionId(*place), action.enough);
        actions.push(Action { id, cause, kind, after, enough });
    }
    probe_before_starts(situation, facts, &mut actions);
    let graph = Graph { actions };
    // A graph that contains only marks counts as empty.
    AuditedPlan { schedule, graph: if graph.is_empty() { Graph::default() } else { graph }, waits, refused }
}

/// Adds a probe directly before each start on a node whose probe was [early](cib::History::was_probed_early), or had
/// other commands. If it cannot run, the transition ends. A start with a mistyped path would need a stop, which fails
/// too and gets the node fenced. In a roll-out, only a failed start protects the other instances.
fn probe_before_starts(situation: &Situation<'_>, facts: &Facts<'_>, actions: &mut Vec<Action>) {
    for at in 0..actions.len() {
        let Some(Operation { resource, node, agent, name: OperationName::Start, .. }) = performed(&actions[at].kind)
        else {
            continue;
        };
        let is_probe = |it: &Operation| it.is_probe() && it.resource == *resource && it.node == *node;
        let has_other_commands = |it: &History| {
            matches!(agent, config::AgentRef::Command(_))
                && it.started.as_ref().is_some_and(|it| it.agent != *agent)
                && cib::roll_out_of(situation.cib, resource).is_none()
        };
        if !situation.cib.history(node, resource).is_some_and(|it| it.was_probed_early() || has_other_commands(it))
            || actions.iter().filter_map(|it| performed(&it.kind)).any(is_probe)
        {
            continue;
        }
        let calls = CallBuilder::new(situation, facts, &answer::Schedule::default());
        let instance = facts.all_resources().find(|&it| facts[it].base == resource.as_str());
        let Some(Ok((operation, fingerprint))) =
            instance.map(|it| calls.build_single(it, OperationName::Monitor, node))
        else {
            continue;
        };
        let cause = Arc::new(Reason::Unknown { resource: resource.to_string(), node: node.to_string() });
        let operation = Operation { expect: Outcome::NotRunning, ..operation };
        let kind = ActionKind::Perform { node: node.clone(), operation, fingerprint };
        let id = ActionId(u32::try_from(actions.len()).expect("all actions have an id"));
        actions.push(Action { id, kind, after: actions[at].after.clone(), enough: None, cause });
        actions[at].after.push(id);
    }
}

/// Finds live migrations back to a node where a stop from an earlier migration is still due. Returns the indices of
/// each stop and its migration. The stop must run first, or it could stop the service after its arrival.
fn find_return_migrations(kinds: &[Result<ActionKind, String>]) -> Vec<(usize, usize)> {
    let returns =
        operations(kinds).filter(|(_, sent)| sent.name == OperationName::MigrateTo).filter_map(|(at, sent)| {
            let target = sent.meta.get("migrate_target")?;
            let there = |stop: &Operation| stop.resource == sent.resource && stop.node.as_str() == target;
            let (stop, _) = operations(kinds).find(|(_, stop)| stop.name == OperationName::Stop && there(stop))?;
            Some((stop, at))
        });
    returns.collect()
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
            let incarnation = situation
                .cib
                .online_incarnation(&node)
                .ok_or_else(|| format!("cannot unfence {node}: it is offline"))?;
            Ok(ActionKind::Unfence { node, incarnation })
        }
        ScheduledOperation::Fence(_) => fence_kind(situation, facts, node()?),
        ScheduledOperation::ClearFailures => Ok(ActionKind::ClearFailures { node: node()?, resource: resource()? }),
        ScheduledOperation::Forget => Ok(ActionKind::Forget { node: node()?, resource: resource()? }),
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
    let agent_reason = |resource: &str, operation: OperationName, node: &str, exit_code: i32| {
        let (node, resource) = (NodeId::new(node).ok()?, calls.recorded_name(resource)?);
        let report = &cib.history(&node, &resource)?.last_failure.as_ref()?.report;
        let same = report.name == operation && report.outcome.code() == exit_code;
        let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        same.then(|| format!("{}{reason}", report.outcome))
    };
    action.cause.with_agent_message(&agent_reason).map_or_else(|| action.cause.clone(), Arc::new)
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
