//! Fencing requests and attempts. They are part of the CIB, so that all members know them.

use crate::off_report::{OffReport, ReportSource};
use config::{DeviceId, FencingAction, NodeId};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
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
    /// Purpose of the request.
    pub purpose: FencingPurpose,
    /// Index of the level for the first attempt. A test begins with a device that was wrong.
    pub first_level: usize,
    /// `true` if the present attempt tests devices that were wrong, and may call them.
    pub is_retest: bool,
    /// Member that was lost last during the present attempt. It may have called the devices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_member: Option<NodeId>,
    /// `true` if the only node that can make the present attempt was lost during it, and then fenced.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_lost_caller: bool,
    /// Devices that may have switched off, and are switched on when the request is closed.
    pub then_on: Vec<DeviceId>,
    /// Wall clock at the end of the last failed attempt, milliseconds since 1970; 0 if there was none.
    pub failed_ms: u64,
    /// User who requested the fencing; `None` if the cluster did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
}

impl FencingRequest {
    /// Returns a request without attempts, delay or special purpose.
    #[must_use]
    pub fn new(id: RequestId, target: NodeId, incarnation: Option<Incarnation>, action: FencingAction) -> Self {
        FencingRequest {
            id,
            target,
            incarnation,
            action,
            reason: String::new(),
            wall_ms: 0,
            failed_attempts: 0,
            last_failure: None,
            head_start: Duration::ZERO,
            purpose: FencingPurpose::Fence,
            first_level: 0,
            is_retest: false,
            lost_member: None,
            has_lost_caller: false,
            then_on: Vec::new(),
            failed_ms: 0,
            user: None,
        }
    }

    /// Returns a successful attempt with the present number, for which no device was called.
    #[must_use]
    pub fn attempt_by(&self, by: NodeId) -> FencingAttempt {
        FencingAttempt {
            request: self.id,
            target: self.target.clone(),
            incarnation: self.incarnation,
            number: self.failed_attempts,
            by,
            devices: Vec::new(),
            action: self.action,
            result: Ok(()),
            elapsed: Duration::ZERO,
            wirings: BTreeMap::new(),
            then_on: Vec::new(),
        }
    }
}

/// Purpose of a fencing request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FencingPurpose {
    /// The node must be fenced, with `fencing-action`.
    #[default]
    Fence,
    /// An operator tests the devices. The first attempt may use one that was wrong. If all attempts of a round fail and
    /// the node is still online, the request is closed.
    Test,
    /// An operator wants the node to stay off.
    SwitchOff,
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
    /// Devices that report the host as off, each with its [`wiring`](crate::wiring). Empty if the attempt failed, or
    /// has only blocked a port or a disk.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub wirings: BTreeMap<DeviceId, u64>,
    /// Devices that may have switched off, and must be switched on again to complete a reboot.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub then_on: Vec<DeviceId>,
}

impl FencingAttempt {
    /// Returns the claim of the devices that the host is off, if a known daemon could disprove it.
    #[must_use]
    pub fn off_report(&self) -> Option<OffReport> {
        let incarnation = self.incarnation.filter(|_| !self.wirings.is_empty())?;
        Some(OffReport {
            target: self.target.clone(),
            incarnation,
            devices: self.wirings.clone(),
            source: ReportSource::Confirmation,
        })
    }
}
