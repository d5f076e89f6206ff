//! QUIC connections to peers, and to clients that have not proven a name yet.

use super::path::LinkTimers;
use super::port_errors::PortErrorCount;
use bytes::Bytes;
use config::NodeId;
use membership::Incarnation;
use quinn_proto::{ConnectionHandle, Endpoint, StreamId};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Instant;

/// Stage of a QUIC connection to a peer.
#[derive(Debug)]
pub(super) enum Stage {
    /// The handshake is in progress.
    Shaking,
    /// The certificate is valid, but the hello is incomplete.
    Greeting { peer: NodeId, heard: Vec<u8>, early: Vec<Bytes> },
    /// Frames can be exchanged.
    Open { peer: NodeId, incarnation: Incarnation, version: u8, certificate: certificates::Certificate },
    /// This node sends an introduction. `stream` is set after the handshake, and `peer` is cleared if it is revoked.
    Introducing { peer: Option<NodeId>, unsent: Bytes, stream: Option<StreamId> },
    /// The certificate of a member is valid, but its introduction is incomplete.
    Listening { peer: NodeId, heard: Vec<u8> },
    /// The connection is closed, but QUIC still needs its state.
    Closed,
}

/// One QUIC connection to a peer.
pub(super) struct Connection {
    pub(super) quic: quinn_proto::Connection,
    pub(super) stage: Stage,
    /// Number of the socket that the connection uses.
    pub(super) socket: usize,
    pub(super) remote: SocketAddr,
    /// Peer that this node dialed; `None` for an incoming connection or an introduction.
    pub(super) dialed: Option<NodeId>,
    /// Index of the peer's link; 0 for an incoming connection before its hello.
    pub(super) link: usize,
    pub(super) since: Instant,
    pub(super) heard: Instant,
    /// Bytes sent since a packet was last received.
    pub(super) unheard_bytes: usize,
    /// Set if a frame was sent since the last check: its confirmation will show whether the link works.
    pub(super) has_sent: bool,
    /// Connection id in the packets sent.
    pub(super) label: Option<[u8; 8]>,
    /// ICMP errors since a packet was last received.
    pub(super) refused: Option<PortErrorCount>,
    /// Set if the connection was made with old settings or keys and must be replaced.
    pub(super) outdated: bool,
}

impl Connection {
    /// Creates a connection over this socket; `dialed` is the peer and its link if this node dials.
    pub(super) fn new(
        now: Instant,
        quic: quinn_proto::Connection,
        (socket, remote): (usize, SocketAddr),
        dialed: Option<(NodeId, usize)>,
    ) -> Connection {
        let (dialed, link) = dialed.map_or((None, 0), |(peer, link)| (Some(peer), link));
        Connection {
            quic,
            stage: Stage::Shaking,
            socket,
            remote,
            dialed,
            link,
            since: now,
            heard: now,
            unheard_bytes: 0,
            has_sent: false,
            label: None,
            refused: None,
            outdated: false,
        }
    }

    /// Returns the peer once frames can be exchanged.
    pub(super) fn peer(&self) -> Option<&NodeId> {
        match &self.stage {
            Stage::Open { peer, .. } => Some(peer),
            _ => None,
        }
    }

    /// Returns the peer and the index of its link once frames can be exchanged.
    pub(super) fn peer_and_link(&self) -> Option<(&NodeId, usize)> {
        Some((self.peer()?, self.link))
    }

    pub(super) fn is_open(&self) -> bool {
        self.peer().is_some()
    }

    /// Returns `true` for an incoming connection that is not open: the peer has not proven its name, or it is closed.
    pub(super) fn is_stranger(&self) -> bool {
        self.quic.side().is_server() && !self.is_open()
    }

    /// Returns `true` for an incoming connection whose hello is incomplete.
    pub(super) fn awaits_hello(&self) -> bool {
        self.dialed.is_none() && matches!(self.stage, Stage::Shaking | Stage::Greeting { .. })
    }

    /// Returns `true` if the connection is closed unless its hello or introduction is complete in time.
    pub(super) fn has_timeout(&self) -> bool {
        self.awaits_hello() || matches!(self.stage, Stage::Introducing { .. } | Stage::Listening { .. })
    }

    /// Returns the time at which the QUIC timers must run. On a connection that has been open for a while, they only
    /// concern acknowledgements, and wait a little for other work that wakes this thread.
    pub(super) fn timer_deadline(&mut self, pace: &LinkTimers) -> Option<Instant> {
        let at = self.quic.poll_timeout()?;
        let settled = self.is_open() && self.since + pace.trust <= at;
        Some(if settled { at + pace.slack } else { at })
    }
}

/// All QUIC connections of this node, and their endpoint.
pub(super) struct Connections {
    endpoint: Endpoint,
    all: BTreeMap<ConnectionHandle, Connection>,
    /// Connections that may have packets to send.
    unsent: BTreeSet<ConnectionHandle>,
}

impl Connections {
    pub(super) fn new(endpoint: Endpoint) -> Connections {
        Connections { endpoint, all: BTreeMap::new(), unsent: BTreeSet::new() }
    }

    /// Returns the endpoint, which creates connections and finds the connection of a packet.
    pub(super) fn endpoint(&mut self) -> &mut Endpoint {
        &mut self.endpoint
    }

    pub(super) fn get(&self, handle: ConnectionHandle) -> Option<&Connection> {
        self.all.get(&handle)
    }

    pub(super) fn get_mut(&mut self, handle: ConnectionHandle) -> Option<&mut Connection> {
        self.all.get_mut(&handle)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Connection> {
        self.all.values()
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Connection> {
        self.all.values_mut()
    }

    /// Returns the connections for which `fits` is true.
    pub(super) fn find(&self, fits: impl Fn(&Connection) -> bool) -> Vec<ConnectionHandle> {
        self.all.iter().filter(|(_, connection)| fits(connection)).map(|(handle, _)| *handle).collect()
    }

    /// Returns the connections whose timers are due.
    pub(super) fn find_due(&mut self, now: Instant, pace: &LinkTimers) -> Vec<ConnectionHandle> {
        let all = self.all.iter_mut();
        all.filter_map(|(handle, it)| it.timer_deadline(pace).filter(|at| *at <= now).map(|_| *handle)).collect()
    }

    pub(super) fn insert(&mut self, handle: ConnectionHandle, connection: Connection) {
        self.all.insert(handle, connection);
    }

    /// Removes a connection if QUIC no longer needs its state.
    pub(super) fn remove_drained(&mut self, handle: ConnectionHandle) {
        if self.all.get(&handle).is_some_and(|connection| connection.quic.is_drained()) {
            self.exchange_events(handle);
            self.all.remove(&handle);
            self.unsent.remove(&handle);
        }
    }

    /// Passes events between the endpoint and a connection.
    pub(super) fn exchange_events(&mut self, handle: ConnectionHandle) {
        let Some(connection) = self.all.get_mut(&handle) else { return };
        while let Some(event) = connection.quic.poll_endpoint_events() {
            if let Some(answer) = self.endpoint.handle_event(handle, event) {
                connection.quic.handle_event(answer);
            }
        }
    }

    /// Marks a connection that may have packets to send.
    pub(super) fn mark_unsent(&mut self, handle: ConnectionHandle) {
        self.unsent.insert(handle);
    }

    /// Returns the next connection that may have packets to send, and removes its mark.
    pub(super) fn next_unsent(&mut self) -> Option<ConnectionHandle> {
        self.unsent.pop_first()
    }
}
