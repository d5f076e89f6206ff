//! First message on a connection, in both directions: the cluster, the node, and the incarnation of its daemon.
//!
//! The certificate proves the name; the hello adds what a certificate cannot contain. The incarnation distinguishes a
//! restarted daemon from its predecessor. Layout:
//!
//! ```text
//! "paceline" 8 | newest version u8 | oldest version u8 | incarnation u64 LE | link u8
//!             | node length u8, bytes | cluster length u8, bytes
//! ```
//!
//! The first ten bytes are the same in every version, so that nodes of different releases can always determine whether
//! they have a common version. They use the highest version that both support.

use config::NodeId;
use membership::{Incarnation, Versions};

const MAGIC: &[u8; 8] = b"paceline";
const FIXED_LEN: usize = 8 + 1 + 1 + 8 + 1;

/// Maximum length of a hello in bytes.
pub(crate) const MAX_HELLO: usize = FIXED_LEN + 2 * 256;

/// Content of a hello, the first message on a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Hello {
    pub(crate) versions: Versions,
    pub(crate) incarnation: Incarnation,
    pub(crate) node: NodeId,
    pub(crate) cluster: String,
    /// Index of the link, from 0. Only valid in the hello of the dialer.
    pub(crate) link: u8,
}

impl Hello {
    /// Encodes the hello. A cluster name is cut after 255 bytes.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(MAX_HELLO);
        bytes.extend_from_slice(MAGIC);
        bytes.extend_from_slice(&[self.versions.newest, self.versions.oldest]);
        bytes.extend_from_slice(&self.incarnation.0.to_le_bytes());
        bytes.push(self.link);
        let end = self.cluster.floor_char_boundary(255);
        for text in [self.node.as_str(), &self.cluster[..end]] {
            bytes.push(u8::try_from(text.len()).expect("at most 255"));
            bytes.extend_from_slice(text.as_bytes());
        }
        bytes
    }

    /// Returns the versions that the sender of these bytes supports. This part is the same in every version.
    ///
    /// # Errors
    /// The reason why the bytes are not a hello.
    pub(crate) fn versions(bytes: &[u8]) -> Result<Versions, String> {
        split_versions(bytes).map(|(versions, _)| versions)
    }

    /// Decodes a hello, which must occupy all of `bytes`.
    ///
    /// # Errors
    /// The reason why the bytes are not a hello.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Hello, String> {
        let (versions, rest) = split_versions(bytes)?;
        let (incarnation, rest) = rest.split_first_chunk::<8>().ok_or("its hello is truncated")?;
        let (&link, rest) = rest.split_first().ok_or("its hello is truncated")?;
        let (node, rest) = split_text(rest)?;
        let (cluster, rest) = split_text(rest)?;
        if !rest.is_empty() {
            return Err("its hello is too long".to_owned());
        }
        Ok(Hello {
            versions,
            incarnation: Incarnation(u64::from_le_bytes(*incarnation)),
            node: NodeId::new(node).map_err(|error| format!("its node name {node:?} is invalid: {error}"))?,
            cluster: cluster.to_owned(),
            link,
        })
    }
}

fn split_versions(bytes: &[u8]) -> Result<(Versions, &[u8]), String> {
    let rest = bytes.strip_prefix(MAGIC).ok_or("it does not use paceline's protocol")?;
    let (&[newest, oldest], rest) = rest.split_first_chunk::<2>().ok_or("its hello is truncated")?;
    Ok((Versions { oldest, newest }, rest))
}

fn split_text(bytes: &[u8]) -> Result<(&str, &[u8]), String> {
    let (&length, rest) = bytes.split_first().ok_or("its hello is truncated")?;
    let (text, rest) = rest.split_at_checked(usize::from(length)).ok_or("its hello is truncated")?;
    Ok((std::str::from_utf8(text).map_err(|_| "its hello is not valid UTF-8")?, rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hello() -> Hello {
        let versions = Versions { oldest: 3, newest: 4 };
        Hello {
            versions,
            incarnation: Incarnation(7),
            node: NodeId::new("beta").unwrap(),
            cluster: "shop".to_owned(),
            link: 3,
        }
    }

    #[test]
    fn round_trip() {
        assert_eq!(hello().encode(), b"paceline\x04\x03\x07\0\0\0\0\0\0\0\x03\x04beta\x04shop");
        assert_eq!(Hello::decode(&hello().encode()), Ok(hello()));
        let long = Hello { cluster: "ü".repeat(200), ..hello() };
        let bytes = long.encode();
        assert!(bytes.len() <= MAX_HELLO);
        assert_eq!(Hello::decode(&bytes).unwrap().cluster, "ü".repeat(127));
    }

    #[test]
    fn every_truncation_and_every_tail_is_refused() {
        let bytes = hello().encode();
        for end in 0..bytes.len() {
            assert!(Hello::decode(&bytes[..end]).is_err(), "{end}");
        }
        assert!(Hello::decode(&[&bytes[..], &[0]].concat()).is_err());
    }

    #[test]
    fn the_versions_are_read_whatever_follows() {
        let bytes = [&b"paceline\x09\x07"[..], b"of another time"].concat();
        assert_eq!(Hello::versions(&bytes), Ok(Versions { oldest: 7, newest: 9 }));
        assert!(Hello::versions(&bytes[..9]).is_err());
        assert!(Hello::versions(b"PACELINE\x09\x07").is_err());
    }
}
