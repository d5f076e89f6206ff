//! Services that pass from one resource to another, for example if two resources swap their addresses.
//!
//! The scheduler sees two independent resources. But the same agent with the same parameters controls the same service:
//! it would run twice, or the late stop of one resource would end what the other has started or found.

use super::edge::add_order;
use crate::schedule::{ActionKind, performed};
use cib::{Cib, Definition, History};
use config::{AgentRef, NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::facts::{Facts, digest};
use scheduler::schedule::ScheduledAction;
use std::collections::BTreeMap;

/// Stop of a service that its resource no longer defines.
struct Stop<'s> {
    resource: &'s ResourceId,
    /// Index of the action; `None` if an earlier transition has ordered it.
    at: Option<usize>,
}

/// Stops of services that their resources no longer define, by agent and parameters.
pub(super) struct Takeovers<'s>(BTreeMap<(&'s AgentRef, &'s BTreeMap<String, String>), Vec<Stop<'s>>>);

impl<'s> Takeovers<'s> {
    /// Finds the stops among these actions, and those in progress.
    pub(super) fn find(cib: &'s Cib, facts: &Facts<'_>, kinds: &'s [Result<ActionKind, String>]) -> Takeovers<'s> {
        let planned = operations(kinds).filter(|(_, it)| it.name == OperationName::Stop);
        let planned = planned.map(|(at, it)| (&it.node, Stop { resource: &it.resource, at: Some(at) }));
        let is_stopping = |history: &History| history.pending.values().any(|it| it.key.name == OperationName::Stop);
        let online = cib.status.nodes.iter().filter(|(node, _)| cib.online_incarnation(node).is_some());
        let pending = online.flat_map(|(node, status)| {
            let stopping = status.resources.iter().filter(|(_, history)| is_stopping(history));
            stopping.map(move |(resource, _)| (node, Stop { resource, at: None }))
        });
        let mut stops: BTreeMap<_, Vec<Stop<'s>>> = BTreeMap::new();
        for (node, stop) in planned.chain(pending) {
            let started = cib.history(node, stop.resource).and_then(History::running_definition);
            if let Some(started) = started.filter(|started| !is_defined(cib, facts, (node, stop.resource), started)) {
                stops.entry((&started.agent, &started.params)).or_default().push(stop);
            }
        }
        // If several resources have the same definition, their agent tells them apart by name.
        stops.retain(|_, stops| stops.iter().all(|it| it.resource.base_name() == stops[0].resource.base_name()));
        Takeovers(stops)
    }

    /// Returns the stops of another resource, if this operation starts or probes their service.
    fn stops_before(&self, operation: &'s Operation) -> impl Iterator<Item = &Stop<'s>> {
        let Operation { name, agent, params, resource, .. } = operation;
        let takes_over = name.brings_up() || operation.is_probe();
        let stops = self.0.get(&(agent, params)).filter(|_| takes_over).into_iter().flatten();
        stops.filter(|stop| stop.resource.base_name() != resource.base_name())
    }

    /// Orders starts and probes after the planned stops of their services, unless these wait for them.
    pub(super) fn add_orders(&self, kinds: &'s [Result<ActionKind, String>], actions: &mut [ScheduledAction]) {
        for (at, operation) in operations(kinds) {
            for stop in self.stops_before(operation).filter_map(|stop| stop.at) {
                add_order(actions, &[stop], at);
            }
        }
    }

    /// Returns a reason to wait if another resource is stopping the service of this action.
    pub(super) fn waits_for_stop(&self, kind: &'s ActionKind) -> Option<String> {
        let operation = performed(kind)?;
        let stop = self.stops_before(operation).find(|stop| stop.at.is_none())?;
        Some(format!("{} takes over the service of {}, which is being stopped", operation.resource, stop.resource))
    }
}

fn operations(kinds: &[Result<ActionKind, String>]) -> impl Iterator<Item = (usize, &Operation)> {
    kinds.iter().enumerate().filter_map(|(at, kind)| Some((at, performed(kind.as_ref().ok()?)?)))
}

/// Returns `true` if the cluster file still has this definition for a resource on a node.
fn is_defined(cib: &Cib, facts: &Facts<'_>, (node, id): (&NodeId, &ResourceId), started: &Definition) -> bool {
    let place = facts.resource_named(id.as_str()).zip(facts.node_named(node.as_str()));
    cib.config.resources.get(id.base_name()) == Some(&started.agent)
        && place.is_none_or(|(at, node)| digest::parameters(facts, at, node, "start", 0) == started.params)
}
