//! A duel: two working nodes lose contact. Each needs to fence the other to get quorum. One must survive: the
//! node that runs the more important service.

use crate::Violation;
use crate::clock::{MS, SECOND};
use crate::cluster::{MACHINES, RESOURCES};
use crate::event::WorldEvent;
use crate::services::CallResult;
use crate::trace::note;
use crate::world::World;
use fastrand::Rng;
use resource_agents::Exit;

/// Index of `db`, the resource with a priority.
pub(crate) const IMPORTANT_RESOURCE: usize = 2;

/// Time from the cut of the connection until one node must be off.
const DUEL_TIMEOUT: u64 = 8 * SECOND;

/// State of a duel.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Duel {
    /// Average duration of fencing, in microseconds. A slow management board is always slow.
    device: u64,
    /// Node that must survive. Set when the connection is cut.
    favourite: Option<usize>,
}

impl Duel {
    pub(crate) fn new(rng: &mut Rng) -> Duel {
        Duel { device: rng.u64(50 * MS..1_500 * MS), favourite: None }
    }

    /// Draws the result of a fence agent call.
    pub(crate) fn draw_fence_result(self, rng: &mut Rng) -> CallResult {
        let ends = self.device * rng.u64(80..120) / 100;
        CallResult { acts: Some(ends * 9 / 10), ends, exit: Exit::Code(0) }
    }
}

impl World {
    pub(crate) fn schedule_duel(&mut self) {
        let cut = self.rng.u64(12 * SECOND..30 * SECOND);
        self.clock.schedule_after(cut, WorldEvent::CableCut);
    }

    /// Cuts the connection between the two nodes of the duel.
    pub(crate) fn cut_duel_connection(&mut self) {
        let favourite = self.machines.iter().position(|machine| machine.running[IMPORTANT_RESOURCE]);
        if favourite.is_none() {
            // The important service is being started or stopped. Try again when it runs.
            self.clock.schedule_after(SECOND, WorldEvent::CableCut);
            return;
        }
        note!(self, None, "CONNECTION is cut; {} runs on {favourite:?}", RESOURCES[IMPORTANT_RESOURCE]);
        self.network.partition(&[0, 1]);
        self.duel.iter_mut().for_each(|duel| duel.favourite = favourite);
        self.clock.schedule_after(DUEL_TIMEOUT, WorldEvent::DuelOver);
    }

    /// Checks that only the node that ran the important service is on.
    pub(crate) fn check_duel(&mut self) {
        let on: Vec<usize> = (0..self.machines.len()).filter(|at| self.machines[*at].power).collect();
        let favourite = self.duel.and_then(|duel| duel.favourite);
        if favourite.is_none_or(|favourite| on != [favourite]) {
            let names = |at: &[usize]| at.iter().map(|at| MACHINES[*at]).collect::<Vec<_>>().join(" and ");
            let left = if on.is_empty() { "no node".to_owned() } else { names(&on) };
            let text = format!("{left} survived, but {} ran the important service", names(favourite.as_slice()));
            self.record_violation(Err(Violation::new("preferred_node_survives", text)));
        }
        self.clock.schedule_after(0, WorldEvent::Settle);
    }
}
