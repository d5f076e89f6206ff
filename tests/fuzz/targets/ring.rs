//! Invalid frames from other members, sent to a ring that has a view.
//!
//! An input consists of records: type (u8), length (u16, little endian), bytes. The ring is the first of three. Each
//! input gets a fresh copy of it, so that all inputs start from the same state.

use super::{BINARY, KIB, Target, ms};
use bytes::Bytes;
use config::NodeId;
use membership::{Incarnation, Input, Output, Ring, RingOptions};
use std::collections::{BTreeMap, VecDeque};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

/// Suffix that makes node names long, so that a list of all members takes several packets.
const NAME_SUFFIX: &str = "-in-the-second-rack-of-the-third-row.datacenter.example.org";
const FRAME_LIMIT: usize = 512;
/// Maximum number of bytes that a ring may send after one input: retransmissions for a view, and a token visit.
const MAX_SENT: usize = 2 * 1024 * KIB;
/// Record types for frames from the second and the third member.
const SECOND: u8 = 0;
const THIRD: u8 = 1;

pub(super) fn target() -> Target {
    Target { name: "ring", run, examples, memory: (1280 * KIB, 256), time: (ms(200), ms(100)), ..BINARY }
}

fn node(index: usize) -> NodeId {
    NodeId::new(&format!("n{index}{NAME_SUFFIX}")).expect("a valid name")
}

/// The first of three rings in an established view, and the frames that it received later, with their senders.
struct EstablishedRing {
    ring: Ring,
    now: Instant,
    heard: Vec<(usize, Bytes)>,
}

fn established_ring() -> &'static EstablishedRing {
    static STANDING: OnceLock<EstablishedRing> = OnceLock::new();
    STANDING.get_or_init(|| {
        let mut trio = Trio::new();
        trio.run(Duration::from_millis(600));
        let (ring, now) = (trio.rings[&node(1)].clone(), trio.now);
        assert_eq!(ring.status().phase, "operate", "three rings without faults form a view");
        trio.heard.clear();
        for (len, from) in [(10, 2), (3000, 3), (700, 2), (1, 3)] {
            trio.step(&node(from), Input::Multicast(vec![7; len].into()));
        }
        trio.run(Duration::from_millis(20));
        // Members that form a new view send frames that do not occur in an established one.
        trio.step(&node(3), Input::LinkDown(node(1)));
        trio.run(Duration::from_millis(60));
        trio.step(&node(2), Input::Leave);
        trio.run(Duration::from_millis(10));
        EstablishedRing { ring, now, heard: trio.heard }
    })
}

/// Three rings, connected by a network without losses.
struct Trio {
    rings: BTreeMap<NodeId, Ring>,
    now: Instant,
    wire: VecDeque<(NodeId, NodeId, Bytes)>,
    heard: Vec<(usize, Bytes)>,
}

impl Trio {
    fn new() -> Trio {
        let now = Instant::now();
        let nodes: Vec<NodeId> = (1..=3).map(node).collect();
        let ring = |(index, me): (usize, &NodeId)| {
            let options = RingOptions {
                me: me.clone(),
                incarnation: Incarnation(100 + index as u64),
                nodes: nodes.iter().cloned().collect(),
                token: Duration::from_millis(300),
                accelerated_window: config::ACCELERATED_WINDOW,
                frame_limit: FRAME_LIMIT,
                ring_number_floor: 0,
                seed: 1,
            };
            (me.clone(), Ring::new(options, now))
        };
        Trio { rings: nodes.iter().enumerate().map(ring).collect(), now, wire: VecDeque::new(), heard: Vec::new() }
    }

    fn run(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            while let Some((from, to, bytes)) = self.wire.pop_front() {
                if to == node(1) {
                    self.heard.push((if from == node(2) { 2 } else { 3 }, bytes.clone()));
                }
                self.step(&to, Input::Frame { from, bytes });
            }
            self.now += Duration::from_millis(1);
            for me in self.rings.keys().cloned().collect::<Vec<_>>() {
                if self.rings[&me].deadline().is_some_and(|at| at <= self.now) {
                    self.step(&me, Input::Wake);
                }
            }
        }
    }

    fn step(&mut self, me: &NodeId, input: Input) {
        let ring = self.rings.get_mut(me).expect("one of three");
        for output in ring.step(self.now, input) {
            match output {
                Output::Send { to, bytes } => self.wire.push_back((me.clone(), to, bytes)),
                Output::Broadcast(bytes) => {
                    let others = self.rings.keys().filter(|to| *to != me);
                    self.wire.extend(others.map(|to| (me.clone(), to.clone(), bytes.clone())));
                }
                Output::StoreRingNumber(number) => self.confirm_ring_number(me, number),
                _ => {}
            }
        }
    }

    fn confirm_ring_number(&mut self, me: &NodeId, number: u64) {
        self.step(&me.clone(), Input::RingNumberStored(number));
    }
}

/// Returns the recorded frames as examples for the target `frame`.
pub(super) fn frames() -> Vec<Vec<u8>> {
    let mut frames: Vec<Vec<u8>> = established_ring().heard.iter().map(|(_, bytes)| bytes.to_vec()).collect();
    frames.dedup_by_key(|frame| frame.first_chunk::<8>().copied());
    frames
}

fn encode_record(what: u8, bytes: &[u8]) -> Vec<u8> {
    let len = u16::try_from(bytes.len()).expect("shorter than the frame limit");
    [&[what], len.to_le_bytes().as_slice(), bytes].concat()
}

fn examples() -> Vec<Vec<u8>> {
    let of = |(from, bytes): &(usize, Bytes)| encode_record(if *from == 2 { SECOND } else { THIRD }, bytes);
    let all: Vec<Vec<u8>> = established_ring().heard.iter().map(of).collect();
    let pieces = all.chunks(6).map(<[Vec<u8>]>::concat);
    pieces.chain([all.iter().take(60).flatten().copied().collect()]).collect()
}

fn run(mut input: &[u8]) -> Result<(), String> {
    let EstablishedRing { ring, now, .. } = established_ring();
    let (mut ring, mut now) = (ring.clone(), *now);
    while let Some((&[what, low, high], rest)) = input.split_first_chunk::<3>() {
        let len = usize::from(u16::from_le_bytes([low, high]));
        let (bytes, rest) = rest.split_at(len.min(rest.len()));
        input = rest;
        let frame = |from| Input::Frame { from: node(from), bytes: Bytes::copy_from_slice(bytes) };
        let next = match what % 12 {
            THIRD | 3 | 5 => frame(3),
            6 => Input::Multicast(Bytes::copy_from_slice(bytes)),
            7 => Input::LinkDown(node(2)),
            8 => Input::LinkUp(node(2)),
            9 => Input::RingNumberStored(u64::from(low)),
            10 | 11 => {
                now += Duration::from_millis(u64::from(low));
                Input::Wake
            }
            _ => frame(2),
        };
        let outputs = ring.step(now, next);
        if ring.deadline().is_none_or(|at| at <= now) {
            return Err("the ring has no deadline, or one that has passed already".to_owned());
        }
        let size = |output: &Output| match output {
            Output::Send { bytes, .. } | Output::Broadcast(bytes) => bytes.len(),
            _ => 0,
        };
        if let Some(long) = outputs.iter().map(size).find(|size| *size > FRAME_LIMIT) {
            return Err(format!("packet too long: {long} bytes, limit {FRAME_LIMIT}"));
        }
        if outputs.iter().map(size).sum::<usize>() > MAX_SENT {
            return Err(format!("the ring sent more than {MAX_SENT} bytes after one input"));
        }
    }
    Ok(())
}
