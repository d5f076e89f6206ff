//! Steps of the primary: it chooses and records its synchronous standbys, and shares what its successor needs.

use super::archive::Archiving;
use super::files::list_names;
use super::peers::OfPrimary;
use super::query::{self, State};
use super::relay::Call;
use super::server::Replicating;
use super::supervisor::{GRACE, Instance};
use super::{Error, Result, server};
use crate::risk::DatabaseRisk;
use api::replication::{Lags, ReplicationState};
use config::NodeId;
use postgresql::{LocalSlots, Lsn, Nodes, Position, Progress, Slots, Step, Synchronous, primary_score};
use std::collections::BTreeMap;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Time for which a promotion waits for its first standby, so that another failover is possible when clients arrive.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(1);

/// Time for which the loss of a slot is a risk, unless an operator creates it again.
const LOSS_TIME: Duration = Duration::from_secs(3600);

pub(super) struct Primary {
    synchronous: Synchronous,
    /// `true` until a quorum has confirmed the last record.
    must_store: bool,
    /// `true` if commits may not wait for any standby. Only the checkpointer tells them to do so again.
    needs_checkpoint: bool,
    /// Checkpoint that was requested for this.
    checkpoint: Option<JoinHandle<Result>>,
    /// Start of the timeline.
    start: Position,
    /// End of the log at the last step.
    last_end: Lsn,
    /// Last time at which a standby could confirm writes.
    replicated: Instant,
    /// Last time at which the loss of its site would not have stopped the database.
    spread: Instant,
    lags: Lags,
    /// `true` if the server has replied in the last step.
    pub(super) has_replied: bool,
    /// `true` once the handover of the instance has the state of this primary.
    has_taken_over: bool,
    archiving: Option<Archiving>,
    /// Slots of the previous primary that this one has never had, and the time of the promotion.
    lost_slots: (Slots, Instant),
}

impl Primary {
    pub(super) fn new(it: &mut Instance, synchronous: Synchronous, start: Position) -> Primary {
        (it.report.data, it.report.seen, it.score) = (None, [].into(), Some(primary_score(false)));
        (it.report.archive, it.report.is_restore) = (None, false);
        it.set_state(ReplicationState::Primary, None);
        Primary {
            synchronous,
            must_store: false,
            needs_checkpoint: false,
            checkpoint: None,
            start,
            last_end: start.lsn,
            replicated: Instant::now(),
            spread: Instant::now(),
            lags: Lags::new(),
            has_replied: false,
            has_taken_over: false,
            archiving: None,
            lost_slots: (it.handover.slots.clone(), Instant::now()),
        }
    }

    pub(super) fn has_standby(&self) -> bool {
        !self.must_store && !self.synchronous.record.standbys.is_empty()
    }

    /// Returns the time for which the promotion waits for [`Primary::has_standby`].
    pub(super) fn time_for_standbys(&self, it: &Instance) -> Duration {
        if it.cluster.reports.is_empty() { Duration::ZERO } else { STANDBY_TIMEOUT }
    }

    pub(super) fn step(&mut self, it: &mut Instance) {
        let state = it.read_state(false);
        // The WAL that the archive lacks is marked before its slot is dropped.
        let archived = state.as_ref().map_or(Ok(()), |state| self.prepare_handover(it, state));
        let result = state.and_then(|mut state| self.choose_standbys(it, &mut state).map(|()| state));
        self.has_replied = result.is_ok();
        let is_alone = self.replicated.elapsed() > GRACE;
        let full = it.low_space.as_ref().filter(|it| it.is_full).map(|it| it.directory.display());
        it.score = Some(primary_score(full.is_some()));
        let (state, problem) = match result {
            Err(why) if it.failure.is_some() => {
                (ReplicationState::Waiting, Some(format!("has failed: {}", why.describe(&it.settings.name))))
            }
            _ if let Some(full) = full => {
                (ReplicationState::Blocked, Some(format!("cannot store new data, because the disk of {full} is full")))
            }
            Err(why) => (ReplicationState::Primary, is_alone.then(|| format!("cannot check its standbys: {why}"))),
            Ok(_) if self.synchronous.configured.is_empty() => (
                ReplicationState::Primary,
                Some("has the only copy of new writes, and cannot fail over until a standby replicates".to_owned()),
            ),
            Ok(state) if is_alone && state.standby_names != server::standby_names(&self.synchronous.configured) => (
                ReplicationState::Blocked,
                Some("accepts no writes, because its configuration files have errors".to_owned()),
            ),
            Ok(_) if is_alone => (
                ReplicationState::Blocked,
                Some("accepts no writes until a standby replicates (`without_standby`)".to_owned()),
            ),
            Ok(state) => (
                ReplicationState::Primary,
                state.unsafe_settings.map(|it| format!("can lose acknowledged writes, because it has {it}")),
            ),
        };
        it.set_state(state, problem);
        let is_near = |node: &NodeId| it.cluster.are_neighbours(&it.settings.node, node);
        if !self.synchronous.record.standbys.iter().any(is_near) || it.cluster.sites.keys().all(is_near) {
            self.spread = Instant::now();
        } else if let Some(site) = it.cluster.sites.get(&it.settings.node).filter(|_| self.spread.elapsed() > GRACE) {
            it.report.replication.risks.push(DatabaseRisk::OneSite { site: site.clone() }.into());
        }
        let lost = list_names(self.lost_slots.0.keys()).filter(|_| self.has_taken_over);
        let risks =
            self.archiving.iter().flat_map(Archiving::risks).chain(archived.err().map(|_| DatabaseRisk::ArchiverFails));
        it.report
            .replication
            .risks
            .extend(risks.chain(lost.map(|names| DatabaseRisk::SlotsLost { names })).map(Into::into));
    }

    /// Updates the archive, and what the successor needs.
    fn prepare_handover(&mut self, it: &mut Instance, state: &State) -> Result {
        let is_recent = self.lost_slots.1.elapsed() < LOSS_TIME;
        self.lost_slots.0 = postgresql::missing_slots(&state.slots, &self.lost_slots.0);
        self.lost_slots.0.retain(|name, _| is_recent && !state.slots.get(name).is_some_and(|it| it.is_valid));
        it.handover.slots = postgresql::shared_slots(&state.slots);
        if let Some(archiver) = &state.archiver {
            let (earlier, system) = (it.handover.archive, self.synchronous.record.system);
            let archiving = match &mut self.archiving {
                Some(known) => known,
                none => none.insert(Archiving::inherit(&it.settings, earlier, system, self.start, state.segment_size)?),
            };
            archiving.step(&it.settings, &mut it.sessions, archiver)?;
        }
        (it.handover.archive, self.has_taken_over) = (self.archiving.as_ref().map(Archiving::archive), true);
        // A standby can use its copy of a slot only when the consumer has passed such a record.
        if it.cluster.reports.values().any(|other| other.replication.promotion_loses.values().any(|follows| *follows)) {
            let _ = it.sessions.run("SELECT pg_log_standby_snapshot();");
        }
        Ok(())
    }

    /// Returns the state for the attributes.
    pub(super) fn share(&self, it: &Instance) -> OfPrimary {
        OfPrimary {
            lags: Some(self.lags.clone()),
            archive: self.has_taken_over.then(|| it.handover.archive.into_iter().collect()),
            slots: self.has_taken_over.then(|| it.handover.slots.clone()),
            settings: Some(it.files.digests.clone()),
        }
    }

    /// Returns the last state for the successor, after the shutdown of the server.
    pub(super) fn hand_over(mut self, it: &mut Instance) -> OfPrimary {
        it.handover.archive =
            self.archiving.take().map(|archiving| archiving.finish(&it.settings)).or(it.handover.archive);
        it.handover.store(&it.settings);
        OfPrimary { lags: None, settings: None, ..self.share(it) }
    }

    fn choose_standbys(&mut self, it: &mut Instance, state: &mut State) -> Result {
        let Synchronous { record, configured, .. } = &self.synchronous;
        if let Some(later) =
            it.cluster.record.as_ref().filter(|it| it.system == record.system && it.timeline > record.timeline)
        {
            return Err(it.failure.insert(Error::Superseded(later.primary.clone())).clone());
        }
        if state.standby_names != server::standby_names(configured) {
            server::reload(&it.settings);
        }
        if !state.overridden.is_empty() {
            (self.synchronous, self.needs_checkpoint) = (Synchronous::new(record.clone(), configured.clone()), true);
        }
        self.must_store |= it.cluster.record.as_ref() != Some(&self.synchronous.record);
        let mut progress = self.measure(it, state);
        let is_last = it.cluster.reports.is_empty() || self.replicated.elapsed() > GRACE;
        loop {
            if self.must_store {
                it.relay.call::<()>(&Call::Store(self.synchronous.record.clone()))?;
                self.must_store = false;
            }
            configure(it, &self.synchronous.configured, &self.synchronous.record.standbys, &mut state.slots)?;
            self.needs_checkpoint |= self.synchronous.configured.is_empty();
            if self.needs_checkpoint {
                let is_synchronous =
                    std::mem::take(&mut progress.is_applied) && !self.synchronous.configured.is_empty();
                self.await_checkpoint(it, is_synchronous);
            }
            match self.synchronous.next_step(&progress, it.settings.continues_alone && is_last) {
                Some(Step::Store) => self.must_store = true,
                Some(Step::Configure) => {
                    progress.is_applied = false;
                    self.replicated = if progress.streaming.is_empty() { self.replicated } else { Instant::now() };
                }
                None => break,
            }
        }
        if state.senders.iter().any(|it| it.may_confirm && progress.streaming.contains_key(it.name.as_str())) {
            self.replicated = Instant::now();
        }
        it.reset_overridden(state)
    }

    /// Runs a checkpoint in the background. It only counts if the server has named standbys since before its start.
    fn await_checkpoint(&mut self, it: &Instance, is_synchronous: bool) {
        let settings = it.settings.clone();
        match self.checkpoint.take() {
            _ if !is_synchronous => {}
            Some(ended) if ended.is_finished() => self.needs_checkpoint = !matches!(ended.join(), Ok(Ok(()))),
            Some(running) => self.checkpoint = Some(running),
            None => self.checkpoint = Some(thread::spawn(move || query::request_checkpoint(&settings, None))),
        }
    }

    fn measure(&mut self, it: &Instance, state: &State) -> Progress {
        let configured = &self.synchronous.configured;
        let senders =
            state.senders.iter().filter_map(|sender| Some((it.cluster.nodes.get(sender.name.as_str())?, sender)));
        let lag = |replayed: Lsn| state.lsn.0.saturating_sub(replayed.0).next_multiple_of(1000);
        self.lags = senders.clone().filter_map(|(node, it)| Some((node.clone(), lag(it.replayed?)))).collect();
        let last_end = std::mem::replace(&mut self.last_end, state.lsn);
        let streaming = senders.filter_map(|(node, sender)| {
            let flushed = sender.flushed.filter(|flushed| sender.is_streaming && *flushed > self.start.lsn)?;
            // The connection to a lost host remains for seconds. If only its daemon restarts, the standby keeps up.
            (it.cluster.reports.contains_key(node) || flushed >= last_end).then(|| (node.clone(), flushed))
        });
        let mut streaming = BTreeMap::from_iter(streaming);
        // A write that only a neighbour has confirmed would be lost with the site.
        let is_distant = |node: &NodeId| !it.cluster.are_neighbours(&it.settings.node, node);
        if streaming.keys().any(is_distant) {
            streaming.retain(|node, _| is_distant(node));
        }
        Progress {
            is_applied: state.overridden.is_empty()
                && state.standby_names == server::standby_names(configured)
                && state.senders.iter().all(|it| !it.may_confirm || configured.contains(it.name.as_str())),
            end: state.lsn,
            streaming,
        }
    }
}

/// Passes the synchronous standbys to the server. A consumer of a failover slot gets only the changes that these and
/// the `recorded` ones have, so that it is never ahead of the next primary.
pub(super) fn configure(it: &mut Instance, standbys: &Nodes, recorded: &Nodes, slots: &mut LocalSlots) -> Result {
    let mut wanted = postgresql::standby_slots(slots, &(&(standbys | recorded) - &[it.settings.node.clone()].into()));
    let changes = postgresql::plan_primary(slots, &wanted);
    if !changes.is_empty() {
        it.change_slots(changes);
        *slots = it.sessions.read_state()?.slots;
    }
    // Some versions refuse the name of a missing slot.
    wanted.retain(|name| slots.contains_key(name));
    it.configure(&Replicating::To(standbys, &wanted))
}
