//! Decides which results show that a service has ended. The executor, the CIB and remote nodes all apply these rules,
//! because each of them can lose its memory while the service runs.

use crate::operation::{ActionReport, Operation};
use crate::outcome::Outcome;
use config::OperationName;
use serde::{Deserialize, Serialize};

/// State in which a service was last seen on one node. Later variants need more proof that it has ended. Cleanups and
/// restarts of the daemon do not reset this value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LastSeen {
    /// The service was never started, or has ended. Only then does "not installed" mean "stopped".
    #[default]
    Stopped,
    /// A start was ordered, and has no result yet.
    Starting,
    /// A start has failed, and not with the outcome "not installed".
    FailedStart,
    /// The service was running.
    Running,
    /// Only a successful stop shows that the service has ended: its agent was deleted while it ran.
    NeedsStop,
}

impl LastSeen {
    /// Returns `true` for [`LastSeen::Stopped`].
    #[must_use]
    pub fn is_stopped(&self) -> bool {
        *self == LastSeen::Stopped
    }

    /// Returns `true` for [`LastSeen::NeedsStop`].
    #[must_use]
    pub fn needs_stop(self) -> bool {
        self == LastSeen::NeedsStop
    }

    /// Records an order before it runs.
    pub fn record_order(&mut self, operation: &Operation) {
        if operation.name.brings_up() {
            self.raise(LastSeen::Starting);
        }
    }

    /// Records a result. Turns a monitor into an error if it would count as "stopped", but the service may still run.
    pub fn record_result(&mut self, report: &mut ActionReport) {
        if *self >= LastSeen::Running {
            report.outcome = report.strict_outcome();
        }
        let should_run = report.is_unproven || report.expect.is_running() && report.interval.is_some();
        self.record_outcome(report.name, report.outcome, should_run);
        let is_doubted = match report.outcome {
            Outcome::NotRunning | Outcome::NotInstalled => self.needs_stop(),
            outcome => outcome.is_agent_error() && report.is_probe() && *self >= LastSeen::Running,
        };
        if report.name == OperationName::Monitor && is_doubted {
            (report.outcome, report.lacks_program) = (Outcome::Error, report.cannot_check());
            report.reason.get_or_insert_with(|| "the check has failed, but the service may still run".to_owned());
        }
    }

    /// Records an outcome. `should_run` is `true` for a recurring monitor that expects a running service.
    pub(crate) fn record_outcome(&mut self, name: OperationName, outcome: Outcome, should_run: bool) {
        use OperationName::{Monitor, Notify, Stop};
        match (name, outcome) {
            (Stop, Outcome::Ok | Outcome::NotRunning) => *self = LastSeen::Stopped,
            (Stop | Notify, _) => {}
            // A service that has failed can leave processes, so its stop must still work.
            (Monitor, Outcome::NotRunning) if !should_run && !self.needs_stop() => *self = LastSeen::Stopped,
            (Monitor, Outcome::NotInstalled) if should_run || !self.is_stopped() => self.raise(LastSeen::NeedsStop),
            (_, outcome) if outcome.is_running() || outcome == Outcome::FailedPromoted => self.raise(LastSeen::Running),
            (_, Outcome::NotInstalled) if name.brings_up() && *self <= LastSeen::Starting => *self = LastSeen::Stopped,
            _ if name.brings_up() => self.raise(LastSeen::FailedStart),
            _ => {}
        }
    }

    /// Adds what another party knows.
    pub fn raise(&mut self, other: LastSeen) {
        *self = other.max(*self);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use OperationName::{Monitor, Start, Stop};
    use Outcome::{Error, NotInstalled, NotRunning, Ok};

    #[test]
    fn only_a_stop_or_a_working_probe_shows_that_a_service_has_ended() {
        let cases: [(&[(OperationName, Outcome)], LastSeen); 7] = [
            (&[(Start, NotInstalled), (Monitor, NotInstalled)], LastSeen::Stopped),
            (&[(Start, Error), (Start, NotInstalled)], LastSeen::FailedStart),
            (&[(Start, Ok), (Monitor, Error), (Stop, NotInstalled)], LastSeen::Running),
            (&[(Start, Ok), (Monitor, NotRunning), (Monitor, NotInstalled)], LastSeen::Stopped),
            (&[(Start, Ok), (Monitor, NotInstalled), (Monitor, NotRunning)], LastSeen::NeedsStop),
            (&[(Start, Error), (Monitor, NotInstalled)], LastSeen::NeedsStop),
            (&[(Start, Ok), (Monitor, NotInstalled), (Stop, Ok)], LastSeen::Stopped),
        ];
        for (results, expected) in cases {
            let mut last_seen = LastSeen::Starting;
            results.iter().for_each(|&(name, outcome)| last_seen.record_outcome(name, outcome, false));
            assert_eq!(last_seen, expected, "{results:?}");
        }
    }
}
