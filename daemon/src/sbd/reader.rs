//! Reader of one SBD disk: polls the slot of this node and obeys the messages in it.

use super::SharedState;
use crate::power;
use fencing::sbd::disk::{DiskReply, DiskRequest, PROGRAM, send_request};
use fencing::sbd::{DiskMessage, MessageType, max_reading_age};
use fencing::watchdog::time_until_off;
use resource_agents_io::PipedProcess;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// Interval between attempts to read a disk that failed.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Times of the last accesses to an SBD disk.
#[derive(Clone, Copy, Default)]
struct DiskState {
    /// Start time of the last successful read.
    read: Option<Instant>,
    /// Time when a message was last cleared. This may have overwritten a newer message.
    cleared: Option<Instant>,
}

/// Handle to the thread that reads one disk. Dropping it ends the thread as soon as the disk responds.
pub(super) struct DiskReader {
    known: Arc<Mutex<DiskState>>,
    /// Closed to end the thread.
    _wanted: Sender<()>,
}

impl DiskReader {
    /// Reads the slot `slot` of `disk`. `off_after`: maximum time until this node is off after a fencing request.
    pub(super) fn start(
        disk: &Path,
        slot: &str,
        off_after: Duration,
        node: Arc<SharedState>,
    ) -> std::io::Result<DiskReader> {
        let known = Arc::new(Mutex::new(DiskState::default()));
        let (wanted, is_wanted) = channel();
        let incarnation = ReaderThread {
            disk: disk.to_owned(),
            slot: slot.to_owned(),
            off_after,
            node,
            known: Arc::clone(&known),
            is_wanted,
            logged: String::new(),
            is_dismissed: false,
        };
        std::thread::Builder::new().name("disk".to_owned()).spawn(move || incarnation.run())?;
        Ok(DiskReader { known, _wanted: wanted })
    }

    /// Returns `true` if this node cannot have missed a message on this disk. `timeout` is that of the watchdog.
    pub(super) fn is_up_to_date(&self, timeout: Duration) -> bool {
        let known = lock(&self.known);
        let is_fresh = known.read.is_some_and(|began| began.elapsed() <= max_reading_age(timeout));
        // The sender of an overwritten message considers this node off only after this time.
        is_fresh && known.cleared.is_none_or(|cleared| cleared.elapsed() > time_until_off(timeout))
    }
}

fn lock(known: &Mutex<DiskState>) -> MutexGuard<'_, DiskState> {
    known.lock().unwrap_or_else(PoisonError::into_inner)
}

/// State of the thread that reads one disk.
struct ReaderThread {
    disk: PathBuf,
    slot: String,
    off_after: Duration,
    node: Arc<SharedState>,
    known: Arc<Mutex<DiskState>>,
    is_wanted: Receiver<()>,
    /// Last logged error of the disk.
    logged: String,
    /// Set after a request to leave the cluster.
    is_dismissed: bool,
}

/// Starts the process that opens the disk.
fn start_disk_process() -> Result<PipedProcess, String> {
    let program = resource_agents_io::find_own_program().ok_or("cannot find the program `paceline`")?;
    let process = PipedProcess::spawn(Command::new(&program).args(["fence-agent", PROGRAM]));
    process.map_err(|error| format!("cannot run {}: {error}", program.display()))
}

fn ask(process: &mut PipedProcess, request: &DiskRequest) -> Result<DiskReply, String> {
    send_request(&mut process.to, &mut process.from, request)
}

impl ReaderThread {
    /// Reads the disk until the reader is dropped.
    fn run(mut self) {
        loop {
            let Err(why) = self.poll_disk() else { return };
            lock(&self.known).read = None;
            if self.logged != why {
                tracing::error!("cannot read the SBD disk {}: {why}", self.disk.display());
                self.logged = why;
            }
            if !self.pause(RETRY_INTERVAL) {
                return;
            }
        }
    }

    /// Reads the disk until it fails, or until the reader is dropped.
    fn poll_disk(&mut self) -> Result<(), String> {
        let mut process = start_disk_process()?;
        let open = DiskRequest::Open { path: self.disk.clone(), slot: self.slot.clone(), allocate: true };
        let DiskReply::Open { read: every, message } = ask(&mut process, &open)? else {
            return Err("unexpected reply".to_owned());
        };
        // After a boot, a message on the disk is outdated.
        if !self.node.seen.contains(&self.disk) {
            let DiskReply::Read(message) = ask(&mut process, &DiskRequest::Read)? else {
                return Err("unexpected reply".to_owned());
            };
            if message.is_none_or(|message| message.kind != MessageType::Clear) {
                self.clear_message(&mut process)?;
            }
            self.node.seen.add_disk(&self.disk);
        }
        tracing::info!("reading messages for this node from the SBD disk {}", self.disk.display());
        if message < self.off_after {
            tracing::warn!(
                "nodes that run sbd consider this node off {} s after a fencing request (msgwait), but a reset can \
                 take {} s: as long as there are such nodes, initialize the disk with a longer --msgwait",
                message.as_secs(),
                self.off_after.as_secs()
            );
        }
        self.logged.clear();
        loop {
            let began = Instant::now();
            let DiskReply::Read(message) = ask(&mut process, &DiskRequest::Read)? else {
                return Err("unexpected reply".to_owned());
            };
            self.obey_message(message, &mut process)?;
            lock(&self.known).read = Some(began);
            if !self.pause(every.max(Duration::from_millis(100))) {
                return Ok(());
            }
        }
    }

    /// Obeys a message to this node. An unknown one (`None`) is cleared.
    fn obey_message(&mut self, message: Option<DiskMessage>, process: &mut PipedProcess) -> Result<(), String> {
        let disk = self.disk.display();
        let Some(DiskMessage { kind, from }) = message else {
            tracing::warn!("cleared an unknown message on the SBD disk {disk}");
            return self.clear_message(process);
        };
        match kind {
            MessageType::Clear => Ok(()),
            MessageType::Test => {
                tracing::info!("test message from {from} on the SBD disk {disk}");
                self.clear_message(process)
            }
            MessageType::Exit => {
                if !std::mem::replace(&mut self.is_dismissed, true) {
                    tracing::warn!("leaving the cluster: requested by {from} through the SBD disk {disk}");
                    // Sending fails only when the daemon ends.
                    let _ = self.node.dismissed.send(crm::node::Input::Shutdown);
                }
                Ok(())
            }
            MessageType::Reset | MessageType::Off | MessageType::CrashDump => {
                self.node.is_condemned.store(true, Ordering::SeqCst);
                tracing::error!("stopping this host ({kind}): requested by {from} through the SBD disk {disk}");
                let why = power::stop_host(kind);
                Err(format!("the kernel refuses to stop this host ({why}), so its watchdog must reset it"))
            }
        }
    }

    fn clear_message(&self, process: &mut PipedProcess) -> Result<(), String> {
        // Also set before the write, which can take long.
        lock(&self.known).cleared = Some(Instant::now());
        ask(process, &DiskRequest::Write(DiskMessage { kind: MessageType::Clear, from: String::new() }))?;
        lock(&self.known).cleared = Some(Instant::now());
        Ok(())
    }

    /// Waits. Returns `false` if the reader was dropped.
    fn pause(&self, time: Duration) -> bool {
        self.is_wanted.recv_timeout(time) == Err(RecvTimeoutError::Timeout)
    }
}
