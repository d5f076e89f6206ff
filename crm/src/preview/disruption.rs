//! Disruption of a plan: what it costs in services, roles, instances, jobs and quorum. Previews, the questions of
//! commands and the waits of reboots and roll-outs all use it.

use super::interruption::{action_dependencies, interruptions};
use crate::event_text;
use crate::planning::effects::{ended_jobs, operations};
use crate::planning::{self, Situation};
use crate::schedule::{ActionKind, Schedule, configured_name, performed};
use crate::summary::{fixed_clone_max, is_disabled, is_managed};
use api::control::{Outage, OutageKind, PlannedAction, PlannedCall, Preview};
use cib::{Activity, Cib};
use config::{NodeId, OperationName, ResourceId, Role};
use resource_agents::Operation;
use scheduler::facts::Facts;
use scheduler::situation::InstanceId;
use scheduler::steps::list_steps;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the effects of a schedule. `now` is the state before it, `after` the input it was made from.
pub(crate) fn preview(now: &Situation<'_>, after: &Situation<'_>, schedule: &Schedule) -> Preview {
    let leaves = |cib: &Cib, node: &NodeId| cib.status.nodes.get(node).is_some_and(|status| status.leaving);
    let leaving: BTreeSet<&NodeId> =
        now.cib.config.nodes.keys().filter(|node| leaves(after.cib, node) && !leaves(now.cib, node)).collect();
    let gone: BTreeSet<&NodeId> = schedule.graph.fenced_nodes().chain(leaving.clone()).collect();
    let is_gone =
        |node: &NodeId| gone.contains(node) || leaves(now.cib, node) || now.cib.durable.reboots.takes_down(node);
    let keeps_quorum = now.cib.votes().keeps_quorum_without(is_gone, now.cib.status.nodes.reaches_arbiter());
    // A renamed resource has its new name in the schedule.
    let mut jobs = BTreeMap::from_iter([now.cib, after.cib].into_iter().flat_map(|cib| ended_jobs(cib, schedule)));
    let running = now.cib.jobs().running().map(|(job, run)| (job.name.clone(), run.node.clone()));
    jobs.extend(running.filter(|(job, node)| gone.contains(node) || !after.cib.jobs().can_continue_job(job, node)));
    let starts =
        |name: &ResourceId| operations(schedule).any(|it| it.name == OperationName::Start && it.resource == *name);
    let guests =
        after.cib.config.guests().filter(|(_, it)| starts(it)).map(|(it, _)| format!("the guest {it} joins later"));
    let fenced = now.members.iter().filter(|it| now.cib.fencing().unfencing_error(it).is_some());
    let fenced = fenced.map(|it| format!("{it} is not unfenced yet"));
    let loses_quorum =
        now.quorum.quorate && !gone.is_empty() && !keeps_quorum && now.members.iter().any(|node| !gone.contains(node));
    let unmanaged = now.cib.cluster().unmanaged_services(|_| true).into_iter();
    let later = after.cib.cluster();
    let released = unmanaged.filter(|(node, id)| later.is_managed(node, id) && !later.is_unmanaged(node, id));
    Preview {
        outages: outages(now.cib, after, schedule, &leaving),
        // Without quorum, nothing shows when they end.
        interruptions: if loses_quorum { Vec::new() } else { interruptions(now.cib, schedule) },
        jobs,
        loses_quorum,
        unmonitored: released.filter_map(|(_, id)| configured_name(id.as_str())).collect(),
        unknown: schedule
            .waits
            .causes()
            .into_iter()
            .chain(work_in_progress(now.cib))
            .chain(delayed_restarts(now))
            .chain(exchanged_instances(after.cib, schedule))
            .chain(guests)
            .chain(fenced)
            .chain(after.cib.durable.overrides.rebalance.first().map(|_| "a rebalance is in progress".to_owned()))
            .chain(loses_quorum.then(|| "quorum is lost: by default, all services stop then".to_owned()))
            .collect(),
        restored: restored_services(now.cib, schedule),
        actions: ordered_actions(schedule),
        ..Preview::default()
    }
}

/// Describes the operations whose results the next plan needs.
fn work_in_progress(cib: &Cib) -> Option<String> {
    let online = cib.status.nodes.online();
    let busy = api::join_names(online.filter(|(_, it)| it.is_busy()).map(|it| it.0));
    (!busy.is_empty()).then(|| format!("operations are in progress on {busy}"))
}

/// Describes the instances that start again only after a pause.
fn delayed_restarts<'a>(&Situation { cib, wall_ms, .. }: &Situation<'a>) -> impl Iterator<Item = String> + use<'a> {
    let all =
        cib.status.nodes.iter().flat_map(|(node, it)| it.resources.iter().map(move |(id, it)| (node, id, it.setbacks)));
    let delayed =
        all.filter(move |(.., it)| it.count > 1 && wall_ms < it.last_wall_ms + config::to_millis(it.restart_delay()));
    delayed.map(|(node, id, _)| format!("{id} keeps failing on {node}"))
}

/// Describes the numbered instances that move during a roll-out, while one with the other definition has no node. If
/// the transition is aborted after the stop, the next plan may start that one instead.
fn exchanged_instances(cib: &Cib, schedule: &Schedule) -> Vec<String> {
    let has = |id: &ResourceId, name| operations(schedule).any(|it| it.name == name && it.resource == *id);
    let describe = |Operation { resource, node, .. }: &Operation| {
        let (_, roll_out) = cib::roll_out_of(cib, resource)?;
        operations(schedule)
            .find(|it| it.name == OperationName::Stop && it.resource == *resource && it.node != *node)?;
        let mut others =
            cib.status.nodes.get(node)?.resources.keys().filter(|it| it.base_name() == resource.base_name());
        let runs = |id| {
            cib.status.nodes.values().filter_map(|it| it.resources.get(id)).any(|it| it.activity() == Activity::Active)
        };
        let spare = others.find(|it| {
            roll_out.is_outdated(it, node) != roll_out.is_outdated(resource, node)
                && !runs(*it)
                && !has(it, OperationName::Start)
        })?;
        Some(format!("{spare} may start instead of {resource}"))
    };
    operations(schedule).filter(|it| it.name == OperationName::Start).filter_map(describe).collect()
}

fn restored_services(cib: &Cib, schedule: &Schedule) -> BTreeSet<ResourceId> {
    let online = cib.status.nodes.online();
    let active = online.flat_map(|(_, it)| &it.resources).filter(|(_, it)| it.activity() == Activity::Active);
    let roles = BTreeSet::from_iter(active.map(|(id, it)| (id.base_name(), it.is_promoted())));
    let restores = |it: &&Operation| {
        let has = |is_promoted| roles.contains(&(it.resource.base_name(), is_promoted));
        !has(true) && (it.name == OperationName::Promote || it.name == OperationName::Start && !has(false))
    };
    operations(schedule).filter(restores).filter_map(|it| configured_name(it.resource.as_str())).collect()
}

/// Returns the actions that do something, each after those that it waits for.
pub(super) fn ordered_actions(schedule: &Schedule) -> Vec<PlannedAction> {
    let actions = &schedule.graph.actions;
    let steps = list_steps(&action_dependencies(actions));
    let planned = steps.into_iter().map(|step| (&actions[step.action], step.after));
    let planned = planned.map(|(action, after)| PlannedAction {
        what: event_text::describe_action(&action.kind),
        why: action.cause.to_string(),
        after,
        anyway: false,
        call: performed(&action.kind).map(|it| PlannedCall {
            operation: it.name.as_str().to_owned(),
            resource: it.resource.clone(),
            node: it.node.clone(),
        }),
        interrupts: interrupted_resource(&action.kind),
        fences: if let ActionKind::Fence { node, .. } = &action.kind { Some(node.clone()) } else { None },
    });
    planned.collect()
}

/// Returns the resource that an action stops or demotes, if any.
fn interrupted_resource(kind: &ActionKind) -> Option<ResourceId> {
    match kind {
        ActionKind::Perform { operation, .. }
            if matches!(operation.name, OperationName::Stop | OperationName::Demote) =>
        {
            Some(operation.resource.clone())
        }
        _ => None,
    }
}

/// Instances of a primitive, and what a plan does to them.
#[derive(Default)]
struct Instances<'a> {
    /// Node of each instance that runs or is starting.
    running: Vec<&'a NodeId>,
    /// Node of each planned or pending stop.
    stops: Vec<&'a NodeId>,
    starts: usize,
    is_demoted: bool,
}

/// Returns `true` if a change requests the fencing of an online node.
pub(super) fn is_newly_fenced(now: &Cib, after: &Cib, node: &NodeId) -> bool {
    let is_requested = |cib: &Cib| cib.status.fencing.open.values().any(|it| it.target == *node);
    is_requested(after) && !is_requested(now) && now.online_incarnation(node).is_some()
}

fn count_instances<'a>(now: &'a Cib, after: &Cib, schedule: &'a Schedule) -> BTreeMap<&'a str, Instances<'a>> {
    let mut all: BTreeMap<&str, Instances<'_>> = BTreeMap::new();
    for (node, status) in now.status.nodes.online() {
        let running = status.resources.iter().filter(|(_, it)| it.activity() == Activity::Active || it.is_starting());
        let is_fenced = is_newly_fenced(now, after, node);
        for (id, history) in running {
            let is_pending = |name| history.pending.values().any(|it| it.key.name == name);
            let instances = all.entry(id.base_name()).or_default();
            instances.running.push(node);
            instances.stops.extend((is_fenced || is_pending(OperationName::Stop)).then_some(node));
            instances.is_demoted |= is_fenced && history.is_promoted() || is_pending(OperationName::Demote);
        }
    }
    for operation in operations(schedule) {
        let instances = all.entry(operation.resource.base_name()).or_default();
        match operation.name {
            // The stop of a service that has ended only cleans up.
            OperationName::Stop
                if !instances.running.contains(&&operation.node)
                    && cib::roll_out_of(now, &operation.resource).is_some() => {}
            OperationName::Stop => instances.stops.push(&operation.node),
            OperationName::Start | OperationName::MigrateFrom => instances.starts += 1,
            OperationName::Demote => instances.is_demoted = true,
            _ => {}
        }
    }
    all
}

/// Returns the losses that outlast a plan. Those that the cluster file or an override asks for do not count.
fn outages(now: &Cib, after: &Situation<'_>, schedule: &Schedule, leaving: &BTreeSet<&NodeId>) -> Vec<Outage> {
    let (all, settings) = (count_instances(now, after.cib, schedule), planning::settings_at(after.cib, after.wall_ms));
    let facts = settings.facts();
    let outage = |name: &ResourceId| {
        let Instances { running, stops, starts, is_demoted } = all.get(name.as_str())?;
        // The other stops clean up after a failure.
        let left = (running.len() + starts).saturating_sub(stops.iter().filter(|it| running.contains(it)).count());
        let proven = left.saturating_sub(unproven_instances(now, name, stops));
        let shrinks = (stops.len() > *starts || proven < left) && !is_disabled(facts, name);
        let places = schedule.placement.get(name).map(Vec::as_slice).unwrap_or_default();
        let is_wanted = facts.resource_named(name.as_str()).and_then(|at| facts[at].meta.target_role);
        let is_wanted = matches!(is_wanted, Some(Role::Stopped | Role::Unpromoted));
        // The promotion score of an instance ends with its stop.
        let places = Vec::from_iter(places.iter().filter(|place| !is_stopping(now, name, &place.node)));
        let loses_role = *is_demoted && !is_wanted && places.iter().all(|place| !place.promoted);
        let (kind, because) = match running.iter().find(|node| leaving.contains(*node) && !stops.contains(node)) {
            Some(node) if !is_managed(facts, node, name) => (OutageKind::Stays, format!("it is unmanaged on {node}")),
            Some(node) if schedule.waits.causes().is_empty() => {
                (OutageKind::Stays, format!("its stop on {node} is blocked"))
            }
            _ if shrinks && left == 0 => (OutageKind::Stops, String::new()),
            _ if loses_role && places.iter().all(|place| !after.cib.offers_promotion(name, &place.node)) => {
                (OutageKind::NoSuccessor, "no other instance offers promotion yet".to_owned())
            }
            _ if loses_role => (OutageKind::Demoted, String::new()),
            _ if leaving.is_empty() && *starts > 0 && stops.len() >= running.len() && running.len() > 1 => {
                (OutageKind::TooFew, "all restart at once".to_owned())
            }
            _ if shrinks && proven == 0 => {
                (OutageKind::TooFew, "the others have a definition that has failed".to_owned())
            }
            _ if shrinks => (OutageKind::TooFew, too_few(after.cib, facts, name, proven)?),
            _ => return None,
        };
        Some(Outage { resource: name.clone(), kind, because })
    };
    let mut outages: Vec<Outage> = after.cib.config.resource_order.iter().filter_map(outage).collect();
    let names = |kind| outages.iter().filter(|it| it.kind == kind).map(|it| it.resource.clone()).collect::<Vec<_>>();
    let mut reasons = planning::explain(after, &names(OutageKind::Stops));
    reasons.extend(planning::explain_unpromoted(after, &names(OutageKind::Demoted)));
    outages.iter_mut().for_each(|it| it.because.extend(reasons.remove(&it.resource)));
    outages
}

fn is_stopping(cib: &Cib, name: &ResourceId, node: &NodeId) -> bool {
    cib.history(node, name).is_some_and(|it| it.pending.values().any(|it| it.key.name == OperationName::Stop))
}

/// Returns the number of instances that stay with the definition of a paused roll-out, if one with the old definition
/// stops on one of these nodes. They may run only between two crashes.
fn unproven_instances(cib: &Cib, name: &ResourceId, stops: &[&NodeId]) -> usize {
    let Some((_, roll_out)) = cib::roll_out_of(cib, name).filter(|(_, it)| it.paused.is_some()) else { return 0 };
    let own = cib.status.nodes.histories_of(name.as_str());
    // A failed start is not repeated.
    let own = own.filter(|(.., it)| {
        it.activity() == Activity::Active || it.setbacks.count > 0 && it.failures.iter().all(|it| !it.fatal)
    });
    let (old, new): (Vec<_>, Vec<_>) =
        own.partition(|(node, id, _)| roll_out.keeps_old(&InstanceId::new(id.as_str(), node.as_str())));
    if old.iter().any(|(node, ..)| stops.contains(node)) {
        new.iter().filter(|(node, ..)| !stops.contains(node)).count()
    } else {
        0
    }
}

/// Explains why `left` instances are too few, if they are. A clone that just runs on every node has no such limit.
pub(super) fn too_few(cib: &Cib, facts: &Facts<'_>, name: &ResourceId, left: usize) -> Option<String> {
    let clone = &facts[facts.clone_of(facts.resource_named(name.as_str())?)?];
    let needed = fixed_clone_max(cib, facts, name)?.checked_sub(clone.meta.max_unavailable?)?;
    (left < needed).then(|| format!("{left} would run, and `max-unavailable` requires {needed}"))
}
