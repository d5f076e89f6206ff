//! End of an unmanaged period: of maintenance mode, or of `managed = false`.
//!
//! In the meantime, people may have started and stopped services by hand. So a service that was stopped is probed
//! before it may start anywhere, and one that ran may be found stopped without counting as failed.
//!
//! People may also have moved a service to a node that is still in maintenance mode. So such nodes are probed again
//! after each event that may let the service start.
//!
//! If a probe cannot run the agent, the state of the service is unknown. It then does not start until an operator
//! confirms that it is stopped. This is not needed for a node that lacked the agent before, or if the service runs
//! under the cluster's control.

use crate::{Activity, Cib, CibChange, Cluster, History, ProbeState, Status};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, Outcome};
use std::collections::BTreeSet;
use std::sync::Arc;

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
            if history.activity() == Activity::Active {
                history.released = true;
            } else {
                self.probe_again(node, id);
            }
        }
        if !unmanaged.is_empty() {
            self.status.unverified.retain(|id, _| self.definitions.resources.contains_key(id.base_name()));
            self.probe_maintenance_nodes(None);
        }
    }

    /// Deletes the result that a service is stopped on a node, because people may have started it since.
    fn probe_again(&mut self, node: &NodeId, id: &ResourceId) {
        let Some(history) = self.status.nodes.get_mut(node).and_then(|it| it.resources.get_mut(id)) else { return };
        // The record of a live migration may be the only trace of the service.
        if history.activity() == Activity::Inactive && history.pending.is_empty() && !history.has_sent() {
            history.records.clear();
        }
        if !history.lacks_agent && !self.definitions.may_run_everywhere(id) {
            Arc::make_mut(self.status.unverified.entry(id.clone()).or_default())
                .entry(node.clone())
                .or_insert(ProbeState::Due);
        }
    }

    /// Has the nodes in maintenance mode probed for services that other nodes may start; `None` selects all services.
    /// The failover of a service that has run under the cluster's control does not wait for these nodes.
    pub(crate) fn probe_maintenance_nodes(&mut self, selected: Option<&ResourceId>) {
        let cluster = self.cluster();
        let may_start = |id: &ResourceId| {
            let mut managed = cluster.nodes.iter().filter(|(node, _)| !cluster.is_unmanaged(node, id)).peekable();
            let runs = |it: &History| it.activity() == Activity::Active && !it.released;
            managed.peek().is_some() && !managed.any(|(_, it)| it.resources.get(id).is_some_and(runs))
        };
        let nodes = cluster.nodes.online().filter(|(node, it)| !it.leaving && cluster.is_in_maintenance(node));
        let doubted: Vec<_> = nodes
            .flat_map(|(node, status)| status.resources.iter().map(move |(id, history)| (node, id, history)))
            .filter(|(_, id, history)| selected.is_none_or(|it| it == *id) && history.activity() != Activity::Active)
            .filter(|(_, id, _)| self.definitions.resources.contains_key(id.base_name()))
            .filter(|(_, id, _)| !self.definitions.may_run_everywhere(id) && may_start(id))
            .map(|(node, id, _)| (node.clone(), id.clone()))
            .collect();
        doubted.iter().for_each(|(node, id)| self.probe_again(node, id));
    }

    /// Updates [`Status::unverified`] and [`History::lacks_agent`] with a result.
    pub(crate) fn verify(&mut self, node: &NodeId, report: &ActionReport) {
        let id = &report.resource;
        let is_managed = !self.cluster().is_unmanaged(node, id);
        let cannot_run = report.is_probe() && report.strict_outcome().is_agent_error();
        let ran = |it: &History| it.activity() == Activity::Active || it.ran_when_last_known();
        if report.outcome == Outcome::NotRunning && self.history(node, id).is_some_and(ran) {
            self.probe_maintenance_nodes(Some(id));
        }
        if let Some(history) = self.status.nodes.get_mut(node).and_then(|status| status.resources.get_mut(id)) {
            history.lacks_agent = cannot_run && (is_managed || history.lacks_agent);
        }
        if is_managed && report.outcome.is_running() && report.name != OperationName::Stop {
            self.status.unverified.remove(id);
        } else if !cannot_run {
            self.status.mark_verified(id, node);
        } else if let Some(state) = self.status.unverified.get_mut(id).and_then(|it| Arc::make_mut(it).get_mut(node)) {
            *state = ProbeState::Failed;
            // A monitor reports only changes. So a probe must show whether the service still runs on another node.
            let others = self.status.nodes.iter_mut().filter(|(other, _)| *other != node);
            for history in others.filter_map(|(_, status)| status.resources.get_mut(id)) {
                if let Some(record) = history.last_known_record(id) {
                    history.records = vec![record];
                }
            }
        }
    }

    /// Returns a node on which people may have started a service, and whose probe could not run the agent.
    pub fn unverified_node(&self, id: &ResourceId) -> Option<&NodeId> {
        let failed = self.status.unverified.get(id)?.iter().filter(|(_, state)| **state == ProbeState::Failed);
        failed.map(|(node, _)| node).find(|node| self.config.nodes.contains_key(*node))
    }
}

impl Status {
    /// Records that a node is off, and so runs no service that people have started.
    pub(crate) fn mark_all_verified(&mut self, node: &NodeId) {
        self.unverified.retain(|_, nodes| {
            Arc::make_mut(nodes).remove(node);
            !nodes.is_empty()
        });
    }

    /// Records that the state of a service on a node is known. Returns `true` if it was not.
    pub(crate) fn mark_verified(&mut self, id: &ResourceId, node: &NodeId) -> bool {
        let Some(nodes) = self.unverified.get_mut(id) else { return false };
        let was_unknown = Arc::make_mut(nodes).remove(node).is_some();
        if nodes.is_empty() {
            self.unverified.remove(id);
        }
        was_unknown
    }
}
