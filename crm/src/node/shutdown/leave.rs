//! Leaving the cluster: the cluster stops the resources on this node, then the ring leaves. The time is limited: if
//! resources cannot be stopped, the node leaves anyway with an alert, and the other nodes may fence it.

use crate::node::fence::self_fencing::WatchdogState;
use crate::node::peers::remote_nodes::RemoteNodes;
use crate::node::{Effect, Member};
use crate::planning::unmanaged_at;
use crate::shell::{ClientId, Moment, StopKind};
use api::control::ControlResponse;
use cib::{Activity, CibChange};
use config::ResourceId;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Maximum wait for resources to stop while no operation runs on this node, even if their stop timeouts are longer.
const MAX_STOP_WAIT: Duration = Duration::from_secs(600);

/// Time that a leaving node waits in addition to the stop timeouts.
const STOP_GRACE: Duration = Duration::from_secs(30);

/// Maximum wait for the ring to leave.
const RING_LEAVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Progress of leaving the cluster.
#[derive(Debug, Default)]
pub(crate) enum LeaveProgress {
    /// The node stays.
    #[default]
    No,
    /// The resources of the node are being stopped.
    Emptying {
        /// Time at which the node leaves anyway.
        deadline: Instant,
        /// Clients to notify when the node has left.
        clients: Vec<ClientId>,
        /// `true` if the node is empty, and stays for a client that checks the services.
        is_held: bool,
    },
    /// The ring is leaving.
    Goodbye {
        /// Time at which the node stops anyway.
        deadline: Instant,
        /// Clients to notify when the node has left.
        clients: Vec<ClientId>,
        /// Reason for the stop.
        reason: String,
    },
}

impl LeaveProgress {
    pub(crate) fn deadline(&self) -> Option<Instant> {
        match self {
            LeaveProgress::No => None,
            LeaveProgress::Emptying { deadline, .. } | LeaveProgress::Goodbye { deadline, .. } => Some(*deadline),
        }
    }

    /// Returns the time at which the node leaves anyway, while its resources are being stopped.
    pub(crate) fn emptying_deadline(&self) -> Option<Instant> {
        self.deadline().filter(|_| matches!(self, LeaveProgress::Emptying { is_held: false, .. }))
    }

    pub(crate) fn add_client(&mut self, client: ClientId) {
        match self {
            LeaveProgress::No => {}
            LeaveProgress::Emptying { clients, .. } | LeaveProgress::Goodbye { clients, .. } => clients.push(client),
        }
    }

    /// Starts to leave the cluster, unless this node is leaving already.
    pub(crate) fn begin(&mut self, member: &mut Member, now: Moment) {
        if member.is_leaving {
            return;
        }
        member.moved = true;
        member.is_leaving = true;
        *self =
            LeaveProgress::Emptying { deadline: now.at + stop_time_limit(member), clients: Vec::new(), is_held: false };
        member.controller.submit_change(CibChange::Leaving { node: member.me.clone() });
    }

    /// Makes the ring leave as soon as all resources have stopped, or when the time is up. `unmanaged_then` gets
    /// the resources that rules make unmanaged at this time.
    pub(crate) fn proceed(
        &mut self,
        member: &mut Member,
        now: Moment,
        remote: &RemoteNodes,
        watchdog: &WatchdogState,
        unmanaged_then: &mut BTreeSet<ResourceId>,
    ) {
        member.clients.hold.take_if(|(_, until)| *until <= now.at);
        match self {
            LeaveProgress::No => {}
            LeaveProgress::Emptying { deadline, clients, is_held } => {
                let cib = member.controller.cib();
                let apart = member.controller.view().is_none();
                let announced = cib.status.nodes.get(&member.me).is_some_and(|node| node.has_said_goodbye);
                let unmanaged = unmanaged_at(cib, now.wall_ms);
                let empty = member.controller.synced().is_some()
                    && announced
                    && cib.cluster().runs_nothing_except(&member.me, &unmanaged);
                // Without quorum, their watchdogs could reset other leaving nodes before their services have stopped.
                let slower = cib.status.nodes.online().filter(|(name, it)| {
                    it.leaving
                        && cib.status.fencing.armed.contains_key(*name)
                        && !cib.cluster().runs_nothing_except(name, &unmanaged)
                });
                let slower: Vec<_> = slower.map(|(_, it)| it).collect();
                // Every order has a timeout, so this ends.
                if member.is_synced() && cib.status.nodes.get(&member.me).iter().chain(&slower).any(|it| it.is_busy()) {
                    *deadline = (*deadline).max(now.at + STOP_GRACE);
                }
                *is_held = empty && member.clients.hold.is_some();
                if let Some((_, until)) = member.clients.hold.filter(|_| *is_held) {
                    *deadline = until + STOP_GRACE;
                    return;
                }
                let late = *deadline <= now.at;
                // A member that has just returned needs its vote to continue without this one.
                let is_counting = cib.votes().roll().pending.is_some()
                    || cib.votes().wanted_electorate().is_some_and(|(_, grows)| grows);
                let is_unsecured = !watchdog.may_disarm(member, &unmanaged);
                let is_needed = empty
                    && member.is_quorate()
                    && (is_counting
                        || is_unsecured
                        || cib.needs_leaving_members()
                        || remote.awaits_end()
                        || !slower.is_empty());
                if !(apart || empty && !is_needed && !cib.awaits_last_probes(&member.me) || late) {
                    return;
                }
                let clients = std::mem::take(clients);
                let behind = cib.cluster().resources_left_running(&member.me, &unmanaged);
                let reason = match (late && !empty && !apart, behind.is_empty()) {
                    (true, _) => "left the cluster, but not all resources stopped in time".to_owned(),
                    (false, true) => "left the cluster".to_owned(),
                    (false, false) => format!("left the cluster, but these services still run: {}", behind.join(", ")),
                };
                let loud = late || !behind.is_empty();
                *self =
                    LeaveProgress::Goodbye { deadline: now.at + RING_LEAVE_TIMEOUT, clients, reason: reason.clone() };
                *unmanaged_then = unmanaged;
                if loud {
                    member.record_alert(now, format!("{}: {reason}", member.me));
                }
                member.effects.push(Effect::Leave);
            }
            LeaveProgress::Goodbye { deadline, .. } => {
                if *deadline <= now.at {
                    self.on_left(member);
                }
            }
        }
    }

    /// Stops this node after its ring has left.
    pub(crate) fn on_left(&mut self, member: &mut Member) {
        let revision = member.revision();
        let kind = if std::mem::take(&mut member.is_leaving) { StopKind::Left } else { StopKind::Failed };
        let (clients, reason) = match std::mem::take(self) {
            LeaveProgress::Goodbye { clients, reason, .. } => (clients, reason),
            LeaveProgress::Emptying { clients, .. } => (clients, "the ring left".to_owned()),
            LeaveProgress::No => (Vec::new(), "the ring left".to_owned()),
        };
        for client in clients {
            member.effects.push(Effect::Reply { client, response: ControlResponse::done(revision, true) });
        }
        member.effects.push(Effect::Stop { reason, kind });
        member.stopped = true;
    }
}

/// Returns the time allowed for stopping all resources: the sum of their stop timeouts, because stops may wait for
/// each other, here or on other nodes. It is extended while operations run on this node.
fn stop_time_limit(member: &Member) -> Duration {
    let cib = member.cib();
    let resources = cib.status.nodes.get(&member.me).map(|node| &node.resources);
    let running = resources.into_iter().flatten().filter(|(_, history)| history.activity() != Activity::Inactive);
    let stops = running.filter_map(|(name, _)| cib.cluster().stop_timeout(name));
    (stops.sum::<Duration>() + STOP_GRACE).min(MAX_STOP_WAIT)
}
