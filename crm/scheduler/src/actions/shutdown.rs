//! Clean shutdown of nodes, after all their resources are stopped.

use super::{Plan, fencing};
use crate::assign::Assignment;
use crate::facts::Facts;
use crate::graph::{ActionKey, Carrier, Graph, Task, Terms};
use crate::index::ActionIx;
use crate::reason::Reason;

/// Adds the shutdown of every member that requested it and is not fenced.
pub(crate) fn plan(plan: &mut Plan<'_, '_>) {
    for node in plan.facts.all_nodes() {
        let here = &plan.facts[node];
        if here.shutdown && here.online && plan.fence[node.at()].is_none() {
            let shutdown = plan.graph.ensure(ActionKey::node(Task::Shutdown, node), Carrier::Cluster, true);
            plan.graph[shutdown].because.push(Reason::Leaving(here.name.clone()));
        }
    }
    order_dc_last(plan);
}

/// Orders the shutdown of the DC after the shutdown or fencing of all other nodes.
fn order_dc_last(plan: &mut Plan<'_, '_>) {
    let Some(dc) = fencing::recorded_dc(plan.facts) else { return };
    let Some(last) = plan.graph.find(ActionKey::node(Task::Shutdown, dc)) else { return };
    let others: Vec<ActionIx> = (0..plan.graph.actions.len())
        .map(ActionIx::new)
        .filter(|&at| at != last && matches!(plan.graph[at].key.task, Task::Shutdown | Task::Fence))
        .collect();
    for other in others {
        plan.graph.relate_actions(other, last, Terms::ORDERED);
    }
}

/// Orders the shutdown of a node after all stops on it. If a stop is impossible (the resource is blocked, or frozen by
/// a lost ticket), so is the shutdown. Unmanaged resources may keep running.
pub(crate) fn relate(facts: &Facts<'_>, assignment: &Assignment, graph: &mut Graph) {
    let stops: Vec<(ActionIx, ActionIx)> = (0..graph.actions.len())
        .map(ActionIx::new)
        .filter(|&at| graph[at].key.task == Task::Stop)
        .filter_map(|at| {
            let node = graph[at].key.node?;
            let resource = graph[at].key.resource?;
            let here = &facts[resource];
            let in_maintenance = here.meta.maintenance || facts.options.maintenance_mode || facts[node].maintenance;
            let stuck = here.blocked.is_some() || assignment.frozen[resource.at()].is_some();
            let touched = !in_maintenance && (assignment.managed[resource.at()] || stuck);
            let shutdown = graph.find(ActionKey::node(Task::Shutdown, node)).filter(|_| touched)?;
            Some((at, shutdown))
        })
        .collect();
    for (stop, shutdown) in stops {
        graph.relate_actions(stop, shutdown, Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE);
    }
}
