//! Loops of ordering constraints: of pairs or sets, through tags or templates, between clones or groups and their
//! contents, or with the implicit order of group members.
//!
//! Each resource has a start, promotion, demotion and stop, each with a beginning and an end. These are the vertices of
//! a graph; constraints and containment are its edges. In a loop, no action could ever run first.

use crate::constraint::{OrderAction, OrderConstraint, OrderKind, ResourceSet};
use crate::cycle::shortest_loops;
use crate::written::{Configuration, Resource, ResourceKind};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Vertices per name: beginning and end of each action.
const PER_NAME: usize = 8;

/// Ordering constraints whose actions wait for each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderLoop {
    /// Names of the resources in the loop; the last one repeats the first.
    pub names: Vec<String>,
    /// Constraints in the loop: indexes in [`Constraints::orders`](crate::Constraints::orders).
    pub orders: BTreeSet<usize>,
    /// `true` if the loop includes a group or a member of one.
    pub with_group: bool,
}

impl OrderLoop {
    /// Formats the loop as `a -> b -> a`, without the middle if it is long.
    #[must_use]
    pub fn path(&self) -> String {
        const SHOWN: usize = 12;
        if self.names.len() <= SHOWN {
            return self.names.join(" -> ");
        }
        let (head, tail) = (&self.names[..SHOWN - 2], &self.names[self.names.len() - 2..]);
        format!("{} -> ({} more) -> {}", head.join(" -> "), self.names.len() - SHOWN, tail.join(" -> "))
    }
}

/// An ordering constraint that is ignored to break a loop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DroppedOrder {
    /// Index of the constraint in [`Constraints::orders`](crate::Constraints::orders).
    pub order: usize,
    /// Loop that the constraint would close.
    pub would_close: OrderLoop,
}

impl Configuration {
    /// Returns loops among the ordering constraints whose index `counts` accepts, at most 50.
    pub fn order_loops(&self, counts: impl Fn(usize) -> bool) -> Vec<OrderLoop> {
        if self.constraints.orders.is_empty() {
            return Vec::new();
        }
        let graph = OrderGraph::build(self, counts);
        let mut rules: Vec<((usize, usize), usize)> = graph.rules.iter().map(|(edge, rule)| (*edge, *rule)).collect();
        // Prefer the loop of the starts, which is easier to understand.
        rules.sort_by_key(|(edge, rule)| (*rule, edge.0 % PER_NAME));
        let rules: Vec<(usize, usize)> = rules.into_iter().map(|(edge, _)| edge).collect();
        let mut seen = BTreeSet::new();
        let mut found = Vec::new();
        for cycle in shortest_loops(&graph.waiting_edges(), &rules) {
            let hops = cycle.iter().zip(cycle.iter().cycle().skip(1));
            let orders: BTreeSet<usize> =
                hops.filter_map(|(from, to)| graph.rules.get(&(*from, *to)).copied()).collect();
            // The same orders also form a loop of the stops.
            if seen.insert(orders.clone()) {
                found.extend(graph.name_loop(&cycle, orders));
            }
        }
        found
    }

    /// Returns the ordering constraints that must be ignored to break all loops: the weakest one of each loop. Optional
    /// constraints are the weakest, then those that are not symmetrical, those with the fewest members, and the last
    /// ones.
    pub fn dropped_orders(&self) -> Vec<DroppedOrder> {
        let mut dropped: Vec<DroppedOrder> = Vec::new();
        let strength = |at: &usize| {
            let order = &self.constraints.orders[*at];
            let members: usize = order.sets.iter().map(|set| set.members.len()).sum();
            (order.kind != OrderKind::Optional, order.symmetrical, members, Reverse(*at))
        };
        loop {
            let gone: BTreeSet<usize> = dropped.iter().map(|it| it.order).collect();
            let mut fresh: BTreeSet<usize> = BTreeSet::new();
            for would_close in self.order_loops(|at| !gone.contains(&at)) {
                let weakest = would_close.orders.iter().min_by_key(|at| strength(at)).copied();
                // With `require-all = false`, ignoring one constraint may resolve other loops too: search again.
                let alone = would_close.orders.iter().any(|at| needs_only_one(&self.constraints.orders[*at]));
                if let Some(order) = weakest.filter(|_| would_close.orders.is_disjoint(&fresh)) {
                    fresh.insert(order);
                    dropped.push(DroppedOrder { order, would_close });
                }
                if alone {
                    break;
                }
            }
            if fresh.is_empty() {
                return dropped;
            }
        }
    }
}

/// Returns `true` if the constraint requires only one of several actions.
fn needs_only_one(order: &OrderConstraint) -> bool {
    !order.require_all || order.sets.iter().any(|set| !set.require_all)
}

/// One side of an ordering constraint: index of the name, and action.
type OrderEnd = (usize, OrderAction);

fn begin_vertex((at, action): OrderEnd) -> usize {
    at * PER_NAME + action as usize * 2
}

fn end_vertex(end: OrderEnd) -> usize {
    begin_vertex(end) + 1
}

/// Actions that the next set of a constraint waits for.
enum Precondition {
    /// The end of this action.
    All(OrderEnd),
    /// The end of the action for one of these members.
    One(Vec<usize>, OrderAction),
}

#[derive(Default)]
struct OrderGraph<'c> {
    /// Names of resources; empty for combinations such as sets and tags.
    names: Vec<&'c str>,
    number: BTreeMap<&'c str, usize>,
    /// Members of tags and templates that stand for more than one resource.
    several: BTreeMap<usize, Vec<usize>>,
    /// Groups and their members.
    in_groups: BTreeSet<usize>,
    edges: Vec<Vec<usize>>,
    /// Vertices that wait for only one of their predecessors.
    one_is_enough: BTreeSet<usize>,
    /// Index of the constraint behind each edge. Edges for containment have none.
    rules: BTreeMap<(usize, usize), usize>,
}

impl<'c> OrderGraph<'c> {
    fn build(written: &'c Configuration, counts: impl Fn(usize) -> bool) -> OrderGraph<'c> {
        let mut graph = OrderGraph::default();
        for resource in &written.resources {
            graph.add_resource(resource);
        }
        let mut stand_for: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for tag in &written.tags {
            stand_for.entry(&tag.id).or_default().extend(tag.members.iter().map(String::as_str));
        }
        for resource in written.resources.iter().flat_map(Resource::with_contents) {
            if let Some(template) = &resource.template {
                stand_for.entry(template).or_default().push(&resource.id);
            }
        }
        for (name, members) in stand_for {
            let members: Vec<usize> = members.iter().filter_map(|name| graph.number.get(name).copied()).collect();
            if let Some(at) = graph.combine(&members) {
                graph.number.entry(name).or_insert(at);
                if members.len() > 1 {
                    graph.several.insert(at, members);
                }
            }
        }
        for (at, order) in written.constraints.orders.iter().enumerate().filter(|(at, _)| counts(*at)) {
            match (order.kind, order.sets.is_empty()) {
                (OrderKind::Serialize, _) => {}
                (_, true) => graph.add_pair(at, order),
                (_, false) => graph.add_sets(at, order),
            }
        }
        graph
    }

    /// Adds a name, or an empty one for a combination of resources, and returns its index.
    fn add_place(&mut self, name: &'c str) -> usize {
        let at = self.names.len();
        self.names.push(name);
        self.edges.resize(self.edges.len() + PER_NAME, Vec::new());
        at
    }

    /// Adds a resource with its parts. A resource begins before its parts and ends after them.
    fn add_resource(&mut self, resource: &'c Resource) -> usize {
        let at = self.add_place(&resource.id);
        self.number.insert(&resource.id, at);
        let parts: Vec<usize> = resource.parts().into_iter().map(|part| self.add_resource(part)).collect();
        match resource.kind {
            ResourceKind::Group(_) if resource.is_ordered_group() => {
                self.in_groups.extend(parts.iter().copied().chain([at]));
                for &action in OrderAction::ALL {
                    let mut chain = parts.clone();
                    if matches!(action, OrderAction::Demote | OrderAction::Stop) {
                        chain.reverse();
                    }
                    self.add_containment(at, &chain, action);
                    chain.windows(2).for_each(|pair| {
                        self.edges[end_vertex((pair[0], action))].push(begin_vertex((pair[1], action)))
                    });
                }
            }
            _ => OrderAction::ALL.iter().for_each(|&action| self.add_containment(at, &parts, action)),
        }
        if parts.is_empty() {
            self.edges[end_vertex((at, OrderAction::Start))].push(begin_vertex((at, OrderAction::Promote)));
            self.edges[end_vertex((at, OrderAction::Demote))].push(begin_vertex((at, OrderAction::Stop)));
        }
        at
    }

    fn add_containment(&mut self, whole: usize, parts: &[usize], action: OrderAction) {
        if parts.is_empty() {
            self.edges[begin_vertex((whole, action))].push(end_vertex((whole, action)));
        }
        for part in parts {
            self.edges[begin_vertex((whole, action))].push(begin_vertex((*part, action)));
            self.edges[end_vertex((*part, action))].push(end_vertex((whole, action)));
        }
    }

    /// Returns one index for the combination of all members.
    fn combine(&mut self, members: &[usize]) -> Option<usize> {
        match members {
            [] => None,
            [one] => Some(*one),
            several => {
                let at = self.add_place("");
                OrderAction::ALL.iter().for_each(|&action| self.add_containment(at, several, action));
                Some(at)
            }
        }
    }

    fn add_edge(&mut self, from: usize, to: usize, rule: usize) {
        self.edges[from].push(to);
        self.rules.entry((from, to)).or_insert(rule);
    }

    /// Adds a constraint for two actions, and its reverse if `symmetrical`.
    fn add_order(&mut self, first: OrderEnd, then: OrderEnd, symmetrical: bool, rule: usize) {
        self.add_edge(end_vertex(first), begin_vertex(then), rule);
        if symmetrical {
            self.add_edge(end_vertex((then.0, then.1.reverse())), begin_vertex((first.0, first.1.reverse())), rule);
        }
    }

    /// Adds a constraint that requires only one of several actions. The reverse actions do not wait for each other.
    fn add_any_before(&mut self, firsts: &[usize], action: OrderAction, thens: &[OrderEnd], rule: usize) {
        let enough = self.add_place("") * PER_NAME;
        self.one_is_enough.insert(enough);
        let each = firsts.iter().flat_map(|at| self.several.get(at).cloned().unwrap_or_else(|| vec![*at]));
        for first in each.collect::<Vec<usize>>() {
            self.add_edge(end_vertex((first, action)), enough, rule);
        }
        thens.iter().for_each(|then| self.add_edge(enough, begin_vertex(*then), rule));
    }

    fn add_pair(&mut self, rule: usize, order: &OrderConstraint) {
        // Another check reports unknown names.
        let place = |name: &str| self.number.get(name).copied();
        let (Some(first), Some(then)) = (place(&order.first), place(&order.then)) else { return };
        if !order.require_all && self.several.contains_key(&first) {
            self.add_any_before(&[first], order.first_action, &[(then, order.then_action)], rule);
        } else {
            self.add_order((first, order.first_action), (then, order.then_action), order.symmetrical, rule);
        }
    }

    fn add_sets(&mut self, rule: usize, order: &OrderConstraint) {
        let mut before: Option<Precondition> = None;
        for ResourceSet { members, sequential, require_all, action, kind, .. } in &order.sets {
            let action = action.unwrap_or(order.first_action);
            let members: Vec<usize> =
                members.iter().filter_map(|name| self.number.get(name.as_str()).copied()).collect();
            let in_turn = *sequential && kind.unwrap_or(order.kind) != OrderKind::Serialize;
            let ends = if in_turn {
                for pair in members.windows(2) {
                    self.add_order((pair[0], action), (pair[1], action), order.symmetrical, rule);
                }
                members.first().copied().zip(members.last().copied())
            } else {
                self.combine(&members).map(|all| (all, all))
            };
            let Some((first, last)) = ends else { continue };
            match &before {
                Some(Precondition::All(end)) => self.add_order(*end, (first, action), order.symmetrical, rule),
                Some(Precondition::One(firsts, first_action)) => {
                    let thens: Vec<OrderEnd> = members.iter().map(|member| (*member, action)).collect();
                    self.add_any_before(firsts, *first_action, &thens, rule);
                }
                None => {}
            }
            let all = *require_all || members.len() == 1 && !self.several.contains_key(&last);
            before = Some(if all { Precondition::All((last, action)) } else { Precondition::One(members, action) });
        }
    }

    /// Returns the edges between actions that can never begin. If every vertex waits for all its predecessors, each
    /// loop is a deadlock, so all edges are returned.
    fn waiting_edges(&self) -> Vec<Vec<usize>> {
        if self.one_is_enough.is_empty() {
            return self.edges.clone();
        }
        let mut waits_for = vec![0_usize; self.edges.len()];
        self.edges.iter().flatten().for_each(|to| waits_for[*to] += 1);
        let mut begins: Vec<bool> = waits_for.iter().map(|count| *count == 0).collect();
        let mut free: VecDeque<usize> = (0..begins.len()).filter(|at| begins[*at]).collect();
        while let Some(at) = free.pop_front() {
            for &next in &self.edges[at] {
                waits_for[next] -= 1;
                if (waits_for[next] == 0 || self.one_is_enough.contains(&next)) && !begins[next] {
                    begins[next] = true;
                    free.push_back(next);
                }
            }
        }
        let stuck = |from: usize| self.edges[from].iter().copied().filter(|to| !begins[*to]).collect();
        (0..begins.len()).map(|from| if begins[from] { Vec::new() } else { stuck(from) }).collect()
    }

    /// Converts a loop of vertices to the names of its resources.
    fn name_loop(&self, cycle: &[usize], orders: BTreeSet<usize>) -> Option<OrderLoop> {
        let places = || cycle.iter().map(|vertex| vertex / PER_NAME);
        let mut seen = BTreeSet::new();
        let names = places().map(|at| self.names[at]).filter(|name| !name.is_empty() && seen.insert(*name));
        let mut names: Vec<String> = names.map(str::to_owned).collect();
        names.push(names.first()?.clone());
        let with_group = places().any(|at| self.in_groups.contains(&at));
        Some(OrderLoop { names, orders, with_group })
    }
}

#[cfg(test)]
mod tests {
    use crate::written::Configuration;

    fn configuration(orders: &str) -> Configuration {
        let names = ["a", "b", "c", "d", "e"].map(|name| format!("resources.{name}.agent = \"ocf:x:Dummy\"\n"));
        let head = format!(
            "cluster.name = \"t\"\nnodes.n.addresses = [\"10.0.0.1\"]\nproperties.fencing-enabled = false\n{}",
            names.concat()
        );
        let read = |text: &str| {
            let parsed = crate::parse(text);
            parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems)).written
        };
        let mut whole = read(&format!("{head}[groups.g]\nmembers = [\"d\", \"e\"]\n"));
        // A file with a loop is rejected, so each order is parsed in a file of its own.
        for order in orders.split("[[order]]").skip(1) {
            whole.constraints.orders.extend(read(&format!("{head}[[order]]{order}")).constraints.orders);
        }
        whole
    }

    fn dropped(orders: &str) -> Vec<(usize, String)> {
        let configuration = configuration(orders);
        let dropped = configuration.dropped_orders();
        let gone: Vec<usize> = dropped.iter().map(|it| it.order).collect();
        assert!(configuration.order_loops(|at| !gone.contains(&at)).is_empty(), "{gone:?}");
        dropped.into_iter().map(|it| (it.order, it.would_close.path())).collect()
    }

    const PAIR: &str = "[[order]]\nfirst = \"a\"\nthen = \"b\"\n";
    const BACK: &str = "[[order]]\nfirst = \"b\"\nthen = \"a\"\n";

    #[test]
    fn the_weakest_order_of_a_loop_is_dropped() {
        assert_eq!(dropped(PAIR), []);
        assert_eq!(dropped(&format!("{PAIR}{BACK}")), [(1, "a -> b -> a".to_owned())]);
        assert_eq!(dropped(&format!("{PAIR}kind = \"optional\"\n{BACK}"))[0].0, 0);
        assert_eq!(dropped(&format!("{PAIR}symmetrical = false\n{BACK}"))[0].0, 0);
        let set = "[[order]]\nsets = [{ members = [\"b\", \"c\", \"a\"] }]\n";
        assert_eq!(dropped(&format!("{PAIR}{set}"))[0].0, 0);
    }

    #[test]
    fn each_loop_loses_one_order() {
        let three = "[[order]]\nfirst = \"b\"\nthen = \"c\"\n[[order]]\nfirst = \"c\"\nthen = \"b\"\n";
        assert_eq!(dropped(&format!("{PAIR}{BACK}{three}")).len(), 2);
        assert_eq!(dropped(&format!("{PAIR}{PAIR}{BACK}")).len(), 1);
        let against_group = "[[order]]\nfirst = \"e\"\nthen = \"d\"\n";
        assert_eq!(dropped(against_group), [(0, "e -> d -> e".to_owned())]);
    }

    #[test]
    fn one_of_several_is_enough_until_all_of_them_wait() {
        let one = "[[order]]\nsets = [{ members = [\"a\", \"b\"], sequential = false, require-all = false }, \
                   { members = [\"c\"] }]\n";
        let first = "[[order]]\nfirst = \"c\"\nthen = \"a\"\n";
        let second = "[[order]]\nfirst = \"c\"\nthen = \"b\"\n";
        assert_eq!(dropped(&format!("{one}{first}")), []);
        assert_eq!(dropped(&format!("{one}{first}{second}")).len(), 1);
    }
}
