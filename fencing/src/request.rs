//! Fencing requests and attempts. They are part of the CIB, so that all members know them.

use config::{DeviceId, FencingAction, NodeId};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Identifies a request in the cluster: the ring number of its view in the upper 32 bits, and a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
pub struct RequestId(pub u64);

/// Request of the cluster to fence a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FencingRequest {
    /// Identifier of the request.
    pub id: RequestId,
    /// Node to fence.
    pub target: NodeId,
    /// Incarnation of the node; `None` if the node was never seen since the cluster started. The result does not apply
    /// to later incarnations.
    pub incarnation: Option<Incarnation>,
    /// Requested action: off or reboot.
    pub action: FencingAction,
    /// Reason for the request, for operators.
    pub reason: String,
    /// Wall clock of the node that sent the request, milliseconds since 1970.
    pub wall_ms: u64,
    /// Number of failed attempts, which is also the number of the next attempt.
    pub failed_attempts: u32,
    /// Last failed attempt, shown by `paceline fencing status`.
    pub last_failure: Option<FencingAttempt>,
    /// Delay before the first attempt. In a cluster of two nodes, a more important target can fence this node first.
    pub head_start: Duration,
}

/// Result of one attempt: a node has tried one level of fence devices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FencingAttempt {
    /// Fencing request that the attempt belongs to.
    pub request: RequestId,
    /// Target of the request. The cluster ignores an attempt whose request has another one.
    pub target: NodeId,
    /// Incarnation in the request, which must be the same too.
    pub incarnation: Option<Incarnation>,
    /// Number of the attempt, from 0. The cluster ignores attempts with another number than the request expects.
    pub number: u32,
    /// Node that made the fencing attempt.
    pub by: NodeId,
    /// Devices that were called, in order.
    pub devices: Vec<DeviceId>,
    /// Action on the node: `off` instead of a requested reboot if the fence agent does not support reboots.
    pub action: FencingAction,
    /// `Ok` if the level confirmed fencing, otherwise the errors of its devices.
    pub result: Result<(), String>,
    /// Duration of the fencing attempt.
    pub elapsed: Duration,
}
