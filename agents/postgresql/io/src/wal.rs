//! Log of a standby that accepts no connections. After a restart, this lasts until the primary has no
//! transaction with more than 64 subtransactions: without a primary, for ever.

use super::directory::{self, Control};
use super::settings::Settings;
use postgresql::{History, Lsn, Position};

/// Returns the start of the first segment that the replay needs, and that is not on the disk.
pub(super) fn find_gap(settings: &Settings, control: &Control, history: &History) -> Option<Lsn> {
    let (wal, size) = (settings.data.join("pg_wal"), control.segment_size);
    let mut numbers = control.redo.0 / size..history.end().lsn.0.div_ceil(size);
    numbers.find(|it| !wal.join(history.segment_name(*it, size)).exists()).map(|it| Lsn(it * size))
}

/// Reads the end of the last valid record with `pg_waldump`. An `earlier` result shortens the search. Returns `None` if
/// the data files need WAL that is not on the disk.
pub(super) fn read_end(settings: &Settings, control: &Control, earlier: Option<Position>) -> Option<Position> {
    let (wal, size) = (settings.data.join("pg_wal"), control.segment_size);
    let segments = Vec::from_iter(directory::names_in(&wal).iter().filter_map(|name| Position::of_segment(name, size)));
    // A standby receives a timeline only after it has replayed the previous one.
    let timeline = segments.last()?.timeline;
    let file = directory::history_file(settings, timeline);
    let mut start = control.checkpoint.max(History::start_of_last(&file));
    if let Some(earlier) = earlier.filter(|it| it.timeline == timeline) {
        start = start.max(Lsn(earlier.lsn.0.saturating_sub(size)));
    }
    // The program would wait for a missing segment, and then print no result.
    let limit = (start.0 / size..)
        .map(|number| Lsn(number * size))
        .find(|&lsn| segments.binary_search(&Position { timeline, lsn }).is_err())?;
    let mut command = settings.command("pg_waldump");
    command.args([
        "--stats",
        &format!("--timeline={timeline}"),
        &format!("--start={start}"),
        &format!("--end={limit}"),
        "--path",
    ]);
    // It reports the end of the log as an error.
    let text = String::from_utf8(command.arg(&wal).output().ok()?.stdout).ok()?;
    let range = text.lines().find_map(|line| line.strip_prefix("WAL statistics between "))?;
    let end = Position { timeline, lsn: Lsn::parse(range.strip_suffix(':')?.rsplit(' ').next()?)? };
    History::parse(&file, end).contains(control.applied).then_some(end)
}
