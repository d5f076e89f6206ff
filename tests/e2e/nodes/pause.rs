//! A daemon that is stopped for a while (SIGSTOP), as on a host that swaps, or during a live migration.

use crate::harness::sandbox::{NODES, Sandbox, service, with};
use crate::harness::watch;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::time::Duration;

/// Shorter than the token timeout of a sandbox, which is one second.
const SHORT: Duration = Duration::from_millis(300);

fn signal(pid: i32, signal: Signal) -> Result<(), String> {
    kill(Pid::from_raw(pid), signal).map_err(|error| format!("{signal} to {pid}: {error}"))
}

/// Two services, on the first two nodes.
fn services() -> String {
    service("web", "prefer = { alpha = 10 }\nmonitor = \"1s\"")
        + &service("mail", "prefer = { beta = 10 }\nmonitor = \"1s\"")
}

/// A pause shorter than the token timeout has no effect, on the DC as on any other node.
pub fn short() -> Result<(), String> {
    with(&services(), |sandbox| {
        let before = sandbox.status("gamma")?;
        for node in NODES {
            let pid = sandbox.daemon_pid(node)?;
            signal(pid, Signal::SIGSTOP)?;
            std::thread::sleep(SHORT);
            signal(pid, Signal::SIGCONT)?;
        }
        sandbox.check_cluster(&NODES)?;
        let after = sandbox.status("gamma")?;
        for what in ["view", "dc", "resources", "nodes", "fencing"] {
            if before[what] != after[what] {
                return Err(format!("after short pauses {what} is {}, before it was {}", after[what], before[what]));
            }
        }
        Ok(())
    })
}

/// A node that does not resume is fenced, and its services are recovered on other nodes. After a restart it rejoins.
fn frozen(node: &str, name: &str, at: &str) -> Result<(), String> {
    // `off` instead of `reboot`: a sandbox host reboots so fast that it could be back before its fence agent has ended.
    with(&(services() + "\n[properties]\nfencing-action = \"off\"\n"), |sandbox| {
        let mark = watch::now_ms();
        signal(sandbox.daemon_pid(node)?, Signal::SIGSTOP)?;
        sandbox.wait_for_event(at, mark, &[&format!("{node} is lost"), "waiting for fencing"])?;
        sandbox.wait_for_event(at, mark, &[&format!("fencing of {node} requested")])?;
        sandbox.wait_for_event(at, mark, &[&format!("{node} is confirmed off"), "with power"])?;
        let started = sandbox.wait_for_event(at, mark, &[&format!("start {name} on"), "ok"])?;
        println!("frozen {node}: {name} runs on another node {} ms after the freeze", started.wall_ms - mark);
        sandbox.sandbox("start", node)?;
        sandbox.wait_for_status(at, &format!("{node} online again"), |status| watch::is_online(status, node))?;
        sandbox.wait_for_agreement(&NODES)?;
        sandbox.running_node(name)?;
        sandbox.check_cluster(&NODES)
    })
}

/// Freezes alpha, the DC.
pub fn frozen_dc() -> Result<(), String> {
    frozen("alpha", "web", "gamma")
}

pub fn frozen_member() -> Result<(), String> {
    frozen("beta", "mail", "alpha")
}

/// The daemon of a node is paused while its fence device is broken: recovery waits and reports the reason. When the
/// daemon resumes, it detects the pause and rejoins, and no service has run twice.
pub fn sleepwalker() -> Result<(), String> {
    with(&services(), |sandbox| {
        for node in ["alpha", "beta"] {
            pause_node(sandbox, node, "gamma")?;
        }
        Ok(())
    })
}

fn pause_node(sandbox: &Sandbox, node: &str, at: &str) -> Result<(), String> {
    let name = if node == "alpha" { "web" } else { "mail" };
    let pid = sandbox.daemon_pid(node)?;
    let mark = watch::now_ms();
    sandbox.break_fencing(node)?;
    signal(pid, Signal::SIGSTOP)?;
    sandbox.wait_for_event(at, mark, &[&format!("fencing of {node} by"), "failed", "no reply"])?;
    let tried = |status: &serde_json::Value| status["fencing"][0]["failed_attempts"].as_u64() >= Some(2);
    let status = sandbox.wait_for_status(at, "a second attempt", tried)?;
    let (state, resource) = (watch::node_state(&status, node), watch::resource(&status, name));
    if state != "unclean" || resource["state"] != "blocked" {
        return Err(format!("{node} is {state} while it cannot be fenced; its resource: {resource:#}"));
    }
    sandbox.expect_status_text(at, &[node, "UNCLEAN", "no reply", "DOWN", &format!("once {node} is confirmed off")])?;
    if sandbox.running_nodes(name) != [node] {
        return Err(format!("{name} runs on {:?} although {node} is not confirmed off", sandbox.running_nodes(name)));
    }

    signal(pid, Signal::SIGCONT)?;
    let woken = sandbox.wait_for_event(node, mark, &["this node did not run for", "no other node is suspected"])?;
    println!("sleepwalker: {node} reports: {}", woken.text);
    sandbox.wait_for_event(at, mark, &[&format!("{node} is online again")])?;
    sandbox.wait_for_status(at, &format!("{node} online again"), |status| watch::is_online(status, node))?;
    sandbox.repair_fencing(node)?;
    sandbox.check_cluster(&NODES)?;
    if sandbox.daemon_pid(node)? != pid {
        return Err(format!("the daemon of {node} has been restarted"));
    }
    sandbox.running_node(name).map(drop)
}
