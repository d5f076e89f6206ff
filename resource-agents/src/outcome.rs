//! Outcomes of operations. The exit codes are those of the OCF resource agent API 1.1.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Outcome of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// 0: successful. For a monitor: the service is running.
    Ok,
    /// 1, and every code without a meaning of its own: failed.
    Error,
    /// 2: a parameter is invalid on this node.
    InvalidParameter,
    /// 3: the agent does not support this action.
    Unimplemented,
    /// 4: the agent lacks permissions.
    InsufficientPrivilege,
    /// 5: the agent or a program that it needs is not installed on this node.
    NotInstalled,
    /// 6: the configuration is invalid on every node.
    NotConfigured,
    /// 7: the service is cleanly stopped.
    NotRunning,
    /// 8: the service is running in the promoted role.
    Promoted,
    /// 9: the service has failed in the promoted role.
    FailedPromoted,
    /// 190: the service is running, but degraded.
    Degraded,
    /// 191: the service is running in the promoted role, but degraded.
    DegradedPromoted,
    /// The operation did not finish within its timeout and was killed.
    TimedOut,
}

impl Outcome {
    /// Returns the outcome for an exit code.
    #[must_use]
    pub fn from_code(code: i32) -> Outcome {
        match code {
            0 => Outcome::Ok,
            2 => Outcome::InvalidParameter,
            3 => Outcome::Unimplemented,
            4 => Outcome::InsufficientPrivilege,
            5 => Outcome::NotInstalled,
            6 => Outcome::NotConfigured,
            7 => Outcome::NotRunning,
            8 => Outcome::Promoted,
            9 => Outcome::FailedPromoted,
            190 => Outcome::Degraded,
            191 => Outcome::DegradedPromoted,
            _ => Outcome::Error,
        }
    }

    /// Returns the exit code for this outcome, or 1 if no exit code corresponds to it.
    #[must_use]
    pub fn code(self) -> i32 {
        match self {
            Outcome::Ok => 0,
            Outcome::Error | Outcome::TimedOut => 1,
            Outcome::InvalidParameter => 2,
            Outcome::Unimplemented => 3,
            Outcome::InsufficientPrivilege => 4,
            Outcome::NotInstalled => 5,
            Outcome::NotConfigured => 6,
            Outcome::NotRunning => 7,
            Outcome::Promoted => 8,
            Outcome::FailedPromoted => 9,
            Outcome::Degraded => 190,
            Outcome::DegradedPromoted => 191,
        }
    }

    /// Returns `true` if the agent cannot work on its node, or with its parameters. The service's state is unknown.
    #[must_use]
    pub fn is_agent_error(self) -> bool {
        use Outcome::{InsufficientPrivilege, InvalidParameter, NotConfigured, NotInstalled, Unimplemented};
        matches!(self, InsufficientPrivilege | InvalidParameter | NotConfigured | NotInstalled | Unimplemented)
    }

    /// Returns `true` if a monitor with this outcome has found the service running, and not failed.
    #[must_use]
    pub fn is_running(self) -> bool {
        matches!(self, Outcome::Ok | Outcome::Promoted | Outcome::Degraded | Outcome::DegradedPromoted)
    }

    /// Returns `true` if this is the expected outcome, or the same one of a degraded service.
    #[must_use]
    pub fn meets(self, expect: Outcome) -> bool {
        self == expect
            || matches!(
                (self, expect),
                (Outcome::Degraded, Outcome::Ok) | (Outcome::DegradedPromoted, Outcome::Promoted)
            )
    }

    /// Returns `true` if the output of the service may explain this outcome. Probes that find nothing need none.
    #[must_use]
    pub fn needs_log(self, expect: Outcome) -> bool {
        !self.is_running()
            && !matches!((self, expect), (Outcome::NotRunning | Outcome::NotInstalled, Outcome::NotRunning))
    }

    /// Returns the text for status output.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Outcome::Ok => "ok",
            Outcome::Error => "error",
            Outcome::InvalidParameter => "invalid parameter",
            Outcome::Unimplemented => "unimplemented",
            Outcome::InsufficientPrivilege => "insufficient privilege",
            Outcome::NotInstalled => "not installed",
            Outcome::NotConfigured => "not configured",
            Outcome::NotRunning => "not running",
            Outcome::Promoted => "promoted",
            Outcome::FailedPromoted => "failed (promoted)",
            Outcome::Degraded => "degraded",
            Outcome::DegradedPromoted => "degraded (promoted)",
            Outcome::TimedOut => "timed out",
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
