//! Second chance for resources that are left without a node, because the resources that they must run with, or apart
//! from, were assigned first.
//!
//! Such a resource claims one node after the other, and the assignment is repeated. A claim is kept if the resource
//! then runs, and all others still do.

use super::draft::Draft;
use super::ledger::ScoreCause;
use super::score::MANDATORY;
use super::{Assignment, assign_once, partner};
use crate::constraint::{Colocation, Constraints};
use crate::facts::Facts;
use crate::graph::Task;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation::OrderKind;

/// Limit for the repeated assignments, in resources: a cluster with 1,000 of them is assigned four more times.
const MAX_WORK: usize = 4_000;

/// Minimum and maximum number of repeated assignments, whatever the size of the cluster.
const ATTEMPTS: (usize, usize) = (2, 32);

/// Maximum number of neighbors. In a long chain of colocations, each resource would search the whole chain.
const MAX_NEIGHBORS: usize = 64;

/// Claim of a resource to a node.
#[derive(Clone)]
pub(super) struct Claim {
    resource: ResourceIx,
    node: NodeIx,
    neighbors: Neighbors,
}

/// Primitives whose nodes decide whether a resource can run.
#[derive(Clone, Default)]
struct Neighbors {
    /// The resource itself, and all that it must run with.
    together: Vec<ResourceIx>,
    /// Resources that one of these must not run with.
    apart: Vec<ResourceIx>,
}

impl Draft<'_> {
    /// Restricts the neighbors of a resource, so that it can run on the node that it claims.
    pub(super) fn apply_claim(&mut self, claim: &Claim) {
        self.claimants.push(claim.resource);
        for node in self.facts.all_nodes() {
            let banned = if node == claim.node { &claim.neighbors.apart } else { &claim.neighbors.together };
            banned.iter().for_each(|&resource| self.scores.forbid(resource, node));
        }
        self.note_cause(|| ScoreCause::Claim(claim.resource, claim.node));
    }
}

/// Returns an assignment in which more resources run than in `best`, or `best` if none is found.
pub(crate) fn rescue(
    facts: &Facts<'_>,
    constraints: &Constraints,
    watched: &[ResourceIx],
    mut best: Assignment,
) -> Assignment {
    let is_stranded = |&at: &ResourceIx| best.node(at).is_none() && best.managed[at.at()] && is_single(facts, at);
    let stranded = facts.all_resources().filter(|&at| facts[at].is_primitive()).filter(is_stranded);
    let stranded: Vec<(ResourceIx, Neighbors)> =
        stranded.filter_map(|at| Some((at, find_neighbors(facts, constraints, at)?))).collect();
    if stranded.is_empty() {
        return best;
    }
    let mut initial = Draft::new(facts, constraints);
    initial.set_initial_scores();
    let mut attempts = (MAX_WORK / facts.resources.len()).clamp(ATTEMPTS.0, ATTEMPTS.1);
    let mut claims = Vec::new();
    for (resource, neighbors) in stranded {
        for node in possible_nodes(&initial, &best, &neighbors) {
            if attempts == 0 || best.node(resource).is_some() {
                break;
            }
            attempts -= 1;
            claims.push(Claim { resource, node, neighbors: neighbors.clone() });
            let mut other = assign_once(facts, constraints, &claims, watched);
            if can_start(facts, constraints, &other, resource) && harms_no_resource(&initial, &best, &other) {
                add_reasons(facts, &best, &mut other, resource);
                best = other;
            } else {
                claims.pop();
            }
        }
    }
    best
}

/// Returns `true` for a configured primitive or group that runs on one node.
fn is_single(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    !facts[resource].removed && !facts[facts.top_level(resource)].is_clone()
}

/// Returns the neighbors of a primitive. `None` if it has too many or no influence on them, or if its group depends on
/// no other resource.
fn find_neighbors(facts: &Facts<'_>, constraints: &Constraints, resource: ResourceIx) -> Option<Neighbors> {
    let is_binding = |of: &&Colocation| {
        let is_plain = of.node_attribute.is_none() && of.dependent_role.is_none() && is_single(facts, of.primary);
        is_plain && (of.score.is_mandatory() || of.score.is_never())
    };
    let mut found = Neighbors { together: vec![resource], apart: Vec::new() };
    let mut next = 0;
    while let Some(&here) = found.together.get(next) {
        next += 1;
        let group = facts[here].parent;
        let own = [here].into_iter().chain(group).flat_map(|it| &constraints.colocations_of_dependent[it.at()]);
        for of in own.map(|&at| &constraints.colocations[at as usize]).filter(is_binding) {
            if !of.influence || found.together.len() + found.apart.len() > MAX_NEIGHBORS {
                return None;
            }
            let list = if of.score.is_never() { &mut found.apart } else { &mut found.together };
            for primary in facts.primitives(of.primary) {
                if !list.contains(&primary) {
                    list.push(primary);
                }
            }
        }
    }
    let is_outside = |other: &ResourceIx| facts.top_level(*other) != facts.top_level(resource);
    let members = facts[resource].parent.iter().flat_map(|&group| &facts[group].children);
    let of_members = members.flat_map(|it| &constraints.colocations_of_dependent[it.at()]);
    let primaries = of_members.map(|&at| &constraints.colocations[at as usize].primary);
    found.together.iter().chain(&found.apart).chain(primaries).any(is_outside).then_some(found)
}

/// Returns the nodes that a resource may claim, first those where the fewest running resources must move.
fn possible_nodes(initial: &Draft<'_>, best: &Assignment, neighbors: &Neighbors) -> Vec<NodeIx> {
    let facts = initial.facts;
    let may_run = |at: ResourceIx, node| initial.scores[(at, node)] >= 0 && initial.next_role[at.at()] != Role::Stopped;
    let is_possible =
        |&node: &NodeIx| initial.placed.is_usable(node) && neighbors.together.iter().all(|&at| may_run(at, node));
    let mut nodes: Vec<NodeIx> = facts.all_nodes().filter(is_possible).collect();
    nodes.sort_by_cached_key(|&node| {
        let arrive = neighbors.together.iter().filter(|&&at| facts[at].on.iter().any(|&on| on != node));
        let leave = neighbors.apart.iter().filter(|&&at| facts[at].on.contains(&node));
        let is_chosen = neighbors.together.iter().any(|&at| best.node(at) == Some(node));
        (arrive.count() + leave.count(), !is_chosen)
    });
    nodes
}

/// Returns `true` if a primitive has a node, and so do all resources that must start before it.
fn can_start(facts: &Facts<'_>, constraints: &Constraints, assignment: &Assignment, resource: ResourceIx) -> bool {
    let has_node = |at: ResourceIx| assignment.node(at).is_some();
    let orders = constraints.orders.iter().filter(|it| it.kind == OrderKind::Mandatory && it.then_task == Task::Start);
    let mut before = orders.filter(|it| it.then == resource || Some(it.then) == facts[resource].parent);
    has_node(resource) && before.all(|it| it.first_task == Task::Stop || facts.any_part(it.first, &has_node))
}

/// Returns `true` if no resource loses its role in `other`, or a node on which an operator insists. A stopped
/// resource that cannot start has nothing to lose.
fn harms_no_resource(initial: &Draft<'_>, best: &Assignment, other: &Assignment) -> bool {
    let Draft { facts, constraints, .. } = *initial;
    let is_unharmed = |at: ResourceIx| {
        let Some(node) = best.node(at) else { return true };
        let is_fixed = initial.scores[(at, node)] >= MANDATORY || !best.managed[at.at()];
        let is_blocked = || !facts[at].role.is_running() && !can_start(facts, constraints, best, at);
        other.role(at) >= best.role(at) && other.node(at).is_some_and(|new| new == node || !is_fixed) || is_blocked()
    };
    facts.all_resources().all(is_unharmed) && partner::missing_colocation(facts, constraints, other).is_none()
}

/// Adds the reason to all resources that get another node for the sake of `rescued`.
fn add_reasons(facts: &Facts<'_>, best: &Assignment, other: &mut Assignment, rescued: ResourceIx) {
    for at in facts.all_resources().filter(|&at| best.node(at).is_some()) {
        let earlier = best.because[at.at()].first().filter(|it| matches!(it, Reason::MakesWay(_))).cloned();
        let own = (other.node(at) != best.node(at)).then(|| Reason::MakesWay(facts[rescued].id.clone()));
        other.because[at.at()].splice(0..0, own.or(earlier));
    }
}
