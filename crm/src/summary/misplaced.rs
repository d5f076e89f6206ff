//! Misplaced resources that no planned action moves. They are reported because the cluster would otherwise seem idle,
//! and a leaving node would seem to wait for nothing.

use crate::schedule::{ActionKind, MisplacedResource, Schedule, TargetPlace};
use cib::{Activity, Cib};
use config::{NodeId, ResourceId};
use std::collections::{BTreeMap, BTreeSet};

/// Returns misplaced resources that stay, with their nodes. Resources with an order in progress are left out.
pub(crate) fn misplaced_resources(cib: &Cib, schedule: &Schedule) -> BTreeMap<ResourceId, NodeId> {
    let mut misplaced = BTreeMap::new();
    for (node, status) in cib.status.nodes.online() {
        for (id, history) in &status.resources {
            let runs = matches!(history.activity(), Activity::Active | Activity::Doubtful);
            if !runs || !history.pending.is_empty() {
                continue;
            }
            let elsewhere = |places: &Vec<TargetPlace>| places.iter().all(|place| place.node != *node);
            // The placement of a resource that must not be moved is its present node, even if that node is leaving.
            if (status.leaving || schedule.placement.get(id.base_name()).is_some_and(elsewhere))
                && cib.cluster().is_managed(node, id)
            {
                misplaced.extend(ResourceId::new(id.base_name()).map(|name| (name, node.clone())));
            }
        }
    }
    if !misplaced.is_empty() {
        let performed = schedule.graph.actions.iter().filter_map(|action| match &action.kind {
            ActionKind::Perform { operation, .. } => Some(operation.resource.base_name()),
            _ => None,
        });
        let touched: BTreeSet<&str> = performed.collect();
        misplaced.retain(|name, _| !touched.contains(name.as_str()));
    }
    misplaced
}

/// Explains which resources keep nodes from leaving, one sentence for each resource.
pub(crate) fn leave_obstacles(cib: &Cib, schedule: &Schedule) -> Vec<(NodeId, String)> {
    let leaving = |node: &NodeId| cib.status.nodes.get(node).is_some_and(|status| status.leaving);
    let stays = schedule.details.staying.iter().filter(|(_, stay)| leaving(&stay.node));
    let sentence = |(name, stay): (&ResourceId, &MisplacedResource)| {
        let node = &stay.node;
        let why = &stay.because;
        (
            node.clone(),
            format!("{node} cannot leave yet, {name} does not stop there: {why}; see: paceline explain {name}"),
        )
    };
    stays.map(sentence).collect()
}
