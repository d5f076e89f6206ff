//! Keeps the WAL archive complete when the primary changes.
//!
//! A promoted server archives only its own timeline. So the primary shares how far the archive is complete, and its
//! successor marks all later files as ready. The archive may already have some of them. Many commands refuse such a
//! file, which would block the archiver for ever, so a file of an earlier timeline is postponed if it fails.

use crate::{History, Lsn, Position};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// State of the archive, as a primary has seen it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Archive {
    /// System identifier of the database.
    pub system: u64,
    /// Timeline of that primary, and the start of the first segment that may be missing.
    pub next: Position,
    /// Timeline up to which no history file is missing.
    pub histories: u32,
    /// Position before which segments may be missing for good. A backup that begins later does not need them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<Position>,
}

/// State of the archiver of a primary.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct ArchiverState {
    /// End of the flushed log. It must be read before `ready`.
    pub end: Lsn,
    /// Number of files that were archived, and the last one.
    pub archived: (u64, Option<String>),
    /// Number of attempts that have failed, and the file of the last attempt if that has.
    pub failed: (u64, Option<String>),
    /// Files that are marked as ready.
    #[serde(skip)]
    pub ready: BTreeSet<String>,
    /// Files in `pg_wal`.
    #[serde(skip)]
    pub files: BTreeSet<String>,
    /// Start of the last backup.
    #[serde(skip)]
    pub backup: Option<Position>,
    /// `true` if the archive is known to have the file of the failed attempt.
    #[serde(skip)]
    pub is_duplicate: bool,
}

/// Mark of a file in `pg_wal/archive_status`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The archiver copies the file.
    Ready,
    /// The archiver ignores the file, but the server keeps it.
    None,
    /// The server may delete the file.
    Done,
}

/// New marks, by the name of their file.
pub type Marks = BTreeMap<String, Mark>;

/// Progress of the archive of a primary.
#[derive(Clone, Debug)]
pub(crate) struct Archiver {
    /// State for the successor.
    pub archive: Archive,
    /// Size of a segment, in bytes.
    size: u64,
    /// Files that have failed once, each with the number of archived files then; `None` during the second attempt.
    postponed: BTreeMap<String, Option<u64>>,
    /// Number of failed attempts at the last step.
    failures: u64,
}

impl Archiver {
    /// Takes over from the primary that has left `earlier`. `history` ends where this one begins to write.
    /// `files` are those in `pg_wal`, and `ready` those with this mark.
    #[must_use]
    pub fn inherit(
        earlier: Option<Archive>,
        system: u64,
        history: &History,
        size: u64,
        (files, ready): (&BTreeSet<String>, &BTreeSet<String>),
    ) -> (Archiver, Marks) {
        let start = history.end();
        let earlier = earlier.filter(|it| it.system == system);
        // The earlier primary may have archived segments that are not in this history.
        let first = earlier.map_or(Some(start.lsn), |it| Some(history.end_of(it.next.timeline)?.min(it.next.lsn)));
        let numbers = first.unwrap_or(start.lsn).0 / size..start.lsn.0 / size;
        // A primary that continues its timeline still has the marks of its own segments.
        let is_earlier =
            |name: &String| Position::of_segment(name, size).is_some_and(|it| it.timeline < start.timeline);
        let segments = BTreeSet::from_iter(numbers.clone().map(|it| history.segment_name(it, size)).filter(is_earlier));
        let is_complete = first.is_some() && segments.is_subset(files);
        // A restore ends before the first timeline without a history file, even if that was never used.
        let histories = earlier.map_or(start.timeline, |it| it.histories.min(start.timeline)) + 1..start.timeline;
        let mut marks =
            Marks::from_iter(ready.iter().filter(|it| is_earlier(it)).map(|name| (name.clone(), Mark::Done)));
        let inherited = segments.into_iter().chain(histories.clone().map(History::file_name));
        marks.extend(inherited.filter(|name| files.contains(name)).map(|name| (name, Mark::Ready)));
        let archive = Archive {
            system,
            next: Position { lsn: Lsn(numbers.start * size), ..start },
            histories: histories.start.min(start.timeline) - 1,
            gap: if is_complete { earlier.and_then(|it| it.gap) } else { Some(start) },
        };
        (Archiver { archive, size, postponed: BTreeMap::new(), failures: 0 }, marks)
    }

    /// Updates the archive. After [`Mark::None`], the caller must give the archiver another file.
    pub fn step(&mut self, state: &ArchiverState) -> Marks {
        let (mut marks, Archive { next, histories, gap, .. }) = (Marks::new(), &mut self.archive);
        let is_new = std::mem::replace(&mut self.failures, state.failed.0) != state.failed.0;
        self.postponed.retain(|name, count| {
            Some(name) != state.archived.1.as_ref() && (count.is_some() || state.ready.contains(name))
        });
        for (name, count) in &mut self.postponed {
            marks.extend(count.take_if(|it| *it < state.archived.0).map(|_| (name.clone(), Mark::Ready)));
        }
        *gap = gap.filter(|it| state.backup < Some(*it));
        let is_inherited = |name: &&String| timeline_of(name).is_some_and(|it| it < next.timeline);
        if let Some(name) =
            state.failed.1.as_ref().filter(|it| is_new && state.ready.contains(*it)).filter(is_inherited)
        {
            // A checkpoint marks old segments as ready: those from before the archive, and postponed ones.
            if state.is_duplicate || Position::of_segment(name, self.size).is_some_and(|it| it.lsn < next.lsn) {
                marks.insert(name.clone(), Mark::Done);
            } else if self.postponed.remove(name) != Some(None) || marks.contains_key(name) {
                self.postponed.insert(name.clone(), Some(state.archived.0));
                marks.insert(name.clone(), Mark::None);
            } else {
                // The archive accepts other files. It probably has this one, but nothing shows that.
                marks.insert(name.clone(), Mark::Done);
                *gap = Position::of_segment(name, self.size).map(|_| Position { lsn: state.end, ..*next }).or(*gap);
            }
        }
        let waiting = state.ready.iter().chain(self.postponed.keys());
        let segments = waiting.clone().filter_map(|name| Some(Position::of_segment(name, self.size)?.lsn));
        next.lsn = segments.fold(Lsn(state.end.0 / self.size * self.size), Lsn::min).max(next.lsn);
        let timelines = waiting.filter(|name| name.ends_with(".history")).filter_map(|name| timeline_of(name));
        *histories = timelines.map(|it| it.saturating_sub(1)).fold(next.timeline, u32::min);
        marks
    }
}

fn timeline_of(file: &str) -> Option<u32> {
    u32::from_str_radix(file.get(..8)?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: u64 = 0x10;

    fn at(timeline: u32, lsn: u64) -> Position {
        Position { timeline, lsn: Lsn(lsn) }
    }

    fn segment(timeline: u32, number: u32) -> String {
        format!("{timeline:08X}00000000{number:08X}")
    }

    /// Promotes to timeline 4 in segment 5. Timeline 2 began in segment 3, and timeline 3 was never used.
    fn promote(next: Position, missing: &str) -> (Archiver, Vec<String>) {
        let history = History::parse("1 0/38\n2 0/58", at(4, 0x58));
        let all = (0..4).map(|it| segment(1, it)).chain((3..6).map(|it| segment(2, it)));
        let files = all.chain((2..5).map(History::file_name)).filter(|it| it != missing).collect();
        let earlier = Archive { system: 1, next, histories: next.timeline.min(2), gap: None };
        let (archiver, marks) = Archiver::inherit(Some(earlier), 1, &history, SIZE, (&files, &[segment(1, 0)].into()));
        assert_eq!(marks[&segment(1, 0)], Mark::Done);
        (archiver, marks.into_iter().filter(|it| it.1 == Mark::Ready).map(|it| it.0).collect())
    }

    #[test]
    fn the_successor_archives_all_of_its_history_that_may_be_missing() {
        let [second, third] = [2, 3].map(History::file_name);
        let (archiver, ready) = promote(at(1, 0x20), "");
        assert_eq!(ready, [segment(1, 2), second.clone(), segment(2, 3), segment(2, 4), third.clone()]);
        assert_eq!(archiver.archive, Archive { system: 1, next: at(4, 0x20), histories: 1, gap: None });
        let after_fork = promote(at(1, 0x90), "").1;
        assert_eq!(after_fork, [second, segment(2, 3), segment(2, 4), third.clone()]);
        assert_eq!(promote(at(2, 0x50), "").1, [third]);
    }

    #[test]
    fn a_missing_segment_is_a_gap_until_the_next_backup() {
        assert!(promote(at(3, 0x20), "").0.archive.gap.is_some());
        let mut archiver = promote(at(1, 0x20), &segment(2, 3)).0;
        for (backup, gap) in [(None, true), (Some(at(2, 0x99)), true), (Some(at(4, 0x60)), false)] {
            archiver.step(&ArchiverState { backup, ..ArchiverState::default() });
            assert_eq!(archiver.archive.gap.is_some(), gap);
        }
    }

    #[test]
    fn a_file_that_fails_does_not_block_others_and_is_given_up_only_while_those_succeed() {
        let (mut archiver, old, own) = (promote(at(2, 0x40), "").0, segment(2, 4), segment(4, 5));
        let mut step = |archived, failures, failed: &String, ready: &[&String]| {
            let (ready, failed) = (ready.iter().map(|it| (*it).clone()).collect(), (failures, Some(failed.clone())));
            let state =
                ArchiverState { end: Lsn(0x68), archived: (archived, None), failed, ready, ..Default::default() };
            (archiver.step(&state).into_values().next(), archiver.archive.next.lsn.0, archiver.archive.gap.is_some())
        };
        assert_eq!(step(0, 1, &old, &[&old, &own]), (Some(Mark::None), 0x40, false));
        assert_eq!(step(0, 2, &old, &[&old, &own]), (Some(Mark::None), 0x40, false), "a checkpoint has marked it");
        assert_eq!(step(0, 3, &segment(1, 1), &[&segment(1, 1)]), (Some(Mark::Done), 0x40, false));
        assert_eq!(step(0, 9, &own, &[&own]), (None, 0x40, false));
        assert_eq!(step(1, 9, &own, &[]), (Some(Mark::Ready), 0x40, false));
        assert_eq!(step(1, 10, &old, &[&old]), (Some(Mark::Done), 0x40, true));
        assert_eq!(step(1, 10, &old, &[]), (None, 0x60, true));
    }
}
