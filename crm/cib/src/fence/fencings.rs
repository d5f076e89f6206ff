//! History of fencings. It is stored with the cluster file, so that it survives a restart of the whole cluster.
//!
//! Only a partition with quorum changes the stored history. Until there is quorum, new entries are kept in the status.
//! So are failed attempts after the first: a new version for each of them would conflict with an operator who is about
//! to fix the device in the cluster file.

use crate::{Cib, Fencing, FencingStatus, ViewContext};
use config::NodeId;
use fencing::{FencingAttempt, HistoryEntry};

impl FencingStatus {
    /// Adds an entry to the history, without storing it yet.
    pub(crate) fn add_fencing(&mut self, entry: HistoryEntry) {
        self.unstored.push(entry);
    }
}

impl<'c> Fencing<'c> {
    /// Returns the last fencings and failed attempts, oldest first.
    pub fn fencings(self) -> impl DoubleEndedIterator<Item = &'c HistoryEntry> {
        self.stored.iter().chain(self.status.unstored.iter())
    }

    /// Returns the last successful fencing of a node. Confirmations by an operator do not count.
    pub fn last_fencing(self, target: &NodeId) -> Option<&'c HistoryEntry> {
        self.fencings().rfind(|entry| entry.target == *target && entry.is_proof())
    }
}

impl Cib {
    /// Stores new entries of the history if the attempt succeeded, was the first to fail, or has shown a new fault.
    pub(crate) fn store_attempt(&mut self, attempt: &FencingAttempt, context: ViewContext) {
        if attempt.result.is_ok()
            || attempt.number == 0
            || self.durable.failed_calls != self.status.fencing.failed_calls
        {
            self.store_fencings(context);
        }
    }

    /// Stores new entries of the history as a new version.
    pub(crate) fn store_fencings(&mut self, context: ViewContext) {
        if context.quorate && self.move_unstored_fencings() {
            self.create_version(context);
        }
    }

    /// Moves new entries to the stored history. The caller creates the version. Returns `true` if there were any.
    pub(crate) fn move_unstored_fencings(&mut self) -> bool {
        let unstored = std::mem::take(&mut self.status.fencing.unstored);
        let before = self.durable.fencings.clone();
        for entry in unstored.iter().filter(|entry| before.iter().all(|known| known != *entry)) {
            self.durable.fencings.push(entry.clone());
        }
        self.durable.fencings != before
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{QUORATE, attempt, begin, cib, from, request};

    fn stored(cib: &Cib) -> usize {
        cib.durable.fencings.iter().count()
    }

    #[test]
    fn a_fencing_is_stored_when_it_is_over_and_a_failure_when_it_is_the_first() {
        let mut cib = cib();
        begin(&mut cib, &[("beta", 2)]);
        cib.apply(&from(1), &request(1), QUORATE);
        let mut versions = vec![cib.durable.generation];
        let failure = |what: &str| Err(what.to_owned());
        for (counter, change, known) in [
            (2, attempt(0, failure("no answer")), 1),
            (3, attempt(1, failure("no route")), 1),
            (4, attempt(2, Ok(())), 3),
        ] {
            cib.apply(&from(counter), &change, QUORATE);
            versions.push(cib.durable.generation);
            assert_eq!((stored(&cib), cib.fencing().fencings().count() as u64), (known, counter - 1));
        }
        let new: Vec<bool> = versions.windows(2).map(|pair| pair[0] < pair[1]).collect();
        assert_eq!(new, [true, false, true], "{versions:?}");
    }

    #[test]
    fn what_happened_without_quorum_is_stored_once_there_is_one() {
        let mut cib = cib();
        begin(&mut cib, &[("beta", 2)]);
        cib.apply(&from(1), &request(1), QUORATE);
        let version = cib.durable.generation;
        cib.apply(&from(2), &attempt(0, Ok(())), ViewContext { quorate: false, ..QUORATE });
        assert_eq!((stored(&cib), cib.fencing().fencings().count(), cib.durable.generation), (0, 1, version));
        cib.begin_term(9);
        assert_eq!((stored(&cib), cib.fencing().fencings().count()), (1, 1));
    }
}
