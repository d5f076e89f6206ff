//! Passing changes of the [settings](super::settings) for a plan, for example the bans of a roll-out. Usually there
//! are none, and the plan shares the configuration.

use super::settings::{Settings, find_resource, overriding_set};
use crate::planning::Situation;
use crate::planning::ticket::ticket_dependents;
use cib::{Activity, Cib, RollOutStage};
use config::written::possible_values;
use config::{Addition, MetaAttributes, NodeId, NodeMode, OperationName, PropertyOptions, ResourceId, Role, Score};
use fencing::HistoryEntry;
use scheduler::situation::{Configuration, InstanceId, Location, LossPolicy, OrderKind, Resource};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Time after its fencing during which a node is not fenced again because of a ticket.
const FENCING_REPEAT_MS: u64 = 600_000;

/// Stickiness during a job. It outweighs all usual scores, but no mandatory ones.
const JOB_STICKINESS: i64 = 10_000;

/// Returns the configuration for a plan.
pub(in crate::planning) fn active_configuration(situation: &Situation<'_>, settings: &Settings) -> Arc<Configuration> {
    let mut configuration = Arc::clone(&settings.facts().situation.configuration);
    spare_fenced_nodes(&mut configuration, situation);
    avoid_unarmed_nodes(&mut configuration, situation.cib);
    // Without quorum, a ban that stops a resource could not be lifted.
    if situation.quorum.quorate {
        avoid_restarting_instances(&mut configuration, situation.cib);
        keep_places_of_turns(&mut configuration, situation.cib);
        make_planned_move(&mut configuration, situation.cib, settings.facts());
    }
    keep_for_jobs(&mut configuration, situation.cib);
    if situation.waiting_for_nodes {
        // The nodes not yet seen count as unclean, whatever `startup-fencing` says.
        let waiting = PropertyOptions { startup_fencing: Some(true), ..PropertyOptions::default() };
        Arc::make_mut(&mut configuration).properties.insert(0, overriding_set("waiting", waiting));
    }
    configuration
}

/// Bans resources from nodes whose watchdog is not armed. Those that run there may stay. So may a crashed standby: PAF
/// repairs it only in a transition that starts it again.
fn avoid_unarmed_nodes(configuration: &mut Arc<Configuration>, cib: &Cib) {
    for (node, status) in cib.status.nodes.iter().filter(|(node, _)| cib.fencing().lacks_watchdog(node)) {
        let stays = status.resources.iter().filter(|(id, it)| {
            it.activity() == Activity::Active || it.is_starting() || is_crashed_standby(cib, id, it)
        });
        let stays: BTreeSet<&str> = stays.map(|(id, _)| id.base_name()).collect();
        let is_absent = |top: &&Resource| !top.with_contents().iter().any(|part| stays.contains(part.id.as_str()));
        let ban = |top: &Resource| Location::on_node(Addition::Unarmed, top.id.clone(), None, node, Score::NEVER);
        let configuration = Arc::make_mut(configuration);
        configuration.constraints.locations.extend(configuration.resources.iter().filter(is_absent).map(ban));
    }
}

/// Returns `true` if the first probe has found a failed instance of a promotable clone, and not as promoted.
pub(in crate::planning) fn is_crashed_standby(cib: &Cib, id: &ResourceId, history: &cib::History) -> bool {
    history.activity() == Activity::Doubtful
        && history.records.iter().all(|it| it.report.is_probe())
        && history.runs_since == 0
        && !history.is_promoted()
        && cib.definitions.promotable_clone(id).is_some()
}

/// Keeps the resources of running jobs on their nodes, and those that they start after, unless they must leave. They
/// move to a better node after the run. This does not apply if scores can stand for a fault, as with rules for
/// connectivity or the health of nodes.
fn keep_for_jobs(configuration: &mut Arc<Configuration>, cib: &Cib) {
    let (written, score) = (&cib.definitions.written, Score::new(JOB_STICKINESS));
    let has_rules = written.constraints.rules().next().is_some();
    if has_rules || written.properties.iter().any(|set| set.values.node_health_strategy.is_some()) {
        return;
    }
    let running = cib.jobs().running().filter(|(job, run)| cib.jobs().suits_job(job, &run.node));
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
            let keep =
                |(node, _)| Location::on_node(Addition::Job, clone.id.clone(), Some(Role::Promoted), node, score);
            Arc::make_mut(configuration).constraints.locations.extend(nodes.map(keep));
        } else if possible_values(written, &around, |it| it.stickiness).iter().all(|it| *it < Some(score))
            && let Some(resource) =
                Arc::make_mut(configuration).resources.iter_mut().find_map(|it| find_resource(it, name.as_str()))
        {
            resource.meta.insert(
                0,
                overriding_set(
                    Addition::Job.as_str(),
                    MetaAttributes { stickiness: Some(score), ..MetaAttributes::default() },
                ),
            );
        }
    }
}

/// Applies the present move of a rebalance, unless it could hinder a recovery. An instance gets bans, because a score
/// would attract the other instances, and the promoted role.
fn make_planned_move(configuration: &mut Arc<Configuration>, cib: &Cib, facts: &scheduler::facts::Facts<'_>) {
    let Some(config::PlannedMove { resource, from, to }) = cib.durable.overrides.rebalance.first() else { return };
    let Some(top) = cib.definitions.written.chain(resource.base_name()).and_then(|it| it.first().copied()) else {
        return;
    };
    let Some(target) = cib.status.nodes.get(to).filter(|it| !it.leaving && cib.online_incarnation(to).is_some()) else {
        return;
    };
    let has_failed =
        target.resources.iter().any(|(id, it)| it.failure_count() > 0 && top.chain(id.base_name()).is_some());
    // While an instance is observed, the others must be free to recover.
    let is_active = |it: &ResourceId| cib.history(to, it).is_some_and(|it| it.activity() == Activity::Active);
    let has_arrived = cib.definitions.primitives(resource).iter().all(is_active);
    // The instance would stop on its source, and could start nowhere.
    let is_closed = facts.node_named(to.as_str()).is_none_or(|it| facts[it].standby || facts[it].maintenance)
        || cib.definitions.primitives(resource).iter().any(|it| cib.cluster().is_banned(it, to));
    if has_failed || has_arrived || is_closed || !cib.status.fencing.open.is_empty() {
        return;
    }
    let locations = &mut Arc::make_mut(configuration).constraints.locations;
    let locate = |node, score| Location::on_node(Addition::Rebalance, resource.to_string(), None, node, score);
    if !matches!(top.kind, config::written::ResourceKind::Clone(_)) {
        return locations.push(locate(to, Score::MANDATORY));
    }
    // Instances without numbers share their constraints.
    let alike = cib.definitions.primitives(resource).into_iter().filter(|_| top.id == resource.as_str());
    let others: BTreeSet<NodeId> =
        alike.flat_map(|it| cib.status.nodes.active_nodes(&it)).filter(|it| it != from).collect();
    let banned = cib.config.nodes.keys().filter(|it| *it != to && !others.contains(*it));
    locations.extend(banned.map(|node| locate(node, Score::NEVER)));
}

/// Applies the bans of roll-outs. The instance must not follow its dependent to a spare node.
fn avoid_restarting_instances(configuration: &mut Arc<Configuration>, cib: &Cib) {
    for (name, node) in cib.durable.roll_outs.values().flat_map(|it| &it.bans) {
        let role = cib.definitions.promotable_clone(name).map(|_| Role::Promoted);
        Arc::make_mut(configuration).constraints.locations.push(Location::on_node(
            Addition::RollOut,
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
        for it in Arc::make_mut(configuration)
            .constraints
            .colocations
            .iter_mut()
            .filter(|it| it.primary_role != Some(Role::Promoted))
        {
            if is_part(&it.primary) || it.sets.iter().flat_map(|set| &set.members).any(is_part) {
                it.influence = Some(false);
            }
        }
    }
}

/// Lets an instance that has stopped in its turn start on the same node, not on an equal spare one. The nodes of the
/// other instances get the same score, so that none of these moves.
fn keep_places_of_turns(configuration: &mut Arc<Configuration>, cib: &Cib) {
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
            Arc::make_mut(configuration)
                .constraints
                .locations
                .extend(stop.map(|(node, _)| Location::on_node(Addition::RollOut, id, None, node, Score::new(1))));
        }
        let used: BTreeSet<NodeId> = primitives.iter().flat_map(|it| cib.status.nodes.active_nodes(it)).collect();
        let is_kept = |node: &&NodeId| used.contains(*node) || it.turn.contains(&InstanceId::Node(node.to_string()));
        let kept: Vec<&NodeId> = cib.config.nodes.keys().filter(is_kept).collect();
        if used.len() < kept.len() && kept.len() < cib.config.nodes.len() {
            let keep = |node| Location::on_node(Addition::RollOut, clone.to_string(), None, node, Score::new(1));
            Arc::make_mut(configuration).constraints.locations.extend(kept.into_iter().map(keep));
        }
    }
}

/// Changes the policy `fence` to `stop` for resources without their ticket that run only on nodes which were fenced
/// recently. Something outside of the cluster has started them there, and fencing would repeat without end.
fn spare_fenced_nodes(configuration: &mut Arc<Configuration>, situation: &Situation<'_>) {
    let cib = situation.cib;
    let is_recent = |entry: &&HistoryEntry| {
        entry.result.is_ok() && situation.wall_ms.saturating_sub(entry.wall_ms) < FENCING_REPEAT_MS
    };
    let fenced: BTreeSet<&NodeId> = cib.fencing().fencings().filter(is_recent).map(|it| &it.target).collect();
    if configuration.constraints.tickets.is_empty() || !situation.members.iter().any(|it| fenced.contains(it)) {
        return;
    }
    let configuration = Arc::make_mut(configuration);
    let others = situation.members.iter().filter(|member| !fenced.contains(member));
    let running: BTreeSet<ResourceId> = others.flat_map(|node| cib.cluster().possibly_running(node)).collect();
    let runs = |part: &&Resource| running.iter().any(|it| it.base_name() == part.id);
    for at in 0..configuration.constraints.tickets.len() {
        let constraint = &configuration.constraints.tickets[at];
        if constraint.loss_policy == Some(LossPolicy::Fence)
            && !ticket_dependents(configuration, constraint).iter().any(runs)
        {
            configuration.constraints.tickets[at].loss_policy = Some(LossPolicy::Stop);
        }
    }
}

/// Makes all resources managed, and ends the maintenance mode of the cluster and these modes of nodes.
pub(in crate::planning) fn end_maintenance(configuration: &mut Configuration, modes: &[NodeMode]) {
    fn manage(resource: &mut Resource) {
        let managed = MetaAttributes { managed: Some(true), maintenance: Some(false), ..MetaAttributes::default() };
        resource.meta.push(overriding_set("managed", managed));
        resource.parts_mut().into_iter().for_each(manage);
    }
    configuration.resources.iter_mut().for_each(manage);
    let attributes = configuration.nodes.iter_mut().flat_map(|node| &mut node.attributes);
    let ends = |name: &str| match name {
        "standby" => modes.contains(&NodeMode::Standby),
        "maintenance" => modes.contains(&NodeMode::Maintenance),
        _ => false,
    };
    attributes.for_each(|set| set.values.retain(|value| !ends(&value.name)));
    let properties = PropertyOptions { maintenance_mode: Some(false), ..PropertyOptions::default() };
    configuration.properties.push(overriding_set("managed", properties));
}
