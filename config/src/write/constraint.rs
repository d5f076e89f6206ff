//! Writes constraints.

use super::Writer;
use super::table::{Table, format_array, format_score, quote};
use crate::constraint::{
    Colocation, Constraints, Discovery, Location, LocationPreference, LocationRule, LocationSubject, OrderAction,
    OrderConstraint, OrderKind, ResourceSet, RuleScore, TicketConstraint,
};
use crate::role::Role;

impl Writer {
    /// Returns the constraints without references to unknown resources, which are errors in a cluster file.
    fn known_constraints(&mut self, constraints: &Constraints) -> Constraints {
        let Writer { names, left_out, .. } = self;
        let mut constraints = constraints.clone();
        let mut known = |what: &str, id: &str, ends: &[&String], sets: &mut Vec<ResourceSet>| {
            let is_gone = |name: &String| !name.is_empty() && !names.contains(name);
            let members = sets.iter().flat_map(|set| &set.members);
            let Some(gone) = ends.iter().copied().chain(members).find(|name| is_gone(name)).cloned() else {
                return true;
            };
            left_out.push(format!("the {what} {id}: there is no resource {gone}"));
            sets.iter_mut().for_each(|set| set.members.retain(|name| !is_gone(name)));
            sets.retain(|set| !set.members.is_empty());
            !sets.is_empty()
        };
        constraints.locations.retain_mut(|it| match &mut it.subject {
            LocationSubject::Resource(name) => known("location", it.id.as_str(), &[name], &mut Vec::new()),
            LocationSubject::Sets(sets) => known("location", it.id.as_str(), &[], sets),
            LocationSubject::Pattern { .. } => true,
        });
        constraints
            .colocations
            .retain_mut(|it| known("colocation", &it.id, &[&it.dependent, &it.primary], &mut it.sets));
        constraints.orders.retain_mut(|it| known("order", &it.id, &[&it.first, &it.then], &mut it.sets));
        constraints.tickets.retain_mut(|it| known("ticket", &it.id, &[&it.resource], &mut it.sets));
        constraints
    }

    pub(super) fn write_constraints(&mut self, constraints: &Constraints) {
        let constraints = self.known_constraints(constraints);
        for location in &constraints.locations {
            self.write_location(location);
        }
        for colocation in &constraints.colocations {
            self.write_colocation(colocation);
        }
        for order in &constraints.orders {
            self.write_order(order);
        }
        for ticket in &constraints.tickets {
            self.write_ticket(ticket);
        }
    }

    fn write_location(&mut self, location: &Location) {
        let what = format!("the location {}", location.id);
        let mut table = Table::new("[[location]]");
        match &location.subject {
            LocationSubject::Resource(resource) => table.push_line("resource", &quote(resource)),
            LocationSubject::Pattern { expression, negated } => {
                table.push_line("pattern", &quote(&format!("{}{expression}", if *negated { "!" } else { "" })));
            }
            LocationSubject::Sets(sets) => table.push_line("sets", &sets_text(sets)),
        }
        table.push_optional("role", location.role.map(Role::as_str));
        match &location.preference {
            LocationPreference::Node(node) if !self.nodes.contains(&node.node) => {
                return self.leave_out(format!("{what}: there is no node {}", node.node));
            }
            LocationPreference::Node(node) => {
                table.push_line("node", &quote(&node.node));
                table.push_line("score", &format_score(node.score));
            }
            LocationPreference::Rule(LocationRule { rule, score }) => {
                let Some(text) = rule.text() else {
                    return self.leave_out(format!("{what}: its rule cannot be written as text"));
                };
                table.push_line("rule", &quote(&text));
                match score {
                    RuleScore::Attribute(attribute) => table.push_line("score-attribute", &quote(attribute)),
                    RuleScore::Score(score) => table.push_line("score", &format_score(*score)),
                }
            }
        }
        if location.discovery != Discovery::Always {
            table.push_line("discovery", &quote(location.discovery.as_str()));
        }
        self.push_table(table);
    }

    fn write_colocation(&mut self, colocation: &Colocation) {
        let mut table = Table::new("[[colocation]]");
        if colocation.sets.is_empty() {
            table.push_line("dependent", &quote(&colocation.dependent));
            table.push_optional("dependent-role", colocation.dependent_role.map(Role::as_str));
            table.push_line("primary", &quote(&colocation.primary));
            table.push_optional("primary-role", colocation.primary_role.map(Role::as_str));
        } else {
            table.push_line("sets", &sets_text(&colocation.sets));
        }
        table.push_line("score", &format_score(colocation.score));
        table.push_optional("node-attribute", colocation.node_attribute.as_ref());
        if let Some(influence) = colocation.influence {
            table.push_line("influence", &influence.to_string());
        }
        self.push_table(table);
    }

    fn write_order(&mut self, order: &OrderConstraint) {
        let mut table = Table::new("[[order]]");
        if order.sets.is_empty() {
            table.push_line("first", &quote(&order.first));
            if order.first_action != OrderAction::Start {
                table.push_line("first-action", &quote(order.first_action.as_str()));
            }
            table.push_line("then", &quote(&order.then));
            if order.then_action != order.first_action {
                table.push_line("then-action", &quote(order.then_action.as_str()));
            }
        } else {
            table.push_line("sets", &sets_text(&order.sets));
        }
        if order.kind != OrderKind::Mandatory {
            table.push_line("kind", &quote(order.kind.as_str()));
        }
        if !order.symmetrical && order.kind != OrderKind::Serialize {
            table.push_line("symmetrical", "false");
        }
        if !order.require_all {
            table.push_line("require-all", "false");
        }
        self.push_table(table);
    }

    fn write_ticket(&mut self, ticket: &TicketConstraint) {
        let mut table = Table::new("[[ticket]]");
        table.push_line("ticket", &quote(&ticket.ticket));
        if ticket.sets.is_empty() {
            table.push_line("resource", &quote(&ticket.resource));
            table.push_optional("role", ticket.role.map(Role::as_str));
        } else {
            table.push_line("sets", &sets_text(&ticket.sets));
        }
        table.push_optional("loss-policy", ticket.loss_policy.map(|policy| policy.as_str()));
        self.push_table(table);
    }
}

fn sets_text(sets: &[ResourceSet]) -> String {
    let lines = sets.iter().map(|set| {
        let members = format!("members = {}", format_array(set.members.iter().map(|member| quote(member))));
        let options = set_options(set).into_iter().map(|(name, value)| format!("{name} = {value}"));
        format!("  {{ {} }},\n", std::iter::once(members).chain(options).collect::<Vec<_>>().join(", "))
    });
    format!("[\n{}]", lines.collect::<String>())
}

/// Returns the options of a set, except its members, in the syntax of a cluster file.
pub(crate) fn set_options(set: &ResourceSet) -> Vec<(&'static str, String)> {
    let ResourceSet { id: _, members: _, sequential, require_all, role, action, kind, score: own } = set;
    let options = [
        ("sequential", (!sequential).then(|| "false".to_owned())),
        ("require-all", (!require_all).then(|| "false".to_owned())),
        ("role", role.map(|role| quote(role.as_str()))),
        ("action", action.map(|action| quote(action.as_str()))),
        ("kind", kind.map(|kind| quote(kind.as_str()))),
        ("score", own.map(format_score)),
    ];
    options.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}
