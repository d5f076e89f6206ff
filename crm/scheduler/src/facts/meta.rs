//! Effective meta attributes of a resource, after templates, defaults, parents and rules.

use super::options::ClusterOptions;
use crate::role::Role;
use config::{AgentRef, MetaAttributes, Score};
pub(crate) use config::{MultipleActive, Requires};

/// Effective meta attributes of a resource.
#[derive(Clone, Debug)]
pub struct Meta {
    /// Meta attribute `priority`.
    pub priority: i64,
    /// `stickiness` (in Pacemaker: `resource-stickiness`); `None` if not set.
    pub stickiness: Option<Score>,
    /// `target-role`; `None` if not set.
    pub target_role: Option<Role>,
    /// `managed` (default `true`): the cluster starts and stops the resource.
    pub managed: bool,
    /// `maintenance`: the resource is in maintenance mode.
    pub maintenance: bool,
    /// `critical` (default `true`): default influence of colocations in which the resource is the dependent.
    pub critical: bool,
    /// `requires`, with the default for the kind of resource.
    pub requires: Requires,
    /// Reaction if the resource is active on several nodes (`multiple-active`).
    pub multiple_active: MultipleActive,
    /// `true` if `multiple-active` is not set, so that a foreign copy does not interrupt a healthy one.
    pub keeps_own_copy: bool,
    /// `migration-threshold`; `None` if it is not set, 0 or INFINITY.
    pub migration_threshold: Option<i64>,
    /// `failure-timeout` in milliseconds; 0 if failures never expire.
    pub failure_timeout_ms: i64,
    /// `tolerated-failures`; `None` if it is not positive.
    pub tolerated_failures: Option<u32>,
    /// `allow-migrate`: the resource may migrate live instead of being stopped and started.
    pub allow_migrate: bool,
    /// `allow-unhealthy-nodes`: negative health scores of nodes do not count for the resource.
    pub allow_unhealthy_nodes: bool,
    /// `notify`: instances of the clone are notified of changes to each other.
    pub notify: bool,
    /// `interleave`: for instances of two clones, constraints apply on each node separately.
    pub interleave: bool,
    /// `ordered`: instances of a clone, or members of a group (default `true`), start one after the other.
    pub ordered: bool,
    /// `collocated`: members of a group run on the same node (default `true`).
    pub collocated: bool,
    /// `globally-unique`: the instances of the clone are not interchangeable.
    pub globally_unique: bool,
    /// `promotable`: instances of the clone can be promoted.
    pub promotable: bool,
    /// `promoted-max`: maximum number of promoted instances.
    pub promoted_max: i64,
    /// `promoted-node-max`: maximum number of promoted instances on a node.
    pub promoted_node_max: i64,
    /// `replicas`: number of instances. The default is the number of nodes.
    pub clone_max: i64,
    /// `replicas-per-node`: maximum number of instances on a node.
    pub clone_node_max: i64,
    /// `clone-min`: number of instances that must run before dependent resources may start.
    pub clone_min: i64,
    /// `max-unavailable`: number of instances that may be down while a change restarts the clone; `None` for all.
    pub max_unavailable: Option<usize>,
    /// Reason why the resource is unmanaged, if it is: a setting (`is-managed`, `maintenance-mode`) or a description.
    pub unmanaged_reason: Option<&'static str>,
}

/// Properties of a resource that determine the defaults of its meta attributes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MetaContext<'n> {
    /// `true` for a group.
    pub(crate) group: bool,
    /// `true` for a clone.
    pub(crate) clone: bool,
    /// Meta attributes of the parent.
    pub(crate) parent: Option<&'n Meta>,
    /// Number of nodes.
    pub(crate) nodes: usize,
}

/// Returns the effective meta attributes for these `attributes`. `requires` is not set yet (see [`requires`]).
pub(crate) fn read(attributes: &MetaAttributes, nature: MetaContext<'_>, options: &ClusterOptions) -> Meta {
    let clone_node_max = attributes.clone_node_max.unwrap_or(1);
    let globally_unique = attributes.globally_unique.unwrap_or(clone_node_max > 1);
    let promotable = match nature.parent {
        _ if nature.clone => attributes.promotable.unwrap_or(false),
        Some(parent) => parent.promotable,
        None => false,
    };
    let managed = attributes.managed.unwrap_or(true);
    let maintenance = attributes.maintenance.unwrap_or(false);
    Meta {
        priority: attributes.priority.map_or(0, |score| i64::from(score.value())),
        stickiness: attributes.stickiness,
        target_role: attributes.target_role,
        managed,
        maintenance,
        critical: attributes.critical.unwrap_or(true),
        requires: Requires::Nothing,
        multiple_active: attributes.multiple_active.unwrap_or_default(),
        keeps_own_copy: attributes.multiple_active.is_none(),
        migration_threshold: attributes
            .migration_threshold
            .filter(|score| *score > Score::ZERO && !score.is_mandatory())
            .map(|score| i64::from(score.value())),
        failure_timeout_ms: attributes
            .failure_timeout
            .map_or(0, |time| i64::try_from(time.as_millis()).unwrap_or(i64::MAX)),
        tolerated_failures: attributes.tolerated_failures.and_then(|it| u32::try_from(it).ok()).filter(|it| *it > 0),
        allow_migrate: attributes.allow_migrate.unwrap_or(false),
        allow_unhealthy_nodes: attributes.allow_unhealthy_nodes.unwrap_or(false),
        notify: attributes.notify.unwrap_or(false),
        interleave: attributes.interleave.unwrap_or(false),
        ordered: attributes.ordered.unwrap_or(nature.group),
        collocated: attributes.collocated.unwrap_or(true),
        globally_unique,
        promotable,
        promoted_max: attributes.promoted_max.unwrap_or(1),
        promoted_node_max: attributes.promoted_node_max.unwrap_or(1),
        clone_max: attributes
            .clone_max
            .unwrap_or_else(|| i64::try_from(nature.nodes.max(1)).unwrap_or(i64::MAX))
            .max(0),
        clone_node_max: if globally_unique { clone_node_max.max(0) } else { clone_node_max.clamp(0, 1) },
        clone_min: attributes.clone_min.unwrap_or(0).max(0),
        max_unavailable: attributes
            .max_unavailable
            .and_then(|most| usize::try_from(most).ok())
            .filter(|most| *most > 0),
        unmanaged_reason: if options.maintenance_mode {
            Some("maintenance-mode")
        } else if maintenance {
            Some("maintenance")
        } else if !managed {
            Some("is-managed")
        } else {
            None
        },
    }
}

/// Returns what must hold before a resource may start. `unfencing` is `true` if any device unfences nodes.
pub(crate) fn requires(
    attributes: &MetaAttributes,
    agent: Option<&AgentRef>,
    options: &ClusterOptions,
    unfencing: bool,
) -> Requires {
    let device = agent.is_some_and(AgentRef::is_fencing);
    match attributes.requires {
        Some(Requires::Unfencing) if device || !options.fencing_enabled => Requires::Quorum,
        Some(requires) => requires,
        None if device => Requires::Quorum,
        None if unfencing && options.fencing_enabled => Requires::Unfencing,
        None if options.fencing_enabled => Requires::Fencing,
        None => Requires::Quorum,
    }
}
