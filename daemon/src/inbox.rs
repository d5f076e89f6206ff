//! Collects all events for the node, and returns them one at a time.

use crate::addresses::Addresses;
use crate::arbiter::ArbiterClient;
use crate::backlog::{Backlog, Queued};
use crate::control::ClientEvent;
use crate::disk::StoreResult;
use crate::host::HostEvents;
use crate::keys::KeyEvent;
use crate::remote::ConnectionEvent;
use crm::node::{Input, InvocationKey, SchedulerResult};
use membership::RingId;
use membership_io::{ReservedSockets, RingThreadStatus, SpawnError};
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::mpsc;

/// Interval, in events, at which an event of a client comes before all other events.
const CLIENT_PRIORITY_INTERVAL: u32 = 16;

/// Sources of events for the node.
pub(crate) struct Inbox {
    pub(crate) arbiter: ArbiterClient,
    pub(crate) ring: Backlog<ConnectionEvent>,
    pub(crate) host: HostEvents<InvocationKey, Input>,
    pub(crate) answers: mpsc::UnboundedReceiver<SchedulerResult>,
    pub(crate) disk: mpsc::UnboundedReceiver<StoreResult>,
    pub(crate) keys: mpsc::UnboundedReceiver<KeyEvent>,
    pub(crate) addresses: Addresses,
    /// Heartbeats of the ring thread, with the current ring.
    pub(crate) pulses: mpsc::UnboundedReceiver<Option<RingId>>,
    /// Status of the ring thread, as requested regularly.
    pub(crate) ring_status: mpsc::UnboundedReceiver<RingThreadStatus>,
    /// Events of the connections to remote nodes.
    pub(crate) remote: mpsc::UnboundedReceiver<ConnectionEvent>,
    /// Number of calls of [`Inbox::next_event`] so far.
    pub(crate) turn: u32,
}

/// Event that [`Inbox::next_event`] returns to the event loop.
pub(crate) enum NextEvent {
    Input(Input),
    Ring(membership_io::RingEvent),
    Client(ClientEvent),
    Remote(ConnectionEvent),
    /// The state of the watchdog device has changed.
    Watchdog,
    Keys(KeyEvent),
    /// The set of missing addresses of this node changed.
    Addresses,
    /// Status of the ring thread, which may show risks.
    RingStatus(Box<RingThreadStatus>),
    /// Heartbeat of the ring thread, with the current ring.
    Pulse(Option<RingId>),
    /// Result of the check whether the ring can apply a proposed cluster file.
    Reserved(Result<ReservedSockets, SpawnError>),
}

impl Inbox {
    /// Waits for the next event. From `deadline` on, returns [`Input::Wake`] if only clients wait.
    pub(crate) async fn next_event(
        &mut self,
        deadline: Instant,
        reserving: &mut mpsc::UnboundedReceiver<Result<ReservedSockets, SpawnError>>,
    ) -> NextEvent {
        // Many cluster messages must not keep operators waiting.
        self.turn = self.turn.wrapping_add(1);
        if self.turn.is_multiple_of(CLIENT_PRIORITY_INTERVAL)
            && let Ok(event) = self.host.clients.try_recv()
        {
            return NextEvent::Client(event);
        }
        tokio::select! {
            biased;
            // These are rare, and the watchdog depends on them: high load must not cause a reset.
            Some(ring) = self.pulses.recv() => NextEvent::Pulse(ring),
            () = self.host.watchdog_news.notified() => NextEvent::Watchdog,
            // An operation must not time out while its result waits.
            Some((key, finished)) = self.host.results.recv() => {
                NextEvent::Input(Input::InvocationDone { key, finished })
            }
            next = self.ring.next() => match next {
                Queued::Ring(event) => NextEvent::Ring(Arc::into_inner(event).expect("the sender keeps a weak pointer")),
                Queued::Lease(request) => NextEvent::Remote(request),
            },
            Some(resource) = self.host.changed.recv() => NextEvent::Input(Input::ServiceChanged(resource)),
            Some(time) = self.host.strained.recv() => NextEvent::Input(Input::Strained(time)),
            Some(answered) = self.answers.recv() => NextEvent::Input(Input::Answered(Box::new(answered))),
            Some(written) = self.disk.recv() => NextEvent::Input(written.into()),
            Some(event) = self.remote.recv() => NextEvent::Remote(event),
            input = self.arbiter.next_input() => NextEvent::Input(input),
            Some(reserved) = reserving.recv() => NextEvent::Reserved(reserved),
            () = self.addresses.wait_for_change() => NextEvent::Addresses,
            Some(status) = self.ring_status.recv() => NextEvent::RingStatus(Box::new(status)),
            Some(result) = self.host.inputs.recv() => NextEvent::Input(result),
            _ = self.host.terminate.recv() => NextEvent::Input(Input::Shutdown),
            Some(event) = self.keys.recv() => NextEvent::Keys(event),
            _ = self.host.interrupt.recv() => NextEvent::Input(Input::Shutdown),
            () = tokio::time::sleep_until(deadline.into()) => NextEvent::Input(Input::Wake),
            Some(event) = self.host.clients.recv() => NextEvent::Client(event),
        }
    }
}
