//! Versions of the CIB, and what nodes know about those of others. See `docs/design/durability.md`.

pub(crate) mod digest;
pub(crate) mod generation;
pub(crate) mod inventory;
pub(crate) mod joining;
pub(crate) mod last_known;
pub(crate) mod lineage;
mod memory;
pub(crate) mod protocol;
pub(crate) mod removals;
pub(crate) mod strays;
pub(crate) mod unprobed;
