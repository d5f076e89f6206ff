//! Voting nodes and the rules for counting their votes.

use super::tie;
use config::{Arbiter, Config, NodeId, QuorumOptions, TieBreaker};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Voting nodes and the rules for counting their votes. Of two partitions without a common node, at most one has
/// quorum. An arbiter must therefore grant its votes to only one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Electorate {
    /// Votes of each voting node.
    pub votes: BTreeMap<NodeId, u32>,
    /// `true` if a node that has fenced the other one takes its vote. Until then, quorum needs both.
    pub two_node: bool,
    /// Rule that selects the partition that keeps quorum in a tie.
    pub tie_breaker: Option<TieBreaker>,
    /// Votes of an external arbiter, which grants them to one view at a time; 0 without an arbiter.
    pub external: u32,
    /// Arbiter that has these votes. The votes of another one do not count.
    pub arbiter: Option<Arbiter>,
}

/// Replies of arbiters for one view, by their fingerprints: `true` if the view may count their votes. There are two
/// arbiters while one replaces the other.
pub type ArbiterReplies = BTreeMap<String, bool>;

/// Vote count of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Tally {
    /// Votes of this partition, including those that the arbiter grants.
    pub votes: u32,
    /// Total votes of all voting nodes and the arbiter.
    pub expected: u32,
    /// Votes that this partition needs for quorum.
    pub needed: u32,
}

impl Tally {
    /// Returns `true` if the votes reach quorum.
    #[must_use]
    pub fn has_quorum(self) -> bool {
        self.votes > 0 && self.votes >= self.needed
    }
}

impl Electorate {
    /// Creates an electorate of all nodes that have votes.
    #[must_use]
    pub fn new(votes: &BTreeMap<NodeId, u32>, options: &QuorumOptions) -> Electorate {
        let votes: BTreeMap<NodeId, u32> =
            votes.iter().filter(|(_, votes)| **votes > 0).map(|(node, votes)| (node.clone(), *votes)).collect();
        let two_node = options.two_node && votes.len() == 2;
        let sum = votes.values().sum();
        let external = options.arbiter.as_ref().map_or(0, |arbiter| arbiter.algorithm.votes(sum));
        let (tie_breaker, arbiter) = (options.auto_tie_breaker.clone(), options.arbiter.clone());
        Electorate { votes, two_node, tie_breaker, external, arbiter }
    }

    /// Creates the electorate that a cluster file defines.
    #[must_use]
    pub fn from_config(config: &Config) -> Electorate {
        let votes = config.ring_nodes().map(|node| (node.name.clone(), node.votes)).collect();
        Electorate::new(&votes, &config.quorum)
    }

    /// Returns an electorate with the same rules that contains only the nodes accepted by `keep`.
    #[must_use]
    pub fn restricted_to(&self, keep: impl Fn(&NodeId) -> bool) -> Electorate {
        let votes = self.votes.iter().filter(|(node, _)| keep(node)).map(|(node, votes)| (node.clone(), *votes));
        Electorate { votes: votes.collect(), ..self.clone() }
    }

    /// Returns the voting nodes.
    #[must_use]
    pub fn nodes(&self) -> BTreeSet<NodeId> {
        self.votes.keys().cloned().collect()
    }

    /// Counts the votes of the nodes that are `here`, and those of the arbiter if they are `granted`.
    #[must_use]
    pub fn tally(&self, here: impl Fn(&NodeId) -> bool, granted: bool) -> Tally {
        let own = self.votes.values().sum::<u32>();
        let present = self.sum_votes(&here);
        let expected = own + self.external;
        let tie = tie::find_tie_breaker(&self.votes, self.tie_breaker.as_ref());
        let needed = if tie.is_some_and(here) {
            // For an odd number of votes this is the majority: there is no tie to break.
            expected.div_ceil(2)
        } else {
            expected / 2 + 1
        };
        // The arbiter only supports voting nodes: a partition without votes of its own cannot become quorate.
        let given = if granted && present > 0 { self.external } else { 0 };
        Tally { votes: present + given, expected, needed }
    }

    /// Returns `true` if the nodes that are `here` have quorum, or get it when they have fenced the other node.
    #[must_use]
    pub fn can_continue(&self, here: impl Fn(&NodeId) -> bool, granted: bool) -> bool {
        self.tally(&here, granted).has_quorum() || self.two_node && self.votes.keys().any(here)
    }

    /// Returns the reply of this electorate's arbiter, if it has one and has replied.
    #[must_use]
    pub fn reply(&self, replies: &ArbiterReplies) -> Option<bool> {
        replies.get(&config::format_fingerprint(&self.arbiter.as_ref()?.fingerprint)).copied()
    }

    /// Returns `true` if every partition that can be quorate later contains a node that `stored` the data. With an
    /// arbiter (which stores no data) this may require that all `members` of this partition have it.
    #[must_use]
    pub fn is_secured(&self, stored: impl Fn(&NodeId) -> bool, members: &BTreeSet<NodeId>) -> bool {
        if self.external > 0 {
            let own = self.votes.values().sum::<u32>();
            let least = ((own + self.external) / 2 + 1).saturating_sub(self.external);
            let overlaps = self.sum_votes(&stored) + least > own;
            return self.sum_votes(&stored) == own
                || overlaps
                || (self.votes.keys().any(&stored) && members.iter().all(stored));
        }
        self.tally(stored, false).has_quorum()
    }

    /// Returns `true` if the nodes that are `here` have more than half of all node votes. Ignores options and the
    /// arbiter.
    #[must_use]
    pub fn has_majority(&self, here: impl Fn(&NodeId) -> bool) -> bool {
        2 * self.sum_votes(here) > self.votes.values().sum::<u32>()
    }

    fn sum_votes(&self, here: impl Fn(&NodeId) -> bool) -> u32 {
        self.votes.iter().filter(|(node, _)| here(node)).map(|(_, votes)| votes).sum()
    }
}
