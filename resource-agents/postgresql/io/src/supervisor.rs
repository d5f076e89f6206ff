//! Process that runs next to the server from its start to its stop. In each step it reads the attributes of the
//! cluster, then the state of the server, acts as its role requires, and reports the result.

use super::peers::{Endpoint, Peers, Report, Snapshot};
use super::primary::Primary;
use super::promotion::Promotion;
use super::query::{self, Sessions, State};
use super::relay::{Call, Relay};
use super::requests::{self, Caller, Reply, Request};
use super::settings::{Settings, cannot};
use super::standby::Standby;
use super::{Result, access, processes, server};
use api::replication::{Replication, ReplicationState};
use resource_agents::Outcome;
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

/// Maximum length of a problem in a report, in bytes.
const MAX_PROBLEM: usize = 1000;

/// Request, or `None` for any other reason to look at the cluster and the server.
type Input = Option<(Request, Caller)>;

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
    pub(super) failure: Option<String>,
    /// Last time at which the server replied to a new client.
    replied: Instant,
    inputs: SyncSender<Input>,
    /// Queue for [`access::admit`], which can wait for a name server.
    admissions: SyncSender<Vec<String>>,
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

    /// Returns the state of a server that should run. Records a failure if it does not, or has the other role.
    pub(super) fn read_state(&mut self, is_standby: bool) -> Result<State> {
        let _ = self.admissions.try_send(self.cluster.hosts.clone());
        let (settings, is_due) = (&self.settings, self.replied.elapsed() > SERVER_TIMEOUT / 4);
        let is_silent = is_due && !query::replies(settings);
        if is_due && !is_silent {
            self.replied = Instant::now();
        }
        let state = if is_silent { Err("the server does not reply".to_owned()) } else { self.sessions.read_state() };
        self.failure = match &state {
            Ok(state) if state.is_standby != is_standby => {
                Some("the role of the server was changed outside of the cluster".to_owned())
            }
            _ if server::postmaster(settings).is_none() => {
                Some(format!("the server has ended, or lost its data directory; see: paceline logs {}", settings.name))
            }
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
        self.report.replication = Replication { state, lag_bytes: None, problem, forcing_loses: None };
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
    let relay = Relay::start(move || drop(events.try_send(None))).map_err(|error| format!("cannot start: {error}"))?;
    let mut settings = settings.become_owner()?;
    settings.check().map(|()| settings.detect_authentication())?;
    let work = &settings.work;
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(work).map_err(cannot("create", work))?;
    // The start waits until this pipe is closed.
    nix::unistd::dup2_stderr(std::io::stdout()).map_err(|error| error.to_string())?;
    let (copy, (admissions, hosts)) = (settings.clone(), sync_channel::<Vec<String>>(0));
    thread::spawn(move || hosts.iter().map(|it| access::admit(&copy, &it)).for_each(|_| thread::sleep(GRACE)));
    let report = Report { endpoint: Endpoint { host: String::new(), port: settings.port }, ..Report::default() };
    let health = Arc::new(Mutex::new(((Outcome::Ok, None), Instant::now())));
    let instance = Instance {
        sessions: Sessions::new(settings.clone()),
        settings,
        relay,
        cluster: Snapshot::default(),
        report,
        score: None,
        failure: None,
        replied: Instant::now(),
        inputs: inputs.clone(),
        admissions,
    };
    let mut supervisor =
        Supervisor { instance, role: Role::Standby(Standby::new(), None), waiting: None, health: Arc::clone(&health) };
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
        let now = Some((instance.cluster.clone(), server::postmaster(&instance.settings), is_repaired));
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
            (Request::Start | Request::Promote | Request::Monitor, _) => {
                self.waiting = Some((caller, Instant::now() + GRACE))
            }
            (Request::Demote(timeout), role) => {
                let result = processes::shut_down(&instance.settings, timeout);
                match role {
                    Role::Standby(standby, promotion) => {
                        standby.on_shutdown();
                        *promotion = None;
                    }
                    Role::Primary(_) => *role = Role::Standby(Standby::new(), None),
                }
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
            Role::Standby(..) if !is_current => {}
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
        self.publish();
    }

    fn publish(&mut self) {
        let Instance { relay, report, score, failure, .. } = &mut self.instance;
        let (lags, outcomes, is_settled) = match &self.role {
            Role::Primary(it) => (Some(&it.lags), [Outcome::Promoted, Outcome::FailedPromoted], it.has_standby()),
            Role::Standby(..) => (None, [Outcome::Ok, Outcome::Error], score.is_some() || report.data.is_some()),
        };
        *self.health.lock().expect("a panic ends the process") =
            ((outcomes[usize::from(failure.is_some())], failure.clone()), Instant::now());
        // The next step tries again.
        let is_published = relay.call::<()>(&Call::Publish(report.clone(), *score, lags.cloned())).is_ok();
        if let Some((caller, _)) = self.waiting.take_if(|(_, end)| is_published && is_settled || *end <= Instant::now())
        {
            caller.finish(Ok(()));
        }
    }
}
