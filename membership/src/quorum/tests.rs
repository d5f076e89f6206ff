//! Tests each quorum rule with a table. Checks for all small clusters and for random histories that two partitions are
//! never both quorate.

mod histories;

use super::*;
use crate::view::{Incarnation, RingId};
use config::TieBreaker;
use std::collections::BTreeSet;

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

/// Returns the nth of eight nodes.
fn nth(n: usize) -> NodeId {
    node(["alpha", "beta", "gamma", "delta", "epsilon", "zeta", "eta", "theta"].map(|name| &name[..1])[n])
}

fn view(number: u64, members: impl IntoIterator<Item = NodeId>) -> View {
    let members: BTreeMap<NodeId, Incarnation> = members.into_iter().map(|name| (name, Incarnation(1))).collect();
    let representative = members.keys().next().cloned().unwrap_or_else(|| node("nobody"));
    View { ring: RingId { number, representative }, members, came_along: BTreeSet::new(), is_reserved: true }
}

fn options(two_node: bool, wait: Option<bool>, tie: Option<TieBreaker>) -> QuorumOptions {
    QuorumOptions { two_node, wait_for_all: wait, auto_tie_breaker: tie, ..QuorumOptions::default() }
}

/// Creates a roll from names and votes: `a1 b1 c2`.
fn roll(all: &str, options: &QuorumOptions) -> VoterRoll {
    let votes = all.split(' ').map(|text| (node(&text[..1]), text[1..].parse().unwrap())).collect();
    VoterRoll::new(Electorate::new(&votes, options))
}

/// Returns the result as `yes 2/4 needs 3`. `all` has names and votes (`a1 b1 c2`), `here` has names (`a b`).
fn answer(all: &str, here: &str, options: &QuorumOptions, seen: bool) -> String {
    let seen = QuorumFacts { all: seen, ..QuorumFacts::default() };
    let Quorum { quorate, votes, expected, needed, awaited, .. } =
        compute_quorum(&view(1, here.split_whitespace().map(node)), &roll(all, options), options, &seen);
    let waits: String = awaited.iter().map(|node| format!(" waits for {node}")).collect();
    format!("{} {votes}/{expected} needs {needed}{waits}", if quorate { "yes" } else { "no" })
}

#[test]
fn the_rules() {
    let plain = || options(false, None, None);
    let two = || options(true, None, None);
    let wait = || options(false, Some(true), None);
    let tie = |rule| options(false, None, Some(rule));
    let named = |name| tie(TieBreaker::Node(node(name)));
    for (all, here, options, seen, expected) in [
        ("a1 b1 c1", "a b", plain(), false, "yes 2/3 needs 2"),
        ("a1 b1 c1", "c", plain(), true, "no 1/3 needs 2"),
        ("a1 b1 c1 d1", "a b", plain(), true, "no 2/4 needs 3"),
        ("a3 b1 c1", "a", plain(), true, "yes 3/5 needs 3"),
        ("a3 b1 c1", "b c", plain(), true, "no 2/5 needs 3"),
        // a node without votes, an unknown node, no votes at all
        ("a1 b0", "a", plain(), true, "yes 1/1 needs 1"),
        ("a1 b0", "b", plain(), true, "no 0/1 needs 1"),
        ("a1 b1 c1", "a x y", plain(), true, "no 1/3 needs 2"),
        ("a0 b0", "a b", plain(), true, "no 0/0 needs 1"),
        ("a0 b0", "a b", tie(TieBreaker::Lowest), true, "no 0/0 needs 1"),
        // the option `two-node`
        ("a1 b1", "b", two(), true, "no 1/2 needs 2"),
        ("a1 b1", "a b", two(), false, "yes 2/2 needs 2"),
        ("a1 b1 c1", "b", two(), true, "no 1/3 needs 2"),
        // wait-for-all, which does not wait for nodes without votes
        ("a1 b1 c1", "a b", wait(), false, "no 2/3 needs 2 waits for c"),
        ("a1 b1 c1", "a b", wait(), true, "yes 2/3 needs 2"),
        ("a1 b1 c0", "a b", wait(), false, "yes 2/2 needs 2"),
        // ties between two partitions
        ("a1 b1 c1 d1", "a b", tie(TieBreaker::Lowest), true, "yes 2/4 needs 2"),
        ("a1 b1 c1 d1", "c d", tie(TieBreaker::Lowest), true, "no 2/4 needs 3"),
        ("a1 b1 c1 d1", "c d", tie(TieBreaker::Highest), true, "yes 2/4 needs 2"),
        ("a1 b1 c1 d1", "b d", named("b"), true, "yes 2/4 needs 2"),
        ("a1 b1 c1 d1", "c d", named("b"), true, "no 2/4 needs 3"),
        ("a1 b1 c1 d1", "a", tie(TieBreaker::Lowest), true, "no 1/4 needs 2"),
        ("a1 b1 c1 d1", "b c d", tie(TieBreaker::Lowest), true, "yes 3/4 needs 3"),
        ("a0 b1 c1", "a b", tie(TieBreaker::Lowest), true, "yes 1/2 needs 1"),
        ("a0 b1 c1", "a c", tie(TieBreaker::Lowest), true, "no 1/2 needs 2"),
        ("a0 b1 c1", "a b", named("a"), true, "no 1/2 needs 2"),
        ("a1 b1 c1", "a", tie(TieBreaker::Lowest), true, "no 1/3 needs 2"),
    ] {
        assert_eq!(answer(all, here, &options, seen), expected, "{all} | {here} | {options:?} {seen}");
    }
}

/// Returns all pairs of partitions without a common node, as bit masks.
fn sides(count: usize) -> impl Iterator<Item = (usize, usize)> {
    let all = 0..1usize << count;
    all.clone().flat_map(move |one| all.clone().filter(move |other| one & other == 0).map(move |other| (one, other)))
}

fn members(bits: usize) -> impl Iterator<Item = NodeId> {
    (0..8).filter(move |n| bits & (1 << n) != 0).map(nth)
}

/// Returns the first pair of partitions that are both quorate under a rule.
fn both(count: usize, rule: impl Fn(&View) -> bool) -> Option<(usize, usize)> {
    sides(count).find(|(one, other)| rule(&view(1, members(*one))) && rule(&view(2, members(*other))))
}

#[test]
fn two_sides_are_never_both_quorate() {
    let mut random = fastrand::Rng::with_seed(4);
    for round in 0..300 {
        let count = 1 + round % 6;
        let votes: BTreeMap<NodeId, u32> = (0..count).map(|n| (nth(n), random.u32(0..5))).collect();
        let tie = match random.u8(0..4) {
            0 => None,
            1 => Some(TieBreaker::Lowest),
            2 => Some(TieBreaker::Highest),
            _ => Some(TieBreaker::Node(nth(random.usize(0..count)))),
        };
        let wait = [None, Some(true), Some(false)][random.usize(0..3)];
        let options = options(false, wait, tie);
        let seen = QuorumFacts { all: random.bool(), ..QuorumFacts::default() };
        let mut roll = VoterRoll::new(Electorate::new(&votes, &options));
        if random.bool() {
            let keep = random.usize(0..1 << count);
            roll.propose(roll.settled.restricted_to(|node| members(keep).any(|kept| kept == *node)));
        }
        let found = both(count, |view| compute_quorum(view, &roll, &options, &seen).quorate);
        assert_eq!(found, None, "{roll:?} {options:?} {seen:?}");
        let roll = VoterRoll::new(roll.settled);
        let all = compute_quorum(&view(1, votes.keys().cloned()), &roll, &options, &QuorumFacts::default());
        assert_eq!(all.quorate, all.expected > 0, "all nodes together are quorate if any has votes");
    }
}

/// Checks that the search above finds common mistakes in rules.
#[test]
fn wrong_rules_are_found_out() {
    let plain = options(false, None, None);
    let four = Electorate::new(&(0..4).map(|n| (nth(n), 1)).collect(), &plain);
    let present = |view: &View| four.tally(|node| view.contains(node), false).votes;
    assert!(both(4, |view| present(view) >= 2).is_some(), "half of the votes is enough");
    let lowest_here = |view: &View| present(view) >= 2 && view.members.keys().next() == Some(&nth(0));
    assert_eq!(both(4, lowest_here), None);
    let any_tie = |view: &View| present(view) >= 2 && view.members.keys().any(|node| *node <= nth(1));
    assert!(both(4, any_tie).is_some(), "two tie-breakers");
    let two = options(true, Some(false), None);
    let pair = roll("a1 b1", &two);
    let any = QuorumFacts { all: true, ..QuorumFacts::default() };
    let found = both(2, |view| compute_quorum(view, &pair, &two, &any).quorate);
    assert_eq!(found, None, "one of two nodes must first get the vote of the other one");
}

#[test]
fn who_lost_its_disk_does_not_count_before_it_was_taken_in() {
    let plain = options(false, None, None);
    let three = roll("a1 b1 c1", &plain);
    let ask = |here: &str, blank: &str| {
        let seen =
            QuorumFacts { all: true, blank: blank.split_whitespace().map(node).collect(), ..QuorumFacts::default() };
        let found = compute_quorum(&view(1, here.split_whitespace().map(node)), &three, &plain, &seen);
        (found.quorate, found.votes, found.blank.len())
    };
    assert_eq!(ask("a b", ""), (true, 2, 0));
    assert_eq!(ask("a b", "b"), (false, 1, 1), "c may have continued with b, which lost the data");
    assert_eq!(ask("a b c", "b"), (true, 3, 0), "a and c have quorum and accept b");
    assert_eq!(ask("a b c", "b c"), (true, 3, 0), "no other partition exists");
}

#[test]
fn wait_for_all_does_not_wait_for_a_node_that_is_being_removed() {
    let wait = options(false, Some(true), None);
    let ask = |from: &str, to: &str, here: &str| {
        let roll = VoterRoll { pending: Some(roll(to, &wait).settled), ..roll(from, &wait) };
        let found = compute_quorum(&view(1, here.split_whitespace().map(node)), &roll, &wait, &QuorumFacts::default());
        (found.quorate, found.awaited)
    };
    assert_eq!(ask("a1 b1 c1 d1", "a1 b1 c1", "a b c"), (true, vec![]));
    assert_eq!(ask("a1 b1 c1 d1", "a1 b1 c1", "a b"), (false, vec![node("c")]));
    assert_eq!(ask("a1 b1 c1 d1", "a1 b1", "a b"), (false, vec![]), "the old voters need quorum as well");
}

#[test]
fn an_arbiter_counts_for_whom_it_says() {
    let plain = options(false, None, None);
    let mut pair = roll("a1 b1", &plain);
    let arbiter = config::Arbiter {
        address: String::new(),
        fingerprint: [1; 32],
        algorithm: config::Algorithm::Split,
        tie_breaker: TieBreaker::Lowest,
        heuristics: Vec::new(),
        heuristics_timeout: std::time::Duration::ZERO,
    };
    (pair.settled.external, pair.settled.arbiter) = (1, Some(arbiter));
    let ask = |here: &str, granted: Option<bool>| {
        // The votes of another arbiter never count.
        let replies = granted.map(|granted| ([1; 32], granted)).into_iter().chain([([2; 32], true)]);
        let replies = replies.map(|(arbiter, granted)| (config::format_fingerprint(&arbiter), granted)).collect();
        let seen = QuorumFacts { all: true, replies, ..QuorumFacts::default() };
        let found = compute_quorum(&view(1, here.split_whitespace().map(node)), &pair, &plain, &seen);
        (found.quorate, found.awaits_arbiter(), format!("{}/{} needs {}", found.votes, found.expected, found.needed))
    };
    assert_eq!(ask("a", None), (false, true, "1/3 needs 2".to_owned()));
    assert_eq!(ask("a", Some(false)), (false, false, "1/3 needs 2".to_owned()));
    assert_eq!(ask("a", Some(true)), (true, false, "2/3 needs 2".to_owned()));
    assert_eq!(ask("a b", None), (true, false, "2/3 needs 2".to_owned()), "the arbiter's reply would change nothing");
}

/// Checks for all small clusters that every later quorate partition contains a node that stored secured data.
#[test]
fn what_is_secured_is_known_to_every_later_quorum() {
    let mut random = fastrand::Rng::with_seed(7);
    for round in 0..300 {
        let count = 1 + round % 5;
        let votes: BTreeMap<NodeId, u32> = (0..count).map(|n| (nth(n), random.u32(0..4))).collect();
        let tie = [None, Some(TieBreaker::Lowest), Some(TieBreaker::Highest)][random.usize(0..3)].clone();
        let mut electorate = Electorate::new(&votes, &options(false, None, tie.clone()));
        electorate.external = if tie.is_none() { random.u32(0..3) } else { 0 };
        for (stored, later) in sides(count) {
            let here = |bits: usize| move |node: &NodeId| members(bits).any(|member| member == *node);
            // The partition has one more member, which did not store the data. Otherwise all members would have it.
            let part = members(stored).chain([node("z")]).collect();
            let both = electorate.is_secured(here(stored), &part) && electorate.tally(here(later), true).has_quorum();
            assert!(!both, "{electorate:?}: {stored:b} stored the data, {later:b} is quorate");
        }
    }
}
