//! Progress of each action in a graph, and the choice of the next one. The cost of a step hardly depends on the size of
//! the graph.

use crate::schedule::{ActionKind, Graph};
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Default limit of concurrent orders for one node, so that none waits long in its executor.
pub(super) const MAX_PER_NODE: usize = 16;

/// Progress of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// Waiting for other actions or for a free slot.
    Waiting,
    /// Started, without a result.
    Begun,
    /// Finished as expected.
    Done,
}

/// Action of the graph.
#[derive(Debug)]
struct StagedAction {
    stage: Stage,
    /// Number of actions that must still finish first.
    awaited: usize,
    /// Actions that wait for this one.
    next: Vec<usize>,
    /// Index of the lane that contains the action.
    lane: usize,
    /// `false` for marks, which are not included in the number of waiting actions.
    counts: bool,
    /// `false` for a recovery, which comes before other actions that are ready.
    can_wait: bool,
}

/// Actions on one node, of which only a limited number runs at once. The first lane contains all actions that call no
/// resource agent.
#[derive(Debug)]
struct Lane {
    /// Actions that only wait for a free slot in the lane, by [`StagedAction::can_wait`] and index.
    ready: BTreeSet<(bool, usize)>,
    begun: usize,
    limit: usize,
    /// Additional slots for recoveries, because slow operations may have taken all others.
    reserve: usize,
    node: Option<NodeId>,
}

/// Progress of all actions of a graph.
#[derive(Debug, Default)]
pub(super) struct Stages {
    entries: Vec<StagedAction>,
    lanes: Vec<Lane>,
    begun: usize,
    done: usize,
    /// Number of waiting actions, without marks.
    waiting: usize,
}

impl Stages {
    /// Creates the initial state, in which all actions are waiting.
    pub(super) fn new(graph: &Graph) -> Stages {
        let lane = |node, limit| Lane { ready: BTreeSet::new(), begun: 0, limit, reserve: MAX_PER_NODE, node };
        let mut lanes = vec![lane(None, usize::MAX)];
        let mut nodes: BTreeMap<&NodeId, usize> = BTreeMap::new();
        let mut entries = Vec::with_capacity(graph.actions.len());
        for action in &graph.actions {
            let lane = match &action.kind {
                ActionKind::Perform { node, .. } => *nodes.entry(node).or_insert_with(|| {
                    lanes.push(lane(Some(node.clone()), MAX_PER_NODE));
                    lanes.len() - 1
                }),
                ActionKind::CancelMonitor { .. }
                | ActionKind::Fence { .. }
                | ActionKind::Unfence { .. }
                | ActionKind::ClearFailures { .. }
                | ActionKind::Forget { .. }
                | ActionKind::Mark { .. } => 0,
            };
            let counts = !matches!(action.kind, ActionKind::Mark { .. });
            entries.push(StagedAction {
                stage: Stage::Waiting,
                awaited: 0,
                next: Vec::new(),
                lane,
                counts,
                can_wait: true,
            });
        }
        for (place, action) in graph.actions.iter().enumerate() {
            for before in &action.after {
                if let Some(before) = entries.get_mut(before.0 as usize) {
                    before.next.push(place);
                    entries[place].awaited += 1;
                }
            }
            if let Some(enough) = action.enough {
                entries[place].awaited = entries[place].awaited.min(enough as usize);
            }
        }
        for (place, entry) in entries.iter().enumerate().filter(|(_, entry)| entry.awaited == 0) {
            lanes[entry.lane].ready.insert((true, place));
        }
        let waiting = entries.iter().filter(|entry| entry.counts).count();
        Stages { entries, lanes, begun: 0, done: 0, waiting }
    }

    /// Returns `true` if there are no actions.
    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns `true` if an action is not done.
    pub(super) fn is_busy(&self) -> bool {
        self.done < self.entries.len()
    }

    /// Returns the number of waiting actions, without marks.
    pub(super) fn waiting_count(&self) -> usize {
        self.waiting
    }

    /// Returns `true` if an action has neither started nor been completed by other means.
    pub(super) fn is_waiting(&self, place: usize) -> bool {
        self.entries.get(place).is_some_and(|entry| entry.stage == Stage::Waiting)
    }

    pub(super) fn is_begun(&self, place: usize) -> bool {
        self.entries[place].stage == Stage::Begun
    }

    /// Returns `true` if any action has started.
    pub(super) fn has_begun(&self) -> bool {
        self.begun + self.done > 0
    }

    pub(super) fn is_recovery(&self, place: usize) -> bool {
        !self.entries[place].can_wait
    }

    pub(super) fn mark_recovery(&mut self, place: usize) {
        self.entries[place].can_wait = false;
        let ready = &mut self.lanes[self.entries[place].lane].ready;
        if ready.remove(&(true, place)) {
            ready.insert((false, place));
        }
    }

    /// Sets the maximum number of actions in progress for each node, and the `reserve` for recoveries.
    pub(super) fn limit_nodes(&mut self, limit: impl Fn(&NodeId) -> usize, reserve: usize) {
        self.lanes
            .iter_mut()
            .for_each(|lane| (lane.limit, lane.reserve) = (lane.node.as_ref().map_or(lane.limit, &limit), reserve));
    }

    /// Returns the first action that can start, unless `limit` actions are in progress. It calls a resource agent
    /// only with `may_order`.
    pub(super) fn next_ready(&self, limit: usize, may_order: bool) -> Option<usize> {
        let lanes = if may_order { &self.lanes[..] } else { self.lanes.get(..1)? };
        let has_slot =
            |lane: &Lane, can_wait| lane.begun.saturating_sub(if can_wait { 0 } else { lane.reserve }) < lane.limit;
        let first = lanes.iter().filter_map(|lane| lane.ready.first().filter(|it| has_slot(lane, it.0)));
        first.min().filter(|_| self.begun < limit).map(|(_, place)| *place)
    }

    /// Marks an action as started.
    pub(super) fn begin_action(&mut self, place: usize) {
        if self.entries[place].stage == Stage::Waiting {
            self.leave_waiting(place);
            self.entries[place].stage = Stage::Begun;
            self.lanes[self.entries[place].lane].begun += 1;
            self.begun += 1;
        }
    }

    /// Marks an action as done, whether it was started or not, and updates the actions that wait for it.
    pub(super) fn finish_action(&mut self, place: usize) {
        match self.entries[place].stage {
            Stage::Done => return,
            Stage::Waiting => self.leave_waiting(place),
            Stage::Begun => {
                self.lanes[self.entries[place].lane].begun -= 1;
                self.begun -= 1;
            }
        }
        self.entries[place].stage = Stage::Done;
        self.done += 1;
        for next in std::mem::take(&mut self.entries[place].next) {
            let entry = &mut self.entries[next];
            // More actions may finish than are sufficient.
            let Some(awaited) = entry.awaited.checked_sub(1) else { continue };
            entry.awaited = awaited;
            if awaited == 0 && entry.stage == Stage::Waiting {
                self.lanes[entry.lane].ready.insert((entry.can_wait, next));
            }
        }
    }

    fn leave_waiting(&mut self, place: usize) {
        let entry = &self.entries[place];
        self.lanes[entry.lane].ready.remove(&(entry.can_wait, place));
        self.waiting -= usize::from(entry.counts);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schedule::{Action, ActionId};
    use scheduler::reason::Reason;
    use std::sync::Arc;

    /// Builds a graph of actions on these nodes ("" for a mark), with their dependencies.
    fn graph(actions: &[(&str, &[u32])]) -> Graph {
        let action = |(place, (node, after)): (usize, &(&str, &[u32]))| {
            let kind = match *node {
                "" => ActionKind::Mark { what: String::new() },
                node => ActionKind::Perform {
                    node: NodeId::new(node).unwrap(),
                    operation: crate::examples::start(node),
                    fingerprint: String::new(),
                },
            };
            let after = after.iter().copied().map(ActionId).collect();
            let id = ActionId(u32::try_from(place).unwrap());
            Action { id, kind, after, enough: None, cause: Arc::new(Reason::OrderOnly) }
        };
        Graph { actions: actions.iter().enumerate().map(action).collect() }
    }

    fn begin_all(stages: &mut Stages, limit: usize) -> Vec<usize> {
        std::iter::from_fn(|| stages.next_ready(limit, true).inspect(|place| stages.begin_action(*place))).collect()
    }

    #[test]
    fn an_action_begins_when_all_before_it_are_done_and_only_once() {
        let mut stages = Stages::new(&graph(&[("alpha", &[]), ("beta", &[]), ("", &[0, 1]), ("alpha", &[2, 99])]));
        assert_eq!((stages.waiting_count(), begin_all(&mut stages, 9)), (3, vec![0, 1]));
        stages.finish_action(0);
        stages.finish_action(0);
        assert!(begin_all(&mut stages, 9).is_empty());
        stages.finish_action(1);
        assert_eq!(begin_all(&mut stages, 9), [2]);
        stages.finish_action(2);
        assert_eq!(begin_all(&mut stages, 9), [3]);
        assert!(stages.is_busy() && stages.is_begun(3) && stages.waiting_count() == 0);
        stages.finish_action(3);
        assert!(!stages.is_busy() && !stages.is_empty());
    }

    #[test]
    fn an_action_can_begin_after_some_of_those_before_it() {
        let mut actions = graph(&[("alpha", &[]), ("beta", &[]), ("gamma", &[]), ("", &[0, 1, 2]), ("alpha", &[3])]);
        actions.actions[3].enough = Some(2);
        let mut stages = Stages::new(&actions);
        assert_eq!(begin_all(&mut stages, 9), [0, 1, 2]);
        stages.finish_action(2);
        assert!(begin_all(&mut stages, 9).is_empty());
        stages.finish_action(0);
        assert_eq!(begin_all(&mut stages, 9), [3]);
        stages.finish_action(3);
        assert_eq!(begin_all(&mut stages, 9), [4]);
        stages.finish_action(1);
        stages.finish_action(4);
        assert!(!stages.is_busy());
        actions.actions[3].enough = Some(0);
        assert_eq!(begin_all(&mut Stages::new(&actions), 9), [0, 1, 2, 3], "enough run already");
    }

    #[test]
    fn what_was_done_without_us_does_not_begin() {
        let mut stages = Stages::new(&graph(&[("alpha", &[]), ("alpha", &[0])]));
        stages.finish_action(1);
        assert_eq!(begin_all(&mut stages, 9), [0]);
        stages.finish_action(0);
        assert!(!stages.is_busy() && begin_all(&mut stages, 9).is_empty());
    }

    #[test]
    fn no_node_has_too_much_to_do_and_the_cluster_neither() {
        let mut actions = vec![("alpha", &[][..]); MAX_PER_NODE + 2];
        actions.push(("beta", &[]));
        let mut stages = Stages::new(&graph(&actions));
        assert_eq!(begin_all(&mut stages, 3), [0, 1, 2]);
        let rest: Vec<usize> = (3..MAX_PER_NODE).chain([MAX_PER_NODE + 2]).collect();
        assert_eq!(begin_all(&mut stages, usize::MAX), rest, "the limit of alpha must not delay beta");
        stages.finish_action(7);
        assert_eq!(begin_all(&mut stages, usize::MAX), [MAX_PER_NODE]);
    }
}
