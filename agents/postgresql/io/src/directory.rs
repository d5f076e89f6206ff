//! Files of the data directory, and those of the agent next to it.

use super::cannot;
use super::limits::LIMITS;
use super::server::{RECOVERY_SIGNAL, STANDBY_SIGNAL};
use super::settings::Settings;
use super::{Error, Result, links};
use nix::libc::{O_NOCTTY, O_NONBLOCK};
use postgresql::{Content, History, LastRole, LowSpace, Lsn, Position};
use std::fs::{self, File};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// File of the agent that exists while a rewind or a copy has left the data unusable.
pub(super) const REWINDING: &str = "rewinding";

/// Maximum size of a text file, in bytes.
const MAX_TEXT: u64 = 16 << 20;

/// Free bytes that are enough for a disk of any size. A smaller one needs a tenth.
const ENOUGH_FREE: u64 = 4 << 30;

/// Free bytes below which a disk counts as full.
const LEAST_FREE: u64 = 1 << 20;

/// Values of the control file.
pub(super) struct Control {
    pub(super) system: u64,
    /// `true` after a shutdown with a checkpoint.
    pub(super) is_clean: bool,
    pub(super) last_role: LastRole,
    /// Start of the last checkpoint record.
    pub(super) checkpoint: Lsn,
    /// Offset at which the next replay begins.
    pub(super) redo: Lsn,
    /// Position up to which the data files may have changes. The log can be longer.
    pub(super) applied: Position,
    /// Values of the [`LIMITS`] on the primary.
    pub(super) limits: Vec<(&'static str, u32)>,
    /// Size of a WAL segment, in bytes.
    pub(super) segment_size: u64,
}

/// Returns the content of the data directory, unless that is a database.
pub(super) fn find_other_content(settings: &Settings) -> Result<Option<Content>> {
    Ok(match fs::read_dir(&settings.data).map(|mut entries| entries.next().is_none()) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(cannot("read", &settings.data)(error)),
        Err(_) | Ok(true) => Some(Content::Empty),
        Ok(false) if settings.data.join(RECOVERY_SIGNAL).exists() => Some(Content::Backup),
        Ok(false) if settings.work.join(REWINDING).exists() => Some(Content::Damaged),
        Ok(false) => (!settings.data.join("PG_VERSION").exists()).then_some(Content::Other),
    })
}

pub(super) fn read_control(settings: &Settings) -> Result<Control> {
    let text = settings.run_on(&settings.data, "pg_controldata", &[""; 0])?;
    let label = read(&settings.data.join("backup_label")).unwrap_or_default();
    parse_control(&text, &label, settings.data.join(STANDBY_SIGNAL).exists())
}

/// Parses the output of `pg_controldata`. After a rewind or a copy, the server prefers the `label` to it.
fn parse_control(text: &str, label: &str, has_standby_signal: bool) -> Result<Control> {
    let value = |name: &str| text.lines().find_map(|line| Some(line.strip_prefix(name)?.strip_prefix(':')?.trim()));
    let position =
        |timeline, lsn| Some(Position { timeline: value(timeline)?.parse().ok()?, lsn: Lsn::parse(value(lsn)?)? });
    let start = label.strip_prefix("START WAL LOCATION: ").and_then(|it| it.split(' ').next());
    let read = || {
        let state = value("Database cluster state")?;
        let checkpoint = position("Latest checkpoint's TimeLineID", "Latest checkpoint location")?;
        let minimum = position("Min recovery ending loc's timeline", "Minimum recovery ending location")?;
        let last_role = match state {
            // A new copy has the state of its source.
            _ if !label.is_empty() => LastRole::Standby,
            "in production" | "shutting down" | "in crash recovery" => LastRole::CrashedPrimary,
            // A shutdown has interrupted the crash recovery. pg_rewind would not know the end of the log.
            "shut down in recovery" if minimum.lsn == Lsn(0) => LastRole::CrashedPrimary,
            "shut down" if !has_standby_signal => LastRole::StoppedPrimary,
            _ => LastRole::Standby,
        };
        Some(Control {
            system: value("Database system identifier")?.parse().ok()?,
            is_clean: state.starts_with("shut down") && last_role != LastRole::CrashedPrimary,
            last_role,
            checkpoint: checkpoint.lsn,
            redo: Lsn::parse(start.or(value("Latest checkpoint's REDO location"))?)?,
            applied: Position { lsn: Lsn(checkpoint.lsn.0 + 1), ..checkpoint }.max(minimum),
            limits: LIMITS.iter().filter_map(|(name, label)| Some((*name, value(label)?.parse().ok()?))).collect(),
            segment_size: value("Bytes per WAL segment")?.parse().ok()?,
        })
    };
    read().filter(|_| !text.contains("WARNING")).ok_or(Error::DamagedControl)
}

/// Opens a regular file or a directory. Never waits for the writer of a FIFO.
pub(super) fn open(path: &Path) -> io::Result<File> {
    let file = File::options().read(true).custom_flags(O_NONBLOCK | O_NOCTTY).open(path)?;
    let kind = file.metadata()?;
    if kind.is_file() || kind.is_dir() { Ok(file) } else { Err(io::Error::other("not a regular file")) }
}

/// Reads a regular file of limited size.
pub(super) fn read(path: &Path) -> io::Result<String> {
    let text = io::read_to_string(open(path)?.take(MAX_TEXT))?;
    if text.len() < MAX_TEXT as usize { Ok(text) } else { Err(ErrorKind::FileTooLarge.into()) }
}

/// Creates a new file, in place of any file or link with this name.
pub(super) fn create(path: &Path) -> io::Result<File> {
    let _ = fs::remove_file(path);
    File::options().write(true).create_new(true).mode(0o600).open(path)
}

/// Replaces a file in one step. Returns `false` if it already had this text.
pub(super) fn replace_file(path: &Path, text: &str) -> Result<bool> {
    if read(path).is_ok_and(|old| old == text) {
        return Ok(false);
    }
    let new = path.with_added_extension("new");
    let written =
        create(&new).and_then(|mut file| file.write_all(text.as_bytes())).and_then(|()| fs::rename(&new, path));
    written.map(|()| true).map_err(cannot("write", path))
}

/// Replaces a file in one step, which then survives a power failure.
pub(super) fn store_file(path: &Path, text: &str) -> Result {
    if replace_file(path, text)? { sync(path) } else { Ok(()) }
}

/// Makes a file or directory, and its name, survive a power failure.
pub(super) fn sync(path: &Path) -> Result {
    path.ancestors().take(2).try_for_each(|it| open(it)?.sync_all()).map_err(cannot("write", path))
}

/// Deletes a file or directory, if it exists.
pub(super) fn delete(path: &Path) -> Result {
    let Ok(kind) = path.symlink_metadata() else { return Ok(()) };
    if kind.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }.map_err(cannot("delete", path))?;
    sync(&path.with_file_name(""))
}

/// Passes each file below a path to a function. Follows no links.
fn visit_files(path: &Path, visit: &mut impl FnMut(&fs::Metadata)) {
    for entry in fs::read_dir(path).into_iter().flatten().flatten() {
        match entry.metadata() {
            Ok(kind) if kind.is_dir() => visit_files(&entry.path(), visit),
            other => other.iter().for_each(&mut *visit),
        }
    }
}

/// Returns the size of the tables in bytes.
pub(super) fn measure(settings: &Settings) -> u64 {
    let tablespaces = links::read(settings).into_iter().filter(|(link, _)| link != "pg_wal").map(|(_, it)| it);
    let mut size = 0;
    tablespaces.chain([settings.data.join("base")]).for_each(|it| visit_files(&it, &mut |file| size += file.len()));
    size
}

/// Returns a number that changes with each file of the database.
pub(super) fn fingerprint(settings: &Settings) -> u64 {
    let mut hasher = DefaultHasher::new();
    for directory in links::read(settings).values().chain([&settings.data]) {
        visit_files(directory, &mut |file| (file.ino(), file.len(), file.modified().ok()).hash(&mut hasher));
    }
    hasher.finish()
}

/// Checks the disks of the data, of the WAL and of the tablespaces.
pub(super) fn find_low_space(settings: &Settings) -> Option<LowSpace> {
    let all =
        [settings.data.clone(), settings.data.join("pg_wal")].into_iter().chain(links::read(settings).into_values());
    let low = all.filter_map(|path| {
        let (disk, directory) = (nix::sys::statvfs::statvfs(&path).ok()?, path.display().to_string());
        let [free, size] = [disk.blocks_available(), disk.blocks()].map(|it| it.saturating_mul(disk.fragment_size()));
        (free < (size / 10).min(ENOUGH_FREE)).then_some(LowSpace { directory, is_full: free < LEAST_FREE })
    });
    low.min_by_key(|it| !it.is_full)
}

/// Returns the names in a directory, sorted.
pub(super) fn names_in(directory: &Path) -> Vec<String> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut names = Vec::from_iter(entries.filter_map(|it| it.file_name().into_string().ok()));
    names.sort();
    names
}

fn history_path(settings: &Settings, timeline: u32) -> PathBuf {
    settings.data.join("pg_wal").join(History::file_name(timeline))
}

/// Returns the text of a timeline's history; empty if there is none.
pub(super) fn history_file(settings: &Settings, timeline: u32) -> String {
    read(&history_path(settings, timeline)).unwrap_or_default()
}

/// Returns the history of a log with this end.
pub(super) fn history(settings: &Settings, end: Position) -> History {
    History::parse(&history_file(settings, end.timeline), end)
}

/// Keeps the next promotion from using these timelines: the server takes the first one without a history file.
pub(super) fn skip_timelines(settings: &Settings, timelines: std::ops::Range<u32>) -> Result {
    let mut missing = timelines.map(|it| history_path(settings, it)).filter(|path| !path.exists());
    missing.try_for_each(|path| store_file(&path, ""))
}

/// Makes the server start as a standby of its own log. With the history of a later timeline, it would refuse to start,
/// or leave its log at the fork. It gets that file again when it has replayed all that it has.
pub(super) fn prepare_standby(settings: &Settings) -> Result {
    let names = names_in(&settings.data.join("pg_wal"));
    let newest = names.iter().filter_map(|name| Some(Position::of_segment(name, 1)?.timeline)).max();
    let known = names.iter().filter_map(|name| u32::from_str_radix(name.strip_suffix(".history")?, 16).ok());
    known
        .filter(|it| newest.is_some_and(|newest| *it > newest))
        .try_for_each(|it| delete(&history_path(settings, it)))?;
    store_file(&settings.data.join(STANDBY_SIGNAL), "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shutdown_does_not_end_a_crash_recovery() {
        let parse = |state: &str, minimum: &str| {
            let text = format!(
                "Database system identifier: 7\nDatabase cluster state: {state}\nLatest checkpoint location: 0/20\n\
                 Latest checkpoint's REDO location: 0/10\nLatest checkpoint's TimeLineID: 1\nBytes per WAL segment: 16\n\
                 Minimum recovery ending location: {minimum}\nMin recovery ending loc's timeline: 0"
            );
            parse_control(&text, "", false).map(|it| (it.last_role, it.is_clean)).unwrap()
        };
        assert_eq!(parse("shut down in recovery", "0/0"), (LastRole::CrashedPrimary, false));
        assert_eq!(parse("shut down in recovery", "0/30"), (LastRole::Standby, true));
        assert_eq!(parse("shut down", "0/0"), (LastRole::StoppedPrimary, true));
    }

    #[test]
    fn links_fifos_and_huge_files_mislead_no_access() {
        let directory = std::env::temp_dir().join(format!("paceline-pg-files-{}", std::process::id()));
        fs::create_dir(&directory).unwrap();
        let [file, draft, victim, huge] = ["file", "file.new", "victim", "huge"].map(|name| directory.join(name));
        std::os::unix::fs::symlink(&victim, draft).unwrap();
        nix::unistd::mkfifo(&file, nix::sys::stat::Mode::S_IRWXU).unwrap();
        File::create(&huge).unwrap().set_len(1 << 30).unwrap();
        assert!([&file, &huge, Path::new("/dev/zero")].iter().all(|it| read(it).is_err()) && sync(&file).is_err());
        assert_eq!(replace_file(&file, "text"), Ok(true));
        assert!(!victim.exists());
        assert_eq!(read(&file).unwrap(), "text");
        fs::remove_dir_all(directory).unwrap();
    }
}
