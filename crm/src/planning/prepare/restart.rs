//! Restarts that the scheduler cannot derive from changed parameters: an operator requested one, or the command lines,
//! program or container in the cluster file changed. After such a change, a failed resource is also tried again.

use crate::planning::Situation;
use cib::{Activity, History};
use config::{NodeId, ResourceId};
use scheduler::situation::{InstanceId, Restart};

/// Returns the reason for a restart; `None` if none is needed.
pub(in crate::planning) fn restart_reason(
    situation: &Situation<'_>,
    node: &NodeId,
    id: &ResourceId,
    history: &History,
) -> Option<Restart> {
    let active = history.activity() == Activity::Active;
    if !(active || history.last_failure.is_some()) || situation.cib.online_incarnation(node).is_none() {
        return None;
    }
    if situation.cib.status.is_restart_due(id, history) {
        return Some(Restart::Asked);
    }
    let keeps_old = |(_, it): &(_, &cib::RollOut)| it.keeps_old(&InstanceId::new(id.as_str(), node.as_str()));
    let old = cib::roll_out_of(situation.cib, id).filter(keeps_old).and_then(|(_, it)| it.old.get(id.base_name()));
    let today = old.map(|old| &old.agent).or(situation.cib.definitions.resources.get(id.base_name()))?;
    let started = history.started.as_ref()?;
    let changed = started.agent.is_inline() && today.is_inline() && started.agent != *today;
    changed.then_some(Restart::Changed)
}
