//! Actions that lead from the current state of the cluster to the target state.
//!
//! ```text
//! fencing -> changed definitions -> probes -> roles (stop, start, promote, demote, migrate) and recurring monitors
//!         -> failure counts -> histories to delete -> shutdowns
//! ```
//!
//! Each step adds actions, and relations between the actions of one resource or one node. [`crate::order`] adds the
//! relations between different resources. Actions that are not needed yet are added too: a resource that stays on its
//! node has a stop and a start, and an ordering constraint can turn them into a restart.

pub(crate) mod changed;
pub(crate) mod failures;
pub(crate) mod fencing;
pub(crate) mod forget;
pub(crate) mod migrate;
pub(crate) mod own;
pub(crate) mod probe;
pub(crate) mod recurring;
pub(crate) mod role;
pub(crate) mod roll_out;
pub(crate) mod shutdown;
pub(crate) mod unfencing;

use crate::assign::{Assignment, Outlook};
use crate::constraint::Constraints;
use crate::facts::Facts;
use crate::facts::meta::Requires;
use crate::facts::options::NoQuorumPolicy;
use crate::graph::{ActionKey, Carrier, Graph, Task};
use crate::index::{ActionIx, NodeIx, ResourceIx};
use crate::reason::{NodeTrouble, Reason};
use crate::role::Role;
use std::collections::{BTreeMap, BTreeSet};

/// Typical number of actions per resource, for preallocation.
const ACTIONS_PER_RESOURCE: usize = 4;

/// Plan of a transition under construction.
pub(crate) struct Plan<'p, 'a> {
    /// Current state of nodes and resources.
    pub facts: &'p Facts<'a>,
    /// Constraints of the active configuration.
    pub constraints: &'p Constraints,
    /// Target state: node and role of each resource.
    pub assignment: &'p Assignment,
    /// Nodes on which resources are not probed.
    probe_limits: probe::ProbeLimits,
    /// Actions planned so far, and their relations.
    pub graph: Graph,
    /// Fencing action of each node, if any.
    pub fence: Vec<Option<ActionIx>>,
    /// Unfencing action of each node, if any.
    pub unfence: Vec<Option<ActionIx>>,
    /// Resources that must restart because their definition changed or a restart was requested.
    pub restart: BTreeSet<ResourceIx>,
    /// Resources whose agent can reload the changed parameters, with the node on which they run.
    pub reload: BTreeMap<ResourceIx, NodeIx>,
}

/// Plans the actions that lead from the current state to the target state, and relates the actions of each resource.
#[must_use]
pub(crate) fn plan(facts: &Facts<'_>, constraints: &Constraints, assignment: &Assignment) -> Graph {
    let mut delayed = BTreeSet::new();
    loop {
        match try_plan(facts, constraints, assignment, delayed) {
            Ok(graph) => return graph,
            Err(restarts) => delayed = restarts,
        }
    }
}

/// Makes a plan in which the resources in `delayed` do not restart because of a changed definition. Fails with these
/// resources if there are some, and `delayed` is empty.
fn try_plan(
    facts: &Facts<'_>,
    constraints: &Constraints,
    assignment: &Assignment,
    delayed: BTreeSet<ResourceIx>,
) -> Result<Graph, BTreeSet<ResourceIx>> {
    let mut plan = Plan {
        facts,
        constraints,
        assignment,
        probe_limits: probe::collect_probe_limits(constraints),
        graph: Graph::with_capacity(ACTIONS_PER_RESOURCE * facts.resources.len()),
        fence: vec![None; facts.nodes.len()],
        unfence: vec![None; facts.nodes.len()],
        restart: BTreeSet::new(),
        reload: BTreeMap::new(),
    };
    fencing::plan_fencing(&mut plan);
    unfencing::plan_unfencing(&mut plan);
    for resource in facts.all_resources().filter(|&resource| facts[resource].is_primitive()) {
        own::relate(&mut plan, resource);
        if !delayed.contains(&resource) {
            changed::plan(&mut plan, resource);
        }
    }
    let later = roll_out::delayed_restarts(&plan);
    if delayed.is_empty() && !later.is_empty() {
        return Err(later);
    }
    plan.graph.delayed = delayed;
    probe::plan(&mut plan);
    for resource in facts.all_resources().filter(|&resource| facts[resource].is_primitive()) {
        role::plan(&mut plan, resource);
        changed::plan_reload(&mut plan, resource);
        recurring::plan(&mut plan, resource);
    }
    unfencing::repeat_unfencing(&mut plan);
    failures::plan(&mut plan);
    forget::plan(&mut plan);
    shutdown::plan(&mut plan);
    Ok(plan.graph)
}

/// Adds the last relations of this stage, which concern all actions, including those of groups and clones: the effects
/// of fencing on starts and stops. [`crate::order`] calls this after it has added its own relations and before it
/// evaluates them.
pub(crate) fn add_final_relations(facts: &Facts<'_>, assignment: &Assignment, graph: &mut Graph) {
    fencing::relate(facts, assignment, graph);
    unfencing::relate(facts, graph);
    shutdown::relate(facts, assignment, graph);
}

impl Plan<'_, '_> {
    /// Returns the action of a primitive on a node, and adds it if it does not exist.
    pub(crate) fn add_action(&mut self, resource: ResourceIx, task: Task, node: NodeIx, needed: bool) -> ActionIx {
        self.add_recurring_action(resource, task, node, 0, needed)
    }

    /// Like [`Plan::add_action`], for recurring operations.
    pub(crate) fn add_recurring_action(
        &mut self,
        resource: ResourceIx,
        task: Task,
        node: NodeIx,
        interval_ms: u64,
        needed: bool,
    ) -> ActionIx {
        let key = ActionKey { interval_ms, ..ActionKey::on_node(resource, task, node) };
        let hands_off = !self.is_managed(resource) && changes_state(task);
        let needed = needed && !hands_off;
        if let Some(found) = self.graph.find(key) {
            self.graph[found].needed |= needed;
            return found;
        }
        let carrier = if task == Task::ClearFailures { Carrier::Cluster } else { Carrier::Agent };
        let action = self.graph.ensure(key, carrier, needed);
        if matches!(task, Task::Start | Task::Promote) {
            self.graph[action].requires = self.facts[resource].meta.requires;
        }
        self.check_possible(action, resource, node);
        action
    }

    /// Marks an action as impossible if its node, the lack of quorum or the state of the resource prevents it.
    fn check_possible(&mut self, action: ActionIx, resource: ResourceIx, node: NodeIx) {
        let task = self.graph[action].key.task;
        let facts = self.facts;
        let on = &facts[node];
        // On a node that left in order, an unmanaged resource keeps running, so others that need it do not stop.
        let runs_on = matches!(task, Task::Start | Task::Promote)
            && !self.is_managed(resource)
            && facts[resource].on.contains(&node)
            && !self.outlook(node).unclean;
        if let Some(because) = self.node_obstacle(node).filter(|_| !runs_on) {
            self.graph.mark_impossible(action, because);
        } else if let Some(because) = &facts[resource].blocked
            && changes_state(task)
        {
            self.graph.mark_impossible(action, (**because).clone());
        } else if !self.is_managed(resource) && task == Task::Stop {
            self.graph.mark_impossible(action, Reason::NotManaged(facts[resource].id.clone()));
        } else if self.graph[action].requires != Requires::Nothing
            && !facts.options.quorate
            && let Some(because) = self.quorum_obstacle(resource, task == Task::Promote)
        {
            self.graph.mark_impossible(action, because);
        } else if on.pending {
            self.graph
                .mark_impossible(action, Reason::Unusable { node: on.name.clone(), trouble: NodeTrouble::Joining });
        }
    }

    /// Returns `true` if the cluster manages a resource.
    #[must_use]
    pub(crate) fn is_managed(&self, resource: ResourceIx) -> bool {
        self.assignment.managed.get(resource.at()).copied().unwrap_or(self.facts[resource].managed)
    }

    /// Returns the current role of a resource.
    #[must_use]
    pub(crate) fn role_now(&self, resource: ResourceIx) -> Role {
        self.assignment.role_now.get(resource.at()).copied().unwrap_or(self.facts[resource].role)
    }

    /// Returns the target role of a resource.
    #[must_use]
    pub(crate) fn next_role(&self, resource: ResourceIx) -> Role {
        match self.assignment.role(resource) {
            Role::Promoted if self.facts.is_demoted_without_quorum(resource) => Role::Unpromoted,
            role => role,
        }
    }

    /// Returns the expected state of a node.
    #[must_use]
    pub(crate) fn outlook(&self, node: NodeIx) -> Outlook {
        let here = &self.facts[node];
        let now = Outlook { online: here.online, shutdown: here.shutdown, unclean: here.unclean };
        self.assignment.outlook.get(node.at()).copied().unwrap_or(now)
    }

    /// Returns the reason why no action can run on a node, if any.
    fn node_obstacle(&self, node: NodeIx) -> Option<Reason> {
        let on = &self.facts[node];
        let outlook = self.outlook(node);
        if !outlook.online && !on.online {
            return Some(Reason::Unusable { node: on.name.clone(), trouble: NodeTrouble::Offline });
        }
        if outlook.unclean {
            return Some(Reason::Unusable { node: on.name.clone(), trouble: NodeTrouble::Unclean });
        }
        None
    }

    /// Returns the reason why the lack of quorum prevents a start or promotion, if any.
    fn quorum_obstacle(&self, resource: ResourceIx, promotes: bool) -> Option<Reason> {
        let here = &self.facts[resource];
        match self.facts.options.no_quorum_policy {
            NoQuorumPolicy::Stop => Some(Reason::NoQuorum),
            NoQuorumPolicy::Demote if promotes || !here.is_promotable() || here.on.is_empty() => Some(Reason::NoQuorum),
            NoQuorumPolicy::Freeze if here.on.is_empty() || self.assignment.role(resource) > here.role => {
                Some(Reason::Frozen)
            }
            _ => None,
        }
    }
}

/// Returns `true` if a task changes the state of a resource. Such tasks are not run for unmanaged resources.
fn changes_state(task: Task) -> bool {
    matches!(
        task,
        Task::Start | Task::Stop | Task::Promote | Task::Demote | Task::MigrateTo | Task::MigrateFrom | Task::Reload
    )
}

#[cfg(test)]
mod tests;
