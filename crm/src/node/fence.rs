//! Fencing of other nodes, and of this one.

pub(super) mod daemon_grace;
pub(super) mod fencer;
pub(super) mod self_fencing;
