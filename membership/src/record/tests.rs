//! Tests that a replay repeats the recorded steps, also from the middle of a run, and that it detects changes.

use super::*;
use crate::frame;
use crate::ring::{MAX_MESSAGE, RingOptions};
use crate::view::Incarnation;
use config::NodeId;
use std::collections::{BTreeMap, VecDeque};

const MS: Duration = Duration::from_millis(1);

fn node(index: usize) -> NodeId {
    NodeId::new(&format!("n{index}")).unwrap()
}

fn about() -> RecordOrigin {
    RecordOrigin { release: "1".to_owned(), node: node(1), reason: "a test".to_owned(), written_ms: 0 }
}

/// Two connected rings. The first one is recorded.
struct Pair {
    rings: BTreeMap<NodeId, Ring>,
    recorder: Recorder,
    now: Instant,
    wire: VecDeque<(NodeId, NodeId, Bytes)>,
}

impl Pair {
    fn new(limit: usize) -> Pair {
        #[expect(clippy::disallowed_methods, reason = "any instant will do as the beginning of virtual time")]
        let now = Instant::now();
        let ring = |index| {
            let options = RingOptions {
                me: node(index),
                incarnation: Incarnation(index as u64),
                nodes: [node(1), node(2)].into(),
                token: 300 * MS,
                accelerated_window: config::ACCELERATED_WINDOW,
                frame_limit: 1200,
                ring_number_floor: 0,
                seed: 7,
            };
            (node(index), Ring::new(options, now))
        };
        let rings = BTreeMap::from([ring(1), ring(2)]);
        let recorder = Recorder::new(&rings[&node(1)], limit);
        Pair { rings, recorder, now, wire: VecDeque::new() }
    }

    fn step(&mut self, me: &NodeId, input: Input) {
        let Some(ring) = self.rings.get_mut(me) else { return };
        let outputs =
            if *me == node(1) { self.recorder.step(ring, self.now, input) } else { ring.step(self.now, input) };
        let other = if *me == node(1) { node(2) } else { node(1) };
        for output in outputs {
            match output {
                Output::Send { bytes, .. } | Output::Broadcast(bytes) => {
                    self.wire.push_back((me.clone(), other.clone(), bytes));
                }
                Output::StoreRingNumber(number) => self.step(me, Input::RingNumberStored(number)),
                _ => {}
            }
        }
    }

    fn run(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            while let Some((from, to, bytes)) = self.wire.pop_front() {
                self.step(&to, Input::Frame { from, bytes });
            }
            self.now += MS;
            for me in [node(1), node(2)] {
                if self.rings.get(&me).and_then(Ring::deadline).is_some_and(|at| at <= self.now) {
                    self.step(&me, Input::Wake);
                }
            }
        }
    }

    fn recording(&self) -> Recording {
        self.recorder.recording(about())
    }
}

/// Runs a start, traffic in both directions, and the loss of the second node.
fn scenario(limit: usize) -> Pair {
    let mut pair = Pair::new(limit);
    pair.run(300 * MS);
    for round in 0..20 {
        for (from, len) in [(1, 10), (2, 30_000), (1, 3000)] {
            pair.step(&node(from), Input::Multicast(vec![0xa5; len + round].into()));
        }
        pair.run(20 * MS);
    }
    // The second node is lost while it sends a message.
    pair.step(&node(2), Input::Multicast(vec![0xa5; 500_000].into()));
    pair.run(2 * MS);
    pair.rings.remove(&node(2));
    pair.run(1000 * MS);
    pair
}

/// Returns the number of steps that match the recording, and the first step that does not.
fn play(recording: &Recording) -> (u64, Option<u64>) {
    let mut same = 0;
    for step in Replay::new(recording).unwrap() {
        let step = step.unwrap();
        if !step.same {
            return (same, Some(step.number));
        }
        same += 1;
    }
    (same, None)
}

#[test]
fn what_was_recorded_from_the_start_is_done_again() {
    let recording = scenario(DEFAULT_RECORD_LIMIT).recording();
    assert_eq!(recording.began, Duration::ZERO);
    let again = Recording::decode(&recording.encode()).unwrap();
    assert_eq!((&again.about, again.began, again.steps()), (&recording.about, recording.began, recording.steps()));
    let (steps, diverged) = play(&again);
    assert!(steps > 500 && diverged.is_none(), "{steps} steps, then {diverged:?}");
}

#[test]
fn a_recording_in_many_pieces_is_one_file() {
    let mut pair = Pair::new(DEFAULT_RECORD_LIMIT);
    for _ in 0..600 {
        pair.step(&node(2), Input::Multicast(vec![0xa5; 3000].into()));
        pair.run(MS);
    }
    let recording = pair.recording();
    assert!(recording.steps.len() > 2, "{} pieces", recording.steps.len());
    let again = Recording::decode(&recording.encode()).unwrap();
    assert!(again.steps() == recording.steps() && again.encode() == recording.encode());
    assert_eq!(play(&recording), play(&again));
    assert_eq!(play(&recording).1, None);
}

#[test]
fn a_recording_begins_in_the_middle_and_is_done_again_from_there() {
    // A chapter can end at any time: while messages are in transit, partly sent, or queued.
    for limit in (500..20_000).step_by(700) {
        let pair = scenario(limit);
        let recording = pair.recording();
        assert!(recording.began > Duration::ZERO, "limit {limit}");
        assert!(recording.steps().len() < limit + 4000, "limit {limit}: {} bytes", recording.steps().len());
        assert!(recording.steps().len() >= limit / 2, "limit {limit}: at least half of the limit is used");
        let (steps, diverged) = play(&recording);
        assert!(steps > 0 && diverged.is_none(), "limit {limit}: {steps} steps, then {diverged:?}");
        let mut replay = Replay::new(&recording).unwrap();
        assert_eq!(replay.by_ref().map(|step| step.unwrap().at).last(), Some(pair.recorder.last));
        let (now, then) = (pair.rings[&node(1)].status(), replay.status());
        assert_eq!((now.phase, now.silence, now.queued), (then.phase, then.silence, then.queued));
    }
}

#[test]
fn the_content_of_messages_is_in_no_recording() {
    for limit in [1000, 5000, DEFAULT_RECORD_LIMIT] {
        let mut pair = scenario(limit);
        // Recordings contain no message content, not even that of queued messages.
        pair.step(&node(1), Input::LinkDown(node(2)));
        pair.step(&node(1), Input::Multicast(vec![0xa5; 70_000].into()));
        let bytes = pair.recording().encode();
        assert!(!bytes.windows(12).any(|part| part == [0xa5; 12]), "limit {limit}");
    }
}

#[test]
fn a_replay_reports_its_difference() {
    let recording = scenario(DEFAULT_RECORD_LIMIT).recording();
    let (count, _) = play(&recording);
    // Changes the kind of the first token from the second node.
    let mut steps = recording.steps();
    let token = steps.windows(4).position(|part| part == [b'P', b'L', 1, 3]).unwrap();
    steps[token + 3] = 6;
    let (same, diverged) = play(&Recording { steps: vec![steps.into()], ..recording.clone() });
    assert!(same > 3 && same < count && diverged == Some(same + 1), "{same} of {count}, {diverged:?}");
    // The last step is incomplete.
    let mut steps = recording.steps();
    steps.truncate(steps.len() - 3);
    let cut = Recording { steps: vec![steps.into()], ..recording };
    let last = Replay::new(&cut).unwrap().last().unwrap();
    assert!(last.unwrap_err().to_string().contains(&format!("cannot read step {count}")));
}

#[test]
fn files_that_are_not_whole_are_refused() {
    let bytes = scenario(2000).recording().encode();
    for end in [0, 10, 21, 22, 30, 31, bytes.len() / 2, bytes.len() - 1] {
        assert!(Recording::decode(&bytes[..end]).is_err(), "{end}");
    }
    let mut other = bytes.clone();
    other[21] = 99;
    assert!(matches!(Recording::decode(&other), Err(RecordError::Format(99))));
    for at in [23, 40, bytes.len() / 2, bytes.len() - 1] {
        let mut other = bytes.clone();
        other[at] ^= 1;
        assert!(matches!(Recording::decode(&other), Err(RecordError::Damaged)), "{at}");
    }
}

#[test]
fn the_timeline_tells_why_the_view_changed() {
    let recording = scenario(DEFAULT_RECORD_LIMIT).recording();
    let mut timeline = Timeline::new(&recording, TimelineDetail::Events);
    let mut replay = Replay::new(&recording).unwrap();
    let mut lines = Vec::new();
    while let Some(step) = replay.next() {
        lines.extend(timeline.describe_step(&step.unwrap(), &replay.status()));
    }
    lines.extend(timeline.final_summary());
    let text = lines.join("\n");
    for part in [
        "view 1/n1: n1, n2",
        "nothing received from n2 for 225 ms",
        "no token for 270 ms; last frames received: n2 300 ms ago",
        "-n2",
    ] {
        assert!(text.contains(part), "{part:?} in\n{text}");
    }
    assert!(lines.len() < 60, "{} lines for a short run", lines.len());
}

#[test]
fn of_a_data_frame_only_the_payload_is_left_out() {
    let head = frame::DataHeader {
        ring: 300,
        seq: 70_000,
        sender: 3,
        chunks: vec![crate::fragment::Chunk { part: crate::fragment::ChunkPart::First { total: 9000 }, len: 500 }],
    };
    let payload = Bytes::from(vec![1; 500]);
    let (bytes, start) = frame::encode_data(&head, &[payload]);
    assert_eq!(frame::length_without_messages(&bytes), start);
    assert_eq!(
        frame::length_without_messages(&bytes[..bytes.len() - 1]),
        bytes.len() - 1,
        "invalid frames are recorded completely"
    );
}

#[test]
fn the_length_of_a_message_in_a_recording_takes_no_memory() {
    let read = |len: usize| {
        let mut bytes = Vec::new();
        step::append_step(&mut bytes, MS, &Input::Multicast(Bytes::from(vec![1; len])));
        bytes.extend_from_slice(&[0; 4]);
        let (step, used) = step::read_step(&bytes.clone().into()).unwrap();
        assert_eq!(used, bytes.len());
        let Input::Multicast(message) = step.input else { panic!("a message") };
        message
    };
    let short = read(7);
    assert_eq!(short, [0; 7][..]);
    for (len, expected) in [(MAX_MESSAGE, MAX_MESSAGE), (MAX_MESSAGE + 1, MAX_MESSAGE + 1), (64 << 20, MAX_MESSAGE + 1)]
    {
        let long = read(len);
        assert_eq!(long.len(), expected, "of {len}: the recorded length, or too long");
        assert_eq!(long.as_ptr(), short.as_ptr(), "all messages share the same memory");
    }
}
