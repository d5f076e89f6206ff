//! Meaning of a recorded operation: success or failure, and the role that its exit code proves.
//!
//! An unexpected result is not always a failure: a probe that finds a resource running, promoted or stopped only
//! reports its state. A probe on a node without the software finds the resource stopped.

use crate::role::Role;
use crate::situation::{OperationHistory, OperationStatus};
use config::OperationName;

/// Exit codes of agents.
pub(crate) mod code {
    /// Success. For a monitor: the service runs.
    pub(crate) const OK: i32 = 0;
    /// A parameter is invalid on this node.
    pub(crate) const BAD_PARAMETER: i32 = 2;
    /// The agent does not support the operation.
    pub(crate) const UNIMPLEMENTED: i32 = 3;
    /// The operation is not permitted on this node.
    pub(crate) const NOT_PERMITTED: i32 = 4;
    /// The software is not installed on this node.
    pub(crate) const NOT_INSTALLED: i32 = 5;
    /// A parameter is invalid on every node.
    pub(crate) const NOT_CONFIGURED: i32 = 6;
    /// The service does not run.
    pub(crate) const NOT_RUNNING: i32 = 7;
    /// The service runs in the promoted role.
    pub(crate) const PROMOTED: i32 = 8;
    /// The service is promoted and has failed.
    pub(crate) const FAILED_PROMOTED: i32 = 9;
    /// The service runs, but is degraded.
    pub(crate) const DEGRADED: i32 = 190;
    /// The service runs in the promoted role, but is degraded.
    pub(crate) const DEGRADED_PROMOTED: i32 = 191;
}

/// Classification of an operation's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// There is no result yet.
    Pending,
    /// Success, or a probe that reports the state.
    Fine,
    /// The operation was cancelled, so its result has no meaning.
    Void,
    /// Failure that may not repeat.
    Failed,
    /// Failure that would repeat on this node.
    FailedHere,
    /// Failure that would repeat on every node.
    FailedEverywhere,
}

/// Interpreted result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Outcome {
    /// Classification of the result.
    pub verdict: Verdict,
    /// Exit code. Degraded states are mapped to the normal ones.
    pub exit_code: i32,
    /// Role of the resource that the exit code proves, if any.
    pub role: Option<Role>,
    /// `true` for a probe that could not check the resource and counts as "not running".
    pub masked: bool,
}

/// Returns `true` for a probe, which is a monitor that runs once.
#[must_use]
pub(crate) fn is_probe(operation: &OperationHistory) -> bool {
    operation.name == OperationName::Monitor && operation.interval_ms == 0
}

/// Interprets the result of an operation. `managed` is `true` if the cluster may act on the resource.
#[must_use]
pub(crate) fn classify(operation: &OperationHistory, managed: bool) -> Outcome {
    let probe = is_probe(operation);
    if is_masked_probe(operation) {
        let role = Some(Role::Stopped);
        return Outcome { verdict: Verdict::Fine, exit_code: code::NOT_RUNNING, role, masked: true };
    }
    let exit_code = match operation.exit_code {
        code::DEGRADED => code::OK,
        code::DEGRADED_PROMOTED => code::PROMOTED,
        other => other,
    };
    let plain = |verdict| Outcome { verdict, exit_code, role: None, masked: false };
    match operation.status {
        OperationStatus::Done | OperationStatus::Failed => {}
        OperationStatus::Pending => return plain(Verdict::Pending),
        OperationStatus::Cancelled => return plain(Verdict::Void),
        OperationStatus::NotInstalled | OperationStatus::FailedHard => return plain(Verdict::FailedHere),
        OperationStatus::FailedFatal => return plain(Verdict::FailedEverywhere),
        OperationStatus::TimedOut
        | OperationStatus::NotSupported
        | OperationStatus::NotConnected
        | OperationStatus::FailedForNow
        | OperationStatus::Invalid
        | OperationStatus::Unknown => return plain(Verdict::Failed),
    }
    let expected = if operation.expected_exit_code < 0 {
        matches!(exit_code, code::OK | code::NOT_RUNNING | code::PROMOTED)
    } else {
        exit_code == operation.expected_exit_code
    };
    let as_expected = if expected { Verdict::Fine } else { Verdict::Failed };
    let (verdict, role) = match exit_code {
        code::OK if probe => (Verdict::Fine, None),
        code::NOT_RUNNING => {
            let fine = expected || probe || !managed;
            if fine { (Verdict::Fine, Some(Role::Stopped)) } else { (Verdict::Failed, None) }
        }
        code::PROMOTED => (if probe { Verdict::Fine } else { as_expected }, Some(Role::Promoted)),
        code::OK => (as_expected, None),
        // All other exit codes are failures, even if they were expected.
        code::FAILED_PROMOTED => (Verdict::Failed, Some(Role::Promoted)),
        code::NOT_CONFIGURED => (Verdict::FailedEverywhere, None),
        code::UNIMPLEMENTED if operation.interval_ms > 0 => (Verdict::Failed, None),
        code::UNIMPLEMENTED | code::NOT_INSTALLED | code::NOT_PERMITTED | code::BAD_PARAMETER => {
            (Verdict::FailedHere, None)
        }
        _ => (Verdict::Failed, None),
    };
    Outcome { verdict, exit_code, role, masked: false }
}

/// Returns `true` for a probe without the agent, its software or valid parameters. The service cannot run on that node.
fn is_masked_probe(operation: &OperationHistory) -> bool {
    is_probe(operation)
        && (operation.status == OperationStatus::NotInstalled
            || (matches!(operation.status, OperationStatus::Done | OperationStatus::Failed)
                && matches!(operation.exit_code, code::NOT_INSTALLED | code::BAD_PARAMETER)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MONITOR: OperationName = OperationName::Monitor;
    const START: OperationName = OperationName::Start;

    fn verdict(
        name: OperationName,
        interval_ms: u64,
        expected_exit_code: i32,
        exit_code: i32,
    ) -> (Verdict, Option<Role>) {
        let status = if exit_code == expected_exit_code { OperationStatus::Done } else { OperationStatus::Failed };
        let op = OperationHistory {
            name,
            interval_ms,
            exit_code,
            expected_exit_code,
            status,
            ..OperationHistory::default()
        };
        let outcome = classify(&op, true);
        (outcome.verdict, outcome.role)
    }

    #[test]
    fn probes_bring_news() {
        assert_eq!(verdict(MONITOR, 0, 7, 7), (Verdict::Fine, Some(Role::Stopped)));
        assert_eq!(verdict(MONITOR, 0, 7, 0), (Verdict::Fine, None));
        assert_eq!(verdict(MONITOR, 0, 7, 8), (Verdict::Fine, Some(Role::Promoted)));
        assert_eq!(verdict(MONITOR, 0, 7, 190), (Verdict::Fine, None));
        assert_eq!(verdict(MONITOR, 0, 0, 7), (Verdict::Fine, Some(Role::Stopped)));
        assert_eq!(verdict(MONITOR, 0, 7, 1), (Verdict::Failed, None));
        assert_eq!(verdict(MONITOR, 0, 7, 9), (Verdict::Failed, Some(Role::Promoted)));
    }

    #[test]
    fn a_probe_without_an_agent_finds_nothing() {
        for exit_code in [code::NOT_INSTALLED, code::BAD_PARAMETER] {
            assert_eq!(verdict(MONITOR, 0, 7, exit_code), (Verdict::Fine, Some(Role::Stopped)), "{exit_code}");
        }
    }

    #[test]
    fn some_failures_rule_out_a_node_and_some_all() {
        for exit_code in [code::NOT_INSTALLED, code::BAD_PARAMETER, code::NOT_PERMITTED, code::UNIMPLEMENTED] {
            assert_eq!(verdict(START, 0, 0, exit_code).0, Verdict::FailedHere, "{exit_code}");
        }
        assert_eq!(verdict(START, 0, 0, code::NOT_CONFIGURED).0, Verdict::FailedEverywhere);
        assert_eq!(verdict(START, 0, 0, 1).0, Verdict::Failed);
        assert_eq!(verdict(MONITOR, 10_000, 0, code::NOT_RUNNING).0, Verdict::Failed);
        assert_eq!(verdict(MONITOR, 10_000, 8, code::DEGRADED_PROMOTED).0, Verdict::Fine);
    }
}
