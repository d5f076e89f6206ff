//! Stores the events of this node on its disk for later analysis. A separate thread writes them, so that a slow or full
//! disk does not block the node.
//!
//! There are two files of limited size: when the newer one is full, it replaces the older one. Each line has the format
//! of the control socket. Writes are not synced: a power failure can lose the last events of this node.

use crate::control::{ClientReply, encode};
use crate::line_files::{LineFiles, LineText};
use anyhow::{Context, Result};
use api::control::ControlResponse;
use api::event::Event;
use serde::de::IgnoredAny;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::sync::mpsc::{Receiver, Sender, SyncSender, TrySendError, channel, sync_channel};
use std::time::Duration;
use tokio::sync::mpsc;

const FILE: &str = "events.jsonl";
const PREVIOUS: &str = "events.previous.jsonl";

/// Names of the files, the older one first.
pub(crate) const FILES: [&str; 2] = [PREVIOUS, FILE];

/// Maximum size of a file in bytes: about 25,000 events.
const MAX_FILE_SIZE: u64 = 8 * 1024 * 1024;

/// Maximum size in bytes of the old events that the daemon loads when it starts. Loading them delays joining the
/// cluster.
const MAX_OLD_BYTES: u64 = 512 * 1024;

/// Maximum number of events queued for the disk. Further events are dropped.
const QUEUE: usize = 8192;

/// Size in bytes of the blocks in which stored events are sent to a client.
const BLOCK_SIZE: usize = 64 * 1024;

/// Timeout for replies of the events thread, so that a disk that hangs does not block its users.
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);

enum EventTask {
    Keep(Event),
    SendAll(mpsc::Sender<ClientReply>),
    Open(Sender<LineText>),
    Flush(Sender<()>),
}

/// Handle to the thread that stores events.
pub struct EventStore {
    tasks: SyncSender<EventTask>,
    /// Set while the disk is too slow, which is logged once.
    dropping: bool,
}

impl EventStore {
    /// Starts the thread that stores events in `directory`.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn start(directory: &Path) -> Result<EventStore> {
        let (tasks, queue) = sync_channel(QUEUE);
        let files = EventFiles::new(directory);
        let thread = std::thread::Builder::new().name("events".into());
        thread.spawn(move || files.run_tasks(&queue)).context("cannot start the thread that stores events")?;
        Ok(EventStore { tasks, dropping: false })
    }

    /// Stores an event, or drops it if the disk is too slow.
    pub fn keep(&mut self, event: Event) {
        let dropped = matches!(self.tasks.try_send(EventTask::Keep(event)), Err(TrySendError::Full(_)));
        if dropped && !self.dropping {
            tracing::warn!("the disk is too slow to store all events of this node: some are dropped");
        }
        self.dropping = dropped;
    }

    /// Sends all stored events to a client.
    pub fn send_all(&self, answers: mpsc::Sender<ClientReply>) {
        // If the queue is full, the client gets no reply and times out.
        let _ = self.tasks.try_send(EventTask::SendAll(answers));
    }

    /// Returns a reader of the stored events for other threads.
    pub fn reader(&self) -> EventReader {
        EventReader(self.tasks.clone())
    }

    /// Waits until all events so far are written, but only for a limited time.
    pub fn flush(&self) {
        let (done, written) = channel();
        if self.tasks.try_send(EventTask::Flush(done)).is_ok() {
            let _ = written.recv_timeout(REPLY_TIMEOUT);
        }
    }
}

/// Reader of the stored events. Reading can take a while, so use it outside the event loop.
#[derive(Clone)]
pub struct EventReader(SyncSender<EventTask>);

impl EventReader {
    /// Returns all stored events, oldest first, or none if the disk hangs.
    pub fn events(&self) -> impl Iterator<Item = Event> + use<> {
        let (give, text) = channel();
        let asked = self.0.try_send(EventTask::Open(give)).is_ok();
        let text = asked.then(|| text.recv_timeout(REPLY_TIMEOUT).ok()).flatten();
        let lines = text.into_iter().flat_map(|text| BufReader::new(text).split(b'\n').map_while(Result::ok));
        lines.filter_map(|line| serde_json::from_slice(&line).ok())
    }
}

/// Returns the last events of earlier incarnations of this daemon, oldest first, up to [`MAX_OLD_BYTES`].
pub fn read_last_events(directory: &Path) -> Vec<Event> {
    let mut text = Vec::new();
    for name in FILES {
        if let Err(error) = membership_io::ignore_missing(read_end(&directory.join(name), &mut text)) {
            tracing::warn!("cannot read old events from {}: {error}", directory.join(name).display());
        }
    }
    let from = text.len().saturating_sub(usize::try_from(MAX_OLD_BYTES).unwrap_or(usize::MAX));
    // Skips lines that are incomplete because of the size limit or a power failure.
    text[from..].split(|byte| *byte == b'\n').filter_map(|line| serde_json::from_slice(line).ok()).collect()
}

fn read_end(path: &Path, text: &mut Vec<u8>) -> io::Result<()> {
    let mut file = File::open(path)?;
    let size = file.metadata()?.len();
    file.seek(SeekFrom::Start(size.saturating_sub(MAX_OLD_BYTES)))?;
    file.take(MAX_OLD_BYTES).read_to_end(text).map(drop)
}

struct EventFiles(LineFiles);

impl EventFiles {
    fn new(directory: &Path) -> EventFiles {
        EventFiles(LineFiles::new(FILES.map(|name| directory.join(name)), MAX_FILE_SIZE))
    }

    fn run_tasks(mut self, queue: &Receiver<EventTask>) {
        for task in queue {
            match task {
                EventTask::Keep(event) => self.keep(event),
                EventTask::SendAll(answers) => self.send_all(answers),
                // Sending fails if the reader has timed out.
                EventTask::Open(give) => drop(give.send(self.0.open())),
                EventTask::Flush(done) => drop(done.send(())),
            }
        }
    }

    fn keep(&mut self, event: Event) {
        let line = encode(&ControlResponse::Event(event)).expect("an event can be written as JSON");
        self.0.append(&line, "events");
    }

    /// Sends all stored events from another thread, because the client may be slow.
    fn send_all(&self, answers: mpsc::Sender<ClientReply>) {
        let text = self.0.open();
        let sent = std::thread::Builder::new().name("old events".into()).spawn(move || {
            // The client may have disconnected.
            let _ = send_blocks(BufReader::new(text), &answers);
        });
        if let Err(error) = sent {
            tracing::warn!("cannot start a thread that reads old events: {error}");
        }
    }
}

fn send_blocks(mut reader: impl BufRead, answers: &mpsc::Sender<ClientReply>) -> Result<()> {
    let (mut piece, mut line) = (Vec::new(), Vec::new());
    while reader.read_until(b'\n', &mut line)? > 0 {
        if serde_json::from_slice::<IgnoredAny>(&line).is_ok() {
            piece.append(&mut line);
        }
        line.clear();
        if piece.len() >= BLOCK_SIZE {
            answers.blocking_send(ClientReply::Shared(std::mem::take(&mut piece).into()))?;
        }
    }
    answers.blocking_send(ClientReply::Shared(piece.into()))?;
    answers.blocking_send(ControlResponse::EventsEnd.into())?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::event::EventKind;
    use std::fs::{self, OpenOptions};
    use std::io::Write;
    use std::path::PathBuf;

    fn scratch(name: &str) -> PathBuf {
        let directory = std::env::temp_dir().join(format!("paceline-events-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&directory);
        fs::create_dir_all(&directory).unwrap();
        directory
    }

    fn event(number: u64, text: &str) -> Event {
        Event {
            details: Default::default(),
            number: 0,
            wall_ms: number,
            steady_ms: number,
            kind: EventKind::Alert,
            subject: None,
            text: text.to_owned(),
            incident: "57".parse().ok(),
            services: Vec::new(),
        }
    }

    #[test]
    fn events_outlive_the_daemon_and_a_torn_line_takes_no_other_with_it() {
        let directory = scratch("torn");
        assert_eq!(read_last_events(&directory), []);
        for incarnation in 0..3 {
            let mut events = EventStore::start(&directory).unwrap();
            events.keep(event(incarnation, "message"));
            events.flush();
            let mut file = OpenOptions::new().append(true).open(directory.join(FILE)).unwrap();
            file.write_all(br#"{"response":"event","wall_ms"#).unwrap();
        }
        assert_eq!(read_last_events(&directory), [0, 1, 2].map(|at| event(at, "message")));
        assert!(EventStore::start(&directory).unwrap().reader().events().eq([0, 1, 2].map(|at| event(at, "message"))));
        let (answers, mut logged) = mpsc::channel(8);
        let events = EventStore::start(&directory).unwrap();
        events.send_all(answers);
        let mut text = Vec::new();
        while let Some(answer) = logged.blocking_recv() {
            text.extend(futures_util::FutureExt::now_or_never(answer.into_lines()).unwrap().unwrap());
        }
        let lines = text.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
        let lines: Vec<ControlResponse> = lines.map(|line| serde_json::from_slice(line).unwrap()).collect();
        assert_eq!(lines.len(), 4);
        assert_eq!(lines[3], ControlResponse::EventsEnd);
        fs::remove_dir_all(&directory).unwrap();
    }

    #[test]
    fn the_files_stay_bounded_and_the_newest_events_are_there() {
        let directory = scratch("bounded");
        let mut files = EventFiles::new(&directory);
        let text = "x".repeat(64 * 1024);
        let count = 3 * MAX_FILE_SIZE / text.len() as u64;
        for number in 0..count {
            files.keep(event(number, &text));
        }
        let size: u64 = [FILE, PREVIOUS].iter().map(|name| fs::metadata(directory.join(name)).unwrap().len()).sum();
        assert!(size > MAX_FILE_SIZE && size <= 2 * MAX_FILE_SIZE, "{size}");
        assert_eq!(read_last_events(&directory).last().map(|event| event.wall_ms), Some(count - 1));
        fs::remove_dir_all(&directory).unwrap();
    }
}
