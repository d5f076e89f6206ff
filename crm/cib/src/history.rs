//! Operations of resources, and what follows from their results.

pub(crate) mod blocked_stop;
pub(crate) mod early_probe;
mod held;
pub(crate) mod last_probes;
pub(crate) mod maintenance;
pub(crate) mod manual_operation;
pub(crate) mod migration;
pub(crate) mod old_failure;
pub(crate) mod operation;
pub(crate) mod record;
pub(crate) mod restart_backoff;
mod search;
