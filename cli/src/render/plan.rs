//! `paceline plan`: the differences, the resulting actions, and the resources that could not run.

use crate::output::{Paint, Style};
use crate::render::text::wrap;
use crate::render::time::format_span;
use api::control::{Interruption, PlannedAction, Preview};
use scheduler::steps::describe_start;
use std::time::Duration;

/// Formats the differences, actions and stopped resources of a plan.
pub(crate) fn format_plan(
    differences: &[String],
    preview: &Preview,
    stopped: &[PlannedAction],
    paint: Paint,
) -> String {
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
pub(crate) fn format_preview(Preview { actions, interruptions, roll_out_ms, .. }: &Preview, paint: Paint) -> String {
    if actions.is_empty() {
        return "Nothing would be started, stopped or moved.\n".to_owned();
    }
    let mut out = paint.text(Style::Head, "Actions, each started as soon as those that it waits for are done") + "\n";
    for (number, action) in actions.iter().enumerate() {
        let when = action.after.as_ref().map(|after| format!(", {}", describe_start(after))).unwrap_or_default();
        out.push_str(&wrap(&format!("  {:>2}. ", number + 1), &format!("{}{when}", action.what)));
        out.push_str(&wrap("      because ", &action.why));
    }
    if let Some(time) = roll_out_ms.map(Duration::from_millis) {
        let time = format_span(time);
        out.push_str(&format!("\nThe roll-out takes about {time}, if each step takes as long as the last time.\n"));
    }
    if !interruptions.is_empty() {
        let head = "Expected outages, if each step takes as long as the last time";
        out.push_str(&format!("\n{}\n", paint.text(Style::Head, head)));
    }
    for Interruption { resource, expected_ms, at_least } in interruptions {
        let at_least = if *at_least { "at least " } else { "" };
        out.push_str(&format!("  {resource}: {at_least}{}\n", format_span(Duration::from_millis(*expected_ms))));
    }
    out
}
