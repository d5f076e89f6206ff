//! The arbiter's service: accepts connections, identifies the nodes, and connects them to the task of their cluster.
//!
//! ```text
//!   UDP --> handshake (limited) --> cluster of the certificate --> matching hello --> messages <--> cluster task
//! ```
//!
//! All resources are limited: concurrent handshakes, connections, buffered data of a connection, and queued messages.

mod cluster;
mod refusals;

use crate::control::{self, ArbiterStatus};
use crate::registry::{Registry, ServedClusters};
use crate::{tls, wire};
use anyhow::{Context, Result, anyhow};
use arbiter::{ConnectionId, FromArbiter, FromNode};
use certificates::Certificate;
use cluster::{NodeConnection, ToCluster, ToNode};
use config::{NodeId, format_fingerprint};
use membership_io::tls::strip_error_prefix;
use quinn::{Connection, Endpoint, Incoming, RecvStream, SendStream, TokioRuntime, VarInt};
use refusals::RefusalCounter;
use rustls::pki_types::CertificateDer;
use std::collections::BTreeMap;
use std::net::{SocketAddr, UdpSocket};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::timeout;

/// Maximum number of connections: 64 clusters of 64 nodes, or about a thousand of four nodes.
const MAX_CONNECTIONS: usize = 4096;

/// Maximum number of concurrent handshakes. Above `VALIDATION_THRESHOLD`, QUIC address validation is required.
const MAX_HANDSHAKES: usize = 256;
const VALIDATION_THRESHOLD: usize = 16;

/// Timeout for the TLS handshake with a node, and for the node's first message.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum number of queued messages for a node.
const NODE_QUEUE_SIZE: usize = 64;

/// Node at the other end of a connection, identified by its certificate and its first message.
struct IdentifiedNode {
    cluster: String,
    node: NodeId,
    certificate: Certificate,
    streams: (SendStream, RecvStream),
}

/// State of the arbiter's service, shared by its connections.
pub(crate) struct ArbiterService {
    registry: Registry,
    members: ServedClusters,
    clusters: Mutex<BTreeMap<String, mpsc::Sender<ToCluster>>>,
    seats: AtomicU64,
    handshakes: Arc<Semaphore>,
    connections: Arc<Semaphore>,
    refusals: RefusalCounter,
    listening: SocketAddr,
    fingerprint: [u8; 32],
}

/// Runs the service until SIGTERM or SIGINT.
///
/// # Errors
/// Fails if the service cannot start, or if its socket is closed.
pub async fn serve(registry: Registry, listen: SocketAddr, control: &Path) -> Result<()> {
    let identity = registry.identity()?;
    let members = ServedClusters::default();
    members.replace(registry.load_clusters()?);
    let server = tls::server_config(&identity, members.clone()).map_err(|error| anyhow!(error))?;
    let endpoint = UdpSocket::bind(listen)
        .and_then(|socket| Endpoint::new(tls::endpoint_config(&identity), Some(server), socket, Arc::new(TokioRuntime)))
        .with_context(|| format!("cannot listen on {listen}"))?;
    let service = Arc::new(ArbiterService {
        registry,
        members,
        clusters: Mutex::default(),
        seats: AtomicU64::new(0),
        handshakes: Arc::new(Semaphore::new(MAX_HANDSHAKES)),
        connections: Arc::new(Semaphore::new(MAX_CONNECTIONS)),
        refusals: RefusalCounter::default(),
        listening: endpoint.local_addr().context("cannot determine the local address")?,
        fingerprint: membership_io::fingerprint(identity.certificate()),
    });
    let socket = control::bind_socket(control)?;
    tokio::spawn(control::serve_clients(socket, Arc::clone(&service)));
    tracing::info!(
        "listening on {}: certificate {}, {} clusters",
        service.listening,
        format_fingerprint(&service.fingerprint),
        service.members.names().len()
    );
    let mut terminate = signal(SignalKind::terminate()).context("cannot listen for SIGTERM")?;
    let mut interrupt = signal(SignalKind::interrupt()).context("cannot listen for SIGINT")?;
    loop {
        tokio::select! {
            incoming = endpoint.accept() => match incoming {
                Some(incoming) => Arc::clone(&service).accept_connection(incoming),
                None => return Err(anyhow!("the socket on {listen} was closed")),
            },
            _ = terminate.recv() => break,
            _ = interrupt.recv() => break,
        }
    }
    endpoint.close(VarInt::from_u32(0), b"the arbiter is shutting down");
    // Nodes notice the shutdown at once if the close messages are sent. Unreachable nodes must not delay it for long.
    let _ = timeout(Duration::from_secs(1), endpoint.wait_idle()).await;
    tracing::info!("shutting down; views that have the votes keep them");
    Ok(())
}

impl ArbiterService {
    /// Accepts a connection if the limits allow it.
    fn accept_connection(self: Arc<Self>, incoming: Incoming) {
        let Ok(handshake) = Arc::clone(&self.handshakes).try_acquire_owned() else { return incoming.refuse() };
        let busy = self.handshakes.available_permits() + VALIDATION_THRESHOLD < MAX_HANDSHAKES;
        if busy && incoming.may_retry() && !incoming.remote_address_validated() {
            // Cannot fail, because `may_retry` was checked.
            let _ = incoming.retry();
            return;
        }
        let Ok(place) = Arc::clone(&self.connections).try_acquire_owned() else { return incoming.refuse() };
        tokio::spawn(async move {
            let address = incoming.remote_address();
            if let Err(reason) = self.serve_connection(incoming, handshake, place).await {
                self.refusals.count_refusal(|| {
                    tracing::warn!("refused a connection from {address}: {}", strip_error_prefix(&reason))
                });
            }
        });
    }

    /// Serves a connection from the handshake to its end.
    async fn serve_connection(
        &self,
        incoming: Incoming,
        handshake: OwnedSemaphorePermit,
        _place: OwnedSemaphorePermit,
    ) -> Result<(), String> {
        let address = incoming.remote_address();
        let connection = timeout(HANDSHAKE_TIMEOUT, async { incoming.await })
            .await
            .map_err(|_| "handshake timed out".to_owned())?
            .map_err(|error| error.to_string())?;
        drop(handshake);
        let introduced = timeout(HANDSHAKE_TIMEOUT, self.identify_node(&connection)).await;
        let refused = match introduced {
            Ok(Ok(caller)) => return self.serve_node(caller, address, &connection).await,
            Ok(Err(reason)) => reason,
            Err(_) => "no message received in time".to_owned(),
        };
        connection.close(VarInt::from_u32(1), refused.as_bytes());
        Err(refused)
    }

    /// Identifies the node by its certificate, and checks that its first message agrees.
    async fn identify_node(&self, connection: &Connection) -> Result<IdentifiedNode, String> {
        let shown = connection.peer_identity().and_then(|any| any.downcast::<Vec<CertificateDer<'static>>>().ok());
        let chain = shown.unwrap_or_default();
        let (name, peer) = self.members.verify(&chain)?;
        let node = peer.certificate.node.clone();
        let (send, mut receive) = connection.accept_bi().await.map_err(|error| error.to_string())?;
        let Some(FromNode::Hello(hello)) = wire::receive(&mut receive).await? else {
            return Err("the node's first message is not a hello".to_owned());
        };
        if hello.node != node {
            return Err(format!("the node uses the name {}, but its certificate is for {node}", hello.node));
        }
        if hello.cluster != name {
            return Err(format!(
                "{node} belongs to cluster {}, but the CA of its certificate is registered for cluster {name}; to \
                 correct this, run on the arbiter's host: paceline-arbiter remove {name}; paceline-arbiter add {} \
                 CA.pem",
                hello.cluster, hello.cluster
            ));
        }
        Ok(IdentifiedNode { cluster: name, node, certificate: peer.certificate, streams: (send, receive) })
    }

    async fn serve_node(
        &self,
        caller: IdentifiedNode,
        address: SocketAddr,
        connection: &Connection,
    ) -> Result<(), String> {
        let IdentifiedNode { cluster: name, node, certificate, streams: (send, receive) } = caller;
        let seat = ConnectionId(self.seats.fetch_add(1, Ordering::Relaxed));
        let court = self.cluster_task(&name).await;
        let (answers, queue) = mpsc::channel(NODE_QUEUE_SIZE);
        let gone = |_| "the arbiter is shutting down".to_owned();
        let place = NodeConnection { node: node.clone(), certificate, address, to: answers };
        court.send(ToCluster::Connected(seat, place)).await.map_err(gone)?;
        tracing::info!("{name}: {node} connected from {address}");
        let ended = tokio::select! {
            ended = forward_reports(seat, receive, connection, &court) => ended,
            ended = send_messages(send, queue) => ended,
        };
        court.send(ToCluster::Lost(seat)).await.map_err(gone)?;
        match &ended {
            Ok(()) => tracing::info!("{name}: {node} disconnected"),
            Err(reason) => tracing::info!("{name}: connection to {node} closed: {reason}"),
        }
        let reason = ended.err().unwrap_or_default();
        connection.close(VarInt::from_u32(2), reason.as_bytes());
        Ok(())
    }

    /// Returns the channel to a cluster's task. Starts the task if necessary.
    async fn cluster_task(&self, name: &str) -> mpsc::Sender<ToCluster> {
        let mut clusters = self.clusters.lock().await;
        let start = || cluster::start(self.registry.clone(), self.members.clone(), name.to_owned());
        clusters.entry(name.to_owned()).or_insert_with(start).clone()
    }

    /// Loads the clusters again. Nodes of new clusters are accepted, those of removed ones are disconnected.
    pub(crate) async fn reload_clusters(&self) -> Result<(), String> {
        self.members.replace(self.registry.load_clusters().map_err(|error| error.to_string())?);
        let names = self.members.names();
        let mut clusters = self.clusters.lock().await;
        for (_, court) in clusters.extract_if(.., |name, _| !names.contains(name)) {
            // A task that has already ended has no connections.
            let _ = court.send(ToCluster::End).await;
        }
        tracing::info!("clusters reloaded, serving {}: {}", names.len(), names.join(", "));
        Ok(())
    }

    /// Returns the status of the arbiter's service and of its clusters.
    pub(crate) async fn status(&self) -> ArbiterStatus {
        let mut clusters = BTreeMap::new();
        for name in self.members.names() {
            let court = self.cluster_task(&name).await;
            let (answer, status) = oneshot::channel();
            if court.send(ToCluster::Status(answer)).await.is_ok()
                && let Ok(status) = status.await
            {
                clusters.insert(name, status);
            }
        }
        ArbiterStatus {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            listening: self.listening.to_string(),
            fingerprint: format_fingerprint(&self.fingerprint),
            connections: MAX_CONNECTIONS - self.connections.available_permits(),
            refused: self.refusals.total(),
            clusters,
        }
    }
}

/// Passes the node's reports to the cluster's task.
async fn forward_reports(
    seat: ConnectionId,
    mut receive: RecvStream,
    connection: &Connection,
    court: &mpsc::Sender<ToCluster>,
) -> Result<(), String> {
    while let Some(message) = wire::receive(&mut receive).await? {
        let message = match message {
            FromNode::Hello(_) => return Err("the node sent a second hello".to_owned()),
            FromNode::Report(report) => ToCluster::Said(seat, report, connection.rtt()),
            FromNode::TrustList(json) => {
                ToCluster::TrustList(seat, serde_json::from_str(&json).map_err(|it| it.to_string())?)
            }
        };
        court.send(message).await.map_err(|_| "the arbiter no longer serves this cluster".to_owned())?;
    }
    Ok(())
}

/// Sends the messages of the cluster's task to the node.
async fn send_messages(mut send: SendStream, mut queue: mpsc::Receiver<ToNode>) -> Result<(), String> {
    while let Some(next) = queue.recv().await {
        match next {
            ToNode::Answer(ring, answer) => wire::send(&mut send, &FromArbiter::Answer(ring, answer)).await?,
            ToNode::Ask => wire::send(&mut send, &FromArbiter::Ask).await?,
            ToNode::Close(reason) => return Err(reason),
        }
    }
    Err("replaced by a newer connection, or too many unread messages".to_owned())
}
