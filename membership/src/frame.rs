//! Frames that rings exchange, and their encoding.
//!
//! ```text
//! magic 'P' 'L' | version u8 | kind u8 | body length u32, big endian | body
//! ```
//!
//! The envelope has a fixed layout, so that an unknown version is refused before decoding. The body is one value of the
//! codec; in a data frame the payload follows it and is not copied. Frames identify members of a ring by rank, their
//! index in the sorted member list. A frame longer than a packet is sent in segments.

mod names;
mod segment;

pub use crate::fragment::{Chunk, ChunkPart};
pub(crate) use names::DecodedNames;
pub use names::EncodedNames;
pub(crate) use segment::{Segment, SegmentAssembly, split_into_packets};

use crate::codec::{self, CodecError};
use crate::view::{Incarnation, RingId};
use bytes::Bytes;
use config::NodeId;
use serde::{Deserialize, Serialize};

const MAGIC: [u8; 2] = *b"PL";
/// Supported version of the frame format.
const VERSION: u8 = 1;
const ENVELOPE: usize = 8;
/// Maximum length of a body, independent of the links: no kind of frame needs more.
const MAX_BODY: usize = 65_536;
/// Initial buffer size in bytes, enough for most tokens.
const SMALL_FRAME: usize = 128;
/// Reason why encoding cannot fail.
const ALWAYS_ENCODABLE: &str = "frames consist of types that can be encoded";
/// Maximum size of a data frame without payload and chunk list, in bytes.
pub(crate) const DATA_OVERHEAD: usize = ENVELOPE + 9 + 9 + 3 + 3;
/// Maximum size of an entry in the chunk list, in bytes.
pub(crate) const CHUNK_OVERHEAD: usize = 11;

/// Index of a node in the sorted member list of a ring.
pub type Rank = u16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Frame {
    Join(Join),
    Commit(Commit),
    Token(Token),
    Data(Data),
    Beat(Heartbeat),
    Wanted(TokenRequest),
    Leave(Leave),
    Have(PacketReport),
    Segment(Segment),
}

/// Status of a node in the proposal of a [`Join`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CandidateStatus {
    /// Proposed member of the next ring.
    Alive,
    /// Silent for at least the token timeout.
    Silent,
    /// The node left, its process ended, it was replaced, or it does not agree on the members.
    Gone,
    /// The node excludes the sender. This is no reason for other nodes to exclude it.
    Unwilling,
}

impl CandidateStatus {
    /// Returns `true` if the sender considers the node lost, so that the other members should exclude it too.
    pub(crate) fn is_lost(self) -> bool {
        matches!(self, CandidateStatus::Silent | CandidateStatus::Gone)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub node: NodeId,
    pub incarnation: Incarnation,
    pub standing: CandidateStatus,
}

/// Proposal of members for the next ring, and the peers that the sender receives frames from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Join {
    pub incarnation: Incarnation,
    /// Increases with every Join and heartbeat of this incarnation, so that late frames are recognized.
    pub serial: u64,
    /// Highest ring number that the sender has used.
    pub number: u64,
    /// `true` if this incarnation of the sender has not been in any view.
    pub fresh: bool,
    /// `true` if the sender requests the receiver's proposal.
    pub asks: bool,
    pub candidates: Vec<Candidate>,
    pub hears: EncodedNames,
    /// Token timeout of the sender in milliseconds.
    pub pace_ms: u32,
}

impl Join {
    /// Returns `true` if the sender proposes this incarnation of the node for the next ring.
    pub(crate) fn proposes(&self, node: &NodeId, incarnation: Incarnation) -> bool {
        let wanted =
            |c: &Candidate| c.node == *node && c.incarnation == incarnation && c.standing == CandidateStatus::Alive;
        self.candidates.iter().any(wanted)
    }

    /// Returns `true` if the sender considers this incarnation of the node lost.
    pub(crate) fn considers_lost(&self, node: &NodeId, incarnation: Incarnation) -> bool {
        let given_up = |c: &Candidate| c.node == *node && c.incarnation == incarnation && c.standing.is_lost();
        self.candidates.iter().any(given_up)
    }

    /// Returns `true` if the sender excludes one of `members`, for any reason.
    pub(crate) fn excludes_any(&self, members: &[(NodeId, Incarnation)]) -> bool {
        let out = self.candidates.iter().filter(|c| c.standing != CandidateStatus::Alive);
        out.into_iter()
            .any(|c| members.iter().any(|(node, incarnation)| *node == c.node && *incarnation == c.incarnation))
    }
}

/// Token that passes all members three times before a ring starts: to collect their previous views, to distribute
/// these, and to confirm that all members have recovered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    pub ring: u64,
    /// Number of times the token was passed on.
    pub hop: u16,
    pub members: Vec<CommitMember>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitMember {
    pub node: NodeId,
    pub incarnation: Incarnation,
    /// Previous view of the member. Each member fills in its own.
    pub past: Option<RingId>,
}

/// Permission to send, passed from member to member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    pub ring: u64,
    /// Increases each time the token is passed on. A token that is not newer than the last one is a duplicate.
    pub number: u64,
    /// Highest sequence number of any packet in this ring.
    pub seq: u64,
    /// All members have all packets up to this number, provided that no member lowers it for one rotation.
    pub aru: u64,
    /// Member that lowered `aru`. Only this member may raise it again.
    pub setter: Option<Rank>,
    /// Number of packets sent during the last rotation.
    pub sent: u32,
    /// Number of rotations without activity on the ring.
    pub idle: u8,
    /// Packets that members miss and request again.
    pub requests: Vec<SeqRange>,
}

/// Range of `len` sequence numbers from `start` on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeqRange {
    pub start: u64,
    pub len: u16,
}

impl SeqRange {
    /// Appends `seq`, which must be higher than all numbers in `spans`.
    pub(crate) fn add_seq(spans: &mut Vec<SeqRange>, seq: u64) {
        match spans.last_mut() {
            Some(last) if last.start + u64::from(last.len) == seq && last.len < u16::MAX => last.len += 1,
            _ => spans.push(SeqRange { start: seq, len: 1 }),
        }
    }

    pub(crate) fn seqs(self) -> std::ops::Range<u64> {
        self.start..self.start + u64::from(self.len)
    }
}

/// One packet with a position in the agreed order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Data {
    pub head: DataHeader,
    pub payload: Bytes,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataHeader {
    pub ring: u64,
    pub seq: u64,
    pub sender: Rank,
    pub chunks: Vec<Chunk>,
}

/// Heartbeat. Lets peers detect silence, and shows nodes outside the ring which members a merge would add.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    pub incarnation: Incarnation,
    pub serial: u64,
    /// Highest ring number that the sender has used.
    pub number: u64,
    /// Number of the newest token that the sender has seen in ring `number`; 0 if that ring is not running.
    pub token: u64,
    /// Members of the ring that the sender is in or proposes.
    pub members: EncodedNames,
    pub hears: EncodedNames,
    /// Token timeout of the sender in milliseconds.
    pub pace_ms: u32,
}

/// Request to pass on the token that is held in an idle ring, because the sender has messages to send.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenRequest {
    pub ring: u64,
}

/// Announcement that the sender leaves, so that peers do not wait for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leave {
    pub incarnation: Incarnation,
}

/// Packets of its previous view that a member has, reported while the next ring forms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PacketReport {
    /// Number of the ring that forms.
    pub ring: u64,
    /// The sender has all packets up to this number.
    pub aru: u64,
    /// Highest packet number that `bits` covers.
    pub high: u64,
    /// The sender has delivered the packets up to this number.
    pub delivered: u64,
    /// `true` if the sender was paused, so that the other members may have ended the view without it.
    pub estranged: bool,
    /// `true` if the sender still misses packets or reports, and requests the receiver's report.
    pub asks: bool,
    /// One bit for each packet from `aru + 1` to `high`, lowest bit first; set if the sender has the packet.
    pub bits: Vec<u8>,
}

/// Error while decoding a frame.
#[derive(Debug, thiserror::Error)]
pub enum FrameError {
    #[error("truncated ({0} bytes)")]
    Truncated(usize),
    #[error("no paceline marker at the start")]
    Magic,
    #[error("wire version {0}, but this node supports only version {VERSION}")]
    Version(u8),
    #[error("unknown kind {0}")]
    Kind(u8),
    #[error("too long: {0} bytes (maximum {MAX_BODY})")]
    Oversized(usize),
    #[error("{0} unexpected bytes at the end")]
    Trailing(usize),
    #[error(transparent)]
    Body(#[from] CodecError),
    #[error("payload of {payload} bytes, but chunks of {counted} bytes")]
    Chunks { payload: usize, counted: u64 },
    #[error("invalid segment number: {index} of {count}")]
    Segment { index: u16, count: u16 },
}

impl Frame {
    /// Encodes the frame, including its envelope.
    pub fn encode(&self) -> Bytes {
        let written = |kind, write: &dyn Fn(&mut Vec<u8>) -> Result<(), CodecError>| {
            let mut bytes = start_frame(kind, SMALL_FRAME);
            write(&mut bytes).expect(ALWAYS_ENCODABLE);
            finish_frame(bytes)
        };
        match self {
            Frame::Join(f) => written(1, &|bytes| codec::encode_into(f, bytes)),
            Frame::Commit(f) => written(2, &|bytes| codec::encode_into(f, bytes)),
            Frame::Token(f) => written(3, &|bytes| codec::encode_into(f, bytes)),
            Frame::Data(f) => encode_data(&f.head, std::slice::from_ref(&f.payload)).0,
            Frame::Beat(f) => written(5, &|bytes| codec::encode_into(f, bytes)),
            Frame::Wanted(f) => written(6, &|bytes| codec::encode_into(f, bytes)),
            Frame::Leave(f) => written(7, &|bytes| codec::encode_into(f, bytes)),
            Frame::Have(f) => written(8, &|bytes| codec::encode_into(f, bytes)),
            Frame::Segment(f) => written(9, &|bytes| {
                codec::encode_into(&f.head, bytes)?;
                bytes.extend_from_slice(&f.piece);
                Ok(())
            }),
        }
    }

    /// Decodes a frame, including its envelope.
    pub fn decode(bytes: &Bytes) -> Result<Frame, FrameError> {
        let (kind, body) = split_envelope(bytes)?;
        Ok(match kind {
            1 => Frame::Join(codec::decode(&body, MAX_BODY)?),
            2 => Frame::Commit(codec::decode(&body, MAX_BODY)?),
            3 => Frame::Token(codec::decode(&body, MAX_BODY)?),
            4 => Frame::Data(decode_data(&body)?),
            5 => Frame::Beat(codec::decode(&body, MAX_BODY)?),
            6 => Frame::Wanted(codec::decode(&body, MAX_BODY)?),
            7 => Frame::Leave(codec::decode(&body, MAX_BODY)?),
            8 => Frame::Have(codec::decode(&body, MAX_BODY)?),
            9 => {
                let (head, used) = codec::decode_prefix(&body, MAX_BODY)?;
                Frame::Segment(Segment { head, piece: body.slice(used..) })
            }
            other => return Err(FrameError::Kind(other)),
        })
    }
}

/// Encodes a data frame whose payload consists of several pieces. Also returns the offset of the payload.
pub(crate) fn encode_data(head: &DataHeader, payload: &[Bytes]) -> (Bytes, usize) {
    let len = payload.iter().map(Bytes::len).sum::<usize>();
    let mut bytes = start_frame(4, DATA_OVERHEAD + head.chunks.len() * CHUNK_OVERHEAD + len);
    codec::encode_into(head, &mut bytes).expect(ALWAYS_ENCODABLE);
    let start = bytes.len();
    payload.iter().for_each(|piece| bytes.extend_from_slice(piece));
    (finish_frame(bytes), start)
}

fn decode_data(body: &Bytes) -> Result<Data, FrameError> {
    let (head, used): (DataHeader, _) = codec::decode_prefix(body, MAX_BODY)?;
    let payload = body.slice(used..);
    let counted = head.chunks.iter().map(|c| u64::from(c.len)).sum();
    if counted != payload.len() as u64 {
        return Err(FrameError::Chunks { payload: payload.len(), counted });
    }
    Ok(Data { head, payload })
}

/// Returns `true` if the bytes look like a token. Only the envelope is read, which is enough for statistics.
pub(crate) fn is_token(bytes: &[u8]) -> bool {
    bytes.len() >= ENVELOPE && bytes[..2] == MAGIC && bytes[3] == 3
}

/// Starts a frame in a buffer with the given capacity. [`finish_frame`] fills in the length.
fn start_frame(kind: u8, room: usize) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(room);
    bytes.extend_from_slice(&MAGIC);
    bytes.extend_from_slice(&[VERSION, kind, 0, 0, 0, 0]);
    bytes
}

fn finish_frame(mut bytes: Vec<u8>) -> Bytes {
    let len = u32::try_from(bytes.len() - ENVELOPE).expect("no frame is longer than the largest message");
    bytes[ENVELOPE - 4..ENVELOPE].copy_from_slice(&len.to_be_bytes());
    bytes.into()
}

fn split_envelope(bytes: &Bytes) -> Result<(u8, Bytes), FrameError> {
    let Some((&[m0, m1, version, kind, l0, l1, l2, l3], _)) = bytes.split_first_chunk::<ENVELOPE>() else {
        return Err(FrameError::Truncated(bytes.len()));
    };
    if [m0, m1] != MAGIC {
        return Err(FrameError::Magic);
    }
    if version != VERSION {
        return Err(FrameError::Version(version));
    }
    let len = u32::from_be_bytes([l0, l1, l2, l3]) as usize;
    if len > MAX_BODY {
        return Err(FrameError::Oversized(len));
    }
    match (bytes.len() - ENVELOPE).checked_sub(len) {
        None => Err(FrameError::Truncated(bytes.len())),
        Some(0) => Ok((kind, bytes.slice(ENVELOPE..))),
        Some(rest) => Err(FrameError::Trailing(rest)),
    }
}

#[cfg(test)]
mod tests;
