//! Lists of nodes in a frame.
//!
//! Most heartbeats list the same nodes as the previous one. In a large cluster, decoding the names would take longer
//! than all other processing of a heartbeat. Lists are therefore kept encoded, and decoded only after a change.

use super::{ALWAYS_ENCODABLE, FrameError, MAX_BODY};
use crate::codec;
use bytes::Bytes;
use config::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// List of node names in encoded form.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EncodedNames(Bytes);

impl EncodedNames {
    pub fn from_nodes(nodes: &[NodeId]) -> EncodedNames {
        EncodedNames(codec::encode(nodes).expect(ALWAYS_ENCODABLE).into())
    }
}

/// Nodes that a peer listed last.
#[derive(Clone, Debug, Default)]
pub(crate) struct DecodedNames {
    nodes: BTreeSet<NodeId>,
    /// Encoded form of `nodes`. Empty if they were not read from a frame.
    from: EncodedNames,
}

impl DecodedNames {
    /// Updates the nodes from a frame. Returns `true` if the list has changed.
    pub(crate) fn update(&mut self, names: &EncodedNames) -> Result<bool, FrameError> {
        if self.from == *names {
            return Ok(false);
        }
        self.nodes = codec::decode(&names.0, MAX_BODY)?;
        self.from = names.clone();
        Ok(true)
    }

    pub(crate) fn nodes(&self) -> &BTreeSet<NodeId> {
        &self.nodes
    }
}

impl FromIterator<NodeId> for DecodedNames {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> DecodedNames {
        DecodedNames { nodes: nodes.into_iter().collect(), from: EncodedNames::default() }
    }
}
