//! Operators grant and revoke a ticket. After a revocation, or after all nodes were off, another site may have it. It
//! must then stay invalid until an operator grants it again.

use crate::checks::{Verdict, Violation};
use crate::cluster::MACHINES;
use crate::operators::RequestKind;
use crate::world::World;
use api::control::ControlRequest;
use api::{OverrideEdit, TicketEdit};
use cib::Generation;
use crm::node::Node;

/// Name of the ticket.
const NAME: &str = "site";

/// State of the ticket, as far as operators know.
#[derive(Debug, Default)]
pub(crate) struct Ticket {
    /// Number of requests to grant the ticket.
    grants: u64,
    /// First version in which the ticket must be invalid; `None` if it may be valid.
    invalid_since: Option<Generation>,
}

/// Returns the configuration of a resource that needs the ticket. None of `nodes` runs or probes it.
pub(crate) fn ticket_config<'name>(nodes: impl Iterator<Item = &'name str>) -> String {
    let never = |node| {
        format!("[[location]]\nresource = \"spare\"\nnode = \"{node}\"\nscore = \"never\"\ndiscovery = \"never\"\n")
    };
    format!(
        "[resources.spare]\nstart = \"spare start\"\nstop = \"spare stop\"\ncheck = \"spare check\"\n\
         [[ticket]]\nticket = \"{NAME}\"\nresource = \"spare\"\n{}",
        nodes.map(never).collect::<String>()
    )
}

impl Ticket {
    /// Records that all nodes are off.
    pub(crate) fn record_all_off(&mut self) {
        self.invalid_since = Some(Generation::default());
    }

    /// Records an acknowledged revocation. `grants` is the number of grants that had ended before it was requested.
    pub(crate) fn record_revoked(&mut self, grants: u64, generation: Generation) {
        if grants == self.grants {
            self.invalid_since.get_or_insert(generation);
        }
    }

    /// Checks that a node does not have the ticket while another site may have it.
    pub(crate) fn ticket_does_not_return(&self, at: usize, node: &Node) -> Verdict {
        let version = node.generation();
        match self.invalid_since {
            Some(since) if since <= version && node.cib().has_ticket(NAME).is_some() => {
                let text =
                    format!("{} has the ticket in version {version}, but it is invalid since {since}", MACHINES[at]);
                Err(Violation::new("ticket_does_not_return", text))
            }
            _ => Ok(()),
        }
    }
}

impl World {
    /// Sometimes draws a request to grant or revoke the ticket.
    pub(crate) fn draw_ticket_edit(&mut self) -> Option<(RequestKind, ControlRequest)> {
        if !self.operators.file.has_ticket || self.rare_rng.u32(0..3) > 0 {
            return None;
        }
        let (kind, edit) = if self.ticket.invalid_since.is_some() || self.rare_rng.bool() {
            (self.ticket.grants, self.ticket.invalid_since) = (self.ticket.grants + 1, None);
            (RequestKind::Grant, TicketEdit::Grant)
        } else {
            let grants = self.ticket.grants - self.operators.count_pending(&RequestKind::Grant);
            (RequestKind::RevokeTicket { grants }, TicketEdit::Revoke)
        };
        Some((kind, ControlRequest::Override { edit: OverrideEdit::Ticket { ticket: NAME.to_owned(), edit } }))
    }
}
