//! Handles a failed stop before it is reported, because a node that cannot stop a service is fenced.
//!
//! If the [`StopPolicy`] allows it, the processes of the resource are killed, and the stop runs again. Then a check
//! follows: many agents return an error for `stop` if there is nothing to stop, because the unit has another name, the
//! program is not installed, or the process has already ended.
//!
//! | result of the check | report about the stop               |
//! |---------------------|-------------------------------------|
//! | not running         | ok, and why the stop failed         |
//! | the same, but [without proof](Operation::needs_proof) | ok if the second stop succeeds, else the failure |
//! | not installed       | ok if the service was never started, otherwise the failure of the stop |
//! | running             | the failure of the stop             |
//! | error, timeout      | the failure of the stop             |
//!
//! If the service is not running, the check also ends the processes that its start has left running, as a successful
//! stop does.

use super::{Executor, InvocationPurpose, Output, Verdict};
use crate::call::{self, InvocationOrTask, NotRunnable};
use crate::invocation::LeftoverPolicy;
use crate::last_seen::LastSeen;
use crate::log::LogLine;
use crate::operation::{Operation, OrderId};
use crate::outcome::Outcome;
use crate::reason::single_line;
use crate::stop_policy::{STOP_CHECK_TIME, StopPolicy};
use config::{OperationName, ResourceId};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Interval that the agent receives if the service was running before. OCF agents answer a probe (interval 0) with "not
/// running" if a program or a file that they need is missing, although the service may still be running.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Failed stop of a service that is being checked.
#[derive(Clone, Debug)]
pub(super) struct FailedStop {
    pub(super) operation: Operation,
    pub(super) outcome: Outcome,
    pub(super) reason: Option<String>,
    pub(super) elapsed: Duration,
    pub(super) log: Vec<LogLine>,
    /// Outcome of the second stop, if there was one.
    pub(super) second: Option<Outcome>,
}

impl FailedStop {
    /// Returns the second stop. Processes that are still ending get the time that the first one has left.
    fn second_operation(&self) -> Operation {
        let Operation { timeout, stop_policy, .. } = self.operation;
        let extra_time = (timeout / 2 + stop_policy.extra_time).saturating_sub(self.elapsed);
        let stop_policy = StopPolicy { extra_time, ..stop_policy };
        Operation { timeout: timeout.min(STOP_CHECK_TIME), stop_policy, ..self.operation.clone() }
    }

    /// Returns the monitor that checks the service.
    pub(super) fn check_operation(&self) -> Operation {
        let ran = self.operation.last_seen >= LastSeen::Running;
        Operation {
            name: OperationName::Monitor,
            interval: ran.then_some(CHECK_INTERVAL),
            timeout: self.operation.timeout.saturating_sub(self.elapsed) + STOP_CHECK_TIME,
            expect: Outcome::NotRunning,
            stop_policy: StopPolicy::default(),
            ..self.operation.clone()
        }
    }

    /// Returns the result of the stop, given that of the check.
    fn verdict(&self, check: &Verdict) -> Verdict {
        let why = self.reason.clone().unwrap_or_else(|| self.outcome.to_string());
        let last_seen = self.operation.last_seen;
        let outcome =
            if last_seen >= LastSeen::Running && check.lacks_program { Outcome::NotInstalled } else { check.outcome };
        let (outcome, words) = match outcome {
            Outcome::NotRunning if self.second == Some(Outcome::Ok) => {
                (Outcome::Ok, "its processes were killed, and it was stopped again, because stop failed".to_owned())
            }
            Outcome::NotRunning if check.is_unproven => {
                (self.outcome, "its check fails, but the service may still be running after stop failed".to_owned())
            }
            Outcome::NotRunning => (Outcome::Ok, "the service is not running, although stop failed".to_owned()),
            Outcome::NotInstalled if last_seen.is_stopped() => {
                (Outcome::Ok, "the service is not installed and was never started, although stop failed".to_owned())
            }
            answer if is_running(answer) => (self.outcome, "the service is still running after stop failed".to_owned()),
            answer => {
                let answer =
                    check.reason.as_ref().map_or_else(|| answer.to_string(), |reason| format!("{answer}, {reason}"));
                (self.outcome, format!("the service may still be running ({answer}) after stop failed"))
            }
        };
        let log = if outcome == Outcome::Ok { Vec::new() } else { self.log.clone() };
        Verdict { log, ..Verdict::new(outcome, Some(single_line(&format!("{words}: {why}")))) }
    }
}

/// Returns `true` if a monitor with this outcome found the service running, healthy or not.
fn is_running(outcome: Outcome) -> bool {
    outcome.is_running() || outcome == Outcome::FailedPromoted
}

/// States in which this executor has seen services. Services that are stopped have no entry.
#[derive(Debug, Default)]
pub(super) struct SeenServices(BTreeMap<ResourceId, LastSeen>);

impl SeenServices {
    fn get(&self, resource: &ResourceId) -> LastSeen {
        self.0.get(resource).copied().unwrap_or_default()
    }

    /// Records the outcome of an operation.
    pub(super) fn update(&mut self, operation: &Operation, outcome: Outcome) {
        let mut last_seen = self.get(&operation.resource);
        last_seen.record_outcome(operation.name, outcome, operation.expect.is_running() && !operation.is_probe());
        if last_seen.is_stopped() {
            self.0.remove(&operation.resource);
        } else {
            self.0.insert(operation.resource.clone(), last_seen);
        }
    }
}

impl Executor {
    /// Continues after the first stop of an order has failed. The order is reported after the check.
    pub(super) fn follow_failed_stop(
        &mut self,
        now: Instant,
        order: OrderId,
        mut stop: FailedStop,
        out: &mut Vec<Output>,
    ) {
        stop.operation.last_seen.raise(self.seen.get(&stop.operation.resource));
        let second = stop.second_operation();
        let work = call::prepare_operation(&self.options.ocf_root, &second).ok();
        let Some(mut work) = work.filter(|_| stop.operation.stop_policy.may_kill) else {
            return self.check_after_stop(now, order, stop, out);
        };
        match &mut work {
            InvocationOrTask::Run(invocation) => invocation.lasting = LeftoverPolicy::Forced(second.resource.clone()),
            InvocationOrTask::Do(task) => (task.is_forced, task.extra_time) = (true, Duration::ZERO),
        }
        self.start_invocation(now, second, InvocationPurpose::SecondStop(order, Box::new(stop)), work, out);
    }

    /// Starts a check of what a failed stop has left running.
    pub(super) fn check_after_stop(&mut self, now: Instant, order: OrderId, stop: FailedStop, out: &mut Vec<Output>) {
        let question = stop.check_operation();
        match call::prepare_operation(&self.options.ocf_root, &question) {
            Ok(mut work) => {
                if let (InvocationOrTask::Run(invocation), false) = (&mut work, question.needs_proof()) {
                    let stopped = call::stopped_codes(&question.agent);
                    invocation.lasting = LeftoverPolicy::Ended(question.resource.clone(), stopped);
                }
                self.start_invocation(now, question, InvocationPurpose::FailedStop(order, Box::new(stop)), work, out);
            }
            Err(NotRunnable { outcome, why }) => {
                self.answer_failed_stop(order, &stop, &Verdict::new(outcome, Some(why)), Duration::ZERO, out)
            }
        }
    }

    /// Reports the result of a failed stop after the check.
    pub(super) fn answer_failed_stop(
        &mut self,
        order: OrderId,
        stop: &FailedStop,
        check: &Verdict,
        elapsed: Duration,
        out: &mut Vec<Output>,
    ) {
        let verdict = stop.verdict(check);
        self.seen.update(&stop.operation, verdict.outcome);
        self.report_outcome(Some(order), &stop.operation, verdict, stop.elapsed + elapsed, out);
    }
}
