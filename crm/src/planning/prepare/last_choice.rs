//! Nodes that are the last choice: for all services and promotions if they were lost repeatedly or their fence devices
//! were wrong, and for one service if it keeps failing there.

use cib::Cib;
use config::Role;
use scheduler::situation::{LastChoices, RankedFailure};
use std::collections::BTreeSet;

/// Returns the last choices with their ranks.
pub(in crate::planning) fn rank_nodes(cib: &Cib) -> LastChoices {
    let unstable = cib.fencing().unstable_nodes().map(|(node, ..)| node).chain(cib.fencing().distrusted_nodes());
    let unstable = BTreeSet::from_iter(unstable.filter(|node| cib.online_incarnation(node).is_some()));
    let all = cib.status.nodes.online().flat_map(|(node, it)| it.resources.eventful().map(move |it| (node, it)));
    let failing = Vec::from_iter(all.filter_map(|(node, (id, it))| Some((node, id, it, cib.avoided_role(id, it)?))));
    // If a service fails everywhere, it moves only to a node that is due, first to the one with the oldest attempt.
    let failures = failing.iter().filter_map(|&(node, id, history, role)| {
        let all = || failing.iter().filter(|it| it.1 == id).map(|it| it.2);
        let (last, rounds) = (all().max_by_key(|it| it.last_call())?, all().map(|it| it.setbacks.count).min()?);
        let next_ms = last.setbacks.last_wall_ms.saturating_add(config::to_millis(last.retry_delay()));
        let rank = if history.setbacks.is_return_due(rounds, next_ms) { history.last_call() } else { u64::MAX };
        let is_of_promotion = role == Role::Promoted;
        Some(RankedFailure {
            resource: id.to_string(),
            node: node.to_string(),
            is_of_promotion,
            lacks_link: false,
            rank,
        })
    });
    LastChoices {
        unstable_nodes: unstable.iter().map(ToString::to_string).collect(),
        failures: failures.collect(),
        chosen: cib.durable.overrides.moves.iter().map(|(id, to)| (id.to_string(), to.to_string())).collect(),
    }
}
