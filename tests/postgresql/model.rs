//! Small model of servers of PostgreSQL that replicate. `rules.rs` compares it with real ones.

pub mod data;

use data::{Data, Entry, PER_SEGMENT};
use fastrand::Rng;
use postgresql::{History, LastRole, Lsn, PAGE, Position};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

/// Time that passes in [`Servers::tick`].
pub const TICK: Duration = Duration::from_millis(20);

/// Ticks for which a primary keeps the connection of a standby that does not reply.
const SENDER_TIMEOUT: u32 = 250;

/// Index of a host.
pub type At = usize;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    pub upstream: Option<At>,
    /// Standbys of which one confirms each commit.
    pub standbys: BTreeSet<At>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    /// The server has not reached a consistent state.
    Recovering,
    Open,
    /// After SIGTERM, it waits for its sessions.
    Stopping,
    Hung,
}

/// Standby as its primary sees it.
#[derive(Clone, Debug, Default)]
pub struct Sender {
    pub flushed: usize,
    pub replayed: usize,
    pub has_caught_up: bool,
    silence: u32,
}

#[derive(Debug)]
pub struct Process {
    pub condition: Condition,
    pub is_primary: bool,
    /// Settings that it has read.
    pub settings: Settings,
    /// `true` if commits wait. Only the checkpointer changes this.
    pub commits_wait: bool,
    pub is_checkpointer_busy: bool,
    /// Length of the log at the start of the running checkpoint.
    pub checkpoint: Option<usize>,
    /// Commits that wait for a standby.
    pending: VecDeque<Entry>,
    pub senders: BTreeMap<At, Sender>,
    /// Numbers of archived files and of failures, each with the last file.
    pub archived: (u64, Option<String>),
    pub failed: (u64, Option<String>),
    /// Length of the replayed log.
    pub replayed: usize,
    /// Server from which it streams now.
    pub link: Option<At>,
    /// `true` once it has streamed.
    pub has_received: bool,
    /// `true` if it opens only after a further record, because a transaction has too many subtransactions.
    pub lacks_snapshot: bool,
}

#[derive(Debug, Default)]
pub struct Host {
    pub data: Option<Data>,
    pub process: Option<Process>,
    /// Configuration file.
    pub settings: Settings,
    /// `true` if it reaches no other server.
    pub is_cut_off: bool,
    pub archiver_fails: bool,
}

/// Archive of WAL, with the last record of each segment.
#[derive(Debug, Default)]
pub struct Archive {
    pub files: BTreeMap<String, Option<Entry>>,
    /// `true` if its command fails for a file that it has.
    pub refuses_duplicates: bool,
}

pub struct Servers {
    pub hosts: Vec<Host>,
    pub archive: Option<Archive>,
    /// Commits whose clients have got a reply since the last look.
    pub acknowledged: Vec<Entry>,
    pub rng: Rng,
}

impl Process {
    /// Returns the end of the WAL that a standby has received.
    pub fn received(&self, data: &Data) -> Lsn {
        let end = data::offset(data.log.len());
        if data.has_part { Lsn((end.0 + 1).next_multiple_of(PAGE)) } else { end }
    }
}

impl Host {
    pub fn running(&mut self) -> Option<(&mut Process, &mut Data)> {
        self.process.as_mut().zip(self.data.as_mut())
    }

    pub fn is_open(&self) -> bool {
        self.process.as_ref().is_some_and(|it| it.condition == Condition::Open)
    }

    pub fn is_primary(&self) -> bool {
        self.process.as_ref().is_some_and(|it| it.is_primary)
    }
}

impl Servers {
    pub fn new(count: usize, archive: Option<Archive>, rng: Rng) -> Servers {
        Servers { hosts: (0..count).map(|_| Host::default()).collect(), archive, acknowledged: Vec::new(), rng }
    }

    pub fn reaches(&self, one: At, other: At) -> bool {
        !self.hosts[one].is_cut_off && !self.hosts[other].is_cut_off
    }

    pub fn start(&mut self, at: At, is_primary: bool) {
        let host = &mut self.hosts[at];
        let data = host.data.as_mut().expect("a server needs data");
        data.has_unlogged_rows &= is_primary && data.last_role == LastRole::StoppedPrimary;
        data.last_role = match data.last_role {
            _ if is_primary => LastRole::CrashedPrimary,
            LastRole::StoppedPrimary => LastRole::Standby,
            other => other,
        };
        host.process = Some(Process {
            condition: if is_primary { Condition::Open } else { Condition::Recovering },
            is_primary,
            settings: host.settings.clone(),
            commits_wait: !host.settings.standbys.is_empty(),
            is_checkpointer_busy: false,
            checkpoint: None,
            pending: VecDeque::new(),
            senders: BTreeMap::new(),
            archived: (0, None),
            failed: (0, None),
            replayed: data.redo,
            link: None,
            has_received: false,
            lacks_snapshot: false,
        });
    }

    /// Shuts a server down. A primary writes a checkpoint, and sends its log to the standbys that it reaches.
    pub fn stop(&mut self, at: At) {
        if self.hosts[at].is_primary() {
            self.hosts[at].process.as_mut().expect("it runs").condition = Condition::Stopping;
            self.checkpoint(at);
            for standby in 0..self.hosts.len() {
                if self.hosts[standby].process.as_ref().is_some_and(|it| it.link == Some(at)) {
                    self.receive(standby, usize::MAX);
                }
            }
            self.acknowledge(at);
        }
        let host = &mut self.hosts[at];
        match host.process.take().zip(host.data.as_mut()) {
            Some((process, data)) if process.is_primary => {
                (data.last_role, data.applied) = (LastRole::StoppedPrimary, data.log.len())
            }
            Some((process, data)) => data.applied = data.applied.max(process.replayed),
            None => {}
        }
    }

    /// Ends a server at once. With `is_in_record`, a primary has just sent the first page of a record.
    pub fn kill(&mut self, at: At, is_in_record: bool) {
        let is_sending = is_in_record && self.hosts[at].is_primary();
        let end = self.hosts[at].data.as_ref().map(Data::last);
        for (process, data) in self.hosts.iter_mut().filter_map(Host::running) {
            data.has_part |= is_sending && (process.is_primary || process.link == Some(at)) && Some(data.last()) == end;
        }
        self.hosts[at].process = None;
    }

    /// Promotes a standby that has replayed all that it can. Returns its log up to the new timeline.
    pub fn promote(&mut self, at: At) -> History {
        let (id, host) = (self.rng.u64(..), &mut self.hosts[at]);
        let settings = host.settings.clone();
        let (process, data) = host.running().expect("it runs");
        let timeline =
            (data.last().timeline + 1..).find(|it| !data.histories.contains(it)).expect("numbers do not end");
        let start = Position { timeline, ..data.position(data.log.len()) };
        data.histories.insert(timeline);
        data.marks.insert(History::file_name(timeline), true);
        data.push(Entry { id, index: data.log.len(), timeline, redo: None }, true);
        (process.is_primary, process.condition, process.link) = (true, Condition::Open, None);
        (process.settings, data.last_role) = (settings, LastRole::CrashedPrimary);
        data.history(start)
    }

    /// Appends a record to the log of a primary.
    pub fn append(&mut self, at: At, redo: Option<usize>) -> Entry {
        let (id, data) = (self.rng.u64(..), self.hosts[at].data.as_mut().expect("it runs"));
        let entry = Entry { id, index: data.log.len(), timeline: data.last().timeline, redo };
        data.push(entry, true);
        entry
    }

    /// Begins a commit.
    pub fn write(&mut self, at: At) -> Entry {
        let entry = self.append(at, None);
        self.hosts[at].process.as_mut().expect("it runs").pending.push_back(entry);
        entry
    }

    pub fn switch_segment(&mut self, at: At) {
        while !(self.append(at, None).index + 1).is_multiple_of(PER_SEGMENT) {}
    }

    pub fn begin_checkpoint(&mut self, at: At) {
        let (process, data) = self.hosts[at].running().expect("it runs");
        process.checkpoint.get_or_insert(data.log.len());
    }

    pub fn end_checkpoint(&mut self, at: At) {
        let Some(redo) = self.hosts[at].process.as_mut().and_then(|it| it.checkpoint.take()) else { return };
        self.append(at, Some(redo));
        let (process, data) = self.hosts[at].running().expect("it runs");
        data.recycle(redo, self.archive.is_some());
        (process.commits_wait, data.applied) = (!process.settings.standbys.is_empty(), data.log.len());
    }

    /// Runs `CHECKPOINT`.
    pub fn checkpoint(&mut self, at: At) {
        self.end_checkpoint(at);
        self.begin_checkpoint(at);
        self.end_checkpoint(at);
    }

    /// Copies a segment of a log with this history from the archive. Returns `false` if that lacks it.
    pub fn fetch(&mut self, at: At, name: &str, number: usize) -> bool {
        let Some(last) = self.archive.as_ref().and_then(|it| *it.files.get(name)?) else { return false };
        let Some(source) = self.hosts.iter().filter_map(|it| it.data.as_ref()).find(|it| it.has(last)) else {
            return false;
        };
        let (records, data) = (source.log[..=last.index].to_vec(), self.hosts[at].data.as_mut().expect("it has data"));
        records.into_iter().skip(data.log.len()).for_each(|entry| data.push(entry, false));
        data.segments.insert(number);
        data.marks.insert(name.to_owned(), false);
        true
    }

    pub fn tick(&mut self) {
        for at in 0..self.hosts.len() {
            let (host, is_lucky) = (&mut self.hosts[at], self.rng.u8(..) < 100);
            let Some(process) = host.process.as_mut().filter(|it| it.condition != Condition::Hung) else { continue };
            if is_lucky && process.settings != host.settings {
                process.settings = host.settings.clone();
            } else if is_lucky && !process.is_checkpointer_busy {
                process.commits_wait = !process.settings.standbys.is_empty();
            }
            process.senders.values_mut().for_each(|it| it.silence += 1);
            process.senders.retain(|_, it| it.silence < SENDER_TIMEOUT);
            if process.is_primary {
                self.acknowledge(at);
                self.archive_file(at);
            } else {
                let count = self.rng.usize(..12);
                self.receive(at, count);
                self.replay(at);
            }
        }
    }

    fn acknowledge(&mut self, at: At) {
        let process = self.hosts[at].process.as_mut().expect("it runs");
        let named =
            process.senders.iter().filter(|(node, it)| it.has_caught_up && process.settings.standbys.contains(node));
        let confirmed = if process.commits_wait { named.map(|it| it.1.flushed).max().unwrap_or(0) } else { usize::MAX };
        while let Some(entry) = process.pending.pop_front_if(|it| it.index < confirmed) {
            self.acknowledged.push(entry);
        }
    }

    fn archive_file(&mut self, at: At) {
        let (fails, is_due) = (self.hosts[at].archiver_fails, self.rng.u8(..) < 20);
        let (Some(archive), Some((process, data)), true) = (&mut self.archive, self.hosts[at].running(), is_due) else {
            return;
        };
        let Some(name) = data.ready().into_iter().min_by_key(|it| !it.ends_with(".history")) else { return };
        let number = data.segments.iter().find(|it| data.segment_name(**it) == name);
        if !data.files().contains(&name) {
            data.marks.remove(&name);
        } else if fails || archive.refuses_duplicates && archive.files.contains_key(&name) {
            process.failed = (process.failed.0 + 1, Some(name));
        } else {
            archive.files.insert(name.clone(), number.and_then(|it| data.log.get((it + 1) * PER_SEGMENT - 1).copied()));
            data.marks.insert(name.clone(), false);
            (process.archived, process.failed.1) = ((process.archived.0 + 1, Some(name)), None);
        }
    }

    /// Lets a standby receive up to this number of records. It connects when it has replayed all that it can.
    fn receive(&mut self, at: At, count: usize) {
        let process = self.hosts[at].process.as_mut().expect("it runs");
        let (old, upstream) = (process.link.take(), process.settings.upstream);
        let Some(from) = upstream.filter(|from| *from != at && self.reaches(at, *from)) else { return };
        let [own, source] = self.hosts.get_disjoint_mut([at, from]).expect("they differ");
        let (Some((process, data)), Some((server, log))) = (own.running(), source.running()) else { return };
        let gap = data.find_gap(process.replayed);
        let needed = gap.map_or(data.log.len(), |it| it * PER_SEGMENT);
        let is_connected = match server.condition {
            Condition::Open => old == Some(from) || process.replayed >= needed,
            Condition::Stopping => old == Some(from),
            Condition::Recovering | Condition::Hung => false,
        };
        if !is_connected || process.condition == Condition::Hung || data.system != log.system {
            return;
        }
        data.histories.extend(log.histories.range(data.last().timeline..).filter(|it| **it <= log.last().timeline));
        // It requests the rest of its record, in the next segment.
        let is_left = log.log.get(needed).is_some_and(|next| next.timeline != data.last().timeline);
        let awaits_rest = data.has_part && is_left;
        process.has_received |= awaits_rest;
        if awaits_rest && log.last().index / PER_SEGMENT > needed / PER_SEGMENT {
            // It crashes with the other WAL that it gets there.
            (data.has_part, own.process) = (false, None);
            return;
        }
        if awaits_rest
            || !log.has(data.last())
            || needed < log.log.len() && !log.segments.contains(&(needed / PER_SEGMENT))
        {
            server.senders.remove(&at);
            return;
        }
        (process.link, process.has_received) = (Some(from), true);
        if let Some(number) = gap {
            data.segments.insert(number);
            return;
        }
        for entry in
            log.log[needed..].iter().take(count).take_while(|it| log.segments.contains(&(it.index / PER_SEGMENT)))
        {
            data.push(*entry, false);
            process.lacks_snapshot &= entry.redo.is_none();
        }
        let is_current = data.log.len() == log.log.len();
        data.has_part |= is_current && log.has_part && server.has_received;
        let sender = server.senders.entry(at).or_default();
        let has_caught_up = is_current || sender.has_caught_up && old.is_some();
        *sender = Sender { flushed: data.log.len(), replayed: process.replayed, has_caught_up, silence: 0 };
    }

    fn replay(&mut self, at: At) {
        let (count, is_flushed) = (self.rng.usize(..10), self.rng.u8(..) < 5);
        let Some((process, data)) = self.hosts[at].running() else { return };
        for _ in 0..count {
            let Some(&entry) =
                data.log.get(process.replayed).filter(|it| data.segments.contains(&(it.index / PER_SEGMENT)))
            else {
                break;
            };
            process.replayed += 1;
            if let Some(redo) = entry.redo.filter(|it| *it > data.redo && process.replayed >= data.applied) {
                data.recycle(redo, false);
                data.applied = process.replayed;
            }
        }
        if data.last_role == LastRole::CrashedPrimary && process.replayed == data.log.len() {
            (data.last_role, data.applied) = (LastRole::Standby, process.replayed);
        }
        if is_flushed {
            data.applied = data.applied.max(process.replayed);
        }
        let is_consistent = data.last_role == LastRole::Standby && process.replayed >= data.applied;
        if process.condition == Condition::Recovering && is_consistent && !process.lacks_snapshot {
            process.condition = Condition::Open;
        }
    }
}
