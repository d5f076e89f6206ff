//! Histories to delete: of removed resources, and after a change of the agent.

use super::Plan;
use crate::graph::{ActionKey, RelationPoint, Task, Terms};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;

/// Adds the actions that delete histories.
pub(crate) fn plan(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    for resource in facts.all_resources().filter(|&resource| facts[resource].is_primitive()) {
        for (node, because) in &facts[resource].forget {
            let node = *node;
            if !can_forget(plan, resource, node) {
                continue;
            }
            let forget = plan.add_action(resource, Task::Forget, node, true);
            plan.graph[forget].because.push(because.clone());
            let probe = plan.graph.find(ActionKey::on_node(resource, Task::Monitor, node));
            if let Some(probe) = probe.filter(|_| is_probed_again(plan, resource, node)) {
                if let Some(stop) = plan.graph.find(ActionKey::on_node(resource, Task::Stop, node)) {
                    plan.graph.relate_actions(stop, forget, Terms::ORDERED | Terms::THEN_WANTS_DONE);
                }
                plan.graph.relate_actions(forget, probe, Terms::ORDERED | Terms::THEN_WANTS_DONE);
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

/// Returns `true` if a node can delete a history now. A resource that restarts later keeps its history until then.
/// Without its history, the cluster would not stop an unmanaged resource when it is managed again.
fn can_forget(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> bool {
    let facts = plan.facts;
    let is_unmanaged = !plan.is_managed(resource) && !facts[resource].on.is_empty();
    facts[node].online && !facts[node].unclean && !is_unmanaged && !plan.graph.delayed.contains(&resource)
}

/// Returns `true` if a node knows a resource only with an earlier agent, and does not start it. The service of the
/// new agent may run there, so a probe must follow the deletion of the history.
pub(super) fn is_probed_again(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> bool {
    let it = &plan.facts[resource];
    let starts = plan.assignment.node(resource) == Some(node);
    it.forget.contains(&(node, Reason::AgentChanged)) && !starts && can_forget(plan, resource, node)
}
