//! Rows of the overview: problems first, then what operators have set, nodes and resources.

use super::Overview;
use super::command::{Command, node_commands, quorum_commands, resource_commands};
use crate::output::Style;
use crate::render::status::{format_place, group_members, node_style, resource_style, state_label};
use crate::render::text::{cell, max_width};
use crate::render::time::{Clock, format_span};
use api::format_count;
use api::health::{self, Health, Problem};
use api::summary::{
    FailureSummary, NodeCondition, NodeSummary, OverrideSummary, ResourceCondition, ResourceSummary, Summary,
};
use config::{NodeId, ResourceId};
use std::collections::BTreeSet;

/// Heading of the problems.
const PROBLEMS: &str = "Problems";

/// Heading of the nodes.
pub(crate) const NODES: &str = "Nodes";

/// Heading of the resources.
const RESOURCES: &str = "Resources";

/// Maximum width of a name, in columns.
const MAX_NAME_WIDTH: usize = 24;

/// Row of the overview.
pub(crate) struct Row {
    pub(crate) subject: Subject,
    /// Heading above the row, the same for neighbouring rows of its kind.
    pub(crate) section: &'static str,
    /// Text and width of each column; 0 for any width.
    pub(crate) columns: Vec<(String, usize)>,
    pub(crate) style: Style,
}

/// Object of a row, by which it is found again when the overview changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// Service that is down.
    Outage(ResourceId),
    /// Other problem.
    Problem {
        /// Name of the node or resource; empty for the whole cluster.
        about: String,
        /// Description of the problem.
        text: String,
    },
    /// Override.
    Override {
        /// Command that ends the override.
        undo: String,
    },
    /// Node.
    Node(NodeId),
    /// Resource, group or clone.
    Resource(ResourceId),
}

impl Row {
    /// Returns the text for a terminal, with aligned columns.
    pub(crate) fn text(&self) -> String {
        let pad = |(text, width): &(String, usize)| if *width == 0 { text.clone() } else { cell(text, *width) };
        self.columns.iter().map(pad).collect::<Vec<_>>().join("  ")
    }

    /// Returns `true` for a problem, also if it is an outage.
    pub(crate) fn is_problem(&self) -> bool {
        self.section == PROBLEMS
    }
}

impl Subject {
    /// Returns the name of the node or resource; empty for the whole cluster.
    pub(crate) fn name(&self) -> &str {
        match self {
            Subject::Problem { about, .. } => about,
            Subject::Override { .. } => "",
            Subject::Node(node) => node.as_str(),
            Subject::Outage(resource) | Subject::Resource(resource) => resource.as_str(),
        }
    }
}

/// Returns the commands for the node, resource, group or clone with this name.
pub(super) fn commands_for(name: &str, summary: &Summary) -> Vec<Command> {
    if let Some(node) = summary.nodes.iter().find(|node| node.name.as_str() == name) {
        return node_commands(node, summary.quorum.quorate);
    }
    if name.is_empty() && !summary.quorum.quorate {
        return quorum_commands();
    }
    let Ok(name) = ResourceId::new(name) else { return Vec::new() };
    let parts: Vec<&ResourceSummary> = summary.resources.iter().filter(|it| it.has_name(&name)).collect();
    if parts.is_empty() { Vec::new() } else { resource_commands(&name, &parts, summary) }
}

/// Returns the rows of the overview.
pub(super) fn overview(summary: &Summary, known: &Overview, clock: &Clock) -> Vec<Row> {
    let mut rows = problem_rows(summary, known, clock);
    rows.extend(summary.overrides.iter().map(override_row));
    rows.extend(node_rows(summary));
    rows.extend(resource_rows(summary, clock));
    rows
}

/// Returns the problems, causes before their effects: quorum, fencing, services that are down, and all others.
fn problem_rows(summary: &Summary, known: &Overview, clock: &Clock) -> Vec<Row> {
    let row = |subject, style, text| Row { subject, section: PROBLEMS, columns: vec![(text, 0)], style };
    let problem_row = |problem: Problem| {
        let style = if problem.health == Health::Critical { Style::Bad } else { Style::Warn };
        let text = describe_problem(&problem, summary, known, clock);
        row(Subject::Problem { about: problem.about, text: problem.text }, style, text)
    };
    let outage_row = |resource: &ResourceSummary| {
        let (service, since_ms) = (&resource.name, resource.outage.as_ref()?.down_since_ms);
        let (span, why) = (format_span(clock.since(since_ms)), explain_resource(resource, summary, clock));
        let state = if summary.quorum.quorate { "is down" } else { "has not run in this partition" };
        Some(row(Subject::Outage(service.clone()), Style::Bad, format!("{service} {state} for {span}{why}")))
    };
    let is_fenced = |problem: &Problem| summary.fencing.iter().any(|it| it.node.as_str() == problem.about);
    let is_down =
        |problem: &Problem| summary.resources.iter().any(|it| it.outage.is_some() && it.name.as_str() == problem.about);
    let mut problems = health::sorted_problems(summary);
    problems.retain(|problem| problem.health != Health::Critical || !is_down(problem));
    // The first problem of a node that must be fenced is about its fencing. The others only repeat it.
    let mut fenced = BTreeSet::new();
    problems.retain(|problem| !is_fenced(problem) || fenced.insert(problem.about.clone()));
    let (causes, others): (Vec<_>, Vec<_>) = problems.into_iter().partition(|it| is_quorum_lost(it) || is_fenced(it));
    let outages = summary.resources.iter().filter_map(outage_row);
    causes.into_iter().map(problem_row).chain(outages).chain(others.into_iter().map(problem_row)).collect()
}

fn is_quorum_lost(problem: &Problem) -> bool {
    problem.about.is_empty() && problem.health == Health::Critical
}

/// Returns the text of a problem, with what a user would otherwise have to look up.
fn describe_problem(problem: &Problem, summary: &Summary, known: &Overview, clock: &Clock) -> String {
    let Problem { about, text, health, .. } = problem;
    if is_quorum_lost(problem) {
        return format!(
            "{text}. Nodes that {} cannot reach may still run the services: look there first",
            summary.node
        );
    }
    let resource = summary.resources.iter().find(|it| it.name.as_str() == about && !it.state.is_up());
    if let Some(resource) = resource.filter(|it| *health == Health::Critical && last_failure(it, summary).is_some()) {
        return format!("{about} is {}{}", resource.state, explain_resource(resource, summary, clock));
    }
    let is_off = summary.nodes.iter().any(|node| node.name.as_str() == about && node.state == NodeCondition::Offline);
    match known.fenced_at(about).filter(|_| is_off) {
        Some(wall_ms) => format!("{text}: it was fenced at {}", clock.moment(wall_ms)),
        None => text.clone(),
    }
}

fn last_failure<'s>(resource: &ResourceSummary, summary: &'s Summary) -> Option<&'s FailureSummary> {
    summary.failures.iter().rfind(|failure| failure.resource.base_name() == resource.name.as_str())
}

/// Returns the rest of a sentence about a resource that is down: the words of its agent, and what happens next.
fn explain_resource(resource: &ResourceSummary, summary: &Summary, clock: &Clock) -> String {
    let failure = last_failure(resource, summary).filter(|_| resource.state != ResourceCondition::Blocked);
    let failure = failure.map(|it| format!("on {} at {}, {}", it.node, clock.moment(it.wall_ms), it.last));
    let reasons: Vec<String> = failure.into_iter().chain(resource.note.clone()).collect();
    if reasons.is_empty() { String::new() } else { format!(": {}", reasons.join("; ")) }
}

fn override_row(set: &OverrideSummary) -> Row {
    let subject = Subject::Override { undo: set.undo.clone() };
    Row { subject, section: "Set by operators", columns: vec![(set.what.clone(), 0)], style: Style::Warn }
}

fn node_rows(summary: &Summary) -> Vec<Row> {
    let width = max_width(summary.nodes.iter().map(|node| node.name.as_str()), 8, MAX_NAME_WIDTH);
    let row = |node: &NodeSummary| {
        let count = summary.resources.iter().filter(|resource| resource.nodes.contains(&node.name)).count();
        let runs = if count == 0 { String::new() } else { format_count(count, "resource") };
        let dc = if summary.dc.as_ref() == Some(&node.name) { "DC" } else { "" };
        let note = node.note.clone().unwrap_or_default();
        Row {
            subject: Subject::Node(node.name.clone()),
            section: NODES,
            columns: vec![
                (node.name.to_string(), width),
                (node.state.to_string(), 11),
                (runs, 13),
                (dc.to_owned(), 2),
                (note, 0),
            ],
            style: node_style(node.state),
        }
    };
    summary.nodes.iter().map(row).collect()
}

/// Returns a row for each primitive, and one above the members of each group and clone.
fn resource_rows(summary: &Summary, clock: &Clock) -> Vec<Row> {
    // Unlike a duration, the time stays correct.
    let since = |resource: &ResourceSummary| resource.since_ms.map(|since| format!("since {}", clock.moment(since)));
    let unmanaged = |resource: &ResourceSummary| (!resource.managed).then(|| "unmanaged".to_owned());
    let width = max_width(summary.resources.iter().map(|resource| resource.name.as_str()), 8, MAX_NAME_WIDTH);
    let mut rows: Vec<Row> = Vec::new();
    let mut around = None;
    for resource in group_members(&summary.resources) {
        let outer = resource.clone.as_ref().or(resource.group.as_ref());
        if let Some(outer) = outer.filter(|_| outer != around) {
            let kind = if resource.clone.is_some() { "clone" } else { "group" };
            rows.push(Row {
                subject: Subject::Resource(outer.clone()),
                section: RESOURCES,
                columns: vec![(format!("{outer} ({kind})"), 0)],
                style: Style::Dim,
            });
        }
        around = outer;
        let indent = if outer.is_some() { "  " } else { "" };
        rows.push(Row {
            subject: Subject::Resource(resource.name.clone()),
            section: RESOURCES,
            columns: vec![
                (format!("{indent}{}", resource.name), width + 2),
                (state_label(resource), 9),
                (format_place(resource), 12),
                (
                    resource
                        .note
                        .clone()
                        .or_else(|| unmanaged(resource))
                        .or_else(|| since(resource))
                        .unwrap_or_default(),
                    0,
                ),
            ],
            style: resource_style(resource),
        });
    }
    rows
}
