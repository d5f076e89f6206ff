//! Resources that were removed from the configuration and are known only from their histories.

use super::owner::Owners;
use crate::facts::{Facts, clone, failure, tree};
use crate::index::ResourceIx;
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::ResourceHistory;
use crate::word::without_instance_number;

/// Adds an instance to an anonymous clone, for a history that fits no configured instance. Returns the primitive named
/// `base` in the new instance.
pub(super) fn add_instance<'a>(
    facts: &mut Facts<'a>,
    owners: &mut Owners<'a>,
    clone: ResourceIx,
    base: &str,
) -> Option<ResourceIx> {
    let from = facts.resources.len();
    let made = clone::add_instance(facts, clone);
    for at in (from..facts.resources.len()).map(ResourceIx::new) {
        owners.add_removed(facts, at);
        if facts[at].is_primitive() {
            let base = facts[at].base.clone();
            failure::read(facts, |_, name| if without_instance_number(name) == base { vec![at] } else { Vec::new() });
        }
    }
    facts.primitives(made).into_iter().find(|&member| facts[member].base == base && facts[member].removed)
}

/// Lets surplus instances that run well compete with the others, if one of those has failed, or the clone limits how
/// many may be unavailable. The scores then decide which one stops. In Pacemaker, it is the one on the last node.
pub(super) fn keep_healthy_instances(facts: &mut Facts<'_>) {
    let runs_well = |part: ResourceIx| {
        let it = &facts[part];
        matches!(it.on[..], [node] if facts[node].online && !facts[node].unclean) && !it.failed
    };
    // A failed instance that cannot be stopped keeps its place.
    let is_stuck = |instance: ResourceIx| facts.any_part(instance, &|part| !facts[part].managed);
    let has_failed = |&it: &ResourceIx| !facts[it].removed && facts.any_failed(it) && !is_stuck(it);
    let competes = |clone: ResourceIx| {
        let it = &facts[clone];
        let replaces = || !it.meta.globally_unique && it.children.iter().any(has_failed);
        it.is_clone() && (it.meta.max_unavailable.is_some() || replaces())
    };
    let surplus = facts.all_resources().filter(|&it| facts[it].removed && facts[it].parent.is_some_and(competes));
    let mut parts = Vec::new();
    for instance in surplus.filter(|&it| facts.primitives(it).into_iter().all(runs_well)) {
        facts.each_part(instance, &mut |part| parts.push(part));
    }
    parts.into_iter().for_each(|part| facts.resources[part.at()].removed = false);
}

/// Adds a removed primitive with the agent from its history.
pub(super) fn add_primitive(facts: &mut Facts<'_>, history: &ResourceHistory) -> ResourceIx {
    // A surplus instance of an unmanaged clone is unmanaged too.
    let base = without_instance_number(&history.id);
    let is_instance = |at: ResourceIx| {
        base != history.id && facts[at].is_primitive() && without_instance_number(&facts[at].id) == base
    };
    let with_clone = facts.all_resources().any(|at| is_instance(at) && !facts[at].removed && !facts[at].managed);
    // It stops like the other instances, with the same timeout.
    let sibling = facts.all_resources().find(|&at| is_instance(at) && !facts[at].removed);
    let operations = sibling.map(|at| &facts[at].operations).into_iter().flatten();
    let stops = operations.filter(|operation| operation.name == "stop").cloned().collect();
    let made = tree::add_removed(facts, history.id.clone(), (*history.agent).clone());
    facts.resources[made.at()].definition_mut().operations = stops;
    let resource = &mut facts.resources[made.at()];
    if with_clone {
        resource.managed = false;
        resource.definition_mut().meta.unmanaged_reason = Some("its clone is unmanaged");
    } else {
        resource.next_role = Some((Role::Stopped, Reason::NotConfigured.into()));
    }
    made
}
