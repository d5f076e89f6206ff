//! Steps of an instance that is no primary: it follows one, or compares its data with that of the others. [`phase`]
//! starts and repairs its server.

mod phase;

use crate::context::{Context, GRACE};
use crate::offer::{Candidate, Experience, Offer};
use crate::risk::list_names;
use crate::verdict::{compare_reports, describe_obstacle};
use crate::{
    Chore, Comparison, Data, DatabaseRisk, Endpoint, Error, Look, Lsn, Observation, Output, Position, Repair,
    Replicating, Report, Slot, SlotChange, State, slots,
};
use api::replication::ReplicationState;
use phase::{Phase, Setback};
use std::time::{Duration, Instant};

/// Time without a primary after which the operator learns how to force a promotion. Normal ones take seconds.
const FORCE_DELAY: Duration = Duration::from_secs(30);

/// Time after which a failover slot without a copy is a risk. PostgreSQL tries to copy it at least every 30 seconds.
const COPY_TIMEOUT: Duration = Duration::from_secs(75);

pub(crate) struct Standby {
    phase: Phase,
    source: Source,
    /// `true` if another instance is the primary, or a candidate for that.
    has_leader: bool,
    /// `true` once another instance has run as the primary.
    has_seen_primary: bool,
    /// Repair that begins if the instance is managed, and whether it was at the last such question.
    proposed: (Option<Repair>, bool),
    /// Last time at which the instance replicated.
    replicated: Instant,
    /// Last time at which no copy of a failover slot was due.
    slots_copied: Instant,
    /// Offset from which the instance has last fetched segments from the archive.
    fetched: Option<Lsn>,
    offer: Offer,
}

/// Source of the WAL, and the attempts to follow it. They begin again with another source.
struct Source {
    /// Instance from which the server gets its WAL.
    upstream: Option<Endpoint>,
    /// `true` if the server streams through a slot there.
    uses_slot: bool,
    /// Timeline of the running primary.
    timeline: Option<u32>,
    /// Time since which the server can use this source.
    since: Instant,
    /// Last start or repair that has failed.
    setback: Option<Setback>,
    /// Position at which the server has waited for a primary that it can reach, and since when.
    stuck: Option<(Position, Instant)>,
}

impl Standby {
    pub(crate) fn new(now: Instant) -> Standby {
        Standby {
            phase: Phase::Stopped,
            source: Source { upstream: None, uses_slot: false, timeline: None, since: now, setback: None, stuck: None },
            has_leader: false,
            has_seen_primary: false,
            proposed: (None, true),
            replicated: now,
            slots_copied: now,
            fetched: None,
            offer: Offer::default(),
        }
    }

    /// Follows the leader, and returns what the step needs to know.
    pub(crate) fn look(&mut self, it: &mut Context) -> Look {
        let candidates = Vec::from_iter(it.cluster.reports.values().filter(|other| other.promotion.is_some()));
        (it.report.seen, it.report.data) = (candidates.iter().filter_map(|other| other.promotion).collect(), None);
        // A standby that already follows the candidate can confirm its first write.
        let leader = candidates.first().map(|other| &other.endpoint).or(it.cluster.primary().map(|it| it.1));
        let leader = leader.filter(|_| it.report.promotion.is_none()).cloned();
        self.has_leader = leader.is_some();
        self.has_seen_primary |= it.cluster.primary().is_some();
        it.report.is_restore &= !self.has_seen_primary;
        self.follow(it, leader);
        self.look_at_phase(it)
    }

    pub(crate) fn step(&mut self, it: &mut Context, seen: Observation) {
        let percent = seen.percent.filter(|_| self.is_repairing());
        let result = it.take_result(Chore::Configuration).and(self.advance(it, seen));
        self.prepare_takeover(it);
        let is_streaming = self.is_streaming(it);
        let is_starting = matches!(self.phase, Phase::Starting { .. }) && self.source.setback.is_none();
        let start = if is_starting { "is not ready" } else { "does not replicate" };
        let mut problem = result.as_ref().err().map(|why| format!("{start}: {}", why.describe(&it.options.name)));
        let (is_eligible, obstacle) = self.judge(it);
        let (obstacle, loss) = obstacle.unzip();
        problem = problem.filter(|_| !is_starting || obstacle.is_none()).or(obstacle.map(|why| why.to_string()));
        if is_streaming && self.has_leader && is_eligible == Some(false) {
            problem
                .get_or_insert_with(|| "has not caught up with the primary, so it cannot be promoted yet".to_owned());
        }
        let missing = self.state().map(|own| slots::missing_slots(&own.slots, &it.handover.slots)).unwrap_or_default();
        let uncopied = list_names(missing.iter().filter(|it| *it.1 == Slot::Failover).map(|it| it.0));
        if it.report.promotion.is_none() {
            self.update_score(it, is_eligible, uncopied.is_some());
        }
        if uncopied.is_none() || !is_streaming {
            self.slots_copied = it.now;
        }
        if is_streaming {
            it.handover.confirmed = None;
        }
        if is_streaming && problem.is_none() {
            (self.replicated, self.source.setback, self.source.stuck) = (it.now, None, None);
        }
        let state = match &self.phase {
            Phase::Repairing(repair) => repair.state(),
            Phase::Starting { .. } | Phase::Resting { .. } => ReplicationState::Starting,
            _ if is_streaming => ReplicationState::Standby,
            _ => ReplicationState::Waiting,
        };
        let (idle, is_overdue) = (it.since(self.replicated), it.since(self.slots_copied) > COPY_TIMEOUT);
        it.set_state(state, problem.filter(|_| idle > GRACE));
        let (loss, delay) = match result {
            Err(Error::PreparedRestore) => (Some("all writes after the target of the restore".to_owned()), GRACE),
            Err(Error::OtherDatabase) => (Some("that database".to_owned()), FORCE_DELAY),
            _ => (loss, FORCE_DELAY),
        };
        let replication = &mut it.report.replication;
        (replication.percent, replication.forcing_loses) = (percent, loss.filter(|_| idle > delay));
        replication.promotion_loses = missing.into_iter().map(|(name, slot)| (name, slot == Slot::Failover)).collect();
        let overdue = uncopied.filter(|_| is_overdue);
        replication.risks.extend(overdue.map(|names| DatabaseRisk::SlotsNotCopied { names }.into()));
    }

    /// Returns `true` if the instance can be promoted, or `None` while that is about to become known. If no instance
    /// can, it also returns the reason, and what forcing would lose.
    fn judge(&mut self, it: &mut Context) -> (Option<bool>, Option<(Error, String)>) {
        if !self.has_leader && self.must_report(it) {
            let (is_complete, obstacle) = self.compare(it);
            return ((is_complete || !are_standbys_ready(it)).then_some(is_complete), obstacle);
        }
        let is_recorded = it.cluster.record.as_ref().is_some_and(|record| {
            // A neighbour of the primary confirms nothing, but its promotion fetches what it lacks.
            let is_near = self.is_streaming(it) && it.cluster.common_site(&record.primary, &it.options.node).is_some();
            record.standbys.contains(&it.options.node) || is_near && !record.standbys.is_empty()
        });
        (self.state().map(|_| is_recorded), None)
    }

    fn update_score(&mut self, it: &mut Context, is_eligible: Option<bool>, lacks_slots: bool) {
        let (state, is_down) = (self.state(), matches!(self.phase, Phase::Stopped | Phase::Repairing(_)));
        let candidate = Candidate {
            is_eligible: if is_down || it.failure.is_some() { Some(false) } else { is_eligible },
            experience: match (self.is_resting(), self.has_seen_primary) {
                (true, _) => Experience::WasPrimary,
                (false, true) => Experience::HasSeenPrimary,
                (false, false) => Experience::None,
            },
            replay: state.map(|it| (it.lsn, it.received.map_or(0, |end| end.0.saturating_sub(it.lsn.0)))),
            lacks_wal: state.is_some_and(|it| it.lacks_wal),
            lacks_slots,
            lacks_space: it.inspection.low_space.is_some(),
        };
        it.score = self.offer.update(it.now, candidate);
    }

    /// Follows the slots and the archive of the primary. Without one, the instances pool what they know of the archive.
    fn prepare_takeover(&self, it: &mut Context) {
        if !it.report.is_restore
            && let (Some(archive), Some(slots)) = (&it.cluster.of_primary.archive, it.cluster.of_primary.slots.clone())
        {
            it.handover.archive = archive.first().copied();
            let unarchived = it.handover.archive.map(|it| it.next.lsn);
            let plan = |own: &State| slots::plan_standby(&own.slots, &it.handover.slots, &slots, unarchived);
            if let Some(changes) = self.state().map(plan) {
                // Only the earlier slots show which ones the primary has dropped.
                if changes.iter().all(|(_, change)| *change != SlotChange::Drop) {
                    it.handover.slots = slots;
                }
                it.change_slots(changes);
            }
        } else if let Some(record) = it.cluster.record.as_ref().filter(|_| !it.report.is_restore) {
            let known = it.cluster.reports.values().filter_map(|other| other.archive);
            known.filter(|archive| archive.system == record.system).for_each(|archive| it.handover.merge(archive));
        }
        it.report.archive = it.handover.archive.filter(|_| it.cluster.primary().is_none());
    }

    /// Returns `true` if the server receives the WAL of the primary. Its daemon may restart meanwhile.
    fn is_streaming(&self, it: &Context) -> bool {
        it.cluster.record.as_ref().zip(self.state()).is_some_and(|(record, state)| {
            let is_standby = |other: &Report| {
                Some(&other.endpoint) == self.source.upstream.as_ref() && !other.replication.state.is_primary()
            };
            state.received_timeline == Some(record.timeline) && !it.cluster.reports.values().any(is_standby)
        })
    }

    /// Returns `true` if a comparison needs the position of this instance. If only the daemon of the primary is
    /// missing, the position changes all the time.
    fn must_report(&self, it: &Context) -> bool {
        !it.report.seen.is_empty()
            || it.report.promotion.is_some()
            || it.cluster.primary().is_none() && !(self.is_streaming(it) && are_standbys_ready(it))
    }

    /// Makes the server follow this instance; without one, the same as before.
    fn follow(&mut self, it: &mut Context, upstream: Option<Endpoint>) {
        let (old, primary) = (&self.source, it.cluster.primary());
        let upstream = upstream.or_else(|| old.upstream.clone());
        let slots = it.cluster.of_primary.slots.as_ref().filter(|_| upstream.as_ref() == primary.map(|it| it.1));
        let is_same = upstream == old.upstream;
        let uses_slot =
            slots.map_or(old.uses_slot && is_same, |all| all.contains_key(&slots::slot_of(&it.options.node)));
        let timeline = primary.map(|(record, _)| record.timeline);
        if !is_same || timeline != old.timeline {
            self.source =
                Source { upstream: upstream.clone(), uses_slot, timeline, since: it.now, setback: None, stuck: None };
        }
        self.source.uses_slot = uses_slot;
        it.outputs.push(Output::Configure(Replicating::From(upstream, uses_slot)));
    }

    /// Returns `true` if this instance has every acknowledged write. Otherwise it fetches them, if another one has.
    fn compare(&mut self, it: &mut Context) -> (bool, Option<(Error, String)>) {
        let Ok(comparison) = compare_reports(it, self.is_resting()) else { return (false, None) };
        self.notice_need(it, &comparison);
        match &comparison {
            Comparison::Complete(_, needed, _) if it.report.end().is_some_and(|end| end.contains(*needed)) => {
                return (true, None);
            }
            Comparison::Complete(source, ..) => {
                self.follow(it, it.cluster.reports.get(source).map(|other| other.endpoint.clone()))
            }
            Comparison::Create(node) if *node == it.options.node => drop(self.propose(it, Repair::Create)),
            _ => {}
        }
        (false, describe_obstacle(it, &comparison, self.state()))
    }
}

/// Returns `true` if the other recorded standbys can report their positions at once.
fn are_standbys_ready(it: &Context) -> bool {
    let is_ready = |other: &Report| {
        matches!(other.replication.state, ReplicationState::Standby | ReplicationState::Waiting)
            && other.data != Some(Data::Empty)
    };
    let mut others =
        it.cluster.record.iter().flat_map(|record| &record.standbys).filter(|node| **node != it.options.node);
    others.all(|node| it.cluster.reports.get(node).is_some_and(is_ready))
}
