//! State machine of a replicated volume on one node. DRBD copies the blocks. This package decides which copies have all
//! acknowledged writes, and which nodes have a copy.
//!
//! DRBD's own states are no proof of that: a copy that has missed writes often calls itself up to date. The proof is a
//! [record](api::volume::Record) that a quorum stores. Each change names its predecessor, so a decision that is based
//! on an old record fails. All decisions read the record first, and the device after it.
//!
//! 1. **A copy leaves `current` before the primary continues without it.** DRBD suspends writes until its [`Handler`]
//!    returns: when the link fails, and before a resync. It also loses a link at the end of a resync without a handler.
//! 2. **A failed disk suspends nothing**, and keeps its flags. So a member of `current` may lack the last writes,
//!    unless the record is *exact*. It is *proven* if it has stayed attached since it was up to date next to the other
//!    disk.
//! 3. **A copy is promoted only if it is in `current`, and is proven or the record is exact.** The promotion is stored
//!    first.
//! 4. **A copy without a disk is taken down**, and attached before it connects. DRBD would otherwise call a stale peer
//!    up to date, or a copy connected that receives nothing.
//! 5. **Only a copy outside `current` is overwritten**, discarded after a split brain, or created again.
//! 6. **Suspended writes are resumed only after their users were killed**, because DRBD then calls them successful.

mod device;
mod handler;
mod holders;
mod instance;
mod interface;
mod record;
mod steps;

pub use device::{Connection, Device, Disk};
pub use handler::Handler;
pub use instance::Instance;
pub use interface::{Action, Goal, Input, Link, Mount, Observation, Options, Output, Publication, Snapshot};
pub use record::force;
