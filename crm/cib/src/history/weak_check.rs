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
                && self.history(node, &report.resource).is_some_and(|it| it.has_weak_check)
                && self.definitions.instance_limit(&report.resource).is_some()
    }

    /// Returns the precautionary stops that are due. They wait for all probes: a `stop` may disturb a copy on another
    /// node, for example if it detaches an address.
    pub fn precautionary_stops(&self) -> impl Iterator<Item = (&ResourceId, &NodeId)> {
        let all = self.status.unverified.iter().flat_map(|(name, nodes)| nodes.iter().map(move |it| (name, it)));
        let failed = all.filter(|(_, (_, state))| **state == ProbeState::Failed).map(|(name, (node, _))| (name, node));
        failed.filter(|(name, node)| {
            let has_agent = |it: &OperationRecord| it.report.strict_outcome() == Outcome::NotRunning;
            let is_ready =
                |it: &History| it.was_not_found() && it.pending.is_empty() && it.records.iter().all(has_agent);
            let copies = || self.select_instances(name, History::may_run).len();
            self.history(node, name).is_some_and(is_ready)
                && self.config.resources.contains_key(*name)
                && !self.cluster().is_unmanaged(node, name)
                && self.online_incarnation(node).is_some()
                && !self.status.nodes[*node].leaving
                && self.definitions.instance_limit(name).is_none_or(|limit| copies() < limit)
                && !self.awaits_probes_before_change(name)
        })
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
