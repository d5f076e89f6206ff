//! Event loop: passes all events to the node, and runs the actions that the node requests, in order.

use crate::access::SocketPermissions;
use crate::addresses::Addresses;
use crate::arbiter::ArbiterClient;
use crate::before_joining::{Clients, StartupEnd, StartupPhase};
use crate::config_history::ConfigHistory;
use crate::control::{self, Client, ClientEvent, ClientReply};
use crate::crash_backoff::FailureRecord;
use crate::disk::{StateDirectory, StoreResult, WriteMonitor};
use crate::dropped::DroppedChanges;
use crate::events::EventStore;
use crate::groups;
use crate::guest_credential::GuestCredentials;
use crate::host_checks::HostChecks;
use crate::inbox::{Inbox, NextEvent};
use crate::incidents::MissedIncidents;
use crate::installed_program::{check_installed_program, is_in_sandbox};
use crate::journal::Journal;
use crate::keys;
use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use crate::manager::ServiceManager;
use crate::power;
use crate::remote::RemoteConnections;
use crate::report;
use crate::ring;
use crate::ring_risks::find_risks;
use crate::sbd::SbdDisks;
use crate::scheduler::SchedulerThreads;
use crate::start_state;
use crate::steps::StepMonitor;
use crate::summary_queue::{self, SummaryQueue};
use crate::watchdog::WatchdogDriver;
use anyhow::{Context, Result, bail};
use bytes::Bytes;
use crm::cib::{Durable, Generation};
use crm::control::{ControlRequest, ControlResponse, EventQuery, Refusal};
use crm::event::EventKind;
use crm::node::{ClientId, Effect, Input, InvocationKey, Moment, Node, StopKind};
use crm::risk::Risk;
use fencing::sbd::MessageType;
use membership::{Incarnation, RingId};
use membership_io::{AddressCheck, MissingAddress, ReservedSockets, RingHandle, RingThreadStatus, SpawnError};
use nix::unistd::AccessFlags;
use resource_agents_io::{InvocationRecords, Runner, RunnerOptions, ServiceOptions, Services, watch_pressure};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Once};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;

/// Maximum number of ring events queued for the node. A node that falls further behind is faulty: it stops, so that its
/// peers continue without it and its memory use stays limited.
const RING_BACKLOG: usize = 200_000;

/// Interval between attempts to send a message while the ring's queue is full.
const RETRY_MULTICAST: Duration = Duration::from_millis(5);

/// Timeout for delivering the goodbye of this node's process groups before the node leaves the ring.
const GOODBYE_TIMEOUT: Duration = Duration::from_millis(250);

/// Timeout for agents and clients when the daemon ends.
const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the current time on both clocks.
pub(crate) fn current_moment() -> Moment {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Moment { at: Instant::now(), wall_ms: u64::try_from(since.as_millis()).unwrap_or(u64::MAX) }
}

/// The node, and everything that runs its actions.
struct EventLoop {
    node: Node,
    ring: RingHandle,
    invocations: Runner<InvocationKey>,
    services: Services<InvocationKey>,
    scheduler: SchedulerThreads,
    disk: std::sync::mpsc::Sender<Durable>,
    writes: WriteMonitor,
    last_known: LastKnownFile,
    events: EventStore,
    incidents: MissedIncidents,
    journal: Journal,
    clients: Clients,
    /// Access control of the control socket.
    gate: SocketPermissions,
    /// History of the cluster file.
    versions: ConfigHistory,
    /// Archive of dropped changes, and the number of its files after the last write.
    dropped: (DroppedChanges, usize),
    onlookers: SummaryQueue,
    steps: StepMonitor,
    /// Messages that the ring had no room for yet, oldest first.
    unsent: VecDeque<Bytes>,
    /// `true` if further events were queued at the last step.
    has_backlog: bool,
    keys: keys::StoredKeys,
    /// Time of the next certificate expiry check.
    next_look: Instant,
    /// Channel for the status of the ring thread.
    ring_status: mpsc::UnboundedSender<RingThreadStatus>,
    host_checks: HostChecks,
    /// Risks of links at the last check.
    links_before: Vec<Risk>,
    /// Latest time to leave the ring. Set while the goodbye of this node's process groups is being delivered.
    leave_by: Option<Instant>,
    /// Channel for the reply to the last [`Effect::Reserve`]. Closed if no reply is expected.
    reserving: mpsc::UnboundedReceiver<Result<ReservedSockets, SpawnError>>,
    /// Sockets that the ring has reserved for a proposed cluster file.
    reserved: ReservedSockets,
    manager: ServiceManager,
    watchdog: WatchdogDriver,
    /// SBD disks with messages for this node.
    disks: SbdDisks,
    remote: RemoteConnections,
    guests: GuestCredentials,
    /// Channel for heartbeats from the ring thread.
    pulse: mpsc::UnboundedSender<Option<RingId>>,
    /// Set if the status line for the service manager may have changed.
    news: bool,
    /// Configured addresses of this node that its host does not have.
    missing_addresses: Vec<MissingAddress>,
    /// Channel for the results of [`Effect::CheckProgram`], [`Effect::CheckHost`] and [`Effect::Reboot`].
    task_results: mpsc::UnboundedSender<Input>,
}

/// End of a run without an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunEnd {
    /// The daemon must end.
    Stopped,
    /// The stored configuration was replaced: the daemon must read it and run again.
    Reconfigured,
    /// The service manager must start the installed program.
    Restart,
    /// The sandbox must reboot this node.
    Reboot,
}

impl RunEnd {
    /// Returns the end of a node that has stopped in order.
    pub(crate) fn after_stop(kind: StopKind, is_rebooting: bool) -> RunEnd {
        match kind {
            StopKind::Restart => RunEnd::Restart,
            _ if is_rebooting && is_in_sandbox() => RunEnd::Reboot,
            StopKind::Left | StopKind::Failed => RunEnd::Stopped,
        }
    }
}

/// Runs the node until it has left the cluster or an error stops it.
///
/// # Errors
/// Returns the cause if the node did not leave cleanly.
pub async fn run(node: Node, local: &LocalConfig, state: StateDirectory, incarnation: Incarnation) -> Result<RunEnd> {
    let listener = control::listen(&local.control_socket).await?;
    // Invocations of the previous incarnation must end before the ring starts, or they could change services unnoticed.
    let (notes, leftovers) = InvocationRecords::open(&local.control_socket.with_file_name("invocations"))?;
    if leftovers > 0 {
        tracing::warn!("killed {leftovers} agent processes that the previous incarnation of this daemon left running");
    }
    let (client_sender, mut client_events) = mpsc::channel(1024);
    let gate = SocketPermissions::new(&local.control_socket, &node.cib().config);
    tokio::spawn(control::serve_clients(listener, client_sender, gate.access()));
    let mut terminate = signal(SignalKind::terminate()).context("cannot listen for SIGTERM")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("cannot listen for SIGINT")?;
    let mut manager = ServiceManager::detect();
    let mut addresses = Addresses::new(local, &node.cib().config)?;
    let mut lives =
        if manager.is_present() { FailureRecord::read(&local.control_socket) } else { FailureRecord::default() };
    let lobby = StartupPhase {
        me: &local.node,
        addresses: &mut addresses,
        clients: &mut client_events,
        terminate: &mut terminate,
        interrupt: &mut interrupt,
        manager: &mut manager,
        cib: node.cib(),
        state: &state,
    };
    let clients = match lobby.wait_until_ready(&lives).await {
        StartupEnd::Ready(clients) => clients,
        StartupEnd::Readdressed => {
            tracing::warn!("an operator has changed the addresses of the nodes on this node");
            return Ok(RunEnd::Reconfigured);
        }
        StartupEnd::Stopped => {
            tracing::info!("pacelined ends: stopped before it joined its cluster");
            lives.delete_record();
            return Ok(RunEnd::Stopped);
        }
    };
    lives.record_start();

    let (ring_sender, ring_events) = mpsc::unbounded_channel();
    let (groups_sender, groups_events) = mpsc::unbounded_channel();
    let backlog = Arc::new(AtomicUsize::new(0));
    let ring = ring::start(&node, local, incarnation, {
        let backlog = backlog.clone();
        Box::new(move |event| {
            let Some(event) = groups::forward_event(event, &groups_sender) else { return };
            backlog.fetch_add(1, Ordering::Relaxed);
            // Sending fails only when the daemon ends.
            let _ = ring_sender.send(event);
        })
    })?;
    let (me, socket) = (local.node.clone(), &local.control_socket);
    let door = groups::start(socket, me, incarnation, ring.sender(), groups_events).await?;

    let (disk_sender, disk_events) = mpsc::unbounded_channel();
    let (keys_directory, consumed) = (local.keys_directory.clone(), Once::new());
    let disk = state.into_writer(move |written| {
        if matches!(written, StoreResult::Stored(generation) if generation != Generation::default()) {
            consumed.call_once(|| start_state::delete_mark(&keys_directory));
        }
        let _ = disk_sender.send(written);
    })?;
    let (invocation_sender, invocation_events) = mpsc::unbounded_channel();
    let runner = RunnerOptions { env: agents_environment(local), notes: Some(notes), ..RunnerOptions::default() };
    let (changed_sender, changed) = mpsc::unbounded_channel();
    let services = ServiceOptions {
        directory: local.control_socket.with_file_name("services"),
        prefix: local.container_prefix.clone(),
        runner: runner.clone(),
    };
    let services = Services::new(services, invocation_sender.clone(), changed_sender);
    let invocations = Runner::new(runner, invocation_sender);
    let (strained_sender, strained) = mpsc::unbounded_channel();
    watch_pressure(&strained_sender);
    let (pulse, pulses) = mpsc::unbounded_channel();
    let (answers_sender, answers) = mpsc::unbounded_channel();
    let (dismissed_sender, dismissed) = mpsc::unbounded_channel();
    let (ring_status_sender, ring_status) = mpsc::unbounded_channel();
    let (problems_sender, problems) = mpsc::unbounded_channel();
    let (result_sender, task_results) = mpsc::unbounded_channel();
    let (remote_sender, remote) = mpsc::unbounded_channel();
    let watchdog_news = Arc::default();
    let mut inbox = Inbox {
        arbiter: ArbiterClient::new(local, incarnation),
        ring: ring_events,
        backlog,
        results: invocation_events,
        changed,
        strained,
        answers,
        disk: disk_events,
        clients: client_events,
        addresses,
        pulses,
        watchdog_news: Arc::clone(&watchdog_news),
        dismissed,
        ring_status,
        problems,
        task_results,
        remote,
        turn: 0,
        departed: door.departed,
        terminate,
        interrupt,
        hangup: signal(SignalKind::hangup()).context("cannot listen for SIGHUP")?,
    };
    let keys = keys::StoredKeys::new(&local.keys_directory, &local.node, &node.cib().durable)?;
    let events = EventStore::start(&local.state_directory)?;
    let incidents = MissedIncidents::start(events.reader(), local.node.clone(), door.own, door.path)?;
    let mut pump = EventLoop {
        remote: RemoteConnections::new(local, &node, remote_sender),
        guests: GuestCredentials::new(local),
        node,
        ring,
        invocations,
        services,
        scheduler: SchedulerThreads::start(&answers_sender)?,
        disk,
        writes: WriteMonitor::default(),
        last_known: LastKnownFile::new(&local.control_socket),
        events,
        incidents,
        journal: Journal::detect(),
        clients,
        gate,
        versions: ConfigHistory::new(&local.state_directory),
        dropped: (DroppedChanges::new(&local.state_directory), 0),
        onlookers: SummaryQueue::new(Instant::now()),
        steps: StepMonitor::default(),
        unsent: VecDeque::new(),
        has_backlog: false,
        keys,
        next_look: Instant::now(),
        ring_status: ring_status_sender,
        host_checks: HostChecks::start(local, problems_sender)?,
        links_before: Vec::new(),
        leave_by: None,
        reserving: mpsc::unbounded_channel().1,
        reserved: ReservedSockets::default(),
        manager,
        watchdog: WatchdogDriver::new(watchdog_news),
        disks: SbdDisks::new(&local.control_socket, dismissed_sender),
        pulse,
        news: true,
        missing_addresses: Vec::new(),
        task_results: result_sender,
    };
    pump.manager.report_ready();
    let ended = pump.run_loop(&mut inbox).await;
    pump.end_invocations_and_clients(&mut inbox).await;
    if ended.is_ok() {
        lives.delete_record();
        // If services still run here, the watchdog stays armed and resets this host.
        if pump.node.is_emptied() {
            pump.watchdog.disarm();
            pump.disks.stop_reading();
        }
    }
    ended
}

/// Returns environment variables for agents on this host, in addition to those of every invocation. `HA_RSCTMP` is the
/// directory where OCF agents keep their state. It is set only if the usual `/run/resource-agents` is not writable.
pub(crate) fn agents_environment(local: &LocalConfig) -> BTreeMap<String, String> {
    let usual = Path::new("/run/resource-agents");
    let writable = std::fs::create_dir_all(usual).is_ok() && nix::unistd::access(usual, AccessFlags::W_OK).is_ok();
    let mut environment = match crate::tools::create_tools(&local.state_directory, &local.control_socket) {
        Ok(environment) => environment,
        Err(error) => {
            tracing::warn!("OCF agents cannot set attributes such as promotion scores: {error}");
            BTreeMap::new()
        }
    };
    if !writable {
        let own = local.state_directory.join("resource-agents");
        match std::fs::create_dir_all(&own) {
            Ok(()) => {
                environment.insert("HA_RSCTMP".to_owned(), own.display().to_string());
            }
            Err(error) => tracing::warn!("cannot create {} for the state of OCF agents: {error}", own.display()),
        }
    }
    environment.insert("PACELINE_NODE".to_owned(), local.node.to_string());
    environment
}

impl EventLoop {
    /// Passes events to the node and runs its actions, until the node stops.
    async fn run_loop(&mut self, inbox: &mut Inbox) -> Result<RunEnd> {
        let missing = self.on_address_change(inbox.addresses.last_check());
        let waiting = self.clients.iter().map(|(client, its)| (*client, its.user.clone()));
        let waiting = waiting.map(|(client, user)| Input::ClientKnown { client, user });
        for input in std::iter::once(missing).chain(waiting).collect::<Vec<_>>() {
            for effect in self.node.step(current_moment(), input) {
                self.run_effect(effect)?;
            }
        }
        loop {
            inbox.arbiter.report_changes(&self.node);
            inbox.addresses.apply_config(&self.node.cib().config);
            self.gate.apply_config(&self.node.cib().config);
            self.services.apply_config(&self.node.cib().config);
            self.remote.apply_config(&self.node);
            self.notify_manager();
            // With a backlog, the next event is ready, and the search for the next deadline would only take time.
            let deadline = if inbox.has_backlog() { Instant::now() } else { self.deadline() };
            let input = match inbox.next_event(deadline, &mut self.reserving).await {
                NextEvent::Input(input) => Some(input),
                NextEvent::Ring(event) => {
                    if inbox.backlog.fetch_sub(1, Ordering::Relaxed) > RING_BACKLOG {
                        bail!("stopping: this node is {RING_BACKLOG} messages behind its ring; is it overloaded?");
                    }
                    if let membership_io::RingEvent::View(view) = &event {
                        inbox.arbiter.on_view(&view.ring, self.node.cib().config.quorum.arbiter.as_ref());
                    }
                    ring::convert_event(event)?
                }
                NextEvent::Client(event) => self.on_client_event(event),
                NextEvent::Remote(event) => self.remote.convert_event(event),
                NextEvent::Keys => {
                    self.reload_keys(None);
                    None
                }
                NextEvent::Departed => {
                    self.leave_ring();
                    None
                }
                NextEvent::Addresses => Some(self.on_address_change(inbox.addresses.last_check())),
                NextEvent::RingStatus(status) => {
                    let remote = &self.remote.certificates;
                    let mut risks =
                        find_risks(self.node.name(), *status, remote, &mut self.links_before, SystemTime::now());
                    risks.extend(self.keys.risk(&self.node.cib().durable));
                    risks.extend(self.dropped.0.risks(self.node.name()));
                    Some(Input::RingRisks(risks))
                }
                NextEvent::Pulse(ring) => {
                    self.manager.send_heartbeat();
                    if self.may_send_heartbeat(ring.as_ref()) {
                        self.watchdog.send_heartbeat();
                    }
                    None
                }
                NextEvent::Reserved(reserved) => {
                    let able = reserved.map(|reserved| self.reserved = reserved);
                    Some(Input::Reserved(able.map_err(|error| error.to_string())))
                }
            };
            if self.leave_by.is_some_and(|by| by <= Instant::now()) {
                self.leave_ring();
            }
            self.send_unsent();
            let look = Input::Request { client: summary_queue::ALL_CLIENTS, request: ControlRequest::Status };
            let look = self.onlookers.start_summary(Instant::now()).then_some(look);
            if matches!(input, Some(Input::Stored(_) | Input::StoreFailed { .. })) {
                self.writes.finish_write();
                let files = self.dropped.0.files().len();
                if std::mem::replace(&mut self.dropped.1, files) != files {
                    self.next_look = Instant::now();
                }
            }
            self.check_ring();
            let stalled = self.writes.check_write(Instant::now()).map(Input::from);
            // Some events are no input for the node, so a deferred step may still have to be completed.
            let input = input.or(self.has_backlog.then_some(Input::Wake));
            self.has_backlog = inbox.has_backlog();
            for input in input.into_iter().chain(look).chain(stalled).chain(self.update_watchdog()) {
                if let Some(end) = self.step(input)? {
                    return Ok(end);
                }
            }
        }
    }

    /// Runs one step of the node and the requested actions. Returns `Some` if the node stops.
    fn step(&mut self, input: Input) -> Result<Option<RunEnd>> {
        let (what, start) = (StepMonitor::describe_cause(&input), Instant::now());
        let effects = match self.has_backlog {
            true => self.node.step_with_backlog(current_moment(), input),
            false => self.node.step(current_moment(), input),
        };
        let token = self.node.cib().config.cluster.token;
        if let Some(text) = self.steps.check_duration(what, start, Instant::now(), token) {
            tracing::warn!("{text}");
        }
        for effect in effects {
            if let Some(end) = self.run_effect(effect)? {
                return Ok(Some(end));
            }
        }
        Ok(None)
    }

    /// Kills running agents, whose results are lost, and waits a limited time for the last write and until clients have
    /// read their replies.
    async fn end_invocations_and_clients(&mut self, inbox: &mut Inbox) {
        // The daemon ends now, even if the goodbye of its process groups was not delivered yet.
        self.leave_ring();
        self.invocations.kill_all();
        let mut clients: BTreeSet<ClientId> = std::mem::take(&mut self.clients).into_keys().collect();
        let rest = async {
            while self.invocations.running() > 0 && inbox.results.recv().await.is_some() {}
            while self.writes.deadline().is_some() && inbox.disk.recv().await.is_some() {
                self.writes.finish_write();
            }
            while !clients.is_empty() {
                match inbox.clients.recv().await {
                    Some(ClientEvent::Gone(client)) => drop(clients.remove(&client)),
                    Some(ClientEvent::Connected(..) | ClientEvent::Request(..)) => {}
                    None => return,
                }
            }
        };
        let ended = tokio::time::timeout(EXIT_TIMEOUT, rest).await;
        self.events.flush();
        if ended.is_err() {
            tracing::warn!("some agents, clients or writes did not end within {} s", EXIT_TIMEOUT.as_secs());
        }
    }

    fn deadline(&self) -> Instant {
        let now = Instant::now();
        let node = self.node.deadline();
        let retry = (!self.unsent.is_empty()).then(|| now + RETRY_MULTICAST);
        // Without a deadline, the loop wakes up once an hour.
        let others =
            retry.into_iter().chain(self.leave_by).chain(self.manager.deadline()).chain(self.watchdog.deadline());
        let others = others.chain(self.onlookers.deadline()).chain(self.writes.deadline());
        node.into_iter().chain(others).min().unwrap_or(now + Duration::from_secs(3600))
    }

    fn reply_queue(&self, client: ClientId) -> Option<mpsc::Sender<ClientReply>> {
        self.clients.get(&client).map(|client| client.answers.clone())
    }

    /// Replies with data from the history of the cluster file. Another thread reads it, because its files may be large.
    fn reply_from_history(
        &self,
        client: ClientId,
        ask: impl FnOnce(&ConfigHistory) -> ControlResponse + Send + 'static,
    ) {
        let Some(answers) = self.reply_queue(client) else { return };
        let versions = self.versions.clone();
        tokio::task::spawn_blocking(move || {
            // The reply is dropped if the client's queue is full.
            let _ = answers.try_send(ask(&versions).into());
        });
    }

    fn on_client_event(&mut self, event: ClientEvent) -> Option<Input> {
        match event {
            ClientEvent::Connected(client, its) => {
                let user = its.user.clone();
                self.clients.insert(client, its);
                Some(Input::ClientKnown { client, user })
            }
            ClientEvent::Request(client, ControlRequest::Versions) => {
                self.reply_from_history(client, ConfigHistory::list_versions);
                None
            }
            ClientEvent::Request(client, ControlRequest::Version { revision }) => {
                self.reply_from_history(client, move |versions| versions.show_version(revision));
                None
            }
            // The ring thread replies to the client directly, without the node.
            ClientEvent::Request(client, ControlRequest::Ring) => {
                if let Some(answers) = self.reply_queue(client) {
                    let missing = self.missing_addresses.iter().map(ToString::to_string).collect();
                    let remote = self.remote.certificates.clone();
                    self.ring.request_status(move |status| {
                        let report = Box::new(report::ring_report(status, missing, &remote));
                        // The reply is dropped if the client's queue is full.
                        let _ = answers.try_send(ControlResponse::Ring(report).into());
                    });
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::ReloadKeys) => {
                self.reload_keys(Some(client));
                None
            }
            ClientEvent::Request(client, ControlRequest::RecordRing) => {
                if let Some(answers) = self.reply_queue(client) {
                    self.ring.request_recording(move |stored| {
                        let _ = answers.try_send(report::recording_reply(stored).into());
                    });
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::StoredEvents) => {
                if let Some(answers) = self.reply_queue(client) {
                    self.events.send_all(answers);
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::MissedIncidents) => {
                if let Some(answers) = self.reply_queue(client) {
                    let ring = self.node.cib().config.ring_nodes().map(|node| node.name.clone()).collect();
                    self.incidents.request_incidents(ring, answers);
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::EndAgent { invocation, reason }) => {
                if !self.invocations.refuse_invocation(&invocation, &reason) {
                    let refused = ControlResponse::Refused {
                        kind: Refusal::NotFound,
                        message: format!("no agent with the invocation ID {invocation:?} is running on this node"),
                        hint: None,
                    };
                    self.send_reply(client, refused.into());
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::Status) => {
                self.onlookers.add_client(client);
                None
            }
            ClientEvent::Request(client, request) => {
                if let ControlRequest::Events(EventQuery { status: true, .. }) = &request {
                    self.onlookers.add_client(client);
                }
                Some(Input::Request { client, request })
            }
            ClientEvent::Gone(client) => {
                self.clients.remove(&client);
                Some(Input::ClientGone(client))
            }
        }
    }

    /// Reports the status to the service manager, and requests a heartbeat from the ring thread if one is due.
    fn notify_manager(&mut self) {
        if std::mem::take(&mut self.news) {
            self.manager.report_status(self.node.status_line());
        }
        if self.node.is_leaving() {
            self.manager.report_stopping();
            self.services.prepare_shutdown();
        }
        if self.manager.is_heartbeat_due() | self.watchdog.is_heartbeat_due() {
            let pulse = self.pulse.clone();
            // Sending fails only when the daemon ends.
            self.ring.request_pulse(move |ring| {
                let _ = pulse.send(ring);
            });
        }
    }

    /// Arms or disarms the watchdog as configured. Returns an input for the node if the timeout promised to others
    /// changed.
    fn update_watchdog(&mut self) -> Option<Input> {
        let wanted = self.node.watchdog();
        self.disks.apply_slot(self.node.sbd_slot(), wanted.as_ref().map(|watchdog| watchdog.timeout));
        let able = self.node.is_quorate() && self.may_send_heartbeat(self.node.view().map(|view| &view.ring));
        let news = self.watchdog.apply_config(wanted.as_ref(), able);
        news.then(|| Input::Watchdog { armed: self.watchdog.promised_timeout() })
    }

    /// Returns `true` if the watchdog may get a heartbeat: no SBD disk has a request to stop this host, and the node
    /// may keep running or reads enough SBD disks to receive any fencing request.
    fn may_send_heartbeat(&self, ring: Option<&RingId>) -> bool {
        let by_disks = || self.watchdog.armed_timeout().is_some_and(|timeout| self.disks.reads_enough_disks(timeout));
        !self.disks.is_stop_requested() && (self.node.may_keep_running(ring) || by_disks())
    }

    /// Handles a change of this node's addresses. The ring binds its sockets even to missing IP addresses, but it must
    /// try again to resolve missing names.
    fn on_address_change(&mut self, AddressCheck { local, missing }: AddressCheck) -> Input {
        let named = self.missing_addresses.iter().any(MissingAddress::is_name);
        if named && let Err(error) = self.ring.retry_missing_addresses() {
            tracing::warn!("the ring cannot use new addresses and keeps the current ones: {error}");
        }
        let input = Input::Addresses { local, missing: missing.iter().map(ToString::to_string).collect() };
        self.missing_addresses = missing;
        input
    }

    /// Leaves the ring if the node requested this and has not left yet.
    fn leave_ring(&mut self) {
        if self.leave_by.take().is_some() {
            self.ring.leave();
        }
    }

    /// Loads the keys from the key directory, and reports the result to the client that requested it.
    fn reload_keys(&mut self, client: Option<ClientId>) {
        let answers = client.and_then(|client| self.reply_queue(client));
        let revision = self.node.cib().durable.revision;
        let tell = move |outcome: Result<(), String>| {
            let response = match outcome {
                Ok(()) => {
                    tracing::info!("reloaded the keys of this node; new connections replace the current ones");
                    ControlResponse::done(revision, true)
                }
                Err(message) => {
                    tracing::error!("key reload failed, the current keys stay in use: {message}");
                    let hint = Some("the current keys stay in use".to_owned());
                    ControlResponse::Refused { kind: Refusal::Invalid, message, hint }
                }
            };
            if let Some(answers) = answers {
                // The reply is dropped if the client's queue is full.
                let _ = answers.try_send(response.into());
            }
        };
        match self.keys.load(&self.node.cib().durable) {
            Ok(identity) => {
                self.next_look = Instant::now();
                self.ring.replace_identity(identity, tell);
            }
            Err(error) => tell(Err(format!("{error:#}"))),
        }
    }

    /// Regularly requests the status of the ring thread, to find links that are down and certificates that expire soon.
    /// Checks the host, too.
    fn check_ring(&mut self) {
        if Instant::now() < self.next_look {
            return;
        }
        self.next_look = Instant::now() + keys::CHECK_INTERVAL;
        self.host_checks.request(&self.node.cib().config);
        let sender = self.ring_status.clone();
        // Sending fails only when the daemon ends.
        self.ring.request_status(move |status| drop(sender.send(status)));
    }

    /// Sends the queued messages in order, until the ring has no more room.
    fn send_unsent(&mut self) {
        while let Some(message) = self.unsent.front() {
            if self.ring.multicast(message.clone()).is_err() {
                return;
            }
            self.unsent.pop_front();
        }
    }

    /// Runs one action. Returns `Some` if the node stops.
    fn run_effect(&mut self, effect: Effect) -> Result<Option<RunEnd>> {
        match effect {
            Effect::Multicast(message) => {
                if !self.unsent.is_empty() || self.ring.multicast(message.clone()).is_err() {
                    self.unsent.push_back(message);
                }
            }
            Effect::Reserve(config) => {
                let (sender, reserving) = mpsc::unbounded_channel();
                // Release the previous reservation first, because it could conflict with the new one.
                (self.reserving, self.reserved) = (reserving, ReservedSockets::default());
                // Sending fails if another cluster file has replaced this one.
                let answer = move |reserved| drop(sender.send(reserved));
                let protocol = self.node.cib().durable.protocol;
                self.ring.reserve(ring::settings(&config, protocol, BTreeSet::new()), answer);
            }
            Effect::Reconfigure { config, revoked, protocol, keeps_reservation } => {
                let settings = ring::settings(&config, protocol, keys::decode_fingerprints(revoked.iter()));
                let mut reserved = ReservedSockets::default();
                if !keeps_reservation {
                    self.reserving = mpsc::unbounded_channel().1;
                    reserved = std::mem::take(&mut self.reserved);
                }
                if let Err(error) = self.ring.reconfigure(settings, reserved) {
                    tracing::error!("the ring cannot apply the new cluster file and keeps its settings: {error}");
                }
            }
            Effect::Introduce { to, bytes } => self.ring.introduce(to, bytes),
            Effect::Dismissals(dismissals) => self.ring.set_dismissals(dismissals),
            Effect::Leave => {
                // If this fails, the node leaves without a goodbye.
                let _ = self.ring.multicast(membership::group::goodbye_message());
                self.leave_by = Some(Instant::now() + GOODBYE_TIMEOUT);
            }
            Effect::ToRemote { node, message } => self.remote.send(&node, *message),
            Effect::GuestCredential(guest) => {
                if let Err(error) = self.guests.write(&guest, &self.node.cib().durable.text) {
                    tracing::error!("cannot write the credential of the guest {guest}: {error:#}");
                }
            }
            Effect::CheckProgram => {
                let (results, is_managed) = (self.task_results.clone(), self.manager.is_present());
                let keys = self.keys.problem(&self.node.cib().durable);
                tokio::spawn(async move {
                    let checked = check_installed_program(is_managed, keys).await;
                    // Sending fails only when the daemon ends.
                    drop(results.send(Input::ProgramChecked(checked)));
                });
            }
            Effect::CheckHost(id, needs) => {
                let results = self.task_results.clone();
                self.host_checks.check_needs(*needs, move |report| drop(results.send(Input::HostChecked(id, report))));
            }
            Effect::Reboot => {
                let (results, is_managed) = (self.task_results.clone(), self.manager.is_present());
                let keys = self.keys.problem(&self.node.cib().durable);
                tokio::spawn(async move {
                    let result = power::reboot_host(is_managed, keys).await;
                    drop(results.send(result.map_or_else(Input::RebootFailed, |()| Input::Shutdown)));
                });
            }
            Effect::Ask(question) => {
                let client = question.client().and_then(|client| self.clients.get(&client));
                self.scheduler.send_request(*question, client)?;
            }
            Effect::Start { key, invocation } => self.invocations.start(key, invocation),
            Effect::Do { key, task } => self.services.start_task(key, task),
            Effect::Kill(key) => {
                self.invocations.kill(&key);
                self.services.cancel_task(&key);
            }
            Effect::Store(durable) => {
                self.writes.start_write(Instant::now(), durable.generation);
                if self.disk.send(durable).is_err() {
                    bail!("the disk thread has ended");
                }
            }
            Effect::Remember(known) => self.last_known.write(&known)?,
            Effect::Reply { client, response } => self.reply(client, response),
            Effect::Event(event) => {
                self.news |= !matches!(event.kind, EventKind::Ordered | EventKind::Result);
                self.journal.write_event(&event);
                self.events.keep(event);
            }
            // The exit status shows the service manager that services on this host are no longer managed.
            Effect::Stop { reason, kind: StopKind::Failed } => bail!("{reason}"),
            Effect::Stop { reason, kind } => {
                tracing::info!("pacelined ends: {reason}");
                return Ok(Some(RunEnd::after_stop(kind, self.node.is_rebooting())));
            }
            Effect::Reset { reason } => {
                let why = power::stop_host(MessageType::Reset);
                bail!("{reason}; the kernel refuses the reset: {why}");
            }
        }
        Ok(None)
    }

    fn reply(&mut self, client: ClientId, response: ControlResponse) {
        if client != summary_queue::ALL_CLIENTS {
            return self.send_reply(client, response.into());
        }
        let mut line = Vec::new();
        ClientReply::One(response).write_to(&mut line).expect("a summary can be written as JSON");
        let line = Bytes::from(line);
        for client in self.onlookers.finish_summary(Instant::now()) {
            self.send_reply(client, ClientReply::Shared(line.clone()));
        }
    }

    fn send_reply(&mut self, client: ClientId, answer: ClientReply) {
        let Some(Client { answers, .. }) = self.clients.get(&client) else { return };
        if answers.try_send(answer).is_err() {
            // Dropping the queue closes the connection. [`ClientEvent::Gone`] then informs the node.
            tracing::warn!("closed the connection of a client that does not read its replies from the control socket");
            self.clients.remove(&client);
        }
    }
}
