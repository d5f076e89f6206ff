//! A container with its optional parts, as one service: the address starts first, and the agent inside last.

use crate::service::{SharedState, Verdict, ok};
use config::Container;
use resource_agents::{Outcome, ServiceAction, ServiceTask};
use std::sync::Arc;
use tokio::time::Instant;

impl SharedState {
    pub(in crate::service) async fn start_parts(
        self: &Arc<SharedState>,
        task: &ServiceTask,
        container: &Container,
    ) -> Verdict {
        let began = Instant::now();
        let rest = || ServiceTask { timeout: task.timeout.saturating_sub(began.elapsed()), ..task.clone() };
        self.restore_docker_rules(task, container, false).await;
        let mut verdict = self.change_address(ServiceAction::Start, task, container).await;
        if let (Outcome::Ok, Some(agent)) = (verdict.0, &task.agent) {
            verdict = self.start_container(task, container).await;
            if verdict.0 == Outcome::Ok {
                verdict = self.call_agent(&rest(), container, agent).await;
            }
        }
        if verdict.0 == Outcome::Ok {
            verdict = self.start_until_ready(&rest()).await;
            if verdict.0 == Outcome::Error && self.restore_docker_rules(&rest(), container, true).await {
                verdict = self.start_until_ready(&rest()).await;
            }
        }
        verdict
    }

    pub(in crate::service) async fn stop_parts(
        self: &Arc<SharedState>,
        task: &ServiceTask,
        container: &Container,
    ) -> Verdict {
        let mut task = task.clone();
        if let Some(agent) = task.agent.take() {
            task.timeout /= 2;
            // The result does not matter: the service ends with its container.
            self.call_agent(&task, container, &agent).await;
            self.withdraw_score(&task, &agent).await;
        }
        match self.stop_container(&task, container).await {
            (Outcome::Ok, _) => self.change_address(ServiceAction::Stop, &task, container).await,
            failed => failed,
        }
    }

    /// Checks all parts. If only some of them run, this is a failure, so that a stop ends them.
    pub(in crate::service) async fn check_parts(
        self: &Arc<SharedState>,
        task: &ServiceTask,
        container: &Container,
    ) -> Verdict {
        let verdict = self.check_container(task, container).await;
        let is_stopped = matches!(verdict.0, Outcome::NotRunning | Outcome::NotInstalled);
        let is_monitor = task.agent.as_ref().is_none_or(|it| it.args == ["monitor"]);
        let mut unreachable = None;
        if verdict.0.is_running() && is_monitor && !task.is_probe {
            match self.check_ports(task, container).await {
                (Outcome::Ok, _) => {}
                (Outcome::Degraded, why) => unreachable = Some(why),
                failed => return failed,
            }
        }
        if let Some(address) = &container.address {
            match self.addresses.run_action(ServiceAction::Check, task, address).await {
                (Outcome::Ok | Outcome::Degraded, _) if is_stopped => {
                    return (Outcome::Error, format!("the container does not run, but this node has {}", address.ip));
                }
                (Outcome::Degraded, why) => unreachable = Some(why),
                (outcome, why) if outcome != Outcome::Ok && !is_stopped => {
                    return (Outcome::Error, format!("the container runs without {}. {why}", address.ip));
                }
                _ => {}
            }
        }
        let verdict = match task.agent.as_ref().filter(|_| verdict.0 == Outcome::Ok) {
            Some(agent) => self.call_agent(task, container, agent).await,
            None => verdict,
        };
        match (verdict, unreachable.filter(|_| is_monitor)) {
            ((Outcome::NotRunning | Outcome::NotInstalled, why), _) if !is_stopped => {
                (Outcome::Error, format!("the container runs, but not its service. {why}"))
            }
            ((Outcome::Ok, _), Some(why)) => (Outcome::Degraded, why),
            ((Outcome::Promoted, _), Some(why)) => (Outcome::DegradedPromoted, why),
            (verdict, _) => verdict,
        }
    }

    async fn change_address(&self, action: ServiceAction, task: &ServiceTask, container: &Container) -> Verdict {
        let Some(address) = &container.address else { return ok() };
        self.addresses.run_action(action, task, address).await
    }
}
