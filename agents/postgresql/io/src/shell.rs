//! Runs the outputs of the state machine.

use super::files::{self, Files};
use super::query::{self, Sessions};
use super::relay::{Call, Relay};
use super::repair::{self, Percent};
use super::requests::{Reply, Request, to_reply};
use super::settings::Settings;
use super::{Error, Result, access, archive, directory, limits, links, processes, server};
use client::supervisor::Caller;
use postgresql::{
    Chore, Digests, Handover, History, Input, Output, Position, Publication, Remains, Replicating, RequestId, Snapshot,
};
use resource_agents::Outcome;
use std::collections::BTreeMap;
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// File of the agent with the [`Handover`].
const HANDOVER: &str = "handover.json";

/// Message of another thread.
pub(super) enum Event {
    /// The cluster has had an event.
    Wake,
    Request(Request, Caller),
    Input(Input),
}

pub(super) struct Shell {
    pub(super) settings: Settings,
    pub(super) sessions: Sessions,
    pub(super) files: Files,
    /// Last configuration that the instance has chosen.
    pub(super) replicating: Replicating,
    /// Thread that returns the last error of a standby's server, when that has ended.
    pub(super) server: Option<JoinHandle<String>>,
    /// Progress of the last repair.
    pub(super) percent: Arc<Percent>,
    /// Settings of the primary at the last look at the cluster.
    pub(super) digests: Option<Digests>,
    /// Result for monitors, and its time.
    pub(super) health: Arc<Mutex<(Reply, Instant)>>,
    /// Reason why the agent could not write its rules at the last attempt.
    pub(super) rules_failure: Option<Error>,
    members: access::Members,
    relay: Relay,
    events: Sender<Event>,
    callers: BTreeMap<RequestId, Caller>,
    /// Timeout of a clean shutdown in the last demotion.
    demotion_timeout: Duration,
}

impl Shell {
    pub(super) fn new(settings: Settings, relay: Relay, events: Sender<Event>) -> Shell {
        Shell {
            sessions: Sessions::new(settings.clone()),
            demotion_timeout: settings.timeout,
            settings,
            files: Files::default(),
            replicating: Replicating::From(None, false),
            server: None,
            percent: Arc::default(),
            digests: None,
            health: Arc::new(Mutex::new(((Outcome::Ok, None), Instant::now()))),
            rules_failure: None,
            members: access::Members::new(),
            relay,
            events,
            callers: BTreeMap::new(),
        }
    }

    pub(super) fn read_handover(&self) -> Handover {
        let text = directory::read(&self.settings.work.join(HANDOVER)).unwrap_or_default();
        serde_json::from_str(&text).unwrap_or_default()
    }

    /// Returns the input for an event. A stop ends this process.
    pub(super) fn accept(&mut self, event: Event) -> Option<Input> {
        let (request, caller) = match event {
            Event::Wake => return None,
            Event::Input(input) => return Some(input),
            Event::Request(request, caller) => (request, caller),
        };
        let request = match request {
            Request::Start | Request::Monitor => postgresql::Request::Start,
            Request::Promote => postgresql::Request::Promote,
            Request::Reload(reloadable) => {
                self.settings.reloadable = reloadable;
                postgresql::Request::Reload
            }
            Request::Demote(timeout) => {
                self.demotion_timeout = timeout;
                postgresql::Request::Demote
            }
            Request::Stop(timeout) => {
                caller.reply(&to_reply(processes::shut_down(&self.settings, timeout)));
                // This also ends a repair.
                let _ = nix::sys::signal::killpg(nix::unistd::getpid(), nix::sys::signal::Signal::SIGKILL);
                return None;
            }
        };
        let id = fastrand::u64(..);
        self.callers.insert(id, caller);
        Some(Input::Request(id, request))
    }

    /// Runs an output, and returns its result.
    pub(super) fn run(&mut self, output: Output) -> Option<Input> {
        let failure = |chore, result: Result| result.err().map(|why| Input::Failed(chore, why));
        match output {
            Output::ReadCluster => return Some(Input::Cluster(self.read_cluster())),
            Output::ReadManaged => return Some(Input::Managed(self.relay.call(&Call::IsManaged) == Ok(true))),
            Output::Observe(look) => return Some(Input::Observed(self.observe(&look))),
            Output::Configure(replicating) => return failure(Chore::Configuration, self.configure(replicating)),
            Output::ChangeSlots(changes) => return failure(Chore::Slots, self.sessions.change_slots(changes)),
            Output::Mark(marks) => return failure(Chore::Marks, archive::set_marks(&self.settings, &marks)),
            Output::Start { is_retry } => return Some(Input::Started(self.start(is_retry))),
            Output::Store(record) => return Some(Input::Stored(self.relay.call(&Call::Store(record)))),
            Output::Promote { replicating, skipped, must_restart } => {
                let prepared =
                    self.configure(replicating).and_then(|()| directory::skip_timelines(&self.settings, skipped));
                return Some(Input::Promoted(prepared.and_then(|()| self.promote(must_restart))));
            }
            Output::Resume(replicating, end) => {
                self.replicating = replicating;
                return Some(Input::Promoted(self.start_primary().map(|()| self.admit_standbys(end))));
            }
            Output::ShutDown => return Some(self.shut_down()),
            Output::Publish(publication) => return Some(Input::Published(self.publish(publication))),
            Output::Reload => server::reload(&self.settings),
            Output::ResetSettings(names) => names.iter().for_each(|name| {
                drop(self.sessions.run(&format!("ALTER SYSTEM RESET {name}; SELECT pg_reload_conf();")))
            }),
            Output::ResumeReplay => drop(self.sessions.run("SELECT pg_wal_replay_resume();")),
            Output::LogSnapshot => drop(self.sessions.run("SELECT pg_log_standby_snapshot();")),
            Output::SwitchSegment => {
                drop(self.sessions.run("SELECT pg_create_restore_point('paceline'); SELECT pg_switch_wal();"))
            }
            Output::Checkpoint(number) => {
                self.spawn(move |settings| Input::Checkpointed(number, query::request_checkpoint(settings, None)))
            }
            Output::Repair(repair) => {
                let (prepared, percent) = (self.prepare(), Arc::default());
                self.percent = Arc::clone(&percent);
                self.spawn(move |it| Input::Repaired(prepared.and_then(|()| repair::run(it, &repair, &percent))));
            }
            Output::EndForce => drop(self.relay.call::<()>(&Call::EndForce)),
            Output::Keep(handover) => drop(directory::store_file(
                &self.settings.work.join(HANDOVER),
                &serde_json::json!(handover).to_string(),
            )),
            Output::Reply(id, result) => self.callers.remove(&id)?.reply(&to_reply(result)),
            Output::Log(line) => server::log(&self.settings, &line),
        }
        None
    }

    /// Runs work in the background, and passes its result on.
    fn spawn(&self, work: impl FnOnce(&Settings) -> Input + Send + 'static) {
        let (settings, events) = (self.settings.clone(), self.events.clone());
        thread::spawn(move || events.send(Event::Input(work(&settings))).is_ok());
    }

    /// Returns the function for the end of a server.
    fn on_exit(&self) -> impl FnOnce() + Send + use<> {
        let events = self.events.clone();
        move || drop(events.send(Event::Input(Input::ServerEnded)))
    }

    fn read_cluster(&mut self) -> Option<Snapshot> {
        let cluster: Snapshot = self.relay.call(&Call::Read).ok()?;
        self.members.look_up(&cluster.hosts);
        self.digests.clone_from(&cluster.of_primary.settings);
        Some(cluster)
    }

    fn publish(&mut self, Publication { report, score, shared, is_primary, failure }: Publication) -> bool {
        let outcomes =
            if is_primary { [Outcome::Promoted, Outcome::FailedPromoted] } else { [Outcome::Ok, Outcome::Error] };
        let has_failed = failure.is_some();
        let new = ((outcomes[usize::from(has_failed)], failure), Instant::now());
        let ((_, earlier), _) = std::mem::replace(&mut *self.health.lock().expect("a panic ends the process"), new);
        if has_failed && earlier.is_none() {
            let _ = self.relay.call::<()>(&Call::MonitorNow);
        }
        let is_published = self.relay.call::<()>(&Call::Publish(report, score)).is_ok();
        if is_published && let Err(why) = self.relay.call::<()>(&Call::Share(shared)) {
            let _ = self.events.send(Event::Input(Input::Failed(Chore::Slots, why)));
        }
        is_published
    }

    fn configure(&mut self, replicating: Replicating) -> Result {
        self.replicating = replicating;
        server::configure(&self.settings, &self.files.included(&self.settings), &self.replicating)
    }

    /// Writes a configuration that programs accept, even if the operator's files have an error.
    pub(super) fn prepare(&mut self) -> Result {
        self.files.check(&self.settings);
        self.configure(self.replicating.clone())
    }

    /// Updates the agent's rules in `pg_hba.conf`.
    pub(super) fn admit(&mut self) {
        let path = self.files.rules_file(&self.settings);
        self.rules_failure = self.members.addresses().and_then(|it| access::admit(&self.settings, &path, &it).err());
    }

    fn prepare_start(&mut self) -> Result {
        self.prepare().and_then(|()| links::remember(&self.settings, [].into()))?;
        self.admit();
        self.settings.detect_authentication();
        (self.sessions, self.server) = (Sessions::new(self.settings.clone()), None);
        Ok(())
    }

    /// Starts the server as a standby. Returns `true` if it has got higher limits.
    fn start(&mut self, is_retry: bool) -> Result<bool> {
        self.prepare_start().and_then(|()| directory::prepare_standby(&self.settings))?;
        let mut options = if is_retry { limits::raised_options(&self.settings) } else { Vec::new() };
        let has_raised_limits = !options.is_empty();
        options.extend(is_retry.then(|| files::use_last_rules(&self.settings)).flatten());
        self.server = Some(server::start(&self.settings, &options, self.on_exit())?);
        Ok(has_raised_limits)
    }

    fn start_primary(&mut self) -> Result {
        self.prepare_start().and_then(|()| server::start_and_wait(&self.settings, self.on_exit()))
    }

    fn promote(&mut self, must_restart: bool) -> Result<History> {
        let start = self.sessions.promote()?;
        let history = self.admit_standbys(start);
        if must_restart {
            processes::shut_down(&self.settings, self.settings.timeout).and_then(|()| self.start_primary())?;
        }
        Ok(history)
    }

    /// Creates the role of the standbys on a new primary. Returns its log up to the `start` of its writes.
    fn admit_standbys(&mut self, start: Position) -> History {
        // Only a new role or password needs this, and the standbys report if they cannot log in.
        if let Err(why) = self.sessions.create_role() {
            server::log(&self.settings, &format!("cannot update the role {}: {why}", query::ROLE));
        }
        directory::history(&self.settings, start)
    }

    fn shut_down(&mut self) -> Input {
        let is_healthy = self.health.lock().expect("a panic ends the process").0.1.is_none();
        let state = is_healthy.then(|| self.sessions.read_state().ok()).flatten();
        let result = processes::shut_down(&self.settings, self.demotion_timeout);
        let checkpoint = directory::read_control(&self.settings).map(|it| it.checkpoint).unwrap_or_default();
        let ready = archive::read_ready(&self.settings);
        Input::ShutDown(result, Remains { slots: state.map(|it| it.slots), checkpoint, ready })
    }
}
