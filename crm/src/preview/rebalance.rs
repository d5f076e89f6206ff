//! `paceline resource rebalance`: a preview finds the moves, the client stores them as an override, and the DC makes
//! one after the other. Each move passes the same trial for the preview, and again before it begins.

use super::disruption::{preview, too_few};
use super::forecast::append_graph;
use super::trial::Trial;
use super::what_if::run_scheduler;
use crate::planning::effects::{ended_jobs, loses_places, operations};
use crate::planning::{self, Situation};
use crate::schedule::{Graph, Schedule, Wait, configured_name};
use api::control::{Preview, Refusal};
use api::{MAX_MOVES, OverrideEdit, RefusedChange};
use cib::{Activity, Cib};
use config::{OperationName, PlannedMove, ResourceId, Score};
use scheduler::balance::Balance;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Limit of a search: the number of trials, times the number of histories in the CIB.
const MAX_WORK: usize = 1_000_000;

/// Minimum and maximum number of trials that [`MAX_WORK`] may result in.
const TRIALS: (usize, usize) = (8, 4 * MAX_MOVES);

/// Cluster at rest, and its plan without actions.
struct Rest {
    cib: Cib,
    plan: Schedule,
}

/// Returns the moves that improve the placement, and their effects.
pub(super) fn preview_moves(situation: &Situation<'_>) -> Result<Preview, RefusedChange> {
    if !situation.quorum.quorate {
        return Err(RefusedChange::new(
            Refusal::NotQuorate,
            "this partition has no quorum, so nothing was moved",
            None,
        ));
    }
    let mut rest = Rest::new(situation, situation.cib.clone()).map_err(refusal)?;
    let size: usize = rest.cib.status.nodes.values().map(|it| it.resources.keys().count()).sum();
    let mut trials = (MAX_WORK / size.max(1)).clamp(TRIALS.0, TRIALS.1);
    let (mut moves, mut graph, mut rejected) = (Vec::<PlannedMove>::new(), Graph::default(), BTreeSet::new());
    let promotable = |it: &PlannedMove| situation.cib.definitions.promotable_clone(&it.resource).map(|it| &it.id);
    let is_complete = 'search: loop {
        let (before, mut proposed) = rest.rate(situation, |it| (it.imbalance(), it.propose_moves()));
        // The new instance may need hours to copy its data.
        proposed.retain(|it| promotable(it).is_none() || moves.iter().all(|made| promotable(made) != promotable(it)));
        // Later moves can make these possible, but rarely do.
        proposed.sort_by_cached_key(|it| rejected.contains(it));
        for next in proposed {
            if trials == 0 || moves.len() == MAX_MOVES {
                break 'search false;
            }
            trials -= 1;
            if let Ok((actions, after)) = rest.try_move(situation, &next)
                && after.rate(situation, |it| it.imbalance()) < before
            {
                append_graph(&mut graph, actions);
                rest = after;
                moves.push(next);
                continue 'search;
            }
            rejected.insert(next);
        }
        break true;
    };
    let mut all = preview(situation, situation, &Schedule { graph: Arc::new(graph), ..rest.plan });
    all.unknown
        .extend((!is_complete).then(|| "the search has reached its limit: another rebalance may find more".to_owned()));
    // No single move has an outage.
    Ok(Preview { moves, outages: Vec::new(), ..all })
}

fn refusal(why: String) -> RefusedChange {
    let hint = "see: paceline status; try again after: paceline wait";
    RefusedChange::new(Refusal::Unavailable, format!("nothing was moved: {why}"), Some(hint))
}

/// Refuses moves whose first one cannot begin now.
pub(super) fn check_first_move(situation: &Situation<'_>, moves: &[PlannedMove]) -> Result<(), RefusedChange> {
    find_obstacle(situation, situation.cib.clone(), moves).map(refusal).map_or(Ok(()), Err)
}

fn find_obstacle(situation: &Situation<'_>, cib: Cib, moves: &[PlannedMove]) -> Option<String> {
    let next = moves.first()?;
    let why = Rest::new(situation, cib).and_then(|it| it.try_move(situation, next)).err()?;
    Some(format!("cannot move {next}: {why}"))
}

/// Returns the edit that ends the present move, for a cluster that has no actions left.
pub(crate) fn end_move(situation: &Situation<'_>) -> Option<OverrideEdit> {
    let (ended, later) = situation.cib.durable.overrides.rebalance.split_first()?;
    let mut cib = situation.cib.clone();
    cib.durable.overrides.rebalance.clear();
    let problem = match has_succeeded(&cib, ended) {
        true => find_obstacle(situation, cib, later),
        false => Some(format!("the move of {ended} has failed")),
    };
    Some(OverrideEdit::EndRebalanceMove { ended: ended.clone(), problem })
}

/// Returns the time for which a moved instance of a clone must run before its move ends.
pub(crate) fn observation_time(cib: &Cib, made: &PlannedMove, wall_ms: u64) -> Duration {
    let settings = planning::settings_at(cib, wall_ms);
    let facts = settings.facts();
    let at = facts.resource_named(made.resource.base_name()).filter(|_| has_succeeded(cib, made));
    let clone = at.and_then(|at| facts.ancestors(at).chain([at]).find(|it| facts[*it].is_clone()));
    Duration::from_millis(clone.map_or(0, |it| planning::min_healthy_ms(facts, it)))
}

fn has_succeeded(cib: &Cib, made: &PlannedMove) -> bool {
    let parts = cib.definitions.primitives(&made.resource);
    runs_at_ends(cib, made) == [false, true]
        && parts.iter().filter_map(|it| cib.history(&made.to, it)).all(|it| it.failure_count() == 0)
}

/// Returns whether the resource of a move runs on its source, and on its destination.
fn runs_at_ends(cib: &Cib, PlannedMove { resource, from, to }: &PlannedMove) -> [bool; 2] {
    let parts = cib.definitions.primitives(resource);
    [from, to]
        .map(|node| parts.iter().filter_map(|it| cib.history(node, it)).any(|it| it.activity() == Activity::Active))
}

impl Rest {
    /// Fails with the reason if the cluster has other work.
    fn new(situation: &Situation<'_>, cib: Cib) -> Result<Rest, String> {
        let plan = run_scheduler(&Situation { cib: &cib, ..*situation }).map_err(|it| it.message)?;
        let is_busy = !plan.graph.is_empty()
            || plan.waits.all().any(|it| it.pause_end().is_some())
            || cib.status.nodes.online().any(|(_, it)| it.is_busy());
        let work = [
            (!cib.durable.overrides.rebalance.is_empty(), "another rebalance is in progress"),
            (
                plan.continues || cib.durable.roll_outs.values().any(|it| it.is_busy() || it.paused.is_some()),
                "a roll-out is not complete",
            ),
            (cib.durable.reboots.turn.is_some(), "a node has its turn to reboot"),
            (is_busy, "the cluster has other actions to run"),
        ];
        work.into_iter().find(|(is, _)| *is).map_or(Ok(Rest { cib, plan }), |(_, why)| Err(why.to_owned()))
    }

    fn rate<T>(&self, situation: &Situation<'_>, read: impl Fn(&Balance<'_>) -> T) -> T {
        let input = Situation { cib: &self.cib, ..*situation }.for_scheduler();
        read(&Balance::new(&scheduler::facts::read(&input)))
    }

    /// Returns the actions of a move and the state after them. Fails if it does harm, or needs a constraint to last.
    fn try_move(&self, situation: &Situation<'_>, next: &PlannedMove) -> Result<(Graph, Rest), String> {
        let mut cib = self.cib.clone();
        cib.durable.overrides.rebalance = vec![next.clone()];
        let plan = run_scheduler(&Situation { cib: &cib, ..*situation }).map_err(|it| it.message)?;
        self.find_harm(situation, &plan).map_or(Ok(()), Err)?;
        let mut trial = Trial::new(&Situation { cib: &cib, ..*situation });
        let (actions, mut cib) = (trial.run(&plan.graph), trial.cib);
        if runs_at_ends(&self.cib, next) != [true, false] || runs_at_ends(&cib, next) != [false, true] {
            return Err(format!("it does not run on {}, or cannot run on {}", next.from, next.to));
        }
        cib.durable.overrides.rebalance.clear();
        let after = Rest::new(situation, cib).map_err(|_| "the cluster would not keep it there")?;
        Ok((actions, after))
    }

    fn find_harm(&self, situation: &Situation<'_>, plan: &Schedule) -> Option<String> {
        let awaited = plan.waits.all().find_map(|it| if let Wait::Job(job, _) = it { Some(job) } else { None });
        if let Some(job) = awaited.or(ended_jobs(&self.cib, plan).keys().next()) {
            return Some(format!("job {job} is running"));
        }
        let demoted = operations(plan).filter(|it| it.name == OperationName::Demote).map(|it| &it.resource);
        if let Some(name) = demoted.chain(loses_places(&self.plan, plan)).next() {
            return Some(format!("{name} would stop, or lose its promoted role"));
        }
        let mut counts: BTreeMap<ResourceId, (usize, usize)> = BTreeMap::new();
        for (it, name) in operations(plan).filter_map(|it| Some((it, configured_name(it.resource.as_str())?))) {
            let (stops, starts) = counts.entry(name).or_default();
            *stops += usize::from(it.name == OperationName::Stop);
            *starts += usize::from(it.name.brings_up());
        }
        let settings = planning::settings_at(&self.cib, situation.wall_ms);
        let facts = settings.facts();
        counts.into_iter().filter(|(_, (stops, _))| *stops > 0).find_map(|(name, (stops, starts))| {
            let at = facts.resource_named(name.as_str())?;
            let limit = facts.clone_of(at).and_then(|it| facts[it].meta.max_unavailable).unwrap_or(1);
            let left =
                self.cib.status.nodes.histories_of(name.as_str()).filter(|(.., it)| it.activity() == Activity::Active);
            let left = left.count().saturating_sub(stops);
            let is_degraded =
                self.cib.status.nodes.histories_of(name.as_str()).any(|(.., it)| it.degraded_report().is_some());
            let harm = [
                (is_degraded && left > 0, "has a degraded instance"),
                (starts < stops, "would not start again"),
                (facts[at].meta.stickiness == Some(Score::MANDATORY), "has a mandatory stickiness"),
                (stops > limit || too_few(&self.cib, facts, &name, left).is_some(), "would exceed `max-unavailable`"),
            ];
            harm.into_iter().find(|(is, _)| *is).map(|(_, why)| format!("{name} {why}"))
        })
    }
}
