//! Recovery after the last fault. All nodes are switched on, and within [`RECOVERY_TIMEOUT`] the cluster must be
//! healthy: one view of all nodes, every service running exactly once, no pending actions or fencing, and acknowledged
//! configuration changes.

use crate::checks::Violation;
use crate::clock::SECOND;
use crate::cluster::{MACHINES, RESOURCE_COUNT, RESOURCES};
use crate::event::WorldEvent;
use crate::operators::{RequestKind, node_id, resource_id};
use crate::trace::note;
use crate::world::World;
use api::OverrideEdit;
use api::control::ControlRequest;
use api::summary::{ClusterActivity, Summary};
use crm::shell::ClientId;
use std::collections::VecDeque;

/// Timeout for recovery: one minute, plus the longest chain of timeouts that the last fault can cause (a hanging start
/// or stop, a hanging fence device, a reboot).
pub(crate) const RECOVERY_TIMEOUT: u64 = 60 * SECOND + (20 + 5 + 7) * SECOND;

/// Time for which the cluster must then stay healthy.
const HEALTHY_PERIOD: u64 = 5 * SECOND;

/// Interval at which operators repeat their requests while the cluster is not healthy.
const REPEAT_INTERVAL: u64 = 10 * SECOND;

/// Time after the last fault at which operators bring back removed nodes if there is no quorum.
const NO_QUORUM_TIMEOUT: u64 = 20 * SECOND;

/// State of the recovery.
#[derive(Debug)]
pub(crate) struct Recovery {
    since: u64,
    requested: VecDeque<(RequestKind, ControlRequest)>,
    asked: Option<ClientId>,
    last_change: bool,
    /// Time since which the cluster is healthy after the last change.
    calm: Option<u64>,
    /// Time at which operators last started to repeat all requests.
    asked_all: u64,
}

impl World {
    /// Ends the faults and starts the recovery.
    pub(crate) fn start_recovery(&mut self) {
        note!(self, None, "FAULTS are over");
        self.end_all_faults();
        self.remove_unconfirmed_nodes();
        let requested = self.final_requests();
        let since = self.clock.now();
        self.settling =
            Some(Recovery { since, requested, asked: None, last_change: false, calm: None, asked_all: since });
        self.switch_all_on();
    }

    /// Returns the last requests of operators, such as starting all resources and cleaning up failures.
    fn final_requests(&mut self) -> VecDeque<(RequestKind, ControlRequest)> {
        let mut requested = VecDeque::from(self.confirm_removed_nodes());
        requested.push_back(self.start_all_request());
        for machine in self.operators.file.resource_nodes() {
            let edit = OverrideEdit::Node { node: node_id(machine), mode: None };
            requested.push_back((RequestKind::Override, ControlRequest::Override { edit }));
        }
        for number in 0..RESOURCE_COUNT {
            let edit = OverrideEdit::TargetRole { resource: resource_id(number), role: None };
            requested.push_back((RequestKind::Override, ControlRequest::Override { edit }));
        }
        requested.push_back((RequestKind::Other, ControlRequest::Cleanup { resource: None, node: None }));
        requested
    }

    /// Begins the final requests again, after operators have changed their file.
    pub(crate) fn restart_final_requests(&mut self) {
        let requested = self.final_requests();
        self.settling.iter_mut().for_each(|settling| (settling.requested, settling.asked) = (requested.clone(), None));
    }

    fn start_all_request(&mut self) -> (RequestKind, ControlRequest) {
        let marker = self.operators.next_marker();
        self.operators.file = self.operators.file.with_all_started(marker);
        (RequestKind::File(marker), self.apply_request())
    }

    /// Switches on all nodes and starts the daemons that do not run.
    fn switch_all_on(&mut self) {
        self.restore_remote_node();
        let here: Vec<usize> = self.installed_nodes().collect();
        for at in here {
            let machine = &mut self.machines[at];
            let boots = machine.boots;
            if !machine.power {
                machine.mains_out = false;
                let delay = self.rng.u64(SECOND..4 * SECOND);
                self.clock.schedule_after(delay, WorldEvent::PowerOn { at, boots });
            } else if machine.daemon.is_none() {
                let delay = self.rng.u64(SECOND / 2..2 * SECOND);
                self.clock.schedule_after(delay, WorldEvent::DaemonStarts { at, boots });
            }
        }
    }

    /// Returns `true` if operators no longer expect quorum to return by itself.
    fn is_long_after_faults(&self) -> bool {
        self.settling.as_ref().is_some_and(|settling| self.clock.now() > settling.since + NO_QUORUM_TIMEOUT)
    }

    /// Sets up nodes that a cluster without quorum waits for. There are such nodes if all nodes lost power while
    /// operators added or removed a node. A node that was being removed then stays in the cluster.
    fn set_up_awaited_nodes(&mut self) {
        let summaries = self.machines.iter().filter_map(|machine| machine.daemon.as_ref()?.summary.as_ref());
        if summaries.clone().any(|summary| summary.quorum.quorate) {
            // Nodes that still wait have an older file, and get the current one from the quorate nodes.
            return;
        }
        let away = |summary: &Summary| {
            let nodes = summary.nodes.iter().filter(|node| !node.state.is_member());
            nodes.map(|node| node.name.clone()).collect::<Vec<_>>()
        };
        let (awaited, away): (Vec<_>, Vec<_>) =
            summaries.map(|summary| (summary.quorum.awaited.clone(), away(summary))).unzip();
        let (awaited, away) = (awaited.concat(), away.concat());
        // A removed node is brought back if the others cannot continue without it.
        let stuck = self.is_long_after_faults();
        let is_missed = |at: usize| {
            let wanted = stuck || self.operators.file.members[at];
            awaited.contains(&node_id(at)) || (wanted && away.contains(&node_id(at)))
        };
        let absent = |at: &usize| self.machines[*at].file.is_none() && is_missed(*at);
        for machine in (0..self.machines.len()).filter(absent).collect::<Vec<usize>>() {
            if !self.operators.file.members[machine] {
                let marker = self.operators.next_marker();
                self.operators.file = self.operators.file.with_member(marker, machine, true);
                self.restart_final_requests();
            }
            self.set_up_node(machine, self.operators.file.text());
        }
    }

    /// Returns the quorate nodes if their cluster file lacks a node, because a removal with an unknown result has
    /// succeeded. Operators then apply the latest file there, although the nodes are not in one view yet.
    fn nodes_with_old_file(&self) -> Vec<usize> {
        let summary = |at: &usize| self.machines[*at].daemon.as_ref()?.summary.as_ref();
        let quorate: Vec<usize> =
            self.installed_nodes().filter(|at| summary(at).is_some_and(|it| it.quorum.quorate)).collect();
        let knows = |at: &usize, other: usize| {
            summary(at).is_some_and(|it| it.nodes.iter().any(|it| it.name == node_id(other)))
        };
        let strangers = self.installed_nodes().any(|other| !quorate.iter().any(|at| knows(at, other)));
        if strangers { quorate } else { Vec::new() }
    }

    /// Checks the recovery and sends the next request of operators.
    pub(crate) fn continue_recovery(&mut self) {
        let Some(settling) = &self.settling else { return };
        if self.clock.now() > settling.since + RECOVERY_TIMEOUT {
            let text = format!(
                "not healthy {} s after the last fault: {}",
                RECOVERY_TIMEOUT / SECOND,
                self.health_problems().join("; ")
            );
            self.record_violation(Err(Violation::new("settles_in_time", text)));
            return;
        }
        self.set_up_awaited_nodes();
        self.switch_all_on();
        let asked =
            if self.view_problems().is_empty() { self.installed_nodes().collect() } else { self.nodes_with_old_file() };
        if asked.is_empty() || self.has_pending_request() {
            return;
        }
        if self.is_long_after_faults()
            && let Some(request) = self.force_without_removed_node(asked[0])
        {
            self.send_request(asked[0], RequestKind::Force, request);
            return;
        }
        let Some(settling) = &self.settling else { return };
        if let Some((request_kind, request)) = settling.requested.front().cloned() {
            let at = asked[self.rng.usize(0..asked.len())];
            let client = self.send_request(at, request_kind, request);
            if let Some(settling) = &mut self.settling {
                settling.asked = Some(client);
            }
        } else if self.health_problems().is_empty() {
            self.handle_healthy_cluster();
        } else if let Some(settling) = &mut self.settling {
            settling.calm = None;
            // Repeat all requests: an agent that hung when the faults ended may fail long after the clean-up, and an
            // earlier change may have been applied late.
            let now = self.clock.now();
            if now > settling.asked_all + REPEAT_INTERVAL {
                settling.asked_all = now;
                let again = self.final_requests();
                self.settling.iter_mut().for_each(|settling| settling.requested.extend(again.iter().cloned()));
            }
        }
    }

    /// Handles a healthy cluster. One more change must succeed, and the cluster must then stay healthy for a while.
    fn handle_healthy_cluster(&mut self) {
        let now = self.clock.now();
        let Some(settling) = &mut self.settling else { return };
        if settling.last_change {
            let since = *settling.calm.get_or_insert(now);
            if now >= since + HEALTHY_PERIOD {
                self.settled_after = since - settling.since;
                self.done = true;
                note!(self, None, "SETTLED");
                self.check_stored_revocations();
            }
            return;
        }
        settling.last_change = true;
        let request_kind = self.start_all_request();
        self.settling.iter_mut().for_each(|settling| settling.requested.push_back(request_kind.clone()));
    }

    /// Returns `true` while the current request has no reply. Refused changes are requested again.
    fn has_pending_request(&mut self) -> bool {
        let Some(settling) = &mut self.settling else { return false };
        let Some(client) = settling.asked else { return false };
        if self.operators.is_pending(client) {
            return true;
        }
        settling.asked = None;
        let durable = !matches!(settling.requested.front(), Some((RequestKind::Other, _)));
        if self.operators.is_acknowledged(client) || !durable {
            settling.requested.pop_front();
        }
        false
    }

    /// Returns the reasons why the nodes are not in one view with a DC.
    fn view_problems(&self) -> Vec<String> {
        let mut missing = Vec::new();
        for at in self.installed_nodes() {
            let (name, machine) = (MACHINES[at], &self.machines[at]);
            let Some(daemon) = &machine.daemon else {
                missing.push(format!("{name} is not running"));
                continue;
            };
            let members = daemon.view.as_ref().map_or(0, |view| view.members.len());
            if members != self.installed_nodes().count() {
                missing
                    .push(format!("{name} is in a view of {members} nodes (ring: {:?})", daemon.ring.status().phase));
            } else if daemon.summary.as_ref().is_none_or(|summary| summary.dc.is_none()) {
                missing.push(format!("{name} knows no DC"));
            }
        }
        missing
    }

    /// Returns all reasons why the cluster is not healthy.
    fn health_problems(&self) -> Vec<String> {
        let mut missing = self.view_problems();
        for (resource, name) in RESOURCES.iter().enumerate() {
            let running = self.machines.iter().filter(|machine| machine.running[resource]).count();
            if running != 1 {
                missing.push(format!("{name} runs {running} times"));
            }
        }
        missing.extend(self.store_problems());
        missing.extend(self.remote_problems());
        missing.extend(self.arbiter_problems());
        let hosts = self.machines.iter().filter(|machine| machine.guest).count();
        if hosts != 1 {
            missing.push(format!("the guest runs {hosts} times"));
        }
        let absent = self.operators.file.members().filter(|at| self.machines[*at].file.is_none());
        missing.extend(absent.map(|at| format!("{} is not set up", MACHINES[at])));
        for at in self.installed_nodes() {
            let Some(summary) = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.summary.as_ref()) else {
                continue;
            };
            if summary.activity != ClusterActivity::Idle {
                missing.push(format!("{} is busy: {}", MACHINES[at], summary.activity));
            }
            for fencing in &summary.fencing {
                missing.push(format!("{} waits for the fencing of {}: {}", MACHINES[at], fencing.node, fencing.reason));
            }
        }
        if let Some(settling) = &self.settling
            && let Some(request_kind) = settling.requested.front()
        {
            missing.push(format!(
                "pending requests of operators: {:?} and {} more",
                request_kind.0,
                settling.requested.len() - 1
            ));
        }
        missing
    }
}
