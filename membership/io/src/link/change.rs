//! Changes of links in use: other nodes, addresses, timeouts, packet sizes or keys.
//!
//! A working connection is only closed once its replacement works. A connection that was made with old settings is
//! *outdated*: its dialer opens another one, which replaces it as any newer connection does. A socket on an address
//! that this node gave up receives until no connection uses it. Only connections that must not continue are closed at
//! once: those to removed nodes, and those with revoked certificates.

use super::path::LinkTest;
use super::*;

/// Link index of each socket, by the socket's address.
pub(crate) type LinksByAddress = BTreeMap<SocketAddr, usize>;

/// New settings of the links.
pub(crate) struct LinkChange {
    /// All nodes of the cluster.
    pub(crate) peers: BTreeSet<NodeId>,
    pub(crate) token: Duration,
    pub(crate) mtu: Option<u16>,
    pub(crate) mode: LinkMode,
    pub(crate) versions: Versions,
    /// Fingerprints of revoked certificates.
    pub(crate) revoked: BTreeSet<[u8; 32]>,
    /// New sockets of this node.
    pub(crate) sockets: Vec<Socket>,
    /// Link of each socket. Sockets that are not listed are closed once they are unused. `None` changes nothing.
    pub(crate) ends: Option<LinksByAddress>,
}

impl Links {
    /// Applies new settings. The addresses of peers are set separately, with [`Links::set_addresses`].
    ///
    /// # Errors
    /// The reason why QUIC rejects a setting; then nothing has changed.
    pub(crate) fn apply_change(&mut self, now: Instant, to: LinkChange) -> Result<(), String> {
        let setup = QuicConfigs::new(&self.identity, to.token, self.options.seed)?;
        self.sockets.add(to.sockets, to.ends.as_ref());
        let before = (self.options.token, self.options.mtu);
        (self.options.token, self.options.mtu, self.options.mode) = (to.token, to.mtu, to.mode);
        self.options.versions = to.versions;
        if before != (to.token, to.mtu) {
            self.logged_too_big = false;
            self.use_setup(setup);
            // Packet sizes that were too large may work now.
            self.passing.clear();
            self.stalled.clear();
            self.outdate_connections();
        }
        for peer in self.peers.names().iter().filter(|peer| !to.peers.contains(*peer)) {
            self.remove_peer(now, peer);
        }
        self.peers.add(&to.peers);
        self.options.peers = to.peers;
        if *self.identity.revoked() != to.revoked {
            self.identity = self.identity.clone().with_revoked(to.revoked);
            self.check_certificates(now);
        }
        self.pace = LinkTimers::new(self.options.token, self.peers.paths().count());
        self.update_max_frame_size();
        for name in self.peers.names() {
            self.update_route(now, &name);
        }
        Ok(())
    }

    /// Switches to other keys or another trust list. With new keys, new connections replace the existing ones. A peer
    /// whose certificate is revoked is disconnected at once and receives the reason.
    ///
    /// # Errors
    /// The reason why the keys cannot be used; then nothing has changed.
    pub(crate) fn replace_identity(&mut self, now: Instant, identity: Identity) -> Result<(), String> {
        let is_renewed = identity.certificate() != self.identity.certificate();
        let identity = identity.with_revoked(self.identity.revoked().clone());
        let setup = QuicConfigs::new(&identity, self.options.token, self.options.seed)?;
        self.identity = identity;
        self.use_setup(setup);
        self.check_certificates(now);
        if !is_renewed {
            return Ok(());
        }
        self.outdate_connections();
        // Only the peer can replace a connection that it dialed.
        for handle in self.connections.find(|connection| connection.is_open() && connection.dialed.is_none()) {
            self.send_test(handle, LinkTest::Renew);
        }
        Ok(())
    }

    /// Closes connections whose certificates are revoked.
    fn check_certificates(&mut self, now: Instant) {
        for handle in self.connections.find(Connection::is_open) {
            if let Some(Stage::Open { certificate, .. }) = self.connections.get(handle).map(|it| &it.stage)
                && let Some(reason) = self.identity.revocation_of(certificate)
            {
                self.disconnect_peer(now, handle, reason);
            }
        }
    }

    /// Closes an open connection to a peer that is no longer accepted. Its link goes down without a replacement.
    fn disconnect_peer(&mut self, now: Instant, handle: ConnectionHandle, reason: String) {
        let Some(connection) = self.connections.get(handle) else { return };
        let Some(name) = connection.peer() else { return };
        let (name, link, remote) = (name.clone(), connection.link, connection.remote);
        self.close(now, handle, code::REFUSED, &reason);
        self.report_refusal(now, remote, reason.clone());
        let Some(path) = self.peers.path_mut(&name, link) else { return };
        if path.link != Some(handle) {
            return;
        }
        path.link = None;
        path.health.reset_tests();
        if std::mem::take(&mut path.health.up) {
            path.health.losses += 1;
            self.arrivals.push_back(Arrival::Event(LinkEvent::Down { peer: name.clone(), link, reason, fault: true }));
        }
        self.peers.handle_dial_refusal(now, &name, link);
        self.update_route(now, &name);
    }

    /// Uses `setup` for new connections.
    fn use_setup(&mut self, setup: QuicConfigs) {
        self.connections.endpoint().set_server_config(Some(Arc::clone(&setup.server)));
        self.setup = setup;
    }

    /// Makes new connections replace the existing ones.
    fn outdate_connections(&mut self) {
        for connection in self.connections.iter_mut() {
            connection.outdated = true;
        }
    }

    /// Returns `true` if the connection in use must be replaced: its settings, socket or address are out of date.
    pub(super) fn is_outdated(&self, path: &LinkPath) -> bool {
        let Some(connection) = path.link.and_then(|handle| self.connections.get(handle)) else { return false };
        let given_up = self.sockets.get(connection.socket).is_none_or(|socket| socket.link().is_none());
        connection.outdated || given_up || !path.addresses.contains(&connection.remote)
    }

    /// Removes a node that is no longer part of the cluster.
    fn remove_peer(&mut self, now: Instant, name: &NodeId) {
        let reason = format!("{name} was removed from the cluster");
        let with = |c: &Connection| match &c.stage {
            Stage::Open { peer, .. } | Stage::Greeting { peer, .. } => peer == name,
            Stage::Shaking | Stage::Closed => c.dialed.as_ref() == Some(name),
            Stage::Introducing { .. } | Stage::Listening { .. } => false,
        };
        for handle in self.connections.find(with) {
            self.close(now, handle, code::REFUSED, &reason);
        }
        self.remove_links(now, name, 0);
        if self.peers.remove(name).is_some_and(|peer| peer.incarnation.is_some()) {
            self.arrivals.push_back(Arrival::Down(name.clone()));
        }
    }

    /// Limits a peer to its first `links` links.
    pub(super) fn remove_links(&mut self, now: Instant, name: &NodeId, links: usize) {
        let Some(peer) = self.peers.get_mut(name) else { return };
        let gone: Vec<LinkPath> = peer.paths.drain(links.min(peer.paths.len())..).collect();
        if gone.is_empty() {
            return;
        }
        let reason = "it was removed from the cluster file";
        for (link, _) in gone.iter().enumerate().filter(|(_, path)| path.health.up) {
            let (peer, link, reason) = (name.clone(), links + link, reason.to_owned());
            let event = LinkEvent::Down { peer, link, reason, fault: false };
            self.arrivals.push_back(Arrival::Event(event));
        }
        let tried = gone.iter().filter_map(|path| match path.dial {
            DialState::Trying { handle, .. } => Some(handle),
            _ => None,
        });
        let handles: BTreeSet<ConnectionHandle> = gone.iter().filter_map(|path| path.link).chain(tried).collect();
        for handle in handles {
            self.close(now, handle, code::REPLACED, reason);
        }
        self.update_route(now, name);
    }
}
