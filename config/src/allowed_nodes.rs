//! Nodes on which the cluster file may run a resource, without the scheduler: rules and colocations do not count.

use crate::cluster::Config;
use crate::constraint::{Location, LocationPreference, LocationSubject};
use crate::id::NodeId;
use crate::written::{Resource, certainly_applies};
use std::collections::{BTreeMap, BTreeSet};

impl Config {
    /// Returns `true` if a constraint always bans a resource from a node. `around` is its
    /// [chain](crate::written::Configuration::chain).
    #[must_use]
    pub fn bans(&self, around: &[&Resource], node: &NodeId) -> bool {
        let host = self.nodes.get(node);
        self.written.constraints.locations.iter().any(|it| {
            (matches!(&it.preference, LocationPreference::Node(it) if it.node == node.as_str() && it.score.is_never())
                || host.is_some_and(|host| it.withholds(host)))
                && it.role.is_none()
                && certainly_applies(&it.subject, around)
        })
    }

    /// Returns the site of each node that may run a resource, such as "rack a": the attribute that `spread` of its
    /// clone names, with its value. Empty without that option.
    #[must_use]
    pub fn sites_of(&self, resource: &str) -> BTreeMap<NodeId, String> {
        let clone = self.written.chain(resource).and_then(|around| around.first().copied());
        let Some(name) = clone.and_then(|it| self.written.spread_attributes(it).pop()) else { return BTreeMap::new() };
        let site = |node: &NodeId| {
            let written = self.written.nodes.iter().find(|it| it.name == node.as_str())?;
            let value = written.attributes.iter().flat_map(|set| &set.values).find(|it| it.name == name)?;
            Some((node.clone(), format!("{name} {}", value.value.as_ref()?)))
        };
        self.allowed_nodes(resource).into_iter().filter_map(site).collect()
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
            let mut written = self.written.constraints.locations.iter().filter(|it| it.id != crate::Addition::NotGiven);
            self.properties.symmetric_cluster || written.any(|it| may_allow(it, node))
        };
        let hosts = self.nodes.values().filter(|it| !it.is_vote_only()).map(|it| &it.name);
        hosts.filter(is_open).filter(|node| !self.bans(&around, node)).collect()
    }
}
