//! Reads rules.

use crate::ReadError;
use crate::constraint::role_attribute;
use crate::legacy;
use crate::xml::{Element, Xml};
use scheduler::situation::{
    Combine, Comparison, Condition, DateParts, DateTest, LocationRule, Rule, RuleScore, ValueSource, ValueType,
};
use scheduler::word;

/// Reads a rule of a location constraint, and its role. Returns `None` for an unknown role. An invalid score is zero.
pub(crate) fn read_location_rule<'a>(
    xml: &mut Xml<'a>,
    element: &Element<'a>,
) -> Result<Option<(LocationRule, Option<config::Role>)>, ReadError> {
    let rule = read_rule(xml, element)?;
    let score = match (element.get("score"), element.get("score-attribute")) {
        (None, Some(attribute)) => RuleScore::Attribute(attribute.to_string()),
        (score, _) => RuleScore::Score(score.and_then(word::parse_score).unwrap_or_default()),
    };
    Ok(role_attribute(element, "role").ok().map(|role| (LocationRule { rule, score }, role)))
}

/// Reads a rule with its conditions.
pub(crate) fn read_rule<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<Rule, ReadError> {
    let mut conditions = Vec::new();
    xml.for_each_child(element, &mut |xml, child| {
        match child.name {
            "expression" => conditions.push(attribute_condition(&child)),
            "rsc_expression" => conditions.push(Condition::Resource {
                id: child.text("id"),
                class: child.get("class").map(legacy::current_class),
                provider: child.owned("provider"),
                agent: child.owned("type"),
            }),
            "op_expression" => conditions.push(Condition::Operation {
                id: child.text("id"),
                name: child.text("name"),
                interval: child.owned("interval"),
            }),
            "date_expression" => {
                conditions.push(date_condition(xml, &child)?);
                return Ok(());
            }
            "rule" => {
                conditions.push(Condition::Rule(read_rule(xml, &child)?));
                return Ok(());
            }
            _ => {}
        }
        xml.skip(&child)
    })?;
    let combine = match element.get("boolean-op") {
        Some(word) if word.eq_ignore_ascii_case("or") => Combine::Or,
        _ => Combine::And,
    };
    Ok(Rule { id: element.text("id"), combine, conditions })
}

fn attribute_condition(element: &Element) -> Condition {
    let comparison = match element.get("operation").unwrap_or_default().to_ascii_lowercase().as_str() {
        "lt" => Comparison::Less,
        "lte" => Comparison::LessOrEqual,
        "gt" => Comparison::Greater,
        "gte" => Comparison::GreaterOrEqual,
        "eq" => Comparison::Equal,
        "ne" => Comparison::NotEqual,
        "defined" => Comparison::Defined,
        "not_defined" => Comparison::NotDefined,
        _ => Comparison::Unknown,
    };
    let source = match element.get("value-source") {
        Some(word) if word.eq_ignore_ascii_case("param") => ValueSource::Parameter,
        Some(word) if word.eq_ignore_ascii_case("meta") => ValueSource::Meta,
        _ => ValueSource::Literal,
    };
    let value_type = match element.get("type").unwrap_or_default().to_ascii_lowercase().as_str() {
        "string" => Some(ValueType::Text),
        "integer" => Some(ValueType::Integer),
        "number" => Some(ValueType::Number),
        "version" => Some(ValueType::Version),
        _ => None,
    };
    let attribute = element.text("attribute");
    // Roles are compared by name, so both sides must use the current names.
    let value = element.get("value").map(|value| {
        if attribute == "#role" && source == ValueSource::Literal {
            legacy::current_role(value)
        } else {
            value.to_string()
        }
    });
    Condition::Attribute { id: element.text("id"), attribute, comparison, value, source, value_type }
}

fn date_condition<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<Condition, ReadError> {
    let (mut duration, mut spec) = (None, None);
    for child in xml.children(element)? {
        let parts = child.attributes.iter().filter(|(name, _)| *name != "id");
        let parts = parts.map(|(name, value)| ((*name).to_string(), value.to_string())).collect();
        match child.name {
            "duration" => duration = Some(DateParts { parts }),
            "date_spec" => spec = Some(DateParts { parts }),
            _ => {}
        }
    }
    let test = match element.get("operation").unwrap_or_default().to_ascii_lowercase().as_str() {
        "gt" => DateTest::Greater,
        "lt" => DateTest::Less,
        "date_spec" => DateTest::Spec,
        _ => DateTest::InRange,
    };
    Ok(Condition::Date {
        id: element.text("id"),
        test,
        start: element.owned("start"),
        end: element.owned("end"),
        duration,
        spec,
    })
}
