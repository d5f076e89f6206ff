//! Resources that run inside of another one, which is not a guest node (meta attribute `container`).

use super::feature::find_resource;
use super::{Cluster, ResourceKind};
use crate::element::Element;
use crate::mutate::set_value;
use fastrand::Rng;

/// Puts a primitive into one with an earlier name.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    let primitives: Vec<_> = cluster.tops.iter().filter(|top| matches!(top.kind, ResourceKind::Primitive)).collect();
    if primitives.len() < 2 {
        return;
    }
    let inner = rng.usize(1..primitives.len());
    let outer = &primitives[rng.usize(..inner)].id;
    if let Some(resource) = find_resource(cib, &primitives[inner].id) {
        set_value(resource, "meta_attributes", "container", outer);
    }
}
