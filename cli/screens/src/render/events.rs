//! `paceline events`: one line per event.

use crate::render::text::clean;
use crate::render::time::Clock;
use api::event::{Event, EventKind};
use client::{Paint, Style};

/// Returns the name of a kind of event, and its style.
pub(crate) fn kind_label(kind: EventKind) -> (String, Style) {
    let word = serde_json::to_value(kind).ok().and_then(|value| value.as_str().map(str::to_owned)).unwrap_or_default();
    let style = match kind {
        EventKind::Alert | EventKind::FencingFailed | EventKind::Lost | EventKind::Blackout => Style::Bad,
        EventKind::Silence | EventKind::LinkFault | EventKind::FencingRequested | EventKind::Aborted => Style::Warn,
        EventKind::Fenced | EventKind::Idle => Style::Good,
        _ => Style::Dim,
    };
    (word, style)
}

/// Formats an event as one line, which may be longer than 80 columns.
pub fn format_event(event: &Event, clock: &Clock, paint: Paint) -> String {
    let (kind, style) = kind_label(event.kind);
    format!(
        "{}  {}  {}",
        clock.format_event_time(event.wall_ms),
        paint.text(style, &format!("{kind:<17}")),
        clean(&event.text)
    )
}
