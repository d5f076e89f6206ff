//! Checks of all members before a cluster file is applied: do their hosts have what the file needs, and do its fence
//! devices work? A typing error must be noticed before a running service is stopped for it.
//!
//! ```text
//!   requesting node: Request --> each member: checks its host --> Report --> requesting node: replies to its client
//! ```
//!
//! A remote node checks only its watchdog, and replies to the requesting node directly.
//!
//! A client may request the reports and judge them. Otherwise the daemon checks fence devices and parameters.

pub use crate::planning::Validation;
use crate::shell::ClientId;
use api::{ConfigBase, HostReport, REPORT_TIMEOUT};
use config::{AgentRef, AlertId, AlertProgram, Config, Device, FileChange, NodeId, ResourceId, Service};
use fencing::watchdog::watchdog_of;
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Instant;

/// New and changed parts of a cluster file that depend on the hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostNeeds {
    /// Agents of resources.
    pub agents: BTreeMap<ResourceId, AgentRef>,
    /// All systemd units of the file, if one of them is new. A host may have two names for one unit.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub units: BTreeMap<ResourceId, AgentRef>,
    /// Paths of alert programs.
    pub alerts: BTreeMap<AlertId, String>,
    /// Fence devices, each with a node that it fences.
    pub devices: Vec<(Device, NodeId)>,
    /// Nodes that are online, so that no device may report them as off.
    pub online: BTreeSet<NodeId>,
    /// Paths of the watchdogs that nodes must arm.
    pub watchdogs: BTreeMap<NodeId, PathBuf>,
    /// Text of the file, if OCF agents must validate parameters in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) validated: Option<String>,
}

impl HostNeeds {
    /// Returns the needs of `new` that `old` does not have.
    #[must_use]
    pub fn added_by(new: &Config, old: &Config, change: &FileChange) -> HostNeeds {
        let known = LazyCell::new(|| BTreeSet::from_iter(old.resources.values()));
        let redefined = change.redefined.iter().filter_map(|name| new.resources.get_key_value(name));
        let agents = redefined.filter(|(_, agent)| !known.contains(agent));
        let is_unit = |agent: &AgentRef| matches!(agent, AgentRef::Service(Service::Unit(_)));
        let has_new_unit = agents.clone().any(|(_, agent)| is_unit(agent));
        let units = new.resources.iter().filter(|(_, agent)| has_new_unit && is_unit(agent));
        let alerts =
            new.alerts.values().filter(|alert| old.alerts.get(&alert.name).is_none_or(|it| it.run != alert.run));
        let alerts = alerts.filter_map(|alert| match &alert.run {
            AlertProgram::File(path) => Some((alert.name.clone(), path.clone())),
            _ => None,
        });
        // Watchdogs are armed only after the file is applied.
        let devices = new.devices.values().filter(|device| new.properties.fencing_enabled && !device.needs_watchdog());
        let devices = devices.filter(|device| device.enabled && old.devices.get(&device.name) != Some(*device));
        let path = |config: &Config, node: &NodeId| watchdog_of(config, node).map(|watchdog| watchdog.device);
        let watchdogs = new.nodes.keys().filter(|node| path(new, node) != path(old, node));
        HostNeeds {
            agents: agents.map(|(resource, agent)| (resource.clone(), agent.clone())).collect(),
            units: units.map(|(resource, agent)| (resource.clone(), agent.clone())).collect(),
            alerts: alerts.collect(),
            devices: devices.flat_map(|it| it.plugs.keys().map(|node| (it.clone(), node.clone()))).collect(),
            online: BTreeSet::new(),
            validated: None,
            watchdogs: watchdogs.filter_map(|node| Some((node.clone(), path(new, node)?))).collect(),
        }
    }

    /// Returns the needs that the member `me` checks. Only one member connects to each fence device, because boards
    /// lock a user after a few wrong passwords. It is never the fenced node, which may be unable to reach its own
    /// board.
    pub(crate) fn checked_by<'m>(
        mut self,
        me: &NodeId,
        members: impl Iterator<Item = &'m NodeId> + Clone,
    ) -> HostNeeds {
        self.devices.retain(|(_, target)| members.clone().find(|member| *member != target) == Some(me));
        self.watchdogs.retain(|node, _| node == me);
        self
    }
}

/// Identifies a check: member that requested it, and sequence number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckId {
    pub(crate) node: NodeId,
    number: u64,
}

/// Message of a check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum CheckStep {
    Request(HostNeeds),
    Report(HostReport),
}

/// Checks that this node has requested, and that wait for reports.
#[derive(Debug, Default)]
pub(crate) struct OpenChecks {
    /// Sequence number of the last check.
    count: u64,
    open: Vec<OpenCheck>,
}

/// Cluster file that is applied if it passes a check.
#[derive(Debug)]
pub(crate) struct CheckedFile {
    pub(crate) text: String,
    pub(crate) base: Option<ConfigBase>,
}

#[derive(Debug)]
pub(crate) struct OpenCheck {
    id: CheckId,
    deadline: Instant,
    pub(crate) client: ClientId,
    pub(crate) file: Option<CheckedFile>,
    pub(crate) reports: BTreeMap<NodeId, HostReport>,
    pub(crate) silent: BTreeSet<NodeId>,
}

impl OpenChecks {
    /// Begins to wait for the reports of these members.
    pub(crate) fn begin(
        &mut self,
        now: Instant,
        me: &NodeId,
        client: ClientId,
        members: BTreeSet<NodeId>,
        file: Option<CheckedFile>,
    ) -> CheckId {
        self.count += 1;
        let id = CheckId { node: me.clone(), number: self.count };
        let deadline = now + REPORT_TIMEOUT;
        self.open.push(OpenCheck { id: id.clone(), client, deadline, file, reports: BTreeMap::new(), silent: members });
        id
    }

    /// Records a report, if this node waits for it.
    pub(crate) fn record_report(&mut self, id: &CheckId, from: NodeId, report: HostReport) {
        if let Some(check) = self.open.iter_mut().find(|check| check.id == *id)
            && check.silent.remove(&from)
        {
            check.reports.insert(from, report);
        }
    }

    /// Ends the wait for all checks, because messages of an earlier view are ignored.
    pub(crate) fn begin_view(&mut self, now: Instant) {
        self.open.iter_mut().for_each(|check| check.deadline = now);
    }

    pub(crate) fn remove_client(&mut self, client: ClientId) {
        self.open.retain(|check| check.client != client);
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.open.iter().map(|check| check.deadline).min()
    }

    /// Removes and returns the checks that are complete or have timed out.
    pub(crate) fn take_ended(&mut self, now: Instant) -> Vec<OpenCheck> {
        self.open.extract_if(.., |check| check.silent.is_empty() || check.deadline <= now).collect()
    }
}
