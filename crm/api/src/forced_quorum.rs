//! Decision of an operator to let a partition continue without the other nodes.

use crate::join_names;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Quorum forced by an operator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ForcedQuorum {
    /// Ring number of the view in which quorum was forced.
    pub view: u64,
    /// Members of that view, which continue.
    pub nodes: BTreeSet<NodeId>,
    /// Nodes that were not online, and lost their votes.
    pub given_up: BTreeSet<NodeId>,
    /// Nodes in `given_up` that the operator confirmed as off.
    pub vouched: BTreeSet<NodeId>,
    /// Node on which the operator forced quorum.
    pub by: NodeId,
    /// Wall clock of that node, milliseconds since 1970.
    pub wall_ms: u64,
}

/// Describes a forced quorum: where, by which members, and without which nodes.
pub fn describe_forced_quorum(forced: &ForcedQuorum) -> String {
    let mut text = format!("quorum was forced on {}: {} continued", forced.by, join_names(&forced.nodes));
    if !forced.given_up.is_empty() {
        text.push_str(&format!(" without {}", join_names(&forced.given_up)));
    }
    if !forced.vouched.is_empty() {
        text.push_str(&format!("; the operator confirmed that these are off: {}", join_names(&forced.vouched)));
    }
    text
}
