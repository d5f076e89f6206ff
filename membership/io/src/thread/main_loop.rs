//! Main loop of the ring thread. Each turn does a limited amount of work per source: a flood of garbage on the port
//! delays a timer by one turn, not indefinitely.

use super::*;
use crate::event::LinkEvent;
use crate::link::Arrival;
use crate::realtime;
use membership::{Input, Output, Reconfiguration, RingId};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::time::TimeSpec;
use std::collections::BTreeSet;
use std::os::fd::AsFd;

/// Maximum number of packet batches per turn.
const MAX_BATCHES: usize = 8;
/// Maximum number of outdated batches to read after a pause.
const MAX_STALE_BATCHES: usize = 1024;
/// Maximum number of messages waiting inside the ring.
const MAX_RING_QUEUE: usize = 2048;
/// If at least this many frames follow a token, the token is sent ahead of them.
const BURST: usize = 8;
/// Time after leaving in which packets from peers are answered with a close, in case the first close was lost.
const LINGER: Duration = Duration::from_millis(50);
/// Delay before the next look into the mailbox if messages remain or its lock was held.
const MAILBOX_RETRY: Duration = Duration::from_micros(500);

/// State of the ring thread.
enum ThreadState {
    Running,
    /// The node is leaving. The thread stops waiting for the ring at this time.
    Leaving(Instant),
    /// All links are closed. The thread ends at this time.
    Lingering(Instant),
}

pub(super) struct MainLoop {
    ring: Ring,
    links: Links,
    local: SocketAddr,
    mailbox: Arc<Mailbox>,
    keeper: mpsc::Sender<u64>,
    token: Duration,
    accelerated_window: u16,
    on_event: Box<dyn Fn(RingEvent) + Send>,
    state: ThreadState,
    /// Ring of the last installed view.
    installed: Option<RingId>,
    scheduling: &'static str,
    collector: StatisticsCollector,
    /// Start of the last turn of the main loop.
    turned: Instant,
    /// Names and addresses of peers that were already reported as unusable.
    unresolved: BTreeSet<(NodeId, String)>,
    nodes: BTreeSet<NodeId>,
    /// Requests a new lookup of the peers' names.
    names: Option<mpsc::Sender<()>>,
    /// Number of reconfigurations so far.
    era: u64,
    /// Maximum frame size that the ring was configured with.
    frame_limit: usize,
}

impl MainLoop {
    pub(super) fn new(
        (ring, collector): (Ring, StatisticsCollector),
        links: Links,
        local: SocketAddr,
        mailbox: Arc<Mailbox>,
        keeper: mpsc::Sender<u64>,
        (token, accelerated_window, nodes): (Duration, u16, BTreeSet<NodeId>),
        on_event: Box<dyn Fn(RingEvent) + Send>,
    ) -> MainLoop {
        let unresolved = BTreeSet::new();
        let state = ThreadState::Running;
        let (scheduling, turned) = ("ordinary", Instant::now());
        let frame_limit = links.max_frame_size();
        MainLoop {
            ring,
            links,
            local,
            mailbox,
            keeper,
            token,
            accelerated_window,
            on_event,
            state,
            installed: None,
            scheduling,
            collector,
            turned,
            unresolved,
            nodes,
            names: None,
            era: 0,
            frame_limit,
        }
    }

    /// Runs the thread until the node has left, is stopped, or fails.
    pub(super) fn run(mut self, realtime: bool) {
        if realtime {
            let (scheduling, warning) = realtime::raise_priority(self.token);
            self.scheduling = scheduling;
            if let Some(warning) = warning {
                (self.on_event)(RingEvent::Warning(warning));
            }
        }
        self.step(Instant::now(), Input::Wake);
        loop {
            match self.run_turn() {
                Ok(true) => {}
                Ok(false) => return,
                Err(error) => {
                    (self.on_event)(RingEvent::Failed(format!("the ring's socket {} failed: {error}", self.local)));
                    return;
                }
            }
        }
    }

    /// Runs one turn. Returns `false` if it was the last.
    fn run_turn(&mut self) -> io::Result<bool> {
        let now = Instant::now();
        if now.saturating_duration_since(self.turned) > self.token {
            self.drop_stale_frames(now)?;
        }
        self.turned = now;
        let mut more = true;
        for _ in 0..MAX_BATCHES {
            let now = Instant::now();
            more = self.links.receive(now)?;
            self.process_arrivals(now);
            if !more {
                break;
            }
        }
        let now = Instant::now();
        let Some(again) = self.process_notes(now) else { return Ok(false) };
        self.links.tick(now);
        self.process_arrivals(now);
        if self.links.max_frame_size() != self.frame_limit {
            self.reconfigure_ring(now);
        }
        if self.ring.deadline().is_some_and(|at| at <= now) {
            self.step(now, Input::Wake);
        }
        self.links.flush(now);
        match self.state {
            ThreadState::Leaving(until) if until <= now => self.close_links(now),
            ThreadState::Lingering(until) if until <= now => return Ok(false),
            _ => {}
        }
        if !more {
            self.wait_for_events(again)?;
        }
        Ok(true)
    }

    /// Sleeps until the next packet, note or deadline.
    fn wait_for_events(&mut self, again: Option<Duration>) -> io::Result<()> {
        let end = match self.state {
            ThreadState::Running => None,
            ThreadState::Leaving(until) | ThreadState::Lingering(until) => Some(until),
        };
        let ring = if matches!(self.state, ThreadState::Lingering(_)) { None } else { self.ring.deadline() };
        let now = Instant::now();
        let urgent = ring;
        let deadline = [self.links.deadline(), ring, end, again.map(|after| now + after)].into_iter().flatten().min();
        let timeout = deadline.map(|at| TimeSpec::from_duration(at.saturating_duration_since(now)));
        let mut sources: Vec<PollFd<'_>> = self
            .links
            .poll_fds()
            .chain([self.mailbox.as_fd()])
            .map(|source| PollFd::new(source, PollFlags::POLLIN))
            .collect();
        match ppoll(&mut sources, timeout, None) {
            Ok(_) | Err(Errno::EINTR) => {}
            Err(error) => return Err(error.into()),
        }
        let has_error =
            |source: &PollFd<'_>| source.revents().is_some_and(|events| events.contains(PollFlags::POLLERR));
        let complaints = sources.iter().any(has_error);
        if let Some(asked) = urgent {
            self.collector.record_late_wakeup(Instant::now().saturating_duration_since(asked.max(now)));
        }
        // The mailbox is the last of the polled sources.
        if sources.last().and_then(PollFd::revents).is_some_and(|events| events.contains(PollFlags::POLLIN)) {
            self.mailbox.reset_wakeup();
        }
        if complaints {
            self.links.handle_port_errors(Instant::now());
        }
        Ok(())
    }

    /// Handles a pause longer than the token timeout, in which the host or the process was stopped. The sockets still
    /// hold frames from that time, in which peers report that they no longer receive anything from this node. The ring
    /// would believe them and exclude the peers. So the frames are dropped, and only the links process the packets.
    fn drop_stale_frames(&mut self, now: Instant) -> io::Result<()> {
        for _ in 0..MAX_STALE_BATCHES {
            if !self.links.receive(now)? {
                break;
            }
        }
        self.links.drop_frames();
        self.step(now, Input::Wake);
        Ok(())
    }

    /// Processes everything that arrived over the links, in order.
    fn process_arrivals(&mut self, now: Instant) {
        while let Some(arrival) = self.links.next_arrival() {
            match arrival {
                Arrival::Frame { from, bytes } => self.step(now, Input::Frame { from, bytes }),
                Arrival::Introduction { from, bytes, refuses_key } => {
                    (self.on_event)(RingEvent::Introduction { from, bytes, refuses_key })
                }
                Arrival::Dismissal { from, bytes } => (self.on_event)(RingEvent::Dismissal { from, bytes }),
                Arrival::Up(peer) => self.step(now, Input::LinkUp(peer)),
                Arrival::Down(peer) => self.step(now, Input::LinkDown(peer)),
                Arrival::Event(event) => {
                    // Resolve the name again: the peer may have a new address. Fails if there are no names to resolve.
                    if let (LinkEvent::Down { .. }, Some(names)) = (&event, &self.names) {
                        let _ = names.send(());
                    }
                    (self.on_event)(RingEvent::Link(event));
                }
                Arrival::Warning(text) => (self.on_event)(RingEvent::Warning(text)),
            }
        }
    }

    /// Processes requests of other threads. Returns `None` to stop, otherwise the delay until the next call, if any.
    fn process_notes(&mut self, now: Instant) -> Option<Option<Duration>> {
        let ring = &self.ring;
        let taken = self.mailbox.take_pending(|| MAX_RING_QUEUE.saturating_sub(ring.queued_messages()));
        for message in taken.messages {
            self.step(now, Input::Multicast(message));
        }
        for note in taken.notes {
            match note {
                Note::Stop => return None,
                Note::Leave => {
                    if matches!(self.state, ThreadState::Running) {
                        self.state = ThreadState::Leaving(now + (3 * self.token).max(Duration::from_secs(2)));
                        self.step(now, Input::Leave);
                    }
                }
                Note::Reconfigure { era, accelerated_window, change } => {
                    (self.era, self.accelerated_window) = (era, accelerated_window);
                    self.reconfigure(now, *change);
                }
                Note::Renew(identity) => {
                    if let Err(reason) = self.links.replace_identity(now, *identity) {
                        tracing::error!("the links cannot use the new keys: {reason}");
                    }
                    self.process_arrivals(now);
                }
                Note::Introduce(to, bytes) => {
                    if matches!(self.state, ThreadState::Running) {
                        to.iter().for_each(|peer| self.links.introduce(now, peer, &bytes));
                    }
                }
                Note::Dismissals(dismissals) => {
                    self.links.set_dismissals(now, dismissals);
                    self.process_arrivals(now);
                }
                Note::Stored(number) => self.step(now, Input::RingNumberStored(number)),
                Note::NotStored => self.step(now, Input::RingNumberFailed),
                Note::Warning(text) => (self.on_event)(RingEvent::Warning(text)),
                Note::Status(answer) => answer(self.status(now)),
                Note::Pulse(answer) => {
                    self.step(now, Input::Wake);
                    answer(self.installed.clone().filter(|_| self.ring.is_operating()));
                }
                Note::Resolved { era, peer, links } if era == self.era => self.set_peer_addresses(now, &peer, links),
                Note::Resolved { .. } => {}
                Note::Names(names) => self.names = Some(names),
                Note::Unresolved { era, peer, name, reason } => {
                    if era == self.era && self.unresolved.insert((peer.clone(), name.clone())) {
                        (self.on_event)(RingEvent::Link(LinkEvent::Unresolved { peer, name, reason }));
                    }
                }
            }
        }
        Some(taken.more.then_some(MAILBOX_RETRY))
    }

    /// Applies new settings to the links, then to the ring.
    fn reconfigure(&mut self, now: Instant, change: LinkChange) {
        let (token, nodes) = (change.token, change.peers.clone());
        if let Err(reason) = self.links.apply_change(now, change) {
            let text = format!("cannot apply the new link settings, the previous ones stay active: {reason}");
            (self.on_event)(RingEvent::Warning(text));
            return;
        }
        (self.token, self.nodes) = (token, nodes);
        self.unresolved.retain(|(peer, _)| self.nodes.contains(peer));
        self.reconfigure_ring(now);
        self.process_arrivals(now);
    }

    /// Passes the current settings to the ring.
    fn reconfigure_ring(&mut self, now: Instant) {
        self.frame_limit = self.links.max_frame_size();
        self.step(
            now,
            Input::Reconfigure(Reconfiguration {
                nodes: self.nodes.clone(),
                token: self.token,
                accelerated_window: self.accelerated_window,
                frame_limit: self.frame_limit,
            }),
        );
    }

    /// Stores the addresses of a peer's links. Reports an address if this node has no socket of the same IP version.
    fn set_peer_addresses(&mut self, now: Instant, peer: &NodeId, links: Vec<Vec<SocketAddr>>) {
        let whole = links.iter().all(|addresses| !addresses.is_empty());
        match self.links.set_addresses(now, peer, links) {
            Some(other) => {
                let name = other.to_string();
                if self.unresolved.insert((peer.clone(), name.clone())) {
                    let reason = format!("its IP version differs from this node's address {}", self.local.ip());
                    (self.on_event)(RingEvent::Link(LinkEvent::Unresolved { peer: peer.clone(), name, reason }));
                }
            }
            None if whole => self.unresolved.retain(|(unresolved, _)| unresolved != peer),
            None => {}
        }
    }

    fn status(&self, now: Instant) -> RingThreadStatus {
        let ring = self.ring.status();
        RingThreadStatus {
            times: [ring.times.clone(), self.links.derived_times()].concat(),
            ring,
            peers: self.links.peer_statuses(now),
            counters: self.links.counters(),
            scheduling: self.scheduling,
            token: self.token,
            view: self.collector.view().cloned(),
            insight: self.collector.statistics(now),
        }
    }

    /// Runs one step of the ring and processes its outputs in order.
    fn step(&mut self, now: Instant, input: Input) {
        if matches!(self.state, ThreadState::Lingering(_)) {
            return;
        }
        let mut queued = false;
        self.collector.record_input(now, &input);
        let mut outputs = self.ring.step(now, input).into_iter();
        while let Some(output) = outputs.next() {
            self.collector.record_output(now, &output);
            match output {
                Output::Broadcast(bytes) => {
                    self.links.broadcast(now, &bytes);
                    queued = true;
                }
                Output::Send { to, bytes } => {
                    // First send what is already queued: this frame may be the token, and a token that overtakes data
                    // causes retransmissions.
                    if queued {
                        self.links.flush(now);
                    }
                    self.links.send(now, &to, bytes);
                    queued = true;
                    // A burst that follows the token must not delay it.
                    if outputs.len() >= BURST {
                        self.links.flush(now);
                    }
                }
                Output::Deliver(delivery) => (self.on_event)(RingEvent::Deliver(delivery)),
                Output::View(view) => {
                    self.installed = Some(view.ring.clone());
                    (self.on_event)(RingEvent::View(view));
                }
                Output::Notice(notice) => (self.on_event)(RingEvent::Notice(notice)),
                Output::StoreRingNumber(number) => {
                    // Cannot fail: the helper thread lives as long as this one.
                    let _ = self.keeper.send(number);
                }
                Output::Left => {
                    self.close_links(now);
                    return;
                }
            }
        }
        if queued {
            self.links.flush(now);
        }
    }

    fn close_links(&mut self, now: Instant) {
        self.links.close_for_leave(now);
        self.state = ThreadState::Lingering(now + LINGER);
        (self.on_event)(RingEvent::Left);
    }
}

impl Drop for MainLoop {
    fn drop(&mut self) {
        self.mailbox.close();
        if thread::panicking() {
            (self.on_event)(RingEvent::Failed(
                "the ring thread panicked: an internal invariant is violated".to_owned(),
            ));
            // Notify the peers, so that they need not wait for a timeout.
            self.links.close_for_failure(Instant::now());
        }
    }
}
