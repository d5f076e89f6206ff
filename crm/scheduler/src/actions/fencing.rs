//! Fencing: which nodes are fenced, in which order, and what this means for their resources.
//!
//! Fencing a node stops its resources, so stops and demotions on this node become pseudo-actions after the fencing.
//! Resources that require fencing start when all fencing is complete.

use super::Plan;
use crate::assign::Assignment;
use crate::facts::Facts;
use crate::facts::meta::Requires;
use crate::graph::{ActionKey, Carrier, Graph, RelationPoint, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::Reason;
use config::FencingAction;

/// Adds the fencing of every node that needs it and can be fenced.
pub(crate) fn plan_fencing(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    // If no resource is managed, nothing can be recovered after fencing.
    let any_managed = facts.tops.iter().any(|&top| facts[top].managed);
    for node in facts.all_nodes() {
        let here = &facts[node];
        let decided = plan.assignment.fence.iter().filter(|(on, _)| *on == node).map(|(_, because)| because.clone());
        let decided: Vec<Reason> = decided.collect();
        let unclean = plan.outlook(node).unclean || !decided.is_empty();
        if !any_managed || !unclean || !facts.can_fence(node) {
            continue;
        }
        let fence = plan.graph.ensure(ActionKey::node(Task::Fence, node), Carrier::Fencing, true);
        plan.graph[fence].fencing = fencing_action(facts);
        plan.graph[fence].because.extend(here.fence.iter().cloned().chain(decided));
        if plan.graph[fence].because.is_empty() {
            // Only a node that was never seen is unclean without a recorded reason.
            plan.graph[fence].because.push(Reason::Unseen(here.name.clone()));
        }
        plan.fence[node.at()] = Some(fence);
    }
    order_fencing(plan);
}

fn fencing_action(facts: &Facts<'_>) -> FencingAction {
    facts.options.fencing_action
}

/// Orders the fencing of the DC after that of all other nodes.
fn order_fencing(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    let Some(dc) = recorded_dc(facts).and_then(|node| plan.fence[node.at()]) else { return };
    for &other in plan.fence.iter().flatten().filter(|&&other| other != dc) {
        plan.graph.relate_actions(other, dc, Terms::ORDERED);
    }
}

/// Returns the recorded DC, whatever its state is now.
#[must_use]
pub(crate) fn recorded_dc(facts: &Facts<'_>) -> Option<NodeIx> {
    let named = facts.situation.dc.as_deref()?;
    facts.all_nodes().find(|&node| facts[node].id == named || facts[node].name == named)
}

/// Relates fencing to the starts, promotions, stops and demotions of resources.
pub(crate) fn relate(facts: &Facts<'_>, assignment: &Assignment, graph: &mut Graph) {
    let fences: Vec<(NodeIx, ActionIx)> = facts
        .all_nodes()
        .filter_map(|node| graph.find(ActionKey::node(Task::Fence, node)).map(|fence| (node, fence)))
        .collect();
    if fences.is_empty() {
        return;
    }
    for at in (0..graph.actions.len()).map(ActionIx::new) {
        let key = graph[at].key;
        let (Some(resource), Some(node)) = (key.resource, key.node) else { continue };
        match key.task {
            Task::Start | Task::Promote => {
                let needs = graph[at].requires;
                for &(target, fence) in &fences {
                    order_start(facts, graph, (target, fence), at, needs);
                }
            }
            Task::Stop | Task::Demote => {
                if let Some(&(_, fence)) = fences.iter().find(|(target, _)| *target == node)
                    && assignment.managed[resource.at()]
                {
                    imply_stop(facts, graph, fence, at, resource);
                }
            }
            _ => {}
        }
    }
}

/// Orders a start or promotion after the fencing of a node. A resource that requires only quorum waits only if its
/// state on the fenced node is unknown. One that requires nothing never waits.
fn order_start(
    facts: &Facts<'_>,
    graph: &mut Graph,
    (target, fence): (NodeIx, ActionIx),
    start: ActionIx,
    needs: Requires,
) {
    let Some(resource) = graph[start].key.resource else { return };
    match needs {
        Requires::Nothing => {}
        Requires::Quorum => {
            if !is_state_known(facts, resource, target) {
                graph.relate_actions(fence, start, Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE);
            }
        }
        Requires::Fencing | Requires::Unfencing => graph.relate_actions(fence, start, Terms::ORDERED),
    }
}

/// Returns `true` if the state of a resource on a node is recorded, for an anonymous clone by any instance.
fn is_state_known(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
    let here = &facts[resource];
    if here.known_on.contains(&node) {
        return true;
    }
    let anonymous = facts.clone_of(resource).filter(|_| !here.unique);
    anonymous.is_some_and(|top| {
        let siblings = facts.primitives(top);
        siblings.iter().any(|&it| facts[it].base == here.base && facts[it].known_on.contains(&node))
    })
}

/// Turns a stop or demotion on a fenced node into a pseudo-action after the fencing.
fn imply_stop(facts: &Facts<'_>, graph: &mut Graph, fence: ActionIx, action: ActionIx, resource: ResourceIx) {
    graph[action].carrier = Carrier::Nobody;
    graph[action].possible = true;
    if facts[resource].meta.requires < Requires::Fencing {
        return;
    }
    graph.relate_actions(fence, action, Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE);
    if graph[action].key.task != Task::Stop {
        return;
    }
    let top = facts.top_level(resource);
    if top != resource {
        graph.relate(RelationPoint::Action(fence), RelationPoint::Task(top, Task::Stop), Terms::ORDERED);
    } else if let Some(last) = graph.tasks(resource, Task::Stop).last().filter(|&last| last != action) {
        // The resource also runs on another node. It stops there after the stop on this node is confirmed.
        graph.relate_actions(fence, last, Terms::ORDERED);
    }
}
