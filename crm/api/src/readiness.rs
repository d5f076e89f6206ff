//! Readiness for fencing: whether a node could be fenced now, and with which devices.

use config::{DeviceId, NodeId};
use fencing::DeviceCheck;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Last reply of a fence device to one member, which checked if the device could fence one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct DeviceAnswer {
    /// Device, node and result of the check.
    pub check: DeviceCheck,
    /// Wall clock of that member, milliseconds since 1970.
    pub wall_ms: u64,
}

/// Readiness of one node for fencing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Readiness {
    /// Name of the node.
    pub node: NodeId,
    /// Reason why the node cannot be fenced now; `None` if it can, or if its devices were not checked yet.
    pub missing: Option<String>,
    /// `true` if enough devices of a level have confirmed that they can fence the node.
    pub proven: bool,
    /// Wall clock of the last successful fencing, milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_fenced_ms: Option<u64>,
    /// Fencing levels, in the order in which they are tried.
    pub levels: Vec<Vec<DeviceReadiness>>,
    /// Wall clock of the next attempt to fence the node, milliseconds since 1970, if there is a pause before it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_attempt_ms: Option<u64>,
    /// `true` while devices are switching the node on.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_switching_on: bool,
    /// Error of a device that has not switched the node on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<String>,
    /// Timeout of the node's watchdog, if it is armed and resets the node when it loses contact.
    pub armed: Option<Duration>,
    /// Reason why the cluster cannot rely on the watchdog that the node must have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unarmed: Option<String>,
}

/// Device of a fencing level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct DeviceReadiness {
    /// Name of the device.
    pub device: DeviceId,
    /// Reason why the device cannot fence this node now, as far as known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// `true` if the device relies on the watchdog of the node. Its checks cannot show that this resets the host.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub uses_watchdog: bool,
    /// Replies of the device to the members that are online.
    pub answers: Vec<DeviceAnswer>,
}

/// Result of a node's check of its own watchdog.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchdogCheck {
    /// `true` if the watchdog is inside a virtual machine: it does not count while the machine is paused.
    pub is_virtual: bool,
    /// Reason why other nodes must not rely on the watchdog, with the remedy.
    pub problem: Option<String>,
}
