//! Checks where resources run, before and after a transition and in an idle cluster: there must not be more instances
//! than allowed, nor instances on forbidden nodes.

use scheduler::constraint::{self, TicketRule};
use scheduler::facts::{self, Facts};
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::role::Role;
use scheduler::schedule::Schedule;
use scheduler::situation::{LocationPreference, LocationSubject, LossPolicy, Situation};
use std::collections::BTreeMap;

/// Number of active instances: in total, on the node with the most, and the same for promoted ones.
#[derive(Clone, Copy, Debug, Default)]
struct InstanceCount {
    all: usize,
    on_one_node: usize,
    promoted: usize,
    promoted_on_one_node: usize,
}

/// Maximum number of active instances of a primitive.
#[derive(Clone, Copy, Debug)]
struct InstanceLimit {
    all: i64,
    on_one_node: i64,
    promoted: i64,
    promoted_on_one_node: i64,
}

/// Returns a description of each primitive with more instances after a transition than allowed, and than before.
#[must_use]
pub fn check_transition(before: &Situation, after: &Situation) -> Vec<String> {
    let before = facts::read(before);
    let after = facts::read(after);
    let (was, is) = (count_instances(&before), count_instances(&after));
    let mut wrong = Vec::new();
    for (name, (limit, now)) in &is {
        let then = was.get(name).map(|(_, count)| *count).unwrap_or_default();
        let rules = [
            ("in total", now.all, then.all, limit.all),
            ("on one node", now.on_one_node, then.on_one_node, limit.on_one_node),
            ("promoted", now.promoted, then.promoted, limit.promoted),
            ("promoted on one node", now.promoted_on_one_node, then.promoted_on_one_node, limit.promoted_on_one_node),
        ];
        for (what, now, then, limit) in rules {
            let allowed = usize::try_from(limit.max(0)).unwrap_or(usize::MAX);
            if now > then.max(allowed) {
                wrong.push(format!(
                    "{name}: {now} instances {what} after the transition, {then} before, limit {allowed}"
                ));
            }
        }
    }
    wrong
}

/// Returns the limits and counts for each primitive, by configured name.
fn count_instances(facts: &Facts<'_>) -> BTreeMap<String, (InstanceLimit, InstanceCount)> {
    let mut counts: BTreeMap<String, (InstanceLimit, InstanceCount)> = BTreeMap::new();
    let mut places: BTreeMap<(String, NodeIx), (usize, usize)> = BTreeMap::new();
    for at in facts.all_resources().filter(|&at| facts[at].is_primitive()) {
        let name = facts[at].id.split(':').next().unwrap_or_default().to_string();
        let (_, count) =
            counts.entry(name.clone()).or_insert_with(|| (instance_limit(facts, at), InstanceCount::default()));
        // A resource that does not require fencing may start while it still runs on an unclean node.
        let counts = |node: NodeIx| facts[at].meta.requires >= config::Requires::Fencing || !facts[node].unclean;
        for &node in facts[at].on.iter().filter(|&&node| is_status_reliable(facts, node) && counts(node)) {
            let role = role_on(facts, at, node);
            let place = places.entry((name.clone(), node)).or_default();
            if role.is_running() {
                count.all += 1;
                place.0 += 1;
                count.on_one_node = count.on_one_node.max(place.0);
            }
            if role == Role::Promoted {
                count.promoted += 1;
                place.1 += 1;
                count.promoted_on_one_node = count.promoted_on_one_node.max(place.1);
            }
        }
    }
    counts
}

/// Returns `true` if the status of a node is reliable. Without fencing, the state of an offline node is unknown.
fn is_status_reliable(facts: &Facts<'_>, node: NodeIx) -> bool {
    facts[node].online || facts.options.fencing_enabled
}

fn role_on(facts: &Facts<'_>, at: ResourceIx, node: NodeIx) -> Role {
    let own = facts[at].roles_on.iter().find(|(on, _)| *on == node);
    own.map_or(facts[at].role, |(_, role)| *role)
}

fn instance_limit(facts: &Facts<'_>, at: ResourceIx) -> InstanceLimit {
    match facts.clone_of(at) {
        Some(clone) => {
            let meta = &facts[clone].meta;
            InstanceLimit {
                all: meta.clone_max,
                on_one_node: meta.clone_node_max,
                promoted: if facts[clone].is_promotable() { meta.promoted_max } else { 0 },
                promoted_on_one_node: meta.promoted_node_max,
            }
        }
        None => InstanceLimit { all: 1, on_one_node: 1, promoted: 1, promoted_on_one_node: 1 },
    }
}

/// Returns the resources in an idle cluster that run on forbidden nodes, except unmanaged, blocked and frozen ones, and
/// those that the schedule reports.
#[must_use]
pub fn check_idle(situation: &Situation, schedule: &Schedule) -> Vec<String> {
    let facts = facts::read(situation);
    let constraints = constraint::resolve(&facts);
    let mut wrong = Vec::new();
    for at in facts.all_resources() {
        let it = &facts[at];
        let named = |name: &Option<String>| name.as_deref() == Some(it.id.as_str());
        let announced = schedule.summary.iter().any(|change| named(&change.resource));
        if !it.is_primitive() || it.removed || !it.managed || it.blocked.is_some() || announced {
            continue;
        }
        if is_frozen(&facts, &constraints.tickets, at) {
            continue;
        }
        for &node in it.on.iter().filter(|&&node| role_on(&facts, at, node).is_running()) {
            let on = &facts[node];
            if on.maintenance || facts.options.maintenance_mode || !is_status_reliable(&facts, node) {
                continue;
            }
            let state = if on.unclean {
                "unclean"
            } else if !on.online {
                "offline"
            } else if on.is_in_standby() {
                "in standby"
            } else if is_banned(&facts, at, node) {
                "forbidden by a constraint"
            } else {
                continue;
            };
            wrong.push(format!("in the idle cluster, {} runs on {}, which is {state}", it.id, on.name));
        }
    }
    wrong
}

/// Returns `true` if a resource is frozen by a lost ticket.
fn is_frozen(facts: &Facts<'_>, tickets: &[TicketRule], at: ResourceIx) -> bool {
    let part = |of: ResourceIx| facts.primitives(of).contains(&at);
    tickets.iter().any(|rule| {
        let granted = facts.tickets.get(&rule.ticket).is_some_and(|it| it.granted);
        rule.loss_policy == LossPolicy::Freeze && !granted && part(rule.resource)
    })
}

/// Returns `true` if a location constraint without rule and role bans a resource, or a parent of it, from a node.
fn is_banned(facts: &Facts<'_>, at: ResourceIx, node: NodeIx) -> bool {
    let mut names = vec![facts[at].base.as_str()];
    let mut above = facts[at].parent;
    while let Some(here) = above {
        names.push(facts[here].base.as_str());
        above = facts[here].parent;
    }
    facts.situation.configuration.constraints.locations.iter().any(|constraint| {
        let about = matches!(&constraint.subject, LocationSubject::Resource(name) if names.contains(&name.as_str()));
        let bans = matches!(&constraint.preference, LocationPreference::Node(to)
            if to.node == facts[node].name && to.score.is_never());
        about && constraint.role.is_none() && bans
    })
}
