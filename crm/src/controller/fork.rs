//! Detection of partitions that both continued after quorum was forced. Their histories cannot be merged.
//!
//! Forced quorum assumes that the other nodes are off. If they were not, both partitions may have changed the
//! configuration and run services, and the higher version would silently replace the other. The hellos show this: a
//! node that was in a quorate view after the fork, but whose history lacks the fork, cannot have known of it, because a
//! quorate view adopts the latest version of its members, including its forks. Nodes that were only offline were in no
//! quorate view after the fork and join as usual.
//!
//! A partition with quorum, by the votes in its own history, stays rather than one without: a node that returns alone
//! does not stop a cluster. Of two with quorum, the one with more votes stays, counted by its members' own cluster
//! files (the electorate set by force does not matter). If the votes are equal, the larger one stays, then the one with
//! fewer forks, because it needed fewer confirmations by an operator.
//!
//! Version numbers do not distinguish such partitions: both may have the same ring number, and so equal versions with
//! different content. The fork does: it is part of the content from the moment quorum is forced. So versions are
//! compared only among members with the same history.

use crate::message::Hello;
use config::NodeId;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Returns `true` if `one` was quorate after a fork in the history of `other` that its own history lacks.
fn diverged_after_fork(one: &Hello, other: &Hello) -> bool {
    let unknown = |fork: &&crate::cib::Fork| !one.forks.contains(fork) && one.generation > fork.after;
    other.forks.iter().any(|fork| unknown(&fork))
}

/// Returns the members that must leave. Empty if all members share one history.
pub(super) fn diverged_members<'a>(hellos: impl Iterator<Item = (&'a NodeId, &'a Hello)>) -> BTreeSet<NodeId> {
    let hellos: Vec<(&NodeId, &Hello)> = hellos.collect();
    let apart = |one: &Hello, other: &Hello| diverged_after_fork(one, other) || diverged_after_fork(other, one);
    let torn = |hello: &Hello| hellos.iter().any(|(_, other)| apart(hello, other));
    // All members get the same result, because it depends only on the hellos.
    let weight = |hello: &Hello| {
        let side: Vec<&(&NodeId, &Hello)> =
            hellos.iter().filter(|(_, other)| torn(other) && other.forks == hello.forks).collect();
        let newest = side.iter().max_by_key(|(name, hello)| (hello.generation, *name));
        let here = |node: &NodeId| side.iter().any(|(name, _)| *name == node);
        let acts =
            newest.is_some_and(|(_, newest)| newest.roll.electorates().all(|all| all.tally(here, false).has_quorum()));
        let votes = side.iter().fold(0_u32, |votes, (_, hello)| votes.saturating_add(hello.votes));
        (acts, votes, side.len())
    };
    let rank = |hello: &Hello| (Reverse(weight(hello)), hello.forks.len(), Reverse(hello.generation));
    let first = hellos.iter().filter(|(_, hello)| torn(hello)).min_by_key(|(name, hello)| (rank(hello), *name));
    let Some((_, stays)) = first else { return BTreeSet::new() };
    hellos.iter().filter(|(_, hello)| apart(hello, stays)).map(|(name, _)| (*name).clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::diverged_members;
    use crate::cib::{Fork, Generation, NodeStatus};
    use crate::message::{Hello, ViewProgress};
    use config::NodeId;
    use membership::{Electorate, RingId, VoterRoll};

    const fn version(view: u64, index: u64) -> Generation {
        Generation { view, index }
    }

    fn member(name: &str, generation: Generation, votes: u32, forks: &[Fork]) -> (NodeId, Hello) {
        let node = NodeId::new(name).unwrap();
        let hello = Hello {
            ring: RingId { number: 20, representative: node.clone() },
            generation,
            alone_since: None,
            durable: 0,
            status: 0,
            progress: ViewProgress::default(),
            since: None,
            own: NodeStatus::default(),
            forks: forks.to_vec(),
            votes,
            roll: VoterRoll::new(electorate(&[name])),
        };
        (node, hello)
    }

    fn electorate(names: &[&str]) -> Electorate {
        Electorate {
            votes: names.iter().map(|name| (NodeId::new(name).unwrap(), 1)).collect(),
            ..Electorate::default()
        }
    }

    fn forced(view: u64, by: &str, after: Generation) -> Fork {
        Fork { view, by: NodeId::new(by).unwrap(), after }
    }

    fn out(members: &[(NodeId, Hello)]) -> Vec<&str> {
        let out = diverged_members(members.iter().map(|(name, hello)| (name, hello)));
        members
            .iter()
            .map(|(name, _)| name.as_str())
            .filter(|name| out.iter().any(|gone| gone.as_str() == *name))
            .collect()
    }

    #[test]
    fn one_history_parts_nobody() {
        let fork = [forced(9, "gamma", version(8, 5))];
        assert!(out(&[member("alpha", version(8, 5), 1, &[]), member("beta", version(3, 0), 1, &[])]).is_empty());
        let away = [member("alpha", version(8, 5), 1, &[]), member("gamma", version(9, 1), 1, &fork)];
        assert!(out(&away).is_empty(), "alpha was in no quorate view since");
    }

    #[test]
    fn equal_versions_of_two_histories_are_not_taken_for_one() {
        let fork = [forced(9, "gamma", version(8, 5))];
        let torn = [
            member("alpha", version(9, 1), 1, &[]),
            member("beta", version(9, 1), 1, &[]),
            member("gamma", version(9, 1), 1, &fork),
        ];
        assert_eq!(out(&torn), ["gamma"]);
        let other = [forced(9, "alpha", version(8, 5))];
        let twice = [member("alpha", version(9, 1), 1, &other), member("gamma", version(9, 1), 1, &fork)];
        assert_eq!(out(&twice), ["gamma"], "both were forced in views with the same number, and one must leave");
    }

    #[test]
    fn one_that_may_not_act_does_not_stop_those_who_may() {
        let fork = [forced(9, "gamma", version(8, 3))];
        let three = VoterRoll::new(electorate(&["alpha", "beta", "gamma"]));
        let old = |name| {
            let (name, hello) = member(name, version(8, 5), 1, &[]);
            (name, Hello { roll: three.clone(), ..hello })
        };
        let gamma = member("gamma", version(9, 1), 1, &fork);
        assert_eq!(out(&[old("alpha"), gamma.clone()]), ["alpha"]);
        assert_eq!(
            out(&[old("alpha"), old("beta"), gamma]),
            ["gamma"],
            "two of three are quorate too, and have more \
         votes"
        );
    }

    #[test]
    fn who_went_further_than_the_forcing_node_knew_did_so_in_the_same_view_too() {
        let fork = [forced(9, "gamma", version(8, 3))];
        let torn = [member("alpha", version(8, 5), 2, &[]), member("gamma", version(9, 1), 1, &fork)];
        assert_eq!(out(&torn), ["gamma"]);
    }

    #[test]
    fn the_side_with_more_votes_stays_and_among_equals_the_larger_one() {
        let fork = [forced(9, "beta", version(8, 5))];
        let votes = [
            member("alpha", version(9, 0), 3, &[]),
            member("beta", version(12, 0), 1, &fork),
            member("gamma", version(12, 0), 1, &fork),
        ];
        assert_eq!(out(&votes), ["beta", "gamma"]);
        let larger = [
            member("alpha", version(9, 0), 2, &[]),
            member("beta", version(12, 0), 1, &fork),
            member("gamma", version(12, 0), 1, &fork),
        ];
        assert_eq!(out(&larger), ["alpha"], "a node that was offline for long does not stop the others");
    }
}
