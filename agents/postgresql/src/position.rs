//! Positions in the write-ahead log (WAL), and histories of timelines.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// Size of a page of the WAL, in bytes. A standby can have received a record up to the end of one.
pub const PAGE: u64 = 8192;

/// Log sequence number: a byte offset in the WAL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Lsn(pub u64);

impl Lsn {
    /// Parses PostgreSQL's notation, such as `1/A0000D8`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Lsn> {
        let (high, low) = text.split_once('/')?;
        let half = |digits| u32::from_str_radix(digits, 16).ok().map(u64::from);
        Some(Lsn(half(high)? << 32 | half(low)?))
    }
}

impl fmt::Display for Lsn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:X}/{:X}", self.0 >> 32, self.0 as u32)
    }
}

/// End of a log. Each promotion begins a higher timeline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    /// Timeline of the last byte.
    pub timeline: u32,
    /// Offset after the last byte.
    pub lsn: Lsn,
}

impl Position {
    /// Returns `true` if a log with this end certainly contains one with the `other`.
    #[must_use]
    pub fn contains(self, other: Position) -> bool {
        self.timeline == other.timeline && self.lsn >= other.lsn
    }

    /// Returns the start of the segment with this file name; `None` for other files. `size` is in bytes.
    #[must_use]
    pub fn of_segment(name: &str, size: u64) -> Option<Position> {
        let part = |at: usize| u32::from_str_radix(name.get(at..at + 8).filter(|_| name.len() == 24)?, 16).ok();
        let lsn = (u64::from(part(8)?) << 32).checked_add(u64::from(part(16)?).checked_mul(size)?)?;
        Some(Position { timeline: part(0)?, lsn: Lsn(lsn) })
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} on timeline {}", self.lsn, self.timeline)
    }
}

/// Ends of all timelines of one log, oldest first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History(Vec<Position>);

impl History {
    /// Parses the file `TIMELINE.history` of a log with this end.
    #[must_use]
    pub fn parse(file: &str, end: Position) -> History {
        let earlier = file.lines().filter_map(|line| {
            let mut words = line.split_whitespace();
            Some(Position { timeline: words.next()?.parse().ok()?, lsn: Lsn::parse(words.next()?)? })
        });
        History(earlier.chain([end]).collect())
    }

    /// Returns the offset at which the timeline of this history file begins.
    #[must_use]
    pub fn start_of_last(file: &str) -> Lsn {
        History::parse(file, Position::default()).0.iter().map(|end| end.lsn).max().unwrap_or_default()
    }

    /// Returns the name of the history file of a timeline.
    #[must_use]
    pub fn file_name(timeline: u32) -> String {
        format!("{timeline:08X}.history")
    }

    /// Returns the end of the log.
    #[must_use]
    pub fn end(&self) -> Position {
        self.0.last().copied().unwrap_or_default()
    }

    /// Returns the offset at which this log leaves a timeline; `None` if it was never on it.
    #[must_use]
    pub fn end_of(&self, timeline: u32) -> Option<Lsn> {
        self.0.iter().find(|it| it.timeline == timeline).map(|it| it.lsn)
    }

    /// Returns `true` if this log contains one with that end.
    #[must_use]
    pub fn contains(&self, end: Position) -> bool {
        self.0.iter().any(|it| it.contains(end))
    }

    /// Returns the file name of the segment of this log with a number, which counts from 0. `size` is in bytes.
    #[must_use]
    pub fn segment_name(&self, number: u64, size: u64) -> String {
        // A new timeline begins with a copy of the segment in which it forks.
        let (timeline, start) = (self.timeline_at(Lsn((number + 1) * size - 1)), number * size);
        format!("{timeline:08X}{:08X}{:08X}", start >> 32, u64::from(start as u32) / size)
    }

    /// Returns the offset from which these segments have the whole log. Older ones can remain before a gap.
    #[must_use]
    pub fn oldest_in(&self, segments: &BTreeSet<String>, size: u64) -> Lsn {
        let is_missing = |number: &u64| !segments.contains(&self.segment_name(*number, size));
        Lsn((0..self.end().lsn.0.div_ceil(size)).rfind(is_missing).map_or(0, |missing| (missing + 1) * size))
    }

    /// Returns the timeline that has the byte at this offset, or else the last one.
    #[must_use]
    pub fn timeline_at(&self, lsn: Lsn) -> u32 {
        self.0.iter().find(|end| end.lsn > lsn).or(self.0.last()).map_or(0, |end| end.timeline)
    }

    /// Returns the offset at which this log leaves the `primary`; `None` if that contains it.
    #[must_use]
    pub fn fork_from(&self, primary: &History) -> Option<Lsn> {
        let same = self.0.iter().zip(&primary.0).take_while(|(own, other)| own.timeline == other.timeline);
        // After a restore, a later timeline can have the same number in both logs.
        let common = same.clone().find(|(own, other)| own != other).or(same.last());
        let fork = common.map(|(own, other)| *own.min(other)).unwrap_or_default();
        (fork != self.end()).then_some(fork.lsn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(timeline: u32, lsn: u64) -> Position {
        Position { timeline, lsn: Lsn(lsn) }
    }

    #[test]
    fn a_log_forks_where_the_first_of_the_two_leaves_their_last_common_timeline() {
        let primary = History::parse("1\t0/10\tno recovery target specified\n\n2\t0/20\tno\n", at(4, 0x30));
        for (file, end, fork) in [
            ("", at(1, 0x10), None),
            ("", at(1, 0x11), Some(0x10)),
            ("1 0/10", at(2, 0x25), Some(0x20)),
            ("1 0/10\n2 0/18", at(3, 0x19), Some(0x18)),
            ("1 0/10\n2 0/20", at(4, 0x21), None),
            ("1 0/11", at(2, 0x18), Some(0x10)),
        ] {
            assert_eq!(History::parse(file, end).fork_from(&primary), fork.map(Lsn), "{end}");
        }
    }

    #[test]
    fn segments_before_a_gap_do_not_count() {
        let history = History::parse("1 0/18", at(2, 0x35));
        let name = |(timeline, number): (u32, u32)| format!("{timeline:08X}00000000{number:08X}");
        let mut segments = BTreeSet::from([(1, 0), (1, 1), (2, 2), (2, 3), (2, 4)].map(name));
        assert_eq!(history.oldest_in(&segments, 0x10), Lsn(0x20));
        segments.insert(name((2, 1)));
        assert_eq!(history.oldest_in(&segments, 0x10), Lsn(0));
    }

    #[test]
    fn names_of_segments_are_positions() {
        let start = Position::of_segment("0000000A00000001000000FE", 16 << 20).map(|it| it.to_string());
        assert_eq!(start.as_deref(), Some("1/FE000000 on timeline 10"));
        assert_eq!(Position::of_segment("0000000A00000001000000FE.partial", 16 << 20), None);
    }
}
