//! Checks that fencing a node switches this node, all of it, and no other one.

use super::Check;
use crate::device::{Device, REDFISH, WATCHDOG};
use crate::id::NodeId;
use crate::outlet::Outlet;
use crate::position::ConfigPart;

/// Agents that accept a list of plugs, switch the first one, and report success.
const FIRST_PLUG_AGENTS: [&str; 5] =
    ["fence_apc_snmp", "fence_eaton_snmp", "fence_ipdu", "fence_lindypdu", "fence_tripplite_snmp"];

impl Check<'_, '_, '_> {
    /// Rejects one board or plug for two nodes, and lists of plugs that an agent does not support.
    pub(super) fn check_wiring(&mut self) {
        let mut owners: Vec<(Outlet, &Device, &NodeId)> = Vec::new();
        for device in self.config.devices.values().filter(|device| device.agent != WATCHDOG) {
            let (name, span) = (&device.name, self.spots.position(&ConfigPart::Device(device.name.clone())));
            let mut conflict = None;
            for node in device.plugs.keys() {
                let outlets = device.outlets(node).unwrap_or_default();
                if outlets.len() > 1 && FIRST_PLUG_AGENTS.contains(&device.agent.as_str()) {
                    let message = format!(
                        "[fencing.{name}] has several plugs for `{node}`, but {} switches only the first",
                        device.agent
                    );
                    let hint = "add a [fencing.NAME] for each plug, and put them into one level".to_owned();
                    conflict.get_or_insert((message, hint));
                }
                for outlet in outlets {
                    if let Some((_, other, owner)) =
                        owners.iter().find(|(it, _, of)| *of != node && it.overlaps(&outlet))
                    {
                        conflict.get_or_insert_with(|| describe_conflict((other, owner), (device, node)));
                    }
                    owners.push((outlet, device, node));
                }
            }
            if let Some((message, hint)) = conflict {
                self.report.reject_new(span, message, Some(hint));
            }
        }
    }
}

/// Returns the message and the hint for two nodes with one outlet.
fn describe_conflict((other, owner): (&Device, &NodeId), (device, node): (&Device, &NodeId)) -> (String, String) {
    let name = &device.name;
    let devices = if other.name == *name {
        format!("[fencing.{name}] has")
    } else {
        format!("[fencing.{}] and [fencing.{name}] have", other.name)
    };
    let what = if device.is_board() { "management board" } else { "plug" };
    let message = format!("{devices} one {what} for `{owner}` and `{node}`: fencing either switches off the same host");
    let hint = match (device.is_board(), device.agent == REDFISH) {
        (false, _) => format!("set the plug of each node: nodes = {{ {owner} = \"...\", {node} = \"...\" }}"),
        (true, false) => "each node needs a [fencing.NAME] with the address of its own board".to_owned(),
        (true, true) => "each node needs a [fencing.NAME] with the address of its own board; if one board manages \
                         both, set their system IDs: nodes = { NODE = \"ID\" }"
            .to_owned(),
    };
    (message, hint)
}
