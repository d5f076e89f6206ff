//! Selects the program or task for an operation, and converts its end into an outcome. Services without an agent report
//! their outcome themselves ([`Exit::Reported`]). For programs, this table applies:
//!
//! | end                       | OCF script            | command: start, stop    | command: check        |
//! |---------------------------|-----------------------|-------------------------|-----------------------|
//! | exit 0                    | ok                    | ok                      | ok                    |
//! | exit 7                    | not running; stop: ok | error                   | not running           |
//! | exit 75                   | error                 | error                   | error: runs, but is not healthy |
//! | exit 126 (the shell)      | error                 | error                   | insufficient privilege |
//! | exit 127 (the shell)      | error                 | error                   | not installed         |
//! | other exit                | its OCF meaning       | error                   | not running           |
//! | signal                    | error                 | error                   | error                 |
//! | unsupported request       | unimplemented         | unimplemented           | unimplemented         |
//! | timeout                   | timed out             | timed out               | timed out             |
//! | program missing           | not installed         | not installed           | not installed         |
//!
//! Commands support only start, stop and check. A notification always succeeds, because nothing depends on its result
//! and most agents do not support it. The agent's error message is kept as the reason.

use crate::invocation::{Exit, ExitCodes, Invocation, InvocationResult, StartError};
use crate::log::{CallOutput, LogLine, has_own_log_driver, parse_output};
use crate::operation::Operation;
use crate::outcome::Outcome;
use crate::reason::{describe_output, single_line};
use crate::redact::{redact, redact_values};
use crate::task::{self, ServiceTask};
use crate::{command, missing_program, ocf};
use config::{AgentRef, OperationName, Service, secrets_in_line};
use std::path::Path;

/// Reason why an operation cannot run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotRunnable {
    /// Outcome to report.
    pub outcome: Outcome,
    /// Explanation for operators.
    pub why: String,
}

impl NotRunnable {
    /// Returns the error for a configuration that is invalid on every node.
    pub(crate) fn not_configured(why: String) -> NotRunnable {
        NotRunnable { outcome: Outcome::NotConfigured, why }
    }
}

/// Program or task for an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InvocationOrTask {
    /// A program to run once.
    Run(Invocation),
    /// A task that this node performs without an agent.
    Do(ServiceTask),
}

/// Returns the program or task that performs `operation` on this node.
///
/// # Errors
/// Fails if the configuration is invalid on every node, or if the agent does not support the action.
pub fn prepare_operation(ocf_root: &Path, operation: &Operation) -> Result<InvocationOrTask, NotRunnable> {
    let run = |it| InvocationOrTask::Run(Invocation { extra_time: operation.stop_policy.extra_time, ..it });
    match &operation.agent {
        AgentRef::Ocf { provider, kind } => {
            ocf::invocation(ocf_root, provider, kind, operation).map(run).map_err(NotRunnable::not_configured)
        }
        AgentRef::Command(commands) => command::invocation(commands, operation).map(run),
        AgentRef::Service(service) => task::service_task(service, operation).map(InvocationOrTask::Do),
        AgentRef::Fencing(_) | AgentRef::Other { .. } => {
            Err(NotRunnable::not_configured(format!("unsupported agent: {}", operation.agent)))
        }
    }
}

/// Returns the exit codes with which a monitor of this agent reports that the service is not running.
pub(crate) fn stopped_codes(agent: &AgentRef) -> ExitCodes {
    match agent {
        AgentRef::Command(_) => command::NOT_RUNNING,
        AgentRef::Ocf { .. } | AgentRef::Service(_) | AgentRef::Fencing(_) | AgentRef::Other { .. } => ocf::NOT_RUNNING,
    }
}

/// Returns the outcome of an operation and, unless it succeeded, the reason: the agent's own message if there is one.
#[must_use]
pub fn verdict(operation: &Operation, finished: &InvocationResult) -> (Outcome, Option<String>) {
    let outcome = outcome(operation, &finished.exit);
    // Some agents return their state, or do not implement notifications.
    let is_notified =
        operation.name == OperationName::Notify && (outcome.is_running() || outcome == Outcome::Unimplemented);
    if outcome == Outcome::Ok || is_notified {
        return (Outcome::Ok, None);
    }
    if operation.is_probe() && is_unproven(operation, finished) {
        return (Outcome::Error, Some("its check fails, but only a stop shows that the service has ended".to_owned()));
    }
    let reason = failure_reason(operation, finished, outcome);
    (reported_outcome(operation.name, outcome), reason)
}

/// Returns `true` if only a failed `check` suggests that a service has ended, which the cluster has run.
pub(crate) fn is_unproven(operation: &Operation, finished: &InvocationResult) -> bool {
    let outcome = outcome(operation, &finished.exit);
    let is_plain = matches!(finished.exit, Exit::Code(_)) && !missing_program::lacks_program(outcome, finished);
    outcome == Outcome::NotRunning && is_plain && operation.needs_proof()
}

/// Returns the outcome to report to the cluster. A notification always succeeds, so that no plan changes. Only its
/// reason shows a failure.
pub(crate) fn reported_outcome(name: OperationName, outcome: Outcome) -> Outcome {
    if name == OperationName::Notify { Outcome::Ok } else { outcome }
}

/// Returns the last lines of output if the operation has failed.
pub(crate) fn failure_log(operation: &Operation, finished: &InvocationResult, outcome: Outcome) -> Vec<LogLine> {
    if !outcome.needs_log(operation.expect) {
        return Vec::new();
    }
    parse_output(&mask_secrets(operation, &finished.stdout), &mask_secrets(operation, &finished.stderr))
}

/// Returns the output that the journal must get. It has that of services already, and needs none of routine monitors.
pub(crate) fn output_to_log(
    operation: &Operation,
    finished: &InvocationResult,
    outcome: Outcome,
) -> Option<CallOutput> {
    let is_wanted = match &operation.agent {
        AgentRef::Service(service) => matches!(service, Service::Container(it) if has_own_log_driver(it)),
        _ => operation.name != OperationName::Monitor || outcome.needs_log(operation.expect),
    };
    let [stdout, stderr] =
        is_wanted.then(|| [&finished.stdout, &finished.stderr].map(|it| mask_secrets(operation, it)))?;
    CallOutput::new(operation.resource.as_str(), &stdout, &stderr)
}

fn mask_secrets(operation: &Operation, text: &str) -> String {
    let lines = match &operation.agent {
        AgentRef::Command(lines) => vec![&lines.start, &lines.stop, &lines.check],
        _ => Vec::new(),
    };
    let text = redact_values(text, lines.into_iter().flat_map(|line| secrets_in_line(line)));
    redact(&text, &operation.params)
}

fn failure_reason(operation: &Operation, finished: &InvocationResult, outcome: Outcome) -> Option<String> {
    let stderr = mask_secrets(operation, &finished.stderr);
    let missing = missing_program::find_message(&stderr).filter(|_| outcome == Outcome::NotRunning);
    let words = missing.map(str::to_owned).or_else(|| describe_output(&stderr));
    let limit = operation.timeout + operation.stop_policy.extra_time;
    let reason = match (&finished.exit, words) {
        (Exit::TimedOut, None) => Some(format!("did not finish within {limit:?} and was killed")),
        (Exit::TimedOut, Some(words)) => Some(format!("did not finish within {limit:?} and was killed; {words}")),
        (Exit::Signal(signal), None) => Some(format!("killed by signal {signal}")),
        (Exit::Signal(signal), Some(words)) => Some(format!("killed by signal {signal}; {words}")),
        (Exit::NotStarted(StartError::Missing(why) | StartError::Forbidden(why) | StartError::Other(why)), _) => {
            Some(why.clone())
        }
        (Exit::Refused(why) | Exit::Reported(_, why) | Exit::WithoutLink(_, why), _) => Some(why.clone()),
        (Exit::Cancelled, _) => Some("killed before it finished".to_owned()),
        (Exit::Code(_), Some(words)) => Some(words),
        (Exit::Code(_), None) if matches!(outcome, Outcome::NotRunning | Outcome::Promoted) => None,
        (Exit::Code(code), None) => Some(format!("exit code {code}, no error message")),
    };
    reason.as_deref().map(single_line).filter(|reason| !reason.is_empty())
}

fn outcome(operation: &Operation, exit: &Exit) -> Outcome {
    match exit {
        Exit::Code(code) => match operation.agent {
            AgentRef::Ocf { .. } => ocf_outcome(operation.name, *code),
            _ => command_outcome(operation.name, *code),
        },
        Exit::Reported(outcome, _) | Exit::WithoutLink(outcome, _) => *outcome,
        Exit::TimedOut => Outcome::TimedOut,
        // A retry does not help, and after a probe there is no reason to assume that the service is running.
        Exit::Refused(_) => Outcome::Unimplemented,
        Exit::Signal(_) | Exit::Cancelled | Exit::NotStarted(StartError::Other(_)) => Outcome::Error,
        Exit::NotStarted(StartError::Missing(_)) => Outcome::NotInstalled,
        Exit::NotStarted(StartError::Forbidden(_)) => Outcome::InsufficientPrivilege,
    }
}

fn ocf_outcome(name: OperationName, code: i32) -> Outcome {
    match (name, Outcome::from_code(code)) {
        // A stop succeeds if there is nothing to stop.
        (OperationName::Stop, Outcome::NotRunning) => Outcome::Ok,
        (_, outcome) => outcome,
    }
}

fn command_outcome(name: OperationName, code: i32) -> Outcome {
    match (name, code) {
        (_, 0) => Outcome::Ok,
        // Exit codes of the shell: a check that could not run must not count as "not running".
        (OperationName::Monitor, 126) => Outcome::InsufficientPrivilege,
        (OperationName::Monitor, 127) => Outcome::NotInstalled,
        (OperationName::Monitor, code) if code != config::UNHEALTHY_EXIT_CODE => Outcome::NotRunning,
        _ => Outcome::Error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::task::ServiceAction;
    use config::{CommandLines, NodeId, ResourceId, Service};
    use std::time::Duration;

    fn operation(agent: AgentRef, name: OperationName) -> Operation {
        Operation {
            resource: ResourceId::new("web").unwrap(),
            agent,
            name,
            interval: None,
            timeout: Duration::from_secs(20),
            params: [("password".to_owned(), "hunter2".to_owned())].into(),
            node: NodeId::new("alpha").unwrap(),
            expect: Outcome::Ok,
            is_recovery: false,
            last_seen: Default::default(),
            stop_policy: Default::default(),
            tolerated_failures: None,
            check: None,
            extra_run: None,
            meta: std::collections::BTreeMap::new(),
        }
    }

    fn lines() -> AgentRef {
        AgentRef::Command(CommandLines { start: "up".into(), stop: "down".into(), check: "look".into() })
    }

    fn invocation(operation: &Operation) -> Result<Invocation, NotRunnable> {
        match prepare_operation(Path::new("/o"), operation)? {
            InvocationOrTask::Run(invocation) => Ok(invocation),
            InvocationOrTask::Do(task) => panic!("{task:?}"),
        }
    }

    fn ocf() -> AgentRef {
        AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "Dummy".to_owned() }
    }

    fn ended(exit: Exit, stderr: &str) -> InvocationResult {
        InvocationResult { exit, stdout: String::new(), stderr: stderr.to_owned(), elapsed: Duration::ZERO }
    }

    #[test]
    fn every_ocf_code_has_its_meaning() {
        use OperationName::{Demote, MigrateTo, Monitor, Notify, Promote, Reload, Start, Stop};
        for (name, code, outcome) in [
            (Promote, 0, Outcome::Ok),
            (Promote, 8, Outcome::Promoted),
            (Promote, 9, Outcome::FailedPromoted),
            (Demote, 7, Outcome::NotRunning),
            (MigrateTo, 1, Outcome::Error),
            (Reload, 3, Outcome::Unimplemented),
            (Notify, 3, Outcome::Ok),
            (Notify, 1, Outcome::Ok),
            (Monitor, 0, Outcome::Ok),
            (Monitor, 7, Outcome::NotRunning),
            (Monitor, 8, Outcome::Promoted),
            (Monitor, 9, Outcome::FailedPromoted),
            (Monitor, 190, Outcome::Degraded),
            (Start, 2, Outcome::InvalidParameter),
            (Start, 3, Outcome::Unimplemented),
            (Start, 4, Outcome::InsufficientPrivilege),
            (Start, 5, Outcome::NotInstalled),
            (Start, 6, Outcome::NotConfigured),
            (Start, 7, Outcome::NotRunning),
            (Start, 255, Outcome::Error),
            (Stop, 7, Outcome::Ok),
            (Stop, 1, Outcome::Error),
        ] {
            let (found, _) = verdict(&operation(ocf(), name), &ended(Exit::Code(code), ""));
            assert_eq!(found, outcome, "{name:?} {code}");
        }
    }

    #[test]
    fn a_command_says_yes_or_no() {
        use OperationName::{Monitor, Start, Stop};
        for (name, code, outcome) in [
            (Monitor, 0, Outcome::Ok),
            (Monitor, 1, Outcome::NotRunning),
            (Monitor, 2, Outcome::NotRunning),
            (Monitor, 75, Outcome::Error),
            (Monitor, 127, Outcome::NotInstalled),
            (Start, 7, Outcome::Error),
            (Start, 5, Outcome::Error),
            (Stop, 7, Outcome::Error),
            (Stop, 0, Outcome::Ok),
        ] {
            let (found, _) = verdict(&operation(lines(), name), &ended(Exit::Code(code), ""));
            assert_eq!(found, outcome, "{name:?} {code}");
        }
    }

    #[test]
    fn what_is_no_exit_code_has_a_meaning_too() {
        let monitor = operation(ocf(), OperationName::Monitor);
        for (exit, outcome) in [
            (Exit::Signal(9), Outcome::Error),
            (Exit::TimedOut, Outcome::TimedOut),
            (Exit::NotStarted(StartError::Missing("no /x".into())), Outcome::NotInstalled),
            (Exit::NotStarted(StartError::Forbidden("may not /x".into())), Outcome::InsufficientPrivilege),
            (Exit::NotStarted(StartError::Other("out of memory".into())), Outcome::Error),
        ] {
            let (found, reason) = verdict(&monitor, &ended(exit.clone(), ""));
            assert_eq!(found, outcome, "{exit:?}");
            assert!(reason.is_some(), "{exit:?} has a reason");
        }
    }

    #[test]
    fn a_failure_speaks_and_keeps_secrets() {
        let start = operation(ocf(), OperationName::Start);
        let (_, reason) = verdict(&start, &ended(Exit::Code(1), "ocf-exit-reason:login with hunter2 refused\n"));
        assert_eq!(reason.unwrap(), "login with *** refused");
        let (_, reason) = verdict(&start, &ended(Exit::Code(255), ""));
        assert_eq!(reason.unwrap(), "exit code 255, no error message");
        let (_, reason) = verdict(&start, &ended(Exit::Code(0), "WARNING: chatter"));
        assert_eq!(reason, None);
        let monitor = operation(ocf(), OperationName::Monitor);
        assert_eq!(verdict(&monitor, &ended(Exit::Code(8), "")).1, None, "promoted needs no reason");
    }

    #[test]
    fn the_line_of_the_action_goes_to_the_shell() {
        let invocation = invocation(&operation(lines(), OperationName::Monitor)).unwrap();
        assert_eq!(
            (invocation.program.to_str().unwrap(), invocation.args.as_slice()),
            ("/bin/sh", &["-c".to_owned(), "look".to_owned()][..])
        );
        assert_eq!(invocation.env["PACELINE_ACTION"], "check");
        assert_eq!(invocation.env["PACELINE_RESOURCE"], "web");
        assert_eq!(invocation.env["PACELINE_NODE"], "alpha");
        assert_eq!(invocation.env["password"], "hunter2");
    }

    #[test]
    fn a_command_knows_three_actions_and_says_so() {
        for name in [OperationName::Promote, OperationName::MigrateTo, OperationName::Reload] {
            let no_invocation = invocation(&operation(lines(), name)).unwrap_err();
            assert_eq!(no_invocation.outcome, Outcome::Unimplemented);
            assert!(no_invocation.why.contains(name.as_str()), "{}", no_invocation.why);
        }
    }

    #[test]
    fn a_service_without_an_agent_is_started_stopped_and_checked() {
        let unit = AgentRef::Service(Service::Unit("nginx.service".to_owned()));
        let task = |name| prepare_operation(Path::new("/o"), &operation(unit.clone(), name));
        let Ok(InvocationOrTask::Do(ServiceTask { action: ServiceAction::Check, .. })) = task(OperationName::Monitor)
        else {
            panic!("no check")
        };
        let refused = task(OperationName::Promote).unwrap_err();
        assert_eq!(refused.outcome, Outcome::Unimplemented);
        assert!(refused.why.contains("a systemd unit"), "{}", refused.why);
        let reported = ended(Exit::Reported(Outcome::Error, "nginx.service failed: exit-code".to_owned()), "");
        let (outcome, reason) = verdict(&operation(unit, OperationName::Start), &reported);
        assert_eq!((outcome, reason.as_deref()), (Outcome::Error, Some("nginx.service failed: exit-code")));
    }
}
