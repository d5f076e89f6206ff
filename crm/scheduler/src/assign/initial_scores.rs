//! Initial scores of each resource: node lists, location constraints, health, stickiness, failures.

use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::{ABSENT, MANDATORY, NEVER, add};
use crate::constraint::Location;
use crate::facts::failure;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::situation::Discovery;
use config::Score;

impl Draft<'_> {
    /// Sets all scores that do not depend on the placement of other resources.
    pub(crate) fn set_initial_scores(&mut self) {
        self.list_nodes();
        self.note_cause(|| ScoreCause::Listed);
        self.apply_bans();
        self.apply_health();
        for (at, location) in self.constraints.locations.iter().enumerate() {
            self.apply_location(location.resource, location, LocationExtent::Full);
            self.note_cause(|| ScoreCause::Location(at));
        }
        self.apply_tickets();
        for resource in self.facts.all_resources().filter(|&resource| self.facts[resource].is_primitive()) {
            self.keep_unmanaged(resource);
            self.add_stickiness(resource);
        }
        self.apply_failures();
        self.apply_exclusive_discovery();
    }

    /// In a symmetric cluster, allows all nodes to every resource.
    fn list_nodes(&mut self) {
        let written = &self.facts.situation.configuration.nodes;
        let nodes: Vec<(NodeIx, i32)> = self
            .facts
            .all_nodes()
            .map(|node| (node, written.iter().find(|written| written.name == self.facts[node].name)))
            .map(|(node, written)| (node, written.map_or(0, |written| written.score.value())))
            .collect();
        for resource in self.facts.all_resources() {
            if self.facts.options.symmetric_cluster {
                nodes.iter().for_each(|&(node, score)| self.scores[(resource, node)] = score);
            }
        }
    }

    /// Forbids nodes because of recorded failures or unusable agents, and all nodes to removed resources, unless
    /// they may keep running.
    fn apply_bans(&mut self) {
        for resource in self.facts.all_resources() {
            for (node, reason) in &self.facts[resource].bans {
                self.add_score(resource, *node, NEVER);
                self.note_cause(|| ScoreCause::Ban(reason.clone()));
                self.add_reason(resource, reason.clone());
            }
            if self.facts[resource].removed {
                self.forbid_all_nodes(resource);
                self.note_cause(|| ScoreCause::Removed);
            }
        }
    }

    /// Adds the health scores of nodes. Negative ones do not apply to resources that are allowed on unhealthy nodes.
    fn apply_health(&mut self) {
        for node in self.facts.all_nodes() {
            let score = self.facts[node].health;
            if score == Score::ZERO {
                continue;
            }
            let location = Location {
                id: "node-health".to_string().into(),
                resource: ResourceIx(0),
                role: None,
                nodes: vec![(node, score)],
                discovery: Discovery::Always,
            };
            for &top in &self.facts.tops {
                if score > Score::ZERO || !self.facts[top].meta.allow_unhealthy_nodes {
                    self.apply_location(top, &location, LocationExtent::Full);
                }
            }
            self.note_cause(|| ScoreCause::Health);
        }
    }

    /// Adds the scores of a location constraint to a resource and its parts. In a colocated group only the first member
    /// gets all of them, because it decides for the others.
    fn apply_location(&mut self, resource: ResourceIx, location: &Location, extent: LocationExtent) {
        let here = &self.facts[resource];
        self.apply_location_to_one(resource, location, extent);
        let together = here.is_group() && here.meta.collocated;
        let held = here.children.iter().position(|&member| together && self.held_node(member).is_some());
        for (at, &child) in here.children.iter().enumerate() {
            let follows_held = held.is_some_and(|held| held < at) && self.managed[child.at()];
            let of_later = if follows_held { LocationExtent::Bans } else { LocationExtent::List };
            self.apply_location(child, location, if together && at > 0 { extent.min(of_later) } else { extent });
        }
    }

    fn apply_location_to_one(&mut self, resource: ResourceIx, location: &Location, extent: LocationExtent) {
        if location.role.is_some_and(|role| role != self.next_role[resource.at()]) {
            return;
        }
        for &(node, score) in &location.nodes {
            let counts = extent == LocationExtent::Full || (extent == LocationExtent::Bans && score.is_never());
            self.scores.add(resource, node, if counts { score.value() } else { 0 });
        }
        if location.discovery == Discovery::Exclusive {
            let named = self.scores.exclusive_nodes(resource);
            location.nodes.iter().for_each(|(node, _)| named[node.at()] = true);
        }
    }

    /// Restricts resources with exclusive discovery to the nodes that their location constraints name.
    fn apply_exclusive_discovery(&mut self) {
        for resource in self.facts.all_resources() {
            let top = self.facts.top_level(resource);
            if self.scores.is_exclusive(resource) || self.scores.is_exclusive(top) {
                self.scores.forbid_unnamed(resource);
            }
        }
        self.note_cause(|| ScoreCause::NotOpened);
    }

    /// Keeps an unmanaged resource on its current node, regardless of other scores. This does not apply to a blocked
    /// resource that is active on several nodes.
    fn keep_unmanaged(&mut self, resource: ResourceIx) {
        let here = &self.facts[resource];
        if !here.managed && (here.meta.unmanaged_reason.is_some() || here.on.len() == 1) {
            let stickiness = here.meta.stickiness.map_or(0, |score| score.value());
            for &node in &here.on {
                self.kept.push((resource, node, add(self.scores[(resource, node)], stickiness)));
                self.add_score(resource, node, MANDATORY);
            }
            self.note_cause(|| ScoreCause::Unmanaged);
        }
    }

    /// Adds the stickiness of a resource that is active on exactly one node, if this node is allowed.
    fn add_stickiness(&mut self, resource: ResourceIx) {
        let here = &self.facts[resource];
        let stickiness = here.meta.stickiness.map_or(0, |score| score.value());
        if !self.managed[resource.at()] || stickiness < 1 {
            return;
        }
        let [node] = here.on[..] else { return };
        if self.facts.options.symmetric_cluster || self.scores[(resource, node)] != ABSENT {
            self.add_score(resource, node, stickiness);
            self.note_cause(|| ScoreCause::Stickiness);
        }
    }

    /// Forbids nodes with too many failures. For an anonymous clone, this applies to all instances.
    fn apply_failures(&mut self) {
        for &(resource, node) in self.facts.failures.counts.keys() {
            let cleared = self.facts.failures.get(resource, node).is_some_and(|failures| failures.clear.is_some());
            if cleared || !self.has_failed_too_often(resource, node) {
                continue;
            }
            let top = self.facts.top_level(resource);
            let shared = self.facts[top].is_clone() && !self.facts[resource].unique;
            let failures = self.facts.failures.count(resource, node).min(failure::INFINITE);
            let node_name = self.facts[node].name.clone();
            self.add_reason(resource, Reason::TooManyFailures { node: node_name, count: failures });
            self.add_score(if shared { top } else { resource }, node, NEVER);
            let threshold = self.facts[resource].meta.migration_threshold.unwrap_or(i64::from(MANDATORY));
            self.note_cause(|| ScoreCause::Failures(failures, threshold));
        }
    }

    /// Returns `true` if the failures of a resource on a node have reached its migration threshold. Ignored ones do not
    /// count.
    pub(crate) fn has_failed_too_often(&self, resource: ResourceIx, node: NodeIx) -> bool {
        let threshold = self.facts[resource].meta.migration_threshold.unwrap_or(i64::from(MANDATORY));
        let failures = self.facts.failures.get(resource, node).map_or(0, |it| it.count.min(it.relevant));
        threshold != 0 && failures > 0 && failures >= threshold
    }
}

/// Part of a location constraint that applies to a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum LocationExtent {
    /// Adds the nodes to the list, without scores.
    List,
    /// Also forbids nodes: for the members of a group after an unmanaged one, which cannot leave such a node.
    Bans,
    /// Applies the whole constraint.
    Full,
}
