//! Messages with which a member [queries](api::query) another member or a remote node.

use api::query::{PAGE_BYTES, Query, QueryReply};
use config::NodeId;
use membership::Incarnation;
use resource_agents::LogSource;
use serde::{Deserialize, Serialize};

/// Maximum size of a page in bytes. Quoted again, it must fit the limit for messages of remote nodes.
const MAX_PAGE_BYTES: usize = 3 * PAGE_BYTES;

/// Identifies a query: incarnation of its sender, and sequence number.
pub(crate) type QueryId = (Incarnation, u64);

/// Message between two nodes.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum QueryMessage {
    Request { id: QueryId, query: Query },
    Reply { id: QueryId, result: Result<QueryReply, String> },
}

impl QueryMessage {
    pub(crate) fn address(&self, to: NodeId) -> AddressedMessage {
        AddressedMessage { to, json: serde_json::to_string(self).expect("all keys are strings") }
    }
}

/// Encoded query or reply, with its receiver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddressedMessage {
    pub(crate) to: NodeId,
    pub(crate) json: String,
}

/// Query for which the shell of this node must read something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryTask {
    pub(crate) from: NodeId,
    pub(crate) id: QueryId,
    /// Data to read.
    pub query: Query,
    /// Source of a log. It follows from the cluster file, so that a client cannot read other parts of the journal.
    pub source: LogSource,
}

impl QueryTask {
    /// Encodes the reply, or the reason why there is none.
    #[must_use]
    pub fn reply(&self, result: Result<QueryReply, String>) -> AddressedMessage {
        let reply = QueryMessage::Reply { id: self.id, result }.address(self.from.clone());
        // Incidents have their own limit.
        let fits = reply.json.len() <= MAX_PAGE_BYTES || matches!(self.query, Query::Incidents(_));
        if fits { reply } else { self.reply(Err("the reply is too long".to_owned())) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_of_other_releases_read_the_same_words() {
        for json in [
            r#"{"request":{"id":[1,7],"query":{"incidents":[{"from_ms":1,"to_ms":2}]}}}"#,
            r#"{"request":{"id":[1,7],"query":{"audit":{"since_ms":1,"until_ms":null}}}}"#,
            r#"{"reply":{"id":[1,7],"result":{"Ok":{"log":{"entries":[],"first":"a","last":"b","is_full":false}}}}}"#,
        ] {
            assert_eq!(serde_json::to_string(&serde_json::from_str::<QueryMessage>(json).unwrap()).unwrap(), json);
        }
    }
}
