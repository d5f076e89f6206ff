//! Reasons for actions. An action can take its reason from the one that requires or blocks it.
//!
//! ```text
//! start web  <- required by its stop  <- required by the stop of db: its parameters were changed
//! ```

use crate::facts::Facts;
use crate::graph::{Action, Graph, Task};
use crate::index::ActionIx;
use crate::reason::{Reason, ResourceEvent};
use std::cell::OnceCell;
use std::sync::Arc;

/// Reasons for all actions of a graph.
pub(crate) struct Causes<'c, 'a> {
    facts: &'c Facts<'a>,
    graph: &'c Graph,
    /// For each action, its origin: the action that has the reason.
    origins: Vec<ActionIx>,
    /// For each origin, its reason as worded for actions of the same resource, and for others. Thousands can share one.
    given: Vec<[OnceCell<Arc<Reason>>; 2]>,
}

impl<'c, 'a> Causes<'c, 'a> {
    /// Finds the origin of the reason for each action.
    #[must_use]
    pub(crate) fn new(facts: &'c Facts<'a>, graph: &'c Graph) -> Causes<'c, 'a> {
        let mut origins: Vec<Option<ActionIx>> = vec![None; graph.actions.len()];
        let mut passed = vec![false; graph.actions.len()];
        let mut way: Vec<ActionIx> = Vec::new();
        for at in (0..graph.actions.len()).map(ActionIx::new) {
            let mut here = at;
            // The search also ends where actions require each other in a cycle.
            while origins[here.at()].is_none() && !passed[here.at()] {
                passed[here.at()] = true;
                way.push(here);
                match reason_source(&graph[here]) {
                    Some(by) => here = by,
                    None => break,
                }
            }
            let origin = origins[here.at()].unwrap_or(here);
            way.drain(..).for_each(|asking| origins[asking.at()] = Some(origin));
        }
        let origins = origins.into_iter().enumerate().map(|(at, origin)| origin.unwrap_or(ActionIx::new(at)));
        Causes { facts, graph, origins: origins.collect(), given: vec![Default::default(); graph.actions.len()] }
    }

    /// Returns the reason for an action.
    #[must_use]
    pub(crate) fn reason_for(&self, at: ActionIx) -> Arc<Reason> {
        let origin_at = self.origins[at.at()];
        let (action, origin) = (&self.graph[at], &self.graph[origin_at]);
        let [same, others] = &self.given[origin_at.at()];
        let because = || origin.because.first().cloned();
        let given = match origin.key.resource.filter(|&other| action.key.resource != Some(other)) {
            None => same.get_or_init(|| Arc::new(because().unwrap_or(Reason::OrderOnly))),
            Some(other) => others.get_or_init(|| {
                let (resource, event) = (self.facts[other].id.clone(), resource_event(origin));
                Arc::new(Reason::Follows { resource, event, because: because().map(Box::new) })
            }),
        };
        given.clone()
    }

    /// Returns the reason for the first of these actions that has a reason of its own or, if none has, for the first
    /// that is needed.
    #[must_use]
    pub(crate) fn first_reason(&self, actions: &[Option<&Action>]) -> Option<Arc<Reason>> {
        let given = || actions.iter().flatten();
        let first = given().find(|action| !action.because.is_empty()).or_else(|| given().find(|action| action.needed));
        first.and_then(|action| self.graph.find(action.key)).map(|at| self.reason_for(at))
    }
}

/// Returns the action that explains this one, if any: the one that blocks it or requires it.
fn reason_source(action: &Action) -> Option<ActionIx> {
    // The reason why an action is required does not explain why it is impossible.
    let hinders = action.blocked_by.filter(|_| !action.possible);
    hinders.or(action.needed_by.filter(|_| action.because.is_empty()))
}

/// Returns the effect of an action on its resource.
fn resource_event(action: &Action) -> ResourceEvent {
    match (action.key.task, action.possible) {
        (Task::Start | Task::Started, true) => ResourceEvent::Starts,
        (Task::Start | Task::Started, false) => ResourceEvent::CannotStart,
        (Task::Stop | Task::Stopped, true) => ResourceEvent::Stops,
        (Task::Stop | Task::Stopped, false) => ResourceEvent::CannotStop,
        (Task::Promote | Task::Promoted, true) => ResourceEvent::IsPromoted,
        (Task::Promote | Task::Promoted, false) => ResourceEvent::CannotBePromoted,
        (Task::Demote | Task::Demoted, true) => ResourceEvent::IsDemoted,
        (Task::Demote | Task::Demoted, false) => ResourceEvent::CannotBeDemoted,
        (Task::MigrateTo | Task::MigrateFrom, _) => ResourceEvent::Moves,
        _ => ResourceEvent::Changes,
    }
}
