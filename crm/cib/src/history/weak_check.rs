//! [Unverified](super::unverified) services whose `check` [can fail while they run](History::has_weak_check).
//!
//! A probe that does not find such a service proves nothing, so it counts as failed. If no other node runs the service,
//! a precautionary stop ends the doubt. Where the cluster may not run one, or it fails, an operator must confirm.

use crate::{Activity, Cib, History, OperationRecord, ProbeState};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, LastSeen, Outcome};

impl Cib {
    /// Returns `true` if this result does not exclude a copy that people have started: the agent cannot run, or
    /// its check is weak.
    pub(super) fn is_inconclusive(&self, node: &NodeId, report: &ActionReport) -> bool {
        report.strict_outcome().is_agent_error()
            || (report.name, report.outcome) == (OperationName::Monitor, Outcome::NotRunning)
                && self.probe_state(&report.resource, node).is_some()
                && self.history(node, &report.resource).is_some_and(|it| it.has_weak_check && !it.is_bystander)
    }

    /// Returns `true` if a precautionary stop is due. That of a single service waits until no other node has a copy
    /// that stays: `stop` may disturb it, for example if it detaches an address. With `multiple-active = "block"`,
    /// the scheduler would block the service instead.
    pub fn needs_precautionary_stop(&self, id: &ResourceId, node: &NodeId) -> bool {
        let has_agent = |it: &OperationRecord| it.report.strict_outcome() == Outcome::NotRunning;
        let can_stop = |node| self.online_incarnation(node).is_some() && !self.cluster().is_unmanaged(node, id);
        let stays =
            |(node, _, it): (_, _, &History)| it.may_run() && !(it.activity() == Activity::Doubtful && can_stop(node));
        self.probe_state(id, node) == Some(ProbeState::Failed)
            && self.history(node, id).is_some_and(|it| it.was_not_found() && it.records.iter().all(has_agent))
            && self.config.resources.contains_key(id)
            && can_stop(node)
            && !self.status.nodes[node].leaving
            && (self.definitions.may_run_everywhere(id)
                || !self.definitions.may_block_copies(id)
                    && !self.awaits_probes_before_change(id)
                    && !self.status.nodes.histories_of(id.as_str()).any(stays))
    }

    /// Returns `true` if a clone that runs completely may have a surplus instance on this node, which a stop will end.
    pub(super) fn may_have_surplus(&self, name: &ResourceId, node: &NodeId) -> bool {
        let awaits_probe = |it: &History| it.has_weak_check && it.activity() == Activity::Unknown;
        self.definitions.may_run_everywhere(name)
            && (self.needs_precautionary_stop(name, node)
                || self.probe_state(name, node) == Some(ProbeState::Due)
                    && self.history(node, name).is_some_and(awaits_probe))
    }

    /// Sets [`History::is_bystander`]: on the unmanaged nodes if a service runs completely, and otherwise on none.
    pub(super) fn update_bystanders(&mut self, name: &ResourceId) {
        for (node, id) in self.select_instances(name, |it| it.has_weak_check || it.is_bystander) {
            let is_bystander = self.cluster().is_unmanaged(&node, name) && self.runs_completely(name);
            self.existing_history(&node, &id).is_bystander = is_bystander;
        }
    }

    /// Returns the instances whose end only a stop shows, if none follows: they are removed and unmanaged, or
    /// blocked, as with `multiple-active = "block"`. No probe can end this state, so an operator can confirm the stop.
    pub(super) fn missing_stops(&self, name: &ResourceId, node: &NodeId) -> Vec<ResourceId> {
        let is_abandoned = self.is_stopping(name) && self.cluster().is_unmanaged(node, name);
        let is_blocked = |it: &History| {
            it.has_weak_check
                && it.activity() == Activity::Doubtful
                && it.pending.is_empty()
                && it.last_record().is_some_and(|last| last.report.name == OperationName::Monitor)
                && self.online_incarnation(node).is_some()
        };
        let known = self.status.nodes.instances(name, node).filter(|(_, it)| !it.records.is_empty());
        known
            .filter(|(_, it)| is_abandoned && it.last_seen.needs_stop() || is_blocked(it))
            .map(|(id, _)| id.clone())
            .collect()
    }

    /// Handles a failure. Returns `true` if it is that of a precautionary stop, which is not recorded: this would get
    /// all nodes fenced on which `stop` needs a running service. It is repeated only after the next probe.
    pub(super) fn excuse_precautionary_stop(&mut self, node: &NodeId, report: &ActionReport) -> bool {
        let is_excused = report.name == OperationName::Stop
            && self.history(node, &report.resource).is_some_and(History::was_not_found);
        if is_excused {
            let history = self.existing_history(node, &report.resource);
            history.pending.retain(|order, _| Some(*order) != report.order);
            history.records.retain(|it| it.report.is_probe());
            history.records.iter_mut().for_each(|it| it.report.lacks_program = true);
            self.verify_complete_service(&report.resource);
        }
        is_excused
    }
}

impl History {
    /// Returns `true` if the last results are those of a weak check that has found nothing, as expected.
    pub(super) fn was_not_found(&self) -> bool {
        self.has_weak_check
            && self.activity() == Activity::Inactive
            && self.last_seen == LastSeen::Stopped
            && self.records.iter().all(|it| it.report.name == OperationName::Monitor && !it.is_failure())
    }
}
