//! Settings that apply now: the cluster file, the operators' overrides, and what agents advise. Node modes become node
//! attributes, target roles become meta attributes, moves and bans become location constraints.
//!
//! They are resolved once, so that each resource has an id and its effective options. Plans, previews and summaries
//! share the result until a setting changes.

use cib::{AgentAdvice, Cib, Definitions, Durable};
use config::{Addition, MetaAttributes, NodeMode, ResourceId, Role, Score, TargetRole};
use scheduler::facts::{Facts, read_settings};
use scheduler::situation::{
    AdvisedTimeouts, AttributeSet, Configuration, Location, LocationPreference, LocationSubject, Node, NodeKind,
    Resource, ResourceKind, Situation, Value,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Resolved settings.
pub(crate) struct Settings(Changes, Resolved);

self_cell::self_cell! {
    struct Resolved {
        owner: Situation,
        #[covariant]
        dependent: Facts,
    }
}

/// Input of the settings, in addition to the cluster file.
#[derive(PartialEq)]
struct Changes {
    nodes: Vec<Node>,
    locations: Vec<Location>,
    target_roles: BTreeMap<ResourceId, TargetRole>,
    utilization: BTreeMap<ResourceId, BTreeMap<String, String>>,
    advice: AgentAdvice,
    unfencing: bool,
    /// Seconds since 1970; 0 if no rule depends on the time.
    time: u64,
}

impl Settings {
    /// Returns the settings as a cluster in which all nodes are online, and resources have no state.
    pub(crate) fn facts(&self) -> &Facts<'_> {
        self.1.borrow_dependent()
    }
}

/// Returns the settings that apply at this time, in milliseconds since 1970.
pub(crate) fn settings_at(cib: &Cib, wall_ms: u64) -> Arc<Settings> {
    let changes = Changes {
        nodes: overridden_nodes(cib),
        locations: added_locations(cib),
        target_roles: cib.durable.overrides.target_roles.clone(),
        utilization: cib.durable.attributes.resource_utilization.clone(),
        advice: cib.status.advice.clone(),
        unfencing: cib.status.nodes.keys().any(|node| !cib.fencing().is_unfenced(node)),
        time: if cib.definitions.has_dates { wall_ms / 1000 } else { 0 },
    };
    cib.definitions.memo.update::<Settings>(|last| {
        last.filter(|it| it.0 == changes).unwrap_or_else(|| Arc::new(resolve(&cib.definitions, changes)))
    })
}

/// Returns the resources that the cluster file makes unmanaged at this time, as the scheduler evaluates its rules.
/// Members must not change the CIB based on this, because their clocks differ.
pub(crate) fn unmanaged_at(cib: &Cib, wall_ms: u64) -> BTreeSet<ResourceId> {
    let mut found = cib.definitions.possibly_unmanaged().clone();
    if !found.is_empty() {
        let settings = settings_at(cib, wall_ms);
        let facts = settings.facts();
        found.retain(|name| facts.resource_named(name.as_str()).is_some_and(|at| !facts[at].managed));
    }
    found
}

fn resolve(definitions: &Definitions, changes: Changes) -> Settings {
    let mut configuration =
        Configuration { nodes: changes.nodes.clone(), unfencing: changes.unfencing, ..definitions.written.clone() };
    configuration.resources.iter_mut().for_each(keep_member_order);
    for (name, role) in &changes.target_roles {
        // The role of a group or clone applies to its members, except those with an override of their own.
        let own = |part: &str| part != name.as_str() && changes.target_roles.contains_key(part);
        for resource in &mut configuration.resources {
            if let Some(found) = find_resource(resource, name.as_str()) {
                set_role(found, *role, &own);
            }
        }
    }
    for (name, noted) in &changes.utilization {
        let found = configuration.resources.iter_mut().find_map(|resource| find_resource(resource, name.as_str()));
        if let Some(resource) = found {
            resource.utilization.insert(0, overriding_set("noted", attribute_values(noted)));
        }
    }
    configuration.constraints.locations.extend_from_slice(&changes.locations);
    apply_advice(&mut configuration, definitions, &changes.advice);
    // Without fence devices, an operator can still confirm that a node is off.
    if definitions.properties.fencing_enabled && configuration.fence_devices.is_empty() {
        configuration.fence_devices.push("an operator".to_owned());
    }
    let situation = Situation::just_started(configuration, i64::try_from(changes.time * 1000).unwrap_or(i64::MAX));
    Settings(changes, Resolved::new(situation, read_settings))
}

/// Returns the constraints for moves, bans and outdated copies of disks.
fn added_locations(cib: &Cib) -> Vec<Location> {
    let mut locations = Vec::new();
    for (name, node) in &cib.durable.overrides.moves {
        // For a promotable clone the promoted role moves, and only to a node where the agent offers promotion: an
        // instance whose data is out of date must not be promoted because of an earlier move.
        let promotable = cib.definitions.promotable_clone(name);
        let is_early = |clone| cib.durable.overrides.passing_moves.contains(name) && awaits_first_score(cib, clone);
        if promotable.is_some_and(|clone| !cib.offers_promotion(name, node) || is_early(clone)) {
            continue;
        }
        let subject = promotable.map_or_else(|| name.to_string(), |clone| clone.id.clone());
        locations.push(Location::on_node(
            Addition::Move,
            subject,
            promotable.map(|_| Role::Promoted),
            node,
            Score::MANDATORY,
        ));
    }
    for (name, nodes) in &cib.durable.overrides.bans {
        locations.extend(
            nodes.iter().map(|node| Location::on_node(Addition::Ban, name.to_string(), None, node, Score::NEVER)),
        );
    }
    for (disk, node) in cib.durable.attributes.outdated_copies() {
        let mirrors = cib.definitions.written.resources.iter().filter(|resource| uses_drbd_resource(resource, disk));
        let ban = |mirror: &Resource| {
            Location::on_node(Addition::OutdatedCopy, mirror.id.clone(), Some(Role::Promoted), node, Score::NEVER)
        };
        locations.extend(mirrors.map(ban));
    }
    locations
}

/// Returns `true` if only promotion scores can promote a clone, and there are none yet, as after its start.
fn awaits_first_score(cib: &Cib, clone: &Resource) -> bool {
    let constraints = &cib.definitions.written.constraints;
    let promotes = |it: &Location| {
        it.role == Some(Role::Promoted)
            && !matches!(&it.subject, LocationSubject::Resource(name) if cib.definitions.written.chain(name).is_some() && *name != clone.id)
            && !matches!(&it.preference, LocationPreference::Node(on) if on.score <= Score::ZERO)
    };
    !constraints.locations.iter().any(promotes)
        && !constraints
            .colocations
            .iter()
            .any(|it| it.dependent == clone.id && it.dependent_role == Some(Role::Promoted))
        && ResourceId::new(&clone.id)
            .is_ok_and(|name| cib.config.nodes.keys().all(|node| cib::promotion_offer(cib, &name, node).is_none()))
}

/// Starts the members of a cloned group in their order, unless the group itself sets `ordered`. The option `ordered` of
/// a clone is about its instances, but the scheduler also passes it to the group, as Pacemaker does.
fn keep_member_order(resource: &mut Resource) {
    if let ResourceKind::Clone(child) = &mut resource.kind
        && let ResourceKind::Group(_) = child.kind
    {
        let values = MetaAttributes { ordered: Some(true), ..MetaAttributes::default() };
        child.meta.push(AttributeSet { id: "member order".to_owned(), score: Score::NEVER, rule: None, values });
    }
}

/// Applies the timeouts and monitors that agents advise in their metadata, where the configuration has none.
fn apply_advice(configuration: &mut Configuration, definitions: &Definitions, advice: &AgentAdvice) {
    let milliseconds = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let agents = definitions.resources.values().filter(|it| !advice.timeouts(it).is_empty());
    for agent in agents.collect::<BTreeSet<_>>() {
        let timeouts = advice.timeouts(agent).into_iter();
        let timeouts = timeouts.map(|(name, time)| (name.as_str().to_owned(), milliseconds(time))).collect();
        configuration.advised_timeouts.push(AdvisedTimeouts { agent: agent.clone(), timeouts });
    }
    configuration.resources.iter_mut().for_each(|resource| complete_monitors(resource, false, definitions, advice));
}

fn complete_monitors(resource: &mut Resource, promotable: bool, definitions: &Definitions, advice: &AgentAdvice) {
    let promotable = promotable || resource.is_promotable();
    advice.complete_monitors(definitions, resource, promotable);
    resource.parts_mut().into_iter().for_each(|part| complete_monitors(part, promotable, definitions, advice));
}

/// Returns an attribute set that takes precedence over all others.
pub(in crate::planning) fn overriding_set<T>(id: &str, values: T) -> AttributeSet<T> {
    AttributeSet { id: id.to_owned(), score: Score::MANDATORY, rule: None, values }
}

fn attribute_values(noted: &BTreeMap<String, String>) -> Vec<Value> {
    noted.iter().map(|(name, value)| Value::new(name, value)).collect()
}

/// Returns the nodes with their overrides. Vote-only nodes are left out: they run no resources and need no fencing.
fn overridden_nodes(cib: &Cib) -> Vec<Node> {
    let mut nodes = cib.definitions.written.nodes.clone();
    nodes.retain(|node| node.kind != NodeKind::Ping);
    let Durable { overrides, attributes, .. } = &cib.durable;
    for node in &mut nodes {
        if let Some(noted) = attributes.nodes.get(node.name.as_str()) {
            let value = |(name, value): (&String, &String)| {
                Value::new(&cib.durable.service_names.attribute_of_resource(name), value)
            };
            node.attributes.insert(0, overriding_set("noted", noted.iter().map(value).collect()));
        }
        if let Some(noted) = attributes.node_utilization.get(node.name.as_str()) {
            node.utilization.insert(0, overriding_set("noted", attribute_values(noted)));
        }
        let Some(mode) = overrides.nodes.get(node.name.as_str()) else { continue };
        let (standby, maintenance) = match mode {
            NodeMode::Standby => ("true", "false"),
            NodeMode::Maintenance => ("false", "true"),
            NodeMode::Online => ("false", "false"),
        };
        let values = vec![Value::new("standby", standby), Value::new("maintenance", maintenance)];
        node.attributes.insert(0, overriding_set("override", values));
    }
    nodes
}

/// Returns `true` if a part of the resource manages this DRBD resource.
fn uses_drbd_resource(resource: &Resource, name: &str) -> bool {
    let parts = resource.with_contents().into_iter();
    parts.flat_map(|part| &part.params).flat_map(|set| &set.values).any(|it| *it == Value::new("drbd_resource", name))
}

pub(in crate::planning) fn find_resource<'r>(resource: &'r mut Resource, name: &str) -> Option<&'r mut Resource> {
    if resource.id == name {
        return Some(resource);
    }
    resource.parts_mut().into_iter().find_map(|part| find_resource(part, name))
}

fn set_role(resource: &mut Resource, role: TargetRole, own: &impl Fn(&str) -> bool) {
    if own(&resource.id) {
        return;
    }
    let target_role = Some(match role {
        TargetRole::Started => Role::Started,
        TargetRole::Stopped => Role::Stopped,
    });
    resource.meta.insert(0, overriding_set("override", MetaAttributes { target_role, ..MetaAttributes::default() }));
    for part in resource.parts_mut() {
        set_role(part, role, own);
    }
}
