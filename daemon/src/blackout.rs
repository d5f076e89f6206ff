//! File with the running services of the cluster. Its modification time shows until when this daemon ran, so that the
//! outage can be measured after a power failure of all members. A separate thread writes it.

use anyhow::{Context, Result};
use cib::{Blackout, ServicePlaces};
use membership_io::durable;
use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

const FILE: &str = "running-services.json";

/// Interval at which the content or the modification time is updated.
const INTERVAL: Duration = Duration::from_millis(250);

/// Number of intervals after which the modification time is synced to the disk.
const INTERVALS_PER_SYNC: u64 = 20;

/// Timeout for the deletion, so that a disk that hangs does not keep the daemon from ending.
const DELETE_TIMEOUT: Duration = Duration::from_secs(1);

/// Handle to the thread that writes the file.
pub struct ServicesFile {
    unwritten: Arc<Mutex<Option<ServicePlaces>>>,
    /// Channel for the request to delete the file, with that for the reply.
    end: Sender<Sender<()>>,
}

/// Returns what an earlier incarnation has left in `directory`, if it can be read.
pub fn read_blackout(directory: &Path) -> Option<Blackout> {
    let path = directory.join(FILE);
    let since = fs::metadata(&path).ok()?.modified().ok()?.duration_since(SystemTime::UNIX_EPOCH).ok()?;
    Some(Blackout { since_ms: config::to_millis(since), services: serde_json::from_slice(&fs::read(path).ok()?).ok()? })
}

impl ServicesFile {
    /// Starts the thread. An old file stays as it is until the first [`ServicesFile::replace`].
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn start(directory: &Path) -> Result<ServicesFile> {
        let (path, (end, requests)) = (directory.join(FILE), channel());
        let handle = ServicesFile { unwritten: Arc::default(), end };
        let unwritten = Arc::clone(&handle.unwritten);
        let run = move || {
            let (mut services, mut file) = (None, None);
            for round in 1.. {
                let request = requests.recv_timeout(INTERVAL);
                if let Some(new) = unwritten.lock().unwrap_or_else(PoisonError::into_inner).take() {
                    (services, file) = (Some(new), None);
                }
                match (request, &services) {
                    (Err(RecvTimeoutError::Timeout), None) => {}
                    // The node reports a disk that fails. Here, the next round tries again.
                    (Err(RecvTimeoutError::Timeout), Some(it)) => file = update_file(&path, file, it, round).ok(),
                    (Ok(_reply), Some(_)) => return delete_file(&path),
                    _ => return,
                }
            }
        };
        std::thread::Builder::new()
            .name("services".into())
            .spawn(run)
            .context("cannot start the thread that records services")?;
        Ok(handle)
    }

    /// Replaces the content soon.
    pub fn replace(&self, services: ServicePlaces) {
        *self.unwritten.lock().unwrap_or_else(PoisonError::into_inner) = Some(services);
    }

    /// Deletes what this incarnation has written, because it ends cleanly.
    pub fn delete(&self) {
        let (reply, done) = channel();
        if self.end.send(reply).is_ok() {
            let _ = done.recv_timeout(DELETE_TIMEOUT);
        }
    }
}

/// Sets the modification time of `file`. Without it, writes a new one.
fn update_file(path: &Path, file: Option<File>, services: &ServicePlaces, round: u64) -> io::Result<File> {
    if let Some(file) = file {
        file.set_modified(SystemTime::now())?;
        if round.is_multiple_of(INTERVALS_PER_SYNC) {
            file.sync_all()?;
        }
        return Ok(file);
    }
    // A file whose time stands still would report a false outage.
    durable::write(path, 0o644, serde_json::to_vec(services)?).inspect_err(|_| delete_file(path))?;
    File::open(path)
}

fn delete_file(path: &Path) {
    let _ = durable::remove(path);
}
