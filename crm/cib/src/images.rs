//! Container images that a node must pull, so that it can take over at any time.

use crate::{Cib, NodeStatus};
use api::image::{FoundImage, ImageQuery, has_registry, missing_image};
use config::NodeId;
use std::collections::BTreeSet;

impl Cib {
    /// Returns the pulls for a node. It gets the content that members with its architecture have, first of all those
    /// that are online. If their content has no known digest, it may not be from the registry, and nothing is pulled.
    /// One content can have several digests, of which the registry knows only some.
    #[must_use]
    pub fn due_pulls(&self, node: &NodeId) -> BTreeSet<ImageQuery> {
        let Some(NodeStatus { images, .. }) = self.status.nodes.get(node) else { return BTreeSet::new() };
        if images.iter().all(|it| !it.id.is_empty()) || self.cluster().is_vote_only(node) {
            return BTreeSet::new();
        }
        let pulls = |(resource, agent): (&config::ResourceId, &config::AgentRef)| {
            let name = missing_image(agent, images).filter(|it| has_registry(it))?;
            self.config.allowed_nodes(resource.as_str()).contains(node).then_some(())?;
            let (engine, own) = (agent.container()?.engine, images.iter().find(|it| it.name == name)?);
            // A remote node must not choose what others run.
            let members = self.status.nodes.iter().filter(|(other, _)| *other != node && !self.config.is_remote(other));
            let copies = members.flat_map(|(other, status)| status.images.iter().map(move |it| (other, it)));
            let fits = |it: &FoundImage| it.name == name && !it.id.is_empty() && it.architecture == own.architecture;
            let copies = Vec::from_iter(copies.filter(|it| fits(it.1)));
            let best = copies.iter().min_by_key(|(other, it)| {
                let is_idle = self.history(other, resource).is_none_or(|it| !it.may_run());
                (it.digest.is_none(), self.online_incarnation(other).is_none(), is_idle)
            });
            let same =
                copies.iter().filter(|(_, it)| it.digest.is_some() && best.is_some_and(|best| best.1.id == it.id));
            let digests = same.map(|it| it.1.digest.clone()).chain(best.is_none().then_some(None));
            Some(Vec::from_iter(digests.map(|digest| ImageQuery { engine, name: name.to_owned(), pull: true, digest })))
        };
        self.config.resources.iter().filter_map(pulls).flatten().collect()
    }
}
