//! Several fence devices, fencing levels, and a device that unfences nodes.

use super::feature::{find_resource, parse_element, random_top, section, set_option, transient_attributes};
use super::{Cluster, NOW, chance, random_item};
use crate::element::{Element, set_value};
use fastrand::Rng;

/// Adds devices and levels if fencing is enabled.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    if !cluster.fencing {
        return;
    }
    let devices = ["power", "disk"];
    let provides = chance(rng, 50);
    for device in devices {
        let unfencing = if provides && device == "disk" {
            "<meta_attributes id=\"disk-meta\"><nvpair id=\"disk-provides\" name=\"provides\" value=\"unfencing\"/></meta_attributes>"
        } else {
            ""
        };
        section(cib, "resources").children.push(parse_element(&format!(
            "<primitive id=\"{device}\" class=\"stonith\" type=\"fence_xvm\">{unfencing}<operations><op id=\"{device}-monitor\" \
             name=\"monitor\" interval=\"60s\"/></operations></primitive>"
        )));
    }
    for (at, node) in cluster.nodes.iter().enumerate().filter(|_| provides) {
        if chance(rng, 75) {
            let since = NOW - random_item(rng, &[100, 5000]);
            if let Some(notes) = transient_attributes(cib, &node.name) {
                set_value(notes, "instance_attributes", "#node-unfenced", &since.to_string());
            }
        }
        if chance(rng, 50) {
            add_levels(rng, at, &node.name, cib);
        }
    }
    if provides && chance(rng, 50) {
        let top = random_top(rng, cluster);
        if let Some(it) = find_resource(cib, &top.id) {
            set_value(it, "meta_attributes", "requires", random_item(rng, &["unfencing", "fencing", "quorum"]));
        }
    }
    for (name, values, percent) in [
        ("stonith-action", ["off", "reboot"], 30),
        ("stonith-timeout", ["60s", "120s"], 30),
        ("priority-fencing-delay", ["15s", "60s"], 15),
    ] {
        if chance(rng, percent) {
            set_option(cib, name, random_item(rng, &values));
        }
    }
}

fn add_levels(rng: &mut Rng, at: usize, node: &str, cib: &mut Element) {
    let order = random_item(rng, &[["power", "disk"], ["shooter", "power"]]);
    for (index, device) in (1..).zip(order) {
        section(cib, "fencing-topology").children.push(parse_element(&format!(
            "<fencing-level id=\"level-{at}-{index}\" target=\"{node}\" index=\"{index}\" devices=\"{device}\"/>"
        )));
    }
}
