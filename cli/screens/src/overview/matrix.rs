//! Matrix of resources and nodes: what runs where, and what is planned.

use super::{Label, Mark};
use crate::render::status::group_members;
use crate::render::time::Clock;
use api::format_count;
use api::health::{down_since, is_down, left_running_on};
use api::join_some;
use api::problem::failures_of;
use api::summary::{
    ClusterActivity, InstanceSummary, NodeCondition, NodeSummary, ResourceCondition, ResourceSummary, Summary,
};
use api::volume::{CopyState, VolumeSummary};
use config::{NodeId, ResourceId};
use std::collections::BTreeMap;

/// Resources as rows, and nodes as columns.
#[derive(Default)]
pub(crate) struct Matrix {
    pub(crate) columns: Vec<Column>,
    /// Primitives, in the order of the cluster file.
    pub(crate) rows: Vec<MatrixRow>,
}

/// Node in the matrix.
pub(crate) struct Column {
    pub(crate) name: NodeId,
    pub(crate) state: Label,
    /// "DC", "remote", or empty.
    pub(crate) tag: &'static str,
}

/// Primitive in the matrix.
pub(crate) struct MatrixRow {
    pub(crate) name: ResourceId,
    pub(crate) group: Option<ResourceId>,
    /// Address, unit or kind of clone; may be empty.
    pub(crate) note: String,
    pub(crate) state: Label,
    /// Instances, planned instances and failures on each node that has any.
    cells: BTreeMap<NodeId, Vec<Label>>,
}

impl Matrix {
    pub(crate) fn new(summary: &Summary, clock: &Clock) -> Matrix {
        Matrix::of(summary, clock, |_| true)
    }

    /// Creates a matrix with only some primitives.
    pub(crate) fn of(summary: &Summary, clock: &Clock, is_shown: impl Fn(&ResourceSummary) -> bool) -> Matrix {
        let column = |node: &NodeSummary| Column {
            name: node.name.clone(),
            state: node_label(node),
            tag: match &summary.dc {
                Some(dc) if *dc == node.name => "DC",
                _ if node.is_remote => "remote",
                _ => "",
            },
        };
        let row = |resource: &ResourceSummary| MatrixRow {
            name: resource.name.clone(),
            group: resource.group.clone(),
            note: describe_kind(resource),
            state: state_label(summary, resource, clock),
            cells: find_cells(summary, resource),
        };
        let shown = group_members(&summary.resources).into_iter().filter(|it| is_shown(it));
        Matrix { columns: summary.nodes.iter().map(column).collect(), rows: shown.map(row).collect() }
    }
}

impl Column {
    pub(crate) fn is_unclean(&self) -> bool {
        self.state.mark == Some(Mark::Unclean)
    }
}

impl MatrixRow {
    /// Returns the name, after that of the group: "web/site".
    pub(crate) fn path(&self) -> String {
        self.group.as_ref().map_or_else(|| self.name.to_string(), |group| format!("{group}/{}", self.name))
    }

    /// Returns the content of the cell for a node.
    pub(crate) fn cell(&self, node: &NodeId) -> &[Label] {
        self.cells.get(node).map_or(&[], Vec::as_slice)
    }

    /// Returns `true` if nothing is wrong, planned or in progress, so that the row may be folded.
    pub(crate) fn is_healthy(&self) -> bool {
        self.cells.values().flatten().chain([&self.state]).all(|it| it.mark <= Some(Mark::Off))
    }

    /// Returns the cells as a list, for a matrix without room for columns: each state, with its nodes as the note.
    pub(crate) fn places(&self) -> Vec<Label> {
        let mut places: BTreeMap<_, Vec<&NodeId>> = BTreeMap::new();
        for (node, label) in self.cells.iter().flat_map(|(node, cell)| cell.iter().map(move |it| (node, it))) {
            let nodes = places.entry((label.mark, &label.text)).or_default();
            nodes.extend((nodes.last() != Some(&node)).then_some(node));
        }
        let label = |((mark, text), nodes)| Label { mark, ..Label::plain(text).with_note(join_some(nodes)) };
        places.into_iter().map(label).collect()
    }
}

/// Returns the state of a node.
pub(crate) fn node_label(node: &NodeSummary) -> Label {
    let mark = match node.state {
        NodeCondition::Online => Mark::Good,
        NodeCondition::VoteOnly => Mark::Plain,
        NodeCondition::Unclean => Mark::Unclean,
        NodeCondition::Offline => Mark::Off,
        NodeCondition::Leaving => Mark::Busy,
        NodeCondition::Standby | NodeCondition::Maintenance | NodeCondition::NotSeen | NodeCondition::Unknown => {
            Mark::Warn
        }
    };
    Label::new(mark, node.state)
}

/// Describes the state of a node as a sentence without its full stop.
pub(crate) fn describe_node(node: &NodeSummary) -> String {
    match node.state {
        NodeCondition::Standby => format!("{} is in standby", node.name),
        NodeCondition::Maintenance => format!("{} is in maintenance mode", node.name),
        NodeCondition::VoteOnly => format!("{} only votes", node.name),
        state => format!("{} is {state}", node.name),
    }
}

fn describe_kind(resource: &ResourceSummary) -> String {
    let is_numbered = resource.instances.iter().any(|it| it.number.is_some());
    let clone = resource.clone.as_ref().map(|name| match resource.wanted.instances {
        count @ 1.. if is_numbered => format!("{} in {name}", format_count(count, "replica")),
        _ => format!("clone {name}"),
    });
    let with = resource.with.first().map(|_| format!("with {}", join_some(&resource.with)));
    api::join_names(
        [
            resource.address.clone(),
            resource.unit.clone(),
            resource.volume.as_ref().map(|it| it.mount.clone()),
            clone,
            with,
        ]
        .into_iter()
        .flatten(),
    )
}

fn condition_mark(state: ResourceCondition) -> Mark {
    match state {
        ResourceCondition::Started => Mark::Good,
        ResourceCondition::Stopped => Mark::Off,
        ResourceCondition::Starting | ResourceCondition::Stopping | ResourceCondition::Unknown => Mark::Busy,
        ResourceCondition::Degraded => Mark::Warn,
        ResourceCondition::Failed | ResourceCondition::Blocked => Mark::Bad,
    }
}

/// Returns the state of a primitive on all nodes together, with its duration as the note.
pub fn state_label(summary: &Summary, resource: &ResourceSummary, clock: &Clock) -> Label {
    let (state, running, wanted) = (resource.state, resource.running().instances, resource.wanted.instances);
    // An instance that has failed or is blocked on a member was not stopped, so the service may still work.
    let may_run = resource.instances.iter().any(|it| condition_mark(it.state) == Mark::Bad && !is_lost(summary, it));
    let has_lost = resource.instances.iter().any(|it| is_lost(summary, it));
    let over = if resource.outage.as_ref().is_some_and(|it| it.began_earlier) { "over " } else { "" };
    match down_since(resource).map(|it| format!("{over}{}", api::format_long_span(clock.since(it)))) {
        _ if !summary.quorum.quorate && !resource.is_serving() && (wanted > 0 || has_lost) => {
            Label::new(Mark::Unclean, "unknown")
        }
        _ if is_down(resource) && left_running_on(summary, resource).is_some() => Label::new(Mark::Bad, "may be down"),
        Some(span) if may_run && condition_mark(state) == Mark::Bad => Label::new(Mark::Bad, state).with_note(span),
        Some(span) if is_down(resource) => Label::new(Mark::Bad, "down").with_note(span),
        _ if is_down(resource) && condition_mark(state) == Mark::Bad => Label::new(Mark::Bad, state),
        _ if is_down(resource) => Label::new(Mark::Bad, "down"),
        _ if resource.is_waiting => Label::new(condition_mark(ResourceCondition::Starting), "waiting"),
        _ if resource.clone.is_none() && running > 1 => Label::new(Mark::Bad, "runs twice"),
        _ if (1..wanted).contains(&running) => {
            Label::new(Mark::Warn, format!("{running} of {wanted}")).with_note("started")
        }
        _ if !resource.managed => Label::new(Mark::Warn, "unmanaged").with_note(state),
        _ if api::health::has_unconfirmed_stop(resource) => Label::new(Mark::Warn, state),
        _ if resource.disabled && resource.instances.is_empty() => Label::new(Mark::Off, "disabled"),
        _ if resource.intended && resource.instances.is_empty() => Label::new(Mark::Off, "stopped"),
        _ => Label::new(condition_mark(state), state)
            .with_note(resource.since_ms.map_or_else(String::new, |it| clock.age(it))),
    }
}

fn is_lost(summary: &Summary, instance: &InstanceSummary) -> bool {
    summary.nodes.iter().any(|it| it.name == instance.node && !it.state.is_member())
}

fn find_cells(summary: &Summary, resource: &ResourceSummary) -> BTreeMap<NodeId, Vec<Label>> {
    let is_busy = summary.quorum.quorate && summary.activity != ClusterActivity::Idle;
    let mut planned = Vec::from_iter(resource.planned.iter().filter(|_| is_busy && resource.managed));
    let mut cells: BTreeMap<NodeId, Vec<Label>> = BTreeMap::new();
    for instance in &resource.instances {
        let target = planned.iter().position(|it| it.node == instance.node).map(|at| planned.swap_remove(at));
        let label = match target {
            _ if is_lost(summary, instance) => {
                Label::new(Mark::Unclean, if instance.promoted { "was promoted" } else { "ran here" })
            }
            Some(it) if it.promoted && !instance.promoted && instance.state.is_up() => {
                Label::new(Mark::Planned, "will be promoted")
            }
            _ => instance_label(resource, instance),
        };
        let text = match instance.number {
            Some(number) if label.mark == Some(Mark::Good) => format!("{}:{number}", resource.name),
            Some(number) => format!("{}:{number} {}", resource.name, label.text),
            None => label.text,
        };
        cells.entry(instance.node.clone()).or_default().push(Label { text, ..label });
    }
    for place in planned {
        cells.entry(place.node.clone()).or_default().push(Label::new(Mark::Planned, "will start"));
    }
    for failure in failures_of(summary, resource).filter(|it| !it.is_over) {
        cells.entry(failure.node.clone()).or_insert_with(|| vec![Label::new(Mark::Bad, "failed")]);
    }
    cells
}

fn copy_label(volume: &VolumeSummary, node: &NodeId) -> Label {
    match volume.copies.get(node).copied().flatten().unwrap_or_default() {
        state @ CopyState::Mounted => Label::new(Mark::Promoted, state).with_note(volume.describe_state()),
        state @ (CopyState::Complete | CopyState::Spare) => Label::new(Mark::Plain, state),
        state => Label::new(Mark::Warn, state),
    }
}

fn instance_label(resource: &ResourceSummary, instance: &InstanceSummary) -> Label {
    let label = match instance.state {
        _ if instance.unmonitored => Label::new(Mark::Warn, "not monitored"),
        ResourceCondition::Started if let Some(volume) = &resource.volume => return copy_label(volume, &instance.node),
        ResourceCondition::Started if instance.promoted => Label::new(Mark::Promoted, "promoted"),
        ResourceCondition::Started if resource.wanted.promoted > 0 => Label::new(Mark::Plain, "unpromoted"),
        state => Label::new(condition_mark(state), state),
    };
    let tag = instance.image.as_deref().and_then(|it| it.rsplit('/').next()?.split_once(':')).map(|(_, tag)| tag);
    // A digest is too long for a cell.
    let tag = tag.map(|it| format!("tag {it:.12}"));
    // The role already says "primary" or "standby".
    let replication = instance.replication.as_ref().map(ToString::to_string).and_then(|text| {
        let rest = text.trim_start_matches("primary").trim_start_matches("standby").trim_start_matches(", ");
        (!rest.is_empty()).then(|| rest.to_owned())
    });
    label.with_note(api::join_names(
        [replication, tag, instance.outdated.then(|| "old".to_owned())].into_iter().flatten(),
    ))
}
