//! Fence devices (`[fencing.NAME]`) and fencing levels.

use crate::duration::parse_duration;
use crate::id::{DeviceId, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// Built-in agent for nodes that reset themselves with a watchdog.
pub const WATCHDOG: &str = "watchdog";

/// Built-in agent for Redfish boards. If a board manages several hosts, the plug selects one.
pub(crate) const REDFISH: &str = "redfish";

/// Name prefixes of fence agents for the management board of a single host. Except for [`REDFISH`], these agents have
/// no plugs: the address alone selects the host.
const BOARD_AGENTS: [&str; 13] = [
    "fence_alom",
    "fence_amt",
    "fence_idrac",
    "fence_ilo",
    "fence_imm",
    "fence_ipmi",
    "fence_rcd_serial",
    "fence_redfish",
    "fence_rsa",
    "fence_rsb",
    "fence_xcc",
    "ipmi",
    REDFISH,
];

/// Agents that match [`BOARD_AGENTS`] but have plugs.
const CHASSIS_AGENTS: [&str; 1] = ["fence_ilo_moonshot"];

/// Value of `plug-parameter` for agents that have no such parameter.
pub const NO_PLUG: &str = "none";

/// Maximum of `call-limit`.
pub const MAX_CALLS: u32 = 64;
/// Built-in agent for nodes that reset themselves when a shared disk holds a request to do so.
pub const SBD: &str = "sbd";

/// Range of watchdog timeouts. An isolated node needs part of the timeout to notice that it is isolated.
const WATCHDOG_TIMEOUTS: std::ops::RangeInclusive<Duration> = Duration::from_secs(5)..=Duration::from_secs(3600);

/// Maximum number of disks of an [`SBD`] device.
const MAX_DISKS: usize = 3;

/// A fence device. Its fence agent (`fence_ipmilan`, ...) reads parameters from standard input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Device {
    /// Name of the fence device.
    pub name: DeviceId,
    /// Fence agent: a program such as `fence_ipmilan`, or a built-in agent such as [`WATCHDOG`].
    pub agent: String,
    /// `false` if the device is neither checked nor used to fence a node (default `true`).
    pub enabled: bool,
    /// Parameters of the agent, written to it as `name=value` lines.
    pub params: BTreeMap<String, String>,
    /// Nodes that the device can fence, each with its plug. In TOML `nodes = ["alpha"]` (the plug is the node's name),
    /// `nodes = { alpha = "outlet-3" }` or `nodes = "all"` (peer: pcmk_host_map).
    pub plugs: BTreeMap<NodeId, String>,
    /// Agent parameter for the plug, or [`NO_PLUG`]. `None`: as in the agent's metadata (peer: pcmk_host_argument).
    pub plug_parameter: Option<String>,
    /// Timeout of one agent call (default 60s).
    pub timeout: Duration,
    /// Delay before fencing, so that of two nodes that fence each other one is faster (default 0).
    pub delay: Duration,
    /// Delays of single nodes, if `delay` is a table in the cluster file.
    pub node_delays: BTreeMap<NodeId, Duration>,
    /// Maximum of an additional random delay before fencing (default 0).
    pub random_delay: Duration,
    /// Maximum number of simultaneous agent calls, on all nodes together (default 1).
    pub call_limit: u32,
    /// Options of single actions, which replace those of the device.
    pub actions: BTreeMap<DeviceAction, ActionOptions>,
    /// `true` if a lock-out by this device is enough for a failover, although the node keeps running.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_lock_out_only: bool,
    /// `true` if the agent may show its secrets in the process list.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_visible_secrets: bool,
}

/// Action that the cluster requests from a fence agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeviceAction {
    /// Switch the power off (or disconnect the network or storage), and confirm it.
    Off,
    /// Switch the power on, or reconnect.
    On,
    /// Switch the power off, confirm it, then switch it on.
    Reboot,
    /// Report whether the node has power.
    Status,
    /// Report whether the device responds.
    Monitor,
}

/// Options of one action of a fence device.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionOptions {
    /// Name of the action in the agent, if different (peer: pcmk_reboot_action).
    pub call: Option<String>,
    /// Timeout, instead of the device's (peer: pcmk_reboot_timeout).
    pub timeout: Option<Duration>,
    /// Number of immediate retries after a failed call (default 0; peer: pcmk_reboot_retries, which includes the first
    /// call).
    pub retries: u32,
}

/// One level of a node's fencing topology. If a level fails, the next one is tried. In TOML: `[nodes.alpha] fencing =
/// [["bmc"], ["pdu-a", "pdu-b"]]` or `[[fencing-level]]`. A node without levels has one level per device that lists it,
/// in file order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Level {
    /// Node that the level fences.
    pub node: NodeId,
    /// Fence devices of the level, in order of use.
    pub devices: Vec<DeviceId>,
    /// Number of devices that must confirm fencing.
    pub confirm: Confirm,
}

/// Number of devices of a level that must confirm fencing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Confirm {
    /// All devices must confirm; they are called one after the other.
    #[default]
    All,
    /// One device must confirm; all are called at the same time.
    Any,
}

impl Device {
    /// Returns a device with default options and no nodes.
    #[must_use]
    pub fn new(name: DeviceId, agent: &str) -> Device {
        Device {
            name,
            agent: agent.to_owned(),
            enabled: true,
            params: BTreeMap::new(),
            plugs: BTreeMap::new(),
            plug_parameter: None,
            timeout: Duration::from_secs(60),
            delay: Duration::ZERO,
            node_delays: BTreeMap::new(),
            random_delay: Duration::ZERO,
            call_limit: 1,
            actions: BTreeMap::new(),
            accepts_lock_out_only: false,
            accepts_visible_secrets: false,
        }
    }

    /// Returns the timeout of one call for this action.
    #[must_use]
    pub fn timeout_of(&self, action: DeviceAction) -> Duration {
        self.actions.get(&action).and_then(|options| options.timeout).unwrap_or(self.timeout)
    }

    /// Returns the name under which the agent knows this action.
    #[must_use]
    pub fn agent_action(&self, action: DeviceAction) -> &str {
        self.actions.get(&action).and_then(|options| options.call.as_deref()).unwrap_or(action.as_str())
    }

    /// Returns the number of retries after a failed call for this action.
    #[must_use]
    pub fn retries_of(&self, action: DeviceAction) -> u32 {
        self.actions.get(&action).map_or(0, |options| options.retries)
    }

    /// Returns the value of the first of these parameters that is set. Agents accept `-` for `_` in names.
    #[must_use]
    pub fn parameter(&self, names: &[&str]) -> Option<&str> {
        let value = |name: &&str| self.params.iter().find(|(key, _)| key.replace('-', "_") == **name);
        names.iter().find_map(value).map(|(_, value)| value.as_str())
    }

    /// Returns `true` if the agent is one for management boards.
    #[must_use]
    pub fn is_board(&self) -> bool {
        BOARD_AGENTS.iter().any(|name| self.agent.starts_with(name)) && !CHASSIS_AGENTS.contains(&self.agent.as_str())
    }

    /// Returns `true` if the parameters select one host, whichever node is fenced.
    #[must_use]
    pub fn has_fixed_host(&self) -> bool {
        self.parameter(&["plug", "port"]).is_some() || self.is_board() && self.parameter(&["port_as_ip"]).is_none()
    }

    /// Returns `true` if the nodes of the device reset themselves, which requires an armed watchdog.
    #[must_use]
    pub fn needs_watchdog(&self) -> bool {
        [WATCHDOG, SBD].contains(&self.agent.as_str())
    }

    /// Returns the parameter `timeout` of a watchdog or SBD device: seconds (`10`) or a duration (`"1m"`), 5 s if
    /// unset. The watchdog resets its host if it is not refreshed for this long.
    ///
    /// # Errors
    /// Returns a description of valid values if the parameter is invalid.
    pub fn watchdog_timeout(&self) -> Result<Duration, &'static str> {
        let Some(text) = self.params.get("timeout") else { return Ok(*WATCHDOG_TIMEOUTS.start()) };
        let timeout = text.parse().map(Duration::from_secs).ok().or_else(|| parse_duration(text).ok());
        let timeout = timeout.filter(|timeout| timeout.subsec_nanos() == 0 && WATCHDOG_TIMEOUTS.contains(timeout));
        timeout.ok_or("must be whole seconds from 5 to 3600, such as 10 or \"1m\"")
    }

    /// Returns the parameter `devices` of an [`SBD`] device: the paths of its disks.
    ///
    /// # Errors
    /// Returns a description of valid values if the parameter is invalid.
    pub fn disks(&self) -> Result<Vec<&str>, &'static str> {
        let text = self.params.get("devices").map(String::as_str).unwrap_or_default();
        let disks: Vec<&str> = text.split(',').map(str::trim).collect();
        let is_path = |disk: &&str| disk.starts_with("/dev/") && disk.len() > "/dev/".len();
        let is_new = |at: usize| !disks[..at].contains(&disks[at]);
        let is_right = disks.len() <= MAX_DISKS && disks.iter().all(is_path) && (0..disks.len()).all(is_new);
        is_right.then_some(disks).ok_or("must be one to three different disks, such as \"/dev/sdb,/dev/sdc,/dev/sdd\"")
    }
}

impl DeviceAction {
    /// All actions of fence devices.
    pub const ALL: [DeviceAction; 5] =
        [DeviceAction::Off, DeviceAction::On, DeviceAction::Reboot, DeviceAction::Status, DeviceAction::Monitor];

    /// Returns the action's name in a cluster file, which most agents use too.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            DeviceAction::Off => "off",
            DeviceAction::On => "on",
            DeviceAction::Reboot => "reboot",
            DeviceAction::Status => "status",
            DeviceAction::Monitor => "monitor",
        }
    }

    /// Returns `true` if a successful call named `call` can be accepted as this action. A query does not prove that a
    /// node is off, and actions that only query must not switch the power.
    #[must_use]
    pub fn accepts_call(self, call: &str) -> bool {
        let asks = matches!(call, "status" | "monitor" | "list" | "list-status" | "validate-all");
        let shows = matches!(call, "metadata" | "meta-data" | "manpage" | "diag" | "help" | "version");
        match self {
            DeviceAction::Status | DeviceAction::Monitor => asks,
            _ if asks || shows => false,
            DeviceAction::Off => !matches!(call, "on" | "enable" | "reboot" | "cycle"),
            DeviceAction::Reboot => !matches!(call, "on" | "enable"),
            DeviceAction::On => !matches!(call, "off" | "disable"),
        }
    }
}

impl fmt::Display for DeviceAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl Confirm {
    /// Returns the value of `confirm` in a cluster file.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Confirm::All => "all",
            Confirm::Any => "any",
        }
    }
}
