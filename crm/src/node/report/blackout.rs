//! Reports the loss of all members. No node could see it, so each keeps the running services on its disk.

use super::running_services::RunningServices;
use crate::node::{Effect, Member, NodeOptions};
use cib::{Activity, Blackout, CibChange, ServicePlaces};
use membership::Term;

/// Last term and services on the disk of this node, until it knows whether other members have continued.
#[derive(Debug)]
pub(crate) struct PossibleBlackout(Option<(Term, Blackout)>);

impl PossibleBlackout {
    pub(crate) fn new(options: &NodeOptions) -> PossibleBlackout {
        let has_services = options.last_known.node.resources.values().any(|it| it.activity() == Activity::Active);
        let term = options.durable.generation.term;
        PossibleBlackout(
            options.blackout.clone().filter(|_| !has_services && term != Term::default()).map(|it| (term, it)),
        )
    }

    /// Reports the blackout when the cluster has quorum again. Afterwards, keeps the record on disk up to date.
    pub(crate) fn proceed(&mut self, member: &mut Member, serving: &mut RunningServices) {
        let Some(cold_start) = member.controller.synced().map(|it| it.cold_start) else { return };
        if self.0.take_if(|(term, _)| cold_start != Some(*term)).is_some() {
            member.effects.push(Effect::RecordServices(ServicePlaces::new()));
        }
        if let Some((_, blackout)) = self.0.take_if(|_| member.is_quorate())
            && blackout.services.keys().any(|it| !serving.runs(it))
        {
            member.controller.submit_change(CibChange::Blackout(blackout));
            // The old record stays until the report is applied.
            serving.take_changed_places();
        }
        if self.0.is_none() {
            member.effects.extend(serving.take_changed_places().map(Effect::RecordServices));
        }
    }
}
