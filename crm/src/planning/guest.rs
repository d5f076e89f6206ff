//! Guests whose resource stops. Their services first stop in order, and move to other nodes if they can.

use super::edge::add_order;
use cib::Cib;
use config::{NodeId, OperationName};
use scheduler::schedule::{Schedule, ScheduledAction};
use scheduler::situation::{Situation, Value};

/// Returns the guests that are online and end in this schedule, each with the index of the stop of its resource. The
/// stop after a live migration ends no guest.
fn ending_guests<'c>(cib: &'c Cib, actions: &[ScheduledAction]) -> Vec<(&'c NodeId, usize)> {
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
pub(super) fn with_ending_in_standby(cib: &Cib, input: &Situation, schedule: &Schedule) -> Option<Situation> {
    let ending = Some(ending_guests(cib, &schedule.actions)).filter(|it| !it.is_empty())?;
    let mut input = input.clone();
    let nodes = input.status.iter_mut().filter(|node| ending.iter().any(|(guest, _)| guest.as_str() == node.name));
    for set in nodes.flat_map(|node| node.attributes.first_mut()) {
        set.values.insert(0, Value::new("standby", "true"));
    }
    Some(input)
}

/// Orders the stop of each guest's resource after the stops inside the guest, unless these wait for it.
pub(super) fn add_orders(cib: &Cib, actions: &mut [ScheduledAction]) {
    for (guest, stop) in ending_guests(cib, actions) {
        let is_inside =
            |it: &ScheduledAction| it.calls_agent(OperationName::Stop) && it.node.as_deref() == Some(guest.as_str());
        let inside: Vec<usize> = (0..actions.len()).filter(|&at| is_inside(&actions[at])).collect();
        inside.into_iter().for_each(|at| add_order(actions, &[at], stop));
    }
}
