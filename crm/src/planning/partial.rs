//! Plans only the [components](config::Components) that may need actions: those that have changed since the last plan,
//! and those that it has not brought to rest. The others keep their entries in the schedule.
//!
//! A part of the cluster is a smaller CIB, so the scheduler, the audit and previews need no special cases. It knows
//! only how many other resources each node runs. If its plan concerns a node, as a fencing does, all is planned.

use super::Situation;
use crate::schedule::Schedule;
use crate::summary::Rows;
use cib::{Activity, Cib};
use config::{NodeId, Scope};
use membership::Quorum;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Plan of the whole cluster, with the situation for which it holds.
#[derive(Debug)]
pub(crate) struct LastPlan {
    pub(crate) schedule: Arc<Schedule>,
    /// Rows of `status`. Empty in the plans of the DC.
    pub(crate) rows: Rows,
    pub(crate) cib: Cib,
    view: (BTreeSet<NodeId>, Option<NodeId>, Quorum),
    wall_ms: u64,
    waiting_for_nodes: bool,
    is_cold_start: bool,
    targets: BTreeMap<String, String>,
}

/// Some components of the cluster.
#[derive(Clone, Debug)]
pub(crate) struct Part {
    pub(crate) scope: Scope,
    /// Number of other primitives on each node.
    others: BTreeMap<NodeId, u32>,
}

impl Part {
    /// Passes the situation of this part to `work`.
    pub(crate) fn with_situation<T>(&self, whole: &Situation<'_>, work: impl FnOnce(&Situation<'_>) -> T) -> T {
        work(&Situation { cib: &whole.cib.select(&self.scope), others: Some(&self.others), ..*whole })
    }
}

impl LastPlan {
    /// Plans what has changed since the `last` plan. Also returns that part; `None` if all was planned.
    pub(crate) fn update<E>(
        last: Option<&LastPlan>,
        situation: &Situation<'_>,
        plan: impl Fn(&Situation<'_>) -> Result<Schedule, E>,
    ) -> Result<(LastPlan, Option<Part>), E> {
        let partial = last.and_then(|last| {
            let part = last.part(last.touched(situation)?);
            let mut schedule = part.with_situation(situation, &plan).ok()?;
            // A warning names no resource, so only a plan of the same part shows its end.
            schedule.unsettled.get_or_insert_with(|| part.scope.clone());
            Some((last.schedule.replace(&part.scope, schedule), Some(part)))
        });
        let (schedule, part) = partial.map_or_else(|| plan(situation).map(|it| (it, None)), Ok)?;
        Ok((LastPlan::new(schedule, situation), part))
    }

    fn new(schedule: Schedule, situation: &Situation<'_>) -> LastPlan {
        LastPlan {
            schedule: Arc::new(schedule),
            rows: Rows::new(),
            cib: situation.cib.clone(),
            view: (situation.members.clone(), situation.dc.cloned(), situation.quorum.clone()),
            wall_ms: situation.wall_ms,
            waiting_for_nodes: situation.waiting_for_nodes,
            is_cold_start: situation.is_cold_start,
            targets: situation.targets.cloned().unwrap_or_default(),
        }
    }

    /// Returns the situation for which this plan was made.
    pub(crate) fn situation(&self) -> Situation<'_> {
        let LastPlan { cib, view: (members, dc, quorum), wall_ms, waiting_for_nodes, is_cold_start, .. } = self;
        let (wall_ms, waiting_for_nodes, is_cold_start) = (*wall_ms, *waiting_for_nodes, *is_cold_start);
        let (dc, targets) = (dc.as_ref(), Some(&self.targets));
        Situation { cib, members, dc, quorum, wall_ms, waiting_for_nodes, is_cold_start, others: None, targets }
    }

    /// Returns the primitives whose move this plan begins or continues, each with its new node.
    pub(crate) fn next_targets(&self) -> BTreeMap<String, String> {
        let Schedule { placement, unsettled, .. } = &*self.schedule;
        let open = placement.iter().filter(|(id, _)| unsettled.as_ref().is_none_or(|it| it.contains(id.as_str())));
        let moving = open.filter_map(|(id, places)| {
            let to = &places.first()?.node;
            let runs_on =
                |node: &NodeId| self.cib.history(node, id).is_some_and(|it| it.activity() == Activity::Active);
            let leaves = || self.cib.status.nodes.iter().any(|(node, _)| node != to && runs_on(node));
            (!runs_on(to) && (self.targets.contains_key(id.as_str()) || leaves()))
                .then(|| (id.to_string(), to.to_string()))
        });
        moving.collect()
    }

    /// Returns `true` if this plan may depend on the pace of roll-outs.
    pub(crate) fn may_have_steps(&self) -> bool {
        !self.cib.durable.roll_outs.is_empty() || self.schedule.continues || self.schedule.steps.is_some()
    }

    /// Like [`LastPlan::update`], but `complete` gets the schedule of this plan instead of making one.
    pub(crate) fn reuse(
        &self,
        last: Option<&LastPlan>,
        complete: impl Fn(&Situation<'_>, Schedule) -> Schedule,
    ) -> (LastPlan, Option<Part>) {
        let situation = self.situation();
        let partial = last.and_then(|last| {
            let scope = &last.touched(&situation)? | self.schedule.unsettled.as_ref()?;
            let part = last.part(self.cib.touched_since(&self.cib, scope)?);
            let schedule = part.with_situation(&situation, |it| complete(it, self.schedule.select(&part.scope)));
            Some((last.schedule.replace(&part.scope, schedule), Some(part)))
        });
        let (schedule, part) = partial.unwrap_or_else(|| (complete(&situation, Schedule::clone(&self.schedule)), None));
        (LastPlan::new(schedule, &situation), part)
    }

    /// Returns the components for which this plan may not hold in a situation; `None` for all.
    pub(crate) fn touched(&self, now: &Situation<'_>) -> Option<Scope> {
        let (members, dc, _) = &self.view;
        let is_early = self.waiting_for_nodes || self.is_cold_start || now.waiting_for_nodes || now.is_cold_start;
        let is_same = (members, dc.as_ref()) == (now.members, now.dc) && !is_early;
        self.touched_in(now.cib, now.quorum, now.wall_ms).filter(|_| is_same)
    }

    /// Like [`LastPlan::touched`], in the same view.
    pub(crate) fn touched_in(&self, cib: &Cib, quorum: &Quorum, wall_ms: u64) -> Option<Scope> {
        let period = self.wall_ms..self.schedule.recheck_wall_ms.unwrap_or(u64::MAX);
        let holds = period.contains(&wall_ms) && *quorum == self.view.2;
        let mut marked = self.schedule.unsettled.clone().filter(|_| holds)?;
        if !Arc::ptr_eq(&cib.config, &self.cib.config) {
            // The reasons why these are stopped can name lines of the cluster file.
            marked.extend(self.schedule.intended.iter().map(ToString::to_string));
        }
        cib.touched_since(&self.cib, marked)
    }

    /// Returns the part with these components, which must include the [touched](LastPlan::touched) ones.
    pub(crate) fn part(&self, scope: Scope) -> Part {
        let mut others = BTreeMap::new();
        let places = self.schedule.placement.iter().filter(|(name, _)| !scope.contains(name.as_str()));
        places.flat_map(|(_, places)| places).for_each(|it| *others.entry(&it.node).or_default() += 1);
        Part { scope, others: others.into_iter().map(|(node, count)| (node.clone(), count)).collect() }
    }

    /// Returns the result of a preview. `widen` adds the components that its change touches. If the part gives an
    /// error, the whole cluster decides.
    pub(crate) fn preview<T, E>(
        last: Option<&LastPlan>,
        situation: &Situation<'_>,
        widen: impl FnOnce(Scope) -> Option<Scope>,
        work: impl Fn(&Situation<'_>, Option<&Scope>) -> Result<T, E>,
    ) -> Result<T, E> {
        let part = last.and_then(|last| Some(last.part(widen(last.touched(situation)?)?)));
        let result = part.and_then(|it| it.with_situation(situation, |part| work(part, Some(&it.scope))).ok());
        result.map_or_else(|| work(situation, None), Ok)
    }
}
