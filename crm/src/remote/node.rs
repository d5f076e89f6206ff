//! State machine of a remote node: runs the commands of its members, and reports the results.

use super::jobs::RemoteJobs;
use super::lease::Lease;
use super::reboot::{OwnReboot, PREPARATION};
use super::secrets::RemoteSecrets;
use super::services::{RemoteServices, ServiceDefinitions};
use super::{
    Ballot, FromRemote, NumberedReport, RemoteCommand, RemoteEffect, RemoteInput, RemoteReport, ToRemote, ViewNotice,
};
use crate::shell::{ClientId, Moment, StopKind};
use api::Revision;
use api::control::{ControlRequest, ControlResponse, Refusal};
use api::image::{FoundImages, ImageNames, ImageQuery, changed_images, without_digests};
use config::{NodeId, ResourceId};
use fencing::watchdog::Watchdog;
use membership::Term;
use resource_agents::{Executor, ExecutorOptions, OrderId, Output};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

/// Maximum time to wait until the cluster has stopped the services of a leaving node.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(600);

/// Maximum number of reports to keep while no member records them. After that, the oldest are lost: the cluster repeats
/// the orders that they answer.
const MAX_REPORTS: usize = 10_000;

/// Options of a [`RemoteNode`].
#[derive(Clone, Debug)]
pub struct RemoteOptions {
    /// Name of this node.
    pub me: NodeId,
    /// Options of the executor.
    pub executor: ExecutorOptions,
    /// Seed that distributes the remote nodes over the members to which they report.
    pub seed: u64,
    /// Last [`RemoteEffect::Remember`] since the host booted.
    pub services: ServiceDefinitions,
}

/// State machine of a remote node.
#[derive(Debug)]
pub struct RemoteNode {
    options: RemoteOptions,
    executor: Executor,
    services: RemoteServices,
    secrets: RemoteSecrets,
    ballot: Ballot,
    /// Reports that members with enough votes have not recorded.
    reports: VecDeque<RemoteReport>,
    /// Number of reports that were deleted before them.
    deleted: u64,
    /// Member that gets the reports and the requests of clients, with its term.
    receiver: Option<(NodeId, Term)>,
    /// Members that handle the requests of local clients.
    clients: BTreeMap<ClientId, NodeId>,
    /// Clients that wait until this node has left.
    waiting: Vec<ClientId>,
    /// Time at which this node leaves even if services still run.
    leave_by: Option<Instant>,
    /// Watchdog that the members last required.
    watchdog: Option<Watchdog>,
    /// Watchdog that is armed. It stays so for a while after the members no longer require it.
    armed: Option<Watchdog>,
    /// Last check of the watchdog.
    check: Option<api::WatchdogCheck>,
    key_problem: Option<String>,
    image_names: ImageNames,
    images: FoundImages,
    pulls: BTreeSet<ImageQuery>,
    /// Services that may be unmanaged, as last reported by a member.
    unmanaged: BTreeSet<ResourceId>,
    /// Guards of units, as last reported by a member.
    guards: Option<resource_agents::UnitGuards>,
    lease: Lease,
    jobs: RemoteJobs,
    reboot: OwnReboot,
    is_stopped: bool,
    effects: Vec<RemoteEffect>,
}

impl RemoteNode {
    /// Creates a remote node that is not connected.
    #[must_use]
    pub fn new(mut options: RemoteOptions) -> RemoteNode {
        RemoteNode {
            executor: Executor::new(options.executor.clone()),
            services: RemoteServices::new(std::mem::take(&mut options.services)),
            options,
            secrets: RemoteSecrets::default(),
            ballot: Ballot::default(),
            reports: VecDeque::new(),
            deleted: 0,
            receiver: None,
            clients: BTreeMap::new(),
            waiting: Vec::new(),
            leave_by: None,
            watchdog: None,
            check: None,
            armed: None,
            key_problem: None,
            image_names: ImageNames::new(),
            images: FoundImages::new(),
            pulls: BTreeSet::new(),
            unmanaged: BTreeSet::new(),
            guards: None,
            lease: Lease::default(),
            jobs: RemoteJobs::default(),
            reboot: OwnReboot::default(),
            is_stopped: false,
            effects: Vec::new(),
        }
    }

    /// Processes an input and returns the resulting effects.
    pub fn step(&mut self, now: Moment, input: RemoteInput) -> Vec<RemoteEffect> {
        if self.is_stopped {
            return Vec::new();
        }
        match input {
            RemoteInput::Connected(member) => drop(self.ballot.members.insert(member, None)),
            RemoteInput::Disconnected(member) => self.remove_member(&member),
            RemoteInput::Received(member, message) => self.receive(now, member, message),
            RemoteInput::InvocationDone(PREPARATION, finished) => self.reboot.on_prepared(&self.options.me, &finished),
            RemoteInput::InvocationDone(invocation, finished) => {
                if !self.jobs.on_done(invocation, &finished, now.wall_ms, &mut self.effects) {
                    self.step_executor(now, resource_agents::Input::InvocationDone { invocation, finished });
                }
            }
            RemoteInput::ServiceChanged(resource) => {
                self.step_executor(now, resource_agents::Input::ServiceChanged(resource));
            }
            RemoteInput::Strained(time) => self.step_executor(now, resource_agents::Input::Strained(time)),
            RemoteInput::Addresses(own) => self.executor.protect_addresses(own),
            RemoteInput::Watchdog(armed) => self.armed = armed,
            RemoteInput::WatchdogChecked(check) => self.check = check,
            RemoteInput::KeyProblem(problem) => self.key_problem = problem,
            RemoteInput::Images(images) => {
                let before = std::mem::replace(&mut self.images, without_digests(images));
                for image in changed_images(&before, &self.images) {
                    self.step_executor(now, resource_agents::Input::ImageChanged(image));
                }
            }
            RemoteInput::Secrets(values) => {
                let offer = values.into_iter().map(|(name, value)| (name, Some(value))).collect();
                self.effects.extend(self.secrets.record(cib::Generation::default(), offer).map(RemoteEffect::Secrets));
            }
            RemoteInput::QueryRead(it) => self.effects.push(RemoteEffect::Send(it.to, FromRemote::QueryReply(it.json))),
            RemoteInput::Request(client, request) => self.forward_request(now, client, request),
            RemoteInput::ClientGone(client) => {
                self.waiting.retain(|waiting| *waiting != client);
                if let Some(member) = self.clients.remove(&client) {
                    self.effects.push(RemoteEffect::Send(member, FromRemote::ClientGone(client.0)));
                }
            }
            RemoteInput::ProgramChecked(checked) => self.restart_daemon(checked),
            RemoteInput::RebootFailed(why) => self.reboot.on_failure(&self.options.me, &why),
            RemoteInput::Shutdown => self.begin_leaving(now),
            RemoteInput::Wake => self.step_executor(now, resource_agents::Input::Wake),
        }
        self.follow_receiver(now);
        self.request_lease(now);
        if self.leave_by.is_some_and(|by| by <= now.at) {
            self.stop("left the cluster, but not all resources stopped in time");
        }
        // First of all, because a crash can follow any start.
        let remember = self.services.take_changed().map(RemoteEffect::Remember);
        remember.into_iter().chain(self.effects.drain(..)).collect()
    }

    /// Returns the time by which [`RemoteNode::step`] must be called with [`RemoteInput::Wake`].
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        let lease = self.lease_timeout().and_then(|timeout| self.lease.next_request(timeout));
        self.executor.deadline().into_iter().chain(self.leave_by).chain(lease).min()
    }

    /// Returns `true` if further operations depend on [`RemoteInput::Strained`].
    #[must_use]
    pub fn is_pacing(&self) -> bool {
        self.executor.is_pacing()
    }

    /// Returns the name of this node.
    #[must_use]
    pub fn name(&self) -> &NodeId {
        &self.options.me
    }

    /// Returns the watchdog that must reset this node, if the cluster file has one.
    #[must_use]
    pub fn watchdog(&self) -> Option<&Watchdog> {
        self.watchdog.as_ref()
    }

    /// Returns the images for [`RemoteInput::Images`].
    #[must_use]
    pub fn image_names(&self) -> &ImageNames {
        &self.image_names
    }

    /// Returns the images that this host must pull.
    #[must_use]
    pub fn due_pulls(&self) -> &BTreeSet<ImageQuery> {
        &self.pulls
    }

    /// Returns the guards of units on this host, once a member with quorum has reported them.
    #[must_use]
    pub fn unit_guards(&self) -> Option<&resource_agents::UnitGuards> {
        self.guards.as_ref()
    }

    /// Returns `true` if the watchdog may get a heartbeat now.
    #[must_use]
    pub fn has_lease(&self, now: Instant) -> bool {
        self.lease_timeout().is_some_and(|timeout| self.lease.is_valid(now, timeout))
    }

    /// Returns `true` while this node is leaving the cluster.
    #[must_use]
    pub fn is_leaving(&self) -> bool {
        self.leave_by.is_some()
    }

    /// Returns `true` if the cluster reboots this host now.
    #[must_use]
    pub fn is_rebooting(&self) -> bool {
        self.reboot.is_rebooting()
    }

    /// Returns the state of this node in one line.
    #[must_use]
    pub fn status_line(&self) -> String {
        match &self.receiver {
            Some((member, _)) => {
                format!("remote node, connected to {} members, reports to {member}", self.ballot.members.len())
            }
            None => {
                let result =
                    if self.armed.is_some() { "its watchdog resets it" } else { "its services continue to run" };
                format!("remote node without a connection to members with quorum; {result}")
            }
        }
    }

    /// Takes the watchdog, jobs and reboots from the member that gets the reports, and reports what it lacks.
    fn follow_receiver(&mut self, now: Moment) {
        let Some(notice) = self.receiver.as_ref().and_then(|(member, _)| self.ballot.members.get(member)?.as_ref())
        else {
            return;
        };
        if !notice.keeps_watchdog || self.watchdog.is_none() {
            self.watchdog.clone_from(&notice.watchdog);
        }
        let mut missing = self.jobs.follow(&notice.jobs, &self.options.me, now.wall_ms, &mut self.effects);
        missing.extend(notice.reboot.as_ref().and_then(|step| self.reboot.follow(step, &mut self.effects)));
        let armed = self.lease_timeout().filter(|_| self.armed == notice.watchdog);
        missing.extend((notice.armed != armed).then_some(RemoteReport::Armed(armed)));
        missing.extend((notice.watchdog_check != self.check).then(|| RemoteReport::Watchdog(self.check.clone())));
        missing.extend(notice.called_off.iter().copied().map(RemoteReport::Running));
        if notice.has_key_problem != self.key_problem.is_some() {
            missing.push(RemoteReport::KeyProblem(self.key_problem.clone()));
        }
        self.unmanaged.clone_from(&notice.unmanaged);
        if self.guards != notice.guards {
            self.guards.clone_from(&notice.guards);
        }
        self.image_names.clone_from(&notice.image_names);
        self.pulls.clone_from(&notice.pulls);
        missing.extend((notice.images != self.images).then(|| RemoteReport::Images(self.images.clone())));
        if notice.needs_inventory {
            missing.extend(self.services.inventory(notice.term));
        }
        // Until the member has recorded all reports, it may lack only those that are on their way.
        if notice.recorded.max(self.deleted) == self.last_report() {
            missing.into_iter().for_each(|report| self.report(report));
        }
    }

    fn lease_timeout(&self) -> Option<Duration> {
        self.armed.as_ref().or(self.watchdog.as_ref()).map(|watchdog| watchdog.timeout)
    }

    fn request_lease(&mut self, now: Moment) {
        if let Some(number) = self.lease_timeout().and_then(|timeout| self.lease.request(now.at, timeout)) {
            let members = self.ballot.members.keys().cloned();
            self.effects.extend(members.map(|member| RemoteEffect::Send(member, FromRemote::Renew(number))));
        }
    }

    fn receive(&mut self, now: Moment, member: NodeId, message: ToRemote) {
        match message {
            ToRemote::View(notice) => {
                self.ballot.record_notice(member, notice);
                self.delete_recorded_reports();
                self.choose_receiver();
                self.run_commands(now);
                self.drop_unknown_orders();
            }
            ToRemote::Command { term, position, command } => {
                self.ballot.record_command(member, term, position, command);
                self.run_commands(now);
            }
            ToRemote::Secrets(generation, offer) => {
                self.effects.extend(self.secrets.record(generation, offer).map(RemoteEffect::Secrets));
            }
            ToRemote::Recorded(number) => {
                if let Some(Some(notice)) = self.ballot.members.get_mut(&member) {
                    notice.recorded = number;
                }
                self.delete_recorded_reports();
            }
            ToRemote::Renewed(number) => {
                let is_enough = self.ballot.current_notice(&member).is_some_and(|notice| notice.has_opponent);
                self.lease.record_grant(member, number);
                if is_enough || self.ballot.have_enough_votes(|name, _| self.lease.is_granted_by(name, number)) {
                    self.lease.renew(number);
                }
            }
            // A member in an earlier view may not know of services that have started since.
            ToRemote::MayLeave if self.ballot.current_notice(&member).is_some() => {
                self.effects.push(RemoteEffect::Disarm);
                self.stop("left the cluster");
            }
            ToRemote::Restart if self.ballot.current_notice(&member).is_some_and(|notice| notice.quorate) => {
                self.effects.push(RemoteEffect::CheckProgram);
            }
            ToRemote::MayLeave | ToRemote::Restart => {}
            ToRemote::Reply { client, response } => {
                let client = ClientId(client);
                if self.clients.get(&client) == Some(&member) {
                    let response = super::for_client_of(*response, &self.options.me);
                    self.effects.push(RemoteEffect::Reply(client, response));
                }
            }
            // Reading a secret can run a command, which a former member must not order.
            ToRemote::Query(task) if self.ballot.current_notice(&member).is_some() => {
                self.effects.push(RemoteEffect::Query(task))
            }
            ToRemote::Query(task) => {
                let refusal = task.reply(Err(format!("{member} is not in the newest view")));
                self.effects.push(RemoteEffect::Send(member, FromRemote::QueryReply(refusal.json)));
            }
            ToRemote::Keys(_) => {}
            ToRemote::Search(services) => self.step_executor(now, resource_agents::Input::Search(services)),
            ToRemote::CheckWatchdog(id, path) => self.effects.push(RemoteEffect::CheckWatchdog(member, id, path)),
            ToRemote::File(text) => self.effects.push(RemoteEffect::File(text)),
        }
    }

    fn remove_member(&mut self, member: &NodeId) {
        self.ballot.remove_member(member);
        if self.ballot.members.is_empty() {
            self.secrets.reset_versions();
        }
        let lost: Vec<ClientId> = self.clients.iter().filter(|(_, to)| *to == member).map(|(id, _)| *id).collect();
        for client in lost {
            self.clients.remove(&client);
            self.refuse(client, format!("the connection to {member} was lost, so the result is unknown"));
        }
        self.choose_receiver();
    }

    /// Runs the commands that enough members have sent.
    fn run_commands(&mut self, now: Moment) {
        for command in self.ballot.take_confirmed() {
            if command.order().is_some_and(|order| self.is_dropped(order)) {
                continue;
            }
            let input = match command {
                RemoteCommand::Perform { order, mut operation } => {
                    self.services.record_order(order, &mut operation);
                    resource_agents::Input::Perform { order, operation }
                }
                RemoteCommand::Expect(operation) => {
                    self.services.record_start(&operation);
                    continue;
                }
                RemoteCommand::CancelMonitor { resource, interval } => {
                    resource_agents::Input::CancelMonitor { resource, interval }
                }
            };
            self.step_executor(now, input);
        }
    }

    /// Reports the orders that will never run: members with enough votes miss their results, and this node knows
    /// nothing about them.
    fn drop_unknown_orders(&mut self) {
        let listed = self.ballot.members.values().flatten().flat_map(|notice| &notice.pending);
        let listed: BTreeSet<OrderId> = listed.copied().collect();
        let running: BTreeSet<OrderId> = self.executor.unanswered_orders().into_iter().collect();
        let waiting = self.ballot.waiting_orders();
        let is_unknown = |order: &OrderId| {
            !running.contains(order)
                && !waiting.contains(order)
                && !self.reports.iter().any(|report| report.answers(*order))
                && self.ballot.have_enough_votes(|_, notice| notice.pending.contains(order))
        };
        let unknown: BTreeSet<OrderId> = listed.into_iter().filter(is_unknown).collect();
        if !unknown.is_empty() {
            self.report(RemoteReport::Dropped(unknown));
        }
    }

    fn is_dropped(&self, order: OrderId) -> bool {
        self.reports.iter().any(|report| matches!(report, RemoteReport::Dropped(orders) if orders.contains(&order)))
    }

    /// Deletes the reports that members with enough votes have recorded: every later partition with quorum has them.
    fn delete_recorded_reports(&mut self) {
        while !self.reports.is_empty() && self.ballot.have_enough_votes(|_, it| it.recorded > self.deleted) {
            let report = self.reports.pop_front();
            self.deleted += 1;
            // Older notices list the orders still. A member that sends one of them late would confirm it.
            for notice in self.ballot.members.values_mut().flatten() {
                notice.pending.retain(|order| !report.as_ref().is_some_and(|report| report.answers(*order)));
            }
        }
    }

    /// Chooses the member that gets the reports. It must be in the newest view. After a change of the member or the
    /// view, all reports that the member has not recorded are sent again.
    fn choose_receiver(&mut self) {
        let in_view = |notice: &Option<ViewNotice>| {
            notice.as_ref().is_some_and(|notice| notice.quorate && notice.term == self.ballot.term)
        };
        let valid: Vec<&NodeId> =
            self.ballot.members.iter().filter(|(_, it)| in_view(it)).map(|(name, _)| name).collect();
        let present = self.receiver.as_ref().map(|(member, _)| member).filter(|member| valid.contains(member));
        let place = usize::try_from(self.options.seed).unwrap_or_default() % valid.len().max(1);
        let receiver = present.or_else(|| valid.get(place).copied()).map(|member| (member.clone(), self.ballot.term));
        if receiver == self.receiver {
            return;
        }
        self.receiver = receiver;
        for number in self.deleted + 1..=self.last_report() {
            self.send_report(number);
        }
    }

    fn last_report(&self) -> u64 {
        self.deleted + self.reports.len() as u64
    }

    fn send_report(&mut self, number: u64) {
        let place = usize::try_from(number - self.deleted - 1).unwrap_or(usize::MAX);
        if let (Some((member, _)), Some(report)) = (&self.receiver, self.reports.get(place)) {
            let report = NumberedReport { number, deleted: self.deleted, report: report.clone() };
            self.effects.push(RemoteEffect::Send(member.clone(), FromRemote::Report(report)));
        }
    }

    fn report(&mut self, report: RemoteReport) {
        self.reports.push_back(report);
        if self.reports.len() > MAX_REPORTS {
            self.reports.pop_front();
            self.deleted += 1;
        }
        self.send_report(self.last_report());
    }

    fn step_executor(&mut self, now: Moment, input: resource_agents::Input) {
        for output in self.executor.step(now.at, input) {
            match output {
                Output::Start { id, invocation } => self.effects.push(RemoteEffect::Start(id, invocation)),
                Output::Do { id, task } => {
                    self.effects.push(RemoteEffect::Do(id, task.with_unmanaged(&self.unmanaged)))
                }
                Output::Kill(id) => self.effects.push(RemoteEffect::Kill(id)),
                Output::Log(output) => self.effects.push(RemoteEffect::Log(output)),
                Output::Report(mut report) => {
                    let started = (!report.is_from_search()).then(|| self.services.record_result(&mut report));
                    let started = started.flatten().map(Box::new);
                    self.report(RemoteReport::Result { report, wall_ms: now.wall_ms, started });
                }
            }
        }
    }

    fn forward_request(&mut self, now: Moment, client: ClientId, request: ControlRequest) {
        let is_alone = |nodes: &BTreeSet<NodeId>| nodes.iter().eq([&self.options.me]);
        if matches!(&request, ControlRequest::Shutdown)
            || matches!(&request, ControlRequest::Leave { nodes, .. } if is_alone(nodes))
        {
            self.waiting.push(client);
            return self.begin_leaving(now);
        }
        let Some((member, _)) = self.receiver.clone() else {
            let me = &self.options.me;
            return self.refuse(client, format!("{me} has no connection to members with quorum"));
        };
        self.clients.insert(client, member.clone());
        let message = FromRemote::Request { client: client.0, request: Box::new(request) };
        self.effects.push(RemoteEffect::Send(member, message));
    }

    fn refuse(&mut self, client: ClientId, message: String) {
        let hint = Some("run the command on a member of the cluster".to_owned());
        let refusal = ControlResponse::Refused { kind: Refusal::Unavailable, message, hint };
        self.effects.push(RemoteEffect::Reply(client, refusal));
    }

    /// Asks the cluster to move the services away. Without a member, they continue to run.
    fn begin_leaving(&mut self, now: Moment) {
        if self.receiver.is_none() {
            self.stop("stopped without a connection to the cluster; the services continue to run");
        } else if self.leave_by.is_none() {
            self.leave_by = Some(now.at + LEAVE_TIMEOUT);
            self.report(RemoteReport::Leaving);
        }
    }

    /// Tells all members the result of the check, and ends the daemon if it was successful.
    fn restart_daemon(&mut self, checked: Result<(), String>) {
        let checked = if self.is_leaving() { Err("it is leaving the cluster".to_owned()) } else { checked };
        let tell = |member: &NodeId| RemoteEffect::Send(member.clone(), FromRemote::Restart(checked.clone()));
        self.effects.extend(self.ballot.members.keys().map(tell));
        if checked.is_ok() {
            self.effects.push(RemoteEffect::Stop("an operator has requested a restart".to_owned(), StopKind::Restart));
            self.is_stopped = true;
        }
    }

    fn stop(&mut self, reason: &str) {
        for client in std::mem::take(&mut self.waiting) {
            let response = ControlResponse::done(Revision::default(), true);
            self.effects.push(RemoteEffect::Reply(client, response));
        }
        self.effects.push(RemoteEffect::Stop(reason.to_owned(), StopKind::Left));
        self.is_stopped = true;
    }
}
