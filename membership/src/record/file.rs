//! File format of recordings.
//!
//! ```text
//! "paceline ring record\n" | format u16 LE | checksum u64 LE of what follows | head, one value of the codec | steps
//! ```
//!
//! The recorded state depends on the release, because the ring's state can differ between releases. The file therefore
//! names the release that wrote it.

use crate::codec;
use bytes::Bytes;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::io::{self, Write};
use std::time::Duration;

const LABEL: &[u8] = b"paceline ring record\n";
/// Version of the format. It must increase with every change to the encoding of the ring's state or of a step.
const FORMAT: u16 = 9;
/// Maximum size of a recording in bytes: the state of a ring with a full window, and the maximum number of steps.
const MAX_FILE_SIZE: usize = 32 * 1024 * 1024;

/// Origin of a ring recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordOrigin {
    /// Release of paceline that wrote the recording.
    pub release: String,
    /// Node whose ring was recorded.
    pub node: NodeId,
    /// Reason for the recording, as text.
    pub reason: String,
    /// Time of writing, in milliseconds since 1970.
    pub written_ms: u64,
}

/// Saved state and steps of a ring, for a replay.
#[derive(Clone, Debug)]
pub struct Recording {
    /// Origin of the recording.
    pub about: RecordOrigin,
    /// Age of the ring at the beginning of the recording.
    pub began: Duration,
    pub(super) state: Bytes,
    /// Recorded steps. Steps are not split between pieces.
    pub(super) steps: Vec<Bytes>,
}

/// Values in a file before the steps.
type FileHeader<A> = (A, Duration, Bytes);

/// Error while reading or replaying a recording.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    /// The file is not a recording.
    #[error("the file is not a ring recording")]
    Label,
    /// Another release of paceline wrote the file in another format.
    #[error("unsupported format {0} (this release reads format {FORMAT}): use the release that wrote the file")]
    Format(u16),
    /// The checksum does not match.
    #[error("the file is damaged: checksum mismatch")]
    Damaged,
    /// The file exceeds the maximum size.
    #[error("the file is too long: {0} bytes (maximum {MAX_FILE_SIZE})")]
    TooLong(usize),
    /// A part of the recording is invalid.
    #[error("cannot read {what}: {why}")]
    Unreadable {
        /// Name of the invalid part.
        what: String,
        /// Reason why the part is invalid.
        why: String,
    },
}

impl RecordError {
    pub(super) fn unreadable(what: impl Into<String>, why: impl ToString) -> RecordError {
        RecordError::Unreadable { what: what.into(), why: why.to_string() }
    }
}

/// FNV-1a checksum (64 bits) of data that arrives in pieces, computed word by word. Detects incomplete files.
struct Checksum {
    sum: u64,
    len: u64,
    /// Bytes after the last complete word.
    rest: Vec<u8>,
}

impl Checksum {
    fn new() -> Checksum {
        Checksum { sum: 0xcbf2_9ce4_8422_2325, len: 0, rest: Vec::with_capacity(8) }
    }

    fn add_word(&mut self, word: u64) {
        self.sum = (self.sum ^ word).wrapping_mul(0x0100_0000_01b3).rotate_left(23);
    }

    fn add(&mut self, mut bytes: &[u8]) {
        self.len += bytes.len() as u64;
        if !self.rest.is_empty() {
            let (missing, after) = bytes.split_at(bytes.len().min(8 - self.rest.len()));
            self.rest.extend_from_slice(missing);
            bytes = after;
            if let Some(word) = self.rest.first_chunk() {
                let word = u64::from_le_bytes(*word);
                self.rest.clear();
                self.add_word(word);
            }
        }
        let (words, rest) = bytes.as_chunks::<8>();
        for word in words {
            self.add_word(u64::from_le_bytes(*word));
        }
        self.rest.extend_from_slice(rest);
    }

    fn finish(mut self) -> u64 {
        self.add_word(self.len);
        for byte in std::mem::take(&mut self.rest) {
            self.add_word(u64::from(byte));
        }
        self.sum
    }

    fn of<'a>(pieces: impl IntoIterator<Item = &'a [u8]>) -> u64 {
        let mut sum = Checksum::new();
        pieces.into_iter().for_each(|piece| sum.add(piece));
        sum.finish()
    }
}

impl Recording {
    /// Writes the content of a file. It is written in pieces, without a copy of the whole.
    ///
    /// # Errors
    /// Errors of `to`.
    pub fn write_to(&self, to: &mut impl Write) -> io::Result<()> {
        let head: FileHeader<&RecordOrigin> = (&self.about, self.began, self.state.clone());
        let head = codec::encode(&head).expect("a recording consists of types that can be encoded");
        let parts = || std::iter::once(head.as_slice()).chain(self.steps.iter().map(|piece| &piece[..]));
        to.write_all(LABEL)?;
        to.write_all(&FORMAT.to_le_bytes())?;
        to.write_all(&Checksum::of(parts()).to_le_bytes())?;
        parts().try_for_each(|part| to.write_all(part))
    }

    /// Returns the recording as the content of a file.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.write_to(&mut bytes).expect("writing to memory does not fail");
        bytes
    }

    /// Decodes a recording from the content of a file.
    ///
    /// # Errors
    /// [`RecordError`] if the content is not a valid recording.
    pub fn decode(bytes: &[u8]) -> Result<Recording, RecordError> {
        if bytes.len() > MAX_FILE_SIZE {
            return Err(RecordError::TooLong(bytes.len()));
        }
        let rest = bytes.strip_prefix(LABEL).ok_or(RecordError::Label)?;
        let (format, rest) = rest.split_first_chunk::<2>().ok_or(RecordError::Damaged)?;
        match u16::from_le_bytes(*format) {
            FORMAT => {}
            other => return Err(RecordError::Format(other)),
        }
        let (sum, body) = rest.split_first_chunk::<8>().ok_or(RecordError::Damaged)?;
        if u64::from_le_bytes(*sum) != Checksum::of([body]) {
            return Err(RecordError::Damaged);
        }
        Recording::decode_body(body)
    }

    /// Decodes the part of a file after the checksum.
    fn decode_body(body: &[u8]) -> Result<Recording, RecordError> {
        let unreadable = |error| RecordError::unreadable("the header", error);
        let (head, used) = codec::decode_prefix(body, MAX_FILE_SIZE).map_err(unreadable)?;
        let (about, began, state): FileHeader<RecordOrigin> = head;
        Ok(Recording { about, began, state, steps: vec![Bytes::copy_from_slice(&body[used..])] })
    }

    /// Decodes arbitrary bytes for the fuzz targets: as the body of a file, and as the steps of this recording.
    #[doc(hidden)]
    #[must_use]
    pub fn decode_arbitrary(&self, bytes: &[u8]) -> (Option<Recording>, Recording) {
        let steps = vec![Bytes::copy_from_slice(bytes)];
        (Recording::decode_body(bytes).ok(), Recording { steps, ..self.clone() })
    }

    /// Returns the steps as they are in a file.
    #[doc(hidden)]
    #[must_use]
    pub fn steps(&self) -> Vec<u8> {
        self.steps.concat()
    }
}
