//! Unfencing: fence devices grant a node access (its key, its port) before it runs resources that require this.

use super::Plan;
use crate::facts::Facts;
use crate::facts::meta::Requires;
use crate::graph::{ActionKey, Carrier, Graph, Task, Terms};
use crate::index::ActionIx;
use crate::reason::Reason;

/// Adds the unfencing of every online node that is not shutting down. It is needed if the node was never unfenced;
/// [`repeat_unfencing`] adds further cases.
pub(crate) fn plan_unfencing(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    if !facts.options.fencing_enabled || !facts.unfencing {
        return;
    }
    for node in facts.all_nodes() {
        let here = &facts[node];
        let outlook = plan.outlook(node);
        let there = outlook.online && !outlook.unclean && !here.pending && !here.shutdown;
        if !there || plan.fence[node.at()].is_some() {
            continue;
        }
        let unfence = plan.graph.ensure(ActionKey::node(Task::Unfence, node), Carrier::Fencing, here.unfenced_at == 0);
        plan.graph[unfence].because.push(Reason::NotLetIn(here.name.clone()));
        plan.unfence[node.at()] = Some(unfence);
    }
}

/// Repeats the unfencing of nodes on which a fence device runs whose definition changed.
pub(crate) fn repeat_unfencing(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    for resource in facts.all_resources().filter(|&resource| facts[resource].unfences) {
        let restarted = plan.restart.contains(&resource).then_some(&facts[resource].on);
        let redefined = facts[resource].forget.iter().map(|(node, _)| node);
        for node in restarted.into_iter().flatten().chain(redefined) {
            if let Some(unfence) = plan.unfence[node.at()] {
                plan.graph.mark_needed(unfence, Reason::DeviceChanged(facts[resource].id.clone()));
            }
        }
    }
}

/// Relates the unfencing of a node to the starts, probes and stops of resources that require it, and of the devices.
pub(crate) fn relate(facts: &Facts<'_>, graph: &mut Graph) {
    for at in (0..graph.actions.len()).map(ActionIx::new) {
        let key = graph[at].key;
        let (Some(resource), Some(node)) = (key.resource, key.node) else { continue };
        let here = &facts[resource];
        if !(here.meta.requires == Requires::Unfencing || here.unfences) {
            continue;
        }
        let Some(unfence) = graph.find(ActionKey::node(Task::Unfence, node)) else { continue };
        match key.task {
            Task::Start => graph.relate_actions(unfence, at, Terms::mandatory()),
            Task::Monitor if key.interval_ms == 0 => graph.relate_actions(unfence, at, Terms::ORDERED),
            Task::Stop if here.meta.requires == Requires::Unfencing => {
                graph.relate_actions(at, unfence, Terms::ORDERED)
            }
            _ => {}
        }
    }
}
