//! Location constraints: determines the node scores for each constrained resource.

use super::{Constraints, Location, name};
use crate::facts::{Facts, operation};
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use crate::rule::{self, RuleContext};
use crate::situation::{self, LocationPreference, LocationRule, LocationSubject, RuleScore};
use crate::word;
use config::Score;
use regex_lite::Regex;
use std::collections::BTreeMap;

/// Resolves all configured location constraints.
pub(crate) fn resolve(facts: &Facts<'_>, constraints: &mut Constraints) {
    let nodes = facts.all_nodes().map(|node| (facts[node].name.to_ascii_lowercase(), node)).collect();
    let mut resolver = LocationResolver { facts, nodes, found: &mut constraints.locations };
    for written in &facts.situation.configuration.constraints.locations {
        resolver.resolve_constraint(written);
    }
}

/// Returns the role that a constraint applies to. Instances start unpromoted before they are promoted, so only
/// `Promoted` and `Stopped` make a difference.
fn role_filter(named: Option<Role>) -> Option<Role> {
    named.filter(|role| matches!(role, Role::Promoted | Role::Stopped))
}

struct LocationResolver<'r, 'a> {
    facts: &'r Facts<'a>,
    nodes: BTreeMap<String, NodeIx>,
    found: &'r mut Vec<Location>,
}

impl LocationResolver<'_, '_> {
    fn resolve_constraint(&mut self, written: &situation::Location) {
        let role = written.role;
        match &written.subject {
            LocationSubject::Resource(named) => {
                for resource in name::resources(self.facts, named) {
                    self.add_for_resource(written, resource, role, &[]);
                }
            }
            LocationSubject::Pattern { expression, negated } => self.resolve_pattern(written, expression, *negated),
            LocationSubject::Sets(sets) => {
                for set in sets {
                    for member in &set.members {
                        for resource in name::resources(self.facts, member) {
                            self.add_for_resource(written, resource, set.role.or(role), &[]);
                        }
                    }
                }
            }
        }
    }

    /// Adds a location constraint with a pattern for all top-level resources that match.
    fn resolve_pattern(&mut self, written: &situation::Location, expression: &str, negated: bool) {
        let Ok(regex) = Regex::new(expression) else { return };
        for &top in &self.facts.tops {
            let matched = regex.captures(&self.facts[top].id);
            if matched.is_some() == negated {
                continue;
            }
            let captures: Vec<String> = matched
                .map(|groups| groups.iter().map(|g| g.map_or("", |g| g.as_str()).to_string()).collect())
                .unwrap_or_default();
            self.add_for_resource(written, top, written.role, &captures);
        }
    }

    fn add_for_resource(
        &mut self,
        written: &situation::Location,
        resource: ResourceIx,
        role: Option<Role>,
        captures: &[String],
    ) {
        match &written.preference {
            LocationPreference::Node(preference) => {
                let Some(&node) = self.nodes.get(&preference.node.to_ascii_lowercase()) else { return };
                self.add_location(written, resource, role, vec![(node, preference.score)]);
            }
            LocationPreference::Rule(rule) => {
                self.add_location(written, resource, role, self.node_scores(rule, resource, captures));
            }
        }
    }

    /// Returns the nodes on which a rule matches, with their scores.
    fn node_scores(&self, rule: &LocationRule, resource: ResourceIx, captures: &[String]) -> Vec<(NodeIx, Score)> {
        let here = &self.facts[resource];
        let by_node = here.has_rules_in_params();
        let mut nodes = Vec::new();
        for node in self.facts.all_nodes() {
            let of_node = by_node.then(|| operation::parameters(self.facts, resource, Some(node)));
            let context = RuleContext {
                now_ms: self.facts.situation.now_ms,
                node: Some(&self.facts[node].attributes),
                params: Some(of_node.as_ref().unwrap_or(&here.params)),
                meta: Some(&here.meta_attributes),
                captures,
                ..RuleContext::default()
            };
            if rule::holds(&rule.rule, &context) {
                nodes.push((node, self.score_value(&rule.score, node, captures)));
            }
        }
        nodes
    }

    /// Returns the score that a rule sets for a node. If it is an attribute's value, nodes without the attribute are
    /// forbidden.
    fn score_value(&self, score: &RuleScore, node: NodeIx, captures: &[String]) -> Score {
        match score {
            RuleScore::Score(score) => *score,
            RuleScore::Attribute(attribute) => {
                match self.facts[node].attributes.get(&*rule::expand_captures(attribute, captures)) {
                    Some(text) if !text.is_empty() => word::parse_score(text).unwrap_or_default(),
                    _ => Score::NEVER,
                }
            }
        }
    }

    fn add_location(
        &mut self,
        written: &situation::Location,
        resource: ResourceIx,
        role: Option<Role>,
        nodes: Vec<(NodeIx, Score)>,
    ) {
        let role = role_filter(role);
        self.found.push(Location { id: written.id.clone(), resource, role, nodes, discovery: written.discovery });
    }
}
