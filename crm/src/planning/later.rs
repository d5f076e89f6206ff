//! Later transitions in previews: a change that needs several transitions is shown as one plan.

use super::{Situation, configuration, orders};
use crate::schedule::{ActionId, Graph, performed};
use config::ResourceId;
use resource_agents::Operation;
use scheduler::execute::simulate_transition;
use scheduler::facts::Facts;
use scheduler::schedule::Schedule;

/// Appends the actions of a later transition. They wait for the operations of the first one for which `is_awaited`
/// returns `true`.
pub(crate) fn append_graph(mut first: Graph, rest: Graph, is_awaited: impl Fn(&Operation) -> bool) -> Graph {
    let awaited = first.actions.iter().filter(|action| performed(&action.kind).is_some_and(&is_awaited));
    let awaited: Vec<ActionId> = awaited.map(|action| action.id).collect();
    let count = u32::try_from(first.actions.len()).unwrap_or(u32::MAX);
    let later = |id: ActionId| ActionId(id.0.saturating_add(count));
    first.actions.extend(rest.actions.into_iter().map(|mut action| {
        action.id = later(action.id);
        action.after = action.after.into_iter().map(later).chain(awaited.iter().copied()).collect();
        action
    }));
    first
}

/// Returns the schedule after the removed resources have stopped as in `first`, and its graph.
pub(super) fn plan_after_stops(situation: &Situation<'_>, facts: &Facts<'_>, first: &Schedule) -> (Schedule, Graph) {
    let cib = situation.cib.without_removed();
    let after = Situation { cib: &cib, ..*situation };
    let mut input = simulate_transition(facts, first);
    input.configuration = configuration::active_configuration(&after, &super::settings_at(&cib, after.wall_ms));
    for node in &mut input.status {
        node.resources
            .retain(|history| ResourceId::try_from(history.id.clone()).is_ok_and(|id| !situation.cib.is_stopping(&id)));
    }
    let facts = scheduler::facts::read(&input);
    let plan = orders::build_graph(&after, &facts, scheduler::plan_facts(&facts));
    (plan.schedule, plan.graph)
}
