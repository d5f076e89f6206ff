//! States of the cluster, its nodes and its resources. Their names are part of the interface: programs read them in
//! `paceline status --json`, and monitoring systems in the metrics.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Remaining work of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(from = "String", into = "String")]
pub enum ClusterActivity {
    /// The cluster has nothing left to do. Without quorum it is never idle.
    Idle,
    /// Remaining work as text: "planning", "7 actions to go", "waiting for gamma to join".
    Busy(String),
}

/// State of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum NodeCondition {
    /// Member that can run resources.
    Online,
    /// Vote-only member.
    #[serde(rename = "vote-only")]
    VoteOnly,
    /// Member in standby: runs no resources.
    Standby,
    /// Online in maintenance mode.
    Maintenance,
    /// Member that is leaving; its resources move to other nodes.
    Leaving,
    /// Lost, and not confirmed off: resources may still run there.
    Unclean,
    /// Known to be off, or left the cluster cleanly.
    Offline,
    /// Not seen since the cluster started.
    #[serde(rename = "not seen")]
    NotSeen,
    /// A state that was added in a later release.
    #[serde(other)]
    Unknown,
}

/// State of a resource on all nodes together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ResourceCondition {
    /// Running.
    Started,
    /// Running, but its agent reports that it is degraded; or its monitor fails, and this is ignored.
    Degraded,
    /// Not running.
    Stopped,
    /// A start is in progress.
    Starting,
    /// A stop is in progress.
    Stopping,
    /// Failed, and not known to be running.
    Failed,
    /// Not started or recovered: it may run where it cannot be checked, or its node is not fenced for its failure.
    Blocked,
    /// Being probed, or a state that was added in a later release.
    #[serde(other)]
    Unknown,
}

impl NodeCondition {
    /// All states of a node that this release knows.
    pub const ALL: [NodeCondition; 8] = [
        NodeCondition::Online,
        NodeCondition::VoteOnly,
        NodeCondition::Standby,
        NodeCondition::Maintenance,
        NodeCondition::Leaving,
        NodeCondition::Unclean,
        NodeCondition::Offline,
        NodeCondition::NotSeen,
    ];

    /// Returns the name of the state.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            NodeCondition::Online => "online",
            NodeCondition::VoteOnly => "vote-only",
            NodeCondition::Standby => "standby",
            NodeCondition::Maintenance => "maintenance",
            NodeCondition::Leaving => "leaving",
            NodeCondition::Unclean => "unclean",
            NodeCondition::Offline => "offline",
            NodeCondition::NotSeen => "not seen",
            NodeCondition::Unknown => "unknown",
        }
    }

    /// Returns `true` if the node is a member.
    #[must_use]
    pub fn is_member(self) -> bool {
        match self {
            NodeCondition::Online
            | NodeCondition::VoteOnly
            | NodeCondition::Standby
            | NodeCondition::Maintenance
            | NodeCondition::Leaving => true,
            NodeCondition::Unclean | NodeCondition::Offline | NodeCondition::NotSeen | NodeCondition::Unknown => false,
        }
    }
}

impl ResourceCondition {
    /// All states of a resource.
    pub const ALL: [ResourceCondition; 8] = [
        ResourceCondition::Started,
        ResourceCondition::Degraded,
        ResourceCondition::Stopped,
        ResourceCondition::Starting,
        ResourceCondition::Stopping,
        ResourceCondition::Failed,
        ResourceCondition::Blocked,
        ResourceCondition::Unknown,
    ];

    /// Returns the name of the state.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            ResourceCondition::Started => "started",
            ResourceCondition::Degraded => "degraded",
            ResourceCondition::Stopped => "stopped",
            ResourceCondition::Starting => "starting",
            ResourceCondition::Stopping => "stopping",
            ResourceCondition::Failed => "failed",
            ResourceCondition::Blocked => "blocked",
            ResourceCondition::Unknown => "unknown",
        }
    }

    /// Returns `true` if the resource is running, even if degraded.
    #[must_use]
    pub fn is_up(self) -> bool {
        matches!(self, ResourceCondition::Started | ResourceCondition::Degraded)
    }
}

impl From<String> for ClusterActivity {
    fn from(words: String) -> ClusterActivity {
        if words == IDLE { ClusterActivity::Idle } else { ClusterActivity::Busy(words) }
    }
}

impl From<ClusterActivity> for String {
    fn from(activity: ClusterActivity) -> String {
        match activity {
            ClusterActivity::Idle => IDLE.to_owned(),
            ClusterActivity::Busy(words) => words,
        }
    }
}

/// Text of [`ClusterActivity::Idle`].
const IDLE: &str = "idle";

impl fmt::Display for ClusterActivity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ClusterActivity::Idle => IDLE,
            ClusterActivity::Busy(words) => words,
        })
    }
}

impl fmt::Display for NodeCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for ResourceCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
