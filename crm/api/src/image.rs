//! Container images of the nodes. Each node pulls its own, so one name can have different contents.

use crate::join_names;
use config::{AgentRef, Engine, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Names of images, with the engines that store them.
pub type ImageNames = BTreeMap<String, Engine>;

/// Images of one host.
pub type FoundImages = BTreeSet<FoundImage>;

/// Maximum number of images in the report of a host.
const MAX_IMAGES: usize = 1000;

/// Maximum number of volumes of one image.
const MAX_VOLUMES: usize = 64;

/// Maximum length of a text in such a report, in bytes.
const MAX_TEXT: usize = 512;

/// Content of an image on a host.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FoundImage {
    /// Name in the cluster file.
    pub name: String,
    /// Short id, as the engine lists it; empty if the engine has no such image.
    pub id: String,
    /// Digest of the content in its registry, if known. Unlike the id, it does not depend on the engine's storage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Processor architecture of the host. One release of an image has another id for each architecture.
    pub architecture: String,
    /// `true` if a container still runs this content, although the name has got another one.
    pub is_replaced: bool,
    /// Directories in which the image expects volumes.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub volumes: BTreeSet<String>,
}

/// Returns the reason why a host that lacks an image cannot run its container.
#[must_use]
pub fn describe_missing_image(image: &str) -> String {
    format!("the image {image} is missing")
}

/// Request to describe an image on one node, or to pull it there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ImageQuery {
    /// Engine that stores the image.
    pub engine: Engine,
    /// Name in the cluster file.
    pub name: String,
    /// `true` to pull the image if it is missing. The pull continues after the reply.
    pub pull: bool,
    /// Content to pull, `sha256:...`; `None` for that which the name has in its registry.
    pub digest: Option<String>,
}

/// Reply to an [`ImageQuery`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ImageState {
    /// The node lacks the image.
    Missing,
    /// The node is pulling it. Repeat the query.
    Pulling,
    /// The node has it.
    Present {
        /// Digest in its registry; `None` if it is not known.
        digest: Option<String>,
        /// Directories in which the image expects volumes.
        volumes: Vec<String>,
    },
}

/// Returns the images that these agents need.
pub fn image_names<'a>(agents: impl IntoIterator<Item = &'a AgentRef>) -> ImageNames {
    agents.into_iter().filter_map(AgentRef::container).map(|it| (it.image.clone(), it.engine)).collect()
}

/// Returns the name of an agent's image, if a host has reported that it lacks it.
pub fn missing_image<'a>(agent: &AgentRef, images: &'a FoundImages) -> Option<&'a str> {
    images.iter().find(|it| it.id.is_empty() && image_names([agent]).contains_key(&it.name)).map(|it| &*it.name)
}

/// Returns the names of the images that are missing in only one of two reports.
#[must_use]
pub fn changed_images(old: &FoundImages, new: &FoundImages) -> Vec<String> {
    old.symmetric_difference(new).filter(|it| it.id.is_empty()).map(|it| it.name.clone()).collect()
}

/// Returns a report without digests, for members that must not store them.
#[must_use]
pub fn without_digests(images: FoundImages) -> FoundImages {
    images.into_iter().map(|it| FoundImage { digest: None, ..it }).collect()
}

/// Returns `false` for an image that no registry has.
#[must_use]
pub fn has_registry(image: &str) -> bool {
    !image.starts_with("localhost/")
}

/// Removes the entries that a report must not contain.
pub fn limit_images(images: &mut FoundImages) {
    let is_plain = |text: &String| text.len() <= MAX_TEXT && text.chars().all(|it| it.is_ascii_graphic());
    let is_valid = |it: &FoundImage| {
        [&it.name, &it.id, &it.architecture].into_iter().chain(&it.digest).all(is_plain)
            && it.volumes.len() <= MAX_VOLUMES
            && it.volumes.iter().all(|it| it.len() <= MAX_TEXT && !it.contains(char::is_control))
    };
    *images = std::mem::take(images).into_iter().filter(is_valid).take(MAX_IMAGES).collect();
}

/// Describes the ids of an agent's image, if they differ on these nodes.
pub fn describe_difference<'a>(
    agent: &AgentRef,
    nodes: impl Iterator<Item = (&'a NodeId, &'a FoundImages)>,
) -> Option<String> {
    let (name, _) = image_names([agent]).pop_first()?;
    let mut places: BTreeMap<&FoundImage, Vec<&NodeId>> = BTreeMap::new();
    for (node, images) in nodes {
        for image in images.iter().filter(|it| it.name == name && !it.id.is_empty()) {
            let is_alike = |it: &&FoundImage| (&it.id, it.is_replaced) == (&image.id, image.is_replaced);
            places.entry(places.keys().copied().find(is_alike).unwrap_or(image)).or_default().push(node);
        }
    }
    let differs = |one: &FoundImage| {
        let is_other = |it: &FoundImage| it.id != one.id && (it.digest.is_none() || it.digest != one.digest);
        places.keys().any(|it| it.architecture == one.architecture && is_other(it))
    };
    let parts = places.iter().filter(|(image, _)| differs(image)).map(|(image, nodes)| {
        format!(
            "{} {}on {}",
            image.id,
            if image.is_replaced { "still runs " } else { "" },
            join_names(nodes.iter().copied())
        )
    });
    let parts: Vec<String> = parts.collect();
    (!parts.is_empty()).then(|| format!("the image {name} has different ids: {}", parts.join("; ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_hosts_with_the_same_architecture_are_compared() {
        let file = "cluster.name = 't'\nnodes.a.addresses = ['a']\nresources.shop.image = 'shop'";
        let (_, agent) = config::parse(file).config.unwrap().resources.pop_first().unwrap();
        let compare = |other: &str| {
            let hosts = [("a", "1", "x86_64"), ("b", "2", other), ("c", "1", "x86_64")].map(|(node, id, kind)| {
                let image = FoundImage {
                    name: "shop".into(),
                    id: id.into(),
                    architecture: kind.into(),
                    ..FoundImage::default()
                };
                (NodeId::new(node).unwrap(), FoundImages::from([image]))
            });
            describe_difference(&agent, BTreeMap::from(hosts).iter())
        };
        assert_eq!(compare("x86_64").unwrap(), "the image shop has different ids: 1 on a, c; 2 on b");
        assert_eq!(compare("aarch64"), None);
    }
}
