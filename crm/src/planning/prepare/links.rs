//! Keeps addresses away from nodes that have no link for them.

use cib::{Activity, Cib};
use config::{Addition, Location, Score};
use scheduler::situation::{RankedFailure, Situation};

/// Bans stopped addresses from these nodes. For one that runs, its node becomes the last choice: it moves if another
/// node can take it, and otherwise stays until the link returns. So does a node on which an earlier resource may still
/// bring the link up.
pub(in crate::planning) fn avoid_missing_links(input: &mut Situation, cib: &Cib) {
    for (node, status) in cib.status.nodes.online() {
        let lacking = status.resources.eventful().filter(|(_, it)| it.lacks_link());
        for (id, history) in lacking.filter(|(id, _)| cib.config.resources.contains_key(id.base_name())) {
            let is_here = history.activity() == Activity::Active || history.is_starting();
            if is_here || !cib.definitions.predecessors(id).is_empty() {
                let (resource, node, rank) = (id.to_string(), node.to_string(), u64::MAX - u64::from(is_here));
                let failure = RankedFailure { resource, node, is_of_promotion: false, lacks_link: true, rank };
                input.last_choices.failures.push(failure);
            } else {
                let ban = Location::on_node(Addition::NoLink, id.to_string(), None, node, Score::NEVER);
                input.configuration_mut().constraints.locations.push(ban);
            }
        }
    }
}
