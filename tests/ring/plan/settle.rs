//! Recovery after the last fault: all nodes must get into one view in bounded time, and every message must be delivered
//! to its sender. After that, nothing may change.

use super::Plan;
use rings::checks::Violation;
use rings::network::WITHOUT_FAULTS;
use rings::world::{MS, World};

/// Returns the limit for the time from the last fault until all nodes are in one view, in microseconds.
///
/// The nodes need one token timeout to detect unreachable members, one to give up a new ring that has lost a member,
/// and two in which a node that did not agree is not invited again. The merge itself only takes messages, in proportion
/// to the number of nodes. Two more token timeouts are for a merge that is disturbed by frames in transit.
fn recovery_limit(token: u64, nodes: usize) -> u64 {
    6 * token + 10 * MS * nodes as u64
}

impl Plan {
    pub(super) fn check_recovery(&mut self) -> Result<(), Violation> {
        let (token, count) = (self.token, self.world.hosts.len());
        self.world.add_line("the faults stop");
        self.world.network.restore_all();
        self.world.network.quality = WITHOUT_FAULTS;
        for at in 0..count {
            self.world.set_step_time(at, 0);
            self.world.set_disk_full(at, false);
        }
        for at in 0..count {
            if self.world.hosts[at].ring.is_none() {
                self.world.start(at)?;
            }
        }
        self.world.end_pauses()?;
        let allowed = recovery_limit(token, count);
        let took = self.wait_for_view()?;
        self.settled = took as f64 / allowed as f64;
        for at in 0..count {
            self.world.multicast(at, 50)?;
        }
        self.wait_until("messages_come_back", 2 * token + allowed, |plan| plan.world.outstanding() == 0)?;
        // If all nodes were in one view from the start, a member may still have been lost because of an earlier
        // silence. By now all nodes have exchanged messages, so this cannot happen again.
        self.wait_for_view()?;
        let views = self.world.checks.views;
        self.world.run(3 * token)?;
        if self.world.checks.views != views {
            return Err(Violation { rule: "stays_together", text: "the view changed without a fault".to_owned() });
        }
        Ok(())
    }

    /// Waits until all nodes are in one view. Returns the time that this took.
    pub(super) fn wait_for_view(&mut self) -> Result<u64, Violation> {
        let allowed = recovery_limit(self.token, self.world.hosts.len());
        self.wait_until("comes_together", allowed, |plan| plan.world.is_one_view())
    }

    /// Waits until `done` returns `true`. Returns the time that this took.
    fn wait_until(&mut self, rule: &'static str, limit: u64, done: impl Fn(&Plan) -> bool) -> Result<u64, Violation> {
        let (began, pace) = (self.world.now, self.token / 100);
        while self.world.now < began + limit {
            if done(self) {
                return Ok(self.world.now - began);
            }
            self.world.run(pace)?;
        }
        let World { hosts, checks, .. } = &self.world;
        let state = |at: &usize| {
            let host = &hosts[*at];
            let view = checks.view(&host.daemon_id()).map(|view| view.ring.to_string());
            let status = host.ring.as_ref().map(membership::Ring::status);
            let outstanding = checks.outstanding(&host.daemon_id());
            format!("{}: {:?} in {view:?}, {outstanding} messages outstanding", host.name, status.map(|s| s.phase))
        };
        let states: Vec<String> = self.world.running_hosts().iter().map(state).collect();
        Err(Violation { rule, text: format!("not within {} ms: {}", limit / MS, states.join("; ")) })
    }
}
