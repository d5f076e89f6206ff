//! `fence_sandbox`: the fence agent of a sandbox, which is this program under another name.
//!
//! It uses the standard-input interface of fence agents: `name=value` lines, exit status 0 for success, and 2 if
//! `status` finds the node off. `off` succeeds only if the power supply confirms that no process is left. If there is
//! no reply, it fails, because processes may still be running.

use crate::machine::MachineRequest;
use client::sandbox::Layout;
use config::NodeId;
use std::collections::BTreeMap;
use std::path::Path;

/// Name of the program, and of the agent in a cluster file.
pub const AGENT_NAME: &str = "fence_sandbox";

/// Metadata up to the last parameter.
const METADATA: &str = r#"<?xml version="1.0" ?>
<resource-agent name="fence_sandbox" shortdesc="Power switch of a paceline sandbox">
  <longdesc>Switches the nodes of a paceline sandbox off and on. Off kills all processes of the node.</longdesc>
  <parameters>
    <parameter name="action" unique="0" required="1">
      <content type="string" default="reboot"/>
      <shortdesc lang="en">off, on, reboot, status, monitor, list or metadata</shortdesc>
    </parameter>
    <parameter name="plug" unique="0" required="1">
      <content type="string"/>
      <shortdesc lang="en">Name of the node</shortdesc>
    </parameter>
    <parameter name="socket-dir" unique="0" required="1">
      <content type="string"/>
      <shortdesc lang="en">Directory of the sandbox</shortdesc>
    </parameter>"#;

/// Runs the fence agent; returns the exit status.
pub fn run() -> u8 {
    fencing_agents::serve(run_action)
}

fn run_action(given: &BTreeMap<String, &str>) -> Result<fencing_agents::AgentResult, String> {
    let action = given.get("action").or_else(|| given.get("option")).copied().unwrap_or("reboot");
    if action == "metadata" {
        let actions = ["on", "off", "reboot", "status", "monitor", "list", "metadata"];
        return Ok((0, fencing_agents::with_actions(METADATA, &actions), String::new()));
    }
    let dir = given.get("socket-dir").ok_or("the parameter socket-dir is missing: the directory of the sandbox")?;
    let layout = Layout::find(Some(Path::new(dir)));
    match action {
        "monitor" | "list" => match layout.description() {
            Err(failure) => Err(failure.to_string()),
            Ok(_) if action == "monitor" => Ok((0, String::new(), String::new())),
            Ok(found) => Ok((0, found.seats.iter().map(|seat| format!("{},\n", seat.name)).collect(), String::new())),
        },
        "on" | "off" | "reboot" | "status" => {
            let plug = given.get("plug").or_else(|| given.get("port")).copied().unwrap_or_default();
            match NodeId::new(plug) {
                Ok(node) => switch_power(&layout, &node, action),
                Err(error) => Err(format!("the parameter plug does not name a node ({plug:?}): {error}")),
            }
        }
        other => Err(format!("unknown action {other:?}")),
    }
}

fn switch_power(layout: &Layout, node: &NodeId, action: &str) -> Result<fencing_agents::AgentResult, String> {
    let request = match action {
        "on" => MachineRequest::On,
        "off" => MachineRequest::Off,
        "reboot" => MachineRequest::Reboot,
        _ => MachineRequest::Status,
    };
    let answer =
        request.send(layout, node).map_err(|error| format!("no reply from the power supply of {node}: {error}"))?;
    if let Some(error) = answer.error {
        return Err(format!("{action} of {node} failed: {error}"));
    }
    match (request, answer.on) {
        (MachineRequest::Status, true) => Ok((0, "Status: ON\n".to_owned(), String::new())),
        (MachineRequest::Status, false) => Ok((2, "Status: OFF\n".to_owned(), String::new())),
        (MachineRequest::Off, true) => Err(format!("{node} is still on")),
        _ => Ok((0, format!("Success: {action} of {node}, {} processes killed\n", answer.killed), String::new())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencing_agents::call_agent;

    #[test]
    fn every_mistake_is_a_failure_that_says_what_is_wrong() {
        let dir = tempfile::tempdir().unwrap();
        let place = format!("socket-dir={}\n", dir.path().display());
        for (input, expected) in [
            ("action=off\nplug=alpha\n".to_owned(), "socket-dir is missing"),
            (format!("{place}action=off\n"), "does not name a node"),
            (format!("{place}action=off\nplug=../alpha\n"), "does not name a node"),
            (format!("{place}action=explode\nplug=alpha\n"), "unknown action"),
            (format!("{place}action=off\nplug=alpha\n"), "no reply from the power supply"),
            (format!("{place}action=monitor\n"), "no sandbox"),
        ] {
            let (status, _, err) = call_agent(run_action, &input);
            assert_eq!(status, 1, "{input}");
            assert!(err.contains(expected), "{input}: {err}");
        }
    }

    #[test]
    fn describes_itself() {
        let (status, out, _) = call_agent(run_action, "action=metadata\n");
        assert_eq!(status, 0);
        assert!(out.contains("<resource-agent name=\"fence_sandbox\""));
    }
}
