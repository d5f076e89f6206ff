//! Operations of resources: agent actions with their interval, timeout and reaction to failures.

use crate::choice::choice;
use crate::option::{Options, options};
use crate::role::Role;
use crate::written::AttributeSet;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Default timeout of an operation, unless its agent advises a longer one.
pub const OPERATION_TIMEOUT: Duration = Duration::from_secs(20);

/// An operation of a resource that has its own options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// Identifier of the operation.
    pub id: String,
    /// Name of the operation: `monitor`, `start`, ...
    pub name: String,
    /// Interval; zero for operations that are not repeated.
    pub interval: Duration,
    /// Options without a rule.
    pub options: OperationOptions,
    /// Options in sets, which may have rules.
    pub meta: Vec<AttributeSet<OperationOptions>>,
    /// Parameters for this operation only.
    pub params: Vec<AttributeSet>,
}

impl Operation {
    /// Returns a monitor with this interval and default options.
    #[must_use]
    pub fn monitor(id: String, interval: Duration) -> Operation {
        Operation { id, name: "monitor".to_owned(), interval, ..Operation::default() }
    }

    /// Returns `true` for a monitor with an interval.
    #[must_use]
    pub fn is_recurring_monitor(&self) -> bool {
        self.name == "monitor" && !self.interval.is_zero()
    }

    /// Returns `true` for a recurring monitor of instances in this role.
    #[must_use]
    pub fn monitors(&self, role: Role) -> bool {
        self.is_recurring_monitor() && self.options.role.map_or(role != Role::Promoted, |own| own == role)
    }

    /// Returns `true` unless the operation is disabled by `enabled`.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        self.options.enabled != Some(false)
    }

    /// Returns the interval in milliseconds.
    #[must_use]
    pub fn interval_ms(&self) -> u64 {
        u64::try_from(self.interval.as_millis()).unwrap_or(u64::MAX)
    }

    /// Returns the options of the operation, including those from sets with rules, whether or not the rules hold.
    #[must_use]
    pub fn all_options(&self) -> OperationOptions {
        let mut options = self.options.clone();
        let mut sets: Vec<_> = self.meta.iter().collect();
        sets.sort_by_key(|set| set.score);
        sets.iter().rev().for_each(|set| options.fill(&set.values));
        options
    }
}

options! {
    /// Options of one operation, or defaults for all operations.
    OperationOptions {
        /// `timeout`: maximum duration of one call.
        timeout: Duration = "timeout",
        /// `on-fail`: reaction to a failure.
        on_fail: OnFail = "on-fail",
        /// `role`: role in which a monitor runs.
        role: Role = "role",
        /// `enabled`: `false` to disable the operation.
        enabled: bool = "enabled",
        /// Role that the resource should have after a failure.
        role_after_failure: Role = "role_after_failure",
    }
}

choice! {
    /// Reaction to a failed operation.
    OnFail {
        /// Stop the resource and start it again, on the same node or another one.
        Restart = "restart",
        /// Stop the resource until the failure is cleared.
        Stop = "stop",
        /// Block the resource until the failure is cleared.
        Block = "block",
        /// Fence the node on which the operation failed.
        Fence = "fence",
        /// Ignore the failure.
        Ignore = "ignore" | "nothing",
        /// Stop the resource and start it on another node.
        Ban = "ban" | "migrate",
        /// Demote the resource, without a full restart.
        Demote = "demote",
        /// Move all resources off the node.
        Standby = "standby",
    }
}

/// Operation that the cluster requests from a resource agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub enum OperationName {
    /// Start the service.
    Start,
    /// Stop the service.
    Stop,
    /// Check the service: once (a probe) or at an interval.
    #[default]
    Monitor,
    /// Promote a running instance.
    Promote,
    /// Demote a promoted instance.
    Demote,
    /// Notify an instance of a clone before and after actions of other instances.
    Notify,
    /// Hand over the running service, on the source node of a migration.
    MigrateTo,
    /// Take over the running service, on the target node of a migration.
    MigrateFrom,
    /// Apply changed parameters to the running service.
    Reload,
}

impl OperationName {
    /// All operations of resource agents.
    pub const ALL: [OperationName; 9] = [
        OperationName::Start,
        OperationName::Stop,
        OperationName::Monitor,
        OperationName::Promote,
        OperationName::Demote,
        OperationName::Notify,
        OperationName::MigrateTo,
        OperationName::MigrateFrom,
        OperationName::Reload,
    ];

    /// Returns the action name of OCF agents, which cluster files use too.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            OperationName::Start => "start",
            OperationName::Stop => "stop",
            OperationName::Monitor => "monitor",
            OperationName::Promote => "promote",
            OperationName::Demote => "demote",
            OperationName::Notify => "notify",
            OperationName::MigrateTo => "migrate_to",
            OperationName::MigrateFrom => "migrate_from",
            OperationName::Reload => "reload-agent",
        }
    }

    /// Returns the operation with this action name of OCF agents.
    #[must_use]
    pub fn named(name: &str) -> Option<OperationName> {
        OperationName::ALL.into_iter().find(|operation| operation.as_str() == name)
    }

    /// Returns `true` if the operation makes the service run on a node where it did not run before.
    #[must_use]
    pub fn brings_up(self) -> bool {
        matches!(self, OperationName::Start | OperationName::MigrateFrom)
    }

    /// Returns `true` if the operation changes the state of the service on purpose. It ends the recurring monitors,
    /// which expect the previous state.
    #[must_use]
    pub fn ends_monitors(self) -> bool {
        match self {
            OperationName::Start
            | OperationName::Stop
            | OperationName::Promote
            | OperationName::Demote
            | OperationName::MigrateTo
            | OperationName::MigrateFrom => true,
            OperationName::Monitor | OperationName::Notify | OperationName::Reload => false,
        }
    }
}
