//! Services on remote nodes that no probe would find. Unlike a member, a remote node is not trusted to report what it
//! runs, and the members lose their status if all of them restart. So they store these services before they start them.

use crate::{Cib, Cluster, History, NodeState, NodeStatus, ViewContext};
use config::{NodeId, ResourceId};
use std::collections::BTreeSet;

impl Cluster<'_> {
    /// Returns `true` if a resource could run unnoticed on this remote node after a restart of all members. Removed
    /// resources count too: a new one may be the same service, and is not always probed there.
    fn may_hide(self, node: &NodeId, resource: &ResourceId) -> bool {
        self.config.is_remote(node)
            && !self.nodes.is_off(node)
            && self.definitions.resources.contains_key(resource.base_name())
            && (!self.config.resources.contains_key(resource.base_name())
                || self.definitions.may_skip_probe(resource, node))
    }

    /// Returns the unprobed services that may run: those that are `stored`, and those that the status shows.
    pub(crate) fn unprobed_services(self, stored: &BTreeSet<(NodeId, ResourceId)>) -> BTreeSet<(NodeId, ResourceId)> {
        let remote = self.nodes.iter().filter(|(node, _)| self.config.is_remote(node));
        let known = remote.flat_map(|(node, it)| it.resources.iter().map(move |(id, history)| (node, id, history)));
        let running = known.filter(|(.., history)| history.may_run()).map(|(node, id, _)| (node, id));
        let all = running.chain(stored.iter().map(|(node, id)| (node, id)));
        all.filter(|(node, id)| self.may_hide(node, id)).map(|(node, id)| (node.clone(), id.clone())).collect()
    }
}

impl NodeStatus {
    /// Requires probes of the `stored` services of this node, if the node was not seen yet.
    pub(crate) fn assume_unprobed(&mut self, node: &NodeId, stored: &BTreeSet<(NodeId, ResourceId)>) {
        for (_, id) in stored.iter().filter(|(on, _)| on == node && self.state == NodeState::Unseen) {
            self.resources.entry(id.clone()).or_insert_with(|| History { runs_since: 1, ..History::default() });
        }
    }
}

impl Cib {
    /// Stores that an unprobed service may run on a node, or that it no longer does. Returns `true` for a new version.
    pub(crate) fn store_unprobed(&mut self, node: &NodeId, id: &ResourceId, runs: bool, context: ViewContext) -> bool {
        let (entry, is_hidden) = ((node.clone(), id.clone()), runs && self.cluster().may_hide(node, id));
        let stored = &mut self.durable.unprobed;
        let is_changed = context.quorate && if is_hidden { stored.insert(entry) } else { stored.remove(&entry) };
        if is_changed {
            self.create_version(context);
        }
        is_changed
    }
}
