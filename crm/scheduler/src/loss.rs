//! Simulated node failures: for each node, or each set of several nodes, lists the resources that would stop, move, or
//! be disturbed although their own node is healthy.
//!
//! First, pending actions are simulated until the cluster is at rest, so that all effects result from the loss. Then
//! each set of nodes fails, the scheduler's plan is simulated, and the states before and after are compared.

#[cfg(test)]
mod tests;

use crate::execute::simulate_transition;
use crate::explain::{Obstacle, first_obstacles, missing_promotions};
use crate::facts;
use crate::injection::Injection;
use crate::outcome::{Outcome, ResourceOutcome};
use crate::role::Role;
use crate::schedule::{Schedule, ScheduledAction};
use crate::situation::{Resource, Situation};
use crate::word::without_instance_number as base;
use config::{AgentRef, OperationName};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of simulated transitions until a situation must be at rest. A roll-out restarts the instances of a
/// clone in one transition each.
const MAX_ROUNDS: usize = 100;

/// Simulated loss of one or more nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Loss {
    /// Nodes that fail at the same time.
    pub nodes: Vec<String>,
    /// Attribute and value that these nodes share, if the loss is that of a whole rack or the like.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<(String, String)>,
    /// `true` if the remaining nodes have quorum.
    pub quorate: bool,
    /// Effects on resources, the most severe first.
    pub effects: Vec<Effect>,
    /// Further reasons why services would be down, which only the caller knows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub obstacles: Vec<String>,
}

impl Loss {
    /// Returns `true` if a service would be down.
    #[must_use]
    pub fn is_severe(&self) -> bool {
        !self.obstacles.is_empty() || self.effects.iter().any(|effect| effect.kind.is_severe())
    }
}

/// Effect of a loss on one resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Effect {
    /// Name of the resource, without instance number.
    pub resource: String,
    /// Type of the effect.
    pub kind: EffectKind,
    /// Reasons from the scheduler, if any.
    pub because: Vec<String>,
}

/// Type of an effect on a resource.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum EffectKind {
    /// The resource no longer runs on any node.
    Stops {
        /// Nodes where it ran before the loss.
        from: Vec<String>,
    },
    /// The resource was promoted and is no longer promoted on any node.
    NotPromoted {
        /// Nodes where it was promoted.
        from: Vec<String>,
    },
    /// The resource restarts or moves although its node is healthy.
    Disturbed {
        /// Node where it ran.
        on: String,
        /// Node where it runs afterwards.
        to: String,
    },
    /// The resource moves away from a lost node.
    Moves {
        /// Lost node.
        from: String,
        /// New node.
        to: String,
    },
    /// Another instance is promoted.
    Promotes {
        /// Node of the newly promoted instance.
        on: String,
    },
    /// Fewer instances run than before.
    Fewer {
        /// Number of instances before the loss.
        before: usize,
        /// Number of instances after the loss.
        after: usize,
    },
}

impl EffectKind {
    /// Returns `true` if the service is down or no longer promoted anywhere, and not only moved.
    #[must_use]
    pub fn is_severe(&self) -> bool {
        matches!(self, EffectKind::Stops { .. } | EffectKind::NotPromoted { .. })
    }
}

/// Simulates transitions until nothing is left to do. Returns `None` if the cluster does not come to rest.
#[must_use]
pub fn simulate_until_idle(situation: &Situation) -> Option<Situation> {
    let mut now = situation.clone();
    for _ in 0..MAX_ROUNDS {
        let facts = facts::read(&now);
        let schedule = crate::plan_facts(&facts);
        if schedule.is_idle() {
            return Some(now);
        }
        let later = simulate_transition(&facts, &schedule);
        now = later;
    }
    None
}

/// Simulates the loss of every set of `size` members, for a situation at rest. `may_act` returns `true` if the given
/// remaining nodes have quorum.
#[must_use]
pub fn simulate_losses(rest: &Situation, size: usize, may_act: &dyn Fn(&BTreeSet<&str>) -> bool) -> Vec<Loss> {
    let before = Outcome::without_failed(&facts::read(rest));
    let members = before.nodes.iter().filter(|node| node.online);
    let online: Vec<&str> = members.map(|node| node.name.as_str()).collect();
    let losses = subsets(&online, size).into_iter().map(|lost| {
        let left = online.iter().filter(|node| !lost.contains(node)).copied().collect();
        simulate_loss(rest, &before, &lost, rest.quorate && may_act(&left))
    });
    losses.collect()
}

/// Returns all subsets of `nodes` with `size` elements, in order.
fn subsets<'n>(nodes: &[&'n str], size: usize) -> Vec<Vec<&'n str>> {
    if size == 0 {
        return vec![Vec::new()];
    }
    let mut sets = Vec::new();
    for (at, &first) in nodes.iter().enumerate() {
        for mut rest in subsets(&nodes[at + 1..], size - 1) {
            rest.insert(0, first);
            sets.push(rest);
        }
    }
    sets
}

/// Simulates the loss of these nodes. `before` is the outcome of `rest`.
#[must_use]
pub fn simulate_loss(rest: &Situation, before: &Outcome, lost: &[&str], quorate: bool) -> Loss {
    let mut situation = rest.clone();
    for node in lost {
        // Fails only for a vote-only node, which runs nothing.
        let _ = Injection::NodeFail((*node).to_owned()).apply(&mut situation);
    }
    situation.quorate = quorate;
    let facts = facts::read(&situation);
    let schedule = crate::plan_facts(&facts);
    let settled = simulate_until_idle(&situation).unwrap_or_else(|| simulate_transition(&facts, &schedule));
    let after = Outcome::without_failed(&facts::read(&settled));
    let mut effects = compare_outcomes(before, &after, lost, &schedule);
    // Ignore fence devices: any node can use them, and one that cannot run has no node left to fence.
    let devices = fence_devices(rest);
    effects.retain(|effect| !devices.contains(effect.resource.as_str()));
    explain_severe_effects(&settled, &mut effects);
    Loss {
        nodes: lost.iter().map(|node| (*node).to_owned()).collect(),
        domain: None,
        quorate,
        effects,
        obstacles: Vec::new(),
    }
}

/// Replaces the reasons of severe effects with what prevents the resource from running now. The reason for leaving the
/// lost node does not explain why it cannot run on others.
fn explain_severe_effects(settled: &Situation, effects: &mut [Effect]) {
    let names = |of: fn(&EffectKind) -> bool| -> Vec<String> {
        effects.iter().filter(|effect| of(&effect.kind)).map(|effect| effect.resource.clone()).collect()
    };
    let stopped = names(|kind| matches!(kind, EffectKind::Stops { .. }));
    let demoted = names(|kind| matches!(kind, EffectKind::NotPromoted { .. }));
    let asked = |names: &[String], explain: fn(&Situation, &[&str]) -> Vec<Option<Obstacle>>| {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        if names.is_empty() { Vec::new() } else { explain(settled, &names) }
    };
    let (stops, demotes) = (asked(&stopped, first_obstacles), asked(&demoted, missing_promotions));
    // Explain a clone that is promoted nowhere only once, and not again for each resource that depends on it.
    let clones = demotes.iter().flatten().filter_map(|block| block.behind.as_deref());
    let listed: Vec<&str> = stopped.iter().map(String::as_str).chain(clones).collect();
    let mut lines: Vec<(&str, String)> = Vec::new();
    lines.extend(stopped.iter().zip(&stops).filter_map(|(name, it)| Some((&**name, it.as_ref()?.short_line(&listed)))));
    lines.extend(demoted.iter().zip(&demotes).filter_map(|(name, it)| Some((&**name, it.as_ref()?.line()))));
    for effect in effects.iter_mut().filter(|effect| effect.kind.is_severe()) {
        if let Some((_, line)) = lines.iter().find(|(name, _)| *name == effect.resource) {
            effect.because = vec![line.clone()];
        }
    }
}

/// Returns the resources that are fence devices. It does not matter where they run.
fn fence_devices(situation: &Situation) -> BTreeSet<&str> {
    let all = situation.configuration.resources.iter().flat_map(Resource::with_contents);
    all.filter(|it| it.agent().is_some_and(AgentRef::is_fencing)).map(|it| it.id.as_str()).collect()
}

/// Nodes where a resource runs, with its role on each.
type RolesByNode<'o> = BTreeMap<&'o str, Role>;

fn compare_outcomes(before: &Outcome, after: &Outcome, lost: &[&str], schedule: &Schedule) -> Vec<Effect> {
    let (was, is) = (roles_by_resource(before), roles_by_resource(after));
    let disturbed = agent_stops(schedule);
    let nowhere = RolesByNode::new();
    let mut effects = Vec::new();
    for (name, was_on) in &was {
        let is_on = is.get(name).unwrap_or(&nowhere);
        for kind in effect_kinds(was_on, is_on, lost, |node| disturbed.contains(&(*name, node))) {
            effects.push(Effect { resource: (*name).to_owned(), because: effect_reasons(schedule, name, &kind), kind });
        }
    }
    effects.sort_by(|one, other| (&one.kind, &one.resource).cmp(&(&other.kind, &other.resource)));
    effects
}

fn effect_kinds(
    was: &RolesByNode<'_>,
    is: &RolesByNode<'_>,
    lost: &[&str],
    disturbed: impl Fn(&str) -> bool,
) -> Vec<EffectKind> {
    let names = |on: &RolesByNode<'_>| on.keys().map(|node| (*node).to_owned()).collect::<Vec<_>>();
    if is.is_empty() {
        return vec![EffectKind::Stops { from: names(was) }];
    }
    let mut kinds = Vec::new();
    let promoted = |on: &RolesByNode<'_>| -> Vec<String> {
        on.iter().filter(|(_, role)| **role == Role::Promoted).map(|(node, _)| (*node).to_owned()).collect()
    };
    let (was_promoted, is_promoted) = (promoted(was), promoted(is));
    if !was_promoted.is_empty() && is_promoted.is_empty() {
        kinds.push(EffectKind::NotPromoted { from: was_promoted.clone() });
    }
    for node in is_promoted.into_iter().filter(|node| !was_promoted.contains(node)) {
        kinds.push(EffectKind::Promotes { on: node });
    }
    let mut fresh = is.keys().filter(|node| !was.contains_key(*node)).map(|node| (*node).to_owned());
    for node in was.keys() {
        let stays = is.contains_key(node);
        if lost.contains(node) {
            kinds.extend(fresh.next().map(|to| EffectKind::Moves { from: (*node).to_owned(), to }));
        } else if !stays {
            kinds.extend(fresh.next().map(|to| EffectKind::Disturbed { on: (*node).to_owned(), to }));
        } else if disturbed(node) {
            kinds.push(EffectKind::Disturbed { on: (*node).to_owned(), to: (*node).to_owned() });
        }
    }
    if is.len() < was.len() {
        kinds.push(EffectKind::Fewer { before: was.len(), after: is.len() });
    }
    kinds
}

/// Returns where each resource runs, by name. Offline nodes are skipped: a service on a lost node is of no use.
fn roles_by_resource(outcome: &Outcome) -> BTreeMap<&str, RolesByNode<'_>> {
    let there: BTreeSet<&str> =
        outcome.nodes.iter().filter(|node| node.online).map(|node| node.name.as_str()).collect();
    let mut all: BTreeMap<&str, RolesByNode<'_>> = BTreeMap::new();
    for ResourceOutcome { resource, role, node } in &outcome.resources {
        if there.contains(node.as_str()) {
            let here = all.entry(base(resource)).or_default().entry(node).or_insert(*role);
            *here = (*here).max(*role);
        }
    }
    all
}

/// Returns resource and node of every stop for which an agent is called.
fn agent_stops(schedule: &Schedule) -> BTreeSet<(&str, &str)> {
    let stops = schedule.actions.iter().filter(|action| action.calls_agent(OperationName::Stop));
    stops.filter_map(|action| Some((base(action.resource.as_deref()?), action.node.as_deref()?))).collect()
}

fn effect_reasons(schedule: &Schedule, resource: &str, kind: &EffectKind) -> Vec<String> {
    if !kind.is_severe() && !matches!(kind, EffectKind::Disturbed { .. }) {
        return Vec::new();
    }
    let mut words: Vec<String> = Vec::new();
    for placement in schedule.placements.iter().filter(|placement| base(&placement.resource) == resource) {
        for reason in placement.because.iter().map(ToString::to_string) {
            if !words.contains(&reason) {
                words.push(reason);
            }
        }
    }
    if words.is_empty() {
        let is_stop = |action: &&ScheduledAction| {
            action.is_operation(OperationName::Stop) && action.resource.as_deref().map(base) == Some(resource)
        };
        words.extend(schedule.actions.iter().find(is_stop).map(|action| action.cause.to_string()));
    }
    words
}
