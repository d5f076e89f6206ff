//! Links of this node to all others: a UDP socket per own address, a QUIC connection per peer and address.
//!
//! The node with the lower name dials, so that two nodes never build the same link twice. If a link is silent for about
//! half a token timeout, it opens another connection. Frames are sent on the newest open connection, and accepted on
//! every one whose peer has proven its name.
//!
//! ```text
//!            dial                       Connected               hello read
//! Waiting ---------> Shaking (QUIC) -----------------> Greeting -----------> Open ---> Closed
//!    ^                  | no reply, refused               | wrong name          | close, reset, idle
//!    +------------------+---------------------------------+---------------------+
//! ```
//!
//! Every node has one to eight addresses, with a socket on each. The first addresses of two nodes form their first
//! link, and so on ([`LinkPath`]); all links are connected all the time. The mode and the state of the links determine
//! which of them a frame takes ([`Route`]). Links are tested continuously, in both directions and with full-size
//! packets. Operators see the loss of each link; the ring notices only if all are silent.
//!
//! This module does not interpret frames and does not read a clock.

mod change;
mod check;
mod connections;
mod dial;
mod events;
mod hello;
mod introduction;
mod path;
mod peers;
mod port_errors;
mod refusals;
mod route;
mod send;
mod size;
mod socket;
mod sockets;
mod status;

pub(crate) use change::{LinkChange, LinksByAddress};
pub(crate) use hello::Hello;
pub(crate) use port_errors::{ID_END, PortError};
pub(crate) use socket::Socket;

use crate::event::{Counters, LinkEvent};
use crate::identity::{Identity, name};
use crate::quic::{MIN_MTU, QuicConfigs, frame_limit};
use bytes::Bytes;
use config::{LinkMode, NodeId};
use connections::{Connection, Connections, Stage};
use dial::{DialState, KNOCK};
use membership::{Incarnation, Versions};
use path::{LinkPath, LinkTimers, MAX_LINKS};
use peers::{Peer, Peers};
use quinn_proto::{ConnectionError, ConnectionHandle, DatagramEvent, Endpoint, Incoming, VarInt};
use refusals::Refusals;
use route::Route;
use socket::{Batch, Packet};
use sockets::Sockets;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::BorrowedFd;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Maximum number of incoming connections whose peers have not proven their names yet.
const MAX_STRANGERS: usize = 64;
/// Number of connections without a proven name from which new clients must first prove their address.
const VALIDATE_FROM: usize = 8;
/// Timeout for the hello on an incoming connection, and for an introduction in either direction.
const HELLO_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum number of frames kept on a connection before its hello arrives.
const MAX_EARLY_FRAMES: usize = 64;
/// Maximum number of bytes sent on a connection on which nothing is received. More would only fill memory.
const MAX_UNHEARD_BYTES: usize = 32 * 1024 * 1024;
/// Maximum number of bytes in one send to the kernel.
const MAX_SEND_BYTES: usize = 65_000;

/// Close codes, which the peer receives.
mod code {
    /// This node leaves the cluster cleanly.
    pub(super) const GOODBYE: u32 = 0;
    /// A newer connection replaces this one, or its link was removed.
    pub(super) const REPLACED: u32 = 1;
    /// The peer is not accepted, for the reason that is sent with the code.
    pub(super) const REFUSED: u32 = 2;
    /// The connection was not established in time, or the peer's daemon has ended.
    pub(super) const ABANDONED: u32 = 3;
    /// The ring of this node has failed.
    pub(super) const FAILED: u32 = 4;
    /// The introduction on this connection was received.
    pub(super) const RECEIVED: u32 = 5;
    /// The sender of an introduction was removed from the cluster. Its dismissal is sent with the code.
    pub(super) const REMOVED: u32 = 6;
}

/// Options of this node's links.
pub(crate) struct LinkOptions {
    /// Protocol versions that this program supports.
    pub(crate) versions: Versions,
    pub(crate) cluster: String,
    pub(crate) me: NodeId,
    pub(crate) incarnation: Incarnation,
    pub(crate) peers: BTreeSet<NodeId>,
    pub(crate) token: Duration,
    /// Maximum UDP payload in bytes; `None`: determined for each connection.
    pub(crate) mtu: Option<u16>,
    pub(crate) seed: u64,
    pub(crate) mode: LinkMode,
}

/// Input from the links, in order of arrival.
#[derive(Debug)]
pub(crate) enum Arrival {
    /// A frame from an authenticated peer.
    Frame {
        from: NodeId,
        bytes: Bytes,
    },
    /// An introduction from a member of the cluster, which need not be a peer.
    Introduction {
        refuses_key: bool,
        from: NodeId,
        bytes: Bytes,
    },
    /// A peer has answered an introduction with the dismissal of this node.
    Dismissal {
        from: NodeId,
        bytes: Bytes,
    },
    /// A connection to this peer is open.
    Up(NodeId),
    /// The ring on this peer has ended, or the peer was removed from the cluster.
    Down(NodeId),
    /// An event for operators.
    Event(LinkEvent),
    Warning(String),
}

/// All links between this node and its peers.
pub(crate) struct Links {
    options: LinkOptions,
    identity: Identity,
    setup: QuicConfigs,
    sockets: Sockets,
    connections: Connections,
    peers: Peers,
    arrivals: VecDeque<Arrival>,
    refusals: Refusals,
    counters: Counters,
    /// Buffers for received packets.
    batch: Batch,
    scratch: Vec<u8>,
    /// Connections for one broadcast frame. Kept to reuse the memory.
    taken: Vec<ConnectionHandle>,
    logged_too_big: bool,
    /// Maximum packet size towards addresses where larger packets were lost.
    passing: BTreeMap<IpAddr, u16>,
    /// Number of consecutive handshakes that failed, by peer address.
    stalled: BTreeMap<IpAddr, u32>,
    /// Answer to the introductions of each removed node.
    dismissals: BTreeMap<NodeId, String>,
    /// Size of the largest frame that fits all links in use, as of the last check.
    carries: usize,
    pace: LinkTimers,
    /// Time from which the next check of all links is due.
    next_check: Instant,
}

impl Links {
    /// Creates links over these sockets (at least one). Peers are dialed once their addresses are known.
    ///
    /// # Errors
    /// The reason why the identity or an option is invalid.
    pub(crate) fn new(
        options: LinkOptions,
        identity: &Identity,
        sockets: Vec<Socket>,
        now: Instant,
    ) -> Result<Links, String> {
        let setup = QuicConfigs::new(identity, options.token, options.seed)?;
        let endpoint = Endpoint::new(Arc::clone(&setup.endpoint), Some(Arc::clone(&setup.server)), true, None);
        let peers = Peers::new(options.me.clone(), &options.peers);
        let pace = LinkTimers::new(options.token, options.peers.len());
        let carries = frame_limit(options.mtu.unwrap_or(MIN_MTU));
        Ok(Links {
            options,
            identity: identity.clone(),
            setup,
            sockets: Sockets::new(sockets),
            connections: Connections::new(endpoint),
            peers,
            arrivals: VecDeque::new(),
            refusals: Refusals::default(),
            counters: Counters::default(),
            batch: Batch::new(),
            scratch: Vec::with_capacity(64 * 1024),
            taken: Vec::new(),
            logged_too_big: false,
            passing: BTreeMap::new(),
            stalled: BTreeMap::new(),
            dismissals: BTreeMap::new(),
            carries,
            pace,
            next_check: now,
        })
    }

    /// Sets the addresses of each link to `name`. A link without addresses keeps its previous ones. If no socket of
    /// this node can reach any address of a link, returns one of them.
    pub(crate) fn set_addresses(
        &mut self,
        now: Instant,
        name: &NodeId,
        links: Vec<Vec<SocketAddr>>,
    ) -> Option<SocketAddr> {
        let mut beyond = None;
        self.remove_links(now, name, links.len());
        for (link, addresses) in links.into_iter().take(MAX_LINKS).enumerate() {
            let (usable, other): (Vec<_>, Vec<_>) = addresses.into_iter().partition(|it| self.sockets.can_reach(it));
            if usable.is_empty() {
                beyond = beyond.or(other.first().copied());
            }
            let Some(path) = self.peers.path_or_new(now, name, link) else { continue };
            if !usable.is_empty() {
                path.addresses = usable;
            }
        }
        self.pace = LinkTimers::new(self.options.token, self.peers.paths().count());
        beyond
    }

    /// Receives a batch of packets from each socket. Returns `true` if there may be more. See [`Links::next_arrival`].
    ///
    /// # Errors
    /// A socket has failed permanently.
    pub(crate) fn receive(&mut self, now: Instant) -> io::Result<bool> {
        let mut batch = std::mem::replace(&mut self.batch, Batch::empty());
        let mut more = false;
        for number in self.sockets.numbers() {
            let Some(socket) = self.sockets.get(number) else { continue };
            more |= socket.receive(&mut batch)?;
            for packet in batch.packets() {
                self.handle_packet(now, number, packet);
            }
        }
        self.batch = batch;
        Ok(more)
    }

    fn handle_packet(&mut self, now: Instant, socket: usize, packet: Packet) {
        self.counters.packets_in += 1;
        if let Some(knock) = packet.bytes.strip_prefix(KNOCK) {
            return self.handle_knock(now, packet.remote, knock);
        }
        self.scratch.clear();
        let Packet { remote, local, ecn, bytes } = packet;
        match self.connections.endpoint().handle(now, remote, local, ecn, bytes, &mut self.scratch) {
            Some(DatagramEvent::ConnectionEvent(handle, event)) => {
                if let Some(connection) = self.connections.get_mut(handle) {
                    connection.heard = now;
                    connection.unheard_bytes = 0;
                    connection.quic.handle_event(event);
                    self.process_events(now, handle);
                }
            }
            Some(DatagramEvent::NewConnection(incoming)) => self.accept_connection(now, socket, incoming),
            Some(DatagramEvent::Response(transmit)) => {
                self.counters.ignored += 1;
                self.send_scratch(socket, &transmit);
            }
            None => self.counters.ignored += 1,
        }
    }

    /// Handles a new incoming connection. Peers that have not proven a name can cause only limited work and memory use.
    fn accept_connection(&mut self, now: Instant, socket: usize, incoming: Incoming) {
        let strangers = self.connections.iter().filter(|connection| connection.is_stranger()).count();
        let remote = incoming.remote_address();
        if strangers >= MAX_STRANGERS {
            self.counters.ignored += 1;
            self.connections.endpoint().ignore(incoming);
            return;
        }
        self.scratch.clear();
        if strangers >= VALIDATE_FROM && incoming.may_retry() {
            if let Ok(transmit) = self.connections.endpoint().retry(incoming, &mut self.scratch) {
                self.send_scratch(socket, &transmit);
            }
            return;
        }
        let server = self.setup.server_config(self.size_towards(socket, &remote));
        match self.connections.endpoint().accept(incoming, now, &mut self.scratch, Some(server)) {
            Ok((handle, quic)) => {
                self.connections.insert(handle, Connection::new(now, quic, (socket, remote), None));
                self.process_events(now, handle);
            }
            Err(error) => {
                if let Some(transmit) = error.response {
                    self.send_scratch(socket, &transmit);
                }
                // An unreadable packet is garbage, or belongs to a closed connection: no peer was refused.
                if matches!(&error.cause, ConnectionError::TransportError(_)) {
                    self.counters.ignored += 1;
                } else {
                    self.report_refusal(now, remote, error.cause.to_string());
                }
            }
        }
    }

    /// Returns the next input from the links, if any.
    pub(crate) fn next_arrival(&mut self) -> Option<Arrival> {
        self.arrivals.pop_front()
    }

    /// Drops frames that have arrived but were not processed yet.
    pub(crate) fn drop_frames(&mut self) {
        self.arrivals.retain(|arrival| !matches!(arrival, Arrival::Frame { .. }));
    }

    /// Runs due timers, dials peers, and closes connections that took too long.
    pub(crate) fn tick(&mut self, now: Instant) {
        for handle in self.connections.find_due(now, &self.pace) {
            if let Some(connection) = self.connections.get_mut(handle) {
                connection.quic.handle_timeout(now);
            }
            self.process_events(now, handle);
        }
        for handle in self.connections.find(|it| it.has_timeout() && it.since + HELLO_TIMEOUT <= now) {
            self.close(now, handle, code::ABANDONED, "no hello received in time");
        }
        self.dial_due_paths(now);
        self.check_paths(now);
        self.check_suspicions(now);
        self.sockets.close_unused(|| self.connections.iter().map(|connection| connection.socket).collect());
    }

    /// Returns the latest time for the next [`Links::tick`].
    pub(crate) fn deadline(&mut self) -> Option<Instant> {
        let pace = self.pace;
        let timers = self.connections.iter_mut().filter_map(|connection| connection.timer_deadline(&pace)).min();
        let slow = self.connections.iter().filter(|c| c.has_timeout()).map(|c| c.since + HELLO_TIMEOUT).min();
        let linked = self.connections.iter().any(Connection::is_open);
        let suspicion = self.suspicion_deadline();
        [timers, slow, self.dial_deadline(), suspicion, linked.then_some(self.next_check + pace.look)]
            .into_iter()
            .flatten()
            .min()
    }

    /// Closes a connection from this side.
    fn close(&mut self, now: Instant, handle: ConnectionHandle, code: u32, reason: &str) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        connection.quic.close(now, VarInt::from_u32(code), Bytes::copy_from_slice(reason.as_bytes()));
        connection.stage = Stage::Closed;
        self.connections.mark_unsent(handle);
        self.process_events(now, handle);
    }

    /// Closes all connections because this node leaves the cluster cleanly.
    pub(crate) fn close_for_leave(&mut self, now: Instant) {
        // Closing a connection drops unsent frames, such as the ring's own leave message.
        self.flush(now);
        self.close_all(now, code::GOODBYE, "leaving");
    }

    /// Closes all connections because the ring has failed.
    pub(crate) fn close_for_failure(&mut self, now: Instant) {
        self.close_all(now, code::FAILED, "its ring has failed");
    }

    fn close_all(&mut self, now: Instant, code: u32, reason: &str) {
        // A peer that dials again at once would reach a node that does not reply.
        self.connections.endpoint().set_server_config(None);
        for peer in self.peers.iter_mut() {
            for path in &mut peer.paths {
                path.link = None;
                path.dial = DialState::Never;
            }
            peer.route = Route::default();
        }
        for handle in self.connections.find(|_| true) {
            self.close(now, handle, code, reason);
        }
        self.flush(now);
    }

    /// Reports a refused connection, with a rate limit.
    fn report_refusal(&mut self, now: Instant, address: SocketAddr, reason: String) {
        if self.refusals.count_refusal(now, address.ip(), &reason) {
            self.arrivals.push_back(Arrival::Event(LinkEvent::Refused { address, reason }));
        }
    }

    /// Returns the sockets on which the ring thread waits for packets.
    pub(crate) fn poll_fds(&self) -> impl Iterator<Item = BorrowedFd<'_>> {
        self.sockets.poll_fds()
    }

    /// Returns the size of the largest frame that fits all links in use.
    pub(crate) fn max_frame_size(&self) -> usize {
        self.carries
    }

    /// Updates the size of the largest frame: a connection may have been made for another packet size.
    fn update_max_frame_size(&mut self) {
        let open = self.connections.iter_mut().filter(|connection| connection.is_open());
        let room = open.filter_map(|connection| connection.quic.datagrams().max_size()).min();
        let most = self.options.mtu.map_or(usize::MAX, frame_limit);
        self.carries = most.min(room.unwrap_or(self.carries));
    }
}

#[cfg(test)]
mod tests;
