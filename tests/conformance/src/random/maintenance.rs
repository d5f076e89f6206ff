//! Unmanaged parts of a cluster: resources, group members, primitives in clones, and nodes.

use super::feature::{find_resource, random_top, transient_attributes};
use super::{Cluster, random_item};
use crate::element::{Element, set_value};
use fastrand::Rng;

/// Makes one or two resources or nodes unmanaged, or changes the standby mode of a node. Cloned groups are only
/// unmanaged as a whole: if a single member stayed on a node that is unsuitable for another one, paceline would start
/// both there.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    for _ in 0..rng.usize(1..=2) {
        let top = random_top(rng, cluster);
        let part = &top.primitives[rng.usize(0..top.primitives.len())];
        let (id, name, value) = match rng.u32(0..100) {
            0..25 => (&top.id, "maintenance", "true"),
            25..45 => (&top.id, "is-managed", "false"),
            45..80 if top.is_cloned_group() => (&top.id, "maintenance", "true"),
            45..60 => (&part.id, "maintenance", "true"),
            60..80 => (&part.id, "is-managed", "false"),
            _ => {
                let node = &cluster.nodes[rng.usize(0..cluster.nodes.len())].name;
                let (name, value) =
                    random_item(rng, &[("maintenance", "true"), ("standby", "true"), ("standby", "off")]);
                if let Some(notes) = transient_attributes(cib, node) {
                    set_value(notes, "instance_attributes", name, value);
                }
                continue;
            }
        };
        if let Some(it) = find_resource(cib, id) {
            set_value(it, "meta_attributes", name, value);
        }
    }
}
