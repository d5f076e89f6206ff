//! Relations between the actions of one resource.

use super::Plan;
use crate::graph::{RelationPoint, Task, Terms};
use crate::index::ResourceIx;
use crate::role::Role;

/// Relates the actions of a primitive to each other.
pub(crate) fn relate(plan: &mut Plan<'_, '_>, resource: ResourceIx) {
    let facts = plan.facts;
    let graph = &mut plan.graph;
    let of = |task| RelationPoint::Task(resource, task);
    graph.relate(of(Task::Stop), of(Task::Start), Terms::redo());
    if facts[resource].is_promotable() || facts[resource].role == Role::Promoted {
        graph.relate(
            of(Task::Demote),
            of(Task::Stop),
            Terms::ORDERED | Terms::PROMOTED_NEEDS_FIRST | Terms::THEN_WANTS_DONE,
        );
        graph.relate(of(Task::Demote), of(Task::Promote), Terms::redo().without(Terms::REDO));
        graph.relate(of(Task::Start), of(Task::Promote), Terms::mandatory());
    }
}
