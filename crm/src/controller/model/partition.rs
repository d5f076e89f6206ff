//! Runs one action of some members, with an ideal ring. The result depends only on these members and the outside.
//!
//! As a fault, members can complete an action in a view that others have left. That is more than a real ring allows.

use super::cluster::{Cluster, Members};
use super::host::{Host, Outside, RemoteHost};
use super::laws;
use super::step::{Action, Hitch};
use crate::controller::{Controller, ControllerOutput};
use crate::examples::{start, web};
use crate::remote::RemoteCommand;
use crate::shell::ClientId;
use api::control::ControlResponse;
use api::control::Revocation;
use api::{Author, ForcedQuorum, OverrideEdit, TicketEdit};
use arbiter::{Arbitration, ConnectionId, VoteDecision};
use bytes::Bytes;
use cib::*;
use config::{FencingAction, NodeId, NodeMode, OperationName};
use membership::{Configuration, Delivery, Incarnation, Release, RingId, Term, View};
use resource_agents::{ActionReport, Operation, OrderId, Outcome};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

/// Effects of an action, besides the changes of its members and of the outside.
#[derive(Clone, Default)]
pub(super) struct Effects {
    /// Changes that were acknowledged, each with the term of the view.
    pub(super) acknowledged: Vec<(usize, Term)>,
    /// Hosts that lose power, and boot.
    pub(super) rebooted: Members,
    /// Hosts that are switched off.
    pub(super) switched_off: Members,
    pub(super) violation: Option<String>,
}

/// Members that act, while they do.
pub(super) struct Partition<'c> {
    cluster: &'c Cluster,
    pub(super) hosts: BTreeMap<usize, Host>,
    pub(super) outside: Outside,
    pub(super) effects: Effects,
    messages: VecDeque<(usize, Bytes)>,
    /// Members that become deaf after this number of deliveries.
    deaf: Option<(Members, usize)>,
    reaches_arbiter: bool,
}

impl<'c> Partition<'c> {
    pub(super) fn new(cluster: &'c Cluster, hosts: BTreeMap<usize, Host>, outside: Outside) -> Partition<'c> {
        let (effects, messages) = (Effects::default(), VecDeque::new());
        Partition { cluster, hosts, outside, effects, messages, deaf: None, reaches_arbiter: true }
    }

    /// Runs an action, and all that follows from it.
    pub(super) fn run(&mut self, action: Action, hitch: Hitch) {
        let hellos = if action == Action::FormView { self.hosts.len() - 1 } else { 0 };
        match hitch {
            Hitch::Slow(slow) => self.hosts.iter_mut().for_each(|(at, host)| host.is_slow |= slow.has(*at)),
            Hitch::Deaf(deaf) => self.deaf = Some((deaf, hellos)),
            Hitch::NoArbiter => self.reaches_arbiter = false,
            Hitch::None | Hitch::LateResult | Hitch::EndedView => {}
        }
        let first = *self.hosts.keys().next().expect("a partition has members");
        let view = self.hosts[&first].controller.view().map_or(0, |view| view.ring.number);
        let names = &self.cluster.names;
        match action {
            Action::FormView => self.form_view(),
            Action::CatchUp => {
                for at in self.members().iter() {
                    self.host(at).is_slow = false;
                    if let Some(attempt) = self.host(at).result.take() {
                        self.submit(at, CibChange::FencingAttempted { attempt, wall_ms: 0 });
                    }
                }
            }
            Action::Fence(target) => self.fence(target, view, hitch == Hitch::LateResult),
            Action::FenceRemote => self.fence(names.len(), view, false),
            Action::Start(at) => self.order(start(self.name(at).as_str())),
            Action::Connect => self.outside.remote.is_booting = false,
            Action::Shrink => {
                let (nodes, _) = self.hosts[&first].controller.wanted_electorate().expect("the step is possible");
                self.submit(first, CibChange::Count { view, nodes });
            }
            Action::Change(number) => {
                let edit = OverrideEdit::Node { node: names[number].clone(), mode: Some(NodeMode::Online) };
                let (client, now) = (ClientId(number as u64), self.cluster.start);
                self.with(first, |it| it.submit_for(client, None, CibChange::Override(edit), now));
            }
            Action::Reconfigure => {
                let file = &self.cluster.other_file;
                self.hosts.values_mut().for_each(|host| host.controller.proposed = Some(file.clone()));
                let author = Author { is_edit: false, user: String::new(), node: names[0].clone(), wall_ms: 0 };
                self.submit(first, CibChange::Configure { view, base: None, text: file.text.clone(), author });
            }
            Action::Revoke => {
                let certificate = config::format_fingerprint(&[7; 32]);
                self.submit(first, CibChange::Revoke(Revocation::of_certificate(names[0].clone(), certificate)));
            }
            Action::GrantTicket => {
                let edit = OverrideEdit::Ticket { ticket: "site".to_owned(), edit: TicketEdit::Grant };
                self.submit(first, CibChange::Override(edit));
            }
            Action::Force(number, fence) => self.force(first, view, number, fence),
            Action::Leave(at, by) => self.submit(by, CibChange::Leaving { node: names[at].clone() }),
        }
        self.settle();
    }

    fn members(&self) -> Members {
        self.hosts.keys().copied().collect()
    }

    /// Returns the members that get messages.
    fn listeners(&self) -> Members {
        self.hosts.iter().filter(|(_, host)| !host.is_deaf).map(|(at, _)| *at).collect()
    }

    fn host(&mut self, at: usize) -> &mut Host {
        self.hosts.get_mut(&at).expect("only members act")
    }

    fn name(&self, at: usize) -> &'c NodeId {
        self.cluster.names.get(at).or(self.cluster.remote.as_ref()).expect("the remote node follows the members")
    }

    /// Returns the DC, if it is in this partition.
    fn dc(&self) -> Option<usize> {
        let is_dc = |it: &Controller| it.synced().is_some_and(|synced| synced.dc == it.me);
        self.listeners().iter().find(|at| is_dc(&self.hosts[at].controller))
    }

    fn form_view(&mut self) {
        let number = self.hosts.values().map(|host| host.ring_number).max().unwrap_or(0) + 1;
        let members: BTreeMap<NodeId, Incarnation> =
            self.hosts.values().map(|host| (host.controller.me.clone(), host.controller.incarnation)).collect();
        let ring = RingId { number, representative: members.keys().next().expect("a view has members").clone() };
        let (view, now) = (View { ring, members, came_along: BTreeSet::new(), is_reserved: true }, self.cluster.now());
        for at in self.members().iter() {
            let host = self.host(at);
            (host.ring_number, host.is_deaf, host.is_off) = (number, false, false);
            self.with(at, |it| it.on_view(view.clone(), now));
        }
    }

    fn force(&mut self, by: usize, view: u64, number: u64, fence: bool) {
        let given_up = self.hosts[&by].controller.cib.cluster().nodes_to_give_up();
        let nodes = self.hosts.values().map(|host| host.controller.me.clone()).collect();
        let vouched = if fence { BTreeSet::new() } else { given_up.clone() };
        if !fence {
            self.effects.switched_off = Members(self.cluster.all().0 & !self.members().0);
            self.outside.remote.ballot.members.retain(|name, _| !given_up.contains(name));
        }
        let forced = ForcedQuorum { view, nodes, given_up, vouched, by: self.name(by).clone(), wall_ms: 1 + number };
        self.submit(by, CibChange::ForceQuorum(forced));
    }

    fn fence(&mut self, at: usize, view: u64, is_late: bool) {
        let (dc, target) = (self.dc().expect("the step is possible"), self.name(at).clone());
        let incarnation = self.hosts[&dc].controller.cib.status.nodes.last_incarnation(&target);
        let (failed, reason, name) = (BTreeSet::new(), String::new(), target.clone());
        let request = CibChange::RequestFencing {
            view,
            target,
            incarnation,
            is_lost: false,
            purpose: Default::default(),
            failed,
            reason,
            wall_ms: 0,
        };
        self.submit(dc, request);
        self.deliver();
        let mut open = self.hosts[&dc].controller.cib.status.fencing.open.values();
        let Some(request) = open.find(|request| request.target == name).cloned() else { return };
        match request.action {
            _ if at == self.cluster.names.len() => {
                let boots = self.outside.remote.boots + 1;
                self.outside.remote = RemoteHost { boots, is_booting: true, ..RemoteHost::default() };
            }
            FencingAction::Off => self.effects.switched_off = Members::one(at),
            _ => self.effects.rebooted = Members::one(at),
        }
        let attempt = request.attempt_by(self.name(dc).clone());
        if is_late {
            self.host(dc).result = Some(attempt);
        } else {
            self.submit(dc, CibChange::FencingAttempted { attempt, wall_ms: 0 });
        }
    }

    fn order(&mut self, operation: Operation) {
        let Some(dc) = self.dc() else { return };
        self.with(dc, |it| {
            let view = it.term().map_or(0, |term| term.view);
            it.send_order(OrderId((view << 32 | (it.applied_count() + 1)).into()), operation, String::new());
        });
    }

    fn submit(&mut self, at: usize, change: CibChange) {
        self.with(at, |it| it.submit_change(change));
    }

    /// Calls a controller, and handles its outputs.
    fn with(&mut self, at: usize, call: impl FnOnce(&mut Controller)) {
        call(&mut self.host(at).controller);
        for output in self.host(at).controller.take_outputs() {
            let Controller { me, incarnation, is_leaving, .. } = &self.hosts[&at].controller;
            let (me, incarnation, term) = (me.clone(), *incarnation, self.hosts[&at].controller.term());
            match output {
                ControllerOutput::Multicast(bytes) => self.messages.push_back((at, bytes)),
                ControllerOutput::Store(durable) => self.host(at).writing = Some(durable),
                ControllerOutput::Perform(order, operation) => {
                    let report = perform(&mut self.host(at).runs, order, &operation);
                    self.submit(at, CibChange::Record { node: me, incarnation, report, wall_ms: 0 });
                }
                ControllerOutput::Relay { position, command, .. } if !self.outside.remote.is_booting => {
                    self.outside.remote.ballot.record_command(me, term.expect("it has a view"), position, command);
                }
                ControllerOutput::Applied(_, _, Applied::Changed(ChangeNews::Leaving(node)))
                    if node == me && !is_leaving =>
                {
                    self.submit(at, CibChange::Leaving { node });
                }
                ControllerOutput::Answer(client, ControlResponse::Done { .. }) => {
                    self.effects.acknowledged.push((client.0 as usize, term.expect("it has a view")));
                }
                ControllerOutput::Stop(reason) => self.effects.violation = Some(format!("{me} stops: {reason}")),
                _ => {}
            }
        }
    }

    fn deliver(&mut self) {
        while let Some((from, payload)) = self.messages.pop_front() {
            if let Some((deaf, left)) = self.deaf.take() {
                self.deaf = left.checked_sub(1).map(|left| (deaf, left));
                self.hosts.iter_mut().for_each(|(at, host)| host.is_deaf |= left == 0 && deaf.has(*at));
            }
            let sender = &self.hosts[&from].controller;
            let delivery = Delivery {
                ring: sender.view().expect("it has sent a message").ring.clone(),
                seq: 0,
                from: sender.me.clone(),
                incarnation: sender.incarnation,
                configuration: Configuration::Regular,
                payload,
            };
            self.listeners().iter().for_each(|at| self.with(at, |it| it.on_delivery(&delivery)));
        }
    }

    /// Does all that needs neither a fault nor a decision of the search.
    fn settle(&mut self) {
        let mut probed = BTreeSet::new();
        for _ in 0..50 {
            self.deliver();
            let is_busy = self.write() || self.ask_arbiters() || self.run_remote_node();
            if !is_busy && !self.grow() && !self.probe(&mut probed) {
                return;
            }
        }
        self.effects.violation = Some("the members never come to rest".to_owned());
    }

    fn write(&mut self) -> bool {
        let mut has_written = false;
        for at in self.members().iter() {
            let host = self.host(at);
            let Some(durable) = host.writing.take_if(|_| !host.is_slow) else { continue };
            let (generation, verdict) = (durable.generation, laws::nothing_is_dropped_silently(&host.disk, &durable));
            host.disk = durable;
            self.effects.violation = self.effects.violation.take().or(verdict.err());
            self.with(at, |it| it.on_stored(generation));
            has_written = true;
        }
        has_written
    }

    /// Reports the view to arbiters that have just started, and so know only what is on their disks.
    fn ask_arbiters(&mut self) -> bool {
        let Some(first) = self.listeners().iter().next().filter(|_| self.reaches_arbiter) else { return false };
        let now = self.cluster.start;
        for arbiter in self.hosts[&first].controller.cib.votes().arbiters().into_iter().cloned().collect::<Vec<_>>() {
            let mut arbitration = Arbitration::new(self.outside.grants.get(&arbiter.fingerprint).cloned(), now);
            let mut outputs = Vec::new();
            for at in self.listeners().iter() {
                let Some(report) = self.hosts[&at].controller.view_report(&arbiter) else { continue };
                let seat = ConnectionId(at as u64);
                arbitration.step(now, arbiter::Input::Connected(seat, self.name(at).clone()));
                outputs.extend(arbitration.step(now, arbiter::Input::Said(seat, Box::new(report), Duration::ZERO)));
            }
            outputs.extend(arbitration.step(now + Duration::from_secs(60), arbiter::Input::Wake));
            for output in outputs {
                match output {
                    arbiter::Output::Persist(grant) => drop(self.outside.grants.insert(arbiter.fingerprint, grant)),
                    arbiter::Output::Tell(seat, ring, VoteDecision::Granted) => {
                        let fingerprint = config::format_fingerprint(&arbiter.fingerprint);
                        self.with(seat.0 as usize, |it| it.on_arbiter(fingerprint, &ring, true));
                    }
                    _ => {}
                }
            }
        }
        !self.messages.is_empty()
    }

    /// Connects the remote node, sends it notices, and runs the commands that it accepts.
    fn run_remote_node(&mut self) -> bool {
        let Some(node) = self.cluster.remote.as_ref().filter(|_| !self.outside.remote.is_booting) else { return false };
        let incarnation = Incarnation(self.outside.remote.boots);
        for at in self.listeners().iter() {
            let Controller { me, cib, .. } = &self.hosts[&at].controller;
            let Some(notice) = self.hosts[&at].controller.view_notice() else { continue };
            if cib.online_incarnation(node) == Some(incarnation) && cib.status.nodes[node].connected_to.contains(me) {
                self.outside.remote.ballot.record_notice(me.clone(), notice);
            } else {
                let session = RemoteSession { incarnation, boot: incarnation.to_string(), release: Release::current() };
                let change = RemoteChange::Connected { member: me.clone(), session };
                self.submit(at, CibChange::Remote { node: node.clone(), change });
            }
        }
        for command in self.outside.remote.ballot.take_confirmed() {
            let RemoteCommand::Perform { order, operation } = command else { continue };
            let RemoteHost { runs, reports, .. } = &mut self.outside.remote;
            let report = RemoteReport::Result { report: perform(runs, order, &operation), wall_ms: 0, started: None };
            // The worst case: the node has deleted all earlier reports.
            let known =
                self.hosts.values().map(|host| host.controller.cib.status.nodes.last_remote_report(node, incarnation));
            *reports = known.fold(*reports, u64::max) + 1;
            let report = NumberedReport { number: *reports, deleted: *reports - 1, report };
            let change = CibChange::Remote { node: node.clone(), change: RemoteChange::Report { incarnation, report } };
            self.listeners().iter().take(1).for_each(|at| self.submit(at, change.clone()));
        }
        !self.messages.is_empty()
    }

    /// Gives members their votes back, as the DC does at once.
    fn grow(&mut self) -> bool {
        let Some(dc) = self.dc() else { return false };
        let controller = &self.hosts[&dc].controller;
        let (Some((nodes, true)), Some(term)) = (controller.wanted_electorate(), controller.term()) else {
            return false;
        };
        self.submit(dc, CibChange::Count { view: term.view, nodes });
        true
    }

    /// Probes a node whose state the DC does not know, once in each action.
    fn probe(&mut self, probed: &mut BTreeSet<NodeId>) -> bool {
        let Some(dc) = self.dc().filter(|dc| self.hosts[dc].quorate_view().is_some()) else { return false };
        let cib = &self.hosts[&dc].controller.cib;
        let is_unknown = |node: &&NodeId| {
            let is_known =
                |it: &History| it.activity() != Activity::Unknown && !it.is_unconfirmed() || !it.pending.is_empty();
            cib.online_incarnation(node).is_some()
                && !cib.cluster().is_vote_only(node)
                && !cib.history(node, &web()).is_some_and(is_known)
        };
        let Some(node) = cib.config.nodes.keys().filter(is_unknown).find(|node| probed.insert((*node).clone())) else {
            return false;
        };
        self.order(Operation { name: OperationName::Monitor, expect: Outcome::NotRunning, ..start(node.as_str()) });
        true
    }
}

/// Runs a start or a probe.
fn perform(runs: &mut bool, order: OrderId, operation: &Operation) -> ActionReport {
    *runs |= operation.name == OperationName::Start;
    ActionReport {
        order: Some(order),
        resource: web(),
        name: operation.name,
        interval: None,
        outcome: if *runs { Outcome::Ok } else { Outcome::NotRunning },
        expect: operation.expect,
        reason: None,
        elapsed: Duration::ZERO,
        lacks_program: false,
        is_unproven: false,
        lacks_link: false,
        queued: Default::default(),
        log: Vec::new(),
    }
}
