//! Promotion score of a standby. It only guides the cluster to an instance whose promotion succeeds soon, and costs
//! least.

use crate::Lsn;
use std::time::{Duration, Instant};

/// Score of a standby that has replayed all its WAL.
const SCORE: u32 = 1000;

/// Bytes of received WAL that cost a point until they are replayed.
const BYTES_PER_POINT: u64 = 256 << 20;

/// Points that missing slots cost, and those that a disk costs which is almost full.
const HANDICAPS: (u32, u32) = (100, 200);

/// Time for which a standby keeps its score after the end of the primary, while the others report their positions.
const GRACE: Duration = Duration::from_secs(2);

/// Time without progress of the replay that halves the score.
const STALL: Duration = Duration::from_secs(1);

/// Returns the score of the primary. If its disk is full, a standby that has room takes over, but no other.
#[must_use]
pub fn primary_score(is_full: bool) -> u32 {
    SCORE + 1 - u32::from(is_full) * HANDICAPS.1
}

/// Past of an instance, with the points that it costs. After a stop of all instances, the last primary continues, and
/// so keeps its unlogged tables. After its failure, a standby takes over.
#[derive(Clone, Copy, Debug)]
pub enum Experience {
    /// Standby that has run next to a primary.
    HasSeenPrimary = 0,
    /// Last primary, which was stopped cleanly.
    WasPrimary = 1,
    /// Standby that has only just started.
    None = 2,
}

/// State of a standby.
#[derive(Clone, Copy, Debug)]
pub struct Candidate {
    /// `true` if it can be promoted; `None` while that is about to become known.
    pub is_eligible: Option<bool>,
    /// Past of the instance.
    pub experience: Experience,
    /// End of the replayed WAL, and the number of bytes that wait for their replay; `None` if the server does not
    /// reply.
    pub replay: Option<(Lsn, u64)>,
    /// `true` if it has replayed all its WAL, and gets no more.
    pub lacks_wal: bool,
    /// `true` if its promotion would lose a slot that can follow.
    pub lacks_slots: bool,
    /// `true` if its disk is almost full.
    pub lacks_space: bool,
}

/// Promotion score over time.
#[derive(Debug, Default)]
pub struct Offer {
    /// Last time at which the instance could be promoted.
    eligible: Option<Instant>,
    /// Position at which the replay stands although there is more WAL, and since when.
    stalled: Option<(Lsn, Instant)>,
}

impl Offer {
    /// Returns the score, if the instance may be promoted.
    pub fn update(&mut self, now: Instant, it: Candidate) -> Option<u32> {
        self.eligible = it.is_eligible.map_or(self.eligible, |it| it.then_some(now));
        let behind = it.replay.filter(|(_, backlog)| *backlog > 0 && !it.lacks_wal);
        self.stalled = behind.map(|(lsn, _)| self.stalled.filter(|known| known.0 == lsn).unwrap_or((lsn, now)));
        let is_closed = it.replay.is_none() && !matches!(it.experience, Experience::WasPrimary);
        let most = if is_closed || self.stalled_for(now) >= STALL { SCORE / 2 } else { SCORE };
        let cost = it.replay.map_or(0, |(_, backlog)| (backlog / BYTES_PER_POINT) as u32)
            + it.experience as u32
            + u32::from(it.lacks_slots) * HANDICAPS.0
            + u32::from(it.lacks_space) * HANDICAPS.1;
        self.eligible.filter(|at| now - *at < GRACE).map(|_| most.saturating_sub(cost))
    }

    /// Returns the time for which the replay has made no progress.
    #[must_use]
    pub fn stalled_for(&self, now: Instant) -> Duration {
        self.stalled.map_or(Duration::ZERO, |it| now - it.1)
    }
}
