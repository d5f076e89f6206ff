//! Formats results as text: at most 80 columns wide, and equally readable without colour.

pub(crate) mod events;
pub(crate) mod explanation;
pub(crate) mod fencing;
pub(crate) mod health;
pub(crate) mod incident;
pub(crate) mod job;
pub(crate) mod metrics;
pub(crate) mod plan;
pub(crate) mod problems;
pub(crate) mod quorum;
pub(crate) mod ring;
pub(crate) mod status;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod text;
pub(crate) mod time;
pub(crate) mod timeline;

/// Maximum width of a line, in columns.
pub(crate) const WIDTH: usize = 80;
