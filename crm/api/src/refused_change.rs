//! Reason why a change is not applied.

use crate::control::Refusal;
use serde::{Deserialize, Serialize};

/// Error for a change that was not applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedChange {
    /// Kind of refusal.
    pub kind: Refusal,
    /// Message: what failed, and the cause.
    pub message: String,
    /// Hint, such as a command to run.
    pub hint: Option<String>,
}

impl RefusedChange {
    /// Creates a refusal.
    pub fn new(kind: Refusal, message: impl Into<String>, hint: Option<&str>) -> RefusedChange {
        RefusedChange { kind, message: message.into(), hint: hint.map(str::to_owned) }
    }
}
