//! Replaces fence plugins of older Pacemaker clusters by fence agents, and sbd by the built-in devices.

use config::{SBD, WATCHDOG};
use std::collections::BTreeMap;

/// Agents that fence through shared disks.
const DISK_AGENTS: [&str; 2] = ["fence_sbd", "external/sbd"];

/// Parameters of these agents that name the disks.
const DISK_PARAMETERS: [&str; 2] = ["devices", "sbd_device"];

/// Adds the disks from the settings of the daemon `sbd` to a device that names none. Returns the added disks.
pub(crate) fn add_disks<'s>(agent: &str, params: &mut BTreeMap<String, String>, settings: &'s str) -> Option<&'s str> {
    if !DISK_AGENTS.contains(&agent) || DISK_PARAMETERS.iter().any(|name| params.contains_key(*name)) {
        return None;
    }
    let value = settings.lines().rev().find_map(|line| line.trim().strip_prefix("SBD_DEVICE="))?;
    let disks = Some(value.split(" #").next()?.trim().trim_matches(['"', '\''])).filter(|it| !it.is_empty())?;
    params.insert("devices".to_owned(), disks.to_owned());
    Some(disks)
}

/// Returns the fence agent for a device. The parameters of a plugin are converted to those of the agent.
///
/// # Errors
/// Returns the reason and a remedy if a cluster with this number of members has no equivalent.
pub fn replace_plugin(agent: &str, params: &mut BTreeMap<String, String>, members: usize) -> Result<String, String> {
    match agent {
        _ if DISK_AGENTS.contains(&agent) => {
            let disks = DISK_PARAMETERS.iter().find_map(|name| params.remove(*name)).ok_or(
                "its disks are unknown; find SBD_DEVICE in /etc/sysconfig/sbd or /etc/default/sbd of a node, and run: \
                 paceline fencing create NAME sbd devices=DISK nodes=all",
            )?;
            let disks: Vec<&str> = disks.split([',', ';', ' ']).filter(|disk| !disk.is_empty()).collect();
            if let Some(delay) = params.remove("delay") {
                params.entry("pcmk_delay_base".to_owned()).or_insert(delay);
            }
            params.retain(|name, _| name.starts_with("pcmk_"));
            params.insert("devices".to_owned(), disks.join(","));
            Ok(SBD.to_owned())
        }
        "fence_watchdog" => {
            check_watchdogs(members)?;
            params.retain(|name, _| name.starts_with("pcmk_"));
            Ok(WATCHDOG.to_owned())
        }
        "external/ipmi" => {
            let lanplus = params.remove("interface").is_some_and(|interface| interface == "lanplus");
            let mut renamed: BTreeMap<String, String> = BTreeMap::new();
            for (name, value) in std::mem::take(params) {
                let name = match name.as_str() {
                    "hostname" => "pcmk_host_list",
                    "ipaddr" => "ip",
                    "userid" => "username",
                    "passwd" => "password",
                    "priv" => "privlvl",
                    name if name.starts_with("pcmk_") => name,
                    _ => continue,
                };
                renamed.entry(name.to_owned()).or_insert(value);
            }
            if lanplus {
                renamed.insert("lanplus".to_owned(), "1".to_owned());
            }
            *params = renamed;
            Ok("fence_ipmilan".to_owned())
        }
        agent if agent.starts_with("fence_") => Ok(agent.to_owned()),
        plugin => Err(format!("{plugin} is not a fence agent; add a device with the fence agent for this hardware")),
    }
}

/// Checks that watchdogs can fence nodes. With only two nodes, both would continue after losing contact.
pub(crate) fn check_watchdogs(members: usize) -> Result<(), String> {
    if members > 2 {
        return Ok(());
    }
    Err("watchdogs cannot decide which of two nodes survives; add a fence device that cuts the power, or an arbiter \
         (docs/arbiter.md)"
        .to_owned())
}
