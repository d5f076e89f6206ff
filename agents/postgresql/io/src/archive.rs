//! Marks of the archiver in `pg_wal/archive_status`, and segments from the archive. [`postgresql::Archiver`] decides.

use super::directory::{self, names_in};
use super::error::cannot;
use super::query::Sessions;
use super::settings::{Settings, output};
use super::{Error, Result, server};
use crate::risk::DatabaseRisk;
use postgresql::{Archive, Archiver, ArchiverState, History, Lsn, Mark, Marks, Position};
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Label of the backups with which the agent copies the primary.
pub(super) const COPY_LABEL: &str = "copy for paceline";

/// Times for which a file may wait for the archive: after a failed attempt, and without one.
const TIMEOUTS: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(300)];

/// Maximum size of the WAL that a standby gets from the archive before it replays that, in bytes.
const MAX_FETCHED: u64 = 1 << 30;

/// Path of a segment from the archive in the data directory. The server deletes this file at its next recovery.
const DRAFT: &str = "pg_wal/RECOVERYXLOG";

/// Timeouts of `restore_command`, in seconds: while a primary waits for it, and for a standby.
const CHECK_TIMEOUT: &str = "5";
const FETCH_TIMEOUT: &str = "600";

/// Archive of a primary.
pub(super) struct Archiving {
    archiver: Archiver,
    /// Size of a segment, in bytes.
    size: u64,
    /// State of the archiver at the last step.
    state: ArchiverState,
    /// Last time at which the archiver was idle, or has archived a file.
    progressed: Instant,
}

impl Archiving {
    /// Takes over the archive for the timeline that begins at `start`.
    pub(super) fn inherit(
        settings: &Settings,
        earlier: Option<Archive>,
        system: u64,
        start: Position,
        size: u64,
    ) -> Result<Archiving> {
        let history = History::parse(&directory::history_file(settings, start.timeline), start);
        let files = BTreeSet::from_iter(names_in(&settings.data.join("pg_wal")));
        let (archiver, marks) = Archiver::inherit(earlier, system, &history, size, (&files, &read_ready(settings)));
        set_marks(settings, &marks)?;
        // This wakes the archiver.
        server::reload(settings);
        Ok(Archiving { archiver, size, state: ArchiverState::default(), progressed: Instant::now() })
    }

    pub(super) fn archive(&self) -> Archive {
        self.archiver.archive
    }

    pub(super) fn step(&mut self, settings: &Settings, sessions: &mut Sessions, state: &ArchiverState) -> Result {
        let backup = self.archive().gap.and_then(|_| find_last_backup(settings, self.size));
        // Copies of a segment can differ after the record that ends it, and the archive then refuses the second one.
        let is_inherited = |name: &&String| {
            Position::of_segment(name, self.size).is_some_and(|it| it.timeline < self.archive().next.timeline)
        };
        let refused = state.failed.1.as_ref().filter(|_| state.failed.0 != self.state.failed.0).filter(is_inherited);
        let is_duplicate = refused.is_some_and(|name| read_segment(settings, name, self.size, CHECK_TIMEOUT).is_ok());
        let state = ArchiverState { ready: read_ready(settings), backup, is_duplicate, ..state.clone() };
        if state.ready.is_empty() || state.archived.0 != self.state.archived.0 {
            self.progressed = Instant::now();
        }
        let mut next = self.archiver.clone();
        let marks = next.step(&state);
        set_marks(settings, &marks)?;
        (self.archiver, self.state) = (next, state);
        if marks.values().any(|it| *it == Mark::None) {
            sessions.run("SELECT pg_create_restore_point('paceline'); SELECT pg_switch_wal();")?;
        } else if !marks.is_empty() {
            server::reload(settings);
        }
        Ok(())
    }

    /// Returns the state after the shutdown of the server, which archives until its end.
    pub(super) fn finish(mut self, settings: &Settings) -> Archive {
        let end = directory::read_control(settings).map_or(self.state.end, |it| it.checkpoint.max(self.state.end));
        self.archiver.step(&ArchiverState { end, ready: read_ready(settings), ..self.state.clone() });
        self.archive()
    }

    pub(super) fn risks(&self) -> impl Iterator<Item = DatabaseRisk> {
        let fails = self.progressed.elapsed() > TIMEOUTS[usize::from(self.state.failed.1.is_none())];
        fails
            .then_some(DatabaseRisk::ArchiverFails)
            .into_iter()
            .chain(self.archive().gap.map(|_| DatabaseRisk::ArchiveGap))
    }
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

fn read_ready(settings: &Settings) -> BTreeSet<String> {
    names_in(&status_directory(settings)).iter().filter_map(|it| Some(it.strip_suffix(".ready")?.to_owned())).collect()
}

fn set_marks(settings: &Settings, marks: &Marks) -> Result {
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
fn find_last_backup(settings: &Settings, size: u64) -> Option<Position> {
    let wal = settings.data.join("pg_wal");
    names_in(&wal).iter().rev().find_map(|name| {
        let (segment, offset) = name.strip_suffix(".backup")?.split_once('.')?;
        directory::read(&wal.join(name)).ok().filter(|text| !text.contains(COPY_LABEL))?;
        let start = Position::of_segment(segment, size)?;
        Some(Position { lsn: Lsn(start.lsn.0 + u64::from_str_radix(offset, 16).ok()?), ..start })
    })
}

/// Copies the segments between two offsets from the archive. The server itself would also follow a timeline that a test
/// of a backup has left there, so it gets only those of the primary's `history`.
pub(super) fn fetch(settings: &Settings, history: &History, (from, to): (Lsn, Lsn)) -> Result {
    let (size, draft) = (directory::read_control(settings)?.segment_size, settings.data.join(DRAFT));
    for name in (from.0 / size..to.0.min(from.0 + MAX_FETCHED) / size).map(|it| history.segment_name(it, size)) {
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
