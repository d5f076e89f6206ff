//! Results of agent calls.

use config::{AgentRef, OperationName};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::sync::Arc;

/// Operation history of one resource on one node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ResourceHistory {
    /// Name of the resource in the status (`web`, `web:1`).
    pub id: String,
    /// Agent that was called. Shared, because a resource that runs on many nodes has a history on each.
    pub agent: Arc<AgentRef>,
    /// Reason to restart the resource once although its parameters are current. With [`Restart::Changed`], its failures
    /// belong to an earlier definition.
    #[serde(default)]
    pub restart: Option<Restart>,
    /// `true` if this node is not fenced for failures of this resource (`fencing-limit` is reached, or the other nodes
    /// would lose quorum). Such a failure blocks the resource instead.
    #[serde(default)]
    pub over_fencing_limit: bool,
    /// `true` if the resource may run, and a probe must confirm its state, even on a node without resource discovery.
    #[serde(default)]
    pub unconfirmed: bool,
    /// `true` if only a check has found the resource here: the cluster has neither started it nor taken it over.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_foreign: bool,
    /// `true` if the resource has failed here, and its next start should be here too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_restart: bool,
    /// Last call of each operation, from the oldest to the newest (see [`sort_operations`]).
    pub operations: Vec<OperationHistory>,
}

/// Sorts operations from the oldest to the newest. Call numbers increase on each node. The copy of a failure comes
/// before the result itself. Pending operations have no number: they are the newest, unless the DC that scheduled them
/// has since scheduled another operation that is complete.
pub fn sort_operations(operations: &mut Vec<OperationHistory>) {
    operations.sort_by_key(|it| (it.call < 0, it.call, it.last_change, !it.is_last_failure));
    let done = operations.partition_point(|it| it.call >= 0);
    for pending in operations.split_off(done) {
        let passed = |it: &OperationHistory| it.call >= 0 && it.is_of_later_transition(&pending) == Some(true);
        let at = operations.iter().position(passed).unwrap_or(operations.len());
        operations.insert(at, pending);
    }
}

/// Reason for a single restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Restart {
    /// An operator requested the restart.
    Asked,
    /// The definition, apart from parameters, changed since the resource was started.
    Changed,
}

/// Result of the last call of an operation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct OperationHistory {
    /// Operation of the agent.
    #[serde(serialize_with = "write_name", deserialize_with = "read_name")]
    pub name: OperationName,
    /// Interval in milliseconds; 0 if the operation runs once.
    pub interval_ms: u64,
    /// `true` for the copy of the last failure, which is kept in addition to later results.
    #[serde(default)]
    pub is_last_failure: bool,
    /// Sequence number of the call on this node; -1 while pending, 0 if fencing created the entry.
    pub call: i64,
    /// Sequence number of the result in the cluster, if known. It orders results of nodes whose clocks differ.
    #[serde(default)]
    pub place: Option<u64>,
    /// Exit code of the agent.
    pub exit_code: i32,
    /// Status of the call, apart from the exit code.
    pub status: OperationStatus,
    /// Exit code that the transition expected; -1 if unknown.
    pub expected_exit_code: i32,
    /// Number of the transition, and id of the DC that ran it. Only Pacemaker records them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transition: Option<(i64, String)>,
    /// Time of the last change of the result, seconds since 1970.
    pub last_change: Option<i64>,
    /// Digest of all parameters of the call.
    pub digest: Option<String>,
    /// Names of the parameters in `restart_digest`; `None` for all except the `reloadable` ones.
    pub restart_params: Option<String>,
    /// Digest of the parameters that require a restart when they change.
    pub restart_digest: Option<String>,
    /// Parameters that the agent can reload without a restart. They are not part of `restart_digest`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reloadable: Vec<String>,
    /// Names of the parameters not in `secure_digest`.
    pub secure_params: Option<String>,
    /// Digest of the parameters that are not secret.
    pub secure_digest: Option<String>,
    /// Source node of a migration.
    pub migrate_source: Option<String>,
    /// Target node of a migration.
    pub migrate_target: Option<String>,
    /// Set for a failure if the resource was started since, even if that result is no longer kept.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_mended: bool,
}

impl OperationHistory {
    /// Returns `true` if the same DC ran this operation in a later transition than the other one, and `false` in an
    /// earlier one. `None` if the records do not show it.
    pub(crate) fn is_of_later_transition(&self, other: &OperationHistory) -> Option<bool> {
        let ((own, dc), (other, other_dc)) = (self.transition.as_ref()?, other.transition.as_ref()?);
        (dc == other_dc && own != other).then_some(own > other)
    }
}

/// Returns the operation with this name. Other operations act on a running resource, like a reload.
#[must_use]
pub fn operation_named(name: &str) -> OperationName {
    OperationName::named(name).unwrap_or(OperationName::Reload)
}

fn write_name<S: Serializer>(name: &OperationName, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(name.as_str())
}

fn read_name<'de, D: Deserializer<'de>>(from: D) -> Result<OperationName, D::Error> {
    Ok(operation_named(&String::deserialize(from)?))
}

/// Status of a call, apart from the exit code.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperationStatus {
    /// No result yet (-1).
    Pending,
    /// Completed (0).
    #[default]
    Done,
    /// Cancelled (1).
    Cancelled,
    /// Timed out (2).
    TimedOut,
    /// Operation not supported by the agent (3).
    NotSupported,
    /// Failed (4).
    Failed,
    /// Failed, and a retry on this node cannot succeed (5).
    FailedHard,
    /// Failed, and a retry on any node cannot succeed (6).
    FailedFatal,
    /// Failed with an exit code that normally rules out a retry. A retry may succeed here, because the service has
    /// already run on this node. Pacemaker has no such status.
    FailedForNow,
    /// Agent not installed (7).
    NotInstalled,
    /// No connection to the executor (8).
    NotConnected,
    /// The call could not be attempted, for example during a shutdown (9).
    Invalid,
    /// Any other number.
    Unknown,
}
