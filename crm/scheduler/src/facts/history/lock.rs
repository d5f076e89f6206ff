//! Shutdown locks: resources of a node that was shut down cleanly wait for it instead of moving.
//!
//! A lock begins when the node that runs the resource requests a shutdown, and is recorded in the resource's history.
//! It ends when the resource is active again, or after `shutdown-lock-limit`.

use crate::facts::Facts;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::situation::ResourceHistory;

/// Reads a recorded lock of `resource` to `node`.
pub(super) fn read_lock(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx, history: &ResourceHistory) {
    let Some(since) = history.shutdown_lock.filter(|&since| since > 0) else { return };
    if !facts.options.shutdown_lock {
        return;
    }
    if is_expired(facts, since) {
        facts.resources[resource.at()].forget.push((node, Reason::LockExpired));
        return;
    }
    let it = &mut facts.resources[resource.at()];
    it.lock = Some(node);
    it.lock_since = Some(since);
}

fn is_expired(facts: &Facts<'_>, since: i64) -> bool {
    lock_end_ms(facts, since).is_some_and(|ends| facts.situation.now_ms > ends)
}

fn lock_end_ms(facts: &Facts<'_>, since: i64) -> Option<i64> {
    let limit = i64::try_from(facts.options.shutdown_lock_limit.as_millis()).unwrap_or(i64::MAX);
    (limit > 0).then(|| since.saturating_mul(1000).saturating_add(limit))
}

/// Ends the locks of resources that run again, and begins locks for the resources of nodes that are shutting down.
pub(super) fn update_locks(facts: &mut Facts<'_>) {
    if !facts.options.shutdown_lock {
        return;
    }
    for resource in facts.all_resources() {
        let top = facts.top_level(resource);
        let it = &facts[resource];
        if !it.is_primitive() || facts[top].is_clone() || it.fence_device {
            continue;
        }
        if it.lock.is_some() {
            if !it.on.is_empty() {
                end_lock(facts, resource);
            }
        } else if let [node] = it.on[..] {
            begin_lock(facts, resource, node);
        }
        if let Some(ends) = facts[resource].lock_since.and_then(|since| lock_end_ms(facts, since)) {
            super::schedule_recheck(facts, ends);
        }
    }
}

fn end_lock(facts: &mut Facts<'_>, resource: ResourceIx) {
    let it = &mut facts.resources[resource.at()];
    if let Some(node) = it.lock.take() {
        it.forget.push((node, Reason::LockVoid));
    }
    it.lock_since = None;
}

fn begin_lock(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx) {
    let at = &facts[node];
    if !at.shutdown || at.unclean {
        return;
    }
    let asked = facts.situation.status.iter().find(|it| it.id == at.id).and_then(|it| it.shutdown);
    let since = asked.filter(|&since| since > 0).unwrap_or(facts.situation.now_ms / 1000);
    let it = &mut facts.resources[resource.at()];
    it.lock = Some(node);
    it.lock_since = Some(since);
}
