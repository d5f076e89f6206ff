//! Other nodes: their votes and addresses, and the nodes outside the ring.

pub(super) mod dismissal;
pub(super) mod electorate;
pub(super) mod guests;
pub(super) mod introduction;
pub(super) mod remote_nodes;
mod remote_view;
pub(super) mod ring_settings;
pub(super) mod unstable;
