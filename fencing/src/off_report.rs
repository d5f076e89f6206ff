//! Reports of devices that a node is off, and what follows if the node turns out to run.
//!
//! Such a device probably controls another host. Its "off" would prove nothing, and would cost that host its power. So
//! it is not called for this node until its wiring changes in the cluster file, or an operator's test succeeds. A later
//! "on" does not suffice: the other host may have been switched on. Nor does another name of the device.

use config::{Config, Device, DeviceId, NodeId};
use membership::Incarnation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// Time in which a host must lose its power after its devices have confirmed. A later reply proves them wrong.
pub const POWER_DOWN_TIME: Duration = Duration::from_secs(5);

/// Report of one or more devices that a node is off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffReport {
    /// Node that was reported as off.
    pub target: NodeId,
    /// Incarnation of the node when the devices were called.
    pub incarnation: Incarnation,
    /// Devices that reported it together, each with its [`wiring`].
    pub devices: BTreeMap<DeviceId, u64>,
    /// Origin of the report.
    pub source: ReportSource,
}

/// Origin of an [`OffReport`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReportSource {
    /// A check has read the power state.
    Check,
    /// The devices have confirmed a fencing.
    Confirmation,
    /// The devices were called to switch off, and the caller was lost instead of the target.
    LostCaller,
}

impl OffReport {
    /// Returns `true` if the cluster file still wires all devices to the node as it did then.
    #[must_use]
    pub fn applies_to(&self, config: &Config) -> bool {
        let exists = |then: &u64| config.devices.values().any(|device| wiring(device, &self.target) == Some(*then));
        self.devices.values().all(exists)
    }

    /// Returns `true` if a device with this [`wiring`] for `target` has made the report.
    #[must_use]
    pub fn is_from(&self, target: &NodeId, wiring: u64) -> bool {
        self.target == *target && self.devices.values().any(|known| *known == wiring)
    }

    /// Describes the error of the devices, if the node was running.
    #[must_use]
    pub fn describe_error(&self, config: &Config) -> String {
        let (devices, target) = (self.device_names(), &self.target);
        let cause = if self.has_watchdog(config) {
            "its watchdog does not reset it"
        } else {
            "the plug may belong to another host"
        };
        match self.source {
            ReportSource::Check => describe_wrong_state(&devices, target),
            ReportSource::Confirmation => format!(
                "{target} was confirmed off by {devices}, but it was running: its host was paused or restored from a \
                 snapshot, or {cause}"
            ),
            ReportSource::LostCaller => {
                format!("the node that fenced {target} with {devices} was lost twice: the plug may be its own")
            }
        }
    }

    /// Returns `true` if one of the devices relies on the watchdog of the node.
    #[must_use]
    pub fn has_watchdog(&self, config: &Config) -> bool {
        let mut wirings =
            config.devices.values().filter(|it| it.needs_watchdog()).filter_map(|it| wiring(it, &self.target));
        wirings.any(|it| self.is_from(&self.target, it))
    }

    /// Returns `true` if the devices have confirmed a fencing.
    #[must_use]
    pub fn is_confirmation(&self) -> bool {
        self.source == ReportSource::Confirmation
    }

    /// Returns the names of the devices, joined with "and".
    #[must_use]
    pub fn device_names(&self) -> String {
        self.devices.keys().map(DeviceId::as_str).collect::<Vec<_>>().join(" and ")
    }
}

/// Describes a device that reports a running node as off.
#[must_use]
pub fn describe_wrong_state(device: &str, target: &NodeId) -> String {
    format!("{device} reports that {target} is off, but it is running: the plug may belong to another host")
}

/// Returns a checksum of what a device switches for `target`, and how. Returns `None` if it does not cover the node.
#[must_use]
pub fn wiring(device: &Device, target: &NodeId) -> Option<u64> {
    let mut words: Vec<String> = device.outlets(target)?.iter().map(ToString::to_string).collect();
    words.extend(config::DeviceAction::ALL.map(|action| device.agent_action(action).to_owned()));
    Some(membership::codec::checksum(words.join("\n").as_bytes()))
}

/// Returns the reason why a device must not be called to fence `target`. `wrong` are the reports that have turned out
/// to be wrong.
#[must_use]
pub fn barred_because(config: &Config, wrong: &[OffReport], target: &NodeId, device: &DeviceId) -> Option<String> {
    let device = config.devices.get(device)?;
    if !device.enabled {
        return Some(format!("{} is disabled", device.name));
    }
    let is_own = |report: &&OffReport| wiring(device, target).is_some_and(|it| report.is_from(target, it));
    wrong.iter().filter(is_own).find(|report| report.applies_to(config)).map(|it| it.describe_error(config))
}
