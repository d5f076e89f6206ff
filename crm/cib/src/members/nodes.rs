//! Status of all nodes, with the histories of their resources.

use crate::{Activity, History, NodeState, NodeStatus};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, btree_map};
use std::ops::{Deref, DerefMut};

/// Node, and the name and history of a primitive or one of its instances there.
pub type InstanceHistory<'n> = (&'n NodeId, &'n ResourceId, &'n History);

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
        self.0.get(node)?.online_incarnation()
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

    /// Returns the histories of a resource, or of its instances, on a node.
    pub fn instances(&self, resource: &ResourceId, node: &NodeId) -> impl Iterator<Item = (&ResourceId, &History)> {
        self.0.get(node).into_iter().flat_map(|status| status.resources.instances(resource.base_name()))
    }

    /// Returns the histories of a resource and its instances on all nodes. `base` has no instance number.
    pub fn histories_of(&self, base: &str) -> impl Iterator<Item = InstanceHistory<'_>> {
        self.0.iter().flat_map(move |(node, it)| it.resources.instances(base).map(move |(id, it)| (node, id, it)))
    }

    /// Returns [`Nodes::histories_of`] for all resources.
    #[must_use]
    pub fn histories_by_resource(&self) -> BTreeMap<&str, Vec<InstanceHistory<'_>>> {
        let all = self
            .0
            .iter()
            .flat_map(|(node, it)| it.resources.iter().map(move |(id, it)| (id.base_name(), (node, id, it))));
        let mut all = Vec::from_iter(all);
        all.sort_by_key(|(name, _)| *name);
        all.chunk_by(|one, other| one.0 == other.0).map(|own| (own[0].0, own.iter().map(|it| it.1).collect())).collect()
    }

    /// Returns the resources and instances whose history differs on any node.
    pub fn differences<'n>(&'n self, other: &'n Nodes) -> impl Iterator<Item = &'n ResourceId> {
        let both = self.0.iter().filter_map(|(node, it)| Some(it.resources.differences(&other.get(node)?.resources)));
        let only = |one: &'n Nodes, other: &'n Nodes| one.0.iter().filter(|(node, _)| !other.contains_key(*node));
        both.flatten().chain(only(self, other).chain(only(other, self)).flat_map(|(_, it)| it.resources.keys()))
    }

    /// Returns `true` if any node has a history of a resource or its instances.
    pub(crate) fn knows(&self, base: &ResourceId) -> bool {
        self.histories_of(base.as_str()).next().is_some()
    }

    /// Returns the nodes that are online.
    pub fn online(&self) -> impl Iterator<Item = (&NodeId, &NodeStatus)> + Clone {
        self.0.iter().filter(|(_, it)| matches!(it.state, NodeState::Online { .. }))
    }
}
