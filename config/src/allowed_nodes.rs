//! Nodes on which the cluster file may run a resource, without the scheduler: rules and colocations do not count.

use crate::cluster::Config;
use crate::constraint::{Location, LocationPreference, LocationSubject};
use crate::id::NodeId;
use crate::written::{Resource, certainly_applies};
use std::collections::BTreeSet;

impl Config {
    /// Returns `true` if a constraint always bans a resource from a node. `around` is its
    /// [chain](crate::written::Configuration::chain).
    #[must_use]
    pub fn bans(&self, around: &[&Resource], node: &NodeId) -> bool {
        self.written.constraints.locations.iter().any(|it| {
            matches!(&it.preference, LocationPreference::Node(it) if it.node == node.as_str() && it.score.is_never())
                && it.role.is_none()
                && certainly_applies(&it.subject, around)
        })
    }

    /// Returns the nodes that may run a resource. If in doubt, a node is included.
    #[must_use]
    pub fn allowed_nodes(&self, resource: &str) -> BTreeSet<&NodeId> {
        let around = self.written.chain(resource).unwrap_or_default();
        let related = around.first().map(|top| top.with_contents()).unwrap_or_default();
        let may_allow = |location: &Location, node: &NodeId| {
            let is_about_other =
                |name: &str| related.iter().all(|it| it.id != name) && self.written.chain(name).is_some();
            !matches!(&location.preference, LocationPreference::Node(it) if it.node != node.as_str())
                && !matches!(&location.subject, LocationSubject::Resource(name) if is_about_other(name))
        };
        let is_open = |node: &&NodeId| {
            self.properties.symmetric_cluster || self.written.constraints.locations.iter().any(|it| may_allow(it, node))
        };
        let hosts = self.nodes.values().filter(|it| !it.is_vote_only()).map(|it| &it.name);
        hosts.filter(is_open).filter(|node| !self.bans(&around, node)).collect()
    }
}
