//! Calls of `on`. They end a reboot, or [unfence](crate::Unfencing) a node. The CIB records which ones are due, so no
//! change of the members drops them.

use crate::request::RequestId;
use config::{DeviceId, NodeId};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Call of `on` that is due for a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnCall {
    /// Node to switch on or to unfence.
    pub node: NodeId,
    /// Device to call.
    pub device: DeviceId,
    /// Number of failed calls before this one.
    pub number: u32,
    /// Purpose of the call.
    pub purpose: OnPurpose,
    /// `true` if services may run on the node, so that it must not get an access back that it has lost. The call then
    /// begins with `status`, and fails unless the node still has its access.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_access: bool,
}

/// Purpose of an [`OnCall`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OnPurpose {
    /// Power for a node, after this request.
    Power(RequestId),
    /// Access for this incarnation of a member.
    Unfencing(Incarnation),
}

/// Result of an [`OnCall`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnAttempt {
    /// Call that was made.
    pub call: OnCall,
    /// Node that called the device.
    pub by: NodeId,
    /// `Ok` if the device confirmed, otherwise the error of its agent.
    pub result: Result<(), String>,
    /// Duration of the call.
    pub elapsed: Duration,
}
