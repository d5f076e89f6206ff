//! Orders the actions of a transition and determines which of them are possible.
//!
//! ```text
//! add pseudo-actions for groups and clones -> turn relations into edges between actions
//!   -> propagate need and impossibility along the edges -> add notifications -> remove cycles
//! ```

pub(crate) mod capacity;
pub(crate) mod clone;
pub(crate) mod colocation;
pub(crate) mod constraint;
pub(crate) mod cycle;
pub(crate) mod cycle_search;
pub(crate) mod edge;
pub(crate) mod firmness;
pub(crate) mod group;
pub(crate) mod migration;
pub(crate) mod notify;
pub(crate) mod propagate;
pub(crate) mod pseudo_action;
pub(crate) mod renamed;
pub(crate) mod stuck;

use crate::actions::probe;
use crate::assign::Assignment;
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::graph::{Action, ActionKey, Graph, Task, Terms};
use constraint::EdgeBuilder;
use edge::Edges;
use pseudo_action::{Verb, Wholes};

/// Action graph with all decisions made, and the edges of its transition.
#[derive(Debug, Default)]
pub struct OrderedGraph {
    /// Actions, including those that are not needed or not possible.
    pub graph: Graph,
    /// Edges between the actions.
    pub edges: Edges,
}

/// Adds the relations that result from constraints, clones and groups, and propagates need and impossibility
/// along them until nothing changes.
#[must_use]
pub(crate) fn order_actions(
    facts: &Facts<'_>,
    constraints: &Constraints,
    assignment: &Assignment,
    mut graph: Graph,
) -> OrderedGraph {
    let mut edges = Edges::default();
    let wholes = Wholes::create(facts, &mut graph);
    let relating = &mut EdgeBuilder { facts, assignment, wholes: &wholes, graph: &mut graph, edges: &mut edges };
    constraint::relate_constraints(constraints, relating);
    stuck::relate_stuck(facts, constraints, relating.graph, relating.edges);
    wholes.relate_parts(facts, relating.graph, relating.edges);
    group::relate_groups(relating);
    clone::relate_clones(facts, &graph, &wholes, &mut edges);
    colocation::relate_colocations(facts, constraints, &mut graph, &wholes, &mut edges);
    colocation::require_promotions(facts, assignment, &graph, &mut edges);
    capacity::relate_capacity(facts, &mut graph, &mut edges);
    crate::actions::add_final_relations(facts, assignment, &mut graph);
    let starts = probe::planned_starts(facts, &graph);
    let relations = std::mem::take(&mut graph.relations);
    let mut relating = EdgeBuilder { facts, assignment, wholes: &wholes, graph: &mut graph, edges: &mut edges };
    relating.add_impossible_actions(&relations);
    edges.add_relations(&graph, &wholes, &relations);
    let pinned = group::pinned_members(facts, assignment);
    let is_pinned = |key: ActionKey| {
        key.resource
            .is_some_and(|it| key.task == Task::Start && pinned.contains(&it) || assignment.kept_running.contains(&it))
    };
    let is_fixed = |action: &Action| is_unmanaged(assignment, action) || is_pinned(action.key);
    if !edges.if_possible.is_empty() {
        propagate::propagate(&mut graph, &edges.list, is_fixed);
        edges.list.extend(edges.if_possible.drain(..).filter(|edge| graph[edge.first].possible));
    }
    let before = edges.list.len();
    loop {
        propagate::propagate(&mut graph, &edges.list, is_fixed);
        drop_superfluous(&mut graph, &edges);
        clone::relate_large_clones(facts, &graph, &wholes, &mut edges);
        migration::replace_given_up(&mut graph);
        migration::relate_migrations(facts, &graph, &mut edges);
        let mut relating = EdgeBuilder { facts, assignment, wholes: &wholes, graph: &mut graph, edges: &mut edges };
        probe::relate(&mut relating, constraints, &starts);
        // A migration that was replaced by a stop and a start is not tried again, so the loop ends.
        if !migration::give_up_cyclic(&mut graph, &edges.list, |graph, edge| firmness::firmness(facts, graph, edge)) {
            break;
        }
        edges.list.truncate(before);
    }
    notify::add_notifications(facts, assignment, &mut graph, &wholes, &mut edges);
    renamed::relate_renamed(facts, &graph, &mut edges);
    wholes.await_parts(facts, &graph, &mut edges);
    wholes.delay_repeated_starts(facts, &graph, &mut edges);
    cycle::remove_cycles(&graph, &mut edges, |edge| firmness::firmness(facts, &graph, edge));
    OrderedGraph { graph, edges }
}

/// Returns `true` if propagation must not make an action needed because its resource is unmanaged.
fn is_unmanaged(assignment: &Assignment, action: &Action) -> bool {
    let changes = !matches!(
        action.key.task,
        Task::Monitor | Task::Cancel | Task::Notify | Task::Notified | Task::Forget | Task::ClearFailures
    );
    action.key.resource.is_some_and(|resource| changes && !assignment.managed[resource.at()])
}

/// Drops actions that other actions make superfluous.
fn drop_superfluous(graph: &mut Graph, edges: &Edges) {
    for edge in edges.list.iter().filter(|edge| edge.terms.contains(Terms::THEN_CANCELS_FIRST)) {
        if graph[edge.then].needed && graph[edge.then].possible {
            graph[edge.first].needed = false;
        }
    }
}
