//! Services that need no agent: systemd units, programs in the foreground, containers and addresses.
//!
//! Each [`ServiceTask`] has one result. If a running service may have changed, the name of its resource is reported at
//! once, and a check then determines its state. Services do not depend on the daemon: when it ends, they continue. Its
//! next incarnation finds programs and containers by their records ([`record`]).

mod address;
pub(crate) mod cgroup;
mod container;
mod escaped;
mod exits;
mod guard;
mod interfaces;
mod neighbours;
mod network_manager;
mod output;
mod package_manager;
mod process_identity;
mod program;
mod record;
mod systemctl;
mod unit;
mod unit_check;
mod unit_name;
mod unit_release;
mod unit_settings;

pub(crate) use container::container_name;
pub use container::docker_wrapper::docker_wrapper;
pub use container::{image_command, lacks_image, program_directories};
pub use escaped::EscapedProcesses;
pub use exits::ExitWatcher;
pub use guard::{has_guard, update_guards};
pub use network_manager::NetworkManager;
pub use process_identity::ProcessIdentity;
pub use unit_check::wrong_units;
pub use unit_name::real_unit_name;

use crate::process::RunnerOptions;
use crate::process::lock;
use config::{Config, ResourceId, Service};
use record::ServiceRecords;
use resource_agents::{
    Exit, FIRST_ERROR, FIRST_READINESS_PAUSE, InvocationResult, MAX_EXTRA_TIME, MAX_READINESS_PAUSE, Outcome,
    ServiceAction, ServiceTask, UnitGuards,
};
use std::collections::BTreeMap;
use std::future::Future;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep};

/// Outcome of a task or state of a service, and the reason, which may be empty.
type Verdict = (Outcome, String);

fn ok() -> Verdict {
    (Outcome::Ok, String::new())
}

/// Settings for all services of this node.
#[derive(Clone, Debug)]
pub struct ServiceOptions {
    /// Directory for the records of running services. It must outlive the daemon, but not a reboot (`/run`).
    pub directory: PathBuf,
    /// Directory for scripts that containers run. Many hosts mount `/run` with `noexec`.
    pub scripts: PathBuf,
    /// Prefix of container names. The name of the resource follows.
    pub prefix: String,
    /// Settings for the processes that this module starts, such as checks and container engines.
    pub runner: RunnerOptions,
}

impl ServiceOptions {
    /// Returns the name of the group with the processes of a resource.
    pub(crate) fn group_mark(&self, resource: impl std::fmt::Display) -> String {
        crate::process::group_mark(self.runner.notes.as_ref().map_or(&self.directory, |it| it.directory()), resource)
    }
}

/// Runs tasks on services. `K` identifies a task and is returned with its result.
pub struct Services<K> {
    shared: Arc<SharedState>,
    done: mpsc::UnboundedSender<(K, InvocationResult)>,
    under_way: Arc<Mutex<BTreeMap<K, oneshot::Sender<()>>>>,
}

impl<K> std::fmt::Debug for Services<K> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Services").field("options", &self.shared.options).finish_non_exhaustive()
    }
}

impl<K: Ord + Clone + Send + 'static> Services<K> {
    /// Creates an instance that sends results to `done`, and resources that may have changed to `changed`.
    #[must_use]
    pub fn new(
        options: ServiceOptions,
        done: mpsc::UnboundedSender<(K, InvocationResult)>,
        changed: mpsc::UnboundedSender<ResourceId>,
    ) -> Services<K> {
        let notes = ServiceRecords::new(options.directory.clone());
        let units = unit::Units::new(changed.clone());
        let addresses = address::Addresses::new(changed.clone(), &options);
        let shared = SharedState {
            options,
            notes,
            changed,
            units,
            addresses,
            watched: Mutex::default(),
            ends: Mutex::default(),
            output_writers: Mutex::default(),
            health_checks: Mutex::default(),
            ports: container::ports::PublishedPorts::default(),
            network_turn: tokio::sync::Mutex::default(),
        };
        Services { shared: Arc::new(shared), done, under_way: Arc::default() }
    }

    /// Returns the settings.
    #[must_use]
    pub fn options(&self) -> ServiceOptions {
        self.shared.options.clone()
    }

    /// Sets the active configuration. Its nodes' addresses are never removed.
    pub fn apply_config(&self, config: &Arc<Config>) {
        self.shared.addresses.apply_config(config);
    }

    /// Sets the guards that starts of units must respect. Returns `true` if they have changed.
    pub fn set_guards(&self, guards: &UnitGuards) -> bool {
        let mut known = lock(&self.shared.units.guards);
        (known.as_ref() != Some(guards)).then(|| *known = Some(guards.clone())).is_some()
    }

    /// Starts a task. Its result follows within its timeout, plus the time to read the output after a failure.
    ///
    /// # Panics
    /// Outside a tokio runtime.
    pub fn start_task(&self, key: K, task: ServiceTask) {
        let (give_up, given_up) = oneshot::channel();
        lock(&self.under_way).insert(key.clone(), give_up);
        let (shared, done, under_way) = (self.shared.clone(), self.done.clone(), self.under_way.clone());
        tokio::spawn(async move {
            let begun = Instant::now();
            let mut exit = tokio::select! {
                // After a delay of this daemon, a task may be complete although its time is up.
                biased;
                verdict = shared.run_task(&task) => shared.to_exit(&task, verdict),
                () = sleep(task.timeout + task.extra_time) => Exit::TimedOut,
                Ok(()) = given_up => Exit::Cancelled,
            };
            tracing::debug!(resource = %task.resource, action = ?task.action, ?exit, "task ended");
            lock(&under_way).remove(&key);
            let elapsed = begun.elapsed();
            let has_failed =
                exit == Exit::TimedOut || matches!(exit, Exit::Reported(it, _) if it.needs_log(task.expect));
            let output = if has_failed { shared.last_output(task, elapsed).await } else { None };
            let output::LastOutput { text: stdout, first_error } = output.unwrap_or_default();
            if let (Exit::Reported(_, why), Some(error)) = (&mut exit, first_error) {
                *why += &format!("{}{FIRST_ERROR}{error}", if why.is_empty() { "" } else { "; " });
            }
            // Sending fails only while the daemon is shutting down.
            let _ = done.send((key, InvocationResult { exit, stdout, stderr: String::new(), elapsed }));
        });
    }

    /// Cancels a task whose result is no longer needed. Its result is [`Exit::Cancelled`].
    pub fn cancel_task(&self, key: &K) {
        if let Some(give_up) = lock(&self.under_way).remove(key) {
            let _ = give_up.send(());
        }
    }

    /// Prepares for the end of this daemon: from now on, stopping a unit does not wait until the daemon has ended.
    pub fn prepare_shutdown(&self) {
        self.shared.units.prepare_shutdown();
    }
}

/// State that all tasks share.
struct SharedState {
    options: ServiceOptions,
    notes: ServiceRecords,
    changed: mpsc::UnboundedSender<ResourceId>,
    units: unit::Units,
    addresses: address::Addresses,
    /// Main processes of services that are being watched for their end.
    watched: Mutex<BTreeMap<ResourceId, ProcessIdentity>>,
    /// Exits of programs that were children of this daemon.
    ends: Mutex<BTreeMap<ResourceId, program::ProgramExit>>,
    /// Processes that store the output of services on a host without a journal.
    output_writers: Mutex<BTreeMap<ResourceId, ProcessIdentity>>,
    /// Health checks of the containers, as their engines have last reported them.
    health_checks: Mutex<BTreeMap<ResourceId, container::health::HealthCheck>>,
    ports: container::ports::PublishedPorts,
    /// Held while the network of containers is created or repaired.
    network_turn: tokio::sync::Mutex<()>,
}

impl SharedState {
    async fn run_task(self: &Arc<SharedState>, task: &ServiceTask) -> Verdict {
        match (&task.service, task.action) {
            (Service::Unit(unit), action) => {
                if task.is_forced {
                    self.units.kill(unit).await;
                }
                // Only a planned stop has extra time.
                let (is_planned, limit) = (!task.extra_time.is_zero(), task.timeout + MAX_EXTRA_TIME);
                tokio::select! {
                    verdict = self.units.run_action(action, &task.resource, unit) => verdict,
                    never = self.units.limit_stop(unit, limit), if is_planned => match never {},
                }
            }
            (Service::Address(address), action) => self.addresses.run_action(action, task, address).await,
            (Service::Container(container), ServiceAction::Start) => self.start_parts(task, container).await,
            (Service::Container(container), ServiceAction::Stop) => self.stop_parts(task, container).await,
            (Service::Container(container), ServiceAction::Check) => self.check_parts(task, container).await,
            (Service::Program(_), ServiceAction::Start) => self.start_until_ready(task).await,
            (Service::Program(_), ServiceAction::Stop) => self.stop_program(task).await,
            (Service::Program(_), ServiceAction::Check) => self.check_process(task).await,
        }
    }

    /// Adds to a verdict whether the address of the service has a link.
    fn to_exit(&self, task: &ServiceTask, (outcome, why): Verdict) -> Exit {
        let is_lost = task.service.address().is_some_and(|it| self.addresses.links.is_lost(&task.resource, it));
        // The monitor of a running address has waited for its link before it reports it as degraded.
        let is_settled = match task.action {
            ServiceAction::Check => {
                matches!(outcome, Outcome::NotRunning | Outcome::Degraded | Outcome::DegradedPromoted)
            }
            action => action == ServiceAction::Stop && outcome == Outcome::Ok,
        };
        if is_lost && is_settled && task.is_searched {
            Exit::WithoutLink(outcome, why)
        } else {
            Exit::Reported(outcome, why)
        }
    }

    /// Checks a program or container.
    async fn check_process(self: &Arc<SharedState>, task: &ServiceTask) -> Verdict {
        match &task.service {
            Service::Program(program) => self.check_program(task, program).await,
            Service::Container(container) => self.check_container(task, container).await,
            Service::Unit(_) | Service::Address(_) => ok(),
        }
    }

    /// Starts a program or container, and repeats its check until it succeeds: dependents need the service.
    async fn start_until_ready(self: &Arc<SharedState>, task: &ServiceTask) -> Verdict {
        // The rest of the timeout is for reporting the reason.
        let deadline = Instant::now() + task.timeout * 19 / 20;
        let started = match &task.service {
            Service::Program(program) => self.start_program(&task.resource, program).await,
            Service::Container(container) => self.start_container(task, container).await,
            Service::Unit(_) | Service::Address(_) => ok(),
        };
        if started.0 != Outcome::Ok {
            return started;
        }
        let (mut pause, mut earlier) = (FIRST_READINESS_PAUSE, None);
        loop {
            let timeout = deadline.saturating_duration_since(Instant::now());
            // If the program ends during the check, only the next one has its exit status.
            let has_ended = lock(&self.ends).contains_key(&task.resource);
            let (outcome, why) = self.check_process(&ServiceTask { timeout, ..task.clone() }).await;
            match outcome {
                Outcome::Ok => return ok(),
                _ if outcome == Outcome::NotRunning || has_ended => {
                    return (Outcome::Error, format!("ended before its check succeeded: {why}"));
                }
                _ if Instant::now() + pause >= deadline => {
                    // The deadline may have cut the last check short.
                    let why = match earlier.filter(|_| outcome == Outcome::TimedOut) {
                        Some(earlier) => format!("{earlier}; the last check timed out after {timeout:.0?}"),
                        None => why,
                    };
                    return (Outcome::TimedOut, format!("not ready within {:.0?}: {why}", task.timeout));
                }
                _ => sleep(pause).await,
            }
            (pause, earlier) = ((pause * 2).min(MAX_READINESS_PAUSE), Some(why));
        }
    }

    /// Reports when this process ends. Repeated calls for the same process have no effect.
    fn watch_process(self: &Arc<SharedState>, resource: &ResourceId, main: ProcessIdentity) {
        if lock(&self.watched).insert(resource.clone(), main) == Some(main) {
            return;
        }
        let (shared, resource) = (self.clone(), resource.clone());
        tokio::spawn(async move {
            main.wait_for_end().await;
            shared.report_process_end(&resource, Some(main));
        });
    }

    fn report_process_end(&self, resource: &ResourceId, main: Option<ProcessIdentity>) {
        let mut watched = lock(&self.watched);
        if watched.get(resource) == main.as_ref() {
            watched.remove(resource);
        }
        drop(watched);
        // Sending fails only while the daemon is shutting down.
        let _ = self.changed.send(resource.clone());
    }

    /// Runs blocking work on a thread of its own. Looking up a user, for example, may require the network.
    fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> impl Future<Output = T> {
        let working = tokio::task::spawn_blocking(work);
        async move { working.await.expect("a panic ends the daemon") }
    }
}
