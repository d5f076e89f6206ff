//! Starts and promotions that wait for a failed, unmanaged resource. The scheduler counts it as started, because it may
//! be active and gets no actions. But a database must not start on a file system whose probe has failed.

use crate::schedule::{ActionKind, Wait, configured_name, performed};
use cib::Cib;
use config::{NodeId, OperationName, OrderKind};
use scheduler::constraint::Constraints;
use scheduler::facts::Facts;
use scheduler::graph::Task;
use scheduler::index::ResourceIx;
use scheduler::role::Role;
use scheduler::word::without_instance_number;
use std::borrow::Cow;

/// Mandatory order after a failed, unmanaged primitive.
pub(in crate::planning) struct FailedPrerequisite<'f> {
    first: &'f str,
    /// Node on which `first` has failed.
    pub(in crate::planning) node: &'f str,
    /// `true` if another instance can serve the dependents on other nodes.
    pub(in crate::planning) has_substitute: bool,
    pub(in crate::planning) then: Vec<&'f str>,
    pub(in crate::planning) operation: OperationName,
}

/// Adds the failures of which the scheduler is not told: see [`cib::History::was_left_failing`].
pub(in crate::planning) fn with_last_failures<'f, 's>(facts: &'f Facts<'s>, cib: &Cib) -> Cow<'f, Facts<'s>> {
    let mut all = Cow::Borrowed(facts);
    for (node, status) in cib.status.nodes.online() {
        for (id, _) in status.resources.eventful().filter(|(_, it)| it.was_left_failing) {
            let Some(at) = facts.node_named(node.as_str()) else { continue };
            for failed in all.to_mut().resources.iter_mut().filter(|it| it.base == id.as_str() && it.on.contains(&at)) {
                failed.failed_on.push(at);
                failed.managed = false;
            }
        }
    }
    all
}

/// Returns the orders that cannot be met, from constraints and groups.
pub(in crate::planning) fn failed_prerequisites<'f>(facts: &'f Facts<'_>) -> Vec<FailedPrerequisite<'f>> {
    let failed =
        Vec::from_iter(facts.all_resources().filter(|&it| !facts[it].managed && !facts[it].failed_on.is_empty()));
    if failed.is_empty() {
        return Vec::new();
    }
    let constraints = scheduler::constraint::resolve(facts);
    let orders = constraints.orders.iter().filter(|it| it.mandatory || it.kind == OrderKind::Mandatory);
    let orders = orders.map(|it| (it.first, it.first_task, it.then, it.then_task, it.enough.unwrap_or(1)));
    let groups = facts.resources.iter().filter(|it| it.is_group() && it.meta.ordered);
    let members = groups.flat_map(|it| it.children.windows(2)).map(|it| (it[0], Task::Start, it[1], Task::Start, 1));
    let sets = constraints.gatherings.iter().filter(|set| {
        let works = |first: &&ResourceIx| {
            facts
                .primitives(**first)
                .into_iter()
                .all(|it| healthy_copies(facts, it, set.first_task == Task::Promote) > 0)
        };
        set.kind == OrderKind::Mandatory && set.firsts.iter().filter(works).count() < set.enough as usize
    });
    let sets = sets.flat_map(|set| set.firsts.iter().map(move |&first| (set, first)));
    let sets = sets
        .flat_map(|(set, first)| set.thens.iter().map(move |&then| (first, set.first_task, then, set.then_task, 1)));
    let mut found = Vec::new();
    for (first, first_task, then, then_task, enough) in orders.chain(members).chain(sets) {
        let operation = match (first_task, then_task) {
            (Task::Start | Task::Promote, Task::Start) => OperationName::Start,
            (Task::Start | Task::Promote, Task::Promote) => OperationName::Promote,
            _ => continue,
        };
        for &part in failed.iter().filter(|&&it| facts.ancestors(it).any(|it| it == first)) {
            // Next to a failed primary, no replica is promoted.
            let needs_primary = first_task == Task::Promote && facts[part].role == Role::Promoted;
            // A member of a cloned group needs only the instance on its own node.
            let has_substitute =
                healthy_copies(facts, part, needs_primary) >= enough as usize || facts.clone_of(first).is_some();
            if !has_substitute || needs_local_copy(facts, &constraints, first, then) {
                found.extend(facts[part].failed_on.iter().map(|&node| FailedPrerequisite {
                    first: name(facts, part),
                    node: &facts[node].name,
                    has_substitute,
                    then: facts.primitives(then).into_iter().map(|it| name(facts, it)).collect(),
                    operation,
                }));
            }
        }
    }
    found
}

fn name<'f>(facts: &'f Facts<'_>, resource: ResourceIx) -> &'f str {
    without_instance_number(&facts[resource].id)
}

/// Counts the copies of a primitive that run without a failure, in all instances of its clone.
fn healthy_copies(facts: &Facts<'_>, part: ResourceIx, needs_primary: bool) -> usize {
    let all = facts.primitives(facts.top_level(part)).into_iter().filter(|&it| name(facts, it) == name(facts, part));
    let healthy =
        all.flat_map(|it| facts[it].roles_on.iter().filter(move |(node, _)| !facts[it].failed_on.contains(node)));
    healthy.filter(|(_, role)| !needs_primary || *role == Role::Promoted).count()
}

fn needs_local_copy(facts: &Facts<'_>, constraints: &Constraints, first: ResourceIx, then: ResourceIx) -> bool {
    let tops = [first, then].map(|it| facts.top_level(it));
    let mut colocations = constraints.colocations.iter().filter(|it| it.score.is_mandatory());
    tops[0] == tops[1]
        || tops.iter().all(|&it| facts[it].is_clone()) && facts[tops[1]].meta.interleave
        || colocations.any(|it| [it.primary, it.dependent].map(|it| facts.top_level(it)) == tops)
}

/// Returns a reason to wait if the action must follow one of the `failed` resources.
pub(in crate::planning) fn waits_for_prerequisite(
    failed: &[FailedPrerequisite<'_>],
    kind: &ActionKind,
) -> Option<Wait> {
    let operation = performed(kind)?;
    let FailedPrerequisite { first, node, .. } = failed.iter().find(|it| {
        it.operation == operation.name
            && it.then.contains(&operation.resource.base_name())
            && (!it.has_substitute || it.node == operation.node.as_str())
    })?;
    Some(Wait::Prerequisite(configured_name(first)?, NodeId::new(node).ok()?))
}
