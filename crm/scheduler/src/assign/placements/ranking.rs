//! Comparison of nodes that are possible for a resource.

use super::Placements;
use crate::assign::score::{ABSENT, NEVER};
use crate::facts::options::PlacementStrategy;
use crate::index::NodeIx;
use std::cmp::Ordering;

impl Placements<'_> {
    /// Returns `Less` if `one` is better: by score, remaining capacity (`balanced` only), number of primitives, current
    /// node of the resource, and name. The strategy `minimal` compares only score and name.
    fn compare_nodes(&self, row: &[i32], one: NodeIx, other: NodeIx, current: Option<NodeIx>) -> Ordering {
        let score = |node: NodeIx| if self.is_usable(node) { row[node.at()] } else { NEVER };
        let by_name = || self.name_order[one.at()].cmp(&self.name_order[other.at()]);
        let by_score = score(other).cmp(&score(one));
        let strategy = self.facts.options.placement_strategy;
        if by_score.is_ne() || strategy == PlacementStrategy::Minimal {
            return by_score.then_with(by_name);
        }
        if strategy == PlacementStrategy::Balanced {
            let by_capacity = self.capacities.compare(one, other);
            if by_capacity.is_ne() {
                return by_capacity;
            }
        }
        let by_load = self.load[one.at()].cmp(&self.load[other.at()]);
        let by_activity = || (current == Some(other)).cmp(&(current == Some(one)));
        by_load.then_with(by_activity).then_with(by_name)
    }

    /// Returns the best node according to a row of scores; `None` if the row lists no node.
    pub(crate) fn best_node(&self, row: &[i32], current: Option<NodeIx>) -> Option<NodeIx> {
        let listed = self.facts.all_nodes().filter(|node| row[node.at()] != ABSENT);
        listed.min_by(|&one, &other| self.compare_nodes(row, one, other, current))
    }

    /// Returns the nodes listed in a row of scores, best first.
    pub(crate) fn sorted_nodes(&self, row: &[i32], current: Option<NodeIx>) -> Vec<NodeIx> {
        let mut nodes: Vec<NodeIx> = self.facts.all_nodes().filter(|node| row[node.at()] != ABSENT).collect();
        nodes.sort_by(|&one, &other| self.compare_nodes(row, one, other, current));
        nodes
    }
}
