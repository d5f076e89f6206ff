//! Optional features of random clusters, in addition to primitives, groups, clones and simple constraints. Each feature
//! has its own sequence of random numbers, so it does not affect clusters without it, and a new feature does not change
//! the others.

use super::{Cluster, TopResource, chance, random_item};
use super::{
    attribute, digest, health, maintenance, member, migration, parameter, rule, set, stop, template, ticket, topology,
    utilization, variation,
};
use crate::element::Element;
use fastrand::Rng;

/// Function that adds a feature to a cluster.
type AddFeature = fn(&mut Rng, &Cluster, &mut Element);

/// Optional feature, with the percentage of clusters that have it.
struct Feature {
    word: &'static str,
    /// Number of its sequence of random numbers. With another number, seeds give other clusters.
    stream: u64,
    percent: u32,
    add: AddFeature,
}

const FEATURES: [Feature; 15] = [
    Feature { word: "ticket", stream: 1, percent: 6, add: ticket::add },
    Feature { word: "set", stream: 2, percent: 6, add: set::add },
    Feature { word: "template", stream: 3, percent: 5, add: template::add },
    Feature { word: "rule", stream: 4, percent: 6, add: rule::add },
    Feature { word: "health", stream: 5, percent: 5, add: health::add },
    Feature { word: "maintenance", stream: 6, percent: 5, add: maintenance::add },
    Feature { word: "attribute", stream: 7, percent: 5, add: attribute::add },
    Feature { word: "topology", stream: 8, percent: 6, add: topology::add },
    Feature { word: "utilization", stream: 9, percent: 5, add: utilization::add },
    Feature { word: "migration", stream: 10, percent: 4, add: migration::add },
    Feature { word: "stop", stream: 15, percent: 8, add: stop::add },
    Feature { word: "member", stream: 16, percent: 8, add: member::add },
    Feature { word: "parameter", stream: 18, percent: 6, add: parameter::add },
    Feature { word: "variation", stream: 19, percent: 20, add: variation::add },
    Feature { word: "result", stream: 20, percent: 6, add: variation::add_result },
];

/// Returns the names of all features.
#[must_use]
pub fn feature_names() -> Vec<&'static str> {
    FEATURES.iter().map(|it| it.word).collect()
}

/// Adds the features that the seed selects. With `only`, adds just the feature with this name or, if the name begins
/// with `+`, that feature in addition to the selected ones.
pub(super) fn add_features(seed: u64, only: Option<&str>, cluster: &Cluster, text: String) -> String {
    let mut cib = None;
    for feature in &FEATURES {
        let mut rng = Rng::with_seed(seed.wrapping_add(feature.stream.wrapping_mul(0x9e37_79b9_7f4a_7c15)));
        let coin = chance(&mut rng, feature.percent);
        let chosen = only.map_or(coin, |word| match word.strip_prefix('+') {
            Some(word) => coin || word == feature.word,
            None => word == feature.word,
        });
        if chosen {
            let cib = cib.get_or_insert_with(|| Element::read(&text).expect("the generator writes well-formed text"));
            (feature.add)(&mut rng, cluster, cib);
        }
    }
    cib.map_or(text, |mut cib| {
        digest::add_missing_digests(&mut cib);
        cib.write()
    })
}

/// Parses an element that is known to be well-formed.
pub(super) fn parse_element(text: &str) -> Element {
    Element::read(text).expect("the generator writes well-formed text")
}

/// Returns a section of the configuration, such as `resources` or `constraints`.
pub(super) fn section<'c>(cib: &'c mut Element, name: &str) -> &'c mut Element {
    cib.child("configuration").child(name)
}

/// Returns the configured resource with this name.
pub(super) fn find_resource<'c>(cib: &'c mut Element, id: &str) -> Option<&'c mut Element> {
    let resources = section(cib, "resources");
    let path = resources.paths(|it| it.get("id") == id && it.name != "resources").into_iter().next()?;
    Some(resources.at_mut(&path))
}

/// Sets a cluster option.
pub(super) fn set_option(cib: &mut Element, name: &str, value: &str) {
    let set = section(cib, "crm_config").child("cluster_property_set");
    set.children.retain(|it| it.get("name") != name);
    set.children.push(parse_element(&format!("<nvpair id=\"option-{name}\" name=\"{name}\" value=\"{value}\"/>")));
}

/// Returns the transient attributes of a node, or `None` if the node has no status entry.
pub(super) fn transient_attributes<'c>(cib: &'c mut Element, node: &str) -> Option<&'c mut Element> {
    let status = cib.child("status");
    let state = status.children.iter_mut().find(|it| it.get("uname") == node)?;
    let id = state.get("id").to_string();
    let notes = state.child("transient_attributes");
    notes.set("id", &id);
    Some(notes)
}

/// Returns a random top-level resource.
pub(super) fn random_top<'c>(rng: &mut Rng, cluster: &'c Cluster) -> &'c TopResource {
    random_item(rng, &cluster.tops.iter().collect::<Vec<_>>())
}

/// Returns up to `most` random top-level resources, in configuration order.
pub(super) fn random_tops<'c>(rng: &mut Rng, cluster: &'c Cluster, most: usize) -> Vec<&'c TopResource> {
    let mut chosen: Vec<usize> = (0..cluster.tops.len()).collect();
    rng.shuffle(&mut chosen);
    chosen.truncate(most);
    chosen.sort_unstable();
    chosen.into_iter().map(|at| &cluster.tops[at]).collect()
}
