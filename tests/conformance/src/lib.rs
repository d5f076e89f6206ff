//! Random, modified and large clusters, the rules that all plans must follow, and comparisons with Pacemaker's plans.
// Pacemaker runs as a separate program.
#![allow(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod after;
pub mod availability;
pub mod comparison;
pub mod course;
pub mod element;
pub mod known;
pub mod large;
pub mod mutate;
pub mod peer;
pub mod placement;
mod prediction;
pub mod properties;
pub mod random;
pub mod recorded;
pub mod refused;
pub mod sequence;
pub mod shrink;
pub mod times;
