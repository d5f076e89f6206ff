//! Numbers of instances that the operator wants.

use super::{is_disabled, is_managed};
use crate::schedule::Schedule;
use api::summary::InstanceCount;
use cib::Cib;
use config::written::possible_values;
use config::{NodeId, ResourceId};
use scheduler::facts::Facts;

/// Returns the `replicas` of the clone of a primitive, unless it just runs on every node.
pub(crate) fn fixed_clone_max(cib: &Cib, facts: &Facts<'_>, name: &ResourceId) -> Option<usize> {
    let clone = &facts[facts.clone_of(facts.resource_named(name.as_str())?)?];
    let written = &cib.config.written;
    possible_values(written, &written.chain(&clone.id)?, |meta| meta.clone_max).into_iter().flatten().next()?;
    usize::try_from(clone.meta.clone_max).ok()
}

/// Returns the wanted instances of a primitive. Without `replicas`, a clone has one on each node where it may run, or
/// could if it were managed or had not failed there. The plan may not consider a node yet that has just joined.
pub(super) fn wanted_instances(
    cib: &Cib,
    now: &Facts<'_>,
    name: &ResourceId,
    schedule: Option<&Schedule>,
) -> InstanceCount {
    let is_wanted = !is_disabled(now, name) && schedule.is_none_or(|it| !it.intended.contains(name));
    let Some(at) = now.resource_named(name.as_str()).filter(|_| is_wanted) else { return InstanceCount::default() };
    let Some(clone) = now.clone_of(at) else { return InstanceCount { instances: 1, promoted: 0 } };
    let instances = fixed_clone_max(cib, now, name).unwrap_or_else(|| {
        let is_open = |node: &NodeId| {
            now.node_named(node.as_str()).is_some_and(|it| !now[it].standby) && !cib.cluster().is_banned(name, node)
        };
        let mut places = schedule.and_then(|it| it.placement.get(name)).cloned().unwrap_or_default();
        if let Some(if_managed) = schedule.and_then(|it| it.details.if_managed.get(name)) {
            // An unmanaged instance that stays on a closed node does not replace a missing one.
            let staying = places.iter().filter(|it| !is_open(&it.node));
            let all = Vec::from_iter(staying.chain(if_managed).cloned());
            places = std::cmp::max_by_key(places, all, Vec::len);
        }
        let unplaced = cib.status.nodes.iter().filter(|(node, status)| {
            let own = status.resources.instances(name.as_str());
            let is_unknown = own.clone().all(|(_, it)| it.records.is_empty()) || !cib.fencing().is_unfenced(node);
            let is_joining = is_unknown
                && cib.online_incarnation(node).is_some()
                && is_managed(now, node, name)
                && cib.definitions.is_probed(name, node);
            places.iter().all(|it| it.node != **node)
                && (own.clone().any(|(_, it)| it.failure_count() > 0) || is_joining)
                && is_open(node)
        });
        (places.len() + unplaced.count()).max(1)
    });
    let promotes = now[clone].is_promotable() && crate::planning::wants_promotion(cib, now, at);
    let promoted = usize::try_from(now[clone].meta.promoted_max).ok().filter(|_| promotes).unwrap_or(0);
    InstanceCount { instances, promoted: promoted.min(instances) }
}
