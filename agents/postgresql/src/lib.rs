//! Decisions of the agent `postgresql`: the state machine [`Instance`]. Its shell is in `io/`.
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
//! therefore include all that their instances have ever confirmed. The comparison needs the position of the recorded
//! primary (1), or those of all recorded standbys (2). It names the instance with the longest of these logs (3). The
//! candidate fetches what it lacks from there, and so has every acknowledged write.
//!
//! Before it accepts writes, the candidate records itself, without standbys and with an unused timeline. This keeps all
//! three statements true, even if it fails at once. The primary then adds and removes standbys in steps that keep
//! (2) true. Only instances whose log has left the history of the running, recorded primary are rewound. By (1), they
//! discard no acknowledged write.
//!
//! A primary that was stopped cleanly continues its timeline and its record instead, and so keeps its unlogged tables.
//!
//! A restored disk breaks (1) or (2). A longer log at the comparison shows that. If the only longer logs return later,
//! they [refute the record](Record::closed), and are kept.
//!
//! `model.rs` checks all sequences of these steps and of faults, up to a size. `tests/postgresql` runs the whole
//! [`Instance`] with random faults.

mod archive;
mod archiving;
mod comparison;
mod context;
mod error;
mod instance;
mod interface;
#[cfg(test)]
mod model;
mod observation;
mod offer;
mod position;
mod primary;
mod promotion;
mod repair;
mod report;
mod risk;
mod slots;
mod standby;
mod synchronous;
mod verdict;

pub use archive::{Archive, ArchiverState, Mark, Marks};
pub use comparison::{Comparison, Data, Proof, Record};
pub use error::{Error, Result};
pub use instance::Instance;
pub use interface::*;
pub use observation::*;
pub use position::{History, Lsn, PAGE, Position};
pub use repair::{PrimaryLog, Repair};
pub use report::*;
pub use risk::{DatabaseRisk, list_names};
pub use slots::{LocalSlot, LocalSlots, Slot, SlotChange, Slots, slot_of};
pub use synchronous::standby_names;

/// Names of nodes.
pub type Nodes = std::collections::BTreeSet<config::NodeId>;
