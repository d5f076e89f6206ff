//! Orders and their results in the histories: pending operations, results, and failures that count.

use crate::{
    Activity, ChangeNews, Cib, Cluster, Definition, FailureCount, FailureSeries, History, NodeState, Nodes,
    OperationKey, OperationRecord, PendingOrder, Status, ViewContext, is_manual_order,
};
use api::RefusedChange;
use config::{NodeId, OperationName, ResourceId};
use membership::Incarnation;
use resource_agents::{ActionReport, LastSeen, Operation, OrderId, Outcome};
use std::time::Duration;

/// Returns `true` if this result is a failure that counts. For a probe (a single monitor), "not running" and "not
/// installed" are valid results, not failures. Failed notifications have no effect.
pub(crate) fn is_failure(report: &ActionReport) -> bool {
    match report.name {
        OperationName::Start
        | OperationName::Promote
        | OperationName::Demote
        | OperationName::MigrateTo
        | OperationName::MigrateFrom
        | OperationName::Reload => report.outcome != Outcome::Ok,
        OperationName::Stop => !matches!(report.outcome, Outcome::Ok | Outcome::NotRunning),
        OperationName::Notify => false,
        OperationName::Monitor if report.interval.is_some() => !report.outcome.meets(report.expect),
        OperationName::Monitor => {
            !report.outcome.is_running() && !matches!(report.outcome, Outcome::NotRunning | Outcome::NotInstalled)
        }
    }
}

impl Nodes {
    /// Deletes the records of a recurring monitor that was cancelled. If it has found an unmanaged service stopped,
    /// this stays as the result of a probe: no stop follows, and the start before it would say that the service runs.
    pub fn cancel_monitor(&mut self, node: &NodeId, resource: &ResourceId, interval: Duration, is_managed: bool) {
        let key = OperationKey { name: OperationName::Monitor, interval: Some(interval) };
        let history = self.get_mut(node).and_then(|status| status.resources.get_mut(resource));
        if let Some(history) = history {
            let is_kept =
                |it: &&OperationRecord| it.key() == key && it.report.outcome == Outcome::NotRunning && !is_managed;
            let last = history.last_record().filter(is_kept).cloned();
            let is_counted = |last: &OperationRecord| {
                last.is_failure() && history.failures.iter().any(|it| it.key == key && it.last_wall_ms == last.wall_ms)
            };
            history.was_left_failing |= !is_managed && history.last_record().is_some_and(is_counted);
            history.end_operation(key);
            if let Some(mut record) = last {
                (record.report.interval, record.report.expect) = (None, Outcome::NotRunning);
                history.last_seen.record_result(&mut record.report);
                history.keep_record(record);
            }
        }
    }

    /// Deletes the history of a resource on a node, unless an order for it is pending or there is a result later than
    /// call `known`.
    pub fn delete_history(&mut self, node: &NodeId, resource: &ResourceId, known: u64) -> Option<ChangeNews> {
        let resources = &mut self.get_mut(node)?.resources;
        let old = |history: &&History| history.records.iter().all(|record| record.call <= known);
        resources.get(resource).filter(|history| history.pending.is_empty()).filter(old)?;
        resources.set(resource, None);
        Some(ChangeNews::Forgotten { resource: resource.clone(), node: node.clone() })
    }
}

impl<'c> Cluster<'c> {
    /// Returns the nodes other than `node` whose copy of a resource may prevent a start on `node`, with their status.
    fn possible_holders(
        self,
        node: &NodeId,
        resource: &ResourceId,
    ) -> impl Iterator<Item = (&'c NodeId, &'c crate::NodeStatus)> {
        let fencing = self.config.properties.fencing_enabled && self.definitions.may_require_fencing(resource);
        let others = self.nodes.iter().filter(move |(name, _)| *name != node);
        others.filter(move |(_, status)| match status.state {
            NodeState::Online { .. } => true,
            // Without fencing, or for a resource that does not require it, the operator chose to start it on another
            // node as soon as its node is lost.
            NodeState::Lost { .. } => fencing,
            NodeState::Unseen | NodeState::Offline => false,
        })
    }

    fn other_holder(self, resource: &ResourceId, node: &NodeId) -> Option<&'c NodeId> {
        if self.definitions.may_run_everywhere(resource) {
            return None;
        }
        let mut holders = self.possible_holders(node, resource).filter(|(_, status)| {
            let history = status.resources.get(resource);
            history.is_some_and(|it| it.is_starting() || it.activity() == Activity::Active || it.ran_when_last_known())
        });
        holders.next().map(|(name, _)| name)
    }

    /// Returns another node on which an instance may be promoted, if the limit of promoted instances is reached.
    fn other_promoted_node(self, resource: &ResourceId, node: &NodeId) -> Option<&'c NodeId> {
        let promoted = |history: &History| {
            let promoting = history.pending.values().any(|pending| pending.key.name == OperationName::Promote);
            promoting
                || history.is_promoted() && history.activity() != Activity::Inactive
                || history.ran_when_last_known()
                || history.has_failed_in_unknown_role()
        };
        let mut holders = self.possible_holders(node, resource).filter(|(other, status)| {
            let mut instances = status.resources.instances(resource.base_name()).map(|(_, history)| history);
            // A fencing in the same transition can make a new probe of a node in maintenance mode due.
            let awaits_probe = self.manages_nothing(other)
                && matches!(status.state, NodeState::Online { .. })
                && instances.clone().map(|it| it.records.is_empty()).min() == Some(true)
                && self.definitions.is_probed(resource, other);
            awaits_probe || instances.any(promoted)
        });
        let (first, _) = holders.next()?;
        let most = self.definitions.promoted_max(resource);
        (1 + holders.count() >= most).then_some(first)
    }

    /// Returns the nodes other than `node` on which a failed instance may be promoted.
    pub fn nodes_with_unknown_role(self, resource: &ResourceId, node: &NodeId) -> impl Iterator<Item = &'c NodeId> {
        let is_unknown = |(_, it): (_, &History)| it.has_failed_in_unknown_role();
        let holders = self.possible_holders(node, resource);
        holders.filter(move |(_, it)| it.resources.instances(resource.base_name()).any(is_unknown)).map(|it| it.0)
    }
}

impl Status {
    /// Returns `true` if a restart was requested after the service with this history had started.
    #[must_use]
    pub fn is_restart_due(&self, resource: &ResourceId, history: &History) -> bool {
        let is_requested = self.restarts.get(resource.base_name()).is_some_and(|since| history.runs_since < *since);
        is_requested && history.activity() == Activity::Active
    }

    /// Clears the failures of a resource on a node, but keeps its other results. Does nothing if there is a failure
    /// later than call `known`, which the sender had not seen.
    pub fn clear_failures(&mut self, node: &NodeId, resource: &ResourceId, known: u64) -> Option<ChangeNews> {
        let history = self.nodes.get_mut(node)?.resources.get_mut(resource)?;
        if history.last_failure.as_ref().is_some_and(|failure| failure.call > known) {
            return None;
        }
        let cleared = history.clear_failures();
        self.fenced_for.drop_stored_failures(node, resource);
        cleared.then(|| ChangeNews::FailuresCleared { resource: resource.clone(), node: node.clone() })
    }
}

impl Cib {
    /// Records a delivered order as pending, before its node runs it. Orders that would break a guarantee are refused,
    /// no matter what the DC planned: no start or promotion without quorum, no start while the resource runs on another
    /// node, no promotion beyond the limit, and nothing on a node that is about to leave.
    pub fn record_order(
        &mut self,
        id: OrderId,
        operation: &Operation,
        fingerprint: Option<String>,
        context: ViewContext,
    ) -> Result<(), String> {
        let Operation { resource, node, name, .. } = operation;
        if self.online_incarnation(node).is_none() {
            return Err(format!("{node} is not online"));
        }
        // The node leaves as soon as it finds that it runs nothing, so it must not get any more orders.
        if self.status.nodes.get(node).is_some_and(|status| status.leaving)
            && self.cluster().runs_nothing(node)
            && !self.awaits_last_probes(node)
        {
            return Err(format!("{node} is leaving and accepts no more orders"));
        }
        let is_configured = self.config.resources.contains_key(resource.base_name()) && !self.is_stopping(resource);
        if name.brings_up() && !is_configured {
            return Err(format!("{resource} is no longer configured"));
        }
        if self.cluster().is_vote_only(node) && (name.brings_up() || *name == OperationName::Promote) {
            return Err(format!("{node} is a vote-only node and runs no resources"));
        }
        if !context.quorate && (name.brings_up() || *name == OperationName::Promote) {
            return Err(format!("a partition without quorum does not {} anything", name.as_str()));
        }
        if self.status.is_joining(node) && (name.brings_up() || *name == OperationName::Promote) {
            return Err(format!("no quorum has stored yet that {node} has joined"));
        }
        if name.brings_up()
            && let Some(other) = self.cluster().other_holder(resource, node)
        {
            return Err(format!("{resource} may still run on {other}"));
        }
        if name.brings_up()
            && let Some(target) = self.status.nodes.other_migration_target(resource, node)
        {
            return Err(format!("{resource} is migrating to {target}"));
        }
        let migration = operation.migration_ends();
        // The arrival would count as the new start.
        let is_restart_due = |history: &History| self.status.is_restart_due(resource, history);
        if *name == OperationName::MigrateTo && self.history(node, resource).is_some_and(is_restart_due) {
            return Err(format!("a restart of {resource} was requested"));
        }
        if *name == OperationName::Promote
            && let Some(other) = self.cluster().other_promoted_node(resource, node)
        {
            return Err(format!("{resource} may still be promoted on {other}"));
        }
        let target = migration.as_ref().map(|(_, target)| target).or(name.brings_up().then_some(node));
        if let Some(target) = target.filter(|target| self.store_unprobed(target, resource, context)) {
            self.status.joining.insert(target.clone());
            return Err(format!("a quorum must first store that {resource} may run on {target}"));
        }
        if name.brings_up() || *name == OperationName::Reload {
            let name = self.durable.new_resources.get(resource.base_name());
            if let Some(name) = name.filter(|it| !self.status.started.contains(*it)) {
                std::sync::Arc::make_mut(&mut self.status.started).insert(name.clone());
            }
        }
        let status = self.status.nodes.get_mut(node).expect("online_incarnation() found it");
        let history = status.resources.get_or_default(resource);
        history.last_seen.record_order(operation);
        // A resource that a probe finds running is adopted: it is stopped with the definition of the probe.
        if name.brings_up() || *name == OperationName::Reload || history.running_definition().is_none() {
            let before = history.started.replace(Definition::of(operation));
            // The failures of another definition delay no start or promotion.
            if (name.brings_up() || operation.is_probe()) && before.is_some() && before != history.started {
                history.setbacks = FailureSeries::default();
            }
        }
        let key = OperationKey { name: *name, interval: operation.interval };
        let Operation { timeout, expect, .. } = *operation;
        self.status.migrations.extend(migration.clone().filter(|_| *name == OperationName::MigrateTo));
        let without_quorum = !context.quorate;
        let pending = PendingOrder {
            key,
            timeout,
            expect,
            fingerprint,
            migration,
            without_quorum,
            doubted: false,
            is_outdated: false,
        };
        history.pending.insert(id, pending);
        Ok(())
    }

    pub(crate) fn record_result(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        report: &ActionReport,
        wall_ms: u64,
        quorate: bool,
    ) -> Option<ChangeNews> {
        if self.online_incarnation(node) != Some(incarnation) {
            return None;
        }
        if report.is_from_search() && self.has_one_copy_rules() {
            return self.follow_search(node, report);
        }
        if let Some(news) = self.record_early_probe(node, incarnation, report, wall_ms, quorate) {
            return Some(news);
        }
        let report =
            &ActionReport { resource: self.durable.service_names.resource_of(&report.resource), ..report.clone() };
        // The DC may report a timeout for an order while the node's own result is on its way. The first of them ends
        // the order. A timeout that arrives second is ignored, so that it does not hide the actual result.
        let over = |order: OrderId| {
            let history = self.history(node, &report.resource);
            history.is_none_or(|history| !history.pending.contains_key(&order))
        };
        if report.outcome == Outcome::TimedOut && report.order.is_some_and(over) {
            return None;
        }
        if self.history(node, &report.resource).is_some_and(|it| it.is_from_former_monitor(report)) {
            return None;
        }
        if report.order.is_some_and(is_manual_order) && is_failure(report) {
            return Some(self.record_manual_failure(node, report));
        }
        let report = self.excuse_unproven(node, report.clone());
        let status = self.status.nodes.get_mut(node).expect("online_incarnation() found it");
        let report = &status.resources.get_or_default(&report.resource).doubt_result(report);
        self.follow_move(node, report);
        let pending = report.order.and_then(|order| self.history(node, &report.resource)?.pending.get(&order));
        let without_quorum = !quorate || pending.is_some_and(|pending| pending.without_quorum);
        let is_outdated = pending.is_some_and(|it| it.is_outdated);
        // People may have stopped the service. It gets a stop, but has not failed.
        let may_be_work_by_hand = report.is_unproven && self.mark(&report.resource, node).is_some();
        let excused = report.is_probe() && (without_quorum || may_be_work_by_hand)
            || is_outdated && report.outcome == Outcome::NotRunning;
        let counts = is_failure(report) && !excused && !self.cluster().ignores_failure(&report.resource, report);
        let fatal = match report.name {
            OperationName::Start => self.config.properties.start_failure_is_fatal,
            name => name == OperationName::Stop,
        };
        let expiry = self.definitions.failure_timeout(&report.resource);
        let was_sent = self.status.nodes.was_sent_to(&report.resource, node);
        let was_unmanaged = self.mark(&report.resource, node).is_some()
            && (report.is_probe() || report.name == OperationName::Stop)
            && self.history(node, &report.resource).is_some_and(|it| it.may_run() && !it.has_just_sent());
        let may_be_outdated = (was_unmanaged || is_outdated) && self.definitions.is_probed(&report.resource, node);
        self.status.calls += 1;
        let call = self.status.calls;
        let status = self.status.nodes.get_mut(node).expect("online_incarnation() found it");
        let history = status.resources.get_or_default(&report.resource);
        // An order that is no longer pending had timed out at the DC, and that failure was counted.
        let pending = report.order.and_then(|order| history.pending.remove(&order));
        if history.pending.is_empty() {
            // This frees more memory than the rest of the history has.
            history.pending.clear();
        }
        let is_down = report.name == OperationName::Stop || report.outcome == Outcome::NotRunning;
        if is_down && !counts && pending.as_ref().is_some_and(|pending| pending.doubted) {
            // Without this result, a recorded migration shows that the service may run here. Otherwise a probe must.
            history.started = None;
            if !was_sent {
                history.reset_for_probe(call);
            }
            return Some(ChangeNews::Recorded { node: node.clone(), report: report.clone() });
        }
        if report.name == OperationName::Monitor {
            status.arrivals.remove(&report.resource);
        }
        if counts && (report.order.is_none() || pending.is_some()) {
            history.count_failure(fatal, report, wall_ms, expiry);
        }
        let (fingerprint, migration) = match pending {
            Some(pending) => (pending.fingerprint, pending.migration),
            None => (history.fingerprint_of(report), None),
        };
        let record = OperationRecord { call, report: report.clone(), wall_ms, fingerprint, migration, is_early: false };
        history.has_unknown_role = record.shows_promoted().is_none()
            && (history.has_unknown_role || report.is_probe() && record.activity() == Activity::Doubtful);
        history.setbacks.add_result(report, counts, wall_ms);
        let last_failure = history.last_failure.clone();
        history.keep_record(record);
        if excused {
            history.last_failure = last_failure;
        }
        if report.name == OperationName::MigrateTo {
            self.status.nodes.doubt_pending_orders(&report.resource, node);
        }
        self.status.nodes.drop_ended_migrations(&report.resource);
        if may_be_outdated && self.history(node, &report.resource).is_some_and(|it| it.activity() == Activity::Inactive)
        {
            // The agent may have got an old definition, and people may have started the service with the new one.
            self.probe_again(node, &report.resource);
            if report.name == OperationName::Stop {
                // Otherwise a probe that always fails would alternate with stops.
                self.set_mark(&report.resource, node, None);
            }
        } else if report.name != OperationName::Notify {
            self.update_marks(node, report);
        }
        Some(ChangeNews::Recorded { node: node.clone(), report: report.clone() })
    }

    /// Handles a failed manual action: it does not count as a failure. A probe then finds out the state of the service.
    fn record_manual_failure(&mut self, node: &NodeId, report: &ActionReport) -> ChangeNews {
        self.status.calls += 1;
        let since = self.status.calls;
        let asked = self.definitions.is_probed(&report.resource, node);
        let resources = self.status.nodes.get_mut(node).map(|status| &mut status.resources);
        if let Some(history) = resources.and_then(|resources| resources.get_mut(&report.resource)) {
            history.pending.retain(|order, _| Some(*order) != report.order);
            if asked {
                history.reset_for_probe(since);
            }
        }
        ChangeNews::Recorded { node: node.clone(), report: report.clone() }
    }

    /// Checks the arguments of [`Cib::cleanup`]. The resource may no longer be in the cluster file.
    pub fn check_cleanup(
        &self,
        resource: Option<&ResourceId>,
        node: Option<&NodeId>,
        is_stopped: bool,
    ) -> Result<(), RefusedChange> {
        let unknown = resource.filter(|it| !self.status.nodes.knows(it));
        unknown.map_or(Ok(()), |it| self.cluster().check_resource(it))?;
        node.map_or(Ok(()), |it| self.cluster().check_node(it))?;
        resource.zip(node).filter(|_| is_stopped).map_or(Ok(()), |(name, node)| self.confirmable(name, node).map(drop))
    }

    /// Deletes failures and histories, so that resources are probed again. `None` selects all. With `is_stopped`, an
    /// operator confirms that they are stopped on this node.
    pub fn cleanup(
        &mut self,
        resource: Option<&ResourceId>,
        node: Option<&NodeId>,
        is_stopped: bool,
    ) -> Result<Option<ChangeNews>, RefusedChange> {
        self.check_cleanup(resource, node, is_stopped)?;
        let wanted = resource.map(|it| self.definitions.primitives(it));
        let mut cleaned = self.status.fenced_for.cleanup(wanted.as_deref(), node);
        let is_meant =
            |id: &ResourceId| wanted.as_ref().is_none_or(|all| all.iter().any(|it| it.as_str() == id.base_name()));
        if let Some((resource, node)) = resource.zip(node).filter(|_| is_stopped) {
            self.confirmable(resource, node)?.iter().for_each(|it| self.confirm_stopped(it, node));
            cleaned = true;
        }
        let mut sent = Vec::new();
        for (name, status) in self.status.nodes.iter_mut() {
            if node.is_some_and(|node| node != name) {
                continue;
            }
            let gets_no_probe =
                matches!(status.state, NodeState::Lost { .. }) || status.last_probes == Some(crate::LastProbes::Done);
            for (resource, history) in status.resources.select_mut(|id, _| is_meant(id)) {
                // Only these results show that the service may run, or that a removed one has stopped.
                if gets_no_probe && history.activity() == Activity::Doubtful
                    || is_stopped && !self.config.resources.contains_key(resource.base_name())
                {
                    cleaned |= history.clear_failures();
                    continue;
                }
                sent.extend(history.has_sent().then(|| resource.clone()));
                cleaned |= history.clear_results(resource);
            }
        }
        self.recheck_resources(&sent);
        Ok(cleaned.then(|| ChangeNews::Cleaned { resource: resource.cloned(), node: node.cloned() }))
    }
}

impl OperationRecord {
    /// Returns `true` if this result is a failure, even if the configuration ignores it.
    #[must_use]
    pub fn is_failure(&self) -> bool {
        is_failure(&self.report)
    }
}

impl History {
    /// Returns `true` if the resource ran, its results were deleted since, and no probe followed.
    pub fn ran_when_last_known(&self) -> bool {
        self.is_unconfirmed() || self.activity() == Activity::Unknown && self.runs_since != 0
    }

    /// Returns `true` if the instance has failed in an unknown role, and was not stopped since.
    #[must_use]
    pub fn has_failed_in_unknown_role(&self) -> bool {
        self.has_unknown_role && self.activity() == Activity::Doubtful
    }

    /// Returns `true` if a recurring monitor reports a change after its record was deleted for a probe. It may have an
    /// old definition, so only the probe and the monitor that replaces it count.
    fn is_from_former_monitor(&self, report: &ActionReport) -> bool {
        let is_recorded = self.records.iter().any(|it| it.report.interval == report.interval);
        report.order.is_none() && report.interval.is_some() && !is_recorded
    }

    /// Updates [`History::last_seen`]. Turns the result of a monitor into a failure if it would count as "stopped", but
    /// the service may still run. A stop then follows.
    fn doubt_result(&mut self, mut report: ActionReport) -> ActionReport {
        self.last_seen.record_result(&mut report);
        if report.name == OperationName::Monitor && self.is_starting() {
            // The monitor has run before the start.
            self.last_seen.raise(LastSeen::Starting);
        }
        // Usually the agent then counts as unusable on the node. But this service was configured and installed.
        if report.outcome.is_agent_error() && report.is_probe() && self.ran_when_last_known() {
            (report.outcome, report.lacks_program) = (Outcome::Error, true);
        }
        report
    }

    /// Keeps a result as the last one of its slot. An operation that ends recurring monitors deletes their records.
    /// Results of notifications and successful reloads are not kept. The last failure is kept separately.
    pub fn keep_record(&mut self, record: OperationRecord) {
        let key = record.key();
        if matches!(key.name, OperationName::Notify | OperationName::Start | OperationName::Stop) {
            self.notification_error = record.report.notification_error().map(str::to_owned);
        }
        if key.name == OperationName::Notify {
            return;
        }
        self.was_left_failing = false;
        // A reload changes only the parameters of the running service.
        if key.name == OperationName::Reload && !record.is_failure() {
            let once = self.records.iter_mut().filter(|old| old.report.interval.is_none());
            once.for_each(|old| old.fingerprint.clone_from(&record.fingerprint));
            return;
        }
        if record.is_failure() {
            self.last_failure = Some(Box::new(record.clone()));
        }
        let (slot, ends_monitors) = (record.slot(), key.name.ends_monitors());
        // A service that could neither be demoted nor stopped may still be promoted, which only both records show.
        let stop_failed = key.name == OperationName::Stop && record.is_failure();
        self.records.retain(|old| {
            let is_kept =
                old.slot() != slot || stop_failed && old.report.name == OperationName::Demote && old.is_failure();
            is_kept && !(ends_monitors && old.report.interval.is_some()) && !old.is_unconfirmed()
        });
        self.records.reserve_exact(1);
        self.records.push(record);
        match self.activity() {
            // The service that failed is still running.
            Activity::Active if key.name == OperationName::Demote && self.runs_since == 0 => {
                self.runs_since = self.last_failure.as_ref().map_or(self.last_call(), |failure| failure.call);
            }
            Activity::Active if key.name.brings_up() || self.runs_since == 0 => self.runs_since = self.last_call(),
            Activity::Active | Activity::Doubtful => {}
            Activity::Inactive | Activity::Unknown => (self.runs_since, self.kept_since_ms) = (0, None),
        }
    }

    /// Returns the last result of the recurring monitor with this interval, if it is a failure.
    #[must_use]
    pub fn monitor_failure(&self, interval: Duration) -> Option<&OperationRecord> {
        self.records.iter().find(|it| it.report.interval == Some(interval) && it.is_failure())
    }

    /// Deletes the results, the pending orders and the last failure of a recurring operation that has ended.
    pub fn end_operation(&mut self, key: OperationKey) {
        self.records.retain(|record| record.key() != key);
        self.pending.retain(|_, pending| pending.key != key);
        self.last_failure.take_if(|record| record.key() == key);
    }

    /// Returns the number of the last result. Results of all nodes are numbered in one sequence.
    #[must_use]
    pub fn last_call(&self) -> u64 {
        self.records.iter().map(|record| record.call).max().unwrap_or(0)
    }

    /// Returns the fingerprint of a recurring monitor that reports without a new order: that of its original order.
    fn fingerprint_of(&self, report: &ActionReport) -> Option<String> {
        let same = |record: &&OperationRecord| {
            record.report.name == report.name && record.report.interval == report.interval && report.order.is_none()
        };
        self.records.iter().find(same)?.fingerprint.clone()
    }

    /// Deletes failures and all results, so that a probe follows. Returns `true` if there were any. A running service
    /// counts as running until then. While an order is changing the state of the service, its results are kept: nothing
    /// better is known.
    pub(super) fn clear_results(&mut self, resource: &ResourceId) -> bool {
        (self.setbacks, self.notification_error) = (FailureSeries::default(), None);
        self.kept_since_ms = self.changed_ms().filter(|_| self.activity() == Activity::Active);
        let known = self.clear_failures() || !self.records.is_empty();
        self.keep_definition();
        if !self.pending.values().any(|pending| pending.key.name.ends_monitors()) {
            self.records = self.last_known_record(resource).into_iter().collect();
        }
        known
    }

    /// Makes the next probe use the definition of the last start, unless a probe or a stop has shown the end of the
    /// service. A monitor does not show it: people may have restarted the service just then.
    pub(super) fn keep_definition(&mut self) {
        let is_probed = self.activity() == Activity::Inactive
            && self.last_record().is_some_and(|it| it.report.is_probe() && it.report.is_unproven);
        if self.last_seen >= LastSeen::Running && self.runs_since == 0 && !is_probed {
            self.runs_since = self.last_call();
        }
    }

    /// Replaces all results by a probe that has found the service stopped.
    pub(super) fn confirm_stop(&mut self) {
        let Some(mut record) = self.last_record().cloned() else { return *self = History::default() };
        let report = &mut record.report;
        (report.name, report.interval) = (OperationName::Monitor, None);
        (report.outcome, report.expect, report.lacks_program) = (Outcome::NotRunning, Outcome::NotRunning, false);
        *self = History { records: vec![record], pending: std::mem::take(&mut self.pending), ..History::default() };
    }

    /// Deletes the failures, and nothing else. Returns `true` if there were any.
    pub(crate) fn clear_failures(&mut self) -> bool {
        let counted = !std::mem::take(&mut self.failures).is_empty();
        self.last_failure.take().is_some() || counted
    }

    fn count_failure(&mut self, fatal: bool, report: &ActionReport, wall_ms: u64, expiry: Option<Duration>) {
        let last = self.failures.iter().map(|failure| failure.last_wall_ms).max().unwrap_or(wall_ms);
        let age = Duration::from_millis(wall_ms.saturating_sub(last));
        if expiry.is_some_and(|expiry| age >= expiry) {
            self.failures.clear();
        }
        let key = OperationKey { name: report.name, interval: report.interval };
        match self.failures.iter_mut().find(|failure| failure.key == key) {
            Some(failure) => {
                failure.count = failure.count.saturating_add(1);
                failure.fatal |= fatal;
                failure.last_wall_ms = wall_ms;
            }
            None => self.failures.push(FailureCount { key, count: 1, fatal, last_wall_ms: wall_ms }),
        }
    }
}
