//! `paceline job`: shows the jobs and their last runs, runs one now, suspends or resets it.

use super::Context;
use super::run_options::{RunOptions, never_asks};
use super::settle::ExpectedResult;
use api::JobRun;
use api::control::{ControlRequest, EventQuery};
use client::{Client, Failure, REPLY_TIMEOUT};
use config::JobId;
use screens::render::job::{format_job, format_jobs};
use screens::render::text::clean;
use screens::render::time::Clock;

#[derive(clap::Subcommand, Debug)]
pub(crate) enum JobCommand {
    /// Show the jobs, or the last runs of one job with their output
    Status {
        /// Name of the job
        job: Option<JobId>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Run a job now, on the node where its resource runs; its schedule does not change
    #[command(mut_arg("wait", |it| it.help("Wait for the end of the run, show its output, and fail if it has failed")))]
    #[command(mut_args(never_asks))]
    Run {
        /// Name of the job
        job: JobId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Skip the scheduled times of a job until `resume`; a run that has begun continues
    #[command(mut_args(never_asks))]
    Suspend {
        /// Name of the job
        job: JobId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Run a suspended job at its scheduled times again
    #[command(mut_args(never_asks))]
    Resume {
        /// Name of the job
        job: JobId,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Schedule a job from the present time, after it ran while the clocks were ahead
    ///
    /// A job never gets a time at or before that of its last run. After a reset, such times can have a second run.
    #[command(mut_args(never_asks))]
    Reset {
        /// Name of the job
        job: JobId,
        #[command(flatten)]
        how: RunOptions,
    },
}

pub(crate) fn run(command: JobCommand, context: &Context<'_>) -> Result<(), Failure> {
    let request = |how: RunOptions, request, done: String| {
        how.request_or_preview(&mut context.connect()?, &request, &done, ExpectedResult::Less, context)
    };
    match command {
        JobCommand::Suspend { job, how } => {
            let done = format!("{job} is suspended; undo with: paceline job resume {job}");
            request(how, ControlRequest::SuspendJob { job, suspended: true }, done)
        }
        JobCommand::Resume { job, how } => {
            let done = format!("{job} runs at its scheduled times");
            request(how, ControlRequest::SuspendJob { job, suspended: false }, done)
        }
        JobCommand::Run { job, how } if how.wait && !how.dry_run => run_and_wait(&job, context),
        JobCommand::Run { job, how } => {
            let done = format!("{job} is running; to see its result: paceline job status {job}");
            request(how, ControlRequest::RunJob { job }, done)
        }
        JobCommand::Reset { job, how } => {
            let done = format!("{job} is scheduled from the present time; to see its next run: paceline job status");
            request(how, ControlRequest::ResetJob { job }, done)
        }
        JobCommand::Status { job: Some(job), json } => match show_job(job.as_str(), json, context)? {
            true => Ok(()),
            false => Err(Failure::refused(format!("there is no job {job}")).hint("see: paceline job status")),
        },
        JobCommand::Status { job: None, json } => {
            let jobs = context.connect()?.request_status()?.jobs;
            if json {
                context.output.json(&jobs);
            } else if jobs.is_empty() {
                context.output.line("there are no jobs; to add some: see [jobs.NAME] in docs/reference.md");
            } else {
                context.output.print(&format_jobs(&jobs, &Clock::system(), context.output.paint));
            }
            Ok(())
        }
    }
}

fn run_and_wait(job: &JobId, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let earlier = request_runs(&mut client, job)?.last().map_or(0, |run| run.number);
    client.request_change(&ControlRequest::RunJob { job: job.clone() })?;
    context.output.note(&format!("waiting for the end of {job}; it continues if you end this command"));
    let hint = format!("see: paceline job status {job}");
    let ended = wait_for_run(&mut client, job, |run| run.number > earlier && run.author.is_some(), context)?;
    let Some(JobRun { node, end: Some(end), .. }) = ended else {
        return Err(Failure::refused(format!("the cluster no longer knows this run of {job}")).hint(hint));
    };
    end.output.lines().for_each(|line| context.output.line(&clean(line)));
    if let Some(failure) = end.failure {
        return Err(Failure::refused(format!("{job} failed on {node}: {failure}")).hint(hint));
    }
    context.output.line(&format!("{job} succeeded on {node}"));
    Ok(())
}

/// Waits for the end of the first selected run of a job. Returns `None` if there is no such run.
fn wait_for_run(
    client: &mut Client,
    job: &JobId,
    is_selected: impl Fn(&JobRun) -> bool,
    context: &Context<'_>,
) -> Result<Option<JobRun>, Failure> {
    let mut events = context.connect()?;
    events.subscribe(EventQuery { about: Some(job.to_string()), ..EventQuery::default() })?;
    loop {
        match request_runs(client, job)?.into_iter().find(&is_selected) {
            Some(JobRun { end: None, .. }) => _ = events.next_event(REPLY_TIMEOUT)?,
            run => return Ok(run),
        }
    }
}

fn request_runs(client: &mut Client, job: &JobId) -> Result<Vec<JobRun>, Failure> {
    Ok(client.request_status()?.jobs.into_iter().filter(|it| it.name == *job).flat_map(|it| it.runs).collect())
}

/// Prints the last runs of a job. Returns `false` if there is no job with this name.
pub(super) fn show_job(name: &str, json: bool, context: &Context<'_>) -> Result<bool, Failure> {
    let jobs = context.connect()?.request_status()?.jobs;
    let Some(job) = jobs.iter().find(|job| job.name.as_str() == name) else { return Ok(false) };
    context.output.json_or_text(json, job, || format_job(job, &Clock::system()));
    Ok(true)
}
