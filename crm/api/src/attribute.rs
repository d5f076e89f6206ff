//! Attributes of nodes and of the cluster, and their limits.

use crate::RefusedChange;
use crate::control::Refusal;
use crate::replication::{REPLICATION, Replication};
use crate::volume::{RECORD, Record};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// Names of attributes that the cluster itself creates for its scheduler.
const RESERVED_NAMES: [&str; 2] = ["shutdown", "terminate"];

/// Node modes. They cannot be set as attributes, because only the scheduler would respect them.
const NODE_MODES: [&str; 2] = ["standby", "maintenance"];

/// Prefixes of the attributes in which the scheduler receives failure counts and times.
const RESERVED_PREFIXES: [&str; 2] = ["fail-count-", "last-failure-"];

/// Maximum length of a name, in bytes.
pub const MAX_ATTRIBUTE_NAME: usize = 256;

/// Maximum length of a value, in bytes.
pub const MAX_ATTRIBUTE_VALUE: usize = 4096;

/// Maximum number of attributes of one kind ([`AttributeTarget`]) per node, per resource and for the cluster.
pub const MAX_ATTRIBUTES: usize = 512;

/// Target and lifetime of an attribute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AttributeTarget {
    /// Node, until its daemon ends (peer: lifetime reboot).
    #[serde(rename = "life")]
    Transient {
        /// Name of the node.
        node: NodeId,
    },
    /// Node, permanently (peer: lifetime forever).
    Node {
        /// Name of the node.
        node: NodeId,
    },
    /// Cluster, permanently.
    Cluster,
    /// Capacity of a node (`utilization` in the cluster file), permanently: a whole number.
    NodeUtilization {
        /// Name of the node.
        node: NodeId,
    },
    /// Capacity that a resource requires (`utilization`), permanently: a whole number.
    ResourceUtilization {
        /// Name of the resource.
        resource: ResourceId,
    },
}

/// Attribute to set or delete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Attribute {
    /// Target and lifetime.
    pub subject: AttributeTarget,
    /// Name of the attribute.
    pub name: String,
    /// New value; `None` deletes the attribute.
    pub value: Option<String>,
}

/// Permanent attributes of nodes, resources and the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Attributes {
    /// Attributes of nodes.
    #[serde(default)]
    pub nodes: BTreeMap<NodeId, BTreeMap<String, String>>,
    /// Attributes of the cluster.
    #[serde(default)]
    pub cluster: BTreeMap<String, String>,
    /// Capacities of nodes, which take precedence over the cluster file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub node_utilization: BTreeMap<NodeId, BTreeMap<String, String>>,
    /// Capacities that resources require, which take precedence over the cluster file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub resource_utilization: BTreeMap<ResourceId, BTreeMap<String, String>>,
}

impl Attribute {
    /// Returns `true` for a permanent attribute.
    #[must_use]
    pub fn is_durable(&self) -> bool {
        !matches!(self.subject, AttributeTarget::Transient { .. })
    }

    /// Returns `true` for a measurement that changes all the time, and therefore causes no event or alert.
    #[must_use]
    pub fn is_measurement(&self) -> bool {
        config::BUILT_IN.iter().flat_map(|kind| kind.measurements).any(|prefix| self.name.starts_with(prefix))
    }

    /// Refuses reserved names, and names and values that are too long or have invalid characters.
    pub fn check_format(&self) -> Result<(), RefusedChange> {
        let refuse = |message: String| Err(RefusedChange::new(Refusal::Invalid, message, None));
        let odd = |c: char| !c.is_ascii_graphic() || matches!(c, '"' | '\'' | '<' | '>' | '&' | '=');
        if self.name.is_empty() || self.name.len() > MAX_ATTRIBUTE_NAME || self.name.contains(odd) {
            return refuse(format!(
                "invalid attribute name {:?}: use 1 to {MAX_ATTRIBUTE_NAME} visible characters without quotes, <, >, & \
                 and =",
                self.name
            ));
        }
        let Some(value) = &self.value else { return Ok(()) };
        if RESERVED_NAMES.contains(&self.name.as_str())
            || RESERVED_PREFIXES.iter().any(|prefix| self.name.starts_with(prefix))
        {
            return refuse(format!("cannot set {}: the name is reserved for the cluster", self.name));
        }
        if NODE_MODES.contains(&self.name.as_str()) {
            let message = format!("cannot set {} as an attribute: it is a node mode", self.name);
            return Err(RefusedChange::new(
                Refusal::Invalid,
                message,
                Some("run: paceline node standby NODE, or paceline node maintenance NODE"),
            ));
        }
        if value.len() > MAX_ATTRIBUTE_VALUE || value.contains(char::is_control) {
            return refuse(format!(
                "invalid value for {} ({} bytes): it must have at most {MAX_ATTRIBUTE_VALUE} bytes, without line \
                 breaks or other control characters",
                self.name,
                value.len()
            ));
        }
        let counts = matches!(
            self.subject,
            AttributeTarget::NodeUtilization { .. } | AttributeTarget::ResourceUtilization { .. }
        );
        if counts && value.parse::<u32>().is_err() {
            return refuse(format!("utilization {} must be a whole number, not {value:?}", self.name));
        }
        Ok(())
    }

    /// Sets or deletes the attribute in `notes`, the attributes of its target. Returns `true` if anything changed.
    pub fn set_in(&self, notes: &mut BTreeMap<String, String>) -> Result<bool, RefusedChange> {
        match &self.value {
            Some(_) if notes.len() >= MAX_ATTRIBUTES && !notes.contains_key(&self.name) => {
                let message = format!("cannot set {}: limit of {MAX_ATTRIBUTES} attributes reached", self.name);
                Err(RefusedChange::new(
                    Refusal::Invalid,
                    message,
                    Some("to delete some: paceline node attribute NODE NAME --delete"),
                ))
            }
            Some(value) => Ok(notes.insert(self.name.clone(), value.clone()).as_ref() != Some(value)),
            None => Ok(notes.remove(&self.name).is_some()),
        }
    }

    /// Sets or deletes the attribute of `whom` in `all`, the attributes by target. Targets without attributes get no
    /// entry.
    pub fn set_for<K: Ord + Clone>(
        &self,
        whom: &K,
        all: &mut BTreeMap<K, BTreeMap<String, String>>,
    ) -> Result<bool, RefusedChange> {
        let changed = self.set_in(all.entry(whom.clone()).or_default());
        all.retain(|_, notes| !notes.is_empty());
        changed
    }
}

impl fmt::Display for Attribute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Attribute { subject, name, value } = self;
        match subject {
            AttributeTarget::Transient { node } | AttributeTarget::Node { node } => write!(f, "{node}: ")?,
            AttributeTarget::Cluster => write!(f, "cluster: ")?,
            AttributeTarget::NodeUtilization { node } => write!(f, "utilization of {node}: ")?,
            AttributeTarget::ResourceUtilization { resource } => write!(f, "utilization of {resource}: ")?,
        }
        if let Some((service, value)) = name.strip_prefix(REPLICATION).zip(value.as_ref()) {
            return match serde_json::from_str::<Replication>(value) {
                Ok(replication) => write!(f, "{service} reports: {replication}"),
                Err(_) => write!(f, "the primary of {service} has recorded its standbys"),
            };
        }
        if let Some((volume, Ok(record))) =
            name.strip_prefix(RECORD).zip(value.as_deref().map(serde_json::from_str::<Record>))
        {
            return write!(f, "the volume {volume} {record}");
        }
        match value {
            // Events are shown to all roles.
            Some(_) if config::is_secret(name) => write!(f, "{name} has a new value"),
            Some(value) => write!(f, "{name} is {value}"),
            None => write!(f, "{name} is removed"),
        }
    }
}
