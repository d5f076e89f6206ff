//! Complete cluster node, except its ring: controller, CIB, transition engine, executor and fencer.
//!
//! The ring runs on its own thread in the daemon. Queues in both directions connect it to the node, in production and
//! in the simulator.
//!
//! Each part owns its state, and gets what all parts share as a `Member`. Only this file and `requests` connect them.
//!
//! A step passes its input to one part. Outputs for other parts are queued and processed in order. Then the node checks
//! what follows from its new state as a whole (a new plan, new input for the fencer, a reply to a client), and repeats
//! this until nothing changes.

mod cache_check;
mod client;
mod clocks;
mod dampening;
mod dc;
mod executor;
mod fence;
mod interface;
mod jobs;
mod member;
mod metadata;
mod pacing;
mod peers;
mod plan_cache;
mod report;
mod requests;
mod scheduler_request;
mod shutdown;
pub(crate) mod unmanaged;

pub use crate::summary::SummarySource;
pub use interface::{Effect, Input, InvocationKey, NodeOptions, RemoteEvent};
pub use scheduler_request::{SchedulerRequest, SchedulerResult};

use crate::controller::{Controller, ControllerOutput};
use crate::event_text;
use crate::host_check::{CheckStep, OpenChecks};
use crate::shell::{ClientId, Moment};
use crate::transition::OwedNotifications;
use api::event::EventKind;
use api::query::QueryReply;
use api::risk::Risk;
use cib::{Applied, ChangeNews, ChangeOrigin, Cib, CibChange, Generation, MemberChange};
use client::host_check;
use client::manual_operation::DebugCalls;
use client::missed_incidents::MissedIncidents;
use client::node_queries::NodeQueries;
use config::{NodeId, ResourceId};
use dc::DcState;
use executor::LocalExecutor;
use fence::daemon_grace::ExpectedReturns;
use fence::fencer::{self, LocalFencer};
use fence::self_fencing::{self, WatchdogState};
use fencing::Fencer;
use fencing::sbd::DiskSlot;
use fencing::watchdog::Watchdog;
use jobs::Jobs;
use member::{Member, clients};
use membership::{Notice, Quorum, RingId, View};
use metadata::AgentMetadata;
use peers::dismissal::{self, Dismissals};
use peers::introduction::Introductions;
use peers::remote_nodes::RemoteNodes;
use peers::ring_settings::RingSettings;
use peers::unstable::UnstableNodes;
use plan_cache::PlanCache;
use report::alerts::Alerts;
use report::announcer::{self, Announcer};
use report::blackout::PossibleBlackout;
use report::problem_alerts::ProblemAlerts;
use report::risks::Risks;
use report::status_line;
use resource_agents::UnitGuards;
use resource_agents::{Executor, InvocationResult};
use scheduler_request::{FileUse, SchedulerAnswer};
use shutdown::daemon_restart::{self, DaemonRestarts};
use shutdown::last_known::Remembered;
use shutdown::leave::LeaveProgress;
use shutdown::reboot::{self, RebootProgress};
use shutdown::stalled_shutdown::ShutdownStall;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

/// Maximum number of outputs of all parts in one step. More mean an endless loop.
const MAX_OUTPUTS: u32 = 100_000;

/// State machine of a node.
#[derive(Debug)]
pub struct Node {
    member: Member,
    executor: LocalExecutor,
    fencer: LocalFencer,
    unstable: UnstableNodes,
    /// `true` until this node has put itself in standby, as its host requires.
    owes_standby: bool,
    /// State of the DC; present while this node is DC of a synchronised view.
    dc_state: Option<DcState>,
    /// Notifications to clone instances that this node, as DC, had not sent when its last view ended.
    owed: OwedNotifications,
    agents: AgentMetadata,
    alerts: Alerts,
    announcer: Announcer,
    blackout: PossibleBlackout,
    calls: DebugCalls,
    host_checks: OpenChecks,
    incidents: MissedIncidents,
    introductions: Introductions,
    dismissals: Dismissals,
    jobs: Jobs,
    last_known: Remembered,
    leave: LeaveProgress,
    /// Resources that rules made unmanaged when this node's ring started to leave.
    unmanaged: BTreeSet<ResourceId>,
    plans: PlanCache,
    problem_alerts: ProblemAlerts,
    queries: NodeQueries,
    reboots: RebootProgress,
    remote: RemoteNodes,
    restarts: DaemonRestarts,
    returns: ExpectedReturns,
    ring: RingSettings,
    risks: Risks,
    stall: ShutdownStall,
    watchdog: WatchdogState,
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
        let blackout = PossibleBlackout::new(&options);
        let mut cib = Cib::new(options.durable)?;
        cib.restore_last_known(&options.me, options.last_known.clone());
        cib.status.nodes.entry(options.me.clone()).and_modify(|own| own.boot.clone_from(&options.boot));
        let agents_root = options.executor.ocf_root.clone();
        let (executor, ring) = (LocalExecutor::new(Executor::new(options.executor), &cib), RingSettings::new(&cib));
        let controller =
            Controller::new(options.me.clone(), options.incarnation, options.release, cib, options.founding);
        Ok(Node {
            member: Member::new(options.me, controller, options.events),
            executor,
            alerts: Alerts::new(options.fencer.agent_directories.clone()),
            fencer: LocalFencer::new(Fencer::new(options.fencer, options.seed)),
            unstable: UnstableNodes::default(),
            owes_standby: options.start_in_standby && options.last_known.evidence.is_none(),
            dc_state: None,
            owed: OwedNotifications::default(),
            agents: AgentMetadata::new(agents_root.clone()),
            announcer: Announcer::default(),
            blackout,
            calls: DebugCalls::new(agents_root),
            host_checks: OpenChecks::default(),
            incidents: MissedIncidents::default(),
            introductions: Introductions::default(),
            dismissals: Dismissals::default(),
            jobs: Jobs::default(),
            last_known: Remembered::new(options.last_known),
            leave: LeaveProgress::default(),
            unmanaged: BTreeSet::new(),
            plans: PlanCache::default(),
            problem_alerts: ProblemAlerts::default(),
            queries: NodeQueries::default(),
            reboots: RebootProgress::new(options.boot),
            remote: RemoteNodes::default(),
            restarts: DaemonRestarts::default(),
            returns: ExpectedReturns::default(),
            ring,
            risks: Risks::default(),
            stall: ShutdownStall::default(),
            watchdog: WatchdogState::default(),
        })
    }

    /// Processes an input and returns the resulting effects.
    pub fn step(&mut self, now: Moment, input: Input) -> Vec<Effect> {
        if self.member.stopped {
            return Vec::new();
        }
        if self.member.journal.record_start(now) {
            let (me, text) = (self.name().to_string(), format!("the daemon of {} starts", self.name()));
            self.member.record_event(now, EventKind::DaemonStarted, Some(me), text);
        }
        self.handle_input(now, input);
        self.wake(now);
        let mut budget = MAX_OUTPUTS;
        self.handle_outputs(now, &mut budget);
        while self.member.moved && !self.member.stopped {
            self.member.moved = false;
            self.follow_up(now);
            self.handle_outputs(now, &mut budget);
        }
        let effects = std::mem::take(&mut self.member.effects);
        self.remote.address_replies(self.member.cib(), effects)
    }

    fn handle_outputs(&mut self, now: Moment, budget: &mut u32) {
        loop {
            let outputs = self.member.controller.take_outputs();
            self.member.outputs.extend(outputs.into_iter().map(PartOutput::Controller));
            let Some(output) = self.member.outputs.pop_front() else { return };
            *budget = budget.checked_sub(1).expect("the parts of a node do not trigger each other endlessly");
            self.handle_output(now, output);
        }
    }

    /// Returns the time by which [`Node::step`] must be called with [`Input::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        if self.member.stopped {
            return None;
        }
        let own = [self.member.controller.deadline(), self.executor.deadline(), self.fencer.deadline()];
        let waits = [
            self.returns.deadline(),
            self.restarts.deadline(),
            self.host_checks.deadline(),
            self.incidents.deadline(),
            self.queries.deadline(),
        ];
        own.into_iter().chain(waits).chain([self.introductions.deadline(), self.follow_up_deadline()]).flatten().min()
    }

    /// Returns the time at which `follow_up` must run, even without an input.
    fn follow_up_deadline(&self) -> Option<Instant> {
        let parts = [
            self.dc_state.as_ref().and_then(DcState::deadline),
            self.member.clients.deadline(),
            self.member.pacing.deadline(),
            self.leave.deadline(),
            self.stall.deadline(),
            self.risks.deadline(),
            self.problem_alerts.deadline(),
            self.reboots.deadline(),
            self.jobs.deadline(),
            self.unstable.deadline(),
            self.remote.deadline(&self.member),
        ];
        parts.into_iter().flatten().min()
    }

    /// Returns `true` if further operations depend on [`Input::Strained`].
    #[must_use]
    pub fn is_pacing(&self) -> bool {
        self.executor.is_pacing()
    }

    /// Returns the name of this node.
    #[must_use]
    pub fn name(&self) -> &NodeId {
        &self.member.me
    }

    /// Returns the report of the synchronised view for an arbiter, without the results of heuristics.
    #[must_use]
    pub fn view_report(&self, arbiter: &config::Arbiter) -> Option<arbiter::ViewReport> {
        self.member.controller.view_report(arbiter)
    }

    /// Returns the CIB as known to this node.
    #[must_use]
    pub fn cib(&self) -> &Cib {
        self.member.cib()
    }

    /// Returns the secrets that the programs of this node get. Those of fence devices may not be stored yet.
    #[must_use]
    pub fn provided_secrets(&self) -> &Arc<config::SecretValues> {
        self.member.controller.provided_secrets()
    }

    /// Returns the current view. Once it is synchronised, excluded members are left out.
    #[must_use]
    pub fn view(&self) -> Option<&View> {
        self.member.view()
    }

    /// Returns `true` if the members of the view hold the same CIB, so that changes are applied.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        self.member.is_synced()
    }

    /// Returns the DC of the synchronised view.
    #[must_use]
    pub fn dc(&self) -> Option<&NodeId> {
        self.member.dc()
    }

    /// Returns `true` if this node is the DC.
    #[must_use]
    pub fn is_dc(&self) -> bool {
        self.member.is_dc()
    }

    /// Returns votes and quorum of the synchronised view.
    #[must_use]
    pub fn quorum(&self) -> Option<&Quorum> {
        self.member.quorum()
    }

    /// Returns `true` if this node is in a synchronised, quorate view.
    #[must_use]
    pub fn is_quorate(&self) -> bool {
        self.member.is_quorate()
    }

    /// Returns the version of the durable part of the CIB.
    #[must_use]
    pub fn generation(&self) -> Generation {
        self.member.cib().durable.generation
    }

    /// Returns the version that contains the durable change of a client, if it was acknowledged recently. Tests use it
    /// to check that the version is never lost.
    #[must_use]
    pub fn acknowledged_generation(&self, client: ClientId) -> Option<Generation> {
        self.member.controller.acknowledged_generation(client)
    }

    /// Returns the number of plans that this node has requested, for the cluster and for clients.
    #[must_use]
    pub fn plan_count(&self) -> u64 {
        self.member.questions.plans
    }

    /// Returns `true` while this node is leaving the cluster.
    #[must_use]
    pub fn is_leaving(&self) -> bool {
        self.member.is_leaving
    }

    /// Returns `true` if the cluster reboots this host now.
    #[must_use]
    pub fn is_rebooting(&self) -> bool {
        reboot::is_rebooting(&self.member)
    }

    /// Returns the guards of units on this host. Without quorum, the CIB may be out of date, so this returns `None`.
    #[must_use]
    pub fn unit_guards(&self) -> Option<UnitGuards> {
        let cib = self.cib();
        if self.member.controller.is_dismissed() || !cib.config.nodes.contains_key(self.name()) {
            return Some(UnitGuards::default());
        }
        let units = || executor::guarded_units(cib, cib.cluster().manages_nothing(self.name()));
        self.is_quorate().then(|| UnitGuards { units: units(), is_lifted: cib.definitions.properties.maintenance_mode })
    }

    /// Returns the watchdog that must reset this node, if the cluster file has one. It is not used in maintenance mode.
    #[must_use]
    pub fn watchdog(&self) -> Option<Watchdog> {
        self.watchdog.rule.watchdog.clone()
    }

    /// Returns the slot on shared disks (SBD) in which other nodes leave messages for this node, if the cluster file
    /// has such disks.
    #[must_use]
    pub fn sbd_slot(&self) -> Option<DiskSlot> {
        self.watchdog.rule.slot.clone()
    }

    /// Returns `true` if no fencing of this node is requested, and it is in a quorate partition, has just become
    /// the last node online, or runs nothing. `ring` is the current ring: after a pause or under high load, this node
    /// may still hold an outdated view.
    #[must_use]
    pub fn may_keep_running(&self, now: Instant, ring: Option<&RingId>) -> bool {
        self.watchdog.may_keep_running(&self.member, now, ring)
    }

    /// Returns `true` if the cluster has nothing left to stop on this node, and does not rely on its watchdog.
    #[must_use]
    pub fn is_emptied(&self) -> bool {
        self.cib().cluster().runs_nothing_except(self.name(), &self.unmanaged)
            && self.watchdog.may_disarm(&self.member, &self.unmanaged)
    }

    /// Returns the status of this node in one line.
    #[must_use]
    pub fn status_line(&self) -> String {
        status_line::status_line(&self.member, &self.leave, self.stall.reason(), &self.risks.missing_addresses)
    }

    fn handle_input(&mut self, now: Moment, input: Input) {
        match input {
            Input::View(view) => {
                self.risks.ring_warning = None;
                self.returns
                    .wait_for_returns(&mut self.member, now, &view, |node| self.announcer.serving.is_silent(now, node));
                announcer::announce_view(&mut self.member, now, &view);
                self.member.had_no_quorum |= self.quorum().is_some_and(|it| !it.keeps_services());
                self.member.controller.on_view(view, now);
            }
            Input::Delivered(delivery) => self.member.controller.on_delivery(&delivery),
            Input::Notice(notice) => self.handle_notice(now, &notice),
            Input::Dismissal { from, bytes } => dismissal::on_dismissal(&mut self.member, now, &from, &bytes),
            Input::Introduction { from, bytes, refuses_key } => {
                self.ring.on_introduction(&mut self.member, now, from, &bytes, refuses_key)
            }
            Input::Link { text, fault } => {
                let kind = if fault { EventKind::LinkFault } else { EventKind::Link };
                self.member.record_event(now, kind, None, text);
            }
            Input::Warning(text) => {
                self.risks.ring_warning = Some(text.clone());
                self.member.record_alert(now, text);
                self.member.moved = true;
            }
            Input::RingRisks(risks) => self.risks.on_ring_risks(&mut self.member, risks),
            Input::AgentChanged(agent) => {
                self.agents.on_agent_changed(agent);
                self.member.moved = true;
            }
            Input::WatchdogChecked(check) => self.risks.on_watchdog_check(&mut self.member, check),
            Input::Images(images) => {
                for image in self.risks.on_images(&mut self.member, images) {
                    self.executor.step(&mut self.member, now, resource_agents::Input::ImageChanged(image));
                }
            }
            Input::HostProblems(problems) => {
                for service in self.risks.on_host_problems(&mut self.member, problems) {
                    self.executor.step(&mut self.member, now, resource_agents::Input::HostChanged(service));
                }
            }
            Input::Addresses { local, missing } => {
                (self.executor.local_addresses, self.risks.missing_addresses) = (local, missing);
                self.member.moved = true;
            }
            Input::ArbiterConnection(connection) => self.risks.on_arbiter_connection(&mut self.member, now, connection),
            Input::Arbiter { arbiter, ring, granted } => self.member.controller.on_arbiter(arbiter, &ring, granted),
            Input::Keys(json) => self.member.controller.send_keys(json),
            Input::Reserved(able) => self.member.controller.send_consent(able),
            Input::ProgramChecked(checked) => daemon_restart::send_restart_result(&mut self.member, checked),
            Input::HostChecked(id, report) => self.member.controller.send_host_check(id, CheckStep::Report(report)),
            Input::QueryRead(reply) => self.member.controller.send_query(reply),
            Input::Audit(record) => self.member.controller.send_audit(record),
            Input::RebootFailed(why) => {
                let problem = format!("{} does not reboot: {why}", self.member.me);
                reboot::stop_reboots(&mut self.member, problem);
            }
            Input::Answered(answered) => self.on_scheduler_result(now, *answered),
            Input::Left => self.leave.on_left(&mut self.member),
            Input::Remote { node, event } => {
                self.announcer.serving.record_remote_event(self.member.cib(), now, &node, &event);
                let mut outputs = Vec::new();
                for input in self.remote.on_event(&mut self.member, now, node, event, &mut outputs) {
                    self.handle_input(now, input);
                }
                outputs.into_iter().for_each(|output| self.on_controller(now, output));
            }
            Input::Request { client, request } => self
                .member
                .pacing
                .admit(client, request)
                .into_iter()
                .for_each(|it| self.handle_request(now, client, it)),
            Input::ClientKnown { client, user } => self.member.clients.record_user(client, user),
            Input::ClientGone(client) => {
                self.member.moved |= self.member.clients.hold.take_if(|(holder, _)| *holder == client).is_some();
                self.member.clients.remove_client(client);
                self.member.questions.remove_client(client);
                self.member.pacing.remove_client(client);
                self.member.journal.remove_follower(client);
                self.member.controller.forget_client(client);
                self.host_checks.remove_client(client);
                self.restarts.remove_client(client);
                self.queries.remove_client(client);
            }
            Input::InvocationDone { key, finished } => self.on_invocation_done(now, key, finished),
            Input::ServiceChanged(resource) => {
                self.executor.step(&mut self.member, now, resource_agents::Input::ServiceChanged(resource));
            }
            Input::Watchdog { armed } => {
                self.watchdog.armed = armed;
                self.member.moved = true;
            }
            Input::Strained(time) => self.executor.step(&mut self.member, now, resource_agents::Input::Strained(time)),
            Input::Stored(generation) => {
                self.member.moved |= self.risks.record_stored(generation);
                self.member.controller.on_stored(generation);
            }
            Input::StoreFailed { generation, reason } => {
                self.risks.record_store_failure(generation, reason);
                self.member.moved = true;
            }
            Input::Shutdown => {
                self.member.moved |= self.member.clients.hold.take().is_some();
                self.leave.begin(&mut self.member, now);
            }
            Input::Wake => self.end_waits_for_others(now),
        }
    }

    fn on_invocation_done(&mut self, now: Moment, key: InvocationKey, finished: InvocationResult) {
        match key {
            InvocationKey::Debug(invocation) => self.calls.on_monitor_done(&mut self.member, invocation, &finished),
            InvocationKey::Executor(invocation) => {
                if let Some(order) = self.executor.order_of(invocation) {
                    self.calls.record_output(order, &finished);
                }
                self.executor.step(
                    &mut self.member,
                    now,
                    resource_agents::Input::InvocationDone { invocation, finished },
                );
            }
            InvocationKey::Fencer(invocation) => {
                self.fencer.step(&mut self.member, now, fencing::Input::InvocationDone { invocation, finished });
                // The invocation may have read the metadata of a fence agent.
                self.member.moved = true;
            }
            InvocationKey::Alert(invocation) => {
                if let Some((message, has_arrived)) = self.alerts.on_done(&mut self.member, now, invocation, &finished)
                {
                    self.problem_alerts.on_sent(&mut self.member, now, message, has_arrived);
                }
            }
            InvocationKey::Job(invocation) => self.jobs.on_done(&mut self.member, now, invocation, &finished),
            InvocationKey::Reboot => self.reboots.on_prepared(&mut self.member, &finished),
            InvocationKey::Metadata(invocation) => {
                self.agents.record_metadata(invocation, &finished);
                self.member.moved = true;
            }
        }
    }

    /// Handles a result of the scheduler.
    fn on_scheduler_result(&mut self, now: Moment, answered: SchedulerResult) {
        if !self.member.questions.close(&answered) {
            return;
        }
        if answered.file.is_some() {
            self.member.controller.proposed = answered.file;
        }
        match answered.answer {
            SchedulerAnswer::DcPlan(plan, decision) => {
                if let Some(dc_state) = &mut self.dc_state {
                    let schedule = plan.map(|it| Arc::clone(&it.schedule));
                    dc_state.on_plan(&mut self.member, now, answered.number, schedule, decision);
                    dc_state.engine.prefer_recoveries(|it| self.announcer.serving.is_down(it));
                }
                self.resume_summaries(now);
            }
            SchedulerAnswer::SummaryPlan(number, plan) => self.on_reasons(now, number, plan),
            SchedulerAnswer::Problems(problems, _) => {
                self.problem_alerts.on_problems(&mut self.member, now, &mut self.alerts, problems)
            }
            // The change has no effect if another move was requested meanwhile.
            SchedulerAnswer::EndedMove(Some(edit)) => {
                self.member.controller.submit_change(CibChange::Override(edit));
            }
            SchedulerAnswer::EndedMove(None) => {}
            SchedulerAnswer::NextReboot(change) => self.reboots.on_checked(&mut self.member, change),
            SchedulerAnswer::Parse(text, next) => match *next {
                FileUse::HostCheck(id, needs) => host_check::check_host(&mut self.member, now, id, needs),
                FileUse::Consent => self.member.controller.check_asked_file(&text),
            },
            SchedulerAnswer::OfClient(client, answer) => self.continue_request(now, client, answer),
        }
    }

    /// Handles the deadlines after which another node is fenced, or an operation there counts as failed. Only
    /// [`Input::Wake`] shows that its reply is not in a queue of this node.
    fn end_waits_for_others(&mut self, now: Moment) {
        let lost = self.returns.failed_restarts(&self.member, now);
        self.alerts.on_member_changes(&mut self.member, now, &lost);
        self.member.moved |= self.returns.expire(now);
        self.remote.expire(now);
        self.dc_state.iter_mut().for_each(|dc_state| dc_state.expire_orders(&mut self.member, now));
    }

    /// Wakes every part whose deadline has passed. Runs in each step, whatever its input.
    fn wake(&mut self, now: Moment) {
        self.member.controller.wake(now.at);
        if self.executor.deadline().is_some_and(|deadline| deadline <= now.at) {
            self.executor.step(&mut self.member, now, resource_agents::Input::Wake);
        }
        if self.fencer.deadline().is_some_and(|deadline| deadline <= now.at) {
            self.fencer.step(&mut self.member, now, fencing::Input::Wake);
        }
        self.restarts.expire(&mut self.member, now);
        self.introductions.send_due(&mut self.member, now);
        self.incidents.expire(&mut self.member, &mut self.queries, now.at);
        self.queries.proceed(&mut self.member, &self.remote, now.at);
        host_check::reply_to_clients(&mut self.member, &mut self.host_checks, now);
        self.member.moved |= self.follow_up_deadline().is_some_and(|deadline| deadline <= now.at);
    }

    fn handle_output(&mut self, now: Moment, output: PartOutput) {
        match output {
            PartOutput::Controller(output) => self.on_controller(now, output),
            PartOutput::Executor(output) => match output {
                resource_agents::Output::Start { id, invocation } => {
                    self.member.effects.push(Effect::Start { key: InvocationKey::Executor(id), invocation });
                }
                resource_agents::Output::Do { id, task } => {
                    let task = task.with_unmanaged(&executor::unmanaged_services(self.cib()));
                    self.member.effects.push(Effect::Do { key: InvocationKey::Executor(id), task });
                }
                resource_agents::Output::Kill(id) => {
                    self.member.effects.push(Effect::Kill(InvocationKey::Executor(id)))
                }
                resource_agents::Output::Log(output) => self.member.effects.push(Effect::Log(output)),
                resource_agents::Output::Report(report) => {
                    self.calls.on_report(&mut self.member, &report);
                    let (node, incarnation) = (self.member.me.clone(), self.member.controller.incarnation());
                    self.member.controller.submit_change(CibChange::Record {
                        node,
                        incarnation,
                        report,
                        wall_ms: now.wall_ms,
                    });
                }
            },
            PartOutput::Fencer(output) => fencer::on_output(&mut self.member, now, output),
        }
    }

    fn on_controller(&mut self, now: Moment, output: ControllerOutput) {
        match output {
            ControllerOutput::Multicast(bytes) => self.member.effects.push(Effect::Multicast(bytes)),
            ControllerOutput::Store(durable) => {
                self.last_known.remember_status(&mut self.member);
                self.member.effects.push(Effect::Store(durable));
            }
            ControllerOutput::Leaving => self.last_known.remember_status(&mut self.member),
            ControllerOutput::Perform(order, operation) => {
                // If the daemon ends before the result, the next one must not rely on the state before the operation.
                if operation.name.ends_monitors() {
                    self.last_known.remember_status(&mut self.member);
                    self.jobs.continue_own_runs(&mut self.member, now);
                }
                self.executor.perform(&mut self.member, now, order, operation);
            }
            ControllerOutput::Relay { node, position, command } => {
                self.remote.relay_command(&mut self.member, now, &node, position, command)
            }
            ControllerOutput::Cancel(resource, interval) => {
                self.executor.step(&mut self.member, now, resource_agents::Input::CancelMonitor { resource, interval });
            }
            ControllerOutput::Ordered(id, operation, taken) => {
                self.member.moved = true;
                let what = event_text::describe_operation(&operation);
                let text = match &taken {
                    Ok(()) => what,
                    Err(why) => format!("{what}: refused, {why}"),
                };
                let mut event =
                    self.member.new_event(now, EventKind::Ordered, Some(operation.resource.to_string()), text);
                event.details = event_text::operation_details(&operation.node, operation.name);
                self.member.add_event(event);
                self.calls.on_own_order(&mut self.member, id, &operation, &taken);
                if let Some(dc_state) = &mut self.dc_state {
                    dc_state.on_order(&mut self.member, now, id, &operation, &taken);
                }
            }
            ControllerOutput::Cancellation { node, resource, interval, is_taken } => {
                self.member.moved = true;
                if is_taken {
                    self.announcer.serving.record_unmonitored(now, &resource, now.wall_ms);
                    let text = event_text::describe_cancel(&node, &resource, interval);
                    self.member.record_event(now, EventKind::Ordered, Some(resource.to_string()), text);
                }
                if let Some(dc_state) = &mut self.dc_state {
                    dc_state.engine.cancel_delivered(&node, &resource, interval);
                }
            }
            ControllerOutput::Applied(origin, change, applied) => self.on_applied(now, &origin, &change, applied),
            ControllerOutput::Broken => {
                self.member.moved = true;
                self.calls.drop_own_orders(&mut self.member);
                if let Some(dc_state) = self.dc_state.take() {
                    self.owed = dc_state.engine.into_owed();
                }
            }
            ControllerOutput::Synced(turns) => self.on_synced(now, &turns),
            ControllerOutput::Behind(node) => self.member.pacing.record_report(now.at, node),
            ControllerOutput::Quorum => self.on_quorum(now),
            ControllerOutput::Parse(text) => self.member.parse_file(now, text, FileUse::Consent),
            ControllerOutput::Reserve(config) => self.ring.reserve(&mut self.member, config),
            ControllerOutput::Asked | ControllerOutput::Planned | ControllerOutput::Joined => self.member.moved = true,
            ControllerOutput::Stored => {
                self.member.moved |= self.member.is_leaving;
                self.jobs.continue_own_runs(&mut self.member, now);
                self.watchdog.update(&mut self.member, now);
                self.remote.update(&mut self.member, now);
            }
            ControllerOutput::Restart(node, step) => {
                self.restarts.on_step(&mut self.member, now, &mut self.returns, &node, step)
            }
            ControllerOutput::HostCheck(from, id, step) => {
                host_check::on_step(&mut self.member, &mut self.host_checks, now, from, id, step)
            }
            ControllerOutput::Query(from, json) => {
                if let Some((id, QueryReply::Incidents(reply))) =
                    self.queries.on_message(&mut self.member, &from, &json)
                {
                    self.incidents.on_reply(now.at, &from, id, reply, json.len());
                    self.incidents.expire(&mut self.member, &mut self.queries, now.at);
                }
            }
            ControllerOutput::Audit(record) => self.member.effects.push(Effect::KeepAudit(record)),
            ControllerOutput::Answer(client, response) => self.member.reply(client, response),
            ControllerOutput::Event(kind, subject, text) => self.member.record_event(now, kind, subject, text),
            ControllerOutput::Keys(from, json) => self.member.effects.push(Effect::Keys(from, json)),
            ControllerOutput::Stop(reason) => self.member.stop(now, reason),
            ControllerOutput::FencedAlive { is_member } => {
                self_fencing::react_to_fencing(&mut self.member, now, is_member)
            }
        }
    }

    fn on_applied(&mut self, now: Moment, origin: &ChangeOrigin, change: &CibChange, applied: Applied) {
        self.member.moved = true;
        if let CibChange::Risks { node, wall_ms, .. } = change {
            self.risks.record_clock(now, node, *wall_ms);
            if *node != self.member.me {
                self.jobs.clocks.record(node, *wall_ms, now);
            }
        }
        if let CibChange::Alerted { alert, is_open } = change {
            self.problem_alerts.on_recorded(now, alert);
            // Without quorum, the CIB has ignored the change.
            if *is_open && origin.node == self.member.me && !self.member.cib().durable.alerts.contains(alert) {
                self.problem_alerts.keep(alert);
            }
        }
        if let CibChange::Job { job, .. } = change
            && origin.node == self.member.me
        {
            self.jobs.allow_request(job);
        }
        self.dc_state.iter_mut().for_each(|dc_state| dc_state.guests.on_delivered(change));
        self.announcer.serving.record_late_failure(self.member.cib(), now, change);
        match applied {
            Applied::Changed(news) => {
                if let ChangeNews::Configured(renames) = &news {
                    self.announcer.serving.rename_resources(renames);
                }
                self.announcer.announce_news(&mut self.member, now, &self.returns, origin, &news);
                self.alerts.on_change(&mut self.member, now, &news);
                self.announcer.schedule_checks(&self.member, &news);
                self.last_known.remember_change(&mut self.member, &news);
                self.remote.suspend_ended(&self.member, now, change, &news);
                if matches!(&news, ChangeNews::Forced(_)) {
                    // The operator gave up the other nodes, so nothing waits for them.
                    self.member.first_quorate = now.at.checked_sub(self.cib().config.properties.dc_deadtime);
                }
                if matches!(&news, ChangeNews::Leaving(node) if *node == self.member.me) {
                    self.leave.begin(&mut self.member, now);
                }
                if let Some(dc_state) = &mut self.dc_state {
                    dc_state.on_change(&mut self.member, now, &news);
                }
            }
            Applied::Refused(refused) => {
                let text = format!("a change from {} was refused: {}", origin.node, refused.message);
                self.member.record_event(now, EventKind::Configuration, Some(origin.node.to_string()), text);
                if matches!(change, CibChange::Reboots { .. }) && origin.node == self.member.me {
                    self.reboots.on_refused(&mut self.member, refused);
                }
            }
            Applied::Unchanged | Applied::Repeated => {
                // A value that waits, or no longer does, is no news for the cluster.
                if matches!(change, CibChange::Dampen { .. } | CibChange::Note { .. }) {
                    self.last_known.remember_dampened(&mut self.member);
                }
                if let Some(dc_state) = &mut self.dc_state {
                    dc_state.on_unchanged(&mut self.member, now, change);
                }
            }
        }
    }

    fn on_synced(&mut self, now: Moment, turns: &[MemberChange]) {
        self.member.moved = true;
        (self.member.questions.dc_plan, self.member.questions.summary_plan) = (None, None);
        self.jobs.begin_view(&self.member, now);
        self.host_checks.begin_view(now.at);
        self.queries.begin_view(&self.member);
        if std::mem::take(&mut self.member.had_no_quorum) && self.member.unseen_nodes().next().is_some()
            || turns.iter().any(|turn| matches!(turn, MemberChange::Doubted(_)))
        {
            // Unseen nodes may have had quorum until now, or be booting to join. So the wait for them begins again.
            self.member.first_quorate = None;
        }
        if self.quorum().is_some_and(Quorum::keeps_services) {
            self.member.first_quorate.get_or_insert(now.at);
        }
        self.announcer.announce_synced(&mut self.member, now, &self.returns, turns);
        let unplanned = Vec::from_iter(turns.iter().filter(|it| !self.returns.is_planned(it)).cloned());
        self.alerts.on_member_changes(&mut self.member, now, &unplanned);
        self.returns.await_network_after_view(&mut self.member, now);
        self.last_known.remember_status(&mut self.member);
        self.restarts.on_synced(&mut self.member);
        // The view change has announced a request to leave, so its delivery is no news.
        if self.cib().status.nodes.get(&self.member.me).is_some_and(|it| it.leaving) {
            self.leave.begin(&mut self.member, now);
        }
        let mut owed = std::mem::take(&mut self.owed);
        owed.keep_members(|node| self.cib().online_incarnation(node).is_some());
        let view = self.view().filter(|_| self.is_dc()).map(|view| view.ring.number);
        self.dc_state = view.map(|view| DcState::new(view, self.cib(), now.at, owed));
    }

    /// Handles a change of quorum within the view.
    fn on_quorum(&mut self, now: Moment) {
        self.member.moved = true;
        if self.is_quorate() {
            self.member.first_quorate.get_or_insert(now.at);
        }
        let has_turned = self.announcer.announce_quorum(&mut self.member, now);
        if has_turned {
            self.returns.await_network_after_grant(&mut self.member, now);
        }
        if let Some(dc_state) = &mut self.dc_state {
            dc_state.on_quorum(&mut self.member, now, has_turned);
        }
    }

    /// Runs everything that depends on the state as a whole.
    fn follow_up(&mut self, now: Moment) {
        // The ring delivers this before the results of the probes, without which nothing starts here.
        if self.owes_standby && self.is_synced() && self.is_quorate() {
            self.owes_standby = false;
            let node = self.member.me.clone();
            if !self.cib().cluster().is_in_maintenance(&node) && !self.cib().cluster().is_vote_only(&node) {
                let edit = api::OverrideEdit::Node { node, mode: Some(config::NodeMode::Standby) };
                self.member.controller.submit_change(CibChange::Override(edit));
            }
        }
        self.ring.update(&mut self.member);
        self.blackout.proceed(&mut self.member, now, &mut self.announcer.serving);
        self.introductions.update(&self.member, now);
        self.dismissals.update(&mut self.member);
        self.remote.update(&mut self.member, now);
        self.restarts.reply_for_remote_nodes(&mut self.member);
        self.executor.end_removed_monitors(&mut self.member, now);
        self.executor.update_search(&mut self.member, now);
        self.fencer.update(&mut self.member, now, &self.returns);
        self.watchdog.update(&mut self.member, now);
        self.agents.read(&mut self.member);
        for (client, request) in self.member.pacing.proceed(now.at) {
            self.handle_request(now, client, request);
        }
        self.act_as_dc(now);
        let member = &mut self.member;
        self.reboots.proceed(member, now, self.dc_state.as_ref().filter(|dc| dc.is_idle()).map(|dc| dc.plans));
        self.jobs.proceed(member, now, |cib, job| self.dc_state.as_ref().is_some_and(|dc| dc.may_end_job(cib, job)));
        self.unstable.proceed(member, now);
        if let Some(dc_state) = &self.dc_state {
            dc_state.report_outlook(member);
        }
        self.leave.proceed(member, now, &self.remote, &self.watchdog, &mut self.unmanaged);
        self.stall.report(member, now, &self.leave, &self.plans, self.dc_state.as_ref());
        clients::reply_to_waiters(member, now);
        self.restarts.proceed(member, now, &self.remote);
        let mut down = self.announcer.serving.take_demoted();
        if member.is_cluster_idle() {
            down.extend(self.announcer.serving.on_idle(member.cib(), now));
        }
        if member.is_dc() && !down.is_empty() {
            member.controller.submit_change(CibChange::Outage(down));
        }
        self.announcer.announce_doubled(member, now);
        self.announcer.announce_blocked(member, now);
        let own = self.own_risks();
        self.risks.report(&mut self.member, now, own.clone());
        let has_changed = self.risks.announce(&mut self.member, now, own, &self.announcer, &self.returns);
        if self.problem_alerts.needs_problems(&mut self.member, now, has_changed) {
            self.request_problems(now);
        }
    }

    /// Requests and runs plans, if this node is DC.
    fn act_as_dc(&mut self, now: Moment) {
        let Some(dc_state) = &mut self.dc_state else { return };
        if let Some(question) = dc_state.act(&mut self.member, now, &self.returns) {
            self.on_scheduler_result(now, question.process());
            self.dc_state.iter_mut().for_each(|dc_state| dc_state.run_plan(&mut self.member, now));
        }
    }

    /// Returns the risks of this host.
    fn own_risks(&self) -> Vec<Risk> {
        self.risks.own_risks(&self.member, self.stall.reason(), &self.alerts, self.dc_state.as_ref())
    }

    fn handle_notice(&mut self, now: Moment, notice: &Notice) {
        self.announcer.serving.record_silence(now, notice);
        let (kind, subject, text) = event_text::notice_event(notice);
        if matches!(notice, Notice::Refused { .. }) {
            // The ring did not accept a message, and later messages of this node depend on it.
            self.member.stop(now, text);
        } else {
            self.member.record_event(now, kind, subject, text);
        }
    }
}

#[cfg(test)]
mod tests;
