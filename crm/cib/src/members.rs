//! Nodes: how they join and leave.

pub(crate) mod guest;
pub(crate) mod handover;
pub(crate) mod nodes;
pub(crate) mod number;
pub(crate) mod remote;
pub(crate) mod revocation;
