//! Checks the fence devices that are new in a cluster file before the file is applied: a wrong password must be noticed
//! now, and not when the device is needed.

use config::{Device, NodeId};
use fencing::{Description, agent, check};
use resource_agents_io::scan;
use std::path::PathBuf;
use std::thread;

/// Maximum number of devices checked at the same time.
const MAX_PARALLEL: usize = 16;

/// Checks that the devices can fence these nodes. Returns the errors.
pub fn check_devices(devices: &[(Device, NodeId)], directories: &[PathBuf]) -> Vec<String> {
    let mut refusals = Vec::new();
    for some in devices.chunks(MAX_PARALLEL) {
        thread::scope(|scope| {
            let asked: Vec<_> =
                some.iter().map(|(device, node)| scope.spawn(|| check_device(device, node, directories))).collect();
            let answers = asked.into_iter().map(|asked| asked.join().expect("a panic ends the program"));
            refusals.extend(answers.filter_map(Result::err));
        });
    }
    refusals
}

fn check_device(device: &Device, node: &NodeId, directories: &[PathBuf]) -> Result<(), String> {
    let metadata = scan::read_metadata_blocking(agent::metadata_invocation(&device.agent, directories)).ok();
    let description = metadata.as_ref().map(Description::from_metadata);
    let Some(invocation) = check::check_invocation(device, description.as_ref(), node, directories)? else {
        return Ok(());
    };
    let finished = scan::run_blocking(invocation).map_err(|error| error.to_string())?;
    // It is not known here if the node is running, so the reply "off" is accepted.
    check::check_result(device, description.as_ref(), node, false, &finished, directories)
}
