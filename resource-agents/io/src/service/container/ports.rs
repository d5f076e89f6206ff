//! Keeps the published ports of containers working. The engines forward them with rules in the firewall of the host,
//! which a reload of that firewall deletes. Podman can restore its rules; Docker only writes them when it starts.

use super::flows::forget_flows;
use crate::process::{lock, run};
use crate::service::process_identity::ProcessIdentity;
use crate::service::{SharedState, Verdict, ok};
use config::{Container, Engine, ResourceId};
use futures_util::future::OptionFuture;
use resource_agents::{BoundPorts, Exit, Invocation, InvocationResult, OUTPUT_LIMIT, Outcome, ServiceTask};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// Script that prints the parts of rules that [`Rules`] reads. `nft` does not show the targets of all rules that
/// `iptables` has written, and a host may lack either program.
const LIST_RULES: &str = r#"for list in iptables-save 'nft --terse list ruleset'; do
    rules=$($list) || [ $? = 127 ] || exit
    printf '%s\n' "$rules" | grep -oE -e '^-A (DOCKER |NETAVARK-DN-).*-j DNAT .*|to-destination [^ ]*|dnat .*' \
        -e '^:(DOCKER |(INPUT|FORWARD) DROP)|hook input.* policy drop' \
        -e '^-A FORWARD .*-j (DOCKER|NETAVARK_FORWARD|CNI-FORWARD)' | sed 's/^-A FORWARD.*-j/jump/'
done; exit 0"#;

/// Output of that script.
#[derive(Clone)]
struct Rules(String);

impl Rules {
    fn has_target(&self, targets: &[String]) -> bool {
        targets.iter().any(|it| self.0.contains(it))
    }

    /// Returns `true` if the host drops forwarded packets, and has lost the exception for an engine.
    fn blocks(&self, engine: Engine) -> bool {
        let has_jump = self.0.lines().filter_map(|it| it.strip_prefix("jump ")).any(|chain| match engine {
            Engine::Docker => chain == "DOCKER",
            Engine::Podman => chain != "DOCKER",
        });
        self.0.contains(":FORWARD DROP") && !has_jump
    }

    fn has_docker_chain(&self) -> bool {
        self.0.contains(":DOCKER ")
    }

    /// Returns `true` if clients reach only those programs of the host that have a rule.
    fn filters_input(&self) -> bool {
        self.0.contains(":INPUT DROP") || self.0.contains("hook input")
    }
}

/// Without the reset, the fourth start in a minute would leave Docker stopped.
const RESTART_DOCKER: &str = "systemctl reset-failed docker.service; systemctl try-restart docker.service";

/// Timeout for the script.
const LISTING_TIMEOUT: Duration = Duration::from_secs(4);

/// Time for which the monitors of all containers share one listing.
const LISTING_AGE: Duration = Duration::from_secs(2);

/// Option of `inspect` that prints the parts of [`Forwarding`]: a line with the ports, and one for each target.
const FORWARDING_FORMAT: &str = "--format={{json .NetworkSettings.Ports}}
{{range .NetworkSettings.Networks}}{{if .IPAddress}} {{.IPAddress}}:\n{{end}}{{end}}";

/// Rules that a container needs.
#[derive(Default)]
struct Forwarding {
    ports: BoundPorts,
    /// Addresses of the container, each as the start of the target of a rule. A container that needs no rules has none.
    targets: Vec<String>,
}

impl Forwarding {
    fn parse(text: &str) -> Forwarding {
        let mut lines = text.lines().filter(|it| !it.is_empty());
        let ports = lines.next().and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default();
        Forwarding { ports, targets: lines.map(str::to_owned).collect() }
    }

    fn delete_stale(&self, rules: &Rules) -> Option<String> {
        self.ports.delete_stale_rules(&rules.0, &self.targets)
    }

    fn is_broken(&self, rules: &Rules, engine: Engine) -> bool {
        !rules.has_target(&self.targets) || rules.blocks(engine) || self.delete_stale(rules).is_some()
    }
}

/// Rules of the running containers.
#[derive(Default)]
pub(in crate::service) struct PublishedPorts {
    /// Main process of each container, and its rules.
    known: Mutex<BTreeMap<ResourceId, (ProcessIdentity, Arc<Forwarding>)>>,
    /// Last listing of the rules, and its time.
    listing: tokio::sync::Mutex<Option<(Instant, Rules)>>,
}

impl SharedState {
    /// Checks that the ports of a running container are forwarded, and restores them if that is possible.
    pub(super) async fn check_ports(self: &Arc<SharedState>, task: &ServiceTask, container: &Container) -> Verdict {
        let main = lock(&self.watched).get(&task.resource).copied();
        let Some(main) = main.filter(|_| !container.ports.is_empty() && nix::unistd::geteuid().is_root()) else {
            return ok();
        };
        let name = self.container_name(&task.resource);
        let known = lock(&self.ports.known).get(&task.resource).filter(|it| it.0 == main).map(|it| it.1.clone());
        if let Some(needs) = &known
            && self.find_defect(needs, container).await.is_none()
        {
            return ok();
        }
        // An operator may have connected the container to another network since.
        let found = self.call_engine(task, container, &["container", "inspect", FORWARDING_FORMAT, &name]).await;
        let found = (found.exit == Exit::Code(0)).then(|| Arc::new(Forwarding::parse(&found.stdout)));
        let Some(needs) = found.or(known.clone()) else { return ok() };
        let remember = |needs| lock(&self.ports.known).insert(task.resource.clone(), (main, needs));
        let Some(mut rules) = self.find_defect(&needs, container).await else {
            remember(needs);
            return ok();
        };
        let lost = "the firewall has lost the rules for its ports";
        if !task.is_unmanaged {
            let Some(left) = self.repair_rules(task, container, &needs).await else {
                forget_flows(container).await;
                remember(needs);
                // The next monitor ends the degraded state. Sending fails only while the daemon is shutting down.
                let _ = self.changed.send(task.resource.clone());
                return (Outcome::Degraded, format!("{lost}; they were restored"));
            };
            rules = left;
        }
        if needs.delete_stale(&rules).is_some() {
            return (Outcome::Error, "older rules of the firewall lead its ports to another address".to_owned());
        }
        let is_blocked = container.engine == Engine::Docker && rules.has_target(&needs.targets);
        if known.is_none() && !is_blocked {
            // The engine forwards ports in another way.
            remember(Arc::default());
            return ok();
        }
        // The proxy replies to UDP from the address of the host, which clients of a virtual address refuse.
        let may_use_proxy = !is_blocked && !rules.filters_input() && resource_agents::udp_ports(container).is_empty();
        match container.engine {
            Engine::Docker if may_use_proxy && has_proxy(&needs.targets) => {
                let effect = "clients reach it through Docker's proxy, but it reaches no other host";
                (Outcome::Degraded, format!("{lost}: {effect}. To restore them, restart Docker there"))
            }
            _ => (Outcome::Error, lost.to_owned()),
        }
    }

    /// Deletes rules that lead the ports of a container elsewhere, and has podman write its own again. Returns the
    /// rules if they still have a defect.
    async fn repair_rules(&self, task: &ServiceTask, container: &Container, needs: &Forwarding) -> Option<Rules> {
        let (_turn, name) = (self.network_turn.lock().await, self.container_name(&task.resource));
        let find_defect = || self.find_defect(needs, container);
        let mut rules = find_defect().await?;
        if let stdin @ Some(_) = needs.delete_stale(&rules) {
            tracing::warn!("deleting rules of the firewall that lead the ports of {} elsewhere", task.resource);
            let restore = Invocation::shell("iptables-restore --wait --noflush", LISTING_TIMEOUT);
            run(Invocation { stdin, ..restore }, &self.options.runner).await;
            rules = find_defect().await?;
        }
        if container.engine == Engine::Docker {
            return Some(rules);
        }
        // Once the exception for one network is back, the others would seem to have theirs.
        let scope = if rules.has_target(&needs.targets) { "--all" } else { &name };
        self.call_engine(task, container, &["network", "reload", scope]).await;
        find_defect().await
    }

    /// Returns the rules if they do not forward the ports of a container.
    async fn find_defect(&self, needs: &Forwarding, container: &Container) -> Option<Rules> {
        (!needs.targets.is_empty()).then_some(())?;
        self.find_rules(|it| needs.is_broken(it, container.engine)).await
    }

    async fn call_engine(&self, task: &ServiceTask, container: &Container, words: &[&str]) -> InvocationResult {
        let args = words.iter().map(|it| (*it).to_owned()).collect();
        self.run_engine(container, &BTreeMap::new(), args, task.timeout / 4).await
    }

    /// Restarts Docker if it has lost the rules that a container with ports needs. A missing chain counts only after a
    /// failed start: it may use none. Returns `true` if they are back. A restart would end all its containers, so it
    /// needs an engine without any.
    pub(super) async fn restore_docker_rules(
        &self,
        task: &ServiceTask,
        container: &Container,
        has_failed: bool,
    ) -> bool {
        let is_lost = |it: &Rules| if it.has_docker_chain() { it.blocks(Engine::Docker) } else { has_failed };
        let lacks_rules = async || self.find_rules(is_lost).await.is_some();
        if container.engine != Engine::Docker || container.ports.is_empty() || !lacks_rules().await {
            return false;
        }
        // If Docker does not return, nothing could show any more that the failed start has left no container.
        OptionFuture::from(has_failed.then(|| self.stop_container(task, container))).await;
        let _turn = self.network_turn.lock().await;
        let running = self.call_engine(task, container, &["ps", "--quiet"]).await;
        if running.exit == Exit::Code(0) && running.stdout.trim().is_empty() && lacks_rules().await {
            tracing::warn!("restarting Docker, which runs no container and has lost its rules in the firewall");
            run(Invocation::shell(RESTART_DOCKER, task.timeout), &self.options.runner).await;
        }
        !lacks_rules().await
    }

    /// Returns the rules if it is certain that they have a defect. Only a new listing can show that.
    async fn find_rules(&self, has_defect: impl Fn(&Rules) -> bool) -> Option<Rules> {
        let mut last = self.ports.listing.lock().await;
        if last.as_ref().is_some_and(|(time, rules)| time.elapsed() < LISTING_AGE && !has_defect(rules)) {
            return None;
        }
        let listed = run(Invocation::shell(LIST_RULES, LISTING_TIMEOUT), &self.options.runner).await;
        // Only the end of a long output is kept.
        let is_complete = listed.exit == Exit::Code(0) && listed.stdout.len() < OUTPUT_LIMIT / 2;
        let (_, rules) = last.insert((Instant::now(), Rules(listed.stdout)));
        (is_complete && has_defect(rules)).then(|| rules.clone())
    }
}

/// Returns `true` if a proxy process of Docker passes connections on to one of these targets.
fn has_proxy(targets: &[String]) -> bool {
    let leads_there =
        |words: String| targets.iter().any(|it| words.contains(&format!("\0{}\0", it.trim_matches([' ', ':']))));
    ProcessIdentity::all().any(|it| it.executes("docker-proxy") && leads_there(it.read("cmdline")))
}
