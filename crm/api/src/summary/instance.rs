//! Instances of a primitive: those that exist, and those that are planned.

use super::ResourceCondition;
use crate::replication::Replication;
use config::NodeId;
use serde::{Deserialize, Serialize};

/// Instance that runs, may run, or is being started.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct InstanceSummary {
    /// Node of the instance.
    pub node: NodeId,
    /// Number of a replica, or of an instance of a globally unique clone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<u32>,
    /// State of this instance alone.
    pub state: ResourceCondition,
    /// `true` for the promoted role. It ends when the demotion begins.
    pub promoted: bool,
    /// Time since which the instance has this state and role, milliseconds since 1970; `None` if unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Time after `since_ms` at which the start or the change of the role has succeeded, in milliseconds.
    #[serde(default)]
    pub min_healthy_ms: u64,
    /// Image with which the container was started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image: Option<String>,
    /// `true` if the instance does not have the definition of the cluster file, or a requested restart is still due.
    pub outdated: bool,
    /// `true` if the instance is unmanaged and has no monitor, as in maintenance mode. Its state may be old.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unmonitored: bool,
    /// `true` if no client reaches the instance, because its node has no link for its address.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unreachable: bool,
    /// Role and lag, if the agent reports them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replication: Option<Replication>,
}

impl InstanceSummary {
    /// Returns the milliseconds for which the instance must still stay healthy until its start has succeeded.
    #[must_use]
    pub fn unproven_ms(&self, wall_ms: u64) -> u64 {
        let since = self.since_ms.filter(|_| self.state.is_up());
        since.map_or(0, |since| self.min_healthy_ms.saturating_sub(wall_ms.saturating_sub(since)))
    }
}

/// Target node of one instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct TargetPlace {
    /// Target node.
    pub node: NodeId,
    /// `true` for the promoted role.
    pub promoted: bool,
}

/// Numbers of instances.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct InstanceCount {
    /// Instances in any role.
    pub instances: usize,
    /// Promoted instances.
    pub promoted: usize,
}
