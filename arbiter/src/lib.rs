//! Chooses the partition that gets the arbiter's votes. Also defines the messages between nodes and arbiter.
//!
//! ```text
//!   node --Hello, Report--> Arbitration (one per cluster) --Granted / Waiting / Denied--> node
//!                             |                                                           |
//!                             +--Persist(VoteGrant), on disk before the reply             +--> sent to its view
//! ```
//!
//! # Why two partitions never have the votes at the same time
//!
//! 1. **A grant is for one ring.** A node counts the votes only in the view of that ring, after the grant was
//!    delivered there in the agreed order. A grant is never withdrawn: it ends with the ring. Clocks therefore do not
//!    matter, and a view keeps its votes if the arbiter, or the connection to it, fails. (Corosync's quorum device
//!    withdraws its vote when the connection closes. The other partition can then continue sooner after two failures in
//!    a row, but the survivor of one failure loses its services whenever the arbiter restarts.)
//! 2. **The next ring shares a member with the last.** A grant moves from ring H to ring R only if R is newer and
//!    a member of H is a member of R (a ring of all configured nodes always contains one). Ring numbers only grow, and
//!    a node that agreed to R never works in H again, so H has ended. By induction, all rings with earlier grants have
//!    ended. Some of their members may not know this yet, but they cannot order messages: a ring delivers nothing
//!    without all of its members.
//! 3. **A grant is on disk before it is sent**, so a restarted arbiter continues from its last grant. Without a stored
//!    grant ([`Arbitration::new`]), the first one requires a ring of all configured nodes, which shares a member with
//!    every earlier ring.
//! 4. **Rings are compared by their terms**, because ring numbers go back after forced quorum and after a restore. A
//!    higher epoch needs no member of the last ring: an operator has given them up. A ring that all nodes report at
//!    once gets the votes whatever its term, because no other ring exists.
//!
//! # Why no acknowledged change is lost
//!
//! A node reports a view after its members are synchronized: they have the same state, and each node reports whether it
//! has that state on disk. The next ring with the votes must contain a member of the last one that reported this and
//! has not lost its disk since (or all configured nodes). A change that all members of a view with the votes have on
//! disk therefore reaches every later view with the votes.
//!
//! # Which reports are trusted
//!
//! A client with a stolen key can report as the key's node. Revoked certificates are therefore refused as soon as a
//! member of the ring with the votes reports the revocation. A forged report with a high term
//! keeps the votes only until all nodes report one ring again.
//!
//! # Limitation
//!
//! If the partition with the votes fails while the cluster is split, no other partition gets them: the arbiter cannot
//! tell failed nodes from unreachable ones. An operator can, and may then run `paceline quorum force`.

mod arbitration;
mod message;
mod partition;
mod report;

pub use arbitration::{Arbitration, ConnectionId, Input, KnownNodeStatus, Output, VoteGrant};
pub use message::{FromArbiter, FromNode, MAX_MESSAGE, MessageError, NodeHello, VERSION, VoteDecision, decode, encode};
pub use report::{Fingerprint, HeuristicsState, MAX_REVOKED, ViewReport};
