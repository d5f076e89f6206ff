//! Tests a unit that crashes just after each start, on hosts with systemd.

use crate::harness::hosts::{Hosts, NODES};
use api::summary::Summary;
use std::time::{Duration, Instant};

/// Unit that exits after a second while `/run/bad` exists, and otherwise creates `/run/worker/ready`.
const UNIT: &str = "[Service]\nRuntimeDirectory=worker\n\
                    ExecStart=/bin/sh -c 'sleep 1; ! test -e /run/bad && touch /run/worker/ready && exec sleep 1d'\n";

const WORKER: &str =
    "[resources.worker]\nagent = \"systemd:worker\"\nprefer = { alpha = 100 }\nmin-healthy-time = '10s'\n";

fn status(hosts: &Hosts) -> Result<Summary, String> {
    serde_json::from_str(&hosts.paceline("beta", &["status", "--json"])?).map_err(|it| it.to_string())
}

fn wait_for<T>(hosts: &Hosts, what: &str, find: impl Fn() -> Option<T>) -> Result<T, String> {
    let deadline = Instant::now() + Duration::from_secs(400);
    while Instant::now() < deadline {
        if let Some(found) = find() {
            return Ok(found);
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Err(format!("timed out waiting for {what}\n{}", hosts.paceline("beta", &["status"])?))
}

fn expect_one_problem_and_incident(hosts: &Hosts) -> Result<(), String> {
    let problems = status(hosts)?.problems;
    let incident = hosts.paceline("beta", &["incident", "last"])?;
    if problems.len() != 1 || !incident.contains("Incident 1:") {
        return Err(format!("a crash loop must be one problem and one incident: {problems:#?}\n{incident}"));
    }
    Ok(())
}

/// The unit leaves a node with a bad file. With that file on all nodes, it returns when the file is removed.
pub fn moves_and_returns() -> Result<(), String> {
    let hosts = &Hosts::with_systemd("crash-loop", WORKER, |it| it.write("etc/systemd/system/worker.service", UNIT))?;
    let working = || NODES.into_iter().find(|node| hosts.run(node, &["test", "-e", "/run/worker/ready"]).is_ok());
    hosts.wait_until_idle("alpha", NODES.len())?;
    wait_for(hosts, "the worker on alpha", || working().filter(|node| *node == "alpha"))?;

    hosts.run("alpha", &["touch", "/run/bad"])?;
    hosts.run("alpha", &["systemctl", "kill", "--signal=KILL", "worker.service"])?;
    wait_for(hosts, "the worker on another node", || working().filter(|node| *node != "alpha"))?;
    expect_one_problem_and_incident(hosts)?;
    let explained = hosts.paceline("beta", &["explain", "worker"])?;
    if !Vec::from_iter(explained.split_whitespace()).join(" ").contains("a crash loop") {
        return Err(format!("explain lacks the reason for the move:\n{explained}"));
    }

    NODES.iter().try_for_each(|node| hosts.run(node, &["touch", "/run/bad"]).map(drop))?;
    match hosts.paceline("beta", &["resource", "restart", "worker", "--wait"]) {
        Err(error) if error.contains("worker failed on") => {}
        result => return Err(format!("a restart into a crash loop must fail: {result:?}")),
    }
    let has_looped = |it: &Summary| it.failures.iter().filter(|it| it.count >= 3).count() == NODES.len();
    wait_for(hosts, "a crash loop on each node", || status(hosts).ok().filter(has_looped))?;
    NODES.iter().try_for_each(|node| hosts.run(node, &["rm", "/run/bad"]).map(drop))?;
    wait_for(hosts, "the return of the worker", working).map(drop)
}
