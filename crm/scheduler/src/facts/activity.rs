//! Current activity and failures of resources. Groups and clones include their members and instances.

use super::Facts;
use super::meta::Requires;
use crate::index::{NodeIx, ResourceIx};
use smallvec::SmallVec;

impl Facts<'_> {
    /// Calls `visit` for `resource`, its children (members, instances), and their children.
    pub(crate) fn each_part(&self, resource: ResourceIx, visit: &mut impl FnMut(ResourceIx)) {
        visit(resource);
        self[resource].children.iter().for_each(|&child| self.each_part(child, visit));
    }

    /// Returns `true` if `test` holds for `resource` or for a member, instance or other part of it.
    pub(crate) fn any_part(&self, resource: ResourceIx, test: &impl Fn(ResourceIx) -> bool) -> bool {
        test(resource) || self[resource].children.iter().any(|&child| self.any_part(child, test))
    }

    /// Returns `true` if `resource`, or a member, instance or other part of it, failed.
    pub(crate) fn any_failed(&self, resource: ResourceIx) -> bool {
        self.any_part(resource, &|part| self[part].failed)
    }

    /// Returns the nodes on which `resource`, or a primitive in it, is active, without duplicates.
    pub(crate) fn active_on(&self, resource: ResourceIx) -> SmallVec<[NodeIx; 1]> {
        if self[resource].is_primitive() {
            return self[resource].on.iter().copied().collect();
        }
        let mut nodes = SmallVec::new();
        self.each_primitive(resource, &mut |part| {
            for &node in &self[part].on {
                if !nodes.contains(&node) {
                    nodes.push(node);
                }
            }
        });
        nodes
    }

    /// Returns the node that counts as the current one if a resource is active on several. In order of precedence: the
    /// source of a live migration; for an unmanaged resource that failed somewhere, the first clean online node where
    /// it did not fail; if it does not require fencing, the first clean online node; the first node. For a group or an
    /// anonymous clone, the nodes are sorted by name.
    pub(crate) fn current_node(&self, resource: ResourceIx) -> Option<NodeIx> {
        let here = &self[resource];
        let mut nodes = self.active_on(resource);
        if let Some((source, _)) = here.partial_migration
            && nodes.contains(&source)
        {
            return Some(source);
        }
        if here.is_group() || here.is_clone() && !here.meta.globally_unique {
            nodes.sort_unstable();
        }
        let clean = |node: &&NodeIx| self[**node].online && !self[**node].unclean;
        if !here.managed && !here.failed_on.is_empty() {
            // Nothing says that the resource runs on the target of a failed `migrate_to`.
            nodes.retain(|node| here.failed_on.contains(node) || here.roles_on.iter().any(|(on, _)| on == node));
            if let Some(&well) = nodes.iter().find(|node| clean(node) && !here.failed_on.contains(node)) {
                return Some(well);
            }
        }
        let first_clean = if here.meta.requires < Requires::Fencing { nodes.iter().find(clean) } else { None };
        first_clean.or(nodes.first()).copied()
    }
}
