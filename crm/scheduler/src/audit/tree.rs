//! Configured primitives with their parents and meta attributes.

use super::options::AuditOptions;
use super::setting;
use crate::role::Role;
use crate::rule::RuleContext;
use crate::situation::{AttributeSet, Resource, ResourceKind, Situation};
use config::{AgentRef, MetaAttributes, MultipleActive, OnFail, Options as _, Requires};

/// Way in which the instances of a primitive are identified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InstanceKind {
    /// Primitive outside clones: there is one instance.
    Alone,
    /// Numbered instance of a globally unique clone.
    Unique,
    /// Instance of an anonymous clone, identified by its node.
    Anonymous,
}

/// Conditions for starting a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum StartCondition {
    /// No condition.
    Nothing,
    /// The partition has quorum.
    Quorum,
    /// The partition has quorum, and unclean nodes are fenced.
    Fencing,
}

/// Primitive with its parents and meta attributes.
#[derive(Debug)]
pub(super) struct Primitive<'a> {
    /// Resource id.
    pub(super) id: &'a str,
    /// Configuration entry; `None` if the resource is not configured.
    pub(super) written: Option<&'a Resource>,
    /// Parent group, and the index in it.
    pub(super) group: Option<(&'a Resource, usize)>,
    /// Parent clone.
    pub(super) clone: Option<&'a Resource>,
    /// Way in which instances are identified.
    pub(super) sort: InstanceKind,
    /// Resource agent.
    pub(super) agent: Option<&'a AgentRef>,
    /// Effective meta attributes.
    pub(super) meta: EffectiveMeta,
}

/// Meta attributes of a primitive: its own, then those of its parents, then the defaults.
#[derive(Clone, Debug, Default)]
pub(super) struct EffectiveMeta(MetaAttributes);

impl EffectiveMeta {
    /// Adds values from the active sets for names that have no value yet.
    fn add_sets(&mut self, sets: &[AttributeSet<MetaAttributes>], context: &RuleContext<'_>) {
        setting::active_sets(sets, context).into_iter().for_each(|set| self.0.fill(&set.values));
    }

    /// Returns the configured target role of the resource.
    pub(super) fn target_role(&self) -> Option<Role> {
        self.0.target_role
    }

    /// Returns `true` if the cluster manages the resource.
    pub(super) fn is_managed(&self, options: &AuditOptions) -> bool {
        !options.maintenance && self.0.maintenance != Some(true) && self.0.managed != Some(false)
    }

    /// Returns `true` if the cluster does nothing when the resource is active on too many nodes.
    pub(super) fn blocks_multiple_active(&self) -> bool {
        self.0.multiple_active == Some(MultipleActive::Block)
    }

    /// Returns `true` if failures of the resource expire.
    pub(super) fn forgets_failures(&self) -> bool {
        self.0.failure_timeout.is_some_and(|timeout| !timeout.is_zero())
    }

    /// Returns the conditions for a start.
    pub(super) fn start_condition(&self, agent: Option<&AgentRef>, options: &AuditOptions) -> StartCondition {
        match self.0.requires {
            Some(Requires::Nothing) => StartCondition::Nothing,
            Some(Requires::Quorum) => StartCondition::Quorum,
            Some(Requires::Fencing) => StartCondition::Fencing,
            Some(Requires::Unfencing) if options.fencing && !agent.is_some_and(AgentRef::is_fencing) => {
                StartCondition::Fencing
            }
            Some(Requires::Unfencing) => StartCondition::Quorum,
            None if agent.is_some_and(AgentRef::is_fencing) => StartCondition::Quorum,
            None if options.fencing => StartCondition::Fencing,
            None => StartCondition::Quorum,
        }
    }

    /// Returns the maximum number of clone instances, which is `nodes` by default.
    pub(super) fn clone_max(&self, nodes: usize) -> i64 {
        self.0.clone_max.unwrap_or_else(|| i64::try_from(nodes.max(1)).unwrap_or(i64::MAX)).max(0)
    }

    /// Returns the maximum number of clone instances on one node.
    pub(super) fn node_max(&self) -> i64 {
        self.0.clone_node_max.unwrap_or(1).max(0)
    }

    /// Returns the maximum number of promoted instances.
    pub(super) fn promoted_max(&self) -> i64 {
        self.0.promoted_max.unwrap_or(1)
    }

    /// Returns the maximum number of promoted instances on one node.
    pub(super) fn promoted_node_max(&self) -> i64 {
        self.0.promoted_node_max.unwrap_or(1)
    }

    /// Returns `true` if clone instances can be promoted.
    pub(super) fn promotable(&self) -> bool {
        self.0.promotable == Some(true)
    }

    /// Returns `true` if dependents need only the clone instance on their own node.
    pub(super) fn interleave(&self) -> bool {
        self.0.interleave == Some(true)
    }

    /// Returns the number of clone instances that dependents need.
    pub(super) fn clone_min(&self) -> i64 {
        self.0.clone_min.unwrap_or(0)
    }

    /// Returns `true` if group members start one after the other.
    pub(super) fn ordered(&self) -> bool {
        self.0.ordered != Some(false)
    }

    /// Returns `true` if group members run on the same node.
    pub(super) fn collocated(&self) -> bool {
        self.0.collocated != Some(false)
    }
}

/// Reads primitives and their parents from the configuration.
pub(super) struct PrimitiveReader<'a> {
    situation: &'a Situation,
}

impl<'a> PrimitiveReader<'a> {
    pub(super) fn new(situation: &'a Situation) -> PrimitiveReader<'a> {
        PrimitiveReader { situation }
    }

    /// Returns all configured primitives.
    pub(super) fn all_primitives(&self) -> Vec<Primitive<'a>> {
        let mut found = Vec::new();
        for top in &self.situation.configuration.resources {
            match &top.kind {
                ResourceKind::Primitive(_) => found.push(self.read_primitive(top, None, None)),
                ResourceKind::Group(members) => self.add_members(top, members, None, &mut found),
                ResourceKind::Clone(body) => match &body.kind {
                    ResourceKind::Group(members) => self.add_members(body, members, Some(top), &mut found),
                    _ => found.push(self.read_primitive(body, None, Some(top))),
                },
            }
        }
        found
    }

    fn add_members(
        &self,
        group: &'a Resource,
        members: &'a [Resource],
        clone: Option<&'a Resource>,
        found: &mut Vec<Primitive<'a>>,
    ) {
        let members = members.iter().filter(|member| matches!(member.kind, ResourceKind::Primitive(_)));
        found.extend(members.enumerate().map(|(at, member)| self.read_primitive(member, Some((group, at)), clone)));
    }

    fn read_primitive(
        &self,
        written: &'a Resource,
        group: Option<(&'a Resource, usize)>,
        clone: Option<&'a Resource>,
    ) -> Primitive<'a> {
        let agent = written.agent();
        let parents = [group.map(|(group, _)| group), clone];
        let mut meta = EffectiveMeta::default();
        for owner in std::iter::once(written).chain(parents.into_iter().flatten()) {
            self.add_own_meta(owner, agent, &mut meta);
        }
        self.add_defaults(agent, &mut meta);
        let mut primitive =
            Primitive { id: &written.id, written: Some(written), group, clone, sort: InstanceKind::Alone, agent, meta };
        primitive.sort = match clone {
            None => InstanceKind::Alone,
            Some(clone) if self.is_globally_unique(clone) => InstanceKind::Unique,
            Some(_) => InstanceKind::Anonymous,
        };
        primitive
    }

    /// Returns the configured `on-fail` policy of an operation, if any.
    pub(super) fn on_fail(&self, of: &'a Resource, operation: &str) -> Option<OnFail> {
        of.operations.iter().filter(|op| op.name == operation).find_map(|op| {
            let sets = || setting::active_sets(&op.meta, &self.context(None));
            op.options.on_fail.or_else(|| sets().into_iter().find_map(|set| set.values.on_fail))
        })
    }

    /// Returns a primitive that was removed from the configuration.
    pub(super) fn unconfigured_primitive(&self, id: &'a str, agent: Option<&'a AgentRef>) -> Primitive<'a> {
        let mut meta = EffectiveMeta::default();
        self.add_defaults(agent, &mut meta);
        Primitive { id, written: None, group: None, clone: None, sort: InstanceKind::Alone, agent, meta }
    }

    /// Returns the meta attributes of a group or clone itself.
    pub(super) fn parent_meta(&self, written: &'a Resource) -> EffectiveMeta {
        let mut meta = EffectiveMeta::default();
        self.add_own_meta(written, None, &mut meta);
        self.add_defaults(None, &mut meta);
        meta
    }

    fn add_own_meta(&self, owner: &'a Resource, agent: Option<&AgentRef>, into: &mut EffectiveMeta) {
        into.add_sets(&owner.meta, &self.context(agent));
    }

    fn add_defaults(&self, agent: Option<&AgentRef>, into: &mut EffectiveMeta) {
        into.add_sets(&self.situation.configuration.resource_defaults, &self.context(agent));
    }

    fn context<'c>(&self, agent: Option<&'c AgentRef>) -> RuleContext<'c> {
        RuleContext { now_ms: self.situation.now_ms, agent, ..RuleContext::default() }
    }

    /// Returns `true` if instances of a clone are numbered. This requires agents that support it, and `globally-unique`
    /// or room for several instances on a node.
    fn is_globally_unique(&self, clone: &'a Resource) -> bool {
        let meta = self.parent_meta(clone);
        meta.0.globally_unique.unwrap_or(meta.node_max() > 1) && clone.knows_instances()
    }
}
