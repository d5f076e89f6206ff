//! Checks of fencing: nodes without a fence device, watchdogs and certificates.

use super::Check;
use crate::device::{Device, REDFISH, WATCHDOG};
use crate::id::NodeId;
use crate::position::ConfigPart;
use std::collections::{BTreeMap, BTreeSet};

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

    /// Rejects devices that only lock a node out, if a service would then run twice.
    pub(super) fn check_lock_outs(&mut self) {
        let mut reported = BTreeSet::new();
        for node in self.config.levels.keys() {
            let found = self.config.unaccepted_lock_outs(node, Device::only_locks_out);
            for (device, resource) in found.into_iter().filter(|(device, _)| reported.insert(&device.name)) {
                let (message, hint) = crate::fence_effect::describe_lock_out(node, device, resource);
                self.report.reject_new(
                    self.spots.position(&ConfigPart::Device(device.name.clone())),
                    message,
                    Some(hint),
                );
            }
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
}

/// Returns `true` if this is a built-in Redfish device that accepts any certificate.
fn accepts_any_certificate(device: &Device) -> bool {
    let is_on = |value: &str| !matches!(value.to_ascii_lowercase().as_str(), "" | "0" | "false" | "no" | "off");
    let known = device.parameter(&["fingerprint", "ca_file"]);
    device.agent == REDFISH && known.is_none() && device.parameter(&["ssl_insecure"]).is_some_and(is_on)
}
