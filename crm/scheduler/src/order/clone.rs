//! Order between the steps of a clone and, with `ordered`, between its instances.

use super::edge::Edges;
use super::pseudo_action::{Verb, Wholes};
use crate::facts::Facts;
use crate::graph::{Graph, Task, Terms};
use crate::index::{ActionIx, ResourceIx};
use crate::schedule::is_in_transition;

/// Number of instances above which each instance is related only to its neighbour.
const MAX_PAIRWISE_INSTANCES: usize = 500;

/// Adds the order between the steps of each clone and, with `ordered`, between the instances of all but large clones.
pub(crate) fn relate_clones(facts: &Facts<'_>, graph: &Graph, wholes: &Wholes, edges: &mut Edges) {
    for clone in facts.all_resources().filter(|&resource| facts[resource].is_clone()) {
        order_steps(clone, wholes, edges);
        block_promotion_before_demotion(facts, graph, wholes, edges, clone);
        if facts.any_failed(clone) {
            keep_places_of_failed_instances(facts, graph, edges, clone);
        }
        if facts[clone].meta.ordered && facts[clone].children.len() <= MAX_PAIRWISE_INSTANCES {
            order_instances(facts, graph, wholes, edges, clone);
        }
    }
}

/// Orders the instances of large clones: each waits for the previous one that has an action. This requires that
/// propagation is finished. Relating all pairs would take too long.
pub(crate) fn relate_large_clones(facts: &Facts<'_>, graph: &Graph, wholes: &Wholes, edges: &mut Edges) {
    let long = |&resource: &ResourceIx| {
        let here = &facts[resource];
        here.is_clone() && here.meta.ordered && here.children.len() > MAX_PAIRWISE_INSTANCES
    };
    for clone in facts.all_resources().filter(long) {
        for verb in Verb::ALL {
            let mut last: Vec<ActionIx> = Vec::new();
            let mut next = |&instance: &ResourceIx| {
                let (begin, done) = match wholes.get(instance, verb) {
                    Some(whole) => (vec![whole.begin], vec![whole.done]),
                    None => {
                        let tasks: Vec<ActionIx> = graph.tasks(instance, verb.begin_task()).collect();
                        (tasks.clone(), tasks)
                    }
                };
                if begin.iter().any(|&at| is_in_transition(&graph[at])) {
                    last.iter().for_each(|&last| begin.iter().for_each(|&at| edges.add(last, at, Terms::ORDERED)));
                    last = done;
                }
            };
            if verb.is_up() {
                facts[clone].children.iter().for_each(&mut next);
            } else {
                facts[clone].children.iter().rev().for_each(&mut next);
            }
        }
    }
}

/// Orders the steps of a clone: demote, stop, start, promote.
fn order_steps(clone: ResourceIx, wholes: &Wholes, edges: &mut Edges) {
    let (Some(start), Some(stop)) = (wholes.get(clone, Verb::Start), wholes.get(clone, Verb::Stop)) else { return };
    edges.add(stop.done, start.begin, Terms::ORDERED);
    let (Some(promote), Some(demote)) = (wholes.get(clone, Verb::Promote), wholes.get(clone, Verb::Demote)) else {
        return;
    };
    edges.add(demote.done, stop.begin, Terms::ORDERED);
    edges.add(demote.done, start.begin, Terms::ORDERED);
    edges.add(demote.done, promote.begin, Terms::ORDERED);
    edges.add(stop.done, promote.begin, Terms::ORDERED);
    edges.add(start.done, promote.begin, Terms::ORDERED);
}

/// Blocks promotion while another instance must be demoted but cannot be, unless its node is unreachable.
fn block_promotion_before_demotion(
    facts: &Facts<'_>,
    graph: &Graph,
    wholes: &Wholes,
    edges: &mut Edges,
    clone: ResourceIx,
) {
    let Some(promote) = wholes.get(clone, Verb::Promote) else { return };
    for primitive in facts.primitives(clone) {
        let demotions = graph.tasks(primitive, Task::Demote).filter(|&demote| graph[demote].possible);
        demotions.for_each(|demote| edges.add(demote, promote.demand, Terms::THEN_WANTS_DONE));
    }
}

/// Blocks the start of an instance that needs the place of a failed one, if that cannot be stopped. The place is one
/// of `replicas`, or of `replicas-per-node` on its node.
fn keep_places_of_failed_instances(facts: &Facts<'_>, graph: &Graph, edges: &mut Edges, clone: ResourceIx) {
    let (parts, meta) = (facts.primitives(clone), &facts[clone].meta);
    let name = |part: ResourceIx| facts[part].base.split(':').next();
    // An anonymous instance that starts again has a place of its own.
    let shares_place = |part: ResourceIx| {
        meta.globally_unique || graph.tasks(part, Task::Start).all(|start| graph[start].key.node.is_none())
    };
    for &failed in parts.iter().filter(|&&part| facts[part].failed && shares_place(part)) {
        for stop in graph.tasks(failed, Task::Stop).filter(|&stop| graph[stop].possible) {
            let starts = |&part: &ResourceIx| {
                graph.tasks(part, Task::Start).filter_map(move |start| Some((part, start, graph[start].key.node?)))
            };
            let others = parts.iter().filter(|&&part| part != failed && name(part) == name(failed));
            let all: Vec<_> = others.flat_map(starts).collect();
            let is_next_to_it = |node| meta.globally_unique && graph[stop].key.node == Some(node);
            let here: Vec<_> = all.iter().copied().filter(|(_, _, node)| is_next_to_it(*node)).collect();
            let is_full = |count: usize, limit| i64::try_from(count).is_ok_and(|count| count >= limit);
            let new = all.iter().rfind(|(part, ..)| is_full(all.len(), meta.clone_max) && facts[*part].on.is_empty());
            let arriving = here
                .iter()
                .rfind(|(part, _, node)| is_full(here.len(), meta.clone_node_max) && !facts[*part].on.contains(node));
            if let Some((_, start, _)) = arriving.or(new) {
                edges.add(stop, *start, Terms::THEN_WANTS_DONE);
            }
        }
    }
}

/// Orders the instances of a clone. Each waits for all previous ones, because some may have no action.
fn order_instances(facts: &Facts<'_>, graph: &Graph, wholes: &Wholes, edges: &mut Edges, clone: ResourceIx) {
    let instances = &facts[clone].children;
    for (at, &one) in instances.iter().enumerate() {
        for &next in &instances[at + 1..] {
            for task in [Task::Start, Task::Promote] {
                edges.connect(graph, wholes, (one, task), (next, task), Terms::ORDERED);
            }
            for task in [Task::Stop, Task::Demote] {
                edges.connect(graph, wholes, (next, task), (one, task), Terms::ORDERED);
            }
        }
    }
}
