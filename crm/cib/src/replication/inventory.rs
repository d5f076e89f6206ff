//! Inventory of the remote nodes after forced quorum or a restore. They have kept the services of a newer cluster file,
//! with names and on nodes that the present file may not probe for. So each of them lists its services, and nothing
//! starts until those that the file does not define have stopped.
//!
//! The same applies if the members lose their status while a service has not stopped with its old definition, because
//! another resource may have that now. The cluster takes such a list at no other time.

use crate::{Cib, Cluster, Definition, Definitions, NodeState, ViewContext};
use config::{NodeId, ResourceId};
use std::cell::LazyCell;
use std::sync::Arc;

/// Maximum number of unknown services that are taken from one list. The node lists again when they have stopped.
const MAX_UNKNOWN: usize = 32;

impl<'c> Cluster<'c> {
    /// Returns the services that may run on a node, and that no cluster file defines.
    pub fn unknown_services(self, node: &NodeId) -> impl Iterator<Item = &'c ResourceId> + use<'c> {
        let running = self.nodes.get(node).into_iter().flat_map(|it| &it.resources).filter(|(_, it)| it.may_run());
        running.map(|(id, _)| id).filter(move |id| !self.definitions.resources.contains_key(id.base_name()))
    }

    /// Returns the services that may run on remote nodes, and had another definition `before`.
    pub(crate) fn redefined_services(self, before: &Definitions) -> Vec<(NodeId, ResourceId)> {
        let known = self.remote_nodes().flat_map(|node| self.nodes[node].resources.iter().map(move |it| (node, it)));
        let now = LazyCell::new(|| Definitions::new(Arc::clone(self.config)));
        let is_changed = |name: &str| before.service(name) != now.service(name);
        let changed = known.filter(|(_, (id, it))| it.may_run() && is_changed(id.base_name()));
        changed.map(|(node, (id, _))| (node.clone(), id.clone())).collect()
    }

    /// Returns `true` if the cluster waits for the inventory of this node, or for its fencing.
    pub fn awaits_inventory(self, node: &NodeId) -> bool {
        self.nodes.get(node).is_some_and(|status| match status.state {
            NodeState::Online { .. } => true,
            NodeState::Lost { .. } => self.config.properties.fencing_enabled,
            NodeState::Unseen => self.fences_unseen_nodes(),
            NodeState::Offline => false,
        })
    }
}

/// Requires a probe of a listed service, with the definition that started it. Returns `true` if it must stop.
pub(crate) fn add(
    cib: &mut Cib,
    node: &NodeId,
    service: &ResourceId,
    started: Option<&Definition>,
    view: ViewContext,
) -> bool {
    let mut resource = cib.durable.service_names.resource_of(service);
    let is_renamed = cib.durable.service_names.service_of(&resource) != *service;
    let is_unknown = is_renamed || !cib.definitions.resources.contains_key(resource.base_name());
    let is_full = cib.cluster().unknown_services(node).count() >= MAX_UNKNOWN;
    let limit = cib.definitions.instance_limit(&resource).unwrap_or_default().saturating_add(MAX_UNKNOWN);
    if is_unknown && is_full
        || cib.status.nodes.instances(&crate::incident::base_resource(&resource), node).count() > limit
    {
        return false;
    }
    if is_renamed {
        resource = cib.durable.service_names.add_alias(service, &cib.definitions.resources.keys().collect());
        cib.create_version(view);
    }
    let Some(status) = cib.status.nodes.get_mut(node) else { return false };
    let history = status.resources.get_or_default(&resource);
    if !history.may_run() {
        history.reset_for_probe(cib.status.calls.max(1));
    }
    history.started = started.cloned();
    is_unknown
}
