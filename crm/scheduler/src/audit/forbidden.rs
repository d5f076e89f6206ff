//! Audit rule: no resource is started or promoted where a location constraint, node score or option forbids it.

use super::case::{Case, StepVerb, SubjectStep};
use super::scope::ConstraintNames;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use crate::rule::{self, RuleContext};
use crate::situation::{Discovery, Location, LocationPreference, LocationRule, LocationSubject, RuleScore};
use crate::word;
use config::Score;
use regex_lite::Regex;
use std::cell::OnceCell;
use std::collections::BTreeMap;

pub(super) fn check(case: &Case<'_>, scope: &ConstraintNames<'_>, found: &mut Vec<Violation>) {
    let bans = Bans::of(case, scope);
    for step in case.steps.iter().flatten().filter(|step| step.carrier == Carrier::Agent) {
        let promotes = step.verb == StepVerb::Promote;
        if !promotes && !matches!(step.verb, StepVerb::Start | StepVerb::MigrateFrom) {
            continue;
        }
        if let Some(why) = violated_option(case, step) {
            found.push(case.step_violation(AuditRule::Forbidden, step, why));
        }
        if let Some(constraint) = bans.violated_constraint(step).filter(|_| !follows_unmovable_member(case, step)) {
            found.push(case.step_violation(
                AuditRule::Forbidden,
                step,
                format!("violates location constraint {constraint}"),
            ));
        }
        if case.nodes[step.node].written.is_some_and(|node| node.score.is_never()) {
            found.push(case.step_violation(AuditRule::Forbidden, step, "is planned on a node with the score `never`"));
        }
    }
}

/// Returns `true` if another member of the group cannot leave the node of this step: the whole group then runs there.
fn follows_unmovable_member(case: &Case<'_>, step: &SubjectStep) -> bool {
    let holds = |other: usize| case.activities(other).any(|it| it.node == step.node) && case.is_stuck(other, step.node);
    case.group_instances(step.subject).any(|other| other != step.subject && holds(other))
}

/// Returns the violated option, if any: the target role or `stop-all-resources`.
fn violated_option(case: &Case<'_>, step: &SubjectStep) -> Option<&'static str> {
    let it = case.primitive(step.subject);
    match it.meta.target_role() {
        Some(Role::Stopped) => Some("violates target role Stopped"),
        Some(Role::Unpromoted) if step.verb == StepVerb::Promote => Some("violates target role Unpromoted"),
        _ if case.options.stop_all && !it.agent.is_some_and(config::AgentRef::is_fencing) => {
            Some("violates stop-all-resources")
        }
        _ => None,
    }
}

/// Location constraints that can forbid a node, by primitive.
struct Bans<'c, 'a> {
    case: &'c Case<'a>,
    by_primitive: Vec<Vec<Ban<'a>>>,
    /// Node attributes, read on first use.
    attributes: Vec<OnceCell<BTreeMap<String, String>>>,
}

/// Location constraint that applies to one primitive.
#[derive(Clone)]
struct Ban<'a> {
    constraint: &'a Location,
    role: Option<Role>,
    /// Text captured by the constraint's pattern.
    captures: Vec<String>,
}

impl<'c, 'a> Bans<'c, 'a> {
    fn of(case: &'c Case<'a>, scope: &ConstraintNames<'a>) -> Bans<'c, 'a> {
        let count = case.subjects.primitives.len();
        let attributes = (0..case.nodes.len()).map(|_| OnceCell::new()).collect();
        let mut bans = Bans { case, by_primitive: vec![Vec::new(); count], attributes };
        for constraint in &case.situation.configuration.constraints.locations {
            let forbids = match &constraint.preference {
                LocationPreference::Node(wanted) => wanted.score.is_never(),
                LocationPreference::Rule(_) => true,
            };
            if forbids || constraint.discovery == Discovery::Exclusive {
                bans.add_constraint(constraint, scope);
            }
        }
        bans
    }

    fn add_constraint(&mut self, constraint: &'a Location, scope: &ConstraintNames<'a>) {
        let role = constraint.role;
        match &constraint.subject {
            LocationSubject::Resource(name) => self.add_named(constraint, role, name, scope, &[]),
            LocationSubject::Sets(sets) => {
                for set in sets {
                    for member in &set.members {
                        self.add_named(constraint, set.role.or(role), member, scope, &[]);
                    }
                }
            }
            LocationSubject::Pattern { expression, negated } => {
                let Ok(regex) = Regex::new(expression) else { return };
                for top in &self.case.situation.configuration.resources {
                    let matched = regex.captures(&top.id);
                    if matched.is_some() == *negated {
                        continue;
                    }
                    let parts = matched.iter().flat_map(|parts| parts.iter());
                    let captures: Vec<String> = parts.map(|it| it.map_or("", |it| it.as_str()).to_owned()).collect();
                    self.add_named(constraint, role, &top.id, scope, &captures);
                }
            }
        }
    }

    fn add_named(
        &mut self,
        constraint: &'a Location,
        role: Option<Role>,
        name: &str,
        scope: &ConstraintNames<'a>,
        captures: &[String],
    ) {
        for &primitive in scope.primitives(name) {
            self.by_primitive[primitive].push(Ban { constraint, role, captures: captures.to_vec() });
        }
    }

    /// Returns the id of a constraint that forbids the step.
    fn violated_constraint(&self, step: &SubjectStep) -> Option<&'a str> {
        let bans = &self.by_primitive[self.case.subjects.all[step.subject].primitive];
        let forbids = |ban: &&Ban<'a>| self.is_forbidden_by(ban, step);
        let exclusive = |ban: &&Ban<'a>| ban.constraint.discovery == Discovery::Exclusive;
        let first = bans.iter().find(forbids);
        let shut_out = || {
            let only = bans.iter().find(exclusive)?;
            let invited = bans.iter().filter(exclusive).any(|ban| self.includes_node(ban, step));
            (!invited).then_some(only)
        };
        first.or_else(shut_out).map(|ban| ban.constraint.id.as_str())
    }

    /// Returns `true` if a constraint with exclusive discovery includes the node of the step.
    fn includes_node(&self, ban: &Ban<'a>, step: &SubjectStep) -> bool {
        let node = self.case.nodes[step.node].name;
        match &ban.constraint.preference {
            LocationPreference::Node(wanted) => wanted.node.eq_ignore_ascii_case(node),
            LocationPreference::Rule(rule) => self.rule_matches(rule, ban, step),
        }
    }

    fn is_forbidden_by(&self, ban: &Ban<'a>, step: &SubjectStep) -> bool {
        match &ban.constraint.preference {
            LocationPreference::Node(wanted) => {
                wanted.score.is_never()
                    && applies_to_step(ban.role, step)
                    && wanted.node.eq_ignore_ascii_case(self.case.nodes[step.node].name)
            }
            LocationPreference::Rule(rule) => {
                applies_to_step(ban.role, step)
                    && self.rule_matches(rule, ban, step)
                    && self.rule_score(rule, ban, step).is_never()
            }
        }
    }

    fn attributes(&self, node: usize) -> &BTreeMap<String, String> {
        self.attributes[node].get_or_init(|| self.case.nodes[node].attributes(self.case.situation))
    }

    /// Returns `true` if a rule matches the node of the step. Rules on options of the resource never match, since the
    /// audit does not read these options.
    fn rule_matches(&self, rule: &LocationRule, ban: &Ban<'a>, step: &SubjectStep) -> bool {
        let context = RuleContext {
            now_ms: self.case.situation.now_ms,
            node: Some(self.attributes(step.node)),
            captures: &ban.captures,
            ..RuleContext::default()
        };
        !asks_for_options(&rule.rule) && rule::holds(&rule.rule, &context)
    }

    fn rule_score(&self, rule: &LocationRule, ban: &Ban<'a>, step: &SubjectStep) -> Score {
        match &rule.score {
            RuleScore::Score(score) => *score,
            RuleScore::Attribute(name) => {
                let value = self.attributes(step.node).get(&*rule::expand_captures(name, &ban.captures));
                value
                    .filter(|text| !text.is_empty())
                    .map_or(Score::NEVER, |text| word::parse_score(text).unwrap_or_default())
            }
        }
    }
}

fn asks_for_options(rule: &crate::situation::Rule) -> bool {
    use crate::situation::{Condition, ValueSource};
    rule.conditions.iter().any(|condition| match condition {
        Condition::Attribute { source, .. } => *source != ValueSource::Literal,
        Condition::Rule(inner) => asks_for_options(inner),
        _ => false,
    })
}

/// Returns `true` if a constraint on this role applies to the step. Instances start unpromoted before they are
/// promoted, so only `Promoted` differs from the other running roles.
fn applies_to_step(role: Option<Role>, step: &SubjectStep) -> bool {
    match role {
        None | Some(Role::Started | Role::Unpromoted | Role::Unknown) => true,
        Some(Role::Promoted) => step.verb == StepVerb::Promote,
        Some(Role::Stopped) => false,
    }
}
