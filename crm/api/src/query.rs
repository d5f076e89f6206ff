//! Queries for what only one node has: its logs, images, records of operators, and its decisions as DC.
//!
//! Replies pass the ring, so each is one small page, and the client must request the next one.

use crate::audit::AuditRecord;
use crate::control::Right;
use crate::image::{ImageQuery, ImageState};
use crate::incident::missed::{Absence, IncidentReply};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use std::time::Duration;

/// Size in bytes from which a page is full.
pub const PAGE_BYTES: usize = 32 * 1024;

/// Maximum time for which a node waits for new entries of a log.
pub const FOLLOW_TIME: Duration = Duration::from_secs(10);

/// Timeout for the reply of a node.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(20);

/// Query to one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Query {
    /// Entries of a log.
    Log(LogQuery),
    /// Last requests of operators in a period.
    Audit(Period),
    /// Last decisions in a period.
    Decisions(Period),
    /// Part of the input of a decision.
    DecisionInput {
        /// Number of the decision on this node.
        number: u64,
        /// Number of bytes that the client has already.
        offset: usize,
        /// `true` to keep the passwords of the cluster file, which requires the role admin.
        with_secrets: bool,
    },
    /// State of a container image.
    Image(ImageQuery),
    /// Incidents in the periods that a member has missed. Not for clients.
    #[schemars(skip)]
    Incidents(Vec<Absence>),
}

impl Query {
    pub(crate) fn required_right(&self) -> Right {
        match self {
            Query::Log(_) => Right::Logs,
            Query::DecisionInput { with_secrets: true, .. } | Query::Image(_) => Right::Configure,
            Query::Audit(_) | Query::Decisions(_) | Query::DecisionInput { .. } | Query::Incidents(_) => Right::Read,
        }
    }
}

/// Period on the clock of the node that has made a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Period {
    /// First time, milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// Last time, milliseconds since 1970.
    pub until_ms: Option<u64>,
}

impl Period {
    /// Returns `true` if this time is in the period.
    #[must_use]
    pub fn contains(&self, wall_ms: u64) -> bool {
        (self.since_ms.unwrap_or(0)..=self.until_ms.unwrap_or(u64::MAX)).contains(&wall_ms)
    }
}

/// Query for a page of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(default)]
pub struct LogQuery {
    /// Name of a resource, instance, group, clone or job; `None` for the log of the daemon.
    pub resource: Option<ResourceId>,
    /// Period of the entries.
    pub period: Period,
    /// Position of an entry that the client has. The page continues from there.
    pub cursor: Option<String>,
    /// `true` to read forward, and to wait up to ten seconds for an entry. Otherwise the newest entry comes first.
    pub follow: bool,
}

/// Reply to a [`Query`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum QueryReply {
    /// Entries of a log.
    Log(LogPage),
    /// Requests of operators, newest first. For earlier ones, end the period at the last one.
    Audit(Vec<AuditRecord>),
    /// Decisions, newest first. For earlier ones, end the period at the last one.
    Decisions(Vec<Decision>),
    /// Base64 of a part of the scheduler's input, which is JSON compressed with gzip. Empty after the last part.
    DecisionInput(String),
    /// State of a container image.
    Image(ImageState),
    /// Incidents for a member.
    #[schemars(skip)]
    Incidents(IncidentReply),
}

/// Page of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LogPage {
    /// Entries in the order in which they were read.
    pub entries: Vec<LogEntry>,
    /// Position of the first of them.
    pub first: Option<String>,
    /// Position of the last of them.
    pub last: Option<String>,
    /// `true` if further entries may follow.
    pub is_full: bool,
}

/// Entry of a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct LogEntry {
    /// Wall clock of the node, milliseconds since 1970.
    pub wall_ms: u64,
    /// Name of the program, container, agent or job.
    pub tag: String,
    /// Priority as in syslog: 3 is an error, 4 a warning, 6 information.
    pub priority: u8,
    /// Message without secrets. It can have several lines.
    pub text: String,
}

/// Plan that a DC has begun to run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Decision {
    /// Wall clock of the DC, milliseconds since 1970.
    pub wall_ms: u64,
    /// Identifies the decision.
    pub id: DecisionId,
    /// Event that has required a new plan.
    pub cause: String,
    /// First actions, without monitors unless there are no others.
    pub actions: Vec<String>,
    /// Number of further such actions.
    pub more_actions: usize,
}

/// Identifies a decision, such as `alpha-57`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct DecisionId {
    /// Node that was the DC, and keeps the input.
    pub node: NodeId,
    /// Number among the decisions of that node, from 1.
    pub number: u64,
}

impl fmt::Display for DecisionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.node, self.number)
    }
}

impl FromStr for DecisionId {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<DecisionId, Self::Err> {
        let parse =
            |(node, number): (&str, &str)| Some(DecisionId { node: node.parse().ok()?, number: number.parse().ok()? });
        text.rsplit_once('-').and_then(parse).ok_or("expected an id from `paceline decisions`, such as alpha-57")
    }
}

/// Returns the size of an item in a page, in bytes.
pub fn encoded_size(item: &impl Serialize) -> usize {
    serde_json::to_vec(item).map_or(0, |json| json.len())
}

/// Returns the first items that fill a page.
pub fn take_page<T: Serialize>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut size = 0;
    let fits = |item: &T| {
        size += encoded_size(item);
        size <= PAGE_BYTES
    };
    items.into_iter().take_while(fits).collect()
}
