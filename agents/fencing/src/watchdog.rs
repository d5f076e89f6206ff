//! `agent = "watchdog"`: fencing without a device. A node that loses contact with the others is reset by its own
//! watchdog, and the others wait until this must have happened.
//!
//! The wait proves something only if the watchdog is armed, which must be known before the node is lost: each node
//! reports it to the others, which store it.

use super::AgentResult;
use api::control::{ControlRequest, ControlResponse};
use client::{DaemonOptions, Output, REPLY_TIMEOUT};
use config::NodeId;
use fencing::watchdog::time_until_off;
use std::collections::BTreeMap;
use std::time::Duration;

/// Metadata up to the last parameter.
const METADATA: &str = r#"<?xml version="1.0" ?>
<resource-agent name="watchdog" shortdesc="Nodes that reset themselves">
  <longdesc>A node that loses contact with the others, or whose daemon hangs, is reset by its watchdog. The others wait for twice the timeout of the watchdog, and then consider the node off.</longdesc>
  <parameters>
    <parameter name="device"><content type="string" default="/dev/watchdog"/><shortdesc lang="en">Watchdog device on each node, or "softdog", which the daemon loads</shortdesc></parameter>
    <parameter name="accept_pause_risk"><content type="boolean" default="0"/><shortdesc lang="en">Accepts that services can run twice if a node is a virtual machine and is paused</shortdesc></parameter>
    <parameter name="timeout"><content type="second" default="5"/><shortdesc lang="en">Timeout after which the watchdog resets the node; at least 5 seconds</shortdesc></parameter>"#;

pub(super) fn run_action(given: &BTreeMap<String, &str>) -> Result<AgentResult, String> {
    let action = given.get("action").copied().unwrap_or("off");
    if action == "metadata" {
        return Ok((0, super::with_actions(METADATA, &["off", "status", "monitor", "metadata"]), String::new()));
    }
    let node = given.get("nodename").copied().unwrap_or_default();
    match action {
        // The cluster knows best whether the watchdog is armed. A result from here could be outdated.
        "status" | "monitor" => {}
        "off" => std::thread::sleep(time_until_off(armed_timeout(node)?)),
        other => return Err(format!("unsupported action {other:?}")),
    }
    Ok(AgentResult::default())
}

/// Returns the timeout of a node's watchdog. Fails unless the cluster knows that the watchdog is armed.
pub(super) fn armed_timeout(node: &str) -> Result<Duration, String> {
    let node = NodeId::new(node).map_err(|error| format!("nodename: {error}"))?;
    let failed = |failure: client::Failure| failure.to_string();
    let mut client = DaemonOptions::default().connect(&Output::new()).map_err(failed)?;
    let ControlResponse::Fencing { readiness, .. } =
        client.request(&ControlRequest::Fencing, REPLY_TIMEOUT).map_err(failed)?
    else {
        return Err("unexpected reply from the daemon to a fencing request".to_owned());
    };
    let readiness = readiness.into_iter().find(|of| of.node == node).ok_or(format!("there is no node {node}"))?;
    readiness.armed.ok_or_else(|| readiness.unarmed.unwrap_or(format!("the watchdog of {node} is not armed")))
}
