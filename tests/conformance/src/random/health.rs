//! Node health, and the health strategy of the cluster.

use super::feature::{find_resource, random_top, set_option, transient_attributes};
use super::{Cluster, chance, random_item};
use crate::element::{Element, set_value};
use fastrand::Rng;

/// Sets a health strategy, and health attributes for some nodes.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    let strategy = random_item(rng, &["migrate-on-red", "only-green", "progressive", "custom", "none"]);
    set_option(cib, "node-health-strategy", strategy);
    for (name, values, percent) in [
        ("node-health-base", ["5", "-10"], 20),
        ("node-health-red", ["-50", "-INFINITY"], 20),
        ("node-health-yellow", ["-3", "-20"], 30),
        ("node-health-green", ["7", "1"], 20),
    ] {
        if chance(rng, percent) && matches!(strategy, "progressive" | "custom") {
            set_option(cib, name, random_item(rng, &values));
        }
    }
    for node in &cluster.nodes {
        for name in ["#health-disk", "#health-smart"] {
            let colour = random_item(rng, &["red", "yellow", "green", "green", "-7", ""]);
            let Some(notes) = transient_attributes(cib, &node.name).filter(|_| !colour.is_empty()) else { continue };
            set_value(notes, "instance_attributes", name, colour);
        }
    }
    if chance(rng, 30) {
        let top = random_top(rng, cluster);
        if let Some(it) = find_resource(cib, &top.id) {
            set_value(it, "meta_attributes", "allow-unhealthy-nodes", "true");
        }
    }
}
