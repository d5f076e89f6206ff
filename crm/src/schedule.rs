//! Target state of the cluster as computed by the DC: placements, ordered actions, and reasons.

mod wait;

pub use api::summary::TargetPlace;
use cib::ResourceMap;
use config::{NodeId, ResourceId, Scope};
use membership::Incarnation;
use resource_agents::Operation;
use scheduler::reason::Reason;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
pub use wait::{Wait, Waits};

/// Target nodes by primitive.
pub type Places = ResourceMap<Vec<TargetPlace>>;

/// Result of the scheduler: complete, immutable, computed from one CIB.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// Target nodes of each primitive: one, several (instances of a clone), or none.
    pub placement: Places,
    /// Actions that lead to the target state; empty if it is reached.
    pub graph: Arc<Graph>,
    /// `true` if instances of a clone must restart, but wait for their turn.
    pub continues: bool,
    /// Steps of roll-outs that the CIB must have before the actions are valid.
    pub steps: Option<cib::CibChange>,
    /// Reasons for the placement of primitives, for example why one runs on no node.
    pub reasons: ResourceMap<Vec<String>>,
    /// Primitives that run nowhere because an operator wants this: they are disabled, another site has their ticket, or
    /// they must run with or start after such a resource.
    pub intended: BTreeSet<ResourceId>,
    /// Reasons why actions are not in the graph.
    pub waits: Waits,
    /// Primitives that are unmanaged because a ticket is missing.
    pub frozen: BTreeMap<ResourceId, Freeze>,
    /// Nodes put in standby by `on-fail`.
    pub standby: BTreeSet<NodeId>,
    /// Explanations for `status`. Filled only if reasons were requested.
    pub details: Details,
    /// Rules that the plan violated (a bug in the scheduler). The actions concerned and their dependents are left out.
    pub refused: Vec<String>,
    /// Parts of the configuration that cannot be applied, and what is done instead.
    pub warnings: Vec<String>,
    /// Wall clock at which the schedule may change without an event, because a failure expires (`failure-timeout`), a
    /// pause ends, or a rule changes its result. Milliseconds since 1970.
    pub recheck_wall_ms: Option<u64>,
    /// Resources that the next plan must consider even if nothing has changed for them; `None` for all.
    pub unsettled: Option<Scope>,
}

impl Schedule {
    /// Returns this schedule, in which the plan of a part replaces the entries of its resources. The part must have
    /// all [unsettled](Schedule::unsettled) ones.
    pub(crate) fn replace(&self, scope: &Scope, mut part: Schedule) -> Schedule {
        fn merge<V: Clone>(all: &ResourceMap<V>, scope: &Scope, part: &ResourceMap<V>) -> ResourceMap<V> {
            let mut all = all.clone();
            for name in scope.iter().filter_map(|name| ResourceId::new(name).ok()) {
                all.set(&name, part.get(&name).cloned());
            }
            all
        }
        (part.placement, part.reasons) =
            (merge(&self.placement, scope, &part.placement), merge(&self.reasons, scope, &part.reasons));
        part.intended.extend(self.intended.iter().filter(|name| !scope.contains(name.as_str())).cloned());
        part.recheck_wall_ms = part.recheck_wall_ms.into_iter().chain(self.recheck_wall_ms).min();
        part
    }

    /// Returns the schedule of the components in `scope`, which must have all unsettled ones.
    pub(crate) fn select(&self, scope: &Scope) -> Schedule {
        fn select<V: Clone>(all: &ResourceMap<V>, scope: &Scope) -> ResourceMap<V> {
            scope
                .iter()
                .filter_map(|name| Some((ResourceId::new(name).ok()?, all.get(name.as_str())?.clone())))
                .collect()
        }
        let intended = self.intended.iter().filter(|name| scope.contains(name.as_str())).cloned().collect();
        Schedule {
            placement: select(&self.placement, scope),
            reasons: select(&self.reasons, scope),
            intended,
            ..self.clone()
        }
    }
}

/// Parts of a schedule that only explain it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Details {
    /// Misplaced resources that cannot be moved now.
    pub staying: BTreeMap<ResourceId, MisplacedResource>,
    /// Target nodes that differ when all running jobs have ended.
    pub after_jobs: Places,
    /// Target nodes that unmanaged clones would have if they were managed.
    pub if_managed: Places,
    /// Reasons why no instance of a promotable clone is promoted.
    pub unpromoted: BTreeMap<ResourceId, String>,
    /// For instances that are unmanaged or in a roll-out: `true` if their definition is not that of the cluster file.
    pub outdated: BTreeMap<(NodeId, ResourceId), bool>,
}

/// Misplaced resource that cannot be moved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MisplacedResource {
    /// Node where the resource runs.
    pub node: NodeId,
    /// Reason why the resource stays there.
    pub because: String,
}

/// Actions with their dependencies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Graph {
    /// List of actions, indexed by [`ActionId`].
    pub actions: Vec<Action>,
}

/// Effect of `loss-policy = "freeze"` on a primitive.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Freeze {
    /// Missing ticket, as a sentence.
    pub reason: String,
    /// Nodes of the frozen instances. Those in a role that needs no ticket stay managed.
    pub nodes: BTreeSet<NodeId>,
}

/// Index of an action in its graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActionId(pub u32);

/// Action of a transition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// Index in the graph.
    pub id: ActionId,
    /// Operation to run.
    pub kind: ActionKind,
    /// Actions that must be done before this one starts.
    pub after: Vec<ActionId>,
    /// Number of actions in `after` that are sufficient; `None` if all must be done.
    pub enough: Option<u32>,
    /// Reason for the action.
    pub cause: Arc<Reason>,
}

/// Type of an action, with its parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionKind {
    /// Runs an agent on a node. An outcome other than the expected one aborts the transition.
    Perform {
        /// Node that runs the agent.
        node: NodeId,
        /// Agent call.
        operation: Operation,
        /// Fingerprint of the parameters. It is recorded with the result, to detect changed parameters later.
        fingerprint: String,
    },
    /// Stops a recurring monitor.
    CancelMonitor {
        /// Node that runs the monitor.
        node: NodeId,
        /// Monitored resource.
        resource: ResourceId,
        /// Interval of the monitor.
        interval: Duration,
    },
    /// Fences a node, and waits for the confirmation.
    Fence {
        /// Node to fence.
        node: NodeId,
        /// Incarnation to fence; `None` for a node never seen.
        incarnation: Option<Incarnation>,
        /// Resources whose failures are the only reason for fencing; empty if there is another reason.
        failed: BTreeSet<ResourceId>,
    },
    /// Unfences a node, and waits until all its devices have confirmed.
    Unfence {
        /// Node to unfence.
        node: NodeId,
        /// Incarnation to unfence.
        incarnation: Incarnation,
    },
    /// Clears the failures of a resource on a node.
    ClearFailures {
        /// Node where the resource failed.
        node: NodeId,
        /// Failed resource.
        resource: ResourceId,
    },
    /// Deletes the history of a resource on a node.
    Forget {
        /// Node of the history.
        node: NodeId,
        /// Resource of the history.
        resource: ResourceId,
    },
    /// Does nothing. Marks a point between the actions before and after it.
    Mark {
        /// Name of the point, as given by the scheduler.
        what: String,
    },
}

impl Graph {
    /// Returns `true` if the graph has no actions other than marks.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the nodes that are fenced.
    pub(crate) fn fenced_nodes(&self) -> impl Iterator<Item = &NodeId> {
        self.actions
            .iter()
            .filter_map(|it| if let ActionKind::Fence { node, .. } = &it.kind { Some(node) } else { None })
    }

    /// Returns the number of actions, without marks.
    #[must_use]
    pub fn len(&self) -> usize {
        self.actions.iter().filter(|action| !matches!(action.kind, ActionKind::Mark { .. })).count()
    }
}

/// Returns the reasons for the placement of a resource, in one line.
pub(crate) fn format_reasons(schedule: &Schedule, resource: &ResourceId) -> String {
    let reasons = schedule.reasons.get(resource).map(|reasons| reasons.join("; ")).unwrap_or_default();
    if reasons.is_empty() { "unknown reason".to_owned() } else { reasons }
}

/// Returns the operation of an action that calls an agent.
pub(crate) fn performed(kind: &ActionKind) -> Option<&Operation> {
    match kind {
        ActionKind::Perform { operation, .. } => Some(operation),
        _ => None,
    }
}

/// Returns the configured name of a resource from its name in a schedule; `None` if that is not a valid name.
pub(crate) fn configured_name(name: &str) -> Option<ResourceId> {
    let base = name.split_once(':').map_or(name, |(base, _)| base);
    ResourceId::new(base).ok()
}
