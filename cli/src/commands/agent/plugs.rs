//! `paceline agent test` for a fence agent: logs in to a device and lists its plugs. It switches nothing.

use crate::commands::Context;
use crate::commands::secret::read_value;
use crate::installed::fence_directories;
use client::Failure;
use config::{Device, DeviceId, SecretSource};
use fencing::agent::{Command, failure_cause, list_invocation};
use resource_agents::{Metadata, redact, single_line};
use resource_agents_io::scan;

pub(super) fn list(
    agent: &str,
    metadata: &Metadata,
    params: &[(String, String)],
    dry_run: bool,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let refuse = |why: String| Failure::refused(format!("cannot list the plugs with {agent}")).because(why);
    if metadata.actions.iter().all(|it| it.name != "list") {
        return Err(refuse("this agent has no list of plugs".to_owned()).hint("see: paceline fencing test --help"));
    }
    let mut device = Device::new(DeviceId::new("device").map_err(|it| Failure::bug(it.to_string()))?, agent);
    device.params = params.iter().cloned().collect();
    // An action in the parameters could switch a host off.
    if device.params.contains_key("action") {
        return Err(refuse("the parameter `action` is not allowed".to_owned()));
    }
    if dry_run {
        return context.end_dry_run(&format!("list the plugs with {agent}"));
    }
    for value in device.params.values_mut() {
        if let Some(Ok(SecretSource::Stored(name))) = SecretSource::parse(value) {
            *value = read_value(&name, None).map_err(|it| refuse(it.to_string()))?.expose().to_owned();
        }
    }
    let directories = fence_directories();
    let invocation = list_invocation(&device, &directories).map_err(refuse)?;
    let finished = scan::run_blocking(invocation).map_err(|it| refuse(it.to_string()))?;
    if let Some(why) = failure_cause(&device, Command::Monitor, &finished, &directories) {
        return Err(refuse(single_line(&why)));
    }
    redact(&finished.stdout, &device.params).lines().for_each(|line| context.output.line(&single_line(line)));
    Ok(())
}
