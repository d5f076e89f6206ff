//! Colocations: resolves names, splits sets into pairs and adds those implied by groups.

use super::{Colocation, Constraints, name};
use crate::facts::{Facts, resource::Kind};
use crate::index::ResourceIx;
use crate::role::Role;
use crate::situation::{self, ResourceSet};
use config::Score;
use std::cmp::Ordering;
use std::collections::BTreeSet;

/// Resolves all configured colocations, and adds those implied by groups.
pub(crate) fn resolve(facts: &Facts<'_>, constraints: &mut Constraints) {
    let mut found = Vec::new();
    for written in &facts.situation.configuration.constraints.colocations {
        if written.sets.is_empty() {
            resolve_pair(facts, written, &mut found);
        } else {
            resolve_sets(facts, written, &mut found);
        }
    }
    for resource in facts.all_resources().filter(|&it| facts[it].is_group() && is_collocated(facts, it)) {
        add_implied(facts, resource, &mut found);
    }
    remove_duplicates(&mut found);
    index_colocations(facts, found, constraints);
}

/// Removes duplicate colocations, which come from sets, tags or groups and would count twice.
fn remove_duplicates(found: &mut Vec<Colocation>) {
    let key = |it: &Colocation| {
        let ends = (it.dependent, it.dependent_role, it.primary, it.primary_role);
        (ends, it.score, it.influence, it.node_attribute.clone())
    };
    let mut seen: BTreeSet<_> = found.iter().filter(|it| it.implied).map(key).collect();
    found.retain(|it| it.implied || seen.insert(key(it)));
}

/// One side of a colocation.
#[derive(Clone, Copy)]
struct ColocationSide {
    resource: ResourceIx,
    role: Option<Role>,
}

/// Set of a colocation constraint, with resolved names.
struct ResolvedSet<'r> {
    set: &'r ResourceSet,
    members: Vec<ColocationSide>,
    sequential: bool,
}

/// Returns the role that a colocation applies to. `Started` stands for any role.
fn constrained_role(named: Option<Role>) -> Option<Role> {
    named.filter(|role| *role != Role::Started)
}

fn resolve_pair(facts: &Facts<'_>, written: &situation::Colocation, found: &mut Vec<Colocation>) {
    let (dependent_role, primary_role) =
        (constrained_role(written.dependent_role), constrained_role(written.primary_role));
    if name::is_tag_or_template(facts, &written.dependent) && name::is_tag_or_template(facts, &written.primary) {
        // Pacemaker ignores colocations between two templates or tags.
        return;
    }
    for dependent in name::resources(facts, &written.dependent) {
        for primary in name::resources(facts, &written.primary) {
            let dependent = ColocationSide { resource: dependent, role: dependent_role };
            let primary = ColocationSide { resource: primary, role: primary_role };
            add_colocation(facts, written, &written.id, written.score, dependent, primary, found);
        }
    }
}

fn add_colocation(
    facts: &Facts<'_>,
    written: &situation::Colocation,
    id: &str,
    score: Score,
    dependent: ColocationSide,
    primary: ColocationSide,
    found: &mut Vec<Colocation>,
) {
    if score == Score::ZERO || dependent.resource == primary.resource {
        return;
    }
    let influence = written.influence.unwrap_or_else(|| facts.is_critical(dependent.resource));
    for &one in bound_resources(facts, &dependent.resource, score) {
        for &other in bound_resources(facts, &primary.resource, score).iter().filter(|&&other| other != one) {
            found.push(Colocation {
                id: id.to_string(),
                score,
                dependent: one,
                dependent_role: dependent.role,
                primary: other,
                primary_role: primary.role,
                node_attribute: written.node_attribute.clone().filter(|attribute| attribute != "#uname"),
                influence,
                implied: false,
            });
        }
    }
}

/// Returns the resources that a colocation with this score binds. A group with `collocated = false` has no node of its
/// own, so a mandatory colocation binds each member.
fn bound_resources<'r>(facts: &'r Facts<'_>, resource: &'r ResourceIx, score: Score) -> &'r [ResourceIx] {
    let is_scattered = facts[*resource].is_group() && !is_collocated(facts, *resource);
    if is_scattered && (score.is_mandatory() || score.is_never()) {
        &facts[*resource].children
    } else {
        std::slice::from_ref(resource)
    }
}

/// Adds the colocations inside each set and between consecutive sets.
fn resolve_sets(facts: &Facts<'_>, written: &situation::Colocation, found: &mut Vec<Colocation>) {
    let mut last: Option<ResolvedSet<'_>> = None;
    for set in &written.sets {
        let role = constrained_role(set.role);
        let members = set.members.iter().flat_map(|member| name::resources(facts, member));
        let members = members.map(|resource| ColocationSide { resource, role }).collect();
        let part = ResolvedSet { set, members, sequential: set.sequential };
        add_within_set(facts, written, &part, found);
        if let Some(last) = &last {
            add_between_sets(facts, written, last, &part, found);
        }
        last = Some(part);
    }
}

/// Adds the pairs of a sequential set: members follow the previous one, or avoid all previous ones (negative score).
fn add_within_set(
    facts: &Facts<'_>,
    written: &situation::Colocation,
    part: &ResolvedSet<'_>,
    found: &mut Vec<Colocation>,
) {
    if !part.sequential {
        return;
    }
    let score = part.set.score.unwrap_or(written.score);
    for (at, &member) in part.members.iter().enumerate() {
        let followed = if score > Score::ZERO { at.saturating_sub(1)..at } else { 0..at };
        for &earlier in &part.members[followed] {
            add_colocation(facts, written, &part.set.id, score, member, earlier, found);
        }
    }
}

/// Adds the colocations between two sets: the first set follows the second. Of a sequential set, only the first member
/// follows and only the last member is followed.
fn add_between_sets(
    facts: &Facts<'_>,
    written: &situation::Colocation,
    first: &ResolvedSet<'_>,
    second: &ResolvedSet<'_>,
    found: &mut Vec<Colocation>,
) {
    let dependents = if first.sequential { &first.members[..first.members.len().min(1)] } else { &first.members[..] };
    let primaries =
        if second.sequential { &second.members[second.members.len().saturating_sub(1)..] } else { &second.members[..] };
    for &dependent in dependents {
        for &primary in primaries {
            add_colocation(facts, written, &written.id, written.score, dependent, primary, found);
        }
    }
}

/// Adds the colocation of each member of a group with the previous one.
fn add_implied(facts: &Facts<'_>, group: ResourceIx, found: &mut Vec<Colocation>) {
    found.extend(facts[group].children.windows(2).map(|pair| Colocation {
        id: facts[group].id.clone(),
        score: Score::MANDATORY,
        dependent: pair[1],
        dependent_role: None,
        primary: pair[0],
        primary_role: None,
        node_attribute: None,
        influence: facts.is_critical(pair[1]),
        implied: true,
    }));
}

/// Returns `true` if the members of a group must run on the same node (`collocated`).
#[must_use]
pub(crate) fn is_collocated(facts: &Facts<'_>, group: ResourceIx) -> bool {
    facts[group].meta.collocated
}

/// Lists the colocations by dependent and by primary, sorted by the importance of the other resource.
fn index_colocations(facts: &Facts<'_>, found: Vec<Colocation>, constraints: &mut Constraints) {
    constraints.colocations_of_dependent = vec![Vec::new(); facts.resources.len()];
    constraints.colocations_of_primary = vec![Vec::new(); facts.resources.len()];
    found.into_iter().for_each(|colocation| constraints.add_colocation(facts, colocation));
}

impl Constraints {
    /// Adds a colocation.
    pub fn add_colocation(&mut self, facts: &Facts<'_>, colocation: Colocation) {
        let at = u32::try_from(self.colocations.len()).expect("the number of colocations fits in 32 bits");
        let (dependent, primary) = (colocation.dependent, colocation.primary);
        self.colocations.push(colocation);
        let all = &self.colocations;
        insert_by_importance(facts, all, &mut self.colocations_of_dependent[dependent.at()], at, |c| c.primary);
        insert_by_importance(facts, all, &mut self.colocations_of_primary[primary.at()], at, |c| c.dependent);
    }
}

/// Inserts a colocation into a list sorted by the importance of the other resource, before equal ones.
pub(crate) fn insert_by_importance(
    facts: &Facts<'_>,
    all: &[Colocation],
    list: &mut Vec<u32>,
    at: u32,
    other: impl Fn(&Colocation) -> ResourceIx,
) {
    let new = other(&all[at as usize]);
    let place =
        list.partition_point(|&old| compare_importance(facts, other(&all[old as usize]), new) == Ordering::Less);
    list.insert(place, at);
}

/// Compares resources by priority, then kind (promotable clone, clone, group, primitive), then name.
fn compare_importance(facts: &Facts<'_>, one: ResourceIx, other: ResourceIx) -> Ordering {
    let kind = |resource: ResourceIx| match facts[resource].kind {
        Kind::Clone if facts[resource].is_promotable() => 1,
        Kind::Clone => 2,
        Kind::Group => 3,
        Kind::Primitive => 4,
    };
    let (a, b) = (&facts[one], &facts[other]);
    b.meta.priority.cmp(&a.meta.priority).then(kind(one).cmp(&kind(other))).then_with(|| a.id.cmp(&b.id))
}
