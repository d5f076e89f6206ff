//! Changes of the voting nodes. Nodes can be added and removed. With last-man-standing, only the remaining nodes count,
//! so that a cluster can lose one node after another and stay quorate.
//!
//! During a change, both the old and the new electorate must have quorum. Otherwise a partition that does not know of
//! the change could be quorate at the same time as one that does:
//!
//! ```text
//! settled(A) --propose(B)--> pending(A, B) --secured in A and in B, seal--> settled(B)
//!                            both A and B need quorum
//! ```
//!
//! A roll is part of the state that a cluster stores and passes on to joining nodes. If two rolls differ, the one from
//! the later quorate partition is valid. **Secured** means stored on enough disks that every partition that can be
//! quorate later has one of them (see [`Electorate::is_secured`]). This excludes two quorate partitions:
//!
//! - A partition with quorum in A has a member that stored the proposal, and therefore knows of B.
//! - A partition that knows of B needs quorum in B. It shares a node with every other partition that has quorum in B.
//!
//! A node that lost its disk no longer knows what it stored. It must not count until it has received the state again
//! (see [`QuorumFacts::blank`](super::QuorumFacts::blank)).

use super::electorate::Electorate;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Voting nodes and the pending change of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoterRoll {
    /// Electorate that is active on this node.
    pub settled: Electorate,
    /// Proposed electorate. It may already be active on other nodes.
    pub pending: Option<Electorate>,
}

impl VoterRoll {
    /// Creates the voter roll of a new cluster.
    #[must_use]
    pub fn new(settled: Electorate) -> VoterRoll {
        VoterRoll { settled, pending: None }
    }

    /// Returns the electorates that must have quorum: one, or two during a change.
    pub fn electorates(&self) -> impl Iterator<Item = &Electorate> {
        [Some(&self.settled), self.pending.as_ref()].into_iter().flatten()
    }

    /// Returns the pending electorate, or else the settled one.
    #[must_use]
    pub fn latest(&self) -> &Electorate {
        self.pending.as_ref().unwrap_or(&self.settled)
    }

    /// Returns all nodes that vote in any electorate.
    #[must_use]
    pub fn nodes(&self) -> BTreeSet<NodeId> {
        self.electorates().flat_map(Electorate::nodes).collect()
    }

    /// Proposes another electorate. Returns `false` if nothing would change, or if a proposal is pending: it may
    /// already be active on other nodes and must be sealed first. Only a quorate partition may propose.
    pub fn propose(&mut self, target: Electorate) -> bool {
        if self.pending.is_some() || target == self.settled {
            return false;
        }
        self.pending = Some(target);
        true
    }

    /// Activates the pending electorate if enough nodes have `stored` the proposal. `members` are the nodes of this
    /// partition. Returns `true` if the electorate was activated.
    pub fn activate_pending(&mut self, stored: impl Fn(&NodeId) -> bool, members: &BTreeSet<NodeId>) -> bool {
        if self.pending.is_none() || !self.is_secured(stored, members) {
            return false;
        }
        self.settled = self.pending.take().expect("checked above");
        true
    }

    /// Returns `true` if every partition that can be quorate later contains a node that `stored` the data.
    #[must_use]
    pub fn is_secured(&self, stored: impl Fn(&NodeId) -> bool, members: &BTreeSet<NodeId>) -> bool {
        self.electorates().all(|chamber| chamber.is_secured(&stored, members))
    }
}
