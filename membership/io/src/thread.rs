//! The ring thread: connects sockets, clock and disk to the pure [`Ring`].
//!
//! A single thread passes frames between the network and the ring in the order of their arrival. The order matters
//! across peers: a token that overtakes data causes retransmissions. For the same reason, everything queued before a
//! token is passed to the kernel before the token, on all links.
//!
//! ```text
//!   socket --> Links --frames--> Ring --outputs--> Links --> socket
//!                                 | ^
//!              on_event <---------+ +------- Mailbox <-- RingHandle, names, disk
//! ```

mod main_loop;
mod own_sockets;

use crate::address::{self, NodeAddress};
use crate::event::{RingEvent, RingThreadStatus};
use crate::identity::Identity;
use crate::link::{LinkChange, LinkOptions, Links, Socket};
use crate::mailbox::{Mailbox, MulticastError, Note};
use crate::quic::{MIN_MTU, frame_limit};
use crate::ring_number::{self, RingNumberError};
use config::{LinkMode, NodeId};
use main_loop::MainLoop;
use membership::{Incarnation, Ring, RingId, RingOptions, StatisticsCollector, Versions};
use own_sockets::OwnSockets;
pub use own_sockets::ReservedSockets;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Timeout of [`RingHandle::status`].
const STATUS_TIMEOUT: Duration = Duration::from_secs(1);

/// Sockets that the ring uses.
#[derive(Debug, Default)]
pub enum SocketSource {
    /// One socket on each of this node's configured addresses, including addresses that its host does not have yet.
    /// Unusable ones (unresolvable name, port in use) are skipped with a warning, but one must be usable.
    #[default]
    Configured,
    /// One socket on this address, while the peers use the configured address (NAT, a sandbox).
    Address(SocketAddr),
    /// This socket, which is already bound.
    Socket(UdpSocket),
}

/// Options of the ring thread.
#[derive(Debug)]
pub struct RingThreadOptions {
    /// Name of the cluster. Nodes of other clusters are refused.
    pub cluster: String,
    /// Name of this node.
    pub me: NodeId,
    /// Incarnation of this daemon.
    pub incarnation: Incarnation,
    /// Options that can change while the ring runs.
    pub settings: RingSettings,
    /// Random seed for jitter.
    pub seed: u64,
    /// Key and certificate of this node.
    pub identity: Identity,
    /// Sockets that the ring uses.
    pub bind: SocketSource,
    /// Directory for the ring number.
    pub state_dir: PathBuf,
    /// Ring number of the last quorate view that this node knows, or 0. Replaces a lost ring number.
    pub last_view: u64,
    /// `true` to request real-time scheduling and to lock memory.
    pub realtime: bool,
}

/// [`RingThreadOptions`] that can change while the ring runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RingSettings {
    /// Addresses of all nodes, including this one, as `HOST` or `HOST:PORT`. The first address is preferred.
    pub nodes: BTreeMap<NodeId, Vec<String>>,
    /// Port for addresses that are configured without one.
    pub port: u16,
    /// Token timeout: silence after which a node is considered lost.
    pub token: Duration,
    /// Maximum number of packets that a node sends after the token, per token visit.
    pub accelerated_window: u16,
    /// Maximum UDP payload in bytes that the links carry unfragmented. `None`: each link determines its own.
    pub mtu: Option<u16>,
    /// Mode that determines which of several links between two nodes are used.
    pub link_mode: LinkMode,
    /// Protocol versions that new connections can use: from the active one to the newest that this program supports.
    pub versions: Versions,
    /// SHA-256 fingerprints of revoked certificates.
    pub revoked: BTreeSet<[u8; 32]>,
}

/// Reason why a ring cannot be started or reconfigured.
#[derive(Debug, thiserror::Error)]
pub enum SpawnError {
    /// This node is not in the cluster file.
    #[error("node {0} is not in the cluster file; add [nodes.{0}] or correct this node's name")]
    Unknown(NodeId),
    /// The certificate belongs to another node.
    #[error(
        "this is node {me}, but the certificate in its key directory is for {certificate}; install {me}'s own keys"
    )]
    WrongIdentity {
        /// Name of this node.
        me: NodeId,
        /// Node name in the certificate.
        certificate: NodeId,
    },
    /// An address is invalid, or a node has none.
    #[error("address of node {node}: {reason}")]
    Address {
        /// Node with this address.
        node: NodeId,
        /// Reason why the address is invalid.
        reason: String,
    },
    /// The host name in a node's address cannot be resolved.
    #[error("cannot resolve address {name} of {node}: {reason}")]
    Unresolved {
        /// Node with this address.
        node: NodeId,
        /// Host name and port.
        name: String,
        /// Error from the resolver, or a timeout.
        reason: String,
    },
    /// The packet size is too small.
    #[error("mtu = {0} is too small: QUIC needs at least {MIN_MTU}")]
    Mtu(u16),
    /// A socket cannot be bound.
    #[error(
        "cannot use UDP address {address}: {source}; check that this host has the address and that no other daemon \
         uses the port"
    )]
    Bind {
        /// Address of the socket.
        address: String,
        /// Error from the system or the resolver.
        source: io::Error,
    },
    /// The stored ring number cannot be used.
    #[error(transparent)]
    Sequence(#[from] RingNumberError),
    /// TLS or QUIC rejects the identity or a value.
    #[error("cannot set up QUIC: {0}")]
    Quic(String),
    /// The system cannot provide a thread or file descriptor.
    #[error("cannot start the ring thread: {0}")]
    System(#[from] io::Error),
}

/// Entry point: [`RingThread::spawn`] starts a ring.
#[derive(Debug)]
pub struct RingThread;

/// Handle of a running ring. Dropping it stops the thread immediately, like a killed process: peers notice when they
/// send something to the closed port. To leave cleanly, call [`RingHandle::leave`] and wait for [`RingEvent::Left`] or
/// [`RingHandle::join`].
pub struct RingHandle {
    mailbox: Arc<Mailbox>,
    address: SocketAddr,
    thread: Option<JoinHandle<()>>,
    me: NodeId,
    seats: OwnSockets,
    /// Number of reconfigurations so far.
    era: u64,
    /// Current settings of the ring.
    settings: RingSettings,
}

impl fmt::Debug for RingHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RingHandle").field("address", &self.address).finish_non_exhaustive()
    }
}

impl RingThread {
    /// Starts a ring. `on_event` is called on the ring thread and must return immediately: put the event into a queue.
    ///
    /// # Errors
    /// Fails if an option is invalid, or if a socket, file or thread cannot be opened.
    pub fn spawn(
        options: RingThreadOptions,
        on_event: Box<dyn Fn(RingEvent) + Send>,
    ) -> Result<RingHandle, SpawnError> {
        let now = Instant::now();
        check_options(&options)?;
        let settings = options.settings.clone();
        let places = parse_addresses(&options.me, &settings)?;
        let mailbox = Arc::new(Mailbox::new()?);
        let ring_number_floor = ring_number::load_ring_number(&options.state_dir, options.last_view, &mailbox)?;
        let configured = matches!(options.bind, SocketSource::Configured);
        let sockets = prepare_sockets(bind_sockets(options.bind, &places[&options.me], &mailbox)?, &mailbox)?;
        let local = sockets[0].address();
        let seats = if configured { OwnSockets::new(&sockets, &places[&options.me]) } else { OwnSockets::default() };

        let identity = options.identity.with_revoked(settings.revoked.clone());
        let link_options = LinkOptions {
            versions: settings.versions,
            cluster: options.cluster,
            me: options.me.clone(),
            incarnation: options.incarnation,
            peers: settings.nodes.keys().cloned().collect(),
            token: settings.token,
            mtu: settings.mtu,
            seed: options.seed,
            mode: settings.link_mode,
        };
        let links = Links::new(link_options, &identity, sockets, now).map_err(SpawnError::Quic)?;
        let peers: BTreeMap<NodeId, Vec<NodeAddress>> =
            places.into_iter().filter(|(node, _)| *node != options.me).collect();
        start_resolver(peers, 0, &mailbox);

        let me = options.me.clone();
        let ring = Ring::new(
            RingOptions {
                me: options.me.clone(),
                incarnation: options.incarnation,
                nodes: settings.nodes.keys().cloned().collect(),
                token: settings.token,
                accelerated_window: settings.accelerated_window,
                frame_limit: frame_limit(settings.mtu.unwrap_or(MIN_MTU)),
                ring_number_floor,
                seed: options.seed,
            },
            now,
        );
        let known = (settings.token, settings.accelerated_window, options.settings.nodes.into_keys().collect());
        let collector = StatisticsCollector::new(me.clone());
        let keeper = ring_number::start_writer(options.state_dir, Arc::clone(&mailbox))?;
        let main_loop = MainLoop::new((ring, collector), links, local, Arc::clone(&mailbox), keeper, known, on_event);
        let realtime = options.realtime;
        let thread = thread::Builder::new().name("ring".to_owned()).spawn(move || main_loop.run(realtime))?;
        Ok(RingHandle { mailbox, address: local, thread: Some(thread), me: options.me, seats, era: 0, settings })
    }
}

impl RingHandle {
    /// Sends a message to all members, including this node, in the agreed order.
    ///
    /// # Errors
    /// Returns [`MulticastError`] if the message was not accepted.
    pub fn multicast(&self, message: bytes::Bytes) -> Result<(), MulticastError> {
        self.mailbox.multicast(message)
    }

    /// Returns a function like [`RingHandle::multicast`] for `on_event`. It drops a message instead of waiting.
    pub fn lossy_sender(&self) -> impl Fn(bytes::Bytes) + Send + Sync + use<> {
        let mailbox = Arc::clone(&self.mailbox);
        move |message| mailbox.try_multicast(message)
    }

    /// Applies new settings. The view changes only if a member was removed. New connections replace the old ones
    /// without interruption, and old addresses of this node stay open until no peer uses them. Blocks while resolving
    /// this node's own addresses that are not in `reserved`.
    ///
    /// # Errors
    /// Fails without any change if a setting is invalid or this node is no longer in the cluster file.
    pub fn reconfigure(&mut self, settings: RingSettings, reserved: ReservedSockets) -> Result<(), SpawnError> {
        if settings == self.settings { Ok(()) } else { self.apply_settings(settings, reserved) }
    }

    /// Opens sockets for those of this node's addresses that could not be used before.
    ///
    /// # Errors
    /// Fails without any change, like [`RingHandle::reconfigure`].
    pub fn retry_missing_addresses(&mut self) -> Result<(), SpawnError> {
        self.apply_settings(self.settings.clone(), ReservedSockets::default())
    }

    fn apply_settings(&mut self, settings: RingSettings, reserved: ReservedSockets) -> Result<(), SpawnError> {
        check_mtu(settings.mtu)?;
        let places = parse_addresses(&self.me, &settings)?;
        let (sockets, ends) = self.seats.update_sockets(&places[&self.me], reserved, &self.mailbox)?;
        let change = Box::new(LinkChange {
            peers: places.keys().cloned().collect(),
            token: settings.token,
            mtu: settings.mtu,
            mode: settings.link_mode,
            versions: settings.versions,
            revoked: settings.revoked.clone(),
            sockets,
            ends,
        });
        self.era += 1;
        let accelerated_window = settings.accelerated_window;
        self.mailbox.post(Note::Reconfigure { era: self.era, accelerated_window, change });
        let peers = places.into_iter().filter(|(node, _)| *node != self.me).collect();
        start_resolver(peers, self.era, &self.mailbox);
        self.settings = settings;
        Ok(())
    }

    /// Checks whether the ring can use these settings, and opens sockets for new addresses of this node. Nothing else
    /// changes yet. `answer` is called on another thread within a few seconds, or dropped if no thread can be started.
    pub fn reserve(
        &self,
        settings: RingSettings,
        answer: impl FnOnce(Result<ReservedSockets, SpawnError>) + Send + 'static,
    ) {
        let (me, seats, now) = (self.me.clone(), self.seats.clone(), self.settings.clone());
        let work = move || answer(seats.reserve(&me, &now, &settings));
        // Never joined: the thread ends by itself.
        let _ = thread::Builder::new().name("ring-reserve".to_owned()).spawn(work);
    }

    /// Replaces the keys and the trust list of this node. With new keys, new connections replace the old ones. Peers
    /// whose certificates are revoked are disconnected.
    pub fn replace_identity(&self, identity: Identity) {
        self.mailbox.post(Note::Renew(Box::new(identity)));
    }

    /// Sends a message of up to 256 KiB to configured nodes, outside the ring. They get [`RingEvent::Introduction`]
    /// even if they do not know this node, provided that its certificate is that of a member. The message may be lost,
    /// or arrive once for each address.
    pub fn introduce(&self, to: Vec<NodeId>, bytes: bytes::Bytes) {
        self.mailbox.post(Note::Introduce(to, bytes));
    }

    /// Sets the answer to the introductions of each removed node, of up to 1,000 bytes. The node gets it as
    /// [`RingEvent::Dismissal`] if it is not configured, or if its certificate is revoked. A node that was added again
    /// gets it, and no link, if it does not have its configured address.
    pub fn set_dismissals(&self, dismissals: BTreeMap<NodeId, String>) {
        self.mailbox.post(Note::Dismissals(dismissals));
    }

    /// Leaves the cluster cleanly, after sending all queued messages. [`RingEvent::Left`] follows.
    pub fn leave(&self) {
        self.mailbox.post(Note::Leave);
    }

    /// Returns a snapshot of the status, or `None` if the ring thread has ended or does not reply within a second.
    #[must_use]
    pub fn status(&self) -> Option<RingThreadStatus> {
        let (sender, answer) = mpsc::sync_channel(1);
        self.request_status(move |status| {
            // Fails if the caller has timed out.
            let _ = sender.try_send(status);
        });
        answer.recv_timeout(STATUS_TIMEOUT).ok()
    }

    /// Requests the status without waiting. `answer` is called on the ring thread and must return immediately. It is
    /// dropped if the ring thread has ended.
    pub fn request_status(&self, answer: impl FnOnce(RingThreadStatus) + Send + 'static) {
        self.mailbox.post(Note::Status(Box::new(answer)));
    }

    /// Checks that the ring thread responds. In its next turn, it calls `answer` with the operating ring, or with
    /// `None` while the members are forming a ring. `answer` must return immediately.
    pub fn request_pulse(&self, answer: impl FnOnce(Option<RingId>) + Send + 'static) {
        self.mailbox.post(Note::Pulse(Box::new(answer)));
    }

    /// Returns the address that the first socket is bound to.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Waits until the thread has ended, after [`RingHandle::leave`] or a failure.
    pub fn join(mut self) {
        self.join_thread();
    }

    fn join_thread(&mut self) {
        if let Some(thread) = self.thread.take()
            // The thread cannot wait for itself in its own callback.
            && thread.thread().id() != thread::current().id()
        {
            // A panic was already reported as `RingEvent::Failed`.
            let _ = thread.join();
        }
    }
}

impl Drop for RingHandle {
    fn drop(&mut self) {
        if self.thread.is_some() {
            self.mailbox.post(Note::Stop);
            self.join_thread();
        }
    }
}

/// Checks the options before anything is started.
fn check_options(options: &RingThreadOptions) -> Result<(), SpawnError> {
    if options.identity.node() != &options.me {
        let certificate = options.identity.node().clone();
        return Err(SpawnError::WrongIdentity { me: options.me.clone(), certificate });
    }
    check_mtu(options.settings.mtu)
}

fn check_mtu(mtu: Option<u16>) -> Result<(), SpawnError> {
    mtu.filter(|mtu| *mtu < MIN_MTU).map_or(Ok(()), |mtu| Err(SpawnError::Mtu(mtu)))
}

/// Parses the addresses of all nodes. Each node needs at least one.
fn parse_addresses(me: &NodeId, settings: &RingSettings) -> Result<BTreeMap<NodeId, Vec<NodeAddress>>, SpawnError> {
    if !settings.nodes.contains_key(me) {
        return Err(SpawnError::Unknown(me.clone()));
    }
    let mut all = BTreeMap::new();
    for (node, texts) in &settings.nodes {
        let failed = |reason| SpawnError::Address { node: node.clone(), reason };
        let places: Result<Vec<NodeAddress>, String> =
            texts.iter().map(|text| NodeAddress::parse(text, settings.port)).collect();
        let places = places.map_err(failed)?;
        if places.is_empty() {
            return Err(failed("no address is configured".to_owned()));
        }
        all.insert(node.clone(), places);
    }
    Ok(all)
}

/// Reports the known addresses of the peers to the ring thread, and starts a thread that resolves names. That thread
/// ends with the ring thread or at the next reconfiguration.
fn start_resolver(peers: BTreeMap<NodeId, Vec<NodeAddress>>, era: u64, mailbox: &Arc<Mailbox>) {
    for (peer, places) in &peers {
        mailbox.post(Note::Resolved { era, peer: peer.clone(), links: address::known_addresses(places) });
    }
    let (names, asked) = mpsc::channel();
    mailbox.post(Note::Names(names));
    address::spawn_resolver(peers, era, Arc::clone(mailbox), asked);
}

/// Prepares bound sockets for use. Posts a warning if the kernel grants too little buffer.
fn prepare_sockets(bound: Vec<(usize, UdpSocket)>, mailbox: &Mailbox) -> Result<Vec<Socket>, SpawnError> {
    let mut sockets = Vec::new();
    for (link, udp) in bound {
        let (socket, warning) = Socket::new(udp, link)?;
        if let Some(warning) = warning.filter(|_| sockets.is_empty()) {
            mailbox.post(Note::Warning(warning));
        }
        sockets.push(socket);
    }
    Ok(sockets)
}

/// Binds at least one socket. Returns each socket with the number of its link.
fn bind_sockets(
    bind: SocketSource,
    own: &[NodeAddress],
    mailbox: &Mailbox,
) -> Result<Vec<(usize, UdpSocket)>, SpawnError> {
    match bind {
        SocketSource::Socket(udp) => Ok(vec![(0, udp)]),
        SocketSource::Address(address) => {
            Ok(vec![(0, address::bind(&NodeAddress::Known(address)).map_err(bind_error(address))?)])
        }
        SocketSource::Configured => {
            let (mut sockets, mut errors) = (Vec::new(), Vec::new());
            for (link, place) in own.iter().enumerate() {
                let found = place.resolve().map_err(io::Error::other);
                match found.and_then(|found| address::bind_first(&found)).map_err(bind_error(place)) {
                    Ok(udp) => sockets.push((link, udp)),
                    Err(error) => errors.push(error),
                }
            }
            if sockets.is_empty() {
                return Err(errors.swap_remove(0));
            }
            for error in errors {
                mailbox.post(Note::Warning(format!("{error}. The node uses its other addresses.")));
            }
            Ok(sockets)
        }
    }
}

fn bind_error(address: impl fmt::Display) -> impl FnOnce(io::Error) -> SpawnError {
    move |source| SpawnError::Bind { address: address.to_string(), source }
}
