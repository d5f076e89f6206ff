//! Checks that an idle cluster runs as many resources as it can. A plan that stops everything is safe too.
//!
//! The check tries all placements of the primitives that constraints connect with a stopped one. It knows only
//! mandatory constraints between primitives and groups, and skips everything that depends on more.

use config::{Properties, Score};
use scheduler::constraint::{self, Constraints};
use scheduler::facts::{self, Facts};
use scheduler::graph::Task;
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::role::Role;
use scheduler::situation::{Discovery, OrderKind, Situation};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of primitives whose placements are tried.
const MAX_PRIMITIVES: usize = 7;

/// Condition for a primitive to run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Need {
    /// The other primitive runs on the same node.
    With,
    /// The other primitive does not run on the same node.
    Apart,
    /// The other primitive runs.
    After,
}

/// Primitive, its condition, and the other primitive.
type Link = (ResourceIx, Need, ResourceIx);

type Placement = BTreeMap<ResourceIx, NodeIx>;

/// Returns a description of each stopped primitive that can run together with all that run now.
#[must_use]
pub fn check_idle(situation: &Situation) -> Vec<String> {
    let facts = facts::read(situation);
    let constraints = constraint::resolve(&facts);
    if !is_plain_cluster(&facts, &constraints) {
        return Vec::new();
    }
    let links = mandatory_links(&facts, &constraints);
    let stopped = facts.all_resources().filter(|&at| facts[at].is_primitive() && facts[at].on.is_empty());
    let better = stopped.filter_map(|wanted| {
        let related = related_primitives(&links, wanted);
        if related.len() > MAX_PRIMITIVES || !related.iter().all(|&at| is_plain(&facts, &constraints, at)) {
            return None;
        }
        let choices = related.iter().map(|&at| {
            let may_stop = at != wanted && facts[at].on.is_empty();
            let nodes = facts.all_nodes().filter(|&node| is_allowed(&facts, &constraints, at, node));
            let may_move = can_stop(&facts, &constraints, at) && !is_on_mandatory_node(&facts, &constraints, at);
            let nodes = nodes.filter(|node| facts[at].on.contains(node) || may_move);
            (at, nodes.map(Some).chain(may_stop.then_some(None)).collect())
        });
        let found = find_placement(&choices.collect::<Vec<_>>(), &links, Placement::new())?;
        let places: Vec<_> = found.iter().map(|(&at, &on)| format!("{} on {}", facts[at].id, facts[on].name)).collect();
        Some(format!("{} is stopped, but can run with {}", facts[wanted].id, places.join(", ")))
    });
    better.collect()
}

/// Returns `true` if no option or node state keeps resources from starting.
fn is_plain_cluster(facts: &Facts<'_>, constraints: &Constraints) -> bool {
    let (options, usual) = (&facts.options, Properties::from(&Default::default()));
    let is_settled = |node: &facts::node::Node| !node.unclean && !node.pending && !node.maintenance;
    options.quorate
        && options.symmetric_cluster
        && !options.stop_all_resources
        && options.placement_strategy == usual.placement_strategy
        && options.node_health_strategy == usual.node_health_strategy
        && (options.fencing_possible || !options.fencing_enabled)
        && facts.nodes.iter().all(is_settled)
        && constraints.locations.iter().all(|it| it.discovery != Discovery::Exclusive)
        && constraints.tickets.is_empty()
        && constraints.gatherings.is_empty()
        && constraints.colocations.iter().all(|it| it.node_attribute.is_none())
}

/// Returns `true` if the primitive follows only constraints.
fn is_plain(facts: &Facts<'_>, constraints: &Constraints, at: ResourceIx) -> bool {
    let it = &facts[at];
    let top = facts.top_level(at);
    let mut orders =
        constraints.orders.iter().filter(|it| [it.first, it.then].map(|of| facts.top_level(of)).contains(&top));
    // With these settings, an operator prefers a stopped resource to a move.
    let is_pinned = it.meta.stickiness.is_some_and(Score::is_mandatory) || !it.meta.critical;
    let is_plain = it.managed && !it.removed && !it.failed;
    is_plain
        && !is_pinned
        && facts.clone_of(at).is_none()
        && constraints.colocations.iter().all(|it| it.influence || facts.top_level(it.dependent) != top)
        && orders.all(|it| it.kind != OrderKind::Mandatory || it.first_task == it.then_task)
}

fn is_allowed(facts: &Facts<'_>, constraints: &Constraints, at: ResourceIx, node: NodeIx) -> bool {
    let it = &facts[at];
    let is_disabled = it.next_role.as_ref().is_some_and(|(role, _)| *role == Role::Stopped);
    // Any negative score, also of another member, can be the reason why a resource does not start.
    let mut locations = constraints.locations.iter().filter(|of| facts.top_level(of.resource) == facts.top_level(at));
    let is_avoided = locations.any(|of| of.nodes.iter().any(|(on, score)| *on == node && *score < Score::ZERO));
    let has_failed = facts.failures.counts.keys().any(|&(of, on)| of == at && on == node);
    let is_banned = it.bans.iter().any(|(on, _)| *on == node);
    let is_wanted = !is_disabled && it.stop_reason.is_none();
    is_wanted && facts[node].is_usable() && !is_avoided && (it.on.contains(&node) || !has_failed && !is_banned)
}

/// Returns `true` if a primitive runs where a mandatory location demands. A placement that moves it is not valid.
fn is_on_mandatory_node(facts: &Facts<'_>, constraints: &Constraints, at: ResourceIx) -> bool {
    let locations =
        constraints.locations.iter().filter(|of| of.resource == at || Some(of.resource) == facts[at].parent);
    locations.flat_map(|of| &of.nodes).any(|(node, score)| score.is_mandatory() && facts[at].on.contains(node))
}

/// Returns `false` if a running primitive may stop only after a resource that is blocked.
fn can_stop(facts: &Facts<'_>, constraints: &Constraints, at: ResourceIx) -> bool {
    let stops = constraints.orders.iter().filter(|it| it.mandatory && [it.first_task, it.then_task] == [Task::Stop; 2]);
    let mut before = BTreeSet::from([at]);
    for _ in stops.clone() {
        let orders = stops.clone().filter(|it| facts.primitives(it.then).iter().any(|then| before.contains(then)));
        before.extend(orders.flat_map(|it| facts.primitives(it.first)).collect::<Vec<_>>());
    }
    facts[at].on.is_empty() || before.iter().all(|&first| facts[first].blocked.is_none())
}

fn mandatory_links(facts: &Facts<'_>, constraints: &Constraints) -> Vec<Link> {
    let mut links = Vec::new();
    let mut add = |one: ResourceIx, need: Need, other: ResourceIx| {
        for one in facts.primitives(one) {
            links.extend(facts.primitives(other).into_iter().filter(|&it| it != one).map(|other| (one, need, other)));
        }
    };
    for group in facts.resources.iter().filter(|it| it.is_group()) {
        group.children.windows(2).for_each(|pair| add(pair[1], Need::With, pair[0]));
    }
    for it in &constraints.colocations {
        // A negative score can stop a resource too.
        if it.score.is_mandatory() || it.score < Score::ZERO {
            add(it.dependent, if it.score.is_mandatory() { Need::With } else { Need::Apart }, it.primary);
        }
    }
    for it in constraints.orders.iter().filter(|it| it.kind == OrderKind::Mandatory && it.first_task == Task::Start) {
        add(it.then, Need::After, it.first);
    }
    links
}

/// Returns the primitives that links connect with `first`, directly or not.
fn related_primitives(links: &[Link], first: ResourceIx) -> BTreeSet<ResourceIx> {
    let mut found = BTreeSet::from([first]);
    while let Some(&(one, _, other)) = links.iter().find(|(one, _, other)| found.contains(one) != found.contains(other))
    {
        found.extend([one, other]);
    }
    found
}

/// Returns the first placement that keeps all links.
fn find_placement(left: &[(ResourceIx, Vec<Option<NodeIx>>)], links: &[Link], placed: Placement) -> Option<Placement> {
    let Some(((at, choices), left)) = left.split_first() else {
        let holds = |&(one, need, other): &Link| {
            placed.get(&one).is_none_or(|node| match need {
                Need::With => placed.get(&other) == Some(node),
                Need::Apart => placed.get(&other) != Some(node),
                Need::After => placed.contains_key(&other),
            })
        };
        return links.iter().all(holds).then_some(placed);
    };
    choices.iter().find_map(|node| {
        let mut placed = placed.clone();
        placed.extend(node.map(|node| (*at, node)));
        find_placement(left, links, placed)
    })
}
