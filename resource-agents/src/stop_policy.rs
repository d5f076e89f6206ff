//! Rules for a stop that is slow or fails. The DC chooses them, because they decide when it gives up on the order.

use config::{AgentRef, Service};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Additional time of a planned stop, as a multiple of its timeout.
const EXTRA_TIME_FACTOR: u32 = 5;

/// Maximum additional time of a planned stop, unless a unit has a stop timeout of its own.
pub const MAX_EXTRA_TIME: Duration = Duration::from_secs(300);

/// Additional time for a unit. systemd ends the stop earlier, after the timeout of the unit.
const UNIT_EXTRA_TIME: Duration = Duration::from_secs(3600);

/// Timeout for the second stop, and additional time for the check that follows a failed stop.
pub const STOP_CHECK_TIME: Duration = Duration::from_secs(10);

/// Time for killing the processes of a resource.
pub(crate) const KILL_TIME: Duration = Duration::from_secs(5);

/// Rules for one stop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopPolicy {
    /// Time after the timeout for which a service that is still ending may continue.
    pub extra_time: Duration,
    /// `true` if a failed stop is repeated, after the processes of the resource were killed.
    pub may_kill: bool,
}

impl StopPolicy {
    /// Returns the policy for a service that has not failed.
    #[must_use]
    pub fn planned(agent: &AgentRef, timeout: Duration) -> StopPolicy {
        let extra_time = match agent {
            AgentRef::Service(Service::Unit(_)) => UNIT_EXTRA_TIME,
            _ => timeout.saturating_mul(EXTRA_TIME_FACTOR).min(MAX_EXTRA_TIME),
        };
        StopPolicy { extra_time, may_kill: true }
    }

    /// Returns the time that a node may need for a stop in addition to its timeout.
    #[must_use]
    pub fn added_time(self) -> Duration {
        self.extra_time + STOP_CHECK_TIME + if self.may_kill { KILL_TIME + STOP_CHECK_TIME } else { Duration::ZERO }
    }

    pub(crate) fn is_default(&self) -> bool {
        *self == StopPolicy::default()
    }
}
