//! Access to the histories of resources on single nodes.

use super::NodeState;
use crate::element::Element;

/// Returns the histories on a node that has a status entry.
pub(super) fn histories<'c>(cib: &'c mut Element, node: &str) -> Option<&'c mut Element> {
    let status = cib.child("status");
    let state = status.children.iter_mut().find(|it| it.get("uname") == node)?;
    let id = state.get("id").to_string();
    let manager = state.child("lrm");
    manager.set("id", &id);
    Some(manager.child("lrm_resources"))
}

/// Returns `true` if nodes in this state can run agents.
pub(super) fn can_run_agents(presence: NodeState) -> bool {
    matches!(presence, NodeState::Online | NodeState::Leaving)
}

/// Returns `true` if the last result is that of a running resource.
pub(super) fn is_running(history: &Element) -> bool {
    let call = |it: &&Element| it.get("call-id").parse::<i64>().unwrap_or(0);
    let last = history.children.iter().filter(|it| !it.get("id").contains("last_failure")).max_by_key(call);
    last.is_some_and(|it| it.get("operation") != "stop" && it.is("rc-code", &["0", "8"]))
}
