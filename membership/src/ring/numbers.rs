//! Ring numbers. Each number is used only once, even if this node restarts. Numbers are reserved on stable storage in
//! blocks, so that no disk write delays the next view after a loss.
//!
//! A member whose disk fails continues with numbers that are not reserved. Its next incarnation may use them again, so
//! each view shows whether its number is reserved.

use super::interface::Output;

/// Size of a block of reserved numbers.
const BLOCK_SIZE: u64 = 1024;
/// Minimum increase of the ring number if a ring gains a member. The numbers in between are left to rings that have
/// only lost members.
pub const MERGE_STEP: u64 = 16;
/// Maximum difference between a peer's ring number and the numbers that this node has stored. Each view uses one number
/// and each restart about 1000, so a cluster stays far below this even if this node has no numbers yet. A peer with a
/// higher number is faulty, and this node must not follow it: other members would then refuse this node.
const MAX_JUMP: u64 = 1 << 32;

#[derive(Clone, Debug)]
pub(crate) struct RingNumbers {
    /// Highest ring number that an incarnation of this node may have used.
    used: u64,
    /// Highest number that is reserved on stable storage.
    stored: u64,
    /// Highest number whose reservation was requested.
    asked: u64,
    /// Highest number that this node has used or that a peer has reported.
    sight: u64,
    /// `true` if this node may exceed its reserve, because its disk has failed.
    pub(crate) may_exceed: bool,
}

impl RingNumbers {
    pub(crate) fn new(floor: u64) -> RingNumbers {
        RingNumbers { used: floor, stored: floor, asked: floor, sight: floor, may_exceed: false }
    }

    /// Returns the highest ring number that this node may have used.
    pub(crate) fn highest_used(&self) -> u64 {
        self.used
    }

    /// Returns `true` if this node may join ring `number` now.
    pub(crate) fn may_use(&self, number: u64) -> bool {
        number > self.used && (self.may_exceed || self.is_reserved(number))
    }

    /// Returns `true` if later incarnations of this node start above `number`.
    pub(crate) fn is_reserved(&self, number: u64) -> bool {
        number <= self.stored
    }

    /// Returns `true` if a healthy peer can have this ring number.
    pub(crate) fn is_plausible(&self, number: u64) -> bool {
        number.saturating_sub(self.stored) <= MAX_JUMP
    }

    /// Returns `true` if this node can join a ring with a number above all known ones. Otherwise it would delay its
    /// peers until its disk has stored a higher number.
    pub(crate) fn has_reserve(&self) -> bool {
        self.is_reserved(self.sight + MERGE_STEP)
    }

    /// Returns `true` if this node can continue with its members in a new ring. Only a node with a reserve begins a
    /// merge.
    pub(crate) fn can_follow(&self) -> bool {
        self.may_exceed || self.has_reserve()
    }

    pub(crate) fn use_number(&mut self, number: u64) {
        assert!(self.may_use(number), "ring number {number} not reserved: {}..={}", self.used, self.stored);
        self.used = number;
        self.sight = self.sight.max(number);
    }

    pub(crate) fn confirm_stored(&mut self, number: u64) {
        (self.stored, self.may_exceed) = (self.stored.max(number), false);
        self.asked = self.asked.max(number);
    }

    /// Requests another block if less than half a block is left above the highest known number, including `needed`.
    pub(crate) fn reserve_ahead(&mut self, needed: u64) -> Option<Output> {
        self.sight = self.sight.max(needed);
        let needed = self.sight;
        if self.asked >= needed + BLOCK_SIZE / 2 {
            return None;
        }
        self.asked = needed + BLOCK_SIZE;
        Some(Output::StoreRingNumber(self.asked))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_asked_for_ahead_and_not_used_before() {
        let mut numbers = RingNumbers::new(5000);
        assert!(!numbers.may_use(5001));
        let Some(Output::StoreRingNumber(6024)) = numbers.reserve_ahead(0) else { panic!("no request at the start") };
        assert!(numbers.reserve_ahead(0).is_none(), "the same block was requested twice");
        assert!(!numbers.may_use(5001) && !numbers.has_reserve());
        numbers.confirm_stored(6024);
        assert!(numbers.has_reserve());
        numbers.use_number(5001);
        assert!(!numbers.may_use(5001) && numbers.may_use(6024) && !numbers.may_use(6025));
        numbers.use_number(5512);
        assert!(numbers.reserve_ahead(0).is_none());
        numbers.use_number(5513);
        let Some(Output::StoreRingNumber(6537)) = numbers.reserve_ahead(0) else {
            panic!("no request at half a block")
        };
        let Some(Output::StoreRingNumber(11024)) = numbers.reserve_ahead(10_000) else {
            panic!("no request for high numbers")
        };
        numbers.confirm_stored(6537);
        assert!(!numbers.has_reserve(), "the reserved numbers are too low for a ring with that peer");
        numbers.confirm_stored(11024);
        assert!(numbers.has_reserve());
    }
}
