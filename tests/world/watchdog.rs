//! Watchdog fencing (`agent = "watchdog"`). The watchdog of a node keeps working when the daemon is stopped, crashes or
//! is isolated. It resets the node if it gets no heartbeat within its timeout.

use crate::clock::MS;
use crate::event::WorldEvent;
use crate::mutation::Mutation;
use crate::services::{CallResult, parameter};
use crate::store::Replica;
use crate::trace::note;
use crate::world::World;
use crm::node::Input;
use fastrand::Rng;
use fencing::watchdog::{WatchdogCommand, time_until_off};
use membership::RingId;
use resource_agents::{Exit, Invocation};
use std::time::Duration;

/// Timeout of the watchdogs in the cluster file, in seconds.
pub(crate) const TIMEOUT: u64 = 5;

/// Action of the watchdog agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WatchdogAction {
    Metadata,
    /// Check the device for this node, which always succeeds.
    Status(usize),
    /// Wait until this node has been reset.
    Off(usize),
}

impl WatchdogAction {
    /// Parses an invocation of the watchdog agent.
    pub(crate) fn from_invocation(invocation: &Invocation, machines: &[&str]) -> Option<WatchdogAction> {
        let target = parameter(invocation, "nodename").and_then(|node| machines.iter().position(|name| *name == node));
        match (parameter(invocation, "action")?, target) {
            ("metadata", _) => Some(WatchdogAction::Metadata),
            ("status" | "monitor", Some(target)) => Some(WatchdogAction::Status(target)),
            ("off", Some(target)) => Some(WatchdogAction::Off(target)),
            _ => None,
        }
    }
}

/// Metadata of the watchdog agent.
pub(crate) const METADATA: &str = "<resource-agent name=\"watchdog\"><actions><action name=\"off\"/>\
                                   <action name=\"status\"/></actions></resource-agent>";

/// Use of watchdogs in the cluster file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum WatchdogUse {
    #[default]
    None,
    /// Watchdogs are the only fence devices.
    Alone,
    /// Watchdogs are the second fencing level, for failures of the power switch.
    SecondLevel,
}

impl WatchdogUse {
    /// Draws the use of watchdogs for `seed`.
    pub(crate) fn new(seed: u64, machines: usize, mutation: Option<Mutation>) -> WatchdogUse {
        // Separate random numbers, so that the rest of the simulation does not depend on this.
        let drawn = Rng::with_seed(seed ^ 0x7761_7463_6864).u32(0..8);
        match mutation {
            // Each of two nodes may continue alone, so neither resets itself.
            _ if machines == 2 => WatchdogUse::None,
            Some(Mutation::WatchdogSleeps) => WatchdogUse::Alone,
            Some(_) => WatchdogUse::None,
            None => match drawn {
                0 => WatchdogUse::Alone,
                1 => WatchdogUse::SecondLevel,
                _ => WatchdogUse::None,
            },
        }
    }

    /// Returns the fence device for the cluster file. `nodes` contains the elements of a TOML array.
    pub(crate) fn fence_device_config(self, nodes: &str) -> String {
        match self {
            WatchdogUse::None => String::new(),
            WatchdogUse::Alone | WatchdogUse::SecondLevel => format!(
                "[fencing.watchdog]\nagent = \"watchdog\"\nparams = {{ timeout = {TIMEOUT} }}\nnodes = [{nodes}]\n"
            ),
        }
    }
}

impl World {
    /// Arms or disarms the watchdog if needed. The daemon does this after each step of its node.
    pub(crate) fn update_watchdog(&mut self, at: usize) {
        let now = self.host_instant(at);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let (node, keeper) = (&daemon.node, &mut daemon.watchdog);
        let wanted = node.watchdog();
        if wanted.is_none() && keeper.armed_timeout().is_none() {
            return;
        }
        let able = node.is_quorate() && node.may_keep_running(now, node.view().map(|view| &view.ring));
        match keeper.next_command(now, wanted.as_ref(), able) {
            Some(WatchdogCommand::Arm(watchdog)) => {
                let timeout = watchdog.timeout;
                keeper.note_armed(now, watchdog);
                note!(self, Some(at), "WATCHDOG is armed, {timeout:?}");
                self.restart_watchdog(at, timeout);
                self.step_node(at, Input::Watchdog { armed: Some(timeout) });
            }
            Some(WatchdogCommand::Disarm) => {
                note!(self, Some(at), "WATCHDOG is disarmed");
                self.machines[at].watchdog = None;
                self.step_node(at, Input::Watchdog { armed: None });
            }
            None => {}
        }
        self.schedule_heartbeat(at);
    }

    /// Disarms the watchdog after a clean shutdown, if the cluster has nothing left to stop on this node.
    pub(crate) fn disarm_watchdog(&mut self, at: usize) {
        if self.machines[at].daemon.as_ref().is_some_and(|daemon| daemon.node.is_emptied()) {
            self.machines[at].watchdog = None;
        }
    }

    fn schedule_heartbeat(&mut self, at: usize) {
        let lag = self.lag(at);
        let Some(daemon) = &mut self.machines[at].daemon else { return };
        let Some(deadline) = daemon.watchdog.deadline() else { return };
        let when = self.clock.to_virtual(deadline + lag).max(self.clock.now());
        if daemon.sign_planned.is_none_or(|planned| planned > when) {
            daemon.sign_planned = Some(when);
            let run_id = daemon.run_id;
            self.clock.schedule(when, WorldEvent::SignDue { at, run_id });
        }
    }

    /// If a heartbeat is due, requests the state of the ring. The reply comes a moment later.
    pub(crate) fn prepare_heartbeat(&mut self, at: usize, run_id: u64) {
        let now = self.host_instant(at);
        let Some(daemon) = self.machines[at].daemon.as_mut().filter(|daemon| daemon.run_id == run_id) else { return };
        daemon.sign_planned = None;
        if daemon.watchdog.is_heartbeat_due(now) {
            self.step_ring(at, membership::Input::Wake);
            let Some(daemon) = &self.machines[at].daemon else { return };
            let ring = daemon.installed.clone().filter(|_| daemon.ring.is_operating());
            let delay = self.rng.u64(5..150);
            self.clock.schedule_after(delay, WorldEvent::Sign { at, run_id, ring });
        }
        self.update_watchdog(at);
    }

    /// Sends the heartbeat after the ring's reply, if this node may keep running.
    pub(crate) fn send_heartbeat(&mut self, at: usize, run_id: u64, ring: Option<&RingId>) {
        let Some(daemon) = self.machines[at].daemon.as_ref().filter(|daemon| daemon.run_id == run_id) else { return };
        if let Some(timeout) =
            daemon.watchdog.armed_timeout().filter(|_| daemon.node.may_keep_running(self.host_instant(at), ring))
        {
            self.restart_watchdog(at, timeout);
        }
    }

    pub(crate) fn restart_watchdog(&mut self, at: usize, timeout: Duration) {
        let expires = self.clock.now() + micros(timeout);
        self.machines[at].watchdog = Some(expires);
        let boots = self.machines[at].boots;
        self.clock.schedule(expires, WorldEvent::WatchdogExpires { at, boots });
    }

    /// Resets the node if its watchdog got no heartbeat within the timeout.
    pub(crate) fn expire_watchdog(&mut self, at: usize, boots: u64) {
        let machine = &self.machines[at];
        let expired = machine.watchdog.is_some_and(|expires| expires <= self.clock.now());
        if !machine.power || machine.boots != boots || !expired || self.mutation == Some(Mutation::WatchdogSleeps) {
            return;
        }
        note!(self, Some(at), "RESET by its watchdog");
        self.power_off(at);
        self.schedule_power_on(at);
        self.reset += 1;
    }

    /// Returns the result of a call of the watchdog agent. `off` fails unless the cluster knows that the
    /// watchdog is armed, and takes as long as a reset.
    pub(crate) fn watchdog_result(&self, at: usize, verb: WatchdogAction) -> CallResult {
        let answered = |exit| CallResult { acts: None, ends: 5 * MS, exit: Exit::Code(exit) };
        let target = match verb {
            WatchdogAction::Metadata | WatchdogAction::Status(_) => return answered(0),
            WatchdogAction::Off(target) => target,
        };
        let readiness = self.machines[at].daemon.iter().flat_map(|daemon| daemon.node.cib().fencing().readiness());
        let name = &self.machines[target].name;
        let armed = readiness.filter(|readiness| readiness.node == *name).find_map(|readiness| readiness.armed);
        match armed {
            None => answered(1),
            Some(timeout) => CallResult { ends: micros(time_until_off(timeout)), ..answered(0) },
        }
    }

    /// Records a node as off after a confirmed reset, if nothing from before the reset still runs there.
    pub(crate) fn record_reset(&mut self, target: usize) {
        let machine = &self.machines[target];
        let mut services = machine.running.iter().zip(machine.by_boot);
        let runs = services.any(|(runs, by_boot)| *runs && !by_boot);
        // A paused host runs nothing. Other checks apply after its pause.
        if !runs && !machine.guest && machine.store != Replica::Leads || self.long_pause.is_some() {
            self.checks.record_off(target);
        }
    }
}

pub(crate) fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX / 2)
}
