//! Firmness of orders. If actions wait for each other in a cycle, the least firm order is dropped.

use super::edge::{BACKWARD, Edge, FORWARD};
use crate::facts::Facts;
use crate::graph::{ActionKey, Graph, Task, Terms};

/// Firmness level, from the first to be dropped to the one that is never dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Firmness {
    /// Waiting for capacity that another action frees, or serialization.
    Room,
    /// Probes before other actions.
    Probe,
    /// Deletion of histories and failure counts, and cancellation of monitors.
    Bookkeeping,
    /// Notifications.
    Notification,
    /// Optional orders, which apply only if both actions take place.
    Optional,
    /// Orders that one of the two actions requires.
    Need,
    /// Orders between parts of one group or clone.
    Part,
    /// Steps of one resource, and fencing.
    Never,
}

/// Returns the firmness of an order.
#[must_use]
pub(crate) fn firmness(facts: &Facts<'_>, graph: &Graph, edge: &Edge) -> Firmness {
    let (first, then) = (graph[edge.first].key, graph[edge.then].key);
    let room = edge.terms.contains(Terms::NOT_TOGETHER) || first.task == Task::LoadStopped;
    if room && edge.terms.intersects(Terms::LOAD | Terms::NOT_TOGETHER) {
        return Firmness::Room;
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
        return Firmness::Probe;
    }
    if some(|it| it.task == Task::Fence) {
        return Firmness::Never;
    }
    if together {
        return Firmness::Part;
    }
    if looks(then) {
        return Firmness::Probe;
    }
    if some(|it| it.notify.is_some()) {
        return Firmness::Notification;
    }
    // Running resources can keep running while their node is unfenced again.
    if then.task == Task::Unfence
        || edge.terms.contains(Terms::UNLESS_MIGRATING)
        || !edge.terms.intersects(FORWARD.union(BACKWARD)) && !is_whole(first) && !is_whole(then)
    {
        return Firmness::Optional;
    }
    Firmness::Need
}

/// Returns `true` if an action represents a whole group or clone. Its need is propagated along separate edges.
fn is_whole(key: ActionKey) -> bool {
    key.resource.is_some() && key.node.is_none()
}
