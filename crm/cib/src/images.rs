//! Container images that a node must pull, so that it can take over at any time.

use crate::{Cib, NodeStatus};
use api::image::{ImageQuery, has_registry, missing_image};
use config::NodeId;
use std::collections::BTreeSet;

impl Cib {
    /// Returns the pulls for a node. It gets the content that members have, first of all those
    /// that are online. If their content has no known digest, it may not be from the registry, and nothing is pulled.
    #[must_use]
    pub fn due_pulls(&self, node: &NodeId) -> BTreeSet<ImageQuery> {
        let Some(NodeStatus { images, .. }) = self.status.nodes.get(node) else { return BTreeSet::new() };
        if images.iter().all(|it| !it.id.is_empty()) || self.cluster().is_vote_only(node) {
            return BTreeSet::new();
        }
        let pull = |(resource, agent): (&config::ResourceId, &config::AgentRef)| {
            let name = missing_image(agent, images).filter(|it| has_registry(it))?;
            self.config.allowed_nodes(resource.as_str()).contains(node).then_some(())?;
            // A remote node must not choose what others run.
            let members = self.status.nodes.iter().filter(|(other, _)| *other != node && !self.config.is_remote(other));
            let copies = members.flat_map(|(other, status)| status.images.iter().map(move |it| (other, it)));
            let copies = copies.filter(|(_, it)| it.name == name && !it.id.is_empty());
            let best = copies.min_by_key(|(other, it)| {
                (
                    it.digest.is_none(),
                    self.online_incarnation(other).is_none(),
                    self.history(other, resource).is_none_or(|it| !it.may_run()),
                )
            });
            let digest = best.map_or(Some(None), |(_, it)| it.digest.clone().map(Some))?;
            Some(ImageQuery { engine: agent.container()?.engine, name: name.to_owned(), pull: true, digest })
        };
        self.config.resources.iter().filter_map(pull).collect()
    }
}
