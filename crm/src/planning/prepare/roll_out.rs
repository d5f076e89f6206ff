//! Next steps of [roll-outs](cib::RollOut). They are part of each plan of the DC, which stores them before it acts.

use crate::planning::effects::{affected_jobs, ended_jobs, loses_places, operations};
use crate::planning::{CloneState, Instance, Situation, UnsafePlan};
use crate::schedule::{ActionKind, Schedule};
use cib::{Cib, CibChange, RollOut, RollOutObstacle as Obstacle, RollOutStage as Stage};
use config::{NodeId, OperationName, ResourceId};
use scheduler::facts::digest::ParameterChange;
use scheduler::situation::InstanceId;
use std::collections::{BTreeMap, BTreeSet};

/// Time in milliseconds after the end of a roll-out in which a failure still rolls it back.
const LATE_FAILURE_MS: u64 = 60_000;

/// Timeout in milliseconds for instances to offer promotion again.
const PROMOTION_TIMEOUT_MS: u64 = 15 * 60_000;

/// Maximum number of steps of a roll-out in one plan. A turn has fewer stages.
const MAX_STEPS: usize = 32;

/// Steps that a plan may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pace {
    /// Only reactions to the present state, such as a failure. No turn begins or ends.
    Reactions,
    /// Steps that are due.
    Real,
    /// Steps that would follow without waits for time, jobs or reboots. For previews.
    Instant,
}

/// Returns the DC's plan. If it has steps of roll-outs, its actions are valid only after them.
pub(crate) fn plan_with_steps(situation: &Situation<'_>, pace: Pace) -> Result<Schedule, UnsafePlan> {
    let mut schedule = crate::planning::schedule(situation)?;
    let stored = &situation.cib.durable;
    if !situation.quorum.quorate || stored.roll_outs.is_empty() && !schedule.continues {
        return Ok(schedule);
    }
    let mut cib = situation.cib.clone();
    for _ in 0..MAX_STEPS {
        let (before, clones) =
            (cib.durable.roll_outs.clone(), crate::planning::read_clones(&Situation { cib: &cib, ..*situation }));
        let mut wake_ms = schedule.recheck_wall_ms;
        for (name, clone) in &clones {
            let situation = &Situation { cib: &cib, ..*situation };
            let step = Step { situation, schedule: &schedule, clones: &clones, name, clone, pace };
            let next = step.next_state();
            wake_ms = wake_ms.into_iter().chain(next.as_ref().and_then(|it| step.deadline_ms(it))).min();
            cib.durable.roll_outs.remove(name);
            cib.durable.roll_outs.extend(next.map(|it| (name.clone(), it)));
        }
        if cib.durable.roll_outs == before {
            let steps =
                (before != stored.roll_outs).then_some(CibChange::RollOuts { base: stored.generation, after: before });
            return Ok(Schedule { steps, recheck_wall_ms: wake_ms, ..schedule });
        }
        schedule = crate::planning::schedule(&Situation { cib: &cib, ..*situation })?;
    }
    // Steps without end would keep the DC from all actions, including a failover.
    let mut schedule = crate::planning::schedule(situation)?;
    schedule.warnings.push("a roll-out finds no next step (a bug in paceline, please report it)".to_owned());
    Ok(schedule)
}

/// Returns `true` if a dependent is on a node; for a clone, its promoted role.
pub(crate) fn is_on(cib: &Cib, dependent: &ResourceId, node: &NodeId) -> bool {
    let (names, is_clone) =
        (cib.definitions.primitives(dependent), cib.definitions.promotable_clone(dependent).is_some());
    let histories = cib.status.nodes.get(node).into_iter().flat_map(|status| &status.resources);
    let mut own = histories.filter(|(id, _)| names.iter().any(|name| name.as_str() == id.base_name()));
    own.any(|(_, it)| it.activity() == cib::Activity::Active && (!is_clone || it.is_promoted()))
}

/// Input for the next step of one roll-out.
struct Step<'a> {
    situation: &'a Situation<'a>,
    /// Plan without this step.
    schedule: &'a Schedule,
    clones: &'a BTreeMap<ResourceId, CloneState>,
    name: &'a ResourceId,
    clone: &'a CloneState,
    pace: Pace,
}

fn waiting(now: &RollOut, obstacle: Obstacle) -> RollOut {
    RollOut { obstacle: Some(obstacle), ..now.with_stage(now.stage) }
}

impl Step<'_> {
    /// Returns the state after one step; `None` if the clone needs no roll-out.
    fn next_state(&self) -> Option<RollOut> {
        let needs_turn = self.outdated().any(|(_, it)| it.is_managed && it.change == ParameterChange::Restart);
        let Some(stored) = self.situation.cib.durable.roll_outs.get(self.name) else {
            return (needs_turn && self.schedule.continues).then(RollOut::default);
        };
        let now = &self.without_harmful_bans(stored.clone());
        if now != stored {
            return Some(now.clone());
        }
        if now.paused.is_some() {
            // Without a new definition, the pause protects only instances that must still restart.
            let is_over = self.outdated().next().is_none() && !self.clone.running.is_empty() && self.is_settled();
            return if is_over && (now.old.is_empty() || now.rolled_back.is_some()) {
                self.end(now)
            } else {
                Some(now.clone())
            };
        }
        if let Some(next) = self.after_new_failure(now) {
            return Some(next);
        }
        let starting = self.instances_with(&[OperationName::Start, OperationName::Stop]);
        Some(match now.stage {
            Stage::Ended if needs_turn => now.with_stage(Stage::New),
            Stage::Ended if now.rolled_back.is_some() => now.clone(),
            Stage::Ended => self.wait_for(now, LATE_FAILURE_MS)?,
            Stage::New if let Some(turn) = self.free_turn() => self.restart(&RollOut { turn, ..self.begin(now) }),
            _ if let Some(next) = self.with_late_starts(now) => next,
            Stage::Restarting
                if let Some(next) = self.with_replacement(now).or_else(|| self.with_late_successor(now)) =>
            {
                next
            }
            Stage::Observing if !starting.is_disjoint(&now.updated) => now.with_stage(Stage::Restarting),
            Stage::Waiting | Stage::Emptying | Stage::Observing if let Some(next) = self.after_first_promotion(now) => {
                next
            }
            _ if self.pace == Pace::Reactions || !self.is_settled() => now.clone(),
            _ if let Some(obstacle) = self.obstacle_of_turn(now) => waiting(now, obstacle),
            Stage::New
                if let Some((id, _)) = self.outdated().next()
                    && self.clone.running.values().all(|it| !it.is_managed) =>
            {
                waiting(now, Obstacle::Unmanaged(id.clone()))
            }
            Stage::New => self.begin(now).with_stage(Stage::Waiting),
            Stage::Waiting => self.next_turn(now)?,
            // After a wait, another instance or other bans may be right.
            Stage::Emptying if now.obstacle.is_some() || self.has_lost_successor(now) => {
                RollOut { turn: BTreeSet::new(), ..now.with_stage(Stage::Waiting) }
            }
            Stage::Emptying => self.after_jobs(now, self.restart(now)),
            Stage::Restarting => now.with_stage(Stage::Observing),
            Stage::Observing => self.wait_for(now, self.observation_ms(now)).unwrap_or_else(|| self.end_turn(now)),
        })
    }

    fn outdated(&self) -> impl Iterator<Item = (&InstanceId, &Instance)> {
        self.clone.running.iter().filter(|(_, it)| it.change.is_changed())
    }

    /// Returns the instances for which the plan has one of these operations.
    fn instances_with(&self, names: &[OperationName]) -> BTreeSet<InstanceId> {
        let primitives = BTreeSet::from_iter(self.situation.cib.definitions.primitives(self.name));
        let own = operations(self.schedule)
            .filter(|it| names.contains(&it.name) && primitives.contains(it.resource.base_name()));
        own.map(|it| InstanceId::new(it.resource.as_str(), it.node.as_str())).collect()
    }

    /// Returns the instances that stop or start anyway, if any. A group whose first members run would have to restart.
    fn free_turn(&self) -> Option<BTreeSet<InstanceId>> {
        let mut turn = self.instances_with(&[OperationName::Start]);
        turn.retain(|id| self.clone.running.get(id).is_none_or(|it| it.change != ParameterChange::Restart));
        turn.extend(self.instances_with(&[OperationName::Stop]));
        (!turn.is_empty()).then_some(turn)
    }

    /// Returns the state in which more instances join a [free turn](Step::free_turn) that has stopped all old ones.
    /// Their starts were not in its plan, for example because they waited for the stop of a removed resource.
    fn with_late_starts(&self, now: &RollOut) -> Option<RollOut> {
        let was_free = now.instances == 0 && !now.updated.is_empty() && now.rolled_back.is_none();
        let late = &self.instances_with(&[OperationName::Start]) - &now.updated;
        (was_free && !late.is_empty() && self.clone.running.keys().all(|id| now.updated.contains(id)))
            .then(|| RollOut { turn: &now.turn | &late, ..now.with_stage(Stage::Restarting) }.with_turn_updated())
    }

    /// Returns `true` if no operation of the clone or its dependents is planned or in progress, and no fencing.
    fn is_settled(&self) -> bool {
        let (cib, is_related) = (self.situation.cib, |id: &ResourceId| self.clone.related.contains(id.base_name()));
        let online = cib.status.nodes.online();
        online.flat_map(|(_, it)| &it.resources).all(|(id, it)| it.pending.is_empty() || !is_related(id))
            && !operations(self.schedule).any(|it| is_related(&it.resource))
            && !self
                .schedule
                .graph
                .actions
                .iter()
                .any(|it| matches!(&it.kind, ActionKind::ClearFailures { resource, .. } if is_related(resource)))
            && self.schedule.graph.fenced_nodes().next().is_none()
    }

    /// Returns the reason why the present stage is not complete, although the plan has nothing to do for it.
    fn obstacle_of_turn(&self, now: &RollOut) -> Option<Obstacle> {
        let related = &self.clone.related;
        // The new definition may be the remedy for a service that keeps failing.
        let keeps_failing = related.iter().any(|it| self.schedule.waits.pause(it).is_some());
        let held = related.iter().find(|it| !keeps_failing && self.schedule.waits.holds(it));
        let mut turn = self.clone.running.iter().filter(|(id, _)| now.turn.contains(id));
        let unmanaged = turn.clone().find(|(_, it)| !it.is_managed).map(|(id, _)| Obstacle::Unmanaged(id.clone()));
        let is_stuck = now.stage == Stage::Restarting && turn.any(|(_, it)| it.change.is_changed());
        unmanaged
            .or_else(|| self.missing_instance(now))
            .or(held.or(is_stuck.then_some(self.name)).cloned().map(Obstacle::Blocked))
    }

    /// Returns an instance that has vanished in its turn, as with its node. Unless another one has shown that the new
    /// definition works, and would run during the next turn, that turn waits.
    fn missing_instance(&self, now: &RollOut) -> Option<Obstacle> {
        let running = &self.clone.running;
        let id = now.turn.iter().find(|id| !running.contains_key(id) && now.updated.contains(id))?;
        let is_short = running.len() < now.instances.min(self.clone.clone_max);
        let is_shown = |id| now.rolled_back.is_some() || now.updated.contains(id);
        let has_other = running.iter().any(|(id, it)| is_shown(id) && !it.change.is_changed());
        (is_short && !has_other && self.outdated().next().is_some()).then(|| Obstacle::Missing(id.clone()))
    }

    /// Returns the state in which the turn passes from an instance that has stopped to one that starts instead.
    fn with_replacement(&self, now: &RollOut) -> Option<RollOut> {
        let (CloneState { running, failures, .. }, starts) = (self.clone, self.instances_with(&[OperationName::Start]));
        let gone =
            now.turn.iter().find(|id| !running.contains_key(id) && !starts.contains(id) && now.obstacle.is_none())?;
        let is_spare = |id: &&InstanceId| !running.contains_key(id) && failures.iter().all(|it| it.0 != **id);
        let spare = starts.difference(&now.updated).find(is_spare)?;
        let turn: BTreeSet<InstanceId> = now.turn.iter().filter(|id| *id != gone).chain([spare]).cloned().collect();
        Some(RollOut { turn, ..now.clone() }.with_turn_updated())
    }

    /// Returns the state in which the promoted role moves away, if it has got a successor while its restart waited.
    fn with_late_successor(&self, now: &RollOut) -> Option<RollOut> {
        let mut due = self.outdated().filter(|(id, it)| now.turn.contains(id) && it.change == ParameterChange::Restart);
        let (_, primary) = due.find(|(_, it)| it.is_promoted && it.is_managed).filter(|_| now.obstacle.is_some())?;
        let mut next = now.clone();
        next.bans.insert((self.name.clone(), primary.node.clone()));
        Some(self.without_harmful_bans(next)).filter(|it| it.bans.len() > now.bans.len())
    }

    /// Returns the state that waits for a successor, if the roll-out began before any instance offered promotion.
    fn after_first_promotion(&self, now: &RollOut) -> Option<RollOut> {
        let running = &self.clone.running;
        let unpromotable =
            running.len().checked_sub(2).filter(|_| now.unpromotable >= running.len().max(now.instances))?;
        running.values().any(|it| it.is_promoted).then(|| RollOut { unpromotable, ..now.clone() })
    }

    fn begin(&self, now: &RollOut) -> RollOut {
        RollOut { unpromotable: self.unpromotable().count(), ..now.clone() }
    }

    /// Returns the state in which the next instances have their turn, or that after the end.
    fn next_turn(&self, now: &RollOut) -> Option<RollOut> {
        let CloneState { running, down, dependents, max_unavailable, is_disabled, .. } = self.clone;
        let cib = self.situation.cib;
        // These cost nothing, and may need the new definition.
        let failed: BTreeSet<InstanceId> = down.difference(&now.updated).cloned().collect();
        if !failed.is_empty() && !now.old.is_empty() {
            return Some(self.restart(&RollOut { turn: failed, ..now.clone() }));
        }
        let Some((first, _)) = self.outdated().next() else {
            let is_untested = running.is_empty() && !is_disabled && !now.old.is_empty() && down.is_empty();
            return if is_untested { Some(waiting(now, Obstacle::Stopped)) } else { self.end(now) };
        };
        let mut next: Vec<_> = self.outdated().filter(|(_, it)| it.is_managed).collect();
        let unmanaged = next.is_empty().then(|| Obstacle::Unmanaged(first.clone()));
        let failed = down.first().filter(|_| down.len() >= *max_unavailable).cloned().map(Obstacle::Failed);
        if let Some(obstacle) = unmanaged.or(failed).or_else(|| self.other_procedure()) {
            return Some(waiting(now, obstacle));
        }
        // The least useful instances come first. So a dependent moves once, to an instance that has had its turn.
        let served = |it: &Instance| dependents.iter().filter(|name| is_on(cib, name, &it.node)).count();
        next.sort_by_cached_key(|(_, it)| {
            (it.is_promoted, self.offers(it), served(it), cib.jobs().running().any(|(_, run)| run.node == it.node))
        });
        next.truncate(max_unavailable - down.len());
        if next.len() == running.len()
            && now.rolled_back.is_none()
            && next.iter().all(|(_, it)| self.lacks_image(&it.node))
        {
            return Some(waiting(now, Obstacle::NoImage(running[first].node.clone())));
        }
        if let Some(state) = self.wait_for_scores(now).filter(|_| next.iter().any(|(_, it)| self.offers(it))) {
            return Some(state);
        }
        let nodes = next.iter().filter(|(_, it)| it.change == ParameterChange::Restart).map(|(_, it)| &it.node);
        let bans = nodes.flat_map(|node| dependents.iter().map(|name| (name.clone(), node.clone()))).collect();
        let turn = next.into_iter().map(|(id, _)| id.clone()).collect();
        // An instance that another one has replaced is a spare again.
        let updated = now
            .updated
            .iter()
            .filter(|id| running.contains_key(id) || running.len() < self.clone.clone_max)
            .cloned()
            .collect();
        let unpromotable = now.unpromotable.min(self.unpromotable().count());
        Some(self.after_jobs(
            now,
            self.without_harmful_bans(RollOut { turn, bans, unpromotable, updated, ..now.with_stage(Stage::Emptying) }),
        ))
    }

    fn lacks_image(&self, node: &NodeId) -> bool {
        let cib = self.situation.cib;
        let mut agents =
            cib.definitions.primitives(self.name).into_iter().filter_map(|it| cib.config.resources.get(&it));
        agents.any(|it| api::image::missing_image(it, &cib.status.nodes[node].images).is_some())
    }

    /// Returns the state after the observation, in which the dependents may return.
    fn end_turn(&self, now: &RollOut) -> RollOut {
        let next = RollOut { turn: BTreeSet::new(), bans: BTreeSet::new(), ..now.with_stage(Stage::Waiting) };
        let is_behind = self.unpromotable().any(|id| now.turn.contains(id));
        self.wait_for_scores(now).filter(|_| is_behind).unwrap_or_else(|| self.after_jobs(now, next))
    }

    /// Returns the reboot or roll-out that already costs an instance.
    fn other_procedure(&self) -> Option<Obstacle> {
        let roll_outs = &self.situation.cib.durable.roll_outs;
        let is_related = |name| self.clones.get(name).is_some_and(|it| !it.related.is_disjoint(&self.clone.related));
        // A paused dependent may have no instance to spare.
        let restarts = |name| self.clone.restarted_clones.contains(name);
        let other = roll_outs.iter().find(|(name, it)| {
            it.is_busy() && !it.turn.is_empty() && is_related(*name) || it.paused.is_some() && restarts(*name)
        });
        let node = cib::awaited_reboot(self.situation.cib, self.situation.wall_ms)
            .filter(|_| self.pace == Pace::Real)
            .cloned();
        node.map(Obstacle::Reboot).or(other.map(|(name, _)| Obstacle::RollOut(name.clone())))
    }

    /// Returns the state in which the instances of the turn restart.
    fn restart(&self, now: &RollOut) -> RollOut {
        RollOut {
            instances: if now.stage == Stage::New { 0 } else { self.clone.running.len() },
            known_failures: self.failure_times(),
            ..now.with_stage(Stage::Restarting).with_turn_updated()
        }
    }

    /// Returns what must be kept after the last turn.
    fn end(&self, now: &RollOut) -> Option<RollOut> {
        let (old, rolled_back) = (now.old.clone(), now.rolled_back.clone());
        let may_roll_back = self.clone.rolls_back && !old.is_empty() && !now.updated.is_empty();
        let updated = self.clone.running.keys().filter(|_| rolled_back.is_none()).cloned().collect();
        let known_failures = self.failure_times();
        (may_roll_back || rolled_back.is_some()).then(|| RollOut {
            old,
            old_revision: now.old_revision,
            rolled_back,
            updated,
            known_failures,
            unpromotable: now.unpromotable,
            stage: Stage::Ended,
            ..RollOut::default()
        })
    }

    fn failure_times(&self) -> BTreeSet<u64> {
        self.clone.failures.iter().map(|(.., record)| record.wall_ms).collect()
    }

    /// Returns the next state if an instance has failed since its turn.
    fn after_new_failure(&self, now: &RollOut) -> Option<RollOut> {
        let mut failures = self.clone.failures.iter().filter(|(id, ..)| now.updated.contains(id));
        let (_, node, record) = failures.find(|(.., it)| !now.known_failures.contains(&it.wall_ms))?;
        // After the stop, the history no longer shows with which definition it ran.
        if self.clone.outdated_failures.contains(&record.wall_ms) {
            let known_failures = &(&now.known_failures & &self.failure_times()) | &self.clone.outdated_failures;
            return Some(RollOut { known_failures, ..now.clone() });
        }
        let report = &record.report;
        let reason = report.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        let failure = format!("{} of {} on {node}: {}{reason}", report.name.as_str(), report.resource, report.outcome);
        Some(self.after_failure(now, failure))
    }

    /// Returns the state that `on-roll-out-failure` asks for. Dependents leave the failed instances, and move to no
    /// other one that has the new definition.
    fn after_failure(&self, now: &RollOut, failure: String) -> RollOut {
        let (cib, CloneState { running, dependents, failures, .. }) = (self.situation.cib, self.clone);
        let failed =
            failures.iter().filter(|(id, _, it)| now.updated.contains(id) && !now.known_failures.contains(&it.wall_ms));
        let failed: Vec<&NodeId> = failed.map(|(_, node, _)| node).collect();
        let updated = running.iter().filter(|(id, _)| now.updated.contains(id)).map(|(_, it)| &it.node);
        let bans = updated
            .chain(failed.clone())
            .flat_map(|node| dependents.iter().map(move |name| (name.clone(), node.clone())));
        let bans = bans.filter(|(name, node)| failed.contains(&node) || !is_on(cib, name, node)).collect();
        let next = RollOut {
            turn: BTreeSet::new(),
            bans,
            known_failures: self.failure_times(),
            ..now.with_stage(Stage::Restarting)
        };
        if self.clone.rolls_back && now.rolled_back.is_none() && !now.old.is_empty() {
            RollOut { rolled_back: Some(failure), updated: BTreeSet::new(), ..next }
        } else {
            // An instance that is absent now, or has had its turn only for an earlier change, returns with the old
            // definition.
            let is_present = |id: &&InstanceId| {
                running.get(id).is_some_and(|it| it.change != ParameterChange::Restart)
                    || failures.iter().any(|it| it.0 == **id)
                    || now.turn.contains(id)
            };
            let updated = now.updated.iter().filter(is_present).cloned().collect();
            RollOut { paused: Some(failure), updated, obstacle: now.obstacle.clone(), ..next }
        }
    }

    fn observation_ms(&self, now: &RollOut) -> u64 {
        let has_no_instance = now.turn.iter().map(|id| self.clone.running.contains_key(id)).max() == Some(false);
        if has_no_instance { 0 } else { self.clone.min_healthy_ms }
    }

    /// Returns the state in which the stage lasts this long; `None` if it has. The time begins again with another DC,
    /// whose clock may differ, or if the clock is set back.
    fn wait_for(&self, now: &RollOut, length_ms: u64) -> Option<RollOut> {
        let (dc, wall_ms) = (self.situation.dc?, self.situation.wall_ms);
        let since = now.since.as_ref().filter(|(node, _)| node == dc).map_or(wall_ms, |(_, since)| wall_ms.min(*since));
        let waits = wall_ms - since < length_ms && self.pace != Pace::Instant;
        waits.then(|| RollOut { since: Some((dc.clone(), since)), ..now.with_stage(now.stage) })
    }

    /// Returns the wall clock at which a wait ends.
    fn deadline_ms(&self, now: &RollOut) -> Option<u64> {
        let length_ms = match (&now.obstacle, now.stage) {
            (Some(Obstacle::Reboot(_)), _) => {
                let turn = self.situation.cib.durable.reboots.turn.as_ref()?;
                return Some(turn.overdue_ms()).filter(|end| *end > self.situation.wall_ms);
            }
            (Some(Obstacle::Promotion(_)), _) => self.promotion_timeout_ms(now),
            (_, Stage::Ended) => LATE_FAILURE_MS,
            _ => self.observation_ms(now),
        };
        Some(now.since.as_ref()?.1.saturating_add(length_ms)).filter(|end| *end > self.situation.wall_ms)
    }

    fn promotion_timeout_ms(&self, now: &RollOut) -> u64 {
        self.observation_ms(now).saturating_add(PROMOTION_TIMEOUT_MS)
    }

    fn offers(&self, instance: &Instance) -> bool {
        instance.is_promoted || self.situation.cib.offers_promotion(self.name, &instance.node)
    }

    /// Returns `true` if a replica has fallen behind while services left the nodes of the turn.
    fn has_lost_successor(&self, now: &RollOut) -> bool {
        self.unpromotable().count() > now.unpromotable
            && self.clone.running.iter().any(|(id, it)| now.turn.contains(id) && self.offers(it))
    }

    fn unpromotable(&self) -> impl Iterator<Item = &InstanceId> {
        let running = self.clone.running.iter();
        running.filter(|(_, it)| !self.situation.cib.offers_promotion(self.name, &it.node)).map(|(id, _)| id)
    }

    /// Returns the state that waits until as many instances offer promotion as at the start. Which ones do may change,
    /// as with one synchronous standby.
    fn wait_for_scores(&self, now: &RollOut) -> Option<RollOut> {
        let is_short = self.unpromotable().count() > now.unpromotable;
        let id = self.unpromotable().max_by_key(|id| now.turn.contains(id)).filter(|_| is_short)?;
        if !self.clone.running[id].is_managed {
            return Some(waiting(now, Obstacle::Unmanaged(id.clone())));
        }
        let obstacle = Some(Obstacle::Promotion(id.clone()));
        Some(match self.wait_for(now, self.promotion_timeout_ms(now)) {
            Some(state) => RollOut { obstacle, ..state },
            None if self.pace == Pace::Instant => RollOut { obstacle, ..now.clone() },
            None => self.after_failure(
                now,
                format!("{id} has set no promotion score for {} minutes", PROMOTION_TIMEOUT_MS / 60_000),
            ),
        })
    }

    /// Returns the plan for another state of this roll-out.
    fn try_state(&self, state: &RollOut) -> Option<Schedule> {
        let mut cib = self.situation.cib.clone();
        cib.durable.roll_outs.insert(self.name.clone(), state.clone());
        crate::planning::schedule(&Situation { cib: &cib, ..*self.situation }).ok()
    }

    /// Drops the bans for which a resource would stop, or lose its promoted role: a short outage is better.
    fn without_harmful_bans(&self, mut state: RollOut) -> RollOut {
        let free = RollOut { bans: BTreeSet::new(), ..state.clone() };
        let Some(best) = state.bans.first().and_then(|_| self.try_state(&free)) else { return free };
        while let Some(plan) = state.bans.first().and_then(|_| self.try_state(&state)) {
            let (lost, count) = (loses_places(&best, &plan), state.bans.len());
            if lost.is_empty() {
                return state;
            }
            let primitives = |name: &ResourceId| self.situation.cib.definitions.primitives(name);
            state.bans.retain(|(name, _)| !primitives(name).iter().any(|it| lost.contains(it)));
            if state.bans.len() == count {
                break;
            }
        }
        free
    }

    /// Returns `next`, unless it would end a running job. In both cases, no job begins that it would end.
    fn after_jobs(&self, now: &RollOut, next: RollOut) -> RollOut {
        let cib = self.situation.cib;
        let is_related =
            |job: &config::Job| cib.definitions.primitives(&job.with).iter().any(|it| self.clone.related.contains(it));
        let related: BTreeSet<_> =
            cib.config.jobs.values().filter(|job| is_related(job)).map(|job| job.name.clone()).collect();
        // Nothing moves for a restart that would have to wait.
        let last = if next.stage == Stage::Emptying { self.restart(&next) } else { next.clone() };
        let Some(plan) = related.first().filter(|_| self.pace == Pace::Real).and_then(|_| self.try_state(&last)) else {
            return next;
        };
        // The stop that ends a job is among the actions that wait.
        let held = || plan.waits.resources().filter(|it| plan.waits.holds(it));
        let running = affected_jobs(cib, held()).into_iter().filter(|job| cib.jobs().current_run(job).is_some());
        let jobs = &related & &ended_jobs(cib, &plan).into_keys().chain(running).collect();
        let stopped = operations(&plan).filter(|it| cib::ends_jobs(it.name)).map(|it| &it.resource).chain(held());
        match jobs.first().cloned() {
            Some(job) => RollOut { obstacle: Some(Obstacle::Job(job)), jobs: &jobs | &now.jobs, ..now.clone() },
            None => RollOut { jobs: &related & &affected_jobs(cib, stopped), ..next },
        }
    }
}
