//! Histories to delete: of removed resources, after a change of the agent, and at the end of a shutdown lock.

use super::Plan;
use crate::graph::{Carrier, RelationPoint, Task, Terms};
use crate::index::ResourceIx;
use crate::reason::Reason;

/// Adds the actions that delete histories.
pub fn plan(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    // What restarts later keeps its history until then.
    let now = |resource: &ResourceIx| facts[*resource].is_primitive() && !plan.graph.delayed.contains(resource);
    for resource in facts.all_resources().filter(now).collect::<Vec<_>>() {
        for (node, because) in &facts[resource].forget {
            let node = *node;
            // The node of an ended lock may be offline, so the cluster deletes its own copy of the history.
            let by_cluster = matches!(because, Reason::LockExpired | Reason::LockVoid);
            // Without its history, the cluster would not stop an unmanaged resource when it is managed again.
            let left_alone = !plan.is_managed(resource) && !facts[resource].on.is_empty();
            let usable = facts[node].online && !facts[node].unclean && !left_alone;
            if !usable && !by_cluster {
                continue;
            }
            let forget = plan.add_action(resource, Task::Forget, node, true);
            plan.graph[forget].because.push(because.clone());
            if by_cluster {
                plan.graph[forget].carrier = Carrier::Cluster;
                plan.graph[forget].possible = true;
            } else {
                plan.graph.relate(
                    RelationPoint::Task(resource, Task::Stop),
                    RelationPoint::Action(forget),
                    Terms::ORDERED,
                );
                plan.graph.relate(
                    RelationPoint::Action(forget),
                    RelationPoint::Task(resource, Task::Start),
                    Terms::ORDERED,
                );
            }
        }
    }
}
