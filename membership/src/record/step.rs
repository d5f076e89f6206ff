//! Encoding of a recorded step: time since the previous step, input, and digest of the outputs.

use crate::codec::{self, CodecError};
use crate::fragment::blank;
use crate::frame;
use crate::ring::{Input, Reconfiguration};
use bytes::Bytes;
use config::NodeId;
use serde::{Deserialize, Serialize, Serializer};
use std::time::Duration;

/// Maximum size of a step in bytes: the longest frame and its metadata.
const MAX_STEP_SIZE: usize = 128 * 1024;

/// Recorded input. It is written with borrowed fields and read with owned ones.
#[derive(Serialize, Deserialize)]
enum RecordedInput<N, B> {
    /// A frame without its messages, and their total length.
    Frame {
        from: N,
        head: B,
        blank: u32,
    },
    Multicast {
        len: u32,
    },
    LinkUp(N),
    LinkDown(N),
    RingNumberStored(u64),
    Reconfigure {
        nodes: Vec<N>,
        token: Duration,
        accelerated_window: u16,
        frame_limit: u32,
    },
    Leave,
    Wake,
}

/// Bytes that are serialized unchanged.
struct Raw<'a>(&'a [u8]);

impl Serialize for Raw<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(self.0)
    }
}

fn saturate_length(len: usize) -> u32 {
    u32::try_from(len).unwrap_or(u32::MAX)
}

/// Appends a step without its digest. The caller appends the digest as four bytes in little-endian order.
pub(super) fn append_step(steps: &mut Vec<u8>, after: Duration, input: &Input) {
    let recorded = match input {
        Input::Frame { from, bytes } => {
            let recorded = frame::length_without_messages(bytes);
            RecordedInput::Frame {
                from: from.as_str(),
                head: Raw(&bytes[..recorded]),
                blank: saturate_length(bytes.len() - recorded),
            }
        }
        Input::Multicast(message) => RecordedInput::Multicast { len: saturate_length(message.len()) },
        Input::LinkUp(peer) => RecordedInput::LinkUp(peer.as_str()),
        Input::LinkDown(peer) => RecordedInput::LinkDown(peer.as_str()),
        Input::RingNumberStored(number) => RecordedInput::RingNumberStored(*number),
        Input::Reconfigure(to) => RecordedInput::Reconfigure {
            nodes: to.nodes.iter().map(NodeId::as_str).collect(),
            token: to.token,
            accelerated_window: to.accelerated_window,
            frame_limit: saturate_length(to.frame_limit),
        },
        Input::Leave => RecordedInput::Leave,
        Input::Wake => RecordedInput::Wake,
    };
    let after = u64::try_from(after.as_nanos()).unwrap_or(u64::MAX);
    codec::encode_into(&(after, recorded), steps).expect("steps consist of types that can be encoded");
}

/// One step of a recorded ring.
pub(super) struct RecordedStep {
    pub(super) after: Duration,
    pub(super) input: Input,
    pub(super) digest: u32,
}

/// Reads the first step in `bytes`. Also returns its length.
pub(super) fn read_step(bytes: &Bytes) -> Result<(RecordedStep, usize), CodecError> {
    let near = &bytes[..bytes.len().min(MAX_STEP_SIZE)];
    let ((after, recorded), used): ((u64, RecordedInput<NodeId, Bytes>), usize) =
        codec::decode_prefix(near, MAX_STEP_SIZE)?;
    let cut = || CodecError::Malformed("the last step is incomplete".to_owned());
    let digest = near[used..].first_chunk::<4>().ok_or_else(cut)?;
    let input = match recorded {
        RecordedInput::Frame { from, head, blank: 0 } => Input::Frame { from, bytes: head },
        RecordedInput::Frame { from, head, blank: rest } => {
            let mut bytes = head.to_vec();
            bytes.resize(head.len() + (rest as usize).min(MAX_STEP_SIZE), 0);
            Input::Frame { from, bytes: bytes.into() }
        }
        // A message that is too long was refused because of its length. The replay refuses it again.
        RecordedInput::Multicast { len } => Input::Multicast(blank::zeros(len as usize)),
        RecordedInput::LinkUp(peer) => Input::LinkUp(peer),
        RecordedInput::LinkDown(peer) => Input::LinkDown(peer),
        RecordedInput::RingNumberStored(number) => Input::RingNumberStored(number),
        RecordedInput::Reconfigure { nodes, token, accelerated_window, frame_limit } => {
            Input::Reconfigure(Reconfiguration {
                nodes: nodes.into_iter().collect(),
                token,
                accelerated_window,
                frame_limit: frame_limit as usize,
            })
        }
        RecordedInput::Leave => Input::Leave,
        RecordedInput::Wake => Input::Wake,
    };
    Ok((RecordedStep { after: Duration::from_nanos(after), input, digest: u32::from_le_bytes(*digest) }, used + 4))
}
