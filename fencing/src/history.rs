//! History of fencing, for `paceline fencing history`. It is part of the CIB, so that all members return the same.

use crate::request::RequestId;
use config::{DeviceId, FencingAction, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::time::Duration;

/// Maximum number of history entries.
pub const HISTORY_LIMIT: usize = 100;

/// Result of a completed fencing or of one failed attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct HistoryEntry {
    /// Fencing request that this entry belongs to.
    pub request: RequestId,
    /// Target of the fencing request.
    pub target: NodeId,
    /// Action on the node: `off` instead of a requested reboot if the fence agent does not support reboots.
    pub action: FencingAction,
    /// Node that called the devices; `None` if an operator confirmed the fencing, or if the target returned first.
    pub by: Option<NodeId>,
    /// Fence devices that were called.
    pub devices: Vec<DeviceId>,
    /// `Ok` if the target was fenced, otherwise the error.
    pub result: Result<(), String>,
    /// End of the attempt in milliseconds since 1970 (wall clock). If the target returned first: time of the request.
    pub wall_ms: u64,
    /// Duration of the fencing attempt.
    pub elapsed: Duration,
    /// Reason for the fencing request.
    pub reason: String,
    /// User who confirmed that the node is off, or else who requested the fencing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
}

impl HistoryEntry {
    /// Returns `true` if devices fenced the node, which proves that they work.
    #[must_use]
    pub fn is_proof(&self) -> bool {
        self.result.is_ok() && self.by.is_some()
    }
}

/// Latest [`HISTORY_LIMIT`] entries, oldest first. The last successful fencing of each node is never deleted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    entries: VecDeque<HistoryEntry>,
}

impl History {
    /// Adds an entry, and deletes the oldest dispensable one if there are too many.
    pub fn push(&mut self, entry: HistoryEntry) {
        self.entries.push_back(entry);
        if self.entries.len() > HISTORY_LIMIT {
            let is_last = |at: usize| {
                let entry = &self.entries[at];
                let mut later = self.entries.range(at + 1..);
                entry.is_proof() && !later.any(|later| later.is_proof() && later.target == entry.target)
            };
            let oldest = (0..self.entries.len()).find(|&at| !is_last(at)).unwrap_or(0);
            self.entries.remove(oldest);
        }
    }

    /// Returns all entries of the history, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &HistoryEntry> {
        self.entries.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(number: u64, target: &str) -> HistoryEntry {
        HistoryEntry {
            request: RequestId(number),
            target: NodeId::new(target).unwrap(),
            action: FencingAction::Reboot,
            by: None,
            devices: Vec::new(),
            result: Ok(()),
            wall_ms: number,
            elapsed: Duration::ZERO,
            reason: "lost".to_owned(),
            user: None,
        }
    }

    #[test]
    fn the_history_has_an_end() {
        let mut history = History::default();
        for number in 0..250 {
            history.push(entry(number, "alpha"));
        }
        let numbers: Vec<u64> = history.iter().map(|entry| entry.request.0).collect();
        assert_eq!(numbers, (150..250).collect::<Vec<u64>>());
    }

    #[test]
    fn the_last_successful_fencing_of_each_node_is_kept() {
        let by = Some(NodeId::new("gamma").unwrap());
        let mut history = History::default();
        for number in 0..3 {
            history.push(HistoryEntry { by: by.clone(), ..entry(number, "alpha") });
        }
        for number in 3..250 {
            history.push(HistoryEntry { result: Err("no answer".to_owned()), by: by.clone(), ..entry(number, "beta") });
        }
        let numbers: Vec<u64> = history.iter().map(|entry| entry.request.0).collect();
        assert_eq!(numbers, std::iter::once(2).chain(151..250).collect::<Vec<u64>>());
    }
}
