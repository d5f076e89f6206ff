//! Queue of this node's changes that are not applied yet. They are sent once in each view, in order, until a view
//! applies them: a view that ends may have lost them.

use cib::CibChange;
use config::NodeId;
use std::collections::VecDeque;

/// Maximum number of queued changes. A node with more cannot report to its cluster and must stop.
const MAX_CHANGES: usize = 10_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Outbox {
    entries: VecDeque<QueuedChange>,
    last: u64,
}

/// Queued change.
#[derive(Clone, Debug)]
pub(crate) struct QueuedChange {
    /// Sequence number in this incarnation of the node.
    pub(crate) counter: u64,
    pub(crate) change: CibChange,
    pub(crate) user: Option<String>,
    /// Number of views in which the change was sent.
    pub(crate) sent: u32,
    /// `true` if a client has requested the change.
    is_request: bool,
}

impl Outbox {
    /// Adds a change and returns its sequence number.
    ///
    /// # Panics
    /// If [`MAX_CHANGES`] changes are queued: for a member, stopping is the safe failure.
    pub(crate) fn push(&mut self, change: CibChange, user: Option<String>, is_request: bool) -> u64 {
        assert!(
            self.entries.len() < MAX_CHANGES,
            "{MAX_CHANGES} changes wait to be ordered: this node cannot reach its cluster"
        );
        self.last += 1;
        self.entries.push_back(QueuedChange { counter: self.last, change, user, sent: 0, is_request });
        self.last
    }

    /// Returns `true` if client requests should be refused because the queue is half full.
    pub(crate) fn is_crowded(&self) -> bool {
        self.entries.len() >= MAX_CHANGES / 2
    }

    pub(crate) fn changes(&self) -> impl Iterator<Item = &CibChange> {
        self.entries.iter().map(|entry| &entry.change)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Removes the changes up to number `applied`, which the CIB of a new view contains. Those of the status of this
    /// node, `me`, stay: it has replaced that status by its own copy, which lacks them.
    pub(crate) fn remove_contained(&mut self, applied: u64, me: &NodeId) {
        self.entries.retain(|entry| entry.counter > applied || entry.change.is_status_of(me));
        // Their clients get the reply that they are done, so they must not be withdrawn.
        self.entries.iter_mut().for_each(|entry| entry.is_request &= entry.counter > applied);
    }

    /// Removes the requests for which no client waits. Much later, they could undo what an operator has done since.
    pub(crate) fn withdraw_requests(&mut self, is_awaited: impl Fn(u64) -> bool) {
        self.entries.retain(|entry| !entry.is_request || is_awaited(entry.counter));
    }

    /// Removes a change that was applied, and returns it.
    pub(crate) fn take_applied(&mut self, counter: u64) -> Option<QueuedChange> {
        let until = self.entries.partition_point(|entry| entry.counter <= counter);
        self.entries.drain(..until).next_back()
    }

    /// Returns all queued changes, to send them in a new view.
    pub(crate) fn send_all(&mut self) -> impl Iterator<Item = &QueuedChange> {
        self.entries.iter_mut().map(|entry| {
            entry.sent += 1;
            &*entry
        })
    }

    /// Returns the newest change, to send it in the current view.
    pub(crate) fn send_newest(&mut self) -> Option<&QueuedChange> {
        let entry = self.entries.back_mut()?;
        entry.sent += 1;
        Some(entry)
    }
}
