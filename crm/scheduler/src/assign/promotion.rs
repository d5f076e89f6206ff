//! Promotion: chooses the instances of a promotable clone that get the promoted role.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::{ABSENT, MANDATORY, NEVER, add};
use crate::constraint::Colocation;
use crate::facts::meta::Requires;
use crate::facts::options::NoQuorumPolicy;
use crate::facts::resource::Resource;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::word;
use std::cmp::Ordering;

impl Draft<'_> {
    /// Adds promotion scores to the scores that determine the nodes of the instances.
    pub(crate) fn add_promotion_scores(&mut self, clone: ResourceIx) {
        for instance in self.placed.children(clone).to_vec() {
            let parts = self.facts.primitives(instance).into_iter();
            let names: Vec<String> = parts.flat_map(|part| self.promotion_attributes(part)).collect();
            for node in self.facts.all_nodes() {
                let has_one = names.iter().any(|name| self.facts[node].attributes.contains_key(name));
                if self.scores[(instance, node)] == ABSENT || !self.placed.is_usable(node) || !has_one {
                    continue;
                }
                let score = self.promotion_score_on(instance, node).unwrap_or(0);
                self.scores.add(instance, node, score.max(0));
                self.priority[instance.at()] = self.priority[instance.at()].max(score);
            }
        }
        self.note_cause(|| ScoreCause::PromotionScore);
    }

    /// Returns the node attributes that may hold the promotion score of a primitive: one with the name from its
    /// history, one without the instance number.
    fn promotion_attributes(&self, primitive: ResourceIx) -> [String; 2] {
        let here = &self.facts[primitive];
        let recorded = here.recorded_name.unwrap_or(&here.id);
        [recorded, here.base.as_str()].map(|name| format!("master-{name}"))
    }

    /// Returns the promotion score of an instance on a node, for a group the sum over its members; `None` if none is
    /// set. The score of an anonymous clone applies to the instance on that node.
    fn promotion_score_on(&self, instance: ResourceIx, node: NodeIx) -> Option<i32> {
        let here = &self.facts[instance];
        if !here.is_primitive() {
            return here.children.iter().filter_map(|&child| self.promotion_score_on(child, node)).reduce(add);
        }
        if self.scores[(instance, node)] < 0 || !self.promotion_score_applies(instance, node) {
            return None;
        }
        let attributes = &self.facts[node].attributes;
        let text = self.promotion_attributes(instance).into_iter().find_map(|name| attributes.get(&name))?;
        Some(word::parse_score(text).map_or(0, |score| score.value()))
    }

    fn promotion_score_applies(&self, instance: ResourceIx, node: NodeIx) -> bool {
        let here = &self.facts[instance];
        if here.on.contains(&node) || (here.on.is_empty() && here.known_on.is_empty()) {
            return true;
        }
        if here.unique {
            return here.known_on.contains(&node);
        }
        let all = self.facts.primitives(self.facts.clone_of(instance).unwrap_or(instance));
        let same = || all.iter().map(|&other| &self.facts[other]).filter(|other| other.base == here.base);
        !same().any(|other| other.on.contains(&node)) && same().any(|other| other.known_on.contains(&node))
    }

    /// Chooses the promoted instances of a clone.
    pub(crate) fn choose_promoted(&mut self, clone: ResourceIx) {
        self.progress.begin_promoting(clone);
        self.close_ledger(clone);
        for instance in self.placed.children(clone).to_vec() {
            self.set_promotion_priority(clone, instance);
        }
        let instances = self.sort_for_promotion(clone);
        self.placed.set_order(clone, instances.clone());
        *self.placed.instance_counts(clone) = vec![0; self.facts.nodes.len()];
        let mut promoted = instances.iter().filter(|&&instance| self.stays_promoted(instance)).count() as i64;
        for instance in instances {
            let counted = i64::from(self.stays_promoted(instance));
            let (node, score) = (self.placed.node(instance), self.promotion_score[instance.at()]);
            self.promotion_choices.extend(node.map(|node| (instance, node, score)));
            if self.try_promote(clone, instance, promoted - counted) {
                promoted += 1 - counted;
                self.promoted_only.extend(self.needs_promotion(instance).then_some(instance));
            } else {
                self.leave_unpromoted(instance);
            }
        }
    }

    /// Returns `true` if an instance stays promoted regardless of scores: it is unmanaged, or on an unclean node that
    /// is not fenced without quorum, and no promotion waits for that fencing.
    fn stays_promoted(&self, instance: ResourceIx) -> bool {
        let (facts, options) = (self.facts, &self.facts.options);
        let is_unreachable = |it: &Resource<'_>| {
            !options.quorate && it.meta.requires < Requires::Fencing && it.on.iter().any(|&node| facts[node].unclean)
        };
        let stays = |&part: &ResourceIx| {
            self.role[part.at()] == Role::Promoted && (!self.managed[part.at()] || is_unreachable(&facts[part]))
        };
        facts.primitives(instance).iter().any(stays)
    }

    /// Sets the promotion priority of an instance from its promotion score, location constraints and colocations.
    fn set_promotion_priority(&mut self, clone: ResourceIx, instance: ResourceIx) {
        if self.role_now(instance) == Role::Started {
            for part in self.facts.primitives(instance) {
                if self.role[part.at()] == Role::Started {
                    self.role[part.at()] = Role::Unpromoted;
                }
            }
        }
        let Some(node) = self.placed.node(instance) else { return };
        let next = self.role_next(instance);
        match next {
            Role::Started | Role::Unknown => {
                // Without a promotion score, only a constraint can cause a promotion.
                let score = self.promotion_score_on(instance, node);
                let cause = if score.is_some() { ScoreCause::PromotionScore } else { ScoreCause::NotOffered };
                self.priority[instance.at()] = score.unwrap_or(-1);
                self.note_promotion(instance, node, (0, score.unwrap_or(-1)), cause);
            }
            Role::Unpromoted | Role::Stopped => {
                self.priority[instance.at()] = NEVER;
                let parts = self.facts.primitives(instance);
                let failure = parts
                    .iter()
                    .find_map(|&it| self.facts[it].blocked.as_deref().or(self.facts[it].recover.as_deref()));
                let cause = match failure {
                    Some(reason) => ScoreCause::Ban(reason.clone()),
                    None if !self.is_managed(instance) => ScoreCause::Unmanaged,
                    None => ScoreCause::TargetRole,
                };
                self.note_promotion(instance, node, (0, NEVER), cause);
            }
            Role::Promoted => {}
        }
        let about = [Some(instance), Some(clone), self.facts[clone].parent];
        for at in self.promoted_locations.clone() {
            let location = &self.constraints.locations[at];
            if about.contains(&Some(location.resource)) {
                for &(_, score) in location.nodes.iter().filter(|(at, _)| *at == node) {
                    let before = self.priority[instance.at()];
                    let after = add(before, score.value());
                    self.priority[instance.at()] = after;
                    self.note_promotion(instance, node, (before, after), ScoreCause::Location(at));
                }
            }
        }
        for &at in self.colocations(instance, ColocationSide::Dependent).iter() {
            let of = self.colocation(at);
            let before = self.priority[instance.at()];
            self.colocate_dependent(instance, of.primary, of);
            let after = self.priority[instance.at()];
            if after != before {
                let with = self.placed.node(of.primary);
                self.note_promotion(instance, node, (before, after), ScoreCause::Follows(at, with));
            }
        }
        self.promotion_score[instance.at()] =
            if next == Role::Promoted { MANDATORY } else { self.priority[instance.at()] };
    }

    /// Adds the scores of resources that depend on the promoted role, and sorts the instances.
    fn sort_for_promotion(&mut self, clone: ResourceIx) -> Vec<ResourceIx> {
        let instances = self.placed.children(clone).to_vec();
        self.progress.set_merging(clone, true);
        for &instance in &instances {
            let score = self.promotion_score[instance.at()];
            if let Some(node) = self.placed.node(instance).filter(|_| score >= 0) {
                self.scores.add(clone, node, score);
            }
        }
        self.progress.allow_merges(self.progress.merges_for_decision());
        for &at in self.colocations(clone, ColocationSide::Primary).iter() {
            let of = self.colocation(at);
            if of.primary_role == Some(Role::Promoted) {
                self.add_dependent_scores(of, clone);
            }
        }
        self.apply_tickets_to_promotion(clone);
        for &instance in &instances {
            let node = self.placed.node(instance).filter(|_| self.promotion_score[instance.at()] >= 0);
            if !self.is_managed(instance) && self.role_next(instance) == Role::Promoted {
                self.promotion_score[instance.at()] = MANDATORY;
            } else if let Some(node) = node {
                self.promotion_score[instance.at()] = self.scores[(clone, node)].max(NEVER);
            }
        }
        let mut sorted: Vec<ResourceIx> = Vec::new();
        for instance in instances {
            let place = sorted.partition_point(|&other| self.compare_for_promotion(other, instance).is_le());
            sorted.insert(place, instance);
        }
        self.progress.set_merging(clone, false);
        sorted
    }

    fn compare_for_promotion(&mut self, one: ResourceIx, other: ResourceIx) -> Ordering {
        let by_score = self.promotion_score[other.at()].cmp(&self.promotion_score[one.at()]);
        let first = by_score.then_with(|| self.role_now(other).cmp(&self.role_now(one)));
        first.then_with(|| self.compare_instances(one, other))
    }

    /// Promotes an instance if possible, and returns `true` if it did. `promoted` counts the other promoted instances.
    fn try_promote(&mut self, clone: ResourceIx, instance: ResourceIx, promoted: i64) -> bool {
        let meta = &self.facts[clone].meta;
        let enough = promoted >= meta.promoted_max && self.managed[clone.at()];
        let node = if self.promotion_score[instance.at()] < 0 || enough {
            None
        } else {
            self.promotion_node(clone, instance, meta.promoted_node_max)
        };
        let Some(node) = node else {
            self.note_unpromoted(instance, ScoreCause::EnoughPromoted);
            return false;
        };
        let options = &self.facts.options;
        let frozen = !options.quorate && options.no_quorum_policy == NoQuorumPolicy::Freeze;
        if frozen && self.role_now(instance) < Role::Promoted {
            self.add_reason(instance, Reason::Frozen);
            self.note_unpromoted(instance, ScoreCause::Ban(Reason::Frozen));
            return false;
        }
        self.placed.instance_counts(clone)[node.at()] += 1;
        self.facts.each_part(instance, &mut |part| {
            if self.next_role[part.at()] == Role::Unknown {
                self.next_role[part.at()] = Role::Promoted;
            }
        });
        true
    }

    /// Records why an instance with a sufficient promotion score is not promoted.
    fn note_unpromoted(&mut self, instance: ResourceIx, cause: ScoreCause) {
        let score = self.promotion_score[instance.at()];
        if let Some(node) = self.placed.node(instance).filter(|_| score >= 0) {
            self.note_promotion(instance, node, (score, score), cause);
        }
    }

    /// Returns the node of an instance if the instance and all its parts can be promoted there.
    fn promotion_node(&self, clone: ResourceIx, instance: ResourceIx, per_node: i64) -> Option<NodeIx> {
        for &child in &self.facts[instance].children {
            self.promotion_node(clone, child, per_node)?;
        }
        let node = self.placed.node(instance)?;
        let possible = if self.is_managed(instance) {
            let free = i64::from(self.placed.instances_on(clone, node)) < per_node;
            self.priority[instance.at()] >= 0 && self.placed.is_usable(node) && free
        } else {
            // The managed members of a group still follow its constraints.
            let is_managed = |&member: &ResourceIx| self.is_managed(member);
            let is_forbidden = self.priority[instance.at()] < 0 && self.facts[instance].children.iter().any(is_managed);
            self.role_now(instance) == Role::Promoted && !is_forbidden
        };
        (possible && self.scores[(clone, node)] != ABSENT).then_some(node)
    }

    /// Returns `true` if a mandatory colocation of the unpromoted role forbids `node`.
    fn forbids_unpromoted(&self, of: &Colocation, node: NodeIx) -> bool {
        let is_here = |part: ResourceIx| {
            self.placed.node(part).is_some_and(|other| self.is_same_place(of, node, other))
                && of.primary_role.is_none_or(|role| role == self.next_role[part.at()])
        };
        of.dependent_role == Some(Role::Unpromoted)
            && if self.facts.any_part(of.primary, &is_here) { of.score.is_never() } else { of.score.is_mandatory() }
    }

    /// Returns `true` if an instance may run on its node only in the promoted role.
    fn needs_promotion(&self, instance: ResourceIx) -> bool {
        let Some(node) = self.placed.node(instance).filter(|_| self.is_managed(instance)) else { return false };
        let colocations = self.colocations(instance, ColocationSide::Dependent);
        colocations.iter().any(|&at| self.forbids_unpromoted(self.colocation(at), node))
    }

    fn leave_unpromoted(&mut self, instance: ResourceIx) {
        // The node was chosen before the role was known.
        if self.needs_promotion(instance) {
            self.set_node(instance, None, true);
        }
        self.facts.each_part(instance, &mut |part| {
            let has_node = self.placed.node(part).is_some();
            self.next_role[part.at()] = if has_node { Role::Unpromoted } else { Role::Stopped };
        });
    }

    /// Applies a colocation with the instances in the required role to a dependent without a node.
    pub(crate) fn colocate_with_promoted(&mut self, dependent: ResourceIx, clone: ResourceIx, of: &Colocation) {
        let mut hosts = Vec::new();
        for &instance in self.placed.children(clone) {
            let Some((host, score)) = self.placed.node_and_score(instance) else { continue };
            if Some(self.role_next(instance)) != of.primary_role {
                continue;
            }
            // A resource that becomes unmanaged holds its instance, but must not attract the dependents of others.
            let is_held = score >= MANDATORY && self.kept.iter().any(|(_, node, _)| *node == host);
            let runs_elsewhere = self.facts.current_node(dependent).is_some_and(|node| node != host);
            hosts.insert(0, (host, if is_held && runs_elsewhere { 0 } else { score }));
            if of.score.is_mandatory() {
                continue;
            }
            for node in self.facts.all_nodes() {
                if self.scores[(dependent, node)] != ABSENT && self.is_same_place(of, node, host) {
                    self.scores.add(dependent, node, of.score.value());
                }
            }
        }
        let both_promoted = of.dependent_role == Some(Role::Promoted) && of.primary_role == Some(Role::Promoted);
        if of.score.is_mandatory() && !both_promoted {
            self.allow_only(dependent, of, &hosts);
        }
    }

    /// Applies a colocation with the instances at the same location to the promotion of a dependent that has a node.
    pub(crate) fn prioritize_beside(&mut self, dependent: ResourceIx, clone: ResourceIx, of: &Colocation) {
        let beside = self.has_neighbour(dependent, clone, of);
        let instance = self.resource_with_role(dependent);
        let priority = &mut self.priority[instance.at()];
        if beside {
            *priority = add(*priority, of.score.value());
        } else if of.score.is_mandatory() {
            *priority = NEVER;
        }
    }
}
