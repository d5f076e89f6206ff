//! Previews: what a command or a new cluster file would do. They plan for a copy of the CIB, outside the event loop.

pub(crate) mod command;
mod disruption;
mod forecast;
mod interruption;
mod pending_fencing;
pub(crate) mod rebalance;
pub(crate) mod what_if;
