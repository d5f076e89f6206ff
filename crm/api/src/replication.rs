//! State of the instances of a replicated service. Its agent reports it in attributes, as JSON.

pub use crate::reported_risk::ReportedRisk;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// Prefix of the temporary node attributes with a [`Replication`], and of the cluster attribute in which the agent
/// records its primary. The name of the service follows.
pub const REPLICATION: &str = "replication:";

/// Prefix of the temporary node attribute of a primary with its [`Lags`].
pub const REPLICATION_LAG: &str = "replication-lag:";

/// Prefix of the node attribute with which an operator forces the promotion of an instance.
pub const FORCE_PROMOTION: &str = "force-promotion:";

/// Bytes of the primary's log that each connected standby has not applied yet.
pub type Lags = BTreeMap<NodeId, u64>;

/// State of the replication of one instance.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Replication {
    /// Role or present work of the instance.
    pub state: ReplicationState,
    /// Bytes of the primary's log that this standby has not applied yet, as the primary has last measured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lag_bytes: Option<u64>,
    /// Part of a rewind or copy that is done, in percent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<u8>,
    /// Lasting problem, as the rest of a sentence after "RESOURCE on NODE". It is also a risk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// Data that a forced promotion would lose, such as "all writes after 0/501B2C8". It is set only if no instance
    /// could be promoted for a long time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forcing_loses: Option<String>,
    /// Risks that do not keep the instance from replicating.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub risks: Vec<ReportedRisk>,
    /// Names of what a promotion of this standby would lose. The value is `true` if waiting can avoid that.
    #[serde(rename = "missing_slots", default, skip_serializing_if = "BTreeMap::is_empty")]
    pub promotion_loses: BTreeMap<String, bool>,
}

/// Role or present work of an instance of a replicated service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicationState {
    /// Accepts writes.
    Primary,
    /// Primary whose writes wait for a standby, or fail on a full disk.
    Blocked,
    /// Receives the log of the primary.
    Standby,
    /// Receives nothing from a primary.
    Waiting,
    /// Accepts no connections yet.
    #[default]
    Starting,
    /// Discards changes that the primary does not have.
    Rewinding,
    /// Copies all data from the primary.
    Copying,
    /// Replays the archive into a backup.
    Restoring,
    /// A state that was added in a later release.
    #[serde(other)]
    Unknown,
}

impl ReplicationState {
    /// Returns `true` for a primary, even if it is blocked.
    #[must_use]
    pub fn is_primary(self) -> bool {
        matches!(self, ReplicationState::Primary | ReplicationState::Blocked)
    }
}

impl fmt::Display for Replication {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.state {
            ReplicationState::Primary => "primary",
            ReplicationState::Blocked => "primary, no writes",
            ReplicationState::Standby => "standby",
            ReplicationState::Waiting => "not replicating",
            ReplicationState::Starting => "starting",
            ReplicationState::Rewinding => "rewinding",
            ReplicationState::Copying => "copying the primary",
            ReplicationState::Restoring => "restoring a backup",
            ReplicationState::Unknown => "unknown",
        })?;
        self.percent.map_or(Ok(()), |percent| write!(f, ", {percent}%"))?;
        match self.lag_bytes {
            Some(bytes @ 10_000_000..) => write!(f, ", lag {} MB", bytes / 1_000_000),
            Some(bytes) => write!(f, ", lag {} kB", bytes.div_ceil(1000)),
            None => Ok(()),
        }
    }
}
