//! Changes of the CIB.

use crate::{ArbiterReply, JobChange, RemoteChange};
use api::control::Revocation;
use api::image::FoundImages;
use api::risk::Risk;
use api::{Attribute, AttributeTarget, Author, ConfigBase, ForcedQuorum, OverrideEdit, Reboots};
use config::{AgentRef, DeviceId, JobId, NodeId, ResourceId, SecretId, SecretValue};
use fencing::{DeviceCheck, FencingAttempt, FencingPurpose, OffReport, OnAttempt, UnfencingMode};
use membership::Incarnation;
use resource_agents::{ActionReport, Advice};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::time::Duration;

/// Change of the CIB, as sent on the ring.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CibChange {
    /// Replaces the cluster file. Durable.
    Configure {
        /// Ring number of the view whose members have checked the file. The change is refused in other views.
        view: u64,
        /// File that the new one is based on, if any; the change is refused if another one is active.
        base: Option<ConfigBase>,
        /// New file.
        text: String,
        /// Author of the new file.
        author: Author,
    },
    /// Changes the overrides. Durable.
    Override(OverrideEdit),
    /// Sets or deletes an attribute. Durable if the attribute is permanent.
    Note {
        /// Attribute to set or delete.
        attribute: Attribute,
        /// Incarnation of the node, for a temporary attribute. The change is refused if the node has restarted since.
        #[serde(rename = "life")]
        incarnation: Option<Incarnation>,
    },
    /// Records the result of an operation.
    Record {
        /// Node that ran the operation.
        node: NodeId,
        /// Incarnation of the node; results of earlier incarnations are ignored.
        incarnation: Incarnation,
        /// Operation and its outcome, with the name of the service.
        report: ActionReport,
        /// Wall clock of the node, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Deletes the failures and results of a resource, on one node or everywhere. A probe follows.
    Cleanup {
        /// Name of the resource; `None` for all.
        resource: Option<ResourceId>,
        /// Name of the node; `None` for all.
        node: Option<NodeId>,
        /// `true` if an operator confirms that the resource is stopped on the node.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_stopped: bool,
    },
    /// Restarts resources once.
    Restart(api::ResourceList),
    /// Requests fencing of a node. Ignored if a request is already open or the node's incarnation has ended.
    RequestFencing {
        /// Ring number of the view in which fencing was planned. Ignored in later views: the node may be back, and the
        /// next plan decides again.
        view: u64,
        /// Node to fence.
        target: NodeId,
        /// Incarnation of the node; `None` if it was never seen.
        incarnation: Option<Incarnation>,
        /// `true` if the node is a lost remote node. Ignored if it is back: it returns without a new view.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_lost: bool,
        /// Purpose of the request.
        #[serde(default)]
        purpose: FencingPurpose,
        /// Resources whose failures are the only reason; empty if the node itself is a reason.
        failed: BTreeSet<ResourceId>,
        /// Reason, as a sentence.
        reason: String,
        /// Wall clock of the sender, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Records the result of a fencing attempt.
    FencingAttempted {
        /// Attempt and its result.
        attempt: FencingAttempt,
        /// Wall clock of the sender, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Records that an operator confirmed a node as off (`paceline fencing confirm`).
    ConfirmFenced {
        /// Ring number of the view in which the operator confirmed it. Refused in other views: the node may have
        /// returned.
        view: u64,
        /// Node that is off.
        target: NodeId,
        /// Wall clock of the sender, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Announces that a node wants to leave the cluster: its resources must move away first.
    Leaving {
        /// Node that is leaving.
        node: NodeId,
    },
    /// Clears the failures of a resource on a node, because they expired, or the resource was removed or redefined.
    ClearFailures {
        /// Name of the node.
        node: NodeId,
        /// Name of the resource.
        resource: ResourceId,
        /// Call number of the last result known to the sender. If there is a later failure, nothing is cleared.
        known: u64,
    },
    /// Deletes the history of a resource on a node, because the resource is no longer configured.
    Forget {
        /// Name of the node.
        node: NodeId,
        /// Name of the resource.
        resource: ResourceId,
        /// Call number of the last result known to the sender. If there is a later result, nothing is deleted.
        known: u64,
    },
    /// Records the arbiter's reply: the view may or may not count the arbiter's votes.
    Granted(ArbiterReply),
    /// Proposes the nodes whose votes will count. Sent by the DC. Durable.
    Count {
        /// Ring number of the view in which the nodes were proposed; ignored in other views.
        view: u64,
        /// Nodes whose votes will count.
        nodes: BTreeSet<NodeId>,
    },
    /// Forces quorum for an operator: the nodes that are not in this view lose their votes. Durable.
    ForceQuorum(ForcedQuorum),
    /// Revokes a certificate. Durable.
    Revoke(Revocation),
    /// Activates a protocol version. Durable.
    Upgrade {
        /// Version that the release of every node supports.
        version: u8,
    },
    /// Reports the metadata of a fence agent.
    Described {
        /// Name of the agent.
        agent: String,
        /// Node that must run automatic unfencing; `None` if the agent has none, or its metadata cannot be read.
        automatic_on: Option<UnfencingMode>,
    },
    /// Reports the metadata of an OCF agent.
    Advised {
        /// Agent that the metadata belongs to.
        agent: AgentRef,
        /// Settings that the agent recommends; `None` if its metadata cannot be read.
        advice: Option<Advice>,
    },
    /// Requests unfencing of a node.
    Unfence {
        /// Ring number of the view in which unfencing was planned; ignored in other views.
        view: u64,
        /// Node to unfence.
        node: NodeId,
        /// Incarnation of the node.
        incarnation: Incarnation,
    },
    /// Reports news of a fence device.
    Device(DeviceChange),
    /// Reports that a node armed or disarmed its watchdog.
    Armed {
        /// Node that the watchdog resets.
        node: NodeId,
        /// Incarnation of the node.
        incarnation: Incarnation,
        /// Timeout without a heartbeat after which the watchdog resets the host; `None` if it is disarmed.
        timeout: Option<Duration>,
    },
    /// Reports all risks of a node's host. Also sent in each new view, so that the members can compare their clocks.
    Risks {
        /// Node that reports.
        node: NodeId,
        /// Incarnation of the node.
        incarnation: Incarnation,
        /// Present risks.
        risks: Vec<Risk>,
        /// Container images of the host.
        #[serde(default, skip_serializing_if = "FoundImages::is_empty")]
        images: FoundImages,
        /// Last check of the watchdog, if the node needs one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        watchdog: Option<api::WatchdogCheck>,
        /// Wall clock of the node, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Records whether a fence device is able to fence a node.
    Checked {
        /// Device, node and result of the check.
        check: DeviceCheck,
        /// Wall clock of the sender, milliseconds since 1970.
        wall_ms: u64,
    },
    /// Replaces the state of the reboots. Refused if it has changed meanwhile. Durable.
    Reboots {
        /// State that the change is based on.
        before: Box<Reboots>,
        /// New state.
        after: Box<Reboots>,
    },
    /// Changes the state of a job. Changes that are out of date have no effect. Durable.
    Job {
        /// Name of the job.
        job: JobId,
        /// Change of its state.
        change: JobChange,
    },
    /// Reports news of a remote node.
    Remote {
        /// Name of the remote node.
        node: NodeId,
        /// Change of its state.
        change: RemoteChange,
    },
    /// Reports that an unstable node has stayed online for long enough.
    Stable {
        /// Name of the node.
        node: NodeId,
        /// Number of its losses when the wait began.
        losses: u32,
    },
    /// Replaces the states of the roll-outs. Sent by the DC. Durable, but no client waits for it.
    RollOuts {
        /// Version on which the DC has decided. The change is ignored if there is a later one.
        base: crate::Generation,
        /// New states.
        after: crate::RollOuts,
    },
    /// Reports the daemons that the clients of a member wait to restart.
    AwaitRestarts {
        /// Member that reports.
        node: NodeId,
        /// Nodes of these daemons.
        targets: BTreeSet<NodeId>,
    },
    /// Begins an incident: these services are down after an attribute has changed, although no operation has failed.
    Outage(BTreeSet<ResourceId>),
    /// Begins an incident: all members were lost.
    Blackout(crate::Blackout),
    /// Changes a dampened attribute.
    Dampen {
        /// Node that has the attribute.
        node: NodeId,
        /// Name of the attribute.
        name: String,
        /// New value, or the end of its delay.
        change: crate::Dampening,
    },
    /// Sets a secret, or with `None` deletes it. Durable.
    Secret(SecretId, Option<SecretValue>),
    /// Reports what rules and missing tickets make unmanaged. Sent by the DC.
    Unmanaged(crate::UnmanagedByRules),
    /// Records that a recipient has got a message about a problem. Durable, but no client waits for it.
    Alerted {
        /// Recipient and problem.
        alert: api::alert::OpenAlert,
        /// `false` if the message was about the end of the problem.
        is_open: bool,
    },
}

/// News of a fence device, other than checks and attempts to fence a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeviceChange {
    /// Devices report a node as off that is online.
    CalledOff(OffReport),
    /// A member has known the confirmation with this number for [`fencing::POWER_DOWN_TIME`].
    Overdue(u64),
    /// This member has seen the report with this number, so it is not off.
    Running(NodeId, u64),
    /// An operator wants a node switched on.
    SwitchOn(NodeId),
    /// A call of `on` has ended.
    SwitchedOn(OnAttempt),
    /// This incarnation of a node has found that it has lost the access that a device gave it.
    LockedOut(NodeId, Incarnation, DeviceId),
}

/// Effect of a change on the durable part of the CIB.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DurableChange<'c> {
    /// New cluster file.
    File(&'c str),
    /// Changed override.
    Override(&'c OverrideEdit),
    /// Permanent attribute that was set or deleted.
    Attribute(&'c Attribute),
    /// New set of nodes whose votes count.
    Votes(&'c BTreeSet<NodeId>),
    /// Forced quorum.
    Quorum(&'c ForcedQuorum),
    /// Revoked certificate.
    Revocation(&'c Revocation),
    /// Activated protocol version.
    Protocol(u8),
    /// New state of the reboots.
    Reboots(&'c Reboots),
    /// Changed state of a job.
    Job(&'c JobId, &'c JobChange),
    /// Secret that was set or deleted.
    Secret(&'c SecretId, Option<&'c SecretValue>),
}

impl CibChange {
    /// Returns `true` for a result or a temporary attribute of `member`. A member brings its own copy of these to each
    /// view. So if it has sent the change, it does not matter that others have applied it before.
    #[must_use]
    pub fn is_status_of(&self, member: &NodeId) -> bool {
        match self {
            CibChange::Record { node, .. }
            | CibChange::Dampen { node, change: crate::Dampening::Hold(..), .. }
            | CibChange::Note { attribute: Attribute { subject: AttributeTarget::Transient { node }, .. }, .. } => {
                node == member
            }
            _ => false,
        }
    }

    /// Returns `true` if a change from `sender` is done only when `member` has applied it. Otherwise the member could
    /// undo it, with the copy of its status that it brings to the next view.
    #[must_use]
    pub fn needs_receipt_of(&self, member: &NodeId, sender: &NodeId) -> bool {
        match self {
            CibChange::Cleanup { node, .. } => node.as_ref().is_none_or(|node| node == member),
            CibChange::Note { .. } | CibChange::Dampen { .. } => member != sender && self.is_status_of(member),
            _ => false,
        }
    }

    /// Returns what a quorum of nodes must store before the client gets the reply that the change is done. Returns
    /// `None` for changes that are done once they are applied.
    ///
    /// All variants are listed on purpose: with a wildcard, a new durable change would be acknowledged before any disk
    /// has it.
    #[must_use]
    pub fn durable_change(&self) -> Option<DurableChange<'_>> {
        match self {
            CibChange::Configure { text, .. } => Some(DurableChange::File(text)),
            CibChange::Override(edit) => Some(DurableChange::Override(edit)),
            CibChange::Note { attribute, .. } => attribute.is_durable().then_some(DurableChange::Attribute(attribute)),
            CibChange::Count { nodes, .. } => Some(DurableChange::Votes(nodes)),
            CibChange::ForceQuorum(forced) => Some(DurableChange::Quorum(forced)),
            CibChange::Revoke(revocation) => Some(DurableChange::Revocation(revocation)),
            CibChange::Upgrade { version } => Some(DurableChange::Protocol(*version)),
            CibChange::Reboots { after, .. } => Some(DurableChange::Reboots(after)),
            CibChange::Job { job, change } => Some(DurableChange::Job(job, change)),
            CibChange::Secret(name, value) => Some(DurableChange::Secret(name, value.as_ref())),
            CibChange::Record { .. }
            | CibChange::Cleanup { .. }
            | CibChange::Restart(_)
            | CibChange::Unmanaged(_)
            | CibChange::RequestFencing { .. }
            | CibChange::FencingAttempted { .. }
            | CibChange::ConfirmFenced { .. }
            | CibChange::Leaving { .. }
            | CibChange::ClearFailures { .. }
            | CibChange::Forget { .. }
            | CibChange::Granted(_)
            | CibChange::Described { .. }
            | CibChange::Advised { .. }
            | CibChange::Dampen { .. }
            | CibChange::Unfence { .. }
            | CibChange::Device(_)
            | CibChange::Stable { .. }
            | CibChange::Outage(_)
            | CibChange::Blackout(_)
            | CibChange::RollOuts { .. }
            | CibChange::Armed { .. }
            | CibChange::Risks { .. }
            | CibChange::AwaitRestarts { .. }
            | CibChange::Alerted { .. }
            | CibChange::Checked { .. }
            | CibChange::Remote { .. } => None,
        }
    }
}
