//! Deletes the copies of volumes that an operator has deleted. No agent runs for them any more.

use api::Attributes;
use config::NodeId;
use resource_agents::{Invocation, ocf};
use resource_agents_io::RunnerOptions;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Minimum time between two attempts.
const INTERVAL: Duration = Duration::from_secs(1);

/// Timeout of an attempt.
const TIMEOUT: Duration = Duration::from_secs(600);

pub struct Purges {
    node: NodeId,
    runner: RunnerOptions,
    last_look: Instant,
    running: Option<JoinHandle<()>>,
}

impl Purges {
    pub fn new(node: NodeId, runner: RunnerOptions) -> Purges {
        Purges { node, runner, last_look: Instant::now(), running: None }
    }

    /// Starts the next deletion that this node owes.
    pub fn update(&mut self, attributes: &Attributes) {
        if self.last_look.elapsed() < INTERVAL || self.running.as_ref().is_some_and(|it| !it.is_finished()) {
            return;
        }
        self.last_look = Instant::now();
        let is_due = |it: &api::volume::Record| it.is_deleted && it.holder(&self.node).is_some();
        let Some((name, _)) = attributes.volumes().find(|(_, it)| it.as_ref().is_some_and(is_due)) else { return };
        let invocation =
            Invocation::new(ocf::OWN_PROGRAM, vec![ocf::PURGE_COMMAND.to_owned(), name.to_string()], TIMEOUT);
        let (runner, runtime) =
            (self.runner.clone(), tokio::runtime::Builder::new_current_thread().enable_all().build());
        // The program logs its errors.
        let purge = move || drop(runtime.map(|it| it.block_on(resource_agents_io::run(invocation, &runner))));
        self.running = std::thread::Builder::new().name("purge".into()).spawn(purge).ok();
    }
}
