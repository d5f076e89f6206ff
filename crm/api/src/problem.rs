//! Problems: all that is wrong with a cluster, one entry for each cause. [`find_problems`] derives the list. `status`,
//! `health`, the console, the monitor, the metrics and the alerts only show it.

mod find;
mod kind;
mod node;
mod service;
mod subject;

pub use find::find_problems;
pub use kind::ProblemKind;
pub use service::failures_of;
pub(crate) use subject::serde_with_subject;
pub use subject::{Absence, Subject, Topic};

use crate::event::IncidentId;
use crate::text::{format_long_span, list_services};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// One cause, with all that follows from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(remote = "Self")]
#[schemars(rename = "Problem")]
pub struct Problem {
    /// Identity of the problem within its cluster, such as "node/beta". It stays the same until the problem ends.
    pub key: String,
    /// Kind of the problem.
    pub kind: ProblemKind,
    /// Node, resource, link or other object that the problem is about; empty for the whole cluster.
    #[schemars(with = "String")]
    pub subject: Subject,
    /// Severity of the problem.
    pub severity: Severity,
    /// Party that ends the problem.
    pub handling: Handling,
    /// Beginning, milliseconds since 1970; `None` if this node does not know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Effect in a few words, such as "web and pg are down".
    pub title: String,
    /// Cause in one line; empty if the title says it all.
    pub cause: String,
    /// Reaction of the cluster, or the next danger, as a sentence; may be empty.
    pub reaction: String,
    /// Step that an operator can take.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<Remedy>,
    /// Primitives that are not as they should be because of this problem.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub resources: Vec<ResourceId>,
    /// Primitives and groups that the title names, if all of them have been down since `since_ms`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub down: Vec<ResourceId>,
    /// Further conditions that follow from the same cause.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<String>,
    /// Incident of the outage, while there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident: Option<IncidentId>,
}

serde_with_subject!(Problem);

/// Severity of a [`Problem`]. The number is the exit status of a check plugin (Nagios, Icinga, Checkmk, Sensu).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// A service or its redundancy is at risk.
    Warning = 1,
    /// A service is down or runs twice, or the cluster cannot recover services.
    Critical = 2,
}

/// Party that ends a [`Problem`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Handling {
    /// The problem is a part of planned work, and ends with it.
    Planned,
    /// The cluster continues by itself.
    Cluster,
    /// The problem needs an operator.
    Operator,
}

/// Step that an operator can take.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Remedy {
    /// Instruction. Before a command, it says what must be true first, and where the command runs.
    pub advice: String,
    /// Command that helps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// `true` if the step can discard acknowledged data. No alert or event has such a remedy.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub can_lose_data: bool,
}

impl Remedy {
    /// Creates a remedy with a command.
    pub fn new(advice: impl Into<String>, command: impl fmt::Display) -> Remedy {
        Remedy { advice: advice.into(), command: Some(command.to_string()), can_lose_data: false }
    }
}

impl fmt::Display for Remedy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.advice)?;
        self.command.iter().try_for_each(|command| write!(f, ": {command}"))
    }
}

impl Severity {
    /// Returns the name in metrics and alerts.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Severity::Warning => "warning",
            Severity::Critical => "critical",
        }
    }
}

impl Handling {
    /// Returns the name in metrics and alerts.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Handling::Planned => "planned",
            Handling::Cluster => "cluster",
            Handling::Operator => "operator",
        }
    }
}

impl Problem {
    /// Creates a warning that needs an operator.
    fn new(kind: ProblemKind, topic: impl Into<Topic>, cause: impl Into<String>) -> Problem {
        let subject = Subject::new(topic);
        let (since_ms, reaction, remedy, resources, down, details, incident) = Default::default();
        Problem {
            key: kind.key(&subject),
            kind,
            subject,
            severity: Severity::Warning,
            handling: Handling::Operator,
            since_ms,
            title: kind.title().to_owned(),
            cause: cause.into(),
            reaction,
            remedy,
            resources,
            down,
            details,
            incident,
        }
    }

    /// Returns `true` for the problem of this node: it is missing, or must be fenced.
    #[must_use]
    pub fn is_of_node(&self, node: &NodeId) -> bool {
        self.kind == ProblemKind::Node && self.subject.node() == Some(node)
    }

    /// Returns the title, with the length of an outage at the time `wall_ms`.
    #[must_use]
    pub fn headline(&self, wall_ms: u64) -> String {
        let Some(since) = self.since_ms.filter(|_| !self.down.is_empty()) else { return self.title.clone() };
        let span = format_long_span(Duration::from_millis(wall_ms.saturating_sub(since)));
        let have = if self.down.len() == 1 { "has" } else { "have" };
        format!("{} {have} been down for {span}", list_services(&self.down))
    }

    /// Returns the effect and the cause. A title that only names the kind is left out.
    #[must_use]
    pub fn describe(&self, wall_ms: u64) -> String {
        match self.cause.as_str() {
            "" => self.headline(wall_ms),
            cause if self.title == self.kind.title() => cause.to_owned(),
            cause => format!("{}: {cause}", self.headline(wall_ms)),
        }
    }

    /// Returns the names by which a search for a node or resource finds the problem.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.subject.names().chain(self.resources.iter().map(ResourceId::as_str))
    }
}
