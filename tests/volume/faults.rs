//! Faults, and work of operators.

use crate::world::World;
use volume::{Connection, Input};

/// Conditions of a host that last until a repair.
#[derive(Clone, Copy, Debug, Default)]
pub struct Faults {
    /// The host reaches no other one.
    pub is_isolated: bool,
    /// Only the traffic of DRBD is dropped.
    pub is_link_cut: bool,
    pub is_paused: bool,
    /// The daemon replies to no agent, as during its restart.
    pub is_daemon_busy: bool,
    /// The agent and its handlers rarely get the processor.
    pub is_slow: bool,
    /// Tick of the last fault of any host.
    pub since: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    PowerCut,
    Isolation,
    LinkCut,
    Pause,
    DiskError,
    /// A disk is replaced by an empty one.
    DiskLoss,
    Standby,
    AgentKilled,
    Switchover,
    Growth,
    Replacement,
    /// A block changes unnoticed.
    Rot,
    /// Both disks fail, as in a full thin pool.
    FullPool,
    Blackout,
    BusyDaemon,
    SlowAgent,
    Repair,
}

use Fault::*;

/// Faults during which the volume must become writable again.
pub const SINGLE: [Fault; 12] = [
    PowerCut,
    Isolation,
    LinkCut,
    Pause,
    DiskError,
    DiskLoss,
    Standby,
    AgentKilled,
    Switchover,
    Growth,
    Replacement,
    Rot,
];

/// Faults that end before the volume must be writable.
pub const PASSING: [Fault; 2] = [FullPool, Blackout];

/// Faults that come in any order and number.
pub const STORM: [Fault; 24] = [
    PowerCut,
    PowerCut,
    Isolation,
    LinkCut,
    LinkCut,
    Pause,
    DiskError,
    DiskError,
    Standby,
    AgentKilled,
    Switchover,
    Growth,
    Replacement,
    Blackout,
    BusyDaemon,
    SlowAgent,
    SlowAgent,
    Repair,
    Repair,
    Repair,
    Repair,
    Repair,
    Repair,
    Repair,
];

impl World {
    pub fn inject(&mut self, fault: Fault, at: usize) {
        self.trace(at, || format!("===== {fault:?}"));
        self.count("faults");
        self.is_repaired = false;
        self.faults.iter_mut().for_each(|it| it.since = self.tick);
        match fault {
            PowerCut => self.hosts[at].cut_power(),
            Isolation => self.faults[at].is_isolated = true,
            LinkCut => self.faults[at].is_link_cut = true,
            Pause => self.faults[at].is_paused = true,
            BusyDaemon => self.faults[at].is_daemon_busy = true,
            SlowAgent => self.faults[at].is_slow = true,
            DiskError => self.break_disk(at),
            DiskLoss => {
                self.hosts[at].cut_power();
                self.hosts[at].copies.clear();
            }
            Standby => self.nodes[at].is_standby = true,
            AgentKilled => self.hosts[at].agent = None,
            Switchover => self.wants_switchover = true,
            Growth => {
                self.size += 1;
                for at in 0..self.hosts.len() {
                    let reload = Input::Reload(self.options(at));
                    self.hosts[at].agent.iter_mut().for_each(|it| it.inputs.push_back(reload.clone()));
                }
            }
            Replacement => {
                let node = Some(self.hosts[at].name.clone());
                let record = self.record.as_ref().filter(|it| it.primary != node && it.formatted > 0);
                self.record = record.map(|it| it.then(|it| it.wanted = node)).or(self.record.take());
            }
            Rot => {
                self.hosts[at].drbd.iter_mut().filter(|it| !it.state.is_primary).for_each(|it| it.copy.has_rot = true);
                self.record = self.record.as_ref().map(|it| it.then(|it| it.compared_ms = 0));
            }
            FullPool => [at, 0, 1, 2].into_iter().take(self.hosts.len() + 1).for_each(|it| self.break_disk(it)),
            Blackout => self.hosts.iter_mut().for_each(|it| it.cut_power()),
            Repair => self.repair(at),
        }
    }

    fn break_disk(&mut self, at: usize) {
        self.hosts[at].is_disk_broken = true;
        self.with_pair(at, |world, drbd, peer| {
            // A peer that is unreachable at this moment also misses the next write.
            if peer.is_none() && drbd.state.is_connected() {
                world.acknowledged.extend(drbd.lose_peer(Connection::Connecting, &mut world.numbers));
            }
            drbd.lose_disk(peer, &mut world.numbers);
        });
    }

    pub fn repair(&mut self, at: usize) {
        self.faults[at] = Faults { since: self.faults[at].since, ..Faults::default() };
        (self.hosts[at].is_on, self.hosts[at].is_disk_broken, self.nodes[at].is_standby) = (true, false, false);
    }
}
