//! Creates the schedule from the action graph: selects the needed and possible actions and numbers them.

use super::{Mark, Schedule, ScheduledAction, ScheduledOperation};
use crate::assign::Assignment;
use crate::cause::Causes;
use crate::facts::Facts;
use crate::facts::timeout::timeout_ms;
use crate::graph::{Action, ActionKey, Graph, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::order::OrderedGraph;
use crate::order::edge::Edge;
use crate::reason::Reason;
use crate::role::Role;
use crate::summary::summarize;
use config::OperationName;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Returns the schedule for an ordered graph.
#[must_use]
pub fn write_schedule(facts: &Facts<'_>, assignment: &Assignment, ordered: &OrderedGraph) -> Schedule {
    let causes = Causes::new(facts, &ordered.graph);
    let mut placements = assignment.placements(facts);
    for (instance, reason) in instances_without_partner(facts, &ordered.graph, &causes) {
        placements
            .iter_mut()
            .filter(|it| it.resource == instance)
            .for_each(|it| it.because.push(Reason::clone(&reason)));
    }
    let frozen = facts.resources.iter().zip(&assignment.frozen);
    Schedule {
        frozen: frozen.filter_map(|(it, reason)| reason.clone().map(|reason| (it.id.to_string(), reason))).collect(),
        actions: scheduled_actions(facts, ordered, &causes),
        summary: summarize(facts, assignment, &ordered.graph, &causes),
        placements,
        continues: !ordered.graph.delayed.is_empty(),
        recheck_ms: facts.recheck_ms,
        warnings: facts.warnings.clone(),
    }
}

/// Returns the instances that have a node but no partner there. The summary has no change for them.
fn instances_without_partner<'f>(
    facts: &'f Facts<'_>,
    graph: &Graph,
    causes: &Causes<'_, '_>,
) -> Vec<(&'f str, Arc<Reason>)> {
    let actions = graph.actions.iter().enumerate();
    let starts = actions.filter(|(_, it)| it.key.task == Task::Start && it.key.node.is_some() && !it.possible);
    let reasons =
        starts.filter_map(|(at, it)| Some((facts[it.key.resource?].id.as_str(), causes.reason_for(ActionIx::new(at)))));
    reasons.filter(|(_, reason)| matches!(**reason, Reason::NoPartner(_))).collect()
}

/// Returns `true` if an action is part of the transition.
#[must_use]
pub(crate) fn is_in_transition(action: &Action) -> bool {
    (action.needed || action.always_shown) && action.possible && !action.hidden
}

/// Returns `true` if an order is part of the transition, provided that both of its actions are.
#[must_use]
pub(crate) fn is_order_in_transition(graph: &Graph, edge: &Edge) -> bool {
    edge.terms.contains(Terms::ORDERED)
        && !(edge.terms.contains(Terms::UNLESS_MIGRATING) && is_migration_stop(&graph[edge.first]))
}

/// Returns `true` if a stop is the last step of a live migration.
fn is_migration_stop(action: &Action) -> bool {
    action.key.task == Task::Stop && action.migratable && !action.rigid
}

/// Returns the numbered actions of the transition with their direct dependencies.
fn scheduled_actions(facts: &Facts<'_>, ordered: &OrderedGraph, causes: &Causes<'_, '_>) -> Vec<ScheduledAction> {
    let graph = &ordered.graph;
    let mut numbers: Vec<Option<u32>> = vec![None; graph.actions.len()];
    let mut count = 0;
    for (at, action) in graph.actions.iter().enumerate() {
        if is_in_transition(action) {
            numbers[at] = Some(count);
            count += 1;
        }
    }
    let mut before = vec![Predecessors::default(); count as usize];
    for edge in &ordered.edges.list {
        let Some(then) = numbers[edge.then.at()] else { continue };
        let before = &mut before[then as usize];
        match numbers[edge.first.at()] {
            Some(first) if is_order_in_transition(graph, edge) => {
                before.after.push(first);
                before.all |= !edge.terms.contains(Terms::ENOUGH);
            }
            None if edge.terms.contains(Terms::ENOUGH) => {
                before.done += u32::from(is_result_reached(facts, &graph[edge.first]));
            }
            _ => {}
        }
    }
    // Instances on many nodes have the same timeout, and finding it takes long.
    let mut timeouts: BTreeMap<(ResourceIx, &str, u64), u64> = BTreeMap::new();
    let mut timeout_ms = |action: &Action| {
        let ActionKey { resource: Some(resource), node: Some(_), interval_ms, .. } = action.key else { return 0 };
        let Some(name) = operation_name(action.key.task) else { return 0 };
        let timeout = || timeout_ms(facts, resource, name, interval_ms);
        *timeouts.entry((resource, name, interval_ms)).or_insert_with(timeout)
    };
    let written = (0..graph.actions.len()).map(ActionIx::new).filter(|at| numbers[at.at()].is_some());
    written
        .zip(before)
        .enumerate()
        .map(|(id, (at, before))| {
            let id = u32::try_from(id).unwrap_or(u32::MAX);
            scheduled_action(facts, &graph[at], id, timeout_ms(&graph[at]), before, causes.reason_for(at))
        })
        .collect()
}

/// Returns the name of the operation whose timeout applies to a task; `None` if no agent is called.
fn operation_name(task: Task) -> Option<&'static str> {
    Some(match task {
        Task::Monitor | Task::Cancel => "monitor",
        Task::Start => "start",
        Task::Stop => "stop",
        Task::Promote => "promote",
        Task::Demote => "demote",
        Task::MigrateTo => "migrate_to",
        Task::MigrateFrom => "migrate_from",
        Task::Reload => "reload-agent",
        Task::Notify => "notify",
        Task::Forget => "delete",
        _ => return None,
    })
}

/// Actions that must finish before another one.
#[derive(Clone, Default)]
struct Predecessors {
    after: Vec<u32>,
    /// `true` if one of them is required in any case.
    all: bool,
    /// Number of further ones whose result exists already.
    done: u32,
}

impl Predecessors {
    /// Returns the sorted list, and the number of its actions that are sufficient for `action`; `None` for all.
    fn finish(mut self, action: &Action) -> (Vec<u32>, Option<u32>) {
        self.after.sort_unstable();
        self.after.dedup();
        let enough = action.sufficient().filter(|_| !self.all).map(|enough| enough.saturating_sub(self.done));
        let enough = enough.filter(|enough| (*enough as usize) < self.after.len());
        (self.after, enough)
    }
}

/// Returns `true` if a start or promotion is not needed because the resource already has the role.
fn is_result_reached(facts: &Facts<'_>, action: &Action) -> bool {
    let role = match action.key.task {
        Task::Start | Task::Started => Role::Started,
        Task::Promote | Task::Promoted => Role::Promoted,
        _ => return false,
    };
    let primitives = action.key.resource.map(|resource| facts.primitives(resource)).unwrap_or_default();
    action.possible && !primitives.is_empty() && primitives.iter().all(|at| facts[*at].role >= role)
}

/// Returns one action, with names instead of indexes.
fn scheduled_action(
    facts: &Facts<'_>,
    action: &Action,
    id: u32,
    timeout_ms: u64,
    before: Predecessors,
    cause: Arc<Reason>,
) -> ScheduledAction {
    let (after, enough) = before.finish(action);
    let name = |node: NodeIx| facts[node].name.clone();
    let migration = match (action.key.task, action.key.node, action.other_node) {
        (Task::MigrateTo, Some(from), Some(to)) | (Task::MigrateFrom, Some(to), Some(from)) => {
            Some((name(from), name(to)))
        }
        _ => None,
    };
    ScheduledAction {
        id,
        carrier: action.carrier,
        operation: scheduled_operation(action),
        resource: action.key.resource.map(|resource| facts[resource].id.clone()),
        node: action.key.node.map(name),
        interval_ms: action.key.interval_ms,
        timeout_ms,
        expected: action.expected,
        migration,
        after,
        enough,
        cause,
    }
}

/// Returns the operation of an action.
fn scheduled_operation(action: &Action) -> ScheduledOperation {
    let named = || Mark::Named(action.label.clone().unwrap_or_default());
    let mark = match action.key.task {
        Task::Monitor => return ScheduledOperation::Agent(OperationName::Monitor),
        Task::Start => return ScheduledOperation::Agent(OperationName::Start),
        Task::Stop => return ScheduledOperation::Agent(OperationName::Stop),
        Task::Promote => return ScheduledOperation::Agent(OperationName::Promote),
        Task::Demote => return ScheduledOperation::Agent(OperationName::Demote),
        Task::MigrateTo => return ScheduledOperation::Agent(OperationName::MigrateTo),
        Task::MigrateFrom => return ScheduledOperation::Agent(OperationName::MigrateFrom),
        Task::Reload => return ScheduledOperation::Agent(OperationName::Reload),
        Task::Notify => match action.key.notify {
            Some((when, about)) => return ScheduledOperation::Notify(when, about),
            None => return ScheduledOperation::Agent(OperationName::Notify),
        },
        Task::Cancel => return ScheduledOperation::CancelMonitor,
        Task::Forget => return ScheduledOperation::Forget,
        Task::ClearFailures => return ScheduledOperation::ClearFailures,
        Task::Shutdown => return ScheduledOperation::Shutdown,
        Task::Fence => return ScheduledOperation::Fence(action.fencing),
        Task::Unfence => return ScheduledOperation::Unfence,
        Task::Started => Mark::Started,
        Task::Stopped => Mark::Stopped,
        Task::Promoted => Mark::Promoted,
        Task::Demoted => Mark::Demoted,
        Task::Notified => action.key.notify.map_or_else(named, |(when, about)| Mark::Notified(when, about)),
        Task::LoadStopped | Task::Mark(_) => named(),
    };
    ScheduledOperation::Mark(mark)
}
