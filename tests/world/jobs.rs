//! Laws for the runs of the job, while clocks are wrong.

use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;
use std::collections::BTreeSet;

/// Error of a clock from which it counts as wrong, in milliseconds. The usual jumps are much smaller.
const WRONG_MS: u64 = 24 * 3_600_000;

/// Runs of the job, and the faults that may have influenced them.
#[derive(Debug, Default)]
pub(crate) struct JobRuns {
    /// Scheduled time of the last run, and its node.
    last: Option<(u64, usize)>,
    /// Set once quorum was forced: the partition that continues may not know the last run.
    pub(crate) is_forced: bool,
    /// Nodes whose clock was ahead by days.
    pub(crate) ahead: BTreeSet<usize>,
    /// Set once a node had quorum alone, so that its own clock decided.
    pub(crate) was_alone: bool,
}

impl JobRuns {
    /// Checks a start: its scheduled time is after that of the last run, and no `other` node runs the job.
    pub(crate) fn one_job_run(&mut self, at: usize, due_ms: Option<u64>, other: Option<usize>) -> Verdict {
        let last = due_ms.and_then(|due| self.last.replace((due, at)).filter(|(last, _)| due <= *last));
        let text = match (last.filter(|_| !self.is_forced), other) {
            (Some((last, node)), _) => format!("ran for {last} on {}", MACHINES[node]),
            (None, Some(node)) => format!("runs on {}", MACHINES[node]),
            (None, None) => return Ok(()),
        };
        Err(Violation::new("one_job_run", format!("the job for {due_ms:?} starts on {}, and {text}", MACHINES[at])))
    }

    /// Checks that one wrong clock does not start the job days before its time. `true_ms` is the right time.
    pub(crate) fn one_clock_starts_no_job(&self, at: usize, due_ms: Option<u64>, true_ms: u64) -> Verdict {
        let is_outvoted = self.ahead.len() <= 1 && !self.was_alone;
        match due_ms.filter(|due| is_outvoted && *due > true_ms + WRONG_MS) {
            Some(due) => {
                let text = format!("the job for {due} starts on {} at {true_ms}", MACHINES[at]);
                Err(Violation::new("one_clock_starts_no_job", text))
            }
            None => Ok(()),
        }
    }
}
