//! Order in which the instances of a clone are assigned.

use super::colocation::ColocationSide;
use super::draft::Draft;
use super::influence::ScoreMerge;
use super::score::ABSENT;
use crate::index::{NodeIx, ResourceIx};
use std::cmp::Ordering;

impl Draft<'_> {
    /// Sorts the instances of one clone in the order in which they get their nodes.
    pub(crate) fn sort_instances(&mut self, instances: Vec<ResourceIx>) -> Vec<ResourceIx> {
        // Insertion sort, because the comparison merges scores and therefore modifies the draft.
        let mut sorted: Vec<SortCriteria> = Vec::with_capacity(instances.len());
        for instance in instances {
            let standing = self.sort_criteria(instance);
            let place = sorted.partition_point(|other| self.compare_criteria(other, &standing).is_le());
            sorted.insert(place, standing);
        }
        sorted.into_iter().map(|standing| standing.instance).collect()
    }

    /// Compares two instances; the lesser one is assigned first.
    pub(crate) fn compare_instances(&mut self, one: ResourceIx, other: ResourceIx) -> Ordering {
        let (one, other) = (self.sort_criteria(one), self.sort_criteria(other));
        self.compare_criteria(&one, &other)
    }

    fn sort_criteria(&self, instance: ResourceIx) -> SortCriteria {
        let current = self.facts.current_node(instance);
        let listed_for = self.facts[instance].parent.unwrap_or(instance);
        let allowed = current.is_none_or(|node| self.scores[(listed_for, node)] >= 0);
        SortCriteria {
            instance,
            active: self.facts.active_on(instance).len(),
            allowed,
            current: current.filter(|_| allowed),
            priority: self.priority[instance.at()],
            failed: self.facts.any_failed(instance),
        }
    }

    fn compare_criteria(&mut self, one: &SortCriteria, other: &SortCriteria) -> Ordering {
        if one.active > 0 && other.active > 0 && one.active != other.active {
            return one.active.cmp(&other.active);
        }
        let first = other.allowed.cmp(&one.allowed).then(other.priority.cmp(&one.priority));
        if first.is_ne() {
            return first;
        }
        let (Some(here), Some(there)) = (one.current, other.current) else {
            return other.current.is_some().cmp(&one.current.is_some());
        };
        let (one_facts, other_facts) = (&self.facts[one.instance], &self.facts[other.instance]);
        let by_number =
            || one_facts.instance.cmp(&other_facts.instance).then_with(|| one_facts.id.cmp(&other_facts.id));
        let by_state =
            self.placed.is_usable(there).cmp(&self.placed.is_usable(here)).then(one.failed.cmp(&other.failed));
        // A group that has begun to stop remains the one that yields.
        let facts = self.facts;
        let is_partial = |group: ResourceIx| facts[group].children.iter().any(|&it| facts[it].on.is_empty());
        let by_members = || is_partial(one.instance).cmp(&is_partial(other.instance));
        by_state
            .then_with(|| self.compare_by_colocation(one.instance, here, there))
            .then_with(by_members)
            .then_with(by_number)
    }

    /// Compares two nodes by the scores of the resources that are colocated with the clone of `instance`.
    fn compare_by_colocation(&mut self, instance: ResourceIx, one: NodeIx, other: NodeIx) -> Ordering {
        let Some(parent) = self.facts[instance].parent else { return Ordering::Equal };
        let mut row = vec![ABSENT; self.facts.nodes.len()];
        row[one.at()] = 0;
        row[other.at()] = 0;
        self.progress.allow_merges(self.progress.merges_for_decision());
        for end in [ColocationSide::Dependent, ColocationSide::Primary] {
            for &at in self.colocations(parent, end).iter() {
                let of = self.colocation(at);
                let (source, nonnegative) = match end {
                    ColocationSide::Dependent => (of.primary, false),
                    ColocationSide::Primary if self.has_influence(of) => (of.dependent, true),
                    ColocationSide::Primary => continue,
                };
                let (target, end) = (instance, ColocationSide::Primary);
                let merge = ScoreMerge { target, end, factor: 1.0, nonnegative, keep_usable: false };
                self.merge_scores(&mut row, source, Some(of), merge);
            }
        }
        row[other.at()].cmp(&row[one.at()])
    }
}

/// Sort criteria of an instance.
struct SortCriteria {
    instance: ResourceIx,
    /// Number of nodes on which the instance is active.
    active: usize,
    /// Set if the current node is not forbidden to the clone.
    allowed: bool,
    /// Current node, if it is allowed.
    current: Option<NodeIx>,
    priority: i32,
    failed: bool,
}
