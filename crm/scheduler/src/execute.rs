//! Simulates a transition in which every action succeeds, and updates the histories.
//!
//! Actions run in their order. Each agent action becomes the newest entry in the history of the resource on its node,
//! fencing deletes all histories of a node, and cleanup actions delete their entries. Pseudo-actions and notifications
//! have no effect. Shutdown requests have none either, since each node decides by itself when it leaves.

use crate::facts::Facts;
use crate::graph::Carrier;
use crate::index::{NodeIx, ResourceIx};
use crate::schedule::{ExpectedResult, Schedule, ScheduledAction, ScheduledOperation, dependencies};
use crate::situation::{
    AttributeSet, NodeStatus, OperationHistory, OperationStatus, Presence, ResourceHistory, Situation, Value,
};
use crate::steps::sort_actions;
use config::OperationName;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Node attribute with the time of the last unfencing.
const UNFENCED: &str = "#node-unfenced";

/// Returns the situation after the transition.
#[must_use]
pub fn simulate_transition(facts: &Facts<'_>, schedule: &Schedule) -> Situation {
    let mut stage = Simulation::new(facts);
    for at in sort_actions(&dependencies(&schedule.actions)) {
        stage.run_action(&schedule.actions[at]);
    }
    stage.situation
}

/// Ranks several histories of one instance on one node: first those of a running resource, then the newest.
fn history_rank(history: &ResourceHistory) -> (bool, i64) {
    let last = history.operations.iter().filter(|it| it.call >= 0).max_by_key(|it| it.call);
    last.map_or((false, -1), |it| {
        (it.name != OperationName::Stop && it.exit_code != ExpectedResult::NotRunning.exit_code(), it.call)
    })
}

/// Situation that the simulated actions change, with indexes.
struct Simulation<'f, 'a> {
    facts: &'f Facts<'a>,
    situation: Situation,
    resources: BTreeMap<&'f str, ResourceIx>,
    nodes: BTreeMap<&'f str, NodeIx>,
    /// Indexes in the status by node name.
    statuses: BTreeMap<String, usize>,
    /// Indexes in a node's histories by resource name, for nodes that were changed.
    histories: BTreeMap<usize, BTreeMap<String, usize>>,
    call: i64,
}

impl<'f, 'a> Simulation<'f, 'a> {
    fn new(facts: &'f Facts<'a>) -> Simulation<'f, 'a> {
        let situation = facts.situation.clone();
        let by_id: BTreeMap<&str, NodeIx> = facts.all_nodes().map(|node| (facts[node].id.as_str(), node)).collect();
        let calls = situation.status.iter().flat_map(|node| &node.resources).flat_map(|history| &history.operations);
        let call = calls.map(|operation| operation.call).max().unwrap_or(0).max(0);
        let name = |status: &NodeStatus| match by_id.get(status.id.as_str()) {
            Some(&node) => facts[node].name.clone(),
            None if status.name.is_empty() => status.id.clone(),
            None => status.name.clone(),
        };
        Simulation {
            facts,
            resources: facts.all_resources().map(|at| (facts[at].id.as_str(), at)).collect(),
            nodes: facts.all_nodes().map(|node| (facts[node].name.as_str(), node)).collect(),
            statuses: situation.status.iter().enumerate().map(|(at, status)| (name(status), at)).collect(),
            histories: BTreeMap::new(),
            call,
            situation,
        }
    }

    fn run_action(&mut self, action: &ScheduledAction) {
        let Some(node) = action.node.as_deref() else { return };
        let status = self.status_index(node);
        match (action.carrier, &action.operation) {
            (Carrier::Nobody, _) => {}
            (_, ScheduledOperation::Fence(_)) => self.fence_node(status),
            (_, ScheduledOperation::Unfence) => self.unfence_node(status),
            _ => {
                if let Some(resource) = action.resource.as_deref() {
                    self.resource_action(status, resource, action);
                }
            }
        }
    }

    fn resource_action(&mut self, status: usize, resource: &str, action: &ScheduledAction) {
        let found = self.resources.get(resource).copied();
        let name = self.history_name(resource, found, action);
        match &action.operation {
            ScheduledOperation::ClearFailures => {
                self.clear_failures(status, &name);
                if let Some(at) = found {
                    self.clear_failures(status, &self.facts[at].base);
                }
            }
            ScheduledOperation::Forget => self.delete_history(status, &name),
            ScheduledOperation::CancelMonitor => {
                let ended =
                    |it: &OperationHistory| it.name == OperationName::Monitor && it.interval_ms == action.interval_ms;
                Arc::make_mut(self.history(status, found, &name)).operations.retain(|it| !ended(it));
            }
            ScheduledOperation::Agent(operation) => self.record_operation(status, found, &name, *operation, action),
            // These do not change a history.
            ScheduledOperation::Notify(..)
            | ScheduledOperation::Shutdown
            | ScheduledOperation::Fence(_)
            | ScheduledOperation::Unfence
            | ScheduledOperation::Mark(_) => {}
        }
    }

    /// Returns the name of a resource in the histories of the action's node. An existing history keeps its name, which
    /// can include an instance number.
    fn history_name(&self, resource: &str, found: Option<ResourceIx>, action: &ScheduledAction) -> String {
        let Some(it) = found.map(|at| &self.facts[at]) else { return resource.to_string() };
        let node = action.node.as_deref().and_then(|name| self.nodes.get(name));
        let known =
            it.history.iter().filter(|(on, _)| Some(on) == node).max_by_key(|(_, history)| history_rank(history));
        known.map_or_else(|| it.base.clone(), |(_, history)| history.id.clone())
    }

    /// Adds an operation as the newest entry of a history.
    fn record_operation(
        &mut self,
        status: usize,
        found: Option<ResourceIx>,
        name: &str,
        operation: OperationName,
        action: &ScheduledAction,
    ) {
        self.call += 1;
        let (call, interval_ms) = (self.call, action.interval_ms);
        let now = self.situation.now_ms.div_euclid(1000);
        let (migrate_source, migrate_target) = action.migration.clone().unzip();
        let agent = found.and_then(|at| self.facts[at].agent.as_deref());
        let history = Arc::make_mut(self.history(status, found, name));
        let is_migration = |name| matches!(name, OperationName::MigrateTo | OperationName::MigrateFrom);
        // Earlier failures remain until they are cleaned up.
        history.operations.retain(|it| {
            let repeated = it.name == operation && it.interval_ms == interval_ms;
            let older = interval_ms == 0 && it.interval_ms == 0 && !is_migration(it.name);
            let ended = operation == OperationName::Stop && it.interval_ms > 0;
            it.is_last_failure || !(repeated || older || ended || it.status == OperationStatus::Pending)
        });
        if operation == OperationName::Start {
            history.restart = None;
        }
        history.operations.push(OperationHistory {
            name: operation,
            interval_ms,
            call,
            exit_code: action.expected.exit_code(),
            expected_exit_code: action.expected.exit_code(),
            last_change: Some(now),
            migrate_source,
            migrate_target,
            ..OperationHistory::default()
        });
        if operation.brings_up()
            && let Some(agent) = agent.filter(|agent| !agent.is_same(&history.agent))
        {
            history.agent = Arc::new(agent.clone());
        }
    }

    fn fence_node(&mut self, status: usize) {
        self.clear_node(status);
        let status = &mut self.situation.status[status];
        (status.presence, status.shutdown, status.terminate) = (Presence::Offline, false, false);
    }

    fn unfence_node(&mut self, status: usize) {
        let now = self.situation.now_ms.div_euclid(1000);
        let sets = &mut self.situation.status[status].attributes;
        if sets.is_empty() {
            sets.push(AttributeSet::default());
        }
        for set in &mut *sets {
            set.values.retain(|value| value.name != UNFENCED);
        }
        sets[0].values.push(Value { name: UNFENCED.to_string(), value: Some(now.to_string()) });
    }

    /// Deletes all attributes and histories of a node.
    fn clear_node(&mut self, at: usize) {
        let status = &mut self.situation.status[at];
        status.attributes.clear();
        status.utilization.clear();
        status.failures.clear();
        status.resources.clear();
        self.histories.remove(&at);
    }

    fn delete_history(&mut self, status: usize, name: &str) {
        self.situation.status[status].resources.retain(|history| history.id != name);
        self.histories.remove(&status);
    }

    fn clear_failures(&mut self, at: usize, name: &str) {
        let status = &mut self.situation.status[at];
        status.failures.retain(|failure| failure.resource != name);
        for history in status.resources.iter_mut().filter(|history| history.id == name) {
            Arc::make_mut(history).operations.retain(|operation| !operation.is_last_failure);
        }
    }

    /// Returns the index of a node's status. A missing status is created.
    fn status_index(&mut self, name: &str) -> usize {
        if let Some(&at) = self.statuses.get(name) {
            return at;
        }
        let node = self.nodes.get(name).map(|&node| &self.facts[node]);
        let at = self.situation.status.len();
        self.situation.status.push(NodeStatus {
            id: node.map_or_else(|| name.to_string(), |node| node.id.clone()),
            name: name.to_string(),
            presence: Presence::Online,
            ..NodeStatus::default()
        });
        self.statuses.insert(name.to_string(), at);
        at
    }

    /// Returns the history of a resource on a node. A missing history is created.
    fn history(&mut self, status: usize, found: Option<ResourceIx>, name: &str) -> &mut Arc<ResourceHistory> {
        let resources = &mut self.situation.status[status].resources;
        let places = self
            .histories
            .entry(status)
            .or_insert_with(|| resources.iter().enumerate().map(|(at, history)| (history.id.clone(), at)).collect());
        let at = *places.entry(name.to_string()).or_insert_with(|| {
            let resource = found.map(|at| &self.facts[at]);
            resources.push(Arc::new(ResourceHistory {
                id: name.to_string(),
                agent: resource
                    .and_then(|it| it.agent.clone())
                    .map(|agent| Arc::new(agent.into_owned()))
                    .unwrap_or_default(),
                ..ResourceHistory::default()
            }));
            resources.len() - 1
        });
        &mut resources[at]
    }
}
