//! Interprets recorded operations: where resources run, in which role, what failed, and the reaction to failures.
//!
//! ```text
//! for each readable node:
//!   for each history: find its resource (owner) -> replay its operations (replay) -> apply the result (effect)
//! remote nodes become readable when their connection is known to be up, so this repeats until none is added
//! ```

mod effect;
mod expiry;
mod fencing;
mod lock;
mod migration;
pub(crate) mod outcome;
mod owner;
mod remote;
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
use crate::word;
use effect::DeferredResults;
use owner::Owners;

/// Interprets the histories of all nodes and adds the results to the facts.
pub(super) fn apply(facts: &mut Facts<'_>) {
    let mut owners = Owners::from_facts(facts);
    failure::read(facts, |facts, name| owners.sharing_counts(facts, name));
    let mut reader = HistoryReader { read: vec![false; facts.nodes.len()], later: DeferredResults::default() };
    for node in facts.reporting.clone().into_iter().flatten() {
        if facts[node].is_remote() {
            remote::mark_seen(facts, node);
        }
    }
    while reader.read_nodes(facts, &mut owners, false) {}
    if facts.options.fencing_enabled {
        reader.read_nodes(facts, &mut owners, true);
    }
    for (resource, node, guess) in std::mem::take(&mut reader.later.guessed) {
        effect::apply_guess(facts, resource, node, guess, &mut reader.later);
    }
    for &container in &reader.later.containers {
        for node in facts[container].on.clone() {
            facts.resources[container.at()].must_stop_on.push((node, Reason::ContentFailed));
        }
    }
    for &(resource, node) in &reader.later.unanswered {
        effect::assume_active(facts, resource, node);
    }
    remote::finish_nodes(facts, &reader.read);
    removed::keep_healthy_instances(facts);
    lock::update_locks(facts);
    update_failure_counts(facts);
    expiry::clear_outdated_counts(facts);
    mark_stale_histories(facts);
    complete_roles(facts);
}

/// Progress of reading the histories of all nodes.
#[derive(Debug)]
struct HistoryReader {
    /// For each node: `true` if its histories were read.
    read: Vec<bool>,
    later: DeferredResults,
}

impl HistoryReader {
    /// Reads the histories of all readable nodes, or with `all` of every node, that were not read yet. Returns `true`
    /// if there were any.
    fn read_nodes<'a>(&mut self, facts: &mut Facts<'a>, owners: &mut Owners<'a>, all: bool) -> bool {
        let mut progress = false;
        for at in 0..facts.reporting.len() {
            let Some(node) = facts.reporting[at] else { continue };
            if self.read[node.at()] || !(all || is_readable(facts, node)) {
                continue;
            }
            self.read[node.at()] = true;
            progress = true;
            if facts[node].is_remote() {
                remote::update_state(facts, node);
                remote::mark_seen(facts, node);
            }
            for (position, history) in facts.situation.status[at].resources.iter().enumerate() {
                self.read_history(facts, owners, (node, position), history);
            }
        }
        progress
    }

    fn read_history<'a>(
        &mut self,
        facts: &mut Facts<'a>,
        owners: &mut Owners<'a>,
        (node, position): (NodeIx, usize),
        history: &'a ResourceHistory,
    ) {
        let Some(resource) = owners.find_or_create(facts, (node, position), history) else { return };
        lock::read_lock(facts, resource, node, history);
        if history.operations.is_empty() {
            return;
        }
        let here = &mut facts.resources[resource.at()];
        here.history.push((node, history));
        here.recorded_name = Some(&history.id);
        let played = replay::replay(facts, resource, node, history);
        let because = played.cause();
        if played.unanswered && !played.role.is_running() {
            self.later.unanswered.push((resource, node));
        }
        let guessed = played.guessed;
        let (role, on_fail, unconfirmed) = (played.role, played.on_fail, history.unconfirmed);
        let result = effect::ReplayResult { role, on_fail, because, unconfirmed };
        // A guess is applied later, when the state on other nodes is known. Exceptions are connections and hosts, which
        // make other histories readable, and anonymous clones, which may have an instance on each node.
        let here = &facts[resource];
        let leads = here.connects.is_some() || !here.contents.is_empty();
        if guessed && !leads && owner::anonymous_clone(facts, resource).is_none() {
            self.later.guessed.push((resource, node, result));
        } else {
            effect::apply(facts, resource, node, result, &mut self.later);
        }
        apply_target_role(facts, resource);
    }
}

fn is_readable(facts: &Facts<'_>, node: NodeIx) -> bool {
    if facts[node].is_remote() {
        return remote::is_readable(facts, node);
    }
    facts.options.fencing_enabled || facts.options.shutdown_lock || facts[node].online
}

/// Returns the delay in milliseconds before a lost connection is retried (`reconnect_interval`); 0 for none.
#[must_use]
pub fn reconnect_interval_ms(facts: &Facts<'_>, resource: ResourceIx) -> i64 {
    if facts[resource].connects.is_none() {
        return 0;
    }
    facts[resource].params.get("reconnect_interval").and_then(|text| word::parse_interval_ms(text)).unwrap_or(0)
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
            let left_alone = facts[*node].maintenance && it.on.contains(node);
            let node = &facts[*node];
            let listens = node.online && !node.unclean && !node.shutdown && !node.is_in_standby() && !left_alone;
            listens && it.managed && (removed || it.has_other_agent(history))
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
