//! Simulated clusters: several complete nodes that share one virtual clock.
//!
//! Each node runs the same `Ring` and `Node` as the daemon; [`World`] replaces the daemon's I/O. A seed determines the
//! environment: `network`, `disk`, `services` with their agents, a `guest` with live migration, `power`, the fence
//! `device`, `watchdog`s, `operators` and `faults`. `node_changes` adds and removes nodes, `forced_quorum` forces
//! quorum, `releases` lets daemons restart with another release, `remote` has a remote node, and in a `lost_contact`
//! two nodes lose contact. `checks` run after each event. After the last fault, `recovery` waits until the cluster has
//! recovered. `mutation` injects bugs that the checks must detect.
//!
//! A host can `pause` with all its clocks. Some worlds also have `arbiters` or a vote-only node, `revocations`, a
//! `ticket`, a `lost_disk`, or `rare_faults`.
//!
//! Worlds with `drawn` cluster files change the file and the cluster while services run, and have no other faults.
//! Nor do worlds with `planned` work. Those of `availability` have ordinary commands and faults, and work by hand.

mod arbiters;
mod availability;
mod checks;
mod clock;
mod cluster;
#[cfg(test)]
mod cold_start;
mod device;
mod disk;
mod drawn;
mod event;
mod event_loop;
mod faults;
mod forced_quorum;
mod guest;
mod jobs;
mod lost_contact;
mod lost_disk;
mod machine;
mod mutation;
mod network;
mod node_changes;
mod operators;
mod pause;
mod planned;
mod power;
mod rare_faults;
mod recovery;
mod releases;
mod remote;
mod revocations;
mod ring_config;
mod services;
mod store;
mod ticket;
mod trace;
mod watchdog;
mod wiring;
mod world;

pub use checks::Violation;
pub use clock::{MS, SECOND};
pub use mutation::Mutation;
pub use trace::Detail;
pub use world::{World, WorldOptions, WorldOutcome};
