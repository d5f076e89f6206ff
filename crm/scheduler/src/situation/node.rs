//! Reported status of nodes, and tickets.

use super::{AttributeSet, ResourceHistory, Value};
use config::OperationName;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Part that a node takes in the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Presence {
    /// The cluster has not seen the node, which may run anything.
    #[default]
    Unseen,
    /// The node left cleanly, or was fenced.
    Offline,
    /// The node left without notice.
    Lost,
    /// The node is in the ring, but takes no orders yet.
    Joining,
    /// The node takes orders.
    Online,
    /// The node is in the ring, but its resource manager has failed or was refused. Only Pacemaker reports this.
    Unresponsive,
}

impl Presence {
    /// Returns `true` if the node is in the ring.
    pub(crate) fn is_member(self) -> bool {
        !matches!(self, Presence::Unseen | Presence::Offline | Presence::Lost)
    }
}

/// Reported status of a node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// Id of the node.
    pub id: String,
    /// Name of the node.
    pub name: String,
    /// Part that the node takes in the cluster.
    pub presence: Presence,
    /// `true` if the node requests a clean shutdown.
    pub shutdown: bool,
    /// `true` if fencing of the node was requested.
    pub terminate: bool,
    /// Temporary attributes, deleted when the node leaves: promotion scores, for example.
    pub attributes: Vec<AttributeSet>,
    /// Temporary capacities, deleted when the node leaves.
    pub utilization: Vec<AttributeSet>,
    /// Failures of resources that were not cleaned up.
    #[serde(default)]
    pub failures: Vec<FailureRecord>,
    /// Number of primitives on the node that are not in the situation, if that has only a part of the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_resources: Option<u32>,
    /// Operation histories, by resource. Shared, because a simulated situation changes only a few of them.
    pub resources: Vec<Arc<ResourceHistory>>,
}

/// Counted failures of a resource on a node. There can be several records, for example one for each operation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FailureRecord {
    /// Name of the resource in the status, with any instance number.
    pub resource: String,
    /// Name of the operation that failed and its interval in milliseconds, if they were recorded.
    pub operation: Option<(OperationName, u64)>,
    /// Number of failures. From [`crate::facts::failure::INFINITE`], the resource may not run on the node.
    pub count: i64,
    /// Time of the last failure, seconds since 1970.
    pub last: Option<i64>,
}

/// State of a ticket.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ticket {
    /// Name of the ticket.
    pub id: String,
    /// `true` if this site holds the ticket.
    pub granted: bool,
    /// `true` if the ticket is in standby.
    pub standby: bool,
    /// Time of the last grant, seconds since 1970.
    pub last_granted: Option<i64>,
    /// Other recorded attributes of the ticket.
    pub attributes: Vec<Value>,
}
