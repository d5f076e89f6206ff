//! Turns order constraints into edges: between whole resources, or instance by instance for interleaved clones.

use super::edge::{Edge, Edges, common_terms};
use super::pseudo_action::{Verb, Whole, Wholes};
use crate::assign::Assignment;
use crate::constraint::order::reverse_task;
use crate::constraint::{Constraints, Order, OrderSymmetry, PartialSetOrder};
use crate::facts::Facts;
use crate::graph::{ActionKey, Carrier, Graph, Relation, RelationPoint, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::OrderKind;
use std::collections::BTreeMap;

/// Data needed to turn constraints into edges.
pub(crate) struct EdgeBuilder<'r, 'a> {
    /// Facts about the cluster.
    pub facts: &'r Facts<'a>,
    /// Target node and role of each resource.
    pub assignment: &'r Assignment,
    /// Pseudo-actions of groups and clones.
    pub wholes: &'r Wholes,
    /// Actions of the transition.
    pub graph: &'r mut Graph,
    /// Edges created so far.
    pub edges: &'r mut Edges,
}

/// Adds the edges of all order constraints.
pub(crate) fn relate_constraints(constraints: &Constraints, relating: &mut EdgeBuilder<'_, '_>) {
    for order in &constraints.orders {
        relating.add_order(order);
    }
    for gathering in &constraints.gatherings {
        relating.add_gathering(gathering);
    }
}

/// Returns the terms of an order constraint's edges. They depend on the actions, not only on how the order is written:
/// a resource never stops while one that must stop before it cannot, and never restarts because another one starts.
fn order_terms(facts: &Facts<'_>, order: &Order) -> Terms {
    let up = matches!(order.first_task, Task::Start | Task::Promote);
    let runs = |part: ResourceIx| facts[part].role.is_running();
    let is_down =
        |part: ResourceIx| !runs(part) || order.first_task == Task::Demote && facts[part].role == Role::Unpromoted;
    match (order.kind, order.symmetry) {
        (OrderKind::Optional, _) if order.first_task == Task::Stop => Terms::ORDERED | Terms::UNLESS_MIGRATING,
        (OrderKind::Optional, _) => Terms::ORDERED,
        (OrderKind::Serialize, _) => Terms::ORDERED | Terms::NOT_TOGETHER,
        (OrderKind::Mandatory, OrderSymmetry::Asymmetric)
            if !up && facts.primitives(order.first).into_iter().all(is_down) =>
        {
            Terms::ORDERED
        }
        (OrderKind::Mandatory, OrderSymmetry::Asymmetric) => Terms::mandatory() | Terms::ASYMMETRIC,
        (OrderKind::Mandatory, OrderSymmetry::Symmetric) if up => Terms::mandatory(),
        (OrderKind::Mandatory, OrderSymmetry::Symmetric) => {
            Terms::ORDERED | Terms::FIRST_NEEDS_THEN | Terms::THEN_WANTS_DONE
        }
        (OrderKind::Mandatory, OrderSymmetry::Inverse) if !up => Terms::undo(),
        // A resource that runs already need not start, and a group or clone may start in part.
        (OrderKind::Mandatory, OrderSymmetry::Inverse) if runs(order.first) || !facts[order.first].is_primitive() => {
            Terms::ORDERED
        }
        (OrderKind::Mandatory, OrderSymmetry::Inverse) => Terms::ORDERED | Terms::THEN_WANTS_DONE,
    }
}

impl EdgeBuilder<'_, '_> {
    /// Adds the edges of an order constraint between two resources.
    fn add_order(&mut self, order: &Order) {
        let terms = order_terms(self.facts, order);
        let (first, then) = ((order.first, order.first_task), (order.then, order.then_task));
        self.precede_stops_without_demotion(first, then, terms);
        if let Some(enough) = order.enough {
            if order.symmetry == OrderSymmetry::Inverse {
                self.connect(first, then, Terms::ORDERED);
            } else {
                self.require_some_instances(order, enough);
            }
        } else if self.interleaves(order) {
            self.connect(first, then, Terms::ORDERED);
            self.interleave(order, terms);
        } else if let Some(free) = self.members_that_can_stop(then).filter(|_| terms.contains(Terms::FIRST_NEEDS_THEN))
        {
            self.relate_resources(first, then, terms.without(Terms::FIRST_NEEDS_THEN));
            free.into_iter().for_each(|member| self.relate_resources(first, (member, then.1), Terms::FIRST_NEEDS_THEN));
        } else {
            self.relate_resources(first, then, terms);
        }
    }

    /// Orders an action that precedes a demotion before the stops of instances too, while the clone lacks a promoted
    /// one. An instance that has lost its role, as by a failed probe, stops without a demotion.
    fn precede_stops_without_demotion(&mut self, first: (ResourceIx, Task), then: (ResourceIx, Task), terms: Terms) {
        let (facts, clone) = (self.facts, &self.facts[self.facts.top_level(then.0)]);
        let is_promoted = |it: &&ResourceIx| facts.primitives(**it).iter().any(|it| facts[*it].role == Role::Promoted);
        let lacks_one = || {
            clone.children.iter().filter(is_promoted).count() < usize::try_from(clone.meta.promoted_max).unwrap_or(0)
        };
        if matches!((first.1, then.1), (Task::Stop | Task::Demote, Task::Demote))
            && clone.is_promotable()
            && lacks_one()
        {
            for part in facts.primitives(then.0) {
                let blocks = if facts[part].failed { Terms::THEN_WANTS_DONE } else { Terms::NONE };
                let terms = self.ignore_unmanaged(first.0, common_terms(terms, Terms::ORDERED | blocks));
                self.connect(first, (part, Task::Stop), terms);
            }
        }
    }

    /// For the stop of a group with pinned members, returns the other members. A blocked stop would block their starts.
    fn members_that_can_stop(&self, (group, task): (ResourceIx, Task)) -> Option<Vec<ResourceIx>> {
        let members = &self.facts[group].children;
        let has_unmanaged = task == Task::Stop && members.iter().any(|it| !self.assignment.managed[it.at()]);
        let pinned = has_unmanaged.then(|| super::group::pinned_members(self.facts, self.assignment))?;
        Some(members[members.iter().rposition(|it| pinned.contains(it))? + 1..].to_vec())
    }

    fn connect(&mut self, first: (ResourceIx, Task), then: (ResourceIx, Task), terms: Terms) {
        self.edges.connect(self.graph, self.wholes, first, then, terms);
    }

    /// Adds the edges between two resources of any type.
    fn relate_resources(&mut self, first: (ResourceIx, Task), then: (ResourceIx, Task), terms: Terms) {
        let whole = terms;
        let terms = self.relax_asymmetric(then, self.ignore_unmanaged(first.0, terms));
        if terms.contains(Terms::ASYMMETRIC) && !self.facts[then.0].is_primitive() {
            // Parts can have different roles, so an asymmetric order is evaluated for each of them.
            self.connect(first, then, common_terms(terms, Terms::ORDERED));
            for part in self.facts.primitives(then.0) {
                self.relate_resources(first, (part, then.1), whole.without(Terms::ORDERED));
            }
            return;
        }
        if terms.contains(Terms::THEN_WANTS_POSSIBLE) {
            self.add_impossible_action(first);
        }
        if terms.contains(Terms::THEN_NEEDS_FIRST) && then.1 == Task::Stop && self.facts[then.0].is_group() {
            self.end_migrations(first.0, then.0);
        }
        let (one, other) = (self.facts[first.0].is_clone(), self.facts[then.0].is_clone());
        if !one && !other {
            self.connect(first, then, terms);
            return;
        }
        // A group with a blocked member that stops last keeps only the instances on its node (`stuck`).
        let members = &self.facts[first.0].children;
        let mut last = members.iter().take(if self.facts[first.0].meta.ordered { 1 } else { members.len() });
        let is_stuck = !one
            && (last.any(|&it| self.facts[it].blocked.is_some())
                || members.iter().any(|&it| super::stuck::has_failed_unmanaged(&self.facts[it])));
        let terms = if is_stuck && first.1 == Task::Stop { terms.without(Terms::THEN_WANTS_DONE) } else { terms };
        let local = if other { Terms::NONE } else { common_terms(terms, Terms::FIRST_NEEDS_THEN) };
        self.connect(first, then, terms.without(local | Terms::THEN_NEEDS_FIRST));
        if local != Terms::NONE {
            self.relate_by_node(first, then, local);
        }
        if other && !one && terms.contains(Terms::THEN_NEEDS_FIRST) {
            self.relate_by_node(first, then, Terms::THEN_ENDS_MIGRATION);
        }
    }

    /// Lets the restart of any member of a group end the live migrations of a dependent. The group as a whole does not
    /// show this restart if other members migrate.
    fn end_migrations(&mut self, dependent: ResourceIx, group: ResourceIx) {
        let (facts, graph) = (self.facts, &*self.graph);
        let stops = |whole| facts.primitives(whole).into_iter().flat_map(move |part| graph.tasks(part, Task::Stop));
        for migrating in stops(dependent).filter(|&stop| graph[stop].migratable) {
            stops(group).for_each(|stop| self.edges.add(migrating, stop, Terms::THEN_ENDS_MIGRATION));
        }
    }

    /// Relates a resource to those instances of another one that are on the same node.
    fn relate_by_node(&mut self, first: (ResourceIx, Task), then: (ResourceIx, Task), terms: Terms) {
        let mut of_node: BTreeMap<NodeIx, Vec<(ActionIx, bool)>> = BTreeMap::new();
        for part in self.assigned_parts(first.0) {
            for (node, action) in self.actions_by_node(part, first.1, |whole| whole.begin) {
                let is_new = terms == Terms::FIRST_NEEDS_THEN && !self.facts[part].on.contains(&node);
                of_node.entry(node).or_default().push((action, is_new));
            }
        }
        for part in self.assigned_parts(then.0) {
            for (node, action) in self.actions_by_node(part, then.1, |whole| whole.demand) {
                for &(first, is_new) in of_node.get(&node).into_iter().flatten() {
                    let list = if is_new { &mut self.edges.if_possible } else { &mut self.edges.list };
                    list.push(Edge { first, then: action, terms });
                }
            }
        }
    }

    /// Returns the parts of a resource that are assigned to nodes: its instances, or the resource itself.
    fn assigned_parts(&self, resource: ResourceIx) -> Vec<ResourceIx> {
        if self.facts[resource].is_clone() { self.facts[resource].children.clone() } else { vec![resource] }
    }

    /// Returns the actions that represent a primitive or group on each node.
    fn actions_by_node(
        &self,
        resource: ResourceIx,
        task: Task,
        stands: fn(Whole) -> ActionIx,
    ) -> Vec<(NodeIx, ActionIx)> {
        let mut found = Vec::new();
        let whole = Verb::from_task(task).and_then(|verb| self.wholes.get(resource, verb));
        for primitive in self.facts.primitives(resource) {
            for action in self.graph.tasks(primitive, task) {
                if let Some(node) = self.graph[action].key.node {
                    found.push((node, whole.map_or(action, stands)));
                }
            }
        }
        found.sort_unstable();
        found.dedup();
        found
    }

    /// Lets a resource stop although an unmanaged dependent keeps running, unless that one failed or is blocked.
    fn ignore_unmanaged(&self, first: ResourceIx, terms: Terms) -> Terms {
        let mut unmanaged = self.facts.primitives(first);
        unmanaged.retain(|at| !self.assignment.managed[at.at()]);
        let stuck = |&at: &ResourceIx| self.facts[at].failed || self.facts[at].blocked.is_some();
        if unmanaged.is_empty() || unmanaged.iter().any(stuck) { terms } else { terms.without(Terms::THEN_WANTS_DONE) }
    }

    /// Adjusts an asymmetric order, which does not apply if the second resource already has the target state.
    fn relax_asymmetric(&self, then: (ResourceIx, Task), terms: Terms) -> Terms {
        if !terms.contains(Terms::ASYMMETRIC) {
            return terms;
        }
        let role = self.facts[then.0].role;
        let fulfilled = match then.1 {
            Task::Start => role.is_running(),
            Task::Promote => role == Role::Promoted,
            Task::Stop => !role.is_running(),
            Task::Demote => role != Role::Promoted,
            _ => false,
        };
        let terms = terms.without(Terms::FIRST_NEEDS_THEN);
        if fulfilled { terms } else { terms.without(Terms::ASYMMETRIC) }
    }

    /// Adds an impossible action if a resource depends on a start, promotion or demotion that will not take place. This
    /// includes promotions and demotions of resources that are not promotable.
    pub(crate) fn add_impossible_action(&mut self, first: (ResourceIx, Task)) {
        let (resource, task) = first;
        let here = &self.facts[resource];
        let comes = match task {
            Task::Start => here.is_primitive(),
            Task::Promote => true,
            Task::Demote => here.role != Role::Unpromoted,
            _ => false,
        };
        let whole = Verb::from_task(task).and_then(|verb| self.wholes.get(resource, verb));
        if !comes || whole.is_some() || self.graph.tasks(resource, task).next().is_some() {
            return;
        }
        let stays = !here.managed
            && !here.failed
            && here.blocked.is_none()
            && here.role.is_running()
            && (task != Task::Promote || here.role == Role::Promoted)
            && !here.on.is_empty();
        if stays {
            return;
        }
        let missing = self.graph.ensure(ActionKey::whole(resource, task), Carrier::Agent, false);
        self.graph[missing].possible = false;
        if task == Task::Start {
            let stops: Vec<ActionIx> = self.graph.tasks(resource, Task::Stop).collect();
            for stop in stops {
                self.edges.add(stop, missing, Terms::FIRST_NEEDS_THEN);
            }
        }
    }

    /// Like [`EdgeBuilder::add_impossible_action`], for relations between different resources from earlier stages.
    pub(crate) fn add_impossible_actions(&mut self, relations: &[Relation]) {
        for relation in relations {
            let RelationPoint::Task(first, task) = relation.first else { continue };
            let then = match relation.then {
                RelationPoint::Action(then) => self.graph[then].key.resource,
                RelationPoint::Task(then, _) => Some(then),
            };
            if relation.terms.contains(Terms::THEN_WANTS_POSSIBLE) && then != Some(first) {
                self.add_impossible_action((first, task));
            }
        }
    }

    /// Returns `true` if two clones are related instance by instance, as set by `interleave` of the dependent one.
    fn interleaves(&self, order: &Order) -> bool {
        let dependent = match order.first_task {
            Task::Stop | Task::Demote => order.first,
            _ => order.then,
        };
        self.facts[order.first].is_clone() && self.facts[order.then].is_clone() && self.facts[dependent].meta.interleave
    }

    /// Relates each instance to the one on the same node.
    fn interleave(&mut self, order: &Order, terms: Terms) {
        let down = matches!(order.first_task, Task::Stop | Task::Demote);
        let mut by_node: BTreeMap<NodeIx, ResourceIx> = BTreeMap::new();
        for &instance in &self.facts[order.first].children {
            for node in self.instance_nodes(instance, down) {
                by_node.entry(node).or_insert(instance);
            }
        }
        for &then in &self.facts[order.then].children {
            let nodes = self.instance_nodes(then, down);
            let Some(&node) = nodes.first() else { continue };
            if let Some(&first) = by_node.get(&node) {
                self.relate_resources((first, order.first_task), (then, order.then_task), terms);
            } else if !down && terms.contains(Terms::THEN_WANTS_POSSIBLE) {
                // An asymmetric order does not stop running instances, but their stopped members do not start.
                let runs = self.instance_nodes(then, true).contains(&node);
                let asymmetric = if runs { common_terms(terms, Terms::ASYMMETRIC) } else { Terms::NONE };
                self.block_instance(then, order.first, Terms::THEN_WANTS_POSSIBLE | asymmetric);
                for part in self.facts.primitives(then) {
                    if asymmetric != Terms::NONE && self.facts[part].on.is_empty() && order.then_task == Task::Start {
                        self.block_instance(part, order.first, Terms::THEN_WANTS_POSSIBLE);
                    }
                }
            }
        }
    }

    /// Blocks an instance that has no instance of `first` on its node.
    fn block_instance(&mut self, instance: ResourceIx, first: ResourceIx, terms: Terms) {
        let never = self.graph.add_hidden();
        self.graph.mark_impossible(never, Reason::NoPartner(self.facts[first].id.clone()));
        for verb in [Verb::Start, Verb::Promote] {
            if let Some(whole) = self.wholes.get(instance, verb) {
                self.edges.add(never, whole.demand, terms);
            } else {
                let actions: Vec<ActionIx> = self.graph.tasks(instance, verb.begin_task()).collect();
                for action in actions {
                    self.edges.add(never, action, terms);
                }
            }
        }
    }

    /// Returns the nodes where an instance runs now, or the node that it is assigned to.
    fn instance_nodes(&self, instance: ResourceIx, now: bool) -> Vec<NodeIx> {
        for primitive in self.facts.primitives(instance) {
            let nodes = if now {
                self.facts[primitive].on.clone()
            } else {
                self.assignment.node[primitive.at()].into_iter().collect()
            };
            if !nodes.is_empty() {
                return nodes;
            }
        }
        Vec::new()
    }

    /// Adds an order that requires only some instances of a clone.
    fn require_some_instances(&mut self, order: &Order, enough: u32) {
        let mark = self.graph.add_mark(format!("clone-one-or-more:{}", order.id));
        self.graph[mark].enough = enough;
        for &instance in &self.facts[order.first].children {
            self.count_toward_mark((instance, order.first_task), mark);
        }
        self.order_after_mark(mark, (order.then, order.then_task), order.kind, order.symmetry);
    }

    /// Makes the pseudo-action `mark` count an action.
    fn count_toward_mark(&mut self, first: (ResourceIx, Task), mark: ActionIx) {
        self.add_impossible_action(first);
        let terms = Terms::ORDERED | Terms::ENOUGH | Terms::FIRST_NEEDS_THEN;
        // The dependent resource waits for a start that is in progress.
        let has_begun = |part| self.graph.tasks(part, first.1).any(|step| self.graph[step].always_shown);
        let is_pending = self.facts.primitives(first.0).into_iter().any(has_begun);
        let ends: Vec<ActionIx> = match Verb::from_task(first.1).and_then(|verb| self.wholes.get(first.0, verb)) {
            Some(whole) => vec![whole.done],
            None => self.graph.tasks(first.0, first.1).collect(),
        };
        self.graph[mark].always_shown |= is_pending;
        for end in ends {
            self.graph[end].always_shown |= is_pending;
            self.edges.add(end, mark, terms);
        }
    }

    /// Adds the edges from the pseudo-action `mark` to the resource that waits for it.
    fn order_after_mark(&mut self, mark: ActionIx, then: (ResourceIx, Task), kind: OrderKind, symmetry: OrderSymmetry) {
        let mut terms = Terms::ORDERED;
        let is_asymmetric = kind == OrderKind::Mandatory && symmetry == OrderSymmetry::Asymmetric;
        if is_asymmetric && !self.facts[then.0].is_primitive() {
            // Parts can have different roles, so an asymmetric order is evaluated for each of them.
            for part in self.facts.primitives(then.0) {
                self.order_after_mark(mark, (part, then.1), kind, symmetry);
            }
        } else if kind == OrderKind::Mandatory {
            terms |= Terms::THEN_WANTS_POSSIBLE;
            if is_asymmetric {
                terms = self.relax_asymmetric(then, terms | Terms::ASYMMETRIC);
            }
        }
        let relation = Relation {
            first: RelationPoint::Action(mark),
            then: RelationPoint::Task(then.0, then.1),
            terms,
            node: None,
        };
        self.edges.add_relations(self.graph, self.wholes, &[relation]);
    }

    /// Adds the order of a set that requires only some members. If too few members are possible, the dependent
    /// resources are blocked, whatever the kind of the order.
    fn add_gathering(&mut self, gathering: &PartialSetOrder) {
        let mark = self.graph.add_mark(format!("one-or-more:{}", gathering.id));
        self.graph[mark].enough = gathering.enough;
        for &first in &gathering.firsts {
            self.count_toward_mark((first, gathering.first_task), mark);
        }
        for &then in &gathering.thens {
            self.order_after_mark(mark, (then, gathering.then_task), OrderKind::Mandatory, OrderSymmetry::Symmetric);
        }
        let undone = if gathering.symmetry == OrderSymmetry::Symmetric { &gathering.undone_last[..] } else { &[] };
        for &then in undone {
            for &first in &gathering.firsts {
                let first = (first, reverse_task(gathering.first_task));
                self.connect((then, reverse_task(gathering.then_task)), first, Terms::ORDERED);
                self.precede_stops_without_demotion((then, reverse_task(gathering.then_task)), first, Terms::ORDERED);
            }
        }
    }
}
