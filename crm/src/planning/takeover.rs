//! Services that pass from one resource to another, for example if two resources swap their addresses.
//!
//! The scheduler sees two independent resources. But the same agent with the same parameters controls the same service:
//! it would run twice, or the late stop of one resource would end what the other has started or found. Only the agent
//! knows which parameters identify a service, so a new resource, or one that gets a value of another, waits too.

use super::edge::add_order;
use crate::schedule::{ActionKind, performed};
use cib::{Cib, Definition, History};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::facts::{Facts, digest};
use scheduler::schedule::ScheduledAction;

/// Stop of a service that its resource no longer defines.
struct Stop<'s> {
    resource: &'s ResourceId,
    started: &'s Definition,
    /// Index of the action; `None` if an earlier transition has ordered it.
    at: Option<usize>,
}

/// Stops of services that their resources no longer define.
pub(super) struct Takeovers<'s> {
    cib: &'s Cib,
    stops: Vec<Stop<'s>>,
}

impl<'s> Takeovers<'s> {
    /// Finds the stops among these actions, and those in progress.
    pub(super) fn find(cib: &'s Cib, facts: &Facts<'_>, kinds: &'s [Result<ActionKind, String>]) -> Takeovers<'s> {
        let planned = operations(kinds).filter(|(_, it)| it.name == OperationName::Stop);
        let planned = planned.map(|(at, it)| (&it.node, &it.resource, Some(at)));
        let is_stopping = |history: &History| history.pending.values().any(|it| it.key.name == OperationName::Stop);
        let online = cib.status.nodes.iter().filter(|(node, _)| cib.online_incarnation(node).is_some());
        let pending = online.flat_map(|(node, status)| {
            let stopping = status.resources.iter().filter(|(_, history)| is_stopping(history));
            stopping.map(move |(resource, _)| (node, resource, None))
        });
        let stops = planned.chain(pending).filter_map(|(node, resource, at)| {
            let started = cib.history(node, resource)?.running_definition()?;
            (!is_defined(cib, facts, (node, resource), started)).then_some(Stop { resource, started, at })
        });
        Takeovers { cib, stops: stops.collect() }
    }

    /// Returns the indices of the planned stops.
    pub(super) fn planned_stops(&self) -> impl Iterator<Item = usize> {
        self.stops.iter().filter_map(|stop| stop.at)
    }

    /// Returns the stops of other resources, if this operation may start or probe their service.
    fn stops_before(&self, operation: &Operation) -> Vec<&Stop<'s>> {
        let Operation { name, agent, params, resource, .. } = operation;
        if self.stops.is_empty() || !name.brings_up() && !operation.is_probe() {
            return Vec::new();
        }
        let earlier = self.cib.status.nodes.values().filter_map(|it| it.resources.get(resource)?.started.as_ref());
        let earlier: Vec<&Definition> = earlier.collect();
        let may_take_over = |other: &Definition| {
            let shared = || params.iter().filter(|(name, value)| other.params.get(*name) == Some(value));
            let lacks = |own: &&Definition| {
                own.agent != *agent || shared().any(|(name, value)| own.params.get(name) != Some(value))
            };
            other.agent == *agent && other.params == *params
                || earlier.is_empty()
                || other.agent.is_same(agent) && earlier.iter().any(lacks)
        };
        let others = self.stops.iter().filter(|stop| stop.resource.base_name() != resource.base_name());
        others.filter(|stop| may_take_over(stop.started)).collect()
    }

    /// Orders starts and probes after the planned stops of their services, unless these wait for them.
    pub(super) fn add_orders(&self, kinds: &[Result<ActionKind, String>], actions: &mut [ScheduledAction]) {
        for (at, operation) in operations(kinds) {
            for stop in self.stops_before(operation).iter().filter_map(|stop| stop.at) {
                add_order(actions, &[stop], at);
            }
        }
    }

    /// Returns a reason to wait if another resource may be stopping the service of this action.
    pub(super) fn waits_for_stop(&self, kind: &ActionKind) -> Option<String> {
        let operation = performed(kind)?;
        let stop = self.stops_before(operation).into_iter().find(|stop| stop.at.is_none())?;
        Some(format!("{} may take over the service of {}, which is being stopped", operation.resource, stop.resource))
    }
}

pub(super) fn operations(kinds: &[Result<ActionKind, String>]) -> impl Iterator<Item = (usize, &Operation)> {
    kinds.iter().enumerate().filter_map(|(at, kind)| Some((at, performed(kind.as_ref().ok()?)?)))
}

/// Returns `true` if the cluster file still has this definition for a resource on a node.
fn is_defined(cib: &Cib, facts: &Facts<'_>, (node, id): (&NodeId, &ResourceId), started: &Definition) -> bool {
    let place = facts.resource_named(id.as_str()).zip(facts.node_named(node.as_str()));
    cib.config.resources.get(id.base_name()) == Some(&started.agent)
        && place.is_none_or(|(at, node)| digest::parameters(facts, at, node, "start", 0) == started.params)
}
