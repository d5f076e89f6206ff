//! Cluster nodes: `[nodes.NAME]`.

use crate::id::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A cluster node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Name, unique in the cluster; also the subject of the node's certificate.
    pub name: NodeId,
    /// One to eight addresses, `HOST` or `HOST:PORT`, one per link. All nodes of the ring have the same number of
    /// links.
    pub addresses: Vec<String>,
    /// Votes in quorum decisions (default 1; 0 for an observer).
    pub votes: u32,
    /// Role of the node (default: member).
    pub role: NodeRole,
    /// Resource that runs this remote node as a guest: a virtual machine or a system container.
    pub guest_of: Option<ResourceId>,
    /// `true` if this remote node may run resources that were not given to it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_all_resources: bool,
    /// Node attributes set by the operator, for use in rules.
    pub attributes: BTreeMap<String, String>,
    /// `true` if the node runs no resources (default false). `paceline node standby` has the same effect.
    pub standby: bool,
    /// `true` if the node is in maintenance mode: its resources are unmanaged (default false).
    pub maintenance: bool,
}

/// Role of a node in the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum NodeRole {
    /// The node votes and runs resources.
    #[default]
    Member,
    /// The node only votes. It is never fenced, since it runs no resource that could become active twice.
    VoteOnly,
    /// The node runs resources, but is not part of the ring: it has no vote and connects to every member.
    Remote,
}

impl NodeRole {
    /// Returns the role's name in the cluster file: `member`, `vote-only` or `remote`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            NodeRole::Member => "member",
            NodeRole::VoteOnly => "vote-only",
            NodeRole::Remote => "remote",
        }
    }
}

impl Node {
    /// Returns `true` for a vote-only node.
    #[must_use]
    pub fn is_vote_only(&self) -> bool {
        self.role == NodeRole::VoteOnly
    }

    /// Returns `false` for a node that runs no resources, and for a guest, which is fenced through its resource.
    #[must_use]
    pub fn needs_fence_device(&self) -> bool {
        !self.is_vote_only() && self.guest_of.is_none()
    }

    /// Returns `true` for a node that runs, probes and knows only the resources that are given to it.
    #[must_use]
    pub fn is_restricted(&self) -> bool {
        self.is_remote() && !self.has_all_resources
    }

    /// Returns `true` for a remote node, which is not part of the ring.
    #[must_use]
    pub fn is_remote(&self) -> bool {
        self.role == NodeRole::Remote
    }
}
