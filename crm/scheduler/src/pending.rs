//! Operations without a result, and the actions that must wait for them.
//!
//! A plan is based on results. While a service is being started, stopped, promoted or moved, neither its old nor its
//! new state is certain, so related actions must wait. The result leads to a new plan.
//!
//! | an action waits for    | if it is related by                                                         |
//! |------------------------|-----------------------------------------------------------------------------|
//! | any operation          | the same resource, or another instance of it                                |
//! | a change of state      | an order constraint, in either direction; the same group. A start after     |
//! |                        | some instances of a clone does not wait for the others                      |
//! | a live migration       | a colocation, in either direction: the final node is not known yet          |
//!
//! Monitors and probes do not wait for those on other nodes.
//!
//! Indirect relations need no rule. If A must start before B and B before C, then B and C are stopped while A starts.
//! The start of B waits for A, and the start of C follows that of B.

use crate::constraint::{self, Constraints, OrderSymmetry};
use crate::facts::Facts;
use crate::graph::{Carrier, Task};
use crate::index::{NodeIx, ResourceIx};
use crate::schedule::ScheduledAction;
use crate::situation::OperationStatus;
use config::OperationName;
use std::collections::{BTreeMap, BTreeSet};

/// Instances, by clone and node, for whose operations neither the other instances wait, nor the resources that depend
/// on the promoted role.
pub type PassedInstances = BTreeMap<(ResourceIx, NodeIx), Passing>;

/// Actions of other instances that pass a slow one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passing {
    /// All actions.
    All,
    /// All but the promotion, for which the agent may need the slow instance.
    ExceptPromotion,
}

/// Operation for which an action waits, with the names of its resource and node.
pub type Unfinished = (OperationName, String, String);

/// Operation without a result.
struct PendingOperation {
    resource: ResourceIx,
    node: NodeIx,
    operation: OperationName,
    passing: Option<Passing>,
}

impl PendingOperation {
    fn changes_state(&self) -> bool {
        !matches!(self.operation, OperationName::Monitor | OperationName::Notify)
    }

    /// Returns `true` if an order that needs this `task` of only some instances handles the operation itself. It counts
    /// pending starts, but would take a pending promotion for a finished one.
    fn is_counted_by(&self, task: Task) -> bool {
        self.operation == OperationName::Start || self.operation == OperationName::Promote && task != Task::Promote
    }

    fn is_migration(&self) -> bool {
        matches!(self.operation, OperationName::MigrateTo | OperationName::MigrateFrom)
    }

    fn describe(&self, facts: &Facts<'_>) -> Unfinished {
        (self.operation, facts[self.resource].base.clone(), facts[self.node].name.clone())
    }
}

/// Returns the actions that must wait, by index, with the cause. `answering` contains the nodes that can still report
/// results, without nodes that are lost or will be fenced.
#[must_use]
pub fn waiting_actions(
    facts: &Facts<'_>,
    actions: &[ScheduledAction],
    answering: &BTreeSet<&str>,
    passed: &PassedInstances,
) -> BTreeMap<usize, Unfinished> {
    let orders = pending_operations(facts, answering, passed);
    if orders.is_empty() {
        return BTreeMap::new();
    }
    let mut same: BTreeMap<&str, Vec<&PendingOperation>> = BTreeMap::new();
    orders.iter().for_each(|order| same.entry(&facts[order.resource].base).or_default().push(order));
    let related = related_primitives(facts, &constraint::resolve(facts), &orders);
    let by_id: BTreeMap<&str, ResourceIx> =
        facts.all_resources().map(|resource| (facts[resource].id.as_str(), resource)).collect();
    let because = |action: &ScheduledAction| {
        if action.carrier == Carrier::Nobody || action.carrier == Carrier::Fencing {
            return None;
        }
        let resource = *by_id.get(action.resource.as_deref()?)?;
        let delays = |it: &&&PendingOperation| {
            let are_monitors = it.operation == OperationName::Monitor && action.is_operation(OperationName::Monitor);
            !are_monitors
                && it
                    .passing
                    .is_none_or(|it| it == Passing::ExceptPromotion && action.is_operation(OperationName::Promote))
                || action.node.as_ref() == Some(&facts[it.node].name)
        };
        if let Some(order) = same.get(facts[resource].base.as_str()).into_iter().flatten().find(delays) {
            return Some(order.describe(facts));
        }
        let here =
            |at: &&PendingRelation| at.on.is_none_or(|node| Some(facts[node].name.as_str()) == action.node.as_deref());
        let order =
            related.get(&resource).filter(|_| !action.is_operation(OperationName::Monitor))?.iter().find(here)?;
        Some(orders[order.to].describe(facts))
    };
    actions.iter().enumerate().filter_map(|(at, action)| Some((at, because(action)?))).collect()
}

fn pending_operations(
    facts: &Facts<'_>,
    answering: &BTreeSet<&str>,
    passed: &PassedInstances,
) -> Vec<PendingOperation> {
    let mut orders = Vec::new();
    for resource in facts.all_resources().filter(|resource| facts[*resource].is_primitive()) {
        for (node, history) in &facts[resource].history {
            let pending = history.operations.iter().filter(|it| it.status == OperationStatus::Pending);
            let pending = pending.filter(|_| answering.contains(facts[*node].name.as_str()));
            let passing = || passed.get(&(facts.clone_of(resource)?, *node)).copied();
            orders.extend(pending.map(|it| PendingOperation {
                resource,
                node: *node,
                operation: it.name,
                passing: passing(),
            }));
        }
    }
    orders
}

/// Relation of a resource to a pending operation.
struct PendingRelation {
    /// Index in the list of pending operations.
    to: usize,
    /// Node to which the relation is limited, if any.
    on: Option<NodeIx>,
}

/// Returns the primitives that constraints and groups relate to resources with a pending change of state.
fn related_primitives(
    facts: &Facts<'_>,
    constraints: &Constraints,
    orders: &[PendingOperation],
) -> BTreeMap<ResourceIx, Vec<PendingRelation>> {
    let mut related: BTreeMap<ResourceIx, Vec<PendingRelation>> = BTreeMap::new();
    for (to, order) in orders.iter().enumerate().filter(|(_, order)| order.changes_state()) {
        let around: Vec<ResourceIx> = facts.ancestors(order.resource).collect();
        // Constraints on the child of an anonymous clone refer to its first instance.
        let is_meant = |end: ResourceIx| around.iter().any(|&it| it == end || facts[it].base == facts[end].base);
        let mut add = |whole: ResourceIx, on: Option<NodeIx>| {
            facts.each_primitive(whole, &mut |it| related.entry(it).or_default().push(PendingRelation { to, on }));
        };
        around.iter().filter(|it| facts[**it].is_group()).for_each(|group| add(*group, None));
        for it in &constraints.orders {
            let side_by_side = facts[it.first].is_clone() && facts[it.then].is_clone();
            let on = (side_by_side && facts[it.then].meta.interleave).then_some(order.node);
            let needed = if it.symmetry == OrderSymmetry::Inverse { it.then } else { it.first };
            if it.enough.is_some() && order.is_counted_by(it.first_task) && is_meant(needed) {
                continue;
            }
            let own_task = if is_meant(it.first) { it.first_task } else { it.then_task };
            if order.passing.is_some() && matches!(own_task, Task::Promote | Task::Demote) {
                continue;
            }
            match (is_meant(it.first), is_meant(it.then)) {
                (true, _) => add(it.then, on),
                (_, true) => add(it.first, on),
                _ => {}
            }
        }
        for it in &constraints.gatherings {
            if it.firsts.iter().any(|first| is_meant(*first)) {
                let thens = it.thens.iter().filter(|_| !order.is_counted_by(it.first_task));
                thens.for_each(|then| add(*then, None));
            } else if it.thens.iter().any(|then| is_meant(*then)) {
                it.firsts.iter().for_each(|first| add(*first, None));
            }
        }
        for it in constraints.colocations.iter().filter(|_| order.is_migration()) {
            match (is_meant(it.dependent), is_meant(it.primary)) {
                (true, _) => add(it.primary, None),
                (_, true) => add(it.dependent, None),
                _ => {}
            }
        }
    }
    related
}
