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
use crate::last_known::LastKnownFile;
use crate::local::LocalConfig;
use crate::queries::Queries;
use crate::secrets::RemoteSecretsFile;
use crate::{Misconfigured, keys, power};
use anyhow::{Context, Result, bail};
use api::control::{ControlRequest, ControlResponse, Refusal};
use cib::Durable;
use config::Config;
use crm::remote::{FromRemote, LEAVE_TIMEOUT, RemoteEffect, RemoteInput, RemoteNode, RemoteSession};
use crm::shell::StopKind;
use members::{MemberConnections, MemberEvent};
use membership::{Incarnation, Release};
use resource_agents::InvocationId;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};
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
    keys: keys::StoredKeys,
    last_known: LastKnownFile,
    /// End of the validity of the certificate in use.
    expires: SystemTime,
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
    let keys = keys::StoredKeys::new(&local.keys_directory, &local.node, &durable)?;
    let expires = keys.load(&durable)?.certificate_details().expires;
    let (host, mut events) = Host::start(local, &config).await?;
    let (member_sender, mut member_events) = mpsc::unbounded_channel();
    let inputs = host.inputs.clone();
    let mut images =
        ImageChecks::start(local.container_prefix.clone(), move |it| drop(inputs.send(RemoteInput::Images(it))))?;
    let session = RemoteSession { incarnation, boot: boot_id(), release: Release::current() };
    let mut daemon = RemoteDaemon {
        secrets: RemoteSecretsFile::new(local),
        last_known: LastKnownFile::new(&local.control_socket),
        queries: Queries::start(local, host.audit.clone(), None)?,
        host,
        keys,
        expires,
        node,
        // The disk repeats failed writes. Until then, the daemon starts with the previous members.
        disk: state.into_writer(drop)?,
        connections: MemberConnections::new(local.keys_directory.clone(), session, member_sender)
            .context("cannot start the thread of the connections")?,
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
        images.set_names(daemon.node.image_names());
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
        if let Some(end) = daemon.check_certificate()? {
            break end;
        }
        let deadlines = daemon.node.deadline().into_iter().chain(daemon.host.deadline());
        let look = daemon.time_until_leaving().unwrap_or(Duration::MAX).min(Duration::from_secs(3600));
        let deadline = deadlines.fold(Instant::now() + look, Instant::min);
        let input = tokio::select! {
            biased;
            Some(event) = member_events.recv() => Some(daemon.convert_member_event(event)),
            Some((id, finished)) = events.results.recv() => Some(RemoteInput::InvocationDone(id, finished)),
            Some(resource) = events.changed.recv() => Some(RemoteInput::ServiceChanged(resource)),
            Some(time) = events.strained.recv() => Some(RemoteInput::Strained(time)),
            Some(event) = events.clients.recv() => daemon.on_client_event(event),
            () = addresses.wait_for_change() => Some(RemoteInput::Addresses(addresses.last_check().local)),
            () = events.watchdog_news.notified() => None,
            Some(result) = events.inputs.recv() => Some(result),
            _ = events.hangup.recv() => {
                // The log has the error.
                let _ = daemon.reload_keys();
                None
            }
            _ = events.terminate.recv() => Some(RemoteInput::Shutdown),
            _ = events.interrupt.recv() => Some(RemoteInput::Shutdown),
            () = tokio::time::sleep_until(deadline.into()) => Some(RemoteInput::Wake),
            _ = key_checks.tick() => Some(RemoteInput::KeyProblem(daemon.keys.problem(&daemon.durable))),
        };
        let Some(input) = input else { continue };
        if let Some(end) = daemon.step(input)? {
            break end;
        }
    };
    tracing::info!("pacelined ends: {reason}");
    daemon.host.invocations.kill_all();
    tokio::time::sleep(EXIT_PAUSE).await;
    if daemon.time_until_leaving().is_none() {
        bail!(Misconfigured(expiry_error(&local.node)));
    }
    Ok(RunEnd::after_stop(kind, daemon.node.is_rebooting()))
}

fn expiry_error(me: &config::NodeId) -> String {
    format!(
        "the certificate of {me} expires within minutes, so the node leaves the cluster. To replace it, run on the host \
         with the cluster's certificate authority: paceline cluster keys issue {me}"
    )
}

impl RemoteDaemon {
    /// Returns the time until this node must leave, to be empty when its certificate expires; `None` if it must now.
    fn time_until_leaving(&self) -> Option<Duration> {
        self.expires.duration_since(SystemTime::now() + LEAVE_TIMEOUT).ok()
    }

    /// Leaves the cluster before the certificate expires, unless there is a new one. Later, the node could not connect
    /// again, and would be fenced. Returns `Some` if the node stops.
    fn check_certificate(&mut self) -> Result<Option<Stop>> {
        if self.time_until_leaving().is_some() || self.node.is_leaving() {
            return Ok(None);
        }
        if self.keys.load(&self.durable).is_ok_and(|it| it.certificate_details().expires > self.expires)
            && self.reload_keys().is_ok()
        {
            return Ok(None);
        }
        tracing::error!("{}", expiry_error(self.node.name()));
        self.step(RemoteInput::Shutdown)
    }

    /// Connects to the members again, with the keys in the key directory.
    fn reload_keys(&mut self) -> Result<()> {
        let identity = self
            .keys
            .load(&self.durable)
            .inspect_err(|error| tracing::error!("key reload failed, the current connections stay open: {error:#}"))?;
        tracing::info!("reloaded the keys of this node; new connections replace the current ones");
        self.expires = identity.certificate_details().expires;
        self.connections.reconnect(&self.config);
        Ok(())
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
        self.host.watchdog.apply_config(self.node.watchdog(), has_lease);
        if self.host.watchdog.is_heartbeat_due() && has_lease {
            self.host.watchdog.send_heartbeat();
        }
        let armed = self.host.watchdog.armed().cloned();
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
                self.host.clients.insert(client, its);
                None
            }
            ClientEvent::Request(client, ControlRequest::EndAgent { invocation, reason }) => {
                self.host.end_agent(client, &invocation, &reason);
                None
            }
            ClientEvent::Request(client, ControlRequest::DryRun { of }) if *of == ControlRequest::ReloadKeys => {
                self.host.reply(client, self.keys.preview_reload(&self.durable));
                None
            }
            ClientEvent::Request(client, ControlRequest::ReloadKeys) => {
                let response = match self.reload_keys() {
                    Ok(()) => ControlResponse::done(self.durable.revision, true),
                    Err(error) => {
                        let hint = Some("correct the keys now: the next connection to a member uses them".to_owned());
                        ControlResponse::Refused { kind: Refusal::Invalid, message: format!("{error:#}"), hint }
                    }
                };
                self.host.reply(client, response);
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
                    self.send(&member, FromRemote::WatchdogChecked(id, check_watchdog(self.node.name(), &path)));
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
                    resource_agents_io::provide_secrets(&secrets);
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
        if self.disk.send(self.durable.clone()).is_err() {
            bail!("the disk thread has ended");
        }
        self.apply_config();
        Ok(())
    }
}
