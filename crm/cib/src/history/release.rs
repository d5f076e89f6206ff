//! End of an unmanaged period: of maintenance mode, or of `managed = false`.
//!
//! In the meantime, people may have started and stopped services by hand. So a service that was stopped is probed
//! before it may start anywhere, and one that ran may be found stopped without counting as failed.

use crate::{Activity, Cib, CibChange, Cluster, History};
use config::{NodeId, ResourceId};
use std::collections::BTreeSet;

impl Cluster<'_> {
    /// Returns the services that are not managed, if `change` can end this.
    pub(crate) fn unmanaged_before(self, change: &CibChange) -> Vec<(NodeId, ResourceId)> {
        if !matches!(change, CibChange::Configure { .. } | CibChange::Override(_)) {
            return Vec::new();
        }
        self.unmanaged_services(|_| true)
    }

    /// Returns the services that are not managed, of those with the selected histories.
    pub fn unmanaged_services(self, is_selected: fn(&History) -> bool) -> Vec<(NodeId, ResourceId)> {
        let has_some = |node| !self.definitions.possibly_unmanaged().is_empty() || self.is_in_maintenance(node);
        let all = self
            .nodes
            .iter()
            .filter(|(node, _)| has_some(node))
            .flat_map(|(node, status)| status.resources.iter().map(move |it| (node, it)));
        let unmanaged = all.filter(|(node, (id, history))| is_selected(history) && self.is_unmanaged(node, id));
        unmanaged.map(|(node, (id, _))| (node.clone(), id.clone())).collect()
    }

    /// Returns the instances that a cleanup of their resource declares to run as the cluster file says. The cleanup
    /// must name what is unmanaged: if that is only a node, then this node.
    pub(crate) fn adoptable_instances(self, on: Option<&NodeId>) -> BTreeSet<(NodeId, ResourceId)> {
        let is_named = |(node, id): &(NodeId, ResourceId)| match on {
            Some(on) => on == node,
            None => self.nodes.keys().all(|it| self.is_unmanaged(it, id)),
        };
        self.unmanaged_services(|it| it.activity() != Activity::Inactive).into_iter().filter(is_named).collect()
    }

    /// Returns `true` for a configured resource that the cluster does not manage on this node.
    pub fn is_unmanaged(self, node: &NodeId, id: &ResourceId) -> bool {
        (self.definitions.possibly_unmanaged().contains(id.base_name()) || self.is_in_maintenance(node))
            && self.definitions.resources.contains_key(id.base_name())
            && !self.is_managed(node, id)
    }
}

impl Cib {
    /// Handles the end of the unmanaged period of those services that are managed now.
    pub fn release(&mut self, unmanaged: &[(NodeId, ResourceId)]) {
        for (node, id) in unmanaged {
            if self.cluster().is_unmanaged(node, id) {
                continue;
            }
            let resources = self.status.nodes.get_mut(node).map(|status| &mut status.resources);
            let Some(history) = resources.and_then(|resources| resources.get_mut(id)) else { continue };
            match history.activity() {
                Activity::Active => history.released = true,
                // The record of a live migration may be the only trace of the service.
                Activity::Inactive if history.pending.is_empty() && !history.has_sent() => history.records.clear(),
                Activity::Inactive | Activity::Doubtful | Activity::Unknown => {}
            }
        }
    }
}
