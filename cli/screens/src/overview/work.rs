//! Jobs and planned work: roll-outs, reboots, and the settings of operators.

use super::{Action, Button, Label, Mark, Overview, Place};
use crate::render::time::Clock;
use api::format_long_span;
use api::sentence;
use api::summary::{ClusterActivity, JobSummary, RollOutSummary, Summary};

/// Time after which a job that has not begun is shown as waiting, in milliseconds.
const LATE_MS: u64 = 5000;

/// Job, or work that an operator has requested.
pub(crate) struct Work {
    /// Name of the work, with its state as the note.
    pub(crate) label: Label,
    /// Sentence about the next step; may be empty.
    pub(crate) detail: String,
    /// Button that ends the work.
    pub(crate) button: Option<Button>,
}

impl Overview {
    /// Returns the work in progress, the overrides, and the jobs.
    pub(crate) fn work(&self, clock: &Clock) -> Vec<Work> {
        let Some(summary) = self.summary.as_deref() else { return Vec::new() };
        let simple = |label, detail| Work { label, detail, button: None };
        let mut procedures = summary.procedures.clone();
        let mut all = Vec::new();
        if !summary.reboots.is_complete() && !procedures.is_empty() {
            let mark = if summary.reboots.problem.is_some() { Mark::Warn } else { Mark::Busy };
            let reboots = simple(Label::new(mark, "Reboots"), procedures.remove(0));
            all.push(Work { button: self.button(Action::CancelReboots), ..reboots });
        }
        for it in &summary.roll_outs {
            let step = procedures.extract_if(.., |text| text.contains(&format!(" of {} ", it.clone))).next();
            all.push(simple(roll_out_label(it), sentence(&step.unwrap_or_default())));
        }
        all.extend(procedures.iter().map(|text| simple(Label::new(Mark::Busy, sentence(text)), String::new())));
        if let ClusterActivity::Busy(words) = &summary.activity {
            all.push(simple(Label::new(Mark::Planned, "In progress"), sentence(words)));
        }
        all.extend(summary.overrides.iter().map(|it| Work {
            button: Action::parse(&it.undo, "").and_then(|action| self.button(action)),
            ..simple(Label::new(Mark::Warn, &it.what), format!("To end this: {}", it.undo))
        }));
        all.extend(
            summary.jobs.iter().map(|job| simple(job_label(summary, job, clock), describe_last_run(job, clock))),
        );
        all
    }
}

fn roll_out_label(it: &RollOutSummary) -> Label {
    let (mark, state) = match (&it.failure, &it.waits_for) {
        (Some(_), _) => (Mark::Warn, "failed".to_owned()),
        (_, Some(_)) => (Mark::Warn, format!("waits at {} of {}", it.done, it.total)),
        _ => (Mark::Busy, format!("{} of {} done", it.done, it.total)),
    };
    Label::new(mark, format!("Roll-out of {}", it.clone))
        .with_note(state)
        .linked(Place::Resource(it.clone.clone(), None))
}

/// Returns the name of a job, with its next run as the note.
pub(crate) fn job_label(summary: &Summary, job: &JobSummary, clock: &Clock) -> Label {
    let (running, ended) =
        (job.runs.last().filter(|it| it.end.is_none()), job.runs.last().and_then(|it| it.end.as_ref()));
    let result = ended.map_or(Mark::Plain, |it| if it.failure.is_some() { Mark::Bad } else { Mark::Done });
    let (mark, state) = match (running, job.next_ms) {
        (Some(run), _) if summary.nodes.iter().any(|it| it.name == run.node && !it.state.is_member()) => {
            (Mark::Unclean, format!("ran on {}", run.node))
        }
        (Some(run), _) => (Mark::Busy, format!("runs on {}", run.node)),
        _ if job.suspended => (Mark::Off, "suspended".to_owned()),
        (_, Some(ms)) if ms + LATE_MS < clock.now_ms() => (Mark::Warn, format!("waits since {}", clock.moment(ms))),
        (_, Some(ms)) => (result, format!("next at {}", clock.moment(ms))),
        (_, None) => (result, "no next run".to_owned()),
    };
    Label::new(mark, format!("Job {}", job.name)).with_note(state).linked(Place::Job(job.name.clone()))
}

fn describe_last_run(job: &JobSummary, clock: &Clock) -> String {
    let last = job.runs.iter().rev().find_map(|run| {
        let end = run.end.as_ref()?;
        let took = format_long_span(clock.at(end.wall_ms).since(run.started_ms));
        Some(format!(" Last run: {}, {}, {took}.", end.failure.as_deref().unwrap_or("ok"), clock.ago(end.wall_ms)))
    });
    format!("Runs with {}.{}", job.with, last.unwrap_or_default())
}
