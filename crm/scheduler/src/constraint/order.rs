//! Order constraints: resolves names, splits sets into pairs and adds reverse orders.

use super::{Constraints, Order, OrderSymmetry, PartialSetOrder, circle, mirror, name};
use crate::facts::Facts;
use crate::graph::Task;
use crate::index::ResourceIx;
use crate::reason;
use crate::situation::{self, DroppedOrder, OrderAction, OrderKind, ResourceSet};
use std::collections::BTreeSet;

/// Resolves all configured orders, except the weakest one of each cycle.
pub(crate) fn resolve(facts: &Facts<'_>, constraints: &mut Constraints) {
    resolve_except(facts, &BTreeSet::new(), constraints);
    if circle::may_have_cycle(facts, constraints) {
        let dropped = facts.situation.configuration.dropped_orders();
        if !dropped.is_empty() {
            constraints.orders.clear();
            constraints.gatherings.clear();
            resolve_except(facts, &dropped.iter().map(|it| it.order).collect(), constraints);
            constraints.warnings.extend(dropped.iter().map(|it| dropped_sentence(facts, it)));
        }
    }
    mirror::relax_mirrored_stops(facts, &mut constraints.orders);
}

/// Resolves all orders except those in `dropped`, which contains indexes in the configuration.
fn resolve_except(facts: &Facts<'_>, dropped: &BTreeSet<usize>, constraints: &mut Constraints) {
    let all = facts.situation.configuration.constraints.orders.iter().enumerate();
    for (_, written) in all.filter(|(at, _)| !dropped.contains(at)) {
        let mut one = OrderResolver { facts, written, constraints };
        if written.sets.is_empty() {
            one.resolve_pair();
        } else {
            one.resolve_sets();
        }
    }
}

fn dropped_sentence(facts: &Facts<'_>, dropped: &DroppedOrder) -> String {
    let order = &facts.situation.configuration.constraints.orders[dropped.order];
    let path = dropped.would_close.path();
    format!(
        "{} is ignored: {path} would wait for each other; remove one of their order constraints",
        reason::describe_constraint("order", &order.id)
    )
}

/// Returns the task for an action in a constraint.
fn task_for(action: OrderAction) -> Task {
    match action {
        OrderAction::Start => Task::Start,
        OrderAction::Stop => Task::Stop,
        OrderAction::Promote => Task::Promote,
        OrderAction::Demote => Task::Demote,
    }
}

/// Returns the task that reverses another one.
#[must_use]
pub(crate) fn reverse_task(task: Task) -> Task {
    match task {
        Task::Start => Task::Stop,
        Task::Stop => Task::Start,
        Task::Promote => Task::Demote,
        Task::Demote => Task::Promote,
        other => other,
    }
}

/// Returns the resources that names in a constraint refer to. Unknown names refer to none.
fn resolve_names<'n>(facts: &Facts<'_>, names: impl IntoIterator<Item = &'n String>) -> Vec<ResourceIx> {
    names.into_iter().flat_map(|written| name::resources(facts, written)).collect()
}

/// Order constraint that is being resolved.
struct OrderResolver<'r, 'a> {
    facts: &'r Facts<'a>,
    written: &'r situation::OrderConstraint,
    constraints: &'r mut Constraints,
}

/// Set of an order constraint, with resolved names, its action and its strictness.
struct OrderSet<'r> {
    set: &'r ResourceSet,
    members: Vec<ResourceIx>,
    task: Task,
    sequential: bool,
    all: bool,
    kind: OrderKind,
}

impl OrderResolver<'_, '_> {
    /// Adds the order of two resources. A tag or template counts as an unordered set.
    fn resolve_pair(&mut self) {
        let (first_task, then_task) = (task_for(self.written.first_action), task_for(self.written.then_action));
        let firsts = resolve_names(self.facts, [&self.written.first]);
        let thens = resolve_names(self.facts, [&self.written.then]);
        if !self.written.require_all && firsts.len() > 1 {
            self.add_partial_order(self.written.id.clone(), (&firsts, first_task), (&thens, then_task), thens.len());
            return;
        }
        for &first in &firsts {
            for &then in &thens {
                self.add_order(self.written.kind, (first, first_task), (then, then_task));
            }
        }
    }

    /// Returns the number of instances of a clone that are sufficient for the order; `None` if all are required.
    fn sufficient_instances(&self, first: ResourceIx, first_task: Task) -> Option<u32> {
        if !self.facts[first].is_clone() || !matches!(first_task, Task::Start | Task::Promote) {
            return None;
        }
        let least = u32::try_from(self.facts[first].meta.clone_min).unwrap_or(0);
        if least > 0 {
            return Some(least);
        }
        (!self.written.require_all).then_some(1)
    }

    /// Adds the orders inside sets and between consecutive sets.
    fn resolve_sets(&mut self) {
        let written = self.written;
        let parts: Vec<OrderSet<'_>> = written
            .sets
            .iter()
            .map(|set| OrderSet {
                set,
                members: resolve_names(self.facts, &set.members),
                task: task_for(set.action.unwrap_or(written.first_action)),
                sequential: set.sequential,
                all: set.require_all,
                kind: set.kind.unwrap_or(written.kind),
            })
            .filter(|part| !part.members.is_empty())
            .collect();
        for part in &parts {
            if part.kind == OrderKind::Serialize {
                // The actions of the members run one at a time, in any order.
                for (at, &one) in part.members.iter().enumerate() {
                    for &other in &part.members[at + 1..] {
                        self.add_order(part.kind, (one, part.task), (other, part.task));
                    }
                }
            } else if part.sequential {
                for neighbours in part.members.windows(2) {
                    self.add_order(part.kind, (neighbours[0], part.task), (neighbours[1], part.task));
                }
            }
        }
        for neighbours in parts.windows(2) {
            self.add_between_sets(&neighbours[0], &neighbours[1]);
        }
    }

    /// Orders two sets. If they are sequential, only the last member of the first and the first of the second count.
    fn add_between_sets(&mut self, first: &OrderSet<'_>, then: &OrderSet<'_>) {
        if !first.all {
            let undone_last = if then.sequential { 1 } else { then.members.len() };
            let id = first.set.id.clone();
            self.add_partial_order(id, (&first.members, first.task), (&then.members, then.task), undone_last);
            return;
        }
        let last = first.members.len() - 1;
        let firsts = if first.sequential { &first.members[last..] } else { &first.members[..] };
        let thens = if then.sequential { &then.members[..1] } else { &then.members[..] };
        for &one in firsts {
            for &other in thens {
                self.add_order(self.written.kind, (one, first.task), (other, then.task));
            }
        }
    }

    /// Adds an order for which one member of the first set is sufficient.
    fn add_partial_order(
        &mut self,
        id: String,
        first: (&[ResourceIx], Task),
        then: (&[ResourceIx], Task),
        undone_last: usize,
    ) {
        let ((firsts, first_task), (thens, then_task)) = (first, then);
        self.constraints.gatherings.push(PartialSetOrder {
            id,
            kind: self.written.kind,
            symmetry: if self.written.symmetrical { OrderSymmetry::Symmetric } else { OrderSymmetry::Asymmetric },
            firsts: firsts.to_vec(),
            first_task,
            thens: thens.to_vec(),
            undone_last: thens[..undone_last.min(thens.len())].to_vec(),
            then_task,
            enough: 1,
        });
    }

    /// Adds the order of two resources and, if it is symmetrical, the reverse.
    fn add_order(&mut self, kind: OrderKind, first: (ResourceIx, Task), then: (ResourceIx, Task)) {
        if first.0 == then.0 {
            return;
        }
        let id = &self.written.id;
        let enough = self.sufficient_instances(first.0, first.1);
        let symmetry = if self.written.symmetrical { OrderSymmetry::Symmetric } else { OrderSymmetry::Asymmetric };
        self.constraints.orders.push(new_order(id, kind, symmetry, first, then, enough));
        if self.written.symmetrical {
            let (first, then) = ((then.0, reverse_task(then.1)), (first.0, reverse_task(first.1)));
            self.constraints.orders.push(new_order(id, kind, OrderSymmetry::Inverse, first, then, enough));
        }
    }
}

fn new_order(
    id: &str,
    kind: OrderKind,
    symmetry: OrderSymmetry,
    first: (ResourceIx, Task),
    then: (ResourceIx, Task),
    enough: Option<u32>,
) -> Order {
    Order {
        id: id.to_owned(),
        kind,
        mandatory: kind == OrderKind::Mandatory,
        symmetry,
        first: first.0,
        first_task: first.1,
        then: then.0,
        then_task: then.1,
        enough,
    }
}
