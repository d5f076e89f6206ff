//! Nodes on which a resource runs, and the reaction if there are several.

use crate::facts::Facts;
use crate::facts::meta::{MultipleActive, Requires};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;

/// Reason why resources on a node in maintenance mode are unmanaged.
pub(crate) const NODE_IN_MAINTENANCE: &str = "its node is in maintenance mode";

/// Records that `resource` runs on `node`, and so do its parents.
pub(super) fn record_running(facts: &mut Facts<'_>, resource: ResourceIx, node: NodeIx) {
    if facts[resource].on.contains(&node) {
        return;
    }
    facts.resources[resource.at()].on.push(node);
    if facts[resource].is_primitive() && facts[node].maintenance {
        facts.resources[resource.at()].managed = false;
        facts.resources[resource.at()].definition_mut().meta.unmanaged_reason.get_or_insert(NODE_IN_MAINTENANCE);
    }
    if !facts[resource].managed {
        let mut at = resource;
        while let Some(parent) = facts[at].parent {
            at = parent;
            if !facts[at].on.contains(&node) && facts[node].online {
                facts.resources[at.at()].on.push(node);
            }
        }
        return;
    }
    if facts[resource].is_primitive() && active_too_often(facts, resource) {
        handle_multiple_active(facts, resource);
    }
    if let Some(parent) = facts[resource].parent {
        record_running(facts, parent, node);
    }
}

/// Returns `true` if `resource` is active on too many nodes. A live migration in progress does not count, nor do nodes
/// that are down if the resource may start without fencing.
fn active_too_often(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    let it = &facts[resource];
    if let Some((source, target)) = it.partial_migration
        && it.on.len() == 2
        && it.on.contains(&source)
        && it.on.contains(&target)
    {
        return false;
    }
    counted_nodes(facts, resource).count() > 1
}

/// Returns the nodes on which `resource` is active. Nodes that are down count only if it requires fencing.
pub(crate) fn counted_nodes(facts: &Facts<'_>, resource: ResourceIx) -> impl Iterator<Item = NodeIx> {
    let it = &facts[resource];
    let needs_fencing = it.meta.requires >= Requires::Fencing;
    let counts = move |node: &NodeIx| needs_fencing || (facts[*node].online && !facts[*node].unclean);
    it.on.iter().copied().filter(counts)
}

fn handle_multiple_active(facts: &mut Facts<'_>, resource: ResourceIx) {
    match facts[resource].meta.multiple_active {
        MultipleActive::StopStart | MultipleActive::StopUnexpected => {}
        MultipleActive::StopOnly => {
            for node in facts.all_nodes() {
                facts.resources[resource.at()].bans.push((node, Reason::SeveralActive));
            }
        }
        MultipleActive::Block => {
            block_resource(facts, resource, Reason::SeveralActive);
            // A group that has the policy `block` too is blocked as a whole.
            let parent = facts[resource].parent;
            let whole = parent.filter(|&parent| {
                let parent = &facts[parent];
                parent.is_group() && parent.meta.multiple_active == MultipleActive::Block
            });
            for child in whole.map(|parent| facts[parent].children.clone()).unwrap_or_default() {
                block_resource(facts, child, Reason::SeveralActive);
            }
        }
    }
}

/// Blocks a resource: the cluster no longer acts on it.
pub(super) fn block_resource(facts: &mut Facts<'_>, resource: ResourceIx, because: Reason) {
    let it = &mut facts.resources[resource.at()];
    it.managed = false;
    it.blocked.get_or_insert(because.into());
}
