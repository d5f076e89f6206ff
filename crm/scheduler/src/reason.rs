//! Reasons for decisions. Each stage records them as data. [`words`](self::words) turns them into text with `Display`.

mod words;

use crate::role::Role;
use crate::situation::Origin;
use config::OperationName;
use config::{Addition, LocationId};

/// Reason for a decision about a resource or node, which the text of most reasons calls "it".
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// `target-role` limits the resource to this role.
    TargetRole(Role),
    /// `stop-all-resources` is set.
    StopAll,
    /// The resource is no longer configured.
    NotConfigured,
    /// The named resource is unmanaged.
    NotManaged(String),
    /// The resource is in maintenance mode.
    Maintenance,
    /// The named node requested a shutdown.
    Leaving(String),
    /// A required ticket is not granted, or is in standby.
    Ticket {
        /// Name of the ticket.
        ticket: String,
        /// `true` if this site holds the ticket, but it is in standby.
        set_aside: bool,
        /// Constraint that requires the ticket.
        constraint: String,
    },
    /// The resource must run with another one that has no node.
    PrimaryNowhere {
        /// Name of the other resource.
        primary: String,
        /// Name of the colocation constraint.
        constraint: String,
    },
    /// The resource must run with a promoted instance of another one, and none is promoted.
    NonePromoted {
        /// Name of the other resource.
        primary: String,
        /// Name of the colocation constraint.
        constraint: String,
    },
    /// The recurring monitor is for another role than the current one.
    OtherRole,
    /// The definition of the resource changed.
    DefinitionChanged,
    /// An operator requested a restart.
    RestartAsked,
    /// The parameters of the resource changed.
    ParametersChanged,
    /// The agent of the resource changed.
    AgentChanged,
    /// The definition of the named fence device changed, so nodes must be unfenced again.
    DeviceChanged(String),
    /// An operation of a resource failed on a node.
    OperationFailed {
        /// Name of the resource.
        resource: String,
        /// Operation that failed.
        operation: OperationName,
        /// Name of the node.
        node: String,
        /// Exit code of the agent.
        exit_code: i32,
    },
    /// An operation failed, with a description from its agent.
    AgentFailed {
        /// Name of the resource.
        resource: String,
        /// Operation that failed.
        operation: OperationName,
        /// Name of the node.
        node: String,
        /// Meaning of the exit code, and the agent's message.
        agent_reason: String,
    },
    /// The node is not fenced for this failure (`fencing-limit` is reached, or the other nodes would lose quorum).
    FencingLimit(Box<Reason>),
    /// The resource failed, and the failed operation is not known.
    Failed,
    /// The failure expired (`failure-timeout`).
    FailureExpired,
    /// The resource failed too often on a node (`migration-threshold`).
    TooManyFailures {
        /// Name of the node.
        node: String,
        /// Number of failures.
        count: i64,
    },
    /// The agent reported that the resource cannot run on the node.
    AgentUnable {
        /// Operation that reported it.
        operation: OperationName,
    },
    /// The resource runs, or has failed without a stop, on several nodes.
    SeveralActive,
    /// A probe has failed on a node in maintenance mode, where no stop can follow.
    FailedInMaintenance {
        /// Name of the resource that may run there.
        resource: String,
        /// Name of the node.
        node: String,
    },
    /// An interrupted migration left the resource on the node.
    MigrationLeft,
    /// The live migration of the resource was interrupted.
    MigrationInterrupted,
    /// A node was lost during the migration of the resource.
    MigrationCutOff,
    /// A node is unclean: it is not known to be stopped safely.
    NodeUnclean {
        /// Name of the node.
        node: String,
        /// Cause, as text from the stage that detected it.
        because: String,
    },
    /// A node cannot run resources.
    Unusable {
        /// Name of the node.
        node: String,
        /// Reason why the node cannot run resources.
        trouble: NodeTrouble,
    },
    /// The named node is not unfenced yet.
    NotLetIn(String),
    /// The partition has no quorum.
    NoQuorum,
    /// The partition has no quorum, and resources stay as they are (`no-quorum-policy`).
    Frozen,
    /// A node has too little free capacity.
    Capacity {
        /// Name of the node.
        node: String,
        /// Name of the capacity.
        of: String,
        /// Free capacity.
        left: i64,
        /// Required capacity.
        need: i64,
    },
    /// The state of a resource on a node is unknown.
    Unknown {
        /// Name of the resource.
        resource: String,
        /// Name of the node.
        node: String,
    },
    /// The resource moves to another node.
    Moves {
        /// Name of the new node.
        to: String,
        /// Reason to leave the old node. `None` if the new node only has a higher score.
        because: Option<Box<Reason>>,
    },
    /// The resource is assigned to this node in this role.
    Assigned(Role),
    /// The instance was promoted and is no longer selected for promotion.
    NotPromoted,
    /// The resource goes directly to its final node, which avoids another move.
    LeadsOn,
    /// The resource stays, because later transitions would move it back.
    LeadsBack,
    /// The resource stays, because later transitions would move it again, without a known end.
    MovesAgain,
    /// The resource gets another node than its scores suggest, so that this other resource can run.
    MakesWay(String),
    /// The resource is not assigned to any node, and no other reason is known.
    Unwanted,
    /// A location constraint forbids a node.
    Forbidden {
        /// Name of the node.
        node: String,
        /// Origin of the constraint.
        constraint: LocationId,
    },
    /// A location constraint forbids promotion on a node.
    PromotionForbidden {
        /// Name of the node.
        node: String,
        /// Origin of the constraint.
        constraint: LocationId,
    },
    /// The named node has not been seen since the cluster started (`startup-fencing`).
    Unseen(String),
    /// The start was requested, and its result is unknown.
    StartPending,
    /// The resource runs and needs a recurring monitor.
    Watched,
    /// The resource must not run here, and a recurring monitor checks this.
    WatchedStopped,
    /// The clone notifies its instances of every step (`notify`).
    Notification,
    /// The action follows from a change of another resource.
    Follows {
        /// Name of the other resource.
        resource: String,
        /// Change of that resource.
        event: ResourceEvent,
        /// Reason for that change, if known.
        because: Option<Box<Reason>>,
    },
    /// An instance of an interleaved clone starts after one of the named resource, and its node has none.
    NoPartner(String),
    /// The action only orders other actions.
    OrderOnly,
}

/// Change of a resource by an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResourceEvent {
    /// The resource starts.
    Starts,
    /// The resource should start, but cannot.
    CannotStart,
    /// The resource stops.
    Stops,
    /// The resource should stop, but cannot.
    CannotStop,
    /// The resource is promoted.
    IsPromoted,
    /// The resource should be promoted, but cannot be.
    CannotBePromoted,
    /// The resource is demoted.
    IsDemoted,
    /// The resource should be demoted, but cannot be.
    CannotBeDemoted,
    /// The resource migrates.
    Moves,
    /// Any other change.
    Changes,
}

/// Reason why a node cannot run resources.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeTrouble {
    /// The state of the node is unknown, and it must be fenced.
    Unclean,
    /// The node is not a member.
    Offline,
    /// The node is shutting down.
    Leaving,
    /// A fence device has not given the node its access.
    UnfencingFailed,
    /// An operator put the node in standby.
    Standby,
    /// A failure put the node in standby (`on-fail = "standby"`).
    StandbyForFailure,
    /// The node is in maintenance mode.
    Maintenance,
    /// The node is a member, but not ready yet.
    Joining,
}

impl Reason {
    /// Returns the name of the node on which the underlying operation failed, if any.
    pub(crate) fn failed_on(&self) -> Option<&String> {
        match self {
            Reason::OperationFailed { node, .. } => Some(node),
            Reason::FencingLimit(failure) => failure.failed_on(),
            _ => None,
        }
    }

    /// Returns the same reason with the agent's description of the underlying failure. `agent_reason` returns it
    /// for a resource, operation, node and exit code. `None` if there is no underlying failure or no description.
    #[must_use]
    pub fn with_agent_message(
        &self,
        agent_reason: &impl Fn(&str, OperationName, &str, i32) -> Option<String>,
    ) -> Option<Reason> {
        let inner = |because: &Reason| Some(Box::new(because.with_agent_message(agent_reason)?));
        match self {
            Reason::OperationFailed { resource, operation, node, exit_code } => Some(Reason::AgentFailed {
                agent_reason: agent_reason(resource, *operation, node, *exit_code)?,
                resource: resource.clone(),
                operation: *operation,
                node: node.clone(),
            }),
            Reason::FencingLimit(failure) => Some(Reason::FencingLimit(inner(failure)?)),
            Reason::Moves { to, because } => {
                Some(Reason::Moves { to: to.clone(), because: Some(inner(because.as_deref()?)?) })
            }
            Reason::Follows { resource, event, because } => Some(Reason::Follows {
                because: Some(inner(because.as_deref()?)?),
                resource: resource.clone(),
                event: *event,
            }),
            _ => None,
        }
    }
}

/// Describes a constraint: by its section and line in the cluster file, or else by its name.
pub(crate) fn describe_constraint(what: &str, name: &str) -> String {
    Origin::parse(name).map_or_else(|| format!("{what} {name}"), |origin| origin.to_string())
}

/// Describes a location constraint, which paceline may have added.
pub(crate) fn describe_location(id: &LocationId) -> String {
    let LocationId::Added(reason) = id else { return describe_constraint("location constraint", id.as_str()) };
    let text = match reason {
        Addition::Move | Addition::Ban | Addition::Rebalance => return format!("`{id}`"),
        Addition::NotGiven => return format!("location constraint {id}"),
        Addition::OutdatedCopy => "its outdated copy of the disk",
        Addition::Unarmed => "a watchdog that is not armed",
        Addition::FailedPrerequisite => "the failure of a resource that it needs",
        Addition::Failing => "a crash loop or a failed start",
        Addition::NoImage => "a missing image",
        Addition::NoLink => "a network interface without a link",
        Addition::Job => "a running job",
        Addition::RollOut => "a roll-out",
        Addition::UnstableNode => "the repeated loss of the node, or a doubt about its fencing",
    };
    text.to_owned()
}
