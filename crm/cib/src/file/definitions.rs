//! Structure and options of resources according to the cluster file: the group and the clone around a primitive.

use super::service_name::SCORE_PREFIX;
use crate::Memo;
use config::written::{Condition, Resource, ResourceKind, certainly_applies, possible_values};
use config::{
    AgentRef, Components, Config, Discovery, Location, LocationPreference, LocationSubject, MetaAttributes, NodeId,
    OperationName, PlacementStrategy, Requires, ResourceId, ServiceSpec,
};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

/// Cluster file together with the [protections](config::Protection) that commands have set, and the removed resources
/// that may still run, which are disabled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Definitions {
    config: Arc<Config>,
    /// Position of the outermost resource around each resource.
    tops: Arc<BTreeMap<String, usize>>,
    /// Positions of the location constraints that limit probes, by the resource that they name, if they name only one.
    discoveries: Arc<BTreeMap<Option<String>, Vec<usize>>>,
    /// Result of [`Definitions::possibly_unmanaged`].
    unmanaged: BTreeSet<ResourceId>,
    /// `true` if the cluster file enables live migration anywhere.
    pub(crate) has_migration: bool,
    /// Node attributes that the cluster file uses.
    attributes: Arc<BTreeSet<String>>,
    pub(crate) components: Arc<Components>,
    /// `false` if any resource can decide the place of any other: by capacities, as the host of a guest, or by its
    /// position in the file, as in Pacemaker.
    pub(crate) is_divisible: bool,
    /// `true` if a rule depends on the time.
    pub has_dates: bool,
    /// Last results that were derived with these definitions.
    pub memo: Memo,
}

impl Deref for Definitions {
    type Target = Arc<Config>;

    fn deref(&self) -> &Arc<Config> {
        &self.config
    }
}

impl Definitions {
    /// Creates the definitions of a cluster file.
    #[must_use]
    pub fn new(config: Arc<Config>) -> Definitions {
        let tops = config.written.resources.iter().enumerate().rev();
        let tops = tops.flat_map(|(at, top)| top.with_contents().into_iter().map(move |part| (part.id.clone(), at)));
        let tops = Arc::new(tops.collect());
        let mut discoveries: BTreeMap<Option<String>, Vec<usize>> = BTreeMap::new();
        let locations = config.written.constraints.locations.iter().enumerate();
        for (at, location) in locations.filter(|(_, location)| location.discovery != Discovery::Always) {
            let name = match &location.subject {
                LocationSubject::Resource(name) => Some(name.clone()),
                LocationSubject::Sets(_) | LocationSubject::Pattern { .. } => None,
            };
            discoveries.entry(name).or_default().push(at);
        }
        let has_migration = has_option(&config, |it| it.allow_migrate == Some(true));
        let attributes = Arc::new(config.written.used_attributes());
        let mut strategies = config.written.properties.iter().filter_map(|it| it.values.placement_strategy);
        let indexed = Definitions {
            components: Arc::new(Components::new(&config.written)),
            is_divisible: strategies.all(|it| it == PlacementStrategy::Default)
                && config.guests().next().is_none()
                && config.written.counts_running,
            has_dates: config.written.conditions().iter().any(|it| matches!(it, Condition::Date { .. })),
            memo: Memo::default(),
            config,
            tops,
            discoveries: Arc::new(discoveries),
            has_migration,
            attributes,
            unmanaged: BTreeSet::new(),
        };
        Definitions { unmanaged: indexed.find_unmanaged(), ..indexed }
    }

    /// Returns `true` if a plan can depend on a node attribute.
    #[must_use]
    pub fn reads_attribute(&self, name: &str) -> bool {
        name.starts_with(SCORE_PREFIX) || self.all_read_attribute(name)
    }

    /// Returns `true` if a node attribute can affect any resource. A promotion score usually affects only its own.
    pub(crate) fn all_read_attribute(&self, name: &str) -> bool {
        // From `%1` on, a name depends on the resource that a pattern has matched.
        let is_meant = |used: &String| used.split_once('%').map_or(used == name, |(start, _)| name.starts_with(start));
        scheduler::facts::is_special_attribute(name) && !name.starts_with(SCORE_PREFIX)
            || name.starts_with(api::OUTDATED_COPY)
            || self.attributes.iter().any(is_meant)
    }

    /// Returns the possible values of a meta attribute of the last resource in `around`, read as the scheduler reads
    /// it. There are several if a rule decides; `None` means not set.
    pub(crate) fn possible_values<T>(
        &self,
        around: &[&Resource],
        configured: impl Fn(&MetaAttributes) -> Option<T>,
    ) -> Vec<Option<T>> {
        possible_values(&self.written, around, configured)
    }

    /// Returns the resources from the outermost one down to the clone that contains a primitive; none without a clone.
    fn chain_to_clone(&self, resource: &ResourceId) -> Vec<&Resource> {
        let mut around = self.enclosing_chain(resource.base_name());
        let clone = around.iter().position(|part| matches!(part.kind, ResourceKind::Clone(_)));
        around.truncate(clone.map_or(0, |at| at + 1));
        around
    }

    /// Returns the clone and the group around a resource, and then the resource; nothing for an unknown name.
    #[must_use]
    pub fn enclosing_chain(&self, name: &str) -> Vec<&Resource> {
        self.tops.get(name).and_then(|&at| self.written.resources[at].chain(name)).unwrap_or_default()
    }

    /// Returns the names of all clones and of the groups and primitives in them, each with its clone.
    #[must_use]
    pub fn clones(&self) -> BTreeMap<&str, &Resource> {
        let clones = self.written.resources.iter();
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

    /// Returns the maximum number of instances of a resource; `None` if all nodes may run an identical one.
    pub fn instance_limit(&self, resource: &ResourceId) -> Option<usize> {
        let (clone, nodes) =
            (self.chain_to_clone(resource), self.nodes.values().filter(|it| !it.is_vote_only()).count());
        let limits = self.possible_values(&clone, |meta| meta.clone_max).into_iter();
        let limit = limits.map(|it| it.and_then(|it| usize::try_from(it).ok()).unwrap_or(nodes)).max().unwrap_or(nodes);
        if clone.is_empty() { Some(1) } else { (limit < nodes || !self.may_run_everywhere(resource)).then_some(limit) }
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

    /// Returns `true` if a start may have to wait until a lost node is fenced. It never does if the cluster file
    /// certainly requires less than fencing: the operator has accepted that the resource may run twice.
    #[must_use]
    pub(crate) fn may_require_fencing(&self, resource: &ResourceId) -> bool {
        let less = |requires: &Option<Requires>| matches!(requires, Some(Requires::Quorum | Requires::Nothing));
        !self.possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.requires).iter().all(less)
    }

    /// Returns `true` if live migration may be enabled for a resource.
    pub(crate) fn may_migrate(&self, resource: &ResourceId) -> bool {
        !matches!(self.resources.get(resource.base_name()), Some(AgentRef::Command(_) | AgentRef::Service(_)))
            && self
                .possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.allow_migrate)
                .contains(&Some(true))
    }

    /// Returns `true` if a resource may migrate live, and a probe would find it on this node.
    pub(crate) fn may_migrate_to(&self, resource: &ResourceId, node: &NodeId) -> bool {
        self.may_migrate(resource) && self.is_probed(resource, node)
    }

    /// Returns `true` if the resource `name` of the `other` file has the same agent, parameters and names of instances.
    pub(crate) fn is_same_service(&self, resource: &ResourceId, other: &Definitions, name: &ResourceId) -> bool {
        let [own, others] = [(self, resource), (other, name)].map(|(file, name)| {
            let around = file.enclosing_chain(name.as_str());
            let service = ServiceSpec::of(&around).map(|it| it.with_operations(&around));
            (service, !file.chain_to_clone(name).is_empty(), file.may_run_everywhere(name))
        });
        own == others
    }

    /// Returns the service of a primitive.
    #[must_use]
    pub fn service(&self, name: &str) -> Option<ServiceSpec<'_>> {
        ServiceSpec::of(&self.enclosing_chain(name))
    }

    /// Returns `true` if the probe of a resource has the agent, parameters and timeout of that of `name` in `other`.
    #[must_use]
    pub fn has_same_probe(&self, resource: &ResourceId, other: &Definitions, name: &ResourceId) -> bool {
        let timeouts = |file: &Definitions, resource: &ResourceId| {
            let own = file.enclosing_chain(resource.as_str()).into_iter().flat_map(|it| &it.operations);
            let monitors = own.filter(|it| it.name == OperationName::Monitor.as_str());
            let sets = monitors.clone().flat_map(|it| &it.meta).chain(&file.written.operation_defaults);
            (
                Vec::from_iter(monitors.map(|it| (it.interval, it.options.timeout))),
                Vec::from_iter(sets.map(|it| it.values.timeout)),
            )
        };
        timeouts(self, resource) == timeouts(other, name) && self.is_same_service(resource, other, name)
    }

    /// Returns the time without a new failure after which failures expire; `None` if they never do.
    pub fn failure_timeout(&self, resource: &ResourceId) -> Option<Duration> {
        let configured = self.possible_values(&self.enclosing_chain(resource.base_name()), |meta| meta.failure_timeout);
        configured.into_iter().flatten().next().filter(|timeout| !timeout.is_zero())
    }

    /// Returns `true` if `node` is probed for a resource. Vote-only nodes are not probed, nor are clones with
    /// `replicas = 0`, nor guests for the resources of guests, nor nodes where a constraint certainly disables
    /// resource discovery. In doubt (rules, lifetimes) a node is probed, because it may run the resource.
    #[must_use]
    pub fn is_probed(&self, resource: &ResourceId, node: &NodeId) -> bool {
        self.probe_test(resource)(node)
    }

    /// Returns [`Definitions::is_probed`] for one resource, which is faster for many nodes.
    pub fn probe_test(&self, resource: &ResourceId) -> impl Fn(&NodeId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        let clone = self.chain_to_clone(resource);
        let most = self.possible_values(&clone, |meta| meta.clone_max);
        let has_instances = clone.is_empty() || most.into_iter().any(|most| most.is_none_or(|most| most > 0));
        let limits = self.discovery_limits(&around).into_iter();
        let limits = Vec::from_iter(limits.flat_map(|it| self.named_parts(it, &around).map(move |part| (it, part))));
        move |node| {
            let names = |location: &Location| match &location.preference {
                LocationPreference::Node(score) => Some(score.node == node.as_str()),
                LocationPreference::Rule(_) => None,
            };
            let exclusive = || limits.iter().filter(|(it, _)| it.discovery == Discovery::Exclusive);
            let opened = || exclusive().filter(|(it, _)| names(it) != Some(false));
            let mut closed =
                limits.iter().filter(|(it, _)| it.discovery == Discovery::Never && names(it) == Some(true));
            let is_exempt = |it: &config::Node| {
                it.is_vote_only()
                    || it.guest_of.is_some() && self.guests().any(|(_, runs_guest)| runs_guest == resource)
            };
            has_instances
                && !self.nodes.get(node).is_some_and(|host| limits.iter().any(|(it, _)| it.withholds(host)))
                // For one part, `exclusive` wins over `never`.
                && closed.all(|(_, part)| opened().any(|(_, other)| other == part))
                && (exclusive().next().is_none() || opened().next().is_some())
                && !self.nodes.get(node).is_some_and(is_exempt)
        }
    }

    /// Returns `true` unless a resource is certainly probed on a node, whatever the results of rules are.
    pub fn may_skip_probe(&self, resource: &ResourceId, node: &NodeId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        let is_uncertain = |it: &&Location| {
            it.rule().is_some() && it.id != config::Addition::NotGiven || !certainly_applies(&it.subject, &around)
        };
        !self.is_probed(resource, node) || self.discovery_limits(&around).iter().any(is_uncertain)
    }

    /// Returns `true` if constraints or `replicas` may prevent probes of a resource on some node.
    pub(crate) fn limits_probes(&self, resource: &ResourceId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        !self.discovery_limits(&around).is_empty() || !self.chain_to_clone(resource).is_empty()
    }

    /// Returns `true` if the same constraints limit the probes of a resource in the `other` file, where it has `name`.
    pub(crate) fn has_same_limits(&self, resource: &ResourceId, other: &Definitions, name: &ResourceId) -> bool {
        let around = (self.enclosing_chain(resource.as_str()), other.enclosing_chain(name.as_str()));
        self.discovery_limits(&around.0) == other.discovery_limits(&around.1)
    }

    /// Returns the constraints that limit resource discovery, and may apply to one of these resources.
    fn discovery_limits(&self, around: &[&Resource]) -> Vec<&Location> {
        if self.discoveries.is_empty() {
            return Vec::new();
        }
        let keys = around.iter().flat_map(|part| self.names_of(part)).cloned().map(Some).chain([None]);
        let candidates = keys.filter_map(|key| self.discoveries.get(&key)).flatten();
        candidates.map(|&at| &self.written.constraints.locations[at]).collect()
    }

    /// Returns the names by which a constraint can refer to a resource: its own, its template, and their tags.
    pub(crate) fn names_of<'d>(&'d self, part: &'d Resource) -> impl Iterator<Item = &'d String> {
        let own = || std::iter::once(&part.id).chain(&part.template);
        let tags = self.written.tags.iter().filter(move |tag| own().any(|it| tag.members.contains(it)));
        own().chain(tags.map(|tag| &tag.id))
    }

    /// Returns the indexes of the resources in an enclosing chain that a constraint refers to.
    fn named_parts(&self, location: &Location, around: &[&Resource]) -> impl Iterator<Item = usize> {
        (0..around.len()).filter(move |&at| {
            let is_own = |name: &String| self.names_of(around[at]).any(|it| it == name);
            match &location.subject {
                LocationSubject::Resource(name) => is_own(name),
                LocationSubject::Sets(sets) => sets.iter().flat_map(|set| &set.members).any(is_own),
                pattern @ LocationSubject::Pattern { .. } => at == 0 && certainly_applies(pattern, around),
            }
        })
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
    pub fn possibly_unmanaged(&self) -> &BTreeSet<ResourceId> {
        &self.unmanaged
    }

    fn find_unmanaged(&self) -> BTreeSet<ResourceId> {
        if !has_option(self, |it| it.managed == Some(false) || it.maintenance == Some(true)) {
            return BTreeSet::new();
        }
        let perhaps = |resource: &&ResourceId| {
            let around = self.enclosing_chain(resource.base_name());
            self.possible_values(&around, |meta| meta.managed).contains(&Some(false))
                || self.possible_values(&around, |meta| meta.maintenance).contains(&Some(true))
        };
        self.resources.keys().filter(perhaps).cloned().collect()
    }

    /// Returns `true` if the resource is configured, and the cluster file does not always make it unmanaged.
    pub fn may_be_managed(&self, resource: &ResourceId) -> bool {
        let around = self.enclosing_chain(resource.base_name());
        !around.is_empty()
            && self.possible_values(&around, |meta| meta.managed).iter().any(|managed| *managed != Some(false))
            && self
                .possible_values(&around, |meta| meta.maintenance)
                .iter()
                .any(|maintenance| *maintenance != Some(true))
    }

    /// Returns `true` if options or tickets in the cluster file may keep a resource stopped or unpromoted.
    #[must_use]
    pub fn may_disable_resources(&self) -> bool {
        has_option(self, |it| it.target_role.is_some())
            || !self.written.constraints.tickets.is_empty()
            || self.written.properties.iter().any(|set| set.values.stop_all_resources.is_some())
    }

    /// Returns the OCF agents of the cluster file.
    #[must_use]
    pub fn ocf_agents(&self) -> BTreeSet<&AgentRef> {
        self.resources.values().filter(|agent| matches!(agent, AgentRef::Ocf { .. })).collect()
    }
}

/// Returns `true` if the defaults or any resource have such meta attributes, whatever their rules.
fn has_option(config: &Config, is_set: impl Fn(&MetaAttributes) -> bool) -> bool {
    let own = config.written.resources.iter().flat_map(Resource::with_contents).flat_map(|it| &it.meta);
    own.chain(&config.written.resource_defaults).any(|set| is_set(&set.values))
}
