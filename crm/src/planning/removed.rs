//! First probes of new resources, and previews of changes that remove resources.
//!
//! A new resource may be a removed one under another name. If it were probed while the removed one is being stopped, it
//! would be found running, and then nothing would start it. So these probes come after all stops of removed resources.
//!
//! Resources that depended on a removed one start again in a second transition. A preview shows both.

use super::edge::add_order;
use super::hold::waits_for_secret;
use super::takeover::{Takeovers, may_miss, operations};
use crate::schedule::{ActionKind, performed};
use cib::{Activity, Cib, History, RemovedResources};
use config::{Config, NodeId, OperationName, ResourceId};
use resource_agents::Operation;
use scheduler::schedule::ScheduledAction;
use std::cell::OnceCell;
use std::collections::BTreeSet;

/// Returns `true` for the stop of a removed resource.
pub(super) fn is_stop_of_removed(cib: &Cib, operation: &Operation) -> bool {
    operation.name == OperationName::Stop && cib.is_stopping(&operation.resource)
}

/// Orders the first probes of new resources after all stops of removed or redefined ones, which do not wait for them.
pub(super) fn delay_first_probes(
    cib: &Cib,
    kinds: &[Result<ActionKind, String>],
    takeovers: &Takeovers<'_>,
    actions: &mut [ScheduledAction],
) {
    let removed = operations(kinds).filter(|(_, it)| is_stop_of_removed(cib, it)).map(|(at, _)| at);
    let stops = Vec::from_iter(removed.chain(takeovers.planned_stops()).collect::<BTreeSet<_>>());
    if stops.is_empty() {
        return;
    }
    let probes: Vec<(usize, &Operation)> = operations(kinds).filter(|(_, it)| is_first_probe(cib, it)).collect();
    let probe_ids: BTreeSet<_> = probes.iter().map(|(at, _)| actions[*at].id).collect();
    let (mut earlier, mut next) = (BTreeSet::new(), stops.clone());
    while let Some(at) = next.pop() {
        actions[at].after.retain(|id| !probe_ids.contains(id));
        let before = actions[at].after.iter().filter_map(|id| usize::try_from(*id).ok());
        next.extend(before.filter(|at| *at < kinds.len() && earlier.insert(*at)));
    }
    for (at, probe) in probes {
        add_order(actions, &stops, at);
        let is_start = |it: &Operation| it.name == OperationName::Start && it.resource == probe.resource;
        for (start, _) in operations(kinds).filter(|(_, it)| is_start(it)) {
            add_order(actions, &[at], start);
        }
    }
}

/// Returns a reason to wait if this is a first probe while a removed resource is being probed or stopped. If its stop
/// has failed or is not among the `planned` actions, as in maintenance mode, only new resources with the same kind of
/// agent wait: one of them may be the removed one, and would run twice or end with its stop.
pub(super) fn waits_for_stop(
    cib: &Cib,
    kind: &ActionKind,
    planned: &[Result<ActionKind, String>],
    old_files: &OnceCell<Vec<Config>>,
) -> Option<String> {
    let probe = performed(kind).filter(|_| !cib.durable.removed.is_empty())?;
    if probe.name == OperationName::Start {
        return waits_for_missed(cib, probe, old_files);
    }
    if !is_first_probe(cib, probe) {
        return None;
    }
    let planned = || planned.iter().filter_map(|kind| performed(kind.as_ref().ok()?));
    let is_busy = |history: &History| history.pending.values().any(|order| order.key.interval.is_none());
    let busy = cib.status.nodes.values().flat_map(|node| &node.resources).filter(|(_, it)| is_busy(it));
    let probes = || planned().filter(|it| it.is_probe() && cib.is_stopping(&it.resource));
    if let Some((id, why)) = probes().find_map(|it| Some((&it.resource, waits_for_secret(cib, it)?))) {
        return Some(format!("{id} is no longer in the cluster file, and cannot be stopped because {why}"));
    }
    let probed = probes().map(|it| &it.resource);
    if let Some(id) = busy.map(|(id, _)| id).chain(probed).find(|id| cib.is_stopping(id)) {
        return Some(format!("{id} is no longer in the cluster file and is being probed or stopped"));
    }
    if histories_of(cib, &probe.resource).any(|(_, history)| !history.records.is_empty()) {
        return None;
    }
    similar_services(cib, probe, old_files).find_map(|(name, id, history)| {
        let is_failing = history.activity() == Activity::Doubtful
            || history.last_seen.needs_stop() && history.degraded_report().is_some();
        let stops_later = || {
            let is_stop = |it: &Operation| it.name == OperationName::Stop && it.resource == *id && it.node == *name;
            let returns = cib.status.nodes[name].leaving || cib.online_incarnation(name).is_some();
            history.activity() == Activity::Active
                && returns
                && cib.definitions.may_be_managed(id)
                && !planned().any(is_stop)
        };
        let new = &probe.resource;
        if is_failing || history.ran_when_last_known() {
            Some(format!("{new} may be {id}, which is no longer in the cluster file and could not be stopped"))
        } else if stops_later() {
            Some(format!("{new} may be {id}, which is no longer in the cluster file and cannot stop on {name} yet"))
        } else {
            None
        }
    })
}

/// Returns a reason to wait if the probe of a new resource may have missed a removed service that nothing stops.
fn waits_for_missed(cib: &Cib, start: &Operation, old_files: &OnceCell<Vec<Config>>) -> Option<String> {
    let new = &start.resource;
    let (node, id, _) = similar_services(cib, start, old_files).find(|(node, id, old)| {
        !cib.cluster().is_managed(node, id)
            && (matches!(old.activity(), Activity::Active | Activity::Doubtful) || old.ran_when_last_known())
            && may_miss(cib.history(node, new), old.last_seen)
    })?;
    Some(format!("{new} may be {id}, which is no longer in the cluster file and may still run on {node}"))
}

/// Returns the histories of removed resources with the same kind of agent, if the resource of `operation` is new.
fn similar_services<'c>(
    cib: &'c Cib,
    operation: &'c Operation,
    old_files: &'c OnceCell<Vec<Config>>,
) -> impl Iterator<Item = (&'c NodeId, &'c ResourceId, &'c History)> {
    // After a restart of all members, a resource without results need not be new.
    let is_old = move || {
        let parse = |old: &RemovedResources| config::parse_stored(&old.text).config;
        let mut files = old_files.get_or_init(|| cib.durable.removed.iter().filter_map(parse).collect()).iter();
        files.all(|file| file.has_same_service(&cib.config, operation.resource.base_name()))
    };
    let all = cib.status.nodes.iter().flat_map(|(name, node)| node.resources.iter().map(move |it| (name, it.0, it.1)));
    all.filter(|(_, id, _)| cib.is_stopping(id)).filter(move |(_, id, history)| {
        let agent = history.started.as_ref().map(|it| &it.agent).or(cib.definitions.resources.get(id.base_name()));
        agent.is_some_and(|agent| agent.is_same(&operation.agent)) && !is_old()
    })
}

/// Returns `true` for the first probe on its node of a resource that runs nowhere. A node can join after the others
/// were probed.
fn is_first_probe(cib: &Cib, operation: &Operation) -> bool {
    let is_known = |(node, history): (&NodeId, &History)| match history.activity() {
        Activity::Active | Activity::Doubtful => true,
        Activity::Inactive => *node == operation.node,
        Activity::Unknown => false,
    };
    operation.is_probe()
        && !cib.is_stopping(&operation.resource)
        && !histories_of(cib, &operation.resource).any(is_known)
}

/// Returns the histories of all instances of a resource, with their nodes.
fn histories_of<'c>(cib: &'c Cib, resource: &ResourceId) -> impl Iterator<Item = (&'c NodeId, &'c History)> {
    let all = cib.status.nodes.iter().flat_map(|(name, node)| node.resources.iter().map(move |it| (name, it)));
    all.filter(|(_, (id, _))| id.base_name() == resource.base_name()).map(|(name, (_, history))| (name, history))
}
