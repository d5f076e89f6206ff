//! Events that matter to an operator. Repeated ones share a row.

use super::{Label, Mark};
use crate::render::time::Clock;
use api::event::{Event, EventDetails, EventKind};
use api::format_span;
use api::incident::{Incident, incidents};
use resource_agents::Outcome;
use std::collections::VecDeque;
use std::time::Duration;

/// Number of rows to keep: more than a screen shows.
const MAX_ROWS: usize = 200;

/// Number of rows in which a failure is looked for, to count it as a repetition.
const REPEAT_DISTANCE: usize = 8;

/// Time in which the members try to switch a node on, in milliseconds.
const ATTEMPTS_MS: u64 = 60_000;

/// Maximum number of events that are kept for the last incident.
const MAX_INCIDENT_EVENTS: usize = 2000;

/// Latest events, without routine ones.
#[derive(Clone, Default)]
pub(crate) struct RecentEvents {
    /// Rows, oldest first.
    rows: VecDeque<EventRow>,
    /// Time of the last event before missed ones, in milliseconds since 1970.
    gap_ms: Option<u64>,
    /// Events of the last incident that show its cause and its outages.
    incident: Vec<Event>,
}

/// Event, or the last of several equal ones.
#[derive(Clone)]
pub(crate) struct EventRow {
    pub(crate) event: Event,
    count: usize,
}

impl FromIterator<Event> for RecentEvents {
    fn from_iter<T: IntoIterator<Item = Event>>(events: T) -> RecentEvents {
        let mut recent = RecentEvents::default();
        events.into_iter().for_each(|event| recent.push(event));
        recent
    }
}

impl RecentEvents {
    pub(super) fn push(&mut self, event: Event) {
        let known = self.incident.first().and_then(|it| it.incident);
        let EventDetails { unwanted, instances, renamed, .. } = &event.details;
        let has_outages = event.services.len() + unwanted.len() + instances.len() + renamed.len() > 0;
        if event.incident > known {
            self.incident = vec![event.clone()];
        } else if known.is_some() && (has_outages || event.kind == EventKind::Lost && event.incident == known) {
            self.incident.push(event.clone());
            // With missing events, its outages would be wrong.
            if self.incident.len() > MAX_INCIDENT_EVENTS {
                self.incident.clear();
            }
        }
        if is_routine(&event) {
            return;
        }
        // Between two equal successes, such as starts, the order of the other events matters.
        let is_failure = mark(&event) == Mark::Bad && event.kind != EventKind::Lost;
        let distance = if is_failure || event.kind == EventKind::SwitchedOn { REPEAT_DISTANCE } else { 1 };
        let earlier = self.rows.iter().rev().take(distance).position(|row| is_repeated(&row.event, &event));
        let count = earlier.and_then(|back| self.rows.remove(self.rows.len() - 1 - back)).map_or(0, |row| row.count);
        self.rows.push_back(EventRow { event, count: count + 1 });
        if self.rows.len() > MAX_ROWS {
            self.rows.pop_front();
        }
    }

    /// Records that events after the last one are missing.
    pub(super) fn record_gap(&mut self) {
        self.gap_ms = self.rows.back().map(|row| row.event.wall_ms);
        self.incident.clear();
    }

    /// Returns the rows, newest first.
    pub(crate) fn rows(&self) -> impl DoubleEndedIterator<Item = &EventRow> + ExactSizeIterator {
        self.rows.iter().rev()
    }

    /// Returns the last incident, with its cause and its outages.
    pub(super) fn last_incident(&self) -> Option<Incident> {
        let id = self.incident.first()?.incident?;
        incidents(self.incident.iter().cloned()).into_iter().find(|it| it.id == id)
    }

    /// Returns the heading of the events. It names a gap between them.
    pub(crate) fn title(&self, clock: &Clock) -> String {
        let gap = self.gap_ms.filter(|gap| self.rows.front().is_some_and(|row| row.event.wall_ms <= *gap));
        let gap = gap.map(|gap| format!(" (after {}, some are missing)", clock.moment(gap)));
        format!("Recent events{}", gap.unwrap_or_default())
    }

    /// Returns the last event of this kind about a node, a resource, or with `None` the whole cluster.
    pub(super) fn last(&self, kind: EventKind, subject: Option<&str>) -> Option<&Event> {
        self.rows().map(|row| &row.event).find(|it| it.kind == kind && it.subject.as_deref() == subject)
    }
}

impl EventRow {
    /// Returns the text, with the number of repetitions or the duration as its note.
    pub(crate) fn label(&self) -> Label {
        let Event { subject, details, text, .. } = &self.event;
        let verb = details.operation.as_deref().and_then(|operation| match operation {
            "start" => Some("started"),
            "stop" => Some("stopped"),
            "promote" => Some("promoted"),
            "demote" => Some("demoted"),
            _ => None,
        });
        let label = match (subject, verb, &details.node, details.result, details.duration_ms) {
            (Some(name), Some(verb), Some(node), Some(Outcome::Ok), Some(ms)) => {
                Label::plain(format!("{name} {verb} on {node}")).with_note(format_span(Duration::from_millis(ms)))
            }
            _ => {
                let user = details.user.as_ref().map(|it| format!("by {it}")).filter(|it| !text.contains(it));
                Label::plain(text).with_note(user.unwrap_or_default())
            }
        };
        let note = if self.count > 1 { format!("{} times", self.count) } else { label.note };
        Label { mark: Some(mark(&self.event)), note, ..label }
    }
}

fn mark(event: &Event) -> Mark {
    match (event.kind, event.details.result) {
        (EventKind::Lost | EventKind::Blackout | EventKind::FencingFailed, _) => Mark::Bad,
        (EventKind::Result, Some(result)) if !result.is_running() => Mark::Bad,
        (EventKind::Alert | EventKind::LinkFault, _) | (_, Some(Outcome::Degraded)) => Mark::Warn,
        (EventKind::FencingRequested, _) => Mark::Planned,
        (EventKind::Fenced, _) => Mark::Done,
        (EventKind::Result, _) if matches!(event.details.operation.as_deref(), Some("start" | "promote")) => Mark::Good,
        _ => Mark::Plain,
    }
}

fn is_repeated(earlier: &Event, later: &Event) -> bool {
    let call = |it: &Event| (it.details.node.clone(), it.details.operation.clone(), it.details.result);
    (earlier.kind, &earlier.subject) == (later.kind, &later.subject)
        && match later.kind {
            EventKind::FencingFailed => earlier.incident == later.incident,
            EventKind::SwitchedOn => later.wall_ms.saturating_sub(earlier.wall_ms) < ATTEMPTS_MS,
            EventKind::Result if later.details.result.is_some() => call(earlier) == call(later),
            _ => earlier.text == later.text,
        }
}

/// Returns `true` for steps that would push the important events off the screen. `paceline events` shows them.
fn is_routine(event: &Event) -> bool {
    use EventKind::{Aborted, Attribute, Dc, Idle, Link, Ordered, Plan, Silence, Synced};
    match event.kind {
        Aborted | Attribute | Dc | Idle | Link | Ordered | Plan | Silence | Synced => true,
        EventKind::View => event.subject.is_none(),
        EventKind::Result if matches!(event.details.operation.as_deref(), Some("monitor" | "notify")) => {
            // Only the text shows that a monitor was a probe.
            let is_expected = |result| match result {
                Outcome::NotRunning => event.text.starts_with("probe "),
                result => matches!(result, Outcome::Ok | Outcome::Promoted),
            };
            event.services.is_empty() && event.details.result.is_some_and(is_expected)
        }
        _ => false,
    }
}
