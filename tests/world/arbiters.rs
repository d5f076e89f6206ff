//! Arbiters: each runs the real `Arbitration`, and the daemons use it as `pacelined` does. Connections have delays and
//! are cut, arbiters restart, and operators replace one arbiter by the other.

use crate::clock::{MS, SECOND};
use crate::cluster::MACHINES;
use crate::event::WorldEvent;
use crate::mutation::Mutation;
use crate::operators::{RequestKind, node_id};
use crate::trace::note;
use crate::world::World;
use api::control::ControlRequest;
use arbiter::{Arbitration, ConnectionId, Output, ViewReport, VoteDecision, VoteGrant};
use crm::node::Input;
use membership::RingId;
use std::time::Duration;

/// Number of arbiters. The cluster file names one of them.
pub(crate) const ARBITER_COUNT: usize = 2;

/// Timeout of a daemon for the decision about a view.
const DECISION_TIMEOUT: u64 = 5 * SECOND;

/// Maximum delay of a message.
const MAX_DELAY: u64 = 40 * MS;

/// Host of an arbiter.
#[derive(Debug, Default)]
pub(crate) struct ArbiterHost {
    /// State of the process; `None` until a node connects to it.
    process: Option<Arbitration>,
    /// Grant on disk.
    grant: Option<VoteGrant>,
    /// For each node: virtual time until which it cannot connect.
    cut_until: [u64; MACHINES.len()],
}

/// Client of a daemon for one arbiter.
#[derive(Debug, Default)]
pub(crate) struct ArbiterLink {
    connection: Option<ConnectionId>,
    /// Last report.
    report: Option<ViewReport>,
    /// Virtual time at which a missing decision counts as a refusal.
    timeout: Option<u64>,
    /// Arrival time of the last message. Later messages must not overtake it.
    arrival: u64,
}

/// Event of a daemon's client for one arbiter.
#[derive(Debug)]
pub(crate) enum LinkEvent {
    /// The client tries to connect.
    Connect,
    /// The arbiter requests a report.
    Request(ConnectionId),
    /// The decision about a view arrives.
    Decision(ConnectionId, RingId, VoteDecision),
    /// [`DECISION_TIMEOUT`] may have passed.
    Timeout,
}

/// Returns the fingerprint of an arbiter.
fn fingerprint(arbiter: usize) -> String {
    format!("sha256:{arbiter:064}")
}

/// Returns the table of the cluster file for an arbiter.
pub(crate) fn arbiter_config(arbiter: usize, last_man: bool) -> String {
    let (fingerprint, algorithm) =
        (fingerprint(arbiter), if last_man { "algorithm = \"last-man-standing\"\n" } else { "" });
    format!("[quorum.arbiter]\naddress = \"10.0.8.{}\"\nfingerprint = \"{fingerprint}\"\n{algorithm}", arbiter + 1)
}

impl World {
    fn link(&mut self, at: usize, arbiter: usize) -> Option<&mut ArbiterLink> {
        self.machines[at].daemon.as_mut()?.arbiters[arbiter].as_mut()
    }

    fn schedule_link_event(&mut self, when: u64, at: usize, arbiter: usize, event: LinkEvent) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        self.clock.schedule(when, WorldEvent::ArbiterLink { at, run_id: daemon.run_id, arbiter, event });
    }

    /// Connects a daemon to the arbiters of its node, and reports changes of its view.
    pub(crate) fn report_to_arbiters(&mut self, at: usize) {
        if self.operators.file.arbiter.is_none() {
            return;
        }
        for arbiter in 0..ARBITER_COUNT {
            let Some(daemon) = &mut self.machines[at].daemon else { return };
            let is_this = |it: &&config::Arbiter| usize::from(it.fingerprint[31]) == arbiter;
            let Some(settings) = daemon.node.cib().votes().arbiters().into_iter().find(is_this) else {
                self.close_arbiter_connection(at, arbiter);
                self.machines[at].daemon.iter_mut().for_each(|daemon| daemon.arbiters[arbiter] = None);
                continue;
            };
            let is_new = daemon.arbiters[arbiter].is_none();
            let link = daemon.arbiters[arbiter].get_or_insert_default();
            if let Some(report) = daemon.node.view_report(settings).filter(|it| link.report.as_ref() != Some(it)) {
                link.report = Some(report);
                self.send_report(at, arbiter);
            }
            if is_new {
                self.schedule_connection(at, arbiter);
                self.await_decision(at, arbiter);
            }
        }
    }

    /// Starts the timeout for the decision about a view.
    pub(crate) fn await_decision(&mut self, at: usize, arbiter: usize) {
        let timeout = self.clock.now() + DECISION_TIMEOUT;
        let Some(link) = self.link(at, arbiter) else { return };
        link.timeout = Some(timeout);
        self.schedule_link_event(timeout, at, arbiter, LinkEvent::Timeout);
    }

    fn schedule_connection(&mut self, at: usize, arbiter: usize) {
        let when = self.clock.now() + self.rare_rng.u64(10 * MS..SECOND);
        self.schedule_link_event(when, at, arbiter, LinkEvent::Connect);
    }

    /// Closes a connection. The arbiter notices that up to 3 s later.
    pub(crate) fn close_arbiter_connection(&mut self, at: usize, arbiter: usize) {
        let Some(connection) = self.link(at, arbiter).and_then(|link| link.connection.take()) else { return };
        let input = Box::new(arbiter::Input::Lost(connection));
        self.clock.schedule_after(self.rare_rng.u64(MS..3 * SECOND), WorldEvent::ToArbiter { arbiter, input });
        self.schedule_connection(at, arbiter);
    }

    /// Returns the connection of a daemon, and the arrival time of a message that is sent on it now.
    fn draw_arrival(&mut self, at: usize, arbiter: usize) -> Option<(ConnectionId, u64)> {
        let earliest = self.clock.now() + self.rare_rng.u64(MS..MAX_DELAY);
        let link = self.link(at, arbiter)?;
        link.arrival = link.arrival.max(earliest);
        Some((link.connection?, link.arrival))
    }

    fn send_report(&mut self, at: usize, arbiter: usize) {
        let Some(report) = self.link(at, arbiter).and_then(|link| link.report.clone()) else { return };
        let Some((connection, when)) = self.draw_arrival(at, arbiter) else { return };
        let input = Box::new(arbiter::Input::Said(connection, Box::new(report), Duration::from_micros(MAX_DELAY)));
        self.clock.schedule(when, WorldEvent::ToArbiter { arbiter, input });
    }

    pub(crate) fn handle_link_event(&mut self, at: usize, run_id: u64, arbiter: usize, event: LinkEvent) {
        let now = self.clock.now();
        let Some(daemon) = self.machines[at].daemon.as_mut().filter(|daemon| daemon.run_id == run_id) else { return };
        let Some(link) = &mut daemon.arbiters[arbiter] else { return };
        let current = daemon.view.as_ref().map(|view| &view.ring);
        let granted = match event {
            LinkEvent::Connect if link.connection.is_none() => return self.connect_to_arbiter(at, arbiter),
            LinkEvent::Request(connection) if link.connection == Some(connection) => {
                return self.send_report(at, arbiter);
            }
            LinkEvent::Decision(_, _, VoteDecision::Waiting(_)) => return,
            LinkEvent::Decision(connection, ring, decision)
                if link.connection == Some(connection) && current == Some(&ring) =>
            {
                decision == VoteDecision::Granted
            }
            LinkEvent::Timeout if link.timeout.is_some_and(|timeout| timeout <= now) => false,
            _ => return,
        };
        link.timeout = None;
        let Some(ring) = current.cloned() else { return };
        self.step_node(at, Input::Arbiter { arbiter: fingerprint(arbiter), ring, granted });
    }

    fn connect_to_arbiter(&mut self, at: usize, arbiter: usize) {
        if self.settling.is_none() && self.clock.now() < self.arbiters[arbiter].cut_until[at] {
            return self.schedule_connection(at, arbiter);
        }
        let connection = ConnectionId(self.next_id());
        self.link(at, arbiter).into_iter().for_each(|link| link.connection = Some(connection));
        let host = &mut self.arbiters[arbiter];
        host.process.get_or_insert_with(|| Arbitration::new(host.grant.clone(), self.clock.instant()));
        self.step_arbiter(arbiter, arbiter::Input::Connected(connection, node_id(at)));
        self.send_report(at, arbiter);
        self.step_node(at, Input::ArbiterConnection(Ok(format!("arbiter {arbiter}"))));
    }

    /// Runs one step of an arbiter and applies its outputs.
    pub(crate) fn step_arbiter(&mut self, arbiter: usize, input: arbiter::Input) {
        let Some(process) = &mut self.arbiters[arbiter].process else { return };
        let before = process.deadline();
        let outputs = process.step(self.clock.instant(), input);
        if let Some(deadline) = process.deadline().filter(|deadline| Some(*deadline) != before) {
            let input = Box::new(arbiter::Input::Wake);
            self.clock.schedule(self.clock.to_virtual(deadline), WorldEvent::ToArbiter { arbiter, input });
        }
        for output in outputs {
            note!(self, None, "arbiter {arbiter}: {output:?}");
            match output {
                Output::Persist(grant) => self.arbiters[arbiter].grant = Some(grant),
                Output::Tell(connection, ring, decision) => {
                    let lies = self.mutation == Some(Mutation::GrantsTwice);
                    let decision = if lies { VoteDecision::Granted } else { decision };
                    self.send_to_daemon(arbiter, connection, LinkEvent::Decision(connection, ring, decision));
                }
                Output::Ask(connection) => self.send_to_daemon(arbiter, connection, LinkEvent::Request(connection)),
                Output::Refuse(connection, _) => {
                    if let Some(at) = self.connected_node(arbiter, connection) {
                        self.close_arbiter_connection(at, arbiter);
                    }
                }
                // Simulated connections have no certificates.
                Output::Revoke(_) => {}
            }
        }
    }

    fn connected_node(&mut self, arbiter: usize, connection: ConnectionId) -> Option<usize> {
        (0..self.machines.len()).find(|at| self.link(*at, arbiter).is_some_and(|it| it.connection == Some(connection)))
    }

    fn send_to_daemon(&mut self, arbiter: usize, connection: ConnectionId, event: LinkEvent) {
        if let Some(at) = self.connected_node(arbiter, connection)
            && let Some((_, when)) = self.draw_arrival(at, arbiter)
        {
            self.schedule_link_event(when, at, arbiter, event);
        }
    }

    /// Restarts an arbiter, or cuts the connections of some nodes to it, for up to 10 s.
    pub(crate) fn disturb_arbiter(&mut self) {
        let Some(named) = self.operators.file.arbiter else { return };
        let arbiter = if self.rare_rng.u32(0..4) == 0 { self.rare_rng.usize(0..ARBITER_COUNT) } else { named };
        let (restarts, until) = (self.rare_rng.u32(0..3) == 0, self.clock.now() + self.rare_rng.u64(0..10 * SECOND));
        self.arbiters[arbiter].process.take_if(|_| restarts);
        for at in 0..self.machines.len() {
            if restarts || self.rare_rng.bool() {
                note!(self, Some(at), "ARBITER {arbiter} is unreachable until {} ms, restarts: {restarts}", until / MS);
                self.arbiters[arbiter].cut_until[at] = until;
                self.close_arbiter_connection(at, arbiter);
            }
        }
    }

    /// Sometimes draws a request to replace the arbiter.
    pub(crate) fn draw_arbiter_change(&mut self) -> Option<(RequestKind, ControlRequest)> {
        self.operators.file.arbiter.filter(|_| self.rare_rng.u32(0..12) == 0)?;
        self.switch_arbiter();
        Some((RequestKind::File(self.operators.file.marker), self.apply_request()))
    }

    /// Puts the other arbiter into the file of the operators.
    pub(crate) fn switch_arbiter(&mut self) {
        self.operators.file.marker = self.operators.next_marker();
        self.operators.file.arbiter = self.operators.file.arbiter.map(|arbiter| (arbiter + 1) % ARBITER_COUNT);
    }

    /// Returns the nodes that lack the arbiter's votes, as reasons why the cluster is not healthy.
    pub(crate) fn arbiter_problems(&self) -> Vec<String> {
        let Some(arbiter) = self.operators.file.arbiter.map(fingerprint) else { return Vec::new() };
        let nodes = self.installed_nodes().filter_map(|at| Some(&self.machines[at].daemon.as_ref()?.node));
        let refused = nodes.filter(|node| node.cib().status.arbiter_replies.get(&arbiter) != Some(&true));
        refused.map(|node| format!("{} lacks the votes of the arbiter", node.name())).collect()
    }
}
