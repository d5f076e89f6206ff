//! Plan for a cluster file: the differences, the resulting actions, and the resources that could not run.

use crate::render::text::wrap;
use api::control::{Interruption, OutageKind, PlannedAction, Preview};
use api::format_span;
use client::{Paint, Style};
use scheduler::steps::describe_start;
use std::time::Duration;

/// Warning for a command that costs quorum.
pub const NO_QUORUM: &str = "the nodes that neither leave nor reboot have no quorum";

/// Formats the differences, actions and stopped resources of a plan.
pub fn format_plan(differences: &[String], preview: &Preview, stopped: &[PlannedAction], paint: Paint) -> String {
    let mut out = String::new();
    match differences {
        [] => out.push_str("The file does not differ from the active configuration.\n"),
        _ => {
            out.push_str(&format!("{}\n", paint.text(Style::Head, "Differences")));
            differences.iter().for_each(|difference| out.push_str(&wrap("  ", difference)));
        }
    }
    if !preview.actions.is_empty() {
        out.push('\n');
    }
    out.push_str(&format_preview(preview, paint));
    if !stopped.is_empty() {
        out.push_str(&format!("\n{}\n", paint.text(Style::Bad, "Resources that could NOT run")));
        for resource in stopped {
            out.push_str(&wrap("  ", &resource.what));
            out.push_str(&wrap("      because ", &resource.why));
        }
    }
    out
}

/// Formats actions with their reasons, and the expected outages.
pub fn format_preview(preview: &Preview, paint: Paint) -> String {
    let Preview { actions, interruptions, roll_out_ms, jobs, loses_quorum, outages, .. } = preview;
    let losses = outages.iter().filter(|it| it.kind != OutageKind::Stops).map(ToString::to_string);
    let losses = losses.chain(preview.promotion_losses.iter().map(ToString::to_string));
    let jobs = jobs.iter().map(|(job, node)| format!("job {job} on {node} ends early"));
    let mut losses: String =
        losses.chain(jobs).chain(loses_quorum.then(|| NO_QUORUM.to_owned())).map(|it| wrap("  ", &it)).collect();
    if !losses.is_empty() {
        losses = format!("\n{}\n{losses}", paint.text(Style::Bad, "Other effects"));
    }
    let doubts: String = describe_doubts(preview).map(|text| format!("\n{}", wrap("Note: ", &text))).collect();
    if actions.is_empty() {
        let when = if doubts.is_empty() { "" } else { " at once" };
        return format!("Nothing would be started, stopped or moved{when}.\n{doubts}{losses}");
    }
    let mut out = paint.text(Style::Head, "Actions, each started as soon as those that it waits for are done") + "\n";
    for (number, action) in actions.iter().enumerate() {
        let when = action.after.as_ref().map(|after| format!(", {}", describe_start(after))).unwrap_or_default();
        let anyway = if action.anyway { " (also without this change)" } else { "" };
        out.push_str(&wrap(&format!("  {:>2}. ", number + 1), &format!("{}{when}{anyway}", action.what)));
        out.push_str(&wrap("      because ", &action.why));
    }
    if let Some(time) = roll_out_ms.map(Duration::from_millis) {
        let time = format_span(time);
        out.push_str(&format!("\nThe roll-out takes about {time}, if each step takes as long as the last time.\n"));
    }
    out.extend(describe_waits(preview).map(|text| format!("\n{}", wrap("Note: ", &text))));
    out.push_str(&doubts);
    if !interruptions.is_empty() {
        let head = "Expected outages, if each step takes as long as the last time";
        out.push_str(&format!("\n{}\n", paint.text(Style::Head, head)));
    }
    out.extend(interruptions.iter().map(|it| format!("  {}: {}\n", it.resource, format_downtime(it))));
    out + &losses
}

/// Describes why other actions than those of a preview may follow.
pub(crate) fn describe_doubts(preview: &Preview) -> impl Iterator<Item = String> {
    let scores = preview.unscored.first().map(|_| {
        format!(
            "the agents' next promotion scores may change this plan for {}, and the choice among equal nodes",
            api::join_names(&preview.unscored)
        )
    });
    let unknown =
        preview.unknown.first().map(|_| format!("other actions may follow, because {}", preview.unknown.join("; ")));
    let unmonitored = preview.unmonitored.first().map(|_| {
        format!(
            "other actions follow if a service has started or ended while it was not monitored: {}",
            api::join_names(&preview.unmonitored)
        )
    });
    scores.into_iter().chain(unmonitored).chain(unknown)
}

/// Describes what the actions of a preview wait for.
pub fn describe_waits(preview: &Preview) -> impl Iterator<Item = String> {
    let Preview { awaited_jobs, unprobed, pending_fencings, .. } = preview;
    let fencings =
        pending_fencings.iter().map(|it| format!("fencing of {it} is pending: starts wait until it is confirmed off"));
    let probes = unprobed.first().map(|_| {
        let names = api::join_names(unprobed);
        format!(
            "the result depends on the first probes of {names}. This plan assumes that they find nothing running. No \
             related service stops before they have replied"
        )
    });
    awaited_jobs
        .iter()
        .map(|(job, node)| format!("some steps wait for job {job} on {node}"))
        .chain(probes)
        .chain(fencings)
}

/// Formats the expected length of an interruption.
pub fn format_downtime(Interruption { expected_ms, at_least, .. }: &Interruption) -> String {
    let span = format_span(Duration::from_millis(*expected_ms));
    match (at_least, expected_ms) {
        (true, 0) => "time unknown".to_owned(),
        (true, _) => format!("at least {span}"),
        (false, _) => span,
    }
}
