//! Starts the ring thread with the settings of this node, and converts its events.

use crate::keys;
use crate::local::LocalConfig;
use anyhow::{Context, Result, bail};
use config::Config;
use crm::node::{Input, Node};
use membership::{Incarnation, VERSIONS, Versions};
use membership_io::{LinkEvent, RingHandle, RingSettings, RingThread, SocketSource};
use std::collections::BTreeSet;

/// Starts the ring thread.
pub(crate) fn start(
    node: &Node,
    local: &LocalConfig,
    incarnation: Incarnation,
    on_event: Box<dyn Fn(membership_io::RingEvent) + Send>,
) -> Result<RingHandle> {
    let config = &node.cib().config;
    let identity = keys::load(&local.keys_directory, &local.node, &node.cib().durable)?;
    let RingSettings { nodes, port, token, accelerated_window, mtu, link_mode, versions, revoked: _ } =
        settings(config, node.cib().durable.protocol, BTreeSet::new());
    let options = membership_io::RingThreadOptions {
        cluster: config.cluster.name.clone(),
        me: local.node.clone(),
        incarnation,
        nodes,
        port,
        token,
        accelerated_window,
        mtu,
        versions,
        identity,
        bind: local.bind.map_or(SocketSource::Configured, SocketSource::Address),
        state_dir: local.state_directory.clone(),
        last_view: node.generation().term.view,
        realtime: local.realtime,
        link_mode,
        seed: fastrand::u64(..),
    };
    RingThread::spawn(options, on_event).context("cannot start the ring")
}

/// Returns the ring's settings from the cluster file. `protocol` is the active protocol version.
pub(crate) fn settings(config: &Config, protocol: u8, revoked: BTreeSet<[u8; 32]>) -> RingSettings {
    RingSettings {
        nodes: config.ring_nodes().map(|node| (node.name.clone(), node.addresses.clone())).collect(),
        port: config.cluster.port,
        token: config.cluster.token,
        accelerated_window: config.cluster.accelerated_window,
        mtu: config.cluster.mtu,
        link_mode: config.cluster.link_mode,
        versions: Versions { oldest: protocol, ..VERSIONS },
        revoked,
    }
}

/// Converts an event of the ring thread to an input for the node. Fails if the ring has stopped.
pub(crate) fn convert_event(event: membership_io::RingEvent) -> Result<Option<Input>> {
    use membership_io::RingEvent as Ring;
    Ok(match event {
        Ring::View(view) => Some(Input::View(view)),
        Ring::Deliver(delivery) => Some(Input::Delivered(delivery)),
        Ring::Notice(notice) => Some(Input::Notice(notice)),
        Ring::Link(event) => Some(Input::Link { text: describe_link_event(&event), fault: is_fault(&event) }),
        Ring::Introduction { from, bytes } => Some(Input::Introduction { from, bytes }),
        Ring::Dismissal { from, bytes } => Some(Input::Dismissal { from, bytes }),
        Ring::Warning(text) => Some(Input::Warning(text)),
        Ring::Left => Some(Input::Left),
        Ring::Failed(reason) => bail!("the ring stopped: {reason}"),
    })
}

/// Returns the name of a link for messages. The first one is just "link", because most clusters have only one.
fn link_name(link: usize) -> String {
    if link == 0 { "link".to_owned() } else { format!("link {}", link + 1) }
}

/// Returns `true` if an operator should look at the cause of the event.
fn is_fault(event: &LinkEvent) -> bool {
    match event {
        // The view already shows that a peer is offline.
        LinkEvent::Up { .. } | LinkEvent::Unreachable { .. } => false,
        LinkEvent::Down { fault, .. } => *fault,
        LinkEvent::Refused { .. } | LinkEvent::RefusedByPeer { .. } | LinkEvent::Unresolved { .. } => true,
    }
}

fn describe_link_event(event: &LinkEvent) -> String {
    match event {
        LinkEvent::Up { peer, link, address, .. } => format!("{} to {peer} is up ({address})", link_name(*link)),
        LinkEvent::Down { peer, link, reason, .. } => format!("{} to {peer} is down: {reason}", link_name(*link)),
        LinkEvent::Unreachable { peer, link, address, reason } => {
            format!("no {} to {peer} at {address} yet: {reason}", link_name(*link))
        }
        LinkEvent::Refused { address, reason } => format!("refused a connection from {address}: {reason}"),
        LinkEvent::RefusedByPeer { peer, address, reason } => {
            format!("{peer} at {address} refuses this node: {reason}")
        }
        LinkEvent::Unresolved { peer, name, reason } => {
            format!("the address {name:?} of {peer} cannot be resolved: {reason}")
        }
    }
}
