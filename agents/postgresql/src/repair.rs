//! Chooses the repair of a standby that does not replicate.

use crate::{History, Lsn, Position};
use std::time::Duration;

/// Time after which a standby is copied again if it gets no WAL, although the primary accepts its connections.
pub const STUCK_TIMEOUT: Duration = Duration::from_secs(60);

/// Estimated duration of a copy: a fixed time, and bytes per second.
const COPY: (Duration, u64) = (Duration::from_secs(10), 20 << 20);

/// Log of a running primary.
#[derive(Clone, Debug)]
pub struct PrimaryLog {
    /// Ends of its timelines.
    pub history: History,
    /// Offset from which it has all segments.
    pub oldest: Lsn,
}

/// Standby that can reach the primary, but does not replicate.
#[derive(Clone, Debug)]
pub struct StuckStandby {
    /// Ends of the timelines of its log.
    pub history: History,
    /// Start of the first missing segment that it needs before it can accept clients, as after a rewind.
    pub gap: Option<Lsn>,
    /// Time for which this has lasted.
    pub duration: Duration,
    /// `true` if it has replayed all its WAL.
    pub lacks_wal: bool,
    /// `true` if it can read the archive, and has not tried that at this position.
    pub may_fetch: bool,
    /// Size of its data, in bytes.
    pub size: u64,
}

/// Way in which a standby returns to the log of the primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// Get the next segments from the archive.
    Fetch,
    /// Return to the offset at which the log left that of the primary.
    Rewind(Lsn),
    /// Replace the data with a copy of the primary. Has the offset at which the logs forked, if they did.
    Copy(Option<Lsn>),
}

impl StuckStandby {
    /// Returns the cheapest remedy; `None` while waiting may help. A rewind that changes nothing is repeated for as
    /// long as a copy would take.
    #[must_use]
    pub fn choose_remedy(&self, primary: &PrimaryLog) -> Option<Remedy> {
        let copy_time = COPY.0 + Duration::from_secs(self.size / COPY.1);
        let is_too_old = self.gap.unwrap_or(self.history.end().lsn) < primary.oldest;
        // No log is ahead of the primary on its timeline. A rewind can note a position that it has not written yet.
        let is_ahead = |fork: &Lsn| Position { lsn: *fork, ..self.history.end() } == primary.history.end();
        match self.history.fork_from(&primary.history).filter(|fork| !is_ahead(fork)) {
            Some(fork) if fork >= primary.oldest && self.duration < copy_time => Some(Remedy::Rewind(fork)),
            Some(fork) => Some(Remedy::Copy(Some(fork))),
            None if !(self.lacks_wal || self.gap.is_some() && is_too_old) => None,
            None if is_too_old && self.may_fetch => Some(Remedy::Fetch),
            None => (is_too_old || self.duration > STUCK_TIMEOUT).then_some(Remedy::Copy(None)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_the_last_resort() {
        let log = |file, timeline, lsn| History::parse(file, Position { timeline, lsn: Lsn(lsn) });
        let primary = PrimaryLog { history: log("1 0/20", 2, 0x40), oldest: Lsn(0x10) };
        for (end, seconds, may_fetch, size, remedy) in [
            (0x21, 20, false, 1 << 30, Some(Remedy::Rewind(Lsn(0x20)))),
            (0x21, 20, false, 1 << 20, Some(Remedy::Copy(Some(Lsn(0x20))))),
            (0x08, 0, true, 0, Some(Remedy::Fetch)),
            (0x08, 0, false, 0, Some(Remedy::Copy(None))),
            (0x18, 20, true, 0, None),
            (0x18, 90, true, 0, Some(Remedy::Copy(None))),
        ] {
            let duration = Duration::from_secs(seconds);
            let standby =
                StuckStandby { history: log("", 1, end), gap: None, duration, lacks_wal: true, may_fetch, size };
            assert_eq!(standby.choose_remedy(&primary), remedy, "{standby:?}");
        }
        for (gap, may_fetch, remedy) in [
            (None, false, None),
            (Some(Lsn(0x10)), true, None),
            (Some(Lsn(0x08)), true, Some(Remedy::Fetch)),
            (Some(Lsn(0x08)), false, Some(Remedy::Copy(None))),
        ] {
            let (history, duration) = (log("1 0/20", 2, 0x48), 2 * STUCK_TIMEOUT);
            let rewound = StuckStandby { history, gap, duration, lacks_wal: false, may_fetch, size: 0 };
            assert_eq!(rewound.choose_remedy(&primary), remedy, "{rewound:?}");
        }
    }
}
