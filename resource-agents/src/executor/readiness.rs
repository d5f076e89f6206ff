//! Runs the [check](HealthCheck) of an operation whose agent has succeeded. A monitor runs it once. A start or a
//! promotion repeats it until it succeeds, because dependents need the service.

use super::{Executor, InvocationPurpose, Output, REPORT_GRACE, RunningInvocation};
use crate::call::{self, InvocationOrTask};
use crate::health_check::{FIRST_READINESS_PAUSE, HealthCheck, MAX_READINESS_PAUSE, check_verdict};
use crate::invocation::{Exit, Invocation, InvocationId, InvocationResult};
use crate::outcome::Outcome;
use config::{AgentRef, Service};
use std::time::{Duration, Instant};

/// Time that a check gets even if the agent has used up the timeout of its operation.
const MIN_CHECK_TIME: Duration = Duration::from_secs(1);

/// Progress of the check of one operation.
#[derive(Debug)]
pub(super) struct Readiness {
    /// Result of the agent. It counts if the check succeeds.
    agent: InvocationResult,
    began: Instant,
    limit: Duration,
    /// Reason of the last failed attempt.
    failure: Option<String>,
    pause: Duration,
    /// `true` between two attempts, when no process runs.
    pub(super) is_paused: bool,
}

impl Executor {
    /// Handles the end of an agent, a check or a pause. Returns the operation with its result if it is complete.
    pub(super) fn await_readiness(
        &mut self,
        now: Instant,
        id: InvocationId,
        mut running: RunningInvocation,
        finished: InvocationResult,
        out: &mut Vec<Output>,
    ) -> Option<(RunningInvocation, InvocationResult)> {
        let is_order = matches!(running.purpose, InvocationPurpose::Order(_));
        let is_wanted = is_order || matches!(running.purpose, InvocationPurpose::Recurring(_));
        let Some(HealthCheck { line, timeout }) = running.operation.check.clone().filter(|_| is_wanted) else {
            return Some((running, finished));
        };
        let operation = &running.operation;
        // A check may need the address that has no link. A unit is degraded while a package manager has stopped it.
        let must_wait = match finished.exit {
            Exit::Reported(Outcome::Degraded, _) => matches!(operation.agent, AgentRef::Service(Service::Unit(_))),
            ref exit => matches!(exit, Exit::WithoutLink(..)),
        };
        let readiness = match running.readiness.take() {
            None if must_wait || !call::verdict(operation, &finished).0.meets(operation.expect) => {
                return Some((running, finished));
            }
            None => Box::new(Readiness {
                limit: timeout.min(operation.timeout.saturating_sub(finished.elapsed).max(MIN_CHECK_TIME)),
                agent: finished,
                began: now,
                failure: None,
                pause: FIRST_READINESS_PAUSE,
                is_paused: false,
            }),
            Some(paused) if paused.is_paused => paused,
            Some(mut it) => {
                let (outcome, why) = check_verdict(&finished, &operation.params);
                let elapsed = it.agent.elapsed + (now - it.began);
                let exit = match outcome {
                    Outcome::Ok => return Some((running, InvocationResult { elapsed, ..it.agent })),
                    // The shell cannot run the check, which shows nothing about the service.
                    _ if matches!(finished.exit, Exit::Code(126 | 127)) => match operation.expect {
                        Outcome::Promoted => Exit::Reported(Outcome::DegradedPromoted, why),
                        _ => Exit::Reported(Outcome::Degraded, why),
                    },
                    _ if !is_order => Exit::Reported(outcome, why),
                    _ if now + it.pause >= it.began + it.limit => {
                        // The limit may have cut the last attempt short.
                        let why = it.failure.filter(|_| outcome == Outcome::TimedOut).unwrap_or(why);
                        Exit::Reported(Outcome::TimedOut, format!("not ready within {:.0?}: {why}", it.limit))
                    }
                    _ => {
                        running.deadline = now + it.pause;
                        (it.failure, it.pause, it.is_paused) = (Some(why), MAX_READINESS_PAUSE.min(it.pause * 2), true);
                        self.running.insert(id, RunningInvocation { readiness: Some(it), ..running });
                        return None;
                    }
                };
                return Some((running, InvocationResult { exit, elapsed, ..finished }));
            }
        };
        let time_left = (readiness.began + readiness.limit).saturating_duration_since(now);
        let mut invocation = Invocation::check(&line, time_left);
        invocation.env.insert("PACELINE_RESOURCE".to_owned(), running.operation.resource.to_string());
        let check =
            self.start_invocation(now, running.operation, running.purpose, InvocationOrTask::Run(invocation), out);
        check.deadline = now + time_left + REPORT_GRACE;
        check.readiness = Some(Box::new(Readiness { is_paused: false, ..*readiness }));
        None
    }
}
