//! Reports what rules and missing tickets make unmanaged, so that probes follow the end of a maintenance window or a
//! freeze. This is a duty of the DC, because the CIB has no clock.

use crate::planning::{Situation, frozen_at, settings_at, unmanaged_at};
use cib::UnmanagedByRules;
use config::{Discovery, NodeId, ResourceId};
use std::collections::BTreeSet;

/// Returns the change that the CIB needs before a plan for this situation.
pub(crate) fn changed_rules(situation: &Situation<'_>) -> Option<UnmanagedByRules> {
    let Situation { cib, wall_ms, .. } = *situation;
    let mut now = UnmanagedByRules { unprobed: prevented_probes(situation), ..UnmanagedByRules::default() };
    let managed = Vec::from_iter(cib.config.nodes.keys().filter(|it| !cib.cluster().is_in_maintenance(it)));
    // These checks save the evaluation of all settings.
    if cib.definitions.possibly_unmanaged().iter().any(|it| cib.definitions.may_be_managed(it)) && !managed.is_empty() {
        now.resources.extend(unmanaged_at(cib, wall_ms).into_iter().filter(|it| cib.definitions.may_be_managed(it)));
    }
    for (name, is_frozen) in frozen_at(cib, wall_ms) {
        now.resources.extend(is_frozen.then(|| name.clone()));
        now.without_ticket.insert(name);
    }
    let sets = cib.definitions.written.nodes.iter().flat_map(|it| &it.attributes);
    if sets.flat_map(|it| &it.values).any(|it| it.name == "maintenance") {
        let settings = settings_at(cib, wall_ms);
        let facts = settings.facts();
        let is_set = |name: &str| facts.node_named(name).is_some_and(|at| facts[at].maintenance);
        now.nodes.extend(managed.into_iter().filter(|it| is_set(it.as_str())).cloned());
    }
    (now != cib.status.by_rules).then_some(now)
}

/// Returns [`UnmanagedByRules::unprobed`].
fn prevented_probes(situation: &Situation<'_>) -> BTreeSet<(NodeId, ResourceId)> {
    let cib = situation.cib;
    let mut limits =
        cib.definitions.written.constraints.locations.iter().filter(|it| it.discovery != Discovery::Always);
    if !limits.any(|it| it.rule().is_some()) {
        return BTreeSet::new();
    }
    let leaving = cib.status.nodes.online().filter(|(node, it)| it.leaving || cib.cluster().is_stopping_guest(node));
    let awaited = leaving.flat_map(|(node, _)| {
        let names = cib.definitions.resources.keys().filter(|it| cib.definitions.is_probed(it, node));
        names.map(|name| (node.clone(), name.clone()))
    });
    let mut awaited = BTreeSet::from_iter(awaited);
    if !awaited.is_empty() {
        let input = situation.for_scheduler();
        let facts = scheduler::facts::read(&input);
        let is_probed = scheduler::probe_test(&facts);
        awaited.retain(|(node, name)| {
            let both = facts.resource_named(name.as_str()).zip(facts.node_named(node.as_str()));
            both.is_some_and(|(at, place)| !is_probed(at, place))
        });
    }
    awaited
}
