//! Promotion of a standby. Its score was only an offer: it compares again, with positions that are read after the
//! cluster has ended the old primary.

use crate::context::{Context, GRACE};
use crate::primary::{Primary, plan_slots};
use crate::standby::Standby;
use crate::synchronous::Synchronous;
use crate::verdict::{compare_reports, is_fresh};
use crate::{
    Comparison, Data, Error, History, Nodes, Output, Position, Proof, Record, Replicating, Report, RequestId, Result,
    slot_of,
};
use api::replication::ReplicationState;
use std::time::{Duration, Instant};

/// Time for running instances to report that the comparison does not need. One with a longer log would be rewound.
const REPORT_TIMEOUT: Duration = Duration::from_millis(500);

/// Time without progress after which a promotion fails.
const STALL_TIMEOUT: Duration = Duration::from_secs(6);

pub(crate) struct Promotion {
    pub(crate) id: RequestId,
    /// Data of this instance, and the time of its last change.
    progress: (Option<Data>, Instant),
    /// Longest log that any report has had. Its instance reports none while it starts its server to pass it on.
    longest: Option<Position>,
    /// Record and standbys of the new primary, once it is known to have every acknowledged write.
    plan: Option<Synchronous>,
}

impl Promotion {
    pub(crate) fn begin(it: &mut Context, id: RequestId) -> Promotion {
        it.report.promotion = Some(id);
        Promotion { id, progress: (None, it.now), longest: None, plan: None }
    }

    /// Stores the record once the instance has every acknowledged write, and then returns `true`. It must follow a step
    /// of the `standby`.
    pub(crate) fn step(&mut self, it: &mut Context, standby: &Standby) -> Result<bool> {
        if it.report.data.is_some() && self.progress.0 != it.report.data {
            self.progress = (it.report.data, it.now);
        }
        let (waited, comparison) = (it.since(self.progress.1), compare_reports(it, standby.is_resting()));
        // Only another log can show that the disk of the last primary is old.
        let is_unproven = matches!(comparison, Ok(Comparison::Complete(.., Proof::Primary))) && !standby.is_resting();
        let is_due = |other: &Report| match other.replication.state {
            ReplicationState::Standby | ReplicationState::Waiting => !is_fresh(it, other),
            ReplicationState::Starting => is_unproven && !(is_fresh(it, other) && other.data.is_some()),
            _ => false,
        };
        self.longest = self.longest.max(it.cluster.reports.values().filter_map(Report::end).max());
        let timeout = if is_unproven { GRACE } else { REPORT_TIMEOUT };
        if waited < timeout && it.cluster.reports.values().any(is_due)
            || waited < GRACE && self.longest > it.report.end()
        {
            return Ok(false);
        }
        let why = match (comparison, it.report.data) {
            (Ok(Comparison::Complete(source, needed, proof)), Some(Data::Log { system, end }))
                if end.contains(needed) && it.cluster.reports.get(&source).is_none_or(|it| has_system(it, system)) =>
            {
                let record = match standby.is_resting() {
                    true => continued_record(it, system, end),
                    false => new_record(it, standby, (system, end), proof),
                };
                let followers = it.cluster.reports.iter().filter(|(_, other)| other.end().is_some());
                let choices = [record.standbys.clone(), followers.map(|it| it.0.clone()).collect()];
                // No standby has the name of this node.
                let configured =
                    choices.into_iter().find(|it| !it.is_empty()).unwrap_or([it.options.node.clone()].into());
                it.outputs.push(Output::Store(record.clone()));
                self.plan = Some(Synchronous::new(record, configured));
                return Ok(true);
            }
            (_, None) => Error::NoPosition,
            (Ok(Comparison::Complete(source, ..)), _) => Error::NotFetched(source),
            (Ok(_), _) => Error::NoReports,
            (Err(why), _) => why,
        };
        if waited > STALL_TIMEOUT || it.failure.is_some() { Err(why) } else { Ok(false) }
    }

    /// Promotes the server if the record is stored.
    pub(crate) fn on_stored(&self, it: &mut Context, standby: &Standby, result: Result) -> Result {
        result.map_err(|why| Error::NotRecorded(why.into()))?;
        let Synchronous { record, configured, .. } = self.plan.as_ref().expect("it was stored");
        it.cluster.record = Some(record.clone());
        let output = if standby.is_resting() {
            it.log(format!("continuing after {}", record.reached));
            Output::Resume(
                Replicating::To(configured.clone(), configured.iter().map(slot_of).collect()),
                record.reached,
            )
        } else {
            it.log(format!("promoting after {}", record.reached));
            let mut slots = standby.state().map(|state| state.slots.clone()).unwrap_or_default();
            // The standby's own slots keep WAL that the archive may need, until that is marked.
            slots.retain(|_, slot| slot.is_logical);
            Output::Promote {
                replicating: plan_slots(it, configured, &Nodes::new(), &slots),
                skipped: record.reached.timeline + 1..record.timeline,
                must_restart: standby.has_raised_limits(),
            }
        };
        it.outputs.push(output);
        Ok(())
    }

    /// Returns the primary that begins to write at the end of this log.
    pub(crate) fn finish(&mut self, it: &mut Context, start: History) -> Primary {
        let mut synchronous = self.plan.take().expect("it was stored");
        synchronous.record.timeline = start.end().timeline;
        Primary::new(it, synchronous, start)
    }
}

fn has_system(report: &Report, own: u64) -> bool {
    matches!(report.data, Some(Data::Log { system, .. }) if system == own)
}

/// Returns the record with which a stopped primary continues its timeline. It does so only once from this end.
fn continued_record(it: &Context, system: u64, end: Position) -> Record {
    let first = || Record::first(system, it.options.node.clone(), end);
    Record { reached: end, ..it.cluster.record.clone().unwrap_or_else(first) }
}

/// Returns the record for the promotion of a log with this end, to a timeline that no other node may have used.
fn new_record(it: &Context, standby: &Standby, (system, end): (u64, Position), proof: Proof) -> Record {
    // The received WAL can end with a part of a record, which a restart discards.
    let reached = Position { lsn: standby.state().map_or(end.lsn, |state| state.lsn), ..end };
    let last = it.cluster.record.as_ref().filter(|old| old.system == system);
    let reported = it.cluster.reports.values().filter_map(Report::end).map(|end| end.timeline);
    let timeline = last.map(|old| old.timeline).into_iter().chain(reported).fold(end.timeline, u32::max) + 1;
    Record {
        timeline,
        closed: last.map(|old| old.closed_after(proof, end)).unwrap_or_default(),
        forced: if it.cluster.is_forced { Some(timeline) } else { last.and_then(|old| old.forced) },
        ..Record::first(system, it.options.node.clone(), reached)
    }
}
