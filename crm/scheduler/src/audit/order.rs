//! Audit rule: actions follow the order constraints and the order of groups.

mod stuck;

use super::case::{Case, StepVerb, SubjectStep};
use super::graph::PrecedenceSearch;
use super::scope::ConstraintNames;
use super::violation::{AuditRule, Violation};
use crate::graph::Carrier;
use crate::role::Role;
use crate::situation::{OrderAction, OrderConstraint, OrderKind, ResourceSet};
use std::collections::BTreeSet;

pub(super) fn check(
    case: &Case<'_>,
    scope: &ConstraintNames<'_>,
    before: &mut PrecedenceSearch<'_>,
    found: &mut Vec<Violation>,
) {
    let from = found.len();
    check_kept_orders(case, scope, before, &BTreeSet::new(), found);
    if found.len() == from {
        return;
    }
    // If order constraints form a cycle, some cannot be kept. The configuration determines which ones are dropped.
    let dropped = case.situation.configuration.dropped_orders();
    if !dropped.is_empty() {
        found.truncate(from);
        check_kept_orders(case, scope, before, &dropped.iter().map(|it| it.order).collect(), found);
    }
}

/// Checks all orders except the dropped ones.
fn check_kept_orders(
    case: &Case<'_>,
    scope: &ConstraintNames<'_>,
    before: &mut PrecedenceSearch<'_>,
    dropped: &BTreeSet<usize>,
    found: &mut Vec<Violation>,
) {
    let mut pairs = OrderCheck { case, scope, before, is_optional: false, found };
    pairs.check_groups();
    let orders = case.situation.configuration.constraints.orders.iter().enumerate();
    for (_, order) in orders.filter(|(at, _)| !dropped.contains(at)) {
        pairs.check_constraint(order);
    }
}

/// One side of an order: an action on these primitives.
#[derive(Clone, Copy)]
struct OrderSide<'s> {
    verb: StepVerb,
    primitives: &'s [usize],
}

/// Steps on both sides of an order that are compared.
#[derive(Clone, Copy)]
enum StepPairing {
    /// All steps.
    Any,
    /// Steps on the same node.
    Node,
    /// Steps of the same group instance.
    Instance,
}

impl StepPairing {
    fn pairs(self, case: &Case<'_>, first: &SubjectStep, then: &SubjectStep) -> bool {
        let number = |step: &SubjectStep| {
            let name = case.action(step).resource.as_deref();
            name.and_then(|name| name.rsplit_once(':')).map(|(_, number)| number)
        };
        match self {
            StepPairing::Any => true,
            StepPairing::Node => first.node == then.node,
            StepPairing::Instance => number(first) == number(then),
        }
    }
}

struct OrderCheck<'p, 'c, 'g, 'a> {
    case: &'c Case<'a>,
    scope: &'c ConstraintNames<'a>,
    before: &'p mut PrecedenceSearch<'g>,
    /// `true` if the current order is optional: it applies only if both actions are planned.
    is_optional: bool,
    found: &'p mut Vec<Violation>,
}

impl OrderCheck<'_, '_, '_, '_> {
    /// Checks that group members start in order and stop in reverse order.
    fn check_groups(&mut self) {
        let primitives = &self.case.subjects.primitives;
        for (at, pair) in primitives.windows(2).enumerate() {
            let (Some((group, _)), Some((next, _))) = (pair[0].group, pair[1].group) else { continue };
            if !std::ptr::eq(group, next) || !pair[0].meta.ordered() {
                continue;
            }
            let (first, then) = ([at], [at + 1]);
            let side = |verb, primitives| OrderSide { verb, primitives };
            let same = if pair[0].clone.is_some() { StepPairing::Instance } else { StepPairing::Any };
            self.check_steps(&group.id, side(StepVerb::Start, &first), side(StepVerb::Start, &then), same);
            self.check_steps(&group.id, side(StepVerb::Stop, &then), side(StepVerb::Stop, &first), same);
        }
    }

    fn check_constraint(&mut self, order: &OrderConstraint) {
        if !order.sets.is_empty() {
            self.check_sets(order);
            return;
        }
        let first = OrderSide { verb: verb_for(order.first_action), primitives: self.scope.primitives(&order.first) };
        let then = OrderSide { verb: verb_for(order.then_action), primitives: self.scope.primitives(&order.then) };
        self.check_pair(order, order.kind, first, then);
        if order.kind == OrderKind::Mandatory && order.require_all {
            self.check_required(order, first, then);
        }
    }

    /// Checks an order and, if it is symmetrical, its reverse. A set in the constraint can have a kind of its own.
    fn check_pair(&mut self, order: &OrderConstraint, kind: OrderKind, first: OrderSide<'_>, then: OrderSide<'_>) {
        self.is_optional = kind == OrderKind::Optional;
        // Only mandatory orders apply to groups that start in part.
        let half = kind != OrderKind::Mandatory && !(self.is_complete(first) && self.is_complete(then));
        if !order.require_all || half || self.needs_only_some(first) {
            return;
        }
        if kind == OrderKind::Serialize {
            self.check_serialized(&order.id, first, then);
            return;
        }
        let same = match () {
            () if self.inside_one_clone(first, then) => StepPairing::Instance,
            () if self.is_interleaved(first, then) => StepPairing::Node,
            () => StepPairing::Any,
        };
        self.check_steps(&order.id, first, then, same);
        if order.symmetrical
            && let (Some(first_down), Some(then_down)) = (reverse_verb(first.verb), reverse_verb(then.verb))
        {
            let first = OrderSide { verb: first_down, ..first };
            let then = OrderSide { verb: then_down, ..then };
            if self.is_complete(first) && self.is_complete(then) {
                self.check_steps(&order.id, then, first, same);
            }
        }
    }

    /// Checks the order inside sets and between consecutive sets.
    fn check_sets(&mut self, order: &OrderConstraint) {
        let verb_of = |set: &ResourceSet| verb_for(set.action.unwrap_or(order.first_action));
        for set in order.sets.iter().filter(|set| set.sequential && set.require_all) {
            for pair in set.members.windows(2) {
                let side = |name: &str| OrderSide { verb: verb_of(set), primitives: self.scope.primitives(name) };
                let (first, then) = (side(&pair[0]), side(&pair[1]));
                self.check_pair(order, set.kind.unwrap_or(order.kind), first, then);
            }
        }
        for pair in order.sets.windows(2).filter(|pair| pair.iter().all(|set| set.require_all)) {
            let ends = |set: &ResourceSet, last: bool| -> Vec<String> {
                match (set.sequential, last) {
                    (false, _) => set.members.clone(),
                    (true, true) => set.members.last().cloned().into_iter().collect(),
                    (true, false) => set.members.first().cloned().into_iter().collect(),
                }
            };
            for first in ends(&pair[0], true) {
                for then in ends(&pair[1], false) {
                    let first = OrderSide { verb: verb_of(&pair[0]), primitives: self.scope.primitives(&first) };
                    let then = OrderSide { verb: verb_of(&pair[1]), primitives: self.scope.primitives(&then) };
                    self.check_pair(order, order.kind, first, then);
                }
            }
        }
    }

    /// Returns `true` if some instances of a clone are sufficient for its dependents.
    fn needs_only_some(&self, side: OrderSide<'_>) -> bool {
        side.primitives.iter().any(|&at| {
            let clone = self.case.subjects.primitives[at].clone;
            clone.is_some_and(|clone| self.case.subjects.reader().parent_meta(clone).clone_min() > 0)
        })
    }

    /// Returns `true` if both sides are members of the same cloned group.
    fn inside_one_clone(&self, first: OrderSide<'_>, then: OrderSide<'_>) -> bool {
        let clone =
            |side: OrderSide<'_>| side.primitives.first().and_then(|&at| self.case.subjects.primitives[at].clone);
        clone(first).zip(clone(then)).is_some_and(|(one, other)| std::ptr::eq(one, other))
    }

    /// Returns `true` if instances of the second clone wait only for the instance on their own node.
    fn is_interleaved(&self, first: OrderSide<'_>, then: OrderSide<'_>) -> bool {
        let clone =
            |side: OrderSide<'_>| side.primitives.first().and_then(|&at| self.case.subjects.primitives[at].clone);
        match (clone(first), clone(then)) {
            (Some(_), Some(then)) => self.case.subjects.reader().parent_meta(then).interleave(),
            _ => false,
        }
    }

    /// Returns the planned steps on one side of an order.
    fn steps(&self, side: OrderSide<'_>) -> Vec<SubjectStep> {
        let subjects = side.primitives.iter().flat_map(|&at| &self.case.subjects_of[at]);
        subjects.flat_map(|&subject| self.case.planned_steps(subject, side.verb)).copied().collect()
    }

    /// Returns `false` if one side of an order starts a group of which some members will not run.
    fn is_complete(&self, side: OrderSide<'_>) -> bool {
        side.verb != StepVerb::Start
            || side.primitives.iter().all(|&at| {
                let subjects = &self.case.subjects_of[at];
                self.case.subjects.primitives[at].group.is_none()
                    || subjects.iter().any(|&subject| !self.case.after[subject].is_empty())
            })
    }

    /// Returns `true` if other actions do not have to wait for this stop.
    fn is_exempt_stop(&self, first: &SubjectStep) -> bool {
        let leaves = || {
            let mut sent = self.case.planned_steps(first.subject, StepVerb::MigrateFrom);
            sent.any(|from| {
                self.case
                    .action(from)
                    .migration
                    .as_ref()
                    .is_some_and(|(source, _)| source == self.case.nodes[first.node].name)
            })
        };
        // A live migration does not end the resource.
        first.verb == StepVerb::Stop && leaves()
    }

    /// Returns `true` if `first` belongs to a group instance that does not start completely. Other resources wait only
    /// for complete instances.
    fn is_incomplete_group(&self, first: &SubjectStep, then: &SubjectStep) -> bool {
        let own = |subject: usize| self.case.primitive(subject).group.map(|(group, _)| std::ptr::from_ref(group));
        let it = self.case.primitive(first.subject);
        let cloned = it.clone.is_some() && it.group.is_some() && own(first.subject) != own(then.subject);
        cloned && first.verb == StepVerb::Start && {
            let comes = |member: usize| self.case.after[member].iter().any(|(node, _)| *node == first.node);
            !self.case.group_instances(first.subject).all(comes)
        }
    }

    /// Checks that steps of `first` finish before steps of `then` begin, if both are planned.
    fn check_steps(&mut self, id: &str, first: OrderSide<'_>, then: OrderSide<'_>, same: StepPairing) {
        self.check_stuck(id, first, then);
        let firsts = self.steps(first);
        if firsts.is_empty() {
            return;
        }
        for then in self.steps(then) {
            for first in firsts.iter().filter(|first| same.pairs(self.case, first, &then)) {
                // Actions implied by the fencing of their node wait for no other action.
                let is_fenced = then.carrier == Carrier::Nobody && self.case.fence_of[then.node].is_some();
                let concerns = first.subject != then.subject
                    && !is_fenced
                    && !self.case.is_surplus(first.subject)
                    && !self.case.is_surplus(then.subject)
                    && !self.is_exempt_stop(first)
                    && !self.is_incomplete_group(first, &then);
                if concerns && !self.before.precedes(first.at, then.at) {
                    let action = self.case.action(first);
                    let resource = action.resource.as_deref().unwrap_or_default();
                    let message = format!("does not wait for the {} of {resource} (order {id})", action.operation);
                    self.found.push(self.case.step_violation(AuditRule::Order, &then, message));
                }
            }
        }
    }

    /// Checks that the steps of both sides never run at the same time.
    fn check_serialized(&mut self, id: &str, first: OrderSide<'_>, then: OrderSide<'_>) {
        let firsts = self.steps(first);
        for then in self.steps(then) {
            for first in &firsts {
                if first.at != then.at
                    && !self.before.precedes(first.at, then.at)
                    && !self.before.precedes(then.at, first.at)
                {
                    let resource = self.case.subjects.all[first.subject].name;
                    let message = format!("may run at the same time as that of {resource} (order {id})");
                    self.found.push(self.case.step_violation(AuditRule::Order, &then, message));
                }
            }
        }
    }

    /// Checks that no resource starts without the resource that it requires.
    fn check_required(&mut self, order: &OrderConstraint, first: OrderSide<'_>, then: OrderSide<'_>) {
        let wanted = match first.verb {
            StepVerb::Start => Role::Started,
            StepVerb::Promote => Role::Promoted,
            _ => return,
        };
        if !matches!(then.verb, StepVerb::Start | StepVerb::Promote) || first.primitives.is_empty() {
            return;
        }
        // A start without a result is repeated. The resource may already run, and a one-way order does not stop it.
        let repeated = |step: &SubjectStep| {
            let mut active = self.case.activities(step.subject);
            !order.symmetrical && step.verb == StepVerb::Start && active.any(|it| it.pending && it.node == step.node)
        };
        let comes = |step: &SubjectStep| step.carrier == Carrier::Agent && !repeated(step);
        let Some(up) = self.steps(then).into_iter().find(comes) else { return };
        let runs = |at: &usize| {
            let after = self.case.subjects_of[*at].iter().flat_map(|&subject| &self.case.after[subject]);
            let mut subjects = self.case.subjects_of[*at].iter();
            after.into_iter().any(|(_, role)| *role >= wanted)
                || subjects.any(|&subject| self.case.may_stay(subject, None))
        };
        if !first.primitives.iter().all(runs) {
            let message = format!("is planned without {} (order {})", order.first, order.id);
            self.found.push(self.case.step_violation(AuditRule::Order, &up, message));
        }
    }
}

fn verb_for(action: OrderAction) -> StepVerb {
    match action {
        OrderAction::Start => StepVerb::Start,
        OrderAction::Stop => StepVerb::Stop,
        OrderAction::Promote => StepVerb::Promote,
        OrderAction::Demote => StepVerb::Demote,
    }
}

fn reverse_verb(verb: StepVerb) -> Option<StepVerb> {
    match verb {
        StepVerb::Start => Some(StepVerb::Stop),
        StepVerb::Promote => Some(StepVerb::Demote),
        StepVerb::Stop => Some(StepVerb::Start),
        StepVerb::Demote => Some(StepVerb::Promote),
        _ => None,
    }
}
