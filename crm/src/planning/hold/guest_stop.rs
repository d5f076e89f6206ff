//! The resource of a guest stops after the services inside it.

use super::edge::add_order;
use crate::planning::prepare::guest::ending_guests;
use cib::Cib;
use config::OperationName;
use scheduler::schedule::ScheduledAction;

/// Orders the stop of each guest's resource after the stops inside the guest, unless these wait for it.
pub(in crate::planning) fn add_orders(cib: &Cib, actions: &mut [ScheduledAction]) {
    for (guest, stop) in ending_guests(cib, actions) {
        let is_inside =
            |it: &ScheduledAction| it.calls_agent(OperationName::Stop) && it.node.as_deref() == Some(guest.as_str());
        let inside: Vec<usize> = (0..actions.len()).filter(|&at| is_inside(&actions[at])).collect();
        inside.into_iter().for_each(|at| add_order(actions, &[at], stop));
    }
}
