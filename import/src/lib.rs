//! Reads a Pacemaker CIB into a [`Situation`], or converts it to a cluster file. Also converts compose files.
//!
//! This package knows the CIB's format: elements, attributes, references, and names that Pacemaker has changed. If a
//! CIB has an option under its old and its current name, the current one takes precedence. Scores, rules and options
//! are kept as written. No other package knows Pacemaker's bundles, guests and connections.

mod access;
mod alert;
mod attributes;
mod bundle;
mod changes;
mod cluster_file;
mod compose;
mod constraint;
mod convert;
mod device;
mod fencing;
mod fixed;
mod ids;
mod legacy;
mod merge;
mod migrated;
mod plugin;
mod references;
mod remote;
mod repair;
mod resource;
mod rule;
mod secret;
mod situation;
mod stack;
mod status;
mod unsupported;
mod xml;

pub use cluster_file::{cluster_file, with_cluster_file};
pub use compose::{ComposeError, ComposeInput, ConvertedCompose, convert_compose};
pub use convert::{TUNING_OPTIONS, convert_cib, convert_cib_with_sbd, is_agent_property};
pub use fixed::is_fixed_behavior;
pub use legacy::{current_option, current_value};
pub use plugin::replace_plugin;
pub use stack::find_stack_clients;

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
/// attribute, the time is 0, and the caller must set it. Bundles, guests and connections are converted with their
/// status, so the result shows the cluster after a migration.
///
/// # Errors
///
/// Returns an error if the text is not well-formed XML, its root is not `<cib>`, or a reference has no target.
pub fn read(text: &str) -> Result<Situation, ReadError> {
    read_converted(text).map(|(situation, _)| situation)
}

/// Note of [`read_converted`] for a CIB with bundles, guests or connections.
pub const CONVERTED_NOTE: &str = "bundles, remote nodes and guests are converted: `paceline config import` lists the \
    differences; in this simulation, a guest does not start or stop with its resource";

/// Like [`read`], and also returns a note for each difference between the situation and the CIB.
///
/// # Errors
///
/// The same as for [`read`].
pub fn read_converted(text: &str) -> Result<(Situation, Vec<String>), ReadError> {
    let (mut situation, forms) = situation::read(text)?;
    let mut notes: Vec<String> = forms.left_out.iter().map(|it| format!("left out: {it}")).collect();
    situation.quorate |= forms.ignores_quorum;
    let configuration = situation.configuration_mut();
    configuration.apply_templates(true);
    configuration.fence_devices.extend(fencing::has_watchdogs(configuration).then(|| config::WATCHDOG.to_owned()));
    if migrated::convert_situation(&mut situation, forms) {
        notes.push(CONVERTED_NOTE.to_owned());
    }
    Ok((situation, notes))
}

#[cfg(test)]
mod tests;
