//! Node numbers, for agents that identify nodes by number instead of name, for example as the key of a reservation on a
//! shared disk.
//!
//! A node keeps its number as long as it is in the cluster file, and a number is never used again: a new node gets the
//! number after the highest one ever assigned. The numbers are durable content. All members derive them from the same
//! content and the same file in the same order. A node that was just added has its own numbers until it adopts the
//! content of the other members, but nothing is started on it before that.

use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Assigned node numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeNumbers {
    /// Highest number ever assigned; 0 before the first.
    last: u32,
    /// Numbers in use.
    nodes: BTreeMap<NodeId, u32>,
}

impl NodeNumbers {
    /// Returns the number of a configured node, from 1.
    #[must_use]
    pub fn number_of(&self, node: &NodeId) -> Option<u32> {
        self.nodes.get(node).copied()
    }

    /// Assigns numbers to nodes without one, in the order of their names, and removes nodes that are not configured.
    pub(crate) fn assign<'n>(&mut self, configured: impl Iterator<Item = &'n NodeId>) {
        let mut before = std::mem::take(&mut self.nodes);
        for node in configured {
            let number = before.remove(node).unwrap_or_else(|| {
                self.last += 1;
                self.last
            });
            self.nodes.insert(node.clone(), number);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbered(numbers: &mut NodeNumbers, names: &[&str]) -> Vec<(String, u32)> {
        let nodes: Vec<NodeId> = names.iter().map(|name| NodeId::new(name).unwrap()).collect();
        numbers.assign(nodes.iter());
        nodes.iter().map(|node| (node.to_string(), numbers.number_of(node).unwrap())).collect()
    }

    #[test]
    fn a_node_keeps_its_number_and_nobody_gets_a_used_one() {
        let mut numbers = NodeNumbers::default();
        let pairs = |all: &[(&str, u32)]| all.iter().map(|(name, n)| ((*name).to_owned(), *n)).collect::<Vec<_>>();
        assert_eq!(numbered(&mut numbers, &["a1", "a2", "c3"]), pairs(&[("a1", 1), ("a2", 2), ("c3", 3)]));
        assert_eq!(
            numbered(&mut numbers, &["a0", "a1", "a2", "c3"]),
            pairs(&[("a0", 4), ("a1", 1), ("a2", 2), ("c3", 3)])
        );
        // The newest node is removed and another one added: the key of the removed one may still be on the disk.
        assert_eq!(numbered(&mut numbers, &["a1", "c3"]), pairs(&[("a1", 1), ("c3", 3)]));
        assert_eq!(numbered(&mut numbers, &["a0", "a1", "c3"]), pairs(&[("a0", 5), ("a1", 1), ("c3", 3)]));
    }
}
