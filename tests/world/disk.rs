//! The disk of one node: data that survives a power failure, and pending writes. A write is atomic, as with a temporary
//! file that is renamed.

use cib::{Durable, Generation};

#[derive(Debug, Default)]
pub(crate) struct Disk {
    /// Last written durable part of the CIB; `None` if none was ever written.
    pub(crate) durable: Option<Durable>,
    /// Highest ring number that may have been used.
    pub(crate) ring_number: u64,
    /// `true` if the node was set up to start a new cluster.
    has_founding_mark: bool,
    /// `true` while every write fails. On a full disk, that happens only if the state has outgrown its files.
    pub(crate) read_only: bool,
    /// `true` if the next write of the state fails.
    pub(crate) fails_once: bool,
    /// `true` while writes are slow.
    pub(crate) slow: bool,
    writing: Option<Durable>,
    waiting: Option<Durable>,
}

/// Result of a write of the CIB's durable part.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum WriteResult {
    /// The version is stored.
    Stored(Generation),
    /// The write has failed, and is repeated.
    Failed(Generation),
    /// There was nothing to write.
    Nothing,
}

impl Disk {
    /// Creates the disk of a node with which the cluster is first set up.
    pub(crate) fn of_founder() -> Disk {
        Disk { has_founding_mark: true, ..Disk::default() }
    }

    /// Creates a disk from an old copy.
    pub(crate) fn restored(durable: Durable, ring_number: u64) -> Disk {
        Disk { durable: Some(durable), ring_number, ..Disk::default() }
    }

    /// Returns `true` if the node may start a new cluster. The first stored state uses up the mark.
    pub(crate) fn may_found(&self) -> bool {
        self.has_founding_mark && self.durable.as_ref().is_none_or(|it| it.generation == Generation::default())
    }

    /// Returns the factor by which writes are slower than usual.
    pub(crate) fn slow_factor(&self) -> u64 {
        if self.slow { 40 } else { 1 }
    }

    /// Accepts a version to write. Returns `true` if the disk was idle and the write begins now.
    pub(crate) fn store(&mut self, durable: Durable) -> bool {
        if self.writing.is_some() {
            self.waiting = Some(durable);
            return false;
        }
        self.writing = Some(durable);
        true
    }

    /// Completes the current write. With `lies`, it reports success without writing.
    pub(crate) fn finish_write(&mut self, lies: bool) -> WriteResult {
        let Some(durable) = self.writing.take() else { return WriteResult::Nothing };
        let generation = durable.generation;
        if std::mem::take(&mut self.fails_once) || self.read_only {
            // A newer version replaces the failed one.
            self.writing = Some(self.waiting.take().unwrap_or(durable));
            return WriteResult::Failed(generation);
        }
        if !lies {
            self.durable = Some(durable);
        }
        self.writing = self.waiting.take();
        WriteResult::Stored(generation)
    }

    /// Returns `true` if a write is pending.
    pub(crate) fn is_writing(&self) -> bool {
        self.writing.is_some()
    }

    /// Aborts all writes because the daemon has ended. With `reached`, the current one was already on disk.
    pub(crate) fn abort_writes(&mut self, reached: bool) {
        self.waiting = None;
        if let Some(durable) = self.writing.take()
            && reached
            && !self.read_only
        {
            self.durable = Some(durable);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Disk, WriteResult};
    use cib::Generation;

    fn version(index: u64) -> cib::Durable {
        let mut durable = cib::Durable::first(String::new());
        durable.generation = Generation::new(1, index);
        durable
    }

    #[test]
    fn a_later_version_replaces_one_not_yet_begun() {
        let mut disk = Disk::default();
        assert!(disk.store(version(1)));
        assert!(!disk.store(version(2)));
        assert!(!disk.store(version(3)));
        assert_eq!(disk.finish_write(false), WriteResult::Stored(version(1).generation));
        assert!(disk.is_writing());
        assert_eq!(disk.finish_write(false), WriteResult::Stored(version(3).generation));
        assert_eq!(disk.durable, Some(version(3)));
    }

    #[test]
    fn an_interrupted_write_is_lost_and_a_read_only_disk_keeps_the_old() {
        let mut disk = Disk::default();
        disk.store(version(1));
        disk.finish_write(false);
        disk.store(version(2));
        disk.abort_writes(false);
        assert_eq!(disk.durable, Some(version(1)));
        disk.read_only = true;
        disk.store(version(3));
        assert_eq!(disk.finish_write(false), WriteResult::Failed(version(3).generation));
        assert!(disk.is_writing());
        assert_eq!(disk.durable, Some(version(1)));
    }
}
