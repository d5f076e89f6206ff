//! Runs fencing on one node: a pure state machine. The open requests, the candidates and the number of failed attempts
//! determine which node makes the next attempt. They are the same on every member, so exactly one node acts.
//!
//! ```text
//!         other node's turn                      the devices confirmed or failed
//!   Watching <------> Pausing ---> Trying ----------------------------------------> Told
//!      ^                  (Held)                                                      |
//!      '----------------- the number of failed attempts has changed ------------------'
//! ```
//!
//! The metadata of an agent ([`Description`](crate::Description)) determines how it is called. It is read in advance;
//! an attempt that starts earlier waits until it is read, or until reading it times out.
//!
//! The `call-limit` of a device applies to all nodes together. [`may_start_attempt`] decides which requests may use the
//! device first; the others wait.
//!
//! Running agents are killed when the request is closed, when the attempt moves to another node, and when quorum is
//! lost. With several devices, a reboot switches off all of them, which confirms fencing, and then switches them on
//! again. A device that does not switch on causes a notice ([`Fencer::take_notices`]), not a failure, and delays
//! nothing. The same applies to a single device whose agent would do both in one call. Devices that a failed level has
//! switched off are switched on again when the request is closed, so that no host is left with a single power supply.
//!
//! **Invariant: no device switches on a node that must be fenced.** A new request for a node, whichever member runs it,
//! cancels older `on` calls for that node, and waits until a running one has ended. A node without quorum does not see
//! new requests, so it switches nothing on. Otherwise one device could restore power to a node that counts as fenced.

mod checks;
mod descriptions;
mod device_calls;
mod plan;
mod running_attempt;
#[cfg(test)]
mod tests;
mod unfencing;

use crate::agent::{self, Command};
use crate::check::DeviceCheck;
use crate::level::{may_start_attempt, next_attempt};
use crate::request::{FencingAttempt, FencingRequest, RequestId};
use crate::unfencing::{UnfencingAttempt, UnfencingMode, UnfencingStep};
use checks::Checks;
use config::{Config, Confirm, Device, DeviceId, FencingAction, Level, NodeId};
use descriptions::AgentDescriptions;
use device_calls::{CallState, DeviceCalls};
use fastrand::Rng;
use plan::AttemptPlan;
use resource_agents::{Exit, Invocation, InvocationId, InvocationResult};
use running_attempt::{AttemptProgress, RunningAttempt};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use unfencing::UnfencingState;

/// Time after the timeout of an agent until the fencer stops waiting for its result.
const GRACE_PERIOD: Duration = Duration::from_secs(3);

/// Maximum number of notices kept for [`Fencer::take_notices`].
const MAX_NOTICES: usize = 64;

/// Input event of the fencer.
#[derive(Clone, Debug)]
pub enum Input {
    /// The configuration of the cluster changed.
    Configured(Arc<Config>),
    /// The requests, the candidates or the nodes to unfence changed. Without candidates (no quorum), the fencer kills
    /// running agents and starts none.
    Situation {
        /// Open fencing requests.
        open: Vec<FencingRequest>,
        /// Members that may call fence devices, the DC first.
        candidates: Vec<NodeId>,
        /// Next unfencing action of each node that needs one.
        entries: Vec<UnfencingStep>,
    },
    /// An invocation of the fencer ended.
    InvocationDone {
        /// Identifier of the invocation.
        invocation: InvocationId,
        /// Result of the invocation.
        finished: InvocationResult,
    },
    /// The time returned by [`Fencer::deadline`] has passed.
    Wake,
}

/// Action requested by the fencer.
#[derive(Clone, Debug)]
pub enum Output {
    /// Start an invocation, and return its result as [`Input::InvocationDone`].
    Start {
        /// Identifier of the invocation.
        id: InvocationId,
        /// Program to run, with its input and timeout.
        invocation: Invocation,
    },
    /// Kill an invocation. Its result is still returned.
    Kill(InvocationId),
    /// Report an attempt to the cluster. The report is repeated after a change of members, since the first one may have
    /// been lost with the old view.
    Attempted(FencingAttempt),
    /// Report an attempt to unfence a node to the cluster; repeated like [`Output::Attempted`].
    Unfenced(UnfencingAttempt),
    /// Report the result of a device check to the cluster.
    Checked(DeviceCheck),
}

/// Settings of the fencer on the local node.
#[derive(Clone, Debug)]
pub struct FencerOptions {
    /// Name of the local node.
    pub me: NodeId,
    /// Directories with fence agents (default: `/usr/sbin`).
    pub agent_directories: Vec<PathBuf>,
}

/// State machine that runs fencing on one node.
#[derive(Debug)]
pub struct Fencer {
    options: FencerOptions,
    config: Option<Arc<Config>>,
    candidates: Vec<NodeId>,
    cases: BTreeMap<RequestId, RequestState>,
    /// Running and pending `on` calls after fencing, by request.
    restoring: BTreeMap<RequestId, DeviceCalls>,
    letting_in: BTreeMap<NodeId, UnfencingState>,
    /// Cancelled calls whose agents were killed and have not ended yet.
    ending: Vec<DeviceCalls>,
    descriptions: AgentDescriptions,
    checks: Checks,
    notices: Vec<String>,
    last_invocation: u64,
    random: Rng,
}

/// State of an open request on this node.
#[derive(Debug)]
struct RequestState {
    request: FencingRequest,
    /// Time at which this node learned of the current attempt.
    since: Instant,
    phase: AttemptPhase,
    /// Devices to switch on again when the request is closed.
    dark: Vec<Device>,
}

#[derive(Debug)]
enum AttemptPhase {
    /// The current attempt is assigned to another node.
    Watching,
    /// The attempt is assigned to this node and starts after a pause.
    Pausing {
        /// End of the pause before the attempt.
        until: Instant,
    },
    /// The pause has ended, but the attempt waits for the metadata of an agent, or for a device that has reached its
    /// `call-limit`.
    Held,
    /// The fencing attempt is running on this node.
    Trying(RunningAttempt),
    /// The attempt has ended and was reported to the cluster.
    Told(FencingAttempt),
}

impl Fencer {
    /// Returns an idle fencer. `seed` is for the random part of delays.
    #[must_use]
    pub fn new(options: FencerOptions, seed: u64) -> Fencer {
        Fencer {
            options,
            config: None,
            candidates: Vec::new(),
            cases: BTreeMap::new(),
            restoring: BTreeMap::new(),
            letting_in: BTreeMap::new(),
            ending: Vec::new(),
            descriptions: AgentDescriptions::default(),
            checks: Checks::default(),
            notices: Vec::new(),
            last_invocation: 0,
            random: Rng::with_seed(seed),
        }
    }

    /// Handles an input and returns the resulting actions.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let mut out = Vec::new();
        match input {
            Input::Configured(config) => {
                self.descriptions.update_agents(&config);
                self.config = Some(config);
                self.restart_checks(now, &mut out);
            }
            Input::Situation { open, candidates, entries } => {
                let regrouped = self.candidates != candidates;
                self.update_requests(now, open, candidates, &mut out);
                self.update_unfencing(now, entries, regrouped, &mut out);
                self.update_checks(now, &mut out);
            }
            Input::InvocationDone { invocation, finished } => {
                self.handle_invocation_result(now, invocation, &finished, &mut out)
            }
            Input::Wake => {}
        }
        self.expire_invocations(now, &mut out);
        self.read_metadata(now, &mut out);
        let ids: Vec<RequestId> = self.cases.keys().copied().collect();
        for id in ids {
            self.begin_next_attempt(now, id, &mut out);
        }
        self.start_unfencing(now, &mut out);
        self.start_agents(now, &mut out);
        self.start_checks(now, &mut out);
        out
    }

    /// Returns the unfencing mode of each agent, unless its metadata is being read. `None`: not needed, or not known.
    pub fn unfencing_modes(&self) -> impl Iterator<Item = (&str, Option<UnfencingMode>)> {
        self.descriptions.unfencing_modes()
    }

    /// Returns the latest time for the next [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        let (busy, lit) = (self.running_calls(), self.nodes_switching_on());
        let pauses = self.cases.values().filter_map(|case| match case.phase {
            AttemptPhase::Pausing { until } => Some(until),
            AttemptPhase::Watching | AttemptPhase::Held | AttemptPhase::Trying(_) | AttemptPhase::Told(_) => None,
        });
        let steps = self.device_calls().filter_map(|errand| match errand.step {
            CallState::Waiting { until } => {
                let device = errand.current_device();
                let free = accepts_call(device, &busy) && self.descriptions.is_settled(&device.agent);
                (free && !lit.contains(&errand.target)).then_some(until)
            }
            CallState::Asking { deadline, .. } => Some(deadline),
        });
        pauses
            .chain(steps)
            .chain(self.next_unfencing())
            .chain(self.descriptions.deadline())
            .chain(self.next_check())
            .min()
    }

    /// Returns the notices for operators since the last call: problems that did not make an attempt fail.
    pub fn take_notices(&mut self) -> Vec<String> {
        std::mem::take(&mut self.notices)
    }

    fn device_calls(&self) -> impl Iterator<Item = &DeviceCalls> {
        let trying = self.cases.values().flat_map(|case| match &case.phase {
            AttemptPhase::Trying(trial) => trial.errands.as_slice(),
            AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held | AttemptPhase::Told(_) => &[],
        });
        let letting_in = self.letting_in.values().filter_map(UnfencingState::device_calls);
        trying.chain(self.restoring.values()).chain(letting_in).chain(&self.ending)
    }

    /// Returns the number of running agents for each device.
    fn running_calls(&self) -> BTreeMap<DeviceId, u32> {
        let mut calls = BTreeMap::new();
        for errand in self.device_calls().filter(|errand| errand.running_invocation().is_some()) {
            *calls.entry(errand.current_device().name.clone()).or_default() += 1;
        }
        calls
    }

    /// Returns the nodes for which an `on` call is running.
    fn nodes_switching_on(&self) -> BTreeSet<NodeId> {
        let asking =
            self.device_calls().filter(|errand| errand.command == Command::On && errand.running_invocation().is_some());
        asking.map(|errand| errand.target.clone()).collect()
    }

    /// Cancels all `on` calls after fencing, since this node lost quorum: another partition may be fencing the same
    /// nodes.
    fn cancel_all_restores(&mut self, out: &mut Vec<Output>) {
        let wanted = self.restoring.values().filter(|errand| !errand.revoked);
        for target in wanted.map(|errand| errand.target.clone()).collect::<BTreeSet<NodeId>>() {
            self.add_notice(format!(
                "node {target} was fenced, but this node lost quorum before all devices had switched it on again"
            ));
            self.cancel_restores(&target, None, out);
        }
    }

    fn add_notice(&mut self, text: String) {
        if self.notices.len() < MAX_NOTICES {
            self.notices.push(text);
        }
    }

    /// Cancels the `on` calls for `target`, except those of `request`. Returns the devices that must still switch on.
    fn cancel_restores(&mut self, target: &NodeId, request: Option<RequestId>, out: &mut Vec<Output>) -> Vec<Device> {
        let mut dark = Vec::new();
        self.restoring.retain(|id, errand| {
            if errand.target != *target || Some(*id) == request {
                return true;
            }
            if !errand.revoked {
                dark.extend(errand.devices.iter().cloned());
            }
            let invocation = errand.running_invocation();
            out.extend(invocation.filter(|_| !errand.revoked).map(Output::Kill));
            errand.revoked = true;
            invocation.is_some()
        });
        dark
    }

    fn update_requests(
        &mut self,
        now: Instant,
        open: Vec<FencingRequest>,
        candidates: Vec<NodeId>,
        out: &mut Vec<Output>,
    ) {
        let regrouped = self.candidates != candidates;
        self.candidates = candidates;
        if self.candidates.is_empty() {
            self.cancel_all_restores(out);
        }
        let mut before = std::mem::take(&mut self.cases);
        for request in open {
            let dark = self.cancel_restores(&request.target, Some(request.id), out);
            let mut case = match before.remove(&request.id) {
                Some(case) if case.request.failed_attempts == request.failed_attempts => {
                    RequestState { request, ..case }
                }
                Some(case) => RequestState { request, since: now, ..case },
                None => RequestState { request, since: now, phase: AttemptPhase::Watching, dark: Vec::new() },
            };
            case.dark.extend(dark);
            if let AttemptPhase::Told(attempt) = &case.phase
                && regrouped
                && !self.candidates.is_empty()
                && attempt.number == case.request.failed_attempts
            {
                out.push(Output::Attempted(attempt.clone()));
            }
            self.cases.insert(case.request.id, case);
        }
        if !self.cases.is_empty() {
            self.checks.abort_checks(now, |_| true, out);
        }
        for gone in before.into_values() {
            self.close_request(now, gone, out);
        }
    }

    /// Kills the agents of a closed request. After a reboot request, its devices are switched on again.
    fn close_request(&mut self, now: Instant, case: RequestState, out: &mut Vec<Output>) {
        let RequestState { request, phase, mut dark, .. } = case;
        if let AttemptPhase::Trying(trial) = phase {
            out.extend(trial.running_invocations().map(Output::Kill));
            dark.extend(trial.finish().0);
        }
        // Without quorum, this node does not know whether the request is still open.
        if !self.candidates.is_empty() {
            self.restore_power(now, &request, dark);
        }
    }

    /// Switches devices on again after a reboot request, or leaves that to an open request for the same target.
    fn restore_power(&mut self, now: Instant, request: &FencingRequest, mut dark: Vec<Device>) {
        let mut seen = BTreeSet::new();
        dark.retain(|device| seen.insert(device.name.clone()));
        let again =
            self.cases.values_mut().find(|case| case.request.target == request.target && case.request.id != request.id);
        if let Some(case) = again {
            // The target must be fenced again, possibly by another node.
            case.dark.extend(dark);
        } else if request.action == FencingAction::Reboot
            && let Some(on) = DeviceCalls::begin(now, request.target.clone(), Command::On, dark)
        {
            self.restoring.insert(request.id, on);
        }
    }

    /// Updates the phase of a request, and starts an attempt that is due.
    fn begin_next_attempt(&mut self, now: Instant, id: RequestId, out: &mut Vec<Output>) {
        let Some(config) = self.config.clone() else { return };
        let case = self.cases.get_mut(&id).expect("the caller took the ID from this map");
        let (target, number) = (case.request.target.clone(), case.request.failed_attempts);
        let assigned = next_attempt(&config, &self.candidates, &target, number).filter(|a| *a.by == self.options.me);
        let stale = match &case.phase {
            AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held => false,
            AttemptPhase::Trying(trial) => assigned.is_none() || trial.number != number,
            AttemptPhase::Told(attempt) => attempt.number != number,
        };
        if stale && let AttemptPhase::Trying(trial) = std::mem::replace(&mut case.phase, AttemptPhase::Watching) {
            out.extend(trial.running_invocations().map(Output::Kill));
            case.dark.extend(trial.finish().0);
        }
        if matches!(case.phase, AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held) {
            case.phase = match &assigned {
                Some(assigned) if number == 0 => {
                    AttemptPhase::Pausing { until: case.since + case.request.head_start.max(assigned.pause) }
                }
                Some(assigned) => AttemptPhase::Pausing { until: case.since + assigned.pause },
                None => AttemptPhase::Watching,
            };
        }
        if let Some(assigned) = assigned
            && matches!(case.phase, AttemptPhase::Pausing { until } if until <= now)
        {
            case.phase = AttemptPhase::Held;
            let level = assigned.level.cloned();
            let names = level.as_ref().map(|level| level.devices.as_slice()).unwrap_or_default();
            let mut agents = names.iter().filter_map(|name| config.devices.get(name)).map(|device| &device.agent);
            let open: Vec<&FencingRequest> = self.cases.values().map(|case| &case.request).collect();
            if agents.all(|agent| self.descriptions.is_settled(agent))
                && may_start_attempt(&config, &self.candidates, &open, id)
            {
                self.start_attempt(now, id, &config, level.as_ref(), out);
            }
        }
    }

    /// Returns the device with its delay for this attempt: that of the node or device, plus a random part.
    fn with_delay(&mut self, device: &Device, target: &NodeId) -> Device {
        let most = u64::try_from(device.random_delay.as_millis()).unwrap_or(u64::MAX);
        let delay = device.node_delays.get(target).unwrap_or(&device.delay);
        Device { delay: *delay + Duration::from_millis(self.random.u64(0..=most)), ..device.clone() }
    }

    fn start_attempt(
        &mut self,
        now: Instant,
        id: RequestId,
        config: &Config,
        level: Option<&Level>,
        out: &mut Vec<Output>,
    ) {
        let request = self.cases.get(&id).expect("the caller took the ID from this map").request.clone();
        let (target, number) = (request.target.clone(), request.failed_attempts);
        let names = level.map(|level| level.devices.clone()).unwrap_or_default();
        let known = names.iter().filter_map(|name| config.devices.get(name));
        let devices: Vec<Device> = known.map(|device| self.with_delay(device, &target)).collect();
        if devices.len() == names.len() && !devices.is_empty() {
            let confirm = level.map_or(Confirm::All, |level| level.confirm);
            let plan = AttemptPlan::new(&self.descriptions, request.action, confirm, devices);
            let trial = RunningAttempt::new(now, number, &target, plan);
            let dark = self.cancel_restores(&target, None, out);
            let case = self.cases.get_mut(&id).expect("the request is open");
            case.phase = AttemptPhase::Trying(trial);
            case.dark.extend(dark);
            return;
        }
        let why = format!(
            "no fence device for {target}; add one, or switch the node off and run: paceline fencing confirm {target}"
        );
        self.report_attempt(id, names, request.action, Err(why), Duration::ZERO, out);
    }

    fn report_attempt(
        &mut self,
        id: RequestId,
        devices: Vec<DeviceId>,
        action: FencingAction,
        result: Result<(), String>,
        elapsed: Duration,
        out: &mut Vec<Output>,
    ) {
        let case = self.cases.get_mut(&id).expect("only open requests have attempts");
        let number = case.request.failed_attempts;
        let (target, incarnation, by) =
            (case.request.target.clone(), case.request.incarnation, self.options.me.clone());
        let attempt = FencingAttempt { request: id, target, incarnation, number, by, devices, action, result, elapsed };
        case.phase = AttemptPhase::Told(attempt.clone());
        out.push(Output::Attempted(attempt));
    }

    /// Starts the agents whose delay has ended and whose device accepts another call.
    fn start_agents(&mut self, now: Instant, out: &mut Vec<Output>) {
        let (mut busy, lit) = (self.running_calls(), self.nodes_switching_on());
        let mut refusals = Vec::new();
        let trying = self.cases.iter_mut().flat_map(|(id, case)| {
            let errands = match &mut case.phase {
                AttemptPhase::Trying(trial) => trial.errands.as_mut_slice(),
                AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held | AttemptPhase::Told(_) => {
                    &mut []
                }
            };
            errands.iter_mut().map(move |errand| (CallPurpose::Case(*id, errand.current_device().name.clone()), errand))
        });
        let restoring = self.restoring.iter_mut().map(|(id, errand)| (CallPurpose::Restoring(*id), errand));
        let entering = self.letting_in.iter_mut();
        let entering = entering
            .filter_map(|(node, it)| it.device_calls_mut().map(|errand| (CallPurpose::Entering(node.clone()), errand)));
        for (owner, errand) in trying.chain(restoring).chain(entering) {
            if !matches!(errand.step, CallState::Waiting { until } if until <= now) || lit.contains(&errand.target) {
                continue;
            }
            let device = errand.current_device();
            if !self.descriptions.is_settled(&device.agent) {
                continue;
            }
            let description = self.descriptions.get(&device.agent);
            match agent::action_invocation(
                device,
                description,
                &errand.target,
                errand.command,
                &self.options.agent_directories,
            ) {
                Ok(_) if !accepts_call(device, &busy) => {}
                Ok(invocation) => {
                    self.checks.abort_checks(now, |needed| *needed == device.name, out);
                    *busy.entry(device.name.clone()).or_default() += 1;
                    self.last_invocation += 1;
                    let id = InvocationId(self.last_invocation);
                    errand.step =
                        CallState::Asking { invocation: id, deadline: now + invocation.timeout + GRACE_PERIOD };
                    out.push(Output::Start { id, invocation });
                }
                Err(why) => refusals.push((owner, why)),
            }
        }
        for (owner, why) in refusals {
            self.handle_reply(now, owner, Err(why), out);
        }
    }

    fn handle_invocation_result(
        &mut self,
        now: Instant,
        invocation: InvocationId,
        finished: &InvocationResult,
        out: &mut Vec<Output>,
    ) {
        if self.descriptions.handle_result(invocation, finished)
            || self.handle_check_result(now, invocation, finished, out)
        {
            return;
        }
        // Invocations that were killed or timed out still return a result, but may have no owner.
        let Some((owner, errand)) =
            self.calls_by_purpose().find(|(_, errand)| errand.running_invocation() == Some(invocation))
        else {
            return;
        };
        let result =
            agent::action_result(errand.current_device(), errand.command, finished, &self.options.agent_directories);
        if result.is_err() {
            self.descriptions.retry_missing(&errand.current_device().agent.clone());
            if self.device_calls_mut(&owner).is_some_and(|errand| errand.retry_call(now)) {
                return self.start_agents(now, out);
            }
        }
        self.handle_reply(now, owner, result, out);
    }

    fn calls_by_purpose(&self) -> impl Iterator<Item = (CallPurpose, &DeviceCalls)> {
        let trying = self.cases.iter().flat_map(|(id, case)| {
            let errands = match &case.phase {
                AttemptPhase::Trying(trial) => trial.errands.as_slice(),
                AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held | AttemptPhase::Told(_) => {
                    &[]
                }
            };
            errands.iter().map(move |errand| (CallPurpose::Case(*id, errand.current_device().name.clone()), errand))
        });
        let restoring = self.restoring.iter().map(|(id, errand)| (CallPurpose::Restoring(*id), errand));
        let entering = self.letting_in.iter();
        let entering = entering
            .filter_map(|(node, it)| it.device_calls().map(|errand| (CallPurpose::Entering(node.clone()), errand)));
        let ending =
            self.ending.iter().filter_map(|errand| Some((CallPurpose::Ending(errand.running_invocation()?), errand)));
        trying.chain(restoring).chain(entering).chain(ending)
    }

    /// Returns the device calls with this purpose, or `None` if they were cancelled.
    fn device_calls_mut(&mut self, owner: &CallPurpose) -> Option<&mut DeviceCalls> {
        match owner {
            CallPurpose::Case(id, device) => match &mut self.cases.get_mut(id)?.phase {
                AttemptPhase::Trying(trial) => {
                    trial.errands.iter_mut().find(|errand| errand.current_device().name == *device)
                }
                AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held | AttemptPhase::Told(_) => {
                    None
                }
            },
            CallPurpose::Restoring(id) => self.restoring.get_mut(id),
            CallPurpose::Entering(node) => self.letting_in.get_mut(node)?.device_calls_mut(),
            CallPurpose::Ending(_) => None,
        }
    }

    /// Starts to read agent metadata that was not read yet.
    fn read_metadata(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Some(config) = self.config.clone() else { return };
        while let Some(agent) = self.descriptions.next_unread(&config) {
            self.last_invocation += 1;
            let (id, invocation) = (
                InvocationId(self.last_invocation),
                agent::metadata_invocation(&agent, &self.options.agent_directories),
            );
            self.descriptions.mark_reading(agent, id, now + invocation.timeout + GRACE_PERIOD);
            out.push(Output::Start { id, invocation });
        }
    }

    fn expire_invocations(&mut self, now: Instant, out: &mut Vec<Output>) {
        self.expire_checks(now, out);
        let overdue: Vec<(InvocationId, Duration)> = self
            .device_calls()
            .filter_map(|errand| match errand.step {
                CallState::Asking { invocation, deadline } if deadline <= now => {
                    Some((invocation, errand.current_device().timeout_of(errand.command) + GRACE_PERIOD))
                }
                CallState::Asking { .. } | CallState::Waiting { .. } => None,
            })
            .collect();
        let unread = self
            .descriptions
            .expired_invocations(now)
            .into_iter()
            .map(|invocation| (invocation, GRACE_PERIOD))
            .collect::<Vec<_>>();
        for (invocation, elapsed) in overdue.into_iter().chain(unread) {
            out.push(Output::Kill(invocation));
            let finished =
                InvocationResult { exit: Exit::TimedOut, stdout: String::new(), stderr: String::new(), elapsed };
            self.handle_invocation_result(now, invocation, &finished, out);
        }
    }

    /// Handles the final result of a device call, depending on its purpose.
    fn handle_reply(&mut self, now: Instant, owner: CallPurpose, result: Result<(), String>, out: &mut Vec<Output>) {
        match owner {
            CallPurpose::Case(id, device) => self.handle_fencing_reply(now, id, &device, result, out),
            CallPurpose::Entering(node) => self.report_unfencing(now, &node, result, out),
            CallPurpose::Ending(invocation) => {
                self.ending.retain(|errand| errand.running_invocation() != Some(invocation))
            }
            CallPurpose::Restoring(id) => {
                let errand = self.restoring.get_mut(&id).expect("the owner was found in this map");
                let (target, revoked) = (errand.target.clone(), errand.revoked);
                if !errand.select_next_device(now) {
                    self.restoring.remove(&id);
                }
                if let Err(why) = result
                    && !revoked
                {
                    self.add_notice(format!(
                        "node {target} was fenced, but a device did not switch it on again: {why}"
                    ));
                }
            }
        }
        self.start_agents(now, out);
    }

    fn handle_fencing_reply(
        &mut self,
        now: Instant,
        id: RequestId,
        device: &DeviceId,
        result: Result<(), String>,
        out: &mut Vec<Output>,
    ) {
        let case = self.cases.get_mut(&id).expect("the owner was found in this map");
        let AttemptPhase::Trying(trial) = &mut case.phase else { return };
        let AttemptProgress::Over { devices, result } = trial.handle_reply(now, device, result) else { return };
        let (elapsed, action) = (now.saturating_duration_since(trial.started), trial.action);
        let AttemptPhase::Trying(trial) = std::mem::replace(&mut case.phase, AttemptPhase::Held) else { return };
        let (dark, running) = trial.finish();
        case.dark.extend(dark);
        if result.is_ok() {
            let (request, dark) = (case.request.clone(), std::mem::take(&mut case.dark));
            self.restore_power(now, &request, dark);
        }
        // With `Confirm::Any`, one device is enough. The others may still switch off until their agents have ended.
        for mut other in running {
            out.extend(other.running_invocation().map(Output::Kill));
            other.revoked = true;
            self.ending.push(other);
        }
        self.report_attempt(id, devices, action, result, elapsed, out);
    }
}

/// Returns `true` if the `call-limit` of the device allows another call.
fn accepts_call(device: &Device, busy: &BTreeMap<DeviceId, u32>) -> bool {
    busy.get(&device.name).is_none_or(|calls| *calls < device.call_limit)
}

/// Purpose of a device call.
#[derive(Clone, Debug)]
enum CallPurpose {
    /// Fencing request and current device.
    Case(RequestId, DeviceId),
    Restoring(RequestId),
    Entering(NodeId),
    Ending(InvocationId),
}
