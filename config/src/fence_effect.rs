//! Effects of fence devices. A device that cuts the power ends everything on a host. One that locks it out of a disk
//! leaves it running, and a watchdog is paused with its virtual machine. The cluster file must accept these two risks.

use crate::agent::AgentRef;
use crate::cluster::Config;
use crate::device::{Confirm, Device};
use crate::id::{DeviceId, NodeId, ResourceId};
use crate::meta::Requires;
use crate::pacemaker_value::parse_boolean;
use crate::written::{ResourceKind, possible_values};

/// Parameter with which a watchdog or SBD device accepts that its node may be a paused virtual machine.
pub const ACCEPT_PAUSE_RISK: &str = "accept_pause_risk";

/// Option with which a device that only locks nodes out accepts that their services keep running.
pub const ACCEPT_LOCK_OUT_ONLY: &str = "accept-lock-out-only";

/// Option of a device whose agent may show its secrets in the process list.
pub const ACCEPT_VISIBLE_SECRETS: &str = "accept-visible-secrets";

/// Public agents, without `fence_`, that lock a node out of a disk or a port. Others show this in their metadata.
const LOCK_OUT_AGENTS: &str = "brocade cisco_mds compute ifmib mpath sanbox2 scsi";

/// Agents, without `fence_`, whose `off` returns when the power is off, besides those of management boards.
const POWER_AGENTS: &str = "aliyun apc apc_snmp aws azure_arm bladecenter cdu cisco_ucs cyberpower_ssh docker drac drac5 \
    dummy eaton_snmp ecloud emerson eps gce hds_cb hpblade ibm_powervs ibm_vpc ibmblade ibmz ilo_moonshot intelmodular \
    ipdu ironic kubevirt ldom lindypdu lpar netio openstack powerman pve raritan raritan_px3 rhevm sandbox skalar \
    tripplite_snmp vbox virsh virt vmware vmware_rest vmware_soap vmware_vcloud wti xenapi xvm zvmip";

/// OCF agents that only give access to a disk, so that a lock-out ends their effect.
const DISK_AGENTS: [&str; 7] = ["Filesystem", "LVM", "LVM-activate", "Raid1", "ZFS", "crypt", "mdraid"];

impl Device {
    fn is_one_of(&self, agents: &str) -> bool {
        agents.split(' ').any(|it| self.agent.strip_prefix("fence_") == Some(it))
    }

    /// Returns `true` if the name of the agent shows that it only locks a node out of a disk or a port.
    #[must_use]
    pub fn only_locks_out(&self) -> bool {
        self.is_one_of(LOCK_OUT_AGENTS)
    }

    /// Returns `true` if `off` is known to return while the host still runs, so that `on` would undo the fencing.
    #[must_use]
    pub fn only_isolates(&self) -> bool {
        let blocks_network = self.parameter(&["network_fencing"]).is_some_and(|it| parse_boolean(it) != Some(false));
        self.only_locks_out() || self.is_one_of("aws_vpc_net") || blocks_network
    }

    /// Returns `true` if `off` is known to cut the power.
    #[must_use]
    pub fn cuts_power(&self) -> bool {
        (self.is_board() || self.is_one_of(POWER_AGENTS)) && !self.only_isolates()
    }
}

impl Config {
    /// Returns the devices that can confirm the fencing of a node although they only lock it out, and do not accept
    /// this. It returns each with a resource that would then run twice.
    ///
    /// `locks_out` selects such devices: [`Device::only_locks_out`] if there is no metadata. To keep all choices of
    /// a stored file, select each device that neither [cuts the power](Device::cuts_power) nor is a watchdog.
    pub fn unaccepted_lock_outs(
        &self,
        node: &NodeId,
        locks_out: impl Fn(&Device) -> bool,
    ) -> Vec<(&Device, &ResourceId)> {
        let devices = self.confirming_alone(node, &locks_out).filter(|it| !it.accepts_lock_out_only);
        let survivor = || self.resources.keys().find(|name| self.outlasts_lock_out(name, node));
        devices.filter_map(|device| Some((device, survivor()?))).collect()
    }

    /// Returns why a device must not fence a node, if only the metadata of its agent shows that it `unfences` nodes.
    /// The checks of the file cannot find such a device.
    pub fn lock_out_problem(
        &self,
        node: &NodeId,
        name: &DeviceId,
        unfences: impl Fn(&Device) -> bool,
    ) -> Option<String> {
        let device = self.devices.get(name).filter(|it| unfences(it) && !it.only_locks_out())?;
        let found = self.unaccepted_lock_outs(node, |it| unfences(it) || it.only_locks_out());
        let (message, hint) = describe_lock_out(node, device, found.iter().find(|(it, _)| it.name == *name)?.1);
        Some(format!("{message}; {hint}"))
    }

    /// Returns the device that would confirm the fencing of a node that is a paused virtual machine, unless it accepts
    /// this.
    #[must_use]
    pub fn unaccepted_watchdog(&self, node: &NodeId) -> Option<&Device> {
        let is_accepted = |it: &Device| it.parameter(&[ACCEPT_PAUSE_RISK]).and_then(parse_boolean) == Some(true);
        let mut devices = self.confirming_alone(node, &|it| it.needs_watchdog() || it.only_locks_out());
        devices.find(|it| it.needs_watchdog() && !is_accepted(it))
    }

    /// Returns the weak devices in those levels of a node that need no other device to switch it off.
    fn confirming_alone(&self, node: &NodeId, is_weak: &dyn Fn(&Device) -> bool) -> std::vec::IntoIter<&Device> {
        let is_passive = |it: &Device| it.agent == "fence_kdump" || it.agent.starts_with("fence_heuristics_");
        let is_fenced = self.properties.fencing_enabled && self.nodes.get(node).is_some_and(|it| !it.is_vote_only());
        let mut found = Vec::new();
        for level in self.levels.get(node).into_iter().flatten().filter(|_| is_fenced) {
            let devices = level.devices.iter().filter_map(|it| self.devices.get(it));
            if level.confirm == Confirm::Any || devices.clone().all(|it| is_weak(it) || is_passive(it)) {
                found.extend(devices.filter(|it| it.enabled && is_weak(it) && !is_passive(it)));
            }
        }
        found.into_iter()
    }

    /// Returns `true` if a resource would keep running on a node that is locked out, and fail over from there.
    fn outlasts_lock_out(&self, name: &ResourceId, node: &NodeId) -> bool {
        let is_disk = matches!(&self.resources[name], AgentRef::Ocf { kind, .. } if DISK_AGENTS.contains(&&**kind));
        let chain = self.written.chain(name.as_str()).unwrap_or_default();
        let runs_many =
            chain.first().is_some_and(|it| matches!(it.kind, ResourceKind::Clone(_)) && !it.is_promotable());
        let requires = possible_values(&self.written, &chain, |meta| meta.requires);
        let waits = requires.into_iter().any(|it| it.is_none_or(|it| it >= Requires::Fencing));
        let nodes = self.allowed_nodes(name.as_str());
        !is_disk && !runs_many && waits && nodes.contains(node) && nodes.len() > 1
    }
}

/// Describes a result of [`Config::unaccepted_lock_outs`]. Returns the message and the remedy.
pub(crate) fn describe_lock_out(node: &NodeId, device: &Device, resource: &ResourceId) -> (String, String) {
    let name = &device.name;
    (
        format!("[fencing.{name}] only locks `{node}` out, so `{resource}` would keep running there, and run twice"),
        format!(
            "put a power switch or a watchdog into the same level: fencing = [[\"{name}\", \"OTHER\"]] in \
             [nodes.{node}]; or accept the risk: {ACCEPT_LOCK_OUT_ONLY} = true in [fencing.{name}]"
        ),
    )
}

/// Describes a result of [`Config::unaccepted_watchdog`] for a virtual machine. Returns the message and the remedy.
#[must_use]
pub fn describe_pause_risk(node: &NodeId, device: &Device) -> (String, String) {
    (
        format!(
            "{node} is a virtual machine: while it is paused, its watchdog cannot reset it, so services can run twice"
        ),
        format!(
            "fence through the hypervisor instead (docs/fencing/virtual-machines.md); or accept the risk: \
             {ACCEPT_PAUSE_RISK} = true in `params` of [fencing.{}]",
            device.name
        ),
    )
}
