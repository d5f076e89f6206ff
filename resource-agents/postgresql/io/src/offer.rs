//! Promotion score of a standby. It only guides the cluster to an instance whose promotion succeeds soon.

use super::query::State;
use postgresql::Lsn;
use std::time::{Duration, Instant};

/// Score of a standby that has replayed all its WAL. That of the primary is higher.
pub(super) const SCORE: u32 = 1000;

/// Bytes of received WAL that cost a point until they are replayed.
const BYTES_PER_POINT: u64 = 256 << 20;

/// Time for which a standby keeps its score after the end of the primary, while the others report their positions.
const GRACE: Duration = Duration::from_secs(2);

/// Time without progress of the replay that halves the score.
const STALL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct Offer {
    /// Last time at which the instance could be promoted.
    eligible: Option<Instant>,
    /// Position at which the replay stands although there is more WAL, and since when.
    stalled: Option<(Lsn, Instant)>,
}

impl Offer {
    /// Returns the score. `is_eligible` is `None` while that is about to become known.
    pub(super) fn update(&mut self, is_eligible: Option<bool>, state: Option<&State>) -> Option<u32> {
        self.eligible = is_eligible.map_or(self.eligible, |it| it.then(Instant::now));
        let backlog = state.map_or(0, |it| it.received.unwrap_or_default().0.saturating_sub(it.lsn.0));
        let behind = state.filter(|it| backlog > 0 && !it.lacks_wal);
        self.stalled =
            behind.map(|it| self.stalled.filter(|known| known.0 == it.lsn).unwrap_or((it.lsn, Instant::now())));
        let most = if state.is_none() || self.stalled_for() >= STALL { SCORE / 2 } else { SCORE };
        self.eligible.filter(|at| at.elapsed() < GRACE).map(|_| most.saturating_sub((backlog / BYTES_PER_POINT) as u32))
    }

    pub(super) fn stalled_for(&self) -> Duration {
        self.stalled.map_or(Duration::ZERO, |it| it.1.elapsed())
    }
}
