//! Checks the fence devices that are new in a cluster file before the file is applied: a wrong password must be noticed
//! now, and not when the device is needed.

use config::{ACCEPT_LOCK_OUT_ONLY, Device, NodeId};
use crm::host_check::HostNeeds;
use fencing::{Description, agent, check, describe_wrong_state};
use resource_agents_io::{scan, watchdog::WatchdogHost};
use std::path::{Path, PathBuf};
use std::thread;

/// Maximum number of devices checked at the same time.
const MAX_PARALLEL: usize = 16;

/// Returns an error if the host of this node lacks a usable watchdog.
pub fn check_watchdog(me: &NodeId, path: &Path) -> Option<String> {
    let why = WatchdogHost::read().find(path).err()?;
    Some(format!("{me} has no watchdog {} that it can use: {why}", path.display()))
}

/// Checks that the devices can fence their nodes, and that this host has its watchdog. Returns the errors.
pub fn check_devices(needs: &HostNeeds, directories: &[PathBuf]) -> Vec<String> {
    let mut refusals: Vec<String> = needs.watchdogs.iter().filter_map(|(me, path)| check_watchdog(me, path)).collect();
    let check = |(device, node): &(Device, NodeId)| match check_device(device, node, directories)? {
        true if needs.online.contains(node) => Err(describe_wrong_state(device.name.as_str(), node)),
        _ => Ok(()),
    };
    for some in needs.devices.chunks(MAX_PARALLEL) {
        thread::scope(|scope| {
            let asked: Vec<_> = some.iter().map(|it| scope.spawn(|| check(it))).collect();
            let answers = asked.into_iter().map(|asked| asked.join().expect("a panic ends the program"));
            refusals.extend(answers.filter_map(Result::err));
        });
    }
    refusals
}

/// Returns `true` if the device reports that the node is off.
fn check_device(device: &Device, node: &NodeId, directories: &[PathBuf]) -> Result<bool, String> {
    let metadata = scan::read_metadata_blocking(agent::metadata_invocation(&device.agent, directories)).ok();
    let description = metadata.as_ref().map(Description::from_metadata);
    if description.as_ref().is_some_and(|it| it.automatic_on.is_some()) && !device.accepts_lock_out_only {
        return Err(format!(
            "{} only locks {node} out, so its services would run twice: put a power switch or a watchdog into the same \
             level, or accept the risk with {ACCEPT_LOCK_OUT_ONLY} = true",
            device.name
        ));
    }
    let Some(invocation) = check::check_invocation(device, description.as_ref(), node, directories)? else {
        return Ok(false);
    };
    let finished = scan::run_blocking(invocation).map_err(|error| error.to_string())?;
    check::reports_off(device, description.as_ref(), &finished, directories)
}
