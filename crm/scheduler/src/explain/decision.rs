//! Explains the planned change of a resource and the choice of its node.

use super::Explainer;
use crate::assign::ledger::ScoreCause;
use crate::constraint::Colocation;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use config::Score;
use std::iter::successors;

/// Maximum number of colocations to follow from a resource to the one that determines its node.
const MAX_COLOCATIONS: usize = 16;

impl Explainer<'_, '_> {
    /// Describes the planned change of a primitive and the reason for its node.
    pub(super) fn describe_decision(&self, resource: ResourceIx) -> String {
        let here = &self.facts[resource];
        let on = &here.on;
        let untouched = !self.assignment.managed[resource.at()]
            || here.blocked.is_some()
            || self.assignment.frozen[resource.at()].is_some();
        if untouched && !on.is_empty() {
            return format!("stays as it is on {}", self.join_node_names(on));
        }
        let Some(node) = self.assignment.node(resource) else { return self.describe_stop(resource, on) };
        let (name, role) = (self.node_name(node), self.describe_promotion(resource));
        let others: Vec<NodeIx> = on.iter().copied().filter(|&other| other != node).collect();
        let held = self.is_start_blocked(resource);
        if held && !on.is_empty() {
            return if self.cannot_stop(resource) {
                format!("stays on {}", self.join_node_names(on))
            } else {
                self.describe_stop(resource, on)
            };
        }
        let what = match (on.contains(&node), others.is_empty()) {
            (true, true) => format!("stays on {name}"),
            (true, false) => format!("stays on {name}, and stops on {}", self.join_node_names(&others)),
            (false, true) if held || self.lacks_quorum(resource) => format!("would start on {name}"),
            (false, false) if self.lacks_quorum(resource) => {
                format!("would move from {} to {name}", self.join_node_names(&others))
            }
            (false, true) => format!("starts on {name}"),
            (false, false) => format!("moves from {} to {name}", self.join_node_names(&others)),
        };
        let settled = self.assignment.because[resource.at()].first();
        match settled.filter(|because| matches!(because, Reason::LeadsOn | Reason::LeadsBack | Reason::MovesAgain)) {
            Some(because) => format!("{what}{role}: {because}"),
            None => format!("{what}{role}: {}{}", self.compare_scores(resource, node), self.describe_spread(resource)),
        }
    }

    /// Describes the nodes that `spread` rules out, if there are any.
    fn describe_spread(&self, resource: ResourceIx) -> String {
        let own = self.assignment.ledger.iter().filter(|it| it.resource == resource);
        let nodes: Vec<NodeIx> =
            own.filter(|it| matches!(it.cause, ScoreCause::Spread(..))).map(|it| it.node).collect();
        nodes.first().map(|_| format!("; `spread` rules out {}", self.join_node_names(&nodes))).unwrap_or_default()
    }

    /// Describes the planned state of a resource that is on these nodes now and will not run after the transition.
    fn describe_stop(&self, resource: ResourceIx, on: &[NodeIx]) -> String {
        let reachable: Vec<NodeIx> = on.iter().copied().filter(|&node| !self.facts[node].unclean).collect();
        match (on.is_empty(), reachable.is_empty()) {
            (true, _) if !self.facts[resource].managed && self.facts.all_nodes().any(|it| self.facts[it].unclean) => {
                "is not known to run on any node".to_string()
            }
            (true, _) => "runs nowhere".to_string(),
            (false, true) => {
                format!("is not started on another node, because it may still run on {}", self.join_node_names(on))
            }
            (false, false) => format!("stops on {}", self.join_node_names(&reachable)),
        }
    }

    pub(super) fn join_node_names(&self, nodes: &[NodeIx]) -> String {
        let names: Vec<String> = nodes.iter().map(|&node| self.node_name(node)).collect();
        match names.as_slice() {
            [others @ .., last] if others.len() > 1 => format!("{} and {last}", others.join(", ")),
            few => few.join(" and "),
        }
    }

    /// Describes the planned promotion and its score.
    fn describe_promotion(&self, resource: ResourceIx) -> String {
        let Some(score) = self.promotion_score(resource) else { return String::new() };
        match self.assignment.role(resource) {
            Role::Promoted if self.is_promotion_blocked(resource) => ", not promoted yet".to_string(),
            Role::Promoted => format!(", promoted there (promotion score {score})"),
            _ => {
                let clone = self.clone_of(resource);
                let instance = clone.and_then(|clone| self.instance_of(clone, resource)).unwrap_or(resource);
                match (self.promoted_on(resource).is_empty(), self.hindering_entries(instance).is_empty()) {
                    // This obstacle has its own message.
                    (true, false) => ", not promoted".to_string(),
                    (false, false) => format!(", not promoted ({})", self.describe_hindrances(instance)),
                    (_, true) => format!(", not promoted (promotion score {score})"),
                }
            }
        }
    }

    /// Returns the promotion score of an instance, or of the instance that contains the resource.
    pub(super) fn promotion_score(&self, resource: ResourceIx) -> Option<Score> {
        let own = self.assignment.promotion[resource.at()];
        own.or_else(|| self.facts[resource].parent.and_then(|parent| self.promotion_score(parent)))
    }

    /// Compares the assigned node with the next best one.
    fn compare_scores(&self, resource: ResourceIx, node: NodeIx) -> String {
        let score = self.assignment.score(resource, node).unwrap_or(0);
        let others = self
            .sorted_nodes(resource)
            .into_iter()
            .filter(|&other| other != node && self.node_obstacle(other).is_none());
        let rival = others
            .filter_map(|other| Some((other, self.assignment.score(resource, other)?)))
            .max_by_key(|&(_, score)| score);
        match rival {
            Some((other, next)) if next >= 0 && next < score => {
                format!("its score is {} there, and {next} on {}", self.format_score(score), self.node_name(other))
            }
            Some((other, next)) if next == score && score >= 0 => {
                let habit = self.facts[resource].on.contains(&node);
                let why = if habit {
                    "it runs there"
                } else {
                    "fewer resources were placed there, or the name of the node comes first"
                };
                format!("its score is {} there as on {}, and {why}", self.format_score(score), self.node_name(other))
            }
            Some((_, next)) if next >= 0 => "the instances of its clone are distributed over the nodes".to_string(),
            Some(_) | None => {
                self.explain_colocation(resource, node).unwrap_or_else(|| "the only node left for it".to_string())
            }
        }
    }

    /// Explains a node that was chosen because one colocation forbids all others. If the primary follows another
    /// resource, the reason is that of the first resource in the chain.
    fn explain_colocation(&self, resource: ResourceIx, node: NodeIx) -> Option<String> {
        let of = self.deciding_colocation(resource, node)?;
        let next = |&it: &ResourceIx| self.deciding_colocation(it, node).map(|of| of.primary);
        let first = successors(Some(of.primary), next).take(MAX_COLOCATIONS).last()?;
        let why = match self.deciding_colocation(first, node) {
            Some(_) => String::new(),
            None => format!(" ({})", self.compare_scores(first, node)),
        };
        let (whom, first) = (&self.facts[of.primary].id, &self.facts[first].id);
        Some(match (of.implied, whom == first) {
            (true, _) => format!("it is with its group {}, which is there because of {first}{why}", of.id),
            (false, true) => format!("it must run with {whom}, which is there{why}"),
            (false, false) => format!("it must run with {whom}, which is there because of {first}{why}"),
        })
    }

    /// Returns the colocation that alone forbids all other usable nodes.
    fn deciding_colocation(&self, resource: ResourceIx, node: NodeIx) -> Option<&Colocation> {
        let others = self.facts.all_nodes().filter(|&other| other != node && self.node_obstacle(other).is_none());
        let mut ends = others.map(|other| match self.forbidding_entry(resource, other)?.cause {
            ScoreCause::Follows(at, Some(place)) if place == node => Some(at),
            _ => None,
        });
        let first = ends.next()??;
        let of = &self.constraints.colocations[first as usize];
        let in_group = self.facts[resource].parent.is_some_and(|parent| self.facts[parent].is_group());
        (ends.all(|end| end == Some(first)) && (!of.implied || in_group)).then_some(of)
    }

    fn format_score(&self, score: i32) -> String {
        crate::assign::score::to_score(score).to_string()
    }
}
