//! Status of nodes and resources: operation histories, failures, pending orders and fencing.

use crate::{
    ActiveOverride, AgentAdvice, FailureSeries, FencingCauses, Generation, Incidents, Losses, Nodes, OpenReport,
    PowerOn, ResourceMap, UnmanagedByRules, Unverified,
};
use api::DeviceAnswer;
use api::image::FoundImages;
use api::risk::Risk;
use config::{AgentRef, NodeId, OperationName, ResourceId};
use fencing::{DeviceCheck, FencingRequest, OffReport, RequestId, Unfencing, UnfencingMode};
use membership::{ArbiterReplies, Incarnation, Release};
use resource_agents::{ActionReport, LastSeen, Operation, OrderId, Outcome};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// Volatile part of the CIB.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// Status of each configured node, and of no other.
    pub nodes: Nodes,
    /// Fencing requests, unfencing, and replies of fence devices.
    pub fencing: FencingStatus,
    /// Fencings caused by failures of resources.
    #[serde(default, skip_serializing_if = "FencingCauses::is_empty")]
    pub fenced_for: FencingCauses,
    /// Recent losses of each node.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub losses: BTreeMap<NodeId, Losses>,
    /// Settings that OCF agents recommend.
    #[serde(default, skip_serializing_if = "AgentAdvice::is_empty")]
    pub advice: AgentAdvice,
    /// Set once a view had quorum, until all members that know this have booted or left.
    pub had_quorum: bool,
    /// Wall clock at the start of the view if a member was set up for a new cluster, milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub founding_ms: Option<u64>,
    /// Replies of the arbiters for this view.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub arbiter_replies: ArbiterReplies,
    /// Members of this view that joined without stored data. Their votes do not count until all nodes are online, or
    /// until a quorum has sent them the data and they have stored it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub blank: BTreeSet<NodeId>,
    /// Members that may forget the ring number of this view. They have no vote until the others make up for that.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unreserved: BTreeSet<NodeId>,
    /// Nodes on which nothing starts until a quorum has stored a version that follows their return. All of them are
    /// configured.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub joining: BTreeSet<NodeId>,
    /// Nodes that are not in the cluster file, but may run services. Nothing starts until they are confirmed as off.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub strays: BTreeSet<NodeId>,
    /// Source and target of live migrations that run, or that ran while the target was being fenced.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub migrations: BTreeSet<(NodeId, NodeId)>,
    /// News for [`crate::Durable::stored_by`], which the next version takes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub stored_by: BTreeMap<NodeId, Generation>,
    /// Call number of the last recorded result. It never decreases, so it orders results in time.
    pub calls: u64,
    /// Requested restarts (`paceline resource restart`): instances started before this call number must restart.
    pub restarts: BTreeMap<ResourceId, u64>,
    /// Nodes on which people may have started a resource while it was unmanaged.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub unverified: Unverified,
    /// Results of rules, as the DC has last reported them.
    #[serde(default, skip_serializing_if = "UnmanagedByRules::is_empty")]
    pub by_rules: UnmanagedByRules,
    /// Removed resources that have stopped, but are still in the durable part.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub stopped: BTreeSet<ResourceId>,
    /// Members of [`Durable::new_resources`](crate::Durable::new_resources) whose start or reload was ordered.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub started: Arc<BTreeSet<ResourceId>>,
    /// Last applied change of each node, so that a repeated change is applied only once.
    pub counters: BTreeMap<NodeId, ChangeCounter>,
    /// Active overrides with the wall clock at which the cluster noticed them, milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub overridden_since: Vec<(ActiveOverride, u64)>,
    /// Open incidents.
    #[serde(default, skip_serializing_if = "Incidents::is_unused")]
    pub incidents: Incidents,
}

/// Last delivered change of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeCounter {
    /// Incarnation of the node.
    pub incarnation: Incarnation,
    /// Highest sequence number that was delivered.
    pub value: u64,
}

/// Status of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// Membership state, which shows if the node may still run resources.
    pub state: NodeState,
    /// Release of the node's daemon, or of the last one if the node is offline.
    #[serde(default, skip_serializing_if = "Release::is_unknown")]
    pub release: Release,
    /// Set after the node requested to leave; its resources are being stopped.
    pub leaving: bool,
    /// Set once the member itself has announced that it leaves. A request of another one may not have reached it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_said_goodbye: bool,
    /// Progress of the probes of unmanaged services before the node leaves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_probes: Option<crate::LastProbes>,
    /// `true` if the node has last become offline by a fencing or a confirmation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_fenced: bool,
    /// Incarnation that could already leave when a change made new probes due. It may leave without their results.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emptied: Option<Incarnation>,
    /// Temporary attributes.
    pub attributes: BTreeMap<String, String>,
    /// New values of temporary attributes that are not active yet.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub dampened: BTreeMap<String, crate::DampenedValue>,
    /// Histories of resources in the current incarnation of the node.
    pub resources: ResourceMap<History>,
    /// Resources that may have arrived by live migration although no record shows it, until this node has reported on
    /// them.
    pub arrivals: BTreeSet<ResourceId>,
    /// Risks of the node's host, as reported by the node.
    pub risks: Vec<Risk>,
    /// Container images of the host, as reported by the node.
    #[serde(default, skip_serializing_if = "FoundImages::is_empty")]
    pub images: FoundImages,
    /// Last check of the watchdog, as reported by the node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watchdog: Option<api::WatchdogCheck>,
    /// Nodes whose daemons a client of this node waits to restart. No job begins there.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub awaited_restarts: BTreeSet<NodeId>,
    /// Members that this remote node is connected to; empty for all other nodes.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub connected_to: BTreeSet<NodeId>,
    /// Identity of the boot in which the node was last online; empty if it is off.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub boot: String,
    /// Incarnation with which this remote node has left. Its daemon ends when it learns of that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left: Option<Incarnation>,
    /// Number of this remote node's last report, with the incarnation that sent it; `None` for all other nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_report: Option<(Incarnation, u64)>,
}

impl NodeStatus {
    /// Returns the incarnation of the node, if it is online.
    #[must_use]
    pub fn online_incarnation(&self) -> Option<Incarnation> {
        match self.state {
            NodeState::Online { incarnation } => Some(incarnation),
            NodeState::Unseen | NodeState::Lost { .. } | NodeState::Offline => None,
        }
    }

    /// Returns the orders to this node that have no result yet, by resource.
    pub fn pending(&self) -> impl Iterator<Item = (&ResourceId, OrderId, &PendingOrder)> {
        self.resources.eventful().flat_map(|(id, of)| of.pending.iter().map(move |(order, it)| (id, *order, it)))
    }

    /// Returns `true` if an order to this node has no result yet.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        self.pending().next().is_some()
    }
}

/// Membership state of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NodeState {
    /// Not seen since this cluster started. It may run resources, so it is unclean unless `startup-fencing = false`.
    #[default]
    Unseen,
    /// Member of the view.
    Online {
        /// Incarnation of the node.
        incarnation: Incarnation,
    },
    /// No longer a member, and may still run resources, until it is fenced or returns.
    Lost {
        /// Incarnation that was lost.
        incarnation: Incarnation,
    },
    /// Known to run nothing, for example after a clean shutdown or confirmed fencing.
    Offline,
}

/// Operation history of one resource on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// Last result in each [`RecordSlot`].
    pub records: Vec<OperationRecord>,
    /// Last failure since failures were cleared, even if a later operation succeeded.
    pub last_failure: Option<Box<OperationRecord>>,
    /// Reason why the last notification of the running service failed, if it did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notification_error: Option<String>,
    /// Orders that were delivered and have no result yet.
    pub pending: BTreeMap<OrderId, PendingOrder>,
    /// Failures that count against `migration-threshold`, by operation.
    pub failures: Vec<FailureCount>,
    /// Series of failures that restarts did not fix.
    pub setbacks: FailureSeries,
    /// Call number since which the resource runs, or may run although its results were deleted; 0 otherwise.
    pub runs_since: u64,
    /// Value of [`History::changed_ms`] at the last cleanup, while the service keeps running.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_since_ms: Option<u64>,
    /// `true` if a failed instance may be promoted: its probe has failed, or it was unmanaged. This ends with a
    /// result that shows its role, or when the cluster has its primaries on other nodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_unknown_role: bool,
    /// `true` if maintenance mode has ended a failing monitor, and no result has followed. The scheduler takes the
    /// service as running, so that it stays on its node while people repair it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_left_failing: bool,
    /// State in which the service was last seen. It decides which results show that the service has ended.
    #[serde(default, skip_serializing_if = "LastSeen::is_stopped")]
    pub last_seen: LastSeen,
    /// Definition of the last start or reload, or of the last operation for the stopped service, such as the probe that
    /// found it. See [`History::running_definition`].
    pub started: Option<Definition>,
}

/// Definition of a running service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Definition {
    /// Agent that controls the service.
    pub agent: AgentRef,
    /// Parameters of the agent.
    pub params: BTreeMap<String, String>,
}

impl Definition {
    /// Returns the agent and parameters of `operation`.
    #[must_use]
    pub fn of(operation: &Operation) -> Definition {
        Definition { agent: operation.agent.clone(), params: operation.params.clone() }
    }
}

/// State of a service according to the records of a [`History`], without the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// There is no result.
    Unknown,
    /// The service is stopped.
    Inactive,
    /// The service is running.
    Active,
    /// The last operation failed, and the service may or may not be running.
    Doubtful,
}

impl History {
    /// Returns the last report if it says that the resource is degraded.
    #[must_use]
    pub fn degraded_report(&self) -> Option<&ActionReport> {
        let last = self.records.iter().max_by_key(|record| record.call)?;
        matches!(last.report.outcome, Outcome::Degraded | Outcome::DegradedPromoted).then_some(&last.report)
    }

    /// Returns the state according to the latest record. Pending orders are ignored.
    #[must_use]
    pub fn activity(&self) -> Activity {
        self.last_record().map_or(Activity::Unknown, OperationRecord::activity)
    }

    /// Returns `true` if an order is pending, or a failure, a failed notification or a missing link counts.
    #[must_use]
    pub fn is_eventful(&self) -> bool {
        !self.pending.is_empty()
            || !self.failures.is_empty()
            || self.notification_error.is_some()
            || self.was_left_failing
            || self.lacks_link()
    }

    /// Returns `true` if the node has last reported that it has no link for the address of the service.
    #[must_use]
    pub fn lacks_link(&self) -> bool {
        self.last_record().is_some_and(|it| it.report.lacks_link)
    }

    /// Returns the end of the last operation that has changed the service, in milliseconds since 1970.
    #[must_use]
    pub fn changed_ms(&self) -> Option<u64> {
        let changes = self.records.iter().filter(|record| record.report.name != OperationName::Monitor);
        changes.map(|record| record.wall_ms).max().or(self.kept_since_ms)
    }

    /// Returns `true` if the service may run, but the cluster has neither started it nor begun to monitor it.
    #[must_use]
    pub fn is_foreign(&self) -> bool {
        let is_own = |it: &OperationRecord| match it.report.name {
            OperationName::Monitor => it.report.interval.is_some() && it.report.expect.is_running(),
            name => name != OperationName::Stop,
        };
        let is_starting = self.pending.values().any(|it| it.key.name.brings_up());
        self.may_run() && self.kept_since_ms.is_none() && !is_starting && !self.records.iter().any(is_own)
    }

    pub(crate) fn last_record(&self) -> Option<&OperationRecord> {
        self.records.iter().max_by_key(|record| record.call)
    }

    /// Returns the definition with which the service may run, or may have left something to clean up. Probes and stops
    /// use it, even if the cluster file has changed since. `None` means that the cluster file applies.
    #[must_use]
    pub fn running_definition(&self) -> Option<&Definition> {
        let is_clean = |it: &OperationRecord| it.activity() == Activity::Inactive && !it.is_failure();
        let is_stopped = self.last_record().map_or(self.runs_since == 0, is_clean) && !self.has_just_sent();
        let is_changing = self.pending.values().any(|pending| pending.key.interval.is_none());
        self.started.as_ref().filter(|_| !is_stopped || is_changing)
    }

    /// Returns `true` if the resource was promoted according to the latest record that shows its role.
    #[must_use]
    pub fn is_promoted(&self) -> bool {
        let known = self.records.iter().filter_map(|record| Some((record.call, record.shows_promoted()?)));
        known.max_by_key(|(call, _)| *call).is_some_and(|(_, promoted)| promoted)
    }

    /// Returns the number of counted failures of all operations.
    #[must_use]
    pub fn failure_count(&self) -> u32 {
        self.failures.iter().fold(0, |sum, failure| sum.saturating_add(failure.count))
    }

    /// Returns `true` if an order that may start the resource is pending.
    #[must_use]
    pub fn is_starting(&self) -> bool {
        self.pending.values().any(|pending| pending.key.name.brings_up())
    }
}

/// Identifies an operation: name, and interval for recurring monitors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct OperationKey {
    /// Name of the operation.
    pub name: OperationName,
    /// Interval; `None` for a single call.
    pub interval: Option<Duration>,
}

/// Group of results of which only the last one is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordSlot {
    /// Operations that run once: only the last one shows the current state.
    Single,
    /// A recurring monitor, or one half of a live migration.
    Keyed(OperationKey),
}

/// Result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationRecord {
    /// Call number, which orders all results of the cluster in time.
    pub call: u64,
    /// Operation and its outcome.
    pub report: ActionReport,
    /// Wall clock of the reporting node, milliseconds since 1970.
    pub wall_ms: u64,
    /// Fingerprint of the parameters: [`PendingOrder::fingerprint`] of the order.
    pub fingerprint: Option<String>,
    /// Source and target of a live migration.
    pub migration: Option<(NodeId, NodeId)>,
    /// `true` for a probe that could not run the agent, and counts as "not running" until it is repeated.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_early: bool,
}

impl OperationRecord {
    /// Returns the slot in which this result replaces the previous one.
    #[must_use]
    pub fn slot(&self) -> RecordSlot {
        match self.key() {
            key @ OperationKey { name: OperationName::MigrateTo | OperationName::MigrateFrom, .. } => {
                RecordSlot::Keyed(key)
            }
            key if key.interval.is_some() => RecordSlot::Keyed(key),
            _ => RecordSlot::Single,
        }
    }

    /// Returns the state that this result shows, if it is the latest.
    pub(crate) fn activity(&self) -> Activity {
        match (self.report.name, self.report.outcome) {
            (OperationName::Stop, Outcome::Ok | Outcome::NotRunning) => Activity::Inactive,
            // After a migration the service runs on the other node, or nowhere.
            (OperationName::MigrateTo, Outcome::Ok) => Activity::Inactive,
            (OperationName::Demote, Outcome::NotRunning) => Activity::Inactive,
            (OperationName::Start | OperationName::MigrateFrom, Outcome::Ok) => Activity::Active,
            (OperationName::Promote | OperationName::Demote | OperationName::Reload, Outcome::Ok) => Activity::Active,
            (OperationName::Monitor, Outcome::Ok | Outcome::Promoted) => Activity::Active,
            (OperationName::Monitor, Outcome::Degraded | Outcome::DegradedPromoted) => Activity::Active,
            (OperationName::Monitor, Outcome::NotRunning | Outcome::NotInstalled) => Activity::Inactive,
            // If a probe cannot run, the service is not active there; the scheduler avoids the node.
            (
                OperationName::Monitor,
                Outcome::InsufficientPrivilege
                | Outcome::InvalidParameter
                | Outcome::NotConfigured
                | Outcome::Unimplemented,
            ) if self.report.interval.is_none() => Activity::Inactive,
            _ => Activity::Doubtful,
        }
    }

    /// Returns `true` if this result shows the resource promoted; `None` if it does not show the role.
    pub(crate) fn shows_promoted(&self) -> Option<bool> {
        match (self.report.name, self.report.outcome) {
            (_, Outcome::Promoted | Outcome::FailedPromoted | Outcome::DegradedPromoted) => Some(true),
            // A failed promotion may have taken effect.
            (OperationName::Promote, outcome) => Some(outcome != Outcome::NotRunning),
            // A failed demotion may have had no effect.
            (OperationName::Demote, outcome) if outcome != Outcome::Ok => Some(outcome != Outcome::NotRunning),
            (
                OperationName::Demote | OperationName::Start | OperationName::Stop | OperationName::Monitor,
                Outcome::Ok,
            ) => Some(false),
            (OperationName::Monitor, Outcome::NotRunning) => Some(false),
            _ => None,
        }
    }

    /// Returns the name and interval of the operation.
    #[must_use]
    pub fn key(&self) -> OperationKey {
        OperationKey { name: self.report.name, interval: self.report.interval }
    }
}

/// Order without a result yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingOrder {
    /// Name and interval of the operation.
    pub key: OperationKey,
    /// Timeout for the call of the agent.
    pub timeout: Duration,
    /// Outcome that the plan assumes; see [`resource_agents::Operation::expect`].
    pub expect: Outcome,
    /// Fingerprint of the parameters, which the scheduler compares with that of the current configuration.
    pub fingerprint: Option<String>,
    /// Source and target of a live migration.
    pub migration: Option<(NodeId, NodeId)>,
    /// Set if there was no quorum at the time of the order. Some agents need it to set attributes in probes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_quorum: bool,
    /// Set if the service may have arrived by migration since the order. A "not running" result is then inconclusive.
    pub doubted: bool,
    /// `true` if another probe became due meanwhile. People may have started the service since its check.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_outdated: bool,
}

/// Number of failures of one operation of a resource on a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureCount {
    /// Name and interval of the operation.
    pub key: OperationKey,
    /// Number of failures since they were last cleared.
    pub count: u32,
    /// Set if one failure is enough: a failed stop, or a failed start while `start-failure-is-fatal` is set.
    pub fatal: bool,
    /// Wall clock of the last failure, milliseconds since 1970.
    pub last_wall_ms: u64,
}

/// Fencing status of the whole cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FencingStatus {
    /// Open requests, each under its own id.
    pub open: BTreeMap<RequestId, FencingRequest>,
    /// Completed fencings and failed attempts that are not stored in the durable part yet.
    pub unstored: fencing::History,
    /// Number of the next request.
    pub next: u64,
    /// Node on which each fence agent must run for automatic unfencing, according to its metadata. `None` if the agent
    /// has none or no member could read it.
    pub agents: BTreeMap<String, Option<UnfencingMode>>,
    /// Progress of unfencing for each node.
    pub unfencing: BTreeMap<NodeId, Unfencing>,
    /// Last replies of fence devices to checks if they could fence a node.
    pub answers: Vec<DeviceAnswer>,
    /// Reports of devices that a node is off, by number, until it has booted or replied.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub off_reports: BTreeMap<u64, OpenReport>,
    /// Reports that have turned out to be wrong. Their devices are not used for their nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<OffReport>,
    /// Nodes that have returned from their fencing without a boot, until they run nothing. Each has the reports of
    /// watchdogs that a running service would disprove.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub survivors: BTreeMap<NodeId, Vec<OpenReport>>,
    /// Calls that failed to fence a running node, although the checks had passed. Good checks do not replace them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failed_calls: Vec<DeviceCheck>,
    /// Nodes that devices must switch on again.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub power_on: BTreeMap<NodeId, PowerOn>,
    /// Incarnation and timeout of each node that has armed its watchdog. The entry of a lost node is kept.
    pub armed: BTreeMap<NodeId, (Incarnation, Duration)>,
}
