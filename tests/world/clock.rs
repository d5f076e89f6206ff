//! Virtual time and the queue of future events. Events at the same time are returned in the order of insertion, so a
//! seed always gives the same result.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// One millisecond of virtual time, in microseconds.
pub const MS: u64 = 1_000;
/// One second of virtual time, in microseconds.
pub const SECOND: u64 = 1_000_000;
/// Right wall clock at virtual time 0, milliseconds since 1970.
pub(crate) const FIRST_WALL_MS: u64 = 1_700_000_000_000;

/// Virtual clock with its event queue.
#[derive(Debug)]
pub(crate) struct Clock<E> {
    base: Instant,
    now: u64,
    entered: u64,
    /// Events by their time and their number.
    queue: BTreeMap<(u64, u64), E>,
}

impl<E> Clock<E> {
    /// Creates a clock. `base` is the instant of virtual time 0; any value works, as instants are only compared.
    pub(crate) fn new(base: Instant) -> Self {
        Clock { base, now: 0, entered: 0, queue: BTreeMap::new() }
    }

    /// Returns the virtual time in microseconds.
    pub(crate) fn now(&self) -> u64 {
        self.now
    }

    /// Returns the virtual time as an [`Instant`].
    pub(crate) fn instant(&self) -> Instant {
        self.base + Duration::from_micros(self.now)
    }

    /// Converts an instant to virtual time, rounded up, but never to a time in the past.
    pub(crate) fn to_virtual(&self, instant: Instant) -> u64 {
        let nanos = instant.saturating_duration_since(self.base).as_nanos().div_ceil(1_000);
        u64::try_from(nanos).unwrap_or(u64::MAX).max(self.now)
    }

    /// Schedules an event at virtual time `at`, or now if that has passed.
    pub(crate) fn schedule(&mut self, at: u64, event: E) {
        self.entered += 1;
        self.queue.insert((at.max(self.now), self.entered), event);
    }

    /// Schedules an event after `delay` microseconds.
    pub(crate) fn schedule_after(&mut self, delay: u64, event: E) {
        self.schedule(self.now.saturating_add(delay), event);
    }

    /// Returns the next event and advances the time to it.
    pub(crate) fn next(&mut self) -> Option<E> {
        let ((at, _), event) = self.queue.pop_first()?;
        self.now = at;
        Some(event)
    }
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "the test needs a start time")]
mod tests {
    use super::Clock;
    use std::time::{Duration, Instant};

    #[test]
    fn events_come_by_time_and_then_in_order_of_entry() {
        let mut clock = Clock::new(Instant::now());
        clock.schedule(20, 'c');
        clock.schedule(10, 'a');
        clock.schedule(10, 'b');
        let all: String = std::iter::from_fn(|| clock.next()).collect();
        assert_eq!(all, "abc");
        assert_eq!(clock.now(), 20);
    }

    #[test]
    fn a_deadline_is_never_reached_too_early() {
        let base = Instant::now();
        let clock: Clock<()> = Clock::new(base);
        assert_eq!(clock.to_virtual(base + Duration::from_nanos(1)), 1);
        assert_eq!(clock.to_virtual(base + Duration::from_micros(7)), 7);
    }
}
