//! Colocations during the assignment: which ones concern a resource, and how a placed primary affects its dependent.

use super::draft::Draft;
use super::score::{ABSENT, MANDATORY, NEVER, add, add_to};
use crate::constraint::{Colocation, colocation};
use crate::facts::resource::Kind;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use std::borrow::Cow;

/// Property of the dependent that a colocation affects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ColocationEffect {
    /// Neither node nor role at the moment.
    Nothing,
    /// Node of the dependent.
    Node,
    /// Role of the dependent.
    Role,
}

/// Side of a colocation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ColocationSide {
    Dependent,
    Primary,
}

impl<'d> Draft<'d> {
    /// Returns a colocation by its index.
    pub(super) fn colocation(&self, at: u32) -> &'d Colocation {
        &self.constraints.colocations[at as usize]
    }

    /// Returns the colocations that have `resource` on this side, most important first: its own, and those of its
    /// parents that apply to it. Usually this is a single list, which is borrowed.
    pub(super) fn colocations(&self, resource: ResourceIx, end: ColocationSide) -> Cow<'d, [u32]> {
        if self.facts[resource].is_primitive() && self.facts[resource].parent.is_none() {
            return Cow::Borrowed(self.own_colocations(resource, end));
        }
        let mut list = Cow::default();
        self.collect_colocations(resource, resource, end, &mut list);
        list
    }

    /// Collects the colocations of `here` that apply to `origin`: `here` itself, a part of it, or a member of the same
    /// group.
    fn collect_colocations(
        &self,
        here: ResourceIx,
        origin: ResourceIx,
        end: ColocationSide,
        list: &mut Cow<'d, [u32]>,
    ) {
        match &self.facts[here].kind {
            Kind::Primitive if here == origin => {
                self.collect_own(here, end, list);
                self.collect_parents(here, origin, end, list);
            }
            Kind::Primitive => {
                let written = self.own_colocations(here, end).iter().filter(|&&at| !self.colocation(at).implied);
                written.for_each(|&at| self.insert_colocation(at, end, list));
            }
            Kind::Group => self.collect_group(here, origin, end, list),
            Kind::Clone => {
                self.collect_own(here, end, list);
                self.collect_parents(here, origin, end, list);
            }
        }
    }

    /// Collects the colocations of a group. The first member stands for the group as dependent, because it decides the
    /// node. The last one stands for it as primary, because it is active only when all are. Later members do not follow
    /// an unmanaged one, so they get the mandatory colocations of the group and its clone themselves.
    fn collect_group(&self, group: ResourceIx, origin: ResourceIx, end: ColocationSide, list: &mut Cow<'d, [u32]>) {
        let members = &self.facts[group].children;
        let deciding = match end {
            ColocationSide::Dependent => members.first(),
            ColocationSide::Primary => members.last(),
        };
        if origin == group || Some(&origin) == deciding {
            self.collect_own(group, end, list);
            self.collect_parents(group, origin, end, list);
            if self.facts[group].meta.collocated {
                // A member that claims a node runs there even if later ones cannot.
                let last =
                    members.iter().rposition(|it| end == ColocationSide::Dependent && self.claimants.contains(it));
                let members = last.map_or(&members[..], |last| &members[..=last]);
                for &member in members.iter().filter(|&&member| member != origin) {
                    self.collect_colocations(member, origin, end, list);
                }
            }
            return;
        }
        let mut earlier = members.iter().take_while(|&&member| member != origin);
        if end == ColocationSide::Dependent && earlier.any(|&member| !self.managed[member.at()]) {
            let binds = |at: u32| self.colocation(at).score.is_mandatory() || self.colocation(at).score.is_never();
            let own = [group].into_iter().chain(self.facts[group].parent).flat_map(|it| self.own_colocations(it, end));
            own.filter(|&&at| binds(at)).for_each(|&at| self.insert_colocation(at, end, list));
        }
    }

    fn collect_parents(&self, here: ResourceIx, origin: ResourceIx, end: ColocationSide, list: &mut Cow<'d, [u32]>) {
        if let Some(parent) = self.facts[here].parent {
            self.collect_colocations(parent, origin, end, list);
        }
    }

    fn own_colocations(&self, resource: ResourceIx, end: ColocationSide) -> &'d [u32] {
        match end {
            ColocationSide::Dependent => &self.constraints.colocations_of_dependent[resource.at()],
            ColocationSide::Primary => &self.constraints.colocations_of_primary[resource.at()],
        }
    }

    fn collect_own(&self, resource: ResourceIx, end: ColocationSide, list: &mut Cow<'d, [u32]>) {
        let own = self.own_colocations(resource, end);
        if list.is_empty() {
            *list = Cow::Borrowed(own);
        } else {
            own.iter().for_each(|&at| self.insert_colocation(at, end, list));
        }
    }

    fn insert_colocation(&self, at: u32, end: ColocationSide, list: &mut Cow<'d, [u32]>) {
        colocation::insert_by_importance(self.facts, &self.constraints.colocations, list.to_mut(), at, |c| match end {
            ColocationSide::Dependent => c.primary,
            ColocationSide::Primary => c.dependent,
        });
    }

    /// Returns `true` if the scores of the dependent affect the choice of the primary's node. A disabled resource does
    /// not push others away.
    pub(crate) fn has_influence(&self, of: &Colocation) -> bool {
        if of.score.value() < 0 && self.is_disabled(of.dependent) {
            return false;
        }
        of.influence || self.facts.active_on(of.primary).is_empty()
    }

    /// Returns `true` if all parts of a resource are managed and must stay stopped, whatever their scores are.
    fn is_disabled(&self, resource: ResourceIx) -> bool {
        let is_wanted = |part: ResourceIx| {
            let it = &self.facts[part];
            it.is_primitive() && (!it.managed || it.next_role.as_ref().is_none_or(|(role, _)| *role != Role::Stopped))
        };
        !self.facts.any_part(resource, &is_wanted)
    }

    /// Returns `true` if a colocation treats two nodes as the same location.
    pub(crate) fn is_same_place(&self, of: &Colocation, node: NodeIx, other: NodeIx) -> bool {
        match &of.node_attribute {
            None => node == other,
            Some(name) => self.facts[node].attributes.get(name) == self.facts[other].attributes.get(name),
        }
    }

    /// Returns what a colocation affects at this time. `dependent` is the colocation's dependent, or a part of it.
    fn current_effect(&self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) -> ColocationEffect {
        if !self.placed.is_assigned(primary) {
            return ColocationEffect::Nothing;
        }
        let affects = self.potential_effect(dependent, primary, of);
        if affects == ColocationEffect::Node && self.placed.is_assigned(dependent) {
            ColocationEffect::Nothing
        } else {
            affects
        }
    }

    /// Like [`Draft::current_effect`], as if the primary had a node and the dependent had none.
    pub(crate) fn potential_effect(
        &self,
        dependent: ResourceIx,
        primary: ResourceIx,
        of: &Colocation,
    ) -> ColocationEffect {
        let instance = self.resource_with_role(dependent);
        let promotable = self.facts[instance].parent.is_some_and(|parent| self.is_promotable_clone(parent));
        if of.dependent_role >= Some(Role::Unpromoted) && promotable && self.placed.is_assigned(instance) {
            return ColocationEffect::Role;
        }
        let has_role = |wanted: Option<Role>, resource: ResourceIx| {
            wanted.is_none_or(|wanted| wanted == self.next_role[resource.at()])
        };
        if has_role(of.dependent_role, instance) && has_role(of.primary_role, self.resource_with_role(primary)) {
            ColocationEffect::Node
        } else {
            ColocationEffect::Nothing
        }
    }

    /// Returns `true` if a resource is a promotable clone.
    pub(crate) fn is_promotable_clone(&self, resource: ResourceIx) -> bool {
        self.facts[resource].is_clone() && self.facts[resource].is_promotable()
    }

    /// Returns the resource that holds the role: for a cloned member its group.
    pub(crate) fn resource_with_role(&self, resource: ResourceIx) -> ResourceIx {
        let Some(parent) = self.facts[resource].parent else { return resource };
        match &self.facts[parent].kind {
            Kind::Group if self.facts[parent].parent.is_some() => parent,
            _ => resource,
        }
    }

    /// Applies a colocation with a primitive whose node has been decided.
    fn colocate_with_primitive(&mut self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) {
        match self.current_effect(dependent, primary, of) {
            ColocationEffect::Nothing => {}
            ColocationEffect::Role => self.apply_to_priority(dependent, primary, of),
            ColocationEffect::Node => self.apply_to_scores(dependent, primary, of),
        }
    }

    fn apply_to_scores(&mut self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) {
        let score = of.score.value();
        let target = self.placed.node(primary);
        if target.is_none() && score < 0 {
            return;
        }
        let mut row = self.scores.row(dependent).to_vec();
        for (node, total) in self.facts.all_nodes().zip(&mut row).filter(|(_, total)| **total != ABSENT) {
            match target {
                None => add_to(total, -score),
                Some(target) if self.is_same_place(of, node, target) => {
                    if score < MANDATORY {
                        add_to(total, score);
                    }
                }
                Some(_) if score >= MANDATORY => *total = NEVER,
                Some(_) => {}
            }
        }
        if score <= NEVER || score >= MANDATORY || self.leaves_a_node(dependent, self.scores.row(dependent), &row) {
            self.scores.row_mut(dependent).copy_from_slice(&row);
        }
    }

    /// Applies a colocation to the promotion priority of a dependent that already has a node.
    fn apply_to_priority(&mut self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) {
        let required = of.score.is_mandatory() && of.dependent_role == Some(Role::Promoted);
        let instance = self.resource_with_role(dependent);
        let Some(node) = self.placed.node(dependent) else { return };
        // No instance is promoted next to a primary that is banned from its node and stays only because it cannot move.
        let target = self.placed.node(primary);
        let target = target.filter(|&node| !required || !matches!(self.scores[(primary, node)], NEVER..0));
        if !target.is_some_and(|target| self.is_same_place(of, node, target)) {
            if required {
                self.priority[instance.at()] = NEVER;
            }
            return;
        }
        if of.primary_role.is_some_and(|role| role != self.next_role[self.resource_with_role(primary).at()]) {
            return;
        }
        let score = of.score.value();
        let score = if of.dependent_role == Some(Role::Unpromoted) { -score } else { score };
        self.priority[instance.at()] = add(score, self.priority[instance.at()]);
    }

    /// Forbids all nodes that share no location with one of `hosts`, and adds the scores of `hosts` to the others.
    pub(crate) fn allow_only(&mut self, dependent: ResourceIx, of: &Colocation, hosts: &[(NodeIx, i32)]) {
        for node in self.facts.all_nodes() {
            let score = self.scores[(dependent, node)];
            if score != ABSENT {
                let host = hosts.iter().find(|(host, _)| self.is_same_place(of, node, *host));
                self.scores[(dependent, node)] = host.map_or(NEVER, |&(_, of_host)| add(score, of_host));
            }
        }
    }

    /// Applies a colocation with a primary of any kind to the scores or the promotion priority of `dependent`.
    pub(crate) fn colocate(&mut self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) {
        match &self.facts[primary].kind {
            Kind::Primitive => self.colocate_with_primitive(dependent, primary, of),
            Kind::Group => self.colocate_with_group(dependent, primary, of),
            Kind::Clone => self.colocate_with_clone(dependent, primary, of),
        }
    }

    /// Like [`Draft::colocate`], for a dependent of any kind. In a colocated group, the first member decides.
    pub(crate) fn colocate_dependent(&mut self, dependent: ResourceIx, primary: ResourceIx, of: &Colocation) {
        let here = &self.facts[dependent];
        if !here.is_group() {
            self.colocate(dependent, primary, of);
        } else if here.meta.collocated {
            here.children.iter().take(1).for_each(|&first| self.colocate(first, primary, of));
        } else {
            here.children.iter().for_each(|&member| self.colocate(member, primary, of));
        }
    }
}
