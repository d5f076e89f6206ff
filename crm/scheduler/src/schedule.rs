//! Result of the scheduler: placements, ordered actions, a summary, and reasons.

mod operation;
mod write;

pub use operation::{ExpectedResult, Mark, ScheduledOperation};
pub use write::write_schedule;
pub(crate) use write::{is_in_transition, is_order_in_transition};

use crate::graph::Carrier;
use crate::reason::Reason;
use crate::role::Role;
use crate::steps::ActionDependencies;
use config::{FencingAction, OperationName, Score};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Plan from the scheduler. It contains names instead of indexes, because its readers do not have the facts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Schedule {
    /// Actions of the transition; empty if nothing has to change.
    pub actions: Vec<ScheduledAction>,
    /// Summary of the changes.
    pub summary: Vec<Change>,
    /// Target node and role of each instance.
    pub placements: Vec<Placement>,
    /// Instances that are unmanaged because a ticket is missing (`loss-policy = "freeze"`), with the reason.
    pub frozen: Vec<(String, Reason)>,
    /// `true` if instances of a clone must restart, but wait for their turn.
    pub continues: bool,
    /// Time (milliseconds since 1970) at which the plan may change even if nothing else happens.
    pub recheck_ms: Option<i64>,
    /// Problems found in the situation.
    pub warnings: Vec<String>,
}

impl Schedule {
    /// Returns `true` if there is nothing to do. Pseudo-actions do not count.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.actions.iter().all(|action| action.carrier == Carrier::Nobody)
    }
}

/// Action of a transition.
#[derive(Clone, Debug, PartialEq)]
pub struct ScheduledAction {
    /// Index in the schedule.
    pub id: u32,
    /// Component that runs the action.
    pub carrier: Carrier,
    /// Operation to run.
    pub operation: ScheduledOperation,
    /// Name of the resource; `None` for actions without one, such as fencing.
    pub resource: Option<String>,
    /// Name of the node. For fencing: the node to fence.
    pub node: Option<String>,
    /// Interval of recurring monitors and their cancellation, in milliseconds.
    pub interval_ms: u64,
    /// Timeout of the operation in milliseconds; 0 if it has none.
    pub timeout_ms: u64,
    /// Expected result of the operation.
    pub expected: ExpectedResult,
    /// Source and target node of a migration.
    pub migration: Option<(String, String)>,
    /// Ids of the actions that must finish first (direct dependencies only).
    pub after: Vec<u32>,
    /// Number of actions in `after` that are sufficient; `None` if all must finish. Set for pseudo-actions of orders
    /// that require only some instances or resources.
    pub enough: Option<u32>,
    /// Reason for the action.
    pub cause: Arc<Reason>,
}

impl ScheduledAction {
    /// Returns `true` if the action is this operation and calls an agent.
    #[must_use]
    pub fn calls_agent(&self, operation: OperationName) -> bool {
        self.carrier == Carrier::Agent && self.is_operation(operation)
    }

    /// Returns `true` if the action is this operation, including implied ones and pseudo-actions of clones and groups.
    #[must_use]
    pub fn is_operation(&self, operation: OperationName) -> bool {
        self.operation == ScheduledOperation::Agent(operation)
    }
}

/// Returns the dependencies between actions, by index.
#[must_use]
pub fn dependencies(actions: &[ScheduledAction]) -> Vec<ActionDependencies> {
    let places: BTreeMap<u32, usize> = actions.iter().enumerate().map(|(at, action)| (action.id, at)).collect();
    let waiting = |action: &ScheduledAction| ActionDependencies {
        is_mark: action.carrier == Carrier::Nobody,
        after: action.after.iter().filter_map(|id| places.get(id).copied()).collect(),
    };
    actions.iter().map(waiting).collect()
}

/// Line of a schedule's summary: a change of a resource or node.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// Type of the change.
    pub kind: ChangeKind,
    /// Name of the resource; `None` for fencing.
    pub resource: Option<String>,
    /// Name of the node to fence or unfence; `None` for resources.
    pub node: Option<String>,
    /// Current node of the resource.
    pub from: Option<String>,
    /// Target node of the resource.
    pub to: Option<String>,
    /// `true` if the change is not possible now.
    pub blocked: bool,
    /// Reason for the change, if known.
    pub because: Option<Arc<Reason>>,
}

/// Type of a change in the summary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeKind {
    /// A node is fenced.
    Fence(FencingAction),
    /// A node is unfenced.
    Unfence,
    /// A resource starts.
    Start,
    /// A resource stops.
    Stop,
    /// A resource stops on one node and starts on another.
    Move,
    /// A resource migrates live.
    Migrate,
    /// A resource restarts on the same node.
    Restart,
    /// A resource restarts because it failed.
    Recover,
    /// A resource reloads changed parameters without a restart.
    Reload,
    /// A resource is promoted.
    Promote,
    /// A resource is demoted.
    Demote,
    /// A resource is demoted and promoted again on the same node.
    RePromote,
}

impl ChangeKind {
    /// Returns the name of the change.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            ChangeKind::Fence(_) | ChangeKind::Unfence => "fence",
            ChangeKind::Start => "start",
            ChangeKind::Stop => "stop",
            ChangeKind::Move => "move",
            ChangeKind::Migrate => "migrate",
            ChangeKind::Restart => "restart",
            ChangeKind::Recover => "recover",
            ChangeKind::Reload => "reload",
            ChangeKind::Promote => "promote",
            ChangeKind::Demote => "demote",
            ChangeKind::RePromote => "re-promote",
        }
    }

    /// Returns the fencing action (`reboot`, `off`, `on`), or `None` for resources.
    #[must_use]
    pub fn fencing(self) -> Option<&'static str> {
        match self {
            ChangeKind::Fence(action) => Some(action.as_str()),
            ChangeKind::Unfence => Some("on"),
            _ => None,
        }
    }
}

/// Target node and role of a primitive or instance.
#[derive(Clone, Debug, PartialEq)]
pub struct Placement {
    /// Name of the instance.
    pub resource: String,
    /// Target node; `None` if the instance should not run.
    pub node: Option<String>,
    /// Target role of the instance.
    pub role: Role,
    /// Reasons for the placement.
    pub because: Vec<Reason>,
}

/// Score of an instance on a node when its node or promotion was decided.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoreLine {
    /// `true` for a promotion score, `false` for a placement score.
    pub promotion: bool,
    /// Name of the instance.
    pub resource: String,
    /// Name of the node.
    pub node: String,
    /// Value of the score.
    pub score: Score,
}
