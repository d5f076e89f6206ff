//! Log of a server that accepts no connections. After the restart of a standby, this lasts until the primary has no
//! transaction with more than 64 subtransactions: without a primary, for ever.

use super::directory::{self, Control};
use super::settings::Settings;
use super::{Error, Result, cannot};
use postgresql::{History, Lsn, PAGE, Position};
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// Returns the start of the first segment that the replay needs, and that is not on the disk.
pub(super) fn find_gap(settings: &Settings, control: &Control, history: &History) -> Option<Lsn> {
    let (wal, size) = (settings.data.join("pg_wal"), control.segment_size);
    let mut numbers = control.redo.0 / size..history.end().lsn.0.div_ceil(size);
    numbers.find(|it| !wal.join(history.segment_name(*it, size)).exists()).map(|it| Lsn(it * size))
}

/// Returns `true` if a segment has begun. A recycled one still has its earlier offset in its header.
pub(super) fn has_begun(path: &Path, start: u64) -> bool {
    let mut offset = [0; 8];
    directory::open(path).and_then(|file| file.read_exact_at(&mut offset, 8)).is_ok() && offset == start.to_ne_bytes()
}

/// Reads the end of the last valid record with `pg_waldump`. Returns `None` if the data files need WAL that is not on
/// the disk.
pub(super) fn read_end(settings: &Settings, control: &Control) -> Option<Position> {
    let (wal, size) = (settings.data.join("pg_wal"), control.segment_size);
    // A standby receives a timeline only after it has replayed the previous one.
    let newest = directory::names_in(&wal).iter().rev().find_map(|name| Position::of_segment(name, size))?;
    let (timeline, file) = (newest.timeline, directory::history_file(settings, newest.timeline));
    let (first, history) = (control.checkpoint.max(History::start_of_last(&file)), History::parse(&file, newest));
    // The program would wait for a missing segment, and then print no result.
    let limit = (first.0 / size..).find(|it| !has_begun(&wal.join(history.segment_name(*it, size)), it * size))? * size;
    let scan = |start: Lsn| {
        let mut command = settings.command("pg_waldump");
        command.args(["--stats", &format!("--timeline={timeline}"), &format!("--start={start}")]);
        // It reports the end of the log as an error.
        let printed = command.arg(format!("--end={}", Lsn(limit))).arg("--path").arg(&wal).output().ok()?.stdout;
        let text = String::from_utf8(printed).ok()?;
        let range = text.lines().find_map(|line| line.strip_prefix("WAL statistics between "))?;
        Lsn::parse(range.strip_suffix(':')?.rsplit(' ').next()?)
    };
    // Only a huge record does not begin in the last two segments.
    let end = Position { timeline, lsn: scan(first.max(Lsn(limit.saturating_sub(2 * size)))).or_else(|| scan(first))? };
    History::parse(&file, end).contains(control.applied).then_some(end)
}

/// Overwrites the start of the record after this `end`, if that record is incomplete.
pub(super) fn trim(settings: &Settings, end: Position) -> Result {
    let control = directory::read_control(settings)?;
    let (size, offset) = (control.segment_size, end.lsn.0);
    let path = settings.data.join("pg_wal").join(directory::history(settings, end).segment_name(offset / size, size));
    let zeros = vec![0; (PAGE - offset % PAGE) as usize];
    let overwrite = |file: File| file.write_all_at(&zeros, offset % size).and_then(|()| file.sync_all());
    if read_end(settings, &control) != Some(end) {
        return Err(Error::Program(format!("the log does not end at {end}")));
    }
    File::options().write(true).open(&path).and_then(overwrite).map_err(cannot("write", &path))
}
