//! Pages of incidents: their list, and one incident with its time line.

use super::page::{Content, EventList, Moment, Table, View, render};
use super::timeline::draw_timeline;
use crate::overview::{EventRow, Headline, Label, Mark, Place, RecentEvents};
use crate::render::time::Clock;
use api::event::IncidentId;
use api::format_long_span;
use api::incident::Incident;
use api::join_some;
use client::{Client, Failure, all_incidents};
use std::time::Duration;

/// Maximum number of incidents in their list.
const MAX_INCIDENTS: usize = 200;

/// Requests the incidents, for their list or for the page of one.
pub(super) fn load(client: &mut Client, id: Option<IncidentId>) -> Result<View, Failure> {
    let events = client.stored_events()?;
    let (all, start_ms) = all_incidents(client, events);
    Ok(Box::new(move |now| match id.map(|id| (id, all.iter().find(|it| it.id == id))) {
        None => list(&all, start_ms, now),
        Some((_, Some(incident))) => content(incident, &all, now.clock),
        Some((id, None)) => Content::missing("record of the incident", id),
    }))
}

fn span(ms: u64) -> String {
    format_long_span(Duration::from_millis(ms))
}

/// Returns a link to the last incident whose outage had not ended when this one began.
fn earlier_outage(incident: &Incident, all: &[Incident]) -> Option<Label> {
    let (id, outage) = incident.earlier_outages(all).last()?;
    Some(Label::plain(format!("{} since incident {id}", outage.service)).linked(Place::Incident(id)))
}

/// Returns the list, newest first. `start_ms` is the start of the daemon, if other nodes may know earlier incidents.
fn list(all: &[Incident], start_ms: Option<u64>, Moment { summary, clock, .. }: &Moment<'_>) -> Content {
    let row = |it: &Incident| {
        let outage = match it.longest_outage().map(|it| it.down_ms) {
            None => earlier_outage(it, all).unwrap_or_else(|| Label::plain("none measured")),
            Some(None) => Label::new(Mark::Bad, "still down"),
            Some(Some(ms)) => Label::plain(span(ms)),
        };
        vec![
            Label::plain(format!("Incident {}", it.id)).linked(Place::Incident(it.id)),
            Label::plain(clock.second(it.wall_ms)),
            Label::plain(&it.cause),
            outage.with_note(join_some(it.outages.iter().map(|it| &it.service))),
        ]
    };
    let headline = match all.iter().max_by_key(|it| (it.is_open, it.wall_ms)) {
        None => Headline::new(Mark::Done, format!("{} has recorded no incident", summary.node), ""),
        Some(it) if it.is_open => Headline::new(Mark::Bad, format!("Incident {} has not ended", it.id), &it.cause),
        Some(it) => Headline::new(Mark::Plain, format!("The last incident began {}", clock.ago(it.wall_ms)), &it.cause),
    };
    let doubt = |ms| format!("The daemon was started at {}. Other nodes may know earlier incidents.", clock.moment(ms));
    let rows = all.iter().rev().take(MAX_INCIDENTS).map(row);
    let table = Table::new("Incidents", &["Number", "Began", "Cause", "Longest outage"], rows);
    Content::new(
        headline,
        Table { notes: start_ms.map(doubt).into_iter().collect(), ..table }.render_with("paceline incident"),
    )
}

/// Returns the page of one of `all` incidents.
pub(super) fn content(incident: &Incident, all: &[Incident], clock: &Clock) -> Content {
    let Incident { id, wall_ms, cause, is_open, steps, .. } = incident;
    let took_ms =
        if *is_open { config::to_millis(clock.since(*wall_ms)).max(incident.took_ms) } else { incident.took_ms };
    let text = incident.describe_outages();
    let headline = Headline::new(if *is_open { Mark::Bad } else { Mark::Plain }, text, format!("Cause: {cause}"));
    let events = RecentEvents::from_iter(steps.iter().map(|it| it.event.clone()));
    let row = |row: &EventRow| (clock.format_event_time(row.event.wall_ms), row.label());
    let more = Label::plain(format!("All {} events: paceline incident {id}", steps.len() + incident.more_steps));
    let events =
        EventList { title: "Main events".to_owned(), more: Some(more), rows: events.rows().rev().map(row).collect() };
    let mut facts = vec![
        ("Incident", Label::plain(format!("{id}, {}", if *is_open { "open" } else { "ended" }))),
        ("Began", Label::plain(clock.second(*wall_ms))),
        ("Took", Label::plain(span(took_ms))),
    ];
    facts.extend(earlier_outage(incident, all).map(|it| ("Outage", it)));
    facts.extend(incident.reported_by.as_ref().map(|node| ("Reported by", Label::node(node))));
    Content { facts, ..Content::new(headline, draw_timeline(incident, took_ms) + &render(&events)) }
}
