//! Storage of the CIB's durable part on this node's disk.
//!
//! A new version overwrites `cib.json.new`, and then the two files exchange their names. After a power failure,
//! `cib.json` has either the old or the new content. Both files are padded and keep their blocks, so a full disk takes
//! a new version, too.

use crate::Misconfigured;
use crate::config_history::ConfigHistory;
use crate::decisions::DecisionFiles;
use crate::dropped::DroppedChanges;
use crate::moved_passwords;
use crate::secrets::HostKey;
use anyhow::{Context, Result, bail};
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::{Durable, Generation};
use config::NodeId;
use crm::node::Input;
use membership::VERSIONS;
use nix::fcntl::{AT_FDCWD, RenameFlags, renameat2};
use nix::sys::statvfs::statvfs;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fmt;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

const FILE: &str = "cib.json";
const SPARE: &str = "cib.json.new";
const LOCK: &str = "lock";
const DAMAGED: &str = "cib.damaged.json";

/// Field of a [`Durable`] that the file has in encrypted form.
const SECRETS: &str = "secrets";

/// Minimum room for the growth of the state, in bytes.
const MIN_ROOM: usize = 32 << 10;

/// Free bytes and inodes that are always enough. A small file system needs a twentieth of its size.
const ENOUGH_FREE: (u64, u64) = (256 << 20, 1000);

/// Interval between attempts to write the file after a failure.
const RETRY: Duration = Duration::from_secs(1);

/// Duration of a write after which it is reported as a failure.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// Content of the file. `format` is the protocol version that was active: a release that does not support it cannot
/// read the file. `durable` is a [`Durable`] as another release may have written it: the checksum also covers
/// fields that this release does not know.
#[derive(Serialize, Deserialize)]
struct Stored {
    format: u8,
    checksum: String,
    durable: Value,
}

/// Returns the checksum of a JSON value: that of its compact text with sorted keys.
fn checksum(durable: &Value) -> String {
    format!("{:016x}", membership::codec::checksum(durable.to_string().as_bytes()))
}

/// Error for a stored CIB whose bytes are not those that were written, with the cause.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Damaged(String);

/// Returns the stored part of the CIB in a state directory, or `None` if there is none, as at the very first start.
/// Also works while a daemon uses the directory.
///
/// # Errors
/// Fails if the file cannot be read, is from another release, or is [`Damaged`].
pub fn read_state(directory: &Path, key: &HostKey) -> Result<Option<Durable>> {
    let path = directory.join(FILE);
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error).with_context(|| format!("cannot read {}", path.display())),
    };
    let damaged = |cause: &dyn fmt::Display| Damaged(format!("{} is damaged: {cause}", path.display()));
    let mut stored: Stored = serde_json::from_slice(&bytes).map_err(|error| damaged(&error))?;
    if !VERSIONS.contains(stored.format) {
        bail!(Misconfigured(format!(
            "{} uses protocol {}, and release {} supports {VERSIONS}: install the release that wrote the file",
            path.display(),
            stored.format,
            env!("CARGO_PKG_VERSION")
        )));
    }
    if checksum(&stored.durable) != stored.checksum {
        bail!(damaged(&"the checksum is wrong"));
    }
    config::stored::migrate_state(&mut stored.durable, stored.format);
    if let Some(sealed) = stored.durable.get(SECRETS).and_then(Value::as_str) {
        let hint = "Restore the key. If other nodes have the state, you can instead delete it and";
        let secrets =
            key.open(sealed).map_err(|error| Misconfigured(format!("{error:#}. {hint} {}", path.display())))?;
        stored.durable[SECRETS] = serde_json::to_value(secrets)?;
    }
    let unreadable = || Misconfigured(format!("{} was written by a release that this one cannot read", path.display()));
    serde_json::from_value(stored.durable).map(Some).with_context(unreadable)
}

/// Checks that a daemon could overwrite its files. Without a new ring number, it could not join the cluster.
///
/// # Errors
/// Fails with the cause.
pub fn check_writable(directory: &Path) -> Result<()> {
    let opened = open_in_place(&directory.join(LOCK));
    opened.map(drop).with_context(|| format!("cannot write to {}", directory.display()))
}

/// Returns the risk of a state directory that is read-only or almost full. Writes nothing, so a frozen file system does
/// not block it.
pub fn find_risk(directory: &Path, me: &NodeId) -> Option<Risk> {
    let path = directory.display();
    if let Err(error) = File::options().write(true).open(directory.join(LOCK)) {
        return Some(Risk::new(ProblemKind::Disk, me, format!("{me} cannot write its state to {path}: {error}")));
    }
    let disk = statvfs(directory).ok()?;
    let (bytes, inodes) = ENOUGH_FREE;
    let lacks_space = disk.blocks_available() < (disk.blocks() / 20).min(bytes / disk.fragment_size().max(1));
    let lacks_inodes = disk.files_available() < (disk.files() / 20).min(inodes);
    let what = lacks_space.then_some("space").or(lacks_inodes.then_some("inodes"))?;
    let advice = format!("Make room on that disk, but delete nothing in {path}");
    let text = format!("the disk of {path} on {me} is almost full: it is low on free {what}");
    Some(Risk::new(ProblemKind::Disk, Topic::Label(format!("{path} on {me}")), text).with_advice(advice))
}

/// Opens or creates a file, and keeps its blocks.
fn open_in_place(path: &Path) -> io::Result<File> {
    File::options().create(true).truncate(false).write(true).mode(0o600).open(path)
}

/// Opens a file and enlarges it, as far as the disk allows, for a state of `size` bytes that may grow.
fn reserve_room(path: &Path, size: usize) -> io::Result<(File, usize)> {
    let file = open_in_place(path)?;
    let length = || file.metadata().map(|it| usize::try_from(it.len()).unwrap_or(usize::MAX));
    let (old, wanted) = (length()?, (size + size / 4 + MIN_ROOM).next_multiple_of(MIN_ROOM));
    // On a full disk, the present room must be enough.
    let _ = file.write_all_at(&vec![b' '; wanted.saturating_sub(old)], old as u64);
    length().map(|length| (file, length))
}

/// Locked state directory: only one daemon at a time can use it.
#[derive(Debug)]
pub struct StateDirectory {
    path: PathBuf,
    pub key: HostKey,
    /// Cluster file of the first start.
    pub first_file: Option<PathBuf>,
    // Held until the daemon ends.
    _lock: File,
}

impl StateDirectory {
    /// Opens and locks the directory, and creates it if necessary.
    ///
    /// # Errors
    /// Fails if the directory cannot be created, or if another daemon uses it.
    pub fn open(path: &Path, keys_directory: &Path) -> Result<StateDirectory> {
        fs::create_dir_all(path).with_context(|| format!("cannot create the state directory {}", path.display()))?;
        let lock_path = path.join(LOCK);
        // On a read-only disk, the daemon runs to report the cause.
        let lock = open_in_place(&lock_path).or_else(|error| File::open(&lock_path).map_err(|_| error));
        let lock = lock.with_context(|| format!("cannot open {}", lock_path.display()))?;
        // The last daemon may have ended between an exchange and its sync. An error shows at the next write.
        let _ = File::open(path).and_then(|it| it.sync_all());
        match lock.try_lock() {
            Ok(()) => Ok(StateDirectory {
                path: path.to_owned(),
                key: HostKey::new(keys_directory),
                first_file: None,
                _lock: lock,
            }),
            Err(fs::TryLockError::WouldBlock) => {
                bail!("another pacelined already uses the state directory {}; stop it first", path.display())
            }
            Err(fs::TryLockError::Error(error)) => {
                Err(error).with_context(|| format!("cannot lock {}", lock_path.display()))
            }
        }
    }

    /// Returns the stored part of the CIB, as [`read_state`] does.
    ///
    /// # Errors
    /// Fails as [`read_state`] does.
    pub fn load(&self) -> Result<Option<Durable>> {
        read_state(&self.path, &self.key)
    }

    /// Renames a damaged file, so that the node has no state. Returns the new path.
    ///
    /// # Errors
    /// Fails if the file cannot be renamed.
    pub fn rename_damaged(&self) -> Result<PathBuf> {
        let (from, to) = (self.path.join(FILE), self.path.join(DAMAGED));
        fs::rename(&from, &to).with_context(|| format!("cannot rename the damaged file {}", from.display()))?;
        Ok(to)
    }

    /// Stores a configuration and waits until it is on the disk.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn store(&self, durable: &Durable) -> Result<()> {
        let mut content = serde_json::to_value(durable).context("cannot encode the configuration")?;
        if !durable.secrets.is_empty() {
            content[SECRETS] = self.key.seal(&durable.secrets)?.into();
        }
        let stored = Stored { format: durable.protocol, checksum: checksum(&content), durable: content };
        let (path, spare) = (self.path.join(FILE), self.path.join(SPARE));
        let last = self.load().ok().flatten();
        let is_other_file =
            last.as_ref().is_none_or(|last| last.text != durable.text || last.revision != durable.revision);
        // The history can still have what a damaged file had.
        let last = last.or_else(|| ConfigHistory::new(&self.path).newest());
        let attempt = || -> io::Result<()> {
            let mut bytes = serde_json::to_vec_pretty(&stored)?;
            let size = bytes.len();
            let (file, room) = reserve_room(&spare, size)?;
            // The padding is before the last brace, so that a truncated file is invalid.
            bytes.truncate(size - 1);
            bytes.resize(room.max(size) - 1, b' ');
            bytes.push(b'}');
            file.write_all_at(&bytes, 0)?;
            file.sync_all()?;
            if let Some(last) = &last {
                let explain = |error| io::Error::other(format!("cannot keep its changes in `dropped`: {error}"));
                DroppedChanges::new(&self.path).archive(last, durable).map_err(explain)?;
            }
            // The first version has no file to exchange with, and some file systems support no exchange.
            renameat2(AT_FDCWD, &spare, AT_FDCWD, &path, RenameFlags::RENAME_EXCHANGE)
                .or_else(|_| fs::rename(&spare, &path))?;
            File::open(&self.path)?.sync_all()?;
            // This version is stored, even if there is no room for the next one.
            let spare = reserve_room(&spare, size);
            // The last version may have a password that is now a secret.
            if !durable.secrets.is_empty() {
                let _ = spare.and_then(|(file, room)| file.write_all_at(&vec![b' '; room], 0));
            }
            Ok(())
        };
        attempt().with_context(|| format!("cannot write {}", path.display()))?;
        self.update_history(durable, is_other_file);
        let moved = moved_passwords::find(last.as_ref(), durable);
        if !moved.is_empty() && moved_passwords::replace(&self.path, self.first_file.as_deref(), &moved) {
            moved_passwords::erase_in_events(&self.path, &moved);
            DecisionFiles::new(&self.path).replace_values(moved);
        }
        Ok(())
    }

    /// Adds the stored cluster file to the history if it is new or missing there. Members wait for this write.
    fn update_history(&self, durable: &Durable, is_new: bool) {
        let history = ConfigHistory::new(&self.path);
        if (is_new || !history.has_version(durable.revision))
            && let Err(error) = history.add_version(durable)
        {
            tracing::warn!("cannot add the cluster file {} to `paceline config log`: {error:#}", durable.revision);
        }
    }

    /// Starts the thread that writes the versions sent to it. `answer` is called for each stored version and for each
    /// new error. Failed writes are repeated until they succeed or a newer version replaces them.
    pub fn into_writer(self, answer: impl Fn(StoreResult) + Send + 'static) -> Result<Sender<Durable>> {
        let (sender, receiver) = channel();
        std::thread::Builder::new()
            .name("disk".into())
            .spawn(move || self.write_loop(&receiver, &answer))
            .context("cannot start the disk thread")?;
        Ok(sender)
    }

    fn write_loop(&self, receiver: &Receiver<Durable>, answer: &dyn Fn(StoreResult)) {
        self.load().ok().flatten().inspect(|stored| self.update_history(stored, false));
        let mut waiting: Option<Durable> = None;
        let mut last_reason = String::new();
        loop {
            let next = if waiting.is_some() {
                match receiver.recv_timeout(RETRY) {
                    Ok(durable) => Some(durable),
                    Err(RecvTimeoutError::Timeout) => None,
                    Err(RecvTimeoutError::Disconnected) => return,
                }
            } else {
                match receiver.recv() {
                    Ok(durable) => Some(durable),
                    Err(_) => return,
                }
            };
            // The newest version contains every earlier change.
            let newest = receiver.try_iter().last().or(next).or(waiting.take());
            let Some(durable) = newest else { continue };
            match self.store(&durable) {
                Ok(()) => {
                    last_reason.clear();
                    waiting = None;
                    answer(StoreResult::Stored(durable.generation));
                }
                Err(error) => {
                    let reason = format!("{error:#}");
                    if reason != last_reason {
                        answer(StoreResult::Failed { generation: durable.generation, reason: reason.clone() });
                        last_reason = reason;
                    }
                    waiting = Some(durable);
                }
            }
        }
    }
}

/// Detects a disk that does not respond.
#[derive(Debug, Default)]
pub struct WriteMonitor(Option<(Instant, Generation)>);

impl WriteMonitor {
    /// Records that a write was requested.
    pub fn start_write(&mut self, now: Instant, generation: Generation) {
        self.0.get_or_insert((now, generation));
    }

    /// Records a result of the disk thread.
    pub fn finish_write(&mut self) {
        self.0 = None;
    }

    /// Returns when to check the write in progress, if any.
    pub fn deadline(&self) -> Option<Instant> {
        self.0.map(|(since, _)| since + WRITE_TIMEOUT)
    }

    /// Returns a report if a write takes too long, once for each write.
    pub fn check_write(&mut self, now: Instant) -> Option<StoreResult> {
        let (_, generation) = self.0.take_if(|(since, _)| now >= *since + WRITE_TIMEOUT)?;
        let reason = format!("the disk has not completed a write for {} s", WRITE_TIMEOUT.as_secs());
        Some(StoreResult::Failed { generation, reason })
    }
}

/// Report of the disk thread.
#[derive(Debug)]
pub enum StoreResult {
    /// This version is stored.
    Stored(Generation),
    /// This version could not be stored; the write will be repeated.
    Failed {
        /// Version that could not be stored.
        generation: Generation,
        /// Failed operation and its cause.
        reason: String,
    },
}

impl From<StoreResult> for Input {
    fn from(result: StoreResult) -> Input {
        match result {
            StoreResult::Stored(generation) => Input::Stored(generation),
            StoreResult::Failed { generation, reason } => Input::StoreFailed { generation, reason },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Damaged, StateDirectory, StoreResult, WRITE_TIMEOUT, WriteMonitor};
    use crate::Misconfigured;
    use cib::{Durable, Generation};
    use std::path::PathBuf;
    use std::sync::mpsc::channel;
    use std::time::Instant;

    fn scratch(name: &str) -> PathBuf {
        let dir = std::env::temp_dir().join(format!("paceline-disk-{name}-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&dir);
        dir
    }

    fn durable(index: u64) -> Durable {
        let first = Durable::first(format!("# version {index}\n"));
        Durable { generation: Generation::new(3, index), ..first }
    }

    #[test]
    fn what_was_stored_is_found_again() {
        let dir = scratch("round-trip");
        let (tell, receiver) = channel();
        let state = StateDirectory::open(&dir, &dir).unwrap();
        assert!(state.load().unwrap().is_none());
        let writer = state.into_writer(move |written| tell.send(written).unwrap()).unwrap();
        let stamped = Durable { generation: Generation::new(4, 0), ..durable(2) };
        for version in [durable(1), durable(2), stamped.clone()] {
            writer.send(version.clone()).unwrap();
            match receiver.recv().unwrap() {
                StoreResult::Stored(generation) => assert_eq!(generation, version.generation),
                StoreResult::Failed { reason, .. } => panic!("{reason}"),
            }
        }
        drop(writer);
        assert!(receiver.recv().is_err(), "the disk thread ends with its writer");
        let again = StateDirectory::open(&dir, &dir).unwrap();
        assert_eq!(again.load().unwrap().unwrap(), stamped);
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_disk_that_does_not_respond_is_reported_once() {
        let (start, generation) = (Instant::now(), Generation::new(3, 1));
        let mut monitor = WriteMonitor::default();
        assert!(monitor.deadline().is_none() && monitor.check_write(start).is_none());
        monitor.start_write(start, generation);
        monitor.start_write(start + WRITE_TIMEOUT / 2, Generation::new(3, 2));
        assert!(monitor.check_write(start + WRITE_TIMEOUT / 2).is_none());
        let due = monitor.deadline().unwrap();
        assert!(
            matches!(monitor.check_write(due), Some(StoreResult::Failed { generation: it, .. }) if it == generation)
        );
        assert!(monitor.check_write(due).is_none());
        monitor.start_write(due, generation);
        monitor.finish_write();
        assert!(monitor.check_write(due + 2 * WRITE_TIMEOUT).is_none());
    }

    #[test]
    fn secrets_are_in_no_file_and_need_the_key_of_the_host() {
        let dir = scratch("secrets");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        let secrets = config::SecretValues::from([("db".parse().unwrap(), config::SecretValue::new("hidden"))]);
        let dropped = Durable { secrets: secrets.into(), revision: api::Revision(5), ..Durable::first(String::new()) };
        let next = Durable { secrets: dropped.secrets.clone(), ..durable(1) };
        [&dropped, &next].into_iter().for_each(|it| state.store(it).unwrap());
        assert_eq!(state.load().unwrap(), Some(next));
        for file in [dir.join("cib.json"), super::DroppedChanges::new(&dir).files()[0].with_extension("json")] {
            assert!(!std::fs::read_to_string(file).unwrap().contains("hidden"));
        }
        let (path, me) = (dir.join("secrets.key"), "alpha".parse().unwrap());
        let start = || super::read_state(&dir, &super::HostKey::new(&dir));
        std::fs::remove_file(&path).unwrap();
        assert!(start().unwrap_err().is::<Misconfigured>());
        std::fs::create_dir(&path).unwrap();
        assert!(state.key.check_file(&me).is_some() && state.store(&dropped).is_err());
        std::fs::remove_dir(&path).unwrap();
        std::fs::write(&path, resource_agents_io::SecretKey::generate().to_text().expose()).unwrap();
        assert_eq!(state.key.check_file(&me), None);
        assert_eq!(start().unwrap().unwrap().secrets, dropped.secrets);
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn later_versions_need_no_new_blocks_or_inodes() {
        let dir = scratch("in-place");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        let store = |durable: Durable| {
            state.store(&durable).unwrap();
            assert_eq!(state.load().unwrap(), Some(durable));
            let files = [super::FILE, super::SPARE].map(|name| std::fs::metadata(dir.join(name)).unwrap());
            files.map(|it| (std::os::unix::fs::MetadataExt::ino(&it), it.len()))
        };
        let [one, other] = store(durable(1));
        assert_eq!(store(Durable { text: "#".repeat(9000), ..durable(2) }), [other, one]);
        assert_eq!(store(durable(3)), [one, other]);
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_missing_or_empty_version_is_written_again_at_the_start() {
        let dir = scratch("repair");
        let (history, file) = (super::ConfigHistory::new(&dir), dir.join(format!("versions/{:020}.json", 4)));
        let open = || StateDirectory::open(&dir, &dir).unwrap();
        open().store(&Durable { revision: api::Revision(4), ..durable(1) }).unwrap();
        for damage in [|file| std::fs::write(file, ""), std::fs::remove_file] {
            damage(&file).unwrap();
            let closed = channel().1;
            open().write_loop(&closed, &|_| ());
            assert_eq!(history.newest().unwrap().text, durable(1).text);
        }
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_second_daemon_is_refused() {
        let dir = scratch("lock");
        let _first = StateDirectory::open(&dir, &dir).unwrap();
        let message = format!("{:#}", StateDirectory::open(&dir, &dir).unwrap_err());
        assert!(message.contains("already uses"), "{message}");
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_cluster_file_that_only_the_history_has_is_archived() {
        let dir = scratch("only-history");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        let version =
            |revision, text: &str| Durable { revision: api::Revision(revision), text: text.to_owned(), ..durable(7) };
        for (next, dropped) in [(version(4, "# newer"), 0), (version(3, "# lost"), 0), (version(2, "# older"), 1)] {
            state.store(&version(3, "# lost")).unwrap();
            std::fs::write(dir.join("cib.json"), "damaged").unwrap();
            state.store(&next).unwrap();
            assert_eq!(super::DroppedChanges::new(&dir).files().len(), dropped, "{}", next.text);
        }
        std::fs::remove_dir_all(&dir).unwrap();
    }

    /// File of release 0.1.0. Later releases must read it, and write the same bytes until another protocol is active.
    #[test]
    fn the_file_of_the_first_release_stays_the_same() {
        let dir = scratch("first-release");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        let first = include_str!("disk/7.json").trim_end();
        std::fs::write(dir.join("cib.json"), first).unwrap();
        let durable = state.load().unwrap().unwrap();
        assert!(durable.fencings.iter().next().is_some() && durable.author.is_some());
        state.store(&durable).unwrap();
        let written = std::fs::read_to_string(dir.join("cib.json")).unwrap();
        assert_eq!(format!("{}}}", written.strip_suffix('}').unwrap().trim_end_matches(' ')), first);
        std::fs::remove_dir_all(&dir).unwrap();
    }

    /// A later release adds fields, and an earlier one lacks some. Both files are valid here.
    #[test]
    fn files_of_other_releases_are_read() {
        let dir = scratch("releases");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        state.store(&durable(7)).unwrap();
        let path = dir.join("cib.json");
        let mut stored: super::Stored = serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
        let fields = stored.durable.as_object_mut().unwrap();
        assert!(fields.remove("fencings").is_some());
        fields.insert("a-new-field".to_owned(), serde_json::json!({ "b": 1, "a": [2.5] }));
        stored.checksum = super::checksum(&stored.durable);
        std::fs::write(&path, serde_json::to_vec(&stored).unwrap()).unwrap();
        assert_eq!(state.load().unwrap().unwrap(), durable(7));
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn a_damaged_file_is_distinguished_from_one_of_another_release() {
        let dir = scratch("damage");
        let state = StateDirectory::open(&dir, &dir).unwrap();
        state.store(&durable(7)).unwrap();
        let path = dir.join("cib.json");
        let changed = std::fs::read_to_string(&path).unwrap().replace("version 7", "version 8");
        for bytes in [changed.as_bytes(), b"{ \"format\": 1, ", b"{ \"checksum\": \"\xff\" }", b""] {
            std::fs::write(&path, bytes).unwrap();
            let error = state.load().unwrap_err();
            assert!(error.is::<Damaged>(), "{error:#}");
        }
        state.store(&Durable { protocol: u8::MAX, ..durable(7) }).unwrap();
        let error = state.load().unwrap_err();
        assert!(error.is::<Misconfigured>() && !error.is::<Damaged>(), "{error:#}");
        std::fs::remove_dir_all(&dir).unwrap();
    }
}
