//! Three ways to fence the remote node.

use super::{NAME, RemoteCall, RemoteWorldEvent};
use crate::checks::Violation;
use crate::clock::{MS, SECOND};
use crate::cluster::MACHINES;
use crate::services::{CallResult, ServiceAction, draw_fence_result, draw_service_result};
use crate::watchdog::{TIMEOUT, micros};
use crate::world::World;
use crm::remote::RemoteInput;
use fencing::watchdog::{WatchdogCommand, time_until_off};
use resource_agents::Exit;
use std::time::Duration;

/// Name of the resource that runs the remote node as a guest.
pub(super) const MACHINE: &str = "box";

/// Method by which the members fence the remote node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RemoteFencing {
    /// The power switch of the members.
    Power,
    /// The node's watchdog, which resets it when its lease ends.
    Watchdog,
    /// A stop of the resource that runs the node.
    Guest,
}

impl RemoteFencing {
    /// Returns the last lines of the node's table, and further tables.
    pub(super) fn config(self) -> String {
        match self {
            RemoteFencing::Power => String::new(),
            RemoteFencing::Watchdog => {
                format!("[fencing.lease]\nagent = \"watchdog\"\nparams.timeout = {TIMEOUT}\nnodes = [\"{NAME}\"]\n")
            }
            RemoteFencing::Guest => format!(
                "guest-of = \"{MACHINE}\"\n[resources.{MACHINE}]\nstart = \"svc start {MACHINE}\"\nstop = \"svc stop \
                 {MACHINE}\"\ncheck = \"svc check {MACHINE}\"\nmonitor = \"2s\"\n"
            ),
        }
    }
}

impl World {
    /// Returns the result of a member's call that concerns the remote node or its service.
    pub(crate) fn draw_remote_result(&mut self, at: usize, call: RemoteCall, timeout: Duration) -> CallResult {
        if matches!(call, RemoteCall::Off(_) | RemoteCall::Watchdog(true)) {
            self.check_remote_fencing(at);
        }
        match call {
            RemoteCall::Service(verb) | RemoteCall::Machine(verb) => {
                draw_service_result(&mut self.rng, verb, self.manners, timeout)
            }
            RemoteCall::Off(_) | RemoteCall::On | RemoteCall::Status => {
                draw_fence_result(&mut self.rng, self.device, timeout)
            }
            RemoteCall::Watchdog(waits) => {
                let readiness =
                    self.machines[at].daemon.iter().flat_map(|daemon| daemon.node.cib().fencing().readiness());
                let armed = readiness.filter(|it| it.node.as_str() == NAME).find_map(|it| it.armed);
                let ends = armed.filter(|_| waits).map_or(5 * MS, |timeout| micros(time_until_off(timeout)));
                CallResult { acts: None, ends, exit: Exit::Code((waits && armed.is_none()).into()) }
            }
        }
    }

    /// Checks that a remote node that is online is fenced only after a failed stop.
    fn check_remote_fencing(&mut self, at: usize) {
        let Some(target) = self.remote.as_ref().and_then(|host| host.daemon.as_ref()) else { return };
        let Some(daemon) = &self.machines[at].daemon else { return };
        let name = config::NodeId::new(NAME).expect("a valid name");
        if daemon.node.cib().online_incarnation(&name) == Some(target.session.incarnation) {
            let verdict = self.checks.failed_stops.no_needless_fencing(NAME, target.run_id);
            self.record_violation(verdict);
        }
    }

    /// Starts or stops the guest on a member, and checks that it runs only once.
    pub(super) fn change_remote_machine(&mut self, at: usize, verb: ServiceAction) {
        let Some(host) = &mut self.remote else { return };
        match (verb, host.machine) {
            (ServiceAction::Start, None) => {
                host.machine = Some(at);
                self.power_on_remote_node(SECOND);
            }
            (ServiceAction::Start, Some(other)) if other != at => {
                let text = format!("{MACHINE} runs on {} and {}", MACHINES[other], MACHINES[at]);
                self.record_violation(Err(Violation::new("one_active_instance", text)));
            }
            (ServiceAction::Stop, Some(other)) if other == at => {
                self.trace_remote("ends with its resource");
                self.power_off_remote_node();
            }
            _ => {}
        }
    }

    /// Arms, feeds or disarms the watchdog, as the daemon does after each step.
    pub(super) fn update_remote_watchdog(&mut self) {
        let now = self.clock.instant();
        let Some(host) = &mut self.remote else { return };
        let Some(daemon) = &mut host.daemon else { return };
        let (node, keeper) = (&daemon.node, &mut daemon.watchdog);
        let (before, has_lease) = (keeper.armed().cloned(), node.has_lease(now));
        let mut is_fed = keeper.is_heartbeat_due(now) && has_lease;
        match keeper.next_command(now, node.watchdog(), has_lease) {
            Some(WatchdogCommand::Arm(watchdog)) => {
                keeper.note_armed(now, watchdog);
                is_fed = true;
            }
            Some(WatchdogCommand::Disarm) => host.watchdog = None,
            None => {}
        }
        let changed = Some(keeper.armed().cloned()).filter(|it| *it != before);
        if let Some(timeout) = keeper.armed_timeout().filter(|_| is_fed).map(micros) {
            host.watchdog = Some(self.clock.now() + timeout);
            self.schedule_remote(timeout, RemoteWorldEvent::WatchdogExpires);
        }
        if let Some(armed) = changed {
            self.step_remote(RemoteInput::Watchdog(armed));
        }
    }

    /// Resets the remote node if its watchdog got no heartbeat in time.
    pub(super) fn expire_remote_watchdog(&mut self) {
        if self.remote.as_ref().and_then(|host| host.watchdog).is_some_and(|expires| expires <= self.clock.now()) {
            self.trace_remote("RESET by its watchdog");
            self.reset += 1;
            self.power_off_remote_node();
            self.power_on_remote_node(8 * SECOND);
        }
    }
}
