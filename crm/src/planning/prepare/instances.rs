//! State of the instances of clones, and the resources that depend on them, as roll-outs need it.

use crate::planning::Situation;
use crate::schedule::configured_name;
use cib::{Cib, OperationRecord};
use config::{NodeId, OperationName, ResourceId, Role, RollOutFailure};
use scheduler::constraint::dependency::{dependencies, reachable};
use scheduler::facts::Facts;
use scheduler::facts::digest::ParameterChange;
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::situation::InstanceId;
use std::collections::{BTreeMap, BTreeSet};

/// State and options of a clone.
#[derive(Debug, Default)]
pub(crate) struct CloneState {
    /// Instances that run well.
    pub(crate) running: BTreeMap<InstanceId, Instance>,
    /// Instances that are down after a failure, unless others replace them.
    pub(crate) down: BTreeSet<InstanceId>,
    /// Last failures, with their nodes.
    pub(crate) failures: Vec<(InstanceId, NodeId, OperationRecord)>,
    /// Times of those that happened with another definition than the roll-out leads to.
    pub(crate) outdated_failures: BTreeSet<u64>,
    /// Top-level resources that need the instance on their node. For a clone, this concerns its promoted role.
    pub(crate) dependents: BTreeSet<ResourceId>,
    /// Primitives of the clone, and all that depend on it in any way.
    pub(crate) related: BTreeSet<ResourceId>,
    /// Clones that need the instance on their node.
    pub(crate) restarted_clones: BTreeSet<ResourceId>,
    pub(crate) clone_max: usize,
    pub(crate) max_unavailable: usize,
    pub(crate) min_healthy_ms: u64,
    pub(crate) rolls_back: bool,
    pub(crate) is_disabled: bool,
}

/// Running instance of a clone.
#[derive(Debug)]
pub(crate) struct Instance {
    pub(crate) node: NodeId,
    /// Change that the instance needs in its turn.
    pub(crate) change: ParameterChange,
    pub(crate) is_managed: bool,
    pub(crate) is_promoted: bool,
}

/// Returns the state of all clones, compared with the definitions that their roll-outs lead to.
pub(crate) fn read_clones(situation: &Situation<'_>) -> BTreeMap<ResourceId, CloneState> {
    let mut cib = situation.cib.clone();
    cib.durable.roll_outs.values_mut().filter(|it| it.rolled_back.is_none()).for_each(|it| it.old.clear());
    let input = Situation { cib: &cib, ..*situation }.for_scheduler();
    let facts = &scheduler::facts::read(&input);
    let dependencies = dependencies(facts, &scheduler::constraint::resolve(facts));
    let read = |&clone: &ResourceIx| {
        let (meta, options) = (&facts[clone].meta, &facts[clone].meta_attributes);
        let related = reachable(clone, &dependencies, |_| true).into_iter().flat_map(|top| facts.primitives(top));
        let local = reachable(clone, &dependencies, |it| it.is_local && facts[it.primary].is_clone());
        let movable = local.iter().copied().filter(|&top| !facts[top].is_clone() || facts[top].is_promotable());
        // That clone would restart as a whole in each turn.
        let is_at_once = dependencies.iter().any(|it| it.primary == clone && it.restarts_all);
        let mut state = CloneState {
            dependents: movable.filter_map(|top| configured_name(&facts[top].id)).collect(),
            restarted_clones: local
                .iter()
                .filter(|&&top| top != clone && facts[top].is_clone())
                .filter_map(|&top| configured_name(&facts[top].id))
                .collect(),
            clone_max: usize::try_from(meta.clone_max).unwrap_or(0),
            related: related.filter_map(|part| configured_name(&facts[part].id)).collect(),
            max_unavailable: meta.max_unavailable.filter(|_| !is_at_once).unwrap_or(usize::MAX),
            min_healthy_ms: crate::planning::min_healthy_ms(facts, clone),
            rolls_back: options.on_roll_out_failure == Some(RollOutFailure::RollBack),
            is_disabled: facts.primitives(clone).iter().all(|&it| facts[it].meta.target_role == Some(Role::Stopped)),
            ..CloneState::default()
        };
        read_instances(&mut state, situation.cib, facts, clone);
        Some((configured_name(&facts[clone].id)?, state))
    };
    facts.tops.iter().filter(|&&top| facts[top].is_clone()).filter_map(read).collect()
}

/// Returns [`Schedule::outdated`](crate::schedule::Schedule::outdated). The turns of a roll-out do not show this,
/// because people can restart instances by hand.
pub(crate) fn compare_definitions(situation: &Situation<'_>) -> BTreeMap<(NodeId, ResourceId), bool> {
    let cib = situation.cib;
    let is_active = |it: &cib::History| it.activity() == cib::Activity::Active;
    if cib.durable.roll_outs.is_empty() && cib.cluster().unmanaged_services(is_active).is_empty() {
        return BTreeMap::new();
    }
    let mut input = situation.for_scheduler();
    input.roll_outs.clear();
    let facts = &scheduler::facts::read(&input);
    let all = facts.all_resources().filter(|&it| facts[it].is_primitive());
    let compare = |(it, at): (ResourceIx, NodeIx)| {
        let (node, id) = (NodeId::new(&facts[at].name).ok()?, ResourceId::try_from(facts[it].base.clone()).ok()?);
        let is_compared = !facts[it].managed || cib::roll_out_of(cib, &id).is_some();
        let differs = is_compared.then(|| scheduler::required_change(facts, it, at).is_changed())?;
        // After a failure, the results may not show the definition.
        (differs || !facts[it].failed).then_some(((node, id), differs))
    };
    all.flat_map(|it| facts[it].on.iter().map(move |&at| (it, at))).filter_map(compare).collect()
}

fn read_instances(state: &mut CloneState, cib: &Cib, facts: &Facts<'_>, clone: ResourceIx) {
    let mut by_name: BTreeMap<&str, Vec<ResourceIx>> = BTreeMap::new();
    facts.primitives(clone).into_iter().for_each(|part| by_name.entry(&facts[part].base).or_default().push(part));
    let online = cib.status.nodes.online();
    for (node, status, at) in online.filter_map(|(node, it)| Some((node, it, facts.node_named(node.as_str())?))) {
        for (name, parts, history) in
            by_name.iter().filter_map(|(name, it)| Some((name, it, status.resources.get(*name)?)))
        {
            let id = InstanceId::new(name, node.as_str());
            // The pause before the next start can outlast the `failure-timeout`.
            let next_start_ms =
                history.setbacks.last_wall_ms.saturating_add(config::to_millis(history.setbacks.restart_delay()));
            let resource = ResourceId::try_from((*name).to_owned()).ok();
            let is_banned = || resource.as_ref().is_some_and(|it| cib.cluster().is_banned(it, node));
            let has_failed = history.failure_count() > 0 || next_start_ms.cast_signed() > facts.situation.now_ms;
            let mut healthy = parts.iter().filter(|&&it| !facts[it].failed && !facts[it].on.is_empty());
            if let Some(&part) = healthy.clone().find(|&&it| facts[it].on.contains(&at)) {
                let new = Instance {
                    node: node.clone(),
                    change: ParameterChange::Same,
                    is_managed: true,
                    is_promoted: false,
                };
                let instance = state.running.entry(id.clone()).or_insert(new);
                instance.change = instance.change.max(scheduler::required_change(facts, part, at));
                instance.is_managed &= facts[part].managed;
                instance.is_promoted |= facts[part].role == Role::Promoted;
            } else if has_failed && facts[at].is_usable() && !is_banned() && !healthy.any(|&it| facts[it].unique) {
                state.down.insert(id.clone());
            }
            let is_counted =
                |it: &&OperationRecord| history.failures.iter().any(|counted| counted.last_wall_ms == it.wall_ms);
            let Some(failure) = history.last_failure.as_deref().filter(is_counted) else { continue };
            let is_outdated = |&it: &ResourceIx| {
                facts.failures.get(it, at).is_some_and(|it| it.clear.is_some())
                    || scheduler::required_change(facts, it, at).is_changed()
            };
            // The next turn would fail in the same stop.
            if failure.report.name != OperationName::Stop && parts.iter().any(is_outdated) {
                state.outdated_failures.insert(failure.wall_ms);
            }
            state.failures.push((id, node.clone(), failure.clone()));
        }
    }
    state.running.retain(|id, _| !state.down.contains(id));
    let missing = state.clone_max.saturating_sub(state.running.len());
    state.down = std::mem::take(&mut state.down).into_iter().take(missing).collect();
}
