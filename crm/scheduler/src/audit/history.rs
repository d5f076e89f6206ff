//! State of a resource on a node according to its operation history. In doubt the resource counts as running.

use crate::role::Role;
use crate::situation::{OperationHistory, OperationStatus, ResourceHistory};
use config::OperationName;

/// Activity of a resource on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ActivityState {
    /// No operation has reported the state.
    Unknown,
    /// The resource is stopped.
    Absent,
    /// The resource runs or may run.
    Runs,
}

/// State of a resource on a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Activity<'a> {
    /// Index of the node.
    pub(super) node: usize,
    /// Activity of the resource on the node.
    pub(super) doing: ActivityState,
    /// Role, if the resource runs.
    pub(super) role: Role,
    /// `true` if an operation confirmed that the resource runs. Otherwise a failed operation may have left it running.
    pub(super) sure: bool,
    /// `true` if an operation failed or did not complete.
    pub(super) failed: bool,
    /// Last failed operation.
    pub(super) failure: Option<OperationName>,
    /// `true` if a recurring monitor found that the resource had stopped.
    pub(super) missed: bool,
    /// `true` if an operation has no result yet.
    pub(super) pending: bool,
    /// Target node of a live migration, until the stop on this node is recorded.
    pub(super) sent_to: Option<&'a str>,
    /// `true` if the resource arrived by live migration.
    pub(super) came: bool,
    /// `true` if the last stop failed.
    pub(super) stop_failed: bool,
}

impl Activity<'_> {
    /// Returns `true` if the resource is known to run and no stop has failed.
    pub(super) fn is_confirmed(&self) -> bool {
        self.doing == ActivityState::Runs && self.sure && !self.stop_failed
    }
}

/// Derives the current state from a history.
pub(super) fn read_history(history: &ResourceHistory, node: usize) -> Activity<'_> {
    let mut now = Activity {
        node,
        doing: ActivityState::Unknown,
        role: Role::Stopped,
        sure: false,
        failed: false,
        failure: None,
        missed: false,
        pending: false,
        sent_to: None,
        came: false,
        stop_failed: false,
    };
    history.operations.iter().for_each(|op| apply_operation(&mut now, op));
    now
}

/// Updates the state of a resource with the next operation in its history.
fn apply_operation<'a>(now: &mut Activity<'a>, op: &'a OperationHistory) {
    if op.status == OperationStatus::Cancelled {
        return;
    }
    if op.status == OperationStatus::Pending {
        now.pending = true;
        match op.name {
            OperationName::Start | OperationName::MigrateFrom => set_running(now, Role::Unpromoted),
            OperationName::Promote => set_running(now, Role::Promoted),
            OperationName::MigrateTo => {
                set_running(now, Role::Unpromoted);
                now.sent_to = op.migrate_target.as_deref();
            }
            _ => {}
        }
        return;
    }
    now.pending = false;
    let answered = matches!(op.status, OperationStatus::Done | OperationStatus::Failed);
    let expected = answered && (op.expected_exit_code < 0 || op.exit_code == op.expected_exit_code);
    let probe = op.name == OperationName::Monitor && op.interval_ms == 0;
    let good = matches!(op.exit_code, 0 | 7 | 8 | 190 | 191);
    if !(answered && good && (expected || probe)) {
        now.failed = true;
        now.failure = Some(op.name);
    }
    if answered && op.exit_code == 7 && op.name != OperationName::MigrateTo {
        let ran = now.doing == ActivityState::Runs || now.missed;
        set_stopped(now);
        now.missed = ran && op.name == OperationName::Monitor && !probe;
        return;
    }
    let fine = answered && matches!(op.exit_code, 0 | 190);
    match op.name {
        OperationName::Stop if fine => set_stopped(now),
        OperationName::Stop => {
            now.doing = ActivityState::Runs;
            now.stop_failed = true;
        }
        OperationName::Monitor => apply_monitor(now, op, answered, probe),
        OperationName::Promote if fine => set_running(now, Role::Promoted),
        // A history keeps only the last of these operations, so the start can be missing.
        OperationName::Demote if fine && now.doing == ActivityState::Unknown => set_running(now, Role::Unpromoted),
        OperationName::Demote if fine => now.role = Role::Unpromoted,
        OperationName::MigrateTo => {
            now.sent_to = op.migrate_target.as_deref();
            now.doing = ActivityState::Runs;
        }
        OperationName::Start | OperationName::MigrateFrom => {
            set_running(now, Role::Unpromoted);
            now.sure = fine;
            now.came = fine && op.name == OperationName::MigrateFrom;
        }
        OperationName::Notify => {}
        // A failed operation, or one that requires a running resource.
        _ => now.doing = ActivityState::Runs,
    }
}

/// Updates the state of a resource with the result of a monitor.
fn apply_monitor(now: &mut Activity<'_>, op: &OperationHistory, answered: bool, probe: bool) {
    match op.exit_code {
        // A resource cannot run where it is not installed or its parameters are invalid.
        5 | 2 if probe => set_stopped(now),
        _ if probe && op.status == OperationStatus::NotInstalled => set_stopped(now),
        8 | 9 | 191 if answered => set_running(now, Role::Promoted),
        0 | 190 if answered && op.expected_exit_code == 8 => set_running(now, Role::Unpromoted),
        0 | 190 if answered && now.doing != ActivityState::Runs => set_running(now, Role::Unpromoted),
        0 | 190 if answered => now.sure = true,
        _ if now.doing == ActivityState::Runs => {}
        _ => {
            set_running(now, Role::Unpromoted);
            now.sure = false;
        }
    }
}

fn set_running(now: &mut Activity<'_>, role: Role) {
    now.doing = ActivityState::Runs;
    now.sure = true;
    now.missed = false;
    now.role = role;
    now.sent_to = None;
    now.came = false;
    now.stop_failed = false;
}

fn set_stopped(now: &mut Activity<'_>) {
    now.doing = ActivityState::Absent;
    now.missed = false;
    now.role = Role::Stopped;
    now.sent_to = None;
    now.came = false;
    now.stop_failed = false;
}
