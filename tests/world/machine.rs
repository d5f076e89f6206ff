//! A simulated node: power, disk, services and at most one running daemon.

use crate::arbiters::{ARBITER_COUNT, ArbiterLink};
use crate::cluster::RESOURCE_COUNT;
use crate::disk::Disk;
use crate::event::WorldEvent;
use crate::ring_config;
use crate::services::AgentCall;
use crate::store::Replica;
use api::summary::Summary;
use cib::LastKnown;
use config::NodeId;
use crm::node::{InvocationKey, Node};
use fencing::watchdog::WatchdogKeeper;
use membership::{Release, Ring, RingId, View};
use resource_agents::Exit;
use std::collections::BTreeMap;

/// Maximum number of frames queued for a stopped daemon (SIGSTOP). Its socket drops further frames.
pub(crate) const MAX_QUEUED_FRAMES: usize = 256;

#[derive(Debug)]
pub(crate) struct Machine {
    pub(crate) name: NodeId,
    pub(crate) power: bool,
    /// Set if the node is off because of a power failure, not because it was switched off.
    pub(crate) mains_out: bool,
    /// Set if the node was unfenced after it was last fenced.
    pub(crate) let_in: bool,
    /// Changes when power is lost, so that events scheduled before that time can be ignored.
    pub(crate) boots: u64,
    pub(crate) disk: Disk,
    /// Last [`Effect::Remember`](crm::node::Effect::Remember) since the boot.
    pub(crate) last_known: LastKnown,
    /// Last [`Effect::RecordServices`](crm::node::Effect::RecordServices) of the running daemon.
    pub(crate) services: Option<cib::ServicePlaces>,
    /// Services and end of an earlier daemon that did not end cleanly.
    pub(crate) blackout: Option<cib::Blackout>,
    pub(crate) running: [bool; RESOURCE_COUNT],
    /// Services that were started at boot and not stopped by an agent since. The cluster cannot know about them.
    pub(crate) by_boot: [bool; RESOURCE_COUNT],
    pub(crate) store: Replica,
    /// `true` while the guest runs here.
    pub(crate) guest: bool,
    /// Release of the last daemon, in worlds with two releases.
    pub(crate) release: Option<Release>,
    /// Wall clock of this node at virtual time 0, in milliseconds since 1970.
    pub(crate) wall_ms: u64,
    /// Virtual time at which the watchdog resets the node unless it gets a heartbeat; `None` while it is not armed.
    pub(crate) watchdog: Option<u64>,
    pub(crate) daemon: Option<Daemon>,
    /// Events queued while the daemon is stopped (SIGSTOP).
    pub(crate) paused: Option<QueuedEvents>,
    /// Time for which the clocks of this host have stood still, in microseconds.
    pub(crate) lag: u64,
    /// Cluster file with which the daemon starts if no state is stored; `None` while the node is not set up.
    pub(crate) file: Option<String>,
    /// Set if the daemon must not start before the faults end.
    pub(crate) stays_down: bool,
}

/// Events queued for a stopped daemon.
#[derive(Debug, Default)]
pub(crate) struct QueuedEvents {
    /// Virtual time since which the whole host is [paused](crate::pause); `None` if only its daemon is stopped.
    pub(crate) host_since: Option<u64>,
    pub(crate) frames: usize,
    pub(crate) events: Vec<WorldEvent>,
}

/// A daemon process.
#[derive(Debug)]
pub(crate) struct Daemon {
    /// Unique id of this process.
    pub(crate) run_id: u64,
    pub(crate) ring: Ring,
    pub(crate) node: Node,
    /// Active and reserved configuration of the ring.
    pub(crate) ring_settings: ring_config::RingConfig,
    /// Virtual time of the next scheduled wake-up.
    pub(crate) ring_wake: Option<u64>,
    pub(crate) node_wake: Option<u64>,
    /// Controls the watchdog of the node.
    pub(crate) watchdog: WatchdogKeeper,
    /// Virtual time of the next scheduled watchdog heartbeat.
    pub(crate) sign_planned: Option<u64>,
    /// Arrival time of the last input in each queue between `ring` and `node`. Later inputs must not overtake it.
    pub(crate) seam_to_ring: u64,
    pub(crate) seam_to_node: u64,
    /// Id of the last view that `ring` installed.
    pub(crate) installed: Option<RingId>,
    /// Last view that `node` received.
    pub(crate) view: Option<View>,
    pub(crate) invocations: BTreeMap<InvocationKey, RunningInvocation>,
    /// Clients for the arbiters that `node` names.
    pub(crate) arbiters: [Option<ArbiterLink>; ARBITER_COUNT],
    /// Last reply to a status request.
    pub(crate) summary: Option<Box<Summary>>,
    /// Delivery that is held back by an injected bug.
    pub(crate) held_back: Option<membership::Delivery>,
}

/// A running invocation.
#[derive(Clone, Debug)]
pub(crate) struct RunningInvocation {
    pub(crate) call: AgentCall,
    pub(crate) exit: Exit,
    pub(crate) since: u64,
    /// `true` if the runner must report that the processes of the service have ended.
    pub(crate) needs_proof: bool,
}
