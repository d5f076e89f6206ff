//! Determines whether a view has quorum. Pure functions of the view, the voters and past observations.
//!
//! ```text
//!   present votes ---> more than half of all? ---------------- yes --> wait-for-all satisfied? -- yes --> quorate
//!                      exactly half, with the tie-breaker? --- yes -->           |
//!                      with the arbiter's votes? ------------- yes -->           no --> not quorate yet
//! ```
//!
//! **Invariant: of two partitions without a common node, at most one is quorate.** Each rule has its own file. An
//! [`Electorate`] defines the voters, a [`VoterRoll`] changes them.
//!
//! The result can change within a view, when the arbiter replies or the voters change. All members learn of both at the
//! same position in the agreed order and recompute the result there, so they always agree.

mod electorate;
mod tie;
mod voter_roll;
mod wait;

pub use electorate::{ArbiterReplies, Electorate, Tally};
pub use voter_roll::VoterRoll;

use crate::view::View;
use config::{NodeId, QuorumOptions};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Result of the quorum computation and the vote counts behind it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Quorum {
    /// `true` if this partition is quorate.
    pub quorate: bool,
    /// Votes present, including those of the arbiter if it grants them.
    pub votes: u32,
    /// Total votes, including those of the arbiter.
    pub expected: u32,
    /// Votes required for quorum: more than half, unless an option changes this for the partition.
    pub needed: u32,
    /// Nodes that `wait-for-all` still waits for. Empty if the option is satisfied or off.
    pub awaited: Vec<NodeId>,
    /// Votes of each voting node.
    #[serde(default)]
    pub voters: BTreeMap<NodeId, u32>,
    /// Proposed voters while a change is pending. They must reach quorum as well.
    #[serde(default)]
    pub next: Option<PendingVoters>,
    /// Votes of the arbiter, if one is configured.
    #[serde(default)]
    pub external: Option<ArbiterVotes>,
    /// Members without stored data whose votes do not count. They count once the other members have quorum or all nodes
    /// are online.
    #[serde(default)]
    pub blank: Vec<NodeId>,
    /// With `two-node`: the other node, while this one has no quorum but may fence it. It keeps its services meanwhile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub opponent: Option<NodeId>,
}

/// Proposed change of the voting nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PendingVoters {
    /// Votes of each node after the change.
    pub voters: BTreeMap<NodeId, u32>,
    /// Vote count of this partition after the change.
    pub tally: Tally,
}

/// Votes of the cluster's arbiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ArbiterVotes {
    /// Number of votes that the arbiter can grant.
    pub votes: u32,
    /// `true` if the arbiter grants its votes to this view; `None` until it has replied.
    pub granted: Option<bool>,
    /// `true` if the view is quorate with these votes and not quorate without them.
    pub decides: bool,
}

/// Facts other than the view that the quorum depends on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuorumFacts {
    /// `true` if all nodes were in one view at the same time since this partition last stopped completely, or if a
    /// member comes from a quorate view. `wait-for-all` requires this (peer: votequorum(5)).
    pub all: bool,
    /// Members without stored data: new nodes, and nodes that lost their data or have an old disk.
    pub blank: BTreeSet<NodeId>,
    /// `true` if nodes outside the roll may have newer data: a node is missing that has lost its vote, or no member has
    /// ever learned who the nodes are.
    pub may_lack_nodes: bool,
    /// Replies of the arbiters for this view.
    pub replies: ArbiterReplies,
}

impl Quorum {
    /// Returns `true` if services continue to run: the partition has quorum, or fencing may still give it quorum.
    #[must_use]
    pub fn keeps_services(&self) -> bool {
        self.quorate || self.opponent.is_some()
    }

    /// Returns `true` if quorum depends only on the arbiter, which has not replied yet.
    #[must_use]
    pub fn awaits_arbiter(&self) -> bool {
        self.external.is_some_and(|external| external.decides && external.granted.is_none())
    }
}

/// Determines whether `view` is quorate.
#[must_use]
pub fn compute_quorum(view: &View, roll: &VoterRoll, options: &QuorumOptions, seen: &QuorumFacts) -> Quorum {
    let awaited = if options.waits_for_all() && !seen.all {
        wait::missing_voters(roll, |node| view.contains(node))
    } else {
        Vec::new()
    };
    // If all nodes are online, no other partition can have continued with data that a blank node has lost.
    let complete = !seen.may_lack_nodes && roll.nodes().iter().all(|node| view.contains(node));
    let counts = |node: &NodeId| view.contains(node) && !seen.blank.contains(node);
    let carried = |here: &dyn Fn(&NodeId) -> bool, granted: &dyn Fn(&Electorate) -> bool| {
        awaited.is_empty() && roll.electorates().all(|chamber| chamber.tally(here, granted(chamber)).has_quorum())
    };
    let granted = |chamber: &Electorate| chamber.reply(&seen.replies) == Some(true);
    let blank_count = complete || carried(&counts, &granted);
    let here = |node: &NodeId| view.contains(node) && (blank_count || counts(node));
    let Tally { votes, expected, needed } = roll.settled.tally(here, granted(&roll.settled));
    let next = roll
        .pending
        .as_ref()
        .map(|next| PendingVoters { voters: next.votes.clone(), tally: next.tally(here, granted(next)) });
    let with_arbiter = || roll.electorates().filter(|chamber| chamber.external > 0);
    let external = with_arbiter().map(|chamber| chamber.external).max().map(|votes| ArbiterVotes {
        votes,
        granted: with_arbiter().map(|chamber| chamber.reply(&seen.replies)).min().flatten(),
        decides: carried(&here, &|_| true) && !carried(&here, &|_| false),
    });
    let blank = if blank_count { Vec::new() } else { seen.blank.iter().cloned().collect() };
    let (quorate, voters) = (carried(&here, &granted), roll.settled.votes.clone());
    Quorum { quorate, votes, expected, needed, awaited, voters, next, external, blank, opponent: None }
}

#[cfg(test)]
mod tests;
