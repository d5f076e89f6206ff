//! Starts and promotions that wait for a failed, unmanaged resource. The scheduler counts it as started, because it may
//! be active and gets no actions. But a database must not start on a file system whose probe has failed.

use crate::schedule::{ActionKind, performed};
use config::{OperationName, OrderKind};
use scheduler::facts::Facts;
use scheduler::graph::Task;
use scheduler::index::ResourceIx;
use scheduler::role::Role;
use scheduler::word::without_instance_number;

/// Mandatory order after a failed, unmanaged primitive.
pub(super) struct FailedPrerequisite<'f> {
    first: &'f str,
    /// Node on which `first` has failed.
    node: &'f str,
    /// `true` if another instance can serve the dependents on other nodes.
    has_substitute: bool,
    then: Vec<&'f str>,
    operation: OperationName,
}

/// Returns the orders that cannot be met, from constraints and groups.
pub(super) fn failed_prerequisites<'f>(facts: &'f Facts<'_>) -> Vec<FailedPrerequisite<'f>> {
    let failed =
        Vec::from_iter(facts.all_resources().filter(|&it| !facts[it].managed && !facts[it].failed_on.is_empty()));
    if failed.is_empty() {
        return Vec::new();
    }
    let constraints = scheduler::constraint::resolve(facts);
    let orders = constraints.orders.iter().filter(|it| it.mandatory || it.kind == OrderKind::Mandatory);
    let orders = orders.map(|it| (it.first, it.first_task, it.then, it.then_task));
    let groups = facts.resources.iter().filter(|it| it.is_group() && it.meta.ordered);
    let members = groups.flat_map(|it| it.children.windows(2)).map(|it| (it[0], Task::Start, it[1], Task::Start));
    let name = |it: ResourceIx| without_instance_number(&facts[it].id);
    let mut found = Vec::new();
    for (first, first_task, then, then_task) in orders.chain(members) {
        let operation = match (first_task, then_task) {
            (Task::Start | Task::Promote, Task::Start) => OperationName::Start,
            (Task::Start | Task::Promote, Task::Promote) => OperationName::Promote,
            _ => continue,
        };
        for &part in failed.iter().filter(|&&it| facts.ancestors(it).any(|it| it == first)) {
            // Next to a failed primary, no replica is promoted.
            let blocks_promotion = first_task == Task::Promote && facts[part].role == Role::Promoted;
            let can_serve = |it: ResourceIx| {
                let mut healthy = facts[it].roles_on.iter().filter(|(node, _)| !facts[it].failed_on.contains(node));
                healthy.any(|(_, role)| !blocks_promotion || *role == Role::Promoted)
            };
            let mut instances =
                facts.primitives(facts.top_level(part)).into_iter().filter(|&it| name(it) == name(part));
            // A member of a cloned group needs only the instance on its own node.
            let has_substitute = instances.any(can_serve) || facts.clone_of(first).is_some();
            let tops = [first, then].map(|it| facts.top_level(it));
            let mut colocations = constraints.colocations.iter().filter(|it| it.score.is_mandatory());
            let needs_local_copy = tops[0] == tops[1]
                || tops.iter().all(|&it| facts[it].is_clone()) && facts[tops[1]].meta.interleave
                || colocations.any(|it| [it.primary, it.dependent].map(|it| facts.top_level(it)) == tops);
            if has_substitute && !needs_local_copy {
                continue;
            }
            found.extend(facts[part].failed_on.iter().map(|&node| FailedPrerequisite {
                first: name(part),
                node: &facts[node].name,
                has_substitute,
                then: facts.primitives(then).into_iter().map(name).collect(),
                operation,
            }));
        }
    }
    found
}

/// Returns a reason to wait if the action must follow one of the `failed` resources.
pub(super) fn waits_for_prerequisite(failed: &[FailedPrerequisite<'_>], kind: &ActionKind) -> Option<String> {
    let operation = performed(kind)?;
    let FailedPrerequisite { first, node, .. } = failed.iter().find(|it| {
        it.operation == operation.name
            && it.then.contains(&operation.resource.base_name())
            && (!it.has_substitute || it.node == operation.node.as_str())
    })?;
    Some(format!(
        "it needs {first}, which has failed on {node} and is unmanaged; correct the cause, then run: paceline resource \
         cleanup {first}"
    ))
}
