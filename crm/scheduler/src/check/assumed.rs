//! Assumptions about attributes that agents set at runtime. A simulated cluster has no agents, so without these
//! assumptions every rule about a reachable gateway, and every service that depends on a promoted database, would be
//! reported as a problem.
//!
//! | set by agents                    | assumption                                                       |
//! |----------------------------------|------------------------------------------------------------------|
//! | promotion scores                 | each node offers its instance, if no instance runs yet           |
//! | attributes in location rules     | rules with a negative score do not match, other rules match      |

use crate::facts;
use crate::situation::{
    AttributeSet, Comparison, Condition, Configuration, LocationPreference, Resource, ResourceKind, Rule, RuleScore,
    Situation, Value, ValueSource,
};
use config::Score;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Returns the same cluster in which every node offers its instance of each promotable clone for promotion, and the
/// names of the offered primitives. Clones that already run or have promotion scores do not change.
#[must_use]
pub fn with_promotion_offered(situation: &Situation) -> (Situation, Vec<String>) {
    let known_names = attribute_names(situation);
    let clones = situation.configuration.resources.iter().filter(|resource| is_promotable(resource));
    let primitives = clones.flat_map(Resource::with_contents).filter(|part| part.parts().is_empty());
    let mut offered: Vec<String> = primitives.map(|part| part.id.clone()).collect();
    offered.retain(|name| {
        !known_names.iter().any(|it| it.split(':').next().and_then(|it| it.strip_prefix("master-")) == Some(name))
    });
    if offered.is_empty() {
        return (situation.clone(), offered);
    }
    let facts = facts::read(situation);
    let runs = |name: &String| {
        let mut all = facts.all_resources().filter(|&it| facts[it].is_primitive());
        all.any(|it| facts[it].base.split(':').next() == Some(name) && !facts[it].on.is_empty())
    };
    offered.retain(|name| !runs(name));
    let value = |name: &String| Value { name: format!("master-{name}"), value: Some("1".to_owned()) };
    // Each instance of a globally unique clone has an attribute of its own.
    let instances = facts.resources.iter().map(|it| &it.base);
    let instances =
        instances.filter(|it| it.split_once(':').is_some_and(|(name, _)| offered.iter().any(|it| it == name)));
    let values: Vec<Value> = offered.iter().chain(instances).map(value).collect();
    let mut situation = situation.clone();
    for node in &mut situation.status {
        let set = AttributeSet { id: "offered".to_owned(), values: values.clone(), ..AttributeSet::default() };
        node.attributes.push(set);
    }
    (situation, offered)
}

/// Returns the same cluster, assuming that agents report no problems: rules with a negative score do not match because
/// of attributes that are not set yet.
#[must_use]
pub fn with_healthy_agents(started: &Situation) -> Situation {
    with_assumptions(started, false)
}

/// Like [`with_healthy_agents`], but other rules about attributes that are not set yet match on every node.
#[must_use]
pub fn with_ideal_attributes(started: &Situation) -> Situation {
    with_assumptions(started, true)
}

fn with_assumptions(started: &Situation, requested: bool) -> Situation {
    let (mut situation, _) = with_promotion_offered(started);
    let known_names = attribute_names(started);
    let mut configuration = Configuration::clone(&situation.configuration);
    for location in &mut configuration.constraints.locations {
        let LocationPreference::Rule(rule) = &mut location.preference else { continue };
        let keeps_away = matches!(rule.score, RuleScore::Score(score) if score < Score::ZERO);
        if keeps_away || requested {
            assume_conditions(&mut rule.rule, &known_names, !keeps_away);
        }
    }
    situation.configuration = Arc::new(configuration);
    situation
}

fn is_promotable(resource: &Resource) -> bool {
    matches!(resource.kind, ResourceKind::Clone(_))
        && resource.meta.iter().any(|set| set.values.promotable == Some(true))
}

/// Returns the names of all attributes that are set on any node.
fn attribute_names(situation: &Situation) -> BTreeSet<String> {
    let written = situation.configuration.nodes.iter().flat_map(|node| &node.attributes);
    let noted = situation.status.iter().flat_map(|node| &node.attributes);
    written.chain(noted).flat_map(|set| &set.values).map(|value| value.name.clone()).collect()
}

/// Makes conditions on attributes that are not set match or not match.
fn assume_conditions(rule: &mut Rule, known_names: &BTreeSet<String>, holds: bool) {
    for condition in &mut rule.conditions {
        match condition {
            Condition::Rule(inner) => assume_conditions(inner, known_names, holds),
            Condition::Attribute { attribute, comparison, value, source, .. }
                if !attribute.starts_with('#') && !known_names.contains(attribute) =>
            {
                // Every node has this attribute.
                "#uname".clone_into(attribute);
                *comparison = if holds { Comparison::Defined } else { Comparison::NotDefined };
                *value = None;
                *source = ValueSource::Literal;
            }
            _ => {}
        }
    }
}
