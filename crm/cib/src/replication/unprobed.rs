//! Services on remote nodes that no probe would find. Unlike a member, a remote node is not trusted to report what it
//! runs, and the members lose their status if all of them restart. So they store these services before they start them.

use crate::{Activity, Cib, Cluster, Definitions, History, NodeState, NodeStatus, Nodes, ViewContext};
use config::{Config, NodeId, OperationName, Renames, ResourceId};
use resource_agents::{ActionReport, Outcome};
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

impl Nodes {
    /// Keeps the probes that remote nodes owe by the `old` file, and that the `new` one may skip. Until such a node has
    /// answered, it may run the resource. This does not hold for `repeated` probes, which had an answer before.
    pub(crate) fn keep_due_probes(
        &mut self,
        old: &Definitions,
        new: &Definitions,
        renames: &Renames,
        configured: &Config,
    ) {
        if !self.keys().any(|node| old.is_remote(node)) {
            return;
        }
        let recorded: BTreeSet<ResourceId> = self.values().flat_map(|it| it.resources.keys()).cloned().collect();
        for resource in old.resources.keys() {
            let name = renames.get(resource).unwrap_or(resource);
            let is_removed = !configured.resources.contains_key(name);
            if !new.resources.contains_key(name) || !is_removed && old.has_same_limits(resource, new, name) {
                continue;
            }
            // Only histories have the names of unique instances.
            let instances: Vec<_> = recorded.iter().filter(|id| id.base_name() == name.as_str()).collect();
            let ends =
                |node: &NodeId| !old.may_skip_probe(resource, node) && (is_removed || new.may_skip_probe(name, node));
            let remote = self.iter_mut().filter(|(node, it)| new.is_remote(node) && it.state != NodeState::Offline);
            for (_, status) in remote.filter(|(node, _)| old.is_remote(node) && ends(node)) {
                for id in instances.iter().copied().chain(instances.is_empty().then_some(name)) {
                    status.require_probe(id);
                }
            }
        }
    }
}

impl NodeStatus {
    /// Requires a probe of a resource, whatever the constraints say, unless its state is known.
    pub(crate) fn require_probe(&mut self, resource: &ResourceId) {
        let history = self.resources.get_or_default(resource);
        if history.activity() == Activity::Unknown {
            history.runs_since = history.runs_since.max(1);
        }
    }

    /// Requires probes of the `stored` services of this node, if the node was not seen yet.
    pub(crate) fn assume_unprobed(&mut self, node: &NodeId, stored: &BTreeSet<(NodeId, ResourceId)>) {
        if self.state == NodeState::Unseen {
            stored.iter().filter(|(on, _)| on == node).for_each(|(_, id)| self.require_probe(id));
        }
    }
}

impl Cib {
    /// Stores that a service may run on a node, if no probe would find it there. Returns `true` for a new version.
    pub(crate) fn store_unprobed(&mut self, node: &NodeId, id: &ResourceId, context: ViewContext) -> bool {
        let is_hidden = context.quorate && self.cluster().may_hide(node, id);
        let is_new = is_hidden && self.durable.unprobed.insert((node.clone(), id.clone()));
        if is_new {
            self.create_version(context);
        }
        is_new
    }
}

/// Deletes the stored entries of a service that has stopped, or has reloaded its definition.
pub(crate) fn store_result(cib: &mut Cib, node: &NodeId, report: &ActionReport, context: ViewContext) {
    let is_stopped = !cib.history(node, &report.resource).is_some_and(History::may_run);
    let is_reloaded = report.name == OperationName::Reload && report.outcome == Outcome::Ok;
    if context.quorate && (is_stopped || is_reloaded) {
        let entry = (node.clone(), report.resource.clone());
        if cib.durable.redefined.remove(&entry) | (is_stopped && cib.durable.unprobed.remove(&entry)) {
            cib.create_version(context);
        }
    }
}
