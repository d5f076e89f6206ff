//! Writes fence devices.

use super::Writer;
use super::table::{Table, format_array, format_key, format_pairs, quote};
use crate::device::{ActionOptions, Device, DeviceAction, Level};
use crate::duration::format_duration;
use crate::id::{DeviceId, NodeId};
use std::collections::BTreeMap;
use std::time::Duration;

/// Fence devices and fencing levels.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FencingSettings {
    /// Fence devices.
    pub devices: Vec<Device>,
    /// Fencing levels of nodes that have their own, in the order in which they are tried.
    pub levels: BTreeMap<NodeId, Vec<Level>>,
}

impl FencingSettings {
    /// Returns the value of a node's option `fencing`, if the node has its own levels.
    pub(super) fn levels_text(&self, node: &str) -> Option<String> {
        let (_, levels) = self.levels.iter().find(|(name, _)| name.as_str() == node)?;
        let level = |devices: &[DeviceId]| format_array(devices.iter().map(|device| quote(device.as_str())));
        Some(format_array(levels.iter().map(|of| level(&of.devices))))
    }
}

impl Writer {
    pub(super) fn write_device(&mut self, device: &Device) {
        let Device { name, agent, params, plugs, timeout, delay, .. } = device;
        let mut table = Table::new(&format!("[fencing.{}]", format_key(name.as_str())));
        table.push_line("agent", &quote(agent));
        if !params.is_empty() {
            table.push_line("params", &format_pairs(params));
        }
        if plugs.iter().all(|(node, plug)| node.as_str() == plug) {
            table.push_line("nodes", &format_array(plugs.keys().map(|node| quote(node.as_str()))));
        } else {
            table.push_line("nodes", &format_pairs(plugs));
        }
        if *timeout != Duration::from_secs(60) {
            table.push_line("timeout", &quote(&format_duration(*timeout)));
        }
        if !delay.is_zero() {
            table.push_line("delay", &quote(&format_duration(*delay)));
        }
        if !device.enabled {
            table.push_line("enabled", "false");
        }
        if device.accepts_lock_out_only {
            table.push_line(crate::ACCEPT_LOCK_OUT_ONLY, "true");
        }
        if device.accepts_visible_secrets {
            table.push_line(crate::ACCEPT_VISIBLE_SECRETS, "true");
        }
        push_call_options(device, &mut table);
        self.push_table(table);
    }
}

/// Writes the options for calls of the agent that differ from their defaults.
fn push_call_options(device: &Device, table: &mut Table) {
    let Device { plug_parameter, node_delays, random_delay, call_limit, actions, .. } = device;
    table.push_optional("plug-parameter", plug_parameter.as_ref());
    if !node_delays.is_empty() {
        let delays = node_delays.iter().map(|(node, delay)| (node, format_duration(*delay)));
        table.push_line("delay", &format_pairs(delays));
    }
    if !random_delay.is_zero() {
        table.push_line("random-delay", &quote(&format_duration(*random_delay)));
    }
    if *call_limit != 1 {
        table.push_line("call-limit", &call_limit.to_string());
    }
    if !actions.is_empty() {
        let action = |(action, options): (&DeviceAction, &ActionOptions)| {
            let ActionOptions { call, timeout, retries } = options;
            let mut pairs = vec![format!("name = {}", quote(action.as_str()))];
            pairs.extend(call.as_ref().map(|call| format!("call = {}", quote(call))));
            pairs.extend(timeout.map(|timeout| format!("timeout = {}", quote(&format_duration(timeout)))));
            pairs.extend((*retries > 0).then(|| format!("retries = {retries}")));
            format!("{{ {} }}", pairs.join(", "))
        };
        table.push_line("actions", &format_array(actions.iter().map(action)));
    }
}
