//! Effects of a plan on jobs and instances, which roll-outs and previews both check.

use crate::schedule::{Schedule, performed};
use cib::Cib;
use config::{JobId, NodeId, ResourceId};
use resource_agents::Operation;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) fn operations(schedule: &Schedule) -> impl Iterator<Item = &Operation> {
    schedule.graph.actions.iter().filter_map(|action| performed(&action.kind))
}

/// Returns the running jobs that the operations of a plan end, with their nodes.
pub(crate) fn ended_jobs(cib: &Cib, schedule: &Schedule) -> BTreeMap<JobId, NodeId> {
    let ended = operations(schedule).flat_map(|it| cib.jobs().runs_ended_by(it));
    ended.map(|(job, run)| (job.clone(), run.node.clone())).collect()
}

/// Returns the jobs of these resources or instances, whether they run or not.
pub(crate) fn affected_jobs<'a>(cib: &Cib, stopped: impl Iterator<Item = &'a ResourceId>) -> BTreeSet<JobId> {
    let stopped: BTreeSet<&str> = stopped.map(ResourceId::base_name).collect();
    let is_stopped = |with| cib.definitions.primitives(with).iter().any(|it| stopped.contains(it.as_str()));
    cib.config.jobs.values().filter(|job| is_stopped(&job.with)).map(|job| job.name.clone()).collect()
}

/// Returns the primitives that have fewer instances, or fewer promoted ones, after `plan` than after `best`.
pub(crate) fn loses_places<'a>(best: &'a Schedule, plan: &Schedule) -> BTreeSet<&'a ResourceId> {
    let count = |of: &Schedule, name: &ResourceId, all: bool| {
        of.placement.get(name).into_iter().flatten().filter(|place| all || place.promoted).count()
    };
    let loses =
        |name: &&ResourceId| [true, false].into_iter().any(|all| count(plan, name, all) < count(best, name, all));
    best.placement.keys().filter(loses).collect()
}
