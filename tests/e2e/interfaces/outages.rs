//! Compares the outages that a client sees with `paceline incident` and the metrics.

use crate::harness::answers::{incidents, outage_metrics};
use crate::harness::client::{Client, ClientRequest};
use crate::harness::hosts::{Hosts, SERVICE};
use crate::harness::programs;
use std::fs;
use std::time::Duration;

/// Files that the test requires.
pub const FILES: &[&str] = &["/bin/busybox"];

/// Allowed difference: a heartbeat of 333 ms, and the timeout of a request.
const TOLERANCE_MS: u64 = 450;

const TIMEOUT: Duration = Duration::from_secs(30);

/// The server starts unless the file `broken` exists.
const TABLES: &str = r#"[nodes.r1]
addresses = ["10.77.0.9"]
role = "remote"
all-resources = true
[fencing.r1]
agent = "fence_hosts"
nodes = ["r1"]
params = { directory = "@DIRECTORY@" }
[resources.address]
agent = "address"
params = { ip = "@SERVICE@" }
[resources.site]
start = "test ! -e @DIRECTORY@/broken && { setsid busybox httpd -f </dev/null >/dev/null 2>&1 & echo $! >/run/site; }"
stop = "kill $(cat /run/site); rm -f /run/site"
check = "test -e /run/site"
[groups.web]
members = ["address", "site"]
"#;

/// Causes four outages on three hosts and a remote node, and prints a table of their lengths.
pub fn as_a_client_sees_them() -> Result<(), String> {
    let mut hosts = Hosts::start_with_switch("outages", &TABLES.replace("@SERVICE@", SERVICE))?;
    let daemon = programs::directory().join("pacelined");
    hosts.add_light_host(
        "r1",
        "10.77.0.9",
        &format!("{} --config @DIRECTORY@/bundle/r1/local.toml & wait", daemon.display()),
    )?;
    cause_outages(&mut hosts).map_err(|error| format!("{error}\n{}", hosts.logs()))
}

fn cause_outages(hosts: &mut Hosts) -> Result<(), String> {
    let [broken, agent, away] = ["broken", "agents/fence_hosts", "away"].map(|name| hosts.directory.join(name));
    let failed = |error: std::io::Error| error.to_string();
    hosts.wait_until_idle("alpha", 4)?;
    println!("| fault | client | incident | metrics |");
    compare(hosts, "failed restart", "beta", || {
        fs::write(&broken, "").map_err(failed)?;
        hosts.paceline("alpha", &["resource", "restart", "site", "--wait"]).err().ok_or("--wait has returned 0")?;
        std::thread::sleep(Duration::from_secs(2));
        fs::remove_file(&broken).map_err(failed)?;
        hosts.paceline("alpha", &["resource", "cleanup", "--wait"]).map(drop)
    })?;
    compare(hosts, "power cut of a remote node", "r1", || hosts.cut_power("r1"))?;
    compare(hosts, "power cut of a member", "beta", || hosts.cut_power("beta"))?;
    hosts.boot("beta")?;
    hosts.wait_until_idle("alpha", 3)?;
    compare(hosts, "failed fencing", "gamma", || {
        fs::rename(&agent, &away).map_err(failed)?;
        hosts.cut_power("gamma")?;
        std::thread::sleep(Duration::from_secs(4));
        fs::rename(&away, &agent).map_err(failed)
    })
}

fn compare(hosts: &Hosts, name: &str, node: &str, fault: impl Fn() -> Result<(), String>) -> Result<(), String> {
    let paceline = |words: &[&str]| hosts.paceline("alpha", words);
    paceline(&["resource", "move", "web", node, "--wait"])?;
    let (_, before) = outage_metrics(&paceline(&["metrics"])?, "site");
    let client = Client::start(&hosts.network_of("client"), ClientRequest::Page)?;
    client.next_reply(TIMEOUT)?;
    fault()?;
    let seen = client.outage(Duration::from_millis(500), TIMEOUT)?.as_millis() as u64;
    paceline(&["wait"])?;
    let outage = incidents(paceline)?.into_iter().flat_map(|it| it.outages).rfind(|it| it.service.as_str() == "site");
    let reported = outage.and_then(|it| it.down_ms).unwrap_or(0);
    let counted = outage_metrics(&paceline(&["metrics"])?, "site").1 - before;
    let row = format!("| {name} | {seen} ms | {reported} ms | {counted} ms |");
    println!("{row}");
    if seen.abs_diff(reported) <= TOLERANCE_MS && counted == reported { Ok(()) } else { Err(row) }
}
