//! Groups: chooses nodes for the members in order.

use super::draft::Draft;
use crate::constraint::Colocation;
use crate::index::{NodeIx, ResourceIx};

impl Draft<'_> {
    /// Chooses a node for each member in order. Returns the node of a colocated group.
    pub(crate) fn assign_group(
        &mut self,
        group: ResourceIx,
        prefer: Option<NodeIx>,
        stop_if_fail: bool,
    ) -> Option<NodeIx> {
        if self.placed.is_assigned(group) {
            return self.placed.node(group);
        }
        if self.progress.set_assigning(group, true) {
            return None;
        }
        let here = &self.facts[group];
        let mut chosen = None;
        for &member in &here.children {
            let node = self.assign(member, prefer, stop_if_fail);
            chosen = chosen.or(node);
        }
        if let Some(first) = here.children.first() {
            self.next_role[group.at()] = self.next_role[first.at()];
        }
        self.progress.set_assigning(group, false);
        self.placed.mark_assigned(group);
        chosen.filter(|_| here.meta.collocated)
    }

    /// Applies a colocation with a group. A mandatory one depends on the last member, which requires all others; an
    /// optional one depends on the node of the first.
    pub(crate) fn colocate_with_group(&mut self, dependent: ResourceIx, group: ResourceIx, of: &Colocation) {
        if !self.placed.is_assigned(group) {
            return;
        }
        let members = &self.facts[group].children;
        if self.facts[group].meta.collocated {
            let member = if of.score.is_mandatory() { members.last() } else { members.first() };
            if let Some(&member) = member {
                self.colocate(dependent, member, of);
            }
        } else {
            members.iter().for_each(|&member| self.colocate(dependent, member, of));
        }
    }
}
