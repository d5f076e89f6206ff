//! Divides a CIB by the [components](config::Components) of its resources, and finds those that differ in two copies.

use crate::file::service_name::SCORE_PREFIX;
use crate::{Cib, Definitions, Durable, NodeState, Status};
use config::{Config, NodeId, ResourceId, Scope};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::Arc;

/// Removes the maps with the values of single resources from both copies. Returns the keys whose values differ.
fn take_changed<K: Ord + Clone, V: PartialEq>([old, new]: [&mut BTreeMap<K, V>; 2]) -> Vec<K> {
    let (old, new) = (take(old), take(new));
    old.keys().chain(new.keys()).filter(|key| old.get(key) != new.get(key)).cloned().collect()
}

/// Like [`take_changed`], for sets.
fn take_changed_names([old, new]: [&mut BTreeSet<ResourceId>; 2]) -> Vec<ResourceId> {
    let (old, new) = (take(old), take(new));
    old.symmetric_difference(&new).cloned().collect()
}

impl Cib {
    /// Returns a CIB with only the resources in `scope`, which must have whole components.
    #[must_use]
    pub fn select(&self, scope: &Scope) -> Cib {
        let has = |id: &ResourceId| scope.contains(id.base_name());
        let config = Arc::new(self.config.select(scope));
        let is_plain = Arc::ptr_eq(&self.definitions, &self.config);
        let definitions = if is_plain { Arc::clone(&config) } else { Arc::new(self.definitions.select(scope)) };
        let (mut durable, mut status) = (self.durable.clone(), self.status.clone());
        for node in status.nodes.values_mut() {
            let own = scope.iter().flat_map(|name| node.resources.instances(name));
            node.resources = own.map(|(id, history)| (id.clone(), history.clone())).collect();
            node.arrivals.retain(has);
        }
        let Durable { overrides, attributes, jobs, .. } = &mut durable;
        overrides.target_roles.retain(|id, _| has(id));
        overrides.moves.retain(|id, _| has(id));
        overrides.bans.retain(|id, _| has(id));
        overrides.passing_moves.retain(has);
        overrides.held.retain(|(id, _)| has(id));
        overrides.protections.retain(|it| it.resource().is_none_or(has));
        attributes.resource_utilization.retain(|id, _| has(id));
        jobs.retain(|name, _| config.jobs.contains_key(name) || !self.config.jobs.contains_key(name));
        let Status { restarts, unverified, by_rules, .. } = &mut status;
        by_rules.resources.retain(has);
        by_rules.without_ticket.retain(has);
        restarts.retain(|id, _| has(id));
        unverified.retain(|id, _| has(id));
        Cib { durable, config, definitions: Definitions::new(definitions), status }
    }

    /// Returns the components in which this CIB differs from an earlier copy, with those of the `marked` names. Returns
    /// `None` if a difference may concern all resources. That holds for each field that is not named here.
    #[must_use]
    pub fn touched_since(&self, old: &Cib, mut marked: Scope) -> Option<Scope> {
        let is_edited = !Arc::ptr_eq(&self.config, &old.config);
        if !self.is_divisible() {
            return None;
        } else if is_edited {
            marked.append(&mut old.config.changed_names(&self.config)?);
        }
        let mut names = Vec::from_iter(old.status.nodes.differences(&self.status.nodes).cloned());
        names.extend([old, self].iter().flat_map(|it| &it.durable.removed).flat_map(|it| it.names.clone()));
        let [(mut before, mut was, mut old_scores), (mut durable, mut status, mut scores)] =
            [old, self].map(Cib::planned_state);
        names.extend(take_changed([&mut before.overrides.target_roles, &mut durable.overrides.target_roles]));
        names.extend(take_changed([&mut before.overrides.moves, &mut durable.overrides.moves]));
        names.extend(take_changed([&mut before.overrides.bans, &mut durable.overrides.bans]));
        names.extend(take_changed_names([&mut before.overrides.passing_moves, &mut durable.overrides.passing_moves]));
        // A step replaces all roll-outs, so its plan must have them all.
        names.extend([&mut before, &mut durable].into_iter().flat_map(|it| take(&mut it.roll_outs).into_keys()));
        names.extend(take_changed([&mut before.unverified, &mut durable.unverified]));
        names.extend(take_changed([&mut was.unverified, &mut status.unverified]));
        names.extend(take_changed([&mut was.restarts, &mut status.restarts]));
        for job in take_changed([&mut before.jobs, &mut durable.jobs]) {
            names.push(self.config.jobs.get(&job)?.with.clone());
        }
        marked.extend(take_changed([&mut old_scores, &mut scores]).into_iter().map(|(.., name)| name));
        marked.extend(names.iter().map(ResourceId::as_str).map(str::to_owned));
        if (before, was) != (durable, status) {
            return None;
        }
        let marked = marked.iter().map(|it| it.split_once(':').map_or(&**it, |it| it.0).to_owned()).collect();
        let is_same = Arc::ptr_eq(&self.definitions, &old.definitions);
        let marked = if is_same { marked } else { old.definitions.components.complete(marked)? };
        self.definitions.components.complete(marked)
    }

    /// Returns the components that a new cluster file changes, with those in `scope`; `None` for all.
    #[must_use]
    pub fn touched_by(&self, file: &Config, mut scope: Scope) -> Option<Scope> {
        scope.append(&mut self.config.changed_names(file)?);
        config::Components::new(&file.written).complete(self.definitions.components.complete(scope)?)
    }

    /// Returns `true` if the state of each node is settled, and does not depend on the resources there.
    fn is_divisible(&self) -> bool {
        let is_settled = |it: &crate::NodeStatus| it.state == NodeState::Offline || it.online_incarnation().is_some();
        self.definitions.is_divisible
            && self.status.nodes.values().all(is_settled)
            && self.status.fencing.survivors.is_empty()
            && self.durable.inventory_due.is_empty()
            && self.durable.overrides.rebalance.is_empty()
    }

    /// Returns the state without histories, and without what no plan or row reads. The promotion scores are separate,
    /// by node, by `true` if they are permanent, and by resource.
    fn planned_state(&self) -> (Durable, Status, BTreeMap<(NodeId, bool, String), String>) {
        let (mut durable, mut status, mut scores) = (self.durable.clone(), self.status.clone(), BTreeMap::new());
        let Durable { generation, changes, stored_by, text, revision, author, .. } = &mut durable;
        (*generation, *changes, *stored_by, *text, *revision, *author) = Default::default();
        (durable.last_incident, durable.alerts, durable.removed, status.stopped) = Default::default();
        (status.calls, status.counters, status.stored_by, status.overridden_since) = Default::default();
        // A resource is new only until its start, which is an action.
        (status.started, durable.new_resources) = Default::default();
        (status.incidents, status.fencing.answers) = Default::default();
        durable.attributes.cluster.retain(|name, _| !name.starts_with(api::replication::REPLICATION));
        let transient = status.nodes.iter_mut().map(|(name, node)| {
            (node.resources, node.dampened, node.last_report, node.risks) = Default::default();
            (name, false, &mut node.attributes)
        });
        let permanent = durable.attributes.nodes.iter_mut().map(|(node, all)| (node, true, all));
        for (node, is_permanent, all) in transient.chain(permanent) {
            for (name, value) in all.extract_if(.., |name, _| !self.definitions.all_read_attribute(name)) {
                let name = self.durable.service_names.attribute_of_resource(&name);
                scores
                    .extend(name.strip_prefix(SCORE_PREFIX).map(|it| ((node.clone(), is_permanent, it.into()), value)));
            }
        }
        durable.attributes.nodes.retain(|_, all| !all.is_empty());
        (durable, status, scores)
    }
}
