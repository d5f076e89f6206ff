//! Fencing through messages on shared disks (`agent = "sbd"`). Every node has a slot on each disk and reads it
//! regularly. A node that finds a reset message there resets itself. A node that can neither read its disks nor belongs
//! to a quorate partition is reset by its watchdog. The sender waits until one of the two must have happened.
//!
//! **Why this is safe.** A message counts as sent when it is on [`writes_needed`] disks. Without quorum, a node feeds
//! its watchdog only while it reads [`reads_needed`] disks, so it finds the message on at least one of them. Its last
//! reading without the message keeps it running for the time [`max_reading_age`]. One watchdog timeout later it is off.
//! The sum of both times is below [`crate::watchdog::time_until_off`].

pub mod disk;
mod layout;

pub use layout::{
    DiskHeader, DiskMessage, DiskTimeouts, LayoutError, MessageType, SECTORS, SlotSearch, find_slot, is_same_name,
    used_slots,
};

use crate::watchdog;
use config::{Config, NodeId};
use std::path::PathBuf;
use std::time::Duration;

/// Name of the fence agent in the cluster file.
pub const AGENT: &str = config::SBD;

/// Slot of a node on its shared disks, for messages to the node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskSlot {
    /// Shared disks that contain the slot.
    pub disks: Vec<PathBuf>,
    /// Name of the node's slot on each disk.
    pub name: String,
}

/// Returns the message slot of a node, if the cluster file has disks for it.
#[must_use]
pub fn slot_of(config: &Config, node: &NodeId) -> Option<DiskSlot> {
    let device = watchdog::device_of(config, node).filter(|device| device.agent == AGENT)?;
    let disks = device.disks().ok()?.into_iter().map(PathBuf::from).collect();
    Some(DiskSlot { disks, name: device.plugs.get(node)?.clone() })
}

/// Returns the number of disks to which a message must be written before it counts as sent.
#[must_use]
pub fn writes_needed(disks: usize) -> usize {
    disks / 2 + 1
}

/// Returns the number of disks that a node must read so that it misses no message.
#[must_use]
pub fn reads_needed(disks: usize) -> usize {
    disks + 1 - writes_needed(disks)
}

/// Returns `true` if the nodes of a device may run the daemon of `sbd`, whose watchdog the cluster cannot see.
#[must_use]
pub fn trusts_daemon(device: &config::Device) -> bool {
    device.params.iter().any(|(key, value)| {
        key.replace('-', "_") == "sbd_daemon" && resource_agents::metadata::parse_bool(value) == Some(true)
    })
}

/// Returns for how long a successful reading keeps a node without quorum alive. `timeout` is that of its watchdog.
#[must_use]
pub fn max_reading_age(timeout: Duration) -> Duration {
    timeout / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_message_can_be_on_other_disks_than_those_that_are_read() {
        for disks in 1..=3 {
            assert!(writes_needed(disks) <= disks && reads_needed(disks) <= disks);
            assert!(writes_needed(disks) + reads_needed(disks) > disks, "{disks} disks");
        }
        assert_eq!((writes_needed(3), reads_needed(3)), (2, 2), "one of three disks may fail");
        assert_eq!((writes_needed(2), reads_needed(2)), (2, 1), "one disk of two keeps nodes running, but fences none");
    }

    #[test]
    fn a_node_reads_the_slot_that_the_file_names() {
        let text = "cluster.name = \"t\"\nnodes.a.addresses = [\"10.0.0.1\"]\nnodes.b.addresses = [\"10.0.0.2\"]\n\
                    nodes.c.addresses = [\"10.0.0.3\"]\n[fencing.disks]\nagent = \"sbd\"\nnodes = { a = \"host1\", b = \"b\" }\n\
                    params = { devices = \"/dev/sdb, /dev/sdc\", timeout = \"10s\", watchdog = \"/dev/watchdog1\" }\n";
        let config = config::parse(text).config.unwrap();
        let [a, c] = ["a", "c"].map(|name| NodeId::new(name).unwrap());
        let slot = slot_of(&config, &a).unwrap();
        assert_eq!((slot.name.as_str(), slot.disks), ("host1", vec!["/dev/sdb".into(), "/dev/sdc".into()]));
        let watchdog = watchdog::watchdog_of(&config, &a).unwrap();
        assert_eq!((watchdog.timeout.as_secs(), watchdog.device), (10, "/dev/watchdog1".into()));
        assert_eq!((slot_of(&config, &c), watchdog::watchdog_of(&config, &c)), (None, None));
    }
}
