//! Connects the exchange of [missed incidents](api::incident::missed) to clients and to the ring.

use super::node_queries::NodeQueries;
use crate::node::Member;
use crate::node::member::Answer;
use crate::query::QueryId;
use crate::shell::ClientId;
use api::control::ControlResponse;
use api::incident::missed::{IncidentInquiry, IncidentReply};
use api::query::Query;
use config::NodeId;
use std::time::{Duration, Instant};

/// Timeouts for the reply of one member, and for those of all together. The client waits for five seconds.
const MEMBER_TIMEOUT: Duration = Duration::from_millis(1500);
const TOTAL_TIMEOUT: Duration = Duration::from_secs(4);

/// Inquiries of this node. One runs at a time, for all clients that wait.
#[derive(Debug, Default)]
pub(crate) struct MissedIncidents {
    /// Last query to a member.
    last: Option<QueryId>,
    open: Option<OpenInquiry>,
}

#[derive(Debug)]
struct OpenInquiry {
    inquiry: IncidentInquiry,
    clients: Vec<ClientId>,
    /// Members that got no request yet. The last one is next.
    members: Vec<NodeId>,
    /// Deadline of the last request.
    deadline: Instant,
    /// Deadline of the whole inquiry.
    end: Instant,
}

impl MissedIncidents {
    /// Handles the request of a client.
    pub(crate) fn request(&mut self, member: &Member, now: Instant, client: ClientId) -> Answer {
        let open = self.open.get_or_insert_with(|| {
            let nodes = member.cib().config.ring_nodes().map(|node| node.name.clone()).collect();
            let inquiry = IncidentInquiry::new(member.me.clone(), nodes);
            let mut members: Vec<_> =
                member.view().iter().flat_map(|view| view.members.keys().rev().cloned()).collect();
            members.sort_by_key(|node| *node == member.me);
            OpenInquiry { inquiry, clients: Vec::new(), members, deadline: now, end: now + TOTAL_TIMEOUT }
        });
        open.clients.push(client);
        Ok(None)
    }

    /// Handles a reply that had `size` bytes. If it is late, the client learns that its sender may know more.
    pub(crate) fn on_reply(&mut self, now: Instant, from: &NodeId, id: QueryId, reply: IncidentReply, size: usize) {
        if let Some(open) = self.open.as_mut().filter(|_| self.last == Some(id)) {
            open.inquiry.record_reply(from, reply, size);
            open.deadline = now;
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.open.as_ref().map(|open| open.deadline)
    }

    /// Sends a request to the next member, or the result to the clients, if the wait for the last member has ended.
    pub(crate) fn expire(&mut self, member: &mut Member, queries: &mut NodeQueries, now: Instant) {
        let Some(mut open) = self.open.take_if(|open| open.deadline <= now) else { return };
        let next = open.members.pop().filter(|_| now < open.end);
        if let Some((missed, node)) = next.and_then(|node| Some((open.inquiry.request_for(&node)?, node))) {
            self.last = Some(queries.send(member, node, Query::Incidents(missed)));
            self.open = Some(OpenInquiry { deadline: open.end.min(now + MEMBER_TIMEOUT), ..open });
            return;
        }
        let (incidents, silent) = open.inquiry.into_result();
        let response = ControlResponse::MissedIncidents { incidents: incidents.into(), silent };
        for client in open.clients {
            member.reply(client, response.clone());
        }
    }
}
