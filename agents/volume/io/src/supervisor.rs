//! Process that passes events to the [`Instance`], and runs its outputs.

use crate::cluster::Cluster;
use crate::host::{Host, RealHost};
use crate::imitation::Imitation;
use crate::program::{self, cannot};
use crate::settings::{Parameters, Settings, is_in_sandbox};
use crate::tunnel::Keys;
use crate::{Result, drbd, file_system};
use api::volume::CopyState;
use client::supervisor::{Caller, end_start, follow_events, log};
use resource_agents::Outcome;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, mpsc};
use std::thread;
use std::time::{Duration, Instant};
use volume::{Action, Goal, Input, Instance, Output, Publication};

/// Pause after the host could not be observed.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Action for the supervisor.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    Reach(Goal),
    Monitor,
    Reload(Parameters),
}

/// Outcome of an action, and the reason of a failure.
pub(crate) type Reply = (Outcome, Option<String>);

struct Shell {
    settings: Settings,
    instance: Instance,
    cluster: Cluster,
    host: Box<dyn Host>,
    /// Result for monitors. They get it also while an action waits for a disk or for DRBD.
    health: Arc<Mutex<Reply>>,
    /// Request that waits for its reply, with its goal.
    caller: Option<(Caller, Goal)>,
    /// Last reply of the instance.
    result: Option<Result>,
}

/// Runs until a stop kills the process.
pub(crate) fn run(settings: Settings) -> Result {
    let listener = settings.supervisor.listen().map_err(cannot("create", settings.supervisor.path()))?;
    let (events, queue) = mpsc::channel();
    let [cluster_events, device_events] = [(); 2].map(|()| events.clone());
    thread::spawn(move || follow_events(|| drop(cluster_events.send(None))));
    let mut keys = None;
    if !is_in_sandbox() {
        // A kernel may have the driver built in.
        let _ = program::run(&["modprobe", "--all", "drbd", "loop", "dm_snapshot"]);
        keys = settings.is_encrypted.then(Keys::generate).transpose()?;
        let name = settings.name.clone();
        thread::spawn(move || drbd::follow_events(&name, || drop(device_events.send(None))));
    }
    let mut shell = Shell::new(settings, keys);
    let health = Arc::clone(&shell.health);
    thread::spawn(move || {
        for (request, caller) in std::iter::repeat_with(|| Caller::accept(&listener)).flatten() {
            match request {
                Request::Monitor => caller.reply(&*health.lock().expect("a panic ends the process")),
                _ => drop(events.send(Some((request, caller)))),
            }
        }
    });
    end_start().map_err(|error| format!("cannot end its start: {error}"))?;
    loop {
        let pause =
            shell.instance.deadline().map_or(Duration::MAX, |due| due.saturating_duration_since(Instant::now()));
        let requests = Vec::from_iter(queue.recv_timeout(pause).into_iter().chain(queue.try_iter()).flatten());
        if requests.is_empty() {
            shell.handle(Input::Wake);
        }
        requests.into_iter().for_each(|(request, caller)| shell.accept(request, caller));
    }
}

/// Stops the instance without a supervisor.
pub(crate) fn stop(settings: Settings) -> Result {
    let mut shell = Shell::new(settings, None);
    shell.handle(Input::Request(Goal::Stopped));
    while shell.result.is_none() {
        thread::sleep(RETRY_PAUSE);
        shell.handle(Input::Wake);
    }
    shell.withdraw();
    shell.result.unwrap_or(Ok(()))
}

impl Shell {
    fn new(settings: Settings, keys: Option<Keys>) -> Shell {
        Shell {
            instance: Instance::new(Instant::now(), settings.options.clone()),
            cluster: Cluster::new(&settings.name),
            host: if is_in_sandbox() { Box::<Imitation>::default() } else { Box::new(RealHost::new(keys)) },
            health: Arc::new(Mutex::new((Outcome::Ok, None))),
            caller: None,
            result: None,
            settings,
        }
    }

    fn accept(&mut self, request: Request, caller: Caller) {
        match request {
            Request::Reach(goal) => {
                self.caller = Some((caller, goal));
                self.handle(Input::Request(goal));
            }
            Request::Reload(parameters) => {
                caller.reply(&to_reply(Settings::parse(parameters).map(|it| self.settings = it)));
                self.handle(Input::Reload(self.settings.options.clone()));
            }
            Request::Monitor => {}
        }
    }

    /// Passes an input to the instance, and then the results of its outputs.
    fn handle(&mut self, first: Input) {
        let mut inputs = VecDeque::from([first]);
        while let Some(input) = inputs.pop_front() {
            inputs.extend(self.instance.step(Instant::now(), input).into_iter().filter_map(|it| self.run(it)));
        }
    }

    fn run(&mut self, output: Output) -> Option<Input> {
        match output {
            Output::Observe => loop {
                match self.host.observe(&self.settings, self.cluster.read(&self.settings).ok()) {
                    Ok(seen) => return Some(Input::Observed(Box::new(seen))),
                    Err(why) => self.log(&why),
                }
                thread::sleep(RETRY_PAUSE);
            },
            Output::Run(action) => {
                // The cluster has an event for each record.
                let is_logged = !matches!(action, Action::Store(_));
                is_logged.then(|| self.log(&action.to_string()));
                let result = self.host.run(&self.settings, &mut self.cluster, action);
                return Some(Input::Done(result.inspect_err(|why| _ = is_logged.then(|| self.log(why)))));
            }
            Output::Publish(publication) => self.publish(publication),
            Output::Reply(result) => {
                self.result = Some(result.clone());
                let (caller, goal) = self.caller.take()?;
                if goal == Goal::Stopped {
                    self.withdraw();
                }
                caller.reply(&to_reply(result.map_err(|why| format!("it {why}"))));
            }
        }
        None
    }

    fn log(&self, line: &str) {
        log(self.settings.name.as_str(), line);
    }

    fn publish(&mut self, mut state: Publication) {
        let outcome = match (state.is_promoted, &state.failure) {
            (false, _) => Outcome::Ok,
            (true, None) => Outcome::Promoted,
            (true, Some(_)) => Outcome::FailedPromoted,
        };
        let mut health = self.health.lock().expect("a panic ends the process");
        let (_, earlier) = std::mem::replace(&mut *health, (outcome, state.failure.clone()));
        drop(health);
        if state.failure.is_some() && earlier.is_none() {
            let _ = self.cluster.request_monitor();
        }
        (state.report.key, state.report.is_imitated) = (self.host.public_key(), is_in_sandbox());
        let is_mounted = state.report.state == CopyState::Mounted && !is_in_sandbox();
        state.report.used_percent = is_mounted.then(|| file_system::used_percent(self.settings.mount())).flatten();
        // The next observation repeats it.
        let _ = self.cluster.publish(&self.settings.options.node, Some(&state));
    }

    /// Deletes the attributes. A failed stop would get the node fenced, and no promotion relies on them.
    fn withdraw(&mut self) {
        let _ = self.cluster.publish(&self.settings.options.node, None);
    }
}

fn to_reply(result: Result) -> Reply {
    result.map_or_else(|why| (Outcome::Error, Some(why)), |()| (Outcome::Ok, None))
}
