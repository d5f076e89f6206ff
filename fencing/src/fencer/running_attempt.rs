//! A running attempt: calls the devices of a level, one after the other or all at the same time.

use super::device_calls::DeviceCalls;
use super::plan::AttemptPlan;
use config::{DeviceId, FencingAction, NodeId};
use std::time::Instant;

/// State of a running fencing attempt.
#[derive(Debug)]
pub(super) struct RunningAttempt {
    /// Number of the fencing attempt, from 0.
    pub(super) number: u32,
    pub(super) started: Instant,
    /// Combined effect of the devices on the node.
    pub(super) action: FencingAction,
    /// Devices that are switched on again after fencing was confirmed.
    pub(super) then_on: Vec<DeviceId>,
    /// Calls of each device group. The first group that succeeds confirms fencing. `Confirm::All` has one group.
    pub(super) errands: Vec<DeviceCalls>,
    /// Failed groups: the devices that were called, and the error.
    refusals: Vec<(Vec<DeviceId>, String)>,
}

/// Progress of a fencing attempt.
#[derive(Debug)]
pub(super) enum AttemptProgress {
    /// Other devices of the level have not replied yet.
    GoesOn,
    /// The fencing attempt has ended.
    Over {
        /// Devices that were called.
        devices: Vec<DeviceId>,
        /// `Ok` if the node is off, otherwise the errors of the devices.
        result: Result<(), String>,
    },
}

impl RunningAttempt {
    /// Starts to fence `target` as planned.
    pub(super) fn new(now: Instant, number: u32, target: &NodeId, plan: AttemptPlan) -> RunningAttempt {
        let AttemptPlan { action, shares, then_on } = plan;
        let shares = shares.into_iter();
        let errands =
            shares.filter_map(|share| DeviceCalls::begin(now, target.clone(), share.command, share.devices)).collect();
        RunningAttempt { number, started: now, action, then_on, errands, refusals: Vec::new() }
    }

    /// Handles the result of the current device in one group.
    pub(super) fn handle_reply(
        &mut self,
        now: Instant,
        device: &DeviceId,
        result: Result<(), String>,
    ) -> AttemptProgress {
        let Some(at) = self.errands.iter().position(|errand| errand.current_device().name == *device) else {
            return AttemptProgress::GoesOn;
        };
        if result.is_ok() && self.errands[at].select_next_device(now) {
            return AttemptProgress::GoesOn;
        }
        let done = self.errands.remove(at);
        match result {
            Ok(()) => AttemptProgress::Over { devices: done.device_names(), result },
            Err(why) => {
                self.refusals.push((done.device_names(), why));
                if !self.errands.is_empty() {
                    return AttemptProgress::GoesOn;
                }
                let (devices, reasons): (Vec<_>, Vec<_>) = std::mem::take(&mut self.refusals).into_iter().unzip();
                AttemptProgress::Over { devices: devices.concat(), result: Err(reasons.join("; ")) }
            }
        }
    }
}
