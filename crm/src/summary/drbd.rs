//! Risks of DRBD resources that `ocf:linbit:drbd` runs.

use api::problem::{ProblemKind, Topic};
use api::risk::Risk;
use cib::Cib;
use config::{NodeId, ResourceId};
use std::collections::BTreeMap;

/// Default of the agent's `adjust_master_score`. The second score is that of a node whose own disk is unusable.
const SCORES: &str = "5 10 1000 10000";

/// Returns one risk for each copy that is incomplete or outdated.
pub(super) fn copy_risks(cib: &Cib) -> impl Iterator<Item = Risk> {
    let outdated = cib.durable.attributes.outdated_copies().map(|(disk, node)| {
        let text = format!(
            "is outdated on {node}, so it cannot be promoted there. This ends when DRBD has copied the changes"
        );
        ((disk, node), (text, "To see the progress"))
    });
    let incomplete = incomplete_copies(cib).map(|(disk, node)| {
        let text = format!("has no complete copy on {node}: its disk has failed, or DRBD is still copying to it");
        ((disk, node), (text, "To see which"))
    });
    BTreeMap::from_iter(outdated.chain(incomplete)).into_iter().map(|((disk, node), (text, purpose))| {
        let topic = match ResourceId::new(disk) {
            Ok(namesake) => Topic::Instance(namesake, node.clone()),
            Err(_) => Topic::Label(format!("{disk} on {node}")),
        };
        Risk::new(ProblemKind::Resource, topic, format!("the DRBD resource {disk} {text}"))
            .with_remedy(format!("{purpose}, run on {node}"), format!("drbdadm status {disk}"))
    })
}

/// Returns the DRBD resources and the nodes on which they read from the peer. The agent's monitor succeeds there, and
/// only its promotion score shows it.
fn incomplete_copies(cib: &Cib) -> impl Iterator<Item = (&str, &NodeId)> {
    let all = cib.status.nodes.online().flat_map(|(node, it)| it.attributes.iter().map(move |it| (node, it)));
    all.filter_map(|(node, (name, score))| {
        let service = ResourceId::new(name.strip_prefix("master-")?).ok()?;
        let around = cib.definitions.written.chain(cib.durable.service_names.resource_of(&service).base_name())?;
        let parameter = |name: &str| {
            let mut values = around.iter().rev().flat_map(|it| &it.params).flat_map(|set| &set.values);
            values.find(|it| it.name == name)?.value.as_deref()
        };
        let disk = parameter("drbd_resource")?;
        let scores = Vec::from_iter(parameter("adjust_master_score").unwrap_or(SCORES).split_whitespace());
        let is_only_remote = scores.get(1) == Some(&score.as_str()) && scores.get(2) != scores.get(1);
        is_only_remote.then_some((disk, node))
    })
}
