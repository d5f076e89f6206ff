//! Expected downtime of services during a plan, from the duration of the same operations when they last ran.

use crate::schedule::{Action, ActionKind, Schedule};
use api::control::Interruption;
use cib::{Activity, Cib};
use config::{OperationName, ResourceId};
use scheduler::steps::ActionDependencies;
use std::collections::BTreeMap;
use std::time::Duration;

/// Point in time within a plan.
#[derive(Clone, Copy, Debug, Default)]
struct PlanTime {
    /// Time since the start of the plan.
    time: Duration,
    /// Set if an earlier action has no known duration: the real time is later.
    at_least: bool,
}

/// Returns the services that a plan stops and starts again, each with its longest interruption. A clone is interrupted
/// if it has no instance, or from a demotion to the next promotion.
pub(crate) fn interruptions(now: &Cib, schedule: &Schedule) -> Vec<Interruption> {
    let clones = now.definitions.clones();
    let histories = |node| now.status.nodes.get(node).into_iter().flat_map(|status| &status.resources);
    let running = |node| histories(node).filter(|(_, history)| history.activity() == Activity::Active);
    // Each entry has a time, a service, `true` for its promoted role, and the change of the number that run.
    let mut changes: Vec<(PlanTime, &str, bool, i32)> = Vec::new();
    for (action, begin, end) in timeline(now, &schedule.graph.actions) {
        match &action.kind {
            ActionKind::Perform { operation, .. } => {
                let (time, change) = match operation.name {
                    OperationName::Stop | OperationName::Demote => (begin, -1),
                    OperationName::Start | OperationName::Promote => (end, 1),
                    _ => continue,
                };
                let is_role = matches!(operation.name, OperationName::Demote | OperationName::Promote);
                changes.push((time, operation.resource.base_name(), is_role, change));
            }
            ActionKind::Fence { node, .. } => {
                changes.extend(running(node).map(|(name, it)| (begin, name.base_name(), it.is_promoted(), -1)));
            }
            _ => {}
        }
    }
    let mut instances: BTreeMap<&str, i32> = BTreeMap::new();
    now.status.nodes.keys().flat_map(running).for_each(|(id, _)| *instances.entry(id.base_name()).or_default() += 1);
    let (mut gone, mut longest) = (BTreeMap::new(), BTreeMap::<&str, (Duration, bool)>::new());
    for (at, name, is_role, change) in changes {
        let count = instances.entry(name).or_default();
        *count += if is_role { 0 } else { change };
        if change < 0 && (is_role || *count <= 0 || !clones.contains_key(name)) {
            gone.entry((name, is_role)).or_insert(at.time);
        } else if change > 0
            && let Some(since) = gone.remove(&(name, is_role))
        {
            let known = longest.entry(name).or_default();
            *known = (at.time.saturating_sub(since), at.at_least).max(*known);
        }
    }
    let interruption = |resource: &ResourceId| {
        let &(time, at_least) = longest.get(resource.as_str())?;
        Some(Interruption { resource: resource.clone(), expected_ms: config::to_millis(time), at_least })
    };
    now.config.resource_order.iter().filter_map(interruption).collect()
}

/// Returns the duration of a plan.
pub(super) fn duration(now: &Cib, schedule: &Schedule) -> Duration {
    timeline(now, &schedule.graph.actions).into_iter().map(|(.., end)| end.time).max().unwrap_or_default()
}

/// Returns the actions with their start and end, each after those that it waits for.
fn timeline<'a>(now: &Cib, actions: &'a [Action]) -> Vec<(&'a Action, PlanTime, PlanTime)> {
    let mut ends = vec![PlanTime::default(); actions.len()];
    let mut timeline = Vec::with_capacity(actions.len());
    for at in scheduler::steps::sort_actions(&action_dependencies(actions)) {
        let action = &actions[at];
        let before = action.after.iter().filter_map(|id| ends.get(id.0 as usize));
        let begin = before.fold(PlanTime::default(), |latest, end| PlanTime {
            time: latest.time.max(end.time),
            at_least: latest.at_least || end.at_least,
        });
        let took = last_duration(now, &action.kind);
        ends[at] = PlanTime {
            time: begin.time.saturating_add(took.unwrap_or_default().max(detection_time(now, &action.kind))),
            at_least: begin.at_least || took.is_none(),
        };
        timeline.push((action, begin, ends[at]));
    }
    timeline
}

/// Returns the time until the ring notices the loss of a member that this action fences. The failover waits for it.
fn detection_time(now: &Cib, kind: &ActionKind) -> Duration {
    match kind {
        ActionKind::Fence { node, .. } if now.online_incarnation(node).is_some() && !now.config.is_remote(node) => {
            now.config.cluster.token
        }
        _ => Duration::ZERO,
    }
}

/// Returns the duration of this action when it last succeeded, or `None` if it is unknown. Only starts, stops,
/// promotions, demotions and fencing count; others are assumed to take no time.
fn last_duration(now: &Cib, kind: &ActionKind) -> Option<Duration> {
    match kind {
        ActionKind::Perform { operation, .. } => match operation.name {
            OperationName::Start | OperationName::Stop | OperationName::Promote | OperationName::Demote => {
                last_call(now, operation.resource.base_name(), operation.name)
            }
            _ => Some(Duration::ZERO),
        },
        ActionKind::Fence { node, .. } => now.fencing().last_fencing(node).map(|entry| entry.elapsed),
        _ => Some(Duration::ZERO),
    }
}

/// Returns the duration of the last successful call of this operation. Nodes keep the last call for each resource: the
/// start where it runs, and the stop where it ran before.
fn last_call(now: &Cib, resource: &str, name: OperationName) -> Option<Duration> {
    let histories = now.status.nodes.values().flat_map(|node| &node.resources);
    let records = histories.filter(|(id, _)| id.base_name() == resource).flat_map(|(_, history)| &history.records);
    let calls =
        records.filter(|record| record.report.name == name && record.report.outcome.meets(record.report.expect));
    calls.max_by_key(|record| record.call).map(|record| record.report.elapsed)
}

/// Returns for each action the actions that it waits for.
pub(crate) fn action_dependencies(actions: &[Action]) -> Vec<ActionDependencies> {
    let waiting = |action: &Action| ActionDependencies {
        is_mark: matches!(action.kind, ActionKind::Mark { .. }),
        after: action.after.iter().map(|id| id.0 as usize).collect(),
    };
    actions.iter().map(waiting).collect()
}
