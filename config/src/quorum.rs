//! Conditions for quorum: `[quorum]`.

use crate::arbiter::Arbiter;
use crate::id::NodeId;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// Options for quorum decisions (peer: votequorum).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct QuorumOptions {
    /// `two-node`: of two nodes, one vote is enough, and fencing decides which node survives. Implies `wait-for-all`.
    pub two_node: bool,
    /// `wait-for-all`: after a full stop, the cluster becomes quorate only once all nodes have been online together.
    /// `None` for the default: `true` with `two-node`, otherwise `false`.
    pub wait_for_all: Option<bool>,
    /// `auto-tie-breaker`: node whose half stays quorate when the votes are split equally; `None` for neither half.
    pub auto_tie_breaker: Option<TieBreaker>,
    /// `last-man-standing`: lost nodes stop counting, so that nodes can be lost one after the other.
    pub last_man_standing: bool,
    /// `last-man-standing-window`: time after which lost nodes stop counting.
    pub last_man_standing_window: Duration,
    /// `[quorum.arbiter]`: an external service with votes of its own.
    pub arbiter: Option<Arbiter>,
}

/// The node whose half stays quorate when the cluster splits into halves with equal votes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub enum TieBreaker {
    /// `"lowest"`: the first node with a vote, by name.
    Lowest,
    /// `"highest"`: the last node with a vote, by name.
    Highest,
    /// The node with this name.
    Node(NodeId),
}

impl fmt::Display for TieBreaker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            TieBreaker::Lowest => "lowest",
            TieBreaker::Highest => "highest",
            TieBreaker::Node(name) => name.as_str(),
        })
    }
}

impl QuorumOptions {
    /// Returns `true` if all nodes must have been online together before the first quorum.
    #[must_use]
    pub fn waits_for_all(&self) -> bool {
        self.wait_for_all == Some(true)
    }
}
