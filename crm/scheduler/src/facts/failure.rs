//! Failure counts of resources on nodes, and their expiry. Instances of an anonymous clone share their counts, whatever
//! instance number was recorded.

use super::Facts;
use super::operation::on_failure;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use config::OnFail;
use std::collections::BTreeMap;

/// Failure counts of primitives on nodes.
#[derive(Clone, Debug, Default)]
pub struct Failures {
    /// Counts by resource and node. All instances of an anonymous clone have the same count.
    pub counts: BTreeMap<(ResourceIx, NodeIx), FailureCount>,
}

/// Failures of one resource on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FailureCount {
    /// Number of unexpired failures of all operations; [`INFINITE`] for INFINITY.
    pub count: i64,
    /// Number of recorded failures, including expired ones.
    pub recorded: i64,
    /// Number of recorded failures that can ban the node: all but those of operations with `on-fail = "ignore"`.
    pub relevant: i64,
    /// Time of the last failure, in seconds since 1970.
    pub last: Option<i64>,
    /// `true` if failures are recorded and all of them have expired.
    pub expired: bool,
    /// Reason to clear the counts, if any. For an anonymous clone, it is set only for the instance whose history
    /// requires it.
    pub clear: Option<Reason>,
}

/// Failure count that stands for INFINITY: the resource may not run on the node.
pub const INFINITE: i64 = 1_000_000;

impl Failures {
    /// Returns the failures of `resource` on `node`.
    #[must_use]
    pub fn get(&self, resource: ResourceIx, node: NodeIx) -> Option<&FailureCount> {
        self.counts.get(&(resource, node))
    }

    /// Returns the number of unexpired failures of `resource` on `node`.
    #[must_use]
    pub fn count(&self, resource: ResourceIx, node: NodeIx) -> i64 {
        self.get(resource, node).map_or(0, |count| count.count)
    }

    /// Marks the counts of `resource` on `node` to be cleared.
    pub(super) fn mark_for_clearing(&mut self, resource: ResourceIx, node: NodeIx, why: Reason) {
        self.counts.entry((resource, node)).or_default().clear.get_or_insert(why);
    }
}

/// Returns the number of failures that are unexpired at `now_ms`. All expire `timeout_ms` after the last (0: never).
#[must_use]
pub(super) fn unexpired_count(count: &FailureCount, timeout_ms: i64, now_ms: i64) -> i64 {
    match count.last {
        Some(last) if timeout_ms > 0 && last > 0 && last.saturating_mul(1000).saturating_add(timeout_ms) <= now_ms => 0,
        _ => count.recorded,
    }
}

/// Reads the recorded failures of all nodes. `owners` returns the primitives that a recorded name stands for, without
/// duplicates.
pub(super) fn read(facts: &mut Facts<'_>, owners: impl Fn(&Facts<'_>, &str) -> Vec<ResourceIx>) {
    let mut counts = std::mem::take(&mut facts.failures.counts);
    let reports = facts.situation.status.iter().zip(&facts.reporting);
    for (status, node) in reports.filter_map(|(status, node)| Some((status, (*node)?))) {
        for failure in &status.failures {
            for resource in owners(facts, &failure.resource) {
                let count = counts.entry((resource, node)).or_default();
                count.recorded = count.recorded.saturating_add(failure.count).min(INFINITE);
                count.last = count.last.max(failure.last);
                let on_fail = failure.operation.map(|(name, ms)| on_failure(facts, resource, name.as_str(), ms).0);
                if on_fail != Some(OnFail::Ignore) {
                    count.relevant = count.relevant.saturating_add(failure.count);
                }
            }
        }
    }
    facts.failures.counts = counts;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_failures_do_not_count() {
        let count = FailureCount { recorded: 3, last: Some(100), ..FailureCount::default() };
        assert_eq!(unexpired_count(&count, 10_000, 109_999), 3);
        assert_eq!(unexpired_count(&count, 10_000, 110_000), 0);
        assert_eq!(unexpired_count(&count, 0, 1_000_000), 3);
    }
}
