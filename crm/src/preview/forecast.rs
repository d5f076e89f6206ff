//! Runs the DC's loop on a [`Trial`] until the cluster is at rest, and describes the effects. First come the
//! transitions that follow at once. Then come the turns of roll-outs, and moves after replicas have caught up or jobs
//! have ended.

use super::disruption::{is_newly_fenced, ordered_actions, preview, too_few};
use super::interruption::{duration, interruptions};
use super::trial::{Trial, assume_scores, has_primary};
use crate::planning::effects::{ended_jobs, operations};
use crate::planning::roll_out::{Pace, is_on};
use crate::planning::{self, CloneState, Situation};
use crate::schedule::{ActionId, ActionKind, Graph, Schedule, Wait, performed};
use api::RefusedChange;
use api::control::{Outage, OutageKind, PlannedAction, Preview};
use cib::{Cib, Durable, RollOut, RollOutObstacle, RollOutStage};
use config::{OperationName, ResourceId};
use scheduler::facts::digest::ParameterChange;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of plans in a forecast.
const MAX_TRANSITIONS: usize = 192;

/// Returns a preview without the harm that the cluster causes even without the change, now or later. Such actions are
/// marked.
pub(super) fn subtract_baseline(mut all: Preview, real: &Situation<'_>) -> Preview {
    let Some(anyway) = all.actions.first().and_then(|_| effects(&Trial::new(real)).ok()) else { return all };
    // The same actions first. Then the same stops on other nodes: the change may decide a tie differently.
    let keys: [fn(&PlannedAction) -> Option<String>; 2] =
        [|it| Some(it.what.clone()), |it| Some(format!("{} {}", it.call.as_ref()?.operation, it.interrupts.as_ref()?))];
    let mut left = Vec::from_iter(&anyway.actions);
    for key in keys {
        let mut by_key: BTreeMap<_, Vec<_>> = BTreeMap::new();
        left.into_iter().for_each(|it| by_key.entry(key(it)).or_default().push(it));
        for action in all.actions.iter_mut().filter(|it| !it.anyway && key(it).is_some()) {
            if by_key.get_mut(&key(action)).and_then(Vec::pop).is_some() {
                (action.interrupts, action.anyway) = (None, true);
            }
        }
        left = by_key.into_values().flatten().collect();
    }
    let own = BTreeSet::from_iter(all.actions.iter().filter_map(|it| Some(it.interrupts.as_ref()?.base_name())));
    let is_known = |name: &ResourceId| anyway.interruptions.iter().any(|it| it.resource == *name);
    all.interruptions.retain(|it| own.contains(it.resource.as_str()) || !is_known(&it.resource));
    all.outages.retain(|it| !has_outage(&anyway, it));
    all.jobs.retain(|job, _| !anyway.jobs.contains_key(job));
    all.promotion_losses.retain(|it| !anyway.promotion_losses.contains(it));
    all
}

/// Returns the effects of all transitions of a trial.
pub(super) fn effects(trial: &Trial<'_>) -> Result<Preview, RefusedChange> {
    Forecast::begin(trial).and_then(|(forecast, first)| forecast.finish(trial, &first))
}

fn has_outage(preview: &Preview, outage: &Outage) -> bool {
    preview.outages.iter().any(|it| (&it.resource, it.kind) == (&outage.resource, outage.kind))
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

/// Transitions of a trial.
pub(super) struct Forecast<'a> {
    /// State after the transitions so far.
    pub(super) trial: Trial<'a>,
    /// Actions of all transitions.
    graph: Graph,
    /// Number of plans.
    count: usize,
    /// Effects that only these plans show. The time of roll-outs has only their observations.
    found: Preview,
}

impl<'a> Forecast<'a> {
    /// Runs the transitions that follow a change at once. Returns the last plan, with the actions of all.
    pub(super) fn begin(start: &Trial<'a>) -> Result<(Forecast<'a>, Schedule), RefusedChange> {
        let mut all = Forecast { trial: start.clone(), graph: Graph::default(), count: 0, found: Preview::default() };
        all.trial.finish_orders();
        let mut plan = all.run(Pace::Reactions)?;
        let is_new = |name: &ResourceId, _: &[_]| {
            start.cib.definitions.promotable_clone(name).is_some()
                && start.cib.status.nodes.active_nodes(name).is_empty()
        };
        if assume_scores(&mut all.trial.cib, &plan.placement, is_new) {
            plan = all.run(Pace::Reactions)?;
        }
        plan.graph = Arc::new(all.graph.clone());
        Ok((all, plan))
    }

    /// Runs plans until one has nothing to do, and returns that one.
    fn run(&mut self, pace: Pace) -> Result<Schedule, RefusedChange> {
        let mut last = Arc::default();
        loop {
            let plan = self.trial.plan(pace)?;
            plan.steps.iter().try_for_each(|it| self.trial.apply(it, None))?;
            self.count += 1;
            if plan.steps.is_some() || self.count == 1 {
                self.add_turns(&plan);
            }
            if self.count > MAX_TRANSITIONS {
                return Ok(plan);
            } else if self.end_jobs(&plan, pace) {
                // The next plan has the actions that have waited for them.
            } else if !plan.graph.is_empty() && (plan.steps.is_some() || plan.graph != last) {
                let probes =
                    plan.waits.all().filter_map(|it| if let Wait::FirstProbe(it) = it { Some(it) } else { None });
                self.found.unprobed.extend(probes.cloned());
                append_graph(&mut self.graph, self.trial.run(&plan.graph));
                last = plan.graph;
            } else if let Some(end) = plan.waits.all().filter(|it| it.is_short()).filter_map(Wait::pause_end).min() {
                // In a longer pause, the cluster is at rest, and the next attempt will probably fail too.
                self.trial.wall_ms = end;
            } else if plan.steps.is_none() {
                return Ok(plan);
            }
        }
    }

    /// Ends the jobs for which a plan waits. Returns `true` if there are any.
    fn end_jobs(&mut self, plan: &Schedule, pace: Pace) -> bool {
        let Durable { jobs, roll_outs, .. } = &mut self.trial.cib.durable;
        let names = plan.waits.all().filter_map(|it| if let Wait::Job(job, _) = it { Some(job) } else { None });
        let ended =
            Vec::from_iter(names.filter_map(|it| Some((it.clone(), jobs.remove(it)?.current_run()?.node.clone()))));
        // A roll-out lets them run to their end.
        let is_early = pace == Pace::Reactions || roll_outs.values().all(|it| it.turn.is_empty());
        self.found.jobs.extend(ended.iter().filter(|_| is_early).cloned());
        !ended.is_empty()
    }

    /// Records the losses and the observation of the turns in which instances restart now.
    fn add_turns(&mut self, plan: &Schedule) {
        let situation = self.trial.situation();
        let (clones, mut longest_ms) = (LazyCell::new(|| planning::read_clones(&situation)), None);
        let turns = situation.cib.durable.roll_outs.iter();
        // A turn whose stop waits for a job counts as blocked, but the forecast ends that job next.
        let ends_job = plan.waits.all().any(|it| matches!(it, Wait::Job(..)));
        let turns = turns
            .filter(|(_, it)| (it.is_busy() || ends_job && it.is_running()) && it.stage == RollOutStage::Restarting);
        for (name, it, clone) in turns.filter_map(|(name, it)| Some((name, it, clones.get(name)?))) {
            self.found.outages.extend(outages_of_turn(&situation, name, clone, it));
            longest_ms = longest_ms.max(Some(clone.min_healthy_ms));
        }
        self.found.roll_out_ms = self.found.roll_out_ms.into_iter().chain(longest_ms).reduce(u64::saturating_add);
    }

    /// Runs the later transitions, and returns the effects of all. The arguments are those of
    /// [`Forecast::begin`], and its result.
    pub(super) fn finish(mut self, start: &Trial<'_>, first: &Schedule) -> Result<Preview, RefusedChange> {
        let mut last =
            if self.trial.cib.durable.roll_outs.is_empty() { first.clone() } else { self.run(Pace::Instant)? };
        // These come last, because only some steps wait for them.
        while self.count <= MAX_TRANSITIONS {
            if !assume_scores(&mut self.trial.cib, &last.placement, has_primary) {
                if self.trial.cib.jobs().running().next().is_none() {
                    break;
                }
                self.trial.cib.durable.jobs.clear();
            }
            last = self.run(Pace::Instant)?;
        }
        let (now, after, end) = (&start.real, &start.situation(), &self.trial.situation());
        let whole = Schedule { graph: Arc::new(self.graph), ..first.clone() };
        let mut all = Preview { unprobed: self.found.unprobed, ..preview(now, after, first) };
        all.jobs.extend(self.found.jobs);
        if whole.graph != first.graph {
            all.awaited_jobs = ended_jobs(now.cib, &whole);
            all.awaited_jobs.retain(|job, _| !all.jobs.contains_key(job));
            (all.actions, all.interruptions) = (ordered_actions(&whole), interruptions(now.cib, &whole));
            all.roll_out_ms =
                self.found.roll_out_ms.map(|it| config::to_millis(duration(now.cib, &whole)).saturating_add(it));
        }
        all.promotion_losses = crate::summary::promotion_losses(now.cib, &all.actions);
        // No step follows a fencing that costs quorum.
        if all.loses_quorum && first.graph.fenced_nodes().any(|node| is_newly_fenced(now.cib, after.cib, node)) {
            all.actions.retain(|it| it.fences.is_some());
            all.actions.iter_mut().for_each(|it| it.after = None);
        }
        for (name, it) in end.cib.durable.roll_outs.iter().filter(|it| !now.cib.durable.roll_outs.contains_key(it.0)) {
            all.unknown.push(format!("the roll-out of {name} must wait, and continues later"));
            self.found.outages.extend(later_outages(end.cib, name, planning::read_clones(end).get(name), it));
        }
        all.unscored = unscored_resources(after, &whole);
        for outage in self.found.outages {
            if !has_outage(&all, &outage) {
                all.outages.push(outage);
            }
        }
        super::pending_fencing::add_pending_fencings(now.cib, after.cib, &whole.graph, &mut all);
        Ok(all)
    }
}

/// Appends the actions of a later transition. They wait for the earlier ones; a monitor only for those of its resource.
pub(super) fn append_graph(all: &mut Graph, later: Graph) {
    let count = all.actions.len();
    let shift = |id: ActionId| ActionId(id.0.saturating_add(u32::try_from(count).unwrap_or(u32::MAX)));
    for mut action in later.actions {
        let monitored = performed(&action.kind).filter(|it| it.interval.is_some()).map(|it| &it.resource);
        let awaited = all.actions[..count].iter().filter(|it| match performed(&it.kind) {
            Some(it) => it.name != OperationName::Notify && monitored.is_none_or(|id| *id == it.resource),
            None => matches!(it.kind, ActionKind::Fence { .. }),
        });
        action.after = action.after.iter().copied().map(shift).chain(awaited.map(|it| it.id)).collect();
        action.id = shift(action.id);
        all.actions.push(action);
    }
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
