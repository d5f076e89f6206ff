//! Revisions of the cluster file: the numbers that users see.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// Number of a cluster file: 1 for the first one, and one more for each change of its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
pub struct Revision(pub u64);

impl Revision {
    /// Returns the revision after this one.
    #[must_use]
    pub fn next(self) -> Revision {
        Revision(self.0 + 1)
    }
}

impl Default for Revision {
    /// Returns the revision of the first cluster file.
    fn default() -> Revision {
        Revision(1)
    }
}

impl FromStr for Revision {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Revision, &'static str> {
        text.parse().map(Revision).map_err(|_| "expected a revision such as 3; to list them: paceline config log")
    }
}

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Cluster file on which a change is based.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(untagged)]
pub enum ConfigBase {
    /// Any text with this revision.
    Revision(Revision),
    /// One text only. A revision that no quorum has stored can be dropped, and another text then gets its number.
    Text {
        /// Revision of the file.
        revision: Revision,
        /// Checksum of its text.
        checksum: u32,
    },
}

impl ConfigBase {
    /// Creates a base from the fields of a response.
    #[must_use]
    pub fn new(revision: Revision, checksum: Option<u32>) -> ConfigBase {
        checksum.map_or(ConfigBase::Revision(revision), |checksum| ConfigBase::Text { revision, checksum })
    }

    /// Returns the revision of the file.
    #[must_use]
    pub fn revision(self) -> Revision {
        match self {
            ConfigBase::Revision(revision) | ConfigBase::Text { revision, .. } => revision,
        }
    }
}

/// Returns the FNV-1a hash of a cluster file. It has 32 bits, so that every JSON parser reads it exactly.
pub fn text_checksum(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_base_is_a_number_or_has_a_checksum() {
        for (json, checksum) in [("3", None), (r#"{"revision":3,"checksum":7}"#, Some(7))] {
            let base = ConfigBase::new(Revision(3), checksum);
            assert_eq!(serde_json::from_str::<ConfigBase>(json).unwrap(), base);
            assert_eq!(serde_json::to_string(&base).unwrap(), json);
        }
    }
}
