//! Requests of clients.

pub(super) mod changes;
pub(crate) mod dry_run;
pub(super) mod host_check;
pub(super) mod manual_operation;
pub(super) mod missed_incidents;
pub(super) mod node_queries;
pub(super) mod queries;
