//! A node that has survived its fencing ends its services before anything else happens. Their successors are healthy,
//! so the plan for this shows the scheduler no other node: it would stop or demote both copies.

use crate::planning::{Situation, schedule_input};
use crate::schedule::{ActionKind, Schedule, performed};
use cib::{Activity, Cib, History};
use config::{NodeId, ResourceId};
use scheduler::situation::{self as input, NodeStatus, Presence};

/// Returns the plan that probes and empties the survivors, which are in standby. Returns `None` if they cannot proceed
/// by themselves, for example after a failed stop.
pub(in crate::planning) fn plan_stops(situation: &Situation<'_>, whole: &input::Situation) -> Option<Schedule> {
    let cib = situation.cib;
    let survivors =
        Vec::from_iter(cib.status.nodes.online().filter(|it| cib.status.fencing.survivors.contains_key(it.0)));
    survivors.first()?;
    let status = whole.configuration.nodes.iter().map(|node| {
        let known = whole.status.iter().find(|it| it.name == node.name);
        let (id, name) = (node.name.clone(), node.name.clone());
        let known = known.filter(|_| survivors.iter().any(|it| it.0.as_str() == name)).cloned();
        known.unwrap_or(NodeStatus { id, name, presence: Presence::Offline, ..NodeStatus::default() })
    });
    let plan = schedule_input(situation, &input::Situation { status: status.collect(), ..whole.clone() }).ok()?;
    let kinds = || plan.graph.actions.iter().map(|it| &it.kind);
    let proceeds =
        kinds().filter_map(performed).any(|it| it.interval.is_none()) || survivors.iter().any(|it| it.1.is_busy());
    (proceeds && !kinds().any(|it| matches!(it, ActionKind::Fence { .. }))).then_some(plan)
}

/// Returns `true` if a service of a survivor has a healthy successor. If the survivor is lost again, the scheduler must
/// not see its copy, or it would stop the successor.
pub(in crate::planning) fn is_replaced(cib: &Cib, node: &NodeId, (id, old): (&ResourceId, &History)) -> bool {
    let survivors = &cib.status.fencing.survivors;
    let others = cib.status.nodes.online().filter(|it| !survivors.contains_key(it.0));
    let mut copies = others.filter_map(|(_, status)| status.resources.get(id));
    survivors.contains_key(node)
        && copies.any(|it| it.activity() == Activity::Active && (it.is_promoted() || !old.is_promoted()))
}
