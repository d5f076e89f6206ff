//! Shared parts of the daemons of members and of remote nodes: agents, services, clients, the watchdog, the service
//! manager and signals.

use crate::access::SocketPermissions;
use crate::audit::AuditStore;
use crate::before_joining::Clients;
use crate::control::{self, ClientEvent, ClientReply};
use crate::installed_program::{SANDBOX_VARIABLE, is_in_sandbox};
use crate::local::LocalConfig;
use crate::manager::ServiceManager;
use crate::secrets::{HostKey, ProvidedSecrets};
use crate::watchdog::WatchdogDriver;
use anyhow::{Context, Result};
use api::control::{ControlResponse, Refusal};
use config::{Config, ResourceId};
use crm::shell::{ClientId, Moment, StopKind};
use nix::unistd::AccessFlags;
use resource_agents::{InvocationResult, UnitGuards};
use resource_agents_io::{
    ExitWatcher, InvocationRecords, RunQueue, Runner, RunnerOptions, ServiceOptions, Services, watch_pressure,
};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{Notify, mpsc};

/// Priority of the event loop. Leases and watchdogs depend on it, so it must not wait behind agents and services.
const EVENT_LOOP_NICE: i32 = -10;

/// Parts that act on this host. `K` identifies an invocation, and `I` is the input of the node.
pub(crate) struct Host<K, I> {
    pub(crate) invocations: Runner<K>,
    pub(crate) services: Services<K>,
    /// Environment variables of all agents.
    pub(crate) agent_env: BTreeMap<String, String>,
    pub(crate) clients: Clients,
    pub(crate) audit: AuditStore,
    pub(crate) secrets: ProvidedSecrets,
    pub(crate) key: HostKey,
    pub(crate) run_queue: RunQueue,
    permissions: SocketPermissions,
    /// Queue for the guards of units, if this is the daemon that systemd runs.
    guards: Option<std::sync::mpsc::Sender<UnitGuards>>,
    pub(crate) watchdog: WatchdogDriver,
    pub(crate) manager: ServiceManager,
    /// Queue for the inputs that tasks and threads have for the node.
    pub(crate) inputs: mpsc::UnboundedSender<I>,
}

/// Events of a [`Host`]. Each daemon waits for them together with its own, in the order of their priority.
pub(crate) struct HostEvents<K, I> {
    pub(crate) results: mpsc::UnboundedReceiver<(K, InvocationResult)>,
    /// Resources whose service may have changed.
    pub(crate) changed: mpsc::UnboundedReceiver<ResourceId>,
    /// Times for which the host is short of CPU time, memory or disk throughput.
    pub(crate) strained: mpsc::UnboundedReceiver<Duration>,
    pub(crate) clients: mpsc::Receiver<ClientEvent>,
    /// Notified when the watchdog thread has replied.
    pub(crate) watchdog_news: Arc<Notify>,
    pub(crate) inputs: mpsc::UnboundedReceiver<I>,
    pub(crate) terminate: Signal,
    pub(crate) interrupt: Signal,
    /// Handler that keeps SIGHUP from ending the daemon.
    _hangup: Signal,
}

impl<K: Ord + Clone + Send + 'static, I: Send + 'static> Host<K, I> {
    /// Opens the control socket, and kills the agents of the previous incarnation: they could change services
    /// unnoticed.
    pub(crate) async fn start(
        local: &LocalConfig,
        config: &Arc<Config>,
        key: &HostKey,
    ) -> Result<(Host<K, I>, HostEvents<K, I>)> {
        let socket = &local.control_socket;
        let listeners = [control::listen(socket).await?, control::listen(&api::control::root_socket(socket)).await?];
        let (notes, leftovers) = InvocationRecords::open(&socket.with_file_name("invocations"))?;
        if leftovers > 0 {
            tracing::warn!(
                "killed {leftovers} agent processes that the previous incarnation of this daemon left running"
            );
        }
        let (client_sender, clients) = mpsc::channel(1024);
        let permissions = SocketPermissions::new(socket, config);
        let audit = AuditStore::start(local)?;
        tokio::spawn(control::serve_clients(
            listeners,
            client_sender,
            permissions.access(),
            permissions.veil(),
            audit.clone(),
        ));
        let (result_sender, results) = mpsc::unbounded_channel();
        let (changed_sender, changed) = mpsc::unbounded_channel();
        let (input_sender, inputs) = mpsc::unbounded_channel();
        let (strained_sender, strained) = mpsc::unbounded_channel();
        watch_pressure(&strained_sender);
        if local.realtime {
            // Without the permission, the thread keeps its normal priority.
            let _ = membership_io::set_nice(EVENT_LOOP_NICE);
        }
        let events = HostEvents {
            strained,
            results,
            changed,
            clients,
            watchdog_news: Arc::default(),
            inputs,
            terminate: signal(SignalKind::terminate()).context("cannot listen for SIGTERM")?,
            interrupt: signal(SignalKind::interrupt()).context("cannot listen for SIGINT")?,
            _hangup: signal(SignalKind::hangup()).context("cannot listen for SIGHUP")?,
        };
        let (notes, exits) = (Some(notes), Some(ExitWatcher::new(changed_sender.clone())));
        let runner = RunnerOptions { env: agents_environment(local), notes, exits, ..RunnerOptions::default() };
        let services = ServiceOptions {
            directory: socket.with_file_name("services"),
            scripts: local.state_directory.join("container-agents"),
            prefix: local.container_prefix.clone(),
            runner: runner.clone(),
        };
        let manager = ServiceManager::detect();
        let host = Host {
            guards: (manager.is_present() && !is_in_sandbox()).then(crate::unit_guards::start_writer).transpose()?,
            agent_env: runner.env.clone(),
            invocations: Runner::new(runner, result_sender.clone()),
            services: Services::new(services, result_sender, changed_sender),
            clients: Clients::new(),
            audit,
            secrets: ProvidedSecrets::start(local, key.clone())?,
            key: key.clone(),
            run_queue: RunQueue::default(),
            permissions,
            watchdog: WatchdogDriver::new(Arc::clone(&events.watchdog_news), local.simulated_watchdog),
            manager,
            inputs: input_sender,
        };
        Ok((host, events))
    }

    pub(crate) fn apply_config(&mut self, config: &Arc<Config>) {
        self.permissions.apply_config(config, &self.secrets.present);
        self.services.apply_config(config);
    }

    /// Replaces the guards of units. With `None`, the node does not know the active ones, and keeps those on its disk.
    pub(crate) fn apply_guards(&self, guards: Option<&UnitGuards>) {
        if let Some((guards, writer)) = guards.zip(self.guards.as_ref()).filter(|it| self.services.set_guards(it.0)) {
            // The thread runs as long as its queue exists.
            let _ = writer.send(guards.clone());
        }
    }

    /// Returns the next time at which the service manager or the watchdog needs a heartbeat.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.manager.deadline().into_iter().chain(self.watchdog.deadline()).min()
    }

    /// Prepares the end of the daemon while the node leaves.
    pub(crate) fn prepare_shutdown(&mut self) {
        self.manager.report_stopping();
        self.services.prepare_shutdown();
    }

    /// Ends an invocation of an agent or a task of a service.
    pub(crate) fn kill(&mut self, key: &K) {
        self.invocations.kill(key);
        self.services.cancel_task(key);
    }

    /// Runs a task in the background, and passes its result to the node.
    pub(crate) fn spawn<T: 'static>(&self, task: impl Future<Output = T> + Send + 'static, to_input: fn(T) -> I) {
        let inputs = self.inputs.clone();
        // Sending fails only when the daemon ends.
        tokio::spawn(async move { drop(inputs.send(to_input(task.await))) });
    }

    /// Ends an agent at the request of a command that it has called.
    pub(crate) fn end_agent(&mut self, client: ClientId, invocation: &str, reason: &str) {
        if !self.invocations.refuse_invocation(invocation, reason) {
            let message = format!("no agent with the invocation ID {invocation:?} is running on this node");
            self.reply(client, ControlResponse::Refused { kind: Refusal::NotFound, message, hint: None });
        }
    }

    pub(crate) fn reply(&mut self, client: ClientId, reply: impl Into<ClientReply>) {
        if self.clients.get(&client).is_some_and(|client| client.answers.try_send(reply.into()).is_err()) {
            // Dropping the queue closes the connection. [`ClientEvent::Gone`] then informs the node.
            tracing::warn!("closed the connection of a client that does not read its replies from the control socket");
            self.clients.remove(&client);
        }
    }
}

/// Returns the current time on both clocks.
pub(crate) fn current_moment() -> Moment {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Moment { at: Instant::now(), wall_ms: config::to_millis(since) }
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

/// Returns environment variables for agents on this host, in addition to those of every invocation. `HA_RSCTMP` is the
/// directory where OCF agents keep their state. It is set if the usual `/run/resource-agents` is not writable, and in a
/// sandbox: there, each node would take the services of the others for second copies.
fn agents_environment(local: &LocalConfig) -> BTreeMap<String, String> {
    let usual = Path::new("/run/resource-agents");
    let writable = std::fs::create_dir_all(usual).is_ok() && nix::unistd::access(usual, AccessFlags::W_OK).is_ok();
    let mut environment = match crate::tools::create_tools(&local.state_directory, &local.control_socket) {
        Ok(environment) => environment,
        Err(error) => {
            tracing::warn!("OCF agents cannot set attributes such as promotion scores: {error}");
            BTreeMap::new()
        }
    };
    if !writable || is_in_sandbox() {
        // A sandbox empties `run` at each boot.
        let run = local.control_socket.with_file_name("run");
        let own = if is_in_sandbox() { &run } else { &local.state_directory }.join("resource-agents");
        match std::fs::create_dir_all(&own) {
            Ok(()) => {
                environment.insert("HA_RSCTMP".to_owned(), own.display().to_string());
            }
            Err(error) => tracing::warn!("cannot create {} for the state of OCF agents: {error}", own.display()),
        }
    }
    // The agent of volumes then only imitates them.
    environment.extend(is_in_sandbox().then(|| (SANDBOX_VARIABLE.to_owned(), local.node.to_string())));
    // A login session of `su` or `runuser -` would take a server out of the control group of its resource. For this
    // class, pam_systemd opens none: from systemd 258 on purpose, and before that because logind does not know it.
    environment.insert("XDG_SESSION_CLASS".to_owned(), "none".to_owned());
    environment.insert("PACELINE_NODE".to_owned(), local.node.to_string());
    environment
}
