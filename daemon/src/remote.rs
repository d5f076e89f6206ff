//! Remote nodes: hosts that run resources but are not part of the ring. [`run`] is the daemon of such a host, and
//! [`RemoteConnections`] are its counterpart on the members.

mod connection;
mod handshakes;
mod listener;
mod members;

pub use listener::{ConnectionEvent, RemoteConnections};

use crate::access::SocketPermissions;
use crate::addresses::Addresses;
use crate::before_joining::Clients;
use crate::boot::boot_id;
use crate::control::{self, ClientEvent};
use crate::disk::StateDirectory;
use crate::event_loop::{RunEnd, agents_environment, current_moment};
use crate::local::LocalConfig;
use crate::manager::ServiceManager;
use crate::watchdog::WatchdogDriver;
use anyhow::{Context, Result, bail};
use config::Config;
use crm::cib::Durable;
use crm::control::{ControlRequest, ControlResponse, Refusal};
use crm::remote::{FromRemote, RemoteEffect, RemoteInput, RemoteNode, RemoteSession};
use members::{MemberConnections, MemberEvent};
use membership::{Incarnation, Release};
use resource_agents::{InvocationId, InvocationResult};
use resource_agents_io::{InvocationRecords, Runner, RunnerOptions, ServiceOptions, Services, watch_pressure};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Notify, mpsc};

/// Time for the last messages to members and clients when the daemon ends.
const EXIT_PAUSE: Duration = Duration::from_millis(200);

/// Parts that run the actions of a remote node.
struct RemoteDaemon {
    node: RemoteNode,
    config: Arc<Config>,
    durable: Durable,
    disk: std::sync::mpsc::Sender<Durable>,
    invocations: Runner<InvocationId>,
    services: Services<InvocationId>,
    connections: MemberConnections,
    /// Queues of the connected members.
    members: BTreeMap<config::NodeId, mpsc::UnboundedSender<FromRemote>>,
    clients: Clients,
    gate: SocketPermissions,
    watchdog: WatchdogDriver,
}

/// Runs a remote node until it has left the cluster. `config` is the stored part of the cluster file.
///
/// # Errors
/// Returns the cause if the node cannot start.
pub async fn run(
    node: RemoteNode,
    local: &LocalConfig,
    state: StateDirectory,
    durable: Durable,
    config: Arc<Config>,
    incarnation: Incarnation,
) -> Result<RunEnd> {
    let listener = control::listen(&local.control_socket).await?;
    // Invocations of the previous incarnation must end first, or they could change services unnoticed.
    let (notes, leftovers) = InvocationRecords::open(&local.control_socket.with_file_name("invocations"))?;
    if leftovers > 0 {
        tracing::warn!("killed {leftovers} agent processes that the previous incarnation of this daemon left running");
    }
    let (client_sender, mut client_events) = mpsc::channel(1024);
    let gate = SocketPermissions::new(&local.control_socket, &config);
    tokio::spawn(control::serve_clients(listener, client_sender, gate.access()));
    let mut terminate = signal(SignalKind::terminate()).context("cannot listen for SIGTERM")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("cannot listen for SIGINT")?;
    let (result_sender, mut results) = mpsc::unbounded_channel::<(InvocationId, InvocationResult)>();
    let (changed_sender, mut changed) = mpsc::unbounded_channel();
    let (strained_sender, mut strained) = mpsc::unbounded_channel();
    let (member_sender, mut member_events) = mpsc::unbounded_channel();
    watch_pressure(&strained_sender);
    let runner = RunnerOptions { env: agents_environment(local), notes: Some(notes), ..RunnerOptions::default() };
    let services = ServiceOptions {
        directory: local.control_socket.with_file_name("services"),
        prefix: local.container_prefix.clone(),
        runner: runner.clone(),
    };
    let session = RemoteSession { incarnation, boot: boot_id(), release: Release::current() };
    let watchdog_news = Arc::new(Notify::new());
    let mut daemon = RemoteDaemon {
        watchdog: WatchdogDriver::new(Arc::clone(&watchdog_news)),
        node,
        // The disk repeats failed writes. Until then, the daemon starts with the previous members.
        disk: state.into_writer(drop)?,
        invocations: Runner::new(runner, result_sender.clone()),
        services: Services::new(services, result_sender, changed_sender),
        connections: MemberConnections::new(local.keys_directory.clone(), session, member_sender),
        members: BTreeMap::new(),
        clients: Clients::new(),
        gate,
        durable,
        config,
    };
    let mut addresses = Addresses::new(local, &daemon.config)?;
    daemon.apply_config();
    let mut manager = ServiceManager::detect();
    manager.report_ready();
    let end = loop {
        addresses.apply_config(&daemon.config);
        manager.report_status(daemon.node.status_line());
        if daemon.node.is_leaving() {
            manager.report_stopping();
            daemon.services.prepare_shutdown();
        }
        if manager.is_heartbeat_due() {
            manager.send_heartbeat();
        }
        if let Some(reason) = daemon.update_watchdog()? {
            break reason;
        }
        let deadlines = daemon.node.deadline().into_iter().chain(manager.deadline()).chain(daemon.watchdog.deadline());
        let deadline = deadlines.min().unwrap_or_else(|| Instant::now() + Duration::from_secs(3600));
        let input = tokio::select! {
            biased;
            Some(event) = member_events.recv() => Some(daemon.convert_member_event(event)),
            Some((id, finished)) = results.recv() => Some(RemoteInput::InvocationDone(id, finished)),
            Some(resource) = changed.recv() => Some(RemoteInput::ServiceChanged(resource)),
            Some(()) = strained.recv() => Some(RemoteInput::Strained),
            Some(event) = client_events.recv() => daemon.on_client_event(event),
            () = addresses.wait_for_change() => Some(RemoteInput::Addresses(addresses.last_check().local)),
            () = watchdog_news.notified() => None,
            _ = terminate.recv() => Some(RemoteInput::Shutdown),
            _ = interrupt.recv() => Some(RemoteInput::Shutdown),
            () = tokio::time::sleep_until(deadline.into()) => Some(RemoteInput::Wake),
        };
        let Some(input) = input else { continue };
        if let Some(reason) = daemon.step(input)? {
            break reason;
        }
    };
    tracing::info!("pacelined ends: {end}");
    daemon.invocations.kill_all();
    tokio::time::sleep(EXIT_PAUSE).await;
    Ok(RunEnd::Stopped)
}

impl RemoteDaemon {
    /// Follows the present part of the cluster file.
    fn apply_config(&mut self) {
        self.connections.apply_config(&self.config);
        self.gate.apply_config(&self.config);
        self.services.apply_config(&self.config);
    }

    /// Arms, feeds or disarms the watchdog. Returns the reason if the node stops.
    fn update_watchdog(&mut self) -> Result<Option<String>> {
        let has_lease = self.node.has_lease(Instant::now());
        let before = self.watchdog.armed().cloned();
        self.watchdog.apply_config(self.node.watchdog(), has_lease);
        if self.watchdog.is_heartbeat_due() && has_lease {
            self.watchdog.send_heartbeat();
        }
        let armed = self.watchdog.armed().cloned();
        if armed == before { Ok(None) } else { self.step(RemoteInput::Watchdog(armed)) }
    }

    fn convert_member_event(&mut self, event: MemberEvent) -> RemoteInput {
        match event {
            MemberEvent::Connected(member, sender) => {
                self.members.insert(member.clone(), sender);
                RemoteInput::Connected(member)
            }
            MemberEvent::Received(member, message) => RemoteInput::Received(member, message),
            MemberEvent::Disconnected(member) => {
                self.members.remove(&member);
                RemoteInput::Disconnected(member)
            }
        }
    }

    fn on_client_event(&mut self, event: ClientEvent) -> Option<RemoteInput> {
        match event {
            ClientEvent::Connected(client, its) => {
                self.clients.insert(client, its);
                None
            }
            ClientEvent::Request(client, ControlRequest::EndAgent { invocation, reason }) => {
                if !self.invocations.refuse_invocation(&invocation, &reason) {
                    let message = format!("no agent with the invocation ID {invocation:?} is running on this node");
                    let refused = ControlResponse::Refused { kind: Refusal::NotFound, message, hint: None };
                    self.reply(client, refused);
                }
                None
            }
            ClientEvent::Request(client, request) => Some(RemoteInput::Request(client, request)),
            ClientEvent::Gone(client) => {
                self.clients.remove(&client);
                Some(RemoteInput::ClientGone(client))
            }
        }
    }

    fn reply(&mut self, client: crm::node::ClientId, response: ControlResponse) {
        if let Some(its) = self.clients.get(&client)
            && its.answers.try_send(response.into()).is_err()
        {
            tracing::warn!("closed the connection of a client that does not read its replies from the control socket");
            self.clients.remove(&client);
        }
    }

    /// Runs one step of the node and the requested actions. Returns the reason if the node stops.
    fn step(&mut self, input: RemoteInput) -> Result<Option<String>> {
        for effect in self.node.step(current_moment(), input) {
            match effect {
                RemoteEffect::Send(member, message) => {
                    if let Some(sender) = self.members.get(&member) {
                        // The end of the connection is reported separately.
                        let _ = sender.send(message);
                    }
                }
                RemoteEffect::Start(id, invocation) => self.invocations.start(id, invocation),
                RemoteEffect::Do(id, task) => self.services.start_task(id, task),
                RemoteEffect::Kill(id) => {
                    self.invocations.kill(&id);
                    self.services.cancel_task(&id);
                }
                RemoteEffect::Reply(client, response) => self.reply(client, response),
                RemoteEffect::File(text) => self.store_file(text)?,
                RemoteEffect::Disarm => self.watchdog.disarm(),
                RemoteEffect::Stop(reason) => return Ok(Some(reason)),
            }
        }
        Ok(None)
    }

    fn store_file(&mut self, text: String) -> Result<()> {
        if text == self.durable.text {
            return Ok(());
        }
        let Some(config) = config::parse_stored(&text).config else {
            tracing::warn!("the members sent a cluster file that this release cannot read; the last one stays active");
            return Ok(());
        };
        self.durable.text = text;
        self.durable.generation.index += 1;
        self.config = Arc::new(config);
        if self.disk.send(self.durable.clone()).is_err() {
            bail!("the disk thread has ended");
        }
        self.apply_config();
        Ok(())
    }
}
