//! Resources whose histories may show a risk. There are few, so risks need no search through all histories.

use super::agent_error;
use cib::{Activity, Cib, Nodes};
use config::{NodeId, ResourceId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Last result of [`find_suspects`], with its input.
#[derive(Default)]
struct Suspects(BTreeSet<ResourceId>, Nodes);

/// Returns the resources and instances that are not in the cluster file, have an agent that cannot run, or are active
/// on too many nodes. Lost nodes count too.
pub(super) fn find_suspects(cib: &Cib) -> BTreeSet<ResourceId> {
    let is_suspect = |id: &ResourceId| {
        let histories = Vec::from_iter(cib.status.nodes.values().filter_map(|it| it.resources.get(id)));
        let active = histories.iter().filter(|it| it.activity() == Activity::Active).count();
        !histories.is_empty() && !cib.config.resources.contains_key(id.base_name())
            || histories.iter().any(|it| agent_error(it).is_some())
            || active > 1 && !cib.definitions.may_run_everywhere(id)
    };
    let suspects = cib.definitions.memo.update::<Suspects>(|last| {
        let Suspects(known, nodes) = &*last.unwrap_or_default();
        let changed = BTreeSet::from_iter(nodes.differences(&cib.status.nodes));
        let kept = known.iter().filter(|id| !changed.contains(id));
        let all = kept.chain(changed.iter().copied().filter(|id| is_suspect(id)));
        Arc::new(Suspects(all.cloned().collect(), cib.status.nodes.clone()))
    });
    suspects.0.clone()
}

/// Returns the resources that run on several nodes although they may run on only one, with these nodes.
pub(crate) fn duplicated_resources(cib: &Cib) -> BTreeMap<ResourceId, Vec<NodeId>> {
    find_suspects(cib).into_iter().filter_map(|id| duplicates(cib, &id).map(|nodes| (id, nodes))).collect()
}

/// Returns the nodes of a resource if it runs on several, although it may run on only one.
pub(crate) fn duplicates(cib: &Cib, resource: &ResourceId) -> Option<Vec<NodeId>> {
    let histories = cib.status.nodes.online().filter_map(|(node, it)| Some((node, it.resources.get(resource)?)));
    let nodes = Vec::from_iter(histories.filter(|(_, it)| it.activity() == Activity::Active).map(|it| it.0.clone()));
    (nodes.len() > 1 && !cib.definitions.may_run_everywhere(resource)).then_some(nodes)
}
