//! Keeps systemd from ending a container at a shutdown before this daemon has stopped it.
//!
//! Engines put a container and its monitor process into scopes, which systemd stops at once. A drop-in for these would
//! need a reload of all units. So a transient unit stands between the scopes and the daemon, and ends with them.

use super::process_identity::ProcessIdentity;
use super::program_directories;
use super::unit::OWN_UNIT;
use crate::process::{RunnerOptions, run};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use resource_agents::{Exit, Invocation};
use std::collections::BTreeSet;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);

/// Timeout for a killed container and its monitor process to exit.
const KILL_WAIT: Duration = Duration::from_secs(3);

/// Returns the main processes of the containers whose monitor process is one of these.
pub(super) fn find_containers(own: &BTreeSet<i32>) -> Vec<ProcessIdentity> {
    let read = |pid| std::fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).ok();
    let lists: Vec<String> = own.iter().filter_map(read).collect();
    let children = lists.iter().flat_map(|list| list.split_whitespace()).filter_map(|pid| pid.parse().ok());
    children.filter(|pid| !own.contains(pid) && find_scope(*pid).is_some()).filter_map(ProcessIdentity::find).collect()
}

/// Kills containers, and gives their monitor processes time to record this. Otherwise podman lists them as running.
pub(super) async fn kill_containers(containers: &[ProcessIdentity]) {
    let mut ending = Vec::new();
    for main in containers.iter().filter(|it| it.is_alive()) {
        ending.push(*main);
        ending.extend(main.parent().filter(|pid| *pid != 1).and_then(ProcessIdentity::find));
        // It may have ended in the meantime.
        let _ = kill(Pid::from_raw(main.pid), Signal::SIGKILL);
    }
    let ends = futures_util::future::join_all(ending.into_iter().map(ProcessIdentity::wait_for_end));
    // The caller checks the remaining processes.
    let _ = tokio::time::timeout(KILL_WAIT, ends).await;
}

/// Orders the scopes of the container with this main process, in the background.
pub(super) fn order_scopes(main: ProcessIdentity) {
    let is_ordered = std::path::Path::new(&format!("/run/systemd/transient/{}.service", unit_name(main))).exists();
    let Some(scope) = find_scope(main.pid).filter(|_| !is_ordered) else { return };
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
pub(super) fn release_scopes(main: ProcessIdentity) {
    let args = vec!["stop".to_owned(), "--job-mode=ignore-dependencies".to_owned(), unit_name(main)];
    let call = Invocation { search: program_directories(), ..Invocation::new("systemctl", args, TIMEOUT) };
    tokio::spawn(async move {
        main.wait_for_end().await;
        // Unless the daemon is being stopped, the unit has ended by itself.
        run(call, &RunnerOptions::default()).await;
    });
}

fn unit_name(main: ProcessIdentity) -> String {
    format!("paceline-container-{}", main.pid)
}

/// Returns the scope of a container engine that has this process.
fn find_scope(pid: i32) -> Option<String> {
    let groups = std::fs::read_to_string(format!("/proc/{pid}/cgroup")).ok()?;
    let is_scope = |it: &&str| it.ends_with(".scope") && (it.starts_with("libpod-") || it.starts_with("docker-"));
    groups.split(['/', '\n']).find(is_scope).map(str::to_owned)
}
