//! Long work on a data directory. A power failure at any point leaves a state from which the next start continues.

use super::access::LAST_RULE;
use super::directory::{self, REWINDING, names_in, replace_file, sync};
use super::peers::Endpoint;
use super::settings::{Settings, cannot};
use super::{Result, processes, query, server};
use api::replication::ReplicationState;
use postgresql::{Lsn, Position};
use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

/// Maximum number of rewinds whose discarded WAL is kept.
const MAX_DISCARDED: usize = 3;

/// Maximum size of the WAL that is kept of one rewind, in bytes.
const MAX_DISCARDED_SIZE: u64 = 1 << 30;

/// Work that needs a stopped server.
#[derive(Clone, Debug)]
pub(super) enum Repair {
    /// Creates a new database.
    Create,
    /// Completes the crash recovery of a primary.
    Recover,
    /// Only stops the server, which then starts with other settings.
    Restart,
    /// Returns to the offset at which the log left that of the primary.
    Rewind(Endpoint, Lsn),
    /// Replaces the data with a copy of the primary. Has the offset at which the logs forked, if they did.
    Copy(Endpoint, Option<Lsn>),
}

impl Repair {
    pub(super) fn state(&self) -> ReplicationState {
        match self {
            Repair::Create | Repair::Recover | Repair::Restart => ReplicationState::Starting,
            Repair::Rewind(..) => ReplicationState::Rewinding,
            Repair::Copy(..) => ReplicationState::Copying,
        }
    }

    /// Returns the name of the work in messages.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Repair::Create => "initdb",
            Repair::Restart => "a restart",
            Repair::Recover => "the crash recovery",
            Repair::Rewind(..) => "pg_rewind",
            Repair::Copy(..) => "pg_basebackup",
        }
    }

    pub(super) fn run(&self, settings: &Settings) -> Result {
        processes::shut_down(settings, Duration::from_secs(600))?;
        match self {
            Repair::Create => replace_data(settings, |new| create(settings, new)),
            Repair::Restart => Ok(()),
            Repair::Recover => server::recover(settings),
            Repair::Rewind(primary, fork) => rewind(settings, primary, *fork),
            Repair::Copy(primary, fork) => replace_data(settings, |new| {
                let source = query::tool_connection(settings, primary);
                let options = ["--checkpoint=fast", "--no-manifest", "--no-password", "--dbname", &source];
                let with_remedy =
                    |why: String| why.replace("is not empty", "is not empty; move the files of this tablespace away");
                settings.run_on(new, "pg_basebackup", &options).map_err(with_remedy)?;
                fork.map_or(Ok(()), |fork| keep_discarded(settings, fork))
            }),
        }
    }
}

fn create(settings: &Settings, new: &Path) -> Result {
    settings.run_on(new, "initdb", &["--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"])?;
    let path = new.join("pg_hba.conf");
    let rules = directory::read(&path).map_err(cannot("read", &path))?;
    replace_file(&path, &format!("{rules}{LAST_RULE}\nhost all all samenet scram-sha-256\n"))?;
    sync(&path)
}

fn rewind(settings: &Settings, primary: &Endpoint, fork: Lsn) -> Result {
    // Before its first checkpoint, pg_rewind 15 takes the primary to be on the old timeline.
    query::request_checkpoint(settings, Some(primary))?;
    keep_discarded(settings, fork)?;
    let mark = settings.work.join(REWINDING);
    replace_file(&mark, "").and_then(|_| sync(&mark))?;
    if !directory::read_control(settings)?.is_clean {
        server::recover(settings)?;
    }
    let source = query::tool_connection(settings, primary);
    settings.run_on(&settings.data, "pg_rewind", &["--no-ensure-shutdown", "--source-server", &source])?;
    directory::prepare_standby(settings)?;
    delete(&mark)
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
    let history =
        postgresql::History::parse(&directory::history_file(settings, control.applied.timeline), control.applied);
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

/// Deletes a file or directory of the agent, if it exists.
fn delete(path: &Path) -> Result {
    let Ok(kind) = path.symlink_metadata() else { return Ok(()) };
    if kind.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }.map_err(cannot("delete", path))?;
    sync(&path.with_file_name(""))
}
