//! Graph of a transition under construction: its actions, and the relations between them.
//!
//! An action is *needed* if something requires it, and *possible* if nothing prevents it. The planning stages create
//! actions ([`Graph::ensure`]) and relate them ([`Graph::relate`]). [`crate::order`] then propagates both properties
//! along the relations. Actions that are needed and possible become the transition.

mod notification;
pub(crate) mod relation;

pub use notification::{NotifyAbout, NotifyKind};
pub use relation::{Relation, RelationPoint, Terms};

use crate::facts::meta::Requires;
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::schedule::ExpectedResult;
use config::FencingAction;
use std::collections::{BTreeMap, BTreeSet};

/// Kind of an action. [`crate::schedule::ScheduledOperation`] has Pacemaker's names for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Task {
    /// Check the state of a resource.
    Monitor,
    /// Start a resource. For a clone or group: pseudo-action before the first start.
    Start,
    /// Pseudo-action of a clone or group, after the last start.
    Started,
    /// Stop a resource. For a clone or group: pseudo-action before the first stop.
    Stop,
    /// Pseudo-action of a clone or group, after the last stop.
    Stopped,
    /// Promote a resource. For a clone: pseudo-action before the first promotion.
    Promote,
    /// Pseudo-action of a clone, after the last promotion.
    Promoted,
    /// Demote a resource. For a clone: pseudo-action before the first demotion.
    Demote,
    /// Pseudo-action of a clone, after the last demotion.
    Demoted,
    /// Migrate a running resource to another node.
    MigrateTo,
    /// Take over a running resource from another node.
    MigrateFrom,
    /// Notify an instance of changes to the other instances.
    Notify,
    /// Pseudo-actions of a clone, before and after its notifications.
    Notified,
    /// Reload changed parameters while the service runs.
    Reload,
    /// Cancel a recurring monitor.
    Cancel,
    /// Delete the history of a resource on a node.
    Forget,
    /// Clear the failure counts of a resource on a node.
    ClearFailures,
    /// Shut down the cluster manager on a node.
    Shutdown,
    /// Fence a node.
    Fence,
    /// Unfence a node.
    Unfence,
    /// Pseudo-action after the stops that free capacity on a node.
    LoadStopped,
    /// Any other pseudo-action, identified by its number.
    Mark(u32),
}

/// Component that runs an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Carrier {
    /// A resource agent.
    Agent,
    /// Fence devices.
    Fencing,
    /// The cluster itself.
    Cluster,
    /// None. The action only affects the order, or its effect is implied (resources on a fenced node are stopped).
    Nobody,
}

impl Carrier {
    /// Returns the component's name in the scheduler's reports.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Carrier::Agent => "rsc",
            Carrier::Fencing => "fence",
            Carrier::Cluster => "crm",
            Carrier::Nobody => "pseudo",
        }
    }
}

/// Identity of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActionKey {
    /// Resource or instance; `None` for actions on nodes and for most pseudo-actions.
    pub resource: Option<ResourceIx>,
    /// Kind of the action.
    pub task: Task,
    /// Interval of the monitor that is run or cancelled, in milliseconds.
    pub interval_ms: u64,
    /// Node of the action; `None` if it has none, as for whole clones.
    pub node: Option<NodeIx>,
    /// For notifications: the phase, and the reported action.
    pub notify: Option<(NotifyKind, NotifyAbout)>,
}

/// An action in the graph.
#[derive(Clone, Debug)]
pub struct Action {
    /// Identity of the action.
    pub key: ActionKey,
    /// Component that runs the action.
    pub carrier: Carrier,
    /// `true` if something requires the action.
    pub needed: bool,
    /// `true` if nothing prevents the action.
    pub possible: bool,
    /// `true` if the action appears in the transition even if it is not needed.
    pub always_shown: bool,
    /// `true` if the action never appears in the transition. It only propagates need and impossibility (see
    /// [`crate::order`]).
    pub hidden: bool,
    /// `true` if the action may be part of a live migration.
    pub migratable: bool,
    /// `true` if the live migration with this action was replaced by a stop and a start.
    pub rigid: bool,
    /// Action that made this one necessary.
    pub needed_by: Option<ActionIx>,
    /// Action that made this one impossible.
    pub blocked_by: Option<ActionIx>,
    /// `true` for the start at the end of a live migration. Resources that depend on it need not restart.
    pub preserved: bool,
    /// `true` for a stop that only removes leftovers from a node. It does not restart the resource on its other node.
    pub aside: bool,
    /// Minimum number of preceding actions (related with [`Terms::ENOUGH`]) that must be possible; 0 for no minimum.
    pub enough: u32,
    /// Condition that must hold before the action may run.
    pub requires: Requires,
    /// Result that the plan assumes.
    pub expected: ExpectedResult,
    /// Power action of [`Task::Fence`].
    pub fencing: FencingAction,
    /// Other node of a live migration.
    pub other_node: Option<NodeIx>,
    /// Name of a pseudo-action.
    pub label: Option<String>,
    /// `true` if the action repeats a recurring monitor whose definition changed.
    pub reschedule: bool,
    /// Reasons why the action is needed or impossible. The first one is decisive.
    pub because: Vec<Reason>,
}

impl Action {
    /// Returns the number of preceding actions after which this one may begin; `None` if it waits for all. Clones, too,
    /// require only one possible instance, but their pseudo-actions wait for all of them.
    #[must_use]
    pub fn sufficient(&self) -> Option<u32> {
        (self.enough > 0 && matches!(self.key.task, Task::Mark(_))).then_some(self.enough)
    }
}

/// Actions and the relations between them.
#[derive(Debug, Default)]
pub struct Graph {
    /// All actions.
    pub actions: Vec<Action>,
    /// Relations in the order of their creation.
    pub relations: Vec<Relation>,
    /// Resources that restart in a later transition, because other instances of their clone restart first.
    pub delayed: BTreeSet<ResourceIx>,
    /// Actions without a resource.
    of_nobody: BTreeMap<LocalKey, ActionIx>,
    /// Actions by resource.
    of_resources: Vec<ResourceActions>,
    marks: u32,
}

/// Identity of an action among those of the same resource.
type LocalKey = (Task, u64, Option<NodeIx>, Option<(NotifyKind, NotifyAbout)>);

/// Actions of a resource.
#[derive(Debug, Default)]
struct ResourceActions {
    /// Actions in the order of their creation.
    made: Vec<ActionIx>,
    /// Actions by identity, in a sorted list, because there are few and lookups are frequent.
    by_deed: Vec<(LocalKey, ActionIx)>,
}

impl ResourceActions {
    fn position(&self, deed: LocalKey) -> Result<usize, usize> {
        self.by_deed.binary_search_by(|(other, _)| other.cmp(&deed))
    }

    fn find(&self, deed: LocalKey) -> Option<ActionIx> {
        self.position(deed).ok().map(|place| self.by_deed[place].1)
    }

    fn add(&mut self, deed: LocalKey, action: ActionIx) {
        self.made.push(action);
        if let Err(place) = self.position(deed) {
            self.by_deed.insert(place, (deed, action));
        }
    }
}

impl Graph {
    /// Creates an empty graph with room for `actions`, which are large and expensive to move.
    #[must_use]
    pub fn with_capacity(actions: usize) -> Graph {
        Graph { actions: Vec::with_capacity(actions), ..Graph::default() }
    }

    /// Returns the action with this key, and creates it if necessary. An action is needed if at least one call needs
    /// it.
    pub fn ensure(&mut self, key: ActionKey, carrier: Carrier, needed: bool) -> ActionIx {
        if let Some(found) = self.find(key) {
            self[found].needed |= needed;
            return found;
        }
        let at = ActionIx::new(self.actions.len());
        self.actions.push(Action {
            key,
            carrier,
            needed,
            possible: true,
            always_shown: false,
            hidden: false,
            migratable: false,
            rigid: false,
            needed_by: None,
            blocked_by: None,
            preserved: false,
            aside: false,
            enough: 0,
            requires: Requires::Nothing,
            expected: ExpectedResult::Ok,
            fencing: FencingAction::Reboot,
            other_node: None,
            label: None,
            reschedule: false,
            because: Vec::new(),
        });
        if let Some(resource) = key.resource {
            if self.of_resources.len() <= resource.at() {
                self.of_resources.resize_with(resource.at() + 1, ResourceActions::default);
            }
            self.of_resources[resource.at()].add(key.local_key(), at);
        } else {
            self.of_nobody.insert(key.local_key(), at);
        }
        at
    }

    /// Creates a pseudo-action with the name `label`.
    pub(crate) fn add_mark(&mut self, label: String) -> ActionIx {
        self.marks += 1;
        let key = ActionKey { resource: None, task: Task::Mark(self.marks), interval_ms: 0, node: None, notify: None };
        let mark = self.ensure(key, Carrier::Nobody, false);
        self[mark].label = Some(label);
        mark
    }

    /// Creates an action that never runs and only propagates need and impossibility.
    pub(crate) fn add_hidden(&mut self) -> ActionIx {
        let hidden = self.add_mark(String::new());
        self[hidden].hidden = true;
        hidden
    }

    /// Returns the action with this key, if it exists.
    #[must_use]
    pub fn find(&self, key: ActionKey) -> Option<ActionIx> {
        match key.resource {
            Some(resource) => self.of_resources.get(resource.at())?.find(key.local_key()),
            None => self.of_nobody.get(&key.local_key()).copied(),
        }
    }

    /// Returns the actions of a resource in the order of their creation.
    #[must_use]
    pub(crate) fn actions_of(&self, resource: ResourceIx) -> &[ActionIx] {
        self.of_resources.get(resource.at()).map_or(&[], |deeds| &deeds.made)
    }

    /// Returns the non-recurring actions of a resource with this task, on all nodes.
    pub(crate) fn tasks(&self, resource: ResourceIx, task: Task) -> impl Iterator<Item = ActionIx> + '_ {
        self.actions_of(resource)
            .iter()
            .copied()
            .filter(move |&at| self[at].key.task == task && self[at].key.interval_ms == 0)
    }

    /// Relates two points. A point with a resource and a task may be used before its actions exist: it is resolved at
    /// the start of the propagation in [`crate::order`].
    pub fn relate(&mut self, first: RelationPoint, then: RelationPoint, terms: Terms) {
        self.relations.push(Relation { first, then, terms, node: None });
    }

    /// Relates two actions.
    pub(crate) fn relate_actions(&mut self, first: ActionIx, then: ActionIx, terms: Terms) {
        self.relate(RelationPoint::Action(first), RelationPoint::Action(then), terms);
    }

    /// Marks an action as impossible, with the reason.
    pub(crate) fn mark_impossible(&mut self, action: ActionIx, because: Reason) {
        let action = &mut self[action];
        if action.possible {
            action.possible = false;
            action.because.insert(0, because);
        }
    }

    /// Marks an action as needed, with the reason.
    pub(crate) fn mark_needed(&mut self, action: ActionIx, because: Reason) {
        let action = &mut self[action];
        if !action.needed {
            action.needed = true;
            action.because.insert(0, because);
        }
    }
}

impl std::ops::Index<ActionIx> for Graph {
    type Output = Action;
    fn index(&self, action: ActionIx) -> &Action {
        &self.actions[action.at()]
    }
}

impl std::ops::IndexMut<ActionIx> for Graph {
    fn index_mut(&mut self, action: ActionIx) -> &mut Action {
        &mut self.actions[action.at()]
    }
}

impl ActionKey {
    fn local_key(self) -> LocalKey {
        (self.task, self.interval_ms, self.node, self.notify)
    }

    /// Returns the key of a non-recurring task of a resource on a node.
    #[must_use]
    pub fn on_node(resource: ResourceIx, task: Task, node: NodeIx) -> ActionKey {
        ActionKey { resource: Some(resource), task, interval_ms: 0, node: Some(node), notify: None }
    }

    /// Returns the key of a task of a whole clone or group, which has no node.
    #[must_use]
    pub fn whole(resource: ResourceIx, task: Task) -> ActionKey {
        ActionKey { resource: Some(resource), task, interval_ms: 0, node: None, notify: None }
    }

    /// Returns the key of a task on a node without a resource, such as fencing or shutdown.
    #[must_use]
    pub fn node(task: Task, node: NodeIx) -> ActionKey {
        ActionKey { resource: None, task, interval_ms: 0, node: Some(node), notify: None }
    }
}
