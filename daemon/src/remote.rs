//! Remote nodes: hosts that run resources but are not part of the ring. [`run`] is the daemon of such a host, and
//! [`RemoteConnections`] are its counterpart on the members.

mod connection;
mod handshakes;
mod listener;
mod members;

pub use listener::{ConnectionEvent, RemoteConnections};

use crate::addresses::Addresses;
use crate::boot::boot_id;
use crate::control::ClientEvent;
use crate::device_checks::check_watchdog;
use crate::disk::StateDirectory;
use crate::host::{Host, RunEnd, current_moment};
use crate::image_checks::ImageChecks;
use crate::installed_program::check_installed_program;
use crate::keys::{KeyEvent, Keys};
use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use crate::queries::Queries;
use crate::secrets::RemoteSecretsFile;
use crate::{keys, power};
use anyhow::{Context, Result, bail};
use api::control::ControlRequest;
use cib::Durable;
use config::Config;
use crm::remote::{FromRemote, RemoteEffect, RemoteInput, RemoteNode, RemoteSession, ToRemote};
use crm::shell::StopKind;
use members::{MemberConnections, MemberEvent};
use membership::{Incarnation, Release};
use resource_agents::InvocationId;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// Time for the last messages to members and clients when the daemon ends.
const EXIT_PAUSE: Duration = Duration::from_millis(200);

/// Reason and kind of the end of the daemon.
type Stop = (String, StopKind);

/// Parts that run the actions of a remote node.
struct RemoteDaemon {
    node: RemoteNode,
    secrets: RemoteSecretsFile,
    config: Arc<Config>,
    durable: Durable,
    disk: std::sync::mpsc::Sender<Durable>,
    host: Host<InvocationId, RemoteInput>,
    queries: Queries,
    connections: MemberConnections,
    /// Queues of the connected members.
    members: BTreeMap<config::NodeId, mpsc::UnboundedSender<FromRemote>>,
    keys: Keys,
    last_known: LastKnownFile,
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
    local.check_ignored_file(&durable.text).inspect(|risk| tracing::warn!("{}", risk.text));
    let (keys, mut key_events) = Keys::start(local, &durable)?;
    let (host, mut events) = Host::start(local, &config, &state.key).await?;
    let (member_sender, mut member_events) = mpsc::unbounded_channel();
    let inputs = host.inputs.clone();
    let mut images =
        ImageChecks::start(local.container_prefix.clone(), move |it| drop(inputs.send(RemoteInput::Images(it))))?;
    let session = RemoteSession { incarnation, boot: boot_id(), release: Release::current() };
    let mut daemon = RemoteDaemon {
        secrets: RemoteSecretsFile::new(local, state.key.clone()),
        last_known: LastKnownFile::new(&local.control_socket),
        queries: Queries::start(local, host.audit.clone(), host.services.options(), None)?,
        host,
        node,
        // The disk repeats failed writes. Until then, the daemon starts with the previous members.
        disk: state.into_writer(drop)?,
        connections: MemberConnections::new(keys.identity.clone(), session, member_sender, local.realtime)
            .context("cannot start the thread of the connections")?,
        keys,
        members: BTreeMap::new(),
        durable,
        config,
    };
    let mut addresses = Addresses::new(local, &daemon.config)?;
    daemon.step(RemoteInput::Secrets(daemon.secrets.read()))?;
    daemon.apply_config();
    daemon.host.manager.report_ready();
    let mut key_checks = tokio::time::interval(keys::CHECK_INTERVAL);
    key_checks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let (reason, kind) = loop {
        addresses.apply_config(&daemon.config);
        daemon.host.apply_guards(daemon.node.unit_guards());
        images.set_names(daemon.node.image_names());
        images.set_pulls(daemon.node.due_pulls());
        daemon.host.manager.report_status(daemon.node.status_line());
        if daemon.node.is_leaving() {
            daemon.host.prepare_shutdown();
        }
        if daemon.host.manager.is_heartbeat_due() {
            daemon.host.manager.send_heartbeat();
        }
        if let Some(end) = daemon.update_watchdog()? {
            break end;
        }
        let deadlines = daemon.node.deadline().into_iter().chain(daemon.host.deadline());
        let deadline = deadlines.fold(Instant::now() + keys::CHECK_INTERVAL, Instant::min);
        let input = tokio::select! {
            biased;
            Some(event) = member_events.recv() => daemon.convert_member_event(event),
            Some((id, finished)) = events.results.recv() => {
                images.on_result(&finished);
                Some(RemoteInput::InvocationDone(id, finished))
            }
            Some(resource) = events.changed.recv() => Some(RemoteInput::ServiceChanged(resource)),
            Some(time) = events.strained.recv() => Some(RemoteInput::Strained(time)),
            Some(event) = events.clients.recv() => daemon.on_client_event(event),
            () = addresses.wait_for_change() => Some(RemoteInput::Addresses(addresses.last_check().local)),
            () = events.watchdog_news.notified() => None,
            Some(result) = events.inputs.recv() => Some(result),
            Some(event) = key_events.recv() => daemon.on_key_event(event),
            _ = events.terminate.recv() => Some(RemoteInput::Shutdown),
            _ = events.interrupt.recv() => Some(RemoteInput::Shutdown),
            () = tokio::time::sleep_until(deadline.into()) => Some(RemoteInput::Wake),
            _ = key_checks.tick() => {
                // The next daemon also starts without this key: it gets the secrets from the members.
                daemon.host.key.check_file(&local.node).inspect(|risk| tracing::warn!("{}", risk.text));
                Some(RemoteInput::KeyProblem(daemon.keys.problem(&daemon.durable)))
            }
        };
        let Some(input) = input else { continue };
        if let Some(end) = daemon.step(input)? {
            break end;
        }
    };
    tracing::info!("pacelined ends: {reason}");
    daemon.host.invocations.kill_all();
    tokio::time::sleep(EXIT_PAUSE).await;
    Ok(RunEnd::after_stop(kind, daemon.node.is_rebooting()))
}

impl RemoteDaemon {
    fn on_key_event(&self, event: KeyEvent) -> Option<RemoteInput> {
        match event {
            KeyEvent::Send(member, json) => self.send(&member, FromRemote::Keys(json)),
            KeyEvent::Risks => return Some(RemoteInput::KeyProblem(self.keys.problem(&self.durable))),
            // Open connections keep their keys: commands could be lost if all were replaced.
            KeyEvent::Identity | KeyEvent::Multicast(_) => {}
        }
        None
    }

    /// Follows the present part of the cluster file.
    fn apply_config(&mut self) {
        self.connections.apply_config(&self.config);
        self.host.apply_config(&self.config);
    }

    /// Arms, feeds or disarms the watchdog. Returns `Some` if the node stops.
    fn update_watchdog(&mut self) -> Result<Option<Stop>> {
        let has_lease = self.node.has_lease(Instant::now());
        let before = self.host.watchdog.armed().cloned();
        let news = self.host.watchdog.apply_config(self.node.watchdog(), has_lease);
        if self.host.watchdog.is_heartbeat_due() && has_lease {
            self.host.watchdog.send_heartbeat();
        }
        let armed = self.host.watchdog.armed().cloned();
        if news && let Some(end) = self.step(RemoteInput::WatchdogChecked(self.host.watchdog.check.clone()))? {
            return Ok(Some(end));
        }
        if armed == before { Ok(None) } else { self.step(RemoteInput::Watchdog(armed)) }
    }

    fn convert_member_event(&mut self, event: MemberEvent) -> Option<RemoteInput> {
        match event {
            MemberEvent::Connected(member, sender) => {
                self.members.insert(member.clone(), sender);
                self.keys.set_connected(&member, true);
                Some(RemoteInput::Connected(member))
            }
            MemberEvent::Received(member, ToRemote::Keys(json)) => {
                self.keys.receive(member, json);
                None
            }
            MemberEvent::Received(member, message) => Some(RemoteInput::Received(member, message)),
            MemberEvent::Disconnected(member) => {
                self.members.remove(&member);
                self.keys.set_connected(&member, false);
                Some(RemoteInput::Disconnected(member))
            }
        }
    }

    fn on_client_event(&mut self, event: ClientEvent) -> Option<RemoteInput> {
        match event {
            ClientEvent::Connected(client, its) => {
                self.host.clients.insert(client, its);
                None
            }
            ClientEvent::Request(client, ControlRequest::EndAgent { invocation, reason }) => {
                self.host.end_agent(client, &invocation, &reason);
                None
            }
            ClientEvent::Request(client, ControlRequest::Keys) => {
                self.host.reply(client, self.keys.response());
                None
            }
            ClientEvent::Request(client, request) => Some(RemoteInput::Request(client, request)),
            // Members keep no copies, because a hostile remote node could displace their own records.
            ClientEvent::Audit(_) => None,
            ClientEvent::Gone(client) => {
                self.host.clients.remove(&client);
                Some(RemoteInput::ClientGone(client))
            }
        }
    }

    fn send(&self, member: &config::NodeId, message: FromRemote) {
        if let Some(sender) = self.members.get(member) {
            // The end of the connection is reported separately.
            let _ = sender.send(message);
        }
    }

    /// Runs one step of the node and the requested actions. Returns `Some` if the node stops.
    fn step(&mut self, input: RemoteInput) -> Result<Option<Stop>> {
        let strained = self.node.is_pacing().then(|| self.host.run_queue.check()).flatten().map(RemoteInput::Strained);
        for effect in
            Vec::from_iter(strained.into_iter().chain([input]).flat_map(|it| self.node.step(current_moment(), it)))
        {
            match effect {
                RemoteEffect::Send(member, message) => self.send(&member, message),
                RemoteEffect::CheckWatchdog(member, id, path) => {
                    // The check runs programs, and the lease must not wait for them.
                    let (me, sender) = (self.node.name().clone(), self.members.get(&member).cloned());
                    let reply = move || sender?.send(FromRemote::WatchdogChecked(id, check_watchdog(&me, &path))).ok();
                    drop(std::thread::Builder::new().spawn(reply));
                }
                RemoteEffect::Start(id, invocation) => self.host.invocations.start(id, invocation),
                RemoteEffect::Log(output) => self.queries.write_output(output),
                RemoteEffect::Query(task) => self.queries.read(task, &self.host.inputs, RemoteInput::QueryRead),
                RemoteEffect::Do(id, task) => self.host.services.start_task(id, task),
                RemoteEffect::Terminate(id, grace) => self.host.invocations.terminate(&id, grace),
                RemoteEffect::Kill(id) => self.host.kill(&id),
                RemoteEffect::Reply(client, response) => self.host.reply(client, response),
                RemoteEffect::File(text) => self.store_file(text)?,
                RemoteEffect::Remember(services) => self.last_known.write(&services)?,
                RemoteEffect::Secrets(secrets) => {
                    self.host.secrets.replace(&Arc::new(secrets.clone()), &self.config);
                    self.secrets.write(&secrets);
                }
                RemoteEffect::Disarm => self.host.watchdog.disarm(),
                RemoteEffect::CheckProgram => {
                    let check =
                        check_installed_program(self.host.manager.is_present(), self.keys.problem(&self.durable));
                    self.host.spawn(check, RemoteInput::ProgramChecked);
                }
                RemoteEffect::Reboot => {
                    let reboot = power::reboot_host(self.host.manager.is_present(), self.keys.problem(&self.durable));
                    self.host
                        .spawn(reboot, |end| end.map_or_else(RemoteInput::RebootFailed, |()| RemoteInput::Shutdown));
                }
                RemoteEffect::Stop(reason, kind) => return Ok(Some((reason, kind))),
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
        self.durable.revision = self.durable.revision.next();
        self.durable.generation.index += 1;
        self.config = Arc::new(config);
        self.host.secrets.replace(&Arc::clone(&self.host.secrets.present), &self.config);
        if self.disk.send(self.durable.clone()).is_err() {
            bail!("the disk thread has ended");
        }
        self.apply_config();
        Ok(())
    }
}
