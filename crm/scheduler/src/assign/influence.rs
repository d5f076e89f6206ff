//! Influence of colocated resources: their scores are merged into those of the resource whose node is chosen.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::score::{ABSENT, MANDATORY, NEVER, TURNED_NEGATIVE, add, scale};
use crate::constraint::Colocation;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use std::borrow::Cow;

/// Parameters for merging the scores of colocated resources.
#[derive(Clone, Copy)]
pub(super) struct ScoreMerge {
    /// Resource whose node is chosen.
    pub target: ResourceIx,
    /// `Primary` to merge the scores of dependents, and then of their dependents; `Dependent` for those of primaries.
    pub end: ColocationSide,
    /// Product of the colocation scores along the chain, as fractions of infinity; starts at 1.
    pub factor: f32,
    /// Set if scores must not become negative: a positive score becomes 1 instead.
    pub nonnegative: bool,
    /// Set if scores are not merged when they would leave no usable node.
    pub keep_usable: bool,
}

impl Draft<'_> {
    /// Merges the scores of a dependent into those of `target`, the primary or one of its parts, if the colocation has
    /// influence. A node that is forbidden to the dependent of a clone stays available for the clone's instances.
    pub(crate) fn add_dependent_scores(&mut self, of: &Colocation, target: ResourceIx) {
        if !self.has_influence(of) {
            return;
        }
        let nonnegative = self.facts[target].is_clone();
        let merge = ScoreMerge { target, end: ColocationSide::Primary, factor: 1.0, nonnegative, keep_usable: true };
        let mut row = self.scores.spare_row();
        row.copy_from_slice(self.scores.row(target));
        self.progress.set_merging(target, true);
        self.merge_scores(&mut row, of.dependent, Some(of), merge);
        self.progress.set_merging(target, false);
        self.scores.row_mut(target).copy_from_slice(&row);
        self.scores.return_row(row);
    }

    /// Adds the scores of `source` to `row`, then those of the resources colocated with `source`, each multiplied by
    /// the colocation scores along the chain. Without a colocation, the scores of `source` itself are not added.
    pub(crate) fn merge_scores(
        &mut self,
        row: &mut [i32],
        source: ResourceIx,
        of: Option<&Colocation>,
        merge: ScoreMerge,
    ) {
        if !self.progress.begin_merge(source) {
            return;
        }
        if self.facts[source].is_group() {
            if let Some(&first) = self.facts[source].children.first() {
                self.merge_scores(row, first, of, merge);
            }
        } else {
            let mut merged = self.scores.spare_row();
            merged.copy_from_slice(row);
            if self.merge_into(&mut merged, source, of, merge) {
                row.copy_from_slice(&merged);
            }
            self.scores.return_row(merged);
        }
        self.progress.end_merge(source);
    }

    /// Merges the scores of `source` and its colocated resources into `row`. Returns `true` if the result is usable.
    fn merge_into(
        &mut self,
        row: &mut [i32],
        source: ResourceIx,
        of: Option<&Colocation>,
        mut merge: ScoreMerge,
    ) -> bool {
        if let Some(of) = of {
            merge.factor = merge.factor * of.score.value() as f32 / MANDATORY as f32;
            self.add_scores_of(source, row, of, merge);
        }
        if row.iter().all(|&score| score == ABSENT) {
            return false;
        }
        if self.placed.has_usable_node(row) {
            let more = self.progress.merges_left() > 0;
            let next = if more { self.colocations(source, merge.end) } else { Cow::default() };
            for &at in next.iter() {
                let next = self.colocation(at);
                let other = match merge.end {
                    ColocationSide::Dependent => next.primary,
                    ColocationSide::Primary if self.has_influence(next) => next.dependent,
                    ColocationSide::Primary => continue,
                };
                if !self.progress.count_merge() {
                    break;
                }
                self.merge_scores(row, other, Some(next), merge);
            }
            if more && merge.end == ColocationSide::Primary {
                self.merge_primaries(row, source, merge);
            }
        } else if merge.keep_usable {
            return false;
        }
        if merge.nonnegative {
            row.iter_mut().filter(|score| **score == TURNED_NEGATIVE).for_each(|score| *score = 1);
        }
        true
    }

    /// Makes the target follow the resources that `source` must run with, because `source` cannot follow two of them to
    /// different nodes. Earlier members of its group count in full, as for a colocation of the whole group. Of other
    /// resources, only forbidden and mandatory nodes count. Clones follow none, because they run on several nodes.
    fn merge_primaries(&mut self, row: &mut [i32], source: ResourceIx, merge: ScoreMerge) {
        let target = &self.facts[merge.target];
        if target.is_clone() || self.facts.clone_of(merge.target).is_some() {
            return;
        }
        let mut before = None;
        for &at in self.colocations(source, ColocationSide::Dependent).iter() {
            let of = self.colocation(at);
            let is_plain = of.score.is_mandatory() && of.dependent_role.is_none() && of.primary_role.is_none();
            if !is_plain || self.progress.is_merging(of.primary) {
                continue;
            }
            let assigned = self.placed.is_assigned(of.primary);
            // If the target only prefers to run with `source`, it follows the group of `source`, but nothing else.
            if merge.factor < 1.0 && (assigned || !of.implied) {
                continue;
            }
            before.get_or_insert_with(|| row.to_vec());
            if assigned {
                self.require_node_of(row, of);
            } else if !self.progress.count_merge() {
                break;
            } else if of.implied {
                self.merge_scores(row, of.primary, Some(of), merge);
            } else {
                let mut of_primary = self.scores.spare_row();
                of_primary.fill(0);
                self.merge_scores(&mut of_primary, of.primary, Some(of), merge);
                let binding = |score: i32| score >= MANDATORY || score == NEVER;
                let nodes = row.iter_mut().zip(&of_primary).filter(|(total, _)| counts(**total));
                nodes.filter(|(_, score)| binding(**score)).for_each(|(total, &score)| *total = add(score, *total));
                self.scores.return_row(of_primary);
            }
        }
        // If `source` cannot run anywhere, the target need not stop with it.
        if let Some(before) = before.filter(|_| !self.placed.has_usable_node(row)) {
            row.copy_from_slice(&before);
        }
    }

    /// Forbids all nodes except that of an assigned primary, if it is a primitive or group.
    fn require_node_of(&self, row: &mut [i32], of: &Colocation) {
        let single = !self.facts[of.primary].is_clone();
        let Some(node) = self.placed.node(of.primary).filter(|_| single) else { return };
        for (other, total) in self.facts.all_nodes().zip(row).filter(|(_, total)| counts(**total)) {
            if !self.is_same_place(of, other, node) {
                *total = NEVER;
            }
        }
    }

    /// Adds the scaled scores of `source`. Each node gets the best score of all nodes that share its location.
    fn add_scores_of(&self, source: ResourceIx, row: &mut [i32], of: &Colocation, merge: ScoreMerge) {
        let scores = &self.shared_scores(source, of, merge)[..];
        let stickiness = self.facts[merge.target].meta.stickiness.map_or(0, |score| score.value());
        let has_one_node =
            || scores.iter().filter(|&&score| score >= 0).count() == 1 && self.placed.has_usable_node(scores);
        let must_yield = merge.factor < 0.0 && has_one_node() && scale(NEVER, merge.factor) > stickiness;
        let add_one = |total: &mut i32, score: i32| {
            // A node forbidden to `source` does not attract resources that avoid `source`, unless `source` has only one
            // node left and the target can move away from it.
            if merge.factor < 0.0 && score < 0 && !must_yield {
                return;
            }
            let sum = add(scale(score, merge.factor), *total);
            if merge.nonnegative && sum < 0 && *total >= 0 {
                if *total > 0 {
                    *total = TURNED_NEGATIVE;
                }
                return;
            }
            *total = sum;
        };
        if of.node_attribute.is_none() {
            // Each node is a separate location.
            let nodes = row.iter_mut().zip(scores).zip(self.placed.usable_nodes());
            for ((total, &score), &usable) in nodes.filter(|((total, _), _)| counts(**total)) {
                add_one(total, if score > NEVER && usable { score } else { NEVER });
            }
            return;
        }
        for (node, total) in self.facts.all_nodes().zip(row).filter(|(_, total)| counts(**total)) {
            add_one(total, self.best_score(scores, of, node));
        }
    }

    /// Returns the scores of `source` that others take into account. A resource that becomes unmanaged must not move
    /// others: the node that it keeps is mandatory only for mandatory colocations. One instance of a clone there is
    /// enough: the stickiness of `source` attracts no second instance, and its preference for that node no promotion.
    fn shared_scores(&self, source: ResourceIx, of: &Colocation, merge: ScoreMerge) -> Cow<'_, [i32]> {
        let mut scores = Cow::Borrowed(self.scores.row(source));
        for &(_, node, usual) in self.kept.iter().filter(|(resource, ..)| *resource == source) {
            let enough = merge.factor.abs() < 1.0 || self.has_other_instance(merge.target, node, of);
            if enough && scores[node.at()] >= MANDATORY {
                scores.to_mut()[node.at()] = usual;
            }
        }
        let (&[node], true) = (&self.facts[source].on[..], merge.factor > 0.0) else { return scores };
        let shares_nodes = self.facts.clone_of(merge.target).is_some_and(|it| self.facts[it].meta.clone_node_max > 1);
        let parts = self.is_promotable_clone(merge.target).then(|| self.facts.primitives(merge.target));
        let promoted = || {
            parts
                .iter()
                .flatten()
                .map(|&it| &self.facts[it])
                .filter(|it| it.role == Role::Promoted)
                .flat_map(|it| &it.on)
        };
        let elsewhere = promoted().map(|on| scores[on.at()].max(0)).min().filter(|_| promoted().all(|on| *on != node));
        if (shares_nodes || elsewhere.is_some()) && self.has_other_instance(merge.target, node, of) {
            let stickiness = self.facts[source].meta.stickiness.map_or(0, |score| score.value().max(0));
            let score = scores[node.at()];
            if score > NEVER && (score < MANDATORY || stickiness >= MANDATORY) {
                scores.to_mut()[node.at()] = (score - stickiness).min(elsewhere.unwrap_or(MANDATORY));
            }
        }
        scores
    }

    /// Returns `true` if `node` has an instance of a clone other than `target`, which is an instance or the clone. The
    /// scores of the clone also decide promotions, so they count if the colocation requires a role.
    fn has_other_instance(&self, target: ResourceIx, node: NodeIx, of: &Colocation) -> bool {
        let runs = |it: ResourceIx| self.facts.current_node(it) == Some(node);
        let clone = match self.facts[target].is_clone() {
            true => Some(target).filter(|_| of.primary_role.is_none()),
            false => self.facts.clone_of(target).filter(|_| !runs(target)),
        };
        clone.is_some_and(|clone| self.placed.children(clone).iter().any(|&other| runs(other)))
    }

    /// Returns the best score of the usable nodes that share a location with `node`.
    fn best_score(&self, scores: &[i32], of: &Colocation, node: NodeIx) -> i32 {
        let mut best = NEVER;
        for (other, &score) in self.facts.all_nodes().zip(scores) {
            if score > best && self.placed.is_usable(other) && self.is_same_place(of, node, other) {
                best = score;
            }
        }
        best
    }
}

/// Returns `true` if scores may still change a total.
fn counts(total: i32) -> bool {
    total != ABSENT && total != TURNED_NEGATIVE && total != NEVER
}
