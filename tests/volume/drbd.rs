//! Model of DRBD 8.4 with its strictest setting of `fencing`. It has the behaviours that make its own states
//! unreliable:
//!
//! - A disk that fails suspends nothing, calls no handler, and keeps its flags.
//! - At the end of a resync, the target is up to date before the source knows it. A lost link then calls no handler.
//! - A stale disk becomes up to date next to a peer without a disk.
//! - A disk that remembers an outdated peer is promoted without the handler.
//! - `resume-io` acknowledges a write that no peer has. So does a primary that meets a disk that was just attached.
//! - A link that returns before the handler does needs no resync, and the handler still runs.

use api::volume::StoredCopy;
use std::collections::BTreeSet;
use volume::{Connection, Device, Disk, Handler};

/// Contents of a file or logical volume.
#[derive(Clone, Debug)]
pub struct Copy {
    pub name: StoredCopy,
    pub writes: BTreeSet<u32>,
    /// Size of the file system; 0 without one.
    pub file_system: u64,
    /// `true` if a block differs unnoticed.
    pub has_rot: bool,
    /// `Inconsistent`, `Outdated` or `Consistent`.
    flag: Disk,
    /// Generations of the data, the present one last.
    generations: Vec<u32>,
    was_primary: bool,
    has_outdated_peer: bool,
}

/// Progress of a resync, at its source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resync {
    AwaitsHandler,
    Copies,
    /// The target has not reported the end yet.
    Ended,
}

/// Device in the kernel of a host.
#[derive(Clone, Debug)]
pub struct Drbd {
    pub state: Device,
    /// Copy below it, even after it has failed.
    pub copy: Copy,
    /// Numbers of both copies and nodes, from which the secret follows.
    pub secret: String,
    pub discards: bool,
    /// Number of the connection. A peer with another one has closed it.
    pub session: u32,
    pub resync: Option<Resync>,
    /// Write that waits for the peer.
    pub in_flight: Option<u32>,
    /// Handlers to start, each with its session.
    pub calls: Vec<(Handler, u32)>,
    /// Generation that a primary without a disk has shown to its users.
    exposed: Option<u32>,
}

/// Source of new numbers.
pub type Numbers = std::ops::RangeFrom<u32>;

impl Copy {
    pub fn new(name: StoredCopy) -> Copy {
        let (writes, generations, flag) = (BTreeSet::new(), Vec::new(), Disk::Inconsistent);
        Copy {
            name,
            writes,
            file_system: 0,
            has_rot: false,
            flag,
            generations,
            was_primary: false,
            has_outdated_peer: false,
        }
    }
}

impl Drbd {
    pub fn attach(copy: Copy) -> Drbd {
        let (disk, peer_disk) = match copy.flag {
            Disk::Consistent if copy.has_outdated_peer => (Disk::UpToDate, Disk::Outdated),
            flag => (flag, Disk::Unknown),
        };
        let state = Device { disk, peer_disk, ..Device::default() };
        Drbd {
            state,
            copy,
            secret: String::new(),
            discards: false,
            session: 0,
            resync: None,
            in_flight: None,
            calls: Vec::new(),
            exposed: None,
        }
    }

    pub fn has_disk(&self) -> bool {
        self.state.disk != Disk::Diskless
    }

    fn set_disk(&mut self, disk: Disk) {
        self.state.disk = disk;
        self.copy.flag = if disk == Disk::UpToDate { Disk::Consistent } else { disk };
    }

    fn set_peer_disk(&mut self, disk: Disk) {
        self.state.peer_disk = disk;
        if self.has_disk() {
            self.copy.has_outdated_peer = matches!(disk, Disk::Outdated | Disk::Inconsistent);
        }
    }

    fn begin_generation(&mut self, numbers: &mut Numbers) {
        if self.state.disk == Disk::UpToDate {
            self.copy.generations.extend(numbers.next());
        }
    }

    /// Notices that the connection is gone. Returns a write that is acknowledged by this.
    pub fn lose_peer(&mut self, next: Connection, numbers: &mut Numbers) -> Option<u32> {
        let was_connected = self.state.is_connected();
        (self.state.connection, self.state.is_peer_primary, self.resync, self.session) = (next, false, None, 0);
        if !matches!(self.state.peer_disk, Disk::Outdated | Disk::Inconsistent) {
            self.state.peer_disk = Disk::Unknown;
        }
        if !self.state.is_primary || !self.has_disk() {
            self.in_flight = None;
        } else if self.state.peer_disk == Disk::Unknown {
            self.state.is_suspended = true;
            self.calls.push((Handler::FencePeer, 0));
        } else if was_connected {
            self.begin_generation(numbers);
            return self.in_flight.take();
        }
        None
    }

    /// Handles the consent of `fence-peer`. Returns a write that is acknowledged by this.
    pub fn exclude_peer(&mut self, numbers: &mut Numbers) -> Option<u32> {
        if self.state.is_connected() || !self.has_disk() {
            return None;
        }
        self.set_peer_disk(Disk::Outdated);
        std::mem::take(&mut self.state.is_suspended).then(|| self.begin_generation(numbers))?;
        self.in_flight.take()
    }

    /// Returns `true` if a promotion calls `fence-peer` first.
    pub fn needs_handler(&self) -> bool {
        !self.state.is_connected() && self.state.peer_disk == Disk::Unknown
    }

    pub fn promote(
        &mut self,
        mut peer: Option<&mut Drbd>,
        is_forced: bool,
        numbers: &mut Numbers,
    ) -> Result<(), String> {
        let is_usable = matches!(self.state.disk, Disk::UpToDate | Disk::Consistent) || is_forced && self.has_disk();
        if !is_usable || self.state.is_peer_primary || self.state.is_connected() && peer.is_none() {
            return Err(format!("is refused by DRBD in the state {:?}", self.state));
        }
        self.set_disk(Disk::UpToDate);
        (self.state.is_primary, self.copy.was_primary, self.discards) = (true, true, false);
        if is_forced || peer.as_ref().is_none_or(|it| !it.has_disk()) {
            self.begin_generation(numbers);
        }
        match &mut peer {
            Some(peer) => {
                (peer.state.is_peer_primary, peer.state.peer_disk) = (true, Disk::UpToDate);
                if self.resync.is_none() && peer.state.disk == Disk::Inconsistent {
                    self.begin_resync(peer);
                }
            }
            None if is_forced && self.state.peer_disk == Disk::Unknown => self.set_peer_disk(Disk::Outdated),
            None => {}
        }
        Ok(())
    }

    pub fn demote(&mut self, peer: Option<&mut Drbd>) {
        (self.state.is_primary, self.state.is_suspended, self.in_flight) = (false, false, None);
        self.copy.was_primary &= !self.has_disk();
        peer.into_iter().for_each(|it| it.state.is_peer_primary = false);
    }

    /// Says goodbye to the peer. Returns a write that is acknowledged by this.
    pub fn leave(&mut self, peer: &mut Drbd, numbers: &mut Numbers) -> Option<u32> {
        if peer.state.is_primary && self.state.disk.is_whole() {
            self.set_disk(Disk::Outdated);
            peer.set_peer_disk(Disk::Outdated);
        }
        peer.lose_peer(Connection::Connecting, numbers)
    }

    pub fn lose_disk(&mut self, peer: Option<&mut Drbd>, numbers: &mut Numbers) {
        if !self.has_disk() {
            return;
        }
        (self.state.disk, self.resync, self.exposed) = (Disk::Diskless, None, self.copy.generations.last().copied());
        if let Some(peer) = peer {
            (self.state.connection, peer.state.connection) = (Connection::Established, Connection::Established);
            (peer.state.peer_disk, peer.resync) = (Disk::Diskless, None);
            self.state.peer_disk = peer.state.disk;
            if (self.state.is_primary || peer.state.is_primary) && peer.state.disk == Disk::UpToDate {
                peer.begin_generation(numbers);
                self.exposed = peer.copy.generations.last().copied();
            }
        }
    }

    pub fn skip_first_copy(&mut self, peer: &mut Drbd, numbers: &mut Numbers) {
        let first = Vec::from_iter(numbers.next());
        for it in [self, peer] {
            it.set_disk(Disk::UpToDate);
            (it.state.peer_disk, it.copy.generations) = (Disk::UpToDate, first.clone());
        }
    }

    /// Returns `true` if this disk is the source of a resync, `false` if the other one is, and `None` if they are
    /// equal. Fails after a split brain.
    fn compare(&self, peer: &Drbd) -> Result<Option<bool>, ()> {
        let (own, other) = (&self.copy, &peer.copy);
        let is_behind = |one: &Copy, two: &Copy| two.generations.starts_with(&one.generations);
        let is_crashed = |it: &Drbd| it.copy.was_primary && !it.state.is_primary;
        let rank = |it: &Drbd| (it.state.disk.is_whole(), is_crashed(it) || it.state.out_of_sync > 0);
        match (is_behind(own, other), is_behind(other, own)) {
            (true, true) if rank(self) == rank(peer) && !rank(self).1 => Ok(None),
            (true, true) => Ok(Some(
                (rank(self).0, self.state.is_primary, rank(self).1)
                    >= (rank(peer).0, peer.state.is_primary, rank(peer).1),
            )),
            (false, false) if self.discards == peer.discards => Err(()),
            (false, false) => Ok(Some(peer.discards)),
            (_, is_ahead) => Ok(Some(is_ahead)),
        }
    }

    /// Ends the attempt of a suspended primary to connect to a disk that was just attached, if this is one. DRBD then
    /// gives up on sending the pending write, and acknowledges it. Returns this write.
    pub fn meet_new_disk(&mut self, peer: &Drbd, numbers: &mut Numbers) -> Option<Option<u32>> {
        let is_equal = self.secret == peer.secret && self.copy.generations == peer.copy.generations;
        (self.state.is_suspended && self.has_disk() && peer.state.disk == Disk::Consistent && is_equal).then(|| {
            self.begin_generation(numbers);
            self.in_flight.take()
        })
    }

    /// Connects two devices that both try to. Returns `false` if they refuse each other.
    pub fn shake_hands(&mut self, peer: &mut Drbd, numbers: &mut Numbers) -> bool {
        let is_stranger = |one: &Drbd, two: &Drbd| {
            one.state.is_primary
                && !one.has_disk()
                && (one.exposed != two.copy.generations.last().copied() || !two.state.disk.is_whole())
        };
        let is_small = |one: &Drbd, two: &Drbd| one.copy.name.size < two.copy.file_system;
        let direction = if self.has_disk() && peer.has_disk() { self.compare(peer) } else { Ok(None) };
        let (one, two) = if direction == Ok(Some(false)) { (peer, self) } else { (self, peer) };
        let is_resync = matches!(direction, Ok(Some(_)));
        let is_refused = one.secret != two.secret
            || direction.is_err()
            || one.state.is_primary && two.state.is_primary
            || is_resync && (two.state.is_primary || !one.state.disk.is_whole())
            || is_stranger(one, two)
            || is_stranger(two, one)
            || is_small(one, two)
            || is_small(two, one);
        if is_refused {
            (one.state.connection, two.state.connection) = (Connection::StandAlone, Connection::StandAlone);
            return false;
        }
        let session = numbers.next().unwrap_or_default();
        for it in [&mut *one, &mut *two] {
            if it.state.disk.is_whole() {
                it.set_disk(Disk::UpToDate);
            }
            (it.state.connection, it.session, it.discards) = (Connection::Established, session, false);
        }
        (one.state.is_peer_primary, two.state.is_peer_primary) = (two.state.is_primary, one.state.is_primary);
        two.set_peer_disk(one.state.disk);
        one.set_peer_disk(two.state.disk);
        if is_resync {
            one.begin_resync(two);
        }
        one.serve_diskless_primary(two, numbers);
        two.serve_diskless_primary(one, numbers);
        for it in [one, two] {
            it.state.is_suspended &= !it.state.has_equal_peer();
        }
        true
    }

    fn serve_diskless_primary(&mut self, peer: &mut Drbd, numbers: &mut Numbers) {
        if peer.state.is_primary && !peer.has_disk() {
            self.begin_generation(numbers);
            peer.exposed = self.copy.generations.last().copied();
        }
    }

    fn begin_resync(&mut self, target: &mut Drbd) {
        if target.state.disk.is_whole() {
            target.set_disk(Disk::Outdated);
        }
        self.set_peer_disk(target.state.disk);
        (self.state.connection, target.state.connection) = (Connection::Resyncing, Connection::Resyncing);
        self.resync = Some(Resync::AwaitsHandler);
        self.calls.push((Handler::BeforeResyncSource, self.session));
    }

    /// Takes the next step of the resync whose source this is.
    pub fn continue_resync(&mut self, target: &mut Drbd) {
        self.resync = match self.resync {
            Some(Resync::AwaitsHandler) => {
                target.set_disk(Disk::Inconsistent);
                (target.copy.writes, target.copy.generations) = Default::default();
                self.set_peer_disk(Disk::Inconsistent);
                Some(Resync::Copies)
            }
            Some(Resync::Copies) => {
                target.copy = Copy { name: target.copy.name.clone(), was_primary: false, ..self.copy.clone() };
                target.set_disk(Disk::UpToDate);
                target.set_peer_disk(Disk::UpToDate);
                (target.state.connection, target.state.out_of_sync) = (Connection::Established, 0);
                Some(Resync::Ended)
            }
            _ => {
                self.set_peer_disk(Disk::UpToDate);
                (self.state.connection, self.state.out_of_sync) = (Connection::Established, 0);
                (self.copy.was_primary, self.state.is_suspended) = (self.state.is_primary, false);
                None
            }
        }
    }

    /// Writes on a primary. `peer` is the connected device, if the link works. Returns `true` if the write is
    /// acknowledged, and fails if no disk can take it.
    pub fn write(&mut self, number: u32, peer: Option<&mut Drbd>) -> Result<bool, ()> {
        if self.state.is_suspended {
            return Ok(false);
        } else if self.state.disk != Disk::UpToDate && !self.state.has_equal_peer() {
            self.in_flight = None;
            return Err(());
        }
        self.copy.writes.extend(self.has_disk().then_some(number));
        let is_done = peer.is_some() || !self.state.is_connected();
        peer.filter(|it| it.has_disk()).map(|it| it.copy.writes.insert(number));
        self.in_flight = (!is_done).then_some(number);
        Ok(is_done)
    }
}
