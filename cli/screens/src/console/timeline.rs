//! Time line of an incident: outages, and what happened on each node. Each phase has its own scale, so that a failover
//! of a second stays visible after a wait of minutes.

use super::page::render;
use crate::overview::Label;
use crate::render::incident::describe_nodes;
use api::event::EventKind;
use api::format_count;
use api::format_long_span;
use api::incident::{Incident, IncidentStep};
use askama::Template;
use resource_agents::Outcome;
use std::collections::BTreeMap;
use std::time::Duration;

/// Maximum number of outages, and of lines for each node.
const MAX_OUTAGES: usize = 30;
const MAX_LINES: usize = 8;

/// Height of a line, in pixels.
const LINE_HEIGHT: usize = 26;

/// Minimum width of a bar, and the width that its text needs, in percent.
const MIN_WIDTH: f64 = 0.4;
const TEXT_WIDTH: f64 = 28.0;

/// Part of an incident with its own scale.
struct Phase {
    name: &'static str,
    /// Start and end, in milliseconds after the first sign.
    start_ms: u64,
    end_ms: u64,
    /// Position and width, in percent.
    x: f64,
    width: f64,
}

/// Row of the time line.
struct Lane {
    heading: Label,
    lines: Vec<Line>,
}

/// Bar, or marks for failed attempts, with a text.
#[derive(Default)]
struct Line {
    class: &'static str,
    /// Position and width, in percent.
    bar: Option<(f64, f64)>,
    crosses: Vec<f64>,
    text: String,
}

#[derive(Template)]
#[template(path = "timeline.html")]
struct Timeline {
    phases: Vec<Phase>,
    /// Lanes below their headings.
    parts: Vec<(String, Vec<Lane>)>,
}

fn span(ms: u64) -> String {
    format_long_span(Duration::from_millis(ms))
}

impl Phase {
    fn duration(&self) -> String {
        span(self.end_ms - self.start_ms)
    }
}

impl Line {
    /// Returns the position of the text in percent, and `true` if it ends there. It is next to the bar if it fits.
    fn text_position(&self) -> (f64, bool) {
        let marks = self.crosses.first().zip(self.crosses.last()).map(|(first, last)| (*first, last - first + 1.0));
        match self.bar.or(marks).unwrap_or_default() {
            (x, width) if x + width + TEXT_WIDTH <= 100.0 => (x + width, false),
            (x, _) if x >= TEXT_WIDTH => (x, true),
            (x, _) => (x, false),
        }
    }
}

/// Returns the phases that took any time: detection, fencing, and failover or recovery.
fn find_phases(steps: &[IncidentStep], end_ms: u64) -> Vec<Phase> {
    let times = |kind| steps.iter().filter(move |it| it.event.kind == kind).map(|it| it.after_ms);
    let lost = times(EventKind::Lost).next();
    let detected = lost.or(steps.first().map(|it| it.after_ms)).unwrap_or(0).min(end_ms);
    let fenced = times(EventKind::FencingRequested).next_back().map_or(detected, |requested| {
        times(EventKind::Fenced).next_back().filter(|it| *it >= requested).unwrap_or(end_ms).clamp(detected, end_ms)
    });
    let last = if lost.is_some() { "Failover" } else { "Recovery" };
    let all = [("Detection", 0, detected, 1.0), ("Fencing", detected, fenced, 2.0), (last, fenced, end_ms, 2.0)];
    let all = all.into_iter().filter(|(_, start, end, _)| start < end);
    let (total, mut x): (f64, f64) = (all.clone().map(|it| it.3).sum(), 0.0);
    let phase = |(name, start_ms, end_ms, share): (_, _, _, f64)| {
        let width = share / total * (100.0 - MIN_WIDTH);
        x += width;
        Phase { name, start_ms, end_ms, x: x - width, width }
    };
    all.map(phase).collect()
}

/// Draws the time line up to `end_ms` after the first sign.
pub(super) fn draw_timeline(incident: &Incident, end_ms: u64) -> String {
    let phases = find_phases(&incident.steps, end_ms.max(1));
    let position = |ms: u64| {
        let part =
            |it: &Phase| (ms.clamp(it.start_ms, it.end_ms) - it.start_ms) as f64 / (it.end_ms - it.start_ms) as f64;
        phases.iter().map(|it| part(it) * it.width).sum::<f64>()
    };
    let bar = |class, start: u64, end: Option<u64>, text| {
        let width = (position(end.unwrap_or(end_ms)) - position(start)).max(MIN_WIDTH);
        Line { class, bar: Some((position(start), width)), crosses: Vec::new(), text }
    };
    let outages = incident.outages.iter().map(|it| Lane {
        heading: Label::resource(&it.service).with_note(it.down_ms.map_or_else(|| "still down".to_owned(), span)),
        lines: vec![bar("bad", it.after_ms, it.down_ms.map(|ms| it.after_ms + ms), describe_nodes(it))],
    });
    let shortages = incident.shortages.iter().filter(|it| it.lowest > 0).map(|it| Lane {
        heading: Label::resource(&it.service),
        lines: vec![bar(
            "warn",
            it.after_ms,
            it.took_ms.map(|ms| it.after_ms + ms),
            format!("{} of {} instances ran", it.lowest, it.usual),
        )],
    });
    let mut services = Vec::from_iter(outages.chain(shortages));
    let hidden = services.drain(services.len().min(MAX_OUTAGES)..).count();
    let more = if hidden > 0 { format!(" ({hidden} more are not shown)") } else { String::new() };

    let mut nodes: BTreeMap<&str, Vec<Line>> = BTreeMap::new();
    for IncidentStep { after_ms, event } in &incident.steps {
        let (details, subject) = (&event.details, event.subject.as_deref().unwrap_or_default());
        match (event.kind, details.node.as_ref().map(|it| it.as_str()), details.operation.as_deref()) {
            (EventKind::Lost, ..) => {
                let is_end =
                    |it: &&IncidentStep| it.event.kind == EventKind::Fenced && it.event.subject == event.subject;
                let end = incident.steps.iter().filter(is_end).map(|it| it.after_ms).find(|it| it >= after_ms);
                let lines = nodes.entry(subject).or_default();
                lines.extend(lines.is_empty().then(|| bar("warn", 0, Some(*after_ms), "silent".to_owned())));
                lines.push(bar("unclean", *after_ms, end, "unclean".to_owned()));
            }
            (EventKind::FencingFailed, Some(node), _) => {
                let lines = nodes.entry(node).or_default();
                lines.extend(lines.last().is_none_or(|it| it.crosses.is_empty()).then(Line::default));
                let line = lines.last_mut().expect("a line was added");
                line.crosses.push(position(*after_ms));
                line.text = format_count(line.crosses.len(), "fencing attempt") + " failed";
            }
            (EventKind::Fenced | EventKind::Result, Some(node), operation) => {
                let is_ok = details.result.is_none_or(|it| it == Outcome::Ok);
                let is_failure = !event.services.is_empty() && details.result.is_some_and(|it| !it.is_running());
                if !matches!(operation, Some("monitor" | "notify")) || is_failure {
                    let result = details.result.filter(|_| !is_ok).map(|it| format!(": {it}")).unwrap_or_default();
                    let text = format!("{} {subject}{result}", operation.unwrap_or("fence"));
                    let start = after_ms.saturating_sub(details.duration_ms.unwrap_or(0));
                    nodes.entry(node).or_default().push(bar(
                        if is_ok { "busy" } else { "bad" },
                        start,
                        Some(*after_ms),
                        text,
                    ));
                }
            }
            _ => {}
        }
    }
    let lane = |(node, mut lines): (&str, Vec<Line>)| {
        let hidden = lines.drain(lines.len().min(MAX_LINES)..).count();
        let note = if hidden > 0 { format_count(hidden, "more step") } else { String::new() };
        Some(Lane { heading: Label::node(&node.parse().ok()?).with_note(note), lines })
    };
    let nodes = nodes.into_iter().filter_map(lane).collect();
    let mut parts =
        vec![(format!("Outage of each service{more}"), services), ("What happened on each node".to_owned(), nodes)];
    parts.retain(|(_, lanes)| !lanes.is_empty());
    render(&Timeline { phases, parts })
}
