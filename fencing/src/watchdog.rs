//! Nodes that reset themselves through a watchdog (`agent = "watchdog"`). Defines the timeouts for the node, which
//! feeds its watchdog only while it may stay up, and for the other nodes, which wait for the reset.

mod keeper;

pub use keeper::{WatchdogCommand, WatchdogKeeper};

use config::{Config, Device, NodeId};
use std::path::PathBuf;
use std::time::Duration;

/// Name of the fence agent in the cluster file.
pub const AGENT: &str = config::WATCHDOG;

/// Minimum timeout of a watchdog. An isolated node needs part of it to notice that it is isolated.
const MIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum time in which the members agree on a new view, in token timeouts.
const VIEW_CHANGE_TOKENS: u32 = 4;

/// Maximum time in which the members agree on a new view if they need the vote of an arbiter.
const ARBITER_VIEW_CHANGE: Duration = Duration::from_secs(12);

/// Watchdog that resets a host.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Watchdog {
    /// Path of the watchdog device.
    pub device: PathBuf,
    /// Time without a heartbeat after which the watchdog resets the host.
    pub timeout: Duration,
}

/// Returns the watchdog that must reset this node, if the cluster file has one.
#[must_use]
pub fn watchdog_of(config: &Config, node: &NodeId) -> Option<Watchdog> {
    let device = device_of(config, node)?;
    let parameter = if device.agent == AGENT { "device" } else { "watchdog" };
    let path = device.params.get(parameter).map_or("/dev/watchdog", String::as_str);
    // Until the members have agreed on a new view, a node does not know whether it may stay up.
    let agreeing = if config.quorum.arbiter.is_some() { ARBITER_VIEW_CHANGE } else { Duration::ZERO };
    // Invalid timeouts were rejected with the cluster file.
    let timeout = device.watchdog_timeout().unwrap_or_default().max(MIN_TIMEOUT);
    let timeout = timeout.max(config.cluster.token * VIEW_CHANGE_TOKENS).max(agreeing);
    // Watchdogs count whole seconds.
    let timeout = Duration::from_secs(timeout.as_secs() + u64::from(timeout.subsec_nanos() > 0));
    Some(Watchdog { device: PathBuf::from(path), timeout })
}

/// Returns the device by which this node resets itself. The cluster file has at most one for each node.
pub(crate) fn device_of<'a>(config: &'a Config, node: &NodeId) -> Option<&'a Device> {
    let mut devices = config.devices.values().filter(|_| config.properties.fencing_enabled);
    devices.find(|device| device.needs_watchdog() && device.plugs.contains_key(node))
}

/// Returns the time after which a lost node is certainly off, counted from the fencing request. The node notices the
/// loss at about the same time as the others, and then stops feeding its watchdog. The second timeout is a margin.
#[must_use]
pub fn time_until_off(timeout: Duration) -> Duration {
    timeout * 2
}
