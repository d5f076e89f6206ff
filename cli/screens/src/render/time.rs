//! Formats times as local time or as age, and durations.

use client::wall_ms;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use std::time::Duration;

/// Current time and time zone.
#[derive(Clone, Debug)]
pub struct Clock {
    now_ms: u64,
    zone: TimeZone,
}

impl Clock {
    /// Returns the system's time and time zone.
    pub fn system() -> Clock {
        Clock { now_ms: wall_ms(), zone: TimeZone::system() }
    }

    /// Returns a fixed time in UTC, for tests.
    #[cfg(test)]
    pub(crate) fn fixed(now_ms: u64) -> Clock {
        Clock { now_ms, zone: TimeZone::UTC }
    }

    /// Returns the time in milliseconds since 1970.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// Returns a clock of the same time zone with another time.
    pub fn at(&self, now_ms: u64) -> Clock {
        Clock { now_ms, zone: self.zone.clone() }
    }

    fn local(&self, wall_ms: u64) -> ZonedDateTime {
        let milliseconds = i64::try_from(wall_ms).unwrap_or(i64::MAX);
        Timestamp::from_millisecond(milliseconds).unwrap_or(Timestamp::MAX).to_zoned_datetime(self.zone.clone())
    }

    /// Returns the time since `wall_ms`, in milliseconds since 1970; zero for a time in the future.
    pub fn since(&self, wall_ms: u64) -> Duration {
        Duration::from_millis(self.now_ms.saturating_sub(wall_ms))
    }

    /// Formats a time of today as "14:03:07", others as "2026-11-02 14:03".
    pub fn moment(&self, wall_ms: u64) -> String {
        let then = self.local(wall_ms);
        let format = if then.date() == self.local(self.now_ms).date() { "%H:%M:%S" } else { "%Y-%m-%d %H:%M" };
        then.strftime(format).to_string()
    }

    /// Formats a time as "2026-11-02 14:03", on any day.
    pub(crate) fn minute(&self, wall_ms: u64) -> String {
        self.local(wall_ms).strftime("%Y-%m-%d %H:%M").to_string()
    }

    /// Formats a time as "2026-11-02 14:03:07".
    pub fn second(&self, wall_ms: u64) -> String {
        self.local(wall_ms).strftime("%Y-%m-%d %H:%M:%S").to_string()
    }

    /// Formats a date as "2026-11-02"; `None` is today.
    pub fn day(&self, wall_ms: Option<u64>) -> String {
        self.local(wall_ms.unwrap_or(self.now_ms)).strftime("%Y-%m-%d").to_string()
    }

    /// Formats the time of an event as "14:03:07.123".
    pub(crate) fn format_event_time(&self, wall_ms: u64) -> String {
        self.local(wall_ms).strftime("%H:%M:%S%.3f").to_string()
    }

    /// Formats an age: "just now", "42 s ago", "3 min ago", "5 h ago", "2 days ago". Reports times in the future.
    pub(crate) fn ago(&self, wall_ms: u64) -> String {
        match self.now_ms.checked_sub(wall_ms) {
            None if wall_ms - self.now_ms > 2000 => "in the future: clocks differ".to_owned(),
            None | Some(0..2000) => "just now".to_owned(),
            Some(_) => format!("{} ago", self.age(wall_ms)),
        }
    }

    /// Formats the time since `wall_ms`: "42 s", "3 min", "5 h", "2 days".
    pub(crate) fn age(&self, wall_ms: u64) -> String {
        match self.since(wall_ms).as_secs() {
            s @ ..120 => format!("{s} s"),
            s @ ..7200 => format!("{} min", s / 60),
            s @ ..172_800 => format!("{} h", s / 3600),
            s => format!("{} days", s / 86_400),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tells_days_apart_and_rounds_down() {
        let now = 1_700_000_000_000; // 2023-11-14 22:13:20
        let clock = Clock::fixed(now);
        assert_eq!(clock.moment(now - 5000), "22:13:15");
        assert_eq!(clock.moment(now - 86_400_000), "2023-11-13 22:13");
        assert_eq!((clock.day(None), clock.day(Some(now - 86_400_000))), ("2023-11-14".into(), "2023-11-13".into()));
        assert_eq!(clock.format_event_time(now + 7), "22:13:20.007");
        for (age, expected) in
            [(0, "just now"), (5, "5 s ago"), (119, "119 s ago"), (120, "2 min ago"), (7300, "2 h ago")]
        {
            assert_eq!(clock.ago(now - age * 1000), expected);
        }
        assert_eq!(clock.ago(now + 60_000), "in the future: clocks differ");
        assert!(!clock.moment(u64::MAX).is_empty());
        assert_eq!(api::format_span(Duration::from_millis(1450)), "1.4 s");
    }
}
