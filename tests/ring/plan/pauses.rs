//! Scenario in which nodes only pause and continue, like hosts that are suspended, overloaded or migrated. Nodes that
//! are awake all the time must stay together, whatever the others have missed and send after their pause.

use super::{MAX_FRAMES, Plan};
use rings::checks::Violation;
use rings::network::NetworkQuality;

/// Maximum number of nodes in a cluster in which all nodes but two may pause at the same time.
const MAX_SMALL: usize = 12;

impl Plan {
    pub(super) fn run_pauses(&mut self) -> Result<(), Violation> {
        let NetworkQuality { delay, jitter, loss, .. } = self.world.network.quality;
        // Few frames are lost, so that nodes that are awake do not lose contact for a whole token timeout.
        let few = if loss > 0.1 { 0.0 } else { loss / 2.0 };
        self.world.network.quality = NetworkQuality { delay, jitter, loss: few, twice: 0.02, late: 0.1, damaged: 0.0 };
        for at in 0..self.world.hosts.len() {
            self.world.start(at)?;
        }
        for _ in 0..self.rng.usize(3..10) {
            self.wait_for_view()?;
            self.send_messages()?;
            self.pause_nodes()?;
            if self.world.frames > MAX_FRAMES {
                break;
            }
        }
        self.wait_for_view()?;
        self.world.checks.awake.clear();
        Ok(())
    }

    /// Pauses some nodes, while at least two stay awake. In large clusters more than half stay awake. If nearly all
    /// nodes pause and continue one by one, they can still separate the few that are awake, but these have no quorum.
    fn pause_nodes(&mut self) -> Result<(), Violation> {
        let count = self.world.hosts.len();
        let mut order: Vec<usize> = (0..count).collect();
        self.rng.shuffle(&mut order);
        let most = if count > MAX_SMALL { (count - 1) / 2 } else { count - 2 };
        let asleep = if count < 4 || self.rng.bool() { 1 } else { self.rng.usize(1..=most) };
        let (asleep, awake) = order.split_at(asleep);
        self.world.checks.awake = awake.iter().map(|at| self.world.hosts[*at].name.clone()).collect();
        let began = self.world.now;
        let mut events = Vec::new();
        for at in asleep {
            let (falls, time) = (self.rng.u64(..self.token), self.rng.u64(self.token / 2..4 * self.token));
            events.push((began + falls, *at, Some(time)));
            // Some nodes continue with empty sockets.
            let early = if self.rng.bool() { 0 } else { self.rng.u64(..self.token / 2) };
            events.push((began + falls + time - early, *at, None));
        }
        events.sort_unstable();
        for (when, at, sleeps) in events {
            self.world.run(when - self.world.now)?;
            if let Some(time) = sleeps {
                self.world.pause_host(at, time);
            }
            // Frames are lost when a socket is full, from some senders more than from others.
            let all = self.rng.bool();
            for from in (0..count).filter(|from| *from != at) {
                let heard = sleeps.is_none() || !all && self.rng.bool();
                self.world.network.set_open(from, at, heard);
            }
        }
        let last = asleep.iter().map(|at| self.world.hosts[*at].frozen).max().unwrap_or(0);
        // A node that has just continued may still be lost because of its silence before.
        self.world.run(last.saturating_sub(self.world.now) + self.token / 4)
    }
}
