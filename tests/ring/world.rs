//! Simulates many rings on one virtual clock. Hosts crash, pause, are slow or have a full disk. The network loses,
//! repeats, delays and damages frames, and connections are cut.
//!
//! Times are in microseconds. All random numbers depend on the seed, so a seed always gives the same result.

use crate::checks::{Checks, MessageId, Violation, own_gaps_blame_nobody};
use crate::host::Host;
use crate::network::Network;
use bytes::Bytes;
use config::NodeId;
use fastrand::Rng;
use membership::frame::Frame;
use membership::{Delivery, Incarnation, Input, Notice, Output, Reconfiguration, Ring, RingOptions, View};
use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::time::{Duration, Instant};

/// Number of microseconds in a millisecond.
pub const MS: u64 = 1_000;
/// Suffix that makes node names long, so that a list of all members takes several packets.
pub const NAME_SUFFIX: &str = "-in-the-second-rack-of-the-third-row.datacenter.example.org";
/// Number of bytes at the start of a message that identify it.
const STAMP: usize = 24;
/// Maximum number of frames in the socket of a busy host. Further frames are lost.
const SOCKET_CAPACITY: usize = 4096;

/// Detail of the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    /// No trace, which is fastest.
    #[default]
    Nothing,
    /// Faults, views, and notices of the rings.
    Events,
    /// Events, and every frame.
    Frames,
}

/// The simulated cluster.
pub struct World {
    /// Virtual time since the start, in microseconds.
    pub now: u64,
    /// Rules for the rings.
    pub checks: Checks,
    /// Connections between the nodes.
    pub network: Network,
    /// Hosts, sorted by name.
    pub hosts: Vec<Host>,
    /// Random numbers for everything that the plan does not decide.
    pub rng: Rng,
    /// Number of ring steps so far.
    pub steps: u64,
    /// Number of frames sent so far.
    pub frames: u64,
    start_time: Instant,
    places: BTreeMap<NodeId, usize>,
    /// Notices of the rings, with the index of the host.
    pub notices: Vec<(usize, Notice)>,
    /// `true` if a member sends false frames, so that deliveries and views may break the rules.
    pub has_false_frames: bool,
    /// Duration of a write to disk, in microseconds.
    pub disk_delay: Range<u64>,
    queue: BTreeMap<(u64, u64), HostEvent>,
    counter: u64,
    /// Detail of the trace.
    pub detail: Detail,
    limit: usize,
    lines: VecDeque<String>,
}

/// Future event at a host: an input for the ring, or `None` for the ring's deadline.
#[derive(Debug)]
struct HostEvent {
    at: u64,
    order: u64,
    host: usize,
    incarnation: Incarnation,
    input: Option<Input>,
    /// Set while a frame waits in the socket of a busy host.
    waits: bool,
}

impl HostEvent {
    fn key(&self) -> (u64, u64) {
        (self.at, self.order)
    }
}

/// Options of a simulation.
#[derive(Clone, Debug)]
pub struct RingWorldOptions {
    /// Number of nodes.
    pub nodes: usize,
    /// Suffix of all node names. Long names make long frames.
    pub tail: &'static str,
    /// Token timeout.
    pub token: Duration,
    /// Maximum packet length, in bytes.
    pub frame_limit: usize,
    /// Maximum number of packets that follow the token at each visit.
    pub accelerated_window: u16,
}

impl RingWorldOptions {
    /// Returns the usual options for a number of nodes.
    pub fn new(nodes: usize) -> RingWorldOptions {
        let token = Duration::from_secs(1);
        RingWorldOptions { nodes, tail: "", token, frame_limit: 1200, accelerated_window: config::ACCELERATED_WINDOW }
    }
}

impl World {
    /// Creates a cluster in which no daemon runs yet.
    pub fn new(shape: &RingWorldOptions, seed: u64, start_time: Instant, detail: Detail, limit: usize) -> World {
        let name = |at: usize| NodeId::new(&format!("n{:02}{}", at + 1, shape.tail)).expect("a valid name");
        let names: Vec<NodeId> = (0..shape.nodes).map(name).collect();
        let RingWorldOptions { token, frame_limit, accelerated_window, .. } = *shape;
        let options =
            Reconfiguration { nodes: names.iter().cloned().collect(), token, accelerated_window, frame_limit };
        World {
            now: 0,
            checks: Checks::new(names.iter().cloned()),
            network: Network::new(shape.nodes),
            places: names.iter().enumerate().map(|(at, name)| (name.clone(), at)).collect(),
            hosts: names.into_iter().map(|name| Host::new(name, options.clone())).collect(),
            rng: Rng::with_seed(seed),
            steps: 0,
            frames: 0,
            start_time,
            notices: Vec::new(),
            has_false_frames: false,
            disk_delay: MS / 2..4 * MS,
            queue: BTreeMap::new(),
            counter: 0,
            detail,
            limit,
            lines: VecDeque::new(),
        }
    }

    /// Returns the last lines of the trace.
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(String::as_str)
    }

    // ---- events at hosts ----

    /// Returns the indices of hosts with a running daemon.
    pub fn running_hosts(&self) -> Vec<usize> {
        (0..self.hosts.len()).filter(|at| self.hosts[*at].ring.is_some()).collect()
    }

    /// Starts a daemon with a new incarnation.
    pub fn start(&mut self, at: usize) -> Result<(), Violation> {
        let incarnation = Incarnation(self.rng.u64(1..));
        let seed = self.rng.u64(..);
        let host = &mut self.hosts[at];
        let Reconfiguration { nodes, token, accelerated_window, frame_limit } = host.options.clone();
        let options = RingOptions {
            me: host.name.clone(),
            incarnation,
            nodes,
            token,
            accelerated_window,
            frame_limit,
            ring_number_floor: host.floor,
            seed,
        };
        let ring = Ring::new(options, self.start_time + Duration::from_micros(self.now));
        host.start_daemon(ring, incarnation, self.now);
        self.add_host_line(at, || format!("starts as {incarnation}"));
        self.step(at, Input::Wake)?;
        for other in self.running_hosts() {
            if other != at && self.network.is_open(at, other) && self.network.is_open(other, at) {
                let (here, there) = (self.hosts[at].name.clone(), self.hosts[other].name.clone());
                self.schedule_input(MS, at, Input::LinkUp(there));
                self.schedule_input(MS, other, Input::LinkUp(here));
            }
        }
        Ok(())
    }

    /// Changes the nodes and the token timeout that a host knows, also for the next start of its daemon.
    pub fn configure(&mut self, at: usize, nodes: &[usize], token: u64) {
        self.add_host_line(at, || format!("has {} nodes and a token timeout of {} ms", nodes.len(), token / MS));
        self.hosts[at].options.nodes = nodes.iter().map(|at| self.hosts[*at].name.clone()).collect();
        self.hosts[at].options.token = Duration::from_micros(token);
        self.schedule_input(0, at, Input::Reconfigure(self.hosts[at].options.clone()));
    }

    /// Crashes a daemon. If `noticed` is set, its peers are notified that the link is down.
    pub fn crash(&mut self, at: usize, noticed: bool) {
        self.add_host_line(at, || "crashes".to_owned());
        self.hosts[at].stop_daemon();
        for other in self.running_hosts() {
            if noticed && self.network.is_open(at, other) {
                let name = self.hosts[at].name.clone();
                self.schedule_input(MS, other, Input::LinkDown(name));
            }
        }
    }

    /// Lets a daemon leave the ring and stops it.
    pub fn leave(&mut self, at: usize) -> Result<(), Violation> {
        self.add_host_line(at, || "leaves".to_owned());
        self.step(at, Input::Leave)?;
        self.hosts[at].stop_daemon();
        Ok(())
    }

    /// Pauses a host for `time`. Frames to it wait in its socket. A longer pause in progress is not shortened.
    pub fn pause_host(&mut self, at: usize, time: u64) {
        self.add_host_line(at, || format!("pauses for {} ms", time / MS));
        let host = &mut self.hosts[at];
        host.frozen = host.frozen.max(self.now + time);
    }

    /// Sets the duration of each step of a host.
    pub fn set_step_time(&mut self, at: usize, cost: u64) {
        self.add_host_line(at, || format!("takes {cost} us for each step"));
        self.hosts[at].cost = cost;
    }

    /// Fills the disk of a host, or frees space on it.
    pub fn set_disk_full(&mut self, at: usize, full: bool) {
        self.add_host_line(at, || (if full { "has a full disk" } else { "has free disk space" }).to_owned());
        if let Some(number) = self.hosts[at].set_disk_full(full) {
            self.schedule_input(MS, at, Input::RingNumberStored(number));
        }
    }

    /// Notifies two hosts that the link between them is up, as happens some time after a cut is repaired.
    pub fn restore_link(&mut self, one: usize, other: usize) {
        let (here, there) = (self.hosts[one].name.clone(), self.hosts[other].name.clone());
        self.schedule_input(MS, one, Input::LinkUp(there));
        self.schedule_input(MS, other, Input::LinkUp(here));
    }

    /// Passes a message of `len` bytes from a client to the ring, unless the host is busy or the queue is full.
    pub fn multicast(&mut self, at: usize, len: usize) -> Result<(), Violation> {
        let (host, len) = (&self.hosts[at], len.max(STAMP));
        if host.free_at() > self.now || host.ring.as_ref().is_none_or(|ring| !ring.can_accept(len)) {
            return Ok(());
        }
        let incarnation = host.daemon_id();
        let number = self.checks.record_sent(&incarnation);
        let mut message = vec![fill_byte(number); len];
        for (place, value) in [at as u64, incarnation.1.0, number].into_iter().enumerate() {
            message[place * 8..place * 8 + 8].copy_from_slice(&value.to_be_bytes());
        }
        self.step(at, Input::Multicast(message.into()))
    }

    // ---- time ----

    /// Runs the simulation for `time`.
    pub fn run(&mut self, time: u64) -> Result<(), Violation> {
        self.run_until(time, |_| false).map(drop)
    }

    /// Runs until `done` returns `true`. Returns the time that this took, or `None` after `limit`.
    pub fn run_until(&mut self, limit: u64, done: impl Fn(&World) -> bool) -> Result<Option<u64>, Violation> {
        let began = self.now;
        while !done(self) {
            if self.queue.first_key_value().is_none_or(|(_, event)| event.at > began + limit) {
                self.now = began + limit;
                return Ok(None);
            }
            let (_, event) = self.queue.pop_first().expect("just seen");
            self.now = self.now.max(event.at);
            self.handle_event(event)?;
        }
        Ok(Some(self.now - began))
    }

    /// Runs until no host is paused.
    pub fn end_pauses(&mut self) -> Result<(), Violation> {
        self.run(self.hosts.iter().map(|host| host.frozen.saturating_sub(self.now)).max().unwrap_or(0))
    }

    fn handle_event(&mut self, mut event: HostEvent) -> Result<(), Violation> {
        let host = &mut self.hosts[event.host];
        if host.incarnation != event.incarnation || host.ring.is_none() {
            return Ok(());
        }
        let free = host.free_at();
        if free > self.now {
            // The event waits until the host is free. A full socket drops further frames.
            if !event.waits && matches!(event.input, Some(Input::Frame { .. })) {
                if host.waiting >= SOCKET_CAPACITY {
                    return Ok(());
                }
                host.waiting += 1;
                event.waits = true;
            }
            event.at = free;
            self.queue.insert(event.key(), event);
            return Ok(());
        }
        host.waiting -= usize::from(event.waits);
        match event.input {
            Some(input) => {
                if let Input::RingNumberStored(number) = input {
                    host.floor = host.floor.max(number);
                }
                self.step(event.host, input)
            }
            None if host.wake.is_some_and(|at| at <= self.now) => self.step(event.host, Input::Wake),
            // The ring has had other steps in the meantime, and its deadline has changed.
            None => Ok(()),
        }
    }

    fn push(&mut self, at: u64, host: usize, input: Option<Input>) {
        self.counter += 1;
        let incarnation = self.hosts[host].incarnation;
        let event = HostEvent { at, order: self.counter, host, incarnation, input, waits: false };
        self.queue.insert(event.key(), event);
    }

    fn schedule_input(&mut self, delay: u64, host: usize, input: Input) {
        self.push(self.now + delay, host, Some(input));
    }

    /// Passes an input to the ring of a host at once.
    pub fn step(&mut self, at: usize, input: Input) -> Result<(), Violation> {
        let now = self.start_time + Duration::from_micros(self.now);
        let leaves = matches!(input, Input::Leave);
        let host = &mut self.hosts[at];
        let Some(ring) = host.ring.as_mut() else { return Ok(()) };
        self.steps += 1;
        let outputs = ring.step(now, input);
        let wake = ring.deadline();
        host.start_step(self.now, micros(host.options.token) / 2);
        if !leaves && wake.is_none_or(|wake| wake <= now) {
            let text = format!("the ring of {} has no deadline, or one that has passed already", host.name);
            return Err(Violation { rule: "asks_to_be_called", text });
        }
        let wake = wake.map(|wake| micros(wake.saturating_duration_since(self.start_time)));
        if wake != host.wake {
            host.wake = wake;
            if let Some(wake) = wake {
                self.push(wake, at, None);
            }
        }
        outputs.into_iter().try_for_each(|output| self.handle_output(at, output))
    }

    // ---- outputs of the rings ----

    fn handle_output(&mut self, at: usize, output: Output) -> Result<(), Violation> {
        match output {
            Output::Send { to, bytes } => self.send(at, self.places[&to], &bytes),
            Output::Broadcast(bytes) => {
                (0..self.hosts.len()).filter(|to| *to != at).try_for_each(|to| self.send(at, to, &bytes))
            }
            Output::Deliver(_) if self.has_false_frames => Ok(()),
            Output::Deliver(delivery) => self.deliver(at, &delivery),
            Output::View(view) => {
                self.add_host_line(at, || {
                    let names = |names: Vec<&NodeId>| names.iter().map(|n| n.as_str()).collect::<Vec<_>>().join(" ");
                    let (all, along) = (view.members.keys().collect(), view.came_along.iter().collect());
                    format!("installs {}: {}; came along: {}", view.ring, names(all), names(along))
                });
                let checked = self.checks.check_view(&self.hosts[at].daemon_id(), &view);
                if self.has_false_frames { Ok(()) } else { checked }
            }
            Output::StoreRingNumber(number) => {
                let stored = self.hosts[at].store_number(number);
                // The number may be on disk long before the ring is notified.
                if stored && self.rng.bool() {
                    self.hosts[at].floor = self.hosts[at].floor.max(number);
                }
                if stored {
                    let delay = self.rng.u64(self.disk_delay.clone());
                    self.schedule_input(delay, at, Input::RingNumberStored(number));
                }
                Ok(())
            }
            Output::Notice(notice) => {
                self.add_host_line(at, || format!("notices {notice:?}"));
                let host = &self.hosts[at];
                let awake = Duration::from_micros(self.now - host.woke);
                own_gaps_blame_nobody(&host.name, awake, &notice).map(|()| self.notices.push((at, notice)))
            }
            Output::Left => Ok(()),
        }
    }

    fn deliver(&mut self, at: usize, delivery: &Delivery) -> Result<(), Violation> {
        const RULE: &str = "messages_arrive_whole";
        let field =
            |place: usize| Some(u64::from_be_bytes(delivery.payload.get(place * 8..place * 8 + 8)?.try_into().ok()?));
        let broken = || Violation {
            rule: RULE,
            text: format!("{} received the damaged message {:?}", self.hosts[at].name, delivery.payload),
        };
        let (Some(sender), Some(incarnation), Some(number)) = (field(0), field(1), field(2)) else {
            return Err(broken());
        };
        let torn = delivery.payload[STAMP..].iter().any(|byte| *byte != fill_byte(number));
        if torn {
            return Err(broken());
        }
        let sender = usize::try_from(sender).ok().and_then(|at| self.hosts.get(at)).ok_or_else(broken)?;
        let stamp = MessageId { sender: (sender.name.clone(), Incarnation(incarnation)), number };
        self.checks.check_delivery(&self.hosts[at].daemon_id(), delivery, &stamp)
    }

    fn send(&mut self, from: usize, to: usize, bytes: &Bytes) -> Result<(), Violation> {
        self.frames += 1;
        if bytes.len() > self.hosts[from].options.frame_limit || from == to {
            let text = format!("{} sends {} bytes to {}", self.hosts[from].name, bytes.len(), self.hosts[to].name);
            return Err(Violation { rule: "packets_fit", text });
        }
        if self.detail >= Detail::Frames {
            let line = format!("    {} to {}: {:?}", self.hosts[from].name, self.hosts[to].name, Frame::decode(bytes));
            self.add_line(&line);
        }
        let is_lost = self.network.loses_data == Some(from) && matches!(Frame::decode(bytes), Ok(Frame::Data(_)));
        if is_lost || self.hosts[to].ring.is_none() {
            return Ok(());
        }
        for copy in self.network.draw_arrivals(&mut self.rng, from, to).into_iter().flatten() {
            let bytes = if copy.damaged { damage_frame(&mut self.rng, bytes) } else { Some(bytes.clone()) };
            if let Some(bytes) = bytes {
                let from = self.hosts[from].name.clone();
                self.schedule_input(copy.after, to, Input::Frame { from, bytes });
            }
        }
        Ok(())
    }

    // ---- state ----

    /// Returns `true` if exactly the running nodes are in one view, all of them in the Operate phase.
    pub fn is_one_view(&self) -> bool {
        self.is_view_of(&self.running_hosts())
    }

    /// Returns `true` if exactly these hosts are in one view, all of them in the Operate phase.
    pub fn is_view_of(&self, hosts: &[usize]) -> bool {
        let Some(first) = hosts.first().and_then(|at| self.view(*at)) else { return false };
        first.members.keys().eq(hosts.iter().map(|at| &self.hosts[*at].name))
            && hosts.iter().all(|at| self.view(*at).is_some_and(|view| view.ring == first.ring))
            && hosts.iter().all(|at| self.is_operating(*at))
    }

    /// Returns the view of the last daemon of a host.
    pub fn view(&self, at: usize) -> Option<&View> {
        self.checks.view(&self.hosts[at].daemon_id())
    }

    /// Returns `true` if the ring of this host is in the Operate phase.
    pub fn is_operating(&self, at: usize) -> bool {
        self.hosts[at].ring.as_ref().is_some_and(|ring| ring.status().phase == "operate")
    }

    /// Returns the number of messages from running nodes that have not been delivered to their senders.
    pub fn outstanding(&self) -> u64 {
        self.running_hosts().iter().map(|at| self.checks.outstanding(&self.hosts[*at].daemon_id())).sum()
    }

    /// Adds a line about a host to the trace.
    pub fn add_host_line(&mut self, at: usize, what: impl FnOnce() -> String) {
        if self.detail == Detail::Nothing {
            return;
        }
        let line = what();
        self.add_line(&format!("{} {line}", self.hosts[at].name));
    }

    /// Adds a line to the trace.
    pub fn add_line(&mut self, what: &str) {
        if self.detail == Detail::Nothing {
            return;
        }
        if self.lines.len() >= self.limit {
            self.lines.pop_front();
        }
        self.lines.push_back(format!("{:>8}.{:03} ms  {what}", self.now / MS, self.now % MS));
    }
}

/// Damages a frame. Returns `None` if the result is still a valid frame, because authenticated links would not deliver
/// that. Invalid frames are delivered, because a ring must be able to handle them.
fn damage_frame(rng: &mut Rng, bytes: &Bytes) -> Option<Bytes> {
    let mut damaged = bytes.to_vec();
    if rng.bool() {
        damaged.truncate(rng.usize(..damaged.len()));
    } else {
        let at = rng.usize(..damaged.len());
        damaged[at] ^= rng.u8(1..);
    }
    let damaged = Bytes::from(damaged);
    Frame::decode(&damaged).is_err().then_some(damaged)
}

fn fill_byte(number: u64) -> u8 {
    number.to_le_bytes()[0]
}

/// Returns microseconds, rounded up, because a ring that is called too early must be called again.
fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_nanos().div_ceil(1_000)).unwrap_or(u64::MAX)
}
