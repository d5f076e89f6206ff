//! Live migration: moves a resource without downtime.
//!
//! ```text
//! migrate_to (source) -> migrate_from (target) -> stop (source) -> start (target, already done by then)
//! ```
//!
//! [`crate::order`] may replace the migration by a stop and a start: if another resource must stop before this one can
//! run on the target, or if this one must restart with another.

use super::Plan;
use crate::facts::Facts;
use crate::graph::{Carrier, Task, Terms};
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use config::AgentRef;

/// Turns a move into a live migration if the resource supports it. `begun` holds the source and target of a migration
/// that only has to be completed.
pub(crate) fn plan(
    plan: &mut Plan<'_, '_>,
    resource: ResourceIx,
    from: NodeIx,
    to: NodeIx,
    begun: Option<(NodeIx, NodeIx)>,
) {
    let facts = plan.facts;
    let here = &facts[resource];
    // Defaults can allow live migration for resources that have no agent for it.
    if !here.meta.allow_migrate
        || matches!(here.agent.as_deref(), Some(AgentRef::Command(_) | AgentRef::Service(_)))
        || here.failed
        || here.start_pending
        // It would arrive with its old definition, and count as started with the new one.
        || plan.restart.contains(&resource)
        || here.history.iter().any(|(node, history)| *node == from && here.has_other_agent(history))
        // It must be demoted first, and then it can as well stop.
        || here.role == Role::Promoted
        || plan.outlook(from).unclean
        || begun.is_none() && has_other_instance(facts, resource, to)
        // If the migration is interrupted, only probes can show where the resource runs.
        || begun.is_none() && !plan.probe_limits.allows_probe(facts, resource, to)
        || begun.is_none() && has_changing_parameters(facts, resource)
        || !plan.is_managed(resource)
    {
        return;
    }
    let start = plan.add_action(resource, Task::Start, to, false);
    let stop = plan.add_action(resource, Task::Stop, from, false);
    let migrate_from = plan.add_action(resource, Task::MigrateFrom, to, true);
    let mut parts = vec![start, stop, migrate_from];
    let first = if begun.is_none() {
        let migrate_to = plan.add_action(resource, Task::MigrateTo, from, true);
        plan.graph.relate_actions(migrate_to, migrate_from, Terms::ORDERED | Terms::THEN_WANTS_POSSIBLE);
        parts.push(migrate_to);
        if plan.reload.contains_key(&resource) {
            let reload = plan.add_action(resource, Task::Reload, from, true);
            plan.graph[reload].because.push(Reason::ParametersChanged);
            [migrate_to, stop].into_iter().for_each(|then| plan.graph.relate_actions(reload, then, Terms::ORDERED));
        }
        migrate_to
    } else {
        migrate_from
    };
    let because = plan.graph[stop].because.first().cloned();
    for at in parts {
        let part = &mut plan.graph[at];
        if part.because.is_empty() {
            part.because.extend(because.clone());
        }
        part.migratable = true;
        part.other_node = Some(if part.key.node == Some(from) { to } else { from });
    }
    plan.graph[start].carrier = Carrier::Nobody;
    plan.graph[start].preserved = true;
    plan.graph.relate_actions(migrate_from, stop, Terms::ORDERED | Terms::UNLESS_MIGRATING);
    plan.graph.relate_actions(migrate_from, start, Terms::ORDERED | Terms::UNLESS_MIGRATING);
    // The stop of what an earlier migration has left on the target would end the service that arrives.
    let left = plan.graph.tasks(resource, Task::Stop).filter(|&at| plan.graph[at].key.node == Some(to));
    for before in plan.graph.tasks(resource, Task::Monitor).chain(left).collect::<Vec<_>>() {
        plan.graph.relate_actions(before, first, Terms::ORDERED);
    }
}

/// Returns `true` if rules can change the parameters at any time. The target would not find what has arrived.
fn has_changing_parameters(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    let around = std::iter::successors(Some(resource), |&it| facts[it].parent);
    let sets = around.filter_map(|it| facts[it].written).flat_map(|written| &written.params);
    sets.filter_map(|set| set.rule.as_ref()).any(|rule| crate::rule::may_change(rule, facts.situation.now_ms))
}

/// Returns `true` if another instance of an anonymous clone runs on a node. The agent cannot tell the two apart, so the
/// stop of that instance would end one that has just arrived.
fn has_other_instance(facts: &Facts<'_>, resource: ResourceIx, node: NodeIx) -> bool {
    let clone = facts.clone_of(resource).filter(|_| !facts[resource].unique);
    let is_other = |it: ResourceIx| it != resource && facts[it].base == facts[resource].base;
    clone.is_some_and(|clone| facts.any_part(clone, &|it| is_other(it) && facts[it].on.contains(&node)))
}
