//! Second half of a reboot: the devices that must switch a node on again. Any member can make the calls.

use crate::{ChangeNews, Fencing, FencingMut, FencingStatus, ViewContext};
use api::RefusedChange;
use api::control::Refusal;
use config::{DeviceId, FencingAction, NodeId};
use fencing::{FencingPurpose, FencingRequest, OnAttempt, OnCall, OnPurpose, RequestId};
use serde::{Deserialize, Serialize};

/// Number of failed calls after which the cluster gives up. Much later, a call could surprise people at the host.
const MAX_FAILED_CALLS: u32 = 5;

/// Devices that have not switched a node on yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PowerOn {
    request: RequestId,
    /// Devices in the order of their calls, at least one.
    devices: Vec<DeviceId>,
    failed_calls: u32,
    /// Error of the last failed call.
    pub last_failure: Option<String>,
    /// Ring number of the view in which the node was confirmed off. This view needs no quorum for the calls: it may
    /// have lost its quorum with the node.
    view: u64,
}

impl FencingStatus {
    /// Returns `true` while calls to switch this node on are due.
    pub fn is_switching_on(&self, node: &NodeId) -> bool {
        self.power_on.get(node).is_some_and(|it| it.failed_calls < MAX_FAILED_CALLS)
    }

    /// Returns `true` if the cluster has switched off an outlet of a node, and perhaps not on again.
    pub(crate) fn may_have_left_off(&self, node: &NodeId, device: &DeviceId) -> bool {
        self.is_switching_on(node) || self.power_on.get(node).is_some_and(|it| it.devices.contains(device))
    }

    /// Returns the next call for each node that must be switched on.
    pub fn power_on_calls(&self, context: ViewContext) -> impl Iterator<Item = OnCall> {
        let due = self.power_on.iter();
        let due =
            due.filter(move |(node, it)| self.is_switching_on(node) && (context.quorate || it.view == context.view));
        due.map(|(node, it)| OnCall {
            needs_access: false,
            node: node.clone(),
            device: it.devices[0].clone(),
            number: it.failed_calls,
            purpose: OnPurpose::Power(it.request),
        })
    }

    /// Ends the calls for a node that must be fenced. Returns the devices that they have not switched on.
    pub(crate) fn take_power_on(&mut self, node: &NodeId) -> Vec<DeviceId> {
        self.power_on.remove(node).map(|it| it.devices).unwrap_or_default()
    }
}

impl Fencing<'_> {
    /// Returns `true` if a node is being rebooted, and no call has failed so far. A node that leaves does not count.
    pub fn is_rebooting_a_node(self) -> bool {
        let stays = |node: &NodeId| self.cluster.nodes.get(node).is_some_and(|status| !status.leaving);
        let mut open = self.status.open.values();
        open.any(|it| it.action == FencingAction::Reboot && it.failed_attempts == 0 && stays(&it.target))
            || self.status.power_on.values().any(|it| it.failed_calls == 0)
    }
}

impl FencingMut<'_> {
    /// Switches the target of a closed request on again, after a reboot or a failed test.
    pub(crate) fn begin_power_on(&mut self, request: &FencingRequest, view: u64) {
        if request.action == FencingAction::Reboot
            || request.purpose == FencingPurpose::Test
                && self.cluster.nodes.online_incarnation(&request.target).is_some()
        {
            self.add_power_on(&request.target, request.id, request.then_on.clone(), view);
        }
    }

    /// Adds calls of these devices, before those that are due already.
    pub(crate) fn add_power_on(&mut self, node: &NodeId, request: RequestId, mut devices: Vec<DeviceId>, view: u64) {
        devices.extend(self.status.take_power_on(node));
        let mut seen = std::collections::BTreeSet::new();
        devices.retain(|device| seen.insert(device.clone()));
        let power_on = PowerOn { request, devices, failed_calls: 0, last_failure: None, view };
        self.status.power_on.insert(node.clone(), power_on);
        self.drop_impossible_power_on();
    }

    /// Drops the devices that are no longer in use for their node.
    pub(crate) fn drop_impossible_power_on(&mut self) {
        let config = self.cluster.config;
        self.status.power_on.retain(|node, it| {
            it.devices
                .retain(|name| config.devices.get(name).is_some_and(|it| it.enabled && it.plugs.contains_key(node)));
            !it.devices.is_empty()
        });
    }

    /// Drops the devices that must be on, because a node runs. One of several power supplies may still be off, and so
    /// may the host behind a device that was wrong.
    pub(crate) fn drop_needless_power_on(&mut self, node: &NodeId) {
        let levels = self.cluster.config.levels.get(node).map_or(&[][..], Vec::as_slice);
        let is_one_of_several =
            |name: &DeviceId| levels.iter().any(|it| it.devices.len() > 1 && it.devices.contains(name));
        let is_foreign = |name: &DeviceId| {
            let mut reports = self.read().wrong_reports().chain(self.read().doubtful_confirmations());
            self.status.is_switching_on(node) && reports.any(|it| it.target == *node && it.devices.contains_key(name))
        };
        let Some(mut due) = self.status.power_on.get(node).cloned() else { return };
        due.devices.retain(|name| is_one_of_several(name) || is_foreign(name));
        self.status.power_on.insert(node.clone(), due);
        self.drop_impossible_power_on();
    }

    /// Switches a node on for an operator, with all of its devices. Later levels come first: a board may need their
    /// power.
    pub(crate) fn switch_on(
        &mut self,
        node: &NodeId,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        crate::apply::require_quorum(context, &format!("{node} was not switched on"))?;
        self.cluster.check_node(node)?;
        let levels = self.cluster.config.levels.get(node).into_iter().flatten().rev();
        let is_usable = |name: &&DeviceId| {
            !self.cluster.config.devices[*name].needs_watchdog()
                && !self.read().locks_out(name)
                && self.read().barred_because(node, name).is_none()
        };
        let devices: Vec<DeviceId> = levels.flat_map(|level| &level.devices).filter(is_usable).cloned().collect();
        let why = if self.status.open.values().any(|request| request.target == *node) {
            "it is being fenced"
        } else if devices.is_empty() {
            "no enabled fence device can do that"
        } else {
            let request = RequestId(self.status.next);
            self.status.next += 1;
            self.add_power_on(node, request, devices, context.view);
            return Ok(None);
        };
        let message = format!("{node} was not switched on: {why}");
        Err(RefusedChange::new(Refusal::Invalid, message, Some("see: paceline fencing status")))
    }

    /// Records the result of a call. After a failure, the other devices come first.
    pub(crate) fn record_power_on(&mut self, attempt: &OnAttempt) -> Option<ChangeNews> {
        let OnCall { node, device, number, purpose, .. } = &attempt.call;
        let due = self.status.power_on.get_mut(node)?;
        if (OnPurpose::Power(due.request), &due.devices[0], due.failed_calls) != (*purpose, device, *number) {
            return None;
        }
        due.devices.remove(0);
        if let Err(why) = &attempt.result {
            due.devices.push(device.clone());
            (due.failed_calls, due.last_failure) = (number + 1, Some(why.clone()));
        }
        self.drop_impossible_power_on();
        if attempt.result.is_err() && self.cluster.nodes.online_incarnation(node).is_some() {
            self.drop_needless_power_on(node);
        }
        Some(ChangeNews::SwitchedOn(attempt.clone()))
    }
}
