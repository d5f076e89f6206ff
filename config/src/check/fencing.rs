//! Checks of fencing: nodes without a fence device, and devices that could fence the wrong node.

use super::Check;
use crate::device::{Device, WATCHDOG};
use crate::id::NodeId;
use crate::position::ConfigPart;
use std::collections::BTreeMap;

/// Name prefixes of fence agents for the management board of a single host. Except for [`REDFISH`], these agents have
/// no plugs: the address alone selects the host.
const BOARD_AGENTS: [&str; 13] = [
    "fence_alom",
    "fence_amt",
    "fence_idrac",
    "fence_ilo",
    "fence_imm",
    "fence_ipmi",
    "fence_rcd_serial",
    "fence_redfish",
    "fence_rsa",
    "fence_rsb",
    "fence_xcc",
    "ipmi",
    REDFISH,
];

/// Built-in agent for Redfish boards. If a board manages several hosts, the plug selects one.
const REDFISH: &str = "redfish";

/// Agents that match [`BOARD_AGENTS`] but have plugs.
const CHASSIS_AGENTS: [&str; 1] = ["fence_ilo_moonshot"];

const HINT_BOARDS: &str = "add a [fencing.NAME] for each node, with the address of its board";

const HINT_SYSTEMS: &str = "add a [fencing.NAME] for each node, with the address of its board; if one board manages \
                            all of them, set their system IDs: nodes = { NODE = \"ID\" }";

impl Check<'_, '_, '_> {
    /// Warns if fencing is disabled or a node has no fence device.
    pub(super) fn check_fencing(&mut self) {
        if !self.config.properties.fencing_enabled {
            let message = "fencing is disabled: services of a lost node may run twice".to_owned();
            let hint = "disable fencing only if no resource can do harm by running twice".to_owned();
            let span = self.spots.position(&ConfigPart::Setting("properties", "fencing-enabled"));
            return self.report.warning(span, message, Some(hint));
        }
        let covered = |node: &NodeId| self.config.levels.contains_key(node);
        let runs = self.config.nodes.iter().filter(|(_, node)| node.needs_fence_device()).map(|(name, _)| name);
        for node in runs.filter(|node| !covered(node)) {
            let message =
                format!("no fence device covers the node `{node}`: a node that cannot be fenced blocks recovery");
            let hint = "add it to `nodes` of a [fencing.NAME]".to_owned();
            self.report.warning(self.spots.position(&ConfigPart::Node(node.clone())), message, Some(hint));
        }
    }

    /// Reports watchdogs that would not reset any node, and nodes with two devices that use the watchdog.
    pub(super) fn check_watchdogs(&mut self) {
        let is_watchdog = |device: &&Device| device.agent == WATCHDOG;
        if let Some(device) = self.config.devices.values().find(is_watchdog).filter(|_| self.config.quorum.two_node) {
            let message =
                "with two-node, both nodes stay quorate when they lose contact, so neither watchdog resets its node";
            let hint = "use a power fence device, shared disks (agent = \"sbd\"), or an arbiter instead of two-node";
            self.report.error(
                self.spots.position(&ConfigPart::Device(device.name.clone())),
                message.to_owned(),
                Some(hint.to_owned()),
            );
        }
        let mut resets: BTreeMap<&NodeId, &Device> = BTreeMap::new();
        for device in self.config.devices.values().filter(|device| device.needs_watchdog()) {
            for node in device.plugs.keys() {
                if self.config.is_remote(node) && !is_watchdog(&device) {
                    let message =
                        format!("the remote node `{node}` cannot read the disks of [fencing.{}]", device.name);
                    let hint = Some("use a power fence device, or agent = \"watchdog\"".to_owned());
                    self.report.error(self.spots.position(&ConfigPart::Device(device.name.clone())), message, hint);
                }
                let Some(first) = resets.insert(node, device) else { continue };
                let message = format!(
                    "[fencing.{}] and [fencing.{}] both make the node `{node}` reset itself, each under different \
                     conditions",
                    first.name, device.name
                );
                let hint = "remove the node from one of them; a power fence device can be used in addition".to_owned();
                self.report.error(self.spots.position(&ConfigPart::Device(device.name.clone())), message, Some(hint));
            }
        }
    }

    /// Warns of Redfish management boards whose certificate is not verified.
    pub(super) fn check_certificates(&mut self) {
        for (name, _) in self.config.devices.iter().filter(|(_, device)| accepts_any_certificate(device)) {
            let message = format!(
                "[fencing.{name}] accepts any certificate: any host at this address receives the password, and can \
                 report that the node is off"
            );
            let hint = "replace ssl_insecure with fingerprint = \"sha256:...\"; if neither is set, `apply` shows the \
                 fingerprint";
            self.report.warning(self.spots.position(&ConfigPart::Device(name.clone())), message, Some(hint.to_owned()));
        }
    }

    /// Warns of devices that cannot tell their nodes apart: they could switch off a healthy node instead of the lost
    /// one.
    pub(super) fn check_devices(&mut self) {
        for (name, device) in &self.config.devices {
            let nodes: Vec<&str> = device.plugs.keys().map(NodeId::as_str).collect();
            let plug = common_plug(device);
            let warning = match (nodes.as_slice(), plug) {
                ([] | [_], _) => None,
                (_, None) if is_board(device) => Some((
                    format!(
                        "[fencing.{name}] is the management board of a single host, but lists {}: fencing any of them \
                         switches off the same host",
                        join_names(&nodes)
                    ),
                    if device.agent == REDFISH { HINT_SYSTEMS } else { HINT_BOARDS }.to_owned(),
                )),
                (_, None) => None,
                (_, Some(plug)) => Some((
                    format!(
                        "`{plug}` in `params` of [fencing.{name}] selects the same plug for {}",
                        join_names(&nodes)
                    ),
                    format!("set it for each node: nodes = {{ {} = \"...\", {} = \"...\" }}", nodes[0], nodes[1]),
                )),
            };
            if let Some((message, hint)) = warning {
                self.report.warning(self.spots.position(&ConfigPart::Device(name.clone())), message, Some(hint));
            }
        }
    }
}

/// Returns the parameter, if any, that selects one plug, or one system of a Redfish board, for all nodes.
fn common_plug(device: &Device) -> Option<&str> {
    let names = ["plug", "port", "systems_uri"];
    let names = if device.agent == REDFISH { &names[..] } else { &names[..2] };
    device.params.keys().map(String::as_str).find(|name| names.contains(&name.replace('-', "_").as_str()))
}

/// Returns `true` if the device is known to control only one host. With `port_as_ip`, each plug is another host.
fn is_board(device: &Device) -> bool {
    let board = BOARD_AGENTS.iter().any(|name| device.agent.starts_with(name))
        && !CHASSIS_AGENTS.contains(&device.agent.as_str());
    let addressed = device.params.keys().any(|name| name.replace('-', "_") == "port_as_ip");
    let named = device.agent == REDFISH && device.plugs.iter().all(|(node, plug)| node.as_str() != plug);
    board && !addressed && !named
}

/// Returns `true` if this is a built-in Redfish device that accepts any certificate.
fn accepts_any_certificate(device: &Device) -> bool {
    let value = |name: &str| device.params.iter().find(|(key, _)| key.replace('-', "_") == name).map(|(_, it)| it);
    let is_on = |value: &String| !matches!(value.to_ascii_lowercase().as_str(), "" | "0" | "false" | "no" | "off");
    let known = value("fingerprint").or(value("ca_file"));
    device.agent == REDFISH && known.is_none() && value("ssl_insecure").is_some_and(is_on)
}

/// Formats names as `a, b and c`.
fn join_names(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [one] => (*one).to_owned(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}
