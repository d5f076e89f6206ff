//! A daemon is killed and restarted before its node is fenced: the services keep running.

use crate::harness::sandbox::{self, NODES, POLL_INTERVAL, Sandbox, WAIT_TIMEOUT};
use crate::harness::watch;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::collections::BTreeMap;
use std::fs;
use std::time::{Duration, Instant, SystemTime};

/// Number of services of each kind.
const EACH: usize = 34;

/// Delay before the daemon is restarted. systemd takes less, and the other nodes detect the end of the daemon sooner.
const RESTART: Duration = Duration::from_millis(300);

/// Agent that the test requires.
pub const AGENT: &str = "/usr/lib/ocf/resource.d/heartbeat/Dummy";

/// Returns the services. Each one writes a file when it starts, and only then.
fn services() -> String {
    let one = |number: usize| {
        let file = |kind: &str| format!("@DIRECTORY@/{kind}-{number}.started");
        let (program, lines, agent) = (file("program"), file("lines"), file("agent"));
        format!(
            r#"
[resources.program-{number}]
run = "echo $$ >>{program}; exec sleep infinity"
prefer = {{ beta = 100 }}
[resources.lines-{number}]
start = "echo >>{lines}"
stop = "rm -f {lines}"
check = "test -e {lines}"
prefer = {{ beta = 100 }}
[resources.agent-{number}]
agent = "ocf:heartbeat:Dummy"
params = {{ state = "{agent}" }}
prefer = {{ beta = 100 }}
"#
        )
    };
    (0..EACH).map(one).collect()
}

/// Returns the time of each service's last start.
fn starts(sandbox: &Sandbox) -> Result<BTreeMap<String, SystemTime>, String> {
    let mut starts = BTreeMap::new();
    for entry in fs::read_dir(&sandbox.dir).map_err(|error| error.to_string())? {
        let entry = entry.map_err(|error| error.to_string())?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".started") {
            let time = entry.metadata().and_then(|known| known.modified()).map_err(|error| error.to_string())?;
            starts.insert(name, time);
        }
    }
    Ok(starts)
}

/// Kills a node's daemon, and starts it again as systemd does.
pub fn restart_daemon(sandbox: &Sandbox, node: &str) -> Result<(), String> {
    let pid = Pid::from_raw(sandbox.daemon_pid(node)?);
    kill(pid, Signal::SIGKILL).map_err(|error| error.to_string())?;
    // On a busy host, the process needs time to end. Until then, a start has no effect.
    while sandbox.daemon_pid(node) == Ok(pid.as_raw()) {
        std::thread::sleep(Duration::from_millis(5));
    }
    std::thread::sleep(RESTART);
    sandbox.sandbox("start", node)
}

/// Runs a hundred services of three kinds on one node, whose daemon is killed and restarted.
pub fn killed() -> Result<(), String> {
    sandbox::with(&services(), |sandbox| {
        sandbox.paceline("alpha", &["wait"])?;
        let before = starts(sandbox)?;
        if before.len() != 3 * EACH {
            return Err(format!("{} of {} services run", before.len(), 3 * EACH));
        }
        let (mark, killed) = (watch::now_ms(), Instant::now());
        restart_daemon(sandbox, "beta")?;
        sandbox.wait_for_event("alpha", mark, &["beta is online"])?;
        println!("the daemon of beta is back after {} ms", killed.elapsed().as_millis());
        sandbox.paceline("alpha", &["wait"])?;
        let after = starts(sandbox)?;
        let moved = before.iter().filter(|(name, time)| after.get(*name) != Some(time)).count();
        if moved > 0 {
            return Err(format!("{moved} services were restarted"));
        }
        sandbox.wait_for_agreement(&NODES)?;

        // The daemon still monitors the services.
        let file = sandbox.dir.join("program-0.started");
        let pids = || fs::read_to_string(&file).unwrap_or_default();
        let first: i32 = pids().trim().parse().map_err(|error| format!("{error}: {:?}", pids()))?;
        let ended = Instant::now();
        kill(Pid::from_raw(first), Signal::SIGKILL).map_err(|error| error.to_string())?;
        while pids().lines().count() < 2 {
            if ended.elapsed() > WAIT_TIMEOUT {
                return Err("a program that was killed later is not restarted".to_owned());
            }
            std::thread::sleep(POLL_INTERVAL.min(Duration::from_millis(5)));
        }
        println!("a killed program runs again after {} ms", ended.elapsed().as_millis());
        Ok(())
    })
}
