//! Operations that the DC orders, and reports about their results.

use crate::health_check::HealthCheck;
use crate::last_seen::LastSeen;
use crate::log::LogLine;
use crate::outcome::Outcome;
use crate::stop_policy::StopPolicy;
use config::{AgentRef, NodeId, OperationName, ResourceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// An action on one resource. It contains everything that the executor needs to run it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// Name of the resource.
    pub resource: ResourceId,
    /// Agent of the resource.
    pub agent: AgentRef,
    /// Action to run.
    pub name: OperationName,
    /// Interval of a recurring monitor. `None` for a single run; a single monitor is a probe.
    pub interval: Option<Duration>,
    /// Time after which the operation is killed.
    pub timeout: Duration,
    /// Parameters of the resource and of this operation. `OCF_CHECK_LEVEL` among them sets the depth of a monitor.
    pub params: BTreeMap<String, String>,
    /// Node that runs the operation. Agents receive its name.
    pub node: NodeId,
    /// Outcome that the plan assumes. It decides whether a recurring monitor has found a failure: ok is expected from a
    /// running (unpromoted) instance, promoted from a promoted one, not running from one that must be stopped.
    pub expect: Outcome,
    /// Values that agents receive in addition to their parameters (`CRM_meta_*` of OCF), by name without that prefix:
    /// `clone`, `clone_max`, `notify_type`, `notify_start_uname`, `migrate_source`, `role`, ... They are not part of
    /// the digest of the definition.
    pub meta: BTreeMap<String, String>,
    /// `true` if a service that is down waits for this operation, which therefore passes others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_recovery: bool,
    /// Number of runs of a recurring monitor that may fail in a row before the failure is reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tolerated_failures: Option<u32>,
    /// Time after the order of a recurring monitor at which it runs regardless of its interval: `min-healthy-time`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_run: Option<Duration>,
    /// For a stop, and for the probe of a managed service: what the cluster knows about the service. It decides whether
    /// a check can show its end.
    #[serde(default, skip_serializing_if = "LastSeen::is_stopped")]
    pub last_seen: LastSeen,
    /// Check that follows a successful call of the agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<HealthCheck>,
    /// Rules for a stop that is slow or fails.
    #[serde(default, skip_serializing_if = "StopPolicy::is_default")]
    pub stop_policy: StopPolicy,
}

impl Operation {
    /// Key of [`Operation::pid_file`] in `meta`.
    pub const PID_FILE: &str = "pid_file";

    /// Returns the PID file of the service, if this is a recurring monitor and the cluster knows one.
    #[must_use]
    pub fn pid_file(&self) -> Option<std::path::PathBuf> {
        self.meta.get(Operation::PID_FILE).map(Into::into)
    }

    /// Returns the source and target nodes if this is part of a live migration.
    #[must_use]
    pub fn migration_ends(&self) -> Option<(NodeId, NodeId)> {
        let node = |name: &str| NodeId::new(self.meta.get(name)?).ok();
        let migrates = matches!(self.name, OperationName::MigrateTo | OperationName::MigrateFrom);
        migrates.then(|| node("migrate_source").zip(node("migrate_target")))?
    }

    /// Returns `true` if this is a probe: a monitor that runs once.
    #[must_use]
    pub fn is_probe(&self) -> bool {
        self.name == OperationName::Monitor && self.interval.is_none()
    }

    /// Returns `true` for a `check` whose failure does not show the end of its service. The cluster has run the
    /// service, and a command such as `curl -f` also fails while it hangs.
    pub(crate) fn needs_proof(&self) -> bool {
        self.name == OperationName::Monitor
            && self.last_seen >= LastSeen::Running
            && matches!(self.agent, AgentRef::Command(_))
    }
}

/// Identifies an order. An executor answers a known ID from its memory, so IDs must never repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct OrderId(pub u128);

/// Result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionReport {
    /// Order that requested the operation; `None` if a recurring monitor or the search reports a change.
    pub order: Option<OrderId>,
    /// Name of the resource.
    pub resource: ResourceId,
    /// Action that ran.
    pub name: OperationName,
    /// Interval of a recurring monitor.
    pub interval: Option<Duration>,
    /// Outcome of the action.
    pub outcome: Outcome,
    /// Outcome that the plan assumed, see [`Operation::expect`].
    pub expect: Outcome,
    /// Reason for the outcome: usually the agent's own message (`ocf-exit-reason`, or the last line of standard error),
    /// at most 256 bytes.
    pub reason: Option<String>,
    /// `true` if the agent or one of its programs could not run, although the outcome does not show this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_program: bool,
    /// `true` if a `check` has failed, which does not prove that the service has ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unproven: bool,
    /// `true` if the node has no link for the address of the service, whether that runs there or not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_link: bool,
    /// Running time.
    pub elapsed: Duration,
    /// Time for which the order has waited on its node before it ran.
    #[serde(default, skip_serializing_if = "Duration::is_zero")]
    pub queued: Duration,
    /// Last lines of output, if the operation has failed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<LogLine>,
}

impl ActionReport {
    /// Returns an expected result for which no agent has run.
    #[must_use]
    pub fn assumed(resource: ResourceId, name: OperationName, interval: Option<Duration>, outcome: Outcome) -> Self {
        let ((order, reason, lacks_program, is_unproven, elapsed, queued, log), expect) = (Default::default(), outcome);
        ActionReport {
            order,
            resource,
            name,
            interval,
            outcome,
            expect,
            reason,
            lacks_program,
            is_unproven,
            lacks_link: false,
            elapsed,
            queued,
            log,
        }
    }

    /// Returns the reason if this is the result of a notification that has failed. Its outcome does not show this.
    #[must_use]
    pub fn notification_error(&self) -> Option<&str> {
        self.reason.as_deref().filter(|_| self.name == OperationName::Notify)
    }

    /// Returns the outcome that applies if the service may run: a monitor that has not found a program shows no stop.
    #[must_use]
    pub fn strict_outcome(&self) -> Outcome {
        match (self.name, self.outcome) {
            (OperationName::Monitor, Outcome::NotRunning) if self.lacks_program => Outcome::NotInstalled,
            (_, outcome) => outcome,
        }
    }

    /// Returns `true` for a monitor that could not run its agent, and so shows nothing about the service.
    #[must_use]
    pub fn cannot_check(&self) -> bool {
        self.name == OperationName::Monitor && (self.outcome.is_agent_error() || self.lacks_program)
    }

    /// Returns `true` if the search of an executor requests a probe with this report.
    #[must_use]
    pub fn is_from_search(&self) -> bool {
        self.is_probe() && self.order.is_none()
    }

    /// Returns `true` if this is the result of a probe.
    #[must_use]
    pub fn is_probe(&self) -> bool {
        self.name == OperationName::Monitor && self.interval.is_none()
    }
}
