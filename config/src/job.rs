//! Jobs: commands that run at scheduled times on the node where a resource runs, `[jobs.NAME]`.

use crate::id::{JobId, ResourceId};
use croner::{Cron, CronError};
use jiff::Timestamp;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// A command that runs at scheduled times.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Job {
    /// Name of the job.
    pub name: JobId,
    /// Command line for `/bin/sh -c`.
    pub run: String,
    /// Times at which the command runs.
    pub schedule: Schedule,
    /// Resource, group or clone that must run on the node of the command.
    pub with: ResourceId,
    /// `true` if the command sees a snapshot of the volume that `with` names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub snapshot: bool,
    /// User that runs the command; `None` for the user of the daemon.
    pub user: Option<String>,
    /// Environment variables of the command.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub env: BTreeMap<String, String>,
    /// Time after which the command is killed.
    pub timeout: Duration,
}

/// Times at which a job runs. Every node gets the same times, because the program contains the rules of time zones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Schedule {
    /// Time of day (`02:30`), or cron pattern (`30 2 * * 1-5`).
    times: String,
    /// Name of the time zone, such as `UTC` or `Europe/Berlin`.
    time_zone: String,
}

impl Schedule {
    /// Creates a schedule.
    ///
    /// # Errors
    /// Returns the reason if the times are invalid.
    pub fn new(times: &str, time_zone: &str) -> Result<Schedule, String> {
        let schedule = Schedule { times: times.to_owned(), time_zone: time_zone.to_owned() };
        schedule.pattern()?;
        Ok(schedule)
    }

    /// Returns `true` if this is the name of a time zone.
    #[must_use]
    pub fn is_time_zone(name: &str) -> bool {
        TimeZoneDatabase::bundled().get(name).is_ok()
    }

    /// Returns the first scheduled time after `wall_ms`, both in milliseconds since 1970; `None` if there is none.
    ///
    /// If a change of the clocks skips a time of day, the job runs right after it. A time of day that occurs twice
    /// counts once.
    #[must_use]
    pub fn next_after(&self, wall_ms: u64) -> Option<u64> {
        let start = Timestamp::from_millisecond(i64::try_from(wall_ms).ok()?).ok()?;
        let zone = TimeZoneDatabase::bundled().get(&self.time_zone).unwrap_or(TimeZone::UTC);
        let next = self.pattern().ok()?.find_next_occurrence(&start.to_zoned_datetime(zone), false).ok()?;
        u64::try_from(next.timestamp().as_millisecond()).ok()
    }

    fn pattern(&self) -> Result<Cron, String> {
        let pattern = match self.times.split_once(':') {
            Some((hour, minute)) => format!("{minute} {hour} * * *"),
            None => self.times.clone(),
        };
        pattern.parse().map_err(|error| describe_error(&error))
    }
}

/// Returns the reason without the kind of the error, as part of a sentence.
fn describe_error(error: &CronError) -> String {
    let text = error.to_string();
    text.split_once(": ").map_or(text.as_str(), |(_, reason)| reason).trim_end_matches('.').to_lowercase()
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.times, self.time_zone)
    }
}

#[cfg(test)]
mod tests {
    use super::Schedule;
    use jiff::Timestamp;

    /// Returns the next times after `start`, in UTC.
    fn times(schedule: &str, zone: &str, start: &str, count: usize) -> Vec<String> {
        let schedule = Schedule::new(schedule, zone).unwrap();
        let start: Timestamp = start.parse().unwrap();
        let first = Some(u64::try_from(start.as_millisecond()).unwrap());
        let times = std::iter::successors(first, |last| schedule.next_after(*last)).skip(1).take(count);
        times.map(|time| Timestamp::from_millisecond(i64::try_from(time).unwrap()).unwrap().to_string()).collect()
    }

    #[test]
    fn a_time_of_day_occurs_once_a_day_also_when_the_clocks_change() {
        let day = |date: &str, time: &str| format!("2026-{date}T{time}:00Z");
        assert_eq!(times("02:30", "UTC", "2026-03-28T02:30:00Z", 2), [day("03-29", "02:30"), day("03-30", "02:30")]);
        // On 29 March, the clocks go from 02:00 to 03:00. On 25 October, they go from 03:00 back to 02:00.
        let spring = times("02:30", "Europe/Berlin", "2026-03-28T00:00:00Z", 3);
        assert_eq!(spring, [day("03-28", "01:30"), day("03-29", "01:00"), day("03-30", "00:30")]);
        let autumn = times("02:30", "Europe/Berlin", "2026-10-24T00:00:00Z", 3);
        assert_eq!(autumn, [day("10-24", "00:30"), day("10-25", "00:30"), day("10-26", "01:30")]);
    }

    #[test]
    fn cron_patterns_are_schedules_and_nonsense_is_not() {
        let friday = times("0 22 * * 1-5", "UTC", "2026-12-25T22:00:00Z", 1);
        assert_eq!(friday, ["2026-12-28T22:00:00Z"]);
        for wrong in ["", "25:00", "2:61", "2:3:4", "daily", "1 2 3", "* * * * * * * *"] {
            assert!(Schedule::new(wrong, "UTC").is_err(), "{wrong}");
        }
        assert_eq!(Schedule::new("25:00", "UTC").unwrap_err(), "number out of bounds");
        assert!(Schedule::is_time_zone("Europe/Berlin") && !Schedule::is_time_zone("Europe/Berlim"));
    }
}
