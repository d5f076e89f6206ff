//! A fence device that cannot switch power: it closes a host's port, and must open it when the host is back. The agent
//! uses Debian's library for fence agents, like the agents of real switches and disks.

use crate::harness::hosts::{Hosts, NODES};
use std::time::{Duration, Instant};

/// Files that the test requires.
pub const NEEDED: &[&str] = &["/usr/sbin/nft", "/usr/share/fence/fencing.py"];

/// Fence agent that supports `off` and `on`, but not `reboot`. A port is closed while its file exists.
const AGENT: &str = r#"#!/usr/bin/python3
import os, sys
sys.path.append("/usr/share/fence")
from fencing import *
from fencing import run_delay

def port(options):
    return "@DIRECTORY@/closed-" + options["--plug"]

def status(_, options):
    return "off" if os.path.exists(port(options)) else "on"

def switch(_, options):
    if options["--action"] == "off":
        open(port(options), "w").close()
    else:
        os.remove(port(options))

wanted = ["fabric_fencing", "port", "no_login", "no_password"]
options = check_input(wanted, process_input(wanted))
show_docs(options, {"shortdesc": "Ports of the test hosts", "longdesc": "Ports", "vendorurl": ""})
run_delay(options)
sys.exit(fence_action(None, options, switch, status, None))
"#;

/// The resource `disk` writes through the port, so it cannot start while the port is closed.
const CLUSTER: &str = r#"[fencing.ports]
agent = "fence_port"
accept-lock-out-only = true
nodes = ["alpha", "beta", "gamma"]

[properties]
fencing-reaction = "panic"

[resources.disk]
start = '''[ ! -e "@DIRECTORY@/closed-$PACELINE_NODE" ] || { echo "the port is closed" >&2; exit 1; }
touch /run/disk'''
stop = "rm -f /run/disk"
check = "test -e /run/disk"
monitor = "1s"
stickiness = 0
prefer = { gamma = 100 }
"#;

/// A host that crashes is fenced by the first attempt, although the configured action is `reboot`. It is unfenced
/// before its service starts there again.
pub fn closed_and_opened() -> Result<(), String> {
    let mut hosts = Hosts::with("port", &[("fence_port", AGENT)], CLUSTER)?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let closed = |hosts: &Hosts| hosts.directory.join("closed-gamma").exists();
    runs_on(&hosts, "gamma")?;
    hosts.cut_power("gamma")?;
    hosts.wait_until_idle("alpha", NODES.len() - 1)?;
    let history = hosts.paceline("alpha", &["fencing", "history"])?;
    println!("{history}");
    if history.contains("FAILED") || !history.contains("off of gamma") || !closed(&hosts) {
        return Err(format!("gamma was not fenced by the first attempt:\n{history}{}", hosts.logs()));
    }
    if runs_on(&hosts, "gamma").is_ok() {
        return Err(format!("disk still counts as running on gamma\n{}", hosts.logs()));
    }
    hosts.boot("gamma")?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let events = hosts.paceline("alpha", &["events", "gamma"])?;
    if closed(&hosts) || !events.contains("gamma was unfenced by ports") {
        return Err(format!("gamma was not unfenced:\n{events}"));
    }
    runs_on(&hosts, "gamma").map_err(|why| format!("{why}\n{events}"))?;
    let failures = status(&hosts)?["failures"].clone();
    if failures != serde_json::json!([]) {
        return Err(format!("disk was started before the port was open: {failures:#}"));
    }
    resume_after_fencing(&hosts)
}

/// A host that hung while its port was closed learns of the fencing when it resumes. It then resets itself.
fn resume_after_fencing(hosts: &Hosts) -> Result<(), String> {
    hosts.freeze("gamma")?;
    hosts.wait_until_idle("alpha", NODES.len() - 1)?;
    hosts.resume("gamma")?;
    let began = Instant::now();
    while hosts.is_on("gamma") {
        if began.elapsed() > Duration::from_secs(10) {
            return Err(format!("gamma was fenced but still runs\n{}", hosts.logs()));
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

fn status(hosts: &Hosts) -> Result<serde_json::Value, String> {
    serde_json::from_str(&hosts.paceline("alpha", &["status", "--json"])?).map_err(|error| error.to_string())
}

fn runs_on(hosts: &Hosts, node: &str) -> Result<(), String> {
    let places = status(hosts)?["resources"][0]["nodes"].clone();
    if places == serde_json::json!([node]) { Ok(()) } else { Err(format!("disk runs on {places}, not on {node}")) }
}
