//! Cluster state, scheduling and a complete [`node::Node`].
//!
//! In reading order: [`cib`] holds the shared state and its changes, [`planning`] decides what to do ([`schedule`] is
//! its result), [`node`] combines all parts, [`control`] defines client requests, [`remote`] has the nodes
//! outside the ring, and [`summary`], [`event`] and
//! [`incident`] are what operators see.

pub mod alert;
pub mod cib;
pub mod control;
mod controller;
pub mod event;
pub mod host_check;
pub mod incident;
mod job_command;
mod message;
pub mod node;
pub mod planning;
mod reboot_command;
pub mod remote;
pub mod risk;
pub mod schedule;
pub mod summary;
mod transition;

#[doc(hidden)]
pub use message::recode;
