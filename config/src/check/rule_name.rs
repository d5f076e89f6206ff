//! Checks of node names and node attributes in rules.

use super::Check;
use crate::nearest::nearest_name;
use crate::position::ConfigPart;
use crate::written::{Comparison, Condition, Resource, Rule, ValueSource};
use std::collections::BTreeSet;
use std::ops::Range;

/// Built-in attributes that rules can compare.
const BUILT_IN: [&str; 7] = ["#uname", "#id", "#kind", "#cluster-name", "#site-name", "#role", "#ra-version"];

impl Check<'_, '_, '_> {
    /// Checks that rules refer to existing nodes and known attributes.
    pub(super) fn check_rule_names(&mut self) {
        let written = &self.config.written;
        let constraints = &written.constraints;
        let mut rules: Vec<(&Rule, Range<usize>)> = Vec::new();
        for (location, span) in constraints.locations.iter().zip(&self.spots.locations) {
            rules.extend(location.rule().map(|rule| (rule, span.clone())));
        }
        for resource in written.resources.iter().flat_map(Resource::with_contents) {
            let found = resource.rules();
            let spot = crate::id::ResourceId::new(&resource.id).ok().map(ConfigPart::Resource);
            let span = spot.and_then(|spot| self.spots.find_position(&spot)).unwrap_or(0..0);
            rules.extend(found.into_iter().map(|(_, rule)| (rule, span.clone())));
        }
        let noted = written.nodes.iter().flat_map(|node| &node.attributes).flat_map(|set| &set.values);
        let noted: BTreeSet<&str> = noted.map(|value| value.name.as_str()).collect();
        for (rule, span) in rules {
            self.check_rule(rule, &span, &noted);
        }
        for (colocation, span) in constraints.colocations.iter().zip(&self.spots.colocations) {
            if let Some(attribute) = &colocation.node_attribute {
                self.check_attribute(attribute, span, &noted);
            }
        }
    }

    fn check_rule(&mut self, rule: &Rule, span: &Range<usize>, noted: &BTreeSet<&str>) {
        for condition in &rule.conditions {
            match condition {
                Condition::Rule(inner) => self.check_rule(inner, span, noted),
                Condition::Attribute { attribute, comparison, value, source, .. } => {
                    self.check_attribute(attribute, span, noted);
                    let by_name = matches!(attribute.as_str(), "#uname" | "#id")
                        && matches!(comparison, Comparison::Equal | Comparison::NotEqual)
                        && *source == ValueSource::Literal;
                    if let Some(node) = value.as_deref().filter(|_| by_name) {
                        self.check_compared_node(node, span);
                    }
                }
                _ => {}
            }
        }
    }

    fn check_compared_node(&mut self, name: &str, span: &Range<usize>) {
        let known =
            || self.config.nodes.keys().map(crate::id::NodeId::as_str).chain(self.nodes.iter().map(String::as_str));
        if !known().any(|node| node.eq_ignore_ascii_case(name)) {
            let hint = self.suggest_name(name, known(), "[nodes.NAME]");
            self.report.error(span.clone(), format!("there is no node `{name}`, which is used in the rule"), hint);
        }
    }

    /// Agents may set any node attribute, so an unknown name is only reported if it resembles a known one.
    fn check_attribute(&mut self, name: &str, span: &Range<usize>, noted: &BTreeSet<&str>) {
        if noted.contains(name) || BUILT_IN.contains(&name) {
            return;
        }
        if name.starts_with('#') {
            if let Some(meant) = nearest_name(name, BUILT_IN) {
                let hint = Some(format!("did you mean `{meant}`?"));
                self.report.error(span.clone(), format!("there is no built-in attribute `{name}`"), hint);
            }
        } else if let Some(meant) = nearest_name(name, noted.iter().copied()) {
            let message = format!("no node has the attribute `{name}` in this file");
            self.report.warning(span.clone(), message, Some(format!("did you mean `{meant}`?")));
        }
    }
}
