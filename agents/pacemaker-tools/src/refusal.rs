//! Ends agents that cannot get a correct reply: their action fails with the reason.
//!
//! The daemon ends the agent. It finds the agent by an environment variable that all processes of the invocation
//! inherit. A `stop` continues without a reply: an incomplete stop would leave the service running and get the node
//! fenced.

use super::{CHANGE_TIMEOUT, RETRY_PAUSE, Reply, Status, connect};
use api::control::ControlRequest;
use nix::sys::signal::{Signal, killpg};
use nix::unistd::getpgrp;
use std::env;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Environment variable with the id of the agent's invocation.
const INVOCATION_VARIABLE: &str = "PACELINE_INVOCATION";

/// Environment variables with the name of the action, for OCF agents and for inline resources.
const ACTION_VARIABLES: [&str; 2] = ["OCF_RESKEY_CRM_meta_name", "PACELINE_ACTION"];

/// Environment variable with the timeout of the action, in milliseconds.
const TIMEOUT_VARIABLE: &str = "OCF_RESKEY_CRM_meta_timeout";

/// Ends the agent that called this program, and this program too. Returns if there is no such agent, or if it may
/// continue.
pub(super) fn end_agent(reason: &str) {
    end_validation();
    let Some(invocation) = env::var(INVOCATION_VARIABLE).ok().filter(|_| !is_action("stop")) else { return };
    let request = ControlRequest::EndAgent { invocation, reason: reason.to_owned() };
    // The agent must not continue while the daemon is down, so the request is repeated until the action times out.
    let deadline = deadline();
    loop {
        match connect() {
            Err(_) if Instant::now() < deadline => sleep(RETRY_PAUSE),
            Err(_) => return,
            Ok(mut client) => {
                // There is a reply only if the agent has already ended. A process that it left behind called this
                // program, and gets the exit status.
                let _ = client.request(&request, CHANGE_TIMEOUT);
                return;
            }
        }
    }
}

/// Ends the calling agent and this program if the agent validates a file that is not applied yet. It must not change
/// the cluster, and replies would describe the old file.
pub(super) fn end_validation() {
    if is_action(resource_agents::ocf::VALIDATE_ALL) {
        // A process may always signal its own group.
        let _ = killpg(getpgrp(), Signal::SIGKILL);
    }
}

/// Repeats a request while the daemon cannot execute it, until the agent's action times out: the agent would continue
/// without the data. Monitor and stop actions do not wait: they would seem to hang.
pub(super) fn retry_until_timeout<T>(mut ask: impl FnMut() -> Result<T, Reply>) -> Result<T, Reply> {
    let deadline = if is_action("monitor") || is_action("stop") { Instant::now() } else { deadline() };
    loop {
        match ask() {
            Err(Reply { status: Status::NotConnected | Status::Error, .. }) if Instant::now() < deadline => {
                sleep(RETRY_PAUSE)
            }
            answer => return answer,
        }
    }
}

/// Returns `true` if the calling agent runs this action.
fn is_action(name: &str) -> bool {
    ACTION_VARIABLES.iter().any(|variable| env::var(variable).is_ok_and(|action| action == name))
}

/// Returns the time at which the agent's action times out, or the present time without an agent.
fn deadline() -> Instant {
    let timeout = env::var(TIMEOUT_VARIABLE).ok().and_then(|text| text.parse().ok());
    Instant::now() + Duration::from_millis(timeout.unwrap_or(0))
}
