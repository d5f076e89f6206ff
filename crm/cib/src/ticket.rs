//! Tickets that this site has, and those that it has lost without a command.

use crate::Cib;
use api::control::Refusal;
use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use api::{RefusedChange, TicketEdit};
use config::Ticket;

impl Cib {
    /// Checks a ticket change. Only tickets that the cluster file uses can be granted, which catches typing errors; any
    /// ticket can be revoked, once all nodes were seen or fenced.
    pub(crate) fn check_ticket_edit(&self, ticket: &str, edit: TicketEdit) -> Result<(), RefusedChange> {
        let refuse =
            |message: String| Err(RefusedChange::new(Refusal::Invalid, message, Some("see: paceline ticket list")));
        match edit {
            // Quorum may have been forced on such a node, and the ticket granted there. Its fencing ends the ticket.
            TicketEdit::Revoke => self.cluster().unseen_node_to_fence().map_or(Ok(()), |node| {
                let message = format!("ticket {ticket} was not revoked: {node} was not seen yet, and may still use it");
                let hint =
                    format!("try again when it has joined or is fenced; if it is off: paceline fencing confirm {node}");
                Err(RefusedChange::new(Refusal::Unavailable, message, Some(&hint)))
            }),
            TicketEdit::Standby | TicketEdit::Activate if self.has_ticket(ticket).is_some() => Ok(()),
            TicketEdit::Standby | TicketEdit::Activate => refuse(format!("this site does not have ticket {ticket}")),
            TicketEdit::Grant => {
                let named = &self.config.written.constraints.tickets;
                if named.iter().any(|rule| rule.ticket == ticket) {
                    return Ok(());
                }
                let near = config::nearest_name(ticket, named.iter().map(|rule| rule.ticket.as_str()));
                let hint = near.map_or("see: paceline ticket list".to_owned(), |name| format!("did you mean {name}?"));
                let message = format!("ticket {ticket} is not used in the cluster file");
                Err(RefusedChange::new(Refusal::NotFound, message, Some(&hint)))
            }
        }
    }

    /// Returns a ticket that was granted to this site, unless all nodes may have been off since.
    #[must_use]
    pub fn has_ticket(&self, ticket: &str) -> Option<Ticket> {
        self.durable.overrides.tickets.get(ticket).copied().filter(|_| self.status.had_quorum)
    }

    /// Returns `true` if the operator wants this site to use a ticket, even if the site has lost it since.
    #[must_use]
    pub fn wants_ticket(&self, ticket: &str) -> bool {
        self.durable.lost_tickets.contains(ticket)
            || self.durable.overrides.tickets.get(ticket).is_some_and(|it| !it.standby)
    }

    /// Removes all tickets, because another site may have them now.
    pub(crate) fn lose_tickets(&mut self) {
        let active = std::mem::take(&mut self.durable.overrides.tickets).into_iter().filter(|(_, it)| !it.standby);
        self.durable.lost_tickets.extend(active.map(|(name, _)| name));
    }

    /// Returns a risk for each lost ticket that the cluster file uses.
    pub fn ticket_risks(&self) -> impl Iterator<Item = Risk> {
        let is_used = |ticket: &&String| self.config.written.constraints.tickets.iter().any(|it| it.ticket == **ticket);
        self.durable.lost_tickets.iter().filter(is_used).map(|ticket| {
            let text =
                format!("this site has lost ticket {ticket}, because all nodes may have been off or quorum was forced");
            let advice = "If another site has it now, revoke it here. Only if no other site has it";
            Risk::new(ProblemKind::Ticket, Topic::label(ticket), text)
                .with_remedy(advice, format!("paceline ticket grant {ticket}"))
                .losing_data()
        })
    }
}
