//! Injects random faults into real daemons: power cuts, network failures, signals, operators' commands, restarts. Then
//! checks the running processes and what agents found when they were called, not the reported status.
//!
//! ```text
//! e2e chaos [--minutes N] [--nodes 3|5] [--seed S] [--files]
//! ```
//!
//! Each round injects a few faults within seconds, then repairs everything. The cluster must recover within [`REST`].
//! Then follow one command and one fault, for which the [answers](super::answers) are checked.
//! With `--files`, runs [random cluster files](super::drawn) instead.

use super::answers::JudgedRound;
use super::drawn;
use crate::harness::sandbox::{NODES, Sandbox, with_nodes};
use crate::harness::{programs, watch};
use fastrand::Rng;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fmt::Write;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Time limit for the recovery after the last fault.
const REST: Duration = Duration::from_secs(60);

const FIVE: [&str; 5] = ["alpha", "beta", "gamma", "delta", "epsilon"];

/// Remote node, which runs the same services as the members and has the same faults.
const REMOTE: (&str, &str) =
    ("far", "[nodes.far]\naddresses = [\"127.0.0.9\"]\nrole = \"remote\"\nall-resources = true\n");

/// Name of a guest, which runs the same services too.
const GUEST: &str = "inner";

/// Tables of the guest. It is a mount namespace, and its stop kills all processes in there.
const GUEST_TABLES: &str = r#"
[nodes.inner]
addresses = ["127.0.0.10"]
role      = "remote"
all-resources = true
guest-of  = "box"
[resources.box]
start = """cd @DIRECTORY@; echo start box $PACELINE_NODE >>calls; rm -rf inner/run; mkdir -p inner/run
setsid unshare --map-root-user --mount sh -ec 'mount -t tmpfs none /run; mount --bind @OCF@ /usr/lib/ocf
readlink /proc/self/ns/mnt >$PACELINE_NODE/run/box; echo $$ >inner/pid
exec @DAEMON@ --credential $PACELINE_NODE/guests/inner' </dev/null >>inner/log 2>&1 &
until [ -s $PACELINE_NODE/run/box ]; do sleep 0.01; done"""
stop = """echo stop box $PACELINE_NODE >>@DIRECTORY@/calls; cd @DIRECTORY@/$PACELINE_NODE/run; [ -e box ] || exit 0
while pids=$(find /proc/[0-9]*/ns/mnt -lname "mnt:?$(tr -cd 0-9 <box)?" 2>/dev/null | cut -d / -f 3); [ -n "$pids" ]
do kill -KILL $pids; done 2>/dev/null; rm box"""
check = "cd @DIRECTORY@; test -e $PACELINE_NODE/run/box && kill -0 $(cat inner/pid)"
monitor = "2s"
[[location]]
resource  = "box"
node      = "far"
score     = "never"
discovery = "never"
"#;

const AGENT: &str = include_str!("chaos-agent.sh");

/// Options of `e2e chaos`.
#[derive(Clone, Copy, Debug)]
struct ChaosOptions {
    minutes: u64,
    nodes: &'static [&'static str],
    seed: u64,
    files: bool,
}

impl ChaosOptions {
    fn read(mut words: impl Iterator<Item = String>) -> Result<ChaosOptions, String> {
        let mut options = ChaosOptions { minutes: 1, nodes: &NODES, seed: Rng::new().u64(..1_000_000), files: false };
        while let Some(word) = words.next() {
            if word == "--files" {
                options.files = true;
                continue;
            }
            let number = words.next().and_then(|it| it.parse::<u64>().ok()).ok_or(format!("{word} requires a number"));
            match (word.as_str(), number?) {
                ("--minutes", minutes) => options.minutes = minutes,
                ("--seed", seed) => options.seed = seed,
                ("--nodes", 3) => options.nodes = &NODES,
                ("--nodes", 5) => options.nodes = &FIVE,
                ("--nodes", other) => return Err(format!("--nodes must be 3 or 5, not {other}")),
                (other, _) => return Err(format!("unknown option {other:?}")),
            }
        }
        Ok(options)
    }
}

/// Runs `e2e chaos`.
pub fn run(words: impl Iterator<Item = String>) -> ExitCode {
    let played = ChaosOptions::read(words).and_then(|options| {
        println!("chaos: seed {}, {} nodes, {} minutes", options.seed, options.nodes.len(), options.minutes);
        let duration = Duration::from_secs(options.minutes * 60);
        if options.files { drawn::run(options.nodes, options.seed, duration) } else { run_rounds(options) }
    });
    match played {
        Ok(reported) => {
            println!("chaos: {reported}");
            ExitCode::SUCCESS
        }
        Err(error) => {
            println!("chaos: FAILED: {error}");
            ExitCode::FAILURE
        }
    }
}

fn services(sandbox: &Sandbox) -> String {
    let [ocf, daemon] = [sandbox.base.join("ocf"), programs::directory().join("pacelined")];
    let guest = GUEST_TABLES.replace("@OCF@", &ocf.to_string_lossy()).replace("@DAEMON@", &daemon.to_string_lossy());
    let mut text = format!("{}{guest}[properties]\nunstable-node-delay = \"0s\"\n", REMOTE.1);
    for (name, options) in [
        ("disk", ""),
        ("db", "monitor = \"2s\""),
        ("vm", "monitor = \"2s\"\nallow-migrate = true"),
        (
            "device",
            "operations = [{ name = \"monitor\", interval = \"2s\", role = \"promoted\" }, { name = \"monitor\", interval = \"3s\" }]",
        ),
        ("files", "monitor = \"3s\""),
        ("host", ""),
    ] {
        let params = "params = { run = \"@DIRECTORY@\" }";
        write!(text, "[resources.{name}]\nagent = \"ocf:chaos:Service\"\n{params}\n{options}\n")
            .expect("writing to a String cannot fail");
    }
    text + r#"
[groups.data]
members = ["disk", "db"]
[clones.devices]
resource = "device"
promotable = true
notify = true
[clones.hosts]
resource = "host"
[[colocation]]
dependent = "files"
primary = "devices"
primary-role = "promoted"
[[order]]
first = "devices"
first-action = "promote"
then = "files"
then-action = "start"
[defaults.operation]
timeout = "15s"
"#
}

/// Runs rounds until the time has passed. Returns a summary.
fn run_rounds(options: ChaosOptions) -> Result<String, String> {
    let nodes = &[options.nodes, &[REMOTE.0]].concat();
    with_nodes(options.nodes, REMOTE.1, |sandbox| {
        install(sandbox, nodes)?;
        sandbox.apply_services(nodes[0], &services(sandbox))?;
        wait_for_recovery(sandbox, nodes)?;
        let mut game = ChaosRun { sandbox, nodes, rng: Rng::with_seed(options.seed), reported: Vec::new() };
        let end = Instant::now() + Duration::from_secs(options.minutes * 60);
        let (mut rounds, mut faults, mut slowest) = (0, 0, Duration::ZERO);
        let (judged, mut outages) = (JudgedRound { sandbox, nodes: &[nodes, &[GUEST][..]].concat() }, 0);
        while Instant::now() < end {
            game.reported.clear();
            let count = game.rng.usize(1..6);
            for _ in 0..count {
                game.inject_fault();
                std::thread::sleep(Duration::from_millis(game.rng.u64(0..2_500)));
            }
            game.repair_all()?;
            let began = Instant::now();
            wait_for_recovery(sandbox, nodes).map_err(|error| {
                format!("{error}\nround {rounds} of seed {}:\n{}", options.seed, game.reported.join("\n"))
            })?;
            (rounds, faults, slowest) = (rounds + 1, faults + count, slowest.max(began.elapsed()));
            judged.await_health()?;
            judged.command(&mut game.rng)?;
            wait_for_recovery(sandbox, nodes)?;
            outages += judged.fault(&mut game.rng)?;
            game.repair_nodes()?;
            judged.follow_health()?;
            wait_for_recovery(sandbox, nodes)?;
        }
        let slowest = slowest.as_secs_f64();
        println!("{rounds} rounds, {faults} faults, recovery within {slowest:.1} s of the last one");
        println!("judged: {rounds} commands, and {rounds} more faults with {outages} outages");
        judged.await_health()
    })?;
    Ok("no service ran twice or started before its dependencies".to_owned())
}

/// Installs the agent on every host.
fn install(sandbox: &Sandbox, nodes: &[&str]) -> Result<(), String> {
    let failed = |error: std::io::Error| error.to_string();
    let scripts = sandbox.base.join("ocf/resource.d/chaos");
    fs::create_dir_all(&scripts).map_err(failed)?;
    let script = scripts.join("Service");
    fs::write(&script, AGENT).map_err(failed)?;
    fs::set_permissions(&script, fs::Permissions::from_mode(0o755)).map_err(failed)?;
    sandbox.set_agents(nodes, &sandbox.base.join("ocf"))
}

struct ChaosRun<'g> {
    sandbox: &'g Sandbox,
    nodes: &'g [&'static str],
    rng: Rng,
    /// Faults of this round, for error messages.
    reported: Vec<String>,
}

impl ChaosRun<'_> {
    fn random_node(&mut self) -> &'static str {
        self.nodes[self.rng.usize(..self.nodes.len())]
    }

    /// Injects one fault. This may fail, as it may for an operator: the node may be off already.
    fn inject_fault(&mut self) {
        let node = self.random_node();
        let what = match self.rng.u32(0..18) {
            0..=2 => self.machine("kill", node),
            3 => self.machine("cut", node),
            4 => self.machine("heal", node),
            5 | 6 => self.machine("start", node),
            7 => self.signal(node, Signal::SIGTERM),
            8 => self.signal(node, Signal::SIGKILL),
            9 => self.signal(node, Signal::SIGSTOP),
            10 => self.service_dies(node),
            11 | 12 => self.guest_fault(node),
            _ => self.operator(node),
        };
        let now = watch::now_ms();
        self.reported.push(format!("{now} {what}"));
    }

    fn machine(&self, what: &str, node: &str) -> String {
        let done = self.sandbox.sandbox(what, node);
        format!("sandbox {what} {node}{}", if done.is_ok() { "" } else { " (failed)" })
    }

    fn signal(&self, node: &str, signal: Signal) -> String {
        let sent = self.sandbox.daemon_pid(node).is_ok_and(|pid| kill(Pid::from_raw(pid), signal).is_ok());
        format!("{signal} to the daemon of {node}{}", if sent { "" } else { " (failed)" })
    }

    fn guest_fault(&mut self, node: &'static str) -> String {
        let Some(signal) = [Signal::SIGTERM, Signal::SIGKILL, Signal::SIGSTOP].get(self.rng.usize(..6)) else {
            let words: &[&str] = match self.rng.u32(0..3) {
                0 => &["resource", "restart", "box"],
                1 => &["resource", "move", "vm", GUEST],
                _ => &["resource", "move", "box", node],
            };
            let code = self.sandbox.run_on(self.nodes[0], words).map_or(-1, |ended| ended.code);
            return format!("paceline {} ({code})", words.join(" "));
        };
        let pid = fs::read_to_string(self.sandbox.node_file(GUEST, "pid")).unwrap_or_default();
        let sent = pid.trim().parse().is_ok_and(|pid| kill(Pid::from_raw(pid), *signal).is_ok());
        format!("{signal} to the daemon of {GUEST}{}", if sent { "" } else { " (failed)" })
    }

    fn service_dies(&mut self, node: &str) -> String {
        let name = ["disk", "db", "vm", "files", "device"][self.rng.usize(..5)];
        let pid = fs::read_to_string(self.sandbox.node_file(node, &format!("run/{name}.pid"))).unwrap_or_default();
        let died = pid.trim().parse().is_ok_and(|pid| kill(Pid::from_raw(pid), Signal::SIGKILL).is_ok());
        format!("{name} killed on {node}{}", if died { "" } else { " (failed)" })
    }

    fn operator(&mut self, through: &str) -> String {
        let (to, name) = (self.random_node(), ["data", "vm", "files", "devices"][self.rng.usize(..4)]);
        let words: Vec<&str> = match self.rng.u32(0..9) {
            0 | 1 => vec!["resource", "move", "vm", to],
            2 => vec!["resource", "clear", "vm"],
            3 => vec!["resource", "disable", name, "--yes"],
            4 => vec!["resource", "enable", name],
            5 => vec!["resource", "restart", name],
            6 => vec!["node", "standby", to],
            7 => vec!["node", "online", to],
            _ => vec!["node", "attribute", to, "weather", "fine"],
        };
        let code = self.sandbox.run_on(through, &words).map_or(-1, |ended| ended.code);
        format!("paceline --node {through} {} ({code})", words.join(" "))
    }

    /// Lets all nodes join again.
    fn repair_nodes(&mut self) -> Result<(), String> {
        for node in self.nodes {
            let _ = self.sandbox.sandbox("heal", node);
            if let Ok(pid) = self.sandbox.daemon_pid(node) {
                let _ = kill(Pid::from_raw(pid), Signal::SIGCONT);
            }
        }
        let deadline = Instant::now() + REST;
        loop {
            // A node that was stopped for a long time is fenced when it resumes, and one that got SIGTERM leaves.
            let off = self.nodes.iter().filter(|node| self.sandbox.daemon_pid(node).is_err());
            off.for_each(|node| drop(self.sandbox.sandbox("start", node)));
            let status = self.nodes.iter().find_map(|node| self.sandbox.status(node).ok());
            if status.is_some_and(|status| self.nodes.iter().all(|node| watch::is_member(&status, node))) {
                return Ok(());
            }
            if Instant::now() > deadline {
                return Err(format!("the nodes do not form one cluster:\n{}", self.reported.join("\n")));
            }
            std::thread::sleep(Duration::from_millis(200));
        }
    }

    /// Repairs all faults and reverts all changes by operators.
    fn repair_all(&mut self) -> Result<(), String> {
        let deadline = Instant::now() + REST;
        self.repair_nodes()?;
        for node in self.nodes {
            self.retry_command(&["node", "online", node], deadline)?;
        }
        for name in ["data", "vm", "files", "devices"] {
            self.retry_command(&["resource", "enable", name], deadline)?;
        }
        self.retry_command(&["resource", "clear", "vm"], deadline)?;
        self.retry_command(&["resource", "clear", "box"], deadline)?;
        self.retry_command(&["resource", "cleanup"], deadline)
    }

    /// Repeats a command until it succeeds: the members may not have formed a view yet.
    fn retry_command(&self, words: &[&str], deadline: Instant) -> Result<(), String> {
        loop {
            match self.sandbox.paceline(self.nodes[0], words) {
                Ok(_) => return Ok(()),
                Err(error) if Instant::now() > deadline => return Err(error),
                Err(_) => std::thread::sleep(Duration::from_millis(200)),
            }
        }
    }
}

/// Waits until the cluster is idle, and checks the processes.
fn wait_for_recovery(sandbox: &Sandbox, nodes: &[&str]) -> Result<(), String> {
    let deadline = Instant::now() + REST;
    loop {
        // A daemon that got SIGTERM while it was stopped only leaves after it resumes.
        let has_left = |node: &&&str| {
            let log = fs::read_to_string(sandbox.node_file(node, "machine.log")).unwrap_or_default();
            sandbox.daemon_pid(node).is_err() && log.trim_end().ends_with("exit status 0")
        };
        nodes.iter().filter(has_left).for_each(|node| drop(sandbox.sandbox("start", node)));
        let left = deadline.saturating_duration_since(Instant::now()).as_secs().max(1);
        let idle = sandbox.run_on(nodes[0], &["wait", "--timeout", &format!("{left}s")])?;
        if let Ok(broken) = fs::read_to_string(sandbox.dir.join("broken")) {
            return Err(format!("invariant violated: {broken}"));
        }
        nodes.iter().try_for_each(|node| sandbox.check_daemon(node))?;
        let wrong = misplaced_services(sandbox, &[nodes, &[GUEST]].concat());
        if idle.code == 0 && wrong.is_empty() {
            return Ok(());
        }
        if Instant::now() >= deadline {
            let status = sandbox.paceline(nodes[0], &["status"])?;
            return Err(format!(
                "not recovered after {} s: {}{}\n{status}",
                REST.as_secs(),
                wrong.join("; "),
                idle.err
            ));
        }
        std::thread::sleep(Duration::from_millis(200));
    }
}

/// Returns the services whose processes do not run where they should.
fn misplaced_services(sandbox: &Sandbox, nodes: &[&str]) -> Vec<String> {
    let is_alive = |node: &str, file: &str| {
        let pid = fs::read_to_string(sandbox.node_file(node, &format!("run/{file}"))).unwrap_or_default();
        pid.trim().parse().is_ok_and(|pid| kill(Pid::from_raw(pid), None).is_ok())
    };
    // A virtual machine that has arrived runs, even if its source node lost power before an agent could report it.
    let transient =
        |node: &&&str, name: &str| is_alive(node, &format!("{name}.pid")) || is_alive(node, &format!("{name}.arrives"));
    let places = |name: &str| -> Vec<&str> { nodes.iter().filter(|node| transient(node, name)).copied().collect() };
    let mut wrong = Vec::new();
    for name in ["disk", "db", "vm", "files", "device-promoted"] {
        if places(name).len() != 1 {
            wrong.push(format!("{name} runs on {:?}", places(name)));
        }
    }
    for (one, other) in [("disk", "db"), ("device-promoted", "files")] {
        if places(one) != places(other) {
            wrong.push(format!("{one} runs on {:?}, {other} on {:?}", places(one), places(other)));
        }
    }
    for name in ["device", "host"] {
        if places(name).len() != nodes.len() {
            wrong.push(format!("{name} runs on {:?} only", places(name)));
        }
    }
    wrong
}
