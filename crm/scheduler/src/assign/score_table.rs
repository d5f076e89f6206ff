//! Table of the scores of each resource on each node.

use super::score::{ABSENT, NEVER, add_to};
use crate::index::{NodeIx, ResourceIx};
use std::collections::BTreeMap;
use std::ops::{Index, IndexMut, Range};

/// Table with a row per resource and a column per node; [`ABSENT`] if the node is not on the resource's list.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScoreTable {
    /// Number of scores in a row.
    width: usize,
    scores: Vec<i32>,
    /// Resources with exclusive discovery, with a flag for each node that a location constraint names.
    exclusive: BTreeMap<ResourceIx, Vec<bool>>,
    /// Unused rows, kept to avoid allocations.
    spare: Vec<Vec<i32>>,
}

impl ScoreTable {
    /// Creates a table with empty node lists.
    pub(crate) fn new(resources: usize, nodes: usize) -> ScoreTable {
        let scores = vec![ABSENT; resources * nodes];
        ScoreTable { width: nodes, scores, exclusive: BTreeMap::new(), spare: Vec::new() }
    }

    fn range(&self, resource: ResourceIx) -> Range<usize> {
        resource.at() * self.width..(resource.at() + 1) * self.width
    }

    /// Returns the scores of all nodes for a resource.
    pub(crate) fn row(&self, resource: ResourceIx) -> &[i32] {
        &self.scores[self.range(resource)]
    }

    /// Returns the scores of all nodes for a resource as a mutable slice.
    pub(crate) fn row_mut(&mut self, resource: ResourceIx) -> &mut [i32] {
        let range = self.range(resource);
        &mut self.scores[range]
    }

    /// Adds to the score of a node for a resource. A node that was not on the resource's list is put on it.
    pub(crate) fn add(&mut self, resource: ResourceIx, node: NodeIx, score: i32) {
        add_to(&mut self[(resource, node)], score);
    }

    /// Forbids a node to a resource, if it is on the resource's list.
    pub(crate) fn forbid(&mut self, resource: ResourceIx, node: NodeIx) {
        let score = &mut self[(resource, node)];
        if *score != ABSENT {
            *score = NEVER;
        }
    }

    /// Enables exclusive discovery for a resource, and returns the flags of the nodes that its location constraints
    /// name.
    pub(crate) fn exclusive_nodes(&mut self, resource: ResourceIx) -> &mut [bool] {
        self.exclusive.entry(resource).or_insert_with(|| vec![false; self.width])
    }

    /// Returns `true` if a resource has exclusive discovery.
    pub(crate) fn is_exclusive(&self, resource: ResourceIx) -> bool {
        self.exclusive.contains_key(&resource)
    }

    /// Forbids a resource all nodes that its location constraints with exclusive discovery do not name.
    pub(crate) fn forbid_unnamed(&mut self, resource: ResourceIx) {
        let range = self.range(resource);
        let named = self.exclusive.get(&resource);
        for (at, score) in self.scores[range].iter_mut().enumerate() {
            if *score != ABSENT && !named.is_some_and(|named| named[at]) {
                *score = NEVER;
            }
        }
    }

    /// Returns a work row with arbitrary content; see [`ScoreTable::return_row`].
    pub(crate) fn spare_row(&mut self) -> Vec<i32> {
        self.spare.pop().unwrap_or_else(|| vec![0; self.width])
    }

    /// Stores an unused row for later.
    pub(crate) fn return_row(&mut self, row: Vec<i32>) {
        self.spare.push(row);
    }
}

impl Index<(ResourceIx, NodeIx)> for ScoreTable {
    type Output = i32;
    fn index(&self, (resource, node): (ResourceIx, NodeIx)) -> &i32 {
        &self.scores[resource.at() * self.width + node.at()]
    }
}

impl IndexMut<(ResourceIx, NodeIx)> for ScoreTable {
    fn index_mut(&mut self, (resource, node): (ResourceIx, NodeIx)) -> &mut i32 {
        &mut self.scores[resource.at() * self.width + node.at()]
    }
}
