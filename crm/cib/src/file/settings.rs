//! Settings of resources that depend on the cluster file and also on overrides, attributes or agents.

use crate::{Cib, Cluster};
use config::pacemaker_value::parse_score;
use config::written::Resource;
use config::{NodeId, OnFail, OperationName, OperationOptions, ResourceId, Score};
use resource_agents::ActionReport;
use std::collections::BTreeSet;
use std::time::Duration;

impl Cluster<'_> {
    /// Returns `true` if a resource certainly must not run on a node: because of a constraint or `resource ban`.
    #[must_use]
    pub fn is_banned(self, resource: &ResourceId, node: &NodeId) -> bool {
        let around = self.definitions.enclosing_chain(resource.base_name());
        let bans = &self.overrides.bans;
        let banned = |part: &&Resource| bans.get(part.id.as_str()).is_some_and(|nodes| nodes.contains(node));
        self.config.bans(&around, node) || around.iter().any(banned)
    }

    /// Returns `true` if the cluster file has a primitive, group or clone of this name.
    #[must_use]
    pub(crate) fn is_resource(self, name: &ResourceId) -> bool {
        self.config.resources.contains_key(name) || self.config.written.chain(name.as_str()).is_some()
    }

    /// Returns `true` if the cluster may start and stop this resource on this node. A resource that is unmanaged only
    /// at certain times (rules) counts as managed; for a known time, check `unmanaged_at` too. A resource that
    /// is not configured is not managed.
    #[must_use]
    pub fn is_managed(self, node: &NodeId, resource: &ResourceId) -> bool {
        self.definitions.may_be_managed(resource) && !self.is_in_maintenance(node)
    }

    /// Returns `true` if the resource is managed on this node, and rules do not make it unmanaged (`unmanaged`).
    pub(crate) fn is_managed_except(
        self,
        node: &NodeId,
        resource: &ResourceId,
        unmanaged: &BTreeSet<ResourceId>,
    ) -> bool {
        !unmanaged.contains(resource.base_name()) && self.is_managed(node, resource)
    }

    /// Returns `true` if the node or the whole cluster is in maintenance mode.
    #[must_use]
    pub fn is_in_maintenance(self, node: &NodeId) -> bool {
        self.has_own_maintenance(node) || self.definitions.properties.maintenance_mode
    }

    /// Returns `true` if a command or the table of the node has set its maintenance mode.
    pub fn has_own_maintenance(self, node: &NodeId) -> bool {
        match self.overrides.nodes.get(node) {
            Some(mode) => *mode == config::NodeMode::Maintenance,
            None => self.config.nodes.get(node).is_some_and(|node| node.maintenance),
        }
    }

    /// Returns `true` if `on-fail = "ignore"` is set for this operation, directly, by a template or by the operation
    /// defaults.
    pub fn ignores_failure(self, resource: &ResourceId, report: &ActionReport) -> bool {
        self.reported_options(resource, report).on_fail == Some(OnFail::Ignore)
    }

    /// Returns the options for the operation of a report, without evaluating rules.
    pub fn reported_options(self, resource: &ResourceId, report: &ActionReport) -> OperationOptions {
        self.operation_options(resource, report.name, report.interval.unwrap_or_default())
    }

    /// Returns the options of an operation, without evaluating rules.
    pub(crate) fn operation_options(
        self,
        resource: &ResourceId,
        name: OperationName,
        interval: Duration,
    ) -> OperationOptions {
        let chain = self.definitions.enclosing_chain(resource.base_name());
        let mut resource = chain.last().map(|it| (*it).clone()).unwrap_or_default();
        self.advice.complete_monitors(self.definitions, &mut resource, chain.iter().any(|it| it.is_promotable()));
        self.definitions.written.operation_options(&resource.operations, name.as_str(), interval)
    }
}

impl Cib {
    /// Returns `true` if the promotion score of a resource on this node is zero or more, or if no node has a score for
    /// it: then constraints alone decide.
    #[must_use]
    pub fn offers_promotion(&self, resource: &ResourceId, node: &NodeId) -> bool {
        let offers = |node| promotion_offer(self, resource, node);
        offers(node).unwrap_or_else(|| self.config.nodes.keys().all(|node| offers(node).is_none()))
    }
}

/// Returns whether the promotion score of a resource on a node allows a promotion; `None` if it has no score.
#[must_use]
pub fn promotion_offer(cib: &Cib, resource: &ResourceId, node: &NodeId) -> Option<bool> {
    let names: Vec<String> = cib
        .definitions
        .primitives(resource)
        .iter()
        .map(|name| format!("master-{}", cib.durable.service_names.service_of(name)))
        .collect();
    let noted = cib.status.nodes.get(node).map(|status| &status.attributes);
    let lasting = cib.durable.attributes.nodes.get(node);
    let written = cib.config.nodes.get(node).map(|node| &node.attributes);
    let all = noted.into_iter().chain(lasting).chain(written).flatten();
    let mut scores = all.filter(|(name, _)| {
        let name = name.split_once(':').map_or(name.as_str(), |(name, _)| name);
        names.iter().any(|known| known == name)
    });
    scores.next().map(|(_, score)| parse_score(score).is_some_and(|score| score >= Score::ZERO))
}

#[cfg(test)]
mod tests;
