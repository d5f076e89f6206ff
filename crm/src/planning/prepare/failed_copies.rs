//! Keeps dependents away from a failed, unmanaged copy of a resource that they need.

use crate::planning::hold::prerequisite::{failed_prerequisites, with_last_failures};
use cib::{Activity, Cib};
use config::{Addition, Location, NodeId, OperationName, Role, Score};
use scheduler::situation::Situation;

/// Bans dependents from the nodes on which they would wait, if other nodes have a healthy copy. Those that run there
/// may stay.
pub(in crate::planning) fn avoid_failed_copies(input: &mut Situation, cib: &Cib) {
    if cib.cluster().unmanaged_services(|it| it.activity() == Activity::Doubtful || it.was_left_failing).is_empty() {
        return;
    }
    let (facts, mut bans) = (scheduler::facts::read(input), Vec::new());
    for failed in failed_prerequisites(&with_last_failures(&facts, cib)).iter().filter(|it| it.has_substitute) {
        let Some(top) = failed.then.first().and_then(|it| facts.resource_named(it)).map(|it| facts.top_level(it))
        else {
            continue;
        };
        let (role, ban) = match failed.operation {
            OperationName::Promote => (Role::Promoted, Some(Role::Promoted)),
            _ => (Role::Started, None),
        };
        let mut copies = facts.primitives(top).into_iter().flat_map(|it| &facts[it].roles_on);
        if !copies.any(|(node, has)| facts[*node].name == failed.node && *has >= role)
            && let Ok(node) = NodeId::new(failed.node)
        {
            bans.push(Location::on_node(Addition::FailedPrerequisite, facts[top].id.clone(), ban, &node, Score::NEVER));
        }
    }
    input.configuration_mut().constraints.locations.extend(bans);
}
