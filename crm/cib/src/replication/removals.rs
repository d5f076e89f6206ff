//! Removals of nodes. They tell a removed node from one that was added since a disk was written.

use crate::{Cib, Durable, Generation};
use config::{Config, NodeId};

impl Durable {
    /// Adds the removals that were saved with the cluster file, except those of nodes that were added again.
    #[must_use]
    pub fn with_removals(mut self, removals: impl IntoIterator<Item = (NodeId, Generation)>) -> Durable {
        let nodes = config::parse_stored(&self.text).config.map(|it| it.nodes).unwrap_or_default();
        self.removals.extend(removals.into_iter().filter(|(node, _)| !nodes.contains_key(node)));
        self
    }

    /// Returns `true` if this CIB lacks a removal of `node`, and no forced quorum or restore has overruled it.
    pub fn is_unknown_removal(&self, node: &NodeId, removal: Generation) -> bool {
        self.removals.get(node) < Some(&removal) && removal.term.series() >= self.generation.term.series()
    }
}

impl Cib {
    /// Records that the present version removes the hosts that only the cluster file `before` has.
    pub(crate) fn record_removals(&mut self, before: &Config) {
        let hosts = before.nodes.values().filter(|node| before.guest_of(&node.name).is_none());
        let removed = hosts.filter(|node| !self.config.nodes.contains_key(&node.name));
        self.durable.removals.extend(removed.map(|node| (node.name.clone(), self.durable.generation)));
    }

    /// Returns the last removal of each node, if a quorum is known to have stored it. Any other may still be lost.
    pub fn secured_removals(&self) -> impl Iterator<Item = (&NodeId, &Generation)> {
        let secured = || self.durable.stored_by.values().chain(self.status.stored_by.values());
        self.durable.removals.iter().filter(move |(_, removal)| secured().any(|it| it >= *removal))
    }
}
