//! Remote nodes: hosts that run resources but are not part of the ring. [`RemoteNode`] is the state machine of such a
//! host. This module has the messages between it and the members, one JSON object each, so that later releases can add
//! fields.
//!
//! ```text
//! remote node                                   every member
//!   RemoteSession ------------------------------> the node is connected
//!                <------------ ViewNotice -------  after every change of the view or of quorum
//!                <------------ Command ----------  each order of the DC, as soon as the ring has delivered it
//!   runs it once members with enough votes have sent it
//!   Report ------> one member ----> a change of the CIB
//!                <------------ Recorded ---------  the CIB contains it
//!   Renew --------------------------------------> only with a watchdog
//!                <------------ Renewed ----------  unless the node must be fenced
//! ```

mod ballot;
mod interface;
mod jobs;
mod lease;
mod node;
mod reboot;
mod secrets;
mod services;

pub(crate) use ballot::Ballot;
pub use cib::{NumberedReport, RemoteChange, RemoteReport, RemoteSession};
pub use interface::{RemoteEffect, RemoteInput};
pub use node::{RemoteNode, RemoteOptions};
pub use secrets::SecretOffer;
pub use services::ServiceDefinitions;

use crate::host_check::CheckId;
use crate::query::QueryTask;
use api::control::{ControlRequest, ControlResponse};
use api::image::{FoundImages, ImageNames, ImageQuery};
use cib::RemoteReboot;
use config::{Job, NodeId, ResourceId};
use fencing::watchdog::Watchdog;
use membership::Term;
use resource_agents::{Operation, OrderId, UnitGuards};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

/// Minimum time without any data after which a connection ends.
const MIN_SILENCE: Duration = Duration::from_secs(1);

/// Returns the time without any data after which a connection ends, for this token timeout.
#[must_use]
pub fn silence_limit(token: Duration) -> Duration {
    token.max(MIN_SILENCE)
}

/// Message from a member to a remote node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ToRemote {
    /// State of the member's view.
    View(ViewNotice),
    /// Command of the DC.
    Command {
        /// Term of the view in which the command was sent.
        term: Term,
        /// Position among the messages of the view, the same on all members.
        position: u64,
        /// Content of the command.
        command: RemoteCommand,
    },
    /// Confirmation that the CIB of the member contains the reports up to this number.
    Recorded(u64),
    /// Permission to end: the CIB has recorded that the remote node has left.
    MayLeave,
    /// Reply to a request of a local client.
    Reply {
        /// Number of the client on the remote node.
        client: u64,
        /// Content of the reply.
        response: Box<ControlResponse>,
    },
    /// Query for something that the remote node has stored.
    Query(Box<QueryTask>),
    /// Part of the active cluster file that remote nodes need.
    File(String),
    /// Reply to [`FromRemote::Renew`]: the member has quorum, and no fencing of the node is requested.
    Renewed(u64),
    /// Message about certificates, which the shell handles.
    Keys(String),
    /// Request to restart the daemon with the installed program.
    Restart,
    /// Request to check that the host has this watchdog, before a cluster file is applied.
    CheckWatchdog(CheckId, PathBuf),
    /// Secrets in this version of the CIB. They precede the commands that need them.
    Secrets(cib::Generation, SecretOffer),
    /// Services for which the node searches. Needs [`membership::ONE_COPY_PROTOCOL`].
    Search(resource_agents::SearchedServices),
}

/// State of a member's view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViewNotice {
    /// Term of the view.
    pub term: Term,
    /// `true` if the view has quorum. Only then do remote nodes run its commands.
    pub quorate: bool,
    /// `true` if the member is one of two, and fences the other one to get quorum. It may renew the lease alone:
    /// neither of them fences a remote node before the other one is off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_opponent: bool,
    /// Votes of the member.
    pub votes: u32,
    /// Votes of the members that must send a command before it runs.
    pub needed: u32,
    /// Orders to the remote node that have no result in the CIB of the member.
    pub pending: BTreeSet<OrderId>,
    /// Number of the last report that the CIB of the member contains.
    pub recorded: u64,
    /// Services that may be unmanaged.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unmanaged: BTreeSet<ResourceId>,
    /// Guards of units on the remote node. With `None`, it keeps those that it has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub guards: Option<UnitGuards>,
    /// Watchdog that must reset the remote node when its lease ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watchdog: Option<Watchdog>,
    /// `true` if it is not known to be in a secured version. A cold start could then rely on the previous watchdog.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_watchdog: bool,
    /// Timeout of this watchdog, if the CIB of the member shows it as armed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub armed: Option<Duration>,
    /// Last check of this watchdog in the CIB of the member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watchdog_check: Option<api::WatchdogCheck>,
    /// Numbers of the reports of fence devices that the remote node is off.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub called_off: Vec<u64>,
    /// `true` if the CIB of the member shows a problem with the keys of the remote node.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_key_problem: bool,
    /// Container images whose ids the remote node must report.
    #[serde(default, skip_serializing_if = "ImageNames::is_empty")]
    pub image_names: ImageNames,
    /// Images of the remote node in the CIB of the member.
    #[serde(default, skip_serializing_if = "FoundImages::is_empty")]
    pub images: FoundImages,
    /// Images that the remote node must pull.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub pulls: BTreeSet<ImageQuery>,
    /// `true` if the remote node must list its services.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_inventory: bool,
    /// Runs of jobs on the remote node that have not ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<RemoteRun>,
    /// Step of its reboot that the remote node must run now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reboot: Option<RemoteReboot>,
}

/// Run of a job on a remote node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoteRun {
    /// Job with its command.
    pub job: Job,
    /// Number of the run.
    pub number: u64,
    /// Wall clock of the DC at the start, which tells it from a run with the same number in a version that was lost.
    pub started_ms: u64,
    /// `false` if the resource of the job stops, so that the command must end.
    pub can_continue: bool,
    /// `true` if the command must get SIGTERM.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_terminated: bool,
    /// `true` if a quorum has stored the run, so that the command may start.
    pub is_stored: bool,
}

/// Command of the DC for a remote node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RemoteCommand {
    /// Run an operation.
    Perform {
        /// Identifies the order in the report.
        order: OrderId,
        /// Operation to run.
        operation: Operation,
    },
    /// Expect the service of this `migrate_to`, which runs on another node.
    Expect(Operation),
    /// End a recurring monitor.
    CancelMonitor {
        /// Resource of the monitor.
        resource: ResourceId,
        /// Interval of the monitor.
        interval: Duration,
    },
}

impl RemoteCommand {
    /// Returns the order, if this command has one.
    pub(crate) fn order(&self) -> Option<OrderId> {
        match self {
            RemoteCommand::Perform { order, .. } => Some(*order),
            RemoteCommand::Expect(_) | RemoteCommand::CancelMonitor { .. } => None,
        }
    }
}

/// Message from a remote node to a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FromRemote {
    /// News for the CIB. The node keeps them until members with enough votes have confirmed them with
    /// [`ToRemote::Recorded`].
    Report(NumberedReport),
    /// Request of a local client.
    Request {
        /// Number of the client on the remote node.
        client: u64,
        /// Content of the request.
        request: Box<ControlRequest>,
    },
    /// Reply to [`ToRemote::Query`], as JSON.
    QueryReply(String),
    /// Message about certificates, which the shell handles.
    Keys(String),
    /// This local client has disconnected.
    ClientGone(u64),
    /// Request with this number to renew the lease.
    Renew(u64),
    /// Reply to [`ToRemote::Restart`], sent to all members: the daemon ends now and returns, or continues for this
    /// reason.
    Restart(Result<(), String>),
    /// Reply to [`ToRemote::CheckWatchdog`], with the problem if there is one.
    WatchdogChecked(CheckId, Option<String>),
}

/// Returns the response of a member for a client of a remote node, which is connected to `me`.
fn for_client_of(mut response: ControlResponse, me: &NodeId) -> ControlResponse {
    match &mut response {
        ControlResponse::Summary(summary) => summary.node.clone_from(me),
        ControlResponse::Attributes { node, .. } | ControlResponse::Nodes { node, .. } => node.clone_from(me),
        _ => {}
    }
    response
}
