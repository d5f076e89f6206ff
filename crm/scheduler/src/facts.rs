//! The interpreted situation: usable nodes, resource instances and their current state, and failures.
//!
//! ```text
//! situation -> options -> nodes -> tree (templates, tags, groups, clones to instances) -> history -> Facts
//! ```
//!
//! Later stages only read the facts: [`crate::assign`] computes the target state from them, and [`crate::actions`] the
//! required actions.

mod activity;
mod after;
pub(crate) mod clone;
pub mod digest;
pub mod failure;
pub(crate) mod history;
pub(crate) mod meta;
pub mod node;
mod nodes;
pub mod operation;
pub(crate) mod options;
pub mod resource;
pub(crate) mod sets;
mod table;
pub(crate) mod ticket;
pub mod timeout;
pub(crate) mod tree;
mod unclean;

pub use nodes::is_special_attribute;

use crate::index::{NodeIx, ResourceIx};
use crate::rule::next_change_ms;
use crate::situation::{InstanceId, RollOutProgress, ServiceDefinition, Situation};
use crate::word::without_instance_number;
use failure::Failures;
use meta::Requires;
use node::Node;
use options::{ClusterOptions, NoQuorumPolicy};
use resource::Resource;
pub use sets::Texts;
use smallvec::{SmallVec, smallvec};
use std::collections::BTreeMap;
use std::ops::Index;
use std::sync::Arc;
pub use table::Table;
use ticket::TicketFacts;

/// Facts about a situation.
#[derive(Clone, Debug)]
pub struct Facts<'a> {
    /// Situation that the facts were read from.
    pub situation: &'a Situation,
    /// Cluster options with defaults applied.
    pub options: ClusterOptions,
    /// All nodes, sorted by name. Numbers in names are compared as numbers.
    pub nodes: Vec<Node>,
    /// All resources and instances, parents before their children. Removed resources that still have a history
    /// (orphans) come last.
    pub resources: Vec<Resource<'a>>,
    /// Top-level resources in the order of the configuration, then removed resources.
    pub tops: Vec<ResourceIx>,
    /// Resources, tags and templates by the names that constraints use. Includes members of groups and children of
    /// clones.
    pub names: Arc<BTreeMap<String, NameTarget>>,
    /// Tickets by name.
    pub tickets: BTreeMap<String, TicketFacts>,
    /// Failure counts by resource and node.
    pub failures: Failures,
    /// The DC, if it is known and online.
    pub dc: Option<NodeIx>,
    /// Warnings about invalid parts of the situation, one sentence each.
    pub warnings: Vec<String>,
    /// Next time, in milliseconds since 1970, at which a fact changes without an event, for example because a failure
    /// expires or a date rule changes its result.
    pub recheck_ms: Option<i64>,
    /// Nodes by name.
    node_names: BTreeMap<String, NodeIx>,
    /// Node of each entry in the situation's status, if it is configured.
    reporting: Vec<Option<NodeIx>>,
    /// `true` if a fence device must unfence nodes before they may run resources.
    pub unfencing: bool,
}

/// Meaning of a name in a constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NameTarget {
    /// A single resource. For the child of a clone, this is the first instance.
    Resource(ResourceIx),
    /// Several resources: the members of a tag, or the resources that use a template.
    Several(Vec<ResourceIx>),
}

impl<'a> Index<ResourceIx> for Facts<'a> {
    type Output = Resource<'a>;
    fn index(&self, resource: ResourceIx) -> &Resource<'a> {
        &self.resources[resource.at()]
    }
}

impl Index<NodeIx> for Facts<'_> {
    type Output = Node;
    fn index(&self, node: NodeIx) -> &Node {
        &self.nodes[node.at()]
    }
}

impl Facts<'_> {
    /// Returns all nodes.
    pub fn all_nodes(&self) -> impl Iterator<Item = NodeIx> + use<> {
        (0..self.nodes.len()).map(NodeIx::new)
    }

    /// Returns all resources, parents before children.
    pub fn all_resources(&self) -> impl Iterator<Item = ResourceIx> + use<> {
        (0..self.resources.len()).map(ResourceIx::new)
    }

    /// Returns `true` if the resource cannot be promoted because this partition has no quorum (policy `demote`).
    #[must_use]
    pub(crate) fn is_demoted_without_quorum(&self, resource: ResourceIx) -> bool {
        let demotes = !self.options.quorate && self.options.no_quorum_policy == NoQuorumPolicy::Demote;
        demotes && self[resource].meta.requires != Requires::Nothing
    }

    /// Returns `true` if a primitive does not leave its node only because another one runs fewer resources.
    #[must_use]
    pub fn is_sticky(&self, resource: ResourceIx) -> bool {
        self.situation.configuration.counts_running && self[resource].meta.stickiness > Some(config::Score::ZERO)
    }

    /// Returns the node with this name.
    #[must_use]
    pub fn node_named(&self, name: &str) -> Option<NodeIx> {
        self.node_names.get(name).copied()
    }

    /// Returns the resources whose failures are the only reason to fence `node`. Empty if there is another reason.
    #[must_use]
    pub fn fencing_causes(&self, node: &str) -> Vec<&str> {
        let reasons = self.node_named(node).map_or(&[][..], |node| &self[node].fence);
        let failed = reasons.iter().map(|reason| match reason {
            crate::reason::Reason::OperationFailed { resource, .. } => Some(resource.as_str()),
            _ => None,
        });
        failed.collect::<Option<Vec<&str>>>().unwrap_or_default()
    }

    /// Returns the resource or instance with this name. For the child of a clone, returns the first instance.
    #[must_use]
    pub fn resource_named(&self, name: &str) -> Option<ResourceIx> {
        match self.names.get(name) {
            Some(NameTarget::Resource(resource)) => Some(*resource),
            Some(NameTarget::Several(_)) | None => None,
        }
    }

    /// Sets the recheck time to `moment_ms` if that is earlier.
    pub(crate) fn recheck_at(&mut self, moment_ms: Option<i64>) {
        self.recheck_ms = [self.recheck_ms, moment_ms].into_iter().flatten().min();
    }

    /// Returns the top-level resource that contains `resource`, or `resource` itself.
    #[must_use]
    pub fn top_level(&self, resource: ResourceIx) -> ResourceIx {
        self.ancestors(resource).last().unwrap_or(resource)
    }

    /// Returns a resource and all that contain it, from the innermost to the outermost.
    pub fn ancestors(&self, resource: ResourceIx) -> impl Iterator<Item = ResourceIx> {
        std::iter::successors(Some(resource), |&inner| self[inner].parent)
    }

    /// Returns the clone that contains `resource`.
    #[must_use]
    pub fn clone_of(&self, resource: ResourceIx) -> Option<ResourceIx> {
        Some(self.top_level(resource)).filter(|&top| top != resource && self[top].is_clone())
    }

    /// Returns the roll-out that a primitive is part of, and the identity of its instance on `node`.
    pub(crate) fn roll_out(&self, resource: ResourceIx, node: NodeIx) -> Option<(&RollOutProgress, InstanceId)> {
        let name = &self[resource].base;
        Some((self.situation.roll_outs.get(without_instance_number(name))?, InstanceId::new(name, &self[node].name)))
    }

    /// Returns the definition that a primitive keeps on `node` until a roll-out reaches it.
    #[must_use]
    pub fn old_definition(&self, resource: ResourceIx, node: NodeIx) -> Option<&ServiceDefinition> {
        self.roll_out(resource, node).filter(|(it, id)| !it.updated.contains(id))?.0.old.as_ref()
    }

    /// Returns `true` if a node can be fenced. If it is offline, this requires quorum.
    pub(crate) fn can_fence(&self, node: NodeIx) -> bool {
        self.options.fencing_possible && (self.options.quorate || self[node].online)
    }

    /// Returns `true` if any resource in a group or clone is critical. The option has the same effect on the group or
    /// clone and on all resources in it.
    #[must_use]
    pub(crate) fn is_critical(&self, resource: ResourceIx) -> bool {
        self.primitives(resource).iter().any(|&primitive| self[primitive].meta.critical)
    }

    /// Returns the primitives in `resource`, in order. For a primitive, this is the resource itself.
    #[must_use]
    pub fn primitives(&self, resource: ResourceIx) -> SmallVec<[ResourceIx; 1]> {
        if self[resource].is_primitive() {
            return smallvec![resource];
        }
        let mut found = SmallVec::new();
        self.each_primitive(resource, &mut |primitive| found.push(primitive));
        found
    }

    /// Calls `visit` for each primitive in `resource`, in order.
    pub(crate) fn each_primitive(&self, resource: ResourceIx, visit: &mut impl FnMut(ResourceIx)) {
        if self[resource].is_primitive() {
            visit(resource);
        } else {
            self[resource].children.iter().for_each(|&child| self.each_primitive(child, visit));
        }
    }
}

/// Reads the nodes, resources, tickets and histories of a situation, and interprets them.
#[must_use]
pub fn read(situation: &Situation) -> Facts<'_> {
    let mut facts = read_settings(situation);
    history::apply(&mut facts);
    facts
}

/// Like [`read`], without the state of resources.
#[must_use]
pub fn read_settings(situation: &Situation) -> Facts<'_> {
    let mut facts = read_nodes(situation);
    tree::build(&mut facts);
    facts
}

/// Like [`read`], but takes the resources and their ids from `settings` if these share the configuration. They must
/// be a result of [`read_settings`], for a time at which all rules had the same results.
#[must_use]
pub fn read_with<'a>(situation: &'a Situation, settings: &Facts<'a>) -> Facts<'a> {
    if !Arc::ptr_eq(&situation.configuration, &settings.situation.configuration) {
        return read(situation);
    }
    let Facts { options, resources, tops, names, unfencing, recheck_ms, mut warnings, .. } = settings.clone();
    let mut facts = Facts { resources, tops, names, unfencing, recheck_ms, ..read_nodes(situation) };
    facts.options.fencing_possible = options.fencing_possible;
    warnings.retain(|it| !facts.warnings.contains(it));
    facts.warnings.extend(warnings);
    history::apply(&mut facts);
    facts
}

/// Reads the options, nodes and tickets.
fn read_nodes(situation: &Situation) -> Facts<'_> {
    let mut warnings = Vec::new();
    let options = ClusterOptions::read(situation, &mut warnings);
    let nodes = nodes::read(situation, &options, &mut warnings);
    let mut facts = Facts {
        situation,
        options,
        unfencing: false,
        nodes: nodes.nodes,
        resources: Vec::new(),
        tops: Vec::new(),
        names: Arc::default(),
        tickets: ticket::read(situation),
        failures: Failures::default(),
        dc: None,
        warnings,
        recheck_ms: None,
        node_names: nodes.by_name,
        reporting: nodes.reporting,
    };
    facts.dc = facts.all_nodes().find(|&node| facts[node].online && facts[node].is_dc());
    let configuration = &situation.configuration;
    facts.recheck_at(sets::next_change_ms(&configuration.resource_defaults, situation.now_ms));
    facts.recheck_at(sets::next_change_ms(&configuration.operation_defaults, situation.now_ms));
    let of_nodes = configuration.nodes.iter().flat_map(|it| it.attributes.iter().chain(&it.utilization));
    facts.recheck_at(sets::next_change_ms(of_nodes, situation.now_ms));
    let of_constraints = configuration.constraints.rules().filter_map(|rule| next_change_ms(rule, situation.now_ms));
    facts.recheck_at(of_constraints.min());
    facts
}
