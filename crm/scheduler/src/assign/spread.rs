//! `spread`: distributes the instances of a clone over the values of a node attribute.

use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::{MANDATORY, NEVER};
use crate::index::{NodeIx, ResourceIx};
use std::collections::BTreeMap;

impl Draft<'_> {
    /// Forbids the nodes whose value has more instances than that of another possible node. So it never leaves an
    /// instance without a node. The current node and mandatory ones remain. The first member decides for a group.
    pub(super) fn apply_spread(&mut self, primitive: ResourceIx) {
        let facts = self.facts;
        let Some(clone) = facts.clone_of(primitive) else { return };
        let Some(attribute) = &facts[clone].meta_attributes.spread else { return };
        let first = |instance: &ResourceIx| *facts[*instance].children.first().unwrap_or(instance);
        let instances = facts[clone].children.iter().map(first);
        if instances.clone().all(|it| it != primitive) {
            return;
        }
        let value = |node: NodeIx| facts[node].attributes.get(attribute).map_or("", String::as_str);
        let is_possible = |it: ResourceIx, node: NodeIx| self.placed.is_usable(node) && self.scores[(it, node)] >= 0;
        let place = |it: ResourceIx| match self.placed.is_assigned(it) {
            true => self.placed.node(it),
            false => self.held_node(it).or(facts.current_node(it).filter(|&node| is_possible(it, node))),
        };
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        instances
            .filter(|&it| it != primitive)
            .filter_map(place)
            .for_each(|it| *counts.entry(value(it)).or_default() += 1);
        let count = |node: NodeIx| counts.get(value(node)).copied().unwrap_or(0);
        let nodes: Vec<NodeIx> = facts.all_nodes().filter(|&node| is_possible(primitive, node)).collect();
        let Some(fewest) = nodes.iter().map(|&node| count(node)).min() else { return };
        for node in nodes.into_iter().filter(|&it| count(it) > fewest && facts.current_node(primitive) != Some(it)) {
            if self.scores[(primitive, node)] < MANDATORY {
                self.scores[(primitive, node)] = NEVER;
                self.note_cause(|| ScoreCause::Spread(attribute.clone(), count(node), fewest));
            }
        }
    }
}
