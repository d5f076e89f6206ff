//! Connects the cluster's CIB to the [scheduler](scheduler), which knows nothing about rings, orders and agents.
//!
//! ```text
//! Cib, view -> prepare -> scheduler -> hold (further orders) -> audit, cut -> hold (waits) -> Graph
//! ```
//!
//! Placement and actions are decided by the scheduler. Each schedule is audited before use, and actions that the audit
//! rejects are left out.

mod call;
pub(crate) mod effects;
mod healthy_time;
mod hold;
mod notify;
mod orders;
mod partial;
mod prepare;
mod secret_access;
mod ticket;
mod unsettled;
mod validation;
mod wanted;

pub(crate) use call::build_single_call;
pub(crate) use healthy_time::min_healthy_ms;
pub(crate) use hold::pause::after_failed_move;
pub(crate) use partial::{LastPlan, Part};
pub(crate) use prepare::images::anticipate_probes;
pub(crate) use prepare::instances::{CloneState, Instance, compare_definitions, read_clones};
pub(crate) use prepare::roll_out;
pub(crate) use prepare::settings::{Settings, settings_at, unmanaged_at};
pub(crate) use secret_access::{remote_hosts, secret_access};
pub(crate) use ticket::{frozen_at, possibly_frozen, unverified_ticket_risks};
pub use validation::Validation;
pub(crate) use validation::needs_validation;
pub(crate) use wanted::{unwanted_services, wants_promotion};

use crate::schedule::{Details, Places, Schedule, TargetPlace, Wait, Waits, configured_name};
use cib::{Cib, ResourceMap};
use config::{NodeId, NodeMode, ResourceId, Ticket};
use hold::pause;
use membership::Quorum;
use prepare::{configuration, failed_copies, guest, last_choice, links, status, survivors};
use scheduler::explain::Obstacle;
use scheduler::facts::Facts;
use scheduler::reason::{Reason, ResourceEvent};
use scheduler::role::Role;
use scheduler::{schedule as answer, situation as input};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

/// Maximum number of resources explained in one call.
const MAX_EXPLAINED: usize = 16;

/// Maximum number of audit violations reported for one schedule.
const MAX_VIOLATIONS: usize = 16;

/// Complete input of the scheduler.
#[derive(Clone, Copy, Debug)]
pub struct Situation<'a> {
    /// Configuration and status.
    pub cib: &'a Cib,
    /// Members of the view.
    pub members: &'a BTreeSet<NodeId>,
    /// DC of the view.
    pub dc: Option<&'a NodeId>,
    /// Quorum state of this partition.
    pub quorum: &'a Quorum,
    /// Wall clock, milliseconds since 1970, for failure timeouts and rules.
    pub wall_ms: u64,
    /// Set while a cluster that has just started waits for nodes not yet seen (`dc-deadtime`). Meanwhile these nodes
    /// are not fenced, and no resources are started.
    pub waiting_for_nodes: bool,
    /// Set while a cluster whose members have all just booted listens for nodes with a newer state. Meanwhile no node
    /// is fenced, and no resources are started.
    pub is_cold_start: bool,
    /// Number of other primitives on each node, if `cib` has only a part of the cluster.
    pub others: Option<&'a BTreeMap<NodeId, u32>>,
    /// Nodes to which the DC has begun to move primitives, if this is the situation for its next plan.
    pub targets: Option<&'a BTreeMap<String, String>>,
}

impl Situation<'_> {
    /// Converts the situation to the scheduler's input, which is self-contained: it can be saved and examined
    /// elsewhere.
    #[must_use]
    pub fn for_scheduler(&self) -> input::Situation {
        self.with_settings(&settings_at(self.cib, self.wall_ms))
    }

    fn with_settings(&self, settings: &Settings) -> input::Situation {
        let mut input = input::Situation {
            now_ms: i64::try_from(self.wall_ms).unwrap_or(i64::MAX),
            quorate: self.quorum.keeps_services(),
            dc: self.dc.map(ToString::to_string),
            configuration: configuration::active_configuration(self, settings),
            status: status::node_statuses(self),
            tickets: site_tickets(self.cib),
            roll_outs: roll_out_progress(self.cib),
            last_choices: last_choice::rank_nodes(self.cib),
            targets: self.targets.cloned().unwrap_or_default(),
        };
        failed_copies::avoid_failed_copies(&mut input, self.cib);
        links::avoid_missing_links(&mut input, self.cib);
        input
    }
}

/// Computes where each resource should run, and the actions that lead there. The result depends only on the argument:
/// equal arguments give equal schedules, byte for byte.
///
/// # Errors
/// [`UnsafePlan`] if the audit rejects actions (a bug in paceline) and no others remain.
pub fn schedule(situation: &Situation<'_>) -> Result<Schedule, UnsafePlan> {
    let settings = settings_at(situation.cib, situation.wall_ms);
    let input = situation.with_settings(&settings);
    let facts = scheduler::facts::read_with(&input, settings.facts());
    let answer = scheduler::plan_facts(&facts);
    let whole = match guest::with_ending_in_standby(situation.cib, &input, &answer) {
        Some(input) => schedule_input(situation, &input),
        None => complete_schedule(situation, &facts, answer),
    }?;
    Ok(match survivors::plan_stops(situation, &input) {
        Some(Schedule { graph, waits, .. }) => Schedule { graph, waits, ..whole },
        None => whole,
    })
}

fn schedule_input(situation: &Situation<'_>, input: &input::Situation) -> Result<Schedule, UnsafePlan> {
    let facts = scheduler::facts::read(input);
    complete_schedule(situation, &facts, scheduler::plan_facts(&facts))
}

/// Returns where resources would run if all were managed, and no node were in one of these modes.
pub(crate) fn placement_if_managed(situation: &Situation<'_>, modes: &[NodeMode]) -> Places {
    let mut input = situation.for_scheduler();
    configuration::end_maintenance(Arc::make_mut(&mut input.configuration), modes);
    placement(&scheduler::plan_facts(&scheduler::facts::read(&input)))
}

/// Audits the scheduler's answer, and converts it for the DC.
fn complete_schedule(
    situation: &Situation<'_>,
    facts: &Facts<'_>,
    answer: answer::Schedule,
) -> Result<Schedule, UnsafePlan> {
    let orders::AuditedPlan { schedule: answer, graph, mut waits, refused } =
        orders::build_graph(situation, facts, answer);
    let refused: Vec<String> = refused.iter().take(MAX_VIOLATIONS).map(ToString::to_string).collect();
    if !refused.is_empty() && answer.is_idle() {
        return Err(UnsafePlan { violations: refused });
    }
    let concerns_nodes = unsettled::concerns_nodes(facts, &answer);
    if concerns_nodes && situation.others.is_some() {
        return Err(UnsafePlan { violations: vec!["a part of the cluster cannot decide about nodes".to_owned()] });
    }
    add_blocked_starts(&answer, &mut waits);
    add_retries(situation, &answer, &mut waits);
    let moves = situation.cib.durable.overrides.moves.iter();
    let retries = moves.filter_map(|(resource, to)| after_failed_move(situation, resource, to));
    let ends = waits.all().filter_map(Wait::pause_end).chain(retries);
    let mut schedule = Schedule {
        placement: placement(&answer),
        graph: Arc::new(graph),
        continues: answer.continues,
        reasons: placement_reasons(&answer),
        intended: intended_stops(situation.cib, facts, &answer),
        frozen: ticket::planned_freezes(facts, &answer),
        standby: standby_nodes(facts),
        details: Details::default(),
        refused,
        warnings: answer.warnings.iter().filter(|warning| !facts.warnings.contains(warning)).cloned().collect(),
        recheck_wall_ms: answer.recheck_ms.and_then(|at| u64::try_from(at).ok()).into_iter().chain(ends).min(),
        waits,
        steps: None,
        unsettled: None,
    };
    if !concerns_nodes {
        schedule.unsettled = unsettled::find_unsettled(situation.cib, facts, &answer, &schedule);
    }
    Ok(schedule)
}

/// Returns the nodes that are in standby because of a failure (`on-fail = "standby"`).
fn standby_nodes(facts: &Facts<'_>) -> BTreeSet<NodeId> {
    let nodes = facts.nodes.iter().filter(|node| !node.standby_for.is_empty());
    nodes.filter_map(|node| NodeId::new(&node.name).ok()).collect()
}

fn roll_out_progress(cib: &Cib) -> BTreeMap<String, input::RollOutProgress> {
    let parts = |(clone, it)| cib.definitions.primitives(clone).into_iter().map(move |name| (name, it));
    cib.durable.roll_outs.iter().flat_map(parts).map(|(name, it)| (name.to_string(), it.progress(&name))).collect()
}

/// Returns the tickets that this site holds.
fn site_tickets(cib: &Cib) -> Vec<input::Ticket> {
    let given = cib.durable.overrides.tickets.keys();
    let here = given.filter_map(|name| Some((name, cib.has_ticket(name)?)));
    let ticket = |(name, ticket): (&String, Ticket)| input::Ticket {
        id: name.clone(),
        granted: true,
        standby: ticket.standby,
        ..input::Ticket::default()
    };
    here.map(ticket).collect()
}

/// Violations that the [audit](scheduler::audit) found in a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnsafePlan {
    /// Description of each violated rule.
    pub violations: Vec<String>,
}

impl fmt::Display for UnsafePlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the plan is unsafe and was not used (a bug in paceline): {}", self.violations.join("; "))
    }
}

/// Returns the target nodes of each primitive; instances of a clone are combined.
fn placement(answer: &answer::Schedule) -> Places {
    let mut placement: BTreeMap<ResourceId, Vec<TargetPlace>> = BTreeMap::new();
    for placed in &answer.placements {
        let Some(name) = configured_name(&placed.resource) else { continue };
        let places = placement.entry(name).or_default();
        let node = placed.node.as_deref().and_then(|node| NodeId::new(node).ok());
        places.extend(node.map(|node| TargetPlace { node, promoted: placed.role == Role::Promoted }));
    }
    for places in placement.values_mut() {
        places.sort();
    }
    placement.into_iter().collect()
}

/// Returns the primitives that run nowhere because an operator wants this.
fn intended_stops(cib: &Cib, facts: &Facts<'_>, answer: &answer::Schedule) -> BTreeSet<ResourceId> {
    let placed = answer.placements.iter().filter(|placed| placed.node.is_some());
    let placed: BTreeSet<ResourceId> = placed.filter_map(|placed| configured_name(&placed.resource)).collect();
    let mut intended: BTreeSet<ResourceId> = BTreeSet::new();
    // A resource follows those that its constraints refer to, which may come later in the list.
    loop {
        let is_intended = |named: &str| {
            let parts = facts.resource_named(named).map(|at| facts.primitives(at)).unwrap_or_default();
            parts.iter().any(|&part| intended.iter().any(|it| it.as_str() == facts[part].base))
        };
        let is_disabled = |named: &str| {
            facts.resource_named(named).is_some_and(|at| facts[at].meta.target_role == Some(Role::Stopped))
        };
        let stays_unpromoted = |named: &str| {
            let first = facts.resource_named(named).and_then(|at| facts.primitives(at).first().copied());
            first.is_some_and(|at| !wants_promotion(cib, facts, at))
        };
        let explains = |reason: &Reason| match reason {
            Reason::StopAll => true,
            Reason::Ticket { ticket, .. } => !cib.wants_ticket(ticket),
            Reason::PrimaryNowhere { primary, .. } => is_intended(primary),
            Reason::NonePromoted { primary, .. } => stays_unpromoted(primary),
            _ => false,
        };
        let stopped = answer.placements.iter().filter(|stopped| stopped.node.is_none());
        let stopped = stopped.filter(|stopped| is_disabled(&stopped.resource) || stopped.because.iter().any(explains));
        let stopped = stopped.filter_map(|stopped| configured_name(&stopped.resource));
        let stopped = stopped.filter(|name| !placed.contains(name));
        // These have a node, but must start after another resource.
        let waits = |change: &&answer::Change| match change.because.as_deref() {
            Some(Reason::Follows { resource, event, .. }) => {
                let waits = matches!(event, ResourceEvent::CannotStart | ResourceEvent::CannotBePromoted);
                let lacks_role = || matches!(event, ResourceEvent::CannotBePromoted) && stays_unpromoted(resource);
                change.blocked && waits && (is_intended(resource) || lacks_role())
            }
            _ => false,
        };
        let waiting = answer.summary.iter().filter(waits);
        let waiting = waiting.filter_map(|change| configured_name(change.resource.as_deref()?));
        let found: BTreeSet<ResourceId> = stopped.chain(waiting).collect();
        if found == intended {
            return intended;
        }
        intended = found;
    }
}

/// Adds the pauses after the failed starts of primitives that lack a node.
fn add_retries(situation: &Situation<'_>, answer: &answer::Schedule, waits: &mut Waits) {
    let unplaced = answer.placements.iter().filter(|it| it.node.is_none());
    for name in BTreeSet::from_iter(unplaced.filter_map(|it| configured_name(&it.resource))) {
        let all = situation.cib.status.nodes.histories_of(name.as_str());
        let pauses = all.filter_map(|(node, id, _)| pause::after_failed_start(situation, node, id));
        pauses.min_by_key(Wait::pause_end).into_iter().for_each(|it| waits.add(Some(name.clone()), it));
    }
}

/// Adds the reasons why the scheduler plans no start of primitives on their target nodes.
fn add_blocked_starts(answer: &answer::Schedule, waits: &mut Waits) {
    let mut waiting: BTreeMap<ResourceId, (Vec<String>, &Reason)> = BTreeMap::new();
    for placed in &answer.placements {
        if let Some(reason @ Reason::NoPartner(_)) = placed.because.last()
            && let Some(name) = configured_name(&placed.resource)
        {
            waiting.entry(name).or_insert((Vec::new(), reason)).0.extend(placed.node.clone());
        }
    }
    for change in &answer.summary {
        let Some(name) = change.resource.as_deref().and_then(configured_name) else { continue };
        let is_blocked = change.blocked && change.kind == answer::ChangeKind::Start;
        match change.because.as_deref() {
            Some(it @ Reason::FailedInMaintenance { .. }) => {
                waits.add(Some(name), Wait::FailedInMaintenance(it.clone()))
            }
            Some(it @ Reason::Follows { .. }) if is_blocked => {
                waiting.entry(name).or_insert((Vec::new(), it)).0.extend(change.to.clone().or(change.node.clone()));
            }
            _ if is_blocked && answer.is_idle() && !waiting.contains_key(&name) => {
                waits.add(Some(name), Wait::BlockedBySet)
            }
            _ => {}
        }
    }
    waiting.into_iter().for_each(|(name, (nodes, it))| waits.add(Some(name), Wait::Blocked(nodes, it.clone())));
}

/// Returns the scheduler's reasons for the placement of each primitive.
fn placement_reasons(answer: &answer::Schedule) -> ResourceMap<Vec<String>> {
    let mut reasons: BTreeMap<ResourceId, Vec<String>> = BTreeMap::new();
    for placed in &answer.placements {
        let Some(name) = configured_name(&placed.resource) else { continue };
        let lines = reasons.entry(name).or_default();
        for line in placed.because.iter().map(ToString::to_string) {
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
    }
    reasons.into_iter().filter(|(_, lines)| !lines.is_empty()).collect()
}

/// Explains why resources do not run where they could, by the first obstacle of each. If that is another resource of
/// the list, its own explanation has the details. At most 16 resources are explained.
#[must_use]
pub fn explain(situation: &Situation<'_>, resources: &[ResourceId]) -> BTreeMap<ResourceId, String> {
    first_blocks(situation, resources, scheduler::explain::first_obstacles)
}

/// Explains for promotable clones why none of their instances is promoted.
#[must_use]
pub fn explain_unpromoted(situation: &Situation<'_>, resources: &[ResourceId]) -> BTreeMap<ResourceId, String> {
    first_blocks(situation, resources, scheduler::explain::missing_promotions)
}

/// Describes the first obstacle that `find` reports for each resource. At most 16 resources are explained.
fn first_blocks(
    situation: &Situation<'_>,
    resources: &[ResourceId],
    find: fn(&input::Situation, &[&str]) -> Vec<Option<Obstacle>>,
) -> BTreeMap<ResourceId, String> {
    if resources.is_empty() {
        return BTreeMap::new();
    }
    let names: Vec<&str> = resources.iter().take(MAX_EXPLAINED).map(ResourceId::as_str).collect();
    let blocks = find(&situation.for_scheduler(), &names);
    let blocks = resources.iter().zip(blocks);
    blocks.filter_map(|(resource, block)| Some((resource.clone(), block?.short_line(&names)))).collect()
}

/// Explains why a resource cannot run on a node; `None` if it can.
#[must_use]
pub fn exclusion_reason(situation: &Situation<'_>, resource: &ResourceId, node: &NodeId) -> Option<String> {
    let explained =
        scheduler::explain::explain(&situation.for_scheduler(), resource.as_str(), Some(node.as_str())).ok()?;
    // For an instance that already runs there, only its promotion may be forbidden.
    let promotions = explained.parts.iter().flat_map(|part| &part.nodes).filter_map(|view| view.promotion.as_ref());
    let mut forbidden = promotions.flat_map(|promotion| &promotion.spoke).filter(|point| point.score.is_never());
    if let Some(point) = forbidden.next() {
        return Some(point.words.clone());
    }
    if explained.parts.iter().any(|part| part.wanted.as_deref() == Some(node.as_str())) {
        return None;
    }
    explained.parts.into_iter().flat_map(|part| part.nodes).find_map(|view| {
        let forbids = view.spoke.into_iter().find(|point| point.score.is_never());
        view.unusable.map(|block| block.line()).or(forbids.map(|point| point.words))
    })
}
