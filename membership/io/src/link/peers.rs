//! Configured peers and their links.

use super::dial::DialState;
use super::path::{LinkPath, MAX_LINKS};
use super::port_errors::Suspicion;
use super::route::Route;
use config::NodeId;
use membership::Incarnation;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::Instant;

/// One configured peer and its links.
#[derive(Debug, Default)]
pub(super) struct Peer {
    /// Links in order of preference.
    pub(super) paths: Vec<LinkPath>,
    /// Connections that frames are sent on.
    pub(super) route: Route,
    /// Incarnation of the last connection, until it is known to have ended.
    pub(super) incarnation: Option<Incarnation>,
    /// Set if ICMP errors report that the peer's port is closed.
    pub(super) suspicion: Option<Suspicion>,
}

/// All nodes of the cluster except this one.
pub(super) struct Peers {
    me: NodeId,
    all: BTreeMap<NodeId, Peer>,
}

impl Peers {
    pub(super) fn new(me: NodeId, nodes: &BTreeSet<NodeId>) -> Peers {
        let mut peers = Peers { me, all: BTreeMap::new() };
        peers.add(nodes);
        peers
    }

    /// Adds the nodes that are new, without links.
    pub(super) fn add(&mut self, nodes: &BTreeSet<NodeId>) {
        for node in nodes.iter().filter(|node| **node != self.me) {
            self.all.entry(node.clone()).or_default();
        }
    }

    pub(super) fn remove(&mut self, name: &NodeId) -> Option<Peer> {
        self.all.remove(name)
    }

    pub(super) fn get(&self, name: &NodeId) -> Option<&Peer> {
        self.all.get(name)
    }

    pub(super) fn get_mut(&mut self, name: &NodeId) -> Option<&mut Peer> {
        self.all.get_mut(name)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&NodeId, &Peer)> {
        self.all.iter()
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Peer> {
        self.all.values_mut()
    }

    pub(super) fn names(&self) -> Vec<NodeId> {
        self.all.keys().cloned().collect()
    }

    /// Returns a link of a peer.
    pub(super) fn path(&self, name: &NodeId, link: usize) -> Option<&LinkPath> {
        self.all.get(name)?.paths.get(link)
    }

    pub(super) fn path_mut(&mut self, name: &NodeId, link: usize) -> Option<&mut LinkPath> {
        self.all.get_mut(name)?.paths.get_mut(link)
    }

    /// Returns the links of all peers.
    pub(super) fn paths(&self) -> impl Iterator<Item = &LinkPath> {
        self.all.values().flat_map(|peer| &peer.paths)
    }

    /// Returns a link of a peer, and creates it if it is new. The node with the lower name dials.
    pub(super) fn path_or_new(&mut self, now: Instant, name: &NodeId, link: usize) -> Option<&mut LinkPath> {
        let dials = self.me < *name;
        let peer = self.all.get_mut(name)?;
        while peer.paths.len() <= link.min(MAX_LINKS - 1) {
            peer.paths.push(LinkPath::new(if dials {
                DialState::Waiting { until: now }
            } else {
                DialState::Asking { next: now }
            }));
        }
        peer.paths.get_mut(link)
    }

    /// Returns `true` if a link leads to this IP address.
    pub(super) fn has_host(&self, host: IpAddr) -> bool {
        self.paths().flat_map(|path| &path.addresses).any(|address| address.ip() == host)
    }
}
