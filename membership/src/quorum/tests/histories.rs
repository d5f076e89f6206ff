//! Last-man-standing in random histories: partitions, proposals stored by some nodes, seals received by some nodes,
//! lost disks. Two partitions must never be quorate at the same time.

use super::*;

const NODES: usize = 6;

/// Possible mistakes in a program that uses a [`VoterRoll`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mistake {
    None,
    /// Seals before a quorum has stored the proposal.
    SealsAtOnce,
    /// Ignores the pending electorate.
    ForgetsPending,
    /// Reports a proposal as stored before it is on disk.
    StoresLate,
    /// Counts the votes of nodes outside the electorate.
    CountsAll,
    /// Counts the vote of a node that lost its disk.
    CountsBlank,
}

/// Stored voter roll, and the quorate partition that wrote it: number of its view and position there.
type Held = ((u64, u64), VoterRoll);

struct World {
    random: fastrand::Rng,
    mistake: Mistake,
    rolls: BTreeMap<NodeId, Held>,
    /// Nodes with a new disk.
    blank: BTreeSet<NodeId>,
    /// Partitions, each with its view.
    sides: Vec<View>,
    number: u64,
    shrunk: u32,
}

impl World {
    fn new(seed: u64, mistake: Mistake) -> World {
        let mut random = fastrand::Rng::with_seed(seed);
        let votes = (0..NODES).map(|n| (nth(n), random.u32(1..3))).collect();
        let tie = [None, Some(TieBreaker::Lowest), Some(TieBreaker::Highest)][random.usize(0..3)].clone();
        let fresh = VoterRoll::new(Electorate::new(&votes, &options(false, None, tie)));
        let rolls = votes.keys().map(|name| (name.clone(), ((0, 0), fresh.clone()))).collect();
        let all = view(1, votes.into_keys());
        World { random, mistake, rolls, blank: BTreeSet::new(), sides: vec![all], number: 1, shrunk: 0 }
    }

    /// Returns the newest roll in a partition. Members exchange their rolls when the view begins.
    fn held(&self, side: &View) -> Held {
        let known = side.members.keys().map(|name| self.rolls[name].clone());
        known.max_by_key(|(when, _)| *when).expect("a partition has a member")
    }

    fn quorate(&self, side: &View) -> bool {
        let (_, mut roll) = self.held(side);
        if self.mistake == Mistake::ForgetsPending {
            roll.pending = None;
        }
        let blank = if self.mistake == Mistake::CountsBlank { BTreeSet::new() } else { self.blank.clone() };
        let blank = blank.into_iter().filter(|node| side.contains(node)).collect();
        if self.mistake == Mistake::CountsAll {
            let enough = roll.settled.tally(|_| false, false).expected / 2;
            return side.members.len() > usize::try_from(enough).unwrap();
        }
        compute_quorum(
            side,
            &roll,
            &QuorumOptions::default(),
            &QuorumFacts { all: true, blank, ..QuorumFacts::default() },
        )
        .quorate
    }

    /// Stores a roll on some members of a partition. Returns the members that reported it as stored.
    fn learn(&mut self, side: &View, held: &Held) -> BTreeSet<NodeId> {
        let mut stored = BTreeSet::new();
        for name in side.members.keys() {
            match self.random.u8(0..10) {
                0 | 1 => {}
                2 if self.mistake == Mistake::StoresLate => {
                    stored.insert(name.clone());
                }
                _ => {
                    self.rolls.insert(name.clone(), held.clone());
                    self.blank.remove(name);
                    stored.insert(name.clone());
                }
            }
        }
        stored
    }

    /// Distributes all nodes to new partitions and sometimes replaces a disk. Quorate partitions confirm their roll.
    fn split(&mut self) {
        if self.random.u8(0..8) == 0 {
            self.lose_disk();
        }
        let count = self.random.usize(1..4);
        let mut dealt: Vec<Vec<NodeId>> = vec![Vec::new(); count];
        for name in self.rolls.keys() {
            dealt[self.random.usize(0..count)].push(name.clone());
        }
        self.sides.clear();
        for side in dealt.into_iter().filter(|side| !side.is_empty()) {
            self.number += 1;
            self.sides.push(view(self.number, side));
        }
        // Some members may not have stored the newest roll before the nodes are partitioned again.
        for side in self.sides.clone() {
            if self.quorate(&side) {
                let (_, roll) = self.held(&side);
                self.learn(&side, &((side.ring.number, 0), roll));
            }
        }
    }

    fn lose_disk(&mut self) {
        let name = nth(self.random.usize(0..NODES));
        let votes = (0..NODES).map(nth).map(|name| (name, 1)).collect();
        self.rolls.insert(name.clone(), ((0, 0), VoterRoll::new(Electorate::new(&votes, &QuorumOptions::default()))));
        self.blank.insert(name);
    }

    /// Lets a quorate partition try to change the electorate. The change may remain incomplete.
    fn change(&mut self, side: &View) {
        if !self.quorate(side) {
            return;
        }
        let ((view, index), mut roll) = self.held(side);
        let index = if view == side.ring.number { index + 1 } else { 1 };
        if roll.pending.is_none() {
            let all = Electorate { votes: (0..NODES).map(|n| (nth(n), 1)).collect(), ..roll.settled.clone() };
            roll.propose(all.restricted_to(|node| side.contains(node)));
        }
        let stored = self.learn(side, &((side.ring.number, index), roll.clone()));
        let members = side.members.keys().cloned().collect();
        let granted = |node: &NodeId| stored.contains(node) || self.mistake == Mistake::SealsAtOnce;
        if roll.activate_pending(granted, &members) {
            self.shrunk += u32::from(roll.settled.votes.len() < 4);
            self.learn(side, &((side.ring.number, index + 1), roll));
        }
    }

    /// Returns `true` if more than one partition is quorate.
    fn split_brain(&self) -> bool {
        self.sides.iter().filter(|side| self.quorate(side)).count() > 1
    }
}

/// Returns whether the history of this seed ends in a split brain, and how often fewer than four voters were left.
fn history(seed: u64, mistake: Mistake) -> (bool, u32) {
    let mut world = World::new(seed, mistake);
    for _ in 0..60 {
        world.split();
        if world.split_brain() {
            return (true, world.shrunk);
        }
        for _ in 0..world.random.usize(0..3) {
            let side = world.sides[world.random.usize(0..world.sides.len())].clone();
            world.change(&side);
            if world.split_brain() {
                return (true, world.shrunk);
            }
        }
    }
    (false, world.shrunk)
}

#[test]
#[ignore = "slow"]
fn no_history_ends_in_two_quorate_sides() {
    let mut shrunk = 0;
    for seed in 0..600 {
        let (split, few) = history(seed, Mistake::None);
        assert!(!split, "seed {seed}");
        shrunk += few;
    }
    assert!(shrunk > 30, "too few electorates shrank: {shrunk}");
}

#[test]
fn every_mistake_is_found_by_some_history() {
    for mistake in
        [Mistake::SealsAtOnce, Mistake::ForgetsPending, Mistake::StoresLate, Mistake::CountsAll, Mistake::CountsBlank]
    {
        assert!((0..2000).any(|seed| history(seed, mistake).0), "{mistake:?}");
    }
}

#[test]
fn one_after_the_other_may_go() {
    let tie = options(false, None, Some(TieBreaker::Lowest));
    let all = Electorate::new(&(0..5).map(|n| (nth(n), 1)).collect(), &tie);
    let mut roll = VoterRoll::new(all.clone());
    let carried = |roll: &VoterRoll, side: &View| {
        compute_quorum(side, roll, &tie, &QuorumFacts { all: true, ..QuorumFacts::default() }).quorate
    };
    for left in (1..5).rev() {
        let side = view(left as u64, (0..left).map(nth));
        assert!(carried(&roll, &side), "{left}");
        let target = all.restricted_to(|node| side.contains(node));
        assert!(roll.propose(target.clone()) && !roll.propose(target), "{left}");
        let members = side.members.keys().cloned().collect();
        assert!(!roll.clone().activate_pending(|node| *node == nth(3), &members), "one node is not enough to seal");
        assert!(roll.activate_pending(|node| side.contains(node), &members), "{left}");
    }
    assert!(!carried(&roll, &view(9, (1..5).map(nth))), "removed nodes do not count until they are added again");
    let back = view(10, (0..5).map(nth));
    assert!(carried(&roll, &back) && roll.propose(all) && roll.activate_pending(|_| true, &BTreeSet::new()));
    assert!(carried(&roll, &view(11, (2..5).map(nth))));
}
