//! Merges the operators' overrides into the configuration: node modes become node attributes, target roles become meta
//! attributes, moves and bans become location constraints.

use super::Situation;
use cib::{Activity, Cib, Durable, RollOutStage};
use config::written::possible_values;
use config::{MetaAttributes, NodeId, NodeMode, OperationName, PropertyOptions, ResourceId, Role, Score, TargetRole};
use fencing::HistoryEntry;
use scheduler::reason::{
    BAN_CONSTRAINT, MOVE_CONSTRAINT, OUTDATED_CONSTRAINT, ROLL_OUT_CONSTRAINT, UNARMED_CONSTRAINT, UNSTABLE_CONSTRAINT,
};
use scheduler::situation::{
    AdvisedTimeouts, AttributeSet, Configuration, Discovery, InstanceId, Location, LocationPreference, LocationScore,
    LocationSubject, LossPolicy, NodeKind, OrderKind, Resource, ResourceKind, Value,
};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Time after its fencing during which a node is not fenced again because of a ticket.
const FENCING_REPEAT_MS: u64 = 600_000;

/// Stickiness during a job. It outweighs all usual scores, but no mandatory ones.
const JOB_STICKINESS: i64 = 10_000;

/// Returns the active configuration with all overrides, and the settings that agents advise.
pub(super) fn active_configuration(situation: &Situation<'_>) -> Configuration {
    let mut configuration = with_overrides(situation.cib);
    spare_fenced_nodes(&mut configuration, situation);
    avoid_nodes(&mut configuration, situation.cib);
    // Without quorum, a ban that stops a resource could not be lifted.
    if situation.quorum.quorate {
        avoid_restarting_instances(&mut configuration, situation.cib);
        keep_places_of_turns(&mut configuration, situation.cib);
    }
    keep_for_jobs(&mut configuration, situation.cib);
    set_properties(&mut configuration, situation);
    apply_advice(&mut configuration, situation.cib);
    configuration.unfencing = situation.cib.status.nodes.keys().any(|node| !situation.cib.fencing().is_unfenced(node));
    configuration
}

/// Returns a cluster with the settings that apply at this time. All nodes are online, and no operation has run.
pub(crate) fn settings_at(cib: &Cib, wall_ms: u64) -> scheduler::situation::Situation {
    let now_ms = i64::try_from(wall_ms).unwrap_or(i64::MAX);
    scheduler::situation::Situation::just_started(with_overrides(cib), now_ms)
}

/// Returns the active configuration with all overrides.
fn with_overrides(cib: &Cib) -> Configuration {
    let mut configuration = cib.definitions.written.clone();
    configuration.resources.iter_mut().for_each(keep_member_order);
    // Vote-only nodes are left out: they run no resources, are not probed and need no fencing.
    configuration.nodes.retain(|node| node.kind != NodeKind::Ping);
    apply_node_overrides(&mut configuration, cib);
    for (name, role) in &cib.durable.overrides.target_roles {
        // The role of a group or clone applies to its members, except those with an override of their own.
        let own = |part: &str| part != name.as_str() && cib.durable.overrides.target_roles.contains_key(part);
        for resource in &mut configuration.resources {
            if let Some(found) = find_resource(resource, name.as_str()) {
                set_role(found, *role, &own);
            }
        }
    }
    for (name, noted) in &cib.durable.attributes.resource_utilization {
        let found = configuration.resources.iter_mut().find_map(|resource| find_resource(resource, name.as_str()));
        if let Some(resource) = found {
            resource.utilization.insert(0, overriding_set("noted", attribute_values(noted)));
        }
    }
    let locations = &mut configuration.constraints.locations;
    for (name, node) in &cib.durable.overrides.moves {
        // For a promotable clone the promoted role moves, and only to a node where the agent offers promotion: an
        // instance whose data is out of date must not be promoted because of an earlier move.
        let promotable = cib.definitions.promotable_clone(name);
        let is_early = |clone| cib.durable.overrides.passing_moves.contains(name) && awaits_first_score(cib, clone);
        if promotable.is_some_and(|clone| !cib.offers_promotion(name, node) || is_early(clone)) {
            continue;
        }
        let subject = promotable.map_or_else(|| name.to_string(), |clone| clone.id.clone());
        locations.push(place(MOVE_CONSTRAINT, subject, promotable.map(|_| Role::Promoted), node, Score::MANDATORY));
    }
    for (name, nodes) in &cib.durable.overrides.bans {
        locations.extend(nodes.iter().map(|node| place(BAN_CONSTRAINT, name.to_string(), None, node, Score::NEVER)));
    }
    for (disk, node) in cib.durable.attributes.outdated_copies() {
        let mirrors = configuration.resources.iter().filter(|resource| uses_drbd_resource(resource, disk));
        let ban =
            |mirror: &Resource| place(OUTDATED_CONSTRAINT, mirror.id.clone(), Some(Role::Promoted), node, Score::NEVER);
        locations.extend(mirrors.map(ban));
    }
    configuration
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

/// Bans resources from nodes that are unstable, or whose watchdog is not armed. Those that run there may stay. So
/// may a crashed standby: PAF repairs it only in a transition that starts it again.
fn avoid_nodes(configuration: &mut Configuration, cib: &Cib) {
    for (node, status) in &cib.status.nodes {
        let unarmed = cib.fencing().lacks_watchdog(node).then_some(UNARMED_CONSTRAINT);
        let Some(id) = unarmed.or(cib.fencing().is_avoided(node).then_some(UNSTABLE_CONSTRAINT)) else { continue };
        let stays = status.resources.iter().filter(|(id, it)| {
            it.activity() == Activity::Active || it.is_starting() || is_crashed_standby(cib, id, it)
        });
        let stays: BTreeSet<&str> = stays.map(|(id, _)| id.base_name()).collect();
        let is_absent = |top: &&Resource| !top.with_contents().iter().any(|part| stays.contains(part.id.as_str()));
        let ban = |top: &Resource| place(id, top.id.clone(), None, node, Score::NEVER);
        configuration.constraints.locations.extend(configuration.resources.iter().filter(is_absent).map(ban));
    }
}

/// Returns `true` if the first probe has found a failed instance of a promotable clone, and not as promoted.
pub(super) fn is_crashed_standby(cib: &Cib, id: &ResourceId, history: &cib::History) -> bool {
    history.activity() == Activity::Doubtful
        && history.records.iter().all(|it| it.report.is_probe())
        && history.runs_since == 0
        && !history.is_promoted()
        && cib.definitions.promotable_clone(id).is_some()
}

/// Keeps the resources of running jobs on their nodes, and those that they start after, unless they must leave. They
/// move to a better node after the run. This does not apply if scores can stand for a fault, as with rules for
/// connectivity or the health of nodes.
fn keep_for_jobs(configuration: &mut Configuration, cib: &Cib) {
    let (written, score) = (&cib.definitions.written, Score::new(JOB_STICKINESS));
    let has_rules =
        written.constraints.locations.iter().any(|it| matches!(it.preference, LocationPreference::Rules(_)));
    if has_rules || written.properties.iter().any(|set| set.values.node_health_strategy.is_some()) {
        return;
    }
    let running = cib.jobs().running().filter(|(job, run)| cib.jobs().runs_well(&job.with, &run.node));
    let (mut next, mut kept) =
        (Vec::from_iter(running.flat_map(|(job, _)| cib.definitions.primitives(&job.with))), BTreeSet::new());
    while let Some(name) = next.pop() {
        let Some(around) = written.chain(name.as_str()).filter(|_| kept.insert(name.clone())) else { continue };
        let orders = written
            .constraints
            .orders
            .iter()
            .filter(|it| it.kind == OrderKind::Mandatory && around[0].chain(&it.then).is_some());
        next.extend(
            orders.filter_map(|it| ResourceId::new(&it.first).ok()).flat_map(|it| cib.definitions.primitives(&it)),
        );
        if let Some(clone) = cib.definitions.promotable_clone(&name) {
            let is_primary = |(id, it): (&ResourceId, &cib::History)| {
                id.base_name() == name.as_str() && it.is_promoted() && it.activity() == Activity::Active
            };
            let nodes = cib
                .status
                .nodes
                .iter()
                .filter(|(node, it)| it.resources.iter().any(is_primary) && cib.offers_promotion(&name, node));
            let keep = |(node, _)| place("of a running job", clone.id.clone(), Some(Role::Promoted), node, score);
            configuration.constraints.locations.extend(nodes.map(keep));
        } else if possible_values(written, &around, |it| it.stickiness).iter().all(|it| *it < Some(score))
            && let Some(resource) = configuration.resources.iter_mut().find_map(|it| find_resource(it, name.as_str()))
        {
            resource.meta.insert(
                0,
                overriding_set("job", MetaAttributes { stickiness: Some(score), ..MetaAttributes::default() }),
            );
        }
    }
}

/// Applies the bans of roll-outs. The instance must not follow its dependent to a spare node.
fn avoid_restarting_instances(configuration: &mut Configuration, cib: &Cib) {
    for (name, node) in cib.durable.roll_outs.values().flat_map(|it| &it.bans) {
        let role = cib.definitions.promotable_clone(name).map(|_| Role::Promoted);
        configuration.constraints.locations.push(place(
            ROLL_OUT_CONSTRAINT,
            name.to_string(),
            role,
            node,
            Score::NEVER,
        ));
    }
    for (clone, _) in cib.durable.roll_outs.iter().filter(|(_, it)| !it.bans.is_empty()) {
        let is_part = |name: &String| {
            ResourceId::new(name).is_ok_and(|it| cib::roll_out_of(cib, &it).is_some_and(|it| it.0 == clone))
        };
        for it in configuration.constraints.colocations.iter_mut().filter(|it| it.primary_role != Some(Role::Promoted))
        {
            if is_part(&it.primary) || it.sets.iter().flat_map(|set| &set.members).any(is_part) {
                it.influence = Some(false);
            }
        }
    }
}

/// Lets an instance that has stopped in its turn start on the same node, not on an equal spare one. The nodes of the
/// other instances get the same score, so that none of these moves.
fn keep_places_of_turns(configuration: &mut Configuration, cib: &Cib) {
    // A score would allow the node.
    if !cib.config.properties.symmetric_cluster {
        return;
    }
    for (clone, it) in cib.durable.roll_outs.iter().filter(|(_, it)| it.stage == RollOutStage::Restarting) {
        let primitives = cib.definitions.primitives(clone);
        let numbers =
            it.turn.iter().filter_map(|it| if let InstanceId::Number(number) = it { Some(number) } else { None });
        for id in numbers.filter_map(|number| Some(format!("{}:{number}", primitives.first()?))) {
            let histories =
                cib.status.nodes.iter().filter_map(|(node, it)| Some((node, it.resources.get(id.as_str())?)));
            let records = histories.flat_map(|(node, it)| it.records.iter().map(move |it| (node, it)));
            let stop = records.max_by_key(|(_, it)| it.call).filter(|(_, it)| it.report.name == OperationName::Stop);
            configuration
                .constraints
                .locations
                .extend(stop.map(|(node, _)| place(ROLL_OUT_CONSTRAINT, id, None, node, Score::new(1))));
        }
        let used: BTreeSet<NodeId> = primitives.iter().flat_map(|it| cib.status.nodes.active_nodes(it)).collect();
        let is_kept = |node: &&NodeId| used.contains(*node) || it.turn.contains(&InstanceId::Node(node.to_string()));
        let kept: Vec<&NodeId> = cib.config.nodes.keys().filter(is_kept).collect();
        if used.len() < kept.len() && kept.len() < cib.config.nodes.len() {
            let keep = |node| place(ROLL_OUT_CONSTRAINT, clone.to_string(), None, node, Score::new(1));
            configuration.constraints.locations.extend(kept.into_iter().map(keep));
        }
    }
}

fn place(id: &str, subject: String, role: Option<Role>, node: &NodeId, score: Score) -> Location {
    Location {
        id: id.to_owned(),
        subject: LocationSubject::Resource(subject),
        role,
        discovery: Discovery::Always,
        preference: LocationPreference::Node(LocationScore { node: node.to_string(), score }),
        lifetime: None,
    }
}

/// Changes the policy `fence` to `stop` for resources without their ticket that run only on nodes which were fenced
/// recently. Something outside of the cluster has started them there, and fencing would repeat without end.
fn spare_fenced_nodes(configuration: &mut Configuration, situation: &Situation<'_>) {
    let cib = situation.cib;
    let is_recent = |entry: &&HistoryEntry| {
        entry.result.is_ok() && situation.wall_ms.saturating_sub(entry.wall_ms) < FENCING_REPEAT_MS
    };
    let fenced: BTreeSet<&NodeId> = cib.fencing().fencings().filter(is_recent).map(|it| &it.target).collect();
    if !situation.members.iter().any(|member| fenced.contains(member)) {
        return;
    }
    let others = situation.members.iter().filter(|member| !fenced.contains(member));
    let running: BTreeSet<ResourceId> = others.flat_map(|node| cib.cluster().possibly_running(node)).collect();
    let runs = |resource: &Resource| {
        resource.with_contents().iter().any(|part| running.iter().any(|it| it.base_name() == part.id))
    };
    for constraint in &mut configuration.constraints.tickets {
        let members = constraint.sets.iter().flat_map(|set| &set.members);
        let mut names: BTreeSet<&String> = members.chain([&constraint.resource]).collect();
        let tags = configuration.tags.iter().filter(|tag| names.contains(&tag.id)).flat_map(|tag| &tag.members);
        names.extend(tags.collect::<Vec<_>>());
        let is_named = |part: &&Resource| {
            names.contains(&part.id) || part.template.as_ref().is_some_and(|template| names.contains(template))
        };
        let mut resources = configuration.resources.iter().flat_map(Resource::with_contents).filter(is_named);
        if constraint.loss_policy == Some(LossPolicy::Fence) && !resources.any(runs) {
            constraint.loss_policy = Some(LossPolicy::Stop);
        }
    }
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
fn apply_advice(configuration: &mut Configuration, cib: &Cib) {
    let milliseconds = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let agents = cib.definitions.resources.values().filter(|it| !cib.status.advice.timeouts(it).is_empty());
    for agent in agents.collect::<BTreeSet<_>>() {
        let timeouts = cib.status.advice.timeouts(agent).into_iter();
        let timeouts = timeouts.map(|(name, time)| (name.as_str().to_owned(), milliseconds(time))).collect();
        configuration.advised_timeouts.push(AdvisedTimeouts { agent: agent.clone(), timeouts });
    }
    configuration.resources.iter_mut().for_each(|resource| complete_monitors(resource, false, cib));
}

fn complete_monitors(resource: &mut Resource, promotable: bool, cib: &Cib) {
    let promotable = promotable || resource.is_promotable();
    cib.status.advice.complete_monitors(&cib.definitions, resource, promotable);
    resource.parts_mut().into_iter().for_each(|part| complete_monitors(part, promotable, cib));
}

/// Returns an attribute set that takes precedence over all others.
fn overriding_set<T>(id: &str, values: T) -> AttributeSet<T> {
    AttributeSet { id: id.to_owned(), score: Score::MANDATORY, rule: None, values }
}

fn attribute_values(noted: &BTreeMap<String, String>) -> Vec<Value> {
    noted.iter().map(|(name, value)| Value::new(name, value)).collect()
}

fn apply_node_overrides(configuration: &mut Configuration, cib: &Cib) {
    let Durable { overrides, attributes, .. } = &cib.durable;
    for node in &mut configuration.nodes {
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
}

/// Makes all resources managed, and ends all standby and maintenance modes.
pub(super) fn end_maintenance(configuration: &mut Configuration) {
    fn manage(resource: &mut Resource) {
        let managed = MetaAttributes { managed: Some(true), maintenance: Some(false), ..MetaAttributes::default() };
        resource.meta.insert(0, overriding_set("managed", managed));
        resource.parts_mut().into_iter().for_each(manage);
    }
    configuration.resources.iter_mut().for_each(manage);
    let attributes = configuration.nodes.iter_mut().flat_map(|node| &mut node.attributes);
    attributes.for_each(|set| set.values.retain(|value| value.name != "standby" && value.name != "maintenance"));
    let properties = PropertyOptions { maintenance_mode: Some(false), ..PropertyOptions::default() };
    configuration.properties.insert(0, overriding_set("managed", properties));
}

/// Returns `true` if a part of the resource manages this DRBD resource.
fn uses_drbd_resource(resource: &Resource, name: &str) -> bool {
    let parts = resource.with_contents().into_iter();
    parts.flat_map(|part| &part.params).flat_map(|set| &set.values).any(|it| *it == Value::new("drbd_resource", name))
}

fn find_resource<'r>(resource: &'r mut Resource, name: &str) -> Option<&'r mut Resource> {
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

/// Sets properties that depend on the situation. While the cluster waits for nodes not yet seen, these count as
/// unclean, whatever `startup-fencing` says. Without fence devices an operator can still confirm that a node is off.
fn set_properties(configuration: &mut Configuration, situation: &Situation<'_>) {
    let properties = &situation.cib.config.properties;
    if situation.waiting_for_nodes {
        let waiting = PropertyOptions { startup_fencing: Some(true), ..PropertyOptions::default() };
        configuration.properties.insert(0, overriding_set("waiting", waiting));
    }
    if properties.fencing_enabled && configuration.fence_devices.is_empty() {
        configuration.fence_devices.push("an operator".to_owned());
    }
}

/// Returns the resources that the cluster file makes unmanaged at this time, as the scheduler evaluates its rules.
/// Members must not change the CIB based on this, because their clocks differ.
pub(crate) fn unmanaged_at(cib: &Cib, wall_ms: u64) -> BTreeSet<ResourceId> {
    let mut found = cib.definitions.possibly_unmanaged().clone();
    if !found.is_empty() {
        let settings = settings_at(cib, wall_ms);
        let facts = scheduler::facts::read(&settings);
        found.retain(|name| facts.resource_named(name.as_str()).is_some_and(|at| !facts[at].managed));
    }
    found
}
