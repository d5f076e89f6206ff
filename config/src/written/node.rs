//! Configured nodes.

use super::AttributeSet;
use crate::Score;
use serde::{Deserialize, Serialize};

/// A configured node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// ID of the node in the status; equal to `name` if it has no other.
    pub id: String,
    /// Name of the node.
    pub name: String,
    /// Kind of the node.
    pub kind: NodeKind,
    /// Initial score of the node for every resource.
    pub score: Score,
    /// Permanent attributes, including `standby` and `maintenance`.
    pub attributes: Vec<AttributeSet>,
    /// Capacities of the node.
    pub utilization: Vec<AttributeSet>,
}

/// Kind of a configured node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeKind {
    /// A member of the cluster.
    #[default]
    Member,
    /// Node that runs no resources: a vote-only node, or a ping node of an old CIB.
    Ping,
}
