//! Steps of an instance that is no primary: it follows one, repairs its data, or compares it with that of the others.

use super::directory::{self, Content};
use super::offer::Offer;
use super::peers::{Endpoint, Report};
use super::promotion::{compare_reports, describe_obstacle};
use super::query::{self, State};
use super::relay::Call;
use super::repair::Repair;
use super::supervisor::{GRACE, Instance};
use super::{Result, access, limits, server, wal};
use api::replication::ReplicationState;
use postgresql::{Comparison, Data, History, Lsn, Position};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// Time in which a standby usually connects. Until then it retries without a pause, and later the cause is examined.
const CONNECT_TIME: Duration = Duration::from_millis(500);

/// Time without a primary after which the operator learns how to force a promotion. Normal ones take seconds.
const FORCE_DELAY: Duration = Duration::from_secs(30);

/// Reason why an instance does not start unless its promotion is forced.
const OTHER_DATABASE: &str = "it has another database than the last primary";

/// Time after which a standby is copied again if it gets no WAL, although the primary accepts its connections.
const STUCK_TIMEOUT: Duration = Duration::from_secs(60);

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
    /// Upstream and timeline of the running primary at the last step, and the time since which the server can use them.
    following: ((Option<Endpoint>, Option<u32>), Instant),
    /// Error of the last start or repair, its time, and the pause after it.
    setback: Option<(String, Instant, Duration)>,
    /// Last time at which the instance replicated.
    replicated: Instant,
    /// Data that a forced promotion would lose, as the present step has found it.
    forcing_loses: Option<String>,
    /// Position at which the server has waited for a primary that it can reach, and since when.
    stuck: Option<(Position, Instant)>,
    offer: Offer,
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
            following: ((None, None), now),
            setback: None,
            replicated: now,
            forcing_loses: None,
            stuck: None,
            offer: Offer::default(),
            scanned: None,
            raised: Vec::new(),
            state: None,
        }
    }

    pub(super) fn is_repaired(&self) -> bool {
        matches!(&self.phase, Phase::Repairing(_, result) if result.get().is_some())
    }

    pub(super) fn on_shutdown(&mut self) {
        if !matches!(self.phase, Phase::Repairing(..)) {
            *self = Standby::new();
        }
    }

    pub(super) fn step(&mut self, it: &mut Instance) {
        let candidates = Vec::from_iter(it.cluster.reports.values().filter(|other| other.promotion.is_some()));
        it.report.seen = candidates.iter().filter_map(|other| other.promotion).collect();
        (it.report.data, self.state) = (None, None);
        // A standby that already follows the candidate can confirm its first write.
        let leader = candidates.first().map(|other| &other.endpoint).or(it.cluster.primary().map(|it| it.1)).cloned();
        let has_leader = leader.is_some() && it.report.promotion.is_none();
        let result = self.follow(it, leader.filter(|_| has_leader)).and_then(|()| self.advance(it));
        let is_streaming = self.is_streaming(it);
        let is_starting = matches!(self.phase, Phase::Starting(_)) && self.setback.is_none();
        let mut problem = result
            .err()
            .map(|why| format!("{}: {why}", if is_starting { "is not ready" } else { "does not replicate" }));
        let mut is_eligible =
            Some(it.cluster.record.as_ref().is_some_and(|record| record.standbys.contains(&it.settings.node)));
        if !has_leader && self.must_report(it) {
            let is_complete =
                self.compare(it).map_err(|why| problem = problem.take().filter(|_| !is_starting).or(Some(why)))
                    == Ok(true);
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
        if it.report.promotion.is_none() {
            it.score = self.offer.update(is_eligible, self.state.as_ref());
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
        let other = problem.as_ref().filter(|it| it.contains(OTHER_DATABASE)).map(|_| "that database".to_owned());
        it.set_state(state, problem.filter(|_| self.replicated.elapsed() > GRACE));
        it.report.replication.forcing_loses =
            self.forcing_loses.take().or(other).filter(|_| self.replicated.elapsed() > FORCE_DELAY);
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
        self.upstream = upstream.or(self.upstream.take());
        let now = (self.upstream.clone(), it.cluster.primary().map(|(record, _)| record.timeline));
        if now != self.following.0 {
            (self.following, self.setback, self.stuck) = ((now, Instant::now()), None, None);
        }
        // No standby has this name, so nothing is acknowledged after a promotion by hand.
        server::configure(&it.settings, self.upstream.as_ref(), &[it.settings.node.clone()].into())
    }

    /// Takes the server a step towards replication. The error says why it does not replicate.
    fn advance(&mut self, it: &mut Instance) -> Result {
        let log = format!("See: paceline logs {}", it.settings.name);
        self.phase = match std::mem::replace(&mut self.phase, Phase::Stopped) {
            Phase::Repairing(repair, result) if result.get().is_some() => {
                match result.wait() {
                    Ok(()) => server::log(&it.settings, &format!("{} has finished", repair.name())),
                    Err(why) => self.pause(it, format!("{} failed: {why}", repair.name())),
                }
                Phase::Stopped
            }
            Phase::Starting(server) if server.is_finished() => {
                self.pause(it, format!("the server does not start: {}. {log}", server.join().unwrap_or_default()));
                Phase::Stopped
            }
            Phase::Starting(_)
                if server::postmaster(&it.settings).and(server::socket_directory(&it.settings)).is_some() =>
            {
                self.following.1 = Instant::now();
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
            (Phase::Repairing(repair, _), None) => Err(format!("{} is running", repair.name())),
            (Phase::Repairing(repair, _), Some((why, ..))) => Err(format!("{} is running, after {why}", repair.name())),
            (_, Some((why, ..))) => Err(why.clone()),
            (Phase::Starting(_), None) => {
                Err(format!("the server recovers, or waits for the end of a large transaction on the primary. {log}"))
            }
            _ => Ok(()),
        }
    }

    fn pause(&mut self, it: &Instance, why: String) {
        server::log(&it.settings, &why);
        let pause = self.setback.as_ref().map_or(CONNECT_TIME, |(.., last)| MAX_PAUSE.min(*last * 2));
        self.setback = Some((why, Instant::now(), pause));
    }

    fn begin(&mut self, it: &mut Instance, repair: Repair) -> Result {
        if it.relay.call(&Call::IsManaged) != Ok(true) {
            return Err(format!("it needs {}, but is unmanaged", repair.name()));
        }
        server::log(&it.settings, &format!("running {}", repair.name()));
        let (settings, wake, result) = (it.settings.clone(), it.waker(), Arc::new(OnceLock::new()));
        (self.phase, self.state, it.report.data) = (Phase::Repairing(repair.clone(), Arc::clone(&result)), None, None);
        thread::spawn(move || {
            result.get_or_init(|| repair.run(&settings));
            wake();
        });
        Ok(())
    }

    /// Starts the server, or the repair that it needs first.
    fn start(&mut self, it: &mut Instance) -> Result {
        let content = directory::inspect(&it.settings).map_err(|why| with_remedy(it, &why))?;
        let repair = match (content, it.cluster.primary()) {
            (Content::Empty | Content::Damaged, Some((_, primary))) => {
                read_primary(it)?;
                Some(Repair::Copy(primary.clone(), None))
            }
            (Content::Other, _) => {
                return Err(format!(
                    "{} is neither empty nor a data directory; check `datadir`",
                    it.settings.data.display()
                ));
            }
            (Content::Damaged, None) => {
                return Err("pg_rewind was interrupted, and there is no primary to copy".to_owned());
            }
            (Content::Empty, None) => {
                it.report.data = Some(Data::Empty);
                return Ok(());
            }
            (Content::Database(control), _) => {
                check_system(it, control.system)?;
                match control.is_crashed_primary {
                    true => Some(Repair::Recover),
                    // The running server reports the error.
                    false => self.find_repair(it, control.system, control.applied, false).unwrap_or_default(),
                }
            }
        };
        if let Some(repair) = repair {
            return self.begin(it, repair);
        }
        directory::prepare_standby(&it.settings)?;
        self.raised = if self.setback.is_some() { limits::raised_options(&it.settings) } else { Vec::new() };
        self.phase = Phase::Starting(server::start(&it.settings, &self.raised, it.waker())?);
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
            self.pause(
                it,
                "it must restart, because the primary has higher limits, such as `max_connections`".to_owned(),
            );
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
            return Err(format!(
                "the server does not accept its configuration files. See: paceline logs {}",
                it.settings.name
            ));
        } else if !is_streaming && !is_new {
            let (system, end) = it.sessions.read_end()?;
            // A record that was received in part needs no rewind.
            let repair = self.find_repair(it, system, Position { lsn: replayed, ..end }, lacks_wal)?;
            repair.map_or(Ok(()), |repair| self.begin(it, repair))?;
        } else if !is_new {
            it.sessions.close_replication();
        }
        match (is_paused, !is_streaming && it.cluster.primary().is_some()) {
            (true, _) => {
                Err("the replay is paused. To continue it, run there: SELECT pg_wal_replay_resume()".to_owned())
            }
            _ if self.offer.stalled_for() > STUCK_TIMEOUT => {
                Err(format!("the replay stands still. See: paceline logs {}", it.settings.name))
            }
            (_, true) => Err(format!("the server receives no WAL. See: paceline logs {}", it.settings.name)),
            _ => Ok(()),
        }
    }

    /// Returns the repair without which data at this position cannot follow the primary.
    fn find_repair(&mut self, it: &Instance, system: u64, own: Position, lacks_wal: bool) -> Result<Option<Repair>> {
        let stuck = self.stuck.take().filter(|it| it.0 == own);
        let Some((record, primary)) = it.cluster.primary() else { return Ok(None) };
        check_system(it, system)?;
        if own.timeline > record.timeline {
            return Err(with_remedy(it, "it was promoted outside of the cluster, which also prevents a failover"));
        }
        let log = read_primary(it)?;
        let since = self.stuck.insert(stuck.unwrap_or((own, Instant::now()))).1;
        let fork: Option<Lsn> =
            History::parse(&directory::history_file(&it.settings, own.timeline), own).fork_from(&log.history);
        Ok(match fork {
            Some(fork) if fork >= log.oldest && stuck.is_none_or(|_| since.elapsed() < STUCK_TIMEOUT) => {
                Some(Repair::Rewind(primary.clone(), fork))
            }
            Some(_) => Some(Repair::Copy(primary.clone(), fork)),
            None => (lacks_wal && (own.lsn < log.oldest || since.elapsed() > STUCK_TIMEOUT))
                .then(|| Repair::Copy(primary.clone(), None)),
        })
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
fn read_primary(it: &Instance) -> Result<query::PrimaryLog> {
    let (record, primary) = it.cluster.primary().ok_or("there is no primary")?;
    let log = query::read_primary_log(&it.settings, primary)
        .map_err(|why| format!("cannot use the primary on {}: {}", record.primary, access::explain(why)))?;
    let is_recorded = (log.system, log.timeline) == (record.system, record.timeline);
    is_recorded.then_some(log).ok_or_else(|| format!("the server on {} is not the recorded primary", record.primary))
}

/// Checks that the data directory has the database of the cluster.
fn check_system(it: &Instance, system: u64) -> Result {
    match it.cluster.record.as_ref().filter(|record| record.system != system) {
        Some(_) if it.cluster.primary().is_some() => Err(with_remedy(it, "it has another database than the primary")),
        Some(_) if !it.cluster.is_forced => Err(OTHER_DATABASE.to_owned()),
        _ => Ok(()),
    }
}

fn with_remedy(it: &Instance, why: &str) -> String {
    format!("{why}. To get a copy of the primary, rename {} there", it.settings.data.display())
}
