//! Converts Pacemaker's remote nodes and guest nodes. Both become nodes with `role = "remote"`, without a connection
//! resource.

use config::{AgentRef, Options, RemoteNodeSettings};
use scheduler::situation::{Configuration, Node, NodeKind, Resource, ResourceKind};
use std::collections::{BTreeMap, BTreeSet};

/// Converted nodes by name.
pub(crate) type RemoteNodes = BTreeMap<String, RemoteNodeSettings>;

/// Replaces the connection resources by nodes.
pub(crate) fn convert_connections(configuration: &mut Configuration, left_out: &mut Vec<String>) -> RemoteNodes {
    let (mut nodes, mut gone) = (RemoteNodes::new(), BTreeSet::new());
    let mut take = |it: &Resource| {
        let is_connection = it.agent().is_some_and(AgentRef::is_connection);
        if is_connection {
            let address = it.params.iter().find_map(|set| set.values.text("server")).unwrap_or_else(|| it.id.clone());
            nodes.insert(it.id.clone(), RemoteNodeSettings { address, guest_of: None });
            left_out.push(format!(
                "the connection to the remote node {}, with its options and constraints: the node connects to every \
                 member; install paceline on it, and run: paceline cluster invite --remote",
                it.id
            ));
        }
        is_connection
    };
    configuration.resources.retain_mut(|top| {
        let is_taken = match &mut top.kind {
            ResourceKind::Group(members) => {
                members.retain(|member| !take(member));
                members.is_empty()
            }
            _ => take(top),
        };
        gone.extend(is_taken.then(|| top.id.clone()));
        !is_taken
    });
    gone.extend(nodes.keys().cloned());
    crate::references::remove_references(configuration, &gone);
    nodes.keys().for_each(|name| add_node(configuration, name));
    nodes
}

/// Replaces the meta attributes that define guest nodes by nodes. Those of clones stay.
pub(crate) fn convert_guests(configuration: &mut Configuration, left_out: &mut Vec<String>) -> RemoteNodes {
    let mut nodes = RemoteNodes::new();
    let primitives = configuration.resources.iter_mut().flat_map(|top| match top.kind {
        ResourceKind::Primitive(_) => vec![top],
        ResourceKind::Group(_) => top.parts_mut(),
        ResourceKind::Clone(_) | ResourceKind::Bundle(_) => Vec::new(),
    });
    for it in primitives {
        for values in it.meta.iter_mut().map(|set| &mut set.values) {
            let Some(name) = values.remote_node.take() else { continue };
            let address = values.text("remote-addr").unwrap_or_else(|| name.clone());
            values.others.retain(|value| !value.name.starts_with("remote-"));
            left_out.push(format!(
                "the connection to the guest node {name} inside {}: the node connects to every member; install \
                 paceline in it, and run: paceline cluster invite --remote",
                it.id
            ));
            nodes.insert(name, RemoteNodeSettings { address, guest_of: Some(it.id.clone()) });
        }
    }
    nodes.keys().for_each(|name| add_node(configuration, name));
    nodes
}

/// Makes a node one of `[nodes]`. The CIB has an entry for it only if it has attributes.
fn add_node(configuration: &mut Configuration, name: &str) {
    match configuration.nodes.iter_mut().find(|node| node.name == name) {
        Some(node) => node.kind = NodeKind::Member,
        None => configuration.nodes.push(Node { id: name.to_owned(), name: name.to_owned(), ..Node::default() }),
    }
}
