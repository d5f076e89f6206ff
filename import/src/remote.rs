//! Converts Pacemaker's remote nodes and guest nodes. Both become nodes with `role = "remote"`, without a connection
//! resource.

use config::{AgentRef, MetaAttributes, Options, RemoteNodeSettings, Role, Score};
use scheduler::situation::{
    AttributeSet, Colocation, Configuration, Node, OrderConstraint, Resource, ResourceKind, Value,
};
use std::collections::{BTreeMap, BTreeSet};

/// Converted nodes by name.
pub(crate) type RemoteNodes = BTreeMap<String, RemoteNodeSettings>;

/// Returns `true` for Pacemaker's agent that connects to a remote node.
pub(crate) fn is_connection(agent: &AgentRef) -> bool {
    matches!(agent, AgentRef::Ocf { provider, kind } if provider == "pacemaker" && kind == "remote")
}

/// Replaces the connection resources by nodes, and returns these. See [`add_nodes`] for the `entries`.
pub(crate) fn convert_connections(
    configuration: &mut Configuration,
    entries: &mut Vec<Node>,
    left_out: &mut Vec<String>,
) -> RemoteNodes {
    let (mut nodes, mut gone, mut modes) = (RemoteNodes::new(), BTreeSet::new(), Vec::new());
    let mut take = |it: &Resource, inherited: &[AttributeSet<MetaAttributes>]| {
        let is_connection = it.agent().is_some_and(is_connection);
        if is_connection {
            let meta = || it.meta.iter().chain(inherited).map(|set| &set.values);
            if meta().find_map(|meta| meta.target_role) == Some(Role::Stopped) {
                left_out.push(format!("the target role of the connection {}: its node is in standby instead", it.id));
                modes.push((it.id.clone(), "standby"));
            }
            if meta().find_map(|it| it.maintenance) == Some(true) || meta().find_map(|it| it.managed) == Some(false) {
                modes.push((it.id.clone(), "maintenance"));
            }
            let address = it.params.iter().find_map(|set| set.values.text("server")).unwrap_or_else(|| it.id.clone());
            nodes.insert(
                it.id.clone(),
                RemoteNodeSettings { address, guest_of: meta().find_map(|it| it.text("container")) },
            );
            left_out.push(format!(
                "the connection to the remote node {0}, with its options and constraints: the node connects to every \
                 member; install paceline on it, and run: paceline cluster invite {0}",
                it.id
            ));
        }
        is_connection
    };
    configuration.resources.retain_mut(|top| {
        let is_taken = match &mut top.kind {
            ResourceKind::Group(members) => {
                members.retain(|member| !take(member, &top.meta));
                members.is_empty()
            }
            _ => take(top, &[]),
        };
        gone.extend(is_taken.then(|| top.id.clone()));
        !is_taken
    });
    gone.extend(nodes.keys().cloned());
    if !gone.is_empty() {
        crate::references::remove_references(configuration, &gone);
    }
    add_nodes(configuration, &nodes, entries, &modes);
    nodes
}

/// Replaces or adds an attribute of a node.
pub(crate) fn set_attribute(node: &mut Node, name: &str, value: &str) {
    node.attributes.iter_mut().for_each(|set| set.values.retain(|value| value.name != name));
    match node.attributes.iter_mut().find(|set| set.rule.is_none()) {
        Some(set) => set.values.push(Value::new(name, value)),
        None => node.attributes.push(AttributeSet { values: vec![Value::new(name, value)], ..AttributeSet::default() }),
    }
}

/// Removes the meta attributes that define guest nodes, and returns these nodes. Those of clones stay.
pub(crate) fn convert_guests(
    configuration: &mut Configuration,
    entries: &mut Vec<Node>,
    left_out: &mut Vec<String>,
) -> RemoteNodes {
    let (mut nodes, mut modes) = (RemoteNodes::new(), Vec::new());
    for it in single_primitives(&mut configuration.resources) {
        // Pacemaker does not pass `maintenance` on to the guest.
        let is_unmanaged = it.meta.iter().find_map(|set| set.values.managed) == Some(false);
        for values in it.meta.iter_mut().map(|set| &mut set.values) {
            let Some(name) = take_meta(values, "remote-node") else { continue };
            let address = values.text("remote-addr").unwrap_or_else(|| name.clone());
            values.others.retain(|value| !value.name.starts_with("remote-"));
            left_out.push(format!(
                "the connection to the guest node {name} inside {}: the node connects to every member; install \
                 paceline in it, and run: paceline cluster invite {name}",
                it.id
            ));
            modes.extend(is_unmanaged.then(|| (name.clone(), "maintenance")));
            nodes.insert(name, RemoteNodeSettings { address, guest_of: Some(it.id.clone()) });
        }
    }
    add_nodes(configuration, &nodes, entries, &modes);
    nodes
}

/// Replaces the meta attribute `container` by a colocation and an order. That of clones stays.
pub(crate) fn convert_contents(configuration: &mut Configuration, left_out: &mut Vec<String>) {
    let names: BTreeSet<String> = configuration.resource_names().map(str::to_owned).collect();
    let Configuration { resources, constraints, .. } = configuration;
    for it in single_primitives(resources) {
        let Some(outer) = it.meta.iter_mut().find_map(|set| take_meta(&mut set.values, "container")) else { continue };
        left_out.push(format!("the container {outer} of {}: it does not restart when this resource fails", it.id));
        if outer != it.id && names.contains(&outer) {
            let (id, first, then) = (format!("{}-after-container", it.id), outer.clone(), it.id.clone());
            constraints.orders.push(OrderConstraint { id, first, then, ..OrderConstraint::default() });
            let (id, dependent, score) = (format!("{}-with-container", it.id), it.id.clone(), Score::MANDATORY);
            constraints.colocations.push(Colocation { id, score, dependent, primary: outer, ..Colocation::default() });
        }
    }
}

/// Removes a meta attribute that only Pacemaker has, and returns its value.
pub(crate) fn take_meta(values: &mut MetaAttributes, name: &str) -> Option<String> {
    values.others.extract_if(.., |value| value.name == name).next()?.value
}

/// Returns the primitives outside of clones.
fn single_primitives(resources: &mut [Resource]) -> impl Iterator<Item = &mut Resource> {
    resources.iter_mut().flat_map(|top| match top.kind {
        ResourceKind::Primitive(_) => vec![top],
        ResourceKind::Group(_) => top.parts_mut(),
        ResourceKind::Clone(_) => Vec::new(),
    })
}

/// Adds the converted nodes that the configuration lacks. The CIB has one of the `entries` only for a node with
/// attributes. `modes` are the names of nodes in standby or maintenance mode, with that attribute.
fn add_nodes(
    configuration: &mut Configuration,
    nodes: &RemoteNodes,
    entries: &mut Vec<Node>,
    modes: &[(String, &str)],
) {
    configuration.nodes.extend(entries.extract_if(.., |entry| nodes.contains_key(&entry.name)));
    let known = configuration.node_names();
    let missing = nodes.keys().filter(|name| !known.contains(*name));
    configuration.nodes.extend(missing.map(|name| Node { id: name.clone(), name: name.clone(), ..Node::default() }));
    for (name, mode) in modes {
        let named = configuration.nodes.iter_mut().filter(|node| node.name == *name);
        named.for_each(|node| set_attribute(node, mode, "true"));
    }
}
