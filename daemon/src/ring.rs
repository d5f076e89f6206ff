//! Starts the ring thread with the settings of this node, passes requests to it, and converts its events.

use crate::backlog::BacklogSender;
use crate::keys;
use crate::local::LocalConfig;
use anyhow::{Context, Result, bail};
use bytes::Bytes;
use config::Config;
use crm::node::{Input, Node};
use membership::{Incarnation, VERSIONS, Versions};
use membership_io::{
    AddressCheck, LinkEvent, MissingAddress, ReservedSockets, RingHandle, RingSettings, RingThread, SocketSource,
    SpawnError,
};
use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// Interval between attempts to send a message while the ring's queue is full.
const RETRY_MULTICAST: Duration = Duration::from_millis(5);

/// Timeout for delivering the last messages of this node before it leaves the ring.
const FLUSH_TIMEOUT: Duration = Duration::from_millis(250);

/// Handle of the ring thread, with the requests that it has not completed.
pub(crate) struct RingDriver {
    pub(crate) handle: RingHandle,
    /// Messages that the ring had no room for yet, oldest first.
    unsent: VecDeque<Bytes>,
    /// Latest time to leave the ring. Set while the last messages of this node are being delivered.
    pub(crate) leave_by: Option<Instant>,
    /// Channel for the result of [`RingDriver::reserve`]. Closed if none is expected.
    pub(crate) reserving: mpsc::UnboundedReceiver<Result<ReservedSockets, SpawnError>>,
    /// Sockets that the ring has reserved for a proposed cluster file.
    pub(crate) reserved: ReservedSockets,
    /// Configured addresses of this node that its host does not have.
    pub(crate) missing_addresses: Vec<MissingAddress>,
}

impl RingDriver {
    pub(crate) fn new(handle: RingHandle) -> RingDriver {
        let (reserving, reserved) = (mpsc::unbounded_channel().1, ReservedSockets::default());
        RingDriver {
            handle,
            unsent: VecDeque::new(),
            leave_by: None,
            reserving,
            reserved,
            missing_addresses: Vec::new(),
        }
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        let retry = (!self.unsent.is_empty()).then(|| Instant::now() + RETRY_MULTICAST);
        retry.into_iter().chain(self.leave_by).min()
    }

    /// Handles a change of this node's addresses. The ring binds its sockets even to missing IP addresses, but it must
    /// try again to resolve missing names.
    pub(crate) fn on_address_change(&mut self, AddressCheck { local, missing }: AddressCheck) -> Input {
        let named = self.missing_addresses.iter().any(MissingAddress::is_name);
        if named && let Err(error) = self.handle.retry_missing_addresses() {
            tracing::warn!("the ring cannot use new addresses and keeps the current ones: {error}");
        }
        let input = Input::Addresses { local, missing: missing.iter().map(ToString::to_string).collect() };
        self.missing_addresses = missing;
        input
    }

    /// Leaves the ring if the node requested this and has not left yet.
    pub(crate) fn leave_ring(&mut self) {
        if self.leave_by.take().is_some() {
            self.handle.leave();
        }
    }

    /// Sends the queued messages in order, until the ring has no more room.
    pub(crate) fn send_unsent(&mut self) {
        while let Some(message) = self.unsent.front() {
            if self.handle.multicast(message.clone()).is_err() {
                return;
            }
            self.unsent.pop_front();
        }
    }

    /// Sends a message, or keeps it until the ring has room.
    pub(crate) fn multicast(&mut self, message: Bytes) {
        if !self.unsent.is_empty() || self.handle.multicast(message.clone()).is_err() {
            self.unsent.push_back(message);
        }
    }

    /// Reserves the sockets for a proposed cluster file. The result arrives in `reserving`.
    pub(crate) fn reserve(&mut self, config: &Config, protocol: u8) {
        let (sender, reserving) = mpsc::unbounded_channel();
        // Release the previous reservation first, because it could conflict with the new one.
        (self.reserving, self.reserved) = (reserving, ReservedSockets::default());
        // Sending fails if another cluster file has replaced this one.
        let answer = move |reserved| drop(sender.send(reserved));
        self.handle.reserve(settings(config, protocol, BTreeSet::new()), answer);
    }

    /// Applies new settings, with the reserved sockets unless these are for a later file.
    pub(crate) fn reconfigure(&mut self, settings: RingSettings, keeps_reservation: bool) {
        let mut reserved = ReservedSockets::default();
        if !keeps_reservation {
            self.reserving = mpsc::unbounded_channel().1;
            reserved = std::mem::take(&mut self.reserved);
        }
        if let Err(error) = self.handle.reconfigure(settings, reserved) {
            tracing::error!("the ring cannot apply the new cluster file and keeps its settings: {error}");
        }
    }

    /// Leaves the ring when the last messages of this node were delivered.
    pub(crate) fn begin_leave(&mut self) {
        // An empty message marks the end of the queue. If it is refused, the node leaves at the deadline.
        let _ = self.handle.multicast(Bytes::new());
        self.leave_by = Some(Instant::now() + FLUSH_TIMEOUT);
    }
}

/// Starts the ring thread.
pub(crate) fn start(
    node: &Node,
    local: &LocalConfig,
    identity: membership_io::Identity,
    incarnation: Incarnation,
    events: BacklogSender,
) -> Result<RingHandle> {
    let config = &node.cib().config;
    let revoked = keys::decode_fingerprints(node.cib().durable.revoked.keys());
    let options = membership_io::RingThreadOptions {
        cluster: config.cluster.name.clone(),
        me: local.node.clone(),
        incarnation,
        settings: settings(config, node.cib().durable.protocol, revoked),
        identity,
        bind: local.bind.map_or(SocketSource::Configured, SocketSource::Address),
        state_dir: local.state_directory.clone(),
        last_view: node.generation().term.view,
        realtime: local.realtime,
        seed: fastrand::u64(..),
    };
    let (events, started) = (RefCell::new(events), Arc::new(OnceLock::<Box<dyn Fn(Bytes) + Send + Sync>>::new()));
    let own = Arc::clone(&started);
    let on_event = move |event| {
        if let Some(report) = events.borrow_mut().send(Instant::now(), event) {
            own.get().into_iter().for_each(|send| send(report.clone()));
        }
    };
    let handle = RingThread::spawn(options, Box::new(on_event)).context("cannot start the ring")?;
    started.get_or_init(|| Box::new(handle.lossy_sender()));
    Ok(handle)
}

/// Returns the ring's settings from the cluster file. `protocol` is the active protocol version.
pub(crate) fn settings(config: &Config, protocol: u8, revoked: BTreeSet<[u8; 32]>) -> RingSettings {
    RingSettings {
        nodes: config.ring_nodes().map(|node| (node.name.clone(), node.addresses.clone())).collect(),
        port: config.cluster.port,
        token: config.cluster.token,
        accelerated_window: config.cluster.accelerated_window,
        mtu: config.cluster.mtu,
        link_mode: config.cluster.link_mode,
        versions: Versions { oldest: protocol, ..VERSIONS },
        revoked,
    }
}

/// Converts an event of the ring thread to an input for the node. Fails if the ring has stopped.
pub(crate) fn convert_event(event: membership_io::RingEvent) -> Result<Option<Input>> {
    use membership_io::RingEvent as Ring;
    Ok(match event {
        Ring::View(view) => Some(Input::View(view)),
        // This only marks the last message of a node that leaves.
        Ring::Deliver(delivery) if delivery.payload.is_empty() => None,
        Ring::Deliver(delivery) => Some(Input::Delivered(delivery)),
        Ring::Notice(notice) => Some(Input::Notice(notice)),
        Ring::Link(event) => Some(Input::Link { text: describe_link_event(&event), fault: is_fault(&event) }),
        Ring::Introduction { from, bytes, refuses_key } => Some(Input::Introduction { from, bytes, refuses_key }),
        Ring::Dismissal { from, bytes } => Some(Input::Dismissal { from, bytes }),
        Ring::Warning(text) => Some(Input::Warning(text)),
        Ring::Left => Some(Input::Left),
        Ring::Failed(reason) => bail!("the ring stopped: {reason}"),
    })
}

/// Returns the name of a link for messages. The first one is just "link", because most clusters have only one.
fn link_name(link: usize) -> String {
    if link == 0 { "link".to_owned() } else { format!("link {}", link + 1) }
}

/// Returns `true` if an operator should look at the cause of the event.
fn is_fault(event: &LinkEvent) -> bool {
    match event {
        // The view already shows that a peer is offline.
        LinkEvent::Up { .. } | LinkEvent::Unreachable { .. } => false,
        LinkEvent::Down { fault, .. } => *fault,
        LinkEvent::Refused { .. } | LinkEvent::RefusedByPeer { .. } | LinkEvent::Unresolved { .. } => true,
    }
}

fn describe_link_event(event: &LinkEvent) -> String {
    match event {
        LinkEvent::Up { peer, link, address, .. } => format!("{} to {peer} is up ({address})", link_name(*link)),
        LinkEvent::Down { peer, link, reason, .. } => format!("{} to {peer} is down: {reason}", link_name(*link)),
        LinkEvent::Unreachable { peer, link, address, reason } => {
            format!("no {} to {peer} at {address} yet: {reason}", link_name(*link))
        }
        LinkEvent::Refused { address, reason } => format!("refused a connection from {address}: {reason}"),
        LinkEvent::RefusedByPeer { peer, address, reason } => {
            format!("{peer} at {address} refuses this node: {reason}")
        }
        LinkEvent::Unresolved { peer, name, reason } => {
            format!("the address {name:?} of {peer} cannot be resolved: {reason}")
        }
    }
}
