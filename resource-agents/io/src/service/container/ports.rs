//! Keeps the published ports of containers working. The engines forward them with rules in the firewall of the host,
//! which a reload of that firewall deletes. Podman can restore its rules; Docker only writes them when it starts.

use super::flows::forget_flows;
use crate::process::{lock, run};
use crate::service::process_identity::ProcessIdentity;
use crate::service::{SharedState, Verdict, ok};
use config::{Container, Engine, ResourceId};
use resource_agents::{Exit, Invocation, OUTPUT_LIMIT, Outcome, ServiceTask};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// Script that prints the rules which forward ports, and Docker's chain. `nft` does not show the targets of all rules
/// that `iptables` has written, and a host may lack either program.
const LIST_RULES: &str = r#"for list in 'iptables-save -t nat' 'nft --terse list ruleset'; do
    rules=$($list) || [ $? = 127 ] || exit
    printf '%s\n' "$rules" | grep -o -e 'to-destination [^ ]*' -e 'dnat .*' -e '^:DOCKER '
done; exit 0"#;

/// Text of Docker's chain in that list.
const DOCKER_CHAIN: &str = ":DOCKER ";

/// Timeout for the script.
const LISTING_TIMEOUT: Duration = Duration::from_secs(4);

/// Time for which the monitors of all containers share one listing.
const LISTING_AGE: Duration = Duration::from_secs(2);

/// Option of `inspect` that prints the addresses of a container, each as the start of the target of a rule.
const TARGETS_FORMAT: &str =
    "--format={{range .NetworkSettings.Networks}}{{if .IPAddress}} {{.IPAddress}}:\n{{end}}{{end}}";

/// Rules of the running containers.
#[derive(Default)]
pub(in crate::service) struct PublishedPorts {
    /// Main process of each container, and the targets of its rules. A container that needs no rules has none.
    targets: Mutex<BTreeMap<ResourceId, (ProcessIdentity, Vec<String>)>>,
    /// Last listing of the rules, and its time.
    listing: tokio::sync::Mutex<Option<(Instant, String)>>,
}

impl SharedState {
    /// Checks that the ports of a running container are forwarded, and restores them if that is possible.
    pub(super) async fn check_ports(self: &Arc<SharedState>, task: &ServiceTask, container: &Container) -> Verdict {
        let main = lock(&self.watched).get(&task.resource).copied();
        let Some(main) = main.filter(|_| !container.ports.is_empty() && nix::unistd::geteuid().is_root()) else {
            return ok();
        };
        let (name, env) = (self.container_name(&task.resource), BTreeMap::new());
        let call = |words: &[&str]| {
            let args = words.iter().map(|it| (*it).to_owned()).chain([name.clone()]).collect();
            self.run_engine(container, &env, args, task.timeout / 4)
        };
        let known = lock(&self.ports.targets).get(&task.resource).filter(|it| it.0 == main).map(|it| it.1.clone());
        let targets = match &known {
            Some(targets) => targets.clone(),
            None => match call(&["container", "inspect", TARGETS_FORMAT]).await {
                found if found.exit != Exit::Code(0) => return ok(),
                found => found.stdout.lines().filter(|it| !it.is_empty()).map(str::to_owned).collect(),
            },
        };
        let remember = |targets| lock(&self.ports.targets).insert(task.resource.clone(), (main, targets));
        if targets.is_empty() || !self.lacks_rule(&targets).await {
            remember(targets);
            return ok();
        }
        let lost = "the firewall has lost the rules for its ports";
        if container.engine == Engine::Podman && !task.is_unmanaged {
            let _turn = self.network_turn.lock().await;
            call(&["network", "reload"]).await;
            if !self.lacks_rule(&targets).await {
                forget_flows(container).await;
                remember(targets);
                // The next monitor ends the degraded state. Sending fails only while the daemon is shutting down.
                let _ = self.changed.send(task.resource.clone());
                return (Outcome::Degraded, format!("{lost}; they were restored"));
            }
        }
        if known.is_none() {
            // The engine forwards ports in another way.
            remember(Vec::new());
            return ok();
        }
        match container.engine {
            Engine::Docker if has_proxy(&targets) => {
                forget_flows(container).await;
                let effect = "clients reach it through Docker's proxy, but it reaches no other host";
                (Outcome::Degraded, format!("{lost}: {effect}. To restore them, restart Docker there"))
            }
            _ => (Outcome::Error, lost.to_owned()),
        }
    }

    /// Restarts Docker if it has lost its rules, without which it starts no container with ports. Returns `true` if a
    /// start may work now. A restart would end all its containers, so it needs an engine without any.
    pub(super) async fn restore_docker_rules(&self, container: &Container, limit: Duration) -> bool {
        let lacks_chain = async || self.lacks_rule(&[DOCKER_CHAIN.to_owned()]).await;
        if container.engine != Engine::Docker || !lacks_chain().await {
            return false;
        }
        let _turn = self.network_turn.lock().await;
        let running = self.run_engine(container, &BTreeMap::new(), vec!["ps".into(), "--quiet".into()], limit).await;
        if running.exit == Exit::Code(0) && running.stdout.trim().is_empty() && lacks_chain().await {
            tracing::warn!("restarting Docker, which runs no container and has lost its rules in the firewall");
            run(Invocation::shell("systemctl try-restart docker.service", limit), &self.options.runner).await;
        }
        !lacks_chain().await
    }

    /// Returns `true` if it is certain that no rule has one of these texts. Only a new listing can show that.
    async fn lacks_rule(&self, texts: &[String]) -> bool {
        let has_one = |rules: &str| texts.iter().any(|it| rules.contains(it));
        let mut last = self.ports.listing.lock().await;
        if last.as_ref().is_some_and(|(time, rules)| time.elapsed() < LISTING_AGE && has_one(rules)) {
            return false;
        }
        let listed = run(Invocation::shell(LIST_RULES, LISTING_TIMEOUT), &self.options.runner).await;
        // Only the end of a long output is kept.
        let is_complete = listed.exit == Exit::Code(0) && listed.stdout.len() < OUTPUT_LIMIT / 2;
        !has_one(&last.insert((Instant::now(), listed.stdout)).1) && is_complete
    }
}

/// Returns `true` if a proxy process of Docker passes connections on to one of these targets.
fn has_proxy(targets: &[String]) -> bool {
    let leads_there =
        |words: String| targets.iter().any(|it| words.contains(&format!("\0{}\0", it.trim_matches([' ', ':']))));
    ProcessIdentity::all().any(|it| it.executes("docker-proxy") && leads_there(it.read("cmdline")))
}
