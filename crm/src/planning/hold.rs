//! Decides which planned actions must wait, together with all actions that depend on them. An action waits if:
//!
//! - it is the first probe of a new resource, while a removed one is being stopped ([`super::removed`]).
//! - it starts or probes a service that another resource is stopping ([`super::takeover`]).
//! - an order for the same or a related resource is in progress ([`scheduler::pending`]); its result triggers a plan.
//! - nodes not yet seen may still join (`dc-deadtime`): they are not fenced, and no resources are started. A remote
//!   node delays only the resources that are probed or may run there.
//! - it starts or fences in the first seconds after a cold start, when the disks of all members may be old.
//! - it promotes an instance while a node is still being probed for the same service, which may be promoted there, for
//!   example since boot. Pacemaker promotes without waiting for such a probe.
//! - it migrates a service that is still being probed: the result may show how an earlier migration has ended.
//! - it stops, demotes or moves a service of which only the last known state is known. A probe confirms it first.
//!   The same holds for a start that restarts such a service: a later plan would not know that the restart is due.
//! - it starts something without quorum, even where Pacemaker would recover resources that it keeps running.
//! - it stops a crashed standby after a boot, before the first quorum lets the same transition start it.
//! - it stops a numbered instance while another one is being stopped, which may make that unnecessary.
//! - the last of two nodes has not fenced the other one yet, and it concerns a third node.
//! - it starts something on a node whose return no quorum has stored yet, or before the nodes that forced quorum has
//!   given up, or strays, are off.
//! - it starts something before a remote node has listed its services, as after forced quorum.
//! - it starts something on a node whose watchdog is not armed.
//! - the metadata of its agent, which contains timeouts and monitors, is not loaded yet.
//! - it probes or starts a service whose secret is missing, as after a restore. The probe and its stop would fail.
//! - it starts or promotes a service that people may have started on a node whose probe cannot run the agent.
//! - it promotes an instance, while another one has failed in an unknown role and the plan does not end that one.
//! - it must follow a resource that has failed and is unmanaged ([`super::prerequisite`]).
//! - it starts a monitor before the probe that follows an unmanaged period.
//! - the daemon does not support it.
//! - the resource failed several times in a row ([`super::pause`]).
//! - it stops a service for a resource that was not probed yet ([`super::unprobed`]).
//! - a job must end first ([`super::jobs`]).
//! - it only prepares an action that waits: a notification before it, or the end of the monitor of the old role.
//! - it would stop a healthy resource that cannot be started again now.

use super::prerequisite::{failed_prerequisites, waits_for_prerequisite, with_last_failures};
use super::takeover::{Takeovers, operations};
use super::{Situation, jobs, pause, removed, unprobed};
use crate::schedule::{ActionKind, RestartPause, configured_name, performed};
use cib::{Cib, History, NodeState};
use config::{AgentRef, JobId, NodeId, OperationName, ResourceId, secrets_named};
use resource_agents::Operation;
use scheduler::cut::{add_consequences, healthy_on};
use scheduler::facts::Facts;
use scheduler::reason::{Reason, ResourceEvent};
use scheduler::{pending, schedule as answer};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

/// Actions that must wait.
pub(super) struct HeldActions {
    /// Indices of the scheduled actions.
    pub(super) actions: BTreeSet<usize>,
    /// Primitives of these actions.
    pub(super) resources: BTreeSet<ResourceId>,
    /// Primitives for whose first probes actions wait.
    pub(super) unprobed: BTreeSet<ResourceId>,
    /// Primitives that wait for the stop of another resource, a secret or an operator, with the reasons.
    pub(super) blocked: BTreeMap<ResourceId, String>,
    /// Distinct reasons.
    pub(super) words: Vec<String>,
    /// Resources that are started again only after a pause.
    pub(super) pauses: Vec<RestartPause>,
    /// `true` if an action waits for a joining node.
    pub(super) awaits_disks: bool,
    /// Jobs for whose end actions wait, with the numbers of their runs.
    pub(super) ending_jobs: BTreeMap<JobId, u64>,
}

pub(super) fn find_held_actions<'k>(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    schedule: &answer::Schedule,
    kinds: &'k [Result<ActionKind, String>],
    takeovers: &Takeovers<'k>,
    passed: &pending::PassedInstances,
) -> HeldActions {
    let waiting = pending::waiting_actions(facts, &schedule.actions, &reporting_members(situation, kinds), passed);
    let mut actions = BTreeSet::new();
    let mut words = BTreeSet::new();
    let pauses = pause::planned_pauses(situation, facts, &schedule.actions, kinds);
    let probes = planned_probes(situation, kinds);
    let restarts = unconfirmed_restarts(&probes, &schedule.actions, kinds);
    let unread = situation.cib.status.advice.unread_agents(&situation.cib.definitions);
    let last_known = with_last_failures(facts, situation.cib);
    let failed = failed_prerequisites(&last_known);
    let waits_for_operator = |kind| {
        waits_for_confirmation(situation, kind)
            .or_else(|| waits_for_role(situation, kind, kinds))
            .or_else(|| waits_for_prerequisite(&failed, kind))
    };
    let (old_files, mut blocked, mut obstructed) = (OnceCell::new(), BTreeMap::new(), BTreeSet::new());
    for (at, kind) in kinds.iter().enumerate() {
        let why = match kind {
            Err(why) => Some(why.clone()),
            // Previews include actions that wait for other reasons: they are consequences of the change, too.
            Ok(kind) if situation.looks_ahead => {
                waits_for_members(situation, kind).or_else(|| waits_for_operator(kind))
            }
            Ok(kind) => {
                let pause = || pause::waits_for_pause(&pauses, kind);
                let obstacle = || {
                    let why = removed::waits_for_stop(situation.cib, kind, kinds, &old_files)
                        .or_else(|| takeovers.waits_for_stop(kind))
                        .or_else(|| waits_for_secret(situation.cib, performed(kind)?))
                        .or_else(|| waits_for_operator(kind))?;
                    obstructed.insert(at);
                    blocked.extend(configured_name(performed(kind)?.resource.as_str()).map(|name| (name, why.clone())));
                    Some(why)
                };
                let probe = || {
                    let started = Some(&schedule.actions[at]).filter(|it| it.calls_agent(OperationName::Start));
                    let restart = || restarts.get(started?.resource.as_ref()?).cloned();
                    let (probe, why) = waits_for_probe(&probes, kind).or_else(restart)?;
                    // A probe may itself wait for this action, for example if its node is unfenced after the stop.
                    let mut consequences = BTreeSet::from([at]);
                    add_consequences(facts, &schedule.actions, &mut consequences);
                    (!consequences.contains(&probe)).then_some(why)
                };
                let advice = || waits_for_advice(situation, &unread, kind);
                waits_for_members(situation, kind)
                    .or_else(|| waits_for_disks(situation, kind))
                    .or_else(|| waits_for_recovery(situation, kind))
                    .or_else(|| waits_for_sibling(situation, facts, kind))
                    .or_else(|| waits_for_release(situation, &probes, kind))
                    .or_else(advice)
                    .or_else(probe)
                    .or_else(obstacle)
                    .or_else(pause)
                    .or_else(|| waiting.get(&at).cloned())
            }
        };
        if let Some(why) = why {
            actions.insert(at);
            words.insert(why);
        }
    }
    add_consequences(facts, &schedule.actions, &mut actions);
    if !obstructed.is_empty() {
        add_consequences(facts, &schedule.actions, &mut obstructed);
        let starts = operations(kinds).filter(|(at, it)| obstructed.contains(at) && it.name == OperationName::Start);
        for name in starts.filter_map(|(_, it)| configured_name(it.resource.as_str())) {
            blocked.entry(name).or_insert_with(|| "it depends on a resource that waits".to_owned());
        }
    }
    let unprobed = unprobed::hold_for_first_probes(situation, facts, &schedule.actions, kinds, &mut actions);
    words.extend(unprobed.iter().map(|name| format!("{name} was not probed yet")));
    let ending_jobs = jobs::hold_for_jobs(situation, facts, &schedule.actions, kinds, &mut actions);
    words.extend(ending_jobs.keys().map(|job| format!("job {job} must end first")));
    hold_preparations(facts, &schedule.actions, &mut actions);
    let awaits_disks = kinds.iter().flatten().any(|kind| waits_for_disks(situation, kind).is_some());
    let resources = operations(kinds).filter(|(at, _)| actions.contains(at));
    let resources = resources.filter_map(|(_, it)| ResourceId::new(it.resource.base_name()).ok()).collect();
    HeldActions {
        actions,
        resources,
        blocked,
        unprobed,
        words: words.into_iter().collect(),
        pauses,
        awaits_disks,
        ending_jobs,
    }
}

/// Adds the actions that prepare only `held` ones.
fn hold_preparations(facts: &Facts<'_>, actions: &[answer::ScheduledAction], held: &mut BTreeSet<usize>) {
    if held.is_empty() {
        return;
    }
    let clone_of = |it: &answer::ScheduledAction| facts.clone_of(facts.resource_named(it.resource.as_deref()?)?);
    // For each clone and operation: `true` if all of these wait.
    let (mut all_wait, mut keep_role) = (BTreeMap::new(), BTreeSet::new());
    for (at, action) in actions.iter().enumerate() {
        let (answer::ScheduledOperation::Agent(name), Some(clone)) = (&action.operation, clone_of(action)) else {
            continue;
        };
        *all_wait.entry((clone, name.as_str())).or_insert(true) &= held.contains(&at);
        let changes_role = matches!(name, OperationName::Promote | OperationName::Demote);
        keep_role.extend((changes_role && held.contains(&at)).then_some(&action.resource));
    }
    let is_idle = |action: &answer::ScheduledAction| match action.operation.notification().zip(clone_of(action)) {
        Some(((_, about), clone)) => all_wait.get(&(clone, about.as_str())) == Some(&true),
        None => *action.cause == Reason::OtherRole && keep_role.contains(&action.resource),
    };
    held.extend((0..actions.len()).filter(|&at| is_idle(&actions[at])));
    add_consequences(facts, actions, held);
}

/// Planned probe of a service.
struct PlannedProbe<'a> {
    /// Index of the action.
    at: usize,
    node: &'a NodeId,
    /// `true` if the service ran there before its results were deleted.
    confirms: bool,
}

/// Returns a planned probe for each service, by the service's name; if possible one that confirms its last known state.
fn planned_probes<'a>(
    situation: &Situation<'_>,
    kinds: &'a [Result<ActionKind, String>],
) -> BTreeMap<&'a str, PlannedProbe<'a>> {
    let mut probes: BTreeMap<&str, PlannedProbe<'_>> = BTreeMap::new();
    for (at, kind) in kinds.iter().enumerate() {
        let Ok(ActionKind::Perform { operation, .. }) = kind else { continue };
        if !operation.is_probe() {
            continue;
        }
        let (name, node) = (operation.resource.base_name(), &operation.node);
        let confirms = situation.cib.history(node, &operation.resource).is_some_and(History::is_unconfirmed);
        if confirms || !probes.contains_key(name) {
            probes.insert(name, PlannedProbe { at, node, confirms });
        }
    }
    probes
}

/// Returns the probe for which an action must wait, and the reason.
fn waits_for_probe(probes: &BTreeMap<&str, PlannedProbe<'_>>, kind: &ActionKind) -> Option<(usize, String)> {
    let ActionKind::Perform { operation, .. } = kind else { return None };
    let name = operation.resource.base_name();
    let PlannedProbe { at, node, confirms } = probes.get(name)?;
    let why = match operation.name {
        OperationName::Promote => {
            format!("{name} may already be promoted on {node}, which is still being probed")
        }
        OperationName::Stop | OperationName::Demote | OperationName::MigrateTo | OperationName::Reload if *confirms => {
            format!("{name} ran on {node} when last known, and is still being probed there")
        }
        OperationName::MigrateTo => format!("{name} may already have migrated to {node}, which is still being probed"),
        _ => return None,
    };
    Some((*at, why))
}

/// Returns a reason to wait if the action starts the monitor of a service that is or was unmanaged, and is
/// being probed. The monitor would count what people have changed as a failure.
fn waits_for_release(
    situation: &Situation<'_>,
    probes: &BTreeMap<&str, PlannedProbe<'_>>,
    kind: &ActionKind,
) -> Option<String> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.interval.is_some())?;
    probes.get(resource.base_name())?;
    let history = situation.cib.history(node, resource)?;
    ((history.released || situation.cib.probe_state(resource, node).is_some()) && history.is_unconfirmed())
        .then(|| format!("{resource} is still being probed on {node}"))
}

/// Returns the instances whose start stops a dependent that waits for a probe, each with that probe and the reason.
fn unconfirmed_restarts<'a>(
    probes: &BTreeMap<&str, PlannedProbe<'_>>,
    actions: &'a [answer::ScheduledAction],
    kinds: &[Result<ActionKind, String>],
) -> BTreeMap<&'a String, (usize, String)> {
    let stops = actions.iter().zip(kinds).filter(|(it, _)| it.calls_agent(OperationName::Stop));
    let causes = stops.filter_map(|(stop, kind)| match &*stop.cause {
        Reason::Follows { resource, event: ResourceEvent::Starts, .. } => {
            Some((resource, waits_for_probe(probes, kind.as_ref().ok()?)?))
        }
        _ => None,
    });
    causes.collect()
}

/// Returns a reason to wait if the agent's metadata is not loaded yet. Probes do not wait.
fn waits_for_advice(situation: &Situation<'_>, unread: &BTreeSet<&AgentRef>, kind: &ActionKind) -> Option<String> {
    let ActionKind::Perform { operation, .. } = kind else { return None };
    if unread.is_empty() || operation.is_probe() {
        return None;
    }
    let agent = situation.cib.definitions.resources.get(operation.resource.base_name())?;
    unread.contains(agent).then(|| format!("the metadata of {agent} is not loaded yet"))
}

/// Returns a reason to wait if a probe or start needs a secret that the cluster lacks. A node leaves only after its
/// probes, so these do not wait.
pub(super) fn waits_for_secret(cib: &Cib, operation: &Operation) -> Option<String> {
    if !operation.is_probe() && !operation.name.brings_up() {
        return None;
    }
    let mut needed = secrets_named(operation.params.values()).chain(operation.agent.secrets());
    let name = needed.find(|name| !cib.durable.secrets.contains_key(name))?;
    let is_leaving = cib.status.nodes.get(&operation.node)?.leaving;
    (!is_leaving).then(|| format!("the secret {name} is missing; run: paceline secret set {name}"))
}

/// Returns a reason to wait if the action starts or promotes a service that may have been started by hand.
fn waits_for_confirmation(Situation { cib, looks_ahead, .. }: &Situation<'_>, kind: &ActionKind) -> Option<String> {
    let Operation { resource: id, name: operation, node, .. } = performed(kind)?;
    // A service that is found running needs none, so a preview must show its restart or move.
    cib.awaited_confirmation(id, *operation, Some(node)).filter(|_| !(*looks_ahead && cib.is_being_verified(id)))
}

/// Returns a reason to wait if the action promotes an instance while another one stays in an unknown role.
fn waits_for_role(
    situation: &Situation<'_>,
    kind: &ActionKind,
    kinds: &[Result<ActionKind, String>],
) -> Option<String> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.name == OperationName::Promote)?;
    let name = resource.base_name();
    let ends_on = |kind: &ActionKind, other: &NodeId| match kind {
        ActionKind::Fence { node, .. } => node == other,
        _ => performed(kind)
            .is_some_and(|it| it.name == OperationName::Stop && it.node == *other && it.resource.base_name() == name),
    };
    let mut others = situation.cib.cluster().nodes_with_unknown_role(resource, node);
    let other = others.find(|other| !kinds.iter().flatten().any(|it| ends_on(it, other)))?;
    Some(format!(
        "{name} may be promoted on {other}, where it has failed; fence {other} and keep it off, or correct the cause \
         and run: paceline resource cleanup {name}"
    ))
}

/// Returns the members that can still report results, without those that this plan fences.
fn reporting_members<'a>(situation: &Situation<'a>, kinds: &[Result<ActionKind, String>]) -> BTreeSet<&'a str> {
    let mut answering: BTreeSet<&str> = situation
        .members
        .iter()
        .filter(|node| situation.cib.online_incarnation(node).is_some())
        .map(NodeId::as_str)
        .collect();
    for kind in kinds {
        if let Ok(ActionKind::Fence { node, .. }) = kind {
            answering.remove(node.as_str());
        }
    }
    answering
}

/// Returns a reason to wait if the action starts something on a joining node, or migrates it there.
fn waits_for_disks(situation: &Situation<'_>, kind: &ActionKind) -> Option<String> {
    let ActionKind::Perform { operation, .. } = kind else { return None };
    let node = match operation.name {
        OperationName::MigrateTo => situation.cib.status.joining.first()?,
        name => (name.brings_up() || name == OperationName::Promote).then_some(&operation.node)?,
    };
    let waits = situation.quorum.quorate && situation.cib.status.is_joining(node);
    waits.then(|| format!("no quorum has stored yet that {node} has joined"))
}

/// Returns a reason to wait if the action concerns a crashed standby that cannot start yet. PAF repairs it only if the
/// notification before its stop lists its start. Otherwise the stop fails, and the node is fenced again.
fn waits_for_recovery(Situation { cib, quorum, .. }: &Situation<'_>, kind: &ActionKind) -> Option<String> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.meta.contains_key("notify_start_uname"))?;
    let is_booting = !quorum.quorate && !cib.status.had_quorum && !cib.status.nodes.get(node)?.leaving;
    let waits = is_booting && super::configuration::is_crashed_standby(cib, resource, cib.history(node, resource)?);
    waits.then(|| format!("{resource} is recovered on {node} once there is quorum"))
}

/// Returns a reason to wait if a healthy instance of a globally unique clone would stop during the stop of another.
fn waits_for_sibling(Situation { cib, .. }: &Situation<'_>, facts: &Facts<'_>, kind: &ActionKind) -> Option<String> {
    let own = &performed(kind)
        .filter(|it| it.name == OperationName::Stop && it.resource.instance_number().is_some())?
        .resource;
    healthy_on(facts, facts.resource_named(own.as_str())?)?;
    let online = cib.status.nodes.online();
    let mut all = online.flat_map(|(_, node)| node.resources.instances(own.base_name()));
    let (other, _) = all.find(|(_, it)| it.pending.values().any(|order| order.key.name == OperationName::Stop))?;
    Some(format!("{other} is being stopped"))
}

/// Returns a reason to wait if quorum is missing, or if nodes not yet seen may still join.
fn waits_for_members(situation: &Situation<'_>, kind: &ActionKind) -> Option<String> {
    let (cluster, definitions) = (situation.cib.cluster(), &situation.cib.definitions);
    let brings_up = match kind {
        ActionKind::Perform { operation, .. } => {
            operation.name.brings_up() || matches!(operation.name, OperationName::Promote | OperationName::MigrateTo)
        }
        _ => false,
    };
    if brings_up && !situation.quorum.quorate {
        return Some("no quorum: no resources are started".to_owned());
    }
    let needs_quorum = |opponent: &&NodeId| match kind {
        ActionKind::Fence { node, .. } | ActionKind::Unfence { node, .. } => node != *opponent,
        ActionKind::Perform { operation, .. } => situation.cib.config.is_remote(&operation.node),
        ActionKind::CancelMonitor { node, .. } => situation.cib.config.is_remote(node),
        _ => false,
    };
    if let Some(opponent) = situation.quorum.opponent.as_ref().filter(needs_quorum) {
        return Some(format!("no quorum until {opponent} is fenced"));
    }
    if let Some(node) = situation.cib.votes().voters_to_switch_off().next().filter(|_| brings_up) {
        return Some(format!("quorum was forced, and {node} is not off yet"));
    }
    if let ActionKind::Perform { operation: Operation { name, node, .. }, .. } = kind
        && name.brings_up()
        && situation.cib.fencing().lacks_watchdog(node)
    {
        return Some(format!("the watchdog of {node} is not armed"));
    }
    if let Some(node) = situation.cib.status.strays.first().filter(|_| brings_up) {
        return Some(format!("{node} may run services, and cannot be fenced"));
    }
    // A probe could find an unknown service, whose stop would then end it.
    let probe =
        performed(kind).filter(|it| it.is_probe() && definitions.resources.contains_key(it.resource.base_name()));
    let mut due = situation.cib.durable.inventory_due.iter().filter(|node| cluster.awaits_inventory(node));
    if let Some(node) = due.find(|node| brings_up || probe.is_some_and(|it| it.node == **node)) {
        return Some(format!("{node} may run services of another cluster file"));
    }
    let is_dangerous = brings_up || matches!(kind, ActionKind::Fence { .. });
    let cold_start =
        (situation.is_cold_start && is_dangerous).then(|| "a node with a newer state may still answer".to_owned());
    if !situation.waiting_for_nodes || !is_dangerous {
        return cold_start;
    }
    let unseen = situation.cib.status.nodes.iter().filter(|(_, status)| status.state == NodeState::Unseen);
    let probes = performed(kind).map(|it| (it.resource.base_name(), definitions.probe_test(&it.resource)));
    let unseen = unseen.filter(|(node, status)| {
        probes.as_ref().is_none_or(|(name, is_probed)| {
            is_probed(node) || status.resources.instances(name).next().is_some() || !definitions.is_remote(node)
        })
    });
    let unseen: Vec<&str> = unseen.map(|(node, _)| node.as_str()).collect();
    let waits = match kind {
        ActionKind::Fence { node, .. } => unseen.contains(&node.as_str()),
        _ => brings_up && !unseen.is_empty(),
    };
    waits.then(|| format!("{} may still join", unseen.join(" and "))).or(cold_start)
}
