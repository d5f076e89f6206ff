//! Known classes of differences about instances of clones.

use super::{ActionDifference, DifferingCluster, base_name, is_optional_score};
use config::OperationName;
use scheduler::index::ResourceIx;
use scheduler::role::Role;
use scheduler::situation::OrderKind;

/// Returns `true` if both delete the history of an instance on a node, and Pacemaker does so more than once.
pub(super) fn repeated_deletion(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    let is_stale = |&at: &ResourceIx| case.facts[at].forget.iter().any(|(node, _)| case.facts[*node].name == line.node);
    let instances = case.primitives_named(line.resource);
    let is_repeated = !line.ours && line.task == "delete" && case.plans_operation("delete", line.resource);
    is_repeated && instances.len() > 1 && instances.iter().any(is_stale)
}

/// Returns `true` if Pacemaker starts an instance on a node where another one cannot stop.
pub(super) fn start_next_to_stuck_instance(case: &DifferingCluster<'_, '_>) -> bool {
    let full = |line: &ActionDifference<'_>| {
        let node = case.facts.node_named(line.node);
        let stuck = |&at: &ResourceIx| case.facts[at].blocked.is_some() && case.facts[at].on.first().copied() == node;
        case.clone_of(line.resource).is_some() && case.primitives_named(line.resource).iter().any(stuck)
    };
    let comes = |line: &&ActionDifference<'_>| !line.ours && line.task == "start";
    let starts: Vec<&ActionDifference<'_>> = case.lines.iter().filter(comes).collect();
    !starts.is_empty() && starts.into_iter().all(full)
}

/// Returns `true` if Pacemaker starts more instances of a clone although an unmanaged one is active on several nodes.
pub(super) fn unmanaged_on_two_nodes(case: &DifferingCluster<'_, '_>) -> bool {
    let twice = |&at: &ResourceIx| !case.facts[at].managed && case.facts[at].on.len() > 1;
    let of_clone = |line: &ActionDifference<'_>| case.clone_of(line.resource).is_some();
    let about = |line: &ActionDifference<'_>| of_clone(line) && case.primitives_named(line.resource).iter().any(twice);
    let starts = case.lines.iter().any(|line| !line.ours && line.task == "start");
    starts && case.lines.iter().all(|line| !line.ours && about(line))
}

/// Returns `true` if all differences concern an interleaved clone that paceline moves to the instances it waits for.
pub(super) fn instance_without_partner(case: &DifferingCluster<'_, '_>) -> bool {
    let clones = case.constraints.orders.iter().filter(|order| {
        let both = case.is_clone(order.first) && case.is_clone(order.then);
        both && order.kind == OrderKind::Mandatory && case.facts[order.then].meta.interleave
    });
    clones.into_iter().any(|order| case.lines.iter().all(|line| case.contains_resource(order.then, line)))
}

pub(super) fn unique_clone_while_joining(case: &DifferingCluster<'_, '_>) -> bool {
    let numbered = |line: &ActionDifference<'_>| {
        let clone = case.clone_of(line.resource);
        clone.is_some_and(|clone| case.facts[clone].meta.globally_unique || case.is_cloned_group(clone))
    };
    let ours = case.lines.iter().filter(|line| line.ours && line.task == "start");
    case.has_pending_node() && case.stops_by_pacemaker().chain(ours).any(numbered)
}

/// Returns `true` if only Pacemaker stops and starts instances of a clone, or if only paceline cancels monitors of
/// instances that stop.
pub(super) fn instances_swap_nodes(case: &DifferingCluster<'_, '_>) -> bool {
    let only_ends = |line: &ActionDifference<'_>| case.clone_of(line.resource).is_some() && case.is_stopped_on(line);
    if case.all_differ_by(true, "cancel=") && case.lines.iter().all(only_ends) {
        return true;
    }
    let leaves = |line: &&ActionDifference<'_>| !line.ours && matches!(line.task, "stop" | "migrate_to");
    case.lines.iter().filter(leaves).any(|line| {
        let starts = ["start", "migrate_from"].iter().any(|task| case.has_difference(false, task, line.resource));
        case.clone_of(line.resource).is_some() && starts
    })
}

/// Returns `true` if both plans stop or start instances of a unique clone, but on different nodes; or if the plans
/// differ only in the nodes on which clone instances stop.
pub(super) fn different_instance_moves(case: &DifferingCluster<'_, '_>) -> bool {
    let stops = |line: &ActionDifference<'_>| line.task == "stop" && case.clone_of(line.resource).is_some();
    if case.lines.iter().all(stops) && case.lines.iter().any(|line| line.ours != case.lines[0].ours) {
        return true;
    }
    let moved = |line: &&ActionDifference<'_>| !line.ours && matches!(line.task, "stop" | "start");
    case.lines.iter().filter(moved).any(|line| {
        let unique = case.clone_of(line.resource).is_some_and(|clone| case.facts[clone].meta.globally_unique);
        unique && case.has_difference(true, line.task, line.resource)
    })
}

pub(super) fn promoted_and_unmanaged(case: &DifferingCluster<'_, '_>) -> bool {
    let stuck = |clone: ResourceIx| {
        let parts = case.facts.primitives(clone);
        parts.iter().any(|&part| case.facts[part].role == Role::Promoted && !case.facts[part].managed)
    };
    let promotes = case.lines.iter().filter(|line| !line.ours && line.task == "promote");
    promotes
        .into_iter()
        .any(|line| case.clone_of(line.resource).is_some_and(|at| case.is_cloned_group(at) && stuck(at)))
}

pub(super) fn apart_from_interleaved_clone(case: &DifferingCluster<'_, '_>) -> bool {
    case.constraints.colocations.iter().any(|of| {
        of.score.is_never()
            && case.is_clone(of.primary)
            && case.is_clone(of.dependent)
            && case.facts[of.dependent].meta.interleave
    })
}

/// Returns `true` if a clone is the dependent in an optional colocation, or the primary in any configured one.
pub(super) fn preferences_of_clones(case: &DifferingCluster<'_, '_>) -> bool {
    case.constraints.colocations.iter().any(|of| {
        let followed = case.is_clone(of.primary) && !of.implied;
        let follows = case.is_clone(of.dependent) && is_optional_score(of.score);
        followed || follows
    })
}

/// Returns `true` if Pacemaker starts an instance of a cloned group on a node that already has one in paceline's plan.
pub(super) fn two_instances_on_node(case: &DifferingCluster<'_, '_>) -> bool {
    let there = |line: &ActionDifference<'_>| {
        let mut placed = case.schedule.placements.iter();
        placed.any(|it| base_name(&it.resource) == line.resource && it.node.as_deref() == Some(line.node))
    };
    case.lines
        .iter()
        .filter(|line| !line.ours && line.task == "start")
        .any(|line| case.clone_of(line.resource).is_some_and(|clone| case.is_cloned_group(clone)) && there(line))
}

/// Returns `true` if only paceline promotes an instance on the node where it starts.
pub(super) fn promoted_on_new_node(case: &DifferingCluster<'_, '_>) -> bool {
    let starts = |line: &ActionDifference<'_>| {
        case.schedule.actions.iter().any(|it| {
            let base = it.resource.as_deref().map(base_name);
            it.is_operation(OperationName::Start)
                && base == Some(line.resource)
                && it.node.as_deref() == Some(line.node)
        })
    };
    case.lines.iter().all(|line| line.task == "promote" || line.task.starts_with("monitor="))
        && case.lines.iter().any(|line| line.ours && line.task == "promote" && starts(line))
}

/// Returns `true` if only paceline probes a member of a cloned group on a node that knows a surplus instance.
pub(super) fn probe_next_to_surplus(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    let clone = case.clone_of(line.resource).filter(|&clone| case.is_cloned_group(clone));
    let mut surplus = clone.into_iter().flat_map(|clone| case.facts.primitives(clone)).map(|at| &case.facts[at]);
    let is_here = |node: &_| case.facts.node_named(line.node) == Some(*node);
    line.ours && line.task == "monitor" && surplus.any(|it| it.removed && it.known_on.iter().any(is_here))
}
