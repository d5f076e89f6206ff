//! Decides where resources run and which actions lead there: a pure function from a cluster's situation to a plan.
//!
//! ```text
//! Situation -> Facts -> constraints -> Assignment -> Graph (actions, then order) -> Schedule
//! ```
//!
//! Each stage reads the results of earlier stages and returns a new value.

#![warn(unreachable_pub)]

mod actions;
pub mod assign;
pub mod audit;
pub mod balance;
mod cause;
pub mod check;
pub mod constraint;
pub mod cut;
#[cfg(test)]
mod examples;
pub mod execute;
pub mod explain;
pub mod facts;
pub mod graph;
pub mod index;
pub mod injection;
pub mod look_ahead;
pub mod loss;
mod order;
pub mod outcome;
pub mod pending;
pub mod reason;
pub mod report;
pub mod role;
pub mod rule;
pub mod schedule;
pub mod simulate;
pub mod situation;
pub mod steps;
mod summary;
pub mod word;

pub use actions::changed::required_change;
pub use actions::probe::probe_test;

use schedule::Schedule;
use situation::Situation;

/// Returns the plan for a situation. Equal arguments give byte-identical results.
#[must_use]
pub fn schedule(situation: &Situation) -> Schedule {
    plan_facts(&facts::read(situation))
}

/// Like [`schedule`], for a situation whose facts were already read.
#[must_use]
pub fn plan_facts(facts: &facts::Facts<'_>) -> Schedule {
    plan_with_assignment(facts).0
}

/// Like [`plan_facts`], and also returns the assignment that the plan implements.
#[must_use]
pub(crate) fn plan_with_assignment(facts: &facts::Facts<'_>) -> (Schedule, assign::Assignment) {
    let constraints = assign::last_choice::resolve_with_ranks(facts);
    let assignment = assign::assign(facts, &constraints);
    let schedule = plan_assignment(facts, &constraints, &assignment);
    let steady = look_ahead::find_steady_plan(facts, &constraints, &assignment, &schedule);
    steady.map_or((schedule, assignment), |it| (it.schedule, it.assignment))
}

/// Returns the plan for this transition as Pacemaker makes it: each resource is assigned once, and later transitions
/// are not considered.
#[must_use]
pub fn plan_without_lookahead(facts: &facts::Facts<'_>) -> Schedule {
    let constraints = constraint::resolve(facts);
    plan_assignment(facts, &constraints, &assign::assign_in_sequence(facts, &constraints, &[]).0)
}

/// Returns the plan that implements an assignment, without looking ahead.
fn plan_assignment(
    facts: &facts::Facts<'_>,
    constraints: &constraint::Constraints,
    assignment: &assign::Assignment,
) -> Schedule {
    let ordered = ordered_actions(facts, constraints, assignment);
    let mut schedule = schedule::write_schedule(facts, assignment, &ordered);
    cut::remove_blocked_starts(facts, &mut schedule);
    schedule.warnings.extend(constraints.warnings.iter().cloned());
    schedule
}

/// Returns all actions that implement an assignment, with their order.
#[must_use]
pub fn ordered_actions(
    facts: &facts::Facts<'_>,
    constraints: &constraint::Constraints,
    assignment: &assign::Assignment,
) -> order::OrderedGraph {
    order::order_actions(facts, constraints, assignment, actions::plan(facts, constraints, assignment))
}
