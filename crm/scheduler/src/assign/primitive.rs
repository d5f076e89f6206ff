//! Primitives: final scores, and the choice of the node.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::NEVER;
use crate::constraint::Colocation;
use crate::facts::options::NoQuorumPolicy;
use crate::facts::resource::Kind;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use config::OperationName;

impl Draft<'_> {
    /// Chooses the node of a resource and returns it, except for clones. `prefer` is chosen unless another
    /// node is better. If there is no node, `stop_if_fail` stops the resource; otherwise the caller may try again.
    pub(super) fn assign(
        &mut self,
        resource: ResourceIx,
        prefer: Option<NodeIx>,
        stop_if_fail: bool,
    ) -> Option<NodeIx> {
        match self.facts[resource].kind {
            Kind::Primitive => self.assign_primitive(resource, prefer, stop_if_fail),
            Kind::Group => self.assign_group(resource, prefer, stop_if_fail),
            Kind::Clone => {
                self.assign_clone(resource, prefer, stop_if_fail);
                None
            }
        }
    }

    fn assign_primitive(&mut self, resource: ResourceIx, prefer: Option<NodeIx>, stop_if_fail: bool) -> Option<NodeIx> {
        if let Some(parent) = self.facts[resource].parent
            && !self.progress.is_assigning(parent)
        {
            self.assign(parent, prefer, stop_if_fail);
        }
        if self.placed.is_assigned(resource) {
            return self.placed.node(resource);
        }
        if self.progress.set_assigning(resource, true) {
            return None;
        }
        self.apply_colocations(resource);
        self.apply_target_role(resource);
        self.record_scores(resource);
        if !self.facts.options.fencing_possible && self.facts.options.fencing_enabled {
            self.managed[resource.at()] = false;
        }
        let choice = if !self.managed[resource.at()] {
            self.next_role[resource.at()] = match self.role[resource.at()] {
                // A resource that was started but not promoted yet may still be promoted.
                Role::Unpromoted if self.was_started(resource) => Role::Started,
                role => role,
            };
            let current = self.facts.current_node(resource);
            let outlook = |node| self.placed.outlook(node);
            current.map(|node| (node, if outlook(node).online && !outlook(node).shutdown { 0 } else { NEVER }))
        } else if self.facts.options.stop_all_resources {
            self.add_reason(resource, Reason::StopAll);
            None
        } else {
            self.choose_node(resource, prefer)
        };
        self.set_node(resource, choice, stop_if_fail);
        self.progress.set_assigning(resource, false);
        choice.map(|(node, _)| node)
    }

    /// Returns `true` if the last recorded start, stop or demotion of the resource is a successful start.
    fn was_started(&self, resource: ResourceIx) -> bool {
        let operations = self.facts[resource].history.iter().flat_map(|(_, history)| &history.operations);
        let changes = [OperationName::Start, OperationName::Demote, OperationName::Stop];
        let last = operations.filter(|operation| changes.contains(&operation.name)).max_by_key(|it| it.call);
        last.is_some_and(|last| last.name == OperationName::Start && last.exit_code == 0)
    }

    /// Applies the colocations of a resource: mandatory ones first, to satisfy as many as possible, then optional ones.
    fn apply_colocations(&mut self, resource: ResourceIx) {
        let with_primary = self.colocations(resource, ColocationSide::Dependent);
        let with_dependent = self.colocations(resource, ColocationSide::Primary);
        let mut merges = self.progress.merges_for_decision();
        for mandatory in [true, false] {
            let fits = |of: &Colocation| (of.score.is_mandatory() || of.score.is_never()) == mandatory;
            for &at in with_primary.iter() {
                if fits(self.colocation(at)) {
                    self.assign_primary(resource, at);
                }
            }
            // The assignment of primaries may have changed the limit for merges.
            self.progress.allow_merges(merges);
            for &at in with_dependent.iter() {
                let of = self.colocation(at);
                if fits(of) {
                    self.add_dependent_scores(of, resource);
                    self.note_cause(|| ScoreCause::Influence(at));
                }
            }
            merges = self.progress.merges_left();
        }
    }

    /// Assigns the primary, then applies the colocation. An optional anti-colocation, or a colocation of the promoted
    /// role, is ignored if it would leave no node.
    fn assign_primary(&mut self, resource: ResourceIx, at: u32) {
        let of = self.colocation(at);
        let optional = of.dependent_role >= Some(Role::Promoted) || (of.score.value() < 0 && !of.score.is_never());
        self.assign(of.primary, None, true);
        let before = optional.then(|| self.scores.row(resource).to_vec());
        self.colocate(resource, of.primary, of);
        if let Some(before) = before
            && !self.leaves_a_node(resource, &before, self.scores.row(resource))
        {
            self.scores.row_mut(resource).copy_from_slice(&before);
        }
        let node = self.placed.node(of.primary);
        let none_promoted = || {
            let promotable = of.primary_role == Some(Role::Promoted) && self.is_promotable_clone(of.primary);
            promotable && self.role_next(of.primary) != Role::Promoted
        };
        if of.score.is_mandatory() && (node.is_none() || none_promoted()) {
            let (primary, constraint) = (self.facts[of.primary].id.clone(), of.id.clone());
            let reason = match node {
                None => Reason::PrimaryNowhere { primary, constraint },
                Some(_) => Reason::NonePromoted { primary, constraint },
            };
            self.add_reason(resource, reason);
        }
        self.note_cause(|| ScoreCause::Follows(at, node));
    }

    fn apply_target_role(&mut self, resource: ResourceIx) {
        let options = &self.facts.options;
        let (now, next) = (self.role[resource.at()], self.next_role[resource.at()]);
        if next == Role::Stopped {
            self.forbid_all_nodes(resource);
            self.note_cause(|| ScoreCause::TargetRole);
        } else if next > now && !options.quorate && options.no_quorum_policy == NoQuorumPolicy::Freeze {
            self.next_role[resource.at()] = now;
            self.add_reason(resource, Reason::Frozen);
        }
    }

    /// Records the scores used to choose the node.
    fn record_scores(&mut self, resource: ResourceIx) {
        if self.facts[resource].removed {
            return;
        }
        self.choices.push((resource, self.scores.row(resource).to_vec()));
    }

    /// Returns the best node with its score. The preferred node wins if it is as good, then the current node. Forbidden
    /// and unusable nodes are excluded.
    fn choose_node(&mut self, resource: ResourceIx, prefer: Option<NodeIx>) -> Option<(NodeIx, i32)> {
        let freest = self.apply_capacity(resource);
        self.apply_spread(resource);
        // A service that is stopped for the pause before its restart has no stickiness.
        let mut failed = self.facts[resource].history.iter().filter(|(_, it)| it.awaits_restart).map(|(node, _)| *node);
        let current = self.facts.current_node(resource).or_else(|| failed.find(|_| self.facts.is_sticky(resource)));
        let best = self.placed.best_node(self.scores.row(resource), current)?;
        let score = |node| self.scores[(resource, node)];
        let as_good = |&node: &NodeIx| score(node) >= score(best).max(0) && self.placed.is_usable(node);
        let target = self.facts.situation.targets.get(self.facts[resource].id.as_str());
        let must_move = || self.facts.clone_of(resource).is_none() && current.filter(as_good).is_none();
        let target = target.and_then(|it| self.facts.node_named(it)).filter(|_| must_move());
        let preferred = prefer.or(target.filter(as_good)).or(freest).filter(as_good);
        let chosen = preferred.unwrap_or_else(|| self.prefer_current(resource, best, current));
        let usable = self.placed.is_usable(chosen);
        (usable && score(chosen) >= 0).then(|| (chosen, score(chosen)))
    }

    /// Returns the current node if it is as good as the best one, otherwise the best one. Instances of globally unique
    /// clones get the best node, because keeping their current node was tried before.
    fn prefer_current(&self, resource: ResourceIx, best: NodeIx, current: Option<NodeIx>) -> NodeIx {
        let here = &self.facts[resource];
        let unique = here.unique && here.parent.is_some_and(|parent| self.facts[parent].is_clone());
        let score = self.scores[(resource, best)];
        let as_good = |&node: &NodeIx| self.placed.is_usable(node) && self.scores[(resource, node)] == score;
        if unique || score < 0 || score == 0 && !self.facts.is_sticky(resource) || !self.placed.is_usable(best) {
            best
        } else {
            current.filter(as_good).unwrap_or(best)
        }
    }

    /// Assigns all primitives in a resource to a node with this score, or to none.
    pub(crate) fn set_node(&mut self, resource: ResourceIx, choice: Option<(NodeIx, i32)>, stop_if_fail: bool) {
        for part in self.facts.primitives(resource) {
            self.placed.assign(part, choice);
            if choice.is_none() && stop_if_fail {
                self.next_role[part.at()] = Role::Stopped;
            }
        }
    }
}
