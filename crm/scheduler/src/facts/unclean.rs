//! Determines whether a node is online, or unclean and must be fenced.

use super::node::Node;
use super::options::ClusterOptions;
use crate::reason::Reason;
use crate::situation::{NodeStatus, Presence};

/// Reads the state of a node from its report.
pub(crate) fn read_presence(node: &mut Node, status: &NodeStatus, options: &ClusterOptions) {
    (node.unclean, node.shutdown) = (false, status.shutdown);
    let may_fence = options.fencing_enabled && !node.shutdown;
    node.online = if may_fence { status.presence.is_member() } else { status.presence == Presence::Online };
    match status.presence {
        Presence::Unresponsive if !node.shutdown => node.mark_unclean("its resource manager is no longer available"),
        // Without fencing, a lost node counts as stopped.
        _ if !may_fence => {}
        Presence::Unseen => node.mark_unclean("it has not been seen by the cluster"),
        Presence::Lost => node.mark_unclean("it is no longer part of the cluster"),
        Presence::Joining | Presence::Online if status.terminate => {
            node.mark_unclean("its fencing was requested");
        }
        Presence::Joining => (node.pending, node.standby) = (true, true),
        Presence::Offline | Presence::Online | Presence::Unresponsive => {}
    }
}

impl Node {
    /// Marks the node as unclean, with a reason.
    pub(crate) fn mark_unclean(&mut self, because: &str) {
        self.unclean = true;
        self.fence.push(Reason::NodeUnclean { node: self.name.clone(), because: because.to_string() });
    }
}
