//! Steps of a primitive from its current role and node to its target role and node.
//!
//! The first steps stop the resource and bring it back to its current role. They run only if something requires a
//! restart. The next steps lead to the target role:
//!
//! ```text
//! promoted --demote--> unpromoted --stop--> stopped --start--> unpromoted --promote--> promoted
//! ```

use super::{Plan, migrate};
use crate::facts::history::running;
use crate::facts::meta::MultipleActive;
use crate::graph::{Carrier, Task};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::Restart;
use config::Score;

/// Current and target state of a primitive.
struct RoleChange {
    resource: ResourceIx,
    /// Nodes on which the resource runs.
    on: Vec<NodeIx>,
    /// Target node of the resource.
    to: Option<NodeIx>,
    /// Current role of the resource.
    role: Role,
    /// Target role of the resource.
    next: Role,
    /// Reason for a stop before all other steps.
    down: Option<Reason>,
    /// Set if a promotion must follow the stop or demotion.
    promote_again: bool,
    /// Reason for a demotion without a stop.
    demote: Option<Reason>,
    /// Set if the resource moves to another node.
    moves: bool,
    /// Source and target of an interrupted migration that can be completed.
    migrating: Option<(NodeIx, NodeIx)>,
    /// Node where the resource keeps running although it is active on several nodes.
    expected_on: Option<NodeIx>,
}

/// Adds the starts, stops, promotions, demotions and migrations of a primitive.
pub(crate) fn plan(plan: &mut Plan<'_, '_>, resource: ResourceIx) {
    let change = compare_roles(plan, resource);
    bring_down(plan, &change);
    if change.role <= change.next && plan.facts[resource].blocked.is_none() {
        bring_up(plan, &change);
    }
    add_steps(plan, &change, change.role);
    if change.down.is_some() && change.role > change.next {
        // After the stop, the resource starts again in its lower target role.
        add_steps(plan, &change, Role::Stopped);
    }
    // If the resource is active on several nodes, it is unclear which start is pending.
    if plan.facts[resource].start_pending
        && change.on.len() < 2
        && plan.is_managed(resource)
        && let Some(to) = change.to
    {
        let start = plan.add_action(resource, Task::Start, to, false);
        plan.graph[start].always_shown = true;
        plan.graph[start].because.push(Reason::StartPending);
    }
    if change.moves
        && change.on.len() == 1 + usize::from(change.migrating.is_some())
        && let Some(to) = change.to
    {
        migrate::plan(plan, resource, change.on[0], to, change.migrating);
    }
}

/// Adds the steps from a role to the target role.
fn add_steps(plan: &mut Plan<'_, '_>, change: &RoleChange, from: Role) {
    let mut role = from;
    while let Some(step) = next_step(role, change.next) {
        add_step(plan, change, step, true, Some(target_reason(plan, change)));
        role = step.to;
    }
}

/// Compares the current state of a primitive with its target state.
fn compare_roles(plan: &mut Plan<'_, '_>, resource: ResourceIx) -> RoleChange {
    let here = &plan.facts[resource];
    let to = plan.assignment.node(resource);
    let next = match (to, plan.next_role(resource)) {
        (None, _) => Role::Stopped,
        (Some(_), Role::Unknown) => Role::Started,
        (Some(_), role) => role,
    };
    let mut change = RoleChange {
        resource,
        on: here.on.clone(),
        to,
        role: if here.on.is_empty() { Role::Stopped } else { plan.role_now(resource).max(Role::Stopped) },
        next,
        down: None,
        promote_again: false,
        demote: None,
        moves: false,
        migrating: None,
        expected_on: None,
    };
    for (node, because) in here.left_on.iter().filter(|(node, _)| !plan.facts[*node].maintenance) {
        let stop = plan.add_action(resource, Task::Stop, *node, true);
        plan.graph[stop].because.push(because.clone());
        plan.graph[stop].aside = true;
    }
    for (node, because) in &here.must_stop_on {
        let stop = plan.add_action(resource, Task::Stop, *node, true);
        plan.graph[stop].because.push(because.clone());
    }
    check_several_active(plan, &mut change);
    check_move_or_failure(plan, &mut change);
    change
}

/// Handles a resource that is active on several nodes: either an interrupted migration is completed, or there are too
/// many instances. The migration of a failed or changed resource cannot be completed.
fn check_several_active(plan: &Plan<'_, '_>, change: &mut RoleChange) {
    let here = &plan.facts[change.resource];
    if let Some((from, to)) = here.partial_migration
        && Some(to) == change.to
        && here.meta.allow_migrate
        && !here.failed
        && !plan.restart.contains(&change.resource)
        && !plan.reload.contains_key(&change.resource)
        && change.next.is_running()
        && change.on.contains(&from)
        && change.on.iter().all(|&node| node == from || node == to)
        && plan.facts[from].online
        && !plan.facts[from].unclean
    {
        change.migrating = Some((from, to));
        change.on.retain(|&node| node == from);
        change.on.push(to);
        return;
    }
    if change.on.len() < 2 || running::counted_nodes(plan.facts, change.resource).count() < 2 {
        return;
    }
    // After half of a migration, the resource runs well on neither node.
    let is_healthy_on = |node: NodeIx| {
        here.roles_on.iter().any(|(on, _)| *on == node)
            && change.on.contains(&node)
            && !here.failed_on.contains(&node)
            && here.partial_migration.is_none()
    };
    match here.meta.multiple_active {
        MultipleActive::StopUnexpected if change.to.is_some_and(is_healthy_on) => {
            change.expected_on = change.to;
            change.down = Some(Reason::SeveralActive);
        }
        // Half of a migration does not block a resource, so it is recovered as usual.
        MultipleActive::Block if !here.managed => {}
        _ => change.down = Some(Reason::SeveralActive),
    }
}

/// Checks if the resource moves, failed, or must restart.
fn check_move_or_failure(plan: &Plan<'_, '_>, change: &mut RoleChange) {
    let here = &plan.facts[change.resource];
    let mut counted = running::counted_nodes(plan.facts, change.resource);
    let counts = counted.next();
    let from = change.migrating.map(|(from, _)| from).or(counts).or_else(|| change.on.first().copied());
    let leaves = from.is_some() && change.to.is_some() && (change.migrating.is_some() || from != change.to);
    // Resources that count as active on several nodes were handled by [`check_several_active`].
    let one = change.on.len() <= 1 + usize::from(change.migrating.is_some()) || counted.next().is_none();
    if leaves && change.next.is_running() && one {
        change.moves = true;
        change.down.get_or_insert_with(|| move_reason(plan, change.resource, from, change.to));
    } else if let Some(because) = &here.recover {
        change.down.get_or_insert_with(|| (**because).clone());
        change.promote_again = change.next == Role::Promoted;
    } else if let Some(because) = &here.blocked {
        change.down.get_or_insert_with(|| (**because).clone());
    } else if here.demote_reason.is_some() && change.next == Role::Promoted {
        change.promote_again = true;
        change.demote = here.demote_reason.as_deref().cloned();
    } else if change.role.is_running() && change.to.is_some() && must_restart(plan, change.resource) {
        let asked =
            here.history.iter().filter(|(node, _)| here.on.contains(node)).find_map(|(_, history)| history.restart);
        change.down.get_or_insert(match asked {
            Some(Restart::Asked) => Reason::RestartAsked,
            Some(Restart::Changed) => Reason::DefinitionChanged,
            None => Reason::ParametersChanged,
        });
    }
}

/// Returns `true` if a changed definition requires a restart. While a start is pending, any changed parameter does.
fn must_restart(plan: &Plan<'_, '_>, resource: ResourceIx) -> bool {
    let here = &plan.facts[resource];
    plan.restart.contains(&resource) || (here.start_pending && plan.reload.contains_key(&resource))
}

/// Change from one role to the next.
#[derive(Clone, Copy)]
struct RoleStep {
    task: Option<Task>,
    to: Role,
}

/// Returns the first step from a role towards another; `None` if the role is reached.
fn next_step(from: Role, towards: Role) -> Option<RoleStep> {
    let step = |task, to| Some(RoleStep { task: Some(task), to });
    match (from, towards) {
        (Role::Unknown, _) => Some(RoleStep { task: None, to: Role::Stopped }),
        (Role::Stopped, Role::Started) => step(Task::Start, Role::Started),
        (Role::Stopped, Role::Unpromoted | Role::Promoted) => step(Task::Start, Role::Unpromoted),
        (Role::Started | Role::Unpromoted, Role::Unknown | Role::Stopped) => step(Task::Stop, Role::Stopped),
        // A resource that is no longer promotable must restart.
        (Role::Unpromoted, Role::Started) => step(Task::Stop, Role::Stopped),
        (Role::Started, Role::Unpromoted) => Some(RoleStep { task: None, to: towards }),
        (Role::Started | Role::Unpromoted, Role::Promoted) => step(Task::Promote, Role::Promoted),
        (Role::Promoted, Role::Unknown | Role::Stopped | Role::Started | Role::Unpromoted) => {
            step(Task::Demote, Role::Unpromoted)
        }
        _ => None,
    }
}

/// Adds the steps from the current role to stopped. They are needed only if there is a reason to stop or demote.
fn bring_down(plan: &mut Plan<'_, '_>, change: &RoleChange) {
    let mut role = change.role;
    while role != Role::Stopped
        && let Some(step) = next_step(role, Role::Stopped)
    {
        let demotes = change.demote.as_ref().filter(|_| step.task == Some(Task::Demote));
        let because = change.down.as_ref().or(demotes);
        add_step(plan, change, step, because.is_some(), because.cloned());
        role = step.to;
    }
}

/// Adds the steps from stopped back to the current role.
fn bring_up(plan: &mut Plan<'_, '_>, change: &RoleChange) {
    let mut role = Role::Stopped;
    while role != change.role
        && let Some(step) = next_step(role, change.role)
    {
        let needed = change.down.is_some() || (step.to == Role::Promoted && change.promote_again);
        add_step(plan, change, step, needed, change.down.clone().or_else(|| change.demote.clone()));
        role = step.to;
    }
}

/// Adds the actions of one step on all nodes concerned.
fn add_step(plan: &mut Plan<'_, '_>, change: &RoleChange, step: RoleStep, needed: bool, because: Option<Reason>) {
    let Some(task) = step.task else { return };
    let nodes: Vec<NodeIx> = match task {
        Task::Stop | Task::Demote => change.on.clone(),
        _ => change.to.into_iter().collect(),
    };
    for node in nodes {
        if task == Task::Stop
            && (change.expected_on == Some(node) || change.migrating.is_some_and(|(_, target)| target == node))
        {
            continue;
        }
        let action = plan.add_action(change.resource, task, node, needed);
        if needed && let Some(because) = &because {
            plan.graph[action].because.push(because.clone());
        }
        if task == Task::Start && change.expected_on == Some(node) {
            plan.graph[action].carrier = Carrier::Nobody;
        }
    }
}

/// Returns the reason for the target role of a primitive.
fn target_reason(plan: &Plan<'_, '_>, change: &RoleChange) -> Reason {
    match change.next {
        Role::Unknown | Role::Stopped => {
            let on = change.on.first().copied();
            leave_reason(plan, change.resource, on).unwrap_or(Reason::Unwanted)
        }
        Role::Started | Role::Unpromoted if change.role == Role::Promoted => {
            let on = change.on.first().copied();
            on.and_then(|on| demotion_reason(plan, change.resource, on)).unwrap_or(Reason::NotPromoted)
        }
        next => Reason::Assigned(next),
    }
}

/// Returns the reason for a move from one node to another.
fn move_reason(plan: &Plan<'_, '_>, resource: ResourceIx, from: Option<NodeIx>, to: Option<NodeIx>) -> Reason {
    let to = to.map(|to| plan.facts[to].name.clone()).unwrap_or_default();
    Reason::Moves { to, because: leave_reason(plan, resource, from).map(Box::new) }
}

/// Returns the reason why a resource cannot stay on a node: its role, a failure, the node's state, or the assignment.
fn leave_reason(plan: &Plan<'_, '_>, resource: ResourceIx, from: Option<NodeIx>) -> Option<Reason> {
    let here = &plan.facts[resource];
    let forbidden = here.next_role.as_ref().filter(|(role, _)| *role == Role::Stopped).map(|(_, because)| &**because);
    let failed_here = here.bans.iter().find(|(node, _)| Some(*node) == from).map(|(_, because)| because);
    let trouble = || {
        let node = from?;
        let trouble = plan.outlook(node).trouble(&plan.facts[node])?;
        Some(Reason::Unusable { node: plan.facts[node].name.clone(), trouble })
    };
    let assigned = || plan.assignment.because[resource.at()].first().cloned();
    let removed = || (here.removed && here.parent.is_none()).then_some(Reason::NotConfigured);
    let known = forbidden.or(failed_here).cloned().or_else(removed).or_else(trouble).or_else(assigned);
    known.or_else(|| ban_reason(plan, resource, from?))
}

/// Returns the location constraint that bans a resource, or one that contains it, from a node.
fn ban_reason(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> Option<Reason> {
    let constraint = find_ban(plan, resource, node, None)?;
    Some(Reason::Forbidden { node: plan.facts[node].name.clone(), constraint })
}

/// Returns the id of the location constraint that bans a resource, or one that contains it, from a node in this role.
fn find_ban(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx, role: Option<Role>) -> Option<config::LocationId> {
    let around = with_parents(plan, resource);
    let forbids = |worth: &(NodeIx, Score)| worth.0 == node && worth.1.is_never();
    let location = plan.constraints.locations.iter().find(|location| {
        location.role == role && around.contains(&location.resource) && location.nodes.iter().any(forbids)
    })?;
    Some(location.id.clone())
}

/// Returns a resource and all resources that contain it.
fn with_parents(plan: &Plan<'_, '_>, resource: ResourceIx) -> Vec<ResourceIx> {
    std::iter::successors(Some(resource), |&inner| plan.facts[inner].parent).collect()
}

/// Returns the reason why an instance cannot stay promoted: a location constraint for this role, or a missing ticket.
fn demotion_reason(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> Option<Reason> {
    if let Some(constraint) = find_ban(plan, resource, node, Some(Role::Promoted)) {
        return Some(Reason::PromotionForbidden { node: plan.facts[node].name.clone(), constraint });
    }
    let around = with_parents(plan, resource);
    let needed = plan.constraints.tickets.iter();
    let mut needed = needed.filter(|rule| rule.role == Some(Role::Promoted) && around.contains(&rule.resource));
    needed.find_map(|rule| {
        let ticket = plan.facts.tickets.get(&rule.ticket);
        let granted = ticket.is_some_and(|ticket| ticket.granted);
        let usable = granted && !ticket.is_some_and(|ticket| ticket.standby);
        let (ticket, constraint) = (rule.ticket.clone(), rule.id.clone());
        (!usable).then_some(Reason::Ticket { ticket, set_aside: granted, constraint })
    })
}
