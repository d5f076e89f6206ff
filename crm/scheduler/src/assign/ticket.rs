//! Tickets: limits for resources whose ticket this site does not hold.

use super::Outlook;
use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::NEVER;
use crate::constraint::TicketRule;
use crate::facts::ticket::TicketFacts;
use crate::index::ResourceIx;
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::LossPolicy;

impl Draft<'_> {
    /// Applies all ticket constraints.
    pub(crate) fn apply_tickets(&mut self) {
        for (at, rule) in self.constraints.tickets.iter().enumerate() {
            let ticket = self.facts.tickets.get(&rule.ticket).cloned().unwrap_or_default();
            if !ticket.granted || ticket.standby {
                for primitive in self.facts.primitives(rule.resource) {
                    self.apply_loss(primitive, rule, &ticket);
                }
                self.note_cause(|| ScoreCause::Ticket(at));
            }
        }
    }

    /// Applies the loss policy of a ticket constraint to a primitive.
    fn apply_loss(&mut self, resource: ResourceIx, rule: &TicketRule, ticket: &TicketFacts) {
        let reason =
            Reason::Ticket { ticket: rule.ticket.clone(), set_aside: ticket.granted, constraint: rule.id.clone() };
        let running = !self.facts[resource].on.is_empty();
        if ticket.granted || !running {
            if rule.role != Some(Role::Promoted) || rule.loss_policy == LossPolicy::Stop {
                self.forbid_because(resource, reason);
            }
            return;
        }
        let role_loses = rule.role.is_none_or(|role| role == self.role[resource.at()]);
        match rule.loss_policy {
            LossPolicy::Stop => self.forbid_because(resource, reason),
            LossPolicy::Demote if rule.role != Some(Role::Promoted) => self.forbid_because(resource, reason),
            // [`Draft::apply_tickets_to_promotion`] forbids the promotion later.
            LossPolicy::Demote => {}
            LossPolicy::Fence if role_loses => {
                self.forbid_because(resource, reason.clone());
                // Nodes are fenced for unmanaged resources too: without the ticket, they may not keep running.
                for &node in &self.facts[resource].on {
                    self.placed.set_outlook(node, Outlook { unclean: true, ..self.placed.outlook(node) });
                    self.fence.push((node, reason.clone()));
                }
            }
            LossPolicy::Freeze if role_loses => {
                self.managed[resource.at()] = false;
                self.frozen[resource.at()] = Some(reason);
            }
            LossPolicy::Fence | LossPolicy::Freeze => {}
        }
    }

    fn forbid_because(&mut self, resource: ResourceIx, reason: Reason) {
        self.forbid_all_nodes(resource);
        self.add_reason(resource, reason);
    }

    /// Forbids all promotions of a clone if its promoted role requires a ticket that is not granted, or is in standby.
    pub(crate) fn apply_tickets_to_promotion(&mut self, clone: ResourceIx) {
        let lost = self.constraints.tickets.iter().position(|rule| {
            let ticket = self.facts.tickets.get(&rule.ticket);
            rule.resource == clone
                && rule.role == Some(Role::Promoted)
                && ticket.is_none_or(|ticket| !ticket.granted || ticket.standby)
        });
        let Some(lost) = lost else { return };
        self.forbid_all_nodes(clone);
        for &instance in &self.facts[clone].children {
            if let Some(node) = self.placed.node(instance) {
                self.note_promotion(instance, node, (self.priority[instance.at()], NEVER), ScoreCause::Ticket(lost));
            }
        }
    }
}
