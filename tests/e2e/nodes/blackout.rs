//! A power cut of all nodes at once: acknowledged changes survive, the services run again, and their
//! outage is reported.

use crate::harness::answers::{incidents, outage_metrics};
use crate::harness::sandbox::{NODES, service, with};
use crate::harness::watch;
use std::process::Stdio;

/// Cuts the power three times, each time after a change through another node.
pub fn everything() -> Result<(), String> {
    with(&(service("web", "monitor = \"1s\"") + &service("mail", "monitor = \"1s\"")), |sandbox| {
        for (round, through) in (1..).zip(NODES) {
            // The daemons record the running services with a delay.
            std::thread::sleep(std::time::Duration::from_secs(1));
            let (ended, acknowledged) = sandbox.apply_mark(through)?;
            ended.expect_output(0, &["stored on a quorum of nodes"])?;
            let (mut cuts, cut_ms) = (Vec::new(), watch::now_ms());
            for node in NODES {
                let spawned = sandbox.command().args(["sandbox", "kill", node]).stdout(Stdio::null()).spawn();
                cuts.push(spawned.map_err(|error| error.to_string())?);
            }
            for mut cut in cuts {
                match cut.wait() {
                    Ok(status) if status.success() => {}
                    other => return Err(format!("a power cut failed: {other:?}")),
                }
            }
            for name in ["web", "mail"] {
                if !sandbox.running_nodes(name).is_empty() {
                    return Err(format!("{name} runs without power"));
                }
            }
            for node in NODES {
                sandbox.sandbox("start", node)?;
            }
            let all = |status: &serde_json::Value| NODES.iter().all(|node| watch::is_online(status, node));
            sandbox.wait_for_status(through, "all nodes online", all)?;
            sandbox.wait_for_agreement(&NODES)?;
            for node in NODES {
                if !sandbox.has_mark(node, acknowledged)? {
                    return Err(format!("{node} has lost an acknowledged change"));
                }
            }
            for name in ["web", "mail"] {
                sandbox.running_node(name)?;
            }
            for node in NODES {
                let all = incidents(|words| sandbox.paceline(node, words))?;
                let is_reported =
                    all.iter().any(|it| it.wall_ms.abs_diff(cut_ms) < 1_000 && !it.outages.is_empty() && !it.is_open);
                let (count, _) = outage_metrics(&sandbox.paceline(node, &["metrics"])?, "web");
                if !is_reported || count < round {
                    return Err(format!("{node} has {count} outages after the power cut at {cut_ms}: {all:#?}"));
                }
            }
        }
        sandbox.check_cluster(&NODES)
    })
}
