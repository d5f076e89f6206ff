//! Splits colocations into pairs of resources. In a set, a member follows the previous one (with `listed`, the next
//! one). A set follows the next set. The scheduler reads sets in the same way.

use super::Check;
use crate::constraint::{Colocation, LocationSubject, ResourceSet};
use crate::role::Role;
use crate::score::Score;
use crate::written::Configuration;
use std::collections::BTreeMap;

/// Two resources of a colocation constraint.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair<'c> {
    /// Resource that follows the primary.
    pub(super) dependent: &'c str,
    /// Role of the dependent, if specified.
    pub(super) dependent_role: Option<Role>,
    /// Resource that is placed first.
    pub(super) primary: &'c str,
    /// Role of the primary, if specified.
    pub(super) primary_role: Option<Role>,
    /// Score; negative to keep the resources apart.
    pub(super) score: Score,
    /// Index of the colocation in the configuration.
    pub(super) rule: usize,
    /// `true` if the colocation names both resources, rather than a set or tag that contains them.
    pub(super) direct: bool,
}

impl Pair<'_> {
    /// Returns `true` if the colocation has no role, and requires the same node, not only an equal
    /// attribute.
    pub(super) fn is_plain(&self, rules: &[Colocation]) -> bool {
        let any = |role: Option<Role>| role.is_none_or(|role| role == Role::Started);
        let rule = &rules[self.rule];
        let same_node = rule.node_attribute.as_deref().is_none_or(|attribute| attribute == "#uname");
        any(self.dependent_role) && any(self.primary_role) && same_node
    }
}

impl Pair<'_> {
    /// Returns `true` if `never` separates the resources and roles that this mandatory pair keeps together.
    pub(super) fn contradicts(&self, never: &Pair<'_>, rules: &[Colocation]) -> bool {
        let covers =
            |apart: Option<Role>, with: Option<Role>| apart.is_none_or(|it| it == Role::Started) || apart == with;
        let (one, other) = ((never.dependent, never.dependent_role), (never.primary, never.primary_role));
        let same = |one: (&str, Option<Role>), other: (&str, Option<Role>)| {
            one.0 == self.dependent
                && other.0 == self.primary
                && covers(one.1, self.dependent_role)
                && covers(other.1, self.primary_role)
        };
        (same(one, other) || same(other, one)) && rules[self.rule].node_attribute == rules[never.rule].node_attribute
    }
}

/// Maximum number of pairs to check: two sets of 1,000 names each make a million.
const MAX_PAIRS: usize = 100_000;

/// Members of each tag, and resources of each template, by its name.
pub(super) type Aliases<'c> = BTreeMap<&'c str, Vec<&'c str>>;

/// Returns the members of every tag and the resources of every template.
pub(super) fn collect_aliases(written: &Configuration) -> Aliases<'_> {
    let mut several: Aliases<'_> =
        written.tags.iter().map(|tag| (tag.id.as_str(), tag.members.iter().map(String::as_str).collect())).collect();
    for resource in written.resources.iter().flat_map(crate::written::Resource::with_contents) {
        if let Some(template) = &resource.template {
            several.entry(template).or_default().push(&resource.id);
        }
    }
    several
}

/// Returns the resources that a name in a constraint stands for: only the name itself, unless it is a tag or template.
pub(super) fn resolve_name<'c>(name: &'c str, several: &Aliases<'c>) -> Vec<&'c str> {
    several.get(name).cloned().unwrap_or_else(|| vec![name])
}

impl<'c> Check<'c, '_, '_> {
    /// Returns the pairs of the colocations, at most [`MAX_PAIRS`].
    pub(super) fn pairs(&self) -> Vec<Pair<'c>> {
        let written = &self.config.written;
        let several = collect_aliases(written);
        let mut pairs = Vec::new();
        for (rule, colocation) in written.constraints.colocations.iter().enumerate() {
            let mut apart = PairBuilder { several: &several, colocation, rule, pairs: &mut pairs };
            if colocation.sets.is_empty() { apart.split_pair() } else { apart.split_sets() }
        }
        pairs
    }
}

/// State while one colocation is split into pairs.
struct PairBuilder<'p, 'c> {
    several: &'p Aliases<'c>,
    colocation: &'c Colocation,
    rule: usize,
    pairs: &'p mut Vec<Pair<'c>>,
}

impl<'c> PairBuilder<'_, 'c> {
    fn resolve(&self, name: &'c str) -> Vec<&'c str> {
        resolve_name(name, self.several)
    }

    fn split_pair(&mut self) {
        let Colocation { dependent, dependent_role, primary, primary_role, score, .. } = self.colocation;
        let is_several = |name: &str| self.several.contains_key(name);
        let direct = !is_several(dependent) && !is_several(primary);
        // Pacemaker ignores colocations of two tags or templates.
        if is_several(dependent) && is_several(primary) {
            return;
        }
        for one in self.resolve(dependent) {
            for other in self.resolve(primary) {
                if (direct || one != other) && !self.is_full() {
                    self.pairs.push(Pair {
                        dependent: one,
                        dependent_role: *dependent_role,
                        primary: other,
                        primary_role: *primary_role,
                        score: *score,
                        rule: self.rule,
                        direct,
                    });
                }
            }
        }
    }

    fn is_full(&self) -> bool {
        self.pairs.len() >= MAX_PAIRS
    }

    fn push(&mut self, dependent: (&'c str, &'c ResourceSet), primary: (&'c str, &'c ResourceSet), score: Score) {
        self.pairs.push(Pair {
            dependent: dependent.0,
            dependent_role: dependent.1.role,
            primary: primary.0,
            primary_role: primary.1.role,
            score,
            rule: self.rule,
            direct: false,
        });
    }

    fn split_sets(&mut self) {
        let mut before: Option<(&'c ResourceSet, Vec<&'c str>)> = None;
        for set in &self.colocation.sets {
            let members = resolve_members(set, self.several);
            let sequential = set.sequential;
            let score = set.score.unwrap_or(self.colocation.score);
            for (at, &member) in members.iter().enumerate().filter(|_| sequential) {
                let followed = if score > Score::ZERO { at.saturating_sub(1)..at } else { 0..at };
                if self.is_full() {
                    return;
                }
                for &earlier in &members[followed] {
                    self.push((member, set), (earlier, set), score);
                }
            }
            if let Some((first, dependents)) = before {
                let dependents =
                    if first.sequential { &dependents[..dependents.len().min(1)] } else { &dependents[..] };
                let primaries = if sequential { &members[members.len().saturating_sub(1)..] } else { &members[..] };
                for &dependent in dependents {
                    if self.is_full() {
                        return;
                    }
                    for &primary in primaries {
                        self.push((dependent, first), (primary, set), self.colocation.score);
                    }
                }
            }
            before = Some((set, members));
        }
    }
}

/// Returns the members of a set, with tags and templates resolved.
pub(super) fn resolve_members<'c>(set: &'c ResourceSet, several: &Aliases<'c>) -> Vec<&'c str> {
    set.members.iter().flat_map(|name| resolve_name(name, several)).collect()
}

/// Returns the resources of a location constraint, with tags and templates resolved; none for a pattern.
pub(super) fn resolve_subject<'c>(subject: &'c LocationSubject, several: &Aliases<'c>) -> Vec<&'c str> {
    match subject {
        LocationSubject::Resource(name) => resolve_name(name, several),
        LocationSubject::Sets(sets) => sets.iter().flat_map(|set| resolve_members(set, several)).collect(),
        LocationSubject::Pattern { .. } => Vec::new(),
    }
}
