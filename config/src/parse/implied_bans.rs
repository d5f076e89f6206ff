//! Constraints that follow from remote nodes and guests: some resources never run there.

use crate::agent::AgentRef;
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
        Some(Location::ban_without_probes(id.into(), node.guest_of.as_ref()?.as_str(), &rule))
    })
}

/// Returns a constraint for each resource whose built-in agent needs a member, which bans it from all remote nodes.
pub(super) fn for_built_in(nodes: &BTreeMap<NodeId, Node>, resources: &[Resource]) -> Vec<Location> {
    let needs_member = |part: &&Resource| part.agent().and_then(AgentRef::built_in).is_some_and(|it| it.needs_member);
    let has_remote_node = nodes.values().any(Node::is_remote);
    let tops = resources.iter().filter(|top| has_remote_node && top.with_contents().iter().any(needs_member));
    tops.map(|it| Location::ban_without_probes(format!("{} needs a member", it.id).into(), &it.id, "#kind ne cluster"))
        .collect()
}
