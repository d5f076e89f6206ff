//! Probes before a node leaves, after its managed services have stopped. People may have started, stopped or promoted
//! the unmanaged ones, and no later probe would show it. A service that runs is left running, and starts nowhere else.

use crate::{Cib, Mark};
use config::{NodeId, ResourceId};
use serde::{Deserialize, Serialize};

/// Progress of the probes before a node leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LastProbes {
    /// The node stays for their results.
    Due,
    /// The node may leave at any time, so it gets no further probes.
    Done,
}

impl Cib {
    /// Begins and ends the probes of leaving nodes. Must follow every change.
    pub(crate) fn advance_last_probes(&mut self) {
        let leaving =
            self.status.nodes.online().filter(|(_, it)| it.leaving && it.last_probes != Some(LastProbes::Done));
        for node in &Vec::from_iter(leaving.map(|(node, _)| node.clone())) {
            if !self.has_due_last_probes(node) {
                if !self.cluster().runs_nothing_except(node, &self.status.by_rules.resources) {
                    continue;
                }
                let all = self.status.nodes[node].resources.iter().map(|(id, _)| id);
                for id in Vec::from_iter(all.filter(|id| self.needs_last_probe(node, id)).cloned()) {
                    self.probe_again(node, &id);
                }
                self.status.nodes.get_mut(node).into_iter().for_each(|it| it.last_probes = Some(LastProbes::Due));
            }
            if self.missing_last_probes(node).next().is_none() {
                self.status.nodes.get_mut(node).into_iter().for_each(|it| it.last_probes = Some(LastProbes::Done));
            }
        }
    }

    /// Returns `true` if a leaving node should stay for its probes.
    pub fn awaits_last_probes(&self, node: &NodeId) -> bool {
        self.missing_last_probes(node).next().is_some() && self.votes().takes_orders(node)
    }

    /// Records that a node has left. Missing probes count as failed.
    pub(crate) fn fail_last_probes(&mut self, node: &NodeId) {
        for name in Vec::from_iter(self.missing_last_probes(node).cloned()) {
            self.set_mark(&name, node, self.mark(&name, node).and(Some(Mark::Failed)));
        }
    }

    fn has_due_last_probes(&self, node: &NodeId) -> bool {
        self.status.nodes.get(node).is_some_and(|it| it.last_probes == Some(LastProbes::Due))
    }

    fn needs_last_probe(&self, node: &NodeId, id: &ResourceId) -> bool {
        self.cluster().is_unmanaged(node, id) && self.cluster().expects_probe(id, node) && !self.runs_completely(id)
    }

    fn missing_last_probes(&self, node: &NodeId) -> impl Iterator<Item = &ResourceId> {
        let names = self.has_due_last_probes(node).then(|| self.definitions.resources.keys()).into_iter().flatten();
        let lacks_result =
            |name| self.status.nodes.instances(name, node).map(|(_, it)| it.lacks_probe_result()).max() != Some(false);
        names.filter(move |name| lacks_result(name) && self.needs_last_probe(node, name))
    }
}
