//! Controller, which makes a node a member of a view: it follows the agreed order, synchronises the CIB at the
//! beginning of each view, applies changes to it, and sends changes of this node until they are applied.
//!
//! ```text
//!   Apart --View--> Syncing --all hellos and snapshots delivered--> Synced
//!                      ^                                              |
//!                      +---------------------View---------------------+
//! ```
//!
//! Messages delivered in a transitional configuration are ignored, because they may not have reached all members.
//! Changes among them are sent again in the next view.

mod acknowledge;
mod arbiter;
mod consent;
#[cfg(test)]
mod model;
mod outbox;
mod private_attributes;
mod progress;
mod quorum;
mod repair;
mod sync;
mod view_start;

use crate::host_check::{CheckId, CheckStep};
use crate::message::{Message, MessageError, RestartStep, ViewProgress};
use crate::query::AddressedMessage;
use crate::remote::{RemoteCommand, ViewNotice};
use crate::shell::ClientId;
use acknowledge::PendingResponses;
use api::audit::AuditRecord;
use api::control::ControlResponse;
use api::event::EventKind;
use api::{Founding, Revision};
use cib::{
    Applied, ChangeNews, ChangeOrigin, Cib, CibChange, Durable, Evidence, Generation, ProposedFile, is_manual_order,
};
use config::{Config, NodeId, OperationName, ResourceId};
use consent::{ConsentInquiry, InquiryId};
use membership::{Configuration, Delivery, Incarnation, Quorum, Release, RingId, Term, View};
use outbox::Outbox;
use private_attributes::PrivateAttributes;
pub(crate) use progress::WorkLeft;
use resource_agents::{Operation, OrderId};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};
use sync::Syncing;

pub(crate) use cib::MemberChange;

/// Maximum number of invalid messages to report per view; further ones are only counted.
const MAX_BAD_REPORTS: u64 = 10;

/// Action or notification of the controller, to be handled in order.
#[derive(Clone, Debug)]
pub(crate) enum ControllerOutput {
    /// Send this message to all members.
    Multicast(bytes::Bytes),
    /// Write this content to stable storage.
    Store(Durable),
    /// Run an order that was delivered for this node. It has the name of the service.
    Perform(OrderId, Operation),
    /// Cancel a recurring monitor of this node, given by the name of the service.
    Cancel(ResourceId, Duration),
    /// Pass on a command to a remote node, if it is connected to this node.
    Relay {
        node: NodeId,
        /// Position of the command among the messages of the view.
        position: u64,
        command: RemoteCommand,
    },
    /// An order was delivered: it is pending now, or was refused for this reason.
    Ordered(OrderId, Operation, Result<(), String>),
    /// The cancellation of a monitor was delivered. It was not taken if the monitor has failed in the meantime.
    Cancellation { node: NodeId, resource: ResourceId, interval: Duration, is_taken: bool },
    /// A change was delivered, with this result.
    Applied(ChangeOrigin, CibChange, Applied),
    /// A new view begins and is not synchronised yet.
    Broken,
    /// The view was synchronised, with these changes of members.
    Synced(Vec<MemberChange>),
    /// The quorum decision, or one of its numbers, changed within the view.
    Quorum,
    /// Parse this cluster file outside the event loop, then call [`Controller::check_asked_file`].
    Parse(String),
    /// Check that this node can use the ring settings of this cluster file; reply with [`Controller::send_consent`].
    Reserve(Arc<Config>),
    /// The check of ring settings by all members has ended.
    Asked,
    /// This member is behind the ring.
    Behind(NodeId),
    /// The DC reported its remaining work.
    Planned,
    /// A member stored a version of the durable content.
    Stored,
    /// The return of nodes is stored: resources can start there, or their votes count again.
    Joined,
    /// This node is about to announce that it leaves, which ends its [`Controller::evidence`].
    Leaving,
    /// A step of the restart of this member's daemon was delivered.
    Restart(NodeId, RestartStep),
    /// This member has sent a message of a check of the hosts.
    HostCheck(NodeId, CheckId, CheckStep),
    /// This node has sent a query or its reply, as JSON.
    Query(NodeId, String),
    /// Another member has received a request of an operator.
    Audit(Box<AuditRecord>),
    /// This member has sent a message about certificates, as JSON.
    Keys(NodeId, String),
    /// Send this response to a client.
    Answer(ClientId, ControlResponse),
    /// Log an event: kind, subject and text.
    Event(EventKind, Option<String>, String),
    /// Stop this node, for this reason.
    Stop(String),
    /// The cluster has recorded this node as fenced, but it is still running.
    FencedAlive {
        /// `true` if the node is still a member of the view.
        is_member: bool,
    },
}

/// Phase of joining a view.
#[derive(Clone, Debug)]
enum ControllerPhase {
    /// No view was installed yet.
    Apart,
    /// The members of a new view are agreeing on a CIB.
    Syncing(Syncing),
    /// All members hold the same CIB.
    Synced(SyncedView),
}

/// Synchronised view.
#[derive(Clone, Debug)]
pub(crate) struct SyncedView {
    /// View without the excluded members.
    pub(crate) view: View,
    /// DC of the view.
    pub(crate) dc: NodeId,
    /// Quorum decision for the view.
    pub(crate) quorum: Quorum,
    /// Total priority and number of the instances that the members ran when the view began.
    pub(crate) work: (i64, usize),
    /// Set if a member was isolated before this view, so the network may still be returning.
    pub(crate) is_reunion: bool,
    /// Latest term that the members have stored, if none of their daemons had quorum before this view.
    pub(crate) cold_start: Option<Term>,
    /// Set if no member comes from a quorate view.
    pub(crate) regains_quorum: bool,
    /// First version of this view that contains the current electorate.
    roll_since: Generation,
    /// First version that follows the return of all joining nodes.
    joining_since: Generation,
    /// Set once this node has the state on its disk that the members agreed on.
    is_stored: bool,
    /// Number of changes, orders and cancellations applied in this view.
    applied: u64,
    /// Pending check of new ring settings by all members, if any.
    question: Option<InquiryId>,
    /// Cluster file of that check, while another thread parses it.
    unchecked: Option<String>,
    /// Remaining work of the DC.
    dc_report: progress::DcReport,
}

/// Controller of one node.
#[derive(Clone, Debug)]
pub(crate) struct Controller {
    me: NodeId,
    incarnation: Incarnation,
    /// Release of this program.
    release: Release,
    cib: Cib,
    phase: ControllerPhase,
    outbox: Outbox,
    private: PrivateAttributes,
    acknowledge: PendingResponses,
    inquiry: Option<ConsentInquiry>,
    /// Last cluster file that was planned or checked.
    pub(crate) proposed: Option<ProposedFile>,
    /// Number of ring checks that this incarnation has requested.
    asked: u64,
    progress: ViewProgress,
    since: Option<u64>,
    bad: u64,
    /// Set after this node lost its stored data, until it is in a quorate view. Until then it stores no versions.
    forgot: bool,
    /// Set if this node was set up for a new cluster, until it is in a quorate view.
    founding: Option<Founding>,
    /// Set if this node was in the first quorate view since all its members have booted or were restored.
    has_started_cold: bool,
    is_dismissed: bool,
    /// Set once this node has announced that it leaves.
    is_leaving: bool,
    /// Version on this node's disk.
    stored: Generation,
    repairs: Vec<repair::Repair>,
    outputs: Vec<ControllerOutput>,
}

impl Controller {
    /// Creates a controller without a view. `founding` is set if the node was set up for a new cluster.
    pub(crate) fn new(
        me: NodeId,
        incarnation: Incarnation,
        release: Release,
        mut cib: Cib,
        founding: Option<Founding>,
    ) -> Controller {
        if founding == Some(Founding::Restore) {
            cib.durable.inventory_due = cib.cluster().remote_nodes().cloned().collect();
        }
        Controller {
            founding,
            has_started_cold: false,
            is_dismissed: cib.durable.generation == Generation::default() && cib.durable.removals.contains_key(&me),
            is_leaving: false,
            stored: cib.durable.generation,
            repairs: Vec::new(),
            me,
            incarnation,
            release,
            cib,
            phase: ControllerPhase::Apart,
            outbox: Outbox::default(),
            private: PrivateAttributes::default(),
            acknowledge: PendingResponses::default(),
            inquiry: None,
            proposed: None,
            asked: 0,
            progress: ViewProgress::default(),
            since: None,
            bad: 0,
            forgot: false,
            outputs: Vec::new(),
        }
    }

    pub(crate) fn cib(&self) -> &Cib {
        &self.cib
    }

    /// Returns the incarnation of this node.
    pub(crate) fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Returns the facts that the next incarnation may rely on.
    pub(crate) fn evidence(&self) -> Option<Evidence> {
        // Until a blank node has stored the state of its view, its disk may still have an old one.
        self.cib.evidence().filter(|_| !self.is_leaving && !self.forgot && !self.cib.status.blank.contains(&self.me))
    }

    /// Makes this node count as one without data from its next view on, so that the state of its peers wins.
    pub(crate) fn disown_state(&mut self) {
        self.forgot = true;
    }

    /// Disowns the state, also on the disk. `removal` is the version that has removed this node, if that is the cause.
    /// Returns `false` if this node has no state.
    pub(crate) fn drop_state(&mut self, removal: Option<Generation>) -> bool {
        let has_state = !self.forgot && self.cib.durable.generation != Generation::default();
        if has_state {
            self.disown_state();
            self.is_dismissed = removal.is_some();
            let mut blank = Durable { generation: Generation::default(), ..self.cib.durable.clone() };
            blank.removals.extend(removal.map(|removal| (self.me.clone(), removal)));
            self.outputs.push(ControllerOutput::Store(blank));
        }
        has_state
    }

    /// Returns `true` if this node was removed from the cluster, and has not been in a quorate view since.
    pub(crate) fn is_dismissed(&self) -> bool {
        self.is_dismissed
    }

    /// Returns `true` if no member of this node's first quorate view knew that its state is the present one.
    pub(crate) fn has_started_cold(&self) -> bool {
        self.has_started_cold
    }

    /// Returns the term that the synchronised view has, or gets with quorum.
    pub(crate) fn term(&self) -> Option<Term> {
        self.synced().map(|synced| Term { view: synced.view.ring.number, ..self.cib.durable.generation.term })
    }

    /// Returns the view of the ring, synchronised or not.
    pub(crate) fn view(&self) -> Option<&View> {
        match &self.phase {
            ControllerPhase::Apart => None,
            ControllerPhase::Syncing(syncing) => Some(&syncing.view),
            ControllerPhase::Synced(synced) => Some(&synced.view),
        }
    }

    pub(crate) fn synced(&self) -> Option<&SyncedView> {
        match &self.phase {
            ControllerPhase::Synced(synced) => Some(synced),
            ControllerPhase::Apart | ControllerPhase::Syncing(_) => None,
        }
    }

    /// Returns `true` while checked ring settings may still become active: a check is pending, or no view is
    /// synchronised.
    pub(crate) fn is_ring_check_open(&self) -> bool {
        self.synced().is_none_or(|synced| synced.question.is_some())
    }

    /// Returns the members that the synchronisation is waiting for.
    pub(crate) fn awaited_members(&self) -> Vec<NodeId> {
        match &self.phase {
            ControllerPhase::Syncing(syncing) => syncing.late_members().into_iter().collect(),
            ControllerPhase::Apart | ControllerPhase::Synced(_) => Vec::new(),
        }
    }

    /// Returns `true` if all changes of this node have been applied.
    pub(crate) fn is_outbox_empty(&self) -> bool {
        self.outbox.is_empty()
    }

    /// Returns the changes of this node that are not applied yet.
    pub(crate) fn queued_changes(&self) -> impl Iterator<Item = &CibChange> {
        self.outbox.changes()
    }

    /// Returns `true` if requests must be refused because too many are pending.
    pub(crate) fn is_overloaded(&self) -> bool {
        self.outbox.is_crowded() || self.acknowledge.len() >= 256
    }

    /// Returns the time by which [`Controller::wake`] must be called.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        let sync = match &self.phase {
            ControllerPhase::Syncing(syncing) => Some(syncing.deadline),
            ControllerPhase::Apart | ControllerPhase::Synced(_) => None,
        };
        let inquiry = self.inquiry.as_ref().map(ConsentInquiry::deadline);
        sync.into_iter().chain(self.acknowledge.deadline()).chain(inquiry).chain(self.repair_deadline()).min()
    }

    /// Returns the outputs and clears them.
    pub(crate) fn take_outputs(&mut self) -> Vec<ControllerOutput> {
        std::mem::take(&mut self.outputs)
    }

    fn push_event(&mut self, kind: EventKind, subject: Option<&str>, text: String) {
        self.outputs.push(ControllerOutput::Event(kind, subject.map(str::to_owned), text));
    }

    fn push_responses(&mut self, answers: impl IntoIterator<Item = acknowledge::ClientResponse>) {
        self.outputs.extend(answers.into_iter().map(|(client, response)| ControllerOutput::Answer(client, response)));
    }

    fn multicast(&mut self, message: &Message) {
        match message.encode() {
            Ok(bytes) => self.outputs.push(ControllerOutput::Multicast(bytes)),
            Err(error) => self.push_event(EventKind::Alert, None, format!("cannot send a message: {error}")),
        }
    }

    /// Handles a message that the ring delivered.
    pub(crate) fn on_delivery(&mut self, delivery: &Delivery) {
        let Some(view) = self.view() else { return };
        if delivery.configuration != Configuration::Regular || delivery.ring != view.ring {
            return;
        }
        if view.members.get(&delivery.from) != Some(&delivery.incarnation) {
            // The sender was excluded, or its incarnation has ended.
            return;
        }
        match Message::decode(&delivery.payload) {
            Ok(message) if *message.ring() == delivery.ring => {
                self.on_message(&delivery.from, delivery.incarnation, message)
            }
            Ok(_) => {}
            Err(error) => self.on_bad(&delivery.from, &error),
        }
    }

    fn on_bad(&mut self, from: &NodeId, error: &MessageError) {
        self.bad += 1;
        if self.bad <= MAX_BAD_REPORTS {
            self.push_event(EventKind::Alert, Some(from.as_str()), format!("{from} sent an invalid message: {error}"));
        }
        // The other members apply a message that this node cannot read. The daemon starts again, to get their CIB.
        // During the synchronisation, only the joining node stops.
        let is_missed = self.since.is_none() || self.synced().is_some();
        // No member can read what a faulty one of the same release sends, so none applies it.
        let is_fault = self.cib.status.nodes.get(from).is_some_and(|node| node.release == self.release);
        if matches!(error, MessageError::Codec(_)) && is_missed && !is_fault && *from != self.me {
            self.stop_outdated(from, error);
        }
    }

    /// Stops this node because its release cannot read something that a member sent.
    fn stop_outdated(&mut self, from: &NodeId, error: impl fmt::Display) {
        let reason = format!(
            "release {} cannot read what {from} sent ({error}); if this repeats, install the release of {from} here",
            self.release.name
        );
        self.outputs.push(ControllerOutput::Stop(reason));
    }

    fn on_message(&mut self, from: &NodeId, incarnation: Incarnation, message: Message) {
        match (&mut self.phase, message) {
            (ControllerPhase::Syncing(syncing), Message::Hello(hello)) => {
                let (theirs, ours) = (hello.own.release.protocol, self.release.protocol);
                if theirs.highest_common(ours).is_none() {
                    let text =
                        format!("no common protocol version: {from} supports {theirs}, {} supports {ours}", self.me);
                    self.push_event(EventKind::Alert, Some(from.as_str()), text);
                    return;
                }
                syncing.record_hello(from, *hello);
                self.continue_sync();
            }
            (ControllerPhase::Syncing(_), Message::Snapshot { durable, status, .. }) => {
                self.on_snapshot(from, durable, status)
            }
            (ControllerPhase::Syncing(syncing), Message::Exclude { nodes, .. }) => {
                let out = syncing.exclude(&nodes);
                self.on_excluded(&out);
            }
            (ControllerPhase::Synced(_), Message::Change { counter, change, user, .. }) => {
                let origin = ChangeOrigin { node: from.clone(), incarnation, counter, user };
                self.on_change(origin, change);
            }
            (ControllerPhase::Synced(synced), Message::Order { revision, id, operation, fingerprint, .. })
                if (if is_manual_order(id) { operation.node == *from } else { synced.dc == *from }) =>
            {
                self.on_order(revision, id, operation, fingerprint);
            }
            (ControllerPhase::Synced(synced), Message::CancelMonitor { node, resource, interval, known, .. })
                if synced.dc == *from =>
            {
                synced.end_incidents(&mut self.cib);
                synced.applied += 1;
                synced.count_started_action();
                self.record_progress();
                let named = self.cib.durable.service_names.resource_of(&resource);
                let failure = self.cib.history(&node, &named).and_then(|it| it.monitor_failure(interval));
                let is_taken = failure.is_none_or(|it| it.call <= known);
                if is_taken {
                    let is_managed = !self.cib.cluster().is_unmanaged(&node, &named);
                    self.cib.status.nodes.cancel_monitor(&node, &named, interval, is_managed);
                    if node == self.me {
                        self.outputs.push(ControllerOutput::Cancel(resource, interval));
                    } else if self.cib.config.is_remote(&node) {
                        self.relay(&node, RemoteCommand::CancelMonitor { resource, interval });
                    }
                }
                self.outputs.push(ControllerOutput::Cancellation { node, resource: named, interval, is_taken });
            }
            (ControllerPhase::Synced(_), Message::Persisted { generation, digest, .. }) => {
                self.on_persisted(from, generation, digest);
            }
            (ControllerPhase::Synced(_), Message::Ask { number, text, .. }) => self.on_ask(from, number, &text),
            (ControllerPhase::Synced(_), Message::Reply { requester, number, refusal, .. }) => {
                self.on_reply(from, &(requester, number), refusal);
            }
            (ControllerPhase::Synced(_), Message::Asked { number, refusal, .. }) => {
                self.on_inquiry_end(from, number, refusal)
            }
            (ControllerPhase::Synced(_), Message::Planned { outlook, .. }) => self.on_planned(from, outlook),
            (ControllerPhase::Synced(_), Message::PrivateAttributes { node, values, .. }) => {
                self.on_private_attributes(from, node, values);
            }
            (ControllerPhase::Synced(_), Message::Restart { node, step, .. })
                if node == *from || step == RestartStep::Requested =>
            {
                self.outputs.push(ControllerOutput::Restart(node, step));
            }
            (ControllerPhase::Synced(_), Message::HostCheck { id, step, .. }) => {
                self.outputs.push(ControllerOutput::HostCheck(from.clone(), id, step));
            }
            (ControllerPhase::Synced(_), Message::Audit { record, .. }) => {
                self.outputs.extend((*from != self.me).then_some(ControllerOutput::Audit(record)));
            }
            (ControllerPhase::Synced(_), Message::Query { to, json, .. }) => {
                self.outputs.extend((to == self.me).then(|| ControllerOutput::Query(from.clone(), json)));
            }
            (ControllerPhase::Synced(_), Message::Receipt { to, counter, .. }) => {
                let answer = (to == self.me).then(|| self.acknowledge.record_receipt(counter, from));
                self.push_responses(answer.flatten());
            }
            (ControllerPhase::Synced(_), Message::Keys { json, .. }) => {
                self.outputs.push(ControllerOutput::Keys(from.clone(), json));
            }
            // This node reads its own report when it is outdated.
            (_, Message::Behind { .. }) => {
                self.outputs.extend((*from != self.me).then(|| ControllerOutput::Behind(from.clone())))
            }
            // Two members excluded the same late member, or an exclusion made a snapshot unnecessary.
            (ControllerPhase::Synced(_), Message::Exclude { .. } | Message::Snapshot { .. }) => {}
            (ControllerPhase::Apart | ControllerPhase::Syncing(_) | ControllerPhase::Synced(_), _) => {
                self.on_bad(from, &MessageError::OutOfTurn)
            }
        }
    }

    fn ring(&self) -> Option<RingId> {
        self.synced().map(|synced| synced.view.ring.clone())
    }

    fn send_waiting(&mut self) {
        let Some(ring) = self.ring() else { return };
        let message = |entry: &outbox::QueuedChange| Message::Change {
            ring: ring.clone(),
            counter: entry.counter,
            change: entry.change.clone(),
            user: entry.user.clone(),
        };
        let messages: Vec<Message> = self.outbox.send_all().map(message).collect();
        for message in &messages {
            self.multicast(message);
        }
    }

    /// Records the position of this node in the agreed order.
    fn record_progress(&mut self) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let place = Some((synced.view.ring.number, synced.applied));
        self.progress.any = place;
        if synced.quorum.quorate {
            self.progress.quorate = place;
        }
    }

    fn store_content(&mut self) {
        if self.forgot {
            // Nothing is written, so that the disk still shows the loss of data.
            return;
        }
        let durable = self.cib.durable.clone();
        self.acknowledge.add_checksum(durable.generation, durable.digest());
        if let ControllerPhase::Synced(synced) = &mut self.phase {
            synced.is_stored |= self.stored == durable.generation;
        }
        self.outputs.push(ControllerOutput::Store(durable));
    }

    /// Sends a change, and again in each new view until it is applied.
    pub(crate) fn submit_change(&mut self, change: CibChange) {
        self.queue_change(change, None, false);
    }

    /// Sends a change and returns its sequence number. A request is sent in later views only while its client waits.
    pub(crate) fn queue_change(&mut self, change: CibChange, user: Option<String>, is_request: bool) -> u64 {
        let is_goodbye = matches!(&change, CibChange::Leaving { node } if *node == self.me);
        if is_goodbye {
            self.is_leaving = true;
            self.outputs.push(ControllerOutput::Leaving);
        }
        let counter = self.outbox.push(change, user, is_request && !is_goodbye);
        if let Some(ring) = self.ring()
            && let Some(entry) = self.outbox.send_newest()
        {
            let message = Message::Change { ring, counter, change: entry.change.clone(), user: entry.user.clone() };
            self.multicast(&message);
        }
        counter
    }

    /// Sends a change for a client, which gets a response when the change is done.
    pub(crate) fn submit_for(&mut self, client: ClientId, user: Option<String>, change: CibChange, now: Instant) {
        let counter = self.queue_change(change.clone(), user, true);
        let owners = self.cib.config.nodes.keys().filter(|node| change.needs_receipt_of(node, &self.me));
        let owners = owners.filter(|node| !self.cib.config.is_remote(node)).cloned().collect();
        self.acknowledge.add_client(client, counter, change, owners, now);
    }

    /// Sends an order of the DC. It is never repeated, because it is not valid in another view.
    pub(crate) fn send_order(&mut self, id: OrderId, operation: Operation, fingerprint: String) {
        if let Some(ring) = self.ring() {
            let operation = self.cib.durable.service_names.call_by_service(operation);
            self.multicast(&Message::Order { ring, revision: self.cib.durable.revision, id, operation, fingerprint });
        }
    }

    /// Sends a step of the restart of a member's daemon.
    pub(crate) fn send_restart(&mut self, node: NodeId, step: RestartStep) {
        if let Some(ring) = self.ring() {
            self.multicast(&Message::Restart { ring, node, step });
        }
    }

    /// Sends a message of a check of the hosts.
    pub(crate) fn send_host_check(&mut self, id: CheckId, step: CheckStep) {
        if let Some(ring) = self.ring() {
            self.multicast(&Message::HostCheck { ring, id, step });
        }
    }

    /// Sends a query or its reply. One to this node does not pass the ring.
    pub(crate) fn send_query(&mut self, AddressedMessage { to, json }: AddressedMessage) {
        if to == self.me {
            self.outputs.push(ControllerOutput::Query(to, json));
        } else if let Some(ring) = self.ring() {
            self.multicast(&Message::Query { ring, to, json });
        }
    }

    /// Sends the other members a copy of the record of an operator's request.
    pub(crate) fn send_audit(&mut self, record: Box<AuditRecord>) {
        if let Some(ring) = self.ring() {
            self.multicast(&Message::Audit { ring, record });
        }
    }

    /// Sends a message about certificates.
    pub(crate) fn send_keys(&mut self, json: String) {
        if let Some(ring) = self.ring() {
            self.multicast(&Message::Keys { ring, json });
        }
    }

    /// Sends the cancellation of a recurring monitor.
    pub(crate) fn send_cancellation(&mut self, node: NodeId, resource: ResourceId, interval: Duration, known: u64) {
        if let Some(ring) = self.ring() {
            let resource = self.cib.durable.service_names.service_of(&resource);
            self.multicast(&Message::CancelMonitor { ring, node, resource, interval, known });
        }
    }

    fn on_change(&mut self, origin: ChangeOrigin, change: CibChange) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        synced.end_incidents(&mut self.cib);
        synced.applied += 1;
        let context = synced.context();
        self.record_progress();
        let (before, roll) = (self.cib.durable.generation, self.cib.durable.roll.clone());
        let applied = self.cib.apply_with_file(&origin, &change, context, self.proposed.as_ref());
        let stored = self.cib.durable.generation != before;
        if stored && self.cib.durable.roll != roll {
            self.record_roll();
        }
        if let Applied::Changed(ChangeNews::Remote { turns, .. }) = &applied
            && let ControllerPhase::Synced(synced) = &mut self.phase
            && turns.iter().any(|turn| matches!(turn, MemberChange::Joined(_)))
        {
            synced.joining_since = self.cib.durable.generation;
        }
        if !self.update_quorum() && stored {
            self.store_content();
        }
        if let Some(ring) = self.ring().filter(|_| change.needs_receipt_of(&self.me, &origin.node)) {
            self.multicast(&Message::Receipt { ring, to: origin.node.clone(), counter: origin.counter });
        }
        if origin.node == self.me
            && let Some(entry) = self.outbox.take_applied(origin.counter)
        {
            let answer = self.acknowledge.record_result(origin.counter, &applied, entry.sent, &self.cib);
            self.push_responses(answer);
            self.respond_to_stored();
        }
        if let Applied::Changed(ChangeNews::Fenced { entry, incarnation, .. }) = &applied
            && entry.target == self.me
            && *incarnation == Some(self.incarnation)
        {
            self.outputs.push(ControllerOutput::FencedAlive { is_member: true });
        }
        self.outputs.push(ControllerOutput::Applied(origin, change, applied));
    }

    /// Returns the part of a notice for remote nodes that decides which commands they run.
    pub(crate) fn view_notice(&self) -> Option<ViewNotice> {
        let Quorum { quorate, opponent, .. } = &self.synced()?.quorum;
        let (votes, needed, has_opponent) =
            (self.cib.votes().votes_of(&self.me), self.cib.votes().order_votes(), opponent.is_some());
        Some(ViewNotice { term: self.term()?, quorate: *quorate, has_opponent, votes, needed, ..ViewNotice::default() })
    }

    /// Passes on the last delivered message to a remote node.
    fn relay(&mut self, node: &NodeId, command: RemoteCommand) {
        let position = self.applied_count();
        self.outputs.push(ControllerOutput::Relay { node: node.clone(), position, command });
    }

    /// Handles an order of the DC, or a manual order.
    fn on_order(&mut self, revision: Revision, id: OrderId, operation: Operation, fingerprint: String) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        synced.end_incidents(&mut self.cib);
        synced.applied += 1;
        synced.count_started_action();
        let (context, before) = (synced.context(), self.cib.durable.generation);
        self.record_progress();
        let named = Operation {
            resource: self.cib.durable.service_names.resource_of(&operation.resource),
            ..operation.clone()
        };
        let allowed = if is_manual_order(id) {
            self.cib.cluster().check_manual_action(&named)
        } else if named.name == OperationName::MigrateTo && revision != self.cib.durable.revision {
            // The target would look for the service with the new definition, or not at all.
            Err("the cluster file has changed".to_owned())
        } else {
            Ok(())
        };
        let taken = allowed.and_then(|()| self.cib.record_order(id, &named, Some(fingerprint), context));
        if let ControllerPhase::Synced(synced) = &mut self.phase
            && self.cib.durable.generation != before
        {
            synced.joining_since = self.cib.durable.generation;
            self.store_content();
        }
        let target = operation.migration_ends().filter(|_| taken.is_ok() && named.name == OperationName::MigrateTo);
        if let Some((_, target)) = target.filter(|(_, target)| self.cib.config.is_remote(target)) {
            self.relay(&target, RemoteCommand::Expect(operation.clone()));
        }
        if taken.is_ok() && operation.node == self.me {
            self.outputs.push(ControllerOutput::Perform(id, operation));
        } else if taken.is_ok() && self.cib.config.is_remote(&operation.node) {
            let node = operation.node.clone();
            self.relay(&node, RemoteCommand::Perform { order: id, operation });
        }
        self.outputs.push(ControllerOutput::Ordered(id, named, taken));
    }

    fn on_persisted(&mut self, from: &NodeId, generation: Generation, digest: u64) {
        if self.term() != Some(generation.term) {
            return;
        }
        if !self.acknowledge.record_stored(from, generation, digest) {
            let text = format!("{from} stored different content than this node under version {generation}");
            self.push_event(EventKind::Alert, Some(from.as_str()), text);
        }
        self.outputs.push(ControllerOutput::Stored);
        self.on_member_stored(from);
        self.respond_to_stored();
        self.settle_electorate();
    }

    /// Returns `true` if every later partition with quorum has the changes in this version.
    pub(crate) fn is_secured(&self, generation: Generation) -> bool {
        self.synced().is_some_and(|synced| {
            let members = synced.view.members.keys().cloned().collect();
            self.acknowledge.is_secured(generation, &self.cib, &members)
        })
    }

    /// Returns the version that was stored when this client got its recent response.
    pub(crate) fn acknowledged_generation(&self, client: ClientId) -> Option<Generation> {
        self.acknowledge.acknowledged_generation(client)
    }

    fn respond_to_stored(&mut self) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let members = synced.view.members.keys().cloned().collect();
        let answers = self.acknowledge.take_stored(&self.cib, &members);
        self.push_responses(answers);
    }

    /// Reports to the members that a version is on stable storage here.
    pub(crate) fn on_stored(&mut self, generation: Generation) {
        self.stored = generation;
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if self.forgot && generation == Generation::default() && synced.quorum.keeps_services() {
            // A view never loses its quorum. The next daemon has none, and stops the services.
            let text = "this node has given up its state, because it was removed or has an old disk. The daemon must \
                        start again, without a vote";
            return self.outputs.push(ControllerOutput::Stop(text.to_owned()));
        }
        let ring = synced.view.ring.clone();
        synced.is_stored |= self.acknowledge.checksum_of(generation).is_some();
        if generation.term.view != ring.number {
            return;
        }
        // Checksums of old versions are dropped. The report for a newer version also covers these.
        if let Some(digest) = self.acknowledge.checksum_of(generation) {
            self.multicast(&Message::Persisted { ring, generation, digest });
        }
    }

    /// Handles expired deadlines of clients, ring checks and the synchronisation.
    pub(crate) fn wake(&mut self, now: Instant) {
        let answers = self.acknowledge.expire_clients(now);
        self.push_responses(answers);
        self.expire_inquiry(now);
        self.expire_repairs(now);
        self.exclude_late(now);
    }

    /// Returns the electorate that the DC should propose; see [`Votes::wanted_electorate`].
    pub(crate) fn wanted_electorate(&self) -> Option<(BTreeSet<NodeId>, bool)> {
        self.synced().filter(|synced| synced.quorum.quorate)?;
        self.cib.votes().wanted_electorate()
    }

    /// Drops the pending requests of a client that disconnected.
    pub(crate) fn forget_client(&mut self, client: ClientId) {
        self.acknowledge.forget_client(client);
    }
}
