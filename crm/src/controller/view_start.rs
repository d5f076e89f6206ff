//! Start of a view: from its installation by the ring until its members are synchronised. The module `sync` determines
//! the result of the synchronisation; this module applies it.

use super::progress::DcReport;
use super::sync::{self, Agreement, SnapshotParts, Syncing};
use super::{Controller, ControllerOutput, ControllerPhase, SyncedView};
use crate::message::{Hello, Message};
use crate::shell::Moment;
use api::event::EventKind;
use cib::{Generation, NodeStatus};
use config::NodeId;
use membership::{Term, View};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

impl Controller {
    /// Starts a new view. Messages of the old view that were not applied are void.
    pub(crate) fn on_view(&mut self, view: View, now: Moment) {
        if self.forgot {
            self.cib.durable.generation = Generation::default();
        }
        if let ControllerPhase::Synced(synced) = &self.phase {
            synced.end_incidents(&mut self.cib);
        }
        let status = self.cib.status_by_service();
        let own = status.nodes.get(&self.me).cloned().unwrap_or_default();
        let (leaving, release) = (own.leaving || self.is_leaving, self.release.clone());
        let durable = &self.cib.durable;
        let hello = Hello {
            ring: view.ring.clone(),
            lineage: self.cib.lineage(&view.members.keys().cloned().collect()),
            is_alone: self.cib.votes().roll().settled.votes.keys().eq([&self.me]),
            is_unreserved: !view.is_reserved,
            founding_ms: self.founding.map(|_| now.wall_ms),
            restores_secrets: self.founding.is_some()
                && durable.generation == Generation::default()
                && !durable.secrets.is_empty(),
            revoked: durable.revoked.clone(),
            busy: self.cib.cluster().busy_nodes_outside(&view),
            unprobed: self.cib.cluster().unprobed_remote_nodes(),
            file: membership::codec::checksum(durable.text.as_bytes()),
            durable: durable.digest(),
            status: status.digest(),
            had_quorum: status.had_quorum,
            progress: self.progress,
            since: self.since,
            own: NodeStatus { release, leaving, has_said_goodbye: self.is_leaving, ..own },
        };
        self.drop_inquiry();
        self.drop_repairs();
        self.phase = ControllerPhase::Syncing(Syncing::new(view, now.at));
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

    /// Sends this node's snapshot if it is needed, and ends the synchronisation when no member is late.
    pub(super) fn continue_sync(&mut self) {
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

    /// Replaces this node's CIB by that of the winner. Returns `false` if this release cannot read it.
    fn adopt_cib(&mut self, winner: &NodeId, snapshot: SnapshotParts, hellos: &BTreeMap<NodeId, Hello>) -> bool {
        let best = &hellos[winner];
        if hellos.values().any(|hello| hello.lineage.generation == best.lineage.generation && hello.file != best.file) {
            let text = format!("members hold different cluster files under one version; the one of {winner} is used");
            self.push_event(EventKind::Alert, Some(winner.as_str()), text);
        } else if hellos.values().any(|it| it.restores_secrets && best.restores_secrets && it.durable != best.durable) {
            let text = format!("members were restored from different backups; the secrets of {winner} are used");
            self.push_event(EventKind::Alert, Some(winner.as_str()), text);
        }
        if let Some(durable) = snapshot.durable
            && let Err(problems) = self.cib.adopt_durable(&durable)
        {
            // With this file on its disk, the daemon refuses to start instead of joining and failing again. A node
            // without data stores nothing, so that its votes still do not count.
            if !sync::members_without_data(hellos).contains(&self.me) {
                self.outputs.push(ControllerOutput::Store(durable));
            }
            let what = problems.first().map(|problem| problem.message.clone()).unwrap_or_default();
            self.stop_outdated(winner, format!("the cluster file: {what}"));
            return false;
        }
        self.cib.durable.generation = best.lineage.generation;
        self.cib.durable.revoked.extend(hellos.values().flat_map(|hello| hello.revoked.clone()));
        if let Some(status) = snapshot.status {
            if self.since.is_some() && self.cib.cluster().counts_as_off(&self.me, &status) {
                self.outputs.push(ControllerOutput::FencedAlive { is_member: false });
            }
            self.cib.adopt_status(status);
        }
        hellos
            .values()
            .for_each(|hello| self.cib.record_strays(hello.lineage.generation, &hello.busy, &hello.unprobed));
        self.progress.quorate = best.progress.quorate;
        true
    }

    /// Applies the result of the synchronisation. All members do this at the same position in the agreed order.
    fn open_view(&mut self, Agreement { view, winner, snapshot, hellos }: Agreement) {
        let (before, last_change) = (self.cib.durable.generation, self.cib.durable.changes.last().cloned());
        if !self.adopt_cib(&winner, snapshot, &hellos) {
            return;
        }
        let won = self.cib.durable.generation;
        let carried = winner == self.me || won.term == before.term && won.index >= before.index;
        let is_overtaken = self.cib.durable.changes.last() != last_change.as_ref();
        let dc = sync::elect_dc(&hellos, |node| self.cib.cluster().is_vote_only(node));
        let blank = sync::members_without_data(&hellos);
        for node in blank.iter().filter(|node| hellos[*node].lineage.generation != Generation::default()) {
            let text = format!("{node} has an old disk: its vote counts again when it has stored the present state");
            self.push_event(EventKind::Alert, Some(node.as_str()), text);
        }
        let version = sync::common_version(&hellos, self.release.protocol);
        if let Some(common) = version.filter(|common| *common < self.release.protocol.newest) {
            let text = format!("this view uses protocol version {common}: a member supports no newer one");
            self.push_event(EventKind::View, None, text);
        }
        let regains_quorum = !hellos.values().any(|hello| hello.progress.was_quorate());
        let cold_start = hellos.values().all(|hello| hello.progress.quorate.is_none()).then_some(won.term);
        let is_reunion = hellos.values().any(|hello| hello.progress.was_isolated());
        self.cib.status.founding_ms = hellos.values().filter_map(|hello| hello.founding_ms).max();
        let unreserved = sync::members_without_reserve(&hellos, Term { view: view.ring.number, ..won.term });
        let own = hellos.into_iter().map(|(name, hello)| (name, hello.own)).collect();
        // The evidence of the winner is not older than its boot.
        let mut returned = view.members.clone();
        returned.retain(|name, incarnation| {
            *name != winner && self.cib.status.nodes.last_incarnation(name) != Some(*incarnation)
        });
        let mut turns = self.cib.begin_view(&view.members, &own);
        self.cib.doubt_given_up_nodes(&returned.into_keys().collect(), &mut turns);
        self.forgot = blank.contains(&self.me);
        (self.cib.status.blank, self.cib.status.unreserved) = (blank, unreserved);
        // A result that a paused node sends much later must not match a new request.
        self.cib.status.fencing.next = view.ring.number << 32;
        let quorum = self.cib.decide_quorum(&view);
        let is_quorate = quorum.quorate;
        self.cib.record_losses(&turns, is_quorate);
        self.since.get_or_insert(view.ring.number);
        self.phase = ControllerPhase::Synced(SyncedView {
            work: self.cib.cluster().work_of(view.members.keys().filter(|_| self.cib.config.quorum.arbiter.is_some())),
            view,
            dc,
            quorum,
            is_reunion,
            cold_start,
            regains_quorum,
            roll_since: won,
            joining_since: won,
            is_stored: false,
            applied: 0,
            question: None,
            unchecked: None,
            dc_report: DcReport::default(),
        });
        if is_quorate {
            self.begin_quorum();
        }
        self.record_progress();
        let contained = self.last_contained_change();
        self.outbox.remove_contained(contained, &self.me);
        let answers = self.acknowledge.resume_after_sync(carried, contained, is_overtaken, &self.cib);
        self.push_responses(answers);
        self.outbox.withdraw_requests(|counter| self.acknowledge.is_awaited(counter));
        self.store_content();
        self.outputs.push(ControllerOutput::Synced(turns));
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
            found.quorate || found.votes + arbiter >= found.needed || self.cib.config.quorum.two_node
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
