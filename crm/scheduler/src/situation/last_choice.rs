//! Nodes that resources use only if no other node can take them.

use serde::{Deserialize, Serialize};

/// Nodes that are a last choice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastChoices {
    /// Nodes that are the last choice for all that does not run there yet. They have the rank 0.
    pub unstable_nodes: Vec<String>,
    /// Nodes on which one service keeps failing.
    pub failures: Vec<RankedFailure>,
    /// Resources with the nodes that an operator has chosen for them. That outweighs all but a missing link.
    pub chosen: Vec<(String, String)>,
}

/// Node on which a service keeps failing, or cannot be reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RankedFailure {
    /// Name of the primitive or instance.
    pub resource: String,
    /// Name of the node.
    pub node: String,
    /// `true` if only the promoted role fails there.
    pub is_of_promotion: bool,
    /// `true` if the service has not failed, but the node has no link for its address.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_link: bool,
    /// Rank among the last choices of the resource. The lowest one is used first.
    pub rank: u64,
}

impl LastChoices {
    /// Returns `true` if no node is a last choice.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.unstable_nodes.is_empty() && self.failures.is_empty()
    }
}
