//! Detects that a peer's daemon has ended while its host is running: the host answers packets to the closed port with
//! an ICMP error (port unreachable), and the peer counts as lost within milliseconds instead of a token timeout.
//!
//! Such errors can be forged, and a network that is being changed may send them by mistake. They only count if they
//! quote the connection id of a packet that was really sent (known only from the packet itself), if each working link
//! to the peer receives at least two, and if nothing is received from the peer meanwhile. This proves that the daemon
//! has ended. Fencing must still ensure that its services have stopped.

use super::path::LinkTest;
use super::*;

/// Number of errors on each link that count as proof.
const MIN_PORT_ERRORS: u32 = 2;
/// Maximum number of checks of a suspicion. Hosts limit the rate of these errors, so the proof may not be possible.
const MAX_CHECKS: u8 = 6;

/// ICMP error: no process listens on the port that a packet was sent to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PortError {
    /// Destination of the packet that caused the error.
    pub(crate) to: SocketAddr,
    /// First bytes of the packet that caused the error.
    pub(crate) head: [u8; ID_END],
}

/// End of the connection id in a packet with a short header; the id follows the first byte.
pub(crate) const ID_END: usize = 1 + ID_LEN;
/// Length of a connection id in bytes.
const ID_LEN: usize = 8;
/// Bit of the first byte that marks the long header of handshake packets.
const LONG_HEADER: u8 = 0x80;

/// Returns the connection id in a packet of this node, unless it belongs to a handshake.
pub(super) fn connection_id(head: &[u8]) -> Option<[u8; ID_LEN]> {
    let (first, rest) = head.split_first()?;
    rest.first_chunk().filter(|_| first & LONG_HEADER == 0).copied()
}

/// ICMP errors about one connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct PortErrorCount {
    since: Instant,
    count: u32,
}

/// Suspicion that the daemon of a peer has ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Suspicion {
    since: Instant,
    next: Instant,
    looks: u8,
}

impl Links {
    /// Handles ICMP errors about packets of this node.
    pub(crate) fn handle_port_errors(&mut self, now: Instant) {
        for complaint in self.sockets.read_port_errors() {
            self.suspect_peer(now, &complaint);
        }
    }

    pub(super) fn suspect_peer(&mut self, now: Instant, complaint: &PortError) {
        let about = connection_id(&complaint.head);
        let is_meant = |c: &&mut Connection| c.remote == complaint.to && about.is_some() && c.label == about;
        let Some(connection) = self.connections.iter_mut().filter(|c| c.is_open()).find(is_meant) else { return };
        let Some(name) = connection.peer().cloned() else { return };
        let before = connection.refused.filter(|refused| connection.heard <= refused.since);
        let refused = before.unwrap_or(PortErrorCount { since: now, count: 0 });
        connection.refused = Some(PortErrorCount { count: refused.count + 1, ..refused });
        if let Some(peer) = self.peers.get_mut(&name)
            && peer.suspicion.is_none()
            && peer.incarnation.is_some()
        {
            peer.suspicion = Some(Suspicion { since: now, next: now + self.pace.certain / 2, looks: 0 });
            self.probe_links(&name);
        }
    }

    /// Returns the open connections of a peer's links that are up, or of all its links if none is up.
    fn working_connections<'a>(&'a self, name: &NodeId) -> impl Iterator<Item = (ConnectionHandle, &'a Connection)> {
        let paths = self.peers.get(name).map_or(&[][..], |peer| &peer.paths);
        let none = !paths.iter().any(|path| path.health.up && path.link.is_some());
        let handles = paths.iter().filter(move |path| path.health.up || none).filter_map(|path| path.link);
        handles.filter_map(|handle| Some((handle, self.connections.get(handle)?)))
    }

    /// Sends a probe over each working link of the peer. A running daemon returns it at once.
    fn probe_links(&mut self, name: &NodeId) {
        let handles: Vec<ConnectionHandle> = self.working_connections(name).map(|(handle, _)| handle).collect();
        for handle in handles {
            self.send_test(handle, LinkTest::Probe);
        }
    }

    /// Returns the time at which the next suspicion must be checked.
    pub(super) fn suspicion_deadline(&self) -> Option<Instant> {
        self.peers.iter().filter_map(|(_, peer)| peer.suspicion).map(|suspicion| suspicion.next).min()
    }

    /// Checks the suspicions that are due: confirms them, drops them, or schedules another check.
    pub(super) fn check_suspicions(&mut self, now: Instant) {
        let due = |peer: &Peer| peer.suspicion.filter(|suspicion| suspicion.next <= now);
        let due: Vec<(NodeId, Suspicion)> =
            self.peers.iter().filter_map(|(name, peer)| Some((name.clone(), due(peer)?))).collect();
        for (name, suspicion) in due {
            let links: Vec<(Instant, Option<PortErrorCount>)> =
                self.working_connections(&name).map(|(_, connection)| (connection.heard, connection.refused)).collect();
            let heard = links.iter().any(|(heard, _)| *heard > suspicion.since);
            let refused = links.iter().all(|(_, refused)| refused.is_some_and(|r| r.count >= MIN_PORT_ERRORS));
            let next = if heard || links.is_empty() || suspicion.looks >= MAX_CHECKS {
                None
            } else if refused && suspicion.since + self.pace.certain <= now {
                self.end_peer(now, &name, "its daemon has ended: the port is closed");
                None
            } else {
                self.probe_links(&name);
                Some(Suspicion { next: now + self.pace.certain / 2, looks: suspicion.looks + 1, ..suspicion })
            };
            if let Some(peer) = self.peers.get_mut(&name) {
                peer.suspicion = next;
            }
        }
    }

    /// Ends the incarnation of a peer: closes its connections and dials it again.
    fn end_peer(&mut self, now: Instant, name: &NodeId, reason: &str) {
        let links = self.end_incarnation(name, reason);
        for handle in self.connections.find(|connection| connection.peer() == Some(name)) {
            self.close(now, handle, code::ABANDONED, reason);
        }
        for link in 0..links {
            self.peers.redial(now, name, link);
        }
        self.update_route(now, name);
    }

    /// Resets the state of all links to a peer whose incarnation has ended. Returns the number of links.
    pub(super) fn end_incarnation(&mut self, name: &NodeId, reason: &str) -> usize {
        let Some(peer) = self.peers.get_mut(name) else { return 0 };
        peer.incarnation = None;
        for (link, path) in peer.paths.iter_mut().enumerate() {
            path.link = None;
            let before = std::mem::take(&mut path.health);
            path.health.losses = before.losses;
            if before.up {
                let event = LinkEvent::Down { peer: name.clone(), link, reason: reason.to_owned(), fault: true };
                self.arrivals.push_back(Arrival::Event(event));
            }
        }
        let links = peer.paths.len();
        self.arrivals.push_back(Arrival::Down(name.clone()));
        links
    }
}
