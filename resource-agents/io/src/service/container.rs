//! Containers of podman and docker, managed with their command-line programs. These may list a container as running for
//! ever if its monitor process was killed. So its main process is checked and watched directly.

mod agent;
pub(super) mod docker_wrapper;
mod flows;
pub(super) mod health;
mod network;
mod parts;
pub(super) mod ports;
pub(super) mod scope;
mod secret;
pub(super) mod volume;

use super::cgroup::is_frozen;
use super::process_identity::ProcessIdentity;
use super::record::ServiceRecord;
use super::{SharedState, Verdict, ok};
use crate::process::run;
use crate::program::{Context, start_program};
use config::{Container, Engine, Mount, ResourceId};
use futures_util::future::OptionFuture;
use nix::sys::signal::Signal;
use resource_agents::{
    Exit, Invocation, InvocationResult, Outcome, ServiceAction, ServiceTask, StartError, reason_of, redact,
    run_arguments, scratch_volumes,
};
use scope::{order_scopes, release_scopes};
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// Messages of the engines for a container that does not exist.
const ABSENT_MESSAGES: [&str; 3] = ["no such container", "no container with", "no such object"];

/// Timeout for the processes of a removed container to exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(3);

/// Maximum number of attempts to remove a container. If its monitor process was killed, podman waits for a message from
/// it and fails the first time, but succeeds the second time.
const MAX_REMOVALS: u32 = 3;

/// Time that the monitor process of a removed container has to clean up.
const CLEANUP_TIME: Duration = Duration::from_secs(5);

/// Returns the directories in which programs are searched.
pub fn program_directories() -> Vec<PathBuf> {
    crate::program::DEFAULT_PATH.split(':').map(PathBuf::from).collect()
}

/// Returns the command that gets the missing image of a container.
#[must_use]
pub fn image_command(container: &Container) -> String {
    let (engine, image) = (container.engine.as_str(), &container.image);
    // No registry has these images.
    match image.starts_with("localhost/") {
        true => {
            format!("ssh NODE {engine} save {image} >image.tar && {engine} load -i image.tar, where NODE has the image")
        }
        false => format!("{engine} pull {image}"),
    }
}

/// State of a container as reported by its engine.
pub(super) struct ContainerState {
    main: Option<ProcessIdentity>,
    exit_status: i32,
}

/// Returns the name of the container of a resource.
pub(crate) fn container_name(prefix: &str, resource: &ResourceId) -> String {
    // A colon precedes the number of an instance, but is not allowed in the name of a container.
    format!("{prefix}{}", resource.as_str().replace(':', "."))
}

/// Returns `true` if a container writes to the journal. Other logs are deleted with the container at each stop.
pub(super) fn logs_to_journal(container: &Container) -> bool {
    !resource_agents::has_own_log_driver(container) && crate::journal::exists()
}

impl SharedState {
    /// Runs a command of the container engine.
    pub(super) async fn run_engine(
        &self,
        container: &Container,
        env: &BTreeMap<String, String>,
        args: Vec<String>,
        limit: Duration,
    ) -> InvocationResult {
        let engine = Invocation::new(container.engine.as_str(), args, limit);
        run(Invocation { search: program_directories(), env: env.clone(), ..engine }, &self.options.runner).await
    }

    pub(super) fn container_name(&self, resource: &ResourceId) -> String {
        container_name(&self.options.prefix, resource)
    }

    pub(super) async fn start_container(self: &Arc<SharedState>, task: &ServiceTask, container: &Container) -> Verdict {
        let resource = &task.resource;
        let name = self.container_name(resource);
        match self.find_main(task, container).await {
            Ok(_) => return ok(),
            Err(unable @ (Outcome::NotInstalled, _)) => return unable,
            Err(_) => {}
        }
        // After a power failure or an interrupted start, the name is still in use.
        let (removal, kept) = tokio::join!(
            self.remove_container(task, container, 0),
            self.keep_volumes(resource, container, task.timeout / 4)
        );
        let mut options = match removal.and(kept.map_err(|why| (Outcome::Error, why))) {
            Ok(options) => options,
            Err(verdict) => return verdict,
        };
        if let Err(why) = self.create_directories(resource, container, task.timeout / 2).await {
            return (Outcome::Error, why);
        }
        let owned = container.clone();
        if let Err(why) = Self::run_blocking(move || check_sources(&owned)).await {
            return (Outcome::Error, why);
        }
        match self.prepare_network(container, task.timeout).await {
            Ok(network) => options.extend(network),
            Err(verdict) => return verdict,
        }
        if container.agent.is_some() {
            match self.prepare_agent(resource) {
                Ok(mounts) => options.extend(mounts),
                Err(error) => return (Outcome::Error, format!("cannot write the files for the agent: {error}")),
            }
        }
        let engine_env = match self.pass_variables(resource, container, &mut options, task.timeout / 4).await {
            Ok(env) => env,
            Err(why) => return (Outcome::Error, why),
        };
        let args = run_arguments(resource, &name, container, logs_to_journal(container), options);
        // Without a record, the container counts as stopped even if its engine fails.
        if let Err(error) = self.notes.write(resource, &ServiceRecord { main: None, group: None }) {
            return (Outcome::Error, format!("cannot record that {resource} is running: {error}"));
        }
        let has_secrets = args.iter().any(|it| it.starts_with("--secret=paceline-"));
        let finished = self.run_engine(container, &engine_env, args, task.timeout).await;
        if finished.exit != Exit::Code(0) {
            return self.engine_error(container, &finished);
        }
        let deletion =
            OptionFuture::from(has_secrets.then(|| self.delete_specification(resource, container, task.timeout)));
        let (state, ..) =
            tokio::join!(self.inspect(task, container, task.timeout), deletion, flows::forget_flows(container));
        if !crate::journal::exists() && !resource_agents::has_own_log_driver(container) {
            let main = state.as_ref().ok().and_then(|it| it.as_ref()?.main);
            tokio::spawn(self.clone().copy_output(resource.clone(), container.engine, main));
        }
        match state {
            Ok(Some(ContainerState { main: Some(main), .. })) => {
                let note = ServiceRecord { main: Some(main), group: None };
                if let Err(error) = self.notes.write(resource, &note) {
                    return (Outcome::Error, format!("cannot record that {resource} is running: {error}"));
                }
                order_scopes(main);
                self.watch_process(resource, main);
                ok()
            }
            Ok(Some(ended)) => (Outcome::Error, format!("container exited immediately (status {})", ended.exit_status)),
            Ok(None) => (Outcome::Error, format!("the container {name} disappeared after its start")),
            Err(verdict) => verdict,
        }
    }

    /// Stores the output of a container until its main process has ended. The engine deletes its log with it.
    async fn copy_output(self: Arc<Self>, resource: ResourceId, engine: Engine, main: Option<ProcessIdentity>) {
        let args = ["logs", "--follow", &self.container_name(&resource)].map(str::to_owned).to_vec();
        let logs =
            Invocation { search: program_directories(), ..Invocation::new(engine.as_str(), args, Duration::MAX) };
        let context = Context { env: self.options.runner.env.clone(), group: None };
        let started = Self::run_blocking(move || start_program(&logs, &context, Some(self.open_output(&resource))));
        let Ok(mut child) = started.await else { return };
        if let Some(main) = main {
            main.wait_for_end().await;
        }
        // podman may miss the end of a container that is removed at once.
        if timeout(EXIT_TIMEOUT, child.wait()).await.is_err() {
            let _ = child.kill().await;
        }
    }

    pub(super) async fn stop_container(&self, task: &ServiceTask, container: &Container) -> Verdict {
        let (has_record, known) = match self.notes.read(&task.resource) {
            Ok(note) => (note.is_some(), note.and_then(|note| note.main)),
            Err(verdict) => return verdict,
        };
        known.into_iter().for_each(release_scopes);
        let running = known.filter(|it| it.is_alive());
        running.into_iter().for_each(|it| it.signal(Signal::SIGCONT));
        // A program that ignores SIGTERM would use all of this time.
        let extra_time = match running.filter(|_| !task.extra_time.is_zero()) {
            Some(main) if !main.is_deaf_to_sigterm().await => task.extra_time,
            _ => Duration::ZERO,
        };
        let grace = task.timeout / 2 + extra_time;
        let time_limit = grace.as_secs().max(1);
        let (main, removal_grace) = match known {
            // The main process has ended, and a query to the engine would prolong the downtime. If an operator has
            // started the container again manually, its removal stops it.
            Some(main) if !main.is_alive() => (None, time_limit),
            known => match self.inspect(task, container, task.timeout / 4).await {
                Ok(None) => (known, 0),
                Ok(Some(found)) => (found.main.or(known), 0),
                Err((outcome, _)) if known.is_none() && outcome == Outcome::NotInstalled => (None, 0),
                Err((_, why)) if known.is_none() => return (ServiceAction::Stop.without_engine(has_record), why),
                Err(verdict) => match known.filter(|_| !shares_processes(container)) {
                    Some(main) => return self.stop_without_engine(task, main, grace, &verdict.1).await,
                    None => return verdict,
                },
            },
        };
        if main.is_some_and(ProcessIdentity::is_alive) {
            let args =
                vec!["stop".to_owned(), "-t".to_owned(), time_limit.to_string(), self.container_name(&task.resource)];
            // The result does not matter: the container is removed below, and the end of its main process is checked.
            let no_env = BTreeMap::new();
            tokio::select! {
                _ = self.run_engine(container, &no_env, args, grace + task.timeout / 4) => {}
                never = kill_if_deaf(main.filter(|_| !extra_time.is_zero()), task.timeout / 2) => match never {},
            }
        }
        if let Err(verdict) = self.remove_container(task, container, removal_grace).await {
            // The check that follows a failed stop uses this record.
            if let Ok(Some(ContainerState { main: main @ Some(_), .. })) =
                self.inspect(task, container, task.timeout).await
                && let Err(error) = self.notes.write(&task.resource, &ServiceRecord { main, group: None })
            {
                tracing::warn!(%error, "cannot record that {} is running", task.resource);
            }
            return verdict;
        }
        if let Some(main) = main
            && timeout(EXIT_TIMEOUT, main.wait_for_end()).await.is_err()
        {
            return (Outcome::Error, format!("main process {} still runs after the container was removed", main.pid));
        }
        self.notes.delete(&task.resource);
        self.delete_secret_files(&task.resource);
        ok()
    }

    /// Ends the main process of a container, and with it all others, because the engine does not respond. The next
    /// start removes the container.
    async fn stop_without_engine(
        &self,
        task: &ServiceTask,
        main: ProcessIdentity,
        grace: Duration,
        why: &str,
    ) -> Verdict {
        tracing::warn!("{} is stopped by its main process {}: {why}", task.resource, main.pid);
        for (signal, time_limit) in [(Signal::SIGTERM, grace), (Signal::SIGKILL, EXIT_TIMEOUT)] {
            main.signal(signal);
            if timeout(time_limit, main.wait_for_end()).await.is_ok() {
                self.notes.delete(&task.resource);
                self.delete_secret_files(&task.resource);
                return ok();
            }
        }
        (Outcome::Error, format!("cannot kill main process {}; it may hang in the kernel", main.pid))
    }

    /// Returns the main process of a running container, and watches it.
    pub(super) async fn find_main(
        self: &Arc<SharedState>,
        task: &ServiceTask,
        container: &Container,
    ) -> Result<ProcessIdentity, Verdict> {
        let resource = &task.resource;
        let record = self.notes.read(resource)?;
        let ended = |main: ProcessIdentity| (Outcome::NotRunning, format!("main process {} has ended", main.pid));
        let main = match record.as_ref().and_then(|note| note.main) {
            Some(main) if main.is_alive() => main,
            // An operator may have started the container again.
            Some(main) if task.is_probe || task.is_unmanaged => {
                let explain = |it: Verdict| if it.0 == Outcome::NotInstalled { it } else { ended(main) };
                self.ask_engine(task, container).await.map_err(explain)?
            }
            // A query to the engine would take a tenth of a second and is not needed.
            Some(main) => return Err(ended(main)),
            None => self.ask_engine(task, container).await.map_err(|(outcome, why)| match outcome {
                Outcome::Error => (task.action.without_engine(record.is_some()), why),
                _ => (outcome, why),
            })?,
        };
        self.watch_process(resource, main);
        let paused = is_frozen(main.pid).then(|| "the container is paused".to_owned());
        paused.or(main.describe_suspension().await).map_or(Ok(main), |why| Err((Outcome::Error, why)))
    }

    /// Returns the main process of a container that its engine reports as running, and records it.
    async fn ask_engine(&self, task: &ServiceTask, container: &Container) -> Result<ProcessIdentity, Verdict> {
        // An engine that hangs must not use up the time of the task.
        let began = Instant::now();
        let time_left = || (task.timeout * 9 / 10).saturating_sub(began.elapsed());
        let Some(ContainerState { main: Some(main), .. }) = self.inspect(task, container, time_left()).await? else {
            // The container has exited, was never started, or is reported as running without a process.
            return Err(self.check_image(container, time_left()).await);
        };
        if let Err(error) = self.notes.write(&task.resource, &ServiceRecord { main: Some(main), group: None }) {
            tracing::warn!(%error, "cannot record that {} is running", task.resource);
        }
        order_scopes(main);
        Ok(main)
    }

    /// Returns "not running" for a container whose image exists, otherwise the error that prevents its start.
    async fn check_image(&self, container: &Container, limit: Duration) -> Verdict {
        let args = ["image", "inspect", "--format=x", &container.image].map(str::to_owned).to_vec();
        let finished = self.run_engine(container, &BTreeMap::new(), args, limit).await;
        match finished.exit {
            Exit::Code(0) => (Outcome::NotRunning, String::new()),
            _ => self.engine_error(container, &finished),
        }
    }

    /// Removes the container. Podman first gives its processes `grace` seconds to end by themselves.
    async fn remove_container(&self, task: &ServiceTask, container: &Container, grace: u64) -> Result<(), Verdict> {
        let mut args = vec!["rm".to_owned(), "--force".to_owned()];
        if container.engine == Engine::Podman {
            args.push(format!("--time={grace}"));
        }
        let name = self.container_name(&task.resource);
        args.push(name.clone());
        let mut tries = MAX_REMOVALS;
        loop {
            let finished = self.run_engine(container, &BTreeMap::new(), args.clone(), task.timeout * 3 / 4).await;
            if finished.exit == Exit::Code(0) || is_absent(&finished) {
                kill_monitors(&name);
                let scratch = Vec::from_iter(scratch_volumes(&name, container).map(|(name, _)| name));
                if !scratch.is_empty() {
                    let args = ["volume", "rm", "--force"].map(str::to_owned).into_iter().chain(scratch).collect();
                    // If this fails, the next start tries again.
                    self.run_engine(container, &BTreeMap::new(), args, task.timeout / 8).await;
                }
                return Ok(());
            }
            tries -= 1;
            if tries == 0 || matches!(finished.exit, Exit::NotStarted(_)) {
                return Err(self.engine_error(container, &finished));
            }
        }
    }

    /// Returns the state of the container; `None` if it does not exist.
    pub(super) async fn inspect(
        &self,
        task: &ServiceTask,
        container: &Container,
        limit: Duration,
    ) -> Result<Option<ContainerState>, Verdict> {
        const FORMAT: &str = "--format={{.State.Pid}} {{.State.ExitCode}} {{json .Config.Healthcheck}}";
        let shell = if container.engine == Engine::Docker { "\n{{json .Config.Shell}}" } else { "" };
        let args = ["container", "inspect", &format!("{FORMAT}{shell}"), &self.container_name(&task.resource)]
            .map(str::to_owned)
            .to_vec();
        let finished = self.run_engine(container, &BTreeMap::new(), args, limit).await;
        if is_absent(&finished) {
            return Ok(None);
        }
        let words: Vec<&str> = finished.stdout.splitn(3, ' ').collect();
        match (&finished.exit, words.as_slice()) {
            (Exit::Code(0), [pid, exit_status, health_check]) => {
                let pid = pid.parse::<i32>().ok().filter(|pid| *pid > 0);
                let (main, exit_status) =
                    (pid.and_then(ProcessIdentity::find), exit_status.parse().unwrap_or_default());
                self.record_health_check(&task.resource, main, health_check);
                Ok(Some(ContainerState { main, exit_status }))
            }
            _ => Err(self.engine_error(container, &finished)),
        }
    }

    /// Returns the outcome for an error of the engine. Its exit status is ambiguous, so the message is examined.
    pub(super) fn engine_error(&self, container: &Container, finished: &InvocationResult) -> Verdict {
        let engine = container.engine.as_str();
        let text = reason_of(&redact(&finished.stderr, &container.env));
        let text = text.unwrap_or_else(|| finished.exit.to_string());
        if matches!(finished.exit, Exit::NotStarted(StartError::Missing(_))) {
            return (Outcome::NotInstalled, format!("{engine} is not installed on this node"));
        }
        if lacks_image(finished) {
            let (image, command) = (&container.image, image_command(container));
            let why = format!("the image {image} is not on this node; get it with: {command}");
            return (Outcome::NotInstalled, why);
        }
        (Outcome::Error, format!("{engine}: {text}"))
    }
}

/// Checks that a container would not start on an empty directory: docker creates a missing one, and the mount point of
/// a file system in `/etc/fstab` exists without it. That of a replica is created, but not its parent.
fn check_sources(container: &Container) -> Result<(), String> {
    let mount_points = |table: &str| {
        let text = fs::read_to_string(table).unwrap_or_default();
        let lines = text.lines().filter(|it| !it.trim_start().starts_with('#'));
        Vec::from_iter(
            lines.filter_map(|it| it.split_whitespace().nth(1)).map(|it| PathBuf::from(it.replace("\\040", " "))),
        )
    };
    let (expected, mounted) = (mount_points("/etc/fstab"), mount_points("/proc/self/mounts"));
    for path in container.mounts.iter().filter_map(|it| Mount::parse(it).source).filter(|it| it.starts_with('/')) {
        let is_absent = |it: &&PathBuf| !mounted.contains(&it.canonicalize().unwrap_or(it.to_path_buf()));
        if let Some(absent) = expected.iter().filter(|it| Path::new(path).starts_with(it)).find(is_absent) {
            return Err(format!("cannot use {path}: {} from /etc/fstab is not mounted on this node", absent.display()));
        } else if !(Path::new(path).exists() || container.is_replicated && fs::create_dir(path).is_ok()) {
            return Err(format!("cannot use {path}: it does not exist on this node"));
        }
    }
    Ok(())
}

/// Returns `true` if processes of the container can outlive its main process.
fn shares_processes(container: &Container) -> bool {
    container.options.iter().any(|option| option.starts_with("--pid=") || option == "--pid")
}

/// Kills monitor processes that podman has left behind. After an interrupted start, podman forgets the container, but
/// its monitor process waits for ever. Monitor processes that end by themselves within [`CLEANUP_TIME`] are spared.
fn kill_monitors(name: &str) {
    let monitors: Vec<ProcessIdentity> = ProcessIdentity::all().filter(|it| is_monitor_of(*it, name)).collect();
    if monitors.is_empty() {
        return;
    }
    tokio::spawn(async move {
        sleep(CLEANUP_TIME).await;
        for monitor in monitors.into_iter().filter(|monitor| monitor.is_alive()) {
            let children = ProcessIdentity::all().filter(|process| process.parent() == Some(monitor));
            children.chain([monitor]).for_each(|it| it.signal(Signal::SIGKILL));
        }
    });
}

/// Returns `true` if a process is the monitor process of the container with this name.
fn is_monitor_of(process: ProcessIdentity, name: &str) -> bool {
    process.executes("conmon") && process.has_own_user() && process.read("cmdline").contains(&format!("\0-n\0{name}\0"))
}

/// Returns `true` if a command of an engine has failed because its image is missing.
#[must_use]
pub fn lacks_image(finished: &InvocationResult) -> bool {
    let words = finished.stderr.to_lowercase();
    ["image not known", "no such image", "unable to find image"].iter().any(|it| words.contains(it))
}

fn is_absent(finished: &InvocationResult) -> bool {
    let words = finished.stderr.to_lowercase();
    finished.exit != Exit::Code(0) && ABSENT_MESSAGES.iter().any(|absent| words.contains(absent))
}

/// Kills the main process of a container if it has no handler for SIGTERM after this time. Node.js removes its handler
/// and sends the signal again, which process 1 ignores.
async fn kill_if_deaf(main: Option<ProcessIdentity>, after: Duration) -> Infallible {
    sleep(after).await;
    if let Some(main) = main
        && main.is_deaf_to_sigterm().await
        && main.is_alive()
    {
        main.signal(Signal::SIGKILL);
    }
    std::future::pending().await
}
