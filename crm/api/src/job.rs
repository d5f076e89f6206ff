//! Runs of jobs, and their results.

use crate::Author;
use config::NodeId;
use membership::Incarnation;
use serde::{Deserialize, Serialize};

/// Run of a job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct JobRun {
    /// Number of the run, from 1.
    pub number: u64,
    /// Scheduled time, milliseconds since 1970; `None` if an operator requested the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_ms: Option<u64>,
    /// User who requested the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Author>,
    /// Node that runs the command.
    pub node: NodeId,
    /// Incarnation of the node's daemon. The command ends with it.
    pub incarnation: Incarnation,
    /// Wall clock at the start, milliseconds since 1970.
    pub started_ms: u64,
    /// End of the run; `None` while the command runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<JobEnd>,
}

/// End of a job's run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct JobEnd {
    /// Wall clock at the end, milliseconds since 1970.
    pub wall_ms: u64,
    /// Reason why the run failed; `None` if it succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// Last lines that the command printed.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub output: String,
}
