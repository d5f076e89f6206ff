//! Operators: they change the cluster file and the overrides, query the status, and record which changes were
//! acknowledged.

use crate::checks::{Verdict, ViewId, Violation};
use crate::clock::{MS, SECOND};
use crate::cluster::{ClusterFile, MACHINES, RESOURCES};
use crate::drawn::DrawnFiles;
use crate::event::WorldEvent;
use crate::machine::Machine;
use crate::mutation::Mutation;
use crate::node_changes::Roster;
use crate::trace::note;
use crate::world::World;
use api::OverrideEdit;
use api::control::{ControlRequest, ControlResponse};
use config::{NodeId, NodeMode, ResourceId, TargetRole};
use crm::node::Input;
use crm::shell::ClientId;
use fastrand::Rng;
use fencing::FencingPurpose;
use std::collections::{BTreeMap, BTreeSet};

/// State of all operators.
#[derive(Debug)]
pub(crate) struct Operators {
    rng: Rng,
    /// Latest cluster file that an operator wanted to apply.
    pub(crate) file: ClusterFile,
    /// Nodes that belong to the cluster, as far as operators know.
    pub(crate) roster: Roster,
    /// Number of times that operators may still force quorum.
    pub(crate) forces: u32,
    /// Number of times that operators forced quorum.
    pub(crate) forced: u64,
    /// Number of times that a node dropped changes because another history won.
    pub(crate) dropped: u64,
    markers: u64,
    clients: u64,
    waiting: BTreeMap<ClientId, PendingRequest>,
    /// Requests whose change was acknowledged.
    notified: BTreeSet<ClientId>,
}

/// A request without a reply.
#[derive(Clone, Debug)]
struct PendingRequest {
    at: usize,
    request_kind: RequestKind,
    /// Virtual time at which the timeout [`REPLY_TIMEOUT`] started.
    since: u64,
}

/// Timeout for the reply of a running daemon to any request except a shutdown. The daemon's own timeout is 10 s.
const REPLY_TIMEOUT: u64 = 15 * SECOND;

/// Kind of request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RequestKind {
    /// Apply this version of the cluster file.
    File(u64),
    /// Change the overrides.
    Override,
    /// Revoke the certificate with this fingerprint.
    Revocation(String),
    /// Grant the ticket.
    Grant,
    /// Revoke the ticket, after this number of grants has ended.
    RevokeTicket { grants: u64 },
    /// Command of [planned work](crate::planned), or its preview.
    Planned,
    /// Command in a world for the law of [availability](crate::availability).
    Workload,
    /// Request of `--wait`, which takes as long as the planned work.
    Wait,
    /// Force quorum.
    Force,
    /// A request without a durable change.
    Other,
    /// Shut down a node, which takes as long as its services need to stop, or restart its daemon.
    Leave,
    /// Query the status.
    Look,
}

impl Operators {
    /// Creates operators who force quorum up to `forces` times. With `moves`, they also add and remove nodes.
    pub(crate) fn new(file: ClusterFile, moves: bool, forces: u32, rng: Rng) -> Operators {
        let roster = Roster::new(moves, file.clone());
        let (waiting, notified) = (BTreeMap::new(), BTreeSet::new());
        Operators { rng, file, roster, forces, forced: 0, dropped: 0, markers: 0, clients: 0, waiting, notified }
    }

    /// Drops the requests to a node whose daemon has ended.
    pub(crate) fn drop_requests(&mut self, at: usize) {
        for waiting in self.waiting.values().filter(|waiting| waiting.at == at) {
            if let RequestKind::File(marker) = waiting.request_kind {
                self.roster.record_unknown_result(marker);
            }
        }
        self.waiting.retain(|_, waiting| waiting.at != at);
    }

    /// Restarts the timeouts of the requests to a node whose daemon is stopped or resumed.
    pub(crate) fn restart_timeouts(&mut self, at: usize, now: u64) {
        for waiting in self.waiting.values_mut().filter(|waiting| waiting.at == at) {
            waiting.since = now;
        }
    }

    /// Checks that every request gets a reply within [`REPLY_TIMEOUT`].
    fn every_request_is_answered(&self, now: u64, machines: &[Machine]) -> Verdict {
        let late = self.waiting.iter().find(|(_, waiting)| {
            !matches!(waiting.request_kind, RequestKind::Leave | RequestKind::Wait)
                && now > waiting.since + REPLY_TIMEOUT
                && machines[waiting.at].paused.is_none()
        });
        match late {
            None => Ok(()),
            Some((client, waiting)) => Err(Violation::new(
                "every_request_is_answered",
                format!(
                    "{} did not reply to {client:?}, which requested {:?}",
                    MACHINES[waiting.at], waiting.request_kind
                ),
            )),
        }
    }

    /// Returns `true` while the request with this client ID has no reply.
    pub(crate) fn is_pending(&self, client: ClientId) -> bool {
        self.waiting.contains_key(&client)
    }

    /// Returns the number of requests of this kind that have no reply.
    pub(crate) fn count_pending(&self, kind: &RequestKind) -> u64 {
        self.waiting.values().filter(|waiting| waiting.request_kind == *kind).count() as u64
    }

    /// Returns `true` if the change requested with this client ID was acknowledged.
    pub(crate) fn is_acknowledged(&self, client: ClientId) -> bool {
        self.notified.contains(&client)
    }

    /// Returns the number of acknowledged changes.
    pub(crate) fn acknowledged_count(&self) -> u64 {
        self.notified.len() as u64
    }

    /// Returns a new unique marker.
    pub(crate) fn next_marker(&mut self) -> u64 {
        self.markers += 1;
        self.markers
    }
}

/// Returns the id of a node.
pub(crate) fn node_id(at: usize) -> NodeId {
    NodeId::new(MACHINES[at]).expect("names in the simulation are valid")
}

pub(crate) fn resource_id(number: usize) -> ResourceId {
    ResourceId::new(RESOURCES[number]).expect("names in the simulation are valid")
}

impl World {
    /// Sends a random request and schedules the next one.
    pub(crate) fn send_random_request(&mut self) {
        if self.settling.is_some() {
            return;
        }
        // Sometimes several requests come at once.
        let alone = self.operators.rng.u32(0..4) > 0;
        let next =
            if alone { self.operators.rng.u64(200 * MS..5 * SECOND) } else { self.operators.rng.u64(0..15 * MS) };
        self.clock.schedule_after(next, WorldEvent::Operator);
        let at = self.operators.rng.usize(0..self.machines.len());
        let at = self.draw_node_without_quorum().unwrap_or(at);
        if self.machines[at].daemon.is_none() || self.machines[at].paused.is_some() {
            return;
        }
        let drawn = self.draw_forced_quorum(at);
        let drawn = drawn.or_else(|| self.draw_member_change(at)).or_else(|| self.draw_upgrade());
        let drawn = drawn.or_else(|| self.draw_arbiter_change()).or_else(|| self.draw_revocation());
        let drawn = drawn.or_else(|| self.draw_ticket_edit());
        let (request_kind, request) = drawn.unwrap_or_else(|| self.draw_request());
        // The node may have been switched off to prepare this request.
        if self.machines[at].daemon.is_some() {
            self.send_request(at, request_kind, request);
        }
    }

    fn draw_request(&mut self) -> (RequestKind, ControlRequest) {
        let machines = self.machines.len();
        let rng = &mut self.operators.rng;
        let (some, one) = (rng.usize(0..RESOURCES.len()), rng.usize(0..machines));
        match rng.u32(0..20) {
            0..=7 => {
                self.operators.markers += 1;
                let marker = self.operators.markers;
                self.operators.file = self.operators.file.with_random_change(marker, &mut self.operators.rng);
                (RequestKind::File(marker), self.apply_request())
            }
            8..=9 => {
                let mode = if rng.bool() { Some(NodeMode::Standby) } else { None };
                (
                    RequestKind::Override,
                    ControlRequest::Override { edit: OverrideEdit::Node { node: node_id(one), mode } },
                )
            }
            10..=11 => {
                let role = if rng.bool() { Some(TargetRole::Stopped) } else { None };
                (
                    RequestKind::Override,
                    ControlRequest::Override { edit: OverrideEdit::TargetRole { resource: resource_id(some), role } },
                )
            }
            12..=14 => {
                let (resource, to) = (resource_id(some), node_id(one));
                let edit = match rng.u32(0..3) {
                    0 => OverrideEdit::Move { resource, to: None },
                    1 => OverrideEdit::Move { resource, to: Some(to) },
                    _ => OverrideEdit::MoveOnce { resource, to },
                };
                (RequestKind::Override, ControlRequest::Override { edit })
            }
            15..=16 => (RequestKind::Other, ControlRequest::Cleanup { resource: None, node: None }),
            17 => (RequestKind::Other, ControlRequest::Restart { resource: resource_id(some).into() }),
            18 => (RequestKind::Leave, ControlRequest::Shutdown),
            _ => self.draw_fencing_confirmation(one),
        }
    }

    /// Confirms manually that a node is fenced, if it is off. Otherwise tests its fencing, or requests a plan.
    fn draw_fencing_confirmation(&mut self, one: usize) -> (RequestKind, ControlRequest) {
        if self.machines[one].power {
            // A test would call the board of another host.
            if self.operators.clients.is_multiple_of(2) && self.operators.file.miswired != Some(one) {
                return (
                    RequestKind::Other,
                    ControlRequest::Fence { node: node_id(one), purpose: FencingPurpose::Test },
                );
            }
            return (RequestKind::Other, ControlRequest::Plan { text: self.operators.file.text() });
        }
        self.checks.record_off(one);
        (RequestKind::Other, ControlRequest::ConfirmFenced { node: node_id(one) })
    }

    /// Sends a request to a node, whose daemon must run and not be stopped.
    pub(crate) fn send_request(&mut self, at: usize, request_kind: RequestKind, request: ControlRequest) -> ClientId {
        self.operators.clients += 1;
        let client = ClientId(self.operators.clients);
        if request_kind != RequestKind::Look {
            note!(self, Some(at), "operator {client:?} requests {request_kind:?}: {}", shorten_debug(&request));
        }
        let since = self.clock.now();
        self.operators.waiting.insert(client, PendingRequest { at, request_kind, since });
        self.step_node(at, Input::Request { client, request });
        client
    }

    /// Handles the reply to a request.
    pub(crate) fn handle_reply(&mut self, at: usize, client: ClientId, response: ControlResponse) {
        let Some(PendingRequest { request_kind, .. }) = self.operators.waiting.remove(&client) else { return };
        if request_kind != RequestKind::Look {
            note!(self, Some(at), "operator {client:?} gets {}", shorten_debug(&response));
        }
        let daemon = self.machines[at].daemon.as_ref();
        let generation = daemon.and_then(|daemon| daemon.node.acknowledged_generation(client)).unwrap_or_default();
        match request_kind {
            RequestKind::File(marker) => self.handle_apply_reply(marker, &response, generation),
            RequestKind::Look | RequestKind::Leave => {}
            RequestKind::Planned => self.handle_planned_reply(at, &response),
            RequestKind::Workload => self.handle_workload_reply(&response),
            RequestKind::Wait => self.judge_wait(at, &response),
            _ => self.handle_scenario_reply(&response),
        }
        match (request_kind, response) {
            (RequestKind::File(marker), ControlResponse::Done { .. }) => {
                self.record_acknowledged(at, client, generation, Some(marker))
            }
            (RequestKind::Revocation(certificate), ControlResponse::Done { .. }) => {
                self.revocations.record_acknowledged(certificate, generation);
                self.record_acknowledged(at, client, generation, None);
            }
            (RequestKind::RevokeTicket { grants }, ControlResponse::Done { .. }) => {
                self.ticket.record_revoked(grants, generation);
                self.record_acknowledged(at, client, generation, None);
            }
            (RequestKind::Override | RequestKind::Grant, ControlResponse::Done { .. }) => {
                self.record_acknowledged(at, client, generation, None)
            }
            (RequestKind::Force, ControlResponse::Done { .. }) => {
                self.operators.forced += 1;
                self.record_acknowledged(at, client, generation, None);
            }
            (RequestKind::Look, ControlResponse::Summary(mut summary)) => {
                self.judge_health(&summary);
                if self.mutation == Some(Mutation::ClaimsDc) && at == 1 {
                    summary.dc = Some(node_id(at));
                }
                let view = self.machines[at].daemon.as_ref().and_then(|daemon| daemon.view.as_ref());
                if let (Some(dc), Some(view)) = (&summary.dc, view) {
                    let verdict = self.checks.one_dc_per_view(at, ViewId::of(view), dc.as_str());
                    self.record_violation(verdict);
                }
                if let Some(daemon) = &mut self.machines[at].daemon {
                    daemon.summary = Some(summary);
                }
            }
            _ => {}
        }
    }

    fn record_acknowledged(&mut self, at: usize, client: ClientId, generation: cib::Generation, change: Option<u64>) {
        let Some(daemon) = &self.machines[at].daemon else { return };
        let present = daemon.node.generation();
        let verdict = self.checks.histories.acknowledged_change_is_never_lost(at, present, generation, change);
        self.record_violation(verdict);
        self.operators.notified.insert(client);
    }

    /// Queries the status of all nodes and checks for missing replies.
    pub(crate) fn query_status(&mut self) {
        self.clock.schedule_after(
            if self.settling.is_some() || self.drawn.is_some() { 250 * MS } else { 700 * MS },
            WorldEvent::Look,
        );
        // The laws for a cluster at rest need no status, which takes much of the time.
        let needs_status = self.drawn.as_ref().is_none_or(DrawnFiles::is_settling);
        // The operator of planned work uses one of the first two nodes.
        for at in 0..if self.planned.is_some() { 2 } else { self.machines.len() } {
            let is_spare = self.workload.is_some() && self.operator_status().is_some_and(|(first, _)| first < at);
            if needs_status && !is_spare && self.machines[at].daemon.is_some() && self.machines[at].paused.is_none() {
                self.send_request(at, RequestKind::Look, ControlRequest::Status);
            }
        }
        let verdict = self.operators.every_request_is_answered(self.clock.now(), &self.machines);
        self.record_violation(verdict);
        self.continue_scenario();
        self.continue_planned_work();
        self.continue_workload();
        self.continue_recovery();
    }
}

/// Returns the beginning of a value's debug output.
fn shorten_debug(value: &impl std::fmt::Debug) -> String {
    let mut text = format!("{value:?}");
    text.truncate(text.floor_char_boundary(160));
    text
}
