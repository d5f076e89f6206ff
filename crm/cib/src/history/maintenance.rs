//! Services that people may start, stop or move by hand: in maintenance mode, while they are unmanaged, or while a
//! missing ticket freezes them. These rules find them:
//!
//! 1. An unmanaged period [marks](Mark) a resource on the nodes where its agent works.
//! 2. When the period ends, each node is probed, and nothing starts before that. An instance that is believed to run
//!    is probed as it was started. If it is not found, a probe with the present definition follows.
//! 3. If the agent cannot run on a marked node, the service neither starts nor gets a stop there, until the agent works
//!    or an operator confirms that the service is stopped.
//! 4. The marks end when all instances run under the cluster's control, so that a later failover does not wait.
//! 5. Nodes that stay in maintenance mode are probed after each command and each change of the members, for the
//!    services that may start elsewhere. A node that leaves gets [last probes](super::last_probes).

use crate::{Activity, ChangeNews, Cib, CibChange, Cluster, Generation, History, ViewContext};
use api::RefusedChange;
use api::control::Refusal;
use config::{NodeId, OperationName, Renames, ResourceId};
use resource_agents::ActionReport;
use resource_agents::Outcome::NotRunning;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Marks by primitive and node. The members store them, so they outlast a restart of the cluster.
pub type Unverified = BTreeMap<ResourceId, Arc<BTreeMap<NodeId, Mark>>>;

/// State of a node on which people may have started a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// A probe must follow the unmanaged period.
    Due,
    /// The last check could not run the agent, or the node has left without it.
    Failed,
}

/// Parts of the cluster that are unmanaged only because a rule holds, or a ticket is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnmanagedByRules {
    /// Unmanaged primitives.
    pub resources: BTreeSet<ResourceId>,
    /// Nodes in maintenance mode.
    pub nodes: BTreeSet<NodeId>,
    /// Probes that rules prevent. Has only those for which a leaving node would wait.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unprobed: BTreeSet<(NodeId, ResourceId)>,
    /// Primitives that lack a ticket with the policy `freeze`, whether they run or not. An operator may take them all
    /// as unmanaged, so they are probed when they leave this set.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub without_ticket: BTreeSet<ResourceId>,
}

impl UnmanagedByRules {
    /// Returns `true` if no such rule holds.
    pub fn is_empty(&self) -> bool {
        *self == UnmanagedByRules::default()
    }
}

impl CibChange {
    /// Returns `true` for the commands and results of rules that can begin or end an unmanaged period, or let a
    /// stopped service start.
    fn is_command(&self) -> bool {
        use CibChange::{Cleanup, Configure, Override, Unmanaged};
        matches!(self, Configure { .. } | Override(_) | Unmanaged(_) | Cleanup { .. })
    }
}

impl Cluster<'_> {
    /// Returns `true` for a configured resource that the cluster does not manage on this node.
    pub fn is_unmanaged(self, node: &NodeId, id: &ResourceId) -> bool {
        let name = id.base_name();
        let by_file = self.definitions.possibly_unmanaged().contains(name) && !self.is_managed(node, id);
        (by_file || self.by_rules.resources.contains(name) || self.manages_nothing(node))
            && self.definitions.resources.contains_key(name)
    }

    /// Like [`Cluster::is_in_maintenance`], but also if a rule sets the mode.
    pub fn manages_nothing(self, node: &NodeId) -> bool {
        self.is_in_maintenance(node) || self.by_rules.nodes.contains(node)
    }

    /// Returns `false` if all resources are certainly managed on this node.
    fn has_unmanaged(self, node: &NodeId) -> bool {
        !self.definitions.possibly_unmanaged().is_empty()
            || !self.by_rules.resources.is_empty()
            || self.manages_nothing(node)
    }

    /// Returns the services that are not managed, of those with the selected histories.
    pub fn unmanaged_services(self, is_selected: fn(&History) -> bool) -> Vec<(NodeId, ResourceId)> {
        let nodes = self.nodes.iter().filter(|(node, _)| self.has_unmanaged(node));
        let all = nodes.flat_map(|(node, status)| status.resources.iter().map(move |it| (node, it)));
        let unmanaged = all.filter(|(node, (id, history))| is_selected(history) && self.is_unmanaged(node, id));
        unmanaged.map(|(node, (id, _))| (node.clone(), id.clone())).collect()
    }

    /// Returns the first argument of [`Cib::follow_command`]; `None` unless `change` is a command.
    pub(crate) fn unmanaged_before(self, change: &CibChange) -> Option<Vec<(NodeId, ResourceId)>> {
        change.is_command().then(|| self.unmanaged_services(|_| true))
    }

    /// Like [`Definitions::is_probed`](crate::Definitions::is_probed), with the reported results of rules.
    pub(crate) fn expects_probe(self, id: &ResourceId, node: &NodeId) -> bool {
        let is_prevented = |name| self.by_rules.unprobed.contains(&(node.clone(), name));
        self.definitions.is_probed(id, node) && !ResourceId::new(id.base_name()).is_ok_and(is_prevented)
    }
}

impl Cib {
    /// Begins and ends unmanaged periods after a command. `before` has the services that were unmanaged, with the names
    /// that they had then.
    pub(crate) fn follow_command(&mut self, before: &[(NodeId, ResourceId)], renames: &Renames) {
        let rename = |id: &ResourceId| renames.get(id.base_name()).map_or(id.clone(), |new| id.with_base_name(new));
        let before = BTreeSet::from_iter(before.iter().map(|(node, id)| (node.clone(), rename(id))));
        let now = BTreeSet::from_iter(self.cluster().unmanaged_services(|_| true));
        let begun = BTreeSet::from_iter(now.difference(&before).map(|(_, id)| id.base_name()));
        for (node, id) in now.iter().filter(|(_, id)| begun.contains(id.base_name())) {
            self.begin_period(node, id);
        }
        for (node, id) in before.difference(&now) {
            self.probe_again(node, id);
            // The agent may be back. Otherwise only an operator could end the failure that its absence has caused.
            if self.mark(id, node) == Some(Mark::Failed) && self.stays_online(node) {
                self.existing_history(node, id).clear_results(id);
            }
            self.settle_roles(id);
        }
        self.probe_maintenance_nodes(None);
    }

    /// Marks a service that may run. Where it is stopped, a probe shows whether the node has its agent. A node in
    /// maintenance mode may be unhealthy, so it gets none for a service that the cluster still runs elsewhere.
    fn begin_period(&mut self, node: &NodeId, id: &ResourceId) {
        let Some(history) = self.history(node, id).filter(|_| self.mark(id, node).is_none()) else { return };
        if history.may_run() {
            self.set_mark(id, node, Some(if history.last_seen.needs_stop() { Mark::Failed } else { Mark::Due }));
        } else if self.stays_online(node) && !self.runs_completely(id) {
            self.probe_again(node, id);
        }
    }

    /// Records the results of rules, as the DC has reported them.
    pub(crate) fn set_rule_results(&mut self, results: &UnmanagedByRules) {
        let before = std::mem::replace(&mut self.status.by_rules, results.clone());
        for name in before.without_ticket.difference(&results.without_ticket) {
            let stopped = self.select_instances(name, |it| it.activity() == Activity::Inactive);
            stopped.iter().for_each(|(node, id)| self.probe_again(node, id));
        }
    }

    /// Has a service probed on a node, because people may have started, stopped or promoted it since its last result.
    /// A failed instance gets no probe, so its role becomes unknown.
    pub(crate) fn probe_again(&mut self, node: &NodeId, id: &ResourceId) {
        let Some(history) = self.status.nodes.get_mut(node).and_then(|it| it.resources.get_mut(id)) else { return };
        history
            .pending
            .values_mut()
            .for_each(|it| it.is_outdated = matches!(it.key.name, OperationName::Monitor | OperationName::Stop));
        history.has_unknown_role |= history.activity() == Activity::Doubtful;
        // The record of a live migration may be the only trace of the service.
        if history.activity() == Activity::Inactive && history.pending.is_empty() && !history.has_sent() {
            history.keep_definition();
            history.records.clear();
        } else if let Some(record) = history.last_known_record(id) {
            history.kept_since_ms = history.changed_ms();
            history.records = vec![record];
        }
    }

    /// Has nodes in maintenance mode probed for services that other nodes may start or promote; `None` selects all.
    pub(crate) fn probe_maintenance_nodes(&mut self, selected: Option<&ResourceId>) {
        for (node, id) in self.doubted_instances(selected) {
            self.probe_again(&node, &id);
        }
    }

    /// Returns the instances that [`Cib::probe_maintenance_nodes`] probes. A service that runs under the cluster's
    /// control has none, so its failover does not wait for these nodes.
    pub fn doubted_instances(&self, selected: Option<&ResourceId>) -> Vec<(NodeId, ResourceId)> {
        let cluster = self.cluster();
        let nodes = self.status.nodes.iter().filter(|it| self.stays_online(it.0) && cluster.manages_nothing(it.0));
        let all = nodes.flat_map(|(node, status)| status.resources.iter().map(move |(id, it)| (node, id, it)));
        let is_doubted = |id: &ResourceId, history: &History| {
            let limit = self.definitions.instance_limit(id).map(|it| self.controlled_instances(id).count() < it);
            history.activity() != Activity::Active && limit == Some(true)
                || !history.is_promoted() && self.definitions.promotable_clone(id).is_some() && !self.has_primaries(id)
        };
        all.filter(|(_, id, _)| selected.is_none_or(|it| it.base_name() == id.base_name()))
            .filter(|(_, id, _)| self.config.resources.contains_key(id.base_name()) && self.is_managed_anywhere(id))
            .filter(|(_, id, history)| is_doubted(id, history))
            .map(|(node, id, _)| (node.clone(), id.clone()))
            .collect()
    }

    /// Handles a result before it is recorded. If it shows that a service has left a node or arrived there without
    /// an order, people may have moved it. So its other unmanaged places are probed.
    pub(super) fn follow_move(&mut self, node: &NodeId, report: &ActionReport) {
        use resource_agents::Outcome::{Ok, Promoted};
        let id = &report.resource;
        let Some(history) = self.history(node, id).filter(|_| report.name == OperationName::Monitor) else { return };
        let has_left = report.outcome == NotRunning
            && (history.activity() == Activity::Active || history.ran_when_last_known())
            || report.outcome == Ok && history.is_promoted();
        let has_arrived = report.outcome == Ok && !history.may_run() && !self.definitions.may_run_everywhere(id)
            || report.outcome == Promoted && !history.is_promoted();
        if has_left {
            self.probe_maintenance_nodes(Some(id));
        } else if has_arrived && report.is_probe() {
            for (other, same) in self.select_instances(id, |it| it.activity() == Activity::Active) {
                if other != *node && same == *id && self.stays_online(&other) && self.cluster().is_unmanaged(&other, id)
                {
                    self.probe_again(&other, id);
                }
            }
        }
    }

    /// Takes a probe whose `check` has failed as "not running", if people may have stopped the service. It still needs
    /// a stop when the cluster manages it again, unless they have moved it to another node.
    pub(super) fn excuse_unproven(&self, node: &NodeId, report: ActionReport) -> ActionReport {
        if !report.is_unproven || !report.is_probe() {
            return report;
        }
        let id = &report.resource;
        let running = self.select_instances(id, |it| it.activity() == Activity::Active);
        let was_moved =
            !self.definitions.may_run_everywhere(id) && running.iter().any(|it| it.0 != *node && it.1 == *id);
        if !was_moved && !self.cluster().is_unmanaged(node, id) {
            return report;
        }
        ActionReport { outcome: NotRunning, is_unproven: !was_moved, reason: None, log: Vec::new(), ..report }
    }

    /// Updates the marks of a resource after its history has got this result.
    pub(super) fn update_marks(&mut self, node: &NodeId, report: &ActionReport) {
        let id = &report.resource;
        let old = self.mark(id, node);
        // The stop of a failed instance has the old definition, so a probe must follow it.
        let has_failed = self.history(node, id).is_some_and(|it| it.activity() == Activity::Doubtful);
        let is_open = self.cluster().is_unmanaged(node, id) || old.is_some() && has_failed;
        self.set_mark(
            id,
            node,
            if report.cannot_check() { old.and(Some(Mark::Failed)) } else { is_open.then_some(Mark::Due) },
        );
        if report.name == OperationName::Monitor && self.has_failed_mark(node) {
            self.confirm_later_members(node, id);
        }
        self.settle_roles(id);
        let marks = self.status.unverified.get(id.base_name()).filter(|_| self.runs_completely(id)).cloned();
        for other in marks.iter().flat_map(|it| it.keys()) {
            if !self.status.nodes.instances(id, other).any(|(_, it)| it.may_run()) {
                self.set_mark(id, other, self.cluster().is_unmanaged(other, id).then_some(Mark::Due));
            }
        }
    }

    /// Takes the members of a group as stopped whose agent no longer works on a node, if people have stopped an earlier
    /// member there. It may be the file system with their program.
    fn confirm_later_members(&mut self, node: &NodeId, id: &ResourceId) {
        let has_ended = |it: &History| {
            it.activity() == Activity::Inactive
                || it.last_record().is_some_and(|it| it.report.outcome == NotRunning || it.report.is_unproven)
        };
        let mut follows_stop = false;
        for name in self.group_members(id) {
            let all = || self.status.nodes.instances(&name, node).map(|(_, it)| it);
            let has_failed = all().any(|it| it.activity() == Activity::Doubtful);
            let is_stopped = all().map(has_ended).eq([true]);
            if follows_stop && has_failed && self.mark(&name, node) == Some(Mark::Failed) {
                self.confirm_stopped(&name, node);
            }
            follows_stop |= is_stopped;
        }
    }

    /// Returns the primitives of the outermost resource that contains this one, in the order of their starts.
    fn group_members(&self, id: &ResourceId) -> Vec<ResourceId> {
        let top = self.definitions.enclosing_chain(id.base_name()).first().and_then(|it| ResourceId::new(&it.id).ok());
        top.map(|it| self.definitions.primitives(&it)).unwrap_or_default()
    }

    /// Resets [`History::has_unknown_role`] if the cluster has its primaries, so that their failover does not wait.
    fn settle_roles(&mut self, id: &ResourceId) {
        if self.definitions.promotable_clone(id).is_some() && self.has_primaries(id) {
            for (node, id) in self.select_instances(id, |it| it.has_unknown_role) {
                self.existing_history(&node, &id).has_unknown_role = false;
            }
        }
    }

    /// Returns the instances that run under the cluster's control: they are managed, and were found since.
    fn controlled_instances(&self, id: &ResourceId) -> impl Iterator<Item = &History> {
        let all = self.status.nodes.histories_of(id.base_name());
        let managed =
            all.filter(|(node, id, _)| !self.cluster().is_unmanaged(node, id) && self.mark(id, node).is_none());
        let healthy = managed.map(|it| it.2).filter(|it| it.last_record().is_some_and(|last| !last.is_failure()));
        healthy.filter(|it| it.activity() == Activity::Active && !it.is_unconfirmed())
    }

    /// Returns `true` if `promoted-max` instances are promoted under the cluster's control.
    fn has_primaries(&self, id: &ResourceId) -> bool {
        self.controlled_instances(id).filter(|it| it.is_promoted()).count() >= self.definitions.promoted_max(id)
    }

    /// Returns `true` if all instances that may run or be promoted do so under the cluster's control.
    pub(super) fn runs_completely(&self, id: &ResourceId) -> bool {
        let is_promotable = self.definitions.promotable_clone(id).is_some();
        self.definitions.instance_limit(id).map_or(is_promotable, |it| self.controlled_instances(id).count() >= it)
            && (!is_promotable || self.has_primaries(id))
    }

    pub(crate) fn select_instances(
        &self,
        id: &ResourceId,
        is_selected: fn(&History) -> bool,
    ) -> Vec<(NodeId, ResourceId)> {
        let all = self.status.nodes.histories_of(id.base_name());
        all.filter(|(.., it)| is_selected(it)).map(|(node, id, _)| (node.clone(), id.clone())).collect()
    }

    /// Returns a history that is known to exist.
    fn existing_history(&mut self, node: &NodeId, id: &ResourceId) -> &mut History {
        self.status.nodes.get_mut(node).expect("the node has a history").resources.get_or_default(id)
    }

    fn is_managed_anywhere(&self, id: &ResourceId) -> bool {
        self.status.nodes.keys().any(|node| !self.cluster().is_unmanaged(node, id))
    }

    fn stays_online(&self, node: &NodeId) -> bool {
        self.online_incarnation(node).is_some() && !self.status.nodes[node].leaving
    }

    /// Returns the node whose failed mark forbids this operation of an instance on `node`, if any.
    pub fn awaited_confirmation(&self, id: &ResourceId, operation: OperationName, node: &NodeId) -> Option<&NodeId> {
        self.failed_marks(id).find(|marked| match operation {
            OperationName::Start => *marked == node || self.definitions.instance_limit(id).is_some(),
            OperationName::Promote => true,
            // They need the same agent, and their failure would get the node fenced.
            OperationName::Stop | OperationName::Demote => *marked == node,
            _ => false,
        })
    }

    /// Returns `true` if people may have started a primitive where the cluster believes that it is stopped. A probe
    /// with another definition may not find that copy.
    pub fn may_run_unseen(&self, name: &ResourceId) -> bool {
        let mut stopped = self.status.nodes.histories_of(name.as_str()).filter(|(.., it)| !it.may_run());
        stopped.any(|(node, ..)| self.mark(name, node).is_some()) && !self.runs_completely(name)
    }

    /// Returns the nodes on which people may have started a service that the cluster cannot check.
    pub fn failed_marks(&self, id: &ResourceId) -> impl Iterator<Item = &NodeId> + use<'_> {
        let marks = self.status.unverified.get(id.base_name()).into_iter().flat_map(|it| it.iter());
        marks.filter(|(_, mark)| **mark == Mark::Failed).map(|(node, _)| node)
    }

    /// Returns `true` if any resource has a failed mark on this node.
    pub fn has_failed_mark(&self, node: &NodeId) -> bool {
        self.status.unverified.values().any(|it| it.get(node) == Some(&Mark::Failed))
    }

    /// Returns the primitives of a resource for which an operator can confirm the stop on a node.
    pub(super) fn confirmable(&self, resource: &ResourceId, node: &NodeId) -> Result<Vec<ResourceId>, RefusedChange> {
        let mut names = self.definitions.primitives(resource);
        names.retain(|it| self.mark(it, node) == Some(Mark::Failed));
        let what = format!("{resource} waits for no confirmation on {node}");
        let refusal = RefusedChange::new(Refusal::Invalid, what, Some("to see what it needs: paceline status"));
        if names.is_empty() { Err(refusal) } else { Ok(names) }
    }

    /// Records an operator's confirmation that a primitive is stopped on a node, which then counts as one without the
    /// agent.
    pub(super) fn confirm_stopped(&mut self, name: &ResourceId, node: &NodeId) {
        self.set_mark(name, node, None);
        for (_, id) in self.select_instances(name, History::may_run).iter().filter(|it| it.0 == *node) {
            self.existing_history(node, id).confirm_stop();
        }
    }

    /// Replaces or deletes the marks of a node that was fenced. Earlier members of a group get the new mark too: a
    /// leaving node cannot stop them before an unmanaged one.
    pub(crate) fn replace_marks(&mut self, node: &NodeId, mark: Option<Mark>) {
        for name in Vec::from_iter(self.status.unverified.keys().cloned()) {
            let mark = self.mark(&name, node).and(mark);
            self.set_mark(&name, node, mark);
            let members = self.group_members(&name).into_iter().take_while(|it| mark.is_some() && *it != name);
            members.for_each(|earlier| self.set_mark(&earlier, node, mark));
        }
    }

    /// Stores the marks after a change, before which the version was `before`. The end of a due mark needs no version
    /// of its own, unless it is the last: a restart repeats its probe.
    pub(crate) fn store_marks(&mut self, news: &ChangeNews, before: Generation, context: ViewContext) {
        let (now, stored) = (&self.status.unverified, &self.durable.unverified);
        let is_outdated = |name: &str| {
            let mut nodes = [now, stored].into_iter().filter_map(|all| all.get(name)).flat_map(|it| it.keys());
            nodes.any(|node| match [now, stored].map(|all| all.get(name)?.get(node)) {
                [None, Some(Mark::Due)] => false,
                [now, stored] => now != stored,
            })
        };
        let needs_version = match news {
            _ if now.is_empty() => !stored.is_empty(),
            ChangeNews::Recorded { report, .. } => is_outdated(report.resource.base_name()),
            ChangeNews::Remote { turns, .. } if turns.is_empty() => false,
            ChangeNews::Cleaned { .. }
            | ChangeNews::Fenced { .. }
            | ChangeNews::Remote { .. }
            | ChangeNews::Unmanaged(_) => now.keys().chain(stored.keys()).any(|it| is_outdated(it.as_str())),
            _ => false,
        };
        if self.durable.generation != before {
            self.durable.unverified.clone_from(&self.status.unverified);
        } else if needs_version && context.quorate {
            self.create_version(context);
        }
    }

    /// Returns the mark of an instance's resource on a node.
    pub fn mark(&self, id: &ResourceId, node: &NodeId) -> Option<Mark> {
        self.status.unverified.get(id.base_name())?.get(node).copied()
    }

    pub(super) fn set_mark(&mut self, id: &ResourceId, node: &NodeId, mark: Option<Mark>) {
        if self.mark(id, node) == mark {
            return;
        }
        let Ok(name) = ResourceId::new(id.base_name()) else { return };
        let nodes = Arc::make_mut(self.status.unverified.entry(name.clone()).or_default());
        match mark {
            Some(mark) => nodes.insert(node.clone(), mark),
            None => nodes.remove(node),
        };
        if nodes.is_empty() {
            self.status.unverified.remove(&name);
        }
    }

    /// Deletes the marks of resources that are no longer defined, and those on nodes that no longer probe them.
    pub(crate) fn drop_removed_marks(&mut self) {
        for (name, marks) in &self.status.unverified.clone() {
            let is_defined = self.definitions.resources.contains_key(name);
            for node in marks.keys() {
                let may_run = self.status.nodes.instances(name, node).any(|(_, it)| it.may_run());
                if !(is_defined
                    && self.config.nodes.contains_key(node)
                    && (may_run || self.definitions.is_probed(name, node)))
                {
                    self.set_mark(name, node, None);
                }
            }
        }
    }
}
