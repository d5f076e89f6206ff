//! Order in which resources are assigned.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::influence::ScoreMerge;
use super::score::{ABSENT, NEVER, add};
use crate::constraint::OrderSymmetry;
use crate::facts::options::PlacementStrategy;
use crate::graph::Task;
use crate::index::{NodeIx, ResourceIx};
use crate::situation::OrderKind;
use std::cmp::{Ordering, Reverse};

/// Length of the pieces into which long chains of colocations are split.
const CHAIN_PIECE_LENGTH: u32 = 100;

impl Draft<'_> {
    /// Assigns all resources, beginning with the split points of long chains.
    pub(crate) fn assign_all(&mut self) {
        for deep in self.split_points() {
            self.assign(deep, None, true);
        }
        for top in self.assignment_order() {
            self.assign(top, None, true);
        }
    }

    /// Returns the resources at which long chains of colocations are split, primaries first. Assigning a dependent
    /// first assigns its primary, so a long chain would overflow the stack.
    fn split_points(&self) -> Vec<ResourceIx> {
        let heights = self.chain_lengths();
        let mut deep: Vec<(u32, ResourceIx)> = self
            .facts
            .tops
            .iter()
            .map(|&top| (heights[top.at()], top))
            .filter(|(height, _)| *height > 0 && height % CHAIN_PIECE_LENGTH == 0)
            .collect();
        deep.sort_unstable();
        deep.into_iter().map(|(_, top)| top).collect()
    }

    /// Returns the length of the longest chain of colocations that starts with each resource as dependent. Cycles are
    /// cut where they close.
    fn chain_lengths(&self) -> Vec<u32> {
        let mut follows: Vec<Vec<ResourceIx>> = vec![Vec::new(); self.facts.resources.len()];
        for of in &self.constraints.colocations {
            let (dependent, primary) = (self.facts.top_level(of.dependent), self.facts.top_level(of.primary));
            if dependent != primary {
                follows[dependent.at()].push(primary);
            }
        }
        let mut heights = vec![0; self.facts.resources.len()];
        let mut seen = vec![false; self.facts.resources.len()];
        let mut way: Vec<(ResourceIx, usize)> = Vec::new();
        for &top in &self.facts.tops {
            if std::mem::replace(&mut seen[top.at()], true) {
                continue;
            }
            way.push((top, 0));
            while let Some((here, next)) = way.last_mut() {
                let here = *here;
                if let Some(&primary) = follows[here.at()].get(*next) {
                    *next += 1;
                    if !std::mem::replace(&mut seen[primary.at()], true) {
                        way.push((primary, 0));
                    }
                    continue;
                }
                let longest = follows[here.at()].iter().map(|primary| heights[primary.at()] + 1).max();
                heights[here.at()] = longest.unwrap_or(0);
                way.pop();
            }
        }
        heights
    }

    /// Returns the resources by priority, then in configuration order, or by score if capacities are used.
    fn assignment_order(&mut self) -> Vec<ResourceIx> {
        let mut tops = self.facts.tops.clone();
        tops.sort_by_key(|&top| (self.facts[top].removed, Reverse(self.facts[top].meta.priority)));
        if self.facts.options.placement_strategy == PlacementStrategy::Default {
            return tops;
        }
        let nodes = self.placed.sorted_nodes(&vec![0; self.facts.nodes.len()], None);
        let mut scored = Vec::new();
        for top in tops {
            scored.push((top, self.facts.current_node(top), self.own_and_primary_scores(top)));
        }
        scored.sort_by(|(one, here, row), (other, there, other_row)| {
            let priority = self.facts[*other].meta.priority.cmp(&self.facts[*one].meta.priority);
            priority.then_with(|| compare_scores((*here, row), (*there, other_row), &nodes))
        });
        scored.into_iter().flat_map(|(top, _, _)| self.needed_by_members(top).into_iter().chain([top])).collect()
    }

    /// Returns the running resources that only the stopped members of a running group need, by asymmetric orders. They
    /// get their capacity first: a member that takes it could not start.
    fn needed_by_members(&self, group: ResourceIx) -> Vec<ResourceIx> {
        let facts = self.facts;
        let is_incomplete = |it| facts.any_part(it, &|part| facts[part].on.is_empty());
        if !facts[group].is_group() || facts[group].on.is_empty() || !is_incomplete(group) {
            return Vec::new();
        }
        let orders = self.constraints.orders.iter().filter(|it| {
            (it.kind, it.symmetry) == (OrderKind::Mandatory, OrderSymmetry::Asymmetric)
                && (it.first_task, it.then, it.then_task) == (Task::Start, group, Task::Start)
        });
        let needed = orders.map(|it| facts.top_level(it.first));
        needed.filter(|&it| !is_incomplete(it) && facts[it].meta.priority == facts[group].meta.priority).collect()
    }

    /// Returns the scores of a resource combined with those of its primaries. For a group, the scores of the members
    /// are added, and a node that one of them cannot use is forbidden.
    fn own_and_primary_scores(&mut self, resource: ResourceIx) -> Vec<i32> {
        let mut row = self.scores.row(resource).to_vec();
        if self.facts[resource].is_group() {
            for &member in &self.facts[resource].children {
                for (node, total) in self.facts.all_nodes().zip(&mut row).filter(|(_, total)| **total != ABSENT) {
                    // A node that is not on the member's list counts as minus infinity.
                    *total = add(*total, if self.placed.is_usable(node) { self.scores[(member, node)] } else { NEVER });
                }
            }
        }
        let end = ColocationSide::Dependent;
        let merge = ScoreMerge { target: resource, end, factor: 1.0, nonnegative: false, keep_usable: false };
        self.progress.allow_merges(self.progress.merges_for_decision());
        self.merge_scores(&mut row, resource, None, merge);
        row
    }
}

/// Returns `Less` for the resource with the higher score on its current node, then on the other nodes, best node first.
fn compare_scores(one: (Option<NodeIx>, &[i32]), other: (Option<NodeIx>, &[i32]), nodes: &[NodeIx]) -> Ordering {
    let score = |row: &[i32], node: Option<NodeIx>| node.map_or(NEVER, |node| row[node.at()].max(NEVER));
    let current = score(other.1, other.0).cmp(&score(one.1, one.0));
    nodes
        .iter()
        .fold(current, |found, &node| found.then_with(|| score(other.1, Some(node)).cmp(&score(one.1, Some(node)))))
}
