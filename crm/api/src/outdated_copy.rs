//! Outdated copies of DRBD disks. A primary that lost a peer continues only after the peer's copy was recorded here
//! (`paceline drbd fence-peer`). The peer is not promoted until DRBD has copied the changes.
//!
//! The records are permanent node attributes, so a quorum of nodes stores them.

use crate::Attributes;
use config::NodeId;

/// Prefix of the node attributes for outdated copies. The name of the DRBD resource follows.
pub const OUTDATED_COPY: &str = "drbd-outdated-";

impl Attributes {
    /// Returns all outdated copies, each as the name of the DRBD resource and the node.
    pub fn outdated_copies(&self) -> impl Iterator<Item = (&str, &NodeId)> {
        let nodes = self.nodes.iter();
        let all = nodes.flat_map(|(node, attributes)| attributes.keys().map(move |name| (name, node)));
        all.filter_map(|(name, node)| Some((name.strip_prefix(OUTDATED_COPY)?, node)))
    }
}
