//! Checksums, which members compare to find out if they have the same CIB, and the JSON form for snapshots.

use crate::{Cib, Durable, Generation, Status};
use serde::Serialize;

/// Returns the FNV-1a hash of a value's JSON text. It detects accidental differences; it does not protect against
/// attacks.
fn fingerprint<T: Serialize>(value: &T) -> u64 {
    let text = serde_json::to_vec(value).expect("these types are maps with text keys and plain values");
    text.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3))
}

impl Durable {
    /// Returns the checksum of everything except the generation.
    #[must_use]
    pub fn digest(&self) -> u64 {
        fingerprint(&Durable { generation: Generation::default(), ..self.clone() })
    }

    /// Returns the content as JSON, for snapshots.
    #[must_use]
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("plain values")
    }
}

impl Status {
    /// Returns the checksum of the whole status.
    #[must_use]
    pub fn digest(&self) -> u64 {
        fingerprint(self)
    }

    /// Returns the status as JSON, for snapshots.
    #[must_use]
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("maps with text keys and plain values")
    }
}

impl Cib {
    /// Returns the checksum of the whole CIB, to check that all members of a view agree.
    #[must_use]
    pub fn digest(&self) -> u64 {
        fingerprint(&(&self.durable, &self.status))
    }
}
