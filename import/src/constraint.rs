//! Reads constraints and the fencing topology.

use crate::attributes::any_rule;
use crate::ids::name_condition;
use crate::resource::boolean_attribute;
use crate::xml::{Element, Xml};
use crate::{ReadError, rule};
use config::{Role, Score};
use scheduler::situation::{
    Colocation, Combine, Comparison, Condition, Constraints, Discovery, FencingLevel, FencingTarget, Location,
    LocationPreference, LocationRule, LocationScore, LocationSubject, LossPolicy, OrderAction, OrderConstraint,
    OrderKind, ResourceSet, Rule, RuleScore, TicketConstraint,
};
use scheduler::word;

/// Child elements that any constraint can have.
#[derive(Default)]
struct ConstraintChildren {
    rules: Vec<(LocationRule, Option<Role>)>,
    sets: Vec<ResourceSet>,
    /// Indexes of the sets with `ordering="listed"`.
    listed: Vec<usize>,
    lifetime: Option<Rule>,
}

/// Reads the element that holds all constraints.
pub(crate) fn read_constraints<'a>(
    xml: &mut Xml<'a>,
    parent: &Element<'a>,
    into: &mut Constraints,
    left_out: &mut Vec<String>,
) -> Result<(), ReadError> {
    xml.for_each_child(parent, &mut |xml, element| {
        if !matches!(element.name, "rsc_location" | "rsc_colocation" | "rsc_order" | "rsc_ticket") {
            return xml.skip(&element);
        }
        let mut inner = read_children(xml, &element)?;
        // With exclusive discovery, a rule that holds for no node would ban the resource from all nodes.
        let has_rule = element.name == "rsc_location" && discovery(&element) != Discovery::Exclusive;
        if inner.lifetime.take_if(|_| !has_rule).is_some() {
            left_out.push(format!("the lifetime of the constraint {}, which now always applies", element.text("id")));
        }
        match element.name {
            "rsc_location" => into.locations.extend(locations(&element, inner)),
            "rsc_colocation" => into.colocations.extend(colocations(&element, inner)),
            "rsc_order" => into.orders.push(order(&element, inner)),
            _ => into.tickets.extend(ticket(&element, inner)),
        }
        Ok(())
    })
}

fn read_children<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<ConstraintChildren, ReadError> {
    let mut inner = ConstraintChildren::default();
    xml.for_each_child(element, &mut |xml, child| {
        match child.name {
            "rule" => inner.rules.extend(rule::read_location_rule(xml, &child)?),
            "resource_set" => {
                let set = read_resource_set(xml, &child)?;
                let is_listed = child.get("ordering").is_some_and(|word| !word.eq_ignore_ascii_case("group"));
                inner.listed.extend((is_listed && set.is_some()).then_some(inner.sets.len()));
                inner.sets.extend(set);
            }
            "lifetime" => {
                let mut rules = Vec::new();
                xml.for_each_named(&child, "rule", &mut |xml, child| {
                    rules.push(rule::read_rule(xml, &child)?);
                    Ok(())
                })?;
                inner.lifetime = any_rule(rules, &element.text("id"));
            }
            _ => xml.skip(&child)?,
        }
        Ok(())
    })?;
    Ok(inner)
}

/// Returns the role in an attribute, if there is one. Returns an error for an unknown role: Pacemaker ignores elements
/// with such a role.
pub(crate) fn role_attribute(element: &Element, name: &str) -> Result<Option<Role>, UnknownRole> {
    let named = element.get(name).map(|word| Role::parse(word).ok_or(UnknownRole)).transpose()?;
    Ok(named.filter(|role| *role != Role::Unknown))
}

/// Error for an unknown role in a CIB.
pub(crate) struct UnknownRole;

fn action_attribute(element: &Element, name: &str) -> Option<OrderAction> {
    OrderAction::parse(element.get(name)?)
}

fn read_resource_set<'a>(xml: &mut Xml<'a>, element: &Element<'a>) -> Result<Option<ResourceSet>, ReadError> {
    let members =
        xml.children(element)?.iter().filter(|it| it.name == "resource_ref").map(|it| it.text("id")).collect();
    let Ok(role) = role_attribute(element, "role") else { return Ok(None) };
    Ok(Some(ResourceSet {
        id: element.text("id"),
        members,
        sequential: boolean_attribute(element, "sequential").unwrap_or(true),
        require_all: boolean_attribute(element, "require-all").unwrap_or(true),
        role,
        action: action_attribute(element, "action"),
        kind: element.get("kind").map(order_kind),
        score: element.get("score").and_then(word::parse_score),
    }))
}

fn discovery(element: &Element) -> Discovery {
    element.get("resource-discovery").and_then(Discovery::parse).unwrap_or_default()
}

/// Returns one constraint for the node, or one for each rule. A lifetime becomes a part of the rules.
fn locations(element: &Element, inner: ConstraintChildren) -> Vec<Location> {
    let Ok(role) = role_attribute(element, "role") else { return Vec::new() };
    let subject = if let Some(resource) = element.owned("rsc") {
        LocationSubject::Resource(resource)
    } else if let Some(pattern) = element.get("rsc-pattern") {
        match pattern.strip_prefix('!') {
            Some(expression) => LocationSubject::Pattern { expression: expression.to_string(), negated: true },
            None => LocationSubject::Pattern { expression: pattern.to_string(), negated: false },
        }
    } else {
        LocationSubject::Sets(inner.sets)
    };
    let (id, discovery) = (element.text("id"), discovery(element));
    let all_of = |conditions| Rule { id: id.clone(), combine: Combine::And, conditions };
    let mut rules = inner.rules;
    if let Some(node) = element.owned("node") {
        let score = element.get("score").and_then(word::parse_score).unwrap_or_default();
        if inner.lifetime.is_none() {
            let preference = LocationPreference::Node(LocationScore { node, score });
            return vec![Location { id: id.into(), subject, role, discovery, preference }];
        }
        let rule = all_of(vec![name_condition(Comparison::Equal, Some(node))]);
        rules = vec![(LocationRule { rule, score: RuleScore::Score(score) }, None)];
    }
    let convert = |(mut it, own_role): (LocationRule, Option<Role>)| {
        if let Some(lifetime) = inner.lifetime.clone() {
            it.rule = all_of(vec![Condition::Rule(it.rule), Condition::Rule(lifetime)]);
        }
        let mut subject = subject.clone();
        if let (LocationSubject::Sets(sets), Some(_)) = (&mut subject, own_role) {
            sets.iter_mut().for_each(|set| set.role = None);
        }
        Location {
            id: id.clone().into(),
            subject,
            role: own_role.or(role),
            discovery,
            preference: LocationPreference::Rule(it),
        }
    };
    rules.into_iter().map(convert).collect()
}

/// Returns a colocation. In a listed set, each member follows the next one, so its members are reversed. Among several
/// sets, this needs a colocation of its own, because the first and the last member connect the sets.
fn colocations(element: &Element, inner: ConstraintChildren) -> Vec<Colocation> {
    let Some(mut whole) = colocation(element, inner.sets) else { return Vec::new() };
    let mut all = Vec::new();
    for at in inner.listed {
        let mut set = whole.sets[at].clone();
        if set.sequential && set.score.unwrap_or(whole.score) > Score::ZERO {
            set.members.reverse();
            all.push(Colocation { sets: vec![set], ..whole.clone() });
            whole.sets[at].score = Some(Score::ZERO);
        }
    }
    all.extend((all.is_empty() || whole.sets.len() > 1).then_some(whole));
    all
}

fn colocation(element: &Element, sets: Vec<ResourceSet>) -> Option<Colocation> {
    Some(Colocation {
        id: element.text("id"),
        score: element.get("score").and_then(word::parse_score).unwrap_or_default(),
        dependent: element.text("rsc"),
        dependent_role: role_attribute(element, "rsc-role").ok()?,
        primary: element.text("with-rsc"),
        primary_role: role_attribute(element, "with-rsc-role").ok()?,
        node_attribute: element.owned("node-attribute"),
        influence: boolean_attribute(element, "influence"),
        sets,
    })
}

fn order(element: &Element, inner: ConstraintChildren) -> OrderConstraint {
    // Before `kind` was introduced, a score of zero made an order optional.
    let without_kind = match element.get("score").and_then(word::parse_score) {
        Some(score) if score == Score::ZERO => OrderKind::Optional,
        _ => OrderKind::Mandatory,
    };
    let kind = element.get("kind").map_or(without_kind, order_kind);
    let first_action = action_attribute(element, "first-action").unwrap_or(OrderAction::Start);
    OrderConstraint {
        id: element.text("id"),
        kind,
        symmetrical: kind != OrderKind::Serialize && boolean_attribute(element, "symmetrical").unwrap_or(true),
        require_all: boolean_attribute(element, "require-all").unwrap_or(true),
        first: element.text("first"),
        first_action,
        then: element.text("then"),
        then_action: action_attribute(element, "then-action").unwrap_or(first_action),
        sets: inner.sets,
    }
}

/// Returns the kind of an ordering constraint. An unknown word means the default.
fn order_kind(word: &str) -> OrderKind {
    OrderKind::parse(word).unwrap_or_default()
}

fn ticket(element: &Element, inner: ConstraintChildren) -> Option<TicketConstraint> {
    Some(TicketConstraint {
        id: element.text("id"),
        ticket: element.text("ticket"),
        loss_policy: element.get("loss-policy").and_then(LossPolicy::parse),
        resource: element.text("rsc"),
        role: role_attribute(element, "rsc-role").ok()?,
        sets: inner.sets,
    })
}

/// Reads the fencing levels of a CIB.
pub(crate) fn read_levels<'a>(xml: &mut Xml<'a>, parent: &Element<'a>) -> Result<Vec<FencingLevel>, ReadError> {
    Ok(xml.children(parent)?.iter().filter(|it| it.name == "fencing-level").filter_map(read_level).collect())
}

fn read_level(element: &Element) -> Option<FencingLevel> {
    let target = if let Some(node) = element.owned("target") {
        FencingTarget::Node(node)
    } else if let Some(pattern) = element.owned("target-pattern") {
        FencingTarget::Pattern(pattern)
    } else {
        FencingTarget::Attribute(element.owned("target-attribute")?, element.text("target-value"))
    };
    let devices = element.get("devices").unwrap_or_default().split(',').map(str::trim);
    Some(FencingLevel {
        id: element.text("id"),
        target,
        index: element.get("index").and_then(|index| index.trim().parse().ok())?,
        devices: devices.filter(|device| !device.is_empty()).map(str::to_string).collect(),
        confirm: config::Confirm::All,
    })
}
