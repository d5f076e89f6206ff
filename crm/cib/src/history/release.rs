//! End of an unmanaged period: of maintenance mode, of `managed = false`, or of a freeze by a missing ticket.
//!
//! In the meantime, people may have started and stopped services by hand. So a service that was stopped is probed
//! before it may start anywhere, and one that ran may be found stopped without counting as failed.
//!
//! People may also have moved a service to a node that is still in maintenance mode. So such nodes are probed again
//! after each event that may let the service start, and when the DC asks for it.
//!
//! If such a probe cannot run the agent, the state of the service is unknown; see [`super::unverified`].

use crate::{Activity, Cib, CibChange, Cluster, History, ProbeState};
use config::{NodeId, OperationName, Renames, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Decision of one member about unmanaged services. It depends on its clock, or on a request of its client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UnmanagedChange {
    /// Rules have other results now.
    Rules(UnmanagedByRules),
    /// Rules give these parameters now.
    Parameters(crate::ParameterDigests),
    /// These primitives have been dormant, so nodes in maintenance mode must probe them.
    Probe(BTreeSet<ResourceId>),
    /// These primitives are about to get another definition, so they must be probed with the present one.
    Redefine(BTreeSet<ResourceId>),
}

/// Parts of the cluster that are unmanaged only because a rule holds, or a ticket is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnmanagedByRules {
    /// Unmanaged primitives.
    pub resources: BTreeSet<ResourceId>,
    /// Nodes in maintenance mode.
    pub nodes: BTreeSet<NodeId>,
    /// Probes that rules prevent. Has only those for which a leaving node would wait.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unprobed: BTreeSet<(NodeId, ResourceId)>,
    /// Primitives that lack a ticket with the policy `freeze`, whether they run or not. An operator may take them all
    /// as unmanaged, so they are probed when they leave this set.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub without_ticket: BTreeSet<ResourceId>,
}

impl UnmanagedByRules {
    /// Returns `true` if no such rule holds.
    pub fn is_empty(&self) -> bool {
        *self == UnmanagedByRules::default()
    }
}

impl CibChange {
    /// Returns `true` if this change can begin or end an unmanaged period.
    pub(crate) fn can_change_managed(&self) -> bool {
        matches!(
            self,
            CibChange::Configure { .. } | CibChange::Override(_) | CibChange::Unmanaged(UnmanagedChange::Rules(_))
        )
    }
}

impl Cluster<'_> {
    /// Returns the services that are not managed, if `change` can end this.
    pub(crate) fn unmanaged_before(self, change: &CibChange) -> Vec<(NodeId, ResourceId)> {
        if change.can_change_managed() { self.unmanaged_services(|_| true) } else { Vec::new() }
    }

    /// Returns `true` if a service is managed on some node, and has fewer instances under the cluster's control than
    /// its limit.
    fn may_start(self, id: &ResourceId) -> bool {
        let mut managed = self.nodes.iter().filter(|(node, _)| !self.is_unmanaged(node, id)).peekable();
        let runs = |it: &History| it.activity() == Activity::Active && !it.released;
        let limit = if self.definitions.may_run_everywhere(id) { self.definitions.instance_limit(id) } else { Some(1) };
        managed.peek().is_some()
            && Some(managed.filter(|(_, it)| it.resources.get(id).is_some_and(runs)).count()) < limit
    }

    /// Returns `true` if a promotable service is managed on some node, and is not known to have its primaries. With
    /// `is_doubted`, this is known only of managed instances.
    fn may_promote(self, id: &ResourceId, is_doubted: bool) -> bool {
        let all = self.nodes.histories_of(id.base_name());
        let known = all.filter(|(node, id, it)| !(it.released || is_doubted && self.is_unmanaged(node, id)));
        self.definitions.promotable_clone(id).is_some()
            && self.nodes.keys().any(|node| !self.is_unmanaged(node, id))
            && known.filter(|(.., it)| it.is_promoted()).count() < self.definitions.promoted_max(id)
    }

    /// Returns `false` if all resources are certainly managed on this node.
    pub(crate) fn has_unmanaged(self, node: &NodeId) -> bool {
        !self.definitions.possibly_unmanaged().is_empty()
            || !self.by_rules.resources.is_empty()
            || self.manages_nothing(node)
    }

    /// Like [`Definitions::is_probed`](crate::Definitions::is_probed), with the reported results of rules.
    pub(crate) fn expects_probe(self, id: &ResourceId, node: &NodeId) -> bool {
        let is_prevented = |name| self.by_rules.unprobed.contains(&(node.clone(), name));
        self.definitions.is_probed(id, node) && !ResourceId::new(id.base_name()).is_ok_and(is_prevented)
    }

    /// Like [`Cluster::is_in_maintenance`], but also if a rule sets the mode.
    pub fn manages_nothing(self, node: &NodeId) -> bool {
        self.is_in_maintenance(node) || self.by_rules.nodes.contains(node)
    }

    /// Returns the instances on nodes in maintenance mode that people may have started or promoted, while other nodes
    /// may do the same. `None` selects all resources.
    pub fn doubted_instances(self, selected: Option<&ResourceId>) -> Vec<(NodeId, ResourceId)> {
        if self.config.properties.maintenance_mode {
            return Vec::new();
        }
        let nodes = self.nodes.online().filter(|(node, it)| !it.leaving && self.manages_nothing(node));
        nodes
            .flat_map(|(node, status)| status.resources.iter().map(move |(id, history)| (node, id, history)))
            .filter(|(_, id, history)| {
                selected.is_none_or(|it| it.base_name() == id.base_name()) && !history.is_promoted()
            })
            .filter(|(_, id, _)| self.definitions.resources.contains_key(id.base_name()))
            .filter(|(_, id, history)| {
                history.activity() != Activity::Active && self.may_start(id) || self.may_promote(id, selected.is_some())
            })
            .map(|(node, id, _)| (node.clone(), id.clone()))
            .collect()
    }

    /// Returns the services that are not managed, of those with the selected histories.
    pub fn unmanaged_services(self, is_selected: fn(&History) -> bool) -> Vec<(NodeId, ResourceId)> {
        let all = self
            .nodes
            .iter()
            .filter(|(node, _)| self.has_unmanaged(node))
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
        let name = id.base_name();
        let by_file = self.definitions.possibly_unmanaged().contains(name) && !self.is_managed(node, id);
        (by_file || self.by_rules.resources.contains(name) || self.manages_nothing(node))
            && self.definitions.resources.contains_key(name)
    }
}

impl Cib {
    /// Applies a decision. [`Cib::release`] must follow.
    pub(crate) fn change_unmanaged(&mut self, change: &UnmanagedChange) {
        match change {
            UnmanagedChange::Rules(results) => {
                let before = std::mem::replace(&mut self.status.by_rules, results.clone());
                for name in before.without_ticket.difference(&results.without_ticket) {
                    let stopped = self.select_instances(name, |it| it.activity() == Activity::Inactive);
                    stopped.iter().for_each(|(node, id)| self.probe_again(node, id));
                }
            }
            UnmanagedChange::Parameters(digests) => self.set_parameter_digests(digests),
            UnmanagedChange::Probe(names) => {
                for name in names {
                    self.update_bystanders(name);
                    self.probe_maintenance_nodes(Some(name));
                }
            }
            UnmanagedChange::Redefine(names) => names.iter().for_each(|it| self.probe_before_change(it)),
        }
    }

    /// Like [`Cib::release`], after a change of the cluster file. The services have their names of the earlier file.
    pub(crate) fn release_by_file(&mut self, unmanaged: &[(NodeId, ResourceId)], renames: &Renames) {
        let name =
            |old: &ResourceId| renames.get(old.base_name()).map_or_else(|| old.clone(), |new| old.with_base_name(new));
        let unmanaged: Vec<_> = unmanaged.iter().map(|(node, id)| (node.clone(), name(id))).collect();
        self.release(&unmanaged);
    }

    /// Prepares a preview after a release: services with an old definition get their results from `before`. Their
    /// probes are expected to find them so, and the last known state does not show that a restart is due.
    /// A roll-out knows this without results.
    pub fn assume_unchanged_by_hand(&mut self, before: &Cib) {
        for (node, id) in &before.cluster().unmanaged_services(History::may_run) {
            if self.history(node, id).is_some_and(|it| it.released && it.is_redefined && it.is_unconfirmed())
                && crate::roll_out_of(self, id).is_none()
                && let Some(known) = before.history(node, id)
            {
                self.existing_history(node, id).records.clone_from(&known.records);
            }
        }
    }

    /// Handles the end of the unmanaged period of those services that are managed now.
    pub fn release(&mut self, unmanaged: &[(NodeId, ResourceId)]) {
        for (node, id) in unmanaged {
            if self.cluster().is_unmanaged(node, id) {
                continue;
            }
            if self.config.resources.contains_key(id.base_name()) && self.config.nodes.contains_key(node) {
                self.mark_unverified(id, node, ProbeState::Due);
                self.notice_redefinition(node, id);
            }
            match self.status.nodes.get_mut(node).and_then(|status| status.resources.get_mut(id)) {
                Some(history) if history.activity() == Activity::Active => {
                    history.released = true;
                    // A monitor that runs reports only changes. A failed probe hides a change of parameters.
                    if history
                        .records
                        .iter()
                        .any(|it| it.report.interval.is_some() || it.report.is_probe() && it.is_failure())
                    {
                        self.probe_again(node, id);
                    }
                }
                _ => self.probe_again(node, id),
            }
        }
        if !unmanaged.is_empty() {
            self.probe_maintenance_nodes(None);
            for id in BTreeSet::from_iter(unmanaged.iter().map(|(_, id)| id)) {
                self.probe_released(id);
                self.settle_roles(id);
            }
        }
    }

    /// Has a service probed on a node, because people may have started, stopped or promoted it since its last result.
    /// A failed instance gets no probe, so its role becomes unknown.
    pub(crate) fn probe_again(&mut self, node: &NodeId, id: &ResourceId) {
        let Some(history) = self.status.nodes.get_mut(node).and_then(|it| it.resources.get_mut(id)) else { return };
        history
            .pending
            .values_mut()
            .for_each(|it| it.is_outdated = matches!(it.key.name, OperationName::Monitor | OperationName::Stop));
        history.has_unknown_role |= history.activity() == Activity::Doubtful;
        // The record of a live migration may be the only trace of the service.
        if history.activity() == Activity::Inactive && history.pending.is_empty() && !history.has_sent() {
            history.records.clear();
        } else if let Some(record) = history.last_known_record(id) {
            history.kept_since_ms = history.changed_ms();
            history.records = vec![record];
        }
    }

    /// Has nodes in maintenance mode probed for services that other nodes may start or promote; `None` selects all.
    /// The failover of a service that has run under the cluster's control does not wait for these nodes.
    pub(crate) fn probe_maintenance_nodes(&mut self, selected: Option<&ResourceId>) {
        for (node, id) in self.cluster().doubted_instances(selected) {
            self.probe_unmanaged(&node, &id);
        }
    }

    /// Like [`Cib::probe_again`] for a service that stays unmanaged. If the probe fails, a start needs a confirmation.
    pub(super) fn probe_unmanaged(&mut self, node: &NodeId, id: &ResourceId) {
        if self.probe_state(id, node) != Some(ProbeState::Confirmed) {
            self.mark_unverified(id, node, ProbeState::Due);
        }
        self.probe_again(node, id);
    }

    /// Has an unmanaged service probed where it has run so far, after a probe on another node has found it.
    pub(super) fn probe_former_places(&mut self, found_on: &NodeId, id: &ResourceId) {
        for (node, other) in self.select_instances(id, |it| it.activity() == Activity::Active) {
            let stays = self.online_incarnation(&node).is_some() && !self.status.nodes[&node].leaving;
            if stays && node != *found_on && other == *id && self.cluster().is_unmanaged(&node, id) {
                self.probe_again(&node, id);
            }
        }
    }
}
