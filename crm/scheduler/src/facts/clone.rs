//! Additional instances of clones, for histories that belong to none of the configured instances.

use super::Facts;
use super::tree;
use crate::index::ResourceIx;
use crate::situation::ResourceKind;

/// Adds an instance to `clone`, marked as removed, with all members of a cloned group. Returns `clone` itself if the
/// definition of its instances is unknown.
pub(super) fn add_instance(facts: &mut Facts<'_>, clone: ResourceIx) -> ResourceIx {
    let Some(ResourceKind::Clone(body)) = facts[clone].written.map(|written| &written.kind) else {
        return clone;
    };
    let last = facts[clone].children.iter().filter_map(|&child| facts[child].instance).max();
    let number = last.map_or(0, |last| last.saturating_add(1));
    let from = facts.resources.len();
    let instance = tree::add_instance_of(facts, clone, body, number);
    for resource in &mut facts.resources[from..] {
        resource.removed = true;
    }
    instance
}
