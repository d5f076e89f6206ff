//! Safe part of a plan that violates audit rules.
//!
//! A violation is a bug in the scheduler. Rejecting the whole plan would be safe, but then a bug about one resource
//! would keep all others stopped and lost nodes unfenced. Instead, the violating actions are removed, with all actions
//! that wait for them and all that would stop a healthy resource without starting it again. The rest is audited again
//! until no violation is left.
//!
//! The scheduler itself removes [blocked starts](remove_blocked_starts) in the same way, before any audit.

use crate::audit::{Violation, audit};
use crate::facts::Facts;
use crate::graph::Carrier;
use crate::index::ResourceIx;
use crate::reason::Reason;
use crate::role::Role;
use crate::schedule::{Schedule, ScheduledAction, dependencies};
use crate::situation::Situation;
use crate::steps::sort_by_dependencies;
use crate::word::without_instance_number;
use config::OperationName;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of audits. If violations remain, no action is run.
const MAX_AUDITS: usize = 32;

/// Operations that start or promote a resource on a node.
const START_OPERATIONS: [OperationName; 3] = [OperationName::Start, OperationName::Promote, OperationName::MigrateFrom];

/// Operations that stop or demote a resource on a node.
const STOP_OPERATIONS: [OperationName; 3] = [OperationName::Stop, OperationName::Demote, OperationName::MigrateTo];

/// Safe part of a schedule, with the violations in the original.
#[derive(Clone, Debug, PartialEq)]
pub struct SafeSchedule {
    /// Schedule without violations.
    pub schedule: Schedule,
    /// Violations for which actions were removed.
    pub refused: Vec<Violation>,
}

/// Returns the part of a schedule that is safe to run: all of it, unless the scheduler has a bug.
#[must_use]
pub fn remove_violations(situation: &Situation, facts: &Facts<'_>, mut schedule: Schedule) -> SafeSchedule {
    let mut refused = Vec::new();
    let places: BTreeMap<u32, usize> = schedule.actions.iter().enumerate().map(|(at, it)| (it.id, at)).collect();
    let mut gone: BTreeSet<usize> = BTreeSet::new();
    let mut whole = Vec::new();
    for _ in 0..MAX_AUDITS {
        let found = audit(situation, &schedule);
        if found.is_empty() {
            if !refused.is_empty() {
                mark_removed(&mut schedule, &whole, &gone, None);
            }
            return SafeSchedule { schedule, refused };
        }
        if refused.is_empty() {
            whole.clone_from(&schedule.actions);
        }
        let before = gone.len();
        let named: Vec<usize> = found.iter().filter_map(|it| places.get(&it.action?).copied()).collect();
        gone.extend(if named.is_empty() { cyclic_actions(&whole) } else { named });
        refused.extend(found);
        add_consequences(facts, &whole, &mut gone);
        if gone.len() == before {
            break;
        }
        let left = whole.iter().enumerate().filter(|(at, _)| !gone.contains(at));
        schedule.actions = left.map(|(_, action)| action.clone()).collect();
    }
    schedule.actions.clear();
    mark_removed(&mut schedule, &whole, &(0..whole.len()).collect(), None);
    SafeSchedule { schedule, refused }
}

/// Removes the starts of running resources whose probe has failed on a node in maintenance mode. They may run there
/// too, and no stop can end this.
pub(crate) fn remove_blocked_starts(facts: &Facts<'_>, schedule: &mut Schedule) {
    for resource in &facts.resources {
        let actions = &schedule.actions;
        let failed = resource.left_on.iter().filter(|(_, because)| *because != Reason::MigrationLeft);
        let is_fenced =
            |node| actions.iter().any(|it| it.carrier == Carrier::Fencing && it.node.as_ref() == Some(node));
        let Some(node) = failed.map(|(node, _)| &facts[*node]).find(|it| it.maintenance && !is_fenced(&it.name)) else {
            continue;
        };
        let own = (0..actions.len()).filter(|at| actions[*at].resource.as_deref() == Some(resource.id.as_str()));
        let mut gone = BTreeSet::from_iter(own.filter(|at| actions[*at].calls_agent(OperationName::Start)));
        if gone.is_empty() {
            continue;
        }
        let whole = std::mem::take(&mut schedule.actions);
        add_consequences(facts, &whole, &mut gone);
        schedule.actions.extend((0..whole.len()).filter(|at| !gone.contains(at)).map(|at| whole[at].clone()));
        let name = without_instance_number(&resource.id).to_owned();
        let reason = Reason::FailedInMaintenance { resource: name, node: node.name.clone() };
        mark_removed(schedule, &whole, &gone, Some(reason.into()));
    }
}

/// Extends the removed actions by all that need them and all that would stop a healthy resource without starting it
/// again. `gone` holds indexes in `actions`, in which ids must be unique.
pub fn add_consequences(facts: &Facts<'_>, actions: &[ScheduledAction], gone: &mut BTreeSet<usize>) {
    if gone.is_empty() {
        return;
    }
    let places: BTreeMap<u32, usize> = actions.iter().enumerate().map(|(at, it)| (it.id, at)).collect();
    let mut behind: Vec<Vec<usize>> = vec![Vec::new(); actions.len()];
    for (at, action) in actions.iter().enumerate() {
        for first in action.after.iter().filter_map(|id| places.get(id)) {
            behind[*first].push(at);
        }
    }
    // For each action: the number of preceding actions that it can do without.
    let dispensable =
        |it: &ScheduledAction| it.enough.map_or(0, |enough| it.after.len().saturating_sub(enough as usize));
    let mut dispensable: Vec<usize> = actions.iter().map(dispensable).collect();
    let mut next: Vec<usize> = gone.iter().copied().collect();
    while !next.is_empty() {
        while let Some(at) = next.pop() {
            for &later in &behind[at] {
                if dispensable[later] > 0 {
                    dispensable[later] -= 1;
                } else if gone.insert(later) {
                    next.push(later);
                }
            }
        }
        next = harmful_stops(facts, actions, gone);
        gone.extend(&next);
    }
}

/// Returns the actions that would stop a healthy resource whose next start is removed.
fn harmful_stops(facts: &Facts<'_>, actions: &[ScheduledAction], gone: &BTreeSet<usize>) -> Vec<usize> {
    let calls =
        |at: usize, operations: [OperationName; 3]| operations.into_iter().any(|it| actions[at].calls_agent(it));
    let instance = |at: usize| actions[at].resource.as_deref();
    let up = gone.iter().filter(|at| calls(**at, START_OPERATIONS));
    let waiting: BTreeSet<&str> = up.filter_map(|at| instance(*at)).collect();
    let healthy: BTreeMap<&str, &str> = facts
        .all_resources()
        .filter(|resource| waiting.contains(facts[*resource].id.as_str()))
        .filter_map(|resource| Some((facts[resource].id.as_str(), healthy_on(facts, resource)?)))
        .collect();
    let down = (0..actions.len()).filter(|at| !gone.contains(at) && calls(*at, STOP_OPERATIONS));
    // Stops on other nodes only clean up after a migration.
    let there = |at: &usize| instance(*at).and_then(|it| healthy.get(it).copied());
    down.filter(|at| there(at).is_some_and(|node| actions[*at].node.as_deref() == Some(node))).collect()
}

/// Returns the only node on which the resource runs, if it is healthy and may stay there.
#[must_use]
pub fn healthy_on<'f>(facts: &'f Facts<'_>, resource: ResourceIx) -> Option<&'f str> {
    let here = &facts[resource];
    let wanted = here.next_role.as_ref().is_none_or(|(role, _)| *role != Role::Stopped);
    let [node] = here.on.as_slice() else { return None };
    let healthy = wanted && !here.failed && here.must_stop_on.is_empty() && facts[*node].is_usable();
    healthy.then_some(facts[*node].name.as_str())
}

/// Returns the actions that are in a dependency cycle or wait for one.
fn cyclic_actions(actions: &[ScheduledAction]) -> Vec<usize> {
    let actions = dependencies(actions);
    sort_by_dependencies(actions.len(), |at| &actions[at].after).1
}

/// Renumbers the remaining actions, and marks the resources of removed actions as blocked.
fn mark_removed(
    schedule: &mut Schedule,
    whole: &[ScheduledAction],
    gone: &BTreeSet<usize>,
    reason: Option<Arc<Reason>>,
) {
    let numbers: BTreeMap<u32, u32> = (0..).zip(&schedule.actions).map(|(number, it)| (it.id, number)).collect();
    for action in &mut schedule.actions {
        action.after = action.after.iter().filter_map(|id| numbers.get(id).copied()).collect();
        action.id = numbers.get(&action.id).copied().unwrap_or(action.id);
    }
    let about: BTreeSet<&str> = gone.iter().filter_map(|at| whole[*at].resource.as_deref()).collect();
    for change in schedule.summary.iter_mut().filter(|it| it.resource.as_deref().is_some_and(|it| about.contains(it))) {
        change.blocked = true;
        change.because = reason.clone().or(change.because.take());
    }
}
