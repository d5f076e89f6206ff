//! Attributes of nodes and of the cluster. Agents and operators set them for rules, other agents and the scheduler;
//! promotion scores are attributes too.
//!
//! Temporary attributes are part of the status. They end with the node's incarnation, but survive a short loss of the
//! node. Permanent attributes are stored with the cluster file, and changing them requires quorum.

use super::apply::require_quorum;
use super::{ChangeNews, Cib, RefusedChange, ViewContext};
use crate::control::Refusal;
use config::{NodeId, ResourceId};
use membership::Incarnation;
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
    Life {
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
        !matches!(self.subject, AttributeTarget::Life { .. })
    }

    fn check_format(&self) -> Result<(), RefusedChange> {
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
                Some("run: paceline node standby|maintenance NODE"),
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
    fn set_in(&self, notes: &mut BTreeMap<String, String>) -> Result<bool, RefusedChange> {
        match &self.value {
            Some(_) if notes.len() >= MAX_ATTRIBUTES && !notes.contains_key(&self.name) => {
                let message = format!("cannot set {}: limit of {MAX_ATTRIBUTES} attributes reached", self.name);
                Err(RefusedChange::new(
                    Refusal::Invalid,
                    message,
                    Some("to delete some: paceline node attribute --delete"),
                ))
            }
            Some(value) => Ok(notes.insert(self.name.clone(), value.clone()).as_ref() != Some(value)),
            None => Ok(notes.remove(&self.name).is_some()),
        }
    }

    /// Sets or deletes the attribute of `whom` in `all`, the attributes by target. Targets without attributes get no
    /// entry.
    fn set_for<K: Ord + Clone>(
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
            AttributeTarget::Life { node } | AttributeTarget::Node { node } => write!(f, "{node}: ")?,
            AttributeTarget::Cluster => write!(f, "cluster: ")?,
            AttributeTarget::NodeUtilization { node } => write!(f, "utilization of {node}: ")?,
            AttributeTarget::ResourceUtilization { resource } => write!(f, "utilization of {resource}: ")?,
        }
        match value {
            // Events are shown to all roles.
            Some(_) if config::is_secret(name) => write!(f, "{name} has a new value"),
            Some(value) => write!(f, "{name} is {value}"),
            None => write!(f, "{name} is removed"),
        }
    }
}

impl Cib {
    /// Checks that this attribute can be set or deleted now.
    pub(crate) fn check_attribute(&self, attribute: &Attribute) -> Result<(), RefusedChange> {
        attribute.check_format()?;
        match &attribute.subject {
            AttributeTarget::Cluster => Ok(()),
            AttributeTarget::Node { node } | AttributeTarget::NodeUtilization { node } => self.check_node(node),
            AttributeTarget::ResourceUtilization { resource } => self.check_resource(resource),
            AttributeTarget::Life { node } => {
                self.check_node(node)?;
                if self.online_incarnation(node).is_some() {
                    return Ok(());
                }
                let message = format!("cannot set a temporary attribute: {node} is offline");
                Err(RefusedChange::new(Refusal::Unavailable, message, Some("to set it permanently, add: --forever")))
            }
        }
    }

    /// Returns the value of an attribute for exactly this target and lifetime.
    #[must_use]
    pub fn attribute(&self, subject: &AttributeTarget, name: &str) -> Option<&str> {
        let lasting = &self.durable.attributes;
        let value = match subject {
            AttributeTarget::Life { node } => self.status.nodes.get(node)?.attributes.get(name),
            AttributeTarget::Node { node } => lasting.nodes.get(node).and_then(|notes| notes.get(name)),
            AttributeTarget::Cluster => lasting.cluster.get(name),
            AttributeTarget::NodeUtilization { node } => {
                lasting.node_utilization.get(node).and_then(|notes| notes.get(name))
            }
            AttributeTarget::ResourceUtilization { resource } => {
                lasting.resource_utilization.get(resource).and_then(|notes| notes.get(name))
            }
        };
        value.map(String::as_str)
    }

    /// Returns the incarnation that a temporary attribute belongs to; `None` for permanent ones and offline nodes.
    pub(crate) fn attribute_incarnation(&self, subject: &AttributeTarget) -> Option<Incarnation> {
        match subject {
            AttributeTarget::Life { node } => self.online_incarnation(node),
            _ => None,
        }
    }

    pub(super) fn note(
        &mut self,
        attribute: &Attribute,
        life: Option<Incarnation>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        self.check_attribute(attribute)?;
        if self.attribute_incarnation(&attribute.subject) != life {
            // The node restarted while the change was on its way, which ended the node's temporary attributes.
            let message = format!("attribute not changed ({attribute}): the node has restarted since the request");
            return Err(RefusedChange::new(Refusal::Conflict, message, Some("repeat the command if it still applies")));
        }
        let changed = match &attribute.subject {
            AttributeTarget::Life { node } => {
                let status = self.status.nodes.get_mut(node).expect("check_attribute() requires an online node");
                attribute.set_in(&mut status.attributes)?
            }
            _ => {
                require_quorum(context, "the attribute was not changed")?;
                self.set_permanent_attribute(attribute, context)?
            }
        };
        Ok(changed.then(|| ChangeNews::Noted(attribute.clone())))
    }

    fn set_permanent_attribute(&mut self, attribute: &Attribute, context: ViewContext) -> Result<bool, RefusedChange> {
        let lasting = &mut self.durable.attributes;
        let changed = match &attribute.subject {
            AttributeTarget::Node { node } => attribute.set_for(node, &mut lasting.nodes)?,
            AttributeTarget::NodeUtilization { node } => attribute.set_for(node, &mut lasting.node_utilization)?,
            AttributeTarget::ResourceUtilization { resource } => {
                attribute.set_for(resource, &mut lasting.resource_utilization)?
            }
            AttributeTarget::Life { .. } | AttributeTarget::Cluster => attribute.set_in(&mut lasting.cluster)?,
        };
        if changed {
            self.create_version(context);
        }
        Ok(changed)
    }
}

#[cfg(test)]
mod tests;
