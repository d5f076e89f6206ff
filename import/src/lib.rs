//! Reads a Pacemaker CIB into a [`Situation`], or converts it to a cluster file.
//!
//! This package knows the CIB's format: elements, attributes, references, and names that Pacemaker has changed. If a
//! CIB has an option under its old and its current name, the current one takes precedence. Scores, rules and options
//! are kept as written.

mod access;
mod alert;
mod attributes;
mod bundle;
mod cluster_file;
mod constraint;
mod convert;
mod device;
mod fencing;
mod ids;
mod legacy;
mod merge;
mod plugin;
mod references;
mod remote;
mod repair;
mod resource;
mod rule;
mod secret;
mod situation;
mod status;
mod unsupported;
mod xml;

pub use cluster_file::{cluster_file, with_cluster_file};
pub use convert::convert_cib;

use scheduler::situation::Situation;
use thiserror::Error;

/// Error in the text of a CIB.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("line {line}: {what}")]
pub struct ReadError {
    /// Line number, starting at 1.
    pub line: usize,
    /// Description of the error.
    pub what: String,
}

/// Reads a CIB: its configuration, its status, and the time at which it was valid (`execution-date`). Without that
/// attribute, the time is 0, and the caller must set it.
///
/// # Errors
///
/// Returns an error if the text is not well-formed XML, its root is not `<cib>`, or a reference has no target.
pub fn read(text: &str) -> Result<Situation, ReadError> {
    let mut situation = situation::read(text)?;
    situation.configuration_mut().apply_templates(true);
    Ok(situation)
}

/// Completes a situation that an earlier release saved. It recorded failures only in node attributes.
pub fn complete_saved(situation: &mut Situation) {
    for node in situation.status.iter_mut().filter(|node| node.failures.is_empty()) {
        node.failures = status::read_failures(&node.attributes);
    }
}

#[cfg(test)]
mod tests;
