//! Health of a running container: its `check`, or the health check of its image or engine options.
//!
//! The cluster runs the command of that health check itself. Docker would report the first result only after the
//! interval, and podman has none without systemd.

use crate::process::{lock, run};
use crate::program::resolve_own_program;
use crate::service::process_identity::ProcessIdentity;
use crate::service::{SharedState, Verdict, ok, program_directories};
use config::{Container, ResourceId};
use nix::unistd::Uid;
use resource_agents::{Invocation, Outcome, ServiceTask, check_verdict};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Number of failures in a row after which the engines regard a container as unhealthy, unless it sets another one.
const DEFAULT_RETRIES: u32 = 3;

/// Health check of a container, in the format of the engines.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(in crate::service) struct HealthCheck {
    /// `CMD` and a program with its arguments, `CMD-SHELL` and a command line, or `NONE`.
    test: Vec<String>,
    retries: u32,
    /// `SHELL` of the image, which Docker uses for a command line.
    #[serde(skip)]
    shell: Option<Vec<String>>,
    /// Main process of the container that has this check.
    #[serde(skip)]
    main: Option<ProcessIdentity>,
    #[serde(skip)]
    failures: u32,
}

impl SharedState {
    pub(in crate::service) async fn check_container(
        self: &Arc<SharedState>,
        task: &ServiceTask,
        container: &Container,
    ) -> Verdict {
        let main = match self.find_main(task, container).await {
            Ok(main) => main,
            Err(verdict) => return verdict,
        };
        match &container.check {
            Some(check) if let Some(url) = Invocation::check_url(check, task.timeout) => {
                check_verdict(&run(in_network_of(main, url), &self.options.runner).await, &BTreeMap::new())
            }
            Some(check) => self.run_inside(task, container, serde_json::from_str(check).unwrap_or(shell(check))).await,
            // The agent starts the service later, and knows its health.
            None if container.agent.is_some() => ok(),
            None => self.run_health_check(task, container, main).await,
        }
    }

    /// Remembers the health check that the engine has reported for a container, as JSON, and then its shell.
    pub(in crate::service) fn record_health_check(
        &self,
        resource: &ResourceId,
        main: Option<ProcessIdentity>,
        json: &str,
    ) {
        let (check, shell) = json.split_once('\n').unwrap_or((json, ""));
        let shell = serde_json::from_str(shell).unwrap_or_default();
        let check = HealthCheck { main, shell, ..serde_json::from_str(check).unwrap_or_default() };
        lock(&self.health_checks).insert(resource.clone(), check);
    }

    /// Runs the health check that the engine knows, if there is one. The container is degraded until it has failed as
    /// often as the check allows.
    async fn run_health_check(&self, task: &ServiceTask, container: &Container, main: ProcessIdentity) -> Verdict {
        // A check that hangs must end in time to be counted.
        let task = &ServiceTask { timeout: task.timeout * 9 / 10, ..task.clone() };
        let known = || lock(&self.health_checks).get(&task.resource).filter(|it| it.main == Some(main)).cloned();
        if known().is_none() {
            // The daemon has restarted. An engine that hangs is no reason to restart its containers.
            let _ = self.inspect(task, container, task.timeout / 4).await;
        }
        let check = known().unwrap_or_default();
        let command = match &check.test[..] {
            [kind, words @ ..] if kind == "CMD" => words.to_vec(),
            [kind, words @ ..] if kind == "CMD-SHELL" => match check.shell.clone() {
                Some(own) => own.into_iter().chain([words.join(" ")]).collect(),
                None => shell(&words.join(" ")),
            },
            _ => return ok(),
        };
        let (outcome, why) = self.run_inside(task, container, command).await;
        let failures = if outcome == Outcome::Ok { 0 } else { check.failures + 1 };
        let is_tolerated = (1..if check.retries == 0 { DEFAULT_RETRIES } else { check.retries }).contains(&failures);
        lock(&self.health_checks).insert(task.resource.clone(), HealthCheck { failures, ..check });
        (if is_tolerated { Outcome::Degraded } else { outcome }, why)
    }

    async fn run_inside(&self, task: &ServiceTask, container: &Container, command: Vec<String>) -> Verdict {
        let args = ["exec".to_owned(), self.container_name(&task.resource)].into_iter().chain(command).collect();
        check_verdict(&self.run_engine(container, &BTreeMap::new(), args, task.timeout).await, &BTreeMap::new())
    }
}

fn shell(line: &str) -> Vec<String> {
    ["/bin/sh", "-c", line].map(str::to_owned).to_vec()
}

/// Returns an invocation that runs a program of this node in the network of a container. The container controls the
/// replies, so root runs it as `nobody`. For other users, the network belongs to the user namespace of the container.
fn in_network_of(main: ProcessIdentity, inner: Invocation) -> Invocation {
    let user =
        if Uid::effective().is_root() { "--setuid=65534 --setgid=65534" } else { "--user --preserve-credentials" };
    let mut args = Vec::from_iter(format!("--target={} --net {user}", main.pid).split(' ').map(str::to_owned));
    args.extend([resolve_own_program(&inner).display().to_string()].into_iter().chain(inner.args));
    Invocation { program: "nsenter".into(), search: program_directories(), args, ..inner }
}
