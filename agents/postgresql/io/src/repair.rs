//! Long work on a data directory. A power failure at any point leaves a state from which the next start continues.

use super::access::LAST_RULE;
use super::cannot;
use super::directory::{self, REWINDING, delete, names_in, store_file, sync};
use super::links::{self, Links};
use super::settings::{Settings, first_error};
use super::{Error, Result, archive, host_files, processes, query, server, wal};
use postgresql::{Archive, Endpoint, Lsn, Position, Repair};
use std::fs;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::Duration;

/// Maximum number of rewinds whose discarded WAL is kept.
const MAX_DISCARDED: usize = 3;

/// Maximum size of the WAL that is kept of one rewind, in bytes.
const MAX_DISCARDED_SIZE: u64 = 1 << 30;

/// Timeout of the shutdown of a server.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(600);

/// Part of a repair that is done, in percent.
pub(super) type Percent = Mutex<Option<u8>>;

/// Runs a repair. After a restore, returns the state of the archive.
pub(super) fn run(settings: &Settings, repair: &Repair, percent: &Percent) -> Result<Option<Archive>> {
    processes::shut_down(settings, SHUTDOWN_TIMEOUT)?;
    match repair {
        Repair::Create => replace_data(settings, &Links::new(), |new| create(settings, new))?,
        Repair::Restart => {}
        Repair::Trim(end) => wal::trim(settings, *end)?,
        Repair::Restore => return restore(settings).map(|()| archive::after_restore(settings)),
        Repair::Fetch(history, range) => archive::fetch(settings, history, *range, percent)?,
        Repair::Rewind(primary, fork) => rewind(settings, primary, *fork, percent)?,
        Repair::Copy(primary, fork) => copy(settings, primary, *fork, percent)?,
    }
    Ok(None)
}

/// Runs a program with `--progress`, which makes it print lines such as "12/48 kB (25%)".
fn run_with_progress(command: &mut Command, percent: &Percent) -> Result {
    let spawned = command.arg("--progress").stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let (mut child, mut text) = (spawned.map_err(cannot("run", command.get_program().as_ref()))?, String::new());
    for line in BufReader::new(child.stderr.take().expect("it is piped")).split(b'\n').map_while(io::Result::ok) {
        let line = String::from_utf8_lossy(&line);
        match line.split_once("%)").and_then(|(start, _)| start.rsplit('(').next()?.parse().ok()) {
            Some(done) => *percent.lock().expect("a panic ends the process") = Some(done),
            None => text += &format!("{line}\n"),
        }
    }
    child.wait().is_ok_and(|it| it.success()).then_some(()).ok_or_else(|| Error::Program(first_error(&text)))
}

fn copy(settings: &Settings, primary: &Endpoint, fork: Option<Lsn>, percent: &Percent) -> Result {
    let (links, options) = links::plan_copy(settings, query::read_tablespaces(settings, primary)?)?;
    replace_data(settings, &links, |new| {
        let mut command = settings.command("pg_basebackup");
        command.args(["--checkpoint=fast", "--no-manifest", "--no-password", "--label", archive::COPY_LABEL]);
        command.args(options).args(["--dbname", &query::tool_connection(settings, primary), "-D"]).arg(new);
        run_with_progress(&mut command, percent).and_then(|()| host_files::save(settings))?;
        fork.map_or(Ok(()), |fork| keep_discarded(settings, fork))
    })?;
    host_files::restore(settings)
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
    store_file(&path, &kept)
}

fn create(settings: &Settings, new: &Path) -> Result {
    settings.run_on(new, "initdb", &["--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"])?;
    let path = new.join("pg_hba.conf");
    let rules = directory::read(&path).map_err(cannot("read", &path))?;
    store_file(&path, &format!("{LAST_RULE}\n{rules}host all all samenet scram-sha-256\n"))
}

fn rewind(settings: &Settings, primary: &Endpoint, fork: Lsn, percent: &Percent) -> Result {
    // Before its first checkpoint, pg_rewind 15 takes the primary to be on the old timeline.
    query::request_checkpoint(settings, Some(primary))?;
    keep_discarded(settings, fork)?;
    host_files::save(settings)?;
    let mark = settings.work.join(REWINDING);
    store_file(&mark, "")?;
    if !directory::read_control(settings)?.is_clean {
        server::recover(settings)?;
    }
    host_files::delete_links(settings)?;
    let (mut command, before) = (settings.command("pg_rewind"), directory::fingerprint(settings));
    command.args(["--no-ensure-shutdown", "--source-server", &query::tool_connection(settings, primary), "-D"]);
    let result = run_with_progress(command.arg(&settings.data), percent);
    if result.is_ok() || directory::fingerprint(settings) == before {
        host_files::restore(settings)?;
        directory::prepare_standby(settings)?;
        delete(&mark)?;
    }
    result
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
    let history = directory::history(settings, control.applied);
    let discarded = segments.filter(|(name, it)| {
        it.lsn.0 + size > fork.0
            && it.timeline >= history.timeline_at(fork)
            && wal::has_begun(&wal.join(name), it.lsn.0)
    });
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

/// Lets `fill` create a complete data directory with these links, and only then replaces the old one. That is deleted
/// if the agent has created it, and otherwise renamed.
fn replace_data(settings: &Settings, links: &Links, fill: impl FnOnce(&Path) -> Result) -> Result {
    let (data, [new, old, created]) = (&settings.data, ["new", "old", "created"].map(|name| settings.work.join(name)));
    [&new, &old].into_iter().try_for_each(|it| delete(it))?;
    fill(&new)?;
    let is_own = directory::read(&created).is_ok_and(|known| Some(known) == identity(data));
    let kept = (!is_own).then(|| jiff::Timestamp::now().strftime("replaced-%Y%m%d-%H%M%S").to_string());
    if !links.is_empty() {
        store_file(&settings.work.join(REWINDING), "").and_then(|()| links::remember(settings, links.clone()))?;
        links::replace_files(links, &new, kept.as_deref())?;
    }
    if !names_in(data).is_empty() {
        let target = kept.map_or(old.clone(), |kept| data.with_added_extension(kept));
        fs::rename(data, &target).map_err(cannot("rename", data))?;
        server::log(settings, &format!("the old data directory is now {}", target.display()));
        sync(&settings.work)?;
    }
    delete(&settings.work.join(REWINDING))?;
    store_file(&created, &identity(&new).unwrap_or_default())?;
    fs::rename(&new, data).map_err(cannot("create", data))?;
    sync(data).and_then(|()| delete(&old))
}
