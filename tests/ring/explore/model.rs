//! A small cluster that can be copied: its rings, the frames in transit, and the events that may happen next.
//!
//! Without faults, frames between two nodes arrive in order, and timers expire only when no frame is in transit. Frames
//! of different pairs arrive in any order. All nodes share one clock.

use bytes::Bytes;
use config::NodeId;
use membership::{Incarnation, Input, Output, Ring, RingOptions};
use rings::checks::{Checks, MessageId, Violation};
use std::collections::{BTreeMap, VecDeque};
use std::fmt::{self, Write};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Remaining numbers of faults, crashes and messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// Lost, repeated or reordered frames, and timers that expire before frames arrive.
    pub faults: u8,
    /// Crashes of daemons.
    pub crashes: u8,
    /// Messages from clients.
    pub messages: u8,
}

/// Event that may happen next. Nodes are identified by their index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The first frame in transit from one node to the other arrives.
    Deliver(u8, u8),
    /// The second frame arrives before the first.
    Overtake(u8, u8),
    /// The first frame arrives, and will arrive once more.
    Repeat(u8, u8),
    /// The first frame is lost.
    Lose(u8, u8),
    /// The deadline of this node's ring expires.
    Wake(u8),
    /// The daemon of this node crashes. `true` if its peers are notified.
    Crash(u8, bool),
    /// The daemon of this node starts again.
    Restart(u8),
    /// A client of this node sends a message.
    Say(u8),
}

/// State of one node.
#[derive(Clone)]
struct ModelNode {
    ring: Option<Arc<Ring>>,
    incarnation: Incarnation,
    floor: u64,
    /// Hash of the ring, updated after each step.
    print: u128,
}

/// State of the small cluster.
#[derive(Clone)]
pub struct Model {
    hosts: Vec<ModelNode>,
    wires: BTreeMap<(u8, u8), VecDeque<Bytes>>,
    checks: Arc<Checks>,
    checked: u128,
    now: Instant,
    /// Faults, crashes and messages that may still happen.
    pub budget: Budget,
    start_time: Instant,
}

/// Token timeout. Its value does not matter, as virtual time jumps from event to event.
const TOKEN: Duration = Duration::from_millis(300);
/// Length of all messages, in bytes.
const STAMP: usize = 24;

fn node_name(at: u8) -> NodeId {
    NodeId::new(&format!("n{at}")).expect("a valid name")
}

impl Model {
    /// Creates a cluster in which all nodes have just started.
    pub fn new(nodes: u8, budget: Budget, start_time: Instant) -> Result<Model, Violation> {
        let host = |_| ModelNode { ring: None, incarnation: Incarnation(0), floor: 0, print: 0 };
        let checks = Checks::new((0..nodes).map(node_name));
        let mut model = Model {
            hosts: (0..nodes).map(host).collect(),
            wires: BTreeMap::new(),
            checks: Arc::new(checks),
            checked: 0,
            now: start_time,
            budget,
            start_time,
        };
        (0..nodes).try_for_each(|at| model.start(at))?;
        Ok(model)
    }

    /// Runs the cluster for `time` without faults, then sets a new budget.
    pub fn run_for(mut self, time: Duration, budget: Budget) -> Result<Model, Violation> {
        let end = self.now + time;
        while let Some(action) = self.faultless_action().filter(|_| self.now < end) {
            self.apply(action)?;
        }
        self.budget = budget;
        Ok(self)
    }

    // ---- possible events ----

    /// Returns all events that may happen next.
    pub fn actions(&self) -> Vec<Action> {
        let mut actions = Vec::new();
        let Budget { faults, crashes, messages } = self.budget;
        for ((from, to), frames) in &self.wires {
            actions.push(Action::Deliver(*from, *to));
            if faults > 0 {
                actions.push(Action::Lose(*from, *to));
                actions.push(Action::Repeat(*from, *to));
                if frames.len() > 1 {
                    actions.push(Action::Overtake(*from, *to));
                }
            }
        }
        let next = self.next_wake();
        for (at, host) in (0u8..).zip(&self.hosts) {
            let Some(_) = &host.ring else {
                actions.push(Action::Restart(at));
                continue;
            };
            match self.wires.is_empty() {
                true if next == Some(at) => actions.push(Action::Wake(at)),
                false if faults > 0 => actions.push(Action::Wake(at)),
                _ => {}
            }
            if crashes > 0 {
                actions.extend([true, false].map(|noticed| Action::Crash(at, noticed)));
            }
            if messages > 0 {
                actions.push(Action::Say(at));
            }
        }
        actions
    }

    /// Returns the next event without faults: a frame arrives, a crashed node restarts, or the first timer expires.
    pub fn faultless_action(&self) -> Option<Action> {
        if let Some((from, to)) = self.wires.keys().next() {
            return Some(Action::Deliver(*from, *to));
        }
        let down = (0u8..).zip(&self.hosts).find(|(_, host)| host.ring.is_none());
        down.map(|(at, _)| Action::Restart(at)).or_else(|| self.next_wake().map(Action::Wake))
    }

    fn next_wake(&self) -> Option<u8> {
        let wakes = (0u8..).zip(&self.hosts).filter_map(|(at, host)| Some((host.ring.as_ref()?.deadline()?, at)));
        wakes.min().map(|(_, at)| at)
    }

    /// Applies an event. Fails with the first violation.
    pub fn apply(&mut self, action: Action) -> Result<(), Violation> {
        match action {
            Action::Deliver(from, to) => {
                let frame = self.take_frame(from, to, 0);
                self.deliver_frame(from, to, frame)
            }
            Action::Overtake(from, to) => {
                self.budget.faults -= 1;
                let frame = self.take_frame(from, to, 1);
                self.deliver_frame(from, to, frame)
            }
            Action::Repeat(from, to) => {
                self.budget.faults -= 1;
                let frame = self.wires[&(from, to)].front().cloned();
                self.deliver_frame(from, to, frame)
            }
            Action::Lose(from, to) => {
                self.budget.faults -= 1;
                drop(self.take_frame(from, to, 0));
                Ok(())
            }
            Action::Wake(at) => {
                let fault = !self.wires.is_empty();
                self.budget.faults = self.budget.faults.saturating_sub(u8::from(fault));
                let due = self.hosts[usize::from(at)].ring.as_ref().and_then(|ring| ring.deadline());
                self.now = due.map_or(self.now, |due| self.now.max(due));
                self.step(at, Input::Wake)
            }
            Action::Crash(at, noticed) => {
                self.budget.crashes -= 1;
                self.crash(at, noticed)
            }
            Action::Restart(at) => self.start(at),
            Action::Say(at) => {
                self.budget.messages -= 1;
                self.send_message(at)
            }
        }
    }

    fn take_frame(&mut self, from: u8, to: u8, place: usize) -> Option<Bytes> {
        let frames = self.wires.get_mut(&(from, to))?;
        let frame = frames.remove(place);
        if frames.is_empty() {
            self.wires.remove(&(from, to));
        }
        frame
    }

    fn deliver_frame(&mut self, from: u8, to: u8, bytes: Option<Bytes>) -> Result<(), Violation> {
        bytes.map_or(Ok(()), |bytes| self.step(to, Input::Frame { from: node_name(from), bytes }))
    }

    fn start(&mut self, at: u8) -> Result<(), Violation> {
        let nodes = (0u8..).zip(&self.hosts).map(|(at, _)| node_name(at)).collect();
        let host = &mut self.hosts[usize::from(at)];
        host.incarnation = Incarnation(host.incarnation.0 + 1 + 100 * u64::from(at));
        let options = RingOptions {
            me: node_name(at),
            incarnation: host.incarnation,
            nodes,
            token: TOKEN,
            accelerated_window: config::ACCELERATED_WINDOW,
            frame_limit: 1200,
            ring_number_floor: host.floor,
            seed: host.incarnation.0,
        };
        host.ring = Some(Arc::new(Ring::new(options, self.now)));
        self.step(at, Input::Wake)
    }

    /// Crashes a daemon. Frames to it are lost, frames from it still arrive.
    fn crash(&mut self, at: u8, noticed: bool) -> Result<(), Violation> {
        self.hosts[usize::from(at)].ring = None;
        self.wires.retain(|(_, to), _| *to != at);
        let others = (0u8..).zip(&self.hosts).filter(|(_, host)| noticed && host.ring.is_some()).map(|(at, _)| at);
        others.collect::<Vec<_>>().into_iter().try_for_each(|other| self.step(other, Input::LinkDown(node_name(at))))
    }

    fn send_message(&mut self, at: u8) -> Result<(), Violation> {
        let incarnation = (node_name(at), self.hosts[usize::from(at)].incarnation);
        let number = Arc::make_mut(&mut self.checks).record_sent(&incarnation);
        let words = [u64::from(at), incarnation.1.0, number].map(u64::to_be_bytes);
        self.step(at, Input::Multicast(words.concat().into()))
    }

    // ---- outputs of the rings ----

    fn step(&mut self, at: u8, input: Input) -> Result<(), Violation> {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            let host = &mut self.hosts[usize::from(at)];
            let Some(ring) = host.ring.as_mut() else { return Ok(()) };
            let ring = Arc::make_mut(ring);
            let outputs = ring.step(self.now, input);
            if ring.deadline().is_none_or(|due| due <= self.now) {
                return Err(Violation { rule: "asks_to_be_called", text: format!("n{at}") });
            }
            host.print = hash_text(format_args!("{ring:?}"));
            for output in outputs {
                match output {
                    // Disks are fast in this model. The simulation also has slow ones.
                    Output::StoreRingNumber(number) => {
                        let host = &mut self.hosts[usize::from(at)];
                        host.floor = host.floor.max(number);
                        inputs.push_back(Input::RingNumberStored(number));
                    }
                    output => self.output(at, output)?,
                }
            }
        }
        Ok(())
    }

    fn output(&mut self, at: u8, output: Output) -> Result<(), Violation> {
        match output {
            Output::Send { to, bytes } => {
                let places = (0u8..).zip(&self.hosts).map(|(at, _)| at);
                let to = places.filter(|at| node_name(*at) == to).collect::<Vec<_>>();
                to.into_iter().for_each(|to| self.send(at, to, bytes.clone()));
            }
            Output::Broadcast(bytes) => {
                let others = (0u8..).zip(&self.hosts).map(|(at, _)| at).filter(|to| *to != at);
                others.collect::<Vec<_>>().into_iter().for_each(|to| self.send(at, to, bytes.clone()));
            }
            Output::Deliver(delivery) => {
                let field =
                    |place: usize| u64::from_be_bytes(delivery.payload[place * 8..][..8].try_into().expect("8"));
                if delivery.payload.len() != STAMP {
                    return Err(Violation { rule: "messages_arrive_whole", text: format!("n{at}") });
                }
                let sender = node_name(u8::try_from(field(0)).unwrap_or(u8::MAX));
                let stamp = MessageId { sender: (sender, Incarnation(field(1))), number: field(2) };
                let incarnation = (node_name(at), self.hosts[usize::from(at)].incarnation);
                Arc::make_mut(&mut self.checks).check_delivery(&incarnation, &delivery, &stamp)?;
                self.checked = hash_text(format_args!("{:?}", self.checks));
            }
            Output::View(view) => {
                let incarnation = (node_name(at), self.hosts[usize::from(at)].incarnation);
                Arc::make_mut(&mut self.checks).check_view(&incarnation, &view)?;
                self.checked = hash_text(format_args!("{:?}", self.checks));
            }
            _ => {}
        }
        Ok(())
    }

    fn send(&mut self, from: u8, to: u8, bytes: Bytes) {
        if self.hosts[usize::from(to)].ring.is_some() {
            self.wires.entry((from, to)).or_default().push_back(bytes);
        }
    }

    // ---- state ----

    /// Returns `true` if all nodes run in one view and all messages have been delivered to their senders.
    pub fn is_recovered(&self) -> bool {
        let view = |at: u8| self.checks.view(&(node_name(at), self.hosts[usize::from(at)].incarnation));
        let all = (0u8..).zip(&self.hosts);
        let mut all = all.map(|(at, host)| {
            let stands = host.ring.as_ref().is_some_and(|ring| ring.status().phase == "operate");
            let whole = view(at).is_some_and(|view| view.members.len() == self.hosts.len());
            stands && whole && self.checks.outstanding(&(node_name(at), host.incarnation)) == 0
        });
        all.all(|settled| settled)
    }

    /// Returns a hash of the cluster's state.
    pub fn state_hash(&self) -> u128 {
        let mut sum = Fnv(self.checked ^ u128::from(self.budget.faults));
        sum.add_word(u64::from(self.budget.crashes) << 8 | u64::from(self.budget.messages));
        sum.add_word(u64::try_from((self.now - self.start_time).as_nanos()).unwrap_or(u64::MAX));
        for host in &self.hosts {
            sum.0 ^= if host.ring.is_some() { host.print } else { 1 };
            sum.add_word(host.incarnation.0 ^ host.floor << 32);
        }
        for ((from, to), frames) in &self.wires {
            sum.add_word(u64::from(*from) << 8 | u64::from(*to));
            frames.iter().for_each(|frame| sum.add_bytes(frame));
        }
        sum.0
    }

    /// Returns the virtual time since the start.
    pub fn elapsed(&self) -> Duration {
        self.now - self.start_time
    }
}

/// FNV-1a over 128 bits.
struct Fnv(u128);

impl Fnv {
    fn add_word(&mut self, word: u64) {
        self.add_bytes(&word.to_le_bytes());
    }

    fn add_bytes(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            let word = u128::from(u64::from_le_bytes(word)) | (chunk.len() as u128) << 64;
            self.0 = (self.0 ^ word).wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b).rotate_left(61);
        }
    }
}

impl Write for Fnv {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.add_bytes(text.as_bytes());
        Ok(())
    }
}

/// Returns a hash of formatted text.
fn hash_text(value: fmt::Arguments<'_>) -> u128 {
    let mut sum = Fnv(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d);
    sum.write_fmt(value).expect("hashing cannot fail");
    sum.0
}
