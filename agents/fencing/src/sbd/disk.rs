//! Process that accesses one disk (see `fencing::sbd::disk`). It reads requests from standard input, one in each line,
//! until that is closed.

use super::device::Device;
use fencing::sbd::disk::{DiskReply, DiskRequest, PROGRAM};
use resource_agents_io::PipedProcess;
use std::io::{BufRead, Write};
use std::process::{Command, Stdio};

/// Starts the process for one disk.
pub(super) fn start_disk_process() -> Result<PipedProcess, String> {
    let program = std::env::current_exe().map_err(|error| format!("cannot find this program: {error}"))?;
    // Errors are sent as replies. The process may outlive the agent, and must not keep its standard error open.
    let process = PipedProcess::spawn(Command::new(program).args(["fence-agent", PROGRAM]).stderr(Stdio::null()));
    process.map_err(|error| format!("cannot start the process for the disk: {error}"))
}

/// Runs the process for one disk; returns the exit status.
pub(crate) fn run_disk_process() -> u8 {
    let mut open = None;
    for line in std::io::stdin().lock().lines() {
        let Ok(line) = line else { return 1 };
        let answer = serde_json::from_str(&line)
            .map_err(|error| error.to_string())
            .and_then(|ask| handle_request(&mut open, ask));
        let mut line = serde_json::to_vec(&answer).expect("a reply can be written as JSON");
        line.push(b'\n');
        let mut out = std::io::stdout().lock();
        if out.write_all(&line).and_then(|()| out.flush()).is_err() {
            // The agent has ended.
            return 1;
        }
    }
    0
}

/// Handles a request. `open` holds the open disk, and the number and name of the slot.
fn handle_request(open: &mut Option<(Device, u8, String)>, ask: DiskRequest) -> Result<DiskReply, String> {
    match (ask, open) {
        (DiskRequest::Open { path, slot, allocate }, open) => {
            let device = Device::open(&path)?;
            let number = if allocate { device.allocate(&slot)? } else { device.find_slot_number(&slot)? };
            let timeouts = device.header.timeouts;
            *open = Some((device, number, slot));
            Ok(DiskReply::Open { read: timeouts.read, message: timeouts.message })
        }
        (_, None) => Err("the disk is not open".to_owned()),
        (DiskRequest::Read, Some((device, slot, name))) => device.message(*slot, name).map(DiskReply::Read),
        (DiskRequest::Write(message), Some((device, slot, _))) => {
            device.write_message(*slot, &message).map(|()| DiskReply::Written)
        }
    }
}
