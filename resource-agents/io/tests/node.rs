//! Runs tasks on services as one incarnation of a daemon does.

use crate::scratch::Scratch;
use config::{ResourceId, Service};
use resource_agents::{Exit, InvocationResult, Outcome, ServiceAction, ServiceTask};
use resource_agents_io::{RunnerOptions, ServiceOptions, Services};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::mpsc;

pub(crate) struct Node {
    services: Services<u32>,
    done: mpsc::UnboundedReceiver<(u32, InvocationResult)>,
    pub(crate) changed: mpsc::UnboundedReceiver<ResourceId>,
    last: u32,
    /// Extra time of each task, as for a planned stop.
    pub(crate) extra_time: Duration,
}

impl Node {
    /// `env` is the environment of the programs that the node runs.
    pub(crate) fn new(scratch: &Scratch, env: BTreeMap<String, String>) -> Node {
        let (done_sender, done) = mpsc::unbounded_channel();
        let (changed_sender, changed) = mpsc::unbounded_channel();
        let options = ServiceOptions {
            directory: scratch.0.join("services"),
            scripts: scratch.0.join("scripts"),
            prefix: format!("paceline-test-{}-", std::process::id()),
            runner: RunnerOptions { env, ..RunnerOptions::default() },
        };
        Node {
            services: Services::new(options, done_sender, changed_sender),
            done,
            changed,
            last: 0,
            extra_time: Duration::ZERO,
        }
    }

    pub(crate) async fn ask(&mut self, service: &Service, action: ServiceAction) -> (Outcome, String) {
        self.ask_within(service, action, Duration::from_secs(60)).await
    }

    pub(crate) async fn ask_within(
        &mut self,
        service: &Service,
        action: ServiceAction,
        timeout: Duration,
    ) -> (Outcome, String) {
        self.last += 1;
        self.services.start_task(
            self.last,
            ServiceTask {
                is_unmanaged: false,
                is_searched: false,
                extra_time: self.extra_time,
                is_forced: false,
                is_probe: false,
                resource: name(),
                service: service.clone(),
                action,
                timeout,
                agent: None,
                expect: Outcome::Ok,
            },
        );
        let (key, finished) = self.done.recv().await.unwrap();
        assert_eq!(key, self.last);
        match finished.exit {
            Exit::Reported(outcome, why) => (outcome, why),
            other => (Outcome::TimedOut, format!("{other:?}")),
        }
    }
}

pub(crate) fn name() -> ResourceId {
    ResourceId::new("worker").unwrap()
}
