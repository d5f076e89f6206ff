//! Options, inputs and outputs of the ring.

use super::timers::DerivedTime;
use crate::view::{Incarnation, RingId, View};
use bytes::Bytes;
use config::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Options of a new ring.
#[derive(Clone, Debug)]
pub struct RingOptions {
    /// Name of this node.
    pub me: NodeId,
    /// Incarnation of this daemon.
    pub incarnation: Incarnation,
    /// All configured nodes, including this one. Frames from other nodes are rejected.
    pub nodes: BTreeSet<NodeId>,
    /// Token timeout: silence after which a node counts as lost. All other timers are derived from it.
    pub token: Duration,
    /// Maximum number of packets sent after the token per visit (accelerated ring). With 0, the token is sent last.
    pub accelerated_window: u16,
    /// Maximum frame size on the links, in bytes. Longer messages are fragmented.
    pub frame_limit: usize,
    /// Highest ring number that earlier incarnations may have used. New rings get higher numbers.
    pub ring_number_floor: u64,
    /// Seed for the random part of the ring's intervals.
    pub seed: u64,
}

/// Options that can be changed at run time. Change them on all members at about the same time, preferably at the same
/// position in the agreed order. A member that still has other options works with the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reconfiguration {
    /// All nodes configured from now on, including this one. If a member is not listed, the view ends.
    pub nodes: BTreeSet<NodeId>,
    /// New token timeout.
    pub token: Duration,
    /// Maximum number of packets sent after the token per visit.
    pub accelerated_window: u16,
    /// Maximum frame size on the links, in bytes.
    pub frame_limit: usize,
}

/// Input event of the ring.
#[derive(Clone, Debug)]
pub enum Input {
    /// A frame received over the authenticated link to `from`. Its content may be malformed.
    Frame {
        /// Sender, as named in its certificate.
        from: NodeId,
        /// Frame as encoded by the sender.
        bytes: Bytes,
    },
    /// Message to send to all members, including this node, in the agreed order.
    Multicast(Bytes),
    /// A new connection to this peer is open. The ring sends a heartbeat, so that the two nodes can merge.
    LinkUp(NodeId),
    /// The process of this peer has ended, as reported by the links.
    LinkDown(NodeId),
    /// Ring numbers up to this one are reserved on stable storage. Reply to [`Output::StoreRingNumber`].
    RingNumberStored(u64),
    /// The write for [`Output::StoreRingNumber`] has failed, and is repeated.
    RingNumberFailed,
    /// New options. They do not cause a new view, unless a member is removed.
    Reconfigure(Reconfiguration),
    /// Leave the cluster: notify the peers, then stop.
    Leave,
    /// The deadline of the ring has passed.
    Wake,
}

/// Maximum payload of [`Input::Multicast`], in bytes.
pub const MAX_MESSAGE: usize = 16 * 1024 * 1024;

/// Configuration in which a message is delivered (extended virtual synchrony, Moser et al. 1994).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Configuration {
    /// The view itself: every member that stays connected delivers the message at the same position in the order.
    Regular,
    /// The end of the view: only the members that move to the next view together deliver the message.
    Transitional,
}

/// Message that the ring delivers on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// View that the message belongs to.
    pub ring: RingId,
    /// Position in the order of that view. Positions start above 0 and increase. Gaps are normal, because messages are
    /// fragmented or share a packet.
    pub seq: u64,
    /// Node that sent the message.
    pub from: NodeId,
    /// Incarnation of the sender.
    pub incarnation: Incarnation,
    /// Configuration in which the message is delivered.
    pub configuration: Configuration,
    /// Content of the message.
    pub payload: Bytes,
}

/// Actions requested by the ring. Perform them in the order returned.
#[derive(Clone, Debug)]
pub enum Output {
    /// Send a frame to one peer. It may be lost.
    Send {
        /// Peer that the frame is for.
        to: NodeId,
        /// Encoded frame to send.
        bytes: Bytes,
    },
    /// Send a frame to every configured peer that has a link. It may be lost.
    Broadcast(Bytes),
    /// Deliver a message of the agreed order.
    Deliver(Delivery),
    /// A new view was installed. The deliveries that follow belong to it.
    View(View),
    /// Reserve ring numbers up to this one on stable storage, then reply with [`Input::RingNumberStored`]. Numbers are
    /// requested early and in blocks.
    StoreRingNumber(u64),
    /// Event for operators and the log.
    Notice(Notice),
    /// This node has left the ring. No more outputs follow.
    Left,
}

/// Events of the ring for operators and the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// No frame was received from this peer for three quarters of the token timeout.
    Quiet {
        /// Name of the peer.
        peer: NodeId,
        /// Time since its last frame.
        silence: Duration,
    },
    /// The token or a member timed out, so a new view is being formed.
    TokenLost {
        /// Members that were silent for the whole token timeout.
        silent: Vec<NodeId>,
        /// Time since the last evidence that the token circulates.
        since: Duration,
    },
    /// A new view is being formed for a reason other than [`Notice::TokenLost`].
    Gathering {
        /// Reason in a few words, such as "alpha wants to join" or "beta has restarted".
        reason: String,
    },
    /// This node did not run for a while (SIGSTOP, a stalled host). No peer is suspected.
    Paused {
        /// Length of this node's pause.
        gap: Duration,
    },
    /// A peer sent a frame that is invalid in this version.
    BadFrame {
        /// Sender of the frame.
        from: NodeId,
        /// Reason why the frame is invalid.
        reason: String,
    },
    /// A peer left the cluster or was removed from the configuration.
    PeerLeft {
        /// Name of the peer.
        peer: NodeId,
    },
    /// A message given to [`Input::Multicast`] was rejected: it is longer than [`MAX_MESSAGE`], or the queue is full
    /// (see [`Ring::can_accept`](super::Ring::can_accept)).
    Refused {
        /// Length of the message in bytes.
        len: usize,
        /// Reason why the message was rejected.
        reason: String,
    },
}

/// Phase and counters of a ring.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RingStatus {
    /// Current phase: "listen", "gather", "commit", "recover", "operate" or "left".
    pub phase: &'static str,
    /// `true` if this node admits no other nodes, because it has not stored a ring number for them.
    pub lacks_reserve: bool,
    /// Number of views that this node has installed.
    pub views: u64,
    /// Number of tokens that this node has received.
    pub tokens: u64,
    /// Number of missing packets that this node has requested.
    pub gaps: u64,
    /// Number of packets retransmitted because a member missed them.
    pub retransmits: u64,
    /// Number of invalid frames received.
    pub bad_frames: u64,
    /// Time since the last frame of each peer, at the last step.
    pub silence: BTreeMap<NodeId, Duration>,
    /// Number of messages that wait to be sent for the first time.
    pub queued: usize,
    /// Current timers that are derived from the token timeout.
    pub times: Vec<DerivedTime>,
}
