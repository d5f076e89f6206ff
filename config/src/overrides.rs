//! Operator overrides of the cluster file: standby, maintenance mode, moves, bans, enable and disable, tickets.
//!
//! Overrides are durable and replicated like the cluster file but not part of it, so that applying a file again (from
//! version control, for example) does not take a node out of standby. `paceline status` lists each override with the
//! command that removes it.

use crate::id::{NodeId, ResourceId};
use crate::written::{AttributeSet, Configuration, Resource, possible_values};
use crate::{Config, MetaAttributes, PropertyOptions, Score};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Start of the id of the set by which a node in maintenance mode holds a resource. The name of the node follows.
const HELD_BY: &str = "maintenance of ";

/// Active overrides of the cluster file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overrides {
    /// Modes of nodes: `paceline node standby|maintenance|online NODE`.
    pub nodes: BTreeMap<NodeId, NodeMode>,
    /// Target roles of resources: `paceline resource enable|disable RESOURCE`.
    pub target_roles: BTreeMap<ResourceId, TargetRole>,
    /// Maintenance mode of the cluster, and unmanaged resources. These add to what the cluster file sets.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub protections: BTreeSet<Protection>,
    /// Primitives that have run on a node in its maintenance mode, with this node. They are unmanaged until it ends.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub held: BTreeSet<(ResourceId, NodeId)>,
    /// Destinations of moves: `paceline resource move RESOURCE NODE`, until `paceline resource clear RESOURCE`.
    pub moves: BTreeMap<ResourceId, NodeId>,
    /// Resources in `moves` whose move ends by itself once they have moved.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub passing_moves: BTreeSet<ResourceId>,
    /// Banned nodes: `paceline resource ban RESOURCE NODE`, until `paceline resource clear RESOURCE`. Agents can set
    /// bans too.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub bans: BTreeMap<ResourceId, BTreeSet<NodeId>>,
    /// Tickets granted to this site: `paceline ticket grant TICKET`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tickets: BTreeMap<String, Ticket>,
    /// Remaining moves of `paceline resource rebalance`. The first one is in progress.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rebalance: Vec<PlannedMove>,
}

/// Option that protects work by hand.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Protection {
    /// `maintenance-mode = true` for the cluster.
    MaintenanceMode,
    /// `managed = false` for a resource.
    Unmanaged(ResourceId),
    /// `maintenance = true` for a resource.
    Maintenance(ResourceId),
}

impl Protection {
    /// Returns the protected resource; `None` for the cluster.
    #[must_use]
    pub fn resource(&self) -> Option<&ResourceId> {
        if let Protection::Unmanaged(name) | Protection::Maintenance(name) = self { Some(name) } else { None }
    }

    /// Returns the same option for another resource.
    #[must_use]
    pub fn with_resource(&self, name: ResourceId) -> Protection {
        match self {
            Protection::MaintenanceMode => Protection::MaintenanceMode,
            Protection::Unmanaged(_) => Protection::Unmanaged(name),
            Protection::Maintenance(_) => Protection::Maintenance(name),
        }
    }

    /// Describes the begin or the end of these protections.
    #[must_use]
    pub fn describe(all: &[Protection], begins: bool) -> String {
        let kinds = all.chunk_by(|one, next| std::mem::discriminant(one) == std::mem::discriminant(next));
        let describe = |same: &[Protection]| {
            let names = Vec::from_iter(same.iter().map(|it| it.resource().map_or("the cluster", ResourceId::as_str)));
            let (verb, end) = (if same.len() == 1 { "is" } else { "are" }, if begins { "" } else { "no longer " });
            let state = if matches!(same[0], Protection::Unmanaged(_)) { "unmanaged" } else { "in maintenance mode" };
            format!("{} {verb} {end}{state}", names.join(", "))
        };
        Vec::from_iter(kinds.map(describe)).join("; ")
    }
}

impl Configuration {
    /// Returns the node whose maintenance mode keeps a primitive unmanaged.
    #[must_use]
    pub fn holding_node(&self, name: &str) -> Option<&str> {
        self.chain(name)?.last()?.meta.iter().find_map(|set| set.id.strip_prefix(HELD_BY))
    }

    /// Returns the command that lets the cluster manage a resource again. There is none if the option that prevents
    /// this is in the defaults, or has a rule.
    #[must_use]
    pub fn manage_command(&self, name: &str) -> Option<String> {
        if let Some(node) = self.holding_node(name) {
            return Some(format!("paceline node online {node}"));
        }
        self.unmanaged_by(name).map(|origin| format!("paceline resource manage {origin}"))
    }

    /// Returns the resource, group or clone that must be managed again for this resource to be.
    #[must_use]
    pub fn unmanaged_by(&self, name: &str) -> Option<ResourceId> {
        let origin = self.chain(name).filter(|_| self.holding_node(name).is_none())?.into_iter().rfind(|it| {
            let mut always = it.meta.iter().filter(|set| set.rule.is_none());
            always.any(|set| set.values.managed == Some(false) || set.values.maintenance == Some(true))
        });
        ResourceId::new(&origin?.id).ok()
    }
}

impl Config {
    /// Returns `true` if the cluster file sets this option, always or at certain times.
    #[must_use]
    pub fn has_protection(&self, protection: &Protection) -> bool {
        let Some(name) = protection.resource() else { return self.properties.maintenance_mode };
        let is_set = |it: &MetaAttributes| match protection {
            Protection::Maintenance(_) => it.maintenance,
            _ => it.managed.map(|managed| !managed),
        };
        let chain = self.written.chain(name.as_str()).unwrap_or_default();
        possible_values(&self.written, &chain, is_set).contains(&Some(true))
    }

    /// Returns this configuration as if the cluster file had these options, and the [held](Overrides::held) resources
    /// were unmanaged.
    #[must_use]
    pub fn with_protections(
        mut self,
        protections: &BTreeSet<Protection>,
        held: &BTreeSet<(ResourceId, NodeId)>,
    ) -> Config {
        fn strongest<T>(values: T) -> AttributeSet<T> {
            AttributeSet { id: "override".to_owned(), score: Score::MANDATORY, rule: None, values }
        }
        fn protect(resource: &mut Resource, protections: &BTreeSet<Protection>, held: &BTreeMap<&str, &NodeId>) {
            let has = |kind: fn(_) -> _| ResourceId::new(&resource.id).is_ok_and(|it| protections.contains(&kind(it)));
            let managed = has(Protection::Unmanaged).then_some(false);
            let maintenance = has(Protection::Maintenance).then_some(true);
            if managed.or(maintenance).is_some() {
                resource.meta.push(strongest(MetaAttributes { managed, maintenance, ..MetaAttributes::default() }));
            }
            if let Some(node) = held.get(resource.id.as_str()) {
                let unmanaged = strongest(MetaAttributes { managed: Some(false), ..MetaAttributes::default() });
                resource.meta.push(AttributeSet { id: format!("{HELD_BY}{node}"), ..unmanaged });
            }
            resource.parts_mut().into_iter().for_each(|part| protect(part, protections, held));
        }
        let held = held.iter().map(|(name, node)| (name.as_str(), node)).collect();
        self.written.resources.iter_mut().for_each(|top| protect(top, protections, &held));
        if protections.contains(&Protection::MaintenanceMode) {
            self.properties.maintenance_mode = true;
            let values = PropertyOptions { maintenance_mode: Some(true), ..PropertyOptions::default() };
            self.written.properties.push(strongest(values));
        }
        self
    }
}

/// One move of a rebalance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
pub struct PlannedMove {
    /// Name of a top-level resource. For a numbered instance, its first primitive with the number.
    pub resource: ResourceId,
    /// Node that the resource or instance leaves.
    pub from: NodeId,
    /// Destination node.
    pub to: NodeId,
}

impl std::fmt::Display for PlannedMove {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} from {} to {}", self.resource, self.from, self.to)
    }
}

/// A ticket that was granted to this site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    /// `true` in standby: resources that depend on the ticket are stopped or demoted, even if `loss-policy` is
    /// `freeze`.
    pub standby: bool,
}

/// Mode of a node, set by an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NodeMode {
    /// Takes part in the ring and in quorum, runs no resources.
    Standby,
    /// Resources stay as they are; nothing is started, stopped or monitored.
    Maintenance,
    /// Online, even if the cluster file puts the node in standby.
    Online,
}

/// Target role of a resource, set by an operator in the running cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub enum TargetRole {
    /// `"started"`, the default: the resource should run.
    Started,
    /// `"stopped"`: the resource should not run.
    Stopped,
}
