//! Passes [queries](api::query) to the node that has the data, and its replies to the clients.
//!
//! A node sends a page only on request, and this member sends its requests at intervals. This limits the load of the
//! ring, whatever services print and however many clients read it.

use crate::node::member::Answer;
use crate::node::peers::remote_nodes::RemoteNodes;
use crate::node::{Effect, Member};
use crate::planning::remote_hosts;
use crate::query::{QueryId, QueryMessage, QueryTask};
use crate::remote::ToRemote;
use crate::shell::{ClientId, Moment};
use api::RefusedChange;
use api::control::{ControlResponse, Refusal};
use api::query::{LogQuery, QUERY_TIMEOUT, Query, QueryReply, encoded_size};
use cib::Cib;
use config::{NodeId, ResourceId};
use resource_agents::{LogSource, LogWriter, single_line};
use std::time::{Duration, Instant};

/// Minimum time between two queries of clients: usually, and while a member is behind the ring.
const INTERVAL: Duration = Duration::from_millis(20);
const SLOW_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum number of queries that wait for their turn or their reply.
const MAX_OPEN: usize = 128;

/// Maximum size of a client's query in bytes.
const MAX_QUERY_BYTES: usize = 1024;

/// Queries of this member.
#[derive(Debug, Default)]
pub(crate) struct NodeQueries {
    /// Sequence number of the last query.
    number: u64,
    /// Queries of clients, oldest first.
    open: Vec<OpenQuery>,
    /// Earliest time for the next of them.
    next_turn: Option<Instant>,
}

#[derive(Debug)]
struct OpenQuery {
    client: ClientId,
    node: NodeId,
    query: Query,
    /// `None` until the query is sent.
    id: Option<QueryId>,
    deadline: Instant,
}

impl NodeQueries {
    /// Queues the query of a client, which may run on a `remote` node.
    pub(crate) fn request(
        &mut self,
        cib: &Cib,
        Moment { at: now, wall_ms }: Moment,
        client: ClientId,
        remote: Option<&NodeId>,
        node: NodeId,
        query: Query,
    ) -> Answer {
        cib.cluster().check_node(&node)?;
        if matches!(query, Query::Incidents(_)) || encoded_size(&query) > MAX_QUERY_BYTES {
            return Err(RefusedChange::new(
                Refusal::Invalid,
                "invalid request: the query is unknown or too long",
                None,
            ));
        }
        if let Query::Log(LogQuery { resource: Some(name), .. }) = &query {
            let job = cib.config.jobs.get(name.as_str());
            if job.is_none() && cib.definitions.enclosing_chain(name.base_name()).is_empty() {
                let message = format!("there is no resource or job {name}");
                return Err(RefusedChange::new(Refusal::NotFound, message, Some("see: paceline status")));
            }
            let mut parts =
                job.map(|job| &job.with).into_iter().chain([name]).flat_map(|it| cib.definitions.primitives(it));
            if let Some(remote) = remote.filter(|node| parts.any(|it| !remote_hosts(cib, wall_ms, &it).contains(node)))
            {
                let message =
                    format!("the remote node {remote} may not read the log of {name}, which may not run there");
                return Err(RefusedChange::new(
                    Refusal::Forbidden,
                    message,
                    Some("run the command on a member of the cluster"),
                ));
            }
        }
        self.remove_client(client);
        if self.open.len() >= MAX_OPEN {
            return Err(RefusedChange::new(
                Refusal::Unavailable,
                "too many clients query other nodes",
                Some("try again in a moment"),
            ));
        }
        self.open.push(OpenQuery { client, node, query, id: None, deadline: now + QUERY_TIMEOUT });
        self.next_turn.get_or_insert(now);
        Ok(None)
    }

    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.open.retain(|it| it.client != client);
    }

    /// Repeats the queries to other members, because messages of the previous view are lost.
    pub(crate) fn begin_view(&mut self, member: &Member) {
        let over_ring =
            self.open.iter_mut().filter(|it| it.node != member.me && !member.cib().config.is_remote(&it.node));
        over_ring.for_each(|it| it.id = None);
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        let turn = self.next_turn.filter(|_| self.open.iter().any(|it| it.id.is_none()));
        self.open.iter().map(|it| it.deadline).chain(turn).min()
    }

    /// Refuses the queries that will get no reply, and sends the next one if it is due.
    pub(crate) fn proceed(&mut self, member: &mut Member, remote: &RemoteNodes, now: Instant) {
        self.open.retain(|OpenQuery { client, node, deadline, .. }| {
            let is_member = *node == member.me || member.view().is_some_and(|view| view.members.contains_key(node));
            let problem = match is_member || remote.is_connected(node) {
                false => format!("{node} is offline, or not connected to {}", member.me),
                true if *deadline <= now => format!("{node} did not reply within {} s", QUERY_TIMEOUT.as_secs()),
                true => return true,
            };
            member.reply(*client, refusal(problem));
            false
        });
        if self.next_turn <= Some(now)
            && let Some(at) = self.open.iter().position(|it| it.id.is_none())
        {
            self.open[at].id = Some(self.send(member, self.open[at].node.clone(), self.open[at].query.clone()));
            self.next_turn =
                Some(now + if member.pacing.members_behind().is_empty() { INTERVAL } else { SLOW_INTERVAL });
        }
    }

    /// Sends a query at once.
    pub(crate) fn send(&mut self, member: &mut Member, to: NodeId, query: Query) -> QueryId {
        self.number += 1;
        let (id, me) = ((member.controller.incarnation(), self.number), member.me.clone());
        if to == me {
            member.effects.push(Effect::Query(task_for(member.cib(), &to, me, id, query)));
        } else if member.cib().config.is_remote(&to) {
            let message = Box::new(ToRemote::Query(task_for(member.cib(), &to, me, id, query)));
            member.effects.push(Effect::ToRemote { node: to, message });
        } else {
            member.controller.send_query(QueryMessage::Request { id, query }.address(to));
        }
        id
    }

    /// Handles a message to this node. Returns the reply of a member if no client waits for it.
    pub(crate) fn on_message(
        &mut self,
        member: &mut Member,
        from: &NodeId,
        json: &str,
    ) -> Option<(QueryId, QueryReply)> {
        let is_member = *from == member.me || member.view().is_some_and(|view| view.members.contains_key(from));
        // A message of a later release may be unreadable. Its query then times out.
        match serde_json::from_str(json).ok()? {
            QueryMessage::Request { id, query } if is_member => {
                member.effects.push(Effect::Query(task_for(member.cib(), &member.me, from.clone(), id, query)));
            }
            QueryMessage::Request { .. } => {}
            QueryMessage::Reply { id, result } => {
                let Some(at) = self.open.iter().position(|it| it.id == Some(id) && it.node == *from) else {
                    return Some((id, result.ok().filter(|_| is_member)?));
                };
                let response = match result {
                    Ok(page) => ControlResponse::Page { page },
                    Err(why) => refusal(format!("{from}: {}", single_line(&why))),
                };
                member.reply(self.open.remove(at).client, response);
            }
        }
        None
    }
}

fn refusal(message: String) -> ControlResponse {
    ControlResponse::Refused { kind: Refusal::Unavailable, message, hint: Some("see: paceline status".to_owned()) }
}

/// Returns the task for the node that has the data.
fn task_for(cib: &Cib, node: &NodeId, from: NodeId, id: QueryId, query: Query) -> Box<QueryTask> {
    let source = match &query {
        Query::Log(LogQuery { resource: Some(name), .. }) => log_source(cib, node, name),
        Query::Log(_) => LogSource { writers: [LogWriter::Daemon].into(), ..LogSource::default() },
        _ => LogSource::default(),
    };
    Box::new(QueryTask { from, id, query, source })
}

/// Returns the log of a resource or job on a node. A remote node gets no secrets of resources that it does not know.
fn log_source(cib: &Cib, node: &NodeId, name: &ResourceId) -> LogSource {
    let mut source = LogSource::default();
    // The output of a job was masked before it was written.
    source.writers.extend(cib.config.jobs.get(name.as_str()).map(|job| LogWriter::Calls(job.name.to_string())));
    for part in cib.definitions.primitives(name) {
        let known = cib.status.nodes.get(node).into_iter().flat_map(|status| &status.resources).map(|(id, _)| id);
        let instances = Vec::from_iter(known.filter(|id| **id == part || id.base_name() == part.as_str()));
        let is_hidden = cib.config.is_remote(node) && instances.is_empty();
        let Some(agent) = cib.definitions.resources.get(part.base_name()).filter(|_| !is_hidden) else { continue };
        for instance in instances.into_iter().chain([&part]) {
            source.add_service(&cib.durable.service_names.service_of(instance), agent);
        }
        for resource in cib.definitions.enclosing_chain(part.base_name()) {
            let sets = resource.params.iter().chain(resource.operations.iter().flat_map(|it| &it.params));
            let values = sets.flat_map(|set| &set.values).filter_map(|it| Some((&it.name, it.value.as_ref()?)));
            values.for_each(|(name, value)| source.add_parameter(name, value));
        }
    }
    source
}
