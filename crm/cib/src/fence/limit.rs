//! Limit for fencing nodes because of failed resources (`fencing-limit`).
//!
//! A resource that cannot be stopped anywhere would get one node after the other fenced, with everything that runs
//! there. So each resource may cause only a limited number of fencings within a time window. After that it is blocked
//! on its node until an operator runs `cleanup`. Failures are kept while the node is fenced, and count again when it
//! returns. The limit does not apply to lost nodes.
//!
//! A node is also not fenced for a failed resource if the other nodes would lose quorum: they could not take over, and
//! would stop what still runs.

use crate::{Cluster, Definitions, FailureCount, Fencing, Nodes, OperationRecord};
use api::join_names;
use config::{NodeId, OnFail, OperationName, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of fencings to store per resource; `fencing-limit` is always lower.
const MAX_FENCINGS: usize = 128;

/// Node that was fenced because a resource failed there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FencedFor {
    /// Name of the node.
    pub node: NodeId,
    /// Time of the fencing request, milliseconds since 1970.
    pub wall_ms: u64,
    /// Description of the failure, as a sentence.
    pub reason: String,
    /// Failures of each instance on the node. They count again when the node returns.
    pub failures: BTreeMap<ResourceId, Vec<FailureCount>>,
}

/// Failed resource for which its node is not fenced.
#[derive(Clone, Copy, Debug)]
pub struct BlockedResource<'a> {
    /// Name of the resource or instance.
    pub resource: &'a ResourceId,
    /// Node on which it is blocked.
    pub node: &'a NodeId,
    /// Failure that would otherwise get the node fenced.
    pub failure: &'a OperationRecord,
    /// Earlier fencings for this resource, if they reached the limit; empty if the node is needed for quorum.
    pub fenced: &'a [FencedFor],
}

/// Fencings caused by failures of each resource, oldest first, until an operator runs `cleanup`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FencingCauses(pub BTreeMap<ResourceId, Vec<FencedFor>>);

impl FencingCauses {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records that fencing of a node was requested because of these resources.
    pub(crate) fn record(
        &mut self,
        nodes: &Nodes,
        node: &NodeId,
        resources: &BTreeSet<ResourceId>,
        reason: &str,
        wall_ms: u64,
    ) {
        for resource in resources {
            let failures = nodes.instances(resource, node).map(|(id, history)| (id.clone(), history.failures.clone()));
            let failures = failures.filter(|(_, counts)| !counts.is_empty()).collect();
            let fenced = FencedFor { node: node.clone(), wall_ms, reason: reason.to_owned(), failures };
            let list = self.0.entry(resource.clone()).or_default();
            list.push(fenced);
            let excess = list.len().saturating_sub(MAX_FENCINGS);
            list.drain(..excess);
        }
    }

    /// Restores the failures for which a node was fenced, when it returns in a new incarnation.
    pub(crate) fn restore_failures(&mut self, nodes: &mut Nodes, node: &NodeId) {
        let Some(status) = nodes.get_mut(node) else { return };
        for fenced in self.0.values().flatten().filter(|fenced| fenced.node == *node) {
            for (instance, failures) in &fenced.failures {
                status.resources.get_or_default(instance).failures.clone_from(failures);
            }
        }
    }

    /// Drops the failures of an instance that were stored with fencings of a node. The number of fencings stays the
    /// same.
    pub(crate) fn drop_stored_failures(&mut self, node: &NodeId, instance: &ResourceId) {
        let fenced = self.0.get_mut(instance.base_name()).into_iter().flatten();
        for fenced in fenced.filter(|fenced| fenced.node == *node) {
            fenced.failures.remove(instance);
        }
    }

    /// Deletes the fencings of these resources on a node after a cleanup, so that nodes may be fenced for them again.
    /// `None` stands for all resources or all nodes. Returns `true` if there were any.
    pub(crate) fn cleanup(&mut self, resources: Option<&[ResourceId]>, node: Option<&NodeId>) -> bool {
        let mut any = false;
        for (resource, fenced) in &mut self.0 {
            if resources.is_none_or(|resources| resources.contains(resource)) {
                let before = fenced.len();
                fenced.retain(|fenced| node.is_some_and(|node| *node != fenced.node));
                any |= fenced.len() != before;
            }
        }
        self.0.retain(|_, fenced| !fenced.is_empty());
        any
    }

    /// Adapts the entries to a new cluster file: a resource with a changed definition is tried again where it failed.
    pub(crate) fn update(&mut self, nodes: &mut Nodes, before: &Definitions, now: &Definitions) {
        let names: Vec<ResourceId> = self.0.keys().cloned().collect();
        for resource in names.iter().filter(|name| before.service(name.as_str()) != now.service(name.as_str())) {
            let fenced = self.0.get_mut(resource).into_iter().flatten();
            let recalled: Vec<(NodeId, ResourceId)> = fenced
                .flat_map(|it| std::mem::take(&mut it.failures).into_keys().map(|id| (it.node.clone(), id)))
                .collect();
            for (node, instance) in recalled {
                let status = nodes.get_mut(&node);
                let history = status.and_then(|status| status.resources.get_mut(&instance));
                // Failures since the node's return are kept: their record shows which definition failed.
                if let Some(history) = history.filter(|history| history.last_failure.is_none()) {
                    history.failures.clear();
                }
            }
        }
    }
}

impl Cluster<'_> {
    /// Returns `true` if this result is a failure for which the node must be fenced.
    fn requires_fencing(self, resource: &ResourceId, record: &OperationRecord) -> bool {
        let on_fail = || self.reported_options(resource, &record.report).on_fail;
        let by_default = record.report.name == OperationName::Stop && self.config.properties.fencing_enabled;
        record.is_failure() && on_fail().map_or(by_default, |on_fail| on_fail == OnFail::Fence)
    }
}

impl<'c> Fencing<'c> {
    /// Returns the earlier fencings that prevent another one for the failure of `resource` on `node`. Returns none
    /// below the limit, and while the node is being fenced. The time window ends at the last failure, so waiting does
    /// not lift the limit.
    #[must_use]
    pub(crate) fn fencings_over_limit(self, resource: &ResourceId, node: &NodeId) -> &'c [FencedFor] {
        let fenced = self.fenced_for.0.get(resource.base_name()).map_or(&[][..], Vec::as_slice);
        // Most resources never caused a fencing, and every plan calls this for all of them.
        if fenced.is_empty() {
            return &[];
        }
        let Some(failed) = self.cluster.nodes.last_failure_time(resource, node) else { return &[] };
        if self.status.open.values().any(|request| request.target == *node) {
            return &[];
        }
        let properties = &self.cluster.config.properties;
        let window = config::to_millis(properties.fencing_limit_window);
        // The entries are in the order of the ring: by time, except for clock differences between nodes.
        let old = fenced.iter().take_while(|it| it.wall_ms.saturating_add(window) <= failed).count();
        let counted = &fenced[old..];
        let limit = usize::try_from(properties.fencing_limit).unwrap_or(usize::MAX);
        if counted.len() >= limit { counted } else { &[] }
    }

    /// Returns `true` if the cluster would lose quorum without this node and those that are being fenced. Returns
    /// `false` if this node itself is already being fenced.
    #[must_use]
    pub(crate) fn needs_for_quorum(self, node: &NodeId) -> bool {
        let open = &self.status.open;
        let going = |name: &NodeId| name == node || open.values().any(|request| request.target == *name);
        let is_fenced = open.values().any(|request| request.target == *node);
        let stays = |name: &NodeId| self.cluster.nodes.online_incarnation(name).is_some() && !going(name);
        !is_fenced && !self.votes.roll().electorates().all(|chamber| chamber.can_continue(stays, true))
    }

    /// Returns `true` if the node is not fenced for a failure of this resource, because of the fencing limit
    /// ([`Fencing::fencings_over_limit`]) or quorum ([`Fencing::needs_for_quorum`]).
    #[must_use]
    pub fn is_spared(self, resource: &ResourceId, node: &NodeId) -> bool {
        // Every plan calls this for all resources, and most have not failed.
        let failed = || self.cluster.nodes.history(node, resource).is_some_and(|history| !history.failures.is_empty());
        !self.fencings_over_limit(resource, node).is_empty() || failed() && self.needs_for_quorum(node)
    }

    /// Returns the failed resources that are blocked on online nodes because of [`Fencing::is_spared`].
    #[must_use]
    pub fn blocked_by_limit(self) -> Vec<BlockedResource<'c>> {
        let all = self.cluster.nodes.online().flat_map(|(node, it)| it.resources.eventful().map(move |it| (node, it)));
        let failed = all.filter(|(_, (_, history))| !history.failures.is_empty());
        let blocked = failed.filter_map(|(node, (resource, history))| {
            let failure = history.records.iter().find(|record| self.cluster.requires_fencing(resource, record))?;
            let fenced = self.fencings_over_limit(resource, node);
            self.is_spared(resource, node).then_some(BlockedResource { resource, node, failure, fenced })
        });
        blocked.collect()
    }

    /// Returns `true` if a node may be fenced for failures of these resources. An empty set means that the node itself
    /// is the reason, which is always allowed.
    pub(crate) fn may_be_fenced_for(self, node: &NodeId, resources: &BTreeSet<ResourceId>) -> bool {
        let is_within_limit = |resource: &ResourceId| self.fencings_over_limit(resource, node).is_empty();
        resources.is_empty() || !self.needs_for_quorum(node) && resources.iter().any(is_within_limit)
    }
}

/// Explains why a resource is blocked, and which command unblocks it.
pub fn describe_blocked(blocked: &BlockedResource<'_>) -> String {
    let BlockedResource { resource, node, failure, fenced } = blocked;
    let report = &failure.report;
    let why = report.reason.clone().unwrap_or_else(|| report.outcome.to_string());
    let nodes: BTreeSet<&NodeId> = fenced.iter().map(|fenced| &fenced.node).collect();
    let name = resource.base_name();
    let spared = match nodes.len() {
        0 => format!("{node} is not fenced because the other nodes would lose quorum"),
        1 => format!("{} was fenced for this failure, and `fencing-limit` prevents further fencing", join_names(nodes)),
        _ => {
            format!("{} were fenced for this failure, and `fencing-limit` prevents further fencing", join_names(nodes))
        }
    };
    format!(
        "{resource} is blocked on {node}: its {} failed ({why}). {spared}. After fixing the cause, run: paceline \
         resource cleanup {name}",
        report.name.as_str()
    )
}

#[cfg(test)]
mod tests;
