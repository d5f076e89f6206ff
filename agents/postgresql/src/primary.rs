//! Steps of the primary: it chooses and records its synchronous standbys, and shares what its successor needs.

use crate::archiving::Archiving;
use crate::context::{Context, GRACE};
use crate::offer::primary_score;
use crate::risk::list_names;
use crate::synchronous::{Progress, Step, Synchronous};
use crate::{
    Chore, DatabaseRisk, Error, History, LocalSlots, Look, Lsn, Nodes, OfPrimary, Output, Position, Remains,
    Replicating, Result, Server, Slots, State, slots, standby_names,
};
use api::replication::{Lags, ReplicationState};
use config::NodeId;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for which a promotion waits for its first standby, so that another failover is possible when clients arrive.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(1);

/// Time for which the loss of a slot is a risk, unless an operator creates it again.
const LOSS_TIME: Duration = Duration::from_secs(3600);

/// Knowledge about commits. After a time without synchronous standbys, only the checkpointer tells them to wait again.
#[derive(PartialEq, Eq)]
enum Commits {
    Wait,
    MayNotWait,
    /// Commits wait after the checkpoint with this number. The server has named standbys since before its start.
    WaitAfter(u64),
}

pub(crate) struct Primary {
    synchronous: Synchronous,
    /// `true` until a quorum has confirmed the last record.
    must_store: bool,
    /// Result of the last attempt to store it.
    stored: Result,
    commits: Commits,
    /// Log up to the point at which this primary began to write.
    start: History,
    /// End of the log at the last step.
    last_end: Lsn,
    /// Last time at which a standby could confirm writes.
    replicated: Instant,
    /// Last time at which the loss of its site would not have stopped the database.
    spread: Instant,
    lags: Lags,
    /// `true` once the promotion has had its reply.
    is_announced: bool,
    /// `true` once the handover of the instance has the state of this primary.
    has_taken_over: bool,
    archiving: Option<Archiving>,
    /// Slots of the previous primary that this one has never had, and the time of the promotion.
    lost_slots: (Slots, Instant),
}

impl Primary {
    pub(crate) fn new(it: &mut Context, synchronous: Synchronous, start: History) -> Primary {
        (it.report.data, it.report.seen, it.score) = (None, [].into(), Some(primary_score(false)));
        (it.report.archive, it.report.is_restore, it.accepted) = (None, false, it.now);
        it.set_state(ReplicationState::Primary, None);
        Primary {
            synchronous,
            must_store: false,
            stored: Ok(()),
            commits: Commits::Wait,
            last_end: start.end().lsn,
            start,
            replicated: it.now,
            spread: it.now,
            lags: Lags::new(),
            is_announced: false,
            has_taken_over: false,
            archiving: None,
            lost_slots: (it.handover.slots.clone(), it.now),
        }
    }

    pub(crate) fn has_standby(&self) -> bool {
        !self.must_store && !self.synchronous.record.standbys.is_empty()
    }

    /// Returns the time for which the promotion waits for [`Primary::has_standby`].
    pub(crate) fn time_for_standbys(it: &Context) -> Duration {
        if it.cluster.reports.is_empty() { Duration::ZERO } else { STANDBY_TIMEOUT }
    }

    pub(crate) fn look(&self) -> Look {
        Look { archiver: self.archiving.as_ref().map(Archiving::look), ..Look::default() }
    }

    /// Returns `true` if the record is stored, so that the next change can follow.
    pub(crate) fn on_stored(&mut self, it: &mut Context, result: Result) -> bool {
        (self.must_store, self.stored) = (result.is_err(), result);
        if !self.must_store {
            it.cluster.record = Some(self.synchronous.record.clone());
        }
        !self.must_store
    }

    /// Writes a checkpoint after the reply to the promotion, which it would delay. pgBackRest refuses a backup until
    /// the control file has the new timeline, and the server would take minutes.
    pub(crate) fn on_announced(&mut self, it: &mut Context) {
        if !std::mem::replace(&mut self.is_announced, true) {
            it.request_checkpoint();
        }
    }

    pub(crate) fn on_checkpointed(&mut self, number: u64, result: &Result) {
        if self.commits == Commits::WaitAfter(number) {
            self.commits = if result.is_ok() { Commits::Wait } else { Commits::MayNotWait };
        }
    }

    pub(crate) fn step(&mut self, it: &mut Context, server: Server) {
        let configured = it.take_result(Chore::Configuration);
        let result = it.check_server(server, false).and_then(|mut state| {
            if !self.has_taken_over {
                let dropped = slots::take_dropped_copies(&mut state.slots, &it.handover.slots);
                it.change_slots(dropped);
            }
            // The WAL that the archive lacks is marked before its slot is dropped.
            self.prepare_handover(it, &state);
            self.choose_standbys(it, &state).and(configured).and(self.stored.clone()).map(|()| state)
        });
        let is_alone = it.since(self.replicated) > GRACE;
        let full = it.inspection.low_space.as_ref().filter(|low| low.is_full).map(|low| &low.directory);
        it.score = Some(primary_score(full.is_some()));
        let (state, problem) = match result {
            Err(why) if it.failure.is_some() => {
                (ReplicationState::Waiting, Some(format!("has failed: {}", why.describe(&it.options.name))))
            }
            _ if let Some(full) = full => {
                (ReplicationState::Blocked, Some(format!("cannot store new data, because the disk of {full} is full")))
            }
            Err(why) => (ReplicationState::Primary, is_alone.then(|| format!("cannot check its standbys: {why}"))),
            Ok(_) if self.synchronous.configured.is_empty() => (
                ReplicationState::Primary,
                Some("has the only copy of new writes, and cannot fail over until a standby replicates".to_owned()),
            ),
            Ok(state) if is_alone && state.standby_names != standby_names(&self.synchronous.configured) => (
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
        let one_site = self.find_only_site(it).map(|site| DatabaseRisk::OneSite { site });
        let archive = self.archiving.iter().flat_map(|archiving| archiving.risks(it.now));
        let lost = list_names(self.lost_slots.0.keys()).filter(|_| self.has_taken_over);
        let risks = one_site.into_iter().chain(archive).chain(lost.map(|names| DatabaseRisk::SlotsLost { names }));
        it.report.replication.risks.extend(risks.map(Into::into));
    }

    /// Returns the site of the primary, if there are others, but only this one has confirmed writes for some time.
    fn find_only_site(&mut self, it: &Context) -> Option<String> {
        let (me, sites) = (&it.options.node, &it.cluster.sites);
        let site = self.synchronous.record.standbys.iter().find_map(|node| it.cluster.common_site(me, node));
        let site = site.filter(|_| sites.values().any(|other| Some(other) != sites.get(me)));
        self.spread = if site.is_some() { self.spread } else { it.now };
        site.filter(|_| it.since(self.spread) > GRACE).cloned()
    }

    /// Updates the archive, and what the successor needs.
    fn prepare_handover(&mut self, it: &mut Context, state: &State) {
        let is_recent = it.since(self.lost_slots.1) < LOSS_TIME;
        self.lost_slots.0 = slots::missing_slots(&state.slots, &self.lost_slots.0);
        self.lost_slots.0.retain(|name, _| is_recent && !state.slots.get(name).is_some_and(|it| it.is_valid));
        it.handover.slots = slots::shared_slots(&state.slots);
        match (&mut self.archiving, &state.archiver) {
            (Some(archiving), Some(archiver)) => archiving.step(it, archiver),
            (none, Some(archiver)) => {
                let system = self.synchronous.record.system;
                *none = Some(Archiving::inherit(it, system, &self.start, state.segment_size, archiver));
            }
            (_, None) => {}
        }
        (it.handover.archive, self.has_taken_over) = (self.archiving.as_ref().map(Archiving::archive), true);
        // A standby can use its copy of a slot only when the consumer has passed such a record.
        if it.cluster.reports.values().any(|other| other.replication.promotion_loses.values().any(|follows| *follows)) {
            it.outputs.push(Output::LogSnapshot);
        }
    }

    /// Returns the state for the attributes.
    pub(crate) fn share(&self, it: &Context) -> OfPrimary {
        OfPrimary {
            lags: Some(self.lags.clone()),
            archive: self.has_taken_over.then(|| it.handover.archive.into_iter().collect()),
            slots: self.has_taken_over.then(|| it.handover.slots.clone()),
            settings: Some(it.inspection.digests.clone()),
        }
    }

    /// Returns the last state for the successor, after the shutdown of the server.
    pub(crate) fn hand_over(mut self, it: &mut Context, remains: Remains) -> OfPrimary {
        if let Some(last) = &remains.slots {
            it.handover.slots = slots::shared_slots(last);
        }
        it.handover.archive = self.archiving.take().map(|archiving| archiving.finish(remains)).or(it.handover.archive);
        OfPrimary { lags: None, settings: None, ..self.share(it) }
    }

    fn choose_standbys(&mut self, it: &mut Context, state: &State) -> Result {
        let Synchronous { record, configured, .. } = &self.synchronous;
        if let Some(later) =
            it.cluster.record.as_ref().filter(|it| it.system == record.system && it.timeline > record.timeline)
        {
            return Err(it.failure.insert(Error::Superseded(later.primary.clone())).clone());
        }
        if state.standby_names != standby_names(configured) {
            it.outputs.push(Output::Reload);
        }
        if !state.overridden.is_empty() {
            let reset = Synchronous::new(record.clone().without_standbys(), configured.clone());
            (self.synchronous, self.commits) = (reset, Commits::MayNotWait);
        }
        self.must_store |= it.cluster.record.as_ref() != Some(&self.synchronous.record);
        let mut progress = self.measure(it, state);
        if state.senders.iter().any(|it| it.may_confirm && progress.streaming.contains_key(it.name.as_str())) {
            self.replicated = it.now;
        }
        if self.synchronous.configured.is_empty() || self.commits != Commits::Wait && !progress.is_applied {
            self.commits = Commits::MayNotWait;
        } else if self.commits == Commits::MayNotWait {
            self.commits = Commits::WaitAfter(it.request_checkpoint());
        }
        progress.is_applied &= self.commits == Commits::Wait;
        if !self.must_store {
            it.reset_overridden(state);
            let is_last = it.cluster.reports.is_empty() || it.since(self.replicated) > GRACE;
            match self.synchronous.next_step(&progress, it.options.continues_alone && is_last) {
                Some(Step::Store) => self.must_store = true,
                Some(Step::Configure) if !progress.streaming.is_empty() => self.replicated = it.now,
                Some(Step::Configure) => self.commits = Commits::MayNotWait,
                None => {}
            }
        }
        let Synchronous { record, configured, .. } = &self.synchronous;
        if self.must_store {
            it.outputs.push(Output::Store(record.clone()));
        } else {
            let replicating = plan_slots(it, configured, &record.standbys, &state.slots);
            it.outputs.push(Output::Configure(replicating));
        }
        Ok(())
    }

    fn measure(&mut self, it: &mut Context, state: &State) -> Progress {
        let (configured, start) = (&self.synchronous.configured, self.start.end());
        let senders =
            state.senders.iter().filter_map(|sender| Some((it.cluster.nodes.get(sender.name.as_str())?, sender)));
        let lag = |replayed: Lsn| state.lsn.0.saturating_sub(replayed.0).next_multiple_of(1000);
        self.lags = senders.clone().filter_map(|(node, it)| Some((node.clone(), lag(it.replayed?)))).collect();
        // The flushed WAL can end with a part of a record, which a successor discards.
        let confirmed =
            senders.clone().filter(|(_, it)| it.may_confirm && it.is_streaming).filter_map(|it| it.1.replayed);
        let confirmed = confirmed.max().filter(|lsn| *lsn > start.lsn).map(|lsn| Position { lsn, ..start });
        let earlier = it.handover.confirmed.filter(|earlier| earlier.timeline == start.timeline);
        it.handover.confirmed = earlier.max(confirmed);
        let last_end = std::mem::replace(&mut self.last_end, state.lsn);
        let streaming = senders.filter_map(|(node, sender)| {
            let flushed = sender.flushed.filter(|flushed| sender.is_streaming && *flushed > start.lsn)?;
            // The connection to a lost host remains for seconds. If only its daemon restarts, the standby keeps up.
            (it.cluster.reports.contains_key(node) || flushed >= last_end).then(|| (node.clone(), flushed))
        });
        let mut streaming = BTreeMap::from_iter(streaming);
        // A write that only a neighbour has confirmed would be lost with the site.
        let is_distant = |node: &NodeId| it.cluster.common_site(&it.options.node, node).is_none();
        if streaming.keys().any(is_distant) {
            streaming.retain(|node, _| is_distant(node));
        }
        Progress {
            is_applied: state.overridden.is_empty()
                && state.standby_names == standby_names(configured)
                && state.senders.iter().all(|it| !it.may_confirm || configured.contains(it.name.as_str())),
            end: state.lsn,
            streaming,
        }
    }
}

/// Changes the slots for these synchronous standbys, and returns the configuration. A consumer of a failover slot gets
/// only the changes that these and the `recorded` ones have, so that it is never ahead of the next primary.
pub(crate) fn plan_slots(it: &mut Context, standbys: &Nodes, recorded: &Nodes, own: &LocalSlots) -> Replicating {
    let wanted = slots::standby_slots(own, &(&(standbys | recorded) - &[it.options.node.clone()].into()));
    it.change_slots(slots::plan_primary(own, &wanted));
    Replicating::To(standbys.clone(), wanted)
}
