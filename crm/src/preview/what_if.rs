//! Previews: plans for a copy of the CIB. They change nothing, and any member can make them.

use super::forecast::{Forecast, subtract_baseline};
use super::trial::{Trial, assume_scores, has_primary};
use crate::host_check::HostNeeds;
use crate::planning::effects::operations;
use crate::planning::roll_out::{Pace, is_on, plan_with_steps};
use crate::planning::{self, LastPlan, Part, Situation, exclusion_reason, unmanaged_at};
use crate::schedule::{Details, MisplacedResource, Places, Schedule, TargetPlace, format_reasons};
use crate::summary::{derive_rows, is_managed, misplaced_resources};
use api::control::{ControlResponse, PlannedAction, Refusal};
use api::{OverrideEdit, RefusedChange, join_names};
use cib::{Cib, CibChange, NodeState, ProposedFile};
use config::{NodeId, NodeMode, OperationName, ResourceId, Scope};
use membership::Incarnation;
use std::cell::LazyCell;
use std::sync::Arc;

/// Returns the plan for the summary, with its rows.
pub(crate) fn plan_for_clients(last: Option<&LastPlan>, now: &Situation<'_>) -> Result<Arc<LastPlan>, RefusedChange> {
    Ok(with_rows(last, LastPlan::update(last, now, schedule_with_reasons)?))
}

/// Like [`plan_for_clients`], with the schedule and the situation of a plan of the DC.
pub(crate) fn with_reasons(last: Option<&LastPlan>, of_dc: &LastPlan) -> Arc<LastPlan> {
    with_rows(last, of_dc.reuse(last, explain_schedule))
}

fn with_rows(last: Option<&LastPlan>, (mut plan, part): (LastPlan, Option<Part>)) -> Arc<LastPlan> {
    let (now, known) = (plan.situation(), last.zip(part.as_ref().map(|it| &it.scope)));
    plan.rows = derive_rows(now.cib, Some(&plan.schedule), (now.quorum.quorate, now.wall_ms), known);
    Arc::new(plan)
}

/// Returns the schedule, with the reasons why resources run nowhere or stay where they should not be.
pub(crate) fn schedule_with_reasons(situation: &Situation<'_>) -> Result<Schedule, RefusedChange> {
    Ok(explain_schedule(situation, run_scheduler(situation)?))
}

/// Like [`add_reasons`]. The resources that need such a reason count as unsettled, so that it stays true.
fn explain_schedule(situation: &Situation<'_>, schedule: Schedule) -> Schedule {
    let mut schedule = add_reasons(situation, schedule);
    let Details { staying, after_jobs, if_managed, unpromoted, outdated } = &schedule.details;
    let names = staying.keys().chain(after_jobs.keys()).chain(if_managed.keys()).chain(unpromoted.keys());
    let names = names.chain(outdated.keys().map(|it| &it.1)).map(|it| it.base_name().to_owned());
    schedule.unsettled = schedule.unsettled.take().map(|it| it.into_iter().chain(names).collect());
    schedule
}

/// Adds to a schedule the reasons why resources run nowhere, or stay where they should not be.
fn add_reasons(situation: &Situation<'_>, mut schedule: Schedule) -> Schedule {
    let is_down = |name: &ResourceId, places: &[_]| places.is_empty() || schedule.intended.contains(name);
    let nowhere = schedule.placement.iter().filter(|(name, places)| is_down(name, places));
    let staying = misplaced_resources(situation.cib, &schedule);
    let asked: Vec<ResourceId> = nowhere.map(|(name, _)| name).chain(staying.keys()).cloned().collect();
    for (resource, because) in planning::explain(situation, &asked) {
        if let Some(node) = staying.get(&resource).cloned() {
            schedule.details.staying.insert(resource, MisplacedResource { node, because });
        } else {
            schedule.reasons.set(&resource, Some(vec![because]));
        }
    }
    schedule.details.after_jobs = moves_after_jobs(situation, &schedule);
    schedule.details.if_managed = place_unmanaged_clones(situation);
    schedule.details.outdated = planning::compare_definitions(situation);
    schedule.details.unpromoted = planning::explain_unpromoted(situation, &unpromoted_clones(situation.cib, &schedule));
    schedule
}

/// Returns the target nodes that would be different without the running jobs.
fn moves_after_jobs(situation: &Situation<'_>, schedule: &Schedule) -> Places {
    if situation.cib.jobs().running().next().is_none() {
        return Places::default();
    }
    let mut cib = situation.cib.clone();
    cib.durable.jobs.clear();
    let mut later = run_scheduler(&Situation { cib: &cib, ..*situation }).map(|it| it.placement).unwrap_or_default();
    later.retain(|name, places| schedule.placement.get(name) != Some(places));
    later
}

/// Returns the target nodes that clones would have if they were managed on all nodes. The real plan has no place for an
/// unmanaged instance that does not run.
fn place_unmanaged_clones(situation: &Situation<'_>) -> Places {
    let (cib, settings) = (situation.cib, planning::settings_at(situation.cib, situation.wall_ms));
    let clones = cib.definitions.clones();
    let is_unmanaged_clone = |name: &ResourceId| {
        clones.contains_key(name.as_str()) && !cib.config.nodes.keys().all(|it| is_managed(settings.facts(), it, name))
    };
    if !cib.config.resources.keys().any(is_unmanaged_clone) {
        return Places::default();
    }
    let mut placement = planning::placement_if_managed(situation, &[NodeMode::Maintenance]);
    placement.retain(|name, _| is_unmanaged_clone(name));
    placement
}

/// Returns the placed resources of promotable clones of which no instance is promoted.
fn unpromoted_clones(cib: &Cib, schedule: &Schedule) -> Vec<ResourceId> {
    let none = |places: &[TargetPlace]| !places.is_empty() && places.iter().all(|place| !place.promoted);
    let placed = schedule.placement.iter().filter(|(_, places)| none(places));
    placed.map(|(name, _)| name).filter(|name| cib.definitions.promotable_clone(name).is_some()).cloned().collect()
}

/// Returns the differences and actions that a new cluster file would cause.
pub(crate) fn preview_file(
    last: Option<&LastPlan>,
    situation: &Situation<'_>,
    file: &ProposedFile,
) -> Result<ControlResponse, RefusedChange> {
    situation.cib.fencing().check_new_risks(&file.config)?;
    // The reply lists all resources that run nowhere.
    let stopped = last.into_iter().flat_map(|it| &it.schedule.intended).map(ToString::to_string);
    let widen = |scope: Scope| situation.cib.touched_by(file, scope.into_iter().chain(stopped).collect());
    LastPlan::preview(last, situation, widen, |part, scope| match scope {
        Some(scope) => {
            plan_for(part, &ProposedFile::new(&file.text, file.config.select(scope), part.cib), &file.warnings)
        }
        None => plan_for(part, file, &file.warnings),
    })
}

fn plan_for(
    situation: &Situation<'_>,
    file: &ProposedFile,
    warnings: &[config::Problem],
) -> Result<ControlResponse, RefusedChange> {
    let (config, now, change) = (&file.config, situation.cib, file.change_of(situation.cib));
    let mut differences = config::diff(&now.config, config);
    let mut trial = Trial::new(situation);
    trial.apply_file(file)?;
    let cib = &trial.cib;
    for name in unmanaged_at(cib, situation.wall_ms).iter().filter(|name| cib.is_stopping(name)) {
        let nodes = cib.status.nodes.active_nodes(name);
        if !nodes.is_empty() {
            let is_held = nodes.iter().any(|node| cib.cluster().has_own_maintenance(node));
            let end = if is_held { " until the maintenance mode ends" } else { ", outside the cluster" };
            differences.push(format!("{name} is unmanaged: it keeps running on {}{end}", join_names(&nodes)));
        }
    }
    for name in change.redefined.iter().filter(|it| now.may_run_unseen(it)) {
        let nodes = now.status.nodes.active_nodes(name);
        let seen = if nodes.is_empty() { "stopped".to_owned() } else { format!("on {}", join_names(&nodes)) };
        differences.push(format!(
            "{name} is unmanaged, and was last seen {seen}. If you have started it on another node since, first run: \
             paceline resource cleanup {name} --wait"
        ));
    }
    let (forecast, schedule) = Forecast::begin(&trial)?;
    let schedule = add_reasons(&forecast.trial.situation(), schedule);
    for (old, new) in now.possible_renames(&change) {
        let text = config::describe_rename(old.as_str(), new.as_str());
        let is_running =
            now.definitions.primitives(&old).iter().any(|name| !now.status.nodes.active_nodes(name).is_empty());
        let parts = cib.definitions.primitives(&new);
        let mut stops = operations(&schedule).filter(|it| it.name == OperationName::Stop);
        let stays = is_running && !stops.any(|it| parts.iter().any(|name| name.as_str() == it.resource.base_name()));
        let difference = differences.iter_mut().find(|difference| stays && **difference == text);
        difference.into_iter().for_each(|difference| difference.push_str("; it keeps running"));
    }
    let nowhere = |name: &&ResourceId| schedule.placement.get(*name).is_some_and(Vec::is_empty);
    let stopped = cib.config.resource_order.iter().filter(nowhere);
    let stopped = stopped.map(|name| PlannedAction {
        what: format!("{name} runs nowhere"),
        why: format_reasons(&schedule, name),
        ..PlannedAction::default()
    });
    Ok(ControlResponse::Plan {
        base: now.durable.base(),
        differences,
        stopped: stopped.collect(),
        preview: subtract_baseline(forecast.finish(&trial, &schedule)?, situation),
        warnings: warnings.to_vec(),
        needs_host_check: HostNeeds::added_by(config, &now.config, &change) != HostNeeds::default(),
        needs_validation: planning::needs_validation(config, &change),
    })
}

/// Returns `true` if an edit must pass [`check_move`].
pub(crate) fn needs_move_check(cib: &Cib, edit: &OverrideEdit) -> bool {
    let changes = edit.apply_to(&mut cib.durable.overrides.clone());
    // An earlier move to this node may have failed.
    changes && edit.begins_move() || edit.destination().is_some_and(|(name, node)| !is_on(cib, name, node))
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
    let mut trial = Trial::new(situation);
    trial.apply(&CibChange::Override(edit.clone()), None)?;
    let (forecast, schedule) = Forecast::begin(&trial)?;
    let moved = forecast.trial.situation();
    let schedule = add_reasons(&moved, schedule);
    let obstacle = moved_primitives(cib, &schedule, resource).into_iter().find_map(|name| {
        let mut places = schedule.placement.get(&name)?.iter();
        if places.any(|place| place.node == *node && (place.promoted || !promotable)) {
            lasting_wait(&moved, &schedule, &name, node)
        } else {
            Some(placement_obstacle(&moved, &schedule, &name, node))
        }
    });
    let Some(why) = obstacle.or_else(|| left_behind(situation, &schedule)) else { return Ok(()) };
    let what = if promotable { "promoted on" } else { "moved to" };
    let hint = format!("see: paceline explain {resource} --node {node}");
    Err(RefusedChange::new(Refusal::Invalid, format!("{resource} cannot be {what} {node}: {why}"), Some(&hint)))
}

/// Returns the primitives that a move must bring to its target. Disabled members of a group do not count.
fn moved_primitives(cib: &Cib, schedule: &Schedule, resource: &ResourceId) -> Vec<ResourceId> {
    let all = cib.definitions.primitives(resource);
    let wanted = Vec::from_iter(all.iter().filter(|it| !schedule.intended.contains(*it)).cloned());
    if wanted.is_empty() { all } else { wanted }
}

/// Explains why a moved primitive is not assigned to its target node.
fn placement_obstacle(moved: &Situation<'_>, schedule: &Schedule, name: &ResourceId, node: &NodeId) -> String {
    let cib = moved.cib;
    let around = cib.definitions.enclosing_chain(name.as_str());
    let is_promotable = cib.definitions.promotable_clone(name).is_some();
    let mut places = schedule.placement.get(name).into_iter().flatten().filter(|it| it.promoted || !is_promotable);
    let unmanaged = places.find(|it| cib.cluster().is_unmanaged(&it.node, name));
    let is_related = |other: &ResourceId| around.first().is_some_and(|top| top.chain(other.as_str()).is_some());
    let rival = cib.durable.overrides.moves.iter().find(|(other, to)| *to != node && is_related(other));
    unmanaged
        .map(|it| format!("{name} is unmanaged on {}", it.node))
        .or_else(|| {
            rival.map(|(other, to)| format!("{other} was moved to {to}; first run: paceline resource clear {other}"))
        })
        .or_else(|| exclusion_reason(moved, name, node))
        .or_else(|| Some(schedule.reasons.get(name)?.join("; ")))
        .unwrap_or_else(|| "a failure, an earlier move or a mandatory score keeps it on another node".to_owned())
}

/// Returns the reason why a primitive that is assigned to its target node has not got there at the end of a trial.
fn lasting_wait(moved: &Situation<'_>, schedule: &Schedule, name: &ResourceId, node: &NodeId) -> Option<String> {
    if is_on(moved.cib, name, node) {
        return None;
    }
    let stay = schedule.details.staying.get(name).filter(|_| !schedule.waits.holds(name)).map(|it| &it.because);
    schedule.waits.obstacle(name).map(ToString::to_string).or(stay.cloned()).or_else(|| {
        // The explanation of a clone may concern another instance.
        let is_clone = moved.cib.definitions.may_run_everywhere(name);
        let explain = || planning::explain(moved, std::slice::from_ref(name)).remove(name).filter(|_| !is_clone);
        (schedule.waits.causes().is_empty() || schedule.intended.contains(name))
            .then(|| explain().unwrap_or_else(|| "it waits for another resource".to_owned()))
    })
}

/// Describes a resource that must follow a move, and cannot.
fn left_behind(before: &Situation<'_>, moved: &Schedule) -> Option<String> {
    let known = LazyCell::new(|| run_scheduler(before).map(|it| it.waits).unwrap_or_default());
    let mut obstacles = moved.waits.resources().filter_map(|name| Some((name, moved.waits.obstacle(name)?)));
    let (name, why) = obstacles.find(|(name, _)| known.obstacle(name).is_none())?;
    Some(format!("{name} could not follow: {why}"))
}

/// Returns the first temporary move that is complete: the resource runs on the target and would stay without the move,
/// also when all planned work has ended. A failed start or a crash loop there ends it too.
pub(crate) fn completed_move(situation: &Situation<'_>) -> Option<OverrideEdit> {
    let overrides = &situation.cib.durable.overrides;
    let moves = overrides.passing_moves.iter().filter_map(|resource| Some((resource, overrides.moves.get(resource)?)));
    moves.into_iter().find_map(|(resource, at)| {
        let edit = OverrideEdit::EndMove { resource: resource.clone(), at: at.clone() };
        if planning::after_failed_move(situation, resource, at).is_some() {
            return Some(edit);
        }
        let mut copy = situation.cib.clone();
        copy.durable.jobs.clear();
        edit.apply_to(&mut copy.durable.overrides);
        let schedule = run_scheduler(&Situation { cib: &copy, ..*situation }).ok()?;
        let promotable = situation.cib.definitions.promotable_clone(resource).is_some();
        let is_there = |placement: &Places| {
            moved_primitives(situation.cib, &schedule, resource).iter().all(|primitive| {
                let places = placement.get(primitive).map(Vec::as_slice).unwrap_or_default();
                places.iter().any(|place| place.node == *at && (place.promoted || !promotable))
            })
        };
        let stays = schedule.graph.is_empty() && is_there(&schedule.placement);
        (stays && is_there(&placement_with_all_nodes(situation, copy))).then_some(edit)
    })
}

/// Returns where resources would run after all maintenance, when all nodes are back and their replicas have caught up.
fn placement_with_all_nodes(situation: &Situation<'_>, mut cib: Cib) -> Places {
    cib.durable.reboots = api::Reboots::default();
    cib.durable.roll_outs.values_mut().for_each(|it| it.bans.clear());
    let mut members = situation.members.clone();
    for (node, status) in cib.status.nodes.iter_mut().filter(|(_, it)| it.leaving || it.state == NodeState::Offline) {
        (status.state, status.leaving) = (NodeState::Online { incarnation: Incarnation(0) }, false);
        status.connected_to.clone_from(situation.members);
        members.insert(node.clone());
    }
    let modes = [NodeMode::Standby, NodeMode::Maintenance];
    let place = |cib: &Cib| planning::placement_if_managed(&Situation { cib, members: &members, ..*situation }, &modes);
    let placement = place(&cib);
    if assume_scores(&mut cib, &placement, has_primary) { place(&cib) } else { placement }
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

/// Runs the scheduler. Fails if all actions that it planned are unsafe.
pub(crate) fn run_scheduler(situation: &Situation<'_>) -> Result<Schedule, RefusedChange> {
    plan_with_steps(situation, Pace::Reactions).map_err(unsafe_refusal)
}

pub(crate) fn unsafe_refusal(bug: planning::UnsafePlan) -> RefusedChange {
    RefusedChange::new(Refusal::Unavailable, bug.to_string(), Some("please report it, with the cluster file"))
}
