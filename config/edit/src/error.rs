//! Error type for changes to a cluster file.

use config::OptionError;

/// Reason why a change to a cluster file was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct EditError {
    /// Error message.
    pub message: String,
    /// Suggested correction, usually a command to run.
    pub hint: Option<String>,
}

/// Result of a change to a cluster file.
pub(crate) type Result<T = ()> = std::result::Result<T, EditError>;

impl EditError {
    pub(crate) fn new(message: impl Into<String>) -> EditError {
        EditError { message: message.into(), hint: None }
    }

    pub(crate) fn hint(mut self, hint: impl Into<String>) -> EditError {
        self.hint = Some(hint.into());
        self
    }
}

impl From<OptionError> for EditError {
    fn from(error: OptionError) -> EditError {
        EditError { message: error.message, hint: error.hint }
    }
}
