//! Keeps what a resource depends on while that resource cannot be stopped: it may still run.
//!
//! The pseudo-actions of clones are complete when some instances are, so they cannot express this.

use super::edge::Edges;
use crate::constraint::{Colocation, Constraints, Order};
use crate::facts::Facts;
use crate::facts::resource::Resource;
use crate::graph::{ActionKey, Graph, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};

/// Relates the parts of ordered resources directly, if a resource cannot be stopped.
pub(crate) fn relate_stuck(facts: &Facts<'_>, constraints: &Constraints, graph: &Graph, edges: &mut Edges) {
    if !facts.resources.iter().any(|it| it.blocked.is_some() || has_failed_unmanaged(it)) {
        return;
    }
    let down = |order: &&Order| matches!(order.first_task, Task::Stop | Task::Demote);
    for order in constraints.orders.iter().filter(down) {
        if order.mandatory && order.enough.is_none() {
            relate_parts(facts, order, graph, edges);
        }
    }
    relate_anti_colocations(facts, constraints, graph, edges);
}

/// Returns `true` for a failed resource that is not recovered because an operator has made it unmanaged.
pub(super) fn has_failed_unmanaged(resource: &Resource<'_>) -> bool {
    resource.failed && !resource.managed && resource.blocked.is_none()
}

/// Blocks the start of a resource on a node if a resource that must not run with it cannot stop there.
fn relate_anti_colocations(facts: &Facts<'_>, constraints: &Constraints, graph: &Graph, edges: &mut Edges) {
    let is_plain = |it: &&Colocation| it.dependent_role.is_none() && it.primary_role.is_none();
    for it in constraints.colocations.iter().filter(|it| it.score.is_never() && !it.implied).filter(is_plain) {
        for (leaves, comes) in [(it.dependent, it.primary), (it.primary, it.dependent)] {
            if facts.any_part(leaves, &|part| !facts[part].managed) {
                continue;
            }
            let starts = steps(facts, graph, comes, Task::Start);
            for (stop, here) in steps(facts, graph, leaves, Task::Stop) {
                let beside = starts.iter().filter(|&&(start, there)| here == there && graph[start].needed);
                beside.for_each(|&(start, _)| edges.add(stop, start, Terms::THEN_WANTS_DONE));
            }
        }
    }
}

/// Returns the actions of a resource's primitives for a task, with their nodes.
fn steps(facts: &Facts<'_>, graph: &Graph, resource: ResourceIx, task: Task) -> Vec<(ActionIx, NodeIx)> {
    let actions = facts.primitives(resource).into_iter().flat_map(|part| graph.tasks(part, task));
    actions.filter_map(|at| Some((at, graph[at].key.node?))).collect()
}

/// Blocks the second action of an order as long as the first one is impossible for a part that may still run. Instances
/// of clones matter only to resources on their node.
fn relate_parts(facts: &Facts<'_>, order: &Order, graph: &Graph, edges: &mut Edges) {
    let thens = steps(facts, graph, order.then, order.then_task);
    for (first, here) in steps(facts, graph, order.first, order.first_task) {
        let is_member = facts[order.first].is_group() && !facts[order.then].is_clone();
        let part = graph[first].key.resource.map(|it| &facts[it]);
        let blocked = part.is_some_and(|it| it.blocked.is_some() || is_member && has_failed_unmanaged(it));
        let fenced = graph.find(ActionKey::node(Task::Fence, here)).is_some();
        let stuck = blocked && facts[here].online && !fenced;
        let terms = if stuck { Terms::THEN_WANTS_POSSIBLE } else { Terms::THEN_WANTS_DONE };
        for &(then, there) in &thens {
            if here == there || stuck && !facts[order.then].is_clone() {
                edges.add(first, then, terms);
                // If an instance cannot stop for a restart, it is not demoted for it either.
                let promoted = graph[then].key.resource;
                let demote = promoted.and_then(|it| graph.find(ActionKey::on_node(it, Task::Demote, there)));
                if let Some(demote) = demote.filter(|demote| !graph[*demote].needed) {
                    edges.add(first, demote, terms);
                }
            }
        }
    }
}
