//! Host of a simulated node: the ring of its daemon, its disk, and its speed.

use crate::checks::DaemonId;
use config::NodeId;
use membership::{Incarnation, Reconfiguration, Ring};

/// Host of one node.
pub struct Host {
    /// Name of the node.
    pub name: NodeId,
    /// Ring of the daemon; `None` while the daemon does not run.
    pub ring: Option<Ring>,
    /// Incarnation of the current or the last daemon.
    pub incarnation: Incarnation,
    /// Options of the ring, also for its next start.
    pub options: Reconfiguration,
    /// Highest ring number on the disk.
    pub floor: u64,
    /// Time until which the host is paused.
    pub frozen: u64,
    /// Time of the last step, and time when the host last continued after a pause.
    pub stepped: u64,
    pub woke: u64,
    /// Duration of a step, in microseconds.
    pub cost: u64,
    /// Deadline of the ring.
    pub wake: Option<u64>,
    /// Number of frames that wait in the socket.
    pub waiting: usize,
    /// End of the current step.
    busy: u64,
    disk: Disk,
}

/// Disk that stores the ring number.
#[derive(Debug, Default)]
struct Disk {
    full: bool,
    /// Number to store when the disk has free space again.
    pending: Option<u64>,
}

impl Host {
    /// Creates a host on which no daemon runs.
    pub fn new(name: NodeId, options: Reconfiguration) -> Host {
        Host {
            name,
            ring: None,
            incarnation: Incarnation(0),
            options,
            floor: 0,
            frozen: 0,
            stepped: 0,
            woke: 0,
            cost: 0,
            wake: None,
            waiting: 0,
            busy: 0,
            disk: Disk::default(),
        }
    }

    /// Starts the daemon.
    pub fn start_daemon(&mut self, ring: Ring, incarnation: Incarnation, now: u64) {
        (self.ring, self.incarnation, self.wake) = (Some(ring), incarnation, None);
        (self.frozen, self.busy, self.waiting) = (0, 0, 0);
        (self.stepped, self.woke) = (now, now);
    }

    /// Stops the daemon.
    pub fn stop_daemon(&mut self) {
        self.ring = None;
        self.disk.pending = None;
    }

    /// Returns the node's name and the daemon's incarnation.
    pub fn daemon_id(&self) -> DaemonId {
        (self.name.clone(), self.incarnation)
    }

    /// Returns the earliest time of the next step.
    pub fn free_at(&self) -> u64 {
        self.frozen.max(self.busy)
    }

    /// Starts a step. If the last one was more than `gap` ago, the host was paused: rings need steps more often.
    pub fn start_step(&mut self, now: u64, gap: u64) {
        if now - self.stepped > gap {
            self.woke = now;
        }
        self.stepped = now;
        self.busy = now + self.cost;
    }

    /// Stores a ring number. Returns `false` if the disk is full, and then keeps the number for later.
    pub fn store_number(&mut self, number: u64) -> bool {
        if self.disk.full {
            self.disk.pending = self.disk.pending.max(Some(number));
        }
        !self.disk.full
    }

    /// Fills the disk, or frees space on it. Returns the number that waited for space, which is stored now.
    pub fn set_disk_full(&mut self, full: bool) -> Option<u64> {
        self.disk.full = full;
        if full { None } else { self.disk.pending.take() }
    }
}
