//! Promotion of a standby. Its score was only an offer: it compares again, with positions that are read after the
//! cluster has ended the old primary.

use super::peers::Report;
use super::primary::{self, Primary};
use super::query::{self, State};
use super::relay::Call;
use super::requests::Caller;
use super::standby::Standby;
use super::supervisor::Instance;
use super::{Error, Result, directory, processes, server};
use api::join_names;
use api::replication::ReplicationState;
use postgresql::{Comparison, Data, Nodes, Position, Record, Synchronous, compare};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time for running instances to report that the comparison does not need. One with a longer log would be rewound.
const REPORT_TIMEOUT: Duration = Duration::from_millis(500);

/// Time without progress after which a promotion fails.
const STALL_TIMEOUT: Duration = Duration::from_secs(6);

pub(super) struct Promotion {
    caller: Caller,
    /// Data of this instance, and the time of its last change.
    progress: (Option<Data>, Instant),
}

impl Promotion {
    pub(super) fn begin(it: &mut Instance, caller: Caller) -> Promotion {
        it.report.promotion = Some(fastrand::u64(..));
        // The others read their positions while this instance does. The next step tries again.
        let _ = it.relay.call::<()>(&Call::Publish(it.report.clone(), it.score));
        Promotion { caller, progress: (None, Instant::now()) }
    }

    pub(super) fn end(self, it: &mut Instance) -> Caller {
        it.report.promotion = None;
        self.caller
    }

    /// Promotes the server once it has every acknowledged write. It must follow a step of the `standby`.
    pub(super) fn step(&mut self, it: &mut Instance, standby: &Standby) -> Result<Option<Primary>> {
        if it.report.data.is_some() && self.progress.0 != it.report.data {
            self.progress = (it.report.data, Instant::now());
        }
        let waited = self.progress.1.elapsed();
        let is_due = |other: &Report| {
            matches!(other.replication.state, ReplicationState::Standby | ReplicationState::Waiting)
                && !is_fresh(it, other)
        };
        if waited < REPORT_TIMEOUT && it.cluster.reports.values().any(is_due) {
            return Ok(None);
        }
        let why = match (compare_reports(it), it.report.data) {
            (Ok(Comparison::Complete(source, needed)), Some(Data::Log { system, end }))
                if end.contains(needed) && (source == it.settings.node || has_system(it, &source, system)) =>
            {
                // The received WAL can end with a part of a record, which a restart discards.
                let lsn = standby.state.as_ref().map_or(end.lsn, |state| state.lsn);
                let record = new_record(it, system, Position { lsn, ..end }, &source);
                match it.relay.call(&Call::Store(record.clone())) {
                    Ok(()) => return promote(it, record, standby).map(Some),
                    Err(why) => Error::NotRecorded(why.into()),
                }
            }
            (_, None) => Error::NoPosition,
            (Ok(Comparison::Complete(source, _)), _) => Error::NotFetched(source),
            (Ok(_), _) => Error::NoReports,
            (Err(why), _) => why,
        };
        if waited > STALL_TIMEOUT || it.failure.is_some() { Err(why) } else { Ok(None) }
    }
}

fn has_system(it: &Instance, node: &config::NodeId, own: u64) -> bool {
    matches!(it.cluster.reports[node].data, Some(Data::Log { system, .. }) if system == own)
}

/// Returns `false` for a report from before the promotion of this instance.
fn is_fresh(it: &Instance, report: &Report) -> bool {
    it.report.promotion.is_none_or(|number| report.seen.contains(&number))
}

fn end_of(report: &Report) -> Option<Position> {
    if let Some(Data::Log { end, .. }) = report.data { Some(end) } else { None }
}

/// Compares the reports of all instances. If that has no result, a forced promotion uses the data of this one.
pub(super) fn compare_reports(it: &mut Instance) -> Result<Comparison> {
    let all = if it.cluster.record.is_none() { it.relay.call(&Call::PossibleNodes)? } else { Nodes::new() };
    let me = &it.settings.node;
    let reports = it.cluster.reports.iter().filter(|(_, other)| is_fresh(it, other)).chain([(me, &it.report)]);
    let known = BTreeMap::from_iter(reports.filter_map(|(node, report)| Some((node.clone(), report.data?))));
    let is_first = it.cluster.reports.values().all(|other| other.data == Some(Data::Empty));
    let restores = restoring_nodes(it);
    let comparison = if restores.is_empty() {
        compare(it.cluster.record.as_ref(), &known, &all)
    } else {
        Comparison::Conflict(restores)
    };
    let comparison = match comparison {
        Comparison::Create(node) if it.cluster.has_lost_record => Comparison::Wait(vec![[node].into()]),
        other => other,
    };
    Ok(match (comparison, it.report.data.filter(|_| it.cluster.is_forced)) {
        (Comparison::Wait(_) | Comparison::Conflict(_), Some(Data::Log { end, .. })) => {
            Comparison::Complete(me.clone(), end)
        }
        (Comparison::Wait(_), Some(Data::Empty)) if is_first => Comparison::Create(me.clone()),
        (comparison, _) => comparison,
    })
}

/// Returns the nodes whose data an operator has prepared for a restore.
fn restoring_nodes(it: &Instance) -> Nodes {
    let all = it.cluster.reports.iter().chain([(&it.settings.node, &it.report)]);
    all.filter(|(_, report)| report.is_restore).map(|(node, _)| node.clone()).collect()
}

/// Says why no instance is promoted, and what forcing would lose. Only the instance with the longest log does so.
pub(super) fn describe_obstacle(
    it: &Instance,
    comparison: &Comparison,
    state: Option<&State>,
) -> Option<(Error, String)> {
    let (me, end) = (&it.settings.node, end_of(&it.report));
    let is_better = |(node, other): (_, &Report)| {
        if other.data.is_some() { (end_of(other), me) > (end, node) } else { end.is_none() }
    };
    if it.report.data.is_none() || !restoring_nodes(it).is_empty() || it.cluster.reports.iter().any(is_better) {
        return None;
    }
    let cause = match comparison {
        Comparison::Wait(sets)
            if end.is_none()
                && sets.iter().flatten().all(|node| node == me || it.cluster.reports.contains_key(node)) =>
        {
            format!(
                "the cluster has recorded a database with this name, but {} is empty. Check `datadir` and its disk",
                it.settings.data.display()
            )
        }
        Comparison::Conflict(nodes) if it.cluster.record.is_none() => {
            format!("{} have different databases. Keep one, and rename the other directories", join_names(nodes))
        }
        Comparison::Wait(sets) => {
            let sets = sets.iter().map(|nodes| join_names(nodes).replace(", ", " and "));
            format!(
                "it waits for the data on {}, which may have more acknowledged writes",
                Vec::from_iter(sets).join(", or on ")
            )
        }
        Comparison::Conflict(nodes) => {
            format!("the data on {} was promoted outside of the cluster", join_names(nodes))
        }
        Comparison::Complete(..) | Comparison::Create(_) => return None,
    };
    let commit =
        state.and_then(|it| it.last_commit.as_ref()).map(|time| format!(" (last commit: {time})")).unwrap_or_default();
    let loss = match (comparison, end) {
        (Comparison::Conflict(_), _) => "all writes that only other nodes have".to_owned(),
        (_, Some(end)) => format!("all writes after {end}{commit}"),
        (_, None) => "everything, and creates an empty database".to_owned(),
    };
    Some((Error::NotPromoted(cause), loss))
}

/// Returns the record for a promotion at this position of the log of `source`, with a timeline that no other node may
/// have used.
fn new_record(it: &Instance, system: u64, reached: Position, source: &config::NodeId) -> Record {
    let me = &it.settings.node;
    // An earlier attempt of this node has used its timeline only if the history file exists.
    let recorded = it.cluster.record.iter().filter(|old| old.system == system).map(|old| {
        old.timeline - u32::from(old.primary == *me && old.reached.timeline < old.timeline && !it.cluster.is_forced)
    });
    let reported = it.cluster.reports.values().filter_map(end_of).map(|end| end.timeline);
    let used =
        recorded.chain(reported).chain(directory::known_timelines(&it.settings)).fold(reached.timeline, u32::max);
    // An operator who forces a promotion gives up all longer logs.
    let last = it.cluster.record.as_ref().filter(|old| old.system == system && !it.cluster.is_forced);
    let closed = last.map(|old| old.closed_after(source, reached)).unwrap_or_default();
    Record { system, primary: me.clone(), timeline: used + 1, reached, standbys: Nodes::new(), closed }
}

fn promote(it: &mut Instance, record: Record, standby: &Standby) -> Result<Primary> {
    let followers = it.cluster.reports.iter().filter(|(_, other)| end_of(other).is_some());
    let followers = Some(Nodes::from_iter(followers.map(|it| it.0.clone()))).filter(|it| !it.is_empty());
    let configured = followers.unwrap_or_else(|| [it.settings.node.clone()].into());
    server::log(&it.settings, &format!("promoting after {}", record.reached));
    let mut slots = standby.state.as_ref().map(|state| state.slots.clone()).unwrap_or_default();
    // The standby's own slots keep WAL that the archive may need, until that is marked.
    slots.retain(|_, slot| slot.is_logical);
    primary::configure(it, &configured, &Nodes::new(), &mut slots)?;
    directory::skip_timelines(&it.settings, record.reached.timeline + 1..record.timeline)?;
    let start = it.sessions.promote()?;
    // Only a new role or password needs this, and the standbys report if they cannot log in.
    if let Err(why) = it.sessions.create_role() {
        server::log(&it.settings, &format!("cannot update the role {}: {why}", query::ROLE));
    }
    if !standby.raised.is_empty() {
        restart_primary(it)?;
    }
    // pgBackRest refuses a backup until the control file has the new timeline. The server would take minutes.
    let settings = it.settings.clone();
    std::thread::spawn(move || query::request_checkpoint(&settings, None));
    Ok(Primary::new(it, Synchronous::new(Record { timeline: start.timeline, ..record }, configured), start))
}

/// Restarts the new primary with the limits of its configuration. Only a primary can lower them.
fn restart_primary(it: &mut Instance) -> Result {
    processes::shut_down(&it.settings, it.settings.timeout)?;
    server::start_and_wait(&it.settings, it.waker())?;
    it.on_started();
    Ok(())
}
