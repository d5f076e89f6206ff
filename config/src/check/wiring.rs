//! Checks that fencing a node switches this node, all of it, and no other one.

use super::Check;
use crate::device::{Device, NO_PLUG, REDFISH, WATCHDOG};
use crate::id::NodeId;
use crate::position::ConfigPart;
use std::net::IpAddr;

/// Agents that accept a list of plugs, switch the first one, and report success.
const FIRST_PLUG_AGENTS: [&str; 5] =
    ["fence_apc_snmp", "fence_eaton_snmp", "fence_ipdu", "fence_lindypdu", "fence_tripplite_snmp"];

/// Outlet that a device switches, as far as the cluster file shows it.
#[derive(Debug)]
struct Outlet {
    /// Address and port of the device; without an address, its agent and parameters.
    device: Vec<String>,
    /// Plug, or system of a board; empty for the only host of a board.
    plug: String,
}

impl Outlet {
    /// Returns `true` if both may be the same host. The only host of a board also has a system ID.
    fn overlaps(&self, other: &Outlet) -> bool {
        self.device == other.device && (self.plug == other.plug || self.plug.is_empty() || other.plug.is_empty())
    }
}

impl Check<'_, '_, '_> {
    /// Rejects one board or plug for two nodes, and lists of plugs that an agent does not support.
    pub(super) fn check_wiring(&mut self) {
        let mut owners: Vec<(Outlet, &Device, &NodeId)> = Vec::new();
        for device in self.config.devices.values().filter(|device| device.agent != WATCHDOG) {
            let (name, span) = (&device.name, self.spots.position(&ConfigPart::Device(device.name.clone())));
            let mut conflict = None;
            for node in device.plugs.keys() {
                let outlets = outlets(device, node);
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

/// Returns the outlets that a device switches for a node. Returns none if the agent finds them by itself.
fn outlets(device: &Device, node: &NodeId) -> Vec<Outlet> {
    let plug = device.parameter(&["plug", "port"]).unwrap_or(&device.plugs[node]);
    let port = device.parameter(&["ipport"]).filter(|port| !Device::BOARD_PORTS.contains(port));
    let is_addressed = device.parameter(&["port_as_ip"]).is_some();
    let address = if is_addressed { Some(plug) } else { device.parameter(&["ip", "ipaddr"]) };
    let place: Vec<String> = match address {
        Some(address) => {
            let address = address.trim().to_ascii_lowercase();
            let address = Device::BOARD_PORTS
                .iter()
                .find_map(|port| address.strip_suffix(&format!(":{port}")))
                .unwrap_or(&address);
            let number = address.trim_matches(['[', ']']).parse::<IpAddr>();
            let address = number.map_or_else(|_| address.to_owned(), |number| number.to_string());
            let address = port.map_or_else(|| address.clone(), |port| format!("{address}:{port}"));
            // With IPMI, `target` is another board behind this one.
            std::iter::once(address).chain(device.parameter(&["target"]).map(str::to_owned)).collect()
        }
        None => {
            let params = device.params.iter().filter(|(name, _)| !["plug", "port"].contains(&name.as_str()));
            params.map(|(name, value)| format!("{name}={value}")).chain([device.agent.clone()]).collect()
        }
    };
    let outlet = |plug: &str| Outlet {
        device: place.clone(),
        plug: plug.trim().parse::<u32>().map_or_else(|_| plug.trim().to_owned(), |number| number.to_string()),
    };
    if device.is_board() {
        let named = Some(plug).filter(|plug| device.agent == REDFISH && *plug != node.as_str());
        let system = device.parameter(&["systems_uri"]).or(named).unwrap_or_default();
        return vec![outlet(system.trim_end_matches('/').rsplit('/').next().unwrap_or_default())];
    }
    if device.plug_parameter.as_deref() == Some(NO_PLUG) && !device.has_fixed_host() {
        return Vec::new();
    }
    let own = device.plug_parameter.as_deref().and_then(|name| device.parameter(&[name]));
    own.unwrap_or(plug).split(',').map(outlet).collect()
}
