//! Frame of all pages, and their common parts. Templates escape all texts, because agents and other users write some.

use crate::overview::{Button, EventRow, Headline, Label, Mark, Offer, Overview, Place};
use crate::render::time::Clock;
use api::summary::Summary;
use askama::Template;

pub(super) const STYLE: &str = include_str!("console.css");
pub(super) const SCRIPT: &str = include_str!("console.js");

/// Pages in the navigation.
const PAGES: [(&str, Place); 7] = [
    ("Overview", Place::Overview(false)),
    ("Incidents", Place::Incidents),
    ("Fencing", Place::Fencing),
    ("Links", Place::Links),
    ("Graph", Place::Graph),
    ("Changes", Place::Changes),
    ("Cluster file", Place::File(None)),
];

/// State of a cluster at the time for which a page is drawn.
pub(super) struct Moment<'a> {
    pub(super) overview: &'a Overview,
    pub(super) summary: &'a Summary,
    pub(super) clock: &'a Clock,
}

/// Function that draws a page from the details that were loaded for it.
pub(super) type View = Box<dyn Fn(&Moment<'_>) -> Content + Send>;

/// Main part of a page.
#[derive(Template)]
#[template(path = "content.html")]
pub(super) struct Content {
    pub(super) headline: Headline,
    /// Facts next to the headline, each with its name.
    pub(super) facts: Vec<(&'static str, Label)>,
    pub(super) buttons: Vec<Button>,
    /// HTML of other templates.
    pub(super) body: String,
}

impl Content {
    pub(super) fn new(headline: Headline, body: String) -> Content {
        Content { headline, facts: Vec::new(), buttons: Vec::new(), body }
    }

    /// Creates the page of an object that does not exist.
    pub(super) fn missing(kind: &str, name: impl std::fmt::Display) -> Content {
        Content::new(
            Headline::new(Mark::Off, format!("There is no {kind} {name}"), "It may have been removed."),
            String::new(),
        )
    }

    fn buttons_with(&self, danger: bool) -> Vec<&Button> {
        self.buttons.iter().filter(|it| it.is_dangerous() == danger).collect()
    }

    /// Returns the reasons why buttons are disabled, each once.
    fn refusals(&self) -> String {
        let reasons = std::collections::BTreeSet::from_iter(self.buttons.iter().filter_map(|it| it.refusal.as_deref()));
        Vec::from_iter(reasons).join(" ")
    }
}

/// Parts of a page that are updated separately. All except the title are HTML.
pub(super) struct Frame {
    pub(super) title: String,
    pub(super) top: String,
    pub(super) main: String,
}

#[derive(Template)]
#[template(path = "document.html")]
struct Document<'a> {
    frame: &'a Frame,
    root: &'a str,
    base: &'a str,
    /// Path of the updates; empty if there are none.
    live: String,
}

impl Frame {
    /// Returns the whole page. Its `path` and its links are relative to `base`.
    pub(super) fn document(&self, root: &str, base: &str, path: &str) -> String {
        let live = format!("{path}{}live", if path.contains('?') { '&' } else { '?' });
        render(&Document { frame: self, root, base, live })
    }
}

#[derive(Template)]
#[template(path = "top.html")]
struct Top<'a> {
    root: &'a str,
    cluster: &'a str,
    /// Texts and paths of the pages, each with `true` if it is shown.
    pages: Vec<(&'static str, String, bool)>,
    /// Node that reports, and the time of its last reply.
    source: Option<(&'a str, String)>,
    is_old: bool,
    /// Role of the user, or the lack of a daemon.
    role: &'static str,
}

/// Returns a page. `shown` is the name of its cluster, the state of that, and the place of the page.
pub(super) fn frame(root: &str, shown: Option<(&str, &Overview, &Place)>, content: &Content) -> Frame {
    let mut top = Top { root, cluster: "", pages: Vec::new(), source: None, is_old: false, role: "" };
    let clock = Clock::system();
    let mut headline = content.headline.clone();
    if let Some((cluster, overview, place)) = shown {
        let is_shown = |it: &Place| std::mem::discriminant(it) == std::mem::discriminant(place);
        top.pages = PAGES.iter().map(|(text, it)| (*text, it.path(), is_shown(it))).collect();
        top.source = overview.summary.as_ref().map(|it| (it.node.as_str(), clock.moment(overview.replied_ms)));
        (top.cluster, top.is_old) = (cluster, overview.silent.is_some());
        top.role = overview.role.map_or("", config::AccessRole::as_str);
        if top.is_old {
            headline = overview.headline(&clock);
        }
    }
    let cluster = if top.cluster.is_empty() { "paceline" } else { top.cluster };
    Frame {
        title: format!("{} {} · {cluster}", headline.mark.symbol(), headline.text),
        top: render(&top),
        main: render(content),
    }
}

/// Returns the page for a path that has none.
pub(super) fn missing(root: &str) -> String {
    let content = Content::new(Headline::new(Mark::Off, "There is no such page", ""), String::new());
    render(&Document { frame: &frame(root, None, &content), root, base: root, live: String::new() })
}

/// Returns the page for a browser that has opened the link. It continues by itself: a redirect would not send the
/// cookie if another site contains the link.
pub(super) fn opened(root: &str) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\"><title>paceline</title><meta http-equiv=\"refresh\" content=\"0;url={root}\">"
    )
}

pub(super) fn render(template: &impl Template) -> String {
    template.render().expect("templates only write text")
}

/// Table in a card. The first cell of a row is its heading.
#[derive(Default, Template)]
#[template(path = "table.html")]
pub(super) struct Table {
    pub(super) title: String,
    pub(super) columns: Vec<String>,
    pub(super) rows: Vec<Vec<Label>>,
    /// Last row, which is set apart; may be empty.
    pub(super) total: Vec<Label>,
    /// Text that replaces a table without rows.
    pub(super) empty: &'static str,
    /// Sentences below the table.
    pub(super) notes: Vec<String>,
    /// Command with the same information.
    pub(super) command: String,
}

impl Table {
    pub(super) fn new(title: &str, columns: &[&str], rows: impl IntoIterator<Item = Vec<Label>>) -> Table {
        let columns = columns.iter().map(|it| (*it).to_owned()).collect();
        Table { title: title.to_owned(), columns, rows: rows.into_iter().collect(), empty: "None.", ..Table::default() }
    }

    /// Returns the HTML, which names a command with the same information.
    pub(super) fn render_with(self, command: impl Into<String>) -> String {
        render(&Table { command: command.into(), ..self })
    }
}

/// List of events in a card.
#[derive(Template)]
#[template(path = "events.html")]
pub(super) struct EventList {
    pub(super) title: String,
    /// Link to more events.
    pub(super) more: Option<Label>,
    /// Times and texts.
    pub(super) rows: Vec<(String, Label)>,
}

impl EventList {
    /// Creates a list in which failures link to their incidents.
    pub(super) fn new<'e>(title: &str, rows: impl Iterator<Item = &'e EventRow>, clock: &Clock) -> EventList {
        let row = |row: &EventRow| {
            let label = row.label();
            let link = row.event.incident.filter(|_| label.mark == Some(Mark::Bad)).map(Place::Incident);
            (clock.moment(row.event.wall_ms), Label { link, ..label })
        };
        EventList { title: title.to_owned(), more: None, rows: rows.map(row).collect() }
    }

    /// Returns the HTML, with a link to all events or to those about a node or resource.
    pub(super) fn render_with(self, about: Option<String>) -> String {
        render(&EventList { more: Some(Label::plain("All events").linked(Place::Events(about))), ..self })
    }
}
