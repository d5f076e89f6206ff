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
mod rng_state;
mod timers;
mod token_visit;

pub use interface::{
    Configuration, Delivery, Input, MAX_MESSAGE, Notice, Output, Reconfiguration, RingOptions, RingStatus,
};

pub(crate) use machine::RingMachine;
pub(crate) use ring_time::Moment;
pub use timers::DerivedTime;

use crate::codec;
use std::time::{Duration, Instant};

/// The ring protocol on one node.
#[derive(Clone, Debug)]
pub struct Ring {
    machine: RingMachine,
    /// Start time. The ring's own times count from here.
    start_time: Instant,
}

impl Ring {
    /// Creates a ring. It starts to look for members at the first step.
    #[must_use]
    pub fn new(options: RingOptions, now: Instant) -> Ring {
        Ring { machine: RingMachine::new(options), start_time: now }
    }

    /// Processes one input and returns the resulting outputs, in order.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let now = self.moment(now);
        self.machine.step(now, input)
    }

    fn moment(&self, now: Instant) -> Moment {
        Moment::after(self.elapsed(now))
    }

    /// Returns the time from the start of the ring to `now`.
    pub(crate) fn elapsed(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.start_time)
    }

    /// Returns the ring's age at the last step.
    pub(crate) fn age(&self) -> Duration {
        self.machine.core.now.elapsed()
    }

    /// Returns the encoded state, without the content of messages.
    pub(crate) fn encode_state(&self) -> Vec<u8> {
        codec::encode(&self.machine).expect("all parts of the state can be encoded")
    }

    /// Returns the deadline of the next step: call [`step`](Ring::step) with [`Input::Wake`] no later than this.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        self.machine.deadline().map(|at| self.start_time + at.elapsed())
    }

    /// Returns the current phase and counters.
    #[must_use]
    pub fn status(&self) -> RingStatus {
        self.machine.status()
    }

    /// Returns `true` in the Operate phase: the last view is active, and no member of it is known to be lost.
    #[must_use]
    pub fn is_operating(&self) -> bool {
        self.machine.is_operating()
    }

    /// Returns the number of messages that wait to be sent for the first time, as in [`Ring::status`].
    #[must_use]
    pub fn queued_messages(&self) -> usize {
        self.machine.core.outbox.len()
    }

    /// Returns `true` if the send queue has room for a message of `len` bytes. Otherwise [`Input::Multicast`]
    /// rejects the message with [`Notice::Refused`]. Try again after deliveries of this node's own messages.
    #[must_use]
    pub fn can_accept(&self, len: usize) -> bool {
        self.machine.core.outbox.has_room(len)
    }
}
