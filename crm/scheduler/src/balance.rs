//! Rates the present placement without stickiness, and proposes moves that may improve it. The caller tries them with
//! the scheduler. Each accepted move lowers the [`Imbalance`], so a series of moves ends and never leads back.

use crate::constraint::{Colocation, Constraints};
use crate::facts::Facts;
use crate::facts::options::PlacementStrategy;
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use config::{NodeId, PlannedMove, Score};
use std::collections::{BTreeMap, BTreeSet};

/// Rating of a placement. Less is better, and earlier fields take precedence. A sum of squares is lowest if its
/// numbers are equal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Imbalance {
    /// Squares of the numbers of a clone's instances with each value of its `spread` attribute.
    spread: i128,
    /// Scores of nodes, locations and optional colocations, negated.
    scores: i128,
    /// Squares of the numbers of a clone's instances on each node.
    instances: i128,
    /// Squares of the free capacities, with the strategy `balanced`.
    capacity: i128,
    /// Squares of the numbers of primitives on each node, except with the strategy `minimal`.
    load: i128,
}

/// Running top-level resource, or instance of a clone.
#[derive(Debug)]
struct Unit {
    top: ResourceIx,
    /// Running primitives, at least one.
    parts: Vec<ResourceIx>,
    node: NodeIx,
    /// Score of each node; `None` if it is forbidden.
    scores: Vec<Option<i128>>,
    /// Indexes of the colocations with other top-level resources.
    colocations: BTreeSet<u32>,
}

/// Numbers from which the imbalance follows.
#[derive(Debug, Default)]
struct Counts<'f> {
    imbalance: Imbalance,
    spread: BTreeMap<(ResourceIx, Option<&'f String>), i128>,
    instances: BTreeMap<(ResourceIx, NodeIx), i128>,
    free: BTreeMap<(NodeIx, &'f String), i128>,
    load: BTreeMap<NodeIx, i128>,
}

/// Changes a number, and the sum that contains its square.
fn add_to(number: &mut i128, change: i128, squares: &mut i128) {
    *squares = squares.wrapping_add(change.wrapping_mul(2 * *number + change));
    *number += change;
}

/// Placement of all running resources.
#[derive(Debug)]
pub struct Balance<'f> {
    facts: &'f Facts<'f>,
    constraints: Constraints,
    units: Vec<Unit>,
}

impl<'f> Balance<'f> {
    /// Reads the placement of a cluster at rest.
    #[must_use]
    pub fn new(facts: &'f Facts<'f>) -> Balance<'f> {
        let constraints = crate::assign::last_choice::resolve_with_ranks(facts);
        let mut locations: BTreeMap<ResourceIx, Vec<(NodeIx, Score)>> = BTreeMap::new();
        for it in constraints.locations.iter().filter(|it| it.role.is_none()) {
            locations.entry(it.resource).or_default().extend(&it.nodes);
        }
        let written = facts.situation.configuration.nodes.iter();
        let written = written.filter_map(|it| Some((facts.node_named(&it.name)?, it.score)));
        let health = facts.all_nodes().map(|it| (it, facts[it].health));
        let of_nodes: Vec<(NodeIx, Score)> = written.chain(health).collect();
        let read = |whole: ResourceIx| {
            let parts = Vec::from_iter(facts.primitives(whole).into_iter().filter(|&it| !facts[it].on.is_empty()));
            let all: BTreeSet<ResourceIx> = parts.iter().flat_map(|&it| facts.ancestors(it)).collect();
            let mut scores = vec![Some(0); facts.nodes.len()];
            for (node, score) in all.iter().filter_map(|it| locations.get(it)).flatten().chain(&of_nodes) {
                let sum = &mut scores[node.at()];
                *sum = sum.filter(|_| !score.is_never()).map(|sum| sum + i128::from(score.value()));
            }
            let sides = [&constraints.colocations_of_dependent, &constraints.colocations_of_primary];
            let colocations = all.iter().flat_map(|it| sides.map(|side| &side[it.at()])).flatten().copied();
            let colocations = colocations.filter(|&at| {
                let it = &constraints.colocations[at as usize];
                facts.top_level(it.dependent) != facts.top_level(it.primary)
            });
            let node = facts.current_node(*parts.first()?)?;
            Some(Unit { top: facts.top_level(whole), node, parts, scores, colocations: colocations.collect() })
        };
        let wholes = |&top: &ResourceIx| if facts[top].is_clone() { facts[top].children.clone() } else { vec![top] };
        let units = facts.tops.iter().flat_map(wholes).filter_map(read).collect();
        Balance { facts, constraints, units }
    }

    /// Returns the rating of this placement.
    #[must_use]
    pub fn imbalance(&self) -> Imbalance {
        self.count_all().imbalance
    }

    /// Returns the moves that would lower the imbalance if the scheduler allowed them, the best first.
    #[must_use]
    pub fn propose_moves(&self) -> Vec<PlannedMove> {
        let (facts, mut counts, mut found) = (self.facts, self.count_all(), Vec::new());
        let before = counts.imbalance;
        for unit in self.units.iter().filter(|it| self.is_movable(it)) {
            let (together, top) = (self.with_dependents(unit), &facts[unit.top]);
            for to in facts.all_nodes().filter(|&it| it != unit.node && facts[it].is_usable()) {
                let is_full = counts.instances.get(&(unit.top, to)) >= Some(&top.meta.clone_node_max.into());
                if is_full || together.iter().any(|it| it.scores[to.at()].is_none()) {
                    continue;
                }
                let after = self.shift(&mut counts, &together, unit.node, to);
                self.shift(&mut counts, &together, to, unit.node);
                // An instance of a promotable clone has data, which only a better spread is worth.
                if after < before && (!top.is_promotable() || after.spread < before.spread) {
                    found.push((after, unit, to));
                }
            }
        }
        found.sort_by_key(|(after, ..)| *after);
        let describe = |(_, unit, to): (Imbalance, &Unit, NodeIx)| {
            let (top, first) = (&facts[unit.top], &facts[unit.parts[0]]);
            let name = if top.is_clone() && first.unique { &first.id } else { &top.id };
            let node = |at: NodeIx| NodeId::new(&facts[at].name).ok();
            Some(PlannedMove { resource: name.clone().try_into().ok()?, from: node(unit.node)?, to: node(to)? })
        };
        found.into_iter().filter_map(describe).collect()
    }

    /// Returns `false` for a unit that must stay, or that follows a single primary.
    fn is_movable(&self, unit: &Unit) -> bool {
        let facts = self.facts;
        let follows = |(it, other): (&Colocation, ResourceIx)| {
            binds(it)
                && facts.top_level(it.primary) == other
                && (!facts[other].is_clone() || it.primary_role == Some(Role::Promoted))
        };
        unit.parts.iter().all(|&it| facts[it].managed && facts[it].role != Role::Promoted)
            && !self.colocations(unit).any(follows)
    }

    /// Returns the colocations of a unit, each with the other top-level resource.
    fn colocations<'s>(&'s self, unit: &'s Unit) -> impl Iterator<Item = (&'s Colocation, ResourceIx)> {
        unit.colocations.iter().map(|&at| {
            let it = &self.constraints.colocations[at as usize];
            let [dependent, primary] = [it.dependent, it.primary].map(|it| self.facts.top_level(it));
            (it, if dependent == unit.top { primary } else { dependent })
        })
    }

    /// Returns a unit and those that must run with it.
    fn with_dependents<'s>(&'s self, unit: &'s Unit) -> Vec<&'s Unit> {
        let (mut all, mut done) = (vec![unit], 0);
        while let Some(&next) = all.get(done) {
            for (it, other) in self.colocations(next) {
                if binds(it) && self.facts.top_level(it.dependent) == other && all.iter().all(|it| it.top != other) {
                    all.extend(self.units.iter().find(|it| it.top == other && it.node == unit.node));
                }
            }
            done += 1;
        }
        all
    }

    fn count_all(&self) -> Counts<'f> {
        let mut counts = Counts::default();
        self.units.iter().for_each(|unit| self.count(&mut counts, unit, unit.node, 1));
        counts
    }

    fn shift(&self, counts: &mut Counts<'f>, units: &[&Unit], from: NodeIx, to: NodeIx) -> Imbalance {
        for unit in units {
            self.count(counts, unit, from, -1);
            self.count(counts, unit, to, 1);
        }
        counts.imbalance
    }

    /// Adds a unit on a node to the counts, or removes it if `sign` is -1.
    fn count(&self, counts: &mut Counts<'f>, unit: &Unit, node: NodeIx, sign: i128) {
        let (facts, Counts { imbalance, spread, instances, free, load }) = (self.facts, counts);
        if let Some(attribute) = &facts[unit.top].meta_attributes.spread {
            add_to(
                spread.entry((unit.top, facts[node].attributes.get(attribute))).or_default(),
                sign,
                &mut imbalance.spread,
            );
        }
        imbalance.scores -= sign * unit.scores[node.at()].unwrap_or(0);
        for (it, other) in self.colocations(unit).filter(|(it, _)| !it.score.is_mandatory()) {
            let key = it.node_attribute.as_deref().unwrap_or("#uname");
            // Promoted instances do not move.
            let has_role = |of: ResourceIx, role: Option<Role>, at: NodeIx| {
                let is_promoted =
                    |&part: &ResourceIx| facts[part].role == Role::Promoted && facts[part].on.contains(&at);
                role != Some(Role::Promoted) || facts.primitives(facts.top_level(of)).iter().any(is_promoted)
            };
            let applies = |&at: &NodeIx| {
                let (dependent, primary) = if facts.top_level(it.primary) == other { (node, at) } else { (at, node) };
                facts[at].attributes.get(key) == facts[node].attributes.get(key)
                    && has_role(it.dependent, it.dependent_role, dependent)
                    && has_role(it.primary, it.primary_role, primary)
            };
            let near: i128 = facts.all_nodes().filter(applies).filter_map(|at| instances.get(&(other, at))).sum();
            imbalance.scores -= sign * near * i128::from(it.score.value());
        }
        add_to(instances.entry((unit.top, node)).or_default(), sign, &mut imbalance.instances);
        let strategy = facts.options.placement_strategy;
        for &part in unit.parts.iter().filter(|_| strategy != PlacementStrategy::Minimal) {
            add_to(load.entry(node).or_default(), sign, &mut imbalance.load);
            for (name, &need) in facts[part].utilization.iter().filter(|_| strategy == PlacementStrategy::Balanced) {
                let all = facts[node].utilization.get(name).copied().unwrap_or(0);
                add_to(
                    free.entry((node, name)).or_insert(all.into()),
                    -sign * i128::from(need),
                    &mut imbalance.capacity,
                );
            }
        }
    }
}

/// Returns `true` if a colocation requires the same node.
fn binds(it: &Colocation) -> bool {
    it.score.is_mandatory()
        && it.dependent_role != Some(Role::Promoted)
        && it.node_attribute.as_deref().is_none_or(|it| it == "#uname")
}
