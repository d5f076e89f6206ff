//! Part of the DC for guests: stops the resource of a guest that must be fenced, and reports guests whose resource has
//! stopped.
//!
//! This stop is not part of a plan. Like a power switch, it waits for nothing: a plan would first stop the resources
//! that depend on it, and those inside the guest stop only by its fencing.

use crate::node::Member;
use crate::planning;
use crate::shell::Moment;
use cib::{CibChange, RemoteChange};
use config::{NodeId, OperationName};
use resource_agents::OrderId;
use std::collections::BTreeMap;

/// Messages about guests that this DC has sent and that are not delivered yet, with the order of each stop.
#[derive(Debug, Default)]
pub(crate) struct Guests(BTreeMap<NodeId, Option<OrderId>>);

impl Guests {
    /// Sends what is due for each guest. This must precede other orders: the next one may start the resource again.
    pub(crate) fn proceed(&mut self, member: &mut Member, now: Moment, mut next_order: impl FnMut() -> OrderId) {
        let cib = member.cib();
        let due =
            cib.config.guests().filter(|(guest, _)| !cib.status.nodes.is_off(guest) && !self.0.contains_key(*guest));
        let due: Vec<NodeId> = due.filter(|_| member.is_quorate()).map(|(guest, _)| guest.clone()).collect();
        for guest in due {
            let cib = member.cib();
            if cib.cluster().is_stopped_guest(&guest) {
                let (incarnation, by) = (cib.status.nodes.last_incarnation(&guest), member.me.clone());
                let change = RemoteChange::Ended { incarnation, by, wall_ms: now.wall_ms };
                member.controller.submit_change(CibChange::Remote { node: guest.clone(), change });
                self.0.insert(guest, None);
            } else if cib.status.fencing.open.values().any(|request| request.target == guest)
                && let Some((node, resource)) = cib.next_guest_stop(&guest)
                && let Ok(Ok((stop, fingerprint))) = member
                    .with_situation(now, |it| planning::build_single_call(it, resource, OperationName::Stop, node))
            {
                let order = next_order();
                member.controller.send_order(order, stop, fingerprint);
                self.0.insert(guest, Some(order));
            }
        }
    }

    /// Handles an order that the members have accepted or refused.
    pub(crate) fn on_order(&mut self, order: OrderId) {
        self.0.retain(|_, sent| *sent != Some(order));
    }

    /// Handles a delivered change, with or without an effect.
    pub(crate) fn on_delivered(&mut self, change: &CibChange) {
        if let CibChange::Remote { node, change: RemoteChange::Ended { .. } } = change {
            self.0.remove(node);
        }
    }
}
