//! Constraints that follow from remote nodes and guests: some resources never run there.

use crate::agent::{AgentRef, OWN_PROVIDER};
use crate::constraint::Location;
use crate::id::NodeId;
use crate::node::Node;
use crate::written::Resource;
use std::collections::BTreeMap;

/// Name of the option, and of the node attribute, with the resource that runs a guest.
pub(super) const GUEST_OF: &str = "guest-of";

/// Returns a constraint for the resource of each guest, which bans it from all guests.
pub(super) fn for_guests(nodes: &BTreeMap<NodeId, Node>) -> impl Iterator<Item = Location> {
    nodes.values().filter_map(|node| {
        let (id, rule) = (format!("{GUEST_OF} of {}", node.name), format!("defined {GUEST_OF}"));
        Some(Location::ban_without_probes(id, node.guest_of.as_ref()?.as_str(), &rule))
    })
}

/// Returns a constraint for each PostgreSQL clone, which bans it from all remote nodes. Its agent needs a member.
pub(super) fn for_databases(nodes: &BTreeMap<NodeId, Node>, resources: &[Resource]) -> Vec<Location> {
    let agent = AgentRef::new("ocf", Some(OWN_PROVIDER), "postgresql");
    let is_database = |top: &&Resource| top.with_contents().iter().any(|it| it.agent() == Some(&agent));
    let databases = resources.iter().filter(is_database).filter(|_| nodes.values().any(Node::is_remote));
    databases
        .map(|it| Location::ban_without_probes(format!("{} needs a member", it.id), &it.id, "#kind ne cluster"))
        .collect()
}
