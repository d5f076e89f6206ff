//! Splits long messages into packets and packs short ones together.
//!
//! A packet has one position in the agreed order and carries up to [`MAX_CHUNKS`] chunks. Each chunk is a whole message
//! or a piece of one. The [`Outbox`] keeps a message until its last piece is in a packet, so that a message interrupted
//! by a view change is sent again from the start. An [`Assembly`] joins the pieces of one sender. They arrive in order,
//! so it only appends.

use crate::frame::CHUNK_OVERHEAD;
use crate::ring::MAX_MESSAGE;
use bytes::{Bytes, BytesMut};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// Maximum number of chunks in a packet. The position of a delivery is the packet's position times this, plus the
/// chunk's index.
pub(crate) const MAX_CHUNKS: usize = 256;
/// Maximum size of the send queue in bytes, including the overhead.
pub(crate) const MAX_QUEUED: usize = 4 * (MAX_MESSAGE + MESSAGE_OVERHEAD);
/// Approximate memory overhead of a queued message in bytes. Without it, short messages could fill the memory.
const MESSAGE_OVERHEAD: usize = 64;
/// Minimum size of a piece that is added to a packet with other chunks, unless it completes its message.
const MIN_PIECE: usize = 64;

/// Part of a message that a chunk contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChunkPart {
    /// The chunk contains the whole message.
    Whole,
    /// The beginning of a message.
    First {
        /// Length of the message in bytes.
        total: u32,
    },
    /// A further piece.
    Middle,
    /// The end of the message.
    Last,
}

/// Description of one piece of a packet's payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chunk {
    /// Position in its message.
    pub part: ChunkPart,
    /// Length in bytes.
    pub len: u32,
}

/// Messages that have not been sent completely, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outbox {
    messages: VecDeque<Bytes>,
    bytes: usize,
    /// Bytes of the first message that are already in packets of the current view.
    sent: usize,
}

impl Outbox {
    pub(crate) fn has_room(&self, len: usize) -> bool {
        len <= MAX_MESSAGE && self.bytes + self.messages.len() * MESSAGE_OVERHEAD + len <= MAX_QUEUED
    }

    pub(crate) fn push(&mut self, message: Bytes) {
        self.bytes += message.len();
        self.messages.push_back(message);
    }

    pub(crate) fn len(&self) -> usize {
        self.messages.len()
    }

    /// Restarts a partly sent message because a new view begins.
    pub(crate) fn restart_message(&mut self) {
        self.sent = 0;
    }

    /// Returns the next packet, with at most `room` bytes for payload and chunk list.
    pub(crate) fn next_packet(&mut self, room: usize) -> Option<(Vec<Chunk>, Vec<Bytes>)> {
        let (mut chunks, mut pieces, mut left) = (Vec::new(), Vec::new(), room);
        while let Some(message) = self.messages.front() {
            let rest = message.len() - self.sent;
            let Some(space) = left.checked_sub(CHUNK_OVERHEAD) else { break };
            let len = rest.min(space);
            if chunks.len() == MAX_CHUNKS || (len < rest && len < MIN_PIECE && !chunks.is_empty()) {
                break;
            }
            let total = u32::try_from(message.len()).expect("the ring refuses longer messages");
            let part = match (self.sent == 0, len == rest) {
                (true, true) => ChunkPart::Whole,
                (true, false) => ChunkPart::First { total },
                (false, false) => ChunkPart::Middle,
                (false, true) => ChunkPart::Last,
            };
            chunks.push(Chunk { part, len: u32::try_from(len).expect("a piece is no longer than its message") });
            pieces.push(message.slice(self.sent..self.sent + len));
            left -= len + CHUNK_OVERHEAD;
            if len == rest {
                self.sent = 0;
                self.bytes -= message.len();
                self.messages.pop_front();
            } else {
                self.sent += len;
                break;
            }
        }
        (!chunks.is_empty()).then_some((chunks, pieces))
    }
}

/// Reassembles the messages of one sender.
#[derive(Clone, Debug, Default)]
pub(crate) struct Assembly {
    partial: Option<PartialMessage>,
}

#[derive(Clone, Debug)]
struct PartialMessage {
    /// Length of the whole message.
    total: usize,
    len: usize,
    /// Received pieces, which are joined once at the end.
    pieces: Vec<Bytes>,
}

impl PartialMessage {
    fn join_pieces(&self) -> Bytes {
        let mut whole = BytesMut::with_capacity(self.len);
        self.pieces.iter().for_each(|piece| whole.extend_from_slice(piece));
        whole.freeze()
    }
}

impl Assembly {
    /// Adds the next chunk of this sender. Returns the message that the chunk completes, if any. A piece that does not
    /// match the previous ones is dropped together with them; nodes of this version never send one.
    pub(crate) fn add_chunk(&mut self, part: ChunkPart, bytes: Bytes) -> Option<Bytes> {
        match part {
            ChunkPart::Whole => {
                self.partial = None;
                return Some(bytes);
            }
            ChunkPart::First { total } => {
                let total = (total as usize).min(MAX_MESSAGE);
                self.partial = Some(PartialMessage { total, len: bytes.len(), pieces: vec![bytes] });
            }
            ChunkPart::Middle | ChunkPart::Last => match &mut self.partial {
                Some(partial) if !bytes.is_empty() && partial.len + bytes.len() <= partial.total => {
                    partial.len += bytes.len();
                    partial.pieces.push(bytes);
                }
                _ => self.partial = None,
            },
        }
        let partial = self.partial.take_if(|_| part == ChunkPart::Last)?;
        (partial.len == partial.total).then(|| partial.join_pieces())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send_all(outbox: &mut Outbox, room: usize) -> Vec<(Vec<Chunk>, Vec<Bytes>)> {
        std::iter::from_fn(|| outbox.next_packet(room)).collect()
    }

    fn receive(packets: &[(Vec<Chunk>, Vec<Bytes>)]) -> Vec<Bytes> {
        let mut assembly = Assembly::default();
        let chunks = packets.iter().flat_map(|(chunks, pieces)| chunks.iter().zip(pieces));
        chunks.filter_map(|(chunk, piece)| assembly.add_chunk(chunk.part, piece.clone())).collect()
    }

    #[test]
    fn what_goes_in_comes_out() {
        let messages: Vec<Bytes> =
            [0, 1, 5, 999, 1000, 1001, 0, 7, 40_000, 3].iter().map(|len| vec![*len as u8; *len].into()).collect();
        for room in [100, 1000, 1011, 1012, 5000] {
            let mut outbox = Outbox::default();
            messages.iter().for_each(|m| outbox.push(m.clone()));
            let packets = send_all(&mut outbox, room);
            assert_eq!(receive(&packets), messages, "room {room}");
            for (chunks, pieces) in &packets {
                let size = pieces.iter().map(Bytes::len).sum::<usize>() + chunks.len() * CHUNK_OVERHEAD;
                assert!(size <= room, "{size} > {room}");
            }
            assert_eq!((outbox.bytes, outbox.len(), outbox.sent), (0, 0, 0));
        }
    }

    #[test]
    fn short_messages_share_a_packet() {
        let mut outbox = Outbox::default();
        (0..300).for_each(|_| outbox.push(Bytes::from_static(b"x")));
        assert_eq!(send_all(&mut outbox, 60_000).len(), 2, "256 and the rest");
    }

    #[test]
    fn a_message_cut_by_a_view_change_starts_again() {
        let mut outbox = Outbox::default();
        let message = Bytes::from(vec![7; 3000]);
        outbox.push(message.clone());
        let first = outbox.next_packet(1000).unwrap();
        outbox.restart_message();
        let packets = send_all(&mut outbox, 1000);
        assert_eq!(receive(&packets), vec![message.clone()]);
        // A receiver that also got the first attempt delivers the message once.
        let all: Vec<_> = [vec![first], packets].concat();
        assert_eq!(receive(&all), vec![message]);
    }

    #[test]
    fn nonsense_is_dropped() {
        let mut assembly = Assembly::default();
        assert_eq!(assembly.add_chunk(ChunkPart::Last, Bytes::from_static(b"x")), None);
        assert_eq!(assembly.add_chunk(ChunkPart::First { total: u32::MAX }, Bytes::from_static(b"x")), None);
        assert_eq!(assembly.add_chunk(ChunkPart::Last, Bytes::from_static(b"y")), None, "incomplete");
        assert_eq!(assembly.add_chunk(ChunkPart::First { total: 2 }, Bytes::from_static(b"x")), None);
        assert_eq!(assembly.add_chunk(ChunkPart::Middle, Bytes::from_static(b"yz")), None, "more than announced");
        assert_eq!(assembly.add_chunk(ChunkPart::Last, Bytes::new()), None);
        assert_eq!(assembly.add_chunk(ChunkPart::Whole, Bytes::from_static(b"ok")).unwrap(), "ok");
    }
}
