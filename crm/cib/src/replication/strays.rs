//! Strays: nodes that may run services although they are not in the cluster file.
//!
//! A removed node and one with an old disk can have quorum together, and neither can know better. The same holds for a
//! node that was added while quorum was forced elsewhere. When a member of their partition meets the cluster, it tells
//! which nodes were busy. The cluster has no fence device for those that it does not know, so nothing starts until an
//! operator confirms that they are off.

use crate::{Cib, Cluster, Generation};
use config::NodeId;
use membership::View;
use std::collections::BTreeSet;

impl Cluster<'_> {
    /// Returns the nodes outside `view` that may run services.
    pub fn busy_nodes_outside(self, view: &View) -> BTreeSet<NodeId> {
        let absent = self.nodes.keys().filter(|node| !view.contains(node) && !self.nodes.is_off(node));
        absent.filter(|node| !self.possibly_running(node).is_empty()).cloned().collect()
    }

    /// Returns the remote nodes of which nothing is known. Unlike members, they keep their services without quorum.
    pub fn unprobed_remote_nodes(self) -> BTreeSet<NodeId> {
        let unprobed = self.nodes.iter().filter(|(_, status)| status.resources.is_empty()).map(|(node, _)| node);
        let is_host = |node: &&NodeId| self.config.is_remote(node) && self.config.guest_of(node).is_none();
        unprobed.filter(is_host).filter(|node| !self.nodes.is_off(node)).cloned().collect()
    }
}

impl Cib {
    /// Records the strays that a member knows, if it comes from a partition that has continued without this CIB.
    pub fn record_strays(&mut self, theirs: Generation, busy: &BTreeSet<NodeId>, unprobed: &BTreeSet<NodeId>) {
        let won = self.durable.generation;
        let has_continued = theirs > won || theirs.term.cluster != 0 && theirs.term.series() != won.term.series();
        if has_continued {
            // A node that was removed since was off then.
            let unprobed = unprobed.iter().filter(|node| self.durable.removals.get(*node) <= Some(&theirs));
            let unknown = busy.iter().chain(unprobed).filter(|node| !self.config.nodes.contains_key(*node));
            self.status.strays.extend(unknown.cloned());
        }
    }
}
