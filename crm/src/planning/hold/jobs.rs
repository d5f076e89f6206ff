//! Jobs whose resources stop in a plan. Such a job gets SIGTERM, and the stop waits for its end. In a failover, the
//! stop does not wait, and its order kills the job.

use super::takeover::operations;
use crate::planning::Situation;
use crate::schedule::ActionKind;
use cib::{Activity, Cib};
use config::{JobId, ResourceId};
use scheduler::cut::add_consequences;
use scheduler::facts::Facts;
use scheduler::reason::Reason;
use scheduler::schedule::ScheduledAction;
use std::collections::{BTreeMap, BTreeSet};

/// Adds the actions that wait for jobs to `held`. Returns these jobs, with the numbers of their runs.
pub(in crate::planning) fn hold_for_jobs(
    Situation { cib, quorum, .. }: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    kinds: &[Result<ActionKind, String>],
    held: &mut BTreeSet<usize>,
) -> BTreeMap<JobId, u64> {
    let (mut jobs, mut waiting) = (BTreeMap::new(), held.clone());
    for (at, operation) in operations(kinds).filter(|(at, _)| !held.contains(at)) {
        // The resource of a removed job is no longer known. Only members report its end.
        let removed = cib.durable.jobs.iter().filter(|(job, _)| !cib.config.jobs.contains_key(*job));
        let removed = removed.filter_map(|(job, state)| Some((job, state.current_run()?))).filter(|(_, run)| {
            cib::ends_jobs(operation.name)
                && !cib.config.is_remote(&run.node)
                && cib.online_incarnation(&operation.node) == Some(run.incarnation)
        });
        for (job, run) in cib.jobs().runs_ended_by(operation).chain(removed) {
            jobs.insert(job.clone(), run.number);
            waiting.insert(at);
        }
    }
    if jobs.is_empty() || !quorum.quorate {
        return BTreeMap::new();
    }
    add_consequences(facts, actions, &mut waiting);
    let mut delayed = operations(kinds).filter(|(at, _)| waiting.contains(at) && !held.contains(at));
    let is_failover = delayed.any(|(_, it)| is_failed(cib, &it.resource))
        || kinds.iter().any(|kind| matches!(kind, Ok(ActionKind::Fence { .. })))
        || actions.iter().any(|action| matches!(*action.cause, Reason::Ticket { .. }));
    if is_failover {
        return BTreeMap::new();
    }
    *held = waiting;
    jobs
}

/// Returns `true` if a resource has not recovered from a failure.
fn is_failed(cib: &Cib, resource: &ResourceId) -> bool {
    let histories = || cib.status.nodes.values().filter_map(|node| node.resources.get(resource));
    let has = |activity| histories().any(|it| it.activity() == activity);
    has(Activity::Doubtful) || !has(Activity::Active) && histories().any(|it| it.last_failure.is_some())
}
