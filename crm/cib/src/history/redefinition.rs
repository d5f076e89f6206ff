//! Changes of the agent or the parameters of a service that people may have started by hand.
//!
//! With the new definition, an agent may not recognize a copy that runs with the old one. So the service is probed
//! before the cluster file changes. Where that gives no answer, no later probe can: see [`ProbeState::Unverifiable`].
//! The same holds if a rule changes the parameters, because no probe can precede that.
//!
//! A change that ends the probes on a node, such as `discovery = "never"`, hides a copy in the same way. So does one
//! after which a [weak check](super::weak_check) is trusted.

use crate::{Activity, Cib, Definitions, History, LastProbes, NodeState, ProbeState};
use config::{Config, NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, Outcome};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Digests of the parameters with which unverified primitives are probed, by node; `None` where a rule prevents the
/// probe. Has only the primitives for which this depends on rules.
pub type ParameterDigests = BTreeMap<ResourceId, BTreeMap<NodeId, Option<String>>>;

impl Cib {
    /// Returns the primitives that must be probed before `next` replaces the cluster file. Those that it removes
    /// count too, because they may return with another definition.
    pub fn unverified_changes(&self, next: &Arc<Config>) -> BTreeSet<ResourceId> {
        let new = LazyCell::new(|| (Definitions::new(Arc::clone(next)), self.renamed_by(next)));
        let hides_copy = |name: &ResourceId, node: &NodeId| {
            let (file, later) = (&new.0, new.1.get(name).unwrap_or(name));
            !file.is_probed(later, node)
                || self.definitions.has_weak_check(name) && !file.has_weak_check(later)
                || file.may_skip_probe(later, node) && !self.definitions.may_skip_probe(name, node)
        };
        let is_changed = |name: &&ResourceId| {
            let nodes = self.unverified_nodes(name);
            !nodes.is_empty() && !self.config.has_same_service(next, name.as_str()) && !new.1.contains_key(*name)
                || nodes.iter().any(|node| hides_copy(name, node))
        };
        self.config.resources.keys().filter(is_changed).cloned().collect()
    }

    /// Returns `true` while a probe that must precede the change of a primitive has no result.
    pub fn awaits_probes_before_change(&self, name: &ResourceId) -> bool {
        self.nodes_to_probe(name).iter().any(|node| self.accepts_probes(node) && self.lacks_probe_result(name, node))
    }

    /// Has a primitive probed, except where it is known to run as the cluster file defines it.
    pub(super) fn probe_before_change(&mut self, name: &ResourceId) {
        let nodes = self.unverified_nodes(name);
        for (node, id) in self.select_instances(name, History::may_run).iter().filter(|it| nodes.contains(&it.0)) {
            self.notice_redefinition(node, id);
        }
        for (node, id) in self.select_instances(name, |it| !it.may_run() || it.is_redefined) {
            if nodes.contains(&node) && self.accepts_probes(&node) {
                self.probe_unmanaged(&node, &id);
                let history = self.existing_history(&node, &id);
                history.has_tentative_probe = history.lacks_probe_result();
            }
        }
    }

    /// Records what is unknown about the services that `next` changes. Must precede the change.
    pub(crate) fn mark_redefined(&mut self, next: &Arc<Config>) {
        for name in &self.unverified_changes(next) {
            for node in &self.nodes_to_probe(name) {
                // No probe can follow the change there.
                let becomes_arbiter = next.nodes.get(node).is_some_and(config::Node::is_vote_only);
                self.redefine(
                    name,
                    node,
                    self.may_hide_copy(name, node) || becomes_arbiter && self.trusts_probe(name, node),
                );
            }
            self.status.parameter_digests.remove(name);
        }
    }

    /// Records the parameters that the DC has computed. Where they differ, a rule has changed them.
    pub(super) fn set_parameter_digests(&mut self, now: &ParameterDigests) {
        for (name, nodes) in &std::mem::replace(&mut self.status.parameter_digests, now.clone()) {
            for node in &self.unverified_nodes(name) {
                let both = nodes.get(node).zip(now.get(name).and_then(|it| it.get(node)));
                if both.is_some_and(|(old, new)| old.is_some() && old != new) {
                    self.redefine(name, node, true);
                }
            }
        }
    }

    /// Handles a recorded result. After a failed roll-out, probes use the old definition, but people may have started
    /// the new one. Returns `true` if a probe with that is due now.
    pub(super) fn probe_rejected_definition(&mut self, node: &NodeId, report: &ActionReport) -> bool {
        let id = &report.resource;
        let has_failed = || crate::roll_out_of(self, id).is_some_and(|(_, it)| it.has_failed());
        if !(report.name == OperationName::Monitor
            && self.probe_state(id, node) >= Some(ProbeState::Due)
            && has_failed())
        {
            return false;
        }
        let history = self.existing_history(node, id);
        let is_due =
            report.is_probe() && !history.has_tentative_probe && report.strict_outcome() == Outcome::NotRunning;
        if is_due {
            history.has_tentative_probe = true;
            self.probe_again(node, id);
        } else if history.activity() == Activity::Doubtful || self.is_inconclusive(node, report) {
            self.mark_unverified(id, node, ProbeState::Unverifiable);
        }
        is_due
    }

    /// Sets [`History::is_redefined`] for a change that was made while the node was away, or the service was managed.
    pub(super) fn notice_redefinition(&mut self, node: &NodeId, id: &ResourceId) {
        let started = self.history(node, id).filter(|it| it.may_run()).and_then(History::running_definition);
        if started.is_some_and(|it| crate::file::takeover::is_outdated(self, id, it)) {
            self.existing_history(node, id).is_redefined = true;
        }
    }

    /// Returns `true` if a monitor has found a managed instance running with the definition that its roll-out keeps.
    /// So it was not restarted by hand, and needs no probe after its stop.
    pub(super) fn shows_old_definition(&self, node: &NodeId, report: &ActionReport) -> bool {
        let id = &report.resource;
        report.interval.is_some()
            && report.outcome.is_running()
            && crate::roll_out_of(self, id).is_some_and(|(_, it)| it.is_outdated(id, node))
            && !self.cluster().is_unmanaged(node, id)
    }

    fn redefine(&mut self, name: &ResourceId, node: &NodeId, may_hide_copy: bool) {
        if may_hide_copy {
            self.mark_unverified(name, node, ProbeState::Unverifiable);
            self.verify_complete_service(name);
        }
        for (on, id) in self.select_instances(name, |it| it.may_run() || !it.pending.is_empty()) {
            self.existing_history(&on, &id).is_redefined |= on == *node;
        }
    }

    /// Returns `true` if no result shows whether a service runs on a node as the cluster file defines it.
    fn may_hide_copy(&self, name: &ResourceId, node: &NodeId) -> bool {
        // A cleanup forgets the definition of a failed service that was never seen running.
        let hides =
            |(_, it): (_, &History)| (it.is_redefined || it.runs_since == 0) && it.activity() == Activity::Doubtful;
        match (self.probe_state(name, node), self.status.nodes[node].state) {
            (Some(ProbeState::Failed | ProbeState::FormerDue), _) => true,
            (Some(ProbeState::Confirmed), _) | (_, NodeState::Offline) => false,
            (_, NodeState::Unseen | NodeState::Lost { .. }) => true,
            _ => self.lacks_probe_result(name, node) || self.status.nodes.instances(name, node).any(hides),
        }
    }

    /// Returns the nodes on which people may have started a primitive: it is unmanaged there, or was not probed since.
    /// There are none if the cluster runs as many instances as it may.
    pub fn unverified_nodes(&self, name: &ResourceId) -> BTreeSet<NodeId> {
        let all = self.status.nodes.keys();
        let open = all.filter(|it| self.probe_state(name, it).is_some() || self.cluster().is_unmanaged(it, name));
        let is_complete =
            LazyCell::new(|| self.definitions.instance_limit(name).is_some() && self.runs_completely(name));
        open.filter(|it| !*is_complete && self.definitions.is_probed(name, it)).cloned().collect()
    }

    /// Like [`Cib::unverified_nodes`], without those on which a rule prevents the probe of a stopped service.
    pub(super) fn nodes_to_probe(&self, name: &ResourceId) -> BTreeSet<NodeId> {
        let (mut nodes, digests) = (self.unverified_nodes(name), self.status.parameter_digests.get(name));
        let may_run = |node: &NodeId| self.status.nodes.instances(name, node).any(|(_, it)| it.may_run());
        nodes.retain(|node| digests.and_then(|it| it.get(node)) != Some(&None) || may_run(node));
        nodes
    }

    /// Returns `true` if a probe before a change is all that excludes a copy on this node.
    pub(super) fn trusts_probe(&self, name: &ResourceId, node: &NodeId) -> bool {
        self.probe_state(name, node).is_none_or(|it| it == ProbeState::Due)
            && self.accepts_probes(node)
            && !self.may_hide_copy(name, node)
    }

    fn accepts_probes(&self, node: &NodeId) -> bool {
        self.online_incarnation(node).is_some() && self.status.nodes[node].last_probes != Some(LastProbes::Done)
    }
}

impl History {
    /// Returns the result to record for a failed tentative probe: the service was not found, and its agent does not
    /// work. The old release may be uninstalled, so the stop after a recorded failure would get the node fenced.
    pub(super) fn excuse_tentative_probe(&self, report: &ActionReport) -> Option<ActionReport> {
        let has_failed = super::record::is_failure(report) || report.outcome.is_agent_error();
        let is_tentative = self.has_tentative_probe && !self.may_run() || self.awaits_former_probe();
        (is_tentative && report.is_probe() && has_failed && report.outcome != Outcome::FailedPromoted)
            .then(|| ActionReport { outcome: Outcome::NotRunning, lacks_program: true, ..report.clone() })
    }
}
