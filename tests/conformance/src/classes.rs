//! Known classes of differences between paceline's plans and those of `crm_simulate` 2.1.5 (Debian), for random
//! clusters. `peer-differences.md` explains each class. Any other difference is a failure.
//!
//! A class is recognized by the content of the cluster and by the differing actions, not by the seed, so the generator
//! can change. If several classes match, the first one is used.

mod instance;
mod migration;
mod order;
mod prediction;

pub use prediction::as_pacemaker_reads;

use crate::peer::{FAILED_ASSERTION, NO_ANSWER};
use config::{OperationName, Score};
use scheduler::constraint::{self, Colocation, Constraints, Order};
use scheduler::facts::Facts;
use scheduler::facts::meta::MultipleActive;
use scheduler::facts::node::Node;
use scheduler::facts::options::PlacementStrategy;
use scheduler::graph::Carrier;
use scheduler::index::ResourceIx;
use scheduler::reason::Reason;
use scheduler::role::Role;
use scheduler::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use scheduler::situation::{LocationSubject, LossPolicy, OrderKind};

/// Cluster for which the two plans differ.
pub struct DifferingCluster<'c, 'a> {
    facts: &'c Facts<'a>,
    constraints: Constraints,
    schedule: &'c Schedule,
    lines: Vec<ActionDifference<'c>>,
}

/// Action that only one of the two plans contains.
struct ActionDifference<'l> {
    /// `true` if the action is in paceline's plan.
    ours: bool,
    /// Operation, such as `start` or `monitor=10000`.
    task: &'l str,
    resource: &'l str,
    node: &'l str,
}

/// Known class of differences.
pub struct DifferenceClass {
    /// Name, as in `peer-differences.md`.
    pub name: &'static str,
    holds: fn(&DifferingCluster<'_, '_>) -> bool,
}

/// Classes of differences in actions, the most specific first.
pub const CLASSES: [DifferenceClass; 47] = [
    DifferenceClass { name: "last fence device removed", holds: last_device_removed },
    DifferenceClass { name: "resource in a guest that waits for it", holds: in_waiting_guest },
    DifferenceClass { name: "guest lost with the node under its host", holds: guest_lost_with_node },
    DifferenceClass { name: "fencing of a remote node without quorum", holds: remote_without_quorum },
    DifferenceClass { name: "monitor on the node that a resource leaves", holds: monitor_on_old_node },
    DifferenceClass { name: "failed probe on another node", holds: probe_failed_elsewhere },
    DifferenceClass { name: "monitor without a start", holds: monitor_without_start },
    DifferenceClass { name: "pending start on one of several nodes", holds: ambiguous_pending_start },
    DifferenceClass { name: "notifications in an incomplete clone", holds: notifications_in_incomplete_clone },
    DifferenceClass { name: "new node with stop_unexpected", holds: new_node_with_stop_unexpected },
    DifferenceClass { name: "monitor on the source of a migration", holds: monitor_on_migration_source },
    DifferenceClass { name: "start before a member that cannot stop", holds: start_before_stuck_member },
    DifferenceClass { name: "indirect dependency that cannot stop", holds: dependency_of_stuck_resource },
    DifferenceClass { name: "dependent of several resources", holds: dependent_of_several },
    DifferenceClass { name: "order of stops with a clone", holds: order::stops_with_clone },
    DifferenceClass { name: "unique clone and a joining node", holds: instance::unique_clone_while_joining },
    DifferenceClass { name: "instances that swap nodes", holds: instance::instances_swap_nodes },
    DifferenceClass { name: "interleaved instance without a partner", holds: instance::instance_without_partner },
    DifferenceClass {
        name: "second instance next to one that cannot stop",
        holds: instance::start_next_to_stuck_instance,
    },
    DifferenceClass { name: "unmanaged instance on two nodes", holds: instance::unmanaged_on_two_nodes },
    DifferenceClass { name: "choice of the instance that moves", holds: instance::different_instance_moves },
    DifferenceClass { name: "colocation of a cloned group by node attribute", holds: cloned_group_by_attribute },
    DifferenceClass { name: "promotion with an unmanaged, stopped resource", holds: promoted_with_unmanaged },
    DifferenceClass { name: "constraint on a template or tag in a clone", holds: template_in_clone },
    DifferenceClass { name: "capacity for a chain of colocations", holds: capacity_for_chain },
    DifferenceClass { name: "migration after an unfinished one", holds: migration::after_unfinished_migration },
    DifferenceClass { name: "failed migration", holds: migration::after_failed_migration },
    DifferenceClass { name: "migration during unfencing", holds: migration::during_unfencing },
    DifferenceClass { name: "dependent of a frozen resource", holds: dependent_of_frozen },
    DifferenceClass { name: "group in a set with require-all=false", holds: group_in_partial_set },
    DifferenceClass { name: "two instances of a cloned group on one node", holds: instance::two_instances_on_node },
    DifferenceClass { name: "promotion on a new node", holds: instance::promoted_on_new_node },
    DifferenceClass { name: "contradictory colocations", holds: contradictory_colocations },
    DifferenceClass { name: "optional anti-colocation with one node left", holds: avoidance_with_one_node_left },
    DifferenceClass { name: "duplicate order constraints", holds: has_duplicate_orders },
    DifferenceClass { name: "optional order after a clone with clone-min", holds: optional_after_clone_min },
    DifferenceClass { name: "clone colocated with a waiting resource", holds: clone_with_waiting_primary },
    DifferenceClass { name: "unmanaged promoted instance", holds: instance::promoted_and_unmanaged },
    DifferenceClass { name: "anti-colocation of interleaved clones", holds: instance::apart_from_interleaved_clone },
    DifferenceClass { name: "changed connection to a remote node", holds: connection_changes },
    DifferenceClass { name: "optional colocation with a promoted replica", holds: near_promoted_replica },
    DifferenceClass { name: "optional colocation of the promoted role", holds: preference_of_promoted },
    DifferenceClass { name: "colocation preferences of clones", holds: instance::preferences_of_clones },
    DifferenceClass { name: "optional before mandatory colocations", holds: mandatory_and_optional },
    DifferenceClass { name: "unmanaged resource that failed on one node", holds: unmanaged_failed_on_one_node },
    DifferenceClass { name: "failure outside the container", holds: failure_outside_container },
    DifferenceClass { name: "group that does not fit", holds: group_without_room },
];

/// Known difference of one action, which has no effect on the others.
struct ActionClass {
    /// Name, as in `peer-differences.md`.
    name: &'static str,
    holds: fn(&DifferingCluster<'_, '_>, &ActionDifference<'_>) -> bool,
}

const ACTION_CLASSES: [ActionClass; 6] = [
    ActionClass { name: "probe next to a surplus instance", holds: instance::probe_next_to_surplus },
    ActionClass { name: "probe with a new agent", holds: probe_with_new_agent },
    ActionClass { name: "monitor cancelled before a restart", holds: monitor_cancelled_before_stop },
    ActionClass { name: "other fence devices during unfencing", holds: device_restarted_by_unfencing },
    ActionClass { name: "unfencing of a joining node", holds: unfencing_of_joining_node },
    ActionClass { name: "history deleted for each instance", holds: instance::repeated_deletion },
];

/// Returns `true` if only paceline probes a resource on a node whose history belongs to an earlier agent.
fn probe_with_new_agent(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    let mut deleted = case.primitives_named(line.resource).into_iter().flat_map(|at| &case.facts[at].forget);
    let is_there = deleted.any(|(node, why)| case.facts[*node].name == line.node && *why == Reason::AgentChanged);
    line.ours && line.task == "monitor" && is_there
}

/// Returns the class of the differences for one cluster, or `None` if it is unknown.
#[must_use]
pub fn find_class(facts: &Facts<'_>, schedule: &Schedule, differences: &[String]) -> Option<&'static str> {
    let lines: Vec<ActionDifference<'_>> = differences.iter().filter_map(|line| parse_difference(line)).collect();
    let mut case = DifferingCluster { facts, constraints: constraint::resolve(facts), schedule, lines };
    if differences.iter().any(|line| line.contains(" after ")) {
        return order::find_order_class(&case, differences);
    }
    let mut explained = None;
    for line in std::mem::take(&mut case.lines) {
        match ACTION_CLASSES.iter().find(|class| (class.holds)(&case, &line)) {
            Some(class) => explained = explained.or(Some(class.name)),
            None => case.lines.push(line),
        }
    }
    if case.lines.is_empty() {
        return explained;
    }
    CLASSES.iter().find(|class| (class.holds)(&case)).map(|class| class.name)
}

/// Returns the class of clusters for which Pacemaker returns this error instead of a plan, if known.
#[must_use]
pub fn class_of_error(problem: &str) -> Option<&'static str> {
    problem.contains("assertion").then_some(FAILED_ASSERTION).or((problem == NO_ANSWER).then_some(NO_ANSWER))
}

/// Parses a difference such as `+ start db on n1`.
fn parse_difference(line: &str) -> Option<ActionDifference<'_>> {
    let (sign, words) = line.split_once(' ')?;
    parse_action(sign == "+", words)
}

/// Parses an action such as `start db on n1`.
fn parse_action(ours: bool, words: &str) -> Option<ActionDifference<'_>> {
    let mut words = words.split(' ');
    let (task, resource) = (words.next()?, words.next()?);
    let node = words.nth(1).unwrap_or_default();
    Some(ActionDifference { ours, task, resource, node })
}

/// Removes the instance number from a name.
fn base_name(id: &str) -> &str {
    id.split(':').next().unwrap_or(id)
}

impl DifferingCluster<'_, '_> {
    /// Returns the primitives with this name, ignoring instance numbers.
    fn primitives_named(&self, base: &str) -> Vec<ResourceIx> {
        let named = |at: &ResourceIx| self.facts[*at].is_primitive() && base_name(&self.facts[*at].id) == base;
        self.facts.all_resources().filter(named).collect()
    }

    /// Returns the clone whose instances have this name.
    fn clone_of(&self, base: &str) -> Option<ResourceIx> {
        self.facts.clone_of(*self.primitives_named(base).first()?)
    }

    fn has_difference(&self, ours: bool, task: &str, resource: &str) -> bool {
        self.lines.iter().any(|line| line.ours == ours && line.task == task && line.resource == resource)
    }

    /// Returns the stops that only Pacemaker plans.
    fn stops_by_pacemaker(&self) -> impl Iterator<Item = &ActionDifference<'_>> {
        self.lines.iter().filter(|line| !line.ours && line.task == "stop")
    }

    /// Returns `true` if paceline stops the resource on the node of `line`.
    fn is_stopped_on(&self, line: &ActionDifference<'_>) -> bool {
        self.schedule.actions.iter().any(|it| {
            let base = it.resource.as_deref().map(base_name);
            it.is_operation(OperationName::Stop) && base == Some(line.resource) && it.node.as_deref() == Some(line.node)
        })
    }

    fn all_differ_by(&self, ours: bool, task: &str) -> bool {
        self.lines.iter().all(|line| line.ours == ours && line.task.starts_with(task))
    }

    /// Returns `true` if `line` is about a remote node or its connection, and that connection is lost or changes.
    fn has_changed_connection(&self, line: &ActionDifference<'_>) -> bool {
        let mut remotes = self.facts.nodes.iter().filter(|node| node.is_remote());
        remotes.any(|node| {
            let changes = |task| self.plans_operation(task, &node.name);
            let on = node.connection.into_iter().flat_map(|connection| &self.facts[connection].on);
            let lost = !node.online || on.into_iter().any(|&on| self.facts[on].unclean);
            let stays = !lost && !["start", "stop", "migrate_to"].into_iter().any(changes);
            (node.name == line.node || node.name == line.resource) && !stays
        })
    }

    fn has_pending_node(&self) -> bool {
        self.facts.nodes.iter().any(|node| node.pending)
    }

    fn is_clone(&self, resource: ResourceIx) -> bool {
        self.facts[resource].is_clone()
    }

    /// Returns the groups in order sets with `require-all=false`, each with the resources that start after the set.
    fn groups_in_partial_sets(&self) -> Vec<(ResourceIx, &[ResourceIx])> {
        let gatherings = self.constraints.gatherings.iter();
        let all = gatherings.flat_map(|it| it.firsts.iter().map(|&first| (first, it.thens.as_slice())));
        all.filter(|(first, _)| self.facts[*first].is_group() || self.is_cloned_group(*first)).collect()
    }

    /// Returns order constraints whose actions a later constraint orders again, with another kind or symmetry.
    fn duplicate_orders(&self) -> impl Iterator<Item = &Order> {
        let orders = &self.constraints.orders;
        let same = |one: &Order, other: &Order| {
            (one.first, one.first_task, one.then, one.then_task)
                == (other.first, other.first_task, other.then, other.then_task)
                && (one.kind, one.symmetry) != (other.kind, other.symmetry)
        };
        orders
            .iter()
            .enumerate()
            .filter(move |(at, one)| orders[at + 1..].iter().any(|other| same(one, other)))
            .map(|it| it.1)
    }

    /// Returns `true` if `line` is about a primitive that belongs to `whole`.
    fn contains_resource(&self, whole: ResourceIx, line: &ActionDifference<'_>) -> bool {
        self.facts.primitives(whole).into_iter().any(|part| base_name(&self.facts[part].id) == line.resource)
    }

    /// Returns `true` if paceline runs this operation for the resource on any node.
    fn plans_operation(&self, task: &str, resource: &str) -> bool {
        let named = |id: &str| base_name(id) == resource;
        self.schedule
            .actions
            .iter()
            .any(|it| it.operation.pacemaker_name() == task && it.resource.as_deref().is_some_and(named))
    }

    /// Returns `true` if paceline's plan unfences the node.
    fn is_unfenced(&self, node: &str) -> bool {
        self.schedule
            .actions
            .iter()
            .any(|it| it.operation == ScheduledOperation::Unfence && it.node.as_deref() == Some(node))
    }

    fn is_cloned_group(&self, clone: ResourceIx) -> bool {
        self.is_clone(clone) && self.facts[clone].children.iter().any(|&child| self.facts[child].is_group())
    }
}

/// Returns `true` if fencing is enabled, but the last fence device was removed from the configuration.
fn last_device_removed(case: &DifferingCluster<'_, '_>) -> bool {
    let options = &case.facts.options;
    let removed = case.facts.resources.iter().any(|it| it.removed && it.fence_device);
    options.fencing_enabled && !options.fencing_possible && removed
}

/// Returns `true` if a difference is on a guest node whose VM starts after another resource.
fn in_waiting_guest(case: &DifferingCluster<'_, '_>) -> bool {
    let waits = |host: ResourceIx| {
        let mut orders = case.constraints.orders.iter();
        orders.any(|it| it.kind == OrderKind::Mandatory && case.facts.primitives(it.then).contains(&host))
    };
    case.facts.nodes.iter().filter(|node| !node.bundle).any(|guest| {
        let about = case.lines.iter().any(|line| line.node == guest.name);
        about && guest.container().is_some_and(waits)
    })
}

/// Returns `true` if Pacemaker calls agents in guest nodes that end when the node below them is fenced.
fn guest_lost_with_node(case: &DifferingCluster<'_, '_>) -> bool {
    let cut_off = |line: &ActionDifference<'_>| {
        let fence = |it: &ScheduledAction| {
            it.carrier == Carrier::Nobody && matches!(it.operation, ScheduledOperation::Fence(_))
        };
        case.schedule.actions.iter().any(|it| fence(it) && it.node.as_deref() == Some(line.node))
    };
    case.lines.iter().all(|line| !line.ours && cut_off(line))
}

/// Returns `true` if Pacemaker fences remote nodes without quorum.
fn remote_without_quorum(case: &DifferingCluster<'_, '_>) -> bool {
    let remote = |name: &str| case.facts.nodes.iter().any(|node| node.is_remote() && node.name == name);
    !case.facts.options.quorate
        && case.all_differ_by(false, "fence")
        && case.lines.iter().all(|line| remote(line.resource))
}

/// Returns `true` if all differences are about remote nodes whose connection is lost or changes.
fn connection_changes(case: &DifferingCluster<'_, '_>) -> bool {
    case.lines.iter().all(|line| case.has_changed_connection(line))
}

fn monitor_on_old_node(case: &DifferingCluster<'_, '_>) -> bool {
    case.all_differ_by(false, "monitor=") && case.lines.iter().all(|line| case.is_stopped_on(line))
}

/// Returns `true` if a probe or stop failed on one node while the resource runs well on another.
fn probe_failed_elsewhere(case: &DifferingCluster<'_, '_>) -> bool {
    let doubted = |line: &ActionDifference<'_>| {
        let parts = case.primitives_named(line.resource);
        parts.iter().flat_map(|&at| &case.facts[at].left_on).any(|(_, reason)| *reason != Reason::MigrationLeft)
    };
    case.lines.iter().any(doubted)
}

/// Returns `true` if Pacemaker monitors resources on nodes where they are not active.
fn monitor_without_start(case: &DifferingCluster<'_, '_>) -> bool {
    let idle = |line: &ActionDifference<'_>| {
        let node = case.facts.node_named(line.node);
        case.primitives_named(line.resource).iter().all(|&at| !case.facts[at].on.iter().any(|&on| Some(on) == node))
    };
    case.all_differ_by(false, "monitor=") && case.lines.iter().all(idle)
}

fn monitor_cancelled_before_stop(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    !line.ours && line.task.starts_with("cancel=") && case.is_stopped_on(line)
}

/// Returns `true` if Pacemaker repeats the pending start of a resource that may be active on several nodes.
fn ambiguous_pending_start(case: &DifferingCluster<'_, '_>) -> bool {
    let unclear = |line: &ActionDifference<'_>| {
        case.primitives_named(line.resource)
            .iter()
            .any(|&at| case.facts[at].start_pending && case.facts[at].on.len() > 1)
    };
    case.all_differ_by(false, "start") && case.lines.iter().all(unclear)
}

fn notifications_in_incomplete_clone(case: &DifferingCluster<'_, '_>) -> bool {
    let left = |part: ResourceIx| {
        let it = &case.facts[part];
        let named = |name: &Option<String>| name.as_deref() == Some(it.id.as_str());
        let acts = case
            .schedule
            .actions
            .iter()
            .any(|action| named(&action.resource) && action.is_operation(OperationName::Start));
        it.blocked.is_some() || !it.managed || (it.on.is_empty() && !acts)
    };
    let stuck = |line: &ActionDifference<'_>| {
        let clone = case.clone_of(line.resource);
        clone.is_some_and(|at| {
            (!line.ours || case.is_cloned_group(at)) && case.facts.primitives(at).into_iter().any(left)
        })
    };
    case.lines.iter().all(|line| line.task == "notify" && stuck(line))
}

/// Returns `true` if Pacemaker does not start a resource on its new node because of `multiple-active=stop_unexpected`.
fn new_node_with_stop_unexpected(case: &DifferingCluster<'_, '_>) -> bool {
    let unexpected = |&at: &ResourceIx| {
        let it = &case.facts[at];
        it.meta.multiple_active == MultipleActive::StopUnexpected && it.on.len() > 1
    };
    case.all_differ_by(true, "start")
        && case.lines.iter().all(|line| case.primitives_named(line.resource).iter().any(unexpected))
}

/// Returns `true` if a difference is about an unmanaged resource that failed on one of its nodes, or its dependents.
fn unmanaged_failed_on_one_node(case: &DifferingCluster<'_, '_>) -> bool {
    let unclear = |&at: &ResourceIx| {
        let it = &case.facts[at];
        !it.managed && it.on.len() > 1 && !it.failed_on.is_empty()
    };
    let follows = |line: &ActionDifference<'_>| {
        let mut all = case.constraints.colocations.iter();
        all.any(|of| {
            case.contains_resource(of.dependent, line) && case.facts.primitives(of.primary).iter().any(unclear)
        })
    };
    // The resource counts for the load of its current node, which decides between nodes with equal scores.
    let is_balanced = case.facts.options.placement_strategy != PlacementStrategy::Default;
    let changes_load = |line: &ActionDifference<'_>| {
        let nodes = case.facts.all_resources().filter(unclear).flat_map(|at| &case.facts[at].on);
        is_balanced && nodes.into_iter().any(|&on| case.facts[on].name == line.node)
    };
    case.lines.iter().any(|line| case.primitives_named(line.resource).iter().any(unclear) || follows(line))
        || case.lines.iter().all(changes_load)
}

/// Returns `true` if only Pacemaker restarts a container whose content failed on another node.
fn failure_outside_container(case: &DifferingCluster<'_, '_>) -> bool {
    let is_elsewhere = |&container: &ResourceIx| {
        let it = &case.facts[container];
        it.must_stop_on.iter().any(|(node, because)| *because == Reason::ContentFailed && !it.on.contains(node))
    };
    case.lines.iter().all(|line| !line.ours && case.primitives_named(line.resource).iter().any(is_elsewhere))
}

/// Returns `true` if Pacemaker starts a member of a group that needs more capacity than any node has.
fn group_without_room(case: &DifferingCluster<'_, '_>) -> bool {
    let is_too_large = |group: ResourceIx| {
        let members = || case.facts[group].children.iter().map(|&member| &case.facts[member].utilization);
        let need = |name: &String| members().filter_map(|it| it.get(name)).sum::<i64>();
        let fits = |node: &Node| {
            members()
                .flat_map(|it| it.keys())
                .all(|name| need(name) <= node.utilization.get(name).copied().unwrap_or(0))
        };
        case.facts[group].is_group() && !case.facts.nodes.iter().any(fits)
    };
    let mut starts = case.lines.iter().filter(|line| !line.ours && line.task == "start");
    case.facts.options.placement_strategy != PlacementStrategy::Default
        && starts
            .any(|line| case.primitives_named(line.resource).iter().any(|&at| is_too_large(case.facts.top_level(at))))
}

/// Returns `true` if only paceline monitors a migrated resource on its source node.
fn monitor_on_migration_source(case: &DifferingCluster<'_, '_>) -> bool {
    let left =
        |line: &ActionDifference<'_>| case.plans_operation("migrate_to", line.resource) && case.is_stopped_on(line);
    case.all_differ_by(true, "monitor=") && case.lines.iter().all(left)
}

/// Returns `true` if Pacemaker stops a resource although a resource that depends on it keeps running.
fn dependency_of_stuck_resource(case: &DifferingCluster<'_, '_>) -> bool {
    let stays = |&at: &ResourceIx| {
        !case.facts[at].on.is_empty() && !case.plans_operation("stop", base_name(&case.facts[at].id))
    };
    let needed = |line: &ActionDifference<'_>| {
        let mut orders = case.constraints.orders.iter().filter(|it| it.kind == OrderKind::Mandatory);
        orders.any(|it| case.contains_resource(it.first, line) && case.facts.primitives(it.then).iter().any(stays))
    };
    let blocked = case.facts.resources.iter().any(|it| it.blocked.is_some());
    blocked && case.stops_by_pacemaker().next().is_some() && case.lines.iter().all(|line| !line.ours && needed(line))
}

/// Returns `true` if Pacemaker starts a group member although a later, running member cannot stop first.
fn start_before_stuck_member(case: &DifferingCluster<'_, '_>) -> bool {
    let stuck = |&at: &ResourceIx| {
        let it = &case.facts[at];
        !it.on.is_empty() && (!it.managed || it.blocked.is_some())
    };
    let before = |line: &ActionDifference<'_>| {
        let member = case.primitives_named(line.resource).first().copied();
        let group = member.and_then(|at| case.facts[at].parent).filter(|&group| case.facts[group].is_group());
        let members = group.map_or(&[][..], |group| &case.facts[group].children);
        members.iter().skip_while(|&&at| Some(at) != member).any(stuck)
    };
    let comes = |line: &ActionDifference<'_>| !line.ours && (line.task == "start" || line.task.starts_with("monitor="));
    case.lines.iter().all(|line| comes(line) && before(line))
}

/// Returns `true` if Pacemaker restarts a fence device that does not unfence nodes while it unfences its node.
fn device_restarted_by_unfencing(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    let named = case.primitives_named(line.resource);
    let plain = named.first().is_some_and(|&at| case.facts[at].fence_device && !case.facts[at].unfences);
    !line.ours && plain && case.is_unfenced(line.node)
}

/// Returns `true` if all differences are about cloned groups with a colocation by node attribute.
fn cloned_group_by_attribute(case: &DifferingCluster<'_, '_>) -> bool {
    let group = |line: &ActionDifference<'_>| case.clone_of(line.resource).filter(|&clone| case.is_cloned_group(clone));
    let alike = |clone: ResourceIx| {
        let mut all = case.constraints.colocations.iter();
        all.any(|of| of.node_attribute.is_some() && (of.dependent == clone || of.primary == clone))
    };
    case.lines.iter().all(|line| group(line).is_some_and(alike))
}

/// Returns `true` if role changes differ because a promoted instance must run with a stopped, unmanaged resource.
fn promoted_with_unmanaged(case: &DifferingCluster<'_, '_>) -> bool {
    let alone = |at: ResourceIx| {
        let parts = case.facts.primitives(at);
        parts.iter().all(|&part| !case.facts[part].managed && case.facts[part].on.is_empty())
    };
    let stays_up = |line: &&ActionDifference<'_>| line.task == if line.ours { "demote" } else { "promote" };
    case.lines.iter().filter(stays_up).any(|line| {
        let clone = case.clone_of(line.resource);
        case.constraints.colocations.iter().any(|of| {
            let must = of.dependent_role == Some(Role::Promoted) && of.score.is_mandatory();
            must && Some(of.dependent) == clone && alone(of.primary)
        })
    })
}

/// Returns `true` if a constraint names a tag or template that includes a resource in a clone.
fn template_in_clone(case: &DifferingCluster<'_, '_>) -> bool {
    let all = &case.facts.situation.configuration.constraints;
    let cloned = |name: &String| {
        let several = constraint::name::is_tag_or_template(case.facts, name);
        several && constraint::name::resources(case.facts, name).into_iter().any(|at| case.is_clone(at))
    };
    all.locations.iter().any(|it| matches!(&it.subject, LocationSubject::Resource(name) if cloned(name)))
        || all.tickets.iter().any(|it| cloned(&it.resource))
        || all.colocations.iter().any(|it| cloned(&it.dependent) || cloned(&it.primary))
}

/// Returns `true` if capacities matter, and a differing resource has one of several mandatory colocations.
fn capacity_for_chain(case: &DifferingCluster<'_, '_>) -> bool {
    let must = |of: &&Colocation| of.score.is_mandatory() && !of.implied;
    let links = || case.constraints.colocations.iter().filter(must);
    let chained = |top: ResourceIx| links().filter(|of| of.dependent == top || of.primary == top).count();
    let room = case.facts.options.placement_strategy != PlacementStrategy::Default;
    let tops = case
        .lines
        .iter()
        .filter_map(|line| case.primitives_named(line.resource).first().map(|&at| case.facts.top_level(at)));
    room && links().count() > 1 && tops.into_iter().any(|top| chained(top) > 0)
}

fn has_duplicate_orders(case: &DifferingCluster<'_, '_>) -> bool {
    case.duplicate_orders().next().is_some()
}

fn optional_after_clone_min(case: &DifferingCluster<'_, '_>) -> bool {
    case.constraints.orders.iter().any(|order| order.kind != OrderKind::Mandatory && order.enough.is_some())
}

/// Returns `true` if a node is joining, and only paceline stops instances of clones that depend on another resource.
fn clone_with_waiting_primary(case: &DifferingCluster<'_, '_>) -> bool {
    let follows = |base: &str| {
        let clone = case.clone_of(base);
        case.constraints.colocations.iter().any(|of| Some(of.dependent) == clone && of.score.is_mandatory())
    };
    case.has_pending_node() && case.all_differ_by(true, "stop") && case.lines.iter().all(|line| follows(line.resource))
}

/// Returns `true` if all differing resources have an optional colocation with a promoted replica of a bundle.
fn near_promoted_replica(case: &DifferingCluster<'_, '_>) -> bool {
    let promoted = |of: &&Colocation| case.facts[of.primary].is_bundle() && of.primary_role == Some(Role::Promoted);
    let wishes: Vec<&Colocation> = case.constraints.colocations.iter().filter(promoted).collect();
    let about = |line: &ActionDifference<'_>| {
        wishes
            .iter()
            .any(|of| !of.score.is_mandatory() && !of.score.is_never() && case.contains_resource(of.dependent, line))
    };
    case.lines.iter().all(about)
}

/// Returns `true` if a promoted role has an optional colocation, and its promotions, demotions or monitors differ.
fn preference_of_promoted(case: &DifferingCluster<'_, '_>) -> bool {
    case.constraints.colocations.iter().any(|of| {
        let parts = case.facts.primitives(of.dependent);
        let bases: Vec<&str> = parts.iter().map(|&part| base_name(&case.facts[part].id)).collect();
        let about_roles = |line: &ActionDifference<'_>| {
            let role = matches!(line.task, "promote" | "demote") || line.task.starts_with("cancel=");
            role && bases.contains(&line.resource)
        };
        of.dependent_role == Some(Role::Promoted) && is_optional_score(of.score) && case.lines.iter().any(about_roles)
    })
}

fn is_optional_score(score: Score) -> bool {
    !score.is_mandatory() && !score.is_never()
}

/// Returns `true` if a differing resource has both mandatory and optional colocations.
fn mandatory_and_optional(case: &DifferingCluster<'_, '_>) -> bool {
    let colocations = &case.constraints.colocations;
    let ends = |resource: ResourceIx, must: bool| {
        let about = |end: ResourceIx| case.facts.top_level(end) == resource;
        colocations.iter().any(|of| is_optional_score(of.score) != must && (about(of.dependent) || about(of.primary)))
    };
    case.lines.iter().filter_map(|line| case.primitives_named(line.resource).first().copied()).any(|part| {
        let top = case.facts.top_level(part);
        ends(top, true) && ends(top, false)
    })
}

/// Returns `true` if Pacemaker unfences a node that is still joining.
fn unfencing_of_joining_node(case: &DifferingCluster<'_, '_>, line: &ActionDifference<'_>) -> bool {
    !line.ours && line.task == "fence" && case.facts.nodes.iter().any(|node| node.name == line.resource && node.pending)
}

/// Returns `true` if Pacemaker stops a resource that starts after one that is frozen by a lost ticket.
fn dependent_of_frozen(case: &DifferingCluster<'_, '_>) -> bool {
    let frozen = |at: ResourceIx| {
        case.constraints.tickets.iter().any(|rule| {
            let granted = case.facts.tickets.get(&rule.ticket).is_some_and(|it| it.granted);
            rule.resource == at && rule.loss_policy == LossPolicy::Freeze && !granted
        })
    };
    case.stops_by_pacemaker().any(|line| {
        let tops: Vec<ResourceIx> =
            case.primitives_named(line.resource).into_iter().map(|at| case.facts.top_level(at)).collect();
        case.constraints.orders.iter().any(|order| frozen(order.first) && tops.contains(&order.then))
    })
}

/// Returns `true` if only Pacemaker runs a resource that starts after a set with a group and `require-all=false`.
fn group_in_partial_set(case: &DifferingCluster<'_, '_>) -> bool {
    case.lines.iter().filter(|line| line.task == if line.ours { "stop" } else { "start" }).any(|line| {
        let parts = case.primitives_named(line.resource);
        let mut thens = case.groups_in_partial_sets().into_iter().flat_map(|(_, thens)| thens);
        thens.any(|&then| parts.iter().any(|&part| case.facts.top_level(part) == then))
    })
}

/// Returns `true` if all differences are about resources that must run together, and one of them depends on several.
fn dependent_of_several(case: &DifferingCluster<'_, '_>) -> bool {
    let musts = || case.constraints.colocations.iter().filter(|of| of.score.is_mandatory());
    let top = |at: ResourceIx| case.facts.top_level(at);
    let several = |of: &&Colocation| {
        let another = |other: &Colocation| other.dependent == of.dependent && other.primary != of.primary;
        !of.implied && top(of.primary) != top(of.dependent) && musts().any(another)
    };
    musts().filter(several).any(|of| {
        let mut together = vec![top(of.dependent)];
        let mut at = 0;
        while let Some(&here) = together.get(at) {
            let ends = musts().map(|of| (top(of.dependent), top(of.primary)));
            let next = ends.filter_map(|(one, other)| match here {
                _ if here == one => Some(other),
                _ if here == other => Some(one),
                _ => None,
            });
            let new: Vec<ResourceIx> = next.filter(|next| !together.contains(next)).collect();
            together.extend(new);
            at += 1;
        }
        case.lines.iter().all(|line| together.iter().any(|&it| case.contains_resource(it, line)))
    })
}

/// Returns `true` if two resources must run together and must not run together.
fn contradictory_colocations(case: &DifferingCluster<'_, '_>) -> bool {
    let all = &case.constraints.colocations;
    let ends = |of: &Colocation| (of.dependent.min(of.primary), of.dependent.max(of.primary));
    let musts = || all.iter().filter(|of| of.score.is_mandatory());
    all.iter().filter(|of| of.score.is_never()).any(|apart| musts().any(|must| ends(must) == ends(apart)))
}

/// Returns `true` if a resource prefers to run apart from the differing ones, and has negative scores for some nodes.
fn avoidance_with_one_node_left(case: &DifferingCluster<'_, '_>) -> bool {
    let shuns = |at: ResourceIx| {
        let mut all = case.constraints.locations.iter();
        all.any(|it| it.resource == at && it.nodes.iter().any(|(_, score)| score.value() < 0))
    };
    case.constraints.colocations.iter().any(|of| {
        let about = |line: &ActionDifference<'_>| {
            case.primitives_named(line.resource).iter().any(|&at| case.facts.top_level(at) == of.primary)
        };
        is_optional_score(of.score) && of.score.value() < 0 && shuns(of.dependent) && case.lines.iter().all(about)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::comparison::{AVOIDED_TRANSITION, SECOND_CHANCE};
    use crate::peer::ENDLESS_PLAN;

    #[test]
    fn every_class_has_its_reason_and_every_reason_a_class() {
        let document = include_str!("../peer-differences.md");
        let rows = document.lines().filter_map(|line| line.strip_prefix("| ")?.split(" | ").next());
        let mut written: Vec<&str> = rows.filter(|name| *name != "class").collect();
        let orders = order::ORDER_CLASSES.iter().map(|class| class.name);
        let mut known: Vec<&str> = CLASSES
            .iter()
            .map(|class| class.name)
            .chain(orders)
            .chain(ACTION_CLASSES.iter().map(|class| class.name))
            .chain(prediction::PREDICTIONS.iter().map(|class| class.name))
            .chain([FAILED_ASSERTION, NO_ANSWER, ENDLESS_PLAN, AVOIDED_TRANSITION, SECOND_CHANCE])
            .collect();
        written.sort_unstable();
        known.sort_unstable();
        known.dedup();
        assert_eq!(written, known);
    }

    #[test]
    fn differences_are_read() {
        let line = parse_difference("- monitor=10000 db on n1").expect("well-formed");
        assert!(!line.ours);
        assert_eq!((line.task, line.resource, line.node), ("monitor=10000", "db", "n1"));
    }
}
