//! Introductions: one message to a node that may not know the sender, because its cluster file is out of date.
//!
//! Each one has a short connection of its own, with another ALPN name. It never becomes a link, so it does not depend
//! on which node dials, and it changes nothing in the state of a peer. The receiver cannot rely on its list of peers,
//! so the certificate must state that the sender is a member. Layout of the stream:
//!
//! ```text
//! length of the cluster name u64 LE | cluster name | content | 1 if the certificate of the receiver is refused, else 0
//! ```
//!
//! The receiver closes the connection. If the sender was removed from the cluster, the reason is its dismissal.

use super::events::{first_stream, peer_chain, read_stream};
use super::*;
use crate::quic::INTRODUCTION_ALPN;
use quinn_proto::crypto::rustls::HandshakeData;
use quinn_proto::{Dir, WriteError};

/// Maximum size of an introduction in bytes: enough for a thousand nodes and a thousand revoked certificates.
pub(super) const MAX_INTRODUCTION: usize = 256 * 1024;

impl Links {
    /// Sends an introduction to each address of a peer, once. Failures are not reported.
    pub(crate) fn introduce(&mut self, now: Instant, to: &NodeId, content: &[u8]) {
        let Some(peer) = self.peers.get(to) else { return };
        let unsent = Bytes::from([&self.introduction_header(), content].concat());
        let links = peer.paths.iter().enumerate();
        let addresses = links.flat_map(|(link, path)| path.addresses.iter().map(move |address| (link, *address)));
        for (link, address) in addresses.collect::<Vec<_>>() {
            let Some(socket) = self.sockets.find_towards(link, &address) else { continue };
            let client = self.setup.introduction.clone();
            let Ok((handle, quic)) = self.connections.endpoint().connect(now, client, address, &name::encode(to))
            else {
                continue;
            };
            let stage = Stage::Introducing { peer: Some(to.clone()), unsent: unsent.clone(), stream: None };
            self.connections
                .insert(handle, Connection { stage, ..Connection::new(now, quic, (socket, address), None) });
            self.process_events(now, handle);
        }
    }

    fn introduction_header(&self) -> Vec<u8> {
        let cluster = self.options.cluster.as_bytes();
        [&(cluster.len() as u64).to_le_bytes(), cluster].concat()
    }

    /// Checks the peer's certificate after the handshake, then starts to send or to receive.
    pub(super) fn begin_introduction(&mut self, now: Instant, handle: ConnectionHandle) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let chain = peer_chain(&connection.quic);
        let Some(certificate) = chain.first() else {
            return self.refuse_connection(now, handle, "it presented no certificate".to_owned());
        };
        let objection = self.identity.check_peer(&chain).err();
        if let Stage::Introducing { peer, stream, unsent } = &mut connection.stage {
            // An old disk may have a key that is no longer valid. Its node gets the introduction, but cannot dismiss.
            if objection.is_some() {
                *peer = None;
            }
            *unsent = [unsent, &[u8::from(objection.is_some())][..]].concat().into();
            *stream = connection.quic.streams().open(Dir::Uni);
            return self.write_introduction(now, handle);
        }
        let member = name::certificate_node(certificate).filter(|_| name::is_of_member(certificate));
        match (objection, member) {
            (Some(reason), member) => {
                // The certificate of a removed node is usually revoked.
                member.inspect(|peer| self.dismiss(now, handle, peer));
                self.refuse_connection(now, handle, reason);
            }
            (None, Some(peer)) => connection.stage = Stage::Listening { peer, heard: Vec::new() },
            (None, None) => {
                let reason = "it sends a list of members, but its certificate is not that of a member";
                self.refuse_connection(now, handle, reason.to_owned());
            }
        }
    }

    /// Sends as much of an introduction as the receiver accepts now. The receiver closes the connection.
    pub(super) fn write_introduction(&mut self, now: Instant, handle: ConnectionHandle) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let Stage::Introducing { unsent, stream: Some(stream), .. } = &mut connection.stage else { return };
        let mut stream = connection.quic.send_stream(*stream);
        while !unsent.is_empty() {
            match stream.write(unsent) {
                Ok(written) => *unsent = unsent.slice(written..),
                Err(WriteError::Blocked) => return,
                Err(error) => return self.close(now, handle, code::ABANDONED, &error.to_string()),
            }
        }
        // If this fails, the connection ends with its timeout.
        let _ = stream.finish();
    }

    /// Reads the part of an introduction that has arrived, and reports it once it is complete.
    pub(super) fn read_introduction(&mut self, now: Instant, handle: ConnectionHandle) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let Stage::Listening { peer, heard } = &mut connection.stage else { return };
        let Some(stream) = first_stream(&mut connection.quic) else { return };
        match read_stream(&mut connection.quic, stream, heard, ("list of members", MAX_INTRODUCTION)) {
            Ok(true) => {}
            Ok(false) => return,
            Err(reason) => return self.refuse_connection(now, handle, reason),
        }
        let refuses_key = heard.pop() == Some(1);
        let (from, bytes) = (peer.clone(), Bytes::from(std::mem::take(heard)));
        let header = self.introduction_header();
        if !bytes.starts_with(&header) {
            let reason = format!("{from} is in another cluster, this is {:?}", self.options.cluster);
            return self.refuse_connection(now, handle, reason);
        }
        // Any other peer with a valid certificate was added again.
        if self.peers.get(&from).is_none() || self.is_former_host(handle, &from) {
            self.dismiss(now, handle, &from);
        }
        self.arrivals.push_back(Arrival::Introduction { from, refuses_key, bytes: bytes.slice(header.len()..) });
        self.close(now, handle, code::RECEIVED, "received");
    }

    /// Sets the dismissals of all removed nodes. Former hosts that connected before are disconnected.
    pub(crate) fn set_dismissals(&mut self, now: Instant, dismissals: BTreeMap<NodeId, String>) {
        let before = std::mem::replace(&mut self.dismissals, dismissals);
        for name in self.peers.names().iter().filter(|name| !before.contains_key(*name)) {
            let open = self.connections.find(|connection| connection.peer() == Some(name));
            if open.iter().any(|handle| self.is_former_host(*handle, name)) {
                let reason = former_host_reason(name);
                open.into_iter().for_each(|handle| self.refuse_connection(now, handle, reason.clone()));
                self.end_incarnation(name, &reason);
            }
        }
    }

    /// Returns `true` if a connection may come from a host that had the name `peer` before its removal.
    ///
    /// Other peers may connect from any address, because their cluster file can be out of date. But a former host would
    /// pass for the return of a lost node, which is then not fenced.
    pub(super) fn is_former_host(&self, handle: ConnectionHandle, peer: &NodeId) -> bool {
        let Some(connection) = self.connections.get(handle) else { return false };
        let mut paths = self.peers.get(peer).into_iter().flat_map(|peer| &peer.paths);
        self.dismissals.contains_key(peer) && !paths.any(|path| path.addresses.contains(&connection.remote))
    }

    /// Closes the connection with the dismissal of `peer`, if it has one. The first reason for closing is sent.
    fn dismiss(&mut self, now: Instant, handle: ConnectionHandle, peer: &NodeId) {
        if let Some(dismissal) = self.dismissals.get(peer).cloned() {
            self.close(now, handle, code::REMOVED, &dismissal);
        }
    }
}

/// Returns the reason why a former host is refused.
pub(super) fn former_host_reason(name: &NodeId) -> String {
    format!(
        "{name} was once removed and added again, so only its configured addresses are accepted. If the host with \
         this address is {name}, give it a configured address. If it was replaced, run on the old host: paceline \
         cluster destroy"
    )
}

impl Connection {
    /// Returns `true` if the handshake has shown that this connection carries an introduction.
    pub(super) fn is_introduction(&self) -> bool {
        let data = self.quic.crypto_session().handshake_data().and_then(|data| data.downcast::<HandshakeData>().ok());
        data.is_some_and(|data| data.protocol.as_deref() == Some(INTRODUCTION_ALPN))
    }
}
