//! Previews while a fencing is pending. Stops do not wait for it, but starts do. So if the device fails or hangs, a
//! move or restart ends a healthy service for an unknown time.

use super::interruption::action_dependencies;
use crate::schedule::{ActionKind, Graph, performed};
use api::control::{Outage, OutageKind, Preview};
use cib::Cib;
use config::{NodeId, OperationName, ResourceId};
use std::collections::BTreeSet;

/// Corrects the preview of a graph, which assumes that each fencing succeeds at once.
pub(super) fn add_pending_fencings(now: &Cib, after: &Cib, graph: &Graph, preview: &mut Preview) {
    let targets = |cib: &Cib| BTreeSet::from_iter(cib.status.fencing.open.values().map(|it| it.target.clone()));
    let pending = &targets(now) & &targets(after);
    if pending.is_empty() {
        return;
    }
    let waits = find_waiting(graph, &pending);
    let resources = |names: [OperationName; 2], is_waiting: bool| {
        let all = graph
            .actions
            .iter()
            .zip(&waits)
            .filter(|(_, it)| **it == is_waiting)
            .filter_map(|(it, _)| performed(&it.kind));
        BTreeSet::from_iter(all.filter(|it| names.contains(&it.name)).map(|it| it.resource.base_name()))
    };
    let late_starts = resources([OperationName::Start, OperationName::Promote], true);
    let [early_stops, late_stops] = [false, true].map(|it| resources([OperationName::Stop, OperationName::Demote], it));
    let stays_down = |name: &ResourceId| {
        late_starts.contains(name.as_str())
            && (early_stops.contains(name.as_str()) || !late_stops.contains(name.as_str()))
    };
    let because = format!("fencing of {} is pending", api::join_names(&pending));
    let down = preview.interruptions.extract_if(.., |it| stays_down(&it.resource)).map(|it| it.resource);
    let down = down.filter(|it| early_stops.contains(it.as_str()));
    preview.outages.extend(down.map(|resource| Outage {
        resource,
        kind: OutageKind::AwaitsFencing,
        because: because.clone(),
    }));
    preview.restored.retain(|it| !late_starts.contains(it.as_str()));
    if !late_starts.is_empty() {
        preview.pending_fencings = pending;
    }
}

/// Returns for each action whether it fences one of these nodes, or must follow such a fencing.
fn find_waiting(graph: &Graph, nodes: &BTreeSet<NodeId>) -> Vec<bool> {
    let mut waits = vec![false; graph.actions.len()];
    for at in scheduler::steps::sort_actions(&action_dependencies(&graph.actions)) {
        let action = &graph.actions[at];
        waits[at] = matches!(&action.kind, ActionKind::Fence { node, .. } if nodes.contains(node))
            || action.after.iter().any(|id| waits[id.0 as usize]);
    }
    waits
}
