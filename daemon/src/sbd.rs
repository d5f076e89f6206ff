//! Reads the shared disks through which this node receives fencing requests (`agent = "sbd"`, see `fencing::sbd`). Each
//! disk has its own thread and process, so that a disk that hangs blocks nothing else.

mod reader;
mod seen;

use crm::node::Input;
use fencing::sbd::{DiskSlot, reads_needed};
use fencing::watchdog::time_until_off;
use reader::DiskReader;
use seen::SeenDisks;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;

/// State shared by all readers of this node.
struct SharedState {
    /// Set after a request to stop this host. If the host continues to run, its watchdog must reset it.
    is_condemned: AtomicBool,
    /// Channel for requests to leave the cluster.
    dismissed: UnboundedSender<Input>,
    seen: SeenDisks,
}

/// Readers of the disks with messages for this node.
pub struct SbdDisks {
    node: Arc<SharedState>,
    slot: Option<DiskSlot>,
    readers: Vec<DiskReader>,
}

impl SbdDisks {
    /// Starts without any disks. The record of disks read since the last boot is next to `socket`, the control socket.
    /// `dismissed` receives requests to leave the cluster.
    pub fn new(socket: &Path, dismissed: UnboundedSender<Input>) -> SbdDisks {
        let seen = SeenDisks::open(socket.with_file_name("disks-seen"));
        let node = SharedState { is_condemned: AtomicBool::new(false), dismissed, seen };
        SbdDisks { node: Arc::new(node), slot: None, readers: Vec::new() }
    }

    /// Reads the disks of the active configuration. `timeout` is that of the watchdog.
    pub fn apply_slot(&mut self, slot: Option<DiskSlot>, timeout: Option<Duration>) {
        if self.slot == slot {
            return;
        }
        // The threads of dropped readers end on their own.
        self.readers.clear();
        let disks = slot.iter().flat_map(|slot| slot.disks.iter().map(|disk| (disk, &slot.name)));
        for (disk, name) in disks {
            match DiskReader::start(disk, name, timeout.map(time_until_off).unwrap_or_default(), Arc::clone(&self.node))
            {
                Ok(reader) => self.readers.push(reader),
                Err(error) => tracing::error!("cannot read the SBD disk {}: {error}", disk.display()),
            }
        }
        self.slot = slot;
    }

    /// Returns `true` if a node without quorum may keep running, because it reads enough disks to receive any fencing
    /// request. `timeout` is that of the watchdog.
    pub fn reads_enough_disks(&self, timeout: Duration) -> bool {
        let Some(slot) = &self.slot else { return false };
        let read = self.readers.iter().filter(|reader| reader.is_up_to_date(timeout)).count();
        read >= reads_needed(slot.disks.len())
    }

    /// Returns `true` after a request to stop this host.
    pub fn is_stop_requested(&self) -> bool {
        self.node.is_condemned.load(Ordering::SeqCst)
    }

    /// Stops reading after this node has left cleanly. Messages from before the next start will be ignored.
    pub fn stop_reading(&mut self) {
        self.readers.clear();
        self.node.seen.delete_record();
    }
}
