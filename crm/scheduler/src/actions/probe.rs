//! Probes: one-time monitors that find out on which nodes a resource already runs.
//!
//! A primitive is probed once on every node where its state is not recorded. Of an anonymous clone, one instance is
//! probed on each node: the one that will run there, or the first. A resource starts only after all its probes are
//! complete. Its dependents wait as well, because a probe may show that the resource must first be stopped somewhere.

use super::{Plan, forget};
use crate::constraint::{Constraints, OrderSymmetry};
use crate::facts::Facts;
use crate::facts::resource::Kind;
use crate::graph::{ActionKey, Carrier, Graph, RelationPoint, Task, Terms};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::order::constraint::EdgeBuilder;
use crate::reason::Reason;
use crate::role::Role;
use crate::schedule::ExpectedResult;
use crate::schedule::is_in_transition;
use crate::situation::{Discovery, OrderKind};
use std::collections::{BTreeMap, BTreeSet};

/// Limits that location constraints set for probes.
pub(crate) struct ProbeLimits {
    never: BTreeSet<(ResourceIx, NodeIx)>,
    exclusive: BTreeMap<ResourceIx, BTreeSet<NodeIx>>,
}

/// Adds the probes of all resources, on the nodes where their state is unknown.
pub(crate) fn plan(plan: &mut Plan<'_, '_>) {
    // With hundreds of nodes, most pairs of a node and a primitive are excluded.
    let limit = |top| plan.probe_limits.exclusive.get(&top).filter(|_| plan.facts[top].is_primitive()).cloned();
    let tops = Vec::from_iter(plan.facts.tops.iter().map(|&top| (top, limit(top))));
    for node in plan.facts.all_nodes() {
        if !is_probed(plan, node) {
            continue;
        }
        for &(top, _) in tops.iter().filter(|(_, only)| only.as_ref().is_none_or(|it| it.contains(&node))) {
            probe_resource(plan, top, node);
        }
    }
    let facts = plan.facts;
    for resource in facts.all_resources() {
        for &node in &facts[resource].unconfirmed_on {
            if is_probe_due(plan, resource, node) {
                add_probe(plan, resource, node);
            }
        }
    }
}

/// Returns `true` if a primitive that may run on a node is not probed there yet. Neither constraints nor `replicas`
/// prevent this probe. A removed resource that counts as running needs none, because it is stopped.
fn is_probe_due(plan: &Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> bool {
    let (facts, here) = (plan.facts, &plan.facts[resource]);
    // Any instance of an anonymous clone may have the probe.
    let has_probe = |it: ResourceIx| {
        facts[it].base == here.base && plan.graph.find(ActionKey::on_node(it, Task::Monitor, node)).is_some()
    };
    let is_known = here.known_on.contains(&node) || here.removed && here.on.contains(&node);
    is_probed(plan, node) && !is_known && !has_probe(resource) && !facts.any_part(facts.top_level(resource), &has_probe)
}

/// Returns a test of whether the constraints allow a probe of a resource on a node.
pub fn probe_test(facts: &Facts<'_>) -> impl Fn(ResourceIx, NodeIx) -> bool {
    let limits = collect_probe_limits(&crate::constraint::resolve(facts));
    move |resource, node| limits.allows_probe(facts, resource, node)
}

/// Collects the limits that location constraints set for probes.
pub(super) fn collect_probe_limits(constraints: &Constraints) -> ProbeLimits {
    let mut found = ProbeLimits { never: BTreeSet::new(), exclusive: BTreeMap::new() };
    for location in &constraints.locations {
        let nodes = location.nodes.iter().map(|&(node, _)| node);
        match location.discovery {
            Discovery::Always => {}
            Discovery::Never => found.never.extend(nodes.map(|node| (location.resource, node))),
            Discovery::Exclusive => found.exclusive.entry(location.resource).or_default().extend(nodes),
        }
    }
    found
}

impl ProbeLimits {
    /// Returns `true` if a resource may be probed on a node. Constraints on a group or clone also apply to its parts.
    pub(super) fn allows_probe(&self, facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
        let mut exclusive = None;
        let mut at = Some(resource);
        while let Some(here) = at {
            let only_here = self.exclusive.get(&here).map(|nodes| nodes.contains(&node));
            if self.never.contains(&(here, node)) && only_here != Some(true) {
                return false;
            }
            if let Some(only_here) = only_here {
                exclusive = Some(exclusive.unwrap_or(false) || only_here);
            }
            at = facts[here].parent;
        }
        exclusive.unwrap_or(true)
    }
}

/// Returns `true` if resources are probed on a node.
fn is_probed(plan: &Plan<'_, '_>, node: NodeIx) -> bool {
    let here = &plan.facts[node];
    let outlook = plan.outlook(node);
    (outlook.online || here.online) && !outlook.unclean
}

/// Probes a resource of any kind on a node, if necessary. Returns `true` if a probe was added.
fn probe_resource(plan: &mut Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> bool {
    let facts = plan.facts;
    match &facts[resource].kind {
        Kind::Primitive => probe_primitive(plan, resource, node),
        Kind::Group => {
            let mut any = false;
            for &member in &facts[resource].children {
                any |= probe_resource(plan, member, node);
            }
            any
        }
        Kind::Clone => probe_clone(plan, resource, node),
    }
}

/// Probes a clone: every instance of a globally unique clone, otherwise the one instance that may run on the node.
fn probe_clone(plan: &mut Plan<'_, '_>, clone: ResourceIx, node: NodeIx) -> bool {
    let facts = plan.facts;
    let children = &facts[clone].children;
    if facts[clone].meta.clone_max < 1 {
        return false;
    }
    if facts[clone].meta.globally_unique {
        let mut any = false;
        for &child in children {
            any |= probe_resource(plan, child, node);
        }
        return any;
    }
    let known = || children.iter().find(|&&child| is_state_known(facts, child, node));
    let here = known().or_else(|| children.iter().find(|&&child| target_node(plan, child) == Some(node)));
    match here.or(children.first()) {
        // Surplus instances are not probed, but the node may know only some members of their group.
        Some(&child) if facts[child].removed && facts[child].is_group() => {
            let all = facts.primitives(clone);
            let is_known = |base: &str| all.iter().any(|&it| facts[it].base == base && is_state_known(facts, it, node));
            let unknown = facts[children[0]].children.iter().filter(|&&member| !is_known(&facts[member].base));
            unknown.fold(false, |any, &member| probe_primitive(plan, member, node) | any)
        }
        Some(&child) => probe_resource(plan, child, node),
        None => false,
    }
}

/// Returns the target node of a clone instance; for a group, that of its first member with a node.
fn target_node(plan: &Plan<'_, '_>, instance: ResourceIx) -> Option<NodeIx> {
    if plan.facts[instance].is_primitive() {
        return plan.assignment.node(instance);
    }
    plan.facts[instance].children.iter().find_map(|&member| target_node(plan, member))
}

/// Returns `true` if the state of a primitive, or of a member of a group, is recorded on a node, even if a probe must
/// still confirm it.
fn is_state_known(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
    let here = &facts[resource];
    if here.is_primitive() {
        return here.known_on.contains(&node) || here.on.contains(&node);
    }
    here.children.iter().any(|&child| is_state_known(facts, child, node))
}

/// Probes a primitive on a node if this is possible and its state there is not recorded.
fn probe_primitive(plan: &mut Plan<'_, '_>, resource: ResourceIx, node: NodeIx) -> bool {
    let here = &plan.facts[resource];
    let is_unknown = !here.known_on.contains(&node) || forget::is_probed_again(plan, resource, node);
    let is_probed = is_unknown && !here.removed && plan.probe_limits.allows_probe(plan.facts, resource, node);
    if is_probed {
        add_probe(plan, resource, node);
    }
    is_probed
}

fn add_probe(plan: &mut Plan<'_, '_>, resource: ResourceIx, node: NodeIx) {
    let facts = plan.facts;
    let (here, on) = (&facts[resource], &facts[node]);
    let probe = plan.add_action(resource, Task::Monitor, node, true);
    let runs = here.on.contains(&node) && !forget::is_probed_again(plan, resource, node);
    plan.graph[probe].expected = match facts[resource].role {
        Role::Promoted if runs => ExpectedResult::Promoted,
        _ if runs => ExpectedResult::Ok,
        _ => ExpectedResult::NotRunning,
    };
    plan.graph[probe].because.push(Reason::Unknown { resource: here.id.clone(), node: on.name.clone() });
    let top = facts.clone_of(resource).filter(|&top| facts[top].is_clone()).unwrap_or(resource);
    // If a node cannot be probed yet, the resource does not start, unless an instance already runs.
    let holds_up =
        !plan.graph[probe].possible && facts.primitives(top).into_iter().all(|part| !facts[part].role.is_running());
    let terms = if holds_up { Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE } else { Terms::ORDERED };
    plan.graph.relate(RelationPoint::Action(probe), RelationPoint::Task(top, Task::Start), terms);
    plan.graph.relate(RelationPoint::Action(probe), RelationPoint::Task(resource, Task::Reload), Terms::ORDERED);
}

/// Orders the stops of dependents after the probes of the resource that they depend on, if the dependents start again.
/// Stops implied by fencing do not wait. (Actions that wait for the stop of a resource also wait for its probes; see
/// [`crate::order`].) These relations affect only the timing, so they are added when the set of actions is known.
/// `starts` marks the resources with a planned start, including starts that turned out to be impossible.
pub(crate) fn relate(relating: &mut EdgeBuilder<'_, '_>, constraints: &Constraints, starts: &[bool]) {
    let (facts, graph) = (relating.facts, &*relating.graph);
    let done = |task: Task| {
        let all = (0..graph.actions.len()).map(ActionIx::new);
        all.filter(move |&at| {
            let key = graph[at].key;
            key.task == task && key.interval_ms == 0 && key.node.is_some() && is_in_transition(&graph[at])
        })
    };
    let mut stops: Vec<Vec<ActionIx>> = vec![Vec::new(); facts.resources.len()];
    for stop in done(Task::Stop).filter(|&stop| graph[stop].carrier == Carrier::Agent) {
        if let Some(resource) = graph[stop].key.resource {
            stops[resource.at()].push(stop);
        }
    }
    let follows_stop = |key: ActionKey| graph.find(ActionKey { task: Task::Forget, ..key }).is_some();
    let mut probes = done(Task::Monitor).filter(|&probe| !follows_stop(graph[probe].key)).peekable();
    if probes.peek().is_none() || stops.iter().all(Vec::is_empty) {
        return;
    }
    let mut dependents = Dependents::new(facts, constraints, &relating.assignment.node, &stops, starts);
    let mut waiting: BTreeMap<ResourceIx, Vec<ResourceIx>> = BTreeMap::new();
    for probe in probes {
        let Some(resource) = graph[probe].key.resource else { continue };
        for dependent in
            waiting.entry(resource).or_insert_with(|| dependents.stopped_dependents(facts, resource)).iter()
        {
            stops[dependent.at()].iter().for_each(|&stop| relating.edges.add(probe, stop, Terms::ORDERED));
        }
    }
}

/// Returns for each resource whether a start on any node is planned.
#[must_use]
pub(crate) fn planned_starts(facts: &Facts<'_>, graph: &Graph) -> Vec<bool> {
    let somewhere = |&start: &ActionIx| graph[start].key.node.is_some();
    facts.all_resources().map(|resource| graph.tasks(resource, Task::Start).any(|start| somewhere(&start))).collect()
}

/// Resource that starts after another one.
#[derive(Clone, Copy)]
struct Dependent {
    resource: ResourceIx,
    /// Set if only the instance on the same node waits.
    beside: bool,
    /// Set for later members of a group: their stop waits for the probe even if they do not start again.
    member: bool,
}

/// Mandatory start order, used to find the dependents of a probed resource that the transition stops.
struct Dependents<'d> {
    /// Dependents of each resource.
    then: Vec<Vec<Dependent>>,
    /// Target node of each resource.
    to: &'d [Option<NodeIx>],
    /// Resources with a planned start.
    starts: &'d [bool],
    /// Resources that the transition stops.
    stopped: Vec<bool>,
    /// Resources that the transition stops, or that have such a dependent.
    leads: Vec<bool>,
    /// Number of the last search that found each resource.
    seen: Vec<u32>,
    search: u32,
}

impl<'d> Dependents<'d> {
    fn new(
        facts: &Facts<'_>,
        constraints: &Constraints,
        to: &'d [Option<NodeIx>],
        stops: &[Vec<ActionIx>],
        starts: &'d [bool],
    ) -> Dependents<'d> {
        let then = list_dependents(facts, constraints);
        let stopped: Vec<bool> = stops.iter().map(|stops| !stops.is_empty()).collect();
        let leads = find_leading(facts, &then, &stopped);
        Dependents { then, to, starts, stopped, leads, seen: vec![0; facts.resources.len()], search: 0 }
    }

    /// Returns the primitives that the transition stops and that start after `resource`, directly or indirectly.
    fn stopped_dependents(&mut self, facts: &Facts<'_>, resource: ResourceIx) -> Vec<ResourceIx> {
        let mut found = Vec::new();
        if !self.leads[resource.at()] {
            return found;
        }
        self.search += 1;
        self.seen[resource.at()] = self.search;
        // No instance of a clone starts before all instances are probed. Resources with the same parent are skipped.
        let clone = facts.clone_of(resource).filter(|&clone| facts[clone].is_clone());
        let own = clone.and(facts[resource].parent);
        let (to, starts) = (self.to, self.starts);
        let beside = |part: ResourceIx| to[part.at()].is_some() && to[part.at()] == to[resource.at()];
        let mut open = vec![clone.unwrap_or(resource)];
        while let Some(from) = open.pop() {
            for then in &self.then[from.at()] {
                let clone = facts[then.resource].is_clone();
                if clone && std::mem::replace(&mut self.seen[then.resource.at()], self.search) != self.search {
                    open.push(then.resource);
                }
                facts.each_primitive(then.resource, &mut |part| {
                    let other = own.is_none() || facts[part].parent != own;
                    let follows = (then.member || starts[part.at()]) && (!then.beside || beside(part));
                    let counts = other && follows && self.leads[part.at()];
                    if counts && std::mem::replace(&mut self.seen[part.at()], self.search) != self.search {
                        if self.stopped[part.at()] {
                            found.push(part);
                        }
                        open.push(part);
                    }
                });
            }
        }
        found
    }
}

/// Returns the dependents of each resource. The instances of a cloned group start when the clone as a whole starts.
fn list_dependents(facts: &Facts<'_>, constraints: &Constraints) -> Vec<Vec<Dependent>> {
    let mut then: Vec<Vec<Dependent>> = vec![Vec::new(); facts.resources.len()];
    for order in &constraints.orders {
        if order.kind == OrderKind::Mandatory
            && order.symmetry == OrderSymmetry::Symmetric
            && order.enough.is_none()
            && order.first_task == Task::Start
            && (facts[order.first].is_primitive() || facts[order.first].is_clone())
            && order.then_task == Task::Start
        {
            let beside = facts[order.then].is_clone() && facts[order.then].meta.interleave;
            then[order.first.at()].push(Dependent { resource: order.then, beside, member: false });
        }
    }
    let of_groups = |clone: &ResourceIx| facts[*clone].children.first().is_some_and(|&first| facts[first].is_group());
    let clones = facts.all_resources().filter(|&resource| facts[resource].is_clone());
    for clone in clones.filter(|clone| !facts[*clone].meta.interleave && of_groups(clone)) {
        then[clone.at()].push(Dependent { resource: clone, beside: false, member: false });
    }
    for group in facts.all_resources().filter(|&resource| facts[resource].is_group() && facts[resource].meta.ordered) {
        for neighbours in facts[group].children.windows(2) {
            let dependent = Dependent { resource: neighbours[1], beside: false, member: true };
            then[neighbours[0].at()].push(dependent);
        }
    }
    then
}

/// Finds the primitives that the transition stops or that have such a dependent. The search runs backwards from the
/// stopped ones, which saves a full search for every probe.
fn find_leading(facts: &Facts<'_>, then: &[Vec<Dependent>], stopped: &[bool]) -> Vec<bool> {
    let mut first: Vec<Vec<ResourceIx>> = vec![Vec::new(); then.len()];
    for resource in facts.all_resources() {
        then[resource.at()].iter().for_each(|then| first[then.resource.at()].push(resource));
    }
    let mut leads = stopped.to_vec();
    let mut gone_into = vec![false; then.len()];
    let mut open: Vec<ResourceIx> = facts.all_resources().filter(|&resource| stopped[resource.at()]).collect();
    while let Some(from) = open.pop() {
        let mut at = Some(from);
        while let Some(here) = at.filter(|here| !gone_into[here.at()]) {
            gone_into[here.at()] = true;
            for &before in &first[here.at()] {
                facts.each_primitive(before, &mut |resource| {
                    if !std::mem::replace(&mut leads[resource.at()], true) {
                        open.push(resource);
                    }
                });
            }
            at = facts[here].parent;
        }
    }
    leads
}
