//! Page of a resource, group or clone: its state on each node, its output, the reasons for its place, and its history.

use super::ShownCluster;
use super::page::{Content, EventList, Moment, Table, View, render};
use crate::overview::{Label, Mark, Matrix, Overview, Place, RecentEvents, describe_resource};
use crate::render::explanation::add_wait;
use crate::render::time::Clock;
use api::problem::failures_of;
use api::query::LogQuery;
use api::sentence;
use api::summary::{FailureSummary, ResourceSummary, Summary};
use askama::Template;
use client::{Failure, running_situation};
use config::{AccessRole, NodeId, ResourceId, Score};
use resource_agents::{LogLine, first_error};
use scheduler::explain::{Explanation, NodeEvaluation, PartExplanation, explain};
use std::collections::BTreeSet;

/// Number of lines of a running service's output, and of events.
const LINES: usize = 12;
const EVENTS: usize = 12;

/// Maximum number of nodes in the table of reasons. The best ones come first.
const MAX_COLUMNS: usize = 8;

/// Number of nodes above which only those with an instance or a failure are shown.
const MAX_TILES: usize = 8;

/// Details that the status does not have. Each can be missing, because a page without it still helps.
pub(super) struct ResourceDetails {
    pub(super) explanation: Result<Explanation, String>,
    pub(super) events: RecentEvents,
    pub(super) output: Option<Output>,
}

/// Last output of a service on one node.
#[derive(Clone, Template)]
#[template(path = "output.html")]
pub(super) struct Output {
    node: NodeId,
    /// Time and text of each line, with `true` for the first error.
    lines: Vec<(String, String, bool)>,
    /// Time of the failure that the lines belong to, or the reason why there are none; may be empty.
    note: String,
    /// Links to the output on other nodes.
    others: Vec<Label>,
    command: String,
}

#[derive(Template)]
#[template(path = "resource.html")]
struct ResourcePart {
    /// Each node with its tag and its cell.
    tiles: Vec<(Label, &'static str, Vec<Label>)>,
    /// Number of nodes without a tile.
    more: usize,
    /// HTML of the other cards.
    cards: String,
    history: String,
}

/// Requests the details of a resource. `node` selects the output.
pub(super) fn load(cluster: &ShownCluster, known: &Overview, name: ResourceId, node: Option<NodeId>) -> View {
    let situation = cluster.read(running_situation).map_err(|it| it.to_string());
    let parts = Vec::from_iter(known.summary.iter().flat_map(|it| &it.resources).filter(|it| it.has_name(&name)));
    let names = BTreeSet::from_iter(
        parts.iter().flat_map(|it| [Some(&it.name), it.group.as_ref(), it.clone.as_ref()]).flatten(),
    );
    let mut events = cluster.read(|client| client.stored_events()).unwrap_or_default();
    events.retain(|event| {
        names.iter().any(|it| event.mentions(it.as_str()) || event.services.iter().any(|one| one.service == **it))
    });
    let read_log = |node: &NodeId| {
        if known.role == Some(AccessRole::Viewer) {
            return Err(Failure::refused("only operators and admins may read the logs of services"));
        }
        let query = LogQuery { resource: Some(name.clone()), ..LogQuery::default() };
        let log = cluster.read(|client| client.read_log(node, query.clone(), LINES))?;
        Ok(log
            .entries
            .into_iter()
            .map(|it| (Some(it.wall_ms), LogLine { priority: it.priority, text: it.text }))
            .collect())
    };
    let details = ResourceDetails {
        explanation: situation.and_then(|it| explain(&it, name.as_str(), None)),
        events: RecentEvents::from_iter(events),
        output: known.summary.as_ref().and_then(|it| find_output(it, &name, node, &Clock::system(), read_log)),
    };
    Box::new(move |now| content(now, &name, &details))
}

/// Returns the output of the last failure, or else of a running instance. `read_log` returns times and lines.
pub(super) fn find_output(
    summary: &Summary,
    name: &ResourceId,
    node: Option<NodeId>,
    clock: &Clock,
    read_log: impl Fn(&NodeId) -> Result<Vec<(Option<u64>, LogLine)>, Failure>,
) -> Option<Output> {
    let parts = summary.resources.iter().filter(|it| it.has_name(name));
    let failures = parts.clone().flat_map(|it| failures_of(summary, it)).filter(|it| !it.is_over);
    let mut failures: Vec<&FailureSummary> = failures.collect();
    failures.sort_by_key(|it| it.wall_ms);
    let mut running = Vec::from_iter(parts.flat_map(|it| &it.instances).filter(|it| it.state.is_up()));
    running.sort_by_key(|it| it.promoted);
    let nodes = Vec::from_iter(running.iter().map(|it| &it.node).chain(failures.iter().map(|it| &it.node)));
    let node = node.or_else(|| nodes.last().copied().cloned())?;
    let failure = failures.iter().rfind(|it| it.node == node);
    let (lines, note) = match failure.filter(|it| !it.log.is_empty()) {
        Some(it) => (
            it.log.iter().map(|line| (None, line.clone())).collect(),
            format!("at the failure of {}", clock.moment(it.wall_ms)),
        ),
        None => {
            read_log(&node).map_or_else(|why| (Vec::new(), format!("cannot be read: {why}")), |it| (it, String::new()))
        }
    };
    // A healthy service may write errors of its clients.
    let error = first_error(lines.iter().map(|(_, line)| line)).filter(|_| failure.is_some());
    let line = |(ms, line): &(Option<u64>, LogLine)| {
        (
            ms.map_or_else(String::new, |ms| clock.moment(ms)),
            line.text.clone(),
            error.is_some_and(|it| std::ptr::eq(it, line)),
        )
    };
    let link = |it: &NodeId| Label::plain(it).linked(Place::Resource(name.clone(), Some(it.clone())));
    Some(Output {
        lines: lines.iter().map(line).collect(),
        note,
        others: BTreeSet::from_iter(nodes).into_iter().filter(|it| **it != node).map(link).collect(),
        command: format!("paceline logs {name} --node {node}"),
        node,
    })
}

/// Returns the page.
pub(super) fn content(
    Moment { overview, summary, clock }: &Moment<'_>,
    name: &ResourceId,
    details: &ResourceDetails,
) -> Content {
    let Some(headline) = describe_resource(summary, name, clock) else { return Content::missing("resource", name) };
    let matrix = Matrix::of(summary, clock, |it| it.has_name(name));
    let tile = |column: &crate::overview::Column| {
        let chips = matrix.rows.iter().flat_map(|row| {
            let prefix = if matrix.rows.len() > 1 { format!("{} ", row.name) } else { String::new() };
            row.cell(&column.name).iter().map(move |it| Label { text: prefix.clone() + &it.text, ..it.clone() })
        });
        let chips = Vec::from_iter(chips);
        (matrix.columns.len() <= MAX_TILES || !chips.is_empty()).then(|| {
            let is_online = column.state.mark == Some(Mark::Good);
            let empty = Label::new(Mark::Off, "not here").with_note(if is_online { "" } else { &column.state.text });
            (Label::node(&column.name), column.tag, if chips.is_empty() { vec![empty] } else { chips })
        })
    };
    let tiles = Vec::from_iter(matrix.columns.iter().filter_map(tile));
    let reasons = match &details.explanation {
        // Members of a group, and instances of a clone, mostly have the same reasons.
        Ok(it) => it.parts.iter().find(|it| it.block.is_some()).or(it.parts.first()).cloned().map(|mut part| {
            add_wait(&mut part, &summary.resources);
            reasons_table(&part)
        }),
        Err(why) => Some(Table { notes: vec![sentence(why)], ..Table::new("Reasons for its place", &[], []) }),
    };
    let reasons = reasons.map(|it| it.render_with(format!("paceline explain {name}")));
    let part = ResourcePart {
        more: matrix.columns.len() - tiles.len(),
        tiles,
        cards: details.output.iter().map(render).chain(reasons).collect(),
        history: EventList::new("History", details.events.rows().take(EVENTS), clock)
            .render_with(Some(name.to_string())),
    };
    let parts = Vec::from_iter(summary.resources.iter().filter(|it| it.has_name(name)));
    Content {
        headline,
        facts: facts(name, &parts),
        buttons: overview.resource_buttons(summary, name),
        body: render(&part),
    }
}

fn facts(name: &ResourceId, parts: &[&ResourceSummary]) -> Vec<(&'static str, Label)> {
    let Some(it) = parts.iter().find(|it| it.name == *name) else {
        return parts.iter().take(MAX_TILES / 2).map(|it| ("Member", Label::resource(&it.name))).collect();
    };
    let facts = [
        Some(("Agent", Label::plain(&it.agent))),
        it.group.as_ref().map(|group| ("Group", Label::resource(group))),
        it.with.first().map(|primary| ("Runs with", Label::resource(primary))),
        it.line.map(|line| ("Cluster file", Label::plain(format!("line {line}")).linked(Place::File(Some(line))))),
    ];
    facts.into_iter().flatten().collect()
}

/// Returns the scores of the nodes. Equal reasons share a row.
fn reasons_table(part: &PartExplanation) -> Table {
    let nodes = &part.nodes[..part.nodes.len().min(MAX_COLUMNS)];
    let mut rows: Vec<Vec<Label>> = Vec::new();
    for (column, node) in nodes.iter().enumerate() {
        let unusable = node.unusable.iter().map(|it| (it.because.clone(), None, None));
        let promotion = node.promotion.iter().flat_map(|it| &it.spoke).map(|it| ("Promotion: ", it));
        let reasons = node.spoke.iter().map(|it| ("", it)).chain(promotion);
        for (words, line, score) in
            unusable.chain(reasons.map(|(kind, it)| (kind.to_owned() + &it.words, it.line, Some(it.score))))
        {
            let heading = Label { link: line.map(|_| Place::File(line)), ..Label::plain(words) };
            let is_free = |row: &Vec<Label>| row[0] == heading && row[column + 1].text.is_empty();
            let row = rows.iter().position(is_free).unwrap_or_else(|| {
                rows.push([vec![heading.clone()], vec![Label::default(); nodes.len()]].concat());
                rows.len() - 1
            });
            rows[row][column + 1] = match score.filter(|it| !it.is_never()) {
                None => Label::new(Mark::Off, "ruled out"),
                Some(score) if score > Score::ZERO && !score.is_mandatory() => Label::plain(format!("+{score}")),
                Some(score) => Label::plain(score),
            };
        }
    }
    let total = |node: &NodeEvaluation| match node.score.filter(|it| !it.is_never() && node.unusable.is_none()) {
        None => Label::plain("not allowed"),
        Some(score) => Label::plain(score).with_note(if node.chosen { "chosen" } else { "" }),
    };
    let mut notes = vec![format!("{}: {}", part.resource, part.decision)];
    notes.extend(part.block.iter().filter(|_| part.wanted.is_some()).map(|it| sentence(&it.line())));
    notes.extend(part.block.iter().flat_map(|it| &it.remedies).map(|it| format!("{}: {}", it.command, it.effect)));
    notes.extend(
        (nodes.len() < part.nodes.len())
            .then(|| format!("The best {MAX_COLUMNS} of {} nodes are shown.", part.nodes.len())),
    );
    Table {
        title: part
            .wanted
            .as_ref()
            .map_or_else(|| "Why it is placed nowhere".to_owned(), |it| format!("Why it is placed on {it}")),
        columns: ["Reason".to_owned()].into_iter().chain(nodes.iter().map(|it| it.node.clone())).collect(),
        rows,
        total: [Label::plain("Score")].into_iter().chain(nodes.iter().map(total)).collect(),
        notes,
        ..Table::default()
    }
}
