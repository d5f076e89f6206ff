//! Reports that the instances exchange through attributes of the cluster, and the state that each keeps in a file.

use crate::{Archive, Data, Nodes, Position, Record, Slots};
use api::replication::{Lags, Replication};
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Short hashes of the settings in the files. All roles can read them, so they have a key, whose own hash has no name.
pub type Digests = BTreeMap<String, u16>;

/// Descriptions of the site or rack of each node. It has two if an attribute contradicts the cluster file.
pub type Sites = BTreeMap<NodeId, Vec<String>>;

/// Address of a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Endpoint {
    /// First address of the node in the cluster file. Instances do not report it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub host: String,
    /// TCP port.
    pub port: u16,
}

/// State that an instance reports to the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Part that `status` shows.
    #[serde(flatten)]
    pub replication: Replication,
    /// Address of its server.
    #[serde(flatten)]
    pub endpoint: Endpoint,
    /// Content of the data directory, if it is known and there is no primary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data: Option<Data>,
    /// Random number of the promotion of this instance, while it compares.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub promotion: Option<u64>,
    /// Promotions that had begun when `data` was read.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub seen: BTreeSet<u64>,
    /// State of the archive, if there is no primary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archive: Option<Archive>,
    /// `true` if an operator has prepared the data directory for a restore, and no primary has run since.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_restore: bool,
}

impl Report {
    /// Returns the end of the reported log.
    pub(crate) fn end(&self) -> Option<Position> {
        if let Some(Data::Log { end, .. }) = self.data { Some(end) } else { None }
    }
}

/// State that only a primary reports. Each part is `None` until it is known.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfPrimary {
    /// Lags of its standbys.
    pub lags: Option<Lags>,
    /// State of the archive, as a list with at most one item.
    pub archive: Option<Vec<Archive>>,
    /// Replication slots of its server.
    pub slots: Option<Slots>,
    /// Settings in its files.
    pub settings: Option<Digests>,
}

/// State of the database in the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    /// Last record of a primary.
    pub record: Option<Record>,
    /// `true` if the database has existed, but a restore of the cluster has lost its record.
    pub has_lost_record: bool,
    /// Reports of the other instances.
    pub reports: BTreeMap<NodeId, Report>,
    /// All other nodes that can run an instance.
    pub nodes: Nodes,
    /// Nodes that get an instance, or may get one when they are online. They are read only while there is no record.
    pub possible: Option<Nodes>,
    /// Names and values of the attribute in `spread`; empty without that option.
    pub sites: Sites,
    /// Addresses of all nodes that can run an instance.
    pub hosts: Vec<String>,
    /// `true` if an operator has forced the promotion of this instance.
    pub is_forced: bool,
    /// State of the recorded primary, if it runs on another node.
    pub of_primary: OfPrimary,
}

impl Snapshot {
    /// Returns a site with which two nodes may be lost together.
    pub(crate) fn common_site(&self, one: &NodeId, other: &NodeId) -> Option<&String> {
        self.sites.get(one)?.iter().find(|site| self.sites.get(other).is_some_and(|all| all.contains(site)))
    }

    /// Returns the record and the address of the primary, if it runs on another node.
    pub(crate) fn primary(&self) -> Option<(&Record, &Endpoint)> {
        let record = self.record.as_ref()?;
        Some((record, &self.reports.get(&record.primary).filter(|it| it.replication.state.is_primary())?.endpoint))
    }
}

/// State that a primary leaves behind. Each instance keeps it in a file, because the attributes of a primary end with
/// it. With an older state, the successor only archives more.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Handover {
    /// State of the archive; `None` if the primary has none.
    pub archive: Option<Archive>,
    /// Replication slots of the primary.
    pub slots: Slots,
    /// Position that a standby had confirmed while this instance was the primary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirmed: Option<Position>,
}

impl Handover {
    /// Takes the state of the archive from another instance, if that is newer.
    pub(crate) fn merge(&mut self, other: Archive) {
        let progress = |it: &Archive| (it.next, it.histories);
        if self.archive.is_none_or(|own| own.system != other.system || progress(&own) < progress(&other)) {
            self.archive = Some(other);
        }
    }
}
