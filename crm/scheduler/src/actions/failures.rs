//! Clears failure counts: expired ones, and those of removed resources or changed definitions.

use super::Plan;
use crate::graph::{RelationPoint, Task, Terms};

/// Adds the actions that clear failure counts.
pub(crate) fn plan(plan: &mut Plan<'_, '_>) {
    let facts = plan.facts;
    for (&(resource, node), failure) in &facts.failures.counts {
        let Some(because) = failure.clear.as_ref().filter(|_| plan.is_managed(resource) && facts[node].online) else {
            continue;
        };
        let clear = plan.add_action(resource, Task::ClearFailures, node, true);
        plan.graph[clear].because.push(because.clone());
        if facts[resource].removed && facts[resource].parent.is_none() && failure.count > 0 {
            plan.graph.relate(RelationPoint::Action(clear), RelationPoint::Task(resource, Task::Stop), Terms::ORDERED);
        }
    }
}
