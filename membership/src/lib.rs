//! Cluster membership: agreed message order, views and quorum.

pub mod codec;
mod fragment;
// Public only for simulations and fuzzing.
#[doc(hidden)]
pub mod frame;
mod quorum;
mod ring;
mod statistics;
mod term;
mod version;
mod view;

pub use quorum::{
    ArbiterReplies, ArbiterVotes, Electorate, PendingVoters, Quorum, QuorumFacts, Tally, VoterRoll, compute_quorum,
};
pub use ring::{
    Configuration, Delivery, DerivedTime, Input, MAX_MESSAGE, MERGE_STEP, Notice, Output, Reconfiguration, Ring,
    RingOptions, RingStatus,
};
pub use statistics::{
    PeerStatistics, Percentiles, RingStatistics, StatisticsCollector, ThreadDelays, TokenTime, ViewChange,
};
pub use term::Term;
pub use version::{FIRST_PROTOCOL, ONE_COPY_PROTOCOL, Release, VERSIONS, VOLUME_PROTOCOL, Versions};
pub use view::{Incarnation, RingId, View};
