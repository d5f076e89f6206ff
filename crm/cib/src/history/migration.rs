//! Live migrations as both ends recorded them.
//!
//! ```text
//! source  migrate_to -------> ok                              stop
//! target                           migrate_from ---> ok
//!                    |<--- on its way --->|
//! ```
//!
//! In between, the source no longer runs the service, and the target has not reported yet that it does. The source's
//! record is the only trace of the service, so the source must not leave before the target has replied. If the source
//! is lost, all other nodes are probed for the service before it is started. A node that the members have not seen may
//! be such a source, too. A node that returns may have been either end.
//!
//! These probes, and the stop on the target, take the definition from the cluster file. So that must not change until
//! the service is found.

use crate::{Activity, Cib, Cluster, Definitions, History, NodeState, NodeStatus, Nodes, OperationRecord, Status};
use api::RefusedChange;
use api::control::Refusal;
use config::{Config, NodeId, OperationName, Renames, ResourceId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Service that was sent to another node by live migration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SentMigration {
    resource: ResourceId,
    source: NodeId,
    target: NodeId,
    /// Call number of the result; `None` while the order is pending.
    call: Option<u64>,
}

/// Returns the live migrations of a resource away from `source`, pending or completed.
fn sent_migrations(source: &NodeId, resource: &ResourceId, history: &History) -> Vec<SentMigration> {
    let to = |ends: &Option<(NodeId, NodeId)>| ends.as_ref().map(|(_, target)| target.clone());
    let sends = |name: OperationName| name == OperationName::MigrateTo;
    let pending = history.pending.values().filter(|it| sends(it.key.name)).map(|it| (to(&it.migration), None));
    let answered = history.records.iter().filter(|it| sends(it.report.name));
    let answered = answered.map(|it| (to(&it.migration), Some(it.call)));
    let all = pending.chain(answered).filter_map(|(target, call)| {
        Some(SentMigration { resource: resource.clone(), source: source.clone(), target: target?, call })
    });
    all.collect()
}

impl Nodes {
    /// Returns the migrations from `source` to members that have not reported on the resource since.
    pub(crate) fn migrations_from(&self, source: &NodeId) -> Vec<SentMigration> {
        let resources = self.0.get(source).into_iter().flat_map(|status| &status.resources);
        let sent = resources.flat_map(|(resource, history)| sent_migrations(source, resource, history));
        sent.filter(|sent| self.is_migrating(sent)).collect()
    }

    /// Returns `true` if a service is migrating to this node.
    pub(crate) fn has_incoming_migration(&self, node: &NodeId) -> bool {
        self.0.keys().any(|source| self.migrations_from(source).iter().any(|sent| sent.target == *node))
    }

    /// Returns the member other than `node` that a resource is migrating to, if any.
    pub(crate) fn other_migration_target(&self, resource: &ResourceId, node: &NodeId) -> Option<NodeId> {
        self.migrations_of(resource).map(|sent| sent.target).find(|target| target != node)
    }

    /// Returns the migrations of a resource to members that have not reported on it since.
    fn migrations_of(&self, resource: &ResourceId) -> impl Iterator<Item = SentMigration> {
        let sources = self.0.iter().filter_map(|(source, status)| Some((source, status.resources.get(resource)?)));
        let sent = sources.flat_map(|(source, history)| sent_migrations(source, resource, history));
        sent.filter(|sent| self.is_migrating(sent))
    }

    /// Returns `true` while a resource is on its way to another node: no node reports that it runs there.
    pub(crate) fn is_on_its_way(&self, resource: &ResourceId) -> bool {
        self.histories_of(resource.as_str())
            .any(|(source, id, history)| sent_migrations(source, id, history).iter().any(|it| self.is_unanswered(it)))
    }

    /// Returns `true` if a `migrate_to` of a resource has ended, and its `target` has not reported on it since.
    #[must_use]
    pub fn was_sent_to(&self, resource: &ResourceId, target: &NodeId) -> bool {
        self.migrations_of(resource).any(|sent| sent.target == *target && sent.call.is_some())
    }

    /// Returns `true` while a `migrate_to` from `source` to `target` has no result.
    fn is_sending(&self, source: &NodeId, target: &NodeId) -> bool {
        let resources = self.0.get(source).into_iter().flat_map(|status| status.resources.eventful());
        let mut sent = resources.flat_map(|(resource, history)| sent_migrations(source, resource, history));
        sent.any(|sent| sent.call.is_none() && sent.target == *target)
    }

    fn is_migrating(&self, sent: &SentMigration) -> bool {
        self.online_incarnation(&sent.target).is_some() && self.is_unanswered(sent)
    }

    /// Returns `true` if the target, which may be lost, has not reported on the resource since the migration.
    fn is_unanswered(&self, sent: &SentMigration) -> bool {
        let heard = |history: &History| history.records.iter().any(|record| Some(record.call) > sent.call);
        let heard = self.history(&sent.target, &sent.resource).is_some_and(heard);
        self.last_incarnation(&sent.target).is_some() && (sent.call.is_none() || !heard)
    }

    /// Returns the resources that may have left `source` by live migration, even if no other member received the order.
    /// These are all that are not known to be stopped there: the members may have restarted since the order.
    pub(crate) fn possibly_migrated(&self, definitions: &Definitions, source: &NodeId) -> Vec<ResourceId> {
        if !definitions.has_migration {
            return Vec::new();
        }
        let may_have_left = |id: &&ResourceId| match self.history(source, id) {
            Some(history) => {
                history.activity() != Activity::Inactive
                    || sent_migrations(source, id, history).iter().any(|sent| self.is_unanswered(sent))
            }
            None => !self.is_off(source) && definitions.is_probed(id, source),
        };
        // Only histories have the names of unique instances.
        let recorded = self.0.values().flat_map(|status| status.resources.keys());
        let all: BTreeSet<&ResourceId> = definitions.resources.keys().chain(recorded).collect();
        all.into_iter().filter(|id| definitions.may_migrate(id)).filter(may_have_left).cloned().collect()
    }

    /// Marks the pending orders for a resource on all nodes but `source`, whose `migrate_to` has just ended. An agent
    /// may have found nothing to stop before the service arrived, although its result comes later.
    pub(crate) fn doubt_pending_orders(&mut self, resource: &ResourceId, source: &NodeId) {
        let others = self.0.iter_mut().filter(|(node, _)| *node != source);
        let histories = others.filter_map(|(_, status)| status.resources.get_mut(resource));
        histories.flat_map(|history| history.pending.values_mut()).for_each(|pending| pending.doubted = true);
    }

    /// Deletes the records of completed live migrations of a resource. Otherwise such a record would look like a
    /// migration in progress as soon as the service is found at the other end again.
    pub(crate) fn drop_ended_migrations(&mut self, resource: &ResourceId) {
        let mut over = Vec::new();
        for (node, status) in &self.0 {
            let Some(history) = status.resources.get(resource) else { continue };
            for record in history.records.iter().filter(|record| self.has_migration_ended(history, record)) {
                over.push((node.clone(), record.call));
            }
        }
        for (node, call) in over {
            let history = self.0.get_mut(&node).and_then(|status| status.resources.get_mut(resource));
            let Some(history) = history else { continue };
            history.records.retain(|record| record.call != call);
            // The record may still count as a failure, but no longer as a migration.
            if let Some(failure) = history.last_failure.as_mut().filter(|failure| failure.call == call) {
                failure.migration = None;
            }
        }
    }

    fn has_migration_ended(&self, history: &History, record: &OperationRecord) -> bool {
        let Some((source, target)) = &record.migration else { return false };
        let other = if record.report.name == OperationName::MigrateTo { target } else { source };
        let later = |it: &&OperationRecord| it.call > record.call;
        // A source that still runs the service after the migration has not completed it, whatever its agent reported.
        let stayed =
            |it: &OperationRecord| record.report.name == OperationName::MigrateTo && it.activity() == Activity::Active;
        let here = history.records.iter().filter(later).any(|it| it.report.name.ends_monitors() || stayed(it));
        let there =
            || self.history(other, &record.report.resource).is_some_and(|it| it.records.iter().any(|it| later(&it)));
        // A lost node may return with the service, and without a record of it.
        let may_come_back = self.0.get(other).is_some_and(|it| matches!(it.state, NodeState::Lost { .. }));
        let is_off = self.online_incarnation(other).is_none() && !may_come_back;
        here && history.activity() != Activity::Doubtful && (is_off || there())
    }
}

impl Status {
    /// Removes finished entries of [`crate::Status::migrations`]. If a target was fenced meanwhile, its host may
    /// have booted, and got the service without its daemon. So it must join or be fenced again. Returns such targets.
    pub(crate) fn end_migrations(&mut self) -> Vec<NodeId> {
        let Status { migrations, nodes, fencing, .. } = &mut *self;
        let mut repeats = Vec::new();
        migrations.retain(|(source, target)| {
            let is_being_fenced = fencing.open.values().any(|request| request.target == *target);
            if is_being_fenced || nodes.is_sending(source, target) {
                return true;
            }
            if let Some(status) = nodes.get_mut(target).filter(|status| status.state == NodeState::Offline) {
                status.state = NodeState::Unseen;
                repeats.push(target.clone());
            }
            false
        });
        repeats
    }
}

impl Cluster<'_> {
    /// Returns the resources that may be migrating, or may have migrated without a trace in the histories.
    #[must_use]
    pub fn possibly_migrating(self) -> BTreeSet<ResourceId> {
        self.possibly_migrating_among(None)
    }

    /// Like [`Cluster::possibly_migrating`], but may omit those that are not in `scope`.
    fn possibly_migrating_among(self, scope: Option<&config::Scope>) -> BTreeSet<ResourceId> {
        let properties = &self.config.properties;
        let mut found = Vec::new();
        for (node, status) in self.nodes.iter() {
            let histories = match scope {
                Some(names) => Vec::from_iter(names.iter().flat_map(|name| status.resources.instances(name))),
                None => Vec::from_iter(&status.resources),
            };
            let awaits_fencing = match status.state {
                NodeState::Lost { .. } => !status.has_said_goodbye,
                NodeState::Unseen => properties.startup_fencing,
                NodeState::Online { .. } | NodeState::Offline => false,
            };
            if awaits_fencing && properties.fencing_enabled {
                found.extend(self.nodes.possibly_migrated(self.definitions, node));
                found.extend(status.arrivals.iter().cloned());
            }
            if self.nodes.online_incarnation(node).is_some() {
                let is_moving = |it: &History| {
                    it.ran_when_last_known() || it.pending.values().any(|pending| pending.migration.is_some())
                };
                let moving = histories.iter().filter(|(_, history)| is_moving(history)).map(|(id, _)| *id);
                // With limits of discovery, a node without a history may never be probed.
                let awaits_probe = |id: &&ResourceId| match status.resources.get(*id) {
                    Some(history) => history.activity() == Activity::Unknown,
                    None => !self.definitions.limits_probes(id),
                };
                let unsettled = moving.chain(status.arrivals.iter().filter(awaits_probe));
                found.extend(unsettled.filter(|id| self.definitions.may_migrate(id)).cloned());
            }
            let sent = histories.into_iter().flat_map(|(id, history)| sent_migrations(node, id, history));
            found.extend(sent.filter(|it| it.call.is_none() || self.nodes.is_unanswered(it)).map(|it| it.resource));
        }
        found.iter().map(crate::incident::base_resource).collect()
    }

    /// Refuses a cluster file with which no probe would look for a resource that may be migrating.
    pub(crate) fn check_migrations(
        self,
        next: &Arc<Config>,
        change: &config::FileChange,
        renames: &Renames,
    ) -> Result<(), RefusedChange> {
        // Without `allow-migrate`, no probe gets lost unless a service or the names of its instances change.
        let migrating =
            self.possibly_migrating_among(change.touched.as_ref().filter(|_| !self.definitions.has_migration));
        if migrating.is_empty() {
            return Ok(());
        }
        let next = Definitions::new(Arc::clone(next));
        for resource in migrating.iter().filter(|it| self.config.resources.contains_key(*it)) {
            let name = renames.get(resource).unwrap_or(resource);
            let mut targets = self.nodes.keys().filter(|node| self.definitions.may_migrate_to(resource, node));
            if !self.definitions.is_same_service(resource, &next, name)
                || targets.any(|node| !next.may_migrate_to(name, node))
            {
                let message = format!(
                    "{resource} may be migrating, so the cluster file must keep its agent, parameters, kind of clone, \
                     `allow-migrate` and probes"
                );
                let hint = "try again when the migration has ended; for lost nodes, failures and maintenance that \
                            delay it, see: paceline status";
                return Err(RefusedChange::new(Refusal::Unavailable, message, Some(hint)));
            }
        }
        Ok(())
    }
}

impl Cib {
    /// Requires probes of these resources on all nodes before they start anywhere. They may have migrated away from a
    /// node whose records were deleted, so no record shows where they run. Lost nodes are probed when they return.
    pub(crate) fn recheck_resources(&mut self, sent: &[ResourceId]) {
        let names: Vec<NodeId> = self.status.nodes.keys().cloned().collect();
        names.iter().for_each(|name| self.recheck_resources_on(name, sent));
    }

    /// Requires probes after the return of a node: everywhere for what it may have `sent`, and on the node
    /// for all that it may have received. Records cannot decide this: a cleanup deletes them, and the call numbers of
    /// two partitions cannot be compared.
    pub(crate) fn recheck_migrations(&mut self, node: &NodeId, sent: &[ResourceId]) {
        self.recheck_resources(sent);
        let known = self.status.nodes.get(node).into_iter().flat_map(|status| status.resources.keys());
        let received: Vec<ResourceId> = known.filter(|id| self.definitions.may_migrate(id)).cloned().collect();
        self.recheck_resources_on(node, &received);
    }

    /// Requires probes of these resources on one node, except those that are never probed there.
    fn recheck_resources_on(&mut self, node: &NodeId, sent: &[ResourceId]) {
        let since = self.status.calls.max(1);
        let looked_for = sent.iter().filter(|resource| self.definitions.is_probed(resource, node));
        let looked_for: Vec<ResourceId> = looked_for.cloned().collect();
        let Some(status) = self.status.nodes.get_mut(node) else { return };
        if matches!(status.state, NodeState::Online { .. } | NodeState::Lost { .. }) {
            status.arrivals.extend(looked_for);
            status.recheck_arrivals(since);
        }
    }
}

impl NodeStatus {
    /// Marks resources that may have arrived by live migration as no longer known to be stopped here, until this node
    /// has reported on them.
    pub(crate) fn recheck_arrivals(&mut self, since: u64) {
        for resource in &self.arrivals {
            let Some(history) = self.resources.get_mut(resource) else { continue };
            history.pending.values_mut().for_each(|pending| pending.doubted = true);
            // If the last record says that the resource was sent away from here, it is kept: no other record shows the
            // migration.
            let sent = history.has_just_sent();
            let last = history.last_record();
            // Nothing is sent to a node that lacks the agent, and a second probe there would count as a failure.
            let lacks_agent = last.is_some_and(|last| last.report.outcome.is_agent_error());
            if history.activity() == Activity::Inactive && !sent && !lacks_agent {
                // The fail count may ban this node, and must continue to do so.
                let failures = std::mem::take(&mut history.failures);
                history.reset_for_probe(since);
                history.failures = failures;
            }
        }
    }
}

impl History {
    /// Returns `true` if the last result is that of a `migrate_to`. With some agents, the service runs until its stop.
    pub(crate) fn has_just_sent(&self) -> bool {
        self.last_record().is_some_and(|it| it.report.name == OperationName::MigrateTo)
    }

    /// Returns `true` if a record shows a live migration away from this node.
    pub(crate) fn has_sent(&self) -> bool {
        self.records.iter().any(|record| record.report.name == OperationName::MigrateTo)
    }

    /// Deletes all results and failures, so that a probe follows. The service may have been running since call `since`.
    pub(crate) fn reset_for_probe(&mut self, since: u64) {
        self.started = self.running_definition().cloned();
        self.records.clear();
        self.clear_failures();
        self.runs_since = since;
    }
}
