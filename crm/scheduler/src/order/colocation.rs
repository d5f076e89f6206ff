//! Order that follows from colocations. If two resources must not run together, one leaves the node before the other
//! starts there. If they must run together, the dependent does not start when the primary cannot.

use super::edge::Edges;
use super::pseudo_action::Wholes;
use crate::assign::Assignment;
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::graph::{Graph, Relation, RelationPoint, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::role::Role;
use std::collections::BTreeMap;

/// Adds the edges of mandatory colocations and anti-colocations.
pub(crate) fn relate_colocations(
    facts: &Facts<'_>,
    constraints: &Constraints,
    graph: &mut Graph,
    wholes: &Wholes,
    edges: &mut Edges,
) {
    for colocation in &constraints.colocations {
        let (dependent, primary) = (colocation.dependent, colocation.primary);
        let (dependent_role, primary_role) = (colocation.dependent_role, colocation.primary_role);
        if colocation.score.is_never() && !colocation.implied {
            // Groups and clones as a whole have no single node.
            let single = facts[dependent].is_primitive() && facts[primary].is_primitive();
            let terms = if single { Terms::ORDERED | Terms::SAME_NODE } else { Terms::ORDERED };
            let ends = [(dependent, dependent_role), (primary, primary_role)];
            for ((leaves, old), (comes, new)) in [(ends[0], ends[1]), (ends[1], ends[0])] {
                for (first, then) in role_change_pairs(old, new) {
                    edges.connect(graph, wholes, (leaves, first), (comes, then), terms);
                }
            }
        } else if colocation.implied && !facts[dependent].managed && !facts[dependent].on.is_empty() {
            // An unmanaged member stays where it runs, even if an earlier one cannot start.
        } else if colocation.score.is_mandatory() && !facts[primary].is_clone() {
            let (come, primary_come) = (task_entering_role(dependent_role), task_entering_role(primary_role));
            if facts[primary].is_group() {
                require_group_member(facts, graph, wholes, (primary, primary_come), (dependent, come), edges);
            } else {
                edges.connect(graph, wholes, (primary, primary_come), (dependent, come), Terms::THEN_WANTS_POSSIBLE);
            }
        } else if colocation.score.is_mandatory() && facts[primary].is_clone() {
            let (come, primary_come) = (task_entering_role(dependent_role), task_entering_role(primary_role));
            let attribute = colocation.node_attribute.as_deref();
            require_clone_instance(facts, graph, attribute, (primary, primary_come), (dependent, come), edges);
        }
    }
}

/// Blocks the start of an instance that must not stay unpromoted on its node, if its promotion is blocked.
pub(crate) fn require_promotions(facts: &Facts<'_>, assignment: &Assignment, graph: &Graph, edges: &mut Edges) {
    for part in assignment.promoted_only.iter().flat_map(|&instance| facts.primitives(instance)) {
        for promote in graph.tasks(part, Task::Promote) {
            let starts = graph.tasks(part, Task::Start).filter(|&start| graph[start].needed);
            starts.for_each(|start| edges.add(promote, start, Terms::THEN_WANTS_POSSIBLE));
        }
    }
}

/// Blocks a dependent of a group if no member can start. One member that runs or can start is enough.
fn require_group_member(
    facts: &Facts<'_>,
    graph: &mut Graph,
    wholes: &Wholes,
    (group, group_come): (ResourceIx, Task),
    (dependent, come): (ResourceIx, Task),
    edges: &mut Edges,
) {
    let firsts = |&member: &ResourceIx| graph.tasks(member, group_come).collect::<Vec<_>>();
    let members = &facts[group].children;
    let coming: Vec<Vec<ActionIx>> = members.iter().map(firsts).collect();
    // An unmanaged member stays where it runs.
    let stays = members.iter().any(|&member| !facts[member].managed && !facts[member].on.is_empty());
    if stays || coming.iter().any(Vec::is_empty) {
        return;
    }
    let enough = graph.add_hidden();
    graph[enough].enough = 1;
    coming.into_iter().flatten().for_each(|it| edges.add(it, enough, Terms::ENOUGH));
    let then = Relation {
        first: RelationPoint::Action(enough),
        then: RelationPoint::Task(dependent, come),
        terms: Terms::THEN_WANTS_POSSIBLE,
        node: None,
    };
    edges.add_relations(graph, wholes, &[then]);
}

/// Blocks a dependent of a clone on a node where none of the planned instances can start or be promoted.
fn require_clone_instance(
    facts: &Facts<'_>,
    graph: &mut Graph,
    attribute: Option<&str>,
    (primary, primary_come): (ResourceIx, Task),
    (dependent, come): (ResourceIx, Task),
    edges: &mut Edges,
) {
    let value = |node: NodeIx| facts[node].attributes.get(attribute?);
    let is_beside = |one: NodeIx, other: NodeIx| one == other || attribute.is_some() && value(one) == value(other);
    let coming = facts.primitives(dependent).into_iter().flat_map(|it| graph.tasks(it, come).collect::<Vec<_>>());
    let mut marks: BTreeMap<NodeIx, Option<ActionIx>> = BTreeMap::new();
    for then in coming.collect::<Vec<_>>() {
        let Some(node) = graph[then].key.node else { continue };
        let mark = *marks.entry(node).or_insert_with(|| {
            let first = |&instance: &ResourceIx| facts.primitives(instance).first().copied();
            let there: Vec<ActionIx> = facts[primary]
                .children
                .iter()
                .filter_map(first)
                .flat_map(|it| graph.tasks(it, primary_come))
                .filter(|&it| graph[it].key.node.is_some_and(|at| is_beside(at, node)))
                .collect();
            let enough = (!there.is_empty()).then(|| graph.add_hidden())?;
            graph[enough].enough = 1;
            there.into_iter().for_each(|it| edges.add(it, enough, Terms::ENOUGH));
            Some(enough)
        });
        if let Some(mark) = mark {
            edges.add(mark, then, Terms::THEN_WANTS_POSSIBLE);
        }
    }
}

/// Returns the task that brings a resource into a role.
fn task_entering_role(role: Option<Role>) -> Task {
    match role {
        Some(Role::Promoted) => Task::Promote,
        Some(Role::Unpromoted) => Task::Demote,
        _ => Task::Start,
    }
}

/// Returns all pairs of tasks by which one resource leaves a role before another enters its role.
fn role_change_pairs(old: Option<Role>, new: Option<Role>) -> impl Iterator<Item = (Task, Task)> {
    let loses: &[Task] = match old {
        Some(Role::Promoted) => &[Task::Demote],
        Some(Role::Unpromoted) => &[Task::Stop, Task::Promote],
        _ => &[Task::Stop],
    };
    let gains: &[Task] = match new {
        Some(Role::Promoted) => &[Task::Promote],
        Some(Role::Unpromoted) => &[Task::Start, Task::Demote],
        _ => &[Task::Start],
    };
    loses.iter().flat_map(|&first| gains.iter().map(move |&then| (first, then)))
}
