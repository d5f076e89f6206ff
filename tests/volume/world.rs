//! Hosts and their network on a virtual clock, a client that writes, and the course of a history.

use crate::cluster::Node;
use crate::drbd::{Drbd, Numbers, Resync};
use crate::faults::{Fault, Faults, PASSING, SINGLE, STORM};
use crate::host::Host;
use api::volume::{CopyState, Record};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use volume::{Connection, Mount, Options};

/// Length of a tick.
const TICK: Duration = Duration::from_millis(100);

/// Value of `replace-after`.
const REPLACE_AFTER: Duration = Duration::from_secs(60);

/// Ticks within which the volume must recover.
const RECOVERY: u64 = 4_000;

/// Numbers of events by their names.
pub type Counts = BTreeMap<&'static str, usize>;

pub struct World {
    pub random: fastrand::Rng,
    pub tick: u64,
    start: Instant,
    is_traced: bool,
    pub hosts: Vec<Host>,
    pub nodes: Vec<Node>,
    pub faults: Vec<Faults>,
    /// Node that each device tries to connect to.
    pub targets: Vec<Option<NodeId>>,
    pub record: Option<Record>,
    pub size: u64,
    has_pool: bool,
    pub wants_switchover: bool,
    /// `true` between faults. A host that is fenced then reboots.
    pub is_repaired: bool,
    pub numbers: Numbers,
    pub acknowledged: BTreeSet<u32>,
    counts: Counts,
}

impl World {
    /// Plays a history. Returns the law that it breaks, if any.
    pub fn play(seed: u64, is_traced: bool) -> Result<Counts, String> {
        let mut random = fastrand::Rng::with_seed(seed);
        let names = &["alpha", "beta", "gamma"][..if random.u8(..4) == 0 { 2 } else { 3 }];
        let mut world = World {
            tick: 0,
            start: Instant::now(),
            is_traced,
            hosts: names.iter().map(|it| Host::new(NodeId::new(it).expect("a valid name"))).collect(),
            nodes: vec![Node::default(); names.len()],
            faults: vec![Faults::default(); names.len()],
            targets: vec![None; names.len()],
            record: None,
            size: 100,
            has_pool: random.bool(),
            wants_switchover: false,
            is_repaired: true,
            numbers: 1..,
            acknowledged: BTreeSet::new(),
            counts: Counts::new(),
            random,
        };
        // The creation can be interrupted too.
        let faults = if world.random.u8(..4) == 0 { 6 } else { 0 };
        world.play_storm(faults)?;
        (0..3).try_for_each(|_| world.play_single_fault())?;
        (0..4).try_for_each(|_| world.play_storm(14))?;
        world.counts.insert("writes", world.acknowledged.len());
        Ok(world.counts)
    }

    fn play_single_fault(&mut self) -> Result<(), String> {
        let all = [&SINGLE[..], &PASSING[..]].concat();
        let (fault, at) = (all[self.random.usize(..all.len())], self.random.usize(..self.hosts.len()));
        self.run_for(20)?;
        self.inject(fault, at);
        self.run_for(60)?;
        if SINGLE.contains(&fault) {
            let before = self.acknowledged.len();
            self.run_until("a write during a fault", |it| it.acknowledged.len() > before + 1)?;
            if self.hosts.len() > 2 && self.random.u8(..3) == 0 && fault != Fault::LinkCut {
                self.run_until("a copy on the spare", World::is_protected)?;
            }
        }
        self.repair_all();
        self.run_until("protection after a fault", |it| it.is_protected() && it.is_up_to_date())
    }

    fn play_storm(&mut self, faults: usize) -> Result<(), String> {
        for _ in 0..faults {
            let (fault, at) = (STORM[self.random.usize(..STORM.len())], self.random.usize(..self.hosts.len()));
            self.inject(fault, at);
            // Most faults follow another one closely, or a moment in which DRBD is unreliable.
            let ticks = [self.random.u64(..5), self.random.u64(..40), self.random.u64(..400)][self.random.usize(..3)];
            let (end, stops) = (self.tick + ticks, self.random.bool());
            let is_critical =
                |it: &World| it.hosts.iter().flat_map(|it| &it.drbd).any(|it| it.resync == Some(Resync::Ended));
            self.run_until("the next fault", |it| it.tick >= end || stops && is_critical(it))?;
        }
        self.repair_all();
        self.run_until("protection after many faults", |it| it.is_protected() && it.is_up_to_date())
    }

    /// Returns `true` if the record, the reports and the disks agree that two copies have all writes.
    fn is_protected(&self) -> bool {
        let has_all = |(host, node): (&Host, &Node)| {
            let is_whole = host
                .drbd
                .as_ref()
                .is_some_and(|it| it.state.is_mirrored() && self.acknowledged.is_subset(&it.copy.writes));
            is_whole && host.is_on && node.is_member && node.report.as_ref().is_some_and(|it| it.state.is_complete())
        };
        let is_mounted = |it: &Node| it.report.as_ref().is_some_and(|it| it.state == CopyState::Mounted);
        self.record.as_ref().is_some_and(|it| it.current.len() == 2)
            && self.nodes.iter().zip(&self.hosts).any(|(node, host)| is_mounted(node) && host.has_writer)
            && self.hosts.iter().zip(&self.nodes).filter(|it| has_all(*it)).count() == 2
    }

    /// Returns `true` if all work is done: growth, moves, comparisons, and the deletion of old copies.
    fn is_up_to_date(&self) -> bool {
        let copies = || self.hosts.iter().flat_map(Host::all_copies);
        self.record.as_ref().is_some_and(|it| it.formatted == self.size && it.wanted.is_none() && it.compared_ms > 0)
            && copies().count() == 2
            && copies().all(|it| it.file_system == self.size && !it.has_rot)
            && self.nodes.iter().all(|it| it.is_member && it.report.is_some())
            && self.hosts.iter().all(|it| it.agent.is_some())
            && !self.wants_switchover
    }

    fn repair_all(&mut self) {
        (0..self.hosts.len()).for_each(|at| self.repair(at));
        self.is_repaired = true;
    }

    fn run_for(&mut self, ticks: u64) -> Result<(), String> {
        (0..ticks).try_for_each(|_| self.run_tick())
    }

    fn run_until(&mut self, goal: &str, is_reached: impl Fn(&World) -> bool) -> Result<(), String> {
        let end = self.tick + RECOVERY;
        while !is_reached(self) {
            if self.tick > end {
                let devices = Vec::from_iter(self.hosts.iter().map(|it| it.drbd.as_ref().map(|it| it.state)));
                return Err(format!("waited in vain for {goal}: {:?} {devices:?}", self.record));
            }
            self.run_tick()?;
        }
        Ok(())
    }

    fn run_tick(&mut self) -> Result<(), String> {
        self.tick += 1;
        self.run_membership();
        self.run_scheduler();
        for at in 0..self.hosts.len() {
            self.hosts[at].is_on |= self.is_repaired;
            if !self.hosts[at].is_on || self.faults[at].is_paused {
                continue;
            }
            self.run_kernel(at);
            for _ in 0..if self.faults[at].is_slow { u8::from(self.random.u8(..25) == 0) } else { self.random.u8(..6) }
            {
                self.run_handlers(at);
                self.run_agent(at)?;
            }
        }
        Ok(())
    }

    fn run_kernel(&mut self, at: usize) {
        self.with_pair(at, |world, drbd, mut peer| {
            match (&mut peer, drbd.state.connection, world.random.u8(..40)) {
                (None, _, 0..4) if drbd.state.is_connected() => {
                    world.acknowledged.extend(drbd.lose_peer(Connection::Connecting, &mut world.numbers));
                }
                (Some(peer), _, 0..4) if drbd.resync.is_some_and(|it| it != Resync::AwaitsHandler) => {
                    drbd.continue_resync(peer)
                }
                (Some(peer), Connection::Comparing, 0..2) => {
                    drbd.state.connection = Connection::Established;
                    if peer.copy.has_rot != drbd.copy.has_rot {
                        drbd.state.out_of_sync = 4096;
                    }
                }
                _ => {}
            }
            let is_writing = drbd.in_flight.is_some() || world.random.u8(..8) == 0;
            if is_writing && world.hosts[at].has_writer && world.hosts[at].mount == Mount::Writable {
                let number = drbd.in_flight.or(world.numbers.next()).unwrap_or_default();
                match drbd.write(number, peer) {
                    Ok(is_done) => world.acknowledged.extend(is_done.then_some(number)),
                    Err(()) => world.hosts[at].mount = Mount::Unusable,
                }
            }
        });
        let is_trying = |it: usize, to: usize| {
            self.targets[it].as_ref() == Some(&self.hosts[to].name)
                && self.hosts[it].drbd.as_ref().is_some_and(|it| it.state.connection == Connection::Connecting)
        };
        let other = (0..at).find(|other| is_trying(at, *other) && is_trying(*other, at) && self.is_linked(at, *other));
        if let Some(other) = other.filter(|_| self.random.u8(..5) == 0) {
            let [one, two] = self.hosts.get_disjoint_mut([at, other]).expect("two hosts").map(|it| it.drbd.as_mut());
            let is_connected = one.zip(two).is_some_and(|(one, two)| {
                let met =
                    one.meet_new_disk(two, &mut self.numbers).or_else(|| two.meet_new_disk(one, &mut self.numbers));
                self.acknowledged.extend(met.flatten());
                met.is_none() && one.shake_hands(two, &mut self.numbers)
            });
            self.trace(at, || {
                format!("connects: {is_connected}, {:?}", self.hosts[at].drbd.as_ref().map(|it| it.state))
            });
            self.count(if is_connected { "connections" } else { "refused connections" });
        }
    }

    /// Returns `true` if the ring hears a node.
    pub fn is_heard(&self, at: usize) -> bool {
        self.hosts[at].is_on && !self.faults[at].is_isolated && !self.faults[at].is_paused
    }

    fn is_linked(&self, one: usize, two: usize) -> bool {
        [one, two].into_iter().all(|it| self.is_heard(it) && !self.faults[it].is_link_cut)
    }

    /// Returns the host that a device is connected to, if the link works.
    pub fn find_peer(&self, at: usize, drbd: &Drbd) -> Option<usize> {
        let is_peer = |it: &usize| self.hosts[*it].drbd.as_ref().is_some_and(|it| it.session == drbd.session);
        (0..self.hosts.len())
            .filter(|it| *it != at && drbd.session != 0)
            .find(is_peer)
            .filter(|it| self.is_linked(at, *it))
    }

    /// Changes the device of a host, and that of its peer.
    pub fn with_pair(&mut self, at: usize, change: impl FnOnce(&mut World, &mut Drbd, Option<&mut Drbd>)) {
        let Some(mut drbd) = self.hosts[at].drbd.take() else { return };
        let other = self.find_peer(at, &drbd);
        let mut peer = other.and_then(|it| self.hosts[it].drbd.take());
        change(self, &mut drbd, peer.as_mut());
        other.into_iter().for_each(|it| self.hosts[it].drbd = peer.take());
        self.hosts[at].drbd = Some(drbd);
    }

    pub fn now(&self) -> Instant {
        self.start + TICK * self.tick as u32
    }

    pub fn options(&self, at: usize) -> Options {
        let (node, pool) = (self.hosts[at].name.clone(), self.has_pool.then(|| "vg0".to_owned()));
        Options {
            node,
            mount: String::new(),
            size: self.size,
            pool,
            replace_after: REPLACE_AFTER,
            compare_every: Duration::ZERO,
        }
    }

    pub fn count(&mut self, event: &'static str) {
        *self.counts.entry(event).or_default() += 1;
    }

    pub fn trace(&self, at: usize, text: impl FnOnce() -> String) {
        if self.is_traced {
            println!("{:6} {} {}", self.tick, self.hosts[at].name, text());
        }
    }
}
