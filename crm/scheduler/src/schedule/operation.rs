//! Operations of scheduled actions and their expected results, with Pacemaker's names from recorded graphs.

use super::ScheduledAction;
use crate::graph::{NotifyAbout, NotifyKind};
use config::{FencingAction, OperationName};
use serde::{Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;

/// Operation of a scheduled action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScheduledOperation {
    /// Operation of a resource agent. For a clone or group: the pseudo-action before the first part.
    Agent(OperationName),
    /// Notify a clone instance of an action on other instances.
    Notify(NotifyKind, NotifyAbout),
    /// Cancel a recurring monitor.
    CancelMonitor,
    /// Delete a resource's history on a node.
    Forget,
    /// Reset the failure count of a resource on a node.
    ClearFailures,
    /// Shut down a node's cluster services.
    Shutdown,
    /// Fence a node.
    Fence(FencingAction),
    /// Unfence a node.
    Unfence,
    /// Pseudo-action that other actions wait for.
    Mark(Mark),
}

/// Point in a transition that other actions wait for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// All parts of a clone or group are started.
    Started,
    /// All parts of a clone or group are stopped.
    Stopped,
    /// All parts of a clone or group are promoted.
    Promoted,
    /// All parts of a clone or group are demoted.
    Demoted,
    /// The notifications of a clone begin or are finished.
    Notified(NotifyKind, NotifyAbout),
    /// Any other point, by its name in the graph: `load_stopped_alpha`, `one-or-more:order-1`.
    Named(String),
}

/// Expected result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExpectedResult {
    /// Success. For a monitor: the resource runs.
    Ok,
    /// The resource is not running.
    NotRunning,
    /// The resource runs and is promoted.
    Promoted,
}

impl ExpectedResult {
    /// Returns the OCF exit code for this result.
    #[must_use]
    pub fn exit_code(self) -> i32 {
        match self {
            ExpectedResult::Ok => 0,
            ExpectedResult::NotRunning => 7,
            ExpectedResult::Promoted => 8,
        }
    }
}

impl ScheduledOperation {
    /// Returns Pacemaker's name of the operation.
    #[must_use]
    pub fn pacemaker_name(&self) -> Cow<'_, str> {
        let word = match self {
            ScheduledOperation::Agent(name) => name.as_str(),
            ScheduledOperation::Notify(..) => "notify",
            ScheduledOperation::CancelMonitor => "cancel",
            ScheduledOperation::Forget => "delete",
            ScheduledOperation::ClearFailures => "clear_failcount",
            ScheduledOperation::Shutdown => "do_shutdown",
            ScheduledOperation::Fence(action) => action.as_str(),
            ScheduledOperation::Unfence => "on",
            ScheduledOperation::Mark(Mark::Started) => "running",
            ScheduledOperation::Mark(Mark::Stopped) => "stopped",
            ScheduledOperation::Mark(Mark::Promoted) => "promoted",
            ScheduledOperation::Mark(Mark::Demoted) => "demoted",
            ScheduledOperation::Mark(Mark::Notified(when, about)) => {
                // Notifications before a step are named after the operation, those after it after the result.
                let step = match when {
                    NotifyKind::Before | NotifyKind::BeforeDone => about.as_str(),
                    NotifyKind::After | NotifyKind::AfterDone => about.completed_name(),
                };
                return Cow::Owned(format!("{when}_notify_{step}"));
            }
            ScheduledOperation::Mark(Mark::Named(name)) => name,
        };
        Cow::Borrowed(word)
    }

    /// Returns the phase and subject of a notification or of the pseudo-actions around it.
    #[must_use]
    pub fn notification(&self) -> Option<(NotifyKind, NotifyAbout)> {
        match self {
            ScheduledOperation::Notify(when, about) | ScheduledOperation::Mark(Mark::Notified(when, about)) => {
                Some((*when, *about))
            }
            _ => None,
        }
    }
}

impl fmt::Display for ScheduledOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.pacemaker_name())
    }
}

/// Produces the JSON output of `paceline explain --action`.
impl Serialize for ScheduledAction {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Written<'a> {
            id: u32,
            kind: &'a str,
            operation: &'a str,
            resource: &'a Option<String>,
            node: &'a Option<String>,
            interval_ms: u64,
            timeout_ms: u64,
            target_rc: i32,
            notify: Option<(&'a str, &'a str)>,
            migration: &'a Option<(String, String)>,
            after: &'a [u32],
            cause: String,
        }
        let written = Written {
            id: self.id,
            kind: self.carrier.as_str(),
            operation: &self.operation.pacemaker_name(),
            resource: &self.resource,
            node: &self.node,
            interval_ms: self.interval_ms,
            timeout_ms: self.timeout_ms,
            target_rc: self.expected.exit_code(),
            notify: self.operation.notification().map(|(when, about)| (when.as_str(), about.as_str())),
            migration: &self.migration,
            after: &self.after,
            cause: self.cause.to_string(),
        };
        written.serialize(serializer)
    }
}
