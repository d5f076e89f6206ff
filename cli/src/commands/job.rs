//! `paceline job`: shows the jobs and their last runs, runs one now, or resets it.

use super::Context;
use crate::failure::Failure;
use crate::render::job::{format_job, format_jobs};
use crate::render::time::Clock;
use api::control::ControlRequest;
use config::JobId;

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
    Run {
        /// Name of the job
        job: JobId,
    },
    /// Schedule a job from the present time, after it ran while the clocks were ahead
    ///
    /// A job never gets a time at or before that of its last run. After a reset, such times can have a second run.
    Reset {
        /// Name of the job
        job: JobId,
    },
}

pub(crate) fn run(command: JobCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        JobCommand::Run { job } => {
            let done = format!("{job} is running; to see its result: paceline job status {job}");
            context.request_change(&ControlRequest::RunJob { job }, &done, None)
        }
        JobCommand::Reset { job } => {
            let done = format!("{job} is scheduled from the present time; to see its next run: paceline job status");
            context.request_change(&ControlRequest::ResetJob { job }, &done, None)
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

/// Prints the last runs of a job. Returns `false` if there is no job with this name.
pub(super) fn show_job(name: &str, json: bool, context: &Context<'_>) -> Result<bool, Failure> {
    let jobs = context.connect()?.request_status()?.jobs;
    let Some(job) = jobs.iter().find(|job| job.name.as_str() == name) else { return Ok(false) };
    context.output.json_or_text(json, job, || format_job(job, &Clock::system()));
    Ok(true)
}
