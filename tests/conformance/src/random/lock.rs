//! Shutdown locks: resources wait for a node that was shut down, up to a time limit.

use super::feature::{parse_element, set_option};
use super::history::{histories, is_running};
use super::{Cluster, NOW, NodeState, ResourceKind, chance, random_item};
use crate::element::{Element, history_entry};
use fastrand::Rng;

/// Locks some inactive resources to nodes that were shut down.
pub(super) fn add(rng: &mut Rng, cluster: &Cluster, cib: &mut Element) {
    set_option(cib, "shutdown-lock", "true");
    if chance(rng, 40) {
        set_option(cib, "shutdown-lock-limit", random_item(rng, &["1min", "1h"]));
    }
    let gone: Vec<&str> =
        cluster.nodes.iter().filter(|it| it.presence == NodeState::Offline).map(|it| it.name.as_str()).collect();
    if gone.is_empty() {
        return;
    }
    for top in cluster.tops.iter().filter(|top| !matches!(top.kind, ResourceKind::Clone { .. })) {
        let active = |it: &Element| {
            it.name == "lrm_resource" && is_running(it) && top.primitives.iter().any(|own| own.id == it.get("id"))
        };
        if !cib.paths(active).is_empty() || !chance(rng, 70) {
            continue;
        }
        let node = random_item(rng, &gone);
        let since = NOW - random_item(rng, &[30, 600]);
        for primitive in &top.primitives {
            let Some(here) = histories(cib, node) else { continue };
            let id = &primitive.id;
            let mut history = parse_element(&format!(
                "<lrm_resource id=\"{id}\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\" shutdown-lock=\"{since}\"/>"
            ));
            history.children.push(history_entry(id, "last", "stop", "0", (0, 0), 5, since));
            here.children.push(history);
        }
    }
}
