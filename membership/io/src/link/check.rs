//! Regular checks of all links: they request confirmations, send full-size packets and report changes.

use super::path::{LinkPath, LinkTest, LinkVerdict};
use super::*;

impl Links {
    /// Checks all links if a check is due. To save wake-ups, a check may be up to one interval late.
    pub(super) fn check_paths(&mut self, now: Instant) {
        if now < self.next_check {
            return;
        }
        // If the check is much later, this node was paused.
        let slept = now > self.next_check + self.pace.look + self.pace.doubt;
        self.next_check = now + self.pace.look;
        for name in self.peers.names() {
            let links = self.peers.get(&name).map_or(0, |peer| peer.paths.len());
            for link in 0..links {
                self.check_path(now, &name, link, slept);
                self.update_link_state(now, &name, link);
            }
            self.update_route(now, &name);
        }
        self.update_max_frame_size();
    }

    fn check_path(&mut self, now: Instant, name: &NodeId, link: usize, slept: bool) {
        let Some(path) = self.peers.path_mut(name, link) else { return };
        if slept {
            path.health.reset_timeouts(now);
        }
        let Some(handle) = path.link else { return };
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let confirmed = crate::quic::acknowledged_packets(&connection.quic);
        if confirmed > path.health.confirmed {
            path.health.confirmed = confirmed;
            path.health.proven = Some(now);
        }
        // The peer also confirms frames of the ring, so a link in use needs no ping.
        let silent = !std::mem::take(&mut connection.has_sent);
        let missed = path.health.is_probe_missing();
        let probe = path.health.start_due_probe(now, &self.pace);
        if (probe && missed) || (silent && !probe) {
            connection.quic.ping();
            self.connections.mark_unsent(handle);
        }
        if probe && missed {
            // The small packet is sent separately, to show whether only large ones are lost.
            self.transmit_packets(now, handle);
        }
        if probe {
            self.send_test(handle, LinkTest::Probe);
        }
    }

    /// Sends a full-size test packet.
    pub(super) fn send_test(&mut self, handle: ConnectionHandle, test: LinkTest) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let size = frame_limit(connection.quic.current_mtu()).min(connection.quic.datagrams().max_size().unwrap_or(0));
        // If the queue is full, a later test replaces this one.
        let _ = connection.quic.datagrams().send(test.encode(size), false);
        self.connections.mark_unsent(handle);
    }

    /// Tests a connection that has just been opened.
    pub(super) fn test_new_connection(&mut self, now: Instant, handle: ConnectionHandle) {
        let Some((name, link)) = self.connections.get(handle).and_then(Connection::peer_and_link) else { return };
        if let Some(path) = self.peers.path_mut(name, link)
            && path.health.start_due_probe(now, &self.pace)
        {
            self.send_test(handle, LinkTest::Probe);
        }
    }

    /// Handles a test packet of the peer.
    pub(super) fn handle_test(&mut self, now: Instant, handle: ConnectionHandle, test: LinkTest) {
        match test {
            LinkTest::Probe => return self.send_test(handle, LinkTest::Echo),
            LinkTest::Renew => {
                if let Some(connection) = self.connections.get_mut(handle) {
                    connection.outdated = true;
                }
                return;
            }
            LinkTest::Echo => {}
        }
        let Some((name, link)) = self.connections.get(handle).and_then(Connection::peer_and_link) else { return };
        let name = name.clone();
        let Some(path) = self.peers.path_mut(&name, link) else { return };
        if path.link != Some(handle) {
            return;
        }
        path.health.record_echo(now, &self.pace);
        if !path.health.up {
            self.update_link_state(now, &name, link);
            self.update_route(now, &name);
        }
    }

    fn update_link_state(&mut self, now: Instant, name: &NodeId, link: usize) {
        let Some(peer) = self.peers.get_mut(name) else { return };
        let usable = |path: &LinkPath| path.health.up && path.link.is_some();
        let alone = !peer.paths.iter().enumerate().any(|(other, path)| other != link && usable(path));
        let Some(path) = peer.paths.get_mut(link) else { return };
        let reason = match path.health.evaluate(now, &self.pace, alone) {
            LinkVerdict::Same => return,
            LinkVerdict::Up => {
                let Some(address) = path.link.and_then(|handle| self.connections.get(handle)).map(|c| c.remote) else {
                    return;
                };
                let incarnation = peer.incarnation.unwrap_or(Incarnation(0));
                let event = LinkEvent::Up { peer: name.clone(), incarnation, link, address };
                self.arrivals.push_back(Arrival::Event(event));
                return;
            }
            LinkVerdict::Mute => "the peer does not confirm packets".to_owned(),
            LinkVerdict::Narrow => self.handle_lost_size(name, link).0,
            LinkVerdict::Stuck => match self.handle_lost_size(name, link) {
                (reason, true) => reason,
                // The link was reported as down before, and there is no smaller size to try.
                (_, false) => return,
            },
        };
        self.arrivals.push_back(Arrival::Event(LinkEvent::Down { peer: name.clone(), link, reason, fault: true }));
    }

    /// Handles a link that loses full-size packets. If no size is configured, a smaller one is tried. Returns the
    /// reason for the log, and `true` if a smaller size is tried.
    fn handle_lost_size(&mut self, name: &NodeId, link: usize) -> (String, bool) {
        let open = self.peers.path(name, link).and_then(|path| path.link);
        let Some(connection) = open.and_then(|handle| self.connections.get_mut(handle)) else {
            return ("full-size packets are lost, smaller ones arrive".to_owned(), false);
        };
        let (size, remote, dialed) = (connection.quic.current_mtu(), connection.remote, connection.dialed.is_some());
        let reason = format!("packets of {size} bytes are lost, smaller ones arrive");
        if !self.reduce_size(&remote, size) {
            return (reason, false);
        }
        if let Some(connection) = open.and_then(|handle| self.connections.get_mut(handle)) {
            connection.outdated = true;
        }
        if let Some(handle) = open.filter(|_| !dialed) {
            self.send_test(handle, LinkTest::Renew);
        }
        (format!("{reason}; trying a smaller size"), true)
    }

    /// Updates the connections that are used for a peer.
    pub(super) fn update_route(&mut self, now: Instant, name: &NodeId) {
        let Some(peer) = self.peers.get_mut(name) else { return };
        peer.route.update(now, &peer.paths, self.options.mode, &self.pace);
    }
}
