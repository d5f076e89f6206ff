//! Long work on a data directory. A power failure at any point leaves a state from which the next start continues.

use super::access::LAST_RULE;
use super::directory::{self, REWINDING, delete, names_in, replace_file, sync};
use super::error::cannot;
use super::peers::Endpoint;
use super::settings::{Settings, first_error};
use super::{Error, Result, archive, host_files, processes, query, server};
use api::replication::ReplicationState;
use postgresql::{History, Lsn, Position};
use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

/// Maximum number of rewinds whose discarded WAL is kept.
const MAX_DISCARDED: usize = 3;

/// Maximum size of the WAL that is kept of one rewind, in bytes.
const MAX_DISCARDED_SIZE: u64 = 1 << 30;

/// Starts of all messages that `pg_rewind --progress` prints before it changes the directory.
const BEFORE_CHANGES: [&str; 8] =
    ["connected to", "servers diverged", "rewinding from", "reading ", "error: ", "detail: ", "hint: ", "warning: "];

/// Timeout of the shutdown of a server.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(600);

/// Work that needs a stopped server.
#[derive(Clone, Debug)]
pub(super) enum Repair {
    /// Creates a new database.
    Create,
    /// Completes the crash recovery of a primary.
    Recover,
    /// Only stops the server, which then starts with other settings.
    Restart,
    /// Replays the archive into a backup, up to the target that an operator has set.
    Restore,
    /// Gets the segments of the primary's log between two offsets from the archive.
    Fetch(History, (Lsn, Lsn)),
    /// Returns to the offset at which the log left that of the primary.
    Rewind(Endpoint, Lsn),
    /// Replaces the data with a copy of the primary. Has the offset at which the logs forked, if they did.
    Copy(Endpoint, Option<Lsn>),
}

impl Repair {
    pub(super) fn state(&self) -> ReplicationState {
        match self {
            Repair::Restore => ReplicationState::Restoring,
            Repair::Rewind(..) => ReplicationState::Rewinding,
            Repair::Copy(..) => ReplicationState::Copying,
            Repair::Create | Repair::Recover | Repair::Restart | Repair::Fetch(..) => ReplicationState::Starting,
        }
    }

    /// Returns the name of the work in messages.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Repair::Create => "initdb",
            Repair::Restart => "a restart",
            Repair::Recover => "the crash recovery",
            Repair::Restore => "the restore",
            Repair::Fetch(..) => "restore_command",
            Repair::Rewind(..) => "pg_rewind",
            Repair::Copy(..) => "pg_basebackup",
        }
    }

    pub(super) fn run(&self, settings: &Settings) -> Result {
        processes::shut_down(settings, SHUTDOWN_TIMEOUT)?;
        match self {
            Repair::Create => replace_data(settings, |new| create(settings, new)),
            Repair::Restart => Ok(()),
            Repair::Recover => server::recover(settings),
            Repair::Restore => restore(settings),
            Repair::Fetch(history, range) => archive::fetch(settings, history, *range),
            Repair::Rewind(primary, fork) => rewind(settings, primary, *fork),
            Repair::Copy(primary, fork) => {
                replace_data(settings, |new| copy(settings, new, primary, *fork))?;
                host_files::restore(settings)
            }
        }
    }
}

fn copy(settings: &Settings, new: &Path, primary: &Endpoint, fork: Option<Lsn>) -> Result {
    let source = query::tool_connection(settings, primary);
    let options =
        ["--checkpoint=fast", "--no-manifest", "--no-password", "--label", archive::COPY_LABEL, "--dbname", &source];
    let with_remedy = |why: Error| {
        Error::Program(why.to_string().replace("is not empty", "is not empty; move the files of this tablespace away"))
    };
    settings.run_on(new, "pg_basebackup", &options).map_err(with_remedy)?;
    host_files::save(settings)?;
    fork.map_or(Ok(()), |fork| keep_discarded(settings, fork))
}

/// Runs the server without clients until it has begun a new timeline.
fn restore(settings: &Settings) -> Result {
    [settings.work.join(REWINDING), settings.data.join(server::STANDBY_SIGNAL)].iter().try_for_each(|it| delete(it))?;
    server::start_and_wait(settings, || ())?;
    processes::shut_down(settings, SHUTDOWN_TIMEOUT)?;
    // The standbys would copy the target, and log an error about it at each reload.
    let path = settings.data.join("postgresql.auto.conf");
    let text = directory::read(&path).unwrap_or_default();
    let kept = String::from_iter(text.split_inclusive('\n').filter(|line| !line.starts_with("recovery_target")));
    replace_file(&path, &kept).and_then(|_| sync(&path))
}

fn create(settings: &Settings, new: &Path) -> Result {
    settings.run_on(new, "initdb", &["--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"])?;
    let path = new.join("pg_hba.conf");
    let rules = directory::read(&path).map_err(cannot("read", &path))?;
    replace_file(&path, &format!("{LAST_RULE}\n{rules}host all all samenet scram-sha-256\n"))?;
    sync(&path)
}

fn rewind(settings: &Settings, primary: &Endpoint, fork: Lsn) -> Result {
    // Before its first checkpoint, pg_rewind 15 takes the primary to be on the old timeline.
    query::request_checkpoint(settings, Some(primary))?;
    keep_discarded(settings, fork)?;
    host_files::save(settings)?;
    let mark = settings.work.join(REWINDING);
    replace_file(&mark, "").and_then(|_| sync(&mark))?;
    if !directory::read_control(settings)?.is_clean {
        server::recover(settings)?;
    }
    host_files::delete_links(settings)?;
    let mut command = settings.command("pg_rewind");
    command.args(["--progress", "--no-ensure-shutdown", "--source-server", &query::tool_connection(settings, primary)]);
    let ended = command.arg("-D").arg(&settings.data).output().map_err(cannot("run", "pg_rewind".as_ref()))?;
    let text = String::from_utf8_lossy(&ended.stderr);
    // A signal has no exit code.
    if ended.status.success() || ended.status.code().is_some() && has_changed_nothing(&text) {
        host_files::restore(settings)?;
        directory::prepare_standby(settings)?;
        delete(&mark)?;
    }
    ended.status.success().then_some(()).ok_or_else(|| Error::Program(first_error(&text)))
}

/// Returns `true` if the output of a failed rewind shows that it has only read.
fn has_changed_nothing(output: &str) -> bool {
    let mut messages = output.lines().filter_map(|line| line.strip_prefix("pg_rewind: "));
    !output.contains("copied") && messages.all(|it| BEFORE_CHANGES.iter().any(|start| it.starts_with(start)))
}

/// Copies the segments from the fork on, and deletes the oldest such copies.
fn keep_discarded(settings: &Settings, fork: Lsn) -> Result {
    let (control, wal, all) =
        (directory::read_control(settings)?, settings.data.join("pg_wal"), settings.work.join("discarded-wal"));
    let kept = all.join(format!("{:08X}-{:016X}", control.applied.timeline, fork.0));
    fs::create_dir_all(&kept).map_err(cannot("create", &kept))?;
    names_in(&all)
        .iter()
        .rev()
        .map(|name| all.join(name))
        .filter(|it| *it != kept)
        .skip(MAX_DISCARDED - 1)
        .try_for_each(|it| delete(&it))?;
    let (size, names) = (control.segment_size, names_in(&wal));
    let segments = names.iter().filter_map(|name| Some((name, Position::of_segment(name, size)?)));
    let history = History::parse(&directory::history_file(settings, control.applied.timeline), control.applied);
    // Later segments are only reserved space. A standby that has crashed does not know its end.
    let is_written = |start: Position| start.lsn <= control.applied.lsn || !control.is_clean;
    let discarded = segments
        .filter(|(_, it)| it.lsn.0 + size > fork.0 && it.timeline >= history.timeline_at(fork) && is_written(*it));
    for (name, _) in discarded.take((MAX_DISCARDED_SIZE / size) as usize) {
        let copy = |from: fs::File| io::copy(&mut from.take(size), &mut directory::create(&kept.join(name))?);
        directory::open(&wal.join(name)).and_then(copy).map_err(cannot("write", &kept))?;
        sync(&kept.join(name))?;
    }
    server::log(settings, &format!("the WAL that the primary does not have is kept in {}", kept.display()));
    sync(&kept)
}

/// Returns a text that only this data directory has, and none that an operator has restored in its place.
fn identity(data: &Path) -> Option<String> {
    let file = fs::metadata(data.join("PG_VERSION")).ok()?;
    let created = file.created().or_else(|_| file.modified()).ok()?.duration_since(std::time::UNIX_EPOCH).ok()?;
    Some(format!("{} {}\n", file.ino(), created.as_nanos()))
}

/// Lets `fill` create a complete data directory, and only then replaces the old one. That is deleted if the agent has
/// created it, and otherwise renamed.
fn replace_data(settings: &Settings, fill: impl FnOnce(&Path) -> Result) -> Result {
    let (data, [new, old, created]) = (&settings.data, ["new", "old", "created"].map(|name| settings.work.join(name)));
    [&new, &old].into_iter().try_for_each(|it| delete(it))?;
    fill(&new)?;
    if !names_in(data).is_empty() {
        let is_own = directory::read(&created).is_ok_and(|known| Some(known) == identity(data));
        let kept = data.with_added_extension(jiff::Timestamp::now().strftime("replaced-%Y%m%d-%H%M%S").to_string());
        let target = if is_own { &old } else { &kept };
        fs::rename(data, target).map_err(cannot("rename", data))?;
        server::log(settings, &format!("the old data directory is now {}", target.display()));
        sync(&settings.work)?;
    }
    delete(&settings.work.join(REWINDING))?;
    replace_file(&created, &identity(&new).unwrap_or_default()).and_then(|_| sync(&created))?;
    fs::rename(&new, data).map_err(cannot("create", data))?;
    sync(data).and_then(|()| delete(&old))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_rewind_that_has_not_begun_to_copy_has_changed_nothing() {
        let start = "pg_rewind: connected to server\npg_rewind: reading source file list\n";
        let error = "pg_rewind: error: server closed the connection unexpectedly\n\tThis probably means";
        assert!(super::has_changed_nothing(&format!("{start}{error}")));
        assert!(!super::has_changed_nothing(&format!("{start}pg_rewind: need to copy 52 MB\n{error}")));
    }
}
