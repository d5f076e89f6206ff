//! Part of this node in the runs of jobs. The DC decides when and where a job runs, and the node runs the command.

use super::clocks::Clocks;
use super::{Effect, InvocationKey, Member};
use crate::job_command::{GRACE_PERIOD, Signal, job_end, job_invocation, job_output, not_started};
use crate::planning::unmanaged_at;
use crate::shell::Moment;
use api::{JobEnd, JobRun};
use cib::{CibChange, Generation, JobChange, JobStep};
use config::JobId;
use resource_agents::{InvocationId, InvocationResult};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Runs of jobs that are not part of the CIB.
#[derive(Debug, Default)]
pub(crate) struct Jobs {
    /// Runs of this node whose end the CIB does not show yet, by job.
    own: BTreeMap<JobId, OwnRun>,
    /// Last run of each job whose end the CIB has shown. A later view may lack this version, and show it as running.
    ended: BTreeMap<JobId, OwnRun>,
    last_invocation: u64,
    /// Jobs for which this node, as DC, has requested a change in this view that is not applied yet.
    requested: BTreeSet<JobId>,
    /// Time of the next scheduled run.
    due: Option<Instant>,
    /// Clocks of the other members.
    pub(crate) clocks: Clocks,
}

/// Run of this node.
#[derive(Debug)]
struct OwnRun {
    number: u64,
    /// Wall clock at the start, which tells it from a run with the same number in a version that was lost.
    started_ms: u64,
    progress: RunProgress,
}

#[derive(Debug)]
enum RunProgress {
    /// The command starts when a quorum has stored this version, which contains the run.
    Recorded(Generation),
    /// The command runs, and has got this signal last.
    Running(InvocationId, Option<Signal>),
    /// The command has ended. The result was last sent in the quorate view with this ring number.
    Ended(JobEnd, Option<u64>),
}

impl Jobs {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Allows the next request for a job, after the last one was applied or refused.
    pub(crate) fn allow_request(&mut self, job: &JobId) {
        self.requested.remove(job);
    }

    /// Allows new requests in a new view. A request of the last one may have been applied by the other members only.
    pub(crate) fn begin_view(&mut self, member: &Member, now: Moment) {
        self.requested.clear();
        self.clocks = Clocks::new(member.view().map_or(1, |view| view.members.len()), now);
    }

    /// Continues all jobs, as far as this node is responsible. `must_wait` selects those that must not begin now.
    pub(crate) fn proceed(
        &mut self,
        member: &mut Member,
        now: Moment,
        must_wait: impl Fn(&cib::Cib, &config::Job) -> bool,
    ) {
        self.continue_own_runs(member, now);
        self.direct_jobs(member, now, must_wait);
    }

    /// Does the part of the DC: begins runs, and ends those whose daemon has ended.
    fn direct_jobs(&mut self, member: &mut Member, now: Moment, must_wait: impl Fn(&cib::Cib, &config::Job) -> bool) {
        self.due = None;
        if !member.is_dc() || !member.is_quorate() || member.cib().config.jobs.is_empty() {
            return;
        }
        if let Some(until) = self.clocks.unknown_until(now) {
            self.due = Some(until);
            return;
        }
        let wall_ms = self.clocks.median_ms(now);
        let cib = member.controller.cib();
        let mut changes = Vec::new();
        for job in cib.config.jobs.values() {
            match cib.jobs().next_job_step(job, wall_ms, || unmanaged_at(cib, now.wall_ms)) {
                JobStep::Change(JobChange::Begin { .. }) if must_wait(cib, job) => {}
                JobStep::Change(change) => changes.push((job.name.clone(), change)),
                JobStep::Wait(until) => {
                    let until = until.map(|until| now.at + Duration::from_millis(until.saturating_sub(wall_ms)));
                    self.due = self.due.into_iter().chain(until).min();
                }
            }
        }
        for (job, change) in changes {
            if self.requested.insert(job.clone()) {
                member.controller.submit_change(CibChange::Job { job, change });
            }
        }
    }

    /// Does the part of the node that runs the commands. A run ends before its resource stops.
    pub(crate) fn continue_own_runs(&mut self, member: &mut Member, now: Moment) {
        let cib = member.controller.cib();
        let is_own = |run: &JobRun| run.node == member.me && run.incarnation == member.controller.incarnation();
        // Without quorum, no result can be recorded.
        let synced = member.controller.synced().filter(|synced| synced.quorum.quorate);
        let view = synced.map(|synced| synced.view.ring.number);
        let mut changes = Vec::new();
        self.ended.retain(|name, _| cib.config.jobs.contains_key(name));
        // After forced quorum, a later run may be missing too. Its command must end first.
        let is_back = |name: &JobId, own: &mut OwnRun| {
            let run = cib.jobs().current_run(name).filter(|_| !self.own.contains_key(name));
            run.is_some_and(|run| (run.number, run.started_ms) == (own.number, own.started_ms))
        };
        let back: Vec<_> = self.ended.extract_if(.., is_back).collect();
        self.own.extend(back);
        self.own.retain(|name, own| {
            let is_current = cib.jobs().current_run(name).is_some_and(|run| is_own(run) && run.number == own.number);
            let can_continue = is_current && cib.jobs().can_continue_job(name, &member.me);
            let (job, is_terminated) = (cib.config.jobs.get(name), cib.jobs().is_terminated(name));
            match &mut own.progress {
                RunProgress::Recorded(_) if !is_current => return false,
                RunProgress::Recorded(_) if !can_continue || is_terminated => {
                    own.progress = RunProgress::Ended(not_started(now.wall_ms), None);
                }
                RunProgress::Recorded(generation) => {
                    if let Some(job) = job.filter(|_| member.controller.is_secured(*generation)) {
                        self.last_invocation += 1;
                        let id = InvocationId(self.last_invocation);
                        let (key, invocation) = (InvocationKey::Job(id), job_invocation(job, &member.me));
                        member.effects.push(Effect::Start { key, invocation });
                        own.progress = RunProgress::Running(id, None);
                    }
                }
                RunProgress::Running(id, sent) => member.effects.extend(
                    Signal::next(sent, can_continue || job.is_none(), is_terminated || job.is_none()).map(
                        |it| match it {
                            Signal::Terminate => Effect::Terminate(InvocationKey::Job(*id), GRACE_PERIOD),
                            Signal::Kill => Effect::Kill(InvocationKey::Job(*id)),
                        },
                    ),
                ),
                RunProgress::Ended(end, _) if !is_current => {
                    self.ended.insert(name.clone(), OwnRun { progress: RunProgress::Ended(end.clone(), None), ..*own });
                    return false;
                }
                RunProgress::Ended(..) => {}
            }
            if let RunProgress::Ended(end, sent) = &mut own.progress
                && *sent != view
            {
                *sent = view;
                let change = JobChange::End { number: own.number, end: end.clone() };
                changes.push(CibChange::Job { job: name.clone(), change });
            }
            true
        });
        let recorded = cib
            .config
            .jobs
            .keys()
            .filter_map(|job| Some((job, cib.jobs().current_run(job).filter(|run| is_own(run))?)));
        for (job, run) in recorded {
            let progress = RunProgress::Recorded(cib.durable.generation);
            self.own.entry(job.clone()).or_insert(OwnRun { number: run.number, started_ms: run.started_ms, progress });
        }
        for change in changes {
            member.controller.submit_change(change);
        }
    }

    /// Handles the end of a job's command.
    pub(crate) fn on_done(&mut self, member: &mut Member, now: Moment, id: InvocationId, finished: &InvocationResult) {
        member.moved = true;
        let is_it = |own: &OwnRun| matches!(own.progress, RunProgress::Running(running, _) if running == id);
        let Some((job, own)) = self.own.iter_mut().find(|(_, own)| is_it(own)) else { return };
        let RunProgress::Running(_, sent) = own.progress else { return };
        member
            .effects
            .extend(member.cib().config.jobs.get(job).and_then(|it| job_output(it, finished)).map(Effect::Log));
        let end = job_end(member.cib().config.jobs.get(job), finished, sent, now.wall_ms);
        own.progress = RunProgress::Ended(end, None);
    }
}
