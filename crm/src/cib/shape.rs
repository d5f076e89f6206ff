//! Structure and options of resources: the group and the clone around a primitive, according to the cluster file.

use super::Cib;
use crate::planning::settings_at;
use config::written::{Resource, ResourceKind};
use config::{
    Discovery, Location, LocationPreference, MetaAttributes, NodeId, OnFail, OperationName, OperationOptions, Requires,
    ResourceId, Score,
};
use resource_agents::ActionReport;
use scheduler::facts::possible_values::{certainly_applies, possible_values};
use scheduler::word::parse_score as score_of;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

impl Cib {
    /// Returns the possible values of a meta attribute of the last resource in `around`, read as the scheduler reads
    /// it. There are several if a rule decides; `None` means not set.
    pub(super) fn possible_values<T>(
        &self,
        around: &[&Resource],
        said: impl Fn(&MetaAttributes) -> Option<T>,
    ) -> Vec<Option<T>> {
        possible_values(&self.whole.written, around, said)
    }

    /// Returns the resources from the outermost one down to the clone that contains a primitive; none without a clone.
    fn chain_to_clone(&self, resource: &ResourceId) -> Vec<&Resource> {
        let mut around = self.enclosing_chain(resource.base_name());
        let clone = around.iter().position(|part| matches!(part.kind, ResourceKind::Clone(_)));
        around.truncate(clone.map_or(0, |at| at + 1));
        around
    }

    pub(super) fn enclosing_chain(&self, name: &str) -> Vec<&Resource> {
        self.whole.written.chain(name).unwrap_or_default()
    }

    /// Returns the names of all clones and of the groups and primitives in them, each with its clone.
    #[must_use]
    pub fn clones(&self) -> BTreeMap<&str, &Resource> {
        let clones = self.whole.written.resources.iter();
        let clones = clones.filter(|resource| matches!(resource.kind, ResourceKind::Clone(_)));
        clones.flat_map(|clone| clone.with_contents().into_iter().map(move |part| (part.id.as_str(), clone))).collect()
    }

    /// Returns `true` if the resource is in a clone whose instances are certainly identical, so each node may run one.
    #[must_use]
    pub fn may_run_everywhere(&self, resource: &ResourceId) -> bool {
        let clone = self.chain_to_clone(resource);
        let on_one_node = self.possible_values(&clone, |meta| meta.clone_node_max);
        let several = on_one_node.into_iter().any(|most| most.is_some_and(|most| most > 1));
        let unique = self.possible_values(&clone, |meta| meta.globally_unique);
        let numbered = unique.into_iter().any(|unique| unique.unwrap_or(several));
        clone.last().is_some_and(|clone| !numbered || !clone.knows_instances())
    }

    /// Returns the maximum number of instances of a resource that may be promoted at the same time.
    #[must_use]
    pub fn promoted_max(&self, resource: &ResourceId) -> usize {
        let may_be = self.possible_values(&self.chain_to_clone(resource), |meta| meta.promoted_max);
        let most = may_be.into_iter().map(|most| most.unwrap_or(1)).max();
        usize::try_from(most.unwrap_or(1)).unwrap_or(0)
    }

    /// Returns the promotable clone that contains a resource, if any.
    #[must_use]
    pub fn promotable_clone(&self, resource: &ResourceId) -> Option<&Resource> {
        let clone = self.chain_to_clone(resource);
        let promotable = self.possible_values(&clone, |meta| meta.promotable).contains(&Some(true));
        clone.last().copied().filter(|_| promotable)
    }

    /// Returns `true` if the promotion score of a resource on this node is zero or more, or if no node has a score for
    /// it: then constraints alone decide.
    #[must_use]
    pub fn offers_promotion(&self, resource: &ResourceId, node: &NodeId) -> bool {
        let names: Vec<String> =
            self.primitives(resource).iter().map(|name| format!("master-{}", self.service_name(name))).collect();
        let offers = |node: &NodeId| {
            let noted = self.status.nodes.get(node).map(|status| &status.attributes);
            let lasting = self.durable.attributes.nodes.get(node);
            let written = self.config.nodes.get(node).map(|node| &node.attributes);
            let all = noted.into_iter().chain(lasting).chain(written).flatten();
            let mut scores = all.filter(|(name, _)| {
                let name = name.split_once(':').map_or(name.as_str(), |(name, _)| name);
                names.iter().any(|known| known == name)
            });
            scores.next().map(|(_, score)| score_of(score).is_some_and(|score| score >= Score::ZERO))
        };
        offers(node).unwrap_or_else(|| self.config.nodes.keys().all(|node| offers(node).is_none()))
    }

    /// Returns `true` if a start may have to wait until a lost node is fenced. It never does if the cluster file
    /// certainly requires less than fencing: the operator has accepted that the resource may run twice.
    #[must_use]
    pub fn may_require_fencing(&self, resource: &ResourceId) -> bool {
        let less = |requires: &Option<Requires>| matches!(requires, Some(Requires::Quorum | Requires::Nothing));
        !self.possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.requires).iter().all(less)
    }

    /// Returns `true` if live migration may be enabled for a resource.
    pub(super) fn may_migrate(&self, resource: &ResourceId) -> bool {
        self.possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.allow_migrate)
            .contains(&Some(true))
    }

    /// Returns the time without a new failure after which failures expire; `None` if they never do.
    pub(crate) fn failure_timeout(&self, resource: &ResourceId) -> Option<Duration> {
        let said = self.possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.failure_timeout);
        said.into_iter().flatten().next().filter(|timeout| !timeout.is_zero())
    }

    /// Returns `true` if `node` is probed for a resource. Vote-only nodes are not probed, nor are clones with
    /// `clone-max = 0`, nor nodes where a constraint certainly disables resource discovery. In doubt (rules, tags,
    /// templates) a node is probed, because it may run the resource.
    #[must_use]
    pub fn is_probed(&self, resource: &ResourceId, node: &NodeId) -> bool {
        if self.is_vote_only(node) {
            return false;
        }
        let around = self.enclosing_chain(resource.base_name());
        let clone = self.chain_to_clone(resource);
        let most = self.possible_values(&clone, |meta| meta.clone_max);
        if !clone.is_empty() && most.into_iter().all(|most| most.is_some_and(|most| most <= 0)) {
            return false;
        }
        let about = |location: &Location| certainly_applies(&location.subject, &around);
        let names = |location: &Location| match &location.preference {
            LocationPreference::Node(score) => Some(score.node == node.as_str()),
            LocationPreference::Rules(_) => None,
        };
        let locations = &self.whole.written.constraints.locations;
        let closed = |location: &Location| location.discovery == Discovery::Never && names(location) == Some(true);
        if locations.iter().any(|location| about(location) && closed(location)) {
            return false;
        }
        let mut opened = locations.iter().filter(|it| it.discovery == Discovery::Exclusive && about(it)).peekable();
        opened.peek().is_none() || opened.any(|location| names(location) != Some(false))
    }

    /// Returns `true` if a resource certainly must not run on a node: because of a constraint or `resource ban`.
    #[must_use]
    pub fn is_banned(&self, resource: &ResourceId, node: &NodeId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        let closed = |location: &Location| match &location.preference {
            LocationPreference::Node(it) => it.node == node.as_str() && it.score.is_never(),
            LocationPreference::Rules(_) => false,
        };
        let locations = &self.config.written.constraints.locations;
        let bans = &self.durable.overrides.bans;
        let banned = |part: &&Resource| bans.get(part.id.as_str()).is_some_and(|nodes| nodes.contains(node));
        locations.iter().any(|it| closed(it) && certainly_applies(&it.subject, &around)) || around.iter().any(banned)
    }

    /// Returns `true` if the cluster file has a primitive, group or clone of this name.
    #[must_use]
    pub fn is_resource(&self, name: &ResourceId) -> bool {
        self.config.written.chain(name.as_str()).is_some()
    }

    /// Returns the primitives that a name stands for: the resource itself, or the contents of a group or clone.
    #[must_use]
    pub fn primitives(&self, name: &ResourceId) -> Vec<ResourceId> {
        let around = self.enclosing_chain(name.as_str());
        let Some(resource) = around.last() else { return vec![name.clone()] };
        let primitives = resource.with_contents().into_iter().filter(|part| part.parts().is_empty());
        primitives.filter_map(|part| ResourceId::new(&part.id).ok()).collect()
    }

    /// Returns the resources that the cluster file makes unmanaged, always or at certain times (rules).
    pub(super) fn possibly_unmanaged(&self) -> BTreeSet<ResourceId> {
        let perhaps = |resource: &&ResourceId| {
            let around = self.enclosing_chain(resource.base_name());
            self.possible_values(&around, |meta| meta.managed).contains(&Some(false))
                || self.possible_values(&around, |meta| meta.maintenance).contains(&Some(true))
        };
        self.whole.resources.keys().filter(perhaps).cloned().collect()
    }

    /// Returns the resources that the cluster file makes unmanaged at this time, as the scheduler evaluates its rules.
    /// Members must not change the CIB based on this, because their clocks differ.
    pub(crate) fn unmanaged_at(&self, wall_ms: u64) -> BTreeSet<ResourceId> {
        let mut found = self.possibly_unmanaged();
        if !found.is_empty() {
            let settings = settings_at(self, wall_ms);
            let facts = scheduler::facts::read(&settings);
            found.retain(|name| facts.resource_named(name.as_str()).is_some_and(|at| !facts[at].managed));
        }
        found
    }

    /// Returns `true` if the cluster may start and stop this resource on this node. A resource that is unmanaged only
    /// at certain times (rules) counts as managed; for a known time, check `Cib::unmanaged_at` too. A resource that
    /// is not configured is not managed.
    #[must_use]
    pub fn is_managed(&self, node: &NodeId, resource: &ResourceId) -> bool {
        self.may_be_managed(resource) && !self.is_in_maintenance(node)
    }

    /// Returns `true` if the resource is configured, and the cluster file does not always make it unmanaged.
    pub(crate) fn may_be_managed(&self, resource: &ResourceId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        !around.is_empty()
            && self.possible_values(&around, |meta| meta.managed).iter().any(|managed| *managed != Some(false))
            && self
                .possible_values(&around, |meta| meta.maintenance)
                .iter()
                .any(|maintenance| *maintenance != Some(true))
    }

    /// Returns `true` if the resource is managed on this node, and rules do not make it unmanaged (`unmanaged`).
    pub(super) fn is_managed_except(
        &self,
        node: &NodeId,
        resource: &ResourceId,
        unmanaged: &BTreeSet<ResourceId>,
    ) -> bool {
        !unmanaged.contains(resource.base_name()) && self.is_managed(node, resource)
    }

    /// Returns `true` if the node or the whole cluster is in maintenance mode.
    #[must_use]
    pub fn is_in_maintenance(&self, node: &NodeId) -> bool {
        let of_node = match self.durable.overrides.nodes.get(node) {
            Some(mode) => *mode == config::NodeMode::Maintenance,
            None => self.config.nodes.get(node).is_some_and(|node| node.maintenance),
        };
        of_node || self.config.properties.maintenance_mode
    }

    /// Returns `true` if the cluster certainly stops resources on this node that are no longer configured.
    #[must_use]
    pub fn stops_removed(&self, node: &NodeId) -> bool {
        let mut sets = self.config.written.properties.iter();
        !self.is_in_maintenance(node) && sets.all(|set| set.values.stop_removed_resources != Some(false))
    }

    /// Returns `true` if `on-fail = "ignore"` is set for this operation, directly, by a template or by the operation
    /// defaults.
    pub(crate) fn ignores_failure(&self, resource: &ResourceId, report: &ActionReport) -> bool {
        self.reported_options(resource, report).on_fail == Some(OnFail::Ignore)
    }

    /// Returns the options for the operation of a report, without evaluating rules.
    pub(crate) fn reported_options(&self, resource: &ResourceId, report: &ActionReport) -> OperationOptions {
        self.operation_options(resource, report.name, report.interval.unwrap_or_default())
    }

    /// Returns the options of an operation, without evaluating rules.
    pub(super) fn operation_options(
        &self,
        resource: &ResourceId,
        name: OperationName,
        interval: Duration,
    ) -> OperationOptions {
        let chain = self.enclosing_chain(resource.base_name());
        let mut resource = chain.last().map(|it| (*it).clone()).unwrap_or_default();
        self.complete_monitors(&mut resource, chain.iter().any(|it| it.is_promotable()));
        self.whole.written.operation_options(&resource.operations, name.as_str(), interval)
    }
}

#[cfg(test)]
mod tests;
