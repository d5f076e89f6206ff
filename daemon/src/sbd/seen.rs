//! Records the SBD disks that this host has read since it booted.
//!
//! After a boot, a message in this node's slot is outdated: the host was reset since. After a restart of only the
//! daemon, the message may concern services that still run here, and must be obeyed.

use crate::boot::kernel_boot_id;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Record of the SBD disks that were read since the last boot.
pub(super) struct SeenDisks {
    file: PathBuf,
    boot: String,
    disks: Mutex<BTreeSet<String>>,
}

impl SeenDisks {
    /// Reads the record. A record from before the last boot is ignored.
    pub(super) fn open(file: PathBuf) -> SeenDisks {
        SeenDisks::open_for_boot(file, kernel_boot_id())
    }

    fn open_for_boot(file: PathBuf, boot: String) -> SeenDisks {
        let text = fs::read_to_string(&file).unwrap_or_default();
        let mut lines = text.lines();
        let is_ours = lines.next() == Some(&boot);
        let disks = lines.filter(|_| is_ours).map(str::to_owned).collect();
        SeenDisks { file, boot, disks: Mutex::new(disks) }
    }

    /// Returns `true` if this disk was read since the boot.
    pub(super) fn contains(&self, disk: &Path) -> bool {
        self.disks().contains(&*disk.to_string_lossy())
    }

    /// Records that this disk is read.
    pub(super) fn add_disk(&self, disk: &Path) {
        let mut disks = self.disks();
        disks.insert(disk.to_string_lossy().into_owned());
        let text: String = [&self.boot].into_iter().chain(&*disks).map(|line| format!("{line}\n")).collect();
        if let Err(error) = fs::write(&self.file, text) {
            tracing::warn!("cannot write the record of SBD disks {}: {error}", self.file.display());
        }
    }

    /// Deletes the record, because this node has left cleanly.
    pub(super) fn delete_record(&self) {
        self.disks().clear();
        // The file may not exist.
        let _ = fs::remove_file(&self.file);
    }

    fn disks(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.disks.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_outlive_the_daemon_and_not_the_boot() {
        let file = std::env::temp_dir().join(format!("paceline-seen-{}", std::process::id()));
        let open = |boot: &str| SeenDisks::open_for_boot(file.clone(), boot.to_owned());
        let (disk, other) = (Path::new("/dev/sdb"), Path::new("/dev/sdc"));
        let first = open("one");
        assert!(!first.contains(disk));
        first.add_disk(disk);
        let next = open("one");
        assert!(next.contains(disk) && !next.contains(other));
        assert!(!open("two").contains(disk), "it has booted");
        next.delete_record();
        assert!(!open("one").contains(disk), "it has left cleanly");
    }
}
