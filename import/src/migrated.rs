//! Converts a situation with Pacemaker's bundles, guests and connections to the situation after a migration.

use crate::bundle::{self, Bundle};
use crate::remote::{self, RemoteNodes, is_connection};
use crate::situation::PacemakerForms;
use config::{AgentRef, OperationName, RemoteNodeSettings};
use scheduler::facts::{self, Facts};
use scheduler::situation::{
    AttributeSet, Configuration, Location, Node, NodeStatus, OperationHistory, Presence, Resource, ResourceHistory,
    ResourceKind, Situation, Value,
};
use std::sync::Arc;

/// Exit code of an OCF agent whose service is stopped.
const NOT_RUNNING: i32 = 7;

/// Converts the configuration and the status. Returns `false` if the situation has none of these forms.
pub(crate) fn convert_situation(
    situation: &mut Situation,
    PacemakerForms { bundles, mut remote, .. }: PacemakerForms,
) -> bool {
    let histories = situation.status.iter().flat_map(|node| &node.resources);
    let connections: Vec<_> = histories.filter(|it| is_connection(&it.agent)).map(|it| it.id.clone()).collect();
    remote.extend(connections.iter().cloned());
    // Only `convert_cib` lists the differences.
    let (configuration, left_out) = (situation.configuration_mut(), &mut Vec::new());
    let mut entries = configuration.nodes.extract_if(.., |node| remote.contains(&node.name)).collect();
    let mut nodes = remote::convert_connections(configuration, &mut entries, left_out);
    nodes.extend(remote::convert_guests(configuration, &mut entries, left_out));
    bundle::convert_bundles(configuration, &bundles, left_out);
    remote::convert_contents(configuration, left_out);
    for node in &mut configuration.nodes {
        let Some(settings) = nodes.get(&node.name) else { continue };
        remote::set_attribute(node, "#kind", if settings.guest_of.is_some() { "container" } else { "remote" });
    }
    ban_from_remote_nodes(configuration, &nodes);
    // Connections and containers now count as removed resources, so the facts show where they run.
    if !nodes.is_empty() {
        let before = without_clones(situation);
        let facts = facts::read(&before);
        let converted: Vec<_> = nodes.iter().map(|(name, settings)| node_status(&facts, name, settings)).collect();
        situation.status.retain(|node| !nodes.contains_key(&node.name));
        situation.status.extend(converted);
    }
    if !bundles.is_empty() {
        let before = without_clones(situation);
        let facts = facts::read(&before);
        bundles.iter().for_each(|bundle| convert_replicas(situation, &facts, bundle));
    }
    let is_replica = |name: &str| name.rsplit_once('-').is_some_and(|(id, _)| bundles.iter().any(|it| it.id == id));
    situation.status.retain(|node| !(remote.contains(&node.name) && is_replica(&node.name)));
    // A node whose connection is no longer configured cannot be reached, but may still run resources.
    let is_removed = |it: &&mut NodeStatus| connections.contains(&it.name) && !nodes.contains_key(&it.name);
    for status in situation.status.iter_mut().filter(is_removed).filter(|it| !it.resources.is_empty()) {
        status.presence = Presence::Lost;
        let node = Node { id: status.id.clone(), name: status.name.clone(), ..Node::default() };
        Arc::make_mut(&mut situation.configuration).nodes.push(node);
    }
    for node in &mut situation.status {
        node.resources.retain(|history| !is_connection(&history.agent));
    }
    !(nodes.is_empty() && bundles.is_empty())
}

/// Bans fence devices from all remote nodes, and the resources of guests from all guests. They are not probed there.
fn ban_from_remote_nodes(configuration: &mut Configuration, nodes: &RemoteNodes) {
    let parts = configuration.resources.iter().flat_map(Resource::with_contents);
    let devices = parts.filter(|it| !nodes.is_empty() && it.agent().is_some_and(AgentRef::is_fencing));
    let hosts = nodes.values().filter_map(|it| it.guest_of.as_deref());
    let bans = devices.map(|it| (it.id.as_str(), "#kind ne cluster")).chain(hosts.map(|id| (id, "#kind eq container")));
    let bans =
        bans.map(|(id, rule)| Location::ban_without_probes(format!("{id}-not-on-remote-nodes").into(), id, rule));
    configuration.constraints.locations.extend(bans);
}

/// Returns a copy in which clones count as removed. They may have very many instances, which do not matter here.
fn without_clones(situation: &Situation) -> Situation {
    let mut copy = situation.clone();
    copy.configuration_mut().resources.retain(|resource| !matches!(resource.kind, ResourceKind::Clone(_)));
    copy
}

/// Returns the status of a remote node or guest. It is online while its connection works, on whichever member.
fn node_status(facts: &Facts<'_>, name: &str, settings: &RemoteNodeSettings) -> NodeStatus {
    let find = |name: &str| facts.resource_named(name).map(|at| &facts[at]);
    let (connection, host) = (find(name), settings.guest_of.as_deref().and_then(find));
    let mut status = facts.situation.status.iter().find(|node| node.name == name).cloned().unwrap_or_default();
    let is_off = host.is_some_and(|host| host.on.is_empty());
    if is_off {
        status.resources.clear();
    }
    let has_failed = connection.is_some_and(|it| it.failed)
        || host.is_some_and(|it| it.failed || it.on.iter().any(|&node| facts[node].unclean));
    let is_online = !is_off && !has_failed && connection.is_some_and(|it| !it.on.is_empty());
    let absence = if has_failed && !is_off { Presence::Lost } else { Presence::Offline };
    let presence = if is_online { Presence::Online } else { absence };
    NodeStatus { id: name.to_owned(), name: name.to_owned(), presence, ..status }
}

/// Replaces the histories of a bundle's parts by those of replicas, and lets constraints name their clone.
fn convert_replicas(situation: &mut Situation, facts: &Facts<'_>, bundle: &Bundle) {
    let Bundle { id, inner, engine, .. } = bundle;
    let (container, address) = (format!("{id}-{engine}-"), format!("{id}-ip-"));
    let configuration = Arc::clone(&situation.configuration);
    let Some(&[clone, replica]) = configuration.chain(id).as_deref() else { return };
    config::replace_parts(&mut situation.configuration_mut().constraints, std::slice::from_ref(clone));
    let agent = Arc::new(replica.agent().cloned().unwrap_or_default());
    for node in &mut situation.status {
        let is_active = |id: &str| {
            facts.resource_named(id).is_some_and(|at| facts[at].on.iter().any(|&on| facts[on].name == node.name))
        };
        // A replica includes its address. If only that is left, it stands for the container.
        for history in node.resources.extract_if(.., |it| it.id.starts_with(&address)).collect::<Vec<_>>() {
            let id = format!("{container}{}", bundle.replica_with_address(&history.id[address.len()..]));
            if is_active(&history.id) && !is_active(&id) {
                node.resources.retain(|it| it.id != id);
                node.resources.push(Arc::new(ResourceHistory { id, ..ResourceHistory::clone(&history) }));
            }
        }
        for history in &mut node.resources {
            let Some(number) = history.id.strip_prefix(&container) else { continue };
            let (name, guest) = (format!("{id}:{number}"), format!("{id}-{number}"));
            let failures = node.failures.iter_mut().filter(|it| it.resource == history.id);
            failures.for_each(|it| it.resource.clone_from(&name));
            // In a container that runs well, the primitive determines the state of the replica, unless it is stopped.
            let state = facts.resource_named(&history.id).map(|at| &facts[at]);
            let runs = state.is_some_and(|it| !it.failed && it.on.iter().any(|&on| facts[on].name == node.name));
            let guest = facts.situation.status.iter().find(|it| runs && it.name == guest);
            let mut inside = guest.into_iter().flat_map(|guest| &guest.resources);
            let is_stopped = |it: &OperationHistory| {
                it.exit_code == it.expected_exit_code && (it.name == OperationName::Stop || it.exit_code == NOT_RUNNING)
            };
            let inside = inside.find(|it| it.id.split(':').next() == Some(inner.as_str()));
            let inside = inside.filter(|it| it.operations.last().is_some_and(|last| !is_stopped(last)));
            let mut operations = inside.unwrap_or(history).operations.clone();
            operations.retain(|it| inside.is_some() || it.interval_ms == 0 || it.is_last_failure);
            operations.iter_mut().for_each(|it| it.digest = None);
            let sets = guest.into_iter().flat_map(|guest| &guest.attributes).chain(&node.attributes);
            let score =
                sets.flat_map(|set| &set.values).find(|it| it.name.strip_prefix("master-") == Some(inner.as_str()));
            let values = score.map(|it| Value { name: format!("master-{name}"), ..it.clone() }).filter(|_| runs);
            node.attributes.extend(values.map(|value| AttributeSet { values: vec![value], ..AttributeSet::default() }));
            *history = Arc::new(ResourceHistory { id: name, agent: agent.clone(), operations, ..Default::default() });
        }
    }
}
