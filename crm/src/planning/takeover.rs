//! Services that pass from one resource to another, for example if two resources swap their addresses.
//!
//! The scheduler sees two independent resources. But the same agent with the same parameters controls the same service:
//! it would run twice, or the late stop of one resource would end what the other has started or found. Only the agent
//! knows which parameters identify a service, so a resource also waits if it is new, if it gets a value of the other
//! one, or if it is not probed on that node.

use super::edge::add_order;
use crate::schedule::{ActionKind, performed};
use cib::{Activity, Cib, Definition, History};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{LastSeen, Operation, Outcome};
use scheduler::facts::{Facts, digest};
use scheduler::schedule::ScheduledAction;
use std::collections::{BTreeMap, BTreeSet};

/// Service that may run, and that its resource no longer defines.
struct OldService<'s> {
    resource: &'s ResourceId,
    node: &'s NodeId,
    started: &'s Definition,
    /// Parameters of the resource in the present file.
    present: BTreeMap<String, String>,
    stop: Stop,
    last_seen: LastSeen,
}

/// State of the stop of an [`OldService`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stop {
    /// Action with this index.
    Planned(usize),
    /// Order of an earlier transition, or a stop that follows the start which it has ordered.
    Pending,
    /// Stop that a probe or a fencing must precede.
    Later,
    /// No stop after a failure.
    Failed,
    /// No stop of a healthy service, for example in maintenance mode.
    Blocked,
}

/// Services that other resources may take over.
pub(super) struct Takeovers<'s> {
    cib: &'s Cib,
    services: Vec<OldService<'s>>,
}

impl<'s> Takeovers<'s> {
    /// Finds the old services that matter to these actions.
    pub(super) fn find(cib: &'s Cib, facts: &Facts<'_>, kinds: &[Result<ActionKind, String>]) -> Takeovers<'s> {
        let stops = operations(kinds).filter(|(_, it)| it.name == OperationName::Stop);
        let stops: BTreeMap<_, _> = stops.map(|(at, it)| ((&it.node, &it.resource), at)).collect();
        let starts = operations(kinds).filter(|(_, it)| it.name.brings_up());
        let starts: BTreeSet<_> = starts.map(|(_, it)| &it.agent).collect();
        let is_cloned = |id: &ResourceId| facts.resource_named(id.as_str()).and_then(|at| facts.clone_of(at)).is_some();
        let former = cib.cluster().former_definitions(&cib.durable);
        let histories = cib.status.nodes.iter().flat_map(|(node, it)| it.resources.iter().map(move |it| (node, it)));
        let services = histories.take_while(|_| !kinds.is_empty()).filter_map(|(node, (resource, history))| {
            let started = history.running_definition()?;
            // While a removed resource or a former clone stops, the facts have its definition from an earlier file.
            let is_former = former.contains(resource.base_name());
            let stop = match stops.get(&(node, resource)) {
                Some(&at) => Stop::Planned(at),
                None if cib.online_incarnation(node).is_none() && !cib.status.nodes[node].leaving => {
                    cib.config.properties.fencing_enabled.then_some(Stop::Later)?
                }
                None if history.pending.values().any(|it| it.key.name == OperationName::Stop) => Stop::Pending,
                None if history.is_starting() => Stop::Pending,
                None if history.ran_when_last_known() => Stop::Later,
                // Two roll-outs could wait for each other, so `apply` refuses a takeover from a clone.
                None if !starts.contains(&started.agent) || is_cloned(resource) && !is_former => return None,
                None if history.activity() == Activity::Doubtful => Stop::Failed,
                None => Stop::Blocked,
            };
            let place = facts.resource_named(resource.as_str()).zip(facts.node_named(node.as_str()));
            let present = match place {
                _ if is_former => BTreeMap::new(),
                Some((at, on)) => digest::parameters(facts, at, on, "start", 0),
                None => started.params.clone(),
            };
            let is_defined = !is_former
                && cib.config.resources.get(resource.base_name()) == Some(&started.agent)
                && present == started.params;
            (!is_defined).then_some(OldService { resource, node, started, present, stop, last_seen: history.last_seen })
        });
        Takeovers { cib, services: services.collect() }
    }

    /// Returns the indices of the planned stops.
    pub(super) fn planned_stops(&self) -> impl Iterator<Item = usize> {
        self.services.iter().filter_map(OldService::planned_stop)
    }

    /// Returns the services of other resources that this operation may start or probe.
    fn taken_over_by(&self, operation: &Operation) -> Vec<&OldService<'s>> {
        let Operation { name, agent, params, resource, .. } = operation;
        // No action follows such a probe, and new resources wait for it.
        let is_abandoned =
            || self.cib.is_stopping(resource) && self.cib.cluster().is_unmanaged(&operation.node, resource);
        if self.services.is_empty() || !name.brings_up() && (!operation.is_probe() || is_abandoned()) {
            return Vec::new();
        }
        let used_on = |node| self.cib.history(node, resource)?.started.as_ref();
        let used: Vec<&Definition> = self.cib.status.nodes.keys().filter_map(used_on).collect();
        let others = self.services.iter().filter(|it| it.resource.base_name() != resource.base_name());
        let taken = others.filter(|OldService { node, started, present, stop, last_seen, .. }| {
            let is_own = |it: &Definition| it.agent == *agent && it.params == *params;
            let is_unprobed = used_on(node).is_none();
            let mut gained = params.iter().filter(|&(name, value)| {
                let lacks = |it: &&Definition| it.params.get(name) != Some(value);
                !lacks(started) && (is_unprobed && *stop == Stop::Failed || used.iter().any(lacks))
            });
            if matches!(stop, Stop::Failed | Stop::Blocked) {
                // This wait lasts, so a similar definition does not suffice. If a probe has missed the service, the
                // agent tells the two apart.
                let is_given_up = |(name, value)| present.get(name) != Some(value);
                let passes =
                    (*stop == Stop::Failed || is_unprobed) && started.agent == *agent && gained.any(is_given_up);
                let is_probed =
                    used_on(node).is_some_and(is_own) && !may_miss(self.cib.history(node, resource), *last_seen);
                return name.brings_up() && (is_own(started) || passes) && !is_probed;
            }
            let is_changed = is_unprobed || gained.next().is_some() || used.iter().any(|it| it.agent != *agent);
            let is_similar = is_own(started) || used.is_empty() || is_changed && started.agent.is_same(agent);
            is_similar && (name.brings_up() || *stop != Stop::Later)
        });
        taken.collect()
    }

    /// Orders starts and probes after the planned stops of their services, unless these wait for them.
    pub(super) fn add_orders(&self, kinds: &[Result<ActionKind, String>], actions: &mut [ScheduledAction]) {
        for (at, operation) in operations(kinds) {
            for stop in self.taken_over_by(operation).into_iter().filter_map(OldService::planned_stop) {
                add_order(actions, &[stop], at);
            }
        }
    }

    /// Returns a warning for each start that waits until an operator acts.
    pub(super) fn warnings(&self, kinds: &[Result<ActionKind, String>]) -> BTreeSet<String> {
        let waits = operations(kinds).flat_map(|(_, it)| self.taken_over_by(it).into_iter().map(move |old| (it, old)));
        let lasting = waits.filter(|(_, old)| matches!(old.stop, Stop::Failed | Stop::Blocked));
        let warning = |(it, OldService { resource, node, .. }): (&Operation, &OldService<'_>)| {
            format!(
                "{} cannot start or fail over: it takes over the service of {resource}, which cannot stop on {node}",
                it.resource
            )
        };
        lasting.map(warning).collect()
    }

    /// Returns a reason to wait if the service of this action may still run as another resource.
    pub(super) fn waits_for_stop(&self, kind: &ActionKind) -> Option<String> {
        let operation = performed(kind)?;
        let OldService { resource, node, .. } =
            self.taken_over_by(operation).into_iter().find(|it| it.planned_stop().is_none())?;
        Some(format!("{} may take over the service of {resource}, which must first stop on {node}", operation.resource))
    }
}

impl OldService<'_> {
    fn planned_stop(&self) -> Option<usize> {
        if let Stop::Planned(at) = self.stop { Some(at) } else { None }
    }
}

/// Returns `true` if the results of a new resource on a node do not show whether it is the `old` service there: its
/// agent cannot run, or its check can fail while the service runs.
pub(super) fn may_miss(new: Option<&History>, old: LastSeen) -> bool {
    let mut reports = new.into_iter().flat_map(|it| &it.records).map(|it| &it.report);
    if old.needs_stop() {
        reports.all(|it| it.outcome == Outcome::NotRunning || it.outcome.is_agent_error())
    } else {
        reports.any(|it| it.is_probe() && it.outcome.is_agent_error())
    }
}

pub(super) fn operations(kinds: &[Result<ActionKind, String>]) -> impl Iterator<Item = (usize, &Operation)> {
    kinds.iter().enumerate().filter_map(|(at, kind)| Some((at, performed(kind.as_ref().ok()?)?)))
}
