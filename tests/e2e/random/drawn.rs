//! Runs random cluster files on real daemons, and changes the file and the cluster while services run. The laws of
//! [`cluster_files`] must hold for the processes that run and the calls that their agent recorded.

mod agent;

use crate::harness::sandbox::{POLL_INTERVAL, Sandbox, with_nodes};
use crate::harness::{programs, watch};
use crate::nodes::daemon_restart::restart_daemon;
pub use agent::{AGENT, run as run_agent};
use agent::{CallReader, Services};
use cluster_files::{Agent, Call, Instance, Mode, Observation, Progress, Site, Step, TICKET, Trial};
use fastrand::Rng;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

/// Interval between two checks of the laws.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum delay of a monitor. On a busy host, a process can take seconds to start.
const MONITOR_DELAY_MS: u64 = 4_000;

/// Duration of a power cut, and of a network failure.
const FAULT_TIME: Duration = Duration::from_secs(4);

/// Time limit for a change: the members may not have formed a view yet.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(30);

/// Kinds of agents that a sandbox can run.
const AGENTS: [Agent; 2] = [Agent::Ocf, Agent::Commands];

/// Runs seeds from `first`, each in a cluster of its own, until this time has passed. Returns a summary.
pub fn run(nodes: &'static [&'static str], first: u64, duration: Duration) -> Result<String, String> {
    let end = Instant::now() + duration;
    let (mut seed, mut steps, mut failed) = (first, 0, Vec::new());
    loop {
        match run_seed(nodes, seed) {
            Ok(count) => {
                println!("seed {seed}: ok, {count} changes");
                steps += count;
            }
            Err(error) => {
                println!("seed {seed}: {error}");
                failed.push(seed);
            }
        }
        seed += 1;
        if Instant::now() >= end {
            break;
        }
    }
    let files = seed - first;
    if failed.is_empty() {
        Ok(format!("{files} clusters, {steps} changes, all laws hold"))
    } else {
        Err(format!("{} of {files} seeds failed: {failed:?}", failed.len()))
    }
}

/// Runs one scenario. Returns the number of its steps.
fn run_seed(nodes: &'static [&'static str], seed: u64) -> Result<usize, String> {
    let mut count = 0;
    with_nodes(nodes, "", |sandbox| {
        let mut run = DrawnRun::new(sandbox, nodes, Rng::with_seed(seed))?;
        run.finish().map_err(|error| format!("{error}\n{}\n{}", run.steps.join("\n"), run.save_files(seed)))?;
        count = run.steps.len() - 1;
        Ok(())
    })?;
    Ok(count)
}

/// Scenario in a sandbox.
struct DrawnRun<'s> {
    sandbox: &'s Sandbox,
    nodes: &'static [&'static str],
    trial: Trial,
    rng: Rng,
    calls: Vec<Call>,
    reader: CallReader,
    /// Steps so far, with their times.
    steps: Vec<String>,
}

impl DrawnRun<'_> {
    fn new<'s>(sandbox: &'s Sandbox, nodes: &'static [&'static str], mut rng: Rng) -> Result<DrawnRun<'s>, String> {
        let agents = sandbox.base.join("ocf");
        let agent = agents.join(AGENT);
        let me = std::env::current_exe();
        fs::create_dir_all(agent.with_file_name(""))
            .and_then(|()| std::os::unix::fs::symlink(me?, &agent))
            .map_err(|error| format!("cannot install {}: {error}", agent.display()))?;
        sandbox.set_agents(nodes, &agents)?;
        let site = Site {
            preamble: "[cluster]\nname = \"e2e\"\n".to_owned(),
            nodes: nodes.iter().zip(1..).map(|(node, at)| ((*node).to_owned(), format!("127.0.0.{at}"))).collect(),
            program: agent.display().to_string(),
            properties: vec![("unstable-node-delay", "\"0s\"".to_owned())],
        };
        let trial = Trial::new(watch::now_ms(), nodes, &AGENTS, site, rng.fork());
        Ok(DrawnRun { sandbox, nodes, trial, rng, calls: Vec::new(), reader: CallReader::default(), steps: Vec::new() })
    }

    /// Runs the scenario to its end.
    fn finish(&mut self) -> Result<(), String> {
        self.begin(&Step::Apply)?;
        loop {
            match self.observe()? {
                Progress::Passed => match self.trial.next_step(watch::now_ms(), &self.calls) {
                    Some(step) => self.begin(&step)?,
                    None => return Ok(()),
                },
                _ => std::thread::sleep(CHECK_INTERVAL),
            }
        }
    }

    fn observe(&mut self) -> Result<Progress, String> {
        let busy = self.nodes.iter().find_map(|node| {
            // `paceline wait` would also observe each start.
            let is_idle = self.sandbox.wait_for_status(node, "an idle cluster", |it| it["activity"] == "idle");
            is_idle.err()
        });
        if busy.is_some() {
            self.start_daemons()?;
        }
        let services = Services::lock(&self.sandbox.base).map_err(|error| error.to_string())?;
        let running = services.running().map_err(|error| error.to_string())?;
        self.reader.read(&services, &mut self.calls).map_err(|error| error.to_string())?;
        drop(services);
        let seen = Observation {
            now_ms: watch::now_ms(),
            busy: busy.as_deref(),
            running: &running,
            calls: &self.calls,
            delay_ms: MONITOR_DELAY_MS,
        };
        self.trial.observe(seen).map_err(|broken| {
            let role = |it: &Instance| if it.promoted { " (promoted)" } else { "" };
            let running = running.iter().map(|it| format!("{} on {}{}", it.place.service, it.place.node, role(it)));
            format!("{broken}\nrunning: {}", running.collect::<Vec<_>>().join(", "))
        })
    }

    fn begin(&mut self, step: &Step) -> Result<(), String> {
        self.steps.push(format!("{} {}", watch::now_ms(), self.trial.period().what));
        let failed = |error: std::io::Error| error.to_string();
        match step {
            Step::Apply | Step::ApplyAgain => {
                if *step == Step::Apply {
                    self.trial.write_file();
                }
                let file = self.sandbox.write(&format!("{}.toml", self.steps.len()), self.trial.text())?;
                self.change(&["apply", "--force", &file.to_string_lossy()])
            }
            Step::Restart(name) => self.try_change(&["resource", "restart", name]),
            Step::Disable(name, true) => self.change(&["resource", "disable", "--force", name]),
            Step::Disable(name, false) => self.change(&["resource", "enable", name]),
            Step::Move(name, node) => self.try_change(&["resource", "move", name, node]),
            Step::Ban(name, Some(node)) => self.change(&["resource", "ban", name, node]),
            Step::Ban(name, None) => self.change(&["resource", "clear", name]),
            Step::Mode(node, mode) => self.set_mode(node, *mode),
            Step::Maintenance(node) | Step::Update(node) => {
                self.set_mode(node, Mode::Maintenance)?;
                if matches!(step, Step::Update(_)) {
                    self.restart(node)?;
                }
                self.set_mode(node, self.trial.period().usual_mode(node))
            }
            Step::Ticket(true) => self.change(&["ticket", "grant", TICKET]),
            Step::Ticket(false) => self.change(&["ticket", "revoke", TICKET]),
            Step::Cleanup(name) => {
                let words: Vec<&str> = ["resource", "cleanup"].into_iter().chain(name.as_deref()).collect();
                self.change(&words)
            }
            Step::Kill(service) => {
                Services::lock(&self.sandbox.base).and_then(|services| services.kill(service)).map_err(failed)
            }
            Step::Crash(node) => restart_daemon(self.sandbox, node),
            Step::PowerCut(node) => {
                self.sandbox.sandbox("kill", node)?;
                std::thread::sleep(FAULT_TIME);
                self.sandbox.sandbox("start", node)
            }
            Step::Isolate(node) => {
                self.sandbox.sandbox("cut", node)?;
                std::thread::sleep(FAULT_TIME);
                self.sandbox.sandbox("heal", node)
            }
        }
    }

    fn set_mode(&mut self, node: &str, mode: Mode) -> Result<(), String> {
        let command = match mode {
            Mode::Online => "online",
            Mode::Standby => "standby",
            Mode::Maintenance => "maintenance",
        };
        self.change(&["node", command, node])
    }

    /// Stops the daemon of a node, as its service manager does, and starts it again. Returns when the node has
    /// rejoined.
    fn restart(&self, node: &str) -> Result<(), String> {
        let pid = Pid::from_raw(self.sandbox.daemon_pid(node)?);
        kill(pid, Signal::SIGTERM).map_err(|error| error.to_string())?;
        let deadline = Instant::now() + CHANGE_TIMEOUT;
        while self.sandbox.daemon_pid(node).is_ok() {
            if Instant::now() > deadline {
                return Err(format!("the daemon of {node} does not stop"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        programs::output(self.sandbox.command().args(["sandbox", "start", node]))?;
        self.sandbox.wait_for_status(node, "an idle cluster", |it| it["activity"] == "idle").map(drop)
    }

    /// Starts the daemons that have ended, as their service manager does. Fails if one has crashed.
    fn start_daemons(&self) -> Result<(), String> {
        for node in self.nodes.iter().filter(|node| self.sandbox.daemon_pid(node).is_err()) {
            self.sandbox.check_daemon(node)?;
            self.sandbox.sandbox("start", node)?;
        }
        Ok(())
    }

    /// Runs a command on a random node until it succeeds.
    fn change(&mut self, words: &[&str]) -> Result<(), String> {
        let deadline = Instant::now() + CHANGE_TIMEOUT;
        loop {
            let node = self.nodes[self.rng.usize(..self.nodes.len())];
            match self.sandbox.paceline(node, &[words, &["--yes"]].concat()) {
                Ok(_) => return Ok(()),
                Err(error) if Instant::now() > deadline => return Err(error),
                Err(_) => std::thread::sleep(CHECK_INTERVAL),
            }
        }
    }

    /// Runs a command on a random node. It may be refused: resources that do not run cannot be restarted, and some
    /// cannot move to every node.
    fn try_change(&mut self, words: &[&str]) -> Result<(), String> {
        let node = self.nodes[self.rng.usize(..self.nodes.len())];
        self.sandbox.run_on(node, &[words, &["--yes"]].concat()).map(drop)
    }

    /// Saves cluster files, logs and recorded calls. Returns a message with the path.
    fn save_files(&self, seed: u64) -> String {
        let file: PathBuf = std::env::temp_dir().join(format!("paceline-chaos-{seed}.tar.gz"));
        let mut command = Command::new("tar");
        command.arg("czf").arg(&file).arg("-C").arg(&self.sandbox.base).arg(".");
        match programs::output(&mut command) {
            Ok(_) => format!("cluster files, logs and calls: {}", file.display()),
            Err(error) => error,
        }
    }
}
