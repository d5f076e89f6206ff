//! Random tests by seed: clusters split in many ways, and the arbiter fails, restarts and loses its stored state.
//!
//! Nodes move from ring to ring as in the real ring: all members first agree to the next ring, then each installs it at
//! its own time, and some never do. Messages of one connection keep their order, those of different connections do not.
//! When the arbiter fails, any number of its last actions may be missing.

use super::*;
use crate::report::HeuristicsState;
use config::{Algorithm, TieBreaker};
use fastrand::Rng;
use std::collections::VecDeque;

type Name = usize;

/// Simulated node of the cluster.
#[derive(Default)]
struct Node {
    alive: bool,
    /// Partition of the network that the node is in. Nodes reach only those in the same one.
    side: u8,
    /// Newest ring that the node agreed to. It never works in an older one again, even after a crash.
    agreed: Option<(RingId, BTreeSet<NodeId>)>,
    /// Ring that the node works in.
    installed: Option<(RingId, BTreeSet<NodeId>)>,
    counts: bool,
    /// `true` if the node has stored the state that the members of its ring agreed on.
    stored: bool,
    seat: Option<ConnectionId>,
    up: VecDeque<ViewReport>,
    down: VecDeque<(RingId, VoteDecision)>,
}

struct World {
    random: Rng,
    now: Instant,
    nodes: Vec<Node>,
    algorithm: Algorithm,
    court: Option<Arbitration>,
    disk: Option<VoteGrant>,
    seats: u64,
    granted: usize,
}

fn id(name: Name) -> NodeId {
    NodeId::new(&format!("n{name}")).unwrap()
}

impl World {
    fn new(seed: u64) -> World {
        let mut random = Rng::with_seed(seed);
        let size = random.usize(2..=5);
        let algorithm = if random.bool() { Algorithm::Split } else { Algorithm::LastManStanding };
        let nodes = (0..size).map(|_| Node { alive: true, ..Node::default() }).collect();
        #[expect(clippy::disallowed_methods, reason = "any start time is suitable")]
        let now = Instant::now();
        let court = Some(Arbitration::new(None, now));
        World { random, now, nodes, algorithm, court, disk: None, seats: 0, granted: 0 }
    }

    fn pick(&mut self) -> Name {
        self.random.usize(..self.nodes.len())
    }

    fn turn(&mut self) {
        let name = self.pick();
        match self.random.u8(..100) {
            0..3 => self.form(name),
            3..23 => self.install(name),
            23..25 => self.nodes.iter_mut().for_each(|node| node.side = self.random.u8(..3)),
            25 => self.nodes.iter_mut().for_each(|node| node.side = 0),
            26 => self.crash(name),
            27..30 => self.nodes[name].alive = true,
            30 => self.lose_arbiter(),
            31..37 => self.start_arbiter(),
            37 => self.disconnect(name),
            38..50 => self.connect(name),
            50..68 => self.up(name),
            68..85 => self.down(name),
            85..90 => self.learn(name),
            _ => {
                let time = Duration::from_millis(self.random.u64(..400));
                self.pass(time);
            }
        }
    }

    /// The online nodes that `name` can reach, or some of them, agree to a new ring.
    fn form(&mut self, name: Name) {
        let side = self.nodes[name].side;
        let whole = self.random.u8(..4) > 0;
        let group: Vec<Name> = (0..self.nodes.len())
            .filter(|other| self.nodes[*other].alive && self.nodes[*other].side == side)
            .filter(|other| *other == name || whole || self.random.bool())
            .collect();
        if !self.nodes[name].alive {
            return;
        }
        self.agree(&group);
    }

    fn agree(&mut self, group: &[Name]) {
        let newest = |name: &Name| self.nodes[*name].agreed.as_ref().map_or(0, |(ring, _)| ring.number);
        let number = group.iter().map(newest).max().unwrap_or(0) + self.random.u64(1..3);
        let members: BTreeSet<NodeId> = group.iter().map(|name| id(*name)).collect();
        let ring = RingId { number, representative: members.first().unwrap().clone() };
        for name in group {
            self.nodes[*name].agreed = Some((ring.clone(), members.clone()));
        }
    }

    fn install(&mut self, name: Name) {
        let node = &mut self.nodes[name];
        if node.alive && node.installed != node.agreed {
            node.installed = node.agreed.clone();
            (node.counts, node.stored) = (false, false);
            self.report(name);
        }
    }

    fn report(&mut self, name: Name) {
        let heuristics =
            [HeuristicsState::None, HeuristicsState::Running, HeuristicsState::Passed(self.random.u8(..3))];
        let heuristics = heuristics[self.random.usize(..3)];
        let votes = (0..self.nodes.len()).map(|name| (id(name), 1)).collect();
        let (algorithm, tie_breaker) = (self.algorithm, TieBreaker::Lowest);
        let stored = self.random.u8(..4) > 0;
        let node = &mut self.nodes[name];
        node.stored |= stored;
        let (stored, blank) = (node.stored, BTreeSet::new());
        if let (Some(_), Some((ring, members))) = (node.seat, node.installed.clone()) {
            node.up.push_back(ViewReport {
                work: (0, 0),
                ring,
                members,
                blank,
                term: Term::default(),
                stored: stored.then(Term::default),
                votes,
                algorithm,
                tie_breaker,
                heuristics,
                revoked: BTreeSet::new(),
            });
        }
    }

    fn crash(&mut self, name: Name) {
        let node = &mut self.nodes[name];
        (node.alive, node.counts, node.installed) = (false, false, None);
        // The arbiter notices the crash later or not at all. Messages in transit may still arrive.
        if self.random.bool() {
            self.disconnect(name);
        }
    }

    fn connect(&mut self, name: Name) {
        if !self.nodes[name].alive || self.court.is_none() {
            return;
        }
        self.seats += 1;
        let seat = ConnectionId(self.seats);
        let node = &mut self.nodes[name];
        node.seat = Some(seat);
        node.up.clear();
        node.down.clear();
        self.step(Input::Connected(seat, id(name)));
        self.report(name);
    }

    fn disconnect(&mut self, name: Name) {
        let node = &mut self.nodes[name];
        node.up.clear();
        node.down.clear();
        if let Some(seat) = node.seat.take() {
            self.step(Input::Lost(seat));
        }
    }

    fn up(&mut self, name: Name) {
        let node = &mut self.nodes[name];
        if let (Some(seat), Some(report)) = (node.seat, node.up.pop_front()) {
            self.step(Input::Said(seat, Box::new(report), RTT));
        }
    }

    fn down(&mut self, name: Name) {
        let node = &mut self.nodes[name];
        if let Some((ring, VoteDecision::Granted)) = node.down.pop_front()
            && node.installed.as_ref().is_some_and(|(installed, _)| *installed == ring)
        {
            node.counts = true;
        }
    }

    /// A member learns over its ring that another member received the votes.
    fn learn(&mut self, name: Name) {
        let is_informed = |other: &Node| other.counts && other.installed == self.nodes[name].installed;
        if self.nodes[name].installed.is_some() && self.nodes.iter().any(is_informed) {
            self.nodes[name].counts = true;
        }
    }

    fn lose_arbiter(&mut self) {
        self.court = None;
        for node in &mut self.nodes {
            node.seat = None;
            node.up.clear();
            // Messages that were sent before may still arrive.
            if self.random.bool() {
                node.down.clear();
            }
        }
    }

    fn start_arbiter(&mut self) {
        if self.court.is_none() {
            if self.random.u8(..4) == 0 {
                self.disk = None;
            }
            self.court = Some(Arbitration::new(self.disk.clone(), self.now));
        }
    }

    fn pass(&mut self, time: Duration) {
        self.now += time;
        if self.court.as_ref().and_then(Arbitration::deadline).is_some_and(|deadline| deadline <= self.now) {
            self.step(Input::Wake);
        }
    }

    fn step(&mut self, input: Input) {
        let Some(court) = &mut self.court else { return };
        let outputs = court.step(self.now, input);
        // A failure between storing and sending is the critical case, so it is more frequent.
        let often = if outputs.iter().any(|output| matches!(output, Output::Persist(_))) { 4 } else { 100 };
        let cut = (self.random.u8(..often) == 0).then(|| self.random.usize(..=outputs.len()));
        for output in outputs.into_iter().take(cut.unwrap_or(usize::MAX)) {
            match output {
                Output::Persist(grant) => {
                    if let Some(before) = &self.disk {
                        assert!(!before.members.is_disjoint(&grant.members), "{before:?} {grant:?}");
                    }
                    self.granted += 1;
                    self.disk = Some(grant);
                }
                Output::Tell(seat, ring, answer) => {
                    if let Some(node) = self.nodes.iter_mut().find(|node| node.seat == Some(seat)) {
                        node.down.push_back((ring, answer));
                    }
                }
                Output::Ask(seat) => {
                    let asked = self.nodes.iter().position(|node| node.seat == Some(seat) && node.alive);
                    asked.into_iter().for_each(|name| self.report(name));
                }
                Output::Refuse(_, reason) => panic!("{reason}"),
                Output::Revoke(_) => panic!("these clusters revoke no certificates"),
            }
        }
        if cut.is_some() {
            self.lose_arbiter();
        }
    }

    /// Returns the installed rings that no member has left for a newer one, and whether they count the votes.
    fn standing(&self) -> BTreeMap<(RingId, BTreeSet<NodeId>), bool> {
        let mut standing = BTreeMap::new();
        for node in self.nodes.iter().filter(|node| node.alive) {
            let Some(part) = &node.installed else { continue };
            let stays = |name: Name| !part.1.contains(&id(name)) || self.nodes[name].agreed.as_ref() == Some(part);
            if (0..self.nodes.len()).all(stays) {
                *standing.entry(part.clone()).or_default() |= node.counts;
            }
        }
        standing
    }

    fn one_part_at_most(&self) {
        let standing = self.standing();
        let counting: Vec<_> = standing.iter().filter(|(_, counts)| **counts).collect();
        assert!(counting.len() <= 1, "two partitions count the votes: {counting:?}");
        let nodes = u32::try_from(self.nodes.len()).unwrap();
        let arbiter = self.algorithm.votes(nodes);
        let quorate = |(part, counts): &(&(RingId, BTreeSet<NodeId>), &bool)| {
            let present = u32::try_from(part.1.len()).unwrap() + if **counts { arbiter } else { 0 };
            2 * present > nodes + arbiter
        };
        let quorate: Vec<_> = standing.iter().filter(quorate).collect();
        assert!(quorate.len() <= 1, "two partitions are quorate: {quorate:?}");
    }

    /// Ends all faults. The nodes form one ring, which must get the votes.
    fn heal(&mut self) {
        self.start_arbiter();
        let all: Vec<Name> = (0..self.nodes.len()).collect();
        for node in &mut self.nodes {
            (node.alive, node.side) = (true, 0);
        }
        for name in &all {
            self.connect(*name);
        }
        self.agree(&all);
        for name in all.iter().cycle().take(4 * all.len()) {
            self.start_arbiter();
            if self.nodes[*name].seat.is_none() {
                self.connect(*name);
            }
            self.install(*name);
            self.report(*name);
            while !self.nodes[*name].up.is_empty() {
                self.up(*name);
            }
            self.pass(SETTLE_TIME);
            while !self.nodes[*name].down.is_empty() {
                self.down(*name);
            }
        }
        self.one_part_at_most();
        assert!(self.nodes.iter().any(|node| node.counts), "no node has the votes");
    }
}

#[test]
#[ignore = "slow"]
fn one_part_at_most() {
    let mut granted = 0;
    for seed in 0..800 {
        let mut world = World::new(seed);
        if seed % 4 > 0 {
            world.heal();
        }
        for _ in 0..500 {
            world.turn();
            world.one_part_at_most();
        }
        granted += world.granted;
        world.heal();
    }
    // The test proves nothing if the arbiter grants nothing.
    assert!(granted > 2500, "only {granted} grants");
}
