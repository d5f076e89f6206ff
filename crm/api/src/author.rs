//! Author of the active cluster file.

use config::NodeId;
use serde::{Deserialize, Serialize};
use std::fmt;

/// User that applied a cluster file, and the time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Author {
    /// Name of the user on the node that received the request.
    pub user: String,
    /// Node that received the request.
    pub node: NodeId,
    /// Wall clock of that node, milliseconds since 1970.
    pub wall_ms: u64,
    /// `true` if the user has changed the active file, and not replaced it by one that is kept elsewhere.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_edit: bool,
}

impl fmt::Display for Author {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} on {}", self.user, self.node)
    }
}
