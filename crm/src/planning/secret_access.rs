//! Resources that the constraints allow on each remote node. It gets the secrets and logs of only these, and only their
//! agents see its attributes.
//!
//! Results of operations do not count, because a remote node can invent them.

use super::prepare::settings::{Settings, settings_at};
use cib::Cib;
use config::{Discovery, NodeId, ResourceId, Role, Score, SecretId, secrets_in_sets, secrets_named};
use scheduler::constraint::{Constraints, Location};
use scheduler::facts::{Facts, operation};
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::situation::ServiceDefinition;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Names of secrets by remote node, and the input from which they follow.
pub(crate) struct SecretAccess {
    settings: Arc<Settings>,
    /// Temporary attributes of remote nodes that rules may read.
    attributes: Vec<(NodeId, String, String)>,
    /// Earlier definitions of the resources in roll-outs.
    old: BTreeMap<String, ServiceDefinition>,
    constraints: Option<Constraints>,
    pub(crate) allowed: BTreeMap<NodeId, BTreeSet<SecretId>>,
}

/// Returns the secrets that the remote nodes may receive at this time.
pub(crate) fn secret_access(cib: &Cib, wall_ms: u64) -> Arc<SecretAccess> {
    let remote = cib.status.nodes.iter().filter(|(node, _)| cib.config.is_remote(node));
    let attributes = remote.flat_map(|(node, status)| {
        let read = status.attributes.iter().filter(|(name, _)| cib.definitions.reads_attribute(name));
        read.map(move |(name, value)| (node.clone(), name.clone(), value.clone()))
    });
    let old = cib.durable.roll_outs.values().flat_map(|it| &it.old);
    let new = SecretAccess {
        settings: settings_at(cib, wall_ms),
        attributes: attributes.collect(),
        old: old.map(|(name, it)| (name.to_string(), it.clone())).collect(),
        constraints: None,
        allowed: BTreeMap::new(),
    };
    cib.definitions.memo.update::<SecretAccess>(|last| {
        last.filter(|it| {
            Arc::ptr_eq(&it.settings, &new.settings) && it.attributes == new.attributes && it.old == new.old
        })
        .unwrap_or_else(|| Arc::new(find_allowed(cib, new)))
    })
}

/// Returns the remote nodes that may run a primitive at this time. Where it is not probed, it must have run.
pub(crate) fn remote_hosts<'c>(cib: &'c Cib, wall_ms: u64, resource: &ResourceId) -> BTreeSet<&'c NodeId> {
    let access = secret_access(cib, wall_ms);
    let hosts =
        access.constraints.iter().flat_map(|it| find_hosts(cib, access.settings.facts(), it, resource.base_name()));
    let is_known = |it: &NodeId| cib.history(it, resource).is_some() || cib.definitions.is_probed(resource, it);
    hosts.map(|(node, _)| node).filter(|it| is_known(it) && !cib.is_stopping(resource)).collect()
}

fn find_hosts<'c>(cib: &'c Cib, facts: &Facts<'_>, all: &Constraints, name: &str) -> Vec<(&'c NodeId, NodeIx)> {
    let Some(at) = facts.resource_named(name) else { return Vec::new() };
    let limits = Vec::from_iter(with_primaries(facts, all, at).into_iter().map(|it| {
        let around = Vec::from_iter(facts.ancestors(it).chain([it]));
        Vec::from_iter(all.locations.iter().filter(|it| it.role.is_none() && around.contains(&it.resource)))
    }));
    let runs_guest = cib.config.guests().any(|(_, it)| it.as_str() == name);
    let remote = cib.config.nodes.values().filter(|node| node.is_remote() && (!runs_guest || node.guest_of.is_none()));
    let places = remote.filter_map(|node| Some((&node.name, facts.node_named(node.name.as_str())?)));
    places.filter(|(_, at)| limits.iter().all(|it| allow_node(it, *at, facts.options.symmetric_cluster))).collect()
}

fn find_allowed(cib: &Cib, input: SecretAccess) -> SecretAccess {
    let mut facts = input.settings.facts().clone();
    for (node, name, value) in &input.attributes {
        if let Some(node) = facts.node_named(node.as_str()) {
            facts.nodes[node.at()].attributes.insert(name.clone(), value.clone());
        }
    }
    let constraints = scheduler::constraint::resolve(&facts);
    let mut allowed: BTreeMap<NodeId, BTreeSet<SecretId>> = BTreeMap::new();
    // A removed resource has lost its location constraints. Its node still has the secrets for the stop.
    for (name, agent) in cib.config.resources.iter().filter(|(name, _)| !cib.is_stopping(name)) {
        let Some(at) = facts.resource_named(name.as_str()) else { continue };
        let old = input.old.get(name.as_str());
        let of_operations = secrets_in_sets(facts[at].operations.iter().flat_map(|it| &it.params));
        let common =
            Vec::from_iter(of_operations.chain(agent.secrets()).chain(old.iter().flat_map(|it| it.agent.secrets())));
        let sets = cib.definitions.enclosing_chain(name.as_str()).into_iter().flat_map(|it| &it.params);
        if common.is_empty() && old.is_none() && secrets_in_sets(sets).next().is_none() {
            continue;
        }
        for (node, place) in find_hosts(cib, &facts, &constraints, name.as_str()) {
            let params = [None, old].map(|old| operation::parameters_of(&facts, at, Some(place), old));
            let names = secrets_named(params.iter().flat_map(|it| it.iter()).map(|(_, value)| value));
            allowed.entry(node.clone()).or_default().extend(names.chain(common.iter().cloned()));
        }
    }
    for job in cib.config.jobs.values().filter(|it| !it.env.is_empty()) {
        let parts = cib.definitions.primitives(&job.with);
        for (node, _) in parts.iter().flat_map(|it| find_hosts(cib, &facts, &constraints, it.as_str())) {
            allowed.entry(node.clone()).or_default().extend(secrets_named(job.env.values()));
        }
    }
    SecretAccess { constraints: Some(constraints), allowed, ..input }
}

/// Returns a primitive, and the primitives that must run on its node.
fn with_primaries(facts: &Facts<'_>, constraints: &Constraints, resource: ResourceIx) -> BTreeSet<ResourceIx> {
    let (mut found, mut next) = (BTreeSet::from([resource]), vec![resource]);
    while let Some(at) = next.pop() {
        let all = facts.ancestors(at).chain([at]).flat_map(|it| &constraints.colocations_of_dependent[it.at()]);
        let binding = all.map(|it| &constraints.colocations[*it as usize]).filter(|it| {
            it.score == Score::MANDATORY && it.node_attribute.is_none() && it.dependent_role != Some(Role::Promoted)
        });
        next.extend(binding.flat_map(|it| facts.primitives(it.primary)).filter(|it| found.insert(*it)));
    }
    found
}

/// Returns `true` if the location constraints of one primitive allow a node.
fn allow_node(locations: &[&Location], node: NodeIx, is_symmetric: bool) -> bool {
    let score = |it: &&Location| it.nodes.iter().find(|(named, _)| *named == node).map(|(_, score)| *score);
    let mut exclusive = locations.iter().filter(|it| it.discovery == Discovery::Exclusive).peekable();
    !locations.iter().filter_map(score).any(|it| it.is_never())
        && (is_symmetric || locations.iter().any(|it| score(it).is_some()))
        && (exclusive.peek().is_none() || exclusive.any(|it| score(it).is_some()))
}
