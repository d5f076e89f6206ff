//! Attributes of nodes and of the cluster. Agents and operators set them for rules, other agents and the scheduler;
//! promotion scores are attributes too.
//!
//! Temporary attributes are part of the status. They end with the node's incarnation, but survive a short loss of the
//! node. Permanent attributes are stored with the cluster file, and changing them requires quorum.

pub(crate) mod dampening;

use crate::apply::require_quorum;
use crate::{ChangeNews, Cib, Cluster, NodeStatus, Nodes, ViewContext};
use api::control::Refusal;
use api::{Attribute, AttributeTarget, RefusedChange};
use membership::{Incarnation, VOLUME_PROTOCOL};

impl NodeStatus {
    pub(crate) fn clear_attributes(&mut self) {
        self.attributes.clear();
        self.dampened.clear();
    }
}

impl Nodes {
    /// Returns the incarnation that a temporary attribute belongs to; `None` for permanent ones and offline nodes.
    pub fn attribute_incarnation(&self, subject: &AttributeTarget) -> Option<Incarnation> {
        match subject {
            AttributeTarget::Transient { node } => self.online_incarnation(node),
            _ => None,
        }
    }
}

impl Cluster<'_> {
    /// Checks that this attribute can be set or deleted now.
    pub fn check_attribute(self, attribute: &Attribute) -> Result<(), RefusedChange> {
        attribute.check_format()?;
        match &attribute.subject {
            AttributeTarget::Cluster => Ok(()),
            AttributeTarget::Node { node } | AttributeTarget::NodeUtilization { node } => self.check_node(node),
            AttributeTarget::ResourceUtilization { resource } => self.check_resource(resource),
            AttributeTarget::Transient { node } => {
                self.check_node(node)?;
                if self.nodes.online_incarnation(node).is_some() {
                    return Ok(());
                }
                let message = format!("cannot set a temporary attribute: {node} is offline");
                Err(RefusedChange::new(Refusal::Unavailable, message, Some("to set it permanently, add: --forever")))
            }
        }
    }
}

impl Cib {
    /// Returns the value of an attribute for exactly this target and lifetime.
    #[must_use]
    pub fn attribute(&self, subject: &AttributeTarget, name: &str) -> Option<&str> {
        let lasting = &self.durable.attributes;
        let value = match subject {
            AttributeTarget::Transient { node } => self.status.nodes.get(node)?.attributes.get(name),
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

    fn check_note(&self, attribute: &Attribute, incarnation: Option<Incarnation>) -> Result<(), RefusedChange> {
        self.cluster().check_attribute(attribute)?;
        if self.status.nodes.attribute_incarnation(&attribute.subject) != incarnation {
            // The node restarted while the change was on its way, which ended the node's temporary attributes.
            let message = format!("attribute not changed ({attribute}): the node has restarted since the request");
            return Err(RefusedChange::new(Refusal::Conflict, message, Some("repeat the command if it still applies")));
        }
        Ok(())
    }

    pub(crate) fn note(
        &mut self,
        attribute: &Attribute,
        incarnation: Option<Incarnation>,
        context: ViewContext,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        self.check_note(attribute, incarnation)?;
        let changed = match &attribute.subject {
            AttributeTarget::Transient { node } => {
                let status = self.status.nodes.get_mut(node).expect("check_attribute() requires an online node");
                status.dampened.remove(&attribute.name);
                attribute.set_in(&mut status.attributes)?
            }
            _ => {
                require_quorum(context, "the attribute was not changed")?;
                if attribute.subject == AttributeTarget::Cluster && self.durable.protocol >= VOLUME_PROTOCOL {
                    self.durable.attributes.check_record(attribute)?;
                }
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
            AttributeTarget::Transient { .. } | AttributeTarget::Cluster => attribute.set_in(&mut lasting.cluster)?,
        };
        if changed {
            self.create_version(context);
        }
        Ok(changed)
    }
}

#[cfg(test)]
mod tests;
