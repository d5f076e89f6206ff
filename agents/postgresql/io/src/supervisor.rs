//! Process that runs next to the server from its start to its stop. It passes events to the [`Instance`], and its
//! outputs to the [`Shell`].

use super::peers::Peers;
use super::relay::Relay;
use super::requests::Request;
use super::settings::Settings;
use super::shell::{Event, Shell};
use super::{Error, Result, access, cannot, processes};
use client::supervisor::{Caller, end_start};
use postgresql::{Input, Instance, Options};
use std::collections::VecDeque;
use std::os::unix::fs::DirBuilderExt;
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};

/// Time without a step after which the instance has failed, for example because its disk hangs.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);

/// Runs until a stop kills the process.
pub(super) fn run(settings: Settings) -> Result {
    Peers::new(&settings).check_member()?;
    // An operator may have started the server since the probe.
    processes::shut_down(&settings, settings.timeout / 2)?;
    let listener = settings.supervisor.listen().map_err(cannot("create", settings.supervisor.path()))?;
    let (events, queue) = mpsc::channel();
    access::write_password(&settings)?;
    let wakes = events.clone();
    let relay = Relay::start(move || drop(wakes.send(Event::Wake))).map_err(Error::of_cluster)?;
    let mut settings = settings.become_owner()?;
    settings.check().map(|()| settings.detect_authentication())?;
    let Settings { name, node, data, port, continues_alone, work, .. } = settings.clone();
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(&work).map_err(cannot("create", &work))?;
    end_start().map_err(Error::of_cluster)?;
    let mut shell = Shell::new(settings, relay, events.clone());
    let options = Options { name, node, data, port, continues_alone };
    let (mut instance, health) =
        (Instance::new(Instant::now(), options, shell.read_handover()), Arc::clone(&shell.health));
    thread::spawn(move || {
        for (request, caller) in std::iter::repeat_with(|| Caller::accept(&listener)).flatten() {
            let (reply, time) = health.lock().expect("a panic ends the process").clone();
            match request {
                Request::Monitor if time.elapsed() > STEP_TIMEOUT => drop(caller),
                Request::Monitor => caller.reply(&reply),
                _ => drop(events.send(Event::Request(request, caller))),
            }
        }
    });
    loop {
        let pause = instance.deadline().map_or(Duration::MAX, |due| due.saturating_duration_since(Instant::now()));
        for event in queue.recv_timeout(pause).into_iter().chain(queue.try_iter()) {
            let input = shell.accept(event);
            handle(&mut instance, &mut shell, input);
        }
        handle(&mut instance, &mut shell, Some(Input::Wake));
    }
}

/// Passes an input to the instance, and then the results of its outputs.
fn handle(instance: &mut Instance, shell: &mut Shell, first: Option<Input>) {
    let mut inputs = VecDeque::from_iter(first);
    while let Some(input) = inputs.pop_front() {
        inputs.extend(instance.step(Instant::now(), input).into_iter().filter_map(|output| shell.run(output)));
    }
}
