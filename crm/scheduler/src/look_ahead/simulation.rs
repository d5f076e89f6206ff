//! Simulation of the transitions that would follow a schedule.

use super::{DOWN_OPERATIONS, calls_any, changes_roles, resources_taken_down};
use crate::assign::score::ABSENT;
use crate::assign::{Assignment, assign};
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::role::Role;
use crate::schedule::Schedule;
use std::collections::BTreeSet;

/// Maximum number of transitions to look ahead.
const MAX_TRANSITIONS: usize = 8;

/// Maximum number of role changes to look ahead. Transitions that restart hundreds of resources without reaching an end
/// would delay the plan for too long. At least two transitions are simulated, so that moves back are always detected.
const MAX_ROLE_CHANGES: usize = 300;

/// Result of the transitions that begin with a schedule.
pub(super) enum LookAhead<'a> {
    /// The cluster is at rest after the first transition.
    Rest,
    /// The cluster is at rest after a later transition.
    Farther {
        /// Final state.
        end: Box<Facts<'a>>,
        /// Resources that are stopped or demoted on the way.
        taken_down: BTreeSet<String>,
    },
    /// The cluster returns to the current placement after this number of transitions.
    Back(usize),
    /// The cluster is not at rest after [`MAX_TRANSITIONS`].
    Open,
    /// The simulation exceeded [`MAX_ROLE_CHANGES`].
    TooLong,
}

/// State of all running resources: name (without instance number for anonymous clones), node, role, and `true` if the
/// resource failed.
type ClusterPlacement = Vec<(String, String, Role, bool)>;

/// Situation in a cycle of transitions. It is `forced` if a resource must leave a node where it cannot stay. The
/// cluster stays in the first situation it reaches that is not forced or, if all are, in the first by sort order.
/// There, the same choice is made again, so the cluster does not move on.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct CycleState {
    forced: bool,
    standing: ClusterPlacement,
}

impl CycleState {
    fn new(facts: &Facts<'_>, assignment: &Assignment, schedule: &Schedule) -> CycleState {
        CycleState { forced: is_forced(facts, assignment, schedule), standing: current_placement(facts) }
    }

    fn is_end<'s>(&self, mut circle: impl Iterator<Item = &'s CycleState>) -> bool {
        !self.forced || circle.all(|other| self <= other)
    }
}

/// Simulates the transitions that begin with `schedule`, and returns where they lead.
pub(super) fn look_ahead<'a>(
    facts: &Facts<'a>,
    constraints: &Constraints,
    assignment: &Assignment,
    schedule: &Schedule,
) -> LookAhead<'a> {
    let mut later = facts.after(schedule);
    let Some((mut assigned, mut next)) = next_transition(facts, &later, constraints) else { return LookAhead::Rest };
    let here = CycleState::new(facts, assignment, schedule);
    // A schedule that only starts resources is not given up because of later transitions.
    let disturbs = takes_down_healthy(facts, schedule);
    let mut others: Vec<(usize, CycleState, Facts<'a>)> = Vec::new();
    let mut taken_down = resources_taken_down(schedule);
    let mut role_changes = 0;
    for length in 1..=MAX_TRANSITIONS {
        let station = CycleState::new(&later, &assigned, &next);
        // A restart on the same node keeps the placement. It is a cycle only if the resource is taken down again.
        let again = takes_down_healthy(&later, &next);
        let back = again && station.standing == here.standing;
        if back && disturbs && here.is_end(others.iter().map(|it| &it.1)) {
            return LookAhead::Back(length);
        }
        let first = others.iter().position(|(_, other, _)| other.standing == station.standing);
        if back || again && first.is_some() {
            let circle = others.split_off(first.unwrap_or(0));
            let end = circle.iter().position(|(_, it, _)| it.is_end(circle.iter().map(|it| &it.1)));
            return match end.and_then(|end| circle.into_iter().nth(end)) {
                Some((1, _, _)) => LookAhead::Rest,
                Some((_, _, end)) => LookAhead::Farther { end: Box::new(end), taken_down },
                None => LookAhead::Open,
            };
        }
        role_changes += next.actions.iter().filter(|it| changes_roles(it)).count();
        if length > 1 && role_changes > MAX_ROLE_CHANGES {
            return LookAhead::TooLong;
        }
        taken_down.extend(resources_taken_down(&next));
        let after = later.after(&next);
        let before = std::mem::replace(&mut later, after);
        if again {
            others.push((length, station, before));
        }
        match next_transition(facts, &later, constraints) {
            Some(following) => (assigned, next) = following,
            None => return LookAhead::Farther { end: Box::new(later), taken_down },
        }
    }
    LookAhead::Open
}

/// Returns the next assignment and transition, or `None` if nothing is left to do.
fn next_transition(first: &Facts<'_>, facts: &Facts<'_>, constraints: &Constraints) -> Option<(Assignment, Schedule)> {
    let assignment = assign(facts, constraints);
    // Most transitions lead to rest. The assignment alone shows this, so no plan is needed. But if one of several
    // copies was kept, no order has applied to it yet.
    if is_at_rest(facts, &assignment) && !first.resources.iter().any(|it| it.is_primitive() && it.on.len() > 1) {
        return None;
    }
    let next = crate::plan_assignment(facts, constraints, &assignment);
    next.actions.iter().any(changes_roles).then_some((assignment, next))
}

/// Returns `true` if all resources that can be changed have their assigned node and role, and none has to restart.
fn is_at_rest(facts: &Facts<'_>, assignment: &Assignment) -> bool {
    facts.all_resources().filter(|&at| facts[at].is_primitive()).all(|at| {
        let it = &facts[at];
        let unmanaged = !assignment.managed[at.at()] || it.blocked.is_some() || assignment.frozen[at.at()].is_some();
        let place = it.on.iter().copied().eq(assignment.node(at));
        let restarts = it.failed || it.recover.is_some() || it.stop_reason.is_some() || it.start_pending;
        let right = place && !restarts && it.must_stop_on.is_empty();
        unmanaged || right && assignment.role_now[at.at()] == assignment.role(at)
    })
}

fn current_placement(facts: &Facts<'_>) -> ClusterPlacement {
    let primitives = facts.resources.iter().filter(|it| it.is_primitive());
    let mut standing: ClusterPlacement = primitives
        .flat_map(|it| {
            it.on.iter().map(|&node| {
                let own = it.roles_on.iter().find(|(on, _)| *on == node);
                let role = own.map_or(it.role, |(_, role)| *role);
                (it.base.clone(), facts[node].name.clone(), role, it.failed)
            })
        })
        .filter(|(_, _, role, _)| role.is_running())
        .collect();
    standing.sort();
    standing
}

/// Returns the healthy resources that a schedule stops or demotes on usable nodes, with these nodes.
fn healthy_taken_down<'s>(facts: &'s Facts<'_>, schedule: &'s Schedule) -> impl Iterator<Item = (&'s str, &'s str)> {
    schedule.actions.iter().filter_map(|action| {
        let down = calls_any(action, &DOWN_OPERATIONS);
        let (resource, node) = (action.resource.as_deref()?, action.node.as_deref()?);
        let healthy = || facts.resource_named(resource).is_none_or(|at| !facts[at].failed);
        (down && facts.node_named(node).is_some_and(|at| facts[at].is_usable()) && healthy())
            .then_some((resource, node))
    })
}

fn takes_down_healthy(facts: &Facts<'_>, schedule: &Schedule) -> bool {
    healthy_taken_down(facts, schedule).next().is_some()
}

/// Returns `true` if a healthy resource is stopped or demoted on a node where its score is negative.
fn is_forced(facts: &Facts<'_>, assignment: &Assignment, schedule: &Schedule) -> bool {
    healthy_taken_down(facts, schedule).any(|(resource, node)| {
        let (resource, node) = (facts.resource_named(resource), facts.node_named(node));
        let rows = assignment.choices.iter().filter(|(of, _)| Some(*of) == resource).map(|(_, row)| row);
        node.is_some_and(|node| rows.into_iter().any(|row| row[node.at()] != ABSENT && row[node.at()] < 0))
    })
}
