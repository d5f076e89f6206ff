//! Operator overrides of the cluster file: standby, moves, bans, enable and disable, tickets.
//!
//! Overrides are durable and replicated like the cluster file but not part of it, so that applying a file again (from
//! version control, for example) does not take a node out of standby. `paceline status` lists each override with the
//! command that removes it.

use crate::id::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Active overrides of the cluster file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overrides {
    /// Modes of nodes: `paceline node standby|maintenance|online NODE`.
    #[serde(default)]
    pub nodes: BTreeMap<NodeId, NodeMode>,
    /// Target roles of resources: `paceline resource enable|disable RESOURCE`.
    #[serde(default)]
    pub target_roles: BTreeMap<ResourceId, TargetRole>,
    /// Destinations of moves: `paceline resource move RESOURCE NODE`, until `paceline resource clear RESOURCE`.
    #[serde(default)]
    pub moves: BTreeMap<ResourceId, NodeId>,
    /// Resources in `moves` whose move ends by itself once they have moved.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub passing_moves: BTreeSet<ResourceId>,
    /// Banned nodes: `paceline resource ban RESOURCE NODE`, until `paceline resource clear RESOURCE`. Agents can set
    /// bans too.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub bans: BTreeMap<ResourceId, BTreeSet<NodeId>>,
    /// Tickets granted to this site: `paceline ticket grant TICKET`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tickets: BTreeMap<String, Ticket>,
    /// Remaining moves of `paceline resource rebalance`. The first one is in progress.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rebalance: Vec<PlannedMove>,
}

/// One move of a rebalance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PlannedMove {
    /// Name of a top-level resource. For a numbered instance, its first primitive with the number.
    pub resource: ResourceId,
    /// Node that the resource or instance leaves.
    pub from: NodeId,
    /// Destination node.
    pub to: NodeId,
}

impl std::fmt::Display for PlannedMove {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} from {} to {}", self.resource, self.from, self.to)
    }
}

/// A ticket that was granted to this site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    /// `true` in standby: resources that depend on the ticket are stopped or demoted, even if `loss-policy` is
    /// `freeze`.
    pub standby: bool,
}

/// Mode of a node, set by an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NodeMode {
    /// Takes part in the ring and in quorum, runs no resources.
    Standby,
    /// Resources stay as they are; nothing is started, stopped or monitored.
    Maintenance,
    /// Online, even if the cluster file puts the node in standby.
    Online,
}

/// Target role of a resource, set by an operator in the running cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub enum TargetRole {
    /// `"started"`, the default: the resource should run.
    Started,
    /// `"stopped"`: the resource should not run.
    Stopped,
}
