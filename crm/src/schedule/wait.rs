//! Reasons why actions wait, each with its text and its remedy.

use config::{AgentRef, JobId, NodeId, OperationName, ResourceId, SecretId, format_duration};
use scheduler::reason::Reason;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Reason why an action is not in the graph of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Wait {
    /// No resource starts without quorum, even where Pacemaker would recover those that it keeps running.
    #[error("no quorum: no resources are started")]
    Quorum,
    /// The last of two nodes must fence the other one before it acts on a third node.
    #[error("no quorum until {0} is fenced")]
    Opponent(NodeId),
    /// No resource starts before the nodes that forced quorum has given up are off.
    #[error("quorum was forced, and {0} is not off yet")]
    ForcedQuorum(NodeId),
    /// No resource starts on a node that cannot fence itself.
    #[error("the watchdog of {0} is not armed")]
    Watchdog(NodeId),
    /// No resource starts before a stray node is off.
    #[error("{0} may run services, and cannot be fenced")]
    Stray(NodeId),
    /// No resource starts before a remote node has listed its services, as after forced quorum.
    #[error("{0} may run services of another cluster file")]
    Inventory(NodeId),
    /// Nodes not yet seen are not fenced during `dc-deadtime`, and nothing starts that may run there.
    #[error("{} may still join", api::join_names(.0))]
    Unseen(Vec<NodeId>),
    /// In the first seconds after a cold start, the disks of all members may be old.
    #[error("a node with a newer state may still answer")]
    ColdStart,
    /// No resource starts on a node before its return is durable.
    #[error("no quorum has stored yet that {0} has joined")]
    Joining(NodeId),
    /// A crashed standby stops only in a transition that also starts it.
    #[error("{0} is recovered on {1} once there is quorum")]
    CrashedStandby(ResourceId, NodeId),
    /// The stop of another numbered instance may make this stop unnecessary.
    #[error("{0} is being stopped")]
    Sibling(ResourceId),
    /// The metadata contains timeouts and monitors.
    #[error("the metadata of {0} is not loaded yet")]
    Metadata(AgentRef),
    /// An order for the same or a related resource is in progress. Its result leads to a new plan.
    #[error("{} of {} on {} has not finished yet", .0.as_str(), .1, .2)]
    Pending(OperationName, String, String),
    /// The result of a probe may make the action wrong: the service may be promoted there, have migrated, or have
    /// been stopped by hand.
    #[error("{0} is still being probed on {1}")]
    Probe(ResourceId, NodeId),
    /// No service stops for a related resource that an operator may have started.
    #[error("{0} was not probed yet")]
    FirstProbe(ResourceId),
    /// The run of a job with this number must end before its resource stops.
    #[error("job {0} must end first")]
    Job(JobId, u64),
    /// A service that keeps failing must not occupy its node and the cluster.
    #[error("{resource} failed {} on {node}; next attempt {} after the last failure",
        if *.failures == 1 { "once".to_owned() } else { format!("{} times in a row", .failures) },
        format_duration(*.length))]
    Pause {
        /// Failed resource.
        resource: ResourceId,
        /// Node where the resource failed and is started again.
        node: NodeId,
        /// Number of failures in a row.
        failures: u32,
        /// Time from the last failure to the next attempt.
        length: Duration,
        /// End of the pause, milliseconds since 1970.
        until_wall_ms: u64,
    },
    /// The action follows or prepares one that waits, or stops a healthy resource whose next start waits.
    #[error("it follows an action that waits")]
    Consequence,
    /// The action cannot be converted to an order, because of this error.
    #[error("{0}")]
    Invalid(String),
    /// A new resource follows the stop of an old service, which is running or awaits a probe or a fencing.
    #[error("{0} may be the same service, and must first stop on {1}")]
    Stop(ResourceId, NodeId),
    /// The old service has failed, and no stop follows.
    #[error(
        "{0} may be the same service, and must first stop on {1}, where it has failed; correct the cause and run: \
         paceline resource cleanup {0}"
    )]
    FailedStop(ResourceId, NodeId),
    /// The old service does not stop yet, for example before its turn in a roll-out.
    #[error("{0} still runs with the same definition on {1}; to stop it now, run: paceline resource disable {0}")]
    PostponedStop(ResourceId, NodeId),
    /// The old service does not stop, because it is unmanaged.
    #[error("{0} runs unmanaged with the same definition on {1}; manage it again, or stop it by hand")]
    UnmanagedStop(ResourceId, NodeId),
    /// A probe or start would fail, and so would the stop after it.
    #[error("the secret {0} is missing; run: paceline secret set {0}")]
    Secret(SecretId),
    /// An operator may have started the service on a node whose probe cannot run the agent.
    #[error(
        "{0} may run on {1}, where it was unmanaged and cannot be checked; correct the cause and clean it up, or make \
         sure that it is stopped there, then run: paceline resource cleanup {0} --on {1} --confirm-stopped"
    )]
    Confirmation(String, NodeId),
    /// No instance is promoted while another one stays in an unknown role.
    #[error(
        "{0} may be promoted on {1}, where it has failed; fence {1} and keep it off, or correct the cause and run: \
         paceline resource cleanup {0}"
    )]
    UnknownRole(ResourceId, NodeId),
    /// The scheduler counts a failed, unmanaged resource as started.
    #[error(
        "it needs {0}, which has failed on {1} and is unmanaged; correct the cause, then run: paceline resource \
         cleanup {0}"
    )]
    Prerequisite(ResourceId, NodeId),
    /// The start follows an action that has an [obstacle](Waits::obstacle).
    #[error("it depends on a resource that waits")]
    Dependency,
    /// The scheduler plans no start, because a probe has failed on a node in maintenance mode.
    #[error("{0}")]
    FailedInMaintenance(Reason),
    /// The scheduler plans no start on these nodes: a partner is missing, or an earlier action is impossible.
    #[error("does not start on {}: {}", .0.join(", "), .1)]
    Blocked(Vec<String>, Reason),
    /// The start follows a set with `require-all = false`, which gives no single resource as the reason.
    #[error("does not start: it waits for other resources or nodes")]
    BlockedBySet,
}

impl Wait {
    /// Describes the first confirmation that the resource of an instance needs, whether or not an action is planned.
    pub(crate) fn describe_confirmation(cib: &cib::Cib, id: &ResourceId) -> Option<String> {
        Some(Wait::Confirmation(id.base_name().to_owned(), cib.failed_marks(id).next()?.clone()).to_string())
    }

    /// Returns `true` if the resource waits for the stop of another one, or for an operator.
    pub(crate) fn is_obstacle(&self) -> bool {
        use Wait::{Confirmation, Dependency, FailedInMaintenance, Prerequisite, Secret, UnknownRole};
        use Wait::{FailedStop, PostponedStop, Stop, UnmanagedStop};
        matches!(self, Secret(_) | Confirmation(..) | UnknownRole(..) | Prerequisite(..))
            || matches!(self, Stop(..) | FailedStop(..) | PostponedStop(..) | UnmanagedStop(..))
            || matches!(self, Dependency | FailedInMaintenance(_))
    }

    /// Returns `true` if the text ends with the command that helps.
    pub(crate) fn has_remedy(&self) -> bool {
        use Wait::{Confirmation, FailedInMaintenance, FailedStop, PostponedStop, Prerequisite, Secret, UnknownRole};
        matches!(self, Secret(_) | Confirmation(..) | UnknownRole(..) | Prerequisite(..))
            || matches!(self, FailedStop(..) | PostponedStop(..) | FailedInMaintenance(_))
            || matches!(self, Wait::Blocked(_, Reason::FailedInMaintenance { .. }))
    }

    /// Returns `true` if the scheduler has planned the action.
    fn is_planned(&self) -> bool {
        !matches!(self, Wait::FailedInMaintenance(_) | Wait::Blocked(..) | Wait::BlockedBySet)
    }

    /// Returns `true` if the cluster counts as busy meanwhile. During a long pause it counts as idle, since the
    /// resource may never recover.
    pub(crate) fn is_short(&self) -> bool {
        matches!(self, Wait::Joining(_) | Wait::Job(..))
            || matches!(self, Wait::Pause { length, .. } if *length <= Duration::from_secs(4))
    }

    /// Returns `true` if only earlier work of the cluster must end.
    pub(crate) fn is_turn(&self) -> bool {
        use Wait::{Consequence, FirstProbe, Job, Joining, Metadata, Pending, Probe, Sibling};
        matches!(self, Pending(..) | Probe(..) | FirstProbe(_) | Metadata(_) | Sibling(_))
            || matches!(self, Joining(_) | Job(..) | Consequence)
    }

    /// Returns the end of a pause, milliseconds since 1970.
    pub(crate) fn pause_end(&self) -> Option<u64> {
        if let Wait::Pause { until_wall_ms, .. } = self { Some(*until_wall_ms) } else { None }
    }
}

/// Reasons to wait by primitive. Those of nodes, or of several resources together, have the key `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Waits(BTreeMap<Option<ResourceId>, Vec<Wait>>);

impl Waits {
    pub(crate) fn add(&mut self, resource: Option<ResourceId>, wait: Wait) {
        self.0.entry(resource).or_default().push(wait);
    }

    /// Returns all reasons.
    pub fn all(&self) -> impl Iterator<Item = &Wait> {
        self.0.values().flatten()
    }

    /// Returns the primitives that wait.
    pub(crate) fn resources(&self) -> impl Iterator<Item = &ResourceId> {
        self.0.keys().flatten()
    }

    /// Returns the first reason of a primitive that passes a test.
    pub(crate) fn find(&self, resource: &ResourceId, test: fn(&Wait) -> bool) -> Option<&Wait> {
        self.0.get(&Some(resource.clone()))?.iter().find(|it| test(it))
    }

    /// Returns the reason why a primitive waits for the stop of another resource, or for an operator.
    pub(crate) fn obstacle(&self, resource: &ResourceId) -> Option<&Wait> {
        self.find(resource, Wait::is_obstacle)
    }

    /// Returns the pause before the next start of a primitive.
    pub(crate) fn pause(&self, resource: &ResourceId) -> Option<&Wait> {
        self.find(resource, |it| it.pause_end().is_some())
    }

    /// Returns `true` if planned actions of a primitive wait.
    pub(crate) fn holds(&self, resource: &ResourceId) -> bool {
        self.find(resource, Wait::is_planned).is_some()
    }

    /// Describes the distinct causes for which planned actions wait.
    #[must_use]
    pub fn causes(&self) -> BTreeSet<String> {
        let causes = self.all().filter(|it| it.is_planned() && !matches!(it, Wait::Consequence | Wait::Dependency));
        causes.map(ToString::to_string).collect()
    }
}
