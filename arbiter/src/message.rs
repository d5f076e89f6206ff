//! Messages between nodes and arbiter, and their encoding: a version byte, then the message in the workspace's codec.
//! On a stream, the I/O code puts the length in front of each message (four bytes, big endian).
//!
//! One arbiter serves clusters of different releases. Later releases therefore add fields to the parts in JSON, which
//! earlier ones ignore. Another version would separate the arbiter from clusters that do not support it.

use crate::report::ViewReport;
use config::NodeId;
use membership::codec::{self, as_json};
use membership::{Incarnation, RingId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// Protocol version: the first byte of every message.
pub const VERSION: u8 = 3;

/// Maximum message length in bytes. Sufficient for a report of 64 nodes with names of maximum length and all
/// certificates that a cluster can revoke.
pub const MAX_MESSAGE: usize = 256 * 1024;

/// Messages from a node to the arbiter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromNode {
    /// First message of a node on a connection to the arbiter.
    Hello(#[serde(with = "as_json")] NodeHello),
    /// View of the node. Sent after every change, and on [`FromArbiter::Ask`].
    Report(#[serde(with = "as_json")] Box<ViewReport>),
    /// Trust list of the node, as JSON. Sent on a new connection, and after every change.
    TrustList(String),
}

/// Identity of a node. It must match the node's certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeHello {
    /// Name of the cluster, as in the cluster file.
    pub cluster: String,
    /// Name of the node.
    pub node: NodeId,
    /// Incarnation of the node's daemon.
    pub incarnation: Incarnation,
}

/// Messages from the arbiter to a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromArbiter {
    /// Decision whether the view of this ring gets the arbiter's votes.
    Answer(RingId, #[serde(with = "as_json")] VoteDecision),
    /// Request for a report of the node's view.
    Ask,
}

/// Decision whether a view gets the arbiter's votes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum VoteDecision {
    /// The view has the arbiter's votes until it ends.
    Granted,
    /// There is no decision yet, for this reason.
    Waiting(String),
    /// The view does not get the votes at present, for this reason.
    Denied(String),
}

/// Error in the decoding of a message.
#[derive(Debug, thiserror::Error)]
pub enum MessageError {
    /// The message has no bytes.
    #[error("empty message")]
    Empty,
    /// The sender uses another protocol version.
    #[error(
        "protocol version {0} is not supported, expected version {VERSION}: install the same release of paceline on \
         both hosts"
    )]
    Version(u8),
    /// The bytes are not a valid message.
    #[error(transparent)]
    Codec(#[from] codec::CodecError),
}

/// Encodes a message between a node and the arbiter.
#[must_use]
pub fn encode<T: Serialize>(message: &T) -> Vec<u8> {
    let mut bytes = vec![VERSION];
    bytes.extend(codec::encode(message).expect("all message types can be encoded"));
    bytes
}

/// Decodes `bytes`, which must contain exactly one message.
///
/// # Errors
/// Fails if the message is too long, invalid, or of another version.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, MessageError> {
    match bytes.split_first() {
        None => Err(MessageError::Empty),
        Some((&VERSION, body)) => Ok(codec::decode(body, MAX_MESSAGE)?),
        Some((version, _)) => Err(MessageError::Version(*version)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::{HeuristicsState, MAX_REVOKED};
    use config::{Algorithm, TieBreaker};

    #[test]
    fn the_largest_report_fits_and_survives() {
        let nodes: Vec<NodeId> = (0..64).map(|n| NodeId::new(&format!("{n:02}{}", "x".repeat(62))).unwrap()).collect();
        let term = membership::Term { cluster: u64::MAX, epoch: u64::MAX, view: u64::MAX };
        let report = ViewReport {
            work: (0, 0),
            ring: RingId { number: u64::MAX, representative: nodes[0].clone() },
            members: nodes.iter().cloned().collect(),
            blank: nodes.iter().cloned().collect(),
            term,
            stored: Some(term),
            votes: nodes.iter().map(|node| (node.clone(), 255)).collect(),
            algorithm: Algorithm::LastManStanding,
            tie_breaker: TieBreaker::Node(nodes[63].clone()),
            heuristics: HeuristicsState::Passed(8),
            revoked: (0..MAX_REVOKED).map(|n| std::array::from_fn(|i| (n >> (i % 8)) as u8)).collect(),
        };
        assert_eq!(report.revoked.len(), MAX_REVOKED);
        let message = FromNode::Report(Box::new(report));
        let bytes = encode(&message);
        assert!(bytes.len() < MAX_MESSAGE, "{}", bytes.len());
        assert_eq!(decode::<FromNode>(&bytes).unwrap(), message);
        for end in (0..bytes.len()).step_by(17) {
            assert!(decode::<FromNode>(&bytes[..end]).is_err(), "{end}");
        }
    }

    /// Bytes of release 0.1.0, which later releases must read and write too.
    #[test]
    fn messages_have_these_bytes() {
        let alpha = NodeId::new("alpha").unwrap();
        let hello = NodeHello { cluster: "shop".to_owned(), node: alpha.clone(), incarnation: Incarnation(7) };
        let ring = RingId { number: 300, representative: alpha };
        let answer = FromArbiter::Answer(ring, VoteDecision::Denied("no".to_owned()));
        let text = |bytes: Vec<u8>| bytes.escape_ascii().to_string().replace("\\\"", "\"");
        let hello = text(encode(&FromNode::Hello(hello)));
        assert_eq!(hello, r#"\x03\x001{"cluster":"shop","node":"alpha","incarnation":7}"#);
        assert_eq!(text(encode(&answer)), r#"\x03\x00\xfb,\x01\x05alpha\x0f{"Denied":"no"}"#);
        assert_eq!(encode(&FromArbiter::Ask), b"\x03\x01");
    }

    /// A later release adds a field.
    #[test]
    fn unknown_fields_are_ignored() {
        let json = r#"{"cluster":"shop","node":"alpha","incarnation":7,"new":[1]}"#;
        let bytes = [&[VERSION, 0, u8::try_from(json.len()).unwrap()], json.as_bytes()].concat();
        assert!(matches!(decode(&bytes), Ok(FromNode::Hello(hello)) if hello.cluster == "shop"));
    }

    #[test]
    fn another_version_is_named() {
        let mut bytes = encode(&FromArbiter::Ask);
        bytes[0] = 9;
        let refused = decode::<FromArbiter>(&bytes).unwrap_err().to_string();
        assert!(refused.contains("version 9") && refused.contains("version 3"), "{refused}");
    }
}
