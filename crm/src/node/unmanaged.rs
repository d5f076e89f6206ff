//! Duties of the DC for services that people may start by hand. Both need a clock, which the CIB lacks:
//!
//! - It reports what rules and missing tickets make unmanaged, so that probes follow the end of a maintenance window or
//!   a freeze. It also reports the parameters that rules give to unmanaged services, and the probes that they prevent.
//! - It has nodes in maintenance mode probed before a dormant service starts: one that is down, and for which no start
//!   was planned. A failover does not wait for these nodes, whose agents may not work.

use crate::planning::{Situation, frozen_at, settings_at, unmanaged_at};
use crate::schedule::{Schedule, performed};
use cib::{Cib, ParameterDigests, UnmanagedByRules, UnmanagedChange};
use config::written::Resource;
use config::{Discovery, NodeId, OperationName, ResourceId};
use scheduler::facts::{digest, operation};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Shorter times without a planned start belong to a failover, for example while agents elect a primary.
const MIN_DORMANT_TIME: Duration = Duration::from_secs(3);

/// Primitives that are dormant while a node is in maintenance mode, and since when.
#[derive(Debug, Default)]
pub(super) struct DormantServices(BTreeMap<ResourceId, Instant>);

impl DormantServices {
    /// Handles a new plan. Returns the probes that must come first; the plan is then void.
    pub(super) fn on_plan(&mut self, cib: &Cib, plan: &Schedule, now: Instant) -> Option<UnmanagedChange> {
        let doubted = cib.cluster().doubted_instances(None);
        let doubted = BTreeSet::from_iter(doubted.iter().filter_map(|(_, id)| ResourceId::new(id.base_name()).ok()));
        self.0.retain(|name, _| doubted.contains(name));
        doubted.first()?;
        let operations = plan.graph.actions.iter().filter_map(|it| performed(&it.kind));
        let rising = operations.filter(|it| matches!(it.name, OperationName::Start | OperationName::Promote));
        let (rising, mut due) = (BTreeSet::from_iter(rising.map(|it| it.resource.base_name())), BTreeSet::new());
        for name in doubted {
            let pauses = plan.waits.pause(&name).is_some();
            if !rising.contains(name.as_str()) {
                if pauses || plan.waits.obstacle(&name).is_some() || !plan.waits.holds(&name) {
                    let since = *self.0.entry(name.clone()).or_insert(now);
                    due.extend((now - since >= MIN_DORMANT_TIME && has_bystander(cib, &name)).then_some(name));
                }
            } else if self.0.get(&name).is_some_and(|since| now - *since >= MIN_DORMANT_TIME) {
                due.insert(name);
            } else {
                self.0.remove(&name);
            }
        }
        (!due.is_empty()).then_some(UnmanagedChange::Probe(due))
    }

    /// Returns the time of the next plan that [`DormantServices::on_plan`] needs.
    pub(super) fn deadline(&self, cib: &Cib, now: Instant) -> Option<Instant> {
        let ends =
            self.0.iter().filter(|(name, _)| has_bystander(cib, name)).map(|(_, since)| *since + MIN_DORMANT_TIME);
        ends.filter(|it| *it > now).min()
    }

    /// Handles the delivery of a request for probes.
    pub(super) fn on_probes(&mut self, names: &BTreeSet<ResourceId>) {
        self.0.retain(|name, _| !names.contains(name));
    }
}

/// Returns `true` if the CIB must know at once that a service is dormant. The probes of the next view would not help.
fn has_bystander(cib: &Cib, name: &ResourceId) -> bool {
    let histories = || cib.status.nodes.histories_of(name.as_str()).map(|(.., it)| it);
    histories().any(|it| it.is_bystander) && !histories().any(cib::History::is_starting)
}

/// Returns the change that the CIB needs before a plan for this situation.
pub(super) fn changed_rules(situation: &Situation<'_>) -> Option<UnmanagedChange> {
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
    (now != cib.status.by_rules).then_some(UnmanagedChange::Rules(now)).or_else(|| changed_parameters(situation))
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

fn changed_parameters(situation: &Situation<'_>) -> Option<UnmanagedChange> {
    let cib = situation.cib;
    let mut locations = cib.config.written.constraints.locations.iter();
    let has_limits = locations.any(|it| it.discovery != Discovery::Always);
    let has_rules =
        |it: &Resource| it.with_contents().into_iter().flat_map(|it| &it.params).any(|it| it.rule.is_some());
    let parts = cib.config.written.resources.iter().filter(|it| has_rules(it)).flat_map(Resource::with_contents);
    let ruled = BTreeSet::from_iter(parts.filter_map(|it| Some(cib.config.resources.get_key_value(it.id.as_str())?.0)));
    let limited = cib.status.unverified.iter().filter(|(name, nodes)| {
        has_limits
            && cib.config.resources.contains_key(*name)
            && nodes.keys().any(|it| cib.definitions.may_skip_probe(name, it))
    });
    // Unlike the settings, this input has the transient attributes.
    let input = LazyCell::new(|| situation.for_scheduler());
    let facts = LazyCell::new(|| scheduler::facts::read(&input));
    let (is_probed, mut now) = (LazyCell::new(|| scheduler::probe_test(&facts)), ParameterDigests::new());
    for name in BTreeSet::from_iter(limited.map(|(name, _)| name)).union(&ruled).copied() {
        for node in cib.unverified_nodes(name).into_iter().filter(|it| !cib.status.nodes.is_off(it)) {
            if (ruled.contains(name) || cib.definitions.may_skip_probe(name, &node))
                && let Some((at, place)) = facts.resource_named(name.as_str()).zip(facts.node_named(node.as_str()))
            {
                let params = BTreeMap::from_iter(operation::parameters_of(&facts, at, Some(place), None));
                now.entry(name.clone())
                    .or_default()
                    .insert(node, is_probed(at, place).then(|| digest::compute(&params)));
            }
        }
    }
    (now != cib.status.parameter_digests).then_some(UnmanagedChange::Parameters(now))
}
