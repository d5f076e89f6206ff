//! `agent = "sbd"`: fences nodes through messages on shared disks, in the format of `sbd` (see `fencing::sbd`). A node
//! that finds a reset message in its slot resets itself; one that cannot read its disks is reset by its watchdog. This
//! agent writes the message and waits until one of both must have happened.
//!
//! The wait proves something only if the node reads its slot, which must be known before the node is lost. The cluster
//! knows it from the armed watchdog. For a node that runs the daemon of `sbd`, only its administrator knows it.

pub mod device;
pub(crate) mod disk;

use super::{AgentResult, watchdog};
use api::control::{ControlRequest, ControlResponse};
use client::{Client, DaemonOptions, Output, REPLY_TIMEOUT};
use config::{Device, DeviceId, NodeId};
use fencing::sbd::disk::{DiskReply as Answered, DiskRequest, send_request};
use fencing::sbd::{AGENT, DiskMessage, MessageType, slot_of, writes_needed};
use fencing::watchdog::time_until_off;
use resource_agents::metadata::parse_bool;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

/// Metadata up to the last parameter.
const METADATA: &str = r#"<?xml version="1.0" ?>
<resource-agent name="sbd" shortdesc="Messages on shared disks, in the format of sbd">
  <longdesc>Each node reads its slot on one to three shared disks, and resets itself when it finds a reset message there. A node that can neither read enough disks nor belongs to a quorate partition is reset by its watchdog. Prepare the disks with `paceline fencing disk create`, or use disks of sbd unchanged.</longdesc>
  <parameters>
    <parameter name="devices" required="1"><content type="string"/><shortdesc lang="en">One to three shared disks, separated by commas</shortdesc></parameter>
    <parameter name="watchdog"><content type="string" default="/dev/watchdog"/><shortdesc lang="en">Watchdog device on each node, or "softdog", which the daemon loads</shortdesc></parameter>
    <parameter name="accept_pause_risk"><content type="boolean" default="0"/><shortdesc lang="en">Accepts that services can run twice if a node is a virtual machine and is paused</shortdesc></parameter>
    <parameter name="timeout"><content type="second" default="5"/><shortdesc lang="en">Timeout after which the watchdog resets the node; at least 5 seconds</shortdesc></parameter>
    <parameter name="sbd_daemon"><content type="boolean" default="0"/><shortdesc lang="en">Set this if the nodes run the daemon of sbd and not pacelined. They count as off after the msgwait time stored on the disks, and the cluster cannot check that they read their slots</shortdesc></parameter>"#;

/// Timeout for all requests to the disks.
const DISK_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) fn run_action(given: &BTreeMap<String, &str>) -> Result<AgentResult, String> {
    let action = given.get("action").copied().unwrap_or("reboot");
    if action == "metadata" {
        let metadata = super::with_actions(METADATA, &["off", "reboot", "status", "monitor", "metadata"]);
        return Ok((0, metadata, String::new()));
    }
    let target = Target::read(given, matches!(action, "status" | "monitor"))?;
    match action {
        "status" | "monitor" => target.check_slots()?,
        "off" => target.send_message(MessageType::Off)?,
        "reboot" => target.send_message(MessageType::Reset)?,
        other => return Err(format!("unsupported action {other:?}")),
    }
    Ok(AgentResult::default())
}

/// Node to fence, with its disks and slot.
struct Target {
    disks: Vec<PathBuf>,
    slot: String,
    /// Timeout of the node's watchdog, if known to the cluster.
    armed: Option<Duration>,
    /// Slot of the local node, if it uses the same disks.
    own: Option<String>,
}

impl Target {
    fn read(given: &BTreeMap<String, &str>, is_check: bool) -> Result<Target, String> {
        let devices = given.get("devices").copied().unwrap_or_default();
        let name = DeviceId::new(AGENT).map_err(|error| error.to_string())?;
        let params = [("devices".to_owned(), devices.to_owned())].into();
        let device = Device { params, ..Device::new(name, AGENT) };
        let disks = device.disks().map_err(|must| format!("devices {must}"))?;
        let disks: Vec<PathBuf> = disks.into_iter().map(PathBuf::from).collect();
        let node = given.get("nodename").copied();
        let slot = given.get("plug").copied().or(node).ok_or("the parameter plug or nodename is missing")?.to_owned();
        if given.get("sbd-daemon").copied().and_then(parse_bool) == Some(true) {
            // A node that already runs paceline is reset by its own watchdog, which may take longer than msgwait.
            let armed = watchdog::armed_timeout(node.unwrap_or(&slot)).ok();
            return Ok(Target { disks, slot, armed, own: None });
        }
        let armed = (!is_check).then(|| watchdog::armed_timeout(node.unwrap_or(&slot))).transpose()?;
        let own = own_slot(&disks)?;
        Ok(Target { disks, slot, armed, own })
    }

    /// Checks that enough disks have a slot for the node.
    fn check_slots(&self) -> Result<(), String> {
        let open = DiskRequest::Open { path: PathBuf::new(), slot: self.slot.clone(), allocate: false };
        request_disks(&self.disks, writes_needed(self.disks.len()), &[open]).map(drop)
    }

    /// Sends the node a message to switch off or reset, and waits until it must have done so.
    fn send_message(&self, kind: MessageType) -> Result<(), String> {
        let open = |slot: &str| DiskRequest::Open { path: PathBuf::new(), slot: slot.to_owned(), allocate: false };
        let message = DiskMessage { kind, from: host_name() };
        // If two nodes fence each other, the later one finds a message in its own slot first, and stops here.
        let own = self.own.iter().flat_map(|own| [open(own), DiskRequest::Read]);
        let asks: Vec<DiskRequest> = own.chain([open(&self.slot), DiskRequest::Write(message)]).collect();
        let msgwait = request_disks(&self.disks, writes_needed(self.disks.len()), &asks)?;
        std::thread::sleep(msgwait.max(self.armed.map(time_until_off).unwrap_or_default()));
        Ok(())
    }
}

/// Returns the slot of the local node on these disks, according to the active configuration.
fn own_slot(disks: &[PathBuf]) -> Result<Option<String>, String> {
    let failed = |failure: client::Failure| failure.to_string();
    let mut client: Client = DaemonOptions::default().connect(&Output::new()).map_err(failed)?;
    let ControlResponse::Summary(summary) = client.request(&ControlRequest::Status, REPLY_TIMEOUT).map_err(failed)?
    else {
        return Err("unexpected reply from the daemon to a status request".to_owned());
    };
    let ControlResponse::Config { text, .. } =
        client.request(&ControlRequest::Config, REPLY_TIMEOUT).map_err(failed)?
    else {
        return Err("unexpected reply from the daemon to a configuration request".to_owned());
    };
    let config = config::parse_stored(&text).config.ok_or("the active configuration is invalid")?;
    let me: &NodeId = &summary.node;
    Ok(slot_of(&config, me).filter(|slot| slot.disks == disks).map(|slot| slot.name))
}

/// Returns the host name, which the message names as its sender.
fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned()
}

/// Sends the same requests to all disks, each through a separate process, until `needed` disks have executed them.
/// Returns the longest msgwait of these disks, after which a message counts as executed.
fn request_disks(disks: &[PathBuf], needed: usize, asks: &[DiskRequest]) -> Result<Duration, String> {
    let (done, answers) = channel();
    for disk in disks {
        let (disk, asks, done) = (disk.clone(), asks.to_vec(), done.clone());
        std::thread::spawn(move || {
            let answer = request_disk(&disk, &asks).map_err(|why| format!("{}: {why}", disk.display()));
            // The receiver no longer exists if this disk took too long.
            let _ = done.send(answer);
        });
    }
    drop(done);
    let until = Instant::now() + DISK_TIMEOUT;
    let (mut longest, mut reached, mut refusals) = (Duration::ZERO, 0, Vec::new());
    while reached < needed {
        match answers.recv_timeout(until.saturating_duration_since(Instant::now())) {
            Ok(Ok(msgwait)) => (longest, reached) = (longest.max(msgwait), reached + 1),
            Ok(Err(why)) => refusals.push(why),
            Err(_) => {
                let silent = disks.len() - reached - refusals.len();
                if silent > 0 {
                    refusals.push(format!("{silent} did not reply within {} s", DISK_TIMEOUT.as_secs()));
                }
                let all = disks.len();
                return Err(format!(
                    "the request succeeded on {reached} of {all} disks, {needed} are needed: {}",
                    refusals.join("; ")
                ));
            }
        }
    }
    Ok(longest)
}

/// Sends requests to one disk. Returns its msgwait.
fn request_disk(disk: &Path, asks: &[DiskRequest]) -> Result<Duration, String> {
    let mut process = disk::start_disk_process()?;
    let mut msgwait = Duration::ZERO;
    for ask in asks {
        let mut ask = ask.clone();
        if let DiskRequest::Open { path, .. } = &mut ask {
            *path = disk.to_owned();
        }
        match send_request(&mut process.to, &mut process.from, &ask)? {
            Answered::Open { message, .. } => msgwait = message,
            Answered::Read(Some(DiskMessage {
                kind: kind @ (MessageType::Reset | MessageType::Off | MessageType::CrashDump),
                from,
            })) => {
                return Err(format!("this node is being fenced itself ({kind}, requested by {from})"));
            }
            Answered::Read(_) | Answered::Written => {}
        }
    }
    Ok(msgwait)
}
