//! Guests whose resource stops. Their services first stop in order, and move to other nodes if they can.

use cib::Cib;
use config::{NodeId, OperationName};
use scheduler::schedule::{Schedule, ScheduledAction};
use scheduler::situation::{Situation, Value};

/// Returns the guests that are online and end in this schedule, each with the index of the stop of its resource. The
/// stop after a live migration ends no guest.
pub(in crate::planning) fn ending_guests<'c>(cib: &'c Cib, actions: &[ScheduledAction]) -> Vec<(&'c NodeId, usize)> {
    let online = cib.config.guests().filter(|(guest, _)| cib.online_incarnation(guest).is_some());
    let ends = online.filter_map(|(guest, resource)| {
        let calls =
            |it: &ScheduledAction, name| it.calls_agent(name) && it.resource.as_deref() == Some(resource.as_str());
        let has_left = |it: &ScheduledAction| {
            let history = cib.status.nodes.iter().find(|(node, _)| Some(node.as_str()) == it.node.as_deref());
            let history = history.and_then(|(_, status)| status.resources.get(resource));
            history.is_none_or(|history| history.activity() == cib::Activity::Inactive)
        };
        let migrates = actions.iter().any(|it| calls(it, OperationName::MigrateTo));
        let stop = actions.iter().position(|it| calls(it, OperationName::Stop) && !has_left(it));
        Some((guest, stop.filter(|_| !migrates)?))
    });
    ends.collect()
}

/// Returns the input in which the guests that end are in standby; `None` if no guest ends.
pub(in crate::planning) fn with_ending_in_standby(
    cib: &Cib,
    input: &Situation,
    schedule: &Schedule,
) -> Option<Situation> {
    let ending = Some(ending_guests(cib, &schedule.actions)).filter(|it| !it.is_empty())?;
    let mut input = input.clone();
    let nodes = input.status.iter_mut().filter(|node| ending.iter().any(|(guest, _)| guest.as_str() == node.name));
    for set in nodes.flat_map(|node| node.attributes.first_mut()) {
        set.values.insert(0, Value::new("standby", "true"));
    }
    Some(input)
}
