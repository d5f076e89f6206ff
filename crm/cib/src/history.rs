//! Operations of resources, and what follows from their results.

pub(crate) mod blocked_stop;
pub(crate) mod former_definition;
pub(crate) mod last_probes;
pub(crate) mod manual_operation;
pub(crate) mod migration;
pub(crate) mod old_failure;
pub(crate) mod operation;
pub(crate) mod record;
pub(crate) mod redefinition;
pub(crate) mod release;
pub(crate) mod restart_backoff;
pub(crate) mod unverified;
pub(crate) mod weak_check;
