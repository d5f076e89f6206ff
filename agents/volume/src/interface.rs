//! Inputs and outputs of an [`Instance`](crate::Instance).

use crate::Device;
use api::volume::{Holder, Record, Report, StoredCopy};
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

/// Options of the volume that the decisions depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// Name of this node.
    pub node: NodeId,
    /// Directory at which the volume is mounted.
    pub mount: String,
    /// Space of each copy, in bytes.
    pub size: u64,
    /// Volume group for new copies; `None` for files.
    pub pool: Option<String>,
    /// Time without the second copy after which it is replaced.
    pub replace_after: Duration,
    /// Interval between comparisons; zero for none.
    pub compare_every: Duration,
}

/// State that the cluster has ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Goal {
    /// No device exists.
    Stopped,
    /// Any copy of this node follows the other one.
    Unpromoted,
    /// The volume is mounted.
    Promoted,
}

/// Event for an instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The deadline has come, or the cluster or the device may have changed.
    Wake,
    /// The cluster has ordered a state. [`Output::Reply`] follows.
    Request(Goal),
    /// The cluster file has changed.
    Reload(Options),
    /// Result of [`Output::Observe`].
    Observed(Box<Observation>),
    /// Result of [`Output::Run`], with the cause of a failure.
    Done(Result<(), String>),
}

/// Effect that an instance wants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Read the cluster, and after that the host.
    Observe,
    /// Change the host or the record.
    Run(Action),
    /// Tell the cluster about this node.
    Publish(Publication),
    /// End the last request.
    Reply(Result<(), String>),
}

/// State of the cluster and the host.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Observation {
    /// State of the cluster; `None` without quorum, or without a reply of the daemon.
    pub cluster: Option<Snapshot>,
    /// Device of the volume; `None` if it is down.
    pub device: Option<Device>,
    /// State of its file system.
    pub mount: Mount,
    /// Copies of volumes with this name on the host.
    pub stored: Vec<StoredCopy>,
    /// [Copy](StoredCopy::copy) that has kept its proof since the host has booted. Attaching a copy clears this.
    pub proven: Option<u64>,
    /// Reason why the host cannot take a new copy, as the rest of a sentence after "VOLUME on NODE".
    pub obstacle: Option<String>,
    /// Wall clock, milliseconds since 1970.
    pub wall_ms: u64,
}

/// State of the file system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mount {
    /// Not mounted anywhere.
    #[default]
    Absent,
    /// Mounted at its directory, for writing.
    Writable,
    /// Mounted only for reading, or only at other directories.
    Unusable,
}

/// State of a cluster that has quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// Record of this volume; `None` if it is new, or if the cluster was restored from a backup.
    pub record: Option<Record>,
    /// Number for a new record; `None` if there must be none.
    pub free_number: Option<u8>,
    /// Reports of the other members.
    pub reports: BTreeMap<NodeId, Report>,
    /// Nodes that are members, or whose daemon restarts as planned.
    pub members: BTreeSet<NodeId>,
    /// Holders of the volume that this one stays with; `None` if there is none.
    pub leader: Option<Vec<NodeId>>,
    /// Number of copies of other volumes on each node.
    pub loads: BTreeMap<NodeId, usize>,
    /// Address of each member for the traffic of this volume.
    pub addresses: BTreeMap<NodeId, String>,
}

/// Settings of the connection to a peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// Copy of the peer. No other copy can connect.
    pub peer: Holder,
    /// Addresses of this node and of the peer.
    pub addresses: [String; 2],
    /// Public key of the peer; `None` without encryption.
    pub key: Option<String>,
    /// `true` if this copy loses after a split brain.
    pub discards: bool,
}

/// Change of the host or the record. Each can be repeated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Store this record on a quorum, if it is still the successor.
    Store(Record),
    /// Create an empty copy.
    Create(StoredCopy),
    /// Delete a copy.
    Delete(StoredCopy),
    /// Give the attached copy this size.
    Extend(StoredCopy),
    /// Create the device, and attach this copy without connecting it.
    Attach(StoredCopy),
    /// Remove the device.
    Down {
        /// `true` if the copy is proven and disconnected. It then stays proven, because a primary must first exclude
        /// it.
        keeps_proof: bool,
    },
    /// Try to connect.
    Connect(Link),
    /// End the connection at once.
    Disconnect,
    /// Declare two new copies equal.
    SkipFirstCopy,
    /// Become the primary.
    Promote {
        /// `true` if DRBD would refuse that, because it cannot know what the record says.
        is_forced: bool,
    },
    /// Become a secondary.
    Demote,
    /// Create the file system.
    Format,
    /// Give the device and the file system all space of the copies.
    Grow,
    /// Mount the file system.
    Mount,
    /// Unmount the file system, and kill processes that prevent this.
    Unmount,
    /// Kill the users of the file system, and detach the disk.
    Detach,
    /// Let suspended writes continue.
    Resume,
    /// Begin to compare all blocks.
    Compare,
}

/// State of this node, for the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Publication {
    /// Report for other nodes and for operators.
    pub report: Report,
    /// Promotion score; `None` forbids a promotion.
    pub score: Option<u32>,
    /// `true` if the instance is promoted.
    pub is_promoted: bool,
    /// Reason why the cluster must recover the instance.
    pub failure: Option<String>,
}

impl Action {
    /// Returns `true` if both are the same kind of action.
    pub(crate) fn is_like(&self, other: &Action) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Action::Store(record) => return write!(f, "stores that it {record}"),
            Action::Connect(link) => return write!(f, "connects to {}", link.peer.node),
            Action::Create(_) => "creates a new copy",
            Action::Delete(_) => "deletes a copy that was replaced",
            Action::Extend(_) => "extends its copy",
            Action::Attach(_) => "attaches its copy",
            Action::Down { .. } => "removes its device",
            Action::Disconnect => "disconnects",
            Action::SkipFirstCopy => "declares both new copies equal",
            Action::Promote { .. } => "becomes the primary",
            Action::Demote => "becomes a secondary",
            Action::Format => "creates the file system",
            Action::Grow => "grows the file system",
            Action::Mount => "mounts the file system",
            Action::Unmount => "unmounts the file system",
            Action::Detach => "kills the users of the file system, because their writes cannot continue",
            Action::Resume => "lets suspended writes fail",
            Action::Compare => "compares both copies",
        })
    }
}
