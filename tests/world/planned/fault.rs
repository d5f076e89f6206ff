//! Faults in worlds that check [answers](super::answers): a service ends, a start fails, a host loses power, its
//! fencing fails, and all members lose power.

use super::PlannedWork;
use super::answers::LATENCY;
use super::file::{SERVICES, host_name};
use crate::clock::SECOND;
use crate::cluster::MACHINES;
use crate::services::DeviceBehaviour;
use crate::trace::note;
use crate::world::World;

/// Token timeout of these worlds.
pub(crate) const TOKEN: u64 = 3 * SECOND;

/// Longest time between two messages of a node.
const HEARTBEAT: u64 = TOKEN / 3;

impl World {
    /// Perhaps causes a fault instead of the next command, and then returns `true`.
    pub(super) fn cause_judged_fault(&mut self, is_monitored: bool) -> bool {
        let now = self.clock.now();
        let Some(work @ PlannedWork { truth: Some(_), commands_left: 1.., .. }) = &mut self.planned else {
            return false;
        };
        let (rng, Some(truth)) = (&mut work.rng, &mut work.truth) else { return false };
        truth.failing_start = (rng.u32(..6) == 0).then(|| rng.usize(..SERVICES.len()));
        if !is_monitored || rng.u32(..5) > 1 {
            return false;
        }
        truth.record_failure(now, None);
        truth.is_recovering = true;
        (work.command, work.last, work.rests, work.commands_left) = (None, now, 0, work.commands_left - 1);
        if rng.bool()
            && let Some((&place, it)) = rng.choice(&mut work.services.running)
        {
            it.ends = now;
            note!(self, None, "FAULT {} ends on {}", SERVICES[place.service], host_name(place.host));
            return true;
        }
        let host = work.file.hosts[rng.usize(..work.file.hosts.len())];
        truth.hidden_until = now + TOKEN + HEARTBEAT;
        if rng.u32(..6) == 0 {
            note!(self, None, "FAULT power of all members");
            let members = Vec::from_iter((0..self.machines.len()).filter(|at| self.machines[*at].power));
            members.into_iter().for_each(|at| self.power_off_for_long(at));
            return true;
        }
        if rng.u32(..3) == 0 {
            (self.device, truth.device_fails_until) = (DeviceBehaviour::Refuses, now + rng.u64(TOKEN..5 * TOKEN));
        }
        note!(self, None, "FAULT power of {}", host_name(host));
        if host < MACHINES.len() {
            self.power_off_for_long(host);
        } else {
            self.power_off_remote_node();
            self.power_on_remote_node(30 * SECOND);
        }
        true
    }

    /// Repairs the fence device when its time has come. Switches on the members that it could not reboot.
    pub(super) fn end_judged_fault(&mut self) {
        let now = self.clock.now();
        if self.truth_mut().is_some_and(|it| now > it.device_fails_until) {
            self.device = DeviceBehaviour::Obeys;
        }
        if self.planned.as_ref().is_some_and(|it| it.truth.is_some() && now > it.last + 60 * SECOND) {
            (0..self.machines.len()).for_each(|at| self.power_on(at, self.machines[at].boots));
        }
    }

    /// Ends the services of a host that has lost its power.
    pub(crate) fn lose_planned_services(&mut self, host: usize) {
        let Some(PlannedWork { truth: Some(truth), services, .. }) = &mut self.planned else { return };
        services.sidecars.retain(|it| it.host != host);
        for (place, _) in services.running.extract_if(.., |it, _| it.host == host) {
            truth.errors.insert(place.service, (HEARTBEAT - LATENCY, HEARTBEAT - LATENCY));
        }
    }
}
