//! Edges between single actions: resolved forms of [`crate::graph::Relation`].

use super::pseudo_action::{Verb, Wholes};
use crate::graph::{ActionKey, Graph, Relation, RelationPoint, Task, Terms};
use crate::index::{ActionIx, ResourceIx};
use smallvec::{SmallVec, smallvec};

/// Relation between two actions.
#[derive(Clone, Copy, Debug)]
pub struct Edge {
    /// First action.
    pub first: ActionIx,
    /// Second action.
    pub then: ActionIx,
    /// Effects of the actions on each other.
    pub terms: Terms,
}

/// Terms by which the first action affects the second.
pub(crate) const FORWARD: Terms = Terms::FIRST_NEEDS_THEN
    .union(Terms::THEN_WANTS_POSSIBLE)
    .union(Terms::THEN_WANTS_DONE)
    .union(Terms::ASYMMETRIC)
    .union(Terms::REDO);

/// Terms by which the second action affects the first.
pub(crate) const BACKWARD: Terms = Terms::THEN_NEEDS_FIRST.union(Terms::PROMOTED_NEEDS_FIRST);

/// Edges of a transition under construction.
#[derive(Debug, Default)]
pub struct Edges {
    /// All edges.
    pub list: Vec<Edge>,
    /// Edges that apply only if their first action is possible: an instance that cannot start restarts no dependent.
    pub(super) if_possible: Vec<Edge>,
}

impl Edges {
    /// Adds an edge. Edges from an action to itself and edges without terms are ignored.
    pub fn add(&mut self, first: ActionIx, then: ActionIx, terms: Terms) {
        if first != then && terms != Terms::NONE {
            self.list.push(Edge { first, then, terms });
        }
    }

    /// Relates the actions of two resources. Order applies between the end of the first (for a group or clone: its
    /// *done* pseudo-action) and the beginning of the second. Need and impossibility pass from the end of the first to
    /// every part of the second, and from the beginning of the second to every part of the first.
    pub fn connect(
        &mut self,
        graph: &Graph,
        wholes: &Wholes,
        first: (ResourceIx, Task),
        then: (ResourceIx, Task),
        terms: Terms,
    ) {
        let (from, to) = (Verb::from_task(first.1), Verb::from_task(then.1));
        let first_whole = from.and_then(|verb| wholes.get(first.0, verb));
        let then_whole = to.and_then(|verb| wholes.get(then.0, verb));
        let (done, first_demand): (SmallVec<[ActionIx; 1]>, _) = match first_whole {
            Some(whole) => (smallvec![whole.done], Some([whole.demand])),
            None => (graph.tasks(first.0, first.1).collect(), None),
        };
        let (begin, then_demand): (SmallVec<[ActionIx; 1]>, _) = match then_whole {
            Some(whole) => (smallvec![whole.begin], Some([whole.demand])),
            None => (graph.tasks(then.0, then.1).collect(), None),
        };
        self.relate_probes(graph, first, then.0, &begin, terms);
        if first_whole.is_none() && then_whole.is_none() {
            self.add_all_pairs(graph, &done, &begin, terms);
            return;
        }
        self.add_all_pairs(graph, &done, &begin, terms.without(FORWARD.union(BACKWARD)));
        self.add_all_pairs(graph, &done, then_demand.as_ref().map_or(&begin, |it| it), common_terms(terms, FORWARD));
        self.add_all_pairs(graph, first_demand.as_ref().map_or(&done, |it| it), &begin, common_terms(terms, BACKWARD));
    }

    /// Makes actions that follow the stop of a primitive wait for its probes too. Before they finish, it is unknown
    /// whether there is anything to stop.
    pub(crate) fn relate_probes(
        &mut self,
        graph: &Graph,
        first: (ResourceIx, Task),
        then: ResourceIx,
        thens: &[ActionIx],
        terms: Terms,
    ) {
        if first.1 != Task::Stop || first.0 == then || !terms.contains(Terms::ORDERED) || thens.is_empty() {
            return;
        }
        let probes: SmallVec<[ActionIx; 1]> = graph.tasks(first.0, Task::Monitor).collect();
        self.add_all_pairs(graph, &probes, thens, common_terms(terms, Terms::ORDERED.union(Terms::SAME_NODE)));
    }

    /// Like [`Edges::relate_probes`], for a relation between two single actions.
    fn relate_probes_of_stop(&mut self, graph: &Graph, relation: &Relation) {
        if let (RelationPoint::Action(first), RelationPoint::Action(then)) = (relation.first, relation.then)
            && let (Some(one), Some(other)) = (graph[first].key.resource, graph[then].key.resource)
        {
            self.relate_probes(graph, (one, graph[first].key.task), other, &[then], relation.terms);
        }
    }

    /// Relates every action in `firsts` to every action in `thens`.
    fn add_all_pairs(&mut self, graph: &Graph, firsts: &[ActionIx], thens: &[ActionIx], terms: Terms) {
        for &first in firsts {
            for &then in thens {
                if terms.contains(Terms::SAME_NODE) && !is_same_node(graph[first].key, graph[then].key) {
                    continue;
                }
                self.add(first, then, relax_stray_stop(graph, first, then, terms));
            }
        }
    }

    /// Adds the edges for relations from earlier stages.
    pub(crate) fn add_relations(&mut self, graph: &Graph, wholes: &Wholes, relations: &[Relation]) {
        for relation in relations {
            self.relate_probes_of_stop(graph, relation);
            match (relation.first, relation.then) {
                (RelationPoint::Action(first), RelationPoint::Action(then)) => {
                    if !relation.terms.contains(Terms::SAME_NODE) || is_same_node(graph[first].key, graph[then].key) {
                        self.add(first, then, relation.terms);
                    }
                }
                (RelationPoint::Task(first, first_task), RelationPoint::Task(then, then_task)) => {
                    self.connect(graph, wholes, (first, first_task), (then, then_task), relation.terms);
                }
                (RelationPoint::Action(first), RelationPoint::Task(then, task)) => {
                    let whole = Verb::from_task(task).and_then(|verb| wholes.get(then, verb));
                    match whole {
                        Some(whole) => {
                            self.add(first, whole.begin, relation.terms.without(FORWARD));
                            self.add(first, whole.demand, common_terms(relation.terms, FORWARD));
                        }
                        None => {
                            let thens: SmallVec<[ActionIx; 1]> = graph.tasks(then, task).collect();
                            self.add_all_pairs(graph, &[first], &thens, relation.terms);
                        }
                    }
                }
                (RelationPoint::Task(first, task), RelationPoint::Action(then)) => {
                    let whole = Verb::from_task(task).and_then(|verb| wholes.get(first, verb));
                    match whole {
                        Some(whole) => {
                            self.add(whole.done, then, relation.terms.without(BACKWARD));
                            self.add(whole.demand, then, common_terms(relation.terms, BACKWARD));
                        }
                        None => {
                            let firsts: SmallVec<[ActionIx; 1]> = graph.tasks(first, task).collect();
                            self.add_all_pairs(graph, &firsts, &[then], relation.terms);
                        }
                    }
                }
            }
        }
    }
}

/// Returns the terms that are also in `mask`.
#[must_use]
pub(crate) fn common_terms(terms: Terms, mask: Terms) -> Terms {
    terms.without(terms.without(mask))
}

fn is_same_node(first: ActionKey, then: ActionKey) -> bool {
    first.node.is_some() && first.node == then.node
}

/// Weakens the relation if the stop only removes a stray instance on another node than that of the start.
fn relax_stray_stop(graph: &Graph, stop: ActionIx, start: ActionIx, terms: Terms) -> Terms {
    let (stop, start) = (graph[stop].key, graph[start].key);
    if !terms.contains(Terms::REDO) || stop.node == start.node {
        return terms;
    }
    match (start.resource, start.node) {
        (Some(resource), Some(node)) if graph.find(ActionKey::on_node(resource, stop.task, node)).is_some() => {
            Terms::ORDERED | Terms::THEN_WANTS_DONE
        }
        _ => terms,
    }
}
