//! `paceline incident`: the cause of an incident, the services that were down, and the events.

use crate::render::events::kind_label;
use crate::render::text::{cell, max_width, wrap};
use crate::render::time::Clock;
use api::event::ServiceChange;
use api::incident::{Incident, IncidentOutage, IncidentStep, Shortage};
use api::join_names;
use client::{Paint, Style};

/// Maximum width of a name, in columns.
const MAX_NAME_WIDTH: usize = 28;

/// Formats a list of incidents, newest last.
pub fn list(all: &[Incident], clock: &Clock, paint: Paint) -> String {
    if all.is_empty() {
        return "No incidents: this node has not recorded any failure.\n".to_owned();
    }
    let ids: Vec<String> = all.iter().map(|incident| incident.id.to_string()).collect();
    let width = max_width(ids.iter().map(String::as_str), 2, MAX_NAME_WIDTH);
    let head = format!("{}  {:<16}  {:>13}  Cause", cell("Id", width), "Began", "Longest outage");
    let mut text = paint.text(Style::Head, &head) + "\n";
    for (incident, id) in all.iter().zip(&ids) {
        let earlier = || incident.earlier_outages(all).last().map_or("none".to_owned(), |(id, _)| format!("see {id}"));
        let outage = incident.longest_outage().map_or_else(earlier, outage_duration);
        let began = clock.minute(incident.wall_ms);
        text += &wrap(&format!("{}  {began:<16}  {outage:>14}  ", cell(id, width)), &incident.cause);
    }
    text + "For details: paceline incident ID\n"
}

/// Formats the cause, the start and the duration of an incident.
pub(super) fn format_heading(incident: &Incident, clock: &Clock, paint: Paint) -> String {
    let Incident { id, wall_ms, cause, took_ms, reported_by, .. } = incident;
    let head = paint.text(Style::Head, wrap("", &format!("Incident {id}: {cause}")).trim_end());
    let reporter = reported_by.as_ref().map(|node| format!("; reported by {node}")).unwrap_or_default();
    let began = format!("{} {}", clock.day(Some(*wall_ms)), clock.format_event_time(*wall_ms));
    format!("{head}\nBegan {began}, took {}{reporter}\n", format_time(*took_ms))
}

/// Formats one of `all` incidents with its outages and events.
pub fn format_incident(incident: &Incident, all: &[Incident], clock: &Clock, paint: Paint) -> String {
    let Incident { id, outages, steps, more_steps, reported_by, .. } = incident;
    let mut text = format_heading(incident, clock, paint) + "\n";
    let possible = std::collections::BTreeMap::from_iter(incident.possible_outages());
    if outages.is_empty() {
        text += if possible.is_empty() { "No outage began in this incident.\n" } else { "No outage was measured.\n" };
    } else {
        text += &paint.text(Style::Head, "Services that were down");
        text += "\n";
        let width = max_width(outages.iter().map(|outage| outage.service.as_str()), 4, MAX_NAME_WIDTH);
        for outage in outages {
            let line = format!("  {}  {:>10}  ", cell(outage.service.as_str(), width), outage_duration(outage));
            text += &wrap(&line, &describe_nodes(outage));
        }
    }
    for (id, outage) in incident.earlier_outages(all) {
        let (service, time) = (&outage.service, outage_duration(outage));
        text += &wrap("", &format!("{service} was already down ({time}); see: paceline incident {id}"));
    }
    for (service, period) in possible {
        let time = format_time(period.end - period.start);
        text += &wrap("", &format!("{service} may have been down between two monitors, for up to {time}."));
    }
    for Shortage { service, usual, lowest, took_ms, .. } in incident.shortages.iter().filter(|it| it.lowest > 0) {
        let time = took_ms.map_or_else(|| "since then".to_owned(), |it| format!("for {}", format_time(it)));
        text += &wrap("", &format!("{service} ran with {lowest} of {usual} instances {time}."));
    }
    text += "\n";
    text += &paint.text(Style::Head, "Events, in seconds since the first sign of the failure");
    text += "\n";
    for step in steps {
        text += &format_step(step, paint);
    }
    if let Some(node) = reported_by.as_ref().filter(|_| *more_steps > 0) {
        text += &wrap("", &format!("{more_steps} more events: run `paceline incident {id}` on {node}"));
    }
    text
}

pub(crate) fn outage_duration(outage: &IncidentOutage) -> String {
    outage.down_ms.map_or_else(|| "still down".to_owned(), format_time)
}

/// Formats milliseconds as seconds, such as "1.074".
fn seconds(ms: u64) -> String {
    format!("{}.{:03}", ms / 1000, ms % 1000)
}

pub(super) fn format_time(ms: u64) -> String {
    seconds(ms) + " s"
}

/// Describes where a service ran before its outage, and where it runs now.
pub(crate) fn describe_nodes(outage: &IncidentOutage) -> String {
    let mut text = match &outage.to[..] {
        [] if outage.down_ms.is_some() => "until it was no longer wanted".to_owned(),
        [] if outage.from.is_empty() => "could not start".to_owned(),
        to if outage.from.is_empty() => format!("could not start, runs on {}", join_names(to)),
        [] => format!("ran on {}", join_names(&outage.from)),
        to if *to == outage.from => format!("runs on {} again", join_names(to)),
        to => format!("ran on {}, runs on {}", join_names(&outage.from), join_names(to)),
    };
    if outage.unnoticed_ms > 0 {
        text += &format!("; its monitor may have detected the failure up to {} late", format_time(outage.unnoticed_ms));
    }
    text
}

fn format_step(step: &IncidentStep, paint: Paint) -> String {
    let event = &step.event;
    let (name, style) = kind_label(event.kind);
    let line = format!("{:>9}  {name:<17}  ", seconds(step.after_ms));
    let mut text = wrap(&line, &event.text).replacen(name.as_str(), &paint.text(style, &name), 1);
    for runs in [false, true] {
        let changes: Vec<&ServiceChange> = event.services.iter().filter(|change| change.runs == runs).collect();
        if !changes.is_empty() {
            let services: Vec<&str> = changes.iter().map(|change| change.service.as_str()).collect();
            let (style, word) = if runs { (Style::Good, "up") } else { (Style::Bad, "down") };
            let first = format!("{:>11}{word:<17}  ", "");
            text += &wrap(&first, &services.join(", ")).replacen(word, &paint.text(style, word), 1);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render::timeline::format_timeline;
    use api::event::{Event, EventKind};
    use config::NodeId;
    use config::ResourceId;

    #[test]
    fn an_incident_is_reported_with_its_outages_and_its_steps() {
        let node = |name: &str| NodeId::new(name).expect("a name of this test");
        let service = ResourceId::new("web").expect("a name of this test");
        let change = |runs, on: &str| ServiceChange {
            service: service.clone(),
            runs,
            nodes: vec![node(on)],
            before_ms: 0,
            unnoticed_ms: 0,
        };
        let event = |after_ms, kind, text: &str, services| IncidentStep {
            after_ms,
            event: Event {
                details: Default::default(),
                number: 0,
                wall_ms: 0,
                steady_ms: 0,
                kind,
                subject: None,
                text: text.to_owned(),
                incident: None,
                services,
            },
        };
        let outage = IncidentOutage {
            service: service.clone(),
            from: vec![node("beta")],
            to: vec![node("alpha")],
            after_ms: 0,
            down_ms: Some(1_432),
            unnoticed_ms: 0,
        };
        let example = Incident {
            id: "57".parse().expect("an id"),
            wall_ms: 1_700_000_000_123,
            cause: "beta was lost".to_owned(),
            took_ms: 1_500,
            outages: vec![outage],
            steps: vec![
                event(1_003, EventKind::Lost, "beta is lost", vec![change(false, "beta")]),
                event(1_432, EventKind::Result, "start web on alpha: ok, 12 ms", vec![change(true, "alpha")]),
            ],
            shortages: Vec::new(),
            is_open: false,
            more_steps: 0,
            reported_by: None,
        };
        let clock = Clock::fixed(1_700_000_100_000);
        assert_eq!(
            format_incident(&example, &[], &clock, Paint(false)),
            "Incident 57: beta was lost\n\
             Began 2023-11-14 22:13:20.123, took 1.500 s\n\
             \n\
             Services that were down\n\
             \x20 web      1.432 s  ran on beta, runs on alpha\n\
             \n\
             Events, in seconds since the first sign of the failure\n\
             \x20   1.003  lost               beta is lost\n\
             \x20          down               web\n\
             \x20   1.432  result             start web on alpha: ok, 12 ms\n\
             \x20          up                 web\n"
        );
        let other = Incident { reported_by: Some(node("gamma")), more_steps: 812, ..example.clone() };
        let text = format_incident(&other, &[], &clock, Paint(false));
        assert!(text.contains("took 1.500 s; reported by gamma\n"), "{text}");
        assert!(text.ends_with("812 more events: run `paceline incident 57` on gamma\n"), "{text}");
        assert_eq!(
            format_timeline(&example, &clock, Paint(false)),
            "Incident 57: beta was lost\n\
             Began 2023-11-14 22:13:20.123, took 1.500 s\n\
             \n\
             \x20                   0                                        1.432 s\n\
             web                 ################################################  1.432 s\n\
             lost                                                *\n\
             result                                                             *\n"
        );
        for (after_ms, is_down) in [(1_431, true), (1_432, false)] {
            let (id, wall_ms) = ("58".parse().expect("an id"), example.wall_ms + after_ms);
            let all = [example.clone(), Incident { id, wall_ms, outages: Vec::new(), ..example.clone() }];
            let text = format_incident(&all[1], &all, &clock, Paint(false));
            assert_eq!(text.contains("web was already down (1.432 s); see: paceline incident 57"), is_down, "{text}");
            assert_eq!(list(&all, &clock, Paint(false)).contains("see 57"), is_down);
        }
        assert_eq!(
            list(&[example], &clock, Paint(false)),
            "Id  Began             Longest outage  Cause\n\
             57  2023-11-14 22:13         1.432 s  beta was lost\n\
             For details: paceline incident ID\n"
        );
    }
}
