//! Random faults, and acts of an operator.

use super::manager::Status;
use super::{Files, SECOND, Violation, World};
use crate::model::{At, Condition};
use postgresql::Input;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    PowerCut,
    /// Power cut of any set of hosts, or of a site.
    PowerCuts,
    Partition,
    /// The server reaches no other, but its host stays a member.
    Stall,
    /// SIGKILL, or a crashed backend.
    Kill,
    Terminate,
    Hang,
    KillAgent,
    RestartDaemon,
    Switchover,
    NodeStandby,
    StopAll,
    FailingArchiver,
    BusyCheckpointer,
    FullDisk,
    Load,
    Snapshot,
    /// Power cuts, after which the host has its snapshot.
    OldDisk,
    EmptyDisk,
}

use Fault::*;

#[rustfmt::skip]
const FAULTS: [Fault; 25] = [
    PowerCut, PowerCut, PowerCuts, PowerCuts, Partition, Stall, Stall, Kill, Terminate, Hang, KillAgent, RestartDaemon,
    Switchover, NodeStandby, StopAll, FailingArchiver, BusyCheckpointer, FullDisk, Load, Load, Snapshot, Snapshot,
    OldDisk, OldDisk, EmptyDisk,
];

impl World {
    pub(super) fn draw_fault(&mut self) -> Result<(), Violation> {
        let (fault, any) = (FAULTS[self.rng.usize(..FAULTS.len())], self.rng.usize(self.all()));
        let at = self.primary().filter(|_| self.rng.bool()).unwrap_or(any);
        if fault == OldDisk && self.nodes[at].snapshot.is_none() {
            self.take_snapshot(at);
            let ticks = self.rng.u32(..10 * SECOND);
            self.run(ticks)?;
        }
        let longest = [2, 10, 40][self.rng.usize(..3)];
        let until = self.now + self.rng.u32(SECOND..longest * SECOND);
        self.trace(|| format!("* {fault:?} n{at} for {} ticks", until - self.now));
        let keeps_unlogged_rows = fault == StopAll && self.is_calm();
        self.laws.note_fault(keeps_unlogged_rows);
        let (node, process) = (&mut self.nodes[at], self.servers.hosts[at].process.as_mut());
        match fault {
            PowerCut => self.switch_off(at),
            PowerCuts => self.switch_some_off(at),
            Partition => node.lost = node.lost.or(Some(self.now)),
            Stall => node.until.stalled = until,
            Kill => {
                node.agent.iter_mut().for_each(|it| it.events.push_back(Input::ServerEnded));
                self.kill_server(at);
            }
            Terminate | Hang => {
                let open = process.filter(|it| it.condition == Condition::Open);
                open.into_iter()
                    .for_each(|it| it.condition = if fault == Hang { Condition::Hung } else { Condition::Stopping });
            }
            KillAgent => (node.agent, node.status.pending) = (None, None),
            RestartDaemon => {
                node.until.daemon_down = self.now + self.rng.u32(..2 * SECOND);
                self.withdraw(at);
            }
            Switchover => self.target = Some((any, self.now + 5 * SECOND)),
            NodeStandby => node.until.in_standby = until,
            StopAll => {
                self.nodes.iter_mut().for_each(|it| it.until.in_standby = until);
                self.run(SECOND)?;
                self.all().for_each(|at| self.take_snapshot(at));
            }
            FailingArchiver => node.until.archiver_fails = until,
            BusyCheckpointer => process.into_iter().for_each(|it| it.is_checkpointer_busy = true),
            FullDisk => node.until.disk_full = until,
            Load => self.busy_until = until,
            Snapshot => self.take_snapshot(at),
            OldDisk | EmptyDisk if self.may_lose_disk() => {
                self.switch_some_off(at);
                let snapshot = self.nodes[at].snapshot.take().filter(|_| fault == OldDisk);
                self.counts.old_disks += usize::from(snapshot.is_some());
                self.laws.note_lost_disk(snapshot.is_some());
                (self.servers.hosts[at].data, self.nodes[at].files) = snapshot.unwrap_or((None, Files::default()));
                self.trace(|| format!("* n{at} has lost its disk"));
            }
            OldDisk | EmptyDisk => {}
        }
        Ok(())
    }

    fn take_snapshot(&mut self, at: At) {
        self.nodes[at].snapshot = Some((self.servers.hosts[at].data.clone(), self.nodes[at].files.clone()));
    }

    fn switch_some_off(&mut self, at: At) {
        let (site, is_site) = (self.nodes[at].site, self.rng.bool());
        for other in self.all() {
            if other == at || if is_site { self.nodes[other].site == site } else { self.rng.bool() } {
                self.switch_off(other);
            }
        }
    }

    fn switch_off(&mut self, at: At) {
        let longest = [5, 30][self.rng.usize(..2)];
        self.nodes[at].until.off = self.now + self.rng.u32(SECOND..longest * SECOND);
        self.cut_power(at);
    }

    fn kill_server(&mut self, at: At) {
        // A primary usually has a commit that it has not sent yet.
        if self.primary() == Some(at) && self.rng.bool() {
            self.servers.write(at);
        }
        self.servers.kill(at, self.rng.bool());
    }

    pub(super) fn cut_power(&mut self, at: At) {
        self.trace(|| format!("n{at} is off"));
        self.kill_server(at);
        let node = &mut self.nodes[at];
        (node.is_on, node.agent, node.status.pending) = (false, None, None);
        (node.lost, node.until.off) = (node.lost.or(Some(self.now)), node.until.off.max(self.now + SECOND));
    }

    /// Applies the faults that last, and boots hosts.
    pub(super) fn continue_faults(&mut self) {
        for at in self.all() {
            let (now, node) = (self.now, &mut self.nodes[at]);
            // A partition without a fencing ends by itself.
            if node.is_on && node.lost.is_some_and(|since| now > since + 15 * SECOND) {
                node.lost = None;
            }
            if !node.is_on && node.until.off <= now {
                (node.is_on, node.lost, node.status) = (true, None, Status::default());
                self.withdraw(at);
                self.trace(|| format!("n{at} boots"));
            }
            let (node, host) = (&self.nodes[at], &mut self.servers.hosts[at]);
            host.is_cut_off = node.lost.is_some() || node.until.stalled > now;
            host.archiver_fails = node.until.archiver_fails > now;
        }
    }
}
