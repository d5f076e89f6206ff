//! Requests that clients send to a node over its control socket, with HTTP, and the responses. This is the stable,
//! versioned interface of the daemon. `docs/openapi.json` describes it and is generated from these types.

mod http;
mod keys;
mod openapi;
mod rights;
mod ring;

use config::NodeId;
use http::{from_optional_text, from_text};
pub use keys::{CertificateReport, KeyChange, KeysReport, NodeKeys};
pub use openapi::describe_interface;
pub use rights::Right;
pub use ring::{LinkReport, PeerLinks, RingReport, TimeReport};
use serde::{Deserialize, Serialize};

use crate::event::{Event, EventKind};
use crate::incident::Incident;
use crate::query::{Query, QueryReply};
use crate::summary::Summary;
use crate::{
    Attribute, Attributes, Author, ConfigBase, ForcedQuorum, HostReport, OverrideEdit, Readiness, ResourceList,
    Revision, text_checksum,
};
use config::{JobId, NodeMode, OperationName, PlannedMove, Problem, QuorumOptions, ResourceId, SecretId, SecretValue};
use fencing::{FencingPurpose, FencingRequest, HistoryEntry};
use membership::Quorum;
use resource_agents::Outcome;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Version of this interface in its description.
pub const INTERFACE_VERSION: u32 = 1;

/// HTTP header of responses with the role of the client's user, such as `operator`.
pub const ROLE_HEADER: &str = "paceline-role";

/// Exit status of a daemon that must be started again, because `paceline cluster restart` was used.
pub const RESTART_STATUS: u8 = 75;

/// Exit status of a daemon in a sandbox whose node must reboot, because `paceline cluster reboot` was used.
pub const REBOOT_STATUS: u8 = 76;

/// Maximum length of a request, in bytes.
pub const MAX_REQUEST: usize = 4 * 1024 * 1024;

/// Returns the path of a second socket, which only the daemon's user can open. Other users can fill the kernel's queue
/// of connections to the control socket, which must not delay agents.
#[must_use]
pub fn root_socket(control_socket: &Path) -> PathBuf {
    control_socket.with_file_name(format!("root.{}", control_socket.file_stem().unwrap_or_default().to_string_lossy()))
}

/// Names of Pacemaker's and Corosync's commands that `paceline` provides in the `PATH` of agents. Commands that it does
/// not support are included: they fail with an error, instead of reaching an installed Pacemaker that does not manage
/// the cluster.
pub const AGENT_COMMANDS: [&str; 24] = [
    "attrd_updater",
    "cibadmin",
    "cibsecret",
    "corosync-cfgtool",
    "corosync-cmapctl",
    "corosync-cpgtool",
    "corosync-quorumtool",
    "crm",
    "crm_attribute",
    "crm_failcount",
    "crm_master",
    "crm_mon",
    "crm_node",
    "crm_report",
    "crm_resource",
    "crm_shadow",
    "crm_simulate",
    "crm_standby",
    "crm_ticket",
    "crm_verify",
    "crmadmin",
    "pacemakerd",
    "pcs",
    "stonith_admin",
];

/// Request of a client, such as `POST /restart` with the fields as a JSON object. See [`ControlRequest::from_http`].
///
/// The attribute `get` or `post` has the method for the description of the interface, and the tag of the response.
/// Without it, the request is a `POST`, and its response [`ControlResponse::Done`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "request", rename_all = "kebab-case")]
pub enum ControlRequest {
    /// Returns the status of the cluster.
    #[schemars(extend("get" = "summary"))]
    Status,
    /// Returns votes and quorum.
    #[schemars(extend("get" = "quorum"))]
    Quorum,
    /// Forces quorum: the cluster continues without the offline nodes. The response comes once a quorum of nodes has
    /// stored the change.
    ForceQuorum {
        /// Offline nodes, as displayed to the operator.
        given_up: BTreeSet<NodeId>,
        /// `true` if the cluster must fence them first; `false` if the operator confirms that they are off.
        fence: bool,
    },
    /// Returns the state of this node's ring and links.
    #[schemars(extend("get" = "ring"))]
    Ring,
    /// Returns open fencing requests and the fencing history.
    #[schemars(extend("get" = "fencing"))]
    Fencing,
    /// Returns the active cluster file.
    #[schemars(extend("get" = "config"))]
    Config,
    /// Returns the revisions of the cluster file that were active, as far as this node knows them.
    #[schemars(extend("get" = "versions"))]
    Versions,
    /// Returns the cluster file with this revision, if this node still has it.
    #[schemars(extend("post" = "config"))]
    Version {
        /// Revision of the file.
        revision: Revision,
    },
    /// Returns the complete input of the scheduler, for analysis elsewhere.
    #[schemars(extend("get" = "situation"))]
    Situation,
    /// Returns the differences and actions that a new cluster file would cause. Changes nothing. Can be sent to any
    /// member.
    #[schemars(extend("post" = "plan"))]
    Plan {
        /// Text of the new file.
        text: String,
    },
    /// Returns what the hosts of the members lack for a new cluster file, and tests its new fence devices. Changes
    /// nothing.
    #[schemars(extend("post" = "hosts-checked"))]
    CheckHosts {
        /// Text of the new file.
        text: String,
        /// `true` if OCF agents check their new parameters. These can name programs, so the file must be trusted.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        validate: bool,
    },
    /// Applies a cluster file. The response comes once a quorum of nodes has stored it. If it changes settings of the
    /// ring, all members must be able to use them, or nothing is changed.
    Apply {
        /// Text of the new file.
        text: String,
        /// File that the new one is based on: the request is refused if another one is active.
        base: Option<ConfigBase>,
        /// `true` to skip the check of new fence devices and watchdogs (default `false`).
        #[serde(default)]
        force: bool,
        /// `true` if the text is the active file with changes. It travels in a header, which release 0.1.0 ignores.
        #[serde(skip)]
        is_edit: bool,
    },
    /// Sets the node addresses of a cluster file on this node only, while it waits for an address of its own and cannot
    /// join. The node then tries to join again.
    ApplyOffline {
        /// Text of the file, which must not differ in anything else.
        text: String,
    },
    /// Changes an override. The response comes once a quorum of nodes has stored it.
    Override {
        /// Override to change.
        edit: OverrideEdit,
    },
    /// Returns the effects of a command. Changes nothing. Can be sent to any member.
    #[schemars(extend("post" = "preview"))]
    Preview {
        /// Command to preview.
        command: PreviewCommand,
    },
    /// Sets or deletes an attribute of a node or the cluster. The response comes once a quorum of nodes has stored a
    /// permanent attribute, or once a temporary one is applied.
    SetAttribute {
        /// Attribute to set or delete.
        attribute: Attribute,
    },
    /// Sets or deletes a private attribute of a member: it is kept in memory only, and no plan considers it. If a
    /// temporary attribute of this name exists, changes that one.
    SetPrivateAttribute {
        /// Name of the member.
        node: NodeId,
        /// Name of the attribute.
        name: String,
        /// New value; `None` deletes the attribute.
        value: Option<String>,
    },
    /// Sets or deletes a temporary attribute after a delay, unless its present value is set again before that.
    SetDampenedAttribute {
        /// Node that has the attribute.
        node: NodeId,
        /// Name of the attribute.
        name: String,
        /// New value; `None` deletes the attribute.
        value: Option<String>,
        /// Delay. It ends earlier if that of another node for the same attribute does.
        delay_ms: u32,
    },
    /// Revokes the certificate of a node. The response comes once a quorum of nodes has stored this.
    Revoke(Revocation),
    /// Returns the revoked certificates.
    #[schemars(extend("get" = "revocations"))]
    Revocations,
    /// Returns the certificates of the nodes and the authority.
    #[schemars(extend("get" = "keys"))]
    Keys,
    /// Begins a change of certificates. The response comes once this member has stored it.
    ChangeKeys {
        /// Requested change.
        change: KeyChange,
    },
    /// Returns the names and users of the secrets.
    #[schemars(extend("get" = "secrets"))]
    Secrets,
    /// Stores a secret. The response comes once a quorum of nodes has stored it. No service restarts.
    SetSecret {
        /// Name of the secret.
        name: SecretId,
        /// New value.
        value: SecretValue,
        /// `true` to replace a value in `params` of a resource. Its agent must find and stop the service with both
        /// values (default `false`).
        #[serde(default)]
        force: bool,
    },
    /// Deletes a secret that is not in use. The response comes once a quorum of nodes has stored this.
    DeleteSecret {
        /// Name of the secret.
        name: SecretId,
    },
    /// Returns all secrets in encrypted form, for a backup.
    #[schemars(extend("post" = "exported-secrets"))]
    ExportSecrets {
        /// Key for the encryption: 32 bytes in base64.
        key: SecretValue,
    },
    /// Returns all attributes that were set.
    #[schemars(extend("get" = "attributes"))]
    Attributes {
        /// Service whose agent reads them. It gets none of the remote nodes that may not run the service.
        service: Option<ResourceId>,
    },
    /// Returns the nodes that can run resources, for agents.
    #[schemars(extend("get" = "nodes"))]
    Nodes,
    /// Returns the last results and the pending operations of agents.
    #[schemars(extend("get" = "operations"))]
    Operations {
        /// Name of the node; `None` for all.
        node: Option<NodeId>,
        /// Name of the resource; `None` for all. The name of a primitive includes all its instances.
        resource: Option<ResourceId>,
    },
    /// Kills an agent that used an unsupported command. Its action fails. There is a response only if none is running.
    EndAgent {
        /// Id of the agent's invocation: `PACELINE_INVOCATION` in its environment.
        invocation: String,
        /// Description of the unsupported command, as a sentence: the reason of the failure.
        reason: String,
    },
    /// Runs the recurring monitor of a service on this node now. A process of its agent has noticed a failure.
    MonitorNow {
        /// Name of the service: `OCF_RESOURCE_INSTANCE` in the environment of the agent.
        service: ResourceId,
    },
    /// Runs the agent of a resource on this node. The response has its output, and comes when it has exited.
    #[schemars(extend("post" = "called"))]
    RunAgent {
        /// Name of the resource.
        resource: ResourceId,
        /// Operation: a monitor or, if the resource is unmanaged, a start or stop.
        operation: OperationName,
    },
    /// Deletes the failures and results of resources.
    Cleanup {
        /// Name of the resource; `None` for all.
        resource: Option<ResourceId>,
        /// Name of the node; `None` for all.
        node: Option<NodeId>,
    },
    /// Confirms that a resource is stopped on a node where the cluster cannot check it, and cleans it up there. If
    /// this is false, the resource can run twice.
    ConfirmStopped {
        /// Name of the resource.
        resource: ResourceId,
        /// Name of the node.
        node: NodeId,
    },
    /// Restarts resources once: all of them, or none if one is refused.
    Restart {
        /// Name of the resource, or a list of names.
        resource: ResourceList,
    },
    /// Fences a node. The response comes as soon as the cluster has recorded the request.
    Fence {
        /// Node to fence.
        node: NodeId,
        /// Purpose of the request (default: `fence`).
        #[serde(default)]
        purpose: FencingPurpose,
    },
    /// Switches a node on with its fence devices. The response comes as soon as the cluster has recorded the request.
    SwitchOn {
        /// Node to switch on.
        node: NodeId,
    },
    /// Records the operator's confirmation that this node is off.
    ConfirmFenced {
        /// Node that is off.
        node: NodeId,
    },
    /// Waits until the cluster is idle. The request is refused after the timeout, with the reason: pending actions, or
    /// missing quorum.
    #[schemars(extend("get" = "done"))]
    WaitIdle {
        /// Timeout in milliseconds.
        #[serde(deserialize_with = "from_text")]
        timeout_ms: u64,
    },
    /// Sends the events of this node as they happen, until the client disconnects. The first object is `events-begin`.
    #[schemars(extend("get" = "event"))]
    Events(EventQuery),
    /// Makes these nodes leave cleanly, as `shutdown` does for one. The response comes as soon as the cluster has
    /// recorded the request.
    Leave {
        /// Members that must leave, at least one.
        nodes: BTreeSet<NodeId>,
        /// `true` if the connected member stays until this connection is closed, so that the client can check where the
        /// services run. The limit is five minutes.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        hold: bool,
    },
    /// Restarts the daemon of a node with the installed program. Its services continue to run. The response comes
    /// when it has returned; for the connected node, when it is about to end.
    RestartDaemon {
        /// Name of the member.
        node: NodeId,
        /// `true` to wait until the cluster is idle, and no job runs on the node. Closing the connection ends the wait.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        wait: bool,
    },
    /// Activates the newest protocol version, which the releases of all nodes must support. The response comes once a
    /// quorum of nodes has stored this.
    Upgrade {
        /// `true` to change nothing: the response shows if there is a newer version.
        #[serde(default)]
        dry_run: bool,
    },
    /// Reboots hosts one after the other. Same response as [`ControlRequest::Apply`]; the reboots follow.
    Reboot {
        /// Action to take.
        action: RebootAction,
    },
    /// Runs a job now, on the node where its resource runs. The response comes when the run is recorded.
    RunJob {
        /// Name of the job.
        job: JobId,
    },
    /// Schedules a job from the present time, even if its last run had a later time because clocks were wrong.
    ResetJob {
        /// Name of the job.
        job: JobId,
    },
    /// Suspends or resumes the schedule of a job. A run that has begun continues.
    SuspendJob {
        /// Name of the job.
        job: JobId,
        /// `false` to resume.
        suspended: bool,
    },
    /// Returns the events that this node has on disk, including those before a restart, oldest first. The last object
    /// is `events-end`.
    #[schemars(extend("get" = "event"))]
    StoredEvents,
    /// Returns the incidents that this node missed while its daemon was stopped, from other members.
    #[schemars(extend("get" = "missed-incidents"))]
    MissedIncidents,
    /// Returns a page of what one node has stored: a log, requests of operators, or decisions. Can be sent to any
    /// member. The request is refused if that node does not reply within 20 seconds.
    #[schemars(extend("post" = "page"))]
    Query {
        /// Name of the node.
        node: NodeId,
        /// Data to return.
        query: Query,
    },
    /// Leaves the cluster cleanly: resources move away, then the daemon exits. The response comes after the node has
    /// left.
    Shutdown,
    /// Succeeds if this node has quorum, for load balancers. Otherwise the HTTP status is 503.
    #[schemars(extend("get" = "done"))]
    Health {
        /// Resource that must also run on this node; if it is promotable, in the promoted role.
        resource: Option<ResourceId>,
        /// Number of bytes. With it, `resource` must be a standby here that lags at most so far behind its primary.
        #[serde(default, deserialize_with = "from_optional_text", skip_serializing_if = "Option::is_none")]
        lag: Option<u64>,
    },
    /// Returns the effects of a change, or its refusal. Clients write it as `"dry_run": true` in that request.
    #[schemars(skip)]
    DryRun {
        /// Request for the change.
        of: Box<ControlRequest>,
    },
}

/// Action on the reboots of hosts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RebootAction {
    /// Reboots these nodes one after the other.
    Start {
        /// Nodes in the order of their reboots, at least one.
        nodes: Vec<NodeId>,
        /// Command that each node runs as `root` before it reboots.
        command: Option<String>,
    },
    /// Requests the permission to reboot the connected node. It ends when the node has rebooted and is healthy.
    Permit,
    /// Continues after a problem.
    Continue,
    /// Reboots no further nodes, and ends the permission to reboot.
    Cancel,
}

/// Events that a client wants.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[schemars(inline)]
pub struct EventQuery {
    /// `true` to send the stored recent events first.
    #[serde(default, deserialize_with = "from_text")]
    pub history: bool,
    /// Number of the last event that the client knows: the stored events after it come first. The header
    /// `Last-Event-ID` has the same meaning.
    #[serde(default, deserialize_with = "from_optional_text", skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
    /// `true` to send the status of the cluster once, so that the client knows the state before the events.
    #[serde(default, deserialize_with = "from_text")]
    pub status: bool,
    /// Name of a node or resource, to get only events that mention it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<String>,
    /// Kind of events, to get no others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<EventKind>,
}

impl ControlRequest {
    /// Returns [`ControlRequest::Apply`] for a client that checks new fence devices by itself.
    #[must_use]
    pub fn apply(text: String, base: Option<ConfigBase>) -> ControlRequest {
        ControlRequest::Apply { text, base, force: true, is_edit: false }
    }

    /// Like [`ControlRequest::apply`], for a text that is the active file with changes.
    #[must_use]
    pub fn edit(text: String, base: ConfigBase) -> ControlRequest {
        ControlRequest::Apply { text, base: Some(base), force: true, is_edit: true }
    }
}

impl EventQuery {
    /// Returns a query for the stored recent events and all later ones.
    #[must_use]
    pub fn with_history() -> EventQuery {
        EventQuery { history: true, ..EventQuery::default() }
    }

    /// Returns `true` if the client wants this event.
    #[must_use]
    pub fn matches(&self, event: &Event) -> bool {
        self.about.as_ref().is_none_or(|name| event.mentions(name)) && self.kind.is_none_or(|kind| event.kind == kind)
    }
}

/// Quorum settings of this cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct QuorumSetting {
    /// Active quorum options.
    pub options: QuorumOptions,
    /// Votes of each node according to the cluster file.
    pub nodes: BTreeMap<NodeId, u32>,
    /// `true` if all nodes were online together since the last full stop, or quorum was reached.
    pub all_seen: bool,
    /// Forced quorum, while it is in effect.
    pub forced: Option<ForcedQuorum>,
}

/// Response to a [`ControlRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "response", rename_all = "kebab-case")]
pub enum ControlResponse {
    /// Response to [`ControlRequest::Status`].
    Summary(Box<Summary>),
    /// Response to [`ControlRequest::Quorum`].
    Quorum {
        /// Quorum decision and its numbers.
        quorum: Quorum,
        /// Current view, as text.
        view: String,
        /// Members of the view.
        members: Vec<NodeId>,
        /// Quorum options and related state.
        #[serde(default)]
        setting: Box<QuorumSetting>,
    },
    /// Response to [`ControlRequest::Ring`].
    Ring(Box<RingReport>),
    /// Response to [`ControlRequest::Fencing`].
    Fencing {
        /// Requests that are not completed yet.
        open: Vec<FencingRequest>,
        /// Completed fencings and failed attempts, newest last.
        history: Vec<HistoryEntry>,
        /// Readiness of each node for fencing.
        #[serde(default)]
        readiness: Vec<Readiness>,
    },
    /// Response to [`ControlRequest::Secrets`].
    Secrets {
        /// Secrets, sorted by name.
        secrets: Vec<crate::SecretReport>,
    },
    /// Response to [`ControlRequest::ExportSecrets`].
    ExportedSecrets {
        /// Encrypted names and values.
        sealed: String,
    },
    /// Response to [`ControlRequest::Attributes`].
    Attributes {
        /// Node that sent the response.
        node: NodeId,
        /// Temporary attributes of each configured node.
        #[serde(rename = "lives")]
        transient: BTreeMap<NodeId, BTreeMap<String, String>>,
        /// Permanent attributes.
        lasting: Attributes,
        /// Values that no plan considers: private attributes, and dampened ones during their delay. A deleted one has
        /// an empty value.
        #[serde(default)]
        private: BTreeMap<NodeId, BTreeMap<String, String>>,
    },
    /// Response to [`ControlRequest::Nodes`].
    Nodes {
        /// Node that sent the response.
        node: NodeId,
        /// Nodes, sorted by name.
        nodes: Vec<NodeReport>,
    },
    /// Response to [`ControlRequest::Operations`].
    Operations {
        /// Operations by node and resource, latest last.
        operations: Vec<OperationReport>,
    },
    /// Response to [`ControlRequest::RunAgent`].
    Called(Box<CallReport>),
    /// Response to [`ControlRequest::Config`] and [`ControlRequest::Version`].
    Config {
        /// Text of the cluster file.
        text: String,
        /// Revision of the cluster file.
        revision: Revision,
        /// Checksum of the text, for the `base` of [`ControlRequest::Apply`]; `None` if the user may not see passwords.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        checksum: Option<u32>,
    },
    /// Response to [`ControlRequest::Keys`].
    Keys {
        /// Certificates of the nodes and the authority.
        keys: KeysReport,
        /// Content of `trust.json` for a new host. It is not secret.
        trust_list: String,
    },
    /// Response to [`ControlRequest::Revocations`].
    Revocations {
        /// Active protocol version, which is the format of the cluster file. Release 0.1.0 does not send it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        format: Option<u8>,
        /// Further state that a backup must keep. Release 0.1.0 does not send it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[schemars(with = "Option<serde_json::Value>")]
        memory: Option<Box<crate::ClusterMemory>>,
        /// Node of each revoked certificate, by fingerprint.
        revoked: BTreeMap<String, NodeId>,
        /// Removed nodes, each with the term and the index of the version that removed it.
        #[serde(default)]
        removed: BTreeMap<NodeId, (membership::Term, u64)>,
    },
    /// Response to [`ControlRequest::Versions`].
    Versions {
        /// Revisions, oldest first; the last one is active.
        versions: Vec<VersionReport>,
    },
    /// Response to [`ControlRequest::Situation`].
    Situation {
        /// [`scheduler::situation::Situation`] as JSON, the input of `paceline simulate --state`.
        situation: serde_json::Value,
    },
    /// Response to [`ControlRequest::Plan`].
    Plan {
        /// File that the plan is based on. Pass it as `base`, so that no later change of the file is overwritten.
        base: ConfigBase,
        /// Differences between the files, as sentences; empty if there are none.
        differences: Vec<String>,
        /// Actions that the file would cause.
        #[serde(flatten)]
        preview: Preview,
        /// Resources that would not run on any node, with the reason.
        stopped: Vec<PlannedAction>,
        /// Warnings of the file's validation.
        warnings: Vec<Problem>,
        /// `true` if the file has new software or fence devices, which [`ControlRequest::CheckHosts`] would check.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        needs_host_check: bool,
        /// `true` if OCF agents get new parameters, which [`ControlRequest::CheckHosts`] can validate.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        needs_validation: bool,
    },
    /// Response to [`ControlRequest::CheckHosts`].
    HostsChecked {
        /// Problems that each member found.
        reports: BTreeMap<NodeId, HostReport>,
        /// Members that did not reply in time.
        silent: BTreeSet<NodeId>,
    },
    /// Response to [`ControlRequest::Preview`].
    Preview(Preview),
    /// The cluster file is invalid.
    Invalid {
        /// All problems of the file.
        problems: Vec<Problem>,
    },
    /// The request succeeded. Durable changes are stored and survive a power failure.
    Done {
        /// Revision of the cluster file after the request.
        revision: Revision,
        /// `false` if the cluster was already as requested.
        changed: bool,
        /// `true` if a durable change is safe on one node only, because no other node of the cluster votes now.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        only_copy: bool,
    },
    /// The request failed.
    Refused {
        /// Kind of refusal, which determines the exit code of the CLI.
        kind: Refusal,
        /// Message: what failed, and the cause.
        message: String,
        /// Hint, such as a command to run.
        hint: Option<String>,
    },
    /// Start of the response to [`ControlRequest::Events`].
    EventsBegin {
        /// `true` if the node does not have all events since the one that the client knows.
        missed: bool,
    },
    /// Event, sent for [`ControlRequest::Events`] and [`ControlRequest::StoredEvents`].
    Event(Event),
    /// End of the response to [`ControlRequest::StoredEvents`].
    EventsEnd,
    /// Response to [`ControlRequest::Query`].
    Page {
        /// Reply of the node.
        page: QueryReply,
    },
    /// Response to [`ControlRequest::MissedIncidents`].
    MissedIncidents {
        /// Incidents, as reported by other members.
        incidents: Arc<[Incident]>,
        /// Nodes that did not reply and may know of more incidents.
        silent: BTreeSet<NodeId>,
    },
}

impl ControlResponse {
    /// Returns [`ControlResponse::Done`] for a request that did not wait for the disks of the members.
    #[must_use]
    pub fn done(revision: Revision, changed: bool) -> ControlResponse {
        ControlResponse::Done { revision, changed, only_copy: false }
    }

    /// Returns [`ControlResponse::Config`] for this cluster file.
    #[must_use]
    pub fn config(text: String, revision: Revision) -> ControlResponse {
        ControlResponse::Config { checksum: Some(text_checksum(&text)), text, revision }
    }
}

/// Cluster file that is or was active.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct VersionReport {
    /// Revision of the file.
    pub revision: Revision,
    /// Author of the file; `None` for the initial file.
    pub author: Option<Author>,
}

/// Node, as displayed to agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct NodeReport {
    /// Name of the node.
    pub name: NodeId,
    /// Number of the node, which is never used for another node.
    pub number: u32,
    /// `true` if the node is a member of the view.
    pub member: bool,
    /// Mode set by an operator, or else by the cluster file.
    pub mode: NodeMode,
}

/// Last result or pending call of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct OperationReport {
    /// Name of the node.
    pub node: NodeId,
    /// Name of the resource, with the instance number for unique clones.
    pub resource: ResourceId,
    /// Name of the agent, such as `ocf:heartbeat:IPaddr2`.
    pub agent: String,
    /// Name of the operation: `start`, `monitor`, ...
    pub name: String,
    /// Interval in milliseconds; 0 for a single call.
    pub interval_ms: u64,
    /// Result of the call; `None` while it is pending.
    pub result: Option<OperationResult>,
    /// `true` if the resource runs on this node, as far as known.
    pub runs: bool,
    /// `true` if the resource is promoted on this node.
    pub promoted: bool,
}

/// Result of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct OperationResult {
    /// Call number, which orders all results of the cluster in time.
    pub call: u64,
    /// Equivalent OCF exit code.
    pub code: i32,
    /// Time at which the call ended, milliseconds since 1970.
    pub wall_ms: u64,
    /// Duration in milliseconds.
    pub elapsed_ms: u64,
}

/// Result of a manual call of an agent, with its output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct CallReport {
    /// Description of the call, such as "probe web on beta".
    pub what: String,
    /// Outcome of the operation.
    pub outcome: Outcome,
    /// Reason reported by the agent.
    pub reason: Option<String>,
    /// Exit status, if the agent was a program and exited by itself.
    pub exit_status: Option<i32>,
    /// Standard output, with secrets masked.
    pub stdout: String,
    /// Standard error, with secrets masked.
    pub stderr: String,
    /// Duration in milliseconds.
    pub elapsed_ms: u64,
}

/// Kind of refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Refusal {
    /// This partition has no quorum.
    NotQuorate,
    /// Another change of the configuration came first.
    Conflict,
    /// There is no such node, resource, ...
    NotFound,
    /// The request is invalid, or was not understood.
    Invalid,
    /// The change was not acknowledged in time and may or may not take effect.
    Unknown,
    /// The request cannot be processed now, for example because the node is busy, leaving or offline.
    Unavailable,
    /// The user does not have the required role.
    Forbidden,
}

/// Command whose preview is not the dry run of one request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PreviewCommand {
    /// Reboot of a node, with the services that the cluster is about to start there.
    Reboot(NodeId),
    /// Search for moves that improve the placement. To make them, send `moves` of the preview as the override
    /// `Rebalance`.
    Rebalance,
}

/// Expected effects of a change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Preview {
    /// Actions, in a possible order.
    pub actions: Vec<PlannedAction>,
    /// Lasting losses of resources that the change neither disables nor removes.
    #[serde(default)]
    pub outages: Vec<Outage>,
    /// Services that would be interrupted.
    #[serde(default)]
    pub interruptions: Vec<Interruption>,
    /// Running jobs that would end early, with their nodes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub jobs: BTreeMap<JobId, NodeId>,
    /// Resources that are managed again. Other actions follow if they were started or stopped while no monitor ran.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unmonitored: BTreeSet<ResourceId>,
    /// `true` if the remaining nodes would have no quorum.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub loses_quorum: bool,
    /// Expected duration in milliseconds, if instances of a clone restart one after the other. Operations whose last
    /// duration is unknown do not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub roll_out_ms: Option<u64>,
    /// Running jobs for which a roll-out would wait, with their nodes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub awaited_jobs: BTreeMap<JobId, NodeId>,
    /// Resources that are assumed to be stopped, because they were not probed yet. Stops of others depend on this.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unprobed: BTreeSet<ResourceId>,
    /// Resources whose roles and places depend on promotion scores that agents have not set yet. If there are any,
    /// other resources may get another one of several equal nodes.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unscored: BTreeSet<ResourceId>,
    /// Reasons why other actions than those in the list may follow, such as work in progress.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown: Vec<String>,
    /// Services that do not run, or have no promoted instance, and would afterwards.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub restored: BTreeSet<ResourceId>,
    /// Nodes whose fencing is pending, if starts or promotions wait for it.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub pending_fencings: BTreeSet<NodeId>,
    /// Moves of a rebalance, in their order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<PlannedMove>,
    /// Data that promotions would lose.
    #[serde(rename = "lost_slots", default, skip_serializing_if = "Vec::is_empty")]
    pub promotion_losses: Vec<PromotionLoss>,
}

/// Part of a replicated service that its next primary lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PromotionLoss {
    /// Name of the service.
    pub resource: ResourceId,
    /// Node of the next primary.
    pub node: NodeId,
    /// Kind of the part, such as "the replication slot".
    #[serde(default)]
    pub noun: String,
    /// Name of the part.
    pub name: String,
    /// `true` if that node will get a copy of it.
    pub is_avoidable: bool,
}

impl std::fmt::Display for PromotionLoss {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let PromotionLoss { resource, node, noun, name, is_avoidable } = self;
        let yet = if *is_avoidable { " yet" } else { "" };
        write!(f, "{resource} loses {}: {node} has no copy of it{yet}", format!("{noun} {name}").trim_start())
    }
}

/// Service that stops, or loses its promoted role, and comes back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Interruption {
    /// Name of the resource.
    pub resource: ResourceId,
    /// Expected downtime in milliseconds, based on the last duration of each operation.
    pub expected_ms: u64,
    /// `true` if the downtime may be longer, because the duration of some operation is unknown.
    pub at_least: bool,
}

/// Lasting loss of a resource because of a change to something else.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Outage {
    /// Name of the resource.
    pub resource: ResourceId,
    /// Kind of the loss.
    #[serde(default)]
    pub kind: OutageKind,
    /// Reason; may be empty.
    pub because: String,
}

/// Kind of an [`Outage`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OutageKind {
    /// The resource stops everywhere.
    #[default]
    Stops,
    /// The resource stays on a node that leaves, or with an instance that restarts.
    Stays,
    /// No instance may be promoted.
    Demoted,
    /// No instance is promoted until the agent of another one sets a promotion score.
    NoSuccessor,
    /// More instances are down than `max-unavailable` allows.
    TooFew,
    /// The resource stops or is demoted at once, but returns only after a pending fencing.
    AwaitsFencing,
    /// The resource restarts or moves when a blocked roll-out continues.
    Later,
}

impl std::fmt::Display for Outage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let loss = match self.kind {
            OutageKind::Stops => "also stops",
            OutageKind::Stays => "cannot move",
            OutageKind::Demoted | OutageKind::NoSuccessor => "loses its promoted instance",
            OutageKind::TooFew => "loses too many instances",
            OutageKind::AwaitsFencing => "stays down for an unknown time",
            OutageKind::Later => "may be interrupted later",
        };
        let colon = if self.because.is_empty() { "" } else { ": " };
        write!(f, "{} {loss}{colon}{}", self.resource, self.because)
    }
}

impl Preview {
    /// Describes the harm that an operator can avoid by waiting: for a job, a fencing, a copy, or a replica that lags.
    #[must_use]
    pub fn avoidable_harm(&self) -> Vec<String> {
        let jobs = self.jobs.iter().map(|(job, node)| format!("job {job} is running on {node}"));
        let roles = self.outages.iter().filter(|it| it.kind == OutageKind::NoSuccessor);
        let roles = roles.map(|it| format!("no other instance of {} can be promoted yet", it.resource));
        let down = self.outages.iter().filter(|it| it.kind == OutageKind::AwaitsFencing);
        let losses = self.promotion_losses.iter().filter(|it| it.is_avoidable).map(ToString::to_string);
        jobs.chain(roles).chain(down.map(ToString::to_string)).chain(losses).collect()
    }
}

/// Planned action, as text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PlannedAction {
    /// Description, such as "start web on beta".
    pub what: String,
    /// Reason, such as "beta is the only node left".
    pub why: String,
    /// Call of an agent, if the action is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<PlannedCall>,
    /// Resource that the action stops or demotes, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interrupts: Option<ResourceId>,
    /// `true` if the cluster does this even without the change.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub anyway: bool,
    /// Node that the action fences, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fences: Option<NodeId>,
    /// Numbers, counted from 1, of the actions in the same list that must end before this one begins. `None` if
    /// unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Vec<u32>>,
}

/// Call of an agent in a [`PlannedAction`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PlannedCall {
    /// Name of the operation, such as `start`.
    pub operation: String,
    /// Name of the resource, with the instance number for unique clones.
    pub resource: ResourceId,
    /// Node that runs the agent.
    pub node: NodeId,
}

/// Certificates to revoke.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Revocation {
    /// Node that the certificates were issued for.
    pub node: NodeId,
    /// Fingerprint of one certificate: `sha256:` and 64 digits.
    pub certificate: Option<String>,
    /// Serial number below which all certificates of the node are revoked, in microseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serials_below: Option<u64>,
}

impl Revocation {
    /// Returns the revocation of the certificate with this fingerprint.
    #[must_use]
    pub fn of_certificate(node: NodeId, fingerprint: String) -> Revocation {
        Revocation { node, certificate: Some(fingerprint), serials_below: None }
    }
}
