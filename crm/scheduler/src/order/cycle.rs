//! Removes cycles from the order of actions by dropping the least firm orders. A cycle remains only if all of its
//! orders are [`Firmness::Never`].

use super::cycle_search::find_cycles;
use super::edge::{Edge, Edges};
use super::firmness::Firmness;
use crate::graph::{Graph, Terms};
use crate::schedule::is_order_in_transition;
use std::collections::BTreeMap;

/// Drops orders that are part of a cycle, the least firm first. An order is dropped only if it closes a cycle with the
/// orders that remain at that point.
pub(crate) fn remove_cycles(graph: &Graph, edges: &mut Edges, firmness: impl Fn(&Edge) -> Firmness) {
    let Some(knot) = find_cycles(graph, &edges.list) else { return };
    let tied = |edge: &Edge| knot[edge.first.at()] && knot[edge.then.at()] && is_order_in_transition(graph, edge);
    let tied =
        edges.list.iter().enumerate().filter(|(_, edge)| tied(edge)).map(|(place, edge)| (place, firmness(edge)));
    let (firm, mut candidates): (Vec<_>, Vec<_>) = tied.partition(|(_, firmness)| *firmness == Firmness::Never);
    candidates.sort_by_key(|&(place, firmness)| (firmness, std::cmp::Reverse(edges.list[place].then)));
    // Orders are added in reverse: first those that must stay, then the candidates, the firmest first. A candidate is
    // dropped if it closes a cycle when it is added.
    let coming = firm.iter().map(|it| (it, 0)).chain(candidates.iter().rev().zip(1..));
    let arcs: Vec<Arc> = coming
        .map(|(&(place, _), comes)| {
            let edge = edges.list[place];
            Arc { place, first: edge.first.0, then: edge.then.0, comes }
        })
        .collect();
    let never = u32::try_from(candidates.len()).unwrap_or(u32::MAX - 1) + 1;
    let mut circles = CycleSearch { merged: (0..graph.actions.len()).map(to_u32).collect(), closing: Vec::new() };
    circles.bisect(0, never, arcs);
    for place in circles.closing {
        edges.list[place].terms = edges.list[place].terms.without(Terms::ORDERED);
    }
}

/// Returns for each action whether it is in a cycle of orders that are at least as firm as `least`. `None`: no cycles.
#[must_use]
pub(crate) fn actions_in_cycles(
    graph: &Graph,
    edges: &[Edge],
    firmness: impl Fn(&Edge) -> Firmness,
    least: Firmness,
) -> Option<Vec<bool>> {
    let knot = find_cycles(graph, edges)?;
    let tied = |edge: &Edge| knot[edge.first.at()] && knot[edge.then.at()] && is_order_in_transition(graph, edge);
    let firm = edges.iter().enumerate().filter(|(_, edge)| tied(edge) && firmness(edge) >= least);
    let arcs: Vec<Arc> =
        firm.map(|(place, edge)| Arc { place, first: edge.first.0, then: edge.then.0, comes: 0 }).collect();
    let component = components(&arcs, 0);
    let mut sizes: BTreeMap<u32, u32> = BTreeMap::new();
    component.values().for_each(|number| *sizes.entry(*number).or_default() += 1);
    let mut caught = vec![false; graph.actions.len()];
    for (action, number) in component {
        caught[action as usize] = sizes[&number] > 1;
    }
    Some(caught)
}

/// Order between two actions, and its position in the sequence in which orders are added.
#[derive(Clone, Copy)]
struct Arc {
    place: usize,
    first: u32,
    then: u32,
    comes: u32,
}

/// Search for the orders that close a cycle when orders are added one by one.
struct CycleSearch {
    /// For each action: another action in the same cycle, or the action itself (union-find).
    merged: Vec<u32>,
    /// Indexes of the orders that close a cycle.
    closing: Vec<usize>,
}

impl CycleSearch {
    /// Finds by bisection when the ends of each order become part of one cycle, between the positions `from` and `to`.
    /// Orders in a cycle at the middle belong to the first half. The others belong to the second half, for which the
    /// cycles found so far are merged into single points.
    fn bisect(&mut self, from: u32, to: u32, arcs: Vec<Arc>) {
        if arcs.is_empty() {
            return;
        }
        if from == to {
            let closing = arcs.iter().filter(|arc| arc.comes > 0 && arc.comes >= to);
            self.closing.extend(closing.map(|arc| arc.place));
            return;
        }
        let middle = from + (to - from) / 2;
        let arcs: Vec<Arc> = arcs
            .into_iter()
            .map(|arc| Arc { first: self.representative(arc.first), then: self.representative(arc.then), ..arc })
            .collect();
        let component = components(&arcs, middle);
        let (before, after): (Vec<Arc>, Vec<Arc>) = arcs.into_iter().partition(|arc| {
            arc.first == arc.then || is_same_component(component.get(&arc.first), component.get(&arc.then))
        });
        self.bisect(from, middle, before);
        let mut points = BTreeMap::new();
        for (&action, &number) in &component {
            let point = *points.entry(number).or_insert(action);
            let (one, other) = (self.representative(action), self.representative(point));
            self.merged[one as usize] = other;
        }
        self.bisect(middle + 1, to, after);
    }

    /// Returns the action that represents the cycle of `action`.
    fn representative(&mut self, action: u32) -> u32 {
        let mut point = action;
        while self.merged[point as usize] != point {
            let next = self.merged[point as usize];
            self.merged[point as usize] = self.merged[next as usize];
            point = next;
        }
        point
    }
}

fn is_same_component(one: Option<&u32>, other: Option<&u32>) -> bool {
    one.is_some() && one == other
}

fn to_u32(at: usize) -> u32 {
    u32::try_from(at).expect("fewer actions than bytes of memory")
}

/// Returns the strongly connected component of every action with an order at position `by` or before. Actions that
/// reach each other have the same number.
fn components(arcs: &[Arc], by: u32) -> BTreeMap<u32, u32> {
    let come = arcs.iter().filter(|arc| arc.comes <= by);
    let mut ends: Vec<u32> = come.clone().flat_map(|arc| [arc.first, arc.then]).collect();
    ends.sort_unstable();
    ends.dedup();
    let local = |action: u32| ends.binary_search(&action).expect("every end of an arc is in the list");
    let numbers = config::strong_components(ends.len(), come.map(|arc| (local(arc.first), local(arc.then))));
    ends.into_iter().zip(numbers.into_iter().map(to_u32)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::graph::{ActionKey, Carrier, Task};
    use crate::index::{ActionIx, NodeIx, ResourceIx};

    /// Allows only capacity and serialization orders to be dropped.
    fn loose(edge: &Edge) -> Firmness {
        if edge.terms.intersects(Terms::LOAD | Terms::NOT_TOGETHER) { Firmness::Room } else { Firmness::Never }
    }

    /// Two virtual machines that swap nodes: each waits for the capacity that the other frees.
    fn swap() -> (Graph, Edges, [ActionIx; 4]) {
        let mut graph = Graph::default();
        let mut edges = Edges::default();
        let loads =
            [0, 1].map(|node| graph.ensure(ActionKey::node(Task::LoadStopped, NodeIx(node)), Carrier::Nobody, true));
        let mut moves = Vec::new();
        for (vm, from, to) in [(0, 0, 1), (1, 1, 0)] {
            let migrate =
                graph.ensure(ActionKey::on_node(ResourceIx(vm), Task::MigrateTo, NodeIx(from)), Carrier::Agent, true);
            let stop = graph.ensure(ActionKey::on_node(ResourceIx(vm), Task::Stop, NodeIx(from)), Carrier::Agent, true);
            edges.add(migrate, stop, Terms::ORDERED);
            edges.add(stop, loads[from as usize], Terms::ORDERED | Terms::LOAD);
            edges.add(loads[to as usize], migrate, Terms::ORDERED | Terms::LOAD);
            moves.push(migrate);
        }
        (graph, edges, [loads[0], loads[1], moves[0], moves[1]])
    }

    fn ordered(edges: &Edges, first: ActionIx, then: ActionIx) -> bool {
        edges.list.iter().any(|edge| edge.first == first && edge.then == then && edge.terms.contains(Terms::ORDERED))
    }

    #[test]
    fn a_circle_of_loads_is_opened_in_one_place() {
        let (graph, mut edges, [here, there, one, other]) = swap();
        remove_cycles(&graph, &mut edges, loose);
        assert!(ordered(&edges, there, one));
        assert!(!ordered(&edges, here, other));
    }

    #[test]
    fn loads_that_wait_for_nobody_stay() {
        let (graph, mut edges, [_, there, one, other]) = swap();
        edges.list.retain(|edge| edge.then != other);
        remove_cycles(&graph, &mut edges, loose);
        assert!(ordered(&edges, there, one));
    }

    /// Reference implementation that tries one candidate after the other.
    fn one_by_one(graph: &Graph, edges: &mut Edges) {
        let mut candidates: Vec<usize> =
            (0..edges.list.len()).filter(|&at| edges.list[at].terms.contains(Terms::NOT_TOGETHER)).collect();
        candidates.sort_by_key(|&at| std::cmp::Reverse(edges.list[at].then));
        for at in candidates {
            let mut reached = vec![false; graph.actions.len()];
            let mut open = vec![edges.list[at].then];
            while let Some(here) = open.pop() {
                if !std::mem::replace(&mut reached[here.at()], true) {
                    let leaving = edges.list.iter().filter(|it| it.first == here && it.terms.contains(Terms::ORDERED));
                    open.extend(leaving.map(|it| it.then));
                }
            }
            if reached[edges.list[at].first.at()] {
                edges.list[at].terms = edges.list[at].terms.without(Terms::ORDERED);
            }
        }
    }

    #[test]
    fn halving_the_time_opens_the_same_circles_as_trying_one_after_the_other() {
        let mut state = 1_u64;
        let mut below = |limit: u64| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) % limit
        };
        let mut opened = 0;
        for _ in 0..300 {
            let (mut graph, mut edges) = (Graph::default(), Edges::default());
            let count = 3 + below(8);
            let actions: Vec<ActionIx> = (0..u32::try_from(count).expect("few"))
                .map(|at| {
                    graph.ensure(ActionKey::on_node(ResourceIx(at), Task::Start, NodeIx(0)), Carrier::Agent, true)
                })
                .collect();
            for _ in 0..below(4 * count) {
                let (one, other) = (below(count) as usize, below(count) as usize);
                let firm = below(3) == 0 && one < other;
                let terms = if firm { Terms::ORDERED } else { Terms::ORDERED | Terms::NOT_TOGETHER };
                edges.add(actions[one], actions[other], terms);
            }
            let mut expected = Edges { list: edges.list.clone(), ..Edges::default() };
            one_by_one(&graph, &mut expected);
            remove_cycles(&graph, &mut edges, loose);
            let terms = |edges: &Edges| edges.list.iter().map(|edge| edge.terms).collect::<Vec<_>>();
            assert_eq!(terms(&edges), terms(&expected), "{:?}", expected.list);
            opened += edges.list.iter().filter(|edge| !edge.terms.contains(Terms::ORDERED)).count();
        }
        assert!(opened > 300, "only {opened} orders were dropped");
    }
}
