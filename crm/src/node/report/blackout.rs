//! Reports the loss of all members. No node could see it, so each keeps the running services on its disk.

use super::running_services::RunningServices;
use crate::node::{Effect, Member, NodeOptions};
use crate::shell::Moment;
use cib::{Activity, Blackout, CibChange, ServicePlaces};
use membership::Term;

/// Record on the disk of this node, until it knows whether other members have continued.
#[derive(Debug)]
pub(crate) struct PossibleBlackout {
    record: Option<Blackout>,
    /// Last term of the earlier daemon.
    term: Term,
    /// `true` if only the daemon has ended, and has left services on this host.
    has_services: bool,
}

impl PossibleBlackout {
    pub(crate) fn new(options: &NodeOptions) -> PossibleBlackout {
        let has_services = options.last_known.node.resources.values().any(|it| it.activity() == Activity::Active);
        let term = options.durable.generation.term;
        PossibleBlackout { record: options.blackout.clone().filter(|_| term != Term::default()), term, has_services }
    }

    /// Reports the blackout when the cluster has quorum again. Afterwards, keeps the record on disk up to date.
    pub(crate) fn proceed(&mut self, member: &mut Member, now: Moment, serving: &mut RunningServices) {
        let Some(cold_start) = member.controller.synced().map(|it| it.cold_start) else { return };
        if self.record.take_if(|_| cold_start != Some(self.term)).is_some() {
            member.effects.push(Effect::RecordServices(ServicePlaces::default()));
        }
        if let Some(blackout) = self.record.take_if(|_| member.is_quorate() || self.has_services) {
            let (running, missing): (Vec<_>, Vec<_>) = blackout.services.keys().partition(|it| serving.runs(it));
            running.into_iter().for_each(|it| serving.record_unmonitored(now, it, blackout.since_ms));
            if !self.has_services && !missing.is_empty() {
                member.controller.submit_change(CibChange::Blackout(blackout));
                // The old record stays until the report is applied.
                serving.take_changed_places(now);
            }
        }
        if self.record.is_none() {
            member.effects.extend(serving.take_changed_places(now).map(Effect::RecordServices));
        }
    }
}
