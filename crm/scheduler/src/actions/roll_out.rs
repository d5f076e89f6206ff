//! Restarts that wait for their turn. If a clone has `max-unavailable`, a healthy instance restarts for a change or a
//! request only when the situation allows it.

use super::Plan;
use crate::index::ResourceIx;
use std::collections::BTreeSet;

/// Returns the primitives of the instances that must restart, but in a later transition.
#[must_use]
pub(crate) fn delayed_restarts(plan: &Plan<'_, '_>) -> BTreeSet<ResourceIx> {
    let facts = plan.facts;
    let waiting_instance = |&part: &ResourceIx| {
        let clone = facts.clone_of(part).filter(|&clone| facts[clone].meta.max_unavailable.is_some())?;
        let has_turn =
            facts.roll_out(part, *facts[part].on.first()?).is_some_and(|(it, id)| it.restarting.contains(&id));
        facts.ancestors(part).find(|&it| facts[it].parent == Some(clone)).filter(|_| !has_turn)
    };
    let parts = plan.restart.iter().filter_map(waiting_instance).flat_map(|instance| facts.primitives(instance));
    parts.filter(|&part| keeps_running(plan, part)).collect()
}

/// Returns `true` if the primitive runs, and would continue to do so without the change.
fn keeps_running(plan: &Plan<'_, '_>, part: ResourceIx) -> bool {
    let it = &plan.facts[part];
    let stays = it.on.len() == 1 && plan.assignment.node(part) == it.on.first().copied();
    stays && plan.is_managed(part) && !it.failed && !it.start_pending && it.blocked.is_none()
}
