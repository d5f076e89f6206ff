//! One node of `cargo xtask bench ring`: a ring thread and a client thread that sends and measures.
//!
//! ```text
//! ring-bench keys DIR NAME...                      creates the keys of a cluster, one directory per node
//! ring-bench node DIR ME MTU NAME=ADDRESS...       runs a node: reads commands from stdin, writes replies to stdout
//! ```
//!
//! Commands and replies take one line each. The client for Corosync in this benchmark uses the same protocol:
//!
//! - `view N` is sent without a command whenever the view changes.
//! - `reset` clears the measurements. Reply: `ok`
//! - `flood SIZE MS WINDOW` sends as fast as the ring accepts messages, with at most WINDOW bytes (or 4 messages) of
//!   its own undelivered. Reply after the last one was delivered here: `sent N`
//! - `rate SIZE PER_SECOND MS` sends at this rate. Same reply.
//! - `report` returns what was delivered here since `reset`: `got MESSAGES NANOSECONDS P50 P99 P999`, the time from
//!   the first to the last message and latencies in nanoseconds, from the sender's call to the client thread here.

// This program only measures: an error ends it with a panic.
#![allow(clippy::print_stdout, clippy::print_stderr, clippy::disallowed_methods, clippy::unwrap_used)]

use bytes::Bytes;
use config::{LinkMode, NodeId};
use membership::{Delivery, Incarnation};
use membership_io::{
    Authority, Identity, MulticastError, RingEvent, RingHandle, RingThread, RingThreadOptions, SocketSource,
};
use std::collections::BTreeMap;
use std::io::{BufRead, Write};
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, UNIX_EPOCH};

/// Pause before the next attempt while the ring accepts no message or the window is full.
const RETRY_PAUSE: Duration = Duration::from_micros(200);

fn main() {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words.as_slice() {
        ["keys", dir, names @ ..] => create_keys(Path::new(dir), names),
        ["node", dir, me, mtu, nodes @ ..] => {
            run_node(Path::new(dir), me, mtu.parse().expect("MTU is a number"), nodes)
        }
        _ => panic!("see the top of the source for the arguments"),
    }
}

fn create_keys(dir: &Path, names: &[&str]) {
    let authority = Authority::create("bench").unwrap();
    for name in names {
        authority.issue(&NodeId::new(name).unwrap()).unwrap().save(&dir.join(name)).unwrap();
    }
}

/// Returns the time in nanoseconds, on a clock that all processes of a host share.
fn clock_nanos() -> u64 {
    u64::try_from(UNIX_EPOCH.elapsed().expect("the clock is past 1970").as_nanos()).expect(
        "64 bits suffice until the \
     year 2554",
    )
}

fn run_node(dir: &Path, me: &str, mtu: u16, nodes: &[&str]) {
    let nodes: BTreeMap<NodeId, Vec<String>> = nodes
        .iter()
        .map(|pair| pair.split_once('=').expect("NAME=ADDRESS"))
        .map(|(name, address)| (NodeId::new(name).unwrap(), vec![address.to_owned()]))
        .collect();
    let keys = dir.join(me);
    let me = NodeId::new(me).unwrap();
    let options = RingThreadOptions {
        cluster: "bench".to_owned(),
        settings: membership_io::RingSettings {
            nodes,
            port: 5405,
            token: Duration::from_secs(1),
            mtu: Some(mtu),
            versions: membership::VERSIONS,
            accelerated_window: config::ACCELERATED_WINDOW,
            link_mode: LinkMode::Passive,
            revoked: std::collections::BTreeSet::new(),
        },
        me: me.clone(),
        incarnation: Incarnation(clock_nanos()),
        seed: clock_nanos(),
        identity: Identity::load(&keys).unwrap(),
        bind: SocketSource::Configured,
        state_dir: keys.join("state"),
        last_view: 0,
        realtime: true,
    };
    let (sender, events) = channel();
    let lines = sender.clone();
    let on_event = Box::new(move |event| {
        // Cannot fail: the client thread runs until the process ends.
        let _ = sender.send(ClientInput::Ring(event));
    });
    let ring = RingThread::spawn(options, on_event).unwrap();
    std::thread::spawn(move || {
        for line in std::io::stdin().lock().lines().map_while(Result::ok) {
            if lines.send(ClientInput::Order(line)).is_err() {
                return;
            }
        }
        let _ = lines.send(ClientInput::End);
    });
    Client { me, ring, events, seen: DeliveryStats::default(), own: 0, ended: false, orders: Vec::new() }.run();
}

/// Input of the client thread.
enum ClientInput {
    Ring(RingEvent),
    Order(String),
    End,
}

struct Client {
    me: NodeId,
    ring: RingHandle,
    events: Receiver<ClientInput>,
    seen: DeliveryStats,
    /// Number of own messages that were delivered back.
    own: u64,
    ended: bool,
    orders: Vec<String>,
}

impl Client {
    fn run(mut self) {
        while !self.ended {
            self.process_input(Duration::from_secs(1));
            for order in std::mem::take(&mut self.orders) {
                let words: Vec<&str> = order.split_whitespace().collect();
                let number = |at: usize| words[at].parse::<u64>().expect("a number");
                match words[0] {
                    "reset" => {
                        self.seen = DeliveryStats::default();
                        print_line("ok");
                    }
                    "flood" => self.send_flood(number(1), number(2), number(3)),
                    "rate" => self.send_at_rate(number(1), number(2), number(3)),
                    "report" => print_line(&self.seen.report()),
                    other => panic!("unknown command {other:?}"),
                }
            }
        }
    }

    /// Processes pending input; waits up to `time_limit` for the first item.
    fn process_input(&mut self, time_limit: Duration) {
        let mut news = match self.events.recv_timeout(time_limit) {
            Ok(news) => Some(news),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => panic!("the ring thread has ended"),
        };
        while let Some(next) = news {
            match next {
                ClientInput::Order(line) => self.orders.push(line),
                ClientInput::End => self.ended = true,
                ClientInput::Ring(RingEvent::Deliver(delivery)) => {
                    self.own += u64::from(delivery.from == self.me);
                    self.seen.record_delivery(&delivery);
                }
                ClientInput::Ring(RingEvent::View(view)) => print_line(&format!("view {}", view.members.len())),
                ClientInput::Ring(RingEvent::Failed(text)) => panic!("{text}"),
                ClientInput::Ring(RingEvent::Link(_) | RingEvent::Left) => {}
                ClientInput::Ring(RingEvent::Introduction { .. } | RingEvent::Dismissal { .. }) => {}
                ClientInput::Ring(other) => eprintln!("{}: {other:?}", self.me),
            }
            news = self.events.try_recv().ok();
        }
    }

    fn send(&mut self, size: u64) -> bool {
        let mut message = vec![0x5a; usize::try_from(size).unwrap().max(16)];
        message[..8].copy_from_slice(&clock_nanos().to_le_bytes());
        match self.ring.multicast(Bytes::from(message)) {
            Ok(()) => true,
            Err(MulticastError::Full) => false,
            Err(other) => panic!("{other}"),
        }
    }

    fn send_flood(&mut self, size: u64, millis: u64, window: u64) {
        let most = (window / size).max(4);
        let (end, before, mut sent) = (clock_nanos() + millis * 1_000_000, self.own, 0);
        while clock_nanos() < end && !self.ended {
            if sent - (self.own - before) < most && self.send(size) {
                sent += 1;
                if sent % 32 == 0 {
                    self.process_input(Duration::ZERO);
                }
            } else {
                self.process_input(RETRY_PAUSE);
            }
        }
        self.await_deliveries(before, sent);
    }

    fn send_at_rate(&mut self, size: u64, per_second: u64, millis: u64) {
        let (begin, before, mut sent) = (clock_nanos(), self.own, 0);
        let step = 1_000_000_000 / per_second;
        while sent * step < millis * 1_000_000 && !self.ended {
            let due = begin + sent * step;
            match due.checked_sub(clock_nanos()) {
                Some(early) if early > 0 => self.process_input(Duration::from_nanos(early)),
                _ if self.send(size) => sent += 1,
                _ => self.process_input(RETRY_PAUSE),
            }
        }
        self.await_deliveries(before, sent);
    }

    fn await_deliveries(&mut self, before: u64, sent: u64) {
        while self.own - before < sent && !self.ended {
            self.process_input(Duration::from_secs(1));
        }
        print_line(&format!("sent {sent}"));
    }
}

fn print_line(line: &str) {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{line}").and_then(|()| out.flush()).expect("the benchmark reads stdout");
}

/// Statistics about the messages delivered here.
struct DeliveryStats {
    messages: u64,
    first: u64,
    last: u64,
    /// Histogram of latencies in nanoseconds, with 32 buckets per power of two.
    buckets: Vec<u64>,
}

impl Default for DeliveryStats {
    fn default() -> DeliveryStats {
        DeliveryStats { messages: 0, first: 0, last: 0, buckets: vec![0; 64 * 32] }
    }
}

impl DeliveryStats {
    fn record_delivery(&mut self, delivery: &Delivery) {
        let now = clock_nanos();
        let sent = u64::from_le_bytes(delivery.payload[..8].try_into().unwrap());
        if self.messages == 0 {
            self.first = now;
        }
        self.last = now;
        self.messages += 1;
        let taken = now.saturating_sub(sent).max(32);
        let doublings = taken.ilog2() - 5;
        let index = u64::from(doublings) * 32 + (taken >> doublings) - 32;
        self.buckets[usize::try_from(index).unwrap()] += 1;
    }

    /// Returns a quantile of the latencies; 990 thousandths is the 99th percentile.
    fn quantile(&self, thousandths: u64) -> u64 {
        let wanted = (self.messages * thousandths).div_ceil(1000);
        let mut count = 0;
        let index = self.buckets.iter().position(|bucket| {
            count += bucket;
            count >= wanted
        });
        let index = u64::try_from(index.unwrap_or(0)).unwrap();
        (index % 32 + 32) << (index / 32)
    }

    fn report(&self) -> String {
        let [p50, p99, p999] = [500, 990, 999].map(|share| self.quantile(share));
        format!("got {} {} {p50} {p99} {p999}", self.messages, self.last - self.first)
    }
}
