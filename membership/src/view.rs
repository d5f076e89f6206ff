//! The agreed set of members. Each change of membership makes a new view.

use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Random identifier of one run of a daemon. Distinguishes a node that has returned from the one that was lost.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Incarnation(pub u64);

impl fmt::Display for Incarnation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl fmt::Debug for Incarnation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Identifier of a view. `number` grows with every view that a node takes part in and is never used again, even after a
/// restart, if it [is reserved](View::is_reserved). The representative distinguishes concurrent views of a
/// partitioned cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RingId {
    /// Ring number, higher than that of all earlier views of its members.
    pub number: u64,
    /// Member with the lowest name.
    pub representative: NodeId,
}

impl fmt::Display for RingId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.representative)
    }
}

/// An installed view. Until the next one, all members that stay connected get the same messages in the same order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct View {
    /// Identifier of the view.
    pub ring: RingId,
    /// Members of the view and their incarnations.
    pub members: BTreeMap<NodeId, Incarnation>,
    /// Members that came from the same previous view as this node, including itself: the transitional configuration of
    /// extended virtual synchrony. They delivered exactly the same messages in that view.
    pub came_along: BTreeSet<NodeId>,
    /// `false` if the disk of this node has failed to reserve the ring number, so its next incarnation may use it
    /// again.
    pub is_reserved: bool,
}

impl View {
    /// Returns `true` if `node` is a member.
    #[must_use]
    pub fn contains(&self, node: &NodeId) -> bool {
        self.members.contains_key(node)
    }
}
