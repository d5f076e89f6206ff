//! Repeated failures: each came soon after the service had been started again, so the restart did not help. The delay
//! before the next restart grows with their number. By default, their node becomes the last choice for the service.

use crate::{Activity, History};
use config::{OnFail, OperationName, ResourceId, Role};
use resource_agents::{ActionReport, Outcome};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Minimum uptime after which a service counts as recovered: its next failure is the first of a new series.
pub const RECOVERY_TIME: Duration = Duration::from_secs(60);

/// Time after which failures are no longer a problem, if they have driven a service to another node where it runs.
pub const RECOVERY_TIME_ELSEWHERE: Duration = Duration::from_mins(15);

/// Delay before the restart after the second failure in a series. It doubles with each further failure.
const FIRST_DELAY: Duration = Duration::from_secs(1);

/// Maximum delay before a restart.
const MAX_DELAY: Duration = Duration::from_secs(60);

/// Number of failures in a series after which the resource tries another node.
const CRASH_LOOP: u32 = 3;

/// Time per failure in a series until its node is tried again, while the service also fails on all others.
const RETURN_DELAY: Duration = Duration::from_secs(20);

/// Maximum time until a node is tried again. Each move interrupts the resources that must run with the service.
const MAX_RETURN_DELAY: Duration = Duration::from_secs(600);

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
            let stayed = self.up_wall_ms != 0 && time_between(self.up_wall_ms, wall_ms) >= recovery_time(report);
            self.incident = self.recent_incident(wall_ms).filter(|_| !stayed);
            self.count = if stayed { 1 } else { self.count.saturating_add(1) };
            self.last_wall_ms = wall_ms;
            self.up_wall_ms = 0;
        } else if up && report.outcome == Outcome::Ok {
            self.up_wall_ms = wall_ms;
        }
    }

    /// Returns the incident of the last failure, unless that is too old to belong to the same series of attempts.
    pub(crate) fn recent_incident(&self, wall_ms: u64) -> Option<api::event::IncidentId> {
        self.incident.filter(|_| time_between(self.last_wall_ms, wall_ms) < MAX_RETURN_DELAY)
    }

    /// Returns `true` if the node is due for another attempt at this time. The delay doubles with the `rounds`, in each
    /// of which the service has failed on all nodes that it tried.
    #[must_use]
    pub fn is_return_due(&self, rounds: u32, wall_ms: u64) -> bool {
        let delay = (RETURN_DELAY * self.count).max(doubled(RETURN_DELAY, rounds.saturating_sub(2)));
        Duration::from_millis(wall_ms.abs_diff(self.last_wall_ms)) > delay.min(MAX_RETURN_DELAY)
    }

    /// Returns `true` if the series is long enough for the resource to try another node.
    #[must_use]
    pub fn is_crash_loop(&self) -> bool {
        self.count >= CRASH_LOOP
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

/// Returns the uptime after which a failure begins a new series. A monitor with a long interval detects it late.
pub(crate) fn recovery_time(report: &ActionReport) -> Duration {
    report.interval.map_or(RECOVERY_TIME, |interval| RECOVERY_TIME.max(2 * interval))
}

fn time_between(earlier_ms: u64, now_ms: u64) -> Duration {
    Duration::from_millis(now_ms.saturating_sub(earlier_ms))
}

fn doubled(time: Duration, times: u32) -> Duration {
    time.saturating_mul(1_u32.checked_shl(times).unwrap_or(u32::MAX))
}

impl History {
    /// Returns `true` if a failed start has ruled out the node, and the service has not run there since.
    #[must_use]
    pub fn has_failed_start(&self) -> bool {
        let mut last = self.failures.iter().filter(|it| it.last_wall_ms == self.setbacks.last_wall_ms);
        last.any(|it| it.fatal && it.key.name == OperationName::Start) && self.is_left_down()
    }

    fn is_left_down(&self) -> bool {
        self.setbacks.awaits_recovery() && self.activity() != Activity::Active
    }

    /// Returns the delay between the last failure and the next start. After a failed start, it begins with 16 s.
    #[must_use]
    pub fn retry_delay(&self) -> Duration {
        let count = self.setbacks.count.saturating_add(if self.has_failed_start() { 5 } else { 0 });
        FailureSeries { count, ..self.setbacks }.restart_delay()
    }
}

impl crate::Cib {
    /// Returns `true` if the cluster file leaves it to paceline where a resource runs after a failure.
    fn has_default_reaction(&self, id: &ResourceId, on_fail: Option<OnFail>) -> bool {
        let around = self.definitions.enclosing_chain(id.base_name());
        !self.config.properties.pacemaker_defaults
            && matches!(on_fail, None | Some(OnFail::Restart))
            && self.definitions.possible_values(&around, |it| it.migration_threshold) == [None]
    }

    /// Returns `true` if a failed start rules out its node only for a pause: no option sets the end of the ban.
    #[must_use]
    pub fn retries_start(&self, id: &ResourceId) -> bool {
        let (file, start) =
            (&self.definitions, self.cluster().operation_options(id, OperationName::Start, Duration::ZERO));
        self.has_default_reaction(id, start.on_fail)
            && file.possible_values(&file.enclosing_chain(id.base_name()), |it| it.failure_timeout) == [None]
            && file.written.properties.iter().all(|it| it.values.start_failure_is_fatal != Some(true))
    }

    /// Returns the role for which failures make the node of a history the last choice; `Started` for all roles.
    #[must_use]
    pub fn avoided_role(&self, id: &ResourceId, history: &History) -> Option<Role> {
        if history.has_failed_start() {
            return self.retries_start(id).then_some(Role::Started);
        }
        let last = history.failures.iter().max_by_key(|it| it.last_wall_ms);
        let key = last.filter(|_| history.setbacks.is_crash_loop())?.key;
        let options = self.cluster().operation_options(id, key.name, key.interval.unwrap_or_default());
        let role = if key.name == OperationName::Promote || options.role == Some(Role::Promoted) {
            (!history.is_promoted() || history.is_left_down()).then_some(Role::Promoted)
        } else {
            history.is_left_down().then_some(Role::Started)
        };
        role.filter(|_| self.has_default_reaction(id, options.on_fail))
    }

    /// Returns `true` if a resource that may run on only one node runs without failure on a node other than `node`.
    #[must_use]
    pub fn runs_well_elsewhere(&self, resource: &ResourceId, node: &config::NodeId) -> bool {
        let active = |history: &History| history.activity() == Activity::Active;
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
            is_unproven: false,
            lacks_link: false,
            queued: Default::default(),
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
