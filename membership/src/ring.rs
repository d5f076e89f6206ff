//! The Totem single-ring protocol as a state machine without I/O (Amir, Moser, Melliar-Smith, Agarwal, Ciarfella 1995).
//!
//! ```text
//!          start, a member or the token is lost, merge
//!        +-----------------------------------------------------------+
//!        v                                                           |
//!     Gather ---- all agree on members ----> Commit --> Recover --> Operate
//!        ^                                     |           |
//!        +-------------------------------------+-----------+           any --> Left
//!        ^
//!        +---- Listen <---- any, after a long pause of this node
//! ```
//!
//! - **Listen**: after a long pause, a node reads what its peers have sent before it sends anything.
//! - **Gather**: nodes exchange Joins with their proposed members. Silent peers are excluded at once.
//! - **Commit**: the representative circulates a token that collects the previous view of each member.
//! - **Recover**: members from the same previous view exchange its messages until all of them hold the same set.
//! - **Operate**: the token circulates, and its holder sends. The number on it defines the agreed order.
//!
//! Each phase is a type that takes events and returns the next phase. State that outlives a phase is in [`core::Core`].

mod commit;
mod core;
mod gather;
mod interface;
mod listen;
mod log;
mod machine;
mod numbers;
mod operate;
mod peer;
mod recover;
mod resend;
mod ring_time;
mod timers;
mod token_visit;

pub use interface::{
    Configuration, Delivery, Input, MAX_MESSAGE, Notice, Output, Reconfiguration, RingOptions, RingStatus,
};
pub use machine::Ring;
pub use numbers::MERGE_STEP;
pub use timers::DerivedTime;
