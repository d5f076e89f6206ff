//! Commit before acting: nothing starts on a node until a quorum has stored a version that follows its return.
//!
//! The status is only in memory, so an isolated member may still hold "this node is off" long after the node has
//! returned. A status wins only together with its version. Once a quorum has stored a newer one, every later quorate
//! view has it, and the old status can never win again. A view that has only lost members contradicts no evidence, so a
//! failover does not wait for any disk.

use crate::{Cib, NodeStatus, Status};
use config::NodeId;

impl Status {
    /// Returns `true` if nothing may start on this node yet.
    #[must_use]
    pub fn is_joining(&self, node: &NodeId) -> bool {
        self.joining.contains(node)
    }
}

impl Cib {
    /// Prepares the remote nodes for a new term. Unlike members, they do not bring their own status. It is complete
    /// only if members with a quorum have kept theirs; otherwise probes must confirm it.
    pub(crate) fn distrust_remote_nodes(&mut self) {
        let remembers = |node: &NodeId| self.online_incarnation(node).is_some() && !self.status.is_joining(node);
        let is_complete = self.votes().roll().settled.tally(remembers, true).has_quorum();
        if !is_complete {
            self.durable.inventory_due.extend(self.durable.redefined.iter().map(|(node, _)| node.clone()));
        }
        for name in self.cluster().online_remote_nodes().cloned().collect::<Vec<_>>() {
            if !is_complete {
                // The records that show a live migration are deleted, too.
                self.recheck_migrations(&name, &self.status.nodes.possibly_migrated(&self.definitions, &name));
                let status = self.status.nodes.get_mut(&name).expect("it is online");
                status.resources = NodeStatus::last_known(status).resources;
            }
            self.status.joining.insert(name);
        }
    }
}
