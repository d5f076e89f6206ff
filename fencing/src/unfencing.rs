//! Unfencing. Some devices block a switch port or the access to a disk instead of the power. After a node has joined,
//! their action `on` must run before resources start that need the access. The progress is part of the CIB.

use config::DeviceId;
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Node on which the `on` action of an agent must run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UnfencingMode {
    /// The agent can run on any node that reaches the device.
    Anywhere,
    /// The agent must run on the node to unfence.
    OnTarget,
}

/// Progress of unfencing for one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unfencing {
    /// Incarnation of the node to unfence.
    pub incarnation: Incarnation,
    /// Devices that have unfenced the node.
    pub done: BTreeSet<DeviceId>,
    /// Number of consecutive failed attempts, which is also the number of the next attempt.
    pub failed_attempts: u32,
    /// Error from the last failed attempt to unfence the node.
    pub last_failure: Option<String>,
}

/// Describes that a device has locked a node out.
#[must_use]
pub fn describe_lost_access(device: &DeviceId) -> String {
    format!("it has no key or access on {device}")
}
