//! Keeps systemd from ending a container or a login session at a shutdown before this daemon has stopped it.
//!
//! Engines put a container and its monitor process into scopes, which systemd stops at once. A drop-in for these would
//! need a reload of all units. So a transient unit stands between the scopes and the daemon, and ends with them.

use crate::process::{RunnerOptions, run};
use crate::service::process_identity::ProcessIdentity;
use crate::service::program_directories;
use crate::service::unit::OWN_UNIT;
use nix::sys::signal::Signal;
use resource_agents::{Exit, Invocation};
use std::collections::BTreeSet;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);

/// Timeout for a killed container and its monitor process to exit.
const KILL_WAIT: Duration = Duration::from_secs(3);

/// Returns the main processes of the containers whose monitor process is one of these.
pub(in crate::service) fn find_containers(own: &BTreeSet<i32>) -> Vec<ProcessIdentity> {
    let children = own.iter().flat_map(|pid| ProcessIdentity::children_of(*pid));
    children.filter(|it| !own.contains(&it.pid) && is_container(*it)).collect()
}

/// Returns `true` if a process is in the control group of a container.
pub(in crate::service) fn is_container(process: ProcessIdentity) -> bool {
    identify(&process.read("cgroup")).is_some()
}

/// Returns `true` for control groups below the service manager of a user, who can give them any name.
pub(in crate::service) fn is_of_user(groups: &str) -> bool {
    groups.contains("/user@")
}

/// Returns the engine and the ID of the container with these control groups, for both cgroup managers of the engines.
fn identify(groups: &str) -> Option<(&'static str, &str)> {
    let id_after = |prefix| {
        groups
            .split(prefix)
            .skip(1)
            .filter_map(|it| it.get(..64))
            .find(|it| it.bytes().all(|it| it.is_ascii_hexdigit()))
    };
    let prefixes = [("podman", "/libpod-"), ("docker", "/docker-"), ("docker", "/docker/")];
    prefixes.into_iter().find_map(|(engine, prefix)| Some((engine, id_after(prefix)?)))
}

/// Runs podman or docker, and returns its output if it succeeds.
pub(in crate::service) async fn call_engine(engine: &str, args: &[&str], timeout: Duration) -> Option<String> {
    let args = args.iter().map(|it| (*it).to_owned()).collect();
    let call = Invocation { search: program_directories(), ..Invocation::new(engine, args, timeout) };
    let finished = Box::pin(run(call, &RunnerOptions::default())).await;
    (finished.exit == Exit::Code(0)).then_some(finished.stdout)
}

/// Stops containers through their engine, which would restart those with a restart policy after a signal. They are
/// killed after `time_limit`.
pub(in crate::service) async fn stop_containers(containers: &[ProcessIdentity], time_limit: Duration) {
    let stop = async |process: ProcessIdentity| {
        let (groups, seconds) = (process.read("cgroup"), time_limit.as_secs().to_string());
        // `podman exec` puts a process into a container that may belong to another resource.
        let is_main = process.read("status").lines().any(|it| it.starts_with("NSpid:") && it.ends_with("\t1"));
        let deadline = tokio::time::Instant::now() + time_limit;
        if let Some((engine, id)) = identify(&groups).filter(|_| is_main && !is_of_user(&groups)) {
            call_engine(engine, &["stop", "-t", &seconds, id], time_limit + KILL_WAIT).await;
        }
        // The engine does not know the containers of other users, for example.
        if process.is_alive() {
            process.signal(Signal::SIGTERM);
            let _ = tokio::time::timeout_at(deadline, process.wait_for_end()).await;
        }
    };
    futures_util::future::join_all(containers.iter().copied().map(stop)).await;
    kill_containers(containers).await;
}

/// Kills containers, and gives their monitor processes time to record this. Otherwise podman lists them as running.
async fn kill_containers(containers: &[ProcessIdentity]) {
    let mut ending = Vec::new();
    for main in containers.iter().filter(|it| it.is_alive()) {
        ending.push(*main);
        ending.extend(main.parent().filter(|it| it.pid != 1));
        main.signal(Signal::SIGKILL);
    }
    let ends = futures_util::future::join_all(ending.into_iter().map(ProcessIdentity::wait_for_end));
    // The caller checks the remaining processes.
    let _ = tokio::time::timeout(KILL_WAIT, ends).await;
}

/// Orders the scopes of the container or session with this main process, in the background.
pub(in crate::service) fn order_scopes(main: ProcessIdentity) {
    let is_ordered = std::path::Path::new(&format!("/run/systemd/transient/{}.service", unit_name(main))).exists();
    let Some(scope) = find_scope(main).filter(|_| !is_ordered) else { return };
    let monitor = main.parent().and_then(find_scope).unwrap_or_default();
    let mut args = vec![
        format!("--unit={}", unit_name(main)),
        format!("--description=Stops {scope} after {OWN_UNIT}"),
        format!("--property=BindsTo={scope}"),
        format!("--property=After={scope} {monitor}"),
        format!("--property=Before={OWN_UNIT}"),
    ];
    args.extend(["--no-block", "--collect", "--remain-after-exit", "/bin/true"].map(str::to_owned));
    let call = Invocation { search: program_directories(), ..Invocation::new("systemd-run", args, TIMEOUT) };
    tokio::spawn(async move {
        let finished = run(call, &RunnerOptions::default()).await;
        if finished.exit != Exit::Code(0) {
            tracing::warn!("at a shutdown, systemd may stop {scope} too early: {}", finished.stderr.trim());
        }
    });
}

/// Removes the order when the container has ended. Otherwise runc, which stops the empty scope, would wait for the
/// end of this daemon.
pub(in crate::service) fn release_scopes(main: ProcessIdentity) {
    let args = vec!["stop".to_owned(), "--job-mode=ignore-dependencies".to_owned(), unit_name(main)];
    let call = Invocation { search: program_directories(), ..Invocation::new("systemctl", args, TIMEOUT) };
    tokio::spawn(async move {
        main.wait_for_end().await;
        // Unless the daemon is being stopped, the unit has ended by itself.
        run(call, &RunnerOptions::default()).await;
    });
}

fn unit_name(main: ProcessIdentity) -> String {
    match find_scope(main).filter(|_| !is_container(main)) {
        Some(scope) => format!("paceline-{}", scope.trim_end_matches(".scope")),
        None => format!("paceline-container-{}", main.pid),
    }
}

/// Returns the scope that has this process, unless it has this daemon or systemd.
fn find_scope(process: ProcessIdentity) -> Option<String> {
    let own = std::fs::read_to_string("/proc/self/cgroup").ok()?;
    let groups = process.read("cgroup");
    // Scopes within a service belong to another manager.
    let mut names = groups.lines().flat_map(|line| line.split('/').take_while(|it| !it.ends_with(".service")));
    names.find(|it| it.ends_with(".scope") && *it != "init.scope" && !own.contains(it)).map(str::to_owned)
}
