//! The complete configuration as written: names are text, options are name/value sets that can have rules, and nothing
//! is resolved or interpreted.
//!
//! The scheduler reads this model. It is created from a cluster file, or from a Pacemaker CIB by the importer. Further
//! settings for the daemon are in [`crate::Config`], typed and checked.

mod attribute;
mod expression;
mod fencing;
mod node;
mod origin;
mod possible_values;
mod resource;
mod rule;
mod template;

pub use attribute::{AttributeSet, Value};
pub use expression::ExpressionError;
pub use fencing::{FencingLevel, FencingTarget};
pub use node::{Node, NodeKind};
pub use origin::Origin;
pub(crate) use origin::{clear_positions, ids_of_sets};
pub use possible_values::{BOOTSTRAP_SET, certainly_applies, possible_values, strongest_first};
pub use resource::{Resource, ResourceKind, Tag};
pub use rule::{Combine, Comparison, Condition, DateParts, DateTest, Rule, ValueSource, ValueType};

use crate::agent::AgentRef;
use crate::constraint::{Constraints, LocationPreference, LocationRule, RuleScore};
use crate::id::ResourceId;
use crate::meta::MetaAttributes;
use crate::operation::{Operation, OperationOptions};
use crate::option::Options;
use crate::property::PropertyOptions;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Configuration for the scheduler.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration {
    /// Cluster options. The set `cib-bootstrap-options` takes precedence, so the importer puts it first.
    pub properties: Vec<AttributeSet<PropertyOptions>>,
    /// Defaults for the meta attributes of resources.
    pub resource_defaults: Vec<AttributeSet<MetaAttributes>>,
    /// Defaults for the options of operations.
    pub operation_defaults: Vec<AttributeSet<OperationOptions>>,
    /// Cluster nodes and remote nodes, in the order written.
    pub nodes: Vec<Node>,
    /// Resources, in the order written.
    pub resources: Vec<Resource>,
    /// Templates of resources, which already have their options.
    pub templates: Vec<Resource>,
    /// Named lists of resources, usable in constraints.
    pub tags: Vec<Tag>,
    /// Constraints of all kinds.
    pub constraints: Constraints,
    /// Fence devices that are not resources. Every node can use them.
    #[serde(default)]
    pub fence_devices: Vec<String>,
    /// `true` if a fence device must unfence nodes before they start resources that require it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unfencing: bool,
    /// `true` if a tie goes to the node that runs the fewest resources. Pacemaker counts only those that it has
    /// assigned before.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub counts_running: bool,
    /// Fencing levels from `[[fencing-level]]` tables, or from the fencing topology of a CIB.
    pub fencing_levels: Vec<FencingLevel>,
    /// Timeouts that agents advise for their operations, sorted by agent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advised_timeouts: Vec<AdvisedTimeouts>,
}

/// Timeouts that an agent advises for its operations. They apply if no timeout is configured and they are longer than
/// the default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdvisedTimeouts {
    /// The agent that advises the timeouts.
    pub agent: AgentRef,
    /// Timeouts by operation, in milliseconds.
    pub timeouts: BTreeMap<String, u64>,
}

/// Returns the rules of these sets, each with the identifier of its set.
fn set_rules<T>(sets: &[AttributeSet<T>]) -> impl Iterator<Item = (&str, &Rule)> {
    sets.iter().filter_map(|set| Some((set.id.as_str(), set.rule.as_ref()?)))
}

impl Configuration {
    /// Returns the rules of all sets except those of nodes, each with the identifier of its set.
    #[must_use]
    pub fn set_rules(&self) -> Vec<(&str, &Rule)> {
        let resources = self.resources.iter().flat_map(Resource::with_contents).chain(&self.templates);
        let mut rules: Vec<(&str, &Rule)> = resources.flat_map(Resource::rules).collect();
        rules.extend(set_rules(&self.resource_defaults).chain(set_rules(&self.operation_defaults)));
        rules
    }

    /// Returns the conditions of all rules, including nested ones.
    #[must_use]
    pub fn conditions(&self) -> Vec<&Condition> {
        let of_nodes = self.nodes.iter().flat_map(|it| set_rules(&it.attributes).chain(set_rules(&it.utilization)));
        let of_sets = self.set_rules().into_iter().chain(of_nodes).map(|(_, rule)| rule);
        let (mut rules, mut all) = (Vec::from_iter(of_sets.chain(self.constraints.rules())), Vec::new());
        while let Some(rule) = rules.pop() {
            for condition in &rule.conditions {
                match condition {
                    Condition::Rule(inner) => rules.push(inner),
                    other => all.push(other),
                }
            }
        }
        all
    }

    /// Returns the node attributes that rules, scores and colocations name.
    #[must_use]
    pub fn used_attributes(&self) -> BTreeSet<String> {
        let tested = self.conditions().into_iter();
        let tested = tested
            .filter_map(|it| if let Condition::Attribute { attribute, .. } = it { Some(attribute) } else { None });
        let scores = self.constraints.locations.iter().filter_map(|it| match &it.preference {
            LocationPreference::Rule(LocationRule { score: RuleScore::Attribute(name), .. }) => Some(name),
            _ => None,
        });
        let compared = self.constraints.colocations.iter().flat_map(|it| &it.node_attribute);
        let spread = self.resources.iter().flat_map(|it| self.spread_attributes(it));
        tested.chain(scores).chain(compared).cloned().chain(spread).collect()
    }

    /// Returns the values that `spread` of a clone may have; none for other resources.
    #[must_use]
    pub fn spread_attributes(&self, resource: &Resource) -> Vec<String> {
        if !matches!(resource.kind, ResourceKind::Clone(_)) {
            return Vec::new();
        }
        possible_values(self, &[resource], |it| it.spread.clone()).into_iter().flatten().collect()
    }

    /// Returns the members of a tag, or the name itself if it is no tag.
    #[must_use]
    pub fn expand_tag(&self, name: &str) -> Vec<String> {
        self.tags.iter().find(|tag| tag.id == name).map_or_else(|| vec![name.to_owned()], |tag| tag.members.clone())
    }

    /// Returns every name that a constraint can use: all kinds of resources with their contents, templates, and tags.
    pub fn resource_names(&self) -> impl Iterator<Item = &str> {
        let resources = self.resources.iter().flat_map(Resource::with_contents).map(|resource| resource.id.as_str());
        let templates = self.templates.iter().map(|template| template.id.as_str());
        resources.chain(templates).chain(self.tags.iter().map(|tag| tag.id.as_str()))
    }
}

impl Configuration {
    /// Returns the names of all nodes.
    #[must_use]
    pub fn node_names(&self) -> BTreeSet<String> {
        self.nodes.iter().map(|node| node.name.clone()).collect()
    }
}

impl Configuration {
    /// Returns the options of one of these operations and the defaults, regardless of rules.
    #[must_use]
    pub fn operation_options(&self, operations: &[Operation], name: &str, interval: Duration) -> OperationOptions {
        let found = operations.iter().find(|it| it.name == name && it.interval == interval);
        let mut options = found.map(|found| found.all_options()).unwrap_or_default();
        self.operation_defaults.iter().for_each(|set| options.fill(&set.values));
        options
    }

    /// Returns the agents of all primitives, by the names of the primitives.
    #[must_use]
    pub fn agents(&self) -> BTreeMap<ResourceId, AgentRef> {
        let all = self.resources.iter().flat_map(Resource::with_contents);
        all.filter_map(|it| Some((ResourceId::new(&it.id).ok()?, it.agent()?.clone()))).collect()
    }

    /// Returns the resource with this name, of any kind.
    #[must_use]
    pub fn resource(&self, name: &str) -> Option<&Resource> {
        self.chain(name)?.pop()
    }

    /// Returns the resources from the outermost one down to `name`.
    #[must_use]
    pub fn chain(&self, name: &str) -> Option<Vec<&Resource>> {
        self.resources.iter().find_map(|resource| resource.chain(name))
    }
}

impl Resource {
    /// Returns `true` for a group whose members start in the order listed.
    pub(crate) fn is_ordered_group(&self) -> bool {
        matches!(self.kind, ResourceKind::Group(_)) && self.meta.iter().all(|set| set.values.ordered != Some(false))
    }

    /// Returns the direct contents of the resource.
    #[must_use]
    pub fn parts(&self) -> Vec<&Resource> {
        self.children().iter().collect()
    }

    fn children(&self) -> &[Resource] {
        match &self.kind {
            ResourceKind::Primitive(_) => &[],
            ResourceKind::Group(members) => members,
            ResourceKind::Clone(child) => std::slice::from_ref(child),
        }
    }

    /// Returns the direct contents of the resource for changes.
    pub fn parts_mut(&mut self) -> Vec<&mut Resource> {
        match &mut self.kind {
            ResourceKind::Primitive(_) => Vec::new(),
            ResourceKind::Group(members) => members.iter_mut().collect(),
            ResourceKind::Clone(child) => vec![child],
        }
    }

    /// Returns the agent of a primitive.
    #[must_use]
    pub fn agent(&self) -> Option<&AgentRef> {
        match &self.kind {
            ResourceKind::Primitive(agent) => agent.as_ref(),
            _ => None,
        }
    }

    /// Returns `true` for a promotable clone. Ignores rules.
    #[must_use]
    pub fn is_promotable(&self) -> bool {
        self.meta.iter().any(|set| set.values.promotable == Some(true))
    }

    /// Returns `true` if all agents in the resource can tell instances apart, as a globally unique clone requires.
    #[must_use]
    pub fn knows_instances(&self) -> bool {
        self.with_contents().into_iter().filter_map(Resource::agent).all(AgentRef::knows_instances)
    }

    /// Returns the resources from this one down to `name`; `None` if it does not contain that.
    #[must_use]
    pub fn chain(&self, name: &str) -> Option<Vec<&Resource>> {
        if self.id == name {
            return Some(vec![self]);
        }
        let mut below = self.children().iter().find_map(|part| part.chain(name))?;
        below.insert(0, self);
        Some(below)
    }

    /// Returns the rules of the resource's sets and of its operations, each with the identifier of its set.
    #[must_use]
    pub fn rules(&self) -> Vec<(&str, &Rule)> {
        let mut rules: Vec<(&str, &Rule)> = set_rules(&self.meta).collect();
        rules.extend(set_rules(&self.params).chain(set_rules(&self.utilization)));
        for operation in &self.operations {
            rules.extend(set_rules(&operation.meta).chain(set_rules(&operation.params)));
        }
        rules
    }

    /// Returns the resource and all its contents.
    #[must_use]
    pub fn with_contents(&self) -> Vec<&Resource> {
        let mut all = Vec::with_capacity(1 + self.children().len());
        self.push_with_contents(&mut all);
        all
    }

    fn push_with_contents<'r>(&'r self, all: &mut Vec<&'r Resource>) {
        all.push(self);
        self.children().iter().for_each(|part| part.push_with_contents(all));
    }
}
