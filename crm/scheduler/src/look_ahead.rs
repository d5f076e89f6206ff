//! Looks ahead, so that one transition leads directly to the final state.
//!
//! The best node for a resource can depend on the current placement: on the capacity that resources use, on colocations
//! that influence both resources, or on unmanaged resources on a node that will be fenced. A successful transition may
//! then need another one, which moves a service twice, or the next one may lead back, which moves services endlessly.
//! In such cases, resources go directly to their final nodes (`direct_plan`) or stay where they are. `simulation` finds
//! the final state. If it finds none, only resources that must leave their nodes move.

mod direct_plan;
mod simulation;

use crate::assign::{Assignment, assign};
use crate::audit::audit;
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::graph::Carrier;
use crate::reason::Reason;
use crate::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use crate::word::without_instance_number;
use config::{OperationName, Score};
use simulation::LookAhead;
use std::collections::BTreeSet;

/// Plan that leads directly to the final state, and replaces the original plan.
#[derive(Clone, Debug)]
pub struct SteadyPlan<'a> {
    /// Current facts, without obstacles that will disappear.
    pub facts: Facts<'a>,
    /// Final node and role of each resource.
    pub assignment: Assignment,
    /// Schedule that leads to the final nodes and roles.
    pub schedule: Schedule,
}

/// Returns a better plan if another transition would have to follow `schedule`. `None` if no other transition follows,
/// or if no better plan is known.
#[must_use]
pub fn find_steady_plan<'a>(
    facts: &Facts<'a>,
    constraints: &Constraints,
    assignment: &Assignment,
    schedule: &Schedule,
) -> Option<SteadyPlan<'a>> {
    // The failure of a monitor ends when the monitor is cancelled.
    let has_effect = |it: &ScheduledAction| changes_roles(it) || it.operation == ScheduledOperation::CancelMonitor;
    if fenced_nodes(schedule).is_empty() && !schedule.actions.iter().any(has_effect) {
        return None;
    }
    match simulation::look_ahead(facts, constraints, assignment, schedule) {
        LookAhead::Rest | LookAhead::TooLong => None,
        LookAhead::Open => {
            let mut steady = plan_with_few_moves(facts, constraints, assignment);
            let (taken_down, fewer) = (resources_taken_down(schedule), resources_taken_down(&steady.schedule));
            let better = fewer.len() < taken_down.len()
                && fewer.is_subset(&taken_down)
                && fenced_nodes(schedule).is_subset(&fenced_nodes(&steady.schedule))
                && placed_resources(schedule).is_subset(&placed_resources(&steady.schedule))
                && audit(facts.situation, &steady.schedule).is_empty();
            steady.schedule.warnings.push(repeated_move_warning(taken_down.difference(&fewer)));
            better.then_some(steady)
        }
        LookAhead::Back(length) => {
            let mut steady = direct_plan::plan_directly(facts, constraints, assignment, facts, &Reason::LeadsBack);
            steady.schedule.warnings.push(endless_move_warning(schedule, length));
            let summary = &mut steady.schedule.summary;
            let listed: BTreeSet<_> = summary.iter().map(|it| it.resource.clone()).collect();
            summary.extend(schedule.summary.iter().filter(|it| it.blocked && !listed.contains(&it.resource)).cloned());
            // If the audit finds that a resource must not stay on its node, the original plan is kept.
            audit(facts.situation, &steady.schedule).is_empty().then_some(steady)
        }
        LookAhead::Farther { end, taken_down } => {
            let is_better = |steady: &SteadyPlan<'_>| {
                fenced_nodes(schedule).is_subset(&fenced_nodes(&steady.schedule))
                    && resources_taken_down(&steady.schedule).is_subset(&taken_down)
                    && audit(facts.situation, &steady.schedule).is_empty()
                    && matches!(
                        simulation::look_ahead(facts, constraints, &steady.assignment, &steady.schedule),
                        LookAhead::Rest
                    )
            };
            let steady = direct_plan::plan_directly(facts, constraints, assignment, &end, &Reason::LeadsOn);
            if is_better(&steady) {
                Some(steady)
            } else {
                direct_plan::without_restarts(steady, constraints, &taken_down).filter(is_better)
            }
        }
    }
}

/// Stickiness that outweighs all usual scores, but no mandatory ones.
const STRONG_STICKINESS: i64 = 100_000;

/// Returns a plan in which all healthy resources stay on their nodes unless they must leave them.
fn plan_with_few_moves<'a>(facts: &Facts<'a>, constraints: &Constraints, assignment: &Assignment) -> SteadyPlan<'a> {
    let mut sticky = facts.clone();
    for resource in &mut sticky.resources {
        resource.definition_mut().meta.stickiness = Some(Score::new(STRONG_STICKINESS));
    }
    let mut few_moves = assign(&sticky, constraints);
    // Explanations refer to the usual scores.
    (few_moves.ledger, few_moves.promotions) = (assignment.ledger.clone(), assignment.promotions.clone());
    for at in facts.all_resources() {
        if few_moves.node(at) != assignment.node(at) {
            few_moves.because[at.at()].insert(0, Reason::MovesAgain);
        }
    }
    let schedule = crate::plan_assignment(facts, constraints, &few_moves);
    SteadyPlan { facts: facts.clone(), assignment: few_moves, schedule }
}

/// Returns the names of the instances that run after a schedule.
fn placed_resources(schedule: &Schedule) -> BTreeSet<&str> {
    schedule.placements.iter().filter(|it| it.node.is_some()).map(|it| it.resource.as_str()).collect()
}

fn repeated_move_warning<'s>(resources: impl Iterator<Item = &'s String>) -> String {
    let names: Vec<&str> = resources.map(String::as_str).collect();
    let others = match names.len().saturating_sub(MAX_NAMES) {
        0 => String::new(),
        more => format!(" and {more} others"),
    };
    format!(
        "{}{others} would move in many transitions in a row, so they stay on their nodes; to avoid this, set a \
         stickiness or add capacity",
        names[..names.len().min(MAX_NAMES)].join(", ")
    )
}

/// Maximum number of resources that a warning names.
const MAX_NAMES: usize = 5;

fn endless_move_warning(schedule: &Schedule, length: usize) -> String {
    let moved = schedule.actions.iter().filter(|it| changes_roles(it)).filter_map(|it| it.resource.as_deref());
    let names: Vec<&str> = moved.collect::<BTreeSet<_>>().into_iter().collect();
    format!(
        "{} would move endlessly, and be back on the current nodes after {length} transitions, so these are kept; to \
         avoid this, set a stickiness or add capacity",
        names.join(", ")
    )
}

/// Returns `true` if an action changes the state or role of a resource.
fn changes_roles(action: &ScheduledAction) -> bool {
    calls_any(action, &ROLE_CHANGES)
}

/// Operations that change the state or role of a resource.
const ROLE_CHANGES: [OperationName; 6] = [
    OperationName::Start,
    OperationName::Stop,
    OperationName::Promote,
    OperationName::Demote,
    OperationName::MigrateTo,
    OperationName::MigrateFrom,
];

/// Operations that stop or demote a resource.
const DOWN_OPERATIONS: [OperationName; 2] = [OperationName::Stop, OperationName::Demote];

/// Returns `true` if an action calls an agent for one of the operations.
fn calls_any(action: &ScheduledAction, operations: &[OperationName]) -> bool {
    operations.iter().any(|operation| action.calls_agent(*operation))
}

/// Returns the nodes that a schedule fences.
fn fenced_nodes(schedule: &Schedule) -> BTreeSet<&str> {
    let fences =
        |it: &&ScheduledAction| it.carrier == Carrier::Fencing && matches!(it.operation, ScheduledOperation::Fence(_));
    let fencing = schedule.actions.iter().filter(fences);
    fencing.filter_map(|it| it.node.as_deref()).collect()
}

/// Returns the resources that a schedule stops or demotes, without instance numbers. Migrated resources keep running
/// and are not included.
fn resources_taken_down(schedule: &Schedule) -> BTreeSet<String> {
    let named = |operations: &'static [OperationName]| {
        let actions = schedule.actions.iter().filter(|it| *it.cause != Reason::MigrationLeft);
        actions.filter(move |it| calls_any(it, operations)).filter_map(|it| it.resource.as_deref())
    };
    let migrated: BTreeSet<&str> = named(&[OperationName::MigrateTo, OperationName::MigrateFrom]).collect();
    let down = named(&DOWN_OPERATIONS).filter(|it| !migrated.contains(it));
    down.map(|it| without_instance_number(it).to_owned()).collect()
}
