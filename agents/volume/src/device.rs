//! State of a DRBD device.

use serde::{Deserialize, Serialize};

/// State of a disk, in the words of DRBD.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Disk {
    /// Detached, usually after an error.
    Diskless,
    /// New, or the target of a resync that has not ended.
    Inconsistent,
    /// Whole, but known to lack writes.
    Outdated,
    /// Whole, and not compared with the peer since it was attached.
    Consistent,
    /// Whole, and not known to lack writes.
    UpToDate,
    /// Changing, or that of a peer that is not connected.
    #[default]
    Unknown,
}

/// State of the connection to the peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Connection {
    /// DRBD does not try to connect.
    #[default]
    StandAlone,
    /// DRBD tries to connect.
    Connecting,
    /// Both disks get each write.
    Established,
    /// One disk also gets the blocks that it lacks, or is about to.
    Resyncing,
    /// Both disks get each write, and their blocks are compared.
    Comparing,
}

/// State of a DRBD device, as one node sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Device {
    /// `true` if this node may write.
    pub is_primary: bool,
    /// `true` while writes wait for a handler.
    pub is_suspended: bool,
    /// Disk of this node.
    pub disk: Disk,
    /// Connection to the peer.
    pub connection: Connection,
    /// Disk of the peer.
    pub peer_disk: Disk,
    /// `true` if the peer is connected, and may write.
    pub is_peer_primary: bool,
    /// Bytes in which the disks are known to differ.
    pub out_of_sync: u64,
    /// Part of the resync or comparison that is done, in percent.
    pub percent: Option<u8>,
}

impl Disk {
    /// Returns `true` if the disk has a file system that can be mounted, however old.
    #[must_use]
    pub fn is_whole(self) -> bool {
        matches!(self, Disk::Outdated | Disk::Consistent | Disk::UpToDate)
    }
}

impl Device {
    /// Returns `true` if the peer is connected.
    #[must_use]
    pub fn is_connected(&self) -> bool {
        !matches!(self.connection, Connection::StandAlone | Connection::Connecting)
    }

    /// Returns `true` if the peer is connected, and has each write of this node.
    #[must_use]
    pub fn has_equal_peer(&self) -> bool {
        matches!(self.connection, Connection::Established | Connection::Comparing) && self.peer_disk == Disk::UpToDate
    }

    /// Returns `true` if both disks have each write.
    #[must_use]
    pub fn is_mirrored(&self) -> bool {
        self.disk == Disk::UpToDate && self.has_equal_peer()
    }

    /// Returns `true` if DRBD has compared this disk with that of the peer, and has found nothing newer there.
    #[must_use]
    pub fn is_proof(&self) -> bool {
        self.is_mirrored() || self.disk == Disk::UpToDate && self.is_connected() && self.peer_disk == Disk::Inconsistent
    }
}
