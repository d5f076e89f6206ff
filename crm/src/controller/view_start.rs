//! Start of a view: from its installation by the ring until its members are synchronised. The module `sync` determines
//! the result of the synchronisation; this module applies it.

use super::progress::DcReport;
use super::sync::{self, Agreement, SnapshotParts, Syncing};
use super::{Controller, ControllerOutput, ControllerPhase, SyncedView};
use crate::cib::{Generation, NodeStatus};
use crate::event::EventKind;
use crate::message::{Hello, Message};
use config::NodeId;
use membership::View;
use std::collections::BTreeSet;
use std::time::Instant;

impl Controller {
    /// Starts a new view. Messages of the old view that were not applied are void.
    pub(crate) fn on_view(&mut self, view: View, now: Instant) {
        if self.forgot {
            self.cib.durable.generation = Generation::default();
        }
        if let ControllerPhase::Synced(synced) = &self.phase {
            synced.end_incidents(&mut self.cib);
        }
        let status = self.cib.status_by_service();
        let own = status.nodes.get(&self.me).cloned().unwrap_or_default();
        let hello = Hello {
            ring: view.ring.clone(),
            generation: self.cib.durable.generation,
            alone_since: self.cib.durable.alone_since,
            durable: self.cib.durable.digest(),
            status: status.digest(),
            progress: self.progress,
            since: self.since,
            own: NodeStatus { release: self.release.clone(), ..own },
            forks: self.cib.durable.forks.clone(),
            roll: self.cib.roll(),
            votes: self.cib.config.nodes.get(&self.me).map_or(0, |node| node.votes),
        };
        self.drop_inquiry();
        self.phase = ControllerPhase::Syncing(Syncing::new(view, now));
        self.bad = 0;
        self.outputs.push(ControllerOutput::Broken);
        self.multicast(&Message::Hello(Box::new(hello)));
    }

    pub(super) fn on_snapshot(&mut self, from: &NodeId, durable: Option<String>, status: Option<String>) {
        fn read<T: serde::de::DeserializeOwned>(text: Option<String>) -> Result<Option<T>, serde_json::Error> {
            text.map(|text| serde_json::from_str(&text)).transpose()
        }
        let parts = read(durable).and_then(|durable| Ok(SnapshotParts { durable, status: read(status)? }));
        let ControllerPhase::Syncing(syncing) = &mut self.phase else { return };
        match parts {
            Ok(parts) => {
                syncing.record_snapshot(from, parts);
                self.continue_sync();
            }
            Err(error) => self.stop_outdated(from, error),
        }
    }

    pub(super) fn on_excluded(&mut self, out: &BTreeSet<NodeId>) {
        if out.contains(&self.me) {
            let reason = "this node did not synchronise in time and was excluded by the others";
            self.outputs.push(ControllerOutput::Stop(reason.to_owned()));
            return;
        }
        for node in out {
            let text = format!("{node} did not synchronise in time and is excluded");
            self.push_event(EventKind::Alert, Some(node.as_str()), text);
        }
        self.continue_sync();
    }

    /// Reports members that continued separately after quorum was forced. Returns `false` if this node is one of them
    /// and must stop.
    fn on_diverged(&mut self, out: &BTreeSet<NodeId>) -> bool {
        let names: Vec<&str> = out.iter().map(NodeId::as_str).collect();
        let names = names.join(", ");
        if out.contains(&self.me) {
            let reason = format!(
                "quorum was forced, and {names} and the other nodes continued separately: their changes cannot be \
                 merged. Save what you need from this node; to let it join, move its state file (cib.json) away and \
                 start it again"
            );
            self.outputs.push(ControllerOutput::Stop(reason));
            return false;
        }
        let text = format!(
            "{names} cannot join: separate changes were made there after quorum was forced. To join, move the state \
             file (cib.json) away there and start the daemon again"
        );
        self.push_event(EventKind::Alert, out.first().map(NodeId::as_str), text);
        true
    }

    /// Sends this node's snapshot if it is needed, and ends the synchronisation when no member is late.
    pub(super) fn continue_sync(&mut self) {
        let ControllerPhase::Syncing(syncing) = &mut self.phase else { return };
        let parted = syncing.exclude_diverged();
        if !parted.is_empty() && !self.on_diverged(&parted) {
            return;
        }
        let ControllerPhase::Syncing(syncing) = &mut self.phase else { return };
        if let Some(offer) = syncing.take_offer(&self.me) {
            let ring = syncing.view.ring.clone();
            let durable = offer.durable.then(|| self.cib.durable.to_json());
            let status = offer.status.then(|| self.cib.status_by_service().to_json());
            self.multicast(&Message::Snapshot { ring, durable, status });
        }
        let ControllerPhase::Syncing(syncing) = &mut self.phase else { return };
        if let Some(agreement) = syncing.take_agreement() {
            self.open_view(agreement);
        }
    }

    /// Applies the result of the synchronisation. All members do this at the same position in the agreed order.
    fn open_view(&mut self, agreement: Agreement) {
        let Agreement { view, durable: (winner, durable), status, hellos, ambiguous } = agreement;
        let before = self.cib.durable.generation;
        let won = hellos[&winner].generation;
        // Two nodes that each continue alone may use the same view number for different versions.
        let is_same_history = won.view == before.view && self.cib.durable.alone_since.is_none();
        let carried = winner == self.me || (is_same_history && won.index >= before.index);
        if ambiguous {
            let text = format!("members hold different cluster files under version {won}; the one of {winner} is used");
            self.push_event(EventKind::Alert, Some(winner.as_str()), text);
        }
        match durable {
            Some(durable) => {
                if let Err(problems) = self.cib.adopt_durable(&durable) {
                    // With this file on its disk, the daemon refuses to start instead of joining and failing again. A
                    // node without data stores nothing, so that its votes still do not count.
                    if !self.forgot && before != Generation::default() {
                        self.outputs.push(ControllerOutput::Store(durable));
                    }
                    let what = problems.first().map(|problem| problem.message.clone()).unwrap_or_default();
                    self.stop_outdated(&winner, format!("the cluster file: {what}"));
                    return;
                }
            }
            None => self.cib.durable.generation = won,
        }
        if let Some(status) = status {
            if self.since.is_some() && self.cib.counts_as_off(&self.me, &status) {
                self.outputs.push(ControllerOutput::FencedAlive { is_member: false });
            }
            self.cib.adopt_status(status);
        }
        let dc = sync::elect_dc(&hellos, |node| self.cib.is_vote_only(node));
        let blank = sync::members_without_data(&hellos);
        let version = sync::common_version(&hellos, self.release.protocol);
        if let Some(common) = version.filter(|common| *common < self.release.protocol.newest) {
            let text = format!("this view uses protocol version {common}: a member supports no newer one");
            self.push_event(EventKind::View, None, text);
        }
        let regains_quorum = !hellos.values().any(|hello| hello.progress.was_quorate());
        let is_reunion = hellos.values().any(|hello| hello.progress.was_isolated());
        let own = hellos.into_iter().map(|(name, hello)| (name, hello.own)).collect();
        let turns = self.cib.begin_view(&view.members, &own);
        if self.cib.status.life == 0 {
            self.cib.status.life = view.ring.number;
        }
        let quorum = self.cib.quorum(&view, &blank);
        self.cib.status.all_seen |= quorum.quorate;
        self.forgot = !quorum.quorate && (self.forgot || blank.contains(&self.me));
        self.cib.status.blank = blank;
        self.cib.record_losses(&turns, quorum.quorate);
        if quorum.quorate {
            if won == Generation::default() {
                self.cib.start_with_newest_protocol();
            }
            self.cib.stamp_generation(&view);
        }
        self.since.get_or_insert(view.ring.number);
        let contained = self.last_contained_change();
        let roll_since = self.cib.durable.generation;
        self.phase = ControllerPhase::Synced(SyncedView {
            view,
            dc,
            quorum,
            is_reunion,
            regains_quorum,
            roll_since,
            applied: 0,
            question: None,
            dc_report: DcReport::default(),
        });
        self.record_progress();
        let answers = self.acknowledge.resume_after_sync(carried, contained, &self.cib);
        self.push_responses(answers);
        self.store_content();
        self.outputs.push(ControllerOutput::Synced(turns));
        self.outbox.take_contained(contained);
        self.resend_private_attributes();
        self.send_waiting();
    }

    /// Excludes late members after the timeout, unless the view would lose quorum without them.
    pub(super) fn exclude_late(&mut self, now: Instant) {
        let ControllerPhase::Syncing(syncing) = &mut self.phase else { return };
        if now < syncing.deadline {
            return;
        }
        syncing.deadline = now + sync::SYNC_TIMEOUT;
        let (ring, nodes) = (syncing.view.ring.clone(), syncing.late_members());
        let mut rest = syncing.view.clone();
        rest.members.retain(|name, _| !nodes.contains(name));
        let blank = syncing.blank_members();
        let quorate = |view: &View| {
            let found = self.cib.quorum(view, &blank);
            let arbiter = found.external.map_or(0, |external| external.votes);
            found.quorate || found.votes + arbiter >= found.needed
        };
        let costly = quorate(&syncing.view) && !quorate(&rest);
        if !nodes.is_empty() && !costly {
            self.multicast(&Message::Exclude { ring, nodes });
        }
    }

    /// Returns the sequence number of this node's last change that the CIB contains.
    fn last_contained_change(&self) -> u64 {
        let counter = self.cib.status.counters.get(&self.me);
        counter.filter(|counter| counter.incarnation == self.incarnation).map_or(0, |counter| counter.value)
    }
}
