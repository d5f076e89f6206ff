//! Previews that include later transitions: the turns of roll-outs, and moves after jobs have ended or replicas have
//! caught up. The DC's own steps run on a copy of the CIB, where every action works.

use super::disruption::{is_newly_fenced, ordered_actions, preview, too_few};
use super::interruption::{action_dependencies, duration, interruptions};
use crate::planning::effects::{ended_jobs, operations};
use crate::planning::roll_out::{Pace, is_on, plan_with_steps};
use crate::planning::{self, CloneState, Situation, append_graph};
use crate::schedule::{ActionKind, Graph, Schedule, TargetPlace};
use api::control::{Outage, OutageKind, Preview};
use cib::{
    Cib, CibChange, Definition, NodeState, OperationKey, OperationRecord, PendingOrder, RollOut, RollOutObstacle,
    RollOutStage,
};
use config::{OperationName, ResourceId};
use resource_agents::{ActionReport, Outcome};
use scheduler::facts::digest::ParameterChange;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Maximum number of later transitions in a preview.
const MAX_TRANSITIONS: usize = 96;

/// Returns the effects of a schedule and of all that follows from it. The arguments are those of [`preview`].
pub(super) fn preview_to_end(now: &Situation<'_>, after: &Situation<'_>, first: &Schedule) -> Preview {
    let Forecast { whole, at_once, mut outages, observation_ms, waiting } = forecast(after, first);
    let (mut all, mut jobs) = (preview(now, after, first), ended_jobs(now.cib, &at_once));
    if whole.graph != first.graph {
        all.awaited_jobs = ended_jobs(now.cib, &whole);
        all.awaited_jobs.retain(|job, _| !jobs.contains_key(job) && !all.jobs.contains_key(job));
        (all.actions, all.interruptions) = (ordered_actions(&whole), interruptions(now.cib, &whole));
        all.roll_out_ms = observation_ms.map(|time| config::to_millis(duration(now.cib, &whole)).saturating_add(time));
    }
    // What the cluster does anyway is no effect of the command.
    if !all.actions.is_empty()
        && let Ok(anyway) = plan_with_steps(now, Pace::Reactions).map(|plan| forecast(now, &plan))
    {
        let [own, at_once, whole] = [first, &anyway.at_once, &anyway.whole]
            .map(|it| BTreeSet::from_iter(ordered_actions(it).into_iter().map(|it| it.what)));
        // A roll-out would first wait.
        let is_due = |what: &String| if own.contains(what) { &at_once } else { &whole }.contains(what);
        all.actions.iter_mut().filter(|it| is_due(&it.what)).for_each(|it| (it.interrupts, it.anyway) = (None, true));
        outages.retain(|it| !anyway.outages.contains(it));
        jobs.retain(|job, _| !ended_jobs(now.cib, &anyway.at_once).contains_key(job));
    }
    // No step follows a fencing that costs quorum.
    if all.loses_quorum && first.graph.fenced_nodes().any(|node| is_newly_fenced(now.cib, after.cib, node)) {
        all.actions.retain(|it| it.fences.is_some());
        all.actions.iter_mut().for_each(|it| it.after = None);
    }
    for (name, later) in waiting.into_iter().filter(|(name, _)| !now.cib.durable.roll_outs.contains_key(name)) {
        all.unknown.push(format!("the roll-out of {name} must wait, and continues later"));
        outages.extend(later);
    }
    all.unscored = unscored_resources(after, &whole);
    all.jobs.extend(jobs);
    for outage in outages {
        if all.outages.iter().all(|it| (&it.resource, it.kind) != (&outage.resource, outage.kind)) {
            all.outages.push(outage);
        }
    }
    super::pending_fencing::add_pending_fencings(now.cib, after.cib, &whole.graph, &mut all);
    all
}

/// Returns the promotable clones of which an instance starts, and their dependents.
fn unscored_resources(situation: &Situation<'_>, plan: &Schedule) -> BTreeSet<ResourceId> {
    let starts = operations(plan).filter(|it| it.name == OperationName::Start);
    let clones = BTreeSet::from_iter(
        starts.filter_map(|it| Some(situation.cib.definitions.promotable_clone(&it.resource)?.id.as_str())),
    );
    let all = clones.first().map(|_| planning::read_clones(situation)).into_iter().flatten();
    all.filter(|(name, _)| clones.contains(name.as_str())).flat_map(|(_, it)| it.related).collect()
}

/// Transitions until the cluster is at rest.
struct Forecast {
    whole: Schedule,
    /// Clones whose roll-out has not ended by then, with the services that it may interrupt afterwards.
    waiting: Vec<(ResourceId, Vec<Outage>)>,
    /// Transitions that wait for no job.
    at_once: Schedule,
    /// Losses during the turns of roll-outs.
    outages: Vec<Outage>,
    /// Sum of their observations in milliseconds; `None` without a turn.
    observation_ms: Option<u64>,
}

fn forecast(start: &Situation<'_>, first: &Schedule) -> Forecast {
    let mut all = Forecast {
        whole: first.clone(),
        at_once: first.clone(),
        outages: Vec::new(),
        observation_ms: None,
        waiting: Vec::new(),
    };
    let (mut cib, mut next) = (start.cib.clone(), first.clone());
    let has_jobs = cib.jobs().running().next().is_some();
    // Later plans would still see the node in the view, and fence it again.
    if first.graph.fenced_nodes().any(|node| cib.online_incarnation(node).is_some()) {
        return all;
    }
    if !has_jobs
        && cib.durable.roll_outs.is_empty()
        && !first.continues
        && !first.graph.actions.iter().any(|it| matches!(it.kind, ActionKind::ClearFailures { .. }))
        && !assume_scores(&mut cib.clone(), &first.placement)
    {
        return all;
    }
    drop_pending(&mut cib);
    for _ in 0..MAX_TRANSITIONS {
        if let Some(CibChange::RollOuts { after, .. }) = next.steps.take() {
            cib.durable.roll_outs = after;
        }
        let situation = Situation { cib: &cib, ..*start };
        let (clones, mut longest_ms) = (planning::read_clones(&situation), None);
        let turns = cib.durable.roll_outs.iter().filter(|(_, it)| it.is_busy() && it.stage == RollOutStage::Restarting);
        for (name, it, clone) in turns.filter_map(|(name, it)| Some((name, it, clones.get(name)?))) {
            all.outages.extend(outages_of_turn(&situation, name, clone, it));
            longest_ms = longest_ms.max(Some(if it.is_proven { 0 } else { clone.min_healthy_ms }));
        }
        all.observation_ms = all.observation_ms.into_iter().chain(longest_ms).reduce(u64::saturating_add);
        assume_done(&mut cib, &next.graph, start.wall_ms);
        cib = cib.without_removed();
        let plan = |cib: &Cib| {
            let plan = plan_with_steps(&Situation { cib, looks_ahead: true, ..*start }, Pace::Instant).ok();
            plan.filter(|it| it.steps.is_some() || !it.graph.is_empty() && it.graph != next.graph)
        };
        // These come last, because only some steps wait for them.
        let later = plan(&cib).or_else(|| assume_scores(&mut cib, &next.placement).then(|| plan(&cib))?);
        let Some(later) =
            later.or_else(|| std::mem::take(&mut cib.durable.jobs).first_key_value().and_then(|_| plan(&cib)))
        else {
            let later = |(name, it): (&ResourceId, _)| (name.clone(), later_outages(&cib, name, clones.get(name), it));
            all.waiting = cib.durable.roll_outs.iter().map(later).collect();
            break;
        };
        let is_at_once = later.steps.is_none() && has_jobs == cib.jobs().running().next().is_some();
        for it in [&mut all.whole].into_iter().chain(is_at_once.then_some(&mut all.at_once)) {
            let graph = Arc::make_mut(&mut it.graph);
            *graph =
                append_graph(std::mem::take(graph), Graph::clone(&later.graph), |it| it.name != OperationName::Notify);
        }
        next = later;
    }
    all
}

/// Lets the instances of a plan that offer no promotion yet do so, with the lowest score of the others. Returns `true`
/// if there are any.
pub(super) fn assume_scores(cib: &mut Cib, placement: &BTreeMap<ResourceId, Vec<TargetPlace>>) -> bool {
    let mut has_changed = false;
    for (name, places) in placement.iter().filter(|(_, places)| places.iter().any(|it| it.promoted)) {
        let attribute = format!("master-{}", cib.durable.service_names.service_of(name));
        let all = cib.status.nodes.values().map(|it| &it.attributes).chain(cib.durable.attributes.nodes.values());
        let scores = all.filter_map(|it| it.get(&attribute)?.parse::<u32>().ok());
        let score = scores.min().unwrap_or(1).to_string();
        for place in places {
            if !cib.offers_promotion(name, &place.node)
                && let Some(status) = cib.status.nodes.get_mut(&place.node)
            {
                has_changed |= status.attributes.insert(attribute.clone(), score.clone()).as_ref() != Some(&score);
            }
        }
    }
    has_changed
}

/// Returns what a blocked roll-out may still interrupt. The block can end without a command that has a preview, for
/// example when a node returns.
fn later_outages(cib: &Cib, name: &ResourceId, clone: Option<&CloneState>, roll_out: &RollOut) -> Vec<Outage> {
    let related = clone.filter(|_| matches!(roll_out.obstacle, Some(RollOutObstacle::Blocked(_))));
    let running =
        related.into_iter().flat_map(|it| &it.related).filter(|it| !cib.status.nodes.active_nodes(it).is_empty());
    running
        .map(|it| Outage { resource: it.clone(), kind: OutageKind::Later, because: roll_out.describe(name) })
        .collect()
}

/// Returns what is lost while the instances of a turn restart.
fn outages_of_turn(
    situation: &Situation<'_>,
    name: &ResourceId,
    clone: &CloneState,
    roll_out: &RollOut,
) -> Vec<Outage> {
    let cib = situation.cib;
    let (turn, others): (Vec<_>, Vec<_>) =
        clone.running.iter().partition(|(id, it)| roll_out.turn.contains(id) && it.change == ParameterChange::Restart);
    let mut outages = Vec::new();
    let mut add = |whole: &ResourceId, kind, because: &str| {
        let primitives = cib.definitions.primitives(whole).into_iter();
        outages.extend(primitives.map(|resource| Outage { resource, kind, because: because.to_owned() }));
    };
    for (_, instance) in &turn {
        for dependent in clone.dependents.iter().filter(|it| *it != name && is_on(cib, it, &instance.node)) {
            add(dependent, OutageKind::Stays, &format!("it stays on {} while {name} restarts there", instance.node));
        }
        if instance.is_promoted
            && !others.is_empty()
            && others.iter().all(|(_, it)| !cib.offers_promotion(name, &it.node))
        {
            add(name, OutageKind::NoSuccessor, "no other instance offers promotion yet");
        }
    }
    let settings = planning::settings_at(cib, situation.wall_ms);
    if let Some(because) = turn.first().and_then(|_| too_few(cib, settings.facts(), name, others.len())) {
        add(name, OutageKind::TooFew, &because);
    }
    outages
}

/// Lets the starts that are in progress succeed. They have the present definition, whatever a new file says.
pub(super) fn assume_started(cib: &mut Cib, wall_ms: u64) {
    let online = cib.status.nodes.values_mut().filter(|it| matches!(it.state, NodeState::Online { .. }));
    for (resource, history) in online.flat_map(|it| it.resources.select_mut(|_, it| it.is_starting())) {
        let start = history.pending.extract_if(.., |_, it| it.key.name == OperationName::Start).next();
        let Some((_, PendingOrder { key, expect, fingerprint, .. })) = start else { continue };
        cib.status.calls += 1;
        let report = expected_report(resource, key, expect);
        history.keep_record(OperationRecord {
            call: cib.status.calls,
            report,
            wall_ms,
            fingerprint,
            migration: None,
            is_early: false,
        });
    }
}

fn expected_report(
    resource: &ResourceId,
    OperationKey { name, interval }: OperationKey,
    expect: Outcome,
) -> ActionReport {
    let (resource, elapsed) = (resource.clone(), Duration::ZERO);
    ActionReport {
        order: None,
        resource,
        name,
        interval,
        outcome: expect,
        expect,
        reason: None,
        elapsed,
        lacks_program: false,
        log: Vec::new(),
    }
}

fn drop_pending(cib: &mut Cib) {
    let busy = cib.status.nodes.values_mut().flat_map(|node| node.resources.select_mut(|_, it| !it.pending.is_empty()));
    busy.for_each(|(_, it)| it.pending.clear());
}

/// Records the expected results of all actions. A plan that looks ahead includes the pending ones.
pub(super) fn assume_done(cib: &mut Cib, graph: &Graph, wall_ms: u64) {
    drop_pending(cib);
    for at in scheduler::steps::sort_actions(&action_dependencies(&graph.actions)) {
        cib.status.calls += 1;
        let call = cib.status.calls;
        match &graph.actions[at].kind {
            ActionKind::Perform { node, operation, fingerprint } => {
                let resource_agents::Operation { name, interval, expect, .. } = *operation;
                let Some(status) = cib.status.nodes.get_mut(node) else { continue };
                let history = status.resources.get_or_default(&operation.resource);
                if name.brings_up() || name == OperationName::Reload {
                    history.started = Some(Definition::of(operation));
                }
                let report = expected_report(&operation.resource, OperationKey { name, interval }, expect);
                let (fingerprint, migration) = (Some(fingerprint.clone()), operation.migration_ends());
                history.keep_record(OperationRecord { call, report, wall_ms, fingerprint, migration, is_early: false });
            }
            ActionKind::CancelMonitor { node, resource, interval } => {
                let is_managed = !cib.cluster().is_unmanaged(node, resource);
                cib.status.nodes.cancel_monitor(node, resource, *interval, is_managed);
            }
            ActionKind::ClearFailures { node, resource } => drop(cib.status.clear_failures(node, resource, call)),
            ActionKind::Forget { node, resource } => drop(cib.status.nodes.delete_history(node, resource, call)),
            ActionKind::Fence { node, .. } => drop(cib.mark_confirmed_off(node, wall_ms, None)),
            ActionKind::Unfence { node, incarnation } => {
                let (incarnation, done) = (*incarnation, cib.config.devices.keys().cloned().collect());
                let unfencing = fencing::Unfencing { incarnation, done, failed_attempts: 0, last_failure: None };
                cib.status.fencing.unfencing.insert(node.clone(), unfencing);
            }
            ActionKind::Mark { .. } => {}
        }
    }
}
