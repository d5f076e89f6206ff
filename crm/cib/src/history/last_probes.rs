//! Probes before a node leaves. People may have started or promoted its unmanaged services, and no later probe would
//! find these. What the probes find is left running, and so starts nowhere else.

use crate::{Activity, ChangeNews, Cib, History, ProbeState};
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
    /// Records that a node leaves the cluster.
    pub(crate) fn begin_leaving(&mut self, node: &NodeId) -> Option<ChangeNews> {
        let news = self.status.nodes.mark_leaving(node);
        self.begin_last_probes(node);
        news
    }

    /// Makes the probes of a leaving node due, unless this was done before.
    pub(crate) fn begin_last_probes(&mut self, node: &NodeId) {
        let Some(status) = self.status.nodes.get(node).filter(|it| it.leaving && it.last_probes.is_none()) else {
            return;
        };
        let may_rise = |id, it: &History| {
            it.activity() != Activity::Active || !it.is_promoted() && self.definitions.promotable_clone(id).is_some()
        };
        let doubted = status.resources.iter().filter(|(id, it)| self.needs_last_probe(node, id) && may_rise(id, it));
        for id in Vec::from_iter(doubted.map(|(id, _)| id.clone())) {
            self.probe_unmanaged(node, &id);
        }
        self.status.nodes.get_mut(node).into_iter().for_each(|it| it.last_probes = Some(LastProbes::Due));
        self.finish_last_probes(node);
    }

    /// Returns `true` if a leaving node should stay for its probes.
    pub fn awaits_last_probes(&self, node: &NodeId) -> bool {
        self.missing_last_probes(node).next().is_some() && self.votes().takes_orders(node)
    }

    /// Records if a leaving node has all results.
    pub(crate) fn finish_last_probes(&mut self, node: &NodeId) {
        if self.has_due_last_probes(node) && self.missing_last_probes(node).next().is_none() {
            self.status.nodes.get_mut(node).into_iter().for_each(|it| it.last_probes = Some(LastProbes::Done));
        }
    }

    /// Records that a node has left. Missing probes count as failed.
    pub(crate) fn fail_last_probes(&mut self, node: &NodeId) {
        for name in Vec::from_iter(self.missing_last_probes(node).cloned()) {
            self.mark_unverified(&name, node, ProbeState::Failed);
        }
    }

    fn has_due_last_probes(&self, node: &NodeId) -> bool {
        self.status.nodes.get(node).is_some_and(|it| it.last_probes == Some(LastProbes::Due))
    }

    fn needs_last_probe(&self, node: &NodeId, id: &ResourceId) -> bool {
        self.cluster().is_unmanaged(node, id) && self.definitions.is_probed(id, node) && !self.runs_completely(id)
    }

    fn missing_last_probes(&self, node: &NodeId) -> impl Iterator<Item = &ResourceId> {
        let lacks_result = |it: &History| it.activity() == Activity::Unknown || it.is_unconfirmed();
        let names = self.has_due_last_probes(node).then(|| self.config.resources.keys()).into_iter().flatten();
        names
            .filter(move |name| {
                self.status.nodes.instances(name, node).map(|it| lacks_result(it.1)).max() != Some(false)
            })
            .filter(|name| self.needs_last_probe(node, name))
    }
}
