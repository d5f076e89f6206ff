//! Server of an instance that is no primary: its starts, and the repairs that it needs to follow the primary.

use super::Standby;
use crate::context::{Context, GRACE};
use crate::repair::{STUCK_TIMEOUT, StuckStandby};
use crate::{
    Archive, Comparison, Content, Data, Database, Error, LastRole, Look, Observation, Output, Position, PrimaryLog,
    Repair, Report, Result, Server, State,
};
use std::time::{Duration, Instant};

/// Time in which a standby usually connects. Until then it retries without a pause, and later the cause is examined.
const CONNECT_TIME: Duration = Duration::from_millis(500);

/// Maximum pause after a failed start or repair.
const MAX_PAUSE: Duration = Duration::from_secs(60);

/// Time for which a stopped primary waits for its promotion, while only it has the end of its log.
const REST_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) enum Phase {
    Stopped,
    /// The last primary was stopped cleanly, and may continue. A start as a standby would empty its unlogged tables.
    Resting {
        /// Time since which another instance could be promoted only with the help of this server.
        needed: Option<Instant>,
    },
    Repairing(Repair),
    /// The server has accepted no connection yet.
    Starting {
        since: Instant,
        has_raised_limits: bool,
    },
    /// The server is open. Has its state in the present step, and `true` if that needs a look at the primary.
    Running {
        state: Option<State>,
        is_stuck: bool,
        has_raised_limits: bool,
    },
}

/// Failure of a start or repair.
pub(super) struct Setback {
    why: Error,
    time: Instant,
    pause: Duration,
}

/// Result of a look at the primary.
type SeenPrimary = Option<Result<Option<PrimaryLog>>>;

impl Standby {
    pub(crate) fn is_repairing(&self) -> bool {
        matches!(self.phase, Phase::Repairing(_))
    }

    pub(crate) fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Running { .. })
    }

    pub(crate) fn is_resting(&self) -> bool {
        matches!(self.phase, Phase::Resting { .. })
    }

    /// Returns `true` if the server has higher limits than its configuration.
    pub(crate) fn has_raised_limits(&self) -> bool {
        matches!(
            self.phase,
            Phase::Starting { has_raised_limits: true, .. } | Phase::Running { has_raised_limits: true, .. }
        )
    }

    /// Returns the state of the server in the present step.
    pub(crate) fn state(&self) -> Option<&State> {
        if let Phase::Running { state, .. } = &self.phase { state.as_ref() } else { None }
    }

    fn may_start(&self, it: &Context) -> bool {
        self.source.setback.as_ref().is_none_or(|setback| it.since(setback.time) > setback.pause)
    }

    pub(super) fn look_at_phase(&self, it: &Context) -> Look {
        let primary = it.cluster.primary().map(|(_, endpoint)| endpoint.clone());
        let may_report = !it.report.seen.is_empty() || it.report.promotion.is_some() || primary.is_none();
        let (end, content) = match &self.phase {
            Phase::Stopped | Phase::Resting { .. } => (false, self.may_start(it)),
            Phase::Repairing(_) => (false, false),
            Phase::Starting { since, .. } => {
                (may_report, it.since(*since) > if may_report { CONNECT_TIME * 2 } else { GRACE })
            }
            Phase::Running { is_stuck, .. } => (may_report || *is_stuck, *is_stuck && !may_report),
        };
        Look { end, content, primary: primary.filter(|_| content), ..Look::default() }
    }

    /// Takes the server a step towards replication. The error says why it does not replicate.
    pub(super) fn advance(&mut self, it: &mut Context, mut seen: Observation) -> Result {
        match (&self.phase, &seen.server) {
            (Phase::Starting { .. }, Server::Ended(why)) => self.pause(it, Error::NoStart(why.clone())),
            // A server can open, and get SIGTERM, between two steps.
            (&Phase::Starting { has_raised_limits, .. }, Server::Open(_) | Server::Stopping) => {
                (self.source.since, it.accepted) = (it.now, it.now);
                self.phase = Phase::Running { state: None, is_stuck: false, has_raised_limits };
            }
            _ => {}
        }
        match (&self.phase, seen.content.take()) {
            (Phase::Running { .. }, content) => return self.check_running(it, Observation { content, ..seen }),
            (Phase::Stopped | Phase::Resting { .. }, Some(content)) if self.may_start(it) => {
                let content = content.map_err(|why| it.with_remedy(why));
                content
                    .and_then(|content| self.start(it, content, seen.primary))
                    .inspect_err(|_| self.phase = Phase::Stopped)?
            }
            (Phase::Starting { .. }, Some(content)) => match content? {
                // During its crash recovery, a primary can neither be promoted nor pass its log on.
                Content::Database(own) if self.must_report(it) => {
                    let end = own.end.filter(|_| own.last_role != LastRole::CrashedPrimary);
                    it.report.data = end.map(|end| Data::Log { system: own.system, end });
                }
                // A server that has forked from the primary may wait for WAL that no longer exists.
                Content::Database(own) => self.repair_if_needed(it, &own, seen.primary)?,
                _ => {}
            },
            _ => {}
        }
        match (&self.phase, &self.source.setback) {
            (Phase::Repairing(repair), None) => Err(Error::Repairing(repair.name())),
            (Phase::Repairing(repair), Some(last)) => {
                Err(Error::RepairingAgain(repair.name(), last.why.clone().into()))
            }
            (_, Some(last)) => Err(last.why.clone()),
            (Phase::Starting { .. }, None) => Err(Error::Recovering),
            _ => Ok(()),
        }
    }

    /// Records that the server does not run, and delays the next attempt.
    fn pause(&mut self, it: &mut Context, why: Error) {
        it.log(why.to_string());
        let pause = self.source.setback.as_ref().map_or(CONNECT_TIME, |last| MAX_PAUSE.min(last.pause * 2));
        (self.phase, self.source.setback) = (Phase::Stopped, Some(Setback { why, time: it.now, pause }));
    }

    /// Begins a repair, if the cluster manages the instance.
    pub(super) fn propose(&mut self, it: &mut Context, repair: Repair) -> Result {
        let name = self.proposed.0.insert(repair).name();
        it.outputs.push(Output::ReadManaged);
        if self.proposed.1 { Ok(()) } else { Err(Error::Unmanaged(name)) }
    }

    pub(crate) fn on_managed(&mut self, it: &mut Context, is_managed: bool) {
        let Some(repair) = std::mem::replace(&mut self.proposed, (None, is_managed)).0.filter(|_| is_managed) else {
            return;
        };
        match &repair {
            Repair::Fetch(_, (from, _)) => self.fetched = Some(*from),
            Repair::Restart => self.pause(it, Error::LowLimits),
            _ => {}
        }
        it.log(format!("running {}", repair.name()));
        it.outputs.push(Output::Repair(repair.clone()));
        (self.phase, it.report.data, it.failure) = (Phase::Repairing(repair), None, None);
    }

    pub(crate) fn on_repaired(&mut self, it: &mut Context, result: Result<Option<Archive>>) {
        let Phase::Repairing(repair) = std::mem::replace(&mut self.phase, Phase::Stopped) else {
            unreachable!("nothing else ends a repair")
        };
        match result {
            Ok(archive) => {
                it.log(format!("{} has finished", repair.name()));
                it.handover.archive = if matches!(repair, Repair::Restore) { archive } else { it.handover.archive };
            }
            Err(why) => self.pause(it, Error::FailedRepair(repair.name(), why.into())),
        }
    }

    pub(crate) fn on_started(&mut self, it: &mut Context, result: Result<bool>) {
        match result {
            Ok(has_raised_limits) => self.phase = Phase::Starting { since: it.now, has_raised_limits },
            Err(why) => self.pause(it, why),
        }
    }

    /// Starts the server, or the repair that it needs first.
    fn start(&mut self, it: &mut Context, content: Content, primary: SeenPrimary) -> Result {
        let last = std::mem::replace(&mut self.phase, Phase::Stopped);
        match content {
            Content::Backup => it.report.is_restore = !self.has_seen_primary,
            Content::Empty if std::mem::take(&mut it.report.is_restore) => self.source.setback = None,
            _ => {}
        }
        let own = match (content, it.cluster.primary()) {
            (Content::Database(own), _) => own,
            (Content::Empty | Content::Damaged, Some((_, endpoint))) => {
                let copy = Repair::Copy(endpoint.clone(), None);
                return check_primary(it, primary).and_then(|_| self.propose(it, copy));
            }
            (Content::Other, _) => return Err(Error::NoDataDirectory(it.options.data.clone())),
            (Content::Damaged, None) => return Err(Error::InterruptedRepair),
            (Content::Backup, None) if it.cluster.is_forced => return self.propose(it, Repair::Restore),
            (Content::Backup, _) if self.has_seen_primary => return Err(it.with_remedy(Error::LateRestore)),
            (Content::Backup, _) => return Err(Error::PreparedRestore),
            (Content::Empty, None) => {
                it.report.data = Some(Data::Empty);
                return Ok(());
            }
        };
        check_system(it, own.system)?;
        let needed = if let Phase::Resting { needed } = last { needed } else { None };
        let may_rest = !self.has_leader && needed.is_none_or(|since| it.since(since) < REST_TIMEOUT);
        if let Some(end) = own.end.filter(|end| may_rest && may_continue(it, &own, *end)) {
            (self.phase, it.report.data) = (Phase::Resting { needed }, Some(Data::Log { system: own.system, end }));
            return Ok(());
        }
        // The server also runs without a usable primary. It then reports the error.
        if let Ok(log) = check_primary(it, primary)
            && own.applied.end().timeline <= log.history.end().timeline
            && let Some(repair) = self.find_repair(it, &own, log)?
        {
            return self.propose(it, repair);
        }
        it.outputs.push(Output::Start { is_retry: self.source.setback.is_some() });
        self.phase = Phase::Starting { since: it.now, has_raised_limits: false };
        Ok(())
    }

    /// Notices that a resting primary has the only complete log, or lacks the end of another one.
    pub(super) fn notice_need(&mut self, it: &Context, comparison: &Comparison) {
        if let Phase::Resting { needed } = &mut self.phase {
            let longest = it.cluster.reports.values().filter_map(Report::end).max();
            let differs =
                matches!(comparison, Comparison::Complete(..)) && longest.is_some() && longest != it.report.end();
            *needed = needed.or(Some(it.now)).filter(|_| differs);
        }
    }

    fn check_running(&mut self, it: &mut Context, seen: Observation) -> Result {
        let (state, has_raised_limits) = (it.check_server(seen.server, true), self.has_raised_limits());
        self.phase = Phase::Running { state: state.clone().ok(), is_stuck: false, has_raised_limits };
        let (state, is_streaming) = (state?, self.is_streaming(it));
        it.reset_overridden(&state);
        let is_new = it.since(self.source.since) < CONNECT_TIME;
        if !state.uses_upstream || is_new && state.lacks_wal && self.source.upstream.is_some() {
            it.outputs.push(Output::Reload);
        }
        if state.has_low_limits {
            return self.propose(it, Repair::Restart);
        }
        let lacks_primary = !is_streaming && it.cluster.primary().is_some();
        // A paused standby would never reach the timeline of a new primary, whose writes wait for it.
        if state.is_paused && lacks_primary {
            it.outputs.push(Output::ResumeReplay);
        }
        if self.must_report(it) {
            let knows_end = (state.lacks_wal || state.received.is_some()) && state.overridden.is_empty();
            it.report.data = seen.end.transpose()?.filter(|_| knows_end).map(|(system, end)| Data::Log { system, end });
        } else if !state.uses_upstream {
            return Err(Error::NotConfigured);
        } else if lacks_primary && !is_new {
            self.phase = Phase::Running { state: Some(state.clone()), is_stuck: true, has_raised_limits };
            if let Some(Content::Database(own)) = seen.content.transpose()? {
                self.repair_if_needed(it, &own, seen.primary)?;
            }
        }
        match (state.is_paused, lacks_primary) {
            (true, _) => Err(Error::PausedReplay),
            _ if self.offer.stalled_for(it.now) > STUCK_TIMEOUT => Err(Error::StalledReplay),
            (_, true) => Err(Error::NoWal),
            _ => Ok(()),
        }
    }

    fn repair_if_needed(&mut self, it: &mut Context, own: &Database, primary: SeenPrimary) -> Result {
        let stuck = self.source.stuck.take();
        check_system(it, own.system)?;
        if it.cluster.record.as_ref().is_some_and(|record| own.applied.end().timeline > record.timeline) {
            return Err(it.with_remedy(Error::PromotedByHand));
        }
        let log = check_primary(it, primary)?;
        self.source.stuck = stuck;
        self.find_repair(it, own, log)?.map_or(Ok(()), |repair| self.propose(it, repair))
    }

    /// Returns the repair without which the data cannot follow the primary.
    fn find_repair(&mut self, it: &Context, own: &Database, log: PrimaryLog) -> Result<Option<Repair>> {
        let ((record, primary), applied) = (it.cluster.primary().ok_or(Error::NoPrimary)?, own.applied.end());
        // The control file lags behind the log, or has a position that a rewind has only noted.
        let end = if self.state().is_some() { Some(applied) } else { own.end };
        if end.is_some_and(|end| record.is_refuted_by(end, it.handover.confirmed, &log.history)) {
            return Err(it.with_remedy(Error::PrimaryLostWrites));
        }
        let stuck = self.source.stuck.filter(|(position, _)| *position == applied).unwrap_or((applied, it.now));
        self.source.stuck = Some(stuck);
        let needed = own.gap.unwrap_or(end.unwrap_or(applied).lsn);
        let standby = StuckStandby {
            history: &own.applied,
            needed,
            duration: it.since(stuck.1),
            lacks_wal: self.state().map(|state| state.lacks_wal),
            has_more: self.state().is_some_and(|state| state.received > Some(state.lsn)),
            may_fetch: own.has_archive && self.fetched != Some(needed),
            size: own.size,
        };
        Ok(standby.choose_repair(primary, log))
    }
}

/// Returns `true` if a primary that has stopped at this end may continue its timeline. The record has an end from which
/// it has continued before, so no old disk does.
fn may_continue(it: &Context, own: &Database, end: Position) -> bool {
    let is_last = it.cluster.record.as_ref().is_none_or(|record| {
        record.primary == it.options.node && record.timeline == end.timeline && record.reached < end
    });
    own.last_role == LastRole::StoppedPrimary && is_last && !it.cluster.is_forced
}

/// Returns the log of the primary, if that server is the recorded one.
fn check_primary(it: &Context, seen: SeenPrimary) -> Result<PrimaryLog> {
    let ((record, _), seen) = it.cluster.primary().zip(seen).ok_or(Error::NoPrimary)?;
    let found = seen.map_err(|why| Error::UnusablePrimary(record.primary.clone(), why.into()))?;
    let recorded = found.filter(|log| (log.system, log.history.end().timeline) == (record.system, record.timeline));
    recorded.ok_or_else(|| Error::WrongPrimary(record.primary.clone()))
}

/// Checks that the data directory has the database of the cluster.
fn check_system(it: &Context, system: u64) -> Result {
    match it.cluster.record.as_ref().filter(|record| record.system != system) {
        Some(_) if it.cluster.primary().is_some() => Err(it.with_remedy(Error::OtherDatabase)),
        Some(_) if !it.cluster.is_forced => Err(Error::OtherDatabase),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use crate::*;

    /// Returns `true` if a stopped primary starts as a standby, when its record has reached this offset.
    #[expect(clippy::disallowed_methods, reason = "any instant will do")]
    fn starts_as_standby(reached: u64) -> bool {
        let (now, node) = (std::time::Instant::now(), config::NodeId::new("alpha").unwrap());
        let at = |lsn| Position { timeline: 1, lsn: Lsn(lsn) };
        let record = Some(Record::first(7, node.clone(), at(reached)));
        let options = Options { name: "db".into(), node, data: "data".into(), port: 1, continues_alone: false };
        let mut instance = Instance::new(now, options, Handover::default());
        instance.step(now, Input::Cluster(Some(Snapshot { record, ..Snapshot::default() })));
        let (last_role, applied, end) = (LastRole::StoppedPrimary, History::parse("", at(9)), Some(at(9)));
        let own = Database { system: 7, last_role, applied, end, gap: None, size: 0, has_archive: false };
        let content = Some(Ok(Content::Database(own)));
        let seen =
            Observation { server: Server::Absent, end: None, content, primary: None, inspection: None, percent: None };
        instance.step(now, Input::Observed(seen)).iter().any(|it| matches!(it, Output::Start { .. }))
    }

    /// The second time, it could be an old disk, which would write to a used part of the timeline.
    #[test]
    fn a_primary_continues_only_once_from_one_end() {
        assert!(!starts_as_standby(8) && starts_as_standby(9));
    }
}
