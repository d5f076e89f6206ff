//! Rules that hold back planned actions: until another action of the plan has ended, or until a later plan. They never
//! change where resources run. An action waits together with all that depend on it, and [`Wait`] lists the reasons.

pub(super) mod edge;
pub(super) mod guest_stop;
mod jobs;
pub(super) mod pause;
pub(super) mod prerequisite;
pub(super) mod slow_instances;
pub(super) mod takeover;
mod unprobed;

use super::Situation;
use crate::schedule::{ActionKind, Wait, Waits, configured_name, performed};
use cib::{Cib, History, NodeState};
use config::{AgentRef, NodeId, OperationName, ResourceId, secrets_named};
use prerequisite::{failed_prerequisites, waits_for_prerequisite, with_last_failures};
use resource_agents::Operation;
use scheduler::constraint::dependency::{dependencies, reachable};
use scheduler::cut::{add_consequences, healthy_on};
use scheduler::facts::Facts;
use scheduler::index::ResourceIx;
use scheduler::reason::{Reason, ResourceEvent};
use scheduler::{pending, schedule as answer};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use takeover::{Takeovers, operations};

/// Returns the indices of the actions that must wait, and the reasons.
pub(super) fn find_held_actions<'k>(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    actions: &[answer::ScheduledAction],
    kinds: &'k [Result<ActionKind, String>],
    takeovers: &Takeovers<'k>,
    passed: &pending::PassedInstances,
) -> (BTreeSet<usize>, Waits) {
    let pending = pending::waiting_actions(facts, actions, &reporting_members(situation, kinds), passed);
    let probes = planned_probes(situation, kinds);
    let restarts = unconfirmed_restarts(&probes, actions, kinds);
    let unread = situation.cib.status.advice.unread_agents(&situation.cib.definitions);
    let last_known = with_last_failures(facts, situation.cib);
    let failed = failed_prerequisites(&last_known);
    let doubted = OnceCell::new();
    let reason = |at: usize, kind| {
        let probe = || {
            let started = Some(&actions[at]).filter(|it| it.calls_agent(OperationName::Start));
            let probe = awaited_probe(&probes, kind).or_else(|| {
                let name = started?.resource.as_ref()?;
                let place = (&performed(kind)?.node, facts.top_level(facts.resource_named(name)?));
                let doubted = doubted.get_or_init(|| unconfirmed_prerequisites(situation.cib, facts, kinds));
                restarts.get(name).or(doubted.get(&place)).copied()
            })?;
            // A probe may itself wait for this action, for example if its node is unfenced after the stop.
            let mut consequences = BTreeSet::from([at]);
            add_consequences(facts, actions, &mut consequences);
            (!consequences.contains(&probe.at)).then(|| Wait::Probe(probe.resource.clone(), probe.node.clone()))
        };
        waits_for_disks(situation, kind)
            .or_else(|| waits_for_members(situation, kind))
            .or_else(|| waits_for_recovery(situation, kind))
            .or_else(|| waits_for_sibling(situation, facts, kind))
            .or_else(|| waits_for_release(situation, &probes, kind))
            .or_else(|| waits_for_advice(situation, &unread, kind))
            .or_else(probe)
            .or_else(|| takeovers.waits_for_stop(kind))
            .or_else(|| waits_for_secret(situation.cib, performed(kind)?))
            .or_else(|| waits_for_confirmation(situation.cib, kind))
            .or_else(|| waits_for_role(situation, kind, kinds))
            .or_else(|| waits_for_prerequisite(&failed, kind))
            .or_else(|| pause::waits_for_pause(situation, facts, actions, kinds, (at, performed(kind)?)))
            .or_else(|| pending.get(&at).cloned().map(|(name, resource, node)| Wait::Pending(name, resource, node)))
    };
    let (mut held, mut obstructed, mut waits) = (BTreeSet::new(), BTreeSet::new(), Waits::default());
    for (at, kind) in kinds.iter().enumerate() {
        let Some(wait) = kind.as_ref().map_or_else(|it| Some(Wait::Invalid(it.clone())), |it| reason(at, it)) else {
            continue;
        };
        held.insert(at);
        obstructed.extend(wait.is_obstacle().then_some(at));
        waits.add(kind.as_ref().ok().and_then(|it| configured_name(performed(it)?.resource.as_str())), wait);
    }
    add_consequences(facts, actions, &mut held);
    add_consequences(facts, actions, &mut obstructed);
    let first_probes = unprobed::hold_for_first_probes(situation, facts, actions, kinds, &mut held);
    let jobs = jobs::hold_for_jobs(situation, facts, actions, kinds, &mut held);
    first_probes.into_iter().map(Wait::FirstProbe).for_each(|it| waits.add(None, it));
    jobs.into_iter().for_each(|(job, run)| waits.add(None, Wait::Job(job, run)));
    hold_preparations(facts, actions, &mut held);
    for (at, operation) in operations(kinds).filter(|(at, _)| held.contains(at)) {
        let depends = obstructed.contains(&at) && operation.name == OperationName::Start;
        let wait = if depends { Wait::Dependency } else { Wait::Consequence };
        waits.add(configured_name(operation.resource.as_str()), wait);
    }
    (held, waits)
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
#[derive(Clone, Copy)]
struct PlannedProbe<'a> {
    /// Index of the action.
    at: usize,
    resource: &'a ResourceId,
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
    for (at, Operation { resource, node, .. }) in operations(kinds).filter(|(_, it)| it.is_probe()) {
        let confirms = situation.cib.history(node, resource).is_some_and(History::is_unconfirmed);
        if confirms || !probes.contains_key(resource.base_name()) {
            probes.insert(resource.base_name(), PlannedProbe { at, resource, node, confirms });
        }
    }
    probes
}

/// Returns the probe for which an action must wait. The service may be promoted on that node, for example since boot,
/// or have migrated there. If only its last state is known, the probe confirms it before a stop.
fn awaited_probe<'a>(probes: &BTreeMap<&str, PlannedProbe<'a>>, kind: &ActionKind) -> Option<PlannedProbe<'a>> {
    let Operation { resource, name, .. } = performed(kind)?;
    probes.get(resource.base_name()).copied().filter(|probe| match name {
        OperationName::Promote | OperationName::MigrateTo => true,
        OperationName::Stop | OperationName::Demote | OperationName::Reload => probe.confirms,
        _ => false,
    })
}

/// Returns a reason to wait if the action starts the monitor of a service that is or was unmanaged, and is
/// being probed. The monitor would count what people have changed as a failure.
fn waits_for_release(
    situation: &Situation<'_>,
    probes: &BTreeMap<&str, PlannedProbe<'_>>,
    kind: &ActionKind,
) -> Option<Wait> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.interval.is_some())?;
    probes.get(resource.base_name())?;
    let history = situation.cib.history(node, resource)?;
    (situation.cib.mark(resource, node).is_some() && history.is_unconfirmed())
        .then(|| Wait::Probe(resource.clone(), node.clone()))
}

/// Returns the instances whose start stops a dependent that waits for a probe, each with that probe. A later
/// plan would not know that the restart is due.
fn unconfirmed_restarts<'a>(
    probes: &BTreeMap<&str, PlannedProbe<'a>>,
    actions: &'a [answer::ScheduledAction],
    kinds: &[Result<ActionKind, String>],
) -> BTreeMap<&'a String, PlannedProbe<'a>> {
    let stops = actions.iter().zip(kinds).filter(|(it, _)| it.calls_agent(OperationName::Stop));
    let causes = stops.filter_map(|(stop, kind)| match &*stop.cause {
        Reason::Follows { resource, event: ResourceEvent::Starts, .. } => {
            Some((resource, awaited_probe(probes, kind.as_ref().ok()?)?))
        }
        _ => None,
    });
    causes.collect()
}

/// Returns for each node the top-level resources that need a service whose last known state is being probed there. If
/// people have stopped that service, their starts would fail.
fn unconfirmed_prerequisites<'a>(
    cib: &Cib,
    facts: &Facts<'_>,
    kinds: &'a [Result<ActionKind, String>],
) -> BTreeMap<(&'a NodeId, ResourceIx), PlannedProbe<'a>> {
    let (all, mut found) = (OnceCell::new(), BTreeMap::new());
    for (at, Operation { resource, node, .. }) in operations(kinds).filter(|(_, it)| it.is_probe()) {
        let confirms = cib.history(node, resource).is_some_and(History::is_unconfirmed);
        let Some(first) = facts.resource_named(resource.as_str()).filter(|_| confirms) else { continue };
        let all = all.get_or_init(|| dependencies(facts, &scheduler::constraint::resolve(facts)));
        let dependents = reachable(facts.top_level(first), all, |it| it.is_local);
        found.extend(dependents.into_iter().map(|it| ((node, it), PlannedProbe { at, resource, node, confirms })));
    }
    found
}

/// Returns a reason to wait if the agent's metadata is not loaded yet. Probes do not wait.
fn waits_for_advice(situation: &Situation<'_>, unread: &BTreeSet<&AgentRef>, kind: &ActionKind) -> Option<Wait> {
    let operation = performed(kind).filter(|it| !unread.is_empty() && !it.is_probe())?;
    let agent = situation.cib.definitions.resources.get(operation.resource.base_name())?;
    unread.contains(agent).then(|| Wait::Metadata(agent.clone()))
}

/// Returns a reason to wait if a probe or start needs a secret that the cluster lacks. A node leaves only after its
/// probes, so these do not wait.
pub(super) fn waits_for_secret(cib: &Cib, operation: &Operation) -> Option<Wait> {
    if !operation.is_probe() && !operation.name.brings_up() {
        return None;
    }
    let mut needed = secrets_named(operation.params.values()).chain(operation.agent.secrets());
    let name = needed.find(|name| !cib.durable.secrets.contains_key(name))?;
    let is_leaving = cib.status.nodes.get(&operation.node)?.leaving;
    (!is_leaving).then_some(Wait::Secret(name))
}

/// Returns a reason to wait if the action starts or promotes a service that may have been started by hand.
fn waits_for_confirmation(cib: &Cib, kind: &ActionKind) -> Option<Wait> {
    let Operation { resource: id, name: operation, node, .. } = performed(kind)?;
    cib.awaited_confirmation(id, *operation, node)
        .map(|node| Wait::Confirmation(id.base_name().to_owned(), node.clone()))
}

/// Returns a reason to wait if the action promotes an instance while another one stays in an unknown role.
fn waits_for_role(situation: &Situation<'_>, kind: &ActionKind, kinds: &[Result<ActionKind, String>]) -> Option<Wait> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.name == OperationName::Promote)?;
    let name = resource.base_name();
    let ends_on = |kind: &ActionKind, other: &NodeId| match kind {
        ActionKind::Fence { node, .. } => node == other,
        _ => performed(kind)
            .is_some_and(|it| it.name == OperationName::Stop && it.node == *other && it.resource.base_name() == name),
    };
    let mut others = situation.cib.cluster().nodes_with_unknown_role(resource, node);
    let other = others.find(|other| !kinds.iter().flatten().any(|it| ends_on(it, other)))?;
    Some(Wait::UnknownRole(configured_name(name)?, other.clone()))
}

/// Returns the members that can still report results, without those that this plan fences.
fn reporting_members<'a>(situation: &Situation<'a>, kinds: &[Result<ActionKind, String>]) -> BTreeSet<&'a str> {
    let is_fenced = |it| kinds.iter().any(|kind| matches!(kind, Ok(ActionKind::Fence { node, .. }) if node == it));
    let online = situation.members.iter().filter(|it| situation.cib.online_incarnation(it).is_some());
    online.filter(|it| !is_fenced(*it)).map(NodeId::as_str).collect()
}

/// Returns a reason to wait if the action starts something on a joining node, or migrates it there.
fn waits_for_disks(situation: &Situation<'_>, kind: &ActionKind) -> Option<Wait> {
    let ActionKind::Perform { operation, .. } = kind else { return None };
    let node = match operation.name {
        OperationName::MigrateTo => situation.cib.status.joining.first()?,
        name => (name.brings_up() || name == OperationName::Promote).then_some(&operation.node)?,
    };
    let waits = situation.quorum.quorate && situation.cib.status.is_joining(node);
    waits.then(|| Wait::Joining(node.clone()))
}

/// Returns a reason to wait if the action concerns a crashed standby that cannot start yet. PAF repairs it only if the
/// notification before its stop lists its start. Otherwise the stop fails, and the node is fenced again.
fn waits_for_recovery(Situation { cib, quorum, .. }: &Situation<'_>, kind: &ActionKind) -> Option<Wait> {
    let Operation { resource, node, .. } = performed(kind).filter(|it| it.meta.contains_key("notify_start_uname"))?;
    let is_booting = !quorum.quorate && !cib.status.had_quorum && !cib.status.nodes.get(node)?.leaving;
    let waits =
        is_booting && super::prepare::configuration::is_crashed_standby(cib, resource, cib.history(node, resource)?);
    waits.then(|| Wait::CrashedStandby(resource.clone(), node.clone()))
}

/// Returns a reason to wait if a healthy instance of a globally unique clone would stop during the stop of another.
fn waits_for_sibling(Situation { cib, .. }: &Situation<'_>, facts: &Facts<'_>, kind: &ActionKind) -> Option<Wait> {
    let own = &performed(kind)
        .filter(|it| it.name == OperationName::Stop && it.resource.instance_number().is_some())?
        .resource;
    healthy_on(facts, facts.resource_named(own.as_str())?)?;
    let online = cib.status.nodes.online();
    let mut all = online.flat_map(|(_, node)| node.resources.instances(own.base_name()));
    let (other, _) = all.find(|(_, it)| it.pending.values().any(|order| order.key.name == OperationName::Stop))?;
    Some(Wait::Sibling(other.clone()))
}

/// Returns a reason to wait if quorum is missing, or if other nodes may run services.
fn waits_for_members(situation: &Situation<'_>, kind: &ActionKind) -> Option<Wait> {
    let (cib, operation) = (situation.cib, performed(kind));
    let brings_up = operation
        .is_some_and(|it| it.name.brings_up() || matches!(it.name, OperationName::Promote | OperationName::MigrateTo));
    let needs_quorum = |opponent: &NodeId| match kind {
        ActionKind::Fence { node, .. } | ActionKind::Unfence { node, .. } => node != opponent,
        ActionKind::Perform { node, .. } | ActionKind::CancelMonitor { node, .. } => cib.config.is_remote(node),
        _ => false,
    };
    let unarmed = operation.filter(|it| it.name.brings_up() && cib.fencing().lacks_watchdog(&it.node));
    // A probe could find an unknown service, whose stop would then end it.
    let probe = operation.filter(|it| it.is_probe() && cib.definitions.resources.contains_key(it.resource.base_name()));
    let mut due = cib.durable.inventory_due.iter().filter(|node| cib.cluster().awaits_inventory(node));
    let due = due.find(|node| brings_up || probe.is_some_and(|it| it.node == **node));
    let is_dangerous = brings_up || matches!(kind, ActionKind::Fence { .. });
    (brings_up && !situation.quorum.quorate)
        .then_some(Wait::Quorum)
        .or_else(|| situation.quorum.opponent.clone().filter(needs_quorum).map(Wait::Opponent))
        .or_else(|| cib.votes().voters_to_switch_off().find(|_| brings_up).cloned().map(Wait::ForcedQuorum))
        .or_else(|| unarmed.map(|it| Wait::Watchdog(it.node.clone())))
        .or_else(|| cib.status.strays.first().filter(|_| brings_up).cloned().map(Wait::Stray))
        .or_else(|| due.cloned().map(Wait::Inventory))
        .or_else(|| (situation.waiting_for_nodes && is_dangerous).then(|| waits_for_unseen(cib, kind))?)
        .or_else(|| (situation.is_cold_start && is_dangerous).then_some(Wait::ColdStart))
}

/// Returns a reason to wait if the action fences a node not yet seen, or starts a service that may run there. A remote
/// node delays only the resources that are probed or may run there, and new ones, which may be its services under
/// another name.
fn waits_for_unseen(cib: &Cib, kind: &ActionKind) -> Option<Wait> {
    let unseen = cib.status.nodes.iter().filter(|(_, status)| status.state == NodeState::Unseen);
    let probes = performed(kind).map(|it| (it.resource.base_name(), cib.definitions.probe_test(&it.resource)));
    let is_new = performed(kind).is_some_and(|it| cib.is_new(&it.resource));
    let unseen = unseen.filter(|(node, status)| {
        is_new && !status.resources.is_empty()
            || probes.as_ref().is_none_or(|(name, is_probed)| {
                is_probed(node) || status.resources.instances(name).next().is_some() || !cib.definitions.is_remote(node)
            })
    });
    let unseen = Vec::from_iter(unseen.map(|(node, _)| node.clone()));
    let waits = if let ActionKind::Fence { node, .. } = kind { unseen.contains(node) } else { !unseen.is_empty() };
    waits.then_some(Wait::Unseen(unseen))
}
