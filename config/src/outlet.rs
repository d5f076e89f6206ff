//! Outlets: what a fence device switches for a node, however the cluster file spells it.

use crate::device::{Device, NO_PLUG, REDFISH};
use crate::id::NodeId;
use crate::secret::is_secret;
use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;

/// Parts of the names of parameters that select no host.
const NO_WIRING: [&str; 14] = [
    "ca_file",
    "cipher",
    "debug",
    "delay",
    "fingerprint",
    "lanplus",
    "login",
    "privlvl",
    "retry",
    "ssl",
    "timeout",
    "username",
    "verbose",
    "wait",
];

/// Parameters that select a board or power strip behind the one with the address.
const CHAINED: [&str; 2] = ["target", "switch"];

/// Default ports of IPMI and Redfish. A board has both, so they do not distinguish two boards.
const BOARD_PORTS: [&str; 2] = ["623", "443"];

/// Outlet that a device switches, as far as the cluster file shows it. Host names are not resolved.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Outlet {
    /// Address and port of the device; without an address, its agent and parameters.
    device: String,
    /// Plug, or system of a board; empty for the only host of a board.
    plug: String,
}

impl Outlet {
    /// Returns `true` if both may be the same host. The only host of a board also has a system ID.
    pub(crate) fn overlaps(&self, other: &Outlet) -> bool {
        self.device == other.device && (self.plug == other.plug || self.plug.is_empty() || other.plug.is_empty())
    }
}

impl fmt::Display for Outlet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} plug={}", self.device, self.plug)
    }
}

impl Device {
    /// Returns the outlets that this device switches for a node, or `None` if it does not cover the node.
    #[must_use]
    pub fn outlets(&self, node: &NodeId) -> Option<BTreeSet<Outlet>> {
        let plug = self.parameter(&["plug", "port"]).unwrap_or(self.plugs.get(node)?);
        let device = self.place(plug);
        let outlet = |plug: &str| Outlet { device: device.clone(), plug: normal_number(plug) };
        if self.is_board() {
            let named = Some(plug).filter(|plug| self.agent == REDFISH && *plug != node.as_str());
            let system = self.parameter(&["systems_uri"]).or(named).unwrap_or_default();
            return Some([outlet(system.trim_end_matches('/').rsplit('/').next().unwrap_or_default())].into());
        }
        let plugs = match self.plug_parameter.as_deref() {
            // The agent gets only the name of the node.
            Some(NO_PLUG) if !self.has_fixed_host() => node.as_str(),
            own => own.and_then(|name| self.parameter(&[name])).unwrap_or(plug),
        };
        Some(plugs.split(',').map(outlet).collect())
    }

    /// Returns a text that tells this device from others.
    fn place(&self, plug: &str) -> String {
        let address = self.parameter(&["port_as_ip"]).map(|_| plug).or_else(|| self.parameter(&["ip", "ipaddr"]));
        let port = self.parameter(&["ipport"]).map(normal_number).filter(|it| !BOARD_PORTS.contains(&it.as_str()));
        let port = port.map(|port| format!(":{port}")).unwrap_or_default();
        let selects = |name: &str| match address {
            Some(_) => CHAINED.contains(&name),
            // The timeout of a watchdog decides whether it resets its host in time.
            None if self.needs_watchdog() => name != crate::ACCEPT_PAUSE_RISK,
            None if ["plug", "port", "ipport"].contains(&name) => false,
            None => !is_secret(name) && !NO_WIRING.iter().any(|part| name.contains(part)),
        };
        let params = self.params.iter().map(|(name, value)| (name.replace('-', "_"), normal_number(value)));
        let params: BTreeSet<_> = params.filter(|(name, _)| selects(name)).collect();
        let head = address.map_or_else(|| self.agent.clone(), normal_address) + &port;
        params.iter().fold(head, |text, (name, value)| format!("{text} {name}={value}"))
    }
}

fn normal_address(address: &str) -> String {
    let address = address.trim().to_ascii_lowercase();
    let host = BOARD_PORTS.iter().find_map(|port| address.strip_suffix(&format!(":{port}"))).unwrap_or(&address);
    let number = address.parse::<IpAddr>().or_else(|_| host.trim_matches(['[', ']']).parse());
    number.map_or_else(|_| host.to_owned(), |number| number.to_canonical().to_string())
}

fn normal_number(text: &str) -> String {
    let text = text.trim();
    let number = text.strip_prefix("0x").map_or_else(|| text.parse(), |digits| u32::from_str_radix(digits, 16));
    number.map_or_else(|_| text.to_owned(), |number| number.to_string())
}
