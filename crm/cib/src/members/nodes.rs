//! Status of all nodes, with the histories of their resources.

use crate::{Activity, History, NodeState, NodeStatus};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, btree_map};
use std::ops::{Deref, DerefMut};

/// Status of every configured node, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Nodes(pub BTreeMap<NodeId, NodeStatus>);

impl Deref for Nodes {
    type Target = BTreeMap<NodeId, NodeStatus>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Nodes {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl<'a> IntoIterator for &'a Nodes {
    type Item = (&'a NodeId, &'a NodeStatus);
    type IntoIter = btree_map::Iter<'a, NodeId, NodeStatus>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl Nodes {
    /// Returns the operation history of a resource on a node, if any.
    #[must_use]
    pub fn history(&self, node: &NodeId, resource: &ResourceId) -> Option<&History> {
        self.0.get(node)?.resources.get(resource)
    }

    /// Returns the incarnation of a node, if it is online.
    #[must_use]
    pub fn online_incarnation(&self, node: &NodeId) -> Option<membership::Incarnation> {
        match self.0.get(node)?.state {
            NodeState::Online { incarnation } => Some(incarnation),
            NodeState::Unseen | NodeState::Lost { .. } | NodeState::Offline => None,
        }
    }

    /// Returns the incarnation of a node, if it is online or lost.
    pub fn last_incarnation(&self, node: &NodeId) -> Option<membership::Incarnation> {
        match self.0.get(node)?.state {
            NodeState::Online { incarnation } | NodeState::Lost { incarnation } => Some(incarnation),
            NodeState::Unseen | NodeState::Offline => None,
        }
    }

    /// Returns `true` if a node is known to be off or to run nothing ([`NodeState::Offline`]).
    pub fn is_off(&self, node: &NodeId) -> bool {
        self.0.get(node).is_some_and(|node| node.state == NodeState::Offline)
    }

    /// Returns the resources that ran on these nodes, or may have.
    pub(crate) fn services_on(&self, nodes: &BTreeSet<NodeId>) -> BTreeSet<ResourceId> {
        let known = nodes.iter().filter_map(|node| self.0.get(node)).flat_map(|node| &node.resources);
        let ran = known.filter(|(_, history)| {
            matches!(history.activity(), Activity::Active | Activity::Doubtful) || history.is_starting()
        });
        ran.map(|(id, _)| crate::incident::base_resource(id)).collect()
    }

    /// Returns the time of the last failure of any instance of a resource on a node, milliseconds since 1970.
    pub(crate) fn last_failure_time(&self, resource: &ResourceId, node: &NodeId) -> Option<u64> {
        let failures = self.instances(resource, node).flat_map(|(_, history)| &history.failures);
        failures.map(|failure| failure.last_wall_ms).max()
    }

    pub(crate) fn instances(
        &self,
        resource: &ResourceId,
        node: &NodeId,
    ) -> impl Iterator<Item = (&ResourceId, &History)> {
        let histories = self.0.get(node).into_iter().flat_map(|status| &status.resources);
        let base = resource.base_name().to_owned();
        histories.filter(move |(id, _)| id.base_name() == base)
    }
}
