//! Units of systemd, controlled over D-Bus. [`UnitState`] interprets their states.
//!
//! systemd does not reply for half a second while it reloads its files, the bus may be restarted, and a call may get no
//! reply although it was executed. Such errors say nothing about a unit: the daemon connects again and repeats the
//! action until the task times out.

use super::container::scope::{find_containers, order_scopes, release_scopes, stop_containers};
use super::process_identity::ProcessIdentity;
use super::unit_name::{real_unit_name, stored_aliases};
use super::unit_release::hold_path;
use super::unit_settings::{SettingsChange, settings_path, write_settings};
use super::{Verdict, guard, lock, ok, package_manager, systemctl};
use config::ResourceId;
use futures_util::StreamExt;
use futures_util::future::OptionFuture;
use nix::sys::signal::Signal;
use resource_agents::{Outcome, ServiceAction, UnitGuards, UnitState};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};
use zbus::zvariant::{DynamicDeserialize, DynamicType, OwnedObjectPath, OwnedValue};
use zbus::{Connection, MatchRule, MessageStream, connection, message};

const SYSTEMD: &str = "org.freedesktop.systemd1";
const MANAGER_PATH: &str = "/org/freedesktop/systemd1";
const MANAGER_INTERFACE: &str = "org.freedesktop.systemd1.Manager";
const UNIT_INTERFACE: &str = "org.freedesktop.systemd1.Unit";
const SERVICE_INTERFACE: &str = "org.freedesktop.systemd1.Service";
const PROPERTIES: &str = "org.freedesktop.DBus.Properties";

/// Unit of this daemon (`packaging/pacelined.service`).
pub(super) const OWN_UNIT: &str = "pacelined.service";

/// Directory for settings of units that last until the next boot.
pub(super) const RUNTIME_UNITS: &str = "/run/systemd/system";

/// Time after which an active unit counts as started. If its program is missing, the unit fails within milliseconds.
const SETTLE_TIME: Duration = Duration::from_millis(50);

/// Interval at which the state is read again, in case a notification was lost.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Pause between attempts to reach systemd.
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Timeout for a reply. systemd may take seconds to reload the files of many units.
const REPLY_TIMEOUT: Duration = Duration::from_secs(15);

/// Timeout for connections to the message bus. A start waits as long for a bus that is restarting.
const BUS_TIMEOUT: Duration = Duration::from_secs(5);

/// Timeout for killed processes of a unit to exit.
const KILL_WAIT: Duration = Duration::from_secs(3);

/// Maximum time for which a unit may stay stopped while packages are updated. After it, the unit has failed.
const MAX_UPDATE_TIME: Duration = Duration::from_secs(300);

/// Time for which a start waits until the cluster starts a managed unit that it requires.
const REQUIREMENT_WAIT: Duration = Duration::from_secs(10);

/// Maximum number of unread signals from the bus.
const SIGNAL_BACKLOG: usize = 4096;

/// Units of systemd that resources use.
pub(super) struct Units {
    link: tokio::sync::Mutex<Option<SystemdConnection>>,
    watched: Arc<Mutex<WatchedUnits>>,
    changed: mpsc::UnboundedSender<ResourceId>,
    reloads: Reloads,
    leaving: AtomicBool,
    /// Guards of this node, once they are known.
    pub(super) guards: Mutex<Option<UnitGuards>>,
}

/// Watched units by object path, which is the same for all names of a unit.
type WatchedUnits = BTreeMap<String, WatchedUnit>;

/// A unit that a resource uses.
struct WatchedUnit {
    resource: ResourceId,
    /// Notifies tasks that wait for a change of the unit.
    news: watch::Sender<()>,
    /// Time at which a start or check last found the unit active.
    active_at: Option<Instant>,
}

/// Reloads of systemd's unit files. Simultaneous requests share one reload.
#[derive(Default)]
struct Reloads {
    wanted: AtomicU64,
    done: tokio::sync::Mutex<u64>,
}

/// A connection to systemd.
#[derive(Clone)]
struct SystemdConnection(Connection);

impl Units {
    pub(super) fn new(changed: mpsc::UnboundedSender<ResourceId>) -> Units {
        Units {
            link: tokio::sync::Mutex::default(),
            watched: Arc::default(),
            changed,
            reloads: Reloads::default(),
            leaving: AtomicBool::new(false),
            guards: Mutex::default(),
        }
    }

    /// Prepares for the end of this daemon. systemd stops managed units after the daemon, so a normal stop would now
    /// wait for the daemon, which in turn waits for the stop.
    pub(super) fn prepare_shutdown(&self) {
        self.leaving.store(true, Ordering::Relaxed);
    }

    /// Returns systemd's mode for stopping a unit.
    fn stop_mode(&self) -> &'static str {
        if self.leaving.load(Ordering::Relaxed) { "ignore-dependencies" } else { "replace" }
    }

    /// Runs an action. A unit has a permit from its start, or since it was found running, until it stops.
    pub(super) async fn run_action(&self, action: ServiceAction, resource: &ResourceId, name: &str) -> Verdict {
        let unit = &real_unit_name(name);
        // A guard that was written before the unit was installed has the name of the cluster file, for up to a minute.
        let permit = || BTreeSet::from([name, unit]).into_iter().for_each(|it| guard::permit(it, unit));
        let revoke = || [name, unit].into_iter().for_each(guard::revoke);
        match action {
            ServiceAction::Start => permit(),
            ServiceAction::Stop => revoke(),
            ServiceAction::Check => {}
        }
        let verdict = self.repeat_action(action, resource, unit).await;
        match (action, verdict.0) {
            (ServiceAction::Check, Outcome::Ok) => permit(),
            (_, Outcome::NotRunning | Outcome::NotInstalled) => revoke(),
            _ => {}
        }
        verdict
    }

    /// Kills the processes of a unit after this time, if it has no stop timeout of its own. Redis has none, and refuses
    /// to end while its disk is full.
    pub(super) async fn limit_stop(&self, unit: &str, limit: Duration) -> Infallible {
        sleep(limit).await;
        if systemctl::lacks_stop_timeout(&real_unit_name(unit)).await {
            self.kill(unit).await;
        }
        std::future::pending().await
    }

    /// Kills all processes of a unit, and those of the service of a socket or timer.
    pub(super) async fn kill(&self, unit: &str) {
        for id in systemctl::with_triggered(&real_unit_name(unit)).await.unwrap_or_default() {
            systemctl::kill(&id).await;
        }
    }

    /// Permits the start of the managed units that `unit` requires, if they are in its group. The cluster may place
    /// others on another node, so it must start them itself. Returns a verdict if it does not.
    async fn permit_requirements(&self, link: &SystemdConnection, unit: &str) -> zbus::Result<Option<Verdict>> {
        let guarded = |name: &str| lock(&self.guards).as_ref()?.units.get(name).cloned();
        let (aliases, began, mut own) = (stored_aliases(), Instant::now(), None);
        let (mut open, mut seen) = (vec![unit.to_owned()], BTreeSet::new());
        while let Some(next) = open.pop() {
            let path: OwnedObjectPath = link.call_manager("LoadUnit", &next).await?;
            let mut names = link.get_list(&path, "Names").await?;
            names.extend(aliases.iter().filter(|(_, real)| *real == next).map(|(alias, _)| alias.clone()));
            if let Some(other) = names.iter().find_map(|it| guarded(it)) {
                if next == unit {
                    own = Some(other.outermost.clone());
                }
                if !other.is_managed || own == Some(other.outermost) {
                    guard::permit(&next, unit);
                }
                while !guard::is_permitted(&next) {
                    if began.elapsed() > REQUIREMENT_WAIT {
                        let why = format!("{unit} requires {next}, which does not run here; put both in one group");
                        return Ok(Some((Outcome::Error, why)));
                    }
                    sleep(RETRY_PAUSE).await;
                }
            }
            for kind in ["Requires", "BindsTo", "Wants", "Triggers"] {
                let names = link.get_list(&path, kind).await?;
                // The unit of a deleted resource is now an ordinary dependency.
                names.iter().filter(|it| hold_path(it).exists()).for_each(|it| guard::permit(it, unit));
                if matches!(kind, "Requires" | "BindsTo") {
                    open.extend(names.into_iter().filter(|it| seen.insert(it.clone())));
                }
            }
        }
        Ok(None)
    }

    /// Runs an action, and repeats it while systemd is temporarily unavailable.
    async fn repeat_action(&self, action: ServiceAction, resource: &ResourceId, unit: &str) -> Verdict {
        let began = Instant::now();
        loop {
            let link = match self.connection().await {
                Ok(link) => link,
                Err(error) if !Path::new(RUNTIME_UNITS).exists() => {
                    return (Outcome::NotInstalled, format!("systemd is not running on this node: {error}"));
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot connect to systemd");
                    if let Some(verdict) = systemctl::run_action(action, unit, self.stop_mode()).await {
                        return verdict;
                    }
                    if action == ServiceAction::Start && began.elapsed() > BUS_TIMEOUT {
                        let why = "the message bus does not respond; run: systemctl start dbus.socket";
                        return (Outcome::Error, format!("systemd cannot start {unit}: {why}"));
                    }
                    sleep(RETRY_PAUSE).await;
                    continue;
                }
            };
            let answered = match action {
                ServiceAction::Start => self.start(&link, resource, unit).await,
                ServiceAction::Stop => self.stop(&link, resource, unit).await,
                ServiceAction::Check => self.check(&link, resource, unit).await,
            };
            match answered {
                Ok(verdict) => return verdict,
                Err(zbus::Error::MethodError(name, text, _)) if !is_temporary(&name) => {
                    let text = text.unwrap_or_else(|| name.to_string());
                    let outcome = if name.ends_with(".NoSuchUnit") { Outcome::NotInstalled } else { Outcome::Error };
                    return (outcome, format!("systemd: {text}"));
                }
                Err(error) => {
                    tracing::debug!(%error, "systemd did not reply");
                    *self.link.lock().await = None;
                    // Any user of the bus can disturb it, and a stop that times out gets the node fenced.
                    if began.elapsed() > BUS_TIMEOUT
                        && let Some(verdict) = systemctl::run_action(action, unit, self.stop_mode()).await
                    {
                        return verdict;
                    }
                    sleep(RETRY_PAUSE).await;
                }
            }
        }
    }

    /// Returns the shared connection, which is opened when it is first needed.
    async fn connection(&self) -> zbus::Result<SystemdConnection> {
        let mut link = self.link.lock().await;
        if let Some(link) = &*link {
            return Ok(link.clone());
        }
        let connecting = connection::Builder::system()?.method_timeout(REPLY_TIMEOUT).build();
        let connection = timeout(BUS_TIMEOUT, connecting).await.map_err(|_| io::Error::from(ErrorKind::TimedOut))??;
        // The unique name of systemd changes when it re-executes itself, so the rule uses the well-known name.
        let rule = MatchRule::builder()
            .msg_type(message::Type::Signal)
            .sender(SYSTEMD)?
            .interface(PROPERTIES)?
            .member("PropertiesChanged")?
            .path_namespace("/org/freedesktop/systemd1/unit")?
            // Only properties that all units have: a service may change others many times a second.
            .arg(0, UNIT_INTERFACE)?
            .build();
        let signals = MessageStream::for_match_rule(rule, &connection, Some(SIGNAL_BACKLOG)).await?;
        let new = SystemdConnection(connection);
        // Without a subscription, systemd does not report crashes.
        match new.call_manager::<_, ()>("Subscribe", &()).await {
            Err(zbus::Error::MethodError(name, ..)) if name.ends_with(".AlreadySubscribed") => {}
            subscribed => subscribed?,
        }
        tokio::spawn(forward_signals(signals, self.watched.clone(), self.changed.clone()));
        *link = Some(new.clone());
        Ok(new)
    }

    /// Starts to report changes of this unit for the resource. Fails if another resource uses the unit.
    fn watch_unit(&self, path: &OwnedObjectPath, resource: &ResourceId) -> Result<watch::Receiver<()>, Verdict> {
        let mut watched = lock(&self.watched);
        let unit = watched.entry(path.to_string()).or_insert_with(|| WatchedUnit {
            resource: resource.clone(),
            news: watch::Sender::new(()),
            active_at: None,
        });
        if unit.resource == *resource {
            return Ok(unit.news.subscribe());
        }
        let why = format!("resource {} manages the same unit, perhaps under an alias", unit.resource);
        Err((Outcome::NotConfigured, why))
    }

    /// Watches a unit that is active, and returns the verdict of its check.
    fn note_active(&self, path: &OwnedObjectPath, resource: &ResourceId) -> Verdict {
        if let Err(verdict) = self.watch_unit(path, resource) {
            return verdict;
        }
        lock(&self.watched).entry(path.to_string()).and_modify(|unit| unit.active_at = Some(Instant::now()));
        ok()
    }

    /// Returns the verdict for a unit that a package manager has probably stopped, and will start again. A recovery
    /// would start the service while its files are being replaced.
    fn update_verdict(&self, path: &OwnedObjectPath, state: &UnitState) -> Option<Verdict> {
        let active_at = lock(&self.watched).get(path.as_str())?.active_at?;
        if state.result != "success" || active_at.elapsed() > MAX_UPDATE_TIME {
            return None;
        }
        let manager = package_manager::running_manager()?;
        Some((Outcome::Degraded, format!("{} is stopped while {manager} updates packages", state.id)))
    }

    fn unwatch_unit(&self, path: &OwnedObjectPath) {
        lock(&self.watched).remove(path.as_str());
    }

    async fn start(&self, link: &SystemdConnection, resource: &ResourceId, unit: &str) -> zbus::Result<Verdict> {
        let path: OwnedObjectPath = link.call_manager("LoadUnit", &unit).await?;
        let state = link.read_state(&path, unit).await?;
        let mut news = match self.watch_unit(&path, resource) {
            Ok(news) => news,
            Err(verdict) => return Ok(verdict),
        };
        if !state.has_job && state.check_outcome().is_some_and(|(outcome, _)| outcome == Outcome::Ok) {
            return Ok(self.note_active(&path, resource));
        }
        if let Some(verdict) = state.load_error() {
            self.unwatch_unit(&path);
            return Ok(verdict);
        }
        if let Some(verdict) = self.permit_requirements(link, unit).await? {
            return Ok(verdict);
        }
        self.take_control(link, &path, &state.id).await?;
        // Otherwise systemd unloads a unit that failed to start, and forgets the reason.
        link.call_unit(&path, "Ref").await?;
        // Otherwise systemd refuses more than five starts in ten seconds, even of a healthy service.
        link.reset_failures(&state.id).await;
        let _job: OwnedObjectPath = link.call_manager("StartUnit", &(&state.id, "replace")).await?;
        let mut settled = false;
        let verdict = loop {
            news.mark_unchanged();
            match link.read_state(&path, unit).await?.start_outcome() {
                Some((Outcome::Ok, _)) if !settled => {
                    settled = timeout(SETTLE_TIME, news.changed()).await.is_err();
                }
                Some((Outcome::Ok, _)) => break self.note_active(&path, resource),
                Some(verdict) => break verdict,
                None => drop(timeout(POLL_INTERVAL, news.changed()).await),
            }
        };
        link.call_unit(&path, "Unref").await?;
        Ok(verdict)
    }

    async fn stop(&self, link: &SystemdConnection, resource: &ResourceId, unit: &str) -> zbus::Result<Verdict> {
        let path: OwnedObjectPath = link.call_manager("LoadUnit", &unit).await?;
        let state = link.read_state(&path, unit).await?;
        let mut news = match self.watch_unit(&path, resource) {
            Ok(news) => news,
            // Another resource uses the unit, so this one has not started it.
            Err(_) => return Ok(ok()),
        };
        let triggered = link.get_list(&path, "Triggers").await?;
        // They are outside the unit, so systemd would leave those running that ignore SIGTERM.
        let containers = find_containers(&link.processes(&state.id).await?);
        containers.iter().copied().for_each(release_scopes);
        if !state.is_down() {
            // `ExecStop=` may wait for a process that is suspended. This fails if the unit has no processes.
            let _ = link.call_manager::<_, ()>("KillUnit", &(&state.id, "all", Signal::SIGCONT as i32)).await;
            // systemd merges this with the job of an earlier stop, which then keeps its timeout.
            let _job: OwnedObjectPath = link.call_manager("StopUnit", &(&state.id, self.stop_mode())).await?;
            loop {
                news.mark_unchanged();
                if link.read_state(&path, unit).await?.is_down() {
                    break;
                }
                drop(timeout(POLL_INTERVAL, news.changed()).await);
            }
        }
        stop_containers(&containers, Duration::ZERO).await;
        let left = self.kill_remaining(link, &state.id).await? + containers.iter().filter(|it| it.is_alive()).count();
        if left > 0 {
            return Ok((Outcome::Error, format!("cannot kill {left} processes of {}", state.id)));
        }
        // systemd leaves the service of a socket or a timer running.
        for name in triggered {
            if let failed @ (Outcome::Error, _) = Box::pin(self.stop(link, resource, &name)).await? {
                return Ok(failed);
            }
        }
        self.unwatch_unit(&path);
        // Otherwise each later probe would report the same failure again.
        link.reset_failures(&state.id).await;
        Ok(ok())
    }

    /// Kills processes that a stop has left running (`KillMode=`): they could conflict with the next start, here or on
    /// another node. Returns the number of processes that cannot be killed.
    async fn kill_remaining(&self, link: &SystemdConnection, id: &str) -> zbus::Result<usize> {
        let tries = KILL_WAIT.as_millis() / RETRY_PAUSE.as_millis();
        for tried in 0..tries {
            if link.processes(id).await?.is_empty() {
                return Ok(0);
            }
            if tried == 0 {
                tracing::warn!("{id} was stopped, but some of its processes are still running: killing them");
                if let Err(error) = link.call_manager::<_, ()>("KillUnit", &(id, "all", 9_i32)).await {
                    tracing::warn!(%error, "systemd cannot kill the remaining processes of {id}");
                }
            }
            sleep(RETRY_PAUSE).await;
        }
        Ok(link.processes(id).await?.len())
    }

    async fn check(&self, link: &SystemdConnection, resource: &ResourceId, unit: &str) -> zbus::Result<Verdict> {
        let path: OwnedObjectPath = link.call_manager("LoadUnit", &unit).await?;
        if link.get_property(&path, UNIT_INTERFACE, "ActiveState").await?.as_str() == "active" {
            find_containers(&link.processes(unit).await.unwrap_or_default()).into_iter().for_each(order_scopes);
            let suspension = OptionFuture::from(link.main_process(&path).await.map(|it| it.describe_suspension()));
            return Ok(suspension
                .await
                .flatten()
                .map_or_else(|| self.note_active(&path, resource), |why| (Outcome::Error, why)));
        }
        let mut news = watch::Sender::new(()).subscribe();
        loop {
            let state = link.read_state(&path, unit).await?;
            match state.check_outcome() {
                Some((Outcome::Ok, _)) => return Ok(self.note_active(&path, resource)),
                Some((Outcome::NotRunning, why)) => {
                    if let Some(verdict) = self.update_verdict(&path, &state) {
                        return Ok(verdict);
                    }
                    let left = link.processes(&state.id).await?.len();
                    return Ok(match left {
                        0 => state.load_error().unwrap_or((Outcome::NotRunning, why)),
                        left => (Outcome::Error, format!("{} is stopped, but {left} processes still run", state.id)),
                    });
                }
                Some(verdict) => return Ok(verdict),
                None => {
                    if let Ok(of_unit) = self.watch_unit(&path, resource) {
                        news = of_unit;
                    }
                    drop(timeout(POLL_INTERVAL, news.changed()).await);
                }
            }
        }
    }

    /// Makes sure that systemd has read the settings of a managed unit. Usually they were written with its guard.
    async fn take_control(&self, link: &SystemdConnection, path: &OwnedObjectPath, id: &str) -> zbus::Result<()> {
        let file = link.get_property(path, UNIT_INTERFACE, "FragmentPath").await?;
        let written = match write_settings(id, file.as_ref()) {
            Ok(written) => written,
            Err(error) => {
                tracing::warn!(%error, "cannot write settings of {id}: systemd may restart it or stop it too early");
                return Ok(());
            }
        };
        // No reload is needed if systemd has read these settings together with the unit. A reload of all units takes at
        // least a quarter of a second, during which the service is down.
        if written != SettingsChange::Changed && link.has_settings(path, id).await? {
            return Ok(());
        }
        self.reloads.request_reload(link).await
    }
}

impl Reloads {
    async fn request_reload(&self, link: &SystemdConnection) -> zbus::Result<()> {
        let mine = self.wanted.fetch_add(1, Ordering::SeqCst) + 1;
        let mut done = self.done.lock().await;
        if *done < mine {
            let all = self.wanted.load(Ordering::SeqCst);
            link.call_manager::<_, ()>("Reload", &()).await?;
            *done = all;
        }
        Ok(())
    }
}

/// Reports changes of watched units until the connection ends. Then it reports all units, as changes may be missed.
async fn forward_signals(
    mut signals: MessageStream,
    watched: Arc<Mutex<WatchedUnits>>,
    changed: mpsc::UnboundedSender<ResourceId>,
) {
    let tell = |unit: &WatchedUnit| {
        unit.news.send_replace(());
        // Sending fails only while the daemon is shutting down.
        let _ = changed.send(unit.resource.clone());
    };
    while let Some(Ok(signal)) = signals.next().await {
        let header = signal.header();
        if let Some(path) = header.path() {
            lock(&watched).get(path.as_str()).into_iter().for_each(tell);
        }
    }
    lock(&watched).values().for_each(tell);
}

impl SystemdConnection {
    /// Ends the state `failed` of a unit. systemd refuses this for a unit that it has unloaded, which is harmless.
    async fn reset_failures(&self, unit: &str) {
        if let Err(error) = self.call_manager::<_, ()>("ResetFailedUnit", &unit).await {
            tracing::debug!(%error, "cannot reset the failures of {unit}");
        }
    }

    async fn call<B, R>(&self, path: &str, interface: &str, method: &str, body: &B) -> zbus::Result<R>
    where
        B: Serialize + DynamicType,
        R: for<'d> DynamicDeserialize<'d>,
    {
        let reply = self.0.call_method(Some(SYSTEMD), path, Some(interface), method, body).await?;
        reply.body().deserialize()
    }

    async fn call_manager<B, R>(&self, method: &str, body: &B) -> zbus::Result<R>
    where
        B: Serialize + DynamicType,
        R: for<'d> DynamicDeserialize<'d>,
    {
        self.call(MANAGER_PATH, MANAGER_INTERFACE, method, body).await
    }

    async fn call_unit(&self, path: &OwnedObjectPath, method: &str) -> zbus::Result<()> {
        self.call(path.as_str(), UNIT_INTERFACE, method, &()).await
    }

    async fn get_property(&self, path: &OwnedObjectPath, interface: &str, name: &str) -> zbus::Result<String> {
        let value: OwnedValue = self.call(path.as_str(), PROPERTIES, "Get", &(interface, name)).await?;
        Ok(String::try_from(value)?)
    }

    async fn read_state(&self, path: &OwnedObjectPath, unit: &str) -> zbus::Result<UnitState> {
        let all: BTreeMap<String, OwnedValue> = self.call(path.as_str(), PROPERTIES, "GetAll", &UNIT_INTERFACE).await?;
        let text = |name: &str| {
            let value = all.get(name).and_then(|value| value.downcast_ref::<&str>().ok());
            value.unwrap_or_default().to_owned()
        };
        let job = all.get("Job").and_then(|job| job.downcast_ref::<zbus::zvariant::Structure<'_>>().ok());
        let number = job.as_ref().and_then(|job| job.fields().first()?.downcast_ref::<u32>().ok());
        let id = text("Id");
        let result = match result_interface(&id) {
            Some(interface) => self.get_property(path, interface, "Result").await.unwrap_or_default(),
            None => String::new(),
        };
        Ok(UnitState {
            id: if id.is_empty() { unit.to_owned() } else { id },
            load: text("LoadState"),
            active: text("ActiveState"),
            sub: text("SubState"),
            has_job: number.is_some_and(|number| number != 0),
            condition_met: all.get("ConditionResult").and_then(|met| met.downcast_ref::<bool>().ok()).unwrap_or(true),
            result,
        })
    }

    /// Returns `true` if systemd has read the settings that this daemon wrote for a unit.
    async fn has_settings(&self, path: &OwnedObjectPath, id: &str) -> zbus::Result<bool> {
        Ok(self.get_list(path, "DropInPaths").await?.iter().any(|file| Path::new(file) == settings_path(id)))
    }

    async fn get_list(&self, path: &OwnedObjectPath, name: &str) -> zbus::Result<Vec<String>> {
        let value: OwnedValue = self.call(path.as_str(), PROPERTIES, "Get", &(UNIT_INTERFACE, name)).await?;
        Ok(value.try_into()?)
    }

    /// Returns the main process of a service. Other units have none.
    async fn main_process(&self, path: &OwnedObjectPath) -> Option<ProcessIdentity> {
        let value: OwnedValue =
            self.call(path.as_str(), PROPERTIES, "Get", &(SERVICE_INTERFACE, "MainPID")).await.ok()?;
        ProcessIdentity::find(u32::try_from(value).ok()?.cast_signed())
    }

    /// Returns the processes of a unit. A unit that systemd has not loaded has none.
    async fn processes(&self, id: &str) -> zbus::Result<BTreeSet<i32>> {
        let processes: zbus::Result<Vec<(String, u32, String)>> = self.call_manager("GetUnitProcesses", &id).await;
        match processes {
            Err(zbus::Error::MethodError(name, ..)) if name.ends_with(".NoSuchUnit") => Ok(BTreeSet::new()),
            processes => Ok(processes?.into_iter().map(|(_, pid, _)| pid.cast_signed()).collect()),
        }
    }
}

/// Returns the D-Bus interface with the `Result` of a unit.
fn result_interface(id: &str) -> Option<&'static str> {
    Some(match id.rsplit_once('.')?.1 {
        "service" => SERVICE_INTERFACE,
        "socket" => "org.freedesktop.systemd1.Socket",
        "mount" => "org.freedesktop.systemd1.Mount",
        "automount" => "org.freedesktop.systemd1.Automount",
        "swap" => "org.freedesktop.systemd1.Swap",
        "timer" => "org.freedesktop.systemd1.Timer",
        "path" => "org.freedesktop.systemd1.Path",
        _ => return None,
    })
}

/// Returns `true` for errors that say nothing about the unit, because systemd or the bus is temporarily unavailable.
fn is_temporary(error: &str) -> bool {
    const PASSING: [&str; 5] = ["NoReply", "Disconnected", "Timeout", "ServiceUnknown", "NameHasNoOwner"];
    error.rsplit('.').next().is_some_and(|last| PASSING.contains(&last))
}
