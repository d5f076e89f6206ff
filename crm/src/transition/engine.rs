//! Runs the actions of one graph, in parallel where their order allows it and within limits, until all are done or an
//! unforeseen event occurs. After such an event the engine sends no more orders. Orders in progress stay visible in the
//! CIB, and the next plan takes them into account.
//!
//! The CIB contains only delivered orders. While an order is sent but not delivered, no new plan may be made: the plan
//! could contradict that order.

use super::OwedNotifications;
use super::last_notifications::LastNotifications;
use super::stages::{MAX_PER_NODE, Stages};
use crate::schedule::{ActionId, ActionKind, Graph, performed};
use cib::{ChangeNews, Cib, CibChange};
use config::{NodeId, ResourceId};
use fencing::{OnAttempt, OnCall};
use membership::Incarnation;
use resource_agents::{Operation, OrderId, Outcome};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Maximum number of orders that are sent, but not delivered. Other messages of the DC wait behind them.
const MAX_UNDELIVERED: usize = 128;

/// Message that the engine wants to send to the members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TransitionCommand {
    /// Run an agent on a node. Contains the fingerprint of the parameters.
    Order(OrderId, Operation, String),
    /// Clear the failures of a resource on a node.
    ClearFailures(NodeId, ResourceId),
    /// Delete the history of a resource on a node.
    Forget(NodeId, ResourceId),
    /// Stop a recurring monitor.
    Cancel(NodeId, ResourceId, Duration),
    /// Fence a node, with the failed resources if they are the only reason, and the reason as text.
    Fence(NodeId, Option<Incarnation>, BTreeSet<ResourceId>, String),
    /// Unfence a node.
    Unfence(NodeId, Incarnation),
}

/// Effect of an event on the transition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    /// Expected: the transition continues.
    Foreseen,
    /// Not expected, with the reason: a new plan is needed.
    Unforeseen(String),
}

/// State of the current transition.
#[derive(Debug, Default)]
pub(crate) struct Engine {
    graph: Arc<Graph>,
    stages: Stages,
    orders: BTreeMap<OrderId, (ActionId, Outcome)>,
    /// Orders sent but not delivered yet. Kept when the graph is dropped.
    orders_said: BTreeSet<OrderId>,
    /// Number of cancellations sent but not delivered yet. Kept when the graph is dropped.
    cancels_said: usize,
    /// Notifications to clone instances that are left over from dropped graphs.
    owed: OwedNotifications,
    /// Notifications that the next plan does not repeat. Kept when the graph is dropped.
    last: LastNotifications,
}

impl Engine {
    /// Creates an engine that sends the notifications left over from an earlier one.
    pub(crate) fn with_owed(owed: OwedNotifications) -> Engine {
        Engine { owed, ..Engine::default() }
    }

    /// Ends the engine. Returns the notifications that it has not sent yet.
    pub(crate) fn into_owed(mut self) -> OwedNotifications {
        self.drop_graph();
        self.owed
    }

    /// Replaces the graph. Keeps notifications about actions that the previous graph has started.
    pub(crate) fn begin_graph(&mut self, graph: impl Into<Arc<Graph>>) {
        let order = |action| self.orders.iter().find(|(_, (ordered, _))| *ordered == action).map(|(order, _)| *order);
        let is_begun = |action: ActionId| !self.stages.is_waiting(action.0 as usize);
        self.owed.take_over(&self.graph, order, is_begun);
        self.graph = graph.into();
        self.stages = Stages::new(&self.graph);
        self.orders.clear();
    }

    /// Lets the operations of services that are down pass other work, with all that they wait for.
    pub(crate) fn prefer_recoveries(&mut self, is_down: impl Fn(&ResourceId) -> bool) {
        let own = self
            .graph
            .actions
            .iter()
            .filter(|it| performed(&it.kind).is_some_and(|it| it.interval.is_none() && is_down(&it.resource)));
        let mut next = Vec::from_iter(own.map(|it| it.id));
        while let Some(place) = next.pop().map(|it| it.0 as usize) {
            if !self.stages.is_recovery(place) {
                self.stages.mark_recovery(place);
                next.extend(&self.graph.actions[place].after);
            }
        }
    }

    /// Drops the graph.
    pub(crate) fn drop_graph(&mut self) {
        self.begin_graph(Graph::default());
    }

    /// Returns `true` if an order or a cancellation was sent but not delivered yet.
    pub(crate) fn has_undelivered(&self) -> bool {
        !self.orders_said.is_empty() || self.cancels_said > 0
    }

    /// Returns the notifications in progress for which a new plan does not wait.
    pub(crate) fn open_announcements(&self) -> impl Iterator<Item = (&NodeId, &ResourceId, OrderId)> {
        self.last.open_announcements()
    }

    /// Returns `true` if an action of the graph is not done.
    pub(crate) fn is_busy(&self) -> bool {
        self.stages.is_busy()
    }

    /// Returns `true` if there is a graph and all its actions are done.
    pub(crate) fn is_done(&self) -> bool {
        !self.stages.is_empty() && !self.is_busy()
    }

    /// Returns the number of actions that have not started.
    pub(crate) fn waiting_count(&self) -> usize {
        self.stages.waiting_count()
    }

    /// Returns the current graph.
    pub(crate) fn graph(&self) -> &Arc<Graph> {
        &self.graph
    }

    /// Sends the leftover notifications that are due. The DC does this before it requests a new plan.
    pub(crate) fn send_owed(&mut self, cib: &Cib, next: &mut impl FnMut() -> OrderId) -> Vec<TransitionCommand> {
        let due = self.owed.take_due(cib).into_iter();
        let commands = due.map(|(operation, fingerprint)| {
            let id = next();
            self.orders_said.insert(id);
            self.owed.mark_sent(id);
            self.last.record_order(id, &operation);
            TransitionCommand::Order(id, operation, fingerprint)
        });
        commands.collect()
    }

    /// Starts the actions that are ready, with at most `max_orders` orders. `next` returns a new order id.
    pub(crate) fn start_ready(
        &mut self,
        cib: &Cib,
        max_orders: usize,
        next: &mut impl FnMut() -> OrderId,
    ) -> Vec<TransitionCommand> {
        let limit = match cib.config.properties.batch_limit {
            0 => usize::MAX,
            limit => usize::try_from(limit).unwrap_or(usize::MAX),
        };
        // Orders of aborted transitions may still run.
        let earlier = |node: &NodeId| {
            let pending = cib.status.nodes.get(node).into_iter().flat_map(cib::NodeStatus::pending);
            pending.filter(|(_, id, _)| !self.orders.contains_key(id)).count()
        };
        match cib.config.properties.node_action_limit as usize {
            // Their results lead to the next graph, so one count is enough. If all hang, other work still proceeds.
            0 if self.stages.has_begun() => {}
            0 => self.stages.limit_nodes(|node| MAX_PER_NODE.saturating_sub(earlier(node)).max(1), MAX_PER_NODE),
            per_node => self.stages.limit_nodes(|node| per_node.saturating_sub(earlier(node)), 0),
        }
        let (mut commands, most) = (Vec::new(), MAX_UNDELIVERED.min(self.orders_said.len().saturating_add(max_orders)));
        // An action that is done already may make others ready, so repeat until none is left.
        while let Some(action) = self.stages.next_ready(limit, self.orders_said.len() < most) {
            self.start_action(action, cib, next, &mut commands);
        }
        commands
    }

    fn start_action(
        &mut self,
        place: usize,
        cib: &Cib,
        next: &mut impl FnMut() -> OrderId,
        commands: &mut Vec<TransitionCommand>,
    ) {
        self.stages.begin_action(place);
        let action = &self.graph.actions[place];
        match &action.kind {
            ActionKind::Perform { operation, fingerprint, .. } => match self.last.find_equal(operation) {
                Some((_, true)) => self.stages.finish_action(place),
                Some((id, false)) if !self.orders.contains_key(&id) => {
                    self.orders.insert(id, (action.id, operation.expect));
                }
                Some(_) | None => {
                    let id = next();
                    self.orders.insert(id, (action.id, operation.expect));
                    self.orders_said.insert(id);
                    self.last.record_order(id, operation);
                    let operation = Operation { is_recovery: self.stages.is_recovery(place), ..operation.clone() };
                    commands.push(TransitionCommand::Order(id, operation, fingerprint.clone()));
                }
            },
            ActionKind::ClearFailures { node, resource } => {
                let history = cib.history(node, resource);
                if history.is_none_or(|history| history.failures.is_empty() && history.last_failure.is_none()) {
                    self.stages.finish_action(place);
                } else {
                    commands.push(TransitionCommand::ClearFailures(node.clone(), resource.clone()));
                }
            }
            ActionKind::Forget { node, resource } => {
                if cib.history(node, resource).is_none() {
                    self.stages.finish_action(place);
                } else {
                    commands.push(TransitionCommand::Forget(node.clone(), resource.clone()));
                }
            }
            ActionKind::Mark { .. } => self.stages.finish_action(place),
            ActionKind::CancelMonitor { node, resource, interval } => {
                // A cancellation deletes the failure. That must wait for the operation that reacts to it.
                let has_failed = cib.history(node, resource).is_some_and(|it| it.monitor_failure(*interval).is_some());
                let ends_it = |it: &Operation| it.node == *node && it.resource == *resource && it.name.ends_monitors();
                if has_failed && self.graph.actions.iter().filter_map(|it| performed(&it.kind)).any(ends_it) {
                    self.stages.finish_action(place);
                } else {
                    self.cancels_said += 1;
                    commands.push(TransitionCommand::Cancel(node.clone(), resource.clone(), *interval));
                }
            }
            ActionKind::Unfence { node, .. } if cib.fencing().is_unfenced(node) => self.stages.finish_action(place),
            ActionKind::Unfence { node, incarnation } => {
                commands.push(TransitionCommand::Unfence(node.clone(), *incarnation))
            }
            ActionKind::Fence { node, incarnation, failed } => {
                let open = cib.status.fencing.open.values().any(|request| request.target == *node);
                let offline = cib.status.nodes.get(node).map(|node| node.state) == Some(cib::NodeState::Offline);
                if offline {
                    self.stages.finish_action(place);
                } else if !open {
                    commands.push(TransitionCommand::Fence(
                        node.clone(),
                        *incarnation,
                        failed.clone(),
                        action.cause.to_string(),
                    ));
                }
            }
        }
    }

    /// Handles the delivery of an order, which the members accepted or refused (`taken`).
    pub(crate) fn order_delivered(&mut self, id: OrderId, taken: &Result<(), String>) -> Progress {
        self.orders_said.remove(&id);
        if taken.is_err() {
            self.owed.remove_sent(id);
            self.last.remove_order(id);
        }
        match taken {
            Err(why) if self.orders.contains_key(&id) => Progress::Unforeseen(format!("an order was refused: {why}")),
            Ok(()) | Err(_) => Progress::Foreseen,
        }
    }

    /// Handles the delivery of a request to stop a monitor.
    pub(crate) fn cancel_delivered(&mut self, node: &NodeId, resource: &ResourceId, interval: Duration) {
        self.cancels_said = self.cancels_said.saturating_sub(1);
        let this = ActionKind::CancelMonitor { node: node.clone(), resource: resource.clone(), interval };
        self.finish_actions(|kind| *kind == this);
    }

    /// Handles a change of the CIB.
    pub(crate) fn handle_news(&mut self, news: &ChangeNews) -> Progress {
        match news {
            ChangeNews::Recorded { node, report } => {
                let what = || format!("{} {} on {node}: {}", report.name.as_str(), report.resource, report.outcome);
                if let Some(order) = report.order {
                    self.owed.record_result(order, report.outcome.meets(report.expect));
                    if self.owed.remove_sent(order) {
                        // Actions that waited for these notifications can be planned once all are answered.
                        return if self.owed.all_answered() {
                            Progress::Unforeseen(what())
                        } else {
                            Progress::Foreseen
                        };
                    }
                }
                let is_announcement = report.order.is_some_and(|order| self.last.record_result(order));
                match report.order.and_then(|order| self.orders.remove(&order)) {
                    Some((action, expected)) if report.strict_outcome().meets(expected) => {
                        self.stages.finish_action(action.0 as usize);
                        Progress::Foreseen
                    }
                    None if is_announcement => Progress::Foreseen,
                    Some(_) | None => Progress::Unforeseen(what()),
                }
            }
            ChangeNews::Fenced { repeats, .. } if !repeats.is_empty() => Progress::Unforeseen(format!(
                "{} must be fenced again: a live migration may have arrived after its boot",
                repeats[0]
            )),
            ChangeNews::Fenced { entry, .. } => {
                let done =
                    self.finish_actions(|kind| matches!(kind, ActionKind::Fence { node, .. } if *node == entry.target));
                if done {
                    Progress::Foreseen
                } else {
                    Progress::Unforeseen(format!("{} is confirmed off", entry.target))
                }
            }
            ChangeNews::Unfenced {
                attempt: OnAttempt { call: OnCall { node, device, .. }, result: Err(_), .. },
                ..
            } => Progress::Unforeseen(format!("unfencing of {node} by {device} failed")),
            ChangeNews::Unfenced { let_in: false, .. } | ChangeNews::Unfencing(_) => Progress::Foreseen,
            ChangeNews::Unfenced { attempt: OnAttempt { call: OnCall { node: let_in, .. }, .. }, .. } => {
                let planned =
                    self.finish_actions(|kind| matches!(kind, ActionKind::Unfence { node, .. } if node == let_in));
                progress_if(planned, || format!("{let_in} was unfenced"))
            }
            ChangeNews::Outage(_) | ChangeNews::Blackout(_) => Progress::Unforeseen("services are down".to_owned()),
            ChangeNews::Stable(node) => Progress::Unforeseen(format!("{node} is stable")),
            ChangeNews::Armed { node, .. } => Progress::Unforeseen(format!("the watchdog of {node} has changed")),
            ChangeNews::Described { automatic_on: None, .. } => Progress::Foreseen,
            ChangeNews::Advised(agent) => Progress::Unforeseen(format!("metadata of {agent} loaded")),
            ChangeNews::Described { agent, .. } => Progress::Unforeseen(format!("devices of {agent} unfence nodes")),
            ChangeNews::FencingRequested(request) => {
                let target = &request.target;
                let mine = |kind: &ActionKind| matches!(kind, ActionKind::Fence { node, .. } if node == target);
                let planned = self.graph.actions.iter().any(|action| mine(&action.kind));
                if planned {
                    Progress::Foreseen
                } else {
                    Progress::Unforeseen(format!("fencing of {target} requested"))
                }
            }
            ChangeNews::FencingFailed { target, is_closed: true, .. } => {
                Progress::Unforeseen(format!("the test of {target} failed"))
            }
            // If one of these changes quorum, that triggers a new plan.
            ChangeNews::FencingFailed { .. }
            | ChangeNews::DeviceWrong(_)
            | ChangeNews::SwitchedOn(_)
            | ChangeNews::Granted(_)
            | ChangeNews::Counting(_)
            | ChangeNews::Revoked(_)
            | ChangeNews::Upgraded(_)
            | ChangeNews::Job(..) => Progress::Foreseen,
            ChangeNews::Secret(name) => Progress::Unforeseen(format!("the secret {name} changed")),
            ChangeNews::Forced(_) => Progress::Unforeseen("quorum was forced".to_owned()),
            ChangeNews::Configured(_) => Progress::Unforeseen("the cluster file changed".to_owned()),
            ChangeNews::Noted(attribute) => Progress::Unforeseen(attribute.to_string()),
            ChangeNews::Overridden(edit) => Progress::Unforeseen(edit.to_string()),
            ChangeNews::Cleaned { .. } => Progress::Unforeseen("failures were cleared".to_owned()),
            ChangeNews::Doubted { node, resource, .. } => {
                Progress::Unforeseen(format!("{resource} needs another probe on {node}"))
            }
            ChangeNews::Restart(resource) => Progress::Unforeseen(format!("restart of {resource} requested")),
            ChangeNews::Unmanaged(_) => Progress::Unforeseen("services may have been started by hand".to_owned()),
            ChangeNews::Leaving(node) => Progress::Unforeseen(format!("{node} is leaving")),
            ChangeNews::RollOuts(_) => Progress::Unforeseen("a roll-out has progressed".to_owned()),
            ChangeNews::Reboots => Progress::Unforeseen("the reboots have progressed".to_owned()),
            ChangeNews::Remote { node, .. } => Progress::Unforeseen(format!("the state of {node} has changed")),
            ChangeNews::FailuresCleared { resource, node } => {
                let this = ActionKind::ClearFailures { node: node.clone(), resource: resource.clone() };
                let planned = self.finish_actions(|kind| *kind == this);
                progress_if(planned, || format!("failures of {resource} on {node} were cleared"))
            }
            ChangeNews::Forgotten { resource, node } => {
                let this = ActionKind::Forget { node: node.clone(), resource: resource.clone() };
                let planned = self.finish_actions(|kind| *kind == this);
                progress_if(planned, || format!("history of {resource} on {node} was deleted"))
            }
        }
    }

    /// Handles a fencing request that had no effect, for example because the node is not in the state that the plan
    /// assumed.
    pub(crate) fn fencing_refused(&mut self, target: &NodeId, cib: &Cib) -> Progress {
        let open = cib.status.fencing.open.values().any(|request| request.target == *target);
        let waits = self.graph.actions.iter().enumerate().any(|(place, action)| {
            matches!(&action.kind, ActionKind::Fence { node, .. } if node == target) && self.stages.is_begun(place)
        });
        if waits && !open { Progress::Unforeseen(format!("{target} cannot be fenced now")) } else { Progress::Foreseen }
    }

    /// Handles a change that had no effect, for example because its result was already reached.
    pub(crate) fn finish_unchanged(&mut self, change: &CibChange) {
        let kind = match change {
            CibChange::ClearFailures { node, resource, .. } => {
                ActionKind::ClearFailures { node: node.clone(), resource: resource.clone() }
            }
            CibChange::Forget { node, resource, .. } => {
                ActionKind::Forget { node: node.clone(), resource: resource.clone() }
            }
            // All variants are listed on purpose: the transition would wait forever for the action of a new one.
            CibChange::Configure { .. }
            | CibChange::Override(_)
            | CibChange::Note { .. }
            | CibChange::Record { .. }
            | CibChange::Cleanup { .. }
            | CibChange::Restart(_)
            | CibChange::Unmanaged(_)
            | CibChange::RequestFencing { .. }
            | CibChange::FencingAttempted { .. }
            | CibChange::ConfirmFenced { .. }
            | CibChange::Leaving { .. }
            | CibChange::Granted(_)
            | CibChange::Count { .. }
            | CibChange::ForceQuorum(_)
            | CibChange::Secret(..)
            | CibChange::Revoke(_)
            | CibChange::Upgrade { .. }
            | CibChange::Reboots { .. }
            | CibChange::Job { .. }
            | CibChange::Described { .. }
            | CibChange::Advised { .. }
            | CibChange::Dampen { .. }
            | CibChange::Unfence { .. }
            | CibChange::Device(_)
            | CibChange::Stable { .. }
            | CibChange::Outage(_)
            | CibChange::Blackout(_)
            | CibChange::RollOuts { .. }
            | CibChange::Armed { .. }
            | CibChange::Risks { .. }
            | CibChange::AwaitRestarts { .. }
            | CibChange::Alerted { .. }
            | CibChange::Checked { .. }
            | CibChange::Remote { .. } => return,
        };
        self.finish_actions(|it| *it == kind);
    }

    fn finish_actions(&mut self, matches: impl Fn(&ActionKind) -> bool) -> bool {
        let mut any = false;
        for (place, _) in self.graph.actions.iter().enumerate().filter(|(_, action)| matches(&action.kind)) {
            self.stages.finish_action(place);
            any = true;
        }
        any
    }
}

fn progress_if(yes: bool, otherwise: impl Fn() -> String) -> Progress {
    if yes { Progress::Foreseen } else { Progress::Unforeseen(otherwise()) }
}
