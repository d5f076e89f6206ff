//! Marks of the archiver in `pg_wal/archive_status`, and segments from the archive.

use super::cannot;
use super::directory::{self, names_in};
use super::repair::Percent;
use super::settings::{Settings, output};
use super::{Error, Result, server};
use postgresql::{Archive, ArchiverState, History, Lsn, Mark, Marks, Position};
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// Label of the backups with which the agent copies the primary.
pub(super) const COPY_LABEL: &str = "copy for paceline";

/// Maximum size of the WAL that a standby gets from the archive before it replays that, in bytes.
const MAX_FETCHED: u64 = 1 << 30;

/// Path of a segment from the archive in the data directory. The server deletes this file at its next recovery.
const DRAFT: &str = "pg_wal/RECOVERYXLOG";

/// Timeouts of `restore_command`, in seconds: while a primary waits for it, and for a standby.
const CHECK_TIMEOUT: &str = "5";
const FETCH_TIMEOUT: &str = "600";

/// Adds what only the files show to the state of an archiver. `known` is [`Look::archiver`](postgresql::Look).
pub(super) fn complete(settings: &Settings, state: &mut ArchiverState, size: u64, known: Option<(u32, u64)>) {
    // Copies of a segment can differ after the record that ends it, and the archive then refuses the second one.
    let is_inherited = |name: &&String| {
        let both = known.zip(Position::of_segment(name, size));
        both.is_some_and(|((timeline, failures), start)| failures != state.failed.0 && start.timeline < timeline)
    };
    let refused = state.failed.1.as_ref().filter(is_inherited);
    state.is_duplicate = refused.is_some_and(|name| read_segment(settings, name, size, CHECK_TIMEOUT).is_ok());
    state.files = names_in(&settings.data.join("pg_wal")).into_iter().collect();
    (state.ready, state.backup) = (read_ready(settings), find_last_backup(settings, &state.files, size));
}

/// Returns the state of the archive after the shutdown of a server that has restored a backup.
pub(super) fn after_restore(settings: &Settings) -> Option<Archive> {
    let control = directory::read_control(settings).ok()?;
    let (timeline, size) = (control.applied.timeline, control.segment_size);
    let ready = read_ready(settings);
    let waiting = ready.iter().filter_map(|name| Some(Position::of_segment(name, size)?.lsn));
    let next = Position { timeline, lsn: waiting.fold(control.checkpoint, Lsn::min) };
    let histories = timeline - u32::from(ready.contains(&History::file_name(timeline)));
    Some(Archive { system: control.system, next, histories, gap: None })
}

fn status_directory(settings: &Settings) -> PathBuf {
    settings.data.join("pg_wal/archive_status")
}

pub(super) fn read_ready(settings: &Settings) -> BTreeSet<String> {
    names_in(&status_directory(settings)).iter().filter_map(|it| Some(it.strip_suffix(".ready")?.to_owned())).collect()
}

pub(super) fn set_marks(settings: &Settings, marks: &Marks) -> Result {
    for (name, mark) in marks {
        let [ready, done] = ["ready", "done"].map(|it| status_directory(settings).join(format!("{name}.{it}")));
        // The archiver may have renamed the mark meanwhile.
        let _ = fs::remove_file(if *mark == Mark::Ready { &done } else { &ready });
        if *mark != Mark::None {
            let path = if *mark == Mark::Ready { ready } else { done };
            fs::write(&path, "").map_err(cannot("create", &path))?;
        }
    }
    Ok(())
}

/// Returns the start of the last backup. The server keeps its file `SEGMENT.OFFSET.backup`.
fn find_last_backup(settings: &Settings, files: &BTreeSet<String>, size: u64) -> Option<Position> {
    let wal = settings.data.join("pg_wal");
    files.iter().rev().find_map(|name| {
        let (segment, offset) = name.strip_suffix(".backup")?.split_once('.')?;
        directory::read(&wal.join(name)).ok().filter(|text| !text.contains(COPY_LABEL))?;
        let start = Position::of_segment(segment, size)?;
        Some(Position { lsn: Lsn(start.lsn.0 + u64::from_str_radix(offset, 16).ok()?), ..start })
    })
}

/// Copies the segments between two offsets from the archive. The server itself would also follow a timeline that a test
/// of a backup has left there, so it gets only those of the primary's `history`.
pub(super) fn fetch(settings: &Settings, history: &History, (from, to): (Lsn, Lsn), percent: &Percent) -> Result {
    let (size, draft) = (directory::read_control(settings)?.segment_size, settings.data.join(DRAFT));
    let numbers = from.0 / size..to.0.min(from.0 + MAX_FETCHED) / size;
    for (number, name) in numbers.clone().map(|it| (it, history.segment_name(it, size))) {
        let done = (number - numbers.start) * 100 / (numbers.end - numbers.start);
        *percent.lock().expect("a panic ends the process") = Some(done as u8);
        read_segment(settings, &name, size, FETCH_TIMEOUT).and_then(|()| directory::sync(&draft))?;
        set_marks(settings, &[(name.clone(), Mark::Done)].into())?;
        fs::rename(&draft, draft.with_file_name(name)).map_err(cannot("rename", &draft))?;
    }
    Ok(())
}

/// Copies a segment from the archive to [`DRAFT`].
fn read_segment(settings: &Settings, name: &str, size: u64, timeout: &str) -> Result {
    let (line, draft) = (server::show(settings, "restore_command")?, settings.data.join(DRAFT));
    let parts = line.split("%%").map(|it| it.replace("%f", name).replace("%r", name).replace("%p", DRAFT));
    let mut command = Command::new("timeout");
    command.args([timeout, "/bin/sh", "-c", &Vec::from_iter(parts).join("%")]).current_dir(&settings.data);
    let _ = fs::remove_file(&draft);
    output(command.stdin(Stdio::null()).env("HOME", &settings.owner.dir).env_remove("OCF_RESKEY_password"))?;
    let is_complete = fs::metadata(draft).is_ok_and(|it| it.len() == size);
    is_complete
        .then_some(())
        .ok_or_else(|| Error::Program(format!("`restore_command` has returned an incomplete {name}")))
}
