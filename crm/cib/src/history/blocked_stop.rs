//! Managed resources that cannot be stopped because an unmanaged one would have to stop first: group members that come
//! before an unmanaged member. When their node leaves, they keep running, as the unmanaged one does.
//!
//! This applies only to groups. As in Pacemaker, an order constraint does not prevent the stop of a managed resource
//! that an unmanaged one depends on.

use crate::{Activity, Cluster, NodeState};
use config::written::ResourceKind;
use config::{NodeId, ResourceId};
use std::collections::BTreeSet;

impl Cluster<'_> {
    /// Returns the resource that keeps an instance from being stopped on `node`, if any: the next unmanaged member of
    /// its ordered group, if all members up to that one may run there. `unmanaged` lists the resources that rules make
    /// unmanaged.
    #[must_use]
    pub(crate) fn held_by(
        self,
        node: &NodeId,
        instance: &ResourceId,
        unmanaged: &BTreeSet<ResourceId>,
    ) -> Option<ResourceId> {
        let resources = &self.nodes.get(node)?.resources;
        let around = self.definitions.enclosing_chain(instance.base_name());
        let group = around.iter().position(|part| matches!(part.kind, ResourceKind::Group(_)))?;
        let ResourceKind::Group(members) = &around[group].kind else { return None };
        // An unordered group holds back nothing, because its members stop in any order.
        if self.definitions.possible_values(&around[..=group], |meta| meta.ordered).contains(&Some(false)) {
            return None;
        }
        let number = |id: &ResourceId| id.as_str()[id.base_name().len()..].to_owned();
        let after = members.iter().skip_while(|member| member.id != instance.base_name()).skip(1);
        for member in after {
            let next = ResourceId::new(&member.id).ok()?;
            let there = resources.instances(next.as_str()).find(|(id, _)| number(id) == number(instance));
            if there.is_none_or(|(_, history)| history.activity() == Activity::Inactive) {
                return None;
            }
            if !self.is_managed_except(node, &next, unmanaged) {
                return Some(next);
            }
        }
        None
    }

    /// Returns the active resources of a node that is leaving or has left, each with the reason why it keeps running.
    pub fn resources_left_running(self, node: &NodeId, unmanaged: &BTreeSet<ResourceId>) -> Vec<String> {
        let resources = self.nodes.get(node).map(|node| &node.resources);
        let active = resources.into_iter().flatten().filter(|(_, history)| history.activity() == Activity::Active);
        let words = |id: &ResourceId| match self.held_by(node, id, unmanaged) {
            Some(holder) if self.is_managed_except(node, id, unmanaged) => {
                format!("{id} ({holder} would have to stop first)")
            }
            _ => format!("{id} (unmanaged)"),
        };
        active.map(|(id, _)| words(id)).collect()
    }

    /// Returns `true` if a node left cleanly but may still run managed resources, all of them held back by unmanaged
    /// ones. They stay there without fencing until the node returns or an operator confirms that it is off.
    pub fn is_exempt_from_fencing(self, node: &NodeId, unmanaged: &BTreeSet<ResourceId>) -> bool {
        let Some(status) = self.nodes.get(node) else { return false };
        if !(status.leaving && matches!(status.state, NodeState::Lost { .. })) {
            return false;
        }
        let left = status.resources.iter().filter(|(_, history)| history.activity() != Activity::Inactive);
        let managed = left.map(|(id, _)| id).filter(|id| self.is_managed_except(node, id, unmanaged));
        let managed: Vec<&ResourceId> = managed.collect();
        !managed.is_empty() && managed.into_iter().all(|id| self.held_by(node, id, unmanaged).is_some())
    }
}
