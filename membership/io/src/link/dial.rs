//! Dialing of links: at once, then with growing pauses and without a limit of attempts. A silent connection stays open
//! until another one replaces it. The node that does not dial sends knocks, which end the dialer's pause.

use super::*;
use quinn_proto::Transmit;

/// Pause after the first failed attempt to dial a peer.
const FIRST_PAUSE: Duration = Duration::from_millis(20);
/// Maximum pause while the peer does not reply. An attempt repeats its first packet by itself, so pauses can be short.
const SILENT_PAUSE: Duration = Duration::from_millis(250);
/// Maximum pause while the peer refuses connections.
const REFUSED_PAUSE: Duration = Duration::from_secs(1);
/// Maximum pause between two knocks.
const KNOCK_PAUSE: Duration = Duration::from_millis(100);
/// Timeout for the first reply to an attempt. An attempt repeats its packets less and less often, so it would notice
/// late that a network works again; a new attempt notices sooner.
const FIRST_REPLY_TIMEOUT: Duration = Duration::from_millis(250);
/// Start of a knock, which asks the peer to dial this node; link index and node name follow. It is not authenticated,
/// so it can only cause an attempt, also at its source address, where the peer must present its certificate. No QUIC
/// packet of this version starts with a byte below 0x40.
pub(super) const KNOCK: &[u8; 16] = b"\x02paceline knock\n";
/// Interval after a knock in which further knocks for the same link are ignored.
const KNOCK_INTERVAL: Duration = Duration::from_millis(50);
/// Interval for knocks from an unknown address: they may be forged, and each one causes a packet to that address.
const UNKNOWN_KNOCK_INTERVAL: Duration = Duration::from_millis(500);

/// State of dialing for one link.
#[derive(Debug)]
pub(super) enum DialState {
    /// This node has left the cluster, or its ring has failed. It does not dial any more.
    Never,
    /// The peer must dial. Until it does, this node sends knocks, the next one at this time.
    Asking { next: Instant },
    /// A connection is open and is checked for silence.
    Watching,
    /// The next attempt starts at this time.
    Waiting { until: Instant },
    /// An attempt is in progress until this time.
    Trying { handle: ConnectionHandle, until: Instant },
}

/// State that is kept between two attempts to dial a peer.
#[derive(Debug)]
pub(super) struct DialHistory {
    pause: Duration,
    next_address: usize,
    is_logged: bool,
}

impl DialHistory {
    pub(super) fn new() -> DialHistory {
        DialHistory { pause: FIRST_PAUSE, next_address: 0, is_logged: false }
    }

    fn next_pause(&mut self, longest: Duration) -> Duration {
        let pause = self.pause.min(longest);
        self.pause = (self.pause * 2).min(REFUSED_PAUSE);
        pause
    }
}

impl Links {
    /// Returns the timeout for an attempt. Two cryptographic operations on a busy host must fit.
    fn attempt_timeout(&self) -> Duration {
        self.options.token.clamp(Duration::from_millis(300), Duration::from_secs(2))
    }

    /// Returns the time at which a packet was last received over a link.
    fn last_received(&self, path: &LinkPath) -> Option<Instant> {
        Some(self.connections.get(path.link?)?.heard)
    }

    /// Returns when a link counts as silent: after half a token timeout (150 ms to 2 s). Idle peers send more often.
    fn silence_deadline(&self, path: &LinkPath) -> Option<Instant> {
        let link = self.connections.get(path.link?)?;
        Some(link.heard + (self.options.token / 2).clamp(Duration::from_millis(150), Duration::from_secs(2)))
    }

    /// Returns the time of the next action for a link.
    fn next_dial_action(&self, path: &LinkPath) -> Option<Instant> {
        match path.dial {
            DialState::Never => None,
            DialState::Asking { .. } if path.link.is_some() || path.addresses.is_empty() => None,
            DialState::Asking { next } => Some(next),
            // This time has passed already, so the connection is replaced at once.
            DialState::Watching if self.is_outdated(path) => self.last_received(path),
            DialState::Watching => self.silence_deadline(path),
            DialState::Waiting { .. } if path.addresses.is_empty() => None,
            DialState::Waiting { until } | DialState::Trying { until, .. } => Some(until),
        }
    }

    pub(super) fn dial_deadline(&self) -> Option<Instant> {
        self.peers.paths().filter_map(|path| self.next_dial_action(path)).min()
    }

    /// Runs the due actions of all links.
    pub(super) fn dial_due_paths(&mut self, now: Instant) {
        let mut due = Vec::new();
        for (name, peer) in self.peers.iter() {
            for (link, path) in peer.paths.iter().enumerate() {
                let lost = matches!(path.dial, DialState::Watching) && self.silence_deadline(path).is_none();
                if lost || self.next_dial_action(path).is_some_and(|at| at <= now) {
                    due.push((name.clone(), link));
                }
            }
        }
        for (name, link) in due {
            let Some(path) = self.peers.path(&name, link) else { continue };
            let fresh = self.silence_deadline(path).is_some_and(|at| now < at);
            match path.dial {
                DialState::Never => {}
                DialState::Asking { .. } => self.send_knock(now, &name, link),
                // The silent connection receives packets again.
                DialState::Waiting { .. } if fresh && !self.is_outdated(path) => self.peers.mark_watched(&name, link),
                DialState::Watching if fresh => self.dial(now, &name, link),
                DialState::Watching => {
                    self.peers.try_next_address(&name, link);
                    self.dial(now, &name, link);
                }
                DialState::Waiting { .. } => self.dial(now, &name, link),
                DialState::Trying { handle, .. } => self.check_attempt(now, &name, link, handle),
            }
        }
    }

    /// Asks the peer to dial this node.
    fn send_knock(&mut self, now: Instant, name: &NodeId, link: usize) {
        let Some(path) = self.peers.path_mut(name, link) else { return };
        path.dial = DialState::Asking { next: now + path.time_limit.next_pause(KNOCK_PAUSE) };
        let addresses = path.addresses.clone();
        let unheard = path.time_limit.pause >= REFUSED_PAUSE && !path.time_limit.is_logged;
        path.time_limit.is_logged |= unheard;
        if let Some(address) = addresses.first().copied().filter(|_| unheard) {
            let reason = "it does not connect: check that it runs and that its cluster file has this node".to_owned();
            let event = LinkEvent::Unreachable { peer: name.clone(), link, address, reason };
            self.arrivals.push_back(Arrival::Event(event));
        }
        // The peer is dialing. More knocks would only keep it busy.
        if self.connections.iter().any(|dialing| dialing.awaits_hello() && addresses.contains(&dialing.remote)) {
            return;
        }
        for address in addresses {
            let Some(socket) = self.sockets.find_towards(link, &address) else { continue };
            self.scratch.clear();
            self.scratch.extend_from_slice(KNOCK);
            self.scratch.push(u8::try_from(link).expect("at most eight links"));
            self.scratch.extend_from_slice(self.options.me.as_str().as_bytes());
            let size = self.scratch.len();
            let transmit = Transmit { destination: address, ecn: None, size, segment_size: None, src_ip: None };
            self.send_scratch(socket, &transmit);
        }
    }

    /// Handles a knock; `who` holds the index of the link and the name of the peer. The address may differ from the
    /// configured one if this node or the peer does not know about a change of addresses yet.
    pub(super) fn handle_knock(&mut self, now: Instant, remote: SocketAddr, who: &[u8]) {
        let reached = self.sockets.can_reach(&remote);
        let asked = who.split_first().and_then(|(link, name)| {
            let name = NodeId::new(std::str::from_utf8(name).ok()?).ok()?;
            Some((name, usize::from(*link)))
        });
        let stranger = asked.as_ref().map(|(name, _)| name.clone()).filter(|name| self.peers.get(name).is_none());
        let found = asked.filter(|(name, link)| self.peers.path(name, *link).is_some());
        let Some((name, link)) = found.filter(|_| reached) else {
            self.counters.ignored += 1;
            if let Some(stranger) = stranger {
                let reason = format!("it uses the name {stranger}, but the cluster has no other node of that name");
                self.report_refusal(now, remote, reason);
            }
            return;
        };
        let Some(path) = self.peers.path_mut(&name, link) else { return };
        let known = path.addresses.contains(&remote);
        let pause = if known { KNOCK_INTERVAL } else { UNKNOWN_KNOCK_INTERVAL };
        if path.knocked.is_some_and(|last| now < last + pause) {
            return;
        }
        path.knocked = Some(now);
        if !known {
            path.heard_of = Some(remote);
        }
        match path.dial {
            DialState::Waiting { .. } => self.dial(now, &name, link),
            DialState::Trying { handle, .. } => {
                // An attempt that got a reply continues, so that a forged knock cannot end it. So does a recent
                // attempt, because its first packets may still get a reply.
                let Some(tried) = self.connections.get(handle) else { return };
                if tried.heard == tried.since && tried.since + FIRST_REPLY_TIMEOUT / 2 <= now {
                    let (size, address, since) = (tried.quic.current_mtu(), tried.remote, tried.since);
                    // A dialer's first packets have the full size, a knock is small: maybe only small ones arrive.
                    self.handle_failed_handshake(
                        (since, now),
                        &address,
                        size,
                        (address == remote).then_some(now - since),
                    );
                    self.close(now, handle, code::ABANDONED, "restarted");
                    self.peers.try_next_address(&name, link);
                    self.dial(now, &name, link);
                }
            }
            DialState::Never | DialState::Asking { .. } | DialState::Watching => {}
        }
    }

    fn dial(&mut self, now: Instant, name: &NodeId, link: usize) {
        let until = now + self.attempt_timeout().min(FIRST_REPLY_TIMEOUT);
        let Some(path) = self.peers.path_mut(name, link) else { return };
        if path.addresses.is_empty() {
            path.dial = DialState::Waiting { until: now };
            return;
        }
        let usual = path.addresses[path.time_limit.next_address % path.addresses.len()];
        let address = path.heard_of.take().unwrap_or(usual);
        let Some(socket) = self.sockets.find_towards(link, &address) else {
            return self.handle_unanswered(
                now,
                (name, link),
                address,
                "this node has no address of the same IP version",
            );
        };
        let client = self.setup.client_config(self.size_towards(socket, &address));
        match self.connections.endpoint().connect(now, client, address, &name::encode(name)) {
            Ok((handle, quic)) => {
                if let Some(path) = self.peers.path_mut(name, link) {
                    path.dial = DialState::Trying { handle, until };
                }
                let dialed = Some((name.clone(), link));
                self.connections.insert(handle, Connection::new(now, quic, (socket, address), dialed));
                self.process_events(now, handle);
            }
            Err(error) => self.handle_unanswered(now, (name, link), address, &error.to_string()),
        }
    }

    fn check_attempt(&mut self, now: Instant, name: &NodeId, link: usize, handle: ConnectionHandle) {
        let Some(connection) = self.connections.get(handle) else { return };
        let (address, until) = (connection.remote, connection.since + self.attempt_timeout());
        if connection.heard > connection.since && now < until {
            if let Some(path) = self.peers.path_mut(name, link) {
                path.dial = DialState::Trying { handle, until };
            }
            return;
        }
        let since = connection.since;
        let heard = (connection.heard > since).then(|| now.saturating_duration_since(since));
        self.handle_failed_handshake((since, now), &address, connection.quic.current_mtu(), heard);
        // Recorded first, so that closing the connection does not count as another failure.
        self.handle_unanswered(now, (name, link), address, "no reply");
        self.close(now, handle, code::ABANDONED, "no reply in time");
    }

    /// Handles an attempt that failed without a reply: schedules one at the next address.
    pub(super) fn handle_unanswered(
        &mut self,
        now: Instant,
        (name, link): (&NodeId, usize),
        address: SocketAddr,
        reason: &str,
    ) {
        let Some(path) = self.peers.path(name, link) else { return };
        // While the old connection works, its replacement is not urgent.
        let used = path.link.filter(|_| self.silence_deadline(path).is_some_and(|at| now < at));
        let used = used.and_then(|handle| self.connections.get(handle)).map(|connection| connection.remote);
        self.peers.schedule_retry(now, name, link, if used.is_some() { REFUSED_PAUSE } else { SILENT_PAUSE });
        let Some(path) = self.peers.path_mut(name, link) else { return };
        let silent = path.link.is_some() && used.is_none();
        if path.time_limit.is_logged || silent || path.time_limit.next_address < path.addresses.len() {
            return;
        }
        path.time_limit.is_logged = true;
        let reason = match used {
            Some(used) => format!("{reason}; the connection to {used} stays in use"),
            None => reason.to_owned(),
        };
        let event = LinkEvent::Unreachable { peer: name.clone(), link, address, reason };
        self.arrivals.push_back(Arrival::Event(event));
    }
}

impl Peers {
    fn mark_watched(&mut self, name: &NodeId, link: usize) {
        if let Some(path) = self.path_mut(name, link) {
            path.dial = DialState::Watching;
        }
    }

    /// Selects the next address of the peer, because the current one is silent.
    fn try_next_address(&mut self, name: &NodeId, link: usize) {
        if let Some(path) = self.path_mut(name, link) {
            path.time_limit.next_address += 1;
        }
    }

    /// Schedules the next attempt after one was refused.
    pub(super) fn handle_dial_refusal(&mut self, now: Instant, name: &NodeId, link: usize) {
        self.schedule_retry(now, name, link, REFUSED_PAUSE);
    }

    fn schedule_retry(&mut self, now: Instant, name: &NodeId, link: usize, longest: Duration) {
        let Some(path) = self.path_mut(name, link) else { return };
        if matches!(path.dial, DialState::Never | DialState::Asking { .. }) {
            return;
        }
        path.time_limit.next_address += 1;
        path.dial = DialState::Waiting { until: now + path.time_limit.next_pause(longest) };
    }

    /// Handles a closed connection: immediately dials the last working address again, or asks the peer to dial.
    pub(super) fn redial(&mut self, now: Instant, name: &NodeId, link: usize) {
        let Some(path) = self.path_mut(name, link) else { return };
        match path.dial {
            DialState::Watching => path.dial = DialState::Waiting { until: now },
            DialState::Asking { .. } => {
                path.time_limit = DialHistory::new();
                path.dial = DialState::Asking { next: now + FIRST_PAUSE };
            }
            DialState::Never | DialState::Waiting { .. } | DialState::Trying { .. } => {}
        }
    }

    /// Handles a dialed connection that is now open.
    pub(super) fn mark_connected(&mut self, name: &NodeId, link: usize, remote: SocketAddr) {
        if let Some(path) = self.path_mut(name, link)
            && !matches!(path.dial, DialState::Never)
        {
            path.dial = DialState::Watching;
            let works = path.addresses.iter().position(|address| *address == remote).unwrap_or(0);
            path.time_limit = DialHistory { next_address: works, ..DialHistory::new() };
        }
    }
}
