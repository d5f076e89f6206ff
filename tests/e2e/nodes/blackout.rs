//! A power cut of all nodes at once: acknowledged changes survive, and the services run again.

use crate::harness::sandbox::{NODES, service, with};
use crate::harness::watch;
use std::process::Stdio;

/// Cuts the power three times, each time after a change through another node.
pub fn everything() -> Result<(), String> {
    with(&(service("web", "monitor = \"1s\"") + &service("mail", "monitor = \"1s\"")), |sandbox| {
        for through in NODES {
            let (ended, acknowledged) = sandbox.apply_mark(through)?;
            ended.expect_output(0, &["stored on a quorum of nodes"])?;
            let mut cuts = Vec::new();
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
        }
        sandbox.check_cluster(&NODES)
    })
}
