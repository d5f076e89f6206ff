//! Partners of interleaved clones. An instance of such a clone starts after the instance of another clone on its node.
//!
//! An order does not affect placement. If both clones have fewer instances than there are nodes, an instance could
//! therefore wait forever on a node without a partner, although another partner has none to wait for it. In this case
//! the clone is also colocated with the other one. The same applies if other resources must run with the clone: they
//! could be placed with an instance that never starts.

use super::Assignment;
use super::score::NEVER;
use crate::constraint::{Colocation, Constraints, Order, OrderSymmetry};
use crate::facts::Facts;
use crate::graph::Task;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::situation::OrderKind;
use config::Score;
use std::collections::BTreeSet;

/// Returns a colocation that gives more instances a partner than `assignment` does, if one is missing.
pub(super) fn missing_colocation(
    facts: &Facts<'_>,
    constraints: &Constraints,
    assignment: &Assignment,
) -> Option<Colocation> {
    let pairs = constraints.orders.iter().filter(|order| pairs_instances(facts, order));
    let order = pairs.into_iter().find(|order| {
        let known = |it: &Colocation| it.dependent == order.then && it.primary == order.first && it.id == order.id;
        let partners: BTreeSet<NodeIx> = instance_nodes(facts, assignment, order.first, order.first_task).collect();
        let waiting: Vec<NodeIx> = instance_nodes(facts, assignment, order.then, order.then_task).collect();
        // Without a colocation, an instance without a partner, which cannot start, could be chosen for promotion.
        let is_promotable = facts[order.then].is_promotable();
        let has_room = |node: &NodeIx| {
            let here = waiting.iter().filter(|other| *other == node).count();
            i64::try_from(here).is_ok_and(|here| is_promotable || here < facts[order.then].meta.clone_node_max)
        };
        // The score of an instance would not do: a colocation with an interleaved clone leaves it only one node.
        let is_allowed = |node: NodeIx| assignment.score(order.then, node).is_some_and(|score| score > NEVER);
        let follows = |it: &Colocation| it.score.is_mandatory() && facts.top_level(it.primary) == order.then;
        let is_followed =
            || constraints.colocations.iter().any(|it| follows(it) && facts.top_level(it.dependent) != order.then);
        !waiting.iter().all(|node| partners.contains(node))
            && partners.iter().any(|node| is_allowed(*node) && (has_room(node) || is_followed()))
            && !constraints.colocations.iter().any(known)
    })?;
    Some(Colocation {
        id: order.id.clone(),
        score: Score::MANDATORY,
        dependent: order.then,
        dependent_role: None,
        primary: order.first,
        primary_role: (order.first_task == Task::Promote).then_some(Role::Promoted),
        node_attribute: None,
        influence: false,
        implied: true,
    })
}

/// Returns `true` if each instance of the second clone needs one of the first on its node to start.
fn pairs_instances(facts: &Facts<'_>, order: &Order) -> bool {
    let up = matches!(order.first_task, Task::Start | Task::Promote) && order.then_task == Task::Start;
    let clones = facts[order.first].is_clone() && facts[order.then].is_clone() && order.first != order.then;
    let required = order.kind == OrderKind::Mandatory && order.symmetry == OrderSymmetry::Symmetric;
    up && clones && required && order.enough.is_none() && facts[order.then].meta.interleave
}

/// Returns the nodes to which instances of a clone are assigned, or on which they will be promoted.
fn instance_nodes(
    facts: &Facts<'_>,
    assignment: &Assignment,
    clone: ResourceIx,
    task: Task,
) -> impl Iterator<Item = NodeIx> {
    let counts = move |it: &ResourceIx| task != Task::Promote || assignment.role(*it) == Role::Promoted;
    facts.primitives(clone).into_iter().filter(counts).filter_map(|it| assignment.node(it))
}
