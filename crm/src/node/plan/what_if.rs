//! Previews: plans for a copy of the CIB. They change nothing, and any member can make them.

use super::forecast::{assume_scores, assume_started, preview_to_end};
use super::roll_out::{Pace, plan_with_steps};
use crate::host_check::HostNeeds;
use crate::planning::{self, Situation, exclusion_reason, unmanaged_at};
use crate::schedule::{MisplacedResource, Schedule, TargetPlace, format_reasons};
use crate::summary::misplaced_resources;
use api::control::{ControlResponse, PlannedAction, Refusal};
use api::{OverrideEdit, RefusedChange, join_names};
use cib::{Cib, NodeState, ProposedFile};
use config::{NodeId, ResourceId};
use membership::Incarnation;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Returns the schedule, with the reasons why resources run nowhere or stay where they should not be.
pub(crate) fn schedule_with_reasons(situation: &Situation<'_>) -> Result<Schedule, RefusedChange> {
    run_scheduler(situation).map(|schedule| add_reasons(situation, schedule))
}

/// Adds to a schedule the reasons why resources run nowhere, or stay where they should not be.
pub(crate) fn add_reasons(situation: &Situation<'_>, mut schedule: Schedule) -> Schedule {
    let is_down = |name: &ResourceId, places: &[_]| places.is_empty() || schedule.intended.contains(name);
    let nowhere = schedule.placement.iter().filter(|(name, places)| is_down(name, places));
    let staying = misplaced_resources(situation.cib, &schedule);
    let asked: Vec<ResourceId> = nowhere.map(|(name, _)| name).chain(staying.keys()).cloned().collect();
    for (resource, because) in planning::explain(situation, &asked) {
        if let Some(node) = staying.get(&resource).cloned() {
            schedule.staying.insert(resource, MisplacedResource { node, because });
        } else {
            schedule.reasons.insert(resource, vec![because]);
        }
    }
    schedule.after_jobs = moves_after_jobs(situation, &schedule);
    schedule.outdated = planning::outdated_unmanaged(situation);
    schedule.unpromoted = planning::explain_unpromoted(situation, &unpromoted_clones(situation.cib, &schedule));
    schedule
}

/// Returns the target nodes that would be different without the running jobs.
fn moves_after_jobs(situation: &Situation<'_>, schedule: &Schedule) -> BTreeMap<ResourceId, Vec<TargetPlace>> {
    if situation.cib.jobs().running().next().is_none() {
        return BTreeMap::new();
    }
    let mut cib = situation.cib.clone();
    cib.durable.jobs.clear();
    let mut later = run_scheduler(&Situation { cib: &cib, ..*situation }).map(|it| it.placement).unwrap_or_default();
    later.retain(|name, places| schedule.placement.get(name) != Some(places));
    later
}

/// Returns the placed resources of promotable clones of which no instance is promoted.
fn unpromoted_clones(cib: &Cib, schedule: &Schedule) -> Vec<ResourceId> {
    let none = |places: &[TargetPlace]| !places.is_empty() && places.iter().all(|place| !place.promoted);
    let placed = schedule.placement.iter().filter(|(_, places)| none(places));
    placed.map(|(name, _)| name).filter(|name| cib.definitions.promotable_clone(name).is_some()).cloned().collect()
}

/// Returns the differences and actions that a new cluster file would cause.
pub(crate) fn plan_for(situation: &Situation<'_>, file: &ProposedFile) -> ControlResponse {
    let config = &file.config;
    let now = situation.cib;
    if let Err(refused) =
        now.check_new_config(config).and_then(|()| cib::check_takeovers(now, config, situation.wall_ms))
    {
        return refusal_response(refused);
    }
    let mut differences = config::diff(&now.config, config);
    for (old, new) in now.renamed_by(config) {
        let text = config::describe_rename(old.as_str(), new.as_str());
        let is_running =
            now.definitions.primitives(&old).iter().any(|name| !now.status.nodes.active_nodes(name).is_empty());
        let difference = differences.iter_mut().find(|difference| is_running && **difference == text);
        difference.into_iter().for_each(|difference| difference.push_str("; it keeps running"));
    }
    let mut cib = now.with_config(file.text.clone(), Arc::clone(config));
    assume_started(&mut cib, situation.wall_ms);
    for name in unmanaged_at(&cib, situation.wall_ms).iter().filter(|name| cib.is_stopping(name)) {
        let nodes = cib.status.nodes.active_nodes(name);
        if !nodes.is_empty() {
            let nodes = join_names(&nodes);
            differences.push(format!("{name} is unmanaged: it keeps running on {nodes}, outside the cluster"));
        }
    }
    let after = Situation { cib: &cib, looks_ahead: true, ..*situation };
    let schedule = match schedule_with_reasons(&after) {
        Ok(schedule) => schedule,
        Err(refused) => return refusal_response(refused),
    };
    let nowhere = |name: &&ResourceId| schedule.placement.get(*name).is_some_and(Vec::is_empty);
    let stopped = cib.config.resource_order.iter().filter(nowhere);
    let stopped = stopped.map(|name| PlannedAction {
        what: format!("{name} runs nowhere"),
        why: format_reasons(&schedule, name),
        call: None,
        anyway: false,
        interrupts: None,
        fences: None,
        after: None,
    });
    ControlResponse::Plan {
        base: now.durable.base(),
        differences,
        stopped: stopped.collect(),
        preview: preview_to_end(situation, &after, &schedule),
        warnings: file.warnings.clone(),
        needs_host_check: HostNeeds::added_by(config, &now.config) != HostNeeds::default(),
        needs_validation: planning::needs_validation(config, &now.config),
    }
}

/// Checks whether a move is possible. Fails with the reason if the resource cannot run on the target, or if there is
/// nothing to move.
pub(crate) fn check_move(situation: &Situation<'_>, edit: &OverrideEdit) -> Result<(), RefusedChange> {
    if let OverrideEdit::Rebalance(moves) = edit {
        return super::rebalance::check_first_move(situation, moves);
    }
    let Some((resource, node)) = edit.destination() else { return Ok(()) };
    let cib = situation.cib;
    if cib.online_incarnation(node).is_none() {
        let message = format!("{resource} cannot be moved to {node}: {node} is not online");
        return Err(RefusedChange::new(Refusal::Invalid, message, None));
    }
    let promotable = cib.definitions.promotable_clone(resource).is_some();
    if promotable && !cib.offers_promotion(resource, node) {
        let message = format!("{resource} cannot be promoted on {node}: its agent has set no promotion score there");
        let hint = format!("see its promotion scores: paceline node attribute {node}");
        return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
    }
    if !promotable {
        check_instances(situation, resource, node)?;
    }
    let mut copy = cib.clone();
    edit.apply_to(&mut copy.durable.overrides);
    let moved = Situation { cib: &copy, ..*situation };
    let schedule = schedule_with_reasons(&moved)?;
    for primitive in cib.definitions.primitives(resource) {
        let there = |places: &Vec<TargetPlace>| {
            places.iter().any(|place| place.node == *node && (place.promoted || !promotable))
        };
        if schedule.placement.get(&primitive).is_some_and(|places| !there(places)) {
            let why = exclusion_reason(&moved, &primitive, node)
                .or_else(|| Some(schedule.reasons.get(&primitive)?.join("; ")))
                .unwrap_or_else(|| "a mandatory score keeps it on another node".to_owned());
            let what = if promotable { "promoted on" } else { "moved to" };
            let message = format!("{resource} cannot be {what} {node}: {why}");
            let hint = format!("see: paceline explain {resource} --node {node}");
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(&hint)));
        }
    }
    Ok(())
}

/// Returns the first temporary move that is complete: the resource runs on the target and would stay without the move,
/// also when all planned work has ended.
pub(crate) fn completed_move(situation: &Situation<'_>) -> Option<OverrideEdit> {
    let overrides = &situation.cib.durable.overrides;
    let moves = overrides.passing_moves.iter().filter_map(|resource| Some((resource, overrides.moves.get(resource)?)));
    moves.into_iter().find_map(|(resource, at)| {
        let edit = OverrideEdit::EndMove { resource: resource.clone(), at: at.clone() };
        let mut copy = situation.cib.clone();
        copy.durable.jobs.clear();
        edit.apply_to(&mut copy.durable.overrides);
        let schedule = run_scheduler(&Situation { cib: &copy, ..*situation }).ok()?;
        let promotable = situation.cib.definitions.promotable_clone(resource).is_some();
        let is_there = |placement: &BTreeMap<ResourceId, Vec<TargetPlace>>| {
            situation.cib.definitions.primitives(resource).iter().all(|primitive| {
                let places = placement.get(primitive).map(Vec::as_slice).unwrap_or_default();
                places.iter().any(|place| place.node == *at && (place.promoted || !promotable))
            })
        };
        let stays = schedule.graph.is_empty() && is_there(&schedule.placement);
        (stays && is_there(&placement_with_all_nodes(situation, copy))).then_some(edit)
    })
}

/// Returns where resources would run after all maintenance, when all nodes are back and their replicas have caught up.
fn placement_with_all_nodes(situation: &Situation<'_>, mut cib: Cib) -> BTreeMap<ResourceId, Vec<TargetPlace>> {
    cib.durable.reboots = api::Reboots::default();
    cib.durable.roll_outs.values_mut().for_each(|it| it.bans.clear());
    let mut members = situation.members.clone();
    for (node, status) in cib.status.nodes.iter_mut().filter(|(_, it)| it.leaving || it.state == NodeState::Offline) {
        (status.state, status.leaving) = (NodeState::Online { incarnation: Incarnation(0) }, false);
        status.connected_to.clone_from(situation.members);
        members.insert(node.clone());
    }
    let place = |cib: &Cib| planning::placement_after_maintenance(&Situation { cib, members: &members, ..*situation });
    let placement = place(&cib);
    if assume_scores(&mut cib, &placement) { place(&cib) } else { placement }
}

/// Refuses to move a clone to a node that already has an instance, because all instances are alike.
fn check_instances(situation: &Situation<'_>, resource: &ResourceId, node: &NodeId) -> Result<(), RefusedChange> {
    let cib = situation.cib;
    let primitives = cib.definitions.primitives(resource);
    let clones = cib.definitions.clones();
    if !primitives.iter().any(|primitive| clones.contains_key(primitive.as_str())) {
        return Ok(());
    }
    let schedule = schedule_with_reasons(situation)?;
    for primitive in primitives {
        let places = schedule.placement.get(&primitive).map(Vec::as_slice).unwrap_or_default();
        if places.iter().any(|place| place.node == *node) {
            let on = join_names(places.iter().map(|place| &place.node));
            let message = format!("there is nothing to move: {resource} is a clone and runs on {on}");
            let hint = "to keep it off a node, use `avoid` in the cluster file";
            return Err(RefusedChange::new(Refusal::Invalid, message, Some(hint)));
        }
    }
    Ok(())
}

/// Converts a refusal into a response.
pub(crate) fn refusal_response(refused: RefusedChange) -> ControlResponse {
    ControlResponse::Refused { kind: refused.kind, message: refused.message, hint: refused.hint }
}

/// Returns the refusal for requests while no view is synchronised.
pub(crate) fn unsynced_refusal(awaited: &[NodeId]) -> RefusedChange {
    let message = if awaited.is_empty() {
        "this node has not joined its cluster yet".to_owned()
    } else {
        format!("the members of a new view are being synchronised (waiting for {})", join_names(awaited))
    };
    RefusedChange::new(Refusal::Unavailable, message, Some("try again in a moment"))
}

/// Runs the scheduler. Fails if all actions that it planned are unsafe.
pub(crate) fn run_scheduler(situation: &Situation<'_>) -> Result<Schedule, RefusedChange> {
    plan_with_steps(situation, Pace::Reactions).map_err(unsafe_refusal)
}

pub(super) fn unsafe_refusal(bug: planning::UnsafePlan) -> RefusedChange {
    RefusedChange::new(Refusal::Unavailable, bug.to_string(), Some("please report it, with the cluster file"))
}
