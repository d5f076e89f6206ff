//! `fence_sandbox`: the fence agent of a sandbox, which is this program under another name.
//!
//! It uses the standard-input interface of fence agents: `name=value` lines, exit status 0 for success, and 2 if
//! `status` finds the node off. `off` succeeds only if the power supply confirms that no process is left. If there is
//! no reply, it fails, because processes may still be running.

use crate::fence_agent;
use crate::sandbox::layout::Layout;
use crate::sandbox::machine::{MachineReply, MachineRequest};
use config::NodeId;
use std::collections::BTreeMap;
use std::path::Path;

/// Name of the program, and of the agent in a cluster file.
pub(crate) const AGENT_NAME: &str = "fence_sandbox";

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
pub(crate) fn run() -> u8 {
    fence_agent::serve(run_action)
}

fn run_action(given: &BTreeMap<String, &str>) -> fence_agent::AgentResult {
    let failed = |text: String| (1, String::new(), text);
    let action = given.get("action").or_else(|| given.get("option")).copied().unwrap_or("reboot");
    if action == "metadata" {
        return (
            0,
            fence_agent::with_actions(METADATA, &["on", "off", "reboot", "status", "monitor", "list", "metadata"]),
            String::new(),
        );
    }
    let Some(dir) = given.get("socket-dir") else {
        return failed("the parameter socket-dir is missing: the directory of the sandbox".to_owned());
    };
    let layout = Layout::find(Some(Path::new(dir)));
    match action {
        "monitor" | "list" => match layout.description() {
            Err(failure) => failed(failure.to_string()),
            Ok(_) if action == "monitor" => (0, String::new(), String::new()),
            Ok(found) => (0, found.seats.iter().map(|seat| format!("{},\n", seat.name)).collect(), String::new()),
        },
        "on" | "off" | "reboot" | "status" => {
            let plug = given.get("plug").or_else(|| given.get("port")).copied().unwrap_or_default();
            match NodeId::new(plug) {
                Ok(node) => switch_power(&layout, &node, action),
                Err(error) => failed(format!("the parameter plug does not name a node ({plug:?}): {error}")),
            }
        }
        other => failed(format!("unknown action {other:?}")),
    }
}

fn switch_power(layout: &Layout, node: &NodeId, action: &str) -> fence_agent::AgentResult {
    let request = match action {
        "on" => MachineRequest::On,
        "off" => MachineRequest::Off,
        "reboot" => MachineRequest::Reboot,
        _ => MachineRequest::Status,
    };
    match request.send(layout, node) {
        Err(error) => (1, String::new(), format!("no reply from the power supply of {node}: {error}")),
        Ok(MachineReply { error: Some(error), .. }) => {
            (1, String::new(), format!("{action} of {node} failed: {error}"))
        }
        Ok(answer) => match (request, answer.on) {
            (MachineRequest::Status, true) => (0, "Status: ON\n".to_owned(), String::new()),
            (MachineRequest::Status, false) => (2, "Status: OFF\n".to_owned(), String::new()),
            (MachineRequest::Off, true) => (1, String::new(), format!("{node} is still on")),
            _ => (0, format!("Success: {action} of {node}, {} processes killed\n", answer.killed), String::new()),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fence_agent::parameters;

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
            let (status, _, err) = run_action(&parameters(&input));
            assert_eq!(status, 1, "{input}");
            assert!(err.contains(expected), "{input}: {err}");
        }
    }

    #[test]
    fn describes_itself() {
        let (status, out, _) = run_action(&parameters("action=metadata\n"));
        assert_eq!(status, 0);
        assert!(out.contains("<resource-agent name=\"fence_sandbox\""));
    }
}
