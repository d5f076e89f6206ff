//! Order for live migrations. Actions that must precede a start also precede the migration. A migration that has to be
//! given up becomes a stop and a start.

use super::cycle;
use super::edge::{Edge, Edges};
use super::firmness::Firmness;
use crate::facts::Facts;
use crate::graph::{Action, ActionKey, Carrier, Graph, Task, Terms};
use crate::index::{ActionIx, ResourceIx};
use crate::schedule::is_in_transition;
use std::collections::BTreeSet;

/// Replaces migrations that were given up, or whose target cannot start the resource, with a stop and a start.
pub(crate) fn replace_given_up(graph: &mut Graph) {
    let starts: Vec<ActionIx> = (0..graph.actions.len())
        .map(ActionIx::new)
        .filter(|&at| graph[at].key.task == Task::Start && graph[at].migratable)
        .collect();
    for start in starts {
        let Some(resource) = graph[start].key.resource else { continue };
        let parts: Vec<ActionIx> =
            graph.actions_of(resource).iter().copied().filter(|&at| graph[at].migratable).collect();
        if graph[start].possible && parts.iter().all(|&at| graph[at].possible && !graph[at].rigid) {
            continue;
        }
        for part in parts {
            graph[part].rigid = true;
            if matches!(graph[part].key.task, Task::MigrateTo | Task::MigrateFrom) {
                graph[part].needed = false;
            }
        }
        graph[start].carrier = Carrier::Agent;
        graph[start].preserved = false;
    }
}

/// Gives up live migrations that would wait for themselves because of mandatory orders: a resource that they depend on
/// restarts in between, so the migrating resource must stop too. Returns `true` if there are any.
pub(crate) fn give_up_cyclic(graph: &mut Graph, edges: &[Edge], firmness: impl Fn(&Graph, &Edge) -> Firmness) -> bool {
    let step = |action: &Action| matches!(action.key.task, Task::MigrateTo | Task::MigrateFrom) && is_migrating(action);
    if !graph.actions.iter().any(step) {
        return false;
    }
    let Some(caught) = cycle::actions_in_cycles(graph, edges, |edge| firmness(graph, edge), Firmness::Need) else {
        return false;
    };
    let caught = graph.actions.iter().zip(caught).filter(|(action, caught)| *caught && step(action));
    let resources: BTreeSet<ResourceIx> = caught.filter_map(|(action, _)| action.key.resource).collect();
    for &resource in &resources {
        for part in graph.actions_of(resource).to_vec() {
            graph[part].rigid |= graph[part].migratable;
        }
    }
    !resources.is_empty()
}

/// Returns `true` if an action is part of a live migration that takes place.
fn is_migrating(action: &Action) -> bool {
    action.migratable && !action.rigid && is_in_transition(action)
}

/// Returns the first step of a resource's migration.
fn first_step(graph: &Graph, resource: ResourceIx) -> Option<ActionIx> {
    let step = |task| {
        graph.actions_of(resource).iter().copied().find(|&at| graph[at].key.task == task && is_migrating(&graph[at]))
    };
    step(Task::MigrateTo).or_else(|| step(Task::MigrateFrom))
}

/// Returns the step after which a migrating resource counts as started.
fn arrival_step(graph: &Graph, resource: ResourceIx) -> Option<ActionIx> {
    graph
        .actions_of(resource)
        .iter()
        .copied()
        .find(|&at| graph[at].key.task == Task::MigrateFrom && is_migrating(&graph[at]))
}

/// Makes the migration of a resource wait for actions that are ordered before its start on the target or its stop.
pub(crate) fn relate_migrations(facts: &Facts<'_>, graph: &Graph, edges: &mut Edges) {
    let mut more: Vec<Edge> = Vec::new();
    for edge in &edges.list {
        let (first, then) = (&graph[edge.first], &graph[edge.then]);
        let Some(other) = then.key.resource else { continue };
        let waits = match first.key.task {
            Task::Fence => !edge.terms.contains(Terms::THEN_WANTS_POSSIBLE),
            // Nothing moves to a node before it is unfenced.
            Task::Unfence => true,
            // A deletion after the migration would delete its result.
            Task::Forget => first.key.resource == then.key.resource && first.key.node == then.key.node,
            _ => false,
        };
        if waits && then.key.task == Task::Start && is_migrating(then) {
            let begin = first_step(graph, other);
            more.extend(begin.map(|begin| Edge { first: edge.first, then: begin, terms: Terms::ORDERED }));
        }
        let Some(one) = first.key.resource else { continue };
        // Migrating parts of a group or clone may lose this order. The others must not lose it with them.
        if first.key.task == Task::Stopped && edge.terms.intersects(Terms::UNLESS_MIGRATING | Terms::NOT_TOGETHER) {
            let stops = || facts.primitives(one).into_iter().flat_map(|part| graph.tasks(part, Task::Stop));
            if stops().any(|stop| is_migrating(&graph[stop])) {
                more.extend(stops().map(|first| Edge { first, ..*edge }));
            }
        }
        if edge.terms.contains(Terms::ORDERED) && then.key == ActionKey::whole(other, Task::Start) {
            more.extend(members_wait(facts, graph, (edge.first, one), other));
        }
        if one == other
            || !edge.terms.contains(Terms::ORDERED)
            || !is_migrating(then)
            || edge.terms.contains(Terms::LOAD)
        {
            continue;
        }
        let before = match (first.key.task, then.key.task) {
            (Task::Start, Task::Start) if is_migrating(first) => arrival_step(graph, one),
            (Task::Start | Task::Promote, Task::Start) if first.key.node.is_some() => Some(edge.first),
            (Task::Started | Task::Promoted | Task::Notified, Task::Start) => Some(edge.first),
            (Task::Stop | Task::Demote, Task::Stop) if first.key.node.is_some() && !is_migrating(first) => {
                Some(edge.first)
            }
            (Task::Stopped | Task::Demoted | Task::Notified, Task::Stop) => Some(edge.first),
            (Task::Monitor, Task::Stop | Task::Start) => Some(edge.first),
            _ => None,
        };
        if let (Some(before), Some(begin)) = (before, first_step(graph, other)) {
            more.push(Edge { first: before, then: begin, terms: Terms::ORDERED });
        }
    }
    edges.list.extend(more);
}

/// Makes the migrations inside a clone or group wait for a resource that the clone or group needs, and that does not
/// migrate itself.
fn members_wait(
    facts: &Facts<'_>,
    graph: &Graph,
    (first, needed): (ActionIx, ResourceIx),
    whole: ResourceIx,
) -> Vec<Edge> {
    let migrates = |&member: &ResourceIx| first_step(graph, member).is_some();
    if facts.top_level(needed) == facts.top_level(whole) || facts.primitives(needed).iter().any(migrates) {
        return Vec::new();
    }
    let steps = facts.primitives(whole).into_iter().filter_map(|member| first_step(graph, member));
    steps.map(|then| Edge { first, then, terms: Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE }).collect()
}
