//! Executes a graph with the expected results, in any order that it permits.

use crate::facts::ClusterState;
use cib::{Definition, NodeState, OperationKey};
use config::OperationName;
use crm::schedule::{ActionKind, Graph};
use resource_agents::{ActionReport, OrderId, Outcome};
use std::time::Duration;

/// Executes all actions of `graph`. `pick` selects one of the actions that are ready. Panics if there is none.
pub(crate) fn execute_graph(scene: &ClusterState, graph: &Graph, pick: &mut dyn FnMut(usize) -> usize) -> ClusterState {
    let mut scene = scene.clone();
    let mut done = vec![false; graph.actions.len()];
    for _ in 0..graph.actions.len() {
        let may_begin =
            |at: &usize| !done[*at] && graph.actions[*at].after.iter().all(|earlier| done[earlier.0 as usize]);
        let ready: Vec<usize> = (0..graph.actions.len()).filter(may_begin).collect();
        assert!(!ready.is_empty(), "the graph has a cycle");
        let at = ready[pick(ready.len())];
        execute_action(&mut scene, &graph.actions[at].kind, None);
        done[at] = true;
    }
    scene.with_members()
}

/// Records the result of one action: `outcome`, or the expected one.
pub(crate) fn execute_action(scene: &mut ClusterState, kind: &ActionKind, outcome: Option<Outcome>) {
    match kind {
        ActionKind::Perform { node, operation, fingerprint } => {
            if operation.name == OperationName::Start {
                scene.history(node, &operation.resource).started = Some(Definition::of(operation));
            }
            let report = ActionReport {
                order: Some(OrderId(2)),
                resource: operation.resource.clone(),
                name: operation.name,
                interval: operation.interval,
                outcome: outcome.unwrap_or(operation.expect),
                expect: operation.expect,
                reason: None,
                elapsed: Duration::from_millis(10),
                lacks_program: false,
                is_unproven: false,
                lacks_link: false,
                queued: Default::default(),
                log: Vec::new(),
            };
            let wall = scene.wall_ms;
            scene.add_result(node, report, wall, Some(fingerprint.clone()));
        }
        ActionKind::CancelMonitor { node, resource, interval } => {
            let key = OperationKey { name: OperationName::Monitor, interval: Some(*interval) };
            scene.history(node, resource).end_operation(key);
        }
        ActionKind::ClearFailures { node, resource } => {
            let history = scene.history(node, resource);
            history.failures.clear();
            history.last_failure = None;
        }
        ActionKind::Forget { node, resource } => {
            let status = scene.cib.status.nodes.entry(node.clone()).or_default();
            status.resources.set(resource, None);
        }
        // Fence devices in these tests do not support unfencing.
        ActionKind::Mark { .. } | ActionKind::Unfence { .. } => {}
        ActionKind::Fence { node, .. } => {
            let status = scene.cib.status.nodes.entry(node.clone()).or_default();
            status.state = NodeState::Offline;
            status.leaving = false;
            status.resources.clear();
            scene.cib.status.fencing.open.retain(|_, request| request.target != *node);
        }
    }
}
