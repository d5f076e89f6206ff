//! Replaces node ids in rules by node names, because nodes have no separate id in a cluster file.
//!
//! A comparison with `#id` becomes a comparison with the names of the matching nodes. A comparison with the name of a
//! node that does not exist becomes a condition that holds for no node, or for all nodes.

use scheduler::rule::{RuleContext, holds};
use scheduler::situation::{
    AttributeSet, Combine, Comparison, Condition, Configuration, LocationPreference, Resource, Rule, RuleScore,
    ValueSource,
};
use std::collections::BTreeMap;

const ID_ATTRIBUTE: &str = "#id";
const NAME_ATTRIBUTE: &str = "#uname";

/// Replaces node ids by node names in all rules. Returns a message for each rule in which this is impossible.
pub(crate) fn replace_node_ids(configuration: &mut Configuration) -> Vec<String> {
    let mut nodes: BTreeMap<String, String> =
        configuration.node_names().into_iter().map(|name| (name.clone(), name)).collect();
    nodes.extend(configuration.nodes.iter().map(|node| (node.name.clone(), node.id.clone())));
    let mut names = IdReplacer { nodes, unsaid: Vec::new() };
    names.convert_configuration(configuration);
    names.unsaid
}

struct IdReplacer {
    /// Node ids by node name.
    nodes: BTreeMap<String, String>,
    unsaid: Vec<String>,
}

impl IdReplacer {
    fn convert_configuration(&mut self, configuration: &mut Configuration) {
        self.convert_sets(&mut configuration.resource_defaults);
        self.convert_sets(&mut configuration.operation_defaults);
        for node in &mut configuration.nodes {
            self.convert_sets(&mut node.attributes);
            self.convert_sets(&mut node.utilization);
        }
        for resource in configuration.resources.iter_mut().chain(&mut configuration.templates) {
            self.convert_resource(resource);
        }
        for location in &mut configuration.constraints.locations {
            if let LocationPreference::Rule(rule) = &mut location.preference {
                if matches!(&rule.score, RuleScore::Attribute(attribute) if attribute == ID_ATTRIBUTE) {
                    self.unsaid.push(format!("the rule {}: its score is a node id", rule.rule.id));
                }
                self.convert_rule(&mut rule.rule);
            }
        }
    }

    fn convert_resource(&mut self, resource: &mut Resource) {
        self.convert_sets(&mut resource.meta);
        self.convert_sets(&mut resource.params);
        self.convert_sets(&mut resource.utilization);
        for operation in &mut resource.operations {
            self.convert_sets(&mut operation.meta);
            self.convert_sets(&mut operation.params);
        }
        resource.parts_mut().into_iter().for_each(|part| self.convert_resource(part));
    }

    fn convert_sets<T>(&mut self, sets: &mut [AttributeSet<T>]) {
        for rule in sets.iter_mut().filter_map(|set| set.rule.as_mut()) {
            self.convert_rule(rule);
        }
    }

    fn convert_rule(&mut self, rule: &mut Rule) {
        for condition in &mut rule.conditions {
            match condition {
                Condition::Rule(inner) => self.convert_rule(inner),
                Condition::Attribute { attribute, comparison, source, .. } if attribute == ID_ATTRIBUTE => {
                    match comparison {
                        Comparison::Defined | Comparison::NotDefined | Comparison::Unknown => {}
                        _ if *source == ValueSource::Literal => *condition = self.condition_on_names(condition),
                        _ => self.unsaid.push(format!(
                            "the rule {}: it compares node ids with a value of the resource; in the file, the id of a \
                         node is its name",
                            rule.id
                        )),
                    }
                }
                Condition::Attribute { attribute, comparison, source, value: Some(value), .. }
                    if attribute == NAME_ATTRIBUTE && *source == ValueSource::Literal =>
                {
                    let gone = !self.nodes.keys().any(|name| name.eq_ignore_ascii_case(value));
                    match comparison {
                        Comparison::Equal if gone => *condition = name_condition(Comparison::NotDefined, None),
                        Comparison::NotEqual if gone => *condition = name_condition(Comparison::Defined, None),
                        _ => {}
                    }
                }
                _ => {}
            }
        }
    }

    /// Converts a condition on node ids to one on names. It lists the nodes that match or, for `ne`, those that do not.
    fn condition_on_names(&self, condition: &Condition) -> Condition {
        let unequal = matches!(condition, Condition::Attribute { comparison: Comparison::NotEqual, .. });
        let (comparison, combine, none) = match unequal {
            true => (Comparison::NotEqual, Combine::And, Comparison::Defined),
            false => (Comparison::Equal, Combine::Or, Comparison::NotDefined),
        };
        let alone = Rule { id: String::new(), combine: Combine::And, conditions: vec![condition.clone()] };
        let named = self.nodes.iter().filter(|(_, id)| {
            let attributes = BTreeMap::from([(ID_ATTRIBUTE.to_owned(), (*id).clone())]);
            holds(&alone, &RuleContext { node: Some(&attributes), ..RuleContext::default() }) != unequal
        });
        let mut conditions: Vec<Condition> =
            named.map(|(name, _)| name_condition(comparison, Some(name.clone()))).collect();
        match conditions.pop() {
            None => name_condition(none, None),
            Some(one) if conditions.is_empty() => one,
            Some(last) => {
                conditions.push(last);
                Condition::Rule(Rule { id: String::new(), combine, conditions })
            }
        }
    }
}

/// Returns a condition on the name of the node.
pub(crate) fn name_condition(comparison: Comparison, value: Option<String>) -> Condition {
    Condition::Attribute {
        id: String::new(),
        attribute: NAME_ATTRIBUTE.to_owned(),
        comparison,
        value,
        source: ValueSource::Literal,
        value_type: None,
    }
}
