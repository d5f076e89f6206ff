//! Progress of a roll-out, as far as plans depend on it.

use config::AgentRef;
use config::written::AttributeSet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// Identity of an instance of a clone, which outlasts its restarts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum InstanceId {
    /// Instance of an anonymous clone on this node.
    Node(String),
    /// Instance of a globally unique clone.
    Number(u32),
}

impl InstanceId {
    /// Returns the instance that has this name in the histories of a node, such as `web` or `web:1`.
    #[must_use]
    pub fn new(name: &str, node: &str) -> InstanceId {
        let number = name.split_once(':').and_then(|(_, number)| number.parse().ok());
        number.map_or_else(|| InstanceId::Node(node.to_owned()), InstanceId::Number)
    }
}

impl fmt::Display for InstanceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            InstanceId::Node(node) => write!(f, "the instance on {node}"),
            InstanceId::Number(number) => write!(f, "instance {number}"),
        }
    }
}

/// Parts of a primitive whose change restarts or reloads its service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceDefinition {
    /// Agent of the primitive.
    pub agent: AgentRef,
    /// Parameters of the primitive, followed by those that it inherits from its group and its clone.
    pub params: Vec<Vec<AttributeSet>>,
}

/// Progress of a roll-out for one primitive.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RollOutProgress {
    /// Definition that replaces that of the configuration, except for the `updated` instances.
    pub old: Option<ServiceDefinition>,
    /// Instances that follow the configuration.
    pub updated: BTreeSet<InstanceId>,
    /// Instances that may restart now.
    pub restarting: BTreeSet<InstanceId>,
}
