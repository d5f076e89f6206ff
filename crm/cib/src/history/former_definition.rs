//! Probes with a definition that the cluster file no longer has. They exclude a copy that still runs with it:
//!
//! - After a [change](super::redefinition), because people can start a service between its probe and that change.
//! - After a monitor with that definition has found the service stopped.
//! - After an operator has declared that a service runs with the new definition, if it is not found so.
//!
//! Meanwhile, the state is [`ProbeState::FormerDue`]. Only the history has the definition, so the service becomes
//! unverifiable if a restart loses it.

use crate::{Activity, Cib, Definition, History, ProbeState};
use config::{Config, NodeId, Renames, ResourceId};
use resource_agents::{ActionReport, LastSeen};
use std::sync::Arc;

/// Instance that must be probed again after a change of the cluster file.
pub(crate) struct DueProbe {
    node: NodeId,
    id: ResourceId,
    /// Definition in the replaced file; `None` if the last probe had an even older one.
    definition: Option<Definition>,
}

impl Cib {
    /// Returns the probes that must follow if `next` replaces the cluster file.
    pub(crate) fn probes_after_change(&self, next: &Arc<Config>) -> Vec<DueProbe> {
        let mut due = Vec::new();
        for name in &self.unverified_changes(next) {
            for node in self.nodes_to_probe(name).iter().filter(|it| self.trusts_probe(name, it)) {
                for (id, it) in
                    self.status.nodes.instances(name, node).filter(|(_, it)| !it.may_run() || it.is_redefined)
                {
                    let is_current =
                        |last: &Definition| !it.may_run() && !crate::file::takeover::is_outdated(self, id, last);
                    due.push(DueProbe {
                        node: node.clone(),
                        id: id.clone(),
                        definition: it.started.clone().filter(is_current),
                    });
                }
            }
        }
        due
    }

    /// Requires the result of [`Cib::probes_after_change`].
    pub(crate) fn probe_after_change(&mut self, due: Vec<DueProbe>, renames: &Renames) {
        for DueProbe { node, id, definition } in due {
            let id = renames.get(id.base_name()).map_or_else(|| id.clone(), |new| id.with_base_name(new));
            let is_worker = self.config.nodes.get(&node).is_some_and(|it| !it.is_vote_only());
            // A removed resource keeps its definition, and is probed with it anyway.
            let is_removed = !self.config.resources.contains_key(id.base_name()) || self.is_stopping(&id);
            if !is_worker || is_removed && definition.is_some() {
                continue;
            }
            let state = if definition.is_some() { ProbeState::FormerDue } else { ProbeState::Unverifiable };
            self.raise_probe_state(&id, &node, state);
            self.probe_again(&node, &id);
            if let Some(former) = definition {
                self.probe_former_definition(&node, &id, Box::new(former));
            }
        }
    }

    /// Forgets with which definition an unmanaged instance was started: an operator declares that it runs as the
    /// cluster file says.
    pub(super) fn adopt(&mut self, node: &NodeId, id: &ResourceId) {
        let agent = self.definitions.resources.get(id.base_name()).cloned();
        self.notice_redefinition(node, id);
        let was_unverifiable = self.is_unverifiable(id, node);
        let history = self.existing_history(node, id);
        // Only the daemon can start a changed program or container.
        let is_adoptable = |it: &mut Definition| !it.agent.is_inline() || agent.as_ref() == Some(&it.agent);
        // The result of a pending probe needs the definition that it has used.
        let awaits_probe =
            history.awaits_former_probe() || history.pending.values().any(|it| it.key.interval.is_none());
        if !awaits_probe
            && let Some(former) = history.started.take_if(is_adoptable)
            && std::mem::take(&mut history.is_redefined)
        {
            history.pending.values_mut().for_each(|it| it.is_outdated = true);
            if !was_unverifiable {
                history.former_definition = Some(Box::new(former));
            }
            self.mark_unverified(id, node, ProbeState::FormerDue);
        }
    }

    /// Handles a recorded probe. Returns `true` if one with the former definition is due now.
    pub(super) fn check_former_definition(&mut self, node: &NodeId, report: &ActionReport) -> bool {
        let id = &report.resource;
        let history = self.existing_history(node, id);
        let Some(former) = history.former_definition.take() else { return false };
        let activity = history.activity();
        if activity == Activity::Inactive && history.started.as_ref() != Some(&former) {
            self.probe_former_definition(node, id, former);
            return true;
        }
        // A probe with the new definition follows, but its release may not be installed yet.
        let is_tentative = activity == Activity::Inactive && self.cluster().is_unmanaged(node, id);
        self.existing_history(node, id).has_tentative_probe |= is_tentative;
        if let (Some(ProbeState::FormerDue), Ok(name)) = (self.probe_state(id, node), &ResourceId::new(id.base_name()))
        {
            if activity == Activity::Doubtful || self.is_inconclusive(node, report) {
                self.raise_probe_state(id, node, ProbeState::Unverifiable);
            } else if !self.has_former_definition(name, node) {
                self.mark_verified(name, node);
            }
        }
        false
    }

    /// Handles a recorded monitor of a service that has run with its former definition. If this has ended, a probe must
    /// confirm it: the monitor may have looked before the change, during a restart by hand. Returns `true` then.
    pub(super) fn doubt_former_monitor(&mut self, node: &NodeId, id: &ResourceId) -> bool {
        let ended = self.history(node, id).filter(|it| it.activity() == Activity::Inactive);
        let former = ended.filter(|_| self.cluster().is_unmanaged(node, id)).and_then(|it| it.started.clone());
        let Some(former) = former else { return false };
        // The old release may be uninstalled by now. A failure of the probe then needs a confirmation, not a stop.
        self.existing_history(node, id).last_seen = LastSeen::Stopped;
        self.raise_probe_state(id, node, ProbeState::FormerDue);
        self.probe_former_definition(node, id, Box::new(former));
        true
    }

    /// Returns `true` if an instance of a primitive has a [`History::former_definition`] on this node.
    pub(super) fn has_former_definition(&self, name: &ResourceId, node: &NodeId) -> bool {
        self.status.nodes.instances(name, node).any(|(_, it)| it.former_definition.is_some())
    }

    fn probe_former_definition(&mut self, node: &NodeId, id: &ResourceId, former: Box<Definition>) {
        let since = self.status.calls;
        let history = self.existing_history(node, id);
        (history.started, history.runs_since) = (Some(Definition::clone(&former)), since);
        (history.former_definition, history.is_redefined) = (Some(former), true);
        history.records.clear();
    }
}

impl History {
    /// Returns `true` if the service was not found, and a probe with its former definition must confirm this.
    #[must_use]
    pub fn awaits_former_probe(&self) -> bool {
        self.former_definition.as_deref().is_some_and(|it| self.started.as_ref() == Some(it))
            && self.last_seen.is_stopped()
    }
}
