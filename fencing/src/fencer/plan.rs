//! Selects the command for each device of a level, so that the node ends up off or running again, as requested.

use super::descriptions::AgentDescriptions;
use crate::agent::Command;
use crate::description::RebootMethod;
use config::{Confirm, Device, DeviceId, FencingAction};
use std::collections::BTreeSet;

/// Commands for the devices in one fencing attempt.
#[derive(Debug)]
pub(super) struct AttemptPlan {
    /// Combined effect of the devices on the node.
    pub(super) action: FencingAction,
    /// Groups that are called at the same time. The first one that succeeds confirms fencing.
    pub(super) shares: Vec<DeviceGroup>,
    /// Devices that are switched on again after fencing was confirmed.
    pub(super) then_on: Vec<DeviceId>,
}

/// Devices that must all confirm, called one after the other.
#[derive(Debug)]
pub(super) struct DeviceGroup {
    pub(super) command: Command,
    pub(super) devices: Vec<Device>,
}

impl AttemptPlan {
    /// Plans an attempt with these devices of one level, at least one.
    pub(super) fn new(
        descriptions: &AgentDescriptions,
        action: FencingAction,
        confirm: Confirm,
        devices: Vec<Device>,
    ) -> AttemptPlan {
        let whole = |device: &Device| match action {
            FencingAction::Off => !can_switch_off(descriptions, device),
            FencingAction::Reboot => match reboot_method(descriptions, device) {
                _ if device.only_isolates() => false,
                // The `off` of an unknown agent may only isolate the node, so it decides itself what a `reboot` does.
                RebootMethod::Halves => !device.cuts_power(),
                method => method == RebootMethod::Whole,
            },
        };
        // Of several devices, none may use `reboot`, which would restore power while others still switch off. Agents
        // without `on` (messages on a disk) are excepted if one device is enough, so that the node does not stay off.
        let for_itself = |device: &Device| match (devices.len(), confirm) {
            (1, _) => whole(device),
            (_, Confirm::Any) => {
                action == FencingAction::Reboot && whole(device) && !can_switch_on(descriptions, device)
            }
            (_, Confirm::All) => false,
        };
        let rebooting: BTreeSet<DeviceId> =
            devices.iter().filter(|device| for_itself(device)).map(|device| device.name.clone()).collect();
        let comes_back = |device: &&Device| {
            action == FencingAction::Reboot
                && !rebooting.contains(&device.name)
                && restores_power(descriptions, device)
                && !device.only_isolates()
        };
        let then_on: Vec<DeviceId> = devices.iter().filter(comes_back).map(|device| device.name.clone()).collect();
        let stays_off = rebooting.is_empty() && then_on.is_empty();
        // If `call` makes `reboot` switch the node off, its own timeout and retries apply.
        let same_call = |of: &Device| of.agent_action(Command::Reboot) == of.agent_action(Command::Off);
        let command = |devices: &[Device]| match devices {
            [one] if rebooting.contains(&one.name) || action == FencingAction::Reboot && same_call(one) => {
                Command::Reboot
            }
            _ => Command::Off,
        };
        let shares = match confirm {
            Confirm::All => vec![devices],
            Confirm::Any => devices.into_iter().map(|device| vec![device]).collect(),
        };
        AttemptPlan {
            action: if stays_off { FencingAction::Off } else { FencingAction::Reboot },
            shares: shares.into_iter().map(|devices| DeviceGroup { command: command(&devices), devices }).collect(),
            then_on,
        }
    }
}

/// Returns `true` if `on` gives a node its power back after `off`.
pub(super) fn restores_power(descriptions: &AgentDescriptions, device: &Device) -> bool {
    can_switch_on(descriptions, device) && reboot_method(descriptions, device) != RebootMethod::Off
}

/// Returns the method by which the agent of a device reboots a node.
fn reboot_method(descriptions: &AgentDescriptions, device: &Device) -> RebootMethod {
    match device.agent_action(Command::Reboot) {
        "reboot" => {
            descriptions.get(&device.agent).map_or(RebootMethod::Whole, |agent| agent.reboot_method(&device.params))
        }
        call if call == device.agent_action(Command::Off) => RebootMethod::Off,
        _ => RebootMethod::Whole,
    }
}

/// Returns `true` if the agent of a device supports `off`.
fn can_switch_off(descriptions: &AgentDescriptions, device: &Device) -> bool {
    device.agent_action(Command::Off) != "off"
        || descriptions.get(&device.agent).is_none_or(|agent| agent.can_switch_off)
}

/// Returns `true` if the agent of a device supports `on`.
fn can_switch_on(descriptions: &AgentDescriptions, device: &Device) -> bool {
    device.agent_action(Command::On) != "on" || descriptions.get(&device.agent).is_none_or(|agent| agent.can_switch_on)
}
