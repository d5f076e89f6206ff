//! Capabilities of the simulated fence agent. Some agents cannot reboot nodes, and some must unfence them.

use crate::Violation;
use crate::checks::Verdict;
use crate::cluster::MACHINES;
use crate::services::AgentCall;
use crate::watchdog::WatchdogUse;
use fastrand::Rng;

/// Capabilities of a fence agent.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FenceCapabilities {
    reboots: bool,
    /// `true` if a reboot is one command.
    cycles: bool,
    /// `true` if nodes must be unfenced with `on` before they start services.
    lets_in: bool,
    /// `true` if `on` works only on the node that is unfenced.
    pub(crate) on_target: bool,
    /// `true` if a fenced host keeps running, and only loses its access.
    pub(crate) leaves_running: bool,
}

impl FenceCapabilities {
    /// Draws the capabilities for `seed`. With `lets_in`, nodes must be unfenced.
    pub(crate) fn new(seed: u64, lets_in: bool, watchdogs: WatchdogUse) -> FenceCapabilities {
        // Separate random numbers, so that the rest of the simulation does not depend on this.
        let mut rng = Rng::with_seed(seed ^ 0x6f6e_206f_6666);
        let lets_in = (lets_in || rng.u32(0..4) == 0) && watchdogs != WatchdogUse::Alone;
        FenceCapabilities {
            reboots: !lets_in && rng.u32(0..4) > 0,
            lets_in,
            leaves_running: false,
            on_target: rng.bool(),
            cycles: rng.u32(0..3) == 0,
        }
    }

    /// Returns `true` if the agent switches the power, and not only the access of a node.
    pub(crate) fn switches_power(self) -> bool {
        !self.lets_in
    }

    /// Returns the reply to `action=metadata`.
    pub(crate) fn metadata(self) -> String {
        let reboot = if self.reboots { "<action name=\"reboot\"/>" } else { "" };
        let (automatic, on_target) = (u8::from(self.lets_in), u8::from(self.on_target));
        let method = if self.cycles { "cycle" } else { "onoff" };
        format!(
            "<resource-agent name=\"fence_dummy\"><parameters><parameter name=\"method\"><content type=\"select\" \
             default=\"{method}\"/></parameter></parameters><actions><action name=\"status\"/>\
             <action name=\"on\" automatic=\"{automatic}\" \
             on_target=\"{on_target}\"/><action name=\"off\"/>{reboot}</actions></resource-agent>"
        )
    }

    /// Checks that the fence agent on node `at` gets only requests that its metadata allows there.
    pub(crate) fn only_supported_actions(self, at: usize, call: AgentCall) -> Verdict {
        let why = match call {
            AgentCall::Reboot(_) if !self.reboots => "does not support the requested reboot",
            AgentCall::On(target) if self.lets_in && self.on_target && target != at => "can unfence only its own node",
            _ => return Ok(()),
        };
        Err(Violation::new("only_supported_actions", format!("the fence agent on {} {why}", MACHINES[at])))
    }

    /// Checks that a node was unfenced before it starts a service, if the device requires it.
    pub(crate) fn unfenced_before_start(self, at: usize, let_in: bool) -> Verdict {
        if let_in || !self.lets_in {
            return Ok(());
        }
        let text = format!("{} starts a service before it was unfenced", MACHINES[at]);
        Err(Violation::new("unfenced_before_start", text))
    }
}
