//! Random and large clusters, the rules that all plans must follow, and Pacemaker's recorded cases.
// Cases are read from files, and the scheduler is timed.
#![allow(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod after;
pub mod availability;
pub mod course;
pub mod element;
pub mod file;
pub mod graphs;
pub mod large;
pub mod placement;
pub mod properties;
pub mod random;
pub mod recorded;
pub mod sequence;
pub mod shrink;
pub mod steps;
pub mod times;
