//! Keeps systemd from ending a container or a login session at a shutdown before this daemon has stopped it.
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
    let children = own.iter().flat_map(|pid| ProcessIdentity::children_of(*pid));
    children.filter(|it| !own.contains(&it.pid) && is_container(*it)).collect()
}

/// Returns `true` if a process is in the control group of a container, with either cgroup manager of the engines.
pub(super) fn is_container(process: ProcessIdentity) -> bool {
    let is_engine = |it: &str| it == "docker" || it.starts_with("docker-") || it.starts_with("libpod-");
    process.read("cgroup").split('/').any(|it| is_engine(it) && !it.starts_with("libpod-conmon-"))
}

/// Returns the main processes of the docker containers that an invocation has started by name. They are no
/// descendants of it, but of docker's daemon.
pub(super) async fn find_docker_containers(names: Vec<String>, options: &RunnerOptions) -> Vec<ProcessIdentity> {
    if names.is_empty() {
        return Vec::new();
    }
    let args = ["container", "inspect", "--format={{.State.Pid}}", "--"].map(str::to_owned).into_iter().chain(names);
    let call = Invocation { search: program_directories(), ..Invocation::new("docker", args.collect(), KILL_WAIT) };
    let pids = Box::pin(run(call, options)).await.stdout;
    pids.lines().filter_map(|pid| ProcessIdentity::find(pid.parse().ok()?)).filter(|it| is_container(*it)).collect()
}

/// Returns the names of the containers that the agent `docker`, or `docker run` and `docker start` in a command, start.
pub(super) fn docker_names(start: &Invocation) -> Vec<String> {
    if start.program.ends_with("docker") {
        let name = start.env.get("OCF_RESKEY_name").or_else(|| start.env.get("OCF_RESOURCE_INSTANCE"));
        return name.cloned().into_iter().collect();
    }
    let name = |command: &str| {
        let words = command.split([' ', '=', '"', '\'']).filter(|it| !it.is_empty());
        let mut words = words.skip_while(|it| it.rsplit('/').next() != Some("docker")).skip(1);
        match words.find(|it| *it != "container")? {
            "run" => words.skip_while(|it| *it != "--name").nth(1).map(str::to_owned),
            "start" => words.find(|it| !it.starts_with('-')).map(str::to_owned),
            _ => None,
        }
    };
    start.args.iter().flat_map(|line| line.split([';', '&', '|', '\n'])).filter_map(name).collect()
}

/// Kills containers, and gives their monitor processes time to record this. Otherwise podman lists them as running.
pub(super) async fn kill_containers(containers: &[ProcessIdentity]) {
    let mut ending = Vec::new();
    for main in containers.iter().filter(|it| it.is_alive()) {
        ending.push(*main);
        ending.extend(main.parent().filter(|it| it.pid != 1));
        // It may have ended in the meantime.
        let _ = kill(Pid::from_raw(main.pid), Signal::SIGKILL);
    }
    let ends = futures_util::future::join_all(ending.into_iter().map(ProcessIdentity::wait_for_end));
    // The caller checks the remaining processes.
    let _ = tokio::time::timeout(KILL_WAIT, ends).await;
}

/// Orders the scopes of the container or session with this main process, in the background.
pub(super) fn order_scopes(main: ProcessIdentity) {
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

/// Returns the scope that has this process, unless it has this daemon or systemd.
fn find_scope(process: ProcessIdentity) -> Option<String> {
    let own = std::fs::read_to_string("/proc/self/cgroup").ok()?;
    let groups = process.read("cgroup");
    // Scopes within a service belong to another manager.
    let mut names = groups.lines().flat_map(|line| line.split('/').take_while(|it| !it.ends_with(".service")));
    names.find(|it| it.ends_with(".scope") && *it != "init.scope" && !own.contains(it)).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_containers_that_a_command_starts_are_named() {
        let line = "docker exec db ping --name db && /usr/bin/docker run -d --link db --name='a' i; docker start b";
        assert_eq!(docker_names(&Invocation::shell(line, TIMEOUT)), ["a", "b"]);
    }
}
