//! Mailbox of the ring thread: a bounded message queue, requests from other threads, and an eventfd that wakes it.
//!
//! The ring thread never waits for the lock: the thread that holds it may have a lower priority and be off the CPU.

use crate::event::RingThreadStatus;
use crate::identity::Identity;
use crate::link::LinkChange;
use bytes::Bytes;
use config::NodeId;
use membership::{MAX_MESSAGE, RingId};
use nix::sys::eventfd::{EfdFlags, EventFd};
use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::os::fd::{AsFd, BorrowedFd};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::sync::{Mutex, MutexGuard, PoisonError, TryLockError};

/// Maximum number of messages waiting for the ring.
const MAX_WAITING: usize = 4096;
/// Maximum total size of the waiting messages in bytes. An empty queue accepts any single message.
const MAX_WAITING_BYTES: usize = 32 * 1024 * 1024;

/// Reason why a message was not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MulticastError {
    /// The send queue is full; try again later.
    #[error("the send queue is full; try again in a moment")]
    Full,
    /// The message is longer than [`MAX_MESSAGE`].
    #[error("message too long: {0} bytes (maximum: {MAX_MESSAGE})")]
    TooLong(usize),
    /// This node is leaving or has left.
    #[error("this node is leaving the cluster")]
    Leaving,
    /// The ring thread has ended.
    #[error("the ring thread has ended")]
    Ended,
}

/// Request or report from another thread to the ring thread.
pub(crate) enum Note {
    /// Ring numbers up to this one are reserved on disk.
    Stored(u64),
    /// Ring numbers cannot be reserved.
    NotStored,
    /// Warning for the log.
    Warning(String),
    /// Addresses of each of a peer's links. The list is empty for a link whose name has no address.
    Resolved { era: u64, peer: NodeId, links: Vec<Vec<SocketAddr>> },
    /// Channel for requesting a new lookup of the peers' names.
    Names(mpsc::Sender<()>),
    /// The name of a peer could not be resolved.
    Unresolved { era: u64, peer: NodeId, name: String, reason: String },
    /// New settings. The peers' addresses follow as [`Note::Resolved`]. `era` is the number of such changes: lookup
    /// results with another `era` are ignored.
    Reconfigure { era: u64, accelerated_window: u16, change: Box<LinkChange> },
    /// Send an introduction to these peers.
    Introduce(Vec<NodeId>, Bytes),
    /// Replace the answers to the introductions of removed nodes.
    Dismissals(std::collections::BTreeMap<NodeId, String>),
    /// Replace this node's keys and certificates.
    Renew(Box<Identity>),
    /// Report the status of the ring thread.
    Status(Box<dyn FnOnce(RingThreadStatus) + Send>),
    /// Confirm that the thread runs, and report the operating ring.
    Pulse(Box<dyn FnOnce(Option<RingId>) + Send>),
    /// Leave the cluster cleanly.
    Leave,
    /// Stop immediately, like a power failure.
    Stop,
}

#[derive(Default)]
struct Inner {
    messages: VecDeque<Bytes>,
    bytes: usize,
    notes: VecDeque<Note>,
    leaving: bool,
    ended: bool,
}

/// Mailbox shared by the ring thread, its handle and its helper threads.
pub(crate) struct Mailbox {
    inner: Mutex<Inner>,
    wake: EventFd,
    /// Set if something was added since the last [`Mailbox::take_pending`]. Saves a system call per turn.
    rung: AtomicBool,
}

/// Content that the ring thread has taken from the mailbox.
#[derive(Default)]
pub(crate) struct Taken {
    pub(crate) notes: VecDeque<Note>,
    pub(crate) messages: Vec<Bytes>,
    /// Set if messages remain or the lock was held: call [`Mailbox::take_pending`] again soon.
    pub(crate) more: bool,
}

impl Mailbox {
    pub(crate) fn new() -> io::Result<Mailbox> {
        let wake = EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)?;
        Ok(Mailbox { inner: Mutex::default(), wake, rung: AtomicBool::new(false) })
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        // If a thread panicked while it held the lock, the queues are still usable.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wake_ring(&self) {
        if !self.rung.swap(true, Ordering::AcqRel) {
            // Fails only if the counter is at its maximum, and then the thread is woken in any case.
            let _ = self.wake.write(1);
        }
    }

    /// Adds a note and wakes the ring thread.
    pub(crate) fn post(&self, note: Note) {
        let mut inner = self.lock();
        if inner.ended {
            return;
        }
        inner.leaving |= matches!(note, Note::Leave);
        inner.notes.push_back(note);
        drop(inner);
        self.wake_ring();
    }

    /// Queues a message for the ring.
    pub(crate) fn multicast(&self, message: Bytes) -> Result<(), MulticastError> {
        self.push_message(self.lock(), message)
    }

    /// Queues a message if that is possible at once.
    pub(crate) fn try_multicast(&self, message: Bytes) {
        let _ = self.inner.try_lock().map(|inner| self.push_message(inner, message));
    }

    fn push_message(&self, mut inner: MutexGuard<'_, Inner>, message: Bytes) -> Result<(), MulticastError> {
        let len = message.len();
        if len > MAX_MESSAGE {
            return Err(MulticastError::TooLong(len));
        }
        if inner.ended {
            return Err(MulticastError::Ended);
        }
        if inner.leaving {
            return Err(MulticastError::Leaving);
        }
        if inner.messages.len() >= MAX_WAITING || (!inner.messages.is_empty() && inner.bytes + len > MAX_WAITING_BYTES)
        {
            return Err(MulticastError::Full);
        }
        inner.bytes += len;
        inner.messages.push_back(message);
        drop(inner);
        self.wake_ring();
        Ok(())
    }

    /// Resets the eventfd after a wakeup; [`Mailbox::take_pending`] must follow. A wakeup can arrive after its message
    /// was taken, and would then end every later wait immediately.
    pub(crate) fn reset_wakeup(&self) {
        let _ = self.wake.read();
    }

    /// Takes all notes and up to `room()` messages. Never blocks.
    pub(crate) fn take_pending(&self, room: impl FnOnce() -> usize) -> Taken {
        if !self.rung.swap(false, Ordering::AcqRel) {
            return Taken::default();
        }
        let _ = self.wake.read();
        let mut inner = match self.inner.try_lock() {
            Ok(inner) => inner,
            Err(TryLockError::Poisoned(inner)) => inner.into_inner(),
            Err(TryLockError::WouldBlock) => {
                self.rung.store(true, Ordering::Release);
                return Taken { more: true, ..Taken::default() };
            }
        };
        // A leaving node sends all its messages first, so `room` does not limit them.
        let waiting = inner.messages.len();
        let count = if waiting == 0 || inner.leaving { waiting } else { room().min(waiting) };
        let messages: Vec<Bytes> = inner.messages.drain(..count).collect();
        inner.bytes -= messages.iter().map(|message| message.len()).sum::<usize>();
        let more = count < waiting;
        if more {
            self.rung.store(true, Ordering::Release);
        }
        Taken { notes: std::mem::take(&mut inner.notes), messages, more }
    }

    /// Marks the ring thread as ended and discards all content.
    pub(crate) fn close(&self) {
        let mut inner = self.lock();
        inner.ended = true;
        inner.messages.clear();
        inner.notes.clear();
        inner.bytes = 0;
    }
}

impl AsFd for Mailbox {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.wake.as_fd()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_bounded_and_keep_their_order() {
        let mailbox = Mailbox::new().unwrap();
        for n in 0..MAX_WAITING {
            mailbox.multicast(Bytes::copy_from_slice(&n.to_le_bytes())).unwrap();
        }
        assert_eq!(mailbox.multicast(Bytes::new()), Err(MulticastError::Full));
        let taken = mailbox.take_pending(|| 2);
        assert_eq!(taken.messages, [0usize, 1].map(|n| Bytes::copy_from_slice(&n.to_le_bytes())));
        assert!(taken.more);
        assert_eq!(mailbox.multicast(Bytes::new()), Ok(()));
    }

    #[test]
    fn a_bell_that_rings_after_its_message_was_found_ends_one_wait_and_not_all() {
        use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
        let mailbox = Mailbox::new().unwrap();
        mailbox.multicast(Bytes::from_static(b"found")).unwrap();
        assert_eq!(mailbox.take_pending(|| 1).messages.len(), 1);
        // The sender was preempted between adding its message and waking the thread.
        mailbox.wake.write(1).unwrap();
        let rings = || poll(&mut [PollFd::new(mailbox.as_fd(), PollFlags::POLLIN)], PollTimeout::ZERO).unwrap() == 1;
        assert!(rings());
        mailbox.reset_wakeup();
        assert!(mailbox.take_pending(|| 1).messages.is_empty());
        assert!(!rings());
        mailbox.multicast(Bytes::from_static(b"next")).unwrap();
        assert!(rings(), "a new message wakes the thread");
        mailbox.reset_wakeup();
        assert_eq!(mailbox.take_pending(|| 1).messages.len(), 1, "also if the eventfd was reset first");
    }

    #[test]
    fn bytes_are_bounded_but_one_long_message_passes() {
        let mailbox = Mailbox::new().unwrap();
        let long = Bytes::from(vec![0; MAX_MESSAGE]);
        assert_eq!(
            mailbox.multicast(Bytes::from(vec![0; MAX_MESSAGE + 1])),
            Err(MulticastError::TooLong(MAX_MESSAGE + 1))
        );
        assert_eq!(mailbox.multicast(long.clone()), Ok(()));
        assert_eq!(mailbox.multicast(long.clone()), Ok(()));
        assert_eq!(mailbox.multicast(long.clone()), Err(MulticastError::Full));
        assert_eq!(mailbox.take_pending(|| 1).messages.len(), 1);
        assert_eq!(mailbox.multicast(long), Ok(()));
    }

    #[test]
    fn a_leaving_node_takes_no_more_and_says_all_it_has() {
        let mailbox = Mailbox::new().unwrap();
        mailbox.multicast(Bytes::from_static(b"last words")).unwrap();
        mailbox.post(Note::Leave);
        assert_eq!(mailbox.multicast(Bytes::new()), Err(MulticastError::Leaving));
        let taken = mailbox.take_pending(|| 0);
        assert_eq!(taken.messages, [Bytes::from_static(b"last words")]);
        assert!(matches!(taken.notes.front(), Some(Note::Leave)));
        mailbox.close();
        assert_eq!(mailbox.multicast(Bytes::new()), Err(MulticastError::Ended));
    }
}
