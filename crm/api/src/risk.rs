//! Risks: conditions that do no harm now, but cost a service with the next failure or change.
//!
//! Each node reports the risks of its own host. `summary/risks.rs` adds those that follow from the CIB. Operators see
//! them as [problems](crate::problem).

use crate::problem::{ProblemKind, Remedy, Subject, Topic, serde_with_subject};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A condition that costs a service with the next failure or change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(remote = "Self")]
#[schemars(rename = "Risk")]
pub struct Risk {
    /// Kind of the risk.
    pub kind: ProblemKind,
    /// Node, resource, link or other object that the risk is about; empty for the whole cluster.
    #[schemars(with = "String")]
    pub subject: Subject,
    /// Cause and effect of the risk.
    pub text: String,
    /// Step that ends the risk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<Remedy>,
}

serde_with_subject!(Risk);

impl fmt::Display for Risk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)?;
        self.remedy.iter().try_for_each(|remedy| write!(f, ". {remedy}"))
    }
}

impl Risk {
    /// Creates a risk.
    pub fn new(kind: ProblemKind, topic: impl Into<Topic>, text: impl Into<String>) -> Risk {
        Risk { kind, subject: Subject::new(topic), text: text.into(), remedy: None }
    }

    /// Adds the command that helps, with the words before it.
    #[must_use]
    pub fn with_remedy(self, advice: impl Into<String>, command: impl fmt::Display) -> Risk {
        Risk { remedy: Some(Remedy::new(advice, command)), ..self }
    }

    /// Adds a remedy without a command.
    #[must_use]
    pub fn with_advice(self, advice: impl Into<String>) -> Risk {
        Risk { remedy: Some(Remedy { advice: advice.into(), command: None, can_lose_data: false }), ..self }
    }

    /// Marks the remedy as one that can lose data.
    #[must_use]
    pub fn losing_data(self) -> Risk {
        Risk { remedy: self.remedy.map(|it| Remedy { can_lose_data: true, ..it }), ..self }
    }

    /// Creates the risk of a node that has wrong keys on its disk.
    #[must_use]
    pub fn of_keys(node: &NodeId, problem: &str) -> Risk {
        let text = format!("{node} could not join again after a restart of its daemon: {problem}");
        Risk::new(ProblemKind::Certificate, Topic::Label(format!("keys of {node}")), text)
            .with_remedy("To replace the keys", format!("paceline cluster keys renew {node}"))
    }

    /// Returns `true` for the risk that the next failure of a node costs quorum.
    #[must_use]
    pub fn is_next_failure(&self) -> bool {
        *self.subject.topic() == Topic::NextFailure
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
    pub kind: HostFault,
}

/// Kind of a [`HostProblem`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostFault {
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
    /// The unit only starts others, or is that of another resource. The text names the remedy.
    WrongUnit(String),
}

impl HostFault {
    /// Describes the software that a resource needs and the host lacks; `None` for other problems.
    #[must_use]
    pub fn describe_missing(&self) -> Option<String> {
        match self {
            HostFault::MissingFile(file) => Some(format!("{file} is not installed")),
            HostFault::MissingUnit(unit) => Some(format!("there is no unit {unit}")),
            HostFault::MaskedUnit(unit) => Some(format!("{unit} is masked")),
            HostFault::MissingImage { image, .. } => Some(crate::image::describe_missing_image(image)),
            HostFault::Hangs(_) | HostFault::NoMessageBus | HostFault::ActiveUnit(_) | HostFault::WrongUnit(_) => None,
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
            HostFault::ActiveUnit(unit) => {
                let text = format!(
                    "{unit} was started on {node}, but the cluster runs {resource} on another node. Both together can \
                     damage its data"
                );
                let advice =
                    format!("After a move by hand: `paceline resource cleanup {resource}`. Otherwise run on {node}");
                return Risk::new(ProblemKind::RunsTwice, (resource, node), text)
                    .with_remedy(advice, format!("systemctl stop {unit}"));
            }
            HostFault::WrongUnit(text) => return Risk::new(ProblemKind::Configuration, Topic::label(resource), text),
            HostFault::MissingFile(_) | HostFault::MissingUnit(_) => (missing, "install it".to_owned()),
            HostFault::MaskedUnit(unit) => (missing, format!("systemctl unmask {unit}")),
            HostFault::MissingImage { command, .. } => (missing, command.clone()),
            HostFault::Hangs(program) => {
                (format!("{program} does not respond"), "check its disks and services, or restart the host".to_owned())
            }
            HostFault::NoMessageBus => {
                ("the message bus does not respond".to_owned(), "systemctl start dbus.socket".to_owned())
            }
        };
        let text = format!("{resource} cannot run on {node}: {problem}");
        Risk::new(ProblemKind::Resource, (resource, node), text).with_remedy(
            format!("To fix this on {node}: {remedy}; then"),
            format!("paceline resource cleanup {resource}"),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::{ProblemKind, Risk};

    #[test]
    fn a_risk_stays_the_same_when_its_description_changes() {
        let clock = |node, text| Risk::new(ProblemKind::Clock, &config::NodeId::new(node).unwrap(), text);
        assert!(clock("beta", "9 s ahead").is_same(&clock("beta", "10 s ahead")));
        assert!(!clock("beta", "9 s ahead").is_same(&clock("gamma", "9 s ahead")));
    }
}
