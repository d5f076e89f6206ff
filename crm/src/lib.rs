//! A complete [`node::Node`], and the daemon of a [`remote`] node.
//!
//! In reading order: the package `cib` holds the shared state, `controller` replicates it, [`planning`] decides what to
//! do ([`schedule`] is its result), `transition` runs that, `preview` predicts it, and [`node`] combines all parts.

mod controller;
mod event_text;
#[cfg(test)]
mod examples;
pub mod host_check;
mod job_command;
mod message;
pub mod node;
pub mod planning;
mod preview;
pub mod query;
mod reboot_command;
pub mod remote;
pub mod schedule;
pub mod shell;
mod summary;
mod transition;

#[doc(hidden)]
pub use message::recode;
pub use message::{behind_report, keeps_leases};
