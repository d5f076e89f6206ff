//! Splits frames that are longer than a packet into segments and reassembles them.
//!
//! Frames that list all members grow with the number of nodes and the length of their names, and can exceed a packet.
//! Segments carry a hash of the whole frame. When a frame is sent again, its segments have the same hash and replace
//! those that were lost the first time.

use super::{ENVELOPE, Frame, FrameError, MAX_BODY};
use crate::codec::checksum;
use bytes::{Bytes, BytesMut};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// Size of a segment without its piece of the frame, in bytes.
const SEGMENT_OVERHEAD: usize = ENVELOPE + 9 + 3 + 3;
/// Maximum number of segments of a frame: the longest frame in the smallest packets, rounded up.
const MAX_SEGMENTS: u16 = 160;
/// Maximum number of incomplete frames per peer. This is enough for the newest frame of each kind.
const MAX_INCOMPLETE: usize = 6;

/// A piece of a longer frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    pub(crate) head: SegmentHeader,
    pub(crate) piece: Bytes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SegmentHeader {
    /// Hash of the whole frame.
    pub(crate) whole: u64,
    /// Index of the segment, from 0.
    pub(crate) index: u16,
    /// Number of segments in the frame.
    pub(crate) count: u16,
}

/// Returns the packets that carry `frame`, of at most `limit` bytes each: the frame itself or its segments.
pub(crate) fn split_into_packets(frame: Bytes, limit: usize) -> impl Iterator<Item = Bytes> {
    let (whole, segments) =
        if frame.len() <= limit { (Some(frame), None) } else { (None, Some(split_into_segments(frame, limit))) };
    whole.into_iter().chain(segments.into_iter().flatten())
}

fn split_into_segments(frame: Bytes, limit: usize) -> impl Iterator<Item = Bytes> {
    let room = limit - SEGMENT_OVERHEAD;
    let count = u16::try_from(frame.len().div_ceil(room)).expect("the longest frame has fewer segments");
    // A member can cause collisions on purpose, but then only its own frames are refused.
    let whole = checksum(&frame);
    (0..count).map(move |index| {
        let start = usize::from(index) * room;
        let piece = frame.slice(start..frame.len().min(start + room));
        Frame::Segment(Segment { head: SegmentHeader { whole, index, count }, piece }).encode()
    })
}

/// Incomplete frames of one peer.
#[derive(Clone, Debug, Default)]
pub(crate) struct SegmentAssembly {
    open: VecDeque<IncompleteFrame>,
}

#[derive(Clone, Debug)]
struct IncompleteFrame {
    whole: u64,
    bytes: usize,
    missing: u16,
    pieces: Vec<Option<Bytes>>,
}

impl SegmentAssembly {
    /// Adds a segment. Returns the frame that it completes, if any.
    ///
    /// # Errors
    /// [`FrameError`] if the segment is invalid or the frame becomes too long.
    pub(crate) fn add_segment(&mut self, segment: Segment) -> Result<Option<Bytes>, FrameError> {
        let Segment { head: SegmentHeader { whole, index, count }, piece } = segment;
        if index >= count || count > MAX_SEGMENTS || piece.is_empty() {
            return Err(FrameError::Segment { index, count });
        }
        let at = match self.open.iter().position(|open| open.whole == whole) {
            Some(at) => at,
            None => {
                if self.open.len() == MAX_INCOMPLETE {
                    self.open.pop_front();
                }
                self.open.push_back(IncompleteFrame {
                    whole,
                    bytes: 0,
                    missing: count,
                    pieces: vec![None; usize::from(count)],
                });
                self.open.len() - 1
            }
        };
        let open = &mut self.open[at];
        let Some(slot) = open.pieces.get_mut(usize::from(index)) else {
            return Err(FrameError::Segment { index, count });
        };
        if slot.is_some() {
            return Ok(None);
        }
        open.bytes += piece.len();
        open.missing -= 1;
        *slot = Some(piece);
        if open.bytes > ENVELOPE + MAX_BODY {
            let bytes = open.bytes;
            self.open.remove(at);
            return Err(FrameError::Oversized(bytes));
        }
        if open.missing > 0 {
            return Ok(None);
        }
        let open = self.open.remove(at).expect("found above");
        let mut frame = BytesMut::with_capacity(open.bytes);
        open.pieces.iter().flatten().for_each(|piece| frame.extend_from_slice(piece));
        Ok(Some(frame.freeze()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::{EncodedNames, FrameError, Heartbeat};
    use crate::view::Incarnation;
    use config::NodeId;

    fn long(serial: u64) -> Frame {
        let name = |n: usize| NodeId::new(&format!("{n:064}")).unwrap();
        let members = EncodedNames::from_nodes(&(0..64).map(name).collect::<Vec<_>>());
        Frame::Beat(Heartbeat {
            incarnation: Incarnation(1),
            serial,
            number: 1,
            token: 0,
            hears: members.clone(),
            members,
            pace_ms: 1,
        })
    }

    fn segment(bytes: &Bytes) -> Segment {
        match Frame::decode(bytes).unwrap() {
            Frame::Segment(segment) => segment,
            other => panic!("{other:?}"),
        }
    }

    fn packed(frame: &Frame, limit: usize) -> Vec<Bytes> {
        let packets: Vec<_> = split_into_packets(frame.encode(), limit).collect();
        assert!(packets.iter().all(|packet| packet.len() <= limit));
        packets
    }

    #[test]
    fn a_frame_comes_back_whatever_the_order_of_its_parts() {
        for limit in [512, 1160, 5000] {
            let packets = packed(&long(1), limit);
            assert!(packets.len() > 1);
            let mut segments = SegmentAssembly::default();
            let (last, rest) = packets.split_first().unwrap();
            for packet in rest.iter().rev().chain(rest) {
                assert_eq!(segments.add_segment(segment(packet)).unwrap(), None);
            }
            let whole = segments.add_segment(segment(last)).unwrap().unwrap();
            assert_eq!(Frame::decode(&whole).unwrap(), long(1));
        }
        assert_eq!(packed(&long(1), 60_000), [long(1).encode()], "a frame that fits is not split");
    }

    #[test]
    fn a_second_try_fills_in_what_the_first_one_lost() {
        let mut segments = SegmentAssembly::default();
        let first = packed(&long(1), 1160);
        first.iter().step_by(2).for_each(|packet| assert_eq!(segments.add_segment(segment(packet)).unwrap(), None));
        let mut again = packed(&long(1), 1160).into_iter().skip(1).step_by(2);
        assert!(again.any(|packet| segments.add_segment(segment(&packet)).unwrap().is_some()));
        assert!(segments.open.is_empty());
    }

    #[test]
    fn the_incomplete_is_bounded() {
        let mut segments = SegmentAssembly::default();
        for serial in 0..1000 {
            segments.add_segment(segment(&packed(&long(serial), 512)[0])).unwrap();
            assert!(segments.open.len() <= MAX_INCOMPLETE);
        }
        let piece = Bytes::from(vec![0; 30_000]);
        let head = |index, count| SegmentHeader { whole: 1, index, count };
        for index in 0..2 {
            assert_eq!(segments.add_segment(Segment { head: head(index, 9), piece: piece.clone() }).unwrap(), None);
        }
        let third = segments.add_segment(Segment { head: head(2, 9), piece: piece.clone() });
        assert!(matches!(third, Err(FrameError::Oversized(90_000))));
        for (index, count) in [(0, 0), (3, 3), (0, u16::MAX)] {
            let bad = segments.add_segment(Segment { head: head(index, count), piece: piece.clone() });
            assert!(matches!(bad, Err(FrameError::Segment { .. })));
        }
        // The same hash with another number of segments.
        segments.add_segment(Segment { head: head(0, 2), piece: Bytes::from_static(b"x") }).unwrap();
        assert!(segments.add_segment(Segment { head: head(5, 9), piece: Bytes::from_static(b"x") }).is_err());
    }
}
