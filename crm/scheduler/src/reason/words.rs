//! Text for reasons. No program parses these sentences: code uses the enum instead.

use super::{NodeTrouble, Reason, ResourceEvent, describe_constraint, describe_location};
use crate::role::Role;
use std::fmt;

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = match self {
            Reason::TargetRole(role) => return write!(f, "its target role is {role}"),
            Reason::NotManaged(resource) => return write!(f, "{resource} is unmanaged"),
            Reason::Leaving(node) => return write!(f, "{node} requested a shutdown"),
            Reason::Ticket { ticket, set_aside, constraint } => {
                let state = if *set_aside { "in standby" } else { "not granted" };
                return write!(f, "ticket {ticket} is {state} ({})", describe_constraint("constraint", constraint));
            }
            Reason::PrimaryNowhere { primary, constraint } => {
                let constraint = describe_constraint("colocation", constraint);
                return write!(f, "it must run with {primary}, which has no node ({constraint})");
            }
            Reason::NonePromoted { primary, constraint } => {
                let constraint = describe_constraint("colocation", constraint);
                return write!(f, "it must run with a promoted {primary}, and none is promoted ({constraint})");
            }
            Reason::DeviceChanged(device) => return write!(f, "the definition of {device} was changed"),
            Reason::OperationFailed { resource, operation, node, exit_code } => {
                let operation = operation.as_str();
                write!(f, "{operation} of {resource} failed on {node} with exit code {exit_code}")?;
                return exit_code_meaning(*exit_code).map_or(Ok(()), |meaning| write!(f, " ({meaning})"));
            }
            Reason::AgentFailed { resource, operation, node, agent_reason } => {
                return write!(f, "{} of {resource} failed on {node}: {agent_reason}", operation.as_str());
            }
            Reason::FencingLimit(failure) => {
                return write!(
                    f,
                    "its node is not fenced (`fencing-limit` is reached, or the other nodes would lose quorum): \
                     {failure}"
                );
            }
            Reason::TooManyFailures { node, count: crate::facts::failure::INFINITE } => {
                return write!(f, "a failure on {node} keeps it away until the failure is cleared");
            }
            Reason::TooManyFailures { node, count } => {
                let times = if *count == 1 { "once".to_owned() } else { format!("{count} times") };
                return write!(f, "it failed {times} on {node}, which reaches `migration-threshold`");
            }
            Reason::AgentUnable { operation } => {
                return write!(f, "its agent reported that it cannot run there ({})", operation.as_str());
            }
            Reason::NodeUnclean { node, because } => return write!(f, "{node} is unclean: {because}"),
            Reason::Unusable { node, trouble } => return write!(f, "{node} {trouble}"),
            Reason::NotLetIn(node) => return write!(f, "{node} is not unfenced yet"),
            Reason::Capacity { node, of, left, need } => {
                return write!(f, "{node} has too little {of}: {left} free, {need} required");
            }
            Reason::Unknown { resource, node } => return write!(f, "the state of {resource} on {node} is unknown"),
            Reason::Forbidden { node, constraint } => {
                return write!(f, "{} forbids {node}", describe_location(constraint));
            }
            Reason::PromotionForbidden { node, constraint } => {
                return write!(f, "{} forbids its promotion on {node}", describe_location(constraint));
            }
            Reason::NoPartner(first) => {
                return write!(
                    f,
                    "it needs an instance of {first} on the same node (`interleave`), and none is assigned there"
                );
            }
            Reason::FailedInMaintenance { resource, node } => {
                return write!(
                    f,
                    "{resource} may run on {node}, where it has failed in maintenance mode; correct the cause, then \
                     run: paceline resource cleanup {resource}"
                );
            }
            Reason::Unseen(node) => return write!(f, "{node} has not been seen since the cluster started"),
            Reason::Moves { to, because: Some(because) } => return write!(f, "it moves to {to}: {because}"),
            Reason::Moves { to, because: None } => return write!(f, "it moves to {to}, which has a higher score"),
            Reason::Follows { resource, event, because: Some(because) } => {
                return write!(f, "{resource} {event}: {because}");
            }
            Reason::Follows { resource, event, because: None } => return write!(f, "{resource} {event}"),
            Reason::Assigned(Role::Promoted) => "it is selected for promotion",
            Reason::Assigned(_) => "it is assigned to this node",
            Reason::StopAll => "stop-all-resources is set",
            Reason::NotConfigured => "it is no longer configured",
            Reason::Maintenance => "it is in maintenance mode",
            Reason::OtherRole => "the monitor is for another role",
            Reason::DefinitionChanged => "its definition was changed",
            Reason::RestartAsked => "a restart was requested",
            Reason::ParametersChanged => "its parameters were changed",
            Reason::AgentChanged => "its agent was changed",
            Reason::Failed => "it failed",
            Reason::FailureExpired => "its failure expired (failure-timeout)",
            Reason::SeveralActive => "it may be running on several nodes",
            Reason::MigrationLeft => "an interrupted migration left it there",
            Reason::MigrationInterrupted => "its live migration was interrupted",
            Reason::MigrationCutOff => "a node was lost during its migration",
            Reason::NoQuorum => "there is no quorum",
            Reason::Frozen => "there is no quorum, and resources stay as they are",
            Reason::NotPromoted => "it is no longer selected for promotion",
            Reason::LeadsOn => "it would have to move again from any other node",
            Reason::LeadsBack => "later transitions would move it back here",
            Reason::MovesAgain => "later transitions would move it again and again",
            Reason::MakesWay(other) => return write!(f, "{other} could not run otherwise"),
            Reason::Unwanted => "it is not assigned to any node",
            Reason::StartPending => "its start was requested, and the result is unknown",
            Reason::Watched => "it runs and needs a recurring monitor",
            Reason::WatchedStopped => "it must not run here, which a recurring monitor checks",
            Reason::Notification => "its clone notifies all instances of every step (`notify`)",
            Reason::OrderOnly => "it only orders other actions",
        };
        f.write_str(words)
    }
}

impl fmt::Display for NodeTrouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            NodeTrouble::Unclean => "is unclean: its state is unknown, and it must be fenced",
            NodeTrouble::Offline => "is offline",
            NodeTrouble::Leaving => "is shutting down",
            NodeTrouble::UnfencingFailed => "is locked out: its unfencing failed",
            NodeTrouble::Standby => "is in standby",
            NodeTrouble::StandbyForFailure => "is in standby because of a failure",
            NodeTrouble::Maintenance => "is in maintenance mode",
            NodeTrouble::Joining => "is joining",
        })
    }
}

impl fmt::Display for ResourceEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ResourceEvent::Starts => "starts",
            ResourceEvent::CannotStart => "cannot start",
            ResourceEvent::Stops => "stops",
            ResourceEvent::CannotStop => "cannot stop",
            ResourceEvent::IsPromoted => "is promoted",
            ResourceEvent::CannotBePromoted => "cannot be promoted",
            ResourceEvent::IsDemoted => "is demoted",
            ResourceEvent::CannotBeDemoted => "cannot be demoted",
            ResourceEvent::Moves => "moves",
            ResourceEvent::Changes => "changes",
        })
    }
}

/// Returns the meaning of an OCF exit code.
fn exit_code_meaning(exit_code: i32) -> Option<&'static str> {
    Some(match exit_code {
        2 => "invalid parameter",
        3 => "unimplemented",
        4 => "insufficient privileges",
        5 => "not installed",
        6 => "not configured",
        7 => "not running",
        _ => return None,
    })
}
