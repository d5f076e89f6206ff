//! Decisions of the agent `postgresql`. Its I/O is in `io/`.
//!
//! # Why a promotion loses no acknowledged write
//!
//! A quorum of the cluster stores a [`Record`], which names the last primary and its synchronous standbys. Always:
//!
//! 1. The recorded primary has every acknowledged write.
//! 2. If the record has standbys, one of them has every acknowledged write, on the recorded timeline.
//! 3. Only one node ever writes to a timeline. Of two logs that end on one timeline, the longer contains the other.
//!
//! The cluster begins a promotion only when the old primary is demoted or fenced. Positions that are read after that
//! therefore include all that their instances have ever confirmed. [`compare`] needs the position of the recorded
//! primary (1), or those of all recorded standbys (2). It names the instance with the longest of these logs (3). The
//! candidate fetches what it lacks from there, and so has every acknowledged write.
//!
//! Before it accepts writes, the candidate records itself, without standbys and with an unused timeline. This keeps all
//! three statements true, even if it fails at once. [`Synchronous`] then adds and removes standbys in steps that keep
//! (2) true. Only instances whose log has left the history of the running, recorded primary are rewound. By (1), they
//! discard no acknowledged write.
//!
//! A primary whose disk was restored breaks (1). If it is promoted while its standbys are away, their longer logs show
//! that later ([`Record::is_refuted_by`]), and are kept.
//!
//! `model.rs` checks all sequences of these steps and of faults, up to a size.

mod archive;
mod comparison;
#[cfg(test)]
mod model;
mod offer;
mod position;
mod repair;
mod slots;
mod synchronous;

pub use archive::{Archive, Archiver, ArchiverState, Mark, Marks};
pub use comparison::{Comparison, Data, Record, compare};
pub use offer::{Candidate, Offer, primary_score};
pub use position::{History, Lsn, Position};
pub use repair::{PrimaryLog, Remedy, STUCK_TIMEOUT, StuckStandby};
pub use slots::{
    LocalSlots, Slot, SlotChange, Slots, missing_slots, plan_primary, plan_standby, shared_slots, slot_of,
    standby_slots,
};
pub use synchronous::{Progress, Step, Synchronous};

/// Names of nodes.
pub type Nodes = std::collections::BTreeSet<config::NodeId>;
