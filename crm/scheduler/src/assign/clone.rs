//! Clones: computes the scores of the clone as a whole, then chooses nodes for its instances.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::{MANDATORY, NEVER};
use crate::constraint::Colocation;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;

impl Draft<'_> {
    /// Chooses nodes and roles for the instances of a clone.
    pub(crate) fn assign_clone(&mut self, clone: ResourceIx, prefer: Option<NodeIx>, stop_if_fail: bool) {
        if self.placed.is_assigned(clone) || self.progress.set_assigning(clone, true) {
            return;
        }
        let promotable = self.is_promotable_clone(clone);
        if promotable {
            self.add_promotion_scores(clone);
        }
        for &at in self.colocations(clone, ColocationSide::Dependent).iter() {
            self.assign(self.colocation(at).primary, prefer, stop_if_fail);
        }
        self.progress.allow_merges(self.progress.merges_for_decision());
        for &at in self.colocations(clone, ColocationSide::Primary).iter() {
            self.add_dependent_scores(self.colocation(at), clone);
            self.note_cause(|| ScoreCause::Influence(at));
        }
        let instances = self.sort_instances(self.placed.children(clone).to_vec());
        self.placed.set_order(clone, instances.clone());
        let meta = &self.facts[clone].meta;
        self.assign_instances(clone, &instances, meta.clone_max, meta.clone_node_max);
        if promotable {
            self.choose_promoted(clone);
        }
        self.placed.mark_assigned(clone);
        self.progress.set_assigning(clone, false);
    }

    /// Applies a colocation with a clone: with its promoted instances, the instance on the same node, or all instances.
    pub(crate) fn colocate_with_clone(&mut self, dependent: ResourceIx, clone: ResourceIx, of: &Colocation) {
        if !self.placed.is_assigned(clone) {
            return;
        }
        let has_node = self.placed.is_assigned(dependent);
        if self.is_promotable_clone(clone) && of.primary_role.is_some() {
            if !has_node {
                self.colocate_with_promoted(dependent, clone, of);
            } else if of.dependent_role == Some(Role::Promoted) {
                self.prioritize_beside(dependent, clone, of);
            }
            return;
        }
        // An anti-colocation must avoid all instances. If a running dependent avoided only the one on its best node,
        // it would leave every node that it moves to.
        let repelled_on = self.facts.current_node(dependent).filter(|_| of.score.value() < 0);
        // A counterpart leaves only one node, which may lack the partner that an order requires, or defeat `spread`.
        let own = &self.constraints.colocations_of_dependent[of.dependent.at()];
        let is_spread = self.facts[of.dependent].meta_attributes.spread.is_some();
        let needs_choice =
            || of.score.is_mandatory() && !has_node && (is_spread || own.iter().any(|&at| self.colocation(at).implied));
        if self.interleaves(of) && !of.score.is_never() && repelled_on.is_none() && !needs_choice() {
            self.colocate_with_counterpart(dependent, clone, of);
            return;
        }
        let mut instances = self.placed.children(clone).to_vec();
        if of.score.value() < MANDATORY {
            // An optional anti-colocation does not rule out the last usable node. This should be the current one.
            instances.sort_by_key(|&it| repelled_on.is_some() && self.placed.node(it) == repelled_on);
            instances.into_iter().for_each(|instance| self.colocate(dependent, instance, of));
            return;
        }
        let promotes = has_node && of.dependent_role == Some(Role::Promoted);
        if promotes && !self.has_neighbour(dependent, clone, of) {
            let instance = self.resource_with_role(dependent);
            self.priority[instance.at()] = NEVER;
        }
        let free = instances.into_iter().filter(|&instance| !self.is_blocked(instance));
        let hosts: Vec<(NodeIx, i32)> = free.filter_map(|it| self.placed.node(it)).map(|node| (node, 0)).collect();
        self.allow_only(dependent, of, &hosts);
    }

    /// Applies a colocation with the instance on the node of `dependent`. Without one, a mandatory
    /// colocation leaves `dependent` without a node.
    pub(crate) fn colocate_with_counterpart(&mut self, dependent: ResourceIx, collective: ResourceIx, of: &Colocation) {
        match self.counterpart(dependent, collective, None) {
            Some(instance) => self.colocate_dependent(dependent, instance, of),
            None if of.score.is_mandatory() => self.set_node(dependent, None, true),
            None => {}
        }
    }

    /// Returns `true` if each instance of the dependent needs only the instance of the primary on its own node.
    fn interleaves(&self, of: &Colocation) -> bool {
        let (dependent, primary) = (&self.facts[of.dependent], &self.facts[of.primary]);
        let per_node = dependent.meta.clone_node_max;
        dependent.is_clone() && dependent.meta.interleave && per_node == primary.meta.clone_node_max
    }

    /// Returns the clone instance on the node of `resource`. If `resource` has no node yet, its
    /// possible nodes are searched, best first.
    pub(crate) fn counterpart(
        &self,
        resource: ResourceIx,
        collective: ResourceIx,
        role: Option<Role>,
    ) -> Option<ResourceIx> {
        if let Some(node) = self.placed.node(resource) {
            return self.instance_on(collective, node, role);
        }
        let nodes = self.placed.sorted_nodes(self.scores.row(resource), None);
        nodes.into_iter().find_map(|node| self.instance_on(collective, node, role))
    }

    /// Returns `true` if an instance with the required role is at the location of `dependent`, which has a node.
    pub(crate) fn has_neighbour(&self, dependent: ResourceIx, clone: ResourceIx, of: &Colocation) -> bool {
        let Some(node) = self.placed.node(dependent).filter(|_| of.node_attribute.is_some()) else {
            return self.counterpart(dependent, clone, of.primary_role).is_some();
        };
        let nodes = self.facts.all_nodes().filter(|&other| self.is_same_place(of, node, other));
        nodes.into_iter().any(|other| self.instance_on(clone, other, of.primary_role).is_some())
    }

    fn instance_on(&self, collective: ResourceIx, node: NodeIx, role: Option<Role>) -> Option<ResourceIx> {
        let fits = |instance: ResourceIx| {
            self.placed.node(instance) == Some(node)
                && role.is_none_or(|role| role == self.role_next(instance))
                && !self.is_blocked(instance)
        };
        self.placed.children(collective).iter().copied().find(|&it| fits(it))
    }
}
