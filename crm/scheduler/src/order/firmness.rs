//! Firmness of orders. If actions wait for each other in a cycle, the least firm order is dropped.

use super::edge::{BACKWARD, Edge, FORWARD};
use super::guest;
use crate::facts::Facts;
use crate::graph::{ActionKey, Graph, Task, Terms};

/// Firmness level, from the first to be dropped to the one that is never dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Firmness {
    /// Waiting for capacity that another action frees, or serialization.
    Room,
    /// Probes before other actions.
    Looking,
    /// Deletion of histories and failure counts, and cancellation of monitors.
    Bookkeeping,
    /// Notifications.
    Telling,
    /// Optional orders, which apply only if both actions take place.
    Wish,
    /// Orders that one of the two actions requires.
    Need,
    /// Orders between parts of one group, clone or bundle.
    Part,
    /// Steps of one resource, fencing, and orders between a host or connection and the resources that need it.
    Never,
}

/// Returns the firmness of an order.
#[must_use]
pub fn firmness(facts: &Facts<'_>, graph: &Graph, edge: &Edge) -> Firmness {
    let (first, then) = (graph[edge.first].key, graph[edge.then].key);
    let room = edge.terms.contains(Terms::NOT_TOGETHER) || first.task == Task::LoadStopped;
    if room && edge.terms.intersects(Terms::LOAD | Terms::NOT_TOGETHER) {
        return Firmness::Room;
    }
    if is_useless_probe(facts, graph, first, then) {
        return Firmness::Looking;
    }
    if first.resource.is_some() && first.resource == then.resource {
        return Firmness::Never;
    }
    let some = |wanted: fn(ActionKey) -> bool| wanted(first) || wanted(then);
    if some(|it| matches!(it.task, Task::Cancel | Task::Forget | Task::ClearFailures)) {
        return Firmness::Bookkeeping;
    }
    let top = |key: ActionKey| key.resource.map(|resource| facts.top_level(resource));
    let together = top(first).is_some() && top(first) == top(then);
    let looks = |key: ActionKey| key.task == Task::Monitor && key.interval_ms == 0;
    if looks(first) && !together {
        return Firmness::Looking;
    }
    // A guest node ends with its host. A clone that waits for this must not keep the host running.
    if first.task == Task::Fence && first.node.is_some_and(|node| facts[node].is_guest()) && is_whole(then) {
        return Firmness::Telling;
    }
    // A host or connection starts first and stops last. Orders that require the reverse can be dropped.
    let both = |tasks: [Task; 2]| tasks.contains(&first.task) && tasks.contains(&then.task);
    let carried = is_host_of(facts, first, then) && !both([Task::Stop, Task::Demote])
        || is_host_of(facts, then, first) && !both([Task::Start, Task::Promote]);
    if carried || some(|it| it.task == Task::Fence) {
        return Firmness::Never;
    }
    if together {
        return Firmness::Part;
    }
    if looks(then) {
        return Firmness::Looking;
    }
    if some(|it| it.notify.is_some()) {
        return Firmness::Telling;
    }
    // Running resources can keep running while their node is unfenced again.
    if then.task == Task::Unfence
        || edge.terms.contains(Terms::UNLESS_MIGRATING)
        || !edge.terms.intersects(FORWARD.union(BACKWARD)) && !is_whole(first) && !is_whole(then)
    {
        return Firmness::Wish;
    }
    Firmness::Need
}

/// Returns `true` if the first action is a probe that is useless for the second one. A connection that restarts returns
/// no result in time for a stop, and a guest node that restarts runs no resources yet.
fn is_useless_probe(facts: &Facts<'_>, graph: &Graph, first: ActionKey, then: ActionKey) -> bool {
    let probe = first.task == Task::Monitor && first.interval_ms == 0;
    let Some(node) = first.node.filter(|&node| probe && !facts[node].bundle && then.node != first.node) else {
        return false;
    };
    match then.task {
        Task::Stop | Task::Stopped => facts[node].connection.is_some_and(|it| guest::is_started(graph, it)),
        Task::Start => guest::starting_host(facts, graph, first).is_some(),
        _ => false,
    }
}

/// Returns `true` if the second action runs inside the first resource, or on a node that it connects or hosts.
fn is_host_of(facts: &Facts<'_>, first: ActionKey, then: ActionKey) -> bool {
    let Some(resource) = first.resource else { return false };
    let hosts = then
        .node
        .is_some_and(|node| facts[node].connection == Some(resource) || facts[node].container() == Some(resource));
    hosts || then.resource.is_some_and(|inside| facts[inside].container == Some(resource))
}

/// Returns `true` if an action represents a whole group or clone. Its need is propagated along separate edges.
fn is_whole(key: ActionKey) -> bool {
    key.resource.is_some() && key.node.is_none()
}
