//! A new `on-fail` applies to new failures only.
//!
//! The scheduler reads the last failure of a service with the `on-fail` that is configured now. `stop`, `standby` and
//! `fence` last until the failure is cleared. Adding one of them would stop a service, or fence a node, for a failure
//! from which the cluster recovered long ago. So that failure is deleted. Its fail count stays.
//!
//! Rules are not evaluated here. For those, the scheduler ignores the reaction if the service runs on that node again.

use crate::{Cib, CibChange, Cluster};
use config::{NodeId, OnFail, ResourceId};
use std::collections::BTreeMap;

impl<'c> Cluster<'c> {
    /// Returns the `on-fail` of each old failure by call number, if `change` can change it.
    pub(crate) fn reactions_before(self, change: &CibChange) -> BTreeMap<u64, Option<OnFail>> {
        if matches!(change, CibChange::Configure { .. }) { self.old_reactions() } else { BTreeMap::new() }
    }

    pub(crate) fn old_reactions(self) -> BTreeMap<u64, Option<OnFail>> {
        self.old_failures().map(|(_, _, call, on_fail)| (call, on_fail)).collect()
    }

    /// Returns the last failures that a later result has replaced, with their call number and `on-fail`.
    fn old_failures(self) -> impl Iterator<Item = (&'c NodeId, &'c ResourceId, u64, Option<OnFail>)> {
        let all = self.nodes.iter().flat_map(|(node, status)| status.resources.iter().map(move |it| (node, it)));
        all.filter_map(move |(node, (id, history))| {
            let failure = history.last_failure.as_ref().filter(|failure| !history.records.contains(failure))?;
            Some((node, id, failure.call, self.reported_options(id, &failure.report).on_fail))
        })
    }
}

impl Cib {
    /// Deletes the old failures whose `on-fail` changed to a lasting reaction.
    pub(crate) fn drop_old_failures(&mut self, before: &BTreeMap<u64, Option<OnFail>>) {
        if before.is_empty() {
            return;
        }
        let changed = self.cluster().old_failures().filter(|(_, _, call, on_fail)| {
            matches!(on_fail, Some(OnFail::Stop | OnFail::Standby | OnFail::Fence))
                && before.get(call).is_some_and(|old| old != on_fail)
        });
        let changed: Vec<_> = changed.map(|(node, id, ..)| (node.clone(), id.clone())).collect();
        for (node, id) in changed {
            if let Some(history) = self.status.nodes.get_mut(&node).and_then(|status| status.resources.get_mut(&id)) {
                history.last_failure = None;
            }
        }
    }
}
