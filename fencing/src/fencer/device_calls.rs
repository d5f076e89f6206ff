//! Runs one command on several devices, one after the other. Each call starts after the delay of its device.

use crate::agent::Command;
use config::{Device, DeviceId, NodeId};
use resource_agents::InvocationId;
use std::time::Instant;

/// Calls of one command for a node, on one device after the other.
#[derive(Debug)]
pub(super) struct DeviceCalls {
    pub(super) target: NodeId,
    pub(super) command: Command,
    pub(super) devices: Vec<Device>,
    /// Index of the current device in `devices`.
    at: usize,
    /// Number of failed calls of the current device.
    failures: u32,
    pub(super) step: CallState,
    /// Set when the calls were cancelled and the running agent was killed: no other device is called.
    pub(super) revoked: bool,
}

/// State of the call to the current device.
#[derive(Clone, Copy, Debug)]
pub(super) enum CallState {
    /// The delay has not ended, or the device is busy.
    Waiting {
        /// End of the delay before the call.
        until: Instant,
    },
    /// The fence agent is running.
    Asking {
        invocation: InvocationId,
        /// Time at which the fencer stops waiting for the agent.
        deadline: Instant,
    },
}

impl DeviceCalls {
    /// Starts with the first of `devices`. Returns `None` if there are none.
    pub(super) fn begin(now: Instant, target: NodeId, command: Command, devices: Vec<Device>) -> Option<DeviceCalls> {
        let delay = call_delay(devices.first()?, command);
        let step = CallState::Waiting { until: now + delay };
        Some(DeviceCalls { target, command, devices, at: 0, failures: 0, step, revoked: false })
    }

    /// Returns the device that is called now or next.
    pub(super) fn current_device(&self) -> &Device {
        &self.devices[self.at]
    }

    /// Moves on to the next device. Returns `false` if there is none, or if the calls were cancelled.
    pub(super) fn select_next_device(&mut self, now: Instant) -> bool {
        if self.revoked || self.at + 1 == self.devices.len() {
            return false;
        }
        self.at += 1;
        self.failures = 0;
        self.step = CallState::Waiting { until: now + call_delay(self.current_device(), self.command) };
        true
    }

    /// Records that the call of the current device has failed. Schedules it again if the device has retries left,
    /// otherwise returns `false`.
    pub(super) fn retry_call(&mut self, now: Instant) -> bool {
        self.failures += 1;
        let again = !self.revoked && self.failures <= self.current_device().retries_of(self.command);
        if again {
            self.step = CallState::Waiting { until: now };
        }
        again
    }

    /// Returns the names of the devices up to the current one.
    pub(super) fn device_names(&self) -> Vec<DeviceId> {
        self.devices[..=self.at].iter().map(|device| device.name.clone()).collect()
    }

    /// Returns the invocation of the running agent, if any.
    pub(super) fn running_invocation(&self) -> Option<InvocationId> {
        match self.step {
            CallState::Asking { invocation, .. } => Some(invocation),
            CallState::Waiting { .. } => None,
        }
    }
}

/// Returns the delay before a call. It decides which of two nodes fences the other one, so `on` has none.
fn call_delay(device: &Device, command: Command) -> std::time::Duration {
    match command {
        Command::Off | Command::Reboot => device.delay,
        Command::On | Command::Status | Command::Monitor => std::time::Duration::ZERO,
    }
}
