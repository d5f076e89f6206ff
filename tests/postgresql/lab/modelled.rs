//! Servers of the model.

use super::{Lab, Signal, Write};
use crate::model::data::{Data, Entry, PER_SEGMENT, offset};
use crate::model::{Archive, At, Condition, Process, Servers, Settings};

pub struct Modelled {
    servers: Servers,
    writes: Vec<Entry>,
}

impl Modelled {
    pub fn new(seed: u64) -> Modelled {
        let archive = Archive { refuses_duplicates: true, ..Archive::default() };
        Modelled { servers: Servers::new(3, Some(archive), fastrand::Rng::with_seed(seed)), writes: Vec::new() }
    }

    fn data(&mut self, at: At) -> &mut Data {
        self.servers.hosts[at].data.as_mut().expect("it has data")
    }

    fn process(&mut self, at: At) -> &mut Process {
        self.servers.hosts[at].process.as_mut().expect("it runs")
    }
}

impl Lab for Modelled {
    fn create(&mut self, at: At) {
        self.servers.hosts[at].data = Some(Data { has_unlogged_rows: true, ..Data::new(1) });
        self.servers.start(at, true);
    }

    fn copy(&mut self, at: At, from: At) {
        self.servers.checkpoint(from);
        self.servers.hosts[at].data = Some(self.data(from).copy());
    }

    fn rewind(&mut self, at: At, from: At) -> bool {
        self.servers.checkpoint(from);
        let source = self.data(from).clone();
        self.data(at).rewind(&source).map(|rewound| *self.data(at) = rewound).is_some()
    }

    fn fetch(&mut self, at: At, segment: &str) {
        assert!(self.servers.fetch(at, segment, usize::from_str_radix(&segment[16..], 16).expect("it is a segment")));
    }

    fn trim(&mut self, at: At, _: u64) {
        self.data(at).has_part = false;
    }

    fn configure(&mut self, at: At, settings: Settings) {
        self.servers.hosts[at].settings = settings;
    }

    fn start(&mut self, at: At, is_primary: bool) {
        self.servers.start(at, is_primary);
    }

    fn restart_in_large_transaction(&mut self, at: At, _: At) {
        self.servers.stop(at);
        self.servers.start(at, false);
        self.process(at).lacks_snapshot = true;
    }

    fn signal(&mut self, at: At, signal: Signal) {
        match signal {
            Signal::Stop => self.servers.stop(at),
            Signal::Kill => self.servers.kill(at, false),
            Signal::KillInRecord => self.servers.kill(at, true),
            Signal::Terminate => self.process(at).condition = Condition::Stopping,
            Signal::Hang => self.process(at).condition = Condition::Hung,
            Signal::HoldCheckpointer => self.process(at).is_checkpointer_busy = true,
        }
    }

    fn promote(&mut self, at: At, skipped: &[u32]) -> u32 {
        while self.process(at).replayed < self.data(at).log.len() {
            self.servers.tick();
        }
        self.data(at).histories.extend(skipped);
        self.servers.promote(at).end().timeline
    }

    fn write(&mut self, at: At) -> Write {
        self.writes.push(self.servers.write(at));
        self.writes.len() - 1
    }

    fn switch_segment(&mut self, at: At) -> String {
        self.servers.switch_segment(at);
        let data = self.data(at);
        data.segment_name(data.last().index / PER_SEGMENT)
    }

    fn begin_checkpoint(&mut self, at: At) {
        self.servers.begin_checkpoint(at);
    }

    fn end_checkpoint(&mut self, at: At) {
        self.servers.end_checkpoint(at);
    }

    fn checkpoint(&mut self, at: At) {
        if self.process(at).is_primary {
            self.servers.checkpoint(at);
        }
    }

    fn create_slot(&mut self, at: At) {
        self.data(at).create_slot("slot".to_owned());
    }

    fn set_archiver(&mut self, at: At, works: bool) {
        self.servers.hosts[at].archiver_fails = !works;
    }

    fn mark_ready(&mut self, at: At, segment: &str) {
        self.data(at).marks.insert(segment.to_owned(), true);
    }

    fn wait(&mut self) {
        (0..5).for_each(|_| self.servers.tick());
    }

    fn is_acknowledged(&mut self, write: Write) -> bool {
        self.servers.acknowledged.contains(&self.writes[write])
    }

    fn has(&mut self, at: At, write: Write) -> bool {
        let entry = self.writes[write];
        self.is_open(at)
            && self.data(at).has(entry)
            && (self.process(at).is_primary || self.process(at).replayed > entry.index)
    }

    fn has_unlogged_rows(&mut self, at: At) -> bool {
        self.data(at).has_unlogged_rows
    }

    fn has_segment(&mut self, at: At, segment: &str) -> bool {
        self.data(at).files().contains(segment)
    }

    fn is_archived(&mut self, file: &str) -> bool {
        self.servers.archive.as_ref().is_some_and(|it| it.files.contains_key(file))
    }

    fn archiver_fails(&mut self, at: At) -> bool {
        self.process(at).failed.1.is_some()
    }

    fn runs(&mut self, at: At) -> bool {
        self.servers.hosts[at].process.is_some()
    }

    fn is_open(&mut self, at: At) -> bool {
        self.servers.hosts[at].is_open()
    }

    fn is_streaming(&mut self, at: At) -> bool {
        self.is_open(at) && self.process(at).link.is_some()
    }

    fn ends(&mut self, at: At) -> (u64, u64) {
        let (process, data) = self.servers.hosts[at].running().expect("it runs");
        (offset(process.replayed).0, process.received(data).0)
    }
}
