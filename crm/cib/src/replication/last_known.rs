//! Last known state of services whose results no longer count: after a cleanup, and after a restart of their node's
//! daemon. Until a probe has confirmed the state, a service counts as it was before. Otherwise the scheduler would stop
//! or move other services in the meantime, only to restore them after the probe.

use crate::{Activity, Cib, Generation, History, NodeState, NodeStatus, OperationRecord, RecordSlot, ResourceMap};
use config::{NodeId, OperationName, ResourceId};
use resource_agents::{ActionReport, LastSeen, Outcome};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Call number of records that no probe has confirmed yet. Results have higher numbers.
const UNCONFIRMED: u64 = 0;

/// Knowledge that a daemon keeps for its next incarnation, until its host boots.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastKnown {
    /// Status of its node, with the names of services.
    pub node: NodeStatus,
    /// Facts about the cluster; `None` unless the node had quorum since its boot, and has not begun to leave.
    pub evidence: Option<Evidence>,
}

/// Facts that a restart of the daemon does not invalidate, because its host was never off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// Version at which the facts held. A newer one may follow the return of a node.
    pub generation: Generation,
    /// Nodes that were known to be off.
    pub offline: BTreeSet<NodeId>,
    /// Tickets of this site. The disk may still have others, because it can be behind `generation`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub tickets: BTreeSet<String>,
}

impl OperationRecord {
    /// Returns `true` if the record is the last known state, which a probe must confirm.
    #[must_use]
    pub fn is_unconfirmed(&self) -> bool {
        self.call == UNCONFIRMED
    }
}

impl History {
    /// Returns `true` if the service counts as it was before its results were deleted, until a probe has confirmed it.
    /// A recurring monitor cannot do this: its result does not show whether new parameters need a restart.
    #[must_use]
    pub fn is_unconfirmed(&self) -> bool {
        let is_only_monitored = || self.records.iter().all(|record| record.report.interval.is_some());
        self.records.iter().any(OperationRecord::is_unconfirmed)
            || is_only_monitored() && self.activity() == Activity::Active
    }

    /// Returns `true` if there is no result, or a probe must confirm it.
    pub(crate) fn lacks_probe_result(&self) -> bool {
        self.activity() == Activity::Unknown || self.is_unconfirmed() || self.pending.values().any(|it| it.is_outdated)
    }

    /// Returns `true` if the service runs, is being started, or was not found stopped since it ran.
    pub fn may_run(&self) -> bool {
        let is_recorded = matches!(self.activity(), Activity::Active | Activity::Doubtful) || self.has_just_sent();
        is_recorded || self.is_starting() || self.ran_when_last_known()
    }

    /// Returns the history for the next incarnation of the daemon; `None` unless the service may run.
    #[must_use]
    pub fn last_known(&self, resource: &ResourceId) -> Option<History> {
        let (runs_since, started) = (self.runs_since, self.running_definition().cloned());
        let known = History { runs_since, started, last_seen: self.last_seen, ..History::default() };
        if let Some(record) = self.last_known_record(resource) {
            return Some(History { records: vec![record], ..known });
        }
        let runs_since = if runs_since == 0 { self.last_call().max(1) } else { runs_since };
        let is_open = self.activity() == Activity::Unknown && !self.last_seen.is_stopped();
        (self.may_run() || is_open).then_some(History { runs_since, ..known })
    }

    /// Like [`History::last_known`], but also for a service whose monitor has failed, and that was not stopped since.
    #[must_use]
    pub fn remembered(&self, resource: &ResourceId) -> Option<History> {
        let History { last_seen, started, .. } = self;
        let unstopped = || History {
            runs_since: self.last_call().max(1),
            last_seen: *last_seen,
            started: started.clone(),
            ..History::default()
        };
        self.last_known(resource).or_else(|| (*last_seen >= LastSeen::Running && !self.has_sent()).then(unstopped))
    }

    /// Returns the last known state of a running service as a record that a probe must confirm. The time is that of the
    /// last operation that ran once, so that it is the same after every recurring monitor.
    pub(crate) fn last_known_record(&self, resource: &ResourceId) -> Option<OperationRecord> {
        let changing = self.pending.values().any(|pending| pending.key.name.ends_monitors());
        if self.activity() != Activity::Active || changing {
            return None;
        }
        let outcome = if self.is_promoted() { Outcome::Promoted } else { Outcome::Ok };
        let report = ActionReport::assumed(resource.clone(), OperationName::Monitor, None, outcome);
        let single = self.records.iter().find(|record| record.slot() == RecordSlot::Single);
        let wall_ms = single.map_or(0, |record| record.wall_ms);
        Some(OperationRecord {
            call: UNCONFIRMED,
            report,
            wall_ms,
            fingerprint: None,
            migration: None,
            is_early: false,
        })
    }
}

impl NodeStatus {
    /// Returns what the next incarnation of the node's daemon needs if the host does not boot in between: the temporary
    /// attributes, and the services that may run. After a node has left and runs nothing, it needs nothing.
    #[must_use]
    pub fn last_known(&self) -> NodeStatus {
        let known = |(id, history): (&ResourceId, &History)| Some((id.clone(), history.last_known(id)?));
        self.last_known_with(self.resources.iter().filter_map(known).collect())
    }

    /// Like [`NodeStatus::last_known`], given the results of [`History::last_known`].
    #[must_use]
    pub fn last_known_with(&self, resources: ResourceMap<History>) -> NodeStatus {
        if self.leaving && resources.is_empty() {
            return NodeStatus::default();
        }
        NodeStatus {
            attributes: self.attributes.clone(),
            dampened: self.dampened.clone(),
            resources,
            ..NodeStatus::default()
        }
    }

    /// Deletes what an earlier incarnation of the daemon knew. The cluster knows better: since then, the node was
    /// fenced or has stopped its services.
    pub(crate) fn drop_last_known(&mut self) {
        if self.state == NodeState::Unseen {
            self.clear_attributes();
            self.resources.clear();
        }
        self.resources.retain(|_, history| !history.is_unconfirmed());
    }
}

impl Cib {
    /// Returns the facts for the next incarnation of a daemon that stays in the cluster.
    pub fn evidence(&self) -> Option<Evidence> {
        let offline = self.status.nodes.keys().filter(|node| self.status.nodes.is_off(node)).cloned().collect();
        let tickets = self.durable.overrides.tickets.keys().cloned().collect();
        self.status.had_quorum.then_some(Evidence { generation: self.durable.generation, offline, tickets })
    }

    /// Adopts what the previous incarnation of this node's daemon knew.
    pub fn restore_last_known(&mut self, me: &NodeId, known: LastKnown) {
        let own = self.durable.service_names.by_resource(known.node);
        if let Some(status) = self.status.nodes.get_mut(me) {
            (status.attributes, status.dampened) = (own.attributes, own.dampened);
            status.resources = own.resources;
        }
        let stored = self.durable.generation;
        let is_valid = |evidence: &Evidence| {
            let revives_ticket = self.durable.overrides.tickets.keys().any(|it| !evidence.tickets.contains(it));
            // Quorum that was forced, but not stored, is no quorum in the history on the disk.
            let history = |version: Generation| (version.term.cluster, version.term.epoch);
            let follows = evidence.generation >= stored && history(evidence.generation) == history(stored);
            follows && stored != Generation::default() && !revives_ticket
        };
        if let Some(Evidence { offline, .. }) = known.evidence.filter(is_valid) {
            self.status.had_quorum = true;
            let nodes = self.status.nodes.iter_mut().filter(|(name, _)| offline.contains(*name) && *name != me);
            nodes.for_each(|(_, status)| status.mark_offline());
        }
    }
}
