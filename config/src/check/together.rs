//! Sets of resources that must share a node because of mandatory colocations or groups.

use super::pair::Pair;
use crate::cluster::Config;
use crate::id::ResourceId;
use crate::position::Positions;
use crate::written::{Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Reason why two resources must share a node.
#[derive(Clone, Copy, Debug)]
enum TogetherReason<'c> {
    /// A colocation: its index in the configuration, its dependent and its primary.
    Rule(usize, &'c str, &'c str),
    /// One is a group, and the other is a member of it.
    Member,
}

/// Resources that must share a node, as a graph.
pub(super) struct Together<'c> {
    pub(super) names: Vec<&'c ResourceId>,
    number: BTreeMap<&'c str, usize>,
    neighbours: Vec<Vec<(usize, TogetherReason<'c>)>>,
    /// Set that each name belongs to, as the index of the set's first name.
    set: Vec<usize>,
    groups: &'c BTreeMap<ResourceId, Vec<ResourceId>>,
}

impl<'c> Together<'c> {
    /// Builds the graph. Colocations of clones and their contents are left out: these run on several nodes, so
    /// two resources that are colocated with the same clone need not share a node.
    pub(super) fn build(config: &'c Config, spots: &'c Positions, pairs: &[Pair<'c>]) -> Self {
        let names: Vec<&ResourceId> = config.resources.keys().chain(spots.groups.keys()).collect();
        let number: BTreeMap<&str, usize> = names.iter().enumerate().map(|(at, name)| (name.as_str(), at)).collect();
        let many = config.written.resources.iter().filter(|it| !matches!(it.kind, ResourceKind::Group(_)));
        let many = many.filter(|it| !matches!(it.kind, ResourceKind::Primitive(_)));
        let many: BTreeSet<&str> = many.flat_map(Resource::with_contents).map(|it| it.id.as_str()).collect();
        let mut neighbours = vec![Vec::new(); names.len()];
        let mut join = |a: &str, b: &str, why: TogetherReason<'c>| {
            if let (Some(&a), Some(&b)) = (number.get(a), number.get(b)) {
                neighbours[a].push((b, why));
                neighbours[b].push((a, why));
            }
        };
        let rules = &config.written.constraints.colocations;
        for pair in pairs.iter().filter(|pair| pair.score.is_mandatory() && pair.is_plain(rules)) {
            if !many.contains(pair.dependent) && !many.contains(pair.primary) {
                join(pair.dependent, pair.primary, TogetherReason::Rule(pair.rule, pair.dependent, pair.primary));
            }
        }
        for (group, members) in &spots.groups {
            members.iter().for_each(|member| join(group.as_str(), member.as_str(), TogetherReason::Member));
        }
        let set = connected_sets(&neighbours);
        Together { names, number, neighbours, set, groups: &spots.groups }
    }

    /// Returns the sets of two or more resources that must share a node.
    pub(super) fn sets(&self) -> Vec<Vec<&'c ResourceId>> {
        let mut sets: BTreeMap<usize, Vec<&ResourceId>> = BTreeMap::new();
        for (at, name) in self.names.iter().enumerate() {
            sets.entry(self.set[at]).or_default().push(name);
        }
        sets.into_values().filter(|names| names.len() > 1).collect()
    }

    /// Returns the chain of reasons why `a` and `b` must share a node, or `None` if they need not.
    pub(super) fn reason(&self, a: &str, b: &str, line: impl Fn(usize) -> u32) -> Option<String> {
        let (&a, &b) = (self.number.get(a)?, self.number.get(b)?);
        if self.set[a] != self.set[b] || a == b {
            return None;
        }
        let mut came: BTreeMap<usize, (usize, TogetherReason<'_>)> = BTreeMap::new();
        let mut queue = VecDeque::from([a]);
        while let Some(at) = queue.pop_front() {
            for (to, why) in &self.neighbours[at] {
                if *to != a && !came.contains_key(to) {
                    came.insert(*to, (at, *why));
                    queue.push_back(*to);
                }
            }
        }
        let mut hops = Vec::new();
        let mut at = b;
        while let Some((from, why)) = came.get(&at) {
            hops.push(self.describe_hop((*from, at), *why, &line));
            at = *from;
        }
        hops.reverse();
        let more = hops.len().saturating_sub(8);
        hops.truncate(8);
        Some(format!("{}{}", hops.join(", "), if more > 0 { format!(" and {more} more") } else { String::new() }))
    }

    fn describe_hop(&self, (from, to): (usize, usize), why: TogetherReason<'_>, line: impl Fn(usize) -> u32) -> String {
        match why {
            TogetherReason::Rule(at, dependent, primary) => {
                format!("`{dependent}` with `{primary}` (line {})", line(at))
            }
            TogetherReason::Member => {
                let (from, to) = (self.names[from], self.names[to]);
                let (member, group) = if self.groups.contains_key(to) { (from, to) } else { (to, from) };
                format!("`{member}` in the group `{group}`")
            }
        }
    }
}

fn connected_sets(neighbours: &[Vec<(usize, TogetherReason<'_>)>]) -> Vec<usize> {
    let mut set = vec![usize::MAX; neighbours.len()];
    for start in 0..neighbours.len() {
        if set[start] != usize::MAX {
            continue;
        }
        set[start] = start;
        let mut work = vec![start];
        while let Some(at) = work.pop() {
            for (to, _) in &neighbours[at] {
                if set[*to] == usize::MAX {
                    set[*to] = start;
                    work.push(*to);
                }
            }
        }
    }
    set
}
