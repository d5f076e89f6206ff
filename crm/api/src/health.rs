//! Tests of the state of a single node or resource.

use crate::replication::ReplicationState;
use crate::summary::{NodeCondition, ResourceCondition, ResourceSummary, Summary};
use config::NodeId;

/// Returns `true` if a node is a member and is not leaving.
#[must_use]
pub fn is_present(state: NodeCondition) -> bool {
    state.is_member() && state != NodeCondition::Leaving
}

/// Returns `true` if a resource has failed, or should run or be promoted but cannot.
#[must_use]
pub fn is_down(resource: &ResourceSummary) -> bool {
    match resource.state {
        ResourceCondition::Stopped if (resource.disabled || resource.intended) && resource.nodes.is_empty() => false,
        ResourceCondition::Failed | ResourceCondition::Blocked => true,
        ResourceCondition::Unknown if !resource.managed => false,
        ResourceCondition::Stopped if resource.note.is_some() && !resource.is_waiting => true,
        _ if refuses_writes(resource).is_some() => true,
        _ if resource.instances.iter().map(|it| it.unreachable).min() == Some(true) => true,
        _ if !resource.managed
            && has_failed_instance(resource)
            && !resource.promoted.is_empty()
            && resource.running().promoted == 0 =>
        {
            true
        }
        _ => resource.lacks_promoted || resource.outage.is_some() && resource.missing() > 0,
    }
}

/// Returns the node of a primary that accepts no writes, and the rest of a sentence that explains it.
pub(crate) fn refuses_writes(resource: &ResourceSummary) -> Option<(&NodeId, &str)> {
    resource.instances.iter().find_map(|instance| {
        let blocked = instance.replication.as_ref().filter(|it| it.state == ReplicationState::Blocked)?;
        Some((&instance.node, blocked.problem.as_deref().unwrap_or("accepts no writes")))
    })
}

/// Returns `true` if an instance has failed and was not stopped, so that it may still provide the service.
#[must_use]
pub fn has_failed_instance(resource: &ResourceSummary) -> bool {
    resource.instances.iter().any(|it| it.state == ResourceCondition::Failed)
}

/// Returns the node on which a resource was left running when the daemon stopped. It probably still runs there.
#[must_use]
pub fn left_running_on<'s>(summary: &'s Summary, resource: &ResourceSummary) -> Option<&'s NodeId> {
    let serving = if resource.promoted.is_empty() { &resource.nodes } else { &resource.promoted };
    summary.nodes.iter().find(|it| it.state == NodeCondition::Offline && serving.contains(&it.name)).map(|it| &it.name)
}

/// Returns `true` if a resource should be stopped, and the cluster needs an operator to find out whether it is.
#[must_use]
pub fn has_unconfirmed_stop(resource: &ResourceSummary) -> bool {
    resource.state == ResourceCondition::Unknown && resource.wanted.instances == 0 && resource.wait_reason.is_some()
}

/// Returns the time since which a resource is down, in milliseconds since 1970. A stop by an operator has no outage.
#[must_use]
pub fn down_since(resource: &ResourceSummary) -> Option<u64> {
    let stopped = resource.since_ms.filter(|_| resource.state == ResourceCondition::Stopped && is_down(resource));
    resource.outage.as_ref().map(|it| it.down_since_ms).or(stopped)
}

/// Describes the instances that a resource lacks, as the rest of a sentence after its name.
#[must_use]
pub fn describe_shortage(resource: &ResourceSummary) -> Option<String> {
    let (running, wanted) = (resource.running(), resource.wanted);
    (resource.missing() > 0).then(|| match running.promoted {
        _ if running.instances == 0 => "should run and does not".to_owned(),
        0 if wanted.promoted > 0 => "should be promoted and is not".to_owned(),
        promoted if promoted < wanted.promoted => format!("has {promoted} of {} promoted instances", wanted.promoted),
        _ => format!("has {} of {} instances", running.instances, wanted.instances),
    })
}
