//! Old before new: a service may pass from one resource to another, for example if two of them swap their addresses.
//!
//! The scheduler sees two independent resources. But the service would run twice, or the late stop of the old resource
//! would end what the new one has started or found. Only the agent knows which parameters identify a service. So the
//! checks and starts of each [new](Cib::is_new) resource wait for the stops of old services.

use super::edge::add_order;
use crate::planning::hold::waits_for_secret;
use crate::schedule::{ActionKind, Wait, configured_name, performed};
use cib::{Activity, Cib, Definition, History};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::cut::add_consequences;
use scheduler::facts::{Facts, digest};
use scheduler::schedule::ScheduledAction;
use std::collections::{BTreeMap, BTreeSet};

/// Service that may run with a definition that its resource no longer has.
struct OldService {
    resource: ResourceId,
    node: NodeId,
    started: Definition,
    /// Index of its stop in the plan.
    stop: Option<usize>,
    /// State of that stop, as a reason for others to wait.
    wait: Wait,
}

impl OldService {
    /// Returns `true` if this check or start of a new resource must follow the stop. The longer that may take, the
    /// fewer resources wait.
    fn delays(&self, new: &Operation) -> bool {
        let is_similar = self.started.agent.is_same(&new.agent);
        let is_equal = self.started.agent == new.agent && self.started.params == new.params;
        self.resource.base_name() != new.resource.base_name()
            && match self.wait {
                Wait::Stop(..) => is_similar || new.is_probe(),
                Wait::PostponedStop(..) => is_equal,
                // A probe may adopt the service.
                Wait::UnmanagedStop(..) => is_equal && new.name == OperationName::Start,
                _ => is_similar,
            }
    }
}

/// Old services, as long as a plan probes or starts a new resource.
pub(in crate::planning) struct Takeovers<'c> {
    cib: &'c Cib,
    services: Vec<OldService>,
}

impl<'c> Takeovers<'c> {
    pub(in crate::planning) fn find(
        cib: &'c Cib,
        facts: &Facts<'_>,
        kinds: &[Result<ActionKind, String>],
        actions: &[ScheduledAction],
    ) -> Takeovers<'c> {
        if !operations(kinds).any(|(_, it)| cib.is_new(&it.resource)) {
            return Takeovers { cib, services: Vec::new() };
        }
        let stops = operations(kinds).filter(|(_, it)| it.name == OperationName::Stop);
        let stops: BTreeMap<_, _> = stops.map(|(at, it)| ((&it.node, &it.resource), at)).collect();
        let histories = cib.status.nodes.iter().flat_map(|(node, it)| it.resources.iter().map(move |it| (node, it)));
        let running = histories.filter_map(|(node, (id, history))| {
            let started = history.running_definition().filter(|it| is_old(cib, facts, node, id, it))?.clone();
            let (stop, name) = (stops.get(&(node, id)).copied(), configured_name(id.as_str())?);
            let reason = if stop.is_some() { Wait::Stop } else { unplanned_stop(cib, node, id, history)? };
            Some(OldService {
                resource: id.clone(),
                node: node.clone(),
                started,
                stop,
                wait: reason(name, node.clone()),
            })
        });
        // After a restart of all members, only a probe shows whether a removed resource still runs.
        let probes = operations(kinds).map(|(_, it)| it).filter(|it| it.is_probe() && cib.is_stopping(&it.resource));
        let unknown = probes.map(|it| OldService {
            resource: it.resource.clone(),
            node: it.node.clone(),
            started: Definition::of(it),
            stop: None,
            wait: waits_for_secret(cib, it).unwrap_or_else(|| Wait::Stop(it.resource.clone(), it.node.clone())),
        });
        let mut found = Takeovers { cib, services: running.chain(unknown).collect() };
        // A service does not stop for a restart while its start must wait, so the planned stop is postponed too.
        loop {
            let mut held = operations(kinds).filter(|(_, it)| found.obstacle(it).is_some()).map(|(at, _)| at).collect();
            add_consequences(facts, actions, &mut held);
            let stuck = found.services.iter_mut().filter(|it| it.stop.is_some_and(|at| held.contains(&at)));
            let stuck = Vec::from_iter(stuck);
            if stuck.is_empty() {
                return found;
            }
            for it in stuck {
                let name = configured_name(it.resource.as_str()).expect("it had this name in its first reason");
                (it.stop, it.wait) = (None, Wait::PostponedStop(name, it.node.clone()));
            }
        }
    }

    /// Returns the services that must stop before this operation.
    fn awaited_by<'s>(&'s self, new: &'s Operation) -> impl Iterator<Item = &'s OldService> {
        // The probe of an old service precedes its own stop.
        let is_own = |it: &OldService| it.resource == new.resource && it.node == new.node;
        let waits = self.cib.is_new(&new.resource)
            && (new.name == OperationName::Start
                || new.name == OperationName::Monitor && !self.services.iter().any(is_own));
        self.services.iter().filter(move |it| waits && it.delays(new))
    }

    /// Returns a reason for which this operation may wait until an operator acts.
    fn obstacle<'s>(&'s self, new: &'s Operation) -> Option<&'s Wait> {
        self.awaited_by(new).map(|it| &it.wait).find(|it| !matches!(it, Wait::Stop(..)))
    }

    /// Orders probes and starts after the planned stops. These stops no longer wait for such probes.
    pub(in crate::planning) fn add_orders(
        &self,
        kinds: &[Result<ActionKind, String>],
        actions: &mut [ScheduledAction],
    ) {
        let planned = |it: &OldService| it.stop;
        let waits = operations(kinds).map(|(at, it)| (at, it, Vec::from_iter(self.awaited_by(it).filter_map(planned))));
        let waits = Vec::from_iter(waits.filter(|(.., stops)| !stops.is_empty()));
        let probes = BTreeSet::from_iter(waits.iter().filter(|it| it.1.is_probe()).map(|it| actions[it.0].id));
        let (mut earlier, mut next) = (BTreeSet::new(), Vec::from_iter(self.services.iter().filter_map(planned)));
        while let Some(at) = next.pop() {
            actions[at].after.retain(|id| !probes.contains(id));
            let before = actions[at].after.iter().filter_map(|id| usize::try_from(*id).ok());
            next.extend(before.filter(|at| *at < kinds.len() && earlier.insert(*at)));
        }
        for (at, new, stops) in waits {
            stops.iter().for_each(|stop| add_order(actions, &[*stop], at));
            // The scheduler may have ordered the start after the probe only by way of a stop.
            let is_start = |it: &Operation| it.name == OperationName::Start && it.resource == new.resource;
            for (start, _) in operations(kinds).filter(|(_, it)| new.is_probe() && is_start(it)) {
                add_order(actions, &[at], start);
            }
        }
    }

    /// Returns a warning for each resource whose wait may last until an operator acts.
    pub(in crate::planning) fn warnings(&self, kinds: &[Result<ActionKind, String>]) -> BTreeSet<String> {
        let warning = |(_, new): (usize, &Operation)| {
            Some(format!("{} cannot start: {}", new.resource.base_name(), self.obstacle(new)?))
        };
        operations(kinds).filter_map(warning).collect()
    }

    /// Returns a reason to wait if this action must follow a stop that is not in the plan.
    pub(in crate::planning) fn waits_for_stop(&self, kind: &ActionKind) -> Option<Wait> {
        self.awaited_by(performed(kind)?).find(|it| it.stop.is_none()).map(|it| it.wait.clone())
    }
}

/// Returns `true` if the cluster file no longer gives this definition to an instance.
pub(in crate::planning) fn is_old(
    cib: &Cib,
    facts: &Facts<'_>,
    node: &NodeId,
    id: &ResourceId,
    started: &Definition,
) -> bool {
    let place = facts.resource_named(id.as_str()).zip(facts.node_named(node.as_str()));
    let is_replaced = || cib.definitions.service(id.base_name()) != cib.config.find_service(id.base_name());
    cib.config.resources.get(id.base_name()) != Some(&started.agent)
        || place.is_some_and(|(at, on)| digest::parameters(facts, at, on, "start", 0) != started.params)
        // In these two cases, the facts have the definition of an earlier file.
        || cib::roll_out_of(cib, id).is_some_and(|(_, it)| it.is_outdated(id, node))
        || !cib.durable.removed.is_empty() && is_replaced()
}

/// Returns the state of a stop that is not in the plan; `None` on a lost node that is not fenced.
fn unplanned_stop(
    cib: &Cib,
    node: &NodeId,
    id: &ResourceId,
    history: &History,
) -> Option<fn(ResourceId, NodeId) -> Wait> {
    let is_lost = cib.online_incarnation(node).is_none() && !cib.status.nodes[node].leaving;
    Some(match history.activity() {
        _ if is_lost && !cib.config.properties.fencing_enabled => return None,
        _ if !is_lost && history.pending.values().any(|it| it.key.interval.is_none()) => Wait::Stop,
        _ if cib.cluster().is_unmanaged(node, id) => Wait::UnmanagedStop,
        _ if is_lost || history.ran_when_last_known() => Wait::Stop,
        Activity::Doubtful => Wait::FailedStop,
        _ => Wait::PostponedStop,
    })
}

pub(in crate::planning) fn operations(
    kinds: &[Result<ActionKind, String>],
) -> impl Iterator<Item = (usize, &Operation)> {
    kinds.iter().enumerate().filter_map(|(at, kind)| Some((at, performed(kind.as_ref().ok()?)?)))
}
