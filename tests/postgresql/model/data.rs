//! Data directory: a log of records of one size, and the files that hold it.

use postgresql::{History, LastRole, Lsn, Position};
use std::collections::{BTreeMap, BTreeSet};

/// Size of a record in bytes. Each one crosses the end of a page.
pub const RECORD: u64 = 8200;

/// Number of records in a segment.
pub const PER_SEGMENT: usize = 8;

/// Size of a segment in bytes.
pub const SEGMENT: u64 = RECORD * PER_SEGMENT as u64;

/// Number of records that a checkpoint keeps: `wal_keep_size`.
const KEPT: usize = 3 * PER_SEGMENT;

/// Record of the log. Two logs with the same record agree up to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    pub id: u64,
    pub index: usize,
    pub timeline: u32,
    /// For a checkpoint, the length of the log at its start. A replay begins there.
    pub redo: Option<usize>,
}

#[derive(Clone, Debug)]
pub struct Data {
    pub system: u64,
    pub log: Vec<Entry>,
    /// `true` if the log ends with the first page of a further record.
    pub has_part: bool,
    /// Numbers of the segments in `pg_wal`.
    pub segments: BTreeSet<usize>,
    /// Timelines with a history file.
    pub histories: BTreeSet<u32>,
    /// Files with a mark for the archiver: `true` for ready, and `false` for done.
    pub marks: BTreeMap<String, bool>,
    /// Physical slots, with the first segment that each keeps.
    pub slots: BTreeMap<String, usize>,
    /// Length of the log at which the next replay begins.
    pub redo: usize,
    /// Length of the log up to which the data files may have changes.
    pub applied: usize,
    pub last_role: LastRole,
    pub has_unlogged_rows: bool,
    /// First segment that the directory could keep, after its last copy or rewind, and the creation of its slot.
    pub first_segment: usize,
}

pub fn offset(length: usize) -> Lsn {
    Lsn(length as u64 * RECORD)
}

impl Data {
    /// Creates a database like `initdb`.
    pub fn new(id: u64) -> Data {
        Data {
            system: id,
            log: vec![Entry { id, index: 0, timeline: 1, redo: Some(0) }],
            has_part: false,
            segments: [0].into(),
            histories: BTreeSet::new(),
            marks: BTreeMap::new(),
            slots: BTreeMap::new(),
            redo: 0,
            applied: 1,
            last_role: LastRole::StoppedPrimary,
            has_unlogged_rows: false,
            first_segment: 0,
        }
    }

    pub fn last(&self) -> Entry {
        *self.log.last().expect("a log begins with a checkpoint")
    }

    pub fn has(&self, entry: Entry) -> bool {
        self.log.get(entry.index) == Some(&entry)
    }

    /// Returns the position after this number of records.
    pub fn position(&self, length: usize) -> Position {
        Position { timeline: self.log[length.max(1) - 1].timeline, lsn: offset(length) }
    }

    /// Returns the history of the log up to a position.
    pub fn history(&self, end: Position) -> History {
        let (mut file, mut start) = (String::new(), 0);
        while let Some(timeline) = self.log.get(start).map(|it| it.timeline).filter(|it| *it < end.timeline) {
            start = self.log.partition_point(|it| it.timeline <= timeline);
            file += &format!("{timeline} {}\n", offset(start));
        }
        History::parse(&file, end)
    }

    pub fn segment_name(&self, number: usize) -> String {
        let timeline = self.log.get((number + 1) * PER_SEGMENT - 1).copied().unwrap_or(self.last()).timeline;
        format!("{timeline:08X}00000000{number:08X}")
    }

    /// Returns the names in `pg_wal`.
    pub fn files(&self) -> BTreeSet<String> {
        let histories = self.histories.iter().map(|it| History::file_name(*it));
        self.segments.iter().map(|it| self.segment_name(*it)).chain(histories).collect()
    }

    pub fn ready(&self) -> BTreeSet<String> {
        self.marks.iter().filter(|it| *it.1).map(|it| it.0.clone()).collect()
    }

    /// Returns the first missing segment of the log from a length on.
    pub fn find_gap(&self, from: usize) -> Option<usize> {
        (from / PER_SEGMENT..self.log.len().div_ceil(PER_SEGMENT)).find(|it| !self.segments.contains(it))
    }

    /// Returns the first segment from which none is missing.
    pub fn oldest(&self) -> usize {
        (0..self.log.len().div_ceil(PER_SEGMENT)).rfind(|it| !self.segments.contains(it)).map_or(0, |it| it + 1)
    }

    /// Appends a record. A complete segment gets a mark.
    pub fn push(&mut self, entry: Entry, is_ready: bool) {
        self.log.push(entry);
        self.has_part = false;
        self.segments.insert(entry.index / PER_SEGMENT);
        if self.log.len().is_multiple_of(PER_SEGMENT) {
            self.marks.insert(self.segment_name(entry.index / PER_SEGMENT), is_ready);
        }
    }

    /// Creates a slot that keeps the log from the start of the last checkpoint on.
    pub fn create_slot(&mut self, name: String) {
        self.slots.insert(name, self.redo / PER_SEGMENT);
        self.first_segment = self.first_segment.max(self.redo / PER_SEGMENT);
    }

    /// Ends a checkpoint: deletes the segments that neither a replay, a slot, nor the archiver needs.
    pub fn recycle(&mut self, redo: usize, archives: bool) {
        self.redo = redo;
        let needed =
            self.slots.values().copied().fold(redo.min(self.log.len().saturating_sub(KEPT)) / PER_SEGMENT, usize::min);
        for number in Vec::from_iter(self.segments.range(..needed).copied()) {
            let name = self.segment_name(number);
            if !archives || !*self.marks.entry(name.clone()).or_insert(true) {
                self.segments.remove(&number);
                self.marks.remove(&name);
            }
        }
    }

    /// Returns a standby's directory with the files of this one, and these of its segments.
    fn as_standby(&self, redo: usize, segments: BTreeSet<usize>) -> Data {
        Data {
            first_segment: segments.first().copied().unwrap_or_default(),
            segments,
            slots: BTreeMap::new(),
            redo,
            applied: self.log.len(),
            last_role: LastRole::Standby,
            has_unlogged_rows: false,
            ..self.clone()
        }
    }

    /// Returns the result of `pg_basebackup`. Its last segment has no mark.
    pub fn copy(&self) -> Data {
        let copy = self.as_standby(self.redo, self.segments.range(self.redo / PER_SEGMENT..).copied().collect());
        let marks = copy.segments.iter().rev().skip(1).map(|it| (copy.segment_name(*it), false)).collect();
        Data { histories: self.histories.last().copied().into_iter().collect(), marks, ..copy }
    }

    /// Returns the result of `pg_rewind`. It reads the log from the last common checkpoint on, and keeps no earlier
    /// segment that the source lacks, although the replay begins at the start of that checkpoint.
    pub fn rewind(&self, source: &Data) -> Option<Data> {
        let fork = self.log.partition_point(|it| source.has(*it));
        let checkpoint = self.log[..fork].iter().rfind(|it| it.redo.is_some())?;
        let own = self.segments.range(checkpoint.index / PER_SEGMENT..).filter(|it| **it < fork / PER_SEGMENT);
        let rewound = source.as_standby(checkpoint.redo?, own.chain(&source.segments).copied().collect());
        self.find_gap(checkpoint.index).is_none().then_some(rewound)
    }
}
