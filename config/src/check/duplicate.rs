//! Checks for duplicates: names, group members, devices of a level, constraints.

use super::Check;
use super::together::Together;
use crate::agent::{AgentRef, Container, Service};
use crate::claim::Claim;
use crate::constraint::{LocationScore, OrderAction, OrderKind};
use crate::id::ResourceId;
use crate::position::ConfigPart;
use crate::replica::REPLICA;
use crate::written::ResourceKind;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

impl<'c> Check<'c, '_, '_> {
    /// Reports nodes or resources whose names differ only in case. Host names and some agents ignore case.
    pub(super) fn check_similar_names(&mut self) {
        let nodes = self.config.nodes.keys().map(|it| ("nodes", it.as_str(), ConfigPart::Node(it.clone())));
        let resources = self.config.resources.keys();
        let resources = resources.map(|it| ("resources", it.as_str(), ConfigPart::Resource(it.clone())));
        let mut seen = BTreeMap::new();
        for (kind, name, part) in nodes.chain(resources) {
            if let Some(other) = seen.insert((kind, name.to_ascii_lowercase()), name) {
                let message = format!("the {kind} `{other}` and `{name}` differ only in upper and lower case");
                self.report.reject_new(self.spots.position(&part), message, Some("rename one of them".to_owned()));
            }
        }
    }

    /// Reports two resources that manage the same unit or container: one would stop what the other starts.
    pub(super) fn check_unique_services(&mut self) {
        let mut users: BTreeMap<String, &ResourceId> = BTreeMap::new();
        for (name, agent) in &self.config.resources {
            let services = match agent {
                AgentRef::Service(Service::Unit(unit)) => vec![format!("the same unit, {unit}")],
                AgentRef::Service(Service::Container(container)) => self.container_services(name, container),
                _ => continue,
            };
            let mut shared = services.into_iter().filter_map(|what| Some((users.insert(what.clone(), name)?, what)));
            if let Some((other, what)) = shared.next() {
                let (message, hint) = (format!("`{name}` and `{other}` manage {what}"), "remove one of the two");
                let span = self.spots.position(&ConfigPart::Resource(name.clone()));
                self.report.error(span, message, Some(hint.to_owned()));
            }
        }
    }

    /// Rejects two resources for one address or one disk. Nothing would keep them on the same node.
    pub(super) fn check_claims(&mut self) {
        let config = self.config;
        let together = LazyCell::new(|| Together::build(config, self.spots, &self.pairs()).sets());
        let companions = |name| together.iter().find(|set| set.contains(&name)).cloned().unwrap_or_else(|| vec![name]);
        let may_run = |name, node| companions(name).iter().all(|it| config.allowed_nodes(it.as_str()).contains(node));
        let (mut owners, mut found) = (BTreeMap::<String, Vec<(&ResourceId, Claim)>>::new(), Vec::new());
        for (name, claim) in
            config.resources.keys().flat_map(|name| config.claims(name).into_iter().map(move |it| (name, it)))
        {
            let conflicts = |(other, theirs): &&(&'c ResourceId, Claim)| {
                let are_parts = claim.part.is_some() && theirs.part.is_some() && claim.part != theirs.part;
                let is_same_group = config.group_of(name).is_some_and(|it| it.chain(other.as_str()).is_some());
                *other != name
                    && !(are_parts && (is_same_group || companions(name).contains(other)))
                    && (!claim.is_local || config.nodes.keys().any(|it| may_run(name, it) && may_run(other, it)))
            };
            let earlier = owners.entry(claim.object.clone()).or_default();
            if let Some((other, theirs)) = earlier.iter().find(conflicts) {
                let hint = match (claim.part.is_some() && theirs.part.is_some(), claim.is_local) {
                    (true, _) => "put them into one group, so that they run on the same node",
                    (_, true) => {
                        "remove one of the two; if each node has a disk of its own, separate them with `avoid`"
                    }
                    _ => "remove one of the two",
                };
                found.push((name, format!("`{name}` and `{other}` manage the same {}", claim.object), hint));
            }
            earlier.push((name, claim));
        }
        for (name, message, hint) in found {
            let span = self.spots.position(&ConfigPart::Resource(name.clone()));
            self.report.reject_new(span, message, Some(hint.to_owned()));
        }
    }

    /// Returns the names of a resource's containers. Reports names and addresses that its instances would share.
    fn container_services(&mut self, name: &ResourceId, container: &Container) -> Vec<String> {
        if container.is_replicated {
            let numbers = 0..self.config.replicas_of(name);
            return numbers.map(|number| format!("containers with the same name, {name}.{number}")).collect();
        }
        let is_cloned = || {
            let chain = self.config.written.chain(name.as_str()).unwrap_or_default();
            chain.iter().any(|part| matches!(part.kind, ResourceKind::Clone(_)))
        };
        let error = if container.address.is_some() && is_cloned() {
            Some(format!("all instances of `{name}` would have the same address"))
        } else {
            container
                .mounts
                .iter()
                .any(|it| it.contains(REPLICA))
                .then(|| format!("`{name}` has `{REPLICA}`, but no replicas"))
        };
        if let Some(message) = error {
            let span = self.spots.position(&ConfigPart::Resource(name.clone()));
            self.report.error(span, message, Some("set `replicas`, without a clone".to_owned()));
        }
        vec![format!("containers with the same name, {name}")]
    }

    /// Reports resources that are listed twice in a group or belong to two groups.
    pub(super) fn check_group_members(&mut self) {
        let mut group_of: BTreeMap<&ResourceId, &ResourceId> = BTreeMap::new();
        let mut groups: Vec<_> = self.spots.groups.iter().collect();
        groups.sort_by_key(|(name, _)| self.spots.position(&ConfigPart::Group((*name).clone())).start);
        for (group, members) in groups {
            for (at, member) in members.iter().enumerate() {
                let Some(other) = group_of.insert(member, group) else { continue };
                let span = self.spots.position(&ConfigPart::Member(group.clone(), at));
                let message = if other == group {
                    format!("the group `{group}` lists `{member}` twice")
                } else {
                    format!("`{member}` is a member of two groups, `{other}` and `{group}`")
                };
                self.report.error(span, message, None);
            }
        }
    }

    /// Reports devices that are listed twice in a fencing level.
    pub(super) fn check_levels(&mut self) {
        for (node, levels) in &self.config.levels {
            for (at, level) in levels.iter().enumerate() {
                let mut seen = BTreeSet::new();
                for (place, device) in level.devices.iter().enumerate() {
                    if !seen.insert(device) {
                        let span = self.spots.position(&ConfigPart::LevelDevice(node.clone(), at, place));
                        self.report.error(span, format!("the level lists the fence device `{device}` twice"), None);
                    }
                }
            }
        }
    }

    /// Reports duplicate and contradictory constraints.
    pub(super) fn check_duplicate_constraints(&mut self) {
        self.check_duplicate_locations();
        self.check_duplicate_colocations();
        self.check_duplicate_orders();
    }

    fn check_duplicate_colocations(&mut self) {
        let mut seen = BTreeMap::new();
        for (it, span) in self.config.written.constraints.colocations.iter().zip(&self.spots.colocations) {
            if !it.sets.is_empty() || it.node_attribute.is_some() {
                continue;
            }
            let pair = (&it.dependent, it.dependent_role, &it.primary, it.primary_role, it.score);
            let line = self.report.line(span.start);
            let first = *seen.entry(pair).or_insert(line);
            if first != line {
                self.report.warning(span.clone(), format!("duplicate of the colocation in line {first}"), None);
            }
        }
    }

    /// Reports duplicate orders, and orders that a symmetrical one already implies in reverse.
    fn check_duplicate_orders(&mut self) {
        let orders = &self.config.written.constraints.orders;
        let mut seen: BTreeMap<_, usize> = BTreeMap::new();
        for (at, it) in orders.iter().enumerate() {
            if !it.sets.is_empty() || !it.require_all || it.kind == OrderKind::Serialize {
                continue;
            }
            let line = |of: usize| self.report.line(self.spots.orders[of].start);
            let mirror = (&it.then, it.then_action.reverse(), &it.first, it.first_action.reverse());
            let other = seen.get(&mirror).filter(|other| it.symmetrical && orders[**other].symmetrical);
            if let Some(&other) = other {
                // Keep the constraint for the starts, which is easier to understand.
                let takes_down = matches!(it.first_action, OrderAction::Stop | OrderAction::Demote);
                let (stays, goes) = if takes_down { (other, at) } else { (at, other) };
                let message =
                    format!("redundant: the symmetrical order in line {} also applies in reverse", line(stays));
                self.report.warning(self.spots.orders[goes].clone(), message, Some("remove this order".to_owned()));
                continue;
            }
            let first = *seen.entry((&it.first, it.first_action, &it.then, it.then_action)).or_insert(at);
            if first != at {
                let message = format!("duplicate of the order in line {}", line(first));
                self.report.warning(self.spots.orders[at].clone(), message, None);
            }
        }
    }

    fn check_duplicate_locations(&mut self) {
        let mut seen: BTreeMap<_, Vec<(&LocationScore, u32)>> = BTreeMap::new();
        for (location, span) in self.config.written.constraints.locations.iter().zip(&self.spots.locations) {
            let Some((resource, on)) = location.unconditional_score() else { continue };
            let earlier = seen.entry((resource, &on.node)).or_default();
            if let Some((_, line)) = earlier.iter().find(|(other, _)| other.score == on.score) {
                let message = format!("`{resource}` has the same score for `{}` in line {line}", on.node);
                self.report.warning(span.clone(), message, Some("the scores add up".to_owned()));
                continue;
            }
            let extremes = |a: &LocationScore, b: &LocationScore| a.score.is_never() && b.score.is_mandatory();
            if let Some((other, line)) = earlier.iter().find(|(it, _)| extremes(it, on) || extremes(on, it)) {
                let message =
                    format!("`{resource}` is {} on `{}` here, but {} in line {line}", on.score, on.node, other.score);
                self.report.error(span.clone(), message, Some("remove one of the two".to_owned()));
            }
            earlier.push((on, self.report.line(span.start)));
        }
    }
}
