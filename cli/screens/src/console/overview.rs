//! Overview of a cluster or one of its nodes, and the list of clusters.

use super::page::{Content, EventList, Moment, render};
use crate::overview::{Headline, Label, Mark, Matrix, Need, Offer, Overview, Place, Work, describe_node, node_label};
use crate::render::time::Clock;
use api::format_count;
use askama::Template;
use config::NodeId;

/// Maximum number of nodes that get a column.
const MAX_COLUMNS: usize = 7;

/// Number of rows above which the healthy ones are folded.
const MAX_ROWS: usize = 30;

/// Number of entries of a list that are visible before it is expanded.
const VISIBLE_ENTRIES: usize = 5;

/// Number of events on the overview, and on the page of a node.
const EVENTS: usize = 7;
const NODE_EVENTS: usize = 20;

#[derive(Template)]
#[template(path = "overview.html")]
struct OverviewPart {
    needs: Vec<Need>,
    /// Results of checks, for an overview without needs.
    checks: Vec<Label>,
    needs_title: &'static str,
    /// HTML of the matrix and of the events.
    matrix: String,
    events: String,
    work: Vec<Work>,
}

#[derive(Template)]
#[template(path = "matrix.html")]
struct MatrixPart {
    matrix: Matrix,
    /// Link that replaces the healthy rows.
    folded: Option<Label>,
}

impl MatrixPart {
    fn has_columns(&self) -> bool {
        self.matrix.columns.len() <= MAX_COLUMNS
    }
}

/// Returns the overview. With `all`, healthy resources are not folded.
pub(super) fn content(Moment { overview, summary, clock }: &Moment<'_>, all: bool) -> Content {
    let mut matrix = Matrix::new(summary, clock);
    let count = matrix.rows.len();
    matrix.rows.retain(|row| all || count <= MAX_ROWS || !row.is_healthy());
    let folded = Some(count - matrix.rows.len()).filter(|it| *it > 0).map(|count| {
        Label::new(Mark::Done, format!("Show {}", format_count(count, "healthy resource")))
            .linked(Place::Overview(true))
    });
    let events = EventList::new(&overview.events.title(clock), overview.events.rows().take(EVENTS), clock);
    let part = OverviewPart {
        needs: overview.needs(clock),
        needs_title: overview.needs_title(),
        checks: overview.checks(clock),
        matrix: render(&MatrixPart { matrix, folded }),
        events: events.render_with(None),
        work: overview.work(clock),
    };
    Content { facts: overview.facts(), ..Content::new(overview.headline(clock), render(&part)) }
}

/// Returns the page of a node: its state, its resources and its events.
pub(super) fn node(Moment { overview, summary, clock }: &Moment<'_>, name: &NodeId) -> Content {
    let Some(node) = summary.nodes.iter().find(|it| it.name == *name) else { return Content::missing("node", name) };
    let mut matrix = Matrix::new(summary, clock);
    matrix.columns.retain(|it| it.name == *name);
    matrix.rows.retain(|row| !row.cell(name).is_empty());
    let fencing = summary.fencing.iter().find(|it| it.node == *name);
    let fencing = fencing.map(|it| format!("It must be fenced: {}.", it.last_failure.as_ref().unwrap_or(&it.reason)));
    let detail = fencing.or_else(|| node.note.as_deref().map(api::sentence)).unwrap_or_default();
    let headline = Headline::new(node_label(node).mark.unwrap_or(Mark::Plain), describe_node(node), detail);
    let kind = node.guest_of.as_ref().map_or_else(
        || Label::plain(if node.is_remote { "remote node" } else { "cluster node" }),
        |it| Label { text: format!("guest of {it}"), ..Label::resource(it) },
    );
    let votes = summary.quorum.voters.get(name).copied().unwrap_or(0);
    let mut facts = vec![("Kind", kind), ("Votes", Label::plain(votes))];
    facts.extend((!node.release.is_empty()).then(|| ("Release", Label::plain(&node.release))));
    let events = overview.events.rows().filter(|row| row.event.mentions(name.as_str())).take(NODE_EVENTS);
    let events = EventList::new("Recent events", events, clock).render_with(Some(name.to_string()));
    let body = render(&MatrixPart { matrix, folded: None }) + &events;
    Content { headline, facts, buttons: overview.node_buttons(node), body }
}

#[derive(Template)]
#[template(path = "clusters.html")]
struct ClustersPart<'a> {
    /// Names, paths and headlines.
    clusters: Vec<(&'a str, &'a str, Headline)>,
}

/// Returns the list of clusters, the worst first. Each has a name, a path and a state.
pub(super) fn clusters(all: &[(&str, String, Overview)], clock: &Clock) -> Content {
    let mut clusters = Vec::from_iter(all.iter().map(|(name, path, it)| (*name, &**path, it.headline(clock))));
    clusters.sort_by_key(|(.., headline)| std::cmp::Reverse(headline.mark));
    let troubled = clusters.iter().filter(|(.., headline)| headline.mark > Mark::Off).count();
    let headline = match clusters.first() {
        Some((name, _, worst)) if troubled > 0 => Headline::new(
            worst.mark,
            format!("{name}: {}", worst.text),
            format!("Check {troubled} of {} clusters.", all.len()),
        ),
        _ => Headline::new(Mark::Done, "No cluster has a problem", ""),
    };
    Content::new(headline, render(&ClustersPart { clusters }))
}
