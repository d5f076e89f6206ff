//! State of the nodes and active resources of a situation, by name.

use crate::facts::Facts;
use crate::facts::bundle::Replica;
use crate::facts::node::NodeKind;
use crate::facts::resource::{Kind, Resource};
use crate::index::{NodeIx, ResourceIx};
use crate::role::Role;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Nodes and the resources that are active on them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// All nodes, sorted by name.
    pub nodes: Vec<NodeOutcome>,
    /// Active primitives and bundle replicas, one entry per node.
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
    /// Name of the primitive, instance or bundle replica (`web-0`).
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
            kind: match node.kind {
                NodeKind::Member => "member",
                NodeKind::Remote => "remote",
                NodeKind::Guest { .. } => "guest",
            }
            .to_string(),
            online: node.online,
            unclean: node.unclean,
            pending: node.pending,
            standby: node.is_in_standby(),
            maintenance: node.maintenance,
        });
        let mut outcome = Outcome { nodes: nodes.collect(), resources: Vec::new() };
        let bundled = inside_bundles(facts);
        for at in facts.all_resources() {
            let resource = &facts[at];
            match &resource.kind {
                Kind::Bundle(replicas) => {
                    for replica in replicas {
                        outcome.add_replica(facts, resource, replica);
                    }
                }
                Kind::Primitive if !resource.implicit && !bundled.contains(&at) => {
                    for &node in &resource.on {
                        outcome.add_active(&resource.id, role_on(resource, node), &facts[node].name);
                    }
                }
                Kind::Primitive | Kind::Group | Kind::Clone => {}
            }
        }
        outcome
    }

    fn add_replica(&mut self, facts: &Facts<'_>, bundle: &Resource<'_>, replica: &Replica) {
        let container = &facts[replica.container];
        let inside = replica.child.map(|child| &facts[child]);
        for &node in &container.on {
            let role = match inside {
                Some(child) => child.on.first().map_or(child.role, |&inside| role_on(child, inside)),
                None => role_on(container, node),
            };
            self.add_active(&format!("{}-{}", bundle.id, replica.index), role, &facts[node].name);
        }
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

/// Returns all resources inside bundles. The outcome lists their replicas instead.
fn inside_bundles(facts: &Facts<'_>) -> BTreeSet<ResourceIx> {
    let mut inside = BTreeSet::new();
    for at in facts.all_resources() {
        // Parents come before their children.
        if facts[at].parent.is_some_and(|parent| facts[parent].is_bundle() || inside.contains(&parent)) {
            inside.insert(at);
        }
    }
    inside
}
