//! Events of the simulation.

use crate::arbiters::LinkEvent;
use crate::faults::{FaultEnd, TriggeredFault};
use crate::remote::RemoteWorldEvent;
use bytes::Bytes;
use config::Config;
use crm::node::InvocationKey;
use membership::RingId;
use std::sync::Arc;

/// A scheduled event. It is ignored if `run_id` is no longer the id of the daemon process.
#[derive(Debug)]
pub(crate) enum WorldEvent {
    /// A frame arrives. `link` is the connection it was sent on.
    Frame { from: usize, to: usize, link: u64, bytes: Bytes },
    /// An input for the `Ring` of a daemon.
    ToRing { at: usize, run_id: u64, input: Box<membership::Input> },
    /// An input for the `Node` of a daemon.
    ToNode { at: usize, run_id: u64, input: Box<crm::node::Input> },
    /// A node has checked whether its ring can apply a cluster file.
    RingAnswers { at: usize, run_id: u64, question: u64, config: Arc<Config> },
    /// A deadline of the ring may have passed.
    WakeRing { at: usize, run_id: u64 },
    /// A deadline of the node may have passed.
    WakeNode { at: usize, run_id: u64 },
    /// A heartbeat for the watchdog may be due.
    SignDue { at: usize, run_id: u64 },
    /// The ring has reported whether it is operational, as a watchdog heartbeat requires.
    Sign { at: usize, run_id: u64, ring: Option<RingId> },
    /// The watchdog resets its node, unless it got a heartbeat.
    WatchdogExpires { at: usize, boots: u64 },
    /// A write of the CIB's durable part ends.
    Written { at: usize, run_id: u64 },
    /// A write of the ring number ends.
    NumberWritten { at: usize, run_id: u64, number: u64 },
    /// An invocation takes effect.
    InvocationActs { at: usize, run_id: u64, key: InvocationKey },
    /// An invocation ends.
    InvocationEnds { at: usize, run_id: u64, key: InvocationKey },
    /// The fence device powers off a node that it reported as off before (injected bug).
    LateOff { target: usize },
    /// The power of a node returns.
    PowerOn { at: usize, boots: u64 },
    /// The daemon of a node starts.
    DaemonStarts { at: usize, boots: u64 },
    /// A daemon that has left the cluster exits.
    DaemonExits { at: usize, run_id: u64 },
    /// Two daemons try to connect.
    Handshake { pair: [(usize, u64); 2] },
    /// A fault occurs that was triggered by an event of this daemon.
    Ambush { at: usize, run_id: u64, ambush: TriggeredFault },
    /// The next node of a cascade of failures is isolated.
    CutOff { at: usize },
    /// The next stage of a long pause begins.
    LongPause,
    /// The connection between the two nodes of a duel is cut.
    CableCut,
    /// One of the two nodes of a duel must be off by now.
    DuelOver,
    /// The next fault occurs.
    Fault,
    /// The next rare fault occurs.
    RareFault,
    /// A wrong clock is corrected.
    ClockReturns { at: usize, by_ms: i64 },
    /// An input for an arbiter.
    ToArbiter { arbiter: usize, input: Box<arbiter::Input> },
    /// Event of a daemon's client for an arbiter.
    ArbiterLink { at: usize, run_id: u64, arbiter: usize, event: LinkEvent },
    /// A fault ends.
    Undo(FaultEnd),
    /// An operator sends a request.
    Operator,
    /// The status of all nodes is queried.
    Look,
    /// The faults end, and the cluster must recover.
    Settle,
    /// Event of the remote node.
    Remote(RemoteWorldEvent),
}

impl WorldEvent {
    /// Returns the node whose daemon handles this event, or `None` if no daemon does.
    pub(crate) fn handling_node(&self) -> Option<usize> {
        match self {
            WorldEvent::Frame { to: at, .. }
            | WorldEvent::ToRing { at, .. }
            | WorldEvent::ToNode { at, .. }
            | WorldEvent::RingAnswers { at, .. }
            | WorldEvent::WakeRing { at, .. }
            | WorldEvent::WakeNode { at, .. }
            | WorldEvent::SignDue { at, .. }
            | WorldEvent::Sign { at, .. }
            | WorldEvent::ArbiterLink { at, .. }
            | WorldEvent::Written { at, .. }
            | WorldEvent::NumberWritten { at, .. }
            | WorldEvent::InvocationEnds { at, .. } => Some(*at),
            WorldEvent::InvocationActs { .. }
            | WorldEvent::LateOff { .. }
            | WorldEvent::WatchdogExpires { .. }
            | WorldEvent::PowerOn { .. }
            | WorldEvent::DaemonStarts { .. }
            | WorldEvent::DaemonExits { .. }
            | WorldEvent::Handshake { .. }
            | WorldEvent::Ambush { .. }
            | WorldEvent::CutOff { .. }
            | WorldEvent::LongPause
            | WorldEvent::CableCut
            | WorldEvent::DuelOver
            | WorldEvent::Fault
            | WorldEvent::RareFault
            | WorldEvent::ClockReturns { .. }
            | WorldEvent::ToArbiter { .. }
            | WorldEvent::Undo(_)
            | WorldEvent::Operator
            | WorldEvent::Look
            | WorldEvent::Settle
            | WorldEvent::Remote(_) => None,
        }
    }
}
