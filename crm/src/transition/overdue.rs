//! Deadlines for orders. If a node does not report a result in time although it is still a member, the DC records a
//! timeout for it.

use cib::{Cib, CibChange, PendingOrder};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, MAX_ORDER_GAP, Operation, OrderId, Outcome, StopPolicy};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// Time that a node gets in addition to an operation's timeout: for queueing, killing the agent and reporting.
const GRACE: Duration = Duration::from_secs(10);

/// Returns the time that a node has to report a result. A stop may take longer, and more calls follow if it fails.
fn report_timeout(name: OperationName, timeout: Duration, policy: StopPolicy) -> Duration {
    timeout + GRACE + if name == OperationName::Stop { policy.added_time() } else { Duration::ZERO }
}

/// Like [`report_timeout`], for an order in the CIB. That does not have its policy, so this assumes the longest one.
fn pending_timeout(cib: &Cib, node: &NodeId, resource: &ResourceId, pending: &PendingOrder) -> Duration {
    let started = cib.history(node, resource).and_then(|it| it.started.as_ref());
    let policy = started.map(|it| StopPolicy::planned(&it.agent, pending.timeout));
    report_timeout(pending.key.name, pending.timeout, policy.unwrap_or_default())
}

/// Returns the time for which an order may wait behind this number of others on an overloaded host.
fn max_wait(others: usize) -> Duration {
    MAX_ORDER_GAP * u32::try_from(others).unwrap_or(u32::MAX)
}

/// Identifies an order to a node. Order ids may repeat: the DCs of two partitions may have used the same one.
type OrderKey = (ResourceId, OrderId);

/// Deadlines of all orders in progress. Only the DC keeps them; a new DC restarts them.
#[derive(Debug, Default)]
pub(crate) struct OrderDeadlines {
    by_node: BTreeMap<NodeId, BTreeMap<OrderKey, Instant>>,
    by_time: BTreeSet<(Instant, NodeId, OrderKey)>,
}

impl OrderDeadlines {
    /// Sets deadlines for the orders in progress on all members, when this node becomes DC.
    pub(crate) fn track_orders(&mut self, cib: &Cib, now: Instant) {
        for (name, node) in cib.status.nodes.online() {
            let others = node.pending().skip(1).count();
            for (resource, order, pending) in node.pending() {
                let deadline = now + pending_timeout(cib, name, resource, pending) + max_wait(others);
                self.set(name, (resource.clone(), order), Some(deadline));
            }
        }
    }

    fn set(&mut self, node: &NodeId, order: OrderKey, deadline: Option<Instant>) {
        let own = self.by_node.entry(node.clone()).or_default();
        if let Some(old) = own.remove(&order) {
            self.by_time.remove(&(old, node.clone(), order.clone()));
        }
        if let Some(new) = deadline {
            self.by_time.insert((new, node.clone(), order.clone()));
            own.insert(order, new);
        }
    }

    /// Sets the deadline of a delivered order.
    pub(crate) fn start_deadline(&mut self, order: OrderId, operation: &Operation, now: Instant) {
        let others = self.by_node.get(&operation.node).map_or(0, BTreeMap::len);
        let deadline =
            now + report_timeout(operation.name, operation.timeout, operation.stop_policy) + max_wait(others);
        self.set(&operation.node, (operation.resource.clone(), order), Some(deadline));
    }

    /// Removes the deadline of an order with a result.
    pub(crate) fn clear_deadline(&mut self, node: &NodeId, report: &ActionReport) {
        report.order.into_iter().for_each(|order| self.set(node, (report.resource.clone(), order), None));
    }

    /// Returns the next deadline.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.by_time.first().map(|(at, ..)| *at)
    }

    /// Returns timeout results for the orders that expire now.
    pub(crate) fn expire(&mut self, cib: &Cib, now: Instant, wall_ms: u64) -> Vec<CibChange> {
        let late = self.by_time.iter().take_while(|(at, ..)| *at <= now);
        let late = BTreeSet::from_iter(late.map(|(_, node, order)| (node.clone(), order.clone())));
        let changes = late.into_iter().filter_map(|(node, in_flight)| {
            let (resource, order) = in_flight.clone();
            let pending = cib.history(&node, &resource).and_then(|history| history.pending.get(&order));
            let (Some(incarnation), Some(pending)) = (cib.online_incarnation(&node), pending) else {
                self.set(&node, in_flight, None);
                return None;
            };
            // Until this result is delivered, wait for another grace period.
            self.set(&node, in_flight, Some(now + GRACE));
            let service = cib.durable.service_names.service_of(&resource);
            let report = ActionReport {
                order: Some(order),
                outcome: Outcome::TimedOut,
                reason: Some(format!("{node} did not reply in time")),
                elapsed: report_timeout(pending.key.name, pending.timeout, StopPolicy::default()),
                ..ActionReport::assumed(service, pending.key.name, pending.key.interval, pending.expect)
            };
            Some(CibChange::Record { node, incarnation, report, wall_ms })
        });
        changes.collect()
    }
}

#[cfg(test)]
mod tests;
