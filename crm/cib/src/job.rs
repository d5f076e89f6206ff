//! Runs of jobs (`[jobs.*]`). They are part of the durable content, so a new DC continues where the last one stopped,
//! also after a full stop of the cluster.
//!
//! ```text
//!   scheduled time --(DC)--> Begin --(a quorum has stored it)--> the node runs the command --> End
//! ```
//!
//! No scheduled time has two runs: `Begin` is valid only for the time that the CIB has as the next one, and replaces
//! it. The command starts only when no later partition can lack the `Begin`. An interrupted run is not repeated. If the
//! resource is not running at a scheduled time, the job runs once when the resource does, even if further times passed.
//!
//! Scheduled times only increase, whatever the clocks do: each one is after that of the last run.

use crate::apply::{ChangeNews, ViewContext, require_quorum};
use crate::{Activity, Cib, Cluster, Jobs, NodeState};
use api::control::Refusal;
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use api::volume::{CopyState, find_report};
use api::{Author, JobEnd, JobRun, RefusedChange};
use config::{Job, JobId, NodeId, OperationName, ResourceId, Schedule};
use jiff::Timestamp;
use resource_agents::Operation;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Maximum number of runs to keep for each job.
const MAX_RUNS: usize = 5;

/// Maximum number of removed jobs whose last scheduled time is kept. Those that ran last are kept.
const MAX_REMOVED_JOBS: usize = 100;

/// Maximum length of the output that is kept of a run, in characters.
pub const MAX_JOB_OUTPUT: usize = 2_000;

/// Maximum tolerated error of the cluster's time, in milliseconds. If a run was scheduled or begun later than this in
/// the future, clocks were wrong.
const MAX_CLOCK_ERROR_MS: u64 = 24 * 3_600_000;

/// Delay of a run after which the cluster reports it as a risk, in milliseconds.
const LATE_MS: u64 = 60_000;

/// Runs of one job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobState {
    /// Next scheduled time; `None` until the DC has determined it for a new job or schedule.
    pub next: Option<NextTime>,
    /// Scheduled time of the last run that had one, milliseconds since 1970. No run gets this time or an earlier one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_due_ms: Option<u64>,
    /// Last runs, latest last. Only the latest may not have ended yet.
    pub runs: Vec<JobRun>,
    /// `true` if the latest run must end, or had to, because its resource is about to stop.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub terminated: bool,
    /// `true` while an operator has suspended the schedule.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
}

/// Next scheduled time of a job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextTime {
    /// Schedule with this time. The time is void once the job has another schedule.
    pub schedule: Schedule,
    /// Wall clock after which the time is the first one, milliseconds since 1970.
    pub after_ms: u64,
    /// Scheduled time, milliseconds since 1970; `None` if the schedule has no further time.
    pub due_ms: Option<u64>,
}

/// Change of a job's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobChange {
    /// Sets the next scheduled time, because the job is new or a clock was wrong.
    Schedule(NextTime),
    /// Begins a run.
    Begin {
        /// Run without an end.
        run: Box<JobRun>,
        /// Scheduled time after the one of this run; `None` if an operator requested the run.
        next: Option<NextTime>,
    },
    /// Ends a run.
    End {
        /// Number of the run.
        number: u64,
        /// Result.
        end: JobEnd,
    },
    /// Deletes the scheduled times of the last run and of the next one, at the request of an operator.
    Reset,
    /// Has the node send SIGTERM to the run with this number.
    Terminate(u64),
    /// Suspends the schedule (`true`) or resumes it. Times that pass meanwhile have no run.
    Suspend(bool),
}

/// Next step of a job, as the DC decides it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JobStep {
    /// Request this change.
    Change(JobChange),
    /// Wait until this wall clock, milliseconds since 1970, or for an event.
    Wait(Option<u64>),
}

impl JobState {
    /// Returns the run that has not ended.
    #[must_use]
    pub fn current_run(&self) -> Option<&JobRun> {
        self.runs.last().filter(|run| run.end.is_none())
    }

    /// Returns `true` if this scheduled time is not after that of the last run.
    fn is_used(&self, due_ms: Option<u64>) -> bool {
        due_ms.is_some() && due_ms <= self.last_due_ms
    }

    fn next_number(&self) -> u64 {
        self.runs.last().map_or(1, |run| run.number + 1)
    }

    /// Returns the next scheduled time, unless the job has a new schedule, or the time was determined with a wrong
    /// clock.
    fn valid_next(&self, job: &Job, wall_ms: u64) -> Option<&NextTime> {
        let is_valid = |next: &&NextTime| {
            next.schedule == job.schedule && next.after_ms <= wall_ms.saturating_add(MAX_CLOCK_ERROR_MS)
        };
        self.next.as_ref().filter(is_valid)
    }
}

/// Returns `true` if the jobs of a resource must end before this operation.
pub fn ends_jobs(name: OperationName) -> bool {
    matches!(name, OperationName::Stop | OperationName::Demote | OperationName::MigrateTo)
}

impl<'c> Cluster<'c> {
    /// Returns the job that an operator names.
    pub fn find_job(self, name: &JobId) -> Result<&'c Job, RefusedChange> {
        self.config.jobs.get(name).ok_or_else(|| {
            let names = self.config.jobs.keys().map(JobId::as_str);
            let hint = config::nearest_name(name.as_str(), names).map(|name| format!("did you mean {name}?"));
            RefusedChange { kind: Refusal::NotFound, message: format!("there is no job {name}"), hint }
        })
    }

    /// Returns `true` unless the daemon that runs the command has ended. The command of a lost or unseen node may run
    /// until the node is fenced.
    fn may_still_run(self, run: &JobRun) -> bool {
        let properties = &self.config.properties;
        match self.nodes.get(&run.node).map(|status| (status.state, status.leaving)) {
            Some((NodeState::Online { incarnation }, _)) => incarnation == run.incarnation,
            Some((NodeState::Lost { incarnation }, leaving)) => {
                incarnation == run.incarnation && !leaving && properties.fencing_enabled
            }
            Some((NodeState::Unseen, _)) => self.fences_unseen_nodes(),
            Some((NodeState::Offline, _)) | None => false,
        }
    }
}

impl<'c> Jobs<'c> {
    /// Returns `true` if a resource runs on a node and no order ends this. A promotable clone must be promoted there.
    /// `is_up` decides which states count as running.
    fn serves(self, resource: &ResourceId, node: &NodeId, is_any_role: bool, is_up: impl Fn(Activity) -> bool) -> bool {
        let Some(status) = self.cluster.nodes.get(node) else { return false };
        self.cluster.definitions.primitives(resource).iter().all(|primitive| {
            let needs_promotion = !is_any_role && self.cluster.definitions.promotable_clone(primitive).is_some();
            status.resources.iter().any(|(id, history)| {
                id.base_name() == primitive.as_str()
                    && is_up(history.activity())
                    && (history.is_promoted() || !needs_promotion)
                    && !history.pending.values().any(|order| ends_jobs(order.key.name))
            })
        })
    }

    /// Returns `true` if a resource runs on a node without a failure, and is promoted there if it is promotable.
    pub fn runs_well(self, resource: &ResourceId, node: &NodeId) -> bool {
        self.serves(resource, node, false, |activity| activity == Activity::Active)
    }

    /// Returns `true` if a node has what a job needs of its resource.
    pub fn suits_job(self, job: &Job, node: &NodeId) -> bool {
        self.serves(&job.with, node, job.snapshot, |activity| activity == Activity::Active)
            && (!job.snapshot || self.copy_state(job, node).is_some_and(CopyState::is_complete))
    }

    /// Returns the state of a node's copy, if the job reads a snapshot.
    fn copy_state(self, job: &Job, node: &NodeId) -> Option<CopyState> {
        Some(find_report(&self.cluster.nodes.get(node).filter(|_| job.snapshot)?.attributes, &job.with)?.state)
    }

    /// Returns `true` if a job that runs on this node can continue: its resource has not stopped there.
    pub fn can_continue_job(self, job: &JobId, node: &NodeId) -> bool {
        let job = self.cluster.config.jobs.get(job);
        job.is_some_and(|job| self.serves(&job.with, node, job.snapshot, |activity| activity != Activity::Inactive))
    }

    /// Returns the run of a job that has not ended.
    pub fn current_run(self, job: &JobId) -> Option<&'c JobRun> {
        self.jobs.get(job)?.current_run()
    }

    /// Returns the runs on online nodes that have not ended.
    pub fn running(self) -> impl Iterator<Item = (&'c Job, &'c JobRun)> {
        let runs = self.cluster.config.jobs.values().filter_map(move |job| Some((job, self.current_run(&job.name)?)));
        runs.filter(move |(_, run)| self.cluster.nodes.online_incarnation(&run.node) == Some(run.incarnation))
    }

    /// Returns the runs that must end before an operation.
    pub fn runs_ended_by(self, operation: &Operation) -> impl Iterator<Item = (&'c JobId, &'c JobRun)> {
        let is_its = |primitive: &ResourceId| primitive.as_str() == operation.resource.base_name();
        let here = self.running().filter(|(_, run)| ends_jobs(operation.name) && run.node == operation.node);
        let ended = here.filter(move |(job, _)| self.cluster.definitions.primitives(&job.with).iter().any(is_its));
        ended.map(|(job, run)| (&job.name, run))
    }

    /// Returns `true` if the latest run of a job must end, or had to, because its resource is about to stop.
    pub fn is_terminated(self, job: &JobId) -> bool {
        self.jobs.get(job).is_some_and(|state| state.terminated)
    }

    /// Returns `true` if an operator has suspended the schedule of a job.
    pub fn is_suspended(self, job: &JobId) -> bool {
        self.jobs.get(job).is_some_and(|state| state.suspended)
    }

    /// Decides what the DC does for a job. `wall_ms` is the median of the members' clocks. `unmanaged` returns the
    /// resources that rules make unmanaged now.
    pub fn next_job_step(self, job: &Job, wall_ms: u64, unmanaged: impl FnOnce() -> BTreeSet<ResourceId>) -> JobStep {
        let state = self.jobs.get(&job.name);
        if let Some(run) = state.and_then(JobState::current_run) {
            if self.cluster.may_still_run(run) {
                return JobStep::Wait(None);
            }
            let failure = Some(format!("the daemon of {} ended during the run", run.node));
            let end = JobEnd { wall_ms, failure, output: String::new() };
            return JobStep::Change(JobChange::End { number: run.number, end });
        }
        let schedule = job.schedule.clone();
        let after_ms = wall_ms.max(state.and_then(|state| state.last_due_ms).unwrap_or(0));
        let later = || NextTime { due_ms: job.schedule.next_after(after_ms), after_ms: wall_ms, schedule };
        match state.and_then(|state| state.valid_next(job, wall_ms)).map(|next| next.due_ms) {
            _ if self.is_suspended(&job.name) => JobStep::Wait(None),
            None => JobStep::Change(JobChange::Schedule(later())),
            Some(due_ms) if due_ms.is_some_and(|due| due <= wall_ms) => {
                match self.new_run(job, wall_ms, &unmanaged()) {
                    Ok(run) => {
                        let run = Box::new(JobRun { due_ms, ..run });
                        JobStep::Change(JobChange::Begin { run, next: Some(later()) })
                    }
                    Err(_) => JobStep::Wait(None),
                }
            }
            Some(due_ms) => JobStep::Wait(due_ms),
        }
    }

    /// Returns the reason why a job must not begin on a node where its resource runs.
    fn obstacle(self, job: &Job, node: &NodeId, wall_ms: u64, unmanaged: &BTreeSet<ResourceId>) -> Option<String> {
        let primitives = self.cluster.definitions.primitives(&job.with);
        if self.cluster.is_in_maintenance(node) {
            Some(format!("{node} is in maintenance mode"))
        } else if let Some(it) = primitives.iter().find(|it| !self.cluster.is_managed_except(node, it, unmanaged)) {
            Some(format!("{it} is unmanaged"))
        } else if self.reboots.holds_job(&job.name, node, wall_ms) {
            Some(self.reboots.to_string())
        } else if let Some((clone, it)) = self.roll_outs.iter().find(|(_, it)| it.jobs.contains(&job.name)) {
            Some(it.describe(clone))
        } else if self.cluster.nodes.awaited_restarts().contains(node) {
            Some(format!("the daemon of {node} restarts next"))
        } else {
            self.cluster.nodes.get(node)?.leaving.then(|| format!("{node} is leaving"))
        }
    }

    /// Returns a run that would begin now, or the reason why none can.
    fn new_run(self, job: &Job, started_ms: u64, unmanaged: &BTreeSet<ResourceId>) -> Result<JobRun, String> {
        let number = self.jobs.get(&job.name).map_or(1, JobState::next_number);
        let nodes = self.cluster.config.nodes.keys().filter(|node| self.votes.takes_orders(node));
        let mut nodes = Vec::from_iter(nodes.filter(|node| self.suits_job(job, node)));
        nodes.sort_by_key(|node| self.copy_state(job, node) == Some(CopyState::Mounted));
        let runs = nodes.into_iter().cloned().filter_map(|node| {
            let (incarnation, obstacle) =
                (self.cluster.nodes.online_incarnation(&node)?, self.obstacle(job, &node, started_ms, unmanaged));
            let run = JobRun { number, due_ms: None, author: None, node, incarnation, started_ms, end: None };
            Some(obstacle.map_or(Ok(run), Err))
        });
        runs.min_by_key(Result::is_err).unwrap_or_else(|| Err(format!("{} is not running", job.with)))
    }

    /// Returns the run that an operator requests. Rules make the resources in `unmanaged` unmanaged now.
    pub fn requested_run(
        self,
        name: &JobId,
        author: Author,
        unmanaged: &BTreeSet<ResourceId>,
    ) -> Result<JobRun, RefusedChange> {
        let job = self.cluster.find_job(name)?;
        if let Some(run) = self.current_run(name) {
            let why = format!("{name} was not started: it is already running on {}", run.node);
            return Err(RefusedChange::new(Refusal::Unavailable, why, Some("see: paceline job status")));
        }
        let run = self.new_run(job, author.wall_ms, unmanaged).map_err(|why| {
            RefusedChange::new(
                Refusal::Unavailable,
                format!("{name} was not started: {why}"),
                Some("see: paceline status"),
            )
        })?;
        Ok(JobRun { author: Some(author), ..run })
    }

    /// Returns the next scheduled time of a job, milliseconds since 1970. It has passed if the run is late.
    pub fn next_job_time(self, job: &Job) -> Option<u64> {
        let next = self.jobs.get(&job.name)?.next.as_ref()?;
        next.due_ms.filter(|_| next.schedule == job.schedule)
    }

    /// Returns the risks that the last run of a job failed or lies in the future, or that a run is late.
    pub fn job_risks(self, wall_ms: u64, unmanaged: impl Fn() -> BTreeSet<ResourceId>) -> Vec<Risk> {
        let describe = |job: &Job| {
            let name = &job.name;
            let state = self.jobs.get(name)?;
            if let Some(due) = state.last_due_ms.filter(|due| *due > wall_ms.saturating_add(MAX_CLOCK_ERROR_MS)) {
                let text = format!(
                    "job {name} does not run until after {}, because its last run was scheduled for that time",
                    format_minute(due)
                );
                return Some(Risk::new(ProblemKind::Job, Topic::Job(name.clone()), text).with_remedy(
                    "Check the clocks of all nodes. If they are right now",
                    format!("paceline job reset {name}"),
                ));
            }
            let last = state.runs.last();
            let late = self.next_job_time(job).filter(|due| due + LATE_MS <= wall_ms);
            if let Some(due) = late.filter(|_| last.is_none_or(|run| run.end.is_some())) {
                let why =
                    self.new_run(job, wall_ms, &unmanaged()).err().map(|why| format!(": {why}")).unwrap_or_default();
                let text = format!("job {name} has not run at {}{why}. It runs as soon as it can", format_minute(due));
                return Some(Risk::new(ProblemKind::Job, Topic::Job(name.clone()), text));
            }
            // A run that is under way has not succeeded yet.
            let run = state.runs.iter().rfind(|run| run.end.is_some())?;
            let failure = run.end.as_ref()?.failure.as_ref()?;
            let text = format!("job {name} failed on {}: {failure}", run.node);
            Some(
                Risk::new(ProblemKind::Job, Topic::Job(name.clone()), text)
                    .with_remedy("To see its output", format!("paceline job status {name}")),
            )
        };
        self.cluster.config.jobs.values().filter_map(describe).collect()
    }
}

impl Cib {
    /// Applies a change of a job's state. Changes that are out of date have no effect.
    pub(crate) fn change_job(
        &mut self,
        name: &JobId,
        change: &JobChange,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        require_quorum(context, &format!("the state of {name} was not changed"))?;
        let mut state = self.durable.jobs.get(name).cloned().unwrap_or_default();
        match (change, self.config.jobs.get(name)) {
            (JobChange::Schedule(next), Some(job)) if next.schedule != job.schedule || state.is_used(next.due_ms) => {
                return Ok(None);
            }
            (JobChange::Schedule(next), Some(job)) if state.valid_next(job, next.after_ms).is_some() => {
                return Ok(None);
            }
            (JobChange::Schedule(_), _) if state.suspended => return Ok(None),
            (JobChange::Schedule(next), Some(_)) => state.next = Some(next.clone()),
            (JobChange::Begin { run, next }, Some(job)) => {
                let due_ms = state.valid_next(job, run.started_ms).and_then(|next| next.due_ms);
                let is_due = run.due_ms.is_none() || (run.due_ms == due_ms && !state.is_used(due_ms));
                let is_next = state.current_run().is_none() && run.number == state.next_number();
                let is_here = self.online_incarnation(&run.node) == Some(run.incarnation)
                    && self.jobs().obstacle(job, &run.node, run.started_ms, &BTreeSet::new()).is_none()
                    && self.jobs().suits_job(job, &run.node);
                if !is_due || !is_next || !is_here {
                    if run.author.is_none() {
                        return Ok(None);
                    }
                    let why = format!("{name} was not started: its state has changed meanwhile");
                    return Err(RefusedChange::new(Refusal::Conflict, why, Some("see: paceline job status")));
                }
                state.last_due_ms = run.due_ms.or(state.last_due_ms);
                state.next = next.clone().or(state.next.take()).filter(|next| !state.is_used(next.due_ms));
                state.terminated = false;
                state.runs.push((**run).clone());
                state.runs.drain(..state.runs.len().saturating_sub(MAX_RUNS));
            }
            (JobChange::End { number, end }, _) => {
                let current = state.runs.last_mut().filter(|run| run.end.is_none() && run.number == *number);
                let Some(run) = current else { return Ok(None) };
                run.end = Some(end.clone());
            }
            (JobChange::Reset, Some(_)) if state.last_due_ms.is_some() => {
                (state.last_due_ms, state.next) = (None, None)
            }
            (JobChange::Terminate(number), _)
                if !state.terminated && state.current_run().is_some_and(|run| run.number == *number) =>
            {
                state.terminated = true;
            }
            (&JobChange::Suspend(suspended), Some(_)) if suspended != state.suspended => {
                (state.suspended, state.next) = (suspended, None);
            }
            (JobChange::Reset | JobChange::Terminate(_) | JobChange::Suspend(_), _) | (_, None) => return Ok(None),
        }
        self.durable.jobs.insert(name.clone(), state);
        if matches!(change, JobChange::End { .. }) {
            // The run may have begun before a value moved into a secret.
            self.mask_job_output();
        }
        self.create_version(context);
        Ok(Some(ChangeNews::Job(name.clone(), change.clone())))
    }

    /// Deletes the state of jobs that are no longer configured, except for the scheduled time of the last run. A job
    /// that is added again needs it if the clocks have gone back, and must wait for a run that may not have ended.
    pub(crate) fn drop_removed_jobs(&mut self) {
        let (cluster, mut removed) = (self.cluster(), Vec::new());
        let has_ended = |state: &JobState| !state.current_run().is_some_and(|run| cluster.may_still_run(run));
        let ended =
            self.durable.jobs.iter().filter(|(name, it)| !self.config.jobs.contains_key(*name) && has_ended(it));
        for name in ended.map(|(name, _)| name.clone()).collect::<Vec<_>>() {
            let state = self.durable.jobs.entry(name.clone()).or_default();
            *state = JobState { last_due_ms: state.last_due_ms, ..JobState::default() };
            removed.push((Reverse(state.last_due_ms), name));
        }
        removed.sort();
        for (at, (Reverse(last_due_ms), name)) in removed.into_iter().enumerate() {
            if at >= MAX_REMOVED_JOBS || last_due_ms.is_none() {
                self.durable.jobs.remove(&name);
            }
        }
    }
}

/// Formats a time as "2026-11-02 14:03 UTC".
pub fn format_minute(wall_ms: u64) -> String {
    let time = i64::try_from(wall_ms).ok().and_then(|wall_ms| Timestamp::from_millisecond(wall_ms).ok());
    time.map(|time| time.strftime("%Y-%m-%d %H:%M UTC").to_string()).unwrap_or_default()
}
