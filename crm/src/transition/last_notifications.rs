//! Last notification of each clone instance, with its progress.
//!
//! A plan depends on the CIB, which shows the progress of all actions except notifications. Without this list, a new
//! plan would begin with the same notifications as the previous one, and changes that arrive faster than the agents
//! reply would delay the announced action forever.

use config::{NodeId, OperationName, ResourceId};
use resource_agents::{Operation, OrderId};
use std::collections::BTreeMap;

/// Notification that an instance received.
#[derive(Debug)]
struct LastNotification {
    operation: Operation,
    order: OrderId,
    is_answered: bool,
}

/// Last notification of each instance since the last action on its clone.
#[derive(Debug, Default)]
pub(super) struct LastNotifications {
    of: BTreeMap<(NodeId, ResourceId), LastNotification>,
}

/// Returns `true` if a notification announces an action. Others report one, and the next plan waits for the replies.
fn is_announcement(operation: &Operation) -> bool {
    operation.meta.get("notify_type").is_some_and(|when| when == "pre")
}

impl LastNotifications {
    /// Records an order. Any action on a clone ends the validity of earlier notifications to its instances.
    pub(super) fn record_order(&mut self, order: OrderId, operation: &Operation) {
        match operation.name {
            OperationName::Notify => {
                let last = LastNotification { operation: operation.clone(), order, is_answered: false };
                self.of.insert((operation.node.clone(), operation.resource.clone()), last);
            }
            OperationName::Monitor => {}
            _ => self.of.retain(|(_, resource), _| resource.base_name() != operation.resource.base_name()),
        }
    }

    /// Removes an order that its node refused.
    pub(super) fn remove_order(&mut self, order: OrderId) {
        self.of.retain(|_, last| last.order != order);
    }

    /// Records a result. Returns `true` if it belongs to an announcement that is still valid.
    pub(super) fn record_result(&mut self, order: OrderId) -> bool {
        let Some(last) = self.of.values_mut().find(|last| last.order == order) else { return false };
        last.is_answered = true;
        is_announcement(&last.operation)
    }

    /// Returns the order with which the instance already received this announcement, and whether it has replied.
    pub(super) fn find_equal(&self, operation: &Operation) -> Option<(OrderId, bool)> {
        if operation.name != OperationName::Notify || !is_announcement(operation) {
            return None;
        }
        let last = self.of.get(&(operation.node.clone(), operation.resource.clone()))?;
        (last.operation == *operation).then_some((last.order, last.is_answered))
    }

    /// Returns the announcements without a reply. A new plan does not wait for them.
    pub(super) fn open_announcements(&self) -> impl Iterator<Item = (&NodeId, &ResourceId, OrderId)> {
        let open = self.of.iter().filter(|(_, last)| !last.is_answered && is_announcement(&last.operation));
        open.map(|((node, resource), last)| (node, resource, last.order))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::start;

    #[test]
    fn an_announcement_is_repeated_after_an_action_on_its_clone_and_after_another_announcement() {
        let announce = |action: &str| {
            let mut operation = Operation { name: OperationName::Notify, ..start("alpha") };
            operation.meta.insert("notify_type".to_owned(), "pre".to_owned());
            operation.meta.insert("notify_operation".to_owned(), action.to_owned());
            operation
        };
        let mut last = LastNotifications::default();
        last.record_order(OrderId(1), &announce("promote"));
        assert_eq!(last.find_equal(&announce("promote")), Some((OrderId(1), false)));
        assert!(last.record_result(OrderId(1)));
        assert_eq!(last.find_equal(&announce("promote")), Some((OrderId(1), true)));
        last.record_order(OrderId(2), &announce("stop"));
        assert_eq!(last.find_equal(&announce("promote")), None);
        last.record_order(OrderId(3), &start("beta"));
        assert_eq!(last.find_equal(&announce("stop")), None);
    }
}
