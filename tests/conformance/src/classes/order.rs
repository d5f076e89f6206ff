//! Known classes of differences in the order of identical actions.

use super::{ActionDifference, DifferingCluster};
use config::OperationName;
use scheduler::constraint::{Order, OrderSymmetry};
use scheduler::facts::meta::Requires;
use scheduler::graph::Task;
use scheduler::index::ResourceIx;
use scheduler::situation::OrderKind;

/// Order of two actions that only one of the two plans requires.
pub(super) struct OrderDifference<'l> {
    /// Second action. Its `ours` shows which plan requires the order.
    then: ActionDifference<'l>,
    /// First action.
    first: ActionDifference<'l>,
}

/// Known class of differences.
pub(super) struct OrderClass {
    /// Name, as in `peer-differences.md`.
    pub(super) name: &'static str,
    holds: fn(&DifferingCluster<'_, '_>, &OrderDifference<'_>) -> bool,
}

pub(super) const ORDER_CLASSES: [OrderClass; 23] = [
    OrderClass { name: "other fence devices during unfencing", holds: unfencing_before_devices },
    OrderClass { name: "duplicate order constraints", holds: duplicate_orders },
    OrderClass { name: "optional order after a clone with clone-min", holds: optional_after_clone_min },
    OrderClass { name: "order of non-adjacent instances", holds: ordered_instances },
    OrderClass { name: "demotion in a cloned group", holds: demoted_in_cloned_group },
    OrderClass { name: "group in a set with require-all=false", holds: group_in_partial_set },
    OrderClass { name: "stop that waits for probes", holds: stop_after_probe },
    OrderClass { name: "probe of a blocked resource", holds: probe_of_blocked },
    OrderClass { name: "fencing of one of several nodes", holds: stop_after_fencing },
    OrderClass { name: "group order around an unmanaged member", holds: around_unmanaged_member },
    OrderClass { name: "host of a guest on several nodes", holds: host_on_several_nodes },
    OrderClass { name: "probe of the host of a guest", holds: stop_after_host_probe },
    OrderClass { name: "migration into a starting guest", holds: migration_into_new_guest },
    OrderClass { name: "migration of a promoted instance", holds: migration_of_promotable },
    OrderClass { name: "migration in a serialize order", holds: serialized_migration },
    OrderClass { name: "migration in a group or clone", holds: migration_of_member },
    OrderClass { name: "stop after the migration of a member", holds: stop_after_migration_of_member },
    OrderClass { name: "pending start of an instance", holds: pending_start_of_instance },
    OrderClass { name: "cloned group that requires only quorum", holds: known_state_in_cloned_group },
    OrderClass { name: "changed connection to a remote node", holds: connection_changes },
    OrderClass { name: "order of stops with a clone", holds: after_stop_with_clone },
    OrderClass { name: "surplus instance of a unique clone", holds: start_after_surplus },
    OrderClass { name: "monitor after notifications in a cloned group", holds: monitor_after_notification },
];

/// Returns the class of the first difference if each difference has a class.
pub(super) fn find_order_class(case: &DifferingCluster<'_, '_>, differences: &[String]) -> Option<&'static str> {
    let waits: Vec<OrderDifference<'_>> = differences.iter().map(|line| parse_order(line)).collect::<Option<_>>()?;
    let of = |wait: &OrderDifference<'_>| {
        ORDER_CLASSES.iter().find(|class| (class.holds)(case, wait)).map(|class| class.name)
    };
    waits.iter().map(of).collect::<Option<Vec<_>>>()?.first().copied()
}

/// Parses a difference such as `+ stop db on n1 after monitor ip on n2`.
fn parse_order(line: &str) -> Option<OrderDifference<'_>> {
    let (then, first) = line.split_once(" after ")?;
    let then = super::parse_difference(then)?;
    let first = super::parse_action(then.ours, first)?;
    Some(OrderDifference { then, first })
}

/// Returns `true` if only paceline starts an instance of a clone after the stop of one that is no longer configured.
fn start_after_surplus(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let surplus = |at: &ResourceIx| case.facts[*at].removed;
    let same = wait.then.resource == wait.first.resource && (wait.first.task, wait.then.task) == ("stop", "start");
    wait.then.ours && same && case.primitives_named(wait.first.resource).iter().any(surplus)
}

/// Returns `true` if only paceline starts a monitor in a cloned group after the notifications of the stops.
fn monitor_after_notification(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let clone = case.clone_of(wait.then.resource).filter(|&clone| case.is_cloned_group(clone));
    let tasks = wait.then.task.starts_with("monitor") && wait.first.task.starts_with("notify");
    wait.then.ours && tasks && clone.is_some() && clone == case.clone_of(wait.first.resource)
}

/// Returns `true` if only Pacemaker unfences a node before actions of fence devices that do not unfence nodes.
fn unfencing_before_devices(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let devices = case.primitives_named(wait.then.resource);
    let plain = devices.first().is_some_and(|&at| case.facts[at].fence_device && !case.facts[at].unfences);
    !wait.then.ours && wait.first.task == "fence" && plain && case.is_unfenced(wait.first.resource)
}

/// Returns `true` if the actions belong to orders that are configured twice.
fn duplicate_orders(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let about = |end: ResourceIx| case.contains_resource(end, &wait.then) || case.contains_resource(end, &wait.first);
    case.duplicate_orders().any(|order| about(order.first) && about(order.then))
}

/// Returns `true` if the actions belong to an optional order constraint after a clone with `clone-min`.
fn optional_after_clone_min(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let after_enough = |order: &&Order| order.kind != OrderKind::Mandatory && order.enough.is_some();
    let mut orders = case.constraints.orders.iter().filter(after_enough);
    orders
        .any(|order| case.contains_resource(order.first, &wait.first) && case.contains_resource(order.then, &wait.then))
}

/// Returns `true` if only paceline makes an instance of an ordered clone wait for another one.
fn ordered_instances(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let clone = case.clone_of(wait.then.resource).filter(|&clone| case.facts[clone].meta.ordered);
    wait.then.ours && clone.is_some() && clone == case.clone_of(wait.first.resource)
}

/// Returns `true` if only paceline waits for the demotion of members of a cloned group.
fn demoted_in_cloned_group(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let clone = case.clone_of(wait.first.resource);
    wait.then.ours && wait.first.task == "demote" && clone.is_some_and(|clone| case.is_cloned_group(clone))
}

/// Returns `true` if only paceline waits for the members of a group in a set with `require-all=false`.
fn group_in_partial_set(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let groups = case.groups_in_partial_sets();
    wait.then.ours && groups.iter().any(|(group, _)| case.contains_resource(*group, &wait.first))
}

/// Returns `true` if only Pacemaker makes a stop wait for a probe, although the resource does not start again.
fn stop_after_probe(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let parts = case.primitives_named(wait.then.resource);
    let mut orders = case.constraints.orders.iter();
    let follows =
        |it: &Order| case.contains_resource(it.first, &wait.first) && case.contains_resource(it.then, &wait.then);
    let spoken_of = orders.any(|order| parts.contains(&order.first) || follows(order));
    let clone = case.clone_of(wait.then.resource);
    let is_ordered = parts.iter().filter_map(|&at| case.facts[at].parent).any(|whole| case.facts[whole].meta.ordered);
    let is_independent = wait.first.node != wait.then.node || !is_ordered;
    let other_instance = clone.is_some() && clone == case.clone_of(wait.first.resource) && is_independent;
    let probe = wait.first.task == "monitor" && wait.then.task == "stop";
    let starts_there = case.schedule.actions.iter().any(|it| {
        let named = it.resource.as_deref().map(super::base_name) == Some(wait.then.resource);
        let is_instance_elsewhere = clone.is_some() && it.node.as_deref() != Some(wait.then.node);
        named && it.is_operation(OperationName::Start) && !is_instance_elsewhere
    });
    !wait.then.ours && probe && (spoken_of || other_instance) && !starts_there
}

/// Returns `true` if only paceline waits for the probes of a blocked resource.
fn probe_of_blocked(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let blocked = |at: &ResourceIx| case.facts[*at].blocked.is_some();
    wait.then.ours && wait.first.task == "monitor" && case.primitives_named(wait.first.resource).iter().any(blocked)
}

/// Returns `true` if only paceline waits for the fencing of one node before it stops the resource on another.
fn stop_after_fencing(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let several = |at: &ResourceIx| case.facts[*at].on.len() > 1;
    let fenced = wait.first.task == "fence" && wait.then.task == "stop";
    wait.then.ours && fenced && case.primitives_named(wait.then.resource).iter().any(several)
}

/// Returns `true` if only paceline keeps the order of two members in a group with an unmanaged one.
fn around_unmanaged_member(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let group = |line: &ActionDifference<'_>| {
        case.primitives_named(line.resource).first().and_then(|&at| case.facts[at].parent)
    };
    let same = group(&wait.then).filter(|&at| case.facts[at].is_group() && group(&wait.first) == Some(at));
    let left_alone = |&at: &ResourceIx| !case.facts[at].managed && !case.facts[at].on.is_empty();
    wait.then.ours && same.is_some_and(|group| case.facts[group].children.iter().any(left_alone))
}

/// Returns `true` if only paceline waits until the VM of a guest node has stopped on all its nodes.
fn host_on_several_nodes(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let hosts = |at: &ResourceIx| {
        let it = &case.facts[*at];
        it.on.len() > 1 && it.contents.iter().any(|&inside| case.facts[inside].connects.is_some())
    };
    wait.then.ours && wait.first.task == "stop" && case.primitives_named(wait.first.resource).iter().any(hosts)
}

/// Returns `true` if only Pacemaker makes the stop of a moving resource wait for the probes of a guest node's VM.
fn stop_after_host_probe(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let host = |at: &ResourceIx| {
        let it = &case.facts[*at];
        it.on.is_empty() && it.contents.iter().any(|&inside| case.facts[inside].connects.is_some())
    };
    let probe = wait.first.task == "monitor" && wait.then.task == "stop";
    let moves = || case.plans_operation("start", wait.then.resource);
    !wait.then.ours && probe && moves() && case.primitives_named(wait.first.resource).iter().any(host)
}

/// Returns `true` if only paceline waits for the start of a guest into which a resource migrates.
fn migration_into_new_guest(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let migrates = case.plans_operation("migrate_to", wait.then.resource);
    let guest = |line: &ActionDifference<'_>| {
        let parts = case.primitives_named(line.resource);
        let leads = |at: &ResourceIx| case.facts[*at].container.is_some() && case.facts[*at].connects.is_some();
        parts.iter().any(|at| leads(at) || case.facts[*at].contents.iter().any(leads))
    };
    wait.then.ours && migrates && wait.first.task == "start" && guest(&wait.first)
}

/// Returns `true` if only paceline delays the monitor of a migrating promotable instance.
fn migration_of_promotable(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let promotable = case.clone_of(wait.then.resource).is_some_and(|clone| case.facts[clone].is_promotable());
    let watched = wait.then.ours && wait.then.task.starts_with("monitor=");
    watched && promotable && case.plans_operation("migrate_from", wait.then.resource)
}

/// Returns `true` if only paceline waits for an action in a `serialize` order whose second resource migrates.
fn serialized_migration(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let mut orders = case.constraints.orders.iter().filter(|it| it.kind == OrderKind::Serialize);
    wait.then.ours
        && orders.any(|it| {
            let is_first =
                case.contains_resource(it.first, &wait.first) || case.contains_resource(it.then, &wait.first);
            is_first && case.plans_operation("migrate_to", &case.facts[it.then].base)
        })
}

/// Returns `true` if only paceline applies a constraint on a group or clone to the migration of a member.
fn migration_of_member(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let links = |whole: ResourceIx, other: ResourceIx| {
        let is_whole = !case.facts[whole].is_primitive() && case.contains_resource(whole, &wait.then);
        is_whole && case.contains_resource(other, &wait.first)
    };
    let mut apart = case.constraints.colocations.iter().filter(|of| of.score.is_never());
    let is_constrained = case.constraints.orders.iter().any(|it| links(it.then, it.first))
        || apart.any(|of| links(of.dependent, of.primary) || links(of.primary, of.dependent));
    wait.then.ours && wait.then.task == "migrate_to" && is_constrained
}

/// Returns `true` if only Pacemaker applies an optional order to the stop that ends the migration of a member.
fn stop_after_migration_of_member(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let links = |it: &Order| {
        let is_whole = !case.facts[it.first].is_primitive() && case.contains_resource(it.first, &wait.first);
        it.kind == OrderKind::Optional && is_whole && case.contains_resource(it.then, &wait.then)
    };
    let are_stops = (wait.first.task, wait.then.task) == ("stop", "stop");
    let migrates = case.plans_operation("migrate_to", wait.first.resource);
    !wait.then.ours && are_stops && migrates && case.constraints.orders.iter().any(links)
}

/// Returns `true` if only paceline orders the repeated start of an instance like any other start in its clone.
fn pending_start_of_instance(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let is_repeated = |line: &ActionDifference<'_>| {
        let is_pending = |&at: &ResourceIx| {
            let it = &case.facts[at];
            it.instance.is_some() && it.start_pending && it.on.iter().any(|&on| case.facts[on].name == line.node)
        };
        line.task == "start" && case.primitives_named(line.resource).iter().any(is_pending)
    };
    wait.then.ours && (is_repeated(&wait.first) || is_repeated(&wait.then))
}

/// Returns `true` if only Pacemaker starts a member of a cloned group that requires only quorum after a fencing.
fn known_state_in_cloned_group(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    let clone = case.clone_of(wait.then.resource).filter(|&clone| case.is_cloned_group(clone));
    let is_known = |&at: &ResourceIx| {
        let it = &case.facts[at];
        it.meta.requires == Requires::Quorum && it.known_on.iter().any(|&on| case.facts[on].name == wait.first.resource)
    };
    let tasks = (wait.first.task, wait.then.task) == ("fence", "start");
    !wait.then.ours && tasks && clone.is_some() && case.primitives_named(wait.then.resource).iter().any(is_known)
}

/// Returns the orders that name a stop or demotion first and concern a clone.
fn stop_orders_with_clones<'c>(case: &'c DifferingCluster<'_, '_>) -> impl Iterator<Item = &'c Order> {
    let down = |order: &Order| matches!(order.first_task, Task::Stop | Task::Demote);
    let named = move |order: &&Order| order.symmetry != OrderSymmetry::Inverse && down(order);
    case.constraints.orders.iter().filter(named).filter(|it| case.is_clone(it.first) || case.is_clone(it.then))
}

/// Returns `true` if all differences are about the resources of such an order.
pub(super) fn stops_with_clone(case: &DifferingCluster<'_, '_>) -> bool {
    stop_orders_with_clones(case).any(|order| {
        let about = |line| case.contains_resource(order.first, line) || case.contains_resource(order.then, line);
        case.lines.iter().all(about)
    })
}

/// Returns `true` if both actions belong to such an order, or to the same side of it.
fn after_stop_with_clone(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    stop_orders_with_clones(case).any(|order| {
        let about = |line| case.contains_resource(order.first, line) || case.contains_resource(order.then, line);
        about(&wait.first) && about(&wait.then)
    })
}

/// Returns `true` if an action is about a remote node whose connection is lost or changes.
fn connection_changes(case: &DifferingCluster<'_, '_>, wait: &OrderDifference<'_>) -> bool {
    case.has_changed_connection(&wait.then) || case.has_changed_connection(&wait.first)
}
