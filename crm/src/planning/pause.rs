//! Delays the next start of a service that keeps failing soon after it was started. The pauses get longer, up to a
//! limit ([`cib::FailureSeries`]). This keeps a broken service from occupying its node and the cluster.
//!
//! There is no pause on nodes without a failure, after a change of the definition, or for recovery from a lost node.
//! Nor is there one for an instance of a clone whose start delays the service of other instances.

use super::Situation;
use super::takeover::operations;
use crate::schedule::{ActionKind, RestartPause};
use cib::{Activity, Cib, Definition, NodeState};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::cut::add_consequences;
use scheduler::facts::Facts;
use scheduler::schedule::ScheduledAction;
use std::collections::BTreeSet;
use std::time::Duration;

/// Returns the pauses that delay planned starts and promotions.
pub(super) fn planned_pauses(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    kinds: &[Result<ActionKind, String>],
) -> Vec<RestartPause> {
    let mut pauses = Vec::new();
    for (at, operation) in operations(kinds) {
        let delays_others = || {
            let mut waiting = BTreeSet::from([at]);
            add_consequences(facts, actions, &mut waiting);
            operations(kinds).any(|(at, other)| {
                waiting.contains(&at)
                    && (needs_other_instance(situation.cib, operation, other)
                        || recovers_other_instance(situation, operation, other))
            })
        };
        pauses.extend(
            pause_before(situation, &operation.node, operation).filter(|it| !pauses.contains(it) && !delays_others()),
        );
    }
    pauses
}

/// Returns a reason to wait if a pause applies to an action.
pub(super) fn waits_for_pause(pauses: &[RestartPause], kind: &ActionKind) -> Option<String> {
    let ActionKind::Perform { node, operation, .. } = kind else { return None };
    let here =
        |pause: &&RestartPause| pause.resource == operation.resource && pause.node == *node && brings_up(operation);
    let pause = pauses.iter().find(here)?;
    Some(format!("{} failed {} times in a row on {node}; next start after a pause", operation.resource, pause.failures))
}

/// Returns `true` if `other` promotes an instance of the clone that `start` belongs to, or starts a single service
/// with a running one. It does not need the failed instance, but all orders refer to the whole clone.
fn needs_other_instance(cib: &Cib, start: &Operation, other: &Operation) -> bool {
    let (name, clones) = (start.resource.base_name(), cib.definitions.clones());
    let serves = match other.name {
        OperationName::Promote => other.resource.base_name() == name,
        other_name => other_name.brings_up() && !clones.contains_key(other.resource.base_name()),
    };
    // The primary has just failed for the first time, and starts again at once.
    let is_recovered = other.name == OperationName::Promote
        && cib.history(&other.node, &other.resource).is_some_and(|it| it.setbacks.count == 1);
    serves
        && start.name == OperationName::Start
        && other.node != start.node
        && (is_recovered || cib.status.nodes.active_nodes(&start.resource).contains(&other.node))
}

/// Returns `true` if `other` starts another failed instance of the same clone, which needs no pause.
fn recovers_other_instance(situation: &Situation<'_>, start: &Operation, other: &Operation) -> bool {
    let failures = situation.cib.history(&other.node, &other.resource).map(|it| it.setbacks);
    [start.name, other.name] == [OperationName::Start; 2]
        && other.resource.base_name() == start.resource.base_name()
        && failures.is_some_and(|it| it.awaits_recovery())
        && pause_before(situation, &other.node, other).is_none()
}

fn brings_up(operation: &Operation) -> bool {
    operation.name.brings_up() || operation.name == OperationName::Promote
}

fn pause_before(situation: &Situation<'_>, node: &NodeId, operation: &Operation) -> Option<RestartPause> {
    let history = situation.cib.history(node, &operation.resource).filter(|_| brings_up(operation))?;
    let (failures, length) = (history.setbacks.count, history.setbacks.restart_delay());
    let until_wall_ms = history.setbacks.last_wall_ms.saturating_add(u64::try_from(length.as_millis()).ok()?);
    let left = Duration::from_millis(until_wall_ms.saturating_sub(situation.wall_ms));
    // If the node's clock is far ahead, the time of the failure is unknown.
    if left.is_zero() || left > 2 * length {
        return None;
    }
    let same = !operation.name.brings_up() || history.started.as_ref() == Some(&Definition::of(operation));
    let pauses = same && !comes_from_lost_node(situation, &operation.resource);
    let resource = operation.resource.clone();
    pauses.then(|| RestartPause { resource, node: node.clone(), failures, length, until_wall_ms })
}

fn comes_from_lost_node(situation: &Situation<'_>, resource: &ResourceId) -> bool {
    let lost = situation.cib.status.nodes.values().filter(|status| matches!(status.state, NodeState::Lost { .. }));
    let mut histories = lost.filter_map(|status| status.resources.get(resource));
    histories.any(|history| matches!(history.activity(), Activity::Active | Activity::Doubtful))
}
