//! Versions of the protocol between nodes. Two nodes can work together if they have a common version, and they use the
//! highest one. Each node knows the [`Release`] of every other.

use serde::{Deserialize, Serialize};
use std::fmt;

/// Range of protocol versions. A version covers everything from the handshake of a link to ring messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    /// Lowest supported protocol version.
    pub oldest: u8,
    /// Highest supported protocol version.
    pub newest: u8,
}

/// Protocol versions that this release supports.
///
/// | version | changes                                                                                  |
/// |---------|------------------------------------------------------------------------------------------|
/// | 7       | first version of a release: later releases can add fields to the messages of members     |
/// | 8       | the cluster file must accept the risks of its fence devices; see `config::stored`        |
/// |         | a node in maintenance holds its services; nodes search for second copies                 |
/// |         | replicated volumes                                                                       |
pub const VERSIONS: Versions = Versions { oldest: 7, newest: 8 };

/// Protocol version of release 0.1.0, the first one.
pub const FIRST_PROTOCOL: u8 = 7;

/// First protocol version in which the maintenance mode of a node holds its services, nodes search for copies, and a
/// probe needs a proof that a service has ended.
pub const ONE_COPY_PROTOCOL: u8 = 8;

/// First protocol version in which only the successor of a volume's record can replace it.
pub const VOLUME_PROTOCOL: u8 = 8;

/// Release of a daemon.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Release {
    /// Name of the release, such as "0.1.0"; empty if it is unknown.
    pub name: String,
    /// Protocol versions that the release supports.
    pub protocol: Versions,
}

impl Release {
    /// Returns the release of this program.
    #[must_use]
    pub fn current() -> Release {
        Release { name: env!("CARGO_PKG_VERSION").to_owned(), protocol: VERSIONS }
    }

    /// Returns `true` if the release of a node is not known, because it was never a member.
    #[must_use]
    pub fn is_unknown(&self) -> bool {
        self.name.is_empty()
    }
}

impl Versions {
    /// Returns `true` if `version` is in the range.
    #[must_use]
    pub fn contains(self, version: u8) -> bool {
        (self.oldest..=self.newest).contains(&version)
    }

    /// Returns the highest common version. `None` if there is none, or if one of the ranges is empty.
    #[must_use]
    pub fn highest_common(self, other: Versions) -> Option<u8> {
        let common = self.newest.min(other.newest);
        (common >= self.oldest.max(other.oldest)).then_some(common)
    }
}

impl fmt::Display for Versions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.oldest == self.newest {
            write!(f, "version {}", self.oldest)
        } else {
            write!(f, "versions {} to {}", self.oldest, self.newest)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(oldest: u8, newest: u8) -> Versions {
        Versions { oldest, newest }
    }

    #[test]
    fn two_speak_the_highest_that_both_know() {
        assert_eq!(of(2, 5).highest_common(of(3, 9)), Some(5));
        assert_eq!(of(3, 9).highest_common(of(2, 5)), Some(5));
        assert_eq!(of(2, 5).highest_common(of(5, 5)), Some(5));
        assert_eq!(of(2, 5).highest_common(of(1, 2)), Some(2));
        assert_eq!(of(2, 5).highest_common(of(6, 9)), None);
        assert_eq!(of(2, 5).highest_common(of(0, 1)), None);
        assert_eq!(of(2, 5).highest_common(of(9, 3)), None, "an empty range has no common version");
        assert_eq!(format!("{}, {}", of(3, 3), of(2, 5)), "version 3, versions 2 to 5");
    }
}
