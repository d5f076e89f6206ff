//! Disruption of a plan: what it costs in services, roles, instances, jobs and quorum. Previews, the questions of
//! commands and the waits of reboots all use it.

use super::interruption::{action_dependencies, interruptions, roll_out_ms};
use crate::node::event_text;
use crate::planning::{self, Situation};
use crate::schedule::{ActionKind, Schedule, performed};
use crate::summary::{is_disabled, is_managed};
use api::control::{Outage, OutageKind, PlannedAction, Preview};
use cib::{Activity, Cib};
use config::written::possible_values;
use config::{JobId, NodeId, OperationName, ResourceId, Role};
use resource_agents::Operation;
use scheduler::facts::Facts;
use scheduler::steps::list_steps;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the effects of a schedule. `now` is the state before it, `after` the input it was made from.
pub(crate) fn preview(now: &Situation<'_>, after: &Situation<'_>, schedule: &Schedule) -> Preview {
    let mut actions = ordered_actions(schedule);
    if actions.iter().any(|action| action.interrupts.is_some()) {
        // What the cluster does anyway is no effect of the command.
        let anyway = planning::schedule(now).map(|schedule| ordered_actions(&schedule)).unwrap_or_default();
        let anyway: BTreeSet<String> = anyway.into_iter().map(|action| action.what).collect();
        actions.iter_mut().filter(|it| anyway.contains(&it.what)).for_each(|it| it.interrupts = None);
    }
    let leaves = |cib: &Cib, node: &NodeId| cib.status.nodes.get(node).is_some_and(|status| status.leaving);
    let leaving: BTreeSet<&NodeId> =
        now.cib.config.nodes.keys().filter(|node| leaves(after.cib, node) && !leaves(now.cib, node)).collect();
    let gone: BTreeSet<&NodeId> = actions.iter().filter_map(|it| it.fences.as_ref()).chain(leaving.clone()).collect();
    let is_gone =
        |node: &NodeId| gone.contains(node) || leaves(now.cib, node) || now.cib.durable.reboots.takes_down(node);
    let keeps_quorum = now.cib.votes().keeps_quorum_without(is_gone, now.cib.status.nodes.reaches_arbiter());
    Preview {
        outages: outages(now.cib, after, schedule, &leaving),
        interruptions: interruptions(now.cib, schedule),
        jobs: ended_jobs(now.cib, after.cib, schedule, &gone),
        loses_quorum: now.quorum.quorate
            && !gone.is_empty()
            && !keeps_quorum
            && now.members.iter().any(|node| !gone.contains(node)),
        roll_out_ms: roll_out_ms(now.cib, schedule),
        actions,
    }
}

/// Returns the actions that do something, each after those that it waits for.
fn ordered_actions(schedule: &Schedule) -> Vec<PlannedAction> {
    let actions = &schedule.graph.actions;
    let steps = list_steps(&action_dependencies(actions));
    let planned = steps.into_iter().map(|step| (&actions[step.action], step.after));
    let planned = planned.map(|(action, after)| PlannedAction {
        what: event_text::describe_action(&action.kind),
        why: action.cause.to_string(),
        after,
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

fn operations(schedule: &Schedule) -> impl Iterator<Item = &Operation> {
    schedule.graph.actions.iter().filter_map(|action| performed(&action.kind))
}

/// Returns the running jobs that would end early, with their nodes.
fn ended_jobs(now: &Cib, after: &Cib, schedule: &Schedule, gone: &BTreeSet<&NodeId>) -> BTreeMap<JobId, NodeId> {
    let running = now.jobs().running().map(|(job, run)| (&job.name, run));
    let dropped =
        running.filter(|(job, run)| gone.contains(&run.node) || !after.cluster().can_continue_job(job, &run.node));
    // A renamed resource has its new name in the schedule.
    let stopped =
        operations(schedule).flat_map(|it| now.jobs().runs_ended_by(it).chain(after.jobs().runs_ended_by(it)));
    dropped.chain(stopped).map(|(job, run)| (job.clone(), run.node.clone())).collect()
}

/// Instances of a primitive, and what a plan does to them.
#[derive(Default)]
struct Instances<'a> {
    /// Node of each running instance.
    running: Vec<&'a NodeId>,
    /// Node of each stop.
    stops: Vec<&'a NodeId>,
    starts: usize,
    is_demoted: bool,
}

fn count_instances<'a>(now: &'a Cib, schedule: &'a Schedule) -> BTreeMap<&'a str, Instances<'a>> {
    let mut all: BTreeMap<&str, Instances<'_>> = BTreeMap::new();
    for (node, status) in now.status.nodes.iter().filter(|(node, _)| now.online_incarnation(node).is_some()) {
        let running = status.resources.iter().filter(|(_, history)| history.activity() == Activity::Active);
        running.for_each(|(id, _)| all.entry(id.base_name()).or_default().running.push(node));
    }
    for operation in operations(schedule) {
        let instances = all.entry(operation.resource.base_name()).or_default();
        match operation.name {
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
    let (all, settings) = (count_instances(now, schedule), planning::settings_at(after.cib, after.wall_ms));
    let facts = &scheduler::facts::read(&settings);
    let outage = |name: &ResourceId| {
        let Instances { running, stops, starts, is_demoted } = all.get(name.as_str())?;
        let (left, shrinks) =
            ((running.len() + starts).saturating_sub(stops.len()), stops.len() > *starts && !is_disabled(facts, name));
        let places = schedule.placement.get(name).map(Vec::as_slice).unwrap_or_default();
        let is_wanted = facts.resource_named(name.as_str()).and_then(|at| facts[at].meta.target_role);
        let is_wanted = matches!(is_wanted, Some(Role::Stopped | Role::Unpromoted));
        let loses_role = *is_demoted && !is_wanted && places.iter().all(|place| !place.promoted);
        let (kind, because) = match running.iter().find(|node| leaving.contains(*node) && !stops.contains(node)) {
            Some(node) if !is_managed(facts, node, name) => (OutageKind::Stays, format!("it is unmanaged on {node}")),
            Some(node) if schedule.held.is_empty() => (OutageKind::Stays, format!("its stop on {node} is blocked")),
            _ if shrinks && left == 0 => (OutageKind::Stops, String::new()),
            _ if loses_role && places.iter().all(|place| !after.cib.offers_promotion(name, &place.node)) => {
                (OutageKind::NoSuccessor, "no other instance offers promotion yet".to_owned())
            }
            _ if loses_role => (OutageKind::Demoted, String::new()),
            _ if shrinks => {
                let needed = needed_instances(after.cib, facts, name).filter(|needed| left < *needed)?;
                (OutageKind::TooFew, format!("{left} would run, and `max-unavailable` requires {needed}"))
            }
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

/// Returns the number of instances that must keep running. A clone that just runs on every node has no such number.
fn needed_instances(cib: &Cib, facts: &Facts<'_>, name: &ResourceId) -> Option<usize> {
    let clone = &facts[facts.clone_of(facts.resource_named(name.as_str())?)?];
    let written = &cib.config.written;
    possible_values(written, &written.chain(&clone.id)?, |meta| meta.clone_max).into_iter().flatten().next()?;
    usize::try_from(clone.meta.clone_max).ok()?.checked_sub(clone.meta.max_unavailable?)
}
