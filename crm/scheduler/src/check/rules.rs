//! Finds rules that can never match, because of a past or invalid time or a contradiction, and patterns that no
//! resource matches.

use crate::reason::{describe_constraint, describe_location};
use crate::rule::date;
use crate::situation::{Combine, Comparison, Condition, DateTest, LocationSubject, Rule, Situation, ValueSource};
use crate::word;
use std::collections::{BTreeMap, BTreeSet};

/// Finds rules that match on no node and at no time.
pub(super) fn find_unmatchable_rules(started: &Situation, found: &mut Vec<String>) {
    let configuration = &started.configuration;
    for location in &configuration.constraints.locations {
        if let LocationSubject::Pattern { expression, negated } = &location.subject
            && configuration.resources.iter().all(|top| word::matches(expression, &top.id) == *negated)
        {
            let about = if *negated { "every resource matches" } else { "no resource matches" };
            found.push(format!("{} has no effect: {about} {expression}", describe_location(&location.id)));
        }
        if let Some(why) = location.rule().and_then(|rule| rule_problem(rule, started.now_ms)) {
            let constraint = describe_location(&location.id);
            found.push(format!("the rule of {constraint} can never match: {why}"));
        }
    }
    for (set, rule) in configuration.set_rules() {
        if let Some(why) = rule_problem(rule, started.now_ms) {
            found.push(format!("the rule of {} can never match: {why}", describe_constraint("the set", set)));
        }
    }
}

/// Returns the reason why a rule will never match, if any.
fn rule_problem(rule: &Rule, now_ms: i64) -> Option<String> {
    match rule.combine {
        Combine::Or => {
            let why: Option<Vec<String>> =
                rule.conditions.iter().map(|condition| condition_problem(condition, now_ms)).collect();
            why.filter(|why| !why.is_empty()).map(|why| why.join(", and "))
        }
        Combine::And => {
            let alone = rule.conditions.iter().find_map(|condition| condition_problem(condition, now_ms));
            alone.or_else(|| find_conflict(&rule.conditions)).or_else(|| find_empty_range(&rule.conditions))
        }
    }
}

/// Returns the reason why a condition will never match, if any.
fn condition_problem(condition: &Condition, now_ms: i64) -> Option<String> {
    match condition {
        Condition::Rule(rule) => rule_problem(rule, now_ms),
        Condition::Attribute { comparison: Comparison::Unknown, attribute, .. } => {
            Some(format!("{attribute} is compared with an unknown operator"))
        }
        Condition::Date { test, start, end, duration, .. } => {
            let (start, end_at) = (start.as_deref().map(parse_time), end.as_deref().map(parse_time));
            if let Some(Err(text)) = [start, end_at].into_iter().flatten().find(Result::is_err) {
                return Some(format!("{text} is not a time"));
            }
            let ends = matches!(test, DateTest::Less | DateTest::InRange) && duration.is_none();
            match (start, end_at) {
                (Some(Ok(start)), Some(Ok(end))) if ends && end < start => Some("it ends before it begins".to_owned()),
                (_, Some(Ok(end_at))) if ends && end_at.saturating_mul(1000) < now_ms => {
                    Some(format!("{} is in the past", end.as_deref().unwrap_or("its end")))
                }
                _ => None,
            }
        }
        _ => None,
    }
}

/// Parses a time. The error is the invalid text.
fn parse_time(text: &str) -> Result<i64, &str> {
    date::parse_time(text).ok_or(text)
}

/// Returns the reason why conditions on the same attribute contradict each other, if any.
fn find_conflict(conditions: &[Condition]) -> Option<String> {
    let mut equal: BTreeMap<&str, &str> = BTreeMap::new();
    let mut undefined: BTreeSet<&str> = BTreeSet::new();
    let mut defined: BTreeSet<&str> = BTreeSet::new();
    for condition in conditions {
        let Condition::Attribute { attribute, comparison, value, .. } = condition else { continue };
        match comparison {
            Comparison::NotDefined => {
                undefined.insert(attribute);
            }
            Comparison::Equal => {
                let value = value.as_deref().unwrap_or_default();
                match equal.insert(attribute, value) {
                    Some(other) if !other.eq_ignore_ascii_case(value) => {
                        return Some(format!("{attribute} would have to be both {other} and {value}"));
                    }
                    _ => defined.insert(attribute),
                };
            }
            Comparison::NotEqual => {}
            _ => {
                defined.insert(attribute);
            }
        }
    }
    undefined
        .intersection(&defined)
        .next()
        .map(|attribute| format!("{attribute} would have to be both defined and not"))
}

/// Returns the reason why no integer satisfies all conditions on the same attribute, if any.
fn find_empty_range(conditions: &[Condition]) -> Option<String> {
    let mut bounds: BTreeMap<&str, (i64, i64)> = BTreeMap::new();
    for condition in conditions {
        let Condition::Attribute { attribute, comparison, value: Some(value), source, value_type: None, .. } =
            condition
        else {
            continue;
        };
        let Some(number) = value.parse::<i64>().ok().filter(|_| *source == ValueSource::Literal) else { continue };
        let (low, high) = match comparison {
            Comparison::Greater => (number.saturating_add(1), i64::MAX),
            Comparison::GreaterOrEqual => (number, i64::MAX),
            Comparison::Less => (i64::MIN, number.saturating_sub(1)),
            Comparison::LessOrEqual => (i64::MIN, number),
            _ => continue,
        };
        let (lowest, highest) = bounds.entry(attribute).or_insert((i64::MIN, i64::MAX));
        (*lowest, *highest) = ((*lowest).max(low), (*highest).min(high));
        if lowest > highest {
            return Some(format!("{attribute} would have to be at least {lowest} and at most {highest}"));
        }
    }
    None
}
