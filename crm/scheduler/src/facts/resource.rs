//! A resource or instance: its definition, and its state on the nodes.

use super::meta::Meta;
use super::sets::Texts;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::situation;
use config::{AgentRef, MetaAttributes, Operation, OperationName};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

/// Kind of a resource.
#[derive(Clone, Debug)]
pub enum Kind {
    /// A primitive, or an instance of one.
    Primitive,
    /// A group, or an instance of one.
    Group,
    /// A clone; its children are the instances.
    Clone,
}

/// Definition of a resource, completed by templates, parents and defaults. Instances of a clone share it.
#[derive(Clone, Debug)]
pub struct ResourceDefinition<'a> {
    /// Resource in the configuration; `None` for removed resources.
    pub written: Option<&'a situation::Resource>,
    /// Agent of a primitive.
    pub agent: Option<Cow<'a, AgentRef>>,
    /// Effective meta attributes.
    pub meta: Meta,
    /// Configured meta attributes of the resource, its parents and the resource defaults.
    pub meta_attributes: MetaAttributes,
    /// Effective parameters, with rules evaluated without a node. See [`super::operation::parameters`] for a node's.
    pub params: Texts<'a>,
    /// Capacities that the resource requires, by name.
    pub utilization: BTreeMap<String, i64>,
    /// Operations from the configuration.
    pub operations: Vec<Cow<'a, Operation>>,
    /// `true` for a fence device.
    pub fence_device: bool,
    /// `true` if the device unfences nodes before they may run resources.
    pub unfences: bool,
}

/// A resource or instance. The fields of its [`ResourceDefinition`] can be read directly.
#[derive(Clone, Debug)]
pub struct Resource<'a> {
    definition: Arc<ResourceDefinition<'a>>,
    /// Name of the resource. Instances have a number: `web:1`.
    pub id: String,
    /// Name in histories and constraints. Instances of anonymous clones have no number here.
    pub base: String,
    /// Number of the clone instance, also for members of a cloned group.
    pub instance: Option<u32>,
    /// Group or clone that contains the resource.
    pub parent: Option<ResourceIx>,
    /// Members of a group, or instances of a clone.
    pub children: Vec<ResourceIx>,
    /// Kind of the resource.
    pub kind: Kind,
    /// `true` for an instance of a globally unique clone, and for its members.
    pub unique: bool,
    /// `true` if the resource was removed from the configuration.
    pub removed: bool,

    // State according to the histories (`facts/history`).
    /// Highest current role. For groups and clones, the highest role of their members.
    pub role: Role,
    /// Nodes on which the resource runs, or may run. Several if it is migrating or active too often.
    pub on: Vec<NodeIx>,
    /// Nodes in `on` where a failure of the resource requires a reaction.
    pub failed_on: Vec<NodeIx>,
    /// Nodes on which the state of the resource is known, for example from a probe.
    pub known_on: Vec<NodeIx>,
    /// Nodes on which it ran or may have, so that a probe is due whatever the constraints say.
    pub(crate) unconfirmed_on: Vec<NodeIx>,
    /// Recorded histories by node.
    pub history: Vec<(NodeIx, &'a situation::ResourceHistory)>,
    /// Name in the last history that was read. It can have an instance number that the resource does not have now.
    pub recorded_name: Option<&'a str>,
    /// `true` if the cluster may act on the resource.
    pub managed: bool,
    /// Reason why the resource is blocked: a failure, or activity on several nodes.
    pub blocked: Option<Box<Reason>>,
    /// `true` if the resource counts as failed, for example after a failed operation or an interrupted migration.
    pub failed: bool,
    /// Reason why the resource must be stopped before it may run again. If only `failed` is set, the resource is left
    /// as it is (`on-fail = "block"`) or only demoted (`on-fail = "demote"`).
    pub recover: Option<Box<Reason>>,
    /// Nodes where the resource must stop even if it is assigned to them, for example after an interrupted migration.
    pub must_stop_on: Vec<(NodeIx, Reason)>,
    /// Nodes on which the history must be deleted, with the reasons.
    pub forget: Vec<(NodeIx, Reason)>,
    /// Recurring monitors whose recorded failure has expired: interval in milliseconds, node, and call number. They do
    /// not count as active, so they are scheduled again.
    pub expired_monitors: Vec<(u64, NodeIx, i64)>,
    /// Failure that requires a stop (`on-fail = "stop"`).
    pub stop_reason: Option<Box<Reason>>,
    /// Failure that requires a demotion before the next promotion (`on-fail = "demote"`).
    pub demote_reason: Option<Box<Reason>>,
    /// `true` while a start is pending.
    pub start_pending: bool,
    /// Pending operation, except probes, and its node.
    pub pending: Option<(OperationName, NodeIx)>,
    /// Source and target of an unfinished live migration.
    pub partial_migration: Option<(NodeIx, NodeIx)>,
    /// Nodes where the resource must still be stopped while it runs well elsewhere: after a live migration
    /// ([`Reason::MigrationLeft`]), or after a failed probe or stop.
    pub left_on: Vec<(NodeIx, Reason)>,
    /// Nodes where the resource may not run because of a failure (hard errors, `on-fail = "ban"`). Those of a clone
    /// apply to all its instances.
    pub bans: Vec<(NodeIx, Reason)>,
    /// Roles on the nodes where the resource is active.
    pub roles_on: Vec<(NodeIx, Role)>,
    /// Highest role allowed after the transition, with the reason, if a failure or `target-role` limits it.
    pub next_role: Option<(Role, Box<Reason>)>,
}

impl Resource<'_> {
    /// Returns `true` for a primitive or an instance of one.
    #[must_use]
    pub fn is_primitive(&self) -> bool {
        matches!(self.kind, Kind::Primitive)
    }

    /// Returns `true` if the agent was changed since `history` was recorded.
    pub(crate) fn has_other_agent(&self, history: &situation::ResourceHistory) -> bool {
        self.agent.as_deref().is_some_and(|agent| !agent.is_same(&history.agent))
    }

    /// Returns `true` for a group or an instance of one.
    #[must_use]
    pub fn is_group(&self) -> bool {
        matches!(self.kind, Kind::Group)
    }

    /// Returns `true` for a clone.
    #[must_use]
    pub fn is_clone(&self) -> bool {
        matches!(self.kind, Kind::Clone)
    }

    /// Returns `true` for a promotable clone or an instance of one.
    #[must_use]
    pub fn is_promotable(&self) -> bool {
        self.meta.promotable
    }
}

impl<'a> Deref for Resource<'a> {
    type Target = ResourceDefinition<'a>;
    fn deref(&self) -> &ResourceDefinition<'a> {
        &self.definition
    }
}

impl<'a> Resource<'a> {
    /// Returns the definition for changes that affect only this resource.
    pub(crate) fn definition_mut(&mut self) -> &mut ResourceDefinition<'a> {
        Arc::make_mut(&mut self.definition)
    }

    /// Returns the definition, to share it with other instances.
    pub(crate) fn definition(&self) -> Arc<ResourceDefinition<'a>> {
        Arc::clone(&self.definition)
    }

    /// Creates a resource with this name, kind and definition, and without any state.
    pub(crate) fn new(id: String, kind: Kind, definition: Arc<ResourceDefinition<'a>>) -> Resource<'a> {
        Resource {
            managed: definition.meta.unmanaged_reason.is_none(),
            definition,
            base: id.clone(),
            id,
            instance: None,
            parent: None,
            children: Vec::new(),
            kind,
            unique: false,
            removed: false,
            role: Role::Stopped,
            on: Vec::new(),
            failed_on: Vec::new(),
            known_on: Vec::new(),
            unconfirmed_on: Vec::new(),
            history: Vec::new(),
            recorded_name: None,
            blocked: None,
            failed: false,
            recover: None,
            must_stop_on: Vec::new(),
            forget: Vec::new(),
            expired_monitors: Vec::new(),
            stop_reason: None,
            demote_reason: None,
            start_pending: false,
            pending: None,
            partial_migration: None,
            left_on: Vec::new(),
            bans: Vec::new(),
            roles_on: Vec::new(),
            next_role: None,
        }
    }
}
