//! Calls of `on` that are assigned to this node. They give way to fencing: a failover never waits for one.

use super::device_calls::{CallState, DeviceCalls};
use super::plan::restores_power;
use super::{Fencer, Output};
use crate::agent::Command;
use crate::level::pause_after;
use crate::switch_on::{OnAttempt, OnCall, OnPurpose};
use config::{DeviceId, NodeId};
use std::time::{Duration, Instant};

/// State of the call for one node.
#[derive(Debug)]
pub(super) struct OnState {
    call: OnCall,
    phase: OnPhase,
}

#[derive(Debug)]
enum OnPhase {
    /// The call starts after a pause, and when the metadata of its agent is read.
    Pausing { until: Instant },
    /// The agent is running, or about to start.
    Calling { began: Instant, calls: DeviceCalls },
    /// The result was reported to the cluster.
    Reported,
}

impl OnState {
    pub(super) fn device_calls(&self) -> Option<&DeviceCalls> {
        match &self.phase {
            OnPhase::Calling { calls, .. } => Some(calls),
            OnPhase::Pausing { .. } | OnPhase::Reported => None,
        }
    }

    pub(super) fn device_calls_mut(&mut self) -> Option<&mut DeviceCalls> {
        match &mut self.phase {
            OnPhase::Calling { calls, .. } => Some(calls),
            OnPhase::Pausing { .. } | OnPhase::Reported => None,
        }
    }
}

impl Fencer {
    /// Replaces the calls of this node. Those that are no longer due are killed.
    pub(super) fn update_on_calls(&mut self, now: Instant, calls: Vec<OnCall>, out: &mut Vec<Output>) {
        let ended: Vec<_> = self.switching_on.extract_if(.., |_, state| !calls.contains(&state.call)).collect();
        let mut refused = Vec::new();
        for (node, state) in ended {
            refused.extend(state.call.needs_access.then_some(node));
            self.cancel_on_call(state.phase, out);
        }
        for call in calls {
            // The earlier calls for a node that is empty now did not fail because of the device.
            let is_first = call.number == 0 || !call.needs_access && refused.contains(&call.node);
            let pause = if is_first { Duration::ZERO } else { pause_after(call.number as usize) };
            let phase = OnPhase::Pausing { until: now + pause };
            self.switching_on.entry(call.node.clone()).or_insert(OnState { call, phase });
        }
    }

    /// Kills a call. It may still succeed until its agent has ended.
    fn cancel_on_call(&mut self, phase: OnPhase, out: &mut Vec<Output>) {
        if let OnPhase::Calling { calls, .. } = phase {
            self.kill_calls(calls, out);
        }
    }

    /// Kills the running calls of a device that fencing needs. They are repeated when it is free again.
    pub(super) fn interrupt_on_calls(&mut self, now: Instant, device: &DeviceId, out: &mut Vec<Output>) {
        let is_running = |state: &&mut OnState| {
            state.call.device == *device && state.device_calls().is_some_and(|it| it.running_invocation().is_some())
        };
        let pause = |state: &mut OnState| std::mem::replace(&mut state.phase, OnPhase::Pausing { until: now });
        let phases: Vec<OnPhase> = self.switching_on.values_mut().filter(is_running).map(pause).collect();
        phases.into_iter().for_each(|phase| self.cancel_on_call(phase, out));
    }

    /// Begins the calls that are due.
    pub(super) fn begin_on_calls(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Some(config) = self.config.clone() else { return };
        let due = self.switching_on.values().filter(|state| self.due_time(state).is_some_and(|due| due <= now));
        for call in due.map(|state| state.call.clone()).collect::<Vec<_>>() {
            let device = &config.devices[&call.device];
            let is_needless =
                matches!(call.purpose, OnPurpose::Power(_)) && !restores_power(&self.descriptions, device);
            let command = if call.needs_access { Command::Status } else { Command::On };
            let calls = DeviceCalls::begin(now, call.node.clone(), command, vec![device.clone()]);
            let phase = OnPhase::Calling { began: now, calls: calls.expect("there is one device") };
            self.switching_on.insert(call.node.clone(), OnState { call: call.clone(), phase });
            if is_needless {
                self.report_on_call(now, &call.node, Ok(()), out);
            }
        }
    }

    /// Returns the end of the pause before a call, unless the call waits for something else.
    fn due_time(&self, state: &OnState) -> Option<Instant> {
        let OnPhase::Pausing { until } = state.phase else { return None };
        let device = self.config.as_ref()?.devices.get(&state.call.device)?;
        self.descriptions.is_settled(&device.agent).then_some(until)
    }

    /// Returns when the next call is due.
    pub(super) fn next_on_call(&self) -> Option<Instant> {
        self.switching_on.values().filter_map(|state| self.due_time(state)).min()
    }

    /// Reports the result of the call for a node.
    pub(super) fn report_on_call(
        &mut self,
        now: Instant,
        node: &NodeId,
        result: Result<(), String>,
        out: &mut Vec<Output>,
    ) {
        let state = self.switching_on.get_mut(node).expect("the owner was found in this map");
        if let Some(calls) = state.device_calls_mut().filter(|it| it.command == Command::Status && result.is_ok()) {
            (calls.command, calls.step) = (Command::On, CallState::Waiting { until: now });
            return;
        }
        let OnPhase::Calling { began, .. } = std::mem::replace(&mut state.phase, OnPhase::Reported) else { return };
        let (by, elapsed) = (self.options.me.clone(), now.saturating_duration_since(began));
        out.push(Output::SwitchedOn(OnAttempt { call: state.call.clone(), by, result, elapsed }));
    }
}
