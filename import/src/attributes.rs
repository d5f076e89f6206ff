//! Reads sets of name/value pairs.

use crate::ReadError;
use crate::xml::{Element, Xml};
use crate::{legacy, rule};
use config::Options;
use scheduler::situation::{AttributeSet, Combine, Condition, Rule, Value};
use scheduler::word;

/// Reads a set of name/value pairs, with its score and rules.
pub(crate) fn read_set<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<AttributeSet, ReadError> {
    let mut set = AttributeSet {
        id: element.text("id"),
        score: element.get("score").and_then(word::parse_score).unwrap_or_default(),
        ..AttributeSet::default()
    };
    let mut rules = Vec::new();
    read_set_contents(xml, element, &mut set, &mut rules)?;
    set.rule = any_rule(rules, &set.id);
    Ok(set)
}

fn read_set_contents<'a>(
    xml: &mut Xml<'a>,
    element: &Element<'a>,
    set: &mut AttributeSet,
    rules: &mut Vec<Rule>,
) -> Result<(), ReadError> {
    xml.for_each_child(element, &mut |xml, child| {
        match child.name {
            "nvpair" => {
                let name = child.text("name");
                let value = child.get("value").map(|value| legacy::current_value(&name, value));
                set.values.push(Value { name, value });
                xml.skip(&child)
            }
            "rule" => {
                rules.push(rule::read_rule(xml, &child)?);
                Ok(())
            }
            // Very old CIBs have another element around the pairs.
            "attributes" => read_set_contents(xml, &child, set, rules),
            _ => xml.skip(&child),
        }
    })
}

/// Converts sets to typed options. An invalid value leaves its option unset, because Pacemaker uses the default then.
pub(crate) fn to_typed_sets<T: Options>(sets: Vec<AttributeSet>) -> Vec<AttributeSet<T>> {
    let typed = |set: AttributeSet| {
        let texts = set.values.iter().filter_map(|value| Some((value.name.as_str(), value.value.as_deref()?)));
        set.with_values(T::of(texts))
    };
    sets.into_iter().map(typed).collect()
}

/// Combines rules into one that holds if any of them holds. Returns `None` if there are no rules.
pub(crate) fn any_rule(mut rules: Vec<Rule>, owner: &str) -> Option<Rule> {
    if rules.len() > 1 {
        let conditions = rules.into_iter().map(Condition::Rule).collect();
        return Some(Rule { id: owner.to_string(), combine: Combine::Or, conditions });
    }
    rules.pop()
}
