//! Runs of jobs on a remote node. It starts each run that a member with quorum lists, and never the same one again.

use super::{RemoteEffect, RemoteReport, RemoteRun};
use crate::job_command::{GRACE_PERIOD, Signal, job_end, job_invocation, job_output, not_started};
use api::JobEnd;
use config::{JobId, NodeId};
use resource_agents::{InvocationId, InvocationResult};
use std::collections::BTreeMap;

/// Lowest number of the invocations of jobs. Those of the executor have lower ones.
const FIRST_INVOCATION: u64 = 1 << 63;

/// Last run of each job on this node.
#[derive(Debug, Default)]
pub(super) struct RemoteJobs {
    runs: BTreeMap<JobId, (RemoteRun, Progress)>,
    invocations: u64,
}

#[derive(Debug)]
enum Progress {
    /// The command runs, and has got this signal last.
    Running(InvocationId, Option<Signal>),
    Ended(JobEnd),
}

impl RemoteRun {
    fn is_same(&self, other: &RemoteRun) -> bool {
        (&self.job.name, self.number, self.started_ms) == (&other.job.name, other.number, other.started_ms)
    }
}

impl RemoteJobs {
    /// Starts and kills commands, so that they follow the list of a member. Returns the ends that the member lacks.
    pub(super) fn follow(
        &mut self,
        listed: &[RemoteRun],
        me: &NodeId,
        wall_ms: u64,
        effects: &mut Vec<RemoteEffect>,
    ) -> Vec<RemoteReport> {
        for (own, progress) in self.runs.values_mut() {
            let Progress::Running(id, sent) = progress else { continue };
            // A job that is not listed was removed.
            let run = listed.iter().find(|run| run.job.name == own.job.name);
            let can_continue = run.is_none_or(|run| run.is_same(own) && run.can_continue);
            effects.extend(Signal::next(sent, can_continue, run.is_none_or(|run| run.is_terminated)).map(
                |it| match it {
                    Signal::Terminate => RemoteEffect::Terminate(*id, GRACE_PERIOD),
                    Signal::Kill => RemoteEffect::Kill(*id),
                },
            ));
        }
        let mut ends = Vec::new();
        for run in listed {
            // A member that lags behind may list an earlier run.
            let is_new = |(own, progress): &(RemoteRun, Progress)| {
                (own.number < run.number || own.started_ms < run.started_ms) && matches!(progress, Progress::Ended(_))
            };
            if run.is_stored && self.runs.get(&run.job.name).is_none_or(is_new) {
                let progress = self.start(run, me, wall_ms, effects);
                self.runs.insert(run.job.name.clone(), (run.clone(), progress));
            }
            if let Some((_, Progress::Ended(end))) = self.runs.get(&run.job.name).filter(|(own, _)| own.is_same(run)) {
                ends.push(RemoteReport::JobEnded { job: run.job.name.clone(), number: run.number, end: end.clone() });
            }
        }
        ends
    }

    fn start(&mut self, run: &RemoteRun, me: &NodeId, wall_ms: u64, effects: &mut Vec<RemoteEffect>) -> Progress {
        if !run.can_continue || run.is_terminated {
            return Progress::Ended(not_started(wall_ms));
        }
        self.invocations += 1;
        let id = InvocationId(FIRST_INVOCATION + self.invocations);
        effects.push(RemoteEffect::Start(id, job_invocation(&run.job, me)));
        Progress::Running(id, None)
    }

    /// Handles the end of an invocation. Returns `false` if it is not that of a job.
    pub(super) fn on_done(
        &mut self,
        id: InvocationId,
        finished: &InvocationResult,
        wall_ms: u64,
        effects: &mut Vec<RemoteEffect>,
    ) -> bool {
        for (run, progress) in self.runs.values_mut() {
            if let Progress::Running(running, sent) = progress
                && *running == id
            {
                effects.extend(job_output(&run.job, finished).map(RemoteEffect::Log));
                *progress = Progress::Ended(job_end(Some(&run.job), finished, *sent, wall_ms));
            }
        }
        id.0 >= FIRST_INVOCATION
    }
}
