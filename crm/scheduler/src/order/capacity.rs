//! Order for capacity: a resource that needs capacity on a node waits until other resources have left the node.

use super::edge::Edges;
use crate::facts::Facts;
use crate::facts::options::PlacementStrategy;
use crate::graph::{ActionKey, Carrier, Graph, Task, Terms};
use crate::index::{ActionIx, NodeIx};

/// Relates stops that free capacity to starts and migrations that need it.
pub(crate) fn relate_capacity(facts: &Facts<'_>, graph: &mut Graph, edges: &mut Edges) {
    if facts.options.placement_strategy == PlacementStrategy::Default {
        return;
    }
    let terms = Terms::ORDERED | Terms::LOAD;
    for resource in facts.all_resources() {
        if facts[resource].utilization.is_empty() || !facts[resource].is_primitive() {
            continue;
        }
        for action in graph.actions_of(resource).to_vec() {
            let key = graph[action].key;
            let (room, frees) = match key.task {
                Task::Stop => (key.node, true),
                Task::Start => (key.node, false),
                Task::MigrateTo => (graph[action].other_node, false),
                _ => (None, false),
            };
            let Some(node) = room else { continue };
            let load = capacity_mark(facts, graph, node);
            if frees { edges.add(action, load, terms) } else { edges.add(load, action, terms) }
        }
    }
}

/// Returns the pseudo-action that marks when a node's capacity is free again.
fn capacity_mark(facts: &Facts<'_>, graph: &mut Graph, node: NodeIx) -> ActionIx {
    let load = graph.ensure(ActionKey::node(Task::LoadStopped, node), Carrier::Nobody, true);
    if graph[load].label.is_none() {
        graph[load].label = Some(format!("load_stopped_{}", facts[node].name));
    }
    load
}
