//! State of a node.

use crate::index::ResourceIx;
use crate::reason::Reason;
use config::Score;
use std::collections::BTreeMap;

/// Attribute of a node that is in standby because its unfencing has failed.
pub const UNFENCING_FAILED: &str = "#unfencing-failed";

/// A node and its current state.
#[derive(Clone, Debug)]
pub struct Node {
    /// Id of the node in the status.
    pub id: String,
    /// Name of the node.
    pub name: String,
    /// `true` if the node is a member with a running resource manager.
    pub online: bool,
    /// `true` while the node is joining and cannot be used yet.
    pub pending: bool,
    /// `true` if it is unknown what the node runs. The node must be fenced, or return if there is no fencing.
    pub unclean: bool,
    /// `true` if an operator put the node in standby, or if it is joining.
    pub standby: bool,
    /// Resources whose failures put the node in standby (`on-fail = "standby"`).
    pub standby_for: Vec<ResourceIx>,
    /// `true` if the node is in maintenance mode: its resources are unmanaged.
    pub maintenance: bool,
    /// `true` if the node requests a shutdown.
    pub shutdown: bool,
    /// Recorded time of the last unfencing (`#node-unfenced`); 0 if there was none.
    pub unfenced_at: i64,
    /// Built-in attributes (`#uname`, `#kind`, ...), transient and permanent ones. Earlier kinds override later ones.
    pub attributes: BTreeMap<String, String>,
    /// Permanent attributes only.
    pub permanent: BTreeMap<String, String>,
    /// Capacities by name.
    pub utilization: BTreeMap<String, i64>,
    /// Sum of the node's health attributes. Resources with `allow-unhealthy-nodes` may ignore it.
    pub health: Score,
    /// Number of primitives on the node that are not in the situation.
    pub other_resources: u32,
    /// Reasons to fence the node; empty if fencing is not necessary.
    pub fence: Vec<Reason>,
}

impl Node {
    /// Returns `true` if the node is the DC, according to the situation.
    #[must_use]
    pub fn is_dc(&self) -> bool {
        self.attributes.get("#is_dc").is_some_and(|dc| dc == "true")
    }

    /// Returns `true` if the state of the node allows it to run resources.
    #[must_use]
    pub fn is_usable(&self) -> bool {
        self.online && !self.pending && !self.unclean && !self.is_in_standby() && !self.shutdown && !self.maintenance
    }

    /// Returns `true` if the node is in standby, for any reason.
    #[must_use]
    pub fn is_in_standby(&self) -> bool {
        self.standby || !self.standby_for.is_empty()
    }
}
