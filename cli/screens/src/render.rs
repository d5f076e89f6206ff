//! Formats results as text: at most 80 columns wide, and equally readable without colour.

pub mod events;
pub mod explanation;
pub mod fencing;
pub mod health;
pub mod incident;
pub mod job;
pub mod metrics;
pub mod plan;
pub mod problems;
pub mod quorum;
pub mod ring;
pub mod status;
#[cfg(test)]
pub(crate) mod tests;
pub mod text;
pub mod time;
pub mod timeline;

/// Maximum width of a line, in columns.
pub(crate) const WIDTH: usize = 80;
