//! A management board that belongs to another host. It reports its node as off.
//!
//! Without evidence, no cluster can survive a false confirmation. So the board refuses to switch until all nodes have
//! stored that it was wrong. From then on it confirms everything, and its own host may have been switched on.

use crate::Violation;
use crate::cluster::MACHINES;
use crate::services::{CallResult, DeviceBehaviour, EXIT_OFF, draw_fence_result};
use crate::world::World;
use config::DeviceAction;
use resource_agents::Exit;
use std::time::Duration;

/// Name of the device, and its plug.
pub(crate) const BOARD: &str = "board";

/// Returns the table of the board. It comes before the power switch.
pub(crate) fn board_config(node: usize) -> String {
    format!(
        "[fencing.{BOARD}]\nagent = \"fence_dummy\"\naccept-lock-out-only = true\ntimeout = \"5s\"\nnodes = {{ {} = \"{BOARD}\" }}\n",
        MACHINES[node]
    )
}

impl World {
    /// Draws the result of a call of the board.
    pub(crate) fn call_board(&mut self, action: DeviceAction, timeout: Duration) -> CallResult {
        let mut stored = self.machines.iter().map(|machine| machine.disk.durable.as_ref());
        self.board_is_known |= stored.all(|durable| durable.is_some_and(|it| !it.wrong_reports.is_empty()));
        let switches_off = matches!(action, DeviceAction::Off | DeviceAction::Reboot);
        if switches_off && self.board_is_known {
            let text = "the board of another host is switched off, although it is known to be wrong".to_owned();
            self.record_violation(Err(Violation::new("only_the_target_loses_power", text)));
        }
        let refuses = switches_off && !self.board_is_known;
        let result = draw_fence_result(
            &mut self.rng,
            if refuses { DeviceBehaviour::Refuses } else { DeviceBehaviour::Obeys },
            timeout,
        );
        let is_off = action == DeviceAction::Status && !self.board_is_known;
        CallResult { exit: if is_off { Exit::Code(EXIT_OFF) } else { result.exit }, ..result }
    }

    /// Checks that the node `at` switches `target` off only for a request to fence it.
    pub(crate) fn only_the_target_loses_power(&mut self, at: usize, target: usize) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let mut open = daemon.node.cib().status.fencing.open.values();
        if at == target || !open.any(|request| request.target == self.machines[target].name) {
            let text = format!("{} switches {} off without a request", MACHINES[at], MACHINES[target]);
            self.record_violation(Err(Violation::new("only_the_target_loses_power", text)));
        }
    }

    /// Checks that the cluster has no evidence against a device that works.
    pub(crate) fn honest_devices_are_trusted(&mut self) {
        let cibs = self.machines.iter().filter_map(|machine| Some(machine.daemon.as_ref()?.node.cib()));
        let mut wrong = cibs.flat_map(|cib| &cib.status.fencing.wrong);
        let report = wrong.find(|report| report.device_names() != BOARD).filter(|_| self.mutation.is_none());
        if let Some(text) = report.map(|report| format!("{report:?}")) {
            self.record_violation(Err(Violation::new("honest_devices_are_trusted", text)));
        }
    }
}
