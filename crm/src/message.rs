//! Messages between the members of a view. Each is one [`Message`] in the workspace's codec, which cannot skip unknown
//! fields. Everything that may get new fields is therefore embedded as JSON ([`as_json`]): members of an earlier
//! release ignore them. The fields of [`Message`] itself never change; a new message is a new variant at the end.
//!
//! Every message names the view in which it was sent. The ring may deliver a queued message in a later view. There it
//! is ignored, and its sender must send it again.

use crate::host_check::{CheckId, CheckStep};
use api::Revision;
use api::audit::AuditRecord;
use cib::{CibChange, Generation, Lineage, NodeStatus, RemoteChange, RemoteReport};
use config::{NodeId, ResourceId};
use membership::RingId;
use membership::codec::{self, as_json};
use resource_agents::{Operation, OrderId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Maximum message size in bytes.
const MAX_BYTES: usize = membership::MAX_MESSAGE;

/// Message between members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Message {
    /// First message of every member in a view.
    Hello(#[serde(with = "as_json")] Box<Hello>),
    /// Parts of the winning CIB, for members that hold different ones.
    Snapshot {
        ring: RingId,
        /// Durable part as JSON, if members must adopt it.
        durable: Option<String>,
        /// Status as JSON, if members must adopt it.
        status: Option<String>,
    },
    /// Exclusion of members that did not synchronise in time. The view continues without them.
    Exclude { ring: RingId, nodes: BTreeSet<NodeId> },
    /// Change of the CIB.
    Change {
        ring: RingId,
        /// Sequence number among the changes of the sender's incarnation, from 1.
        counter: u64,
        #[serde(with = "as_json")]
        change: CibChange,
        /// User of the client that requested the change, if any.
        user: Option<String>,
    },
    /// Order to run an operation on a node. The resource has the name of its service, as in the next message.
    Order {
        ring: RingId,
        /// Revision of the cluster file from which the order follows.
        revision: Revision,
        /// Identifies the order in the result.
        id: OrderId,
        #[serde(with = "as_json")]
        operation: Operation,
        /// Fingerprint of the operation's parameters, for the history.
        fingerprint: String,
    },
    /// Order of the DC to end a recurring monitor. It is ignored if the monitor has failed later than call `known`: the
    /// DC has not seen that failure, and plans again.
    CancelMonitor { ring: RingId, node: NodeId, resource: ResourceId, interval: Duration, known: u64 },
    /// Confirmation that the sender has this version, and every earlier one, on stable storage.
    Persisted {
        ring: RingId,
        generation: Generation,
        /// Checksum of the version's content.
        digest: u64,
    },
    /// Request to check whether every member can apply a cluster file that is not active yet: its release supports all
    /// options, and its ring can use the addresses and timeouts.
    Ask {
        ring: RingId,
        /// Sequence number among the requests of the sender's incarnation.
        number: u64,
        /// Content of the cluster file.
        text: String,
    },
    /// Reply to `Ask`.
    Reply {
        ring: RingId,
        /// Member that sent the request.
        requester: NodeId,
        /// Sequence number of the request.
        number: u64,
        /// Reason why the sender cannot apply the file; `None` if it can and has reserved what it needs.
        refusal: Option<String>,
    },
    /// End of the sender's request. If all members accepted, the change was sent before this message.
    Asked {
        ring: RingId,
        /// Sequence number of the request.
        number: u64,
        /// Reason why the file is not applied; `None` if all members accepted it.
        refusal: Option<String>,
    },
    /// Progress report of the DC.
    Planned {
        ring: RingId,
        #[serde(with = "as_json")]
        outlook: Outlook,
    },
    /// Private attributes of the sender, or a request to set those of another member. They are not part of the CIB.
    PrivateAttributes { ring: RingId, node: NodeId, values: BTreeMap<String, String> },
    /// Restart of this member's daemon.
    Restart {
        ring: RingId,
        node: NodeId,
        #[serde(with = "as_json")]
        step: RestartStep,
    },
    /// Check of the hosts for a cluster file that is not active yet.
    HostCheck {
        ring: RingId,
        id: CheckId,
        #[serde(with = "as_json")]
        step: CheckStep,
    },
    /// Query or its reply; see [`crate::query`]. It can be long, so only the member `to` parses it.
    Query { ring: RingId, to: NodeId, json: String },
    /// The sender has applied change number `counter` of the member `to`; see [`CibChange::needs_receipt_of`].
    Receipt { ring: RingId, to: NodeId, counter: u64 },
    /// The sender applies messages more slowly than they arrive.
    Behind { ring: RingId },
    /// Request of an operator to the sender. The other members keep a copy, which outlasts the sender.
    Audit {
        ring: RingId,
        #[serde(with = "as_json")]
        record: Box<AuditRecord>,
    },
    /// Message of the package `certificates`, which only the shell parses.
    Keys { ring: RingId, json: String },
}

/// Step of a daemon's restart. The member itself sends all but the first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum RestartStep {
    /// An operator requests the restart.
    Requested,
    /// The daemon continues, for this reason.
    Refused(String),
    /// The daemon ends now, and the service manager starts the installed program.
    Confirmed,
}

/// Work that the DC has left to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Outlook {
    /// Sequence number of the last plan in this view, from 1.
    pub(crate) plan: u64,
    /// Number of messages of this view that the DC had applied at that time.
    pub(crate) applied: u64,
    /// Number of actions of the plan that are not started.
    pub(crate) actions: u32,
    /// `true` if nothing is left to do and nothing is running.
    pub(crate) idle: bool,
}

/// First message of a member in a view, with all that the others need to agree on one CIB and one DC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Hello {
    pub(crate) ring: RingId,
    /// Version of the sender's durable part, and its origin.
    pub(crate) lineage: Lineage,
    /// `true` if the sender is the only voter in its version.
    pub(crate) is_alone: bool,
    /// `true` if the disk of the sender has failed to reserve the ring number.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_unreserved: bool,
    /// Wall clock of the sender if it was set up for a new cluster, milliseconds since 1970.
    pub(crate) founding_ms: Option<u64>,
    /// `true` if the sender has the secrets of a backup, and its cluster has not started yet.
    pub(crate) restores_secrets: bool,
    /// Certificates that the sender knows as revoked. They stay so, whichever version wins.
    pub(crate) revoked: BTreeMap<String, NodeId>,
    /// Nodes outside the view that may run services, as far as the sender knows.
    pub(crate) busy: BTreeSet<NodeId>,
    /// Remote nodes of which the sender does not know whether they run services.
    pub(crate) unprobed: BTreeSet<NodeId>,
    /// Checksum of the cluster file.
    pub(crate) file: u64,
    /// Checksum of the durable part.
    pub(crate) durable: u64,
    /// Checksum of the status.
    pub(crate) status: u64,
    /// See [`cib::Status::had_quorum`].
    pub(crate) had_quorum: bool,
    /// Position in the agreed order up to which the status is complete.
    pub(crate) progress: ViewProgress,
    /// Ring number of the first view in which this incarnation was synchronised.
    pub(crate) since: Option<u64>,
    /// Status of the sender itself, for which it is the authority. It includes the sender's release.
    pub(crate) own: NodeStatus,
}

/// Progress of a member in the agreed order. The member with the greatest value has seen all that any other saw of the
/// same view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct ViewProgress {
    /// Ring number of the last quorate view in which the member was synchronised, and number of messages applied there.
    pub(crate) quorate: Option<(u64, u64)>,
    /// Ring number and message count of the last synchronised view, quorate or not.
    pub(crate) any: Option<(u64, u64)>,
}

impl ViewProgress {
    /// Returns `true` if the member comes from a quorate view.
    pub(crate) fn was_quorate(self) -> bool {
        self.quorate.is_some() && self.any == self.quorate
    }

    /// Returns `true` if the member was isolated from a quorate view. A member that has just started was not.
    pub(crate) fn was_isolated(self) -> bool {
        self.quorate.is_some() && self.any != self.quorate
    }
}

/// Encoding or decoding error.
#[derive(Debug, thiserror::Error)]
pub(crate) enum MessageError {
    /// Message that this release cannot read.
    #[error(transparent)]
    Codec(#[from] codec::CodecError),
    /// Message that the sender must not send at this point.
    #[error("the message is not allowed at this point")]
    OutOfTurn,
    /// Message above the size limit.
    #[error("{0} bytes exceed the limit for a message")]
    TooLong(usize),
}

impl Message {
    /// Encodes the message for the ring.
    ///
    /// # Errors
    /// [`MessageError::TooLong`] if the message exceeds the size limit.
    pub(crate) fn encode(&self) -> Result<bytes::Bytes, MessageError> {
        let bytes = codec::encode(self)?;
        if bytes.len() > MAX_BYTES {
            return Err(MessageError::TooLong(bytes.len()));
        }
        Ok(bytes.into())
    }

    /// Decodes a message.
    ///
    /// # Errors
    /// [`MessageError::Codec`] if this release cannot read the message.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Message, MessageError> {
        Ok(codec::decode(bytes, MAX_BYTES)?)
    }

    /// Returns the view in which the message was sent.
    pub(crate) fn ring(&self) -> &RingId {
        match self {
            Message::Hello(hello) => &hello.ring,
            Message::Snapshot { ring, .. }
            | Message::Exclude { ring, .. }
            | Message::Change { ring, .. }
            | Message::Order { ring, .. }
            | Message::CancelMonitor { ring, .. }
            | Message::Persisted { ring, .. }
            | Message::Ask { ring, .. }
            | Message::Reply { ring, .. }
            | Message::Asked { ring, .. }
            | Message::Planned { ring, .. }
            | Message::PrivateAttributes { ring, .. }
            | Message::Restart { ring, .. }
            | Message::HostCheck { ring, .. }
            | Message::Query { ring, .. }
            | Message::Audit { ring, .. }
            | Message::Behind { ring }
            | Message::Keys { ring, .. }
            | Message::Receipt { ring, .. } => ring,
        }
    }
}

/// Decodes a message and encodes it again, for the fuzz target. The message types themselves are private.
///
/// # Errors
/// The reason why a member would reject the message.
#[doc(hidden)]
pub fn recode(bytes: &[u8]) -> Result<bytes::Bytes, String> {
    Message::decode(bytes).and_then(|message| message.encode()).map_err(|error| error.to_string())
}

/// Returns `true` if a message cannot change quorum, the incarnation of a node, or requests for fencing. A member may
/// renew leases before it has applied such a message.
#[must_use]
pub fn keeps_leases(bytes: &[u8]) -> bool {
    match Message::decode(bytes) {
        Ok(Message::Change {
            change: CibChange::Remote { change: RemoteChange::Report { report, .. }, .. }, ..
        }) => {
            matches!(report.report, RemoteReport::Result { .. })
        }
        Ok(Message::Change { change, .. }) => matches!(
            change,
            CibChange::Record { .. }
                | CibChange::Note { .. }
                | CibChange::Dampen { .. }
                | CibChange::Cleanup { .. }
                | CibChange::Restart(_)
                | CibChange::Unmanaged(_)
                | CibChange::Risks { .. }
                | CibChange::Forget { .. }
                | CibChange::ClearFailures { .. }
        ),
        other => matches!(
            other,
            Ok(Message::Order { .. }
                | Message::CancelMonitor { .. }
                | Message::Planned { .. }
                | Message::Behind { .. }
                | Message::Query { .. }
                | Message::Audit { .. }
                | Message::Keys { .. }
                | Message::Receipt { .. }
                | Message::PrivateAttributes { .. })
        ),
    }
}

/// Returns the message that this member is behind the ring. The ring's thread sends it, because the node has no time.
#[must_use]
pub fn behind_report(ring: RingId) -> bytes::Bytes {
    Message::Behind { ring }.encode().expect("the message is short")
}
