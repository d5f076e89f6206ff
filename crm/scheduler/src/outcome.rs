//! State of the nodes and active resources of a situation, by name.

use crate::facts::Facts;
use crate::facts::resource::Resource;
use crate::index::NodeIx;
use crate::role::Role;
use serde::{Deserialize, Serialize};

/// Nodes and the resources that are active on them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// All nodes, sorted by name.
    pub nodes: Vec<NodeOutcome>,
    /// Active primitives, one entry per node.
    pub resources: Vec<ResourceOutcome>,
}

/// State of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeOutcome {
    /// Name of the node.
    pub name: String,
    /// Type of the node: `member`, `remote` or `guest`.
    pub kind: String,
    /// `true` if the node is reachable.
    pub online: bool,
    /// `true` if the state of the node's resources is unknown.
    pub unclean: bool,
    /// `true` while the node is joining.
    pub pending: bool,
    /// `true` if the node is in standby, by request or after a failure.
    pub standby: bool,
    /// `true` if the node is in maintenance mode.
    pub maintenance: bool,
}

/// Active resource on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceOutcome {
    /// Name of the primitive or instance.
    pub resource: String,
    /// Role on this node.
    pub role: Role,
    /// Name of the node.
    pub node: String,
}

impl Outcome {
    /// Returns the nodes and active resources that the facts describe.
    #[must_use]
    pub fn from_facts(facts: &Facts<'_>) -> Outcome {
        let nodes = facts.nodes.iter().map(|node| NodeOutcome {
            name: node.name.clone(),
            kind: match node.attributes.get("#kind").map(String::as_str) {
                Some("remote") => "remote",
                Some("container") => "guest",
                _ => "member",
            }
            .to_string(),
            online: node.online,
            unclean: node.unclean,
            pending: node.pending,
            standby: node.is_in_standby(),
            maintenance: node.maintenance,
        });
        let mut outcome = Outcome { nodes: nodes.collect(), resources: Vec::new() };
        for resource in facts.resources.iter().filter(|it| it.is_primitive()) {
            for &node in &resource.on {
                outcome.add_active(&resource.id, role_on(resource, node), &facts[node].name);
            }
        }
        outcome
    }

    /// Like [`Outcome::from_facts`], but without failed copies: they may be active, but provide no service.
    #[must_use]
    pub fn without_failed(facts: &Facts<'_>) -> Outcome {
        let mut outcome = Outcome::from_facts(facts);
        for (failed, node) in facts.resources.iter().flat_map(|it| it.failed_on.iter().map(move |node| (it, *node))) {
            outcome.resources.retain(|it| it.resource != failed.id || it.node != facts[node].name);
        }
        outcome
    }

    fn add_active(&mut self, resource: &str, role: Role, node: &str) {
        if role.is_running() {
            self.resources.push(ResourceOutcome { resource: resource.to_string(), role, node: node.to_string() });
        }
    }
}

fn role_on(resource: &Resource<'_>, node: NodeIx) -> Role {
    let own = resource.roles_on.iter().find(|(on, _)| *on == node);
    own.map_or(resource.role, |(_, role)| *role)
}
