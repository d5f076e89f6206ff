//! Ring recordings on disk, for `paceline ring replay`: the history of the ring before an unexpected view change or an
//! operator's request.
//!
//! The last eight are kept as `ring-records/NNNN.record` in the state directory, readable only by their owner. See
//! [`membership::Recorder`] for their content. A separate thread writes the files, so the ring never waits for the
//! disk.

use crate::mailbox::{Mailbox, Note};
use config::NodeId;
use membership::{DEFAULT_RECORD_LIMIT, Input, Output, RecordOrigin, Recorder, Recording, Ring};
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, SyncSender, TrySendError};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

const DIRECTORY: &str = "ring-records";
const SUFFIX: &str = "record";
const TEMPORARY_FILE: &str = ".new";
/// Maximum number of recordings kept on disk.
const MAX_FILES: usize = 8;
/// Minimum interval between recordings that were not requested. A view that changes repeatedly must not fill the disk
/// with the same history, and one recording covers the minutes before it.
const MIN_INTERVAL: Duration = Duration::from_secs(10);

/// Maximum number of recordings that wait for a slow disk. Each one occupies a few megabytes of locked memory.
const MAX_WAITING: usize = 4;

/// Receives the path of the recording, or the error. Called on the writing thread or on the ring thread.
pub(crate) type RecordingCallback = Box<dyn FnOnce(Result<PathBuf, String>) + Send>;

/// Recording that the writing thread must write to disk.
struct RecordingRequest {
    recording: Recording,
    /// Receives the result. `None` if no operator requested the recording.
    answer: Option<RecordingCallback>,
}

/// Recorder of one ring, with the queue to its writing thread.
pub(crate) struct FlightRecorder {
    recorder: Recorder,
    me: NodeId,
    writer: SyncSender<RecordingRequest>,
    /// Time of the last recording that was not requested.
    last: Option<Instant>,
}

impl FlightRecorder {
    /// Starts to record `ring`, and starts the writing thread, which ends when the returned value is dropped.
    ///
    /// # Errors
    /// The thread cannot be started.
    pub(crate) fn new(ring: &Ring, me: NodeId, state: &Path, mailbox: Arc<Mailbox>) -> io::Result<FlightRecorder> {
        let (writer, orders) = mpsc::sync_channel(MAX_WAITING);
        let directory = state.join(DIRECTORY);
        thread::Builder::new()
            .name("ring-record".to_owned())
            .spawn(move || write_recordings(&directory, &mailbox, &orders))?;
        Ok(FlightRecorder { recorder: Recorder::new(ring, DEFAULT_RECORD_LIMIT), me, writer, last: None })
    }

    /// Runs a step of the ring and records it.
    pub(crate) fn step(&mut self, ring: &mut Ring, now: Instant, input: Input) -> Vec<Output> {
        self.recorder.step(ring, now, input)
    }

    /// Writes a recording after an unexpected view change, unless the last one is too recent.
    pub(crate) fn record_view_change(&mut self, now: Instant, reason: String) {
        if self.last.is_none_or(|last| now >= last + MIN_INTERVAL) {
            self.last = Some(now);
            self.queue_recording(reason, None);
        }
    }

    /// Writes a recording that an operator requested.
    pub(crate) fn record_on_request(&self, answer: RecordingCallback) {
        self.queue_recording("requested by an operator".to_owned(), Some(answer));
    }

    fn queue_recording(&self, reason: String, answer: Option<RecordingCallback>) {
        let release = env!("CARGO_PKG_VERSION").to_owned();
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let written_ms = config::to_millis(since);
        let about = RecordOrigin { release, node: self.me.clone(), reason, written_ms };
        // Fails only if the queue is full. A recording that was not requested is then dropped.
        let order = RecordingRequest { recording: self.recorder.recording(about), answer };
        if let Err(TrySendError::Full(RecordingRequest { answer: Some(answer), .. })) = self.writer.try_send(order) {
            answer(Err(format!(
                "{MAX_WAITING} ring recordings are waiting to be written: check the disk of the state directory"
            )));
        }
    }
}

fn write_recordings(directory: &Path, mailbox: &Mailbox, orders: &Receiver<RecordingRequest>) {
    while let Ok(RecordingRequest { recording, answer }) = orders.recv() {
        let stored = store_recording(directory, |file| recording.write_to(file))
            .map_err(|error| format!("cannot write a ring recording to {}: {error}", directory.display()));
        match (stored, answer) {
            (stored, Some(answer)) => answer(stored),
            (Ok(path), None) => tracing::info!(
                "{}: the ring's history was saved to {}; to view it: paceline ring replay FILE",
                recording.about.reason,
                path.display()
            ),
            (Err(why), None) => mailbox.post(Note::Warning(format!("{why}; the ring continues"))),
        }
    }
}

/// Writes a recording to a new file, and removes the oldest recordings above [`MAX_FILES`].
fn store_recording(directory: &Path, write: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<PathBuf> {
    DirBuilder::new().recursive(true).mode(0o700).create(directory)?;
    let mut numbers = record_numbers(directory)?;
    let number = numbers.last().map_or(1, |last| last + 1);
    let (beside, path) = (directory.join(TEMPORARY_FILE), record_path(directory, number));
    // A partly written file of an earlier attempt would keep its permissions.
    crate::ignore_missing(fs::remove_file(&beside))?;
    let mut new: File = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&beside)?;
    write(&mut new)?;
    drop(new);
    fs::rename(&beside, &path)?;
    numbers.push(number);
    for old in &numbers[..numbers.len().saturating_sub(MAX_FILES)] {
        fs::remove_file(record_path(directory, *old))?;
    }
    Ok(path)
}

fn record_path(directory: &Path, number: u64) -> PathBuf {
    directory.join(format!("{number:04}.{SUFFIX}"))
}

/// Returns the numbers of the recordings on disk, sorted.
fn record_numbers(directory: &Path) -> io::Result<Vec<u64>> {
    let mut numbers = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = PathBuf::from(entry?.file_name());
        let stem =
            path.file_stem().and_then(|stem| stem.to_str()).filter(|_| path.extension() == Some(SUFFIX.as_ref()));
        numbers.extend(stem.and_then(|stem| stem.parse::<u64>().ok()));
    }
    numbers.sort_unstable();
    Ok(numbers)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn the_last_files_are_kept_and_are_for_their_owner_alone() {
        let state = tempfile::tempdir().unwrap();
        let directory = state.path().join(DIRECTORY);
        for round in 0..MAX_FILES as u64 + 3 {
            let path = store_recording(&directory, |file| file.write_all(&round.to_le_bytes())).unwrap();
            assert_eq!(path, directory.join(format!("{:04}.record", round + 1)));
            assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        }
        assert_eq!(fs::metadata(&directory).unwrap().permissions().mode() & 0o777, 0o700);
        assert_eq!(record_numbers(&directory).unwrap(), (4..=MAX_FILES as u64 + 3).collect::<Vec<_>>());
        // Other files stay and are not counted.
        fs::write(directory.join("note.txt"), "mine").unwrap();
        fs::write(directory.join(TEMPORARY_FILE), "half").unwrap();
        let path = store_recording(&directory, |file| file.write_all(b"whole")).unwrap();
        assert_eq!(fs::read(path).unwrap(), b"whole");
        assert!(directory.join("note.txt").exists() && !directory.join(TEMPORARY_FILE).exists());
    }

    #[test]
    fn a_view_that_flaps_is_recorded_now_and_then() {
        let state = tempfile::tempdir().unwrap();
        let me = NodeId::new("alpha").unwrap();
        let now = Instant::now();
        let options = membership::RingOptions {
            me: me.clone(),
            incarnation: membership::Incarnation(1),
            nodes: [me.clone()].into(),
            token: Duration::from_secs(1),
            accelerated_window: config::ACCELERATED_WINDOW,
            frame_limit: 1200,
            ring_number_floor: 0,
            seed: 1,
        };
        let mailbox = Arc::new(Mailbox::new().unwrap());
        let mut flight = FlightRecorder::new(&Ring::new(options, now), me, state.path(), mailbox).unwrap();
        for second in 0..=20 {
            flight.record_view_change(now + Duration::from_secs(second), "beta is gone".to_owned());
        }
        let (text, hear) = mpsc::channel();
        flight.record_on_request(Box::new(move |stored| text.send(stored).unwrap()));
        let path = hear.recv().unwrap().unwrap();
        assert_eq!(path.file_name().unwrap(), "0004.record", "three in twenty seconds, and the requested one");
        let recording = Recording::decode(&fs::read(path).unwrap()).unwrap();
        assert_eq!(recording.about.node.as_str(), "alpha");

        // While the disk hangs, requests are refused once the queue is full.
        let (begun, begins) = mpsc::channel();
        let (goes_on, hang) = mpsc::channel::<()>();
        flight.record_on_request(Box::new(move |_| {
            begun.send(()).unwrap();
            let _ = hang.recv();
        }));
        begins.recv().unwrap();
        let (text, hear) = mpsc::channel();
        for _ in 0..=MAX_WAITING {
            let text = text.clone();
            flight.record_on_request(Box::new(move |stored| text.send(stored).unwrap()));
        }
        let refused = hear.recv_timeout(Duration::from_secs(5)).expect("a reply while the disk hangs");
        assert!(refused.unwrap_err().contains("waiting to be written"));
        drop(goes_on);
        assert!((0..MAX_WAITING).all(|_| hear.recv().unwrap().is_ok()));
    }
}
