//! Notifications after an action (`post`) that were not sent to clone instances when their graph was dropped.
//!
//! Agents of clones rely on them. If an agent sets an attribute during its start, this drops the transition, and the
//! other instances would not be notified of the start. So notifications about actions that have started are kept. They
//! are sent once these actions have results, before the next plan is made.

use crate::schedule::{Action, ActionId, ActionKind, Graph};
use cib::{Activity, Cib};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{Operation, OrderId};
use std::collections::BTreeSet;

/// Action that a notification reports.
#[derive(Clone, Debug, PartialEq, Eq)]
struct NotifiedAction {
    resource: ResourceId,
    node: NodeId,
    /// Order of the action until its result is known.
    order: Option<OrderId>,
}

/// Notification that was planned but not sent.
#[derive(Clone, Debug)]
struct PendingNotification {
    operation: Operation,
    fingerprint: String,
    steps: Vec<NotifiedAction>,
}

/// Notifications that still have to be sent, or that have no result yet.
#[derive(Debug, Default)]
pub(crate) struct OwedNotifications {
    notices: Vec<PendingNotification>,
    /// Orders of leftover notifications that have no result yet.
    sent: BTreeSet<OrderId>,
}

/// Returns the operation that a post-notification reports; `None` for all other operations.
fn notified_operation(operation: &Operation) -> Option<&str> {
    let after = operation.name == OperationName::Notify && operation.meta.get("notify_type")? == "post";
    after.then(|| operation.meta.get("notify_operation").map(String::as_str)).flatten()
}

/// Returns the instances that a notification lists for an operation, with their nodes.
fn listed_instances<'o>(operation: &'o Operation, about: &str) -> Vec<(&'o str, &'o str)> {
    let list = |what: &str| {
        let words = operation.meta.get(&format!("notify_{about}_{what}")).map(String::as_str);
        words.unwrap_or_default().split_whitespace()
    };
    list("resource").zip(list("uname")).collect()
}

fn base_name(instance: &str) -> &str {
    instance.split_once(':').map_or(instance, |(base, _)| base)
}

/// Removes the instances from the lists of a late notification that later transitions have stopped or demoted. Returns
/// `None` if its recipient is one of them.
fn without_ended(mut operation: Operation, cib: &Cib) -> Option<Operation> {
    let name = operation.resource.clone();
    let has_ended = |node: &str, as_promoted: bool| {
        let mut all = cib.status.nodes.histories_of(name.base_name()).filter(|it| it.0.as_str() == node);
        !all.any(|(.., it)| {
            (it.activity() != Activity::Inactive || it.is_starting()) && (!as_promoted || it.is_promoted())
        })
    };
    for list in ["active", "unpromoted", "slave", "promoted", "master"] {
        // Agents subtract the actions of the same transition themselves.
        let announced = ["stop", "demote"].map(|about| listed_instances(&operation, about)).concat();
        let mut kept = listed_instances(&operation, list);
        kept.retain(|it| announced.contains(it) || !has_ended(it.1, matches!(list, "promoted" | "master")));
        operation.meta.extend(list_entries(list, kept));
    }
    (!has_ended(operation.node.as_str(), false)).then_some(operation)
}

/// Returns the metadata for a list of instances with their nodes. An empty list is one space, as in Pacemaker.
fn list_entries(list: &str, instances: Vec<(&str, &str)>) -> [(String, String); 2] {
    let (resources, nodes): (Vec<_>, Vec<_>) = instances.into_iter().unzip();
    [("resource", resources), ("uname", nodes)]
        .map(|(what, words)| (format!("notify_{list}_{what}"), format!("{:1}", words.join(" "))))
}

impl OwedNotifications {
    /// Takes over the notifications of a dropped graph. `order` returns the order of an action without a result,
    /// `is_begun` returns `true` for actions that have started.
    pub(super) fn take_over(
        &mut self,
        graph: &Graph,
        order: impl Fn(ActionId) -> Option<OrderId>,
        is_begun: impl Fn(ActionId) -> bool,
    ) {
        for action in graph.actions.iter().filter(|action| !is_begun(action.id)) {
            let ActionKind::Perform { operation, fingerprint, .. } = &action.kind else { continue };
            let Some(about) = notified_operation(operation) else { continue };
            let named = listed_instances(operation, about);
            let step = |action: &Action| match &action.kind {
                ActionKind::Perform { node, operation, .. } if operation.name.as_str() == about => {
                    let resource = &operation.resource;
                    let meant =
                        named.iter().any(|(id, on)| base_name(id) == resource.base_name() && *on == node.as_str());
                    let step =
                        || NotifiedAction { resource: resource.clone(), node: node.clone(), order: order(action.id) };
                    (meant && is_begun(action.id)).then(step)
                }
                _ => None,
            };
            let steps: Vec<NotifiedAction> = graph.actions.iter().filter_map(step).collect();
            if !steps.is_empty() {
                self.notices.push(PendingNotification {
                    operation: operation.clone(),
                    fingerprint: fingerprint.clone(),
                    steps,
                });
            }
        }
    }

    /// Handles the result of an order. Agents are not notified of failed actions.
    pub(super) fn record_result(&mut self, order: OrderId, good: bool) {
        for notice in &mut self.notices {
            if !good {
                notice.steps.retain(|step| step.order != Some(order));
            }
            notice.steps.iter_mut().filter(|step| step.order == Some(order)).for_each(|step| step.order = None);
        }
        self.notices.retain(|notice| !notice.steps.is_empty());
    }

    /// Removes and returns the notifications that can be sent now.
    pub(super) fn take_due(&mut self, cib: &Cib) -> Vec<(Operation, String)> {
        let is_due = |notice: &PendingNotification| notice.steps.iter().all(|step| step.order.is_none());
        let (due, later) = std::mem::take(&mut self.notices).into_iter().partition(is_due);
        self.notices = later;
        let calls = due.into_iter().map(PendingNotification::into_call);
        calls.filter_map(|(operation, fingerprint)| Some((without_ended(operation, cib)?, fingerprint))).collect()
    }

    /// Records the order with which a notification was sent.
    pub(super) fn mark_sent(&mut self, order: OrderId) {
        self.sent.insert(order);
    }

    /// Removes an order. Returns `true` if it belonged to one of these notifications.
    pub(super) fn remove_sent(&mut self, order: OrderId) -> bool {
        self.sent.remove(&order)
    }

    /// Returns `true` if all sent notifications have results.
    pub(super) fn all_answered(&self) -> bool {
        self.sent.is_empty()
    }

    /// Drops notifications to nodes that are no longer members, and actions that these nodes had not finished.
    pub(crate) fn keep_members(&mut self, is_member: impl Fn(&NodeId) -> bool) {
        self.sent.clear();
        for notice in &mut self.notices {
            notice.steps.retain(|step| step.order.is_none() || is_member(&step.node));
        }
        self.notices.retain(|notice| !notice.steps.is_empty() && is_member(&notice.operation.node));
    }
}

impl PendingNotification {
    /// Returns the agent call, which lists only the instances whose action succeeded.
    fn into_call(self) -> (Operation, String) {
        let PendingNotification { mut operation, fingerprint, steps } = self;
        let about = notified_operation(&operation).unwrap_or_default().to_owned();
        let done = |(id, on): &(&str, &str)| {
            steps.iter().any(|step| step.resource.base_name() == base_name(id) && step.node.as_str() == *on)
        };
        operation
            .meta
            .extend(list_entries(&about, listed_instances(&operation, &about).into_iter().filter(done).collect()));
        (operation, fingerprint)
    }
}
