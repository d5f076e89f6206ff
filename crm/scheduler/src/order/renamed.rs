//! Order for instances that were renamed by a configuration change. Clone instances have numbers if a node can run
//! several of them. The instance `web` is then no longer configured, and `web:0` is new. Both are the same service, so
//! the old instances stop before the new ones start.

use super::edge::Edges;
use crate::facts::Facts;
use crate::graph::{Graph, Task, Terms};
use crate::index::ResourceIx;
use crate::schedule::is_in_transition;
use crate::word::without_instance_number;

/// Makes every start wait for the stops of removed instances with the same base name.
pub(crate) fn relate_renamed(facts: &Facts<'_>, graph: &Graph, edges: &mut Edges) {
    let name = |it: ResourceIx| without_instance_number(&facts[it].id);
    for old in facts.all_resources().filter(|&it| facts[it].removed && facts[it].parent.is_none()) {
        let stops: Vec<_> = graph.tasks(old, Task::Stop).filter(|&stop| is_in_transition(&graph[stop])).collect();
        if stops.is_empty() {
            continue;
        }
        let is_new = |it: &ResourceIx| !facts[*it].removed && facts[*it].is_primitive() && name(*it) == name(old);
        for new in facts.all_resources().filter(is_new) {
            for start in graph.tasks(new, Task::Start).filter(|&start| is_in_transition(&graph[start])) {
                stops.iter().for_each(|&stop| edges.add(stop, start, Terms::ORDERED));
            }
        }
    }
}
