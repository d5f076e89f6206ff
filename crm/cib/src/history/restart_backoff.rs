//! Repeated failures: each came soon after the service had been started again, so the restart did not help. The delay
//! before the next restart grows with their number.

use crate::History;
use config::{OperationName, ResourceId};
use resource_agents::{ActionReport, Outcome};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Minimum uptime after which a service counts as recovered: its next failure is the first of a new series.
pub const RECOVERY_TIME: Duration = Duration::from_secs(60);

/// Delay before the restart after the second failure in a series. It doubles with each further failure.
const FIRST_DELAY: Duration = Duration::from_secs(1);

/// Maximum delay before a restart.
const MAX_DELAY: Duration = Duration::from_secs(60);

/// Maximum time for which a failure counts beyond its `failure-timeout`.
const MAX_EXTRA_TIMEOUT: Duration = Duration::from_secs(86_400);

/// Series of failures of one resource on one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureSeries {
    /// Number of failures in the series.
    pub count: u32,
    /// Time of the last failure by the clock of its node, milliseconds since 1970.
    pub last_wall_ms: u64,
    /// Time of the last successful start or promotion since then, by the same clock; 0 if there was none.
    pub up_wall_ms: u64,
    /// Incident of the last failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident: Option<api::event::IncidentId>,
}

impl FailureSeries {
    /// Updates the series with a result. `counts` is `true` for a failure that counts.
    pub(crate) fn add_result(&mut self, report: &ActionReport, counts: bool, wall_ms: u64) {
        let up = report.name.brings_up() || report.name == OperationName::Promote;
        if counts {
            // A monitor with a long interval detects late that a service did not stay up.
            let needed = report.interval.map_or(RECOVERY_TIME, |interval| RECOVERY_TIME.max(2 * interval));
            let stayed = self.up_wall_ms != 0 && time_between(self.up_wall_ms, wall_ms) >= needed;
            self.count = if stayed { 1 } else { self.count.saturating_add(1) };
            self.last_wall_ms = wall_ms;
            self.up_wall_ms = 0;
        } else if up && report.outcome == Outcome::Ok {
            self.up_wall_ms = wall_ms;
        }
    }

    /// Returns `true` from a failure until the next successful start or promotion.
    #[must_use]
    pub fn awaits_recovery(&self) -> bool {
        self.count > 0 && self.up_wall_ms == 0
    }

    /// Returns the delay between the last failure and the next start. After the first failure there is no delay.
    #[must_use]
    pub fn restart_delay(&self) -> Duration {
        match self.count {
            0 | 1 => Duration::ZERO,
            count => doubled(FIRST_DELAY, count - 2).min(MAX_DELAY),
        }
    }

    /// Returns the time beyond `failure-timeout` for which the failures keep the resource away while it runs well on
    /// another node. It grows with each return that fails again.
    #[must_use]
    pub fn extra_timeout(&self, failure_timeout: Duration) -> Duration {
        let whole = doubled(failure_timeout, self.count.saturating_sub(1));
        whole.saturating_sub(failure_timeout).min(MAX_EXTRA_TIMEOUT)
    }
}

fn time_between(earlier_ms: u64, now_ms: u64) -> Duration {
    Duration::from_millis(now_ms.saturating_sub(earlier_ms))
}

fn doubled(time: Duration, times: u32) -> Duration {
    time.saturating_mul(1_u32.checked_shl(times).unwrap_or(u32::MAX))
}

impl crate::Cib {
    /// Returns `true` if a resource that may run on only one node runs without failure on a node other than `node`.
    #[must_use]
    pub fn runs_well_elsewhere(&self, resource: &ResourceId, node: &config::NodeId) -> bool {
        let active = |history: &History| history.activity() == crate::Activity::Active;
        let mut others =
            self.status.nodes.keys().filter(|other| *other != node && self.online_incarnation(other).is_some());
        others.any(|other| self.history(other, resource).is_some_and(active))
            && !self.definitions.may_run_everywhere(resource)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(name: OperationName, outcome: Outcome, interval: Option<Duration>) -> ActionReport {
        ActionReport {
            order: None,
            resource: ResourceId::new("web").unwrap(),
            name,
            interval,
            outcome,
            expect: Outcome::Ok,
            reason: None,
            elapsed: Duration::ZERO,
            lacks_program: false,
            log: Vec::new(),
        }
    }

    /// Starts and fails a service `times` times, each time after the uptime `up`. Returns the delays that follow.
    fn pauses(times: u32, up: Duration, interval: Duration) -> Vec<u64> {
        let (mut setbacks, mut now) = (FailureSeries::default(), 1_000_000);
        let mut pauses = Vec::new();
        for _ in 0..times {
            setbacks.add_result(&report(OperationName::Start, Outcome::Ok, None), false, now);
            now += u64::try_from(up.as_millis()).unwrap();
            setbacks.add_result(&report(OperationName::Monitor, Outcome::NotRunning, Some(interval)), true, now);
            pauses.push(setbacks.restart_delay().as_secs());
        }
        pauses
    }

    #[test]
    fn pauses_grow_to_a_minute_while_restarts_do_not_help() {
        let second = Duration::from_secs(1);
        assert_eq!(pauses(10, second, 5 * second), [0, 1, 2, 4, 8, 16, 32, 60, 60, 60]);
        assert_eq!(pauses(100, second, 5 * second).last(), Some(&60), "no overflow");
    }

    #[test]
    fn a_long_uptime_resets_the_series_of_failures() {
        let minute = Duration::from_secs(60);
        assert_eq!(pauses(4, minute, minute / 6), [0, 0, 0, 0]);
        assert_eq!(pauses(4, 5 * minute, 5 * minute), [0, 1, 2, 4], "the next monitor found it stopped");
    }

    #[test]
    fn each_return_that_fails_doubles_the_time_to_the_next() {
        let minute = Duration::from_secs(60);
        let extra = |count| FailureSeries { count, ..FailureSeries::default() }.extra_timeout(minute) / 60;
        let second = Duration::from_secs(1);
        assert_eq!([0, 1, 2, 3, 4].map(extra), [Duration::ZERO, Duration::ZERO, second, 3 * second, 7 * second]);
        assert_eq!(extra(1000) * 60, MAX_EXTRA_TIMEOUT);
    }
}
