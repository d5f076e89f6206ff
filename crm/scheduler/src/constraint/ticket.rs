//! Ticket constraints: determines which resources require which ticket.

use super::{Constraints, TicketRule, name};
use crate::facts::Facts;
use crate::index::ResourceIx;
use crate::role::Role;
use crate::situation::{LossPolicy, TicketConstraint};

/// Resolves all configured ticket constraints.
pub(crate) fn resolve(facts: &Facts<'_>, constraints: &mut Constraints) {
    for written in &facts.situation.configuration.constraints.tickets {
        if written.sets.is_empty() {
            for resource in name::resources(facts, &written.resource) {
                add_ticket_rule(facts, written, resource, written.role, constraints);
            }
        }
        for set in &written.sets {
            for resource in set.members.iter().flat_map(|member| name::resources(facts, member)) {
                add_ticket_rule(facts, written, resource, set.role.or(written.role), constraints);
            }
        }
    }
}

/// Adds a rule for a resource that requires a ticket. By default, its loss demotes a promoted role and stops others.
fn add_ticket_rule(
    facts: &Facts<'_>,
    written: &TicketConstraint,
    resource: ResourceIx,
    role: Option<Role>,
    constraints: &mut Constraints,
) {
    let role = role.filter(|role| *role != Role::Started);
    let usual = if role == Some(Role::Promoted) { LossPolicy::Demote } else { LossPolicy::Stop };
    constraints.tickets.push(TicketRule {
        id: written.id.clone(),
        ticket: written.ticket.clone(),
        resource,
        role,
        loss_policy: match written.loss_policy.unwrap_or(usual) {
            LossPolicy::Fence if !facts.options.fencing_enabled => LossPolicy::Stop,
            policy => policy,
        },
    });
}
