//! Event loop: passes all events to the node, and runs the actions that the node requests, in order.

use crate::addresses::Addresses;
use crate::arbiter::ArbiterClient;
use crate::backlog::Backlog;
use crate::before_joining::{StartupEnd, StartupPhase};
use crate::blackout::ServicesFile;
use crate::config_history::ConfigHistory;
use crate::control::{ClientEvent, ClientReply};
use crate::crash_backoff::FailureRecord;
use crate::decisions::DecisionWriter;
use crate::disk::{StateDirectory, StoreResult, WriteMonitor};
use crate::dropped::DroppedChanges;
use crate::events::EventStore;
use crate::guest_credential::GuestCredentials;
use crate::host::{Host, RunEnd, current_moment};
use crate::host_checks::HostChecks;
use crate::inbox::{Inbox, NextEvent};
use crate::installed_program::check_installed_program;
use crate::journal::Journal;
use crate::keys::{KeyEvent, Keys};
use crate::last_known::LastKnownLog;
use crate::local::LocalConfig;
use crate::queries::Queries;
use crate::remote::RemoteConnections;
use crate::ring::{self, RingDriver};
use crate::ring_risks::find_risks;
use crate::sbd::SbdDisks;
use crate::scheduler::SchedulerThreads;
use crate::steps::StepMonitor;
use crate::summaries::SummaryThread;
use crate::{keys, power, report, secrets, start_state};
use anyhow::{Result, bail};
use api::control::{ControlRequest, ControlResponse, VersionReport};
use api::event::EventKind;
use api::risk::Risk;
use cib::{Durable, Generation};
use crm::node::{Effect, Input, InvocationKey, Node, RemoteEvent};
use crm::remote::ToRemote;
use crm::shell::{ClientId, StopKind};
use fencing::sbd::MessageType;
use membership::{Incarnation, RingId};
use membership_io::{RingEvent, RingThreadStatus};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Once;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// Maximum number of ring events queued for the node. A node that falls further behind is faulty: it stops, so that its
/// peers continue without it and its memory use stays limited.
const RING_BACKLOG: usize = 200_000;

/// Timeout for agents and clients when the daemon ends.
const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

/// The node, and everything that runs its actions.
struct EventLoop {
    node: Node,
    ring: RingDriver,
    host: Host<InvocationKey, Input>,
    scheduler: SchedulerThreads,
    disk: std::sync::mpsc::Sender<Durable>,
    writes: WriteMonitor,
    last_known: LastKnownLog,
    services: ServicesFile,
    events: EventStore,
    queries: Queries,
    decisions: DecisionWriter,
    journal: Journal,
    local: LocalConfig,
    /// History of the cluster file.
    versions: ConfigHistory,
    /// Archive of dropped changes, and the number of its files after the last write.
    dropped: (DroppedChanges, usize),
    summaries: SummaryThread,
    steps: StepMonitor,
    keys: Keys,
    /// Time of the next check of links, keys and host.
    next_check: Instant,
    /// Channel for the status of the ring thread.
    ring_status: mpsc::UnboundedSender<RingThreadStatus>,
    host_checks: HostChecks,
    /// Risks of links at the last check.
    links_before: Vec<Risk>,
    /// SBD disks with messages for this node.
    disks: SbdDisks,
    remote: RemoteConnections,
    guests: GuestCredentials,
    /// Channel for heartbeats from the ring thread.
    pulse: mpsc::UnboundedSender<Option<RingId>>,
    /// Set if the status line for the service manager or the guards of units may have changed.
    news: bool,
}

/// Runs the node until it has left the cluster or an error stops it.
///
/// # Errors
/// Returns the cause if the node did not leave cleanly.
pub async fn run(node: Node, local: &LocalConfig, state: StateDirectory, incarnation: Incarnation) -> Result<RunEnd> {
    let (mut host, mut host_events) = Host::start(local, &node.cib().config, &state.key).await?;
    let mut addresses = Addresses::new(local, &node.cib().config)?;
    let mut failures =
        if host.manager.is_present() { FailureRecord::read(&local.control_socket) } else { FailureRecord::default() };
    let startup = StartupPhase {
        me: &local.node,
        addresses: &mut addresses,
        clients: &mut host_events.clients,
        terminate: &mut host_events.terminate,
        interrupt: &mut host_events.interrupt,
        manager: &mut host.manager,
        cib: node.cib(),
        state: &state,
    };
    host.clients = match startup.wait_until_ready(&failures).await {
        StartupEnd::Ready(clients) => clients,
        StartupEnd::Readdressed => {
            tracing::warn!("an operator has changed the addresses of the nodes on this node");
            return Ok(RunEnd::Reconfigured);
        }
        StartupEnd::Stopped => {
            tracing::info!("pacelined ends: stopped before it joined its cluster");
            failures.delete_record();
            return Ok(RunEnd::Stopped);
        }
    };
    failures.record_start();

    let (lease_sender, leases) = mpsc::unbounded_channel();
    let (ring_sender, backlog) = Backlog::new(leases);
    let (keys, key_events) = Keys::start(local, &node.cib().durable)?;
    let identity = keys.identity.borrow().clone();
    let ring = ring::start(&node, local, identity, incarnation, ring_sender)?;

    let (disk_sender, disk_events) = mpsc::unbounded_channel();
    let (keys_directory, consumed) = (local.keys_directory.clone(), Once::new());
    let disk = state.into_writer(move |written| {
        if matches!(written, StoreResult::Stored(generation) if generation != Generation::default()) {
            consumed.call_once(|| start_state::delete_mark(&keys_directory));
        }
        let _ = disk_sender.send(written);
    })?;
    let (pulse, pulses) = mpsc::unbounded_channel();
    let (answers_sender, answers) = mpsc::unbounded_channel();
    let (ring_status_sender, ring_status) = mpsc::unbounded_channel();
    let (remote_sender, remote) = mpsc::unbounded_channel();
    let mut inbox = Inbox {
        arbiter: ArbiterClient::new(keys.identity.clone(), incarnation),
        keys: key_events,
        ring: backlog,
        host: host_events,
        answers,
        disk: disk_events,
        addresses,
        pulses,
        ring_status,
        remote,
        turn: 0,
    };
    let events = EventStore::start(&local.state_directory)?;
    let queries = Queries::start(local, host.audit.clone(), host.services.options(), Some(events.reader()))?;
    let mut daemon = EventLoop {
        remote: RemoteConnections::new(local, &node, keys.identity.clone(), remote_sender, lease_sender),
        guests: GuestCredentials::new(local),
        node,
        ring: RingDriver::new(ring),
        scheduler: SchedulerThreads::start(&answers_sender)?,
        disk,
        writes: WriteMonitor::default(),
        last_known: LastKnownLog::new(&local.control_socket),
        services: ServicesFile::start(&local.state_directory)?,
        events,
        queries,
        decisions: DecisionWriter::start(&local.state_directory)?,
        journal: Journal::detect(),
        local: local.clone(),
        versions: ConfigHistory::new(&local.state_directory),
        dropped: (DroppedChanges::new(&local.state_directory), 0),
        summaries: SummaryThread::start()?,
        steps: StepMonitor::default(),
        keys,
        next_check: Instant::now(),
        ring_status: ring_status_sender,
        host_checks: HostChecks::start(local, host.agent_env.clone(), host.inputs.clone())?,
        links_before: Vec::new(),
        disks: SbdDisks::new(&local.control_socket, host.inputs.clone()),
        pulse,
        news: true,
        host,
    };
    daemon.host.manager.report_ready();
    let ended = daemon.run_loop(&mut inbox, &local.state_directory).await;
    daemon.end_invocations_and_clients(&mut inbox).await;
    daemon.host.key.check_file(&local.node).inspect(|risk| tracing::error!("{}", risk.text));
    if ended.is_ok() {
        daemon.services.delete();
        failures.delete_record();
        // If services still run here, the watchdog stays armed and resets this host.
        if daemon.node.is_emptied() {
            daemon.host.watchdog.disarm();
            daemon.disks.stop_reading();
        }
    }
    ended
}

impl EventLoop {
    /// Passes events to the node and runs its actions, until the node stops.
    async fn run_loop(&mut self, inbox: &mut Inbox, state_directory: &Path) -> Result<RunEnd> {
        let missing = self.ring.on_address_change(inbox.addresses.last_check());
        let waiting = self.host.clients.iter().map(|(client, its)| (*client, its.user.clone()));
        let waiting = waiting.map(|(client, user)| Input::ClientKnown { client, user });
        for input in std::iter::once(missing).chain(waiting).collect::<Vec<_>>() {
            for effect in self.node.step(current_moment(), input) {
                self.run_effect(effect)?;
            }
        }
        loop {
            inbox.arbiter.report_changes(&self.node);
            inbox.addresses.apply_config(&self.node.cib().config);
            self.host.apply_config(&self.node.cib().config);
            self.remote.apply_config(&self.node);
            self.keys.follow(&self.node);
            self.notify_manager();
            let input = match inbox.next_event(self.deadline(), &mut self.ring.reserving).await {
                NextEvent::Input(input) => Some(input),
                NextEvent::Ring(event) => {
                    if inbox.ring.len() > RING_BACKLOG {
                        bail!("stopping: this node is {RING_BACKLOG} messages behind its ring; is it overloaded?");
                    }
                    match &event {
                        RingEvent::View(view) => {
                            if self.keys.refused_by.take_if(|peer| view.contains(peer)).is_some() {
                                self.next_check = Instant::now();
                            }
                            inbox.arbiter.on_view(&view.ring, self.node.cib().config.quorum.arbiter.as_ref());
                        }
                        RingEvent::Introduction { from, refuses_key: true, .. } if self.keys.refused_by.is_none() => {
                            (self.keys.refused_by, self.next_check) = (Some(from.clone()), Instant::now());
                        }
                        RingEvent::Deliver(last) if last.payload.is_empty() && last.from == *self.node.name() => {
                            self.ring.leave_ring();
                        }
                        _ => {}
                    }
                    ring::convert_event(event)?
                }
                NextEvent::Client(event) => self.on_client_event(event),
                NextEvent::Remote(event) => self.remote.convert_event(event).inspect(|input| match input {
                    Input::Remote { node, event: RemoteEvent::Connected(_) } => self.keys.set_connected(node, true),
                    Input::Remote { node, event: RemoteEvent::Disconnected { .. } } => {
                        self.keys.set_connected(node, false)
                    }
                    _ => {}
                }),
                NextEvent::Watchdog => None,
                NextEvent::Keys(event) => self.on_key_event(event),
                NextEvent::Addresses => Some(self.ring.on_address_change(inbox.addresses.last_check())),
                NextEvent::RingStatus(status) => {
                    let mut risks = find_risks(self.node.name(), &status, &mut self.links_before);
                    risks.extend(self.keys.risks(self.node.name(), &self.node.cib().durable));
                    risks.extend(self.host.key.check_file(self.node.name()));
                    risks.extend(crate::disk::find_risk(state_directory, self.node.name()));
                    risks.extend(self.dropped.0.risks(self.node.name()));
                    risks.extend(self.local.check_ignored_file(&self.node.cib().durable.text));
                    Some(Input::RingRisks(risks))
                }
                NextEvent::Pulse(ring) => {
                    self.host.manager.send_heartbeat();
                    if self.may_send_heartbeat(ring.as_ref()) {
                        self.host.watchdog.send_heartbeat();
                    }
                    None
                }
                NextEvent::Reserved(reserved) => {
                    let able = reserved.map(|reserved| self.ring.reserved = reserved);
                    Some(Input::Reserved(able.map_err(|error| error.to_string())))
                }
            };
            if self.ring.leave_by.is_some_and(|by| by <= Instant::now()) {
                self.ring.leave_ring();
            }
            self.ring.send_unsent();
            if matches!(input, Some(Input::Stored(_) | Input::StoreFailed { .. })) {
                self.writes.finish_write();
                let files = self.dropped.0.files().len();
                if std::mem::replace(&mut self.dropped.1, files) != files {
                    self.next_check = Instant::now();
                }
            }
            self.check_ring();
            let stalled = self.writes.check_write(Instant::now()).map(Input::from);
            let strained = self.node.is_pacing().then(|| self.host.run_queue.check()).flatten().map(Input::Strained);
            let watchdog = self.update_watchdog().into_iter().flatten();
            for input in [strained, input, stalled].into_iter().flatten().chain(watchdog) {
                if let Some(end) = self.step(input)? {
                    return Ok(end);
                }
            }
        }
    }

    /// Runs one step of the node and the requested actions. Returns `Some` if the node stops.
    fn step(&mut self, input: Input) -> Result<Option<RunEnd>> {
        let (what, start) = (StepMonitor::describe_cause(&input), Instant::now());
        if let Input::InvocationDone { finished, .. } = &input {
            self.host_checks.images.on_result(finished);
        }
        let effects = self.node.step(current_moment(), input);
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
        // The daemon ends now, even if its last messages were not delivered yet.
        self.ring.leave_ring();
        self.host.invocations.kill_all();
        let mut clients: BTreeSet<ClientId> = std::mem::take(&mut self.host.clients).into_keys().collect();
        let rest = async {
            while self.host.invocations.running() > 0 && inbox.host.results.recv().await.is_some() {}
            while self.writes.deadline().is_some() && inbox.disk.recv().await.is_some() {
                self.writes.finish_write();
            }
            while !clients.is_empty() {
                match inbox.host.clients.recv().await {
                    Some(ClientEvent::Gone(client)) => drop(clients.remove(&client)),
                    Some(ClientEvent::Connected(..) | ClientEvent::Request(..) | ClientEvent::Audit(_)) => {}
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
        let all = [self.node.deadline(), self.ring.deadline(), self.host.deadline(), self.writes.deadline()];
        all.into_iter().flatten().fold(self.next_check, Instant::min)
    }

    fn reply_queue(&self, client: ClientId) -> Option<mpsc::Sender<ClientReply>> {
        self.host.clients.get(&client).map(|client| client.answers.clone())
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
                self.host.clients.insert(client, its);
                Some(Input::ClientKnown { client, user })
            }
            ClientEvent::Request(client, ControlRequest::Versions) => {
                let Durable { revision, author, .. } = &self.node.cib().durable;
                let active = VersionReport { revision: *revision, author: author.clone() };
                self.reply_from_history(client, move |versions| versions.list_versions(active));
                None
            }
            ClientEvent::Request(client, ControlRequest::Version { revision })
                if revision == self.node.cib().durable.revision =>
            {
                self.host.reply(client, ControlResponse::config(self.node.cib().durable.text.clone(), revision));
                None
            }
            ClientEvent::Request(client, ControlRequest::Version { revision }) => {
                let format = self.node.cib().durable.protocol;
                self.reply_from_history(client, move |versions| versions.show_version(revision, format));
                None
            }
            ClientEvent::Request(client, ControlRequest::ExportSecrets { key }) => {
                self.host.reply(client, secrets::export(&self.node.cib().durable.secrets, &key));
                None
            }
            // The ring thread replies to the client directly, without the node.
            ClientEvent::Request(client, ControlRequest::Ring) => {
                if let Some(answers) = self.reply_queue(client) {
                    let missing = self.ring.missing_addresses.iter().map(ToString::to_string).collect();
                    self.ring.handle.request_status(move |status| {
                        let report = Box::new(report::ring_report(status, missing));
                        // The reply is dropped if the client's queue is full.
                        let _ = answers.try_send(ControlResponse::Ring(report).into());
                    });
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::Keys) => {
                self.host.reply(client, self.keys.response());
                None
            }
            ClientEvent::Request(client, ControlRequest::StoredEvents) => {
                if let Some(answers) = self.reply_queue(client) {
                    self.events.send_all(answers);
                }
                None
            }
            ClientEvent::Request(client, ControlRequest::EndAgent { invocation, reason }) => {
                self.host.end_agent(client, &invocation, &reason);
                None
            }
            ClientEvent::Request(client, request) => {
                let is_handled = self
                    .reply_queue(client)
                    .is_some_and(|it| self.keys.change(&request, &self.node.cib().durable, &it));
                (!is_handled).then_some(Input::Request { client, request })
            }
            ClientEvent::Audit(record) => Some(Input::Audit(record)),
            ClientEvent::Gone(client) => {
                self.host.clients.remove(&client);
                Some(Input::ClientGone(client))
            }
        }
    }

    /// Reports the status to the service manager, and requests a heartbeat from the ring thread if one is due.
    fn notify_manager(&mut self) {
        if std::mem::take(&mut self.news) {
            self.host.manager.report_status(self.node.status_line());
            self.host.apply_guards(self.node.unit_guards().as_ref());
        }
        if self.node.is_leaving() {
            self.host.prepare_shutdown();
        }
        if self.host.manager.is_heartbeat_due() | self.host.watchdog.is_heartbeat_due() {
            let pulse = self.pulse.clone();
            // Sending fails only when the daemon ends.
            self.ring.handle.request_pulse(move |ring| {
                let _ = pulse.send(ring);
            });
        }
    }

    /// Arms or disarms the watchdog as configured. Returns inputs for the node if its state has changed.
    fn update_watchdog(&mut self) -> Option<[Input; 2]> {
        let wanted = self.node.watchdog();
        self.disks.apply_slot(self.node.sbd_slot(), wanted.as_ref().map(|watchdog| watchdog.timeout));
        let able = self.node.is_quorate() && self.may_send_heartbeat(self.node.view().map(|view| &view.ring));
        let driver = &mut self.host.watchdog;
        let news = driver.apply_config(wanted.as_ref(), able);
        news.then(|| {
            [Input::Watchdog { armed: driver.promised_timeout() }, Input::WatchdogChecked(driver.check.clone())]
        })
    }

    /// Returns `true` if the watchdog may get a heartbeat: no SBD disk has a request to stop this host, and the node
    /// may keep running or reads enough SBD disks to receive any fencing request.
    fn may_send_heartbeat(&self, ring: Option<&RingId>) -> bool {
        let by_disks =
            || self.host.watchdog.armed_timeout().is_some_and(|timeout| self.disks.reads_enough_disks(timeout));
        !self.disks.is_stop_requested() && (self.node.may_keep_running(Instant::now(), ring) || by_disks())
    }

    fn on_key_event(&mut self, event: KeyEvent) -> Option<Input> {
        match event {
            KeyEvent::Multicast(json) => return Some(Input::Keys(json)),
            KeyEvent::Send(node, json) => self.remote.send(&node, ToRemote::Keys(json)),
            KeyEvent::Identity => self.ring.handle.replace_identity(self.keys.identity.borrow().clone()),
            KeyEvent::Risks => self.next_check = Instant::now(),
        }
        None
    }

    /// Regularly requests the status of the ring thread, to find links that are down. Checks the host, too.
    fn check_ring(&mut self) {
        self.host_checks.apply_config(&self.node.cib().config);
        self.host_checks.update_pulls(self.node.cib());
        self.host_checks.purges.update(&self.node.cib().durable.attributes);
        if Instant::now() < self.next_check {
            return;
        }
        self.next_check = Instant::now() + keys::CHECK_INTERVAL;
        self.journal.write_repeats();
        self.host.apply_guards(self.node.unit_guards().as_ref());
        self.host_checks.request(&self.node.cib().config);
        let sender = self.ring_status.clone();
        // Sending fails only when the daemon ends.
        self.ring.handle.request_status(move |status| drop(sender.send(status)));
    }

    /// Runs one action. Returns `Some` if the node stops.
    fn run_effect(&mut self, effect: Effect) -> Result<Option<RunEnd>> {
        self.host.secrets.replace(self.node.provided_secrets(), &self.node.cib().config);
        match effect {
            Effect::Multicast(message) => self.ring.multicast(message),
            Effect::Reserve(config) => self.ring.reserve(&config, self.node.cib().durable.protocol),
            Effect::Reconfigure { config, revoked, protocol, keeps_reservation } => self.ring.reconfigure(
                ring::settings(&config, protocol, keys::decode_fingerprints(revoked.iter())),
                keeps_reservation,
            ),
            Effect::Introduce { to, bytes } => self.ring.handle.introduce(to, bytes),
            Effect::Dismissals(dismissals) => self.ring.handle.set_dismissals(dismissals),
            Effect::Leave => self.ring.begin_leave(),
            Effect::ToRemote { node, message } => self.remote.send(&node, *message),
            Effect::Keys(from, json) => self.keys.receive(from, json),
            Effect::GuestCredential(guest) => {
                let identity = self.keys.identity.borrow().clone();
                if let Err(error) = self.guests.write(&identity, &guest, &self.node.cib().durable.text) {
                    tracing::error!("cannot write the credential of the guest {guest}: {error:#}");
                }
            }
            Effect::CheckProgram => {
                let keys = self.keys.problem(&self.node.cib().durable);
                self.host.spawn(check_installed_program(self.host.manager.is_present(), keys), Input::ProgramChecked);
            }
            Effect::CheckHost(id, needs, validation) => {
                let results = self.host.inputs.clone();
                self.host_checks
                    .check_needs(*needs, validation, move |report| drop(results.send(Input::HostChecked(id, report))));
            }
            Effect::Query(task) => self.queries.read(task, &self.host.inputs, Input::QueryRead),
            Effect::KeepAudit(record) => self.host.audit.keep(record),
            Effect::KeepDecision(decision, input) => self.journal.decision = Some(self.decisions.keep(decision, input)),
            Effect::Reboot => {
                let reboot =
                    power::reboot_host(self.host.manager.is_present(), self.keys.problem(&self.node.cib().durable));
                self.host.spawn(reboot, |result| result.map_or_else(Input::RebootFailed, |()| Input::Shutdown));
            }
            Effect::Ask(question) => {
                let client = question.client().and_then(|client| self.host.clients.get(&client));
                self.scheduler.send_request(*question, client)?;
            }
            Effect::Start { key, invocation } => self.host.invocations.start(key, invocation),
            Effect::Log(output) => self.queries.write_output(output),
            Effect::Do { key, task } => self.host.services.start_task(key, task),
            Effect::Terminate(key, grace) => self.host.invocations.terminate(&key, grace),
            Effect::Kill(key) => self.host.kill(&key),
            Effect::Store(durable) => {
                self.writes.start_write(Instant::now(), durable.generation);
                if self.disk.send(durable).is_err() {
                    bail!("the disk thread has ended");
                }
            }
            Effect::Remember(known) => self.last_known.update(*known)?,
            Effect::RecordServices(services) => self.services.replace(services),
            Effect::Reply { client, response } => self.host.reply(client, response),
            Effect::Summarize(client, source) => self.host.reply(client, self.summaries.request(source)),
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
}
