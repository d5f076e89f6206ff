//! Jobs: a line for each in `paceline status`, and the last runs with their output in `paceline job status`.

use crate::render::text::{cell, clean, max_width, wrap};
use crate::render::time::Clock;
use api::JobRun;
use api::format_span;
use api::summary::JobSummary;
use client::{Paint, Style};
use std::time::Duration;

/// Maximum width of a name, in columns.
const MAX_NAME_WIDTH: usize = 28;

/// Formats a line for each job: its state, the last run and the next one.
pub fn format_jobs(jobs: &[JobSummary], clock: &Clock, paint: Paint) -> String {
    let names = max_width(jobs.iter().map(|job| job.name.as_str()), 8, MAX_NAME_WIDTH);
    let line = |job: &JobSummary| {
        let last = job.runs.last();
        let (style, state) = match last.map(|run| run.end.as_ref().map(|end| &end.failure)) {
            None => (Style::Dim, "new"),
            Some(None) => (Style::Good, "running"),
            Some(Some(None)) => (Style::Good, "ok"),
            Some(Some(Some(_))) => (Style::Bad, "FAILED"),
        };
        let last = last.map(|run| format!("last {} on {}, ", clock.moment(run.started_ms), run.node));
        let facts = format!("{}{}", last.unwrap_or_default(), format_next(job, clock));
        let start = format!("  {}  ", cell(job.name.as_str(), names));
        let mut text = wrap(&format!("{start}{}  ", cell(state, 9)), &facts);
        text.replace_range(start.len()..start.len() + state.len(), &paint.text(style, state));
        text
    };
    jobs.iter().map(line).collect()
}

/// Formats the last runs of a job with their output, latest last.
pub fn format_job(job: &JobSummary, clock: &Clock) -> String {
    let facts = format!("runs at {} where {} runs; {}", job.schedule, job.with, format_next(job, clock));
    let runs = job.runs.iter().map(|run| {
        let output = run.end.iter().flat_map(|end| end.output.lines());
        let output: String = output.map(|line| format!("    {}\n", clean(line))).collect();
        wrap("  ", &describe_run(run, clock)) + &output
    });
    std::iter::once(wrap(&format!("{}: ", job.name), &facts)).chain(runs).collect()
}

fn format_next(job: &JobSummary, clock: &Clock) -> String {
    let none = if job.suspended { "suspended" } else { "no next run" };
    job.next_ms.map_or_else(|| none.to_owned(), |next| format!("next {}", clock.minute(next)))
}

fn describe_run(run: &JobRun, clock: &Clock) -> String {
    let start = format!("{} on {}", clock.minute(run.started_ms), run.node);
    let cause = match (&run.author, run.due_ms) {
        (Some(author), _) => format!(", requested by {author}"),
        (None, Some(due)) if clock.minute(due) != clock.minute(run.started_ms) => {
            format!(", scheduled for {}", clock.minute(due))
        }
        _ => String::new(),
    };
    let result = match &run.end {
        None => "running".to_owned(),
        Some(end) => {
            let elapsed = format_span(Duration::from_millis(end.wall_ms.saturating_sub(run.started_ms)));
            end.failure.as_ref().map_or(format!("ok after {elapsed}"), |why| format!("failed after {elapsed}, {why}"))
        }
    };
    format!("{start}{cause}: {result}")
}
