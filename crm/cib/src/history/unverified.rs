//! Services that people may have started by hand.
//!
//! A resource becomes unverified on a node when it becomes unmanaged there. It stays so until the node is fenced, or
//! until it is managed again and then its agent has run there, or all its instances run under the cluster's control.
//!
//! If a probe cannot run the agent in the meantime, the service does not start until an operator confirms that it is
//! stopped there. The members store all this, so their restart changes nothing. A new resource inherits the entries of
//! removed ones, because it may be the same service.

use crate::{Activity, ChangeNews, Cib, CibChange, Definitions, Generation, History, ViewContext};
use api::RefusedChange;
use api::control::Refusal;
use api::risk::{Risk, RiskKind};
use config::{Config, NodeId, OperationName, Renames, ResourceId};
use resource_agents::ActionReport;
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Probes that must show whether people have started a service, by primitive and node.
pub type Unverified = BTreeMap<ResourceId, Arc<BTreeMap<NodeId, ProbeState>>>;

/// State of the probe that must show whether people have started a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProbeState {
    /// An operator has confirmed the stop on a node that stays in maintenance mode. Probes may fail there until the
    /// service has started.
    Confirmed,
    /// A probe must follow the unmanaged period.
    Due,
    /// Like `Unverifiable`, for a clone that has had its primaries since. Only the start on this node waits.
    UnverifiableReplica,
    /// The last probe could not run the agent or had a [weak check](super::weak_check), or the node has left
    /// without it.
    Failed,
    /// A probe with the [former definition](super::former_definition) is due.
    FormerDue,
    /// The definition has changed while the state was unknown. Only a probe that finds the service counts.
    Unverifiable,
}

impl Cib {
    /// Like [`Cib::describe_unverified`], if the unverified service forbids this operation of an instance everywhere,
    /// or on the given node.
    pub fn awaited_confirmation(
        &self,
        id: &ResourceId,
        operation: OperationName,
        on: Option<&NodeId>,
    ) -> Option<String> {
        // The scheduler orders a start after precautionary stops.
        let everywhere =
            self.failed_probes(id).find(|node| !self.needs_precautionary_stop(id, node)).filter(|_| match operation {
                OperationName::Start => self.definitions.instance_limit(id).is_some(),
                other => other == OperationName::Promote,
            });
        let here = on.filter(|node| {
            operation == OperationName::Start
                && (self.is_unverifiable(id, node) || self.probe_state(id, node) == Some(ProbeState::FormerDue))
        });
        everywhere.or(here).map(|node| self.describe_unverified_on(id, node))
    }

    /// Describes where people may have started a service that the cluster cannot check, with the remedy.
    pub fn describe_unverified(&self, id: &ResourceId) -> Option<String> {
        let nodes = self.status.unverified.get(id.base_name())?.iter().filter(|(_, state)| **state > ProbeState::Due);
        let (node, _) = nodes.min_by_key(|(node, _)| self.needs_precautionary_stop(id, node))?;
        Some(self.describe_unverified_on(id, node))
    }

    pub(super) fn is_unverifiable(&self, id: &ResourceId, node: &NodeId) -> bool {
        matches!(self.probe_state(id, node), Some(ProbeState::Unverifiable | ProbeState::UnverifiableReplica))
    }

    fn describe_unverified_on(&self, id: &ResourceId, node: &NodeId) -> String {
        if self.probe_state(id, node) == Some(ProbeState::FormerDue) && self.online_incarnation(node).is_some() {
            return format!("{id} is being probed on {node}, where it may run with its former definition");
        }
        let doubt = if self.is_unverifiable(id, node) {
            format!("was unmanaged on {node}, and a change since then can hide it from probes;")
        } else if self.history(node, id).is_some_and(|it| it.has_weak_check) {
            format!(
                "may have been started by hand on {node}, where only a successful stop excludes this (`tolerated-failures`);"
            )
        } else if self.online_incarnation(node).is_none() {
            format!("may have been started by hand on {node}, which is not online;")
        } else {
            format!("may have been started by hand on {node}, where it cannot be checked; repair its agent or")
        };
        let (name, first) = (id.base_name(), if self.is_managed_anywhere(id) { "" } else { "manage it and " });
        format!(
            "{id} {doubt} make sure that it is stopped there, then {first}run: paceline resource cleanup {name} \
             --on {node} --confirm-stopped"
        )
    }

    fn failed_probes(&self, id: &ResourceId) -> impl Iterator<Item = &NodeId> {
        let nodes = self.status.unverified.get(id.base_name()).into_iter().flat_map(|it| it.iter());
        nodes.filter(|(_, state)| **state >= ProbeState::Failed).map(|(node, _)| node)
    }

    /// Returns `true` if a probe on this node could not verify a service.
    pub(crate) fn has_failed_probe(&self, node: &NodeId) -> bool {
        self.status.unverified.values().any(|it| it.get(node) >= Some(&ProbeState::Failed))
    }

    /// Refuses a file that allows fewer instances or primaries while the cluster cannot tell how many there are.
    pub(crate) fn check_lower_limits(&self, config: &Arc<Config>) -> Result<(), RefusedChange> {
        let new = LazyCell::new(|| (Definitions::new(Arc::clone(config)), self.renamed_by(config)));
        for name in self.config.resources.keys() {
            let roles =
                self.definitions.promotable_clone(name).map(|_| self.select_instances(name, |it| it.has_unknown_role));
            let Some(node) = self.failed_probes(name).next().or(roles.iter().flatten().next().map(|it| &it.0)) else {
                continue;
            };
            let later = new.1.get(name).unwrap_or(name);
            if config.resources.contains_key(later) && self.lowers_limits(name, &new.0, later) {
                let what = format!("{name} cannot get fewer instances or primaries: its state on {node} is unknown");
                let hint = match self.probe_state(name, node) {
                    Some(ProbeState::Unverifiable) => format!(
                        "first manage it, make sure that it is stopped there, and run: paceline resource cleanup {name} \
                         --on {node} --confirm-stopped"
                    ),
                    Some(ProbeState::FormerDue) => "try again when its probe has ended: paceline wait".to_owned(),
                    _ if self.history(node, name).is_some_and(History::was_not_found) => {
                        "first manage it, or end maintenance mode; a stop then excludes a copy there".to_owned()
                    }
                    _ => format!("fence {node}, or repair its agent and run: paceline resource cleanup {name}"),
                };
                return Err(RefusedChange::new(Refusal::Invalid, what, Some(&hint)));
            }
        }
        Ok(())
    }

    /// Returns `true` if the `next` file, in which a resource is named `later`, allows it fewer instances or primaries.
    fn lowers_limits(&self, id: &ResourceId, next: &Definitions, later: &ResourceId) -> bool {
        let [before, after] = [(&self.definitions, id), (next, later)]
            .map(|(file, id)| (file.instance_limit(id).unwrap_or(usize::MAX), file.promoted_max(id)));
        after.0 < before.0 || after.1 < before.1
    }

    /// Has the unmanaged services probed that the `next` file removes, or whose limits it lowers. Returns them.
    pub(crate) fn probe_before_file(
        &mut self,
        next: &Arc<Config>,
        renames: &Renames,
    ) -> BTreeSet<(NodeId, ResourceId)> {
        let definitions = LazyCell::new(|| Definitions::new(Arc::clone(next)));
        let mut due = self.cluster().unmanaged_services(|it| it.activity() != Activity::Unknown || it.may_run());
        due.retain(|(node, id)| {
            self.config.resources.contains_key(id.base_name())
                && self.online_incarnation(node).is_some()
                && self.definitions.is_probed(id, node)
        });
        due.retain(|(node, id)| match renames.get(id.base_name()).unwrap_or(id) {
            later if next.resources.contains_key(later.base_name()) => self.lowers_limits(id, &definitions, later),
            _ => !self.history(node, id).is_some_and(History::may_run) && !self.runs_completely(id),
        });
        due.iter().for_each(|(node, id)| self.probe_unmanaged(node, id));
        due.into_iter().collect()
    }

    /// Returns the primitives that are not managed, with their nodes, if `change` can add some.
    pub(crate) fn unmanaged_places(&self, change: &CibChange) -> BTreeSet<(ResourceId, NodeId)> {
        let cluster = self.cluster();
        let nodes = self.config.nodes.keys().filter(|node| change.can_change_managed() && cluster.has_unmanaged(node));
        let all = nodes.flat_map(|node| self.config.resources.keys().map(move |name| (name, node)));
        all.filter(|(name, node)| cluster.is_unmanaged(node, name)).map(|it| (it.0.clone(), it.1.clone())).collect()
    }

    /// Marks what `change` has made unmanaged. `before` is the earlier result of [`Cib::unmanaged_places`].
    pub(crate) fn mark_unmanaged(&mut self, change: &CibChange, before: &BTreeSet<(ResourceId, NodeId)>) {
        let added = &self.unmanaged_places(change) - before;
        BTreeSet::from_iter(added.iter().map(|(name, _)| name)).into_iter().for_each(|it| self.update_bystanders(it));
        for (name, node) in &added {
            // The agent of a new resource may not be installed yet on a node in maintenance mode.
            let is_new =
                self.status.nodes.histories_of(name.as_str()).next().is_none() && self.is_managed_anywhere(name);
            if !is_new {
                self.mark_unverified(name, node, ProbeState::Due);
            }
        }
    }

    /// Raises the state of an instance's resource on a node, if the resource is probed there.
    pub(super) fn mark_unverified(&mut self, id: &ResourceId, node: &NodeId, state: ProbeState) {
        if self.definitions.is_probed(id, node) {
            self.raise_probe_state(id, node, state);
        }
    }

    pub(super) fn raise_probe_state(&mut self, id: &ResourceId, node: &NodeId, state: ProbeState) {
        if let Ok(name) = &ResourceId::new(id.base_name()) {
            let state = if self.is_unverifiable(name, node) { ProbeState::Unverifiable } else { state };
            self.set_probe_state(name, node, self.probe_state(name, node).max(Some(state)));
        }
    }

    /// Passes the entries of removed resources on to those that the cluster file `before` did not have. Failed probes
    /// are also kept for later files.
    pub(crate) fn inherit_unverified(&mut self, before: &Config, renames: &Renames) {
        let config = Arc::clone(&self.config);
        let is_new = |id: &&ResourceId| !before.resources.contains_key(*id) && !renames.values().any(|it| it == *id);
        let added = Vec::from_iter(config.resources.keys().filter(is_new));
        let mut inherited = BTreeSet::new();
        for (name, node, state) in self.unverified_entries() {
            let is_replaced = !config.resources.contains_key(&name) && !added.is_empty();
            if !config.nodes.contains_key(&node) || is_replaced && state < ProbeState::Failed {
                self.set_probe_state(&name, &node, None);
            }
            if added.contains(&&name) {
                self.probe_again(&node, &name);
            } else if is_replaced {
                let agent = before
                    .resources
                    .get(&name)
                    .filter(|_| state == ProbeState::Unverifiable && config.nodes.contains_key(&node));
                let heirs = added.iter().filter(|it| config.resources.get(**it) == agent);
                heirs.for_each(|it| self.mark_unverified(it, &node, state));
                let state = if state > ProbeState::Due { ProbeState::Failed } else { state };
                // A node that is online probes the new resource before it starts.
                inherited.insert((self.online_incarnation(&node).map_or(state, |_| ProbeState::Due), node));
            }
        }
        for (state, node) in inherited.iter().filter(|(_, node)| config.nodes.contains_key(node)) {
            added.iter().for_each(|name| self.mark_unverified(name, node, *state));
        }
    }

    /// Updates the entries of a resource after its history has got this result.
    pub(crate) fn verify(&mut self, node: &NodeId, report: &ActionReport) {
        let (id, is_inconclusive) = (&report.resource, self.is_inconclusive(node, report));
        let Ok(name) = &ResourceId::new(id.base_name()) else { return };
        let is_configured = self.config.resources.contains_key(name);
        let is_found = report.is_probe() && report.outcome.is_running();
        if self.probe_state(name, node) == Some(ProbeState::FormerDue) {
            if self.has_former_definition(name, node) {
                return;
            }
            self.raise_probe_state(name, node, ProbeState::Unverifiable);
        }
        if !is_inconclusive && is_configured && (is_found || !self.is_unverifiable(name, node)) {
            self.mark_verified(name, node);
        } else if is_found && self.is_unverifiable(name, node) {
            self.set_probe_state(name, node, Some(ProbeState::Due));
        } else if is_inconclusive && report.is_probe() && self.probe_state(name, node) >= Some(ProbeState::Due) {
            if !self.is_unverifiable(name, node) {
                // A removed resource may return with another definition.
                let state = if is_configured { ProbeState::Failed } else { ProbeState::Unverifiable };
                self.set_probe_state(name, node, Some(state));
            }
            self.probe_released(name);
        }
        self.settle_roles(name);
        self.verify_complete_service(name);
    }

    /// Ends the doubts about a service if it [runs completely](Cib::runs_completely).
    pub(super) fn verify_complete_service(&mut self, name: &ResourceId) {
        let is_complete = || self.config.resources.contains_key(name) && self.runs_completely(name);
        let Some(nodes) = self.status.unverified.get(name).filter(|_| is_complete()).cloned() else { return };
        for (node, _) in nodes.iter().filter(|(_, state)| **state != ProbeState::FormerDue) {
            if self.is_unverifiable(name, node) && self.definitions.instance_limit(name).is_none() {
                self.set_probe_state(name, node, Some(ProbeState::UnverifiableReplica));
            } else if !self.may_have_surplus(name, node) {
                self.mark_verified(name, node);
            }
        }
        self.update_bystanders(name);
    }

    /// Returns `true` if a service ran when it became managed again, and a result must still confirm this.
    pub fn is_being_verified(&self, id: &ResourceId) -> bool {
        self.status
            .nodes
            .histories_of(id.base_name())
            .any(|(_, _, it)| it.released && it.activity() == Activity::Active)
    }

    /// Has a service probed where it ran while it was unmanaged, if it has roles or cannot be verified on another node.
    /// A monitor may run too late, and reports only changes.
    pub(crate) fn probe_released(&mut self, id: &ResourceId) {
        if self.failed_probes(id).next().is_some() || self.definitions.promotable_clone(id).is_some() {
            for (node, id) in self.select_instances(id, |it| it.released && it.activity() == Activity::Active) {
                self.probe_again(&node, &id);
            }
        }
    }

    /// Resets [`History::has_unknown_role`] if the cluster has its primaries, so that their failover does not wait.
    pub(crate) fn settle_roles(&mut self, id: &ResourceId) {
        if self.definitions.promotable_clone(id).is_some() && self.has_primaries(id) {
            for (node, id) in self.select_instances(id, |it| it.has_unknown_role) {
                self.existing_history(&node, &id).has_unknown_role = false;
            }
        }
    }

    pub(super) fn select_instances(
        &self,
        id: &ResourceId,
        is_selected: fn(&History) -> bool,
    ) -> Vec<(NodeId, ResourceId)> {
        let all = self.status.nodes.histories_of(id.base_name());
        all.filter(|(.., it)| is_selected(it)).map(|(node, id, _)| (node.clone(), id.clone())).collect()
    }

    /// Returns a history that is known to exist.
    pub(super) fn existing_history(&mut self, node: &NodeId, id: &ResourceId) -> &mut History {
        self.status.nodes.get_mut(node).expect("the node has a history").resources.get_or_default(id)
    }

    /// Returns `true` if a primitive, or one of its instances, waits for a probe on a node.
    pub(super) fn lacks_probe_result(&self, name: &ResourceId, node: &NodeId) -> bool {
        self.status.nodes.instances(name, node).map(|(_, it)| it.lacks_probe_result()).max() != Some(false)
    }

    /// Returns the instances that run under the cluster's control.
    fn controlled_instances(&self, name: &ResourceId) -> impl Iterator<Item = &History> {
        let managed =
            self.status.nodes.histories_of(name.base_name()).filter(|it| !self.cluster().is_unmanaged(it.0, it.1));
        managed
            .map(|it| it.2)
            .filter(|it| it.last_record().is_some_and(|last| !last.is_failure()))
            .filter(|it| it.activity() == Activity::Active && !it.released && !it.is_unconfirmed())
    }

    /// Returns `true` if `promoted-max` instances are promoted under the cluster's control.
    fn has_primaries(&self, name: &ResourceId) -> bool {
        self.controlled_instances(name).filter(|it| it.is_promoted()).count() >= self.definitions.promoted_max(name)
    }

    /// Returns `true` if all instances that may run or be promoted do so under the cluster's control.
    pub(super) fn runs_completely(&self, name: &ResourceId) -> bool {
        let (limit, is_promotable) =
            (self.definitions.instance_limit(name), self.definitions.promotable_clone(name).is_some());
        // A later cluster file can give a plain clone a limit.
        limit.map_or(is_promotable, |limit| self.controlled_instances(name).count() >= limit)
            && (!is_promotable || self.has_primaries(name))
    }

    /// Records that the state of a service on a node is known now. While it is unmanaged, people can change it again.
    pub(super) fn mark_verified(&mut self, name: &ResourceId, node: &NodeId) {
        self.set_probe_state(name, node, self.cluster().is_unmanaged(node, name).then_some(ProbeState::Due));
    }

    /// Records that a node is off, and so runs no service that people have started. If it returns unmanaged, its
    /// first probes may fail.
    pub(crate) fn mark_node_verified(&mut self, node: &NodeId) {
        for (name, ..) in self.unverified_entries().iter().filter(|(_, on, _)| on == node) {
            self.set_probe_state(name, node, None);
        }
    }

    /// Refuses a confirmation that would have no effect.
    pub(super) fn check_confirmation(&self, resource: &ResourceId, node: &NodeId) -> Result<(), RefusedChange> {
        let mut waiting = self.definitions.primitives(resource);
        waiting.retain(|it| {
            self.probe_state(it, node) > Some(ProbeState::Due) || !self.missing_stops(it, node).is_empty()
        });
        let (what, hint) = if waiting.is_empty() {
            (format!("{resource} waits for no confirmation on {node}"), "to see what it needs: paceline status")
        } else if !waiting.iter().any(|it| self.accepts_confirmation(it)) {
            (
                format!("{resource} is unmanaged, so it may still be started by hand"),
                "first manage it, or end maintenance mode",
            )
        } else {
            return Ok(());
        };
        Err(RefusedChange::new(Refusal::Invalid, what, Some(hint)))
    }

    /// Records an operator's confirmation that the selected services are stopped on a node.
    pub(super) fn confirm_stopped(&mut self, node: &NodeId, is_selected: impl Fn(&ResourceId) -> bool) {
        for (name, on, state) in &self.unverified_entries() {
            if on == node && *state > ProbeState::Due && is_selected(name) && self.accepts_confirmation(name) {
                let stays = self.config.resources.contains_key(name) && self.cluster().is_unmanaged(node, name);
                self.set_probe_state(name, node, stays.then_some(ProbeState::Confirmed));
            }
        }
    }

    fn accepts_confirmation(&self, name: &ResourceId) -> bool {
        !self.config.resources.contains_key(name) || self.is_managed_anywhere(name)
    }

    /// Returns the risks of deleted resources that may still run, although no result shows it.
    pub fn unverified_risks(&self) -> impl Iterator<Item = Risk> {
        let deleted = self.status.unverified.iter().filter(|(name, _)| !self.config.resources.contains_key(*name));
        deleted.filter_map(|(name, nodes)| {
            let (node, _) = nodes.iter().find(|(_, state)| **state > ProbeState::Due)?;
            let text = format!(
                "{name} is no longer in the cluster file, but may still run on {node}, where it was unmanaged and could \
                 not be checked. Make sure that it is stopped there, then run"
            );
            let remedy = format!("paceline resource cleanup {name} --on {node} --confirm-stopped");
            Some(Risk::new(RiskKind::Removed, name, text).with_remedy(remedy))
        })
    }

    /// Stores the entries after a change, before which the version was `before`. Probes that have worked need no
    /// version of their own: a restart repeats them.
    pub(crate) fn store_unverified(&mut self, news: &ChangeNews, before: Generation, context: ViewContext) {
        let (now, stored) = (&self.status.unverified, &self.durable.unverified);
        let is_outdated = |name: &str| {
            let mut nodes = [now, stored].into_iter().filter_map(|all| all.get(name)).flat_map(|it| it.keys());
            nodes.any(|node| match [now, stored].map(|all| all.get(name)?.get(node)) {
                [None, Some(ProbeState::Due)] => false,
                [now, stored] => now != stored,
            })
        };
        let needs_version = match news {
            ChangeNews::Unmanaged(_) if self.status.parameter_digests != self.durable.parameter_digests => true,
            _ if now.is_empty() => !stored.is_empty(),
            ChangeNews::Recorded { report, .. } => is_outdated(report.resource.base_name()),
            ChangeNews::Remote { turns, .. } if turns.is_empty() => false,
            ChangeNews::Cleaned { .. }
            | ChangeNews::Fenced { .. }
            | ChangeNews::Remote { .. }
            | ChangeNews::Unmanaged(_) => now.keys().chain(stored.keys()).any(|it| is_outdated(it.as_str())),
            _ => false,
        };
        if self.durable.generation != before {
            self.durable.unverified.clone_from(&self.status.unverified);
            self.durable.parameter_digests.clone_from(&self.status.parameter_digests);
        } else if needs_version && context.quorate {
            self.create_version(context);
        }
    }

    fn is_managed_anywhere(&self, name: &ResourceId) -> bool {
        self.config.nodes.keys().any(|node| self.cluster().is_managed(node, name))
    }

    fn unverified_entries(&self) -> Vec<(ResourceId, NodeId, ProbeState)> {
        let all = self.status.unverified.iter();
        all.flat_map(|(name, nodes)| nodes.iter().map(|(node, state)| (name.clone(), node.clone(), *state))).collect()
    }

    /// Returns the entry of an instance's resource for a node.
    pub fn probe_state(&self, id: &ResourceId, node: &NodeId) -> Option<ProbeState> {
        self.status.unverified.get(id.base_name())?.get(node).copied()
    }

    fn set_probe_state(&mut self, name: &ResourceId, node: &NodeId, state: Option<ProbeState>) {
        if self.probe_state(name, node) == state {
            return;
        }
        let nodes = Arc::make_mut(self.status.unverified.entry(name.clone()).or_default());
        match state {
            Some(state) => nodes.insert(node.clone(), state),
            None => nodes.remove(node),
        };
        if nodes.is_empty() {
            self.status.unverified.remove(name);
        }
    }
}
