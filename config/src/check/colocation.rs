//! Checks of placement: contradictory colocations, colocation loops, resources without an allowed node.

use super::Check;
use super::pair::Pair;
use super::together::Together;
use crate::constraint::{LocationPreference, LocationSubject};
use crate::cycle::shortest_loops;
use crate::id::{NodeId, ResourceId};
use crate::position::ConfigPart;
use crate::role::Role;
use crate::score::Score;
use crate::written::{Configuration, Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Names of nodes.
type NodeSet<'c> = BTreeSet<&'c str>;

/// Outermost group or clone that contains a resource, by the name of the resource.
type OutermostResources<'c> = BTreeMap<&'c str, &'c Resource>;

impl<'c> Check<'c, '_, '_> {
    /// Reports contradictory, redundant and circular colocations.
    pub(super) fn check_colocations(&mut self) {
        let pairs = self.pairs();
        let together = Together::build(self.config, self.spots, &pairs);
        let tops = self.config.written.resources.iter();
        let wholes: OutermostResources<'_> =
            tops.flat_map(|top| top.with_contents().into_iter().map(move |part| (part.id.as_str(), top))).collect();
        let musts: Vec<&Pair<'_>> = pairs.iter().filter(|pair| pair.score.is_mandatory()).collect();
        for pair in &pairs {
            self.check_colocation(pair, &together, &wholes, &musts);
        }
        self.check_colocation_loops(&pairs, &wholes);
    }

    fn check_colocation(
        &mut self,
        pair: &Pair<'_>,
        together: &Together<'_>,
        wholes: &OutermostResources<'_>,
        musts: &[&Pair<'_>],
    ) {
        let (a, b) = (pair.dependent, pair.primary);
        let span = self.spots.colocations[pair.rule].clone();
        if a == b {
            return self.report.error(span, format!("colocation of `{a}` with itself"), None);
        }
        if self.report.is_full() {
            return self.report.error(span, String::new(), None);
        }
        let rules = &self.config.written.constraints.colocations;
        if pair.score.is_never() {
            let line = |at: usize| self.report.line(self.spots.colocations[at].start);
            let direct = || {
                let must = musts.iter().find(|must| must.contradicts(pair, rules))?;
                Some(format!("`{}` with `{}` (line {})", must.dependent, must.primary, line(must.rule)))
            };
            let reason = if pair.is_plain(rules) { together.reason(a, b, line) } else { None };
            if let Some(reason) = reason.or_else(direct) {
                let message = format!(
                    "this colocation keeps `{a}` and `{b}` apart, but other constraints keep them together: {reason}"
                );
                self.report.error(span, message, Some("remove one of these constraints".to_owned()));
            }
            return;
        }
        let rule = &rules[pair.rule];
        if rule.dependent_role == Some(Role::Promoted) && rule.primary_role.is_none() && pair.score.is_mandatory() {
            let message = format!("`{b}` decides where `{a}` is promoted, not the promotion scores of its agent");
            let hint = format!(
                "if `{b}` shall follow the promoted instance: dependent = \"{b}\", primary = \"{a}\", primary-role = \
                 \"promoted\""
            );
            self.report.warning(span.clone(), message, Some(hint));
        }
        let same = wholes.get(a).zip(wholes.get(b)).filter(|(one, other)| one.id == other.id).map(|(one, _)| *one);
        if let Some(whole) = same.filter(|_| pair.is_plain(rules)) {
            self.report_redundant(pair, whole, span);
        }
    }

    /// Reports a colocation between parts of the same group or clone.
    fn report_redundant(&mut self, pair: &Pair<'_>, whole: &Resource, span: Range<usize>) {
        let (a, b, name) = (pair.dependent, pair.primary, &whole.id);
        let what = match whole.kind {
            ResourceKind::Group(_) => "group",
            ResourceKind::Clone(_) => "clone",
            ResourceKind::Primitive(_) => return,
        };
        let message = format!("`{a}` and `{b}` are in the {what} `{name}`, which already keeps them together");
        if pair.direct {
            self.report.error(span, message, Some("remove this colocation".to_owned()));
        } else {
            self.report.warning(span, message, Some("name only one of them in this colocation".to_owned()));
        }
    }

    /// Reports loops of colocations. A dependent is placed after its primary, so no resource of a loop could be placed
    /// first. A group or clone counts as one resource, whose dependencies also apply to its promoted instances.
    fn check_colocation_loops(&mut self, pairs: &[Pair<'c>], wholes: &OutermostResources<'c>) {
        let unit = |name: &'c str| wholes.get(name).map_or(name, |whole| whole.id.as_str());
        let role = |role: Option<Role>| role.filter(|role| matches!(role, Role::Promoted | Role::Unpromoted));
        let mut numbers: BTreeMap<(&str, Option<Role>), usize> = BTreeMap::new();
        let mut names: Vec<&str> = Vec::new();
        let mut edges: Vec<Vec<usize>> = Vec::new();
        let mut number = |unit: &'c str, role: Option<Role>, edges: &mut Vec<Vec<usize>>| {
            *numbers.entry((unit, role)).or_insert_with(|| {
                names.push(unit);
                edges.push(Vec::new());
                names.len() - 1
            })
        };
        let mut rules: BTreeMap<(usize, usize), usize> = BTreeMap::new();
        for pair in pairs.iter().filter(|pair| pair.score > Score::ZERO) {
            let (one, other) = (unit(pair.dependent), unit(pair.primary));
            if one == other {
                continue;
            }
            let ends = [(one, role(pair.dependent_role)), (other, role(pair.primary_role))];
            let [from, to] = ends.map(|(unit, role)| {
                let whole = number(unit, None, &mut edges);
                let at = number(unit, role, &mut edges);
                if at != whole && !edges[at].contains(&whole) {
                    edges[at].push(whole);
                }
                at
            });
            edges[from].push(to);
            rules.entry((from, to)).or_insert(pair.rule);
        }
        let mut in_order: Vec<(usize, (usize, usize))> = rules.iter().map(|(edge, rule)| (*rule, *edge)).collect();
        in_order.sort_unstable();
        let in_order: Vec<(usize, usize)> = in_order.into_iter().map(|(_, edge)| edge).collect();
        let mut reported = BTreeSet::new();
        for cycle in shortest_loops(&edges, &in_order) {
            let hops = cycle.iter().zip(cycle.iter().cycle().skip(1));
            let used: BTreeSet<usize> = hops.filter_map(|hop| rules.get(&(*hop.0, *hop.1)).copied()).collect();
            let mut path: Vec<&str> = cycle.iter().chain(&cycle[..1]).map(|at| names[*at]).collect();
            path.dedup();
            path.truncate(12);
            if reported.insert(used.clone()) {
                self.report_colocation_loop(&used, &path.join(" -> "));
            }
        }
    }

    fn report_colocation_loop(&mut self, used: &BTreeSet<usize>, path: &str) {
        let Some(first) = used.first() else { return };
        let spots = &self.spots.colocations;
        let span = spots[*first].clone();
        let lines: Vec<String> =
            used.iter().take(10).map(|at| self.report.line(spots[*at].start).to_string()).collect();
        let message = format!("colocation loop: {path}");
        let hint = match lines.as_slice() {
            [line] => format!("name each resource only once in the colocation in line {line}"),
            _ => format!("a colocation applies in both directions; remove one of those in lines {}", lines.join(", ")),
        };
        self.report.error(span, message, Some(hint));
    }

    /// Reports resources without an allowed node, and colocated resources without a common node.
    pub(super) fn check_placement(&mut self) {
        // Constraints may be missing if some lines could not be parsed.
        if self.report.has_broken_lines() {
            return;
        }
        let pairs = self.pairs();
        let together = Together::build(self.config, self.spots, &pairs);
        let allowed = self.allowed_nodes();
        for name in &together.names {
            if allowed.get(*name).is_some_and(NodeSet::is_empty) {
                let spot = self.spots.find_position(&ConfigPart::Resource((*name).clone()));
                let span = spot.unwrap_or_else(|| self.spots.position(&ConfigPart::Group((*name).clone())));
                let message = format!("no node is allowed to run `{name}`");
                let hint = Some("allow a node with `prefer`, or remove an `avoid`".to_owned());
                self.report.warning(span, message, hint);
            }
        }
        for set in together.sets() {
            let each: Vec<_> = set.iter().filter_map(|name| Some((*name, allowed.get(*name)?))).collect();
            let is_common = |node: &&str| each.iter().all(|(_, nodes)| nodes.contains(node));
            let has_common = each.first().is_none_or(|(_, nodes)| nodes.iter().any(is_common));
            if !has_common && each.iter().all(|(_, nodes)| !nodes.is_empty()) {
                self.report_no_common_node(&set, &each, &pairs);
            }
        }
    }

    /// Returns the allowed nodes of each resource, as far as they are known. Unrestricted resources can be absent.
    fn allowed_nodes(&self) -> BTreeMap<&'c ResourceId, NodeSet<'c>> {
        let config = self.config;
        let members: BTreeSet<&ResourceId> = self.spots.groups.values().flatten().collect();
        let mut sums: BTreeMap<&str, BTreeMap<&str, Score>> = BTreeMap::new();
        let mut unknown: BTreeSet<&str> = BTreeSet::new();
        if !config.properties.symmetric_cluster {
            unknown = indirectly_allowed(&config.written);
        }
        for (resource, on) in
            config.written.constraints.locations.iter().filter_map(|location| location.unconditional_score())
        {
            if config.nodes.contains_key(on.node.as_str()) {
                *sums.entry(resource).or_default().entry(&on.node).or_default() += on.score;
            } else {
                unknown.insert(resource);
            }
        }
        // In an opt-in cluster, location constraints of a group also allow its members, and the other way round.
        let elsewhere = |name: &ResourceId| match self.spots.groups.get(name) {
            Some(group) => group.iter().any(|member| sums.contains_key(member.as_str())),
            None => members.contains(name),
        };
        let mut allowed = BTreeMap::new();
        for name in
            config.resources.keys().chain(self.spots.groups.keys()).filter(|name| !unknown.contains(name.as_str()))
        {
            let nodes = match sums.get(name.as_str()) {
                Some(sums) if config.properties.symmetric_cluster => {
                    if !sums.values().any(|score| score.is_never()) {
                        continue;
                    }
                    let is_allowed = |node: &&str| sums.get(node).is_none_or(|score| !score.is_never());
                    config.nodes.keys().map(NodeId::as_str).filter(is_allowed).collect()
                }
                Some(sums) => sums.iter().filter(|(_, score)| **score >= Score::ZERO).map(|(node, _)| *node).collect(),
                None if config.properties.symmetric_cluster || elsewhere(name) => continue,
                None => NodeSet::new(),
            };
            allowed.insert(name, nodes);
        }
        allowed
    }

    fn report_no_common_node(&mut self, set: &[&ResourceId], each: &[(&ResourceId, &NodeSet<'_>)], pairs: &[Pair<'_>]) {
        let limited = each.iter().filter(|(_, allowed)| allowed.len() < self.config.nodes.len()).take(6);
        let shown = limited
            .map(|(name, allowed)| format!("`{name}` only on {}", Vec::from_iter(allowed.iter().copied()).join(", ")));
        let message =
            format!("no node can run all of these colocated resources: {}", shown.collect::<Vec<_>>().join("; "));
        let names: BTreeSet<&str> = set.iter().map(|name| name.as_str()).collect();
        let must = pairs.iter().find(|pair| pair.score.is_mandatory() && names.contains(pair.dependent));
        let rule = must.map(|pair| self.spots.colocations[pair.rule].clone());
        let group = set.iter().find_map(|name| self.spots.find_position(&ConfigPart::Group((*name).clone())));
        let hint = "remove the colocation, or allow a common node".to_owned();
        self.report.error(rule.or(group).unwrap_or(0..0), message, Some(hint));
    }
}

/// Returns the resources whose allowed nodes are unknown, because a location constraint uses a rule, pattern, set, tag
/// or template, or names the enclosing clone.
fn indirectly_allowed(written: &Configuration) -> BTreeSet<&str> {
    let is_plain = |it: &&Resource| matches!(it.kind, ResourceKind::Primitive(_) | ResourceKind::Group(_));
    let plain = written.resources.iter().flat_map(Resource::with_contents).filter(is_plain);
    let plain: BTreeSet<&str> = plain.map(|it| it.id.as_str()).collect();
    let mut named: BTreeSet<&str> = BTreeSet::new();
    let mut all = false;
    for location in written.constraints.locations.iter().filter(|it| it.id != crate::Addition::NotGiven) {
        match (&location.subject, &location.preference) {
            (LocationSubject::Resource(name), LocationPreference::Rule(_)) => _ = named.insert(name),
            (LocationSubject::Resource(name), LocationPreference::Node(_)) if plain.contains(name.as_str()) => {}
            (LocationSubject::Resource(name), LocationPreference::Node(_)) => _ = named.insert(name),
            (LocationSubject::Sets(sets), _) => {
                named.extend(sets.iter().flat_map(|set| &set.members).map(String::as_str))
            }
            (LocationSubject::Pattern { .. }, _) => all = true,
        }
    }
    for tag in &written.tags {
        if named.contains(tag.id.as_str()) {
            named.extend(tag.members.iter().map(String::as_str));
        }
    }
    let mut opened = BTreeSet::new();
    for top in &written.resources {
        let contents = top.with_contents();
        let is_named = |it: &&Resource| {
            named.contains(it.id.as_str()) || it.template.as_deref().is_some_and(|template| named.contains(template))
        };
        if all || contents.iter().any(is_named) {
            opened.extend(contents.iter().map(|it| it.id.as_str()));
        }
    }
    opened
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_nodes_of_a_large_cluster_are_distinguished() {
        let node = |at| format!("[nodes.r{at:03}]\naddresses = [\"10.0.1.{at}\"]\nrole = \"remote\"\n");
        let nodes: String = (1..=100).map(node).collect();
        let text = format!(
            "[cluster]\nname = \"c\"\n[nodes.s]\naddresses = [\"10.0.0.1\"]\n{nodes}[properties]\nsymmetric-cluster = \
             false\n[resources.a]\nrun = \"a\"\nprefer.r001 = 1\n[resources.b]\nrun = \"b\"\nprefer.r065 = 1\n\
             [[colocation]]\ndependent = \"a\"\nprimary = \"b\"\n"
        );
        let problems = format!("{:?}", crate::parse(&text).problems);
        assert!(problems.contains("`a` only on r001; `b` only on r065"), "{problems}");
    }
}
