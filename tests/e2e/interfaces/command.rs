//! Replies of commands without a daemon, without quorum, and without anything to change. Also measures commands.

use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::watch;
use std::time::{Duration, Instant};

/// Number of runs of each measured command.
const RUNS: usize = 20;
/// Maximum duration of the fastest run. The real figures are printed.
const SLOW: Duration = Duration::from_millis(100);

/// Runs commands on a node whose daemon is dead, then on a node that has lost the others.
pub fn nobody() -> Result<(), String> {
    with(&service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\""), |sandbox| {
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        for command in [&["status"][..], &["wait", "--timeout", "5s"], &["node", "standby", "alpha"]] {
            sandbox
                .run_on("gamma", command)?
                .expect_output(3, &["cannot reach the daemon", "hint:", "check the daemon"])?;
        }
        sandbox.wait_for_event("alpha", mark, &["gamma is confirmed off"])?;
        sandbox.check_cluster(&["alpha", "beta"])?;

        let mark = watch::now_ms();
        sandbox.sandbox("kill", "beta")?;
        sandbox.wait_for_event("alpha", mark, &["not quorate: 1 of 3 votes, 2 needed"])?;
        let (ended, lost) = sandbox.apply_mark("alpha")?;
        ended.expect_output(4, &["not quorate: 1 of 3 votes, 2 needed", "hint:"])?;
        sandbox.run_on("alpha", &["node", "standby", "alpha"])?.expect_output(4, &["not quorate", "hint:"])?;
        sandbox.run_on("alpha", &["quorum", "status"])?.expect_output(4, &["2"])?;
        sandbox.expect_status_text("alpha", &["alpha has no quorum"])?;
        // A node without quorum stops its services, because the other nodes may have quorum and run them.
        sandbox.wait_for_event("alpha", mark, &["stop web on alpha", "ok"])?;
        if !sandbox.running_nodes("web").is_empty() {
            return Err("a node without quorum runs a service".to_owned());
        }

        sandbox.sandbox("start", "beta")?;
        sandbox.sandbox("start", "gamma")?;
        let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
        sandbox.wait_for_status("alpha", "all nodes online", all)?;
        sandbox.wait_for_agreement(&NODES)?;
        if sandbox.has_mark("alpha", lost)? {
            return Err("the refused change is active".to_owned());
        }
        sandbox.running_node("web")?;
        sandbox.check_cluster(&NODES)
    })
}

/// Applies the same file twice, and measures frequently used commands.
pub fn twice_and_fast() -> Result<(), String> {
    let services: String = (0..10).map(|number| service(&format!("service-{number}"), "monitor = \"10s\"")).collect();
    with(&services, |sandbox| {
        let file = sandbox.write("same.toml", &sandbox.cluster_file())?;
        let file = file.to_string_lossy();
        sandbox.paceline("alpha", &["apply", &file])?;
        let before = sandbox.status("alpha")?["revision"].clone();
        for node in NODES {
            sandbox.run_on(node, &["apply", &file])?.expect_output(0, &["nothing changed", "already active"])?;
        }
        sandbox.run_on("alpha", &["plan", &file])?.expect_output(0, &["Nothing would be started, stopped or moved"])?;
        if sandbox.status("alpha")?["revision"] != before {
            return Err("applying the same file again made a new configuration".to_owned());
        }
        sandbox.status_text("beta")?;
        sandbox.wait_for_agreement(&NODES)?;
        fast(sandbox, &["status"])?;
        fast(sandbox, &["plan", &file])?;
        sandbox.check_cluster(&NODES)
    })
}

/// Fails if even the fastest run of a command is slow: the other runs may have waited for the processor.
fn fast(sandbox: &Sandbox, arguments: &[&str]) -> Result<(), String> {
    let mut times = Vec::new();
    for _ in 0..RUNS {
        let started = Instant::now();
        sandbox.paceline("beta", arguments)?;
        times.push(started.elapsed());
    }
    times.sort();
    let (best, median, worst) = (times[0], times[RUNS / 2], times[RUNS - 1]);
    println!("paceline {}: best {best:.1?}, median {median:.1?}, worst {worst:.1?} of {RUNS} runs", arguments[0]);
    if best < SLOW { Ok(()) } else { Err(format!("paceline {} takes at least {best:?}", arguments[0])) }
}
