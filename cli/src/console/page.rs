//! Content of the pages. Templates escape all texts, because agents and other users write some of them.

use super::ShownCluster;
use crate::output::Paint;
use crate::overview::{Command, NODES, Overview, Row, Subject, general_commands};
use crate::render::events::kind_label;
use crate::render::health::check_health;
use crate::render::incident::{format_incident, outage_duration};
use crate::render::status::describe_quorum;
use crate::render::time::Clock;
use crate::render::timeline::draw_timeline;
use api::health::Health;
use api::incident::{Incident, IncidentOutage};
use askama::Template;
use std::cmp::Reverse;

pub(super) const STYLE: &str = include_str!("console.css");
pub(super) const SCRIPT: &str = include_str!("console.js");

/// Number of events on the overview.
const EVENTS: usize = 5;

#[derive(Template)]
#[template(path = "page.html")]
struct Page<'a> {
    title: &'a str,
    /// Texts and paths of the other pages.
    links: Vec<(&'static str, String)>,
    user: String,
    /// Path of the updates for the page.
    live: Option<&'a str>,
    /// HTML of another template.
    body: &'a str,
}

impl Page<'_> {
    fn new<'a>(title: &'a str, cluster: Option<&str>, live: Option<&'a str>, body: &'a str) -> Page<'a> {
        let mut links = Vec::new();
        if let Some(cluster) = cluster {
            links.push(("Now", format!("{cluster}/")));
            links.push(("Graph", format!("{cluster}/graph")));
            links.push(("Incidents", format!("{cluster}/incidents")));
            let general = general_commands().filter(|(_, title, _)| !matches!(*title, "Status" | "Incident"));
            links.extend(general.map(|(_, title, command)| (title, path(cluster, "run", "line", &command.line()))));
            links.push(("Cluster file", format!("{cluster}/file")));
        }
        let user = nix::unistd::User::from_uid(nix::unistd::geteuid()).ok().flatten();
        Page { title, links, user: user.map(|user| user.name).unwrap_or_default(), live, body }
    }
}

/// Part of the page of a cluster that changes with it.
#[derive(Template)]
#[template(path = "overview.html")]
struct OverviewPart<'a> {
    title: &'a str,
    /// Classes and texts after the title.
    facts: Vec<(&'static str, String)>,
    silent: Option<&'a str>,
    /// `true` if there are no problems.
    is_calm: bool,
    sections: Vec<Section>,
}

struct Section {
    class: &'static str,
    title: String,
    rows: Vec<SectionRow>,
}

struct SectionRow {
    class: String,
    /// Path of the page about the row; empty without one.
    link: String,
    cells: Vec<String>,
}

/// Output of a command.
#[derive(Template)]
#[template(path = "output.html")]
struct OutputPart<'a> {
    title: &'a str,
    cluster: &'a str,
    /// Other commands to offer, each with the path of its page.
    commands: Vec<(String, String)>,
    text: &'a str,
    /// Command that the user can agree to, after its effects were shown.
    agree: Option<&'a Command>,
}

#[derive(Template)]
#[template(path = "file.html")]
struct FilePart<'a> {
    cluster: &'a str,
    text: &'a str,
    read_only: bool,
    /// Reason why the text was not applied; empty before an attempt.
    error: &'a str,
}

fn render(template: &impl Template) -> String {
    template.render().expect("templates only write text")
}

/// Returns the path of a page with one field.
fn path(cluster: &str, page: &str, field: &str, value: &str) -> String {
    let query = form_urlencoded::Serializer::new(String::new()).append_pair(field, value).finish();
    format!("{cluster}/{page}?{query}")
}

/// Returns the start of each page. All paths in it are relative to the root.
pub(super) fn start(root: &str) -> String {
    format!("<!doctype html>\n<html lang=\"en\">\n<base href=\"{root}\">\n")
}

/// Returns the page for a browser that has opened the link. It continues by itself: a redirect would not send the
/// cookie if another site contains the link.
pub(super) fn opened(root: &str) -> String {
    format!("{}<title>paceline</title><meta http-equiv=\"refresh\" content=\"0;url={root}\">", start(root))
}

pub(super) fn error(reason: &str) -> String {
    text_page(None, "Not possible", reason)
}

/// Returns a page with a part that changes.
pub(super) fn live_page(title: &str, cluster: Option<&str>, path: &str, part: &str) -> String {
    render(&Page::new(title, cluster, Some(path), part))
}

/// Returns a page with a text.
pub(super) fn text_page(cluster: Option<&str>, title: &str, text: &str) -> String {
    let part = OutputPart { title, cluster: cluster.unwrap_or_default(), commands: Vec::new(), text, agree: None };
    render(&Page::new(title, cluster, None, &render(&part)))
}

/// Returns a text for a part of a page.
pub(super) fn text(text: &str) -> String {
    render(&TextPart { text })
}

#[derive(Template)]
#[template(source = "<pre>{{ text }}</pre>", ext = "html")]
struct TextPart<'a> {
    text: &'a str,
}

/// Returns the page about a node or resource: an explanation, and the commands for it.
pub(super) fn about(cluster: &str, name: &str, commands: &[Command], text: &str) -> String {
    let commands = commands.iter().map(|command| command.line());
    let commands = commands.map(|line| (line.clone(), path(cluster, "run", "line", &line))).collect();
    let part = OutputPart { title: name, cluster, commands, text, agree: None };
    render(&Page::new(name, Some(cluster), None, &render(&part)))
}

/// Returns the page with the output of a command. If it is a preview, the user can agree to the command.
pub(super) fn output(cluster: &str, command: &Command, is_preview: bool, text: &str) -> String {
    let line = command.line();
    let part = OutputPart { title: &line, cluster, commands: Vec::new(), text, agree: is_preview.then_some(command) };
    render(&Page::new(&line, Some(cluster), None, &render(&part)))
}

/// Returns the page with the editor for the cluster file.
pub(super) fn file(cluster: &str, text: &str, read_only: bool, error: &str) -> String {
    render(&Page::new("Cluster file", Some(cluster), None, &render(&FilePart { cluster, text, read_only, error })))
}

/// Drawing, with a text below.
#[derive(Template)]
#[template(path = "drawing.html")]
struct DrawingPart<'a> {
    title: &'a str,
    /// SVG of another template.
    svg: &'a str,
    text: &'a str,
}

/// Returns a page with a drawing and a text.
pub(super) fn drawing(cluster: &str, title: &str, svg: &str, text: &str) -> String {
    render(&Page::new(title, Some(cluster), None, &render(&DrawingPart { title, svg, text })))
}

/// Returns the page with the time line of an incident.
pub(super) fn incident(cluster: &str, incident: &Incident, clock: &Clock) -> String {
    let text = format_incident(incident, clock, Paint(false));
    drawing(cluster, &format!("Incident {}", incident.id), &draw_timeline(incident), &text)
}

/// Returns the page with all incidents and outages, newest first.
pub(super) fn incidents(cluster: &str, all: &[Incident], clock: &Clock) -> String {
    let row = |name: String, outage: Option<&IncidentOutage>, incident: &Incident, text: String| SectionRow {
        class: if outage.is_some_and(|outage| outage.down_ms.is_none()) { "bad" } else { "dim" }.to_owned(),
        link: path(cluster, "incident", "id", &incident.id.to_string()),
        cells: vec![name, outage.map_or_else(|| "no outage".to_owned(), outage_duration), text],
    };
    let (mut incidents, mut outages) = (Vec::new(), Vec::new());
    for incident in all.iter().rev() {
        let began = clock.minute(incident.wall_ms);
        incidents.push(row(began.clone(), incident.longest_outage(), incident, incident.cause.clone()));
        let text = format!("{began}: {}", incident.cause);
        outages.extend(incident.outages.iter().map(|it| row(it.service.to_string(), Some(it), incident, text.clone())));
    }
    let section = |title: &str, rows| Section { class: "", title: title.to_owned(), rows };
    let is_calm = incidents.is_empty();
    let sections =
        vec![section("Incidents and their longest outages", incidents), section("Outages of services", outages)];
    let sections = sections.into_iter().filter(|section| !section.rows.is_empty()).collect();
    let part = OverviewPart { title: "Incidents", facts: Vec::new(), silent: None, is_calm, sections };
    render(&Page::new("Incidents", Some(cluster), None, &render(&part)))
}

/// Returns the changing part of a cluster's page.
pub(super) fn overview(cluster: &str, overview: &Overview, clock: &Clock) -> String {
    let mut sections: Vec<Section> = Vec::new();
    for row in overview.rows(clock) {
        if sections.last().is_none_or(|last| last.title != row.section) {
            let class = if row.is_problem() { "problems" } else { "" };
            sections.push(Section { class, title: row.section.to_owned(), rows: Vec::new() });
        }
        sections.last_mut().expect("a section was added").rows.push(section_row(cluster, overview, &row));
    }
    let events = overview.events.iter().rev().take(EVENTS).map(|event| {
        let (kind, style) = kind_label(event.kind);
        let cells = vec![clock.format_event_time(event.wall_ms), kind, event.text.clone()];
        SectionRow { class: style.class().to_owned(), link: String::new(), cells }
    });
    // Above the nodes and resources, so that they are on the first screen.
    let place = sections.iter().position(|section| section.title == NODES).unwrap_or(sections.len());
    sections.insert(place, Section { class: "events", title: overview.events_title(clock), rows: events.collect() });
    let facts = overview.summary.as_ref().map_or_else(Vec::new, |summary| {
        let quorum = if summary.quorum.quorate { "good" } else { "bad" };
        let dc = summary.dc.as_ref().map_or("none yet", |dc| dc.as_str());
        vec![(quorum, describe_quorum(&summary.quorum)), ("dim", format!("DC {dc}, seen by {}", summary.node))]
    });
    let title = overview.summary.as_ref().map_or(cluster, |summary| &summary.cluster);
    let is_calm = sections.iter().all(|section| section.class != "problems") && overview.summary.is_some();
    render(&OverviewPart { title, facts, silent: overview.silent.as_deref(), is_calm, sections })
}

fn section_row(cluster: &str, overview: &Overview, row: &Row) -> SectionRow {
    let link = match &row.subject {
        Subject::Override { undo } => path(cluster, "run", "line", undo),
        _ if row.is_problem() && overview.commands(row, false).is_empty() => String::new(),
        subject => path(cluster, "about", "name", subject.name()),
    };
    let mut cells: Vec<String> = row.columns.iter().map(|(text, _)| text.clone()).collect();
    let is_member = cells.first().is_some_and(|name| name.starts_with(' '));
    cells[0] = cells[0].trim_start().to_owned();
    let class = format!("{}{}", row.style.class(), if is_member { " member" } else { "" });
    SectionRow { class, link, cells }
}

/// Returns the list of clusters, those with the worst problems first.
pub(super) fn clusters(clusters: &[ShownCluster], overviews: &[Overview], clock: &Clock) -> String {
    let mut all: Vec<(&str, &Overview, Health)> = clusters
        .iter()
        .zip(overviews)
        .map(|(cluster, overview)| {
            let known = overview.summary.as_ref().filter(|_| overview.silent.is_none());
            (cluster.name.as_str(), overview, known.map_or(Health::Critical, |summary| check_health(summary).0))
        })
        .collect();
    all.sort_by_key(|(_, _, health)| Reverse(*health));
    let sections = all.into_iter().map(|(name, overview, health)| {
        let problem = |row: &Row| SectionRow { link: format!("{name}/"), ..section_row(name, overview, row) };
        let mut rows: Vec<SectionRow> =
            overview.rows(clock).iter().filter(|row| row.is_problem()).map(problem).collect();
        let only = |class: &str, text: &str| SectionRow {
            class: class.to_owned(),
            link: format!("{name}/"),
            cells: vec![text.to_owned()],
        };
        match (&overview.silent, &overview.summary) {
            (Some(reason), _) => rows.insert(0, only("bad", reason)),
            (None, None) => rows.push(only("dim", "waiting for a reply")),
            (None, Some(_)) if health == Health::Ok => rows.push(only("good", "No problems")),
            (None, Some(_)) => {}
        }
        Section { class: "problems", title: name.to_owned(), rows }
    });
    let sections = sections.collect();
    render(&OverviewPart { title: "Clusters", facts: Vec::new(), silent: None, is_calm: false, sections })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::{DaemonOptions, News};
    use api::event::{Event, EventKind};
    use api::incident::IncidentStep;
    use api::summary::Summary;

    /// Time shortly after the failures in the example.
    const NOW: u64 = 1_797_909_016_000;

    fn failover() -> Overview {
        let mut overview = Overview::default();
        let summary = include_str!("../../../crm/api/src/summary/examples/failover.json");
        overview.update(News::Status(Box::new(serde_json::from_str(summary).unwrap())));
        overview
    }

    #[test]
    fn texts_of_agents_and_users_are_no_html() {
        let mut overview = failover();
        let hostile = "<img src=x onerror=alert(1)>\" 'x";
        overview.update(News::Event(Event {
            details: Default::default(),
            number: 1,
            wall_ms: NOW,
            steady_ms: NOW,
            kind: EventKind::Alert,
            subject: None,
            text: hostile.to_owned(),
            incident: None,
            services: Vec::new(),
        }));
        overview.update(News::Silent(hostile.to_owned()));
        let incident = Incident {
            id: "57".parse().unwrap(),
            wall_ms: NOW,
            cause: hostile.to_owned(),
            took_ms: 0,
            outages: Vec::new(),
            steps: vec![IncidentStep { after_ms: 0, event: overview.events[0].clone() }],
            shortages: Vec::new(),
            is_open: false,
            more_steps: 0,
            reported_by: None,
        };
        let shown = [
            incidents("shop", std::slice::from_ref(&incident), &Clock::fixed(NOW)),
            super::incident("shop", &incident, &Clock::fixed(NOW)),
            super::overview("shop", &overview, &Clock::fixed(NOW)),
            text_page(Some("shop"), hostile, hostile),
            about("shop", hostile, &[], hostile),
            file("shop", &format!("</textarea>{hostile}"), false, ""),
            text(hostile),
            error(hostile),
        ];
        for page in shown {
            assert!(page.contains("&#60;img src=x") && !page.contains("<img"), "{page}");
            assert!(page.matches("</textarea>").count() <= 1, "{page}");
        }
    }

    #[test]
    fn the_worst_cluster_is_first() {
        let mut calm: Summary = failover().summary.map(|summary| *summary).unwrap();
        calm.fencing.clear();
        calm.failures.clear();
        calm.risks.clear();
        calm.resources.clear();
        calm.nodes.retain(|node| node.state == api::summary::NodeCondition::Online);
        let mut good = Overview::default();
        good.update(News::Status(Box::new(calm)));
        let shown =
            ["bank", "shop"].map(|name| ShownCluster { name: name.to_owned(), place: DaemonOptions::default() });
        let page = clusters(&shown, &[good, failover()], &Clock::fixed(NOW));
        let position = |text: &str| page.find(text).unwrap_or_else(|| panic!("{text} is missing: {page}"));
        assert!(position("<h2>shop</h2>") < position("<h2>bank</h2>"));
        assert!(position("<h2>bank</h2>") < position("No problems"));
    }
}
