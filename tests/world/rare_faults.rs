//! Faults that only some worlds have, in addition to the usual ones: single failing writes, clocks that are wrong by
//! days, old disks, and failures of the arbiter.

use crate::clock::SECOND;
use crate::event::WorldEvent;
use crate::trace::note;
use crate::world::World;

/// One day, in milliseconds.
const DAY_MS: i64 = 24 * 3_600_000;

impl World {
    /// Causes a random fault and schedules the next one.
    pub(crate) fn cause_rare_fault(&mut self) {
        if self.settling.is_some() {
            return;
        }
        self.clock.schedule_after(self.rare_rng.u64(0..4 * SECOND), WorldEvent::RareFault);
        let at = self.rare_rng.usize(0..self.machines.len());
        match self.rare_rng.u32(0..8) {
            0 | 1 => {
                note!(self, Some(at), "DISK will fail one write");
                self.machines[at].disk.fails_once = true;
            }
            2 => self.falsify_clocks(at),
            3..=5 => self.copy_or_restore_disk(at),
            _ => self.disturb_arbiter(),
        }
    }

    /// Shifts the clock of one node, or those of all nodes, for up to 25 s.
    fn falsify_clocks(&mut self, one: usize) {
        let by_ms = [-365, -3, 3, 365][self.rare_rng.usize(0..4)] * DAY_MS;
        let nodes = if self.rare_rng.bool() { one..one + 1 } else { 0..self.machines.len() };
        for at in nodes {
            self.checks.jobs.ahead.extend((by_ms > 0).then_some(at));
            self.shift_clock(at, by_ms);
            let end = self.rare_rng.u64(SECOND..25 * SECOND);
            self.clock.schedule_after(end, WorldEvent::ClockReturns { at, by_ms: -by_ms });
        }
    }

    pub(crate) fn shift_clock(&mut self, at: usize, by_ms: i64) {
        note!(self, Some(at), "CLOCK jumps by {} days", by_ms / DAY_MS);
        self.machines[at].wall_ms = self.machines[at].wall_ms.saturating_add_signed(by_ms);
    }
}
