//! Constraints that follow from guests: their resources never run inside a guest.

use crate::constraint::Location;
use crate::id::NodeId;
use crate::node::Node;
use std::collections::BTreeMap;

/// Name of the option, and of the node attribute, with the resource that runs a guest.
pub(super) const GUEST_OF: &str = "guest-of";

/// Returns a constraint for the resource of each guest, which bans it from all guests.
pub(super) fn bans(nodes: &BTreeMap<NodeId, Node>) -> impl Iterator<Item = Location> {
    nodes.values().filter_map(|node| {
        let (id, rule) = (format!("{GUEST_OF} of {}", node.name), format!("defined {GUEST_OF}"));
        Some(Location::ban_without_probes(id, node.guest_of.as_ref()?.as_str(), &rule))
    })
}
