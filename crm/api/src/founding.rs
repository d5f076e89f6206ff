//! Founding mark: permission to start a new cluster. Without it, a node that has no state waits for its cluster.

use crate::Attributes;
use config::{JobId, NodeId, Overrides, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Command that has left the mark.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Founding {
    /// The cluster is new, so no other nodes can belong to it.
    #[default]
    Init,
    /// The cluster file is from a backup. The cluster may still run, with nodes that the backup does not have.
    Restore,
}

/// Content of the mark. Commands that create or restore a cluster write it, and the first stored state consumes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundingMark {
    /// Command that has left the mark.
    pub founding: Founding,
    /// Certificates that the cluster refuses from its start: the node of each, by fingerprint.
    pub revoked: BTreeMap<String, NodeId>,
    /// Nodes that stay out, each with the term and the index of the version that removed it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub removed: BTreeMap<NodeId, (membership::Term, u64)>,
    /// Secrets of a restored cluster, encrypted with the key for secrets of the host or the backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secrets: Option<String>,
    /// In a backup: format of its cluster file; `None` in those of release 0.1.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<u8>,
    /// Further state of a restored cluster; `None` in backups of release 0.1.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory: Option<Box<ClusterMemory>>,
}

/// Decisions of operators outside the cluster file, and the databases that have existed. It has no facts that go out of
/// date, such as the last primary: the data on the hosts may be newer than the backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClusterMemory {
    /// Overrides, without tickets.
    pub overrides: Overrides,
    /// Permanent attributes that rules read, and [`LOST_RECORD`] for each database and volume.
    pub attributes: Attributes,
    /// Names under which agents know renamed resources.
    pub service_names: BTreeMap<ResourceId, ResourceId>,
    /// Jobs that an operator has suspended.
    pub suspended_jobs: BTreeSet<JobId>,
    /// Author of the cluster file. `apply` asks before it replaces the work of commands or of others.
    pub author: Option<crate::Author>,
}

/// Value in place of the record of a database in a restored cluster. The agent then creates no new database.
pub const LOST_RECORD: &str = "restored";

impl FoundingMark {
    /// Name of the file in the key directory of a node.
    pub const FILE: &str = "founding.json";

    /// Returns the content of the file.
    #[must_use]
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("the mark can be written as JSON") + "\n"
    }
}
