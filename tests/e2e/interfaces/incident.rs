//! The host with the address fails, then all hosts are restarted. The cluster still reports the incident, with the
//! outage that a client has measured.

use crate::harness::client::{Client, ClientRequest};
use crate::harness::hosts::{Hosts, NODES, SERVICE};
use crate::harness::sandbox::{Sandbox, service, with};
use crate::harness::watch;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;
use std::time::{Duration, Instant};

/// Maximum difference between the reported outage and the measured one.
const DIFFERENCE: Duration = Duration::from_millis(100);

/// Client timeout for a reply. The measured outage can be too long by up to this much.
const ANSWER: Duration = Duration::from_millis(25);

/// A web server on each host, and the address that clients use on one of them.
fn services() -> String {
    format!(
        r#"[resources.address]
agent   = "address"
params  = {{ ip = "{SERVICE}", cidr_netmask = 24, nic = "eth0" }}
monitor = "5s"

[resources.site]
agent   = "ocf:heartbeat:nginx"
monitor = "5s"

[clones.sites]
resource = "site"
"#
    )
}

/// Returns the first incident. The power cut of all hosts is a second one.
fn read_first(hosts: &Hosts, node: &str, more: &[&str]) -> Result<Value, String> {
    let text = hosts.paceline(node, &[&["incident", "1", "--json"], more].concat())?;
    serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"))
}

pub fn reported_after_restart() -> Result<(), String> {
    let mut hosts = Hosts::start_with_switch("incident", &services())?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let holders = hosts.address_holders();
    let [victim] = holders[..] else { return Err(format!("the address is on {holders:?}\n{}", hosts.logs())) };
    let survivors: Vec<&str> = NODES.into_iter().filter(|node| *node != victim).collect();
    let client = Client::start_with_timeout(&hosts.network_of("client"), ClientRequest::Page, ANSWER)?;
    client.next_reply(Duration::from_secs(10)).map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    hosts.cut_power(victim)?;
    let measured = client
        .outage(Duration::from_millis(300), Duration::from_secs(20))
        .map_err(|error| format!("{error}\n{}", hosts.logs()))?;
    drop(client);
    hosts.wait_until_idle(survivors[0], survivors.len())?;

    let first = read_first(&hosts, survivors[0], &[])?;
    for node in &survivors {
        hosts.cut_power(node)?;
    }
    for node in NODES {
        hosts.boot(node)?;
    }
    hosts.wait_until_idle(survivors[0], NODES.len())?;
    for node in &survivors {
        let later = read_first(&hosts, node, &[])?;
        if later["id"] != first["id"] || later["cause"] != format!("{victim} was lost") {
            return Err(format!("{node} reports another incident than {}: {later:#}", first["id"]));
        }
        let outages = later["outages"].as_array().cloned().unwrap_or_default();
        let address = outages.iter().find(|outage| outage["service"] == "address");
        let down = address.and_then(|outage| outage["down_ms"].as_u64()).map(Duration::from_millis);
        let down = down.ok_or_else(|| format!("{node} does not report the outage of the address: {later:#}"))?;
        println!("{node}: the address was down for {} ms; measured: {} ms", down.as_millis(), measured.as_millis());
        if down.abs_diff(measured) > DIFFERENCE {
            return Err(format!(
                "reported and measured outage differ by more than {} ms: {later:#}",
                DIFFERENCE.as_millis()
            ));
        }
        if outages.len() != 1 {
            return Err(format!("the web server kept running on the other hosts and should have no outage: {later:#}"));
        }
    }

    // A report shows the same incident without the cluster.
    let report = hosts.directory.join("report.tar.gz").display().to_string();
    hosts.paceline(survivors[0], &["report", "--out", &report])?;
    let from = ["--from", &report];
    if read_first(&hosts, "nobody", &from)? != read_first(&hosts, survivors[0], &[])? {
        return Err("the report shows another incident than the daemon".to_owned());
    }
    let shown = hosts.paceline("nobody", &["incident", "last", "--from", &report])?;
    println!("{shown}");
    let status = hosts.paceline("nobody", &["status", "--from", &report])?;
    if !status.contains(victim) || !shown.contains("Services that were down") {
        return Err(format!("the report is incomplete:\n{status}\n{shown}"));
    }

    // A report can also be created while the daemon is dead.
    hosts.cut_power(survivors[0])?;
    let state = hosts.directory.join("bundle").join(survivors[0]).join("state").display().to_string();
    let report = hosts.directory.join("dead.tar.gz").display().to_string();
    hosts.paceline(survivors[0], &["report", "--out", &report, "--state-directory", &state])?;
    let later = read_first(&hosts, "nobody", &["--from", &report])?;
    if later["id"] == first["id"] { Ok(()) } else { Err(format!("the report of a dead daemon shows {later:#}")) }
}

/// Time limit for `paceline incident` while all other nodes are off.
const ALONE: Duration = Duration::from_secs(8);

/// Returns the incidents that a node reports: ID, cause, and downtime of `web`.
fn reported_incidents(sandbox: &Sandbox, node: &str) -> Result<Vec<(Value, Value, Value)>, String> {
    let text = sandbox.paceline(node, &["incident", "--json"])?;
    let all: Vec<Value> = serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"))?;
    let one = |incident: &Value| {
        let down = incident["outages"][0]["down_ms"].clone();
        (incident["id"].clone(), incident["cause"].clone(), down)
    };
    Ok(all.iter().map(one).collect())
}

/// After a power cut a node reports what it missed. If the other nodes are off, it reports that they know more.
pub fn reported_by_a_node_that_was_off() -> Result<(), String> {
    with(&service("web", "prefer = { gamma = 10 }\nmonitor = \"1s\""), |sandbox| {
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "gamma")?;
        sandbox.wait_for_event("alpha", mark, &["start web on", "ok"])?;
        sandbox.wait_for_agreement(&["alpha", "beta"])?;
        let mark = watch::now_ms();
        let [(_, process)] = watch::service_processes(&sandbox.dir, "web")[..] else {
            return Err("web should run once".to_owned());
        };
        kill(Pid::from_raw(process), Signal::SIGKILL).map_err(|error| format!("the process of web: {error}"))?;
        sandbox.wait_for_event("alpha", mark, &["start web on", "ok"])?;
        sandbox.wait_for_agreement(&["alpha", "beta"])?;
        let there = reported_incidents(sandbox, "alpha")?;
        if there.len() != 2 || there[0].1 != "gamma was lost" || there.iter().any(|(_, _, down)| !down.is_u64()) {
            return Err(format!("unexpected incidents on alpha: {there:?}"));
        }

        sandbox.sandbox("start", "gamma")?;
        sandbox.wait_for_status("gamma", "all nodes online", |status| {
            NODES.iter().all(|node| watch::is_online(status, node))
        })?;
        sandbox.wait_for_agreement(&NODES)?;
        let (there, shown) = (reported_incidents(sandbox, "alpha")?, reported_incidents(sandbox, "gamma")?);
        if shown != there {
            return Err(format!("gamma, which was off, reports {shown:?}; alpha reports {there:?}"));
        }
        sandbox
            .run_on("gamma", &["incident", "last"])?
            .expect_output(0, &["; reported by alpha\n", "Services that were down"])?;
        let all = sandbox.run_on("gamma", &["incident"])?;
        all.expect_output(0, &["gamma was lost"])?;
        if all.err.contains("other nodes know") {
            return Err(format!("gamma has all incidents, but reports that other nodes know more: {}", all.err));
        }

        for node in ["alpha", "beta"] {
            sandbox.sandbox("kill", node)?;
        }
        let alone = Instant::now();
        sandbox.run_on("gamma", &["incident"])?.expect_output(
            0,
            &["for earlier failures, run this command on another \
         node"],
        )?;
        let took = alone.elapsed();
        if took < ALONE { Ok(()) } else { Err(format!("gamma waited {took:.1?} for members that are off")) }
    })
}
