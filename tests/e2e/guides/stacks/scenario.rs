//! Steps that disturb a stack, and their effects on a client. They are the same for all stacks and cluster managers.

use super::catalog::{Stack, Usage};
use super::cluster::Cluster;
use super::manager::Manager;
use super::shutdown;
use crate::harness::client::{Client, ClientRequest};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use std::{fmt, fs};

/// Duration of the observation after a step that should have no effect. Most monitors run in this time.
const OBSERVED: Duration = Duration::from_secs(10);

/// File with the numbers of all acknowledged writes, in the directory of the hosts.
const WRITTEN: &str = "written";

/// Disturbance of a cluster. Steps for one node use the node that serves the client.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Step {
    Shutdown,
    ProcessKilled,
    Standby,
    PowerLost,
    DaemonKilled,
    DaemonsRestarted,
    FullStop,
    Renamed,
    Removed,
}

impl Step {
    /// Steps that run with both cluster managers.
    pub const ALL: [Step; 8] = [
        Step::ProcessKilled,
        Step::Standby,
        Step::PowerLost,
        Step::DaemonKilled,
        Step::DaemonsRestarted,
        Step::FullStop,
        Step::Renamed,
        Step::Removed,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Step::Shutdown => "shutdown",
            Step::ProcessKilled => "process killed",
            Step::Standby => "standby",
            Step::PowerLost => "power lost",
            Step::DaemonKilled => "daemon killed",
            Step::DaemonsRestarted => "daemons restarted",
            Step::FullStop => "full stop",
            Step::Renamed => "renamed",
            Step::Removed => "removed",
        }
    }

    /// Returns `true` if the service must keep its processes.
    fn is_harmless(self) -> bool {
        matches!(self, Step::DaemonKilled | Step::DaemonsRestarted | Step::Renamed)
    }

    /// Returns the expected number of starts of a guest. For standby, it migrates.
    fn guest_starts(self) -> usize {
        usize::from(matches!(self, Step::ProcessKilled | Step::PowerLost | Step::FullStop))
    }
}

/// Effects of a step.
#[derive(Default)]
pub struct Outcome {
    /// Longest pause between two replies, until all nodes are back. After a removal, time until the service stopped.
    pub time: Duration,
    /// Number of acknowledged writes that were lost.
    pub lost: usize,
    /// Other effects that the step should not have.
    pub faults: Vec<String>,
}

impl Outcome {
    pub fn has_faults(&self) -> bool {
        self.lost > 0 || !self.faults.is_empty()
    }

    /// Returns `true` if the step had no fault, and interrupted the client only if it may do so.
    pub fn is_acceptable(&self, step: Step, stack: &Stack) -> bool {
        let migrates = step == Step::Shutdown && matches!(stack.usage, Usage::Console);
        let is_interrupted = (step.is_harmless() || migrates) && self.time > stack.platform.timing().undisturbed;
        !self.has_faults() && !is_interrupted
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.1} s", self.time.as_secs_f64())?;
        if self.lost > 0 {
            write!(f, ", {} writes lost", self.lost)?;
        }
        self.faults.iter().try_for_each(|fault| write!(f, ", {fault}"))
    }
}

/// A running stack and its client.
pub struct Scenario {
    client: Client,
    pub cluster: Cluster,
    /// Numbers of the writes that earlier steps have lost.
    lost: BTreeSet<String>,
}

impl Scenario {
    /// Sets up a stack, and waits for the first reply to its client.
    pub fn start(stack: &'static Stack, manager: Manager) -> Result<Scenario, String> {
        let (cluster, timing) = (Cluster::start(stack, manager)?, stack.platform.timing());
        let directory = cluster.hosts.directory().display();
        let request = match stack.usage {
            Usage::Page => ClientRequest::Page,
            Usage::Writes { write, .. } => {
                let (pause, write) = (timing.pause.as_secs_f32(), manager.adapt(write));
                ClientRequest::Command(format!("sleep {pause}; {write} && echo $0 >>{directory}/{WRITTEN}"))
            }
            Usage::Console => {
                let size = format!("$(stat -c %s {directory}/vms/console)");
                ClientRequest::Command(format!("old={size}; while [ \"{size}\" = \"$old\" ]; do sleep 0.05; done"))
            }
        };
        let client = Client::start_with_timeout(&cluster.hosts.client_network(), request, timing.request)?;
        client.next_reply(timing.wait).map_err(|error| format!("{error}\n{}", cluster.logs()))?;
        Ok(Scenario { client, cluster, lost: BTreeSet::new() })
    }

    pub fn logs(&self) -> String {
        self.cluster.logs()
    }

    /// Runs a step, and restores the cluster for the next one. Fails if the cluster does not recover.
    pub fn run(&mut self, step: Step) -> Result<Outcome, String> {
        let outcome = if step == Step::Removed { self.remove() } else { self.measure(step) };
        let outcome = outcome.map_err(|error| {
            let off: Vec<String> = self.hosts_that_are_off().iter().map(|off| format!("{off} is off, ")).collect();
            format!("{}{error}\nin the step: {}\n{}", off.concat(), step.name(), self.logs())
        })?;
        println!("{}, {}, {}: {outcome}", self.cluster.stack.heading, self.cluster.manager.name(), step.name());
        Ok(outcome)
    }

    fn measure(&mut self, step: Step) -> Result<Outcome, String> {
        let node = self.cluster.active_node()?;
        let (processes, starts) = (self.cluster.processes(), self.count_guest_starts());
        let mut outcome = Outcome::default();
        self.disturb(step, node)?;
        if step.is_harmless() {
            std::thread::sleep(OBSERVED);
        }
        self.cluster.wait_until_idle()?;
        self.observe(&mut outcome)?;
        if step.is_harmless() && self.cluster.processes() != processes {
            outcome.faults.push("restarted".to_owned());
        }
        if step == Step::Standby {
            if self.cluster.active_node()? == node {
                outcome.faults.push("not moved".to_owned());
            }
            self.cluster.shell(self.cluster.hosts.any_node()?, &format!("paceline node online {node}"))?;
        }

        for off in self.hosts_that_are_off() {
            if off != node || !matches!(step, Step::PowerLost | Step::Shutdown) {
                outcome.faults.push(format!("{off} fenced"));
            }
            self.cluster.bring_back(off, step != Step::Shutdown)?;
        }
        self.cluster.wait_until_idle()?;
        if self.cluster.wait_for("the status", || self.cluster.manager.has_failures(self.cluster.hosts.as_ref()))? {
            if step.is_harmless() || step == Step::Shutdown {
                outcome.faults.push("failed operations".to_owned());
            }
            self.cluster.shell(node, "paceline resource cleanup")?;
        }
        self.cluster.wait_until_ready()?;
        self.observe(&mut outcome)?;
        outcome.faults.extend(self.hosts_that_are_off().iter().map(|off| format!("{off} fenced later")));
        let starts = self.count_guest_starts() - starts;
        if matches!(self.cluster.stack.usage, Usage::Console) && starts != step.guest_starts() {
            outcome.faults.push(format!("guest starts: {starts}"));
        }
        Ok(outcome)
    }

    fn disturb(&self, step: Step, node: &str) -> Result<(), String> {
        let cluster = &self.cluster;
        let (hosts, manager) = (cluster.hosts.as_ref(), cluster.manager);
        match step {
            Step::ProcessKilled => {
                // The pause keeps the queries of the status from slowing down a fast detection.
                let kill = "{ kill -KILL $pids; sleep 1; }";
                cluster.shell(node, &format!("pids=$(pgrep -x {}) && {kill}", cluster.stack.process))?;
                cluster.wait_for("the detection of the failure", || {
                    manager.has_failures(hosts)?.then_some(()).ok_or_else(|| "the status shows none".to_owned())
                })
            }
            Step::Standby => cluster.shell(node, &format!("paceline node standby {node}")).map(drop),
            Step::Shutdown => shutdown::power_off(cluster, node),
            Step::PowerLost => hosts.cut_power(node),
            Step::DaemonKilled => cluster.shell(node, "pkill -KILL -x pacelined").map(drop),
            Step::DaemonsRestarted => manager.restart_daemons(hosts, || cluster.wait_until_idle()),
            Step::FullStop => manager.stop_all(hosts).and_then(|()| manager.start_all(hosts)),
            Step::Renamed => manager.rename(hosts, cluster.stack.resource, "renamed"),
            Step::Removed => manager.remove_all(hosts, || cluster.wait_until_idle()),
        }
    }

    /// Waits for a reply to the client. Adds its outage and its lost writes to the outcome.
    pub fn observe(&mut self, outcome: &mut Outcome) -> Result<(), String> {
        let cluster = &self.cluster;
        outcome.time = outcome.time.max(self.client.longest_pause(cluster.stack.platform.timing().wait)?);
        let node = cluster.wait_for("one active node", || cluster.active_node())?;
        let Usage::Writes { read, .. } = cluster.stack.usage else { return Ok(()) };
        let written = fs::read_to_string(cluster.hosts.directory().join(WRITTEN)).map_err(|error| error.to_string())?;
        let stored = cluster.wait_for("the stored numbers", || cluster.shell(node, read))?;
        let stored: BTreeSet<&str> = stored.split_whitespace().collect();
        let missing = written.split_whitespace().filter(|number| !stored.contains(number));
        outcome.lost += missing.filter(|number| self.lost.insert((*number).to_owned())).count();
        Ok(())
    }

    /// Removes the stack from the configuration. All its processes must end, and no node may be fenced.
    fn remove(&self) -> Result<Outcome, String> {
        let began = Instant::now();
        self.disturb(Step::Removed, "alpha")?;
        self.cluster.wait_until_idle()?;
        let time = began.elapsed();
        let mut faults: Vec<String> = self.hosts_that_are_off().iter().map(|off| format!("{off} fenced")).collect();
        if self.cluster.processes().iter().any(Option::is_some) || !self.cluster.active_nodes().is_empty() {
            faults.push("still running".to_owned());
        }
        Ok(Outcome { time, lost: 0, faults })
    }

    fn hosts_that_are_off(&self) -> Vec<&'static str> {
        let hosts = &self.cluster.hosts;
        hosts.nodes().iter().copied().filter(|node| !hosts.is_on(node)).collect()
    }

    /// Returns the number of times that the guest has printed its first number.
    fn count_guest_starts(&self) -> usize {
        let console = fs::read_to_string(self.cluster.hosts.directory().join("vms/console")).unwrap_or_default();
        console.lines().filter(|line| line.ends_with("AAAAAAAB")).count()
    }
}
