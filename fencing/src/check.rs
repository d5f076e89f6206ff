//! Readiness checks of fence devices: a member requests the power state of a node, to find faults before the node must
//! be fenced.

use crate::agent::{self, Command};
use crate::description::Description;
use config::{Device, DeviceId, NodeId};
use resource_agents::{Exit, Invocation, InvocationResult};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::Duration;

/// Maximum timeout of a check if the device sets none for this action. Its general timeout may be long enough for a
/// whole reboot.
const MAX_CHECK_TIMEOUT: Duration = Duration::from_secs(20);

/// Result of a power state request that a member sent to a fence device.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct DeviceCheck {
    /// Node that the device fences.
    pub target: NodeId,
    /// Name of the fence device.
    pub device: DeviceId,
    /// Member that sent the request.
    pub by: NodeId,
    /// `Ok` if the reply is plausible, otherwise the error, without secrets.
    pub result: Result<(), String>,
    /// Time from the request to the reply of the device.
    pub elapsed: Duration,
    /// `true` if this is a failed call to fence the node, which outdates the checks of all members.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_attempt: bool,
}

/// Returns the invocation that requests the power state of `target`, or `None` if the agent has no action that only
/// reads it.
///
/// # Errors
/// See [`agent::action_invocation`].
pub fn check_invocation(
    device: &Device,
    description: Option<&Description>,
    target: &NodeId,
    directories: &[PathBuf],
) -> Result<Option<Invocation>, String> {
    let command = description.map_or(Some(Command::Status), |agent| agent.state_command);
    let Some(command) = command else { return Ok(None) };
    let invocation = agent::action_invocation(device, description, target, command, directories)?;
    let is_set = device.actions.get(&command).is_some_and(|options| options.timeout.is_some());
    Ok(Some(Invocation {
        timeout: if is_set { invocation.timeout } else { invocation.timeout.min(MAX_CHECK_TIMEOUT) },
        ..invocation
    }))
}

/// Checks the result of a power state request. Returns `true` if the device reports that the host is off.
///
/// # Errors
/// Returns the reason why the device is not ready, without its secrets.
pub fn reports_off(
    device: &Device,
    description: Option<&Description>,
    finished: &InvocationResult,
    directories: &[PathBuf],
) -> Result<bool, String> {
    let reads_power = description.is_none_or(|agent| agent.state_command == Some(Command::Status))
        && device.agent_action(Command::Status) == Command::Status.as_str();
    if finished.exit != Exit::Code(2) || !reads_power {
        return agent::action_result(device, Command::Status, finished, directories).map(|()| false);
    }
    // For devices that unfence nodes, exit code 2 means that the node is not unfenced yet.
    Ok(description.is_none_or(|agent| agent.automatic_on.is_none()))
}
