//! State after a transition in which every action succeeds. The next transition can be planned from it, without writing
//! histories and reading them again.

use super::Facts;
use super::history::outcome::classify;
use super::history::running::NODE_IN_MAINTENANCE;
use super::history::{apply_target_role, complete_roles};
use super::node::Node;
use super::resource::Resource;
use crate::graph::Carrier;
use crate::index::{NodeIx, ResourceIx};
use crate::reason::Reason;
use crate::role::Role;
use crate::schedule::{Schedule, ScheduledAction, ScheduledOperation};
use config::OperationName;

impl<'a> Facts<'a> {
    /// Returns the state after the transition. Notifications, recurring monitors and shutdown requests do not change
    /// it: a node decides by itself when it leaves.
    #[must_use]
    pub fn after(&self, schedule: &Schedule) -> Facts<'a> {
        let mut next = self.clone();
        let mut changed = vec![false; self.resources.len()];
        for action in &schedule.actions {
            match (action.node.as_deref().and_then(|name| self.node_named(name)), &action.operation) {
                (Some(node), ScheduledOperation::Fence(_)) => next.fence_node(node, &mut changed),
                (Some(node), ScheduledOperation::Unfence) => {
                    next.nodes[node.at()].unfenced_at = self.situation.now_ms / 1000;
                }
                _ => {}
            }
        }
        let mut actions: Vec<_> = schedule.actions.iter().filter(|it| it.carrier != Carrier::Nobody).collect();
        actions.sort_by_key(|it| Phase::of(it));
        for action in actions {
            let resource = action.resource.as_deref().and_then(|name| self.resource_named(name));
            let node = action.node.as_deref().and_then(|name| self.node_named(name));
            if let (Some(resource), Some(node)) = (resource, node) {
                changed[resource.at()] |= next.run_action(action, resource, node);
            }
        }
        for resource in self.all_resources().filter(|it| changed[it.at()]) {
            next.resources[resource.at()].settle(&self.nodes);
            apply_target_role(&mut next, resource);
        }
        next.collect_nodes();
        complete_roles(&mut next);
        next
    }

    /// Updates the nodes of groups and clones, which are those of their parts.
    fn collect_nodes(&mut self) {
        // Children come after their parents.
        for resource in (0..self.resources.len()).rev() {
            let children = &self.resources[resource].children;
            if children.is_empty() {
                continue;
            }
            let mut on: Vec<NodeIx> = children.iter().flat_map(|&child| &self[child].on).copied().collect();
            on.sort_unstable();
            on.dedup();
            self.resources[resource].on = on;
        }
    }

    /// Runs an action of a resource. Returns `true` if it changes where the resource runs, or in which role.
    fn run_action(&mut self, action: &ScheduledAction, resource: ResourceIx, node: NodeIx) -> bool {
        let promotable = self[resource].is_promotable() || self[self.top_level(resource)].is_promotable();
        let lowest = if promotable { Role::Unpromoted } else { Role::Started };
        let it = &mut self.resources[resource.at()];
        match &action.operation {
            ScheduledOperation::Agent(OperationName::Start) => it.enter(node, lowest),
            ScheduledOperation::Agent(OperationName::MigrateFrom) => it.enter(node, Role::Started),
            ScheduledOperation::Agent(OperationName::Promote) => it.enter(node, Role::Promoted),
            ScheduledOperation::Agent(OperationName::Demote) => it.enter(node, Role::Unpromoted),
            ScheduledOperation::Agent(OperationName::Stop) => it.leave(node),
            ScheduledOperation::Agent(OperationName::Monitor) if action.interval_ms == 0 => {
                it.known_on.push(node);
                return false;
            }
            ScheduledOperation::Forget => {
                it.leave(node);
                it.forget.retain(|(on, _)| *on != node);
                it.bans.retain(|(on, _)| *on != node);
            }
            // A failure of this monitor is no longer recorded.
            ScheduledOperation::CancelMonitor if it.has_failed(node, action.interval_ms) => {
                it.failed_on.retain(|on| *on != node);
                self.release(resource, node);
            }
            ScheduledOperation::ClearFailures => {
                let base = it.base.clone();
                let is_released = !it.failed_on.contains(&node) && self.release(resource, node);
                let resources = &self.resources;
                self.failures.counts.retain(|(of, on), _| *on != node || resources[of.at()].base != base);
                return is_released;
            }
            _ => return false,
        }
        true
    }

    /// Ends the reactions to the failures of a primitive on a node, including the bans of its clone. Returns `true` if
    /// they had blocked or stopped the primitive.
    fn release(&mut self, resource: ResourceIx, node: NodeIx) -> bool {
        self.nodes[node.at()].standby_for.retain(|failed| *failed != resource);
        if let Some(clone) = self.clone_of(resource) {
            let (id, name) = (self[resource].id.clone(), &self.nodes[node.at()].name);
            self.resources[clone.at()].bans.retain(|(_, reason)| {
                !matches!(reason, Reason::OperationFailed { resource, node, .. } if *resource == id && node == name)
            });
        }
        self.resources[resource.at()].end_reactions(&self.nodes[node.at()].name)
    }

    /// Ends everything that runs on a node, with all effects of failures there. A member stays offline.
    fn fence_node(&mut self, node: NodeIx, changed: &mut [bool]) {
        let it = &mut self.nodes[node.at()];
        (it.online, it.pending, it.unclean, it.shutdown) = (false, false, false, false);
        it.standby_for.clear();
        it.fence.clear();
        let name = it.name.clone();
        self.failures.counts.retain(|(_, on), _| *on != node);
        for (it, changed) in self.resources.iter_mut().zip(changed) {
            *changed |= it.end_reactions(&name) || it.on.contains(&node);
            it.leave(node);
            it.known_on.retain(|on| *on != node);
            it.bans.retain(|(on, _)| *on != node);
        }
    }
}

/// Order in which actions are applied. A failure ends only after the stop, and a restarted resource runs in the end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Stop,
    Clear,
    Start,
}

impl Phase {
    fn of(action: &ScheduledAction) -> Phase {
        match action.operation {
            ScheduledOperation::Agent(OperationName::Start | OperationName::MigrateFrom | OperationName::Promote) => {
                Phase::Start
            }
            ScheduledOperation::ClearFailures => Phase::Clear,
            _ => Phase::Stop,
        }
    }
}

impl Resource<'_> {
    /// Records that the resource runs on `node` in this role.
    fn enter(&mut self, node: NodeIx, role: Role) {
        self.forget_state(node);
        if !self.on.contains(&node) {
            self.on.push(node);
        }
        self.roles_on.push((node, role));
        self.known_on.push(node);
    }

    /// Records that the resource does not run on `node`.
    fn leave(&mut self, node: NodeIx) {
        self.forget_state(node);
        self.on.retain(|on| *on != node);
    }

    /// Returns `true` if the resource counts as failed on `node`, and its last failure is that of this monitor.
    fn has_failed(&self, node: NodeIx, interval_ms: u64) -> bool {
        let mut operations = self.history.iter().filter(|(on, _)| *on == node).flat_map(|(_, it)| &it.operations);
        self.failed_on.contains(&node) && operations.any(|it| it.is_last_failure && it.interval_ms == interval_ms)
    }

    /// Returns `true` if the resource counts as stopped on a node only because it is unmanaged: a monitor has found it
    /// not running there. Once it is managed, this is a failure that requires a stop.
    fn has_deferred_failure(&self) -> bool {
        let elsewhere = self.history.iter().filter(|(node, _)| !self.on.contains(node));
        elsewhere
            .flat_map(|(_, history)| history.operations.iter().rev().take_while(|it| it.name != OperationName::Stop))
            .any(|it| classify(it, true) != classify(it, false))
    }

    /// Ends the reactions to failures on a node. Returns `true` if they had blocked or stopped the resource.
    fn end_reactions(&mut self, node: &str) -> bool {
        let failed = |reason: &Reason| reason.failed_on().is_some_and(|on| on == node);
        self.bans.retain(|(_, reason)| !failed(reason));
        self.blocked.take_if(|it| failed(it)).is_some() | self.stop_reason.take_if(|it| failed(it)).is_some()
    }

    fn forget_state(&mut self, node: NodeIx) {
        self.roles_on.retain(|(on, _)| *on != node);
        self.failed_on.retain(|on| *on != node);
        self.must_stop_on.retain(|(on, _)| *on != node);
        self.left_on.retain(|(on, _)| *on != node);
        self.history.retain(|(on, _)| *on != node);
    }

    /// Completes the state after all actions: the role, and which reactions to failures remain.
    fn settle(&mut self, nodes: &[Node]) {
        // A migration that was neither completed nor stopped on its target has failed there.
        if let Some((_, target)) = self.partial_migration.take()
            && self.on.contains(&target)
            && self.roles_on.iter().all(|(on, _)| *on != target)
        {
            self.roles_on.push((target, Role::Started));
            self.failed_on.push(target);
            self.recover = Some(Reason::MigrationInterrupted.into());
        }
        self.role = self.roles_on.iter().map(|(_, role)| *role).max().unwrap_or(Role::Stopped);
        self.failed = !self.failed_on.is_empty();
        if !self.failed {
            (self.recover, self.demote_reason) = (None, None);
        }
        if self.stop_reason.is_none() {
            self.next_role = None;
        }
        (self.start_pending, self.pending) = (false, None);
        if self.on.len() < 2 {
            self.bans.retain(|(_, reason)| *reason != Reason::SeveralActive);
            self.blocked = self.blocked.take().filter(|reason| **reason != Reason::SeveralActive);
        }
        let is_released = self.on.iter().all(|on| !nodes[on.at()].maintenance);
        // Only a new replay finds the reaction to a deferred failure, so such a resource waits for the next transition.
        if is_released && self.meta.unmanaged_reason == Some(NODE_IN_MAINTENANCE) && !self.has_deferred_failure() {
            self.definition_mut().meta.unmanaged_reason = None;
        }
        self.managed = self.blocked.is_none() && self.meta.unmanaged_reason.is_none();
    }
}
