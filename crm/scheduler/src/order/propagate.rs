//! Propagates need and impossibility along the edges until nothing changes.
//!
//! Actions become needed or impossible, and migrations are given up, but never the reverse. So the propagation ends,
//! and the final states do not depend on the order in which edges are processed.

use super::edge::Edge;
use crate::graph::{Action, Graph, Task, Terms};
use crate::index::{ActionIx, ResourceIx};
use std::collections::VecDeque;

/// State of the propagation: edges by action, and the actions still to be processed.
struct Propagation<'g> {
    graph: &'g mut Graph,
    edges: &'g [Edge],
    /// For each action, the indexes in `edges` of its outgoing edges.
    leaving: EdgeIndex,
    /// For each action, the indexes in `edges` of its incoming edges.
    arriving: EdgeIndex,
    /// Number of possible predecessors, for actions that require a minimum.
    possible: Vec<u32>,
    queue: VecDeque<ActionIx>,
    queued: Vec<bool>,
    fixed: Vec<bool>,
}

/// Edge indexes grouped by action, in one vector.
struct EdgeIndex {
    starts: Vec<u32>,
    edges: Vec<u32>,
}

impl EdgeIndex {
    fn new(actions: usize, ends: impl Iterator<Item = ActionIx> + Clone) -> EdgeIndex {
        let mut starts = vec![0_u32; actions + 1];
        for end in ends.clone() {
            starts[end.at() + 1] += 1;
        }
        for at in 0..actions {
            starts[at + 1] += starts[at];
        }
        let mut next = starts.clone();
        let mut edges = vec![0_u32; starts[actions] as usize];
        for (place, end) in ends.enumerate() {
            let slot = &mut next[end.at()];
            edges[*slot as usize] = u32::try_from(place).expect("there are fewer edges than bytes of memory");
            *slot += 1;
        }
        EdgeIndex { starts, edges }
    }

    fn range(&self, action: ActionIx) -> std::ops::Range<usize> {
        self.starts[action.at()] as usize..self.starts[action.at() + 1] as usize
    }
}

/// Propagates need and impossibility. Actions for which `fixed` returns `true` are unmanaged: they can become
/// impossible, but not needed.
pub(crate) fn propagate(graph: &mut Graph, edges: &[Edge], fixed: impl Fn(&Action) -> bool) {
    let actions = graph.actions.len();
    let mut wave = Propagation {
        leaving: EdgeIndex::new(actions, edges.iter().map(|edge| edge.first)),
        arriving: EdgeIndex::new(actions, edges.iter().map(|edge| edge.then)),
        possible: vec![0; actions],
        queue: VecDeque::new(),
        queued: vec![false; actions],
        fixed: graph.actions.iter().map(fixed).collect(),
        graph,
        edges,
    };
    wave.queue_initial();
    while let Some(action) = wave.queue.pop_front() {
        wave.queued[action.at()] = false;
        for place in wave.leaving.range(action) {
            wave.apply_edge(wave.leaving.edges[place]);
        }
        for place in wave.arriving.range(action) {
            wave.apply_edge(wave.arriving.edges[place]);
        }
    }
}

impl Propagation<'_> {
    /// Counts possible predecessors and queues all actions that can affect others.
    fn queue_initial(&mut self) {
        for edge in self.edges {
            if edge.terms.contains(Terms::ENOUGH) && self.graph[edge.first].possible {
                self.possible[edge.then.at()] += 1;
            }
        }
        for at in (0..self.graph.actions.len()).map(ActionIx::new) {
            if self.possible[at.at()] < self.graph[at].enough && self.graph[at].possible {
                self.mark_impossible(at, at);
            }
            let action = &self.graph[at];
            if action.needed || !action.possible || action.rigid {
                self.push(at);
            }
        }
    }

    fn push(&mut self, action: ActionIx) {
        if !self.queued[action.at()] {
            self.queued[action.at()] = true;
            self.queue.push_back(action);
        }
    }

    /// Applies one edge to the current state of its two actions.
    fn apply_edge(&mut self, place: u32) {
        let Edge { first, then, terms } = self.edges[place as usize];
        let (before, after) = (&self.graph[first], &self.graph[then]);
        let (first_needed, first_possible) = (before.needed, before.possible);
        let (then_needed, then_possible) = (after.needed, after.possible);
        let aside = before.aside;
        // A precautionary stop of a possible second instance does not affect resources that depend on the running one.
        let asks = !after.aside;
        let other = before.key.resource != after.key.resource;
        let part = after.key.node.is_none() && !after.hidden;
        let (first_moves, then_moves) = (other && !part && is_migrating(before), other && is_migrating(after));
        if !then_needed && first_needed && terms.contains(Terms::FIRST_NEEDS_THEN) && !aside && !first_moves {
            self.mark_needed(then, first);
        }
        if !first_needed && !then_moves {
            let asked = then_needed
                && asks
                && terms.intersects(Terms::THEN_NEEDS_FIRST | Terms::PROMOTED_NEEDS_FIRST | Terms::REDO);
            let gives_up = !then_possible && terms.contains(Terms::REDO);
            if asked || gives_up {
                self.mark_needed(first, then);
            }
        }
        if then_possible {
            let stands_in = terms.contains(Terms::THEN_WANTS_POSSIBLE)
                && !first_possible
                && (then_needed || !terms.contains(Terms::ASYMMETRIC));
            let asked = first_needed
                || (self.fixed[first.at()] && then_needed && terms.intersects(Terms::THEN_NEEDS_FIRST | Terms::REDO));
            let undone = terms.contains(Terms::THEN_WANTS_DONE) && asked && !first_possible;
            if stands_in || undone {
                self.mark_impossible(then, first);
            }
        }
        self.check_migration(first, then, terms);
    }

    /// Gives up a live migration if a resource that it depends on stops and starts again: the migrating resource must
    /// be down in between.
    fn check_migration(&mut self, first: ActionIx, then: ActionIx, terms: Terms) {
        let (before, after) = (&self.graph[first], &self.graph[then]);
        if before.key.task == Task::MigrateTo || before.key.task == Task::MigrateFrom {
            return;
        }
        let Some(depends) = before.key.resource.filter(|_| before.migratable && !before.rigid) else { return };
        let ends = before.key.task == Task::Stop
            && terms.intersects(Terms::THEN_NEEDS_FIRST | Terms::THEN_ENDS_MIGRATION)
            && after.needed
            && (!after.migratable || after.rigid)
            && after.key.resource.is_some_and(|other| other != depends && self.is_started(other));
        if ends {
            let parts: Vec<ActionIx> = self.graph.actions_of(depends).to_vec();
            for part in parts {
                if self.graph[part].migratable {
                    self.graph[part].rigid = true;
                    self.push(part);
                }
            }
        }
    }

    /// Returns `true` if a resource is started on a node. Starts without a node are placeholders and do not count.
    fn is_started(&self, resource: ResourceIx) -> bool {
        let starts = |start: ActionIx| self.graph[start].needed && self.graph[start].key.node.is_some();
        self.graph.tasks(resource, Task::Start).any(starts)
    }

    fn mark_needed(&mut self, action: ActionIx, by: ActionIx) {
        if self.fixed[action.at()] {
            return;
        }
        let changed = &mut self.graph[action];
        changed.needed = true;
        let started = changed.key.resource.filter(|_| changed.key.task == Task::Start);
        if changed.needed_by.is_none() {
            changed.needed_by = Some(by);
        }
        self.push(action);
        if let Some(resource) = started {
            let stops: Vec<ActionIx> = self.graph.tasks(resource, Task::Stop).collect();
            stops.into_iter().for_each(|stop| self.push(stop));
        }
    }

    fn mark_impossible(&mut self, action: ActionIx, by: ActionIx) {
        let changed = &mut self.graph[action];
        changed.possible = false;
        if changed.blocked_by.is_none() && by != action {
            changed.blocked_by = Some(by);
        }
        self.push(action);
        for place in self.leaving.range(action) {
            let edge = self.edges[self.leaving.edges[place] as usize];
            if !edge.terms.contains(Terms::ENOUGH) {
                continue;
            }
            let count = &mut self.possible[edge.then.at()];
            *count = count.saturating_sub(1);
            if *count < self.graph[edge.then].enough && self.graph[edge.then].possible {
                self.mark_impossible(edge.then, action);
            }
        }
    }
}

/// Returns `true` if an action is part of a live migration. Such an action does not restart other resources.
fn is_migrating(action: &Action) -> bool {
    action.migratable && !action.rigid
}

#[cfg(test)]
mod tests;
