//! Counts refused connections, and limits how many are logged.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Maximum number of log lines per [`LOG_WINDOW`].
const MAX_LOGGED: u32 = 20;
const LOG_WINDOW: Duration = Duration::from_secs(60);

/// Counter of refused connections.
#[derive(Debug, Default)]
pub(crate) struct RefusalCounter(Mutex<RefusalCounts>);

#[derive(Debug, Default)]
struct RefusalCounts {
    total: u64,
    logged: u32,
    since: Option<Instant>,
}

impl RefusalCounter {
    /// Counts a refusal, and calls `tell` to log it unless the limit is reached.
    pub(crate) fn count_refusal(&self, tell: impl FnOnce()) {
        let mut counted = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        counted.total += 1;
        if counted.since.is_none_or(|since| since.elapsed() > LOG_WINDOW) {
            (counted.since, counted.logged) = (Some(Instant::now()), 0);
        }
        counted.logged += 1;
        if counted.logged <= MAX_LOGGED {
            tell();
        }
    }

    /// Returns the total number of refused connections.
    pub(crate) fn total(&self) -> u64 {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_are_counted_and_few_are_reported() {
        let refusals = RefusalCounter::default();
        let mut logged = 0;
        for _ in 0..1000 {
            refusals.count_refusal(|| logged += 1);
        }
        assert_eq!((refusals.total(), logged), (1000, MAX_LOGGED));
    }
}
