//! The stored ring number: the highest that an earlier incarnation of this node may have used. Ring numbers must be
//! unique, so the next incarnation starts above it.
//!
//! The file `ring-number` in the state directory contains the line `ring-number N CHECKSUM`. A helper thread
//! overwrites and syncs it, since a disk may take seconds and the ring cannot wait. This needs no free space, and the
//! checksum shows a write that a power cut has interrupted. Numbers are reserved in blocks ahead of need.

use crate::mailbox::{Mailbox, Note};
use membership::codec::checksum;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

const FILE: &str = "ring-number";
const LABEL: &str = "ring-number ";
/// Interval between attempts to write the file after an error.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// Numbers skipped above the last known view if the file is lost. Without quorum, this node may have used some of them:
/// one for each view and about 1000 for each restart.
const RECOVERY_MARGIN: u64 = 1 << 19;

/// The stored ring number cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("cannot read {path}: {source}; check the owner and the mode of the state directory")]
pub struct RingNumberError {
    path: PathBuf,
    source: io::Error,
}

/// Returns the highest ring number that an earlier incarnation may have used, or 0. Creates the directory. If the file
/// is missing, damaged or too old, returns a number above `last_view`, the last quorate view known to this node.
///
/// # Errors
/// Fails if the file or its directory cannot be read or created.
pub(crate) fn load_ring_number(dir: &Path, last_view: u64, mailbox: &Mailbox) -> Result<u64, RingNumberError> {
    let path = dir.join(FILE);
    let failed = |source| RingNumberError { path: path.clone(), source };
    fs::create_dir_all(dir).map_err(failed)?;
    let mut text = Vec::new();
    match File::open(&path) {
        Ok(file) => file.take(64).read_to_end(&mut text).map_err(failed)?,
        Err(error) if error.kind() == io::ErrorKind::NotFound && last_view == 0 => return Ok(0),
        Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
        Err(error) => return Err(failed(error)),
    };
    if let Some(number) = parse(&text).filter(|number| *number >= last_view) {
        return Ok(number);
    }
    let number = last_view.saturating_add(RECOVERY_MARGIN);
    mailbox.post(Note::Warning(format!(
        "{} is missing, damaged or out of date; this node continues with ring numbers above {number}",
        path.display()
    )));
    Ok(number)
}

/// Returns the content of the file `ring-number`.
pub(crate) fn encode(number: u64) -> String {
    let line = format!("{LABEL}{number}");
    format!("{line} {:016x}\n", checksum(line.as_bytes()))
}

/// Parses the content of the file `ring-number`. Returns `None` if it was damaged or edited.
pub(crate) fn parse(text: &[u8]) -> Option<u64> {
    let text = std::str::from_utf8(text).ok()?;
    let number = text.strip_prefix(LABEL)?.split_once(' ')?.0.parse().ok()?;
    (encode(number) == text).then_some(number)
}

fn store_ring_number(dir: &Path, number: u64) -> io::Result<()> {
    let text = encode(number);
    let mut file = File::options().write(true).create(true).truncate(false).open(dir.join(FILE))?;
    file.write_all(text.as_bytes())?;
    file.set_len(text.len() as u64)?;
    file.sync_all()?;
    File::open(dir)?.sync_all()
}

/// Starts the helper thread, which confirms each stored number with [`Note::Stored`] until the sender is dropped.
///
/// # Errors
/// Fails if the thread cannot be started.
pub(crate) fn start_writer(dir: PathBuf, mailbox: Arc<Mailbox>) -> io::Result<Sender<u64>> {
    let (sender, requests) = mpsc::channel();
    thread::Builder::new()
        .name("ring-number".to_owned())
        .spawn(move || write_ring_numbers(&dir, &mailbox, &requests))?;
    Ok(sender)
}

fn write_ring_numbers(dir: &Path, mailbox: &Mailbox, requests: &Receiver<u64>) {
    let mut is_logged = false;
    while let Ok(mut number) = requests.recv() {
        loop {
            // Only the highest number matters.
            number = requests.try_iter().fold(number, u64::max);
            match store_ring_number(dir, number) {
                Ok(()) => {
                    is_logged = false;
                    mailbox.post(Note::Stored(number));
                    break;
                }
                Err(error) => {
                    if !is_logged {
                        is_logged = true;
                        mailbox.post(Note::Warning(format!(
                            "cannot store the ring number in {}: {error}; retrying every {} s. Until then, this node \
                             cannot join a cluster that it has left: repair the disk",
                            dir.join(FILE).display(),
                            RETRY_INTERVAL.as_secs()
                        )));
                    }
                    mailbox.post(Note::NotStored);
                    match requests.recv_timeout(RETRY_INTERVAL) {
                        Ok(newer) => number = number.max(newer),
                        Err(RecvTimeoutError::Timeout) => {}
                        Err(RecvTimeoutError::Disconnected) => return,
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
    use std::os::fd::AsFd;

    /// Waits for the next note.
    fn next(mailbox: &Mailbox) -> Note {
        loop {
            if let Some(note) = mailbox.take_pending(|| 0).notes.pop_front() {
                return note;
            }
            let mut wait = [PollFd::new(mailbox.as_fd(), PollFlags::POLLIN)];
            assert_eq!(poll(&mut wait, PollTimeout::from(5000u16)).unwrap(), 1, "no note came");
        }
    }

    #[test]
    fn a_number_survives() {
        let dir = tempfile::tempdir().unwrap();
        let state = dir.path().join("state");
        let mailbox = Arc::new(Mailbox::new().unwrap());
        assert_eq!(load_ring_number(&state, 0, &mailbox).unwrap(), 0);
        let keeper = start_writer(state.clone(), Arc::clone(&mailbox)).unwrap();
        keeper.send(128).unwrap();
        assert!(matches!(next(&mailbox), Note::Stored(128)));
        assert_eq!(load_ring_number(&state, 100, &mailbox).unwrap(), 128);
    }

    #[test]
    fn a_damaged_file_is_replaced_by_a_number_above_the_last_view() {
        let dir = tempfile::tempdir().unwrap();
        let mailbox = Mailbox::new().unwrap();
        let one_digit_changed = encode(5120).replace("5120", "9120");
        let outdated = encode(4999);
        for text in ["", "ring-number 18446744073709549000\n", &one_digit_changed, &encode(5120)[..20], &outdated] {
            fs::write(dir.path().join(FILE), text).unwrap();
            assert_eq!(load_ring_number(dir.path(), 5000, &mailbox).unwrap(), 5000 + RECOVERY_MARGIN, "{text:?}");
            let Note::Warning(warning) = next(&mailbox) else { panic!("a warning was expected") };
            assert!(warning.contains(FILE), "{text:?}: {warning}");
        }
        fs::remove_file(dir.path().join(FILE)).unwrap();
        assert_eq!(load_ring_number(dir.path(), 5000, &mailbox).unwrap(), 5000 + RECOVERY_MARGIN, "without a file");
    }

    #[test]
    fn a_disk_that_refuses_is_reported_once_and_tried_again() {
        let dir = tempfile::tempdir().unwrap();
        let state = dir.path().join("state");
        fs::create_dir(&state).unwrap();
        // The file cannot be written, because a directory has its name.
        fs::create_dir(state.join(FILE)).unwrap();
        let mailbox = Arc::new(Mailbox::new().unwrap());
        let keeper = start_writer(state.clone(), Arc::clone(&mailbox)).unwrap();
        keeper.send(128).unwrap();
        let mut notes = Vec::new();
        while notes.len() < 2 {
            thread::sleep(Duration::from_millis(1));
            notes.extend(mailbox.take_pending(|| 0).notes);
        }
        assert!(matches!(&notes[..], [Note::Warning(text), Note::NotStored, ..] if text.contains("repair the disk")));
        fs::remove_dir(state.join(FILE)).unwrap();
        keeper.send(64).unwrap();
        assert!(matches!(next(&mailbox), Note::Stored(128)), "the highest number, and no second warning");
    }
}
