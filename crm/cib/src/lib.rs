//! Cluster information base (CIB): configuration and status of the cluster, versioned. It changes only through messages
//! and views, which the ring delivers to all members in the same order, so every member of a view has the same CIB.

mod active_override;
mod apply;
mod attribute;
mod change;
mod component;
mod fence;
mod file;
mod history;
mod images;
mod incident;
mod invariants;
mod job;
mod members;
mod parts;
mod quorum;
mod reboot;
mod replication;
mod resource_map;
mod roll_out;
mod secret;
mod status;
mod ticket;
mod touched;

pub use active_override::ActiveOverride;
pub use apply::{Applied, ChangeNews, ChangeOrigin, ViewContext};
pub use attribute::dampening::{DampenedValue, Dampening};
pub use change::{CibChange, DeviceChange, DurableChange};
pub use fence::limit::{BlockedResource, FencedFor, FencingCauses, describe_blocked};
pub use fence::off_reports::OpenReport;
pub use fence::power_on::PowerOn;
pub use fence::unstable::Losses;
pub use file::advice::AgentAdvice;
pub use file::definitions::Definitions;
pub use file::memo::Memo;
pub use file::proposed_file::ProposedFile;
pub use file::removed::RemovedResources;
pub use file::service_name::ServiceNames;
pub use file::settings::promotion_offer;
pub use history::last_probes::LastProbes;
pub use history::maintenance::{Mark, UnmanagedByRules, Unverified};
pub use history::manual_operation::{is_manual_order, manual_order_id};
pub use history::restart_backoff::{FailureSeries, RECOVERY_TIME, RECOVERY_TIME_ELSEWHERE};
pub use incident::Incidents;
pub use incident::{Blackout, ServicePlace, ServicePlaces};
pub use job::{JobChange, JobState, JobStep, MAX_JOB_OUTPUT, NextTime, ends_jobs, format_minute};
pub use members::handover::MemberChange;
pub use members::nodes::{InstanceHistory, Nodes};
pub use members::number::NodeNumbers;
pub use members::remote::{NumberedReport, RemoteChange, RemoteReport, RemoteSession};
pub use parts::{Cluster, Fencing, Jobs, Votes};
pub use quorum::electorate::ArbiterReply;
pub use reboot::{
    RebootStep, RemoteReboot, awaited_reboot, describe_reboots, failed_move, new_turn, problem_after_reboot,
};
pub use replication::generation::Generation;
pub use replication::last_known::{Evidence, LastKnown};
pub use replication::lineage::{ChangeId, ChangeLog, Lineage};
pub use resource_map::ResourceMap;
pub use roll_out::{RollOut, RollOutObstacle, RollOutStage, RollOuts, resume_roll_outs, roll_out_of};
pub use secret::{check_replacement, check_secret, secret_reports};
pub use status::{
    Activity, ChangeCounter, Definition, FailureCount, FencingStatus, History, NodeState, NodeStatus, OperationKey,
    OperationRecord, PendingOrder, RecordSlot, Status,
};
pub use touched::Touched;

use api::{Attributes, Author, ForcedQuorum, Reboots, Revision};
use config::{Config, JobId, NodeId, Overrides, Problem, ResourceId, SecretValues};
use membership::VoterRoll;
use parts::FencingMut;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Durable part of the CIB, stored as JSON on the disk of every node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Durable {
    /// Version of this content. [`Cib::apply`] raises it whenever it changes another field.
    pub generation: Generation,
    /// Changes by operators and agents that this content has.
    pub changes: ChangeLog,
    /// Last version that each node is known to have stored, and that a quorum has too.
    pub stored_by: BTreeMap<NodeId, Generation>,
    /// Active protocol version, which all nodes support. It is also the format of `text`.
    #[serde(default = "first_protocol", skip_serializing_if = "is_first_protocol")]
    pub protocol: u8,
    /// Cluster file exactly as the operator wrote it, including comments.
    pub text: String,
    /// Revision of the cluster file. [`Cib::apply`] raises it by one for each new file, and for nothing else.
    pub revision: Revision,
    /// Author of the cluster file; `None` for the initial file.
    pub author: Option<Author>,
    /// Operator overrides of the cluster file. Each passing move is a move, and each ban names configured nodes.
    pub overrides: Overrides,
    /// Permanent attributes, set by agents and operators.
    pub attributes: Attributes,
    /// Values for the references `${secret:NAME}`. They must not reach a disk or a client in this form.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub secrets: Arc<SecretValues>,
    /// Number of each node, for agents that identify nodes by number. Each configured node has another one.
    pub numbers: NodeNumbers,
    /// Nodes whose votes count; `None` if these are all voting nodes of the cluster file.
    pub roll: Option<VoterRoll>,
    /// Set after an operator forced quorum, until a majority of all nodes counts again.
    pub forced: Option<ForcedQuorum>,
    /// Fingerprints of revoked certificates, with the nodes that they were issued for.
    pub revoked: BTreeMap<String, NodeId>,
    /// Serial number below which the certificates of each node are revoked. Each member copies it to its trust list,
    /// where it stays whichever version wins.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub revoked_below: BTreeMap<NodeId, u64>,
    /// Version that last removed each node from the ring. It stays if the node is added again.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub removals: BTreeMap<NodeId, Generation>,
    /// [`Status::strays`] at the time of this version.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub strays: BTreeSet<NodeId>,
    /// Services that may run on remote nodes where they are not probed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unprobed: BTreeSet<(NodeId, ResourceId)>,
    /// [`Status::unverified`] at the time of this version.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub unverified: Unverified,
    /// Services that may still run on remote nodes with the definition of an earlier cluster file.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub redefined: BTreeSet<(NodeId, ResourceId)>,
    /// Remote nodes that must list their services before anything starts.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub inventory_due: BTreeSet<NodeId>,
    /// Last fencings and failed fencing attempts.
    #[serde(default)]
    pub fencings: fencing::History,
    /// [`FencingStatus::wrong`] at the time of this version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wrong_reports: Vec<fencing::OffReport>,
    /// [`FencingStatus::failed_calls`] at the time of this version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failed_calls: Vec<fencing::DeviceCheck>,
    /// Nodes that run no service without an armed watchdog. After a cold start, the others rely on this.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub guarded: BTreeSet<NodeId>,
    /// Number of the last incident; 0 if there was none.
    pub last_incident: u64,
    /// Resources that left the cluster file and may still run, oldest file first.
    pub removed: Vec<RemovedResources>,
    /// Primitives that the cluster file has added or redefined, and those of earlier files that had not started by
    /// then. All of them are configured.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub new_resources: Arc<BTreeSet<ResourceId>>,
    /// Names under which agents know renamed resources. No two services have the same.
    #[serde(default, skip_serializing_if = "ServiceNames::is_empty")]
    pub service_names: ServiceNames,
    /// Reboots of hosts.
    #[serde(default, skip_serializing_if = "Reboots::is_complete")]
    pub reboots: Reboots,
    /// Next scheduled time and last runs of each job.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub jobs: BTreeMap<JobId, JobState>,
    /// Roll-outs that are in progress or paused, or were rolled back.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub roll_outs: RollOuts,
    /// Problems of which recipients have got a message, and not yet the one about their end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alerts: Vec<api::alert::OpenAlert>,
    /// Tickets that a cold start or forced quorum has removed, until an operator grants or revokes them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub lost_tickets: BTreeSet<String>,
}

impl Durable {
    /// Returns the durable state of a node that was just set up with this cluster file.
    #[must_use]
    pub fn first(text: String) -> Durable {
        Durable {
            changes: ChangeLog::default(),
            stored_by: BTreeMap::new(),
            generation: Generation::default(),
            protocol: membership::VERSIONS.oldest,
            text,
            revision: Revision::default(),
            author: None,
            overrides: Overrides::default(),
            attributes: Attributes::default(),
            secrets: Arc::default(),
            numbers: NodeNumbers::default(),
            roll: None,
            forced: None,
            removals: BTreeMap::new(),
            strays: BTreeSet::new(),
            unprobed: BTreeSet::new(),
            unverified: BTreeMap::new(),
            redefined: BTreeSet::new(),
            inventory_due: BTreeSet::new(),
            revoked: BTreeMap::new(),
            revoked_below: BTreeMap::new(),
            fencings: fencing::History::default(),
            wrong_reports: Vec::new(),
            failed_calls: Vec::new(),
            guarded: BTreeSet::new(),
            last_incident: 0,
            alerts: Vec::new(),
            removed: Vec::new(),
            new_resources: Arc::default(),
            roll_outs: BTreeMap::new(),
            lost_tickets: BTreeSet::new(),
            service_names: ServiceNames::default(),
            reboots: Reboots::default(),
            jobs: BTreeMap::new(),
        }
    }
}

fn first_protocol() -> u8 {
    membership::FIRST_PROTOCOL
}

fn is_first_protocol(version: &u8) -> bool {
    *version == membership::FIRST_PROTOCOL
}

/// Configuration and status of the whole cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "CibParts", try_from = "CibParts")]
pub struct Cib {
    /// Durable part, which is stored on disk.
    pub durable: Durable,
    /// `durable.text`, parsed.
    pub config: Arc<Config>,
    /// `config` and the resources of `durable.removed` that have not stopped, disabled.
    pub definitions: Definitions,
    /// Volatile part: not stored on disk, but sent in snapshots and rebuilt by probes.
    pub status: Status,
    /// Resources that changes have touched. It belongs to this node, and is neither sent nor compared.
    pub touched: Touched,
}

/// Parts of a [`Cib`] from which the others follow. Plans need only the names of secrets.
#[derive(Serialize, Deserialize)]
struct CibParts {
    durable: Durable,
    status: Status,
}

impl From<Cib> for CibParts {
    fn from(cib: Cib) -> CibParts {
        CibParts { durable: cib.durable.without_secret_values(), status: cib.status }
    }
}

impl TryFrom<CibParts> for Cib {
    type Error = &'static str;

    fn try_from(CibParts { durable, status }: CibParts) -> Result<Cib, &'static str> {
        let cib = Cib::new(durable).map_err(|_| "the cluster file is invalid")?;
        Ok(Cib { status, ..cib })
    }
}

impl Cluster<'_> {
    /// Returns `true` if `node` runs resources according to this CIB, but is offline in `others`, the status of
    /// another partition. A missing probe shows nothing: a node that has just booted may wait for its unfencing.
    pub fn counts_as_off(self, node: &NodeId, others: &Status) -> bool {
        let state = others.nodes.get(node).map(|node| node.state);
        let runs = |it: &History| matches!(it.activity(), Activity::Active | Activity::Doubtful) || it.is_starting();
        let has_service = self.nodes.get(node).is_some_and(|status| status.resources.values().any(runs));
        state == Some(NodeState::Offline) && !self.nodes.is_off(node) && has_service && !self.runs_nothing(node)
    }
}

impl Cib {
    /// Creates the CIB of a node that has not joined a view yet, with this durable part and no status of resources.
    ///
    /// # Errors
    /// Returns the problems of the cluster file if it is invalid.
    pub fn new(mut durable: Durable) -> Result<Cib, Vec<Problem>> {
        let parsed = config::stored::parse_format(&durable.text, durable.protocol);
        let Some(config) = parsed.config else { return Err(parsed.problems) };
        let nodes = Nodes(config.nodes.keys().map(|node| (node.clone(), NodeStatus::default())).collect());
        durable.numbers.assign(config.nodes.keys());
        let config = Arc::new(config);
        let (wrong, failed_calls) = (durable.wrong_reports.clone(), durable.failed_calls.clone());
        let fencing = FencingStatus { wrong, failed_calls, ..FencingStatus::default() };
        let (strays, unverified) = (durable.strays.clone(), durable.unverified.clone());
        let status = Status { nodes, fencing, strays, unverified, ..Status::default() };
        let mut cib = Cib {
            durable,
            definitions: Definitions::new(Arc::clone(&config)),
            config,
            status,
            touched: Touched::default(),
        };
        cib.update_definitions();
        Ok(cib)
    }

    /// Returns the operation history of a resource on a node, if any.
    #[must_use]
    pub fn history(&self, node: &NodeId, resource: &ResourceId) -> Option<&History> {
        self.status.nodes.history(node, resource)
    }

    /// Returns the incarnation of a node, if it is online.
    #[must_use]
    pub fn online_incarnation(&self, node: &NodeId) -> Option<membership::Incarnation> {
        self.status.nodes.online_incarnation(node)
    }

    /// Adds a status and a number for each new node, and removes those of nodes that are no longer configured.
    fn sync_nodes(&mut self) {
        let configured = &self.config.nodes;
        self.status.nodes.retain(|node, _| configured.contains_key(node));
        self.status.counters.retain(|node, _| configured.contains_key(node));
        self.status.stored_by.retain(|node, _| configured.contains_key(node));
        self.status.losses.retain(|node, _| configured.contains_key(node));
        self.status.joining.retain(|node| configured.contains_key(node));
        self.status.strays.retain(|node| !configured.contains_key(node));
        for node in configured.keys() {
            self.status.nodes.entry(node.clone()).or_default().assume_unprobed(node, &self.durable.unprobed);
        }
        self.durable.numbers.assign(configured.keys());
    }

    /// Removes overrides and utilization of resources that are no longer configured, and bans from removed nodes. A
    /// resource that is added later under the same name must not get them.
    fn drop_orphaned_overrides(&mut self) {
        let mut overrides = std::mem::take(&mut self.durable.overrides);
        // These moves were planned for the previous file.
        overrides.rebalance.clear();
        overrides.target_roles.retain(|resource, _| self.cluster().is_resource(resource));
        overrides.protections.retain(|it| it.resource().is_none_or(|resource| self.cluster().is_resource(resource)));
        overrides.moves.retain(|resource, _| self.cluster().is_resource(resource));
        overrides.passing_moves.retain(|resource| overrides.moves.contains_key(resource));
        overrides.bans.retain(|resource, _| self.cluster().is_resource(resource));
        for nodes in overrides.bans.values_mut() {
            nodes.retain(|node| self.config.nodes.contains_key(node));
        }
        overrides.bans.retain(|_, nodes| !nodes.is_empty());
        self.durable.overrides = overrides;
        let mut noted = std::mem::take(&mut self.durable.attributes.resource_utilization);
        noted.retain(|resource, _| self.cluster().is_resource(resource));
        self.durable.attributes.resource_utilization = noted;
    }
}

#[cfg(test)]
pub mod tests;
