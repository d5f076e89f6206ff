//! Findings of the search for services that start or end without an order. They make probes due, and only these count.

use crate::{Activity, ChangeNews, Cib, History};
use config::{NodeId, ResourceId};
use resource_agents::ActionReport;

impl Cib {
    /// Returns `true` if all members support the rules of [`membership::ONE_COPY_PROTOCOL`].
    #[must_use]
    pub fn has_one_copy_rules(&self) -> bool {
        self.durable.protocol >= membership::ONE_COPY_PROTOCOL
    }

    /// Has a service probed that the search has reported, unless the cluster is changing it. If it runs, so may the
    /// resources that must stop before it. They are probed too.
    pub(crate) fn follow_search(&mut self, node: &NodeId, report: &ActionReport) -> Option<ChangeNews> {
        let resource = self.durable.service_names.resource_of(&report.resource);
        let may_differ = |id: &ResourceId, it: &History| {
            let is_monitored = || it.records.iter().any(|it| it.report.interval.is_some());
            let has_ended = || !report.outcome.is_running() && self.cluster().is_unmanaged(node, id) && !is_monitored();
            let is_doubted = it.activity() == Activity::Inactive || it.activity() == Activity::Active && has_ended();
            is_doubted && it.pending.is_empty() && !it.has_sent()
        };
        let status = self.status.nodes.get(node).filter(|it| !it.leaving)?;
        let related = status.resources.iter().filter(|(id, history)| {
            let is_related = report.outcome.is_running()
                && self.definitions.components.connect(id.base_name(), resource.base_name());
            (id.base_name() == resource.base_name() || is_related)
                && may_differ(id, history)
                && self.config.resources.contains_key(id.base_name())
                && self.cluster().expects_probe(id, node)
                && !self.status.nodes.is_on_its_way(id)
        });
        let related = Vec::from_iter(related.map(|(id, _)| id.clone()));
        related.iter().find(|id| id.base_name() == resource.base_name())?;
        related.iter().for_each(|id| self.probe_again(node, id));
        Some(ChangeNews::Doubted { node: node.clone(), resource, reason: report.reason.clone().unwrap_or_default() })
    }
}
