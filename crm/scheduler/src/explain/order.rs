//! Explains why a resource does not run on its assigned node: a resource that must act first does not, or one that
//! depends on it does not stop.

use super::{Explainer, Obstacle};
use crate::graph::{Action, ActionKey, Task};
use crate::index::ResourceIx;
use crate::reason::Reason;
use crate::reason::describe_constraint;
use std::iter::successors;

/// Maximum number of actions between a blocked start and its cause.
const MAX_CHAIN: usize = 16;

impl Explainer<'_, '_> {
    /// Returns a required action on the assigned node that cannot run, if any.
    fn blocked_action(&self, resource: ResourceIx, task: Task) -> Option<&Action> {
        let step = ActionKey::on_node(resource, task, self.assignment.node(resource)?);
        let step = &self.graph[self.graph.find(step)?];
        (step.needed && !step.possible).then_some(step)
    }

    /// Returns `true` if an instance should be promoted, but cannot be in this transition.
    pub(super) fn is_promotion_blocked(&self, resource: ResourceIx) -> bool {
        self.blocked_action(resource, Task::Promote).is_some()
    }

    /// Returns the obstacle of a promotion that waits for another resource.
    pub(super) fn promotion_obstacle(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        self.order_obstacle(self.blocked_action(resource, Task::Promote)?, resource, depth)
    }

    /// Returns `true` if the resource has an assigned node but cannot start there in this transition.
    pub(super) fn is_start_blocked(&self, resource: ResourceIx) -> bool {
        self.blocked_action(resource, Task::Start).is_some()
    }

    /// Returns `true` if the resource must stop on one of its nodes but cannot.
    pub(super) fn cannot_stop(&self, resource: ResourceIx) -> bool {
        let is_there = |node| self.facts[resource].on.contains(&node) && !self.facts[node].unclean;
        let stops = self.graph.tasks(resource, Task::Stop).map(|stop| &self.graph[stop]);
        let mut stuck = stops.filter(|stop| stop.key.node.is_some_and(is_there));
        stuck.any(|stop| stop.needed && !stop.possible)
    }

    /// Returns the obstacle of a start that waits for another resource.
    pub(super) fn start_obstacle(&self, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        self.order_obstacle(self.blocked_action(resource, Task::Start)?, resource, depth)
    }

    fn order_obstacle(&self, step: &Action, resource: ResourceIx, depth: usize) -> Option<Obstacle> {
        let it = if step.key.task == Task::Promote { "it is promoted" } else { "it starts" };
        let around = |inner: ResourceIx| self.facts.ancestors(inner).collect::<Vec<_>>();
        let after = around(resource);
        // The chain can include pseudo-actions of a group or clone that contains the resource.
        let why = |action: &&Action| Some(&self.graph[action.blocked_by.or(action.needed_by)?]);
        let way = successors(Some(step), why).take(MAX_CHAIN);
        let own = way.clone().take_while(|action| action.key.resource.is_none_or(|it| after.contains(&it)));
        if let Some(reason) = own.flat_map(|it| &it.because).find(|it| matches!(it, Reason::NoPartner(_))) {
            return Some(Obstacle::of(reason.to_string()));
        }
        let mut others = way.filter_map(|action| Some((action.key.resource?, action)));
        let (by, action) = others.find(|(other, _)| !after.contains(other))?;
        let (first, before) = (&self.facts[by].id, around(by));
        let order = self.constraints.orders.iter().find(|it| before.contains(&it.first) && after.contains(&it.then));
        let order =
            order.map(|it| format!(" ({})", describe_constraint("order constraint", &it.id))).unwrap_or_default();
        let because = match (action.key.task, action.key.node) {
            (Task::Stop | Task::Demote, Some(node)) if !self.facts[resource].on.contains(&node) => {
                format!("it waits as long as {first} runs on {}, which has to stop first", self.node_name(node))
            }
            (Task::Stop | Task::Demote, Some(node)) => {
                format!(
                    "it stays on {} as long as {first} runs there, which has to stop before it",
                    self.node_name(node)
                )
            }
            (Task::Promote | Task::Promoted, _) => {
                format!("{it} when {first} is promoted{order}, which does not happen")
            }
            _ => format!("{it} after {first}{order}, which does not start"),
        };
        if matches!(action.key.task, Task::Promote | Task::Promoted)
            && let Some(deeper) = depth.checked_sub(1).and_then(|depth| self.missing_promotion(by, depth))
        {
            return Some(deeper.for_dependent(because, &self.facts[by].base));
        }
        let deeper = self.facts.primitives(by).into_iter();
        let deeper = deeper.filter_map(|part| self.obstacle_within(part, depth.checked_sub(1)?)).next();
        Some(match deeper {
            Some(deeper) => deeper.for_dependent(because, first),
            None => Obstacle::of(because),
        })
    }
}
