//! Runs fencing on one node: a pure state machine. The open requests, the candidates and the number of failed attempts
//! determine which node makes the next attempt. They are the same on every member, so exactly one node acts.
//!
//! ```text
//!         other node's turn                 all confirmed               the target is not online
//!   Watching <------> Pausing ---> Trying -----------------> Confirming ------------------------> Told
//!      ^                  (Held)      '------------------- a device failed ---------------------'  |
//!      '----------------------------- the number of failed attempts has changed -------------------'
//! ```
//!
//! The metadata of an agent ([`Description`](crate::Description)) determines how it is called. It is read in advance;
//! an attempt that starts earlier waits until it is read, or until reading it times out.
//!
//! The `call-limit` of a device applies to all nodes together. [`may_start_attempt`] decides which requests may use the
//! device first; the others wait.
//!
//! Running agents are killed when the request is closed, when the attempt moves to another node, and when quorum is
//! lost. A reboot switches off all devices of a level, which confirms fencing. When the request is closed, the CIB
//! assigns the [calls](OnCall) that switch them on again.
//!
//! **Invariant: no device confirms against the cluster's knowledge.** A device that was [wrong](OffReport) about a node
//! is not called for it, except in an operator's test while the node runs nothing. If the target is still online after
//! its devices have confirmed, the cluster learns of it at once, and the result waits until the target is lost. If it
//! stays or replies, the attempt fails. A node that takes over the attempt waits for that reply too.
//!
//! **Invariant: no device switches on a node that must be fenced.** A new request for a node ends the `on` calls for
//! it, and an attempt waits until a killed one has ended. Otherwise a device could give power to a node that counts
//! as fenced. Only a device that was wrong is switched on meanwhile: no fencing relies on it.

mod checks;
mod descriptions;
mod device_calls;
mod plan;
mod running_attempt;
mod switch_on;
#[cfg(test)]
mod tests;

use crate::agent::{self, Command};
use crate::check::DeviceCheck;
use crate::level::{may_start_attempt, next_attempt};
use crate::off_report::{OffReport, POWER_DOWN_TIME, barred_because, wiring};
use crate::request::{FencingAttempt, FencingRequest, RequestId};
use crate::switch_on::{OnAttempt, OnCall};
use crate::unfencing::{UnfencingMode, describe_lost_access};
use checks::Checks;
use config::{Config, Confirm, Device, DeviceId, Level, NodeId};
use descriptions::AgentDescriptions;
use device_calls::{CallState, DeviceCalls};
use fastrand::Rng;
use membership::Incarnation;
use plan::AttemptPlan;
use resource_agents::{Exit, Invocation, InvocationId, InvocationResult};
use running_attempt::{AttemptProgress, RunningAttempt};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use switch_on::OnState;

/// Time after the timeout of an agent until the fencer stops waiting for its result.
const GRACE_PERIOD: Duration = Duration::from_secs(3);

/// State of the cluster, as far as it concerns the fencer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Situation {
    /// Open fencing requests.
    pub open: Vec<FencingRequest>,
    /// Members that may fence, the DC first. Without any (no quorum), running attempts are killed, and none starts.
    pub candidates: Vec<NodeId>,
    /// Members and remote nodes that are online.
    pub online: BTreeMap<NodeId, Incarnation>,
    /// `true` while the members of a new view exchange their state. Running agents continue without candidates.
    pub is_syncing: bool,
    /// Nodes whose daemon has just ended on a running host. It may return, or the host may be shutting down.
    pub ended: BTreeSet<NodeId>,
    /// Reports of devices that have turned out to be wrong.
    pub wrong: Vec<OffReport>,
    /// Confirmations for nodes that are still online, and have not replied yet.
    pub doubtful: Vec<OffReport>,
    /// Calls of `on` that this node must make, at most one for each node.
    pub on_calls: Vec<OnCall>,
    /// Devices that have unfenced this node. It checks that it still has their access.
    pub unfenced_by: BTreeSet<DeviceId>,
}

/// Input event of the fencer.
#[derive(Clone, Debug)]
pub enum Input {
    /// The configuration of the cluster changed.
    Configured(Arc<Config>),
    /// A secret of these devices has a new value.
    SecretChanged(BTreeSet<DeviceId>),
    /// The state of the cluster changed.
    Situation(Situation),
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
    /// Report the result of a call of `on` to the cluster.
    SwitchedOn(OnAttempt),
    /// Report that devices call a node off that is online. The node itself can prove them wrong.
    CalledOff(OffReport),
    /// Report the result of a device check to the cluster.
    Checked(DeviceCheck),
    /// Report that this node has lost the access that a device has given it.
    LockedOut(DeviceId),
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
    online: BTreeMap<NodeId, Incarnation>,
    is_syncing: bool,
    ended: BTreeSet<NodeId>,
    wrong: Vec<OffReport>,
    doubtful: Vec<OffReport>,
    switching_on: BTreeMap<NodeId, OnState>,
    /// Cancelled calls whose agents were killed and have not ended yet.
    ending: Vec<DeviceCalls>,
    descriptions: AgentDescriptions,
    checks: Checks,
    last_invocation: u64,
    random: Rng,
}

/// State of an open request on this node.
#[derive(Debug)]
struct RequestState {
    request: FencingRequest,
    /// Time at which this node learned of the current attempt.
    since: Instant,
    /// Time at which this node began to wait for the target's reply to an earlier confirmation.
    doubted_since: Option<Instant>,
    /// Number of the attempt that needs no pause, because a device or its secret has changed after the last failure.
    repaired_for: Option<u32>,
    phase: AttemptPhase,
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
    /// The devices have confirmed, but the target is still online.
    Confirming {
        attempt: FencingAttempt,
        /// End of the wait for the loss of the target.
        until: Instant,
    },
    /// The attempt has ended and was reported to the cluster.
    Reported(FencingAttempt),
}

impl AttemptPhase {
    fn device_calls(&self) -> &[DeviceCalls] {
        if let AttemptPhase::Trying(trial) = self { &trial.errands } else { &[] }
    }

    fn device_calls_mut(&mut self) -> &mut [DeviceCalls] {
        if let AttemptPhase::Trying(trial) = self { &mut trial.errands } else { &mut [] }
    }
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
            online: BTreeMap::new(),
            is_syncing: false,
            ended: BTreeSet::new(),
            wrong: Vec::new(),
            doubtful: Vec::new(),
            switching_on: BTreeMap::new(),
            ending: Vec::new(),
            descriptions: AgentDescriptions::default(),
            checks: Checks::default(),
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
                if self.config.as_ref().is_some_and(|old| old.devices != config.devices) {
                    self.end_retry_pauses();
                }
                self.config = Some(config);
                self.restart_checks(now, &mut out);
            }
            Input::SecretChanged(devices) => {
                self.checks.end_login_pauses(&devices);
                self.end_retry_pauses();
                self.restart_checks(now, &mut out);
            }
            Input::Situation(situation) => {
                let Situation { open, candidates, online, ended, wrong, doubtful, on_calls, .. } = situation;
                (self.is_syncing, self.checks.unfenced_by) = (situation.is_syncing, situation.unfenced_by);
                (self.online, self.ended, self.wrong, self.doubtful) = (online, ended, wrong, doubtful);
                self.update_requests(now, open, candidates, &mut out);
                self.update_on_calls(now, on_calls, &mut out);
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
        self.begin_on_calls(now, &mut out);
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
            AttemptPhase::Confirming { until, .. } => self.may_time_out(&case.request).then_some(until),
            AttemptPhase::Watching | AttemptPhase::Held | AttemptPhase::Trying(_) | AttemptPhase::Reported(_) => None,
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
            .chain(self.next_on_call())
            .chain(self.descriptions.deadline())
            .chain(self.next_check())
            .min()
    }

    fn device_calls(&self) -> impl Iterator<Item = &DeviceCalls> {
        let trying = self.cases.values().flat_map(|case| case.phase.device_calls());
        trying.chain(self.switching_on.values().filter_map(OnState::device_calls)).chain(&self.ending)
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

    /// Kills the running agent of these calls, if any. Its device counts as busy until it has ended.
    fn kill_calls(&mut self, mut calls: DeviceCalls, out: &mut Vec<Output>) {
        if let Some(invocation) = calls.running_invocation() {
            out.push(Output::Kill(invocation));
            calls.revoked = true;
            self.ending.push(calls);
        }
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
        let mut before = std::mem::take(&mut self.cases);
        for request in open {
            let case = match before.remove(&request.id) {
                Some(case) if case.request.failed_attempts == request.failed_attempts => {
                    RequestState { request, ..case }
                }
                Some(case) => RequestState { request, since: now, doubted_since: None, ..case },
                None => RequestState {
                    request,
                    since: now,
                    doubted_since: None,
                    repaired_for: None,
                    phase: AttemptPhase::Watching,
                },
            };
            if let AttemptPhase::Reported(attempt) = &case.phase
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
        before.values().for_each(|closed| kill_attempt(&closed.phase, out));
    }

    fn end_retry_pauses(&mut self) {
        self.cases.values_mut().for_each(|case| case.repaired_for = Some(case.request.failed_attempts));
    }

    /// Updates the phase of a request, and starts an attempt that is due.
    fn begin_next_attempt(&mut self, now: Instant, id: RequestId, out: &mut Vec<Output>) {
        let Some(config) = self.config.clone() else { return };
        let reply_time = self.reply_time();
        let case = self.cases.get_mut(&id).expect("the caller took the ID from this map");
        let number = case.request.failed_attempts;
        let assigned = next_attempt(&config, &self.candidates, &case.request).filter(|a| *a.by == self.options.me);
        let stale = match &case.phase {
            AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held => false,
            AttemptPhase::Trying(trial) => {
                let continues = self.is_syncing && trial.errands.iter().all(|it| it.running_invocation().is_some());
                assigned.is_none() && !continues || trial.number != number
            }
            AttemptPhase::Confirming { attempt, .. } | AttemptPhase::Reported(attempt) => attempt.number != number,
        };
        if stale {
            kill_attempt(&std::mem::replace(&mut case.phase, AttemptPhase::Watching), out);
        }
        if matches!(case.phase, AttemptPhase::Confirming { .. }) {
            return self.check_confirmation(now, id, out);
        }
        if matches!(case.phase, AttemptPhase::Watching | AttemptPhase::Pausing { .. } | AttemptPhase::Held) {
            case.phase = match &assigned {
                Some(assigned) if self.doubtful.iter().any(|report| report.target == case.request.target) => {
                    let since = *case.doubted_since.get_or_insert(now);
                    AttemptPhase::Pausing { until: (since + reply_time).max(case.since + assigned.pause) }
                }
                Some(assigned) if number == 0 => {
                    AttemptPhase::Pausing { until: case.since + case.request.head_start.max(assigned.pause) }
                }
                Some(_) if case.repaired_for == Some(number) => AttemptPhase::Pausing { until: now },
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
        let most = config::to_millis(device.random_delay);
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
        let mut request = self.cases.get(&id).expect("the caller took the ID from this map").request.clone();
        // Only the loss of a node that is online can show that a device works again.
        request.is_retest &= self.online.contains_key(&request.target);
        let target = &request.target;
        let Some(level) = level else {
            let why = format!(
                "no fence device for {target}; add one, or switch the node off and run: paceline fencing confirm {target}"
            );
            return self.report_attempt(
                FencingAttempt { result: Err(why), ..request.attempt_by(self.options.me.clone()) },
                out,
            );
        };
        let reason =
            |name| self.barred_because(&request, name).or_else(|| barred_because(config, &self.doubtful, target, name));
        let reasons: Vec<Option<String>> = level.devices.iter().map(reason).collect();
        let usable = level.devices.iter().zip(&reasons).filter(|(_, reason)| reason.is_none());
        let devices: Vec<Device> = usable.map(|(name, _)| self.with_delay(&config.devices[name], target)).collect();
        if let Some(why) =
            reasons.into_iter().flatten().next().filter(|_| level.confirm == Confirm::All || devices.is_empty())
        {
            let (devices, by) = (level.devices.clone(), self.options.me.clone());
            return self.report_attempt(FencingAttempt { devices, result: Err(why), ..request.attempt_by(by) }, out);
        }
        let plan = AttemptPlan::new(&self.descriptions, request.action, level.confirm, devices);
        let trial = RunningAttempt::new(now, request.failed_attempts, target, plan);
        self.cases.get_mut(&id).expect("the request is open").phase = AttemptPhase::Trying(trial);
    }

    /// Returns the reason why the current attempt of a request must not rely on a device.
    fn barred_because(&self, request: &FencingRequest, device: &DeviceId) -> Option<String> {
        let wrong: &[OffReport] = if request.is_retest { &[] } else { &self.wrong };
        let (config, target) = (self.config.as_ref()?, &request.target);
        let unfences = |it: &Device| self.descriptions.get(&it.agent).is_some_and(|agent| agent.automatic_on.is_some());
        barred_because(config, wrong, target, device).or_else(|| config.lock_out_problem(target, device, unfences))
    }

    /// Returns the time from a confirmation until its target has replied, or is known to be lost. The loss of a member
    /// is known after a token timeout and a consensus timeout.
    fn reply_time(&self) -> Duration {
        POWER_DOWN_TIME + self.config.as_ref().map_or(Duration::ZERO, |it| it.cluster.token * 3)
    }

    /// Returns `false` if this node may not know yet that the target of a request is lost.
    fn may_time_out(&self, request: &FencingRequest) -> bool {
        !self.candidates.is_empty() || !self.online.contains_key(&request.target)
    }

    /// Reports an attempt whose devices have confirmed, unless it must wait for the loss of its target.
    fn check_confirmation(&mut self, now: Instant, id: RequestId, out: &mut Vec<Output>) {
        let RequestState { request, phase, .. } = &self.cases[&id];
        let AttemptPhase::Confirming { attempt, until } = phase else { return };
        let mut error = attempt.devices.iter().find_map(|device| self.barred_because(request, device));
        if let Some(report) = attempt.off_report().filter(|_| error.is_none()) {
            let is_online = self.online.get(&report.target) == Some(&report.incarnation);
            if (is_online || self.ended.contains(&report.target)) && (*until > now || !self.may_time_out(request)) {
                return;
            }
            error = self.config.as_ref().filter(|_| is_online).map(|config| report.describe_error(config));
        }
        let attempt = match error {
            Some(why) => FencingAttempt { result: Err(why), wirings: BTreeMap::new(), ..attempt.clone() },
            None => attempt.clone(),
        };
        self.report_attempt(attempt, out);
    }

    fn report_attempt(&mut self, attempt: FencingAttempt, out: &mut Vec<Output>) {
        let case = self.cases.get_mut(&attempt.request).expect("only open requests have attempts");
        case.phase = AttemptPhase::Reported(attempt.clone());
        out.push(Output::Attempted(attempt));
    }

    /// Starts the agents whose delay has ended and whose device accepts another call.
    fn start_agents(&mut self, now: Instant, out: &mut Vec<Output>) {
        let busy = self.running_calls();
        let waiting = self.cases.values().flat_map(|case| case.phase.device_calls()).filter(|calls| {
            matches!(calls.step, CallState::Waiting { until } if until <= now)
                && !accepts_call(calls.current_device(), &busy)
        });
        for device in waiting.map(|calls| calls.current_device().name.clone()).collect::<Vec<_>>() {
            self.interrupt_on_calls(now, &device, out);
        }
        let (mut busy, lit) = (busy, self.nodes_switching_on());
        let mut refusals = Vec::new();
        let trying = self.cases.iter_mut().flat_map(|(id, case)| {
            let errands = case.phase.device_calls_mut().iter_mut();
            errands.map(move |errand| (CallPurpose::Case(*id, errand.current_device().name.clone()), errand))
        });
        let switching_on = self.switching_on.iter_mut();
        let switching_on =
            switching_on.filter_map(|(node, it)| Some((CallPurpose::On(node.clone()), it.device_calls_mut()?)));
        for (owner, errand) in trying.chain(switching_on) {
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
        let (device, directories) = (errand.current_device(), &self.options.agent_directories);
        let result = match matches!(owner, CallPurpose::On(_)) && errand.command == Command::Status {
            true if finished.exit == Exit::Code(2) => Err(describe_lost_access(&device.name)),
            _ => agent::action_result(device, errand.command, finished, directories),
        };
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
            let errands = case.phase.device_calls().iter();
            errands.map(move |errand| (CallPurpose::Case(*id, errand.current_device().name.clone()), errand))
        });
        let switching_on = self.switching_on.iter();
        let switching_on =
            switching_on.filter_map(|(node, it)| Some((CallPurpose::On(node.clone()), it.device_calls()?)));
        let ending =
            self.ending.iter().filter_map(|errand| Some((CallPurpose::Ending(errand.running_invocation()?), errand)));
        trying.chain(switching_on).chain(ending)
    }

    /// Returns the device calls with this purpose, or `None` if they were cancelled.
    fn device_calls_mut(&mut self, owner: &CallPurpose) -> Option<&mut DeviceCalls> {
        match owner {
            CallPurpose::Case(id, device) => {
                let mut errands = self.cases.get_mut(id)?.phase.device_calls_mut().iter_mut();
                errands.find(|errand| errand.current_device().name == *device)
            }
            CallPurpose::On(node) => self.switching_on.get_mut(node)?.device_calls_mut(),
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
            CallPurpose::On(node) => self.report_on_call(now, &node, result, out),
            CallPurpose::Ending(invocation) => {
                self.ending.retain(|errand| errand.running_invocation() != Some(invocation))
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
        let (target, by) = (case.request.target.clone(), self.options.me.clone());
        let elapsed = now.saturating_duration_since(trial.started);
        if result.is_err() {
            let (target, device, by, result) = (target.clone(), device.clone(), by.clone(), result.clone());
            out.push(Output::Checked(DeviceCheck { target, device, by, result, elapsed, is_attempt: true }));
        }
        let called = trial.errands.iter().find(|calls| calls.current_device().name == *device);
        let called = called.map(|calls| calls.devices.clone()).unwrap_or_default();
        let AttemptProgress::Over { devices, result } = trial.handle_reply(now, device, result) else { return };
        let AttemptPhase::Trying(trial) = std::mem::replace(&mut case.phase, AttemptPhase::Held) else { return };
        let RunningAttempt { action, then_on, errands, .. } = trial;
        let mut attempt = FencingAttempt { devices, action, result, elapsed, then_on, ..case.request.attempt_by(by) };
        // With `Confirm::Any`, one device is enough. The others may still switch off until their agents have ended.
        errands.into_iter().for_each(|other| self.kill_calls(other, out));
        if attempt.result.is_err() {
            return self.report_attempt(attempt, out);
        }
        // A node keeps running if a device blocks its port or disk.
        let blocks = |it: &Device| self.descriptions.get(&it.agent).is_some_and(|agent| agent.automatic_on.is_some());
        if !called.iter().any(blocks) {
            attempt.wirings = called.iter().filter_map(|it| Some((it.name.clone(), wiring(it, &target)?))).collect();
        }
        let report = attempt.off_report();
        let phase = AttemptPhase::Confirming { attempt, until: now + self.reply_time() };
        self.cases.get_mut(&id).expect("the request is open").phase = phase;
        if self.online.contains_key(&target) || self.ended.contains(&target) {
            out.extend(report.map(Output::CalledOff));
        }
        self.check_confirmation(now, id, out);
    }
}

/// Kills the agents of an attempt, if it is running.
fn kill_attempt(phase: &AttemptPhase, out: &mut Vec<Output>) {
    out.extend(phase.device_calls().iter().filter_map(DeviceCalls::running_invocation).map(Output::Kill));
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
    /// Node to switch on.
    On(NodeId),
    Ending(InvocationId),
}
