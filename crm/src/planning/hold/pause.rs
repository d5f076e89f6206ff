//! Delays the next start of a service that keeps failing soon after it was started. The pauses get longer, up to a
//! limit ([`cib::FailureSeries`]). This keeps a broken service from occupying its node and the cluster.
//!
//! There is no pause on nodes without a failure, after a change of the definition, or for recovery from a lost node.
//! Nor is there one for an instance of a clone whose start delays the service of other instances.

use super::takeover::operations;
use crate::planning::Situation;
use crate::schedule::{ActionKind, Wait};
use cib::{Activity, Cib, Definition, History, NodeState};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::cut::add_consequences;
use scheduler::facts::Facts;
use scheduler::schedule::ScheduledAction;
use std::collections::BTreeSet;
use std::time::Duration;

/// Returns the pause that delays a start or promotion, which is the action with the index `at`.
pub(in crate::planning) fn waits_for_pause(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    kinds: &[Result<ActionKind, String>],
    (at, operation): (usize, &Operation),
) -> Option<Wait> {
    let (pause, mut waiting) = (pause_before(situation, operation)?, BTreeSet::from([at]));
    add_consequences(facts, actions, &mut waiting);
    let delays_others = operations(kinds).filter(|(at, _)| waiting.contains(at)).any(|(_, other)| {
        needs_other_instance(situation.cib, operation, other) || recovers_other_instance(situation, operation, other)
    });
    (!delays_others).then_some(pause)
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
        && pause_before(situation, other).is_none()
}

fn pause_before(situation: &Situation<'_>, operation: &Operation) -> Option<Wait> {
    let Operation { resource, node, name, .. } = operation;
    let history =
        situation.cib.history(node, resource).filter(|_| name.brings_up() || *name == OperationName::Promote)?;
    let (failures, length) = (history.setbacks.count, history.setbacks.restart_delay());
    let until_wall_ms = history.setbacks.last_wall_ms.saturating_add(u64::try_from(length.as_millis()).ok()?);
    let left = Duration::from_millis(until_wall_ms.saturating_sub(situation.wall_ms));
    // If the node's clock is far ahead, the time of the failure is unknown.
    if left.is_zero() || left > 2 * length {
        return None;
    }
    let same = !operation.name.brings_up() || history.started.as_ref() == Some(&Definition::of(operation));
    let pauses = same && !comes_from_lost_node(situation, resource);
    pauses.then(|| Wait::Pause { resource: resource.clone(), node: node.clone(), failures, length, until_wall_ms })
}

/// Returns the pause during which a failed start rules out its node. Other resources are placed as if the ban were
/// permanent, so they do not wait. A single service pauses on all such nodes after its last failed start.
pub(in crate::planning) fn after_failed_start(
    situation: &Situation<'_>,
    node: &NodeId,
    id: &ResourceId,
) -> Option<Wait> {
    let cib = situation.cib;
    let has_failed = |it: &&History| it.has_failed_start();
    cib.history(node, id).filter(has_failed).filter(|_| cib.retries_start(id))?;
    let nodes = cib.status.nodes.online().filter(|(it, _)| *it == node || !cib.definitions.may_run_everywhere(id));
    let failed = nodes.filter_map(|(node, it)| Some((node.clone(), it.resources.get(id).filter(has_failed)?)));
    let (node, last) = failed.max_by_key(|(_, it)| it.last_call())?;
    let (failures, length) = (last.setbacks.count, last.retry_delay());
    let until_wall_ms = last.setbacks.last_wall_ms.saturating_add(config::to_millis(length));
    (situation.wall_ms < until_wall_ms).then(|| Wait::Pause {
        resource: id.clone(),
        node,
        failures,
        length,
        until_wall_ms,
    })
}

/// Returns the end of the pause after a failed start or a crash loop on the node to which an operator has moved a
/// resource, in milliseconds since 1970.
pub(crate) fn after_failed_move(situation: &Situation<'_>, resource: &ResourceId, target: &NodeId) -> Option<u64> {
    let after_crash_loop = |id| {
        let history = situation.cib.history(target, id).filter(|it| situation.cib.avoided_role(id, it).is_some())?;
        let end = history.setbacks.last_wall_ms.saturating_add(config::to_millis(history.retry_delay()));
        (situation.wall_ms < end).then_some(end)
    };
    let primitives = situation.cib.definitions.primitives(resource);
    let pause = primitives.iter().find_map(|id| after_failed_start(situation, target, id)?.pause_end());
    pause.or_else(|| primitives.iter().find_map(after_crash_loop))
}

fn comes_from_lost_node(situation: &Situation<'_>, resource: &ResourceId) -> bool {
    let lost = situation.cib.status.nodes.values().filter(|status| matches!(status.state, NodeState::Lost { .. }));
    let mut histories = lost.filter_map(|status| status.resources.get(resource));
    histories.any(|history| matches!(history.activity(), Activity::Active | Activity::Doubtful))
}
