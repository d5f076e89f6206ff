//! Finds what a plan leaves unsettled. All other resources are at rest: only a change of their own component, or of the
//! whole cluster, can cause an action for them. See [`super::partial`].

use super::hold::takeover::is_old;
use crate::schedule::Schedule;
use cib::Cib;
use config::{ResourceId, Scope};
use scheduler::facts::Facts;
use scheduler::facts::node::Node;
use scheduler::schedule as answer;
use scheduler::word::without_instance_number;

/// Returns `true` if a plan changes a node, or the state of a node depends on a resource.
pub(super) fn concerns_nodes(facts: &Facts<'_>, answer: &answer::Schedule) -> bool {
    let is_changed = |it: &Node| it.unclean || it.shutdown || !it.standby_for.is_empty();
    facts.nodes.iter().any(is_changed) || answer.actions.iter().any(|it| it.resource.is_none() && it.node.is_some())
}

/// Returns [`Schedule::unsettled`].
pub(super) fn find_unsettled(
    cib: &Cib,
    facts: &Facts<'_>,
    answer: &answer::Schedule,
    schedule: &Schedule,
) -> Option<Scope> {
    if !schedule.warnings.is_empty() || !schedule.refused.is_empty() || schedule.continues {
        return None;
    }
    let is_at_rest = |placed: &&answer::Placement| {
        facts.resource_named(&placed.resource).is_some_and(|at| {
            let (it, name) = (&facts[at], without_instance_number(&placed.resource));
            let is_unique = it.unique && facts.clone_of(at).is_some();
            // The number of resources on other nodes can decide where the others run.
            it.on.iter().map(|&node| &facts[node].name).eq(&placed.node)
                && (schedule.intended.contains(name) || schedule.placement.get(name).is_some_and(|it| !it.is_empty()))
                && (it.managed && !it.failed && facts.is_sticky(at) && !is_unique)
        })
    };
    let placed = answer.placements.iter().filter(|it| !is_at_rest(it)).map(|it| it.resource.as_str());
    // A new resource in any component may have to wait for these.
    let histories = cib.status.nodes.iter().flat_map(|(node, it)| it.resources.iter().map(move |it| (node, it)));
    let old = histories.filter_map(|(node, (id, history))| {
        history.running_definition().is_some_and(|it| is_old(cib, facts, node, id, it)).then_some(id)
    });
    let jobs = cib.jobs().running().map(|(job, _)| &job.with);
    let others = old.chain(jobs).chain(schedule.waits.resources()).chain(cib.durable.roll_outs.keys());
    let names = answer.actions.iter().filter_map(|it| it.resource.as_deref());
    let names = names.chain(placed).chain(others.chain(schedule.frozen.keys()).map(ResourceId::as_str));
    Some(names.map(|it| without_instance_number(it).to_owned()).collect())
}
