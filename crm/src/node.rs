//! Complete cluster node, except its ring: controller, CIB, transition engine, executor and fencer.
//!
//! The ring runs on its own thread in the daemon. Queues in both directions connect it to the node, in production and
//! in the simulator.
//!
//! A step passes its input to one part. Outputs for other parts are queued and processed in order. Then the node checks
//! what follows from its new state as a whole (a new plan, new input for the fencer, a reply to a client), and repeats
//! this until nothing changes.

mod addresses;
mod alerts;
mod command_preview;
mod daemon_grace;
mod daemon_restart;
mod dc;
mod electorate;
mod event_text;
mod host_check;
mod interface;
mod interruption;
mod jobs;
mod journal;
mod leave;
mod manual_operation;
mod metadata;
mod plan_cache;
mod reboot;
mod remote_nodes;
mod requests;
mod risks;
mod running_services;
mod scheduler_request;
mod self_fencing;
mod stalled_shutdown;
mod status_line;
mod what_if;

pub(crate) use event_text::{describe_blocked, describe_forced_quorum, format_count};
pub use interface::{ClientId, Effect, Input, InvocationKey, Moment, NodeOptions, StopKind};
pub use remote_nodes::RemoteEvent;
pub use scheduler_request::{SchedulerRequest, SchedulerResult};
pub(crate) use what_if::format_reasons;

use crate::cib::{
    Applied, ArbiterReply, ChangeNews, ChangeOrigin, Cib, CibChange, Generation, MemberChange, NodeStatus, ServiceNames,
};
use crate::controller::{Controller, ControllerOutput};
use crate::event::EventKind;
use crate::host_check::{CheckStep, OpenChecks};
use crate::transition::{OwedNotifications, Progress};
use alerts::Alerts;
use config::{Config, NodeId, Renames, ResourceId};
use daemon_grace::ExpectedReturn;
use daemon_restart::RestartWaiter;
use dc::DcState;
use fencing::{Fencer, FencingRequest, UnfencingMode, UnfencingStep};
use jobs::Jobs;
use journal::Journal;
use leave::LeaveProgress;
use manual_operation::DebugCalls;
use membership::{Channel, Notice, Quorum, RingId, View};
use metadata::AgentMetadata;
use plan_cache::ExplainedPlan;
use reboot::RebootProgress;
use remote_nodes::RemoteNodes;
use requests::Clients;
use resource_agents::Executor;
use risks::Risks;
use running_services::RunningServices;
use scheduler_request::OpenRequests;
use stalled_shutdown::ShutdownStall;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Maximum number of outputs of all parts in one step. More mean an endless loop.
const MAX_OUTPUTS: u32 = 100_000;

/// State machine of a node.
#[derive(Debug)]
pub struct Node {
    me: NodeId,
    controller: Controller,
    executor: Executor,
    fencer: Fencer,
    /// State of the DC; present while this node is DC of a synchronised view.
    dc_state: Option<DcState>,
    /// Notifications to clone instances that this node, as DC, had not sent when its last view ended.
    owed: OwedNotifications,
    clients: Clients,
    /// Agent calls that clients wait for (`paceline resource debug`).
    calls: DebugCalls,
    journal: Journal,
    /// Services that run on any node, as last reported in events.
    serving: RunningServices,
    alerts: Alerts,
    leave: LeaveProgress,
    /// Resources that rules made unmanaged when this node's ring started to leave.
    unmanaged: BTreeSet<ResourceId>,
    /// Detects that the shutdown of this node has stalled.
    stuck: ShutdownStall,
    /// Time of the first synchronised quorate view. The wait for nodes not yet seen (`dc-deadtime`) starts then.
    first_quorate: Option<Instant>,
    /// Version that could not be written to the disk, and the cause.
    store_failed: Option<(Generation, String)>,
    /// Lost nodes whose daemon probably ended while their host is alive.
    returning: BTreeMap<NodeId, ExpectedReturn>,
    /// Clients that wait for the restart of a daemon.
    restarts: Vec<RestartWaiter>,
    host_checks: OpenChecks,
    reboots: RebootProgress,
    jobs: Jobs,
    remote: RemoteNodes,
    /// Nodes that may return with the network, with the time until which they are not fenced.
    isolated: BTreeMap<NodeId, Instant>,
    /// Start of the present synchronised view.
    view_since: Option<Instant>,
    /// Last warning of the ring since its last view. It may explain why there is no new view.
    ring_warning: Option<String>,
    /// Addresses of this node that its host has, with all names resolved.
    local_addresses: BTreeSet<IpAddr>,
    /// Addresses of this node that its host does not have.
    missing_addresses: Vec<String>,
    /// Resources for which this node may run monitors, and the names of their services.
    monitored: (Arc<Config>, ServiceNames),
    /// Last settings sent to the ring: cluster file, revoked certificates and protocol version.
    told_ring: (Arc<Config>, BTreeMap<String, NodeId>, u8),
    /// Set while the ring has reserved what it needs for another cluster file.
    reserved: bool,
    /// Risks of this host.
    risks: Risks,
    /// Information already sent to the fencer and the cluster.
    reported: SentState,
    /// Last [`Effect::Remember`].
    remembered: NodeStatus,
    /// Timeout of the watchdog that resets this node, while it is armed.
    armed: Option<Duration>,
    /// Metadata of this node's OCF agents.
    agents: AgentMetadata,
    /// Last plan with reasons, for clients.
    explained: Option<ExplainedPlan>,
    /// Open requests to the scheduler.
    questions: OpenRequests,
    announced: AnnouncedState,
    /// Set when the state of the node has changed, so that the consequences must be checked.
    moved: bool,
    stopped: bool,
    effects: Vec<Effect>,
    outputs: VecDeque<PartOutput>,
}

/// Information already sent to the fencer and the cluster.
#[derive(Debug, Default)]
struct SentState {
    config: Option<Arc<Config>>,
    situation: Option<(Vec<FencingRequest>, Vec<NodeId>, Vec<UnfencingStep>)>,
    /// Metadata reported for each fence agent, and the view in which it was reported.
    agents: BTreeMap<String, (u64, Option<UnfencingMode>)>,
    /// Reported timeout of this node's watchdog and the view of the report, until all members know it.
    armed: Option<(u64, Option<Duration>)>,
}

/// State last announced in events.
#[derive(Debug, Default)]
struct AnnouncedState {
    quorate: Option<bool>,
    dc: Option<NodeId>,
    doubled: Vec<ResourceId>,
    blocked: Vec<(ResourceId, NodeId)>,
    /// Set when the resources that run on more than one node may have changed, so that these must be determined again.
    suspect: bool,
}

/// Output of one part that others must process.
#[derive(Debug)]
enum PartOutput {
    Controller(ControllerOutput),
    Executor(resource_agents::Output),
    Fencer(fencing::Output),
}

impl Node {
    /// Creates a node that is not in a view yet.
    ///
    /// # Errors
    /// The problems in the stored cluster file, if it is invalid.
    pub fn new(options: NodeOptions) -> Result<Node, Vec<config::Problem>> {
        let mut cib = Cib::new(options.durable)?;
        cib.restore_last_known(&options.me, options.last_known.clone());
        let agents_root = options.executor.ocf_root.clone();
        let agents = AgentMetadata::new(agents_root.clone());
        let alerts = Alerts::new(options.fencer.agent_directories.clone());
        let told_ring = (Arc::clone(&cib.config), cib.durable.revoked.clone(), cib.durable.protocol);
        Ok(Node {
            monitored: (Arc::clone(&cib.whole), cib.durable.service_names.clone()),
            controller: Controller::new(options.me.clone(), options.incarnation, options.release, cib),
            executor: Executor::new(options.executor),
            fencer: Fencer::new(options.fencer, options.seed),
            me: options.me,
            dc_state: None,
            owed: OwedNotifications::default(),
            clients: Clients::default(),
            calls: DebugCalls::new(agents_root),
            journal: Journal::new(options.events),
            serving: RunningServices::default(),
            alerts,
            leave: LeaveProgress::default(),
            unmanaged: BTreeSet::new(),
            stuck: ShutdownStall::default(),
            first_quorate: None,
            store_failed: None,
            returning: BTreeMap::new(),
            restarts: Vec::new(),
            host_checks: OpenChecks::default(),
            reboots: RebootProgress::new(options.boot),
            jobs: Jobs::default(),
            remote: RemoteNodes::default(),
            isolated: BTreeMap::new(),
            view_since: None,
            ring_warning: None,
            local_addresses: BTreeSet::new(),
            missing_addresses: Vec::new(),
            told_ring,
            reserved: false,
            risks: Risks::default(),
            reported: SentState::default(),
            remembered: options.last_known,
            armed: None,
            agents,
            explained: None,
            questions: OpenRequests::default(),
            announced: AnnouncedState::default(),
            moved: true,
            stopped: false,
            effects: Vec::new(),
            outputs: VecDeque::new(),
        })
    }

    /// Processes an input and returns the resulting effects.
    pub fn step(&mut self, now: Moment, input: Input) -> Vec<Effect> {
        if self.stopped {
            return Vec::new();
        }
        self.announce_start(now);
        self.handle_input(now, input);
        self.wake(now);
        let mut budget = MAX_OUTPUTS;
        loop {
            self.collect_outputs();
            if let Some(output) = self.outputs.pop_front() {
                budget = budget.checked_sub(1).expect("the parts of a node do not trigger each other endlessly");
                self.handle_output(now, output);
            } else if self.moved && !self.stopped {
                self.moved = false;
                self.follow_up(now);
            } else {
                break;
            }
        }
        self.remote.address_replies(std::mem::take(&mut self.effects))
    }

    /// Returns the time by which [`Node::step`] must be called with [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        if self.stopped {
            return None;
        }
        let parts = [
            self.controller.deadline(),
            self.executor.deadline(),
            self.fencer.deadline(),
            self.dc_state.as_ref().and_then(DcState::deadline),
            self.clients.deadline(),
            self.leave.deadline(),
            self.stuck.deadline(),
            self.risks.deadline(),
            self.returning.values().map(|expected| expected.until).chain(self.isolated.values().copied()).min(),
            self.restarts.iter().map(|waiter| waiter.deadline).min(),
            self.host_checks.deadline(),
            self.reboots.deadline(),
            self.jobs.deadline(),
            self.remote_deadline(),
        ];
        parts.into_iter().flatten().min()
    }

    /// Returns the name of this node.
    #[must_use]
    pub fn name(&self) -> &NodeId {
        &self.me
    }

    /// Returns the CIB as known to this node.
    #[must_use]
    pub fn cib(&self) -> &Cib {
        self.controller.cib()
    }

    /// Returns the current view. Once it is synchronised, excluded members are left out.
    #[must_use]
    pub fn view(&self) -> Option<&View> {
        self.controller.view()
    }

    /// Returns the members of the synchronised view that joined without stored data and have not received it from a
    /// quorate view since.
    #[must_use]
    pub fn blank_members(&self) -> BTreeSet<NodeId> {
        self.controller.synced().map(|_| self.cib().status.blank.clone()).unwrap_or_default()
    }

    /// Returns `true` if the members of the view hold the same CIB, so that changes are applied.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        self.controller.synced().is_some()
    }

    /// Returns the DC of the synchronised view.
    #[must_use]
    pub fn dc(&self) -> Option<&NodeId> {
        self.controller.synced().map(|synced| &synced.dc)
    }

    /// Returns `true` if this node is the DC.
    #[must_use]
    pub fn is_dc(&self) -> bool {
        self.dc() == Some(&self.me)
    }

    /// Returns votes and quorum of the synchronised view.
    #[must_use]
    pub fn quorum(&self) -> Option<&Quorum> {
        self.controller.synced().map(|synced| &synced.quorum)
    }

    /// Returns `true` if this node is in a synchronised, quorate view.
    #[must_use]
    pub fn is_quorate(&self) -> bool {
        self.quorum().is_some_and(|quorum| quorum.quorate)
    }

    /// Returns the version of the durable part of the CIB.
    #[must_use]
    pub fn generation(&self) -> Generation {
        self.cib().durable.generation
    }

    /// Returns `true` if this node has stopped. It then ignores all input.
    #[must_use]
    pub fn is_stopped(&self) -> bool {
        self.stopped
    }

    /// Returns the number of plans that this node has requested, for the cluster and for clients.
    #[must_use]
    pub fn plan_count(&self) -> u64 {
        self.questions.plans
    }

    fn handle_input(&mut self, now: Moment, input: Input) {
        match input {
            Input::View(view) => {
                self.ring_warning = None;
                self.wait_for_returns(now, &view);
                self.announce_view(now, &view);
                self.controller.on_view(view, now.at);
            }
            Input::Delivered(delivery) => self.controller.on_delivery(&delivery),
            Input::Notice(notice) => self.handle_notice(now, &notice),
            Input::Link { text, fault } => {
                let kind = if fault { EventKind::LinkFault } else { EventKind::Link };
                self.record_event(now, kind, None, text);
            }
            Input::Warning(text) => {
                self.ring_warning = Some(text.clone());
                self.record_event(now, EventKind::Alert, Some(self.me.to_string()), text);
                self.moved = true;
            }
            Input::RingRisks(risks) => self.on_ring_risks(risks),
            Input::HostProblems(problems) => self.on_host_problems(problems),
            Input::Addresses { local, missing } => {
                (self.local_addresses, self.missing_addresses) = (local, missing);
                self.moved = true;
            }
            Input::ArbiterConnection(connection) => self.on_arbiter_connection(now, connection),
            Input::Arbiter { ring, granted } => self.on_arbiter(&ring, granted),
            Input::Reserved(able) => self.controller.send_consent(able),
            Input::ProgramChecked(checked) => self.send_restart_result(checked),
            Input::HostChecked(id, report) => self.controller.send_host_check(id, CheckStep::Report(report)),
            Input::RebootFailed(why) => self.stop_reboots(format!("{} does not reboot: {why}", self.me)),
            Input::Answered(answered) => self.on_scheduler_result(now, *answered),
            Input::Left => self.on_left(),
            Input::Remote { node, event } => self.on_remote_event(now, node, event),
            Input::Request { client, request } => self.handle_request(now, client, request),
            Input::ClientKnown { client, user } => self.clients.record_user(client, user),
            Input::ClientGone(client) => {
                self.clients.remove_client(client);
                self.questions.remove_client(client);
                self.journal.remove_follower(client);
                self.controller.forget_client(client);
                self.host_checks.remove_client(client);
                self.restarts.retain(|waiter| !waiter.is_for(client));
            }
            Input::InvocationDone { key: key @ InvocationKey::Debug(_), finished } => self.on_call_done(key, &finished),
            Input::InvocationDone { key: key @ InvocationKey::Executor(invocation), finished } => {
                self.on_call_done(key, &finished);
                self.step_executor(now, resource_agents::Input::InvocationDone { invocation, finished });
            }
            Input::InvocationDone { key: InvocationKey::Fencer(invocation), finished } => {
                self.step_fencer(now, fencing::Input::InvocationDone { invocation, finished });
                // The invocation may have read the metadata of a fence agent.
                self.moved = true;
            }
            Input::InvocationDone { key: InvocationKey::Alert(invocation), finished } => {
                self.on_alert_done(now, invocation, &finished)
            }
            Input::InvocationDone { key: InvocationKey::Job(invocation), finished } => {
                self.on_job_done(now, invocation, &finished);
            }
            Input::InvocationDone { key: InvocationKey::Reboot, finished } => self.on_reboot_prepared(&finished),
            Input::InvocationDone { key: InvocationKey::Metadata(invocation), finished } => {
                self.agents.record_metadata(invocation, &finished);
                self.moved = true;
            }
            Input::ServiceChanged(resource) => {
                self.step_executor(now, resource_agents::Input::ServiceChanged(resource));
            }
            Input::Watchdog { armed } => {
                self.armed = armed;
                self.moved = true;
            }
            Input::Strained => self.step_executor(now, resource_agents::Input::Strained),
            Input::Stored(generation) => {
                self.moved |= self.store_failed.take_if(|(failed, _)| *failed <= generation).is_some();
                self.controller.on_stored(generation);
            }
            Input::StoreFailed { generation, reason } => {
                // The first reason is the most precise one: later, the disk may only seem to be slow.
                let first = self.store_failed.take().map_or(reason, |(_, first)| first);
                self.store_failed = Some((generation, first));
                self.moved = true;
            }
            Input::Shutdown => self.begin_leaving(now),
            Input::Wake => {}
        }
    }

    /// Wakes every part whose deadline has passed. Runs in each step, whatever its input.
    fn wake(&mut self, now: Moment) {
        self.controller.wake(now.at);
        if self.executor.deadline().is_some_and(|deadline| deadline <= now.at) {
            self.step_executor(now, resource_agents::Input::Wake);
        }
        if self.fencer.deadline().is_some_and(|deadline| deadline <= now.at) {
            self.step_fencer(now, fencing::Input::Wake);
        }
        self.moved |= self.expire_returns(now);
        self.expire_restarts(now);
        self.end_host_checks(now);
        let dc_state = self.dc_state.as_ref().and_then(DcState::deadline);
        let others = [self.stuck.deadline(), self.risks.deadline(), self.reboots.deadline(), self.jobs.deadline()];
        let own = [dc_state, self.clients.deadline(), self.leave.deadline(), self.remote_deadline()];
        let own = own.into_iter().chain(others);
        self.moved |= own.flatten().any(|deadline| deadline <= now.at);
    }

    fn collect_outputs(&mut self) {
        let outputs = self.controller.take_outputs();
        self.outputs.extend(outputs.into_iter().map(PartOutput::Controller));
    }

    fn handle_output(&mut self, now: Moment, output: PartOutput) {
        match output {
            PartOutput::Controller(output) => self.on_controller(now, output),
            PartOutput::Executor(output) => match output {
                resource_agents::Output::Start { id, invocation } => {
                    self.effects.push(Effect::Start { key: InvocationKey::Executor(id), invocation });
                }
                resource_agents::Output::Do { id, task } => {
                    self.effects.push(Effect::Do { key: InvocationKey::Executor(id), task });
                }
                resource_agents::Output::Kill(id) => self.effects.push(Effect::Kill(InvocationKey::Executor(id))),
                resource_agents::Output::Report(report) => {
                    self.on_report(&report);
                    let (node, incarnation) = (self.me.clone(), self.controller.incarnation());
                    self.controller.submit_change(CibChange::Record {
                        node,
                        incarnation,
                        report,
                        wall_ms: now.wall_ms,
                    });
                }
            },
            PartOutput::Fencer(output) => match output {
                fencing::Output::Start { id, invocation } => {
                    self.effects.push(Effect::Start { key: InvocationKey::Fencer(id), invocation })
                }
                fencing::Output::Kill(id) => self.effects.push(Effect::Kill(InvocationKey::Fencer(id))),
                fencing::Output::Attempted(attempt) => {
                    self.controller.submit_change(CibChange::FencingAttempted { attempt, wall_ms: now.wall_ms });
                }
                fencing::Output::Unfenced(attempt) => {
                    self.controller.submit_change(CibChange::Unfenced(attempt));
                }
                fencing::Output::Checked(check) => {
                    self.controller.submit_change(CibChange::Checked { check, wall_ms: now.wall_ms });
                }
            },
        }
    }

    fn on_controller(&mut self, now: Moment, output: ControllerOutput) {
        match output {
            ControllerOutput::Multicast(bytes) => self.effects.push(Effect::Multicast(bytes)),
            ControllerOutput::Store(durable) => self.effects.push(Effect::Store(durable)),
            ControllerOutput::Perform(order, operation) => {
                let own = self.own_addresses();
                self.executor.protect_addresses(own);
                // If the daemon ends before the result, the next one must not rely on the state before the operation.
                if operation.name.ends_monitors() {
                    self.remember_status();
                    self.continue_own_runs(now);
                }
                self.step_executor(now, resource_agents::Input::Perform { order, operation });
            }
            ControllerOutput::Relay { node, position, command } => self.relay_command(&node, position, command),
            ControllerOutput::Cancel(resource, interval) => {
                self.step_executor(now, resource_agents::Input::CancelMonitor { resource, interval });
            }
            ControllerOutput::Ordered(id, operation, taken) => {
                self.moved = true;
                let what = event_text::describe_operation(&operation);
                let text = match &taken {
                    Ok(()) => what,
                    Err(why) => format!("{what}: refused, {why}"),
                };
                self.record_event(now, EventKind::Ordered, Some(operation.resource.to_string()), text);
                self.on_own_order(id, &operation, &taken);
                if let Some(dc_state) = &mut self.dc_state {
                    if taken.is_ok() {
                        dc_state.overdue.start_deadline(id, &operation, now.at);
                    }
                    let progress = dc_state.engine.order_delivered(id, &taken);
                    self.handle_progress(now, progress, true);
                }
            }
            ControllerOutput::Cancelled(node, resource, interval) => {
                self.moved = true;
                let text = event_text::describe_cancel(&node, &resource, interval);
                self.record_event(now, EventKind::Ordered, Some(resource.to_string()), text);
                if let Some(dc_state) = &mut self.dc_state {
                    dc_state.engine.cancel_delivered(&node, &resource, interval);
                }
            }
            ControllerOutput::Applied(origin, change, applied) => self.on_applied(now, &origin, &change, applied),
            ControllerOutput::Broken => {
                self.moved = true;
                self.drop_own_orders();
                if let Some(dc_state) = self.dc_state.take() {
                    self.owed = dc_state.engine.into_owed();
                }
            }
            ControllerOutput::Synced(turns) => self.on_synced(now, &turns),
            ControllerOutput::Quorum => self.on_quorum(now),
            ControllerOutput::Reserve(config) => {
                self.reserved = true;
                self.effects.push(Effect::Reserve(config));
            }
            ControllerOutput::Asked | ControllerOutput::Planned => self.moved = true,
            ControllerOutput::Stored => self.continue_own_runs(now),
            ControllerOutput::Restart(node, step) => self.on_restart_step(now, &node, step),
            ControllerOutput::HostCheck(from, id, step) => self.on_host_check(now, from, id, step),
            ControllerOutput::Answer(client, response) => self.effects.push(Effect::Reply { client, response }),
            ControllerOutput::Event(kind, subject, text) => self.record_event(now, kind, subject, text),
            ControllerOutput::Stop(reason) => self.stop(now, reason),
            ControllerOutput::FencedAlive { is_member } => self.react_to_fencing(now, is_member),
        }
    }

    fn on_applied(&mut self, now: Moment, origin: &ChangeOrigin, change: &CibChange, applied: Applied) {
        self.moved = true;
        if let CibChange::Risks { node, wall_ms, .. } = change {
            self.risks.record_clock(now, node, *wall_ms);
        }
        if let CibChange::Job { job, .. } = change
            && origin.node == self.me
        {
            self.jobs.allow_request(job);
        }
        match applied {
            Applied::Changed(news) => {
                if let ChangeNews::Configured(renames) = &news {
                    self.rename_resources(now, renames);
                }
                self.announce_news(now, origin, &news);
                self.alert_change(now, &news);
                self.schedule_doubled_check(&news);
                self.remember_change(&news);
                if let ChangeNews::Fenced { entry, .. } = &news {
                    self.suspend_fenced_remote(now, &entry.target);
                }
                if matches!(&news, ChangeNews::Forced(_)) {
                    // The operator gave up the other nodes, so nothing waits for them.
                    self.first_quorate = now.at.checked_sub(self.cib().config.properties.dc_deadtime);
                }
                if matches!(&news, ChangeNews::Leaving(node) if *node == self.me) {
                    self.begin_leaving(now);
                }
                if let Some(dc_state) = &mut self.dc_state {
                    if let ChangeNews::Recorded { node, report } = &news {
                        dc_state.overdue.clear_deadline(node, report, now.at);
                    }
                    let progress = dc_state.engine.handle_news(&news);
                    self.handle_progress(now, progress, false);
                }
            }
            Applied::Refused(refused) => {
                let text = format!("a change from {} was refused: {}", origin.node, refused.message);
                self.record_event(now, EventKind::Configuration, Some(origin.node.to_string()), text);
                if matches!(change, CibChange::Reboots { .. }) && origin.node == self.me {
                    self.on_reboot_refused(refused.message);
                }
            }
            Applied::Unchanged | Applied::Repeated => {
                let Some(dc_state) = &mut self.dc_state else { return };
                if let CibChange::RequestFencing { view, target, .. } = change {
                    // The current plan does not wait for a request of an earlier view.
                    if *view != dc_state.view {
                        return;
                    }
                    let progress = dc_state.engine.fencing_refused(target, self.controller.cib());
                    self.handle_progress(now, progress, true);
                } else {
                    dc_state.engine.finish_unchanged(change);
                }
            }
        }
    }

    /// Uses the new names of resources for what this node knows about them outside the CIB.
    fn rename_resources(&mut self, now: Moment, renames: &Renames) {
        self.serving.rename_resources(renames);
        if let Some(dc_state) = self.dc_state.as_mut().filter(|_| !renames.is_empty()) {
            dc_state.overdue.track_orders(self.controller.cib(), now.at);
        }
    }

    /// Aborts the transition if an event was unforeseen. `refused` is `true` if the transition itself was not accepted,
    /// so that the same plan would fail again.
    fn handle_progress(&mut self, now: Moment, progress: Progress, refused: bool) {
        let (Progress::Unforeseen(why), Some(dc_state)) = (progress, &mut self.dc_state) else { return };
        if let Some(text) = dc_state.drop_graph(&why, refused) {
            self.record_event(now, EventKind::Aborted, None, text);
        }
    }

    fn on_synced(&mut self, now: Moment, turns: &[MemberChange]) {
        self.moved = true;
        self.jobs.begin_view();
        self.host_checks.begin_view(now.at);
        if self.is_quorate() {
            self.first_quorate.get_or_insert(now.at);
        }
        self.announce_synced(now, turns);
        self.alert_member_changes(now, turns);
        self.await_network_after_view(now);
        self.announced.suspect = true;
        self.remember_status();
        self.end_restarts_after_sync();
        let mut owed = std::mem::take(&mut self.owed);
        owed.keep_members(|node| self.cib().online_incarnation(node).is_some());
        let view = self.view().filter(|_| self.is_dc()).map(|view| view.ring.number);
        self.dc_state = view.map(|view| DcState::new(view, self.cib(), now.at, owed));
    }

    /// Sends a decision of the arbiter to all members of the view, unless they know it.
    fn on_arbiter(&mut self, ring: &RingId, granted: bool) {
        let known = self.quorum().and_then(|quorum| quorum.external?.granted);
        let news = known != Some(true) && known != Some(granted);
        if news && self.controller.view().is_some_and(|view| view.ring == *ring) {
            self.controller.submit_change(CibChange::Granted(ArbiterReply { view: ring.number, granted }));
        }
    }

    /// Handles a change of quorum within the view.
    fn on_quorum(&mut self, now: Moment) {
        self.moved = true;
        self.dc_state.iter_mut().for_each(|dc_state| dc_state.counting.allow_repeat());
        if self.is_quorate() {
            self.first_quorate.get_or_insert(now.at);
        }
        if self.announce_quorum(now) {
            self.await_network_after_grant(now);
            let why = if self.is_quorate() { "quorum was gained" } else { "quorum was lost" };
            self.handle_progress(now, Progress::Unforeseen(why.to_owned()), false);
        }
    }

    /// Runs everything that depends on the state as a whole.
    fn follow_up(&mut self, now: Moment) {
        self.configure_ring();
        self.update_remote_nodes(now);
        self.end_removed_monitors(now);
        self.update_fencer(now);
        self.read_metadata();
        self.act_as_dc(now);
        self.continue_reboots(now);
        self.continue_jobs(now);
        self.report_outlook();
        self.continue_leaving(now);
        self.report_stall(now);
        self.reply_to_waiters(now);
        self.announce_doubled(now);
        self.announce_blocked(now);
        self.report_risks(now);
        self.announce_risks(now);
    }

    /// Sends the ring a changed cluster file, protocol version or list of revoked certificates. If the ring has
    /// reserved resources for a cluster file that is not applied, sends the active one to release them.
    fn configure_ring(&mut self) {
        let over = self.reserved && !self.controller.is_ring_check_open();
        let Cib { config, durable, .. } = self.controller.cib();
        let (told, revoked, protocol) = &self.told_ring;
        if over || !Arc::ptr_eq(told, config) || *revoked != durable.revoked || *protocol != durable.protocol {
            self.reserved = false;
            self.told_ring = (Arc::clone(config), durable.revoked.clone(), durable.protocol);
            let revoked = durable.revoked.keys().cloned().collect();
            let (config, protocol) = (Arc::clone(config), durable.protocol);
            self.effects.push(Effect::Reconfigure { config, revoked, protocol });
        }
    }

    /// Ends the monitors of removed resources and old names that the cluster did not stop. Otherwise a monitor would
    /// report a service that an operator starts later, and the cluster would stop it.
    fn end_removed_monitors(&mut self, now: Moment) {
        let cib = self.controller.cib();
        let (config, names) = &self.monitored;
        if Arc::ptr_eq(config, &cib.whole) && *names == cib.durable.service_names || !self.is_synced() {
            return;
        }
        self.monitored = (Arc::clone(&cib.whole), cib.durable.service_names.clone());
        let is_removed = |service: &ResourceId| {
            let resource = cib.named_by_service(service);
            !cib.whole.resources.contains_key(resource.base_name()) && cib.history(&self.me, &resource).is_none()
        };
        let mut monitors = self.executor.running_monitors();
        monitors.retain(|(service, _)| is_removed(service));
        for (resource, interval) in monitors {
            self.step_executor(now, resource_agents::Input::CancelMonitor { resource, interval });
        }
    }

    fn update_fencer(&mut self, now: Moment) {
        let cib = self.controller.cib();
        let mut inputs = Vec::new();
        if self.reported.config.as_ref().is_none_or(|told| !Arc::ptr_eq(told, &cib.config)) {
            self.reported.config = Some(Arc::clone(&cib.config));
            inputs.push(fencing::Input::Configured(Arc::clone(&cib.config)));
        }
        let synced = self.controller.synced().filter(|synced| synced.quorum.quorate && !self.awaits_network());
        let candidates = synced.map_or_else(Vec::new, |synced| {
            let online = |node: &&NodeId| cib.online_incarnation(node).is_some();
            let others = synced.view.members.keys().filter(|node| **node != synced.dc);
            std::iter::once(&synced.dc).chain(others).filter(online).cloned().collect()
        });
        // Requests stay open when quorum is lost. Otherwise the fencer would switch power outlets that it has switched
        // off back on, while another partition continues to fence the node.
        let situation = (cib.status.fencing.open.values().cloned().collect(), candidates, cib.next_unfencings());
        if self.reported.situation.as_ref() != Some(&situation) {
            let (open, candidates, entries) = situation.clone();
            self.reported.situation = Some(situation);
            inputs.push(fencing::Input::Situation { open, candidates, entries });
        }
        for input in inputs {
            self.step_fencer(now, input);
        }
        self.report_agent_metadata();
        self.report_watchdog();
    }

    /// Reports metadata of fence agents that this node has read and the cluster does not know.
    fn report_agent_metadata(&mut self) {
        let Some(view) = self.controller.synced().map(|synced| synced.view.ring.number) else { return };
        let cib = self.controller.cib();
        let news = self.fencer.unfencing_modes().filter(|(agent, automatic_on)| {
            cib.is_new_metadata(agent, *automatic_on)
                && self.reported.agents.get(*agent) != Some(&(view, *automatic_on))
        });
        let news: Vec<(String, Option<UnfencingMode>)> = news.map(|(agent, on)| (agent.to_owned(), on)).collect();
        for (agent, automatic_on) in news {
            self.reported.agents.insert(agent.clone(), (view, automatic_on));
            self.controller.submit_change(CibChange::Described { agent, automatic_on });
        }
    }

    fn step_fencer(&mut self, now: Moment, input: fencing::Input) {
        let outputs = self.fencer.step(now.at, input);
        self.outputs.extend(outputs.into_iter().map(PartOutput::Fencer));
        for notice in self.fencer.take_notices() {
            self.record_event(now, EventKind::Alert, None, notice);
        }
    }

    fn step_executor(&mut self, now: Moment, input: resource_agents::Input) {
        let outputs = self.executor.step(now.at, input);
        self.outputs.extend(outputs.into_iter().map(PartOutput::Executor));
    }

    fn handle_notice(&mut self, now: Moment, notice: &Notice) {
        self.serving.record_silence(now, notice);
        let (kind, subject, text) = event_text::notice_event(notice);
        if matches!(notice, Notice::Refused { channel: Channel::Cluster, .. }) {
            // The ring did not accept a message, and later messages of this node depend on it.
            self.stop(now, text);
        } else {
            self.record_event(now, kind, subject, text);
        }
    }

    fn stop(&mut self, now: Moment, reason: String) {
        self.record_event(now, EventKind::Alert, Some(self.me.to_string()), reason.clone());
        self.end_daemon(reason, StopKind::Failed);
    }

    /// Ends the daemon without moving its services.
    fn end_daemon(&mut self, reason: String, kind: StopKind) {
        self.effects.push(Effect::Leave);
        self.effects.push(Effect::Stop { reason, kind });
        self.stopped = true;
        self.outputs.clear();
    }
}

#[cfg(test)]
mod tests;
