//! Resources that names in constraints refer to.

use crate::facts::{Facts, NameTarget};
use crate::index::ResourceIx;

/// Returns the resources that `name` refers to. An unknown name refers to none.
#[must_use]
pub(crate) fn resources(facts: &Facts<'_>, name: &str) -> Vec<ResourceIx> {
    match facts.names.get(name) {
        Some(NameTarget::Resource(resource)) => resolve_inner_name(facts, name, *resource).into_iter().collect(),
        Some(NameTarget::Several(several)) => {
            several.iter().filter_map(|&member| constrained_resource(facts, member)).collect()
        }
        None => Vec::new(),
    }
}

/// Returns the resource that a constraint on a tag or template applies to for this member.
fn constrained_resource(facts: &Facts<'_>, member: ResourceIx) -> Option<ResourceIx> {
    let top = facts.top_level(member);
    if facts[top].is_clone() { Some(top) } else { resolve_inner_name(facts, &facts[member].base, member) }
}

/// Returns `true` if `name` is a tag or template.
#[must_use]
pub(crate) fn is_tag_or_template(facts: &Facts<'_>, name: &str) -> bool {
    matches!(facts.names.get(name), Some(NameTarget::Several(_)))
}

/// Resolves a resource name. The name of a resource inside an anonymous clone is not that of any instance: it refers to
/// the clone if a history has this name, otherwise to nothing. A tag or template always refers to the clone.
fn resolve_inner_name(facts: &Facts<'_>, name: &str, resource: ResourceIx) -> Option<ResourceIx> {
    if facts[resource].id == name {
        return Some(resource);
    }
    let top = facts.top_level(resource);
    let recorded = |at: ResourceIx| facts[at].history.iter().any(|(_, history)| history.id == name);
    facts.primitives(top).into_iter().any(recorded).then_some(top)
}
