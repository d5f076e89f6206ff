//! Differences of constraints.

use super::{Facts, Fields, SubjectKind, join_items};
use crate::constraint::{
    Colocation, Constraints, Discovery, Location, LocationPreference, LocationRule, LocationSubject, LossPolicy,
    OrderConstraint, ResourceSet, RuleScore, TicketConstraint,
};
use crate::role::Role;
use crate::write::set_options;
use crate::written::Rule;

pub(super) fn add_constraints(constraints: &Constraints, facts: &mut Facts) {
    let Constraints { locations, colocations, orders, tickets } = constraints;
    locations.iter().filter(|of| of.id != crate::Addition::NotGiven).for_each(|of| add_location(of, facts));
    colocations.iter().for_each(|of| add_colocation(of, facts));
    orders.iter().for_each(|of| add_order(of, facts));
    tickets.iter().for_each(|of| add_ticket(of, facts));
}

/// Returns a rule in the syntax of the cluster file if it has one, otherwise its debug output.
pub(super) fn rule_text(rule: &Rule) -> String {
    rule.text().unwrap_or_else(|| format!("{:?}", rule.conditions))
}

/// Returns a resource name, with its role if one is required.
fn with_role(name: &str, role: Option<Role>) -> String {
    role.map_or_else(|| name.to_owned(), |role| format!("{} {name}", role.as_str()))
}

fn add_location(of: &Location, facts: &mut Facts) {
    let Location { id: _, subject, role, discovery, preference } = of;
    let name = match subject {
        LocationSubject::Resource(name) => name.clone(),
        LocationSubject::Pattern { expression, negated: false } => format!("resources matching {expression}"),
        LocationSubject::Pattern { expression, negated: true } => format!("resources not matching {expression}"),
        LocationSubject::Sets(members) => format_sets(members),
    };
    let name = with_role(&name, *role);
    let mut put = |place: String, score: String| {
        let mut fields = Fields::default();
        fields.set("score", score);
        fields.set_some("discovery", Some(discovery.as_str()).filter(|_| *discovery != Discovery::Always));
        facts.add_subject(SubjectKind::Location, format!("location of {name} {place}"), fields);
    };
    match preference {
        LocationPreference::Node(on) => put(format!("on {}", on.node), on.score.to_string()),
        LocationPreference::Rule(LocationRule { rule, score }) => {
            let score = match score {
                RuleScore::Attribute(name) => format!("value of the attribute {name}"),
                RuleScore::Score(score) => score.to_string(),
            };
            put(format!("where {}", rule_text(rule)), score);
        }
    }
}

fn add_colocation(of: &Colocation, facts: &mut Facts) {
    let Colocation {
        id: _,
        score,
        dependent,
        dependent_role,
        primary,
        primary_role,
        node_attribute,
        influence,
        sets: members,
    } = of;
    let (dependent, primary) = (with_role(dependent, *dependent_role), with_role(primary, *primary_role));
    let subject = if members.is_empty() { format!("{dependent} with {primary}") } else { format_sets(members) };
    let mut fields = Fields::default();
    fields.set("score", score);
    fields.set_some("node-attribute", node_attribute.as_ref());
    fields.set_some("influence", influence.as_ref());
    facts.add_subject(SubjectKind::Colocation, format!("colocation of {subject}"), fields);
}

fn add_order(of: &OrderConstraint, facts: &mut Facts) {
    let OrderConstraint {
        id: _,
        kind,
        symmetrical,
        require_all,
        first,
        first_action,
        then,
        then_action,
        sets: members,
    } = of;
    let pair = || format!("{} {first} before {} {then}", first_action.as_str(), then_action.as_str());
    let subject = if members.is_empty() { pair() } else { format_sets(members) };
    let mut fields = Fields::default();
    fields.set("kind", kind.as_str());
    fields.set("symmetrical", symmetrical);
    fields.set("require-all", require_all);
    facts.add_subject(SubjectKind::Order, format!("order of {subject}"), fields);
}

fn add_ticket(of: &TicketConstraint, facts: &mut Facts) {
    let TicketConstraint { id: _, ticket, loss_policy, resource, role, sets: members } = of;
    let subject = if members.is_empty() { resource.clone() } else { format_sets(members) };
    let mut fields = Fields::default();
    fields.set("loss-policy", loss_policy.map_or("default", LossPolicy::as_str));
    fields.set("role", role.map_or("any", Role::as_str));
    facts.add_subject(SubjectKind::Ticket, format!("ticket {ticket} of {subject}"), fields);
}

/// Formats sets: `the sets [a, b], then [c, d; sequential = false]`.
fn format_sets(sets: &[ResourceSet]) -> String {
    let word = if sets.len() == 1 { "the set" } else { "the sets" };
    format!("{word} {}", join_items(sets.iter().map(format_set), ", then "))
}

fn format_set(of: &ResourceSet) -> String {
    let options = set_options(of).into_iter();
    let options: String = options.map(|(name, value)| format!("; {name} = {}", value.trim_matches('"'))).collect();
    format!("[{}{options}]", join_items(&of.members, ", "))
}
