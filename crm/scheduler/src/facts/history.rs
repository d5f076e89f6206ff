//! Interprets recorded operations: where resources run, in which role, what failed, and the reaction to failures.
//!
//! ```text
//! for each readable node:
//!   for each history: find its resource (owner) -> replay its operations (replay) -> apply the result (effect)
//! ```

mod effect;
mod expiry;
mod migration;
pub(crate) mod outcome;
mod owner;
mod removed;
mod replay;
pub(crate) mod running;
pub(crate) mod sequence;
#[cfg(test)]
mod tests;

use super::{Facts, failure};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::ResourceHistory;
use owner::Owners;

/// Interprets the histories of all nodes and adds the results to the facts.
pub(super) fn apply(facts: &mut Facts<'_>) {
    let mut owners = Owners::from_facts(facts);
    failure::read(facts, |facts, name| owners.sharing_counts(facts, name));
    let mut later = DeferredResults::default();
    for (node, status) in facts.reporting.clone().into_iter().zip(&facts.situation.status) {
        let Some(node) = node.filter(|&node| is_readable(facts, node) && later.read.insert(node)) else { continue };
        for (position, history) in status.resources.iter().enumerate() {
            later.read_history(facts, &mut owners, (node, position), history);
        }
    }
    // If all copies are foreign, none of them is preferred.
    let (extra, only): (Vec<_>, Vec<_>) = later.foreign.into_iter().partition(|it| effect::runs_well(facts, it.0));
    only.into_iter().for_each(|(resource, node, result)| effect::apply(facts, resource, node, result));
    extra.into_iter().for_each(|(resource, node, result)| effect::apply_extra_copy(facts, resource, node, result));
    for (resource, node, guess) in later.guessed {
        effect::apply_guess(facts, resource, node, guess);
    }
    for (resource, node) in later.unanswered {
        effect::assume_active(facts, resource, node);
    }
    removed::keep_healthy_instances(facts);
    update_failure_counts(facts);
    expiry::clear_outdated_counts(facts);
    mark_stale_histories(facts);
    complete_roles(facts);
}

/// Results of replays that are applied after all histories were read.
#[derive(Debug, Default)]
struct DeferredResults {
    /// Nodes whose histories were read. A second status of a node is ignored.
    read: std::collections::BTreeSet<NodeIx>,
    /// Resources that may still run on an unreachable node after their failure expired.
    unanswered: Vec<(ResourceIx, NodeIx)>,
    /// Results that are based only on a failed probe or stop. They depend on whether the resource runs elsewhere.
    guessed: Vec<(ResourceIx, NodeIx, effect::ReplayResult)>,
    /// Results for copies that the cluster has not started. They depend on the same.
    foreign: Vec<(ResourceIx, NodeIx, effect::ReplayResult)>,
}

impl DeferredResults {
    fn read_history<'a>(
        &mut self,
        facts: &mut Facts<'a>,
        owners: &mut Owners<'a>,
        (node, position): (NodeIx, usize),
        history: &'a ResourceHistory,
    ) {
        let Some(resource) = owners.find_or_create(facts, (node, position), history) else { return };
        if history.unconfirmed {
            facts.resources[resource.at()].unconfirmed_on.push(node);
        }
        if history.operations.is_empty() {
            return;
        }
        let here = &mut facts.resources[resource.at()];
        here.history.push((node, history));
        here.recorded_name = Some(&history.id);
        let played = replay::replay(facts, resource, node, history);
        let because = played.cause();
        if played.unanswered && !played.role.is_running() {
            self.unanswered.push((resource, node));
        }
        let guessed = played.guessed;
        let (role, on_fail, unconfirmed) = (played.role, played.on_fail, history.unconfirmed);
        let result = effect::ReplayResult { role, on_fail, because, unconfirmed };
        // A guess is applied later, when the state on other nodes is known. But anonymous clones may have an instance
        // on each node.
        if guessed && owner::anonymous_clone(facts, resource).is_none() {
            self.guessed.push((resource, node, result));
        } else if history.is_foreign && role.is_running() && effect::may_stop_alone(facts, resource, node) {
            self.foreign.push((resource, node, result));
        } else {
            effect::apply(facts, resource, node, result);
        }
        apply_target_role(facts, resource);
    }
}

fn is_readable(facts: &Facts<'_>, node: NodeIx) -> bool {
    facts.options.fencing_enabled || facts[node].online
}

/// Sets the recheck time to `at_ms` (since 1970) if that is in the future and earlier than the current recheck time.
fn schedule_recheck(facts: &mut Facts<'_>, at_ms: i64) {
    if at_ms > facts.situation.now_ms && facts.recheck_ms.is_none_or(|recheck| at_ms < recheck) {
        facts.recheck_ms = Some(at_ms);
    }
}

/// Limits the next role of `resource` to `target-role`. A failure may require a lower role.
pub(super) fn apply_target_role(facts: &mut Facts<'_>, resource: ResourceIx) {
    let it = &mut facts.resources[resource.at()];
    let target = match it.meta.target_role {
        Some(Role::Stopped) => Role::Stopped,
        Some(Role::Unpromoted) if it.meta.promotable => Role::Unpromoted,
        _ => return,
    };
    if it.next_role.as_ref().is_none_or(|(role, _)| target < *role) {
        it.next_role = Some((target, Reason::TargetRole(target).into()));
    }
}

/// Computes the current failure counts, in which expired failures do not count.
fn update_failure_counts(facts: &mut Facts<'_>) {
    let keys: Vec<_> = facts.failures.counts.keys().copied().collect();
    for (resource, node) in keys {
        let history = facts[resource].history.iter().find(|(on, _)| *on == node).map(|(_, history)| *history);
        let timeout = expiry::timeout_ms(facts, resource, history);
        let now = facts.situation.now_ms;
        let Some(count) = facts.failures.counts.get_mut(&(resource, node)) else { continue };
        count.count = failure::unexpired_count(count, timeout, now);
        count.expired = count.recorded > 0 && count.count == 0;
        let ends = count.last.map(|last| last.saturating_mul(1000).saturating_add(timeout));
        if let Some(ends) = ends.filter(|_| timeout > 0 && count.count > 0) {
            schedule_recheck(facts, ends);
        }
    }
}

/// Marks the histories of removed resources, and those recorded for another agent, for deletion on usable nodes. Also
/// marks failure counts of removed resources to be cleared, except those that surplus instances of a clone share.
fn mark_stale_histories(facts: &mut Facts<'_>) {
    for resource in facts.all_resources() {
        let it = &facts[resource];
        if !it.is_primitive() || it.failed {
            continue;
        }
        // Surplus instances of a clone share their histories with the configured ones.
        let removed = it.removed && it.parent.is_none();
        let stale = it.history.iter().filter(|(node, history)| {
            let unmanaged = facts[*node].maintenance && it.on.contains(node);
            let awaits_probe = removed && history.unconfirmed && !it.on.contains(node);
            let node = &facts[*node];
            let listens = node.online && !node.unclean && !node.shutdown && !node.is_in_standby() && !unmanaged;
            listens && it.managed && !awaits_probe && (removed || it.has_other_agent(history))
        });
        let because = if removed { Reason::NotConfigured } else { Reason::AgentChanged };
        let stale: Vec<_> = stale.map(|(node, _)| (*node, because.clone())).collect();
        facts.resources[resource.at()].forget.extend(stale);
    }
    for (resource, node) in facts.failures.counts.keys().copied().collect::<Vec<_>>() {
        let it = &facts[resource];
        if it.removed
            && it.parent.is_none()
            && it.managed
            && facts[node].online
            && facts.failures.count(resource, node) > 0
        {
            facts.failures.mark_for_clearing(resource, node, Reason::NotConfigured);
        }
    }
}

/// Sets unknown roles to stopped. Groups and clones have the highest role of their children.
pub(super) fn complete_roles(facts: &mut Facts<'_>) {
    for resource in facts.all_resources() {
        if facts[resource].is_primitive() {
            if facts[resource].role == Role::Unknown {
                facts.resources[resource.at()].role = Role::Stopped;
            }
            apply_target_role(facts, resource);
        }
    }
    // Children come after their parents.
    for resource in (0..facts.resources.len()).rev().map(ResourceIx::new) {
        let it = &facts[resource];
        if !it.is_primitive() {
            let role = it.children.iter().map(|&child| facts[child].role).max().unwrap_or(Role::Stopped);
            facts.resources[resource.at()].role = role;
        }
    }
}
