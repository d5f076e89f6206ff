//! Events of a connection after each packet and timer: handshake complete, hello received, frames received, connection
//! lost.

use super::path::LinkTest;
use super::*;
use crate::tls::strip_error_prefix;
use certificates::Certificate;
use quinn_proto::{Dir, Event, StreamEvent, TransportErrorCode};
use rustls::pki_types::CertificateDer;

impl Links {
    /// Processes all pending events of a connection.
    pub(super) fn process_events(&mut self, now: Instant, handle: ConnectionHandle) {
        self.connections.mark_unsent(handle);
        loop {
            self.connections.exchange_events(handle);
            let Some(connection) = self.connections.get_mut(handle) else { return };
            let Some(event) = connection.quic.poll() else { break };
            match event {
                Event::DatagramReceived => self.receive_frames(now, handle),
                Event::Connected if connection.is_introduction() => self.begin_introduction(now, handle),
                Event::Connected => self.handle_connected(now, handle),
                Event::Stream(StreamEvent::Opened { dir: Dir::Uni } | StreamEvent::Readable { .. }) => {
                    self.read_hello(now, handle);
                    self.read_introduction(now, handle);
                }
                Event::Stream(StreamEvent::Writable { .. }) => self.write_introduction(now, handle),
                Event::ConnectionLost { reason } => self.handle_closed(now, handle, reason),
                Event::HandshakeDataReady | Event::Stream(_) | Event::DatagramsUnblocked => {}
            }
        }
        self.connections.remove_drained(handle);
    }

    fn receive_frames(&mut self, now: Instant, handle: ConnectionHandle) {
        loop {
            let Some(connection) = self.connections.get_mut(handle) else { return };
            let Some(bytes) = connection.quic.datagrams().recv() else { return };
            let test = LinkTest::parse(&bytes);
            match (&mut connection.stage, test) {
                (Stage::Open { .. }, Some(test)) => self.handle_test(now, handle, test),
                (Stage::Open { peer, .. }, None) => {
                    self.counters.frames_in += 1;
                    self.arrivals.push_back(Arrival::Frame { from: peer.clone(), bytes });
                }
                (Stage::Greeting { early, .. }, _) if early.len() < MAX_EARLY_FRAMES => early.push(bytes),
                _ => {}
            }
        }
    }

    /// Checks the peer's certificate after the handshake, then sends the hello.
    fn handle_connected(&mut self, now: Instant, handle: ConnectionHandle) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let Some(certificate) = peer_chain(&connection.quic).into_iter().next() else {
            return self.refuse_connection(now, handle, "it presented no certificate".to_owned());
        };
        let Some(peer) = name::certificate_node(&certificate) else {
            return self.refuse_connection(now, handle, "its certificate does not name a paceline node".to_owned());
        };
        let dialed = connection.dialed.is_some();
        if self.peers.get(&peer).is_none() {
            let reason = format!("its certificate is for {peer}, but the cluster has no other node of that name");
            return self.refuse_connection(now, handle, reason);
        }
        if !dialed && peer > self.options.me {
            let reason = format!("its certificate is for {peer}, which never dials {}: copied keys?", self.options.me);
            return self.refuse_connection(now, handle, reason);
        }
        let hello = Hello {
            versions: self.options.versions,
            incarnation: self.options.incarnation,
            node: self.options.me.clone(),
            cluster: self.options.cluster.clone(),
            link: u8::try_from(connection.link).expect("at most eight links"),
        };
        connection.stage = Stage::Greeting { peer, heard: Vec::new(), early: Vec::new() };
        let opened = connection.quic.streams().open(Dir::Uni);
        let is_sent = opened.is_some_and(|stream| {
            let mut stream = connection.quic.send_stream(stream);
            let bytes = hello.encode();
            matches!(stream.write(&bytes), Ok(written) if written == bytes.len()) && stream.finish().is_ok()
        });
        if !is_sent {
            self.refuse_connection(now, handle, "it does not accept a hello".to_owned());
        }
    }

    fn read_hello(&mut self, now: Instant, handle: ConnectionHandle) {
        let is_former_host = matches!(
            self.connections.get(handle).map(|connection| &connection.stage),
            Some(Stage::Greeting { peer, .. }) if self.is_former_host(handle, peer)
        );
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let Stage::Greeting { peer, heard, .. } = &mut connection.stage else { return };
        let Some(stream) = first_stream(&mut connection.quic) else { return };
        let complete = match read_stream(&mut connection.quic, stream, heard, ("hello", hello::MAX_HELLO)) {
            Ok(complete) => complete,
            Err(reason) => return self.refuse_connection(now, handle, reason),
        };
        if !complete {
            return;
        }
        let (me, mine) = (&self.options.me, self.options.versions);
        let common = Hello::versions(heard).and_then(|theirs| {
            // Both nodes log this text, one of them as the peer's reason.
            let apart =
                || format!("{peer} supports protocol {theirs}, {me} supports protocol {mine}: upgrade the older one");
            theirs.highest_common(mine).ok_or_else(apart)
        });
        let checked = common.and_then(|version| Ok((version, Hello::decode(heard)?))).and_then(|(version, hello)| {
            if hello.node != *peer {
                return Err(format!("it uses the name {}, but its certificate is for {peer}", hello.node));
            }
            if hello.cluster != self.options.cluster {
                let theirs = sanitize_text(hello.cluster.as_bytes());
                return Err(format!("{peer} is in cluster {theirs:?}, this is {:?}", self.options.cluster));
            }
            // Not checked earlier: only after the hello is it certain that the peer can receive the reason.
            let certificate = self.identity.check_peer(&peer_chain(&connection.quic))?.certificate;
            if is_former_host {
                return Err(introduction::former_host_reason(peer));
            }
            let link = usize::from(hello.link).min(MAX_LINKS - 1);
            let links = self.peers.get(peer).map_or(0, |peer| peer.paths.len());
            if connection.dialed.is_none() && links > 0 && link >= links {
                return Err(format!("{peer} uses link {}, but only {links} of its addresses are configured", link + 1));
            }
            Ok((hello.incarnation, version, link, certificate))
        });
        match checked {
            Ok((incarnation, version, link, certificate)) => {
                // The dialer determines the link.
                if connection.dialed.is_none() {
                    connection.link = link;
                }
                self.open_connection(now, handle, incarnation, version, certificate);
            }
            Err(reason) => self.refuse_connection(now, handle, reason),
        }
    }

    /// Opens a connection to a peer that has proven its identity. From now on frames are sent on it.
    fn open_connection(
        &mut self,
        now: Instant,
        handle: ConnectionHandle,
        incarnation: Incarnation,
        version: u8,
        certificate: Certificate,
    ) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let remote = connection.remote;
        let dialed = connection.dialed.is_some();
        let Stage::Greeting { peer: name, early, .. } = std::mem::replace(&mut connection.stage, Stage::Closed) else {
            return;
        };
        connection.stage = Stage::Open { peer: name.clone(), incarnation, version, certificate };

        let link = connection.link;
        self.update_incarnation(&name, incarnation);
        let Some(path) = self.peers.path_or_new(now, &name, link) else { return };
        path.link = Some(handle);
        path.health.reset_tests();
        self.stalled.remove(&remote.ip());
        self.arrivals.push_back(Arrival::Up(name.clone()));
        self.update_max_frame_size();
        self.update_route(now, &name);
        self.test_new_connection(now, handle);
        for bytes in early {
            if let Some(test) = LinkTest::parse(&bytes) {
                self.handle_test(now, handle, test);
                continue;
            }
            self.counters.frames_in += 1;
            self.arrivals.push_back(Arrival::Frame { from: name.clone(), bytes });
        }
        if dialed {
            self.peers.mark_connected(&name, link, remote);
        }
        // The dialer decides which of several connections stays; the other node keeps them until the dialer closes
        // them. Connections to an earlier incarnation are useless.
        let old = self.connections.find(|connection| connection.is_old(&name, incarnation, dialed, link));
        for other in old.into_iter().filter(|other| *other != handle) {
            self.close(now, other, code::REPLACED, "replaced");
        }
    }

    /// Records the incarnation of a peer. If it is a new one, the state of the previous one is reset.
    fn update_incarnation(&mut self, name: &NodeId, incarnation: Incarnation) {
        let Some(peer) = self.peers.get_mut(name) else { return };
        if peer.incarnation.replace(incarnation).is_some_and(|before| before != incarnation) {
            self.end_incarnation(name, "its daemon was restarted");
            if let Some(peer) = self.peers.get_mut(name) {
                peer.incarnation = Some(incarnation);
            }
        }
    }

    /// Closes a connection to a peer that is not accepted.
    pub(super) fn refuse_connection(&mut self, now: Instant, handle: ConnectionHandle, reason: String) {
        let Some(connection) = self.connections.get(handle) else { return };
        let (remote, dialed, link) = (connection.remote, connection.dialed.clone(), connection.link);
        self.close(now, handle, code::REFUSED, &reason);
        self.report_refusal(now, remote, reason);
        if let Some(name) = dialed {
            self.peers.handle_dial_refusal(now, &name, link);
        }
    }

    /// Handles a connection that this node did not close itself.
    fn handle_closed(&mut self, now: Instant, handle: ConnectionHandle, reason: ConnectionError) {
        let Some(connection) = self.connections.get_mut(handle) else { return };
        let remote = connection.remote;
        let (dialed, link) = (connection.dialed.clone(), connection.link);
        let (size, shaking) = (connection.quic.current_mtu(), matches!(connection.stage, Stage::Shaking));
        if shaking && dialed.is_none() && !connection.is_introduction() {
            let since = connection.since;
            self.handle_failed_handshake((since, now), &remote, size, Some(now.saturating_duration_since(since)));
        }
        let Some(connection) = self.connections.get_mut(handle) else { return };
        match std::mem::replace(&mut connection.stage, Stage::Closed) {
            // The stream is opened after the peer's certificate was checked.
            Stage::Introducing { peer: Some(peer), stream: Some(_), .. } => {
                if let ConnectionError::ApplicationClosed(closed) = reason
                    && closed.error_code == code::REMOVED.into()
                {
                    self.arrivals.push_back(Arrival::Dismissal { from: peer, bytes: closed.reason });
                }
            }
            // An introduction that fails is repeated, and the links report a peer that is unreachable or refuses.
            Stage::Closed | Stage::Introducing { .. } | Stage::Listening { .. } => {}
            Stage::Open { peer, .. } => self.link_lost(now, handle, (&peer, link), remote, &reason),
            Stage::Shaking | Stage::Greeting { .. } => match dialed {
                Some(name) => self.attempt_lost(now, (&name, link), remote, &reason),
                None => self.stranger_lost(now, remote, &reason),
            },
        }
    }

    fn link_lost(
        &mut self,
        now: Instant,
        handle: ConnectionHandle,
        (name, link): (&NodeId, usize),
        remote: SocketAddr,
        reason: &ConnectionError,
    ) {
        // Another open connection of the same link takes over.
        let others = self.connections.find(|other| other.link == link && other.peer() == Some(name));
        let next = others.into_iter().max_by_key(|other| self.connections.get(*other).map(|other| other.heard));
        let closed =
            |with: u32| matches!(reason, ConnectionError::ApplicationClosed(it) if it.error_code == with.into());
        let left = closed(code::GOODBYE);
        let Some(peer) = self.peers.get_mut(name) else { return };
        let Some(path) = peer.paths.get_mut(link) else { return };
        if path.link == Some(handle) {
            path.link = next;
            path.health.reset_tests();
        }
        let gone = path.link.is_none();
        if gone && std::mem::take(&mut path.health.up) {
            path.health.losses += u64::from(!left);
            let reason = if left { "it left the cluster".to_owned() } else { describe_close(reason) };
            self.arrivals.push_back(Arrival::Event(LinkEvent::Down { peer: name.clone(), link, reason, fault: !left }));
        }
        if (left || closed(code::FAILED)) && peer.incarnation.take().is_some() {
            self.arrivals.push_back(Arrival::Down(name.clone()));
        }
        if gone {
            self.peers.redial(now, name, link);
        }
        if closed(code::REFUSED) {
            self.report_refusal_by_peer(now, name, remote, describe_close(reason));
        }
        self.update_route(now, name);
    }

    fn attempt_lost(
        &mut self,
        now: Instant,
        (name, link): (&NodeId, usize),
        remote: SocketAddr,
        reason: &ConnectionError,
    ) {
        match reason {
            // This node rejects the peer's certificate.
            ConnectionError::TransportError(error) if is_tls_alert(error.code) => {
                self.peers.handle_dial_refusal(now, name, link);
                self.report_refusal(
                    now,
                    remote,
                    format!("it does not prove that it is {name}: {}", describe_close(reason)),
                );
            }
            // The peer rejects this node's certificate or hello.
            ConnectionError::ConnectionClosed(_) | ConnectionError::ApplicationClosed(_) => {
                self.peers.handle_dial_refusal(now, name, link);
                self.report_refusal_by_peer(now, name, remote, describe_close(reason));
            }
            other => self.handle_unanswered(now, (name, link), remote, &describe_close(other)),
        }
    }

    /// Reports that a peer refuses this node, with a rate limit.
    fn report_refusal_by_peer(&mut self, now: Instant, name: &NodeId, address: SocketAddr, reason: String) {
        if self.refusals.count_refusal(now, address.ip(), &format!("{name} {reason}")) {
            let event = LinkEvent::RefusedByPeer { peer: name.clone(), address, reason };
            self.arrivals.push_back(Arrival::Event(event));
        }
    }

    fn stranger_lost(&mut self, now: Instant, remote: SocketAddr, reason: &ConnectionError) {
        match reason {
            ConnectionError::TransportError(_) => self.report_refusal(now, remote, describe_close(reason)),
            ConnectionError::ConnectionClosed(close) if is_tls_alert(close.error_code) => {
                self.report_refusal(
                    now,
                    remote,
                    format!("it does not accept this node's certificate: {}", describe_close(reason)),
                );
            }
            // The peer gave up or became silent, which is normal when a node stops while it is dialing.
            _ => {}
        }
    }
}

impl Connection {
    /// Returns `true` if a new connection to `name` in incarnation `now` makes this one useless.
    fn is_old(&self, name: &NodeId, now: Incarnation, dialed: bool, link: usize) -> bool {
        matches!(&self.stage, Stage::Open { peer, incarnation, .. }
            if peer == name && (dialed && self.link == link || *incarnation != now))
    }
}

/// Returns the certificates of the peer. It has proven to own the first one.
pub(super) fn peer_chain(quic: &quinn_proto::Connection) -> Vec<CertificateDer<'static>> {
    quic.crypto_session().peer_identity().and_then(|any| any.downcast().ok()).map_or_else(Vec::new, |chain| *chain)
}

/// Returns the stream that carries the hello or the introduction. A peer may open only this one.
pub(super) fn first_stream(quic: &mut quinn_proto::Connection) -> Option<quinn_proto::StreamId> {
    let expected = quinn_proto::StreamId::new(!quic.side(), Dir::Uni, 0);
    while quic.streams().accept(Dir::Uni).is_some() {}
    Some(expected)
}

/// Reads the data received so far. Returns `true` at the end of the stream. `what` names its content for errors,
/// and `limit` is its maximum size in bytes.
pub(super) fn read_stream(
    quic: &mut quinn_proto::Connection,
    id: quinn_proto::StreamId,
    into: &mut Vec<u8>,
    (what, limit): (&str, usize),
) -> Result<bool, String> {
    let mut stream = quic.recv_stream(id);
    let Ok(mut chunks) = stream.read(true) else { return Ok(false) };
    let end = loop {
        match chunks.next(limit) {
            Ok(Some(chunk)) if into.len() + chunk.bytes.len() > limit => {
                break Err(format!("its {what} is too long"));
            }
            Ok(Some(chunk)) => into.extend_from_slice(&chunk.bytes),
            Ok(None) => break Ok(true),
            Err(quinn_proto::ReadError::Blocked) => break Ok(false),
            Err(error) => break Err(format!("its {what} is incomplete: {error}")),
        }
    };
    let _ = chunks.finalize();
    end
}

/// Returns `true` for the codes that carry TLS alerts (RFC 9001, section 4.8).
fn is_tls_alert(code: TransportErrorCode) -> bool {
    (0x100..0x200).contains(&u64::from(code))
}

/// Returns the reason why a connection ended, as text.
fn describe_close(reason: &ConnectionError) -> String {
    match reason {
        ConnectionError::TransportError(error) if !error.reason.is_empty() => describe_tls_error(&error.reason),
        ConnectionError::ConnectionClosed(close) if !close.reason.is_empty() => sanitize_text(&close.reason),
        ConnectionError::ApplicationClosed(close) if !close.reason.is_empty() => sanitize_text(&close.reason),
        ConnectionError::TimedOut => "nothing was received in time".to_owned(),
        ConnectionError::Reset => "it no longer knows the connection".to_owned(),
        other => other.to_string(),
    }
}

/// Returns the reason why TLS rejects a certificate, in plain terms if it is a known one.
fn describe_tls_error(reason: &str) -> String {
    if reason.contains("peer sent no certificates") {
        "it presented no certificate".to_owned()
    } else {
        sanitize_text(reason.as_bytes())
    }
}

/// Makes text from a peer safe for a log line.
fn sanitize_text(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    strip_error_prefix(&text).chars().map(|c| if c.is_control() { '?' } else { c }).take(200).collect()
}
