//! Steps of an instance that is no primary: it follows one, repairs its data, or compares it with that of the others.

use super::directory::{self, Content};
use super::files::{self, list_names};
use super::peers::{Endpoint, Report};
use super::promotion::{compare_reports, describe_obstacle};
use super::query::{self, State};
use super::relay::Call;
use super::repair::Repair;
use super::server::Replicating;
use super::supervisor::{GRACE, Instance};
use super::{Error, Result, access, archive, limits, server, wal};
use crate::risk::DatabaseRisk;
use api::replication::ReplicationState;
use postgresql::{
    Candidate, Comparison, Data, History, Lsn, Offer, Position, PrimaryLog, Remedy, STUCK_TIMEOUT, Slot, StuckStandby,
};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Time in which a standby usually connects. Until then it retries without a pause, and later the cause is examined.
const CONNECT_TIME: Duration = Duration::from_millis(500);

/// Time without a primary after which the operator learns how to force a promotion. Normal ones take seconds.
const FORCE_DELAY: Duration = Duration::from_secs(30);

/// Time after which a failover slot without a copy is a risk. PostgreSQL tries to copy it at least every 30 seconds.
const COPY_TIMEOUT: Duration = Duration::from_secs(75);

/// Maximum pause after a failed start or repair.
const MAX_PAUSE: Duration = Duration::from_secs(60);

enum Phase {
    Stopped,
    Repairing(Repair, Arc<OnceLock<Result>>),
    /// The server has accepted no connection yet. The thread returns its error when it ends.
    Starting(JoinHandle<String>),
    Running,
}

pub(super) struct Standby {
    phase: Phase,
    /// Time of the last start of the server.
    started: Instant,
    /// Instance from which the server gets its WAL.
    upstream: Option<Endpoint>,
    /// `true` if the server streams through a slot there.
    uses_slot: bool,
    /// `true` once another instance has run as the primary.
    has_seen_primary: bool,
    /// Upstream and timeline of the running primary at the last step, and the time since which the server can use them.
    following: ((Option<Endpoint>, Option<u32>), Instant),
    /// Error of the last start or repair, its time, and the pause after it.
    setback: Option<(Error, Instant, Duration)>,
    /// Last time at which the instance replicated.
    replicated: Instant,
    /// Data that a forced promotion would lose, as the present step has found it.
    forcing_loses: Option<String>,
    /// Position at which the server has waited for a primary that it can reach, and since when.
    stuck: Option<(Position, Instant)>,
    /// Offset from which the instance has last fetched segments from the archive.
    fetched: Option<Lsn>,
    /// Last time at which no copy of a failover slot was due.
    slots_copied: Instant,
    /// Promotion score, and the moment from which its times count.
    offer: (Offer, Instant),
    /// Options with which the server has higher [`limits`] than in its configuration.
    pub(super) raised: Vec<String>,
    /// End of the log when it was last read from the disk.
    scanned: Option<Position>,
    /// State of the server in the present step.
    pub(super) state: Option<State>,
}

impl Standby {
    pub(super) fn new() -> Standby {
        let now = Instant::now();
        Standby {
            phase: Phase::Stopped,
            started: now,
            upstream: None,
            uses_slot: false,
            has_seen_primary: false,
            following: ((None, None), now),
            setback: None,
            replicated: now,
            forcing_loses: None,
            stuck: None,
            fetched: None,
            slots_copied: now,
            offer: (Offer::default(), now),
            scanned: None,
            raised: Vec::new(),
            state: None,
        }
    }

    pub(super) fn is_repaired(&self) -> bool {
        matches!(&self.phase, Phase::Repairing(_, result) if result.get().is_some())
    }

    /// Returns the state after a demotion, which does not end a repair.
    pub(super) fn after_shutdown(self) -> Standby {
        if matches!(self.phase, Phase::Repairing(..)) { self } else { Standby::new() }
    }

    pub(super) fn step(&mut self, it: &mut Instance) {
        let candidates = Vec::from_iter(it.cluster.reports.values().filter(|other| other.promotion.is_some()));
        it.report.seen = candidates.iter().filter_map(|other| other.promotion).collect();
        (it.report.data, self.state) = (None, None);
        // A standby that already follows the candidate can confirm its first write.
        let leader = candidates.first().map(|other| &other.endpoint).or(it.cluster.primary().map(|it| it.1)).cloned();
        let has_leader = leader.is_some() && it.report.promotion.is_none();
        self.has_seen_primary |= it.cluster.primary().is_some();
        it.report.is_restore &= !self.has_seen_primary;
        let result = self.follow(it, leader.filter(|_| has_leader)).and_then(|()| self.advance(it));
        self.prepare_takeover(it);
        let is_streaming = self.is_streaming(it);
        let is_starting = matches!(self.phase, Phase::Starting(_)) && self.setback.is_none();
        let start = if is_starting { "is not ready" } else { "does not replicate" };
        let mut problem = result.as_ref().err().map(|why| format!("{start}: {}", why.describe(&it.settings.name)));
        let mut is_eligible = Some(it.cluster.record.as_ref().is_some_and(|record| {
            // A neighbour of the primary confirms nothing, but its promotion fetches what it lacks.
            let is_near = is_streaming && it.cluster.are_neighbours(&record.primary, &it.settings.node);
            record.standbys.contains(&it.settings.node) || is_near && !record.standbys.is_empty()
        }));
        if !has_leader && self.must_report(it) {
            let report = |why: Error| problem = problem.take().filter(|_| !is_starting).or(Some(why.to_string()));
            let is_complete = self.compare(it).map_err(report) == Ok(true);
            is_eligible = (is_complete || !are_standbys_ready(it)).then_some(is_complete);
        } else if self.state.is_none() {
            is_eligible = None;
        }
        if is_streaming && has_leader && is_eligible == Some(false) {
            problem
                .get_or_insert_with(|| "has not caught up with the primary, so it cannot be promoted yet".to_owned());
        }
        if it.failure.is_some() || matches!(self.phase, Phase::Stopped | Phase::Repairing(..)) {
            is_eligible = Some(false);
        }
        let missing = self
            .state
            .as_ref()
            .map(|own| postgresql::missing_slots(&own.slots, &it.handover.slots))
            .unwrap_or_default();
        let uncopied = list_names(missing.iter().filter(|it| *it.1 == Slot::Failover).map(|it| it.0));
        if it.report.promotion.is_none() {
            let state = self.state.as_ref();
            let candidate = Candidate {
                is_eligible,
                replay: state.map(|it| (it.lsn, it.received.map_or(0, |end| end.0.saturating_sub(it.lsn.0)))),
                lacks_wal: state.is_some_and(|it| it.lacks_wal),
                lacks_slots: uncopied.is_some(),
                lacks_space: it.low_space.is_some(),
            };
            it.score = self.offer.0.update(self.offer.1.elapsed(), candidate);
        }
        if uncopied.is_none() || !is_streaming {
            self.slots_copied = Instant::now();
        }
        let state = match &self.phase {
            Phase::Repairing(repair, _) => repair.state(),
            Phase::Starting(_) => ReplicationState::Starting,
            _ if is_streaming => ReplicationState::Standby,
            _ => ReplicationState::Waiting,
        };
        if is_streaming && problem.is_none() {
            (self.replicated, self.setback, self.stuck) = (Instant::now(), None, None);
        }
        it.set_state(state, problem.filter(|_| self.replicated.elapsed() > GRACE));
        let (loss, delay) = match result {
            Err(Error::PreparedRestore) => (Some("all writes after the target of the restore".to_owned()), GRACE),
            Err(Error::OtherDatabase) => (Some("that database".to_owned()), FORCE_DELAY),
            _ => (self.forcing_loses.take(), FORCE_DELAY),
        };
        let replication = &mut it.report.replication;
        replication.forcing_loses = loss.filter(|_| self.replicated.elapsed() > delay);
        replication.promotion_loses = missing.into_iter().map(|(name, slot)| (name, slot == Slot::Failover)).collect();
        let overdue = uncopied.filter(|_| self.slots_copied.elapsed() > COPY_TIMEOUT);
        replication.risks.extend(overdue.map(|names| DatabaseRisk::SlotsNotCopied { names }.into()));
    }

    /// Follows the slots and the archive of the primary. Without one, the instances pool what they know of the archive.
    fn prepare_takeover(&self, it: &mut Instance) {
        let has_primary = it.cluster.primary().is_some();
        if !it.report.is_restore
            && let (Some(archive), Some(slots)) = (&it.cluster.of_primary.archive, it.cluster.of_primary.slots.clone())
        {
            it.handover.archive = archive.first().copied();
            let unarchived = it.handover.archive.map(|it| it.next.lsn);
            let plan = |own: &State| postgresql::plan_standby(&own.slots, &it.handover.slots, &slots, unarchived);
            if self.state.as_ref().map(plan).is_some_and(|changes| it.change_slots(changes)) {
                it.handover.slots = slots;
            }
        } else if let Some(record) = it.cluster.record.as_ref().filter(|_| !it.report.is_restore) {
            let known = it.cluster.reports.values().filter_map(|other| other.archive);
            known.filter(|archive| archive.system == record.system).for_each(|archive| it.handover.merge(archive));
        }
        it.report.archive = it.handover.archive.filter(|_| !has_primary);
    }

    /// Returns `true` if the server receives the WAL of the primary. Its daemon may restart meanwhile.
    fn is_streaming(&self, it: &Instance) -> bool {
        it.cluster.record.as_ref().zip(self.state.as_ref()).is_some_and(|(record, state)| {
            let is_standby = |(_, other): (_, &Report)| {
                Some(&other.endpoint) == self.upstream.as_ref() && !other.replication.state.is_primary()
            };
            state.received_timeline == Some(record.timeline) && !it.cluster.reports.iter().any(is_standby)
        })
    }

    /// Returns `true` if a comparison needs the position of this instance. If only the daemon of the primary is
    /// missing, the position changes all the time.
    fn must_report(&self, it: &Instance) -> bool {
        !it.report.seen.is_empty()
            || it.report.promotion.is_some()
            || it.cluster.primary().is_none() && !(self.is_streaming(it) && are_standbys_ready(it))
    }

    /// Makes the server follow this instance; without one, the same as before.
    fn follow(&mut self, it: &Instance, upstream: Option<Endpoint>) -> Result {
        if upstream.is_some() {
            let is_primary = upstream.as_ref() == it.cluster.primary().map(|it| it.1);
            let slots = it.cluster.of_primary.slots.as_ref().filter(|_| is_primary);
            let is_unchanged = self.uses_slot && upstream == self.upstream;
            self.uses_slot =
                slots.map_or(is_unchanged, |all| all.contains_key(&postgresql::slot_of(&it.settings.node)));
            self.upstream = upstream;
        }
        let now = (self.upstream.clone(), it.cluster.primary().map(|(record, _)| record.timeline));
        if now != self.following.0 {
            (self.following, self.setback, self.stuck) = ((now, Instant::now()), None, None);
        }
        it.configure(&Replicating::From(self.upstream.as_ref(), self.uses_slot))
    }

    /// Takes the server a step towards replication. The error says why it does not replicate.
    fn advance(&mut self, it: &mut Instance) -> Result {
        self.phase = match std::mem::replace(&mut self.phase, Phase::Stopped) {
            Phase::Repairing(repair, result) if result.get().is_some() => {
                match result.wait() {
                    Ok(()) => server::log(&it.settings, &format!("{} has finished", repair.name())),
                    Err(why) => self.pause(it, Error::FailedRepair(repair.name(), why.clone().into())),
                }
                if matches!((repair, result.wait()), (Repair::Restore, Ok(()))) {
                    it.handover.archive = archive::after_restore(&it.settings);
                }
                Phase::Stopped
            }
            Phase::Starting(server) if server.is_finished() => {
                self.pause(it, Error::NoStart(server.join().unwrap_or_default()));
                Phase::Stopped
            }
            Phase::Starting(_)
                if server::postmaster(&it.settings).and(server::socket_directory(&it.settings)).is_some() =>
            {
                self.following.1 = Instant::now();
                files::use_own_rules(&it.settings);
                Phase::Running
            }
            phase => phase,
        };
        match &self.phase {
            Phase::Running => return self.check_running(it),
            Phase::Stopped if self.setback.as_ref().is_none_or(|(_, at, pause)| at.elapsed() > *pause) => {
                self.start(it)?
            }
            Phase::Starting(_) if self.must_report(it) && self.started.elapsed() > CONNECT_TIME * 2 => {
                let control = directory::read_control(&it.settings)?;
                self.scanned = wal::read_end(&it.settings, &control, self.scanned);
                it.report.data = self.scanned.map(|end| Data::Log { system: control.system, end });
            }
            // A server that has forked from the primary may wait for WAL that no longer exists.
            Phase::Starting(_) if self.started.elapsed() > GRACE => {
                let control = directory::read_control(&it.settings)?;
                let repair = self.find_repair(it, control.system, control.applied, false)?;
                repair.map_or(Ok(()), |repair| self.begin(it, repair))?;
            }
            _ => {}
        }
        match (&self.phase, &self.setback) {
            (Phase::Repairing(repair, _), None) => Err(Error::Repairing(repair.name())),
            (Phase::Repairing(repair, _), Some((why, ..))) => {
                Err(Error::RepairingAgain(repair.name(), why.clone().into()))
            }
            (_, Some((why, ..))) => Err(why.clone()),
            (Phase::Starting(_), None) => Err(Error::Recovering),
            _ => Ok(()),
        }
    }

    fn pause(&mut self, it: &Instance, why: Error) {
        server::log(&it.settings, &why.to_string());
        let pause = self.setback.as_ref().map_or(CONNECT_TIME, |(.., last)| MAX_PAUSE.min(*last * 2));
        self.setback = Some((why, Instant::now(), pause));
    }

    fn begin(&mut self, it: &mut Instance, repair: Repair) -> Result {
        if it.relay.call(&Call::IsManaged) != Ok(true) {
            return Err(Error::Unmanaged(repair.name()));
        }
        server::log(&it.settings, &format!("running {}", repair.name()));
        let (settings, wake, result) = (it.settings.clone(), it.waker(), Arc::new(OnceLock::new()));
        self.scanned = None;
        (self.phase, self.state, it.report.data) = (Phase::Repairing(repair.clone(), Arc::clone(&result)), None, None);
        thread::spawn(move || {
            result.get_or_init(|| repair.run(&settings));
            wake();
        });
        Ok(())
    }

    /// Starts the server, or the repair that it needs first.
    fn start(&mut self, it: &mut Instance) -> Result {
        let content = directory::inspect(&it.settings).map_err(|why| with_remedy(it, why))?;
        match content {
            Content::Backup => it.report.is_restore = !self.has_seen_primary,
            Content::Empty if std::mem::take(&mut it.report.is_restore) => self.setback = None,
            _ => {}
        }
        let repair = match (content, it.cluster.primary()) {
            (Content::Empty | Content::Damaged, Some((_, primary))) => {
                read_primary(it)?;
                Some(Repair::Copy(primary.clone(), None))
            }
            (Content::Other, _) => return Err(Error::NoDataDirectory(it.settings.data.clone())),
            (Content::Damaged, None) => return Err(Error::InterruptedRewind),
            (Content::Backup, None) if it.cluster.is_forced => Some(Repair::Restore),
            (Content::Backup, _) if self.has_seen_primary => return Err(with_remedy(it, Error::LateRestore)),
            (Content::Backup, _) => return Err(Error::PreparedRestore),
            (Content::Empty, None) => {
                it.report.data = Some(Data::Empty);
                return Ok(());
            }
            (Content::Database(control), _) => {
                check_system(it, control.system)?;
                match control.is_crashed_primary {
                    true => Some(Repair::Recover),
                    false => match self.find_repair(it, control.system, control.applied, false) {
                        // A server that knows the primary's timeline would leave its own one at the fork.
                        Err(why) if why == with_remedy(it, Error::PrimaryLostWrites) => return Err(why),
                        // The running server reports other errors.
                        repair => repair.unwrap_or_default(),
                    },
                }
            }
        };
        it.files.check(&it.settings);
        self.follow(it, None)?;
        if let Some(repair) = repair {
            return self.begin(it, repair);
        }
        directory::prepare_standby(&it.settings)?;
        it.admit();
        self.raised = if self.setback.is_some() { limits::raised_options(&it.settings) } else { Vec::new() };
        let has_failed = matches!(&self.setback, Some((Error::NoStart(_), ..)));
        let rules = has_failed.then(|| files::use_last_rules(&it.settings)).flatten();
        let options = Vec::from_iter(self.raised.iter().cloned().chain(rules));
        self.phase = Phase::Starting(server::start(&it.settings, &options, it.waker())?);
        (self.started, self.scanned) = (Instant::now(), None);
        it.on_started();
        Ok(())
    }

    fn check_running(&mut self, it: &mut Instance) -> Result {
        let state = self.state.insert(it.read_state(true)?);
        it.reset_overridden(state)?;
        let (lacks_wal, is_paused, replayed) = (state.lacks_wal, state.is_paused, state.lsn);
        let is_configured = state.upstream == server::upstream_setting(&it.settings, self.upstream.as_ref());
        let knows_end = (lacks_wal || state.received.is_some()) && state.overridden.is_empty();
        let (is_new, is_streaming) = (self.following.1.elapsed() < CONNECT_TIME, self.is_streaming(it));
        if !is_configured || is_new && lacks_wal && self.upstream.is_some() {
            server::reload(&it.settings);
        }
        if is_paused && limits::are_too_low(&it.settings, &mut it.sessions) {
            self.pause(it, Error::LowLimits);
            return self.begin(it, Repair::Restart);
        }
        // A paused standby would never reach the timeline of a new primary, whose writes wait for it.
        if is_paused && !is_streaming && it.cluster.primary().is_some() {
            it.sessions.run("SELECT pg_wal_replay_resume();")?;
        }
        if self.must_report(it) {
            let (system, end) = it.sessions.read_end()?;
            it.report.data = knows_end.then_some(Data::Log { system, end });
        } else if !is_configured {
            return Err(Error::NotConfigured);
        } else if !is_streaming && !is_new {
            let (system, end) = it.sessions.read_end()?;
            // A record that was received in part needs no rewind.
            let repair = self.find_repair(it, system, Position { lsn: replayed, ..end }, lacks_wal)?;
            repair.map_or(Ok(()), |repair| self.begin(it, repair))?;
        } else if !is_new {
            it.sessions.close_replication();
        }
        match (is_paused, !is_streaming && it.cluster.primary().is_some()) {
            (true, _) => Err(Error::PausedReplay),
            _ if self.offer.0.stalled_for(self.offer.1.elapsed()) > STUCK_TIMEOUT => Err(Error::StalledReplay),
            (_, true) => Err(Error::NoWal),
            _ => Ok(()),
        }
    }

    /// Returns the repair without which data at this position cannot follow the primary.
    fn find_repair(&mut self, it: &Instance, system: u64, own: Position, lacks_wal: bool) -> Result<Option<Repair>> {
        let stuck = self.stuck.take().filter(|it| it.0 == own);
        let Some((record, primary)) = it.cluster.primary() else { return Ok(None) };
        check_system(it, system)?;
        if own.timeline > record.timeline {
            return Err(with_remedy(it, Error::PromotedByHand));
        }
        let log = read_primary(it)?;
        let control = directory::read_control(&it.settings)?;
        // The control file lags behind the log, or has a position that a rewind has only noted.
        if self.state.is_none() && record.closed.contains(&own.timeline) {
            self.scanned = wal::read_end(&it.settings, &control, self.scanned);
        }
        let end = if self.state.is_some() { Some(own) } else { self.scanned };
        if end.is_some_and(|end| record.is_refuted_by(end, &log.history)) {
            return Err(with_remedy(it, Error::PrimaryLostWrites));
        }
        let history = History::parse(&directory::history_file(&it.settings, own.timeline), own);
        let gap = self.state.is_none().then(|| wal::find_gap(&it.settings, &control, &history)).flatten();
        let since = self.stuck.insert(stuck.unwrap_or((own, Instant::now()))).1;
        let needed = gap.unwrap_or(own.lsn);
        let has_archive = || server::show(&it.settings, "restore_command").is_ok_and(|it| !it.is_empty());
        let standby = StuckStandby {
            history,
            gap,
            duration: since.elapsed(),
            lacks_wal,
            may_fetch: (lacks_wal || gap.is_some()) && self.fetched != Some(needed) && has_archive(),
            size: directory::measure(&it.settings),
        };
        Ok(standby.choose_remedy(&log).map(|remedy| match remedy {
            Remedy::Fetch => Repair::Fetch(log.history, (*self.fetched.insert(needed), log.oldest)),
            Remedy::Rewind(fork) => Repair::Rewind(primary.clone(), fork),
            Remedy::Copy(fork) => Repair::Copy(primary.clone(), fork),
        }))
    }

    /// Returns `true` if this instance has every acknowledged write. Otherwise it fetches them, if another one has.
    fn compare(&mut self, it: &mut Instance) -> Result<bool> {
        let Ok(comparison) = compare_reports(it) else { return Ok(false) };
        match (&comparison, it.report.data) {
            (Comparison::Complete(_, needed), Some(Data::Log { end, .. })) if end.contains(*needed) => return Ok(true),
            (Comparison::Complete(source, _), _) => {
                self.follow(it, it.cluster.reports.get(source).map(|other| other.endpoint.clone()))?
            }
            (Comparison::Create(node), _) if *node == it.settings.node => self.begin(it, Repair::Create)?,
            _ if let Some((obstacle, loss)) = describe_obstacle(it, &comparison, self.state.as_ref()) => {
                self.forcing_loses = Some(loss);
                return Err(obstacle);
            }
            _ => {}
        }
        Ok(false)
    }
}

/// Returns `true` if the other recorded standbys can report their positions at once.
fn are_standbys_ready(it: &Instance) -> bool {
    let is_ready = |other: &Report| {
        matches!(other.replication.state, ReplicationState::Standby | ReplicationState::Waiting)
            && other.data != Some(Data::Empty)
    };
    let mut others =
        it.cluster.record.iter().flat_map(|record| &record.standbys).filter(|node| **node != it.settings.node);
    others.all(|node| it.cluster.reports.get(node).is_some_and(is_ready))
}

/// Reads the log of the primary, and checks that it is the recorded one.
fn read_primary(it: &Instance) -> Result<PrimaryLog> {
    let (record, primary) = it.cluster.primary().ok_or(Error::NoPrimary)?;
    let found = query::read_primary_log(&it.settings, primary)
        .map_err(|why| Error::UnusablePrimary(record.primary.clone(), access::explain(why).into()))?;
    let recorded =
        found.filter(|(system, log)| (*system, log.history.end().timeline) == (record.system, record.timeline));
    recorded.map(|it| it.1).ok_or_else(|| Error::WrongPrimary(record.primary.clone()))
}

/// Checks that the data directory has the database of the cluster.
fn check_system(it: &Instance, system: u64) -> Result {
    match it.cluster.record.as_ref().filter(|record| record.system != system) {
        Some(_) if it.cluster.primary().is_some() => Err(with_remedy(it, Error::OtherDatabase)),
        Some(_) if !it.cluster.is_forced => Err(Error::OtherDatabase),
        _ => Ok(()),
    }
}

fn with_remedy(it: &Instance, why: Error) -> Error {
    Error::NeedsCopy(why.into(), it.settings.data.clone())
}
