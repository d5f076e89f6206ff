//! Utilization: remaining capacity of nodes, and requirements of resources that must run together.

use super::colocation::{ColocationEffect, ColocationSide};
use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::NEVER;
use crate::facts::Facts;
use crate::facts::options::PlacementStrategy;
use crate::facts::resource::Kind;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of resources on the same node whose requirements are added up.
const MAX_COMPANIONS: usize = 1000;

/// Remaining capacity of each node, by name of the capacity.
pub(super) struct Capacities {
    /// Set if the placement strategy uses capacities.
    counts: bool,
    /// Set if at least one resource requires a capacity.
    needed: bool,
    left: Vec<BTreeMap<String, i64>>,
}

impl Capacities {
    /// Creates the full capacities of all nodes, before any resource is assigned.
    pub(super) fn new(facts: &Facts<'_>) -> Self {
        let counts = facts.options.placement_strategy != PlacementStrategy::Default;
        let left = if counts { facts.nodes.iter().map(|node| node.utilization.clone()).collect() } else { Vec::new() };
        let needed = counts && facts.resources.iter().any(|it| !it.utilization.is_empty());
        Capacities { counts, needed, left }
    }

    /// Subtracts the requirements of a resource from the capacity of a node.
    pub(crate) fn subtract(&mut self, facts: &Facts<'_>, node: NodeIx, resource: ResourceIx) {
        self.adjust(facts, node, resource, -1);
    }

    /// Adds the requirements of a resource back to the capacity of a node.
    pub(crate) fn add_back(&mut self, facts: &Facts<'_>, node: NodeIx, resource: ResourceIx) {
        self.adjust(facts, node, resource, 1);
    }

    fn adjust(&mut self, facts: &Facts<'_>, node: NodeIx, resource: ResourceIx, sign: i64) {
        if !self.counts {
            return;
        }
        for (name, need) in &facts[resource].utilization {
            if let Some(left) = self.left[node.at()].get_mut(name) {
                *left = left.saturating_add(need.saturating_mul(sign));
            }
        }
    }

    /// Returns `Less` if `one` has more left in the majority of the capacities in which the nodes differ.
    pub(super) fn compare(&self, one: NodeIx, other: NodeIx) -> Ordering {
        let (one, other) = (&self.left[one.at()], &self.left[other.at()]);
        let names: BTreeSet<&String> = one.keys().chain(other.keys()).collect();
        let left = |of: &BTreeMap<String, i64>, name| of.get(name).copied().unwrap_or(0);
        let balance: i64 = names.into_iter().map(|name| left(other, name).cmp(&left(one, name)) as i64).sum();
        balance.cmp(&0)
    }

    /// Returns the first capacity that is insufficient on a node: name, required amount, remaining amount.
    fn find_shortage<'n>(&self, node: NodeIx, need: &RequiredCapacities<'n>) -> Option<(&'n str, i64, i64)> {
        need.iter().find_map(|(&name, &need)| {
            let left = self.left[node.at()].get(name).copied().unwrap_or(0);
            (need > left).then_some((name, need, left))
        })
    }
}

/// Required amounts, by name of the capacity.
type RequiredCapacities<'n> = BTreeMap<&'n str, i64>;

/// Resources that must run on the same node.
struct Companions {
    /// Set for the resources in `list`.
    listed: Vec<bool>,
    list: Vec<ResourceIx>,
}

impl Companions {
    fn contains(&self, resource: &ResourceIx) -> bool {
        self.listed[resource.at()]
    }
}

impl<'d> Draft<'d> {
    /// Forbids nodes with too little capacity for a resource and all resources that must run with it. If no node has
    /// enough for all, only the resource itself counts, and the node with the most remaining capacity is returned.
    pub(crate) fn apply_capacity(&mut self, resource: ResourceIx) -> Option<NodeIx> {
        if !self.placed.capacities().needed {
            return None;
        }
        let mut companions = Companions { listed: vec![false; self.facts.resources.len()], list: Vec::new() };
        self.collect_companions(resource, resource, &mut companions);
        let mut together = RequiredCapacities::new();
        let mut counted = vec![false; self.facts.resources.len()];
        for &companion in &companions.list {
            self.add_need(companion, &companions, &mut counted, &mut together);
        }
        if together.is_empty() {
            return None;
        }
        let usable = |&node: &NodeIx| self.scores[(resource, node)] >= 0 && self.placed.is_usable(node);
        let nodes: Vec<NodeIx> = self.facts.all_nodes().filter(usable).collect();
        let capacities = self.placed.capacities();
        let enough = nodes.iter().any(|&node| capacities.find_shortage(node, &together).is_none());
        let alone = self.own_need(resource);
        let need = if enough { &together } else { &alone };
        let freest =
            nodes.iter().copied().reduce(|best, node| if capacities.compare(node, best).is_lt() { node } else { best });
        for node in nodes {
            if let Some((name, need, left)) = self.placed.capacities().find_shortage(node, need) {
                let node_name = self.facts[node].name.clone();
                let reason = Reason::Capacity { node: node_name, of: name.to_string(), left, need };
                let cause = ScoreCause::Capacity(name.to_string(), need, left);
                self.scores[(resource, node)] = NEVER;
                self.note_cause(|| cause);
                self.add_reason(resource, reason);
            }
        }
        freest.filter(|_| !enough)
    }

    /// Returns `true` if a change of a primitive's scores leaves it a usable node, and does not rule out the last one
    /// with enough capacity.
    pub(super) fn leaves_a_node(&self, resource: ResourceIx, before: &[i32], after: &[i32]) -> bool {
        let capacities = self.placed.capacities();
        let fits =
            |node| self.placed.is_usable(node) && capacities.find_shortage(node, &self.own_need(resource)).is_none();
        let has_room = |row: &[i32]| self.facts.all_nodes().any(|node| row[node.at()] >= 0 && fits(node));
        self.placed.has_usable_node(after) && (!capacities.needed || has_room(after) || !has_room(before))
    }

    fn own_need(&self, resource: ResourceIx) -> RequiredCapacities<'d> {
        self.facts[resource].utilization.iter().map(|(name, &need)| (name.as_str(), need)).collect()
    }

    /// Adds all resources that must run on the node of `resource`, directly or indirectly.
    fn collect_companions(&self, resource: ResourceIx, origin: ResourceIx, found: &mut Companions) {
        if found.list.len() >= MAX_COMPANIONS || std::mem::replace(&mut found.listed[resource.at()], true) {
            return;
        }
        found.list.push(resource);
        let here = &self.facts[resource];
        if here.is_group() {
            let cloned = here.parent.is_some();
            if here.meta.collocated || cloned {
                for &member in &here.children {
                    self.collect_companions(member, origin, found);
                }
                return;
            }
        }
        for end in [ColocationSide::Dependent, ColocationSide::Primary] {
            for &at in self.colocations(resource, end).iter() {
                let of = self.colocation(at);
                let (other, dependent, primary) = match end {
                    ColocationSide::Dependent => (of.primary, resource, of.primary),
                    ColocationSide::Primary => (of.dependent, of.dependent, resource),
                };
                let loose = end == ColocationSide::Primary && here.is_clone() && !self.facts[other].is_clone();
                if other == origin || loose || !of.score.is_mandatory() {
                    continue;
                }
                if self.potential_effect(dependent, primary, of) == ColocationEffect::Node {
                    self.collect_companions(other, origin, found);
                }
            }
        }
    }

    /// Adds the requirements of a resource that has no node yet.
    fn add_need(
        &self,
        resource: ResourceIx,
        companions: &Companions,
        counted: &mut [bool],
        need: &mut RequiredCapacities<'d>,
    ) {
        if self.placed.is_assigned(resource) {
            return;
        }
        let here = &self.facts[resource];
        match &here.kind {
            Kind::Primitive => {
                if !std::mem::replace(&mut counted[resource.at()], true) {
                    for (name, amount) in &here.utilization {
                        let sum = need.entry(name).or_default();
                        *sum = sum.saturating_add(*amount);
                    }
                }
            }
            Kind::Group => {
                let cloned = here.parent.is_some();
                let members = if here.meta.collocated || cloned {
                    &here.children[..]
                } else {
                    &here.children[..1.min(here.children.len())]
                };
                for &member in members.iter().filter(|member| !companions.contains(member)) {
                    self.add_need(member, companions, counted, need);
                }
            }
            Kind::Clone => {
                let children = |at: &ResourceIx| &self.facts[*at].children;
                let listed =
                    |at: &ResourceIx| companions.contains(at) || children(at).iter().any(|it| companions.contains(it));
                if !here.children.iter().any(listed)
                    && let Some(&first) = self.placed.children(resource).first()
                {
                    self.add_need(first, companions, counted, need);
                }
            }
        }
    }
}
