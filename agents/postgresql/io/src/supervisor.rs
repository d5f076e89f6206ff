//! Process that runs next to the server from its start to its stop. In each step it reads the attributes of the
//! cluster, then the state of the server, acts as its role requires, and reports the result.

use super::error::cannot;
use super::files::Files;
use super::handover::{Handover, change_slots};
use super::peers::{Endpoint, OfPrimary, Peers, Report, Snapshot};
use super::primary::Primary;
use super::promotion::Promotion;
use super::query::{self, Sessions, State};
use super::relay::{Call, Relay};
use super::requests::{self, Caller, Reply, Request};
use super::server::Replicating;
use super::settings::Settings;
use super::standby::Standby;
use super::{Error, Result, access, directory, processes, server};
use crate::risk::DatabaseRisk;
use api::replication::{Replication, ReplicationState};
use postgresql::SlotChange;
use resource_agents::Outcome;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::os::unix::fs::DirBuilderExt;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

/// Times between two steps: just after a change, and at rest. PostgreSQL has no events for its state.
const INTERVALS: [Duration; 2] = [Duration::from_millis(10), Duration::from_secs(1)];

/// Time for which a passing condition is no problem.
pub(super) const GRACE: Duration = Duration::from_secs(3);

/// Time without a reply after which the server has failed.
const SERVER_TIMEOUT: Duration = Duration::from_secs(10);

/// Time without a step after which the instance has failed, for example because its disk hangs.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);

/// Time after which a change of slots is repeated that has failed. The server logs each failure.
const SLOT_PAUSE: Duration = Duration::from_secs(10);

/// Maximum length of a problem in a report, in bytes.
const MAX_PROBLEM: usize = 1000;

/// Request, or `None` for any other reason to look at the cluster and the server.
type Input = Option<(Request, Caller)>;

type Addresses = BTreeSet<IpAddr>;

/// State of an instance in every role.
pub(super) struct Instance {
    pub(super) settings: Settings,
    pub(super) sessions: Sessions,
    pub(super) relay: Relay,
    pub(super) cluster: Snapshot,
    pub(super) report: Report,
    /// Promotion score, if the instance may be promoted.
    pub(super) score: Option<u32>,
    /// Reason for which the cluster must restart the instance.
    pub(super) failure: Option<Error>,
    pub(super) files: Files,
    pub(super) handover: Handover,
    /// Disk that was almost full at the last inspection.
    pub(super) low_space: Option<directory::LowSpace>,
    /// Last failure to change or share the slots, and its time.
    slot_failure: Option<(Error, Instant)>,
    /// Reason why the agent could not write its rules at the last attempt.
    rules_failure: Option<Error>,
    /// Last time at which the server replied to a new client.
    replied: Instant,
    inputs: SyncSender<Input>,
    /// Queue for [`access::resolve`], which can wait for a name server, and its last result.
    lookups: (SyncSender<Vec<String>>, Arc<Mutex<Option<Addresses>>>),
}

impl Instance {
    /// Returns a function that causes a step if the server or a repair has ended.
    pub(super) fn waker(&self) -> impl Fn() + Send + use<> {
        let inputs = self.inputs.clone();
        move || drop(inputs.try_send(None))
    }

    /// Forgets the previous server.
    pub(super) fn on_started(&mut self) {
        self.settings.detect_authentication();
        (self.sessions, self.replied) = (Sessions::new(self.settings.clone()), Instant::now());
    }

    pub(super) fn configure(&self, role: &Replicating<'_>) -> Result {
        server::configure(&self.settings, &self.files.included(&self.settings), role)
    }

    /// Updates the agent's rules in `pg_hba.conf`.
    pub(super) fn admit(&mut self) {
        let addresses = self.lookups.1.lock().expect("a panic ends the process").clone();
        self.rules_failure =
            addresses.and_then(|it| access::admit(&self.settings, &self.files.rules_file(&self.settings), &it).err());
    }

    /// Changes slots, unless that has just failed. Returns `true` if all changes were made.
    pub(super) fn change_slots(&mut self, changes: Vec<(String, SlotChange)>) -> bool {
        if changes.is_empty() || self.slot_failure.as_ref().is_some_and(|(_, at)| at.elapsed() < SLOT_PAUSE) {
            return changes.is_empty();
        }
        self.slot_failure = change_slots(&mut self.sessions, changes).err().map(|why| (why, Instant::now()));
        self.slot_failure.is_none()
    }

    /// Finds the risks of the disk and of the configuration. It takes too long for each step.
    fn inspect(&mut self, is_running: bool) -> Vec<DatabaseRisk> {
        let is_known = is_running && self.files.inspect(&self.settings, &mut self.sessions).is_ok();
        self.low_space = directory::find_low_space(&self.settings);
        let primary = self.cluster.of_primary.settings.as_ref();
        let mut risks = if is_known { self.files.risks(&self.settings, primary) } else { Vec::new() };
        let low = self.low_space.as_ref().map(|it| it.directory.display().to_string());
        risks.extend(low.map(|directory| DatabaseRisk::LowSpace { directory }));
        let rules = self.rules_failure.as_ref().filter(|_| is_known);
        risks.extend(rules.map(|why| DatabaseRisk::InvalidFile { error: why.to_string() }));
        let slots = self.slot_failure.as_ref().filter(|(_, at)| is_known && at.elapsed() < SLOT_PAUSE + GRACE);
        risks.extend(slots.map(|(why, _)| DatabaseRisk::SlotsFail { error: why.to_string() }));
        risks
    }

    /// Returns the state of a server that should run. Records a failure if it does not, or has the other role.
    pub(super) fn read_state(&mut self, is_standby: bool) -> Result<State> {
        self.admit();
        let (settings, is_due) = (&self.settings, self.replied.elapsed() > SERVER_TIMEOUT / 4);
        let is_silent = is_due && !query::replies(settings);
        if is_due && !is_silent {
            self.replied = Instant::now();
        }
        let state = if is_silent { Err(Error::Silent) } else { self.sessions.read_state() };
        self.failure = match &state {
            Ok(state) if state.is_standby != is_standby => Some(Error::ChangedRole),
            _ if server::postmaster(settings).is_none() || server::is_stopping(settings) => Some(Error::Ended),
            Err(why) if is_silent && self.replied.elapsed() > SERVER_TIMEOUT => Some(why.clone()),
            _ => None,
        };
        self.failure.clone().map_or(state, Err)
    }

    /// Removes values from `postgresql.auto.conf` that replace those of the agent.
    pub(super) fn reset_overridden(&mut self, state: &State) -> Result {
        state.overridden.iter().try_for_each(|name| {
            server::log(&self.settings, &format!("resetting {name}, which only the cluster may set"));
            self.sessions.run(&format!("ALTER SYSTEM RESET {name}; SELECT pg_reload_conf();")).map(drop)
        })
    }

    pub(super) fn set_state(&mut self, state: ReplicationState, mut problem: Option<String>) {
        if let Some(text) = &mut problem {
            *text = text[..text.floor_char_boundary(MAX_PROBLEM)].replace(char::is_control, " ");
        }
        self.report.replication = Replication { state, problem, ..Replication::default() };
    }
}

enum Role {
    Standby(Standby, Option<Promotion>),
    Primary(Primary),
}

struct Supervisor {
    instance: Instance,
    role: Role,
    /// Start or promotion that gets its reply when the instance replicates, or at this time.
    waiting: Option<(Caller, Instant)>,
    /// Risks at the last inspection, and its time.
    inspection: (Vec<DatabaseRisk>, Instant),
    /// State that a demoted primary shares until it has a successor.
    last_shared: OfPrimary,
    /// Result for monitors, and its time.
    health: Arc<Mutex<(Reply, Instant)>>,
}

/// Runs until a stop kills the process.
pub(super) fn run(settings: Settings) -> Result {
    Peers::new(&settings).check_member()?;
    // An operator may have started the server since the probe.
    processes::shut_down(&settings, settings.timeout / 2)?;
    let (listener, (inputs, queue)) = (requests::listen(&settings)?, sync_channel(1));
    access::write_password(&settings)?;
    let events = inputs.clone();
    let relay = Relay::start(move || drop(events.try_send(None))).map_err(Error::of_cluster)?;
    let mut settings = settings.become_owner()?;
    settings.check().map(|()| settings.detect_authentication())?;
    let work = &settings.work;
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(work).map_err(cannot("create", work))?;
    // The start waits until this pipe is closed.
    nix::unistd::dup2_stderr(std::io::stdout()).map_err(Error::of_cluster)?;
    let ((lookups, hosts), addresses) = (sync_channel::<Vec<String>>(0), Arc::new(Mutex::new(None)));
    let found = Arc::clone(&addresses);
    thread::spawn(move || {
        for it in hosts.iter().map(|it| access::resolve(&it)) {
            *found.lock().expect("a panic ends the process") = Some(it);
            thread::sleep(GRACE);
        }
    });
    let report = Report { endpoint: Endpoint { host: String::new(), port: settings.port }, ..Report::default() };
    let health = Arc::new(Mutex::new(((Outcome::Ok, None), Instant::now())));
    let instance = Instance {
        sessions: Sessions::new(settings.clone()),
        handover: Handover::read(&settings),
        settings,
        relay,
        cluster: Snapshot::default(),
        report,
        score: None,
        failure: None,
        files: Files::default(),
        low_space: None,
        slot_failure: None,
        rules_failure: None,
        replied: Instant::now(),
        inputs: inputs.clone(),
        lookups: (lookups, addresses),
    };
    let mut supervisor = Supervisor {
        instance,
        role: Role::Standby(Standby::new(), None),
        waiting: None,
        last_shared: OfPrimary::default(),
        inspection: (Vec::new(), Instant::now()),
        health: Arc::clone(&health),
    };
    thread::spawn(move || {
        for (request, caller) in std::iter::repeat_with(|| Caller::accept(&listener)).flatten() {
            let (reply, time) = health.lock().expect("a panic ends the process").clone();
            match request {
                Request::Monitor if time.elapsed() > STEP_TIMEOUT => drop(caller),
                Request::Monitor => caller.reply(&reply),
                _ => drop(inputs.send(Some((request, caller)))),
            }
        }
    });
    let (mut changed, mut due, mut last) = (Instant::now(), Instant::now(), None);
    loop {
        if let Ok(Some((request, caller))) = queue.recv_timeout(due.saturating_duration_since(Instant::now())) {
            supervisor.handle(request, caller);
            last = None;
        }
        let instance = &mut supervisor.instance;
        let is_current = instance.relay.call(&Call::Read).map(|cluster| instance.cluster = cluster).is_ok();
        let is_repaired = matches!(&supervisor.role, Role::Standby(it, _) if it.is_repaired());
        if is_current {
            let _ = instance.lookups.0.try_send(instance.cluster.hosts.clone());
        }
        // A busy primary shares a new state in each of its steps.
        let cluster = Snapshot { of_primary: OfPrimary::default(), ..instance.cluster.clone() };
        let now = Some((cluster, server::postmaster(&instance.settings), is_repaired));
        if now != last {
            (changed, last) = (Instant::now(), now);
        } else if Instant::now() < due {
            continue;
        }
        supervisor.step(is_current);
        due = Instant::now() + (changed.elapsed() / 2).clamp(INTERVALS[0], INTERVALS[1]);
    }
}

impl Supervisor {
    fn handle(&mut self, request: Request, caller: Caller) {
        let instance = &mut self.instance;
        match (request, &mut self.role) {
            (Request::Promote, Role::Standby(_, promotion)) => *promotion = Some(Promotion::begin(instance, caller)),
            (Request::Reload(reloadable), _) => {
                instance.settings.reloadable = reloadable;
                self.waiting = Some((caller, Instant::now()));
            }
            (Request::Start | Request::Promote | Request::Monitor, _) => {
                self.waiting = Some((caller, Instant::now() + GRACE))
            }
            (Request::Demote(timeout), role) => {
                if matches!(role, Role::Primary(it) if it.has_replied)
                    && let Ok(state) = instance.sessions.read_state()
                {
                    instance.handover.slots = postgresql::shared_slots(&state.slots);
                }
                let result = processes::shut_down(&instance.settings, timeout);
                match std::mem::replace(role, Role::Standby(Standby::new(), None)) {
                    Role::Standby(standby, _) => *role = Role::Standby(standby.after_shutdown(), None),
                    Role::Primary(primary) => self.last_shared = primary.hand_over(instance),
                }
                self.inspection.0.clear();
                (instance.score, instance.failure, instance.report.promotion) = (None, None, None);
                instance.set_state(ReplicationState::Starting, None);
                self.publish();
                caller.finish(result);
            }
            (Request::Stop(timeout), _) => {
                caller.finish(processes::shut_down(&instance.settings, timeout));
                // This also ends a repair.
                let _ = nix::sys::signal::killpg(nix::unistd::getpid(), nix::sys::signal::Signal::SIGKILL);
            }
        }
    }

    /// Takes a step. `is_current` is `false` if the daemon did not reply.
    fn step(&mut self, is_current: bool) {
        let instance = &mut self.instance;
        // The permission must not apply to a later failure.
        if instance.cluster.is_forced && (instance.cluster.primary().is_some() || matches!(self.role, Role::Primary(_)))
        {
            let _ = instance.relay.call::<()>(&Call::EndForce);
        }
        match &mut self.role {
            Role::Primary(primary) => primary.step(instance),
            Role::Standby(..) if !is_current => return self.publish(),
            Role::Standby(standby, promotion) => {
                standby.step(instance);
                if let Some(result) = promotion.as_mut().and_then(|it| it.step(instance, standby).transpose()) {
                    let caller = promotion.take().expect("it has a result").end(instance);
                    match result {
                        Ok(primary) => {
                            self.waiting = Some((caller, Instant::now() + primary.time_for_standbys(instance)));
                            self.role = Role::Primary(primary);
                        }
                        Err(why) => caller.finish(Err(why)),
                    }
                }
            }
        }
        if self.inspection.1.elapsed() >= INTERVALS[1] {
            let is_running = match &self.role {
                Role::Primary(it) => it.has_replied,
                Role::Standby(it, _) => it.state.is_some(),
            };
            self.inspection = (instance.inspect(is_running), Instant::now());
        }
        instance.report.replication.risks.extend(self.inspection.0.iter().cloned().map(Into::into));
        self.publish();
        self.instance.handover.store(&self.instance.settings);
    }

    fn publish(&mut self) {
        let Instance { relay, report, score, failure, settings, .. } = &self.instance;
        let (shared, outcomes, is_settled) = match &self.role {
            Role::Primary(it) => {
                (it.share(&self.instance), [Outcome::Promoted, Outcome::FailedPromoted], it.has_standby())
            }
            Role::Standby(..) => {
                let is_known = score.is_some() || report.data.is_some() || report.is_restore;
                if self.instance.cluster.record.as_ref().is_none_or(|it| it.primary != settings.node) {
                    self.last_shared = OfPrimary::default();
                }
                (self.last_shared.clone(), [Outcome::Ok, Outcome::Error], is_known)
            }
        };
        let reason = failure.as_ref().map(|why| why.describe(&settings.name));
        *self.health.lock().expect("a panic ends the process") =
            ((outcomes[usize::from(reason.is_some())], reason), Instant::now());
        // The next step tries again.
        let is_published = relay.call::<()>(&Call::Publish(report.clone(), *score)).is_ok();
        if is_published && let Err(why) = relay.call::<()>(&Call::Share(shared)) {
            self.instance.slot_failure = Some((why, Instant::now()));
        }
        if let Some((caller, _)) = self.waiting.take_if(|(_, end)| is_published && is_settled || *end <= Instant::now())
        {
            caller.finish(Ok(()));
        }
    }
}
