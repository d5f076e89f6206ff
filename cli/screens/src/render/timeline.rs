//! Time line of an incident: when each service was down, and when events happened.

use crate::render::events::kind_label;
use crate::render::incident::{format_heading, format_time, outage_duration};
use crate::render::text::{cell, clean};
use crate::render::time::Clock;
use api::incident::Incident;
use client::{Paint, Style};

/// Width of the names, in columns.
const NAME_WIDTH: usize = 18;

/// Width of the time line, in columns.
const LINE_WIDTH: usize = 48;

/// Row of a time line.
struct Row {
    /// Name of a service, or kind of events.
    name: String,
    style: Style,
    spans: Vec<Span>,
    /// Duration of an outage.
    note: String,
}

/// Outage or event, in milliseconds since the first sign of the incident. An event ends when it starts.
struct Span {
    start_ms: u64,
    end_ms: u64,
}

/// Returns a row for each outage, and one for each kind of events.
fn rows(incident: &Incident) -> Vec<Row> {
    let outage_row = |outage: &api::incident::IncidentOutage| {
        let (name, note) = (clean(outage.service.as_str()), outage_duration(outage));
        let end_ms = outage.down_ms.map_or(incident.took_ms.max(outage.after_ms), |down_ms| outage.after_ms + down_ms);
        Row { name, style: Style::Bad, spans: vec![Span { start_ms: outage.after_ms, end_ms }], note }
    };
    let mut rows: Vec<Row> = incident.outages.iter().map(outage_row).collect();
    let outages = rows.len();
    for step in &incident.steps {
        let (name, style) = kind_label(step.event.kind);
        let span = Span { start_ms: step.after_ms, end_ms: step.after_ms };
        match rows[outages..].iter_mut().find(|row| row.name == name) {
            Some(row) => row.spans.push(span),
            None => rows.push(Row { name, style, spans: vec![span], note: String::new() }),
        }
    }
    rows
}

/// Returns the end of the last outage or event, at least 1.
fn end_ms(rows: &[Row]) -> u64 {
    rows.iter().flat_map(|row| &row.spans).map(|span| span.end_ms).max().unwrap_or(0).max(1)
}

/// Formats the time line of an incident.
pub fn format_timeline(incident: &Incident, clock: &Clock, paint: Paint) -> String {
    let rows = rows(incident);
    let end = end_ms(&rows);
    let column = |ms: u64| usize::try_from(ms * (LINE_WIDTH as u64 - 1) / end).unwrap_or(LINE_WIDTH - 1);
    let last = format_time(end);
    let gap = " ".repeat(NAME_WIDTH + 2);
    let mut text = format_heading(incident, clock, paint) + "\n";
    text += &format!("{gap}{}{last}\n", cell("0", LINE_WIDTH - last.len()));
    for Row { name, style, spans, note } in rows {
        let mut line = vec![' '; LINE_WIDTH];
        for Span { start_ms, end_ms } in spans {
            let mark = if note.is_empty() { '*' } else { '#' };
            line[column(start_ms)..=column(end_ms)].fill(mark);
        }
        let line: String = line.into_iter().collect();
        text += format!("{}  {}  {note}", cell(&name, NAME_WIDTH), paint.text(style, &line)).trim_end();
        text += "\n";
    }
    text
}
