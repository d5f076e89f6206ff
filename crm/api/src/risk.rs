//! Risks: conditions that do no harm now, but cost a service with the next failure or change.
//!
//! Each node reports the risks of its own host. `summary/risks.rs` adds those that follow from the CIB. So every node
//! shows the same list in `paceline status`, `paceline health`, events, alerts and metrics.

use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A condition that costs a service with the next failure or change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Risk {
    /// Kind of the risk.
    pub kind: RiskKind,
    /// Node, resource, link or other object that the risk is about; empty for the whole cluster.
    pub subject: String,
    /// Cause and effect of the risk, and its remedy.
    pub text: String,
    /// Command with which the text ends, if one helps. The text says what must be true first, and where it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
}

impl Risk {
    /// Creates a risk.
    pub fn new(kind: RiskKind, subject: impl fmt::Display, text: impl Into<String>) -> Risk {
        Risk { kind, subject: subject.to_string(), text: text.into(), remedy: None }
    }

    /// Adds the command that helps, also to the text after a colon.
    #[must_use]
    pub fn with_remedy(self, command: impl fmt::Display) -> Risk {
        Risk { text: format!("{}: {command}", self.text), remedy: Some(command.to_string()), ..self }
    }

    /// Creates the risk of a node that has wrong keys on its disk.
    #[must_use]
    pub fn of_keys(node: &NodeId, problem: &str) -> Risk {
        let text = format!("{node} could not join again after a restart of its daemon: {problem}. To replace the keys");
        Risk::new(RiskKind::Certificate, format!("keys of {node}"), text)
            .with_remedy(format!("paceline cluster keys renew {node}"))
    }

    /// Returns `true` if both are the same risk, even if its description has changed.
    #[must_use]
    pub fn is_same(&self, other: &Risk) -> bool {
        (self.kind, &self.subject) == (other.kind, &other.subject)
    }
}

/// Condition of a host that concerns a resource of the cluster file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostProblem {
    /// Concerned resource.
    pub resource: ResourceId,
    /// Kind of the problem.
    pub kind: ProblemKind,
}

/// Kind of a [`HostProblem`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProblemKind {
    /// This agent or program is not installed.
    MissingFile(String),
    /// This systemd unit does not exist.
    MissingUnit(String),
    /// This systemd unit is masked.
    MaskedUnit(String),
    /// A container image is missing.
    MissingImage {
        /// Name of the image.
        image: String,
        /// Command that gets the image.
        command: String,
    },
    /// This program does not respond.
    Hangs(String),
    /// The message bus does not respond, so systemd cannot start units for the cluster.
    NoMessageBus,
    /// This systemd unit is active. That is a problem only if the cluster did not start it here.
    ActiveUnit(String),
}

impl ProblemKind {
    /// Describes the software that a resource needs and the host lacks; `None` for other problems.
    #[must_use]
    pub fn describe_missing(&self) -> Option<String> {
        match self {
            ProblemKind::MissingFile(file) => Some(format!("{file} is not installed")),
            ProblemKind::MissingUnit(unit) => Some(format!("there is no unit {unit}")),
            ProblemKind::MaskedUnit(unit) => Some(format!("{unit} is masked")),
            ProblemKind::MissingImage { image, .. } => Some(format!("the image {image} is missing")),
            ProblemKind::Hangs(_) | ProblemKind::NoMessageBus | ProblemKind::ActiveUnit(_) => None,
        }
    }
}

impl HostProblem {
    /// Converts the problem to a risk of a node.
    #[must_use]
    pub fn to_risk(&self, node: &NodeId) -> Risk {
        let HostProblem { resource, kind } = self;
        let missing = kind.describe_missing().unwrap_or_default();
        let (problem, remedy) = match kind {
            ProblemKind::ActiveUnit(unit) => {
                let text = format!(
                    "{unit} was started on {node}, but the cluster runs {resource} on another node. Both together can \
                     damage its data. Run on {node}"
                );
                return Risk::new(RiskKind::RunsTwice, format!("{resource} on {node}"), text)
                    .with_remedy(format!("systemctl stop {unit}"));
            }
            ProblemKind::MissingFile(_) | ProblemKind::MissingUnit(_) => (missing, "install it".to_owned()),
            ProblemKind::MaskedUnit(unit) => (missing, format!("systemctl unmask {unit}")),
            ProblemKind::MissingImage { command, .. } => (missing, command.clone()),
            ProblemKind::Hangs(program) => {
                (format!("{program} does not respond"), "check its disks and services, or restart the host".to_owned())
            }
            ProblemKind::NoMessageBus => {
                ("the message bus does not respond".to_owned(), "systemctl start dbus.socket".to_owned())
            }
        };
        let text = format!("{resource} cannot run on {node}: {problem}. To fix this on {node}: {remedy}; then");
        Risk::new(RiskKind::Resource, format!("{resource} on {node}"), text)
            .with_remedy(format!("paceline resource cleanup {resource}"))
    }
}

/// Kind of a [`Risk`]: a label of the metric `paceline_risk`, and a section of `docs/risks.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RiskKind {
    /// An address of a node is missing on its host.
    Address,
    /// Calls of an alert program fail, so that its recipients miss events.
    Alert,
    /// The arbiter cannot be reached or does not accept a node.
    Arbiter,
    /// A certificate is not renewed, or the keys on a disk are wrong.
    Certificate,
    /// The clock of a node differs from the others.
    Clock,
    /// A part of the configuration cannot be applied.
    Configuration,
    /// A node cannot store changes of the configuration.
    Disk,
    /// A node cannot be fenced, or fencing is disabled.
    Fencing,
    /// The last run of a job failed, or its resource was not running at the scheduled time.
    Job,
    /// A leaving node waits for a resource that does not stop.
    Leaving,
    /// A link between two members is down, or a node is heard by only some members.
    Link,
    /// A node was lost in maintenance mode.
    Maintenance,
    /// A setting that an operator may have forgotten, such as an unmanaged resource.
    Override,
    /// Reboots have stopped because of a problem, or one takes long.
    Reboot,
    /// A roll-out is paused or was rolled back.
    RollOut,
    /// A resource that was removed from the cluster file still runs.
    Removed,
    /// The partition has no quorum, quorum was forced, or one more lost node would cost it.
    Quorum,
    /// A resource cannot run on a node, for example because its agent is missing there.
    Resource,
    /// A resource runs more often than allowed.
    RunsTwice,
    /// A standby of a database does not replicate, or none can be promoted.
    Replication,
    /// This site has lost a ticket that no operator has revoked, or may use one that it does not hold.
    Ticket,
    /// A kind that was added in a later release.
    #[serde(other)]
    Other,
}

impl RiskKind {
    /// All kinds that this release knows.
    pub const ALL: [RiskKind; 21] = [
        RiskKind::Address,
        RiskKind::Alert,
        RiskKind::Arbiter,
        RiskKind::Certificate,
        RiskKind::Clock,
        RiskKind::Configuration,
        RiskKind::Disk,
        RiskKind::Fencing,
        RiskKind::Job,
        RiskKind::Leaving,
        RiskKind::Link,
        RiskKind::Maintenance,
        RiskKind::Override,
        RiskKind::Reboot,
        RiskKind::RollOut,
        RiskKind::Removed,
        RiskKind::Quorum,
        RiskKind::Resource,
        RiskKind::RunsTwice,
        RiskKind::Replication,
        RiskKind::Ticket,
    ];

    /// Returns the name of the kind in metrics and documents.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            RiskKind::Address => "address",
            RiskKind::Alert => "alert",
            RiskKind::Arbiter => "arbiter",
            RiskKind::Certificate => "certificate",
            RiskKind::Clock => "clock",
            RiskKind::Configuration => "configuration",
            RiskKind::Disk => "disk",
            RiskKind::Fencing => "fencing",
            RiskKind::Job => "job",
            RiskKind::Leaving => "leaving",
            RiskKind::Link => "link",
            RiskKind::Maintenance => "maintenance",
            RiskKind::Override => "override",
            RiskKind::Reboot => "reboot",
            RiskKind::RollOut => "roll-out",
            RiskKind::Removed => "removed",
            RiskKind::Quorum => "quorum",
            RiskKind::Resource => "resource",
            RiskKind::RunsTwice => "runs-twice",
            RiskKind::Replication => "replication",
            RiskKind::Ticket => "ticket",
            RiskKind::Other => "other",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Risk, RiskKind};

    #[test]
    fn each_kind_has_the_same_name_everywhere_and_is_explained() {
        let page = include_str!("../../../docs/risks.md");
        for kind in RiskKind::ALL {
            assert_eq!(serde_json::json!(kind), kind.as_str());
            assert!(page.contains(&format!("\n## `{}`\n", kind.as_str())), "docs/risks.md does not explain {kind:?}");
        }
    }

    #[test]
    fn a_risk_stays_the_same_when_its_description_changes() {
        let clock = |seconds: u32| Risk::new(RiskKind::Clock, "beta", format!("{seconds} s ahead"));
        assert!(clock(9).is_same(&clock(10)) && !clock(9).is_same(&Risk::new(RiskKind::Clock, "gamma", "9 s ahead")));
    }
}
