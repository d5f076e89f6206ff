//! Requests to the scheduler, for plans and previews. They work on a copy of the CIB, outside the event loop.

pub(super) mod command_preview;
mod disruption;
mod forecast;
mod interruption;
mod pending_fencing;
pub(super) mod rebalance;
pub(super) mod roll_out;
pub(super) mod scheduler_request;
pub(super) mod what_if;
