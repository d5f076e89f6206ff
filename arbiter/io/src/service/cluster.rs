//! Task of one cluster, with its [`Arbitration`]. Each cluster has its own task.

use crate::control::ClusterStatus;
use crate::registry::{Registry, ServedClusters};
use arbiter::{Arbitration, ConnectionId, Fingerprint, Input, Output, ViewReport, VoteDecision};
use certificates::{Certificate, Objection, TrustList};
use config::{NodeId, parse_fingerprint};
use membership::RingId;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep_until;

/// Maximum number of queued messages for a cluster's task.
const TASK_QUEUE_SIZE: usize = 256;

/// Wake-up interval while the [`Arbitration`] has no deadline. Any long interval is suitable.
const IDLE_INTERVAL: Duration = Duration::from_secs(3600);

/// Messages to a cluster's task.
pub(super) enum ToCluster {
    Connected(ConnectionId, NodeConnection),
    /// A node has sent a report. The last value is the round-trip time of the connection.
    Said(ConnectionId, Box<ViewReport>, Duration),
    TrustList(ConnectionId, TrustList),
    Lost(ConnectionId),
    /// Request for the cluster's status.
    Status(oneshot::Sender<ClusterStatus>),
    /// The cluster was removed, so its task must end.
    End,
}

/// Messages to a node's connection.
pub(super) enum ToNode {
    Answer(RingId, VoteDecision),
    Ask,
    /// Close the connection for this reason.
    Close(String),
}

/// Connection between a node and the arbiter.
pub(super) struct NodeConnection {
    pub(super) node: NodeId,
    /// Certificate that the node uses.
    pub(super) certificate: Certificate,
    pub(super) address: SocketAddr,
    /// Queue of messages to the node.
    pub(super) to: mpsc::Sender<ToNode>,
}

struct ClusterTask {
    name: String,
    registry: Registry,
    served: ServedClusters,
    /// State machine that grants the votes. `None` while the stored state is not loaded.
    court: Option<Arbitration>,
    places: BTreeMap<ConnectionId, NodeConnection>,
    /// Error from loading the cluster's stored state.
    trouble: Option<String>,
}

/// Starts the task of a cluster.
pub(super) fn start(registry: Registry, served: ServedClusters, name: String) -> mpsc::Sender<ToCluster> {
    let (sender, inbox) = mpsc::channel(TASK_QUEUE_SIZE);
    let cluster = ClusterTask { name, registry, served, court: None, places: BTreeMap::new(), trouble: None };
    tokio::spawn(cluster.run(inbox));
    sender
}

impl ClusterTask {
    async fn run(mut self, mut inbox: mpsc::Receiver<ToCluster>) {
        self.load_state();
        loop {
            let deadline =
                self.court.as_ref().and_then(Arbitration::deadline).unwrap_or_else(|| Instant::now() + IDLE_INTERVAL);
            let next = tokio::select! {
                next = inbox.recv() => next,
                () = sleep_until(deadline.into()) => {
                    self.step(Input::Wake).await;
                    continue;
                }
            };
            match next {
                None | Some(ToCluster::End) => return,
                Some(ToCluster::Connected(seat, place)) => self.on_connected(seat, place).await,
                Some(ToCluster::Said(seat, report, round_trip)) => {
                    self.step(Input::Said(seat, report, round_trip)).await
                }
                Some(ToCluster::TrustList(seat, list)) => self.apply_trust_list(seat, list).await,
                Some(ToCluster::Lost(seat)) => {
                    self.places.remove(&seat);
                    self.step(Input::Lost(seat)).await;
                }
                // The client that requested the status may have disconnected.
                Some(ToCluster::Status(answer)) => drop(answer.send(self.status())),
            }
        }
    }

    async fn on_connected(&mut self, seat: ConnectionId, place: NodeConnection) {
        self.load_state();
        match (&self.trouble, self.objection(&place)) {
            (Some(trouble), _) => self.close_connection(&place, trouble.clone()),
            (None, Some(objection)) => self.refuse(&place, objection),
            (None, None) => {
                let node = place.node.clone();
                self.places.retain(|_, other| other.node != node);
                self.places.insert(seat, place);
                self.step(Input::Connected(seat, node)).await;
            }
        }
    }

    fn objection(&self, NodeConnection { certificate, .. }: &NodeConnection) -> Option<Objection> {
        let known = self.court.as_ref().zip(parse_fingerprint(&certificate.fingerprint));
        let is_revoked = known.is_some_and(|(court, fingerprint)| court.revoked().contains(&fingerprint));
        is_revoked.then_some(Objection::Revoked).or_else(|| self.served.objection(&self.name, certificate))
    }

    /// Closes a connection whose certificate is no longer accepted: the key may be stolen.
    fn refuse(&self, place: &NodeConnection, objection: Objection) {
        let reason = objection.describe(&place.certificate);
        tracing::warn!("{}: disconnecting {} at {}: {reason}", self.name, place.node, place.address);
        self.close_connection(place, reason);
    }

    fn close_revoked(&mut self) {
        for (seat, place) in std::mem::take(&mut self.places) {
            match self.objection(&place) {
                Some(Objection::Revoked) => self.refuse(&place, Objection::Revoked),
                _ => drop(self.places.insert(seat, place)),
            }
        }
    }

    /// Stores the list of a node that was not refused, and closes the connections whose certificates it revokes.
    async fn apply_trust_list(&mut self, seat: ConnectionId, list: TrustList) {
        let Some(list) = self.places.get(&seat).and_then(|_| self.served.merge(&self.name, list)) else { return };
        self.close_revoked();
        let (registry, name) = (self.registry.clone(), self.name.clone());
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || registry.store_trust_list(&name, &list)).await {
            tracing::error!("{}: a restarted arbiter may accept outdated certificates: {error}", self.name);
        }
    }

    /// Stores the revoked certificates, and closes the connections that use one.
    async fn apply_revocations(&mut self, revoked: BTreeSet<Fingerprint>) {
        let (registry, name, stored) = (self.registry.clone(), self.name.clone(), revoked.clone());
        let written = tokio::task::spawn_blocking(move || registry.store_revoked(&name, &stored)).await;
        let failed = match written {
            Ok(written) => written.err().map(|error| error.to_string()),
            Err(error) => Some(error.to_string()),
        };
        match failed {
            None => tracing::info!("{}: {} certificates are revoked", self.name, revoked.len()),
            Some(error) => tracing::error!(
                "{}: cannot store the revoked certificates, so a restarted arbiter may accept them again: {error}",
                self.name
            ),
        }
        self.close_revoked();
    }

    /// Loads the stored state if there is no [`Arbitration`]: at the start, and after a read or write error.
    fn load_state(&mut self) {
        if self.court.is_some() {
            return;
        }
        let kept =
            self.registry.load_grant(&self.name).and_then(|grant| Ok((grant, self.registry.load_revoked(&self.name)?)));
        match kept {
            Ok((grant, revoked)) => {
                self.court = Some(Arbitration::new(grant, Instant::now()).with_revoked(revoked));
                self.trouble = None;
            }
            Err(error) => {
                tracing::error!("{}: cannot grant votes: {error}", self.name);
                self.trouble = Some(error.to_string());
            }
        }
    }

    async fn step(&mut self, input: Input) {
        let Some(court) = &mut self.court else { return };
        for output in court.step(Instant::now(), input) {
            match output {
                Output::Persist(grant) => {
                    let (registry, name, stored) = (self.registry.clone(), self.name.clone(), grant.clone());
                    let written = tokio::task::spawn_blocking(move || registry.store_grant(&name, &stored)).await;
                    let failed = match written {
                        Ok(Ok(())) => None,
                        Ok(Err(error)) => Some(error.to_string()),
                        Err(error) => Some(error.to_string()),
                    };
                    if let Some(reason) = failed {
                        return self.discard_state(&reason);
                    }
                    let members: Vec<&str> = grant.members.iter().map(NodeId::as_str).collect();
                    tracing::info!("{}: votes granted to ring {} ({})", self.name, grant.ring, members.join(", "));
                }
                Output::Tell(seat, ring, answer) => {
                    if let VoteDecision::Denied(why) = &answer
                        && let Some(place) = self.places.get(&seat)
                    {
                        tracing::info!("{}: no votes for {} in ring {ring}: {why}", self.name, place.node);
                    }
                    self.send_message(seat, ToNode::Answer(ring, answer));
                }
                Output::Revoke(revoked) => self.apply_revocations(revoked).await,
                Output::Ask(seat) => self.send_message(seat, ToNode::Ask),
                Output::Refuse(seat, reason) => {
                    if let Some(place) = self.places.remove(&seat) {
                        tracing::warn!("{}: disconnecting {} at {}: {reason}", self.name, place.node, place.address);
                        self.close_connection(&place, reason);
                    }
                }
            }
        }
    }

    /// Discards the state after a failed write, since the content of the disk is unknown. All nodes must reconnect.
    fn discard_state(&mut self, reason: &str) {
        tracing::error!("{}: cannot store a grant, so no votes are granted: {reason}", self.name);
        self.court = None;
        for place in std::mem::take(&mut self.places).into_values() {
            self.close_connection(&place, format!("the arbiter cannot store its decision: {reason}"));
        }
    }

    fn close_connection(&self, place: &NodeConnection, reason: String) {
        // If the queue is full, the connection closes as well, because the caller drops the sender.
        let _ = place.to.try_send(ToNode::Close(reason));
    }

    fn send_message(&mut self, seat: ConnectionId, message: ToNode) {
        if let Some(place) = self.places.get(&seat)
            && place.to.try_send(message).is_err()
        {
            // The node does not read its messages. Dropping the sender closes the connection.
            self.places.remove(&seat);
        }
    }

    fn status(&self) -> ClusterStatus {
        ClusterStatus {
            grant: self.court.as_ref().and_then(Arbitration::grant).cloned(),
            revoked: self.court.as_ref().map_or(0, |court| court.revoked().len()),
            nodes: self.court.as_ref().map(Arbitration::node_statuses).unwrap_or_default(),
            addresses: self.places.values().map(|place| (place.node.clone(), place.address.to_string())).collect(),
            trouble: self.trouble.clone(),
        }
    }
}
