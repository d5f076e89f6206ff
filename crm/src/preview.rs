//! Previews: what a command or a new cluster file would do. They make the real change on a copy of the CIB, and run
//! the plans that follow ([`trial`]), outside the event loop.

pub(crate) mod command;
mod disruption;
mod forecast;
mod interruption;
mod pending_fencing;
pub(crate) mod rebalance;
pub(crate) mod trial;
pub(crate) mod what_if;
