//! Configured resources.

use super::AttributeSet;
use crate::agent::AgentRef;
use crate::meta::MetaAttributes;
use crate::operation::Operation;
use serde::{Deserialize, Serialize};

/// A resource of any kind, or a template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resource {
    /// Name of the resource.
    pub id: String,
    /// Kind of the resource.
    pub kind: ResourceKind,
    /// Name of the template of a primitive, which already has the template's options.
    pub template: Option<String>,
    /// Meta attributes.
    pub meta: Vec<AttributeSet<MetaAttributes>>,
    /// Parameters of the agent.
    pub params: Vec<AttributeSet>,
    /// `true` if `params` are complete, so that those of its group do not apply. Set for a member that was removed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherits_no_params: bool,
    /// Capacity that the resource requires of its node.
    pub utilization: Vec<AttributeSet>,
    /// `check` of a unit, an OCF agent or an address. That of other services is a part of their agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<String>,
    /// Configured operations.
    pub operations: Vec<Operation>,
}

/// Kind of a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResourceKind {
    /// A single service. `None` in a template without an agent.
    Primitive(Option<AgentRef>),
    /// Primitives that run together, in order.
    Group(Vec<Resource>),
    /// Several instances of a primitive or a group. The meta attribute `promotable` makes it a promotable clone.
    Clone(Box<Resource>),
}

impl Default for ResourceKind {
    fn default() -> Self {
        ResourceKind::Primitive(None)
    }
}

/// A named list of resources.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tag {
    /// Name of the tag.
    pub id: String,
    /// Names of the resources that have the tag.
    pub members: Vec<String>,
}
